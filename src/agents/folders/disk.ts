import { randomBytes } from 'node:crypto'
import {
  closeSync,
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
import { basename, dirname, join, sep } from 'node:path'
import { sha256 } from '../../common/index.ts'

/* Reads and writes the files of a shared folder. */

/** Memories and instructions are text that agents read completely. Bytes. */
export const FILE_BYTES_MAX = 256 * 1024
export const FILES_MAX = 500
const DEPTH_MAX = 8
const SKIPPED = /^(?:\.git|node_modules|\.DS_Store|.*\.mcp-swarm-new)$/

/** The path of a shared single file, inside it. */
export const ITSELF = '.'

/** Paths come from other machines: none may lead out of the folder. */
export const isInside = (path: string): boolean =>
  path === ITSELF ||
  (path.length <= 300 &&
    // oxlint-disable-next-line no-control-regex -- what no file name has
    !/[\\:\u0000-\u001f]/.test(path) &&
    path.split('/').every((part) => part !== '' && part !== '.' && part !== '..' && !SKIPPED.test(part)))

export const placeOf = (root: string, path: string): string =>
  path === ITSELF ? root : join(root, ...path.split('/'))

const statOf = (file: string): Stats | undefined => {
  try {
    return lstatSync(file)
  } catch {
    return undefined
  }
}

const UNREADABLE = 'it cannot be read'

/** Returns whether a file can be read. An unreadable one must not look deleted. */
function canOpen(file: string): boolean {
  try {
    closeSync(openSync(file, 'r'))
    return true
  } catch {
    return false
  }
}

export interface Listing {
  /** Size and time of each file, by its path. Undefined: the folder does not exist. */
  readonly files: ReadonlyMap<string, string> | undefined
  /** Files that are not shared, with the reason. */
  readonly skipped: ReadonlyMap<string, string>
}

/** Lists the regular files. Links are left out, because they could lead anywhere. */
export function listFiles(root: string): Listing {
  const found = statOf(root)
  if (!found) return { files: undefined, skipped: new Map() }
  const files = new Map<string, string>()
  const skipped = new Map<string, string>()
  const take = (path: string, stat: Stats): void => {
    if (!stat.isFile()) skipped.set(path, stat.isSymbolicLink() ? 'it is a link' : 'it is no regular file')
    else if (stat.size > FILE_BYTES_MAX) skipped.set(path, `larger than ${FILE_BYTES_MAX / 1024} KiB`)
    else if (files.size >= FILES_MAX) skipped.set(path, `the folder has more than ${FILES_MAX} files`)
    else if (!canOpen(placeOf(root, path))) skipped.set(path, UNREADABLE)
    else files.set(path, `${stat.size} ${stat.mtimeMs} ${stat.ino}`)
  }
  const walk = (folder: string, depth: number): void => {
    let names: readonly string[] = []
    try {
      names = readdirSync(placeOf(root, folder)).toSorted()
    } catch {
      skipped.set(folder, UNREADABLE)
    }
    for (const name of names) {
      const path = folder === ITSELF ? name : `${folder}/${name}`
      const stat = SKIPPED.test(name) ? undefined : statOf(placeOf(root, path))
      if (!stat) continue
      if (!isInside(path)) skipped.set(path, 'its name is too long, or has a character such as ":" or "\\"')
      else if (!stat.isDirectory()) take(path, stat)
      else if (depth < DEPTH_MAX) walk(path, depth + 1)
      else skipped.set(path, `it is ${DEPTH_MAX} folders deep`)
    }
  }
  if (found.isDirectory()) walk(ITSELF, 1)
  else take(ITSELF, found)
  return { files, skipped }
}

/** Returns whether a file, or a folder above it, is left out. Such a file is neither deleted nor replaced. */
export const isSkipped = ({ skipped }: Listing, path: string): boolean =>
  skipped.has(ITSELF) || path.split('/').some((_part, at, parts) => skipped.has(parts.slice(0, at + 1).join('/')))

export const hashOf = (content: Uint8Array): string => sha256(content).slice(0, 32)

export const readContent = (root: string, path: string): Buffer | undefined => {
  const file = placeOf(root, path)
  try {
    return statOf(file)?.isFile() ? readFileSync(file) : undefined
  } catch {
    return undefined
  }
}

/** Replaces a file completely or not at all. Refuses to write through links. */
export function writeContent(root: string, path: string, content: Uint8Array): void {
  const file = placeOf(root, path)
  const folders = path.split('/').slice(0, -1)
  for (const [at] of folders.entries())
    if (statOf(placeOf(root, folders.slice(0, at + 1).join('/')))?.isSymbolicLink())
      throw new Error(`${folders.slice(0, at + 1).join(sep)} is a link`)
  const before = statOf(file)
  if (before && !before.isFile()) throw new Error(`${file} is no regular file`)
  mkdirSync(dirname(file), { recursive: true })
  const draft = join(dirname(file), `${basename(file)}.${randomBytes(4).toString('hex')}.mcp-swarm-new`)
  try {
    writeFileSync(draft, content, { flag: 'wx', mode: (before?.mode ?? 0o600) & 0o777 })
    renameSync(draft, file)
  } catch (error) {
    rmSync(draft, { force: true })
    throw error
  }
}

export const removeFile = (root: string, path: string): void => rmSync(placeOf(root, path), { force: true })

/** Texts that other machines replaced or deleted, the newest of all folders. */
const REPLACED_MAX = 200

/** Keeps a text before it is replaced or deleted from another machine. */
export function keepReplaced(folder: string, path: string, content: Uint8Array, at: number): void {
  mkdirSync(folder, { recursive: true, mode: 0o700 })
  const stamp = new Date(at).toISOString().replaceAll(':', '-')
  writeFileSync(join(folder, `${stamp} ${path === ITSELF ? 'file' : path.replaceAll('/', '_')}`), content, {
    mode: 0o600,
  })
  for (const old of readdirSync(folder).toSorted().slice(0, -REPLACED_MAX)) rmSync(join(folder, old), { force: true })
}
