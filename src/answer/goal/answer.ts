import { type Deadline, gather, inPrecedence, type Precedence } from '../findings.ts'
import type { AnswerParts } from '../parts.ts'
import type { GuideAnswer, GuideInput } from '../schemas/index.ts'
import { builtInGuides, type GoalFinding, pages, precedents, teamGuides } from './sources.ts'

const SOURCES = [teamGuides, pages, precedents, builtInGuides]

/** Beside what this team does, general knowledge would only contradict it. */
const BUILT_IN = ['built-in', 'similar-built-in']

/** `team`: a known guide of the team. `match`: one to a similar goal. `edited-page`: the page of a guide was edited. */
const PRECEDENCE: Precedence<string> = [
  { kinds: ['edited-page'], hides: ['team'] },
  { kinds: ['team'] },
  { kinds: ['facts', 'precedent', 'page'], hides: BUILT_IN },
  { kinds: ['match'] },
  { kinds: ['likely-precedent'], hides: ['similar-built-in'] },
  { kinds: BUILT_IN },
  { kinds: ['possible-page', 'weak-precedent'] },
]

export interface GoalAnswer {
  readonly findings: readonly GoalFinding[]
  /** The same in the form of the API. */
  readonly answer: GuideAnswer
}

/** Returns what is known about a goal. Whoever has asked waits without a deadline until the history is read. */
export async function answerGoal(
  question: GuideInput,
  parts: AnswerParts,
  deadline: Deadline<GoalFinding> = { ms: Infinity },
): Promise<GoalAnswer> {
  // A caller that names its folder runs on this machine's system.
  const os = question.env?.os ?? (question.folder === undefined ? undefined : process.platform)
  const ranked = parts.team.guide({ ...question, ...(os && { env: { os } }) })
  const order = (all: readonly GoalFinding[]): readonly GoalFinding[] => inPrecedence(all, PRECEDENCE)
  const findings = await gather(
    { ...parts, question, ranked },
    { sources: SOURCES, order, deadline, warn: parts.warn },
  )
  const { draft: _draft, ...rest } = await ranked
  const none: GuideAnswer = { ...rest, match: 'none', guide: null, others: [], receipt: null }
  const answer: GuideAnswer = Object.assign(none, ...findings.map(({ fields }) => fields))
  const others = answer.others.filter(({ starter }) => !starter || !answer.page?.fits)
  return { findings, answer: { ...answer, others } }
}
