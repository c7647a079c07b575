import { timingSafeEqual } from 'node:crypto'
import { z } from 'zod'
import { type NodeId, type Random, readJson } from '../../common/index.ts'
import type { UnknownSwarm } from '../admission/index.ts'
import { type ReceivedPacket, openBeaconSockets } from './beacon-sockets.ts'
import { addresses, node } from './hello.ts'
import { permissionAdvice } from './interfaces.ts'
import { multiaddrText } from './join.ts'
import { beaconMac, type SwarmSecrets } from './secrets.ts'
import { discovery, type DiscoverySource, peersText, type Timers } from './transport.ts'

/*
 * One UDP packet: `mcp-swarm-beacon <tag> <mac> <json>`. The tag identifies the swarm publicly; the MAC proves that
 * the sender has its key. Any bytes may arrive on a UDP port, so parsing never throws.
 */

const MAGIC = 'mcp-swarm-beacon'
/** Fits an Ethernet frame, so that no network fragments or drops it. Bytes. */
export const BEACON_BYTES_MAX = 1200
const PACKET = /^mcp-swarm-beacon ([0-9a-f]{12}) ([A-Za-z0-9_-]{22}) (\{.*\})$/

const BeaconPayload = z.object({
  v: z.literal(1),
  id: node,
  /** TCP port at the address this packet came from. */
  tcp: z.int().min(1).max(65_535),
  /** True when the sender wants an answer. Answers never ask, so two nodes do not answer each other forever. */
  ask: z.boolean(),
  /** Founding time of the sender's swarm (milliseconds since 1970), and whether it has one user on one machine. */
  founded: z.int().catch(0),
  alone: z.boolean().catch(false),
  /** Id of the sender's process. */
  boot: z.string().max(32),
  /** Multiaddrs besides the one this packet came from. */
  addresses,
})
export type BeaconPayload = Readonly<z.infer<typeof BeaconPayload>>

type BeaconPacket =
  | { readonly is: 'peer'; readonly words: BeaconPayload }
  /** A beacon of another swarm, or of a node that looks for one. Its content is not verified. */
  | { readonly is: 'stranger'; readonly tag: string; readonly words: BeaconPayload }
  /** Our tag, but a wrong MAC. */
  | { readonly is: 'forged' }
  /** Not a beacon, or one of a newer version. */
  | { readonly is: 'noise' }

/** Leaves out addresses from the end until the packet fits. */
export function encodeBeacon(words: BeaconPayload, tag: string, key: Uint8Array): Buffer {
  for (let count = words.addresses.length; ; count--) {
    const json = JSON.stringify({ ...words, addresses: words.addresses.slice(0, count) })
    const packet = Buffer.from(`${MAGIC} ${tag} ${beaconMac(key, `${tag} ${json}`)} ${json}`)
    if (packet.length <= BEACON_BYTES_MAX || count === 0) return packet
  }
}

export function parseBeacon(packet: Uint8Array, tag: string, key: Uint8Array): BeaconPacket {
  if (packet.length > BEACON_BYTES_MAX) return { is: 'noise' }
  const [, theirTag, mac, json] = PACKET.exec(Buffer.from(packet).toString('utf8')) ?? []
  if (theirTag === undefined || mac === undefined || json === undefined) return { is: 'noise' }
  const isOurs = theirTag === tag
  if (isOurs && !timingSafeEqual(Buffer.from(mac), Buffer.from(beaconMac(key, `${tag} ${json}`))))
    return { is: 'forged' }
  const words = BeaconPayload.safeParse(readJson(json)).data
  if (words === undefined) return { is: 'noise' }
  return isOurs ? { is: 'peer', words } : { is: 'stranger', tag: theirTag, words }
}

/** Shared by the nodes of one host. */
const BEACON_PORT = 7777
/** Initial burst, since a packet may be lost and a neighbour may start a moment later. Milliseconds. */
const BURST_MS = [150, 500, 1_500]
/** Interval after the burst: costs 40 bytes/s, and finds a newly connected network within seconds. Milliseconds. */
const BEAT_MS = 5_000
/**
 * A node skips its beacon after that of a connected peer, up to this many in a row. Every node must process every
 * beacon, and one beacon per swarm is enough for discovery.
 */
const SKIPPED_MAX = 5
/** Shortest interval between answers to one peer, so that no peer can make this node flood a network. Milliseconds. */
const ANSWER_GAP_MS = 1_000
const ANSWERS_MAX = 64
/** Other swarms remembered, so that each is reported once. */
const UNKNOWN_SWARMS_MAX = 64

export interface BeaconOptions {
  readonly self: NodeId
  readonly secrets: SwarmSecrets
  /** Default BEACON_PORT. */
  readonly port?: number | undefined
  readonly loopbackOnly: boolean
  readonly random: Random
  readonly timers: Timers
  /** Returns the port and addresses that this node currently listens on. */
  listening(): { readonly tcp: number; readonly addresses: readonly string[] }
  looks(): { readonly founded: number; readonly alone: boolean }
  /** True when the peer needs no answer. */
  connected(peer: NodeId): boolean
  seen(peer: NodeId, addresses: readonly string[]): void
  unknownSwarm(swarm: UnknownSwarm): void
  /** Called when another process, on that host, uses this node's key. */
  copied(host: string): void
  note(level: 'debug' | 'info' | 'warn', text: string): void
  readonly sockets?: typeof openBeaconSockets
}

