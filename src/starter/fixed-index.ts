import { type ItemId, lazily, spellingsOf, termsIn } from '../common/index.ts'
import type { Candidate, SearchDocument, SearchQuery } from '../resolve/index.ts'

/*
 * A search index for documents that never change. The build computes the BM25 score of each term in each document, so a
 * search only adds numbers. SQLite takes more than ten times as long for the same scores.
 */

export interface FixedIndex {
  readonly documents: readonly (readonly [item: ItemId, row: number, meta: string])[]
  /** Positions of the documents with each fingerprint, by `keyOf`. */
  readonly fingerprints: readonly (readonly [key: string, documents: readonly number[]])[]
  /** For each term: the position of a document, its score in hundredths, the distance to the next one, and so on. */
  readonly postings: readonly (readonly [term: string, postings: readonly number[]])[]
}

/** SQLite's BM25 parameters, and the column weights used with it: the ranking was fitted to those scores. */
const K1 = 1.2
const B = 0.75
const WEIGHTS = { problem: 6, context: 2 } as const
const HUNDREDTHS = 100

/** Returns one letter for a fingerprint's level and 48 bits of its hash, which tell those of a pack apart. */
export const keyOf = (fingerprint: string): string => fingerprint.replace(/^f\d+:([a-z])[a-z]*:(.{12}).*/, '$1$2')

/** Builds the index. Solutions are left out: they share few words with their errors. */
export function fixedIndexOf(documents: readonly SearchDocument[]): FixedIndex {
  const found = documents.map(({ terms }, at) =>
    (['problem', 'context'] as const).flatMap((column) =>
      (terms[column].match(/\S+/g) ?? []).map((term) => ({ at, term, weight: WEIGHTS[column] })),
    ),
  )
  const all = found.flat()
  // Document frequency counts items, so that several documents of one item do not make a term common.
  const items = new Set(documents.map(({ item }) => item)).size
  const meanLength = all.length / documents.length
  const postings = Array.from(
    Map.groupBy(all, ({ term }) => term),
    ([term, places]) => {
      const byDocument = Map.groupBy(places, ({ at }) => at)
      const itemsWithTerm = new Set(places.map(({ at }) => documents[at]?.item)).size
      const rarity = Math.log((items - itemsWithTerm + 0.5) / (itemsWithTerm + 0.5))
      const scores = [...byDocument].flatMap(([at, own], nth, listed) => {
        const frequency = own.reduce((sum, { weight }) => sum + weight, 0)
        const length = (found[at]?.length ?? 0) / meanLength
        const score = (rarity * frequency * (K1 + 1)) / (frequency + K1 * (1 - B + B * length))
        return [at - (listed[nth - 1]?.[0] ?? 0), Math.max(1, Math.round(score * HUNDREDTHS))]
      })
      return [term, scores] as const
    },
  )
  const prints = documents.flatMap(({ fingerprints }, at) => fingerprints.map((print) => ({ at, print })))
  return {
    documents: documents.map(({ item, meta, row }) => [item, row, meta]),
    fingerprints: Array.from(
      Map.groupBy(prints, ({ print }) => keyOf(print)),
      ([print, places]) => [print, places.map(({ at }) => at)],
    ),
    postings,
  }
}

/** `wanted`: items whose documents are returned too, however low their scores are. */
export type Find = (query: SearchQuery, wanted?: readonly ItemId[]) => readonly Candidate[]

/** Returns a function that finds documents with the fingerprints first, more and rarer ones before others, then by BM25. */
export function finderOf({ documents, ...index }: FixedIndex): Find {
  const withPrint = new Map(index.fingerprints)
  const withTerm = new Map(index.postings)
  const rows = Uint32Array.from(documents, ([, row]) => row)
  const words = lazily(() => [...withTerm.keys()].sort())
  const ofItem = lazily(() => Map.groupBy(documents.keys(), (at) => documents[at]?.[0]))
  return ({ fingerprints, limit, terms, typed = [] }, wanted = []) => {
    const spellings = spellingsOf(typed, (from) => (withTerm.has(from) ? from : firstFrom(words(), from)))
    const scores = new Uint32Array(documents.length)
    for (const term of new Set([...terms, ...termsIn(spellings)])) {
      const postings = withTerm.get(term) ?? []
      for (let next = 0, at = 0; next < postings.length; next += 2) {
        at += postings[next] ?? 0
        scores[at] = (scores[at] ?? 0) + (postings[next + 1] ?? 0)
      }
    }
    const prints = new Map<number, string[]>()
    for (const print of fingerprints)
      for (const at of withPrint.get(keyOf(print)) ?? []) prints.set(at, [...(prints.get(at) ?? []), print])
    const ofWanted = wanted.flatMap((item) => ofItem().get(item) ?? [])
    const places = new Set([...prints.keys(), ...bestPlaces(scores, rows, limit), ...ofWanted])
    const rarity = ({ fingerprints: shared }: Candidate): number =>
      shared.reduce((sum, print) => sum + 1 / (withPrint.get(keyOf(print))?.length ?? 1), 0)
    return [...places]
      .flatMap((at) => {
        const document = documents[at]
        if (!document) return []
        const [item, row, meta] = document
        return {
          item,
          row,
          meta,
          fingerprints: prints.get(at) ?? [],
          score: (scores[at] ?? 0) / HUNDREDTHS,
          spellings,
        }
      })
      .sort(
        (a, b) =>
          b.fingerprints.length - a.fingerprints.length ||
          rarity(b) - rarity(a) ||
          b.score - a.score ||
          b.row - a.row,
      )
      .filter(({ item }, at) => at < limit || wanted.includes(item))
  }
}

/** Returns the first of the sorted words that is not before `from`. */
function firstFrom(words: readonly string[], from: string): string | undefined {
  let [low, high] = [0, words.length]
  while (low < high) {
    const middle = (low + high) >>> 1
    if ((words[middle] ?? '') < from) low = middle + 1
    else high = middle
  }
  return words[low]
}

/** Returns the positions of the `limit` greatest scores above 0. Later rows win ties: a common word causes thousands. */
function bestPlaces(scores: Uint32Array, rows: Uint32Array, limit: number): readonly number[] {
  const best = (all: number[]): number[] =>
    all.sort((a, b) => (scores[b] ?? 0) - (scores[a] ?? 0) || (rows[b] ?? 0) - (rows[a] ?? 0)).slice(0, limit)
  let places: number[] = []
  let threshold = 1
  // Sorting all scores would take longer than computing them.
  for (let at = 0; at < scores.length; at++)
    if ((scores[at] ?? 0) >= threshold && places.push(at) === 4 * limit) {
      places = best(places)
      threshold = scores[places[limit - 1] ?? at] ?? threshold
    }
  return best(places)
}
