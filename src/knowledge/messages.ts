import { z } from 'zod'
import { FRAME_BYTES_MAX, type NodeId, type OriginId, PAGE_REVISIONS_MAX, type Result } from '../common/index.ts'
import { joined, missingFrom } from './ranges.ts'
import { origin, Revision } from './revision.ts'
import type { Numbers, SeqRanges, SideTableEntry, StoredRevision } from './store.ts'

/** Ranges in one entry of a version vector. An origin with more has several entries. */
const RANGES_MAX = 1000
/**
 * Ranges of a message up to which origins get further entries: 720 kB, which fit into a frame. The rest is cut off.
 */
const MESSAGE_RANGES_MAX = 40_000
/** Entries in one message. Every node that ever wrote is an origin, so a vector may need several messages. */
const ENTRIES_MAX = 10_000
/** Bytes of the entries in one message; the other fields take the rest of the frame. */
const ENTRIES_BYTES_MAX = FRAME_BYTES_MAX - 256
/** Messages of one version vector. More would exceed the receiver's rate limit. */
const PARTS_MAX = 16

const seq = z.int().min(1)

/* Unknown fields of a message are dropped when it is read; unknown fields of a revision go into `ext`. */

/** Characters of a sum, or of the reason why there is none. */
const SUM_LENGTH_MAX = 200

const ranges = z.array(z.tuple([seq, seq])).max(RANGES_MAX)

/** Version vector: the revisions of each origin that the sender holds, as ranges of sequence numbers. */
export const Heads = z.object({
  kind: z.literal('heads'),
  have: z.array(z.tuple([origin, ranges])).max(ENTRIES_MAX),
  /** The part of `have` that the sender has garbage-collected. */
  gone: z
    .array(z.tuple([origin, ranges]))
    .max(ENTRIES_MAX)
    .exactOptional(),
  /** Stamp up to which the sender has collected. */
  collected: z.int().nonnegative().exactOptional(),
  /** Asks the receiver for its own version vector. */
  reply: z.boolean(),
  /** Position from 1 and number of the messages, if the vector needs several. Each has other origins. */
  part: z.tuple([seq, seq.max(PARTS_MAX)]).exactOptional(),
  /** Replaces `collected` in a part. */
  partCollected: z.int().nonnegative().exactOptional(),
})

export const Pull = z.object({ kind: z.literal('pull'), id: seq, origin, from: seq, to: seq })

/** Answer to a pull: the first revisions of the range that the sender holds. The receiver pulls the rest again. */
export const Page = z.object({
  kind: z.literal('page'),
  id: seq,
  revisions: z.array(Revision).max(PAGE_REVISIONS_MAX),
})

/** Answer to a `want` of reconciliation: revisions by content address, and how many of the wanted ones it covers. */
export const WantReply = z.object({
  kind: z.literal('given'),
  id: seq,
  covered: z.int().min(0).max(PAGE_REVISIONS_MAX),
  revisions: z.array(Revision).max(PAGE_REVISIONS_MAX),
  /** Sent unasked: revisions of the receiver that lost their number. */
  lost: z.array(Revision).max(PAGE_REVISIONS_MAX).optional(),
})

/** Gossip: new revisions of the sender, and its last sequence number (large revisions are pulled). */
export const Announce = z.object({
  kind: z.literal('announce'),
  origin,
  last: seq,
  revisions: z.array(Revision).max(PAGE_REVISIONS_MAX),
})

/** Asks for the sum of all revisions up to a stamp, and for a promise never to write at or below it. */
export const Cut = z.object({ kind: z.literal('cut'), id: seq, until: z.int().nonnegative() })

/** Answer to a `cut`: the sum, or the reason for refusing. */
export const CutSum = z.object({
  kind: z.literal('cut-sum'),
  id: seq,
  until: z.int().nonnegative(),
  sum: z.string().max(SUM_LENGTH_MAX).nullable(),
  why: z.string().max(SUM_LENGTH_MAX).exactOptional(),
  /** Always true beside a sum. Without it, some peers of wire version 1 would trim items that several nodes wrote. */
  keepsContested: z.boolean().exactOptional(),
})

export type KnowledgeMessage = z.infer<
  typeof Cut | typeof WantReply | typeof CutSum | typeof Heads | typeof Pull | typeof Page | typeof Announce
>

type Entries = z.infer<typeof Heads>['have']
export type VectorPart = Pick<z.infer<typeof Heads>, 'gone' | 'have'>

