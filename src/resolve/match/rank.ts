import type { ItemId } from '../../common/index.ts'
import { type Level, levelOf } from '../fingerprint.ts'
import type { Param } from '../occurrence.ts'
import { asPrinted, plainWords, shareOfWords } from '../plain.ts'
import { unpackMeta } from '../search/meta.ts'
import type { Candidate } from '../search/search.ts'
import type { Problem } from '../understand.ts'
import { compared, type Comparison, type Sign } from './compare.ts'
import { fileName } from './names.ts'
import { DESCRIBED, ELSEWHERE_SHARE, SHOWN, UNTITLED, type Weights } from './weights.ts'
import { unpackWords } from './words.ts'

/** How an item was found: the same message, the same kind of problem, or words in common. */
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
  /** The item has words of the text around the error, and few of its message. */
  readonly isAround?: boolean
  /** The text has all words of the item's message. */
  readonly isStated?: boolean
}

/** Least confidence of a known fix. */
export const KNOWN_MIN = 0.85
/** Least confidence of a possible match. */
export const SIMILAR_MIN = 0.05
/**
 * Below this confidence an item is shown only when it has enough words of the question: AROUND times their
 * share, added in logits, must reach AROUND_MIN. This hides a third of the matches of unknown problems and no
 * right one of the training threads.
 */
const POSSIBLE_MIN = 0.1
const AROUND_MIN = -0.1
const AROUND = 10
const MATCHES_MAX = 20
/** Highest confidence of a described item that shares neither message nor code. */
const WORDS_MAX = 0.8

/** Least confidence of an item whose output has the message of the question, or whose message the question has. */
const PART_CONFIDENCE = 0.3

/** A candidate with what its confidence is made of. */
export interface Judged {
  readonly candidate: Candidate
  readonly confidence: number
  /** The face of the item that fits best. */
  readonly best: Comparison
  readonly weights: Weights
}

/** Returns all candidates, best first, also those that are not shown. */
export function judged(problem: Problem, candidates: readonly Candidate[]): readonly Judged[] {
  const all = compared(problem, candidates).flatMap((faces, at) => {
    const candidate = candidates[at]
    return candidate
      ? faces
          .map((best) => ({ candidate, best, ...judge(best) }))
          .reduce((most, one) => (one.confidence > most.confidence ? one : most))
      : []
  })
  // A fix for the error itself comes before a page on its code.
  const met = Math.max(0, ...all.map(({ best, confidence }) => (best.isShown && best.signs.code ? confidence : 0)))
  const most = met >= MET_MIN ? met - 0.001 : 1
  return all
    .map((one) => (one.best.isShown ? one : { ...one, confidence: Math.min(one.confidence, most) }))
    .sort(
      (a, b) =>
        sureness(b) - sureness(a) || relevance(b) - relevance(a) || (a.candidate.item < b.candidate.item ? -1 : 1),
    )
}
const MET_MIN = 0.5

/** Least confidence that orders items; below it, the words and libraries they share do. */
const ORDERED_MIN = 0.003
const sureness = ({ confidence }: Judged): number => (confidence < ORDERED_MIN ? 0 : confidence)
/** The same library may be broken in the same way, whatever the project's own words are. */
const relevance = ({ best, candidate }: Judged): number => candidate.score * (LIBRARIES_FREE + best.libraries)
/** Share of the score that needs no common library. */
const LIBRARIES_FREE = 0.3

function judge({
  isElsewhere,
  isPart,
  isQuoted,
  isShown,
  isUntitled,
  signs,
}: Comparison): Pick<Judged, 'confidence' | 'weights'> {
  const weights: Weights = isShown ? (isUntitled ? UNTITLED : SHOWN) : DESCRIBED
  let sum = 0
  for (const name in weights) sum += (weights[name as Sign] ?? 0) * signs[name as Sign]
  const least = (isPart || isQuoted) && signs.codeConflict + signs.commandConflict === 0 ? PART_CONFIDENCE : 0
  const confidence = Math.max((1 / (1 + Math.exp(-sum))) * (isElsewhere ? ELSEWHERE_SHARE : 1), least)
  const isKnown = isShown || signs.template + signs.exact + signs.code > 0
  return { weights, confidence: isKnown ? confidence : Math.min(confidence, WORDS_MAX) }
}

