import { type NodeId, type Random, SUM_BYTES } from '../../common/index.ts'
import { BUCKETS } from './element.ts'
import type { ReconcileMessage } from './messages.ts'
import { bucketsFrom } from './session.ts'
import { base85, fromBase85 } from './base85.ts'

/*
 * The keyed audit. The digest of a set is a plain sum, so that each write can update it. An attacker who can choose
 * tens of thousands of hashes can therefore make two different sets with one digest, and they would never be
 * compared. Under a key that is drawn after the elements exist, this is infeasible.
 */

/** Result of one side: the sums of all buckets, and the digest of its set before and after. */
export interface AuditView {
  readonly before: string
  readonly after: string
  /** 256 × 8 bytes. */
  readonly sums: Uint8Array
}

/** Returns the buckets that differ although all digests are equal: their elements were crafted to collide. */
export function craftedBuckets(mine: AuditView, theirs: AuditView): readonly number[] {
  if ([mine.after, theirs.before, theirs.after].some((digest) => digest !== mine.before)) return []
  const sumOf = ({ sums }: AuditView, bucket: number) => sums.subarray(bucket * SUM_BYTES, (bucket + 1) * SUM_BYTES)
  return bucketsFrom(0).filter((bucket) => Buffer.compare(sumOf(mine, bucket), sumOf(theirs, bucket)) !== 0)
}

/* Ticks of 100 ms. */
const DAY_TICKS = 864_000
/** Time-out of an audit: both sides read their whole index, in slices. */
const AUDIT_TICKS_MAX = 6000
/** Shortest interval at which one peer may ask for all sums. */
const HOUR_TICKS = 36_000

export type AuditEffect =
  | { readonly do: 'send'; readonly to: NodeId; readonly message: ReconcileMessage }
  /** Sum one bucket and pass the result to `take`; undefined if the store failed. */
  | { readonly do: 'sum'; readonly key: string; readonly bucket: number; readonly take: Next<Uint8Array> }
  | { readonly do: 'verdict'; readonly peer: NodeId; readonly crafted: readonly number[] }

type Next<Value> = (value: Value | undefined) => readonly AuditEffect[]

interface Audit {
  readonly peer: NodeId
  readonly id: number
  readonly key: string
}

interface OwnAudit extends Audit {
  mine?: AuditView | undefined
  theirs?: AuditView | undefined
  ticks: number
}

interface AuditsParts {
  readonly random: Random
  /** Digest of this node's set. */
  readonly digest: () => string
}

/** Runs this node's daily audit, and answers those of peers: one of each at a time. */
export class Audits {
  readonly #parts: AuditsParts
  readonly #answered = new Map<NodeId, number>()
  #own: OwnAudit | undefined
  #asked: Audit | undefined
  #tick = 0
  /** The first audit comes at a random time of the day, so that nodes started together do not all read at once. */
  #due: number

  constructor(parts: AuditsParts) {
    this.#parts = parts
    this.#due = 1 + parts.random.below(DAY_TICKS)
  }

  get isDue(): boolean {
    return this.#tick >= this.#due && this.#own === undefined
  }

  /** Starts an audit with a peer whose digest is equal. `key`: 32 fresh random hex digits. */
  begin(peer: NodeId, id: number, key: string): readonly AuditEffect[] {
    this.#due = this.#tick + DAY_TICKS
    const own: OwnAudit = { peer, id, key, ticks: 0 }
    this.#own = own
    const summing = this.#sumAll(own, (view) => {
      if (!view) this.#giveUp()
      own.mine = view
      return this.#judge(own)
    })
    return [{ do: 'send', to: peer, message: { kind: 'audit-ask', id, key } }, ...summing]
  }

  receive(
    from: NodeId,
    message: Extract<ReconcileMessage, { kind: 'audit-ask' | 'audit-sums' }>,
  ): readonly AuditEffect[] {
    if (message.kind === 'audit-ask') return this.#answer(from, message)
    const own = this.#own
    if (own?.peer !== from || own.id !== message.id) return []
    const sums = fromBase85(message.sums)
    own.theirs = sums.ok ? { ...message, sums: sums.value } : undefined
    return this.#judge(own)
  }

  /** Handles a peer's refusal; the audit is retried in an hour. */
  refused(from: NodeId, id: number): void {
    if (this.#own?.peer === from && this.#own.id === id) this.#giveUp()
  }

  down(peer: NodeId): void {
    if (this.#own?.peer === peer) this.#giveUp()
    if (this.#asked?.peer === peer) this.#asked = undefined
  }

  tick(): void {
    this.#tick += 1
    if (this.#own && ++this.#own.ticks > AUDIT_TICKS_MAX) this.#giveUp()
    for (const [peer, at] of this.#answered) if (this.#tick - at >= HOUR_TICKS) this.#answered.delete(peer)
  }

  #answer(from: NodeId, { id, key }: { readonly id: number; readonly key: string }): readonly AuditEffect[] {
    // Ignores a duplicate: the first request is still being answered.
    if (this.#asked?.peer === from && this.#asked.id === id) return []
    if (this.#asked || this.#answered.has(from))
      return [{ do: 'send', to: from, message: { kind: 'not-now', id, why: 'busy' } }]
    this.#answered.set(from, this.#tick)
    this.#asked = { peer: from, id, key }
    return this.#sumAll(this.#asked, (view) => {
      this.#asked = undefined
      if (!view) return []
      return [{ do: 'send', to: from, message: { kind: 'audit-sums', id, ...view, sums: base85(view.sums) } }]
    })
  }

  /** Sums this node's buckets one by one, unless the audit ends first. `done` gets undefined if the store failed. */
  #sumAll(audit: Audit, done: Next<AuditView>): readonly AuditEffect[] {
    const before = this.#parts.digest()
    const sums = new Uint8Array(BUCKETS * SUM_BYTES)
    const sumFrom = (bucket: number): readonly AuditEffect[] => {
      if (bucket === BUCKETS) return done({ before, after: this.#parts.digest(), sums })
      const take: Next<Uint8Array> = (sum) => {
        if (audit !== this.#own && audit !== this.#asked) return []
        if (!sum) return done(undefined)
        sums.set(sum, bucket * SUM_BYTES)
        return sumFrom(bucket + 1)
      }
      return [{ do: 'sum', key: audit.key, bucket, take }]
    }
    return sumFrom(0)
  }

  #judge(own: OwnAudit): readonly AuditEffect[] {
    if (!own.mine || !own.theirs) return []
    this.#own = undefined
    return [{ do: 'verdict', peer: own.peer, crafted: craftedBuckets(own.mine, own.theirs) }]
  }

  #giveUp(): void {
    this.#own = undefined
    this.#due = this.#tick + HOUR_TICKS
  }
}
