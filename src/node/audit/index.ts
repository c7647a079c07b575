import { appendFile, type FileHandle, open, readFile, rename } from 'node:fs/promises'
import { basename, dirname } from 'node:path'
import {
  type AuditAction,
  type AuditEntry,
  type AuditEvent,
  type AuditFilter,
  type AuditPage,
  type Clock,
  Coalescer,
  codeOf,
  firstChars,
  isObject,
  readJson,
  sha256,
} from '../../common/index.ts'
import { fileReason, readTextIfThere, stateError } from '../../common/files/index.ts'

/*
 * The hash chain of the audit log. Each line contains its number, the hash of the line before, and its own hash over
 * all of that, so a changed, removed, inserted or moved line does not fit its neighbours. Pure.
 */

/** Number and hash that the next line refers to. */
export interface Head {
  readonly seq: number
  readonly hash: string
}

/** The head of an empty log. */
export const ROOT: Head = { seq: 0, hash: '0'.repeat(64) }

/** Greatest length of one field; more belongs in the node's log. UTF-16 units. */
const FIELD_MAX = 400

interface ChainedEntry {
  readonly seq: number
  readonly prev: string
  readonly entry: AuditEntry
  readonly hash: string
}

const cut = (text: string): string => (text.length > FIELD_MAX ? `${firstChars(text, FIELD_MAX)}…` : text)

export function link(head: Head, auditEvent: AuditEvent, at: string): { readonly line: string; readonly head: Head } {
  const { action, actor, detail, subject } = auditEvent
  const entry: AuditEntry = {
    at,
    action,
    actor: cut(actor),
    subject: cut(subject),
    ...(detail === undefined ? {} : { detail: cut(detail) }),
  }
  const seq = head.seq + 1
  const hash = sha256(body(seq, head.hash, entry))
  return { line: render({ seq, prev: head.hash, entry, hash }), head: { seq, hash } }
}

const body = (seq: number, prev: string, { action, actor, at, detail, subject }: AuditEntry): string =>
  JSON.stringify({ seq, prev, at, action, actor, subject, detail })

const render = ({ entry, hash, prev, seq }: ChainedEntry): string =>
  `${body(seq, prev, entry).slice(0, -1)},"hash":"${hash}"}`

/** Returns undefined for a line that this program did not write in this form. */
export function parseLine(line: string): ChainedEntry | undefined {
  const read = readJson(line)
  if (!isObject(read)) return undefined
  const { action, actor, at, detail, hash, prev, seq, subject } = read
  if (typeof seq !== 'number' || !isText(prev) || !isText(hash) || !isText(at) || !isText(actor)) return undefined
  // A later version may know more actions; its lines stay readable.
  if (!isText(action) || !isText(subject) || !(detail === undefined || isText(detail))) return undefined
  const entry = { at, action: action as AuditAction, actor, subject, ...(detail === undefined ? {} : { detail }) }
  const linked = { seq, prev, entry, hash }
  return render(linked) === line ? linked : undefined
}

const isText = (value: unknown): value is string => typeof value === 'string'

/**
 * Returns why the line does not continue the chain, or undefined when it does. `before` is undefined for the oldest
 * kept line.
 */
export function faultOf(linked: ChainedEntry, before: Head | undefined): string | undefined {
  if (sha256(body(linked.seq, linked.prev, linked.entry)) !== linked.hash) return 'was changed: its hash does not fit'
  if (before === undefined) return undefined
  if (linked.seq !== before.seq + 1) return `has number ${linked.seq} after ${before.seq}`
  return linked.prev === before.hash ? undefined : 'does not follow the line before it'
}

/** Older files kept beside the current one. */
const OLDER_FILES = 7

/** Oldest first, the current one last. */
export const filesOf = (file: string): readonly string[] => [
  ...Array.from({ length: OLDER_FILES }, (_, n) => `${file}.${OLDER_FILES - n}`),
  file,
]

/**
 * Returns the matching entries of all files, verifying each line. `known`: the end of the chain according to its
 * writer; shows missing lines at the end. Throws SWARM_STATE_DIR when a file exists and cannot be read.
 */
