import {
  BUCKETS,
  difference,
  ELEMENT_BYTES,
  type ElementPage,
  type Elements,
  joined,
  lastElement,
  pageFault,
} from './element.ts'
import {
  BUCKET_CELLS_MAX,
  type BucketPart,
  FIRST_CELLS,
  FRAME_CELLS_MAX,
  type ListPart,
  type ReconcileMessage,
  type SketchPart,
} from './messages.ts'
import { addTo, Cells, cellsOf, type Salt, type Sketch } from './sketch.ts'
import { cellsFor, Decoder } from './decoder.ts'
import { base85, fromBase85 } from './base85.ts'

/** Result of a session. */
export type SessionEnd =
  /** All differences were found. */
  | { readonly kind: 'done' }
  /** The peer has so much more that copying everything is cheaper. */
  | { readonly kind: 'snapshot' }
  /** This node has so much more that the peer should copy everything; it finds that out itself. */
  | { readonly kind: 'ahead' }
  /** No answer in time. `bucket`: where to continue, if buckets were being compared. */
  | { readonly kind: 'lost'; readonly bucket: number | undefined }
  /** One of the sets changed too fast, or the peer is busy: tried again later. */
  | { readonly kind: 'later'; readonly why: 'moved' | 'busy' | 'failed'; readonly bucket: number | undefined }
  /** More than BUCKET_ELEMENTS_MAX elements in a bucket, on either side. */
  | { readonly kind: 'too-large'; readonly bucket: number }
  /** The peer sent something invalid. */
  | { readonly kind: 'hostile'; readonly why: string }

/** Effects of a session, in this order. */
export type SessionEffect =
  | { readonly do: 'send'; readonly message: ReconcileMessage }
  /** Read a page of this node's own elements; answered by `loaded`. One read at a time. */
  | { readonly do: 'read'; readonly bucket: number; readonly after: Elements | undefined }
  /** A part of the difference. Parts are returned bucket by bucket, so that they survive a lost session. */
  | { readonly do: 'found'; readonly theirs: Elements; readonly mine: Elements }
  | { readonly do: 'end'; readonly end: SessionEnd }

/** Ticks of 100 ms. A frame of 100 KiB takes a second at 1 Mbit/s. */
const WAIT_TICKS = 50
/** Tries per request. */
const ASKS_MAX = 4

/** Time-out and retries of a request. */
class RetryTimer {
  #waited = 0
  #asked = 1

  /** Restarts the timer after a part of the answer arrived. */
  renew(): void {
    this.#waited = 0
    this.#asked = 1
  }

  tick(): 'wait' | 'again' | 'lost' {
    this.#waited += 1
    if (this.#waited < WAIT_TICKS) return 'wait'
    this.#waited = 0
    this.#asked += 1
    return this.#asked > ASKS_MAX ? 'lost' : 'again'
  }
}

/** A set that lacks more than this share of the other is copied instead of compared. */
const SNAPSHOT_SHARE = 0.25
/** Below this size a session costs less than the overhead of copying, whatever the share. */
const SNAPSHOT_ELEMENTS_MIN = 4096
/** Decoding fails with fewer cells per difference, so the session then goes straight to buckets. */
const CELLS_PER_DIFFERENCE_MIN = 1.25

interface SketchSessionParts {
  readonly id: number
  readonly salt: Salt
  /** This node's own sketch. */
  readonly sketch: Sketch
  /** Continues when there are more differences than a sketch can show; `difference`: about how many, if known. */
  readonly overflow: (difference?: number) => readonly SessionEffect[]
}

/**
 * The asking side of a comparison by the main sketches. It asks for 64 cells, then for as many as the estimate
 * suggests, then for a few more each time, until the sketch ends.
 *
 * 1. All cells of a session come from one version of each sketch: the first answer fixes the version.
 * 2. A frame must contain exactly what was asked for next, or the session ends, so a peer cannot delay it with small
 *    pieces.
 */
class SketchSession {
  readonly #parts: SketchSessionParts
  readonly #decoder: Decoder
  readonly #retry = new RetryTimer()
  #to: number
  #theirs: { readonly at: number; readonly size: number } | undefined
  #mine = { at: 0, size: 0 }

