import { basename, dirname } from 'node:path/posix'
import {
  placesOfLargest,
  rememberingWeakly,
  hashesOf,
  hashOfTerm,
  codeName,
  codeNamesIn,
  scoreTexts,
  stemmedWords,
} from '../../common/index.ts'
import type { Past, View } from './history.ts'

/* Measures what speaks for each file as a part of a goal. `rank.ts` weighs the measures. */

export type Measures = Record<string, number>

export interface CandidateFile {
  /** Its place in `View.files`. */
  readonly at: number
  readonly measures: Measures
}

export interface Similar {
  readonly past: Past
  readonly score: number
  /** The share of the goal's words that its message has; rare words weigh more. */
  readonly share: number
}

export interface Measured {
  readonly candidates: readonly CandidateFile[]
  readonly candidateAt: (at: number) => CandidateFile
  /** The commits whose message is most like the goal, the best first. */
  readonly similar: readonly Similar[]
  /** The shares of the goal's words that no message has, and that no file has either. */
  readonly unsaid: number
  readonly unknown: number
  readonly words: number
}

const WORDS_MAX = 60
/** Similar commits that vote for their files. */
const NEIGHBOURS = 30
/** The files that each kind of evidence proposes. */
const PROPOSED = 40
/** Commits that a file's share is drawn towards its usual one with. */
const SMOOTHING = 3

export const TEST = /(?:^|\/)(?:tests?|spec|__tests__|e2e|testdata)\/|[._-](?:test|spec)[.-]|(?:^|\/)test_/
const DOCUMENT = /\.(?:mdx?|rst|adoc|txt)$/i
const DATA = /\.(?:json|ya?ml|toml|xml|snap|svg|png)$/i
export const ADDS = /^(?:\W*feat|(?:\S+: )?(?:add|implement|support|introduce)\b)/i

const maxOf = (values: ArrayLike<number>): number => {
  let max = 0
  for (let at = 0; at < values.length; at++) max = Math.max(max, values[at] ?? 0)
  return max
}

/** Returns what does not depend on a goal: the texts, and how often each file changes at all and for features. */
const tablesOf = rememberingWeakly(({ files, history }: View) => {
  const [busy, built] = [new Float64Array(files.length), new Float64Array(files.length)]
  for (const past of history) {
    add(busy, past, past.weight)
    if (ADDS.test(past.commit.subject)) add(built, past, Math.sqrt(past.weight))
  }
  const [contents, places] = [files.map(({ content }) => content), files.map(({ place }) => place)]
  return { busy, built, contents, places, messages: history.map(({ commit }) => commit.terms) }
})

function add(values: Float64Array, past: Past, amount: number): void {
  for (const at of past.files) values[at] = (values[at] ?? 0) + amount
}

/** Returns the first sentence of a task, which names it. */
export const titleOf = (goal: string): string => goal.split(/(?<=\w\w[.?!]) |\n/, 1).join()

