import { writeFileSync } from 'node:fs'
import { dirname } from 'node:path'
import Database from 'better-sqlite3'
import { codeOf } from '../../common/index.ts'
import { makeDirectory, stateError } from '../../common/files/index.ts'
import { isLocked } from './database-file.ts'

/**
 * Takes a lock that the kernel releases when this process ends, through SQLite, because Node.js has no file locks.
 * Returns the release function; undefined if another process holds the lock. Only Linux has pid namespaces.
 */
export function lockInKernel(file: string): (() => void) | undefined {
  if (process.platform !== 'linux') return () => {}
  try {
    return lock(file)
  } catch (first) {
    // SQLite itself cannot be loaded, which is no fault of the folder.
    if (codeOf(first) === 'ERR_DLOPEN_FAILED') throw first
    try {
      makeDirectory(dirname(file))
      // SQLite locks no file with garbage in it. It is emptied and not replaced, so the lock of a holder stays on it.
      writeFileSync(file, '', { mode: 0o600 })
      return lock(file)
    } catch (error) {
      throw stateError(`the lock ${file}`, error)
    }
  }
}

function lock(file: string): (() => void) | undefined {
  const db = new Database(file, { timeout: 0 })
  try {
    // The write is never committed; it fails on a read-only file, which SQLite would open without the lock.
    db.exec('PRAGMA journal_mode = MEMORY; BEGIN IMMEDIATE; PRAGMA user_version = 0')
    return () => void db.close()
  } catch (error) {
    db.close()
    if (isLocked(error)) return undefined
    throw error
  }
}
