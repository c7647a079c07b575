import Database from 'better-sqlite3'
import { codeOf } from '../common/index.ts'

/**
 * Takes a lock that the kernel releases when this process ends, through SQLite, because Node.js has no file locks.
 * Returns the release function; undefined if another process holds the lock. Only Linux has pid namespaces.
 */
export function lockInKernel(file: string): (() => void) | undefined {
  let db: Database.Database | undefined
  try {
    if (process.platform === 'linux') db = new Database(file, { timeout: 0 })
    db?.exec('PRAGMA journal_mode = MEMORY; BEGIN IMMEDIATE')
  } catch (error) {
    db?.close()
    // After any other error the lock file decides alone, and reports a fault of the folder.
    if (codeOf(error) === 'SQLITE_BUSY') return undefined
  }
  return () => void db?.close()
}
