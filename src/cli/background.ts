import { execFile, spawn } from 'node:child_process'
import { closeSync, openSync, writeSync } from 'node:fs'
import { dirname } from 'node:path'
import type { Readable } from 'node:stream'
import { setTimeout as sleep } from 'node:timers/promises'
import { promisify } from 'node:util'
import { asSwarmError, messageOf, type ErrorCode, errorTable, SwarmError } from '../common/index.ts'
import {
  makeDirectory,
  nodeFlags,
  readHolder,
  readText,
  refuseCommand,
  stateError,
  userId,
} from '../common/files/index.ts'
import { call, listKnownNodes, type LocalNode, type Reply, stateOf } from './client.ts'
import { ownCommand } from './launcher.ts'
import { agentLog, agentPid, inScope, isMac, type Unit, unitCommand, userDomain } from './units.ts'

/* Starts nodes in the background. Loads no settings, so that a bridge can start a node while it answers an agent. */

/** Time-out for a started node to answer. Milliseconds. */
const READY_MS_MAX = 30_000
const RESTART_FLAG = '--restart-after-fault'
/** A shell that exits at once and leaves the node an orphan: agents kill their servers with all child processes. */
const ORPHAN = ['/bin/sh', '-c', '"$@" &', 'sh'] as const
/** Variables with secrets of other programs, such as an agent's API key. The node outlives them, and needs none. */
const FOREIGN_SECRET = /^(?!MCP_SWARM_).*_(?:KEY|PASSWORD|SECRET|TOKEN)$/
/** Limits the arenas of glibc, each of which keeps its freed memory. `bin/mcp-swarm` sets this for `start`. */
const FEW_ARENAS = { MALLOC_ARENA_MAX: '2' }
/**
 * V8's flags for a node, as in `bin/mcp-swarm`. More space for new objects would cost 50 MiB, and gain no speed. Patterns that
 * are interpreted before they are compiled make a first answer take 40 % longer.
 */
const NODE_FLAGS = ['--max-semi-space-size=8', '--no-regexp-tier-up']

