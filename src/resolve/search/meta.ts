import { FINGERPRINT_VERSION } from '../fingerprint.ts'
import { META_BYTES_MAX } from '../limits.ts'
import type { Param } from '../occurrence.ts'

/** An error that identifies an item: shown or described by its author, or reported by others. */
export interface Face {
  readonly template: string
  readonly type?: string | undefined
  /** Canonical, see `codes.ts`; with the failing call and whether the code decides alone. */
  readonly code?: string | undefined
  readonly operation?: string | undefined
  readonly strong?: boolean | undefined
  readonly tool: string
  readonly params: readonly Param[]
  /** Checksums of the names with which the item helped against this message. */
  readonly confirmed?: readonly string[] | undefined
  /** The item helped with so many names, and failed with none, that names do not decide. */
  readonly isForAnyName?: true | undefined
}

/** Data of an item for ranking, stored in the index. Texts are packed words, see `match/words.ts`. */
export interface Meta {
  readonly v: 3
  /** The item's own error first, then as others met it. At least one. */
  readonly faces: readonly Face[]
  /** All words of the item. */
  readonly words: string
  /** Present when the item shows its error as it was printed. */
  readonly shown?: Shown
  /** Other errors that it did not help against, see `sampleHash`. */
  readonly failed?: readonly number[] | undefined
}
export interface Shown {
  /** What the error says, and what the lines below it say. */
  readonly message: string
  readonly notes: string
  readonly title: string
  /** The file that threw it, see `throwerOf`. */
  readonly thrower?: string | undefined
  /**
   * A fix that may be for the file that threw its error alone. `edit`: a patch of source code. `seen`: commands that
   * were captured, which no person has judged.
   */
  readonly fix?: 'edit' | 'seen' | undefined
  /** The line of the error, for an `edit`. */
  readonly line?: number | undefined
  /** How much of the title stands in the error, 0 to 1. */
  readonly titled: number
  /** The title is the message or a line of the error, as a node makes it for a fix that has none. */
  readonly isUntitled: boolean
  /** Values of the error's parameters that the solution is meant for, lower case: see `boundTo`. */
  readonly bound: readonly string[]
  /** The version that its error is about, if the solution names one: see `highestVersion`. */
  readonly version?: string | undefined
}

/** Version of the documents: an index with another one is rebuilt. */
export const DOCUMENT_VERSION = `${FINGERPRINT_VERSION}.25`

const EMPTY: Meta = { v: 3, faces: [{ template: '', tool: '', params: [] }], words: '' }

/** Returns JSON of at most META_BYTES_MAX bytes; the last faces are left out first. */
export function packMeta(meta: Meta): string {
  for (let faces = meta.faces.length; faces > 0; faces--) {
    const packed = JSON.stringify({ ...meta, faces: meta.faces.slice(0, faces) } satisfies Meta)
    // Three bytes of UTF-8 per unit at most.
    if (packed.length * 3 <= META_BYTES_MAX || Buffer.byteLength(packed) <= META_BYTES_MAX) return packed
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
