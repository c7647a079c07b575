import type { ItemId } from '../../common/index.ts'
import { type Level, levelOf } from '../fingerprint.ts'
import type { Param } from '../occurrence.ts'
import {
  askedRoots,
  asPrinted,
  isHowTo,
  plainWords,
  shareOfTyped,
  shareOfWords,
  weightOfTyped,
  wordDifferences,
} from '../plain.ts'
import { unpackMeta } from '../search/meta.ts'
import type { Candidate } from '../search/search.ts'
import type { Problem } from '../understand.ts'
import { compared, comparedWithOuter, type Comparison, type Feature, MEANING_MIN } from './compare.ts'
import { differ } from './look-alike.ts'
import { fileName } from './names.ts'
import { sectionScores } from './sections.ts'
import { DESCRIBED, LOOK_ALIKE_FACTOR, SHOWN, UNTITLED, type Weights } from './weights.ts'
import { hasWord, replacedWords, unpackWords } from './words.ts'

/** The reason why an item was found: the same message, the same kind of problem, or words in common. */
export type MatchLevel = 'exact' | 'near' | 'lexical'

export interface Match {
  readonly item: ItemId
  readonly row: number
  readonly level: MatchLevel
  /** 0 to 1: how likely it is that the item answers this problem. */
  readonly confidence: number
  /** `known`: the same problem. `similar`: look at what differs before using it. */
  readonly band: 'known' | 'similar'
  /** Why it matched, in words. */
  readonly why: readonly string[]
  /** Where the two differ. */
  readonly differs: readonly string[]
  /** The error repeats the message of the item. */
  readonly isQuoted?: boolean
  /** The item has few words of the message: it matches by the text around the error. */
  readonly isAround?: boolean
  /** The text has all words of the item's message. */
  readonly isStated?: boolean
}

/** Confidence threshold for a known fix. */
export const KNOWN_MIN = 0.85
/** Confidence threshold for a possible match. */
export const SIMILAR_MIN = 0.05
/**
 * Below this confidence an item is shown only if it has enough of the question's words: its logit plus AROUND_WEIGHT
 * times their share must reach LOGIT_MIN. This hides a third of the matches for unknown problems, and no right match
 * in the training threads.
 */
const POSSIBLE_MIN = 0.1
const LOGIT_MIN = -0.1
const AROUND_WEIGHT = 10
/**
 * Confidence threshold for a fix that has few words of the message, and less than CHANCE_SHARE_MAX of the whole text.
 * Among few items, one of these nearly always leads and so reaches POSSIBLE_MIN.
 */
const CHANCE_CONFIDENCE_MIN = 0.2
const CHANCE_SHARE_MAX = 0.3
/** The same share beside a clear error: all output of one project has the same paths and lines of its runner. */
const SETTING_SHARE_MAX = 0.7
const MATCHES_MAX = 20
/** Maximum confidence of an item that shares neither message nor code, and has no sample or only a short title. */
const LEXICAL_MAX = 0.8

/** Minimum confidence of an item whose message the question contains. */
const QUOTED_CONFIDENCE = 0.3

/** A candidate with its confidence, and the features and weights that produced it. */
export interface ScoredCandidate {
  readonly candidate: Candidate
  readonly confidence: number
  /** The comparison with the item's best variant. */
  readonly best: Comparison
  readonly weights: Weights
}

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
const SAMPLE_MIN = 0.5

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
const ORDERED_MIN = 0.003
const sortedConfidence = ({ confidence }: ScoredCandidate): number => (confidence < ORDERED_MIN ? 0 : confidence)
/** Shared libraries raise the score: a library breaks in the same way in any project. */
const relevance = ({ best, candidate }: ScoredCandidate): number =>
  candidate.score * (LIBRARIES_BASE + best.libraries)
/** Score factor of an item that shares no library. */
const LIBRARIES_BASE = 0.3

function judge(comparison: Comparison): Pick<ScoredCandidate, 'confidence' | 'weights'> {
  const { isAboutOtherLine, isLookAlike, isQuoted, isSample, isUntitled, features } = comparison
  const weights: Weights = isSample ? (isUntitled ? UNTITLED : SHOWN) : DESCRIBED
  let sum = 0
  for (const name in weights) sum += (weights[name as Feature] ?? 0) * features[name as Feature]
  const least = isQuoted && features.codeConflict + features.commandConflict === 0 ? QUOTED_CONFIDENCE : 0
  const confidence = Math.max((1 / (1 + Math.exp(-sum))) * (isLookAlike ? LOOK_ALIKE_FACTOR : 1), least)
  const mayBeKnown = isSample ? !isAboutOtherLine : features.template + features.exact + features.code > 0
  return { weights, confidence: mayBeKnown ? confidence : Math.min(confidence, LEXICAL_MAX) }
}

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
  features.around < (isAboutOtherLine ? SETTING_SHARE_MAX : CHANCE_SHARE_MAX) &&
  features.meaning < MEANING_MIN

