import { existsSync } from 'node:fs'
import { asSwarmError, type Clock, type Done, failed } from '../../common/index.ts'
import type { Scrubbable } from '../../knowledge/index.ts'
import type { StoredTasks, TaskStore } from '../../swarm/router/tasks/index.ts'
import type { TaskMethods } from './requests-service.ts'
import {
  type FileOptions,
  type MethodCaller,
  methodCaller,
  portOf,
  type WorkerCall,
  WorkerClient,
  workerEntry,
} from './worker.ts'

export interface RequestStore extends TaskStore, Scrubbable {
  /** Returns the ids of the tasks whose answer names one of these items. */
  naming(items: readonly string[], done: Done<readonly string[]>): void
}

export interface RequestsDbOptions {
  readonly file: string
  readonly clock: Clock
}

/**
 * Durable tasks in one SQLite file, in a thread of its own. `put` is acknowledged after a sync; all waiting writes
 * share one. The thread starts with the first task, so a node without tasks has no file and no cost. `open` rejects
 * with SWARM_STATE_DIR, SWARM_DISK_FULL, SWARM_STORE_IO.
 */
export function openRequestStore({ clock, file }: RequestsDbOptions): RequestStore {
  const start = (): WorkerClient<FileOptions, WorkerCall<TaskMethods>> =>
    new WorkerClient({ entry: workerEntry('requests-worker'), name: 'the store of requests' })
  let worker = start()
  let opening: Promise<StoredTasks> | undefined
  let isOpen = false
  let isClosed = false
  const open = (): Promise<StoredTasks> =>
    (opening ??= worker.open({ file, now: clock.now() }).then(
      (state) => {
        isOpen = true
        return state as StoredTasks
      },
      (error: unknown) => {
        // The next call tries again with a new worker: a full disk may have space by then.
        if (!isClosed) worker = start()
        opening = undefined
        throw error
      },
    ))
  const call: MethodCaller<TaskMethods> = async (method, args, done) => {
    const error = isOpen ? undefined : await open().then(() => undefined, asSwarmError)
    if (error) done(failed(error))
    else methodCaller(worker)(method, args, done)
  }
  return {
    ...taskCalls(call),
    open: () => (existsSync(file) || existsSync(`${file}-wal`) ? open() : Promise.resolve({ tasks: [] })),
    close: () => {
      isClosed = true
      return worker.close()
    },
  }
}

/** Builds the store's methods on a caller, which may serve them in a worker or in this thread. */
export const taskCalls = (call: MethodCaller<TaskMethods>): Omit<RequestStore, 'close' | 'open'> =>
  portOf(call, ['put', 'remove', 'texts', 'naming', 'scrub'])
