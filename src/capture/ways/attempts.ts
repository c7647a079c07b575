import { shortHash } from '../../common/index.ts'
import { riskOf } from '../../privacy/safety/index.ts'
import type { Problem } from '../../resolve/index.ts'
import type { Command } from '../steps.ts'
import { callIn, fetchesTool, type ProgramCall } from './call.ts'
import { keyOf, type Way, wayBetween } from './difference.ts'
import { habitAfter, refusedWordIn } from './habits.ts'

/*
 * Follows the commands of one session. A way counts only if the other form alone made the difference: nothing was edited or
 * run between the failure and its first try, which passed or got further.
 */

export interface WayAttempt<Failure> {
  readonly ran: Command
  /** The message of the error, and what its occurrences share. */
  readonly message: string
  readonly error: string
  /** End of the command, milliseconds since 1970. */
  readonly at: number
  readonly failure: Failure
}

interface Open<Failure> extends WayAttempt<Failure> {
  /** Undefined if its line runs no tool, or several. */
  readonly call: ProgramCall | undefined
  /** The argument that the shell refused. */
  readonly refused: string | undefined
  /** Something has changed since. */
  isStale: boolean
  /** Keys of the ways that ended this error before that. */
  readonly tried: Set<string>
}

/** Failures of a session that wait for a way. */
const OPEN_MAX = 12
/** Commands that only try something out. */
const PROBES = /\s(?:-[ceV]|--(?:version|help)|list|show)(?!\S)/

/** The shell could not enter the folder, so the command did not start. */
const BEFORE_START = /^\S* ?(?:line \d+: |\d+: )?cd:/m

/** Returns the error of a call; undefined if the output has none of its own. */
export function errorIn(
  output: string,
  { primary }: Problem,
): Pick<WayAttempt<unknown>, 'error' | 'message'> | undefined {
  if (!primary || BEFORE_START.test(output)) return undefined
  return { message: primary.message, error: shortHash(primary.fingerprints[0] ?? primary.message, 12) }
}

/** Returns whether files were edited after a time. */
type IsEditedSince = (at: number) => Promise<boolean>

export class Attempts<Failure> {
  #open: Open<Failure>[] = []

  async failed(attempt: WayAttempt<Failure>, isEditedSince: IsEditedSince): Promise<void> {
    const [call, refused] = [callIn(attempt.ran), refusedWordIn(attempt.ran.command, attempt.message)]
    if (!call && !refused) return
    const others = this.#open.filter(({ error }) => error !== attempt.error)
    this.#open = [...this.#open, { ...attempt, call, refused, isStale: false, tried: new Set<string>() }].slice(
      -OPEN_MAX,
    )
    await this.#tried(others, attempt.ran, isEditedSince)
  }

  /** Returns the ways that this command has proved, each with its latest failure. */
  async passed(
    ran: Command,
    isEditedSince: IsEditedSince,
  ): Promise<readonly (WayAttempt<Failure> & { readonly way: Way })[]> {
    const found = await this.#tried(this.#open, ran, isEditedSince)
    this.#open = this.#open.filter((one) => !found.some(({ open }) => open === one))
    return [...new Map(found.map(({ open, way }) => [keyOf(way), { ...open, way }])).values()]
  }

  /** Records a command line that may have repaired something. */
  ran(line: string): void {
    if (riskOf(line) !== 'none' && !PROBES.test(line)) for (const one of this.#open) one.isStale = true
  }

  async #tried(failures: readonly Open<Failure>[], ran: Command, isEditedSince: IsEditedSince) {
    const call = failures.length > 0 ? callIn(ran) : undefined
    const wayFrom = ({ call: before, message, refused }: Open<Failure>): Way | undefined => {
      if (refused) return habitAfter(refused, ran.command)
      const way = before && call && wayBetween(before, call, message)
      return way && (fetchesTool(before, ran.cwd) || !fetchesTool(call, ran.cwd)) ? way : undefined
    }
    const ways = failures.flatMap((open) => {
      const way = wayFrom(open)
      return way ? [{ open, way, isStale: open.isStale }] : []
    })
    for (const { isStale, open, way } of ways)
      if (!isStale && !(await isEditedSince(open.at))) open.tried.add(keyOf(way))
    return ways.filter(({ open, way }) => open.tried.has(keyOf(way)))
  }
}
