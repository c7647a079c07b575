import { wordlist } from '@scure/bip39/wordlists/english.js'
import {
  abbreviates,
  type Clock,
  failed,
  firstChars,
  isNodeId,
  NODE_NAME,
  type NodeId,
  ok,
  type Result,
  sha256,
  SwarmError,
} from '../../common/index.ts'
import { z } from 'zod'
import { node, type Role, ROLES } from '../membership/index.ts'
import {
  Appointment,
  Certificate,
  DELEGATIONS_MAX,
  IssuerDelegation,
  Revocation,
  signature,
  Succession,
  Ticket,
  time,
} from './certificate.ts'

/** Returns four words (44 bits) for users to compare. A man in the middle has another key, so its words differ. */
export function words(swarm: NodeId, node: NodeId): string {
  const bits = BigInt(`0x${sha256(`mcp-swarm words ${swarm} ${node}`)}`)
  return [0n, 11n, 22n, 33n].map((at) => wordlist[Number((bits >> at) & 2047n)]).join(' ')
}

/** Version of the join protocol, spoken between a swarm and a node that is not yet a member. */
export const JOIN_REQUEST_VERSION = 1

/** Request of a node that wants to join. */
export const JoinRequest = z.strictObject({
  v: z.literal(JOIN_REQUEST_VERSION),
  /** The swarm it asks for; null: any. */
  swarm: node.nullable(),
  /** The swarm that the sender currently belongs to. */
  of: node.nullable(),
  name: z.string().regex(NODE_NAME),
  role: z.enum(ROLES),
  version: z.string().max(40),
  ticket: z.strictObject({ ticket: Ticket, proof: signature }).nullable(),
  /** The sender does not want to join a lone node. */
  unlessAlone: z.literal(true).optional(),
})
export type JoinRequest = z.infer<typeof JoinRequest>

/** Everything that a new member needs. */
export const Membership = z.strictObject({
  v: z.literal(1),
  swarm: node,
  /** The group key: 32 bytes, base64url. Does not prove membership, but stops outsiders from forging beacons. */
  group: z.string().regex(/^[\w-]{43}$/),
  /** Founding time of the swarm. */
  founded: time,
  certificate: Certificate,
  /** The new member's own right to admit; null without one. */
  mandates: z.array(IssuerDelegation).max(DELEGATIONS_MAX).nullable(),
  revocations: z.array(Revocation).max(4_096),
  successions: z.array(Succession).max(64),
  /** Left out when empty. */
  appointments: z.array(Appointment).max(64).optional(),
})
export type Membership = z.infer<typeof Membership>

/** Reason in the `pending` reply of a machine that is itself trying to join another swarm. */
export const PENDING_ITSELF = 'a member has to approve it; this machine waits to be let into another swarm itself'

export const JoinReply = z.discriminatedUnion('is', [
  /** A person has to approve the request: ask again later. */
  z.strictObject({ is: z.literal('pending'), swarm: node, why: z.string().max(200) }),
  z.strictObject({ is: z.literal('admitted'), membership: Membership }),
  z.strictObject({ is: z.literal('refused'), why: z.string().max(200) }),
])
export type JoinReply = z.infer<typeof JoinReply>

/** Maximum number of pending requests; bounds memory and keeps the list readable. */
const PENDING_MAX = 32
/** Maximum per IP address, so that one machine cannot fill the list under many names. */
const PER_ADDRESS_MAX = 8
/** A pending node retries every few seconds; its request is dropped after this long without one. Milliseconds. */
const PENDING_TTL_MS = 60_000
/** Time that an approval waits for a node that is offline. Milliseconds. */
const APPROVED_MS = 86_400_000
const BLOCKED_MAX = 4_096

export interface Pending {
  readonly node: NodeId
  readonly name: string
  readonly role: Role
  readonly version: string
  /** Address from which the node asks. */
  readonly from: string
  readonly words: string
  /** Milliseconds since 1970. */
  readonly since: number
  readonly seen: number
}

interface Waiting extends Pending {
  readonly ignored: boolean
  readonly approved: Approved | null
}

interface Approved {
  readonly roles: readonly Role[]
  readonly guest: boolean
}

/** Join requests that await a user's decision, and the decisions made. */
export class JoinRequests {
  readonly #swarm: NodeId
  readonly #clock: Clock
  readonly #waiting = new Map<NodeId, Waiting>()
  #blocked: readonly NodeId[]

  constructor(parts: { readonly swarm: NodeId; readonly clock: Clock; readonly blocked: readonly NodeId[] }) {
    this.#swarm = parts.swarm
    this.#clock = parts.clock
    this.#blocked = parts.blocked
  }