/** Splits a version vector by its origins into parts that each fit into a message; usually one. */
export function partsOf(
  have: Numbers,
  gone: Numbers,
  theirs: ReadonlyMap<OriginId, SeqRanges>,
): readonly VectorPart[] {
  if (have.length <= ENTRIES_MAX) {
    const whole = onWire(have, gone, theirs)
    const entries = Math.max(whole.have.length, whole.gone.length)
    if (have.length <= 1 || (entries <= ENTRIES_MAX && JSON.stringify(whole).length <= ENTRIES_BYTES_MAX))
      return [gone.length > 0 ? whole : { have: whole.have }]
  }
  const middle = have.length >> 1
  return [have.slice(0, middle), have.slice(middle)].flatMap((half) => {
    const origins = new Map(half)
    const collected = gone.filter(([from]) => origins.has(from))
    return partsOf(half, collected, theirs)
  })
}

/**
 * Splits a version vector and its collected part into entries. If not all fit, the collected numbers that the peer
 * (`theirs`) does not know come first: it would ask for them forever.
 */
function onWire(
  have: Numbers,
  gone: Numbers,
  theirs: ReadonlyMap<OriginId, SeqRanges>,
): { readonly have: Entries; readonly gone: Entries } {
  const isCut = [...have, ...gone].reduce((sum, [, all]) => sum + all.length, RANGES_MAX) > MESSAGE_RANGES_MAX
  const unknownFirst = ([from, all]: Numbers[number]): Numbers[number] => {
    const unknown = missingFrom(theirs.get(from) ?? [], all)
    return [from, [...unknown, ...missingFrom(unknown, all)]]
  }
  let room = [...have, ...gone].reduce((left, [, all]) => left - Math.min(all.length, RANGES_MAX), MESSAGE_RANGES_MAX)
  const entriesOf = ([from, all]: Numbers[number]): Entries => {
    const entries: Entries = []
    for (let at = 0; at === 0 || (at < all.length && room >= RANGES_MAX); at += RANGES_MAX) {
      const part = all.slice(at, at + RANGES_MAX).map(([first, last]): [number, number] => [first, last])
      if (at > 0) room -= part.length
      entries.push([from, part])
    }
    return entries
  }
  return { have: have.flatMap(entriesOf), gone: (isCut ? gone.map(unknownFirst) : gone).flatMap(entriesOf) }
}

/** Joins the entries of each origin. */
export const fromWire = (entries: Entries): Numbers =>
  [...Map.groupBy(entries, ([from]) => from)].map(([from, parts]) => [
    from,
    joined(parts.flatMap(([, part]) => part)),
  ])

/** Revisions of one origin, both ends included. */
export interface SeqRange {
  readonly origin: OriginId
  readonly from: number
  readonly to: number
}

/** The peer that asked for a sum, and its request id; null for this node's garbage collection. */
export type SumFor = { readonly peer: NodeId; readonly id: number } | null

/** Effects that the replica returns; the engine performs them in this order. */
export type ReplicaEffect =
  | { readonly do: 'commit'; readonly token: number; readonly revisions: readonly Revision[] }
  | ({ readonly do: 'read'; readonly token: number } & SeqRange)
  /**
   * Compute the sum of everything up to this stamp, for a peer or for garbage collection. `promise` is stored first;
   * if that fails, so does the sum.
   */
  | { readonly do: 'sum'; readonly until: number; readonly to: SumFor; readonly promise?: SideTableEntry }
  | { readonly do: 'collect'; readonly until: number; readonly keepsContested?: true }
  | { readonly do: 'drop'; readonly numbers: Numbers; readonly until: number; readonly keeper?: NodeId }
  | { readonly do: 'unmark-gone' }
  | { readonly do: 'mark-gone'; readonly numbers: Numbers }
  | {
      readonly do: 'side-table'
      readonly put: readonly SideTableEntry[]
      readonly remove: readonly Omit<SideTableEntry, 'body'>[]
    }
  | { readonly do: 'send'; readonly to: NodeId; readonly message: KnowledgeMessage }
  | { readonly do: 'publish'; readonly message: KnowledgeMessage }
  | { readonly do: 'settle'; readonly request: number; readonly result: Result<StoredRevision> }
  | { readonly do: 'index' }
  | { readonly do: 'renew-origin' }
  /** Write an own revision that lost its number again, under the present origin. Then store `put`. */
  | { readonly do: 'write-again'; readonly revision: Revision; readonly put: readonly SideTableEntry[] }
  /** Write a new, redacted version of a withheld revision. */
  | { readonly do: 'rewrite'; readonly revision: Revision }
  | { readonly do: 'note'; readonly level: 'info' | 'warn'; readonly text: string }
