import { FINGERPRINT_VERSION } from '../fingerprint.ts'
import { META_BYTES_MAX } from '../limits.ts'
import type { ErrorCause } from '../match/causes.ts'
import type { Param } from '../occurrence.ts'

/** One form of the error that an item is found by: its own, one that its text quotes, or one that it helped against. */
export interface Variant {
  readonly template: string
  readonly type?: string | undefined
  /** The canonical code, the failing call, and whether the code is strong: see `codes.ts`. */
  readonly code?: string | undefined
  readonly operation?: string | undefined
  readonly strong?: boolean | undefined
  readonly tool: string
  readonly params: readonly Param[]
}

/** What the ranking needs of an item. Words are packed by `packWords`. */
export interface Meta {
  readonly v: 4
  /** The item's own error, and those that its text quotes. */
  readonly variants: readonly [own: Variant, ...quoted: Variant[]]
  /** All its words: those of the error, the lines around it, the title and the solution. */
  readonly words: string
  /** The words of its title, unless that only repeats the error. */
  readonly title?: string | undefined
  /** The roots of the heading and the text of each section of a note. The heading of the first is the note's title. */
  readonly sections?: readonly (readonly [heading: string, text: string])[] | undefined
  /** Present when the item has its error as it was printed. */
  readonly sample?: Sample
  /** Other errors for which the item worked, and those for which it failed, see `sampleHash`. */
  readonly helped?: readonly number[] | undefined
  readonly failed?: readonly number[] | undefined
}

/** The conditions and labels of a built-in fix; see `Entry` in `starter/pack.ts`. */
export interface Conditions {
  readonly names?: readonly string[] | undefined
  readonly near?: string | undefined
  readonly signs?: string | undefined
  readonly phrase?: string | undefined
  readonly rarity?: number | undefined
  readonly anyName?: true | undefined
  readonly general?: true | undefined
  /** Its message has general advice too, so it is for the names in its error. */
  readonly isSpecial?: true | undefined
}

export interface Sample {
  /** Words of the message, around it, below it, and of libraries: see `Detail`. */
  readonly message: string
  readonly around: string
  readonly details: string
  readonly libraries: string
  /** The words of the error that the title or the solution has too. */
  readonly topics: string
  /** Values of the error that the solution is meant for, and the names that belong to its problem; lower case. */
  readonly bound: readonly string[]
  readonly names: readonly string[]
  /** Where the error arose: see `Detail`. */
  readonly library?: string | undefined
  readonly place?: number | undefined
  readonly test?: number | undefined
  readonly language?: string | undefined
  readonly cause?: ErrorCause | undefined
  /** The sample says only that something failed, or has a few words that many errors have. */
  readonly isVague?: true | undefined
  /** The item is offered only in one project. */
  readonly isOfProject?: true | undefined
  /** Present if the sample is the shape of an error: see `match/checksums.ts`. */
  readonly checksum?: string | undefined
  /** The key of the project that a shape comes from. */
  readonly project?: string | undefined
  /** The program that failed, if the sample is a sparse shape. */
  readonly program?: string | undefined
  /** Present for a built-in fix. */
  readonly builtIn?: Conditions | undefined
}

/** Version of the documents: an index with another one is rebuilt. */
export const DOCUMENT_VERSION = `${FINGERPRINT_VERSION}.100`

const EMPTY: Meta = { v: 4, variants: [{ template: '', tool: '', params: [] }], words: '' }

/** Returns JSON of at most META_BYTES_MAX bytes; the sections are dropped first, then the last variants. */
export function packMeta(meta: Meta): string {
  for (let count = meta.variants.length; count > 0; count--) {
    const packed = JSON.stringify({ ...meta, variants: meta.variants.slice(0, count) })
    // Three bytes of UTF-8 per unit at most.
    if (packed.length * 3 <= META_BYTES_MAX || Buffer.byteLength(packed) <= META_BYTES_MAX) return packed
    if (meta.sections) return packMeta({ ...meta, sections: undefined })
  }
  return JSON.stringify({ ...EMPTY, words: meta.words } satisfies Meta)
}

/** Parses the data; empty for another version or a damaged index. */
export function unpackMeta(text: string): Meta {
  try {
    const meta = JSON.parse(text) as Meta | null
    return meta?.v === 4 && meta.variants.length > 0 ? meta : EMPTY
  } catch {
    return EMPTY
  }
}
