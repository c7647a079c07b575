import { type ItemId, roundedScore } from '../../common/index.ts'
import { type Level, levelOf } from '../fingerprint.ts'
import type { Candidate } from '../search/search.ts'
import type { Problem } from '../understand.ts'
import type { Comparison, Feature } from './compare.ts'
import { type Reasons, reasonsFor } from './reasons.ts'
import { judged, KNOWN_MIN, ORDERED_MIN } from './score.ts'
import { selected } from './select.ts'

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
  /** The error repeats the message of the item. */
  readonly isQuoted?: boolean
  /** The item has few words of the message: it matches by the text around the error. */
  readonly isAround?: boolean
  /** The text has all words of the item's message. */
  readonly isStated?: boolean
}

const MATCHES_MAX = 20

/** Returns the matches for a problem, best first; none when nothing is known. */
export const rank = (
  problem: Problem,
  candidates: readonly Candidate[],
  max = MATCHES_MAX,
  isTrusted = true,
): readonly Match[] =>
  selected(problem, candidates, isTrusted)
    .slice(0, max)
    .map((one) => ({
      item: one.candidate.item,
      row: one.candidate.row,
      level: foundBy(one.best),
      // One value for all below ORDERED_MIN, so that the order does not depend on trust in the author, which differs
      // between nodes.
      confidence: one.confidence < ORDERED_MIN ? UNSURE : roundedScore(one.confidence),
      band: one.confidence >= KNOWN_MIN ? 'known' : 'similar',
      isQuoted: one.best.isQuoted,
      isAround: one.best.isAround,
      isStated: one.best.features.missing === 0,
      ...reasonsFor(one, problem),
    }))
const UNSURE = 0.001

const foundBy = ({ levels }: Comparison): MatchLevel =>
  levels.has('exact') && levels.has('template') ? 'exact' : levels.size > 0 ? 'near' : 'lexical'

/** The scores of a candidate, for `explain`. */
export interface CandidateScores extends Omit<Match, 'band' | 'row'> {
  /** Null when it is not shown. */
  readonly band: Match['band'] | null
  /** BM25 of the index. */
  readonly score: number
  /** Levels at which the item shares a fingerprint with the text. */
  readonly fingerprints: readonly Level[]
  /** Each feature's contribution to the logit of the confidence, largest first. */
  readonly weights: readonly { readonly name: string; readonly adds: number }[]
  /** The item is a look-alike, which lowers its confidence: see `look-alike.ts`. */
  readonly capped: boolean
}

/** Returns how each candidate was judged, best first, including those that are not shown. */
export const scoreEach = (
  problem: Problem,
  candidates: readonly Candidate[],
  isTrusted = true,
): readonly CandidateScores[] => {
  const shown = new Set(selected(problem, candidates, isTrusted).map(({ candidate }) => candidate.item))
  return judged(problem, candidates).map((one) => ({
    item: one.candidate.item,
    level: foundBy(one.best),
    confidence: roundedScore(one.confidence),
    band: one.confidence >= KNOWN_MIN ? 'known' : shown.has(one.candidate.item) ? 'similar' : null,
    score: roundedScore(one.candidate.score),
    fingerprints: [...new Set(one.candidate.fingerprints.flatMap((print) => levelOf(print) ?? []))],
    weights: (Object.entries(one.weights) as [Feature, number][])
      .filter(([name]) => one.best.features[name] !== 0)
      .map(([name, weight]) => ({ name, adds: roundedScore(weight * one.best.features[name]) }))
      .toSorted((a, b) => Math.abs(b.adds) - Math.abs(a.adds)),
    capped: one.best.isLookAlike,
    ...reasonsFor(one, problem),
  }))
}
