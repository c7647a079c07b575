import type { Done } from '../../common/index.ts'
import type { Entry, HardState, MemberId, Snapshot } from './types.ts'

/** A copy of the state machine at a committed entry. Unlike a snapshot, it replaces no entries; the core ignores it. */
type Checkpoint = Snapshot

/** Content of one write: a `persist` effect (see `RaftEffect`), or a checkpoint, which replaces the previous one. */
export interface RaftBatch {
  readonly hard?: HardState | undefined
  readonly entries?: readonly Entry[] | undefined
  readonly snapshot?: Snapshot | undefined
  readonly checkpoint?: Checkpoint | undefined
}

/** A member's persistent state. `group` identifies its log. */
export interface RaftState {
  readonly group: string
  readonly self: MemberId
  readonly hard: HardState
  readonly snapshot: Snapshot
  readonly entries: readonly Entry[]
  readonly checkpoint?: Checkpoint
}

export type RaftFound =
  | { readonly kind: 'nothing' }
  /** `torn`: bytes of an unfinished write that were cut off at the end. */
  | { readonly kind: 'state'; readonly state: RaftState; readonly torn: number }
  /** The log must not be used for voting again. It was renamed; `why` contains the new name. */
  | { readonly kind: 'damaged'; readonly why: string }

/** Stores a node's Raft state, one group at a time. Calls run in order, and `done` is never called synchronously. */
export interface RaftStore {
  /**
   * Reads the state and syncs it. May be called again after a failure. Rejects with a disk error, or with
   * SWARM_RAFT_NEWER or SWARM_RAFT_FOREIGN, which leave the file untouched.
   */
  open(): Promise<RaftFound>
  /** Starts a new log with this state; the old one is set aside for some days. Done when file and folder are synced. */
  create(state: RaftState, done: Done<void>): void
  /**
   * Appends a batch; done when it is synced. After a failure all later writes fail too, until `open` or `create`,
   * because the core takes a completed write as proof of all earlier ones. `open` may still find the failed write, as
   * after a crash. A batch that does not continue the log violates an invariant.
   */
  write(batch: RaftBatch, done: Done<void>): void
  close(): Promise<void>
}

/*
 * The state that a member's log file describes, read batch by batch.
 *
 * 1. Terms never decrease, and a vote never changes within a term.
 * 2. Entries are numbered without gaps from snapshot.index + 1, and their terms never decrease.
 * 3. No entry has a later term than the hard state: the core writes a term before anything that belongs to it.
 */
export class RaftImage {
  #state: Omit<RaftState, 'entries'>
  #entries: Entry[] = []

  /** Starts without entries: `apply` adds and checks them. */
  constructor({ group, hard, self, snapshot }: Omit<RaftState, 'entries'>) {
    this.#state = { group, self, hard, snapshot }
  }

  get state(): RaftState {
    return { ...this.#state, entries: [...this.#entries] }
  }

  /** Applies a batch, or returns what is wrong with it; after an error the image is unusable. */
  apply({ checkpoint, entries, hard, snapshot }: RaftBatch): string | undefined {
    if (checkpoint) this.#state = { ...this.#state, checkpoint }
    const problem =
      (hard && this.#setHard(hard)) ?? (snapshot && this.#restore(snapshot)) ?? (entries && this.#append(entries))
    return (
      problem ??
      (this.#lastTerm > this.#state.hard.term ? 'an entry has a later term than the hard state' : undefined)
    )
  }

  get #last(): number {
    return this.#state.snapshot.index + this.#entries.length
  }
  get #lastTerm(): number {
    return this.#entries.at(-1)?.term ?? this.#state.snapshot.term
  }

  #setHard(hard: HardState): string | undefined {
    const { term, vote } = this.#state.hard
    if (hard.term < term) return 'the term decreases'
    if (hard.term === term && vote !== null && hard.vote !== vote) return 'there are two votes in one term'
    this.#state = { ...this.#state, hard }
    return undefined
  }

  #restore(snapshot: Snapshot): string | undefined {
    const { index, term } = this.#state.snapshot
    if (snapshot.index < index) return 'a snapshot is older than the one before'
    const termAtIndex = snapshot.index === index ? term : this.#entries[snapshot.index - index - 1]?.term
    // Entries that contradict the snapshot were never committed.
    this.#entries = termAtIndex === snapshot.term ? this.#entries.slice(snapshot.index - index) : []
    this.#state = { ...this.#state, snapshot }
    return undefined
  }

  #append(entries: readonly Entry[]): string | undefined {
    const first = entries[0]
    if (!first) return undefined
    if (first.index <= this.#state.snapshot.index || first.index > this.#last + 1)
      return 'there is a gap between entries'
    this.#entries.length = first.index - this.#state.snapshot.index - 1
    for (const entry of entries) {
      if (entry.index !== this.#last + 1) return 'there is a gap between entries'
      if (entry.term < this.#lastTerm) return 'the terms of the entries decrease'
      this.#entries.push(entry)
    }
    return undefined
  }
}
