import type { ToolRules } from '../parse/tool.ts'
import { PRISMA_REASON } from './shared.ts'

const PSQL = String.raw`^(?:(?<tool>psql):(?<file>[^:\n]{1,200}):(?<line>\d{1,7}): |.{0,160}\] (?:\S{1,80} )?|\S{1,80}@\S{1,80} |.{0,60}: )?`

export const databases: readonly ToolRules[] = [
  {
    names: 'mysql mariadb mysqldump mysqladmin mysqld',
    standalone: 'mysql',
    family: 'sql',
    language: 'sql',
    isCompiler: true,
    errors: [
      {
        pattern:
          /^(?:ERROR )?(?<code>\d{3,4}) \([0-9A-Z]{5}\)(?: at line \d+)?(?: in file: '[^']{1,200}')?: (?<message>.*)$/,
        example: "ERROR 1146 (42S02) at line 3: Table 'shop.prices' doesn't exist",
      },
      {
        pattern:
          /^(?:mysql\w{0,10}|mariadb[\w-]{0,12}): (?!command not found|ready for connections)(?:Got error: (?<code>\d{4}): |\[ERROR\] |error: )?(["'](?=.{3,400}["'](?: when |$)))?(?<message>.{3,400}?)\2(?: when (?:trying to connect|doing .{1,40}|executing .{1,200}))?$/,
        example: "mysqldump: Got error: 1049: Unknown database 'shop'",
      },
      // phpMyAdmin, Navicat, HeidiSQL and DBeaver.
      {
        pattern:
          /^(?:#|\[Err\] |\/\* SQL Error \(|SQL Error \[)(?<code>\d{4})(?: - |\): |\] \[\w{5}\]: )(?<message>.{3,400}?)(?: \*\/)?$/,
        example: "SQL Error [1146] [42S02]: Table 'shop.prices' doesn't exist",
      },
      {
        pattern: /\[ERROR\] \[(?<code>MY-\d{6})\] \[\w{1,20}\] (?<message>.{3,400})/,
        example: '0 [ERROR] [MY-010268] [Server] Unable to setup unix socket lock file.',
      },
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
      {
        pattern: /^(?:Parse|Runtime) error near line (?<line>\d{1,7}): (?<message>.{3,400})/,
        example: 'Parse error near line 1: near ";": syntax error',
      },
      // Other programs have these labels too.
      {
        pattern:
          /^(?:(?:Parse|Runtime) error: |Error: (?:near line \d{1,7}: )?)(?<message>(?:in prepare, |stepping, )?(?:no such (?:table|column|function|module|index|savepoint|collation|trigger|view|window|vfs)|near "|UNIQUE|NOT NULL|FOREIGN KEY|CHECK|table |unable to open|database (?:is locked|disk image|or disk|table is|schema )|file is |attempt to write|incomplete input|datatype|disk I\/O|too many (?:SQL|columns|terms|attached|levels of trigger)|unrecognized token|wrong number|ambiguous column|duplicate column|row value|sub-select|malformed (?:JSON|database|MATCH)|index \S+ already|misuse|(?<!^Error: )(?:cannot |too many|malformed|index |syntax)|cannot (?:open "|start a trans|commit|rollback|VACUUM)|view |\d+ values for|foreign key|UPSERT|no tables|sqlite).{0,400})/,
        example: 'Error: in prepare, no such table: nope',
      },
    ],
  },
  {
    names: 'redis redis-cli redis-server valkey',
    standalone: 'redis-cli',
    aside: /^AUTH failed: /g,
    errors: [
      {
        pattern: /^\(error\) (?<message>(?:ERR |(?<code>[A-Z]{3,20}) ).{3,400})/,
        example: '(error) WRONGTYPE Operation against a key holding the wrong kind of value',
      },
      {
        pattern: /^\*{3} FATAL CONFIG FILE ERROR/,
        only: [{ below: 3, pattern: /^(?!Reading the configuration file|>>> )(?<message>.+)/ }],
        example: '*** FATAL CONFIG FILE ERROR (Redis 7.0.15) ***\nBad directive or wrong number of arguments',
      },
      {
        pattern:
          /^(?:\d+:\w .{10,30} [#*] |Warning: )?(?<message>(?:AUTH failed: |Could not connect to Redis at |Failed listening on port|(?<code>WRONGPASS|NOAUTH|WRONGTYPE|MISCONF|OOM(?= command)) ).{0,400})/,
        example: 'Could not connect to Redis at 127.0.0.1:9: Connection refused',
      },
    ],
  },
  {
    names: 'mongodb mongosh mongo mongod mongoose',
    errors: [
      {
        pattern:
          /^(?:Uncaught:? ?)?(?<type>Mongo\w{0,40}Error)(?:\[(?<operation>\w{1,60})\])?: (?:(?<code>E\d{5}) )?(?<message>.{3,400})/,
        example: 'MongoNetworkError: connect ECONNREFUSED 127.0.0.1:27017',
      },
    ],
  },
  {
    names: 'dbt',
    errors: [
      {
        pattern:
          /^(?:[\d:]{8}|dbt\.\S{1,80}:)? {0,4}(?:Database|Compilation|Runtime|Parsing) Error(?: in \w{1,20} \S{1,200} \((?<file>\S{1,300})\))?$/,
        only: [{ below: 1, pattern: /^(?:[\d:]{8})? {2,}(?<message>\S.*)/ }],
        unfinished: true,
        example: 'Database Error in model orders (models/orders.sql)\n  column "price" does not exist',
      },
    ],
  },
  {
    names: 'prisma',
    family: 'javascript',
    language: 'javascript',
    errors: [
      // The reason for a failed migration stands below its last heading.
      {
        pattern: /^(?:Error: )?(?:Error code: )?(?<code>P[1-6]\d{3})(?:: (?<message>.{3,400})|$)/,
        only: [
          {
            below: 15,
            last: true,
            after: /^(?:Database error|Error):$/,
            pattern: /^\s*(?:(?:db error: )?ERROR: +)?(?<message>\S.*)/,
          },
        ],
        example: 'Error: P3006\nError:\nThe underlying table for model `Order` does not exist.',
      },
      {
        pattern: /^(?:Error: )?(?:Error code: )?(?<code>P[1-6]\d{3})$/,
        read: [{ below: 2, pattern: /^\s*(?:error: )?(?<message>\S.*)/ }],
        example: 'Error: P3009\nmigrate found failed migrations',
      },
      {
        pattern: /^(?:Error: )?(?:Error code: )?(?<code>P[1-6]\d{3})(?:: (?<message>.{3,400})|$)/,
        example: "Error: P1001: Can't reach database server at `localhost:5432`",
      },
      {
        pattern: /^Invalid `\S{1,200}` invocation(?: in|:)$/,
        only: [{ below: 40, pattern: PRISMA_REASON }],
        example:
          'Invalid `prisma.bin.findMany()` invocation in\nThe table `public.Bin` does not exist in the current database.',
      },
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
      // The address stays if the reason is the system's, which is the same for every service.
      {
        pattern:
          /^(?<tool>psql|createdb|dropdb|createuser|pg_\w{1,20}|vacuumdb|reindexdb|pgbench)(?::[^:\n]{1,200}:\d{1,7})?: error: (?:\\connect: )?(?:connection to (?:server|database) .{1,300}? failed: (?!Connection (?:refused|timed out)|No route|No such file|Permission denied))?(?<message>(?!\w+ \w+ failed: ERROR).*)$/,
        firstWins: true,
        example: 'pg_dump: error: aborting because of server version mismatch',
      },
      {
        pattern: new RegExp(
          `${PSQL}(?:ERROR|FATAL|PANIC): {2}(?! |Error installing )(?:(?<code>[0-9A-Z]{5}): )?(?<message>.*)$`,
        ),
        example: 'psql:q.sql:2: ERROR:  column "nope" does not exist',
      },
      {
        pattern:
          /^(?:"root" execution of the PostgreSQL server is not permitted|(?:pg_ctl|initdb|postgres)(?:: error)?: cannot be run as root)/,
        message: 'PostgreSQL cannot be run as root',
        example: 'initdb: error: cannot be run as root',
      },
    ],
  },
]
