import { WEIGHT } from '../occurrence.ts'
import { PRISMA_REASON } from '../parse/exception.ts'
import { type ContextReader, continued, endOf, indexBelow, type Tool } from '../parse/tool.ts'

const PSQL = String.raw`^(?:(?<tool>psql):(?<file>[^:\n]{1,200}):(?<line>\d{1,7}): |.{0,160}\] (?:\S{1,80} )?|\S{1,80}@\S{1,80} |.{0,60}: )?`

/** Prisma's errors for a migration that failed, for whatever reason. */
const FAILED_MIGRATION = /^P30(?:06|18)$/
const MIGRATION_LINES_MAX = 16

/** Reads the message below a code of Prisma. That of a failed migration is the reason below its last heading. */
const readPrismaMessage: ContextReader = (draft, lines, at) => {
  const below = lines.slice(at + 1, at + MIGRATION_LINES_MAX)
  const hasReason = FAILED_MIGRATION.test(draft.code ?? '') || below[0] === 'Error:'
  const heading = hasReason ? below.findLastIndex((line) => /^(?:Database error|Error):$/.test(line)) : -1
  const reason = heading < 0 ? '' : (below[heading + 1] ?? '').trim().replace(/^(?:db error: )?ERROR: +/, '')
  if (reason !== '') return { ...draft, message: reason, end: at + heading + 3 }
  return { ...draft, message: draft.message || (below[0] || (below[1] ?? '')).trim().replace(/^error: /, '') }
}

/** Reads the reason below a failed call and its source, where a program has printed only the message. */
const readPrismaCall: ContextReader = (draft, lines, at) => {
  const row = indexBelow(lines, at + 1, PRISMA_REASON, CALL_LINES_MAX)
  return row === undefined
    ? undefined
    : { ...draft, message: (lines[row] ?? '').replace(/^error: /, ''), end: row + 1 }
}
const CALL_LINES_MAX = 40

