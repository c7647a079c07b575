import { distinctTerms } from '../../common/index.ts'
import { redactOutput } from '../../safety/index.ts'
import { MESSAGE_CHARS_MAX } from '../limits.ts'
import { mask } from '../mask.ts'
import type { Occurrence } from '../occurrence.ts'
import { isFrame, isStack } from '../parse/frames.ts'
import { isNoise } from '../parse/noise.ts'
import { indent } from '../parse/tool.ts'
import { CARETS } from '../text/clean.ts'
import { lacksReason } from './generic.ts'
import { outerType, subjectOf } from './names.ts'
import { hashesOf, isDistinctive, shareIn, unpackWords } from './words.ts'

/* The lines below an error are no part of its message, but they may show that a fix is for another fault. */

/** Labels of details below an error, such as PostgreSQL's `DETAIL:`. */
const LABEL = /^\s*(?:DETAIL|Details?|Reason|Because|Cause|Error message|Warning)\s*[:=]/i
/** An entry of a list: "- Changes must be made through a pull request." Cypress quotes an error with an indented ">". */
const ENTRY = /^(?:\s*[-*•]|\s+>)\s+\w/
/** The time and process id that a server prints before each line, and what git prints before lines of a server. */
const SERVER_PREFIX = /^(?:.{0,80}?\s(?=DETAIL:)|remote:(?: |$))/
const SOURCE = /^\s*(?:--> |[┌╭]─|(?:\d+\s*)?[|│]|\^|~)/
/** A file in a list, as git prints it: files differ in every project. */
const FILE = /^\s+[\w@-]*[./][\w@./-]+$/
/** The first line of a boxed source excerpt, as Gleam prints it. */
const BOX = /^\s*┌─ /
/** The label with which rustc says which types are mismatched. */
const TYPES = /\^ expected `?([^`\n]{1,200})`?, found `?([^`\n]{1,200})/
const NOTES_MAX = 4
const DETAIL_LINES_MAX = 200
/** Four words in a row, unlike a path or the row of a table. */
const SENTENCE = /(?:\b[A-Za-z]{1,20} ){3}[a-z]/
/** A sentence that only announces the reason. */
const INTRODUCES = /\bthe following \w+:?$/
/** Lines that may stand between an error and the list of its reasons. */
const LIST_GAP_MAX = 2
/** Lines in which a heading's reason is looked for. */
const HEADING_LINES = 12

/** Returns the words of the detail lines below an error, without its stack. */
export function notesOf(lines: readonly string[], primary: Occurrence): readonly string[] {
  const [, expected, found] = TYPES.exec(lines.slice(primary.start, primary.end).slice(0, 20).join('\n')) ?? []
  // Both types are one word, so that both must be the same.
  if (expected !== undefined) return [`${outerType(expected)} ${outerType(found ?? '')}`]
  // A line of source code differs in every project. It counts only below a vague message such as "invalid syntax".
  const hasSource = isStack(lines[primary.start]) || CARETS.test(lines[primary.start + 2] ?? '')
  if (hasSource && isDistinctive(primary.template)) return []
  // TypeScript explains a mismatch from the outside in, so its last line has the cause.
  const innermost = primary.tool === 'tsc' ? detailLines(lines, primary, DETAIL_LINES_MAX).at(-1) : undefined
  if (innermost !== undefined) return [kindOfMismatch(innermost.trim().slice(0, MESSAGE_CHARS_MAX))]
  const reason = reasonBelowHeading(lines, primary)
  if (reason === undefined) {
    const details = detailLines(lines, primary)
    return wordsBeside(primary, details.length > 0 ? details : reasonBelowFailure(lines, primary))
  }
  // The same sentence about another name shares no word.
  const name = subjectOf(reason.slice(0, MESSAGE_CHARS_MAX))
  return wordsBeside(primary, [reason]).map((word) => name + word)
}

/** Returns a function that gives the share of an item's packed notes that a text has; 1 if the item has none. */
export function notesComparer(notes: readonly string[], vocabulary: ReadonlySet<number>): (packed: string) => number {
  // The entries of a list look like progress, which the vocabulary leaves out.
  const words = new Set([...vocabulary, ...hashesOf(notes)])
  return (packed) => (packed === '' ? 1 : shareIn(unpackWords(packed), words))
}

/** Returns the first name and the beginning of a sentence of TypeScript as one word, so that both must be the same. */
const kindOfMismatch = (line: string): string => `${subjectOf(line)} ${mask(line).template.split(':', 1)[0]}`

function reasonBelowHeading(
  lines: readonly string[],
  { message, params, start, template }: Occurrence,
): string | undefined {
  // A heading has its reason in the next sentence, unless an indented list follows: the sentence after that is advice.
  const isHeading = message.endsWith(':') && indent(lines[start + 1] ?? '') <= indent(lines[start] ?? '')
  // A compiler's short title, such as "Type mismatch", has its reason below the source excerpt.
  const isTitle = BOX.test(lines[start + 1] ?? '') && params.length === 0 && !isDistinctive(template)
  const below = isHeading || isTitle ? lines.slice(start + 1, start + HEADING_LINES) : []
  return below.find((line) => SENTENCE.test(line) && !isFrame(line) && !SOURCE.test(line) && !INTRODUCES.test(line))
}

/** Returns the next line below a message without a reason, if it is indented or a sentence. */
function reasonBelowFailure(lines: readonly string[], { start, template }: Occurrence): readonly string[] {
  const line = lines[start + 1] || (lines[start + 2] ?? '')
  const isReason = (indent(line) > indent(lines[start] ?? '') || SENTENCE.test(line)) && !isNoise(line)
  return lacksReason(template) && isReason && !isFrame(line) && !SOURCE.test(line) ? [line] : []
}

/** Returns the lines below an error that are indented, labelled or listed. A list may begin after a short gap. */
function detailLines(lines: readonly string[], { start }: Occurrence, max = NOTES_MAX): readonly string[] {
  const depth = indent(lines[start] ?? '')
  const isNote = (line = ''): boolean =>
    line.trim() !== '' && (indent(line) > depth || LABEL.test(line) || ENTRY.test(line))
  const below = lines.slice(start + 1, start + 1 + DETAIL_LINES_MAX).map((line) => line.replace(SERVER_PREFIX, ''))
  const list = below.slice(0, LIST_GAP_MAX + 1).findIndex((line) => ENTRY.test(line))
  const hasBlankLine = below[0] === '' && LABEL.test(below[1] ?? '')
  const notes: string[] = []
  const gap = hasBlankLine ? 1 : Math.max(0, list)
  for (const line of below.slice(isNote(below[0]) ? 0 : gap)) {
    if (!isNote(line) || isFrame(line) || SOURCE.test(line) || notes.length === max) break
    if (!FILE.test(line)) notes.push(line)
  }
  return notes
}

/** Returns the words of some lines that an error's message lacks. */
function wordsBeside({ message }: Occurrence, lines: readonly string[]): readonly string[] {
  const inMessage = new Set(distinctTerms(message))
  return distinctTerms(redactOutput(lines.join('\n')).text).filter((term) => !inMessage.has(term))
}
