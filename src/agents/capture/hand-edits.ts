import { existsSync, globSync } from 'node:fs'
import { basename, join } from 'node:path'
import { LOCK, MANIFEST } from './cause.ts'
import { isGenerated, type Written } from './workspace.ts'

/** Databases and local settings, which Git usually ignores. */
const LOCAL_STATE = /\.(?:db|sqlite3?)$|^\.env(?!.*(?:\.sw.|~)$)/

/** Records what changes between commands after a failure. The next command may write the same files, which hides it. */
export class HandEdits {
  /** Time of each file's first edit, milliseconds since 1970. */
  readonly firstAt = new Map<string, number>()
  /** Times of changes that no patch shows, milliseconds since 1970. */
  readonly unseenAt: number[] = []
  /** True if such a path as `node_modules` or a lockfile was deleted. */
  isReset = false
  /** False if the agent sends no event before its commands. */
  isWatched = false
  /** End of the last command, milliseconds since 1970. */
  #idleSince: number
  /** Paths that people delete so that a command makes them again, such as `node_modules`. */
  #rebuilt: readonly string[]

  constructor(folders: readonly string[], now: number) {
    this.#idleSince = now
    this.#rebuilt = [...new Set(folders)].flatMap((cwd) =>
      globSync(['*', '.*'], { cwd })
        .filter((name) => isGenerated(`${name}/`) || LOCK.test(name) || LOCAL_STATE.test(name))
        .map((name) => join(cwd, name)),
    )
  }

  /** Records the end of a command. */
  ended(now: number): void {
    this.#idleSince = now
    this.#rebuilt = this.#rebuilt.filter(existsSync)
  }

  /**
   * Records the start of a command. `written`: the files that differ from the project's last snapshot. `isOwn`: that is
   * the snapshot of this failure, so the edits of all other files were undone.
   */
  async starting(now: number, written: Promise<readonly Written[]>, isOwn: boolean): Promise<void> {
    // File times have fractions of a millisecond, and the clock has none.
    const since = this.#idleSince + 1
    this.isReset ||= !this.#rebuilt.every(existsSync)
    const files = await written
    for (const name of this.firstAt.keys())
      if (isOwn && !files.some(({ file }) => file === name)) this.firstAt.delete(name)
    for (const { at, file } of files) {
      if (at < since || at > now || this.firstAt.has(file)) continue
      this.firstAt.set(file, at)
      // Editors update the lockfile when its manifest changes.
      if (LOCK.test(basename(file)) && !files.some((one) => MANIFEST.test(one.file))) this.unseenAt.push(at)
    }
    this.isWatched = true
  }
}
