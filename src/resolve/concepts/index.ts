import { FUNCTION_WORDS } from '../../common/index.ts'
import { ABBREVIATIONS, SAME } from './synonyms.ts'
import { ALIASES, RIVALS, VERSIONED } from './technologies.ts'
import { ACTIONS, AGAINST, COMMON, COMPLAINTS, FILLERS, GOAL_VERBS, LAST_SYMPTOMS, SYMPTOMS } from './word-lists.ts'

export { type Chore, choreOf, isTask, questionKindOf, subjectOf } from './questions.ts'
export { SPELLINGS } from './technologies.ts'

const linesOf = (table: string): readonly string[] => table.trim().split('\n')
const wordSet = (words: string): ReadonlySet<string> => new Set(words.trim().split(/[\s|]+/))
/** Returns a regular expression for any pattern of a comma-separated list. */
const anyOf = (patterns: string): string => `(?:${patterns.trim().split(/,\s/).join('|')})`

export const stop = FUNCTION_WORDS.union(wordSet(FILLERS))
export const actionWords = wordSet(ACTIONS)
export const common = wordSet(COMMON)
export const against = wordSet(AGAINST)
export const aliases: ReadonlyMap<string, string> = new Map(Object.entries(ALIASES))

/** Each concept as a list of its phrases, with its name first. */
export const concepts = linesOf(SAME).map((line) => line.split(/[:,] /))

/** Each group of alternatives as a list of its sides; the technologies of one side go together. */
export const rivals = linesOf(RIVALS).map((line) => line.split(' | ').map((side) => side.split(' ')))

const TECHNOLOGIES = wordSet(`${RIVALS} ${VERSIONED}`).union(aliases)
/** Returns true for the name of a language, framework or tool that decides between guides: `react`, `pg`. */
export const isTechnology = (name: string): boolean => TECHNOLOGIES.has(name.toLowerCase())

const COMPLAINT = new RegExp(`\\b${anyOf(COMPLAINTS)}\\b`, 'i')
const PROBLEM = new RegExp(`\\b(?:${anyOf(SYMPTOMS)}\\b|${anyOf(LAST_SYMPTOMS)}(?::|\\W*$))`, 'i')

/** A goal begins with a verb, but "build failed" is not a goal. */
export const GOAL = new RegExp(
  `^\\s*(?:how (?:to|(?:do|can) (?:i|we)) )?${anyOf(GOAL_VERBS)} (?!(?:failed|error|failure|timed|times)\\W*(?:out\\b|with\\b|in\\b|on\\b|$))`,
  'i',
)

/** Returns whether a text says that something does not work: a guide on its subject need not help. */
export const isComplaint = (text: string): boolean => COMPLAINT.test(text) || (PROBLEM.test(text) && !GOAL.test(text))

const SYNONYMS = new Map(
  linesOf(ABBREVIATIONS)
    .map((line) => line.split(', '))
    .flatMap((all) => all.map((one) => [one, all.filter((other) => other !== one)] as const)),
)

/** Returns the abbreviations of a word, and what it may stand for. */
export const synonymsOf = (word: string): readonly string[] =>
  SYNONYMS.get(word) ?? SYNONYMS.get(word.replace(/s$/, '')) ?? []