/** The contribution of one sign, in logits. */
interface Part {
  readonly name: string
  readonly adds: number
}
const partsOf = (weights: Weights, signs: Comparison['signs']): readonly Part[] =>
  (Object.entries(weights) as [Sign, number][])
    .map(([name, weight]) => ({ name, adds: weight * signs[name] }))
    .filter(({ adds }) => adds !== 0)

export function isShown({ best: { isUnlike, levels, signs }, candidate, confidence }: Judged): boolean {
  if (candidate.score <= 0 && levels.size === 0) return false
  if (confidence >= POSSIBLE_MIN) return true
  // All tracebacks of one tool have words in common.
  return !isUnlike && Math.log(confidence / (1 - confidence)) + AROUND * signs.around >= AROUND_MIN
}

/** Share of a question's words, by weight, that an item must have; the lower one if no item has that many. */
const WORDS_SHARE = 0.75
const WORDS_SHARE_MIN = 0.55
/** Confidence of an item that has the words of a question in plain words. */
const PLAIN_CONFIDENCE = 0.05
/** Confidence from which an item answers a question in plain words by its error. */
const SURE_MIN = 0.25

/** Returns the items to show, best first. Items that have its words answer a question in plain words. */
function answers(problem: Problem, candidates: readonly Candidate[]): readonly Judged[] {
  const all = judged(problem, candidates)
  const { excerpt } = problem.detail
  const asked = [plainWords(excerpt), plainWords(asPrinted(excerpt))].flatMap((words) => (words ? [words] : []))
  if (asked.length === 0) return all.filter(isShown)
  const [sure, others] = [
    all.filter(({ confidence }) => confidence >= SURE_MIN),
    all.filter(({ confidence }) => confidence < SURE_MIN),
  ]
  const shares = others.map((one) => {
    const item = new Set(unpackWords(unpackMeta(one.candidate.meta).words))
    return { one, share: Math.max(...asked.map((words) => shareOfWords(words, item))) }
  })
  // People choose other words than the item has. A line of a program, `grep: invalid option`, has none to spare.
  const isStrict = /\w: \S/.test(excerpt) || shares.some(({ share }) => share >= WORDS_SHARE)
  const least = isStrict ? WORDS_SHARE : WORDS_SHARE_MIN
  const fitting = shares
    .filter(({ share }) => share >= least)
    .map(({ one }) => one)
    .toSorted((a, b) => b.candidate.score - a.candidate.score)
  return [...sure, ...fitting.map((one) => ({ ...one, confidence: PLAIN_CONFIDENCE }))]
}

/** Returns the matches for a problem, best first; none when nothing is known. */
export const rank = (problem: Problem, candidates: readonly Candidate[]): readonly Match[] =>
  answers(problem, candidates)
    .slice(0, MATCHES_MAX)
    .map((one) => ({
      item: one.candidate.item,
      row: one.candidate.row,
      level: foundBy(one.best),
      // Equal below ORDERED_MIN: the trust in the author, which nodes see differently, must not change the order.
      confidence: one.confidence < ORDERED_MIN ? UNSURE : rounded(one.confidence),
      band: one.confidence >= KNOWN_MIN ? 'known' : 'similar',
      isQuoted: one.best.isQuoted,
      isAround: one.best.isAround,
      isStated: one.best.signs.missing === 0,
      ...reasonsFor(problem, one.best),
    }))
const UNSURE = 0.001

const foundBy = ({ levels }: Comparison): MatchLevel =>
  levels.has('exact') && levels.has('template') ? 'exact' : levels.size > 0 ? 'near' : 'lexical'

const rounded = (value: number): number => Math.round(value * 1000) / 1000

/** How a candidate was judged. */
export interface Why extends Omit<Match, 'band' | 'row'> {
  /** Null when it is not shown. */
  readonly band: Match['band'] | null
  /** BM25 of the index. */
  readonly score: number
  /** Levels at which a fingerprint of the text meets the item. */
  readonly fingerprints: readonly Level[]
  /** What each weight adds to the sum that the confidence is made of; greatest first. */
  readonly weights: readonly Part[]
  /** The item is meant for other values than those of this text, which keeps the confidence down. */
  readonly capped: boolean
}

