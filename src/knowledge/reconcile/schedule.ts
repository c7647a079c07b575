import type { NodeId } from '../../common/index.ts'
import type { SessionEnd } from './session.ts'

/* Decides when to compare with which peer, and how thoroughly. All times are ticks of 100 ms. */

/** Digests differ briefly at every write; a longer difference is a real one. */
const DIFFER_TICKS = 50
/** The peer with the greater id waits longer, so that it starts only if the other's session had no effect. */
const SECOND_TICKS = 150
/** Comparison regardless of the version vectors: every ten minutes. */
export const PERIOD_TICKS = 6000
const DAY_TICKS = 864_000
/** Wait after a peer was busy or answered too late. */
const BUSY_TICKS = 300
const BACKOFF_TICKS = 100

/** Methods of comparing. Each costs more than the one before, and is harder to deceive. */
const METHODS = ['sketch', 'buckets', 'list'] as const
export type ReconcileMethod = (typeof METHODS)[number]

class Peer {
  /** True when the digests were equal at the last heartbeat; undefined before the first. */
  equal: boolean | undefined
  /** Tick since which the digests differ although the version vectors agree, and tick of the last heartbeat. */
  differs: number | undefined
  heard = 0
  /** Tick at which the last session with this peer ended. */
  ended = 0
  notBefore = 0
  /** Consecutive sessions without a result. */
  failures = 0
  /** Differences in the last session, and consecutive sessions that found no fewer (one side rejects what it lacks). */
  found = 0
  stuck = 0
  /** Index into METHODS. */
  way = 0
  /** The bucket at which to resume an interrupted session. */
  bucket = 0
}

export interface ReconcilePlan {
  readonly peer: NodeId
  readonly by: ReconcileMethod
  /** 0, unless an earlier session got further. */
  readonly bucket: number
}

export class Schedule {
  readonly #self: NodeId
  readonly #peers = new Map<NodeId, Peer>()
  #tick = 0

  constructor(self: NodeId) {
    this.#self = self
  }

  up(peer: NodeId): void {
    this.#peers.set(peer, Object.assign(new Peer(), { ended: this.#tick }))
  }

  down(peer: NodeId): void {
    this.#peers.delete(peer)
  }

  knows(peer: NodeId): boolean {
    return this.#peers.has(peer)
  }

  peers(): readonly NodeId[] {
    return [...this.#peers.keys()]
  }

  tick(): void {
    this.#tick += 1
  }

  /** Records from a heartbeat whether the digests and the version vectors are equal. */
  heard(peer: NodeId, equal: boolean, vectorsAgree: boolean): void {
    const known = this.#peers.get(peer)
    if (!known) return
    known.equal = equal
    known.heard = this.#tick
    known.differs = equal || !vectorsAgree ? undefined : (known.differs ?? this.#tick)
    if (equal) {
      known.failures = 0
      if (known.stuck > 0) known.notBefore = 0
      known.found = 0
      known.stuck = 0
      known.way = 0
      known.bucket = 0
    }
  }

  /** Peers whose digest equals this node's. */
  equals(): readonly NodeId[] {
    return [...this.#peers].filter(([, { equal }]) => equal === true).map(([id]) => id)
  }

  /** Returns the session to start now with one of the `free` peers. */
  next(free: (peer: NodeId) => boolean): ReconcilePlan | undefined {
    let first: readonly [NodeId, Peer] | undefined
    this.#peers.forEach((peer, id) => {
      if (this.#isDue(id, peer) && peer.ended < (first?.[1].ended ?? Infinity) && free(id)) first = [id, peer]
    })
    if (!first) return undefined
    const [peer, { bucket, way }] = first
    return { peer, by: bucket > 0 && way === 0 ? 'buckets' : (METHODS[way] ?? 'list'), bucket }
  }

  /** Records the end of a session that found this many differences. */
  ended(id: NodeId, end: SessionEnd, found: number): void {
    const peer = this.#peers.get(id)
    if (!peer) return
    peer.ended = this.#tick
    // Restarts the delay, since the missing revisions are still on their way.
    const stillDiffers = peer.differs !== undefined
    if (stillDiffers) peer.differs = this.#tick
    peer.bucket = 'bucket' in end ? (end.bucket ?? 0) : 0
    const wentWell = end.kind === 'done' || (found > 0 && end.kind !== 'hostile')
    peer.failures = wentWell ? 0 : peer.failures + 1
    if (end.kind === 'done') {
      peer.stuck = found > 0 && peer.found > 0 && found >= peer.found ? peer.stuck + 1 : 0
      peer.found = found
    }
    // Nothing was found although the digests differ: crafted elements deceived this method.
    const fruitless = end.kind === 'done' && found === 0 && stillDiffers
    peer.notBefore = this.#tick + (fruitless && METHODS[peer.way] === 'list' ? PERIOD_TICKS : this.#pause(end, peer))
    if (fruitless) peer.way = Math.min(peer.way + 1, METHODS.length - 1)
  }

  #pause(end: SessionEnd, { failures, stuck }: Peer): number {
    switch (end.kind) {
      case 'done':
        return stuck === 0 ? 0 : Math.min(PERIOD_TICKS, BACKOFF_TICKS * 2 ** stuck)
      case 'later':
        return end.why === 'moved' ? DIFFER_TICKS : BUSY_TICKS
      case 'lost':
        return Math.min(PERIOD_TICKS, BACKOFF_TICKS * 2 ** failures)
      case 'snapshot':
      case 'ahead':
      case 'too-large':
        return PERIOD_TICKS
      case 'hostile':
        return Math.min(DAY_TICKS, PERIOD_TICKS * 2 ** (failures - 1))
    }
  }

  /** A difference must show in two heartbeats: in a large swarm they are rare, and one may coincide with a write. */
  #isDue(id: NodeId, { differs, ended, equal, heard, notBefore }: Peer): boolean {
    if (equal !== false || this.#tick < notBefore) return false
    const delay = this.#self < id ? DIFFER_TICKS : SECOND_TICKS
    return (differs !== undefined && heard - differs > delay) || this.#tick - ended >= PERIOD_TICKS
  }
}
