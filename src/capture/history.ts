import { fields, isItemId, type ItemId, readJson } from '../common/index.ts'
import type { Journal } from '../common/files/index.ts'
import { withoutKeys } from '../privacy/safety/index.ts'

/** A command that failed in a project, and what worked. */
export interface PastFailure {
  readonly root: string
  readonly command: string
  /** The error in a few words. */
  readonly problem: string
  /** Milliseconds since 1970. */
  readonly at: number
  readonly item?: ItemId
  /** Time between the failure and the success of the command, for verified fixes. Milliseconds. */
  readonly took?: number
  /** True if the item was captured here, false if it was a known fix that helped. */
  readonly isCaptured?: boolean
}

/** Entries of all projects of this user. */
export const HISTORY_MAX = 2_000

/** Failures and fixes on this machine, kept in a journal. */
export class History {
  readonly #journal: Journal
  #past: PastFailure[] = []

  constructor(journal: Journal) {
    this.#journal = journal
    for (const line of journal.lines) this.#take(line)
  }

  /** Returns how long verified repairs took since a moment, with a known fix and without one. Milliseconds. */
  repairs(
    since: number,
    isShown = (_root: string): boolean => true,
  ): { readonly known: readonly number[]; readonly own: readonly number[] } {
    const recent = this.#past.filter(({ at, root, took }) => at >= since && took !== undefined && isShown(root))
    const those = (isOwn: boolean): readonly number[] =>
      recent.filter(({ isCaptured = false }) => isCaptured === isOwn).map(({ took = 0 }) => took)
    return { known: those(false), own: those(true) }
  }

  add(past: PastFailure): void {
    const line = redactedHistoryLine(JSON.stringify(past))
    this.#take(line)
    this.#past = this.#past.slice(-HISTORY_MAX)
    this.#journal.append(line)
  }

  /** Returns the project in which an item was captured. */
  rootOf(item: ItemId): string | undefined {
    return this.#past.find((one) => one.item === item && one.isCaptured)?.root
  }

  /** Records that another item has taken the place of one. */
  replace(item: ItemId, by: ItemId, at: number): void {
    const entries = this.#past.filter((one) => one.item === item)
    this.#past = this.#past.filter((one) => one.item !== item)
    this.#journal.append(redactedHistoryLine(JSON.stringify({ dropped: item })))
    for (const one of entries) this.add({ ...one, item: by, at })
  }

  #take(line: string): void {
    const past = fields(readJson(line)) as Partial<PastFailure> & { readonly dropped?: string }
    if (past.dropped !== undefined) this.#past = this.#past.filter(({ item }) => item !== past.dropped)
    else if (isPast(past)) this.#past.push(past)
  }
}

/** Returns a line of the history without secrets. It is marked, because redacting it again would delay each start. */
export function redactedHistoryLine(line: string): string {
  if (line.endsWith('"redacted":true}')) return line
  return JSON.stringify({ ...fields(readJson(line)), redacted: true }, (key, value: unknown) => {
    if (typeof value !== 'string') return value
    // A closing backtick would count as a part of the value before it.
    if (key === 'fixed') return value.replaceAll(/(?:[^`]|`\b)+/g, withoutKeys)
    return ['command', 'instead', 'passed'].includes(key) ? withoutKeys(value) : value
  })
}

const isPast = (past: Partial<PastFailure>): past is PastFailure =>
  [past.root, past.command, past.problem].every((one) => typeof one === 'string') &&
  typeof past.at === 'number' &&
  (past.item === undefined || isItemId(past.item))
