import { getHeapStatistics, setFlagsFromString } from 'node:v8'
import { FULL_COLLECTION, releaseMemory } from '../common/index.ts'
import { systemTimers } from '../swarm/network/index.ts'
import { garbageCollector } from './exit.ts'

/** A node is idle if it uses at most this much processor time per second. Microseconds. */
const IDLE_US_MAX = 80_000
const SAMPLE_MS = 1_000
/**
 * Idle samples in a row before a collection. V8 is slower for a while after one, so short pauses under load must not
 * count.
 */
const IDLE_SAMPLES = 8
/** Growth of the heap between two full collections. V8 allows 300 % on machines with much memory. */
const GROWTH_PERCENT = 60
/**
 * Heap growth that justifies a collection, which stops the process for 0.1 s or more and may cost a leader its role.
 */
const GROWN_BYTES_MIN = 16 * 1024 * 1024

/**
 * Empties caches and collects the garbage of all threads when the process becomes idle with a larger heap: otherwise V8
 * keeps the memory that a start or an import needed. Flags that make V8 save memory all the time cost a quarter of the
 * requests per second.
 */
export function keepHeapSmall(): void {
  setFlagsFromString(`--heap-growing-percent=${GROWTH_PERCENT}`)
  const gc = garbageCollector()
  const sample = collectingWhenIdle(
    () => getHeapStatistics().total_heap_size,
    () => {
      releaseMemory()
      gc(FULL_COLLECTION)
    },
  )
  let before = process.cpuUsage()
  systemTimers.every(SAMPLE_MS, () => {
    const { system, user } = process.cpuUsage(before)
    sample(system + user)
    before = process.cpuUsage()
  })
}

/** Returns a function that takes the processor time of each second, in microseconds, and calls `collect` when it is due. */
export function collectingWhenIdle(heapBytes: () => number, collect: () => void): (usedUs: number) => void {
  let idleSamples = 0
  let keptBytes = 0
  return (usedUs) => {
    idleSamples = usedUs > IDLE_US_MAX ? 0 : idleSamples + 1
    if (idleSamples !== IDLE_SAMPLES || heapBytes() - keptBytes < GROWN_BYTES_MIN) return
    collect()
    keptBytes = heapBytes()
  }
}
