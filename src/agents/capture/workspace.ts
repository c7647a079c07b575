import { execFile } from 'node:child_process'
import { existsSync, mkdirSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { homedir } from 'node:os'
import { dirname, join, sep } from 'node:path'
import { promisify } from 'node:util'
import { shortHash } from '../../common/index.ts'

/*
 * Finds what changed in a folder between two moments. Git stores the snapshots in a folder of this node. The user's own
 * repository and Git settings are not used, so a project without a repository works too.
 */

/** Time limit of a Git command. Projects that need more are not captured. Milliseconds. */
const GIT_MS_MAX = 5_000
const DIFF_BYTES_MAX = 512 * 1024
/** Paths skipped in a project without a .gitignore. */
const IGNORED = 'node_modules/\ntarget/\n.venv/\nvenv/\n__pycache__/\n*.pyc\n.env*\n*.pem\n*.key\n'

/** The changed lines of one file. */
export interface Changed {
  readonly file: string
  /** Added and removed lines, without their signs. */
  readonly added: readonly string[]
  readonly removed: readonly string[]
  /** Its part of the diff. */
  readonly patch: string
  /** When it was written last, milliseconds since 1970; 0 if it is gone, or that does not matter. */
  readonly at: number
}

/** Reads the output of `git diff`. */
export const changesIn = (diff: string, writtenAt = (_file: string): number => 0): readonly Changed[] =>
  diff.split(/^(?=diff --git )/m).flatMap((patch) => {
    const file = /^diff --git a\/(.+) b\/\1$/m.exec(patch)?.[1]
    if (file === undefined) return []
    const lines = patch.slice(patch.indexOf('\n@@')).split('\n')
    const those = (sign: string): readonly string[] =>
      lines.filter((line) => line.startsWith(sign)).map((line) => line.slice(1))
    return [{ file, added: those('+'), removed: those('-'), patch, at: writtenAt(file) }]
  })

/** Returns when the `.env` files of a folder were written. Snapshots leave them out, but an edit of one may be the fix. */
export const secretsWrittenAt = (folder: string): readonly number[] =>
  ['.env', '.env.local'].map((name) => statSync(join(folder, name), { throwIfNoEntry: false })?.mtimeMs ?? 0)

/** Returns the repository around a folder, else the folder. */
export function repositoryOf(cwd: string): string {
  let root = cwd
  while (!existsSync(join(root, '.git')) && dirname(root) !== root) root = dirname(root)
  return existsSync(join(root, '.git')) ? root : cwd
}

export class Workspace {
  readonly #folder: string

  /** `folder` holds the snapshots. It is emptied, because they are useless after a restart. */
  constructor(folder: string) {
    this.#folder = folder
    rmSync(folder, { recursive: true, force: true })
  }

  /** Returns the repository around `cwd`, else `cwd`; undefined for a home directory or above. */
  rootOf(cwd: string): string | undefined {
    const found = repositoryOf(cwd)
    return existsSync(found) && !`${homedir()}${sep}`.startsWith(found.endsWith(sep) ? found : found + sep)
      ? found
      : undefined
  }

  /** Returns the id of a snapshot of all files, or undefined if Git is missing or takes too long. */
  async snapshot(root: string): Promise<string | undefined> {
    try {
      const repository = this.#repositoryOf(root)
      if (!existsSync(repository)) {
        mkdirSync(this.#folder, { recursive: true, mode: 0o700 })
        await this.#git(root, 'init', '--quiet')
        writeFileSync(join(repository, 'info', 'exclude'), IGNORED)
      }
      await this.#git(root, 'add', '--all', '--ignore-errors')
      return (await this.#git(root, 'write-tree')).trim()
    } catch {
      return undefined
    }
  }

  /** Returns the files that differ between two snapshots, or undefined if the diff is too large. */
  async changes(root: string, before: string, after: string): Promise<readonly Changed[] | undefined> {
    if (before === after) return []
    try {
      const diff = await this.#git(root, 'diff', '--no-color', '--no-ext-diff', '--no-renames', '-U2', before, after)
      return changesIn(diff, (file) => statSync(join(root, file), { throwIfNoEntry: false })?.mtimeMs ?? 0)
    } catch {
      return undefined
    }
  }

  readonly #repositoryOf = (root: string): string => join(this.#folder, shortHash(root, 16))

  async #git(root: string, ...args: readonly string[]): Promise<string> {
    const { stdout } = await promisify(execFile)('git', ['-c', 'core.quotePath=false', ...args], {
      cwd: root,
      timeout: GIT_MS_MAX,
      maxBuffer: DIFF_BYTES_MAX,
      encoding: 'utf8',
      env: {
        PATH: process.env['PATH'],
        GIT_DIR: this.#repositoryOf(root),
        GIT_WORK_TREE: root,
        GIT_CONFIG_NOSYSTEM: '1',
        GIT_CONFIG_GLOBAL: process.platform === 'win32' ? 'NUL' : '/dev/null',
      },
    })
    return stdout
  }
}