function isShown({ best, candidate, confidence }: ScoredCandidate): boolean {
  const { isUnlike, levels, features } = best
  if (candidate.score <= 0 && levels.size === 0) return false
  if (best.isLongNote && !best.standsOut) return false
  if (confidence < CHANCE_CONFIDENCE_MIN && isChanceMatch(best)) return false
  if (confidence >= POSSIBLE_MIN) return true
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
    (asked.length > 0 ? isSure(one) : isShown(one)) &&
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

const wordsOf = ({ meta }: Candidate): ReadonlySet<number> => new Set(unpackWords(unpackMeta(meta).words))

/** Returns whether more than some shared words speak for an item. */
const isIdentified = ({ features, isConfirmed, isQuoted, isSample, levels }: Comparison): boolean =>
  levels.size > 0 ||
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
function answers(problem: Problem, candidates: readonly Candidate[], isTrusted: boolean): readonly ScoredCandidate[] {
  const all = judged(problem, candidates)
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

/** Returns the matches for a problem, best first; none when nothing is known. */
export const rank = (
  problem: Problem,
  candidates: readonly Candidate[],
  max = MATCHES_MAX,
  isTrusted = true,
): readonly Match[] =>
  answers(problem, candidates, isTrusted)
    .slice(0, max)
    .map((one) => ({
      item: one.candidate.item,
      row: one.candidate.row,
      level: foundBy(one.best),
      // One value for all below ORDERED_MIN, so that the order does not depend on trust in the author, which differs
      // between nodes.
      confidence: one.confidence < ORDERED_MIN ? UNSURE : rounded(one.confidence),
      band: one.confidence >= KNOWN_MIN ? 'known' : 'similar',
      isQuoted: one.best.isQuoted,
      isAround: one.best.isAround,
      isStated: one.best.features.missing === 0,
      ...reasonsFor(one, problem),
    }))
const UNSURE = 0.001

const foundBy = ({ levels }: Comparison): MatchLevel =>
  levels.has('exact') && levels.has('template') ? 'exact' : levels.size > 0 ? 'near' : 'lexical'

const rounded = (value: number): number => Math.round(value * 1000) / 1000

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
  const shown = new Set(answers(problem, candidates, isTrusted).map(({ candidate }) => candidate.item))
  return judged(problem, candidates).map((one) => ({
    item: one.candidate.item,
    level: foundBy(one.best),
    confidence: rounded(one.confidence),
    band: one.confidence >= KNOWN_MIN ? 'known' : shown.has(one.candidate.item) ? 'similar' : null,
    score: rounded(one.candidate.score),
    fingerprints: [...new Set(one.candidate.fingerprints.flatMap((print) => levelOf(print) ?? []))],
    weights: (Object.entries(one.weights) as [Feature, number][])
      .filter(([name]) => one.best.features[name] !== 0)
      .map(([name, weight]) => ({ name, adds: rounded(weight * one.best.features[name]) }))
      .toSorted((a, b) => Math.abs(b.adds) - Math.abs(a.adds)),
    capped: one.best.isLookAlike,
    ...reasonsFor(one, problem),
  }))
}

/** The entry in `differs` of an item that is reported to fail for the asked error. */
export const FAILED_BEFORE = 'it did not help before'
/** The entry in `why` of an item that is reported to work for the asked error, which is not its own. */
export const HELPED_BEFORE = 'it helped against this error too'
const OTHER_VALUES = 'same message, other names'

/** Returns true if a match is for the asked message with another name in it, and not only another port or path. */
export const isForOtherName = ({ differs, why }: Pick<Match, 'differs' | 'why'>): boolean =>
  why.includes(OTHER_VALUES) && differs.some((one) => /^(?:name|package|function) /.test(one))

const SIMILAR_MESSAGE_MIN = 0.6
const DIFFERENCES_MAX = 6

/** Returns why a variant matches, strongest reason first, and where it differs. */
function reasonsFor(
  { best, candidate, confidence }: ScoredCandidate,
  { detail }: Problem,
): Pick<Match, 'differs' | 'why'> {
  const { asked, secondaryLevels, variant, hasFailed, isConfirmed, isQuoted, levels, features } = best
  const { code, params = [], tool, type } = asked ?? {}
  const [isExact, isSame] = [levels.has('exact'), features.template > 0]
  const values = isSame ? differences(params, variant.params) : []
  const other = (what: string, ours: string | undefined, theirs: string | undefined): readonly string[] =>
    ours && theirs && ours !== theirs ? [`${what} ${ours} instead of ${theirs}`] : []
  const reasons: readonly (readonly [applies: boolean, reason: string])[] = [
    [isExact || isSame, isExact || values.length === 0 ? 'same message' : OTHER_VALUES],
    [isConfirmed && !isExact, HELPED_BEFORE],
    [features.strongCode > 0, `same error code ${code}`],
    [features.code > 0 && !features.strongCode, `same failure ${code} of the call ${variant.operation}`],
    [Boolean(type) && variant.type === type, `same error type ${type}`],
    [secondaryLevels.size > 0, 'another error of this text is known'],
    [!isSame && (isQuoted || features.alike >= SIMILAR_MESSAGE_MIN), 'similar message'],
    [tool !== '' && variant.tool === tool, `same tool ${tool}`],
  ]
  const why = reasons.filter(([applies]) => applies).map(([, reason]) => reason)
  const differs = [
    ...other('error type', type, variant.type),
    ...other('code', withoutTool(code), withoutTool(variant.code)),
    ...values,
  ]
  const words = isSame || confidence >= KNOWN_MIN ? undefined : replacedWords(asked?.template, variant.template)
  if (words && detail.typed.length === 0) differs.push(`word ${words[0]} instead of ${words[1]}`)
  const isUnexplained = best.isLookAlike && isSame && confidence < KNOWN_MIN && !hasFailed && differs.length === 0
  if (isUnexplained) differs.push(contextDifference(best, detail))
  if (detail.typed.length > 0 && confidence < KNOWN_MIN && !isIdentified(best))
    differs.push(...wordDifferences(detail.typed, wordsOf(candidate), candidate.spellings))
  return {
    why: why.length > 0 ? why : [features.meaning >= MEANING_MIN ? 'close in meaning' : 'similar words'],
    differs: (hasFailed ? [FAILED_BEFORE, ...differs] : differs).slice(0, DIFFERENCES_MAX),
  }
}

/** Returns a code as programs print it: `E404` for `npm:E404`. */
const withoutTool = (code: string | undefined): string | undefined => code?.replace(/^[\w-]*:(?!:)/, '')

const OTHER_DETAILS = 'other details around the message'
const OTHER_TEST = 'may be another test or assertion'
const NO_MENTION = 'no mention of '

/** Says why an item is a look-alike although its message is the same. */
function contextDifference({ bound }: Comparison, { assertion, excerpt }: Problem['detail']): string {
  const lacking = bound.find((value) => !hasWord(excerpt.toLowerCase(), value))
  return lacking === undefined ? (assertion ? OTHER_TEST : OTHER_DETAILS) : NO_MENTION + lacking
}

export const isForOtherTest = ({ differs }: Pick<Match, 'differs'>): boolean => differs.includes(OTHER_TEST)

/** Returns true for an entry of `differs` that is about the text around the message. */
export const isAboutContext = (difference: string): boolean =>
  difference === OTHER_DETAILS || difference === OTHER_TEST || difference.startsWith(NO_MENTION)

/** Kinds of parameters, ordered by how often another value needs another fix. */
const KINDS_BY_IMPORTANCE: readonly Param['kind'][] = [
  'name',
  'package',
  'function',
  'version',
  'port',
  'url',
  'path',
  'number',
]

/** Returns the differing values of two messages with one template. */
const differences = (ours: readonly Param[], theirs: readonly Param[]): readonly string[] =>
  ours
    .flatMap(({ kind, value }, at) => {
      const other = theirs[at]
      const isOther = other?.kind === kind && other.value !== value && KINDS_BY_IMPORTANCE.includes(kind)
      // A version of two parts, `1.24`, is read as a number.
      const place = KINDS_BY_IMPORTANCE.indexOf(kind === 'number' && /^\d+\.\d+$/.test(value) ? 'version' : kind)
      // The same file in another folder is the same file.
      return isOther && !(kind === 'path' && fileName(value) === fileName(other.value))
        ? [{ place, kind, text: `${value} instead of ${other.value}`.replaceAll(/(?<=\d),(?= |$)/g, '') }]
        : []
    })
    .toSorted((a, b) => a.place - b.place)
    // A message may repeat a value, once as a name and once as a path.
    .filter(({ text }, at, all) => all.findIndex((one) => one.text === text) === at)
    .map(({ kind, text }) => `${kind} ${text}`)
