import { z } from 'zod'
import {
  firstChars,
  isItemId,
  isOriginId,
  isRecordId,
  ITEM_BYTES_MAX,
  ITEM_LIMITS,
  type ItemId,
  readJson,
  revisionHash,
  type SubjectId,
  utf8Length,
  versionIdOf,
} from '../common/index.ts'
import { SOLUTION_ID_CHARS } from './item.ts'

/** Limit of `follows`. Truncation can report a false conflict, but never hides a real one. */
export const FOLLOWS_MAX = 16
/** Length of a signature with the longest path. */
export const SIGNATURE_LENGTH_MAX = 320
/** Fields that a later version may add to a revision. Characters. */
const EXT_LENGTH_MAX = 4_096

const subject = z.string().refine((text): text is SubjectId => isItemId(text) || isRecordId(text))
export const origin = z.string().refine(isOriginId)

/** One immutable, signed version of an item. This object is stored and sent; nothing in it changes. */
export const Revision = z.object({
  v: z.literal(1),
  /** The item or record that this is a version of. */
  item: subject,
  origin,
  /** Counts this origin's revisions from 1, without gaps. */
  seq: z.int().min(1),
  /** Hybrid logical clock: milliseconds × 1024 + counter. See `clock.ts`. */
  hlc: z.int().nonnegative(),
  /** Priority of the writing node at the time of writing (leader 100, backup 80, auto 50, gateway 10, worker 1). */
  priority: z.int().min(0).max(1000),
  /** A tombstone: the item was deleted; `body` is empty. */
  deleted: z.boolean(),
  /** The item as JSON text, exactly as its author wrote it. It is never re-encoded, so signatures stay valid. */
  body: z.string().refine((text) => utf8Length(text) <= ITEM_BYTES_MAX, 'too large'),
  /**
   * Ids of the versions that this one replaces: direct ones first, then theirs, at most FOLLOWS_MAX; missing for the
   * first version of an item. It tells a conflict from a correction; it does not decide which version wins.
   */
  follows: z
    .array(z.string().regex(/^[0-9a-f]{16}$/))
    .max(FOLLOWS_MAX)
    .readonly()
    .exactOptional(),
  /** Fields that a later program version adds: kept, passed on, and covered by the signature. */
  ext: z.string().max(EXT_LENGTH_MAX).exactOptional(),
  /** Signature of the origin's node: see `signatures.ts`. */
  sig: z.string().max(SIGNATURE_LENGTH_MAX),
})
export type Revision = Readonly<z.infer<typeof Revision>>

export type UnsignedRevision = Omit<Revision, 'sig'>

/** The id of a version in `follows` and for people: 16 hex digits. */
export const revisionId = (revision: UnsignedRevision): string => versionIdOf(revisionHash(revision))

type RevisionOrder = Pick<Revision, 'hlc' | 'priority' | 'origin' | 'seq'>

/**
 * Orders an item's revisions by (clock, priority, origin, sequence number); the greatest is the head. This is the
 * rule "timestamp, then node priority" made total, so that every node picks the same head in any order of arrival.
 */
export function isNewer(a: RevisionOrder, b: RevisionOrder): boolean {
  if (a.hlc !== b.hlc) return a.hlc > b.hlc
  if (a.priority !== b.priority) return a.priority > b.priority
  if (a.origin !== b.origin) return a.origin > b.origin
  return a.seq > b.seq
}

/** The authorship of one version of an item: all that trust is computed from, without the text. */
export interface Claim extends RevisionOrder, Pick<Revision, 'deleted'> {
  readonly item: ItemId
  /** The name that the writing node gave itself; empty when the body has none. */
  readonly name: string
  readonly derived: readonly ItemId[]
  /** Id of the solution, unless it is the item's first one. */
  readonly solution?: string
}

type WithProvenance =
  | { readonly provenance?: Readonly<Partial<Record<'derived_from' | 'editor' | 'node' | 'solution_id', unknown>>> }
  | undefined

