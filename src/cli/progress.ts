import { caller, type Output } from '../common/files/index.ts'

/** Interval of updates, and delay before the first one, so that short work shows none. Milliseconds. */
const EVERY_MS = 500

/** Shows the progress of long work on one line, if the stream is a terminal. */
export function progress(
  textOf: (lines: number) => string,
  stream: Output = caller().stderr,
  now: () => number = () => performance.now(),
) {
  let lines = 0
  let shown = false
  let last = now()
  return {
    /** Counts more processed lines. */
    add(more: number): void {
      lines += more
      if (!stream.isTTY || now() - last < EVERY_MS) return
      last = now()
      shown = true
      stream.write(`\r\u001b[K${textOf(lines)}`)
    },
    /** Removes the line from the screen. */
    end(): void {
      if (shown) stream.write('\r\u001b[K')
      shown = false
    },
  }
}

/** Shows the elapsed time of a long call. `readState` may return more about it, and is called only at a terminal. */
export async function whileWaiting<T>(text: string, work: Promise<T>, readState?: () => Promise<string>): Promise<T> {
  let state = ''
  const shown = progress((seconds) => `${text} … ${seconds} s${state}`)
  const timer = setInterval(() => {
    shown.add(1)
    if (caller().stderr.isTTY)
      void readState?.().then(
        (read) => (state = `, ${read}`),
        () => {},
      )
  }, 1_000)
  try {
    return await work
  } finally {
    clearInterval(timer)
    shown.end()
  }
}
