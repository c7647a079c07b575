import { cosineOf, isReversed, LETTERS, similarityAboveUsual, stem, terms, usualOf } from '../../common/index.ts'
import { isStoredByCaller, optionsIn, questionKey } from './record.ts'
import type { MemoryHit, MemoryVector } from './store.ts'

/** The constant of reciprocal rank fusion (Cormack, Clarke & Büttcher 2009). */
const RANK_CONSTANT = 60

export const lettersOf = (text: string): MemoryVector => ({
  space: LETTERS,
  values: Float32Array.from(gramVector(text)),
})

export interface Scored extends MemoryHit {
  /** 0 to 1: similarity of the questions, by n-grams or by the model, whichever is greater. */
  readonly score: number
}

/** Merges the results by text and by vectors; those found by both come first. */
export function ranked(question: string, hits: readonly MemoryHit[]): readonly Scored[] {
  const asked = gramVector(question)
  const scored = hits.map((hit): Scored => {
    const letters = cosineOf(asked, gramVector(hit.memory.question))
    const meaning = meaningOf(hit)
    if (Math.max(letters, meaning) <= OTHER_MAX) return { ...hit, score: Math.max(0, letters, meaning) }
    const cap = asksOtherThing(question, hit.memory.question) ? OTHER_MAX : 1
    const byLetters = replacesWord(question, hit.memory.question) ? Math.min(letters, OTHER_MAX) : letters
    return { ...hit, score: Math.min(cap, Math.max(byLetters, meaning)) }
  })
  const sums = new Map<string, number>()
  const rankings = [
    scored.filter(({ text }) => text > 0).toSorted((a, b) => b.text - a.text),
    scored.toSorted((a, b) => b.score - a.score),
  ]
  for (const ranking of rankings)
    for (const [at, { memory }] of ranking.entries())
      sums.set(memory.questionId, (sums.get(memory.questionId) ?? 0) + 1 / (RANK_CONSTANT + at + 1))
  const sum = ({ memory }: Scored): number => sums.get(memory.questionId) ?? 0
  const key = questionKey(question)
  const sorted = scored.toSorted(
    (a, b) => sum(b) - sum(a) || b.score - a.score || (a.memory.questionId < b.memory.questionId ? -1 : 1),
  )
  return [...Map.groupBy(sorted, ({ memory }) => questionKey(memory.question))]
    .toSorted(([a], [b]) => Number(b === key) - Number(a === key))
    .flatMap(([, answers]) => answers.toSorted(byCurrency))
}

/** A baseline of fewer memories is too uncertain to make two questions the same. */
const SAMPLE_MIN = 8

/** Returns the similarity by the model, 0 to 1. A cosine alone says nothing, because its scale depends on the model. */
function meaningOf({ cosine, sample = [] }: MemoryHit): number {
  if (!cosine) return 0
  // The only memory has no baseline. Half its cosine is enough for a search, and too little for an answer.
  const meaning = sample.length > 1 ? similarityAboveUsual(cosine, usualOf(sample)) : cosine / 2
  return sample.length < SAMPLE_MIN ? Math.min(meaning, OTHER_MAX) : meaning
}

/** Orders the answers to one question: those that a caller stored first, then the newest. */
const byCurrency = ({ memory: a }: Scored, { memory: b }: Scored): number =>
  Number(isStoredByCaller(b)) - Number(isStoredByCaller(a)) || b.updated - a.updated

