import { yamux } from '@chainsafe/libp2p-yamux'
import { privateKeyFromProtobuf } from '@libp2p/crypto/keys'
import { type GossipSub, gossipsub } from '@libp2p/gossipsub'
import { identify, identifyPush } from '@libp2p/identify'
import {
  type ConnectionGater,
  FaultTolerance,
  type Libp2p,
  type Logger,
  type PeerDiscovery,
  peerDiscoverySymbol,
  type Transport,
} from '@libp2p/interface'
import type * as Kad from '@libp2p/kad-dht'
import type { KadDHT, KadDHTComponents } from '@libp2p/kad-dht'
import { ping } from '@libp2p/ping'
import { tcp } from '@libp2p/tcp'
import { type Multiaddr, multiaddr } from '@multiformats/multiaddr'
import type { LevelDatastore } from 'datastore-level'
import { createLibp2p } from 'libp2p'
import { type NodeId, nodeId, RecentMap } from '../../../common/index.ts'
import type { HandshakeLimiter } from '../handshake-limiter.ts'
import { ownAddresses } from '../interfaces.ts'
import { multiaddrText } from '../join.ts'
import { encodeNodeKey } from '../node-key.ts'
import { DIALS_MAX } from '../redial.ts'
import type { SwarmSecrets } from '../secrets.ts'
import type { Gate, Timers } from '../transport.ts'
import { type HandshakeEvents, memberHandshake } from './handshake.ts'
import { hostOf } from './join-dialler.ts'
import { mdnsService } from './mdns.ts'
import type { Libp2pTransportOptions } from './options.ts'
import { withFewWindowUpdates } from './patches.ts'
import type { ListenAddresses } from './ports.ts'
import { directAddresses, type Relays, relayService } from './relay.ts'

/** Prefix of every protocol name, so that public libp2p nodes have none in common with this swarm. */
const PREFIX = 'mcp-swarm'
/** Time-out; simultaneous handshakes of a whole swarm on a busy host take seconds. Milliseconds. */
const HANDSHAKE_MS_MAX = 15_000
const PEERS_KNOWN_MAX = 4_096
/** Time-out of an address at which no connection opens, before the next one is tried. Milliseconds. */
const CONNECT_MS_MAX = 2_000
/** Time-out of an address with its handshake, which takes four round trips. Milliseconds. */
const ADDRESS_MS_MAX = 10_000
/** Addresses of one peer tried in one dial: 16 s if all are silent, less than the longest back-off. */
export const DIAL_ADDRESSES_MAX = 8
export const DIAL_MS_MAX = DIAL_ADDRESSES_MAX * ADDRESS_MS_MAX

export type Node = Libp2p<{ pubsub: GossipSub }>

interface Listeners {
  getAddrs(): Multiaddr[]
}

export interface Libp2pParts {
  readonly options: Libp2pTransportOptions
  readonly secrets: SwarmSecrets
  readonly listening: ListenAddresses
  readonly store: LevelDatastore | undefined
  readonly limiter: HandshakeLimiter
  readonly relays: Relays
  /** Called when a peer reserves a relay slot here, because it cannot reach another member. */
  reserved(peer: NodeId): void
  readonly timers: Timers
  readonly peerCount: () => number
  /** True when this node listens on WebSockets or joins through one. */
  readonly websockets: boolean
  /** Called each time a source names a peer; libp2p's own event comes only once per peer. */
  found(source: 'mdns' | 'dht', peer: string, addresses: readonly string[]): void
  refused: HandshakeEvents['refused']
  readonly gate: Gate
}