/** Returns undefined for a record. */
export function claimOf({ body, deleted, hlc, item, origin, priority, seq }: Revision): Claim | undefined {
  if (!isItemId(item)) return undefined
  const { derived_from, editor, node, solution_id } = (readJson(body) as WithProvenance)?.provenance ?? {}
  const written = { name: nameIn(editor ?? node), derived: derivedIn(derived_from), ...solutionIn(solution_id) }
  return { item, origin, seq, hlc, priority, deleted, ...written }
}

export const solutionIn = (id: unknown): Pick<Claim, 'solution'> =>
  typeof id === 'string' && id.length <= SOLUTION_ID_CHARS ? { solution: id } : {}

/** Returns the value as a node name, or an empty string: bodies are not validated on arrival. */
export const nameIn = (node: unknown): string =>
  typeof node === 'string' ? firstChars(node, ITEM_LIMITS.nodeNameMax) : ''

export const derivedIn = (derived: unknown): readonly ItemId[] =>
  Array.isArray(derived)
    ? derived
        .slice(0, ITEM_LIMITS.derivedEntriesMax)
        .filter((one): one is ItemId => typeof one === 'string' && isItemId(one))
    : NO_SOURCES
const NO_SOURCES: readonly ItemId[] = []

/** A revision to be written on this node: `body` is the JSON text of the item or record, empty for a deletion. */
export interface Draft {
  readonly item: SubjectId
  readonly body: string
  readonly deleted: boolean
  /** True when it stays on this node. By default a record does if it names a private item. */
  readonly isPrivate?: boolean
  /** The versions it replaces: see `following`. Missing for the first. */
  readonly follows?: readonly string[]
  /** The greatest stamp of the replaced versions. The new version gets a greater one, whatever the clock says. */
  readonly above?: number
  /** The stamp of a revision that is written again. */
  readonly hlc?: number
}

/** The current version of an item, and the versions in conflict with it. */
export interface RankedVersions {
  /** The newest in the order of `isNewer`; undefined when there is no version. */
  readonly winner: Revision | undefined
  /**
   * Concurrent versions with different content that no later version replaces, newest first. A user must resolve
   * them.
   */
  readonly copies: readonly Revision[]
}

/**
 * Sorts the versions of one item. `follows` decides what is a conflict, `isNewer` alone which version wins; the order
 * of arrival does not matter.
 */
export function versionsOf(revisions: readonly Revision[]): RankedVersions {
  const newestFirst = [...revisions].sort((a, b) => (isNewer(a, b) ? -1 : 1))
  const [winner] = newestFirst
  const followed = new Set(newestFirst.flatMap(({ follows = [] }) => follows))
  const copies: Revision[] = []
  const contents = new Set(winner ? [comparableContent(winner)] : [])
  for (const revision of newestFirst.slice(1)) {
    const text = comparableContent(revision)
    if (followed.has(revisionId(revision)) || contents.has(text)) continue
    copies.push(revision)
    contents.add(text)
  }
  return { winner, copies }
}

/** Returns `follows` of a version that replaces these (their ids, then those they follow) and their greatest stamp. */
export function following(replaced: readonly Revision[]): Required<Pick<Draft, 'follows' | 'above'>> {
  const direct = replaced.map(revisionId)
  const before = replaced.flatMap(({ follows = [] }) => follows)
  return {
    follows: [...new Set([...direct, ...before])].slice(0, FOLLOWS_MAX),
    above: Math.max(0, ...replaced.map(({ hlc }) => hlc)),
  }
}

/** Returns the content of a version without its provenance, for comparing versions. */
export function comparableContent({ body, deleted }: Pick<Revision, 'body' | 'deleted'>): string {
  if (deleted) return ''
  try {
    const { provenance: _provenance, ...content } = JSON.parse(body) as { readonly provenance?: unknown }
    return JSON.stringify(content)
  } catch {
    return body
  }
}
