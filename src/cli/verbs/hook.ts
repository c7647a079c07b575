import { existsSync, rmSync, statSync } from 'node:fs'
import { text } from 'node:stream/consumers'
import { setTimeout as sleep } from 'node:timers/promises'
import { fields, HOOK_MEDIA_TYPE, hookBody, readJson } from '../../common/index.ts'
import type { NodePaths } from '../../common/files/index.ts'
import { environmentHeader, httpCall, pickNode, type ProblemReply, projectFlags, textOf } from '../client.ts'
import type { Flags } from '../commands.ts'
import { importAlone } from '../frequent.ts'
import { out, plain, say } from '../print.ts'

/** Time limit, because the agent waits. Milliseconds. */
const TIMEOUT_MS = 300
/** Longest wait for a node that an agent has started, counted from that start. Milliseconds. */
const START_MS_MAX = 10_000
/** Time limit for its first answer, before which it loads the built-in fixes. Milliseconds. */
const FIRST_TIMEOUT_MS = 3_000
/** Matches an event after a command, in the format of any agent. */
const AFTER_COMMAND = /"(?:PostToolUse|AfterTool)/i
/** Matches the events that get an answer on a machine without a node. */
const MAY_ASK = /"(?:PostToolUse|AfterTool|UserPromptSubmit|BeforeAgent)/i

/**
 * Answers a hook event of a coding agent from standard input. Errors are ignored, so that the agent can continue.
 */
export async function hook(flags: Flags<'hook'>): Promise<number> {
  const { client } = flags
  try {
    const event = await text(process.stdin)
    const given = readJson(event)
    const { cwd } = fields(given)
    const { paths } = pickNode(projectFlags(flags, typeof cwd === 'string' ? cwd : undefined) ?? flags)
    if (![paths.socket, paths.starting, paths.identity].some(existsSync)) {
      const answer =
        MAY_ASK.test(event) && !hasPassed(given) && (await (await importAlone()).answerHook(given, flags))
      if (answer) out(JSON.stringify(answer))
      return 0
    }
    // With an environment the node records the run. If curl takes over, it would never learn that a failure has ended.
    const environment = existsSync(paths.starting) ? {} : environmentHeader()
    const timeoutMs = AFTER_COMMAND.test(event) && (await waitForStart(paths)) ? FIRST_TIMEOUT_MS : TIMEOUT_MS
    const reply = await httpCall({
      socketPath: paths.socket,
      method: 'POST',
      path: `/v1/hooks${client === undefined ? '' : `?client=${encodeURIComponent(client)}`}`,
      headers: { 'content-type': HOOK_MEDIA_TYPE, ...environment },
      body: hookBody(process.env, event),
      silenceMsMax: timeoutMs,
      signal: AbortSignal.timeout(timeoutMs),
    })
    const answer = await textOf(reply)
    if (reply.statusCode === 200 && answer !== '{}') out(answer)
    if (reply.statusCode === 400) warnOfClient(JSON.parse(answer) as ProblemReply)
  } catch {}
  return 0
}

/**
 * Returns true for Claude Code's event after a success, which is not worth loading the code that answers. A pipe or a
 * later command may hide a failure.
 */
function hasPassed(event: unknown): boolean {
  const { tool_input: input, tool_response: response } = fields(event)
  return 'stdout' in fields(response) && !/[|;\n]/.test(String(fields(input)['command']))
}

/** Waits until a node that an agent has started answers. Returns false if other hooks have waited for it, or will. */
async function waitForStart({ socket: socketPath, starting }: NodePaths): Promise<boolean> {
  const startedAt = statSync(starting, { throwIfNoEntry: false })?.mtimeMs
  if (startedAt === undefined) return false
  // The clock may have been set back since, as happens after a boot.
  const until = performance.now() + START_MS_MAX - Math.max(0, Date.now() - startedAt)
  const answers = (): Promise<unknown> =>
    httpCall({ socketPath, method: 'GET', path: '/livez', silenceMsMax: TIMEOUT_MS }).then(textOf)
  // The file is removed when the start fails.
  while (performance.now() < until && existsSync(starting) && !(await answers().catch(() => false))) await sleep(50)
  try {
    rmSync(starting, { force: true })
    return true
  } catch {
    // In a sandbox the file stays, and a node that hangs would delay every command.
    return false
  }
}

/** A wrong --client gets only a warning, because agents block the command when a hook exits with 2. */
function warnOfClient({ errors }: ProblemReply): void {
  const wrong = errors?.find(({ parameter }) => parameter === 'client')
  if (wrong) say(`wrong --client: ${plain(wrong.detail)}; omit it for other agents`)
}
