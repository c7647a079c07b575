import type { GuideAnswer, GuideInput } from '../engine/index.ts'
import { brief, isTeamNote } from '../render/index.ts'
import type { Parts } from './parts.ts'

/** Token limit of the passage of a page beside a guide. */
const PASSAGE_TOKENS = 70

/** Adds the team's best page about a goal, which is no guide but may say how it is done here. */
export async function withPage({ askAgain }: Parts, input: GuideInput, answer: GuideAnswer): Promise<GuideAnswer> {
  const { agent, goal, id, project, step, via } = input
  const { guide, others } = answer
  const isSettled = guide?.band === 'known' && !guide.starter
  if (goal === undefined || id !== undefined || step !== undefined || isSettled) return answer
  const { fixes } = await askAgain('resolve', { text: goal, isLocal: true, agent, project, via })
  const note = fixes.find((fix) => isTeamNote(fix) && ![guide, ...others].some((one) => one?.id === fix.id))
  if (!note) return answer
  const { fix: passage, problem: title } = brief(note, PASSAGE_TOKENS)
  return { ...answer, page: { id: note.id, title, passage } }
}
