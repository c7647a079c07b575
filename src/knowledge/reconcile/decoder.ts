import { type Cells, CHECK_MASK, KeyedHash, Mapping, type Salt, shareOf } from './sketch.ts'
import { assert } from '../../common/index.ts'
import { ELEMENT_BYTES, type Elements, writeWords } from './element.ts'

/** Returns how far a count is from `mean`, given only its low 8 bits. */
const deviation = (count: number, mean: number): number => {
  const off = (count - mean) % 256
  return off < -128 ? off + 256 : off >= 128 ? off - 256 : off
}

/**
 * Estimates how many elements only one of two sets has, from the counts in the first cells of their difference. In
 * cell i the count has the mean Δ·ρ and the variance d·ρ(1 − ρ), where Δ is the difference of the sizes, so every
 * cell but the first gives an estimate of d. They are averaged; later cells, with few elements and a wide spread,
 * weigh less. With 64 cells the estimate is within 20 % in two of three cases. Above about 20,000 differences the
 * 8-bit counts overflow, and the estimate only says that there are many.
 */
function estimate(counts: Int8Array, cells: number, sizeDifference: number): number {
  const least = Math.max(Math.abs(sizeDifference), 1)
  let guess = least
  for (let round = 0; round < 3; round++) {
    let sum = 0
    let weights = 0
    for (let index = 1; index < cells; index++) {
      const share = shareOf(index)
      const off = deviation(counts[index] as number, sizeDifference * share)
      const weight = 1 / (2 + 1 / (guess * share))
      sum += (weight * off * off) / (share * (1 - share))
      weights += weight
    }
    guess = Math.max(least, sum / weights)
  }
  return guess
}

/** Cells requested per difference: the mean need is 1.4, the rest covers the spread of the estimate. */
const MARGIN = 1.6
/** The margin for an estimate from more than 512 cells, whose spread is small. */
const MARGIN_SURE = 1.45
/** Extra cells: a small difference needs more cells per element, and varies more. */
const CELLS_EXTRA = 16

/** Returns the total number of cells that probably suffices to decode `difference` elements. */
export const cellsFor = (difference: number, estimatedFrom: number): number =>
  Math.ceil(difference * (estimatedFrom > 512 ? MARGIN_SURE : MARGIN) + CELLS_EXTRA)

/** `open`: more cells are needed. `broken`: no two sets produce such cells. */
type Progress = 'done' | 'open' | 'broken'

/**
 * Finds the elements that are in only one of two sets, from the first cells of both sketches. It is a peeling
 * decoder: a pure cell holds exactly one element, and subtracting that element from its other cells can make them
 * pure.
 *
 * 1. Never more elements than cells are solved, so a hostile peer cannot cause unbounded work.
 * 2. `done` requires every cell to be empty, not only the first: elements can be chosen so that their XOR vanishes in
 *    one cell, but hardly in all.
 */
export class Decoder {
  readonly #hash: KeyedHash
  readonly #mapping = new Mapping()
  #length = 0
  readonly #sums: Int32Array
  readonly #checks: Int32Array
  readonly #counts: Int8Array
  /** Counts as received, for the estimate. */
  readonly #raw: Int8Array
  /** Solved elements, and the side that has them (1 theirs, −1 mine). */
  #solved = 0
  readonly #elements: Int32Array
  readonly #sides: Int8Array
  /** Cells that may be pure. */
  #candidates: number[] = []
  #broken = false

  constructor(salt: Salt, cellsMax: number) {
    this.#hash = new KeyedHash(salt)
    this.#sums = new Int32Array(4 * cellsMax)
    this.#checks = new Int32Array(cellsMax)
    this.#counts = new Int8Array(cellsMax)
    this.#raw = new Int8Array(cellsMax)
    this.#elements = new Int32Array(4 * cellsMax)
    this.#sides = new Int8Array(cellsMax)
  }

  /** Number of cells so far. */
  get length(): number {
    return this.#length
  }
  get solved(): number {
    return this.#solved
  }

