import type { ExecFileOptions } from 'node:child_process'
import { setImmediate } from 'node:timers/promises'

/** The turn of the event loop in which the last call starts Git. */
let turn = Promise.resolve()

/** Runs Git in a folder and returns its output. Rejects when it fails; the error has its `stderr`. */
export async function runGit(
  cwd: string,
  args: readonly string[],
  limits: Pick<ExecFileOptions, 'env' | 'maxBuffer' | 'timeout'>,
  input?: string,
): Promise<string> {
  // Starting a program blocks a node for milliseconds, so answers and other requests go before each start.
  await (turn = turn.then(() => setImmediate()))
  // Loaded here, because most commands start no program.
  const { execFile } = process.getBuiltinModule('node:child_process')
  const { promisify } = process.getBuiltinModule('node:util')
  // On Windows, each program that a background node starts would open a window.
  const running = promisify(execFile)('git', args, { ...limits, cwd, encoding: 'utf8', windowsHide: true })
  // If Git ends before it has read everything, its exit code says why.
  if (input !== undefined) running.child.stdin?.on('error', () => {}).end(input)
  return (await running).stdout
}
