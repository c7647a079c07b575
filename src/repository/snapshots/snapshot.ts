import { createHash } from 'node:crypto'
import { existsSync, mkdirSync, writeFileSync } from 'node:fs'
import { lstat, readFile, readlink, writeFile } from 'node:fs/promises'
import { basename, join } from 'node:path'
import { sha256 } from '../../common/index.ts'
import { expandHome, isWithin, readRegularFile } from '../../common/files/index.ts'
import { holdsSecret, redact } from '../../privacy/safety/index.ts'
import { type FileChange, parseDiff } from '../diffs.ts'
import { type ChangedFile, readTimes } from '../files.ts'
import { readGitSettings, runGit, runGitForBytes, userGitFolder, valueOfSetting } from '../git.ts'
import { findGitFolders } from '../location.ts'
import {
  type Blob,
  blobOf,
  pathsLike,
  readIndex,
  readWorkingTree,
  type UncommittedFile,
  type WorkingTree,
} from '../working-tree.ts'
import { type FileContent, isBinary, patchOf } from './patch.ts'
import { CREDENTIAL_FILE, isSkipped, SECRET_FILE, SKIPPED_FOLDERS } from './skipped.ts'

/* Takes and compares snapshots. A snapshot is the commit that is checked out, and a copy of each uncommitted file. */

/** Larger files are data, such as a database or a model, and are left out. */
const FILE_BYTES_MAX = 4 * 1024 * 1024
/** Limit for the files that one snapshot copies. Projects that have more are not captured. */
const SNAPSHOT_BYTES_MAX = 256 * 1024 * 1024
/** Largest untracked file that is searched for secrets; files of keys and settings are small. */
const SEARCHED_BYTES_MAX = 32 * 1024

/** A file as it was on disk. */
interface Copy extends Blob {
  /** The id that Git gives it if it converts line endings. */
  readonly convertedId: string
  /** Changes with the file, so that an unchanged one is not read again. */
  readonly stamp: string
  /** True if only its id was kept, because it may hold a secret. */
  readonly isWithheld: boolean
}
type Version = Blob | Copy | undefined

export interface ProjectSnapshot {
  /** Equal for snapshots with the same content. */
  readonly id: string
  readonly root: string
  /** Holds the copies, each named by its id. */
  readonly folder: string
  readonly tree: WorkingTree
  /** The uncommitted files. One that is missing on disk has no version. */
  readonly files: ReadonlyMap<string, UncommittedFile & { readonly version: Version }>
}

export interface SnapshotOptions {
  /** Folders whose files are not copied. */
  readonly hidden?: readonly string[]
  /** A file that has changed after this time keeps its last known content, because an agent does not wait for a snapshot. */
  readonly until?: number
}

const isCopy = (version: Version): version is Copy => version !== undefined && 'stamp' in version
const isIn = (folders: readonly string[], root: string, file: string): boolean =>
  folders.some((folder) => isWithin(folder, join(root, file)))

/** Returns the variables of an empty repository that stands in for one that is missing, or that Git refuses. */
function createStandIn(root: string, folder: string): NodeJS.ProcessEnv {
  const standIn = join(folder, 'git')
  for (const name of ['objects', 'refs', 'info']) mkdirSync(join(standIn, name), { recursive: true, mode: 0o700 })
  const readRules = (name: string): string =>
    String(readRegularFile(join(findGitFolders(root).common, 'info', name), FILE_BYTES_MAX) ?? '')
  writeFileSync(join(standIn, 'HEAD'), 'ref: refs/heads/main\n')
  writeFileSync(join(standIn, 'info', 'exclude'), [readRules('exclude'), ...SKIPPED_FOLDERS, ''].join('\n'))
  writeFileSync(join(standIn, 'info', 'attributes'), readRules('attributes'))
  return { GIT_DIR: standIn, GIT_WORK_TREE: root }
}

/** Calls `read` for the project's repository, or else for a stand-in. */
const readEither = <Result>(
  root: string,
  folder: string,
  read: (repository?: NodeJS.ProcessEnv) => Promise<Result>,
) =>
  (existsSync(join(root, '.git')) ? read() : Promise.reject(new Error('no repository'))).catch(() =>
    read(createStandIn(root, folder)),
  )

export const readTree = (root: string, folder: string): Promise<WorkingTree> =>
  readEither(root, folder, (repository) => readWorkingTree(root, repository))

/** Returns whether any file of attributes names a filter. Most projects have none, which saves a start of Git. */
async function mayHaveFilters(top: string, files: readonly string[]): Promise<boolean> {
  const [index, settings] = await Promise.all([readIndex(top), readGitSettings(top).catch(() => [])])
  return [
    ...[...pathsLike(index, /\.gitattributes/), ...files].flatMap((file) =>
      basename(file) === '.gitattributes' ? join(top, file) : [],
    ),
    join(findGitFolders(top).common, 'info', 'attributes'),
    expandHome(valueOfSetting(settings, 'core.attributesfile') ?? join(userGitFolder(), 'attributes')),
  ].some((file) => readRegularFile(file, FILE_BYTES_MAX)?.includes('filter'))
}

