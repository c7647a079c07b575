import { fields, firstChars, type ItemId, oneLine, readJson } from '../common/index.ts'
import type { Journal } from '../common/files/index.ts'
import { redactOutput, withoutKeys } from '../privacy/safety/index.ts'
import { type CaptureResult, RESULTS } from './reasons.ts'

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
}

/** Lines for all projects of this user; a failure has two or three. */
export const CAPTURE_LINES_MAX = 2_000
const TEXT_CHARS = 200

/** Returns the start of a text in one line, without secrets. */
export const briefly = (text: string, chars = TEXT_CHARS): string =>
  firstChars(oneLine(redactOutput(text).text), chars)

/** The last failures on this machine, kept in a journal without secrets. */
export class CaptureLog {
  readonly #journal: Journal
  readonly #entries = new Map<string, CaptureEntry>()

  constructor(journal: Journal) {
    this.#journal = journal
    for (const line of journal.lines) {
      const entry = fields(readJson(line)) as unknown as CaptureEntry
      const isOpen = entry.result === 'open' || entry.result === 'maybe-passed'
      if (Object.hasOwn(RESULTS, entry.result))
        this.#entries.set(entry.id, isOpen ? { ...entry, result: 'forgotten' } : entry)
    }
  }

  /** Returns the failures of a project, newest first. */
  of(root: string): readonly CaptureEntry[] {
    return [...this.#entries.values()].filter((one) => one.root === root).reverse()
  }

  add(entry: CaptureEntry): void {
    this.#write({ ...entry, command: briefly(withoutKeys(entry.command)), problem: briefly(entry.problem) })
    for (const id of this.#entries.keys().take(Math.max(0, this.#entries.size - CAPTURE_LINES_MAX)))
      this.#entries.delete(id)
  }

  update(id: string, result: CaptureResult, item?: ItemId): void {
    const entry = this.#entries.get(id)
    if (entry && entry.result !== result) this.#write({ ...entry, result, item })
  }

  #write(entry: CaptureEntry): void {
    this.#entries.set(entry.id, entry)
    this.#journal.append(JSON.stringify(entry))
  }
}
