import { BoundedMap, cosineOf } from '../../../common/index.ts'
import type { MemoryVector } from '../../memory/index.ts'
import { SignBits, signBits } from '../sign-bits.ts'
import type { NearHit, NearVersion, ValueRow, Visible } from './dialect.ts'

/** Shorter vectors have too few values to mix. */
const ROTATED_MIN = 64

/**
 * Rotates the vector so that each value depends on all others: vectors of hashed character n-grams are mostly zeros,
 * whose signs are useless. Angles stay the same. Only for lengths that are powers of two (fixed signs and a
 * Walsh-Hadamard transform); models of other lengths produce dense vectors.
 */
function rotated(values: Float32Array): Float32Array {
  const count = values.length
  if (count < ROTATED_MIN || (count & (count - 1)) !== 0) return values
  const out = values.map((value, at) => (mixed(at) & 1 ? value : -value))
  for (let half = 1; half < count; half *= 2)
    for (let from = 0; from < count; from += 2 * half)
      for (let at = from; at < from + half; at++) {
        const [a, b] = [out[at] as number, out[at + half] as number]
        out[at] = a + b
        out[at + half] = a - b
      }
  return out
}

/** The finaliser of MurmurHash3. Stored data depends on it, so it must never change. */
function mixed(number: number): number {
  let hash = Math.imul(number ^ 0x9e3779b9, 0x85ebca6b)
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35)
  return (hash ^ (hash >>> 16)) >>> 0
}

/** One bit per dimension of the rotated vector, in words of 32, for values above zero. */
export function signsOf(given: Float32Array): Uint8Array {
  return new Uint8Array(signBits(rotated(given)).buffer)
}

/** Returns floats as stored; copies them when they are not aligned to four bytes. */
export function floatsOf(bytes: Uint8Array): Float32Array {
  const { buffer, byteOffset, byteLength } = aligned(bytes)
  return new Float32Array(buffer, byteOffset, byteLength >>> 2)
}

function wordsOf(bytes: Uint8Array): Uint32Array {
  const { buffer, byteOffset, byteLength } = aligned(bytes)
  return new Uint32Array(buffer, byteOffset, byteLength >>> 2)
}

const aligned = (bytes: Uint8Array): Uint8Array => (bytes.byteOffset % 4 === 0 ? bytes : Uint8Array.from(bytes))

/** Signs of one space that are kept in memory: 700,000 vectors of 384 dimensions, the newest. Bytes. */
const SIGNS_BYTES_MAX = 32 * 1024 * 1024
/** Spaces in memory: the n-gram vectors and those of one model. */
const SPACES_MAX = 2
/** Vectors compared exactly, chosen from OVERSAMPLING times as many. Short vectors have few signs, and need more. */
const COMPARED_MIN = 128
const COMPARED_FIRST_MAX = 768
const SIGNS_ENOUGH = 384
const OVERSAMPLING = 8
/** Upper limit when most of the candidates must not be shown to the caller. */
const COMPARED_MAX = 12_288
/** Versions whose visibility is checked in one statement. */
const ADMITTED_MAX = 1000

export interface SignRow {
  readonly id: number
  readonly dimensions: number
  readonly signs: Uint8Array
}

export interface SignPage<Mark> {
  readonly rows: readonly SignRow[]
  readonly mark: Mark
  readonly more: boolean
}

/** Source of the vectors. */
export interface VectorSource<Mark> {
  /** Returns a page of vectors of a space that came after the mark, possibly repeating some; `mark` continues. */
  since(space: string, mark: Mark | undefined): Promise<SignPage<Mark>>
  values(ids: readonly number[]): Promise<readonly ValueRow[]>
}

interface Space<Mark> {
  bits: SignBits | undefined
  dimensions: number
  mark: Mark | undefined
  reading: Promise<void> | undefined
}

/** Compares vectors in this process: the signs of all, then the best ones exactly. */
export class NearIndex<Mark> {
  readonly #source: VectorSource<Mark>
  readonly #spaces = new BoundedMap<string, Space<Mark>>(SPACES_MAX)

  constructor(source: VectorSource<Mark>) {
    this.#source = source
  }

  /** Discards what was read in a failed transaction. */
  forget(): void {
    this.#spaces.clear()
  }

  async near({ space, values }: MemoryVector, limit: number, visible: Visible): Promise<readonly NearHit[]> {
    const bits = await this.#bitsOf(space, values.length)
    if (bits === undefined) return []
    const asked = rotated(values)
    const best = (rows: readonly ValueRow[]): Promise<readonly NearHit[]> => {
      const near = rows
        .map(({ vals, version }) => ({ version, cosine: cosineOf(values, floatsOf(vals)) }))
        .sort((a, b) => b.cosine - a.cosine || b.version - a.version)
      return admitted(near, limit, visible)
    }
    const first = firstCompared(values.length)
    for (let compared = first; ; compared *= 4) {
      // Sorted by id, which is their order in the file.
      const ids = bits
        .weighed(asked, bits.nearest(asked, compared * OVERSAMPLING), compared)
        .toSorted((a, b) => a - b)
      const found = await this.#source.values(ids)
      if (found.length < ids.length) {
        const there = new Set(found.map(({ id }) => id))
        for (const id of ids) if (!there.has(id)) bits.drop(id)
      }
      const hits = await best(found)
      if (hits.length >= limit || ids.length >= bits.size || compared >= COMPARED_MAX) return hits
      // If the caller sees only few versions, widening the search would go through nearly all vectors.
      const few = compared === first ? await visible.vectors(space) : undefined
      if (few) return best(few.filter(({ vals }) => vals.byteLength === values.byteLength))
    }
  }

  async #bitsOf(name: string, dimensions: number): Promise<SignBits | undefined> {
    const space = this.#spaces.get(name) ?? { bits: undefined, dimensions, mark: undefined, reading: undefined }
    this.#spaces.set(name, space)
    space.reading ??= this.#read(name, space).finally(() => (space.reading = undefined))
    await space.reading
    return space.dimensions === dimensions ? space.bits : undefined
  }

  async #read(name: string, space: Space<Mark>): Promise<void> {
    for (;;) {
      const { mark, more, rows } = await this.#source.since(name, space.mark)
      for (const { dimensions, id, signs } of rows) {
        if (space.bits === undefined) {
          space.bits = new SignBits(dimensions, SIGNS_BYTES_MAX)
          space.dimensions = dimensions
        }
        if (dimensions === space.dimensions) space.bits.putSigns(id, wordsOf(signs))
      }
      space.mark = mark
      if (!more) return
    }
  }
}

const firstCompared = (dimensions: number): number =>
  Math.min(COMPARED_FIRST_MAX, Math.max(COMPARED_MIN, Math.ceil((COMPARED_MIN * SIGNS_ENOUGH) / dimensions)))

/** Returns the first `limit` versions that the caller may see. Checks `limit` at first, which usually suffices. */
export async function admitted(
  near: readonly NearVersion[],
  limit: number,
  visible: Visible,
): Promise<readonly NearHit[]> {
  const hits: NearHit[] = []
  for (let from = 0; from < near.length && hits.length < limit;) {
    const part = near.slice(from, from + Math.min(limit + from, ADMITTED_MAX))
    from += part.length
    const rows = await visible.among(part.map(({ version }) => version))
    for (const one of part) {
      const row = rows.get(one.version)
      if (row) hits.push({ ...one, row })
    }
  }
  return hits.slice(0, limit)
}
