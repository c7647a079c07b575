import { existsSync, fstatSync, readdirSync, rmSync, statfsSync, statSync, writeFileSync } from 'node:fs'
import { basename, dirname } from 'node:path'
import { asSwarmError, codeOf, messageOf, SwarmError } from '../../common/index.ts'
import { makeDirectory } from '../../common/files/index.ts'

/** File size in bytes; undefined when the file is missing. */
export const readSize = (file: string): number | undefined => statSync(file, { throwIfNoEntry: false })?.size

/** Returns the inode number, which changes when a file is replaced; undefined when the file is missing. */
export const readInode = (file: string): number | undefined => statSync(file, { throwIfNoEntry: false })?.ino

/**
 * Returns a check that throws once the open file was removed or replaced: SQLite would continue to write to the old
 * one, which vanishes when it is closed. `save` and `load` are the commands that rescue its content.
 */
export function replacementCheck(file: string, save: string, load: string): () => void {
  const inode = readInode(file)
  const folder = readInode(dirname(file))
  return () => {
    const now = readInode(file)
    if (now === inode) return
    // If the whole folder was moved or unmounted, the file is still in it and keeps the writes.
    if (now === undefined && readInode(dirname(file)) !== folder && !isUnlinked(inode)) return
    throw new SwarmError(
      'SWARM_STORE_IO',
      `another program removed or replaced ${file} while the node was running`,
      `To keep what the node still has, run \`mcp-swarm ${save}\`. Then run \`mcp-swarm restart\` and \`mcp-swarm ${load}\`.`,
    )
  }
}

/** Returns whether a file that this process has open was deleted; false if the system does not list open files. */
function isUnlinked(inode: number | undefined): boolean {
  return (existsSync('/dev/fd') ? readdirSync('/dev/fd') : []).some((fd) => {
    try {
      const { ino, nlink } = fstatSync(Number(fd))
      return ino === inode && nlink === 0
    } catch {
      // It was closed after the listing.
      return false
    }
  })
}

/** Creates the directory of a database file, for this user only. Throws the file system's errors. */
export function makeParentDirectory(file: string): void {
  makeDirectory(dirname(file))
  if (statSync(file, { throwIfNoEntry: false })?.isDirectory())
    throw Object.assign(new Error('there is a directory with this name'), { code: 'EISDIR' })
}

/** Marks a file in which damage was found while it was in use; the next opening repairs it. */
export const suspectMark = (file: string): string => `${file}.suspect`

export function markSuspect(file: string): void {
  try {
    writeFileSync(suspectMark(file), '')
  } catch {
    // The caller learns of the damage anyway; without the mark the next opening may not notice it.
  }
}

/** Suffixes of the files that make up one SQLite database. */
export const COMPANIONS = ['', '-wal', '-shm', '-journal'] as const

export function removeDatabase(file: string): void {
  for (const end of COMPANIONS) rmSync(file + end, { force: true })
}

/** The file cannot be used as it is. */
export class Unusable extends Error {}

/** Opens a database that can be rebuilt; an unusable one is set aside and replaced. `why` says why it was unusable. */
export function openOrReplace<Of>(
  file: string,
  open: () => Of,
  setAside: () => void,
): { readonly opened: Of; readonly why?: string } {
  makeParentDirectory(file)
  try {
    if (existsSync(suspectMark(file))) throw new Unusable('damage was found while it was in use')
    return { opened: open() }
  } catch (thrown) {
    if (!(thrown instanceof Unusable) && !isDamage(thrown)) throw thrown
    setAside()
    removeDatabase(file)
    rmSync(suspectMark(file), { force: true })
    return { opened: open(), why: (thrown as Error).message }
  }
}

/** With less free space the disk counts as full: SQLite needs shared memory and a WAL even for reading. Bytes. */
const FREE_BYTES_MIN = 256 * 1024

/** Thrown when one of our checksums fails; SQLite does not notice a flipped bit in a text. */
export class ChecksumError extends Error {
  override name = 'Damaged'
  readonly code = 'SQLITE_CORRUPT'
}

/** True when the file itself is damaged, not its disk, directory or permissions. */
export const isDamage = (thrown: unknown): boolean => /^SQLITE_(CORRUPT|NOTADB)/.test(codeOf(thrown))

/** True when another connection held a lock for too long. */
export const isLocked = (thrown: unknown): boolean => /^SQLITE_(BUSY|LOCKED)/.test(codeOf(thrown))

/** Converts an error of SQLite or the file system to a coded error with a reason and a remedy. */
export function explain(thrown: unknown, file: string): SwarmError {
  if (thrown instanceof SwarmError) return thrown
  const code = codeOf(thrown)
  const reason = messageOf(thrown)
  if (/^(SQLITE_FULL|ENOSPC|EDQUOT)/.test(code)) return diskFull(file)
  if (isDamage(thrown))
    return new SwarmError(
      'SWARM_STORE_CORRUPT',
      `${file} cannot be read in full (${reason})`,
      'Restart the node: it saves what is readable, and keeps the damaged file under another name.',
    )
  if (/^(SQLITE_(READONLY|CANTOPEN|PERM|AUTH)|EACCES|EPERM|EROFS|ENOTDIR|ENOENT|EISDIR|EEXIST)/.test(code))
    return new SwarmError(
      'SWARM_STATE_DIR',
      `${file} cannot be opened for writing (${reason})`,
      `Check that ${dirname(file)} is a writable directory.${code.startsWith('SQLITE_CANTOPEN') ? ' If it is, too many files may be open (ulimit -n).' : ''}`,
    )
  if (isLocked(thrown))
    return new SwarmError(
      'SWARM_STORE_IO',
      `another process kept ${file} locked for too long`,
      'Stop the other process that uses this state directory, and try again.',
    )
  if (/^(SQLITE_|E[A-Z]+$)/.test(code)) return ioError(code, reason, file)
  return asSwarmError(thrown)
}

function ioError(code: string, reason: string, file: string): SwarmError {
  // When the shared-memory file cannot grow, SQLite reports a full disk under other codes.
  if (code.startsWith('SQLITE_IOERR') && hasNoSpace(file)) return diskFull(file)
  if (code.startsWith('SQLITE_IOERR') || code.startsWith('E'))
    return new SwarmError(
      'SWARM_STORE_IO',
      `${basename(file)} could not be read or written (${code}: ${reason})`,
      `Check the disk of ${dirname(file)}, and your quota on it; the system's log has details.`,
    )
  return new SwarmError('SWARM_INTERNAL', `${basename(file)}: ${code}: ${reason}`)
}

const diskFull = (file: string): SwarmError =>
  new SwarmError(
    'SWARM_DISK_FULL',
    `the disk of ${file} is full, so nothing was saved`,
    'Free some space on that disk; the node then continues automatically.',
  )

function hasNoSpace(file: string): boolean {
  try {
    const { bavail, bsize } = statfsSync(dirname(file))
    return bavail * bsize < FREE_BYTES_MIN
  } catch {
    return false
  }
}
