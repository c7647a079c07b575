import { type ChildProcess, spawn, spawnSync } from 'node:child_process'
import { closeSync, openSync } from 'node:fs'
import { constants } from 'node:os'
import type { Duplex } from 'node:stream'
import { setTimeout as sleep } from 'node:timers/promises'
import { readText } from '../common/files/index.ts'
import { quote, throughShell } from './environment.ts'
import { findProgram } from './launcher.ts'
import { say } from './print.ts'
import { describeOnMac, isMac } from './units.ts'
import { usersEnvironment } from './windows.ts'

/* Runs a command in a pseudo-terminal of `script`, so that colours and prompts work although its output is read. */

export interface Started {
  readonly child: ChildProcess
  /** Sends a signal to the command. */
  kill(signal: NodeJS.Signals): void
}

/** Time for the last output of a suspended command, and for a signal that comes with SIGCONT. Milliseconds. */
const SETTLE_MS = 100

/**
 * Returns a bash script that runs a command as a job: the kernel lets Ctrl-Z suspend only a job of a shell. It writes
 * the job's process group to descriptor 3, then an empty line for each suspension, which lasts until it reads one. Ctrl-Z
 * would end a loop, hence the recursion.
 */
const asJob = (command: string): string =>
  [
    'trap : TERM; exec 4>&2 2>/dev/null',
    '_follow() { [ "$(jobs -s)" ] || exit $1; echo >&3; read -u 3; fg >/dev/null || _follow $?; }',
    `(echo $BASHPID >&3; set +m; exec 2>&4 3>&- 4>&-; ${command}) || _follow $?`,
  ].join('; ')

/** Returns true after `&` or `bg`. The kernel would then suspend `script`, which changes the mode of the terminal. */
export function isInBackground(): boolean {
  if (isMac()) {
    const [own, shown] = describeOnMac(process.pid, 'pgid=,tpgid=').split(/\s+/)
    return own !== shown
  }
  const stat = readText('/proc/self/stat')
  // The fields after the command name; see proc_pid_stat(5).
  const [, , group, , , foreground] = stat.slice(stat.lastIndexOf(')') + 2).split(' ')
  return Number(foreground) > 0 && foreground !== group
}

/** Returns true if this process has a controlling terminal, even if its input and output are redirected. */
export function hasTerminal(): boolean {
  try {
    closeSync(openSync('/dev/tty', 'r'))
    return true
  } catch {
    return process.platform === 'win32'
  }
}

const stty = (argument: string): string =>
  spawnSync('stty', [argument], { stdio: ['inherit', 'pipe', 'ignore'], encoding: 'utf8' }).stdout?.trim() ?? ''

/**
 * Starts a command through `script`, which passes it to $SHELL. The user's shell is not used for that: fish and tcsh
 * read quotes differently, and their start-up files would change PATH.
 */
export function spawnAtTerminal(script: string, words: readonly string[]): Started {
  const { env, line: command } = throughShell(words, usersEnvironment())
  // The bash of macOS is too old for `asJob`, so Ctrl-Z is ignored there.
  const bash = isMac() ? undefined : findProgram('bash')
  const line = bash ? `exec ${quote(bash)} -mc ${quote(asJob(command))} bash` : command
  const normalMode = stty('-g')
  const child = spawn(script, isMac() ? ['-q', '/dev/null', '/bin/sh', '-c', line] : ['-qefc', line, '/dev/null'], {
    stdio: ['inherit', 'pipe', 'inherit', bash ? 'pipe' : 'ignore'],
    env: { ...env, SHELL: bash ?? '/bin/sh' },
  })
  const job = child.stdio[3] as Duplex | null
  let group: number | undefined
  let ending: NodeJS.Signals | undefined

  /** Suspends this process with its group, as Ctrl-Z would have, and resumes the job after `fg`. */
  const suspend = async (): Promise<void> => {
    // The command has survived any earlier signal.
    ending = undefined
    await sleep(SETTLE_MS)
    const rawMode = stty('-g')
    stty(normalMode)
    for (;;) {
      // `script` blocks SIGTSTP, and must not read what is typed for the shell.
      child.kill('SIGSTOP')
      process.kill(0, 'SIGTSTP')
      await sleep(SETTLE_MS)
      if (ending) {
        // After `kill %1`, `script` would wait for `fg` to reset the terminal, unless it has lost its parent.
        job?.write('\n')
        process.exit(128 + constants.signals[ending])
      }
      if (!isInBackground()) break
      say('mcp-swarm: the command stays suspended until fg; for bg, start it with: mcp-swarm run --no-pty')
    }
    child.kill('SIGSTOP')
    stty(rawMode)
    child.kill('SIGCONT')
    child.kill('SIGWINCH')
    job?.write('\n')
  }
  job?.on('error', () => {})
  job?.on('data', (chunk: Buffer) => {
    for (const line of String(chunk).split('\n').slice(0, -1))
      if (line === '') void suspend()
      else group = Number(line)
  })
  return {
    child,
    kill(signal) {
      if (!signal.startsWith('SIGUSR')) ending = signal
      try {
        if (group) process.kill(-group, signal)
        else child.kill(signal)
      } catch {
        // The command has ended, or belongs to another user.
        child.kill(signal)
      }
    },
  }
}
