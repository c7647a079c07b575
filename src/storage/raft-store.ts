import * as promises from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { setImmediate } from 'node:timers/promises'
import { makeDirectory } from '../common/files/index.ts'
import { type Clock, codeOf, DAY_MS, type Done, failed, ok, type Result, SwarmError } from '../common/index.ts'
import {
  encodeBatch,
  encodeRecord,
  encodeState,
  follow,
  imageOf,
  type RaftBatch,
  type RaftFound,
  type RaftImage,
  type RaftState,
  type RaftStore,
  type Recovered,
  recovering,
  refusal,
} from '../raft/index.ts'
import { explain } from './database-file.ts'

/** The file system functions used here; tests pass in failing ones, or ones that lose power. */
export interface RaftFs {
  open(file: string, flags: 'r' | 'w', mode?: number): Promise<RaftHandle>
  readFile(file: string): Promise<Buffer>
  readdir(directory: string): Promise<readonly string[]>
  link(file: string, other: string): Promise<void>
  rename(file: string, other: string): Promise<void>
  unlink(file: string): Promise<void>
}

export interface RaftHandle {
  write(bytes: Uint8Array, from: number, length: number, at: number): Promise<{ readonly bytesWritten: number }>
  truncate(size: number): Promise<void>
  sync(): Promise<void>
  datasync(): Promise<void>
  close(): Promise<void>
}

export const systemFs: RaftFs = promises
const LOG = 'raft.wal'
const DRAFT = `${LOG}.new`

/** An open file, and how much of it is synced. */
interface SyncedFile {
  readonly handle: RaftHandle
  readonly size: number
}

/** How long the old log of a group is kept after leaving it. Milliseconds. */
const KEPT_MS = 7 * DAY_MS
const ASIDE = /^(?:old-.*|corrupt)-(\d+)\.wal$/

/** The folder of a node's Raft state: files appear in it completely, and for this user only. */
class RaftPlace {
  readonly #fs: RaftFs
  readonly #directory: string

  constructor(directory: string, fs: RaftFs) {
    this.#fs = fs
    this.#directory = directory
  }

  get log(): string {
    return this.#pathOf(LOG)
  }

  #pathOf(name: string): string {
    return join(this.#directory, name)
  }

  async make(): Promise<void> {
    try {
      await this.#fs.readdir(this.#directory)
    } catch (thrown) {
      if (codeOf(thrown) !== 'ENOENT') throw thrown
      makeDirectory(this.#directory)
      await this.#syncFolder(dirname(this.#directory))
    }
  }

  /** Returns undefined when there is no log. */
  async read(): Promise<Buffer | undefined> {
    try {
      return await this.#fs.readFile(this.log)
    } catch (thrown) {
      if (codeOf(thrown) === 'ENOENT') return undefined
      throw thrown
    }
  }

  /** Writes and syncs a draft of the log; `publish` or `discard` must follow. */
  async draft(parts: Iterable<Uint8Array>): Promise<SyncedFile> {
    const handle = await this.#fs.open(this.#pathOf(DRAFT), 'w', 0o600)
    let size = 0
    try {
      for (const part of parts) {
        await writeAll(handle, part, size)
        size += part.length
      }
      await handle.sync()
      return { handle, size }
    } catch (thrown) {
      await this.discard({ handle, size })
      throw thrown
    }
  }

  async discard({ handle }: SyncedFile): Promise<void> {
    await handle.close().catch(() => {})
    await this.#fs.unlink(this.#pathOf(DRAFT)).catch(() => {})
  }

  /** Replaces the log by its draft. After a failure it is unknown whether that lasts. */
  async publish(): Promise<void> {
    await this.#fs.rename(this.#pathOf(DRAFT), this.log)
    await this.#syncFolder(this.#directory)
  }

  /** Gives the log a second name, so that it always exists under its own. */
  async copyAside(group: string, now: number): Promise<void> {
    const names = await this.#fs.readdir(this.#directory)
    if (!names.includes(LOG)) return
    const aside = this.#pathOf(asideName(`old-${group.replaceAll(/[^\w-]/g, '_').slice(0, 64)}`, now, names))
    try {
      await this.#fs.link(this.log, aside)
    } catch {
      // On file systems without hard links a crash between two renames leaves only the old name.
      await this.#fs.rename(this.log, aside)
    }
  }

  /** Returns the new name of the damaged log. */
  async putAside(now: number): Promise<string> {
    const aside = this.#pathOf(asideName('corrupt', now, await this.#fs.readdir(this.#directory)))
    await this.#fs.rename(this.log, aside)
    await this.#syncFolder(this.#directory)
    return aside
  }

  /** Removes drafts of an earlier process, and logs that were set aside long ago. */
  async sweep(now: number): Promise<void> {
    for (const name of await this.#fs.readdir(this.#directory)) {
      const since = Number(ASIDE.exec(name)?.[1] ?? now)
      if (name.endsWith('.new') || now - since > KEPT_MS) await this.#fs.unlink(this.#pathOf(name))
    }
  }

  async #syncFolder(directory: string): Promise<void> {
    // Windows cannot open folders, and syncs their entries itself.
    if (process.platform === 'win32') return
    const handle = await this.#fs.open(directory, 'r')
    try {
      await handle.sync()
    } finally {
      await handle.close()
    }
  }
}

