import { assert, ok, type Result, sha256 } from '../../common/index.ts'
import { ELEMENT_BYTES, type Elements, readWords, writeWords } from './element.ts'
import { base85, fromBase85 } from './base85.ts'

/** 64 bits: from a secret of the swarm for the main sketch, random for a sketch built in a session. */
export interface Salt {
  readonly lo: number
  readonly hi: number
}

const rotl = (value: number, by: number): number => (value << by) | (value >>> (32 - by))

/** Words of an element, one round each. Seven more rounds finalise the two halves of the result. */
const WORDS = 4
const LAST_BLOCK = 16 << 24

/**
 * HalfSipHash-1-3 with 64 bits of output over one element of four words. Keyed, because otherwise elements could be
 * chosen for their cells. The result is left in `lo` and `hi`, so that a million calls allocate nothing.
 */
export class KeyedHash {
  lo = 0
  hi = 0
  readonly #salt: Salt

  constructor(salt: Salt) {
    this.#salt = salt
  }

  of(words: Int32Array, at: number): void {
    let v0 = this.#salt.lo | 0
    let v1 = (this.#salt.hi ^ 0xee) | 0
    let v2 = 0x6c796765 ^ this.#salt.lo
    let v3 = 0x74656462 ^ this.#salt.hi
    for (let round = 0; round < WORDS + 7; round++) {
      const word = round < WORDS ? (words[at + round] as number) : round === WORDS ? LAST_BLOCK : 0
      v3 ^= word
      v0 = (v0 + v1) | 0
      v1 = rotl(v1, 5) ^ v0
      v0 = rotl(v0, 16)
      v2 = (v2 + v3) | 0
      v3 = rotl(v3, 8) ^ v2
      v0 = (v0 + v3) | 0
      v3 = rotl(v3, 7) ^ v0
      v2 = (v2 + v1) | 0
      v1 = rotl(v1, 13) ^ v2
      v2 = rotl(v2, 16)
      v0 ^= word
      if (round === WORDS) v2 ^= 0xee
      else if (round === WORDS + 3) {
        this.lo = v1 ^ v3
        v1 ^= 0xdd
      }
    }
    this.hi = v1 ^ v3
  }
}

/** Returns the salt of the main sketch, equal on all members, from a secret that only they have. */
export function saltFrom(secret: string): Salt {
  const hash = sha256(`mcp-swarm sketch ${secret}`)
  return { lo: Number.parseInt(hash.slice(0, 8), 16) | 0, hi: Number.parseInt(hash.slice(8, 16), 16) | 0 }
}

/**
 * Maps an element to its cells (arXiv 2402.02668, §4.2). Cell i contains it with probability ρ(i) = 1 / (1 + i/2),
 * independently of the others, so that any prefix of the cells is a sketch of its own. The probability that no cell
 * after i up to j contains it is (i+1)(i+2) / ((j+1)(j+2)); the inverse, in the paper's form, gives the next cell
 * from one random number. About 2·ln(m) steps for m cells. This form puts 4 % too few elements into cell 1 and 1 %
 * into cell 2; the exact form takes 50 % longer.
 *
 * Random numbers come from the element's keyed hash by xoroshiro64*.
 */
export class Mapping {
  /** The current cell; the first is 0 for every element. */
  index = 0
  #s0 = 0
  #s1 = 0

  /** Starts at cell 0. `lo` and `hi` are the element's keyed hash. */
  start(lo: number, hi: number): void {
    this.index = 0
    this.#s0 = lo
    // An all-zero state would make the generator return zeros forever.
    this.#s1 = hi === 0 && lo === 0 ? 1 : hi
  }

