import { setImmediate } from 'node:timers/promises'
import { SwarmError } from '../common/index.ts'
import {
  heldReading,
  holdReading,
  importedOutputOf,
  isUnread,
  rememberForItems,
  type TextToRead,
} from '../resolve/index.ts'
import type { Request } from './engine/index.ts'
import { inReader } from './reader-pool.ts'

/* Has other threads read what the engine is about to need. The engine stays synchronous, and finds the results. */

/** Longest text that the main thread reads, in about 100 ms. Starting a thread takes longer. UTF-16 units. */
const MAIN_THREAD_CHARS_MAX = 1024 * 1024
/** Large texts that may wait for the thread; each is in memory meanwhile. */
const WAITING_MAX = 32
/** Time for which a reading outlasts its request: hooks and `run` need it again at once. Milliseconds. */
const HELD_MS = 3_000

/** Errors of items that one task reads. */
const BATCH = 16
/** Unread errors from which a thread is worth its start. */
const MANY = 48

/** What a thread fails to read is read when it is needed. */
const readBatch = (imported: readonly string[], stored: readonly string[]): Promise<void> =>
  inReader('readForItems', imported, stored).then(rememberForItems, () => {})

/** Reads the errors of stored items, if there are many. */
export async function readItemErrors(all: readonly string[]): Promise<void> {
  const unread = all.filter(isUnread)
  const batches = Map.groupBy(unread.length < MANY ? [] : unread, (_, at) => Math.floor(at / BATCH))
  await Promise.all(batches.values().map((texts) => readBatch([], texts)))
}

/** Returns the error text of a request, and what the engine will need of it. */
function textOf({ input, kind }: Request): TextToRead | undefined {
  if (kind === 'outcome') return { text: input.error, needs: 'problem' }
  if (kind === 'share') return { text: input.error, needs: 'output' }
  if (kind !== 'resolve' && kind !== 'explain') return undefined
  const { command, exitCode, report, text } = input
  return { command, exitCode, report, text, needs: 'problem' }
}

/** Reads large texts, one at a time, and the errors of imports. */
export class ReadAhead {
  #imports: Promise<unknown> = Promise.resolve()
  #importing = 0
  /** The next batch of the imported errors that arrive in this turn of the event loop. */
  #arriving: { readonly texts: string[]; readonly read: Promise<void> } | undefined
  #last: Promise<unknown> = Promise.resolve()
  #waiting = 0

  /** Calls `answering` when the text of a request is read, or at once if it is short. */
  async afterReading<Reply>(request: Request, answering: () => Promise<Reply>): Promise<Reply> {
    if (request.kind === 'share' && request.input.imported) return this.#inOrder(request.input.error, answering)
    const text = textOf(request)
    if (!text?.text || text.text.length <= MAIN_THREAD_CHARS_MAX) return answering()
    if (this.#waiting >= WAITING_MAX)
      throw new SwarmError(
        'SWARM_OVERLOADED',
        `${this.#waiting} large logs are waiting to be read`,
        'Try again in a moment.',
      )
    this.#waiting += 1
    const turn = this.#last.then(async () =>
      holdReading(text, heldReading(text) ?? (await inReader('readText', text))),
    )
    this.#last = turn.catch(() => {})
    const release = await turn.finally(() => (this.#waiting -= 1))
    return answering().finally(() => setTimeout(release, HELD_MS).unref())
  }

  /** Lines of a file may be versions of one item, so they reach the engine in their order. */
  async #inOrder<Reply>(text: string | undefined, answering: () => Promise<Reply>): Promise<Reply> {
    const texts: string[] = []
    const read = async (): Promise<void> => {
      await setImmediate()
      this.#arriving = undefined
      if (this.#importing >= MANY && texts.length > 0) await readBatch(texts, [])
    }
    this.#arriving ??= { texts, read: read() }
    const batch = this.#arriving
    if (text && importedOutputOf.wouldKeep(text) && batch.texts.push(text) === BATCH) this.#arriving = undefined
    this.#importing += 1
    await (this.#imports = Promise.all([this.#imports, batch.read]).then(() => {}))
    return answering().finally(() => (this.#importing -= 1))
  }
}
