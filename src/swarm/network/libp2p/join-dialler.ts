import { lookup, Resolver } from 'node:dns/promises'
import { isIP } from 'node:net'
import { yamux } from '@chainsafe/libp2p-yamux'
import { privateKeyFromProtobuf } from '@libp2p/crypto/keys'
import { tcp } from '@libp2p/tcp'
import { multiaddr } from '@multiformats/multiaddr'
import { createLibp2p } from 'libp2p'
import { codeOf, firstChars, type NodeId, readRefusal } from '../../../common/index.ts'
import { permissionAdvice } from '../interfaces.ts'
import { type JoinAddress, multiaddrText, parseJoin, secureText } from '../join.ts'
import { encodeNodeKey, type NodeKey } from '../node-key.ts'
import { joinHandshake } from './handshake.ts'

/** Addresses of one name that are dialled: a service name may stand for many nodes, and a few are enough to get in. */
const RESOLVED_MAX = 8
/** Time-out of name resolution. */
const RESOLVE_MS_MAX = 5_000

interface JoinOutcome {
  /** The nodes that answered. Includes this node only if no other answered and no address failed. */
  readonly peers: readonly NodeId[]
  /** True when every address of the name answered. */
  readonly isComplete: boolean
  /** For a person: which peer answered, or why the dial failed. */
  readonly sentence: string
}

export const CLOSED = 'it closed this connection, as one of two at the same time'
const RESET = 'it closed the connection; check that this is the port for nodes'
export const NOT_ADMITTED = 'its swarm has not admitted this node'

/** Matches the reasons for a connection that closed without a `bye`. */
const ENDED = /^the (?:last )?connection /

/**
 * Returns the reason to show after another dial. Keeps an earlier refusal if the new reason is just a reset, because
 * a peer resets connections from a node that it has refused repeatedly or is dialling itself.
 */
export const latestReason = (before: string | undefined, now: string): string =>
  before !== undefined &&
  (readRefusal(before).by || before === NOT_ADMITTED) &&
  (now === RESET || now === CLOSED || ENDED.test(now))
    ? before
    : now

/** Returns the log level of an outcome. CLOSED is harmless, because the other of the two connections remains. */
export const joinLevel = ({ peers, sentence }: Pick<JoinOutcome, 'peers' | 'sentence'>): 'info' | 'warn' =>
  peers.length > 0 || sentence === CLOSED || sentence === NOT_ADMITTED ? 'info' : 'warn'

/** Resolves a join address and dials all its addresses. Never throws. */
export async function dialJoin(
  address: JoinAddress,
  self: NodeId,
  dial: (multiaddr: string) => Promise<NodeId>,
  names: Pick<Resolver, 'resolveSrv'> = new Resolver(),
): Promise<JoinOutcome> {
  let targets: readonly string[]
  try {
    targets = address.secure ? [secureText(address)] : await resolve(address, names)
  } catch (thrown) {
    return { peers: [], isComplete: false, sentence: explainDial(thrown) }
  }
  const results = await Promise.allSettled(targets.map((target) => dial(target)))
  const peers = results.flatMap((result) => (result.status === 'fulfilled' ? [result.value] : []))
  const others = [...new Set(peers)].filter((peer) => peer !== self)
  const errors = results.flatMap((result) => (result.status === 'rejected' ? [explainDial(result.reason)] : []))
  // A node with two addresses closes one of the connections.
  const isComplete =
    others.length > 0 ? errors.every((why) => why === CLOSED) : peers.length > 0 && errors.length === 0
  if (others.length > 0) return { peers: others, isComplete, sentence: `connected to ${others.join(', ')}` }
  if (isComplete) return { peers, isComplete, sentence: 'this is the address of this node' }
  return { peers: [], isComplete, sentence: [...new Set(errors)].join('; ') || 'the name has no address' }
}

