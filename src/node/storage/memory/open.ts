import { renameSync } from 'node:fs'
import { SwarmError, toPromise } from '../../../common/index.ts'
import type { MemoryStore } from '../../memory/index.ts'
import { readSize } from '../database-file.ts'
import { callMethod } from '../database-service.ts'
import { bytesOf, type FileOptions, WorkerClient, workerEntry } from '../worker.ts'
import { type MemoryCall, storeOf } from './calls.ts'
import { openPgStore } from './pg-store.ts'

/** Longest duration of a call, whatever the disk or the server does. Milliseconds. */
const CALL_MS_MAX = 5000

/**
 * Adds a time-out to each call. The call is not cancelled: a `put` may be stored anyway, and returns `same` when
 * repeated.
 */
const withDeadline = (store: MemoryStore): MemoryStore =>
  storeOf(
    async (call) => {
      const { promise, reject } = Promise.withResolvers<never>()
      using _timer = setTimeout(() => reject(late()), CALL_MS_MAX)
      return await Promise.race([callMethod(store, call), promise])
    },
    () => store.close(),
  )

const late = (): SwarmError =>
  new SwarmError(
    'SWARM_MEMORY_DOWN',
    `it did not answer within ${CALL_MS_MAX} ms`,
    'Try again in a moment. If it continues, the disk or the database server is overloaded.',
  )

/** The memory in one SQLite file, in a thread of its own. Rejects with errors of opening the file. */
async function openLiteStore(file: string, onNote: (text: string) => void): Promise<MemoryStore> {
  const worker = new WorkerClient<FileOptions, MemoryCall>({
    entry: workerEntry('memory-worker', import.meta.url),
    name: 'the memory',
  })
  const now = Date.now()
  const size = readSize(file)
  // SQLite deletes the WAL of an empty database, although it has the only copy of the newest memories.
  const kept = size === 0 && readSize(`${file}-wal`) ? `${file}.damaged-${now}-wal` : undefined
  if (kept) renameSync(`${file}-wal`, kept)
  await worker.open({ file, now })
  if (size === 0)
    onNote(
      `${file} was an empty file, so the memory starts empty. Other nodes and \`mcp-swarm backup\` have no copy: run \`mcp-swarm memory import FILE\` with an export, or stop the node and put a copy of the file back${kept ? `. The last changes are kept in ${kept}` : ''}`,
    )
  return storeOf(
    (one) => toPromise((done) => worker.ask(one, bytesOf(one.args), done)),
    () => worker.close(),
  )
}

export interface MemoryStoreOptions {
  /** `postgres://…`; empty for the file. */
  readonly url: string
  /** The SQLite file; created when missing, unused when there is a `url`. */
  readonly file: string
  /** Called with a warning for the log, without the password: the file was empty, or a server cannot search vectors. */
  readonly onNote?: ((text: string) => void) | undefined
}

/**
 * Opens the memories of this node: a SQLite file in a thread of its own, or a PostgreSQL server. Rejects with
 * SWARM_BAD_CONFIG, SWARM_STATE_DIR, SWARM_DISK_FULL, SWARM_STORE_CORRUPT, but not when a server is down: calls then
 * reject with SWARM_MEMORY_DOWN until it is back. No call takes longer than five seconds.
 */
export async function openMemoryStore({ file, onNote = () => {}, url }: MemoryStoreOptions): Promise<MemoryStore> {
  const store = url === '' ? await openLiteStore(file, onNote) : await openPgStore({ url, onNote })
  return withDeadline(store)
}