/** Returns the files with the attribute `filter`. A filter such as git-crypt keeps their plain text out of Git. */
async function findFiltered(
  { folder, root, tree }: Pick<ProjectSnapshot, 'folder' | 'root' | 'tree'>,
  files: readonly Pick<UncommittedFile, 'file' | 'submodule'>[],
): Promise<ReadonlySet<string>> {
  const found = new Set<string>()
  for (const [submodule, some] of Map.groupBy(files, (one) => one.submodule)) {
    const top = join(root, submodule)
    const inside = (all: readonly string[]): readonly string[] =>
      all.flatMap((file) => (file.startsWith(submodule) ? file.slice(submodule.length) : []))
    if (!(await mayHaveFilters(top, inside([...tree.edits.map(({ file }) => file), ...tree.ignored])))) continue
    const input = `${inside(some.map(({ file }) => file)).join('\0')}\0`
    const listed = await readEither(top, folder, (repository) =>
      runGit(top, ['check-attr', '-z', '--stdin', 'filter'], { input, repository }),
    )
    for (const [, file, value] of listed.matchAll(/([^\0]+)\0filter\0([^\0]*)\0/g))
      if (value !== 'unspecified' && value !== 'unset') found.add(submodule + file)
  }
  return found
}

/** Returns the id that a repository gives an object. */
const objectId = (hash: string, kind: 'blob' | 'tree', bytes: Buffer = Buffer.alloc(0)): string =>
  createHash(hash).update(`${kind} ${bytes.length}\0`).update(bytes).digest('hex')

async function readHashName(top: string): Promise<string> {
  const settings = await readGitSettings(top).catch(() => [])
  return valueOfSetting(settings, 'extensions.objectformat') === 'sha256' ? 'sha256' : 'sha1'
}

const withoutCr = (bytes: Buffer): Buffer => Buffer.from(bytes.toString('latin1').replaceAll('\r\n', '\n'), 'latin1')

const holdsCredentials = ({ file, staged }: UncommittedFile, bytes: Buffer): boolean =>
  !staged &&
  (CREDENTIAL_FILE.test(file) || (bytes.length <= SEARCHED_BYTES_MAX && holdsSecret(redact(bytes.toString()).found)))

/** Takes a snapshot. Unchanged files are taken over from `last`. Rejects if Git fails, or if there is too much to copy. */
export async function takeSnapshot(
  root: string,
  folder: string,
  { hidden = [], until = Infinity }: SnapshotOptions,
  last: ProjectSnapshot | undefined,
): Promise<ProjectSnapshot> {
  const tree = await readTree(root, folder)
  const edits = tree.edits.filter(({ file }) => !isSkipped(file))
  const filtered = await findFiltered({ root, folder, tree }, edits)
  const hashes = new Map<string, Promise<string>>()
  let bytesLeft = SNAPSHOT_BYTES_MAX

  const copy = async (edit: UncommittedFile): Promise<Version> => {
    const { file, staged, submodule } = edit
    const path = join(root, file)
    const known = last?.files.has(file) ? last.files.get(file)?.version : staged
    const found = await lstat(path).catch(() => undefined)
    if (!found || found.isDirectory()) return undefined
    const stamp = `${found.ino} ${found.mtimeMs} ${found.ctimeMs} ${found.size}`
    const isLate = Math.max(found.mtimeMs, found.ctimeMs) > until
    if (isLate || found.size > FILE_BYTES_MAX || (isCopy(known) && known.stamp === stamp)) return known
    if (edit.isStaged) return staged
    const isLink = found.isSymbolicLink()
    const bytes = await (isLink ? readlink(path, 'buffer') : found.isFile() ? readFile(path) : undefined)?.catch(
      () => {},
    )
    if (!bytes) return known
    if ((bytesLeft -= bytes.length) < 0) throw new Error(`${root} has too much data for a snapshot`)
    const hash = await hashes.getOrInsertComputed(join(root, submodule), readHashName)
    const id = objectId(hash, 'blob', bytes)
    const hasCrlf = bytes.includes('\r\n') && !isBinary(bytes)
    const isWithheld =
      SECRET_FILE.test(file) || filtered.has(file) || isIn(hidden, root, file) || holdsCredentials(edit, bytes)
    if (!isWithheld) await writeFile(join(folder, id), bytes, { mode: 0o600 })
    return {
      id,
      mode: (Number(edit.mode) > 0 && edit.mode) || (isLink ? '120000' : found.mode & 0o100 ? '100755' : '100644'),
      convertedId: hasCrlf ? objectId(hash, 'blob', withoutCr(bytes)) : id,
      stamp,
      isWithheld,
    }
  }

  mkdirSync(folder, { recursive: true, mode: 0o700 })
  const files = new Map<string, UncommittedFile & { readonly version: Version }>()
  // A file that was removed from the index only is listed twice: as deleted, and then as untracked.
  for (const edit of edits) files.set(edit.file, { ...files.get(edit.file), ...edit, version: await copy(edit) })
  const content = [...tree.commits, ...files.values().map(({ file, version }) => [file, version?.mode, version?.id])]
  return { id: sha256(JSON.stringify(content)), root, folder, tree, files }
}

