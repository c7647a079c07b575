import {
  correctionOf,
  isReversed,
  type ItemId,
  rememberingWeakly,
  roundedScore,
  withoutBigrams,
} from '../../common/index.ts'
import type { Item } from '../../knowledge/index.ts'
import { KNOWN_MIN, type Match } from '../index.ts'
import { readGoal, type ReadGoal } from './goal.ts'
import { needsOf, otherVersions, rivalsBetween } from './stack.ts'
import { isAgainst, isSubject, isUnlisted, keysOf, stemsIn, tokensIn, type Word, wordsIn } from './words.ts'

interface GuideCandidate {
  readonly id: ItemId
  readonly item: Item
  /** Other names of its goal. Only built-in guides have this field. */
  readonly also?: readonly string[]
}

/** Confidence threshold for showing a guide. */
const SIMILAR_MIN = 0.5
/** Maximum confidence of a guide that may be for another task. */
const HINT_MAX = 0.8
/** A known guide has a name of which the goal has more than this share, and which lacks at most that share of the goal. */
const NAMED_MIN = 0.4
const FOREIGN_MAX = 0.23
/** Guides for different goals whose confidences are this close are tied, and neither is known. */
const TIED = 0.005
const MATCHES_MAX = 20
/** Words that a reason lists. */
const SHOWN_MAX = 6
/** Only this many words of a goal are tried as typos. */
const TYPOS_MAX = 4

/** Weights in logits, set by hand on the goals of `test/fixtures/guides` and `bench/guide-goals.jsonl`. */
const WEIGHTS = {
  bias: -5.4,
  /** Share of the goal found in the guide's names, tags and stack; `inside`: found only in its steps. */
  covered: 6.4,
  inside: 3.2,
  /** Share of one of the guide's names found in the goal. */
  named: 3.4,
  /** The goal and one name have the same subject. */
  subject: 0.6,
  same: 4,
  stack: 0.6,
  rival: -2.5,
  otherStack: -1.5,
  otherVersion: -0.3,
  contrary: -5,
} as const

/** Returns the guides that lead to the goal, best first. After a typo none is known: it may have been another word. */
export function match(goal: ReadGoal, all: readonly GuideCandidate[], similarMin = SIMILAR_MIN): readonly Match[] {
  const guides = all.filter(({ item }) => item.kind === 'guide')
  const asTyped = ranked(goal, guides, similarMin)
  const corrections =
    asTyped[0]?.band === 'known' ? new Map<string, string>() : correctionsOf(goal, guides.map(guideWords))
  if (corrections.size === 0) return asTyped
  const text = goal.goal.replaceAll(/[a-z]+/g, (word) => corrections.get(word) ?? word)
  const notes = [...corrections].map(([typed, meant]) => `${typed} was read as ${meant}`)
  const corrected = ranked(readGoal({ goal: text, stack: goal.stack }), guides, similarMin, notes)
  return (corrected[0]?.confidence ?? 0) > (asTyped[0]?.confidence ?? 0) ? corrected : asTyped
}

/** `notes`: differences that make every guide a hint. */
function ranked(
  goal: ReadGoal,
  guides: readonly GuideCandidate[],
  similarMin: number,
  notes: readonly string[] = [],
): readonly Match[] {
  const [best, ...others] = guides
    .map((guide) => ({ ...judge(goal, guide, notes), guide: guideWords(guide) }))
    .filter(({ found }) => found.confidence >= similarMin)
    .sort((a, b) => b.logit - a.logit || (a.found.item < b.found.item ? -1 : 1))
    .slice(0, MATCHES_MAX)
  if (!best) return []
  // One word, such as `tests` or `docker`, is the subject of several guides, and does not say which one is meant.
  const close = goal.words.filter(isSubject).length === 1 ? KNOWN_MIN : best.found.confidence - TIED
  const isAmbiguous = others.some(({ found, guide }) => found.confidence >= close && !haveSameGoal(guide, best.guide))
  return [best, ...others].map(({ found, guide, unused }) => {
    // A guide that fits less well than a hint is a hint too.
    const confidence = Math.min(found.confidence, best.found.confidence)
    const isMeant = found.level === 'exact' || (!isAmbiguous && haveSameGoal(guide, best.guide))
    const isKnown = confidence >= KNOWN_MIN && isMeant
    if (isKnown && unused.length > 0)
      return { ...found, confidence: HINT_MAX, band: 'similar', differs: [...unused, ...found.differs] }
    return { ...found, confidence, band: isKnown ? 'known' : 'similar' }
  })
}

const haveSameGoal = (a: GuideWords, b: GuideWords): boolean =>
  a.stack.symmetricDifference(b.stack).size === 0 &&
  String([...a.needs]) === String([...b.needs]) &&
  !isReversed(a.tokens[0] ?? [], b.tokens[0] ?? [])

