import { askedRoots, asPrinted, isHowTo, plainWords, shareOfTyped, shareOfWords, weightOfTyped } from '../plain.ts'
import { unpackMeta } from '../search/meta.ts'
import type { Candidate } from '../search/search.ts'
import type { Problem } from '../understand.ts'
import { CLOSE_MIN, type Comparison, MEANING_MIN } from './compare.ts'
import { judged, KNOWN_MIN, SAMPLE_MIN, type ScoredCandidate } from './score.ts'
import { sectionScores } from './sections.ts'
import { unpackWords } from './words.ts'

/** Confidence threshold for a possible match. */
export const SIMILAR_MIN = 0.05
/**
 * Below this confidence an item is shown only if it has enough of the question's words: its logit plus AROUND_WEIGHT
 * times their share must reach LOGIT_MIN.
 */
const POSSIBLE_MIN = 0.08
const LOGIT_MIN = -0.4
const AROUND_WEIGHT = 10
/**
 * Confidence threshold for a fix that has few words of the message, and less than CHANCE_SHARE_MAX of the whole text.
 * Among few items, one of these nearly always leads and so reaches POSSIBLE_MIN.
 */
const CHANCE_CONFIDENCE_MIN = 0.2
const CHANCE_SHARE_MAX = 0.3
/** The same share beside a clear error: all output of one project has the same paths and lines of its runner. */
const CONTEXT_SHARE_MAX = 0.7

/** Returns whether a fix has only a word or two in common with the question, as any two errors may have. */
const isChanceMatch = ({
  isAboutOtherLine,
  isAround,
  isSample,
  levels,
  secondaryLevels,
  features,
}: Comparison): boolean =>
  isSample &&
  isAround &&
  levels.size + secondaryLevels.size === 0 &&
  features.around < (isAboutOtherLine ? CONTEXT_SHARE_MAX : CHANCE_SHARE_MAX) &&
  features.meaning < MEANING_MIN

/** Confidence threshold for a fix with a close message. It is low for one without a title. */
const CLOSE_CONFIDENCE_MIN = 0.03

/** Returns whether a fix has much of the message, and no other candidate is ahead of it. */
const hasCloseMessage = ({ features, isLookAlike, isSample }: Comparison): boolean =>
  isSample && !isLookAlike && features.alike >= CLOSE_MIN && features.lead >= 0

function isShown({ best, candidate, confidence }: ScoredCandidate): boolean {
  const { isUnlike, levels, features } = best
  if (candidate.score <= 0 && levels.size === 0) return false
  if (best.byCause || best.isFragment || best.isForListedTest) return true
  if (best.isForClosingLine && features.missing === 0) return true
  if (best.sharesOnlyContext || (best.isLongNote && !best.standsOut)) return false
  if (confidence < CHANCE_CONFIDENCE_MIN && isChanceMatch(best)) return false
  if (confidence >= POSSIBLE_MIN || (hasCloseMessage(best) && confidence >= CLOSE_CONFIDENCE_MIN)) return true
  // All tracebacks of one tool have words in common.
  return !isUnlike && Math.log(confidence / (1 - confidence)) + AROUND_WEIGHT * features.around >= LOGIT_MIN
}

/** Share of a question's words, by weight, that an item must have; the lower one if no item has that many. */
const WORDS_SHARE = 0.75
const WORDS_SHARE_MIN = 0.55
/** Confidence given to an item that only has the words of a short question. */
export const PLAIN_CONFIDENCE = 0.05
/** Confidence given to a long note or a fix with only some of the words: low enough that built-in fixes come first. */
const WEAK_CONFIDENCE = 0.02
/** Confidence of a note that has all words of a question in a heading. */
const SECTION_CONFIDENCE = 0.6
/** Least score of a section for a how-to question: two thirds of the words in its text will do. */
const HOW_TO_SCORE_MIN = 0.3
/** Least score for other typed words, which may be those of an error: it takes a heading or the title. */
const WORDS_SCORE_MIN = 0.7
/** Items with this confidence answer a short question whatever words they have. */
export const SURE_MIN = 0.25

/** Share of a typed question that an item needs to keep its confidence: among few items, one word gives a lead. */
const TYPED_SHARE_MIN = 0.4

/** A candidate with the share of the question's words that it has, by weight. */
interface Sharing {
  readonly one: ScoredCandidate
  readonly share: number
}

/** Returns the items that fit as a whole. For a question in plain words, these include those with its words. */
function byWords({ detail }: Problem, all: readonly ScoredCandidate[]): readonly ScoredCandidate[] {
  const { excerpt, typed } = detail
  const asked = [plainWords(excerpt), plainWords(asPrinted(excerpt))].flatMap((words) => (words ? [words] : []))
  const isTyped = typed.length > 0
  if (asked.length === 0 && !isTyped) return withoutRemote(all.filter(isShown))
  const shares = all.map((one): Sharing => {
    const item = wordsOf(one.candidate)
    const share = isTyped
      ? shareOfTyped(typed, item, one.candidate.spellings)
      : Math.max(...asked.map((words) => shareOfWords(words, item)))
    return { one, share }
  })
  const keepsConfidence = ({ one, share }: Sharing): boolean =>
    (asked.length > 0 && !one.best.isSameTemplate ? isSure(one) : isShown(one)) &&
    (!isTyped || share >= TYPED_SHARE_MIN || isIdentified(one.best))
  const [sure, others] = [shares.filter(keepsConfidence), shares.filter((one) => !keepsConfidence(one))]
  // People paraphrase, so fewer shared words will do. A line printed by a program, `grep: invalid option`, is exact.
  const isStrict = /\w: +\S/.test(excerpt) || others.some(({ share }) => share >= WORDS_SHARE)
  const least = isStrict ? WORDS_SHARE : WORDS_SHARE_MIN
  const fitting = others
    .filter(({ share }) => share >= least)
    .map(({ one }) => ({ ...one, confidence: PLAIN_CONFIDENCE }))
    .toSorted((a, b) => b.candidate.score - a.candidate.score)
  const found = [...sure.map(({ one }) => one), ...fitting]
  return found.length === 0 && isTyped && !isHowTo(detail) ? closest(others, weightOfTyped(typed)) : found
}