/** Returns the multiaddrs of all hosts with this name. A name such as `_mcp-swarm._tcp.example.org` is an SRV record. */
async function resolve(address: JoinAddress, names: Pick<Resolver, 'resolveSrv'>): Promise<readonly string[]> {
  const late = Promise.withResolvers<never>()
  const timer = setTimeout(() => late.reject(new Error('the name server: Timeout')), RESOLVE_MS_MAX)
  try {
    const hosts = address.host.startsWith('_')
      ? (await Promise.race([names.resolveSrv(address.host), late.promise])).slice(0, RESOLVED_MAX)
      : [{ name: address.host, port: address.port }]
    const found = await Promise.race([Promise.all(hosts.map(({ name, port }) => ipsOf(name, port))), late.promise])
    const targets = found.flat().map(({ ip, port }) => multiaddrText(ip, port, address.websocket, address.peer))
    return [...new Set(targets)].slice(0, RESOLVED_MAX)
  } finally {
    clearTimeout(timer)
  }
}

/** Returns the addresses of a name that has several, in the same order on every machine; otherwise `text` itself. */
export async function hostsAt(text: string): Promise<readonly string[]> {
  const address = parseJoin(text)
  const found = address.secure ? [] : await resolve(address, new Resolver()).catch(() => [])
  return found.length > 1 ? found.toSorted() : [text]
}

async function ipsOf(name: string, port: number): Promise<readonly { readonly ip: string; readonly port: number }[]> {
  if (isIP(name) !== 0) return [{ ip: name, port }]
  return (await lookup(name, { all: true })).map(({ address }) => ({ ip: address, port }))
}

/** Describes a failed dial in one sentence for users. */
export function explainDial(thrown: unknown): string {
  // The WebSocket of Node.js fails with an event that has no reason.
  if (thrown instanceof Event)
    return 'no WebSocket was opened; check the address, the web server and its certificate (NODE_EXTRA_CA_CERTS); behind a proxy set NODE_USE_ENV_PROXY=1'
  const errors = flatten(thrown)
  // libp2p wraps the handshake's own message in its own error.
  const refusal = errors.find(({ message }) => readRefusal(message).by)
  if (refusal) return firstChars(refusal.message, 300)
  // Prefers errors from remote addresses: a peer's loopback address reaches this machine, not the peer.
  const remote = errors.filter(({ message }) => /connect E[A-Z]+ (?!127\.|::1:)|timeout|aborted/i.test(message))
  const relevant = remote.length > 0 ? remote : errors
  const texts = relevant.map((error) => `${error.name} ${codeOf(error)} ${error.message}`)
  // The most specific first.
  for (const [pattern, sentence] of SENTENCES)
    if (texts.some((text) => pattern.test(text)))
      return sentence === NO_ROUTE ? sentence + permissionAdvice(texts) : sentence
  return firstChars(errors[0]?.message ?? 'it failed without a reason', 200)
}

/**
 * True when the peer's host refused every dialled port, so the peer's process is gone. `host` is the IP address from
 * which the peer last connected. Other addresses are ignored: a loopback address reaches this machine, and silence
 * may only mean that the address is on a network this machine cannot reach.
 */
export function isRefusal(thrown: unknown, host: string, dialled: readonly string[]): boolean {
  const expected = new Set(dialled.flatMap((address) => endpointOf(address) ?? []).filter((one) => isAt(one, host)))
  const refused = new Set(flatten(thrown).flatMap(({ message }) => REFUSED.exec(message)?.[1] ?? []))
  return expected.size > 0 && [...expected].every((endpoint) => refused.has(endpoint))
}

/** `10.0.0.1:7801` or `fd77::1:7801`, as Node.js writes it. */
const REFUSED = /ECONNREFUSED ([\da-f.:]+:\d+)/
const MULTIADDR = /^\/ip[46]\/([\da-f.:]+)(?:\/tcp\/(\d+))?/

const isAt = (endpoint: string, host: string): boolean => endpoint.slice(0, endpoint.lastIndexOf(':')) === host

function endpointOf(address: string): string | undefined {
  const [, host, port] = MULTIADDR.exec(address) ?? []
  return host && port && `${host}:${port}`
}

