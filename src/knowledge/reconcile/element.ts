/** Concatenated elements of 16 bytes each. */
export type Elements = Uint8Array

/** An element is the first 16 bytes of a revision's hash. */
export const ELEMENT_BYTES = 16
/** Bytes of a revision's whole hash, its content address. */
export const HASH_BYTES = 32
/** Buckets by the first byte of the hash. */
export const BUCKETS = 256

/** Returns the element of a content address (64 hex digits). */
export const elementOf = (hash: string): Uint8Array => Buffer.from(hash.slice(0, 2 * ELEMENT_BYTES), 'hex')

/** Writes the element at `bytes[from]` as four little-endian words at `words[at]`. */
export function readWords(bytes: Uint8Array, from: number, words: Int32Array, at: number): void {
  for (let word = 0; word < 4; word++) {
    const byte = from + 4 * word
    words[at + word] =
      (bytes[byte] as number) |
      ((bytes[byte + 1] as number) << 8) |
      ((bytes[byte + 2] as number) << 16) |
      ((bytes[byte + 3] as number) << 24)
  }
}

/** Writes four words back as 16 bytes. */
export function writeWords(words: Int32Array, at: number, bytes: Uint8Array, to: number): void {
  for (let word = 0; word < 4; word++) {
    const value = words[at + word] as number
    const byte = to + 4 * word
    bytes[byte] = value
    bytes[byte + 1] = value >>> 8
    bytes[byte + 2] = value >>> 16
    bytes[byte + 3] = value >>> 24
  }
}

/** Returns why a page of elements is not the one that was asked for; undefined when it is. */
export function pageFault(page: Elements, bucket: number, after: Elements | undefined): string | undefined {
  if (page.length % ELEMENT_BYTES !== 0) return 'a page that ends within an element'
  let last = after
  for (let at = 0; at < page.length; at += ELEMENT_BYTES) {
    const element = page.subarray(at, at + ELEMENT_BYTES)
    if (element[0] !== bucket) return `an element of bucket ${element[0]} in bucket ${bucket}`
    if (last && Buffer.compare(last, element) >= 0) return 'elements that do not ascend'
    last = element
  }
  return undefined
}

/** Returns the last element, after which the next page begins. */
export const lastElement = (page: Elements): Elements | undefined =>
  page.length === 0 ? undefined : page.slice(-ELEMENT_BYTES)

/** Compares two ascending lists; returns what only the first and only the second has. */
export function difference(a: Elements, b: Elements): { readonly onlyA: Elements; readonly onlyB: Elements } {
  const [onlyA, onlyB]: [Elements[], Elements[]] = [[], []]
  for (let x = 0, y = 0; x < a.length || y < b.length;) {
    const [one, other] = [a.subarray(x, x + ELEMENT_BYTES), b.subarray(y, y + ELEMENT_BYTES)]
    const order = x >= a.length ? 1 : y >= b.length ? -1 : Buffer.compare(one, other)
    if (order < 0) onlyA.push(one)
    else if (order > 0) onlyB.push(other)
    if (order <= 0) x += ELEMENT_BYTES
    if (order >= 0) y += ELEMENT_BYTES
  }
  return { onlyA: joined(onlyA), onlyB: joined(onlyB) }
}

export const joined = (lists: readonly Elements[]): Elements => new Uint8Array(Buffer.concat(lists))

/** Calls to the store, each small enough not to delay commits. The answer carries the call's token. */
export type StoreCall =
  /** Reads one page of the bucket's elements, or of all (null), ascending, after `after`. Answer: an `ElementPage`. */
  | {
      readonly do: 'elements'
      readonly token: number
      readonly bucket: number | null
      readonly after: Elements | undefined
    }
  /** Computes the `KeyedSum` of all 32-byte hashes in the bucket. Answered by 8 bytes. `key`: 32 hex digits. */
  | { readonly do: 'audit-sum'; readonly token: number; readonly key: string; readonly bucket: number }

export interface ElementPage {
  /** Ascending, 16 bytes each, at most PAGE_ELEMENTS_MAX. */
  readonly elements: Elements
  /** True when more elements follow. */
  readonly more: boolean
}

/**
 * Progress of loading the set from the store into the sketch, in ascending order. The store answers reads and commits
 * in order. So a revision written meanwhile arrives with a later page if it sorts after this position, and must be
 * added at once otherwise.
 */
export class SketchLoader {
  #isDone = false
  #after: Elements | undefined

  get isDone(): boolean {
    return this.#isDone
  }
  /** The element after which the next page begins. */
  get after(): Elements | undefined {
    return this.#after
  }

  /** Returns whether loading has passed this element, so that a change of it must be applied to the sketch. */
  holds(element: Elements): boolean {
    return this.#isDone || (this.#after !== undefined && Buffer.compare(element, this.#after) <= 0)
  }

  took({ elements, more }: ElementPage): void {
    if (more && elements.length >= ELEMENT_BYTES) this.#after = lastElement(elements)
    else this.#isDone = true
  }
}
