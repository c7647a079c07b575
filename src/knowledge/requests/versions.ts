import type { VersionHead } from '../../answer/schemas/index.ts'
import {
  fields,
  isPrivateOrigin,
  type ItemId,
  nodeOf,
  type OriginId,
  readJson,
  type Steps,
  SwarmError,
} from '../../common/index.ts'
import type { RequestContext } from '../../node/engine/context/index.ts'
import { comparableContent, isNewer, millisOf, type Revision, revisionId, versionsOf } from '../index.ts'
import {
  isWider,
  type ItemView,
  judgedView,
  newerView,
  readItem,
  shownField,
  type TrustService,
  viewOf,
} from '../items/index.ts'

/** The versions of an item on this node, and how they relate. */
type History = Readonly<ReturnType<typeof historyOf>>

/** `isExcluded` returns true for a version whose author does not count here. */
function historyOf(
  all: readonly Revision[],
  standing: { readonly origin: OriginId; readonly seq: number } | undefined,
  isExcluded: (revision: Revision) => boolean,
) {
  const { copies, winner } = versionsOf(all)
  const revisions = [...all].sort((a, b) => (isNewer(a, b) ? -1 : 1))
  // Each text is read once: a long history has megabytes.
  const texts = new Map(all.map((revision) => [revision, comparableContent(revision)]))
  const present = revisions.find(({ origin, seq }) => origin === standing?.origin && seq === standing.seq) ?? winner
  const live = [...(winner ? [winner] : []), ...copies]
  return {
    /** Newest first. */
    revisions,
    /** The present version; undefined when there is none. */
    present,
    /** False if there are newer versions whose authors do not count here. */
    isNewest: present === winner,
    /** Conflicting versions: they have different text and nothing replaces them. A user decides between them. */
    others: live.filter(
      (one) => one !== present && !isExcluded(one) && (!present || texts.get(one) !== texts.get(present)),
    ),
    /** The versions that resolving the conflict replaces, the present one first. */
    kept: [...new Set([...(present ? [present] : []), ...live])],
    byId: new Map(revisions.map((revision) => [revisionId(revision), revision])),
    texts,
    isExcluded,
  }
}

/** changeOf classifies a version by comparing it with the versions that it replaces. */
function changeOf(revision: Revision, history: History): VersionHead['change'] {
  const { byId, texts } = history
  if (revision.deleted) return 'deleted'
  const direct = parentsOf(revision, history)
  if (direct.length === 0) return 'created'
  const before = direct.flatMap((id) => byId.get(id) ?? [])
  if (direct.length > 1) return 'merged'
  if (dismissedBy(revision, history)) return 'confirmed'
  const [last] = before
  if (last?.deleted) return 'restored'
  const text = texts.get(revision)
  if (last && texts.get(last) === text) return 'confirmed'
  if (last && isPublished(last, revision)) return 'published'
  const earlier = (revision.follows ?? []).flatMap((id) => byId.get(id) ?? [])
  return earlier.some((one) => texts.get(one) === text) ? 'restored' : 'edited'
}

/** dismissedBy returns the proposal that a version replaced with the text that was current; otherwise undefined. */
function dismissedBy(revision: Revision, history: History): string | undefined {
  const { byId, texts } = history
  const isRepeated = (id = ''): boolean => {
    const other = byId.get(id)
    return other !== undefined && texts.get(other) === texts.get(revision)
  }
  // A proposal follows the current version, so it is the only direct parent.
  const [parent, another] = parentsOf(revision, history)
  // The version of a blocked or revoked author is passed over like a proposal, but cannot be dismissed.
  const replaced = byId.get(parent ?? '')
  if (!replaced || history.isExcluded(replaced)) return undefined
  return another === undefined && isRepeated(revision.follows?.[0]) && !isRepeated(parent) ? parent : undefined
}

/** parentsOf returns the versions that a version replaced directly, without their ancestors. */
function parentsOf({ follows = [] }: Revision, { byId }: Pick<History, 'byId'>): readonly string[] {
  const further = new Set(follows.flatMap((id) => byId.get(id)?.follows ?? []))
  const [first] = follows
  return follows.filter((id) => !further.has(id) && (byId.has(id) || id === first))
}

function isPublished(before: Revision, after: Revision): boolean {
  const [was, is] = [readItem(before), readItem(after)]
  return was !== undefined && is !== undefined && isWider(is, was)
}

/** Returns one item, whatever its trust state. */
export function* getItem(node: RequestContext, id: ItemId): Steps<ItemView & { readonly copies: number }> {
  const [head] = yield* node.heads([id])
  const item = head && judgedView(head, node.trust)
  if (item) return { ...item, copies: (yield* countCopies(node, [id])).get(id) ?? 0 }
  throw yield* missingItem(node, id)
}

