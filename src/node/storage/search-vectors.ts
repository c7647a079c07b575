import {
  cosineOf,
  isNear,
  NEAR_MAX,
  sha256,
  similarityAboveUsual,
  USUAL_SAMPLE,
  usualOf,
} from '../../common/index.ts'
import type { Database } from 'better-sqlite3'
import type { UnembeddedDocument, UnembeddedPage, Embedding } from '../../resolve/index.ts'
import { SignBits } from './sign-bits.ts'

/** Signs of one space in memory: the newest 262,000 vectors of 512 dimensions, or 87,000 of 1,536. Bytes. */
const SIGNS_BYTES_MAX = 16 * 1024 * 1024
/** Vectors compared exactly, the nearest by their signs. */
const COMPARED_MAX = 128
/** Limit of the port. */
const LIMIT_MAX = 1000
/** Models have fewer dimensions; more mean damage. */
const DIMENSIONS_MAX = 8192

interface VectorMatch {
  /** Documents that are clearly nearer than average, nearest first. */
  readonly ids: readonly number[]
  /** Returns the similarity score of a document; undefined when it has no vector of the space. */
  readonly meaningOf: (id: number) => number | undefined
}

/** Vectors of documents: stores, searches, and lists missing ones. One space is in memory, the last one searched. */
export function searchVectors(db: Database) {
  const ofSpace = db.prepare<[string], { doc: number; bytes: Buffer }>(
    'SELECT doc, bytes FROM vec WHERE space = ? AND length(bytes) > 0 ORDER BY doc DESC',
  )
  const bytesOf = db.prepare<[number, string], Buffer>('SELECT bytes FROM vec WHERE doc = ? AND space = ?').pluck()
  const put = db.prepare('INSERT OR REPLACE INTO vec VALUES (?, ?, ?)')
  const drop = db.prepare('DELETE FROM vec WHERE doc = ?')
  const docOf = db.prepare<[string], { id: number; row: number }>('SELECT id, row FROM doc WHERE item = ?')
  const wanted = db.prepare<[], number>("SELECT value FROM state WHERE name = 'space'").pluck()
  const want = db.prepare("INSERT INTO state VALUES ('space', ?) ON CONFLICT DO UPDATE SET value = excluded.value")
  const unlistAll = db.prepare('DELETE FROM lacking')
  const listAll = db.prepare(
    'INSERT INTO lacking SELECT id FROM doc WHERE id NOT IN (SELECT doc FROM vec WHERE space = ?)',
  )
  const list = db.prepare('INSERT OR IGNORE INTO lacking VALUES (?)')
  const unlist = db.prepare('DELETE FROM lacking WHERE doc = ?')
  const listed = db.prepare<[number], UnembeddedDocument>(
    'SELECT item, row FROM lacking JOIN doc ON doc.id = lacking.doc ORDER BY lacking.doc DESC LIMIT ?',
  )
  const left = db.prepare<[], number>('SELECT count(*) FROM lacking').pluck()
  let signs: { readonly space: string; readonly bits: SignBits } | undefined

  /** Returns undefined when there is no vector of the space. */
  function signsOf(space: string): SignBits | undefined {
    if (signs?.space === space) return signs.bits
    let bits: SignBits | undefined
    let dimensions = 0
    for (const { bytes, doc } of ofSpace.iterate(space)) {
      if (bits === undefined) {
        dimensions = bytes.length
        if (dimensions > DIMENSIONS_MAX) break
        bits = new SignBits(dimensions, SIGNS_BYTES_MAX)
      }
      if (bytes.length === dimensions && !bits.put(doc, int8(bytes))) break
    }
    if (bits) signs = { space, bits }
    return bits
  }

  return {
    /** Discards the vector of a document whose texts are new or changed. */
    changed(id: number): void {
      drop.run(id)
      if (wanted.get() !== undefined) list.run(id)
      signs?.bits.drop(id)
    },

    dropped(id: number): void {
      drop.run(id)
      unlist.run(id)
      signs?.bits.drop(id)
    },

    /** Discards what was read in a failed transaction. */
    abandon(): void {
      signs = undefined
    },

    lacking(space: string, limit: number): UnembeddedPage {
      const number = numberOf(space)
      if (wanted.get() !== number) {
        want.run(number)
        unlistAll.run()
        listAll.run(space)
      }
      const documents = listed.all(Math.min(limit, LIMIT_MAX))
      return { documents, left: left.get() ?? 0, has: signsOf(space)?.size ?? 0 }
    },

    keep(space: string, vectors: readonly (UnembeddedDocument & { readonly values: Int8Array })[]): void {
      const isWanted = wanted.get() === numberOf(space)
      for (const { item, row, values } of vectors) {
        const known = docOf.get(item)
        if (known?.row !== row) continue
        put.run(known.id, space, Buffer.from(values.buffer, values.byteOffset, values.byteLength))
        if (isWanted) unlist.run(known.id)
        if (signs?.space !== space) signs?.bits.drop(known.id)
        else if (values.length > 0) signs.bits.put(known.id, values)
      }
      // The first vector of a space determines its number of dimensions.
      if (signs === undefined) signsOf(space)
    },

    near({ space, values }: Embedding): VectorMatch {
      const bits = signsOf(space)
      const cosine = (id: number): number | undefined => {
        const bytes = bytesOf.get(id, space)
        return bytes?.length === values.length ? cosineOf(values, int8(bytes)) : undefined
      }
      const sample = (bits?.spread(USUAL_SAMPLE) ?? []).map(cosine)
      const usual = usualOf(sample.filter((one) => one !== undefined))
      const known = new Map<number, number | undefined>()
      const meaningOf = (id: number): number | undefined => {
        if (!known.has(id)) {
          const value = cosine(id)
          known.set(id, value === undefined ? undefined : similarityAboveUsual(value, usual))
        }
        return known.get(id)
      }
      const near = (bits?.nearest(values, COMPARED_MAX) ?? [])
        .map((id) => ({ id, meaning: meaningOf(id) ?? 0 }))
        .filter(({ meaning }) => isNear(meaning))
        .sort((a, b) => b.meaning - a.meaning || b.id - a.id)
      return { ids: near.slice(0, NEAR_MAX).map(({ id }) => id), meaningOf }
    },
  }
}
export type SearchVectors = ReturnType<typeof searchVectors>

const int8 = (bytes: Buffer): Int8Array => new Int8Array(bytes.buffer, bytes.byteOffset, bytes.byteLength)

/** 48 bits of the text's hash. */
export const numberOf = (text: string): number => Number.parseInt(sha256(text).slice(0, 12), 16)
