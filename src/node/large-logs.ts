import { once } from 'node:events'
import { Worker } from 'node:worker_threads'
import { SwarmError } from '../common/index.ts'
import { type Ask, holdReading, heldReading, overriding, type Reading, type TextToRead } from '../engine/index.ts'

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

/** Returns an `Ask` that reads large texts in another thread, one at a time, before the engine gets their requests. */
export function readingLargeLogs(ask: Ask): Ask {
  let last: Promise<unknown> = Promise.resolve()
  let waiting = 0

  async function afterReading<Reply>(text: TextToRead, request: () => Promise<Reply>): Promise<Reply> {
    if (waiting >= WAITING_MAX)
      throw new SwarmError(
        'SWARM_OVERLOADED',
        `${waiting} large logs are waiting to be read`,
        'Try again in a moment.',
      )
    waiting += 1
    const turn = last.then(async () => holdReading(text, heldReading(text) ?? (await readInThread(text))))
    last = turn.catch(() => {})
    const release = await turn.finally(() => (waiting -= 1))
    return request().finally(() => setTimeout(release, HELD_MS).unref())
  }

  const reading = <Reply>(text: TextToRead, request: () => Promise<Reply>): Promise<Reply> =>
    (text.text?.length ?? 0) > MAIN_THREAD_CHARS_MAX ? afterReading(text, request) : request()

  return overriding(ask, {
    resolve: (input) => {
      const { agent, command, exitCode, report, text } = input
      // The failure that a hook reports is also stored, for the capture of its fix.
      const needs = agent === 'hook' ? 'shortened' : 'problem'
      return reading({ command, exitCode, report, text, needs }, () => ask('resolve', input))
    },
    explain: (input) => {
      const { command, exitCode, report, text } = input
      return reading({ command, exitCode, report, text, needs: 'problem' }, () => ask('explain', input))
    },
    outcome: (input) => reading({ text: input.error, needs: 'problem' }, () => ask('outcome', input)),
    share: (input) =>
      input.imported
        ? ask('share', input)
        : reading({ text: input.error, needs: 'output' }, () => ask('share', input)),
  })
}