export async function readAudit(
  file: string,
  { action, limit, since }: AuditFilter,
  known?: Head,
): Promise<AuditPage> {
  const entries: AuditEntry[] = []
  let lines = 0
  let head: Head | undefined
  /** Only the first fault is reported. */
  let fault: string | undefined
  const files = filesOf(file)
  for (const one of files) {
    // Text after the last line feed is being written, or was cut by a power failure.
    for (const [at, line] of (await readTextIfThere(one)).split('\n').slice(0, -1).entries()) {
      const place = `${basename(one)} line ${at + 1}`
      const linked = parseLine(line)
      if (!linked) {
        fault ??= `${place} does not have the format of the log`
        continue
      }
      // The oldest file may start mid-chain, because older files were rotated out.
      const isCut = one === files[0] && linked.seq > 1
      const why = faultOf(linked, head ?? (isCut ? undefined : ROOT))
      if (why) fault ??= `${place} ${why}`
      lines += 1
      head = linked
      const { entry } = linked
      if ((!action || entry.action === action) && (!since || entry.at >= since)) entries.push(entry)
    }
  }
  const { hash, seq } = head ?? ROOT
  // Lines after the known one were written while the file was read.
  if (known && known.seq >= seq && known.hash !== hash)
    fault ??= `the last lines are missing: entry ${known.seq} was written, but ${seq} is the last one`
  const chain =
    fault === undefined
      ? ({ ok: true, entries: lines, head: head?.hash ?? null } as const)
      : ({ ok: false, why: fault } as const)
  return { entries: entries.slice(-limit), chain }
}

/** Size at which the file is rotated: about 2,000 entries. All files together take 4 MiB. */
const FILE_BYTES_MAX = 512 * 1024
/** Maximum number of lines buffered while the disk fails. Users cause only a few an hour. */
const PENDING_MAX = 1_000

interface AuditOptions {
  readonly file: string
  readonly clock: Clock
  /** Called once when lines cannot be written, and with null when they can again. */
  readonly onTrouble: (why: string | null) => void
  readonly bytesMax?: number
  /** Called for each event that is recorded. */
  readonly heard?: (auditEvent: AuditEvent) => void
}

/** Throws SWARM_STATE_DIR when the file cannot be opened. */
export async function openAuditLog(options: AuditOptions): Promise<AuditLog> {
  try {
    await appendFile(options.file, '', { mode: 0o600 })
    const handle = await open(options.file, 'r+')
    await handle.chmod(0o600)
    const { head, size } = await readEnd(options.file)
    return new AuditLog(options, handle, head, size)
  } catch (error) {
    throw stateError(options.file, error)
  }
}

/** Returns the end of the last complete line. A partial line comes from a power failure and was never acknowledged. */
async function readEnd(file: string): Promise<{ readonly head: Head; readonly size: number }> {
  let size: number | undefined
  for (const one of [...filesOf(file)].reverse()) {
    const bytes = await readFile(one).catch(() => undefined)
    if (bytes === undefined) continue
    const end = bytes.lastIndexOf(0x0a) + 1
    size ??= end
    for (const line of bytes.toString('utf8', 0, end).split('\n').reverse()) {
      const linked = parseLine(line)
      // An invalid line stays, and is reported when the log is read.
      if (linked) return { head: { seq: linked.seq, hash: linked.hash }, size }
    }
  }
  return { head: ROOT, size: size ?? 0 }
}

/** The audit log: events that change who may do what, in order. One process writes it, under its lock. */
export class AuditLog {
  readonly #options: AuditOptions
  readonly #pending: string[] = []
  #handle: FileHandle
  #head: Head
  #size: number
  #lost = 0
  #trouble: string | null = null
  /** True while the file may end in a partial line: after a start, or after a failed write. */
  #mayBeTorn = true
  readonly #writer = new Coalescer(() => this.#flush().catch((error: unknown) => this.#setTrouble(fileReason(error))))

  constructor(options: AuditOptions, handle: FileHandle, head: Head, size: number) {
    this.#options = options
    this.#handle = handle
    this.#head = head
    this.#size = size
  }

  /** Number and hash of the last entry, which the node's log records too; undefined for a new log. */
  get end(): string | undefined {
    return this.#head.seq === 0 ? undefined : `entry ${this.#head.seq}, ${this.#head.hash}`
  }

