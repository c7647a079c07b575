import { randomUUID } from 'node:crypto'
import { realpathSync, rmSync, statSync } from 'node:fs'
import { homedir } from 'node:os'
import { basename, dirname, extname, isAbsolute, join } from 'node:path'
import { setImmediate } from 'node:timers/promises'
import { z } from 'zod'
import {
  asSwarmError,
  badInput,
  type Clock,
  Coalescer,
  DAY_MS,
  decodeConsole,
  messageOf,
  orUndefined,
  shellWord,
  SwarmError,
} from '../../common/index.ts'
import { isWithin, readSecret, replaceSecret, restore } from '../../common/files/index.ts'
import { holdsSecret, redact } from '../../privacy/safety/index.ts'
import { type IsAgentSetting, readAgentSettings } from './agent-settings.ts'
import {
  absolutePath,
  AGENT_SETTING,
  createdAt,
  FILE_BYTES_MAX,
  folded,
  type FolderListing,
  hashOf,
  hashOfFile,
  isInside,
  isSkipped,
  listFiles,
  otherSpelling,
  readContent,
  readNames,
  removeEmptied,
  removeFile,
  ROOT_PATH,
  skipUnreadable,
  syncNames,
  writeContent,
} from './disk.ts'
import { findHooked } from './hooks.ts'
import { ENTRIES_MAX, FolderAnswer, FolderQuestion } from './messages.ts'
import { Replaced } from './replaced.ts'
import { isKey, newKey, seal, unseal } from './seal.ts'
import {
  contentDigest,
  copyName,
  digestOf,
  mergeVersions,
  nextVersion,
  originOfCopy,
  type Version,
} from './versions.ts'

/** Interval between scans of the files. Milliseconds. */
const SCAN_MS = 2_000
/** Interval between pulls from a peer with the key, even if it reported no change. Milliseconds. */
const PULL_MS = 30_000
/** Interval between retries of a peer without the key. Milliseconds. */
const NO_KEY_RETRY_MS = 300_000
/** Lifetime of a tombstone. A machine that was offline for longer brings deleted files back. Milliseconds. */
const TOMBSTONE_MS = 180 * DAY_MS
/**
 * Most files of a folder whose deletion is sent without a confirmation, and the same if none would be left. Deletions
 * within `windowMs` count together, because a program may delete slowly.
 */
const UNCONFIRMED = { filesMax: 10, lastFilesMax: 2, windowMs: 600_000 }
const FOLDERS_MAX = 20
/** Files that are named for each reason why they are not shared. */
const NAMED_MAX = 20
/** Settings of agents that are named; their folders have hundreds of such files. */
const NAMED_SETTINGS_MAX = 5
const STATE_BYTES_MAX = 32 * 1024 * 1024
/** Size limit of the base64 contents in one reply; the peer requests the rest next. */
const ANSWER_CHARS_MAX = 400_000
const NOT_SHARING = 'it is not synchronised, because of the setting "questions: local"'

/** A fetched file that waits for a confirmation. `skill` is the path of the file with the hooks. */
interface HookedFile {
  readonly skill: string
  readonly version: Version
  readonly content: Buffer
}

interface OtherMachine {
  readonly name: string
  /** The `contentDigest` of its files. */
  readonly content: string
  /** The number of its held deletions. */
  readonly waiting: number
  /** Its files that wait here, by path. They are not saved, and are fetched again after a start. */
  readonly hooked: Map<string, HookedFile>
}

/** Returns the state of a shared folder. `name` is the same on all machines. Only the arguments are saved. */
const sharedFolder = (
  name: string,
  path: string,
  files = new Map<string, Version>(),
  mounts: readonly string[] = [],
  created?: number,
  held: readonly string[] = [],
) => ({
  name,
  path,
  files,
  /** `createdAt` of the folder that `files` describes. */
  created,
  listing: { files: undefined, skipped: new Map(), mounts } as FolderListing,
  secrets: new Set<string>(),
  /** Paths whose files a new folder lacked. Until they are fetched, a file there is a template or old, and loses. */
  awaited: new Set<string>(),
  /** Deleted files that wait for a confirmation. They keep their versions, and other machines keep the files. */
  held: new Set(held),
  /** Times of the recent deletions that were sent without a confirmation. */
  deletedAt: [] as readonly number[],
  /** Other machines by id. */
  machines: new Map<string, OtherMachine>(),
  /** True if the folder had files and has disappeared. */
  isMissing: false,
  /** Messages about files of other machines that cannot be written, by path. */
  unwritten: new Map<string, string>(),
})
type Entries = readonly (readonly [path: string, version: Version])[]
type SharedFolder = ReturnType<typeof sharedFolder>

