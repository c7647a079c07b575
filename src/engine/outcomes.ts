import {
  isItemId,
  isPrivateOrigin,
  type ItemId,
  type NodeId,
  nodeOf,
  type RecordId,
  type Steps,
  SwarmError,
} from '../common/index.ts'
import {
  millisOf,
  type Outcome,
  type OutcomeResult,
  readRecord,
  type Revision,
  revisionId,
  type SwarmRecord,
} from '../knowledge/index.ts'
import type { Author, ItemTrust, Reported } from './answers/index.ts'
import { isReceipt, readTriedError, trustOf } from './trust-service.ts'
import type { GuestDecision } from '../cluster/admission/index.ts'
import { authorsCalled, claimId, inReview, reachOf, type Withdrawal } from '../knowledge/trust/index.ts'
import { type ConfirmedSample, sampleOf, understand } from '../resolve/index.ts'
import { redactDeep } from '../safety/index.ts'
import { byItem, type ItemView, judgedView, readItem, visibilityOf } from './item-view.ts'
import type { RequestContext } from './request-context.ts'
import { missingItem } from './versions.ts'

/* Records about items and authors: outcomes, decisions about guests and their items, and purges. */

export interface OutcomeInput {
  /** An item, or the receipt of the answer that showed it. */
  readonly of: string
  /** The item that was tried, when the answer showed several. */
  readonly item?: ItemId | undefined
  readonly result: OutcomeResult
  readonly verified: boolean
  /** The item was tried by an unknown person, not by this node's owner. */
  readonly anonymous?: boolean | undefined
  readonly agent?: string | undefined
  readonly note?: string | undefined
  readonly env?: Outcome['env']
  /** Terminal text of the error, for when there is no receipt. */
  readonly error?: string | undefined
  /** The item that has this error and is being folded into the other; the errors that it solved are recorded too. */
  readonly folded?: ItemId | undefined
}

/** Maximum length of the review list. */
const LISTED_MAX = 100

/** Records whether an item helped. */
export function* reportOutcome(node: RequestContext, input: OutcomeInput): Steps<Reported> {
  const { trust } = node
  const { isPossible, item, met, question, solution } = triedItem(node, input)
  // An error that does not fit a record is left out; the outcome counts without it.
  const error = input.error === undefined || (yield* isSwarmWide(node, item)) ? readTriedError(met) : undefined
  // The record goes to the whole swarm, unless the item is private (`Replica.record`).
  const { agent, env, note } = redactDeep({ agent: input.agent, env: input.env, note: input.note }).value
  const { anonymous = false, result, verified } = input
  // A possible match is a fix for another error, and may still be right for that one.
  const isForOther = isPossible && result === 'failed'
  const claim = trust.judge.standingClaim(item, trust.now)
  if (!claim || claim.deleted) throw yield* missingItem(node, item)
  const id = yield* writeRecord(node, {
    v: 1,
    kind: 'outcome',
    item,
    // The origin and sequence number of a private version must not leave this node.
    ...(isPrivateOrigin(claim.origin) ? {} : { revision: { origin: claim.origin, seq: claim.seq } }),
    ...(solution ? { solution } : {}),
    result: isForOther ? 'inapplicable' : result,
    verified,
    principal: anonymous ? 'anonymous' : 'owner',
    agent,
    note,
    env,
    met: error,
    ...(isPossible && question ? { question } : {}),
    ...(error && input.folded && !anonymous ? yield* foldFields(node, input.folded) : {}),
  })
  return { id, item, result, trust: trustOf(trust.verdict(item)), ...(isForOther && { note: ONLY_POSSIBLE }) }
}

function* foldFields(node: RequestContext, item: ItemId): Steps<Pick<Outcome, 'folded' | 'folded_version'>> {
  const [head] = yield* node.heads([item])
  const version = head && !isPrivateOrigin(head.revision.origin) && { folded_version: revisionId(head.revision) }
  return { folded: [...node.trust.tried(item).helped], ...version }
}

const ONLY_POSSIBLE = 'it was only a possible match, so the failure does not count against it for its own problem'

/** An outcome goes to all nodes, so it may name an error only if they may see the item. Receipts follow the same rule. */
function* isSwarmWide(node: RequestContext, item: ItemId): Steps<boolean> {
  const [head] = yield* node.heads([item])
  return visibilityOf(readItem(head?.revision.body ?? '') ?? {}) === 'swarm'
}

/** The item that was tried, its solution at that time, and the error it was tried against. */
interface Tried {
  readonly item: ItemId
  readonly met: ConfirmedSample | undefined
  readonly solution: string | undefined
  /** The answer showed it as a possible match. */
  readonly isPossible?: boolean | undefined
  readonly question?: string | undefined
}

function triedItem({ trust }: RequestContext, { error, item, of }: OutcomeInput): Tried {
  const given = error === undefined ? undefined : sampleOf(understand({ text: error }))
  if (error !== undefined && !given)
    throw new SwarmError(
      'SWARM_BAD_INPUT',
      'no error found in this text',
      'Use the unchanged output of the tool, or omit it.',
    )
  if (isItemId(of)) return { item: of, met: given, solution: trust.solutionOf(of) }
  const shown = isReceipt(of) ? trust.receipts.find(of) : undefined
  if (!shown)
    throw new SwarmError(
      isReceipt(of) ? 'SWARM_NOT_FOUND' : 'SWARM_BAD_INPUT',
      `${isReceipt(of) ? 'this node has no answer with the receipt' : 'not an item or a receipt:'} ${of.slice(0, 80)}`,
      'Use the id of an item (k_…), or the receipt of an answer (r_…).',
    )
  const named = item ?? (shown.items.length === 1 ? shown.items[0] : undefined)
  if (named && shown.items.includes(named))
    return {
      item: named,
      met: given ?? shown.met,
      solution: shown.solutions?.[shown.items.indexOf(named)],
      isPossible: shown.possible?.includes(named),
      question: shown.question,
    }
  throw new SwarmError(
    'SWARM_BAD_INPUT',
    `that answer ${named ? `did not have ${named}, but` : 'had several items:'} ${shown.items.join(', ')}`,
    named ? 'Report the item without the receipt.' : 'Name the one that you tried.',
  )
}