/** Each option is here because its default failed a swarm on a LAN in measurements; see `DESIGN.md`. */
export async function createNode(parts: Libp2pParts): Promise<Node> {
  const { gate, options, listening, store } = parts
  const guard = limitHandshakes(parts)
  // Loaded only when needed: 6 MB of code each.
  const kad = options.dht === true ? await import('@libp2p/kad-dht') : undefined
  const sockets = parts.websockets ? await import('@libp2p/websockets') : undefined
  // TCP keep-alive is for routers that drop idle connections; the links detect silent peers themselves.
  const socket = { noDelay: true, keepAlive: true, keepAliveInitialDelay: 120_000 }
  const streams = { protocolPrefix: PREFIX, maxInboundStreams: 8, maxOutboundStreams: 8, timeout: HANDSHAKE_MS_MAX }
  let listeners: Listeners | undefined
  return createLibp2p({
    start: false,
    privateKey: privateKeyFromProtobuf(encodeNodeKey(options.key)),
    ...(store === undefined ? {} : { datastore: store }),
    nodeInfo: { name: PREFIX },
    ...(process.env['DEBUG'] === undefined ? { logger: { forComponent: () => silent } } : {}),
    addresses: {
      listen: listenAddresses(listening, options.websocketPort),
      // libp2p's own list lacks public addresses until its AutoNAT service, which a swarm does not run, confirms them.
      announceFilter: () =>
        bestFirst(listeners?.getAddrs() ?? []).map((address) => multiaddr(`${address}/p2p/${options.key.self}`)),
    },
    // A host without IPv6 is no reason to fail; the start checks whether anything listens.
    transportManager: { faultTolerance: FaultTolerance.NO_FATAL },
    transports: [
      withConnectTimeout(tcp({ dialOpts: socket, listenOpts: socket })),
      ...(sockets === undefined ? [] : [withConnectTimeout(sockets.webSockets())]),
      withConnectTimeout(parts.relays.transport),
    ],
    connectionGater: guard.gater,
    connectionEncrypters: [memberHandshake(gate, guard.events)],
    streamMuxers: [() => withFewWindowUpdates(yamux(yamuxOptions)())],
    connectionManager: {
      maxConnections: 1_000,
      inboundConnectionThreshold: 500,
      maxIncomingPendingConnections: 500,
      maxParallelDials: DIALS_MAX + 16,
      maxPeerAddrsToDial: DIAL_ADDRESSES_MAX,
      dialTimeout: DIAL_MS_MAX,
      addressDialTimeout: ADDRESS_MS_MAX,
      inboundUpgradeTimeout: HANDSHAKE_MS_MAX,
      inboundStreamProtocolNegotiationTimeout: HANDSHAKE_MS_MAX,
      outboundStreamProtocolNegotiationTimeout: HANDSHAKE_MS_MAX,
      // `redial.ts` decides when a lost peer is dialled, relays included.
      reconnectRetries: 0,
      // The address book orders the addresses; libp2p would sort them by kind.
      addressSorter: () => 0,
    },
    // The monitor aborts healthy connections on a busy host. The links have their own, slower check.
    connectionMonitor: { enabled: false },
    // libp2p counts from the first sight of an address, even one in daily use. `recentPeers` removes old peers instead.
    peerStore: { maxAddressAge: Infinity, maxPeerAge: Infinity },
    peerDiscovery: options.mdns === false ? [] : [mdnsOf(parts)],
    services: {
      listeners: (components: { transportManager: Listeners }) => void (listeners = components.transportManager),
      identify: identify(streams),
      identifyPush: identifyPush(streams),
      ping: ping(streams),
      relay: relayService(),
      pubsub: gossipsub(gossipOptions),
      ...(kad === undefined ? {} : { dht: (components: KadDHTComponents) => dhtOf(parts, kad, components) }),
    },
  })
}

/** Makes a transport give up early if no connection opens. libp2p has only one time-out, which includes the handshake. */
function withConnectTimeout<Components>(create: (components: Components) => Transport): typeof create {
  return (components) => {
    const transport = create(components)
    const dial = transport.dial.bind(transport)
    transport.dial = (address, options) => {
      const unanswered = new AbortController()
      const timer = setTimeout(() => unanswered.abort(), CONNECT_MS_MAX)
      return dial(address, {
        ...options,
        signal: AbortSignal.any([options.signal, unanswered.signal]),
        onProgress: ({ type }) => type.startsWith('upgrader:') && clearTimeout(timer),
      }).finally(() => clearTimeout(timer))
    }
    return transport
  }
}

/** libp2p creates a logger per connection and stream, which costs time. DEBUG enables them. */
const silent: Logger = Object.assign(() => {}, {
  error: () => {},
  trace: () => {},
  enabled: false,
  newScope: () => silent,
})

const latin1 = (bytes: Uint8Array): string =>
  Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString('latin1')

const yamuxOptions: Parameters<typeof yamux>[0] = {
  maxEarlyStreams: 128,
  // yamux uses pings to adapt its window; the links detect dead peers.
  keepAliveInterval: 600_000,
  // A window of 1 MiB: enough for a LAN, and the most that a sender buffers per stream for a slow receiver.
  streamOptions: {
    initialStreamWindowSize: 262_144,
    maxStreamWindowSize: 1_048_576,
    maxReadBufferLength: 4_194_304,
  },
}

