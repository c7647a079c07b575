import type { Connection } from '@libp2p/interface'
import { HOUR_MS, nodeId, type NodeId, pick, readRefusal, sample, SwarmError } from '../../../common/index.ts'
import { AddressBook } from '../addresses.ts'
import { Copies } from '../arbiter.ts'
import { startBeacon } from '../beacon.ts'
import { HandshakeLimiter } from '../handshake-limiter.ts'
import { type PeerAddresses, PEERS_PER_MESSAGE_MAX } from '../hello.ts'
import { ownAddresses } from '../interfaces.ts'
import { DEFAULT_PORT } from '../join.ts'
import { startRegistry } from '../registry.ts'
import { deriveSecrets } from '../secrets.ts'
import { systemTimers, type Timers, type TransportEvents } from '../transport.ts'
import { createDialler, type Dialler, parseJoins } from './dialler.ts'
import { hostOf } from './join-dialler.ts'
import { Links, protocols } from './links.ts'
import { createNode, type Node } from './node.ts'
import type { Libp2pTransportOptions } from './options.ts'
import { markContact, openPeerStore, recentPeers } from './peer-store.ts'
import { type ListenAddresses, pickPort, portInUse } from './ports.ts'
import { directAddresses, relayIn, Relays } from './relay.ts'
import { Sources } from './sources.ts'
import { StreamLimit } from './stream-limit.ts'

const HOSTS = ['0.0.0.0', '::']
/** Peer exchange interval: a random neighbour gets a list of peers, which heals a split swarm. Milliseconds. */
const PEER_EXCHANGE_MS = 15_000
/** Interval for checking whether this machine's addresses changed. Milliseconds. */
const ADDRESSES_MS = 2_000
/** A stop takes tens of milliseconds; the end of the process handles anything that hangs. */
const STOP_MS_MAX = 2_500
/** Refusals that are logged once each, so that many unknown peers do not fill the log. */
const REFUSALS_REPORTED_MAX = 256

/** Everything that exists between start and stop. */
export type RunningTransport = Awaited<ReturnType<typeof run>>

