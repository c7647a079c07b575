import type { Database } from 'better-sqlite3'
import {
  ITEM_BYTES_MAX,
  type ItemId,
  KeyedSum,
  type OriginId,
  PAGE_REVISIONS_MAX,
  SetSum,
} from '../../common/index.ts'
import type {
  ElementsPage,
  GivenPage,
  Revision,
  SeqRanges,
  SideTableEntry,
  StoredRevision,
} from '../../knowledge/index.ts'
import { type ClaimRow, type OpenedState, type RevisionRow, storedRevision } from './knowledge-schema.ts'

/** Bodies in one answer, UTF-8 bytes: two threads hold them in memory. Enough for a page of the largest items. */
const ANSWER_BYTES_MAX = PAGE_REVISIONS_MAX * ITEM_BYTES_MAX
/** Versions of one item in one answer. */
const VERSIONS_MAX = 256
const ELEMENT_BYTES = 16
const HASH_BYTES = 32
/** Elements in one page, as `reconcile/` requests them. */
const PAGE_ELEMENTS_MAX = 4096

/** The port's reads, with prepared statements. No cursor outlives its call: it would block checkpoints. */
export function knowledgeReads(db: Database) {
  const ofOrigin = db.prepare<[string, number, number], RevisionRow>(
    `SELECT * FROM revisions WHERE origin = ? AND seq BETWEEN ? AND ? ORDER BY seq LIMIT ${PAGE_REVISIONS_MAX}`,
  )
  const arrivals = db.prepare<[number, number], RevisionRow>(
    'SELECT * FROM revisions WHERE row > ? ORDER BY row LIMIT ?',
  )
  // A join takes three times as long.
  const head = db.prepare<[string], RevisionRow>(
    'SELECT * FROM revisions WHERE row = (SELECT row FROM heads WHERE item = ?)',
  )
  const ofItem = db.prepare<[string], RevisionRow>(
    `SELECT * FROM revisions WHERE item = ? ORDER BY hlc DESC, priority DESC, origin DESC, seq DESC LIMIT ${VERSIONS_MAX}`,
  )
  const inConflict = db
    .prepare<[string, number], ItemId>('SELECT item FROM heads WHERE copies > 0 AND item > ? ORDER BY item LIMIT ?')
    .pluck()
  const tombstones = db.prepare<[number, number, number], RevisionRow>(
    'SELECT * FROM revisions WHERE deleted = 1 AND (hlc, row) < (?, ?) ORDER BY hlc DESC, row DESC LIMIT ?',
  )
  const hashesUntil = db
    .prepare<[Buffer, Buffer, number], Buffer>(
      'SELECT v.hash FROM versions v JOIN revisions r ON r.row = v.row WHERE v.hash BETWEEN ? AND ? AND r.hlc <= ?',
    )
    .pluck()
  const hashPage = db
    .prepare<[Buffer, Buffer, number], Buffer>(
      'SELECT hash FROM versions WHERE hash > ? AND hash <= ? ORDER BY hash LIMIT ?',
    )
    .pluck()
  const hashes = db.prepare<[Buffer, Buffer], Buffer>('SELECT hash FROM versions WHERE hash BETWEEN ? AND ?').pluck()
  const byHash = db.prepare<[Buffer, Buffer], RevisionRow>(
    'SELECT r.* FROM versions v JOIN revisions r ON r.row = v.row WHERE v.hash BETWEEN ? AND ? LIMIT 1',
  )

  const provenance = (field: string): string =>
    `CASE WHEN json_valid(body) THEN json_extract(body, '$.provenance.${field}') END`
  // Extracts author and sources, so that the bodies need not be sent to another thread. The unary `+` keeps SQLite from
  // using the index on `item`, which would sort all rows for each page.
  const claims = db.prepare<[number, number, number], ClaimRow>(
    `SELECT row, item, origin, seq, hlc, priority, deleted,
            coalesce(${provenance('editor')}, ${provenance('node')}) AS name,
            ${provenance('derived_from')} AS derived,
            ${provenance('solution_id')} AS solution
     FROM revisions WHERE row > ? AND row <= ? AND +item GLOB 'k_*' ORDER BY row LIMIT ?`,
  )
  const records = db.prepare<[number, number, number], RevisionRow>(
    "SELECT * FROM revisions WHERE row > ? AND row <= ? AND item NOT GLOB 'k_*' ORDER BY row LIMIT ?",
  )

  // Outcomes and additions have no index by item, so this reads all records.
  const about = db.prepare<[{ items: string; after: number }], RevisionRow>(
    `SELECT * FROM revisions WHERE row IN (
       SELECT row FROM revisions WHERE item IN (SELECT value FROM json_each(@items)) AND +row > @after
       UNION ALL
       SELECT row FROM revisions WHERE row > @after AND item NOT GLOB 'k_*' AND +item GLOB '[oa]_*'
         AND CASE WHEN json_valid(body) THEN body ->> 'item' END IN (SELECT value FROM json_each(@items)))
     ORDER BY row`,
  )

  return {
    about: (items: readonly string[], after: number): readonly StoredRevision[] =>
      fitting(about.iterate({ items: JSON.stringify(items), after }), ANSWER_BYTES_MAX),
    records: (after: number, until: number, limit: number): readonly StoredRevision[] =>
      fitting(records.iterate(after, until, limit), ANSWER_BYTES_MAX),
    claims: (after: number, until: number, limit: number): readonly ClaimRow[] => claims.all(after, until, limit),
    range: (origin: string, from: number, to: number, bytesMax: number): readonly Revision[] =>
      fitting(ofOrigin.iterate(origin, from, to), bytesMax).map(({ revision }) => revision),
    after: (row: number, limit: number): readonly StoredRevision[] =>
      fitting(arrivals.iterate(row, limit), ANSWER_BYTES_MAX),
    heads: (items: readonly string[]): readonly StoredRevision[] =>
      [...new Set(items)].flatMap((item) => head.all(item).map(storedRevision)),
    versions: (items: readonly string[]): readonly StoredRevision[] =>
      [...new Set(items)].flatMap((item) => ofItem.all(item).map(storedRevision)),
    conflicts: (after: string, limit: number): readonly ItemId[] => inConflict.all(after, limit),
    tombstones: (hlc: number, row: number, limit: number): readonly StoredRevision[] =>
      tombstones.all(hlc, row, limit).map(storedRevision),

    /** Sums the content addresses whose first byte is in this range. */
    sum(until: number, first: number, last: number): string {
      const sum = new SetSum()
      for (const hash of hashesUntil.iterate(bucketStart(first), bucketEnd(last), until))
        sum.add(hash.toString('hex'))
      return sum.hex
    },

    /** Reads one bucket (first byte), or all. `after` is a prefix: no hash that starts with it is returned again. */
    elements(bucket: number | null, after: Uint8Array | undefined): ElementsPage {
      const from = after ? padded(after, 0xff) : bucketStart(bucket ?? 0)
      const found = hashPage.all(from, bucketEnd(bucket ?? 0xff), PAGE_ELEMENTS_MAX)
      const elements = new Uint8Array(found.length * ELEMENT_BYTES)
      for (const [at, hash] of found.entries()) elements.set(hash.subarray(0, ELEMENT_BYTES), at * ELEMENT_BYTES)
      return { elements, more: found.length === PAGE_ELEMENTS_MAX }
    },

    keyedSum(key: string, bucket: number): Uint8Array {
      const sum = new KeyedSum(key)
      for (const hash of hashes.iterate(bucketStart(bucket), bucketEnd(bucket))) sum.add(hash)
      return sum.bytes
    },

    /** Returns as many revisions as fit, in the given order; `covered` also counts elements that are not held. */
    given(elements: Uint8Array, bytesMax: number): GivenPage {
      const revisions: Revision[] = []
      let bytes = 0
      let covered = 0
      for (const element of each(elements)) {
        const found = byHash.get(padded(element, 0), padded(element, 0xff))
        bytes += found ? Buffer.byteLength(found.body) : 0
        if (revisions.length > 0 && (bytes > bytesMax || revisions.length === PAGE_REVISIONS_MAX)) break
        if (found) revisions.push(storedRevision(found).revision)
        covered += 1
      }
      return { revisions, covered }
    },

    lacking(elements: Uint8Array): Uint8Array {
      const isHeld = (element: Uint8Array): boolean =>
        hashes.get(padded(element, 0), padded(element, 0xff)) !== undefined
      return Uint8Array.from(Buffer.concat([...each(elements)].filter((element) => !isHeld(element))))
    },
  }
}

