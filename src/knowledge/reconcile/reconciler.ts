import { assert, type NodeId, pick, type Random, type Result, unreachable } from '../../common/index.ts'
import { ELEMENT_BYTES, elementOf, type ElementPage, type Elements, SketchLoader, type StoreCall } from './element.ts'
import type { ReconcileMessage } from './messages.ts'
import { type AnswerEffect, Answerer } from './answerer.ts'
import { type AuditEffect, Audits } from './audit.ts'
import { type CompareEffect, Initiator } from './initiator.ts'
import { type Salt, Sketch } from './sketch.ts'
import { Schedule } from './schedule.ts'
import { Wants } from './wants.ts'
import { base85, fromBase85 } from './base85.ts'

/** Effects that the reconciler returns; the engine performs them in this order. */
export type ReconcileEffect =
  | { readonly do: 'send'; readonly to: NodeId; readonly message: ReconcileMessage }
  | StoreCall
  /**
   * Send the peer these revisions, in this order and as many as fit a page, under this id, with the number of
   * elements that the page covers. Revisions that are not held, or must not leave, are covered and left out.
   */
  | { readonly do: 'give'; readonly to: NodeId; readonly id: number; readonly elements: Elements }
  /** Look up the elements that a peer offered, and pass the missing ones to `want`. */
  | { readonly do: 'offered'; readonly from: NodeId; readonly elements: Elements }
  /** Copy everything this peer holds, which is cheaper when much is missing. */
  | { readonly do: 'snapshot'; readonly from: NodeId }
  | { readonly do: 'note'; readonly level: 'info' | 'warn'; readonly text: string }

/*
 * Reconciles this node's set of revisions with those of its peers by sketches: it maintains the main sketch, runs
 * sessions, fetches the missing revisions, answers peers, and runs the daily audit.
 *
 * 1. The sketch contains what is on disk: `add` and `remove` follow the commit.
 * 2. At most one own session and one own audit run at a time.
 * 3. Events change state; only `#evaluate` decides what to start.
 * 4. Missing revisions are fetched from the peer whose sketch had them. If it does not send them, a later session
 *    finds them again.
 */

/** Offered elements looked up for one peer per minute: a set of a million in a quarter of an hour. */
const OFFERED_PER_MINUTE = 65_536
const MINUTE_TICKS = 600
/** Delay before retrying a failed read of the store. */
const REFILL_TICKS = 100

export interface ReconcilerParts {
  readonly self: NodeId
  /** Derived from a secret that only members have. */
  readonly salt: Salt
  /** Digest of this node's set, as sent in heartbeats: equal for equal sets. At most 64 characters. */
  readonly digest: () => string
  /** Spreads audits over the day. */
  readonly random: Random
  /** Returns unpredictable bytes for the salts of sessions and the keys of audits. */
  readonly secret: (bytes: number) => Uint8Array
}

/** A page of elements, or the sum of a bucket. */
export type StoreAnswer = Result<ElementPage | Uint8Array>

export class Reconciler {
  readonly #parts: ReconcilerParts
  readonly #sketch: Sketch
  readonly #answerer: Answerer
  readonly #schedule: Schedule
  readonly #loader = new SketchLoader()
  readonly #wants = new Wants()
  readonly #initiator: Initiator
  readonly #audits: Audits
  /** Callbacks for the store's answers, by token. They get undefined when the store failed. */
  readonly #callers = new Map<number, (value: unknown) => void>()
  readonly #offered = new Map<NodeId, number>()
  readonly #effects: ReconcileEffect[] = []
  /** Tick at which a failed read of the store is retried. */
  #refillAt: number | undefined
  #tick = 0
  #id = 0
  #token = 0

