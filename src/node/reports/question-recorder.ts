import { setTimeout as sleep } from 'node:timers/promises'
import type { Answer, Fix, GuideAnswer, GuideInput, ResolveInput } from '../../answer/schemas/index.ts'
import { firstChars, isUserQuestion, type ItemId, joinLines, lastChars, remembering } from '../../common/index.ts'
import { proseOf } from '../../knowledge/index.ts'
import { conditionsShown, type ItemView } from '../../knowledge/items/index.ts'
import { redactOutput } from '../../privacy/safety/index.ts'
import type { GivenMemory, MemoryView, Recalled } from '../memory/index.ts'

/** Where this node's questions are remembered. */
export interface QuestionRecorder {
  /** Returns similar past questions. */
  recall(question: string, projects: readonly string[]): Promise<readonly Recalled[]>
  /** Stores in the background; never rejects. */
  keep(memory: GivenMemory): Promise<void>
  projects(url: string | undefined): string[]
  /** Returns the visibility for questions of this project; null when they are not remembered. */
  visibilityFor(project: string | undefined): GivenMemory['visibility'] | null
}

/** Longest wait for past questions before an answer is sent without them. Milliseconds. */
const RECALL_MS = 50
/** Past questions that are named in an answer, and characters of each. */
const RECALLED_MAX = 3
const RECALLED_CHARS = 160
const QUESTION_CHARS = 2_000
const RESPONSE_CHARS = 8_000

/**
 * Answers a question with the memory. Similar past questions are looked up in parallel, and listed if they had a different
 * answer. Questions with a known answer are then stored in the background.
 */
export async function withMemory<Reply extends Answer | GuideAnswer>(
  memory: QuestionRecorder,
  asked: AskedQuestion,
  answering: () => Promise<Reply>,
  hasValues: (item: ItemId) => boolean = () => false,
): Promise<Reply> {
  const visibility = memory.visibilityFor(asked.project)
  if (visibility === null || !isUserQuestion(asked.agent)) return answering()
  const projects = memory.projects(asked.project)
  const question = questionIn(asked)
  const recalling = question === '' ? Promise.resolve([]) : recalled(memory, question, projects)
  const [answer, past] = await Promise.all([answering(), recalling])
  const shown = 'guide' in answer ? answer.guide : answer.fixes[0]
  // Answers from private items are not stored, because other nodes may read the memory's database. Nor is a project's
  // item stored as a private memory, which would be recalled in every project.
  const isNarrower = shown?.visibility === 'private' || (shown?.visibility === 'project' && visibility === 'private')
  const pair = isNarrower || (shown && hasValues(shown.id)) ? null : pairOf(asked, answer)
  // A stored line does not resemble a whole log, so the search is repeated with the extracted line.
  const errorLine = 'fixes' in answer && answer.problem ? lineOf(answer.problem) : ''
  const known = past.length > 0 || errorLine === '' ? past : await recalled(memory, errorLine, projects)
  if (pair) {
    const isForProject = visibility === 'project' || (visibility === 'swarm' && shown?.visibility === 'project')
    const seenBy = isForProject ? (projects.length > 0 ? 'project' : 'private') : visibility
    const kept = { ...pair, projects, visibility: seenBy } as const
    void memory.keep({ ...kept, source: 'request', ...(asked.agent ? { agent: asked.agent } : {}) })
  }
  const added = adding(known, answer)
  return added.length === 0 ? answer : { ...answer, recalled: added }
}

type AskedQuestion = ResolveInput & GuideInput

async function recalled(
  memory: QuestionRecorder,
  question: string,
  projects: readonly string[],
): Promise<readonly Recalled[]> {
  const late = sleep(RECALL_MS, [], { ref: false })
  return Promise.race([memory.recall(question, projects).catch(() => []), late])
}

