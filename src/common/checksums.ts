import { sha256 } from './hash.ts'

/** Fields covered by a revision's content address; see `Revision` in `knowledge/`. */
export interface HashedFields {
  readonly v: number
  readonly item: string
  readonly origin: string
  readonly seq: number
  readonly hlc: number
  readonly priority: number
  readonly deleted: boolean
  readonly body: string
  readonly follows?: readonly string[]
  readonly ext?: string
}

/**
 * Returns the content address of a revision: SHA-256, 64 hex digits. It lives here because the store's worker thread
 * needs it, and importing `knowledge/` would cost that thread 20 MiB. Absent fields are not hashed, so revisions
 * written before a field existed keep their address.
 */
export function revisionHash(revision: HashedFields): string {
  const { body, deleted, ext, follows, hlc, item, origin, priority, seq, v } = revision
  const fields: unknown[] = [v, item, origin, seq, hlc, priority, deleted, sha256(body)]
  if (follows !== undefined || ext !== undefined) fields.push(follows ?? [])
  if (ext !== undefined) fields.push(ext)
  return sha256(JSON.stringify(fields))
}

/** The short id of a revision, from its content address: 16 hex digits. Unique among the versions of an item. */
export const versionIdOf = (hash: string): string => hash.slice(0, 16)

/**
 * The sum of a set's content addresses, modulo 2^256: an order-independent checksum that is updated incrementally. A
 * malicious member could construct two sets with the same sum (Wagner 2002); `KeyedSum` detects that.
 */
export class SetSum {
  #sum: bigint
  #count: number

  /** Restores a sum from its `hex` and `count`. */
  constructor(hex = '0', count = 0) {
    this.#sum = BigInt(`0x${hex}`)
    this.#count = count
  }

  get count(): number {
    return this.#count
  }

  /** 64 hex digits. */
  get hex(): string {
    return this.#sum.toString(16).padStart(64, '0')
  }

  /** `hash`: 64 hex digits. */
  add(hash: string): void {
    this.#count += 1
    this.#sum = BigInt.asUintN(256, this.#sum + BigInt(`0x${hash}`))
  }

  remove(hash: string): void {
    this.#count -= 1
    this.#sum = BigInt.asUintN(256, this.#sum - BigInt(`0x${hash}`))
  }
}

/** Bytes of a keyed sum. The key is unknown beforehand, so 64 bits leave an attacker one chance in 2^64. */
export const SUM_BYTES = 8
const HASH_BYTES = 32
const KEY_BYTES = 16

/**
 * Adds the first 8 bytes of SHA-256(key ‖ hash) over content addresses (32 bytes), modulo 2^64, in any order and any
 * number of slices. Used by the audit in `knowledge/reconcile`; it is here because the store's thread computes it.
 */
export class KeyedSum {
  readonly #block = new Uint8Array(KEY_BYTES + HASH_BYTES)
  #sum = 0n

  /** `key`: 32 hex digits. */
  constructor(key: string) {
    this.#block.set(Buffer.from(key, 'hex'))
  }

  /** `bytes` contains the hash at `from`. */
  add(bytes: Uint8Array, from = 0): void {
    this.#block.set(bytes.subarray(from, from + HASH_BYTES), KEY_BYTES)
    this.#sum += BigInt(`0x${sha256(this.#block).slice(0, 2 * SUM_BYTES)}`)
  }

  /** 8 bytes. */
  get bytes(): Uint8Array {
    const bytes = new Uint8Array(SUM_BYTES)
    new DataView(bytes.buffer).setBigUint64(0, BigInt.asUintN(64, this.#sum))
    return bytes
  }
}
