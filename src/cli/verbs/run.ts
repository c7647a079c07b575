import { type ChildProcess, spawn } from 'node:child_process'
import { constants, existsSync } from 'node:fs'
import { constants as os } from 'node:os'
import { setTimeout as sleep } from 'node:timers/promises'
import { answerForTerminal, layOutTests } from '../../answer/render/index.ts'
import { asSwarmError, decodeConsole, shellWord } from '../../common/index.ts'
import { answeringNode, type LocalNode, sayIfAlone } from '../client.ts'
import type { Flags } from '../commands.ts'
import { canStart, restoreEnvironment, throughShell } from '../environment.ts'
import { HeadAndTail } from '../input.ts'
import { findProgram, ignoresHangup } from '../launcher.ts'
import { isOutputMerged, openPipes, outputEnded, type Pipe, spawnPiped } from '../pipes.ts'
import { paint, say, terminal, withNext } from '../print.ts'
import { isInBackground, spawnAtTerminal, type Started } from '../pseudo-terminal.ts'
import { announce, askAbout, type EndedRun, finishCapture, isTimeout, report, START_MS_MAX } from '../run-capture.ts'
import { type ErrorAnswer, OutputWatch, type RunAnswer } from '../run-watch.ts'
import { forwardSignals } from '../signals.ts'
import { batchArgs, usersEnvironment } from '../windows.ts'
import { searchText } from './resolve.ts'

/** Parts of the output that are sent with the question. Bytes. */
const HEAD_BYTES = 256 * 1024
const TAIL_BYTES = 1024 * 1024
const NEWLINE = 10
const NOT_FOUND = 127
const NOT_EXECUTABLE = 126
/** Time to wait for remaining output after the command has exited. Milliseconds. */
const LATE_OUTPUT_MS = 500
/** Messages that a shell prints when a signal kills a program, by exit code. */
const CRASHES: Readonly<Record<number, string>> = {
  132: 'Illegal instruction',
  134: 'Aborted',
  135: 'Bus error',
  136: 'Floating point exception',
  137: 'Killed',
  139: 'Segmentation fault',
}

/** Runs a command unchanged, and prints the known fix below a failure, or below an error if the command keeps running. */
export async function run(words: readonly string[], flags: Flags<'run'>): Promise<number> {
  const command = words.map(shellWord).join(' ')
  await Promise.race([announce(command, flags).catch(() => {}), sleep(START_MS_MAX, undefined, { ref: false })])
  const started = Date.now()
  const watch = new OutputWatch(
    async (error) => askAbout(await answeringNode(flags), command, { error, strict: true, max_fixes: 1 }),
    printWhileRunning,
  )
  const { code, isStopped, printed } = await runBare(words, flags, watch)
  if (isStopped) return code
  let output = printed()
  const crash = CRASHES[code]
  if (crash !== undefined && !output.includes(crash)) {
    say(crash)
    output += `\n${crash}\n`
  }
  const ended: EndedRun = { command, started, code, output }
  try {
    const node = await answeringNode(flags)
    const reply = await report(node, ended)
    if (reply.answer) printFix(reply.answer, ended, node, watch)
    await finishCapture(node, ended, reply, flags)
  } catch (error) {
    // After a success, only a node that hangs is worth a line.
    if ((code !== 0 && output.trim() !== '') || isTimeout(error)) note(error)
  }
  return code
}

/** Prints an error without failing: the exit code must remain the command's. */
function note(error: unknown): void {
  const { message, next } = asSwarmError(error)
  say(paint('dim', withNext(`\nmcp-swarm: ${message}`, next), process.stderr))
}

/**
 * Runs the command. On a terminal it gets a terminal of its own.
 * After the command has exited, a signal ends this process at once with the command's exit code.
 */