/** Keeps past questions whose answer adds something: a stored answer ends with the id of its item. */
function adding(past: readonly Recalled[], answer: Answer | GuideAnswer): NonNullable<Answer['recalled']> {
  const items = 'guide' in answer ? [answer.guide, ...answer.others] : answer.fixes
  const shown = items.flatMap((item) => (item ? [`(${item.id})`] : []))
  return past
    .filter(({ response }) => !shown.some((id) => response.includes(id)))
    .slice(0, RECALLED_MAX)
    .map(({ question, question_id, score }) => ({
      question_id,
      question: firstChars(question, RECALLED_CHARS),
      score,
    }))
}

/** Redacts an error, which may go to a database or an embedding endpoint. Many callers may ask about it at once. */
const redacted = remembering((text) => redactOutput(text).text, { charsMax: QUESTION_CHARS, totalMax: 100_000 })

/** Uses the end of a log, where a command says why it failed. */
const questionIn = ({ goal, report, text }: AskedQuestion): string =>
  (goal ?? redacted(report?.message ?? lastChars(text?.trim() ?? '', QUESTION_CHARS))).trim()

/** Returns what is stored of an answer: the problem in one line, and the solution. */
function pairOf(
  asked: AskedQuestion,
  answer: Answer | GuideAnswer,
): Pick<GivenMemory, 'question' | 'response'> | null {
  if ('guide' in answer) {
    const { guide } = answer
    if (!guide || guide.band !== 'known' || !asked.goal || asked.step !== undefined) return null
    return { question: firstChars(asked.goal, QUESTION_CHARS), response: guideResponse(guide) }
  }
  const { fixes, problem } = answer
  const [fix] = fixes
  // A memory would show a possible match, a fix in doubt or a pitfall as this node's own advice.
  if (fix?.band !== 'known' || fix.pitfall || fix.doubt || !problem) return null
  return { question: lineOf(problem), response: fixResponse(fix) }
}

type Named = Pick<Fix, 'id' | 'title'>

type RememberedStep = Pick<NonNullable<GuideAnswer['guide']>['steps'][number], 'do' | 'pitfalls'>

function guideResponse({
  id,
  steps,
  text,
  title,
}: Named & Pick<Fix, 'text'> & { readonly steps: readonly RememberedStep[] }): string {
  const lines = steps.flatMap(({ do: what, pitfalls = [] }, at) => [
    `${at + 1}. ${what}`,
    ...pitfalls.map((pitfall) => `   beware: ${pitfall}`),
  ])
  return cut(joinLines(`${title} (${id})`, ...lines, text))
}

function fixResponse({
  id,
  only_for: onlyFor,
  solution,
  text,
  title,
}: Named & Pick<Fix, 'only_for' | 'solution' | 'text'>): string {
  const commands = (solution?.commands ?? []).map(
    ({ risk, run }) => `$ ${run}${risk === 'destructive' ? '   # destructive: ask first' : ''}`,
  )
  const remark = solution && text?.includes(solution.action) === false && text
  const limits = [onlyFor && `Only for: ${onlyFor}`, ...(solution?.avoid ?? []).map(({ tried }) => `Avoid: ${tried}`)]
  // The id is never truncated, because it is needed to hide the memory when its item is removed.
  return `${cut(joinLines(solution?.action ?? text ?? title, ...commands, ...limits, remark))}\n(${id})`
}

/** Returns true if an item's text has changed since it was remembered, or if it is a pitfall or reported to fail. */
export function isOutdated({ response, updated }: Pick<MemoryView, 'response' | 'updated'>, item: ItemView): boolean {
  if (item.kind === 'pitfall' || item.trust.failed) return true
  if (item.newer || item.provenance.at <= updated) return false
  const asGuide = guideResponse({ ...item, steps: (item.kind === 'guide' && item.guide?.steps) || [] })
  return response !== asGuide && response !== fixResponse({ ...item, ...conditionsShown(item), text: proseOf(item) })
}

/** Describes a problem in one line. */
const lineOf = ({ code, message, tool, type }: NonNullable<Answer['problem']>): string =>
  firstChars([tool, code ?? type, message].filter(Boolean).join(': '), QUESTION_CHARS)

const cut = (text: string): string => firstChars(text, RESPONSE_CHARS)
