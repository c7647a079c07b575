import { fixForHook, notesForHook } from '../../answer/render/index.ts'
import type { Answer, Fix } from '../../answer/schemas/index.ts'
import { type CommandRun, isTrivial, placeOfError, wayIn } from '../../capture/index.ts'
import { HOOK_MS_MAX } from '../../capture/comparison/index.ts'
import { joinLines, sha256, TEST_AGENT } from '../../common/index.ts'
import type { Ask } from '../../node/engine/index.ts'
import { problemOf } from '../../node/engine/context/index.ts'
import { readEnvironment } from '../../repository/packages/index.ts'
import { type HookCall, type HookFailure, RUN } from './call.ts'
import type { HookParts } from './parts.ts'
import type { HookSession, HookText } from './session.ts'

/* Finds the known fixes for a failure that a hook reports, and chooses those that the agent has not seen. */

/** Repetitions of one failure in a session after which the agent is asked to stop. */
const STUCK_AFTER = 3
/** Known fixes for one error that are shown one after the other; `run` prints as many. */
const KNOWN_MAX = 3

/** Errors to warm up with, like those of built-in fixes. V8 compiles a pattern to machine code at its second use. */
const SAMPLES = ["Error: Cannot find module 'warm-up'\n    at run (/app/a.js:1:1)", 'sh: 1: warm-up: not found']

export interface Found {
  /** The answer with the best fix. */
  readonly answer: Answer
  /** The same with the next fixes too. */
  readonly all: Answer
  /** Equal for occurrences of the same error. */
  readonly key: string
  readonly problem: ReturnType<typeof problemOf>
  /** The known items that are ways. They are left out of the answers, because `Ways` words them. */
  readonly ways: readonly Fix[]
}

/** Loads the built-in fixes by asking sample questions: a cold node is too slow for a hook's time-out. */
export function warmUp(askAgain: Ask): void {
  const question = { exitCode: 1, strict: true, isLocal: true, via: 'api', agent: TEST_AGENT } as const
  for (const text of SAMPLES) askAgain('resolve', { ...question, text }).catch(() => undefined)
}

export async function lookUp(
  parts: HookParts,
  call: HookCall,
  { isSure, output }: HookFailure,
  ran?: CommandRun,
): Promise<Found> {
  const { ask, askAgain } = parts
  const { command, event, folder, isOwner: isLocal } = call
  if (folder !== undefined) parts.boundary.failed(ran?.cwd ?? folder, joinLines(command, output))
  // With an exit code, any output counts as an error. Output of trivial commands such as `git` is just a result, and
  // needs no fix.
  const hasFailed = isSure && !isTrivial(command ?? '')
  const exitCode = hasFailed ? event.exit_code || 1 : undefined
  const question = { text: output, command, exitCode, limit: 1, strict: true, via: 'api', agent: 'hook' } as const
  const env = folder === undefined ? undefined : await readEnvironment(folder, output)
  // `run` has asked about its failure already, for its user.
  const isAgain = event.hook_event_name === RUN || event['agent'] === TEST_AGENT
  const asked = {
    ...question,
    env,
    folder: ran?.cwd ?? folder,
    project: (ran ?? event).project,
    isLocal,
    withValues: isLocal,
    origin: await call.origin,
  }
  const answer = await (isAgain
    ? askAgain('resolve', asked)
    : parts.traffic.counted('resolve', () => ask('resolve', asked), { by: call.actor, agent: question.agent }))
  // The receipt of the first answer has one item, so an agent needs to name none in its report.
  const all = answer.more > 0 ? await askAgain('resolve', { ...asked, limit: KNOWN_MAX }) : answer
  const problem = problemOf(question)
  // Hashed, because a slice of a string keeps the whole log in memory.
  const key = sha256(`${answer.problem?.tool}\n${answer.problem?.message}\n${placeOfError(problem)}`)
  const ways = all.fixes.filter(wayIn)
  return {
    all: without(all, wayIn),
    answer: without(answer.fixes.some(wayIn) ? all : answer, wayIn),
    key,
    problem,
    ways,
  }
}

const without = (answer: Answer, isLeftOut: (fix: Fix) => unknown): Answer => ({
  ...answer,
  fixes: answer.fixes.filter((fix) => !isLeftOut(fix)),
  also: answer.also?.map((other) => ({ ...other, fixes: other.fixes.filter((fix) => !isLeftOut(fix)) })),
})

/** What worked here says more than a built-in fix. */
export function withoutBuiltIn({ all, answer, ...rest }: Found): Found {
  const isBuiltIn = ({ starter }: Fix): boolean => starter === true
  return { ...rest, all: without(all, isBuiltIn), answer: without(answer, isBuiltIn) }
}

/** Counts a failure of the command `about`, and returns the part of its answer that the agent has not seen. */
export async function countedText(
  parts: HookParts,
  { all, answer, key }: Found,
  { answered, event, origin, session }: HookCall,
  about: string | undefined,
): Promise<HookText> {
  if (answered.has(key)) return { text: undefined }
  answered.add(key)
  const times = answer.problem ? (session.failures.get(key)?.times ?? 0) + 1 : 1
  session.failures.set(key, { times, command: about, problem: structuredClone(answer.problem) })
  const compared =
    times === 1 && event.hook_event_name !== RUN
      ? await parts.reports.withElsewhere(answer, await origin, HOOK_MS_MAX)
      : answer
  // A failure that comes again gets the next known fix.
  const next = times > 1 && answer.fixes.every(({ id }) => session.hasSeen(id)) ? all : answer
  const { shows = [], text } = unseenFixes({ all, answer }, session, next)
  const isStuck = times >= STUCK_AFTER && !session.hasSeen(key)
  return {
    about,
    text: joinLines(text, notesForHook(compared), isStuck && againText(times, answer)),
    shows: isStuck ? [...shows, key] : shows,
  }
}

/** Returns the first fix of `next` that the agent has not seen, and those for the other errors of the output. */
export function unseenFixes(
  { all, answer }: Pick<Found, 'all' | 'answer'>,
  session: Pick<HookSession, 'hasSeen'>,
  next = answer,
): HookText {
  const isSeen = ({ id }: Fix): boolean => session.hasSeen(id)
  const fix = next.fixes.find((one) => !isSeen(one))
  // A note has no commands, so the first fix comes with it.
  const after = fix && !fix.solution ? all.fixes.find((one) => one.solution && !isSeen(one)) : undefined
  const also = (answer.also ?? []).filter(({ fixes }) => !fixes.every(isSeen))
  return {
    text: joinLines(
      fix && fixForHook({ ...next, fixes: [fix] }),
      after && fixForHook({ ...all, fixes: [after] }),
      ...also.map(fixForHook),
    ),
    shows: [fix, after, ...also.flatMap(({ fixes }) => fixes)].flatMap((one) => one?.id ?? []),
  }
}

function againText(times: number, { fixes }: Answer): string {
  const next =
    fixes.length > 0
      ? 'Apply the known fix; if you have already, ask the user.'
      : 'Call resolve_error for possible matches, or ask the user.'
  return `This is the same failure for the ${times}${times === 3 ? 'rd' : 'th'} time in this session: do not repeat what was tried. ${next}`
}
