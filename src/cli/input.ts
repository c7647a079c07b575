import { createReadStream, existsSync, openSync, statSync } from 'node:fs'
import { resolve } from 'node:path'
import { asUtf8, codeOf, decodeConsole, decodeText, isBinary, momentOf, SwarmError } from '../common/index.ts'
import { caller } from '../common/files/index.ts'
import { currentFolder } from '../repository/index.ts'
import { say, wrongUsage } from './print.ts'

/**
 * Bytes kept of an input that is larger than a node accepts: the beginning names the tool, the end says what failed.
 */
const HEAD_BYTES = 3 * 1024 * 1024
const TAIL_BYTES = 4 * 1024 * 1024
/** After this silence on standard input a hint is printed. Milliseconds. */
const HINT_MS = 2_000

export interface TextInput {
  readonly text: string
  /** Bytes left out of the middle. */
  readonly droppedBytes: number
}

/** Keeps the beginning and the end of a stream of any length, in limited memory. */
export class HeadAndTail {
  #head: Buffer[] = []
  #tail: Buffer[] = []
  #headBytes = 0
  #tailBytes = 0
  #dropped = 0
  readonly #headMax: number
  readonly #tailMax: number

  constructor(headMax = HEAD_BYTES, tailMax = TAIL_BYTES) {
    this.#headMax = headMax
    this.#tailMax = tailMax
  }

