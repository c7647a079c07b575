import {
  constants,
  copyFileSync,
  lstatSync,
  mkdirSync,
  readlinkSync,
  rmSync,
  statSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import { readdir } from 'node:fs/promises'
import { dirname, join, resolve } from 'node:path'
import { codeOf, orUndefined } from '../../common/index.ts'
import { isWithin, listNames, readRegularFile } from '../../common/files/index.ts'

/*
 * Copies files of a checkout so that nothing in the copy leads back to it: an install through a link empties the user's
 * packages, and one through a hard link rewrites them.
 */

export interface Mirroring {
  /** The checkout's root, without links. */
  readonly root: string
  /** Replaces the paths into the checkout in a text by those into the copy. */
  readonly localize: (text: string) => string
}

/** Larger files are not searched for the checkout's path. */
const REWRITTEN_BYTES_MAX = 256 * 1024
/** Files of packages name no checkout, except for the scripts that start their programs. */
const OF_PACKAGE = /[/\\]node_modules[/\\](?!(?:.*[/\\])?\.bin[/\\])/

export const remove = (path: string): void => rmSync(path, { recursive: true, force: true, maxRetries: 3 })

/** Rewrites the paths into the checkout in a text file, as in a virtual environment or a build's cache. */
export function localizeFile(file: string, { localize }: Mirroring): void {
  const bytes = lstatSync(file, { throwIfNoEntry: false })?.isFile() && readRegularFile(file, REWRITTEN_BYTES_MAX)
  if (!bytes || bytes.includes(0)) return
  const text = bytes.toString()
  if (localize(text) !== text) writeFileSync(file, localize(text))
}

/** Makes `to` equal to a file, link or folder, or removes it if that is missing. Returns the number of files. */
export async function mirror(from: string, to: string, how: Mirroring): Promise<number> {
  const [source, target] = [from, to].map((path) => orUndefined(() => lstatSync(path, { throwIfNoEntry: false })))
  if (source?.isDirectory()) {
    if (target && !target.isDirectory()) remove(to)
    mkdirSync(to, { recursive: true })
    // The `.git` of a submodule or worktree names the user's repository.
    const names = new Set([...(await readdir(from).catch(() => [])), ...listNames(to)]).difference(new Set(['.git']))
    let count = 0
    for (const name of names) count += await mirror(join(from, name), join(to, name), how)
    return count
  }
  const isSame =
    source?.isFile() &&
    target?.isFile() &&
    source.size === target.size &&
    source.ctimeMs < target.ctimeMs &&
    Math.abs(source.mtimeMs - target.mtimeMs) < 1
  if (isSame) return 1
  if (target) remove(to)
  if (source?.isSymbolicLink()) {
    const [text, isFolder] = [readlinkSync(from), orUndefined(() => statSync(from).isDirectory())]
    const leadsTo = resolve(dirname(from), text)
    symlinkSync(how.localize(isWithin(how.root, leadsTo) ? text : leadsTo), to, isFolder ? 'junction' : 'file')
  } else if (source?.isFile())
    // A file may be gone by now, or unreadable for the user's command too, as a container's data is.
    try {
      copyFileSync(from, to, constants.COPYFILE_FICLONE)
      if (!OF_PACKAGE.test(to)) localizeFile(to, how)
      utimesSync(to, source.atimeMs / 1_000, source.mtimeMs / 1_000)
    } catch (error) {
      if (codeOf(error) !== 'EACCES' && codeOf(error) !== 'ENOENT') throw error
    }
  return 1
}

/** Returns the size of a file or folder, or any larger number once that is above `bytesMax`. */
export function sizeOf(path: string, bytesMax: number): number {
  const found = orUndefined(() => lstatSync(path))
  let bytes = found?.size ?? 0
  for (const name of found?.isDirectory() ? listNames(path) : [])
    if (bytes <= bytesMax) bytes += sizeOf(join(path, name), bytesMax - bytes)
  return bytes
}