/** Highest score of a question that resembles the asked one, but may have another answer. */
const OTHER_MAX = 0.8
const TOKEN = /[\p{L}\p{N}]+(?:\.\d+)*(?:\+\+|#|['’]t)?|(?<= )[<>](?==? ?\d)/gu
const NEGATION = /^(?:not|no|never|without|cannot)$|n['’]t$/
/** Words that decide the answer, and that similarity barely sees: numbers, < and >, C++ and C#, a negation. */
const DECIDING = /^[\d<>]|[+#]$|^not$/
/** An address that redaction has removed. Two questions with this mark may be about different people or machines. */
const REMOVED_NAME = /<(?:email|host)>/

/** Returns whether two questions may differ in a deciding word, or differ in their direction. */
function asksOtherThing(first: string, second: string): boolean {
  const wordsIn = (text: string): readonly string[] => text.slice(0, TEXT_CHARS_MAX).toLowerCase().match(TOKEN) ?? []
  const deciding = (words: readonly string[], text: string): ReadonlySet<string> =>
    new Set([
      ...words.map((word) => (NEGATION.test(word) ? 'not' : word)).filter((word) => DECIDING.test(word)),
      ...optionsIn(text),
    ])
  const [a, b] = [wordsIn(first), wordsIn(second)]
  return (
    REMOVED_NAME.test(second) ||
    deciding(a, first).symmetricDifference(deciding(b, second)).size > 0 ||
    isReversed(a, b)
  )
}

/** Returns whether each question has a word that the other lacks: "staging" for "production". */
function replacesWord(first: string, second: string): boolean {
  const stemsIn = (text: string): ReadonlySet<string> =>
    new Set(terms(text.slice(0, TEXT_CHARS_MAX)).map((word) => stem(word)))
  const [a, b] = [stemsIn(first), stemsIn(second)]
  return !a.isSubsetOf(b) && !b.isSubsetOf(a)
}

/** A text as a vector: feature hashing of its character n-grams, one byte per dimension. */
type GramVector = Int8Array

/** More dimensions gain little: 2,048 scored two points higher on the explanations of clippy and rustc. */
const DIMENSIONS = 512
const WORD = /[\p{L}\p{N}]+/gu
const PLAIN_WORD = /[a-z0-9]+/g
// oxlint-disable-next-line no-control-regex -- plain ASCII needs no Unicode
const ASCII = /^[\x00-\x7f]*$/
/** Pads both ends of a word. */
const EDGE = 0x5f
/** Only the start of a long text is used, since that states its subject. UTF-16 units. */
const TEXT_CHARS_MAX = 4000
const WORD_CHARS_MAX = 40
const SIGN = 0x40000000
const BYTE_MAX = 127

/** Sublinear term frequency, 1 + ln n, by count. */
const DAMPED = Float64Array.from({ length: 256 }, (_, count) => (count === 0 ? 0 : 1 + Math.log(count)))

function gramVector(text: string): GramVector {
  const sums = new Float64Array(DIMENSIONS)
  for (const [hash, count] of gramsOf(text)) {
    const at = hash % DIMENSIONS
    const weight = DAMPED[Math.min(count, DAMPED.length - 1)] ?? 0
    sums[at] = (sums[at] ?? 0) + ((hash & SIGN) === 0 ? -weight : weight)
  }
  let largest = 0
  for (const sum of sums) largest = Math.max(largest, Math.abs(sum))
  const vector = new Int8Array(DIMENSIONS)
  if (largest === 0) return vector
  for (let at = 0; at < DIMENSIONS; at++) vector[at] = Math.round(((sums[at] ?? 0) / largest) * BYTE_MAX)
  return vector
}

/** FNV-1a over UTF-16 units, with a final mix that spreads short n-grams. */
const BASIS = 0x811c9dc5
const fnv = (hash: number, unit: number): number => Math.imul(hash ^ unit, 0x01000193)
function avalanche(hash: number): number {
  const mixed = Math.imul(hash ^ (hash >>> 15), 0x2c1b3c6d)
  return (mixed ^ (mixed >>> 12)) >>> 0
}

/** Counts the 3-grams and 4-grams of each padded word, by hash. */
function gramsOf(text: string): ReadonlyMap<number, number> {
  const low = text.slice(0, TEXT_CHARS_MAX).toLowerCase()
  const groups = new Map<number, number>()
  const add = (hash: number): void => {
    const mixed = avalanche(hash)
    groups.set(mixed, (groups.get(mixed) ?? 0) + 1)
  }
  for (const [word] of low.matchAll(ASCII.test(low) ? PLAIN_WORD : WORD)) {
    if (word.length > WORD_CHARS_MAX) continue
    const letter = (at: number): number => (at < 0 || at >= word.length ? EDGE : word.charCodeAt(at))
    for (let at = -1; at + 2 <= word.length; at++) {
      const three = fnv(fnv(fnv(BASIS, letter(at)), letter(at + 1)), letter(at + 2))
      add(three)
      if (at + 3 <= word.length) add(fnv(three, letter(at + 3)))
    }
  }
  return groups
}
