import { setTimeout as sleep } from 'node:timers/promises'
import { projectHere } from '../common/files/index.ts'
import type { Answer, Ask, GuideAnswer } from '../engine/index.ts'
import { hintForPrompt } from '../render/index.ts'
import { withPage } from './guide-page.ts'
import type { HookCall } from './hook-call.ts'
import { taskIn } from './hook-task.ts'
import type { Parts } from './parts.ts'

/*
 * Tells an agent how the team does the task in its user's prompt. Nobody has chosen to ask, so the prompt is neither
 * stored nor sent, and no error of this file is logged with its message.
 */

/** Time after which a precedent counts as late, because its index is still being built. Milliseconds. */
const PRECEDENT_MS_MAX = 120
/** Time after which the prompt goes on without a text. Milliseconds. */
const PROMPT_MS_MAX = 200

/** For each kind of question: the setting with which the node sends it to an endpoint, and its empty answer. */
const ENDPOINTS: Readonly<Record<string, { readonly setting: string; readonly nothing: object }>> = {
  guide: {
    setting: 'adviser.url',
    nothing: { match: 'none', guide: null, others: [], receipt: null } satisfies GuideAnswer,
  },
  resolve: { setting: 'embeddings.url', nothing: { fixes: [] } satisfies Partial<Answer> },
}

/** Returns a function that leaves out the questions which would reach an endpoint. */
const withoutEndpoints =
  ({ askAgain, settings }: Parts): Ask =>
  (kind, input) => {
    const endpoint = ENDPOINTS[kind]
    const isSent = settings.some(({ key, value }) => key === endpoint?.setting && value)
    return isSent ? Promise.resolve(endpoint?.nothing as never) : askAgain(kind, input)
  }

/** Returns the handler of prompts. It resolves when the answer may be sent. */
export function createPromptHandler(all: Parts): (call: HookCall) => Promise<void> {
  const parts = { ...all, askAgain: withoutEndpoints(all) }
  const failed = (): undefined => void parts.log('warn', 'the task of a prompt could not be looked up')

  const askTeam = async (goal: string, folder: string): Promise<GuideAnswer> => {
    const project = await projectHere(folder)
    const input = { goal, folder, project, env: { os: process.platform }, isLocal: true, via: 'api', agent: 'hook' }
    return withPage(parts, input, await parts.askAgain('guide', input))
  }

  const answer = async ({ say, session }: HookCall, goal: string, folder: string): Promise<void> => {
    const tell = (hint: ReturnType<typeof hintForPrompt>): void => {
      if (hint && !session.hasSeen(hint.key)) say({ text: hint.text, shows: [hint.key], isForPrompt: true })
    }
    const searched = parts.precedents.here(folder, goal).catch(failed)
    const [ofTeam, precedent] = await Promise.all([
      askTeam(goal, folder).catch(failed),
      Promise.race([searched, sleep(PRECEDENT_MS_MAX, undefined)]),
    ])
    const hint = hintForPrompt({ ...ofTeam, precedent })
    if (hint) tell(hint)
    else searched.then((late) => tell(hintForPrompt({ precedent: late }))).catch(failed)
  }

  return async (call) => {
    const { event, folder, session, turn } = call
    // Qwen Code also sends this event with the results of tools.
    if (folder === undefined || !event.prompt) return
    session.prompted(turn)
    const goal = taskIn(event.prompt)
    if (goal !== undefined) await Promise.race([answer(call, goal, folder).catch(failed), sleep(PROMPT_MS_MAX)])
  }
}
