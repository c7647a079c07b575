import type { Answer, Fix, FoundGuide } from '../schemas/index.ts'

/* Sentences for people, as plain text. The dashboard bundles this file, so it imports no code. */

/** Lines to show; those that are not text are skipped. */
export type Lines = readonly (string | false | null | undefined)[]

export const LABELS = {
  cause: 'cause: ',
  check: 'check: ',
  expect: 'expect: ',
  avoid: 'does not help: ',
  goal: '',
  doneWhen: 'done when: ',
  instead: 'instead: ',
}
export const DOUBTS = { failed: 'reported to fail', guest: 'from a guest' }
export const HELD = 'waiting for review: what guests have shared about this error'

export const MEMORY_BANDS = {
  known: 'remembered answer',
  unconfirmed: 'unconfirmed remembered answer',
  similar: 'remembered answer to a similar question',
}

/** Says what was found, and how sure it is. */
export function bandText(found: Fix | Pick<FoundGuide, 'band' | 'of'>): string {
  if (found.band === 'similar')
    return 'of' in found ? 'similar goal' : found.general ? 'general advice' : 'possible match'
  return `${found.band} ${'of' in found ? 'guide' : kindText(found)}`
}

export const kindText = ({ pitfall, solution }: Pick<Fix, 'pitfall' | 'solution'>): string =>
  pitfall ? 'pitfall' : solution ? 'fix' : 'note'

/** Returns the warning for a known fix that is reported to fail: a few failures do not make it unconfirmed. */
export const failedText = ({ band, doubt }: Pick<Fix, 'band' | 'doubt'>): string =>
  band === 'known' && doubt === 'failed' ? `, ${DOUBTS.failed}` : ''

/**
 * Returns the differences to show. The value that a fix was adapted to has its own line. The error of a built-in fix is
 * only an example, whose values matter only if the fix names them.
 */
export function otherDifferences({
  adapted,
  differs,
  solution,
  starter,
  title,
}: Omit<Fix, 'copies'>): readonly string[] {
  const advice = starter && solution && JSON.stringify([title, solution])
  return differs.filter((one) => {
    const example = /^(?:name|function|url|path|port|number|word) .* instead of (.+)/.exec(one)?.[1]
    if (advice && example && !advice.includes(example)) return false
    return !adapted || !one.includes(` ${adapted.to} instead of `)
  })
}

/** Says why a fix or guide matched, and what speaks for and against it. */
export const matchLines = (found: Omit<Fix, 'copies'>): Lines => [
  `why: ${found.why.join(', ')} (${found.match}, confidence ${found.confidence.toFixed(2)})`,
  otherDifferences(found).length > 0 && `different here: ${otherDifferences(found).join(', ')}`,
  found.only_for && `only for: ${found.only_for}`,
  found.visibility === 'project' && 'only for this project',
  found.adapted && `adapted: ${found.adapted.to} in place of ${found.adapted.from}`,
  found.evidence.text && `evidence: ${found.evidence.text}`,
  found.failure_note && `why it failed: ${found.failure_note}`,
]

/** Says when a guide is done, and when another way is better. */
export const endLines = (
  { alternatives = [], done_when: conditions = [] }: Partial<Pick<FoundGuide, 'alternatives' | 'done_when'>>,
  labels: typeof LABELS,
  prose: (text: string) => string,
): Lines => [
  ...conditions.map((condition) => `${labels.doneWhen}${prose(condition)}`),
  ...alternatives.map(({ name, when }) => `${labels.instead}${name}, when ${when}`),
]

/** A `git grep` of a built-in guide, with its negation, its pattern and what joins it to the next command. */
const SEARCH = /(! )?git grep (?:(?! -- )[^'])*'([^']*)'(?:'[^']*'|(?! && )[^'])*( && )?/g

/** Describes the check of a built-in guide. It names only the patterns of searches, whose paths fill several lines. */
export const checkText = (run: string): string =>
  run.replaceAll(
    SEARCH,
    (_, not: string | undefined, pattern: string, next?: string) =>
      `${not ? 'no match' : 'a search'} for '${pattern}'${next ? ', then ' : ''}`,
  )

export const avoidText = (tried: string, why?: string | null, label = LABELS.avoid): string =>
  `${label}${tried}${why ? ` (${why})` : ''}`
/** Says where the change of a code fix is; undefined for other fixes. */
export function commitText({ origin, solution }: Pick<Fix, 'origin' | 'solution'>): string | undefined {
  const { applied, commit, files } = origin ?? {}
  if (!commit) return files && solution?.patch === undefined ? 'its change is not pushed yet' : undefined
  const { branch, id, subject } = commit
  const state = applied === undefined ? '' : applied ? '; already in your branch' : '; your branch lacks it'
  return `fixed in ${id.slice(0, 7)}${subject ? ` "${subject}"` : ''}${branch ? ` on ${branch}` : ''}${state}`
}
/** Returns the name of a fix's project without its host, if the asker has that project. */
export const projectText = ({ origin }: Pick<Fix, 'origin'>): string | undefined =>
  origin?.name?.replace(/^[^/]*\//, '')
export const overwritesText = (files: readonly string[]): string => `it overwrites your ${files.join(', ')}`
export const filesText = (files: readonly string[]): string => `files: ${files.join(', ')}`
export const pitfallText = (pitfall: string): string => `beware: ${pitfall}`
export const suspiciousText = (reason: string): string => `suspicious: it ${reason}`
export const destructiveText = (commands: readonly string[]): string =>
  `destructive, check it before you run it: ${commands.join(' ; ')}`
export const draftText = (model: string): string => `draft by ${model}, not checked by a person`
export const versionsText = (copies: number): string =>
  copies === 1 ? 'another version exists' : `${copies} other versions exist`
/** `age`: the time since the last question, such as "3 min". */
export const elsewhereText = ({ nodes }: NonNullable<Answer['elsewhere']>, age: string): string =>
  `asked about on ${nodes} other ${nodes === 1 ? 'node' : 'nodes'}, last ${age} ago`

/** Says how many changes another node lacks or has in addition; undefined if that is unknown. */
export function lagText({ ahead, behind }: Readonly<Record<'ahead' | 'behind', number | null>>): string | undefined {
  if (ahead === null || behind === null) return undefined
  return [ahead > 0 && `lacks ${ahead}`, behind > 0 && `has ${behind} more`].filter(Boolean).join(', ') || 'none'
}

/** Renders a command with its reason, which may say for which shell or package manager it is. */
export const commandText = ({ run, why }: { readonly run: string; readonly why?: string | undefined }): string =>
  why ? `${run}   # ${why}` : run

/** Names the author of an item, and another node that wrote its present version. */
export const authorText = ({
  editor,
  node,
}: {
  readonly node: string
  readonly editor?: string | undefined
}): string => (editor === undefined ? node : `${node} (edited by ${editor})`)