/** Returns the first rows whose bodies have at most `bytesMax` bytes together, and at least one. */
function fitting(rows: Iterable<RevisionRow>, bytesMax: number): readonly StoredRevision[] {
  const page: StoredRevision[] = []
  let bytes = 0
  for (const found of rows) {
    bytes += Buffer.byteLength(found.body)
    if (page.length > 0 && bytes > bytesMax) break
    page.push(storedRevision(found))
  }
  return page
}

const bucketStart = (bucket: number): Buffer => Buffer.alloc(HASH_BYTES).fill(bucket, 0, 1)
const bucketEnd = (bucket: number): Buffer => Buffer.alloc(HASH_BYTES, 0xff).fill(bucket, 0, 1)

const padded = (element: Uint8Array, by: number): Buffer => {
  const hash = Buffer.alloc(HASH_BYTES, by)
  hash.set(element)
  return hash
}

function* each(elements: Uint8Array): Generator<Uint8Array> {
  for (let at = 0; at < elements.length; at += ELEMENT_BYTES) yield elements.subarray(at, at + ELEMENT_BYTES)
}

/** Reads what the replica keeps in memory. */
export function openedState(db: Database): OpenedState {
  const counter = db.prepare<[string], number>('SELECT value FROM counters WHERE name = ?').pluck()
  const sum = new SetSum()
  for (const hash of db.prepare<[], Buffer>('SELECT hash FROM versions').pluck().iterate())
    sum.add(hash.toString('hex'))
  const gone = db.prepare<[], GoneRow>('SELECT origin, sure, first, last FROM gone ORDER BY origin, first').all()
  return {
    have: haveIn(db),
    hlcMax: counter.get('hlcMax') ?? 0,
    items: counter.get('items') ?? 0,
    row: db.prepare<[], number | null>('SELECT max(row) FROM revisions').pluck().get() ?? 0,
    conflicts: counter.get('conflicts') ?? 0,
    sum: { hex: sum.hex, count: sum.count },
    gone: { sure: goneAs(gone, 1), reported: goneAs(gone, 0) },
    sideTable: db.prepare<[], SideTableEntry>('SELECT kind, key, body FROM shelf ORDER BY kind, key').all(),
  }
}

