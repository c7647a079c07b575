import {
  copyFileSync,
  existsSync,
  mkdirSync,
  realpathSync,
  rmSync,
  type Stats,
  statSync,
  writeFileSync,
} from 'node:fs'
import { lstat, rm, stat } from 'node:fs/promises'
import { homedir } from 'node:os'
import { basename, dirname, join, parse, relative, resolve, sep } from 'node:path'
import { isWithin, readText, relativePath, repositoryOf, runGit, upFrom } from '../../common/files/index.ts'
import { DAY_MS, readJson, shortHash } from '../../common/index.ts'
import { AGENT_FOLDERS } from '../clients/index.ts'
import { type Command, GENERATED, inAnyClone } from './steps.ts'

/*
 * Finds what changed in a folder between two moments. Git stores the snapshots in a folder of this node. They begin with a copy of
 * the project's index, so that only changed files are read and stored. A project without a repository works too.
 */

/** Time limit of a Git command. Projects that need more are not captured. Milliseconds. */
const GIT_MS_MAX = 5_000
const DIFF_BYTES_MAX = 512 * 1024
/** Most files in a diff. Git compares each file with each pathspec, which takes over 5 s for 20,000. */
const DIFF_FILES_MAX = 1_000
/** Limit for a list of file names: about 200,000. */
const NAMES_BYTES_MAX = 16 * 1024 * 1024
/** Larger files are data, such as a database or a model, and are left out of snapshots. */
const FILE_BYTES_MAX = 4 * 1024 * 1024
/** Limit for the new and changed files of one snapshot. Projects that have more are not captured. */
const SNAPSHOT_BYTES_MAX = 256 * 1024 * 1024
/** Time after its last snapshot for which a project is kept, because some failed commands never run again. Milliseconds. */
const KEPT_MS = 4 * DAY_MS
/**
 * Files left out of snapshots: generated files, secrets, and files that editors, agents, servers and other version
 * control systems write in the background.
 */
export const SKIPPED = [
  ...'node_modules target .venv venv __pycache__ *.pyc .env* *.pem *.key *.log nohup.out'.split(' '),
  ...'.DS_Store *.swp *~ .ipynb_checkpoints .idea .hg .jj .sl .svn'.split(' '),
  ...AGENT_FOLDERS,
]

/** Files of settings and keys. */
const SETTINGS =
  /(?:^|\/)\.env|(?:rc|file)$|(?:config|settings)[\w.]*\.(?:[jt]s|php|py|rb)$|\.(?:cfg|conf|env|ini|json|key|mod|pem|properties|tfvars|toml|txt|work|xml|ya?ml|\w+proj)$/
/** Data and reports, which programs write and no formatter does. */
const OUTPUT =
  /\.(?:aux|[ct]sv|info|jsonl|lcov|map|min\.\w+|ndjson|out|pid|sarif|svg|tap|tfstate(?:\.backup)?|trx)$|^(?:report\.html|db\/structure\.sql)$/
/** SQLite databases and their journals, which servers write at any time. */
const DATABASE = /\.(?:db|sqlite3?)(?:-\w+)?$/
/** Folders that a run of the tests replaces. */
const REPORTS = /(?:^|\/)(?:htmlcov|lcov-report|playwright-report|test-results|TestResults|\.nyc_output)\//
/** Code that a generator or a package manager writes, often without a header comment. */
const MANAGED = /(?:^|\/)(?:vendor|generated|__generated__)\/|\.gen(?:erated)?\.\w+$/
/** The header comment of a generated file. */
const GENERATED_NOTE = /^[^]{0,1000}(?:generated|do not (?:edit|modify))/i

