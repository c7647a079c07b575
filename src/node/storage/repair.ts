import { closeSync, existsSync, fstatSync, openSync, readSync, renameSync, rmSync } from 'node:fs'
import { dirname } from 'node:path'
import type { Database } from 'better-sqlite3'
import { syncDirectory } from '../../common/files/index.ts'
import { connect, disconnect, PAGE_BYTES } from './connection.ts'
import { COMPANIONS, removeDatabase, suspectMark } from './database-file.ts'
import { checksum, knowledgeLayout, type RevisionRow } from './knowledge-schema.ts'
import { knowledgeWrites } from './knowledge-write.ts'

/** WAL format: a header of 32 bytes, then frames of 24 bytes and a page (sqlite.org/fileformat2.html, 4). */
const LOG_HEADER_BYTES = 32
const FRAME_HEADER_BYTES = 24
const FRAME_BYTES = FRAME_HEADER_BYTES + PAGE_BYTES
const LOG_MAGIC = 0x377f0682

/** Reads the pages of a database file and its WAL without SQLite, assuming PAGE_BYTES. The caller must close it. */
class PageImages {
  readonly #file: number | undefined
  readonly #log: number | undefined
  /** Offset in the WAL of each page's newest committed image. */
  readonly #newest = new Map<number, number>()
  readonly #frames: number[] = []

  constructor(file: string) {
    this.#file = openIfThere(file)
    this.#log = openIfThere(`${file}-wal`)
    this.#readLog()
  }

