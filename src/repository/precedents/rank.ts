import {
  type CandidateFile,
  measure,
  type Measured,
  type Measures,
  type Similar,
  withCompanions,
} from './features.ts'
import type { View } from './history.ts'
import { WEIGHTS } from './weights.ts'

/* Ranks the files for a goal in two rounds: each alone, and then beside the likeliest others. */

export interface RankedFile extends CandidateFile {
  readonly probability: number
}

export interface Ranking {
  /** The likeliest first. */
  readonly files: readonly RankedFile[]
  readonly similar: readonly Similar[]
  /** The chance that half of the goal's files are among the first five. */
  readonly confidence: number
}

const SEEDS = 8
const FIRST = 5
const BLEND = { fitted: 0.6, plain: 2.4 }

function weighed(measures: Measures, weights: Readonly<Measures>): number {
  let sum = 0
  for (const name in weights) sum += (weights[name] ?? 0) * (measures[name] ?? 0)
  return sum
}

export function ranked<One extends CandidateFile>(
  candidates: readonly One[],
  weights: Readonly<Measures>,
): readonly (One & RankedFile)[] {
  const odds = candidates.map(({ measures }) => Math.exp(weighed(measures, weights)))
  const total = odds.reduce((sum, one) => sum + one, 0)
  return candidates
    .map((one, at) => ({ ...one, probability: (odds[at] ?? 0) / total }))
    .toSorted((a, b) => b.probability - a.probability)
}

/** Returns the measures of a whole ranking. */
export function measuresOf(
  files: readonly RankedFile[],
  { similar, unknown, unsaid, words }: Omit<Measured, 'candidateAt' | 'candidates'>,
): Measures {
  const first = files.slice(0, FIRST)
  const closest = similar.slice(0, FIRST)
  const overlapOf = ({ past }: Similar): number =>
    first.filter(({ at }) => past.files.includes(at)).length / past.files.length
  return {
    bias: 1,
    mass: first.reduce((sum, { probability }) => sum + probability, 0),
    top: first[0]?.probability ?? 0,
    covered: Math.max(0, ...first.map(({ measures }) => measures['covered'] ?? 0)),
    named: Math.max(0, ...first.map(({ measures }) => measures['named'] ?? 0)),
    said: Math.max(0, ...closest.map(({ share }) => share)),
    agreed: closest.reduce((sum, one) => sum + overlapOf(one), 0) / (closest.length || 1),
    unsaid,
    unknown,
    words: Math.log(1 + words),
  }
}

/** Returns the likeliest files of the first round, with their probabilities. */
export const seedsOf = (
  candidates: readonly CandidateFile[],
): readonly (readonly [at: number, probability: number])[] =>
  ranked(candidates, WEIGHTS.alone)
    .slice(0, SEEDS)
    .map(({ at, probability }) => [at, probability])

export const chanceOf = (measures: Measures, weights: Readonly<Measures>): number =>
  1 / (1 + Math.exp(-weighed(measures, weights)))

/** Adds a plain search of contents, paths and messages, which holds up better in a repository unlike the fitted ones. */
function withPlainSearch(files: readonly RankedFile[]): readonly RankedFile[] {
  const scaled = (valueOf: (measures: Measures) => number): typeof valueOf => {
    const max = Math.max(...files.map(({ measures }) => valueOf(measures))) || 1
    return (measures) => valueOf(measures) / max
  }
  const found = scaled(({ content = 0, place = 0 }) => content + place / 2)
  const [both, along] = [scaled((one) => found(one) + (one['votes'] ?? 0)), scaled((one) => one['along'] ?? 0)]
  const all = files.map(({ at, measures, probability }) => ({
    at,
    measures: { ...measures, fitted: Math.log(probability), plain: both(measures) + along(measures) / 3 },
  }))
  return ranked(all, BLEND)
}

export function rank(view: View, goal: string): Ranking {
  const measured = measure(view, goal)
  const files = ranked(withCompanions(view, measured, seedsOf(measured.candidates)), WEIGHTS.together)
  const confidence = chanceOf(measuresOf(files, measured), WEIGHTS.strong)
  return { files: withPlainSearch(files), similar: measured.similar, confidence }
}
