import { closeSync, fsyncSync, linkSync, openSync, readFileSync, renameSync, statSync, writeFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { codeOf, shellWord, SwarmError } from '../index.ts'
import { makeDirectory, tryRemove } from './basics.ts'
import { stateError } from './state-error.ts'

/** A text is written as UTF-8. */
type Content = string | Uint8Array

/** A secret has a few lines; a larger file is something else. Bytes. */
const SECRET_BYTES_MAX = 4096
const NO_PERMISSIONS =
  ' (if that changes nothing, its file system has no permissions, as exFAT or a shared folder: use another --state-dir)'

/** Returns a temporary name next to `file`. Loads `node:crypto` lazily, as `hash.ts` does. */
const draftOf = (file: string): string =>
  `${file}.${process.getBuiltinModule('node:crypto').randomBytes(6).toString('hex')}.new`

/** Reads a secret; undefined without the file. Throws SWARM_STATE_DIR when others can read it, or this user cannot. */
export function readSecret(file: string, what: string, bytesMax = SECRET_BYTES_MAX): Buffer | undefined {
  try {
    const found = statSync(file)
    if (!found.isFile()) throw new SwarmError('SWARM_STATE_DIR', `${what} ${file} is not a file`, restore(file))
    const { mode, size } = found
    // Windows has no permission bits: access lists are inherited from the user's profile.
    if (process.platform !== 'win32' && (mode & 0o077) !== 0) {
      throw new SwarmError(
        'SWARM_STATE_DIR',
        `${what} ${file} can be read by others (mode ${(mode & 0o777).toString(8)})`,
        // An executable key suggests a file system that shows the same mode for all files.
        `chmod 600 ${shellWord(file)}${mode & 0o100 ? NO_PERMISSIONS : ''}`,
      )
    }
    if (size > bytesMax) {
      throw new SwarmError('SWARM_STATE_DIR', `${what} ${file} is damaged: it has ${size} bytes`, restore(file))
    }
    return readFileSync(file)
  } catch (thrown) {
    if (codeOf(thrown) === 'ENOENT') return undefined
    if (thrown instanceof SwarmError) throw thrown
    if (codeOf(thrown) === 'ENOTDIR') throw stateError(dirname(file), thrown)
    throw new SwarmError(
      'SWARM_STATE_DIR',
      `${what} ${file} cannot be read (${codeOf(thrown) || String(thrown)})`,
      'Run it as the user who owns the file.',
      { cause: thrown },
    )
  }
}

export const restore = (file: string): string => `Restore ${file} from a backup, or move it away to get a new one.`

/**
 * Creates the file for this user only, synced to disk. Returns false when it exists: of two processes that start at
 * the same moment one creates it, and the other never sees half of it. Throws SWARM_STATE_DIR, SWARM_DISK_FULL.
 */
export const createSecret = (file: string, content: Content, what: string): boolean =>
  withDraft(file, content, what, (draft) => publish(draft, file, content))

/** Replaces the content, for this user only: whole or not at all, synced. Throws SWARM_STATE_DIR, SWARM_DISK_FULL. */
export const replaceSecret = (file: string, content: Content, what: string): void =>
  withDraft(file, content, what, (draft) => {
    renameSync(draft, file)
    syncDirectory(dirname(file))
  })

/** Writes a temporary file next to `file`, calls `use` with it, and removes it. */
function withDraft<Value>(file: string, content: Content, what: string, use: (draft: string) => Value): Value {
  const draft = draftOf(file)
  try {
    makeDirectory(dirname(file))
    writeSynced(draft, content)
    return use(draft)
  } catch (thrown) {
    throw stateError(`${what} ${file}`, thrown)
  } finally {
    tryRemove(draft)
  }
}

/** A hard link appears completely or not at all, and never replaces an existing file. */
function publish(draft: string, file: string, content: Content): boolean {
  try {
    linkSync(draft, file)
    syncDirectory(dirname(file))
    return true
  } catch (thrown) {
    if (codeOf(thrown) === 'EEXIST') return false
  }
  // On file systems without hard links an exclusive create is the best alternative.
  try {
    writeSynced(file, content)
    return true
  } catch (thrown) {
    if (codeOf(thrown) === 'EEXIST') return false
    throw thrown
  }
}

const writeSynced = (file: string, content: Content): void =>
  writeFileSync(file, content, { flag: 'wx', mode: 0o600, flush: true })

/** Makes created and renamed entries of a directory durable. Not needed on Windows. */
export function syncDirectory(directory: string): void {
  if (process.platform === 'win32') return
  const handle = openSync(directory, 'r')
  try {
    fsyncSync(handle)
  } finally {
    closeSync(handle)
  }
}
