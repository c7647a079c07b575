import {
  CAUTION,
  clausesDiffer,
  correctionOf,
  facet,
  interleaved,
  isReversed,
  type ItemId,
  roundedScore,
  stem,
  terms,
  withoutBigrams,
} from '../../common/index.ts'
import type { Item } from '../../knowledge/index.ts'
import { KNOWN_MIN, type Match, type SearchQuery } from '../index.ts'
import { frameworks, isComplaint, isTechnology } from '../concepts/index.ts'
import { essentialWords, otherTask, type Task, taskOf } from './other-task.ts'
import {
  isAgainst,
  isUnlisted,
  type Rival,
  rivalsBetween,
  sequenceOf,
  spellings,
  type Word,
  wordsIn,
} from './words.ts'

/** A goal and the technologies of the project. */
export interface Goal {
  /** In plain words. */
  readonly goal: string
  /** Languages, frameworks, tools of the project: `react`, `typescript`. */
  readonly stack: readonly string[]
}

/** Confidence threshold for showing a guide. */
const SIMILAR_MIN = 0.5
/** Candidates requested from the index. */
const CANDIDATES = 40
/** Limit of `SearchIndex`. */
const TERMS_MAX = 64
const MATCHES_MAX = 20
/** Minimum weight of a word that says what a goal is about; verbs such as `add` weigh less. */
const SUBJECT_MIN = 0.3
const SHOWN_MAX = 6
/** Guides for different goals whose confidences are this close are tied, and neither is called known. */
const TIED = 0.005

export interface ReadGoal {
  readonly words: readonly Word[]
  readonly essential: readonly Word[]
  readonly stack: ReadonlySet<string>
  readonly against: boolean
  readonly sequence: readonly string[]
  readonly task: Task
  readonly isComplaint: boolean
  readonly text: string
}

/** Tokenises a goal and the project's stack. `words` is empty if the goal has only stop words. */
export function readGoal({ goal, stack }: Goal): ReadGoal {
  const text = goal.slice(0, GOAL_CHARS_MAX)
  const known = stack.flatMap((one) => packageWords(one.slice(0, 60))).map(({ key }) => key)
  return {
    words: wordsIn(text),
    essential: essentialWords(text).filter(({ weight }) => weight >= MISSING_MIN),
    stack: new Set(known),
    against: isAgainst(text),
    sequence: sequenceOf(text),
    task: taskOf(text),
    isComplaint: isComplaint(text),
    text,
  }
}
/** Only this much of a goal is read. UTF-16 units. */
const GOAL_CHARS_MAX = 4_000

/** Frameworks whose names also begin those of unrelated packages, such as `solid_cache`. */
const AMBIGUOUS = /^(?:lit|nest|solid)[-_](?!(?:js|element|html)$)/

/**
 * Returns the words of a package's name. Only its first part names a technology (`postcss-nesting` is not Nest), unless
 * the package joins two: `pytest-django`, `eslint-plugin-react`.
 */
function packageWords(name: string): readonly Word[] {
  const first = AMBIGUOUS.test(name) ? [] : name.split(/[-_/]/, 1)
  const isAdapter = first.some(isTechnology) || /plugin-|-rails$/.test(name)
  return wordsIn(name).filter(({ key, tech }) => !tech || isAdapter || keysIn(first).has(key))
}

/** Returns the search for guides with these words in all their spellings. */
export function goalQuery({ words }: ReadGoal): SearchQuery {
  const important = words.toSorted((a, b) => b.weight - a.weight)
  // Round robin: first each word as written, then its synonyms, so that no word uses up the limit of terms.
  const all = interleaved(important.map((word) => spellings(word).flatMap((way) => terms(way))))
  return {
    fingerprints: [],
    terms: [...new Set(all.flatMap((term) => [term, ...forms(term)]))].slice(0, TERMS_MAX),
    typed: words.filter(isUnlisted).map(({ written }) => written),
    limit: CANDIDATES,
    facets: [[facet('kind', 'guide')]],
  }
}

