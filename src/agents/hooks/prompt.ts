import { setTimeout as sleep } from 'node:timers/promises'
import { addPage } from '../../answer/index.ts'
import { hintForPrompt } from '../../answer/render/index.ts'
import type { Answer, GuideAnswer, GuideInput } from '../../answer/schemas/index.ts'
import type { Ask } from '../../node/engine/index.ts'
import { findProject } from '../../repository/index.ts'
import type { HookCall } from './call.ts'
import type { HookParts } from './parts.ts'
import { taskIn } from './task.ts'

/*
 * Tells an agent how the team does the task in its user's prompt. Nobody has chosen to ask, so the prompt is neither
 * stored nor sent, and no error of this file is logged with its message.
 */

/** Time after which a precedent counts as late, because its index is still being built. Milliseconds. */
const PRECEDENT_MS_MAX = 120
/** Time after which the prompt goes on without a text. Milliseconds. */
const PROMPT_MS_MAX = 200

const NO_GUIDE: GuideAnswer = { match: 'none', guide: null, others: [], receipt: null }
const NO_FIXES: Pick<Answer, 'fixes'> = { fixes: [] }

export interface PromptHandler {
  /** Resolves when the answer may be sent. */
  handle(call: HookCall): Promise<void>
  /** Reads a folder's history before a prompt needs it. */
  prepare(folder: string): void
}

export function createPromptHandler(parts: HookParts): PromptHandler {
  const { askAgain, log, precedents, settings } = parts
  const failed = (): undefined => void log('warn', 'guides, pages or commits for a prompt cannot be read')
  // The node sends a search for notes to its embedding endpoint.
  const isSet = (name: string): boolean => settings.some(({ key, value }) => key === name && value)
  const forPages = isSet('embeddings.url') ? { ...parts, askAgain: (async () => NO_FIXES) as Ask } : parts

  /** Most of the time for a goal goes to the built-in guides, which a prompt never gets. */
  const mayAskForGuide = async (): Promise<boolean> =>
    (await askAgain('list', { kind: 'guide', limit: 1 })).items.length > 0

  const inputOf = async (goal: string, folder: string): Promise<GuideInput> => {
    const project = await findProject(folder)
    return {
      goal,
      folder,
      project,
      env: { os: process.platform },
      isLocal: true,
      withValues: true,
      via: 'api',
      agent: 'hook',
    }
  }

  const askForGuide = async (input: GuideInput): Promise<GuideAnswer> =>
    (await mayAskForGuide()) ? askAgain('guide', input) : NO_GUIDE

  const answer = async ({ say, session }: HookCall, goal: string, folder: string): Promise<void> => {
    const tell = (hint: ReturnType<typeof hintForPrompt>): void => {
      if (hint && !session.hasSeen(hint.key)) say({ text: hint.text, shows: [hint.key], isForPrompt: true })
    }
    const searched = precedents.here(folder, goal).catch(failed)
    const inTime = Promise.race([searched, sleep(PRECEDENT_MS_MAX, undefined)])
    const input = await inputOf(goal, folder)
    const ofTeam = await askForGuide(input)
    const hint =
      hintForPrompt({ ...ofTeam, precedent: await inTime }) ?? hintForPrompt(await addPage(forPages, input, ofTeam))
    if (hint) tell(hint)
    else searched.then((late) => tell(hintForPrompt({ precedent: late }))).catch(failed)
  }

  const handle = async (call: HookCall): Promise<void> => {
    const { event, folder, session, turn } = call
    // Qwen Code also sends this event with the results of tools.
    if (folder === undefined || !event.prompt) return
    session.prompted(turn)
    const goal = taskIn(event.prompt)
    if (goal !== undefined) await Promise.race([answer(call, goal, folder).catch(failed), sleep(PROMPT_MS_MAX)])
  }

  const prepare = (folder: string): void => void precedents.prepare(folder).catch(failed)

  return { handle, prepare }
}