/** Returns how each candidate was judged, best first, including those that are not shown. */
export const whyEach = (problem: Problem, candidates: readonly Candidate[]): readonly Why[] => {
  const shown = new Set(answers(problem, candidates).map(({ candidate }) => candidate.item))
  return judged(problem, candidates).map((one) => ({
    item: one.candidate.item,
    level: foundBy(one.best),
    confidence: rounded(one.confidence),
    band: one.confidence >= KNOWN_MIN ? 'known' : shown.has(one.candidate.item) ? 'similar' : null,
    score: rounded(one.candidate.score),
    fingerprints: [...new Set(one.candidate.fingerprints.flatMap((print) => levelOf(print) ?? []))],
    weights: partsOf(one.weights, one.best.signs)
      .map(({ adds, name }) => ({ name, adds: rounded(adds) }))
      .toSorted((a, b) => Math.abs(b.adds) - Math.abs(a.adds)),
    capped: one.best.isElsewhere,
    ...reasonsFor(problem, one.best),
  }))
}

/** Stands among the differences of an item that did not help against the error of the question. */
export const FAILED_BEFORE = 'it did not help before'

const ALIKE_MIN = 0.6
const MEANING_MIN = 0.5
const DIFFERENCES_MAX = 6

/** Returns why a face matches, strongest reason first, and where it differs. */
function reasonsFor(
  { detail: { primary } }: Problem,
  { beside, face, hasFailed, isConfirmed, isQuoted, isSameTemplate, levels, signs }: Comparison,
): Pick<Match, 'differs' | 'why'> {
  const isSame = isSameTemplate || levels.has('template') || levels.has('message')
  const values = isSame ? differences(primary?.params ?? [], face.params) : []
  const other = (what: string, ours: string | undefined, theirs: string | undefined): readonly string[] =>
    ours && theirs && ours !== theirs ? [`${what}${ours} instead of ${theirs}`] : []
  const why = [
    ...(levels.has('exact') ? ['same message'] : []),
    ...(isSame && !levels.has('exact') ? [values.length > 0 ? 'same message, other names' : 'same message'] : []),
    ...(isConfirmed && !levels.has('exact') ? ['it helped against this error too'] : []),
    ...(signs.strongCode ? [`same error code ${primary?.code}`] : []),
    ...(signs.code && !signs.strongCode ? [`same failure ${primary?.code} of the call ${face.operation}`] : []),
    ...(face.type && face.type === primary?.type ? [`same error type ${face.type}`] : []),
    ...(beside.size > 0 ? ['another error of this text is known'] : []),
    ...(!isSame && (isQuoted || signs.alike >= ALIKE_MIN) ? ['similar message'] : []),
    ...(face.tool !== '' && face.tool === primary?.tool ? [`same tool ${face.tool}`] : []),
  ]
  return {
    why: why.length > 0 ? why : [signs.meaning >= MEANING_MIN ? 'close in meaning' : 'similar words'],
    differs: [
      ...(hasFailed ? [FAILED_BEFORE] : []),
      ...other('error type ', primary?.type, face.type),
      ...other('code ', primary?.code, face.code),
      ...values,
    ].slice(0, DIFFERENCES_MAX),
  }
}

/** Kinds of parameters, by how often another value needs another fix. */
const TELLING: readonly Param['kind'][] = ['name', 'package', 'function', 'version', 'port', 'url', 'path', 'number']

/** Returns the differing values of two messages with one template. */
const differences = (ours: readonly Param[], theirs: readonly Param[]): readonly string[] =>
  ours
    .flatMap(({ kind, value }, at) => {
      const other = theirs[at]
      const isOther = other?.kind === kind && other.value !== value && TELLING.includes(kind)
      // A version of two parts, `1.24`, is read as a number.
      const place = TELLING.indexOf(kind === 'number' && /^\d+\.\d+$/.test(value) ? 'version' : kind)
      // The same file in another folder is the same file.
      return isOther && !(kind === 'path' && fileName(value) === fileName(other.value))
        ? [{ place, kind, text: `${value} instead of ${other.value}` }]
        : []
    })
    .toSorted((a, b) => a.place - b.place)
    // A message may repeat a value, once as a name and once as a path.
    .filter(({ text }, at, all) => all.findIndex((one) => one.text === text) === at)
    .map(({ kind, text }) => `${kind} ${text}`)
