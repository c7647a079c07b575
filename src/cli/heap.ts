import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'

/** Processor time of one second up to which a node is at rest; a voter takes 30 ms. Microseconds. */
const REST_US_MAX = 80_000
const LOOK_MS = 1_000
/** Looks at rest before garbage is collected: V8 is slower for a while afterwards, so pauses under load do not count. */
const REST_LOOKS = 8
/** Growth of the heap between two full collections. V8 allows 300 % on machines with much memory. */
const GROWTH_PERCENT = 60

/**
 * Collects all garbage once whenever the process comes to rest: otherwise V8 keeps what a start or an import took.
 * Flags that make V8 save memory all the time cost a quarter of the requests per second.
 */
export function keepHeapSmall(): void {
  setFlagsFromString(`--heap-growing-percent=${GROWTH_PERCENT}`)
  setFlagsFromString('--expose-gc')
  const collect = runInNewContext('gc') as (options: object) => void
  let before = process.cpuUsage()
  let looks = 0
  setInterval(() => {
    const { system, user } = process.cpuUsage(before)
    looks = system + user > REST_US_MAX ? 0 : looks + 1
    if (looks === REST_LOOKS) collect({ type: 'major', execution: 'sync', flavor: 'last-resort' })
    before = process.cpuUsage()
  }, LOOK_MS).unref()
}
