import { distinctTerms, MEMORY_SAME, stem } from '../common/index.ts'
import { GOAL, isComplaint, stop, synonymsOf } from '../resolve/concepts/index.ts'
import { isTeamNote, isWorthShowing } from './render/index.ts'
import type { Answer, Fix, GuideAnswer } from './schemas/index.ts'

/* Decides what a person is shown for a text that may be an error, a goal or a question. Pure. */

/** The fields of a remembered answer that decide whether it is shown. */
interface Remembered {
  readonly question: string
  readonly response: string
  readonly source: string
  readonly score?: number | undefined
  readonly by_guest?: boolean | undefined
  readonly suspicious?: readonly unknown[] | undefined
}

export interface Answers {
  readonly resolve: Answer
  /** Null if the text is a program's output rather than a goal. */
  readonly guide: GuideAnswer | null
  readonly memories: readonly Remembered[]
}

/** `guide-title`: a guide to another goal, or for a complaint, is only named. */
export const PARTS = ['facts', 'precedent', 'page', 'fixes', 'guide', 'guide-title', 'memories'] as const

export interface Chosen extends Answers {
  readonly verdict: Answer['verdict']
  readonly order: readonly (typeof PARTS)[number][]
  readonly memories: readonly (Remembered & Pick<Fix, 'band'>)[]
}

/** A longer text is the output of a program, not a goal or a question. */
const QUESTION_CHARS_MAX = 500
const QUESTION_LINES_MAX = 3
const MEMORIES_MAX = 2
/** Minimum similarity of a remembered question. */
const MEMORY_LIKE = 0.6
/** Items below this confidence are long notes that have the words of the question somewhere. */
const TEAM_ITEM_MIN = 0.03
const KEYWORDS_MAX = 2
/** Least confidence of a team's fix that stands above a built-in guide. */
const CLOSE_MIN = 0.25

export const isQuestion = (text: string): boolean =>
  text.length <= QUESTION_CHARS_MAX && text.split('\n').length <= QUESTION_LINES_MAX

/** Returns the answers that are worth showing, and their order. */
export function choose(all: Answers, text: string): Chosen {
  const best = bestOf({ ...all, memories: memoriesBeside(all, text) }, text)
  const [precedent, facts] = [precedentOf(best, text), factsOf(best)]
  const found = verdictOf(best)
  const verdict = precedent?.strong ? 'known' : precedent && found === 'nothing' ? 'possible' : found
  const guide = best.guide?.guide
  const isOnlyNamed = guide?.band === 'similar' && (guide.differs.length > 0 || isComplaint(text))
  const steps = guide && (isOnlyNamed ? 'guide-title' : 'guide')
  const hasFixes = precedent?.strong
    ? best.resolve.fixes.some((fix) => isTeamNote(fix) || isCloseFix(fix))
    : best.resolve.verdict !== 'nothing' || verdict === 'nothing'
  const fixes = hasFixes && 'fixes'
  const items = isGuideFirst(best, text) ? ([steps, fixes] as const) : ([fixes, steps] as const)
  const memories = best.memories.length > 0 && 'memories'
  const rest = areMemoriesFirst(best) ? ([memories, ...items] as const) : ([...items, memories] as const)
  const page = pageOf(best) && 'page'
  const own = facts?.kind === 'scripts' ? ([page, 'facts'] as const) : ([facts && 'facts', page] as const)
  const order = precedent?.strong
    ? (['precedent', ...own, ...rest] as const)
    : ([...own, precedent && 'precedent', ...rest] as const)
  const banded = best.memories.map((one) => ({ ...one, band: memoryBand(one) }))
  return { verdict, order: order.flatMap((part) => part || []), ...best, memories: banded }
}

/** Returns the precedent of a task or a bug report. Keywords and the message of a program are neither. */
const precedentOf = ({ guide, resolve: { problem, verdict } }: Answers, text: string) =>
  isWorthShowing(guide?.precedent) && verdict !== 'known' && !areKeywords(text) && !(problem?.type ?? problem?.code)
    ? guide.precedent
    : undefined

const factsOf = ({ guide, resolve }: Answers) => (resolve.verdict === 'known' ? undefined : guide?.facts)

/** Returns the page of the checkout, unless a fix is known. A note of the team is among the fixes. */
const pageOf = ({ guide, resolve }: Answers) =>
  guide?.page?.file && resolve.verdict !== 'known' ? guide.page : undefined

const areKeywords = (text: string): boolean => text.trim().split(/\s+/).length <= KEYWORDS_MAX && !GOAL.test(text)

/** Returns true for a fix of the team that is likely and has all words of the question. */
const isCloseFix = (fix: Fix): boolean => !fix.starter && fix.confidence >= CLOSE_MIN && fix.differs.length === 0