export function measure(view: View, goal: string): Measured {
  const { files, history } = view
  const { built, busy, contents, messages, places } = tablesOf(view)
  const words = stemmedWords(goal).slice(0, WORDS_MAX)
  const hashes = [...new Set(words.map(({ stem }) => hashOfTerm(stem)))]
  // "build app" may be `buildApp` in the code.
  const pairs = words.slice(1).map(({ word }, at) => codeName(words[at]?.word ?? '', word))
  const names = [...new Set([...codeNamesIn(goal).slice(0, WORDS_MAX), ...pairs].map(hashOfTerm))]
  const content = scoreTexts(hashes, contents)
  const said = scoreTexts(hashes, messages)
  // People write much around a task. Its subject has words that the code repeats, and that commits or paths name.
  const placed = scoreTexts(hashes, places).places
  const titled = new Set(hashesOf(titleOf(goal)))
  const topical = hashes.map(
    (hash, at) =>
      (titled.has(hash) ? 1 : 0.5) *
      Math.log(1 + (content.repeats[at] ?? 0)) *
      (0.3 + Number(Boolean(said.places[at]?.length)) + Number(Boolean(placed[at]?.length))),
  )
  const saidNames = scoreTexts(names, messages).scores
  const relevance = said.scores.map((one, at) => one + (saidNames[at] ?? 0) / 2)
  const similar = placesOfLargest(relevance, NEIGHBOURS).map((at) => ({
    past: history[at] as Past,
    score: relevance[at] ?? 0,
    share: said.shares[at] ?? 0,
  }))

  const perFile = (): Float64Array => new Float64Array(files.length)
  const [votes, lateVotes, byWords] = [perFile(), perFile(), perFile()]
  for (const { past, score: one } of similar) {
    add(votes, past, one ** 2 / Math.sqrt(past.files.length))
    add(lateVotes, past, one ** 3 * Math.sqrt(past.weight))
  }
  // For each word: the share of its commits that changed the file.
  for (const having of said.places) {
    const weight = Math.log(history.length / (having.length + 1)) / (having.length + SMOOTHING)
    for (const at of having) add(byWords, history[at] as Past, Math.max(0, weight))
  }
  const evidence = {
    content: content.scores,
    topical: scoreTexts(hashes, contents, topical).scores,
    names: scoreTexts(names, contents).scores,
    place: scoreTexts([...hashes, ...names], places).scores,
    votes,
    lateVotes,
    byWords,
    built,
    busy,
  }
  const tops = Object.entries(evidence).map(([name, values]) => ({ name, values, max: maxOf(values) || 1 }))
  const newest = history.slice(0, SMOOTHING).flatMap((past) => past.files)
  const proposed = new Set([...tops.flatMap(({ values }) => placesOfLargest(values, PROPOSED)), ...newest])
  const asked = new Set([...hashes, ...names])
  const candidateAt = (at: number): CandidateFile => {
    const { commits, content: terms, name, path } = files[at] as View['files'][number]
    const measures: Measures = {
      covered: content.shares[at] ?? 0,
      named: name.filter((entry) => asked.has(entry >>> 8)).length / (name.length || 1),
      changes: Math.log(0.05 + (busy[at] ?? 0)),
      often: Math.log(0.3 + (built[at] ?? 0)),
      age: Math.log(2 + (commits[0] ?? history.length)),
      size: Math.log(10 + terms.length),
      closest: Number(similar[0]?.past.files.includes(at) ?? false) * (similar[0]?.share ?? 0),
      isTest: Number(TEST.test(path)),
      isDocument: Number(DOCUMENT.test(path)),
      isData: Number(DATA.test(path)),
      rawByWords: Math.log(0.02 + (byWords[at] ?? 0)),
    }
    for (const { max, name: kind, values } of tops) measures[kind] = (values[at] ?? 0) / max
    return { at, measures }
  }
  const shareOf = (isMeant: (at: number) => boolean): number =>
    hashes.filter((_, at) => isMeant(at)).length / (hashes.length || 1)
  return {
    candidates: [...proposed].map(candidateAt),
    candidateAt,
    similar,
    unsaid: shareOf((at) => !said.places[at]?.length),
    unknown: shareOf((at) => !said.places[at]?.length && !content.places[at]?.length),
    words: hashes.length,
  }
}

/** Returns what a file and its test have in common. */
const stemOf = (path: string): string => basename(path).replace(/^test_|[._-](?:test|spec)\b.*|\..*/g, '')

/**
 * Adds the files that change with the likeliest ones, and to each candidate how it relates to those.
 * `seeds`: their places in `View.files`, with their probabilities.
 */
export function withCompanions(
  { files, history }: View,
  { candidateAt, candidates }: Pick<Measured, 'candidateAt' | 'candidates'>,
  seeds: readonly (readonly [at: number, probability: number])[],
): readonly CandidateFile[] {
  const together = new Float64Array(files.length)
  for (const [seed, probability] of seeds) {
    const own = files[seed]?.commits.map((at) => history[at] as Past) ?? []
    const total = own.reduce((sum, { weight }) => sum + Math.sqrt(weight), 1)
    for (const { files: others, weight } of own)
      for (const at of others)
        if (at !== seed) together[at] = (together[at] ?? 0) + (probability * Math.sqrt(weight)) / total
  }
  const related = (at: number, keyOf: (path: string) => string): number =>
    seeds.reduce(
      (sum, [seed, probability]) =>
        sum + (seed !== at && keyOf(files[seed]?.path ?? '') === keyOf(files[at]?.path ?? '') ? probability : 0),
      0,
    )
  const further = placesOfLargest(together, PROPOSED).filter((at) => !candidates.some((one) => one.at === at))
  return [...candidates, ...further.map(candidateAt)].map(({ at, measures }) => ({
    at,
    measures: {
      ...measures,
      together: Math.log(0.005 + (together[at] ?? 0)),
      along: together[at] ?? 0,
      sameFolder: Math.sqrt(related(at, dirname)),
      sameName: Math.sqrt(
        related(at, (path) => `${dirname(path).replace(/\/?(?:__tests__|tests?)$/, '')}/${stemOf(path)}`),
      ),
    },
  }))
}
