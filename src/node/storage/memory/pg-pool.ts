import { getCACertificates } from 'node:tls'
import { Kysely, PostgresDialect, type PostgresPool, type PostgresPoolClient } from 'kysely'
import pg from 'pg'
import { codeOf, firstChars, SwarmError, withUrlHost } from '../../../common/index.ts'
import type { MemoryDb } from './dialect.ts'

/** A server usually allows 100 connections, and a swarm has several nodes. */
const CONNECTIONS_MAX = 4
const CONNECT_MS_MAX = 3000
/** Time-out on the server, shorter than ours, so that the connection stays usable. Milliseconds. */
const STATEMENT_MS_MAX = 4000
const REPLY_MS_MAX = 4500
const IDLE_MS_MAX = 60_000
/** Lifetime of a connection to a read-only server: after a failover, a new one may reach the primary. Milliseconds. */
const READ_ONLY_MS_MAX = 4000
/** `bigint`: our tables contain numbers and milliseconds below 2^53. */
const { INT8 } = pg.types.builtins

export interface OpenedPool {
  readonly db: MemoryDb
  end(): Promise<void>
}

const ENCODE_PASSWORD = 'In the password, write # / ? % as %23 %2F %3F %25.'

/** Returns the address without its password. */
export function placeOfUrl(url: string): string {
  const { hostname, pathname, port, searchParams: fields } = urlOf(url)
  // These parameters override the host and the port. The rest of a malformed value may hold a password.
  const server = ['host', 'port'].flatMap((name) => /^\w+=[\w./:-]+/.exec(`${name}=${fields.get(name) ?? ''}`) ?? [])
  return `postgres://${hostname || 'localhost'}${port === '' ? '' : `:${port}`}${pathname}${server.length > 0 ? '?' : ''}${server.join('&')}`
}

