import { type NodeId, unreachable } from '../../common/index.ts'
import { ELEMENT_BYTES, type ElementPage, type Elements } from './element.ts'
import type { Salt, Sketch } from './sketch.ts'
import { PAGE_ELEMENTS_MAX, type ReconcileMessage } from './messages.ts'
import type { ReconcileMethod, Schedule } from './schedule.ts'
import { bucketsFrom, Session, type SessionEffect, type SessionEnd } from './session.ts'
import type { Wants } from './wants.ts'
import { base85 } from './base85.ts'

export interface InitiatorParts {
  readonly salt: Salt
  readonly sketch: Sketch
  readonly schedule: Schedule
  readonly wants: Wants
  /** Returns an id that no session had before. */
  readonly id: () => number
  readonly secret: (bytes: number) => Uint8Array
}

export type CompareEffect =
  | { readonly do: 'send'; readonly to: NodeId; readonly message: ReconcileMessage }
  /** Answered by `loaded` for the same session. */
  | { readonly do: 'read'; readonly session: Session; readonly bucket: number; readonly after: Elements | undefined }
  | { readonly do: 'snapshot'; readonly from: NodeId }
  | { readonly do: 'note'; readonly level: 'info' | 'warn'; readonly text: string }

interface Active {
  readonly peer: NodeId
  readonly id: number
  readonly session: Session
  /** True for a session started by an audit: the differences it finds are crafted elements. */
  readonly accused: boolean
  /** Elements that only one side has, so far. */
  found: number
  /** A read that is postponed until enough of the missing revisions have arrived (back-pressure). */
  held: Extract<SessionEffect, { do: 'read' }> | undefined
}

/** The sessions that this node starts, one at a time, and the handling of their results. */
export class Initiator {
  readonly #parts: InitiatorParts
  #active: Active | undefined

  constructor(parts: InitiatorParts) {
    this.#parts = parts
  }

  get peer(): NodeId | undefined {
    return this.#active?.peer
  }

  /** Starts a session that is due, or continues a waiting one. */
  proceed(): readonly CompareEffect[] {
    const { schedule, wants } = this.#parts
    const active = this.#active
    if (active?.held) return wants.isFull(active.peer) ? [] : release(active, active.held)
    if (active) return []
    // Revisions found by an earlier session are still arriving: comparing again would find them again.
    const plan = schedule.next((peer) => wants.waiting(peer) === 0)
    return plan ? this.#begin(plan.peer, plan.by, bucketsFrom(plan.bucket), false) : []
  }

  /** Compares by lists after an audit found crafted sets. Replaces the running session, which cannot be trusted. */
  accuse(peer: NodeId, buckets: readonly number[]): readonly CompareEffect[] {
    return this.#begin(peer, 'list', buckets, true)
  }

  receive(from: NodeId, message: Extract<ReconcileMessage, { id: number }>): readonly CompareEffect[] {
    const active = this.#active
    if (active?.peer !== from || active.id !== message.id) return []
    return this.#perform(active, active.session.receive(message))
  }

  /** Handles a page of this node's own elements; `page` is undefined when the store failed. */
  loaded(session: Session, page: ElementPage | undefined): readonly CompareEffect[] {
    const active = this.#active
    if (active?.session !== session) return []
    return this.#perform(active, session.loaded(page))
  }

  down(peer: NodeId): void {
    if (this.#active?.peer === peer) this.#active = undefined
  }

  tick(): readonly CompareEffect[] {
    const active = this.#active
    // A session that waits for found revisions does not time out.
    return active && !active.held ? this.#perform(active, active.session.tick()) : []
  }

  #begin(peer: NodeId, by: ReconcileMethod, buckets: readonly number[], accused: boolean): readonly CompareEffect[] {
    const { salt, secret, sketch } = this.#parts
    const id = this.#parts.id()
    const session = new Session({ id, salt, sketch, fresh: saltOf(secret(8)), by, buckets })
    this.#active = { peer, id, session, accused, found: 0, held: undefined }
    return this.#perform(this.#active, session.start())
  }

  #perform(active: Active, effects: readonly SessionEffect[]): readonly CompareEffect[] {
    return effects.flatMap((effect): readonly CompareEffect[] => {
      switch (effect.do) {
        case 'send':
          return [{ do: 'send', to: active.peer, message: effect.message }]
        case 'read':
          if (!this.#parts.wants.isFull(active.peer)) return release(active, effect)
          active.held = effect
          return []
        case 'found':
          return this.#found(active, effect.theirs, effect.mine)
        case 'end':
          return this.#ended(active, effect.end)
        default:
          return unreachable(effect)
      }
    })
  }

  #found(active: Active, theirs: Elements, mine: Elements): readonly CompareEffect[] {
    const { peer } = active
    active.found += (theirs.length + mine.length) / ELEMENT_BYTES
    this.#parts.wants.add(peer, theirs)
    const bytes = PAGE_ELEMENTS_MAX * ELEMENT_BYTES
    return Array.from({ length: Math.ceil(mine.length / bytes) }, (_, part) => {
      const elements = base85(mine.subarray(part * bytes, (part + 1) * bytes))
      return { do: 'send', to: peer, message: { kind: 'offer', elements } }
    })
  }

  #ended({ accused, found, peer }: Active, end: SessionEnd): readonly CompareEffect[] {
    this.#active = undefined
    this.#parts.schedule.ended(peer, end, found)
    const notes = notesOf(peer, end, found, accused)
    return end.kind === 'snapshot' ? [{ do: 'snapshot', from: peer }, ...notes] : notes
  }
}

function release(
  active: Active,
  { after, bucket }: Extract<SessionEffect, { do: 'read' }>,
): readonly CompareEffect[] {
  active.held = undefined
  return [{ do: 'read', session: active.session, bucket, after }]
}

/** Returns the log line for the end of a session, if it needs one. */
function notesOf(peer: NodeId, end: SessionEnd, found: number, accused: boolean): readonly CompareEffect[] {
  const warning = (text: string): readonly CompareEffect[] => [{ do: 'note', level: 'warn', text }]
  if (end.kind === 'hostile') return warning(`the comparison with ${peer} ended: it sent ${end.why}`)
  if (end.kind === 'too-large')
    return warning(`items cannot be compared with ${peer}: bucket ${end.bucket} is too large on one side`)
  if (accused && found > 0)
    return warning(
      `${found} revisions exist on one side only, and were made so that ${peer} and this node look equal`,
    )
  if (accused && end.kind === 'done')
    return warning(`${peer} sent wrong checksums in the audit: there is no difference`)
  const text = `${found} revisions existed on one side only, compared with ${peer}; they are exchanged`
  return found === 0 ? [] : [{ do: 'note', level: 'info', text }]
}

function saltOf(bytes: Uint8Array): Salt {
  const view = new DataView(bytes.buffer, bytes.byteOffset, 8)
  return { lo: view.getInt32(0), hi: view.getInt32(4) }
}
