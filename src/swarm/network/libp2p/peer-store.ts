import { renameSync } from 'node:fs'
import type { Peer, PeerId } from '@libp2p/interface'
import { LevelDatastore } from 'datastore-level'
import { Level } from 'level'
import { codeOf, DAY_MS, SwarmError } from '../../../common/index.ts'
import { makeDirectory } from '../../../common/files/index.ts'
import type { Node } from './node.ts'

/** Time without contact after which a peer's addresses are removed. Milliseconds. */
const ABSENT_MS_MAX = 30 * DAY_MS

/** Stores the time of the last contact with a peer. */
export function markContact({ peerStore }: Node, peer: PeerId, at: number): void {
  peerStore.merge(peer, { metadata: { contact: Buffer.from(String(at)) } }).catch(() => {})
}

/** Returns the time of the last contact; 0 if none is stored. */
const contactOf = ({ metadata }: Peer): number => Number(new TextDecoder().decode(metadata.get('contact')))

/**
 * Returns the stored peers, and removes those that have been absent for long. Absence counts up to the last contact with
 * any peer, so a node that was off or alone keeps its addresses.
 */
export async function recentPeers(node: Node, now: number): Promise<readonly Peer[]> {
  const peers = (await node.peerStore.all()).filter(({ id }) => !id.equals(node.peerId))
  const last = Math.min(now, Math.max(0, ...peers.map(contactOf)) || now)
  return peers.filter((peer) => {
    const at = contactOf(peer)
    if (at === 0) markContact(node, peer.id, last)
    const isRecent = at === 0 || last - at < ABSENT_MS_MAX
    if (!isRecent) node.peerStore.delete(peer.id).catch(() => {})
    return isRecent
  })
}

/**
 * Opens the peer store on disk. It only contains addresses, so a damaged one is moved aside and replaced, and a full
 * disk does not keep a node from starting: returns undefined then. Throws SWARM_ALREADY_RUNNING when another process
 * holds it, SWARM_STATE_DIR when it cannot be written.
 */
export async function openPeerStore(
  directory: string,
  note: (text: string) => void,
): Promise<LevelDatastore | undefined> {
  try {
    makeDirectory(directory)
    return await open(directory)
  } catch (thrown) {
    const why = reason(thrown)
    if (thrown instanceof Error && codeOf(thrown.cause) === 'LEVEL_LOCKED') {
      throw new SwarmError('SWARM_ALREADY_RUNNING', `another process uses ${directory}`, undefined, { cause: thrown })
    }
    if (/ENOSPC|No space left/.test(why)) {
      note(`no space left on the disk of ${directory}: addresses of other nodes are not saved`)
      return undefined
    }
    if (!/[Cc]orrupt|CURRENT|MANIFEST|checksum/.test(why)) throw unusable(directory, why, thrown)
    renameSync(directory, `${directory}.damaged-${process.pid}`)
    note(`the peer store ${directory} was damaged; it was moved aside, and a new one was created (${why})`)
  }
  try {
    return await open(directory)
  } catch (thrown) {
    throw unusable(directory, reason(thrown), thrown)
  }
}

type Key = Parameters<LevelDatastore['get']>[0]
type Options = Parameters<LevelDatastore['get']>[1]

/**
 * Keeps in memory what the disk refuses. libp2p writes to the peer store when it opens a stream, and resets the stream
 * if that fails: a node with a full disk could not connect to any other.
 */
class PeerDatastore extends LevelDatastore {
  readonly #unsaved = new Map<string, Uint8Array>()

  override async put(key: Key, value: Uint8Array, options?: Options): Promise<Key> {
    await super.put(key, value, options).then(
      () => this.#unsaved.delete(String(key)),
      () => this.#unsaved.set(String(key), value),
    )
    return key
  }

  override async get(key: Key, options?: Options): Promise<Uint8Array> {
    return this.#unsaved.get(String(key)) ?? super.get(key, options)
  }

  override async delete(key: Key, options?: Options): Promise<void> {
    this.#unsaved.delete(String(key))
    await super.delete(key, options).catch(() => {})
  }
}

async function open(directory: string): Promise<LevelDatastore> {
  // Opened here because the datastore hides the reason of a failure.
  const level = new Level<string, Uint8Array>(directory, { keyEncoding: 'utf8', valueEncoding: 'view' })
  await level.open()
  const store = new PeerDatastore(level)
  await store.open()
  return store
}

const unusable = (directory: string, why: string, cause: unknown): SwarmError =>
  new SwarmError(
    'SWARM_STATE_DIR',
    `the peer store ${directory} cannot be opened (${why})`,
    `Move ${directory} away; a new one is created.`,
    {
      cause,
    },
  )

/** Level wraps the cause in several errors; the innermost one is specific. */
function reason(thrown: unknown): string {
  const parts: string[] = []
  for (let error = thrown; error instanceof Error; error = error.cause) parts.push(error.message)
  return parts.join(': ') || String(thrown)
}
