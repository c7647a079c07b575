import { sql } from 'kysely'
import { SwarmError } from '../../../common/index.ts'
import { type MemoryDb, rowsOf } from './dialect.ts'
import type { Backend } from './tables.ts'

type Migration = (db: MemoryDb, backend: Backend) => Promise<void>

/** The first tables. SQLite searches words with FTS5, PostgreSQL with a column of lexemes. */
async function v1(db: MemoryDb, backend: Backend): Promise<void> {
  const isLite = backend === 'sqlite'
  const int = isLite ? 'integer' : 'bigint'
  const bytes = isLite ? 'blob' : 'bytea'
  const id = isLite ? 'integer PRIMARY KEY AUTOINCREMENT' : 'bigint PRIMARY KEY GENERATED ALWAYS AS IDENTITY'
  const end = isLite ? ' STRICT' : ''
  for (const statement of [
    `CREATE TABLE memory_versions (id ${id}, question_id text NOT NULL, rev integer NOT NULL, realm text NOT NULL,
      newest integer NOT NULL, forgotten integer NOT NULL, pinned integer NOT NULL, question text NOT NULL,
      response text NOT NULL, context text, tags text NOT NULL, project text, visibility text NOT NULL, model text,
      tokens ${int}, source text NOT NULL, agent text, node text NOT NULL, created ${int} NOT NULL,
      updated ${int} NOT NULL, content text NOT NULL)${end}`,
    `CREATE TABLE memory_vectors (id ${id}, version ${int} NOT NULL REFERENCES memory_versions (id) ON DELETE CASCADE,
      space text NOT NULL, signs ${bytes} NOT NULL, vals ${bytes} NOT NULL)${end}`,
    'CREATE UNIQUE INDEX memory_versions_key ON memory_versions (question_id, rev)',
    'CREATE UNIQUE INDEX memory_versions_newest ON memory_versions (question_id, realm) WHERE newest = 1',
    'CREATE INDEX memory_versions_list ON memory_versions (updated, id) WHERE newest = 1',
    'CREATE INDEX memory_versions_project ON memory_versions (project, updated, id) WHERE newest = 1',
    'CREATE INDEX memory_versions_content ON memory_versions (content) WHERE newest = 1',
    'CREATE UNIQUE INDEX memory_vectors_key ON memory_vectors (version, space)',
    ...(isLite
      ? [
          `CREATE INDEX memory_vectors_space ON memory_vectors (space, id)`,
          `CREATE VIRTUAL TABLE memory_words USING fts5(terms, content='', contentless_delete=1, tokenize="unicode61 remove_diacritics 0 tokenchars '_'")`,
        ]
      : [
          'ALTER TABLE memory_versions ADD COLUMN terms tsvector NOT NULL',
          'CREATE INDEX memory_versions_terms ON memory_versions USING gin (terms) WHERE newest = 1',
          // Ids are not in commit order, so readers page by the id of the writing transaction.
          'ALTER TABLE memory_vectors ADD COLUMN writer xid8 NOT NULL DEFAULT pg_current_xact_id()',
          'CREATE INDEX memory_vectors_writer ON memory_vectors (space, writer)',
        ]),
  ])
    await sql.raw(statement).execute(db)
}

/** `MIGRATIONS[n]` upgrades version n to n + 1, in either database. Forward only; released ones are never edited. */
export const MIGRATIONS: readonly Migration[] = [v1]

/** Upgrades the tables, in a transaction that holds the lock. Throws SWARM_BAD_CONFIG if a newer program made them. */
export async function migrate(
  db: MemoryDb,
  backend: Backend,
  now: number,
  migrations: readonly Migration[] = MIGRATIONS,
): Promise<void> {
  const int = sql.raw(backend === 'sqlite' ? 'integer' : 'bigint')
  await sql`CREATE TABLE IF NOT EXISTS memory_migrations (version integer PRIMARY KEY, at ${int} NOT NULL)`.execute(
    db,
  )
  const found = await versionOf(db)
  if (found > migrations.length) throw newer(found, migrations.length)
  for (const [version, step] of migrations.entries())
    if (version >= found) {
      await step(db, backend)
      await sql`INSERT INTO memory_migrations (version, at) VALUES (${version + 1}, ${now})`.execute(db)
    }
}

/** Number of migrations applied to the tables. */
export async function versionOf(db: MemoryDb): Promise<number> {
  const rows = await rowsOf(
    db,
    sql<{ version: number | null }>`SELECT max(version) AS version FROM memory_migrations`,
  )
  return rows[0]?.version ?? 0
}

export const newer = (found: number, known: number): SwarmError =>
  new SwarmError(
    'SWARM_BAD_CONFIG',
    `the memory was created by a newer mcp-swarm (tables ${found}, this version knows ${known})`,
    'Update this node, or set `memory.url` to another database.',
  )