/** Starts the beacon. It sends immediately, so the node must already be listening. Network errors are ignored. */
export function startBeacon(options: BeaconOptions): DiscoverySource {
  const { random, self, secrets, timers } = options
  const found = new Set<NodeId>()
  const boot = random.below(0x1_0000_0000).toString(16)
  /** Other swarms by tag, each with the node that was heard last. */
  const otherSwarms = new Map<string, NodeId>()
  let forged = 0
  let answered = new Set<NodeId>()
  let answeredSince = timers.monotonic()
  let cancel = (): void => {}
  let noted = ''
  let skipped = 0
  let hasPeerSent = false
  /** The last packet is kept, because each beacon arrives several times: by broadcast and by two multicasts. */
  let last: { readonly packet: Buffer; readonly read: ReturnType<typeof parseBeacon> } | undefined

  const sockets = (options.sockets ?? openBeaconSockets)({
    port: options.port ?? BEACON_PORT,
    loopbackOnly: options.loopbackOnly,
    heard,
  })

  function words(ask: boolean): Buffer {
    const beacon: BeaconPayload = { v: 1, id: self, ask, boot, ...options.looks(), ...options.listening() }
    return encodeBeacon(beacon, secrets.tag, secrets.beaconKey)
  }

  function heard({ packet, address, answer }: ReceivedPacket): void {
    if (!last?.packet.equals(packet)) last = { packet, read: parseBeacon(packet, secrets.tag, secrets.beaconKey) }
    const { read } = last
    if (read.is === 'forged') forged++
    if (read.is === 'forged' || read.is === 'noise') return
    const { addresses, alone, ask, boot: theirs, founded, id, tcp } = read.words
    // An address with a zone names an interface of this host; libp2p cannot dial it, but the listed ones may work.
    const hasZone = address.includes('%')
    if (id === self) {
      // An address with a zone means nothing to a person.
      const host = hasZone ? addresses[0]?.split('/')[2] : address
      if (read.is === 'peer' && theirs !== boot) options.copied(host ?? address)
      return
    }
    const all = hasZone ? addresses : [multiaddrText(address, tcp, false), ...addresses]
    if (read.is === 'peer') {
      found.add(id)
      // A new node has a swarm of its own until it is admitted.
      for (const [tag, node] of otherSwarms) if (node === id) otherSwarms.delete(tag)
      if (options.connected(id)) {
        hasPeerSent ||= ask
        return
      }
      options.seen(id, all)
    } else {
      noteOtherSwarm(read.tag, id)
      options.unknownSwarm({ tag: read.tag, id, addresses: all, founded, alone })
    }
    // Also answers nodes of other swarms, which may be looking for one to join.
    if (ask && mayAnswer(id)) answer(words(false))
  }

  function mayAnswer(peer: NodeId): boolean {
    const now = timers.monotonic()
    if (now - answeredSince >= ANSWER_GAP_MS) {
      answered = new Set()
      answeredSince = now
    }
    if (answered.has(peer) || answered.size >= ANSWERS_MAX) return false
    answered.add(peer)
    return true
  }

  function noteOtherSwarm(tag: string, node: NodeId): void {
    if (!otherSwarms.has(tag)) {
      if (otherSwarms.size >= UNKNOWN_SWARMS_MAX) return
      options.note('info', `another swarm is on this network (${tag})`)
    }
    otherSwarms.set(tag, node)
  }

  function beat(): void {
    sockets.refresh()
    // A machine that may join another swarm learns of its nodes by their answers.
    const mayJoin = otherSwarms.size > 0 && options.looks().alone
    skipped = hasPeerSent && !mayJoin && skipped < SKIPPED_MAX ? skipped + 1 : 0
    hasPeerSent = false
    if (skipped === 0) sockets.send(words(true))
    const failing = [...sockets.states()].filter(([, error]) => error !== undefined)
    const text = failing.map(([name, error]) => `${name}: ${error}`).join(', ')
    if (text !== noted && text !== '') options.note('debug', `the beacon cannot be sent on ${text}`)
    noted = text
  }

  function schedule(step: number): void {
    const wait = BURST_MS[step] ?? BEAT_MS * (0.8 + 0.4 * random.next())
    cancel = timers.after(wait, () => {
      // Scheduled first: a beat throws while no file descriptor is free to list the interfaces.
      schedule(step + 1)
      beat()
    })
  }

  beat()
  schedule(0)

  return {
    report() {
      const states = [...sockets.states()]
      const works = [...new Set(states.filter(([, error]) => error === undefined).map(([name]) => name))]
      const failing = states.filter(([, error]) => error !== undefined).map(([name, error]) => `${name} (${error})`)
      // Only Wi-Fi and Ethernet count: a tunnel may really have no route.
      const advice = permissionAdvice(failing.filter((text) => text.startsWith('en')))
      const deaf = sockets.deaf()
      const parts = [
        works.length > 0 ? `sent on ${works.join(', ')}` : 'could not be sent',
        ...(failing.length > 0 ? [`not on ${failing.join(', ')}${advice}`] : []),
        ...(deaf === undefined ? [] : [`cannot listen on port ${options.port ?? BEACON_PORT} (${deaf})`]),
        `heard ${peersText(found.size)}`,
        ...(otherSwarms.size > 0 ? [`and another swarm (${[...otherSwarms.keys()].join(', ')})`] : []),
        ...(forged > 0 ? [`and ${forged} packets with an invalid signature`] : []),
      ]
      return discovery('beacon', found.size, parts.join('; '), works.length > 0 && advice === '')
    },
    stop() {
      cancel()
      sockets.close()
    },
  }
}
