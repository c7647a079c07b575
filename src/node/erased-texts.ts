import { readJson } from '../common/index.ts'

/*
 * Recognises the texts of erased items in the log of commands. Equality is not enough: the log has an error with its
 * values and without its numbers, and an item may have placeholders.
 */

/** Share of the words of the shorter text that the other must have. */
const SHARED_MIN = 0.7
/** A shorter line of an item counts as this long, so that a single word of it does not erase every text that has it. */
const LINE_WORDS_MIN = 4

const wordsOf = (text: string): ReadonlySet<string> => new Set(text.toLowerCase().match(/[\p{L}\p{M}]{2,}/gu))

/** A text without a space is an id, a hash or a kind, in an item as in the log. */
const isProse = (text: string): boolean => /\s/.test(text)

const textsIn = (value: unknown): readonly string[] =>
  typeof value === 'string' ? [value] : value instanceof Object ? Object.values(value).flatMap(textsIn) : []

/** Returns a test for texts that say what a line of these revisions says. `bodies`: their JSON. */
export function testForTexts(bodies: readonly string[]): (text: string) => boolean {
  const lines = new Set(bodies.flatMap((body) => textsIn(readJson(body))).flatMap((text) => text.split('\n')))
  const byWord = new Map<string, ReadonlySet<string>[]>()
  for (const words of lines.values().filter(isProse).map(wordsOf))
    for (const word of words) byWord.getOrInsertComputed(word, () => []).push(words)
  return (text) => {
    const words = isProse(text) ? wordsOf(text) : new Set<string>()
    const shared = Map.groupBy(
      words.values().flatMap((word) => byWord.get(word) ?? []),
      (line) => line,
    )
    return shared
      .entries()
      .some(([line, { length }]) => length >= SHARED_MIN * Math.min(words.size, Math.max(line.size, LINE_WORDS_MIN)))
  }
}