  push(chunk: Uint8Array): void {
    const first = chunk.subarray(0, this.#headMax - this.#headBytes)
    if (first.length > 0) this.#head.push(Buffer.from(first))
    this.#headBytes += first.length
    const rest = chunk.subarray(first.length)
    if (rest.length === 0) return
    this.#tail.push(Buffer.from(rest))
    this.#tailBytes += rest.length
    // Removes whole chunks, so up to one chunk more than the limit is kept.
    while (this.#tail.length > 1 && this.#tailBytes - (this.#tail[0]?.length ?? 0) >= this.#tailMax) {
      const gone = this.#tail.shift()?.length ?? 0
      this.#tailBytes -= gone
      this.#dropped += gone
    }
  }

  end(): { readonly bytes: Buffer; readonly droppedBytes: number } {
    const gap = this.#dropped > 0 ? [Buffer.from(`\n… ${this.#dropped} bytes left out …\n`)] : []
    return { bytes: Buffer.concat([...this.#head, ...gap, ...this.#tail]), droppedBytes: this.#dropped }
  }
}

/** One word that can only be a file name. */
const FILE = /^(?:[\w.~-]*\/)*[\w.-]+\.(?:log|txt|out|err|json|md)$/

/** Returns whether the only word names existing input. The bare name of a folder, such as `prisma`, is a question. */
export function namesFile([word, other]: readonly string[]): boolean {
  if (!word || other !== undefined) return false
  // The files of these folders differ from process to process.
  if (/^\/(?:dev|proc)\/\S+$/.test(word)) return true
  const path = resolve(currentFolder() ?? '/', word)
  return existsSync(path) && (/[/\\]/.test(word) || !statSync(path).isDirectory())
}

/** Reads the error to ask about: as words, from a named file, or from standard input. Says what it skipped. */
export async function readError(words: readonly string[], file: string | undefined): Promise<TextInput> {
  if (words.length > 0 && file !== undefined)
    throw wrongUsage('the error is given both as text and as a file', 'Use one of them.')
  const [word] = words
  if (word === undefined || (words.length === 1 && word === '-') || namesFile(words)) {
    const input = await readInput(word ?? file)
    if (input.droppedBytes > 0)
      say(`the input is large: ${(input.droppedBytes / 1048576).toFixed(0)} MiB in its middle were skipped`)
    return input
  }
  if (words.length === 1 && FILE.test(word))
    throw new SwarmError(
      'SWARM_BAD_INPUT',
      `there is no file ${word}`,
      'Name an existing file, or type the error as text.',
    )
  return { text: asText(Buffer.from(words.join(' '))), droppedBytes: 0 }
}

/**
 * Reads all of standard input (also `-`) or of a file as text: console output, or with `document` a file that people write.
 * Throws SWARM_EMPTY_INPUT, SWARM_BAD_INPUT for binary data.
 */
export async function readInput(
  named: string | undefined,
  kind: 'console' | 'document' = 'console',
): Promise<TextInput> {
  const file = named === '-' ? undefined : named
  if (file === undefined && caller().stdin.isTTY)
    throw new SwarmError(
      'SWARM_EMPTY_INPUT',
      'no text is given, and nothing is piped in',
      'Try: npm test 2>&1 | mcp-swarm resolve, or mcp-swarm run -- npm test',
    )
  const kept = new HeadAndTail()
  // An open pipe without data looks like a hanging program.
  const hint = setTimeout(() => say('waiting for the piped input; Ctrl-C cancels'), HINT_MS)
  try {
    const stream: AsyncIterable<Buffer> =
      file === undefined ? caller().stdin : createReadStream('', { fd: openSync(file, 'r') })
    for await (const chunk of asUtf8(stream)) {
      clearTimeout(hint)
      kept.push(chunk)
    }
  } catch (error) {
    throw unreadable(file ?? 'standard input', error)
  } finally {
    clearTimeout(hint)
  }
  const { bytes, droppedBytes } = kept.end()
  return { text: kind === 'console' ? asText(bytes) : asDocument(bytes, file), droppedBytes }
}

export const unreadable = (what: string, error: unknown): SwarmError => {
  const code = codeOf(error) || String(error)
  return code === 'EISDIR'
    ? new SwarmError('SWARM_BAD_INPUT', `${what} is a folder`, 'Name a file.')
    : new SwarmError('SWARM_BAD_INPUT', `${what} cannot be read (${code})`, 'Check the path and its permissions.', {
        cause: error,
      })
}

/** Decodes console output. Throws SWARM_EMPTY_INPUT, SWARM_BAD_INPUT for binary data. */
export const asText = (bytes: Buffer): string => checked(bytes, decodeConsole(bytes))

/** Decodes a file that people write; refuses an unknown encoding. Throws like `asText`. */
function asDocument(bytes: Buffer, file: string | undefined): string {
  const decoded = decodeText(bytes)
  if (file !== undefined && decoded.ok && decoded.text.trim() === '')
    throw new SwarmError('SWARM_EMPTY_INPUT', `${file} is empty`, 'Save the text in it and try again.')
  const text = checked(bytes, decoded.ok ? decoded.text : decodeConsole(bytes))
  if (decoded.ok) return text
  throw new SwarmError(
    'SWARM_BAD_INPUT',
    `${file ?? 'the input'} is not UTF-8 (line ${decoded.line})`,
    'Save the file as UTF-8 and try again.',
  )
}

function checked(bytes: Buffer, text: string): string {
  if (bytes.length === 0) throw noText('no text was given')
  // Text in UTF-8 rarely contains a zero byte, and text in a code page never does.
  const isMixed = bytes.includes(0) && !decodeText(bytes).ok
  if (isMixed || isBinary(text))
    throw new SwarmError(
      'SWARM_BAD_INPUT',
      'this is binary data, not text',
      'Pipe in the text that the command printed.',
    )
  if (text.trim() === '') throw noText('the input contains only white space')
  return text
}

const noText = (why: string): SwarmError =>
  new SwarmError('SWARM_EMPTY_INPUT', why, 'Pipe in the output of the failed command, with 2>&1.')

/** Matches `0`, an age, or a date with its year. Date.parse puts `5` and `Dec 31` in 2001, and `1.2.2026` in January. */
const AGE_OR_YEAR = /^0$|^\d+[mhd]$|^\d{4}-\d|(?<![\w.])(?:19[7-9]|20\d)\d\b/

/** Reads a flag such as `--since 7d` as milliseconds since 1970; undefined when it is not given. */
export function timeOf(text: string | undefined): number | undefined {
  if (text === undefined) return undefined
  const time = momentOf(text, Date.now())
  // Date.parse reads 2026-02-30 as a day in March.
  const day = /^\d{4}-\d\d-\d\d/.exec(text)?.[0]
  if (Number.isNaN(time) || !AGE_OR_YEAR.test(text) || (day && !new Date(day).toJSON()?.startsWith(day)))
    throw wrongUsage(`"${text}" is not a valid time`, 'Use 10m, 2h, 7d, 2026-11-22 or 2026-11-22T16:00:00Z.')
  return time
}

/** Returns the text of `--error`. As elsewhere, `-` is standard input. */
export const givenError = async ({ error }: { readonly error?: string | undefined }): Promise<string | undefined> =>
  error === '-' ? (await readInput(error)).text : error
