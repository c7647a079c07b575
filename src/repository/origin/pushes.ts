import { readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { z } from 'zod'
import {
  type Clock,
  Coalescer,
  DAY_MS,
  firstChars,
  isItemId,
  ITEM_LIMITS,
  type ItemId,
  readJson,
} from '../../common/index.ts'
import type { Item } from '../../knowledge/index.ts'
import { withValues } from '../../knowledge/items/index.ts'
import type { Ask } from '../../node/engine/index.ts'
import { readStamp } from '../files.ts'
import { findGitFolders } from '../location.ts'
import { checksumsOf, type Hunk, hunksIn, linesOfPatch, readChangingCommits } from './changes.ts'
import { defaultAmong, listRemoteBranches } from './history.ts'

/* Notices when a code fix of this machine is pushed, and gives its item the commit. */

type Origin = NonNullable<Item['origin']>

const Watched = z.object({
  /** The item whose addition has the patch. */
  id: z.custom<ItemId>((id) => typeof id === 'string' && isItemId(id)),
  /** The main working tree, which outlasts a worktree. */
  root: z.string(),
  /** Time of the fix. Milliseconds since 1970. */
  at: z.number(),
})
type Watched = z.output<typeof Watched>

/** A fix is followed until its commit is on a default branch, within these limits. */
const WATCHED = { max: 100, msMax: 30 * DAY_MS } as const
/** A change may be committed before its command passes. Milliseconds. */
const EARLIER_MS = DAY_MS
/** Folders of remote branches whose times are read. */
const FOLDERS_MAX = 200
/** Commits with the same fix, as after rebases, whose branches are looked up. */
const COPIES_MAX = 5

interface PushesParts {
  readonly ask: Ask
  readonly clock: Clock
  /** The watched fixes, as JSON. */
  readonly stored: string
  readonly write: (text: string) => void
  /** Gives a fix its commit. */
  readonly amend: (id: ItemId, origin: Origin, root: string) => Promise<unknown>
}

export class Pushes {
  readonly #parts: PushesParts
  #watched: readonly Watched[]
  /** For each clone: its Git folder, and the times of its remote branches at the last search. */
  readonly #clones = new Map<string, { readonly folder: string; stamp?: string }>()
  readonly #checks = new Coalescer(() => this.#check())

  constructor(parts: PushesParts) {
    this.#parts = parts
    this.#watched = z.object({ watched: z.array(Watched) }).safeParse(readJson(parts.stored)).data?.watched ?? []
  }

  /** Starts to look for the commit of an item's patch. */
  watch(id: ItemId, root: string): void {
    this.#clones.delete(root)
    this.#keep([...this.#watched.filter((one) => one.id !== id), { id, root, at: this.#parts.clock.now() }])
  }

  /** Follows another item in the place of one. */
  replace(id: ItemId, by: ItemId): void {
    if (this.#watched.some((one) => one.id === id))
      this.#keep(this.#watched.map((one) => (one.id === id ? { ...one, id: by } : one)))
  }

  /** Searches the clones whose remote branches have changed. Otherwise it reads only the times of a few folders. */
  check(): Promise<void> {
    return this.#checks.run()
  }

  async #check(): Promise<void> {
    const current = this.#watched.filter(({ at }) => this.#parts.clock.now() - at < WATCHED.msMax)
    if (current.length < this.#watched.length) this.#keep(current)
    for (const [root, fixes] of Map.groupBy(current, (one) => one.root)) {
      const clone = this.#clones.get(root) ?? { folder: findGitFolders(root).common }
      this.#clones.set(root, clone)
      const stamp = await readRemoteStamp(clone.folder)
      if (stamp === clone.stamp) continue
      for (const fix of fixes) if (await this.#attach(fix)) this.#keep(this.#watched.filter((one) => one !== fix))
      clone.stamp = stamp
    }
  }

  /** Returns true if there is nothing more to wait for. */
  async #attach({ at, id, root }: Watched): Promise<boolean> {
    const item = await this.#parts.ask('get', id).catch((error: { readonly code?: string }) => {
      if (error.code !== 'SWARM_NOT_FOUND') throw error
    })
    const whole = item && withValues(item, await this.#parts.ask('values', id))
    if (!whole?.solution?.patch) return true
    // The clone may be gone, or too large for the time limit; its next change starts another search.
    const found = await findPushedCommit(root, hunksIn(whole.solution.patch), at - EARLIER_MS).catch(() => undefined)
    if (!found) return false
    const { commit } = whole.origin ?? {}
    const isKnown = commit?.id === found.origin.commit.id && commit.branch === found.origin.commit.branch
    if (!isKnown) await this.#parts.amend(id, found.origin, root)
    return found.isFinal
  }

  #keep(watched: readonly Watched[]): void {
    this.#watched = watched.slice(-WATCHED.max)
    this.#parts.write(JSON.stringify({ v: 1, watched: this.#watched }))
  }
}

/** Returns a text that changes with any remote branch: Git replaces the file of a branch, which changes its folder. */
async function readRemoteStamp(gitFolder: string): Promise<string> {
  const folders = [join(gitFolder, 'refs', 'remotes')]
  for (const folder of folders)
    for (const entry of await readdir(folder, { withFileTypes: true }).catch(() => []))
      if (entry.isDirectory() && folders.length < FOLDERS_MAX) folders.push(join(folder, entry.name))
  return [...folders, join(gitFolder, 'packed-refs'), join(gitFolder, 'reftable')].map(readStamp).join()
}

/** Returns the pushed commit that has a patch: one on a default branch, which is final, or else the newest. */
async function findPushedCommit(root: string, patch: readonly Hunk[], since: number) {
  const files = [...new Set(patch.map(({ file }) => file))]
  const commits = await readChangingCommits(root, ['--remotes', `--since=${new Date(since).toISOString()}`], files)
  const copies = commits
    .map((commit) => ({ ...commit, hunks: linesOfPatch(commit.hunks, patch) }))
    .filter(({ hunks }) => hunks.length > 0)
  const placed = await Promise.all(
    copies.slice(0, COPIES_MAX).map(async (one) => ({ ...one, ...(await findBranch(root, one.id)) })),
  )
  const best = placed.find(({ isFinal }) => isFinal) ?? placed[0]
  if (!best) return undefined
  const { branch, hunks, id, isFinal, subject } = best
  const commit = {
    id,
    subject: firstChars(subject.trim(), TEXT_CHARS_MAX) || undefined,
    branch: firstChars(branch, TEXT_CHARS_MAX) || undefined,
    ...checksumsOf(hunks, ITEM_LIMITS.changedLineEntriesMax),
  }
  return { isFinal, origin: { files: [...new Set(hunks.map(({ file }) => file))], commit } }
}

/** Leaves room within the limits of an item for the placeholders of values. */
const TEXT_CHARS_MAX = 120

/** Returns the remote branch of a commit, without its remote: a default branch, or else the one with the oldest tip. */
async function findBranch(root: string, id: string): Promise<{ readonly branch: string; readonly isFinal: boolean }> {
  const branches = await listRemoteBranches(root, `--contains=${id}`)
  const usual = defaultAmong(branches)
  return { branch: (usual ?? branches[0])?.name ?? '', isFinal: usual !== undefined }
}