/** The IP address in a multiaddr; undefined for a name. */
export const hostOf = (address: string): string | undefined => MULTIADDR.exec(address)?.[1]

const NO_ROUTE = 'there is no route to it'

const SENTENCES: readonly (readonly [RegExp, string])[] = [
  [
    /UnexpectedPeer|PeerIdMismatch|mismatch.*peer|does not match expected remote identity/i,
    'another node answered there',
  ],
  [/closed connection during opening/, CLOSED],
  [/ECONNREFUSED/, 'no program listens there (connection refused)'],
  [/ECONNRESET|EPIPE|unexpected end|UnexpectedEOF/i, RESET],
  [/ENOTFOUND|EAI_AGAIN|ENODATA/, 'the name cannot be resolved'],
  [/ENETUNREACH|EHOSTUNREACH|EADDRNOTAVAIL/, NO_ROUTE],
  [/Timeout|aborted|ETIMEDOUT/i, 'no answer in time'],
  // Last: libp2p also gives this name to a time-out during the handshake.
  [
    /InvalidCrypto|EncryptionFailed|decryption|handshake/i,
    'it does not answer like a node; check that this is the port for nodes',
  ],
  [/NoValidAddresses/, 'its address is unknown'],
]

function flatten(thrown: unknown): Error[] {
  if (thrown instanceof AggregateError) return [thrown, ...thrown.errors.flatMap(flatten)]
  return thrown instanceof Error ? [thrown, ...flatten(thrown.cause)] : []
}

/** Time-out; the node may have to wait 5 s for its leader, and 5 s for a locked database. Milliseconds. */
const JOIN_REQUEST_MS_MAX = 12_000
/** Time-out of an address at which no connection opens, before the next one is asked. Milliseconds. */
const CONNECT_MS_MAX = 6_000

export type JoinRequestResult =
  | { readonly ok: true; readonly peer: NodeId; readonly answer: string }
  | { readonly ok: false; readonly why: string }

/** Asks the node at `address` (see `parseJoin`) to admit `key`. Never throws. */
export async function sendJoinRequest(key: NodeKey, address: string, request: string): Promise<JoinRequestResult> {
  let reply: JoinRequestResult | undefined
  const { sentence } = await dialJoin(parseJoin(address), key.self, async (at) => {
    const one = await sendOnce(key, at, request)
    if (!one.ok) throw new Error(one.why)
    // The name may also resolve to this node; prefers the answer of any other.
    if (reply === undefined || (reply.ok && reply.peer === key.self)) reply = one
    return one.peer
  })
  return reply ?? { ok: false, why: sentence }
}

async function sendOnce(key: NodeKey, address: string, request: string): Promise<JoinRequestResult> {
  let heard: { readonly peer: NodeId; readonly answer: string } | undefined
  const sockets = /\/ws(?:\/|$)/.test(address) ? [(await import('@libp2p/websockets')).webSockets()] : []
  const node = await createLibp2p({
    privateKey: privateKeyFromProtobuf(encodeNodeKey(key)),
    addresses: { listen: [] },
    transports: [tcp(), ...sockets],
    connectionEncrypters: [joinHandshake(request, (peer, answer) => (heard = { peer, answer }))],
    connectionMonitor: { enabled: false },
    connectionManager: { addressDialTimeout: JOIN_REQUEST_MS_MAX },
    // The Noise handshake requires a common muxer, although nothing follows the answer.
    streamMuxers: [yamux()],
  })
  const silent = new AbortController()
  const timer = setTimeout(() => silent.abort(), CONNECT_MS_MAX)
  try {
    await node.dial(multiaddr(address), {
      signal: silent.signal,
      onProgress: ({ type }) => type.startsWith('upgrader:') && clearTimeout(timer),
    })
  } catch (thrown) {
    // The handshake ends the connection itself, also after an answer.
    if (heard === undefined) return { ok: false, why: explainDial(thrown) }
  } finally {
    clearTimeout(timer)
    await node.stop()
  }
  return heard === undefined ? { ok: false, why: 'it did not answer' } : { ok: true, ...heard }
}
