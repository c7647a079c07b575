import { type Clock, DAY_MS, readJson, RecentMap } from '../../common/index.ts'
import type { Journal } from '../../common/files/index.ts'
import type { Clues } from './clues.ts'
import type { Facts } from './facts.ts'

export interface PackageUpgrade {
  readonly name: string
  readonly from: string
  readonly to: string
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
  /** What the error says about its cause, and the upgrade that was blamed for it. Peers get neither. */
  readonly clues?: Clues | undefined
  readonly upgrade?: PackageUpgrade | undefined
}

/** Commands that are remembered; the least recently used one is forgotten first. */
const COMMANDS_MAX = 200
/** Lines kept in the journal. A line can reach 50 kB; most are about 5 kB. */
export const RUN_LINES_MAX = 400
/** Older runs are ignored: the project has changed too much since. */
const AGE_MS_MAX = 30 * DAY_MS

/** Remembers the newest failure and the newest success of each command on this machine. */
export class Runs {
  readonly #clock: Clock
  readonly #journal: Journal
  readonly #runs = new RecentMap<string, readonly Run[]>(COMMANDS_MAX)

  constructor(clock: Clock, journal: Journal) {
    this.#clock = clock
    this.#journal = journal
    for (const line of journal.lines) {
      const { key, ...run } = (readJson(line) ?? {}) as Run & { readonly key?: unknown }
      if (typeof key === 'string' && typeof run.at === 'number' && typeof run.facts === 'object') this.#take(key, run)
    }
  }

  /** Returns at most one failure and one success, the newest first. */
  of(key: string): readonly Run[] {
    return (this.#runs.get(key) ?? []).filter(({ at }) => this.#clock.now() - at < AGE_MS_MAX)
  }

  add(key: string, run: Run): void {
    // A new commit alone is not written: each would add all packages again.
    const isKnown = this.of(key).some(
      (one) =>
        one.error === run.error &&
        one.origin === run.origin &&
        run.at - one.at < DAY_MS &&
        isSameEnvironment(one.facts, run.facts),
    )
    const wasNewest = this.of(key)[0]?.error === run.error
    this.#take(key, run)
    if (!isKnown || !wasNewest) this.#journal.append(JSON.stringify({ key, ...run }))
  }

  #take(key: string, run: Run): void {
    this.#runs.set(key, [
      run,
      ...(this.#runs.get(key) ?? []).filter((one) => (one.error === null) !== (run.error === null)),
    ])
  }
}

export const isSameEnvironment = (a: Facts, b: Facts): boolean => {
  const names = Object.keys(a)
  return names.length === Object.keys(b).length && names.every((name) => a[name] === b[name])
}
