import { type NodeId, type Random, SUM_BYTES } from '../../common/index.ts'
import { base85, BUCKETS, fromBase85 } from './element.ts'
import type { ReconcileMessage } from './messages.ts'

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

type AuditVerdict =
  | { readonly kind: 'equal' }
  /** The sets differ, and so do their digests: an ordinary difference. */
  | { readonly kind: 'different'; readonly buckets: readonly number[] }
  /** The sets differ and their digests are equal: the elements were crafted to collide. */
  | { readonly kind: 'crafted'; readonly buckets: readonly number[] }

/** Compares the results of both sides. */
export function judgeAudit(mine: AuditView, theirs: AuditView): AuditVerdict {
  const buckets: number[] = []
  for (let bucket = 0; bucket < BUCKETS; bucket++) {
    const at = bucket * SUM_BYTES
    const equal = mine.sums.subarray(at, at + SUM_BYTES).every((byte, index) => byte === theirs.sums[at + index])
    if (!equal) buckets.push(bucket)
  }
  if (buckets.length === 0) return { kind: 'equal' }
  const unchanged = [mine.after, theirs.before, theirs.after].every((digest) => digest === mine.before)
  return { kind: unchanged ? 'crafted' : 'different', buckets }
}

/** An audit in progress: the sums of this node's buckets, one after the other. */
export class AuditSumming {
  readonly key: string
  readonly #before: string
  readonly #sums = new Uint8Array(BUCKETS * SUM_BYTES)
  #next = 0

  /** `before` is the digest of this node's set now. */
  constructor(key: string, before: string) {
    this.key = key
    this.#before = before
  }

  /** The next bucket to sum; undefined when all are done. */
  get bucket(): number | undefined {
    return this.#next < BUCKETS ? this.#next : undefined
  }

  summed(sum: Uint8Array): void {
    this.#sums.set(sum.subarray(0, SUM_BYTES), this.#next * SUM_BYTES)
    this.#next += 1
  }

  /** `after` is the digest of this node's set when the last sum arrived. */
  view(after: string): AuditView {
    return { before: this.#before, after, sums: this.#sums }
  }
}

/** Encodes a result as the answer to request `id`. */
export const auditMessage = (id: number, { after, before, sums }: AuditView): ReconcileMessage => ({
  kind: 'audit-sums',
  id,
  before,
  after,
  sums: base85(sums),
})

/** Decodes a result; undefined when its text is invalid. */
export function auditView(message: Extract<ReconcileMessage, { kind: 'audit-sums' }>): AuditView | undefined {
  const sums = fromBase85(message.sums)
  return sums.ok ? { before: message.before, after: message.after, sums: sums.value } : undefined
}

/* Ticks of 100 ms. */
const DAY_TICKS = 864_000
/** Time-out of an audit: both sides read their whole index, in slices. */
const AUDIT_TICKS_MAX = 6000
/** Shortest interval at which one peer may ask for all sums. */
const HOUR_TICKS = 36_000

export type AuditEffect =
  | { readonly do: 'send'; readonly to: NodeId; readonly message: ReconcileMessage }
  /** Sum `summing.bucket`; answered by `summed` with the same object. */
  | { readonly do: 'sum'; readonly summing: AuditSumming }
  | { readonly do: 'verdict'; readonly peer: NodeId; readonly verdict: AuditVerdict }

interface OwnAudit {
  readonly peer: NodeId
  readonly id: number
  readonly summing: AuditSumming
  mine: AuditView | undefined
  theirs: AuditView | undefined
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
  #asked: { readonly from: NodeId; readonly id: number; readonly summing: AuditSumming } | undefined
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
    const summing = new AuditSumming(key, this.#parts.digest())
    this.#own = { peer, id, summing, mine: undefined, theirs: undefined, ticks: 0 }
    return [{ do: 'send', to: peer, message: { kind: 'audit-ask', id, key } }, ...sumNext(summing)]
  }

  receive(
    from: NodeId,
    message: Extract<ReconcileMessage, { kind: 'audit-ask' | 'audit-sums' }>,
  ): readonly AuditEffect[] {
    if (message.kind === 'audit-ask') return this.#answer(from, message)
    const own = this.#own
    if (own?.peer !== from || own.id !== message.id) return []
    own.theirs = auditView(message)
    return this.#judge(own)
  }

  /** Handles a peer's refusal; the audit is retried in an hour. */
  refused(from: NodeId, id: number): void {
    if (this.#own?.peer === from && this.#own.id === id) this.#giveUp()
  }

  /** Handles the store's sum of the current bucket; `sum` is undefined when the store failed. */
  summed(summing: AuditSumming, sum: Uint8Array | undefined): readonly AuditEffect[] {
    const own = this.#own?.summing === summing ? this.#own : undefined
    const asked = this.#asked?.summing === summing ? this.#asked : undefined
    if (!own && !asked) return []
    if (!sum) {
      if (own) this.#giveUp()
      if (asked) this.#asked = undefined
      return []
    }
    summing.summed(sum)
    if (summing.bucket !== undefined) return sumNext(summing)
    const view = summing.view(this.#parts.digest())
    if (own) {
      own.mine = view
      return this.#judge(own)
    }
    this.#asked = undefined
    return asked ? [{ do: 'send', to: asked.from, message: auditMessage(asked.id, view) }] : []
  }

  down(peer: NodeId): void {
    if (this.#own?.peer === peer) this.#giveUp()
    if (this.#asked?.from === peer) this.#asked = undefined
  }

  tick(): void {
    this.#tick += 1
    if (this.#own && ++this.#own.ticks > AUDIT_TICKS_MAX) this.#giveUp()
    for (const [peer, at] of this.#answered) if (this.#tick - at >= HOUR_TICKS) this.#answered.delete(peer)
  }

  #answer(from: NodeId, { id, key }: { readonly id: number; readonly key: string }): readonly AuditEffect[] {
    // Ignores a duplicate: the first request is still being answered.
    if (this.#asked?.from === from && this.#asked.id === id) return []
    if (this.#asked || this.#answered.has(from))
      return [{ do: 'send', to: from, message: { kind: 'not-now', id, why: 'busy' } }]
    this.#answered.set(from, this.#tick)
    const summing = new AuditSumming(key, this.#parts.digest())
    this.#asked = { from, id, summing }
    return sumNext(summing)
  }

  #judge(own: OwnAudit): readonly AuditEffect[] {
    if (!own.mine || !own.theirs) return []
    this.#own = undefined
    return [{ do: 'verdict', peer: own.peer, verdict: judgeAudit(own.mine, own.theirs) }]
  }

  #giveUp(): void {
    this.#own = undefined
    this.#due = this.#tick + HOUR_TICKS
  }
}

const sumNext = (summing: AuditSumming): readonly AuditEffect[] => [{ do: 'sum', summing }]
