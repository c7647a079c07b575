import { type ItemId, roundedScore } from '../../common/index.ts'
import { type Level, levelOf } from '../fingerprint.ts'
import type { Candidate } from '../search/search.ts'
import type { Problem } from '../understand.ts'
import { compared, type ErrorComparison } from './compare.ts'
import { confidencesOf, inputsOf, type Weights } from './model.ts'
import { type Reasons, reasonsFor } from './reasons.ts'
import { WEIGHTS } from './weights.ts'

/** Least confidence of a known fix, and of a possible match. */
export const KNOWN_MIN = 0.85
export const SIMILAR_MIN = 0.125
/** Least confidence of an item with a veto for its own error, and the greatest for any. */
const LIKELY_MIN = 0.5
const VETOED_MAX = 0.84

/** The reason why an item was found: the same message, the same kind of problem, or words in common. */
export type MatchLevel = 'exact' | 'near' | 'lexical'

export interface Match extends Reasons {
  readonly item: ItemId
  readonly row: number
  readonly level: MatchLevel
  /** 0 to 1: how likely it is that the item answers this problem. */
  readonly confidence: number
  /** `known`: the same problem. `similar`: look at what differs before using it. */
  readonly band: 'known' | 'similar'
}

export interface Judged extends ErrorComparison {
  readonly confidence: number
}

/** Returns the confidence of each item among some comparisons, the best first. */
export function judge(all: readonly ErrorComparison[], weights: Weights): readonly Judged[] {
  const confidences = confidencesOf(all, weights)
  return all
    .map((one, at) => ({ ...one, confidence: bounded(one, confidences[at] ?? 0) }))
    .toSorted((a, b) => b.confidence - a.confidence || (a.candidate.item < b.candidate.item ? -1 : 1))
    .filter((one, at, sorted) => sorted.findIndex(({ candidate }) => candidate.item === one.candidate.item) === at)
}

/**
 * An item is known for the error that it was saved or confirmed for, and never with a veto. With the same telling
 * message it is a possible match at least. These bounds keep the order of the model.
 */
function bounded(
  { features, hasHelped, isRepeat, mayHaveHelped, veto }: ErrorComparison,
  confidence: number,
): number {
  if (!veto && (isRepeat || hasHelped)) return KNOWN_MIN + (1 - KNOWN_MIN) * confidence
  const isAlike = features.template && !features.builtIn && (features.exact || !features.generic)
  const isFailed = veto?.is === 'failed'
  const least = isRepeat && !isFailed ? LIKELY_MIN : isAlike || (mayHaveHelped && !isFailed) ? SIMILAR_MIN : 0
  return least + ((veto ? VETOED_MAX : 1) - least) * confidence
}

/** Returns all candidates, best first, also those that are not shown. */
export const judged = (
  { detail, query }: Problem,
  candidates: readonly Candidate[],
  isTrusted = true,
): readonly Judged[] => judge(compared(detail, candidates, isTrusted, query.projects), WEIGHTS)

/** Returns whether a match is strong enough to be shown. The frames and totals of all errors of a tool have the same words. */
export const isShown = ({ confidence, features, isRelated }: Judged, { detail }: Problem): boolean =>
  detail.lacksError ? features.template === 1 : isRelated && confidence >= SIMILAR_MIN

const MATCHES_MAX = 20

/** Returns the matches for a problem, best first; none when nothing is known. */
export const rank = (
  problem: Problem,
  candidates: readonly Candidate[],
  max = MATCHES_MAX,
  isTrusted = true,
): readonly Match[] =>
  judged(problem, candidates, isTrusted)
    .filter((one) => isShown(one, problem))
    .slice(0, max)
    .map((one) => matchOf(one, problem))

const matchOf = (one: Judged, problem: Problem): Match => ({
  item: one.candidate.item,
  row: one.candidate.row,
  level: one.levels.has('exact') && one.levels.has('template') ? 'exact' : one.levels.size > 0 ? 'near' : 'lexical',
  confidence: roundedScore(one.confidence),
  band: one.confidence >= KNOWN_MIN ? 'known' : 'similar',
  ...reasonsFor(one, problem, one.confidence >= KNOWN_MIN),
})

/** The scores of a candidate, for `explain`. */
export interface CandidateScores extends Omit<Match, 'band' | 'row'> {
  /** Null when it is not shown. */
  readonly band: Match['band'] | null
  /** BM25 of the index. */
  readonly score: number
  /** Levels at which the item shares a fingerprint with the text. */
  readonly fingerprints: readonly Level[]
  /** Each feature's contribution to the score, in logits, largest first. */
  readonly weights: readonly { readonly name: string; readonly adds: number }[]
  /** The item has a veto: see `vetoes.ts`. */
  readonly capped: boolean
}

/** Returns how each candidate was judged, best first, including those that are not shown. */
export const scoreEach = (
  problem: Problem,
  candidates: readonly Candidate[],
  isTrusted = true,
): readonly CandidateScores[] =>
  judged(problem, candidates, isTrusted).map((one) => {
    const { band, row: _row, ...match } = matchOf(one, problem)
    return {
      ...match,
      band: isShown(one, problem) ? band : null,
      score: roundedScore(one.candidate.score),
      fingerprints: [...new Set(one.candidate.fingerprints.flatMap((print) => levelOf(print) ?? []))],
      weights: inputsOf(one)
        .map(([name, value]) => ({ name, adds: roundedScore(value * (WEIGHTS[one.kind][name] ?? 0)) }))
        .filter(({ adds }) => adds !== 0)
        .toSorted((a, b) => Math.abs(b.adds) - Math.abs(a.adds)),
      capped: one.veto !== undefined,
    }
  })
