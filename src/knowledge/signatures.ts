import { BoundedMap, type Identity, type NodeId, nodeOf, revisionHash, sha256 } from '../common/index.ts'
import type { Revision, UnsignedRevision } from './revision.ts'

/*
 * Revisions written together are signed together, as the leaves of a Merkle tree (Merkle 1987; domain prefixes of RFC
 * 6962). Each carries its own path to the root, so it can be stored, sent and verified alone, and verifying many of
 * one batch costs one signature check.
 *
 * The signature text is `<base64url>` for a single revision (over its hash), or `<base64url>.<index>.<base64url of
 * the path>` (over the root).
 */

/** Leaves per tree. With 16, a path takes 4 × 32 bytes per revision, and signing is 16 times cheaper. */
export const SIGNED_TOGETHER_MAX = 16

const HASH_BYTES = 32
/** Verified signatures in the cache: enough for the pages being received. */
const CHECKED_MAX = 256

/** Signs revisions in the given order; up to SIGNED_TOGETHER_MAX share a signature. */
export function signAll(revisions: readonly UnsignedRevision[], identity: Identity): readonly Revision[] {
  const signed: Revision[] = []
  for (let at = 0; at < revisions.length; at += SIGNED_TOGETHER_MAX)
    signed.push(...signTogether(revisions.slice(at, at + SIGNED_TOGETHER_MAX), identity))
  return signed
}

function signTogether(revisions: readonly UnsignedRevision[], identity: Identity): readonly Revision[] {
  const hashes = revisions.map(revisionHash)
  const [only] = hashes
  if (only !== undefined && hashes.length === 1)
    return revisions.map((revision) => ({ ...revision, sig: identity.sign(singleText(only)) }))
  const levels = treeOf(hashes.map(leafOf))
  const sig = identity.sign(rootText(levels.at(-1)?.[0] ?? ''))
  return revisions.map((revision, index) => ({
    ...revision,
    sig: `${sig}.${index}.${Buffer.from(pathOf(levels, index).join(''), 'hex').toString('base64url')}`,
  }))
}

/**
 * Verifies revisions. Verified tree nodes are cached, so a batch costs one signature check and about one hash per
 * revision.
 */
export class Signatures {
  readonly #identity: Identity
  /** Hashes known to be in a signed tree, by node and signature. */
  readonly #covered = new BoundedMap<string, Set<string>>(CHECKED_MAX)

  constructor(identity: Identity) {
    this.#identity = identity
  }

  /** Returns the content address of a revision with a valid signature; undefined for any other. */
  check(revision: Revision): string | undefined {
    const [sig = '', index, path] = revision.sig.split('.')
    const hash = revisionHash(revision)
    const node = nodeOf(revision.origin)
    if (index === undefined) return this.#identity.verify(node, singleText(hash), sig) ? hash : undefined
    const others = siblingsIn(path ?? '', Number(index))
    return others && this.#isInSignedTree(leafOf(hash), others, Number(index), node, sig) ? hash : undefined
  }

  /** Hashes upwards until it reaches a hash known to be covered, or the root, whose signature is then checked. */
  #isInSignedTree(leaf: string, others: readonly string[], index: number, node: NodeId, sig: string): boolean {
    const key = `${node} ${sig}`
    const covered = this.#covered.get(key)
    const passed: string[] = []
    let hash = leaf
    for (const [height, other] of others.entries()) {
      if (covered?.has(hash)) break
      passed.push(hash, other)
      hash = (index >> height) & 1 ? parentOf(other, hash) : parentOf(hash, other)
    }
    if (!covered?.has(hash) && !this.#identity.verify(node, rootText(hash), sig)) return false
    const known = covered ?? new Set()
    if (!covered) this.#covered.set(key, known)
    for (const one of [...passed, hash]) known.add(one)
    return true
  }
}

const singleText = (hash: string): string => `mcp-swarm revision ${hash}`
const rootText = (root: string): string => `mcp-swarm revisions ${root}`

const hashed = (prefix: number, hex: string): string => {
  const bytes = Buffer.alloc(1 + hex.length / 2, prefix)
  bytes.write(hex, 1, 'hex')
  return sha256(bytes)
}
const leafOf = (hash: string): string => hashed(0, hash)
const parentOf = (left: string, right: string): string => hashed(1, left + right)

/**
 * Returns the levels from leaves to root. An odd level repeats its last hash, so an index's bits give left or right.
 */
function treeOf(leaves: readonly string[]): readonly (readonly string[])[] {
  const levels: (readonly string[])[] = [leaves]
  for (let level = leaves; level.length > 1; levels.push(level)) {
    const below = level
    level = Array.from({ length: Math.ceil(below.length / 2) }, (_, at) => {
      const left = below[at * 2] ?? ''
      return parentOf(left, below[at * 2 + 1] ?? left)
    })
  }
  return levels
}

const pathOf = (levels: readonly (readonly string[])[], index: number): readonly string[] =>
  levels.slice(0, -1).map((level, height) => {
    const at = index >> height
    return level[at ^ 1] ?? level[at] ?? ''
  })

/** Returns the sibling hashes on the way to the root, leaf first; undefined for an invalid path. */
function siblingsIn(path: string, index: number): readonly string[] | undefined {
  const bytes = Buffer.from(path, 'base64url')
  const height = bytes.length / HASH_BYTES
  if (!Number.isInteger(height) || !Number.isInteger(index) || index < 0 || index >= 2 ** height) return undefined
  if (2 ** height > SIGNED_TOGETHER_MAX) return undefined
  return Array.from({ length: height }, (_, at) => bytes.toString('hex', at * HASH_BYTES, (at + 1) * HASH_BYTES))
}
