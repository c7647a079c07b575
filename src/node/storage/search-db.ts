import { failed, ok, SwarmError } from '../../common/index.ts'
import type { Scrubbable } from '../../knowledge/index.ts'
import { DOCUMENT_VERSION, type SearchIndex } from '../../resolve/index.ts'
import { connectMemory } from './connection.ts'
import { callMethod } from './database-service.ts'
import type { Defer } from './memory-disk.ts'
import { searchHandler, searchLayout, type SearchMethods, type SearchOptions } from './search-service.ts'
import { methodCaller, type MethodCaller, portOf, type WorkerCall, WorkerClient, workerEntry } from './worker.ts'

export interface SearchDbOptions {
  /** Its directory is created when missing. A damaged file is replaced, because the index is derived. */
  readonly file: string
  /** Identifies the source of the index: an index of another source or document version is rebuilt. Any text. */
  readonly of?: string
}

/**
 * The search index in one SQLite file, in a thread of its own. Calls are answered in order, so a `find` waits for
 * earlier `index` calls; bulk indexing should keep one call of a few dozen documents in flight. `open` rejects with
 * SWARM_STATE_DIR (also for a database of another program, which is left unchanged), SWARM_DISK_FULL, SWARM_STORE_IO.
 */
export function openSearchIndex({ file, of = '' }: SearchDbOptions): SearchIndex & Scrubbable {
  const worker = new WorkerClient<SearchOptions, WorkerCall<SearchMethods>>({
    entry: workerEntry('search-worker'),
    name: 'the search index',
  })
  return {
    ...searchCalls(methodCaller(worker)),
    open: async () =>
      (await worker.open({ file, of: `${of} ${DOCUMENT_VERSION}` })) as Awaited<ReturnType<SearchIndex['open']>>,
    mayVanish: true,
    close: () => worker.close(),
  }
}

/**
 * Opens a search index in memory and in this thread: for the simulation and tests.
 * `defer` runs each call: it decides when a call is answered.
 */
export function openMemorySearch({ defer }: { readonly defer: Defer }): SearchIndex & Scrubbable {
  const db = connectMemory(searchLayout)
  const { methods } = searchHandler(db)
  const answer = db.transaction((method: keyof SearchMethods, args: readonly unknown[]): unknown =>
    callMethod(methods, { method, args }),
  )
  return {
    ...searchCalls((method, args, done) =>
      defer((error) => {
        if (error) return done(failed(error))
        const closed = new SwarmError('SWARM_STOPPING', 'the search index is closed')
        done(db.open ? ok(answer(method, args) as never) : failed(closed))
      }),
    ),
    open: () => Promise.resolve({ row: methods.standing() }),
    close: () => {
      db.close()
      return Promise.resolve()
    },
  }
}

/** Builds the index's methods on a caller, which may serve them in a worker or in this thread. */
const searchCalls = (
  call: MethodCaller<SearchMethods>,
): Omit<SearchIndex & Scrubbable, 'close' | 'open' | 'mayVanish'> =>
  portOf(call, ['index', 'find', 'browse', 'lacking', 'keep', 'standing', 'scrub'])
