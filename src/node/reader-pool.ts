import { availableParallelism } from 'node:os'
import type { Pool } from 'workerpool'
import type { ReaderTasks } from './reader-worker.ts'

/* Threads that read errors and sessions. They end when there is no work, because each takes about 50 MiB. */

export const READERS_MAX = Math.min(4, availableParallelism())
/** Milliseconds. */
const IDLE_MS = 3_000

/** The source beside this file, or the script that the build puts beside the bundle. */
const WORKER = `${import.meta.dirname}/reader-worker${import.meta.url.endsWith('.ts') ? '.ts' : '.js'}`

let open: Promise<Pool> | undefined
let running = 0
let idle: NodeJS.Timeout | undefined

async function openPool(): Promise<Pool> {
  const { default: library } = await import('workerpool')
  return library.pool(WORKER, { maxWorkers: READERS_MAX, workerType: 'thread', workerThreadOpts: { execArgv: [] } })
}

function closePool(): void {
  void open?.then((pool) => pool.terminate())
  open = undefined
}

export async function inReader<Task extends keyof ReaderTasks>(
  task: Task,
  ...args: Parameters<ReaderTasks[Task]>
): Promise<Awaited<ReturnType<ReaderTasks[Task]>>> {
  clearTimeout(idle)
  running += 1
  try {
    return await (await (open ??= openPool())).exec(task, args)
  } finally {
    running -= 1
    if (running === 0) idle = setTimeout(closePool, IDLE_MS).unref()
  }
}