/** Leaves out the weakest fixes beside one for the same message: they share little more than its project. */
function withoutRemote(shown: readonly ScoredCandidate[]): readonly ScoredCandidate[] {
  const hasSame = shown.some(({ best, confidence }) => best.isSameTemplate && confidence >= SAMPLE_MIN)
  const isRemote = ({ best, confidence }: ScoredCandidate): boolean =>
    best.isSample && best.levels.size === 0 && confidence < POSSIBLE_MIN
  return hasSame ? shown.filter((one) => !isRemote(one)) : shown
}

export const wordsOf = ({ meta }: Candidate): ReadonlySet<number> => new Set(unpackWords(unpackMeta(meta).words))

/** Returns whether more than some shared words speak for an item. */
export const isIdentified = ({ byCause, features, isConfirmed, isQuoted, isSample, levels }: Comparison): boolean =>
  levels.size > 0 ||
  byCause !== undefined ||
  isQuoted ||
  isConfirmed ||
  features.meaning >= MEANING_MIN ||
  (isSample && features.missing === 0)

/** The closest items need half of the question, or a quarter with the weight of two words. */
const CLOSEST = { share: 0.45, shareOfTwo: 0.25, weightOfTwo: 7 }
/** Items within this share of the best score are about as close. If there are more than three, none stands out. */
const CLOSE_SCORE = 0.8
const CLOSEST_MAX = 3

/** Returns the items that stand out by a part of a typed question. `weight`: that of all its words. */
function closest(all: readonly Sharing[], weight: number): readonly ScoredCandidate[] {
  const scoreOf = ({ one, share }: Sharing): number => one.candidate.score * share
  const least = CLOSE_SCORE * Math.max(...all.map(scoreOf))
  const close = all.filter((one) => scoreOf(one) >= least).toSorted((a, b) => scoreOf(b) - scoreOf(a))
  const isEnough = ({ share }: Sharing): boolean =>
    share >= CLOSEST.share || (share >= CLOSEST.shareOfTwo && share * weight >= CLOSEST.weightOfTwo)
  return (close.length > CLOSEST_MAX ? [] : close.filter(isEnough))
    .filter(({ one }) => !one.best.isLongNote)
    .map(({ one }) => ({ ...one, confidence: WEAK_CONFIDENCE }))
}

/**
 * Returns the items to show, best first. A typed question also gets the notes with a section about it, if their authors
 * are trusted: one page with a heading for every subject would lead all answers.
 */
export function selected(
  problem: Problem,
  candidates: readonly Candidate[],
  isTrusted: boolean,
): readonly ScoredCandidate[] {
  const all = judged(problem, candidates)
  // The frames and totals of all errors of a tool have the same words.
  if (problem.detail.lacksError) return all.filter(({ best }) => best.isSameTemplate)
  const shown = longNotesLast(byWords(problem, all))
  const roots = isTrusted ? askedRoots(problem.detail) : []
  if (roots.length === 0) return shown
  const mayBeError = !isHowTo(problem.detail)
  if (mayBeError && shown.some(({ best }) => best.isSample)) return shown

  const scoreMin = mayBeError ? WORDS_SCORE_MIN : HOW_TO_SCORE_MIN
  const sections = all.map(({ candidate }) => unpackMeta(candidate.meta).sections)
  const scores = sectionScores(roots, sections, !mayBeError)
  const notes = all.flatMap((one, at) => {
    const score = scores[at] ?? 0
    return score >= scoreMin ? [{ ...one, confidence: score * SECTION_CONFIDENCE }] : []
  })
  // "How do I" alone makes any saved question look alike, so one with few other words of the question is lowered.
  const isOffTopic = ({ best, confidence }: ScoredCandidate, at: number): boolean =>
    sections[at] !== undefined &&
    (scores[at] ?? 0) < scoreMin &&
    confidence < KNOWN_MIN &&
    best.features.meaning < MEANING_MIN
  const offTopic = new Set(mayBeError ? [] : all.filter(isOffTopic))
  const others = shown.map((one) =>
    offTopic.has(one) ? { ...one, confidence: Math.min(one.confidence, PLAIN_CONFIDENCE) } : one,
  )
  if (notes.length === 0) return others
  // A note that is in both lists keeps its higher confidence.
  const both = [...notes, ...others].toSorted((a, b) => b.confidence - a.confidence)
  return both.filter((one, at) => both.findIndex(({ candidate }) => candidate === one.candidate) === at)
}

const isSure = ({ best, confidence }: ScoredCandidate): boolean => confidence >= SURE_MIN && !best.isLongNote

/** Moves long notes to the end, and lowers their confidence. */
const longNotesLast = (all: readonly ScoredCandidate[]): readonly ScoredCandidate[] => [
  ...all.filter(({ best }) => !best.isLongNote),
  ...all.filter(({ best }) => best.isLongNote).map((one) => ({ ...one, confidence: WEAK_CONFIDENCE })),
]
