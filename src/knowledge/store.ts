import type { Done, ItemId, NodeId, OriginId, SubjectId } from '../common/index.ts'
import type { Claim, Revision } from './revision.ts'

/** Inclusive ranges of sequence numbers, ascending, not adjacent: `[[1, 40], [42, 42]]`. */
export type SeqRanges = readonly (readonly [from: number, to: number])[]

/** Content of the store when it is opened. */
export interface StoreState {
  readonly have: ReadonlyMap<OriginId, SeqRanges>
  /** The greatest stamp of any revision, 0 when empty. */
  readonly hlcMax: number
  /** Items whose newest version is not a tombstone, without records. */
  readonly items: number
  /** Items with concurrent versions. */
  readonly conflicts: number
  /** Row of the newest arrival, 0 when empty. */
  readonly row: number
  /** One per stored version of an item, in the order of arrival. */
  readonly claims: readonly Claim[]
  /** Every record, in the order of arrival. */
  readonly records: readonly Revision[]
  /** `SetSum` of all public revisions. */
  readonly sum: { readonly hex: string; readonly count: number }
  /** Sequence numbers of garbage-collected revisions. */
  readonly gone: CollectedRanges
  readonly sideTable: readonly SideTableEntry[]
  /**
   * One sentence for the operator when the file was damaged and replaced or repaired. The newest revisions, own ones
   * included, may be lost then: this node must write under a new origin, or it would reuse numbers that peers have
   * seen.
   */
  readonly repaired?: string
}

/**
 * Sequence numbers of garbage-collected revisions. `sure`: this node collected them, up to an agreed watermark.
 * `reported`: peers report them as collected, and no peer holds them.
 */
export interface CollectedRanges {
  readonly sure: ReadonlyMap<OriginId, SeqRanges>
  readonly reported: ReadonlyMap<OriginId, SeqRanges>
}

/** Ranges of sequence numbers by origin, such as a version vector. */
export type Numbers = readonly (readonly [origin: OriginId, ranges: SeqRanges])[]

/**
 * Local state beside the revisions, never replicated: deferred revisions (`parked`), proofs that an origin
 * contradicts itself (`proof`), and this node's own marks (`mark`). The writer limits their number.
 */
export interface SideTableEntry {
  readonly kind: 'parked' | 'proof' | 'mark'
  readonly key: string
  readonly body: string
}

/** Result of one step of garbage collection. */
export interface Collected {
  /** Items, numbers and content addresses (64 hex digits) of removed revisions. */
  readonly removed: readonly (Pick<Revision, 'item' | 'origin' | 'seq'> & { readonly hash: string })[]
  /** True when there is more to collect. */
  readonly more: boolean
  readonly items: number
  readonly conflicts: number
}

/** The first 16 bytes of content addresses, ascending. */
export interface ElementsPage {
  readonly elements: Uint8Array
  /** True when more elements follow. */
  readonly more: boolean
}

export interface GivenPage {
  readonly revisions: readonly Revision[]
  /** Number of requested elements that this page answers, counted from the first. Includes those that are not held. */
  readonly covered: number
}

/** A stored revision with its row in the order of arrival on this node. Rows grow and are never reused. */
export interface StoredRevision {
  readonly row: number
  readonly revision: Revision
}

/** Two revisions with the same origin and sequence number: the offered one, and the stored one. */
export interface SequenceConflict {
  readonly revision: Revision
  readonly held: Revision
}

export interface CommitReport {
  /** Revisions that are new here, in the given order. */
  readonly stored: readonly StoredRevision[]
  /** Revisions refused because another is stored under their number: their origin contradicts itself. */
  readonly refused: readonly SequenceConflict[]
  /** Revisions that one of `stored` replaced, because it has the same number and a smaller content address. */
  readonly displaced: readonly Revision[]
  /** Items whose newest version is not a tombstone, after the commit. */
  readonly items: number
  /** Items with concurrent versions, after the commit. */
  readonly conflicts: number
}

/** A database whose files can be cleared of what was removed from it. */
export interface Scrubbable {
  /** Answers when the texts of removed rows are neither in the file nor in its write-ahead log. */
  scrub(done: Done<void>): void
}

