import { type Identity, type NodeId, nodeId, RecentMap, SwarmError } from '../../common/index.ts'
import { createPrivateKey, createPublicKey, type KeyObject, randomBytes, sign, verify } from 'node:crypto'
import { base58btc } from 'multiformats/bases/base58'
import { createSecret, readSecret, restore } from '../../common/files/index.ts'

/** A node's Ed25519 key pair (RFC 8032), and the peer id derived from its public half. */
export interface NodeKey {
  readonly self: NodeId
  /** 32 bytes. */
  readonly seed: Uint8Array
  /** 32 bytes. */
  readonly publicKey: Uint8Array
}

// libp2p's formats: a private key is protobuf {1: Ed25519, 2: seed + public key}; a peer id is the identity multihash
// of protobuf {1: Ed25519, 2: public key}.
const PRIVATE_PREFIX = Uint8Array.of(0x08, 0x01, 0x12, 0x40)
const PEER_ID_PREFIX = Uint8Array.of(0x00, 0x24, 0x08, 0x01, 0x12, 0x20)
const PEER_ID_BYTES = PEER_ID_PREFIX.length + 32
// RFC 8410: the DER prefix of a 32-byte key.
const PKCS8_PREFIX = Buffer.from('302e020100300506032b657004220420', 'hex')
const SPKI_PREFIX = Buffer.from('302a300506032b6570032100', 'hex')

export function keyOfSeed(seed: Uint8Array): NodeKey {
  const publicKey = rawPublic(createPublicKey(privateKeyObject(seed)))
  return { self: nodeIdOf(publicKey), seed: Uint8Array.from(seed), publicKey }
}

/** Any 32 random bytes are a private key (RFC 8032, 5.1.5). */
export const generateNodeKey = (): NodeKey => keyOfSeed(randomBytes(32))

/** 68 bytes, as libp2p's own tools read and write them. */
export const encodeNodeKey = (key: NodeKey): Uint8Array => Buffer.concat([PRIVATE_PREFIX, key.seed, key.publicKey])

/** Returns undefined when damaged: the public half must match the seed. */
export function decodeNodeKey(bytes: Uint8Array): NodeKey | undefined {
  if (bytes.length !== PRIVATE_PREFIX.length + 64) return undefined
  if (!PRIVATE_PREFIX.every((byte, at) => bytes[at] === byte)) return undefined
  const key = keyOfSeed(bytes.subarray(4, 36))
  return Buffer.from(key.publicKey).equals(bytes.subarray(36)) ? key : undefined
}

/**
 * Reads this node's key from the file, or creates it (mode 0600, synced) when there is none. Throws SWARM_STATE_DIR
 * when others can read the file or it is damaged; a damaged one is never replaced silently, because the node would
 * return with another id.
 */
export function loadOrCreateIdentity(file: string): NodeKey {
  const what = 'the identity file'
  for (;;) {
    const bytes = readSecret(file, what)
    if (bytes !== undefined) {
      const key = decodeNodeKey(bytes)
      if (key !== undefined) return key
      throw new SwarmError('SWARM_STATE_DIR', `${what} ${file} is damaged`, restore(file))
    }
    const key = generateNodeKey()
    if (createSecret(file, encodeNodeKey(key), what)) return key
  }
}

const nodeIdOf = (publicKey: Uint8Array): NodeId =>
  nodeId(base58btc.baseEncode(Buffer.concat([PEER_ID_PREFIX, publicKey])))

/** The public key in a node id; undefined when the text is not the canonical form of an Ed25519 peer id. */
export function publicKeyOf(node: NodeId): Uint8Array | undefined {
  const bytes = decoded(node)
  if (bytes?.length !== PEER_ID_BYTES) return undefined
  return PEER_ID_PREFIX.every((byte, at) => bytes[at] === byte) ? bytes.subarray(PEER_ID_PREFIX.length) : undefined
}

/** Refuses text that is too long for a peer id, because decoding takes quadratic time. */
function decoded(text: string): Uint8Array | undefined {
  if (text.length > 2 * PEER_ID_BYTES) return undefined
  try {
    return base58btc.baseDecode(text)
  } catch {
    return undefined
  }
}

const privateKeyObject = (seed: Uint8Array): KeyObject =>
  createPrivateKey({ key: Buffer.concat([PKCS8_PREFIX, seed]), format: 'der', type: 'pkcs8' })

const publicKeyObject = (publicKey: Uint8Array): KeyObject =>
  createPublicKey({ key: Buffer.concat([SPKI_PREFIX, publicKey]), format: 'der', type: 'spki' })

const rawPublic = (key: KeyObject): Uint8Array =>
  Uint8Array.from(key.export({ type: 'spki', format: 'der' }).subarray(SPKI_PREFIX.length))

/** Cached key objects: creating one costs a third of a verification, and a swarm has at most a few hundred writers. */
const KEYS_CACHED_MAX = 1024
/** 64 bytes in base64url without padding. */
const SIGNATURE = /^[A-Za-z0-9_-]{86}$/

/** Signs as this node, and verifies signatures of any other from its node id alone. */
export function createIdentity(key: NodeKey): Identity {
  const secret = privateKeyObject(key.seed)
  const keys = new RecentMap<NodeId, KeyObject>(KEYS_CACHED_MAX)

  function keyOf(node: NodeId): KeyObject | undefined {
    const known = keys.get(node)
    if (known !== undefined) return known
    const raw = publicKeyOf(node)
    if (raw === undefined) return undefined
    const made = publicKeyObject(raw)
    keys.set(node, made)
    return made
  }

  return Object.freeze({
    self: key.self,
    sign: (text: string) => sign(null, Buffer.from(text), secret).toString('base64url'),
    verify(node: NodeId, text: string, signature: string): boolean {
      try {
        const publicKey = keyOf(node)
        if (publicKey === undefined || !SIGNATURE.test(signature)) return false
        return verify(null, Buffer.from(text), publicKey, Buffer.from(signature, 'base64url'))
      } catch {
        // Malformed input is an invalid signature.
        return false
      }
    },
  })
}
