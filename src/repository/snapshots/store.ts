import { rmSync } from 'node:fs'
import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { shortHash } from '../../common/index.ts'
import { listNames } from '../../common/files/index.ts'
import { type ChangedFile, readTimes } from '../files.ts'
import { isSkipped } from './skipped.ts'
import { copiesIn, type ProjectSnapshot, readTree, type SnapshotOptions, takeSnapshot } from './snapshot.ts'

/** The snapshots of one project. */
interface ProjectSnapshots {
  /** The last one. It settles after all earlier work on the project's folder of copies. */
  readonly last: Promise<ProjectSnapshot | undefined>
  /** Those that were taken and not released. */
  readonly taken: Set<ProjectSnapshot>
}

/** Keeps the copies of snapshots in a folder of the node, for as long as they are needed. */
export class Snapshots {
  readonly #folder: string
  readonly #projects = new Map<string, ProjectSnapshots>()
  #holds = 0

  /** `folder` is emptied, because snapshots are useless after a restart. */
  constructor(folder: string) {
    this.#folder = folder
    rmSync(folder, { recursive: true, force: true })
  }

  /** Takes a snapshot. Returns undefined if Git is missing or too slow, or if there is too much to copy. */
  take(root: string, options: SnapshotOptions = {}): Promise<ProjectSnapshot | undefined> {
    const { last: before, taken = new Set<ProjectSnapshot>() } = this.#projects.get(root) ?? {}
    const last = Promise.resolve(before)
      .then(async (known) => {
        const snapshot = await takeSnapshot(root, this.#folderOf(root), options, known)
        taken.add(snapshot)
        return snapshot
      })
      .catch(() => undefined)
    this.#projects.set(root, { last, taken })
    return last
  }

  /** Keeps all snapshots while a command is handled. When the last hold ends, only those that are `needed` stay. */
  hold(needed: () => readonly (ProjectSnapshot | undefined)[]): Disposable {
    this.#holds += 1
    return {
      [Symbol.dispose]: () => {
        if (--this.#holds > 0) return
        const wanted = new Set(needed())
        for (const [root, all] of this.#projects) {
          const kept = new Set([...all.taken].filter((one) => wanted.has(one)))
          if (kept.size === 0 || kept.size < all.taken.size) this.#release(root, all, kept)
        }
      },
    }
  }

  /** Removes the copies of all snapshots but `kept`, in the background. What fails stays until the next release or start. */
  #release(root: string, { last: before }: ProjectSnapshots, kept: Set<ProjectSnapshot>): void {
    const [folder, remaining] = [this.#folderOf(root), [...kept]]
    const needed = new Set(remaining.flatMap(copiesIn))
    const last: ProjectSnapshots['last'] = before.then(async () => {
      const unused = listNames(folder).flatMap((name) => (needed.has(name) ? [] : join(folder, name)))
      for (const path of remaining.length === 0 ? [folder] : unused)
        await rm(path, { recursive: true, force: true }).catch(() => {})
      if (remaining.length === 0 && this.#projects.get(root)?.last === last) this.#projects.delete(root)
      return remaining.at(-1)
    })
    this.#projects.set(root, { last, taken: kept })
  }

  /** Returns the files that may differ from the last snapshot. It copies nothing, because a command waits for it. */
  async listWritten(root: string): Promise<readonly ChangedFile[]> {
    const last = await this.#projects.get(root)?.last
    if (!last) return []
    const edits = (await readTree(root, last.folder)).edits.flatMap(({ file }) => (isSkipped(file) ? [] : file))
    return readTimes(root, [...new Set([...edits, ...last.files.keys()])])
  }

  readonly #folderOf = (root: string): string => join(this.#folder, shortHash(root, 16))
}
