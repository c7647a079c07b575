import type { Ask } from '../node/engine/index.ts'
import { findEditedPage, findPage, itemsOf } from '../repository/pages/index.ts'
import { brief, isTeamNote } from './render/index.ts'
import type { GuideAnswer, GuideInput } from './schemas/index.ts'

/** Token limit of the passage of a page beside a guide. */
const PASSAGE_TOKENS = 70

/** Adds the best page about a goal, which may say how it is done here. Beside one that fits, general knowledge is left out. */
export async function addPage(
  parts: { readonly askAgain: Ask } | undefined,
  input: GuideInput,
  answer: GuideAnswer,
): Promise<GuideAnswer> {
  const { goal, id, step } = input
  const { guide, others } = answer
  if (goal === undefined || id !== undefined || step !== undefined) return answer
  const own = guide?.starter ? undefined : guide
  const edited = own?.band === 'known' && parts && (await findEditedPage(own.id, input, itemsOf(parts.askAgain)))
  if (own?.band === 'known' && !edited) return answer
  const page = (edited || (await findPage(input, own?.id))) ?? (parts && (await noteFor(parts, input, answer)))
  if (!page?.fits) return page ? { ...answer, page } : answer
  // The other guides may be built in too.
  if (own && !edited) return { ...answer, page, others: others.filter(({ starter }) => !starter) }
  return { ...answer, page, match: 'none', guide: null, others: [], draft: undefined, receipt: null }
}

async function noteFor(
  { askAgain }: { readonly askAgain: Ask },
  { agent, goal, project, via }: GuideInput,
  { guide, others }: GuideAnswer,
): Promise<GuideAnswer['page']> {
  const { fixes } = await askAgain('resolve', { text: goal, isLocal: true, isOfTeam: true, agent, project, via })
  const note = fixes.find((fix) => isTeamNote(fix) && ![guide, ...others].some((one) => one?.id === fix.id))
  if (!note) return undefined
  const { fix: passage, problem: title } = brief(note, PASSAGE_TOKENS)
  return { id: note.id, title, passage, fits: note.band === 'known' }
}
