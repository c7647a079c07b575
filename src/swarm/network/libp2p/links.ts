import { BoundedMap, FRAME_BYTES_MAX, type NodeId, nodeId } from '../../../common/index.ts'
import { randomBytes } from 'node:crypto'
import type { Connection, Stream } from '@libp2p/interface'
import { type Copies, judge } from '../arbiter.ts'
import { type Hello, type PeerAddresses, WIRE_VERSION } from '../hello.ts'
import type { StreamClass, Timers } from '../transport.ts'
import { hostOf } from './join-dialler.ts'
import { Link } from './link.ts'
import { relayIn } from './relay.ts'

export const protocols = { control: '/mcp-swarm/1/control', bulk: '/mcp-swarm/1/bulk' } as const

/** From the connection to working streams. Generous: on an overloaded host a handshake takes seconds. Milliseconds. */
const GREETING_MS_MAX = 20_000
/** Time that `up` waits for gossip in both directions, so that what is published after it arrives. Milliseconds. */
const GOSSIP_MS_MAX = 3_000
/** Lost links remembered. */
const LOST_MAX = 4_096
/** See `Link.tick`. */
const TICK_MS = 5_000
/** 20 s. */
const QUIET_TICKS_MIN = 4
/** 50 s. Many proxies close a connection after a silent minute, and libp2p does after two. */
const QUIET_TICKS_MAX = 10
/** Delay after losing an address, to drain data that peers sent before the loss. Milliseconds. */
const READ_MS = 1_000
/** Time that a peer has to answer a ping. Milliseconds. */
const ANSWER_MS_MAX = 3_000
/** Scales the keep-alive interval with the swarm, so that a probe uses most links within it. */
const LINKS_PER_QUIET_TICK = 2

interface LinksParts {
  readonly self: NodeId
  readonly timers: Timers
  readonly copies: Copies
  /** True when the peer is known to listen to the topic. */
  subscribed(peer: NodeId): boolean
  up(peer: NodeId, from: string): void
  /** `announced`: the peer said goodbye, or another connection replaces it. */
  down(peer: NodeId, why: string, announced: boolean): void
  frame(peer: NodeId, frame: Uint8Array): void
  peersReceived(peer: NodeId, peers: readonly PeerAddresses[]): void
  /** A connection failed before it became a link. */
  failed(peer: NodeId, why: string): void
}

interface PeerLink {
  readonly link: Link
  readonly id: string
  greeted: boolean
  up: boolean
  /** True when the peer receives this node's gossip. */
  heard: boolean
  cancel: () => void
}

/** Keeps one link per peer: decides which connection counts, and when it is up or down. */
export class Links {
  readonly #parts: LinksParts
  readonly #boot = randomBytes(8).toString('hex')
  /** All open connections, by libp2p's id. */
  readonly #links = new Map<string, Link>()
  /** The current connection of each peer. */
  readonly #held = new Map<NodeId, PeerLink>()
  /** The last established link with a peer that was lost. */
  readonly #lost = new BoundedMap<NodeId, string>(LOST_MAX)
  readonly #stopTicks: () => void
  #stopped = false

  constructor(parts: LinksParts) {
    this.#parts = parts
    this.#stopTicks = parts.timers.every(TICK_MS, () => {
      const quietTicks = quietTicksOf(this.#links.size)
      for (const link of this.#links.values()) link.tick(quietTicks)
    })
  }

  peers(): NodeId[] {
    return [...this.#held.values()].filter((held) => held.up).map((held) => held.link.peer)
  }

  /** Returns the address of the other end; undefined without a link. */
  addressOf(peer: NodeId): string | undefined {
    return this.isUp(peer) ? this.#held.get(peer)?.link.connection.remoteAddr.toString() : undefined
  }

  /** False for a connection that this node has given up, although it may still be closing. */
  has(connection: Connection): boolean {
    return this.#links.has(connection.id)
  }

  isUp(peer: NodeId): boolean {
    return this.#held.get(peer)?.up === true
  }

  send(peer: NodeId, frame: Uint8Array, streamClass: StreamClass): boolean {
    if (frame.length === 0 || frame.length > FRAME_BYTES_MAX) return false
    const held = this.#held.get(peer)
    return held?.up === true && held.link.send(frame, streamClass)
  }

  sendPeers(peer: NodeId, peers: readonly PeerAddresses[]): void {
    this.#held.get(peer)?.link.sendPeers(peers)
  }

  /** A libp2p connection opened, in either direction. */
  opened(connection: Connection): void {
    // A join address may be this node's own: libp2p then connects it to itself.
    if (peerOf(connection) === this.#parts.self) return connection.abort(new Error('this is the node itself'))
    const link = this.#linkOf(connection)
    if (link === undefined || !link.dialled) return
    this.#open(link).catch((thrown: unknown) => {
      this.#drop(link, thrown instanceof Error ? thrown.message : 'its streams could not be opened')
    })
  }

