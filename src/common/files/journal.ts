import { appendFile, readFile, realpath, rename } from 'node:fs/promises'
import { Coalescer, codeOf, messageOf } from '../index.ts'
import { replaceSecret } from './secret-file.ts'

/** Maximum number of lines waiting for the disk; further ones are dropped. */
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
  /** Returns a stored line as it should be. Called at the opening; a file with changed lines is replaced. */
  readonly migrate?: ((line: string) => string) | undefined
  /** Called once per failure, and again only after writing worked in between. */
  readonly onTrouble: (why: string) => void
}

/**
 * Opens an append-only file of lines that should survive a restart but may lose its tail in a crash. Appends are not
 * synced. At `linesMax` lines the file is rotated to `.old`. A line torn by a crash is returned as it is; callers
 * skip lines that they cannot parse.
 */
export async function openJournal({ file, linesMax, migrate, onTrouble }: JournalOptions): Promise<Journal> {
  const textOf = async (path: string): Promise<string> => {
    const stored = await readFile(path, 'utf8').catch(() => '')
    const text = migrate ? stored.replaceAll(/[^\n]+/g, migrate) : stored
    try {
      if (text !== stored) replaceSecret(await realpath(path), text, 'the file')
    } catch (error) {
      onTrouble(messageOf(error))
    }
    return text
  }
  const [old, now] = await Promise.all([textOf(`${file}.old`), textOf(file)])
  let count = linesOf(now).length
  // A torn line must be ended, or the next one would be lost with it.
  let isTorn = now !== '' && !now.endsWith('\n')
  const waiting: string[] = []
  let timer: NodeJS.Timeout | undefined
  let broken = false

  /** Writes the waiting lines. Lines that arrive meanwhile go into the next write. */
  const write = async (): Promise<void> => {
    for (let left = waiting.length; left > 0;) {
      const batch = waiting.splice(0, Math.min(left, linesMax))
      left -= batch.length
      try {
        if (count >= linesMax) {
          await rename(file, `${file}.old`).catch((error: unknown) => {
            // The user may have deleted the file.
            if (codeOf(error) !== 'ENOENT') throw error
          })
          count = 0
        }
        await appendFile(file, `${isTorn ? '\n' : ''}${batch.join('\n')}\n`, { mode: 0o600 })
        isTorn = false
        count += batch.length
        broken = false
      } catch (error) {
        if (!broken) onTrouble(messageOf(error))
        broken = true
      }
    }
  }
  const writer = new Coalescer(write)
  const flush = (): Promise<void> => {
    clearTimeout(timer)
    timer = undefined
    return writer.run()
  }

  return {
    lines: [old, now].flatMap(linesOf).slice(-2 * linesMax),
    append: (line) => {
      if (waiting.length < WAITING_MAX) waiting.push(line)
      timer ??= setTimeout(() => void flush(), GATHER_MS).unref()
    },
    close: flush,
  }
}

const linesOf = (text: string): readonly string[] => text.split('\n').filter((line) => line !== '')