/** Returns the names of the copies that a snapshot needs. */
export const copiesIn = ({ files }: ProjectSnapshot): readonly string[] =>
  [...files.values()].flatMap(({ version }) => (isCopy(version) ? version.id : []))

/** A file that differs between two snapshots. */
export interface SnapshotChange extends ChangedFile {
  readonly submodule: string
  readonly versions: readonly [before: Version, after: Version]
}

function isSame(a: Version, b: Version): boolean {
  if (!a || !b || a.mode !== b.mode) return a === b
  const [first, second] = [a, b].map((one) => (isCopy(one) ? one.convertedId : one.id))
  return a.id === b.id || (isCopy(a) !== isCopy(b) && first === second)
}

/** Returns the files that differ between the commits of two snapshots. */
async function readCommitted(
  before: ProjectSnapshot,
  after: ProjectSnapshot,
): Promise<ReadonlyMap<string, Omit<SnapshotChange, 'at'>>> {
  const found = new Map<string, Omit<SnapshotChange, 'at'>>()
  for (const [submodule, to] of after.tree.commits) {
    const from = before.tree.commits.get(submodule)
    if (from === to || (from === undefined && submodule !== '')) continue
    // Before its first commit, a repository has the tree without files.
    const range = [from ?? objectId(await readHashName(after.root), 'tree'), to]
    const listed = await runGit(join(after.root, submodule), ['diff-tree', '-r', '-z', '--no-renames', ...range])
    for (const [, oldMode, mode, oldId, id, path] of listed.matchAll(/:(\d+) (\d+) (\w+) (\w+) \w\0([^\0]+)\0/g))
      found.set(submodule + path, {
        file: submodule + path,
        submodule,
        versions: [blobOf(oldMode, oldId), blobOf(mode, id)],
      })
  }
  return found
}

/** Returns the files that differ between two snapshots of a project. Of the `withheld` ones, no patch may be made. */
export async function compareSnapshots(
  before: ProjectSnapshot,
  after: ProjectSnapshot,
  hidden: readonly string[] = [],
): Promise<Record<'changed' | 'withheld', readonly SnapshotChange[]>> {
  const { root } = after
  const committed = await readCommitted(before, after)
  const differing = [...new Set([...committed.keys(), ...before.files.keys(), ...after.files.keys()])]
    .sort()
    .flatMap((file) => {
      const [sides, inCommits] = [[before, after].map(({ files }) => files.get(file)), committed.get(file)]
      const edit = sides[0] ?? sides[1]
      const [old, now] = sides.map((side, at) =>
        side ? side.version : inCommits ? inCommits.versions[at] : edit?.committed,
      )
      const submodule = (edit ?? inCommits)?.submodule ?? ''
      return isSame(old, now) || isSkipped(file) ? [] : { file, submodule, versions: [old, now] as const }
    })
  const filtered = await findFiltered(after, differing)
  const times = await readTimes(
    root,
    differing.map(({ file }) => file),
  )
  const { changed = [], withheld = [] } = Object.groupBy(
    differing.map((one, at) => ({ ...one, at: times[at]?.at ?? 0 })),
    ({ file, versions }) =>
      versions.some((one) => isCopy(one) && one.isWithheld) ||
      SECRET_FILE.test(file) ||
      filtered.has(file) ||
      isIn(hidden, root, file)
        ? 'withheld'
        : 'changed',
  )
  return { changed, withheld }
}

/** Returns the lines in which some files differ. Rejects if they are too many. */
export async function readLines(
  { folder, root }: ProjectSnapshot,
  changes: readonly SnapshotChange[],
): Promise<readonly FileChange[]> {
  const read = async (submodule: string, version: Version): Promise<FileContent | undefined> =>
    version && {
      mode: version.mode,
      isFromGit: !isCopy(version),
      bytes: await (isCopy(version)
        ? readFile(join(folder, version.id))
        : runGitForBytes(join(root, submodule), ['cat-file', 'blob', version.id], { bytesMax: FILE_BYTES_MAX })),
    }
  const all: FileChange[] = []
  for (const { at, file, submodule, versions } of changes) {
    const [before, after] = await Promise.all(versions.map((version) => read(submodule, version)))
    const [lines] = parseDiff(patchOf(file, before, after))
    all.push({ added: [], removed: [], patch: '', ...lines, file, at })
  }
  return all
}
