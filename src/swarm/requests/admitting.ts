import {
  type ItemId,
  type NodeId,
  ok,
  type Result,
  type Steps,
  SwarmError,
  unwrap,
  waitFor,
} from '../../common/index.ts'
import { catchUp, checkGoverning, decideGuest, keepWork } from '../../knowledge/requests/index.ts'
import type { Authors } from '../../knowledge/trust/index.ts'
import type { RequestContext } from '../../node/engine/context/index.ts'
import {
  type Admission,
  type AdmissionEffect,
  type Certificate,
  type GuestDecision,
  type JoinReply,
  type Pending,
  type Signer,
  type Ticket,
  ticketId,
} from '../admission/index.ts'
import type { Role } from '../membership/index.ts'
import { findMember } from './swarm-requests.ts'

/* Requests about admission. This node answers them itself; the leader counts the uses of tokens. */

/** The caller that requests a change, for the audit log. */
interface ByActor {
  readonly actor: string
}

/** Handles a join request from an unknown peer. */
export const handleJoinRequest = (
  node: RequestContext,
  { from, peer, request }: { readonly peer: NodeId; readonly from: string; readonly request: unknown },
): Steps<JoinReply> =>
  waitFor((done) =>
    node.perform(admissionOf(node).handleJoinRequest(peer, from, request, (reply) => done(ok(reply)))),
  )

export function listPending(node: RequestContext): {
  readonly pending: readonly Pending[]
  readonly ignored: readonly Pending[]
  readonly mayAdmit: boolean
} {
  const admission = admissionOf(node)
  return { pending: admission.pending(), ignored: admission.joinRequests.pending(true), mayAdmit: admission.mayAdmit }
}

/** Approves a join request. A guest cannot join until its record is on disk, so a disk that refuses it fails the approval. */
export function* approve(
  node: RequestContext,
  {
    actor,
    guest,
    name,
    role,
  }: ByActor & { readonly name: string; readonly role: Role | null; readonly guest?: boolean },
): Steps<Pending> {
  const { joinRequests, mayAdmit } = admissionOf(node)
  if (guest && mayAdmit) yield* decideGuest(node, { about: unwrap(joinRequests.find(name)).node, guest })
  return decide(node, (admission) => admission.approve(name, role, actor, guest))
}

export const ignore = (
  node: RequestContext,
  { ignored, name }: { readonly name: string; readonly ignored: boolean },
): Pending => decide(node, (admission) => admission.ignore(name, ignored))

export function block(
  node: RequestContext,
  { actor, name }: ByActor & { readonly name: string },
): { readonly node: NodeId } {
  const id = decide(node, (admission) => admission.block(name, actor))
  const failure = unsaved(node, `${name} is blocked`)
  if (failure) throw failure
  return { node: id }
}

interface NewTicket extends ByActor {
  readonly key: NodeId
  readonly roles: readonly Role[]
  readonly ttlMs: number
  readonly uses: number
  /** Nodes that join with this token are guests. */
  readonly guest?: boolean
}

/** Creates a join token. A guest token is returned only after the record that marks it as one is on disk. */
export function* createTicket(node: RequestContext, input: NewTicket): Steps<Ticket> {
  const ticket = decide(node, (admission) => admission.ticket(input.key, input))
  if (input.guest) yield* decideGuest(node, { about: ticketId(ticket), guest: true })
  return ticket
}

export function* setGuest(
  node: RequestContext,
  { guest, node: name }: { readonly node: string; readonly guest: boolean },
): Steps<{
  readonly node: NodeId
  readonly name: string
  readonly standing: 'member' | 'guest'
  readonly applied: readonly { readonly id: ItemId; readonly deleted: boolean }[]
}> {
  const member = knownMember(node, name)
  // A swarm with only guests could never promote anyone.
  if (guest && member.node === node.self)
    throw new SwarmError(
      'SWARM_CONFLICT',
      'a node cannot make itself a guest',
      'Run it on another member: `mcp-swarm nodes`.',
    )
  const { trust } = node
  const proposed = guest ? [] : trust.proposals().map((id) => ({ id, before: trust.standing(id) }))
  yield* decideGuest(node, { about: member.node, guest })
  const applied = proposed.flatMap(({ before, id }) => {
    const present = trust.present(id)
    return present && present.origin !== before?.origin ? [{ id, deleted: present.deleted }] : []
  })
  return { node: member.node, name: member.name, standing: guest ? 'guest' : 'member', applied }
}

interface Revocation extends ByActor {
  readonly node: string
  readonly withAdmitted: boolean
  /** What the node has written so far still counts. */
  readonly keepItems?: boolean
}

