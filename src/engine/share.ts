import { isItemId, type ItemId, type Steps, SwarmError, type Visibility } from '../common/index.ts'
import { folded, following, type Item, millisOf, newItemId, type Revision, revisionId } from '../knowledge/index.ts'
import type { ItemState } from '../knowledge/trust/index.ts'
import { type Problem, rank, understand } from '../resolve/index.ts'
import { redactDeep } from '../safety/index.ts'
import { checkedItem, draftItem } from './draft-item.ts'
import type { Exported, NewItem, Shared, SimilarItem, Widen } from './exchange.ts'
import { hasSameScope, isOffered, isWider, readItem, viewOf, visibilityOf } from './item-view.ts'
import { changing, type RequestContext, type Written } from './request-context.ts'
import { CANDIDATES } from './resolve.ts'
import { noItem } from './versions.ts'

/** Known fixes of the same problem that are named to the author of another one. */
const SIMILAR_MAX = 3

/** Kinds that are known by a name of their own, whatever their text. */
const NAMED: ReadonlySet<Item['kind']> = new Set(['guide', 'qa'])

/** States of items whose author does not count here: this node treats them as unknown. */
const DISOWNED: ReadonlySet<ItemState> = new Set(['withdrawn', 'blocked', 'quarantined'])

/** What the caller gave, checked and without secrets. */
type Contribution = Readonly<ReturnType<typeof contributionOf>>

/** Adds an item, or a new version of a known one. */
export function* share(node: RequestContext, input: NewItem): Steps<Shared> {
  const given = contributionOf(node, input)
  return yield* changing(node, given.draft.item, () => write(node, given))
}

function contributionOf({ clock, name, scopes }: RequestContext, input: NewItem) {
  if (!input.action?.trim() && !input.text?.trim() && !input.guide && !input.qa)
    throw new SwarmError(
      'SWARM_EMPTY_INPUT',
      'an action, text, guide or answer is missing',
      'Add what helped: --action "…", or "action" in the JSON.',
    )
  const { imported } = input
  // Exported items have the key of their project. A caller that names a project or another visibility overrides it.
  const isKeyed = imported?.scope?.project && input.visibility === 'project' && input.project === undefined
  const scope = isKeyed ? imported.scope : scopes.of(input)
  const now = clock.now()
  const at = imported && !imported.restore ? Math.min(imported.at ?? now, now) : now
  const drafted = draftItem(input, { node: name, at, scope })
  const { body, item } = checkedItem(drafted.item)
  const id = newItemId(item, drafted.problem)
  // An item keeps its id when its text is corrected, so an imported one may be here under either id.
  const known = imported?.id !== undefined && hasSameScope(item, imported) ? imported.id : id
  const { redacted, shortened } = drafted
  return {
    draft: { item: known, body, deleted: false, isPrivate: visibilityOf(item) === 'private' },
    item,
    /** The id that the text gives it; `draft` may have the id of an export. */
    id,
    imported,
    report: { redacted, ...(shortened.length > 0 ? { shortened } : {}) },
  }
}

/**
 * Writes an item unless it is known. A guide or an answer with another text becomes a new version: it replaces the
 * present one of the same owner, and stands beside that of another owner, whose text its author may not have seen. An
 * imported item replaces older versions only, unless it is restored.
 */
function* write(node: RequestContext, given: Contribution): Steps<Written<Shared>> {
  const { imported, item, report } = given
  const { authors, now } = node.trust
  const heads = yield* node.heads([...new Set([given.draft.item, given.id])])
  const head = (heads.find(({ revision }) => revision.item === given.draft.item) ?? heads[0])?.revision
  const draft = head && isItemId(head.item) ? { ...given.draft, item: head.item } : given.draft
  const isDisowned = DISOWNED.has(node.trust.verdict(draft.item).state)
  const compared = head && imported && compareImport(head, item, imported)
  // A fix that `learn` finds in the past has no time: it is older than a deletion.
  const isOld = compared ? compared === 'older' || isDisowned : head?.deleted && item.provenance.source === 'import'
  if (head && isOld && !imported?.restore) {
    const visibility = visibilityOf(readItem(head.body) ?? {})
    return { reply: { id: draft.item, duplicate: true, kept: true, visibility, ...report } }
  }
  if (!head) return yield* writeNew(node, given, draft)
  const replacement = { ...draft, ...following([head]) }
  if (head.deleted) return yield* writeNew(node, given, replacement)
  if (isDisowned) return yield* writeNew(node, given, draft)

  const present = readItem(head.body)
  const isOther = compared
    ? compared !== 'same'
    : present && NAMED.has(present.kind) && !hasSameContent(present, item)
  if (present && isOther) {
    if (isWider(present, item)) throw narrower(visibilityOf(present))
    const isOwn = imported?.restore || authors.isOwn(authors.of(head), now)
    return isOwn
      ? yield* record(node, replacement, item, { ...report, updated: true })
      : yield* record(node, draft, item, report)
  }
  if (present && isWider(item, present)) return yield* record(node, replacement, item, report)
  return { reply: { id: draft.item, duplicate: true, visibility: visibilityOf(present ?? {}), ...report } }
}

/** Writes an item that has no version here, unless the same fix is known with more or less of the error's output. */
function* writeNew(
  node: RequestContext,
  { item, report }: Contribution,
  draft: Contribution['draft'],
): Steps<Written<Shared>> {
  const sample = item.kind === 'fix' ? item.error?.sample : undefined
  // Imports may have thousands of lines: these are not compared.
  if (!sample || item.provenance.source === 'import') return yield* record(node, draft, item, report)
  const { same, similar } = yield* findSimilar(node, understand({ text: sample }), item, draft.item)
  if (same) return { reply: { id: same.id, duplicate: true, visibility: same.visibility, ...report } }
  return yield* record(node, draft, item, similar.length === 0 ? report : { ...report, near: similar })
}