  constructor(parts: ReconcilerParts) {
    this.#parts = parts
    this.#sketch = new Sketch(parts.salt)
    this.#answerer = new Answerer(this.#sketch)
    this.#schedule = new Schedule(parts.self)
    const { salt, secret } = parts
    this.#initiator = new Initiator({
      salt,
      secret,
      sketch: this.#sketch,
      schedule: this.#schedule,
      wants: this.#wants,
      id: () => ++this.#id,
    })
    this.#audits = new Audits({ random: parts.random, digest: parts.digest })
  }

  /** Number of elements in the set. */
  get size(): number {
    return this.#sketch.size
  }
  /** Elements found on peers that have not arrived yet. */
  get wanted(): number {
    return this.#schedule.peers().reduce((sum, peer) => sum + this.#wants.waiting(peer), 0)
  }
  /** The peer of the session in progress. */
  get with(): NodeId | undefined {
    return this.#initiator.peer
  }

  /** Reads the set from the store into the sketch. Sessions start only after that, here and from peers. */
  start(): readonly ReconcileEffect[] {
    this.#fill()
    return this.#evaluate()
  }

  /** Adds a revision that was written to disk. `hash`: its content address, 64 hex digits. */
  add(hash: string): void {
    const element = elementOf(hash)
    if (this.#loader.holds(element)) this.#sketch.add(element)
  }

  /** Removes a revision that was deleted or is withheld. */
  remove(hash: string): void {
    const element = elementOf(hash)
    if (this.#loader.holds(element)) this.#sketch.remove(element)
  }

  up(peer: NodeId): void {
    this.#schedule.up(peer)
  }

  down(peer: NodeId): readonly ReconcileEffect[] {
    this.#schedule.down(peer)
    this.#answerer.down(peer)
    this.#wants.down(peer)
    this.#offered.delete(peer)
    this.#audits.down(peer)
    this.#initiator.down(peer)
    return this.#evaluate()
  }

  /** Handles a peer's heartbeat. `equal`: its digest equals this node's. */
  heard(peer: NodeId, equal: boolean, vectorsAgree: boolean): readonly ReconcileEffect[] {
    this.#schedule.heard(peer, equal, vectorsAgree)
    return this.#evaluate()
  }

  receive(from: NodeId, message: ReconcileMessage): readonly ReconcileEffect[] {
    if (this.#schedule.knows(from)) this.#dispatch(from, message)
    return this.#evaluate()
  }

  /** Handles the store's answer to the call with this token. */
  loaded(token: number, answer: StoreAnswer): readonly ReconcileEffect[] {
    const caller = this.#callers.get(token)
    assert(caller !== undefined, `an answer to call ${token}, which was not made`)
    this.#callers.delete(token)
    caller(answer.ok ? answer.value : undefined)
    return this.#evaluate()
  }

  /** Notes that the reply to `want` number `id` covers this many elements. The replica handles its revisions. */
  fetched(peer: NodeId, id: number, covered: number): readonly ReconcileEffect[] {
    this.#wants.answered(peer, id, covered)
    return this.#evaluate()
  }

  /** Fetches the elements of a peer's offer that are missing here. */
  want(peer: NodeId, elements: Elements): readonly ReconcileEffect[] {
    if (this.#schedule.knows(peer)) this.#wants.add(peer, elements)
    return this.#evaluate()
  }

  /** Called every 100 ms. */
  tick(): readonly ReconcileEffect[] {
    this.#tick += 1
    if (this.#tick % MINUTE_TICKS === 0) this.#offered.clear()
    if (this.#refillAt === this.#tick) this.#fill()
    this.#schedule.tick()
    this.#answerer.tick()
    this.#audits.tick()
    for (const peer of this.#wants.tick()) this.#note('info', `${peer} did not send requested revisions in time`)
    this.#compare(this.#initiator.tick())
    return this.#evaluate()
  }

  #dispatch(from: NodeId, message: ReconcileMessage): void {
    switch (message.kind) {
      case 'sketch-ask':
      case 'bucket-ask':
      case 'list-ask':
        if (!this.#loader.isDone) return this.#send(from, { kind: 'not-now', id: message.id, why: 'busy' })
        return this.#answer(this.#answerer.receive(from, message))
      case 'not-now':
        this.#audits.refused(from, message.id)
        return this.#compare(this.#initiator.receive(from, message))
      case 'sketch':
      case 'bucket':
      case 'list':
        return this.#compare(this.#initiator.receive(from, message))
      case 'audit-ask':
      case 'audit-sums':
        return this.#audit(this.#audits.receive(from, message))
      case 'want':
      case 'offer':
        return this.#wantOrOffer(from, message)
      default:
        unreachable(message)
    }
  }

  #fill(): void {
    const { after, isDone } = this.#loader
    if (!isDone) this.#read({ bucket: null, after }, (page) => this.#filled(page))
  }

  #filled(page: ElementPage | undefined): void {
    if (!page) {
      this.#refillAt = this.#tick + REFILL_TICKS
      return
    }
    for (let at = 0; at < page.elements.length; at += ELEMENT_BYTES) this.#sketch.add(page.elements, at)
    this.#loader.took(page)
    this.#fill()
  }

  #wantOrOffer(from: NodeId, message: Extract<ReconcileMessage, { kind: 'want' | 'offer' }>): void {
    const read = fromBase85(message.elements)
    if (!read.ok || read.value.length === 0) return
    const elements = read.value
    if (message.kind === 'want') {
      this.#effects.push({ do: 'give', to: from, id: message.id, elements })
      return
    }
    const offered = (this.#offered.get(from) ?? 0) + elements.length / ELEMENT_BYTES
    if (offered > OFFERED_PER_MINUTE || this.#wants.isFull(from)) return
    this.#offered.set(from, offered)
    this.#effects.push({ do: 'offered', from, elements })
  }

  #compare(effects: readonly CompareEffect[]): void {
    for (const effect of effects)
      if (effect.do === 'read')
        this.#read(effect, (page) => this.#compare(this.#initiator.loaded(effect.session, page)))
      else this.#effects.push(effect)
  }

  #answer(effects: readonly AnswerEffect[]): void {
    for (const effect of effects)
      if (effect.do === 'send') this.#effects.push(effect)
      else this.#read(effect, (page) => this.#answer(this.#answerer.loaded(effect.peer, effect.serial, page)))
  }

  #audit(effects: readonly AuditEffect[]): void {
    for (const effect of effects)
      if (effect.do === 'send') this.#effects.push(effect)
      else if (effect.do === 'sum') this.#sum(effect)
      else if (effect.crafted.length > 0) {
        this.#note('info', `the audit with ${effect.peer} found a hidden difference; comparing item by item`)
        this.#compare(this.#initiator.accuse(effect.peer, effect.crafted))
      }
  }

  #read(
    { after, bucket }: { readonly bucket: number | null; readonly after: Elements | undefined },
    take: (page: ElementPage | undefined) => void,
  ): void {
    this.#effects.push({ do: 'elements', token: this.#call(take), bucket, after })
  }

  #sum({ bucket, key, take }: Extract<AuditEffect, { do: 'sum' }>): void {
    const token = this.#call((sum: Uint8Array | undefined) => this.#audit(take(sum)))
    this.#effects.push({ do: 'audit-sum', token, key, bucket })
  }

  #evaluate(): readonly ReconcileEffect[] {
    if (this.#loader.isDone) {
      this.#compare(this.#initiator.proceed())
      if (this.#audits.isDue && this.#initiator.peer === undefined) this.#beginAudit()
    }
    for (const { elements, id, peer } of this.#wants.next(() => ++this.#id))
      this.#send(peer, { kind: 'want', id, elements: base85(elements) })
    return this.#effects.splice(0)
  }

  #beginAudit(): void {
    const peer = pick(this.#parts.random, this.#schedule.equals())
    if (peer) this.#audit(this.#audits.begin(peer, ++this.#id, Buffer.from(this.#parts.secret(16)).toString('hex')))
  }

  #call(take: (value: never) => void): number {
    this.#token += 1
    this.#callers.set(this.#token, take as (value: unknown) => void)
    return this.#token
  }

  #send(to: NodeId, message: ReconcileMessage): void {
    this.#effects.push({ do: 'send', to, message })
  }

  #note(level: 'info' | 'warn', text: string): void {
    this.#effects.push({ do: 'note', level, text })
  }
}
