import { BoundedMap, type NodeId, type OriginId, PAGE_REVISIONS_MAX } from '../common/index.ts'
import type { SeqRange } from './messages.ts'
import { countOf, joined, lastOf, missingFrom, united, withRange } from './ranges.ts'
import type { Numbers, SeqRanges } from './store.ts'

/** Limit of revisions per origin: more than a person or an agent writes in a lifetime. */
export const ORIGIN_REVISIONS_MAX = 2_000_000

/** After this time without an answer, a peer is not asked again until it sends its version vector. Ticks of 100 ms. */
const PULL_TICKS_MAX = 100
/** Timed-out pulls per peer whose pages are still taken: on a slow link they arrive, only late. */
const LATE_MAX = 64
/**
 * Concurrent pulls from one peer. They bound its buffers (1 MiB) even if the transport does not slow down a fast
 * sender. More would not be faster; with one, every page would wait for a round trip.
 */
const PULLS_PER_PEER = 4

interface Pull extends SeqRange {
  readonly id: number
}

interface ActivePull {
  readonly peer: NodeId
  readonly pull: Pull
}

interface Peer {
  readonly have: Map<OriginId, SeqRanges>
  /** Sequence numbers that the peer has garbage-collected. */
  readonly gone: Map<OriginId, SeqRanges>
  readonly pulls: Map<number, Pull & { readonly since: number }>
  /** Pulls that timed out. */
  readonly late: BoundedMap<number, Pull>
  /** Tick of the last page. A pull times out only while no other one is answered. */
  answeredAt: number
  /** True once the peer has sent its version vector. */
  hasSentVector: boolean
  /** The argument of the last `addAll`, while `have` covers it. */
  covered?: Numbers | undefined
}

/**
 * Tracks what connected peers hold, and the pulls in progress with each. Every node that ever wrote is an origin, so
 * nothing that runs for each tick, write or page may go through all origins.
 */
export class Pulls {
  readonly #peers = new Map<NodeId, Peer>()
  /** The peers with pulls in progress. */
  readonly #asked = new Map<NodeId, Peer>()
  /** Union of the ranges of all peers, and the origins for which it may have too many. It never has too few. */
  readonly #union = new Map<OriginId, SeqRanges>()
  readonly #changed = new Set<OriginId>()
  /** The origins of the union, so that the vectors of all peers share one string for each. */
  readonly #origins = new Map<OriginId, OriginId>()
  /** True when a peer may hold something that is neither here nor being fetched. */
  #mayBeMissing = false
  #id = 0
  /** Number of revisions that only peers hold: by origin and in all, and the origins for which it is outdated. */
  readonly #missing = new Map<OriginId, number>()
  #missingInAll = 0
  readonly #uncounted = new Set<OriginId>()
  readonly #here: (origin: OriginId) => SeqRanges

  /** `here` returns the numbers that this node has. Call `recount` when they change. */
  constructor(here: (origin: OriginId) => SeqRanges) {
    this.#here = here
  }

  recount(origins: Iterable<OriginId>): void {
    for (const origin of origins) this.#uncounted.add(origin)
  }

  /** Returns the number of revisions that connected peers have and this node lacks. */
  countMissing(): number {
    const union = this.union()
    for (const origin of this.#uncounted) {
      const count = countOf(missingFrom(this.#here(origin), union.get(origin) ?? []))
      this.#missingInAll += count - (this.#missing.get(origin) ?? 0)
      if (count > 0) this.#missing.set(origin, count)
      else this.#missing.delete(origin)
    }
    this.#uncounted.clear()
    return this.#missingInAll
  }

  /** The origins of which connected peers have revisions that this node lacks. */
  get incomplete(): IteratorObject<OriginId> {
    this.countMissing()
    return this.#missing.keys()
  }

  up(peer: NodeId): void {
    this.down(peer)
    this.#peers.set(peer, {
      have: new Map(),
      gone: new Map(),
      pulls: new Map(),
      late: new BoundedMap(LATE_MAX),
      answeredAt: 0,
      hasSentVector: false,
    })
  }

  down(peer: NodeId): void {
    for (const origin of this.of(peer).keys()) this.#changed.add(origin)
    this.#peers.delete(peer)
    this.#asked.delete(peer)
    this.lookAgain()
  }

