import { once } from 'node:events'
import { Worker } from 'node:worker_threads'
import { SwarmError } from '../common/index.ts'
import { heldReading, holdReading, type Reading, type TextToRead } from '../resolve/index.ts'
import type { Request } from './engine/index.ts'

/** Longest text that the main thread reads, in about 100 ms. Starting a thread takes longer. UTF-16 units. */
const MAIN_THREAD_CHARS_MAX = 1024 * 1024
/** Large texts that may wait for the thread; each is in memory meanwhile. */
const WAITING_MAX = 32
/** Time for which a reading outlasts its request: hooks and `run` need it again at once. Milliseconds. */
const HELD_MS = 3_000

/** The source beside this file, or the script that the build puts beside the bundle. */
const WORKER = new URL(`./log-worker${import.meta.url.endsWith('.ts') ? '.ts' : '.js'}`, import.meta.url)

/** Starts a thread for each text, so that an idle node has neither the thread nor its memory. */
async function readInThread(text: TextToRead): Promise<Reading> {
  const [reading] = await once(new Worker(WORKER, { execArgv: [], workerData: text }), 'message')
  return reading
}

/** Returns the error text of a request, and what the engine will need of it. */
function textOf({ input, kind }: Request): TextToRead | undefined {
  if (kind === 'outcome') return { text: input.error, needs: 'problem' }
  if (kind === 'share') return input.imported ? undefined : { text: input.error, needs: 'output' }
  if (kind !== 'resolve' && kind !== 'explain') return undefined
  const { command, exitCode, report, text } = input
  return { command, exitCode, report, text, needs: 'problem' }
}

/** Reads large texts in another thread, one at a time. */
export class LargeLogs {
  #last: Promise<unknown> = Promise.resolve()
  #waiting = 0

  /** Calls `answering` when the text of a request is read, or at once if it is short. */
  async afterReading<Reply>(request: Request, answering: () => Promise<Reply>): Promise<Reply> {
    const text = textOf(request)
    if (!text?.text || text.text.length <= MAIN_THREAD_CHARS_MAX) return answering()
    if (this.#waiting >= WAITING_MAX)
      throw new SwarmError(
        'SWARM_OVERLOADED',
        `${this.#waiting} large logs are waiting to be read`,
        'Try again in a moment.',
      )
    this.#waiting += 1
    const turn = this.#last.then(async () => holdReading(text, heldReading(text) ?? (await readInThread(text))))
    this.#last = turn.catch(() => {})
    const release = await turn.finally(() => (this.#waiting -= 1))
    return answering().finally(() => setTimeout(release, HELD_MS).unref())
  }
}
