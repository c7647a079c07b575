import { FRAME_BYTES_MAX, GOSSIP_BYTES_MAX, type NodeId } from '../../common/index.ts'

/*
 * Rate-limits each peer before its frames are parsed, with token buckets for frames and bytes and a count of unreadable
 * frames. Frames over the limit are dropped; the cores request what they miss again. A peer that keeps flooding or
 * sends garbage is blocked for a while. Time is counted in ticks of 100 ms.
 */

/**
 * In simulations, a node that wakes up sends at most 4,000 frames in a second. Requested pages get an extra allowance.
 * Two unreadable frames a second are tolerated, because a newer release may send unknown messages.
 */
export const PEER_RATE_LIMITS = {
  framesPerSecond: 2_000,
  /** Burst size. */
  framesMax: 8_000,
  bytesPerSecond: 4 * 1024 * 1024,
  bytesMax: 8 * 1024 * 1024,
  /** Unreadable frames within `badTicks`, and their bytes. */
  badMax: 120,
  badBytesMax: 4 * 1024 * 1024,
  badTicks: 600,
  /** A peer is blocked when it exceeds the limit continuously for this long, or by this much. */
  floodTicks: 50,
  floodFramesMax: 20_000,
  floodBytesMax: 16 * 1024 * 1024,
  /** Length of the first block; it doubles each time, up to the maximum. */
  outTicks: 300,
  outTicksMax: 6_000,
}
type PeerRateLimits = typeof PEER_RATE_LIMITS

/** Maximum number of tracked peers. Members can forward gossip under any sender id. */
const PEERS_MAX = 4_096
const TICKS_PER_SECOND = 10
/** Dropped frames larger than gossip count extra, because they were not requested. */
const LARGE_BYTES = 2 * GOSSIP_BYTES_MAX
const LARGE_WEIGHT = 4
/** Maximum number of requested pages per peer that get an allowance at once. */
const EXPECTED_MAX = 4
/** A flood ends after so many ticks without a refused frame. */
const CALM_TICKS = 10
/** Unreadable frames of one peer that are logged; the others are counted. */
const WARNINGS_MAX = 3

class Peer {
  frames: number
  bytes: number
  /** Tick of the last refill. */
  filled: number
  bad = 0
  badBytes = 0
  badSince: number
  badTotal = 0
  /** The present flood: frames above the limit. */
  floodSince: number
  floodFrames = 0
  floodBytes = 0
  refusedAt = -CALM_TICKS - 1
  blockedUntil = 0
  blocks = 0
  /** True if the connection was passed on to membership, replication and Raft. */
  isUp = false

  constructor({ bytesMax, framesMax }: PeerRateLimits, tick: number) {
    this.frames = framesMax
    this.bytes = bytesMax
    this.filled = this.badSince = this.floodSince = tick
  }
}

export type RateVerdict =
  | { readonly is: 'in' }
  /** Above the limit: dropped unread. */
  | { readonly is: 'refused' }
  | { readonly is: 'out'; readonly why: string }

const IN: RateVerdict = { is: 'in' }
const REFUSED: RateVerdict = { is: 'refused' }

export class PeerRateLimiter {
  readonly #limits: PeerRateLimits
  readonly #peers = new Map<NodeId, Peer>()
  #tick = 0

  constructor(limits: PeerRateLimits = PEER_RATE_LIMITS) {
    this.#limits = limits
  }

  tick(): void {
    this.#tick += 1
  }