  get blocked(): readonly NodeId[] {
    return this.#blocked
  }
  isBlocked(node: NodeId): boolean {
    return this.#blocked.includes(node)
  }

  /** Returns the undecided requests, oldest first: those that are shown, or the `ignored` ones. */
  pending(ignored = false): readonly Pending[] {
    this.#dropExpired()
    return [...this.#waiting.values()]
      .filter((one) => one.approved === null && one.ignored === ignored)
      .map(pendingOf)
  }

  /** Records a request. `isNew` is set the first time, to notify the user. Returns null if the list is full. */
  ask(
    peer: NodeId,
    from: string,
    { name, role, version }: JoinRequest,
  ): { readonly approved: Approved | null; readonly isNew: Pending | null } | null {
    this.#dropExpired()
    const now = this.#clock.now()
    const known = this.#waiting.get(peer)
    if (!known && (this.#waiting.size >= PENDING_MAX || this.#countFrom(from) >= PER_ADDRESS_MAX)) return null
    const waiting: Waiting = {
      node: peer,
      name,
      role,
      version,
      from,
      words: words(this.#swarm, peer),
      since: known?.since ?? now,
      seen: now,
      ignored: known?.ignored ?? false,
      approved: known?.approved ?? null,
    }
    this.#waiting.set(peer, waiting)
    return { approved: waiting.approved, isNew: known ? null : pendingOf(waiting) }
  }

  entered(peer: NodeId): void {
    this.#waiting.delete(peer)
  }

  approve(name: string, roles: readonly Role[] | null, guest: boolean): Result<Pending> {
    const found = this.find(name)
    if (!found.ok) return found
    const waiting = found.value
    const approved = { roles: roles ?? rolesFor(waiting.role), guest }
    this.#waiting.set(waiting.node, { ...waiting, approved })
    return found
  }

  /** Hides a request until this process ends or the node stops asking, or shows it again. */
  ignore(name: string, ignored: boolean): Result<Pending> {
    const found = this.find(name)
    if (found.ok) this.#waiting.set(found.value.node, { ...found.value, ignored })
    return found
  }

  /** Blocks a node permanently on this machine. Also accepts the full id of a node that has no pending request. */
  block(name: string): Result<NodeId> {
    const found = this.find(name)
    const node = found.ok ? found.value.node : isNodeId(name) && name.length > 40 ? name : undefined
    if (node === undefined) return found as Result<never>
    this.#waiting.delete(node)
    this.#blocked = [...this.#blocked.filter((one) => one !== node).slice(1 - BLOCKED_MAX), node]
    return ok(node)
  }

  #countFrom(from: string): number {
    const host = hostOf(from)
    return [...this.#waiting.values()].filter((one) => hostOf(one.from) === host).length
  }

  #dropExpired(): void {
    const now = this.#clock.now()
    for (const [peer, { approved, seen }] of this.#waiting)
      if (Math.abs(now - seen) > (approved ? APPROVED_MS : PENDING_TTL_MS)) this.#waiting.delete(peer)
  }

  /** Finds a request by name, id, abbreviated id or its four words. */
  find(name: string): Result<Waiting> {
    this.#dropExpired()
    const all = [...this.#waiting.values()].filter(({ approved }) => approved === null)
    const phrase = name
      .trim()
      .toLowerCase()
      .split(/[\s-]+/)
      .join(' ')
    const exact = all.filter((one) => one.name === name || one.node === name || one.words === phrase)
    const found = exact.length > 0 ? exact : all.filter((one) => abbreviates(name, one.node))
    const [one, ...more] = found
    if (one && more.length === 0) return ok(one)
    return failed(
      one
        ? new SwarmError(
            'SWARM_BAD_INPUT',
            `${found.length} machines called "${firstChars(name, 80)}" ask to join`,
            'Use the id or the four words: `mcp-swarm nodes pending`.',
          )
        : new SwarmError(
            'SWARM_NOT_FOUND',
            `no machine called "${firstChars(name, 80)}" asks this node to join`,
            'See `mcp-swarm nodes pending`. A machine with --join asks only the member at that address: approve it there.',
          ),
    )
  }
}

/** Returns the IP address in a multiaddr. */
const hostOf = (address: string): string => address.split('/')[2] ?? address

function pendingOf(waiting: Waiting): Pending {
  const { approved: _approved, ignored: _ignored, ...pending } = waiting
  return pending
}

/** Returns the roles a new node may be started with later: the requested one and those with fewer rights. */
export const rolesFor = (role: Role): readonly Role[] =>
  role === 'worker'
    ? ['worker']
    : role === 'gateway'
      ? ['gateway', 'worker']
      : ['auto', 'leader', 'backup', 'worker', 'gateway']
