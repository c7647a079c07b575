import { answerGoal, type AnswerParts, onThisNode } from '../../answer/index.ts'
import { hintForPrompt } from '../../answer/render/index.ts'
import type { GuideAnswer, GuideInput } from '../../answer/schemas/index.ts'
import { orUndefined } from '../../common/index.ts'
import { readNewestLines } from '../../common/files/index.ts'
import { findProject } from '../../repository/index.ts'
import type { HookCall, HookEvent } from './call.ts'
import type { HookParts } from './parts.ts'
import { taskIn } from './task.ts'

/*
 * Tells an agent how the team does the task in its user's prompt. Nobody has chosen to ask, so the prompt is neither
 * stored nor sent, and no error of this file is logged with its message.
 */

/** The deadline of an answer. A precedent is later while its index is being built. Milliseconds. */
const ANSWER_MS = 150

const NO_GUIDE: GuideAnswer = { match: 'none', guide: null, others: [], receipt: null }

export interface PromptHandler {
  /** Resolves when the answer may be sent. */
  handle(call: HookCall): Promise<void>
  /** Reads a folder's history before a prompt needs it. */
  prepare(folder: string): void
}

export async function goalQuestion(goal: string, folder: string): Promise<GuideInput> {
  return {
    goal,
    folder,
    project: await findProject(folder),
    isLocal: true,
    withValues: true,
    via: 'api',
    agent: 'hook',
  }
}

/** Returns a test for the files that a session has met. No hook reports those that its agent reads, so its record is searched. */
export function knownFiles(event: HookEvent, hasNamed: (path: string) => boolean): (path: string) => boolean {
  let record: string | undefined
  const read = (): string => readNewestLines(String(event['transcript_path']), Infinity, () => true).join()
  return (path) => hasNamed(path) || (record ??= orUndefined(read) ?? '').includes(path)
}

/** Returns the sources for a question that nobody has asked: they leave no trace of it, and read no other project. */
function unasked(parts: HookParts): AnswerParts {
  const { askAgain, precedents } = parts
  const { team, ...rest } = onThisNode(parts)
  // Most of the time for a goal goes to the built-in guides, which a prompt never gets.
  const guide = async (input: GuideInput): Promise<GuideAnswer> =>
    (await askAgain('list', { kind: 'guide', limit: 1 })).items.length > 0 ? askAgain('guide', input) : NO_GUIDE
  return {
    ...rest,
    team: { ...team, guide },
    precedents: {
      here: (folder, goal) => precedents.here(folder, goal),
      elsewhere: async () => undefined,
      facts: async () => undefined,
    },
  }
}

export function createPromptHandler(parts: HookParts): PromptHandler {
  const failed = (): undefined => void parts.log('warn', 'guides, pages or commits for a prompt cannot be read')

  const answer = async ({ event, say, session }: HookCall, goal: string, folder: string): Promise<void> => {
    let hasHint = false
    const isKnown = knownFiles(event, (path) => session.hasNamed(path))
    const tell = (found: Partial<GuideAnswer>): void => {
      const hint = hasHint ? undefined : hintForPrompt(found, isKnown)
      hasHint ||= hint !== undefined
      if (hint && !session.hasSeen(hint.key))
        say({ text: hint.text, shows: [hint.key], isForPrompt: true, advice: [{ kind: hint.kind, id: hint.key }] })
    }
    const onLate = ([first]: readonly { readonly fields: Partial<GuideAnswer> }[]): void => tell(first?.fields ?? {})
    tell((await answerGoal(await goalQuestion(goal, folder), unasked(parts), { ms: ANSWER_MS, onLate })).answer)
  }

  const handle = async (call: HookCall): Promise<void> => {
    const { event, folder, session, turn } = call
    // Qwen Code also sends this event with the results of tools.
    if (folder === undefined || !event.prompt) return
    session.prompted(turn)
    const goal = taskIn(event.prompt)
    if (goal !== undefined) await answer(call, goal, folder).catch(failed)
  }

  const prepare = (folder: string): void => void parts.precedents.prepare(folder).catch(failed)

  return { handle, prepare }
}