const gossipOptions: Parameters<typeof gossipsub>[0] = {
  fallbackToFloodsub: false,
  allowPublishToZeroTopicPeers: true,
  emitSelf: false,
  doPX: false,
  // A publisher sends to every neighbour: one hop in a fully connected swarm, without waiting for a mesh.
  floodPublish: true,
  batchPublish: true,
  globalSignaturePolicy: 'StrictSign',
  // Without it the signature of every duplicate is verified before it is dropped.
  fastMsgIdFn: ({ from, seqno, data }) =>
    from && seqno ? latin1(Buffer.concat([from, seqno])) : latin1(data ?? new Uint8Array(0)),
  msgIdToStrFn: latin1,
  D: 4,
  Dlo: 3,
  Dhi: 6,
  Dscore: 2,
  Dout: 1,
  // A node advertises a message once to two peers, not three times to six: probes detect a lost revision too.
  Dlazy: 2,
  gossipFactor: 0,
  mcacheGossip: 1,
  idontwantMinDataSize: 16_384,
  // An IWANT answer contains several messages of GOSSIP_BYTES_MAX.
  maxInboundDataLength: 2 * 1024 * 1024,
  maxOutboundBufferSize: 8 * 1024 * 1024,
  scoreParams: {
    // Many nodes behind one address are one host with many nodes, not an attack.
    IPColocationFactorWeight: 0,
    behaviourPenaltyWeight: -1,
    // The default rate of decay, with a fifth of the wake-ups.
    decayInterval: 5_000,
    behaviourPenaltyDecay: 0.2 ** 5,
  },
}

function mdnsOf(parts: Libp2pParts): ReturnType<typeof mdnsService> {
  const service = mdnsService(parts.secrets.tag, { ...parts, random: parts.options.random })
  return (components) => forwardPeers(parts, 'mdns', service(components))
}

function dhtOf(parts: Libp2pParts, kad: typeof Kad, components: KadDHTComponents): KadDHT {
  const dht = kad.kadDHT({
    protocol: `/${PREFIX}/kad/1.0.0`,
    clientMode: false,
    allowQueryWithZeroPeers: true,
    // The default removes private addresses, and with them every node of a LAN.
    peerInfoMapper: kad.passthroughMapper,
  })(components)
  // The DHT reports peers like any discovery service, through a property that its type lacks.
  forwardPeers(parts, 'dht', (dht as KadDHT & { readonly [peerDiscoverySymbol]: PeerDiscovery })[peerDiscoverySymbol])
  return dht
}

function forwardPeers(parts: Libp2pParts, source: 'mdns' | 'dht', discovery: PeerDiscovery): PeerDiscovery {
  const known = new RecentMap<string, string>(PEERS_KNOWN_MAX)
  discovery.addEventListener('peer', (event) => {
    const { id, multiaddrs } = event.detail
    const [peer, addresses] = [id.toString(), multiaddrs.map(String)]
    parts.found(source, peer, addresses)
    // Otherwise libp2p would read and write its store on disk each time.
    if (known.get(peer) === addresses.join()) event.stopImmediatePropagation()
    else known.set(peer, addresses.join())
  })
  return discovery
}

function listenAddresses({ hosts, port }: ListenAddresses, websocketPort: number | undefined): string[] {
  const at = (one: number, websocket: boolean) => hosts.map((host) => multiaddrText(host, one, websocket))
  return [...at(port, false), ...(websocketPort === undefined ? [] : at(websocketPort, true))]
}

/** Returns the direct addresses by the rank of their interface, with WebSockets last. */
function bestFirst(addresses: readonly Multiaddr[]): string[] {
  const hosts = ownAddresses().map(({ address }) => address)
  const rank = (address: string): number =>
    hosts.indexOf(hostOf(address) ?? '') + (address.endsWith('/ws') ? hosts.length : 0)
  return directAddresses(addresses).sort((a, b) => rank(a) - rank(b))
}

/** Counts unfinished handshakes by address, and refuses connections before one begins. */
function limitHandshakes({ limiter, refused, reserved }: Libp2pParts): {
  gater: ConnectionGater
  events: HandshakeEvents
} {
  /** By remote address and port, which identify one connection. */
  const pending = new Map<string, string>()
  const over = (address: string): void => {
    const ip = pending.get(address)
    if (ip !== undefined && pending.delete(address)) limiter.left(ip)
  }
  return {
    gater: {
      denyInboundConnection(connection) {
        const address = connection.remoteAddr.toString()
        const ip = hostOf(address) ?? ''
        if (!limiter.enter(ip)) return true
        pending.set(address, ip)
        connection.addEventListener('close', () => over(address))
        return false
      },
      denyInboundRelayReservation(peer) {
        reserved(nodeId(peer.toString()))
        return false
      },
    },
    events: { refused, inboundOver: over },
  }
}
