import type { ItemTrust, OwnOutcome, Reported } from '../../answer/schemas/index.ts'
import {
  badInput,
  HOUR_MS,
  isItemId,
  isPrivateOrigin,
  type ItemId,
  type NodeId,
  nodeOf,
  type RecordId,
  type Steps,
  SwarmError,
} from '../../common/index.ts'
import { problemOf, type RequestContext } from '../../node/engine/context/index.ts'
import { redactDeep } from '../../privacy/safety/index.ts'
import { withoutValues } from '../../privacy/shape/index.ts'
import { type ConfirmedSample, sampleOf } from '../../resolve/index.ts'
import type { GuestDecision } from '../../swarm/admission/index.ts'
import {
  type Draft,
  MetRecord,
  type Outcome,
  type OutcomeResult,
  readRecord,
  type Revision,
  revisionId,
  type SwarmRecord,
} from '../index.ts'
import {
  builtInVerdict,
  inProject,
  isHomeOf,
  type ItemView,
  judgedView,
  projectChecksum,
  readItem,
  trustOf,
  visibilityOf,
} from '../items/index.ts'
import { claimId, compare, inReview, REPORTS_PER_HOUR, type Written } from '../trust/index.ts'
import { missingItem } from './versions.ts'

/* Records about items and authors: outcomes, and decisions about guests and their items. */

export interface OutcomeInput {
  /** An item, or the receipt of the answer that showed it. */
  readonly of: string
  /** The item that was tried, when the answer showed several. */
  readonly item?: ItemId | undefined
  readonly result: OutcomeResult
  readonly verified: boolean
  /** The item was tried by an unknown person, not by this node's owner. */
  readonly anonymous?: boolean | undefined
  /** No person typed it, so the error is left out if its template has a value. */
  readonly isAutomatic?: boolean | undefined
  /** It counts only on this node. */
  readonly isPrivate?: boolean | undefined
  readonly agent?: string | undefined
  readonly note?: string | undefined
  readonly env?: Outcome['env']
  /** URL of the project in which it was tried; that of a receipt's question comes first. */
  readonly project?: string | undefined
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
  const tried = triedItem(node, input)
  const { isPossible, item, met, question, solution } = tried
  const isBuiltIn = !trust.present(item) && node.builtIn()?.items.has(item)
  const known = readItem((yield* node.heads([item]))[0]?.revision)
  const projects = tried.project === undefined ? node.scopes.keys(input.project) : [tried.project]
  // No node indexes a built-in item, so its error would be of no use.
  const error = isBuiltIn ? undefined : errorToRecord(input, met, known, projects)
  // The record goes to the whole swarm, unless the item is private (`Replica.record`).
  const { agent, env, note } = redactDeep({ agent: input.agent, env: input.env, note: input.note }).value
  const { anonymous = false, result, verified } = input
  // A possible match is a fix for another error, and may still be right for that one.
  const isForOther = isPossible && result === 'failed'
  const claim = trust.present(item)
  if (!isBuiltIn && (!claim || claim.deleted)) throw yield* missingItem(node, item)
  const record: Outcome = {
    v: 1,
    kind: 'outcome',
    item,
    // The origin and sequence number of a private version must not leave this node.
    ...(!claim || isPrivateOrigin(claim.origin) ? {} : { revision: { origin: claim.origin, seq: claim.seq } }),
    ...(solution ? { solution } : {}),
    result: isForOther ? 'inapplicable' : result,
    verified,
    principal: anonymous ? 'anonymous' : 'owner',
    agent,
    note,
    env,
    met: error,
    ...(isPossible && question ? { question } : {}),
    project: projects[0] && projectChecksum(projects[0], item),
    ...(error && input.folded && !anonymous ? yield* foldFields(node, input.folded) : {}),
  }
  const id =
    repeatedBy(node, record, input) ?? (yield* writeRecord(node, record, input.isPrivate ? { isPrivate: true } : {}))
  const isCounted = trust.ledger.outcomes
    .of(item)
    .get(node.self)
    ?.some((one) => one.id === id)
  return {
    id,
    item,
    result,
    trust: trustOf(isBuiltIn ? builtInVerdict(item, trust) : trust.verdict(item, inProject(item, known, projects))),
    ...(solution !== trust.solutionOf(item) && { note: EDITED_SINCE }),
    ...(isForOther && { note: ONLY_POSSIBLE }),
    ...(!isCounted && { note: TOO_MANY }),
  }
}

