import { createHmac, hkdfSync } from 'node:crypto'
import { type NodeId, sha256 } from '../../common/index.ts'

/** The secret that all members of a swarm share, received at admission: 32 bytes. It does not prove membership. */
export type GroupKey = Uint8Array & { readonly __brand: 'GroupKey' }

/** Values that the transport derives from the swarm id and the group key. */
export interface SwarmSecrets {
  /** 32 bytes: authenticates beacons, so that others cannot make nodes dial. */
  readonly beaconKey: Uint8Array
  /** 12 hex digits, public: distinguishes swarms on a network and in the registry. */
  readonly tag: string
}

/** Derives the shared secret of a new swarm from the seed of its key. */
export const groupKeyOf = (seed: Uint8Array): GroupKey => derive(seed, 'group 1') as GroupKey
export const encodeGroupKey = (group: GroupKey): string => Buffer.from(group).toString('base64url')
export const decodeGroupKey = (text: string): GroupKey => Uint8Array.from(Buffer.from(text, 'base64url')) as GroupKey

/** 12 hex digits that identify the swarm publicly, in beacons and the registry. */
export const swarmTag = (swarm: NodeId): string => sha256(`mcp-swarm tag ${swarm}`).slice(0, 12)

export const deriveSecrets = (swarm: NodeId, group: GroupKey): SwarmSecrets =>
  Object.freeze({ beaconKey: derive(group, 'beacon 1'), tag: swarmTag(swarm) })

/** The first 16 bytes of HMAC-SHA256: forging a beacon gains a few wasted dials at most. */
export const beaconMac = (beaconKey: Uint8Array, text: string): string =>
  createHmac('sha256', beaconKey).update(text).digest().subarray(0, 16).toString('base64url')

const derive = (key: Uint8Array, purpose: string): Uint8Array =>
  new Uint8Array(hkdfSync('sha256', key, 'mcp-swarm', purpose, 32))
