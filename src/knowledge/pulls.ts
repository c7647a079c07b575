import { BoundedMap, type NodeId, type OriginId, PAGE_REVISIONS_MAX } from '../common/index.ts'
import type { SeqRange } from './messages.ts'
import { joined, lastOf, missingFrom, united, withRange } from './ranges.ts'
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
  shown: boolean
}

/**
 * Tracks what connected peers hold, and the pulls in progress with each. Every node is an origin, so nothing that runs
 * for each tick or write may go through all origins of all peers.
 */
export class Pulls {
  readonly #peers = new Map<NodeId, Peer>()
  /** Union of the ranges of all peers, and the origins for which it is outdated. */
  readonly #union = new Map<OriginId, SeqRanges>()
  readonly #changed = new Set<OriginId>()
  /** True when a peer may hold something that is neither here nor being fetched. */
  #mayBeMissing = false
  #id = 0

  up(peer: NodeId): void {
    this.down(peer)
    this.#peers.set(peer, {
      have: new Map(),
      gone: new Map(),
      pulls: new Map(),
      late: new BoundedMap(LATE_MAX),
      answeredAt: 0,
      shown: false,
    })
  }

  down(peer: NodeId): void {
    for (const origin of this.of(peer).keys()) this.#changed.add(origin)
    this.#peers.delete(peer)
    this.lookAgain()
  }

  get peers(): readonly NodeId[] {
    return [...this.#peers.keys()]
  }
  knows(peer: NodeId): boolean {
    return this.#peers.has(peer)
  }
  hasShown(peer: NodeId): boolean {
    return this.#peers.get(peer)?.shown === true
  }
  isBusy(peer: NodeId): boolean {
    return (this.#peers.get(peer)?.pulls.size ?? 0) > 0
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
    for (const [origin, ranges] of have) known.have.set(origin, joined(ranges))
    for (const [origin, ranges] of gone) known.gone.set(origin, joined(ranges))
    for (const origin of new Set([...before.keys(), ...known.have.keys()]))
      if (!isSame(before.get(origin) ?? [], liveOf(known, origin))) this.#changed.add(origin)
    known.shown = true
    this.lookAgain()
  }

  addHave(peer: NodeId, origin: OriginId, from: number, to: number): void {
    const known = this.#peers.get(peer)
    const before = known?.have.get(origin) ?? []
    if (!known || before.some(([first, last]) => first <= from && to <= last)) return
    known.have.set(origin, withRange(before, from, to))
    const added = missingFrom(known.gone.get(origin) ?? [], missingFrom(before, [[from, to]]))
    if (added.length > 0) this.#union.set(origin, united(this.#union.get(origin) ?? [], added))
    this.lookAgain()
  }

  /** Forgets what a peer claimed to hold of an origin, after it failed to deliver. */
  forget(peer: NodeId, origin: OriginId): void {
    this.#peers.get(peer)?.have.delete(origin)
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
      const ranges = [...this.#peers.values()].map((peer) => liveOf(peer, origin)).reduce(unionOf, [])
      if (ranges.length > 0) this.#union.set(origin, ranges)
      else this.#union.delete(origin)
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
    known.late.delete(id)
    known.answeredAt = tick
    this.lookAgain()
    return pull
  }

  /** Ends pulls that timed out, and returns their peers. */
  expire(tick: number): readonly NodeId[] {
    const late: NodeId[] = []
    for (const [peer, known] of this.#peers) {
      if (known.pulls.size === 0 || tick - known.answeredAt < PULL_TICKS_MAX) continue
      if (known.pulls.values().every(({ since }) => tick - since < PULL_TICKS_MAX)) continue
      for (const [id, pull] of known.pulls) known.late.set(id, pull)
      known.pulls.clear()
      for (const origin of known.have.keys()) this.forget(peer, origin)
      late.push(peer)
    }
    if (late.length > 0) this.lookAgain()
    return late
  }

  /** Returns at most `room` pulls of revisions that are neither here nor being fetched, each to the least busy peer. */
  next(tick: number, room: number, here: (origin: OriginId) => SeqRanges): readonly ActivePull[] {
    if (!this.#mayBeMissing || room <= 0) return []
    const lacking = this.#lacking(here)
    const candidates = new Map(lacking.size > 0 ? this.#peers : [])
    const started: ActivePull[] = []
    while (started.length < room && candidates.size > 0) {
      const [peer, known] = [...candidates].reduce((a, b) => (b[1].pulls.size < a[1].pulls.size ? b : a))
      const gap = known.pulls.size < PULLS_PER_PEER ? gapOf(known, lacking) : undefined
      if (!gap) {
        candidates.delete(peer)
        continue
      }
      lacking.set(gap.origin, withRange(lacking.get(gap.origin) ?? [], gap.from, gap.to))
      this.#id += 1
      const pull = { id: this.#id, ...gap }
      known.pulls.set(pull.id, { ...pull, since: tick })
      started.push({ peer, pull })
    }
    this.#mayBeMissing = candidates.size > 0
    return started
  }

  /** Returns the origins of which peers hold more, each with what is here or being fetched. */
  #lacking(here: (origin: OriginId) => SeqRanges): Map<OriginId, SeqRanges> {
    const pulls = [...this.#peers.values()].flatMap((peer) => [...peer.pulls.values()])
    const fetched = Map.groupBy(pulls, ({ origin }) => origin)
    const lacking = new Map<OriginId, SeqRanges>()
    for (const [origin, theirs] of this.union()) {
      const mine = united(here(origin), fetched.get(origin)?.map(({ from, to }) => [from, to]) ?? [])
      if (missingFrom(mine, theirs, 1).length > 0) lacking.set(origin, mine)
    }
    return lacking
  }
}

/**
 * Returns the first page that a peer holds and this node lacks. With more gaps in it than can be pulled at once, it spans
 * the numbers between them, which are mostly collected.
 */
function gapOf(peer: Peer, lacking: ReadonlyMap<OriginId, SeqRanges>): SeqRange | undefined {
  for (const [origin, mine] of lacking) {
    const gaps = missingFrom(mine, liveOf(peer, origin), PAGE_REVISIONS_MAX)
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
  const live = lives.get(held) ?? missingFrom(lost, held)
  lives.set(held, live)
  return live
}
