import type { ItemTrust } from '../../answer/schemas/index.ts'
import {
  fields,
  firstChars,
  isDeeper,
  isItemId,
  ITEM_BYTES_MAX,
  ITEM_DEPTH_MAX,
  ITEM_LIMITS,
  nodeOf,
  readJson,
  remembering,
  rememberingWeakly,
} from '../../common/index.ts'
import {
  destructiveIn,
  plain,
  plainDeep,
  redact,
  redactDeep,
  riskOf,
  suspicionsIn,
  worse,
} from '../../privacy/safety/index.ts'
import { languagesDiffer, understand } from '../../resolve/index.ts'
import { Item, ITEM_KINDS, millisOf, nameIn, type Revision, revisionId, type StoredRevision } from '../index.ts'
import { trustOf, type TrustService } from './trust-service.ts'

/** Returns the systems and versions that an item applies to, in words. The reader may know what the node does not. */
export function conditionsShown({ applies = {} }: Pick<Item, 'applies'>): { readonly only_for?: string } {
  const { arch = [], os = [], packages = {}, runtime = {} } = applies
  const versions = Object.entries({ ...runtime, ...packages }).map(([name, range]) => `${name} ${range}`)
  const text = [os.join(' or '), arch.join(' or '), ...versions].filter(Boolean).join(', ')
  return text === ''
    ? {}
    : { only_for: text.length > CONDITIONS_CHARS_MAX ? `${firstChars(text, CONDITIONS_CHARS_MAX)}…` : text }
}
const CONDITIONS_CHARS_MAX = 200

/**
 * Limits of the cache of parsed bodies, about 10 MB. A question reads its best matches several times, and questions
 * repeat.
 */
const REMEMBERED = { charsMax: ITEM_BYTES_MAX, totalMax: 1_000_000 }

/**
 * viewOf returns an item as a reader sees it; undefined for a deletion and for an unreadable item. `shown.item` takes
 * the place of the stored content. `shown.packed` is the built-in item that it was made of, whose texts need no screening.
 */
export function viewOf(
  { revision }: StoredRevision,
  shown: { readonly error: boolean; readonly item?: Item; readonly packed?: Item | undefined } = { error: true },
) {
  if (revision.deleted || !isItemId(revision.item)) return undefined
  const parsed = shown.item ?? readItem(revision)
  if (parsed === undefined) return undefined
  const { destructive, item, suspicious } = shown.packed
    ? screen({ ...parsed, error: undefined }, new Set(textsIn(shown.packed)))
    : (shown.error ? screenWhole : screenWithoutError)(parsed)
  const { item: id, origin } = revision
  // Fields set by this node override any of the same name in the item.
  return Object.assign({ id }, item, { id, newer: undefined, writtenBy: nodeOf(origin), destructive, suspicious })
}

/** Returns stored versions by the id of their item. */
export const byItem = (heads: readonly StoredRevision[]): ReadonlyMap<string, StoredRevision> =>
  new Map(heads.map((head) => [head.revision.item, head]))

/** An item, screened for the reader. */
export type SeenItem = NonNullable<ReturnType<typeof viewOf>>
/** An item written by a newer release. This node stores and replicates it, but understands only these fields. */
export type NewerItem = NonNullable<ReturnType<typeof newerView>> &
  Readonly<Partial<Record<'applies' | 'guide' | 'origin' | 'qa' | 'scope' | 'solution' | 'text', undefined>>>
export type ItemView = (SeenItem | NewerItem) & {
  /** The present version, 16 hex digits: the value for `If-Match`. */
  readonly version: string
  readonly trust: ItemTrust
}

/** judgedView returns an item with its version and this node's trust verdict. */
export function judgedView(head: StoredRevision, trust: TrustService): ItemView | undefined {
  const view = viewOf(head) ?? newerView(head.revision)
  if (!view) return undefined
  const notes = trust.notes(view.id)
  const judged = {
    ...trustOf(trust.verdict(view.id)),
    ...(notes.length > 0 ? { notes } : {}),
    ...(trust.hasFolds(view.id) && { folded: true as const }),
  }
  return { ...view, version: revisionId(head.revision), trust: judged }
}

/** Returns whether an item, or else its error, has languages, and none of them shares a runtime with this one. */
export function isForOtherLanguage(item: ItemView, language: string | undefined): boolean {
  if (item.newer || language === undefined) return false
  const own = item.applies?.languages ?? [understand({ text: item.error?.sample ?? '' }).primary?.language]
  return own.length > 0 && own.every((one) => languagesDiffer(one?.toLowerCase(), language))
}

/** newerView returns the kind, title, author and time of an item written by a newer release. */
export function newerView({ body, deleted, hlc, item: id, origin }: Revision) {
  if (deleted || !isItemId(id)) return undefined
  const read = readBody(body)
  if (read.is !== 'newer') return undefined
  const { kind, provenance, title, v } = read.newer
  const { node } = fields(provenance)
  const texts = { kind: shownField(kind) ?? '', title: shownField(title) ?? '', node: shownField(nameIn(node)) ?? '' }
  return {
    newer: true as const,
    id,
    v,
    /** The kind that the item declares, which this release may not know. */
    kind: texts.kind,
    /** Empty when no title can be read. */
    title: texts.title,
    provenance: { node: texts.node, at: millisOf(hlc) },
    writtenBy: nodeOf(origin),
    destructive: [],
    suspicious: suspicionsIn(Object.values(texts)),
  }
}

