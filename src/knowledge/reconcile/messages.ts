import { z } from 'zod'
import { PAGE_REVISIONS_MAX } from '../../common/index.ts'
import { CELL_CHARACTERS, SKETCH_CELLS } from './sketch.ts'
import { BUCKETS } from './element.ts'

/* Unknown fields of a message are dropped when it is read. */

/** Cells of the first answer: enough for about 30 differences; if there are more, the counts give an estimate. */
export const FIRST_CELLS = 64
/** Cells in one frame: 100 KiB of text, so that a heartbeat behind it waits a few milliseconds. */
export const FRAME_CELLS_MAX = 4096
/** Cells in the sketch of one bucket. If they do not suffice, the bucket's elements are listed. */
export const BUCKET_CELLS_MAX = 4096
/** Elements in one page of a list or in one offer: 80 KiB of text. */
export const PAGE_ELEMENTS_MAX = 4096
/** Characters of one encoded element. */
export const ELEMENT_CHARACTERS = 20
/** Characters of an encoded bucket sum: 8 bytes. */
export const SUM_CHARACTERS = 10

/** Limit of a set's digest: 40 bytes as base64url are 54 characters. */
const DIGEST_CHARACTERS_MAX = 64

const BASE85 = /^[0-9a-zA-Z.\-:+=^!/*?&<>()[\]{}@%$#]*$/
const id = z.int().min(1)
const bucket = z
  .int()
  .min(0)
  .max(BUCKETS - 1)
const size = z.int().nonnegative()
const base85 = (charactersMax: number): z.ZodString => z.string().max(charactersMax).regex(BASE85)
const whole =
  (per: number) =>
  (text: string): boolean =>
    text.length % per === 0

const cells = base85(FRAME_CELLS_MAX * CELL_CHARACTERS).refine(whole(CELL_CHARACTERS), 'not whole cells')
const elements = base85(PAGE_ELEMENTS_MAX * ELEMENT_CHARACTERS).refine(
  whole(ELEMENT_CHARACTERS),
  'not whole elements',
)
const wanted = base85(PAGE_REVISIONS_MAX * ELEMENT_CHARACTERS).refine(whole(ELEMENT_CHARACTERS), 'not whole elements')
const after = base85(ELEMENT_CHARACTERS).length(ELEMENT_CHARACTERS).exactOptional()

/** Asks for the first 64 cells of the receiver's sketch, or for more, `from` to `to` (excluded), of one version. */
export const SketchAsk = z.object({
  kind: z.literal('sketch-ask'),
  id,
  more: z
    .strictObject({
      from: z.int().min(0).max(SKETCH_CELLS),
      to: z.int().min(1).max(SKETCH_CELLS),
      at: size,
    })
    .exactOptional(),
})
/** One frame of cells; `size` is the size of the whole set at that version. */
export const SketchPart = z.object({
  kind: z.literal('sketch'),
  id,
  from: z.int().min(0).max(SKETCH_CELLS),
  at: size,
  size,
  cells,
})

/** Asks for cells of one bucket's sketch, built for this session with a salt that the asking node chose. */
export const BucketAsk = z.object({
  kind: z.literal('bucket-ask'),
  id,
  bucket,
  salt: z.tuple([z.int32(), z.int32()]),
  from: z.int().min(0).max(BUCKET_CELLS_MAX),
  to: z.int().min(1).max(BUCKET_CELLS_MAX),
})
export const BucketPart = z.object({
  kind: z.literal('bucket'),
  id,
  bucket,
  from: z.int().min(0).max(BUCKET_CELLS_MAX),
  size,
  cells,
})

/** Asks for the elements of a bucket, ascending, after a given one. */
export const ListAsk = z.object({ kind: z.literal('list-ask'), id, bucket, after })
export const ListPart = z.object({ kind: z.literal('list'), id, bucket, after, elements, more: z.boolean() })

/** Refusal: `moved`, the version is too old; `busy`, ask again later; `failed`, the store failed. */
export const Refusal = z.object({ kind: z.literal('not-now'), id, why: z.enum(['moved', 'busy', 'failed']) })

/** Asks for missing revisions, at most one page. The answer has the same id. */
export const Want = z.object({ kind: z.literal('want'), id, elements: wanted })
/** Elements that the receiver seems to lack; it asks for those it does not hold. */
export const Offer = z.object({ kind: z.literal('offer'), elements })

/** Asks for the keyed sums of all buckets, with a random key for this audit (32 hex digits). */
export const AuditAsk = z.object({ kind: z.literal('audit-ask'), id, key: z.string().regex(/^[0-9a-f]{32}$/) })
const digest = z.string().min(1).max(DIGEST_CHARACTERS_MAX)

/** The sums, and the digest of the set before and after computing them. */
export const AuditSums = z.object({
  kind: z.literal('audit-sums'),
  id,
  before: digest,
  after: digest,
  sums: base85(BUCKETS * SUM_CHARACTERS).length(BUCKETS * SUM_CHARACTERS),
})

/** All messages of reconciliation. */
export const reconcileMessages = [
  SketchAsk,
  SketchPart,
  BucketAsk,
  BucketPart,
  ListAsk,
  ListPart,
  Refusal,
  Want,
  Offer,
  AuditAsk,
  AuditSums,
] as const

export type ReconcileMessage = z.infer<(typeof reconcileMessages)[number]>
export type SketchPart = z.infer<typeof SketchPart>
export type BucketPart = z.infer<typeof BucketPart>
export type ListPart = z.infer<typeof ListPart>
