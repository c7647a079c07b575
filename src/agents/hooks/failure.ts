import { answerFailure, type FailureFinding, onThisNode } from '../../answer/index.ts'
import type { Answer } from '../../answer/schemas/index.ts'
import { placeOfError } from '../../capture/index.ts'
import { hashOfSession } from '../../capture/recorder/index.ts'
import { joinLines, sha256, TEST_AGENT } from '../../common/index.ts'
import type { Ask } from '../../node/engine/index.ts'
import { findProject } from '../../repository/index.ts'
import type { Problem } from '../../resolve/index.ts'
import { type HookCall, type HookFailure, placeOfCall, sessionOf } from './call.ts'
import type { HookParts } from './parts.ts'
import { type Listener, questionOf, textsFor } from './texts.ts'

/* Answers a failure that a hook reports to its node. */

/** The deadline of an answer; the agent waits 300 ms in all. Later findings go with its next event. Milliseconds. */
const ANSWER_MS = 200

/** Errors to warm up with, like those of built-in fixes. */
const SAMPLES = ["Error: Cannot find module 'warm-up'\n    at run (/app/a.js:1:1)", 'sh: 1: warm-up: not found']

/** Loads the built-in fixes by asking sample questions: a cold node is too slow for a hook's time-out. */
export function warmUp(askAgain: Ask): void {
  const question = { exitCode: 1, strict: true, isLocal: true, via: 'api', agent: TEST_AGENT } as const
  for (const text of SAMPLES) askAgain('resolve', { ...question, text }).catch(() => undefined)
}

export const listenerOf = ({ texts }: HookParts, { session }: HookCall): Listener => ({
  hasSeen: (key) => session.hasSeen(key),
  isQuiet: (id) => texts.isQuiet(id),
})

interface FailedCall {
  readonly failure: HookFailure
  /** The command without the shell's syntax around it, and the folder in which it ran. */
  readonly about: string | undefined
  readonly folder: string | undefined
  /** The command still runs. The same output may come again, so it is not counted. */
  readonly isRunning?: true
  /** Called if all its failed tests are flaky, which may be known only after the answer. */
  readonly onFlaky?: () => void
}

/** Tells the agent what is known about a failure, and returns that with the errors of its output. */
export async function answerCall(
  parts: HookParts,
  call: HookCall,
  { about, failure, folder, isRunning, onFlaky }: FailedCall,
): Promise<{ readonly problem: Problem; readonly answer: Answer }> {
  const { command, event, isOwner, say, session } = call
  if (folder !== undefined) parts.boundary.failed(folder, joinLines(command, failure.output))
  const project = folder === undefined ? event.project : await findProject(folder)
  const [origin, place] = await Promise.all([call.origin, placeOfCall(call)])
  const ran = { session: hashOfSession(sessionOf(event, call.sessionKey)), since: call.limits.sessionSince }
  const question = { ...questionOf(event, command, failure), folder, project, origin, place, ran }
  const isTest = event['agent'] === TEST_AGENT
  let isAgain = false
  const tell = (findings: readonly FailureFinding[]): void => {
    if (findings.some(({ kind }) => kind === 'flaky')) onFlaky?.()
    const wanted = findings.filter(({ fix }) => fix || !isRunning)
    for (const text of textsFor(wanted, { ...listenerOf(parts, call), isAgain, isTest })) say({ ...text, about })
  }
  const answering = answerFailure(
    { ...question, isLocal: isOwner, withValues: isOwner },
    onThisNode(isTest ? { ...parts, ask: parts.askAgain } : parts),
    { ms: ANSWER_MS, onLate: tell },
  )
  const asker = { by: call.actor, agent: 'hook' }
  await (isTest ? answering : parts.traffic.counted('resolve', async () => (await answering).answer, asker))
  const [{ answer, findings }, problem] = await Promise.all([answering, parts.readErrors(question)])
  // Hashed, because a slice of a string keeps the whole log in memory.
  const key = sha256(`${answer.problem?.tool}\n${answer.problem?.message}\n${placeOfError(problem)}`)
  if (isRunning) tell(findings)
  if (isRunning || call.answered.has(key)) return { problem, answer }
  call.answered.add(key)
  isAgain = answer.problem !== null && session.failures.get(key) !== undefined
  session.failures.set(key, { command: about, problem: structuredClone(answer.problem) })
  // A command that began before an error is not a step of its fix.
  if (answer.problem && !isAgain) session.unended.clear()
  tell(findings)
  return { problem, answer }
}