/** Returns the error that an outcome may name. One that does not fit a record is left out; the outcome counts without it. */
function errorToRecord(
  input: OutcomeInput,
  met: Tried['met'],
  known: ReturnType<typeof readItem>,
  projects: readonly string[],
): Outcome['met'] {
  const hasValue = input.isAutomatic && met && withoutValues(met.template) !== met.template
  // An error that an item failed for counts in all projects.
  const hasFailedAway = projects.length > 0 && isHomeOf(known, projects) === false && !HELPED.has(input.result)
  // An outcome goes to all nodes, so it may name an error only if they may see the item. Receipts follow the same rule.
  const mayName = !hasValue && !hasFailedAway && (input.error === undefined || visibilityOf(known) === 'swarm')
  return mayName ? MetRecord.safeParse(met).data : undefined
}

/** Returns the id of the newest report on an item, if the owner only says the same again within an hour. */
function repeatedBy({ self, trust }: RequestContext, record: Outcome, input: OutcomeInput): RecordId | undefined {
  if (record.verified || record.agent || record.env || record.folded || record.principal !== 'owner') return undefined
  const last = [...trust.ledger.outcomes.of(record.item, Infinity).values()].flat().sort(compare).at(-1)
  if (last?.node !== self || last.anonymous || last.folded || trust.now - last.at >= HOUR_MS) return undefined
  const isSame = (['met', 'note', 'project', 'question', 'result', 'solution'] as const).every(
    (field) => JSON.stringify(last[field]) === JSON.stringify(record[field]),
  )
  // A report on a private item has stayed here, so it is repeated once the item is shared.
  const claim = trust.present(record.item)
  const isPrivate = input.isPrivate === true || (claim !== undefined && isPrivateOrigin(claim.origin))
  return isSame && isPrivateOrigin(last.origin) === isPrivate ? last.id : undefined
}

/** An item's solution as an answer showed it; without a receipt, the present one. */
interface ShownItem {
  readonly item: ItemId
  readonly receipt?: string | undefined
}

function lastReport(node: RequestContext, { item, receipt }: ShownItem) {
  const tried = triedItem(node, { of: receipt ?? item, item })
  return node.trust.ledger.outcomes
    .of(item, Infinity)
    .get(node.self)
    ?.findLast(({ anonymous, folded, solution }) => !anonymous && !folded && solution === tried.solution)
}

/** Returns the last outcome that this node's owner has reported for a solution. */
export function ownOutcome(node: RequestContext, shown: ShownItem): OwnOutcome {
  const last = lastReport(node, shown)
  return { outcome: last ? { result: last.result, at: last.at } : null }
}

/** Takes back that outcome. Releases that know no `undoes` read the record as a correction of the same day. */
export function* undoOutcome(node: RequestContext, shown: ShownItem): Steps<OwnOutcome> {
  const { item } = shown
  const last = lastReport(node, shown)
  if (!last)
    throw new SwarmError(
      'SWARM_NOT_FOUND',
      `this node has reported no outcome for ${item}`,
      'Nothing else is needed.',
    )
  const { id: undoes, origin, project, solution } = last
  const record = { v: 1, kind: 'outcome', result: 'inapplicable', verified: false, principal: 'owner' } as const
  yield* writeRecord(node, { ...record, item, project, solution, undoes }, { isPrivate: isPrivateOrigin(origin) })
  return ownOutcome(node, shown)
}

function* foldFields(node: RequestContext, item: ItemId): Steps<Pick<Outcome, 'folded' | 'folded_version'>> {
  const [head] = yield* node.heads([item])
  const version = head && !isPrivateOrigin(head.revision.origin) && { folded_version: revisionId(head.revision) }
  return { folded: [...node.trust.tried(item).helped], ...version }
}

const ONLY_POSSIBLE = 'it was only a possible match, so the failure does not count against it for its own problem'

const EDITED_SINCE = 'it was edited after this answer, so the report counts for the version that was shown'

const TOO_MANY = `only ${REPORTS_PER_HOUR} reports on an item count in one hour, and this is a further one`

const HELPED: ReadonlySet<OutcomeResult> = new Set(['worked', 'partly'])

/** The item that was tried, its solution at that time, and the error it was tried against. */
interface Tried {
  readonly item: ItemId
  readonly met: ConfirmedSample | undefined
  readonly solution: string | undefined
  /** The answer showed it as a possible match. */
  readonly isPossible?: boolean | undefined
  readonly question?: string | undefined
  readonly project?: string | undefined
}

