import { execFileSync, spawn } from 'node:child_process'
import { createInterface } from 'node:readline'
import { TEST_AGENT } from '../../common/index.ts'
import { REMOTE_VARIABLES, type ServerEntry } from '../clients/index.ts'

export interface SelfTestResult {
  /** Time to the first answer of the server. Milliseconds. */
  readonly startMs: number
  readonly tools: readonly string[]
  /** The answer of `resolve_error` to a sample error. */
  readonly answer: string
  /** Text that the hook adds to the sample failure; empty without a hook or a known fix. */
  readonly hook: string
}

/** The server may have to start the node first, for which it waits 30 s itself. Milliseconds. */
const WAIT_MS = 90_000
/** An error with a built-in fix, so that the test shows a real answer on the first day. */
const SAMPLE =
  'Error: listen EADDRINUSE: address already in use :::3000\n    at Server.setupListenHandle [as _listen2] (node:net:1872:16)'

const inShell = (line: string): readonly [program: string, args: readonly string[]] =>
  process.platform === 'win32' ? ['powershell', ['-NoProfile', '-Command', line]] : ['/bin/sh', ['-c', line]]

/** Sends a sample failure to the hook. Throws if the hook fails or prints invalid JSON. */
function tryHook(command: string, project: string): string {
  const event = {
    hook_event_name: 'PostToolUseFailure',
    tool_input: { command: 'node index.js' },
    error: SAMPLE,
    agent: TEST_AGENT,
  }
  const output = execFileSync(...inShell(command), {
    cwd: project,
    input: JSON.stringify(event),
    encoding: 'utf8',
  })
  if (output.trim() === '') return ''
  const answer = JSON.parse(output) as { readonly hookSpecificOutput?: { readonly additionalContext: string } }
  return answer.hookSpecificOutput?.additionalContext ?? ''
}

interface Reply {
  readonly id?: number
  readonly error?: { readonly message: string }
  readonly result?: {
    readonly tools?: readonly { readonly name: string }[]
    readonly content?: readonly { readonly text?: string }[]
  }
}

/** Returns the first line of the server's log that is no mere note. */
const faultIn = (log: string): string | undefined =>
  log.split('\n').find((line) => line.trim() !== '' && !/^mcp-swarm mcp: (?:started|uses) node/.test(line))

/** Starts the server as a client does, without the user's other variables, and calls it. */
export async function tryServer({ args, command, env, hook }: ServerEntry, project: string): Promise<SelfTestResult> {
  const passed = ['HOME', 'PATH', 'USERPROFILE', 'APPDATA', 'SystemRoot', ...REMOTE_VARIABLES]
  const bare = Object.fromEntries(passed.map((name) => [name, process.env[name]]))
  const child = spawn(command, args, { cwd: project, env: { ...bare, ...env }, stdio: ['pipe', 'pipe', 'pipe'] })
  const timer = setTimeout(() => child.kill(), WAIT_MS)
  let stderr = ''
  child.stderr.on('data', (chunk: Buffer) => (stderr += chunk.toString()))
  child.stdin.on('error', () => {})
  const ended = new Promise<never>((_, reject) => {
    child.on('error', reject)
    child.on('close', () => reject(new Error(faultIn(stderr) ?? `${command} ended without an answer`)))
  })
  ended.catch(() => {})
  const replies = createInterface({ input: child.stdout })[Symbol.asyncIterator]()
  let id = 0
  const ask = async (method: string, params: object): Promise<NonNullable<Reply['result']>> => {
    id += 1
    child.stdin.write(`${JSON.stringify({ jsonrpc: '2.0', id, method, params })}\n`)
    for (;;) {
      const line = await Promise.race([replies.next(), ended])
      if (line.done === true) return ended
      const reply = JSON.parse(line.value) as Reply
      if (reply.id !== id) continue
      if (reply.error) throw new Error(`${method}: ${reply.error.message}`)
      return reply.result ?? {}
    }
  }
  try {
    const begun = performance.now()
    const clientInfo = { name: 'mcp-swarm connect', version: '1' }
    await ask('initialize', { protocolVersion: '2025-06-18', capabilities: {}, clientInfo })
    const startMs = Math.round(performance.now() - begun)
    child.stdin.write(`${JSON.stringify({ jsonrpc: '2.0', method: 'notifications/initialized' })}\n`)
    const { tools = [] } = await ask('tools/list', {})
    const { content = [] } = await ask('tools/call', {
      name: 'resolve_error',
      arguments: { error: SAMPLE, agent: TEST_AGENT },
    })
    const answer = content.map(({ text = '' }) => text).join('\n')
    return {
      startMs,
      tools: tools.map(({ name }) => name),
      answer,
      hook: hook === undefined ? '' : tryHook(hook(), project),
    }
  } finally {
    clearTimeout(timer)
    child.stdin.end()
    child.kill()
  }
}