  get peers(): readonly NodeId[] {
    return [...this.#peers.keys()]
  }
  knows(peer: NodeId): boolean {
    return this.#peers.has(peer)
  }
  hasSentVector(peer: NodeId): boolean {
    return this.#peers.get(peer)?.hasSentVector === true
  }
  isBusy(peer: NodeId): boolean {
    return this.#asked.has(peer)
  }

  /** Makes the next call of `next` search for missing revisions. */
  lookAgain(): void {
    this.#mayBeMissing = true
  }

  setHave(peer: NodeId, have: Numbers, gone: Numbers): void {
    const known = this.#peers.get(peer)
    if (!known) return
    const before = new Map([...known.have.keys()].map((origin) => [origin, liveOf(known, origin)]))
    known.have.clear()
    known.gone.clear()
    for (const [origin, ranges] of gone) known.gone.set(origin, joined(ranges))
    for (const [origin, ranges] of new Map(have)) this.#setRanges(known, origin, joined(ranges))
    for (const [origin, ranges] of before)
      if (missingFrom(liveOf(known, origin), ranges, 1).length > 0) this.#changed.add(origin)
    known.hasSentVector = true
    known.covered = undefined
    this.lookAgain()
  }

  addHave(peer: NodeId, origin: OriginId, from: number, to: number): void {
    const known = this.#peers.get(peer)
    const before = known?.have.get(origin) ?? []
    if (!known || before.some(([first, last]) => first <= from && to <= last)) return
    const added = missingFrom(known.gone.get(origin) ?? [], missingFrom(before, [[from, to]]))
    this.#setRanges(known, origin, withRange(before, from, to), added)
    this.lookAgain()
  }

  /** Sets a peer's ranges of an origin. `added`: the live ones that are new, if not all. Equal vectors share their memory. */
  #setRanges(peer: Peer, origin: OriginId, ranges: SeqRanges, added?: SeqRanges): void {
    const gone = peer.gone.get(origin)
    const before = this.#union.get(origin) ?? []
    const more = missingFrom(before, added ?? missingFrom(gone ?? [], ranges))
    const union = united(before, more)
    if (more.length > 0) {
      this.#union.set(this.#origins.getOrInsert(origin, origin), union)
      this.#uncounted.add(origin)
    }
    peer.have.set(this.#origins.get(origin) ?? origin, !gone && isSame(ranges, union) ? union : ranges)
  }

  /** Adds a whole vector. Adding the same one again costs nothing: every heartbeat does so. */
  addAll(peer: NodeId, have: Numbers): void {
    const known = this.#peers.get(peer)
    if (!known || known.covered === have) return
    known.covered = have
    for (const [origin, ranges] of have) for (const [from, to] of ranges) this.addHave(peer, origin, from, to)
  }

  /** Forgets what a peer claimed to hold of an origin, after it failed to deliver. */
  forget(peer: NodeId, origin: OriginId): void {
    const known = this.#peers.get(peer)
    if (!known) return
    known.have.delete(origin)
    known.covered = undefined
    this.#changed.add(origin)
  }

  /** Returns a peer's version vector, collected revisions included; `live` leaves those out. */
  of(peer: NodeId): ReadonlyMap<OriginId, SeqRanges> {
    return this.#peers.get(peer)?.have ?? new Map()
  }
  live(peer: NodeId, origin: OriginId): SeqRanges {
    const known = this.#peers.get(peer)
    return known ? liveOf(known, origin) : []
  }
  goneOf(peer: NodeId): ReadonlyMap<OriginId, SeqRanges> {
    return this.#peers.get(peer)?.gone ?? new Map()
  }

  /** Union of what connected peers hold. */
  union(): ReadonlyMap<OriginId, SeqRanges> {
    for (const origin of this.#changed) {
      const before = this.#union.get(origin) ?? []
      let ranges: SeqRanges = []
      for (const peer of this.#peers.values()) {
        ranges = unionOf(ranges, liveOf(peer, origin))
        // Mostly the first peer has it all.
        if (isSame(ranges, before)) break
      }
      if (isSame(ranges, before)) continue
      if (ranges.length > 0) this.#union.set(origin, ranges)
      else for (const map of [this.#union, this.#origins]) map.delete(origin)
      this.#uncounted.add(origin)
    }
    this.#changed.clear()
    return this.#union
  }

  /** Returns the union of the peers' ranges of an origin, collected revisions included. */
  known(origin: OriginId): SeqRanges {
    return joined([...this.#peers.values()].flatMap(({ have }) => have.get(origin) ?? []))
  }

  /** Ends the pull with this id. Returns undefined when there is none. */
  answered(peer: NodeId, id: number, tick: number): Pull | undefined {
    const known = this.#peers.get(peer)
    const pull = known?.pulls.get(id) ?? known?.late.get(id)
    if (!known || !pull) return undefined
    known.pulls.delete(id)
    if (known.pulls.size === 0) this.#asked.delete(peer)
    known.late.delete(id)
    known.answeredAt = tick
    this.lookAgain()
    return pull
  }

  /** Ends pulls that timed out, and returns their peers. */
  expire(tick: number): readonly NodeId[] {
    const late: NodeId[] = []
    for (const [peer, known] of this.#asked) {
      if (tick - known.answeredAt < PULL_TICKS_MAX) continue
      if (known.pulls.values().every(({ since }) => tick - since < PULL_TICKS_MAX)) continue
      for (const [id, pull] of known.pulls) known.late.set(id, pull)
      known.pulls.clear()
      this.#asked.delete(peer)
      for (const origin of known.have.keys()) this.forget(peer, origin)
      late.push(peer)
    }
    if (late.length > 0) this.lookAgain()
    return late
  }

  /** Returns at most `room` pulls of revisions that are neither here nor being fetched, each to the least busy peer. */
  next(tick: number, room: number, hereOrComing: (origin: OriginId) => SeqRanges): readonly ActivePull[] {
    if (!this.#mayBeMissing || room <= 0) return []
    const pulls: SeqRange[] = [...this.#asked.values()].flatMap((peer) => [...peer.pulls.values()])
    const taken = new Map<OriginId, SeqRanges>()
    const takenOf = (origin: OriginId): SeqRanges => {
      const fetched = (): SeqRanges => pulls.filter((one) => one.origin === origin).map(({ from, to }) => [from, to])
      return taken.getOrInsertComputed(origin, () => united(hereOrComing(origin), fetched()))
    }
    // After gossip, what is missing is already being written, and no peer needs to be looked at.
    const isWanted = (origin: OriginId): boolean =>
      missingFrom(takenOf(origin), this.#union.get(origin) ?? [], 1).length > 0
    const started: ActivePull[] = []
    for (let busy = 0; busy < PULLS_PER_PEER && this.incomplete.some(isWanted); busy++)
      for (const [peer, known] of this.#peers) {
        const gap = known.pulls.size === busy ? gapOf(known, this.#missing.keys(), takenOf) : undefined
        if (!gap) continue
        taken.set(gap.origin, withRange(takenOf(gap.origin), gap.from, gap.to))
        this.#id += 1
        const pull = { id: this.#id, ...gap }
        known.pulls.set(pull.id, { ...pull, since: tick })
        this.#asked.set(peer, known)
        if (started.push({ peer, pull }) === room) return started
      }
    this.#mayBeMissing = false
    return started
  }
}

/**
 * Returns the first page that a peer holds and this node lacks. With more gaps in it than can be pulled at once, it spans
 * the numbers between them, which are mostly collected.
 */
function gapOf(
  peer: Peer,
  origins: Iterable<OriginId>,
  takenOf: (origin: OriginId) => SeqRanges,
): SeqRange | undefined {
  for (const origin of origins) {
    if (!peer.have.has(origin)) continue
    const gaps = missingFrom(takenOf(origin), liveOf(peer, origin), PAGE_REVISIONS_MAX)
    const [first] = gaps
    if (!first) continue
    const last = first[0] + PAGE_REVISIONS_MAX - 1
    const inPage = gaps.filter(([from]) => from <= last)
    return { origin, from: first[0], to: Math.min(inPage.length > PULLS_PER_PEER ? lastOf(inPage) : first[1], last) }
  }
  return undefined
}

/** Returns the union of two sets of ranges. Peers mostly hold the same, so there is little to add. */
const unionOf = (all: SeqRanges, more: SeqRanges): SeqRanges =>
  all.length === 0 ? more : united(all, missingFrom(all, more))

const isSame = (a: SeqRanges, b: SeqRanges): boolean =>
  a.length === b.length && a.every(([from, to], at) => b[at]?.[0] === from && b[at][1] === to)

/** Cached for each list of held ranges, because every pull needs it. A peer's `gone` changes only with its `have`. */
const lives = new WeakMap<SeqRanges, SeqRanges>()

function liveOf({ gone, have }: Peer, origin: OriginId): SeqRanges {
  const held = have.get(origin) ?? []
  const lost = gone.get(origin)
  if (!lost) return held
  return lives.getOrInsertComputed(held, () => missingFrom(lost, held))
}