export const databases: readonly Tool[] = [
  {
    names: 'mysql mariadb mysqldump mysqladmin mysqld',
    standalone: 'mysql',
    family: 'sql',
    language: 'sql',
    isCompiler: true,
    errors: [
      /^(?:ERROR )?(?<code>\d{3,4}) \([0-9A-Z]{5}\)(?: at line \d+)?(?: in file: '[^']{1,200}')?: (?<message>.*)$/,
      /^(?:mysql\w{0,10}|mariadb[\w-]{0,12}): (?!command not found|ready for connections)(?:Got error: (?<code>\d{4}): |\[ERROR\] |error: )?(["'](?=.{3,400}["'](?: when |$)))?(?<message>.{3,400}?)\2(?: when (?:trying to connect|doing .{1,40}|executing .{1,200}))?$/,
      // phpMyAdmin, Navicat, HeidiSQL and DBeaver.
      /^(?:#|\[Err\] |\/\* SQL Error \(|SQL Error \[)(?<code>\d{4})(?: - |\): |\] \[\w{5}\]: )(?<message>.{3,400}?)(?: \*\/)?$/,
      /\[ERROR\] \[(?<code>MY-\d{6})\] \[\w{1,20}\] (?<message>.{3,400})/,
    ],
  },
  {
    names: 'sqlite sqlite3',
    standalone: 'sqlite3',
    family: 'sql',
    language: 'sql',
    // The phase and the numeric result code do not describe the problem.
    aside: /^(?:in prepare, |stepping, )| \(\d{1,4}\)$/g,
    errors: [
      /^(?:Parse|Runtime) error near line (?<line>\d{1,7}): (?<message>.{3,400})/,
      // Other programs have these labels too.
      /^(?:(?:Parse|Runtime) error: |Error: (?:near line \d{1,7}: )?)(?<message>(?:in prepare, |stepping, )?(?:no such (?:table|column|function|module|index|savepoint|collation|trigger|view|window|vfs)|near "|UNIQUE|NOT NULL|FOREIGN KEY|CHECK|table |unable to open|database (?:is locked|disk image|or disk|table is|schema )|file is |attempt to write|incomplete input|datatype|disk I\/O|too many (?:SQL|columns|terms|attached|levels of trigger)|unrecognized token|wrong number|ambiguous column|duplicate column|row value|sub-select|malformed (?:JSON|database|MATCH)|index \S+ already|misuse|(?<!^Error: )(?:cannot |too many|malformed|index |syntax)|cannot (?:open "|start a trans|commit|rollback|VACUUM)|view |\d+ values for|foreign key|UPSERT|no tables|sqlite).{0,400})/,
    ],
  },
  {
    names: 'redis redis-cli redis-server valkey',
    standalone: 'redis-cli',
    aside: /^AUTH failed: /g,
    errors: [
      /^\(error\) (?<message>(?:ERR |(?<code>[A-Z]{3,20}) ).{3,400})/,
      [
        /^\*{3} FATAL CONFIG FILE ERROR/,
        (draft, lines, at) => {
          const reason = endOf(lines, at + 1, /^(?:Reading the configuration file|>>> )/, 2)
          return { ...draft, message: lines[reason] ?? '', end: reason + 1 }
        },
      ],
      /^(?:\d+:\w .{10,30} [#*] |Warning: )?(?<message>(?:AUTH failed: |Could not connect to Redis at |Failed listening on port|(?<code>WRONGPASS|NOAUTH|WRONGTYPE|MISCONF|OOM(?= command)) ).{0,400})/,
    ],
  },
  {
    names: 'mongodb mongosh mongo mongod mongoose',
    errors: [
      /^(?:Uncaught:? ?)?(?<type>Mongo\w{0,40}Error)(?:\[(?<operation>\w{1,60})\])?: (?:(?<code>E\d{5}) )?(?<message>.{3,400})/,
    ],
  },
  {
    names: 'dbt',
    errors: [
      [
        /^(?:[\d:]{8}|dbt\.\S{1,80}:)? {0,4}(?:Database|Compilation|Runtime|Parsing) Error(?: in \w{1,20} \S{1,200} \((?<file>\S{1,300})\))?$/,
        (draft, lines, at) => {
          const message = lines[at + 1]?.trim()
          // Other programs print such headings too, but without a model or an indented reason.
          const isOwn = draft.file !== undefined || lines[at + 1]?.startsWith('  ')
          return message && isOwn ? continued({ ...draft, message }, lines, at + 1) : undefined
        },
      ],
    ],
  },
  {
    names: 'prisma',
    family: 'javascript',
    language: 'javascript',
    errors: [
      [/^(?:Error: )?(?:Error code: )?(?<code>P[1-6]\d{3})(?:: (?<message>.{3,400})|$)/, readPrismaMessage],
      [/^Invalid `\S{1,200}` invocation(?: in|:)$/, readPrismaCall],
    ],
  },
  {
    names: 'postgres psql postgresql pg node-postgres pg_dump pg_restore createdb dropdb psycopg2',
    standalone: 'psql',
    versions: { postgres: /\bPostgreSQL <V>\b/ },
    family: 'sql',
    language: 'sql',
    // The level that a client repeats, and the position in the statement.
    aside: /^\s*(?:FATAL|ERROR): {2}| at character \d+$/g,
    errors: [
      [
        // The address stays if the reason is the system's, which is the same for every service.
        /^(?<tool>psql|createdb|dropdb|createuser|pg_\w{1,20}|vacuumdb|reindexdb|pgbench)(?::[^:\n]{1,200}:\d{1,7})?: error: (?:\\connect: )?(?:connection to (?:server|database) .{1,300}? failed: (?!Connection (?:refused|timed out)|No route|No such file|Permission denied))?(?<message>(?!\w+ \w+ failed: ERROR).*)$/,
        // In `pg_dump | pg_restore`, the second error follows from the first.
        (draft) => (draft.tool === 'pg_dump' ? { ...draft, weight: WEIGHT.tool + 1 } : draft),
      ],
      new RegExp(
        `${PSQL}(?:ERROR|FATAL|PANIC): {2}(?! |Error installing )(?:(?<code>[0-9A-Z]{5}): )?(?<message>.*)$`,
      ),
      [
        /^(?:"root" execution of the PostgreSQL server is not permitted|(?:pg_ctl|initdb|postgres)(?:: error)?: cannot be run as root)/,
        'PostgreSQL cannot be run as root',
      ],
    ],
  },
]
