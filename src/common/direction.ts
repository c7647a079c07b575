/** Words that stand between a preposition and its object. */
const FILLERS: ReadonlySet<string> = new Set(['a', 'an', 'the', 'my', 'our', 'your', 'this', 'that'])
/** Words after which "to" starts a verb: "how to". */
const BEFORE_VERB: ReadonlySet<string> = new Set(['how', 'want', 'need', 'have', 'way', 'try', 'like', 'order'])

/** Verbs for which the direction does not matter. */
const SYMMETRIC = /^(?:connect|link|attach|compar)/

interface Direction {
  /** The words before the target, and those after "from". */
  readonly sources: ReadonlySet<string>
  readonly from: string | undefined
  readonly to: string | undefined
}

function directionOf(all: readonly string[]): Direction {
  const words = all.filter((word) => !FILLERS.has(word))
  const isBeforeTarget = (word: string, at: number): boolean =>
    word === 'into' ||
    (word === 'over' && words.some((one) => /^(?:cho+se|prefer|pick)/.test(one))) ||
    (word === 'to' && !BEFORE_VERB.has(words[at - 1] ?? 'how')) ||
    ((word === 'with' || word === 'by') && words.includes('replace'))
  const [target, source] = [words.findLastIndex(isBeforeTarget), words.lastIndexOf('from')]
  const to = target < 0 ? undefined : words[target + 1]
  const sources = new Set([...words.slice(0, Math.max(0, target)), ...(source < 0 ? [] : words.slice(source))])
  return { sources, from: source < 0 ? undefined : words[source + 1], to }
}

/**
 * Returns whether two requests, given as lower-case words, go in opposite directions: "CSV to JSON" and "JSON to CSV",
 * or "move to Redis" and "move from Redis".
 */
export function isReversed(first: readonly string[], second: readonly string[]): boolean {
  if (first.some((word) => SYMMETRIC.test(word))) return false
  const [a, b] = [directionOf(first), directionOf(second)]
  if (a.to === b.to || (a.from !== undefined && a.from === b.from)) return false
  if (a.to === undefined || b.to === undefined) return (a.to ?? b.to) === (a.to === undefined ? a.from : b.from)
  return b.sources.has(a.to) && a.sources.has(b.to)
}