  /** Returns why a peer may not connect now, or null. */
  shut(id: NodeId): string | null {
    const left = (this.#peers.get(id)?.blockedUntil ?? 0) - this.#tick
    return left > 0 ? `it is blocked for ${Math.ceil(left / TICKS_PER_SECOND)} s more` : null
  }

  /** Records a connection. Returns false for a blocked peer: its connection must not be passed on. */
  up(id: NodeId): boolean {
    if (this.shut(id) !== null) return false
    this.#peer(id).isUp = true
    return true
  }

  /** Records a disconnect. Returns false if the connection was never passed on. */
  down(id: NodeId): boolean {
    const peer = this.#peers.get(id)
    if (!peer?.isUp) return false
    peer.isUp = false
    return true
  }

  /** Adds an allowance for a page requested from the peer. */
  expect(id: NodeId): void {
    const peer = this.#peer(id)
    this.#refill(peer)
    peer.frames += 1
    peer.bytes = Math.min(this.#limits.bytesMax + EXPECTED_MAX * FRAME_BYTES_MAX, peer.bytes + FRAME_BYTES_MAX)
  }

  /** Takes tokens for a frame of this size. */
  take(id: NodeId, bytes: number): RateVerdict {
    const peer = this.#peer(id)
    if (peer.blockedUntil > this.#tick) return REFUSED
    this.#refill(peer)
    if (peer.frames >= 1 && peer.bytes >= bytes) {
      peer.frames -= 1
      peer.bytes -= bytes
      return IN
    }
    return this.#refuse(peer, bytes)
  }

  #refuse(peer: Peer, bytes: number): RateVerdict {
    if (this.#tick - peer.refusedAt > CALM_TICKS)
      Object.assign(peer, { floodSince: this.#tick, floodFrames: 0, floodBytes: 0 })
    peer.refusedAt = this.#tick
    peer.floodFrames += 1
    peer.floodBytes += bytes > LARGE_BYTES ? bytes * LARGE_WEIGHT : bytes
    const { bytesPerSecond, floodBytesMax, floodFramesMax, floodTicks, framesPerSecond } = this.#limits
    const ticks = this.#tick - peer.floodSince
    if (ticks < floodTicks && peer.floodFrames < floodFramesMax && peer.floodBytes < floodBytesMax) return REFUSED
    const above = `${peer.floodFrames} further frames were dropped`
    const share = `${framesPerSecond} frames and ${Math.round(bytesPerSecond / 1024 / 1024)} MiB a second`
    return this.#block(peer, `it sent more than ${share}: ${above}`)
  }

  /** Counts an unreadable frame. */
  unread(id: NodeId, bytes: number): { readonly isLogged: boolean; readonly verdict: RateVerdict } {
    const peer = this.#peer(id)
    if (this.#tick - peer.badSince > this.#limits.badTicks) {
      peer.badSince = this.#tick
      peer.bad = 0
      peer.badBytes = 0
    }
    peer.bad += 1
    peer.badBytes += bytes
    peer.badTotal += 1
    const isLogged = peer.badTotal <= WARNINGS_MAX
    if (peer.bad < this.#limits.badMax && peer.badBytes < this.#limits.badBytesMax) return { isLogged, verdict: IN }
    const seconds = this.#limits.badTicks / TICKS_PER_SECOND
    return { isLogged, verdict: this.#block(peer, `it sent ${peer.bad} frames in ${seconds} s that cannot be read`) }
  }

  #block(peer: Peer, why: string): RateVerdict {
    const { outTicks, outTicksMax } = this.#limits
    const ticks = Math.min(outTicksMax, outTicks * 2 ** Math.min(peer.blocks, 20))
    peer.blocks += 1
    peer.blockedUntil = this.#tick + ticks
    peer.bad = 0
    peer.badBytes = 0
    return { is: 'out', why: `${why}; blocked for ${ticks / TICKS_PER_SECOND} s` }
  }

  #refill(peer: Peer): void {
    const { bytesMax, bytesPerSecond, framesMax, framesPerSecond } = this.#limits
    const seconds = (this.#tick - peer.filled) / TICKS_PER_SECOND
    peer.filled = this.#tick
    // The allowance for requested pages lasts until they arrive.
    peer.frames = Math.max(peer.frames, Math.min(framesMax, peer.frames + seconds * framesPerSecond))
    peer.bytes = Math.max(peer.bytes, Math.min(bytesMax, peer.bytes + seconds * bytesPerSecond))
  }

  #peer(id: NodeId): Peer {
    const known = this.#peers.get(id)
    if (known) return known
    if (this.#peers.size >= PEERS_MAX) this.#evictOne()
    const peer = new Peer(this.#limits, this.#tick)
    this.#peers.set(id, peer)
    return peer
  }

  /** Evicts the oldest disconnected peer, preferring one that is not blocked. */
  #evictOne(): void {
    const oldest = (fits: (peer: Peer) => boolean): NodeId | undefined =>
      this.#peers.entries().find(([, peer]) => !peer.isUp && fits(peer))?.[0]
    const id = oldest(({ blockedUntil }) => blockedUntil <= this.#tick) ?? oldest(() => true)
    if (id !== undefined) this.#peers.delete(id)
  }
}
