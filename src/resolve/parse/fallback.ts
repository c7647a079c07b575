import { anyOf } from '../../common/index.ts'
import { type Draft, WEIGHT } from '../occurrence.ts'
import type { CleanedText } from '../text/clean.ts'
import { documentKind, isCode } from '../text/document-like.ts'
import { ANNOUNCING, PERSONAL } from '../tables/personal.ts'
import { HELP_LINES_MAX, HELP_START } from './documents.ts'
import { ADVICE, EMBEDDED_LINES_MAX, ofProgram, printedObject, SOURCE } from './generic.ts'
import { isExit, isNoise, isSymptom, mayBeCause } from './noise.ts'
import { afterScript, type Step, stepOf } from './steps.ts'

/* Guesses the error of a text in which no line clearly names one. */

/** Facts about the run that printed a text. */
interface Run {
  /** The failed steps of a CI log. */
  readonly steps: readonly Step[]
  /** The caller gave an exit code other than 0. */
  readonly hasFailed: boolean
  /** The text reports success. */
  readonly hasPassed: boolean
}

/** Returns the best guess, if the errors that were found do not say why the run failed. */
export function fallback({ levels, lines }: CleanedText, found: readonly Draft[], run: Run): Draft | undefined {
  const { hasFailed, hasPassed, steps } = run
  const announced = found.every(({ weight }) => weight <= WEIGHT.aside) ? introduced(lines) : undefined
  if (announced) return announced
  const step = found.some((draft) => explainsStep(draft, steps)) ? undefined : steps[0]
  if (!step && (hasPassed || found.some(mayBeCause))) return undefined
  const isFailure = hasFailed || step !== undefined || found.some(reportsFailure)
  // Piped output has no exit code. A complaint far below a warning is still the likelier reason for the question.
  const from = isFailure ? 0 : (found.at(-1)?.end ?? Infinity) + WARNING_LINES
  const ending = endingOf(lines, found, step).filter((at) => at >= from)
  const hasNoError = !hasPassed && !levels.includes('quiet') && found.every(({ wrapper }) => wrapper)
  return (
    (hasNoError ? embedded(lines) : undefined) ??
    lastComplaint(lines, ending) ??
    (step && lastLinesOf(lines, step)) ??
    (hasNoError ? whole(lines, found, hasFailed) : undefined) ??
    (isFailure ? lastSentence(lines, ending, found) : undefined)
  )
}

const explainsStep = (draft: Draft, steps: readonly Step[]): boolean =>
  draft.wrapper !== true &&
  (draft.by !== 'generic' || draft.weight > WEIGHT.minor) &&
  stepOf(draft, steps) !== undefined

const reportsFailure = (draft: Draft): boolean => draft.wrapper === true || isExit(draft) || isSymptom(draft)

/** Lines below a warning that may explain it. */
const WARNING_LINES = 4
/** Lines at the end of a run that are searched, and those with text among them that may be its error. */
const ENDING_LINES = 60
const CANDIDATE_LINES = 8

/** Returns the last lines with text that belong to no error or warning; none if the run failed for its warnings. */
function endingOf(lines: readonly string[], found: readonly Draft[], step?: Step): readonly number[] {
  const to = beforeOptions(lines, step?.exit ?? lines.length)
  if (lines.slice(Math.max(0, to - CANDIDATE_LINES), to).some((line) => STRICT.test(line))) return []
  const from = Math.max(to - ENDING_LINES, step ? outputStart(lines, step) : 0)
  const last = contentRows(lines, from, to, found).slice(-CANDIDATE_LINES)
  // `cat notes.md; grep x a.ts` fails too. After a printed file, only the very last line can be an error.
  return last.length > 0 && documentKind(lines) ? last.slice(-1).filter((at) => !isCode(lines[at] ?? '')) : last
}

