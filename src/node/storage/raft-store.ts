import * as promises from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { setImmediate } from 'node:timers/promises'
import { type Clock, codeOf, DAY_MS, type Done, failed, ok, type Result, SwarmError } from '../../common/index.ts'
import { makeDirectory } from '../../common/files/index.ts'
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
} from '../../swarm/raft/index.ts'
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
/** Names the member and a committed entry that the log has. Without it, a truncated log looks like a torn write. */
const MARK = 'committed'

/** An open file, and how much of it is synced. */
interface SyncedFile {
  readonly handle: RaftHandle
  readonly size: number
}

/** Retention time of a log that was set aside. Milliseconds. */
const KEPT_MS = 7 * DAY_MS
const ASIDE = /^(?:old-.*|corrupt)-(\d+)\.wal$/

/** The directory of a node's Raft state. Files are replaced atomically, and are readable by this user only. */
class RaftDirectory {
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

  /** Not synced, and failures are ignored: an old or missing mark only costs a warning. */
  async writeMark(self: string, index: number): Promise<void> {
    const handle = await this.#fs.open(this.#pathOf(MARK), 'w', 0o600).catch(() => undefined)
    if (!handle) return
    await writeAll(handle, Buffer.from(`${self} ${index}`), 0).catch(() => {})
    await handle.close().catch(() => {})
  }

  /** Returns true if the log ends before the marked entry, and then removes the mark. */
  async isTruncated(state: RaftState): Promise<boolean> {
    const [self, index] = String(await this.#fs.readFile(this.#pathOf(MARK)).catch(() => '')).split(' ')
    const isShort = self === state.self && Number(index) > lastIndex(state)
    if (isShort) await this.#fs.unlink(this.#pathOf(MARK)).catch(() => {})
    return isShort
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

  /** Replaces the log by its draft. After a failure it is unknown whether the rename is durable. */
  async publish(): Promise<void> {
    await this.#fs.rename(this.#pathOf(DRAFT), this.log)
    await this.#syncFolder(this.#directory)
  }

  /** Keeps the old log under a second name. A hard link, so that `raft.wal` exists at every moment. */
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

  /** Removes drafts of an earlier process, and logs that were set aside more than a week ago. */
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

const lastIndex = ({ entries, snapshot }: RaftState): number => snapshot.index + entries.length

/** Retries short writes: a nearly full disk accepts some bytes, and reports the error on the next write. */
async function writeAll(handle: RaftHandle, bytes: Uint8Array, position: number): Promise<void> {
  for (let done = 0; done < bytes.length;) {
    const { bytesWritten } = await handle.write(bytes, done, bytes.length - done, position + done)
    if (bytesWritten === 0) throw Object.assign(new Error('the disk accepted no bytes'), { code: 'ENOSPC' })
    done += bytesWritten
  }
}

/** Returns a free name: the second of two in one millisecond gets a slightly later time. */
function asideName(prefix: string, now: number, taken: readonly string[]): string {
  let at = now
  while (taken.includes(`${prefix}-${at}.wal`)) at += 1
  return `${prefix}-${at}.wal`
}

/** Smaller files are not compacted. Bytes. */
const COMPACT_BYTES_MIN = 1024 * 1024
/** Growth factor that triggers compaction. For a state of constant size, compaction adds a third to the writes. */
const COMPACT_GROWTH = 4

/** The log file, open for writing, with the state that it describes. Unusable after an error. */
interface OpenLog {
  readonly image: RaftImage
  file: SyncedFile
  compactAt: number
}

/** Writes one record and syncs. */
async function append(log: OpenLog, writes: readonly Write[]): Promise<void> {
  const { handle, size } = log.file
  const bytes = encodeRecord(writes.map(({ text }) => text))
  try {
    await writeAll(handle, bytes, size)
  } catch (thrown) {
    // Removes a partial record, which would use up the remaining space; opening the file removes it too.
    await handle.truncate(size).catch(() => {})
    throw thrown
  }
  await handle.datasync()
  log.file = { handle, size: size + bytes.length }
}

const compactAt = ({ size }: SyncedFile): number => Math.max(COMPACT_BYTES_MIN, size * COMPACT_GROWTH)

export interface RaftStoreOptions {
  /** Created when missing. Contains `raft.wal`, its mark, and for a week files that were set aside. */
  readonly directory: string
  /** Public tag of the swarm that the state belongs to. */
  readonly swarm: string
  readonly clock: Clock
  readonly fs?: RaftFs
  /** Called when opening finds that confirmed writes are lost. A torn last write was never confirmed. */
  readonly onLoss?: (why: string) => void
}

interface Write {
  readonly batch: RaftBatch
  readonly text: string
  readonly done: Done<void>
}

type Job = { readonly write: Write } | { readonly write?: undefined; readonly run: () => Promise<void> }

/** Limit of the writes grouped into one record, so that the first does not wait too long. Characters. */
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
  readonly #folder: RaftDirectory
  readonly #onLoss: RaftStoreOptions['onLoss']
  readonly #jobs: Job[] = []
  #isRunning = false
  #isOpen = false
  #log: OpenLog | undefined
  /** The error that calls get while there is no open log. */
  #failure = stopping()
  #group = 'unknown'

  constructor({ clock, directory, fs = systemFs, onLoss, swarm }: RaftStoreOptions) {
    this.#onLoss = onLoss
    this.#clock = clock
    this.#swarm = swarm
    this.#folder = new RaftDirectory(directory, fs)
  }

  open(): Promise<RaftFound> {
    return new Promise((resolve, reject) => {
      const refused = (thrown: unknown): void => {
        this.#failure = explain(thrown, this.#folder.log)
        reject(this.#failure)
      }
      this.#enqueue({ run: () => this.#open().then(resolve, refused) })
    })
  }

  create(state: RaftState, done: Done<void>): void {
    const image = imageOf(state)
    const replace = (): Promise<void> => this.#replace(image, { keepsOld: true })
    this.#enqueue({ run: async () => done(this.#isOpen ? await this.#attempt(replace) : failed(this.#failure)) })
  }

  write(batch: RaftBatch, done: Done<void>): void {
    this.#enqueue({ write: { batch, text: encodeBatch(batch), done } })
  }

  close(): Promise<void> {
    return new Promise((resolve) => {
      this.#enqueue({ run: () => this.#close().then(resolve) })
    })
  }

  #enqueue(job: Job): void {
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
    if (log) for (const { batch } of group) follow(log.image, batch)
    const result = log ? await this.#attempt(() => append(log, group)) : failed(this.#failure)
    for (const { done } of group) done(result)
    if (!log || !result.ok) return
    const committed = group.findLast(({ batch }) => batch.checkpoint)?.batch.checkpoint?.index
    if (committed !== undefined) {
      const { state } = log.image
      // An observer's checkpoint is ahead of its entries.
      await this.#folder.writeMark(state.self, Math.min(committed, lastIndex(state)))
    }
    await this.#attempt(() => this.#compact(log))
  }

  /** Rewrites the file when most of it is outdated. */
  async #compact(log: OpenLog): Promise<void> {
    if (log.file.size < log.compactAt) return
    const file = await this.#folder.draft(encodeState(log.image.state, this.#swarm)).catch(() => undefined)
    // A disk without space for a second file may still have some for the next record.
    log.compactAt = file ? compactAt(file) : log.file.size * 2
    if (!file) return
    // Closed first: Windows does not replace an open file.
    await log.file.handle.close()
    log.file = file
    await this.#folder.publish()
  }

  /** Runs a file operation. A failure closes the log until it is opened or created again. */
  async #attempt(act: () => Promise<void>): Promise<Result<void>> {
    try {
      await act()
      return ok(undefined)
    } catch (thrown) {
      await this.#drop(explain(thrown, this.#folder.log))
      return failed(this.#failure)
    }
  }

  async #open(): Promise<RaftFound> {
    await this.#close()
    const folder = this.#folder
    await folder.make()
    const found = await this.#recover()
    if (found.kind === 'newer' || found.kind === 'foreign') throw refusal(found, folder.log)
    const now = this.#clock.now()
    await folder.sweep(now)
    if (found.kind === 'damaged') this.#onLoss?.(`${folder.log} cannot be used`)
    if (found.kind === 'state' && (await folder.isTruncated(found.state)))
      this.#onLoss?.(`${folder.log} was truncated`)
    // Rewrites the file, which drops a torn tail and syncs the rest: after a failed sync, data that was just read may
    // exist only in the page cache.
    if (found.kind === 'state') await this.#replace(imageOf(found.state))
    else this.#failure = new SwarmError('SWARM_INTERNAL', 'there is no Raft log yet, `create` comes first')
    const kept = found.kind === 'damaged' ? await folder.putAside(now) : ''
    this.#isOpen = true
    return found.kind === 'damaged'
      ? { kind: 'damaged', why: `${folder.log} was damaged (${found.why}); it is kept as ${kept}` }
      : found
  }