/** Lists the versions of an item, newest first. */
export function* itemHistory(node: RequestContext, id: ItemId) {
  const history = yield* readHistory(node, id)
  const why = history.isNewest
    ? 'it is the newest'
    : 'newer versions are proposals of guests, or their authors are blocked, withdrawn or revoked'
  const { present, revisions } = history
  const last = present.deleted ? lastText(present, revisions, node.trust) : undefined
  const versions = revisions.map((one) => versionHead(one, history, node.trust))
  /** `why`: the reason why `present` is the present version, in words. */
  return { id, present: revisionId(present), why, versions, last_text: last && revisionId(last) }
}

/**
 * Returns the text that was current before a deletion, passing over those of blocked, withdrawn and revoked authors.
 * Proposals and conflicting versions were never current, although a deletion replaces them too.
 */
export function lastText(deletion: Revision, all: readonly Revision[], trust: TrustService): Revision | undefined {
  const byId = new Map(all.map((one) => [revisionId(one), one]))
  let last: Revision | undefined = deletion
  while (last && (last.deleted || trust.isByExcluded(last))) last = byId.get(last.follows?.[0] ?? '')
  return last
}

/** Shows one version of an item. */
export function* itemVersion(
  node: RequestContext,
  { id, version }: { readonly id: ItemId; readonly version: string },
) {
  const history = yield* readHistory(node, id)
  const revision = versionIn(history, id, version)
  const head = versionHead(revision, history, node.trust)
  /** `item`: null for a deletion and for an unreadable version. */
  return { ...head, id, item: viewOf({ row: 0, revision }) ?? newerView(revision) ?? null }
}

/**
 * Lists items with conflicting versions, ordered by id. Pass `next` as `after` to continue; it is null at the end. A
 * page may be short or empty without being the last.
 */
export function* listConflicts(
  node: RequestContext,
  { after = '', limit }: { readonly after?: string | undefined; readonly limit: number },
) {
  const stored = yield* node.conflicts(after, limit)
  // A guest's proposal may descend from the present version, so the store does not see it as a conflict.
  const proposals = node.trust.proposals().filter((item) => item > after)
  const items = [...new Set([...stored, ...proposals])].sort().slice(0, limit)
  const conflicts = yield* conflictsAmong(node, items)
  return { conflicts, next: items.length < limit ? null : (items.at(-1) ?? null) }
}

/** Returns the conflicts of these items that a user can resolve. */
export function* conflictsAmong(node: RequestContext, items: Iterable<ItemId>) {
  const conflicts: NonNullable<ReturnType<typeof conflictView>>[] = []
  for (const item of items) {
    const view = conflictView(item, yield* judgedHistory(node, item), node.trust)
    if (view) conflicts.push(view)
  }
  return conflicts
}

/** countCopies returns each item's number of conflicting versions. Only items with several authors can have any. */
export function* countCopies(node: RequestContext, items: readonly ItemId[]): Steps<ReadonlyMap<ItemId, number>> {
  const { trust } = node
  const counts = new Map<ItemId, number>()
  // Sequential, because an item may have many versions of 64 KiB each.
  for (const item of items.filter((one) => trust.isContested(one))) {
    const standing = trust.standing(item)
    const known = trust.copies.known(item, standing, trust.now)
    const count = known ?? (yield* judgedHistory(node, item)).others.length
    if (known === undefined) trust.copies.note(item, { count, standing, at: trust.now })
    counts.set(item, count)
  }
  return counts
}

/** Conflicts that are judged for the status. `CopyCounts` keeps the results of that many. */
const JUDGED_MAX = 500

/** Counts the store's conflicts that no user has to resolve, because only excluded authors disagree. */
export function* countExcludedConflicts(node: RequestContext): Steps<number> {
  const { authors, ledger, now } = node.trust
  if (![...ledger.authors].some((author) => authors.isExcluded(author, now))) return 0
  const counts = yield* countCopies(node, yield* node.conflicts('', JUDGED_MAX))
  return [...counts.values()].filter((count) => count === 0).length
}

export type ItemVersions = History & { readonly present: Revision }

/** readHistory returns the versions of an item as this node judges them. Throws when there is none. */
export function* readHistory(node: RequestContext, id: ItemId): Steps<ItemVersions> {
  const history = yield* judgedHistory(node, id)
  const { present } = history
  if (!present) throw noItem(node, id)
  return { ...history, present }
}

function* judgedHistory(node: RequestContext, item: ItemId): Steps<History> {
  const { trust } = node
  const revisions = [...(yield* node.versions(item))]
  const standing = trust.standing(item)
  // The store returns only the newest versions, and all of them may be by authors who do not count here.
  if (standing && revisions.every((one) => isNewer(one, standing)))
    revisions.push(...(yield* node.heads([item])).map(({ revision }) => revision))
  return historyOf(revisions, standing, (one) => trust.isByExcluded(one))
}