  /** Adds the next cells of both sides, the same number of each. */
  extend(theirs: Cells, mine: Cells): Progress {
    const from = this.#length
    const to = from + theirs.length
    assert(mine.length === theirs.length && to <= this.#counts.length, 'cells of both sides, within the bound')
    for (let cell = from; cell < to; cell++) {
      const index = cell - from
      for (let word = 0; word < 4; word++)
        this.#sums[4 * cell + word] =
          (theirs.sums[4 * index + word] as number) ^ (mine.sums[4 * index + word] as number)
      this.#checks[cell] = (theirs.checks[index] as number) ^ (mine.checks[index] as number)
      this.#counts[cell] = (theirs.counts[index] as number) - (mine.counts[index] as number)
      this.#raw[cell] = this.#counts[cell] as number
    }
    this.#length = to
    for (let element = 0; element < this.#solved; element++) this.#subtract(element, from)
    for (let cell = to - 1; cell >= from; cell--) this.#candidates.push(cell)
    return this.#peel()
  }

  /** Estimates how many elements differ. `sizeDifference`: size of their set minus size of mine. */
  estimate(sizeDifference: number): number {
    return estimate(this.#raw, this.#length, sizeDifference)
  }

  /** Returns the elements that only one side has: 1 theirs, −1 mine. Valid after `extend` returned `done`. */
  found(side: 1 | -1): Elements {
    const count = this.#sides.subarray(0, this.#solved).reduce((sum, one) => sum + (one === side ? 1 : 0), 0)
    const bytes = new Uint8Array(ELEMENT_BYTES * count)
    for (let element = 0, to = 0; element < this.#solved; element++) {
      if (this.#sides[element] !== side) continue
      writeWords(this.#elements, 4 * element, bytes, to)
      to += ELEMENT_BYTES
    }
    return bytes
  }

  #peel(): Progress {
    while (this.#candidates.length > 0 && !this.#broken) this.#solve(this.#candidates.pop() as number)
    if (this.#broken) return 'broken'
    for (let cell = 0; cell < this.#length; cell++) if (!this.#isEmpty(cell)) return 'open'
    return 'done'
  }

  #isEmpty(cell: number): boolean {
    if (this.#counts[cell] !== 0 || !this.#check(cell, 0)) return false
    for (let word = 4 * cell; word < 4 * cell + 4; word++) if (this.#sums[word] !== 0) return false
    return true
  }

  #check(cell: number, lo: number): boolean {
    return (((this.#checks[cell] as number) ^ lo) & CHECK_MASK) === 0
  }

  #solve(cell: number): void {
    const side = this.#counts[cell]
    if (side !== 1 && side !== -1) return
    this.#hash.of(this.#sums, 4 * cell)
    const { hi, lo } = this.#hash
    if (!this.#check(cell, lo)) return
    const mapping = this.#mapping
    mapping.start(lo, hi)
    while (mapping.index < cell) mapping.next()
    // A value that does not map to this cell is the XOR of several elements.
    if (mapping.index !== cell) return
    if (this.#solved === this.#length) {
      this.#broken = true
      return
    }
    const element = this.#solved++
    this.#elements.set(this.#sums.subarray(4 * cell, 4 * cell + 4), 4 * element)
    this.#sides[element] = side
    this.#subtract(element, 0)
  }

  /** Removes a solved element from its cells, starting with `from`. */
  #subtract(element: number, from: number): void {
    const mapping = this.#mapping
    const at = 4 * element
    this.#hash.of(this.#elements, at)
    const { hi, lo } = this.#hash
    const side = this.#sides[element] as number
    const sums = this.#sums
    mapping.start(lo, hi)
    while (mapping.index < from) mapping.next()
    for (; mapping.index < this.#length; mapping.next()) {
      const cell = mapping.index
      for (let word = 0; word < 4; word++)
        sums[4 * cell + word] = (sums[4 * cell + word] as number) ^ (this.#elements[at + word] as number)
      this.#checks[cell] = (this.#checks[cell] as number) ^ lo
      const count = (((this.#counts[cell] as number) - side) << 24) >> 24
      this.#counts[cell] = count
      if (count === 1 || count === -1) this.#candidates.push(cell)
    }
  }
}
