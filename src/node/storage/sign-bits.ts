/** One bit per dimension, in words of 32. */
const WORD_BITS = 32
const CAPACITY_MIN = 256
/** Evictions that one sort prepares. */
const EVICTION_BATCH = 4096

/**
 * Binary-quantised vectors in memory. The Hamming distance of the signs estimates the distance of two vectors at a
 * thirtieth of the cost. When it is full, the oldest vectors (lowest ids) are evicted.
 */
export class SignBits {
  readonly #words: number
  readonly #countMax: number
  #bits: Uint32Array
  #ids: number[] = []
  readonly #slots = new Map<number, number>()
  /** Eviction order: the lowest ids, descending. May contain ids that were dropped since it was sorted. */
  #lowest: number[] = []

  constructor(dimensions: number, bytesMax: number) {
    this.#words = Math.ceil(dimensions / WORD_BITS)
    this.#countMax = Math.max(1, Math.floor(bytesMax / (this.#words * 4)))
    this.#bits = new Uint32Array(CAPACITY_MIN * this.#words)
  }

  get size(): number {
    return this.#ids.length
  }

  /** Adds a vector. Returns false when the set is full and all its vectors are newer. */
  put(id: number, values: Int8Array): boolean {
    return this.putSigns(id, signBits(values, this.#words))
  }

  /** Adds stored signs: one bit per dimension, in words of 32. */
  putSigns(id: number, signs: Uint32Array): boolean {
    let slot = this.#slots.get(id)
    if (slot === undefined) {
      if (this.size >= this.#countMax) {
        const oldest = this.#oldest()
        if (oldest > id) return false
        this.drop(oldest)
      }
      if (id < (this.#lowest[0] ?? 0)) this.#lowest = []
      slot = this.#ids.length
      this.#ids.push(id)
      this.#slots.set(id, slot)
      this.#grow()
    }
    this.#bits.set(signs, slot * this.#words)
    return true
  }

  drop(id: number): void {
    const slot = this.#slots.get(id)
    if (slot === undefined) return
    const last = this.#ids.length - 1
    const moved = this.#ids[last] as number
    this.#bits.copyWithin(slot * this.#words, last * this.#words, (last + 1) * this.#words)
    this.#ids[slot] = moved
    this.#slots.set(moved, slot)
    this.#ids.pop()
    this.#slots.delete(id)
  }

  /** Returns the `count` ids whose signs differ least, and up to as many again at equal distance. */
  nearest(values: ArrayLike<number>, count: number): readonly number[] {
    const [asked, bits, words, ids] = [signBits(values, this.#words), this.#bits, this.#words, this.#ids]
    const distances = new Uint16Array(ids.length)
    const counts = new Uint32Array(words * WORD_BITS + 1)
    for (let slot = 0, at = 0; slot < ids.length; slot++) {
      let sum = 0
      for (let word = 0; word < words; word++, at++) sum += popcount((bits[at] as number) ^ (asked[word] as number))
      distances[slot] = sum
      counts[sum] = (counts[sum] as number) + 1
    }
    let cutoff = 0
    for (let total = 0; cutoff < counts.length; cutoff++) {
      total += counts[cutoff] as number
      if (total >= count) break
    }
    const found: number[] = []
    const edge: number[] = []
    for (let slot = ids.length - 1; slot >= 0; slot--) {
      const distance = distances[slot] as number
      if (distance < cutoff) found.push(ids[slot] as number)
      else if (distance === cutoff && edge.length < count) edge.push(ids[slot] as number)
    }
    return [...found, ...edge]
  }

  /**
   * Returns the `count` of these ids with the greatest dot product of signs and query values: more exact than
   * Hamming.
   */
  weighed(values: ArrayLike<number>, ids: readonly number[], count: number): readonly number[] {
    if (ids.length <= count) return ids
    const bytes = new Uint8Array(this.#bits.buffer)
    const width = this.#words * 4
    // For each position and value of a byte of signs: the sum of the query values whose bits are set.
    const sums = new Float32Array(width * 256)
    for (let place = 0; place < width; place++)
      for (let byte = 1; byte < 256; byte++) {
        // Derived from the sum for the byte without its lowest set bit.
        const lowest = values[place * 8 + (31 - Math.clz32(byte & -byte))] ?? 0
        sums[place * 256 + byte] = (sums[place * 256 + (byte & (byte - 1))] as number) + lowest
      }
    const known = ids.map((id) => {
      const from = (this.#slots.get(id) ?? 0) * width
      let sum = 0
      for (let at = 0; at < width; at++) sum += sums[at * 256 + (bytes[from + at] as number)] as number
      return { id, sum }
    })
    return known
      .sort((a, b) => b.sum - a.sum)
      .slice(0, count)
      .map(({ id }) => id)
  }

  /** Returns `count` ids, spread evenly. */
  spread(count: number): readonly number[] {
    const step = Math.max(1, this.size / count)
    const ids: number[] = []
    for (let at = 0; at < this.size && ids.length < count; at += step) ids.push(this.#ids[Math.floor(at)] as number)
    return ids
  }

  /** Returns the lowest id. Sorts once for many evictions, since ids usually arrive in ascending order. */
  #oldest(): number {
    while (this.#lowest.length > 0 && !this.#slots.has(this.#lowest.at(-1) as number)) this.#lowest.pop()
    if (this.#lowest.length === 0) this.#lowest = this.#ids.toSorted((a, b) => b - a).slice(-EVICTION_BATCH)
    return this.#lowest.at(-1) as number
  }

  #grow(): void {
    const needed = this.#ids.length * this.#words
    if (needed <= this.#bits.length) return
    const larger = new Uint32Array(this.#bits.length * 2)
    larger.set(this.#bits)
    this.#bits = larger
  }
}

/** One bit per value, in words of 32: set for values above zero. */
export function signBits(
  values: ArrayLike<number>,
  words = Math.ceil(values.length / WORD_BITS),
): Uint32Array<ArrayBuffer> {
  const signs = new Uint32Array(words)
  for (let at = 0; at < values.length; at++)
    if ((values[at] as number) > 0) signs[at >>> 5] = ((signs[at >>> 5] as number) | (1 << (at & 31))) >>> 0
  return signs
}

/** Counts the set bits of a 32-bit word. */
function popcount(word: number): number {
  let sum = word - ((word >>> 1) & 0x55555555)
  sum = (sum & 0x33333333) + ((sum >>> 2) & 0x33333333)
  return Math.imul((sum + (sum >>> 4)) & 0x0f0f0f0f, 0x01010101) >>> 24
}
