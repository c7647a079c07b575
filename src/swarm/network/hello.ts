import { z } from 'zod'
import { isNodeId, readJson } from '../../common/index.ts'

/* The first frame of each side on the control stream, and later lists of peers. JSON, validated here. */

/** Version of this protocol. A peer of another major version is refused with a reason. */
export const WIRE_VERSION = 1
/** A hello contains a few short texts. Bytes. */
const HELLO_BYTES_MAX = 1024
/** Peers in one message: all of a small swarm, a sample of a large one. */
export const PEERS_PER_MESSAGE_MAX = 32
export const ADDRESSES_PER_PEER_MAX = 6
const PEERS_BYTES_MAX = 64 * 1024
const ADDRESS_CHARS_MAX = 160

const shortId = z.string().regex(/^[0-9a-f]{0,32}$/)

const Hello = z.object({
  v: z.int(),
  /** Id of this connection, chosen by its dialler. */
  link: shortId,
  /** Id of the sender's process; another one means that it restarted. */
  boot: shortId,
  /** Id of the sender's last established connection to the receiver that was lost; '' for none. */
  after: shortId,
})
export type Hello = Readonly<z.infer<typeof Hello>>

/** Schema for a list of multiaddrs; drops those that `parseAddresses` rejects. */
export const addresses = z
  .unknown()
  .default([])
  .transform((value): readonly string[] => parseAddresses(value))
export const node = z.string().refine(isNodeId)

const Peer = z.object({ id: node, addresses })
export type PeerAddresses = Readonly<z.infer<typeof Peer>>

/** The start of a multiaddr over TCP; libp2p parses the rest. */
const ADDRESS = /^\/(ip4|ip6|dns|dns4|dns6)\/[^/\s]+\/tcp\/\d{1,5}(\/|$)/

export const encodeHello = (hello: Hello): Uint8Array => Buffer.from(JSON.stringify(hello))

export const parseHello = (body: Uint8Array): Hello | undefined => Hello.safeParse(parse(body, HELLO_BYTES_MAX)).data

export const encodePeers = (peers: readonly PeerAddresses[]): Uint8Array => Buffer.from(JSON.stringify(peers))

/** Returns the valid entries; addresses are hints, which a dial verifies. */
export function parsePeers(body: Uint8Array): PeerAddresses[] | undefined {
  const value = parse(body, PEERS_BYTES_MAX)
  if (!Array.isArray(value)) return undefined
  return value.slice(0, PEERS_PER_MESSAGE_MAX).flatMap((entry: unknown) => Peer.safeParse(entry).data ?? [])
}

/** Returns the TCP multiaddrs among the first ADDRESSES_PER_PEER_MAX values. */
export function parseAddresses(value: unknown): string[] {
  if (!Array.isArray(value)) return []
  return (value as unknown[])
    .slice(0, ADDRESSES_PER_PEER_MAX)
    .filter((text) => typeof text === 'string')
    .filter((text) => text.length <= ADDRESS_CHARS_MAX && ADDRESS.test(text))
}

const parse = (body: Uint8Array, bytesMax: number): unknown =>
  body.length > bytesMax ? undefined : readJson(Buffer.from(body).toString('utf8'))
