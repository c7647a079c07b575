import { joinLines, joinParagraphs, type Part, plain } from '../../common/index.ts'
import type { Answer, DraftedGuide, Fix, FoundGuide } from '../schemas/index.ts'
import { layOutTests } from './tests.ts'
import {
  avoidText,
  commandText,
  commitText,
  endLines,
  filesText,
  type LABELS,
  overwritesText,
  pitfallText,
} from './words.ts'

/* The parts of an answer, a fix and a guide, and their order. `terminal.ts` and `agent.ts` supply the words. */

/** The parts of an item that say what to do. */
export type Advice = Pick<Fix, 'origin' | 'overwrites' | 'solution' | 'text'>

/** `mayBeDone`: what the check of the step found in the reader's project. */
export type ShownStep = FoundGuide['steps'][number] & { readonly mayBeDone?: string | undefined }
export type Guide = Omit<FoundGuide, 'steps'> & { readonly steps: readonly ShownStep[] }

/** The words for one kind of reader. */
export interface LayoutWording {
  readonly labels: typeof LABELS
  /** Prepares prose that another machine wrote. */
  readonly prose: (text: string) => string
  /** Returns the mark after a command of a fix. */
  readonly fixMark: (risk: string | undefined) => string
  /** Returns the mark after a command of a step. */
  readonly stepMark: (risk: string | undefined) => string
  /** Renders the first line of a step; `of` is the number of steps. */
  readonly step: (step: ShownStep, of: number) => string
  readonly stepIndent: string
  readonly draftStep: (step: DraftedGuide['steps'][number], n: number) => string
  readonly lease: (text: string) => string
  /** Marks text that packages, commits and other machines have written. */
  readonly foreign: (source: string, text: string) => string
  readonly avoid: (attempt: NonNullable<Answer['avoid']>[number]) => string
}

/** The rendered parts of one answer that have nothing in common between readers. */
interface RenderedParts {
  /** The lines before and after the notes of an answer without fixes. */
  readonly nothing: { readonly head: readonly Part[]; readonly end: readonly Part[] }
  readonly fix: (fix: Fix) => string
  /** `isAlone`: the answer has no fix for the same problem. */
  readonly possible: (fixes: readonly Fix[], isAlone: boolean) => string
  /** Renders the answer for another error of the text. */
  readonly also: (answer: Answer) => string
  readonly held: string
  /** The paragraphs at the end of an answer with fixes. */
  readonly end: readonly Part[]
}

/** Lays out an answer: fixes of the same problem in full, then possible matches, then what else is known. */
export function layOutAnswer(answer: Answer, wording: LayoutWording, parts: RenderedParts): string {
  const tests = layOutTests(answer)
  // Beside verdicts, a built-in guess is only noise.
  const isGuess = ({ band, general, starter }: Fix): boolean =>
    Boolean(tests && starter && (general ?? band !== 'known'))
  const fixes = answer.fixes.filter((fix) => !isGuess(fix) && !answer.upgrade?.needed.some(({ id }) => id === fix.id))
  const notes = notesFromPeers(answer, wording)
  const avoid = (answer.avoid ?? []).map(wording.avoid)
  const held = answer.held !== undefined && parts.held
  const also = (answer.also ?? []).map(parts.also)
  const changed = joinLines(
    tests,
    layOutChanged(answer, wording),
    ...(answer.notes ?? []).map(({ text }) => plain(text)),
  )
  const head = answer.upgrade?.needed.length || answer.notes || tests ? [] : parts.nothing.head
  const end = tests ? [] : parts.nothing.end
  if (fixes.length === 0)
    return joinParagraphs(changed, joinLines(...head, ...notes, held, ...avoid, ...end), ...also)
  // General advice that comes first is all that the reader may get.
  const same = fixes.filter(({ band, general }, at) => band !== 'similar' || (general && at === 0))
  const possible = fixes.filter((fix) => !same.includes(fix))
  return joinParagraphs(
    changed,
    ...same.map(parts.fix),
    possible.length > 0 && parts.possible(possible, same.length === 0),
    ...notes,
    ...avoid,
    held,
    ...parts.end,
    ...also,
  )
}

