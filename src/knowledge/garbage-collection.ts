import { type NodeId, type OriginId, type Result, STAMPS_PER_MS } from '../common/index.ts'
import type { KnowledgeMessage, ReplicaEffect } from './messages.ts'
import { joined } from './ranges.ts'
import type { Collected, Numbers, SeqRanges, SideTableEntry } from './store.ts'

/*
 * Garbage collection: below the watermark every member holds the same, so deleted items and their tombstones can be
 * removed.
 *
 * 1. A member that is asked for its sum up to a stamp never writes at or below that stamp again; the promise is on
 *    disk before the sum is sent.
 * 2. The swarm agrees on a watermark (through Raft) only when the sums of all members up to it were equal.
 * 3. A member whose own sum equals the agreed one collects. The result is the same on every node.
 * 4. A member with another sum was away. It drops the revisions that the others collected, and replicates as usual
 *    the ones that they never had. So no deleted item is resurrected, and no write is lost.
 * 5. An item that several nodes wrote keeps all versions, because an old one counts again when later authors are
 *    blocked. A stored watermark may predate this rule, so its sum says whether the rule applies.
 * 6. Parts of a swarm that have collected separately may have no majority for a removal, and no common watermark. So
 *    every node also drops what the author reports as collected or, if the author is away, what any full member does.
 * 7. Under rule 6 an author keeps its current versions, and gives them back to the others. So a wrong report erases
 *    no live item whose author returns before the next watermark.
 */

/** A stamp, and the sum (`SetSum`) of everything up to it. */
export interface GcWatermark {
  readonly stamp: number
  readonly sum: string
}

/** Suffix of a watermark's sum for rule 5. */
const KEEPS_CONTESTED = '+contested'

/** Retry interval of a node whose sum differs, ticks of 100 ms. */
const RETRY_TICKS = 50
/** Retry interval after the store failed, ticks. Each try reads the whole store. */
const FAILED_TICKS = 200

type StoreCall = Extract<ReplicaEffect, { do: 'sum' | 'collect' | 'drop' }>

interface Peers {
  /** Full members that sent their version vector and have collected up to this stamp. */
  collected(stamp: number): readonly NodeId[]
  /** Revisions that this node holds, and that a peer reports as collected. */
  goneOf(peer: NodeId): ReadonlyMap<OriginId, SeqRanges>
  /** Returns the call that drops what this node still holds against rule 6; null if it holds nothing of that. */
  leftovers(): StoreCall | null
}

/** Garbage collection on one node. */
export class GarbageCollection {
  /** Stamp and sum of the last watermark that was applied. */
  #applied: string
  #agreed: number
  #wanted: GcWatermark | null = null
  /** The next watermark, which waits until the store has finished its work on `#wanted`. */
  #queued: GcWatermark | null = null
  /** The call in progress. It is repeated while the store has more to do. */
  #call: StoreCall | null = null
  #isBehind = false
  #tick = 0
  #removed = 0

  constructor(sideTable: readonly SideTableEntry[]) {
    this.#applied = sideTable.find(({ kind, key }) => kind === 'mark' && key === AGREED)?.body ?? ''
    this.#agreed = Number(this.#applied.split(' ')[0])
  }

  /** Stamp of the last watermark that was applied here; 0 before the first. */
  get agreed(): number {
    return this.#agreed
  }

