import { type NodeId, PAGE_REVISIONS_MAX } from '../../common/index.ts'
import { ELEMENT_BYTES, type Elements } from './element.ts'

/** Wanted elements per peer (512 KiB) above which a session pauses until some have arrived. */
const WAITING_MAX = 32_768
/** Ticks of 100 ms without an answer, after which the wanted elements are forgotten; they are found again. */
const ANSWER_TICKS_MAX = 100

interface Peer {
  readonly lists: Elements[]
  /** The open request: its id, and how many elements of the first list it covers. */
  asked: { readonly id: number; readonly count: number } | undefined
  ticks: number
}

/** Elements that peers hold and this node lacks; one request per peer at a time. */
export class Wants {
  readonly #peers = new Map<NodeId, Peer>()

  add(peer: NodeId, elements: Elements): void {
    if (elements.length === 0) return
    const known = this.#peers.get(peer) ?? { lists: [], asked: undefined, ticks: 0 }
    known.lists.push(elements)
    this.#peers.set(peer, known)
  }

  /** True when so many elements are wanted from the peer that no more should be looked for. */
  isFull(peer: NodeId): boolean {
    return this.waiting(peer) > WAITING_MAX
  }

  /** Returns the number of elements still wanted from a peer. */
  waiting(peer: NodeId): number {
    const bytes = this.#peers.get(peer)?.lists.reduce((sum, { length }) => sum + length, 0) ?? 0
    return bytes / ELEMENT_BYTES
  }

  down(peer: NodeId): void {
    this.#peers.delete(peer)
  }

  /** Handles a reply that covers the first `covered` elements of the request. Ignores an unexpected one. */
  answered(peer: NodeId, id: number, covered: number): void {
    const known = this.#peers.get(peer)
    const [first] = known?.lists ?? []
    if (!known || !first || known.asked?.id !== id) return
    const done = Math.min(Math.max(covered, 0), known.asked.count)
    known.asked = undefined
    known.ticks = 0
    // The peer delivers none of the elements that it claimed to have.
    if (done === 0) this.#peers.delete(peer)
    else {
      const rest = first.subarray(done * ELEMENT_BYTES)
      known.lists.splice(0, 1, ...(rest.length > 0 ? [rest] : []))
      if (known.lists.length === 0) this.#peers.delete(peer)
    }
  }

  /** Returns the peers that did not answer in time. */
  tick(): readonly NodeId[] {
    const late: NodeId[] = []
    for (const [peer, known] of this.#peers) {
      if (!known.asked || ++known.ticks < ANSWER_TICKS_MAX) continue
      this.#peers.delete(peer)
      late.push(peer)
    }
    return late
  }

  /** Returns the requests to send now. */
  next(id: () => number): readonly { readonly peer: NodeId; readonly id: number; readonly elements: Elements }[] {
    return [...this.#peers].flatMap(([peer, known]) => {
      const [first] = known.lists
      if (known.asked || !first) return []
      const elements = first.subarray(0, PAGE_REVISIONS_MAX * ELEMENT_BYTES)
      known.asked = { id: id(), count: elements.length / ELEMENT_BYTES }
      return [{ peer, id: known.asked.id, elements }]
    })
  }
}
