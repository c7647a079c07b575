/*
 * Preloaded by bench/files.ts into every thread. Each thread appends lines of JSON to the file $FILES_REPORT: one when it
 * starts, one on each SIGUSR2 with the source files that have run since the last, and the main thread one at its exit.
 */
import { appendFileSync } from 'node:fs'
import { Session } from 'node:inspector'
import { BroadcastChannel, isMainThread, threadId } from 'node:worker_threads'

/** One line of the report. The main thread is 0. */
export interface Report {
  readonly threadId: number
  readonly files: readonly string[]
}

const SOURCES = new URL('../src/', import.meta.url).href
const session = new Session()
session.connect()
session.post('Profiler.enable')
session.post('Profiler.startPreciseCoverage', { callCount: true })

function report(): void {
  session.post('Profiler.takePreciseCoverage', (_, { result }) => {
    // The function at offset 0 is the module itself: loading a file does not count.
    const files = result
      .filter(({ url }) => url.startsWith(SOURCES))
      .filter(({ functions }) => functions.some(({ ranges: [all] }) => all && all.startOffset > 0 && all.count > 0))
      .map(({ url }) => url.slice(SOURCES.length))
    appendFileSync(process.env['FILES_REPORT'] ?? '', `${JSON.stringify({ threadId, files } satisfies Report)}\n`)
  })
}

report()
const threads = new BroadcastChannel('files')
threads.addEventListener('message', report)
threads.unref()
if (isMainThread) {
  process.on('exit', report)
  process.on('SIGUSR2', () => {
    report()
    threads.postMessage(null)
  })
}
