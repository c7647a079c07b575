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
