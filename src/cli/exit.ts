/** Heap size from which V8 may be near its next collection. Most commands stay below it. */
const HEAP_BYTES_MIN = 16 * 1024 * 1024

/** Returns V8's function that collects garbage. */
export function garbageCollector(): (options?: object) => void {
  process.getBuiltinModule('node:v8').setFlagsFromString('--expose-gc')
  return process.getBuiltinModule('node:vm').runInNewContext('gc') as (options?: object) => void
}

/**
 * Collects garbage before the process ends. Node.js waits for V8's compiler threads at its exit, and hangs forever if one
 * of them waits for a collection (nodejs/node#54918).
 */
export function preventHangAtExit(): void {
  process.once('exit', () => {
    const { external, heapTotal } = process.memoryUsage()
    if (heapTotal + external >= HEAP_BYTES_MIN) garbageCollector()()
  })
}

/** Exit codes for errors that a restart cannot fix: a wrong flag, token or setting. */
export const FINAL_EXITS: readonly number[] = [2, 5, 78]
/** Variable that marks the node of a launch agent. */
export const LAUNCHD_VARIABLE = 'LAUNCHD_RUNS_MCP_SWARM'

/** Ends the node of a launch agent with 0 after a final error: launchd restarts it after any other code. */
export function preventRestartByLaunchd(): void {
  if (!process.env[LAUNCHD_VARIABLE]) return
  process.once('exit', (code) => {
    if (FINAL_EXITS.includes(code)) process.exitCode = 0
  })
}

const ENDING_SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const

/** Runs `cleanUp` before a signal ends this process. Returns a function that cancels this. */
export function beforeSignal(cleanUp: () => void): () => void {
  const interrupt = (signal: NodeJS.Signals): void => {
    cleanUp()
    process.kill(process.pid, signal)
  }
  for (const signal of ENDING_SIGNALS) process.once(signal, interrupt)
  return () => ENDING_SIGNALS.forEach((signal) => process.off(signal, interrupt))
}