/** Returns inflected forms of a word, because the index does not stem. */
const forms = (term: string): readonly string[] =>
  /^[a-z]{4,}$/.test(term)
    ? [`${term}s`, `${term}e`, `${term}ing`, ...(term.endsWith('s') ? [term.slice(0, -1)] : [])]
    : []

/** Weights in logits, set by hand on one half of `test/fixtures/guides`: see DESIGN.md. */
const WEIGHTS = {
  bias: -5.4,
  /** Share of the goal found in the guide's title, goal, tags and stack; `inside`: found only in its body. */
  covered: 6.4,
  inside: 3.2,
  /** Share of the guide's title, or of another of its names, found in the goal. */
  named: 3.4,
  same: 4,
  stack: 0.6,
  rival: -2.5,
  otherStack: -1.5,
  /** Added to `otherStack`: advice for another framework of one language is easier to use. */
  otherLanguage: -0.6,
  contrary: -5,
} as const

interface GuideScore {
  readonly confidence: number
  /** The score before a hint is capped, which orders the hints. */
  readonly logit: number
  readonly missing: readonly Word[]
  /** Words that give the goal another subject than the guide's. */
  readonly foreign: readonly Word[]
  readonly shared: readonly Word[]
  readonly rivals: readonly Rival[]
  readonly otherStack: readonly Rival[]
  /** A framework in the title of the guide that neither goal nor project names. */
  readonly lacking: string | undefined
  /** The difference between the goal and the guide's task, in words. */
  readonly other: string | undefined
  readonly isContrary: boolean
  readonly isSame: boolean
}

interface GuideCandidate {
  readonly id: ItemId
  readonly item: Item
  /** Other names of its goal. Only built-in guides have this field. */
  readonly also?: readonly string[]
}

const sigmoid = (x: number): number => 1 / (1 + Math.exp(-x))

/** Returns the guides that lead to the goal, best first. After a typo none is known: it may have been another word. */
export function match(goal: ReadGoal, all: readonly GuideCandidate[], similarMin = SIMILAR_MIN): readonly Match[] {
  const guides = all.filter(({ item }) => item.kind === 'guide')
  const asTyped = ranked(goal, guides, similarMin)
  const corrections = asTyped[0]?.band === 'known' ? new Map<string, string>() : correctionsOf(goal, guides)
  if (corrections.size === 0) return asTyped
  const text = goal.text.replaceAll(/[a-z]+/gi, (word) => corrections.get(word.toLowerCase()) ?? word)
  const corrected = ranked({ ...readGoal({ goal: text, stack: [] }), stack: goal.stack }, guides, similarMin)
  if ((corrected[0]?.confidence ?? 0) <= (asTyped[0]?.confidence ?? 0)) return asTyped
  const notes = [...corrections].map(([typed, meant]) => `${typed} was read as ${meant}`)
  return corrected.map((one) => ({
    ...one,
    level: 'lexical',
    confidence: Math.min(one.confidence, HINT_MAX),
    band: 'similar',
    differs: [...notes, ...one.differs],
  }))
}