/** Returns a short field of an unvalidated body, safe to show; null if it is not a string. */
export const shownField = (text: unknown): string | null =>
  typeof text === 'string' ? redact(plain(firstChars(text, ITEM_LIMITS.titleMax))).text : null

/** Fields of an item that a newer version wrote, unchecked. */
interface NewerBody {
  readonly v: number
  readonly kind: string
  readonly title: unknown
  readonly provenance: unknown
}

/**
 * `item`: valid for this version. `newer`: of a later schema or of an unknown kind; it is kept and passed on. `unreadable`:
 * anything else.
 */
type Body =
  | { readonly is: 'item'; readonly item: Item }
  | { readonly is: 'newer'; readonly newer: NewerBody }
  | { readonly is: 'unreadable' }

export const readBody = remembering(bodyOf, REMEMBERED)

function bodyOf(body: string): Body {
  const value = readJson(body)
  if (typeof value !== 'object' || value === null || isDeeper(value, ITEM_DEPTH_MAX)) return { is: 'unreadable' }
  const { data } = Item.safeParse(value)
  if (data) return { is: 'item', item: data }
  const { kind, provenance, title, v } = value as Readonly<Record<string, unknown>>
  if (typeof v !== 'number' || !Number.isSafeInteger(v) || typeof kind !== 'string') return { is: 'unreadable' }
  const isNewer = v > 1 || (v === 1 && !(ITEM_KINDS as readonly string[]).includes(kind))
  return isNewer ? { is: 'newer', newer: { v, kind, title, provenance } } : { is: 'unreadable' }
}

/** readItem returns the item in a revision; undefined for a deletion, and when this release cannot read it. */
export function readItem(revision: Revision | undefined): Item | undefined {
  const read = revision && !revision.deleted ? readBody(revision.body) : undefined
  return read?.is === 'item' ? read.item : undefined
}

const screenWhole = rememberingWeakly((foreign: Item) => screen(foreign))
const screenWithoutError = rememberingWeakly((foreign: Item) => screen({ ...foreign, error: undefined }))

/** Makes an item safe to show: redacted and risk-rated by this node's own rules. */
function screen(foreign: Item, clean?: ReadonlySet<string>) {
  const item = withRisks(
    redactDeep(plainDeep(foreign), (text) => (clean?.has(text) ? { text, found: [] } : redact(text))).value,
  )
  const found = [
    ...commandsIn(item).flatMap(({ risk, run }) => (risk === 'destructive' ? [run] : [])),
    ...(item.solution?.avoid ?? []).flatMap(({ tried }) => destructiveIn(`\`${tried}\``)),
    ...textsIn(item).flatMap(destructiveIn),
  ]
  const { agent = '', node } = foreign.provenance
  const runs = commandsIn(foreign).map(({ run }) => run)
  const texts = [
    ...textsIn(foreign),
    ...runs,
    ...(foreign.tags ?? []),
    conditionsShown(foreign).only_for ?? '',
    node,
    agent,
  ]
  return {
    /** Without secrets, control characters and invisible text. */
    item,
    /** Destructive commands anywhere in the item. */
    destructive: [...new Set(found)],
    /** Reasons why the text seems to instruct agents, in words. */
    suspicious: suspicionsIn(texts.filter((text) => !clean?.has(text))),
  }
}

interface Command {
  readonly run: string
  readonly risk?: Parameters<typeof worse>[0]
}
const isCommand = (value: object): value is Command => typeof (value as Partial<Command>).run === 'string'

/** Returns all commands in an item. Skips `applies`, where a package may be named `run`. */
function commandsIn(value: unknown, name?: string): readonly Command[] {
  if (typeof value !== 'object' || value === null || name === 'applies') return []
  const nested = Object.entries(value).flatMap(([field, inner]) => commandsIn(inner, field))
  return isCommand(value) ? [value, ...nested] : nested
}

/** Fields that contain no prose. Commands are checked separately. */
const NOT_PROSE: ReadonlySet<string> = new Set([
  'kind',
  'tags',
  'applies',
  'scope',
  'provenance',
  'run',
  'risk',
  'id',
  'tool',
  'type',
  'code',
])

/** Returns all prose in an item. */
function textsIn(value: unknown): readonly string[] {
  if (typeof value === 'string') return [value]
  if (typeof value !== 'object' || value === null) return []
  return Object.entries(value).flatMap(([name, inner]) => (NOT_PROSE.has(name) ? [] : textsIn(inner)))
}

/** withRisks sets the risk of each command. The author's own rating can only raise it. */
export function withRisks<Value>(value: Value, name?: string): Value {
  if (typeof value !== 'object' || value === null || name === 'applies') return value
  if (Array.isArray(value)) return value.map((one: unknown) => withRisks(one)) as Value
  // A stray field `run` makes any part look like a command, so its fields are rated too.
  const rated = Object.fromEntries(
    Object.entries(value).map(([field, inner]: [string, unknown]) => [field, withRisks(inner, field)]),
  ) as Value
  return isCommand(value) ? { ...rated, risk: worse(value.risk ?? 'none', riskOf(value.run)) } : rated
}