  /** A peer opened one of the streams. */
  incoming(streamClass: StreamClass, stream: Stream, connection: Connection): void {
    const link = this.#linkOf(connection)
    if (link === undefined) stream.abort(new Error('this node is stopping'))
    else link.attach(streamClass, stream)
  }

  /** Called when the peer's topic subscription arrives, which shows that its gossip reaches this node. */
  subscriptionArrived(peer: NodeId): void {
    const held = this.#held.get(peer)
    if (held?.greeted !== true) return
    held.link.sayReady()
    this.#upIfReady(held)
  }

  /** Ends the connection with a peer, and sends the reason. */
  disconnect(peer: NodeId, why: string): void {
    const held = this.#held.get(peer)
    if (held !== undefined) this.#drop(held.link, why)
    for (const link of this.#links.values()) if (link.peer === peer) this.#drop(link, why)
  }

  /** Called when this machine lost an address. Pings all links, because those that used it break silently. */
  addressLost(): void {
    this.#parts.timers.after(READ_MS, () =>
      this.#ping([...this.#links.values()], 'it did not answer after this machine changed its address'),
    )
  }

  /** Ends the connection with a peer if nothing arrives on it for a while. */
  check(peer: NodeId): void {
    const held = this.#held.get(peer)
    if (held?.up) this.#ping([held.link], 'it does not answer')
  }