export interface FolderPeers {
  list(): readonly { readonly id: string; readonly name: string }[]
  /** Returns true if that machine or this one was revoked or removed from the swarm. */
  isRemoved(id: string): boolean
  /** Returns null from a machine without the key. */
  ask(id: string, box: string): Promise<string | null | undefined>
}

interface FoldersParts {
  /** State file with the key, the folders and their versions. */
  readonly file: string
  /** Folder for files that other machines replaced or deleted. */
  readonly replaced: string
  /** Folder with the files of all nodes; it cannot be shared. */
  readonly nodes: string
  readonly self: string
  readonly clock: Clock
  readonly peers: FolderPeers
  readonly remark: (level: 'info' | 'warn', text: string) => void
  /** If false, nothing is sent or received. */
  readonly isSharing: boolean
}

export const FolderView = z.object({
  name: z.string(),
  path: z.string(),
  files: z.int().min(0),
  machines: z.array(z.string()).describe('Other machines that share it and were reached.'),
  differing: z.array(z.string()).optional().describe('Those of `machines` that had other files when last reached.'),
  waiting: z
    .int()
    .min(0)
    .optional()
    .describe('Files that were deleted here, and stay elsewhere until that is confirmed.'),
  waiting_on: z.array(z.string()).optional().describe('Those of `machines` on which such a deletion waits.'),
  skills: z
    .array(z.object({ file: z.string(), from: z.string().describe('The machine on which it was changed.') }))
    .optional()
    .describe('New or changed skills with hooks, which are not written here until they are confirmed.'),
  secrets: z.array(z.string()).describe('Files that seem to contain secrets; they are copied too.'),
  problems: z.array(z.string()).describe('Files that are not shared, and other problems.'),
})
type FolderView = z.infer<typeof FolderView>

/** Reads the state file, and changes nothing. Throws SWARM_STATE_DIR. */
export function readFolders(stateFile: string): {
  readonly key?: string
  readonly shared: Map<string, SharedFolder>
} {
  const bytes = readSecret(stateFile, 'the list of shared folders', STATE_BYTES_MAX)
  const shared = new Map<string, SharedFolder>()
  if (!bytes) return { shared }
  try {
    const { folders, key } = JSON.parse(Buffer.from(bytes).toString('utf8')) as {
      readonly key: string
      readonly folders: readonly {
        name: string
        path: string
        files: Record<string, Version>
        mounts?: string[]
        created?: number
        held?: string[]
        incoming?: Entries
      }[]
    }
    for (const { created, files, held, incoming = [], mounts, name, path } of folders) {
      const written = incoming.filter(([file, { hash }]) => hash !== null && hashOfFile(path, file) === hash)
      const versions = new Map(sharedOf(path, [...Object.entries(files), ...written]))
      forgetSecondSpellings(path, versions)
      shared.set(name, sharedFolder(name, path, versions, mounts, created, held))
    }
    return { key, shared }
  } catch {
    throw new SwarmError('SWARM_STATE_DIR', `the list of shared folders ${stateFile} is damaged`, restore(stateFile))
  }
}

/** Keeps folders in sync on all machines that have the same key. */
export class Folders {
  readonly #parts: FoldersParts
  readonly #folders: Map<string, SharedFolder>
  readonly #replaced: Replaced
  /** When each peer was asked, and whether it may have the key. */
  readonly #peers = new Map<string, { readonly at: number; readonly hasKey: boolean }>()
  /** Folders with changes, made or fetched here, that the peers have not been notified of. */
  readonly #changed = new WeakSet<SharedFolder>()
  #key: string | undefined
  #timer: NodeJS.Timeout | undefined
  readonly #rounds = new Coalescer(() => this.#round())
  #isLooking = false
  #isUnsaved = false
  /** The error of the last look; it is logged once. */
  #trouble: string | undefined

  constructor(parts: FoldersParts) {
    this.#parts = parts
    this.#replaced = new Replaced(parts.replaced)
    const { key, shared } = readFolders(parts.file)
    this.#key = key
    this.#folders = shared
  }

  /** The key that other machines of the owner need. */
  get key(): string {
    if (this.#key === undefined) {
      this.#key = newKey()
      this.#save()
    }
    return this.#key
  }

  start(): void {
    if (this.#timer || this.#folders.size === 0 || !this.#parts.isSharing) return
    this.#timer = setInterval(() => {
      if (!this.#isLooking) void this.look()
    }, SCAN_MS)
    void this.look()
  }

