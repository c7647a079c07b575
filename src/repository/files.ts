import { type Dirent, readdirSync, realpathSync, statSync } from 'node:fs'
import { lstat } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { decodeConsole, fields, orUndefined, readJson, RecentMap } from '../common/index.ts'
import { isWithin, listAncestors, readRegularFile } from '../common/files/index.ts'
import { findRoot } from './location.ts'

/* Reads the files of a project. Anyone may have committed them, so each read is bounded and stays in the project. */

/** Default limit; the node waits while a file is read and parsed. */
const FILE_BYTES_MAX = 512 * 1024
/** Files whose times are read together. Starting 20,000 reads blocks the node for more than 0.1 s. */
const FILES_AT_ONCE = 100
/** More manifests than one monorepo has, so that a request parses none twice. */
const MANIFESTS_MAX = 5_000

/** The folder of an installed package. Package managers link it to wherever they store it. */
const INSTALLED = /^.*[/\\]node_modules(?:[/\\](?:@[^/\\]+[/\\])?[^/\\]+)?(?=[/\\])/

/**
 * Returns the text of a file of a project. It is empty if the file is missing, too large or no regular file, or if a
 * link leads out of the project.
 */
export function readProjectFile(path: string, bytesMax = FILE_BYTES_MAX): string {
  if (!isFile(path)) return ''
  const home = INSTALLED.exec(path)?.[0] ?? findRoot(dirname(path))
  const [real, realHome] = [path, home].map((one) => orUndefined(() => realpathSync.native(one)))
  const bytes = real && realHome && isWithin(realHome, real) && readRegularFile(real, bytesMax)
  return bytes ? decodeConsole(bytes) : ''
}

const readStats = (path: string) => orUndefined(() => statSync(path, { throwIfNoEntry: false }))

export const isFile = (path: string): boolean => readStats(path)?.isFile() ?? false

/** Returns the entries of a folder; none if it cannot be read. */
export const listEntries = (folder: string): readonly Dirent[] =>
  orUndefined(() => readdirSync(folder, { withFileTypes: true })) ?? []

/** Returns a text that changes when a file is written, replaced, created or deleted. */
export function readStamp(path: string): string {
  const found = readStats(path)
  return found ? `${found.ino} ${found.mtimeMs} ${found.ctimeMs} ${found.size}` : ''
}

/** Keeps values that were made from files until one of these files changes. */
export class FileCache<Value> {
  readonly #values: RecentMap<string, { readonly stamp: string; readonly at: number; readonly value: Value }>
  readonly #ageMsMax: number

  constructor(entriesMax: number, ageMsMax = Infinity) {
    this.#values = new RecentMap(entriesMax)
    this.#ageMsMax = ageMsMax
  }

  /** Returns the value that was made from these files; the first one names it. A rejected promise is not kept. */
  get(files: readonly [string, ...string[]], make: () => Value): Value {
    const [key, stamp] = [files[0], files.map(readStamp).join()]
    const known = this.#values.get(key)
    if (known?.stamp === stamp && performance.now() - known.at < this.#ageMsMax) return known.value
    const value = make()
    this.#values.set(key, { stamp, at: performance.now(), value })
    if (value instanceof Promise) value.catch(() => this.#values.delete(key))
    return value
  }
}

export type Manifest = Readonly<Record<string, unknown>>
const NO_MANIFEST: Manifest = {}
const manifests = new FileCache<Manifest>(MANIFESTS_MAX)

/** Returns the `package.json` of a folder, empty if it has none. It is the same object while the file is unchanged. */
export function readManifest(folder: string): Manifest {
  const file = join(folder, 'package.json')
  return isFile(file) ? manifests.get([file], () => fields(readJson(readProjectFile(file)))) : NO_MANIFEST
}

/** Returns the `package.json` in a folder or the nearest one above it in its repository. */
export const readNearestManifest = (folder: string): Manifest =>
  listAncestors(folder, '.git')
    .values()
    .map(readManifest)
    .find((one) => one !== NO_MANIFEST) ?? NO_MANIFEST

/** Returns the folder from which Node.js loads a package for code in `folder`. That may be above the repository. */
export const findInstalled = (folder: string, name: string): string | undefined =>
  listAncestors(folder)
    .values()
    .map((one) => join(one, 'node_modules', name))
    .find((one) => isFile(join(one, 'package.json')))

/** A file of a project, with the time of its last change in milliseconds since 1970. */
export interface ChangedFile {
  readonly file: string
  readonly at: number
}

/** Returns files with their times. A deleted one has that of the folder around it. */
export async function readTimes(root: string, files: readonly string[]): Promise<readonly ChangedFile[]> {
  const readTime = async (file: string): Promise<ChangedFile> => {
    for (const path of listAncestors(file)) {
      const found = await lstat(join(root, path)).catch(() => undefined)
      // `mv`, `tar`, `cp -p` and `chmod` leave an earlier modification time.
      if (found) return { file, at: Math.max(found.mtimeMs, found.ctimeMs) }
    }
    return { file, at: 0 }
  }
  const all: ChangedFile[] = []
  while (all.length < files.length)
    all.push(...(await Promise.all(files.slice(all.length, all.length + FILES_AT_ONCE).map(readTime))))
  return all
}