/** A word of NODE_OPTIONS, with the next one if it is a flag that loads a module. The group is that module. */
const NODE_OPTION =
  /(?:-r|--require|--import|--(?:experimental-)?loader)(?:=| +)((?:"(?:\\.|[^"\\])*"|\S)+)|(?:"(?:\\.|[^"\\])*"|\S)+/g
/** An absolute path or a URL. */
const ABSOLUTE = /^"?(?:[/\\]|[a-z]+:)/i

/** Returns NODE_OPTIONS without the modules that only a project's folder resolves, such as `--import tsx`. */
export const withoutProjectModules = (options: string): string =>
  options.replaceAll(NODE_OPTION, (option, module?: string) => (module && !ABSOLUTE.test(module) ? '' : option))

const startLog = ({ paths }: LocalNode): string => `${paths.log}.start`

/** Starts a node with the arguments of `start`. Returns a function that tells whether the process has ended. */
export function spawnDetached(
  node: LocalNode,
  args: readonly string[],
  variables: NodeJS.ProcessEnv = {},
): () => boolean {
  const handle = openLog(startLog(node), args)
  const command = [...ownCommand(...NODE_FLAGS), ...args, RESTART_FLAG]
  const [program = '', ...rest] = process.platform === 'win32' ? command : [...ORPHAN, ...command]
  const env = Object.fromEntries(
    Object.entries({ ...FEW_ARENAS, ...process.env, ...variables }).filter(([name]) => !FOREIGN_SECRET.test(name)),
  )
  env['NODE_OPTIONS'] &&= withoutProjectModules(env['NODE_OPTIONS'])
  const child = spawn(program, rest, { detached: true, env, stdio: ['ignore', handle, handle, 'pipe'] })
  let ended = false
  // The node never writes to this pipe; it closes when the node ends.
  const pipe = child.stdio[3] as Readable & { unref(): void }
  pipe.once('close', () => (ended = true)).resume()
  pipe.unref()
  child.unref()
  closeSync(handle)
  return () => ended
}

/** Opens the log here and not in the node, which could not report a full disk. */
function openLog(log: string, args: readonly string[]): number {
  try {
    makeDirectory(dirname(log))
    const handle = openSync(log, 'w', 0o600)
    writeSync(handle, `mcp-swarm ${args.join(' ')}\n`)
    return handle
  } catch (error) {
    throw stateError(log, error)
  }
}

/** Waits until the node answers. `find` is called each time, since settings may change its name. */
export async function waitUntilReady(
  started: LocalNode,
  ended: () => boolean,
  find = () => started,
): Promise<Reply<'GET /v1/status'>> {
  const until = performance.now() + READY_MS_MAX
  for (;;) {
    const node = find()
    refuseCommand(readHolder(node.paths.lock), node.name)
    const leftMs = until - performance.now()
    try {
      return await call(node, 'GET /v1/status', { timeoutMs: Math.max(1, leftMs) })
    } catch (error) {
      const { code } = asSwarmError(error)
      if (code !== 'SWARM_NO_NODE' && code !== 'SWARM_TIMEOUT') throw error
    }
    // The process ended and logged why. But if a concurrent start won the lock, that node will answer.
    if (ended() && !readHolder(node.paths.lock)) break
    if (performance.now() >= until)
      throw new SwarmError(
        'SWARM_TIMEOUT',
        `"${node.name}" has started, but does not answer after ${READY_MS_MAX / 1000} s`,
        `It is still starting: see \`mcp-swarm status ${nodeFlags(node)}\` and \`mcp-swarm logs ${nodeFlags(node)}\`.`,
      )
    await sleep(25)
  }
  const output = readText(startLog(started)).trim()
  const coded = errorIn(output)
  if (coded) throw coded
  throw new SwarmError(
    'SWARM_NO_NODE',
    `it did not start; ${output ? `its output:\n${output}` : 'it printed nothing'}`,
    'Try `mcp-swarm start` in the foreground, or `mcp-swarm doctor`.',
  )
}

/** Starts or restarts a service, and returns when its node is ready. Throws the error that ended the node. */
export async function startService(unit: Unit, verb: 'restart' | 'start'): Promise<void> {
  if (isMac()) return startAgent(unit, verb === 'restart')
  // Agents do not pass on the variable by which systemctl finds the user's manager.
  const env = { XDG_RUNTIME_DIR: `/run/user/${userId()}`, ...process.env }
  const run = async (program: string, ...args: readonly string[]): Promise<string> =>
    (await promisify(execFile)(program, inScope(unit, ...args), { env })).stdout
  // The limit of starts per minute is meant for failures, but counts every start. Fails for a unit that is not loaded.
  await run('systemctl', 'reset-failed', unit.name).catch(() => '')
  const since = `--since=@${Date.now() / 1000}`
  try {
    await run('systemctl', verb, unit.name)
  } catch (error) {
    const output = await run('journalctl', '--unit', unit.name, since, '--output=cat').catch(() => '')
    throw errorIn(output) ?? notStarted(unit, messageOf(error), `See \`${unitCommand(unit, 'journalctl', '-u')}\`.`)
  }
}

const notStarted = ({ name }: Unit, why: string, next: string): SwarmError =>
  new SwarmError('SWARM_NO_NODE', `the service ${name} did not start: ${why.split('\n')[1] ?? why}`, next)

async function startAgent(unit: Unit, isRestart: boolean): Promise<void> {
  const logged = readText(agentLog(unit)).length
  const replaced = isRestart ? agentPid(unit.name) : null
  try {
    await promisify(execFile)(
      'launchctl',
      ['kickstart', ...(isRestart ? ['-k'] : []), `${userDomain()}/${unit.name}`],
      { timeout: READY_MS_MAX },
    )
  } catch (error) {
    throw notStarted(unit, messageOf(error), 'Install it again: mcp-swarm service install')
  }
  await waitForAgent(unit, logged, replaced)
}

/** Time-out for a launch agent to get a process; launchd leaves 10 s between two starts. Milliseconds. */
const SPAWN_MS_MAX = 12_000

/**
 * Waits until the node of a launch agent answers, which launchd does not. `logged`: length of its output before the
 * start. `replaced`: its earlier process. Throws the error that ended the node.
 */
export async function waitForAgent(unit: Unit, logged: number, replaced: number | null = null): Promise<void> {
  const log = agentLog(unit)
  const began = performance.now()
  for (;;) {
    const pid = agentPid(unit.name)
    const leftMs = began + (pid === null ? SPAWN_MS_MAX : READY_MS_MAX) - performance.now()
    if (leftMs <= 0) throw notStarted(unit, 'its node does not answer', `See ${log}.`)
    const node = listKnownNodes(stateOf({ stateDir: dirname(log) })).find(({ holder }) => holder?.pid === pid)
    if (node && pid !== replaced && (await call(node, 'GET /v1/status', { timeoutMs: leftMs }).catch(() => false)))
      return
    const error = pid === null && errorIn(readText(log).slice(logged))
    if (error) throw error
    await sleep(100)
  }
}

/** Returns the warnings that a start in the foreground would have printed. */
export const readWarnings = (node: LocalNode): readonly string[] =>
  readText(startLog(node))
    .split('\n')
    .filter((line) => line.startsWith('! '))

/** Parses the error that the other process printed when it ended. */
function errorIn(output: string): SwarmError | undefined {
  const [, message, next, code] = /^error: ([\s\S]*?)\n(?: {2}next: (.*)\n)? {2}code: (SWARM_\w+)/m.exec(output) ?? []
  if (message === undefined || code === undefined || !(code in errorTable)) return undefined
  const known = code as ErrorCode
  const title = `${errorTable[known].title}: `
  return new SwarmError(known, message.startsWith(title) ? message.slice(title.length) : message, next)
}
