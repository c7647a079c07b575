import { firstChars } from '../../common/index.ts'
import { type DraftOccurrence, WEIGHT } from '../occurrence.ts'
import type { CleanedText } from '../text/clean.ts'
import { documentKind, isCode } from '../text/document-like.ts'
import { ADVICE, COMPLAINT, NO_COMPLAINT, SOURCE } from '../tools/noise.ts'
import { ofProgram } from './generic.ts'
import { isNoise, isSymptom, mayBeCause } from './noise.ts'

/* Guesses the error of a text in which no line clearly names one. */

/** Returns the best guess, if the errors that were found do not say why the run failed. */
export function fallback(
  { levels, lines }: CleanedText,
  found: readonly DraftOccurrence[],
  hasFailed: boolean,
): DraftOccurrence | undefined {
  if (found.some(mayBeCause)) return undefined
  const rows = unreadRows(lines, found)
  const hasNoError = !levels.includes('quiet') && found.every(({ wrapper }) => wrapper)
  const isFailure = hasFailed || found.some((draft) => draft.wrapper === true || isSymptom(draft))
  return (
    (hasNoError ? quoted(lines) : undefined) ??
    (isFailure ? lastComplaint(lines, rows) : undefined) ??
    (hasNoError ? whole(lines, rows, hasFailed) : undefined)
  )
}

/** Lines at the end of a text that are searched. */
const ENDING_LINES = 60
const GUESS_CHARS_MAX = 600
/** A blank line, or a log level without a message. */
const EMPTY = /^\s*(?:\[[A-Z]{3,8}\]\s*)?$/

/** Returns the numbers of the last lines that are neither blank, noise, nor a part of an error that was found. */
const unreadRows = (lines: readonly string[], found: readonly DraftOccurrence[]): number[] =>
  [...lines.keys()].slice(-ENDING_LINES).filter((at) => {
    const line = lines[at] ?? ''
    const isRead = found.some(({ end, start }) => at >= start && at < end)
    return !isRead && !EMPTY.test(line) && !line.startsWith('##[') && !SOURCE.test(line) && !isNoise(line)
  })

/** Lines of a text in which a quoted error is looked for. */
const QUOTED_LINES_MAX = 12
/** An error quoted in a sentence. */
const QUOTED = /(?:^|[\s"'`(])(?:[\w$]+\.){0,6}([A-Z]\w{1,60}(?:Error|Exception)): ([^"\n]{4,})/

function quoted(lines: readonly string[]): DraftOccurrence | undefined {
  if (lines.length > QUOTED_LINES_MAX) return undefined
  const [, type, message] = lines.map((line) => QUOTED.exec(line)).find(Boolean) ?? []
  if (message === undefined) return undefined
  return { by: 'generic', tool: '', type, message, weight: WEIGHT.weak, start: 0, end: lines.length }
}

/** Last lines with text that may be the complaint of a failed run. */
const CANDIDATE_LINES = 8

/** Returns the last line with a word such as "no" or "bad": "flag provided but not defined: -x". */
function lastComplaint(lines: readonly string[], rows: readonly number[]): DraftOccurrence | undefined {
  const textAt = (at: number): string => firstChars(lines[at] ?? '', GUESS_CHARS_MAX)
  const start = rows.slice(-CANDIDATE_LINES).findLast((at) => isComplaint(textAt(at)))
  if (start === undefined || (documentKind(lines) && isCode(textAt(start)))) return undefined
  const message = textAt(start)
  return {
    by: 'generic',
    tool: '',
    message,
    ...ofProgram(message),
    weight: WEIGHT.keyword - 2,
    start,
    end: start + 1,
  }
}

const isComplaint = (message: string): boolean =>
  COMPLAINT.test(message) && !NO_COMPLAINT.test(message) && !ADVICE.test(message) && !isSymptom({ message })

const WHOLE_LINES_MAX = 6
/** At least four words. Excludes the output of `diff` and `cmp`, which exit with code 1 when files merely differ. */
const SENTENCE = /^(?!.*\bdiffer\b)\p{L}\S* \S+ \S+ \S/u

/** Uses a short text as the message. It counts as an error if the command failed and the text is a sentence. */
function whole(lines: readonly string[], rows: readonly number[], hasFailed: boolean): DraftOccurrence | undefined {
  if (rows.length === 0 || rows.length > WHOLE_LINES_MAX || lines.length > ENDING_LINES) return undefined
  const message = firstChars(rows.map((at) => lines[at]).join('\n'), GUESS_CHARS_MAX)
  const by = hasFailed && SENTENCE.test(message) ? 'generic' : 'whole'
  return { by, tool: '', message, ...ofProgram(message), weight: WEIGHT.fallback, start: 0, end: lines.length }
}
