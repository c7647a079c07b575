import { mkdir, readdir, readFile, rename, rm, stat, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { deserialize, serialize } from 'node:v8'
import { DAY_MS, RecentMap, shortHash } from '../../common/index.ts'
import { draftPath } from '../../common/files/index.ts'
import { choreOf, questionKindOf, subjectOf } from '../../resolve/concepts/index.ts'
import { findDotGit, findMainFolder, findRoot } from '../index.ts'
import { runGit } from '../git.ts'
import { readHead } from '../history.ts'
import { checksAmong, commandsFor, type PassedCommand } from './checks.ts'
import { findPeople, findReasons, type Found } from './facts.ts'
import { readView, type StoredIndex, type View } from './history.ts'
import { addLines, type Precedent, precedentIn } from './precedent.ts'

/* Keeps the index of each repository, and answers goals from it. */

/** Repositories whose index stays in memory, and other projects that are searched for one goal. */
const OPEN_MAX = 4
const OTHERS_MAX = 3
/** New entries from which the index is written again; fewer are read from Git more quickly. */
const UNSAVED_MAX = 300
/** Time after which the index of a repository that is not used is deleted. Milliseconds. */
const UNUSED_MS = 90 * DAY_MS
/** Changes with the form of the index, or with the words of a text. */
const VERSION = 2

interface Parts {
  /** Holds the indexes. They can be deleted at any time. */
  readonly folder: string
  /** Returns the commands that passed in a clone, the newest first. */
  readonly passedIn?: (clone: string) => readonly PassedCommand[]
  /** Returns the team projects that are cloned on this machine. */
  readonly clones: () => readonly { readonly name: string; readonly folder: string }[]
}

interface Index {
  readonly stored: Promise<StoredIndex>
  /** The last view. It settles after all earlier work on the index. */
  view: Promise<View | undefined>
  unsaved: number
}

export class Precedents {
  readonly #parts: Parts
  readonly #open = new RecentMap<string, Index>(OPEN_MAX)
  #writing = Promise.resolve()

  constructor(parts: Parts) {
    this.#parts = parts
  }

  /** Returns how a goal was reached in the repository around a folder. It waits for the index. */
  async here(folder: string, goal: string): Promise<Precedent | undefined> {
    const root = findRoot(folder)
    const view = await this.prepare(root)
    const found = view && precedentIn(view, goal)
    if (!found?.files.some(({ likely }) => likely)) return found
    const [closest] = found.commits
    const [precedent, parents] = await Promise.all([
      addLines(root, found),
      closest ? runGit(root, ['rev-parse', `${closest.id}^@`]) : '',
    ])
    const passed = this.#parts.passedIn?.(findMainFolder(root)) ?? []
    return { ...precedent, checks: checksAmong(passed, parents.match(/\w+/g) ?? []) }
  }

  /** Answers a question for a command, a person or a reason; undefined for any other text. */
  async facts(folder: string, question: string): Promise<Found | undefined> {
    const [root, kind, chore] = [findRoot(folder), questionKindOf(question), choreOf(question)]
    if (!findDotGit(folder)) return undefined
    if (kind === 'how')
      return chore && commandsFor(root, question, chore, this.#parts.passedIn?.(findMainFolder(root)) ?? [])
    const view = kind && (await this.prepare(root))
    return view && (kind === 'who' ? findPeople : findReasons)(root, view, question, subjectOf(question))
  }

  /** Returns a strong precedent of another team project on this machine. */
  async elsewhere(folder: string, goal: string): Promise<Precedent | undefined> {
    const own = findMainFolder(findRoot(folder))
    for (const clone of this.#parts
      .clones()
      .filter((one) => one.folder !== own)
      .slice(0, OTHERS_MAX)) {
      const view = await this.prepare(clone.folder)
      const found = view && precedentIn(view, goal)
      // The files alone mean nothing in another project.
      if (found?.strong && found.times > 1) return { ...found, project: clone.name }
    }
    return undefined
  }

  /** Extends the index to the commit that is checked out. Returns undefined outside a repository with a commit. */
  async prepare(folder: string): Promise<View | undefined> {
    const root = findRoot(folder)
    const head = await readHead(root)
    if (!head) return undefined
    const key = findMainFolder(root)
    const index = this.#open.get(key) ?? { stored: this.#read(key), view: Promise.resolve(undefined), unsaved: 0 }
    this.#open.set(key, index)
    const view = index.view.then((last) =>
      last?.head === head ? last : this.#extend(key, index, { head, last, root }),
    )
    index.view = view.catch(() => undefined)
    return view
  }

  /** Waits until the indexes are on disk. */
  saved(): Promise<void> {
    return this.#writing
  }

  async #extend(
    key: string,
    index: Index,
    { head, last, root }: { head: string; last: View | undefined; root: string },
  ): Promise<View> {
    const stored = await index.stored
    const before = stored.commits.size + stored.contents.size
    const view = await readView(root, head, stored, last)
    index.unsaved += Math.abs(stored.commits.size + stored.contents.size - before)
    if (index.unsaved >= UNSAVED_MAX) {
      index.unsaved = 0
      // Without the file, the next start only takes longer.
      this.#writing = this.#writing.then(() => this.#write(key, stored)).catch(() => {})
    }
    return view
  }

  readonly #fileOf = (key: string): string => join(this.#parts.folder, `${shortHash(key, 16)}.${VERSION}`)

  async #read(key: string): Promise<StoredIndex> {
    const stored = await readFile(this.#fileOf(key))
      .then(deserialize)
      .catch(() => undefined)
    return stored?.commits instanceof Map && stored.contents instanceof Map
      ? stored
      : { commits: new Map(), contents: new Map() }
  }

  async #write(key: string, stored: StoredIndex): Promise<void> {
    const { folder } = this.#parts
    const file = this.#fileOf(key)
    await mkdir(folder, { recursive: true, mode: 0o700 })
    // The nodes of a user, and commands without a node, share the folder.
    const draft = draftPath(file)
    await writeFile(draft, serialize(stored), { mode: 0o600 })
    await rename(draft, file)
    for (const path of (await readdir(folder)).map((name) => join(folder, name))) {
      const { atimeMs, mtimeMs } = await stat(path)
      if (Date.now() - Math.max(atimeMs, mtimeMs) > UNUSED_MS) await rm(path)
    }
  }
}