function urlOf(given: string): URL {
  const url = withUrlHost(given)
  if (!/^postgres(ql)?:\/\//i.test(url) || !URL.canParse(url))
    throw new SwarmError(
      'SWARM_BAD_CONFIG',
      'the address of the memory is not a PostgreSQL address',
      `Use postgres://user:password@host:5432/database, with one host. ${ENCODE_PASSWORD}`,
    )
  const parsed = new URL(url)
  // The parser then takes a part of the password for the host or the port, which errors would show.
  if (/@.*\//.test(parsed.pathname + parsed.hash) || /^[^=]*@/.test(parsed.search + parsed.hash))
    throw new SwarmError(
      'SWARM_BAD_CONFIG',
      'the password in the address of the memory has # / or ?; write %23 %2F or %3F',
    )
  return parsed
}

type Address = Pick<pg.PoolConfig, 'connectionString' | 'ssl'> & {
  /** The address without TLS, if that is allowed too. */
  readonly plain?: string
}

/** Known values. `pg` takes any other `sslmode` for `verify-full`, and any other `ssl` makes it crash. */
const TLS_VALUES = {
  sslmode: ['disable', 'allow', 'prefer', 'require', 'verify-ca', 'verify-full', 'no-verify'],
  ssl: ['true', 'false', '1', '0', 'no-verify'],
}

/** Returns the TLS setting of an address if its value is unknown. The rest of a malformed value may hold a password. */
function unknownTls(fields: URLSearchParams): string | undefined {
  // `sslmode` overrides `ssl`.
  const name = fields.get('sslmode') ? 'sslmode' : 'ssl'
  const value = fields.get(name)
  return !value || TLS_VALUES[name].includes(value) ? undefined : `${name}=${value.replace(/[^\w-].*/s, '…')}`
}

const requiresBinding = (fields: URLSearchParams): boolean => fields.get('channel_binding') === 'require'

/** Converts the TLS settings of other clients to those of `pg`. An unknown value acts as `verify-full`. */
function normaliseTls(fields: URLSearchParams): void {
  if (unknownTls(fields)?.startsWith('ssl=')) fields.set('sslmode', 'verify-full')
  if (fields.get('sslmode')) fields.delete('ssl')
  if (requiresBinding(fields) && !fields.has('ssl') && !fields.has('sslmode') && !fields.has('sslrootcert'))
    fields.set('sslmode', 'require')
  if (fields.get('ssl') === 'false') fields.set('ssl', '0')
  if (fields.get('sslmode') === 'no-verify' && fields.get('uselibpqcompat') !== 'false')
    fields.set('sslmode', 'require')
}

/** Reads `sslmode` like libpq: `prefer` encrypts if possible, `require` always, `verify-full` verifies the server. */
function addressOf(url: string): Address {
  const parsed = urlOf(url)
  // `pg` accepts a stray % by encoding the whole address again, which spoils the paths of certificates.
  if (/%(?![\da-f]{2})/i.test(parsed.password)) parsed.password = parsed.password.replaceAll(/%(?!\d\d)/g, '%25')
  const { searchParams: fields } = parsed
  normaliseTls(fields)
  const mode = fields.get('sslmode')
  if (fields.get('sslrootcert') === 'system') {
    if (mode !== null && mode !== 'verify-full')
      throw new SwarmError(
        'SWARM_BAD_CONFIG',
        `the address of the memory has sslrootcert=system with sslmode=${mode}, which does not verify the server`,
        'Use sslmode=verify-full.',
      )
    for (const name of ['sslrootcert', 'sslmode', 'uselibpqcompat']) fields.delete(name)
    return { connectionString: parsed.href, ssl: { ca: getCACertificates('system') } }
  }
  if (mode === null) return { connectionString: parsed.href }
  if (!fields.has('uselibpqcompat')) fields.set('uselibpqcompat', 'true')
  if (mode !== 'prefer' && mode !== 'allow') return { connectionString: parsed.href }
  const withMode = (other: string): string => {
    fields.set('sslmode', other)
    return parsed.href
  }
  return { connectionString: withMode('prefer'), plain: withMode('disable') }
}

/**
 * Client for `channel_binding=require`: the server must prove that it knows the password and is the other end of this
 * TLS connection. `pg` alone only prefers that, and would send the password to any server that asks for it.
 */
class BindingClient extends pg.Client {
  constructor(config?: pg.ClientConfig) {
    super({ ...config, enableChannelBinding: true })
    const { connection } = this
    const close = (error?: Error): void => {
      connection.removeAllListeners('readyForQuery')
      connection.stream.destroy(error)
    }
    // After a wrong signature `pg` keeps the connection, and would still answer a request for the password.
    connection.once('error', () => close())
    // Runs before `pg` handles each message, until the last one of SCRAM, whose signature `pg` checks.
    const check = ({ mechanisms, name }: { readonly name: string; readonly mechanisms?: string[] }): void => {
      if (name === 'authenticationSASLFinal') return void connection.off('message', check)
      if (mechanisms?.includes('SCRAM-SHA-256-PLUS') ?? /^(?:authenticationSASLContinue|error|notice)$/.test(name))
        return
      close(new Error('the server offers no channel binding'))
    }
    connection.on('message', check)
  }
}

/** Errors of a server that does not encrypt, or not for this user. */
const NO_TLS = /not support SSL|, SSL encryption$/

/** Connects at first use. `onLost` is called when an idle connection breaks. */
export function openPool(url: string, onLost: (error: Error) => void, replyMsMax = REPLY_MS_MAX): OpenedPool {
  const { plain, ...address } = addressOf(url)
  const { searchParams: fields } = urlOf(url)
  const pool = new pg.Pool({
    ...address,
    Client: requiresBinding(fields) ? BindingClient : pg.Client,
    max: CONNECTIONS_MAX,
    connectionTimeoutMillis: CONNECT_MS_MAX,
    idleTimeoutMillis: IDLE_MS_MAX,
    query_timeout: replyMsMax,
    keepAlive: true,
    allowExitOnIdle: true,
    application_name: 'mcp-swarm',
    types: {
      getTypeParser: (oid, format) => (oid === INT8 ? Number : pg.types.getTypeParser(oid, format)),
    },
  })
  pool.on('error', onLost)
  const unknown = unknownTls(fields)
  const connect = (): Promise<pg.PoolClient> =>
    pool.connect().catch((thrown: unknown) => {
      if (unknown && thrown instanceof Error)
        thrown.message = `${reasonOf(thrown)} (${unknown} is unknown, and acts as sslmode=verify-full)`
      if (plain === undefined || !(thrown instanceof Error) || !NO_TLS.test(thrown.message)) throw thrown
      pool.options.connectionString = plain
      return pool.connect()
    })
  const db = new Kysely<unknown>({ dialect: new PostgresDialect({ pool: configured(pool, connect) }) })
  return { db, end: () => db.destroy() }
}

/** Configures each new connection, and discards broken ones. */
function configured(pool: pg.Pool, open: () => Promise<pg.PoolClient>): PostgresPool {
  const sessions = new WeakMap<pg.PoolClient, Session>()
  return {
    options: pool.options,
    end: () => pool.end(),
    connect: async () => {
      const client = await open().catch((thrown: unknown) => {
        if (thrown instanceof pg.DatabaseError) refusals.add(thrown)
        throw thrown
      })
      let broken = false
      const markBroken = (): void => void (broken = true)
      client.on('error', markBroken)
      const release = (destroy = false): void => {
        client.off('error', markBroken)
        client.release(broken || destroy)
      }
      let session = sessions.get(client)
      try {
        session ??= await startSession(client)
        sessions.set(client, session)
      } catch (thrown) {
        release(true)
        throw thrown
      }
      broken ||= performance.now() > session.until
      const plainly: Ask = (text, values) => client.query({ text, values })
      const ask = session.isPooled ? inTransactions(client) : plainly
      const query = async (text: string, parameters: readonly unknown[]): Promise<unknown> => {
        try {
          return await ask(text, [...parameters])
        } catch (thrown) {
          broken ||= isLost(thrown)
          throw thrown
        }
      }
      return { query, release } as PostgresPoolClient
    },
  }
}

type Ask = (text: string, values: unknown[]) => Promise<unknown>

interface Session {
  /** True when a pooler such as PgBouncer is between this node and the server. */
  readonly isPooled: boolean
  /** After this time the connection is used once more, and closed. */
  readonly until: number
}

export const IS_READ_ONLY = "(pg_is_in_recovery() OR current_setting('default_transaction_read_only') = 'on')"

async function startSession(client: pg.PoolClient): Promise<Session> {
  const { rows } = await client.query<{ pid: number; readOnly: boolean }>(
    `SELECT pg_backend_pid() AS pid, ${IS_READ_ONLY} AS "readOnly"`,
  )
  const { processID } = client as pg.PoolClient & { readonly processID?: number | null }
  // A pooler reports its own process; behind it each transaction may use another session.
  const isPooled = Boolean(processID) && rows[0]?.pid !== processID
  if (!isPooled) await client.query(settings('SESSION'))
  return { isPooled, until: rows[0]?.readOnly ? performance.now() + READ_ONLY_MS_MAX : Infinity }
}

/**
 * Wraps each statement in a transaction with the settings: behind a pooler, session settings would leak to other
 * clients.
 */
function inTransactions(client: pg.PoolClient): Ask {
  let isOpen = false
  const begin = (text: string): Promise<unknown> => client.query(`${text}; ${settings('LOCAL')}`)
  return async (text, values) => {
    if (/^(?:begin|start transaction)\b/i.test(text)) {
      isOpen = true
      await begin(text)
      return { command: 'BEGIN', rowCount: null, rows: [] }
    }
    const ends = /^(?:commit|rollback)$/i.test(text)
    if (ends) isOpen = false
    if (isOpen || ends) return client.query({ text, values })
    await begin('BEGIN')
    try {
      const result = await client.query({ text, values })
      await client.query('COMMIT')
      return result
    } catch (thrown) {
      if (!isLost(thrown)) await client.query('ROLLBACK')
      throw thrown
    }
  }
}

/**
 * Acknowledged data is on disk, even if the server is configured for speed. The time-outs limit hanging statements.
 * Compiling a search (`jit`) takes longer than running it.
 */
const settings = (scope: 'SESSION' | 'LOCAL'): string => `
  SET ${scope} statement_timeout = ${STATEMENT_MS_MAX}; SET ${scope} lock_timeout = ${STATEMENT_MS_MAX};
  SET ${scope} idle_in_transaction_session_timeout = ${2 * STATEMENT_MS_MAX}; SET ${scope} hnsw.ef_search = 200;
  SET ${scope} jit = off;
  SELECT set_config('synchronous_commit', 'on', ${scope === 'LOCAL'}) WHERE current_setting('synchronous_commit') = 'off'`

const NO_CONNECTION =
  /^(E(CONN|NOTFOUND|TIMEDOUT|PIPE|HOST|NET|AI_|NOENT|PROTO|ACCES)|08|57P0[1-5]|53300|28|3D000|SELF_SIGNED|CERT_|UNABLE_TO|DEPTH_ZERO|ERR_TLS|ERR_SSL)/
const NO_CONNECTION_TEXT =
  /Connection terminated|Client has encountered a connection error|timeout exceeded when trying to connect|not support SSL|no channel binding|Query read timeout|pool after calling end|driver has already been destroyed/

/** Errors with which a connection was refused. Their codes do not show it: the proxies of hosted servers use XX000. */
const refusals = new WeakSet<Error>()

/** True when the connection is unusable, or there was none. */
export const isLost = (thrown: unknown): boolean => {
  if (thrown instanceof Error && refusals.has(thrown)) return true
  if (NO_CONNECTION.test(codeOf(thrown)) || NO_CONNECTION_TEXT.test(reasonOf(thrown))) return true
  // A host name with several addresses, none of which answers.
  return thrown instanceof AggregateError && thrown.errors.some(isLost)
}

/** True for a serialisation failure, a deadlock or a unique violation: a retry can succeed. */
export const isClash = (thrown: unknown): boolean => /^(40001|40P01|23505)$/.test(codeOf(thrown))

/** True when the server has become read-only, or a table is gone. */
export const hasChanged = (thrown: unknown): boolean => /^(25006|42P01)$/.test(codeOf(thrown))

function reasonOf(thrown: unknown): string {
  if (thrown instanceof AggregateError && thrown.message === '')
    return thrown.errors.map((one) => reasonOf(one)).join('; ')
  return thrown instanceof Error ? thrown.message : String(thrown)
}

export const USE_UTF8 =
  "Use a database with the encoding UTF8: CREATE DATABASE swarm ENCODING 'UTF8' TEMPLATE template0"

/** Remedies by an error's code and text. They name no setting: the address may be from a file, or a move's target. */
const REMEDIES: readonly (readonly [RegExp, string])[] = [
  [/statement pooling/, 'Set `pool_mode = transaction` or `session` in the settings of PgBouncer.'],
  [
    /channel binding/,
    'channel_binding=require needs TLS up to the server, and scram-sha-256 in its pg_hba.conf. Otherwise replace it with sslmode=verify-full.',
  ],
  [
    /not support SSL/,
    'Turn on TLS in the server. On one machine, remove sslmode and channel_binding from the address instead.',
  ],
  [/^28000 .*no encryption$/, 'Add sslmode=require to the address, or allow this machine in pg_hba.conf.'],
  [/^28000 .*pg_hba/, 'Allow this machine, user and database in pg_hba.conf.'],
  [/^28000 .*certificate/, 'Add a client certificate to the address: sslcert=FILE and sslkey=FILE.'],
  [/^28|client password must be/, 'Check the user and the password in the address.'],
  [/^ URI malformed/, ENCODE_PASSWORD],
  [/^3D000/, 'Create the database, or name another one in the address.'],
  [/^42501 .*for (?:table|sequence|database)/, 'Connect as the owner, or grant this user access to it.'],
  [/^(?:42501|3F000)/, 'Run as the owner of the database: GRANT USAGE, CREATE ON SCHEMA public TO <user>'],
  [/^25006/, 'Use the address of the primary server: this one is read-only.'],
  [/^42P01/, 'Try again: missing tables are created. If only some were dropped, restore the database.'],
  [/^53300/, 'Raise the connection limit of the server or the user, or use a pooler; a node needs up to four.'],
  [/^(?:57014|55P03)/, 'Try again in a moment. If it continues, the database server is overloaded.'],
  [/^E[A-Z]+ .*, (?:open|read)\b/, 'Check sslrootcert, sslcert and sslkey in the address, and use absolute paths.'],
  [/^ERR_TLS_CERT_ALTNAME/, 'Use a host name from the certificate, or sslmode=verify-ca with sslrootcert=FILE.'],
  [
    /^(?:SELF_SIGNED|CERT_|UNABLE_TO|DEPTH_ZERO)|verify-ca requires/,
    'Name the certificate authority of the server in the address (sslrootcert=FILE), or use those of this machine: sslmode=verify-full with sslrootcert=system.',
  ],
]

/** Converts an error of `pg` to a coded error with a reason and a remedy. `place` contains no password. */
export function explainPg(thrown: unknown, place: string): SwarmError {
  if (thrown instanceof SwarmError) return thrown
  const code = codeOf(thrown)
  const why = firstChars(reasonOf(thrown).replaceAll(/\s+/g, ' '), 300)
  const down = (next: string): SwarmError =>
    new SwarmError('SWARM_MEMORY_DOWN', `${place}: ${why}`, next, { cause: thrown })
  const remedy = REMEDIES.find(([pattern]) => pattern.test(`${code} ${why}`))
  if (remedy) return down(remedy[1])
  if (code === '22P05')
    return new SwarmError(
      'SWARM_BAD_INPUT',
      `${place}: ${why}`,
      `Move the memory (\`mcp-swarm memory migrate\`). ${USE_UTF8}`,
    )
  if (isLost(thrown)) return down('Start the database server, or correct its address.')
  if (code.startsWith('53'))
    return code === '53100'
      ? new SwarmError('SWARM_DISK_FULL', `the disk of ${place} is full`, 'Free some space on the server.')
      : down('The database server is short of resources: see its log.')
  if (/^(58|XX)/.test(code)) return new SwarmError('SWARM_STORE_IO', `${place}: ${why}`, "See the server's log.")
  return new SwarmError('SWARM_INTERNAL', `${place}: ${code} ${why}`, undefined, { cause: thrown })
}