export function* revoke(node: RequestContext, { actor, keepItems, node: called, withAdmitted }: Revocation) {
  const { name, node: id, owner } = knownMember(node, called)
  const { trust } = node
  if (keepItems) {
    checkGoverning(node)
    yield* catchUp(node)
  }
  const contested = trust.ledger.contestedBy(() => true).map((item) => ({ item, before: trust.standing(item) }))
  const { spared } = decide(node, (admission) => admission.revoke(id, withAdmitted, actor))
  trust.authors.refresh()
  if (keepItems) yield* keepWork(node, id)
  const failure = unsaved(node, `${name} is revoked`)
  if (failure) throw failure
  const undone = contested.flatMap(({ before, item }) => {
    const present = trust.standing(item)
    const isUndone = before && present && present.origin !== before.origin && !present.deleted
    return isUndone && trust.isByExcluded(before) ? [{ id: item, deleted: before.deleted }] : []
  })
  const admission = admissionOf(node)
  const siblings = admission.known
    .filter((one) => one.owner === owner && owner !== admission.certificate.owner && !admission.isRevoked(one.node))
    .map((one) => ({ node: one.node, name: one.name }))
  /** `admitted`: names of the nodes that the revoked node had admitted and that remain members. */
  return { node: id, name, admitted: spared, siblings, undone, kept: !trust.authors.isExcluded(id, trust.now) }
}

interface Rekey extends ByActor {
  readonly next: Signer
  /** The key in the file `swarm.key`. */
  readonly stored: NodeId | undefined
  readonly graceMs: number
}

/** Replaces the swarm's key. `failure` is returned, not thrown, because the caller must keep the new key even then. */
export function* rekey(
  node: RequestContext,
  { actor, graceMs, next, stored }: Rekey,
): Steps<{ readonly until: number; readonly failure: SwarmError | undefined }> {
  const { authority, hasKey } = admissionOf(node)
  // The swarm accepts only one successor of a key.
  if (hasKey && stored !== undefined && stored !== authority.root)
    throw new SwarmError(
      'SWARM_CONFLICT',
      'swarm.key was replaced since this node started, for example by another node of this machine',
      'Run the command on that node, or restart this one first.',
    )
  const { until } = hasKey
    ? decide(node, (admission) => admission.rekey(next, graceMs, actor))
    : yield* waitFor<{ readonly until: number }>((done) =>
        node.perform(admissionOf(node).replaceKey(next, graceMs, actor, done)),
      )
  return { until, failure: unsaved(node, 'the swarm has a new key') }
}

/** Returns the error for a change that has taken effect, but is not on the disk; undefined if it is. */
function unsaved(node: RequestContext, change: string): SwarmError | undefined {
  const failure = node.admissionFailure()
  return (
    failure &&
    new SwarmError(
      failure.code,
      `${change}, but a restart of this node may undo that: ${failure.why}`,
      'Make that disk writable; the node then saves the change automatically.',
    )
  )
}

/**
 * guestDecision returns the missing guest record for a peer that was admitted by a guest, or by an open swarm before
 * such records existed. A member writes the record when it meets the peer, because a renewed certificate does not name
 * the node that admitted it.
 */
export function guestDecision(
  admission: Admission,
  authors: Authors,
  peer: NodeId,
  now: number,
): GuestDecision | undefined {
  const certificate = admission.certificateOf(peer)
  if (!certificate || authors.isDecided(peer, now) || authors.isOwn(peer, now)) return undefined
  return admission.isOpenFounder || authors.guestSince(peer, now) !== undefined
    ? { about: peer, guest: true, since: certificate.admitted }
    : undefined
}

function admissionOf({ admission }: RequestContext): Admission {
  if (admission) return admission
  throw new SwarmError('SWARM_NOT_FOUND', 'this node has no admission: every peer is a member')
}

/** Asks the admission core for a decision and performs its effects. */
function decide<Value>(
  node: RequestContext,
  make: (admission: Admission) => { readonly result: Result<Value>; readonly effects: readonly AdmissionEffect[] },
): Value {
  const { effects, result } = make(admissionOf(node))
  node.perform(effects)
  return unwrap(result)
}

function knownMember(node: RequestContext, name: string): Certificate {
  const admission = admissionOf(node)
  const all = [...admission.known, admission.certificate]
  // A machine that was revoked or has left returns under its old name, with another id.
  const valid = all.filter((one) => one.name === name && !admission.isRevoked(one.node))
  const present = valid.filter((one) => node.members().some(({ health, id }) => id === one.node && health !== 'left'))
  const next = 'See `mcp-swarm nodes`, use the whole id, or run it on a node that knows the member.'
  return findMember(
    name,
    [present, valid].find(({ length }) => length > 0) ?? all,
    (called) => new SwarmError('SWARM_NOT_FOUND', `this node knows no member called ${called}`, next),
  )
}
