import type { NodeId } from '../../common/index.ts'
import { ELEMENT_BYTES, type ElementPage, type Elements, lastElement } from './element.ts'
import { BUCKET_ELEMENTS_MAX } from './session.ts'
import { addTo, Cells, cellsText, type Sketch, SKETCH_CELLS } from './sketch.ts'
import { BUCKET_CELLS_MAX, FIRST_CELLS, FRAME_CELLS_MAX, type ReconcileMessage } from './messages.ts'
import { base85, fromBase85 } from './base85.ts'

/** Peers served bucket by bucket at one time; each costs one sketch of 96 KiB and one read of the store. */
const CLIENTS_MAX = 4
/** Ticks of 100 ms after which an idle peer is forgotten. */
const IDLE_TICKS_MAX = 300
/** Cells of the main sketch sent to one peer per minute. Limited, because a small request has a large answer. */
const CELLS_PER_MINUTE = 4 * SKETCH_CELLS
const MINUTE_TICKS = 600

type SketchAsk = Extract<ReconcileMessage, { kind: 'sketch-ask' }>
type BucketAsk = Extract<ReconcileMessage, { kind: 'bucket-ask' }>
type ListAsk = Extract<ReconcileMessage, { kind: 'list-ask' }>

export type AnswerEffect =
  | { readonly do: 'send'; readonly to: NodeId; readonly message: ReconcileMessage }
  /** Answered by `loaded` with the peer and the serial number. Only the latest read of a peer matters. */
  | {
      readonly do: 'read'
      readonly peer: NodeId
      readonly serial: number
      readonly bucket: number
      readonly after: Elements | undefined
    }

/** A peer whose bucket or list requests are being answered from the store. */
interface Client {
  /** The pending request; a later one replaces it. */
  asked: BucketAsk | ListAsk | undefined
  /** Serial number of the pending store read. */
  serial: number
  /** Sketch of the current bucket, as far as it has been read. */
  built: { readonly of: BucketAsk; readonly cells: Cells; size: number; whole: boolean } | undefined
  idle: number
}

/**
 * The answering side of a comparison. For the main sketch it stores nothing about the asking peer: the request
 * contains the version. For buckets it keeps one small sketch for each of a few peers.
 */
export class Answerer {
  readonly #sketch: Sketch
  readonly #clients = new Map<NodeId, Client>()
  readonly #cellsSent = new Map<NodeId, number>()
  #serial = 0
  #ticks = 0

  constructor(sketch: Sketch) {
    this.#sketch = sketch
  }

  receive(from: NodeId, message: SketchAsk | BucketAsk | ListAsk): readonly AnswerEffect[] {
    if (message.kind === 'sketch-ask') return this.#fromSketch(from, message)
    const client = this.#clientOf(from)
    if (!client) return [refusal(from, message.id, 'busy')]
    client.idle = 0
    return message.kind === 'list-ask' ? this.#list(from, client, message) : this.#bucket(from, client, message)
  }

  /** Handles the store's answer to a `read`; `page` is undefined when the store failed. */
  loaded(peer: NodeId, serial: number, page: ElementPage | undefined): readonly AnswerEffect[] {
    const client = this.#clients.get(peer)
    if (!client || client.serial !== serial || !client.asked) return []
    const { asked } = client
    if (!page) {
      this.#clients.delete(peer)
      return [refusal(peer, asked.id, 'failed')]
    }
    client.idle = 0
    if (asked.kind === 'bucket-ask') return this.#build(peer, client, page)
    client.asked = undefined
    return [
      { do: 'send', to: peer, message: { ...asked, kind: 'list', elements: base85(page.elements), more: page.more } },
    ]
  }

  down(peer: NodeId): void {
    this.#clients.delete(peer)
    this.#cellsSent.delete(peer)
  }

