import { onReleaseMemory } from './garbage.ts'

/** A FIFO queue of at most `itemsMax` items. A full queue rejects new items, so that the caller can report it. */
export class BoundedQueue<T> {
  readonly #itemsMax: number
  #items: (T | undefined)[] = []
  #head = 0

  constructor(itemsMax: number) {
    this.#itemsMax = itemsMax
  }

  get length(): number {
    return this.#items.length - this.#head
  }

  /** Returns false when full: nothing was added. */
  push(item: T): boolean {
    if (this.length >= this.#itemsMax) return false
    this.#items.push(item)
    return true
  }

  shift(): T | undefined {
    const item = this.#items[this.#head]
    if (item === undefined) return undefined
    // Frees the removed item for garbage collection.
    this.#items[this.#head] = undefined
    this.#head += 1
    if (this.#head > 1024 && this.#head * 2 > this.#items.length) {
      this.#items = this.#items.slice(this.#head)
      this.#head = 0
    }
    return item
  }
}

/** A map of at most `entriesMax` entries that evicts the least recently set one. */
export class BoundedMap<Key, Value> extends Map<Key, Value> {
  readonly #entriesMax: number
  /**
   * Iterator reused for consecutive evictions, because a new one must skip all previously deleted entries. It is
   * dropped between runs of evictions, because it keeps the map's old hash tables alive.
   */
  #oldest: MapIterator<Key> | undefined

  constructor(entriesMax: number) {
    super()
    this.#entriesMax = entriesMax
  }

  override set(key: Key, value: Value): this {
    this.delete(key)
    super.set(key, value)
    if (this.size > this.#entriesMax) this.delete((this.#oldest ??= this.keys()).next().value as Key)
    else this.#oldest = undefined
    return this
  }

  // The built-in methods do not call `set`, and would pass the limit.
  override getOrInsert(key: Key, value: Value): Value {
    return this.getOrInsertComputed(key, () => value)
  }

  override getOrInsertComputed(key: Key, compute: (key: Key) => Value): Value {
    if (!this.has(key)) this.set(key, compute(key))
    return this.get(key) as Value
  }
}

/** An LRU map: reading an entry also protects it from eviction. */
export class RecentMap<Key, Value> extends BoundedMap<Key, Value> {
  override get(key: Key): Value | undefined {
    const value = super.get(key)
    if (value !== undefined) this.set(key, value)
    return value
  }
}

/** Returns the first element of each list, then the second of each, and so on. */
export function interleaved(lists: readonly (readonly string[])[]): string[] {
  const turns = Math.max(0, ...lists.map((list) => list.length))
  return Array.from({ length: turns }, (_, turn) => lists.flatMap((list) => list[turn] ?? [])).flat()
}

/** Returns a string interner, which saves memory: a million items have only a handful of authors. */
export function interning(): <Text extends string>(text: Text) => Text {
  const texts = new Map<string, string>()
  return (text) => {
    if (!texts.has(text)) texts.set(text, text)
    return texts.get(text) as typeof text
  }
}

/**
 * Memoizes the pure function `make`. The cache holds between one and two times `entriesMax` texts or `totalMax`
 * characters. Texts longer than `charsMax` are not cached. Use it at module level: a cache is registered for good.
 */
export function remembering<Value extends object | string>(
  make: (text: string) => Value,
  {
    charsMax,
    entriesMax = Infinity,
    totalMax,
  }: Readonly<{ charsMax: number; entriesMax?: number; totalMax: number }>,
): Remembering<Value> {
  // Uses two generations, because finding a Map's oldest entry has to skip all previously deleted ones.
  let young = new Map<string, Value>()
  let old = young
  let total = 0
  onReleaseMemory(() => {
    young = old = new Map()
    total = 0
  })
  const set = (text: string, value: Value): Value => {
    if (text.length > charsMax) return value
    young.set(text, value)
    total += text.length
    if (total >= totalMax || young.size >= entriesMax) [old, young, total] = [young, new Map(), 0]
    return value
  }
  const wouldKeep = (text: string): boolean => text.length <= charsMax && !young.has(text) && !old.has(text)
  return Object.assign((text: string) => young.get(text) ?? set(text, old.get(text) ?? make(text)), {
    set,
    wouldKeep,
  })
}

interface Remembering<Value> {
  (text: string): Value
  /** Adds a value that was made elsewhere. */
  set(text: string, value: Value): Value
  /** Returns whether the cache lacks a text that is short enough for it. */
  wouldKeep(text: string): boolean
}

/** Memoizes the pure function `make` for as long as its argument, which must not change, is alive. */
export function rememberingWeakly<Key extends object, Value extends object>(
  make: (key: Key) => Value,
): (key: Key) => Value {
  const values = new WeakMap<Key, Value>()
  return (key) => {
    let value = values.get(key)
    if (value === undefined) values.set(key, (value = make(key)))
    return value
  }
}

/** Returns a function that computes a value at its first call, and keeps it. */
export function lazily<Value extends object | boolean>(make: () => Value): () => Value {
  let value: Value | undefined
  return () => (value ??= make())
}

/** Returns the places of the largest values above 0, the largest first. */
export function placesOfLargest(values: Float64Array, count: number): readonly number[] {
  const places: number[] = []
  for (let at = 0, least = 0; at < values.length; at++) {
    const value = values[at] ?? 0
    if (value <= least) continue
    places.splice(places.findLastIndex((one) => (values[one] ?? 0) >= value) + 1, 0, at)
    if (places.length > count) places.pop()
    if (places.length === count) least = values[places.at(-1) ?? 0] ?? 0
  }
  return places
}
