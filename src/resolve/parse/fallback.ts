import { anyOf } from '../../common/index.ts'
import { type Draft, WEIGHT } from '../occurrence.ts'
import { afterScript, mayBeCause, type Step } from '../primary.ts'
import type { CleanedText } from '../text/clean.ts'
import { documentKind } from '../text/document-like.ts'
import { ADVICE, EMBEDDED_LINES_MAX, ofProgram, printedObject, SOURCE } from './generic.ts'
import { isExit, isNoise, isSymptom } from './noise.ts'

/* Guesses the error of a text in which no line clearly names one. */

/** What is known about the run that printed a text. */
interface Run {
  /** The failed steps of a CI log. */
  readonly steps: readonly Step[]
  /** The caller gave an exit code other than 0. */
  readonly hasFailed: boolean
  /** The text reports success. */
  readonly hasPassed: boolean
}

/** Returns the guesses to add to the errors that were found. */
export function fallbacks({ levels, lines }: CleanedText, found: readonly Draft[], run: Run): readonly Draft[] {
  const { hasFailed, hasPassed, steps } = run
  const [failed] = steps
  const isExplained = found.some(
    ({ by, start, weight, wrapper }) =>
      wrapper !== true &&
      (by !== 'generic' || weight > WEIGHT.minor) &&
      steps.some((step) => start >= step.start && start <= step.exit),
  )
  const step = isExplained ? undefined : failed
  const isFailure = hasFailed || found.some((draft) => draft.wrapper === true || isExit(draft) || isSymptom(draft))
  const isUnexplained = step !== undefined || (isFailure && !hasPassed && !found.some(mayBeCause))
  const complaint = isUnexplained ? lastComplaint(lines, found, step) : undefined
  if (complaint) return [complaint]
  const hasNoError = !hasPassed && !levels.includes('quiet') && found.every(({ wrapper }) => wrapper)
  return [hasNoError && whole(lines, found, hasFailed), step && lastLinesOf(lines, step)].filter(
    (draft) => typeof draft === 'object',
  )
}

