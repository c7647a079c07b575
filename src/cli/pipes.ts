import { type ChildProcess, spawn, type SpawnOptions } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, constants, fstatSync, openSync } from 'node:fs'
import { Socket } from 'node:net'

/*
 * Starts a user's command with real pipes for its output. Node.js uses sockets, which Linux cannot open as /dev/stdout
 * or /dev/stderr, so `echo failed >/dev/stderr` would fail.
 */

/** The descriptors of both ends of a pipe. */
export interface Pipe {
  readonly read: number
  readonly write: number
}

interface PipeOptions extends Omit<SpawnOptions, 'stdio'> {
  readonly stdin: 'ignore' | 'inherit'
  /** From `openPipes`. With none, Node.js uses sockets. */
  readonly pipes: readonly Pipe[]
}

/** Starts a command. Its `close` event does not wait for the output; `outputEnded` does. */
export function spawnPiped(
  program: string,
  args: readonly string[],
  { pipes, stdin, ...options }: PipeOptions,
): ChildProcess {
  const [out, err = out] = pipes
  try {
    const child = spawn(program, args, { ...options, stdio: [stdin, out?.write ?? 'pipe', err?.write ?? 'pipe'] })
    const [stdout, stderr = null] = pipes.map(({ read }) => new Socket({ fd: read, writable: false }))
    return stdout ? Object.assign(child, { stdout, stderr }) : child
  } finally {
    for (const { write } of pipes) closeSync(write)
  }
}

/** Keeps two pipes open as descriptors 4 and 5, prints the id of its process, and waits for the end of its input. */
const HOLD_PIPES = 'exec 3<&0; : | { : | { read -r pid _ </proc/self/stat; echo $pid; read -r _; } 5<&0 <&3; } 4<&0'

/**
 * Opens a pipe for each output, or one for both, which keeps the order of the lines. Returns none without /proc.
 * A shell creates them, because Node.js cannot. With named pipes, `>/dev/stdout` would block once the reader is gone.
 */
export async function openPipes(isMerged: boolean): Promise<readonly Pipe[]> {
  if (process.platform !== 'linux') return []
  try {
    const shell = spawn('/bin/sh', ['-c', HOLD_PIPES], { stdio: ['pipe', 'pipe', 'ignore'], env: {} })
    const closed = once(shell, 'close')
    try {
      const [pid] = await Promise.race([once(shell.stdout, 'data'), closed.then(() => [])])
      return (isMerged ? [4] : [4, 5]).map((fd) => ({
        read: openSync(`/proc/${Number(pid)}/fd/${fd}`, constants.O_RDONLY | constants.O_NONBLOCK),
        write: openSync(`/proc/${Number(pid)}/fd/${fd}`, constants.O_WRONLY),
      }))
    } finally {
      shell.stdin.destroy()
      await closed
    }
  } catch {
    return []
  }
}

/** Resolves when all output of a command has been read, or is given up. */
export const outputEnded = ({ stderr, stdout }: ChildProcess): Promise<unknown> =>
  Promise.all(
    [stdout, stderr].map(async (pipe) => pipe?.closed === false && new Promise((end) => pipe.once('close', end))),
  )

/** Returns true if both outputs of this process go to one place, as after `2>&1`. */
export function isOutputMerged(): boolean {
  const [out, err] = [fstatSync(1), fstatSync(2)]
  return out.dev === err.dev && out.ino === err.ino
}
