import { remembering } from './collections.ts'
import { FUNCTION_WORDS, stem as stemOnce } from './tokens.ts'

/*
 * The search of a repository's files, commits and pages. The words of a text are a sorted array of numbers, which is small
 * and can be searched without an inverted index.
 */

/** Each entry has the hash of a word in its upper 24 bits, and how often the word occurs in the lower 8. */
export type Terms = Uint32Array

const COUNT_MAX = 0xff
const WORD = /\p{Lu}+(?!\p{Ll})\d*|\p{Lu}?[\p{Ll}\p{Lo}]+\d*/gu
/** A name of code with several words: `buildApp`, `max_age`, `color-scheme`. */
const NAME = /[A-Za-z\d]{1,40}(?:[_-][A-Za-z\d]{1,40}|(?<=[a-z\d])[A-Z][A-Za-z\d]{0,40}){1,6}/g
const stemOf = remembering(stemOnce, { charsMax: 100, entriesMax: 20_000, totalMax: 400_000 })

/** Returns the words of a text in their order, each as it was written and as its stem. */
export const stemmedWords = (text: string): readonly { readonly word: string; readonly stem: string }[] =>
  (text.match(WORD) ?? []).flatMap((word) => {
    const lower = word.toLowerCase()
    return lower.length < 2 || FUNCTION_WORDS.has(lower) ? [] : { word, stem: stemOf(lower) }
  })

/** Returns the names of code in a text, in one spelling for all their forms. */
export const codeNamesIn = (text: string): readonly string[] => (text.match(NAME) ?? []).map((name) => codeName(name))

export const codeName = (...words: readonly string[]): string =>
  `=${stemOf(words.join('').toLowerCase().replaceAll(/[_-]/g, ''))}`

/** FNV-1a. */
export function hashOfTerm(term: string): number {
  let hash = 0x81_1c_9d_c5
  for (let at = 0; at < term.length; at++) hash = Math.imul(hash ^ term.charCodeAt(at), 0x01_00_01_93)
  return hash >>> 8
}

/** Cached, because the paths and files of a project repeat their tokens. */
const hashesOfToken = remembering(
  (token) => [...stemmedWords(token).map(({ stem }) => stem), ...codeNamesIn(token)].map((term) => hashOfTerm(term)),
  { charsMax: 80, entriesMax: 20_000, totalMax: 400_000 },
)

export function hashedTerms(text: string): Terms {
  const counts = new Map<number, number>()
  for (const token of text.match(/[\p{L}\d_-]{2,80}/gu) ?? [])
    for (const hash of hashesOfToken(token)) counts.set(hash, (counts.get(hash) ?? 0) + 1)
  return Uint32Array.from(counts, ([hash, count]) => hash * (COUNT_MAX + 1) + Math.min(count, COUNT_MAX)).sort()
}

/** Returns how often a text has a word. */
function countIn(terms: Terms, hash: number): number {
  let [low, high] = [0, terms.length - 1]
  while (low <= high) {
    const middle = (low + high) >> 1
    const entry = terms[middle] ?? 0
    if (entry >>> 8 === hash) return entry & COUNT_MAX
    if (entry >>> 8 < hash) low = middle + 1
    else high = middle - 1
  }
  return 0
}

export interface ScoredTerms {
  /** BM25 of each text. */
  readonly scores: Float64Array
  /** The share of the question's weight that each text has; rare words weigh more. */
  readonly shares: Float64Array
  /** The texts with each word. */
  readonly places: readonly (readonly number[])[]
  /** How often each word is in a text that has it. A subject is repeated, and a word of prose is not. */
  readonly repeats: readonly number[]
}

/** `factors`: the weight of each word besides its rarity. */
export function scoreTexts(
  hashes: readonly number[],
  texts: readonly Terms[],
  factors: readonly number[] = [],
): ScoredTerms {
  const [scores, shares] = [new Float64Array(texts.length), new Float64Array(texts.length)]
  const average = texts.reduce((sum, { length }) => sum + length, 0) / texts.length || 1
  let total = 0
  const repeats = hashes.map(() => 0)
  const places = hashes.map((hash, word) => {
    const hits: number[] = []
    for (let at = 0; at < texts.length; at++) if (countIn(texts[at] as Terms, hash) > 0) hits.push(at)
    const weight = (factors[word] ?? 1) * Math.log(1 + (texts.length - hits.length + 0.5) / (hits.length + 0.5))
    total += weight
    for (const at of hits) {
      const text = texts[at] as Terms
      const count = countIn(text, hash)
      scores[at] =
        (scores[at] ?? 0) + (weight * count * 2.2) / (count + 1.2 * (0.25 + (0.75 * text.length) / average))
      repeats[word] = (repeats[word] ?? 0) + count / hits.length
      shares[at] = (shares[at] ?? 0) + weight
    }
    return hits
  })
  return { scores, shares: shares.map((one) => one / (total || 1)), places, repeats }
}

/** Returns the distinct words of a question, for `scoreTexts`. */
export const hashesOf = (text: string): readonly number[] => [
  ...new Set(stemmedWords(text).map(({ stem }) => hashOfTerm(stem))),
]