  next(): void {
    const drawn = Math.imul(this.#s0, 0x9e3779bb) >>> 0
    const mixed = this.#s1 ^ this.#s0
    this.#s0 = ((this.#s0 << 26) | (this.#s0 >>> 6)) ^ mixed ^ (mixed << 9)
    this.#s1 = (mixed << 13) | (mixed >>> 19)
    // Half a step above the random number, so that u < 1 and each jump goes forward.
    this.index += Math.ceil((this.index + 1.5) * (0x1_0000 / Math.sqrt(drawn + 0.5) - 1))
  }
}

/** ρ(i): the share of all elements that map to cell `index`. */
export const shareOf = (index: number): number => 1 / (1 + index / 2)

/** The first 32 bits of an element's keyed hash go into a cell's check; this many of them are sent. */
export const CHECK_MASK = 0xff_ffff

/**
 * Coded symbols (arXiv 2402.02668) in typed arrays. A cell holds, for the elements that map to it, the XOR of the
 * elements, the XOR of their keyed hashes, and their number. 24 bytes each.
 */
export class Cells {
  readonly length: number
  readonly sums: Int32Array
  readonly checks: Int32Array
  readonly counts: Int32Array

  constructor(length: number) {
    this.length = length
    this.sums = new Int32Array(4 * length)
    this.checks = new Int32Array(length)
    this.counts = new Int32Array(length)
  }

  /** Adds the element at `words[at]` to one cell (`by` 1) or removes it (−1). */
  change(index: number, words: Int32Array, at: number, check: number, by: number): void {
    const { sums } = this
    const to = 4 * index
    sums[to] = (sums[to] as number) ^ (words[at] as number)
    sums[to + 1] = (sums[to + 1] as number) ^ (words[at + 1] as number)
    sums[to + 2] = (sums[to + 2] as number) ^ (words[at + 2] as number)
    sums[to + 3] = (sums[to + 3] as number) ^ (words[at + 3] as number)
    this.checks[index] = (this.checks[index] as number) ^ check
    this.counts[index] = (this.counts[index] as number) + by
  }

  /** Copies the cells `from` to `to`, `to` excluded. */
  slice(from: number, to: number): Cells {
    const part = new Cells(to - from)
    part.sums.set(this.sums.subarray(4 * from, 4 * to))
    part.checks.set(this.checks.subarray(from, to))
    part.counts.set(this.counts.subarray(from, to))
    return part
  }
}

/** Bytes of a cell on the wire: 16 of the sum, 3 of the check, 1 of the count. */
const CELL_BYTES = 20
/** Characters of an encoded cell. */
export const CELL_CHARACTERS = (CELL_BYTES / 4) * 5

/**
 * Encodes cells. 24 bits of the check are enough because a recovered element must also map to the cell it came from,
 * and a wrong one leaves other cells unsolved. 8 bits of the count are enough because only a difference of one is
 * used, and the estimate knows the mean count from the set sizes.
 */
export function cellsText(cells: Cells): string {
  const bytes = new Uint8Array(CELL_BYTES * cells.length)
  for (let index = 0, to = 0; index < cells.length; index++, to += CELL_BYTES) {
    writeWords(cells.sums, 4 * index, bytes, to)
    const check = cells.checks[index] as number
    bytes[to + 16] = check
    bytes[to + 17] = check >>> 8
    bytes[to + 18] = check >>> 16
    bytes[to + 19] = cells.counts[index] as number
  }
  return base85(bytes)
}

/** Decodes cells from another node. */
export function cellsOf(text: string): Result<Cells> {
  const read = fromBase85(text)
  if (!read.ok) return read
  const bytes = read.value
  const cells = new Cells(Math.floor(bytes.length / CELL_BYTES))
  for (let index = 0, from = 0; index < cells.length; index++, from += CELL_BYTES) {
    readWords(bytes, from, cells.sums, 4 * index)
    const check =
      (bytes[from + 16] as number) | ((bytes[from + 17] as number) << 8) | ((bytes[from + 18] as number) << 16)
    cells.checks[index] = check & CHECK_MASK
    cells.counts[index] = bytes[from + 19] as number
  }
  return ok(cells)
}

/** Cells of the main sketch: enough for about 11,000 differences; 384 KiB. For more, buckets are compared. */
export const SKETCH_CELLS = 16_384
/** Changes that can be undone, so that a session sees a consistent snapshot of a changing set. 68 KiB. */
export const CHANGES_KEPT = 4096

/**
 * The main sketch of this node's set, updated with every change: constant in size for any number of elements. A
 * change touches about 19 cells.
 *
 * The version counts the changes. `at` returns cells as they were at an earlier version, so that all cells of a
 * session come from one snapshot without any state per asking peer.
 */
export class Sketch {
  readonly #cells: Cells
  readonly #hash: KeyedHash
  readonly #mapping = new Mapping()
  readonly #words = new Int32Array(4)
  /** The last changes in a ring buffer: the element, and 1 or −1. */
  readonly #changed = new Int32Array(4 * CHANGES_KEPT)
  readonly #by = new Int8Array(CHANGES_KEPT)
  #size = 0
  #version = 0