  async stop(): Promise<void> {
    clearInterval(this.#timer)
    this.#timer = undefined
    await this.#rounds.settled
  }

  list(): readonly FolderView[] {
    const views = [...this.#folders.values()].map(viewOf)
    return this.#parts.isSharing ? views : views.map((view) => ({ ...view, problems: [NOT_SHARING] }))
  }

  /**
   * Shares a folder or a file. `key` is the key of the user's other machines. A folder whose deletions wait may be added
   * again, and then gets those files back.
   */
  async add(given: {
    readonly name: string
    readonly path: string
    readonly key?: string | undefined
  }): Promise<FolderView> {
    const { key, name } = given
    if (!this.#parts.isSharing)
      throw new SwarmError(
        'SWARM_CONFLICT',
        'this node sends nothing to others (questions: local)',
        'Set `questions` to `redacted` first.',
      )
    if (key !== undefined && !isKey(key))
      throw badInput('this is not a key for folders', 'Print it on the other machine: mcp-swarm folders key')
    if (key !== undefined && key !== this.#key && this.#folders.size > 0)
      throw new SwarmError(
        'SWARM_CONFLICT',
        'the folders of this machine have another key',
        'Remove them first (mcp-swarm folders remove PATH), or use the key of this machine on the other one.',
      )
    const path = checkPath(given.path)
    const known = this.#folders.get(name)
    if (known?.path === path && known.held.size > 0)
      return this.#settle(known, (file) => this.#fetchAgain(known, file))
    this.#refuseShared(name, path)
    refuseAgentSetting(given.path, path)
    if (overlap(folded(path), folded(realpathSync(this.#parts.nodes))))
      throw badInput(
        `${path} has files of mcp-swarm itself, whose keys and databases belong to one machine`,
        'Share another folder. Nodes exchange their knowledge by themselves.',
      )
    if (this.#folders.size >= FOLDERS_MAX)
      throw new SwarmError(
        'SWARM_CONFLICT',
        `${FOLDERS_MAX} folders are shared, the maximum`,
        'Share a folder that contains several of them.',
      )
    if (key !== undefined) this.#key = key
    const others = await Promise.all(this.#parts.peers.list().map(({ id }) => this.#ask(id, { ask: 'list', name })))
    // Another call may have added it while the peers were asked.
    this.#refuseShared(name, path)
    const isShared = others.some((reply) => reply && !reply.isUnknown)
    const folder = sharedFolder(name, path)
    // Time 0 makes the files of machines that already share it win; differing local files become conflict copies.
    this.#scan(folder, isShared ? 0 : undefined)
    this.#save([...this.#folders.values(), folder])
    this.#folders.set(name, folder)
    this.#peers.clear()
    this.start()
    await this.look()
    return viewOf(folder)
  }

  #refuseShared(name: string, path: string): void {
    for (const other of this.#folders.values())
      if (other.name === name || overlap(path, other.path))
        throw new SwarmError(
          'SWARM_CONFLICT',
          `${other.path} is shared already as "${other.name}"`,
          'See `mcp-swarm folders`.',
        )
  }

  #named(name: string): SharedFolder {
    const folder = this.#folders.get(name)
    if (folder) return folder
    throw new SwarmError('SWARM_NOT_FOUND', `no folder is shared as "${name}"`, 'See `mcp-swarm folders`.')
  }

  /** Sends the deletions that wait for a confirmation, or confirms only `skills`, which are named as in the folder's view. */
  async confirm(name: string, skills?: readonly string[]): Promise<FolderView & { readonly deleted: number }> {
    const folder = this.#named(name)
    if (skills) return { ...(await this.#writeSkills(folder, skills)), deleted: 0 }
    const deleted = folder.held.size
    if (deleted === 0)
      throw new SwarmError('SWARM_CONFLICT', `no deletion waits in ${folder.path}`, 'See `mcp-swarm folders`.')
    const view = await this.#settle(folder, (path) => {
      // The user may have put it back since the last scan.
      if (this.#scanFile(folder, path) === 'gone') this.#record(folder, path, null)
    })
    return { ...view, deleted }
  }

  /** Writes skills with hooks that wait, as they were fetched. */
  async #writeSkills(folder: SharedFolder, skills: readonly string[]): Promise<FolderView> {
    await this.#rounds.settled
    const unknown = skills.find((skill) => !waitingSkills(folder).some(({ file }) => file === skill))
    if (unknown !== undefined)
      throw new SwarmError(
        'SWARM_CONFLICT',
        `${unknown} does not wait for a confirmation`,
        'See `mcp-swarm folders`.',
      )
    this.#scan(folder)
    if (folder.isMissing)
      throw new SwarmError('SWARM_CONFLICT', `${folder.path} does not exist`, 'Create the folder, and confirm again.')
    const place = this.#replaced.placeFor(folder.name, this.#parts.clock.now())
    for (const { hooked } of folder.machines.values()) {
      const files = [...hooked].filter(([, { skill }]) => skills.includes(absolutePath(folder.path, skill)))
      this.#saveIncoming(
        folder,
        files.map(([path, { version }]) => [path, version]),
      )
      for (const [path, { content, version }] of files) {
        hooked.delete(path)
        if (!isSkipped(folder.listing, path)) this.#merge(folder, path, version, content, place)
      }
      syncNames(
        folder.path,
        files.map(([path]) => path),
      )
    }
    await this.look()
    return viewOf(folder)
  }

  /** Applies the user's decision to each held deletion. */
  async #settle(folder: SharedFolder, decide: (path: string) => void): Promise<FolderView> {
    for (const path of folder.held) decide(path)
    folder.held.clear()
    folder.deletedAt = []
    this.#changed.add(folder)
    if (this.#parts.isSharing) await this.look()
    return viewOf(folder)
  }

  /** Forgets the version of a file, so that the next pull gets the file from another machine. */
  #fetchAgain(folder: SharedFolder, path: string): void {
    folder.files.delete(path)
    folder.awaited.add(path)
    this.#peers.clear()
  }

  /** Stops sharing. The files stay on all machines. */
  async remove(name: string): Promise<void> {
    this.#named(name)
    await this.#rounds.settled
    this.#save([...this.#folders.values()].filter((one) => one.name !== name))
    this.#folders.delete(name)
    if (this.#folders.size === 0) await this.stop()
  }

  /** Answers another machine; null if it has another key. */
  answer(from: string, box: string): string | null {
    const key = this.#key
    const question = key === undefined ? undefined : FolderQuestion.safeParse(unseal(key, box)).data
    if (key === undefined || !question) return null
    // The peer has got the key since our last request, so the next scan pulls from it.
    if (!this.#peers.get(from)?.hasKey) this.#peers.delete(from)
    const folder = this.#folders.get(question.name)
    const reply = (value: object): string => seal(key, { re: question.id, ...value })
    if (!folder) return reply({ isUnknown: true })
    // Likewise if it has added the folder since.
    if (!folder.machines.has(from)) this.#peers.delete(from)
    switch (question.ask) {
      case 'changed':
        this.#peers.delete(from)
        void this.look()
        return reply({})
      case 'list': {
        const files = withoutHeld(folder)
        return reply({ waiting: folder.held.size, ...(question.digest !== digestOf(files) && { files: [...files] }) })
      }
      case 'get':
        return reply({ contents: this.#contentsOf(folder, question.files) })
    }
  }

  /** Scans for local changes, notifies the peers, and pulls their changes. Calls run one at a time. */
  look(): Promise<void> {
    return this.#rounds.run()
  }

  async #round(): Promise<void> {
    this.#isLooking = true
    try {
      await this.#exchange()
      this.#trouble = undefined
    } catch (error) {
      const { message } = asSwarmError(error)
      if (message !== this.#trouble) this.#parts.remark('warn', `shared folders: ${message}`)
      this.#trouble = message
    }
    this.#isLooking = false
  }

  async #exchange(): Promise<void> {
    await this.#replaced.sweep(this.#parts.clock.now())
    for (const folder of this.#folders.values()) this.#scan(folder)
    const changed = [...this.#folders.values()].filter((folder) => this.#changed.delete(folder))
    this.#isUnsaved ||= changed.length > 0
    const now = this.#parts.clock.now()
    const peers = this.#parts.peers.list()
    // A peer that returns is asked at once: it could not report its changes while it was away.
    for (const id of this.#peers.keys()) if (!peers.some((peer) => peer.id === id)) this.#peers.delete(id)
    for (const { machines } of this.#folders.values())
      for (const id of machines.keys()) if (this.#parts.peers.isRemoved(id)) machines.delete(id)
    for (const peer of peers) {
      const known = this.#peers.get(peer.id)
      if (known?.hasKey !== false) for (const { name } of changed) await this.#ask(peer.id, { ask: 'changed', name })
      if (known && now - known.at < (known.hasKey ? PULL_MS : NO_KEY_RETRY_MS)) continue
      const reached = new Set<boolean | undefined>()
      for (const folder of this.#folders.values()) reached.add(await this.#pull(peer, folder))
      // A peer that does not answer may have the key, so it is retried at the short interval.
      this.#peers.set(peer.id, { at: now, hasKey: !reached.has(false) })
    }
    // Saved last, so that a full disk does not stop the exchange. A version that a crash loses is found again.
    if (this.#isUnsaved) this.#save()
  }

  /** Records local changes with the timestamp `at`. */
  #scan(folder: SharedFolder, at = this.#parts.clock.now()): void {
    const listing = listFiles(folder.path, folder.listing.mounts, settingsHere())
    const hasNewMount = listing.mounts.length > folder.listing.mounts.length
    this.#isUnsaved ||= hasNewMount
    const hadFiles = [...folder.files].some(([path, { hash }]) => hash !== null && path !== ROOT_PATH)
    // A folder that is not mounted, or was moved, must not empty the other machines.
    const wasMissing = folder.isMissing
    folder.isMissing = listing.files === undefined && hadFiles
    const before = folder.listing.files
    folder.listing = listing
    if (folder.isMissing) return
    const created = isSkipped(listing, ROOT_PATH) ? folder.created : createdAt(folder.path)
    const isReplaced = folder.created !== undefined && created !== folder.created
    if (isReplaced)
      this.#parts.remark('info', `${folder.path} was replaced, so it gets the files of your other machines`)
    // A new folder or disk lacks files that no user deleted: they are fetched from the other machines.
    if (wasMissing || hasNewMount || isReplaced) {
      for (const [path, { hash }] of folder.files) {
        const isStale = isReplaced ? hashOfFile(folder.path, path) !== hash : hash && !listing.files?.has(path)
        if (isStale && !isSkipped(listing, path)) this.#fetchAgain(folder, path)
      }
      this.#peers.clear()
    }
    const here = listing.files ?? new Map<string, string>()
    const added = [...here.keys()].filter((path) => !folder.files.get(path)?.hash)
    for (const [path, mark] of here) if (isReplaced || before?.get(path) !== mark) this.#scanFile(folder, path, at)
    this.#scanDeletions(folder, added, at)
    this.#dropTombstones(folder)
    // Without files it may not exist yet, and those that arrive create it.
    const kept = folder.files.values().some(({ hash }) => hash !== null) ? created : undefined
    this.#isUnsaved ||= kept !== folder.created
    folder.created = kept
  }

  /** Records the files that are gone, or holds their deletion if they are many. `added`: the new files of this scan. */
  #scanDeletions(folder: SharedFolder, added: readonly string[], at: number): void {
    const { files, held, listing } = folder
    const addedByHash = Map.groupBy(added, (path) => files.get(path)?.hash)
    const gone: string[] = []
    for (const [path, { hash }] of files) {
      if (hash === null || listing.files?.has(path)) continue
      if (isSkipped(listing, path)) {
        if (held.has(path)) gone.push(path)
      } else if (this.#scanFile(folder, path, at) === 'gone') {
        // A file that was moved is not lost.
        if (addedByHash.get(hash)?.pop() === undefined) gone.push(path)
        else this.#record(folder, path, null, at)
      }
    }
    const now = this.#parts.clock.now()
    const recent = folder.deletedAt.filter((time) => now - time < UNCONFIRMED.windowMs)
    const max = listing.files?.size ? UNCONFIRMED.filesMax : UNCONFIRMED.lastFilesMax
    const isHeld = gone.some((path) => held.has(path)) || recent.length + gone.length > max
    folder.held = new Set(isHeld ? gone : [])
    folder.deletedAt = isHeld ? recent : [...recent, ...gone.map(() => now)]
    if (!isHeld) for (const path of gone) this.#record(folder, path, null, at)
    if (folder.held.symmetricDifference(held).size > 0) this.#changed.add(folder)
    if (held.size === 0 && folder.held.size > 0)
      this.#parts.remark(
        'warn',
        `many files of ${folder.path} were deleted; your other machines keep them until you run: mcp-swarm folders confirm ${shellWord(folder.path)}`,
      )
  }

  /** Forgets deletions that are too old, and the oldest of those that do not fit into the list for other machines. */
  #dropTombstones({ files }: SharedFolder): void {
    const since = this.#parts.clock.now() - TOMBSTONE_MS
    const deleted = [...files].filter(([, { hash }]) => hash === null)
    for (const [path, { at }] of deleted.sort(([a, one], [b, other]) => one.at - other.at || (a < b ? -1 : 1)))
      if (at < since || files.size > ENTRIES_MAX) files.delete(path)
  }

  /** Records the content of a file. It only reports a deletion, which may need a confirmation. */
  #scanFile(folder: SharedFolder, path: string, at?: number): 'gone' | undefined {
    const { remark } = this.#parts
    const isOtherFile = !folder.listing.files?.has(path) && otherSpelling(folder.path, path) !== undefined
    const content = isOtherFile ? undefined : readContent(folder.path, path)
    if (!content && !isOtherFile && skipUnreadable(folder.listing, folder.path, path)) return undefined
    const { secrets } = folder
    const file = absolutePath(folder.path, path)
    if (content && holdsSecret(redact(decodeConsole(content)).found)) {
      if (!secrets.has(path)) remark('warn', `${file} seems to contain a secret; it is copied to your other machines`)
      secrets.add(path)
    } else secrets.delete(path)
    if (!content) return 'gone'
    this.#record(folder, path, hashOf(content), at)
    return undefined
  }

  #record(folder: SharedFolder, path: string, hash: string | null, at = this.#parts.clock.now()): void {
    const known = folder.files.get(path)
    if ((known?.hash ?? null) === hash) return
    const node = this.#parts.self
    folder.files.set(path, nextVersion(known, { hash, at: !known && folder.awaited.has(path) ? 0 : at, node }))
    this.#changed.add(folder)
  }

  /** Fetches what another machine changed. Returns whether it has the key; undefined if it does not answer. */
  async #pull(
    { id, name: peer }: { readonly id: string; readonly name: string },
    folder: SharedFolder,
  ): Promise<boolean | undefined> {
    const { machines } = folder
    const own = contentDigest(folder.files)
    const reply = await this.#ask(id, { ask: 'list', name: folder.name, digest: digestOf(folder.files) })
    const listed = reply?.files && sharedOf(folder.path, reply.files)
    const hooked = machines.get(id)?.hooked ?? new Map<string, HookedFile>()
    if (!reply || reply.isUnknown) machines.delete(id)
    else
      machines.set(id, {
        name: peer,
        content: listed ? contentDigest(listed) : own,
        waiting: reply.waiting ?? 0,
        hooked,
      })
    const theirs = (listed ?? []).filter(
      ([path, { at, hash }]) =>
        hash !== null || folder.files.has(path) || this.#parts.clock.now() - at < TOMBSTONE_MS,
    )
    // Deletions come first, because a new file may have the name of a deleted subfolder.
    theirs.sort(([, a], [, b]) => Number(a.hash !== null) - Number(b.hash !== null))
    const wanted = theirs.filter(([path, version]) => {
      const mine = folder.files.get(path)
      const { isTaken } = mergeVersions(mine, version)
      return isTaken && version.hash !== null && version.hash !== (mine?.hash ?? null)
    })
    const contents = new Map<string, Buffer>()
    for (const [path, { hash }] of wanted) {
      const fetched = hooked.get(path)
      if (fetched?.version.hash === hash) contents.set(path, fetched.content)
    }
    for (let left = wanted.filter(([path]) => !contents.has(path)); left.length > 0;) {
      const found = await this.#ask(id, { ask: 'get', name: folder.name, files: left.map(([path]) => path) })
      const got = found?.contents ?? []
      for (const [path, text] of got) contents.set(path, Buffer.from(text, 'base64'))
      left = got.length === 0 ? [] : left.filter(([path]) => !contents.has(path))
    }
    // A file written into a missing folder would create it, and all its other files would count as deleted.
    if (theirs.length > 0) this.#scan(folder)
    const { isMissing, listing } = folder
    this.#holdHooked(folder, wanted, contents, hooked)
    if (!isMissing && contents.size > 0) this.#saveIncoming(folder, wanted)
    const place = this.#replaced.placeFor(folder.name, this.#parts.clock.now())
    for (const [path, version] of isMissing ? [] : theirs) {
      if (!isSkipped(listing, path)) this.#merge(folder, path, version, contents.get(path), place)
      // Each write waits for the disk, and hundreds must not block the node.
      await setImmediate()
    }
    syncNames(folder.path, [...contents.keys()])
    this.#dropTombstones(folder)
    return reply === undefined ? undefined : reply !== null
  }

  /** Moves the files of skills with hooks from `contents` to `hooked`. Without its content, a version is not merged. */
  #holdHooked(
    folder: SharedFolder,
    wanted: Entries,
    contents: Map<string, Buffer>,
    hooked: Map<string, HookedFile>,
  ): void {
    const known = new Set(waitingSkills(folder).map(({ file }) => file))
    const skills = findHooked(folder.path, folder.files.keys(), contents)
    hooked.clear()
    for (const [path, version] of wanted) {
      const [skill, content] = [skills.get(path), contents.get(path)]
      if (skill === undefined || !content) continue
      contents.delete(path)
      if (hashOf(content) === version.hash && !isSkipped(folder.listing, path))
        hooked.set(path, { skill, version, content })
    }
    for (const { file, from } of waitingSkills(folder))
      if (!known.has(file))
        this.#parts.remark(
          'warn',
          `a skill with hooks from ${from} waits until you run: mcp-swarm folders confirm ${shellWord(file)}`,
        )
  }

  /** Records versions before their files are written. After a crash these would look like edits, and win over newer ones. */
  #saveIncoming({ name }: SharedFolder, versions: Entries): void {
    try {
      this.#save(undefined, new Map([[name, versions]]))
    } catch {
      // The save at the end of the round reports a full disk.
    }
    this.#isUnsaved = true
  }

  /** Applies the version of another machine. `place` is the folder for the text that it replaces. */
  #merge(folder: SharedFolder, path: string, theirs: Version, content: Buffer | undefined, place: string): void {
    folder.unwritten.delete(path)
    if (folder.files.get(path)?.id === theirs.id) return
    // The file may have changed since it was listed.
    this.#scanFile(folder, path)
    const mine = folder.files.get(path)
    const { isCopied, isTaken } = mergeVersions(mine, theirs)
    if (!isTaken || isSkipped(folder.listing, path)) return
    const isNew = theirs.hash !== (mine?.hash ?? null)
    // The file changed on the peer during the fetch; the next pull gets it.
    if (isNew && theirs.hash !== null && (!content || hashOf(content) !== theirs.hash)) return
    let saved: string | undefined
    try {
      if (isNew && mine?.hash) saved = this.#keepOld(folder, path, mine, isCopied ? undefined : place)
      // The other machine has replaced a shared subfolder with a file.
      if (content && folder.files.keys().some((one) => one.startsWith(`${path}/`))) removeEmptied(folder.path, path)
      if (isNew && content && theirs.hash !== null) writeContent(folder.path, path, content)
      else if (isNew) removeFile(folder.path, path)
      if (saved !== undefined && theirs.hash === null)
        this.#parts.remark(
          'info',
          `${absolutePath(folder.path, path)} was deleted by ${theirs.node}; its text is in ${saved}`,
        )
      if (isNew) for (const marked of [folder.secrets, folder.held]) marked.delete(path)
      folder.files.set(path, theirs)
      this.#changed.add(folder)
      this.#isUnsaved = true
    } catch (error) {
      // Each retry would save the same text again.
      if (saved !== undefined) rmSync(saved, { force: true })
      removeEmptied(place, ROOT_PATH)
      folder.unwritten.set(path, `${shownPath(folder.path, path)} cannot be written: ${messageOf(error)}`)
    }
  }

  /** Keeps the text that a merge replaces: as a backup in `backups`, whose path it returns, or else as a conflict copy. */
  #keepOld(
    { path: root }: SharedFolder,
    path: string,
    mine: Version,
    backups: string | undefined,
  ): string | undefined {
    const old = readContent(root, path)
    // The conflict copy of a single shared file goes next to it, and is not synchronised.
    const [place, name] = path === ROOT_PATH ? [dirname(root), basename(root)] : [root, path]
    if (!old || backups) return old && backups && this.#replaced.keep(backups, name, old)
    const copy = copyName(name, mine)
    writeContent(place, copy, old)
    this.#parts.remark('warn', conflictText(absolutePath(root, path), mine.node, copy))
    return undefined
  }

  #contentsOf({ files, path: root }: SharedFolder, wanted: readonly string[]): readonly [string, string][] {
    const contents: [string, string][] = []
    let chars = 0
    for (const path of wanted) {
      const content = files.has(path) ? readContent(root, path) : undefined
      if (!content || content.length > FILE_BYTES_MAX) continue
      const text = content.toString('base64')
      chars += text.length
      if (contents.length > 0 && chars > ANSWER_CHARS_MAX) break
      contents.push([path, text])
    }
    return contents
  }

  /** Returns null if the other machine has another key, undefined if it does not answer. */
  async #ask(id: string, question: Omit<FolderQuestion, 'id'>): Promise<FolderAnswer | null | undefined> {
    const { key } = this
    const asked = { id: randomUUID(), ...question }
    const box = await this.#parts.peers.ask(id, seal(key, asked)).catch(() => undefined)
    if (box === null) return null
    const answer = typeof box === 'string' ? FolderAnswer.safeParse(unseal(key, box)).data : undefined
    // The id guards against an old reply that another member replays.
    return answer?.re === asked.id ? answer : undefined
  }

  /** A folder is added or removed only after this has succeeded. */
  #save(all = [...this.#folders.values()], incoming?: ReadonlyMap<string, Entries>): void {
    const folders = all.map(({ created, files, held, listing: { mounts }, name, path }) => ({
      name,
      path,
      mounts,
      created,
      files: Object.fromEntries(files),
      held: [...held],
      incoming: incoming?.get(name),
    }))
    replaceSecret(
      this.#parts.file,
      Buffer.from(JSON.stringify({ key: this.#key, folders })),
      'the list of shared folders',
    )
    this.#isUnsaved = false
  }
}

const settingsHere = (): IsAgentSetting => readAgentSettings(homedir(), process.env)

/** Drops paths that lead out of the folder, and settings of agents, whoever lists them. */
function sharedOf(root: string, files: Entries): Entries {
  const isSetting = settingsHere()
  return files.filter(([path]) => isInside(path) && !isSetting(absolutePath(root, path)))
}

/** Throws SWARM_BAD_INPUT if nothing of a path may be shared. `real` is the same path with its links resolved. */
function refuseAgentSetting(given: string, real: string): void {
  const isFolder = orUndefined(() => statSync(real).isDirectory()) ?? extname(real) === ''
  const isSetting = settingsHere()
  if ([given, real].some((path) => isSetting(isFolder ? `${path}/` : path)))
    throw badInput(
      `${given} cannot be shared: ${AGENT_SETTING}`,
      'Share memories and instructions, such as ~/.claude/CLAUDE.md. Set up each machine with `mcp-swarm connect`.',
    )
}

/** Returns the versions of the files that are as their versions say. */
const withoutHeld = ({ files, held }: SharedFolder): ReadonlyMap<string, Version> =>
  new Map(files.entries().filter(([path]) => !held.has(path)))

/** Forgets a name that was recorded for a file besides its own. It would count as deleted, also where it is the only one. */
function forgetSecondSpellings(root: string, files: Map<string, Version>): void {
  const paths = [...files].flatMap(([path, { hash }]) => (hash === null ? [] : path))
  for (const same of Map.groupBy(paths, folded).values())
    for (const path of same) if (same.length > 1 && otherSpelling(root, path) !== undefined) files.delete(path)
}

/** Returns the skills that wait for a confirmation, each once. */
function waitingSkills({ machines, path }: SharedFolder): { file: string; from: string }[] {
  const files = machines.values().flatMap(({ hooked }) => hooked.values())
  const skills = new Map(files.map(({ skill, version }) => [absolutePath(path, skill), version.node]))
  return Array.from(skills, ([file, from]) => ({ file, from }))
}

function viewOf(folder: SharedFolder): FolderView {
  const { held, isMissing, listing, machines, name, path, secrets, unwritten } = folder
  const files = withoutHeld(folder)
  const own = isMissing ? undefined : contentDigest(files)
  return {
    name,
    path,
    files: [...files.values()].filter(({ hash }) => hash !== null).length,
    machines: [...machines.values()].map((one) => one.name),
    differing: [...machines.values()].filter(({ content }) => content !== own).map((one) => one.name),
    waiting: held.size,
    waiting_on: [...machines.values()].filter(({ waiting }) => waiting > 0).map((one) => one.name),
    skills: waitingSkills(folder),
    secrets: [...secrets].map((file) => shownPath(path, file)),
    problems: [
      ...(isMissing
        ? [`${path} does not exist; nothing is deleted elsewhere. To get its files back, create the folder`]
        : []),
      ...unwritten.values(),
      ...(files.has(ROOT_PATH)
        ? copiesBeside(path)
        : conflictsIn([...files.keys()].filter((one) => files.get(one)?.hash))),
      ...skippedIn(path, listing),
    ],
  }
}

const shownPath = (root: string, path: string): string => (path === ROOT_PATH ? root : path)

const conflictText = (path: string, node: string, copy: string): string =>
  `${path} differed between machines; merge the text of ${node} into it, and delete "${copy}"`

/** Describes the conflict copies among these files. */
const conflictsIn = (files: readonly string[]): readonly string[] =>
  files.flatMap((copy) => {
    const origin = originOfCopy(copy)
    return origin ? conflictText(origin.path, origin.node, copy) : []
  })

/** Describes the conflict copies of a single shared file. */
const copiesBeside = (file: string): readonly string[] =>
  conflictsIn((readNames(dirname(file)) ?? []).filter((name) => originOfCopy(name)?.path === basename(file)))

/** Describes the files that are not shared. */
const skippedIn = (root: string, { skipped }: FolderListing): readonly string[] =>
  [...Map.groupBy(skipped, ([, why]) => why)].flatMap(([why, files]) => {
    const max = why === AGENT_SETTING ? NAMED_SETTINGS_MAX : NAMED_MAX
    // Files at the top come first: they are the ones that a user knows.
    const named = files.toSorted(([a], [b]) => Number(a.includes('/')) - Number(b.includes('/'))).slice(0, max)
    return [
      ...named.map(([file]) => `${shownPath(root, file)} is not shared: ${why}`),
      ...(files.length > max ? [`and ${files.length - max} more: ${why}`] : []),
    ]
  })

/** Returns true if one path is the other, or lies inside it. */
const overlap = (a: string, b: string): boolean => isWithin(a, b) || isWithin(b, a)

/** Returns the path with links resolved. Throws SWARM_BAD_INPUT for the home directory or one of its ancestors. */
function checkPath(given: string): string {
  if (!isAbsolute(given)) throw badInput(`${given} is not an absolute path`)
  const real = (path: string): string | undefined => orUndefined(() => realpathSync(path))
  const parent = real(dirname(given))
  // The folder may not exist yet: it is created when another machine's files arrive.
  const path = real(given) ?? (parent && join(parent, basename(given)))
  if (!path) throw badInput(`the folder ${dirname(given)} does not exist`, 'Create it first.')
  if (isWithin(folded(path), folded(homedir())))
    throw badInput(
      `${path} is too large to share`,
      'Share the folder with the memories of an agent, such as ~/.claude/memory.',
    )
  return path
}
