import {
  closeSync,
  existsSync,
  linkSync,
  openSync,
  readFileSync,
  readlinkSync,
  renameSync,
  statSync,
  unlinkSync,
  utimes,
  writeFileSync,
} from 'node:fs'
import { hostname, uptime } from 'node:os'
import { dirname, join } from 'node:path'
import { codeOf, fields, orUndefined, readJson, SwarmError } from '../index.ts'
import { readText, tryRemove } from './basics.ts'
import { caller } from './caller.ts'
import { nodeFlags, type NodePaths } from './paths.ts'
import { createSecret } from './secret-file.ts'

/** Interval for touching a lock, by which other machines see that its holder runs. Milliseconds. */
const TOUCH_MS = 15_000
/** A lock from another machine that was not touched for this long is a leftover. Milliseconds. */
const STALE_MS = 60_000

/** Content of a running node's lock file. */
export interface Holder {
  readonly pid: number
  /** The kernel's start time of the process, to tell it from a later one with the same pid. Empty when unknown. */
  readonly started: string
  /** The command that holds the lock of a stopped node. */
  readonly command?: string
}

/**
 * Returns the start time of a process in kernel ticks; empty when it does not run or is unknown. A killed process
 * that its parent has not collected yet (a zombie) does not run.
 */
function startOf(pid: number): string {
  const stat = readText(`/proc/${pid}/stat`)
  // The fields after the command name, which may contain spaces and brackets.
  const [state, ...rest] = stat.slice(stat.lastIndexOf(')') + 2).split(' ')
  return state === 'Z' ? '' : (rest[18] ?? '')
}

/** Returns the start time of a process on macOS; undefined elsewhere, and in a sandbox that forbids `ps`. */
function startOnMac(pid: number): string | undefined {
  if (process.platform !== 'darwin') return undefined
  const { spawnSync } = process.getBuiltinModule('node:child_process')
  // The user's locale and time zone would change the text.
  const { stdout } = spawnSync('/bin/ps', ['-o', 'lstart=', '-p', `${pid}`], { encoding: 'utf8', env: { TZ: 'UTC' } })
  return stdout?.trim() || undefined
}

/** Returns whether macOS has given the pid of a lock to another process. */
function isPidReused(file: string, pid: number, since: unknown): boolean {
  // A lock that was touched recently, and since the boot, saves the start of `ps`.
  if (isFresh(file) && Date.now() - statSync(file).mtimeMs < uptime() * 1000) return false
  return (startOnMac(pid) ?? since) !== since
}

export function isRunning(pid: number): boolean {
  try {
    return process.kill(pid, 0)
  } catch (error) {
    // It belongs to another user.
    return codeOf(error) === 'EPERM'
  }
}

const isAlive = ({ pid, started }: Holder): boolean =>
  pid !== caller().pid && isRunning(pid) && (started === '' || startOf(pid) === started)

/** Returns whether a lock was copied with its folder: the same text is still at `original`, in another folder. */
function isCopy(file: string, text: string, original = file): boolean {
  if (original === file || readText(original) !== text) return false
  const [here, there] = [statSync(dirname(file)), statSync(dirname(original))]
  if (here.dev === there.dev) return here.ino !== there.ino
  // Another device may be a second mount of the same folder, such as FUSE or an overlay, which shows a new file too.
  const probe = `probe.${crypto.randomUUID()}`
  try {
    writeFileSync(join(dirname(original), probe), '', { flag: 'wx', mode: 0o600 })
    return !existsSync(join(dirname(file), probe))
  } catch {
    return false
  } finally {
    tryRemove(join(dirname(original), probe))
  }
}

/** Returns the running process that holds the lock; undefined when there is none. */
export function readHolder(file: string): Holder | undefined {
  try {
    const text = readFileSync(file, 'utf8')
    const holder = JSON.parse(text) as Partial<Holder> & { readonly path?: string }
    // To the kernel, 0 and negative pids are process groups, and `stop` would end all of their processes.
    if (!Number.isSafeInteger(holder.pid) || holder.pid === undefined || holder.pid <= 0) return undefined
    if ('since' in holder && isPidReused(file, holder.pid, holder.since)) return undefined
    const known = {
      pid: holder.pid,
      started: holder.started ?? '',
      ...(holder.command && { command: holder.command }),
    }
    return isAlive(known) && !isCopy(file, text, holder.path) ? known : undefined
  } catch {
    return undefined
  }
}

/**
 * Takes the lock, or throws SWARM_ALREADY_RUNNING. A lock left by a dead process (kill -9, power failure) is taken
 * over: on this machine its pid and start time decide, not a time-out. Returns the release function.
 */
export function takeLock(file: string, name: string, command?: string): () => void {
  for (let attempt = 0; attempt < 3; attempt++) {
    if (create(file, command)) return process.platform === 'win32' ? deleteAtExit(file) : hold(file)
    refuseHolder(file, name)
    removeStale(file)
  }
  throw new SwarmError(
    'SWARM_STATE_DIR',
    `the lock ${file} could not be taken`,
    'Remove the file if no node with this name is running.',
  )
}

/** Throws SWARM_ALREADY_RUNNING if another machine, or a process that is visible here, holds the lock. */
export function refuseHolder(file: string, name: string): void {
  refuseOtherMachine(file, name)
  const holder = readHolder(file)
  refuseCommand(holder, name)
  if (holder)
    throw new SwarmError(
      'SWARM_ALREADY_RUNNING',
      `node "${name}" runs as process ${holder.pid}`,
      `Stop it with \`mcp-swarm stop ${nodeFlags({ name, paths: { dir: dirname(file) } })}\`, or start another node with --name.`,
    )
}