  constructor(salt: Salt, cells = SKETCH_CELLS) {
    this.#hash = new KeyedHash(salt)
    this.#cells = new Cells(cells)
  }

  get size(): number {
    return this.#size
  }
  get version(): number {
    return this.#version
  }
  /** Number of cells. */
  get length(): number {
    return this.#cells.length
  }

  /** Adds the element at `bytes[from]`, which must not be in the set. */
  add(bytes: Uint8Array, from = 0): void {
    this.#change(bytes, from, 1)
  }

  /** Removes an element, which must be in the set. */
  remove(bytes: Uint8Array, from = 0): void {
    this.#change(bytes, from, -1)
  }

  /** Returns the number of elements at `version`; undefined when that is too long ago. */
  sizeAt(version: number): number | undefined {
    if (!this.#reaches(version)) return undefined
    let size = this.size
    for (let change = version; change < this.#version; change++) size -= this.#by[change % CHANGES_KEPT] as number
    return size
  }

  /** Returns the cells `from` to `to`, `to` excluded, at `version`; undefined when that is too long ago. */
  at(version: number, from: number, to: number): Cells | undefined {
    assert(from >= 0 && from <= to && to <= this.#cells.length, `cells ${from} to ${to} of ${this.#cells.length}`)
    if (!this.#reaches(version)) return undefined
    const cells = this.#cells.slice(from, to)
    for (let change = version; change < this.#version; change++) {
      const place = change % CHANGES_KEPT
      const by = this.#by[place] as number
      this.#hash.of(this.#changed, 4 * place)
      const { hi, lo } = this.#hash
      this.#mapping.start(lo, hi)
      for (; this.#mapping.index < to; this.#mapping.next())
        if (this.#mapping.index >= from) cells.change(this.#mapping.index - from, this.#changed, 4 * place, lo, -by)
    }
    return cells
  }

  #reaches(version: number): boolean {
    return version <= this.#version && this.#version - version <= CHANGES_KEPT
  }

  #change(bytes: Uint8Array, from: number, by: number): void {
    const words = this.#words
    readWords(bytes, from, words, 0)
    put(this.#cells, this.#hash, this.#mapping, words, by)
    const place = this.#version % CHANGES_KEPT
    this.#changed.set(words, 4 * place)
    this.#by[place] = by
    this.#size += by
    this.#version += 1
  }
}

/** Adds one element to all its cells, or removes it. */
export function put(cells: Cells, hash: KeyedHash, mapping: Mapping, words: Int32Array, by: number): void {
  hash.of(words, 0)
  const { lo } = hash
  mapping.start(lo, hash.hi)
  for (; mapping.index < cells.length; mapping.next()) cells.change(mapping.index, words, 0, lo, by)
}

/** Adds elements to the sketch of a bucket, under a session's salt, and returns it. */
export function addTo(cells: Cells, elements: Elements, salt: Salt): Cells {
  const hash = new KeyedHash(salt)
  const mapping = new Mapping()
  const words = new Int32Array(4)
  for (let at = 0; at < elements.length; at += ELEMENT_BYTES) {
    readWords(elements, at, words, 0)
    put(cells, hash, mapping, words, 1)
  }
  return cells
}