  tick(): void {
    this.#ticks += 1
    if (this.#ticks % MINUTE_TICKS === 0) this.#cellsSent.clear()
    for (const [peer, client] of this.#clients) {
      client.idle += 1
      if (client.idle > IDLE_TICKS_MAX) this.#clients.delete(peer)
    }
  }

  #fromSketch(to: NodeId, ask: SketchAsk): readonly AnswerEffect[] {
    const { id, more = { from: 0, to: FIRST_CELLS, at: this.#sketch.version } } = ask
    const { at } = more
    const end = Math.min(more.to, this.#sketch.length)
    const given = (this.#cellsSent.get(to) ?? 0) + Math.max(0, end - more.from)
    if (given > CELLS_PER_MINUTE) return [refusal(to, id, 'busy')]
    this.#cellsSent.set(to, given)
    const size = this.#sketch.sizeAt(at)
    const effects: AnswerEffect[] = []
    for (let from = more.from; from < end; from += FRAME_CELLS_MAX) {
      const cells = this.#sketch.at(at, from, Math.min(end, from + FRAME_CELLS_MAX))
      if (!cells || size === undefined) return [refusal(to, id, 'moved')]
      effects.push({ do: 'send', to, message: { kind: 'sketch', id, from, at, size, cells: cellsText(cells) } })
    }
    return effects
  }

  #list(from: NodeId, client: Client, ask: ListAsk): readonly AnswerEffect[] {
    const after = ask.after === undefined ? undefined : fromBase85(ask.after)
    // Five characters can encode more than four bytes, which the message's schema does not check.
    if (after && !after.ok) return []
    client.built = undefined
    client.asked = ask
    return [this.#read(from, client, ask.bucket, after?.value)]
  }

  #bucket(from: NodeId, client: Client, ask: BucketAsk): readonly AnswerEffect[] {
    const { built } = client
    client.asked = ask
    if (built && isSame(built.of, ask)) return built.whole ? this.#sendCells(from, client) : []
    client.built = { of: ask, cells: new Cells(BUCKET_CELLS_MAX), size: 0, whole: false }
    return [this.#read(from, client, ask.bucket, undefined)]
  }

  #build(peer: NodeId, client: Client, page: ElementPage): readonly AnswerEffect[] {
    const { built } = client
    if (!built) return []
    const [lo, hi] = built.of.salt
    addTo(built.cells, page.elements, { lo, hi })
    built.size += page.elements.length / ELEMENT_BYTES
    if (page.more && built.size <= BUCKET_ELEMENTS_MAX)
      return [this.#read(peer, client, built.of.bucket, lastElement(page.elements))]
    built.whole = true
    return this.#sendCells(peer, client)
  }

  #sendCells(to: NodeId, client: Client): readonly AnswerEffect[] {
    const { asked, built } = client
    client.asked = undefined
    if (asked?.kind !== 'bucket-ask' || !built || asked.from >= asked.to) return []
    const { bucket, from, id } = asked
    const cells = cellsText(built.cells.slice(from, asked.to))
    return [{ do: 'send', to, message: { kind: 'bucket', id, bucket, from, size: built.size, cells } }]
  }

  #read(peer: NodeId, client: Client, bucket: number, after: Elements | undefined): AnswerEffect {
    client.serial = ++this.#serial
    return { do: 'read', peer, serial: client.serial, bucket, after }
  }

  #clientOf(peer: NodeId): Client | undefined {
    const known = this.#clients.get(peer)
    if (known) return known
    if (this.#clients.size >= CLIENTS_MAX) return undefined
    const client: Client = { asked: undefined, serial: 0, built: undefined, idle: 0 }
    this.#clients.set(peer, client)
    return client
  }
}

const isSame = (a: BucketAsk, b: BucketAsk): boolean =>
  a.id === b.id && a.bucket === b.bucket && a.salt[0] === b.salt[0] && a.salt[1] === b.salt[1]

const refusal = (to: NodeId, id: number, why: 'moved' | 'busy' | 'failed'): AnswerEffect => ({
  do: 'send',
  to,
  message: { kind: 'not-now', id, why },
})
