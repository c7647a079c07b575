import { appendFile, readFile, rename } from 'node:fs/promises'
import { messageOf } from '../index.ts'

/** Lines that wait while the disk is busy; more are dropped, and that is reported. */
const WAITING_MAX = 10_000
/** Time for which lines are gathered into one write, milliseconds: opening the file costs more than writing it. */
const GATHER_MS = 250

export interface Journal {
  /** Lines of earlier processes, oldest first: at least the newest `linesMax`, at most twice as many. */
  readonly lines: readonly string[]
  append(line: string): void
  /** Waits for open writes. */
  close(): Promise<void>
}

export interface JournalOptions {
  readonly file: string
  readonly linesMax: number
  /** Called once per failure, and again only after writing worked in between. */
  readonly onTrouble: (why: string) => void
}

/**
 * Opens a file of lines that may lose its end in a crash but should survive a restart. Lines are appended without a
 * sync; at `linesMax` lines the file becomes `.old`, replacing the one before. A line cut by a crash is unreadable
 * and ignored.
 */
export async function openJournal({ file, linesMax, onTrouble }: JournalOptions): Promise<Journal> {
  const [old, now] = await Promise.all([linesOf(`${file}.old`), linesOf(file)])
  let count = now.length
  const waiting: string[] = []
  let writing = Promise.resolve()
  let timer: NodeJS.Timeout | undefined
  let broken = false

  /** Writes what waits. Lines that come meanwhile are gathered for the next write. */
  const write = async (): Promise<void> => {
    for (let left = waiting.length; left > 0;) {
      const batch = waiting.splice(0, Math.min(left, linesMax))
      left -= batch.length
      try {
        if (count >= linesMax) {
          await rename(file, `${file}.old`)
          count = 0
        }
        await appendFile(file, batch.map((line) => `${line}\n`).join(''), { mode: 0o600 })
        count += batch.length
        broken = false
      } catch (error) {
        if (!broken) onTrouble(messageOf(error))
        broken = true
      }
    }
  }
  const flush = (): Promise<void> => {
    clearTimeout(timer)
    timer = undefined
    return (writing = writing.then(write))
  }

  return {
    lines: [...old, ...now].slice(-2 * linesMax),
    append: (line) => {
      if (waiting.length < WAITING_MAX) waiting.push(line)
      timer ??= setTimeout(() => void flush(), GATHER_MS).unref()
    },
    close: flush,
  }
}

async function linesOf(file: string): Promise<readonly string[]> {
  try {
    return (await readFile(file, 'utf8')).split('\n').filter((line) => line !== '')
  } catch {
    return []
  }
}
