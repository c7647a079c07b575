import type { Proof } from '../capture/checks/index.ts'
import type { PackageUpgrade } from '../capture/runs/index.ts'
import { ago, counted, firstChars, joinLines, oneLine, type Part } from '../common/index.ts'

/* What `why` finds, as JSON and in words. */

interface BlamedCommit {
  readonly commit: string
  readonly subject: string
  readonly author: string
  readonly at: string
  /** The asker has made it. */
  readonly own: boolean
  readonly last_good: string
  /** All commits that it may be, the newest first, if those between fail in other ways. */
  readonly range?: readonly string[] | undefined
}

export type ProvenCause =
  | { readonly cause: 'flaky'; readonly failed: number; readonly passed: number }
  | { readonly cause: 'edits'; readonly files: readonly string[]; readonly passes_without: boolean }
  | ({ readonly cause: 'commit' } & BlamedCommit)
  | ({
      readonly cause: 'packages'
      readonly packages: readonly PackageUpgrade[]
      readonly other_upgrades: number
      readonly files?: readonly string[]
    } & Partial<BlamedCommit>)
  | {
      readonly cause: 'environment'
      readonly differences: readonly string[]
      readonly commit?: string
      readonly passed?: string
    }
  | { readonly cause: 'unknown'; readonly tried: string; readonly next: string }

export type WhyAnswer = ProvenCause & {
  readonly command: string
  /** The failure that is explained. The id is empty for a command without failed tests. */
  readonly test:
    | { readonly name: string; readonly message: string; readonly id: string; readonly error: string }
    | undefined
  readonly runs: number
  readonly ms: number
  readonly notes: readonly string[]
  /** The upgrades that came with a commit or with edits, and the fixes that colleagues needed for the packages. */
  readonly upgrades?: readonly PackageUpgrade[] | undefined
  readonly needed?: readonly { readonly id: string; readonly text: string }[] | undefined
}

const LISTED_MAX = 10
const short = (commit = ''): string => commit.slice(0, 7)
const upgradeText = ({ from, name, to }: PackageUpgrade): string => `${name} ${from} → ${to}`
const listed = (all: readonly string[]): string =>
  all.slice(0, LISTED_MAX).join(', ') + (all.length > LISTED_MAX ? `, and ${all.length - LISTED_MAX} more` : '')

/** Returns what holds for colleagues too. Uncommitted files and a machine's environment are the asker's own. */
export function proofOf(answer: WhyAnswer): Proof | undefined {
  if (answer.cause === 'flaky') return { failed: answer.failed, passed: answer.passed }
  if (answer.cause === 'commit') return answer.range ? undefined : { commit: answer.commit }
  if (answer.cause !== 'packages') return undefined
  return { commit: answer.range ? undefined : answer.commit, packages: answer.packages.slice(0, LISTED_MAX) }
}

function commitText({ at = '', author, commit, own, range, subject = '' }: Partial<BlamedCommit>): string {
  if (range)
    return `It broke with one of ${range.length} commits, ${short(range.at(-1))} to ${short(commit)}; all but the last fail in other ways.`
  const when = `${ago(Date.now() - Date.parse(at))} ago`
  const named = `${short(commit)} "${firstChars(subject, 72)}"`
  return own
    ? `It broke with your commit ${named} (${when}).`
    : `Not your change. It broke with ${named} (${author}, ${when}).`
}

function linesOf(answer: WhyAnswer): readonly Part[] {
  switch (answer.cause) {
    case 'flaky':
      return [`It is flaky: on the same code it failed ${answer.failed} of ${answer.failed + answer.passed} times.`]
    case 'edits':
      return [
        `It comes from your uncommitted edits of ${listed(answer.files)}.`,
        !answer.passes_without && 'without your edits, the command fails in another way',
      ]
    case 'commit':
      return [commitText(answer)]
    case 'packages': {
      const { commit, other_upgrades: others, packages } = answer
      const rest =
        others > 0 ? `; it passes with the ${others > 1 ? `${others} other upgrades` : 'other upgrade'}` : ''
      return [
        commit ? commitText(answer) : 'It comes from your uncommitted upgrade.',
        listed(packages.map(upgradeText)) + rest,
      ]
    }
    case 'environment': {
      const { commit, differences, passed } = answer
      return [
        `Not the code${commit ? `: ${short(commit)} passed before (${passed}), and fails now` : ''}.`,
        differences.length > 0
          ? `what differs: ${listed(differences)}`
          : 'versions, settings and variables are the same; look at services, ignored files and the date',
      ]
    }
    case 'unknown':
      return [`No cause is proven: ${answer.tried}.`, `next: ${answer.next}`]
  }
}

export function textOfAnswer(answer: WhyAnswer): string {
  const { cause, ms, needed = [], notes, runs, test, upgrades = [] } = answer
  const [head, ...rest] = linesOf(answer)
  const isConfirmed = ['edits', 'commit', 'packages'].includes(cause)
  const details = [
    ...rest,
    upgrades.length > 0 && `with it came ${listed(upgrades.map(upgradeText))}`,
    test && `failure: ${test.id === '' ? '' : `${test.name}: `}${firstChars(test.message, 120)}`,
    `${isConfirmed ? 'confirmed twice on each side; ' : ''}${counted(runs, 'run')}, ${ago(ms)}`,
    ...notes,
    ...needed.map(({ text }) => `others needed: ${text}`),
  ]
  return joinLines(head, ...details.map((line) => line && `  ${oneLine(line)}`))
}
