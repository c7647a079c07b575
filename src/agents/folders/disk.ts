import { randomBytes } from 'node:crypto'
import {
  closeSync,
  existsSync,
  lstatSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  type Stats,
  writeFileSync,
} from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { orUndefined, sha256 } from '../../common/index.ts'
import { syncDirectory } from '../../common/files/index.ts'
import type { IsAgentSetting } from './agent-settings.ts'

/* Reads and writes the files of a shared folder. */

/** Memories and instructions are text that agents read completely. Bytes. */
export const FILE_BYTES_MAX = 256 * 1024
export const FILES_MAX = 500
const DEPTH_MAX = 8
/** Includes the swap and lock files of Vim and Emacs, which would mark a file as open on other machines. */
const SKIPPED = /^(?:\.git|node_modules|\.DS_Store|\..+\.sw[n-p]|\.#.+|.*\.mcp-swarm-new)$/

/** Relative path of the shared root itself, which is the only path when a single file is shared. */
export const ROOT_PATH = '.'

/** Returns whether a path stays inside the folder. Paths from other machines must be checked. */
export const isInside = (path: string): boolean =>
  path === ROOT_PATH ||
  (path.length <= 300 &&
    // oxlint-disable-next-line no-control-regex -- control characters are refused in names
    !/[\\:\u0000-\u001f]/.test(path) &&
    path.split('/').every((part) => part !== '' && part !== '.' && part !== '..' && !SKIPPED.test(part)))

export const absolutePath = (root: string, path: string): string =>
  path === ROOT_PATH ? root : join(root, ...path.split('/'))

const readStats = (file: string): Stats | undefined => orUndefined(() => lstatSync(file))

export const readNames = (folder: string): readonly string[] | undefined => orUndefined(() => readdirSync(folder))

const UNREADABLE = 'it cannot be read'
const UNMOUNTED = 'its disk is not mounted. If the disk is gone for good, run `mcp-swarm folders remove` and `add`'
export const AGENT_SETTING = 'the settings, hooks and credentials of agents stay on their machine'
const TOO_MANY = `the folder has more than ${FILES_MAX} files`

/** Returns whether a file can be read. An unreadable one must not look deleted. */
function canOpen(file: string): boolean {
  try {
    closeSync(openSync(file, 'r'))
    return true
  } catch {
    return false
  }
}

/** Returns false for a file that may still exist, because its folder is missing or may not be entered. */
function isAbsent(file: string): boolean {
  try {
    return lstatSync(file, { throwIfNoEntry: false }) === undefined && existsSync(dirname(file))
  } catch {
    return false
  }
}

/** Relative path of the folder around a single shared file. */
const PARENT_PATH = '..'

function isMountPoint(folder: string): boolean {
  const stat = readStats(folder)
  return stat !== undefined && stat.dev !== readStats(dirname(folder))?.dev
}

/** Returns when a folder, or that around a single file, was created; undefined if its disk does not record that. */
export function createdAt(root: string): number | undefined {
  const folder = readStats(root)?.isDirectory() ? root : dirname(root)
  const stats = [folder, dirname(folder)].map(readStats)
  // On such a disk Node.js gives 0, or the time of the last change.
  return (stats.some((stat) => stat?.birthtimeMs !== stat?.ctimeMs) && stats[0]?.birthtimeMs) || undefined
}

export interface FolderListing {
  /** Size, modification time and inode of each file, by path. Undefined if the folder does not exist. */
  readonly files: Map<string, string> | undefined
  /** Files that are not shared, with the reason. */
  readonly skipped: Map<string, string>
  /** Folders that are mount points, or were in an earlier listing. */
  readonly mounts: readonly string[]
}

/** Lists the regular files. Links are left out, because they could lead anywhere. */
export function listFiles(root: string, knownMounts: readonly string[], isSetting: IsAgentSetting): FolderListing {
  const found = readStats(root)
  const mounts = new Set(knownMounts)
  const files = new Map<string, string>()
  const skipped = new Map<string, string>()
  const take = (path: string, stat: Stats): void => {
    if (!stat.isFile()) skipped.set(path, stat.isSymbolicLink() ? 'it is a link' : 'it is not a regular file')
    else if (stat.size > FILE_BYTES_MAX) skipped.set(path, `larger than ${FILE_BYTES_MAX / 1024} KiB`)
    else if (!canOpen(absolutePath(root, path))) skipped.set(path, UNREADABLE)
    else files.set(path, `${stat.size} ${stat.mtimeMs} ${stat.ino}`)
  }
  const walk = (folder: string, depth: number): void => {
    if (isMountPoint(absolutePath(root, folder))) mounts.add(folder)
    const absolute = absolutePath(root, folder)
    const entries = orUndefined(() => readdirSync(absolute, { withFileTypes: true }))
    if (!entries) skipped.set(folder, UNREADABLE)
    for (const entry of entries?.toSorted((a, b) => (a.name < b.name ? -1 : 1)) ?? []) {
      const { name } = entry
      const path = folder === ROOT_PATH ? name : `${folder}/${name}`
      if (SKIPPED.test(name)) continue
      // Checked before the file is examined, because the folder of an agent has thousands.
      if (!entry.isSymbolicLink() && isSetting(`${absolute}/${name}${entry.isDirectory() ? '/' : ''}`)) {
        skipped.set(path, AGENT_SETTING)
        continue
      }
      // The rest is not looked at, because the folder is listed every two seconds.
      if (files.size >= FILES_MAX) {
        skipped.set(path, TOO_MANY)
        continue
      }
      const stat = readStats(absolutePath(root, path))
      if (!stat) {
        if (name.includes('\ufffd')) skipped.set(path, 'its name is not encoded in UTF-8')
        else if (!isAbsent(absolutePath(root, path))) skipped.set(path, UNREADABLE)
      } else if (!isInside(path)) skipped.set(path, 'its name is too long, or has a character such as ":" or "\\"')
      else if (!stat.isDirectory()) take(path, stat)
      else if (depth < DEPTH_MAX) walk(path, depth + 1)
      else skipped.set(path, `it is ${DEPTH_MAX} folders deep`)
    }
  }
  if (found?.isDirectory()) walk(ROOT_PATH, 1)
  else if (found && isSetting(root)) skipped.set(ROOT_PATH, AGENT_SETTING)
  else if (found) take(ROOT_PATH, found)
  else if (!isAbsent(root)) skipped.set(ROOT_PATH, UNREADABLE)
  if (found?.isFile() && isMountPoint(dirname(root))) mounts.add(PARENT_PATH)
  const listing = { files: found && files, skipped, mounts: [...mounts] }
  // Mounts are checked last, because a disk may go during the walk.
  for (const mount of mounts) {
    if (isMountPoint(absolutePath(root, mount))) continue
    skipped.set(mount === PARENT_PATH ? ROOT_PATH : mount, UNMOUNTED)
    for (const path of files.keys()) if (isSkipped(listing, path)) files.delete(path)
  }
  return listing
}

/** Returns whether a file, or a folder above it, is left out. Such a file is neither deleted nor replaced. */
export const isSkipped = ({ skipped }: FolderListing, path: string): boolean =>
  skipped.has(ROOT_PATH) || prefixesOf(path).some((one) => skipped.has(one))

/** Returns `a` and `a/b` for `a/b`. */
const prefixesOf = (path: string): readonly string[] =>
  path.split('/').map((_part, at, parts) => parts.slice(0, at + 1).join('/'))

/** Returns a name as the disks of macOS and Windows compare it: without case, and with one encoding of accents. */
export const folded = (name: string): string => name.normalize().toLowerCase()

/** Returns the file or folder that the disk finds on a path although its name is spelled differently. */
export function otherSpelling(root: string, path: string): string | undefined {
  for (const prefix of path === ROOT_PATH ? [] : prefixesOf(path)) {
    const file = absolutePath(root, prefix)
    if (!readStats(file)) return undefined
    const [names = [], name] = [readNames(dirname(file)), basename(file)]
    const other = names.includes(name) ? undefined : names.find((one) => folded(one) === folded(name))
    if (other !== undefined) return prefix.slice(0, -name.length) + other
  }
  return undefined
}

export const hashOf = (content: Uint8Array): string => sha256(content).slice(0, 32)

export const readContent = (root: string, path: string): Buffer | undefined => {
  const file = absolutePath(root, path)
  return readStats(file)?.isFile() ? orUndefined(() => readFileSync(file)) : undefined
}

/** Returns the hash of a file; null if it is missing or cannot be read. */
export function hashOfFile(root: string, path: string): string | null {
  const content = readContent(root, path)
  return content ? hashOf(content) : null
}

/** Leaves out a file that could not be read, until the next listing. Returns false if the file is gone. */
export function skipUnreadable({ files, skipped }: FolderListing, root: string, path: string): boolean {
  if (!readStats(absolutePath(root, path))?.isFile()) return false
  files?.delete(path)
  skipped.set(path, UNREADABLE)
  return true
}

/** Replaces a file atomically. Refuses to write through links, or into a name that is spelled differently. */
export function writeContent(root: string, path: string, content: Uint8Array): void {
  const file = absolutePath(root, path)
  for (const folder of prefixesOf(path).slice(0, -1))
    if (readStats(absolutePath(root, folder))?.isSymbolicLink()) throw new Error(`${folder} is a link`)
  const other = otherSpelling(root, path)
  if (other !== undefined && !removeEmptied(root, other))
    throw new Error(`this disk cannot tell its name from "${other}"; rename one of them`)
  const before = readStats(file)
  if (before && !before.isFile()) throw new Error(`${file} is not a regular file`)
  mkdirSync(dirname(file), { recursive: true })
  const draft = join(dirname(file), `.${randomBytes(4).toString('hex')}.mcp-swarm-new`)
  try {
    // A power failure would otherwise leave an empty file, which counts as an edit and goes to the other machines.
    writeFileSync(draft, content, { flag: 'wx', mode: (before?.mode ?? 0o600) & 0o777, flush: true })
    renameSync(draft, file)
  } catch (error) {
    rmSync(draft, { force: true })
    throw error
  }
}

/** Makes the names of files durable. A file that a power failure removes would count as deleted. */
export function syncNames(root: string, paths: readonly string[]): void {
  for (const folder of new Set(paths.map((path) => dirname(absolutePath(root, path)))))
    try {
      syncDirectory(folder)
    } catch {
      // Some network drives cannot sync a folder.
    }
}

export const removeFile = (root: string, path: string): void => rmSync(absolutePath(root, path), { force: true })

/** Removes a subfolder if it has only empty folders and the files of macOS's Finder. Returns whether it did. */
export function removeEmptied(root: string, path: string): boolean {
  const folder = absolutePath(root, path)
  if (!readStats(folder)?.isDirectory()) return false
  const entries = readdirSync(folder, { recursive: true, withFileTypes: true })
  if (entries.some((entry) => !entry.isDirectory() && entry.name !== '.DS_Store')) return false
  rmSync(folder, { recursive: true })
  return true
}