/** Returns the note for a version that did not take effect, which happens only when a guest changes another node's item. */
export function proposalNote({ trust }: RequestContext, id: ItemId, written: Revision): string | undefined {
  const standing = trust.standing(id)
  return !standing || (standing.origin === written.origin && standing.seq === written.seq)
    ? undefined
    : `this node is a guest, so this is a proposal; a member accepts it with: mcp-swarm knowledge merge ${id} --take ${revisionId(written)}`
}

export const ADOPTED = 'a guest wrote it, and this version counts as yours: it is not marked as unconfirmed'

/** Returns the error for a change that would offer the text of an excluded author under this node's name. */
export const hiddenItem = (id: ItemId): SwarmError =>
  new SwarmError(
    'SWARM_CONFLICT',
    'the author of this item is blocked, withdrawn or revoked, and a change would offer it to everyone again',
    `If it is right, share it as your own: mcp-swarm knowledge get ${id} | mcp-swarm share`,
  )

export const noItem = ({ builtIn }: RequestContext, id: ItemId): SwarmError =>
  builtIn()?.items.has(id)
    ? new SwarmError(
        'SWARM_NOT_FOUND',
        `${id} is built into mcp-swarm, and has no versions and no visibility`,
        'To change it, share a copy: `mcp-swarm knowledge edit`.',
      )
    : new SwarmError('SWARM_NOT_FOUND', 'there is no such item', 'List items with `mcp-swarm knowledge`.')

/** Returns the error for an item that is unknown, deleted or folded into another. */
export function* missingItem(node: RequestContext, id: ItemId): Steps<SwarmError> {
  const [head] = yield* node.heads([id])
  if (!head?.revision.deleted) return noItem(node, id)
  if (node.trust.ledger.erasures.of(id).some(({ until }) => until === head.revision.hlc))
    return new SwarmError(
      'SWARM_NOT_FOUND',
      'the item was erased',
      `See who did that: mcp-swarm knowledge history ${id}`,
    )
  const into = foldedInto(head.revision, node.trust)
  return new SwarmError(
    'SWARM_NOT_FOUND',
    `the item was deleted${into ? `: it was folded into ${into}` : ''}`,
    into
      ? `Use ${into} instead. To see who folded it: mcp-swarm knowledge history ${id}`
      : `See who deleted it, and restore it: mcp-swarm knowledge history ${id}`,
  )
}

/** Returns the item that took over the errors of a deleted one; undefined if the deletion was not part of a fold. */
export function foldedInto(
  { deleted, follows: [replaced] = [], origin }: Revision,
  { ledger }: TrustService,
): ItemId | undefined {
  if (!deleted || replaced === undefined) return undefined
  return ledger.outcomes.itemsWith(
    ({ foldedVersion, node }) => foldedVersion === replaced && node === nodeOf(origin),
  )[0]
}

/** versionIn returns one version of an item. Throws SWARM_NOT_FOUND. */
export function versionIn({ byId }: History, id: ItemId, version: string): Revision {
  const revision = byId.get(version)
  if (revision) return revision
  throw new SwarmError(
    'SWARM_NOT_FOUND',
    `the item has no version ${version}`,
    `List its versions: mcp-swarm knowledge history ${id}`,
  )
}

function conflictView(id: ItemId, history: History, trust: TrustService) {
  if (!history.present || history.others.length === 0) return undefined
  const present = versionHead(history.present, history, trust)
  const others = history.others.map((one) => versionHead(one, history, trust))
  const [brief] = [history.present, ...history.others].flatMap((one) => (one.deleted ? [] : briefOf(one)))
  return { id, title: brief?.title ?? '', kind: brief?.kind ?? null, present, others }
}

function versionHead(revision: Revision, history: History, trust: TrustService): VersionHead {
  const { others, present } = history
  const { authors, now } = trust
  const node = authors.of(revision)
  const { agent, source, title } = briefOf(revision)
  return {
    version: revisionId(revision),
    at: millisOf(revision.hlc),
    by: { node, name: shownField(authors.nameOf(node, now)), standing: authors.standingOf(revision, now) },
    source,
    agent,
    title,
    change: changeOf(revision, history),
    folded_into: foldedInto(revision, trust),
    dismissed: dismissedBy(revision, history),
    follows: parentsOf(revision, history),
    state: revision === present ? 'present' : others.includes(revision) ? 'other' : 'past',
    private: isPrivateOrigin(revision.origin),
  }
}

type Brief = Pick<VersionHead, 'agent' | 'source' | 'title'> & { readonly kind: string | null }

/** Returns the few fields that a list shows, because fully screening a long history would take seconds. */
function briefOf({ body, deleted }: Revision): Brief {
  const { kind, provenance, title } = fields(deleted ? undefined : readJson(body))
  const { agent, source } = fields(provenance)
  return { title: shownField(title), kind: shownField(kind), source: shownField(source), agent: shownField(agent) }
}