/** Repeats until everything is written: a nearly full disk accepts a part, and reports the error at the next try. */
async function writeAll(handle: RaftHandle, bytes: Uint8Array, position: number): Promise<void> {
  for (let done = 0; done < bytes.length;) {
    const { bytesWritten } = await handle.write(bytes, done, bytes.length - done, position + done)
    if (bytesWritten === 0) throw Object.assign(new Error('the log is closed'), { code: 'ENOSPC' })
    done += bytesWritten
  }
}

/** Returns a free name: the second of two in one millisecond gets a slightly later time. */
function asideName(prefix: string, now: number, taken: readonly string[]): string {
  let at = now
  while (taken.includes(`${prefix}-${at}.wal`)) at += 1
  return `${prefix}-${at}.wal`
}

/** Smaller files are not rewritten. Bytes. */
const COMPACT_BYTES_MIN = 1024 * 1024
/** Factor since the last rewrite: while the state keeps its size, rewriting adds a third to all writes. */
const COMPACT_GROWTH = 4

interface Whole {
  readonly place: RaftPlace
  readonly swarm: string
  readonly image: RaftImage
  /** Called between syncing the new file and renaming it. */
  readonly before?: () => Promise<void>
}

/** The log file of one member, open for writing, with the state it describes. Unusable after an error. */
class RaftLogFile {
  readonly #place: RaftPlace
  readonly #swarm: string
  readonly #image: RaftImage
  #file: SyncedFile
  #compactAt: number

  private constructor({ image, place, swarm }: Whole, file: SyncedFile) {
    this.#place = place
    this.#swarm = swarm
    this.#image = image
    this.#file = file
    this.#compactAt = compactAt(file)
  }

  /** Replaces the file by one with the given state. */
  static async write(whole: Whole): Promise<RaftLogFile> {
    const { before, image, place, swarm } = whole
    const file = await place.draft(encodeState(image.state, swarm))
    try {
      await before?.()
      await place.publish()
      return new RaftLogFile(whole, file)
    } catch (thrown) {
      await place.discard(file)
      throw thrown
    }
  }

  /** Applies the batches to the state; `append` writes them to the file. */
  follow(batches: readonly RaftBatch[]): void {
    for (const batch of batches) follow(this.#image, batch)
  }

  /** Writes one record and syncs. */
  async append(batches: readonly string[]): Promise<void> {
    const { handle, size } = this.#file
    const bytes = encodeRecord(batches)
    try {
      await writeAll(handle, bytes, size)
    } catch (thrown) {
      // Removes a partial record, which would use up the remaining space; opening the file removes it too.
      await handle.truncate(size).catch(() => {})
      throw thrown
    }
    await handle.datasync()
    this.#file = { handle, size: size + bytes.length }
  }

  /** Rewrites the file when most of it is outdated. */
  async compact(): Promise<void> {
    if (this.#file.size < this.#compactAt) return
    const old = this.#file
    let file: SyncedFile
    try {
      file = await this.#place.draft(encodeState(this.#image.state, this.#swarm))
    } catch {
      // A disk without space for a second file may still have some for the next record.
      this.#compactAt = old.size * 2
      return
    }
    // Closed first: Windows does not replace an open file.
    await old.handle.close()
    this.#file = file
    this.#compactAt = compactAt(file)
    await this.#place.publish()
  }

  close(): Promise<void> {
    return this.#file.handle.close()
  }
}

const compactAt = ({ size }: SyncedFile): number => Math.max(COMPACT_BYTES_MIN, size * COMPACT_GROWTH)

export interface RaftStoreOptions {
  /** Created when missing. Contains `raft.wal`, and for a week files that were set aside. */
  readonly directory: string
  /** Public tag of the swarm that the state belongs to. */
  readonly swarm: string
  readonly clock: Clock
  readonly fs?: RaftFs
}

interface Write {
  readonly batch: RaftBatch
  readonly text: string
  readonly done: Done<void>
}

type Job = { readonly write: Write } | { readonly write?: undefined; readonly run: () => Promise<void> }

/** Length of one record; in a longer one the first writes would wait too long. Characters. */
const GROUP_LENGTH_MAX = 1024 * 1024
/** Records read at a time during recovery, so that other work can run. */
const RECORDS_PER_TURN = 32

const stopping = (): SwarmError => new SwarmError('SWARM_STOPPING', 'the Raft log is not open')

/**
 * The Raft state of a node in one append-only file. Writes requested during a sync share the next one. File
 * operations run in libuv's thread pool, so a hanging disk delays only its own calls.
 */
export function openRaftStore(options: RaftStoreOptions): RaftStore {
  return new DiskStore(options)
}

class DiskStore implements RaftStore {
  readonly #clock: Clock
  readonly #swarm: string
  readonly #place: RaftPlace
  readonly #jobs: Job[] = []
  #isRunning = false
  #isOpen = false
  #log: RaftLogFile | undefined
  /** Why there is no log. */
  #why = stopping()
  #group = 'unknown'

  constructor({ clock, directory, fs = systemFs, swarm }: RaftStoreOptions) {
    this.#clock = clock
    this.#swarm = swarm
    this.#place = new RaftPlace(directory, fs)
  }

  open(): Promise<RaftFound> {
    return new Promise((resolve, reject) => {
      const refused = (thrown: unknown): void => {
        this.#why = this.#explain(thrown)
        reject(this.#why)
      }
      this.#ask({ run: () => this.#open().then(resolve, refused) })
    })
  }

  create(state: RaftState, done: Done<void>): void {
    const image = imageOf(state)
    this.#ask({ run: async () => done(this.#isOpen ? await this.#create(image) : failed(this.#why)) })
  }

  write(batch: RaftBatch, done: Done<void>): void {
    this.#ask({ write: { batch, text: encodeBatch(batch), done } })
  }

  close(): Promise<void> {
    return new Promise((resolve) => {
      this.#ask({ run: () => this.#shut(stopping()).then(resolve) })
    })
  }

  #ask(job: Job): void {
    this.#jobs.push(job)
    if (this.#isRunning) return
    this.#isRunning = true
    void this.#run()
  }

  async #run(): Promise<void> {
    // Answers come after the call returned.
    await Promise.resolve()
    for (let job = this.#jobs.shift(); job; job = this.#jobs.shift()) {
      if (job.write) await this.#append(this.#groupFrom(job.write))
      else await job.run()
    }
    this.#isRunning = false
  }

  /** Returns this write and the ones waiting directly behind it. */
  #groupFrom(first: Write): readonly Write[] {
    const group = [first]
    for (let length = first.text.length; length < GROUP_LENGTH_MAX;) {
      const next = this.#jobs[0]?.write
      if (!next) break
      this.#jobs.shift()
      group.push(next)
      length += next.text.length
    }
    return group
  }

  async #append(group: readonly Write[]): Promise<void> {
    const log = this.#log
    // Outside the error handling: a batch that does not continue the log is a bug.
    log?.follow(group.map(({ batch }) => batch))
    const result = log ? await this.#tried(() => log.append(group.map(({ text }) => text))) : failed(this.#why)
    for (const { done } of group) done(result)
    if (log && result.ok) await this.#tried(() => log.compact())
  }