  /** Resolves when the event is on disk, or buffered if the disk fails: the audit log never blocks a node. */
  record(auditEvent: AuditEvent): Promise<void> {
    if (this.#pending.length >= PENDING_MAX) this.#lost += 1
    else this.#push(auditEvent)
    this.#options.heard?.(auditEvent)
    return this.#writer.run()
  }

  async read(filter: AuditFilter): Promise<AuditPage> {
    await this.#writer.settled
    const isWhole = this.#pending.length === 0
    return readAudit(this.#options.file, filter, isWhole ? this.#head : undefined)
  }

  async close(): Promise<void> {
    await this.#writer.run()
    await this.#handle.close()
  }

  #push(auditEvent: AuditEvent): void {
    const { head, line } = link(this.#head, auditEvent, new Date(this.#options.clock.now()).toISOString())
    this.#head = head
    this.#pending.push(`${line}\n`)
  }

  /** Writes and syncs the waiting lines together. Lines that arrive meanwhile wait for the next call. */
  async #flush(): Promise<void> {
    const count = this.#pending.length
    if (count === 0) return
    await this.#write(Buffer.from(this.#pending.join('')))
    this.#pending.splice(0, count)
    this.#setTrouble(null)
    if (this.#lost === 0) return
    this.#push({ action: 'audit-lost', actor: 'this node', subject: `${this.#lost} entries` })
    this.#lost = 0
    await this.#flush()
  }

  /** Writes at a fixed position, so that a partial line is overwritten when the disk has space again. */
  async #write(bytes: Buffer): Promise<void> {
    // Another program, such as logrotate, may have emptied the file. A write beyond its end would leave zeros.
    this.#size = Math.min(this.#size, (await this.#handle.stat()).size)
    if (this.#size > 0 && this.#size + bytes.length > (this.#options.bytesMax ?? FILE_BYTES_MAX)) await this.#rotate()
    if (this.#mayBeTorn) await this.#handle.truncate(this.#size)
    this.#mayBeTorn = true
    let written = 0
    while (written < bytes.length) {
      const { bytesWritten } = await this.#handle.write(bytes, written, bytes.length - written, this.#size + written)
      written += bytesWritten
    }
    await this.#handle.datasync()
    this.#mayBeTorn = false
    this.#size += bytes.length
  }

  /** Removes the oldest file; the chain continues in the new one. */
  async #rotate(): Promise<void> {
    const { file } = this.#options
    const files = filesOf(file)
    // Created before anything is moved: on a full disk the oldest file must not be lost again and again.
    const fresh = await open(`${file}.new`, 'w+', 0o600)
    for (let n = 1; n < files.length; n++) await rename(files[n] ?? '', files[n - 1] ?? '').catch(ignoreMissing)
    await rename(`${file}.new`, file)
    await this.#handle.close()
    this.#handle = fresh
    this.#size = 0
    const folder = await open(dirname(file), 'r')
    await folder.sync().finally(() => folder.close())
  }

  #setTrouble(trouble: string | null): void {
    if (trouble === this.#trouble) return
    this.#trouble = trouble
    this.#options.onTrouble(trouble)
  }
}

function ignoreMissing(error: unknown): void {
  if (codeOf(error) !== 'ENOENT') throw error
}

/** Audit entries searched for duplicates; a starting node replays fewer Raft entries than this. */
const SEARCHED_MAX = 2_000
/** The name of a log entry, as `cluster/leadership/server.ts` writes it. */
const ENTRY = /\bentry ([0-9a-z]{1,16}-\d+)$/

/**
 * repeatedIn returns a function that tells whether a Raft entry is already in the audit log, because a restart applies
 * entries again. Other events never count as repeated.
 */
export async function repeatedIn(audit: Pick<AuditLog, 'read'>): Promise<(auditEvent: AuditEvent) => boolean> {
  const { entries } = await audit.read({ limit: SEARCHED_MAX })
  const entryOf = ({ detail }: Pick<AuditEvent, 'detail'>): string | undefined => ENTRY.exec(detail ?? '')?.[1]
  const known = new Set(entries.flatMap((entry) => entryOf(entry) ?? []))
  return (auditEvent) => {
    const entry = entryOf(auditEvent)
    if (entry === undefined) return false
    const isKnown = known.has(entry)
    known.add(entry)
    return isKnown
  }
}
