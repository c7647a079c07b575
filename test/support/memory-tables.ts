import { type Kysely, sql } from 'kysely'
import { migrate, MIGRATIONS } from '../../src/node/storage/memory/migrations.ts'
import type { Backend } from '../../src/node/storage/memory/tables.ts'

/**
 * Rows of the tables of each version: statements recorded when the version was released, which never change.
 * `ROWS[n]` fits tables after n migrations.
 */
export const ROWS: readonly (readonly string[])[] = [
  [],
  [
    `INSERT INTO memory_versions (question_id, rev, realm, newest, forgotten, pinned, question, response, context, tags,
       project, visibility, model, tokens, source, agent, node, created, updated, content)
     VALUES ('old', 1, 'p:p1', 0, 0, 0, 'a question', 'first', NULL, '["t"]', 'p1', 'project', NULL, 7, 'api', NULL, 'n1', 1, 1, 'c1'),
       ('old', 2, 'p:p1', 1, 0, 1, 'a question', 'second', 'some', '["t"]', 'p1', 'project', 'm', NULL, 'mcp', 'a', 'n2', 1, 2, 'c2')`,
  ],
]

/** Adds the columns that only PostgreSQL's tables have and that have no default. */
const withTerms = (statement: string): string =>
  statement.replace('content)', 'content, terms)').replaceAll(/('c\d+')\)/g, "$1, '')")

/** Creates the tables and rows of an older version. */
export async function tablesOf(db: Kysely<unknown>, backend: Backend, version: number): Promise<void> {
  if (version > 0) await migrate(db, backend, 1, MIGRATIONS.slice(0, version))
  for (const statement of ROWS[version] ?? [])
    await sql.raw(backend === 'sqlite' ? statement : withTerms(statement)).execute(db)
}