/**
 * Stores revisions. Every call is answered through `done` exactly once, after it returned, in the order of the calls.
 * Expected failures: SWARM_DISK_FULL, SWARM_STORE_IO, SWARM_STORE_CORRUPT. Two errors may be reported out of order:
 * SWARM_OVERLOADED when too many calls wait, SWARM_STOPPING before `open` and after `close`.
 */
export interface KnowledgeStore extends Scrubbable {
  open(): Promise<StoreState>
  /** Stores all or none; success means synced to disk. A revision that is already held is no error. */
  commit(revisions: readonly Revision[], done: Done<CommitReport>): void
  /**
   * Returns a page of one origin's revisions with from ≤ seq ≤ to, ascending: at most PAGE_REVISIONS_MAX, at most
   * `bytesMax` bytes (UTF-8) of bodies, but at least one if there is one.
   */
  range(origin: OriginId, from: number, to: number, bytesMax: number, done: Done<readonly Revision[]>): void
  /** Returns arrivals after `row`, ascending, at most `limit`, fewer if large; only an empty page is the end. */
  after(row: number, limit: number, done: Done<readonly StoredRevision[]>): void
  /** Returns the newest versions of these items, in this order, each once, with tombstones, without unknown items. */
  heads(items: readonly SubjectId[], done: Done<readonly StoredRevision[]>): void
  /** Returns all stored versions of these items, newest (`isNewer`) first, with tombstones; at most 256 of each. */
  versions(items: readonly SubjectId[], done: Done<readonly StoredRevision[]>): void
  /** Returns the versions of these items and their outcomes after `row`, ascending; only an empty page is the end. */
  about(items: readonly ItemId[], row: number, done: Done<readonly StoredRevision[]>): void
  /** Returns items with concurrent versions (`versionsOf`), by id, after `after`; at most `limit`. */
  conflicts(after: string, limit: number, done: Done<readonly ItemId[]>): void
  /** Returns tombstones before this stamp and row, newest first; at most `limit`. */
  tombstones(hlc: number, row: number, limit: number, done: Done<readonly StoredRevision[]>): void
  /**
   * Removes what is no longer needed up to the stamp `horizon`: items deleted by the only node that ever wrote them,
   * with all versions (other deletions stay as tombstones, because each node judges for itself whether they count),
   * and replaced versions beyond the newest HISTORY_KEPT of an item. Equal sets stay equal. Handles a few hundred
   * items per call; their numbers are `gone.sure` afterwards. With `keepsContested`, an item that several nodes wrote
   * keeps all its versions.
   */
  collect(horizon: number, keepsContested: boolean, done: Done<Collected>): void
  /** Returns the `SetSum` of all public revisions up to this stamp. */
  sum(until: number, done: Done<string>): void
  /** Returns up to 4,096 elements of one bucket (first byte), or of all, after `after`. */
  elements(bucket: number | null, after: Uint8Array | undefined, done: Done<ElementsPage>): void
  /** Returns the `KeyedSum` of the content addresses in a bucket, 8 bytes; `key`: 32 hex digits. */
  keyedSum(key: string, bucket: number, done: Done<Uint8Array>): void
  /** Returns the revisions of these elements in their order, at most one page. */
  given(elements: Uint8Array, bytesMax: number, done: Done<GivenPage>): void
  /** Returns the elements that are not held. */
  lacking(elements: Uint8Array, done: Done<Uint8Array>): void
  /**
   * Removes these revisions unless they are newer than `horizon`, and with a current tombstone what it deletes. Their
   * numbers are `gone.reported`. Current versions that `keeper` wrote stay, unless they are tombstones.
   */
  drop(numbers: Numbers, horizon: number, keeper: NodeId | null, done: Done<Collected>): void
  /** Removes the revisions in these rows. Their numbers are `gone.sure` afterwards. */
  erase(rows: readonly number[], done: Done<Collected>): void
  /** Marks numbers as `gone.reported`, so that they are not fetched; revisions that are held stay. */
  markGone(numbers: Numbers, done: Done<void>): void
  /** Clears `gone.reported`, so that those numbers are fetched again. */
  unmarkGone(done: Done<void>): void
  /** Writes and deletes side-table entries, all or nothing. */
  writeSideTable(
    put: readonly SideTableEntry[],
    remove: readonly Omit<SideTableEntry, 'body'>[],
    done: Done<void>,
  ): void
  /** Waits for open calls, then closes. May be called twice. */
  close(): Promise<void>
}
