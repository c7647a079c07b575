import type { Author } from '../../answer/schemas/index.ts'
import {
  badInput,
  firstChars,
  isItemId,
  isNodeId,
  type ItemId,
  nodeOf,
  type RecordId,
  type Steps,
  SwarmError,
} from '../../common/index.ts'
import type { RequestContext } from '../../node/engine/context/index.ts'
import { redactDeep } from '../../privacy/safety/index.ts'
import { millisOf, readRecord, type Revision } from '../index.ts'
import { byItem, judgedView, shownField } from '../items/index.ts'
import { authorsCalled, reachOf, type Withdrawal } from '../trust/index.ts'
import { writeRecord } from './outcomes.ts'

/* Requests that remove an author's items: purges, which apply on all nodes, and blocks, which apply on the owner's. */

/** Maximum number of items listed for a purge, and of purges in a list. */
const PURGED_MAX = 100
/** Maximum number of listed answers that showed purged items. */
const SHOWN_MAX = 200

interface PurgedItem {
  readonly id: ItemId
  /** Null when this node cannot read the item. */
  title: string | null
}

/** A purge; `id` is undefined for a dry run. */
type Purge = Omit<Withdrawal, 'id' | 'origin' | 'seq'> & { readonly id: RecordId | undefined }
/** `note` says where a purge or its undoing has no effect. */
export type PurgeView = ReturnType<typeof purgeView> & { readonly note?: string }

/** Withdraws everything an author wrote, and everything derived from it. `dryRun` only lists those items. */
export function* purge(
  node: RequestContext,
  {
    author: nameOrId,
    dryRun,
    reason,
  }: { readonly author: string; readonly dryRun: boolean; readonly reason?: string | undefined },
): Steps<PurgeView> {
  const author = findAuthor(node, nameOrId)
  const { authors, now } = node.trust
  const isLocal = authors.isGuest(node.self, now) && author !== node.self && author !== authors.owner(now)
  const note = isLocal && {
    note: 'this node is a guest, so this applies only on your own nodes; ask a member to purge',
  }
  if (dryRun) {
    const planned = { by: node.self, author, hlc: 0, reason, undoes: undefined, id: undefined }
    return { ...(yield* showPurge(node, planned)), ...note }
  }
  const why = reason === undefined ? {} : redactDeep({ reason }).value
  const id = yield* writeRecord(node, { v: 1, kind: 'withdrawal', author, ...why })
  return { ...(yield* showPurge(node, purgeOf(node, id))), ...note }
}

export function* undoPurge(node: RequestContext, id: RecordId): Steps<PurgeView> {
  const { author, by } = purgeOf(node, id)
  yield* writeRecord(node, { v: 1, kind: 'withdrawal', author, undoes: id })
  const view = yield* showPurge(node, purgeOf(node, id))
  const { authors, now } = node.trust
  const [other] = authors.withdrawals(now).get(author) ?? []
  const notes = [
    !authors.isOwn(by, now) && `this applies only on your own nodes; for all others, run it on ${view.by.name ?? by}`,
    other && `the items stay withdrawn by another purge: mcp-swarm purge --undo ${other.id}`,
  ].filter(Boolean)
  return notes.length > 0 ? { ...view, note: notes.join('; ') } : view
}

export const getPurge = (node: RequestContext, id: RecordId): Steps<PurgeView> => showPurge(node, purgeOf(node, id))

/** Warns that a purge also hides what this node shares from now on; undefined if there is none. */
export function purgedNote(node: RequestContext, what = 'it'): string | undefined {
  const [first] = node.trust.authors.withdrawalsOf(node.self, node.trust.now)
  if (!first) return undefined
  const by = shownField(authorView(node, first.by).name) ?? first.by
  return `other users do not see ${what}, because ${by} withdrew everything by this node; to undo that, run there: mcp-swarm purge --undo ${first.id}`
}

export function listPurges(node: RequestContext) {
  const all = [...node.trust.ledger.withdrawals].filter(({ undoes }) => undoes === undefined)
  const newest = all.sort((a, b) => b.hlc - a.hlc).slice(0, PURGED_MAX)
  return { purges: newest.map((one) => purgeSummary(node, one)) }
}

/** Hides an author's items on this owner's nodes, or shows them again. */
export function* blockAuthor(
  node: RequestContext,
  { author: nameOrId, on }: { readonly author: string; readonly on: boolean },
): Steps<Author & { readonly blocked: boolean }> {
  const { authors, ledger, now } = node.trust
  const isCalled = (one: string): boolean => one === nameOrId || authorView(node, one).name === nameOrId
  // Of several authors with one name, unblocking means the blocked one.
  const blocked = on ? [] : [...authors.blocked(now)].filter(isCalled)
  const author = (blocked.length === 1 && blocked[0]) || findAuthor(node, nameOrId)
  const isOwn =
    author === node.self ||
    author === authors.owner(now) ||
    [...ledger.authors].some((one) => one === author && authors.isOwn(one, now))
  if (on && isOwn)
    throw badInput('the author is one of your own nodes', 'To withdraw its items: mcp-swarm purge --author …')
  yield* writeRecord(node, { v: 1, kind: 'decision', decide: on ? 'block' : 'unblock', about: author })
  return { ...authorView(node, author), blocked: on }
}

export const listBlocked = (node: RequestContext): { readonly blocked: readonly Author[] } => ({
  blocked: [...node.trust.authors.blocked(node.trust.now)].map((author) => authorView(node, author)),
})

/**
 * Writes purges by other nodes to the log and the audit log, with the number of local answers that showed the items.
 */
