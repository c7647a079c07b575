/**
 * A member of one Raft group: a node id and a random part drawn when the Raft state is created. Never reused: a node
 * that lost its state is another member, so it cannot repeat a vote that it forgot.
 */
export type MemberId = string & { readonly __brand: 'MemberId' }

/** The state that must survive a restart, besides the log (Raft figure 2). */
export interface HardState {
  readonly term: number
  readonly vote: MemberId | null
}

/**
 * The members of a group. While `outgoing` is not empty the configuration is joint: every decision needs a majority
 * of both `voters` and `outgoing` (Raft thesis §4.3). Learners replicate the log but do not vote.
 */
export interface GroupConfig {
  readonly voters: readonly MemberId[]
  readonly outgoing: readonly MemberId[]
  readonly learners: readonly MemberId[]
  /** Voters of `outgoing` that become learners when the joint configuration ends. */
  readonly learnersNext: readonly MemberId[]
}

/** The desired members of a group. */
export type GroupTarget = Pick<GroupConfig, 'voters' | 'learners'>

export interface Entry {
  readonly index: number
  readonly term: number
  /** `noop`: the first entry of a leader's term. */
  readonly body:
    | { readonly kind: 'noop' }
    /** `key` deduplicates retried proposals: the state machine applies each key once. */
    | { readonly kind: 'data'; readonly key: string; readonly data: string }
    | { readonly kind: 'config'; readonly config: GroupConfig }
}

/** The state machine up to and including `index`, and the configuration committed by then. */
export interface Snapshot {
  readonly index: number
  readonly term: number
  readonly config: GroupConfig
  readonly data: string
}

/** In ticks; each maximum is exclusive. */
export interface Timing {
  readonly heartbeat: number
  /** The normal election timeout. Leader stickiness lasts for `calmMin`. */
  readonly calmMin: number
  readonly calmMax: number
  /** The election timeout after a recent stall. `electionMin` is also the CheckQuorum interval. */
  readonly electionMin: number
  readonly electionMax: number
  /** Backoff after a failed election; short, so that a split vote costs little. */
  readonly retryMin: number
  readonly retryMax: number
}

/**
 * A follower answers every third heartbeat, and the first of each round. CheckQuorum needs only one reply per
 * election time-out, and an idle swarm spends most of its CPU time on messages.
 */
export const ANSWER_EVERY = 3

/**
 * An idle group is quiescent: the leader pauses after each heartbeat, and its followers' election timers pause too.
 * Ticks of 10 ms.
 */
export const QUIESCENCE = {
  /** Time without a write, a read or a call of `wake`, after which a group is idle. */
  after: 300,
  leaderPause: 190,
  /** The leader's pause if a member does not answer, so that the group notices a failure sooner. */
  unansweredPause: 40,
  /** Longer than the leader's, so that a leader that is late does not wake the group. */
  followerPause: 250,
} as const

/** Time-outs by network, in ticks of 10 ms. */
export const timings = {
  local: { heartbeat: 5, calmMin: 25, calmMax: 40, electionMin: 25, electionMax: 40, retryMin: 5, retryMax: 15 },
  lan: { heartbeat: 10, calmMin: 24, calmMax: 32, electionMin: 75, electionMax: 105, retryMin: 5, retryMax: 20 },
  wan: { heartbeat: 50, calmMin: 300, calmMax: 500, electionMin: 300, electionMax: 500, retryMin: 20, retryMax: 80 },
} as const satisfies Record<string, Timing>

/** Limits on what one member buffers or sends at once. */
export interface RaftLimits {
  /** Entries in one append. */
  readonly batchEntriesMax: number
  /** UTF-16 units of their data; a single entry is sent however large. */
  readonly batchUnitsMax: number
  /** UTF-16 units of a snapshot in one message. */
  readonly chunkUnitsMax: number
  /** Unanswered appends to one member. */
  readonly inflightBatchesMax: number
  /** Uncommitted entries of a leader. */
  readonly uncommittedEntriesMax: number
}

export const raftLimits: RaftLimits = Object.freeze({
  // With escapes a batch stays far below a frame of 1 MiB.
  batchEntriesMax: 64,
  batchUnitsMax: 64 * 1024,
  chunkUnitsMax: 64 * 1024,
  // More would only fill queues.
  inflightBatchesMax: 4,
  // Above this the leader has lost its quorum or its disk, and refuses at once.
  uncommittedEntriesMax: 4096,
})