/** The changed lines of one file. */
export interface FileChange {
  readonly file: string
  /** Added and removed lines, without their signs. */
  readonly added: readonly string[]
  readonly removed: readonly string[]
  /** This file's part of the diff. */
  readonly patch: string
  /** Modification time, milliseconds since 1970; 0 if it is irrelevant or unknown, as for most deleted files. */
  readonly at: number
  /** Time of an earlier change, if one is known: an edit between commands, or the creation of source code. */
  readonly firstAt?: number
  /** True for a generated file that was deleted. */
  readonly isCleaned?: boolean
  /** True for code that people write: it existed before, and is neither a setting nor generated. */
  readonly isSource?: boolean
}

const NO_LINES = { added: [], removed: [], patch: '' }

export type ChangedFile = Omit<FileChange, keyof typeof NO_LINES>

/** Files that differ from the snapshot `tree`, with the times of their changes. */
export interface Listing {
  readonly tree: string | undefined
  readonly times: ReadonlyMap<string, number>
}

/** Reads the output of `git diff`. */
export const changesIn = (diff: string): readonly FileChange[] =>
  diff.split(/^(?=diff --git )/m).flatMap((patch) => {
    const file = /^diff --git a\/(.+) b\/\1$/m.exec(patch)?.[1]
    if (file === undefined) return []
    const lines = patch.slice(patch.indexOf('\n@@')).split('\n')
    const linesWith = (sign: string): readonly string[] =>
      lines.filter((line) => line.startsWith(sign)).map((line) => line.slice(1))
    return [{ file, added: linesWith('+'), removed: linesWith('-'), patch, at: 0 }]
  })

/** Returns when a file was changed after `since`. `mv`, `tar`, `cp -p` and `wget` leave an earlier modification time. */
const changedAt = (found: Stats | undefined, since: number): number =>
  found === undefined ? 0 : found.mtimeMs < since ? found.ctimeMs : found.mtimeMs

/** Returns when files were last changed. A deleted one has the time of the folder around it. */
async function timesOf(root: string, files: readonly string[]): Promise<Listing['times']> {
  const times = new Map<string, number>()
  for (const file of files) {
    let found: Stats | undefined
    for (const path of upFrom(file)) found ??= await lstat(join(root, path)).catch(() => undefined)
    times.set(file, found?.ctimeMs ?? 0)
  }
  return times
}

export const isGenerated = (file: string): boolean => GENERATED.test(file) || REPORTS.test(file) || MANAGED.test(file)

const isSource = (root: string, file: string): boolean =>
  !basename(file).startsWith('.') &&
  !SETTINGS.test(file) &&
  !OUTPUT.test(file) &&
  !isGenerated(file) &&
  !GENERATED_NOTE.test(readText(join(root, file)))

/** Returns the kernel and the code of a Jupyter notebook, without the results that each run saves in it. */
function codeOfNotebook(text: string): string {
  const { cells, metadata } = Object(readJson(text))
  if (!Array.isArray(cells)) return text
  const code = cells.filter((cell) => cell?.cell_type === 'code').map(({ source }) => [source].flat().join(''))
  return JSON.stringify([metadata?.kernelspec?.name, code])
}

/** Returns false for a missing folder, and for the home directory or above. */
export const isProject = (root: string): boolean => existsSync(root) && !isWithin(root, homedir())

/**
 * Resolves the symbolic links that lead to the project of a folder. Links inside the project stay, so that the project's
 * setting `capture` applies to them and a step keeps the folder name that other clones have.
 */
export function realFolderOf(folder: string): string {
  const root = repositoryOf(folder)
  return existsSync(root) ? join(realpathSync(root), relative(root, folder)) : folder
}

/** Returns a command with the real path of its project, which an agent may reach both directly and through a symbolic link. */
export function withoutLinks<Line extends Command>(line: Line): Line {
  const cwd = realFolderOf(line.cwd)
  return cwd === line.cwd ? line : { ...line, cwd, command: inAnyClone(line, repositoryOf(line.cwd)) }
}

/** Returns the folder in which Git keeps the state of a working tree. */
const gitFolderOf = (root: string): string =>
  resolve(root, /^gitdir: (.+)$/m.exec(readText(join(root, '.git')))?.[1] ?? '.git')

