import { mkdirSync, promises, readdirSync, readFileSync, rmSync, statSync } from 'node:fs'
import { dirname } from 'node:path'
import { codeOf, orUndefined } from '../index.ts'
import { stateError } from './state-error.ts'

/* Small operations on files, with the handling of errors that most callers want. */

/** Returns the text of a file; an empty one if it cannot be read. */
export const readText = (file: string): string => orUndefined(() => readFileSync(file, 'utf8')) ?? ''

/** Returns the names in a folder; none if it cannot be read. */
export const listNames = (folder: string): readonly string[] => orUndefined(() => readdirSync(folder)) ?? []

/** Returns the text of a file in the state directory; an empty one if it is missing. Throws if it cannot be read. */
export const readTextIfThere = (file: string): Promise<string> =>
  promises.readFile(file, 'utf8').catch((error: unknown) => {
    if (codeOf(error) === 'ENOENT') return ''
    throw stateError(file, error)
  })

/**
 * Creates the directory and its parents for this user only. Throws the file system's error. Does not use `recursive`,
 * which never returns where nothing can be created (below /proc, for example).
 */
export function makeDirectory(directory: string): void {
  const there = statSync(directory, { throwIfNoEntry: false })
  if (there?.isDirectory()) return
  if (there) throw Object.assign(new Error(`${directory} is a file`), { code: 'ENOTDIR' })
  if (dirname(directory) !== directory) makeDirectory(dirname(directory))
  try {
    mkdirSync(directory, 0o700)
  } catch (thrown) {
    // Another process or thread created it first, or a dangling link is in the way.
    if (!statSync(directory, { throwIfNoEntry: false })?.isDirectory()) throw thrown
  }
}

/** Removes a file, which needs no space. Returns false if it may still exist. */
export function tryRemove(file: string): boolean {
  try {
    rmSync(file, { force: true })
    return true
  } catch {
    return false
  }
}

/** Returns the bytes of a regular file up to a size; else undefined. A pipe would block, and a device may never end. */
export const readRegularFile = (file: string, bytesMax: number): Buffer | undefined =>
  orUndefined(() => {
    const found = statSync(file, { throwIfNoEntry: false })
    return found?.isFile() && found.size <= bytesMax ? readFileSync(file) : undefined
  })
