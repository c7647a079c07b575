import { FINGERPRINT_VERSION } from '../fingerprint.ts'
import { META_BYTES_MAX } from '../limits.ts'
import type { Assertion } from '../match/assertion.ts'
import type { Cause } from '../match/causes.ts'
import type { Param } from '../occurrence.ts'
import type { Thrower } from '../parse/place.ts'

/** One form of the error that an item is found by: shown or described by its author, or reported by others. */
export interface Variant {
  readonly template: string
  readonly type?: string | undefined
  /** The canonical code, the failing call, and whether the code is strong: see `codes.ts`. */
  readonly code?: string | undefined
  readonly operation?: string | undefined
  readonly strong?: boolean | undefined
  readonly tool: string
  readonly params: readonly Param[]
  /** Checksums of the names for which the item worked with this message. */
  readonly confirmed?: readonly string[] | undefined
  /** The item worked for enough different names, and failed for none, that names do not matter. */
  readonly isForAnyName?: true | undefined
}

/** Data of an item for ranking, stored in the index. Texts are packed words, see `match/words.ts`. */
export interface Meta {
  readonly v: 3
  /** The variants: the item's own error first, then as others reported it. */
  readonly faces: readonly [own: Variant, ...others: Variant[]]
  /** All words of the item. */
  readonly words: string
  /** The roots of the words in each section of a note. The heading of the first is the note's title. */
  readonly sections?: readonly (readonly [heading: string, text: string])[] | undefined
  /** Present when the item has a sample: its error as it was printed. */
  readonly shown?: Shown
  /** Other systems word the error differently, and the fix may hold for only one: see `namesSystem`. */
  readonly namesSystem?: true | undefined
  /** Other errors for which the item failed, see `sampleHash`. */
  readonly failed?: readonly number[] | undefined
}
export interface Shown {
  /** Words of the message, of the detail lines below it, and of the title. */
  readonly message: string
  readonly notes: string
  readonly title: string
  /** The sentences below the message, see `Statement`. */
  readonly statements?: readonly (readonly [place: string, words: string])[] | undefined
  readonly thrower?: Thrower | undefined
  readonly assertion?: Assertion | undefined
  /** Hash of the name of the failed test: see `Detail`. */
  readonly test?: number | undefined
  readonly cause?: Cause | undefined
  /**
   * Marks a fix that may apply only to the file that threw its error. `edit`: a patch of source code. `seen`:
   * captured commands, which no person has reviewed.
   */
  readonly fix?: 'edit' | 'seen' | undefined
  /** The line of the error, with a `fix`. */
  readonly line?: number | undefined
  /** Share of the title's words that the error has, 0 to 1. */
  readonly titled: number
  /** The title is just the start of the error, as generated for a fix that was shared without one. */
  readonly isUntitled?: true | undefined
  /** Values of the error's parameters that the solution is meant for, lower case: see `boundTo`. */
  readonly bound: readonly string[]
  /** The version that its error is about, if the solution names one: see `highestVersion`. */
  readonly version?: string | undefined
  /** The limit that the solution sets: see `raisedLimit`. */
  readonly limit?: number | undefined
  /** The database or broker that reported the error: see `reportingService`. */
  readonly service?: string | undefined
  /** The client of a failed connection: see `peerOf`. */
  readonly peer?: string | undefined
  /** The sample also shows the exception that caused its error. */
  readonly hasCause?: true | undefined
  /** The sample says only that something failed: see `isClosingLine` and `lacksError`. */
  readonly isClosingLine?: true | undefined
  /** A built-in fix for an output without its error, which says where to find that. */
  readonly leadsToError?: true | undefined
  /** The sample if it is one short line: see `fragment.ts`. */
  readonly fragment?: string | undefined
  /** The error number in the message: `0x80070005`. */
  readonly number?: string | undefined
  /** Present if the sample is the shape of an error: see `match/checksums.ts`. */
  readonly checksum?: string | undefined
}

/** Version of the documents: an index with another one is rebuilt. */
export const DOCUMENT_VERSION = `${FINGERPRINT_VERSION}.95`

const EMPTY: Meta = { v: 3, faces: [{ template: '', tool: '', params: [] }], words: '' }

/** Returns JSON of at most META_BYTES_MAX bytes; the sections are dropped first, then the last variants. */
export function packMeta(meta: Meta): string {
  for (let count = meta.faces.length; count > 0; count--) {
    const packed = JSON.stringify({ ...meta, faces: meta.faces.slice(0, count) })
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
    return meta?.v === 3 && meta.faces.length > 0 ? meta : EMPTY
  } catch {
    return EMPTY
  }
}