  constructor(parts: SketchSessionParts) {
    this.#parts = parts
    this.#decoder = new Decoder(parts.salt, parts.sketch.length)
    this.#to = Math.min(FIRST_CELLS, parts.sketch.length)
  }

  start(): readonly SessionEffect[] {
    return [this.#ask()]
  }

  receive(message: ReconcileMessage): readonly SessionEffect[] {
    if (message.kind === 'not-now') return ended({ kind: 'later', why: message.why, bucket: undefined })
    // Ignores a duplicate frame, caused by a retry after a late answer.
    if (message.kind !== 'sketch' || message.from !== this.#decoder.length) return []
    return this.#take(message)
  }

  tick(): readonly SessionEffect[] {
    const verdict = this.#retry.tick()
    if (verdict === 'lost') return ended({ kind: 'lost', bucket: undefined })
    return verdict === 'again' ? [this.#ask()] : []
  }

  #take(part: SketchPart): readonly SessionEffect[] {
    const read = cellsOf(part.cells)
    if (!read.ok) return hostile(read.error.message)
    const length = this.#decoder.length
    const due = Math.min(FRAME_CELLS_MAX, this.#to - length)
    if (read.value.length !== due) return hostile(`${read.value.length} cells where ${due} were due`)
    if (this.#theirs === undefined) {
      this.#theirs = { at: part.at, size: part.size }
      this.#mine = { at: this.#parts.sketch.version, size: this.#parts.sketch.size }
      const apart = this.#fullCopy(part.size)
      if (apart) return ended(apart)
    } else if (part.at !== this.#theirs.at || part.size !== this.#theirs.size)
      return hostile('cells of a different version than in its first answer')
    const mine = this.#parts.sketch.at(this.#mine.at, length, length + due)
    if (mine === undefined) return ended({ kind: 'later', why: 'moved', bucket: undefined })
    this.#retry.renew()
    const progress = this.#decoder.extend(read.value, mine)
    if (progress === 'done') return this.#done()
    if (progress === 'broken') return this.#parts.overflow()
    return this.#decoder.length < this.#to ? [] : this.#askMore()
  }

  #done(): readonly SessionEffect[] {
    const theirs = this.#decoder.found(1)
    const mine = this.#decoder.found(-1)
    // The set sizes contradict the result: the peer lied, or elements were crafted to cancel out. Buckets use another
    // salt.
    if ((theirs.length - mine.length) / ELEMENT_BYTES !== this.#sizeDifference()) return this.#parts.overflow()
    return [{ do: 'found', theirs, mine }, ...ended({ kind: 'done' })]
  }

  #askMore(): readonly SessionEffect[] {
    const { length } = this.#decoder
    const cellsMax = this.#parts.sketch.length
    const difference = this.#decoder.estimate(this.#sizeDifference())
    if (length >= cellsMax || difference * CELLS_PER_DIFFERENCE_MIN > cellsMax)
      return this.#parts.overflow(difference)
    this.#to = Math.min(cellsMax, nextLength(difference, length))
    return [this.#ask()]
  }

  #fullCopy(theirs: number): SessionEnd | undefined {
    const mine = this.#mine.size
    const apart = Math.abs(theirs - mine)
    if (apart < SNAPSHOT_ELEMENTS_MIN || apart < SNAPSHOT_SHARE * Math.max(theirs, mine)) return undefined
    return { kind: theirs > mine ? 'snapshot' : 'ahead' }
  }

  #sizeDifference(): number {
    return (this.#theirs?.size ?? 0) - this.#mine.size
  }

  #ask(): SessionEffect {
    const at = this.#theirs?.at
    const more = at === undefined ? {} : { more: { from: this.#decoder.length, to: this.#to, at } }
    return { do: 'send', message: { kind: 'sketch-ask', id: this.#parts.id, ...more } }
  }
}

/** Returns the number of cells to have after the next request: what the estimate needs, and at least 6 % more. */
const nextLength = (difference: number, length: number): number =>
  Math.max(cellsFor(difference, length), Math.ceil(length * 1.06) + 16)

const ended = (end: SessionEnd): readonly SessionEffect[] => [{ do: 'end', end }]
const hostile = (why: string): readonly SessionEffect[] => ended({ kind: 'hostile', why })

/** Greatest number of elements in one bucket, on either side: sets of 16 million elements, 1 MiB of memory. */
export const BUCKET_ELEMENTS_MAX = 65_536
/** Bytes on the wire of a cell and of an element; they decide when a list is cheaper. */
const CELL_COST = 25
const ELEMENT_COST = 20
/** Time-out per bucket, for a peer that answers each request just in time. */
const BUCKET_TICKS_MAX = 600

interface BucketSessionParts {
  readonly id: number
  /** Random for each session, so that no existing element can have been crafted for it. */
  readonly salt: Salt
  /** The buckets in the order in which they are compared. */
  readonly buckets: readonly number[]
  /** Estimated number of differences in all 256 buckets together. */
  readonly difference: number
  /** Compares by lists only, which crafted elements cannot deceive. */
  readonly byList?: boolean
}

/** The bucket that is being compared. */
interface Work {
  readonly bucket: number
  ticks: number
  /** This node's elements: pages so far, then all of them. */
  readonly pages: Elements[]
  own?: Elements
  cells?: Cells
  readonly decoder: Decoder
  to: number
  part?: BucketPart | undefined
  /** The peer's elements, when they are listed. */
  list: Elements[] | undefined
  listed: boolean
}

/**
 * Compares two sets bucket by bucket: for more differences than the main sketch can decode, and for sets with crafted
 * elements. Each bucket is compared by a sketch built for it, or by its list when that is shorter or the sketch
 * fails, so every bucket completes. Results are returned after each bucket, and a lost session continues in the
 * bucket where it stopped.
 */
class BucketSession {
  readonly #parts: BucketSessionParts
  readonly #retry = new RetryTimer()
  #work: Work | undefined
  readonly #effects: SessionEffect[] = []
  /** Differences in the finished buckets, which predict the next ones. */
  #found = 0
  #done = 0

  constructor(parts: BucketSessionParts) {
    this.#parts = parts
  }

  start(): readonly SessionEffect[] {
    this.#begin()
    return this.#effects.splice(0)
  }

  receive(message: ReconcileMessage): readonly SessionEffect[] {
    const work = this.#work
    if (!work) return []
    if (message.kind === 'not-now') this.#end({ kind: 'later', why: message.why, bucket: work.bucket })
    else if (message.kind === 'bucket' && message.bucket === work.bucket) this.#takeCells(work, message)
    else if (message.kind === 'list' && message.bucket === work.bucket) this.#takeList(work, message)
    return this.#effects.splice(0)
  }

  /** Handles the store's answer to a `read`; `page` is undefined when the store failed. */
  loaded(page: ElementPage | undefined): readonly SessionEffect[] {
    const work = this.#work
    if (!work || work.own) return []
    work.pages.push(page?.elements ?? new Uint8Array())
    if (!page) this.#end({ kind: 'later', why: 'failed', bucket: work.bucket })
    else if (countOf(work.pages) > BUCKET_ELEMENTS_MAX) this.#end(tooLarge(work.bucket))
    else if (page.more) this.#effects.push({ do: 'read', bucket: work.bucket, after: lastElement(page.elements) })
    else {
      work.own = joined(work.pages)
      this.#compare(work)
    }
    return this.#effects.splice(0)
  }

  tick(): readonly SessionEffect[] {
    const work = this.#work
    if (!work) return []
    work.ticks += 1
    const verdict = work.ticks > BUCKET_TICKS_MAX ? 'lost' : this.#retry.tick()
    if (verdict === 'lost') this.#end({ kind: 'lost', bucket: work.bucket })
    // A request that waits for this node's own store is not sent again.
    else if (verdict === 'again' && !work.part && !work.listed) this.#ask(work)
    return this.#effects.splice(0)
  }

  #begin(): void {
    const bucket = this.#parts.buckets[this.#done]
    if (bucket === undefined) return this.#end({ kind: 'done' })
    const expected = this.#expected()
    const to = Math.min(BUCKET_CELLS_MAX, cellsFor(expected + 2 * Math.sqrt(expected), 0))
    const decoder = new Decoder(this.#parts.salt, BUCKET_CELLS_MAX)
    const list = this.#parts.byList ? [] : undefined
    const work: Work = { bucket, ticks: 0, pages: [], decoder, to, list, listed: false }
    this.#work = work
    this.#retry.renew()
    this.#ask(work)
    this.#effects.push({ do: 'read', bucket, after: undefined })
  }

  #expected(): number {
    return this.#done < 4 ? this.#parts.difference / BUCKETS : this.#found / this.#done
  }

  #ask(work: Work): void {
    const { id, salt } = this.#parts
    const { bucket } = work
    if (work.list) {
      const last = lastElement(work.list.at(-1) ?? new Uint8Array())
      const after = last && { after: base85(last) }
      this.#effects.push({ do: 'send', message: { kind: 'list-ask', id, bucket, ...after } })
      return
    }
    const message: ReconcileMessage = {
      kind: 'bucket-ask',
      id,
      bucket,
      salt: [salt.lo | 0, salt.hi | 0],
      from: work.decoder.length,
      to: work.to,
    }
    this.#effects.push({ do: 'send', message })
  }

  #takeCells(work: Work, part: BucketPart): void {
    if (work.list || work.part || part.from !== work.decoder.length) return
    if (part.size > BUCKET_ELEMENTS_MAX) return this.#end(tooLarge(work.bucket))
    work.part = part
    this.#retry.renew()
    this.#compare(work)
  }

  #compare(work: Work): void {
    if (!work.own) return
    if (work.listed) return this.#settle(difference(joined(work.list ?? []), work.own))
    const { decoder, own, part } = work
    if (!part) return
    const read = cellsOf(part.cells)
    if (!read.ok) return this.#end({ kind: 'hostile', why: read.error.message })
    const due = work.to - decoder.length
    if (read.value.length !== due)
      return this.#end({ kind: 'hostile', why: `${read.value.length} cells where ${due} were due` })
    work.part = undefined
    work.cells ??= addTo(new Cells(BUCKET_CELLS_MAX), own, this.#parts.salt)
    const progress = decoder.extend(read.value, work.cells.slice(decoder.length, work.to))
    const sizeDifference = part.size - own.length / ELEMENT_BYTES
    if (progress === 'open') return this.#askMore(work, part.size, decoder.estimate(sizeDifference))
    if (progress === 'broken') return this.#askList(work)
    const [theirs, mine] = [decoder.found(1), decoder.found(-1)]
    if ((theirs.length - mine.length) / ELEMENT_BYTES !== sizeDifference) return this.#askList(work)
    this.#settle({ onlyA: theirs, onlyB: mine })
  }

  #askMore(work: Work, size: number, expected: number): void {
    const { length } = work.decoder
    const to = nextLength(expected, length)
    if (to > BUCKET_CELLS_MAX || (to - length) * CELL_COST > size * ELEMENT_COST) return this.#askList(work)
    work.to = to
    this.#ask(work)
  }

  #askList(work: Work): void {
    work.list = []
    this.#ask(work)
  }

  #takeList(work: Work, part: ListPart): void {
    if (!work.list || work.listed) return
    const last = lastElement(work.list.at(-1) ?? new Uint8Array())
    if (part.after !== (last && base85(last))) return
    const page = fromBase85(part.elements)
    if (!page.ok) return this.#end({ kind: 'hostile', why: page.error.message })
    const fault = pageFault(page.value, work.bucket, last)
    if (fault) return this.#end({ kind: 'hostile', why: fault })
    if (part.more && page.value.length === 0)
      return this.#end({ kind: 'hostile', why: 'an empty page before the end' })
    work.list.push(page.value)
    if (countOf(work.list) > BUCKET_ELEMENTS_MAX) return this.#end(tooLarge(work.bucket))
    this.#retry.renew()
    if (part.more) return this.#ask(work)
    work.listed = true
    this.#compare(work)
  }

