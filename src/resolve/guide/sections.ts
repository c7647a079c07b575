import { itemId, withoutMarkup } from '../../common/index.ts'
import type { Item } from '../../knowledge/index.ts'
import type { ReadGoal } from './goal.ts'
import { lacksOnlyWords, match, shareIn } from './match.ts'
import { isAction, isSubject, keysOf, stemsIn, type Word, wordsIn } from './words.ts'

/* Ranks the sections of a page as guides. Each name of a section is the title of one. */

interface Section {
  readonly heading: string
  /** The headings above it. */
  readonly above: readonly string[]
  readonly text: string
  /** Its page is written for those who work on the project, as CONTRIBUTING is. */
  readonly isForTeam: boolean
}

interface Name {
  readonly title: string
  readonly words: readonly Word[]
  /** Its place in the text; missing for the heading. */
  readonly at?: number | undefined
}

export interface NamedSection extends Section {
  readonly names: readonly Name[]
  /** The words of its heading and of those above. */
  readonly context: ReadonlySet<string>
}

/** A section for a goal, and the place of its name. `isSure`: it may be said unasked. */
interface Found<One> {
  readonly section: One
  readonly at: number
  readonly isSure: boolean
}

/** The purpose that a sentence begins with: "To add a column, …", "When adding a route, …". */
const PURPOSE =
  /(?<=^|[.!?] )(?:[-*] )?(?:To|In order to|If you (?:want|need) to|(?:When|Before)(?: you(?! are )|(?= \w+ing ))) ([^,:\n]{5,80})[,:]/gm
/** The task at the end of a heading: "Think before adding a dependency", "Use pino for logging". */
const TASK = /(?<=\b(?:before|when|how to|for|on) ).+/i
/** Words with which a text gives a rule, and does not only describe. */
const RULE = /\b(?:must|needs?|always|never|we (?:use|keep|put|write)|belongs?|go(?:es)? in)\b/i
/** Names that are compared in full, and the text that is read for each. */
const CANDIDATES_MAX = 12
const TEXT_CHARS_MAX = 1_500
/** Length of the beginning of a section, which says what it is about. */
const OPENING_CHARS = 200
/** Least confidence of a section that is shown without being sure. */
const HINT_MIN = 0.8
/** Least share of a name that a goal with the same task has. */
const NAMED_MIN = 0.55
/** Added to the confidence of a page for the team, and of a heading. They decide between near equals. */
const TEAM_BONUS = 0.05
const HEADING_BONUS = 0.02
const ID = itemId('k_aaaaaaaaaaaaaaaa')

export function namedSection<One extends Section>(section: One): One & NamedSection {
  const { above, heading, text } = section
  const nameOf = (title: string, at?: number): Name => ({ title, at, words: wordsIn(title) })
  const names = [
    ...[heading, ...(TASK.exec(heading) ?? [])].map((title) => nameOf(title)),
    ...text.matchAll(PURPOSE).map(({ 1: title = '', index }) => nameOf(withoutMarkup(title), index)),
  ]
  return { ...section, names, context: keysOf(wordsIn([heading, ...above].join(', '))) }
}

/** Returns the section that is about a goal. */
export function bestSection<One extends NamedSection>(
  goal: ReadGoal,
  sections: readonly One[],
): Found<One> | undefined {
  const asked = keysOf(goal.words)
  const overlapOf = ({ words }: Name): number =>
    words.reduce((sum, { key, weight }) => sum + (asked.has(key) ? weight : -weight / 4), 0)
  return sections
    .flatMap((section) => section.names.map((name) => ({ section, name, overlap: overlapOf(name) })))
    .filter(({ name, overlap, section }) => overlap > 0 && saysEnough(goal, name, section))
    .toSorted((a, b) => b.overlap - a.overlap)
    .slice(0, CANDIDATES_MAX)
    .flatMap(({ name, section }) => judged(goal, name, section) ?? [])
    .toSorted((a, b) => Number(b.isSure) - Number(a.isSure) || b.score - a.score)[0]
}

/** Returns the words of a goal that are among the keys, without the parts of phrases. */
const sharedWith = ({ words }: ReadGoal, keys: ReadonlySet<string>): readonly Word[] =>
  words.filter(({ isPart, key }) => !isPart && keys.has(key))

/**
 * Returns whether a name has more of a goal than one word. One is enough only if it is the heading, and the section
 * begins with another word of the goal, or says how the team works.
 */
function saysEnough(goal: ReadGoal, { at, words }: Name, section: NamedSection): boolean {
  const [word, ...others] = sharedWith(goal, at === undefined ? section.context : keysOf(words))
  if (!word || others.length > 0) return word !== undefined
  if (at !== undefined || shareIn(words, keysOf(goal.words)) <= NAMED_MIN) return false
  if (sharedWith(goal, openingOf(section)).some((one) => one !== word && isSubject(one))) return true
  const isSameWord = words.some(({ written }) => stemsIn(written) === stemsIn(word.written))
  const isRule = !section.heading.includes(' ') && RULE.test(section.text.slice(0, OPENING_CHARS))
  return isSameWord && (section.isForTeam || isRule || word.written.includes(' '))
}

const openingOf = ({ text }: Section): ReadonlySet<string> => keysOf(wordsIn(text.slice(0, OPENING_CHARS)))

function judged<One extends NamedSection>(goal: ReadGoal, name: Name, section: One) {
  const [found] = match(goal, [{ id: ID, item: guideOf(name, section) }], 0)
  if (!found || !lacksOnlyWords(found)) return undefined
  const named = section.context.union(keysOf(name.words))
  const said = named.union(name.at === undefined ? openingOf(section) : named)
  // A page need not name the technologies of its own project.
  const isImplied = (word: Word): boolean =>
    word.isPart || isAction(word) || (word.tech && goal.project.has(word.key))
  // The ranker knows a guide by its subjects, but the task of a project may have only common words: "add a column".
  const isSameTask =
    !goal.isComplaint &&
    (sharedWith(goal, said).length > 1 ||
      goal.general.some((word) => word.written.includes(' ') && named.has(word.key))) &&
    goal.general.every((word) => isImplied(word) || said.has(word.key)) &&
    shareIn(name.words, keysOf(goal.words)) > NAMED_MIN
  const isSure = found.band === 'known' || isSameTask
  const isHint = found.confidence >= HINT_MIN && sharedWith(goal, named).filter(isSubject).length > 1
  const bonus = TEAM_BONUS * Number(section.isForTeam) + HEADING_BONUS * Number(name.at === undefined)
  return isSure || isHint ? { section, at: name.at ?? 0, isSure, score: found.confidence + bonus } : undefined
}

const guideOf = ({ at = 0, title }: Name, { above, heading, text }: Section): Item => ({
  v: 1,
  kind: 'guide',
  title,
  tags: [heading, ...above],
  text: text.slice(at, at + TEXT_CHARS_MAX),
  provenance: { node: 'checkout', source: 'import', at: 0 },
})
