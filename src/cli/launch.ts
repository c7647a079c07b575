import { type ChildProcess, spawn, spawnSync } from 'node:child_process'
import { constants } from 'node:os'
import { decodeConsole, orUndefined } from '../common/index.ts'
import type { Launch } from '../why/index.ts'
import { HeadAndTail } from './input.ts'
import { batchArgs } from './windows.ts'

/* Runs the programs of `why`, each in a process group of its own, so that no server of one run meets the next. */

const KEPT_BYTES = 1024 * 1024
/** Time to wait for output that a process outside the group holds open. Milliseconds. */
const LATE_OUTPUT_MS = 500
const NOT_FOUND = 127

let running: ChildProcess | undefined

/** Ends the program that runs, with all that it has started. */
export function endLaunched(): void {
  const { pid } = running ?? {}
  if (pid === undefined) return
  if (process.platform === 'win32') spawnSync('taskkill', ['/pid', String(pid), '/t', '/f'], { windowsHide: true })
  else orUndefined(() => process.kill(-pid, 'SIGKILL'))
}

export const launch: Launch = async ({ cwd, env, msMax, words }) => {
  const [batch, kept] = [batchArgs(words), new HeadAndTail(KEPT_BYTES, KEPT_BYTES)]
  const [program = '', ...args] = batch ? ['cmd.exe', ...batch] : words
  const options = { cwd, env, detached: process.platform !== 'win32', windowsVerbatimArguments: batch !== undefined }
  const child = (running = spawn(program, args, { ...options, stdio: ['ignore', 'pipe', 'pipe'] }))
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (bytes: Buffer) => kept.push(bytes))
  const { promise, resolve } = Promise.withResolvers<number | undefined>()
  const timer = setTimeout(resolve, Math.min(msMax, 2 ** 31 - 1), undefined)
  child.once('error', ({ message }) => {
    kept.push(Buffer.from(`${message}\n`))
    resolve(NOT_FOUND)
  })
  child.once('exit', (code, signal) => {
    const status = signal ? 128 + constants.signals[signal] : (code ?? 1)
    endLaunched()
    child.once('close', () => resolve(status))
    setTimeout(resolve, LATE_OUTPUT_MS, status).unref()
  })
  const code = await promise
  clearTimeout(timer)
  child.removeAllListeners('exit')
  if (code === undefined) endLaunched()
  for (const stream of [child.stdout, child.stderr]) stream.destroy()
  running = undefined
  return { code, output: decodeConsole(kept.end().bytes) }
}
