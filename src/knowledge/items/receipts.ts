import { z } from 'zod'
import { type DeepReadonly, itemId } from '../../answer/schemas/index.ts'
import { BoundedMap, type ItemId, shortHash } from '../../common/index.ts'
import type { ConfirmedSample } from '../../resolve/index.ts'
import { MetRecord } from '../index.ts'

/** An optional field that another release may have written differently; the record counts without it. */
const ifValid = <Schema extends z.ZodType>(schema: Schema) => schema.optional().catch(undefined)

/** The record of an answer. An outcome uses it to find its item, and a purge to find who saw an item. */
const AnswerRecord = z.object({
  /** The handle in the answer. */
  receipt: z.string().regex(/^r_[a-z2-7]{16}$/),
  at: z.number(),
  /** Interface: `cli`, `api`, `mcp`, `run`. */
  via: z.string(),
  /** Name that the caller gave. */
  agent: ifValid(z.string()),
  items: z.array(itemId),
  /** The ids of their solutions, with an empty one for a first solution. Omitted if all are empty. */
  solutions: ifValid(z.array(z.string())),
  /** The items that were only possible matches. Omitted if there are none. */
  possible: ifValid(z.array(itemId)),
  /** The question's error, if all shown items are swarm-wide; it is reported with an outcome. */
  met: ifValid<z.ZodType<ConfirmedSample>>(MetRecord),
  /** The checksum of the question; it is reported with the outcome of a possible match. */
  question: ifValid(z.string()),
  /** The key of the asker's project, for which an outcome counts. */
  project: ifValid(z.string()),
})
export type AnswerRecord = DeepReadonly<z.output<typeof AnswerRecord>>

/** Parses a stored receipt; undefined if it is from another release. */
export const shownIn = (stored: unknown): AnswerRecord | undefined => AnswerRecord.safeParse(stored).data

/** Returns 15 bits that tell the questions for one item apart, and are too few to reveal a question. */
export const questionChecksum = (words: readonly unknown[]): string => shortHash(JSON.stringify(words), 3)

/** Maximum number of receipts: a few weeks on a busy machine, about two megabytes. */
export const SHOWN_MAX = 10_000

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