  #settle({ onlyA: theirs, onlyB: mine }: { readonly onlyA: Elements; readonly onlyB: Elements }): void {
    this.#found += (theirs.length + mine.length) / ELEMENT_BYTES
    this.#done += 1
    if (theirs.length + mine.length > 0) this.#effects.push({ do: 'found', theirs, mine })
    this.#begin()
  }

  #end(end: SessionEnd): void {
    this.#work = undefined
    this.#effects.push({ do: 'end', end })
  }
}

const countOf = (pages: readonly Elements[]): number =>
  pages.reduce((sum, { length }) => sum + length, 0) / ELEMENT_BYTES

const tooLarge = (bucket: number): SessionEnd => ({ kind: 'too-large', bucket })

export interface SessionParts {
  /** Session id, sent in every message; never reused with this peer. */
  readonly id: number
  /** Salt of the main sketches. */
  readonly salt: Salt
  readonly sketch: Sketch
  /** Random salt for this session's bucket sketches. */
  readonly fresh: Salt
  /** `sketch` continues with buckets if needed; `buckets` starts with them; `list` uses no sketch. */
  readonly by: 'sketch' | 'buckets' | 'list'
  /** The buckets to compare; all unless given. */
  readonly buckets?: readonly number[]
}

/** Assumed number of differences when there is no estimate: keeps the first request of each bucket small. */
const DIFFERENCE_UNKNOWN = 8192