  /** Yields every page of the file, then every committed frame of the WAL, oldest first. */
  *all(): Generator<Buffer> {
    const count = this.#file === undefined ? 0 : Math.ceil(fstatSync(this.#file).size / PAGE_BYTES)
    for (let page = 1; page <= count; page++) yield this.inFile(page) as Buffer
    for (const offset of this.#frames) {
      const image = read(this.#log, offset)
      if (image) yield image
    }
  }

  /** Returns the current image: from the WAL if it has the page, else from the file. */
  current(page: number): Buffer | undefined {
    const offset = this.#newest.get(page)
    return offset === undefined ? this.inFile(page) : read(this.#log, offset)
  }

  inFile(page: number): Buffer | undefined {
    return read(this.#file, (page - 1) * PAGE_BYTES)
  }

  close(): void {
    for (const fd of [this.#file, this.#log]) if (fd !== undefined) closeSync(fd)
  }

  /** Frames are valid while they have the WAL's salts, up to the last one that ends a commit. */
  #readLog(): void {
    if (this.#log === undefined) return
    const header = readBytes(this.#log, 0, LOG_HEADER_BYTES + FRAME_HEADER_BYTES)
    if (header.length < LOG_HEADER_BYTES + FRAME_HEADER_BYTES) return
    // If the header is broken, the first frame's salts are the best guess.
    const salts = isLogHeader(header) ? header.subarray(16, 24) : header.subarray(40, 48)
    let committed = 0
    const frames: { readonly page: number; readonly offset: number }[] = []
    for (let offset = LOG_HEADER_BYTES; ; offset += FRAME_BYTES) {
      const frame = readBytes(this.#log, offset, FRAME_HEADER_BYTES)
      if (frame.length < FRAME_HEADER_BYTES || !frame.subarray(8, 16).equals(salts)) break
      frames.push({ page: frame.readUInt32BE(0), offset: offset + FRAME_HEADER_BYTES })
      if (frame.readUInt32BE(4) !== 0) committed = frames.length
    }
    for (const { page, offset } of frames.slice(0, committed)) {
      this.#newest.set(page, offset)
      this.#frames.push(offset)
    }
  }
}

/** True for a non-empty WAL that SQLite would ignore because of an invalid header. */
export function hasBrokenLog(file: string): boolean {
  const fd = openIfThere(`${file}-wal`)
  if (fd === undefined) return false
  try {
    const header = readBytes(fd, 0, LOG_HEADER_BYTES)
    // All zeros: the machine stopped before the first commit of this WAL.
    return header.length === LOG_HEADER_BYTES && !isLogHeader(header) && header.some((byte) => byte !== 0)
  } finally {
    closeSync(fd)
  }
}

// The lowest bit of the magic number gives the byte order of the checksums.
const isLogHeader = (header: Buffer): boolean => header.readUInt32BE(0) >>> 1 === LOG_MAGIC >>> 1

const openIfThere = (file: string): number | undefined => (existsSync(file) ? openSync(file, 'r') : undefined)

/** Returns a page, padded with zeros if the file ends within it; undefined when it ends before, or cannot be read. */
function read(fd: number | undefined, offset: number): Buffer | undefined {
  if (fd === undefined || offset < 0) return undefined
  const bytes = readBytes(fd, offset, PAGE_BYTES)
  return bytes.length === 0 ? undefined : Buffer.concat([bytes], PAGE_BYTES)
}

function readBytes(fd: number, offset: number, length: number): Buffer {
  const buffer = Buffer.alloc(length)
  try {
    return buffer.subarray(0, readSync(fd, buffer, 0, length, offset))
  } catch {
    // An unreadable sector counts as missing.
    return buffer.subarray(0, 0)
  }
}

/*
 * Reads rows of `revisions` from single pages, without the rest of the file (sqlite.org/fileformat2.html, parts 1.6
 * and 2.1). Everything is a guess until the row's checksum confirms it, so the structure is checked only as far as
 * needed to stay inside the buffers.
 */

const TABLE_LEAF = 0x0d
/** Length of the local part of a long row: formulas of the file format for our page size. */
const LOCAL_MAX = PAGE_BYTES - 35
const LOCAL_MIN = Math.floor(((PAGE_BYTES - 12) * 32) / 255) - 23
/** Largest plausible row: items have at most 64 KiB, and the other columns a few KiB. */
const ROW_BYTES_MAX = 4 * 1024 * 1024
const COLUMNS_MIN = 10
const COLUMNS = 11

/** Yields the undamaged rows of one page image. */
function* rowsOf(page: Buffer, images: PageImages): Generator<RevisionRow> {
  if (page[0] !== TABLE_LEAF) return
  const cells = Math.min(page.readUInt16BE(3), Math.floor((PAGE_BYTES - 8) / 2))
  for (let cell = 0; cell < cells; cell++) {
    const row = rowAt(page, page.readUInt16BE(8 + cell * 2), images)
    if (row) yield row
  }
}

function rowAt(page: Buffer, offset: number, images: PageImages): RevisionRow | undefined {
  const length = varint(page, offset)
  const number = length && varint(page, length.end)
  if (!length || !number || length.value < COLUMNS_MIN || length.value > ROW_BYTES_MAX) return undefined
  // A long row continues on overflow pages. Tries their current images first, then those in the file.
  for (const pageOf of [images.current.bind(images), images.inFile.bind(images)]) {
    const payload = payloadAt(page, number.end, length.value, pageOf)
    const row = payload && decode(payload, number.value)
    if (row && checksum(row) === row.crc) return row
    if (length.value <= LOCAL_MAX) return undefined
  }
  return undefined
}

type PageOf = (page: number) => Buffer | undefined

function payloadAt(page: Buffer, offset: number, length: number, pageOf: PageOf): Buffer | undefined {
  if (length <= LOCAL_MAX) return page.subarray(offset, offset + length)
  const fitting = LOCAL_MIN + ((length - LOCAL_MIN) % (PAGE_BYTES - 4))
  const local = fitting <= LOCAL_MAX ? fitting : LOCAL_MIN
  if (offset + local + 4 > PAGE_BYTES) return undefined
  const parts = [page.subarray(offset, offset + local)]
  let next = page.readUInt32BE(offset + local)
  for (let missing = length - local; missing > 0; missing -= PAGE_BYTES - 4) {
    const overflow = pageOf(next)
    if (!overflow) return undefined
    parts.push(overflow.subarray(4, 4 + missing))
    next = overflow.readUInt32BE(0)
  }
  return Buffer.concat(parts)
}

/** Decodes a record: the types of its columns, then their values, in the order of the table. */
function decode(payload: Buffer, row: number): RevisionRow | undefined {
  const header = varint(payload, 0)
  if (!header) return undefined
  const values: (number | string | undefined)[] = []
  let type = varint(payload, header.end)
  let offset = header.value
  while (type && values.length < COLUMNS) {
    const [value, end] = column(payload, type.value, offset)
    values.push(value)
    offset = end
    type = type.end < header.value ? varint(payload, type.end) : undefined
  }
  // The first column is the row number, which is stored beside the record. Old rows have no `more`.
  const [, item, origin, seq, hlc, priority, deleted, crc, sig, body, more = ''] = values
  if (!isText(item) || !isText(origin) || !isText(sig) || !isText(body) || !isText(more)) return undefined
  if (!isNumber(seq) || !isNumber(hlc) || !isNumber(priority) || !isNumber(deleted) || !isNumber(crc))
    return undefined
  return { row, item, origin, seq, hlc, priority, deleted, crc, sig, body, more }
}

const INTEGER_BYTES = [0, 1, 2, 3, 4, 6, 8] as const

function column(payload: Buffer, type: number, offset: number): [value: number | string | undefined, end: number] {
  if (type === 8 || type === 9) return [type - 8, offset]
  const bytes = INTEGER_BYTES[type]
  if (bytes !== undefined) return [bytes === 0 ? undefined : integer(payload, offset, bytes), offset + bytes]
  if (type < 13 || type % 2 === 0) return [undefined, offset]
  const end = offset + (type - 13) / 2
  return [end <= payload.length ? payload.toString('utf8', offset, end) : undefined, end]
}

function integer(payload: Buffer, offset: number, bytes: number): number | undefined {
  if (offset + bytes > payload.length) return undefined
  return bytes === 8 ? Number(payload.readBigInt64BE(offset)) : payload.readIntBE(offset, bytes)
}

/** Big-endian groups of seven bits; a ninth byte never occurs in our rows. */
function varint(from: Buffer, offset: number): { readonly value: number; readonly end: number } | undefined {
  let value = 0
  for (let end = offset; end < Math.min(from.length, offset + 8); end++) {
    const byte = from[end] as number
    value = value * 128 + (byte & 0x7f)
    if (byte < 0x80) return { value, end: end + 1 }
  }
  return undefined
}

const isText = (value: unknown): value is string => typeof value === 'string'
const isNumber = (value: unknown): value is number => typeof value === 'number'

/*
 * Repairs a damaged knowledge file without deleting it or writing to it.
 *
 * 1. Everything readable goes into a new file, which is complete and synced before anything is renamed.
 * 2. Then the damaged file and its WAL are renamed, then the new file takes their place.
 * 3. After a crash in between, only the new file exists, under its temporary name; `finishRepair` renames it.
 */

/**
 * New rows start this far after the recovered ones, because the search index may still refer to lost rows.
 * `withoutGaps` of the indexer relies on the value.
 */
const ROW_GAP = 2 ** 32

const salvagedFile = (file: string): string => `${file}.salvaged`

/** Replaces a damaged file by a new one with everything readable. Returns the sentence for the operator. */
export function repair(file: string, why: string, now: number): string {
  const fresh = salvagedFile(file)
  removeDatabase(fresh)
  const db = connect(fresh, knowledgeLayout)
  let saved: number
  try {
    saved = salvage(file, db)
  } catch (thrown) {
    db.close()
    removeDatabase(fresh)
    throw thrown
  }
  disconnect(db)
  return replace(file, why, saved, now)
}

/** Completes a repair that a crash interrupted. Returns undefined when there was none. */
export function finishRepair(file: string, now: number): string | undefined {
  const fresh = salvagedFile(file)
  if (existsSync(file) || !existsSync(fresh)) return undefined
  const db = connect(fresh, knowledgeLayout)
  const saved = db.prepare<[], number>('SELECT count(*) FROM revisions').pluck().get() ?? 0
  disconnect(db)
  return replace(file, 'an earlier repair was interrupted', saved, now)
}

function replace(file: string, why: string, saved: number, now: number): string {
  const kept = setAside(file, now)
  renameSync(salvagedFile(file), file)
  syncDirectory(dirname(file))
  rmSync(suspectMark(file), { force: true })
  const where = kept ? `the damaged file is kept as ${kept}` : 'the damaged file is kept beside it'
  return `${file} was damaged (${why}); ${saved} revisions were saved from it, and ${where}.`
}

/** Copies every undamaged row, wherever it is. Returns how many there were. */
function salvage(file: string, into: Database): number {
  const writer = knowledgeWrites(into)
  const images = new PageImages(file)
  let saved = 0
  const copy = into.transaction(() => {
    writer.begin()
    for (const page of images.all()) for (const row of rowsOf(page, images)) if (writer.restore(row)) saved += 1
    writer.end()
    into.prepare("DELETE FROM sqlite_sequence WHERE name = 'revisions'").run()
    into
      .prepare("INSERT INTO sqlite_sequence SELECT 'revisions', coalesce(max(row), 0) + ? FROM revisions")
      .run(ROW_GAP)
  })
  try {
    copy.immediate()
    return saved
  } finally {
    images.close()
  }
}

function setAside(file: string, now: number): string | undefined {
  const stamp = new Date(now).toISOString().replaceAll(/[-:]|\.\d+/g, '')
  let kept = `${file}.damaged-${stamp}`
  // Two repairs within one second must not overwrite each other.
  for (let turn = 2; COMPANIONS.some((end) => existsSync(kept + end)); turn++)
    kept = `${file}.damaged-${stamp}-${turn}`
  const there = COMPANIONS.filter((end) => existsSync(file + end))
  for (const end of there) renameSync(file + end, kept + end)
  return there.length > 0 ? kept + (there[0] ?? '') : undefined
}
