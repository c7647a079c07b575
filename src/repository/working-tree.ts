import { existsSync } from 'node:fs'
import { lstat, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { sha256, shortHash } from '../common/index.ts'
import { FileCache } from './files.ts'
import { type GitOptions, runGit } from './git.ts'
import { findGitFolders } from './location.ts'
import { oncePerMoment } from './moment.ts'

/* Reads which files a checkout tracks, and in which it differs from its commit. */

/** A file's mode and the id of its content, as Git has them. */
export interface Blob {
  readonly mode: string
  readonly id: string
}

/** A file that may differ from the commit that is checked out. */
export interface UncommittedFile {
  /** The path from the root of the checkout. */
  readonly file: string
  /** The submodule that has it, with a slash at its end; empty for the checkout itself. */
  readonly submodule: string
  /** The file in the commit and in the index; missing where it is not there. */
  readonly committed?: Blob | undefined
  readonly staged?: Blob | undefined
  /** True if the file on disk equals `staged`. */
  readonly isStaged: boolean
  /** The mode of a tracked file on disk, as Git sees it. */
  readonly mode?: string | undefined
  /** True if Git was told not to look at the file, so it may be unchanged. */
  readonly isAssumed?: true
}

export interface WorkingTree {
  /** The commits that are checked out, by `Edit.submodule`. A repository without a commit has none. */
  readonly commits: ReadonlyMap<string, string>
  readonly edits: readonly UncommittedFile[]
  /** Ignored files, and ignored folders with a slash at their end. */
  readonly ignored: readonly string[]
}

export interface GitIndex {
  /** The tracked paths, each between two zero bytes. One text needs much less memory than a list. */
  readonly paths: string
  readonly submodules: readonly string[]
  /** The files that are marked `skip-worktree` or `assume-unchanged`. */
  readonly marked: readonly (Blob & { readonly file: string; readonly isSkipped: boolean })[]
}

const SUBMODULE_MODE = '160000'
/** Submodules that are read at the same time. */
const SUBMODULES_AT_ONCE = 4

const indexes = new FileCache<Promise<GitIndex>>(32)
const NO_INDEX: GitIndex = { paths: '\0', submodules: [], marked: [] }

/** Returns what a repository tracks; nothing if Git cannot read it. It is the same object while the index is unchanged. */
export async function readIndex(root: string): Promise<GitIndex> {
  const file = join(findGitFolders(root).own, 'index')
  if (!existsSync(file)) return NO_INDEX
  const read = async (): Promise<GitIndex> => {
    const listed = await runGit(root, ['ls-files', '-z', '-v', '--stage'])
    // A small letter marks `assume-unchanged`, and S `skip-worktree`.
    const special = listed.matchAll(/(?<=^|\0)(?=[a-zS]|. 160000)(.) (\d+) (\w+) \d\t([^\0]+)/g)
    const entries = Array.from(special, ([, tag, mode = '', id = '', path = '']) => ({ tag, mode, id, file: path }))
    return {
      paths: `\0${listed.replaceAll(/(?<=^|\0)[^\t]+\t/g, '')}`,
      submodules: entries.flatMap(({ file: path, mode }) => (mode === SUBMODULE_MODE ? path : [])),
      // Copied, because a slice of a string keeps the whole list in memory.
      marked: structuredClone(
        entries.flatMap(({ tag, ...one }) =>
          one.mode === SUBMODULE_MODE ? [] : { ...one, isSkipped: tag === 'S' || tag === 's' },
        ),
      ),
    }
  }
  return indexes.get([file], read).catch(() => NO_INDEX)
}

/** Returns the tracked paths that match a pattern, which must not match a zero byte. */
export const pathsLike = ({ paths }: GitIndex, pattern: RegExp): readonly string[] =>
  paths.match(new RegExp(String.raw`(?<=\0)(?:[^\0]*/)?(?:${pattern.source})(?=\0)`, 'g')) ?? []

/** Returns the state of a checkout, with that of its submodules. Rejects if Git cannot read it. */
export const readWorkingTree = (root: string, repository?: GitOptions['repository']): Promise<WorkingTree> =>
  repository ? readTree(root, repository) : oncePerMoment(root, 'tree', () => readTree(root))

async function readTree(root: string, repository?: GitOptions['repository']): Promise<WorkingTree> {
  const [own, index] = await Promise.all([readStatus(root, repository), repository ? NO_INDEX : readIndex(root)])
  const edited = new Set(own.edits.map(({ file }) => file))
  // A sparse checkout marks the files that it lacks.
  const assumed = index.marked
    .filter(({ file, isSkipped }) => !edited.has(file) && (!isSkipped || existsSync(join(root, file))))
    .map(({ file, id, mode }): UncommittedFile => {
      const blob = { id, mode }
      return { file, submodule: '', committed: blob, staged: blob, isStaged: false, mode, isAssumed: true }
    })
  const trees = [{ ...own, edits: [...own.edits, ...assumed] }]
  const present = index.submodules.filter((path) => existsSync(join(root, path, '.git')))
  for (let at = 0; at < present.length; at += SUBMODULES_AT_ONCE) {
    const some = present.slice(at, at + SUBMODULES_AT_ONCE)
    trees.push(...(await Promise.all(some.map((path) => readSubmodule(root, `${path}/`)))))
  }
  return {
    commits: new Map(trees.flatMap(({ commits }) => [...commits])),
    edits: trees.flatMap(({ edits }) => edits),
    ignored: trees.flatMap(({ ignored }) => ignored),
  }
}

async function readSubmodule(root: string, path: string) {
  const { commits = [], edits = [], ignored = [] } = (await readWorkingTree(join(root, path)).catch(() => {})) ?? {}
  return {
    commits: new Map(Array.from(commits, ([inner, commit]) => [path + inner, commit])),
    edits: edits.map((one) => ({ ...one, file: path + one.file, submodule: path + one.submodule })),
    ignored: ignored.map((one) => path + one),
  }
}

/** Returns undefined for the mode of a missing file. */
export const blobOf = (mode = '', id = ''): Blob | undefined => (Number(mode) > 0 ? { mode, id } : undefined)

const STATUS = 'status --porcelain=v2 -z --branch --no-ahead-behind --no-renames -uall --ignored=matching'.split(' ')

async function readStatus(root: string, repository: GitOptions['repository']) {
  const [commits, edits, ignored] = [new Map<string, string>(), [] as UncommittedFile[], [] as string[]]
  for (const entry of (await runGit(root, STATUS, { repository })).split('\0')) {
    const [kind, ...words] = entry.split(' ')
    // An entry ends with its path, which may have spaces.
    const pathAfter = (count: number): string => words.slice(count).join(' ')
    if (kind === '#' && words[0] === 'branch.oid' && words[1] !== '(initial)') commits.set('', pathAfter(1))
    if (kind === '!') ignored.push(pathAfter(0))
    // Another repository inside this one is listed as a folder.
    if (kind === '?' && !entry.endsWith('/')) edits.push({ file: pathAfter(0), submodule: '', isStaged: false })
    if ((kind !== '1' && kind !== 'u') || words[1] !== 'N...') continue
    // A file with a conflict has three stages, of which the second is the commit's.
    const [state = '', , ...parts] = words
    const ours = kind === 'u' ? blobOf(parts[1], parts[5]) : blobOf(parts[0], parts[3])
    edits.push({
      file: pathAfter(kind === 'u' ? 9 : 7),
      submodule: '',
      committed: ours,
      staged: kind === 'u' ? ours : blobOf(parts[1], parts[4]),
      isStaged: state[1] === '.',
      mode: parts[kind === 'u' ? 3 : 2],
    })
  }
  return { commits, edits, ignored }
}

/** Returns the uncommitted files of a checkout; none if Git cannot read it. */
export const listEdits = (root: string): Promise<readonly string[]> =>
  readWorkingTree(root).then(
    ({ edits }) => edits.map(({ file }) => file),
    () => [],
  )

/** Uncommitted files, and bytes of them, up to which their state is read. */
const STATE_MAX = { files: 200, bytes: 8 * 1024 * 1024 }

/**
 * Returns a hash of the uncommitted edits of a checkout, which is equal wherever they are; empty without any. Returns
 * undefined if they are too many, or if one was made after `until`, in milliseconds since 1970.
 */
export async function readEditState(root: string, until: number): Promise<string | undefined> {
  const files = (await readWorkingTree(root).catch(() => undefined))?.edits.map(({ file }) => file).toSorted()
  if (!files || files.length > STATE_MAX.files) return undefined
  const stats = await Promise.all(files.map((file) => lstat(join(root, file)).catch(() => undefined)))
  const bytes = stats.reduce((sum, stat) => sum + (stat?.size ?? 0), 0)
  if (bytes > STATE_MAX.bytes || stats.some((stat) => stat && stat.ctimeMs > until)) return undefined
  const contentOf = async (file: string, at: number): Promise<string> =>
    stats[at]?.isFile() ? sha256(await readFile(join(root, file), 'latin1').catch(() => '')) : ''
  return files.length === 0 ? '' : shortHash(JSON.stringify([files, await Promise.all(files.map(contentOf))]), 20)
}
