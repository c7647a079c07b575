import { getHeapStatistics, setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'

/** Processor time of one second up to which a node is at rest; a voter takes 30 ms. Microseconds. */
const REST_US_MAX = 80_000
const LOOK_MS = 1_000
/** Looks at rest before garbage is collected: V8 is slower for a while afterwards, so pauses under load do not count. */
const REST_LOOKS = 8
/** Growth of the heap between two full collections. V8 allows 300 % on machines with much memory. */
const GROWTH_PERCENT = 60
/** Growth of the heap that is worth a collection, which stops the process for 0.1 s or more: a leader may be replaced. */
const GROWN_BYTES_MIN = 16 * 1024 * 1024

/**
 * Collects all garbage when the process comes to rest with a larger heap: otherwise V8 keeps what a start or an import
 * took. Flags that make V8 save memory all the time cost a quarter of the requests per second.
 */
export function keepHeapSmall(): void {
  setFlagsFromString(`--heap-growing-percent=${GROWTH_PERCENT}`)
  setFlagsFromString('--expose-gc')
  const gc = runInNewContext('gc') as (options: object) => void
  const look = collectingAtRest(
    () => getHeapStatistics().total_heap_size,
    () => gc({ type: 'major', execution: 'sync', flavor: 'last-resort' }),
  )
  let before = process.cpuUsage()
  setInterval(() => {
    const { system, user } = process.cpuUsage(before)
    look(system + user)
    before = process.cpuUsage()
  }, LOOK_MS).unref()
}

/** Returns a function that takes the processor time of each second, in microseconds, and calls `collect` when it is due. */
export function collectingAtRest(heapBytes: () => number, collect: () => void): (usedUs: number) => void {
  let looks = 0
  let keptBytes = 0
  return (usedUs) => {
    looks = usedUs > REST_US_MAX ? 0 : looks + 1
    if (looks !== REST_LOOKS || heapBytes() - keptBytes < GROWN_BYTES_MIN) return
    collect()
    keptBytes = heapBytes()
  }
}
