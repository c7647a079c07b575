/*
 * Compares the wording of two messages. The ranking weighs rare words most, and in a message those are often names
 * that no rule has masked: `User: ci is not authorized to perform: s3:PutObject`. Here every word counts the same, and
 * the order counts too.
 */

const WORDS_MAX = 40
/** Fewer common words say nothing: "not found". */
const COMMON_MIN = 3

/** Returns the words of a template. All placeholders are one word, since a name may look like a path. */
const wordsOf = (template: string): readonly string[] =>
  (template.toLowerCase().match(/<[a-z]+>|[\w']+(?:[:/.-]\w+)*/g) ?? [])
    .slice(0, WORDS_MAX)
    .map((word) => (word.startsWith('<') ? SLOT : word))
const SLOT = '<>'

/** Returns the share of words that two templates have in the same order (Dice's coefficient), 0 to 1. */
export function wordOrderSimilarity(one: string, other: string): number {
  const [a, b] = [wordsOf(one), wordsOf(other)]
  if (a.length > 1 && a.join(' ') === b.join(' ') && a.some((word) => word !== SLOT)) return 1
  const [ours, theirs] = [a.filter((word) => word !== SLOT), b.filter((word) => word !== SLOT)]
  const common = commonLength(ours, theirs)
  return common < COMMON_MIN ? 0 : (2 * common) / (ours.length + theirs.length)
}

/** Returns the length of the longest common subsequence. */
function commonLength(a: readonly string[], b: readonly string[]): number {
  let previous: readonly number[] = []
  for (const word of a) {
    const row = [0]
    for (const [at, other] of b.entries())
      row.push(word === other ? (previous[at] ?? 0) + 1 : Math.max(previous[at + 1] ?? 0, row[at] ?? 0))
    previous = row
  }
  return previous.at(-1) ?? 0
}
