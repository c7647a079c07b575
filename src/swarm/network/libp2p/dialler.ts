import type { Connection } from '@libp2p/interface'
import { peerIdFromString } from '@libp2p/peer-id'
import { multiaddr } from '@multiformats/multiaddr'
import { BoundedMap, type NodeId, nodeId, type Random, readRefusal, RecentMap } from '../../../common/index.ts'
import type { AddressBook } from '../addresses.ts'
import { type JoinAddress, parseJoin } from '../join.ts'
import { createRedial, isJoinKey, type JoinKey, joinKey, type TargetKey } from '../redial.ts'
import { discovery, type DiscoveryReport, peersText, type Timers } from '../transport.ts'
import {
  CLOSED,
  dialJoin,
  explainDial,
  hostOf,
  isRefusal,
  joinLevel,
  latestReason,
  NOT_ADMITTED,
} from './join-dialler.ts'
import { DIAL_ADDRESSES_MAX, DIAL_MS_MAX, type Node } from './node.ts'
import { relayIn, type Relays, withoutPeer } from './relay.ts'
import type { Sources } from './sources.ts'

/** Shortest interval of the timer for due dials. */
const WAKE_MS_MIN = 20
/** A dial that reached the peer must become a link in this time, or counts as failed. */
const LINK_MS_MAX = 25_000
/** Direct addresses tried before a relay. A silent one takes CONNECT_MS_MAX. */
const DIRECT_FIRST = 2
/** Time for which dials must fail before a relay is used; a restarting peer is back by then. Milliseconds. */
const RESTART_MS = 3_000
/** Shortest interval between two attempts to replace a relay. Milliseconds. */
const LEAVE_RELAY_MS = 30_000
/** Errors remembered, one per peer. */
const ERRORS_MAX = 4096
/** Logged reasons that are remembered per join address. */
const REASONS_MAX = 16

export interface DiallerParts {
  readonly self: NodeId
  readonly node: Node
  readonly book: AddressBook
  readonly sources: Sources
  readonly random: Random
  readonly timers: Timers
  readonly join: readonly JoinAddress[]
  /** The `join` addresses that the user did not configure; their failures are not warnings. */
  readonly remembered: readonly string[]
  /** True while this node's swarm has no other machine. */
  readonly isAlone: () => boolean
  /** True when the peer's link is up. */
  readonly isUp: (peer: NodeId) => boolean
  /** Returns true while a connection is a link, or may become one. */
  readonly isLink: (connection: Connection) => boolean
  readonly relays: Relays
  /** Address of a peer with a direct connection. */
  readonly directTo: (peer: NodeId) => string | undefined
  /** Called when the host of a formerly connected peer refuses connections. */
  readonly refused: (peer: NodeId) => void
  readonly note: (level: 'debug' | 'info' | 'warn', text: string) => void
}

interface Join {
  readonly address: JoinAddress
  readonly logged: Set<string>
  outcome: string
  /** The node that answered at each multiaddr of the name in the last dial. */
  answered: ReadonlyMap<string, NodeId>
}

export type Dialler = ReturnType<typeof createDialler>

