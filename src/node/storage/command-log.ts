import { shortHash } from '../../common/index.ts'
import type { LocalDb, Table } from './local-db.ts'

/*
 * The log of commands. A record is appended as soon as a command has ended, so records are in the order of the commands.
 * What has to be read from the checkout is added afterwards.
 */

/** `unclear`: the rest of its line hides its exit code, or it still runs. */
export type CommandResult = 'failed' | 'passed' | 'unclear'

/** An error that was read in a command's output. */
export interface LoggedError {
  readonly tool: string
  /** Without secrets. */
  readonly message: string
  readonly test?: string | undefined
}

export interface LoggedCommand {
  /** Its end and its start, milliseconds since 1970. */
  readonly at: number
  readonly startedAt?: number | undefined
  readonly result: CommandResult
  /** A hash of the agent's session. */
  readonly session?: string | undefined
  readonly project?: string | undefined
  /** The main working tree of the repository, the one in which the command ran, and its folder in that. */
  readonly clone?: string
  readonly checkout?: string
  readonly folder?: string
  /** Without secrets. Missing after an erasure. */
  readonly command?: string
  /** The commit that was checked out. */
  readonly head?: string | undefined
  /** A hash of the uncommitted edits; empty without any, and missing if they are not known. */
  readonly edits?: string | undefined
  readonly errors?: readonly LoggedError[] | undefined
  /** A hash of project, folder and command, which is equal in all clones. */
  readonly key?: string
  /** Versions, hashes of settings and names of variables; see `capture/runs`. */
  readonly environment?: Readonly<Record<string, string>>
  /** What comparing it with other runs needs. */
  readonly run?: object
}

type Columns = Record<string, number | string | null>

/** Successes of a clone that are searched for checks. */
const PASSED_MAX = 5_000

export class CommandLog {
  readonly #db: LocalDb
  /** Many runs share one environment, so it is stored once, under its hash. */
  readonly #environments: Table<LoggedCommand['environment']>

  constructor(db: LocalDb) {
    this.#db = db
    this.#environments = db.table('environments')
  }

  /** Returns the number of the record; 0 if it cannot be saved. */
  append(command: LoggedCommand): number {
    const columns = this.#columnsOf(command)
    const names = Object.keys(columns)
    const sql = `INSERT INTO commands (${names.join()}) VALUES (${names.map(() => '?').join()})`
    return Number(this.#db.write(sql, ...Object.values(columns))?.lastInsertRowid ?? 0)
  }

  amend(seq: number, fields: Partial<LoggedCommand>): void {
    const columns = this.#columnsOf(fields)
    const changes = Object.keys(columns).map((name) => `${name} = ?`)
    this.#db.write(`UPDATE commands SET ${changes.join()} WHERE seq = ?`, ...Object.values(columns), seq)
  }

  remove(seq: number): void {
    this.#db.write('DELETE FROM commands WHERE seq = ?', seq)
  }

  /** Returns the newest failure and the newest success of a command whose environments are known, the newer first. */
  lastRuns(key: string): readonly LoggedCommand[] {
    const last = '(SELECT max(seq) FROM commands WHERE key = ? AND result = ?)'
    return this.#select(`seq IN (${last}, ${last}) ORDER BY seq DESC`, key, 'failed', key, 'passed').flatMap(
      (one) => {
        const [environment] = this.#environments.of(one.environment as unknown as string)
        return environment ? { ...one, environment } : []
      },
    )
  }

  /** Returns the commands of a clone, the newest first. */
  inClone(clone: string, result?: CommandResult): readonly LoggedCommand[] {
    const filter = 'clone = ? AND result = coalesce(?, result)'
    return this.#select(`${filter} ORDER BY seq DESC LIMIT ${PASSED_MAX}`, clone, result ?? null)
  }

  /** Returns the commands of agents since a time, in their order. */
  ofSessions(since: number): readonly LoggedCommand[] {
    return this.#select('at >= ? AND session IS NOT NULL ORDER BY seq', since)
  }

  /** In these records, `environment` is still a hash. */
  #select(rest: string, ...values: (number | string | null)[]): readonly LoggedCommand[] {
    const fieldsOf = (row: Columns) =>
      Object.entries(row).flatMap(([name, value]) =>
        value === null ? [] : [[name, name === 'errors' || name === 'run' ? JSON.parse(String(value)) : value]],
      )
    return this.#db
      .read<Columns>(`SELECT * FROM commands WHERE ${rest}`, ...values)
      .map((row) => Object.fromEntries(fieldsOf(row)))
  }

  #columnsOf({ environment, ...fields }: Partial<LoggedCommand>): Columns {
    const columns = Object.entries(fields).map(([name, value = null]) => [
      name,
      value instanceof Object ? JSON.stringify(value) : value,
    ])
    if (!environment) return Object.fromEntries(columns)
    const hash = shortHash(JSON.stringify(environment), 20)
    // Added again, so that the environments in use are the last to be deleted.
    this.#environments.remove(hash)
    this.#environments.add(hash, environment)
    return { ...Object.fromEntries(columns), environment: hash }
  }
}