/** Returns corrections for the words that no guide has, if one slip leads to a word in the name of a guide. */
function correctionsOf({ words }: ReadGoal, guides: readonly GuideWords[]): ReadonlyMap<string, string> {
  const unknown = words.filter((word) => isUnlisted(word) && !guides.some(({ all }) => all.has(word.key)))
  const named = new Set(guides.flatMap(({ tokens }) => tokens.flat()))
  return new Map(
    unknown.slice(0, TYPOS_MAX).flatMap(({ written: typed }) => {
      const meant = correctionOf(typed, (one) => named.has(one))
      return meant === undefined ? [] : [[typed, meant]]
    }),
  )
}

interface GuideWords {
  /** Its names: its title, its goal and other names of that. */
  readonly names: readonly (readonly Word[])[]
  readonly tokens: readonly (readonly string[])[]
  readonly stems: ReadonlySet<string>
  /** The words of its title, tags and requirements. */
  readonly stack: ReadonlySet<string>
  /** `stack` and the words of its other names. */
  readonly head: ReadonlySet<string>
  /** `head` and the words of its steps and text. */
  readonly all: ReadonlySet<string>
  /** Ranges of versions by package. */
  readonly needs: ReadonlyMap<string, string>
}

/** Cache: all built-in guides are compared with every goal. */
const cache = new WeakMap<Item, GuideWords>()

const keysIn = (texts: readonly (string | undefined)[]): ReadonlySet<string> => keysOf(wordsIn(texts.join('\n')))

function guideWords({ also = [], item }: GuideCandidate): GuideWords {
  return cache.getOrInsertComputed(item, () => {
    const { applies: { languages = [], os = [], packages, runtime } = {}, tags = [], text, title } = item
    const { done_when: conditions = [], goal = title, steps = [] } = (item.kind === 'guide' && item.guide) || {}
    const texts = [title, goal, ...also]
    const names = texts.map((name) => wordsIn(name))
    const declared = Object.entries({ ...runtime, ...packages })
    const stack = keysIn([title, ...tags, ...languages, ...os, ...declared.map(([name]) => name)])
    const head = stack.union(keysOf(names.flat()))
    const body = [...conditions, ...steps.flatMap((step) => [step.do, step.why, ...(step.pitfalls ?? [])]), text]
    return {
      names,
      tokens: texts.map((name) => tokensIn(name)),
      stems: new Set(texts.map(stemsIn)),
      stack,
      head,
      all: head.union(keysIn(body)),
      needs: needsOf(title, declared),
    }
  })
}

const sum = (words: readonly Word[]): number => words.reduce((total, { weight }) => total + weight, 0)
/** Returns the share of these words, by weight, that are among the keys. */
export const shareIn = (words: readonly Word[], keys: ReadonlySet<string>): number =>
  sum(words.filter(({ key }) => keys.has(key))) / (sum(words) || 1)
const subjectsOf = (words: readonly Word[]): readonly Word[] => words.filter((word) => isSubject(word) && !word.tech)
const listed = (words: readonly Word[]): string =>
  withoutBigrams(words.map(({ written }) => written))
    .slice(0, SHOWN_MAX)
    .join(', ')

/** Returns the words of a goal, and those together with the stack of its project. */
const keysOfGoal = rememberingWeakly(({ project, words }: ReadGoal) => {
  const own = keysOf(words)
  return { own, asked: own.union(project) }
})

