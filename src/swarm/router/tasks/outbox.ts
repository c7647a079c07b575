import type { NodeId } from '../../../common/index.ts'
import { BATCH_MAX, type Copy, HEADS_MAX, type Mark, type TaskMessage } from './messages.ts'
import type { TaskHead } from './task.ts'

/** Shortest interval between two flushes to one peer, milliseconds: peers rate-limit incoming frames. */
const GAP_MS = 4
/** Bytes per millisecond to one peer: half the sustained rate that it accepts. */
const BYTES_PER_MS = 2048
/** Texts in one frame, UTF-16 units. */
const FRAME_UNITS = 256 * 1024

/** Pending messages for one peer: task ids and acknowledgements. */
class Box {
  readonly copies = new Set<string>()
  readonly heads = new Set<string>()
  readonly lacks = new Set<string>()
  readonly marks: Mark[] = []
  readonly refused: Mark[] = []
  /** Earliest time of the next flush, milliseconds since 1970. */
  next = 0
}

interface OutboxParts {
  /** Undefined for a copy that need not be sent any more. */
  readonly copyOf: (id: string) => Copy | undefined
  readonly headOf: (id: string) => TaskHead | undefined
  readonly send: (to: NodeId, message: TaskMessage) => void
}

/** Outgoing messages by peer. Changes are coalesced: a task is sent once, in its latest state. */
export class TaskOutbox {
  readonly #boxes = new Map<NodeId, Box>()

  to(peer: NodeId): Box {
    return this.#boxes.getOrInsertComputed(peer, () => new Box())
  }

  down(peer: NodeId): void {
    this.#boxes.delete(peer)
  }

  get isEmpty(): boolean {
    return this.#boxes.size === 0
  }

  /** Sends the pending messages that the rate limit allows at `now`. */
  flush(now: number, { copyOf, headOf, send }: OutboxParts): void {
    for (const [to, box] of this.#boxes) {
      // Ignores a wait of more than a minute, which means that the clock was set back.
      if (now < box.next && box.next - now < 60_000) continue
      const marks = box.marks.splice(0, HEADS_MAX)
      const refused = box.refused.splice(0, HEADS_MAX)
      const heads = takeFirst(box.heads).flatMap((id) => headOf(id) ?? [])
      const ids = takeFirst(box.lacks)
      const copies = copiesIn(box.copies, copyOf)
      if (marks.length + refused.length > 0) send(to, { kind: 'errand-kept', marks, refused })
      if (heads.length > 0) send(to, { kind: 'errand-heads', heads })
      if (ids.length > 0) send(to, { kind: 'errand-lack', ids })
      if (copies.length > 0) send(to, { kind: 'errand-keep', copies })
      const units =
        32 * (marks.length + ids.length) + 256 * heads.length + copies.reduce((sum, copy) => sum + unitsOf(copy), 0)
      box.next = now + Math.max(GAP_MS, Math.ceil(units / BYTES_PER_MS))
      if (marks.length + refused.length + heads.length + ids.length + copies.length === 0) this.#boxes.delete(to)
    }
  }
}

/** Removes and returns the first ids. */
function takeFirst(ids: Set<string>): string[] {
  const first = [...ids].slice(0, HEADS_MAX)
  for (const id of first) ids.delete(id)
  return first
}

/** Removes and returns as many copies as fit a frame. */
function copiesIn(ids: Set<string>, copyOf: OutboxParts['copyOf']): Copy[] {
  const copies: Copy[] = []
  let units = 0
  for (const id of ids) {
    const copy = copyOf(id)
    units += copy ? unitsOf(copy) : 0
    if (copies.length === BATCH_MAX || (copies.length > 0 && units > FRAME_UNITS)) break
    ids.delete(id)
    if (copy) copies.push(copy)
  }
  return copies
}

const unitsOf = ({ answer, input }: Copy): number => 512 + (input?.length ?? 0) + (answer?.length ?? 0)