function ranked(goal: ReadGoal, guides: readonly GuideCandidate[], similarMin: number): readonly Match[] {
  const found = guides
    .map(({ also, id, item }) => ({ id, judged: judge(goal, item, also), words: guideWords(item, also ?? []) }))
    .filter(({ judged }) => judged.confidence >= similarMin)
    .sort(
      (a, b) =>
        b.judged.confidence - a.judged.confidence || b.judged.logit - a.judged.logit || (a.id < b.id ? -1 : 1),
    )
    .slice(0, MATCHES_MAX)
  const [first] = found
  if (!first) return []
  // Guides for one goal leave no doubt about which goal is meant.
  const rivals = found.filter(({ words }) => !hasSameGoal(words, first.words)).map(({ judged }) => judged.confidence)
  // One word, such as `tests` or `docker`, is the subject of several guides, and does not say which one is meant.
  const isSubject =
    goal.words.filter(({ weight }) => weight >= SUBJECT_MIN).length === 1 &&
    rivals.some((confidence) => confidence >= HINT_MAX)
  const isTied = rivals.some((confidence) => confidence > first.judged.confidence - TIED)
  return found.map(({ id, judged }) => ({
    item: id,
    row: 0,
    level: judged.isSame ? 'exact' : judged.missing.length === 0 ? 'near' : 'lexical',
    confidence: roundedScore(judged.confidence),
    band: judged.confidence >= KNOWN_MIN && ((!isSubject && !isTied) || judged.isSame) ? 'known' : 'similar',
    why: whyOf(judged),
    differs: differencesOf(judged),
  }))
}

/** Only this many words of a goal are tried as typos. */
const TYPOS_MAX = 4

/** Returns corrections for the words that no guide has, if one slip leads to a word in the name of a guide. */
function correctionsOf({ words }: ReadGoal, candidates: readonly GuideCandidate[]): ReadonlyMap<string, string> {
  const guides = candidates.map(({ also = [], item }) => guideWords(item, also))
  const unknown = words
    .filter((word) => isUnlisted(word) && !guides.some(({ body, head }) => head.has(word.key) || body.has(word.key)))
    .slice(0, TYPOS_MAX)
  if (unknown.length === 0) return new Map()
  const named = new Set(guides.flatMap(({ names }) => names.flat().flatMap(({ written }) => written.split(' '))))
  return new Map(
    unknown.flatMap(({ written: typed }) => {
      const meant = correctionOf(typed, (one) => named.has(one))
      return meant === undefined ? [] : [[typed, meant]]
    }),
  )
}

/** Returns whether a title has a subject of the goal other than a technology. True if the goal has no such subject. */
export function sharesSubject({ words }: ReadGoal, title: string): boolean {
  const keys = keysOf(wordsIn(title))
  const subjects = words.filter(({ tech, weight }) => !tech && weight >= MISSING_MIN)
  return subjects.length === 0 || subjects.some(({ key }) => hasKey(keys, key))
}

/** The words of a guide. */
interface GuideWords {
  /** The words of its title, its goal and its other names. */
  readonly names: readonly (readonly Word[])[]
  /** The same names, normalised for exact comparison. */
  readonly normalised: ReadonlySet<string>
  readonly title: ReadonlySet<string>
  readonly stack: ReadonlySet<string>
  readonly head: ReadonlySet<string>
  readonly body: ReadonlySet<string>
  /** Its body without reasons, pitfalls and warnings, which also name things that the guide does not do. */
  readonly instructions: ReadonlySet<string>
  readonly isEnglish: boolean
  readonly against: boolean
  /** The words of its title and of its goal, in order. */
  readonly sequences: readonly (readonly string[])[]
  readonly task: Task
}

/** Returns whether two guides have the same words in their titles, the same direction and the same stack. */
const hasSameGoal = (a: GuideWords, b: GuideWords): boolean =>
  a.title.symmetricDifference(b.title).size + a.stack.symmetricDifference(b.stack).size === 0 &&
  a.against === b.against &&
  a.task.numbers.join() === b.task.numbers.join() &&
  !isReversed(a.sequences[0] ?? [], b.sequences[0] ?? [])

const ENGLISH = /\b(?:the|and|with|to|of)\b/i

/** Cache: all built-in guides are compared with every goal. */
const cache = new WeakMap<Item, GuideWords>()

