import { existsSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { basename, isAbsolute, join, sep } from 'node:path'
import {
  type BackupPort,
  type BackupView,
  type RestoreOptions,
  type RestoreView,
  retryOnOverload,
} from '../api/operations/index.ts'
import type { BackupFacts } from '../api/schemas/index.ts'
import {
  asSwarmError,
  firstChars,
  HOUR_MS,
  iso,
  isPrivateOrigin,
  type NodeId,
  shellWord,
  SwarmError,
} from '../common/index.ts'
import { listNames, makeDirectory, type NodePaths, readText, stateError, unfinished } from '../common/files/index.ts'
import type { Config } from './config/index.ts'
import type { NodeContext } from './context.ts'
import type { Engine } from './engine/index.ts'
import { allIds, formerKeyFile } from './membership.ts'
import {
  type BackupManifest,
  type CopySource,
  isDraft,
  type MadeBackup,
  makeBackup,
  readBackup,
} from './storage/index.ts'

/** Revisions restored per batch: one transaction, after which other work can run. */
const BATCH = 128
/** Retries of a batch while the node is overloaded, about 5 s in total. */
const RETRIES = { max: 19, pauseMs: 250 }
/** Interval for checking whether a backup is due; shorter while there is nothing to back up yet. Milliseconds. */
const CHECK_MS = 60_000
const FIRST_CHECK_MS = 1_000
/** Wait after a failed backup. Milliseconds. */
const RETRY_MS = 600_000
/** Approximate size of a revision in a backup, to count those of a file that is not verified yet. Bytes. */
const REVISION_BYTES = 1_024

interface BackupsParts extends NodeContext {
  readonly engine: Pick<Engine, 'ask' | 'expectRestored' | 'status'>
  readonly source: CopySource
  readonly self: NodeId
  readonly role: Config['role']
  readonly swarm: string
  /** True when the node is alone in its swarm and has no knowledge, so that a backup of any swarm can be restored. */
  readonly isFresh: () => boolean
  /** True when the node has the swarm's key. One that has just joined is alone too, until it meets the others. */
  readonly isFounder: () => boolean
  /** Records the node's own actions. */
  readonly record: (action: 'backup-made' | 'backup-restored', subject: string, detail: string) => void
}

export interface Backups extends BackupPort {
  readonly facts: BackupFacts
  /**
   * Restores a backup that was staged for this start, and begins scheduled backups. Returns a function that stops the
   * schedule.
   */
  start(): () => void
}

/** Backups of this node: requested ones, scheduled ones, and restoring. */
export function createBackups(parts: BackupsParts): Backups {
  const { clock, config, engine, paths, remark } = parts
  const everyMs = (config.backup.everyHours ?? (parts.role === 'backup' ? 24 : 0)) * HOUR_MS
  let trouble: string | null = null
  let restoring = false
  let retry: NodeJS.Timeout | undefined

  const scheduled = (): ReturnType<typeof listScheduled> => listScheduled(paths.backups, clock.now())
  const nextAt = (): number => {
    const [now, [last]] = [clock.now(), scheduled()]
    return last === undefined || last.at > now ? now : last.at + everyMs
  }

  const make = async (file: string, force: boolean): Promise<BackupView> => {
    // A part of the knowledge must not replace a complete backup.
    if (force && existsSync(file)) await engine.ask('catch-up', null)
    try {
      if (file.startsWith(paths.backups + sep)) makeDirectory(paths.backups)
    } catch (thrown) {
      throw stateError(paths.backups, thrown)
    }
    const { name, self: id, source, swarm, version } = parts
    const authors = await engine.ask('trusted-work', null)
    const about = { at: clock.now(), version, node: { id, name }, swarm, authors }
    return viewOf(await makeBackup(source, file, about, force))
  }

  const restore = async (options: RestoreOptions): Promise<RestoreView> => {
    if (restoring) throw new SwarmError('SWARM_CONFLICT', 'another restore is running', 'Wait until it has ended.')
    restoring = true
    try {
      return await restoreFile(parts, options)
    } catch (thrown) {
      throw unfinished(thrown, paths.knowledge, 'not all items were restored')
    } finally {
      restoring = false
      engine.expectRestored(0)
    }
  }

  /** A store does not shrink, so a much larger backup is of one that was lost or damaged. The newest of these stays. */
  const dropOld = (bytes: number): void => {
    const files = scheduled().map(({ name }) => join(paths.backups, name))
    const larger = files.find((file) => readSize(file) > 2 * bytes)
    for (const file of files.slice(config.backup.keep)) if (file !== larger) rmSync(file)
    if (larger !== undefined)
      remark(
        'warn',
        `the new backup is much smaller than an older one; if items are lost: mcp-swarm restore ${shellWord(larger)}`,
      )
  }

  const makeScheduled = async (): Promise<void> => {
    try {
      await engine.ask('catch-up', null)
      const made = await make(join(paths.backups, `scheduled-${stamp(clock.now())}.backup`), false)
      dropOld(made.bytes)
      if (trouble !== null) remark('info', 'automatic backups work again')
      trouble = null
      parts.record('backup-made', made.file, `${made.revisions} revisions`)
    } catch (thrown) {
      const { message } = asSwarmError(thrown)
      if (trouble !== message) remark('warn', `automatic backup failed: ${message}; next try in 10 minutes`)
      trouble = message
    }
  }

  /** Returns the milliseconds until the next check. */
  const check = async (): Promise<number> => {
    if (engine.status().items === 0 || restoring) return FIRST_CHECK_MS
    if (nextAt() <= clock.now()) await makeScheduled()
    return trouble === null ? CHECK_MS : RETRY_MS
  }

  const restoreStaged = async (): Promise<void> => {
    if (!existsSync(paths.restore)) return engine.expectRestored(0)
    try {
      const withPrivate = existsSync(paths.restorePrivate)
      const restored = await restore({ file: paths.restore, anySwarm: true, withPrivate })
      const { added, at, known, node, refused } = restored
      for (const file of [paths.restore, paths.restorePrivate]) rmSync(file, { force: true })
      const text = `restored the backup of ${at}: ${added} new, ${known} known, ${refused} refused`
      const hint = `; if the private items of ${node.name} are yours: mcp-swarm restore FILE --private`
      remark(refused > 0 ? 'warn' : 'info', restored.refused_private > 0 ? text + hint : text)
      parts.record('backup-restored', 'the backup to restore at this start', `${added} revisions`)
    } catch (thrown) {
      const { code, message } = asSwarmError(thrown)
      // The next start continues; what was restored stays.
      if (code === 'SWARM_STOPPING') return
      const aside = `${paths.restore}.failed`
      const isFull = code === 'SWARM_DISK_FULL'
      if (isFull) {
        engine.expectRestored(revisionsIn(paths.restore))
        retry = setTimeout(() => void restoreStaged(), CHECK_MS).unref()
      }
      const isRefused = code === 'SWARM_STORE_CORRUPT' || code === 'SWARM_BAD_INPUT'
      if (isRefused) renameSync(paths.restore, aside)
      const what = isRefused
        ? `was refused: ${message} (${aside})`
        : `is incomplete: ${message}; ${isFull ? 'it is tried again every minute' : 'the next start continues'}`
      remark('warn', `the backup to restore at this start ${what}`)
    }
  }

  return {
    make: ({ file, force }) => {
      if (file !== undefined && !isAbsolute(file)) return Promise.reject(notAbsolute(file))
      return make(file ?? join(paths.backups, `made-${stamp(clock.now())}.backup`), force)
    },
    restore: (options) => (isAbsolute(options.file) ? restore(options) : Promise.reject(notAbsolute(options.file))),
    get facts() {
      const made = scheduled()
      const last = made[0]
      const next = everyMs === 0 ? null : nextAt()
      return { every_ms: everyMs === 0 ? null : everyMs, kept: made.length, last: last?.at ?? null, next, trouble }
    },
    start() {
      let timer: NodeJS.Timeout | undefined
      let stopped = false
      const again = (ms: number): void => {
        if (stopped) return
        timer = setTimeout(() => void check().then(again), ms).unref()
      }
      dropDrafts(paths.backups)
      void restoreStaged()
      if (everyMs > 0) again(FIRST_CHECK_MS)
      return () => {
        stopped = true
        clearTimeout(timer)
        clearTimeout(retry)
      }
    },
  }
}

/** Restores a backup batch by batch, as if peers had sent it. */
async function restoreFile(
  parts: BackupsParts,
  { anySwarm, file, withPrivate }: RestoreOptions,
): Promise<RestoreView> {
  const { engine, isFounder, isFresh, paths, swarm } = parts
  engine.expectRestored(revisionsIn(file))
  const backup = await readBackup(file)
  try {
    const { manifest } = backup
    const isForeign = manifest.swarm !== swarm
    const isRepeated = wasFirstBackup(manifest, swarm, paths)
    const isFirst = isRepeated || (isForeign && isFresh())
    if (isForeign && !isFirst && !anySwarm) throw ofAnotherSwarm(file, manifest.swarm, swarm)
    if (isFirst && !isRepeated) noteFirstBackup(manifest, swarm, paths)
    const { at, authors, node } = manifest
    // Otherwise all authors are guests here, and their edits of each other's items are ignored.
    const adopted = isFirst && authors !== undefined && isFounder()
    if (adopted) await engine.ask('adopt', authors)
    const isOwn = withPrivate || isOwnBackup(manifest, paths)
    const sum = { added: 0, known: 0, refused: 0, refused_private: 0 }
    let first = true
    for (let row = 0; ;) {
      engine.expectRestored(Math.max(0, manifest.revisions - sum.added - sum.known - sum.refused))
      const page = await backup.page(row, BATCH)
      if (page.end) break
      row = page.row
      const { added, known, refused } = await retryOnOverload(RETRIES, () =>
        engine.ask('restore', { revisions: page.revisions, first, isOwn }),
      )
      first = false
      sum.added += added
      sum.known += known
      sum.refused += refused + page.damaged
      if (!isOwn) sum.refused_private += page.revisions.filter(({ origin }) => isPrivateOrigin(origin)).length
    }
    return { file, at: iso(at), node, swarm: manifest.swarm, adopted, ...sum, items: engine.status().items }
  } finally {
    await backup.close()
  }
}

/** Records the backup of another swarm that an empty node accepts: after an interruption the node is not empty. */
function noteFirstBackup({ digest }: BackupManifest, swarm: string, paths: NodePaths): void {
  const file = paths.restoreFirst
  try {
    writeFileSync(file, `${swarm} ${digest}`, { mode: 0o600, flush: true })
  } catch (thrown) {
    throw stateError(file, thrown)
  }
}

/** Returns true if this node, in its present swarm, accepted the backup while it was empty. */
export const wasFirstBackup = ({ digest }: BackupManifest, swarm: string, paths: NodePaths): boolean =>
  readText(paths.restoreFirst) === `${swarm} ${digest}`

/**
 * Returns true if this node made the backup. An equal name does not count: many machines are called "ubuntu". Private
 * items are not encrypted, so this only keeps a colleague's from being restored by mistake.
 */
export function isOwnBackup({ at, node }: BackupManifest, paths: NodePaths): boolean {
  // A former identity counts only until `new-identity` replaced it: the machine that this one was copied from still uses it.
  const givenUpAt = statSync(formerKeyFile(paths, node.id), { throwIfNoEntry: false })?.mtimeMs ?? Infinity
  return allIds(paths).includes(node.id) && at <= givenUpAt
}

export const ofAnotherSwarm = (file: string, theirs: string, ours: string): SwarmError =>
  new SwarmError(
    'SWARM_CONFLICT',
    `${basename(file)} is of another swarm (${theirs}, and this is ${ours})`,
    'With --from-another-swarm its content becomes visible to all members of this swarm.',
  )

const notAbsolute = (file: string): SwarmError =>
  new SwarmError(
    'SWARM_BAD_INPUT',
    `"${firstChars(file, 200)}" is not an absolute path`,
    'Use a path that starts with /.',
  )

/** `20261122T201530Z` */
const stamp = (ms: number): string => iso(ms).replaceAll(/[-:]|\.\d+/g, '')

const SCHEDULED = /^scheduled-(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)Z\.backup$/

/** Returns the scheduled backups, newest first. Those that a wrong clock dated in the future come last. */
function listScheduled(directory: string, now: number): readonly { readonly name: string; readonly at: number }[] {
  return listNames(directory)
    .filter((name) => SCHEDULED.test(name))
    .map((name) => ({ name, at: Date.parse(name.replace(SCHEDULED, '$1-$2-$3T$4:$5:$6Z')) }))
    .sort((a, b) => Number(a.at > now) - Number(b.at > now) || b.at - a.at)
}

/** Removes unfinished backups of a killed process. */
function dropDrafts(directory: string): void {
  for (const name of listNames(directory).filter((one) => isDraft(one.replace(/-(?:journal|wal|shm)$/, ''))))
    rmSync(join(directory, name), { force: true })
}

const readSize = (file: string): number => statSync(file, { throwIfNoEntry: false })?.size ?? 0
const revisionsIn = (file: string): number => Math.ceil(readSize(file) / REVISION_BYTES)

const viewOf = ({ bytes, file, manifest }: MadeBackup): BackupView => ({
  file,
  bytes,
  at: iso(manifest.at),
  revisions: manifest.revisions,
  items: manifest.items,
  digest: manifest.digest,
})
