import type { Candidate } from '../search/search.ts'
import type { Problem } from '../understand.ts'
import { compared, comparedWithOuter, type Comparison, type Feature } from './compare.ts'
import { DESCRIBED, LOOK_ALIKE_FACTOR, SHOWN, UNTITLED, type Weights } from './weights.ts'
import { differ } from './words.ts'

/** Confidence threshold for a known fix. */
export const KNOWN_MIN = 0.85
/** Maximum confidence of an item that shares neither message nor code, and has no sample or only a short title. */
const LEXICAL_MAX = 0.8

/** Minimum confidence of an item whose message the question contains. */
const QUOTED_CONFIDENCE = 0.3

/** Confidence factor for a fix that has only the closing line of the text, which follows any failure of that tool. */
const CLOSING_FACTOR = 0.1

/** A candidate with its confidence, and the features and weights that produced it. */
export interface ScoredCandidate {
  readonly candidate: Candidate
  readonly confidence: number
  /** The comparison with the item's best variant. */
  readonly best: Comparison
  readonly weights: Weights
}

/** Confidence from which an item with a sample is probably about the asked error. */
export const SAMPLE_MIN = 0.5

/** Returns all candidates, best first, also those that are not shown. */
export function judged(problem: Problem, candidates: readonly Candidate[]): readonly ScoredCandidate[] {
  const guesses = problem.detail.guesses.map((guess) =>
    compared(guess, candidates).map((all) => all.filter((one) => !(guess.isOtherSystem && one.namesSystem))),
  )
  const all = compared(problem, candidates).flatMap((comparisons, at) => {
    const candidate = candidates[at]
    if (!candidate) return []
    const scored = (best: Comparison): ScoredCandidate => ({ candidate, best, ...judge(best) })
    // A guess counts only if it gives the item's message, and the item is not reported to fail for the text as it is.
    const guessed = comparisons[0]?.hasFailed ? [] : guesses.flatMap((one) => one[at] ?? [])
    // A known fix for the cause of an exception ranks above one for the exception, or for a guess.
    const outer = [...comparedWithOuter(problem, candidate), ...guessed.filter((one) => one.isSameTemplate)]
      .map(scored)
      .map((one) => ({ ...one, confidence: Math.min(one.confidence, KNOWN_MIN) }))
    return [...comparisons.map(scored), ...outer].reduce((top, one) => (one.confidence > top.confidence ? one : top))
  })
  // A fix with a sample of the error ranks above a page that only describes its code.
  const bestSample = Math.max(
    0,
    ...all.map(({ best, confidence }) => (best.isSample && best.features.code ? confidence : 0)),
  )
  const cap = bestSample >= SAMPLE_MIN ? bestSample - 0.001 : 1
  const factor = isDisputed(all) ? LOOK_ALIKE_FACTOR : 1
  return all
    .map((one) => (one.best.isSample ? one : { ...one, confidence: Math.min(one.confidence * factor, cap) }))
    .sort(
      (a, b) =>
        sortedConfidence(b) - sortedConfidence(a) ||
        relevance(b) - relevance(a) ||
        (a.candidate.item < b.candidate.item ? -1 : 1),
    )
}

/** Confidence from which the page of another error code is a rival. */
const RIVAL_MIN = 0.4

/** Returns whether the best page only quotes the message, and that of another code quotes it too or has it as title. */
function isDisputed(all: readonly ScoredCandidate[]): boolean {
  const [page, ...rivals] = all
    .filter(({ confidence }) => confidence >= RIVAL_MIN)
    .sort((a, b) => b.confidence - a.confidence)
    .map(({ best }) => best)
  if (!page || page.variant.code !== undefined || page.isConfirmed || page.levels.has('code')) return false
  return rivals.some(
    ({ explains, isSameTemplate, variant }) =>
      differ(page.explains, explains) && (isSameTemplate || variant.code !== undefined),
  )
}

/** Items below this confidence are ordered by the words and libraries that they share with the question. */
export const ORDERED_MIN = 0.003
const sortedConfidence = ({ confidence }: ScoredCandidate): number => (confidence < ORDERED_MIN ? 0 : confidence)
/** Shared libraries raise the score: a library breaks in the same way in any project. */
const relevance = ({ best, candidate }: ScoredCandidate): number =>
  candidate.score * (LIBRARIES_BASE + best.libraries)
/** Score factor of an item that shares no library. */
const LIBRARIES_BASE = 0.3

function judge(comparison: Comparison): Pick<ScoredCandidate, 'confidence' | 'weights'> {
  const { isAboutOtherLine, isLookAlike, isQuoted, isSample, isUntitled, mayBeCoincidence, features } = comparison
  const weights: Weights = isSample ? (isUntitled ? UNTITLED : SHOWN) : DESCRIBED
  let sum = 0
  for (const name in weights) sum += (weights[name as Feature] ?? 0) * features[name as Feature]
  const least = isQuoted && features.codeConflict + features.commandConflict === 0 ? QUOTED_CONFIDENCE : 0
  const confidence = Math.max((1 / (1 + Math.exp(-sum))) * (isLookAlike ? LOOK_ALIKE_FACTOR : 1), least)
  const mayBeKnown = isSample
    ? !isAboutOtherLine && !mayBeCoincidence
    : features.template + features.exact + features.code > 0
  const limited = mayBeKnown ? confidence : Math.min(confidence, LEXICAL_MAX)
  return { weights, confidence: raised(limited * (comparison.isForClosingLine ? CLOSING_FACTOR : 1), comparison) }
}

/** Least confidence of a fix for the same common cause. */
const CAUSE_MIN = 0.4

/** Raises the confidence of a fix for the same cause or test, or for a fragment of the error. Several keep their order. */
function raised(confidence: number, { byCause, isForListedTest, isFragment }: Comparison): number {
  if (byCause === undefined && !isFragment && !isForListedTest) return confidence
  const [least, most] = byCause === 'known' || isFragment ? [KNOWN_MIN, 1] : [CAUSE_MIN, LEXICAL_MAX]
  return Math.max(confidence, least + (most - least) * confidence)
}