interface GoneRow {
  readonly origin: OriginId
  readonly sure: number
  readonly first: number
  readonly last: number
}

const goneAs = (rows: readonly GoneRow[], sure: 0 | 1): ReadonlyMap<OriginId, SeqRanges> => {
  const origins = Map.groupBy(
    rows.filter((row) => row.sure === sure),
    ({ origin }) => origin,
  )
  return new Map([...origins].map(([origin, ranges]) => [origin, ranges.map(({ first, last }) => [first, last])]))
}

/** Reads the index of (origin, seq) once; only an origin with gaps is read again to find them. */
function haveIn(db: Database): ReadonlyMap<OriginId, SeqRanges> {
  const spans = db.prepare<[], { origin: OriginId; first: number; last: number; held: number }>(
    'SELECT origin, min(seq) AS first, max(seq) AS last, count(*) AS held FROM revisions GROUP BY origin',
  )
  const holes = db.prepare<[string], { before: number; seq: number }>(
    `SELECT before, seq FROM (SELECT seq, lag(seq) OVER (ORDER BY seq) AS before FROM revisions WHERE origin = ?)
     WHERE before < seq - 1`,
  )
  const have = new Map<OriginId, SeqRanges>()
  for (const { origin, first, last, held } of spans.all()) {
    const gaps = held === last - first + 1 ? [] : holes.all(origin)
    const starts = [first, ...gaps.map(({ seq }) => seq)]
    have.set(
      origin,
      starts.map((from, at) => [from, gaps[at]?.before ?? last]),
    )
  }
  return have
}