export function reportPurges(node: RequestContext, stored: readonly Revision[]): void {
  for (const { body, deleted, item, origin } of stored) {
    const by = nodeOf(origin)
    if (isItemId(item) || deleted || by === node.self || !item.startsWith('w_')) continue
    const record = readRecord(item, body)
    if (record?.kind !== 'withdrawal') continue
    const id = record.undoes ?? item
    const withdrawal = findPurge(node, id)
    // An undo may arrive before the purge that it undoes.
    if (!withdrawal) continue
    const { counts, derived, more, shown, written } = purgeView(node, withdrawal)
    const count = written.length + derived.length + more.items
    const nameOf = (author: string): string => authorView(node, author).name ?? author
    if (record.undoes) {
      const here = counts ? `it still applies here; see mcp-swarm purge --show ${id}` : `back: ${count}`
      node.note('warn', `${nameOf(by)} undid the withdrawal of everything by ${nameOf(record.author)}: ${here}`)
      continue
    }
    const { authors, now } = node.trust
    const isSpared = authors.withdrawalsOf(node.self, now).includes(withdrawal) && !authors.isOwn(by, now)
    const effect = isSpared
      ? 'only your own nodes offer these items, and those that you share later'
      : `removed here: ${count}, shown ${shown.length + more.shown} times`
    const here = counts ? `${effect}; see mcp-swarm purge --show ${id}` : 'this node does not accept that from it'
    node.note('warn', `${nameOf(by)} withdrew everything by ${nameOf(record.author)}: ${here}`)
    if (counts) node.audit({ action: 'item-purged', actor: `node ${by}`, subject: record.author, detail: item })
  }
}

/** Returns a purge with the titles of its items, read from the store. */
function* showPurge(node: RequestContext, withdrawal: Purge): Steps<PurgeView> {
  const view = purgeView(node, withdrawal)
  const listed = [...view.written, ...view.derived, ...view.edited]
  const heads = byItem(yield* node.heads(listed.map(({ id }) => id)))
  for (const one of listed) {
    const head = heads.get(one.id)
    one.title = (head && judgedView(head, node.trust)?.title) ?? null
  }
  return view
}

function purgeView(node: RequestContext, withdrawal: Purge) {
  const { authors, ledger, now, receipts } = node.trust
  const { derived, edited, written } = reachOf(ledger, authors, withdrawal.author, now)
  const shown = receipts.of(new Set([...written, ...derived]))
  const listed = written.slice(0, PURGED_MAX)
  const further = derived.slice(0, PURGED_MAX - listed.length)
  const untitled = (id: ItemId): PurgedItem => ({ id, title: null })
  return {
    ...purgeSummary(node, withdrawal),
    written: listed.map(untitled),
    derived: further.map(untitled),
    edited: edited.slice(0, PURGED_MAX).map(untitled),
    /** Answers of this node that showed any of the items, newest first. */
    shown: shown.slice(0, SHOWN_MAX),
    /** Items and answers beyond those listed. */
    more: {
      items: written.length + derived.length - listed.length - further.length,
      shown: Math.max(0, shown.length - SHOWN_MAX),
    },
  }
}

function purgeSummary(node: RequestContext, { author, by, hlc, id, reason }: Purge) {
  const counted = node.trust.authors.withdrawals(node.trust.now).get(author) ?? []
  return {
    /** Null for a dry run, like `at`. */
    id: id ?? null,
    author: authorView(node, author),
    by: authorView(node, by),
    at: id === undefined ? null : millisOf(hlc),
    reason: reason ?? null,
    /** False if the purge was undone, or if this node does not accept purges from the node that issued it. */
    counts: counted.some((one) => one.id === id),
  }
}

const findPurge = ({ trust }: RequestContext, id: RecordId): Withdrawal | undefined =>
  [...trust.ledger.withdrawals].find((one) => one.id === id && one.undoes === undefined)

function purgeOf(node: RequestContext, id: RecordId): Withdrawal {
  const found = findPurge(node, id)
  if (found) return found
  throw new SwarmError('SWARM_NOT_FOUND', 'there is no such purge', 'List them with `mcp-swarm purge`.')
}

/** findAuthor returns the one author with this name or id. */
function findAuthor({ members, name, self, trust }: RequestContext, nameOrId: string): string {
  const { authors, ledger, now } = trust
  const own = nameOrId === name ? [self] : []
  // A machine with a new identity may not have written anything yet.
  const present = members().filter((one) => one.health !== 'left' && [one.name, one.id].includes(nameOrId))
  const found = [
    ...new Set([...own, ...present.map(({ id }) => id), ...authorsCalled(ledger, authors, nameOrId, now)]),
  ]
  const [author, ...others] = found
  if (author === undefined)
    throw new SwarmError(
      'SWARM_NOT_FOUND',
      `there is no author "${firstChars(nameOrId, 80)}"`,
      'Use the name or id of a node from `mcp-swarm knowledge get`.',
    )
  if (others.length === 0) return author
  const running = new Set<string>([self, ...members().flatMap(({ health, id }) => (health === 'healthy' ? id : []))])
  const named = found.slice(0, 5).map((id) => (running.has(id) ? `${id} (running)` : id))
  throw new SwarmError('SWARM_CONFLICT', `several nodes have this name: ${named.join(', ')}`, 'Use the id instead.')
}

function authorView({ name, self, trust }: RequestContext, author: string): Author {
  if (author === self) return { author, name }
  return { author, name: (isNodeId(author) ? trust.authors.nameOf(author, trust.now) : undefined) ?? null }
}
