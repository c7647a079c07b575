import { type Clock, DAY_MS } from '../../common/index.ts'
import type { CommandLog } from '../../node/storage/index.ts'
import type { Clues } from './clues.ts'
import type { Facts } from './facts.ts'
import type { UpgradeCandidate } from './upgrades.ts'

/** The package changes before a failure, as they were at its first error. Later errors follow edits, which hide the links. */
export interface Upgraded extends Pick<Run, 'at' | 'commit'> {
  readonly candidates: readonly UpgradeCandidate[]
  /** The files that changed between the last success and that error. */
  readonly edited: readonly string[]
  /** The error is about a service, a port, a file or a variable. */
  readonly isOutside: boolean
}

/** The result of a command, with the environment that it ran in. */
export interface Run {
  /** Milliseconds since 1970. */
  readonly at: number
  /** Hash of the error; null if the command passed, empty if no error was found in its output. */
  readonly error: string | null
  readonly facts: Facts
  /** Hash of the commit that was checked out, if it is known. */
  readonly commit?: string | undefined
  /** See `CommandPlace`. */
  readonly origin?: string | undefined
  /** What the error says about its cause, and the upgrades before it. Peers get neither. */
  readonly clues?: Clues | undefined
  readonly upgraded?: Upgraded | undefined
  /** The known fix of its error. */
  readonly item?: string | undefined
}

/** Older runs are ignored: the project has changed too much since. */
const AGE_MS_MAX = 30 * DAY_MS

/** Reads the runs of a command from the log of commands. */
export class Runs {
  readonly #clock: Clock
  readonly #log: CommandLog

  constructor(clock: Clock, log: CommandLog) {
    this.#clock = clock
    this.#log = log
  }

  /** Returns at most one failure and one success, the newest first. */
  of(key: string): readonly Run[] {
    return this.#log
      .lastRuns(key)
      .filter(({ at }) => this.#clock.now() - at < AGE_MS_MAX)
      .map(({ at, environment: facts, run }) => ({ ...run, at, facts }) as Run)
  }

  /** Adds the environment to the record of a command. */
  describe(record: number, key: string, { at: _at, facts, ...run }: Run): void {
    this.#log.amend(record, { key, environment: facts, run })
  }
}

export const isSameEnvironment = (a: Facts, b: Facts): boolean => {
  const names = Object.keys(a)
  return names.length === Object.keys(b).length && names.every((name) => a[name] === b[name])
}
