import { closeSync, existsSync, fstatSync, openSync, readSync, statSync } from 'node:fs'

/** Enough for some thousand lines; older ones are in the file. Bytes. */
const TAIL_BYTES_MAX = 1024 * 1024

/** Reads the end of a file, then the lines appended since the last read. Follows the file when it is rotated. */
export class Tail {
  readonly #file: string
  #handle: number
  #at: number
  #rest = ''

  constructor(file: string, bytesMax: number) {
    this.#file = file
    this.#handle = openSync(file, 'r')
    this.#at = Math.max(0, fstatSync(this.#handle).size - bytesMax)
  }

  read(): readonly string[] {
    const lines = this.#drain()
    if (!existsSync(this.#file) || statSync(this.#file).ino === fstatSync(this.#handle).ino) return lines
    closeSync(this.#handle)
    this.#handle = openSync(this.#file, 'r')
    this.#at = 0
    return [...lines, ...this.#drain()]
  }

  close(): void {
    closeSync(this.#handle)
  }

  #drain(): readonly string[] {
    const size = fstatSync(this.#handle).size
    // The user may have emptied the file.
    if (size < this.#at) this.#at = 0
    const bytes = Buffer.alloc(size - this.#at)
    this.#at += readSync(this.#handle, bytes, 0, bytes.length, this.#at)
    const parts = (this.#rest + bytes.toString('utf8')).split('\n')
    this.#rest = parts.pop() ?? ''
    return parts
  }
}

/** Returns the newest lines that are wanted, also from before a rotation to `.1`; the first may be cut off. */
export function readNewestLines(
  file: string,
  linesMax: number,
  isWanted: (line: string) => boolean,
): readonly string[] {
  const left = TAIL_BYTES_MAX - statSync(file).size
  const rotated = left > 0 && existsSync(`${file}.1`) ? endOf(`${file}.1`, left) : []
  return [...rotated, ...endOf(file, TAIL_BYTES_MAX)].filter(isWanted).slice(-linesMax)
}

function endOf(file: string, bytesMax: number): readonly string[] {
  const tail = new Tail(file, bytesMax)
  try {
    return tail.read()
  } finally {
    tail.close()
  }
}