/** Lists the items of guests that wait for a decision. */
export function* listReview(
  node: RequestContext,
): Steps<{ readonly items: readonly ItemView[]; readonly more: boolean }> {
  const { judge, now } = node.trust
  const held = inReview(judge, now, LISTED_MAX + 1)
  const heads = yield* node.heads(held.slice(0, LISTED_MAX))
  return { items: heads.flatMap((head) => judgedView(head, node.trust) ?? []), more: held.length > LISTED_MAX }
}

/** Accepts or rejects an item that waits for a review. */
export function* decideReview(
  node: RequestContext,
  { accept, item }: { readonly item: ItemId; readonly accept: boolean },
): Steps<{ readonly id: ItemId; readonly trust: ItemTrust }> {
  const current = node.trust.judge.standingClaim(item, node.trust.now)
  if (!current) throw new SwarmError('SWARM_NOT_FOUND', 'there is no such item', 'See `mcp-swarm knowledge review`.')
  const decide = accept ? 'accept' : 'reject'
  yield* writeRecord(node, { v: 1, kind: 'decision', decide, about: item, claim: claimId(current) })
  return { id: item, trust: trustOf(node.trust.verdict(item)) }
}

/**
 * Records whether a node is a guest. Refused on guests, workers and gateways, whose records other nodes would ignore.
 */
export function* decideGuest(node: RequestContext, { about, guest, since, token }: GuestDecision): Steps<void> {
  const { authors, now } = node.trust
  if (!authors.mayGovern(node.self, now)) throw MAY_NOT_DECIDE
  // Nodes that join with a guest's token are guests.
  const isGuest = guest || (token !== undefined && authors.guestSince(token.by, now) !== undefined)
  yield* writeRecord(node, {
    v: 1,
    kind: 'decision',
    decide: isGuest ? 'guest' : 'trust',
    about,
    ticket: token?.id,
    since,
  })
}

/** Publishes this node's certificate after its first contribution, so that every node can judge its items. */
export function* writeCard(node: RequestContext, stored: readonly Revision[]): Steps<void> {
  const hasWritten = stored.some(({ item, origin }) => nodeOf(origin) === node.self && !item.startsWith('c_'))
  const certificate = hasWritten ? node.trust.newCard : undefined
  if (certificate !== undefined) yield* writeRecord(node, { v: 1, kind: 'card', certificate })
}

/** writeRecord writes a record, and returns its id when it is on the disk. */
export function* writeRecord(node: RequestContext, record: SwarmRecord): Steps<RecordId> {
  const id = node.trust.newRecordId(record.kind)
  const body = JSON.stringify(record)
  if (!readRecord(id, body))
    throw new SwarmError('SWARM_BAD_INPUT', 'a field is too long or invalid', 'See docs/api.md.')
  yield* node.record({ item: id, body, deleted: false })
  return id
}

const MAY_NOT_DECIDE = new SwarmError(
  'SWARM_FORBIDDEN',
  'this node may not decide who is a guest: it is a guest itself, or a worker or gateway',
  'Run it on a full member with the role auto, leader or backup: `mcp-swarm nodes`.',
)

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
type Purge = Omit<Withdrawal, 'id'> & { readonly id: RecordId | undefined }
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
  const author = !on && authors.blocked(now).has(nameOrId) ? nameOrId : findAuthor(node, nameOrId)
  const isOwn =
    author === node.self ||
    author === authors.owner(now) ||
    [...ledger.authors].some((one) => one === author && authors.isOwn(one, now))
  if (on && isOwn)
    throw new SwarmError(
      'SWARM_BAD_INPUT',
      'the author is one of your own nodes',
      'To withdraw its items: mcp-swarm purge --author …',
    )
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
    const here = counts
      ? `removed here: ${count}, shown ${shown.length + more.shown} times; see mcp-swarm purge --show ${id}`
      : 'this node does not accept that from it'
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
  const found = [...new Set([...own, ...authorsCalled(ledger, authors, nameOrId, now)])]
  const [author, ...others] = found
  if (author === undefined)
    throw new SwarmError(
      'SWARM_NOT_FOUND',
      `there is no author "${nameOrId.slice(0, 80)}"`,
      'Use the name or id of a node from `mcp-swarm knowledge get`.',
    )
  if (others.length === 0) return author
  const running = new Set<string>([self, ...members().flatMap(({ health, id }) => (health === 'healthy' ? id : []))])
  const named = found.slice(0, 5).map((id) => (running.has(id) ? `${id} (running)` : id))
  throw new SwarmError('SWARM_CONFLICT', `several nodes have this name: ${named.join(', ')}`, 'Use the id instead.')
}

function authorView({ name, self, trust }: RequestContext, author: string): Author {
  const { authors, ledger, now } = trust
  if (author === self) return { author, name }
  const node: NodeId | undefined = [...ledger.authors].find((one) => one === author)
  return { author, name: (node && authors.nameOf(node, now)) ?? null }
}
