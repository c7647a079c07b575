import { crc32 } from 'node:zlib'
import { isPrivateOrigin, type OriginId, readJson, revisionHash, type SubjectId } from '../../common/index.ts'
import type { Revision, StoredRevision, StoreState } from '../../knowledge/index.ts'
import type { Layout } from './connection.ts'
import { ChecksumError } from './database-file.ts'

/** A row of `revisions`. */
export interface RevisionRow {
  readonly row: number
  readonly item: string
  readonly origin: string
  readonly seq: number
  readonly hlc: number
  readonly priority: number
  readonly deleted: number
  readonly crc: number
  readonly sig: string
  readonly body: string
  /** JSON of `follows` and `ext`; empty when a revision has neither. */
  readonly more: string
}

/** Encodes the column `more`: the fields that were added after the first schema. */
export const moreOf = ({ ext, follows }: Pick<Revision, 'follows' | 'ext'>): string =>
  follows === undefined && ext === undefined ? '' : JSON.stringify({ follows, ext })

type Checked = Omit<RevisionRow, 'row' | 'crc'>

/** Computes the content address of a row, 32 bytes. */
export function hashOf(row: Omit<Checked, 'sig'>): Buffer {
  const { body, deleted, hlc, item, more, origin, priority, seq } = row
  const extra = more === '' ? {} : (JSON.parse(more) as Pick<Revision, 'follows' | 'ext'>)
  const hash = revisionHash({ v: 1, item, origin, seq, hlc, priority, deleted: deleted === 1, body, ...extra })
  return Buffer.from(hash, 'hex')
}

/** CRC-32 of a row's content: detects changes by a faulty disk or memory. */
export function checksum({ item, origin, seq, hlc, priority, deleted, sig, body, more }: Checked): number {
  return crc32(more, crc32(body, crc32(`${item} ${origin} ${seq} ${hlc} ${priority} ${deleted} ${sig} `)))
}

/** Throws Damaged when the checksum is wrong. */
export function storedRevision(found: RevisionRow): StoredRevision {
  const { row, crc, item, origin, seq, hlc, priority, deleted, body, more, sig } = found
  if (checksum(found) !== crc) throw new ChecksumError(`the checksum of row ${row} is wrong`)
  const revision: Revision = {
    v: 1,
    item: item as SubjectId,
    origin: origin as OriginId,
    seq,
    hlc,
    priority,
    deleted: deleted === 1,
    body,
    ...(more === '' ? {} : (JSON.parse(more) as Pick<Revision, 'follows' | 'ext'>)),
    sig,
  }
  return { row, revision }
}

/** Returns the kind named in an item's body, or an empty string. The rest is not parsed here. */
export function kindOf(body: string): string {
  const { kind } = (readJson(body) ?? {}) as { readonly kind?: unknown }
  return typeof kind === 'string' ? kind : ''
}

/** True for the id of an item. Any other subject is a record: replicated, but neither counted nor listed. */
export const isItem = (subject: string): boolean => subject.startsWith('k_')

/** Private revisions have no content address that others could ask for. */
export const isPrivate = (origin: string): boolean => isPrivateOrigin(origin as OriginId)

/** Result of a commit, by index into its revisions, so that these need not be sent back. */
export interface CommitIndex {
  readonly stored: readonly (readonly [index: number, row: number])[]
  readonly refused: readonly (readonly [index: number, held: Revision])[]
  readonly displaced: readonly Revision[]
  readonly items: number
  readonly conflicts: number
}

/** A claim as SQLite extracts it from a body, whose content is not validated. */
export interface ClaimRow extends Omit<RevisionRow, 'body' | 'crc' | 'more' | 'sig'> {
  readonly name: unknown
  /** JSON text, when it is an array. */
  readonly derived: unknown
  readonly solution: unknown
}

/** State read on opening. Claims and records, of which there may be millions, are read in pages. */
export type OpenedState = Omit<StoreState, 'claims' | 'records'>

