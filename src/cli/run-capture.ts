import { asSwarmError, firstChars, lastChars } from '../common/index.ts'
import { findProject } from '../repository/index.ts'
import { answeringNode, call, environmentHeader, type LocalNode, type Reply } from './client.ts'
import type { Flags } from './commands.ts'
import { paint, plain, say } from './print.ts'
import type { RunAnswer } from './run-watch.ts'
import { answerTo, isWanted } from './text-editor.ts'

/* Reports the commands of `run` to the node, which answers their failures and captures their fixes. */

/** Time-out for the fix: a node's first question loads the built-in fixes, which is slow on a busy machine. Milliseconds. */
const FIX_MS_MAX = 10_000
const COMMAND_CHARS = 4_000
/** The end of a successful command's output, which has the counts of its tests. */
const SUMMARY_CHARS = 16_000
const ASK_MS_MAX = 5_000
/** Time after which an unanswered question about the lesson is skipped: a script may have a terminal too. Milliseconds. */
const LESSON_MS_MAX = 15_000
const LESSON_CHARS = 240
/** Longest time that a command waits for the node before it starts, as with a hook. Milliseconds. */
export const START_MS_MAX = 300

/** Tells the node that a command starts, so that it can tell earlier edits from what the command writes. */
export async function announce(command: string, flags: Flags<'run'>): Promise<void> {
  if (process.env['MCP_SWARM_CAPTURE'] === 'off') return
  const body = { command: firstChars(command, COMMAND_CHARS) }
  await call(await answeringNode(flags), 'POST /v1/runs/start', {
    timeoutMs: START_MS_MAX,
    headers: environmentHeader(),
    body,
  })
}

/** A time-out is always reported. */
export const isTimeout = (error: unknown): boolean => asSwarmError(error).code === 'SWARM_TIMEOUT'

export interface EndedRun {
  readonly command: string
  /** Milliseconds since 1970. */
  readonly started: number
  readonly code: number
  readonly output: string
}

/** Asks about an output without recording its command. */
export async function askAbout(node: LocalNode, command: string, question: object): Promise<RunAnswer> {
  const asker = { command: firstChars(command, COMMAND_CHARS), agent: 'mcp-swarm run', project: await findProject() }
  return call(node, 'POST /v1/resolve', {
    timeoutMs: FIX_MS_MAX,
    headers: environmentHeader(),
    body: { ...question, ...asker },
  })
}

/** Reports the end of a command. Without a node it is only answered. */
export async function report(node: LocalNode, ended: EndedRun): Promise<Reply<'POST /v1/runs'>> {
  const { code, command, output, started } = ended
  if (node.absent) {
    const answer =
      code === 0 || output.trim() === ''
        ? undefined
        : await askAbout(node, command, { error: output, exit_code: code })
    return { answer }
  }
  const text = code === 0 ? { summary: lastChars(output, SUMMARY_CHARS) } : { output }
  const body = { command: firstChars(command, COMMAND_CHARS), started, exit_code: code, ...text }
  const asked = { timeoutMs: FIX_MS_MAX, headers: environmentHeader(), body }
  return call(node, 'POST /v1/runs', asked).catch((error: unknown) => {
    if (!node.absent) throw error
    return report(node, ended)
  })
}

/** Waits until the node has read the project after a failure, or says what it has captured after a success. */
export async function finishCapture(
  node: LocalNode,
  { code, started }: EndedRun,
  { captured, draft }: Reply<'POST /v1/runs'>,
  flags: Flags<'run'>,
): Promise<void> {
  if (node.absent || process.env['MCP_SWARM_CAPTURE'] === 'off') return
  if (code !== 0 || flags.verbose) {
    const { off } = await call(node, 'GET /v1/captures', { timeoutMs: ASK_MS_MAX, query: { limit: 1 } })
    if (off !== null && flags.verbose) say(`mcp-swarm: ${plain(off)}`)
  }
  if (code !== 0 && captured === undefined) return
  if (captured === undefined || draft === undefined) {
    if (captured) say(`\n${paint('green', '✓', process.stderr)} ${plain(captured)}`)
    return offerLesson(node, started)
  }
  if (!process.stdin.isTTY) return say('mcp-swarm: the fix is not saved: capture is "ask", and there is no terminal.')
  if (!(await isWanted(`\n${plain(captured)}`))) return
  const kept = await call(node, 'POST /v1/captures/:capture/keep', {
    timeoutMs: ASK_MS_MAX,
    params: { capture: draft },
  })
  if (kept.captured) say(plain(kept.captured))
}

/** Asks a person at a terminal for one line about the fix that has just ended a failure of this command. */
async function offerLesson(node: LocalNode, started: number): Promise<void> {
  if (!process.stdin.isTTY || !process.stderr.isTTY || process.env['CI']) return
  const { captures } = await call(node, 'GET /v1/captures', { timeoutMs: ASK_MS_MAX })
  const wanted = captures.find(({ lesson_offered_at: at }) => at !== null && Date.parse(at) >= started)
  if (!wanted) return
  const answer = await answerTo('For colleagues: why did it fail, and what helps? (Enter to skip) ', LESSON_MS_MAX)
  const cause = firstChars(answer?.trim() ?? '', LESSON_CHARS)
  if (cause === '') return
  const { item } = await call(node, 'POST /v1/lessons', {
    timeoutMs: ASK_MS_MAX,
    body: { capture: wanted.id, cause },
  })
  say(`Saved in ${item}.`)
}