/** Returns the end of an output without a list of options, which is the same for every mistake. */
function beforeOptions(lines: readonly string[], end: number): number {
  const from = Math.max(0, end - HELP_LINES_MAX)
  const usage = lines.slice(from, Math.max(0, end - CANDIDATE_LINES)).findLastIndex((line) => HELP_START.test(line))
  return usage < 0 ? end : from + usage + 1
}

/** A report that warnings count as errors. */
const STRICT = /\bwarnings?\b.{0,40}\b(?:as errors|strict)/i
const GUESS_CHARS_MAX = 600
const textAt = (lines: readonly string[], at: number): string => (lines[at] ?? '').slice(0, GUESS_CHARS_MAX)

/** Makes an error of some lines. */
function guessOf(lines: readonly string[], rows: readonly number[], weight: number): Draft {
  const message = rows
    .map((at) => textAt(lines, at).trim())
    .join('\n')
    .slice(0, GUESS_CHARS_MAX)
  const [start, end] = [Math.min(...rows), Math.max(...rows) + 1]
  return { by: 'generic', tool: '', message, ...ofProgram(message), weight, start, end }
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
  /^[A-Z]{2,12}-?\d{4,5}: |^[A-Z]{2,20}(?:_[A-Z\d]{2,20}){1,8}(?::| - )|ERR(?:OR)?_[A-Z]|\b[45]\d\d [A-Z][a-z]/,
  /\bE(?:NO|CONN|ACCES|PERM|BUSY|TIMEDOUT|ADDR|EXIST|PIPE|INVAL|HOST)|: EOF$/,
  /[a-z](?:Error|Exception|Exceeded)\b|^(?:[a-z_]{1,40}\.){1,6}[A-Z]\w{2,80}: |(?:^|::)Invalid[A-Z]/,
])
/** Good news in such words, commands, advice, and indented details. */
const NO_COMPLAINT = anyOf(
  [
    /\b(?:no|0) (?:\w+ ){0,2}(?:changes|errors?|issues|problems|warnings|vulnerabilities|broken|updates)\b/,
    /^No [\w ]{1,40} to \w+(?: \w+)?\.?$|^Success|successfully\b|\bnot upgraded|\bpassed\b|\bskipping\b/,
    /^\s|^(?:echo|sudo|hint:|note:) |\$[({]|^To \w+ .{0,200}, |\berrors: 0/,
  ],
  { flags: 'i' },
)
const isComplaint = (message: string): boolean =>
  (COMPLAINT.test(message) || CODE.test(message)) &&
  ![NO_COMPLAINT, ADVICE, SOURCE, PERSONAL].some((other) => other.test(message)) &&
  !isSymptom({ message })

/** Returns the last complaint, with the lines directly below it: "flag provided but not defined: -x". */
function lastComplaint(lines: readonly string[], ending: readonly number[]): Draft | undefined {
  const complaints = ending.filter((at) => isComplaint(textAt(lines, at)))
  const at = complaints.findLast((row) => !complaints.includes(row - 1))
  if (at === undefined) return undefined
  const rows = ending.filter((row) => row >= at).filter((row, nth) => row === at + nth)
  return guessOf(lines, rows, WEIGHT.keyword - 2)
}

/**
 * Returns the last line if it is a sentence or a usage below all warnings, and no signal ended the run. A warning
 * or a runner's closing line would be the same for every failure of the command.
 */
function lastSentence(
  lines: readonly string[],
  ending: readonly number[],
  found: readonly Draft[],
): Draft | undefined {
  const at = ending.findLast((row) => !ADVICE.test(textAt(lines, row)))
  if (at === undefined) return undefined
  const line = textAt(lines, at)
  if (!HELP_START.test(line) && (found.length === 0 || !SENTENCE.test(line))) return undefined
  const isBetter = (draft: Draft): boolean =>
    draft.wrapper === true ? /SIG[A-Z]+$/.test(draft.message) : draft.start > at || isSymptom(draft)
  return found.some(isBetter) ? undefined : guessOf(lines, [at], WEIGHT.minor + 1)
}

/** Lines at the start of a post in which a person may announce an error, and those below that may be its message. */
const ANNOUNCING_LINES = 6

/** Returns the first sentence below an announcement, which may have no other sign of an error. */
function introduced(lines: readonly string[]): Draft | undefined {
  const words = lines.slice(0, ANNOUNCING_LINES).findIndex((line) => ANNOUNCING.test(line))
  if (words < 0) return undefined
  const at = contentRows(lines, words + 1, words + 1 + ANNOUNCING_LINES).find((row) => {
    const line = textAt(lines, row)
    return SENTENCE.test(line) && !PERSONAL.test(line) && !isCode(line)
  })
  return at === undefined ? undefined : guessOf(lines, [at], WEIGHT.keyword + 2)
}

/** A blank line, or a log level without a message. */
const EMPTY = /^\s*(?:\[[A-Z]{3,8}\]\s*)?$/

/** A line of the Dockerfile, which BuildKit prints below a failed step. */
const DOCKERFILE = /^ {0,3}\d{1,4} \|(?: >>> | {5}|$)/

/** Returns the numbers of the lines in a range that are neither blank, noise, nor a part of these drafts. */
function contentRows(lines: readonly string[], from: number, to: number, drafts: readonly Draft[] = []): number[] {
  const taken = new Set(
    drafts.flatMap(({ end, start }) => Array.from({ length: end - start }, (_, at) => start + at)),
  )
  return lines
    .slice(from, to)
    .flatMap((line, at) =>
      taken.has(from + at) || EMPTY.test(line) || isNoise(line) || DOCKERFILE.test(line) || line.startsWith('##[')
        ? []
        : from + at,
    )
}

/** Returns the first line that the commands of a step printed. */
const outputStart = (lines: readonly string[], { start }: Step): number =>
  Math.max(start + 1, afterScript(lines, start))

/** An error quoted in a sentence. */
const QUOTED = /(?:^|[\s"'`(])(?:[\w$]+\.){0,6}([A-Z]\w{1,60}(?:Error|Exception)): ([^"\n]{4,})/

/** Reads such an error, or a printed object, in a short text. */
function embedded(lines: readonly string[]): Draft | undefined {
  if (lines.length > EMBEDDED_LINES_MAX) return undefined
  const [, type, message] = lines.map((line) => QUOTED.exec(line)).find(Boolean) ?? []
  const fields = message === undefined ? printedObject(lines) : { type, message }
  return fields && { by: 'generic', tool: '', weight: WEIGHT.weak, start: 0, end: lines.length, ...fields }
}

const WHOLE_LINES_MAX = 6
/** At least four words. Excludes the output of `diff` and `cmp`, which exit with code 1 when files merely differ. */
const SENTENCE = /^(?!.*\bdiffer\b)\p{L}\S* \S+ \S+ \S/u

/**
 * Uses a short text with no recognized error as the message. If the command failed and the text is a sentence, it
 * counts as an error.
 */
function whole(lines: readonly string[], wrappers: readonly Draft[], hasFailed: boolean): Draft | undefined {
  const rows = contentRows(lines, 0, lines.length, wrappers)
  if (rows.length === 0 || rows.length > WHOLE_LINES_MAX) return undefined
  const message = rows
    .map((at) => lines[at])
    .join('\n')
    .slice(0, GUESS_CHARS_MAX)
  const by = hasFailed && SENTENCE.test(message) ? 'generic' : 'whole'
  return { by, tool: '', message, ...ofProgram(message), weight: WEIGHT.fallback, start: 0, end: lines.length }
}

/** Lines taken from the end of a step. */
const LAST_LINES = 3

/** Returns the last lines of a step that failed without an error message. */
function lastLinesOf(lines: readonly string[], step: Step): Draft | undefined {
  const rows = contentRows(lines, Math.max(outputStart(lines, step), step.exit - 4 * LAST_LINES), step.exit)
  return rows.length === 0 ? undefined : guessOf(lines, rows.slice(-LAST_LINES), WEIGHT.keyword - 4)
}
