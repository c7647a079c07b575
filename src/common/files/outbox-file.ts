import { open, rename } from 'node:fs/promises'
import { dirname } from 'node:path'
import { readJson, SwarmError } from '../index.ts'
import { readTextIfThere, tryRemove } from './basics.ts'
import { stateError } from './state-error.ts'

export interface OutboxOptions<Entry> {
  readonly file: string
  /** Maximum number of entries and of bytes; the queue is full when either is reached. */
  readonly entriesMax: number
  readonly bytesMax: number
  /** Returns undefined for an invalid line: cut off, or of another version. */
  readonly read: (value: unknown) => Entry | undefined
}

/** A queue on disk, as JSON lines: an entry is synced before `add` resolves, so a line cut by a crash is ignored. */
export class OutboxFile<Entry> {
  readonly #options: OutboxOptions<Entry>
  #entries: Entry[]
  #bytes: number
  /** True after a crash or a failed append, which may have left a line without its end. */
  #mayBeTorn: boolean
  #queue: Promise<unknown> = Promise.resolve()

  private constructor(options: OutboxOptions<Entry>, text: string) {
    this.#options = options
    this.#entries = text.split('\n').flatMap((line) => options.read(readJson(line)) ?? [])
    this.#bytes = Buffer.byteLength(text)
    this.#mayBeTorn = text !== '' && !text.endsWith('\n')
  }

  static async open<Entry>(options: OutboxOptions<Entry>): Promise<OutboxFile<Entry>> {
    return new OutboxFile(options, await readTextIfThere(options.file))
  }

  get size(): number {
    return this.#entries.length
  }

  oldest(count: number): readonly Entry[] {
    return this.#entries.slice(0, count)
  }

  add(entry: Entry): Promise<void> {
    return this.#serialized(async () => {
      const line = `${JSON.stringify(entry)}\n`
      const bytes = Buffer.byteLength(line)
      const { bytesMax, entriesMax, file } = this.#options
      if (this.size >= entriesMax || this.#bytes + bytes > bytesMax)
        throw new SwarmError(
          'SWARM_OVERLOADED',
          `${this.size} entries are waiting to be stored, the maximum`,
          'Fix the connection to the memory; see `mcp-swarm memory status`.',
        )
      const text = this.#mayBeTorn ? `\n${line}` : line
      this.#mayBeTorn = true
      await synced(file, 'a', text)
      this.#mayBeTorn = false
      this.#entries.push(entry)
      this.#bytes += bytes
    })
  }

  /** Removes the oldest entries, once they are stored elsewhere. */
  drop(count: number): Promise<void> {
    return this.#serialized(async () => {
      const left = this.#entries.slice(count)
      const text = left.map((entry) => `${JSON.stringify(entry)}\n`).join('')
      const { file } = this.#options
      try {
        await synced(`${file}.new`, 'w', text)
        await rename(`${file}.new`, file)
      } catch (error) {
        tryRemove(`${file}.new`)
        throw stateError(file, error)
      }
      await syncFolder(dirname(file))
      this.#entries = left
      this.#bytes = Buffer.byteLength(text)
    })
  }

  #serialized<Value>(work: () => Promise<Value>): Promise<Value> {
    const done = this.#queue.then(work)
    this.#queue = done.catch(() => undefined)
    return done
  }
}

async function synced(file: string, flag: 'a' | 'w', text: string): Promise<void> {
  try {
    await using handle = await open(file, flag, 0o600)
    await handle.appendFile(text)
    await handle.datasync()
  } catch (error) {
    throw stateError(file, error)
  }
}

async function syncFolder(folder: string): Promise<void> {
  await using handle = await open(folder, 'r')
  // Some systems cannot sync a folder, and need not.
  await handle.sync().catch(() => undefined)
}
