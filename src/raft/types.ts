/**
 * A member of one Raft group: a node id and a random part drawn when the Raft state is created. Never reused: a node
 * that lost its state is another member, so it cannot repeat a vote that it forgot.
 */
export type MemberId = string & { readonly __brand: 'MemberId' }

/** What must survive a restart beside the log (Raft, figure 2). */
export interface HardState {
  readonly term: number
  readonly vote: MemberId | null
}

/**
 * The members that count. While `outgoing` is not empty the configuration is joint: every decision needs a majority
 * of `voters` and one of `outgoing` (Raft thesis §4.3). Learners have the log and do not count.
 */
export interface GroupConfig {
  readonly voters: readonly MemberId[]
  readonly outgoing: readonly MemberId[]
  readonly learners: readonly MemberId[]
  /** Voters of `outgoing` that become learners when the joint configuration ends. */
  readonly learnersNext: readonly MemberId[]
}

/** The members that a group is to have. */
export type GroupTarget = Pick<GroupConfig, 'voters' | 'learners'>

export interface Entry {
  readonly index: number
  readonly term: number
  /** `noop`: the first entry of a leader's term. */
  readonly body:
    | { readonly kind: 'noop' }
    /** `key` makes a repeated proposal one change: the state machine applies it once. */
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
  /** Wait for a silent leader; a message of the leader counts for `calmMin` (stickiness). */
  readonly calmMin: number
  readonly calmMax: number
  /** The same for a minute after a leader was silent and came back. `electionMin` is also the time of CheckQuorum. */
  readonly electionMin: number
  readonly electionMax: number
  /** Wait of a candidate that was not elected; short, so that a split vote costs little. */
  readonly retryMin: number
  readonly retryMax: number
}

/**
 * A follower answers each third heartbeat, and the first one of each round: a leader needs one answer per election
 * time-out to know its quorum, and an idle swarm spends most of its processor time on messages.
 */
export const ANSWER_EVERY = 3

/** Time-outs by network, in ticks of 10 ms. */
export const timings = {
  local: { heartbeat: 5, calmMin: 25, calmMax: 40, electionMin: 25, electionMax: 40, retryMin: 5, retryMax: 15 },
  lan: { heartbeat: 10, calmMin: 24, calmMax: 32, electionMin: 75, electionMax: 105, retryMin: 5, retryMax: 20 },
  wan: { heartbeat: 50, calmMin: 300, calmMax: 500, electionMin: 300, electionMax: 500, retryMin: 20, retryMax: 80 },
} as const satisfies Record<string, Timing>

/** Limits of what one member holds back or sends at once. */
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