const ALL_BUCKETS: readonly number[] = Array.from({ length: BUCKETS }, (_, bucket) => bucket)

/** Returns the buckets from `bucket` on, where a lost session continues. */
export const bucketsFrom = (bucket: number): readonly number[] => ALL_BUCKETS.slice(bucket)

/** One comparison with one peer, on the asking side: a state machine with ticks of 100 ms. */
export class Session {
  readonly #parts: SessionParts
  #part: SketchSession | BucketSession | undefined

  constructor(parts: SessionParts) {
    this.#parts = parts
  }

  start(): readonly SessionEffect[] {
    if (this.#parts.by !== 'sketch') return this.#byBuckets()
    const { id, salt, sketch } = this.#parts
    const session = new SketchSession({ id, salt, sketch, overflow: (difference) => this.#byBuckets(difference) })
    this.#part = session
    return this.#checkEnd(session.start())
  }

  /** Handles a message with this session's id. */
  receive(message: ReconcileMessage): readonly SessionEffect[] {
    return this.#checkEnd(this.#part?.receive(message))
  }

  /** Handles the store's answer to a `read`; `page` is undefined when the store failed. */
  loaded(page: ElementPage | undefined): readonly SessionEffect[] {
    return this.#checkEnd(this.#part instanceof BucketSession ? this.#part.loaded(page) : [])
  }

  tick(): readonly SessionEffect[] {
    return this.#checkEnd(this.#part?.tick())
  }

  #byBuckets(difference = DIFFERENCE_UNKNOWN): readonly SessionEffect[] {
    const { buckets = ALL_BUCKETS, by, fresh, id } = this.#parts
    const session = new BucketSession({ id, salt: fresh, buckets, difference, byList: by === 'list' })
    this.#part = session
    return this.#checkEnd(session.start())
  }

  #checkEnd(effects: readonly SessionEffect[] = []): readonly SessionEffect[] {
    if (effects.some((effect) => effect.do === 'end')) this.#part = undefined
    return effects
  }
}