/**
 * `revisions` is the source of truth; rows are never updated. Each row contains its origin as text and its own
 * checksum, so that it can be recovered without any other page. The body is the last column: the others are read
 * without its overflow pages. `heads` and `counters` are derived. A head is `live` when it belongs to an item and is
 * not a tombstone.
 */
const V1 = `
  CREATE TABLE revisions (
    row INTEGER PRIMARY KEY AUTOINCREMENT,
    item TEXT NOT NULL,
    origin TEXT NOT NULL,
    seq INTEGER NOT NULL,
    hlc INTEGER NOT NULL,
    priority INTEGER NOT NULL,
    deleted INTEGER NOT NULL,
    crc INTEGER NOT NULL,
    sig TEXT NOT NULL,
    body TEXT NOT NULL,
    UNIQUE (origin, seq)
  ) STRICT;
  CREATE TABLE heads (
    item TEXT PRIMARY KEY,
    row INTEGER NOT NULL,
    kind TEXT NOT NULL,
    live INTEGER NOT NULL
  ) STRICT, WITHOUT ROWID;
  CREATE INDEX heads_newest ON heads (row) WHERE live = 1;
  CREATE INDEX heads_kind ON heads (kind, row) WHERE live = 1;
  CREATE TABLE counters (name TEXT PRIMARY KEY, value INTEGER NOT NULL) STRICT, WITHOUT ROWID;
  INSERT INTO counters VALUES ('items', 0), ('hlcMax', 0);
`

/** Records are rare among items, and are read completely at every opening. */
const V2 = `CREATE INDEX records ON revisions (row) WHERE item NOT GLOB 'k_*';`

/**
 * `more`: see `RevisionRow`. `versions` maps the content address (32 bytes) of each public row to its number, in the
 * order in which sets are compared. `copies` counts the concurrent versions of an item. `gone`: garbage-collected
 * sequence numbers. `shelf`: see `SideTableEntry`.
 */
const V3 = `
  ALTER TABLE revisions ADD COLUMN more TEXT NOT NULL DEFAULT '';
  CREATE INDEX revisions_item ON revisions (item);
  CREATE TABLE versions (hash BLOB PRIMARY KEY, row INTEGER NOT NULL) STRICT, WITHOUT ROWID;
  INSERT OR IGNORE INTO versions
    SELECT revision_hash(item, origin, seq, hlc, priority, deleted, body, more), row FROM revisions
    WHERE origin NOT GLOB '*.private-*';
  ALTER TABLE heads ADD COLUMN copies INTEGER NOT NULL DEFAULT 0;
  CREATE INDEX heads_copies ON heads (item) WHERE copies > 0;
  INSERT INTO counters VALUES ('conflicts', 0);
  CREATE INDEX revisions_deleted ON revisions (hlc) WHERE deleted = 1;
  CREATE TABLE gone (
    origin TEXT NOT NULL, first INTEGER NOT NULL, last INTEGER NOT NULL, sure INTEGER NOT NULL,
    PRIMARY KEY (origin, sure, first)
  ) STRICT, WITHOUT ROWID;
  CREATE TABLE shelf (
    kind TEXT NOT NULL, key TEXT NOT NULL, body TEXT NOT NULL, PRIMARY KEY (kind, key)
  ) STRICT, WITHOUT ROWID;
`

export const knowledgeLayout: Layout = {
  name: 'the knowledge of this node',
  /** "mswk" */
  applicationId: 0x6d73776b,
  migrations: [V1, V2, V3],
  functions: {
    revision_hash: (item, origin, seq, hlc, priority, deleted, body, more) =>
      hashOf({ item, origin, seq, hlc, priority, deleted, body, more }),
  },
  synchronous: 'FULL',
  /** Writes touch the end of one table and two indexes; reads are rare and short. */
  cacheKiB: 4096,
}
