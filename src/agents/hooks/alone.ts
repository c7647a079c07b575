import { basename } from 'node:path'
import { answerFailure, answerGoal, type AnswerParts } from '../../answer/index.ts'
import { hintForPrompt } from '../../answer/render/index.ts'
import {
  bareCommand,
  hookEvents,
  isLooking,
  isTrivial,
  readEndInSession,
  readSavedOutput,
} from '../../capture/index.ts'
import { joinLines, shellIn, TEST_AGENT } from '../../common/index.ts'
import { findProject, removeOwnSecrets } from '../../repository/index.ts'
import { senderOf } from '../clients/index.ts'
import { AFTER, answerWith, commandOf, endOf, failureSoFar, HookBody, type HookEvent, PROMPT } from './call.ts'
import { goalQuestion, knownFiles } from './prompt.ts'
import { taskIn } from './task.ts'
import { questionOf, textsFor } from './texts.ts'

/* Answers a hook on a machine without a node. Nothing is captured, and no outcome is reported. */

export interface HookSources {
  /** Returns false if another hook had this key before. */
  isFirst(key: string): boolean
  /** Returns the sources for a question about a folder. */
  partsFor(folder: string): AnswerParts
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

async function textForPrompt(event: HookEvent, sources: HookSources) {
  const { cwd = process.cwd(), prompt = '' } = event
  const goal = taskIn(prompt)
  if (goal === undefined || !sources.isFirst(goal)) return undefined
  const hint = hintForPrompt(
    (await answerGoal(await goalQuestion(goal, cwd), sources.partsFor(cwd))).answer,
    knownFiles(event, (path) => prompt.includes(basename(path))),
  )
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
  const { cwd: folder } = bare
  const place = { ...bare, ...shellIn(process.env) }
  const question = {
    ...questionOf(event, commandOf(event), failure),
    folder,
    project: await findProject(folder),
    place,
  }
  const { findings } = await answerFailure({ ...question, isLocal: true }, sources.partsFor(folder))
  const texts = textsFor(findings, {
    hasSeen: () => false,
    isQuiet: () => false,
    isTest: given['agent'] === TEST_AGENT,
  }).filter(({ shows = [] }) => sources.isFirst(shows.join()))
  return joinLines(...texts.map(({ text }) => text))
}