/** Scores a guide. `logit` is the score before a hint is capped; `notes` are differences that make any guide a hint. */
function judge(goal: ReadGoal, candidate: GuideCandidate, notes: readonly string[]) {
  const guide = guideWords(candidate)
  const [title = []] = guide.tokens
  const { asked, own } = keysOfGoal(goal)
  const rivals = rivalsBetween(own, guide.head)
  const otherStack = rivals.size > 0 ? new Map<string, string>() : rivalsBetween(asked, guide.stack)
  // Rival technologies have their own penalty, so they do not also count as missing words.
  const conflicting = new Set([...rivals, ...otherStack].flat())
  const counted = (words: readonly Word[]): readonly Word[] => words.filter(({ key }) => !conflicting.has(key))
  const words = counted(goal.words)
  const shared = words.filter(({ key }) => guide.head.has(key))
  const missing = words.filter((word) => isSubject(word) && !guide.all.has(word.key))
  const isSame = guide.stems.has(goal.stems)
  const isContrary = !isSame && (isAgainst(goal.tokens) !== isAgainst(title) || isReversed(goal.tokens, title))
  const versions = otherVersions(goal.versions, guide.needs)
  const isOnSubject = isSame || guide.names.some((name) => isNamed(goal, name, guide))
  const logit =
    WEIGHTS.bias +
    WEIGHTS.covered * shareIn(words, guide.head) +
    WEIGHTS.inside * (shareIn(words, guide.all) - shareIn(words, guide.head)) +
    WEIGHTS.named * Math.max(...guide.names.map((name) => shareIn(counted(name), asked))) +
    WEIGHTS.subject * Number(isOnSubject) +
    WEIGHTS.same * Number(isSame) +
    WEIGHTS.stack * Number(!goal.project.isDisjointFrom(guide.head)) +
    WEIGHTS.rival * Number(rivals.size > 0) +
    WEIGHTS.otherStack * Number(otherStack.size > 0) +
    WEIGHTS.otherVersion * Number(versions.length > 0) +
    WEIGHTS.contrary * Number(isContrary)
  const misfits = [
    ...notes,
    ...(isContrary ? ['it does the contrary'] : []),
    ...(candidate.also && goal.isAboutExisting && !isSame
      ? ['it sets this up, and does not know how your project does it']
      : []),
    ...[...rivals].map(([ours, theirs]) => `it is for ${theirs}, not ${ours}`),
    ...[...otherStack].map(([ours, theirs]) => `it is for ${theirs}, this project has ${ours}`),
    ...versions,
  ]
  const isKnown = misfits.length === 0 && (isSame || (!goal.isComplaint && isOnSubject))
  const confidence = Math.min(1 / (1 + Math.exp(-logit)), isKnown ? 1 : HINT_MAX)
  const found: Omit<Match, 'band'> = {
    item: candidate.id,
    row: 0,
    level: isSame && notes.length === 0 ? 'exact' : missing.length + notes.length === 0 ? 'near' : 'lexical',
    confidence: roundedScore(confidence),
    why: [isSame ? 'same goal' : `about ${listed(shared.some(isSubject) ? shared.filter(isSubject) : shared)}`],
    differs: [
      ...misfits,
      ...(missing.length > 0 ? [`it says nothing about ${listed(missing)}`] : []),
      ...(isOnSubject ? [] : otherSubject(goal, guide)),
    ],
  }
  return { found, logit, unused: candidate.also && !isSame ? unusedTechnology(guide, asked) : [] }
}

/**
 * Returns whether a goal and one name of a guide have the same subject, in both directions. Words of the goal that are
 * scattered over several names, or that only the steps have, do not count.
 */
function isNamed(goal: ReadGoal, name: readonly Word[], { stack }: GuideWords): boolean {
  const { own } = keysOfGoal(goal)
  const foreign = goal.essential.filter(({ key }) => !stack.has(key) && !name.some((word) => word.key === key))
  return (
    lackedVerb(name, own) === undefined &&
    shareIn(subjectsOf(name), own) > NAMED_MIN &&
    sum(foreign) <= FOREIGN_MAX * sum(goal.words)
  )
}

/** Says so if the title of a guide is about technologies that neither the goal nor the project has. */
function unusedTechnology({ names: [title = []], needs }: GuideWords, asked: ReadonlySet<string>): readonly string[] {
  const named = title.filter((word) => word.tech && isSubject(word))
  const isUnused = named.length > 0 && asked.isDisjointFrom(keysOf(named).union(keysIn([...needs.keys()])))
  return isUnused ? [`it is for ${listed(named)}, which the goal and the stack lack`] : []
}

/** Returns the first word of an English name if it sets the task and the goal lacks it: "Restore a backup" for "make a backup". */
const lackedVerb = (name: readonly Word[], own: ReadonlySet<string>): Word | undefined =>
  subjectsOf(name.slice(0, 1)).find(({ key }) => /^\w+$/.test(key) && !own.has(key))

/** Names the words that keep a guide from being about the subject of a goal, other than those that it lacks entirely. */
function otherSubject(goal: ReadGoal, { all, head, names }: GuideWords): readonly string[] {
  const verbs = names.map((name) => lackedVerb(name, keysOfGoal(goal).own))
  const inPassing = goal.essential.filter(({ key }) => all.has(key) && !head.has(key))
  return [
    ...(verbs.every(Boolean) ? [`only the guide says "${verbs[0]?.written}"`] : []),
    ...(inPassing.length > 0 ? [`it only mentions ${listed(inPassing)}`] : []),
  ]
}

/** Returns whether a guide differs from a goal only in words that it lacks, and not in its task or technology. */
export const lacksOnlyWords = ({ differs }: Pick<Match, 'differs'>): boolean =>
  differs.every((one) => /^it (?:says nothing about|only mentions) /.test(one))

/** Returns whether a title names a technology that excludes one of a question or of its project. */
export const isForOtherStack = (title: string, goal: ReadGoal): boolean =>
  rivalsBetween(keysOfGoal(goal).asked, keysIn([title])).size > 0
