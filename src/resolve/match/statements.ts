import { redactOutput } from '../../safety/index.ts'
import { CONTEXT_LINES } from '../limits.ts'
import { mask } from '../mask.ts'
import type { Occurrence } from '../occurrence.ts'
import { isFrame } from '../parse/frames.ts'
import { ADVICE, EXCERPT, KEYWORD } from '../parse/generic.ts'
import { isExit, isNoise } from '../parse/noise.ts'
import { templateWords, weightOf } from './words.ts'

/*
 * Many tools print one message for all faults of a kind, and the reason some lines below it. No list of such messages
 * is complete, so two errors are compared sentence by sentence.
 */

/** A sentence below an error. Its place is its number among the lines with text, and its indentation or bullet. */
export interface Statement {
  readonly place: string
  readonly words: readonly number[]
}

const STATEMENTS_MAX = 4
/** Longest part of a line that is compared. UTF-16 units. */
const LINE_CHARS_MAX = 300
/** Characters of a message by which its line is found. */
const MESSAGE_START_CHARS = 25
const FOUR_WORDS = /(?:\b[A-Za-z]{1,20} ){3}[A-Za-z]/
const BULLET = /^\s*(?:[-*•>] )?/
/** Weight of the words that only one of two different sentences has: one word in each, and three rare ones in all. */
const OWN_WEIGHT_MIN = 4
const BOTH_WEIGHT_MIN = 12

const bulletOf = (line = ''): string => BULLET.exec(line)?.[0] ?? ''

/** Returns the first sentences below the first of these errors, up to its stack or the next error. */
export function statementsBelow(lines: readonly string[], [primary, ...others]: readonly Occurrence[]): Statement[] {
  if (!primary) return []
  const start = primary.message.slice(0, MESSAGE_START_CHARS)
  const within = lines.slice(primary.start, primary.end).findLastIndex((line) => line.includes(start))
  if (within < 0) return []
  const at = primary.start + within
  // An unknown tool's reason is often read as an error by itself.
  const stops = others.filter((one) => one.by !== 'generic' || one.role === 'wrapper' || isExit(one))
  const below = lines.slice(at + 1, at + 1 + CONTEXT_LINES).map((line) => line.slice(0, LINE_CHARS_MAX))
  const isNextEntry = (line: string): boolean => /\S/.test(bulletOf(line)) && bulletOf(line) === bulletOf(lines[at])
  const end = below.findIndex(
    (line, row) => isFrame(line) || isNextEntry(line) || stops.some((one) => one.start === at + 1 + row),
  )
  return below
    .slice(0, end < 0 ? undefined : end)
    .filter((line) => /[a-z]/.test(line) && !EXCERPT.test(line))
    .map((line, row) => ({ place: `${row}${bulletOf(line)}`, text: line.replace(BULLET, '') }))
    .filter(({ text }) => (FOUR_WORDS.test(text) || KEYWORD.test(text)) && !isNoise(text) && !ADVICE.test(text))
    .slice(0, STATEMENTS_MAX)
    .map(({ place, text }) => ({ place, words: templateWords(mask(redactOutput(text).text).template) }))
}

/** A text's sentences below its error, and its other words. */
interface Text {
  readonly statements: readonly Statement[]
  readonly words: ReadonlySet<number>
}

/** Returns whether two texts have sentences in the same place, and each says something that the other text does not. */
export function statementsDiffer(a: Text, b: Text): boolean {
  const weightBeside = ({ statements, words }: Text, statement: Statement): number =>
    weightOf(
      statement.words.filter((word) => !words.has(word) && !statements.some((one) => one.words.includes(word))),
    )
  return a.statements.some((ours) => {
    const theirs = b.statements.find(({ place }) => place === ours.place)
    if (!theirs) return false
    const [x, y] = [weightBeside(b, ours), weightBeside(a, theirs)]
    return Math.min(x, y) >= OWN_WEIGHT_MIN && x + y >= BOTH_WEIGHT_MIN
  })
}