/** Creates all parts and starts them in order: listeners first, announcements last. */
export async function run(options: Libp2pTransportOptions, events: TransportEvents) {
  const { random } = options
  const { self } = options.key
  const timers = options.timers ?? systemTimers
  const note: TransportEvents['note'] = (level, text) => events.note(level, text)
  const secrets = deriveSecrets(options.swarm, options.group)
  const { join = [], remembered = [] } = options
  const joins = parseJoins([...join, ...remembered])
  const topic = `mcp-swarm/1/${secrets.tag}`
  const wanted = options.port ?? DEFAULT_PORT
  const listening = await pickPort(options.hosts ?? HOSTS, wanted, options.portFixed === true)
  if (options.websocketPort !== undefined) await pickPort(listening.hosts, options.websocketPort, true)
  const store =
    options.peerStoreDir === undefined
      ? undefined
      : await openPeerStore(options.peerStoreDir, (text) => note('warn', text))
  const sources = new Sources()
  const book = new AddressBook()
  const named = (peer: NodeId): PeerAddresses => ({ id: peer, addresses: book.of(peer).slice(0, 4) })
  const limiter = new HandshakeLimiter({ now: () => timers.monotonic() })
  const refusals = new Set<string>()
  const streams = new StreamLimit(timers, (peer, why) => note('warn', `disconnected ${peer}: ${why}`))
  const relays = new Relays()
  const node = await createNode({
    relays,
    // Announces the peer, because the members that it cannot reach may not know of it.
    reserved(peer) {
      for (const other of links.peers()) if (other !== peer) links.sendPeers(other, [named(peer)])
    },
    gate: { ...options.gate, judge: (peer, shown) => streams.shut(peer) ?? options.gate.judge(peer, shown) },
    options,
    secrets,
    limiter,
    timers,
    peerCount: (): number => links.peers().length,
    listening,
    store,
    websockets: options.websocketPort !== undefined || joins.some(({ websocket }) => websocket),
    found: (source, peer, addresses) => dialler.seen(source, nodeId(peer), addresses),
    refused(peer, from, why) {
      // A refused peer tries again and again.
      const refusal = `${peer} ${why}`
      // Two swarms on one network, or a reinstalled machine: no action is needed.
      const level = readRefusal(why).code === 'other-swarm' ? 'info' : 'warn'
      note(refusals.has(refusal) ? 'debug' : level, `${peer} at ${hostOf(from) ?? from} was refused: ${why}`)
      if (refusals.size < REFUSALS_REPORTED_MAX) refusals.add(refusal)
    },
  })
  const { pubsub } = node.services
  const copies = new Copies(() => timers.monotonic())
  /** Returns the address of a direct link only: a relayed connection cannot carry another one. */
  const directTo = (peer: NodeId): string | undefined => {
    const address = links.addressOf(peer)
    return address === undefined || relayIn(address) !== undefined ? undefined : address
  }
  /** A random sample of connected peers with their best addresses. */
  function neighbours(except: NodeId): PeerAddresses[] {
    const others = links.peers().filter((peer) => peer !== except)
    return sample(random, others, PEERS_PER_MESSAGE_MAX).map(named)
  }

  const links = new Links({
    self,
    timers,
    copies,
    subscribed: (peer) => pubsub.getSubscribers(topic).some((id) => id.toString() === peer),
    up(peer, from) {
      void relays.connected(peer, from)
      dialler.connected(peer, from)
      limiter.member(hostOf(from) ?? '')
      const relay = relayIn(from)
      note('info', `connected to ${peer}${relay === undefined ? '' : ` through ${relay}`}`)
      events.up(peer)
      links.sendPeers(peer, neighbours(peer))
    },
    down(peer, why, announced) {
      dialler.disconnected(peer, announced)
      note('info', `lost ${peer}: ${why}`)
      events.down(peer, why)
    },
    frame: (peer, frame) => events.frame(peer, frame),
    peersReceived(from, peers) {
      for (const { id, addresses } of peers) {
        relays.named(from, id)
        dialler.seen('peers', id, addresses)
      }
    },
    failed: (peer, why) => dialler.failed(peer, why),
  })
  const dialler = createDialler({
    self,
    node,
    book,
    sources,
    random,
    timers,
    join: joins,
    remembered: remembered.filter((address) => !join.includes(address)),
    isAlone: () => options.looks().alone,
    isUp: (peer) => links.isUp(peer),
    isLink: (connection) => links.has(connection),
    relays,
    directTo,
    refused: (peer) => events.refused?.(peer),
    note,
  })

  node.addEventListener('connection:open', ({ detail }: CustomEvent<Connection>) => {
    streams.watch(detail)
    links.opened(detail)
  })
  node.addEventListener('peer:identify', ({ detail }) => {
    book.note('identify', nodeId(detail.peerId.toString()), directAddresses(detail.listenAddrs))
    markContact(node, detail.peerId, options.clock.now())
  })
  pubsub.addEventListener('subscription-change', ({ detail }) => {
    const joined = detail.subscriptions.some((change) => change.topic === topic && change.subscribe)
    if (joined) links.subscriptionArrived(nodeId(detail.peerId.toString()))
  })
  pubsub.addEventListener('message', ({ detail }) => {
    if (detail.topic !== topic || detail.type !== 'signed' || detail.data.length === 0) return
    events.frame(nodeId(detail.from.toString()), detail.data)
  })
  const limits = { maxInboundStreams: 4, maxOutboundStreams: 4 }
  for (const name of ['control', 'bulk'] as const)
    await node.handle(protocols[name], (stream, connection) => links.incoming(name, stream, connection), limits)
  const halt = async (): Promise<void> => {
    dialler.stop()
    links.stop()
    const closed = Promise.resolve(node.stop()).then(() => store?.close())
    await Promise.race([closed, new Promise<void>((resolve) => timers.after(STOP_MS_MAX, resolve))])
  }

  try {
    await node.start()
    pubsub.subscribe(topic)
    if (!listensOn(node, listening)) throw portInUse(listening.port)
  } catch (thrown) {
    await halt()
    // Throws if the system refuses to list its interfaces, which libp2p treats like a busy port.
    ownAddresses()
    throw thrown instanceof SwarmError ? thrown : portInUse(listening.port)
  }
  if (listening.port !== wanted && wanted !== 0) {
    note('info', `port ${wanted} is in use, so the node listens on ${listening.port}`)
  }
  dialler.start()
  await loadStoredPeers(node, dialler, options.clock.now())
  const addresses = (): readonly string[] => node.getMultiaddrs().map(String)
  const registry =
    options.registryDir === undefined
      ? undefined
      : startRegistry({
          directory: options.registryDir,
          self,
          name: options.name,
          tag: secrets.tag,
          clock: options.clock,
          timers,
          addresses,
          seen: (peer, found) => dialler.seen('registry', peer, found),
          note,
        })
  const beacon =
    options.beacon === false
      ? undefined
      : startBeacon({
          self,
          secrets,
          port: options.beaconPort,
          // Not judged by the present addresses: the network may come up after the node.
          loopbackOnly: listening.hosts.every(isLoopback),
          random,
          timers,
          listening: () => ({
            tcp: listening.port,
            addresses: addresses().filter((address) => !isLoopback(hostOf(address) ?? '')),
          }),
          connected: (peer) => directTo(peer) !== undefined,
          looks: options.looks,
          unknownSwarm: (swarm) => events.unknownSwarm?.(swarm),
          seen: (peer, found) => dialler.seen('beacon', peer, found),
          copied(host) {
            if (copies.found(self, [host]))
              note(
                'warn',
                `the machine at ${host} uses the key of this node: a copied state directory. On one of the two: mcp-swarm stop --name ${options.name}, then mcp-swarm nodes new-identity --name ${options.name}`,
              )
          },
          note,
        })
  const stopPeerExchange = timers.every(PEER_EXCHANGE_MS, () => {
    const peer = pick(random, links.peers())
    if (peer !== undefined) links.sendPeers(peer, neighbours(peer))
  })
  const stopMarking = timers.every(HOUR_MS, () => {
    for (const peer of node.getPeers()) markContact(node, peer, options.clock.now())
  })
  const stopWatching = watchAddresses(timers, () => links.addressLost())

  return {
    node,
    links,
    book,
    sources,
    dialler,
    copies,
    beacon,
    registry,
    publish(frame: Uint8Array): void {
      // Gossip may fail: there is no receiver, or the message was sent before.
      pubsub.publish(topic, frame).catch((thrown: unknown) => note('debug', `not published: ${String(thrown)}`))
    },
    /** No event follows. */
    async stop(): Promise<void> {
      stopPeerExchange()
      stopMarking()
      stopWatching()
      beacon?.stop()
      registry?.stop()
      await halt()
    },
  }
}

