import { type ChildProcess, spawn } from 'node:child_process'
import { constants } from 'node:os'
import { setTimeout as sleep } from 'node:timers/promises'
import { ignoresHangup } from './launcher.ts'
import { hasTerminal } from './pseudo-terminal.ts'

/** Time in which a signal to the process group has reached its other members. Milliseconds. */
const GROUP_SIGNAL_MS = 250
/** Time for the remaining output of a command that was stopped. Milliseconds. */
const LAST_OUTPUT_MS = 1_000

interface Forwarding {
  /** Returns true once a signal has asked this process to stop. */
  isStopped(): boolean
  /** Must be called when the command has exited, or could not start. */
  exited(code: number): void
}

/** Passes the signals of this process on to the command of `run`, each of them once. */
export function forwardSignals(pass: (signal: NodeJS.Signals) => void): Forwarding {
  let received: NodeJS.Signals | undefined
  let exitSoon: (() => void) | undefined
  const stop = (signal: NodeJS.Signals, send = pass): void => {
    received = signal
    send(signal)
    exitSoon?.()
  }
  process.on('SIGUSR1', pass).on('SIGUSR2', pass)
  process.on('SIGTERM', (signal) => stop(signal))
  process.on('SIGHUP', (signal) => ignoresHangup() || stop(signal))
  // A terminal sends Ctrl-C and Ctrl-\ to the command too. A CI service that cancels a job signals only this process.
  const probe = hasTerminal() ? undefined : spawnGroupProbe()
  // Many programs skip their cleanup on a second SIGINT, so one that went to the whole group is not repeated.
  const interrupt = (): void =>
    void sleep(GROUP_SIGNAL_MS).then(() => probe?.signalCode === 'SIGINT' || pass('SIGINT'))
  process.on('SIGINT', (signal) => probe && stop(signal, interrupt))
  process.on('SIGQUIT', (signal) => probe && pass(signal))
  return {
    isStopped: () => received !== undefined,
    exited(code) {
      probe?.kill()
      // A stuck reader must not keep this process alive after a signal, unless the command has survived that signal.
      exitSoon = () => setTimeout(() => process.exit(code), LAST_OUTPUT_MS).unref()
      if (received && code === 128 + constants.signals[received]) exitSoon()
    },
  }
}

/** Starts an idle process, which a signal ends only if it was sent to the whole process group. */
const spawnGroupProbe = (): ChildProcess =>
  spawn('cat', { stdio: ['pipe', 'ignore', 'ignore'] }).on('error', () => {})
