import { facet, formsOf, interleaved, terms } from '../../common/index.ts'
import type { SearchQuery } from '../index.ts'
import { isComplaint, isTechnology } from '../concepts/index.ts'
import { type StackVersions, versionsIn } from './stack.ts'
import { isSubject, isUnlisted, keysOf, spellings, stemsIn, tokensIn, type Word, wordsIn } from './words.ts'

/** A goal and the technologies of the project. */
interface Goal {
  /** In plain words. */
  readonly goal: string
  /** Languages, frameworks and tools of the project, perhaps with versions: `typescript`, `react@19`. */
  readonly stack: readonly string[]
}

export interface ReadGoal extends Goal {
  readonly tokens: readonly string[]
  readonly stems: string
  readonly words: readonly Word[]
  /** The words that a guide must deal with. No guide knows the details of a project. */
  readonly essential: readonly Word[]
  /** The words without those details, common ones too. */
  readonly general: readonly Word[]
  /** The keys of the words in the stack. */
  readonly project: ReadonlySet<string>
  /** The versions of the project, unless the goal names others. */
  readonly versions: StackVersions
  readonly isComplaint: boolean
  /** True if the goal asks about something that the project has, and not how to add it. */
  readonly isAboutExisting: boolean
}

/** Only this much of a goal, and of a name in the stack, is read. UTF-16 units. */
const GOAL_CHARS_MAX = 4_000
const NAME_CHARS_MAX = 60
/** Candidates requested from the index, and its limit of terms. */
const CANDIDATES = 40
const TERMS_MAX = 64

/** A question for a fact: "where are the logs", "how do I deploy here". One for advice is a goal: "where to keep secrets". */
const FACT =
  /^(?!\w+ to |.*\badd\b)(?:(?:what|where|which|who|when (?:do|does|is|are)|how (?:does|is|are))\b(?!.*\b(?:i|should|can|best|way|need|library)\b)|.* here\W*$)/
/** Running a thing that the project has. */
const RUNNING =
  /^(?:how (?:do|can|should) (?:i|we|you) |how to )?(?:(?:re-?)?run|execute|(?:start|launch) (?:the|our|my)) (?!an? )/
/** Words on where, when or how a thing is to run, which make that a goal: "run the tests in CI", "run cron jobs". */
const SETTING =
  /\b(?:after|as|at|before|behind|each|every|from|in|inside|on|pre|under|using|via|when|with|(?<!the )(?:background|cron|scheduled)|asynchronously|automatically|periodically)\b(?! (?:this|(?:our|my) (?:project|repo|machine|laptop)))/
/** Details of the user's own case: "the checkout flow", "for recipes", "so that …", "quickly", and the prefix of a commit. */
const DETAIL =
  /\b(?:the|our|my|this|for|every|each)(?: (?!(?:as|for|from|in|on|to|with|so|because|without)\b)[\w-]+){1,3}|\b(?:so|because|without) .*|\b\w{4,}ly\b|^\S+:/g

/** Tokenises a goal and the project's stack. `words` is empty if the goal has only stop words. */
export function readGoal(given: Goal): ReadGoal {
  const goal = given.goal.slice(0, GOAL_CHARS_MAX).toLowerCase()
  const stack = given.stack.map((name) => name.slice(0, NAME_CHARS_MAX))
  const words = wordsIn(goal)
  const details = keysOf(wordsIn((goal.match(DETAIL) ?? []).join(', ')))
  const general = words.filter((word) => word.tech || !details.has(word.key))
  return {
    goal,
    stack,
    tokens: tokensIn(goal),
    stems: stemsIn(goal),
    words,
    essential: general.filter(isSubject),
    general,
    project: keysOf(stack.flatMap(packageWords)),
    versions: new Map([...versionsIn(stack.join('\n')), ...versionsIn(goal)]),
    isComplaint: isComplaint(goal),
    isAboutExisting: FACT.test(goal) || (RUNNING.test(goal) && !SETTING.test(goal)),
  }
}

/** Returns the words of a package's name. A stem is no technology: `postcss-nesting` is not Nest. */
const packageWords = (name: string): readonly Word[] =>
  wordsIn(name.replace(/(?<=.)@.*/, '')).filter(
    ({ key, tech, written }) => tech || key === written || !isTechnology(key),
  )

/** Returns the search for guides with these words in all their spellings and forms. */
export function goalQuery({ words }: ReadGoal): SearchQuery {
  const important = words.toSorted((a, b) => b.weight - a.weight)
  // Round robin: first each word as written, then its synonyms, so that no word uses up the limit of terms.
  const all = interleaved(important.map((word) => spellings(word).flatMap((way) => terms(way))))
  return {
    fingerprints: [],
    terms: [...new Set(interleaved(all.map((term) => formsOf(term))))].slice(0, TERMS_MAX),
    typed: words.filter(isUnlisted).map(({ written }) => written),
    limit: CANDIDATES,
    facets: [[facet('kind', 'guide')]],
  }
}

/** Returns whether a title has a subject of the goal other than a technology. True if the goal has no such subject. */
export function sharesSubject({ words }: ReadGoal, title: string): boolean {
  const subjects = keysOf(words.filter((word) => isSubject(word) && !word.tech))
  return subjects.size === 0 || !subjects.isDisjointFrom(keysOf(wordsIn(title)))
}