/**
 * libp2p starts without a listener and reports nothing. On a host with IPv6 disabled no address may appear although
 * the listener works, so IPv6 only counts where there is no IPv4.
 */
function listensOn(node: Node, { hosts, port }: ListenAddresses): boolean {
  const family = hosts.some((host) => !host.includes(':')) ? '/ip4/' : '/ip6/'
  return node.getMultiaddrs().some((address) => {
    const text = address.toString()
    return text.startsWith(family) && text.includes(`/tcp/${port}/`)
  })
}

/** Adds the peers of the last run, which libp2p does not report by itself. */
async function loadStoredPeers(node: Node, dialler: Dialler, now: number): Promise<void> {
  for (const peer of await recentPeers(node, now)) {
    const addresses = directAddresses(peer.addresses.map(({ multiaddr }) => multiaddr))
    dialler.seen('peer store', nodeId(peer.id.toString()), addresses)
  }
}

/** Calls `lost` when this machine loses an address, as when a laptop changes networks. Returns a stop function. */
function watchAddresses(timers: Timers, lost: () => void): () => void {
  const own = (): string[] => ownAddresses().map(({ address }) => address)
  let before = own()
  return timers.every(ADDRESSES_MS, () => {
    const now = own()
    const isLost = before.some((address) => !now.includes(address))
    before = now
    if (isLost) lost()
  })
}

const isLoopback = (host: string): boolean => host.startsWith('127.') || host === '::1'