function guideWords(item: Item, also: readonly string[]): GuideWords {
  const known = cache.get(item)
  if (known) return known
  const guide = item.kind === 'guide' ? item.guide : undefined
  const texts = [item.title, guide?.goal ?? '', ...also]
  const names = texts.map((name) => wordsIn(name))
  const stack = stackOf(item)
  const steps = guide?.steps ?? []
  const lines = item.text?.split('\n') ?? []
  const warnings = lines.filter((line) => CAUTION.test(line))
  const prose = [
    ...(guide?.done_when ?? []),
    ...steps.map((step) => step.do),
    ...lines.filter((line) => !CAUTION.test(line)),
  ]
  const instructions = keysIn(prose)
  const words: GuideWords = {
    names,
    normalised: new Set(texts.map((name) => normalised(name))),
    title: keysOf(names[0] ?? []),
    stack,
    head: keysOf([...names.flat(), ...(item.tags ?? []).flatMap((tag) => wordsIn(tag))], stack),
    body: instructions.union(keysIn([...warnings, ...steps.flatMap(({ pitfalls = [], why }) => [why, ...pitfalls])])),
    instructions,
    isEnglish: ENGLISH.test([...texts, ...prose].join('\n')),
    against: isAgainst(item.title),
    task: taskOf(item.title),
    sequences: texts.slice(0, 2).map((text) => sequenceOf(text)),
  }
  cache.set(item, words)
  return words
}

function judge(goal: ReadGoal, item: Item, also: GuideCandidate['also']): GuideScore {
  const guide = guideWords(item, also ?? [])
  // The project's stack counts as part of the goal.
  const asked = keysOf(goal.words, goal.stack)
  const { conflicting, lacking, otherStack, rivals } = compareStacks(goal, guide, asked)
  const { covered, foreign, inside, missing, named, shared } = compareWords(goal, guide, asked, conflicting)
  const subjects = shared.filter(({ weight }) => weight >= SUBJECT_MIN)
  const isSame = guide.normalised.has(normalised(goal.text))
  const isOtherWay = !isSame && subjects.length > 0 && guide.sequences.some((one) => isReversed(goal.sequence, one))
  const isContrary = goal.against !== guide.against || isOtherWay
  const logit =
    WEIGHTS.bias +
    WEIGHTS.covered * covered +
    WEIGHTS.inside * inside +
    WEIGHTS.named * named +
    WEIGHTS.same * Number(isSame) +
    WEIGHTS.stack * Number(!goal.stack.isDisjointFrom(guide.head)) +
    WEIGHTS.rival * Number(rivals.length > 0) +
    WEIGHTS.otherStack * Number(otherStack.length > 0) +
    WEIGHTS.otherLanguage * Number(otherStack.some(({ isLanguage }) => isLanguage)) +
    WEIGHTS.contrary * Number(isContrary)
  const unknown =
    also && goal.task.isAboutExisting ? 'it sets this up, and does not know how your project does it' : undefined
  const other = isSame || isContrary ? undefined : (otherTask(goal.task, guide.task, guide.head) ?? unknown)
  const isHint =
    goal.isComplaint ||
    foreign.length > 0 ||
    other !== undefined ||
    clausesDiffer(goal.text, [...guide.normalised].join(' ')) ||
    conflicting.size > 0 ||
    lacking !== undefined ||
    // A similar spelling alone may be another word: "contact" and "contract".
    !subjects.some(({ key }) => guide.head.has(key)) ||
    (subjects.length === 1 && !subjects.some(({ key }) => hasKey(guide.title, key)))
  const confidence = Math.min(sigmoid(logit), isSame ? 1 : confidenceMax(shared, isHint))
  return { confidence, logit, missing, foreign, shared, rivals, otherStack, lacking, other, isContrary, isSame }
}

function confidenceMax(shared: readonly Word[], isHint: boolean): number {
  // One shared common word is not a match.
  if (sum(shared) < SHARED_MIN) return 0
  return isHint || shared.every(({ tech, weight }) => tech || weight < SHARED_MIN) ? HINT_MAX : 1
}

