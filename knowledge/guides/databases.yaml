- id: postgres-search
  title: Add full-text search with PostgreSQL
  goal: Users find texts by their words, in any inflected form, ranked by relevance, without another server.
  also: [search feature for articles or products, find text in the database, replace LIKE queries]
  for: { postgresql: '>=12' }
  tags: [postgresql, search, sql]
  fits: Up to a few million documents in supported languages.
  steps:
    - do: "Add a generated column: `search tsvector generated always as (setweight(to_tsvector('english', coalesce(title, '')), 'A') || setweight(to_tsvector('english', coalesce(body, '')), 'B')) stored`."
      why: A generated column is always in sync with the text.
      files: [migrations]
      check: { sql: 'tsvector' }
      beware: ['Adding it rewrites the table; on a large one, fill a plain column in batches.']
    - do: Add a GIN index on the column, with `concurrently` on a live table.
      files: [migrations]
      check: { sql: 'using gin *\(.*(search|tsv)' }
    - do: "Search with `search @@ websearch_to_tsquery('english', $1)`, and order by `ts_rank`."
      files: [src]
      check: { any: 'websearch_to_tsquery' }
    - do: Add `pg_trgm` for names and misspelled words.
      files: [migrations]
      check: { sql: 'pg_trgm' }
    - do: Test the plan with `explain`; with many rows it should show a bitmap scan of the index.
      files: [test]
      check: { any: '(explain|EXPLAIN) ', with: 'tsquery|Bitmap' }
  done: [Another form of a word finds the text, A search takes milliseconds]
  instead:
    { a search engine such as OpenSearch or Meilisearch: you need facets and suggestions over many millions of texts }

- id: postgres-rename-column
  title: Rename or change a PostgreSQL column without downtime
  goal: Old and new versions of the program work during the whole change, and no request waits for a lock.
  also: [zero-downtime schema change, expand and contract migration, change a column type in production]
  for: { postgresql: '>=12' }
  tags: [postgresql, migrations, downtime, deploy]
  steps:
    - do: Add the new column without a volatile default. Set `lock_timeout` to a few seconds, and retry if it expires.
      why: A schema change that waits for a lock blocks every query queued behind it.
      files: [migrations]
      check: { sql: 'lock_timeout' }
    - do: Deploy a version that writes both columns and reads the old one, or let a trigger copy whichever was written to the other.
      files: [src, migrations]
      check: { sql: 'new\.[a-z_]+ *:?= *(coalesce\()?new\.' }
      beware: [A trigger that always copies old to new discards writes to the new column.]
    - do: Backfill old rows in batches of a few thousand, each in its own transaction.
      files: [scripts/backfill.sql]
      check: { sql: 'update [a-z_."]+( set |$)', with: 'backfill|limit |batch' }
      beware: [A single update of all rows bloats the table and holds its locks until the end.]
    - do: Compare both with `is distinct from`. Give the new column the old one's constraints and indexes (`not valid`, then validate; `concurrently`), and deploy a version that reads it.
      files: [src]
      check: { any: '(where|WHERE) .*(is distinct from|IS DISTINCT FROM)' }
    - do: Drop the old column's `not null`, and stop writing it. In a later release, drop it and the trigger in one transaction, and give its default to the new column.
      files: [migrations]
      check: { sql: 'drop column' }
      beware: [A leftover trigger makes every write fail.]
  done: [No request failed during the change, The old column is gone]
  instead: { one migration in a maintenance window: an outage of minutes is fine }

