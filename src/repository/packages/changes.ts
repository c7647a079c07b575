import { existsSync } from 'node:fs'
import { isAbsolute, join, posix } from 'node:path'
import { codeOf, orUndefined, SwarmError } from '../../common/index.ts'
import { listAncestors, relativePath } from '../../common/files/index.ts'
import { FileCache, readProjectFile, readTimes } from '../files.ts'
import { callersRepository, complaintOf, runGit, splitNames } from '../git.ts'
import { readBranching, readFileAt } from '../history.ts'
import { findRoot, listHeadFiles } from '../location.ts'
import { listLockfiles, LOCKFILE_BYTES_MAX, readPython, type Versions } from './installed.ts'
import { COMMITTED_LOCKFILES, formatOf, type PackageUser, parseLockfile } from './lockfiles.ts'
import { readMemberName } from './workspaces.ts'

/* Compares lockfiles with those of a commit. */

/** Most failures of an agent have no earlier success, and a comparison starts Git three times. */
const BRANCHES = new FileCache<Promise<Branched | undefined>>(20, 60_000)

const readLockfile = (root: string, file: string): string => readProjectFile(join(root, file), LOCKFILE_BYTES_MAX)
export const manifestBeside = (file: string): string => posix.join(posix.dirname(file), 'package.json')

/** Returns the committed kinds of lockfile in a folder and above it, the nearest last, by their paths from the root. */
const listLockfilesAbove = (root: string, cwd: string): readonly string[] =>
  listAncestors(cwd, '.git')
    .flatMap((folder) => listLockfiles(folder))
    .flatMap(({ file, format }) => (COMMITTED_LOCKFILES.includes(format) ? relativePath(root, file) : []))
    .toReversed()

/** Returns the versions that some lockfiles give a folder, in a commit and on disk. */
async function readBothSides(root: string, cwd: string, files: readonly string[], commit: string) {
  const [name = '', python] = [readMemberName(cwd), readPython(cwd)]
  const parse = (texts: readonly (string | undefined)[]): Versions =>
    Object.fromEntries(
      files.flatMap((file, at) => {
        const user: PackageUser = { member: [relativePath(join(root, file, '..'), cwd), name], python }
        const manifest = (): string => readProjectFile(join(root, manifestBeside(file)))
        const { versions = [] } = orUndefined(() => parseLockfile(file, texts[at] ?? '', manifest, user)) ?? {}
        return [...versions].map(([one, [version = '']]) => [one, version])
      }),
    )
  const before = await Promise.all(files.map((file) => readFileAt(root, commit, file)))
  return { before: parse(before), after: parse(files.map((file) => readLockfile(root, file))) }
}

/** Returns whether a lockfile of a folder was written in a period, and gives a package another version than a commit does. */
export async function hasUpgraded(cwd: string, commit: string, isRecent: (at: number) => boolean): Promise<boolean> {
  const root = findRoot(cwd)
  const written = (await readTimes(root, listLockfilesAbove(root, cwd))).flatMap(({ at, file }) =>
    isRecent(at) ? file : [],
  )
  const { after, before } = await readBothSides(root, cwd, written, commit)
  return Object.entries(after).some(([name, version]) => Object.hasOwn(before, name) && before[name] !== version)
}

/** The packages of the default branch and of the working tree, as their lockfiles have them. */
export interface Branched {
  readonly branch: string
  readonly before: Versions
  readonly after: Versions
  /** All files that differ. */
  readonly changed: readonly string[]
}

/** Returns undefined unless a lockfile of this folder differs from the default branch. */
export async function compareWithDefaultBranch(cwd: string): Promise<Branched | undefined> {
  const root = findRoot(cwd)
  const lockfiles = listLockfilesAbove(root, cwd)
  if (lockfiles.length === 0 || !existsSync(join(root, '.git'))) return undefined
  const watched = [...listHeadFiles(root), ...lockfiles.map((file) => join(root, file))]
  return BRANCHES.get([join(cwd, '.git', 'HEAD'), ...watched], async () => {
    const found = await readBranching(root)
    const differing = lockfiles.filter((file) => found?.changed.includes(file))
    if (!found || differing.length === 0) return undefined
    return { ...found, ...(await readBothSides(root, cwd, differing, found.base)) }
  })
}

/** A lockfile before and after a change, each with the `package.json` beside it. A missing file is empty. */
export interface LockfileChange {
  readonly file: string
  readonly before: string
  readonly after: string
  readonly manifests: Readonly<Record<'after' | 'before', string>>
}

/**
 * Returns the lockfiles of the user's repository that differ from a revision, or between the two of a range; undefined
 * if it tracks none. Throws SWARM_USAGE if Git cannot read them.
 */
export async function readLockfileChanges(range: string): Promise<readonly LockfileChange[] | undefined> {
  const repository = callersRepository()
  const ask = (folder: string, ...args: readonly string[]): Promise<string> =>
    runGit(folder, args, { repository, hasPatterns: true }).catch((error: unknown) => {
      throw explainRefusal(error, range !== 'HEAD' && args[0] !== 'rev-parse')
    })
  // In a hook of a worktree, Git takes the current folder for the top.
  const isOwnTop = repository && !isAbsolute(process.env['GIT_DIR'] ?? '')
  const root = (await ask(isOwnTop ? process.cwd() : findRoot(process.cwd()), 'rev-parse', '--show-toplevel')).trim()
  const [, from = range, dots, to = ''] = /^(.*?)(\.{2,3})(.*)$/.exec(range) ?? []
  const [start, target] = [from || 'HEAD', dots === undefined ? undefined : to || 'HEAD']
  const base = target && dots === '...' ? (await ask(root, 'merge-base', '--', start, target)).trim() : start
  const names = await ask(
    root,
    'diff',
    '--name-only',
    '-z',
    '--no-renames',
    '--end-of-options',
    base,
    ...(target ? [target] : []),
    '--',
  )
  const read = async (revision: string | undefined, file: string): Promise<string> =>
    revision === undefined ? readLockfile(root, file) : ((await readFileAt(root, revision, file, repository)) ?? '')
  const changes: LockfileChange[] = []
  for (const file of splitNames(names).filter(formatOf)) {
    const [before, after] = await Promise.all([read(base, file), read(target, file)])
    const [old, now] = await Promise.all([read(base, manifestBeside(file)), read(target, manifestBeside(file))])
    if (before !== after) changes.push({ file, before, after, manifests: { before: old, after: now } })
  }
  const patterns = COMMITTED_LOCKFILES.map(({ pattern }) => `:(glob)**/${pattern}`)
  return changes.length > 0 || (await ask(root, 'ls-files', '--', ...patterns)) !== '' ? changes : undefined
}

function explainRefusal(error: unknown, isAboutRange: boolean): SwarmError {
  if (codeOf(error) === 'ENOENT')
    return new SwarmError(
      'SWARM_USAGE',
      'Git is not installed',
      'Install it, or name two lockfiles: mcp-swarm forecast OLD NEW',
    )
  return new SwarmError(
    'SWARM_USAGE',
    `git: ${complaintOf(error)}`,
    existsSync(join(findRoot(process.cwd()), '.git', 'shallow'))
      ? 'This clone is shallow. Fetch both revisions with their history (git fetch --unshallow), or name two lockfiles.'
      : isAboutRange
        ? 'Name revisions that this clone has, in CI for example origin/main...HEAD, or two lockfiles.'
        : 'Run it in a Git repository with a commit, or name two lockfiles.',
  )
}