export async function runBare(
  words: readonly string[],
  flags: Flags<'run'>,
  watch?: OutputWatch,
): Promise<{ readonly code: number; readonly isStopped: boolean; readonly printed: () => string }> {
  restoreEnvironment()
  const [command = ''] = words
  const kept = new HeadAndTail(HEAD_BYTES, TAIL_BYTES)
  const printed = (): string => decodeConsole(kept.end().bytes)
  const isAtTerminal = process.stdin.isTTY && process.stdout.isTTY && process.stderr.isTTY && !isInBackground()
  const wantsTerminal = isAtTerminal && flags.pty !== false && process.platform !== 'win32'
  // A command that cannot start is started directly, so that the reason is reported in one wording.
  const script = wantsTerminal && canStart(command) ? findProgram('script') : undefined
  const pipes = script ? [] : await openPipes(isOutputMerged())
  const signals = forwardSignals((signal) => started.kill(signal))
  const notStarted = (error: Error): number => {
    const code = reportNotStarted(command, error, kept)
    signals.exited(code)
    return code
  }
  let started: Started
  try {
    started = script ? spawnAtTerminal(script, words) : spawnWithPipes(words, pipes)
  } catch (error) {
    // Node.js throws some errors instead of emitting them, such as an empty name or ENOTDIR.
    return { code: notStarted(error as Error), isStopped: false, printed }
  }
  const { child } = started
  let isReaderGone = false
  // If the reader has stopped (`| head`), the command meets a closed pipe, as it would without this process.
  for (const name of ['stdout', 'stderr'] as const)
    process[name].once('error', ({ code }: NodeJS.ErrnoException) => {
      if (code !== 'EPIPE') return
      isReaderGone = true
      started.kill('SIGPIPE')
      child[name]?.destroy()
    })
  const { promise, resolve } = Promise.withResolvers<number>()
  let first = true
  /** The stream whose last line is not complete. An error from the other one must start on a line of its own. */
  let open: 'stderr' | 'stdout' | undefined
  const keep = (from: typeof open, bytes: Buffer): void => {
    for (const part of open !== undefined && open !== from ? [Buffer.from('\n'), bytes] : [bytes]) {
      kept.push(part)
      watch?.push(part)
    }
    open = bytes.at(-1) === NEWLINE ? undefined : from
  }
  child.stdout?.on('data', (chunk: Buffer) => {
    // `script` begins with a zero byte that no terminal shows.
    const bytes = script && first && chunk[0] === 0 ? chunk.subarray(1) : chunk
    first = false
    keep('stdout', bytes)
    forward(bytes, process.stdout, child.stdout)
  })
  child.stderr?.on('data', (chunk: Buffer) => {
    keep('stderr', chunk)
    forward(chunk, process.stderr, child.stderr)
  })
  child.once('error', (error) => resolve(notStarted(error)))
  child.once('exit', (code, signal) => {
    watch?.end()
    const status = signal ? 128 + os.signals[signal] : (code ?? 1)
    const timer = setInterval(() => leaveOutputToCat(child), LATE_OUTPUT_MS)
    void outputEnded(child).then(() => {
      clearInterval(timer)
      resolve(status)
    })
    signals.exited(status)
  })
  const code = await promise
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'])
    if (signal !== 'SIGHUP' || !ignoresHangup()) process.on(signal, () => process.exit(code))
  return { code, isStopped: signals.isStopped() || isReaderGone || code === 128 + os.signals.SIGINT, printed }
}

function spawnWithPipes(words: readonly string[], pipes: readonly Pipe[]): Started {
  const batch = batchArgs(words)
  const shell = ignoresHangup() && canStart(words[0] ?? '') ? throughShell(words, usersEnvironment()) : undefined
  // The shell makes the command ignore SIGHUP. `nohup` itself would take away its input.
  const command = shell ? ['/bin/sh', '-c', `trap '' HUP; ${shell.line}`] : words
  const [program = '', ...args] = batch ? ['cmd.exe', ...batch] : command
  const child = spawnPiped(program, args, {
    stdin: 'inherit',
    pipes,
    env: shell?.env ?? usersEnvironment(),
    windowsVerbatimArguments: batch !== undefined,
  })
  return { child, kill: (signal) => child.kill(signal) }
}

