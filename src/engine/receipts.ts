import { BoundedMap, type ItemId, shortHash } from '../common/index.ts'
import { MetRecord } from '../knowledge/index.ts'
import type { ConfirmedSample } from '../resolve/index.ts'
import type { TriedError } from '../knowledge/trust/index.ts'

/** The record of an answer. An outcome uses it to find its item, and a purge to find who saw an item. */
export interface AnswerRecord {
  /** `r_` and 16 characters: the handle in the answer. */
  readonly receipt: string
  readonly at: number
  /** Interface: `cli`, `api`, `mcp`, `run`. */
  readonly via: string
  /** Name that the caller gave. */
  readonly agent?: string | undefined
  readonly items: readonly ItemId[]
  /** The ids of their solutions, with an empty one for a first solution. Omitted if all are empty. */
  readonly solutions?: readonly string[]
  /** The items that were only possible matches. Omitted if there are none. */
  readonly possible?: readonly ItemId[]
  /** The question's error, if all shown items are swarm-wide; it is reported with an outcome. */
  readonly met?: ConfirmedSample
  /** The checksum of the question; it is reported with the outcome of a possible match. */
  readonly question?: string
}

/** Returns 15 bits that tell the questions for one item apart, and are too few to reveal a question. */
export const questionChecksum = (words: readonly unknown[]): string => shortHash(JSON.stringify(words), 3)

/** Returns a recorded error; undefined if it is malformed. */
export const readTriedError = (value: unknown): TriedError | undefined => MetRecord.safeParse(value).data

/** Maximum number of receipts: a few weeks on a busy machine, about two megabytes. */
export const SHOWN_MAX = 10_000

const RECEIPT = /^r_[a-z2-7]{16}$/
export const isReceipt = (text: string): boolean => RECEIPT.test(text)

/** The newest answers by receipt. `before` was read from the disk. */
export class Receipts {
  readonly #shown = new BoundedMap<string, AnswerRecord>(SHOWN_MAX)
  readonly #keep: (shown: AnswerRecord) => void

  constructor(before: readonly AnswerRecord[], keep: (shown: AnswerRecord) => void) {
    for (const one of before) this.#shown.set(one.receipt, one)
    this.#keep = keep
  }

  add(shown: AnswerRecord): void {
    this.#shown.set(shown.receipt, shown)
    this.#keep(shown)
  }

  find(receipt: string): AnswerRecord | undefined {
    return this.#shown.get(receipt)
  }

  /** Returns the answers that showed one of these items, newest first. */
  of(items: ReadonlySet<ItemId>): readonly AnswerRecord[] {
    return [...this.#shown.values()].filter((one) => one.items.some((item) => items.has(item))).reverse()
  }
}
