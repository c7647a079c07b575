import {
  failed,
  GOSSIP_BYTES_MAX,
  ok,
  type OriginId,
  PAGE_REVISIONS_MAX,
  type Result,
  SwarmError,
  utf8Length,
} from '../common/index.ts'
import type { ReplicaEffect } from './messages.ts'
import type { Draft, Revision, UnsignedRevision } from './revision.ts'
import type { CommitReport } from './store.ts'

export interface WritesParts {
  readonly sign: (unsigned: readonly UnsignedRevision[]) => readonly Revision[]
  readonly stamp: (draft: Draft) => number
  readonly priority: number
}

/** Bytes that JSON and the envelope add per revision in an announcement, at most. */
const ENVELOPE_BYTES = 1024

/** Largest batch that is gossiped. Gossip delivers several copies to each node, so a larger batch is pulled instead. */
const GOSSIPED_MAX = 16

/** Queue of this node's writes, with at most one batch being committed. */
export class Writes {
  readonly #parts: WritesParts
  #waiting: { readonly request: number; readonly draft: Draft }[] = []
  #inFlight:
    | { readonly token: number; readonly requests: readonly number[]; readonly revisions: readonly Revision[] }
    | undefined

  constructor(parts: WritesParts) {
    this.#parts = parts
  }

  get isBusy(): boolean {
    return this.#inFlight !== undefined
  }

  isWriting(revision: Revision): boolean {
    return this.#inFlight?.revisions.some(({ seq, sig }) => seq === revision.seq && sig === revision.sig) ?? false
  }

  add(request: number, draft: Draft): void {
    this.#waiting.push({ request, draft })
  }

  /** Signs the waiting writes, numbered from `seq`, as the batch of commit `token`. */
  batch(origin: OriginId, seq: number, token: number): readonly Revision[] {
    const batch = this.#waiting.splice(0, PAGE_REVISIONS_MAX)
    if (batch.length === 0) return []
    const { priority, sign, stamp } = this.#parts
    const revisions = sign(
      batch.map(({ draft }, index) => {
        const { body, deleted, follows = [], item } = draft
        return {
          v: 1,
          item,
          body,
          deleted,
          origin,
          seq: seq + index,
          hlc: stamp(draft),
          priority,
          ...(follows.length > 0 ? { follows } : {}),
        }
      }),
    )
    this.#inFlight = { token, requests: batch.map(({ request }) => request), revisions }
    return revisions
  }

  /** Acknowledges and announces a committed batch. `visible` selects the revisions that peers may see. */
  committed(
    token: number,
    result: Result<CommitReport>,
    visible: (revisions: readonly Revision[]) => readonly Revision[],
  ): readonly ReplicaEffect[] {
    const flight = this.#inFlight
    if (flight?.token !== token) return []
    this.#inFlight = undefined
    if (!result.ok) return flight.requests.map((request) => ({ do: 'settle', request, result }))
    const stored = new Map(result.value.stored.map((arrival) => [arrival.revision.seq, arrival]))
    const settled = flight.requests.map((request, index): ReplicaEffect => {
      const arrival = stored.get((flight.revisions[index] as Revision).seq)
      // The commit succeeded but this revision was not stored, because its number was in use: it must not be
      // acknowledged.
      return { do: 'settle', request, result: arrival ? ok(arrival) : failed(numberInUse()) }
    })
    return [...settled, ...announcements(visible(flight.revisions.filter(({ seq }) => stored.has(seq))))]
  }
}

const numberInUse = (): SwarmError =>
  new SwarmError(
    'SWARM_STORE_IO',
    "the number of this revision was used before the node's files were restored",
    'Share it again: the node has a new number series.',
  )

/** Returns the gossip messages for a batch. A revision too large for a frame is announced by number only. */
function announcements(revisions: readonly Revision[]): ReplicaEffect[] {
  const last = revisions.at(-1)
  if (last === undefined) return []
  const groups: Revision[][] = [[]]
  let bytes = 0
  for (const revision of revisions.length > GOSSIPED_MAX ? [] : revisions) {
    const size = utf8Length(JSON.stringify(revision.body)) + ENVELOPE_BYTES
    if (size > GOSSIP_BYTES_MAX) continue
    if (bytes + size > GOSSIP_BYTES_MAX) {
      groups.push([])
      bytes = 0
    }
    groups.at(-1)?.push(revision)
    bytes += size
  }
  const { origin, seq } = last
  return groups.map((group) => ({
    do: 'publish',
    message: { kind: 'announce', origin, last: seq, revisions: group },
  }))
}
