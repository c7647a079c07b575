import { rmSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { asSwarmError, SwarmError } from '../../common/index.ts'
import { nodeFlags, readHolder, refuseCommand } from '../../common/files/index.ts'
import {
  call,
  findRunningNode,
  hiddenError,
  hiddenNodes,
  listKnownNodes,
  type LocalNode,
  pickNode,
  runsElsewhere,
  runsHidden,
  stateOf,
} from '../client.ts'
import type { Flags } from '../commands.ts'
import { plain, say, show, warn } from '../print.ts'
import { findUnit, readInstalledText } from '../units.ts'

/** Time for a node to close its stores. Milliseconds. */
const STOP_MS_MAX = 15_000
/** Delay before `restart` prints that it is waiting for the node to stop. Milliseconds. */
const NOTICE_MS = 5_000
/** Leaving takes 3 s at most, longer on a busy machine. Milliseconds. */
const LEAVE_MS_MAX = 10_000

/** Returns false also if a command such as `restore` holds the node's lock. */
const isRunning = ({ holder }: LocalNode): boolean => holder !== undefined && !holder.command

export async function stop(flags: Flags<'stop'>): Promise<number> {
  if (flags.all && flags.name !== undefined) warn('--name is ignored: --all stops every node on this machine')
  // An open agent session would start a killed node again.
  for (const node of flags.all ? listKnownNodes(stateOf(flags)) : [pickNode(flags)])
    if (!isRunning(node) && !runsElsewhere(node) && !(await runsHidden(node)) && forgetStart(node))
      say(`${node.name} had ended already; a new agent session starts it without its earlier flags and variables`)
  const targets: readonly LocalNode[] = flags.all
    ? listKnownNodes(stateOf(flags)).filter(isRunning)
    : [await findRunningNode(flags)]
  for (const { holder, name } of targets) refuseCommand(holder, name, 'SWARM_NO_NODE')
  const [hidden] = targets.length === 0 ? await hiddenNodes(stateOf(flags)) : []
  if (hidden) throw hiddenError(hidden)
  // Nodes leave one at a time, so that each can hand over to the remaining ones.
  const left: string[] = []
  for (const target of flags.leave ? targets : []) if (await leave(target)) left.push(target.name)
  for (const target of targets) signal(target)
  for (const target of targets) forgetStart(target)
  for (const target of targets) await untilStopped(target)
  const stopped = targets.map(({ name }) => name)
  return show(flags, { schema: 1, stopped, ...(flags.leave ? { left } : {}) }, () =>
    stopped.length === 0 ? 'no node is running' : stopped.map((name) => `stopped ${name}`).join('\n'),
  )
}

/** Removes the record of a node's flags, so that agents treat it as stopped by the user. Returns whether it had one. */
export function forgetStart({ paths }: LocalNode): boolean {
  try {
    rmSync(paths.started)
    return true
  } catch {
    // The node has no record, or belongs to another user.
    return false
  }
}

/** An error while leaving is printed, and the node stops anyway. */
async function leave(node: LocalNode): Promise<boolean> {
  const { name } = node
  const { left, reason } = await call(node, 'POST /v1/leave', { timeoutMs: LEAVE_MS_MAX }).catch(
    (error: unknown) => ({ left: false, reason: asSwarmError(error).message }),
  )
  const remedy = `remove it on another node: mcp-swarm nodes remove ${name}`
  if (!left) warn(`${name} stops but stays a member: ${plain(reason ?? 'no reason was given')}; ${remedy}`)
  return left
}

/** Stops a node like `mcp-swarm stop`: a leader hands over first. Kills it if it does not stop, as systemd would. */
export async function stopOrKill(node: LocalNode): Promise<void> {
  signal(node)
  const notice = setTimeout(() => say(`waiting for ${node.name} to stop, ${STOP_MS_MAX / 1000} s at most`), NOTICE_MS)
  await untilStopped(node).catch(() => {})
  clearTimeout(notice)
  const holder = readHolder(node.paths.lock)
  if (!holder || holder.pid !== node.holder?.pid) return
  process.kill(holder.pid, 'SIGKILL')
  warn(`${node.name} did not stop, and was killed; confirmed writes are on disk`)
  await untilStopped(node)
}

function signal({ holder }: LocalNode): void {
  if (!holder) return
  // A suspended process handles no SIGTERM.
  if (process.platform !== 'win32') process.kill(holder.pid, 'SIGCONT')
  process.kill(holder.pid, 'SIGTERM')
}

/** Returns whether a process of a service exists. It outlives its lock, and until it ends `systemctl start` does nothing. */
function isServiceActive(pid: number): boolean {
  const unit = findUnit(pid)
  return unit !== undefined && readInstalledText(unit) !== ''
}

async function untilStopped({ holder, name, paths }: LocalNode): Promise<void> {
  const until = performance.now() + STOP_MS_MAX
  while (performance.now() < until) {
    if (!readHolder(paths.lock) && !(holder && isServiceActive(holder.pid))) return
    await sleep(20)
  }
  throw new SwarmError(
    'SWARM_TIMEOUT',
    `"${name}" has not stopped after ${STOP_MS_MAX / 1000} s`,
    `Check \`mcp-swarm logs ${nodeFlags({ name, paths })}\`. As a last resort use kill -9: confirmed writes are on disk.`,
  )
}
