import { asSwarmError, firstChars } from '../common/index.ts'
import { findProject } from '../repository/index.ts'
import { answeringNode, call, environmentHeader, type LocalNode, type Reply } from './client.ts'
import type { Flags } from './commands.ts'
import { paint, plain, say } from './print.ts'
import { answerTo } from './text-editor.ts'

/* Reports the commands of `run` to the node, which captures their fixes. */

const ASK_MS_MAX = 5_000
/** Time after which an unanswered question about the lesson is skipped: a script may have a terminal too. Milliseconds. */
const LESSON_MS_MAX = 15_000
const LESSON_CHARS = 240
/** Longest time that a command waits for the node before it starts, as with a hook. Milliseconds. */
export const START_MS_MAX = 300

/** Tells the node that a command starts, so that it can tell earlier edits from what the command writes. */
export async function announce(command: string, flags: Flags<'run'>): Promise<void> {
  if (process.env['MCP_SWARM_CAPTURE'] === 'off') return
  const body = { hook_event_name: 'PreToolUse', cwd: process.cwd(), tool_input: { command } }
  await call(await answeringNode(flags), 'POST /v1/hooks', { timeoutMs: START_MS_MAX, body })
}

/** A time-out is always reported, and ends all further calls: each would wait again. */
export const isTimeout = (error: unknown): boolean => asSwarmError(error).code === 'SWARM_TIMEOUT'

export interface CommandResult {
  readonly command: string
  /** Milliseconds since 1970. */
  readonly started: number
  readonly code: number
  /** Empty if the command succeeded. */
  readonly output: string
}

/** Reports the command to the node, and prints the captured fix. Does nothing without a node. */
export async function learn({ code, command, output, started }: CommandResult, flags: Flags<'run'>): Promise<void> {
  // The node has its own environment, and would not see the variable.
  if (process.env['MCP_SWARM_CAPTURE'] === 'off') return
  try {
    const node = await answeringNode(flags)
    const asked = { timeoutMs: ASK_MS_MAX, headers: environmentHeader() }
    const report = (body: object): Promise<Reply<'POST /v1/hooks'>> =>
      call(node, 'POST /v1/hooks', { ...asked, body })
    const { draft, hookSpecificOutput: captured } = await report({
      hook_event_name: 'Run',
      cwd: process.cwd(),
      exit_code: code,
      started,
      tool_input: { command },
      project: await findProject(),
      error: output.trim() === '' ? undefined : output,
    })
    const why = flags.verbose && (await report({ hook_event_name: 'Explain', cwd: process.cwd() })).hookSpecificOutput
    if (why) say(`mcp-swarm: ${plain(why.additionalContext)}`)
    if (code !== 0) return
    if (!captured || draft === undefined) {
      if (captured) say(`\n${paint('green', '✓', process.stderr)} ${plain(captured.additionalContext)}`)
      return await offerLesson(node, started)
    }
    if (!process.stdin.isTTY)
      return say('mcp-swarm: the fix is not saved: capture is "ask", and there is no terminal.')
    if (!(await isWanted(plain(captured.additionalContext)))) return
    const { hookSpecificOutput: kept } = await report({ hook_event_name: 'Keep', draft })
    if (kept) say(plain(kept.additionalContext))
  } catch (error) {
    if (isTimeout(error)) throw error
  }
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

async function isWanted(question: string): Promise<boolean> {
  const answer = await answerTo(`\n${question} [Y/n] `)
  return answer !== undefined && !/^\s*n/i.test(answer)
}
