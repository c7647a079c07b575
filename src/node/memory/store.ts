import type { Outbound } from '../../privacy/safety/index.ts'
import type { GivenMemory, MemoryFacts } from './operations.ts'
import type { Memory } from './record.ts'

/** A text as a vector of any length; only vectors of one space can be compared. */
export interface MemoryVector {
  /** Identifies the model and its dimensions. */
  readonly space: string
  readonly values: Float32Array
}

/** A caller's input, redacted for the database. */
export type GivenTexts = Outbound<'database', Omit<GivenMemory, 'questionId' | 'projects'>>

/** One stored version, with the fields that the service adds. */
export type MemoryDraft = GivenTexts & {
  readonly questionId: string
  /** Key of the project, not its name; null for none. */
  readonly project: string | null
  /** See `contentOf`. */
  readonly content: string
  readonly node: string
  /** Milliseconds since 1970. */
  readonly at: number
  /** True for a draft that waited in the queue: versions that were stored after `at` stay the newest. */
  readonly waited?: boolean
}

/**
 * `created`: the question was unknown. `revised`: it was known, with another response. `same`: only a wider
 * visibility or new tags were written; also returned when `at` is before a newer version or the deletion
 * (`memory.forgotten`). `kept`: nothing was written, because the stored version is newer than the imported one, was
 * deleted later, or was stored by a caller while this one comes from an answered request. `duplicateOf`: another
 * question with the same content.
 */
export interface StoreResult {
  readonly memory: Memory
  readonly is: 'created' | 'revised' | 'same' | 'kept'
  readonly duplicateOf: string | null
}

/** The caller of a read, which determines the memories that it may see. */
export interface MemoryAudience {
  /** Keys of projects; project memories of others are not visible. */
  readonly projects: readonly string[]
  /** False for callers other than this node's owner. */
  readonly seesPrivate: boolean
  /** True to show only those versions of project memories that `node` wrote. */
  readonly onlyOwn?: boolean
  /** The asking node: in a shared store `private` belongs to the node that wrote it. */
  readonly node: string
  /** Earlier ids of the node, whose private memories are its own too. */
  readonly formerNodes?: readonly string[] | undefined
}

export interface MemoryFilter extends MemoryAudience {
  /** Only memories that were stored under one of these keys of a project. */
  readonly only?: readonly string[] | undefined
  readonly tag?: string | undefined
  /** 1 to 100. */
  readonly limit: number
}

export interface MemoryListing {
  /** `next` of the previous page. */
  readonly after?: string | undefined
  /** Oldest first, the newest version of each audience, and what the asking node wrote for any project. */
  readonly forExport?: boolean | undefined
}

export interface MemoryQuery extends MemoryFilter {
  /** Words of the question, the response or the tags. */
  readonly words?: Outbound<'database', readonly string[]> | undefined
  readonly vectors?: readonly MemoryVector[] | undefined
}

/** The vector of one version of a memory. */
export interface VersionVector extends Pick<Memory, 'questionId' | 'rev'> {
  readonly values: Float32Array
}

/** All stored fields of one version. */
export type StoredVersion = Memory & { readonly content: string }

/** A matching memory, with the scores that were requested. */
export interface MemoryHit {
  readonly memory: Memory
  /** Greater is better; 0 without a common word. */
  readonly text: number
  /** By the vectors of a model, -1 to 1; null when it was not computed. N-grams are compared again by `ranked`. */
  readonly cosine: number | null
  /** With such a cosine: those of a sample of all memories, which show what is usual for the model. */
  readonly sample?: readonly number[]
}

export interface MemoryPage {
  readonly memories: readonly Memory[]
  /** Cursor of the next page; null at the end. */
  readonly next: string | null
}

export interface VersionsPage {
  readonly versions: readonly StoredVersion[]
  readonly next: string | null
}

export interface Retention {
  /** Older unpinned memories are deleted. Milliseconds; null keeps them forever. */
  readonly ageMsMax: number | null
  /** Above this number the oldest unpinned ones are deleted. */
  readonly countMax: number
  /** Only memories whose newest version is by one of these nodes are counted and deleted. Default: all. */
  readonly authors?: readonly string[] | undefined
}

/**
 * Stores memories. Every promise rejects with a SwarmError: SWARM_MEMORY_DOWN when the server cannot be reached (a
 * retry may succeed) or did not answer within five seconds, SWARM_DISK_FULL, SWARM_STORE_IO. `put` is acknowledged
 * after a sync.
 */
export interface MemoryStore {
  /** Idempotent by content, and safe when several nodes store the same at once. */
  put(draft: MemoryDraft): Promise<StoreResult>
  /** Returns the present version, or `rev`, also of a deleted memory; undefined when the audience sees none. */
  get(questionId: string, audience: MemoryAudience, rev?: number): Promise<Memory | undefined>
  /** Newest first. */
  history(questionId: string, audience: MemoryAudience, limit: number): Promise<readonly Memory[]>
  /** Returns the best by text, and the best by each vector, at most `limit` of either, without duplicates. */
  search(query: MemoryQuery): Promise<readonly MemoryHit[]>
  /** Newest change first. */
  list(filter: MemoryFilter & MemoryListing): Promise<MemoryPage>
  /** Returns false when there is none. */
  pin(questionId: string, audience: MemoryAudience, pinned: boolean): Promise<boolean>
  /** Replaces the memory by a tombstone, without texts and vectors of any version. Returns false when there is none. */
  forget(questionId: string, audience: MemoryAudience, at: number): Promise<boolean>
  /** Deletes the answers that nodes remembered from these items, as `forget` does, and clears the files of their texts. */
  erase(items: readonly string[], at: number): Promise<void>
  /**
   * Deletes memories according to the retention settings, at most 1,000 at once, and returns how many. A server also
   * expires the memories of authors that have been absent for a day, if they are beyond the author's last age limit too.
   */
  prune(retention: Retention, now: number): Promise<number>
  /** Returns the newest versions without a vector of this space, oldest first; private ones only if `withPrivate`. */
  without(
    space: string,
    limit: number,
    withPrivate?: boolean,
  ): Promise<readonly Pick<Memory, 'questionId' | 'rev' | 'visibility' | 'question' | 'response'>[]>
  /** Stores vectors of versions that are still the newest; ignores others. */
  keepVectors(space: string, vectors: readonly VersionVector[]): Promise<void>
  /** Deletes all vectors of an unused space. */
  dropSpace(space: string): Promise<void>
  /** Returns every version in a stable order, for export and moving; `after`: `next` of the previous page. */
  walk(after: string | null, limit: number): Promise<VersionsPage>
  /** Imports up to 1,000 versions. Existing and deleted versions stay as they are. Returns how many were new. */
  take(versions: readonly StoredVersion[]): Promise<number>
  facts(): Promise<MemoryFacts>
  close(): Promise<void>
}