/** Prints why a command could not be started. Returns the exit code that a shell would. */
function reportNotStarted(command: string, { code, message }: NodeJS.ErrnoException, kept: HeadAndTail): number {
  const missing = command === '' || code === 'ENOENT' || (code === 'EACCES' && isNowhere(command))
  // A script whose first line names a missing interpreter, or ends with a carriage return, fails with ENOENT too.
  const isScript = exists(command)
  const absent = isScript ? 'cannot execute: required file not found' : 'command not found'
  const why = missing ? absent : code === 'EACCES' ? 'permission denied' : message
  say(`mcp-swarm: ${command}: ${why}`)
  if (missing && !isScript && /[\s=]/.test(command))
    say(`  next: To run a shell command line: mcp-swarm run -- sh -c '…'`)
  // The error is looked up in the wording of bash, in which others will have shared it.
  else kept.push(Buffer.from(`bash: ${command}: ${why.replace('permission', 'Permission')}\n`))
  return missing ? NOT_FOUND : NOT_EXECUTABLE
}

/**
 * Stops waiting for a process that the command left in the background, which keeps the pipes open. `cat` passes its
 * output on: without a reader, the process would get SIGPIPE on its next write.
 */
function leaveOutputToCat({ stderr, stdout }: ChildProcess): void {
  const cat = findProgram('cat')
  for (const [at, pipe] of [stdout, stderr].entries()) {
    // Output that waits for a slow reader comes first.
    if (cat === undefined || !pipe?.readable || pipe.isPaused()) continue
    spawn(cat, { stdio: [pipe, at + 1, 'ignore'] }).on('error', () => {})
    pipe.destroy()
  }
}

/** Waits for a slow reader instead of filling memory. After a failed write, as on a full disk, no `drain` would come. */
function forward(bytes: Buffer, to: NodeJS.WriteStream, from: NodeJS.ReadableStream | null): void {
  if (!to.write(bytes, () => from?.resume())) from?.pause()
}

function printWhileRunning(answer: ErrorAnswer): void {
  const lines = `\n${answerForTerminal({ ...answer, more: 0, tests: undefined }, terminal(process.stderr))}\n`.split(
    '\n',
  )
  // A terminal that `script` has put into raw mode does not return to the start of a line.
  for (const line of lines) {
    if (process.stderr.isTTY) process.stderr.write('\r')
    say(line)
  }
  if (process.stderr.isTTY) process.stderr.write('\r')
}

function printFix(whole: RunAnswer, { code, command, output }: EndedRun, node: LocalNode, watch: OutputWatch): void {
  const [first, ...also] = [whole, ...(whole.also ?? [])].filter((one) => !watch.hasShown(one))
  const above = watch.hasShown(whole) ? '; its known fix was shown while it ran' : ''
  say(`\n${paint('red', '✗', process.stderr)} ${command} exited ${code}${above}`)
  sayIfAlone(node)
  const tests = first === whole ? '' : layOutTests(whole)
  if (tests) say(tests)
  if (!first) return
  // Names the last line where no error was recognised, such as "No stash entries found."
  const last = output.trim().split('\n').at(-1)
  say(
    answerForTerminal(
      { ...first, also },
      terminal(process.stderr),
      last,
      'pipe the output into mcp-swarm resolve --limit',
    ),
  )
  searchText({ ...whole, nodes: undefined }).forEach(say)
}

const exists = (command: string): boolean =>
  command.includes('/') ? existsSync(command) : findProgram(command) !== undefined

/** Returns true for a missing command. Node.js reports EACCES if a folder of PATH is not accessible. */
const isNowhere = (command: string): boolean =>
  !command.includes('/') && findProgram(command, constants.F_OK) === undefined