/** Says who else works on the error. */
export const notesFromPeers = ({ lease }: Pick<Answer, 'lease'>, wording: LayoutWording): readonly string[] =>
  lease ? [wording.lease(lease.text)] : []

/** Lays out what has changed, what the suspected package says, and what others needed after it. */
export function layOutChanged(
  { differences = [], since, upgrade }: Pick<Answer, 'differences' | 'since' | 'upgrade'>,
  { foreign }: LayoutWording,
): string {
  if (since === undefined) return ''
  const { name = '', needed = [], notes = [], to = '' } = upgrade ?? {}
  const list = (lines: readonly string[]): string => joinLines(...lines.map((line) => `  ${plain(line)}`))
  const hasSubject = differences.some((line) => line.startsWith('commit '))
  return joinLines(
    `Since ${plain(since)}:`,
    hasSubject ? foreign('Git', list(differences)) : list(differences),
    notes.length > 0 && `The package ${plain(name)} says:`,
    notes.length > 0 && foreign('the package', list(notes)),
    needed.length > 0 && `Others needed this after ${plain(name)} ${plain(to).replace(/^([1-9]\d*)\..*/, '$1')}:`,
    needed.length > 0 && foreign('this network', list(needed.map(({ id, text }) => `${text} (${id})`))),
  )
}

/** Git's header lines that precede the file names in a patch. */
const GIT_HEADER = /^(?:diff --git |index [\da-f]+\.\.).*\n/gm

/** Lays out an item's advice. Each command gets its own line, so that it can be copied. */
export function layOutAdvice(
  { origin, overwrites, solution, text }: Advice,
  { fixMark, labels, prose }: LayoutWording,
): string {
  if (!solution) return prose(text ?? '')
  const { action, cause, commands = [], patch, verify } = solution
  return joinLines(
    prose(action),
    cause && `${labels.cause}${prose(cause)}`,
    patch?.replaceAll(GIT_HEADER, '').trimEnd(),
    commitText({ origin, solution }),
    origin?.changes,
    ...commands.map((one) => `$ ${commandText(one)}${fixMark(one.risk)}`),
    overwrites && `! ${overwritesText(overwrites)}`,
    verify && `${labels.check}${verify.run}${fixMark(verify.risk)}`,
    verify?.expect && `${labels.expect}${verify.expect}`,
    ...(solution.avoid ?? []).map(({ tried, why }) => avoidText(tried, why, labels.avoid)),
    // Skips the text if it contains the action, as in an imported note.
    text?.includes(action) === false && prose(text),
  )
}

/** Lays out what stands below the title of a guide. */
export function layOutGuide(guide: Guide, wording: LayoutWording): string {
  const { goal, of, solution, steps, text, title } = guide
  const { labels, prose } = wording
  return joinLines(
    goal !== title && `${labels.goal}${prose(goal)}`,
    // A guide that was shared without an action has its title there.
    layOutAdvice({ solution: solution?.action === title ? { ...solution, action: '' } : solution }, wording),
    ...steps.map((step) => layOutStep(step, of, wording)),
    ...endLines(guide, labels, prose),
    text && prose(text),
  )
}

function layOutStep(step: ShownStep, of: number, wording: LayoutWording): string {
  const { files, mayBeDone, pitfalls = [], verify } = step
  const details = [
    mayBeDone !== undefined && `may be done: ${mayBeDone}`,
    files && filesText(files),
    verify && `check: ${verify.run}${verify.expect ? ` → ${verify.expect}` : ''}${wording.stepMark(verify.risk)}`,
    ...pitfalls.map(pitfallText),
  ]
  return joinLines(wording.step(step, of), ...details.map((line) => line && `${wording.stepIndent}${line}`))
}

/** Lays out the steps that a language model wrote. */
export const layOutDraft = ({ steps }: DraftedGuide, { draftStep, stepMark }: LayoutWording): string =>
  joinLines(
    ...steps.flatMap((step, at) => [
      draftStep(step, at + 1),
      step.run && `   run: ${step.run}${stepMark(step.risk)}`,
    ]),
  )

/** Returns the number of the step after those that are shown; undefined at the end of the guide. */
export function nextStep({ of, steps }: Guide): number | undefined {
  const last = steps.at(-1)?.n ?? 0
  return last < of ? last + 1 : undefined
}