interface Similar {
  readonly same?: { readonly id: ItemId; readonly visibility: Visibility }
  readonly similar: readonly SimilarItem[]
}

/** Finds known fixes of the same problem. A slow or failing index does not keep an item from being written. */
function* findSimilar(node: RequestContext, problem: Problem, item: Item, id: ItemId): Steps<Similar> {
  const similar: SimilarItem[] = []
  try {
    const matches = rank(problem, yield* node.find({ ...problem.query, limit: CANDIDATES }))
      .filter((match) => match.item !== id && match.band === 'known' && match.level !== 'lexical')
      .filter((match) => node.trust.verdict(match.item).state === 'offered')
    const heads = yield* node.heads(matches.map((match) => match.item))
    for (const { confidence, item: other } of matches) {
      const head = heads.find(({ revision }) => revision.item === other)
      const known = head && readItem(head.revision.body)
      if (!known) continue
      if (isSameFix(known, item)) return { same: { id: other, visibility: visibilityOf(known) }, similar: [] }
      const shown = viewOf(head, { error: false })
      // The reply names only swarm-wide items with a solution, and has no place for a warning.
      if (shown?.solution && visibilityOf(shown) === 'swarm' && shown.suspicious.length === 0)
        similar.push({ id: other, title: shown.title, action: shown.solution.action, confidence })
    }
  } catch (error) {
    if (!(error instanceof SwarmError)) throw error
  }
  return { similar: similar.slice(0, SIMILAR_MAX) }
}

function* record(
  node: RequestContext,
  draft: Contribution['draft'],
  item: Item,
  report: Pick<Shared, 'near' | 'redacted' | 'shortened' | 'updated'>,
): Steps<Written<Shared>> {
  const { row } = yield* node.record(draft)
  return { row, reply: { id: draft.item, duplicate: false, visibility: visibilityOf(item), ...report } }
}

/** Lets more people see an item than see it now, or moves it from one project to another. */
export const publish = (node: RequestContext, input: Widen): Steps<Shared> =>
  changing(node, input.id, () => widen(node, input))

/** The text stays, without what counts as a secret today. */
function* widen(node: RequestContext, input: Widen): Steps<Written<Shared>> {
  const [head] = yield* node.heads([input.id])
  const scope = node.scopes.of(input)
  const known = readItem(head?.revision.body ?? '')
  if (!head || !known) throw noItem()
  const { scope: _narrower, ...rest } = known
  const { found, value: item } = redactDeep<Item>({ ...rest, ...(scope ? { scope } : {}) })
  // A project gets another name when its repository is renamed or moved.
  const isMoved = visibilityOf(item) === 'project' && !isOffered(known, node.scopes.audience(input))
  if (!isWider(item, known) && !isMoved)
    return { reply: { id: input.id, duplicate: true, visibility: visibilityOf(known), redacted: [] } }
  const draft = {
    item: input.id,
    body: JSON.stringify(item),
    deleted: false,
    isPrivate: false,
    ...following([head.revision]),
  }
  return yield* record(node, draft, item, { redacted: found })
}

/**
 * Compares an imported item with the present version. `same`: the text is known. `older`: the present version replaced
 * it or was written later, as it is taken to be when the export has no time.
 */
function compareImport(present: Revision, item: Item, line: Exported): 'same' | 'older' | 'newer' {
  const known = present.deleted ? undefined : readItem(present.body)
  if (line.version === revisionId(present) || (known && hasSameContent(known, item))) return 'same'
  if (line.version !== undefined && present.follows?.includes(line.version)) return 'older'
  // An item keeps its kind.
  if (line.at === undefined || (known && known.kind !== item.kind)) return 'older'
  // An imported item keeps the time at which it was written.
  const since = known?.provenance.at ?? millisOf(present.hlc)
  return known && line.at === since ? 'same' : line.at > since ? 'newer' : 'older'
}

/** A text for a few cannot become a version of an item that more may see: they would see it too. */
const narrower = (present: Visibility): SwarmError =>
  new SwarmError(
    'SWARM_CONFLICT',
    `an item with this name exists, and is visible to ${present === 'swarm' ? 'the whole swarm' : 'its project'}`,
    'Use another name or question, or the same visibility.',
  )

/** hasSameContent compares two versions without author, time, scope and order of fields. */
export const hasSameContent = (a: Item, b: Item): boolean => contentText(a) === contentText(b)

function contentText({ provenance: _provenance, scope: _scope, ...rest }: Item): string {
  return JSON.stringify(sorted(rest))
}

/** Items are at most ITEM_DEPTH_MAX deep. */
function sorted(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value
  if (Array.isArray(value)) return value.map(sorted)
  return Object.fromEntries(
    Object.entries(value)
      .filter(([, inner]) => inner !== undefined)
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([key, inner]) => [key, sorted(inner)]),
  )
}

/** isSameFix says whether two fixes are one, though one of them came with more of the error's output. */
export function isSameFix(a: Item, b: Item): boolean {
  const [x, y] = [a.error, b.error]
  if (a.kind !== 'fix' || b.kind !== 'fix' || !x?.message || !y?.message || !a.solution || !b.solution) return false
  const agree = (one = '', other = ''): boolean => one === '' || other === '' || one === other
  return (
    folded(a.solution.action) === folded(b.solution.action) &&
    folded(x.message) === folded(y.message) &&
    agree(x.tool, y.tool) &&
    agree(x.type, y.type) &&
    agree(x.code, y.code) &&
    hasSameScope(a, b)
  )
}