  /** Sets the latest watermark committed through Raft. */
  set(mark: GcWatermark | null): readonly ReplicaEffect[] {
    const latest = this.#queued ?? this.#wanted
    if (!mark || textOf(mark) === this.#applied || (latest && textOf(mark) === textOf(latest))) return []
    this.#queued = mark
    return this.#beginQueued()
  }

  tick(peers: Peers): readonly ReplicaEffect[] {
    this.#tick += 1
    if (this.#call) return []
    if (this.#queued) return this.#tick % FAILED_TICKS === 0 ? this.#beginQueued() : []
    if (this.#tick % RETRY_TICKS !== 0) return []
    const until = this.#wanted?.stamp ?? 0
    const reports = this.#isBehind ? peers.collected(until).map((peer) => peers.goneOf(peer)) : []
    if (reports.length > 0) return this.#start({ do: 'drop', numbers: confirmedByMost(reports), until })
    const call = peers.leftovers()
    return call ? this.#start(call) : []
  }

  summed(result: Result<string>): readonly ReplicaEffect[] {
    if (this.#call?.do !== 'sum' || !this.#wanted) return []
    if (!result.ok) return this.#startOver()
    if (result.value === this.#wanted.sum) return this.#start({ do: 'collect', until: this.#wanted.stamp })
    if (result.value + KEEPS_CONTESTED === this.#wanted.sum)
      return this.#start({ do: 'collect', until: this.#wanted.stamp, keepsContested: true })
    this.#call = null
    if (this.#queued) return this.#beginQueued()
    this.#isBehind = true
    const text = 'this node compares its items with the other nodes, in case it has missed deletions'
    return [{ do: 'note', level: 'info', text }]
  }

  /** Handles the result of a `collect` or a `drop`. `how`: `sure` after collecting, `reported` after dropping. */
  collected(result: Result<Collected>): {
    readonly how: 'sure' | 'reported'
    readonly effects: readonly ReplicaEffect[]
  } {
    const [call, wanted] = [this.#call, this.#wanted]
    const how = call?.do === 'drop' ? 'reported' : 'sure'
    this.#call = null
    if (!call) return { how, effects: [] }
    // `tick` repeats a failed `drop`, unless a newer watermark comes first.
    if (!result.ok) return { how, effects: call.do === 'drop' ? this.#beginQueued() : this.#startOver() }
    this.#removed += result.value.removed.length
    if (result.value.more)
      return { how, effects: call.do === 'drop' && this.#queued ? this.#beginQueued() : this.#start(call) }
    const effects: ReplicaEffect[] = []
    // Dropping leftovers applies no watermark.
    if (wanted && !('keeper' in call)) {
      this.#agreed = wanted.stamp
      this.#applied = textOf(wanted)
      this.#isBehind = false
      effects.push({ do: 'side-table', put: [{ kind: 'mark', key: AGREED, body: this.#applied }], remove: [] })
    }
    if (this.#removed > 0)
      effects.push({ do: 'note', level: 'info', text: `${this.#removed} revisions of deleted items were removed` })
    this.#removed = 0
    return { how, effects: [...effects, ...this.#beginQueued()] }
  }

  #beginQueued(): readonly ReplicaEffect[] {
    const mark = this.#queued
    if (!mark || this.#call) return []
    this.#queued = null
    if (mark.stamp < this.#agreed) return []
    this.#wanted = mark
    this.#isBehind = false
    return this.#start({ do: 'sum', until: mark.stamp, to: null })
  }

  #start(call: StoreCall): readonly ReplicaEffect[] {
    this.#call = call
    return [call]
  }

  /** Queues the watermark again after a failure. Its sum is checked again, because revisions may arrive meanwhile. */
  #startOver(): readonly ReplicaEffect[] {
    this.#call = null
    this.#queued ??= this.#wanted
    return []
  }
}

/** A single peer may be wrong or lie, so a majority has to report the same. */
function confirmedByMost(all: readonly ReadonlyMap<OriginId, SeqRanges>[]): Numbers {
  const origins = new Set(all.flatMap((one) => [...one.keys()]))
  const most = Math.floor(all.length / 2) + 1
  return [...origins].flatMap((origin) => {
    const ranges = commonTo(
      most,
      all.flatMap((one) => one.get(origin) ?? []),
    )
    return ranges.length > 0 ? [[origin, ranges] as const] : []
  })
}

/** Returns the sequence numbers that at least `most` of the ranges contain. */
function commonTo(most: number, all: SeqRanges): SeqRanges {
  const edges = all
    .flatMap(([from, to]) => [
      { at: from, step: 1 },
      { at: to + 1, step: -1 },
    ])
    .sort((a, b) => a.at - b.at || a.step - b.step)
  const common: [number, number][] = []
  let depth = 0
  for (const { at, step } of edges) {
    const before = depth
    depth += step
    if (before < most && depth >= most) common.push([at, at])
    else if (before >= most && depth < most) (common.at(-1) as [number, number])[1] = at - 1
  }
  return joined(common)
}

const textOf = ({ stamp, sum }: GcWatermark): string => `${stamp} ${sum}`

const AGREED = 'collected-up-to'
/** Side-table key of the clock floor: this node never writes at or below that stamp. */
export const FLOOR = 'never-before'

export const floorIn = (sideTable: readonly SideTableEntry[]): number =>
  Number(sideTable.find(({ kind, key }) => kind === 'mark' && key === FLOOR)?.body ?? 0)

/** Longest interval between two rounds, seconds. */
const ROUND_S = 60
/** Delay of the first round, and shortest interval between two, seconds. */
const FIRST_ROUND_S = 2
/** Time-out of a round, seconds. */
const ANSWER_S_MAX = 30
/** The watermark advances by at least `keepMs` divided by this, because each step reads every node's whole store. */
const STEPS_PER_KEEP = 4

export interface GcWatermarkView {
  readonly now: number
  /** Deletions are kept at least this long. Milliseconds. */
  readonly keepMs: number
  /** All nodes in the roster or connected, this one included. */
  readonly members: readonly NodeId[]
  readonly connected: (node: NodeId) => boolean
  readonly current: GcWatermark | null
}

export type GcWatermarkEffect =
  | { readonly do: 'send'; readonly to: NodeId; readonly message: KnowledgeMessage }
  | { readonly do: 'agree'; readonly mark: GcWatermark }

interface Round {
  readonly id: number
  readonly until: number
  readonly members: readonly NodeId[]
  readonly sums: Map<NodeId, string>
  readonly since: number
}

/**
 * The job `horizon`, which one node at a time runs for the swarm: asks every member for its sum up to a stamp, and proposes the
 * stamp when all sums are equal. A node that is away or behind delays it until the roster drops that node.
 */
export class GcWatermarkJob {
  #second = 0
  #nextAt = FIRST_ROUND_S
  #id = 0
  #round: Round | null = null
  #failure: string | null = null

  /** Why the last round failed, for status output; null when it succeeded. */
  get why(): string | null {
    return this.#failure
  }

  /** Called once a second. */
  tick(view: GcWatermarkView): readonly GcWatermarkEffect[] {
    this.#second += 1
    if (this.#round && this.#second - this.#round.since > ANSWER_S_MAX)
      this.#end('not all members sent their checksum')
    if (this.#round || this.#second < this.#nextAt) return []
    this.#nextAt = this.#second + Math.min(ROUND_S, Math.max(FIRST_ROUND_S, Math.ceil(view.keepMs / 1000)))
    const until = Math.floor(view.now - view.keepMs) * STAMPS_PER_MS
    const currentMs = (view.current?.stamp ?? 0) / STAMPS_PER_MS
    if (until <= 0 || until / STAMPS_PER_MS - currentMs < view.keepMs / STEPS_PER_KEEP) {
      this.#failure = null
      return []
    }
    const away = view.members.filter((node) => !view.connected(node))
    if (away.length > 0) {
      this.#failure = `${away.length} of ${view.members.length} members are away`
      return []
    }
    this.#id += 1
    this.#round = { id: this.#id, until, members: view.members, sums: new Map(), since: this.#second }
    return view.members.map((to) => ({ do: 'send', to, message: { kind: 'cut', id: this.#id, until } }))
  }

  answered(
    from: NodeId,
    { id, sum, until, why }: Extract<KnowledgeMessage, { kind: 'cut-sum' }>,
  ): readonly GcWatermarkEffect[] {
    const round = this.#round
    if (!round || round.id !== id || round.until !== until || !round.members.includes(from)) return []
    if (sum === null) {
      this.#end(`a member has no checksum: ${why ?? 'it gave no reason'}`)
      return []
    }
    round.sums.set(from, sum)
    if (round.sums.size < round.members.length) return []
    const [first, ...others] = new Set(round.sums.values())
    if (first === undefined || others.length > 0) {
      this.#end('the members do not have the same items up to that date')
      return []
    }
    this.#end(null)
    return [{ do: 'agree', mark: { stamp: until, sum: first + KEEPS_CONTESTED } }]
  }

  #end(why: string | null): void {
    this.#round = null
    this.#failure = why
  }
}
