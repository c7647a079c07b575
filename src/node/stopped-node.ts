import { createReadStream, existsSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { writeFile } from 'node:fs/promises'
import type { RestoreOptions } from '../api/operations/index.ts'
import { isObject, isPrivateOrigin, type OriginId, readJson, SwarmError } from '../common/index.ts'
import {
  makeDirectory,
  type NodePaths,
  stateError,
  type StatePaths,
  tryRemove,
  unfinished,
} from '../common/files/index.ts'
import { holdsSecret, redactDeep, redactOutput } from '../privacy/safety/index.ts'
import { swarmTag } from '../swarm/network/index.ts'
import { isOwnBackup, ofAnotherSwarm, wasFirstBackup } from './backups.ts'
import type { Config } from './config/index.ts'
import { lockNode } from './lock.ts'
import { allIds, currentSwarm } from './membership.ts'
import { memoryUrl } from './memory-module.ts'
import { hasToken, type MemoryStore, moveMemories } from './memory/index.ts'
import { type BackupManifest, readBackup, storedTexts } from './storage/index.ts'

interface MoveOptions {
  readonly name: string
  readonly paths: NodePaths
  /** Describes where the node stores its memory at present. */
  readonly config: Readonly<Config>
  /** Empty for the node's own file. */
  readonly to: string
  /** Called with the number of versions read so far. */
  readonly onProgress?: (versions: number) => void
}

/**
 * Moves the memory of a stopped node while holding its lock, so that nothing is stored meanwhile. Throws
 * SWARM_ALREADY_RUNNING, SWARM_CONFLICT when both stores are the same or texts differ, and the stores' errors.
 */
export async function moveMemory({ config, name, paths, to: target, onProgress }: MoveOptions) {
  const source = memoryUrl(config)
  if (!existsSync(paths.dir))
    throw new SwarmError(
      'SWARM_NOT_FOUND',
      `there is no node "${name}" on this machine`,
      'Name it with --name; `mcp-swarm status` shows running nodes.',
    )
  if (source === '' && !existsSync(paths.memory))
    throw new SwarmError(
      'SWARM_NOT_FOUND',
      `node "${name}" has no memory yet: ${paths.memory} does not exist`,
      'Set memory.url to the store that it uses, or to the new store: there is nothing to move.',
    )
  // A node without a memory does not load the databases.
  const { openMemoryStore } = await import('./storage/memory/index.ts')
  await using opened = new AsyncDisposableStack()
  const open = async (url: string) =>
    opened.adopt(await openMemoryStore({ url, file: paths.memory }), (store) => store.close())
  opened.defer(await lockNode(paths, name, 'memory migrate'))
  const [from, to] = [await open(source), await open(target)]
  return await moved(target === '' ? withOwnPrivate(from, allIds(paths)) : from, to, onProgress)
}

type Source = Pick<MemoryStore, 'facts' | 'walk'>

/** Hides the private memories of nodes other than `own`. */
const withOwnPrivate = (store: Source, own: readonly string[]): Source => ({
  facts: () => store.facts(),
  async walk(after, limit) {
    const { next, versions } = await store.walk(after, limit)
    return {
      next,
      versions: versions.filter(({ node, visibility }) => visibility !== 'private' || own.includes(node)),
    }
  },
})

async function moved(from: Source, to: MemoryStore, onProgress: MoveOptions['onProgress']) {
  const [{ place: source }, { place: target, readOnly }] = await Promise.all([from.facts(), to.facts()])
  if (source === target)
    throw new SwarmError('SWARM_CONFLICT', `the memory is already in ${source}`, 'Name another store with --to.')
  if (readOnly)
    throw new SwarmError(
      'SWARM_CONFLICT',
      `${target} is read-only`,
      'Name the primary server, and a user who may write.',
    )
  const result = await moveMemories(from, to, onProgress).catch((thrown: unknown) => {
    throw unfinished(thrown, target, 'not all memories were copied')
  })
  const missing = result.versions - result.verified
  if (missing === 0) return { ...result, from: source, to: target }
  throw new SwarmError(
    'SWARM_CONFLICT',
    `${missing} of ${result.versions} versions in ${target} differ from those in ${source}: ${result.differ.join(', ')}`,
    'The other questions were copied. To merge these too, start the node, run `mcp-swarm memory export FILE`, restart it with the new store, and run `mcp-swarm memory import FILE`. Or stop other nodes that write to either store, and use an empty database (for `--to file`, move the old memory.db away).',
  )
}

/**
 * Verifies a backup and schedules it for the next start of a stopped node. On a machine without a swarm any swarm's
 * backup is accepted. Throws SWARM_ALREADY_RUNNING, SWARM_CONFLICT (another swarm), and the errors of `readBackup`.
 */
export async function restoreLater(
  { name, paths, state }: { readonly name: string; readonly paths: NodePaths; readonly state: StatePaths },
  { anySwarm, file, withPrivate }: RestoreOptions,
): Promise<BackupManifest & { readonly refusesPrivate: boolean; readonly replacesOther: boolean }> {
  const { close, manifest } = await readBackup(file)
  await close()
  const swarm = currentSwarm(state)
  const tag = swarm === undefined ? manifest.swarm : swarmTag(swarm)
  if (manifest.swarm !== tag && !anySwarm && !wasFirstBackup(manifest, tag, paths))
    throw ofAnotherSwarm(file, manifest.swarm, tag)
  const hasPrivate = manifest.heads.some(([origin]) => isPrivateOrigin(origin as OriginId))
  const refusesPrivate = hasPrivate && !withPrivate && !isOwnBackup(manifest, paths)
  const replacesOther = existsSync(paths.restore) && !(await isCopyOf(paths.restore, manifest))
  const draft = `${paths.restore}.new`
  try {
    makeDirectory(paths.dir)
    const release = await lockNode(paths, name, 'restore')
    try {
      await writeFile(draft, createReadStream(file), { mode: 0o600, flush: true })
      rmSync(paths.restorePrivate, { force: true })
      renameSync(draft, paths.restore)
      if (withPrivate) writeFileSync(paths.restorePrivate, '')
    } finally {
      tryRemove(draft)
      release()
    }
  } catch (thrown) {
    throw stateError(paths.restore, thrown)
  }
  return { ...manifest, refusesPrivate, replacesOther }
}

async function isCopyOf(file: string, { at, digest }: BackupManifest): Promise<boolean> {
  const backup = await readBackup(file).catch(() => undefined)
  await backup?.close()
  return backup?.manifest.at === at && backup.manifest.digest === digest
}

/** Versions in one read from a server. */
const WALKED_MAX = 200

/** A PostgreSQL server, and the node that asks: other nodes' private memories are left to them. */
interface MemoryServer {
  readonly url: string
  readonly node: string
}

async function* textsOn({ node, url }: MemoryServer): AsyncGenerator<{ item: string; body: string }> {
  const store = await (await import('./storage/memory/index.ts')).openMemoryStore({ url, file: '' })
  try {
    let after: string | null = null
    do {
      const page = await store.walk(after, WALKED_MAX)
      for (const { context, question, response, tags, ...one } of page.versions)
        if (!one.forgotten && (one.visibility !== 'private' || one.node === node))
          yield { item: one.questionId, body: JSON.stringify([question, response, context, tags]) }
      after = page.next
    } while (after !== null)
  } finally {
    await store.close()
  }
}

/**
 * Returns the items, or memories, of which a stored version contains a secret by this release's rules. Reads the oldest versions
 * first, and stops after `msMax`; `isComplete` is false then. The node may be running. Without a limit, `likely` has the
 * other items whose error has a likely secret.
 */
export async function findItemsWithSecrets(
  paths: NodePaths,
  store: 'knowledge' | 'memory',
  msMax: number,
  server?: MemoryServer,
) {
  const read = store === 'memory' ? (await import('./storage/memory/index.ts')).storedMemories : storedTexts
  const until = performance.now() + msMax
  const found = new Set<string>()
  const likely = new Set<string>()
  let versions = 0
  for await (const { body, item } of server ? textsOn(server) : existsSync(paths[store]) ? read(paths[store]) : []) {
    if (performance.now() > until) return { items: [...found], likely: [], versions, isComplete: false }
    versions += 1
    const value = readJson(body) ?? body
    if (holdsSecret(redactDeep(value).found) || (store === 'memory' && hasToken(item))) found.add(item)
    else if (msMax === Infinity && holdsSecret(redactOutput(sampleIn(value)).found)) likely.add(item)
  }
  return { items: [...found], likely: [...likely.difference(found)], versions, isComplete: true }
}

function sampleIn(item: unknown): string {
  const sample = isObject(item) && isObject(item['error']) && item['error']['sample']
  return typeof sample === 'string' ? sample : ''
}
