import {
  isItemId,
  isPrivateOrigin,
  type ItemId,
  type NodeId,
  nodeOf,
  type OriginId,
  revisionHash,
  SetSum,
} from '../common/index.ts'
import { holds, joined, missingFrom, numbersOf, united } from './ranges.ts'
import type { Revision } from './revision.ts'
import type { Collected, Numbers, SeqRanges, StoreState } from './store.ts'

interface Withheld {
  readonly hash: string
  readonly hlc: number
}

/** The version vector for peers, without private and withheld revisions; `gone` is its collected part. */
interface Advertised {
  readonly have: Numbers
  readonly gone: Numbers
}

/** Observes the set of public revisions. Content addresses have 64 hex digits. */
export interface SetWatch {
  add(hash: string): void
  remove(hash: string): void
}

type Version = Pick<Revision, 'hlc' | 'origin'>

export interface HoldingsParts {
  readonly state: StoreState
  /** Returns whether a body written by this node may be sent to peers unchanged. Default: always. */
  readonly mayReplicate?: (body: string) => boolean
  /** Returns the stored versions of an item. Default: none, so they count in their order of arrival. */
  readonly versions?: (item: ItemId) => readonly Version[]
  /** Observes the set of public revisions. */
  readonly watch?: SetWatch
}

/**
 * Tracks the revisions that this node holds or knows to be collected, and derives the version vector and digest that
 * peers see.
 *
 * 1. A private origin appears in no version vector, digest, announcement or page, and private origins of others are
 *    refused.
 * 2. A revision of this node that contains a secret is withheld in the same way, unless a peer already has it.
 * 3. A record about a private item is private: its id is derived from the item's text.
 */
export class Holdings {
  readonly #self: NodeId
  /** This node's current and former ids. Private origins never replicate, so each one here belongs to this node. */
  readonly #ownIds: Set<NodeId>
  readonly #mayReplicate: (body: string) => boolean
  readonly #versions: (item: ItemId) => readonly Version[]
  /** Items whose newest version by this node is private. */
  readonly #private = new Set<ItemId>()
  readonly #have: Map<OriginId, SeqRanges>
  readonly #gone: Record<'sure' | 'reported', Map<OriginId, SeqRanges>>
  /** Sum of all public revisions. */
  readonly #sum: SetSum
  /** Cached until the sum changes, because it is read several times a tick. */
  #digest: string | undefined
  /** Caches of `known` and `advertised`, which would go through every gap of an origin for each write and probe. */
  readonly #known = new Map<OriginId, SeqRanges>()
  #advertised: Advertised | undefined
  readonly #watch: SetWatch | undefined
  /** Own revisions that are withheld, by origin and number. They are not in the sum. */
  readonly #withheld = new Map<OriginId, Map<number, Withheld>>()

