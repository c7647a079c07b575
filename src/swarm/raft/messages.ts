import type { Entry, GroupConfig, HardState, MemberId, Snapshot } from './types.ts'

/**
 * Messages between members. `term` is the sender's term; in a pre-vote it is the proposed term, which receivers do not adopt.
 */
export type RaftMessage =
  | { readonly kind: 'pre-vote'; readonly term: number; readonly lastIndex: number; readonly lastTerm: number }
  | { readonly kind: 'pre-vote-reply'; readonly term: number; readonly proposed: number; readonly granted: boolean }
  | {
      readonly kind: 'vote'
      readonly term: number
      readonly lastIndex: number
      readonly lastTerm: number
      /** The leader asked for this election: leader stickiness does not apply. */
      readonly transfer: boolean
    }
  | { readonly kind: 'vote-reply'; readonly term: number; readonly granted: boolean }
  | {
      readonly kind: 'append'
      readonly term: number
      readonly prevIndex: number
      readonly prevTerm: number
      readonly entries: readonly Entry[]
      readonly commit: number
    }
  | {
      readonly kind: 'append-reply'
      readonly term: number
      readonly ok: boolean
      /** When accepted: everything up to here matches. When refused: the index of the append that did not match. */
      readonly index: number
      /** When refused: the index from which the leader may retry, and its term. */
      readonly hintIndex: number
      readonly hintTerm: number
    }
  | {
      readonly kind: 'heartbeat'
      readonly term: number
      readonly commit: number
      readonly round: number
      /** The next heartbeat comes after a pause: see `QUIESCENCE`. */
      readonly quiescent?: boolean | undefined
    }
  | {
      readonly kind: 'heartbeat-reply'
      readonly term: number
      readonly round: number
      /** The member agrees to a pause. Missing if it was just woken, or is of a version that cannot pause. */
      readonly mayQuiesce?: boolean | undefined
    }
  | {
      readonly kind: 'snapshot'
      readonly term: number
      readonly index: number
      readonly snapshotTerm: number
      readonly config: GroupConfig
      /** UTF-16 units of the data before this chunk. */
      readonly offset: number
      readonly chunk: string
      readonly done: boolean
    }
  | { readonly kind: 'snapshot-reply'; readonly term: number; readonly index: number; readonly offset: number }
  | { readonly kind: 'timeout-now'; readonly term: number }

/** Replies of members to their leader. */
export type ReplyToLeader = Extract<RaftMessage, { kind: 'append-reply' | 'heartbeat-reply' | 'snapshot-reply' }>

export type RaftRole = 'follower' | 'pre-candidate' | 'candidate' | 'leader'

/** Effects that the core returns; the engine performs them in order. */
export type RaftEffect =
  /**
   * Write to disk and sync, in the order of `id`; answered by `persisted(id)`. `entries` replace everything from the
   * first one's index on. A snapshot replaces what it covers; entries after it stay if the one at its index matches.
   */
  | {
      readonly do: 'persist'
      readonly id: number
      readonly hard?: HardState
      readonly entries?: readonly Entry[]
      readonly snapshot?: Snapshot
    }
  /** Send after `persist` number `after` is done; at once when that is 0 or done already. */
  | { readonly do: 'send'; readonly to: MemberId; readonly message: RaftMessage; readonly after: number }
  /** Apply entries that are committed and on disk here, in order, each once per instance of the core. */
  | { readonly do: 'apply'; readonly entries: readonly Entry[] }
  | { readonly do: 'restore'; readonly snapshot: Snapshot }
  /** The role, the term or the known leader changed. */
  | { readonly do: 'state'; readonly role: RaftRole; readonly term: number; readonly leader: MemberId | null }
  /** When the state machine has applied everything up to `index`, it can answer this read linearizably. */
  | { readonly do: 'read'; readonly id: number; readonly index: number }
  /** This node lost leadership before it could answer the read; retry on the new leader. */
  | { readonly do: 'read-lost'; readonly id: number }

/** A leader's view of another member. */
export interface RaftPeer {
  readonly member: MemberId
  /** Highest index at which the member's log is known to match the leader's. */
  readonly match: number
  /** True when it could become a voter: it has nearly all of the log, and answered recently. */
  readonly caughtUp: boolean
}

export interface RaftStatus {
  readonly role: RaftRole
  readonly term: number
  readonly vote: MemberId | null
  readonly leader: MemberId | null
  readonly commit: number
  readonly last: number
  /** Ticks since the last message of the leader; 0 on the leader. */
  readonly sinceLeader: number
  /** The newest configuration in the log, committed or not. */
  readonly config: GroupConfig
  /** On the leader, the other members; else empty. */
  readonly peers: readonly RaftPeer[]
}
