import { hintForPrompt } from '../../answer/render/index.ts'
import type { Answer, GuideAnswer } from '../../answer/schemas/index.ts'
import {
  bareCommand,
  hookEvents,
  isLooking,
  isTrivial,
  readEndInSession,
  readSavedOutput,
} from '../../capture/index.ts'
import { joinLines } from '../../common/index.ts'
import { findProject, removeOwnSecrets } from '../../repository/index.ts'
import { senderOf } from '../clients/index.ts'
import {
  AFTER,
  answerWith,
  commandOf,
  endOf,
  failureSoFar,
  HookBody,
  type HookEvent,
  type HookFailure,
  PROMPT,
} from './call.ts'
import { unseenFixes } from './fixes.ts'
import { fixByShape, type RemoteCalls } from './remote.ts'
import { taskIn } from './task.ts'

/* Answers a hook on a machine without a node. Nothing is captured, and no outcome is reported. */

export interface HookSources {
  /** Returns false if another hook had this key before. */
  isFirst(key: string): boolean
  /** Ask the checkout in `folder`. */
  resolveHere(body: object, folder: string): Promise<Answer>
  guideHere(body: object, folder: string): Promise<GuideAnswer>
  /** Passes `ask` the node on another machine. Returns undefined without one, or if it fails. */
  there(folder: string, ask: (node: RemoteCalls) => Promise<Answer | undefined>): Promise<Answer | undefined>
}

/** Returns the answer in the agent's format; undefined if there is nothing to show. */
export async function hookWithoutNode(
  given: unknown,
  client: string | undefined,
  sources: HookSources,
): Promise<object | undefined> {
  const events = hookEvents(given).map((one) => HookBody.parse(one))
  const texts: (string | undefined)[] = []
  for (const event of events) {
    const { agent_id: agent, hook_event_name: name, session_id: session } = event
    if (senderOf(event)?.ignoresTextAt?.includes(name)) continue
    // Events without a session share nothing.
    const isFirst = (key: string): boolean => !session || sources.isFirst(JSON.stringify([session, agent, key]))
    if (PROMPT.test(name)) texts.push(await textForPrompt(event, { ...sources, isFirst }))
    if (AFTER.test(name)) texts.push(await textForCommand(event, { ...sources, isFirst }))
  }
  const text = joinLines(...texts)
  return events[0] && text !== '' ? answerWith(events[0], client, text) : undefined
}

async function textForPrompt({ cwd = process.cwd(), prompt = '' }: HookEvent, sources: HookSources) {
  const goal = taskIn(prompt)
  if (goal === undefined || !sources.isFirst(goal)) return undefined
  const hint = hintForPrompt(await sources.guideHere({ goal, agent: 'hook' }, cwd))
  return hint && sources.isFirst(hint.key) ? hint.text : undefined
}

async function textForCommand(given: HookEvent, sources: HookSources): Promise<string | undefined> {
  const typed = commandOf(given)
  if (typed === undefined || isLooking(typed)) return undefined
  const whole = { ...given, ...readEndInSession(given), ...(!isTrivial(typed) && (await readSavedOutput(given))) }
  const event = removeOwnSecrets(whole, whole.cwd).value
  const bare = bareCommand({ command: commandOf(event) ?? '', cwd: whole.cwd ?? process.cwd() })
  const end = endOf(event, bare)
  const failure = end === 'unfinished' ? failureSoFar(event) : end
  if (typeof failure !== 'object' || failure.output === '') return undefined
  if (!sources.isFirst(JSON.stringify([given['tool_use_id'], typed, failure.output]))) return undefined
  const answer = await bestAnswer(failure, bare.command, bare.cwd, event.exit_code, sources)
  const { shows = [], text } = unseenFixes({ all: answer, answer }, { hasSeen: () => false })
  return text && sources.isFirst(shows.join()) ? text : undefined
}

/** A page of the checkout comes first, then the team's fix, then a built-in one. */
async function bestAnswer(
  { isSure, output: error }: HookFailure,
  command: string,
  folder: string,
  exit: number | undefined,
  sources: HookSources,
): Promise<Answer> {
  const exitCode = isSure && !isTrivial(command) ? exit || 1 : undefined
  const question = {
    exit_code: exitCode,
    max_fixes: 1,
    strict: true,
    agent: 'hook',
    project: await findProject(folder),
  }
  const here = await sources.resolveHere({ ...question, error, command }, folder)
  if (here.fixes[0]?.file) return here
  const failure = { text: error, command, exitCode }
  return (await sources.there(folder, (node) => fixByShape(node, question, failure, folder))) ?? here
}
