- id: postgres-search
  title: Add full-text search with PostgreSQL
  goal: Users find texts by their words, in any form, best first, without another server.
  also: [search feature for articles or products, find text in the database, replace LIKE queries]
  for: { postgresql: '>=12' }
  tags: [postgresql, search, sql]
  fits: Up to some million texts in known languages.
  steps:
    - do: "Add a generated column: `search tsvector generated always as (setweight(to_tsvector('english', title), 'A') || setweight(to_tsvector('english', body), 'B')) stored`."
      why: It can never be older than the text.
      files: [migrations]
      check: { sql: 'tsvector' }
      beware: [Adding it rewrites the table; on a large one fill a plain column in portions.]
    - do: Add a GIN index on the column, with `concurrently` on a table in use.
      files: [migrations]
      check: { sql: 'using gin' }
    - do: "Search with `search @@ websearch_to_tsquery('english', $1)`, and order by `ts_rank`."
      files: [src]
      check: { any: 'websearch_to_tsquery' }
    - do: Add `pg_trgm` for names and misspelled words.
      files: [migrations]
      check: { sql: 'pg_trgm' }
    - do: Look at the plan with `explain`; it must show a bitmap scan of the index.
      files: [test]
      check: { any: 'ts_rank' }
  done: [A word in another form finds the text, A search takes milliseconds]
  instead: { a search engine such as OpenSearch or Meilisearch: you need facets and suggestions over many millions of texts }

- id: postgres-rename-column
  title: Rename or change a PostgreSQL column without downtime
  goal: Old and new versions of the program work during the whole change, and no request waits for a lock.
  also: [zero-downtime schema change, expand and contract migration, change a column type in production]
  for: { postgresql: '>=12' }
  tags: [postgresql, migrations, downtime, deploy]
  steps:
    - do: Add the new column without a default that must be computed, with `lock_timeout` set to a few seconds, and try again when it runs out.
      why: A change that waits for a lock makes every query after it wait too.
      files: [migrations]
      check: { sql: 'lock_timeout' }
    - do: Deploy a version that writes both columns and reads the old one. A trigger can do the writing.
      files: [src, migrations]
      check: { sql: 'trigger' }
    - do: Copy old rows in portions of some thousand, each in a transaction of its own.
      files: [scripts/backfill.sql]
      check: { sql: 'update ' }
      beware: [One update of all rows bloats the table and holds its locks until the end.]
    - do: Compare both columns, then deploy a version that reads the new one.
      files: [src]
      check: { sql: 'is distinct from' }
    - do: Drop the old column in a later release, when no running program names it.
      files: [migrations]
      check: { sql: 'drop column' }
  done: [No request failed during the change, The old column is gone]
  instead: { one migration in a maintenance window: an outage of minutes is fine }

