/** Minimum `similarityAboveUsual` for a candidate that matches only by embedding. */
const MEANING_MIN = 0.25
/** Maximum number of candidates that match only by embedding. */
export const NEAR_MAX = 10
/** Number of random vectors sampled for the baseline similarity. */
export const USUAL_SAMPLE = 64
/** The standard constant k of reciprocal rank fusion. */
const RRF_K = 60
const BYTE_MAX = 127

/**
 * Quantises to one byte per dimension, scaling the largest to 127, which preserves cosines. Undefined for all zeros.
 */
export function quantised(values: readonly number[]): Int8Array | undefined {
  const largest = values.reduce((max, value) => Math.max(max, Math.abs(value)), 0)
  if (!(largest > 0) || !Number.isFinite(largest)) return undefined
  return Int8Array.from(values, (value) => Math.round((value / largest) * BYTE_MAX))
}

/** Returns the cosine similarity, -1 to 1; 0 for vectors of different lengths and for zero vectors. */
export function cosineOf(a: Int8Array | Float32Array, b: Int8Array | Float32Array): number {
  if (a.length !== b.length) return 0
  let [dot, lengthA, lengthB] = [0, 0, 0]
  for (let at = 0; at < a.length; at++) {
    const [x, y] = [a[at] as number, b[at] as number]
    dot += x * y
    lengthA += x * x
    lengthB += y * y
  }
  return dot === 0 ? 0 : dot / Math.sqrt(lengthA * lengthB)
}

/** Returns the baseline similarity: the lower median, or 1 without values, so that nothing exceeds it. */
export function usualOf(cosines: readonly number[]): number {
  const sorted = cosines.toSorted((a, b) => a - b)
  return sorted[Math.floor((sorted.length - 1) / 2)] ?? 1
}

/**
 * Rescales a cosine so that the baseline `usual` gives 0 and identical texts give 1. Models differ in the cosine of
 * unrelated texts: 0.1 in some, 0.75 in others.
 */
export const similarityAboveUsual = (cosine: number, usual: number): number =>
  usual >= 1 ? 0 : roundedScore(Math.max(0, Math.min(1, (cosine - usual) / (1 - usual))))

export const isNear = (meaning: number): boolean => meaning >= MEANING_MIN

interface Ranked {
  /** The question's fingerprints that the candidate has. */
  readonly fingerprints: readonly string[]
  /** Full-text score; 0 without a word in common. */
  readonly score: number
  /** Embedding similarity, 0 to 1; undefined without a vector from the question's model. */
  readonly meaning?: number
}

/**
 * Candidates with a matching fingerprint stay first, in their order; the others are ordered by reciprocal rank fusion
 * of words and meaning. The input is ordered by fingerprints, then words; ties keep that order.
 */
export function fused<Of extends Ranked>(candidates: readonly Of[]): readonly Of[] {
  const byFingerprint = candidates.filter(({ fingerprints }) => fingerprints.length > 0)
  const rest = candidates.filter(({ fingerprints }) => fingerprints.length === 0)
  const byWords = rest.filter(({ score }) => score > 0)
  const byMeaning = rest
    .filter(({ meaning = 0 }) => isNear(meaning))
    .toSorted((a, b) => (b.meaning ?? 0) - (a.meaning ?? 0))
  const sums = new Map<Of, number>()
  for (const ranking of [byWords, byMeaning])
    for (const [at, one] of ranking.entries()) sums.set(one, (sums.get(one) ?? 0) + 1 / (RRF_K + at))
  return [...byFingerprint, ...rest.toSorted((a, b) => (sums.get(b) ?? 0) - (sums.get(a) ?? 0))]
}

/** Name of the vector space of hashed character n-grams, which needs no model. Change it if the method changes. */
export const LETTERS = 'letters-512'

/** Rounds a score between 0 and 1 to the three decimals that answers show. */
export const roundedScore = (score: number): number => Math.round(score * 1000) / 1000