  /** After a failure there is no log until one is opened or created. */
  async #tried(act: () => Promise<void>): Promise<Result<void>> {
    try {
      await act()
      return ok(undefined)
    } catch (thrown) {
      await this.#drop(this.#explain(thrown))
      return failed(this.#why)
    }
  }

  async #open(): Promise<RaftFound> {
    await this.#shut(stopping())
    const place = this.#place
    await place.make()
    const found = await this.#recover()
    if (found.kind === 'newer' || found.kind === 'foreign') throw refusal(found, place.log)
    const now = this.#clock.now()
    await place.sweep(now)
    // Rewrites the file without its cut end: data that was read may never have reached the disk, as after a failed
    // sync.
    if (found.kind === 'state') await this.#replace(imageOf(found.state))
    else this.#why = new SwarmError('SWARM_INTERNAL', 'there is no Raft log yet, `create` comes first')
    const kept = found.kind === 'damaged' ? await place.putAside(now) : ''
    this.#isOpen = true
    return found.kind === 'damaged'
      ? { kind: 'damaged', why: `${place.log} was damaged (${found.why}); it is kept as ${kept}` }
      : found
  }

  async #recover(): Promise<Recovered> {
    const bytes = await this.#place.read()
    if (!bytes) return { kind: 'nothing' }
    const steps = recovering(bytes, this.#swarm)
    for (let record = 1; ; record++) {
      const step = steps.next()
      if (step.done) return step.value
      if (record % RECORDS_PER_TURN === 0) await setImmediate()
    }
  }

  #create(image: RaftImage): Promise<Result<void>> {
    const group = this.#group
    return this.#tried(() => this.#replace(image, () => this.#place.copyAside(group, this.#clock.now())))
  }

  async #replace(image: RaftImage, aside?: () => Promise<void>): Promise<void> {
    const before = async (): Promise<void> => {
      await this.#drop(stopping())
      await aside?.()
    }
    this.#log = await RaftLogFile.write({ place: this.#place, swarm: this.#swarm, image, before })
    this.#group = image.state.group
  }

  async #shut(why: SwarmError): Promise<void> {
    this.#isOpen = false
    await this.#drop(why)
  }

  async #drop(why: SwarmError): Promise<void> {
    const log = this.#log
    this.#log = undefined
    this.#why = why
    await log?.close().catch(() => {})
  }

  #explain(thrown: unknown): SwarmError {
    return explain(thrown, this.#place.log)
  }
}