  #ping(links: readonly Link[], why: string): void {
    for (const link of links) link.ping()
    this.#parts.timers.after(ANSWER_MS_MAX, () => {
      for (const link of links) link.giveUpIfSilent(why)
    })
  }

  stop(): void {
    this.#stopped = true
    this.#stopTicks()
    for (const held of this.#held.values()) held.cancel()
    for (const link of this.#links.values()) link.close('the peer stopped')
    this.#links.clear()
    this.#held.clear()
  }

  #linkOf(connection: Connection): Link | undefined {
    const known = this.#links.get(connection.id)
    if (known !== undefined || this.#stopped) return known
    const link = new Link(connection, {
      greeted: (link, hello) => this.#greeted(link, hello),
      ready: (link) => this.#ready(link),
      peersReceived: (link, peers) => this.#parts.peersReceived(link.peer, peers),
      frame: (link, frame) => this.#frame(link, frame),
      broken: (link, why) => this.#broken(link, why),
    })
    this.#links.set(connection.id, link)
    this.#parts.timers.after(GREETING_MS_MAX, () => {
      if (!link.closed && this.#held.get(link.peer)?.link !== link) this.#drop(link, 'it sent no greeting in time')
      else if (!link.closed && link.hello === undefined) this.#drop(link, 'it did not answer the greeting in time')
    })
    return link
  }

  async #open(link: Link): Promise<void> {
    const held = this.#held.get(link.peer)
    if (held !== undefined) {
      // Our own second connection is needed only to replace a relay; the peer may prefer it, so it gets a goodbye.
      if (!isRelayed(held.link) || isRelayed(link))
        return this.#drop(link, 'another connection with this peer exists')
      this.#drop(held.link, 'a direct connection replaces it')
    }
    const id = randomBytes(8).toString('hex')
    this.#hold(link, id)
    const signal = AbortSignal.timeout(GREETING_MS_MAX)
    const [control, bulk] = await Promise.all([
      link.connection.newStream(protocols.control, { signal }),
      link.connection.newStream(protocols.bulk, { signal }),
    ])
    if (link.closed || this.#held.get(link.peer)?.link !== link) return
    link.attach('control', control)
    link.attach('bulk', bulk)
    link.greet({ v: WIRE_VERSION, link: id, boot: this.#boot, after: this.#lost.get(link.peer) ?? '' })
  }

  #hold(link: Link, id: string): PeerLink {
    const held: PeerLink = { link, id, greeted: false, up: false, heard: false, cancel: () => {} }
    this.#held.set(link.peer, held)
    return held
  }

  #greeted(link: Link, hello: Hello): void {
    const held = this.#held.get(link.peer)
    // Checks before the link is up, because two copies can keep displacing each other at that stage.
    if (held?.greeted === true && this.#parts.copies.isBack(link.peer, hello.boot))
      return this.#refuseCopy(link, held.link)
    this.#parts.copies.greeted(link.peer, hello.boot)
    if (link.dialled) {
      if (held?.link === link && held.id === hello.link) this.#established(held)
      else this.#drop(link, 'another connection with this peer exists')
      return
    }
    const view = held && { link: held.id, boot: held.link.hello?.boot }
    const verdict = judge(this.#parts.self < link.peer, view, hello)
    if (verdict === 'refuse') return this.#drop(link, 'another connection with this peer exists')
    if (held !== undefined) this.#drop(held.link, 'the peer opened a new connection')
    if (link.closed) return
    const next = this.#hold(link, hello.link)
    link.greet({ v: WIRE_VERSION, link: hello.link, boot: this.#boot, after: '' })
    this.#established(next)
  }

  /** Refuses a second process with the same key: otherwise the two would replace each other forever. */
  #refuseCopy(link: Link, other: Link): void {
    const [here, there] = [link, other].map(({ connection }) => hostOf(connection.remoteAddr.toString()) ?? '?')
    this.#parts.copies.found(link.peer, [...new Set([here ?? '?', there ?? '?'])])
    this.#drop(link, `the machine at ${there} runs with the same node key: a copied state directory`)
  }

  #established(held: PeerLink): void {
    held.greeted = true
    held.cancel = this.#parts.timers.after(GOSSIP_MS_MAX, () => this.#up(held))
    if (this.#parts.subscribed(held.link.peer)) this.subscriptionArrived(held.link.peer)
  }

  #ready(link: Link): void {
    const held = this.#held.get(link.peer)
    if (held?.link !== link) return
    held.heard = true
    this.#upIfReady(held)
  }

  #upIfReady(held: PeerLink): void {
    if (held.greeted && held.heard && this.#parts.subscribed(held.link.peer)) this.#up(held)
  }

  #up(held: PeerLink): void {
    held.cancel()
    if (held.up || this.#held.get(held.link.peer) !== held) return
    held.up = true
    this.#parts.up(held.link.peer, held.link.connection.remoteAddr.toString())
  }

  #frame(link: Link, frame: Uint8Array): void {
    const held = this.#held.get(link.peer)
    if (held?.link !== link) return
    // The other side is up already, and frames must not come before `up`.
    if (!held.up) this.#up(held)
    if (this.#held.get(link.peer) === held) this.#parts.frame(link.peer, frame)
  }

  #drop(link: Link, why: string): void {
    if (!link.closed) link.close(why)
    this.#broken(link, why)
  }

  #broken(link: Link, why: string): void {
    if (!this.#links.delete(link.connection.id)) return
    const held = this.#held.get(link.peer)
    if (held?.link !== link) {
      if (held === undefined) this.#parts.failed(link.peer, why)
      return
    }
    held.cancel()
    this.#held.delete(link.peer)
    if (held.up) {
      this.#lost.set(link.peer, held.id)
      this.#parts.down(link.peer, why, link.announced)
    } else this.#parts.failed(link.peer, why)
  }
}

/** Returns the ticks of silence before a ping. In a large swarm most links are idle, and pings would dominate. */
const quietTicksOf = (links: number): number =>
  Math.min(QUIET_TICKS_MAX, Math.max(QUIET_TICKS_MIN, Math.ceil(links / LINKS_PER_QUIET_TICK)))

const isRelayed = ({ connection }: Link): boolean => relayIn(connection.remoteAddr.toString()) !== undefined

const peerOf = (connection: Connection): NodeId => nodeId(connection.remotePeer.toString())