  constructor(self: NodeId, { mayReplicate = () => true, state, versions = () => [], watch }: HoldingsParts) {
    this.#versions = versions
    this.#watch = watch
    this.#have = new Map(state.have)
    this.#gone = { sure: new Map(state.gone.sure), reported: new Map(state.gone.reported) }
    this.#sum = new SetSum(state.sum.hex, state.sum.count)
    this.#self = self
    this.#mayReplicate = mayReplicate
    const { claims } = state
    this.#ownIds = new Set([self, ...claims.flatMap(({ origin }) => (isPrivateOrigin(origin) ? nodeOf(origin) : []))])
    const own = claims.filter((claim) => this.#isOwn(claim))
    for (const claim of own.sort((a, b) => a.hlc - b.hlc)) this.#noteOwnWrite(claim)
  }

  /** Number of live private items; the count sent to peers excludes them. */
  get privateItems(): number {
    return this.#private.size
  }

  /** Returns true for a record that mentions a private item. Such a record must be private too. */
  namesPrivate(item: string, body: string): boolean {
    if (isItemId(item) || this.#private.size === 0) return false
    return (body.match(/k_[a-z2-7]{16}/g) ?? []).some((id) => this.#private.has(id as ItemId))
  }

  /** Digest of the public revisions, equal exactly for equal sets: 8 bytes of count, 32 of sum. */
  get digest(): string {
    const sum = this.#sum
    this.#digest ??= Buffer.from(sum.count.toString(16).padStart(16, '0') + sum.hex, 'hex').toString('base64url')
    return this.#digest
  }

  held(origin: OriginId): SeqRanges {
    return this.#have.get(origin) ?? []
  }

  /** Returns the sequence numbers that are held or collected. */
  known(origin: OriginId): SeqRanges {
    const { reported, sure } = this.#gone
    if (!sure.has(origin) && !reported.has(origin)) return this.held(origin)
    const known =
      this.#known.get(origin) ?? joined([this.#have, sure, reported].flatMap((one) => one.get(origin) ?? []))
    this.#known.set(origin, known)
    return known
  }

  /** Adds stored revisions, each with its content address. */
  hold(entries: readonly (readonly [Revision, string])[]): void {
    for (const [revision, hash] of entries) {
      const { hlc, item, origin } = revision
      if (!isPrivateOrigin(origin)) this.#add(hash)
      else if (!this.#isOwn(revision)) this.#adopt(nodeOf(origin))
      // A backup or a peer may bring a version that a later one has replaced.
      const isLater = (one: Version): boolean => one.hlc > hlc && this.#isOwn(one)
      if (isItemId(item) && this.#isOwn(revision) && !this.#versions(item).some(isLater)) this.#noteOwnWrite(revision)
    }
    for (const [origin, ranges] of numbersOf(entries.map(([revision]) => revision))) {
      this.#have.set(origin, united(this.held(origin), ranges))
      const known = this.#known.get(origin)
      if (known) this.#known.set(origin, united(known, ranges))
    }
  }

  /** Removes a revision that the store replaced by another with the same sequence number. */
  displaced(revision: Revision): void {
    this.#deleted(revision.origin, revision.seq, revisionHash(revision))
  }

  /** Removes collected revisions. `sure`: this node verified the watermark; `reported`: it relied on its peers. */
  forget(removed: Collected['removed'], how: 'sure' | 'reported'): void {
    for (const { hash, origin, seq } of removed) this.#deleted(origin, seq, hash)
    for (const [origin, ranges] of numbersOf(removed)) {
      this.#have.set(origin, missingFrom(ranges, this.held(origin)))
      if (this.held(origin).length === 0) this.#have.delete(origin)
      this.#mark(how, origin, ranges)
    }
  }

  markGone(numbers: Numbers): void {
    for (const [origin, ranges] of numbers) this.#mark('reported', origin, ranges)
  }

  get advertised(): Advertised {
    if (this.#advertised) return this.#advertised
    const gone = new Map<OriginId, SeqRanges>()
    for (const all of [this.#gone.sure, this.#gone.reported])
      for (const [origin, ranges] of all)
        // A revision that was reported as gone may have arrived after all.
        if (!isPrivateOrigin(origin))
          gone.set(origin, missingFrom(this.held(origin), joined([...(gone.get(origin) ?? []), ...ranges])))
    const have = new Map<OriginId, SeqRanges>()
    for (const [origin, ranges] of this.#have) {
      if (isPrivateOrigin(origin)) continue
      const withheld = this.#withheld.get(origin)
      const visible = withheld ? missingFrom(joined([...withheld.keys()].map((seq) => [seq, seq])), ranges) : ranges
      if (visible.length > 0) have.set(origin, visible)
    }
    for (const [origin, ranges] of gone) have.set(origin, joined([...(have.get(origin) ?? []), ...ranges]))
    this.#advertised = { have: [...have], gone: [...gone] }
    return this.#advertised
  }

  /** Splits revisions into those that may be sent (`go`) and those that are withheld from here on (`held`). */
  sift(revisions: readonly Revision[]): { readonly go: Revision[]; readonly held: readonly Revision[] } {
    const go: Revision[] = []
    const held: Revision[] = []
    for (const revision of revisions) {
      const { body, hlc, origin, seq } = revision
      const withheld = this.#withheld.get(origin)
      if (isPrivateOrigin(origin) || withheld?.has(seq)) continue
      if (nodeOf(origin) !== this.#self || this.#mayReplicate(body)) {
        go.push(revision)
        continue
      }
      held.push(revision)
      const hash = revisionHash(revision)
      this.#remove(hash)
      this.#withheld.set(origin, (withheld ?? new Map<number, Withheld>()).set(seq, { hash, hlc }))
    }
    return { go, held }
  }

  /** Releases withheld revisions that a peer holds anyway. Returns how many. */
  release(theirs: ReadonlyMap<OriginId, SeqRanges>): number {
    let released = 0
    for (const [origin, withheld] of this.#withheld) {
      for (const [seq, { hash }] of withheld) {
        if (!holds(theirs.get(origin) ?? [], seq)) continue
        withheld.delete(seq)
        this.#add(hash)
        released += 1
      }
      if (withheld.size === 0) this.#withheld.delete(origin)
    }
    return released
  }

  /** Returns the store's sum up to a stamp, without withheld revisions. */
  visibleSum(sum: string, until: number): string {
    const reported = new SetSum(sum)
    for (const withheld of this.#withheld.values())
      for (const { hash, hlc } of withheld.values()) if (hlc <= until) reported.remove(hash)
    return reported.hex
  }

  /** Forgets which revisions peers reported as collected, so that they are fetched again. */
  forgetReportedGone(): void {
    this.#gone.reported.clear()
    this.#known.clear()
    this.#advertised = undefined
  }

  isGone(how: 'sure' | 'reported', origin: OriginId, seq: number): boolean {
    return holds(this.#gone[how].get(origin) ?? [], seq)
  }

  /** Returns the held numbers among `gone`. One that was collected here before names another revision, and is left out. */
  heldAmong(origin: OriginId, gone: SeqRanges): SeqRanges {
    return missingFrom(this.#gone.sure.get(origin) ?? [], missingFrom(missingFrom(this.held(origin), gone), gone))
  }

  /** Returns the elements (16 bytes each) that are not withheld. */
  visibleElements(elements: Uint8Array): Uint8Array {
    const hidden = new Set(
      [...this.#withheld.values()].flatMap((one) => [...one.values()].map(({ hash }) => hash.slice(0, 32))),
    )
    if (hidden.size === 0) return elements
    const text = Buffer.from(elements).toString('hex').match(/.{32}/g) ?? []
    return Uint8Array.from(Buffer.from(text.filter((one) => !hidden.has(one)).join(''), 'hex'))
  }

  get hasWithheld(): boolean {
    return this.#withheld.size > 0
  }

  #isOwn({ origin }: Version): boolean {
    return this.#ownIds.has(nodeOf(origin))
  }

  /** Adds a former id of this node, under which it may have published private items. */
  #adopt(id: NodeId): void {
    this.#ownIds.add(id)
    for (const item of this.#private) {
      const own = this.#versions(item).filter((one) => this.#isOwn(one))
      const newest = own.sort((a, b) => a.hlc - b.hlc).at(-1)
      if (newest && !isPrivateOrigin(newest.origin)) this.#private.delete(item)
    }
  }

  #noteOwnWrite({ deleted, item, origin }: Pick<Revision, 'item' | 'origin' | 'deleted'>): void {
    if (!isItemId(item)) return
    if (isPrivateOrigin(origin) && !deleted) this.#private.add(item)
    else this.#private.delete(item)
  }

  /** Takes a revision that left the store out of the sum. Private and withheld revisions are not in it. */
  #deleted(origin: OriginId, seq: number, hash: string): void {
    const withheld = this.#withheld.get(origin)
    const wasWithheld = withheld?.delete(seq)
    if (withheld?.size === 0) this.#withheld.delete(origin)
    if (!wasWithheld && !isPrivateOrigin(origin)) this.#remove(hash)
  }

  #add(hash: string): void {
    this.#sum.add(hash)
    this.#advertised = undefined
    this.#digest = undefined
    this.#watch?.add(hash)
  }

  #remove(hash: string): void {
    this.#sum.remove(hash)
    this.#advertised = undefined
    this.#digest = undefined
    this.#watch?.remove(hash)
  }

  #mark(how: 'sure' | 'reported', origin: OriginId, ranges: SeqRanges): void {
    const gone = this.#gone[how]
    gone.set(origin, united(gone.get(origin) ?? [], ranges))
    this.#known.delete(origin)
    this.#advertised = undefined
  }
}