  async #recover(): Promise<Recovered> {
    const bytes = await this.#folder.read()
    if (!bytes) return { kind: 'nothing' }
    // A log is created atomically with its first records.
    if (bytes.length === 0) this.#onLoss?.(`${this.#folder.log} is empty`)
    const steps = recovering(bytes, this.#swarm)
    for (let record = 1; ; record++) {
      const step = steps.next()
      if (step.done) return step.value
      if (record % RECORDS_PER_TURN === 0) await setImmediate()
    }
  }

  /** Replaces the file by one with this state. With `keepsOld`, the old one stays under another name. */
  async #replace(image: RaftImage, { keepsOld = false } = {}): Promise<void> {
    const folder = this.#folder
    const file = await folder.draft(encodeState(image.state, this.#swarm))
    try {
      await this.#drop(stopping())
      if (keepsOld) await folder.copyAside(this.#group, this.#clock.now())
      await folder.publish()
    } catch (thrown) {
      await folder.discard(file)
      throw thrown
    }
    this.#log = { image, file, compactAt: compactAt(file) }
    this.#group = image.state.group
  }

  async #close(): Promise<void> {
    this.#isOpen = false
    await this.#drop(stopping())
  }

  async #drop(why: SwarmError): Promise<void> {
    const log = this.#log
    this.#log = undefined
    this.#failure = why
    await log?.file.handle.close().catch(() => {})
  }
}