/** Words of a complaint. Progress reports and prose have them too, so they count only at the end of a failed run. */
const COMPLAINT = anyOf(
  [
    /no|not|never|nothing|must|should|lacks?|\w{1,8}n['’]t|expect(?:ed|ing)|too [a-z]+|out of|(?:older|larger) than/,
    /bad|wrong|broken|malformed|busy|(?:b|dead)?locked|forbidden|closed|lost|stuck|errors?/,
    /in(?:correct|consistent|sufficient|complete)|un(?:authori[sz]ed|available|safe|successful|resolved)/,
    /(?:refus|violat|exhaust|overflow|exceed|crash|terminat)[a-z]{0,4}/,
  ],
  { before: /(?<![\w/.$-])/, after: /(?![\w/-])/, flags: 'i' },
)
/** The same for codes and types: `ORA-28000: `, `SQLITE_BUSY: `, `binascii.Error: `. */
const CODE = anyOf([
  /^[A-Z]{2,12}-?\d{4,5}: |(?:^|::)[A-Z]{2,20}(?:_[A-Z\d]{2,20}){1,8}(?::| - |$)|\b[45]\d\d [A-Z][a-z]/,
  /\bE(?:NO|CONN|ACCES|PERM|BUSY|TIMEDOUT|ADDR|EXIST|PIPE|INVAL|HOST)|: EOF$/,
  /[a-z](?:Error|Exception|Exceeded)\b|^(?:[a-z_]{1,40}\.){1,6}[A-Z]\w{2,80}: |(?:^|::)Invalid[A-Z]/,
])
/** Good news in such words, commands, and indented details. */
const NO_COMPLAINT = anyOf(
  [
    /\b(?:no|0) (?:\w+ ){0,2}(?:changes|errors?|issues|problems|warnings|vulnerabilities|broken|updates)\b/,
    /^No [\w ]{1,40} to \w+(?: \w+)?\.?$|^Success|successfully\b|\bnot upgraded|\bpassed\b|\bskipping\b/,
    /^\s|^(?:echo|sudo) |\$[({]/,
  ],
  { flags: 'i' },
)
const isComplaint = (message: string): boolean =>
  (COMPLAINT.test(message) || CODE.test(message)) &&
  ![NO_COMPLAINT, ADVICE, SOURCE].some((other) => other.test(message)) &&
  !isSymptom({ message })

/** Lines with text at the end of a run among which a complaint is looked for, and the lines in all. */
const COMPLAINT_LINES = 8
const ENDING_LINES = 60
const MESSAGE_CHARS_MAX = 600

/** Returns the last line that complains, or the first of several in a row: "flag provided but not defined: -x". */
function lastComplaint(lines: readonly string[], found: readonly Draft[], step?: Step): Draft | undefined {
  const to = step?.exit ?? lines.length
  const rows: number[] = []
  for (let at = Math.max(to - ENDING_LINES, step ? outputStart(lines, step) : 0); at < to; at++)
    if (isContent(lines[at]) && !found.some(({ end, start }) => at >= start && at < end)) rows.push(at)
  const textAt = (at: number): string => (lines[at] ?? '').slice(0, MESSAGE_CHARS_MAX)
  const complains = (at: number): boolean => rows.includes(at) && isComplaint(textAt(at))
  let at = rows.slice(-COMPLAINT_LINES).findLast(complains)
  if (at === undefined || documentKind(lines) === 'code') return undefined
  while (complains(at - 1)) at--
  const { message, tool } = ofProgram(textAt(at)) ?? { message: textAt(at), tool: '' }
  return { by: 'generic', tool, message, weight: WEIGHT.keyword - 2, start: at, end: at + 1 }
}

/** A blank line, or a log level without a message. */
const EMPTY = /^\s*(?:\[[A-Z]{3,8}\]\s*)?$/
const isContent = (line = ''): boolean => !EMPTY.test(line) && !isNoise(line) && !line.startsWith('##[')

/** Returns the first line that the commands of a step printed. */
const outputStart = (lines: readonly string[], { start }: Step): number =>
  Math.max(start + 1, afterScript(lines, start))

/** An error quoted in a sentence. */
const QUOTED = /(?:^|[\s"'`(])(?:[\w$]+\.){0,6}([A-Z]\w{1,60}(?:Error|Exception)): ([^"\n]{4,})/
const WHOLE_LINES_MAX = 6
/** At least four words. Excludes the output of `diff` and `cmp`, which exit with code 1 when files merely differ. */
const SENTENCE = /^(?!.*\bdiffer\b)\p{L}\S* \S+ \S+ \S/u

/**
 * Uses a short text with no recognized error as the message. If the command failed and the text is a sentence, it
 * counts as an error.
 */
function whole(lines: readonly string[], wrappers: readonly Draft[], hasFailed: boolean): Draft | undefined {
  const all = { tool: '', start: 0, end: lines.length }
  if (lines.length <= EMBEDDED_LINES_MAX) {
    const [, type, message] = lines.map((line) => QUOTED.exec(line)).find(Boolean) ?? []
    const embedded = message === undefined ? printedObject(lines) : { type, message }
    if (embedded) return { ...all, by: 'generic', weight: WEIGHT.weak, ...embedded }
  }
  const wrapped = new Set(
    wrappers.flatMap(({ start, end }) => Array.from({ length: end - start }, (_, at) => start + at)),
  )
  const content = lines.filter((line, at) => !wrapped.has(at) && isContent(line))
  if (content.length === 0 || content.length > WHOLE_LINES_MAX) return undefined
  const message = content.join('\n').slice(0, MESSAGE_CHARS_MAX)
  const by = hasFailed && SENTENCE.test(message) ? 'generic' : 'whole'
  return { ...all, by, message, weight: WEIGHT.fallback, ...ofProgram(message) }
}

/** Lines taken from the end of a step. */
const LAST_LINES = 3

/** Returns the last lines of a step that failed without an error message. */
function lastLinesOf(lines: readonly string[], step: Step): Draft | undefined {
  const rows: number[] = []
  for (let at = Math.max(outputStart(lines, step), step.exit - 4 * LAST_LINES); at < step.exit; at++)
    if (isContent(lines[at])) rows.push(at)
  const tail = rows.slice(-LAST_LINES)
  const [start] = tail
  if (start === undefined) return undefined
  const message = tail
    .map((at) => lines[at]?.trim())
    .join('\n')
    .slice(0, MESSAGE_CHARS_MAX)
  return { by: 'generic', tool: '', message, weight: WEIGHT.keyword - 4, start, end: step.exit }
}