function triedItem(
  { trust }: RequestContext,
  { error, folded, item, of }: Pick<OutcomeInput, 'error' | 'folded' | 'item' | 'of'>,
): Tried {
  const problem = error === undefined ? undefined : problemOf({ text: error })
  const given = problem && sampleOf(problem)
  // The last lines of an output do not say what the item helped against, but the outcome counts.
  if (problem && !given && (folded || !problem.detail.lacksError))
    throw badInput(
      folded ? `the error of ${folded} is too vague to add to another item` : 'no error found in this text',
      folded
        ? 'Keep both, or fold the other item into this one.'
        : 'Use the unchanged output of the tool, or omit it.',
    )
  if (isItemId(of)) return { item: of, met: given, solution: trust.solutionOf(of) }
  const shown = trust.receipts.find(of)
  if (!shown)
    throw new SwarmError(
      'SWARM_NOT_FOUND',
      `this node has no answer with the receipt ${of}`,
      'Use the id of an item (k_…), or the receipt of an answer (r_…).',
    )
  const named = item ?? (shown.items.length === 1 ? shown.items[0] : undefined)
  if (named && shown.items.includes(named))
    return {
      item: named,
      met: given ?? shown.met,
      solution: shown.solutions?.[shown.items.indexOf(named)] || undefined,
      isPossible: shown.possible?.includes(named),
      question: shown.question,
      project: shown.project,
    }
  throw badInput(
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
  const current = node.trust.present(item)
  if (!current) throw new SwarmError('SWARM_NOT_FOUND', 'there is no such item', 'See `mcp-swarm knowledge review`.')
  const decide = accept ? 'accept' : 'reject'
  yield* writeRecord(node, { v: 1, kind: 'decision', decide, about: item, claim: claimId(current) })
  return { id: item, trust: trustOf(node.trust.verdict(item)) }
}

/** Records whether a node is a guest. */
export function* decideGuest(node: RequestContext, { about, guest, since, token }: GuestDecision): Steps<void> {
  const { authors, now } = node.trust
  checkGoverning(node)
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

/** Records that what a revoked node has written so far still counts. */
export function* keepWork(node: RequestContext, about: NodeId): Steps<void> {
  const written = node.trust.ledger.written(about)
  yield* writeRecord(node, { v: 1, kind: 'decision', decide: 'keep', about, written })
}

/** Records how far the authors of a lost swarm counted there, because their certificates are not valid here. */
export function* adopt(node: RequestContext, authors: Readonly<Record<string, Written | null>>): Steps<object> {
  for (const [about, written] of Object.entries(authors))
    yield* writeRecord(node, { v: 1, kind: 'decision', decide: 'adopt', about, written: written ?? undefined })
  return {}
}

/** Publishes this node's certificate after its first contribution, so that every node can judge its items. */
export function* writeCard(node: RequestContext, stored: readonly Revision[]): Steps<void> {
  const hasWritten = stored.some(({ item, origin }) => nodeOf(origin) === node.self && !item.startsWith('c_'))
  const certificate = hasWritten ? node.trust.newCard : undefined
  if (certificate !== undefined) yield* writeRecord(node, { v: 1, kind: 'card', certificate })
}

/** writeRecord writes a record, and returns its id when it is on the disk. */
export function* writeRecord(
  node: RequestContext,
  record: SwarmRecord,
  where?: Pick<Draft, 'isPrivate'>,
): Steps<RecordId> {
  const id = node.trust.newRecordId(record.kind)
  const body = JSON.stringify(record)
  if (!readRecord(id, body)) throw badInput('a field is too long or invalid', 'See docs/api.md.')
  yield* node.record({ item: id, body, deleted: false, ...where })
  return id
}

/** Throws on a node whose decisions about other nodes would be ignored. */
export function checkGoverning({ self, trust }: RequestContext): void {
  if (trust.authors.mayGovern(self, trust.now)) return
  throw new SwarmError(
    'SWARM_FORBIDDEN',
    'this node may not decide who is trusted: it is a guest itself, or a worker or gateway',
    'Run it on a full member with the role auto, leader or backup: `mcp-swarm nodes`.',
  )
}

/** Records for the whole team that a fix was read and is kept. `mark` names its text; without one, that is undone. */
export function* markRead(
  node: RequestContext,
  input: { readonly id: ItemId; readonly mark: string | undefined },
): Steps<object> {
  const present = node.trust.present(input.id)
  const decision = { v: 1, kind: 'decision', decide: 'read', about: input.id, claim: input.mark } as const
  return {
    id: yield* writeRecord(node, decision, present && isPrivateOrigin(present.origin) ? { isPrivate: true } : {}),
  }
}

/** Returns the mark of the text that a member has last kept, for each of some fixes. */
export function listRead(
  { trust }: RequestContext,
  ids: readonly ItemId[],
): Readonly<Record<string, string | undefined>> {
  const markOf = (id: ItemId) =>
    trust.ledger.readingsOf(id).find((one) => trust.authors.isByMember(one, trust.now))?.claim
  return Object.fromEntries(ids.map((id) => [id, markOf(id)]))
}