- id: postgres-backup
  title: Back up PostgreSQL and practice the restore
  goal: A backup is made every day, stored off-site, and known to work because it is restored regularly.
  also: [database dumps, disaster recovery, scheduled pg_dump]
  for: { postgresql: '>=12' }
  tags: [postgresql, backup, restore]
  fits: Databases up to a few hundred gigabytes. For larger ones, or to lose at most minutes of data, use continuous archiving (pgBackRest).
  steps:
    - do: Write a script that runs `pg_dump --format=custom` and, for the roles, `pg_dumpall --globals-only` into new files, and fails when any part of it fails.
      files: [scripts/backup.sh]
      check: { any: 'pg_dump' }
      beware: ['`pg_dump | gzip` succeeds when pg_dump fails, unless `set -o pipefail` is on.']
    - do: Run it daily from a timer, and copy the encrypted files to another account or provider.
      why: An attacker on the server must not reach the backups.
      files: [deploy/backup.timer]
      check: { any: 'OnCalendar|kind: CronJob|\* \* \*.*(backup|dump)' }
    - do: Delete old files by a retention policy (7 days, 4 weeks, 12 months).
      files: [scripts/backup.sh]
      check: { any: '-mtime|--keep-(daily|last)|[Ll]ifecycle[-_]?([Rr]ule|[Cc]onfiguration)' }
    - do: 'Every week, restore on an empty server from a script: the roles with `psql`, then the newest dump with `pg_restore --exit-on-error`. Count the rows of important tables.'
      files: [scripts/restore-test.sh]
      check: { any: 'pg_restore' }
    - do: Alert when there has been no new backup for 26 hours.
      files: [monitoring/alerts.yml]
      check: { notes: '[Bb]ackup.{0,40}([_ ]age|[Mm]issing|[Tt]oo ?[Oo]ld)' }
  done: [Last week's restore succeeded, A missing backup is noticed]

- id: postgres-tenants
  title: Separate tenants in one PostgreSQL database with row-level security
  goal: Each customer sees only their own rows, even when a query forgets to filter by tenant.
  also: [multi-tenancy, tenant isolation, SaaS data separation]
  for: { postgresql: '>=12' }
  tags: [postgresql, security, tenants, saas]
  steps:
    - do: Give every table with customer data a `tenant_id not null` column, first in its primary key or indexes.
      files: [migrations]
      check: { sql: 'tenant_id' }
    - do: "Apply `enable row level security` and `force row level security`, with a policy `using (tenant_id = current_setting('app.tenant')::uuid)`."
      files: [migrations]
      check: { sql: 'row level security' }
      beware:
        [
          'Superusers and roles with BYPASSRLS ignore policies, as do table owners unless they are forced; give the app its own role.',
        ]
    - do: "Begin each transaction with `select set_config('app.tenant', $1, true)`."
      why: With `true`, the setting ends with the transaction and does not leak into pooled connections.
      files: [src/db]
      check: { any: "set_config\\(" }
    - do: Test each table as one tenant while it holds another tenant's rows. Loop over `pg_tables` to find tables without a policy.
      files: [test]
      check: { any: 'pg_policies|pg_tables|relrowsecurity' }
  done: [A query without a condition returns only the tenant's rows, A new table without a policy fails the tests]
  instead: { a schema or database per tenant: you have a few large customers }

- id: postgres-audit
  title: Keep a history of changed rows in PostgreSQL
  goal: Every change records who made it, when, and the previous values.
  also:
    [audit log, change tracking, audit trail with triggers, who changed this record and when, see old values of a row]
  for: { postgresql: '>=12' }
  tags: [postgresql, audit, history]
  steps:
    - do: Create a table `audit_log` with time, user, table, operation, and the old and new row as `jsonb`.
      files: [migrations]
      check: { sql: 'table.*audit' }
    - do: Write one trigger function for all tables with `to_jsonb(old)` and `to_jsonb(new)`, and add it `after insert or update or delete`, `for each row`.
      why: Changes from scripts and manual edits are recorded too.
      files: [migrations]
      check: { sql: 'to_jsonb\(|row_to_json\(' }
    - do: "Tell the database who the current user is, at the start of each transaction: `select set_config('app.user', $1, true)`."
      files: [src/db]
      check: { any: 'set_config\(.app\.user' }
      beware: ["Read it with `current_setting('app.user', true)`, or changes without a user fail."]
    - do: Allow the app's role only to insert and read. Partition the table by month, and drop partitions past the retention period.
      files: [migrations]
      check: { sql: 'revoke|partition' }
      beware: [Passwords and personal data end up in the history; exclude those columns.]
  done: [A manual change in psql is recorded]

- id: postgres-slow-queries
  title: Find and speed up slow PostgreSQL queries
  goal: The most expensive queries are known, and each has an index or is rewritten.
  also: [database performance tuning, missing index, explain analyze, a query takes too long, the database is slow]
  for: { postgresql: '>=13' }
  tags: [postgresql, performance, index]
  steps:
    - do: Add `pg_stat_statements` to `shared_preload_libraries`, restart, create the extension, and list queries by `total_exec_time`.
      why: A query of 5 ms that runs a million times costs more than one of 5 s.
      files: [postgresql.conf]
      check: { notes: 'pg_stat_statements' }
    - do: Run the worst ones with `explain (analyze, buffers)` on production-like data. Look for sequential scans that discard most rows, and for row estimates that are far off.
      files: [docs/queries.md]
      check: { notes: '(explain|EXPLAIN) \(' }
      beware: ['`explain analyze` runs the statement; wrap updates in a transaction and roll it back.']
    - do: 'Add an index with `create index concurrently`: the equality columns first, then the range or sort column.'
      files: [migrations]
      check: { sql: 'concurrently' }
    - do: Set `log_min_duration_statement`, and drop indexes that `pg_stat_user_indexes` shows as never used.
      files: [postgresql.conf]
      check: { notes: 'log_min_duration_statement' }
  done: [Last week's worst query is no longer in the top ten]

- id: sqlite-app
  title: Use SQLite as the database of a small service
  goal: The service keeps its data in one file, with concurrent reads, safe writes and backups.
  also:
    [
      embedded database,
      SQLite in production,
      database without a server,
      keep data in one file without a database server,
    ]
  for: { sqlite: '>=3.35' }
  tags: [sqlite, database]
  fits: A single machine, with short write transactions.
  steps:
    - do: 'On each connection, set `journal_mode = WAL`, `busy_timeout = 5000`, `foreign_keys = ON` and `synchronous = NORMAL`.'
      why: Readers then do not wait for the writer, and foreign keys are off by default.
      files: [src/db]
      check: { any: 'journal_mode' }
    - do: Create tables as `STRICT`, and version the schema with `PRAGMA user_version`.
      files: [src/db]
      check: { any: 'user_version' }
    - do: Begin transactions that write with `BEGIN IMMEDIATE`.
      files: [src/db]
      check: { any: '(BEGIN|begin) (IMMEDIATE|immediate)|\.immediate\(|=.IMMEDIATE' }
      beware: [A transaction that reads first and writes later can fail at once with SQLITE_BUSY.]
    - do: 'Back up with `VACUUM INTO` or `.backup`, never by copying the file while it is in use.'
      files: [scripts/backup.sh]
      check: { any: '(vacuum into|VACUUM INTO)|[.]backup' }
      beware: [Do not put the database on a network file system; its locking is unreliable.]
  done: [Reads continue during a write, A backup opens and passes integrity_check]

- id: postgres-soft-delete
  title: Add soft delete to a PostgreSQL table
  goal: A deleted row is hidden, can be restored for some time, and is then removed for good.
  also: [soft delete records, trash bin with restore, archive rows instead of deleting them]
  for: { postgresql: '>=15' }
  tags: [postgresql, database]
  steps:
    - do: Add a column `deleted_at timestamptz`, and set it instead of running `DELETE`.
      files: [migrations]
      check: { sql: 'deleted_at' }
      beware: ['Foreign keys do not notice it: child rows stay visible unless you mark them too.']
    - do: Replace unique constraints by unique indexes with `WHERE deleted_at IS NULL`.
      why: Otherwise a deleted row keeps its name or mail address from being used again.
      files: [migrations]
      check: { sql: 'where .?deleted_at.? is null' }
      beware:
        ['Restoring a row then fails if its value was taken meanwhile, and `ON CONFLICT` needs the same `WHERE`.']
    - do: Read through a view of the rows that are not deleted, created `WITH (security_invoker = true)`.
      why: No query can then forget the condition, and row-level security still applies.
      files: [migrations]
      check: { sql: 'security_invoker' }
    - do: Remove rows that were deleted more than 30 days ago in a scheduled job.
      why: A hidden row is still personal data.
      files: [src]
      check: { any: 'deleted_at *<' }
  done: [A deleted row appears in no list, Its unique values can be used again]
  instead: { a table of deleted rows that a trigger fills: rows are rarely restored }

- id: postgres-vectors
  title: Add semantic search with embeddings in PostgreSQL
  goal: A question finds texts with the same meaning, also in other words.
  also: [RAG over our documents, vector similarity search, nearest neighbors with pgvector]
  for: { postgresql: '>=14' }
  tags: [postgresql, search, embeddings, pgvector, rag]
  steps:
    - do: Install pgvector on the server, and run `CREATE EXTENSION vector`.
      files: [migrations]
      check: { sql: 'create extension (if not exists )?.?vector' }
    - do: Split documents into passages of a few paragraphs. Store each with its source, the model's name and a column `vector(N)`, where N is the size of the model's embeddings.
      files: [migrations]
      check: { sql: '(vector|halfvec)\([0-9]+\)' }
      beware: ['Vectors of different models cannot be compared; a new model needs all embeddings again.']
    - do: Create an index `USING hnsw (embedding vector_cosine_ops)`.
      files: [migrations]
      check: { sql: 'using hnsw' }
      beware: ['The index takes at most 2,000 dimensions, or 4,000 with the type `halfvec`.']
    - do: Embed the question with the same model, and select with `ORDER BY embedding <=> $1 LIMIT 10`.
      files: [src]
      check: { any: 'embedding *<=>' }
      beware:
        [
          'A `WHERE` is applied after the index and may leave too few rows; set `hnsw.iterative_scan = strict_order` (pgvector 0.8).',
        ]
  done:
    [Twenty real questions find their passages, EXPLAIN shows the index, Users find only documents that they may read]
  instead: { full-text search: people search for names and codes }

- id: drizzle-start
  title: Set up Drizzle ORM
  goal: Drizzle derives types and SQL from your code.
  also: [typed Drizzle queries on PostgreSQL, drizzle-kit migrations, add Drizzle to a project]
  for: { drizzle-orm: '>=0.45' }
  tags: [node, drizzle, orm]
  steps:
    - do: Install `drizzle-orm` and `pg`, and for development `drizzle-kit` and `@types/pg`.
      files: [package.json]
      check: { dep: drizzle-kit }
    - do: Export each table of the schema as a `pgTable` from `drizzle-orm/pg-core`.
      files: [src/db/schema.ts]
      check: { js: '(pg|mysql|sqlite)Table\(' }
    - do: 'Export `defineConfig({ dialect: "postgresql", schema: "./src/db/schema.ts", dbCredentials: { url } })` as default, with the URL from the environment.'
      files: [drizzle.config.ts]
      check: { file: '*drizzle.config.*' }
    - do: Run `npx drizzle-kit generate`, read the SQL, and apply it with `npx drizzle-kit migrate`. Commit the folder.
      files: [drizzle]
      check: { run: "git grep --untracked -l prevId -- '*snapshot.json'" }
      beware: ['`drizzle-kit push` can drop data; avoid it in production.']
    - do: Create one `drizzle(url)` from `drizzle-orm/node-postgres` for all queries.
      files: [src/db/index.ts]
      check: { js: 'drizzle\(' }
      beware: ['`.where(undefined)` matches all rows, also in a delete.']
  done: [An empty database gets all tables, A misspelt column is a type error]