/** Returns the technologies of a guide that do not fit the goal (`rivals`) or the project. */
function compareStacks(goal: ReadGoal, { head, stack, title }: GuideWords, asked: ReadonlySet<string>) {
  const rivals = rivalsBetween(keysOf(goal.words), head)
  const otherStack = rivals.length > 0 ? [] : rivalsBetween(goal.stack, title.union(stack))
  const conflicting = new Set([...rivals, ...otherStack].flatMap(({ ours, theirs }) => [ours, theirs]))
  const needed = [...title].filter((key) => frameworks.has(key))
  // A caller may name only its language.
  const hasFramework = !goal.stack.isDisjointFrom(frameworks)
  const isLacking = hasFramework && conflicting.size === 0 && !needed.some((key) => asked.has(key))
  return { rivals, otherStack, conflicting, lacking: isLacking ? needed[0] : undefined }
}

/** Returns the words of a goal that a guide has and lacks, and the shares that `WEIGHTS` describes. */
function compareWords(goal: ReadGoal, guide: GuideWords, asked: ReadonlySet<string>, conflicting: Set<string>) {
  const { body, head, instructions, names } = guide
  const shared = goal.words.filter(({ key }) => hasKey(head, key))
  const rest = goal.words.filter((word) => !shared.includes(word))
  const outside = rest.filter(({ key, weight }) => weight >= MISSING_MIN && !instructions.has(key))
  // Rival technologies have their own penalty, so they do not also count as missing words.
  const counted = (words: readonly Word[], others: ReadonlySet<string>): readonly Word[] =>
    words.filter(({ key, within }) => !conflicting.has(key) && (within === undefined || !others.has(within)))
  const total = sum(counted(goal.words, head))
  const named = Math.max(...names.map((words) => namedBy(counted(words, asked), asked)))
  // One word in place of another: "vehicle records" for "driver records".
  const isSwapped = outside.length === 1 && named < NAMED_MIN && goal.words.length === names[0]?.length
  return {
    shared,
    missing: outside.filter(({ key }) => !body.has(key)),
    foreign: isSwapped ? outside : foreignWords(goal, guide, total),
    covered: share(sum(counted(shared, head)), total),
    inside: share(sum(rest.filter(({ key }) => body.has(key))), total),
    named,
  }
}

/**
 * Returns the essential words of a goal that a guide does not deal with, if they change the subject: "lazy load images"
 * has a whole name of the guide on lazy loading, and still asks for something else. `total`: the weight of the goal.
 */
function foreignWords(
  goal: ReadGoal,
  { head, instructions, isEnglish, title }: GuideWords,
  total: number,
): readonly Word[] {
  const foreign = goal.essential.filter(({ key }) => !instructions.has(key) && !hasKey(head, key))
  if (share(sum(foreign), total) < FOREIGN_MIN) return []
  // Two words of the title settle the subject, as in "export invoices to CSV", but not the technology.
  // In another language, nothing tells a subject from a word such as "how".
  const inTitle = goal.words.filter(({ key, weight }) => weight >= MISSING_MIN && hasKey(title, key))
  return inTitle.length < 2 && isEnglish ? foreign : foreign.filter(({ tech }) => tech)
}

/** Share of a goal below which other words are taken for details of a long sentence. */
const FOREIGN_MIN = 0.23
const MISSING_MIN = 0.6
const NAMED_MIN = 0.9
const SHARED_MIN = 0.65
const LISTED_MIN = 0.31
/**
 * Maximum confidence for a complaint, for another stack or task, and when only a technology matches, or only one word that is
 * not in the title.
 */
const HINT_MAX = 0.8

/** The first word loses its ending, since a title has "Adding" where a goal has "add". */
const normalised = (text: string): string =>
  text
    .toLowerCase()
    .replaceAll(/[^\p{L}\p{N}]+/gu, ' ')
    .trim()
    .replace(/^[a-z]+/, stem)
const sum = (words: readonly Word[]): number => words.reduce((total, { weight }) => total + weight, 0)
const share = (part: number, whole: number): number => (whole === 0 ? 0 : part / whole)
const namedBy = (words: readonly Word[], own: ReadonlySet<string>): number =>
  share(sum(words.filter(({ key }) => hasKey(own, key))), sum(words))

