import { firstChars, type ItemId, oneLine } from '../common/index.ts'
import type { LoggedError, Table } from '../node/storage/index.ts'
import { redactOutput, withoutKeys } from '../privacy/safety/index.ts'
import { failedTestOf, isRecognised, type Problem } from '../resolve/index.ts'
import type { CaptureResult } from './reasons.ts'

/** A failure, and what became of it. */
export interface CaptureEntry {
  readonly id: string
  /** The main folder of its project. */
  readonly root: string
  readonly command: string
  readonly problem: string
  /** Time of the failure, milliseconds since 1970. */
  readonly at: number
  readonly result: CaptureResult
  /** The fix that was saved, or that worked. */
  readonly item?: ItemId | undefined
  /** Time from the failure to the success that verified this fix. Milliseconds. */
  readonly took?: number | undefined
}

const TEXT_CHARS = 200

/** Returns the start of a text in one line, without secrets. */
export const briefly = (text: string, chars = TEXT_CHARS): string =>
  firstChars(oneLine(redactOutput(text).text), chars)

/** The part of the log of commands that says what became of each failure. It has no secrets. */
export class Captures {
  readonly #table: Table<CaptureEntry>

  constructor(table: Table<CaptureEntry>) {
    this.#table = table
    // Only the process that saw a failure can follow it.
    for (const { id, result } of table.all())
      if (result === 'open' || result === 'maybe-passed') this.update(id, 'forgotten')
  }

  /** Returns the failures of a project, newest first. */
  of(root: string): readonly CaptureEntry[] {
    return this.#table
      .all()
      .filter((one) => one.root === root)
      .toSorted((a, b) => a.at - b.at)
      .reverse()
  }

  add(entry: CaptureEntry): void {
    const texts = { command: briefly(withoutKeys(entry.command)), problem: briefly(entry.problem) }
    this.#table.add(entry.id, { ...entry, ...texts }, entry.at)
  }

  update(id: string, result: CaptureResult, item?: ItemId, took?: number): void {
    const [entry] = this.#table.of(id)
    if (entry && entry.result !== result) this.#table.put(id, { ...entry, result, item, took })
  }

  /** Gives an entry another error. Returns false if it has that one already. */
  reword(id: string, message: string): boolean {
    const [[entry], problem] = [this.#table.of(id), briefly(message)]
    if (!entry || entry.problem === problem) return false
    this.#table.put(id, { ...entry, problem })
    return true
  }

  /** Returns how long verified repairs took since a moment, with a known fix and without one. Milliseconds. */
  repairs(
    since: number,
    isShown = (_root: string): boolean => true,
  ): { readonly known: readonly number[]; readonly own: readonly number[] } {
    const all = this.#table.all()
    const times = (wanted: CaptureResult): readonly number[] =>
      all.flatMap(({ at, result, root, took }) =>
        result === wanted && took !== undefined && at + took >= since && isShown(root) ? took : [],
      )
    return { known: times('worked'), own: times('saved') }
  }

  /** Returns the messages of the errors that a fix or a way has ended. */
  fixedErrors(): ReadonlySet<string> {
    return new Set(this.#table.all().flatMap(({ item, problem }) => (item ? problem : [])))
  }

  /** Returns the project in which an item was captured. */
  rootOf(item: ItemId): string | undefined {
    return this.#table.all().find((one) => one.item === item && one.result === 'saved')?.root
  }

  /** Records that another item has taken the place of one. */
  replace(item: ItemId, by: ItemId): void {
    for (const one of this.#table.all()) if (one.item === item) this.#table.put(one.id, { ...one, item: by })
  }
}

/** Returns the errors of an output as the log of commands keeps them. */
export const errorsIn = (problem: Problem): readonly LoggedError[] =>
  [problem, ...problem.further].filter(isRecognised).flatMap((one) => {
    const [{ message = '', tool = '' }, test] = [one.primary ?? {}, failedTestOf(one)]
    return { tool, message: briefly(message), test: test && briefly(test) }
  })
