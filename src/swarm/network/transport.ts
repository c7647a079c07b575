import { counted, type NodeId } from '../../common/index.ts'
import type { UnknownSwarm } from '../admission/index.ts'
import type { ClonedNode } from './arbiter.ts'

/** Each peer has two long-lived streams, so that a large page never delays a heartbeat. Each keeps its order. */
export type StreamClass = 'control' | 'bulk'

export interface TransportEvents {
  /** The peer is connected and frames can be sent. Called once per connection. */
  up(peer: NodeId): void
  /** Always follows an `up`. `why` is a sentence for the log. */
  down(peer: NodeId, why: string): void
  frame(peer: NodeId, frame: Uint8Array): void
  /** The host of a formerly connected peer refused a dial: its process has ended. Not every transport notices. */
  refused?(peer: NodeId): void
  /** A node of another swarm appeared on this network; called repeatedly. */
  unknownSwarm?(swarm: UnknownSwarm): void
  /** A line for the log: a peer was found, or a discovery source does not work. */
  note(level: 'debug' | 'info' | 'warn', text: string): void
}

/** State of one discovery source. */
export interface DiscoveryReport {
  /** `registry`, `peer store`, `beacon`, `mdns`, `join`, `peers` (named by other peers), `dht`. */
  readonly source: string
  /** Peers of this swarm that this source named since the start. */
  readonly found: number
  /** One sentence for a person: what was tried, and the result. */
  readonly detail: string
  readonly ok: boolean
  /** For `join`: each address as the user wrote it, with its last result. */
  readonly tried?: readonly { readonly address: string; readonly outcome: string }[]
}

/** Returns the state of a source; `text` is for a person. */
export const discovery = (source: string, found: number, text: string, ok = true): DiscoveryReport => ({
  source,
  found,
  detail: `${source}: ${text}`,
  ok,
})

export const peersText = (count: number): string => counted(count, 'peer')

/** A running discovery source. */
export interface DiscoverySource {
  report(): DiscoveryReport
  stop(): void
}

export interface PeerReport {
  readonly id: NodeId
  readonly connected: boolean
  readonly addresses: readonly string[]
  /** The member that relays the connection; undefined for a direct one. */
  readonly through?: NodeId
  /** Why the last attempt to reach it failed, if it did. */
  readonly lastError?: string
}

export interface TransportReport {
  /** Multiaddrs on which this node listens. */
  readonly listening: readonly string[]
  readonly discovery: readonly DiscoveryReport[]
  readonly peers: readonly PeerReport[]
  /** Nodes whose key is used on several machines, possibly this one. */
  readonly copies?: readonly ClonedNode[]
}

/**
 * Carries frames between the nodes of one swarm: finds peers, keeps connections, encrypts. Frames may be lost (broken
 * connection, full queue) but are never changed, and always come from the named peer.
 */
export interface Transport {
  readonly self: NodeId
  /** Resolves when it listens; events follow. May be called once. */
  start(events: TransportEvents): Promise<void>
  /**
   * Returns false if the frame was dropped (no connection, full queue, bad size). Do not modify `frame` afterwards.
   */
  send(peer: NodeId, frame: Uint8Array, streamClass: StreamClass): boolean
  /**
   * Sends to every other node by gossip: each gets it at most once, possibly never. Frames must have 1 to
   * GOSSIP_BYTES_MAX bytes. They arrive as a `frame` of their author, who need not be connected.
   */
  publish(frame: Uint8Array): void
  /** Disconnects a peer that is no longer a member or misbehaves. A `down` follows. */
  disconnect(peer: NodeId, why: string): void
  /** Disconnects a peer if its connection is half-open. Omitted by transports where that cannot happen. */
  check?(peer: NodeId): void
  /** Stops dialling a peer until it is rediscovered. Omitted by transports that keep no addresses. */
  forget?(peer: NodeId): void
  peers(): readonly NodeId[]
  report(): Promise<TransportReport>
  /** May be called twice. No event follows. */
  stop(): Promise<void>
}

/** Decides who may connect. Consulted on every connection, right after Noise has authenticated the peer's key. */
export interface Gate {
  /** This node's credentials: JSON, at most GATE_BYTES_MAX. */
  shown(): string
  /** Returns null when `shown` proves that `peer` is a member; else the reason in one sentence. */
  judge(peer: NodeId, shown: string): string | null
  /** Handles the join request of an unknown peer, which receives nothing but the returned JSON. */
  handleJoinRequest(peer: NodeId, from: string, request: string): Promise<string>
}

/** Fits a certificate with the longest chain and all successors of the key. */
export const GATE_BYTES_MAX = 32 * 1024

/** Timers, passed in so that tests can use a virtual clock. Milliseconds. */
export interface Timers {
  /** Runs once; the returned function cancels it and has no effect afterwards. */
  after(ms: number, run: () => void): () => void
  every(ms: number, run: () => void): () => void
  /** Monotonic milliseconds: wall time may step backwards, which must not delay a dial for an hour. */
  monotonic(): number
}

/** The system's timers. They do not keep a process alive; its listeners do. */
export const systemTimers: Timers = {
  after(ms, run) {
    const timer = setTimeout(run, ms).unref()
    return () => clearTimeout(timer)
  },
  every(ms, run) {
    // Intervals of whole seconds end at whole seconds, so that the periodic checks of a node share a wake-up.
    const shift = (): number => (ms % 1000 === 0 ? 500 - ((Math.floor(performance.now()) + 500) % 1000) : 0)
    const start = (): NodeJS.Timeout =>
      setTimeout(() => {
        timer = start()
        run()
      }, ms + shift()).unref()
    let timer = start()
    return () => clearTimeout(timer)
  },
  monotonic: () => performance.now(),
}