const reflogFileOf = (root: string): string => readText(join(gitFolderOf(root), 'logs', 'HEAD'))

/** Returns Git's log of the commits that were checked out, in the format of its file; empty without one. */
export async function reflogOf(root: string): Promise<string> {
  if (!existsSync(join(gitFolderOf(root), 'reftable'))) return reflogFileOf(root)
  const args = ['log', '--walk-reflogs', '--no-show-signature', '--format=%H %x09%gs']
  const lines = (await git(root, args, userSettings()).catch(() => '')).match(/.+/g)?.reverse() ?? []
  return lines.map((line, at) => `${lines[at - 1]?.split(' ')[0] ?? 0} ${line}\n`).join('')
}

/** Returns the commit that is checked out in a repository; undefined without a reflog file. */
export function commitOf(root: string): string | undefined {
  const reflog = reflogFileOf(root).trimEnd()
  return reflog.slice(reflog.lastIndexOf('\n') + 1).split(' ')[1]
}

/** Files that a package manager or a test run writes, and documents. */
const NOT_CODE =
  /\.(?:gradle|json|kts|lock\w*|log|md|mod|sum|toml|txt|xml|ya?ml)$|(?:^|\/)(?:Gemfile$|Pipfile$|mix\.exs$|\.pnp\.|(?:\.yarn|coverage|vendor)\/)/

/** Files that are checked together. Starting 20,000 checks blocks the node for more than 0.1 s. */
const FILES_AT_ONCE = 100

/** Returns whether code of the repository around a folder was written after a time; false if Git cannot list it. */
export async function isEditedSince(cwd: string, at: number): Promise<boolean> {
  const root = repositoryOf(cwd)
  const skipped = SKIPPED.map((pattern) => `--exclude=${pattern}`)
  const args = ['ls-files', '-z', '--cached', '--others', '--exclude-standard', ...skipped]
  const names = await git(root, args).catch(() => '')
  const code = namesOf(names).filter((name) => !NOT_CODE.test(name) && !GENERATED.test(name))
  while (code.length > 0) {
    const some = code.splice(-FILES_AT_ONCE)
    const found = await Promise.all(some.map((name) => stat(join(root, name)).catch(() => undefined)))
    if (found.some((one) => one?.isFile() && one.mtimeMs > at)) return true
  }
  return false
}

/** Returns whether these lines of a reflog replaced files. A commit and a new branch do not; a stash does. */
export const hasSwitched = (reflog: string): boolean =>
  reflog
    .matchAll(/^(\w+) (\w+) .*\t(\w+)/gm)
    .some(([, from, to, verb]) => verb !== 'commit' && (verb !== 'checkout' || from !== to))

interface Selection {
  /** Time of the first snapshot, milliseconds since 1970. */
  readonly since: number
  /** Times of the edits between commands. */
  readonly edits?: ReadonlyMap<string, number>
  /** Selects the files whose lines are read: a command may write any amount. */
  readonly mayBeEdit: (file: ChangedFile) => boolean
}

/** The snapshots of one project. */
interface Snapshots {
  /** When the last one was asked for, milliseconds since 1970. */
  readonly at: number
  /** The last one. It settles after all earlier work on the repository, because Git locks its index. */
  readonly tree: Promise<string | undefined>
  /** Those that were taken and not released. */
  readonly trees: Set<string>
}

/** A failure that needs its snapshot. */
interface SnapshotUser {
  readonly root: string
  readonly tree: string | undefined
}

export class Workspace {
  readonly #folder: string
  readonly #last = new Map<string, Snapshots>()
  #holds = 0

  /** `folder` holds the snapshots. It is emptied, because they are useless after a restart. */
  constructor(folder: string) {
    this.#folder = folder
    rmSync(folder, { recursive: true, force: true })
  }