- id: postgres-backup
  title: Back up PostgreSQL and practise the restore
  goal: A backup is made every day, kept elsewhere, and known to work because it is restored regularly.
  also: [database dumps, disaster recovery, scheduled pg_dump]
  for: { postgresql: '>=12' }
  tags: [postgresql, backup, restore]
  fits: Databases up to some hundred gigabytes. Larger ones, or a loss of minutes at most, want continuous archiving (pgBackRest).
  steps:
    - do: Write a script that runs `pg_dump --format=custom` into a new file, and fails when any part of it fails.
      files: [scripts/backup.sh]
      check: { any: 'pg_dump' }
      beware: ['`pg_dump | gzip` succeeds when pg_dump fails, unless `set -o pipefail` is on.']
    - do: Run it daily by a timer, and copy the file encrypted to another account or provider.
      why: An attacker on the server must not reach the backups.
      files: [deploy/backup.timer]
      check: { any: 'OnCalendar|kind: CronJob|\* \* \*.*(backup|dump)' }
    - do: Delete old files by rule (7 days, 4 weeks, 12 months).
      files: [scripts/backup.sh]
      check: { any: '-mtime|--keep-(daily|last)|[Ll]ifecycle[-_]?([Rr]ule|[Cc]onfiguration)' }
    - do: Restore the newest file into an empty database every week by a script with `pg_restore --exit-on-error`, and count the rows of important tables.
      files: [scripts/restore-test.sh]
      check: { any: 'pg_restore' }
    - do: Raise an alarm when there is no new backup for 26 hours.
      files: [monitoring/alerts.yml]
      check: { any: '[Bb]ackup.{0,40}([_ ]age|[Mm]issing|[Tt]oo ?[Oo]ld)' }
  done: [Last week's restore succeeded, A missing backup is noticed]

- id: postgres-tenants
  title: Separate tenants in one PostgreSQL database with row-level security
  goal: Each customer sees only their own rows, even when a query forgets to ask for them.
  also: [multi-tenancy, tenant isolation, SaaS data separation]
  for: { postgresql: '>=12' }
  tags: [postgresql, security, tenants, saas]
  steps:
    - do: Give every table of customers a column `tenant_id not null`, first in its primary key or indexes.
      files: [migrations]
      check: { sql: 'tenant_id' }
    - do: "Switch on `enable row level security` and `force row level security`, with a policy `using (tenant_id = current_setting('app.tenant')::uuid)`."
      files: [migrations]
      check: { sql: 'row level security' }
      beware: [Superusers and owners of a table pass by its policies; the program needs a role of its own.]
    - do: "Begin each transaction with `select set_config('app.tenant', $1, true)`."
      why: With `true` it ends with the transaction, and does not stay in the pool.
      files: [src/db]
      check: { any: "set_config\\(" }
    - do: Test each table as one tenant with rows of another; a loop over `pg_tables` finds tables without a policy.
      files: [test]
      check: { any: 'pg_policies|pg_tables|relrowsecurity' }
  done: [A query without a condition returns only the tenant's rows, A new table without a policy fails the tests]
  instead: { a schema or database per tenant: there are few and large customers }

- id: postgres-audit
  title: Keep a history of changed rows in PostgreSQL
  goal: For every change it is known who made it, when, and what stood there before.
  also: [audit log, change tracking, audit trail with triggers, who changed this record and when, see old values of a row]
  for: { postgresql: '>=12' }
  tags: [postgresql, audit, history]
  steps:
    - do: Make a table `audit_log` with time, user, table, operation, and the old and new row as `jsonb`.
      files: [migrations]
      check: { sql: 'audit' }
    - do: Write one trigger function for all tables with `to_jsonb(old)` and `to_jsonb(new)`, and add it `after insert or update or delete`.
      why: Changes by scripts and by hand are recorded too.
      files: [migrations]
      check: { sql: 'to_jsonb\(|row_to_json\(' }
    - do: "Tell the database who acts, at the start of each transaction: `select set_config('app.user', $1, true)`."
      files: [src/db]
      check: { any: 'set_config\(.app\.user' }
    - do: Allow the program's role to insert and read, and nothing else. Split the table by month, and drop what may not be kept.
      files: [migrations]
      check: { sql: 'revoke|partition' }
      beware: [Passwords and personal data end up in the history; leave such columns out.]
  done: [A change by hand in psql is recorded]

- id: postgres-slow-queries
  title: Find and speed up slow PostgreSQL queries
  goal: The queries that cost most are known, and each has an index or a better form.
  also: [database performance tuning, missing index, explain analyze, a query takes too long, the database is slow]
  for: { postgresql: '>=13' }
  tags: [postgresql, performance, index]
  steps:
    - do: Load `pg_stat_statements`, and list queries by `total_exec_time`.
      why: A query of 5 ms that runs a million times costs more than one of 5 s.
      files: [postgresql.conf]
      check: { any: 'pg_stat_statements' }
    - do: Run the worst with `explain (analyze, buffers)` on data like that in production; look for sequential scans that throw most rows away, and for estimates that are far off.
      files: [docs/queries.md]
      check: { any: '(explain|EXPLAIN) \(' }
      beware: ['`explain analyze` runs the statement; put updates into a transaction and roll it back.']
    - do: Add an index with the columns compared by `=` first, then the one of the range or order, with `create index concurrently`.
      files: [migrations]
      check: { sql: 'concurrently' }
    - do: Set `log_min_duration_statement`, and drop indexes that `pg_stat_user_indexes` shows as never used.
      files: [postgresql.conf]
      check: { any: 'log_min_duration_statement' }
  done: [The worst query of last week is no longer among the first ten]

- id: sqlite-app
  title: Use SQLite as the database of a small service
  goal: The service keeps its data in one file, with concurrent reads, safe writes and backups.
  also: [embedded database, SQLite in production, database without a server, keep data in one file without a database server]
  for: { sqlite: '>=3.35' }
  tags: [sqlite, database]
  fits: One machine writes, and writes are short.
  steps:
    - do: 'Set at each connection `journal_mode = WAL`, `busy_timeout = 5000`, `foreign_keys = ON` and `synchronous = NORMAL`.'
      why: Readers then do not wait for the writer, and foreign keys are off unless asked for.
      files: [src/db]
      check: { any: 'journal_mode' }
    - do: Create tables as `STRICT`, and number the schema with `PRAGMA user_version`.
      files: [src/db]
      check: { any: 'user_version' }
    - do: Begin transactions that write with `BEGIN IMMEDIATE`.
      files: [src/db]
      check: { any: '(BEGIN|begin) (IMMEDIATE|immediate)|\.immediate\(|=.IMMEDIATE' }
      beware: [A transaction that reads first and writes later can fail at once with SQLITE_BUSY.]
    - do: 'Back up with `VACUUM INTO` or `.backup`, never by copying the file while it is in use.'
      files: [scripts/backup.sh]
      check: { any: '(vacuum into|VACUUM INTO)|[.]backup' }
      beware: [Not on a network file system; its locks cannot be trusted.]
  done: [Reads go on during a write, A backup opens and passes integrity_check]