/** Returns whether the keys include a word or a similar spelling of it. */
const hasKey = (keys: ReadonlySet<string>, key: string): boolean =>
  keys.has(key) || (key.length >= NEAR_CHARS_MIN && [...keys].some((other) => isNear(key, other)))
const NEAR_CHARS_MIN = 6
const NEAR_MIN = 0.75

/**
 * Returns whether two words share most bigrams (Dice's coefficient). Allocates nothing: it runs thousands of times
 * per goal.
 */
function isNear(a: string, b: string): boolean {
  if (b.length < NEAR_CHARS_MIN || Math.abs(a.length - b.length) > 3 || a[0] !== b[0]) return false
  let shared = 0
  for (let at = 0; at < a.length - 1; at++)
    for (let there = 0; there < b.length - 1; there++)
      if (a.charCodeAt(at) === b.charCodeAt(there) && a.charCodeAt(at + 1) === b.charCodeAt(there + 1)) {
        shared += 1
        break
      }
  return (2 * shared) / (a.length + b.length - 2) >= NEAR_MIN
}

const keysOf = (words: readonly Word[], more: Iterable<string> = []): ReadonlySet<string> =>
  new Set([...words.map(({ key }) => key), ...more])

/** Returns the technologies that a guide names. */
function stackOf({ applies, tags = [] }: Item): ReadonlySet<string> {
  const { languages = [], os = [], packages = {}, runtime = {} } = applies ?? {}
  const names = [...languages, ...os, ...Object.keys(packages), ...Object.keys(runtime), ...tags]
  return new Set(names.flatMap((one) => wordsIn(one)).map(({ key }) => key))
}

const keysIn = (texts: readonly (string | undefined)[]): ReadonlySet<string> => keysOf(wordsIn(texts.join('\n')))

const listed = (words: readonly string[]): string => withoutBigrams(words).slice(0, SHOWN_MAX).join(', ')

function whyOf({ isSame, shared }: GuideScore): readonly string[] {
  if (isSame) return ['same goal']
  // Skips the words inside a phrase: the phrase itself is listed.
  const important = shared.filter(({ weight }) => weight >= LISTED_MIN)
  const words = (important.length > 0 ? important : shared)
    .toSorted((a, b) => b.weight - a.weight)
    .map(({ written }) => written)
  return [`about ${listed(words)}`]
}

function differencesOf(score: GuideScore): readonly string[] {
  const { foreign, isContrary, lacking, missing, other, otherStack, rivals } = score
  const covered = new Set(rivals.map(({ ours }) => ours))
  const unmentioned = missing
    .filter(({ key, written }) => !covered.has(key) && !other?.endsWith(` ${written}`))
    .map(({ written }) => written)
  const inPassing = foreign
    .filter(({ key }) => !covered.has(key) && !missing.some((word) => word.key === key))
    .map(({ written }) => written)
  return [
    ...(isContrary ? ['it does the contrary'] : []),
    ...(other ? [other] : []),
    ...rivals.map(({ ours, theirs }) => `it is for ${theirs}, not ${ours}`),
    ...otherStack.map(({ ours, theirs }) => `it is for ${theirs}, this project has ${ours}`),
    ...(lacking ? [`it is for ${lacking}, which this project does not have`] : []),
    ...(unmentioned.length > 0 ? [`it says nothing about ${listed(unmentioned)}`] : []),
    ...(inPassing.length > 0 ? [`it only mentions ${listed(inPassing)}`] : []),
  ]
}

/** Returns whether a guide differs from a goal only in words that it lacks, and not in its task or technology. */
export const lacksOnlyWords = ({ differs }: Pick<Match, 'differs'>): boolean =>
  differs.every((one) => /^it (?:says nothing about|only mentions) /.test(one))
