import { closeSync, existsSync, fstatSync, openSync, renameSync, writeSync } from 'node:fs'
import { pino } from 'pino'
import type { LogLevel } from '../../common/index.ts'
import { withoutKeys } from '../../privacy/safety/index.ts'

/** Log text buffered while the disk is full, which is when most messages occur. Bytes. */
const WAITING_BYTES_MAX = 64 * 1024

/** A log file that is renamed to `.1` (replacing an older one) before it exceeds `bytesMax`. */
class LogFile {
  readonly #file: string
  readonly #bytesMax: number
  #handle: number
  #bytes: number
  #isClosed = false
  /** Text that has not been written yet. */
  #waiting: Buffer = Buffer.alloc(0)

  constructor(file: string, bytesMax: number) {
    this.#file = file
    this.#bytesMax = bytesMax
    this.#handle = openSync(file, 'a', 0o600)
    this.#bytes = fstatSync(this.#handle).size
  }

  /**
   * Never throws: a full disk must not end a node because of its log. Text that cannot be written waits, up to 64
   * KiB; further lines are lost.
   */
  write(line: string): void {
    // The descriptor may belong to another file by now.
    if (this.#isClosed) return
    const bytes = Buffer.from(line)
    if (this.#waiting.length + bytes.length <= WAITING_BYTES_MAX || this.#waiting.length === 0)
      this.#waiting = this.#waiting.length === 0 ? bytes : Buffer.concat([this.#waiting, bytes])
    this.#flush()
  }

  close(): void {
    this.#flush()
    this.#isClosed = true
    closeSync(this.#handle)
  }

  #flush(): void {
    try {
      if (this.#bytes + this.#waiting.length > this.#bytesMax && this.#bytes > 0) this.#rotate()
      while (this.#waiting.length > 0) {
        const written = writeSync(this.#handle, this.#waiting)
        this.#bytes += written
        this.#waiting = this.#waiting.subarray(written)
      }
    } catch {
      // The rest waits.
    }
  }

  /** The old file stays open until the new one exists, so that its descriptor is not reused. */
  #rotate(): void {
    if (existsSync(this.#file)) renameSync(this.#file, `${this.#file}.1`)
    const handle = openSync(this.#file, 'a', 0o600)
    closeSync(this.#handle)
    this.#handle = handle
    this.#bytes = 0
  }
}

export interface Log {
  write(level: LogLevel, text: string, fields?: Readonly<Record<string, unknown>>): void
  close(): void
}

interface LogOptions {
  readonly file: string
  readonly level: LogLevel
  readonly bytesMax: number
  /** Part of every line. */
  readonly node: string
  /** Called for each line that is written. */
  readonly heard?: (level: LogLevel, text: string) => void
}

/**
 * Opens the node's log, without passwords, keys and tokens: one JSON object per line (pino), in a file of limited
 * size. Runs in this process, because pino's worker cannot be bundled.
 */
export function openLog({ bytesMax, file, heard, level, node }: LogOptions): Log {
  const out = new LogFile(file, bytesMax)
  const logger = pino(
    {
      level,
      base: { node },
      redact: ['token', 'key', 'authorization', '*.token', '*.key', '*.authorization'],
      timestamp: pino.stdTimeFunctions.isoTime,
      formatters: { level: (label) => ({ level: label }) },
    },
    out,
  )
  return {
    write: (at, message, fields) => {
      const text = withoutKeys(message)
      logger[at](fields ?? {}, text)
      if (logger.isLevelEnabled(at)) heard?.(at, text)
    },
    close: () => out.close(),
  }
}