/** Returns whether the team's remembered answers stand above the rest: all else is built in, and no fix is known. */
const areMemoriesFirst = ({ guide, resolve }: Answers): boolean =>
  resolve.verdict !== 'known' &&
  [...resolve.fixes, ...(guide?.guide ? [guide.guide] : [])].every((one) => one.starter)

/** Returns whether the guide stands above the fixes. A built-in guide to another goal stands below the team's items. */
function isGuideFirst({ guide: answer, resolve: { fixes } }: Answers, text: string): boolean {
  const [guide, fix] = [answer?.guide, fixes[0]]
  const outranksBuiltIn = (one: Fix): boolean => isTeamNote(one) || (!areKeywords(text) && isCloseFix(one))
  if (!guide || isComplaint(text) || (guide.starter && fixes.some(outranksBuiltIn))) return false
  const isOfTeam = fix !== undefined && !fix.starter && fix.confidence >= TEAM_ITEM_MIN
  if (isOfTeam && guide.starter && guide.band === 'similar' && guide.differs.length > 0) return false
  return guide.confidence > (fix?.confidence ?? 0)
}

/** Returns the remembered answers that fit the text and add something, the known ones first. */
function memoriesBeside({ guide, memories, resolve }: Answers, text: string): readonly Remembered[] {
  // A remembered answer names its item, and is skipped if that item is already shown.
  const shown = [...resolve.fixes, ...(guide?.guide ? [guide.guide] : [])].map(({ id }) => `(${id})`)
  // One that the node kept of its own answer may be the built-in advice that a page replaces.
  const hasPage = guide?.page?.fits || guide?.facts || resolve.fixes.some(({ file }) => file)
  return memories
    .filter(({ question, score = 0 }) => score >= MEMORY_LIKE || hasAllWords(question, text))
    .filter(
      ({ response, source }) => !shown.some((id) => response.includes(id)) && !(hasPage && source === 'request'),
    )
    .toSorted((a, b) => Number(isKnown(b)) - Number(isKnown(a)))
    .slice(0, MEMORIES_MAX)
}

/** Returns whether a remembered question has all words of a shorter one, perhaps abbreviated: "wifi name". */
function hasAllWords(question: string, asked: string): boolean {
  const stems = new Set(distinctTerms(question).map(stem))
  const words = distinctTerms(asked).filter((word) => !stop.has(word))
  return words.length > 0 && words.every((word) => [word, ...synonymsOf(word)].some((one) => stems.has(stem(one))))
}

function memoryBand({ by_guest: isByGuest, score = 0, suspicious = [] }: Remembered): Fix['band'] {
  if (score < MEMORY_SAME) return 'similar'
  return isByGuest || suspicious.length > 0 ? 'unconfirmed' : 'known'
}
const isKnown = (memory: Remembered): boolean => memoryBand(memory) === 'known'

function verdictOf(answers: Answers): Answer['verdict'] {
  const { guide, memories, resolve } = answers
  if (pageOf(answers)?.fits || factsOf(answers)) return 'known'
  if (resolve.verdict === 'known' || guide?.guide?.band === 'known' || memories.some(isKnown)) return 'known'
  return resolve.verdict === 'possible' || guide?.guide || pageOf(answers) || memories.length > 0
    ? 'possible'
    : 'nothing'
}

/**
 * Hides possible matches when there is a known answer. The team's notes and close fixes stay beside a built-in guide.
 * For keywords such as "terraform", its fixes and memories stay too.
 */
function bestOf(all: Answers, text: string): Answers {
  const { guide, memories, resolve } = all
  // For a complaint, a built-in guide with some of its words is noise.
  const isNoise = guide?.guide?.starter && isComplaint(text)
  if (verdictOf(all) !== 'known') return guide && isNoise ? { ...all, guide: { ...guide, guide: null } } : all
  const none = { verdict: 'nothing' as const, match: 'none' as const, fixes: [], more: 0, receipt: null }
  const isBuiltIn = (guide?.guide?.starter || pageOf(all) || factsOf(all)) && !memories.some(isKnown)
  const isKeywords = areKeywords(text)
  const isKept = (fix: Fix): boolean =>
    isKeywords ? !fix.starter && fix.confidence >= TEAM_ITEM_MIN : isTeamNote(fix, TEAM_ITEM_MIN) || isCloseFix(fix)
  const kept = isBuiltIn ? resolve.fixes.filter(isKept) : []
  return {
    resolve: resolve.verdict === 'known' ? resolve : { ...resolve, ...(kept[0] ? { fixes: kept, more: 0 } : none) },
    guide: guide?.guide?.band === 'known' || pageOf(all) || factsOf(all) ? guide : null,
    memories: isBuiltIn && isKeywords ? memories : memories.filter(isKnown),
  }
}