/** Throws SWARM_ALREADY_RUNNING if the node runs in another pid namespace. */
export async function refuseOtherContainer(paths: Pick<NodePaths, 'lock' | 'socket'>, name: string): Promise<void> {
  if (await runsInOtherContainer(paths))
    throw new SwarmError(
      'SWARM_ALREADY_RUNNING',
      `node "${name}" runs outside this sandbox, or in another container with the same state directory`,
      'Run the command there (docker exec, kubectl exec), or stop it first. Agents use the tools of the MCP server instead.',
    )
}

/** Returns whether the lock is from another pid namespace, and the node's socket accepts connections. */
export const runsInOtherContainer = async (paths: Pick<NodePaths, 'lock' | 'socket'>): Promise<boolean> =>
  isOfOtherContainer(paths.lock) && accepts(paths.socket)

/** Returns whether the lock is from another pid namespace, and was touched in the last minute. */
export const hasHiddenHolder = (file: string): boolean => isOfOtherContainer(file) && isFresh(file)

const isFresh = (file: string): boolean =>
  Math.abs(Date.now() - (statSync(file, { throwIfNoEntry: false })?.mtimeMs ?? 0)) < STALE_MS

/** Returns whether the lock was taken in another pid namespace, such as a container or sandbox. */
export function isOfOtherContainer(file: string): boolean {
  const { namespace: written } = fields(readJson(readText(file)))
  return written !== undefined && written !== pidNamespace()
}

/**
 * Returns the host name of the other machine whose process holds the lock, as in a home directory on NFS. The boot id
 * alone also differs after a reboot, and the host name alone in a container or after a rename.
 */
export function findOtherMachine(file: string): string | undefined {
  const { boot, host } = fields(readJson(readText(file)))
  if (typeof host !== 'string' || host === hostname() || boot === readBootId()) return undefined
  return isFresh(file) ? host : undefined
}

/** Throws SWARM_ALREADY_RUNNING if another machine holds the lock. Two processes would damage the node's databases. */
export function refuseOtherMachine(file: string, name: string): void {
  const host = findOtherMachine(file)
  if (host !== undefined)
    throw new SwarmError(
      'SWARM_ALREADY_RUNNING',
      `node "${name}" runs on the machine ${host}, which shares ${dirname(file)}`,
      'Stop it there, or give this machine its own --state-dir. If that machine has crashed, try again in a minute.',
    )
}

/** Returns the kernel's id of this boot; empty outside Linux. */
const readBootId = (): string => readText('/proc/sys/kernel/random/boot_id').trim()

/** Returns the id of this process's pid namespace; undefined outside Linux. */
export const pidNamespace = (): string | undefined => orUndefined(() => readlinkSync('/proc/self/ns/pid'))

/** Returns whether a process listens on a Unix socket, even one that hangs; true if a sandbox forbids the test. */
export function accepts(path: string): Promise<boolean> {
  // Most commands that read a lock need no sockets.
  const { connect } = process.getBuiltinModule('node:net')
  return new Promise((resolve) => {
    const socket = connect(path, () => {
      socket.destroy()
      resolve(true)
    })
    // EAGAIN: the node is too busy to accept.
    socket.on('error', (error) => resolve(['EAGAIN', 'EPERM'].includes(codeOf(error))))
  })
}

/** Removes a stale lock. If two processes race, the slower one may rename the winner's new lock, and restores it. */
function removeStale(file: string): void {
  const aside = `${file}.${process.pid}.stale`
  try {
    renameSync(file, aside)
    if (readHolder(aside)) linkSync(aside, file)
    unlinkSync(aside)
  } catch {}
}

/** Creates the lock atomically with its content, because an empty file would look stale. */
function create(file: string, command: string | undefined): boolean {
  const place = { namespace: pidNamespace(), host: hostname(), boot: readBootId(), path: file }
  const holder = { pid: process.pid, started: startOf(process.pid), ...place, command }
  return createSecret(file, JSON.stringify({ ...holder, since: startOnMac(process.pid) }), 'the lock')
}

/** The flag of Windows that deletes a file when it is closed. */
const O_TEMPORARY = 0x40

/**
 * Lets Windows delete the lock however this process ends: there `stop` kills it, and its pid is soon used again.
 * Returns a function that deletes it at once.
 */
function deleteAtExit(file: string): () => void {
  const handles = [openSync(file, O_TEMPORARY)]
  return () => handles.splice(0).forEach((handle) => closeSync(handle))
}

/** Touches the lock regularly. Returns the function that releases it. */
function hold(file: string): () => void {
  const timer = setInterval(() => utimes(file, new Date(), new Date(), () => {}), TOUCH_MS).unref()
  return () => {
    clearInterval(timer)
    // Another process may have deleted and recreated the folder in the meantime, or taken over the lock.
    if (readHolder(file) || isOfOtherContainer(file) || findOtherMachine(file) !== undefined) return
    tryRemove(file)
  }
}

/** Throws if a command holds the lock, and not a node. */
export function refuseCommand(
  holder: Holder | undefined,
  name: string,
  code: SwarmError['code'] = 'SWARM_ALREADY_RUNNING',
): void {
  if (holder?.command)
    throw new SwarmError(
      code,
      `\`mcp-swarm ${holder.command}\` uses the files of "${name}", as process ${holder.pid}`,
      'Wait until it has finished.',
    )
}