/** Performs the dials that `redial.ts` schedules, and reports their results to it. */
export function createDialler(parts: DiallerParts) {
  const { self, node, book, sources, timers } = parts
  const redial = createRedial(self, parts.random)
  const errors = new BoundedMap<NodeId, string>(ERRORS_MAX)
  /** Hosts from which peers were last connected. */
  const hosts = new BoundedMap<NodeId, string>(ERRORS_MAX)
  const joins = new Map<JoinKey, Join>()
  /** When dials to a peer started failing; it may be behind a NAT or firewall and need a relay. */
  const failingSince = new BoundedMap<NodeId, number>(ERRORS_MAX)
  /** Peers that were last connected through a relay: it is tried first. */
  const behindRelay = new Set<NodeId>()
  /** Peers discovered on the local network since their last disconnect. */
  const near = new RecentMap<NodeId, true>(ERRORS_MAX)
  /** When a direct connection was last tried to a peer that is connected through a relay. */
  const leftRelayAt = new BoundedMap<NodeId, number>(ERRORS_MAX)
  const stopping = new AbortController()
  let started = false
  let cancel = (): void => {}

  for (const address of parts.join) {
    joins.set(joinKey(address.text), { address, logged: new Set(), outcome: 'not tried yet', answered: new Map() })
    redial.joinAt(timers.monotonic(), address.text)
  }

  const connect = (to: Parameters<Node['dial']>[0]): Promise<Connection> =>
    node.dial(to, { signal: AbortSignal.any([stopping.signal, AbortSignal.timeout(DIAL_MS_MAX)]) })

  /** Starts due dials, and sets the timer for the next ones. */
  function dialDue(): void {
    if (stopping.signal.aborted || !started) return
    for (const key of redial.due(timers.monotonic()))
      dial(key).catch((thrown: unknown) => fail(key, explainDial(thrown)))
    cancel()
    const next = redial.wakeAt()
    if (next !== undefined) cancel = timers.after(Math.max(WAKE_MS_MIN, next - timers.monotonic()), dialDue)
  }

  function needsRelay(peer: NodeId): boolean {
    const now = timers.monotonic()
    return behindRelay.has(peer) || now - (failingSince.get(peer) ?? now) >= RESTART_MS
  }

  /** Returns a peer's addresses, except those that would reach this node, such as another machine's loopback. */
  function addressesOf(peer: NodeId): string[] {
    const own = new Set(node.getMultiaddrs().map((address) => withoutPeer(String(address))))
    return book.of(peer).filter((address) => !own.has(withoutPeer(address)))
  }

  async function dial(key: TargetKey): Promise<void> {
    if (isJoinKey(key)) return dialAddress(key)
    const began = timers.monotonic()
    const relayed = needsRelay(key) ? parts.relays.addressFor(key, parts.directTo) : undefined
    const addresses = addressesOf(key)
      .toSpliced(behindRelay.has(key) ? 0 : DIRECT_FIRST, 0, ...(relayed === undefined ? [] : [relayed]))
      .slice(0, DIAL_ADDRESSES_MAX)
    const unreached = (): void => {
      if (failingSince.get(key) === undefined) failingSince.set(key, began)
      if (needsRelay(key)) void parts.relays.reserveFor(key, parts.directTo)
    }
    if (addresses.length === 0) {
      // The peer's addresses equal this node's, as happens behind two different NATs.
      if (book.of(key).length > 0) unreached()
      return fail(key, 'its address is unknown')
    }
    const targets = addresses.map((address) => withPeer(address, key))
    const connection = await connect(targets).catch((thrown: unknown) => {
      const host = hosts.get(key)
      const refused = host !== undefined && isRefusal(thrown, host, addresses)
      if (refused && !stopping.signal.aborted && !parts.isUp(key)) parts.refused(key)
      if (!refused) unreached()
      throw thrown
    })
    const isDirect = relayIn(connection.remoteAddr.toString()) === undefined
    if (!isDirect) void parts.relays.reserveFor(key, parts.directTo)
    if (isDirect && connection.direction === 'outbound') book.note('worked', key, [connection.remoteAddr.toString()])
    if (parts.isUp(key)) return
    // libp2p returns the last connection while it closes.
    if (!parts.isLink(connection)) return fail(key, 'the last connection is still closing')
    // libp2p is connected; the dial succeeds when the link is up, or fails through `failed`.
    timers.after(LINK_MS_MAX, () => {
      if (parts.isLink(connection)) fail(key, 'it connected, but sent no greeting')
    })
  }

  /** Returns the node that answers at one multiaddr of a join address. */
  async function peerAt(address: string): Promise<NodeId> {
    try {
      return nodeId((await connect(multiaddr(address))).remotePeer.toString())
    } catch (thrown) {
      // libp2p notices a dial to itself at either end, whichever is first.
      if (thrown instanceof Error && /dial self/i.test(thrown.message)) return self
      // If two connections reach one node (say, by a join address and by a token), that node closes one of them.
      const isSame = (other: string): boolean => withoutPeer(other) === withoutPeer(address)
      const open = node.getConnections().find((one) => isSame(one.remoteAddr.toString()))
      if (open) return nodeId(open.remotePeer.toString())
      // The other connection may use another address of that node, such as IPv4 beside IPv6.
      const owner = book.peers().find((peer) => parts.isUp(peer) && book.of(peer).some(isSame))
      if (owner !== undefined && explainDial(thrown) === CLOSED) return owner
      throw thrown
    }
  }

  async function dialAddress(key: JoinKey): Promise<void> {
    const join = joins.get(key)
    if (join === undefined) return
    const answered = new Map<string, NodeId>()
    const outcome = await dialJoin(join.address, self, async (address) => {
      const last = join.answered.get(address)
      const peer = last !== undefined && (last === self || parts.isUp(last)) ? last : await peerAt(address)
      answered.set(address, peer)
      return peer
    })
    if (stopping.signal.aborted) return
    join.answered = answered
    const { peers } = outcome
    const { logged } = join
    const { text } = join.address
    // Until it is admitted, a new machine has the certificate of a swarm of its own.
    const isNew = parts.isAlone() && readRefusal(outcome.sentence).code === 'other-swarm'
    const sentence = latestReason(join.outcome, isNew ? NOT_ADMITTED : outcome.sentence)
    if (logged.size >= REASONS_MAX || (peers.length > 0 && sentence !== join.outcome)) logged.clear()
    // Logs each reason once, because an offline machine alternates between two errors.
    if (!logged.has(sentence))
      parts.note(
        parts.remembered.includes(text) ? 'info' : joinLevel({ peers, sentence }),
        `join ${text}: ${sentence}`,
      )
    logged.add(sentence)
    join.outcome = sentence
    for (const peer of peers) if (peer !== self) sources.found('join', peer)
    // Keeps retrying silent addresses: their nodes may form a partition that only this name leads to.
    if (outcome.isComplete) redial.led(timers.monotonic(), key, peers)
    else redial.failed(timers.monotonic(), key)
    dialDue()
  }

  /** Tries to replace a relayed connection with a direct one, which does not depend on the relay staying up. */
  async function leaveRelay(peer: NodeId): Promise<void> {
    const now = timers.monotonic()
    if (now - (leftRelayAt.get(peer) ?? Number.NEGATIVE_INFINITY) < LEAVE_RELAY_MS) return
    leftRelayAt.set(peer, now)
    const targets = addressesOf(peer).map((address) => withPeer(address, peer))
    // A firewall may block the direct connection; the relay then stays in use.
    if (targets.length > 0) await connect(targets.slice(0, DIAL_ADDRESSES_MAX)).catch(() => {})
  }

  function fail(key: TargetKey, why: string): void {
    if (stopping.signal.aborted || (!isJoinKey(key) && parts.isUp(key))) return
    if (!isJoinKey(key)) {
      if (errors.get(key) !== why) parts.note('debug', `${key} could not be reached: ${why}`)
      errors.set(key, latestReason(errors.get(key), why))
    }
    redial.failed(timers.monotonic(), key)
    dialDue()
  }

  return {
    /** The node can dial from now on. */
    start(): void {
      started = true
      dialDue()
    },
    seen(source: string, peer: NodeId, addresses: readonly string[]): void {
      if (peer === self || stopping.signal.aborted) return
      if (ALIVE.has(source)) {
        behindRelay.delete(peer)
        // The peer is back, so earlier failures do not count. If dials still fail, a firewall is in the way.
        if (!near.get(peer)) failingSince.delete(peer)
        near.set(peer, true)
      }
      if (sources.found(source, peer)) parts.note('debug', `${source} named ${peer}`)
      const fresh = book.note(source, peer, addresses)
      if (ALIVE.has(source) && parts.isUp(peer) && parts.directTo(peer) === undefined) void leaveRelay(peer)
      // Dials immediately only for a new address or a sign of life. For a relayed peer, a report from a member is the
      // only sign of life available.
      if (fresh || ALIVE.has(source) || behindRelay.has(peer)) redial.seen(timers.monotonic(), peer)
      dialDue()
    },
    /** `from`: the address of the other end. */
    connected(peer: NodeId, from: string): void {
      errors.delete(peer)
      failingSince.delete(peer)
      const isRelayed = relayIn(from) !== undefined
      if (isRelayed) behindRelay.add(peer)
      else behindRelay.delete(peer)
      hosts.set(peer, isRelayed ? '' : (hostOf(from) ?? ''))
      redial.connected(timers.monotonic(), peer)
      dialDue()
    },
    disconnected(peer: NodeId, announced: boolean): void {
      near.delete(peer)
      redial.disconnected(timers.monotonic(), peer, announced)
      dialDue()
    },
    forget(peer: NodeId): void {
      // libp2p needs this node's own entry in the peer store.
      if (peer === self) return
      redial.forget(peer)
      book.forget(peer)
      behindRelay.delete(peer)
      // If this fails, the next run dials it until its addresses are too old.
      node.peerStore.delete(peerIdFromString(peer)).catch(() => {})
    },
    failed: fail,
    lastError: (peer: NodeId): string | undefined => errors.get(peer),
    joinReport(): DiscoveryReport {
      const tried = [...joins.values()].map(({ address, outcome }) => ({ address: address.text, outcome }))
      const found = sources.count('join')
      const results = tried.map(({ address, outcome }) => `${address}: ${outcome}`).join('; ')
      const text = tried.length === 0 ? 'no address was given' : `${peersText(found)}; ${results}`
      const isOk = found > 0 || tried.every(({ address }) => parts.remembered.includes(address))
      return { ...discovery('join', found, text, isOk), tried }
    },
    stop(): void {
      stopping.abort()
      cancel()
    },
  }
}

/** Sources that hear from the peer directly, so their reports prove that it is running. */
const ALIVE = new Set(['registry', 'beacon', 'mdns'])

const withPeer = (address: string, peer: NodeId): ReturnType<typeof multiaddr> =>
  multiaddr(address.includes('/p2p/') ? address : `${address}/p2p/${peer}`)

/** Throws SWARM_BAD_CONFIG for the first invalid address. */
export const parseJoins = (texts: readonly string[]): JoinAddress[] => [...new Set(texts)].map(parseJoin)
