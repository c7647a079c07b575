import { type OriginId, revisionHash } from '../common/index.ts'
import { countOf, withRange } from './ranges.ts'
import { Revision } from './revision.ts'
import type { SeqRanges, SideTableEntry } from './store.ts'
import { z } from 'zod'

/** Limits of deferred revisions: per origin, and in all. */
const PER_ORIGIN_MAX = 256
const DEFERRED_MAX = 4_096

const keyOf = ({ origin, seq }: Pick<Revision, 'origin' | 'seq'>): string => `${origin} ${seq}`

/**
 * Deferred revisions: their stamp is beyond STAMP_MAX. They are verified, kept on disk and shown, but neither counted
 * nor passed on. Above the limits they are dropped, and fetched again from the next peer that has them.
 */
export class DeferredRevisions {
  readonly #revisions = new Map<string, Revision>()
  readonly #numbers = new Map<OriginId, SeqRanges>()

  constructor(sideTable: readonly SideTableEntry[]) {
    for (const { body, kind } of sideTable) {
      const revision = kind === 'parked' ? Revision.safeParse(JSON.parse(body)).data : undefined
      if (revision) this.#keep(revision)
    }
  }

  get all(): readonly Revision[] {
    return [...this.#revisions.values()].sort((a, b) => a.hlc - b.hlc)
  }

  numbers(origin: OriginId): SeqRanges {
    return this.#numbers.get(origin) ?? []
  }

  /** Returns the entry to store; undefined when there is no space for it. */
  defer(revision: Revision): SideTableEntry | undefined {
    const ofOrigin = countOf(this.numbers(revision.origin))
    if (this.#revisions.size >= DEFERRED_MAX || ofOrigin >= PER_ORIGIN_MAX) return undefined
    this.#keep(revision)
    return { kind: 'parked', key: keyOf(revision), body: JSON.stringify(revision) }
  }

  /** Forgets revisions that were committed, and returns their entries for deletion. */
  taken(revisions: readonly Revision[]): readonly Omit<SideTableEntry, 'body'>[] {
    const keys = revisions.map(keyOf).filter((key) => this.#revisions.delete(key))
    if (keys.length > 0) {
      this.#numbers.clear()
      for (const revision of this.#revisions.values()) this.#number(revision)
    }
    return keys.map((key) => ({ kind: 'parked', key }))
  }

  #keep(revision: Revision): void {
    this.#revisions.set(keyOf(revision), revision)
    this.#number(revision)
  }

  #number({ origin, seq }: Revision): void {
    this.#numbers.set(origin, withRange(this.numbers(origin), seq, seq))
  }
}

/** Limit of stored proofs; more would add no information. */
const PROOFS_MAX = 256

const Proof = z.tuple([Revision, Revision])

/** Proof of equivocation: two revisions that one origin signed with the same sequence number. */
export interface Contradiction {
  readonly origin: OriginId
  readonly seq: number
  /** The revision that every node keeps: the one with the smaller content address. */
  readonly kept: Revision
  readonly other: Revision
}

/** Proofs that an origin contradicts itself, kept on disk and shown to users until the watermark passes them. */
export class Contradictions {
  readonly #proofs = new Map<string, Contradiction>()

  constructor(sideTable: readonly SideTableEntry[]) {
    for (const { body, kind } of sideTable) {
      const pair = kind === 'proof' ? Proof.safeParse(JSON.parse(body)).data : undefined
      if (pair) this.#keep(...pair)
    }
  }

  get all(): readonly Contradiction[] {
    return [...this.#proofs.values()]
  }

  /** Returns the entry to store; undefined when the proof is known or there are too many. */
  found(one: Revision, another: Revision): SideTableEntry | undefined {
    if (this.#proofs.size >= PROOFS_MAX || this.#proofs.has(keyOf(one))) return undefined
    const { kept, other } = this.#keep(one, another)
    return { kind: 'proof', key: keyOf(one), body: JSON.stringify([kept, other]) }
  }

  /** Forgets the proofs of revisions up to a stamp, and returns their entries for deletion. */
  settled(until: number): readonly Omit<SideTableEntry, 'body'>[] {
    const keys = this.all.filter(({ kept, other }) => Math.max(kept.hlc, other.hlc) <= until).map(keyOf)
    for (const key of keys) this.#proofs.delete(key)
    return keys.map((key) => ({ kind: 'proof', key }))
  }

  #keep(one: Revision, another: Revision): Contradiction {
    const [kept, other] = revisionHash(one) < revisionHash(another) ? [one, another] : [another, one]
    const { origin, seq } = kept
    const proof = { origin, seq, kept, other }
    this.#proofs.set(keyOf(one), proof)
    return proof
  }
}

const LOST = 'lost '

/** Returns the entry that marks an own revision as handled after it lost its number: written again, or replaced. */
export const lostMark = (id: string): SideTableEntry => ({ kind: 'mark', key: LOST + id, body: '' })

/** Returns the ids of the revisions that have a `lostMark`. */
export const lostIn = (sideTable: readonly SideTableEntry[]): readonly string[] =>
  sideTable.flatMap(({ key, kind }) => (kind === 'mark' && key.startsWith(LOST) ? key.slice(LOST.length) : []))
