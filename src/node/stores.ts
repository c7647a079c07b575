import { existsSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { asSwarmError, SwarmError } from '../common/index.ts'
import { readReason, tryRemove, unfinished } from '../common/files/index.ts'
import { systemTimers } from '../swarm/network/index.ts'
import type { NodeContext, StartContext } from './context.ts'
import { countLost, findNewestBackup, recordDamage } from './damage.ts'
import { importFormerFiles } from './former-files.ts'
import { readIdentityIfThere } from './state-dir.ts'
import { LocalDb, openKnowledgeStore, openRaftStore, openRequestStore, openSearchIndex } from './storage/index.ts'

/** Opens the databases, and the Raft log of the swarm `tag`. */
export async function openData(context: StartContext, tag: string) {
  const { clock, onStop, opened, paths, remark } = context
  const { tasks, indexed, search, store, stored } = await openStores(context, onStop)
  const onTrouble = ({ message, next }: SwarmError): void =>
    remark('warn', `commands and questions are not recorded: ${message}${next ? ` (${next})` : ''}`)
  const local = opened(new LocalDb(paths.local, { clock, onTrouble }))
  await importFormerFiles(local, context)
  const logs = watchLogs(context)
  onStop(logs.start())
  if (tasks.repaired) recordDamage(context, tasks.repaired)
  if (indexed.rebuilt && stored.row > 0) remark('info', indexed.rebuilt)

  const onLoss = (why: string): void =>
    recordDamage(
      context,
      `${why}, so changes to the swarm's settings and personalities may be lost unless another node has them. Check them with \`mcp-swarm config list --swarm\` and \`mcp-swarm personality\`, and repeat the missing ones.`,
    )
  const raft = opened(openRaftStore({ directory: join(paths.raft, tag), swarm: tag, clock, onLoss }))
  // An unreadable log is left unchanged, and this node has no vote; everything else works.
  const found = await raft.open().catch((error: unknown) => {
    const { message, next } = asSwarmError(error)
    remark('warn', `${message}${next ? ` (${next})` : ''}`)
    return { kind: 'unusable', why: message } as const
  })
  return { found, indexed, local, logs, raft, search, store, stored, tasks }
}
type Opened = Awaited<ReturnType<typeof openData>>
export type NodeData = Omit<Opened, 'stored'>
/** The store's content at opening. No part may keep it, because it grows with the store. */
export type Stored = Opened['stored']

/**
 * Opens the knowledge store and its index, both at once if possible. The index refers to row numbers of one file:
 * when the knowledge was lost, repaired or restored, it is rebuilt.
 */
export async function openStores(context: NodeContext, onStop: (close: () => unknown) => void) {
  const { clock, paths } = context
  const requests = openRequestStore({ file: paths.requests, clock })
  onStop(() => requests.close())
  const store = openKnowledgeStore({ file: paths.knowledge, clock })
  onStop(() => store.close())
  const openIndex = async (of: string) => {
    const search = openSearchIndex({ file: paths.search, of })
    onStop(() => search.close())
    return { search, indexed: await search.open() }
  }
  const notStarted = (thrown: unknown): never => {
    throw unfinished(thrown, paths.dir, 'the node did not start')
  }
  const before = readIdentityIfThere(paths.knowledge)
  const wasDeleted = before === undefined && existsSync(paths.origin)
  const repairing = store.open()
  const early = before === undefined ? undefined : openIndex(before)
  // Recorded even if the start fails afterwards, because the next one finds a healthy store.
  const opening = repairing.then(async (state) => {
    const what =
      state.repaired ?? (wasDeleted ? `${paths.knowledge} was missing, and a new one was created.` : undefined)
    if (what === undefined) return state
    const saved = new Set(state.claims.map(({ item }) => item))
    const lost = await early?.then(({ search }) => countLost(search, saved)).catch(() => 0)
    const loss = lost ? `At least ${lost} ${lost === 1 ? 'item was' : 'items were'} lost` : 'Items may have been lost'
    recordDamage(context, `${what} ${loss}; ${state.items} remained.`, await findNewestBackup(paths))
    return state
  })
  const [stored, index, found] = await Promise.all([opening, early, requests.open()]).catch(notStarted)
  const tasks = { store: requests, ...found }
  const now = readIdentityIfThere(paths.knowledge) ?? ''
  if (index && now === before && !stored.repaired) return { store, stored, tasks, ...index }
  await index?.search.close()
  // A file that was emptied keeps its identity, so the index would not notice that its rows are gone.
  if (now === before) for (const end of ['-wal', '-shm', '']) tryRemove(paths.search + end)
  return { store, stored, tasks, ...(await openIndex(now).catch(notStarted)) }
}

const MIB = 1024 * 1024
/** Interval for checking the size of the write-ahead logs. Milliseconds. */
const CHECK_MS = 1_000

/**
 * Watches the write-ahead logs of both databases: one keeps growing when another program reads it without a pause.
 * This also shows whether their folder can be read.
 */
function watchLogs({ config, paths, remark }: NodeContext) {
  const mibMax = config.storage.logMibMax
  let overloaded: SwarmError | undefined
  let unreadable: string | undefined
  let sizes = { knowledge: 0, search: 0 }
  const sizesNow = () => {
    const before = unreadable
    try {
      sizes = { knowledge: readLogSize(paths.knowledge), search: readLogSize(paths.search) }
      unreadable = undefined
    } catch (error) {
      unreadable = `${paths.dir} cannot be read: ${readReason(error)}`
    }
    if (unreadable && !before)
      remark('warn', `${unreadable}. The node refuses writes until its permissions or its mount are restored.`)
    if (!unreadable && before) remark('info', `${paths.dir} can be read again`)
    return sizes
  }
  const check = (): void => {
    const { knowledge, search } = sizesNow()
    const before = overloaded
    const [file, bytes] = knowledge >= search ? [paths.knowledge, knowledge] : [paths.search, search]
    overloaded = bytes > mibMax * MIB ? tooLarge(file, bytes, mibMax) : undefined
    if (overloaded && !before) remark('warn', overloaded.message)
    if (!overloaded && before) remark('info', 'the write-ahead logs are small again: the node accepts writes')
  }
  return {
    /** Bytes. */
    get sizes() {
      return sizesNow()
    },
    /** Why writes are refused while a log is too large. */
    get overloaded() {
      return overloaded
    },
    /** Why their folder cannot be read, as on a lost mount. */
    get unreadable() {
      return unreadable
    },
    start: () => systemTimers.every(CHECK_MS, check),
  }
}

const readLogSize = (file: string): number => statSync(`${file}-wal`, { throwIfNoEntry: false })?.size ?? 0

function tooLarge(file: string, bytes: number, mibMax: number): SwarmError {
  return new SwarmError(
    'SWARM_OVERLOADED',
    `${file}-wal has ${Math.round(bytes / MIB)} MiB, more than ${mibMax}: SQLite cannot empty it while another program reads the file`,
    'Close the program that has the file open (a database browser, a running copy); the node then continues automatically.',
  )
}
