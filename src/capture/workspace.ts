import { cpSync, existsSync, mkdirSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { access, constants, lstat, rm } from 'node:fs/promises'
import { homedir } from 'node:os'
import { join, parse, relative, resolve } from 'node:path'
import { AGENT_FOLDERS } from '../agents/clients/index.ts'
import { shortHash } from '../common/index.ts'
import { isWithin, readText, relativePath, upFrom } from '../common/files/index.ts'
import { repositoryOf, runGit } from '../repository/index.ts'
import { type Command, GENERATED, inAnyClone } from './steps.ts'

/*
 * Finds what changed in a folder between two moments. Git stores the snapshots in a folder of this node. They begin with a copy of
 * the project's index, so that only changed files are read and stored. A project without a repository works too.
 */

/** Time limit of a Git command. Projects that need more are not captured. Milliseconds. */
const GIT_MS_MAX = 20_000
const DIFF_BYTES_MAX = 512 * 1024
/** Limit for a list of file names: about 200,000. */
const NAMES_BYTES_MAX = 16 * 1024 * 1024
/** Larger files are data, such as a database or a model, and are left out of snapshots. */
const FILE_BYTES_MAX = 4 * 1024 * 1024
/** Limit for the new and changed files of one snapshot. Projects that have more are not captured. */
const SNAPSHOT_BYTES_MAX = 256 * 1024 * 1024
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
/** Files that a package manager or a test run writes, and documents. */
const NOT_CODE =
  /\.(?:gradle|json|kts|lock\w*|log|md|mod|sum|toml|txt|xml|ya?ml)$|(?:^|\/)(?:Gemfile$|Pipfile$|mix\.exs$|\.pnp\.|(?:\.yarn|coverage|vendor)\/)/
/** Files that are checked together. Starting 20,000 checks blocks the node for more than 0.1 s. */
const FILES_AT_ONCE = 100

/** A file of a project, with the time of its last change in milliseconds since 1970. */
export interface ChangedFile {
  readonly file: string
  readonly at: number
}

/** The changed lines of one file. */
export interface FileChange extends ChangedFile {
  /** Added and removed lines, without their signs. */
  readonly added: readonly string[]
  readonly removed: readonly string[]
  /** This file's part of the diff. */
  readonly patch: string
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

/** Returns files with their times. A deleted one has that of the folder around it. */
export async function withTimes(root: string, files: readonly string[]): Promise<readonly ChangedFile[]> {
  const timed = async (file: string): Promise<ChangedFile> => {
    for (const path of upFrom(file)) {
      const found = await lstat(join(root, path)).catch(() => undefined)
      // `mv`, `tar`, `cp -p` and `chmod` leave an earlier modification time.
      if (found) return { file, at: Math.max(found.mtimeMs, found.ctimeMs) }
    }
    return { file, at: 0 }
  }
  const all: ChangedFile[] = []
  while (all.length < files.length)
    all.push(...(await Promise.all(files.slice(all.length, all.length + FILES_AT_ONCE).map(timed))))
  return all
}

/** Returns whether a file is code that people write, and neither a setting, a document nor generated. */
export const isSource = (file: string): boolean =>
  ![/(?:^|[/\\])\.[^/\\]*$/, SETTINGS, NOT_CODE, GENERATED].some((form) => form.test(file))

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

/** Reads the user's repository. The options keep Git from writing its index. Returns nothing if Git fails. */
export const readGit = (root: string, ...args: readonly string[]): Promise<string> => {
  const { HOME, XDG_CONFIG_HOME } = process.env
  return git(root, ['--no-optional-locks', '-c', 'core.fsmonitor=false', ...args], { HOME, XDG_CONFIG_HOME }).catch(
    () => '',
  )
}

/** Returns the commits that were checked out, the oldest first, each with the one before and Git's words. */
export async function movesOf(root: string) {
  const log = await readGit(
    root,
    'log',
    '--walk-reflogs',
    '--no-show-signature',
    '--date=unix',
    '--format=%H %gd %gs',
  )
  const all = [...log.matchAll(/^(\w+) \S+\{(\d+)\} (.*)/gm)].reverse()
  return all.map(([, commit = '', seconds, what = ''], at) => ({
    commit,
    before: all[at - 1]?.[1],
    at: Number(seconds) * 1_000,
    what,
  }))
}
export type Move = Awaited<ReturnType<typeof movesOf>>[number]

/** Returns whether a move has replaced files. A commit and a new branch do not; a stash does. */
export const isSwitch = ({ before, commit, what }: Move): boolean =>
  !what.startsWith('commit') && (!what.startsWith('checkout') || before !== commit)

/** Returns the commit that is checked out in a repository; undefined without a reflog file. */
export function commitOf(root: string): string | undefined {
  const reflog = readText(join(gitFolderOf(root), 'logs', 'HEAD')).trimEnd()
  return reflog.slice(reflog.lastIndexOf('\n') + 1).split(' ')[1]
}

/** The snapshots of one project. */
interface Snapshots {
  /** The last one. It settles after all earlier work on the repository, because Git locks its index. */
  readonly tree: Promise<string | undefined>
  /** Those that were taken and not released. */
  readonly trees: Set<string>
}

/** A failure that needs its snapshot. */
interface SnapshotUser {
  readonly root: string
  readonly tree?: string | undefined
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
   * A file that has changed after `until` keeps its last known content, because an agent does not wait for a snapshot.
   */
  snapshot(root: string, hidden: readonly string[] = [], until = Infinity): Promise<string | undefined> {
    const { tree: before, trees = new Set<string>() } = this.#last.get(root) ?? {}
    const tree = Promise.resolve(before)
      .then(async () => {
        const taken = await this.#snapshot(root, hidden, until)
        trees.add(taken)
        return taken
      })
      .catch(() => undefined)
    this.#last.set(root, { tree, trees })
    return tree
  }

  /** Keeps all snapshots while a command is handled. When the last hold ends, only those of `users` stay. */
  hold(users: () => readonly SnapshotUser[]): Disposable {
    this.#holds += 1
    return {
      [Symbol.dispose]: () => {
        if (--this.#holds > 0) return
        const byRoot = Map.groupBy(users(), ({ root }) => root)
        for (const [root, all] of this.#last) {
          const kept = all.trees.intersection(new Set(byRoot.get(root)?.map(({ tree }) => tree)))
          if (kept.size === 0 || kept.size < all.trees.size) this.#release(root, all, kept)
        }
      },
    }
  }

  /** Removes the files of all snapshots but `kept`, in the background. What fails stays until the next release or start. */
  #release(root: string, { tree: before }: Snapshots, kept: Set<string>): void {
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
    this.#last.set(root, { tree, trees: kept })
  }

  /** Returns the files that differ from the last snapshot. It copies nothing, because a command waits for it. */
  async written(root: string): Promise<readonly ChangedFile[]> {
    return (await this.#last.get(root)?.tree) ? withTimes(root, await this.#listed(root, ...UNCOMMITTED)) : []
  }

  /** Returns the files that differ between two snapshots. */
  async changed(root: string, before: string, after: string): Promise<readonly ChangedFile[]> {
    return withTimes(root, namesOf(await this.#git(root, 'diff-tree', '-r', '-z', '--name-only', before, after)))
  }

  /** Returns the lines in which some files differ between two snapshots. Throws if they are too many. */
  async diff(root: string, trees: readonly string[], files: readonly ChangedFile[]): Promise<readonly FileChange[]> {
    if (files.length === 0) return []
    const paths = files.map(({ file }) => `:(literal)${file}`)
    const args = ['diff', '--no-color', '--no-ext-diff', '--no-renames', '-U2', ...trees, '--', ...paths]
    const diffs = Map.groupBy(changesIn(await this.#git(root, ...args)), ({ file }) => file)
    const noLines = { added: [], removed: [], patch: '' }
    return files.flatMap((one) => (diffs.get(one.file) ?? [noLines]).map((diff) => ({ ...diff, ...one })))
  }

  /**
   * Returns the files that snapshots leave out although an edit of one may be the fix: ignored settings such as `.env`,
   * ignored code that `problem` names, and changed files that have a filter or are in a `hidden` folder.
   */
  async unseen(root: string, hidden: readonly string[] = [], problem = ''): Promise<readonly ChangedFile[]> {
    const [ignored, { filtered, plain }] = await Promise.all([
      this.#listed(root, '--others', '--ignored', '--directory', '--exclude-standard'),
      this.#uncommitted(root),
    ])
    const named = new Set(problem.match(/[\w-]+/g))
    const isNamed = (file: string): boolean => named.has(parse(file).name) && isSource(file) && !file.endsWith('/')
    const settings = ignored.filter((file) => SETTINGS.test(file) || isNamed(file))
    return withTimes(root, [...settings, ...filtered, ...plain.filter((file) => isIn(hidden, root, file))])
  }

  async #snapshot(root: string, hidden: readonly string[], until: number): Promise<string> {
    if (!existsSync(this.#repositoryOf(root))) await this.#create(root)
    const folders = hidden.map((folder) => relativePath(root, folder))
    // The copy of the project's index has the names of their files.
    if (folders.length > 0)
      await this.#git(root, '--literal-pathspecs', 'rm', '-rfq', '--cached', '--ignore-unmatch', '--', ...folders)
    const changed = await withTimes(root, (await this.#uncommitted(root)).plain)
    const wanted = changed.flatMap(({ at, file }) => (at > until || isIn(hidden, root, file) ? [] : file))
    await this.#update(root, ['--add', '--remove', '--replace'], await copyable(root, wanted))
    return (await this.#git(root, 'write-tree', '--missing-ok')).trim()
  }

  /**
   * Returns the new and changed files, with and without the attribute `filter`. A filter such as git-crypt keeps a file's
   * plain text out of the repository, and snapshots run no filters.
   */
  async #uncommitted(root: string): Promise<Record<'filtered' | 'plain', readonly string[]>> {
    const all = new Set(await this.#listed(root, ...UNCOMMITTED))
    // A pathspec cannot ask for an attribute with any value, only for its absence.
    const plain = new Set(
      all.size > 0 ? await this.#listed(root, ...UNCOMMITTED, ':(attr:!filter)', ':(attr:-filter)') : [],
    )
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
    // Git compares the content of files that are as new as the index, and trusts the times of older ones.
    cpSync(index, join(repository, 'index'), { dereference: true, preserveTimestamps: true })
    try {
      // Ignore rules do not apply to files in the index, so those are removed from it.
      const ignored = await this.#listed(root, '--cached', '--ignored', '--exclude-standard')
      await this.#update(root, ['--force-remove'], ignored)
    } catch {
      // A split index cannot be read here. Starts with an empty index.
      rmSync(join(repository, 'index'))
    }
  }

  readonly #repositoryOf = (root: string): string => join(this.#folder, shortHash(root, 16))

  readonly #listed = async (root: string, ...args: readonly string[]): Promise<readonly string[]> =>
    namesOf(await this.#git(root, 'ls-files', '-z', ...args))

  readonly #git = (root: string, ...args: readonly string[]): Promise<string> =>
    git(root, ['-c', 'core.quotePath=false', ...args], this.#variablesOf(root))

  async #update(root: string, options: readonly string[], files: readonly string[]): Promise<void> {
    const args = ['update-index', ...options, '-z', '--stdin']
    if (files.length > 0) await git(root, args, this.#variablesOf(root), `${files.join('\0')}\0`)
  }

  readonly #variablesOf = (root: string): NodeJS.ProcessEnv => ({
    GIT_DIR: this.#repositoryOf(root),
    GIT_WORK_TREE: root,
    GIT_CONFIG_NOSYSTEM: '1',
    GIT_CONFIG_GLOBAL: process.platform === 'win32' ? 'NUL' : '/dev/null',
  })
}

/** The options of `git ls-files` for new, changed and deleted files. */
const UNCOMMITTED = ['--others', '--modified', '--exclude-standard']

const isIn = (folders: readonly string[], root: string, file: string): boolean =>
  folders.some((folder) => isWithin(folder, join(root, file)))

/** Leaves out large and unreadable files, and other repositories. Throws if the rest is too large together. */
async function copyable(root: string, files: readonly string[]): Promise<readonly string[]> {
  const kept: string[] = []
  let bytes = 0
  for (const file of files) {
    const found = await lstat(join(root, file)).catch(() => undefined)
    const isUnreadable = found?.isFile() && (await access(join(root, file), constants.R_OK).catch(() => true))
    if (found && (found.isDirectory() || found.size > FILE_BYTES_MAX || isUnreadable)) continue
    if ((bytes += found?.size ?? 0) > SNAPSHOT_BYTES_MAX) throw new Error(`${root} has too much data for a snapshot`)
    kept.push(file)
  }
  return kept
}

/**
 * Returns the patterns that the user's Git ignores in addition to .gitignore, and the local attributes, index and
 * objects of the project's repository.
 */
async function projectRepository(
  root: string,
): Promise<{ attributes: string; excluded: readonly string[]; index?: string; objects?: string }> {
  const { XDG_CONFIG_HOME } = process.env
  const ask = async (...args: readonly string[]): Promise<string> => (await readGit(root, ...args)).trim()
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

/** Splits what Git prints with `-z`. */
export const namesOf = (listed: string): readonly string[] => listed.match(/[^\0]+/g) ?? []

export function git(
  root: string,
  args: readonly string[],
  env: NodeJS.ProcessEnv = {},
  input?: string,
): Promise<string> {
  const maxBuffer = args.includes('diff') ? DIFF_BYTES_MAX : NAMES_BYTES_MAX
  return runGit(root, args, { timeout: GIT_MS_MAX, maxBuffer, env: { PATH: process.env['PATH'], ...env } }, input)
}