  /** Returns the repository around `cwd`, else `cwd`; undefined for a home directory or above. */
  rootOf(cwd: string): string | undefined {
    const found = repositoryOf(cwd)
    return isProject(found) ? found : undefined
  }

  /**
   * Returns the id of a snapshot of all files outside the `hidden` folders; undefined if Git is missing or takes too long.
   * `lateAt` gets the times of the edits after `now` that it already contains.
   */
  snapshot(
    root: string,
    now: number,
    hidden: readonly string[] = [],
    lateAt?: number[],
  ): Promise<string | undefined> {
    const { tree: before, trees = new Set<string>() } = this.#last.get(root) ?? {}
    const tree = Promise.resolve(before)
      .then(async (last) => {
        const taken = await this.#snapshot(root, hidden, last, lateAt && ((at) => at > now && lateAt.push(at)))
        trees.add(taken)
        return taken
      })
      .catch(() => undefined)
    this.#last.set(root, { at: now, tree, trees })
    return tree
  }

  /**
   * Keeps all snapshots while a command is handled, which may compare those of a failure that it has closed. When the last
   * hold ends, only the snapshots of `users` stay.
   */
  hold(now: number, users: () => readonly SnapshotUser[]): Disposable {
    this.#holds += 1
    return {
      [Symbol.dispose]: () => {
        if (--this.#holds > 0) return
        const byRoot = Map.groupBy(users(), ({ root }) => root)
        for (const [root, all] of this.#last) {
          const used = new Set(now - all.at > KEPT_MS ? [] : byRoot.get(root)?.map(({ tree }) => tree))
          const kept = all.trees.intersection(used)
          if (kept.size === 0 || kept.size < all.trees.size) this.#release(root, all, kept)
        }
      },
    }
  }

  /** Removes the files of all snapshots but `kept`, in the background. What fails stays until the next release or start. */
  #release(root: string, { at, tree: before }: Snapshots, kept: Set<string>): void {
    const isUnused = kept.size === 0
    const tree: Snapshots['tree'] = before.then(async (last) => {
      if (!isUnused) {
        // The next snapshot starts from the last one.
        await this.#git(root, 'prune', '--expire=now', ...kept, ...(last ? [last] : [])).catch(() => {})
        return last
      }
      await rm(this.#repositoryOf(root), { recursive: true, force: true }).catch(() => {})
      if (this.#last.get(root)?.tree === tree) this.#last.delete(root)
      return undefined
    })
    this.#last.set(root, { at, tree, trees: kept })
  }

  /** Returns the files that differ from the last snapshot. It copies nothing, because a command waits for it. */
  async written(root: string): Promise<Listing> {
    const tree = await this.#last.get(root)?.tree
    const names = tree && (await this.#git(root, 'ls-files', '-z', '--others', '--modified', '--exclude-standard'))
    // Git lists new files first. Copied, because a slice of a string keeps all names in memory.
    const files = structuredClone(namesOf(names ?? '').slice(-DIFF_FILES_MAX))
    return { tree, times: await timesOf(root, files) }
  }

  /** Returns the files that differ between two snapshots, or undefined if the diff is too large. */
  async changes(
    root: string,
    before: string,
    after: string,
    selection: Selection = { since: 0, mayBeEdit: () => true },
  ): Promise<readonly FileChange[] | undefined> {
    if (before === after) return []
    try {
      const files = await this.#changedFiles(root, [before, after], selection)
      const paths = files.filter(selection.mayBeEdit).map(({ file }) => `:(literal)${file}`)
      if (paths.length > DIFF_FILES_MAX) return undefined
      const args = ['diff', '--no-color', '--no-ext-diff', '--no-renames', '-U2', before, after, '--', ...paths]
      const diffs = Map.groupBy(paths.length > 0 ? changesIn(await this.#git(root, ...args)) : [], ({ file }) => file)
      return files.flatMap((one) => (diffs.get(one.file) ?? [NO_LINES]).map((diff) => ({ ...diff, ...one })))
    } catch {
      return undefined
    }
  }

  /** Lists the files that differ, without deleted reports and without notebooks that were only run. */
  async #changedFiles(
    root: string,
    trees: readonly string[],
    { edits, since }: Selection,
  ): Promise<readonly ChangedFile[]> {
    const list = await this.#git(root, 'diff-tree', '-r', '-z', '--name-status', ...trees)
    const files: ChangedFile[] = []
    for (const [, status, file = ''] of list.matchAll(/(\w)\0([^\0]+)\0/g)) {
      if (status === 'D' && REPORTS.test(file)) continue
      if (status === 'M' && file.endsWith('.ipynb')) {
        const versions = await Promise.all(
          trees.map((tree) => this.#git(root, 'cat-file', 'blob', `${tree}:${file}`)),
        )
        if (new Set(versions.map(codeOfNotebook)).size === 1) continue
      }
      const isCleaned = status === 'D' && isGenerated(file)
      // A deletion has no time, but the generated folder around it has one.
      const folder = isCleaned && upFrom(file).find((one) => isGenerated(`${one}/`) && existsSync(join(root, one)))
      const found = await lstat(join(root, folder || file)).catch(() => undefined)
      const at = changedAt(found, since)
      const isCode = !found?.isSymbolicLink() && isSource(root, file)
      const createdAt = isCode && status === 'A' ? (found?.birthtimeMs ?? 0) : 0
      files.push({
        file,
        at,
        isSource: isCode && status !== 'A',
        isCleaned: isCleaned && !edits?.has(file),
        firstAt: edits?.get(file) ?? (createdAt > since ? Math.min(createdAt, at) : at),
      })
    }
    return files
  }

  /**
   * Returns the modification times of files that snapshots leave out, because an edit of one may be the fix. These are
   * ignored settings such as `.env`, ignored files and folders that `problem` names, files marked `skip-worktree`
   * or `assume-unchanged`, changed files that have a filter, changed files in submodules, and `hidden` folders.
   */
  async unseenWrittenAt(
    root: string,
    hidden: readonly string[] = [],
    since = 0,
    problem = '',
  ): Promise<readonly number[]> {
    const [ignored, tracked, uncommitted, inSubmodules] = await Promise.all([
      this.#git(root, 'ls-files', '-z', '--others', '--ignored', '--directory', '--exclude-standard'),
      this.#git(root, 'ls-files', '-z', '-v').catch(() => ''),
      this.#uncommitted(root).catch(() => undefined),
      changedInSubmodules(root),
    ])
    const named = new Set(problem.match(/[\w-]+/g))
    const settings = namesOf(ignored).filter(
      (name) => SETTINGS.test(name) || (named.has(parse(name).name) && !isGenerated(name)),
    )
    // The tags of `--skip-worktree` and `--assume-unchanged`.
    const frozen = tracked.match(/(?<=(?:^|\0)[Ssh] )[^\0]+/g) ?? []
    // A sparse checkout has the first tag on all files that it lacks, so each folder is looked for once.
    const present = [...Map.groupBy(frozen, dirname)].flatMap(([folder, all]) =>
      existsSync(join(root, folder)) ? all : [],
    )
    const inHidden = uncommitted?.plain.filter((name) => hidden.some((one) => join(root, name).startsWith(one + sep)))
    return [...settings, ...present, ...(uncommitted?.filtered ?? []), ...inSubmodules, ...(inHidden ?? [])].map(
      (name) => changedAt(statSync(join(root, name), { throwIfNoEntry: false }), since),
    )
  }

  async #snapshot(
    root: string,
    hidden: readonly string[],
    last: string | undefined,
    onCopied?: (at: number) => unknown,
  ): Promise<string> {
    if (!existsSync(this.#repositoryOf(root))) await this.#create(root)
    const folders = hidden.map((folder) => relativePath(root, folder))
    // The copy of the project's index has the names of their files.
    if (folders.length > 0)
      await this.#git(root, '--literal-pathspecs', 'rm', '-rfq', '--cached', '--ignore-unmatch', '--', ...folders)
    const { filtered, plain } = await this.#uncommitted(root, folders.map(exclusionOf))
    if (last !== undefined && folders.length + filtered.length + plain.length === 0) return last
    const leftOut = [
      ...exclusionsOf(filtered, plain),
      ...[...folders, ...(await largeFiles(root, plain))].map(exclusionOf),
    ]
    const added = await this.#git(root, 'add', '--all', '--verbose', '--ignore-errors', '--', ...leftOut).catch(
      (error: { readonly code?: unknown }) => {
        // Exit code 1: some files were left out, such as unreadable ones.
        if (error.code !== 1) throw error
      },
    )
    if (onCopied) {
      const copied: readonly string[] = added?.match(/(?<=^\w+ ').+(?='$)/gm) ?? plain
      const edited = copied.filter((file) => !DATABASE.test(file) && !OUTPUT.test(file) && !isGenerated(file))
      for (const at of (await timesOf(root, edited)).values()) onCopied(at)
    }
    return (await this.#git(root, 'write-tree', '--missing-ok')).trim()
  }

  /**
   * Returns the new and changed files, with and without the attribute `filter`. A filter such as git-crypt keeps a file's
   * plain text out of the repository, and snapshots run no filters.
   */
  async #uncommitted(
    root: string,
    exclusions: readonly string[] = [],
  ): Promise<Record<'filtered' | 'plain', readonly string[]>> {
    const args = ['ls-files', '-z', '--others', '--modified', '--exclude-standard']
    const list = async (...paths: readonly string[]): Promise<ReadonlySet<string>> =>
      new Set(namesOf(await this.#git(root, ...args, ...paths, ...exclusions)))
    const all = await list()
    // A pathspec cannot ask for an attribute with any value, only for its absence.
    const plain = all.size === 0 ? all : await list(':(attr:!filter)', ':(attr:-filter)')
    return { filtered: [...all.difference(plain)], plain: [...plain] }
  }

  async #create(root: string): Promise<void> {
    const repository = this.#repositoryOf(root)
    mkdirSync(this.#folder, { recursive: true, mode: 0o700 })
    const [{ attributes, excluded, index, objects }] = await Promise.all([
      projectRepository(root),
      this.#git(root, 'init', '--quiet'),
    ])
    writeFileSync(join(repository, 'info', 'exclude'), [...excluded, ...SKIPPED, ''].join('\n'))
    writeFileSync(join(repository, 'info', 'attributes'), attributes)
    if (index === undefined || !existsSync(index)) return
    writeFileSync(join(repository, 'objects', 'info', 'alternates'), `${objects}\n`)
    copyFileSync(index, join(repository, 'index'))
    try {
      // Ignore rules do not apply to files in the index, so those are removed from it.
      const ignored = await this.#git(root, 'ls-files', '-z', '--cached', '--ignored', '--exclude-standard')
      await this.#git(root, 'update-index', '--force-remove', '--', ...namesOf(ignored))
    } catch {
      // A split index cannot be read here, and a command line holds only a few thousand names. Starts with an empty index.
      rmSync(join(repository, 'index'))
    }
  }

  readonly #repositoryOf = (root: string): string => join(this.#folder, shortHash(root, 16))

  #git(root: string, ...args: readonly string[]): Promise<string> {
    return git(root, ['-c', 'core.quotePath=false', ...args], {
      GIT_DIR: this.#repositoryOf(root),
      GIT_WORK_TREE: root,
      GIT_CONFIG_NOSYSTEM: '1',
      GIT_CONFIG_GLOBAL: process.platform === 'win32' ? 'NUL' : '/dev/null',
    })
  }
}

const exclusionOf = (name: string): string => `:(exclude,literal)${name}`

/**
 * Returns pathspecs that exclude `names` and none of `kept`, by file extension where possible. Git compares each file
 * with each pathspec, and a project may have thousands of images in Git LFS.
 */
function exclusionsOf(names: readonly string[], kept: readonly string[]): ReadonlySet<string> {
  const extensionOf = (name: string): string => /\.\w+$/.exec(name)?.[0] ?? ''
  const needed = new Set(['', ...kept.map(extensionOf)])
  return new Set(
    names.map((name) => (needed.has(extensionOf(name)) ? exclusionOf(name) : `:(exclude)*${extensionOf(name)}`)),
  )
}

/** Returns the files that are too large to copy. Throws if the others are too large together. */
async function largeFiles(root: string, names: readonly string[]): Promise<readonly string[]> {
  const large: string[] = []
  let bytes = 0
  for (const name of names) {
    const { size } = await lstat(join(root, name)).catch(() => ({ size: 0 }))
    if (size > FILE_BYTES_MAX) large.push(name)
    else if ((bytes += size) > SNAPSHOT_BYTES_MAX) throw new Error(`${root} has too much data for a snapshot`)
  }
  return large
}

/** Returns the tracked files that were changed in the submodules of a repository. */
async function changedInSubmodules(root: string): Promise<readonly string[]> {
  const changed: string[] = []
  for (const [, folder = ''] of readText(join(root, '.gitmodules')).matchAll(/^\s*path = (.+)$/gm)) {
    if (!existsSync(join(root, folder, '.git'))) continue
    const args = ['-c', 'core.fsmonitor=false', 'ls-files', '-z', '--modified']
    const names = await git(join(root, folder), args).catch(() => '')
    for (const name of namesOf(names)) changed.push(join(folder, name))
  }
  return changed
}

/**
 * Returns the patterns that the user's Git ignores in addition to .gitignore, and the local attributes, index and
 * objects of the project's repository.
 */
async function projectRepository(
  root: string,
): Promise<{ attributes: string; excluded: readonly string[]; index?: string; objects?: string }> {
  const { XDG_CONFIG_HOME } = process.env
  const ask = async (...args: readonly string[]): Promise<string> =>
    (await git(root, args, userSettings()).catch(() => '')).trim()
  const [paths, ignored, form] = await Promise.all([
    ask('rev-parse', '--git-path', 'index', '--git-path', 'objects'),
    ask('config', '--path', 'core.excludesFile'),
    ask('config', '--get-regexp', String.raw`^(core\.autocrlf|extensions\.objectformat)$`, 'true|sha256'),
  ])
  // Git answers nothing about a repository of another user, whose rules must still keep files out.
  const own = gitFolderOf(root)
  const info = resolve(own, readText(join(own, 'commondir')).trim(), 'info')
  const [index, objects] = paths.match(/.+/g)?.map((path) => resolve(root, path)) ?? []
  const files = [
    ignored || join(XDG_CONFIG_HOME || join(homedir(), '.config'), 'git', 'ignore'),
    join(info, 'exclude'),
  ]
  const excluded = files.map((file) => readText(file))
  const attributes = readText(join(info, 'attributes'))
  // The index cannot be reused with SHA-256 objects or converted line endings.
  return index && objects && form === '' ? { attributes, excluded, index, objects } : { attributes, excluded }
}

/** Returns the variables by which Git finds the user's settings. */
function userSettings(): NodeJS.ProcessEnv {
  const { HOME, XDG_CONFIG_HOME } = process.env
  return { HOME, XDG_CONFIG_HOME }
}

/** Splits what Git prints with `-z`. */
export const namesOf = (listed: string): readonly string[] => listed.match(/[^\0]+/g) ?? []

export function git(root: string, args: readonly string[], env: NodeJS.ProcessEnv = {}): Promise<string> {
  const maxBuffer = args.includes('diff') ? DIFF_BYTES_MAX : NAMES_BYTES_MAX
  return runGit(root, args, { timeout: GIT_MS_MAX, maxBuffer, env: { PATH: process.env['PATH'], ...env } })
}
