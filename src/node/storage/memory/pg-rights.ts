import { sql } from 'kysely'
import { type MemoryDb, rowsOf } from './dialect.ts'

/** Names of our tables; other programs may have tables that begin with `memory_` too. */
const TABLES = '^memory_(versions|vectors|migrations|expiry|near_[0-9a-f]{12}_[0-9]+(_half)?)$'

/**
 * Revokes the rights of Supabase's web API on the tables that this user owns. Supabase grants every new table in
 * `public` to the roles `anon` and `authenticated`, and the key of `anon` is published in web pages. The API
 * logs in as `authenticator`; without that member, roles of these names have another purpose.
 */
export async function revokeWebAccess(db: MemoryDb): Promise<void> {
  const grants = await rowsOf(
    db,
    sql<{ name: string; role: string }>`
      SELECT DISTINCT c.relname AS name, r.rolname AS role
      FROM pg_class c, aclexplode(c.relacl) a JOIN pg_roles r ON r.oid = a.grantee
      WHERE c.relkind = 'r' AND c.relname ~ ${TABLES} AND pg_table_is_visible(c.oid) AND pg_has_role(c.relowner, 'USAGE')
        AND r.rolname IN ('anon', 'authenticated') AND r.oid <> c.relowner AND r.rolname <> current_user
        AND EXISTS (SELECT 1 FROM pg_auth_members WHERE roleid = r.oid AND member = to_regrole('authenticator'))`,
  )
  for (const { name, role } of grants)
    // One change of a table's rights at a time: the server refuses concurrent ones.
    await sql`DO $$ BEGIN PERFORM pg_advisory_xact_lock(hashtext(${sql.lit(name)}));
      REVOKE ALL ON ${sql.table(name)} FROM ${sql.id(role)} CASCADE; END $$`.execute(db)
}
