import { createHash } from 'node:crypto'
import { closeSync, fsyncSync, openSync } from 'node:fs'
import Database from 'better-sqlite3'
import { readJson, SwarmError } from '../../common/index.ts'
import type { Revision } from '../../knowledge/index.ts'
import type { About, BackupManifest, BackupMethods, BackupOptions } from './backup.ts'
import { checkHeader, faultIn, readHeader } from './connection.ts'
import { explain, isDamage } from './database-file.ts'
import { knowledgeLayout, type RevisionRow, storedRevision } from './knowledge-schema.ts'
import { hostWorker, wireError, type WireResult, type WorkerCall } from './worker.ts'

/** The oldest format of a backup. */
const FORMAT_MIN = 3
/** Limit of the bodies in one page, bytes: both threads hold a page in memory. */
const PAGE_BYTES_MAX = 4 * 1024 * 1024

const damaged = (file: string, why: string): SwarmError =>
  new SwarmError('SWARM_STORE_CORRUPT', `the backup ${file} is damaged: ${why}`, 'Use another backup.')

const noBackup = (file: string, why: string): SwarmError =>
  new SwarmError('SWARM_BAD_INPUT', `${file} is not a backup: ${why}`, 'Use a file written by `mcp-swarm backup`.')

/** Verifies a finished copy, and makes it a single file: without a WAL, and with its manifest inside. */
function seal(file: string, about: About): BackupManifest {
  const db = new Database(file, { fileMustExist: true })
  try {
    db.pragma('journal_mode = DELETE')
    check(db, file)
    const manifest: BackupManifest = { v: 1, ...about, ...summaryOf(db) }
    db.exec('DROP TABLE IF EXISTS backup; CREATE TABLE backup (manifest TEXT NOT NULL) STRICT')
    db.prepare('INSERT INTO backup VALUES (?)').run(JSON.stringify(manifest))
    return manifest
  } finally {
    db.close()
    sync(file)
  }
}

/** Throws SWARM_BAD_INPUT for a file that is no backup, SWARM_STORE_CORRUPT for a changed one. */
function openBackup(file: string): { readonly db: Database.Database; readonly manifest: BackupManifest } {
  const header = readHeader(file)
  if (!header) throw noBackup(file, 'it is not a database')
  if (header.applicationId !== knowledgeLayout.applicationId) throw noBackup(file, 'it is another kind of database')
  checkHeader(file, knowledgeLayout)
  if (header.version < FORMAT_MIN) throw noBackup(file, `it has the format ${header.version}`)
  const db = new Database(file, { readonly: true, fileMustExist: true })
  try {
    const manifest = manifestIn(db, file)
    check(db, file)
    const { digest, revisions } = summaryOf(db)
    if (revisions !== manifest.revisions)
      throw damaged(file, `it has ${revisions} revisions instead of ${manifest.revisions}`)
    if (digest !== manifest.digest) throw damaged(file, 'its revisions do not match the checksum in its manifest')
    return { db, manifest }
  } catch (thrown) {
    db.close()
    throw isDamage(thrown) ? damaged(file, (thrown as Error).message) : thrown
  }
}

/** Returns a function that reads the revisions page by page. */
function pagesOf(db: Database.Database): BackupMethods['page'] {
  const rows = db.prepare<[number, number], RevisionRow>('SELECT * FROM revisions WHERE row > ? ORDER BY row LIMIT ?')
  return (after, limit) => {
    const revisions: Revision[] = []
    let row = after
    let bad = 0
    let bytes = 0
    for (const found of rows.iterate(after, limit)) {
      bytes += Buffer.byteLength(found.body)
      if (row !== after && bytes > PAGE_BYTES_MAX) break
      row = found.row
      try {
        revisions.push(storedRevision(found).revision)
      } catch (thrown) {
        if (!isDamage(thrown)) throw thrown
        bad += 1
      }
    }
    return { row, revisions, damaged: bad, end: row === after }
  }
}

function manifestIn(db: Database.Database, file: string): BackupManifest {
  if (db.prepare("SELECT 1 FROM sqlite_schema WHERE name = 'backup'").get() === undefined)
    throw noBackup(file, 'it is the database of a node; to restore it, copy it back to its place')
  const text = db.prepare<[], string>('SELECT manifest FROM backup').pluck().get() ?? ''
  const manifest = readJson(text) as BackupManifest | null | undefined
  if (manifest?.v === 1 && typeof manifest.digest === 'string') return manifest
  throw damaged(file, 'its manifest is invalid')
}

function check(db: Database.Database, file: string): void {
  db.pragma('cell_size_check = ON')
  const fault = faultIn(db)
  if (fault !== undefined) throw damaged(file, fault)
}

/** Summarises a copy for its manifest. Revisions are counted from the rows themselves. */
function summaryOf(db: Database.Database): Pick<BackupManifest, 'revisions' | 'items' | 'heads' | 'digest'> {
  const hash = createHash('sha256')
  const rows = db.prepare<[], Pick<RevisionRow, 'row' | 'item' | 'origin' | 'seq' | 'crc'>>(
    'SELECT row, item, origin, seq, crc FROM revisions ORDER BY row',
  )
  let revisions = 0
  for (const { crc, item, origin, row, seq } of rows.iterate()) {
    hash.update(`${row} ${item} ${origin} ${seq} ${crc}\n`)
    revisions += 1
  }
  const heads = db.prepare<[], BackupManifest['heads'][number]>(
    'SELECT origin, min(seq), max(seq), count(*) FROM revisions GROUP BY origin ORDER BY origin',
  )
  const items = db.prepare<[], number>("SELECT value FROM counters WHERE name = 'items'").pluck().get() ?? 0
  return { revisions, items, heads: heads.raw().all(), digest: hash.digest('hex') }
}

function sync(file: string): void {
  const fd = openSync(file, 'r+')
  try {
    fsyncSync(fd)
  } finally {
    closeSync(fd)
  }
}

hostWorker<WorkerCall<BackupMethods>>(({ file, seal: about }: BackupOptions) => {
  if (about) return { service: { answer: () => [], close: () => {} }, state: seal(file, about) }
  const { db, manifest } = openBackup(file)
  const page = pagesOf(db)
  const answer = ({ args }: WorkerCall<BackupMethods>): WireResult => {
    try {
      return { ok: true, value: page(...args) }
    } catch (thrown) {
      return { ok: false, error: wireError(explain(thrown, file)) }
    }
  }
  return { service: { answer: (requests) => requests.map(answer), close: () => void db.close() }, state: manifest }
})
