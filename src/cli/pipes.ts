import { type ChildProcess, spawn, type SpawnOptions, spawnSync } from 'node:child_process'
import { closeSync, constants, fstatSync, mkdtempSync, openSync, rmSync } from 'node:fs'
import { Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

/*
 * Starts a user's command with real pipes for its output. Node.js uses sockets, which Linux cannot open as /dev/stdout
 * or /dev/stderr, so `echo failed >/dev/stderr` would fail.
 */

interface PipeOptions extends Omit<SpawnOptions, 'stdio'> {
  readonly stdin: 'ignore' | 'inherit'
  /** Sends the error output to `stdout` too, which keeps the order of the lines. */
  readonly isMerged: boolean
}

/** Starts a command. Its `close` event does not wait for the output; `outputEnded` does. */
export function spawnPiped(
  program: string,
  args: readonly string[],
  { isMerged, stdin, ...options }: PipeOptions,
): ChildProcess {
  const pipes = process.platform === 'linux' ? openPipes(isMerged ? ['out'] : ['out', 'err']) : []
  const [out, err = out] = pipes
  try {
    const child = spawn(program, args, { ...options, stdio: [stdin, out?.write ?? 'pipe', err?.write ?? 'pipe'] })
    const [stdout, stderr = null] = pipes.map(({ read }) => new Socket({ fd: read, writable: false }))
    return stdout ? Object.assign(child, { stdout, stderr }) : child
  } finally {
    for (const { write } of pipes) closeSync(write)
  }
}

/** Returns no pipes without `mkfifo` or a writable temporary folder. */
function openPipes(names: readonly string[]): { readonly read: number; readonly write: number }[] {
  let folder: string | undefined
  try {
    const cwd = (folder = mkdtempSync(join(tmpdir(), 'mcp-swarm-')))
    spawnSync('mkfifo', names, { cwd, stdio: 'ignore' })
    return names.map((name) => ({
      read: openSync(join(cwd, name), constants.O_RDONLY | constants.O_NONBLOCK),
      write: openSync(join(cwd, name), constants.O_WRONLY),
    }))
  } catch {
    return []
  } finally {
    if (folder !== undefined) rmSync(folder, { recursive: true, force: true })
  }
}

/** Resolves when all output of a command has been read, or is given up. */
export const outputEnded = ({ stderr, stdout }: ChildProcess): Promise<unknown> =>
  Promise.all([stdout, stderr].map((pipe) => pipe?.closed === false && new Promise((end) => pipe.once('close', end))))

/** Returns true if both outputs of this process go to one place, as after `2>&1`. */
export function isOutputMerged(): boolean {
  const [out, err] = [fstatSync(1), fstatSync(2)]
  return out.dev === err.dev && out.ino === err.ino
}
