import {
  type AuditEvent,
  type Clock,
  dayText,
  type Done,
  failed,
  firstChars,
  type Identity,
  LOST_KEY,
  type NodeId,
  ok,
  type Result,
  SwarmError,
} from '../../common/index.ts'
import type { Role } from '../membership/index.ts'
import { KeyRecovery } from './appointments.ts'
import { Authority, fitTrustLists, readShown, showText, type TrustLists } from './authority.ts'
import {
  type Appointment,
  type Certificate,
  isProven,
  isTicketSigned,
  mayAdmit,
  type Signer,
  signRevocation,
  signSuccession,
  signTicket,
  SPARED_MAX,
  type Succession,
  type Ticket,
  ticketId,
} from './certificate.ts'
import {
  JOIN_REQUEST_VERSION,
  type JoinReply,
  JoinRequest,
  JoinRequests,
  type Membership,
  type Pending,
  rolesFor,
} from './join-requests.ts'
import {
  type AdmissionEffect,
  type AdmissionMessage,
  type GuestDecision,
  type StoredAdmission,
  TRUST_LIST_PAGE,
} from './messages.ts'
import { chainEnd, issue, type Issued, type Issuer, issuerOf, Renewal, DELEGATION_GAIN_MS } from './renewal.ts'

/*
 * The admission core: decides which nodes become members, stay members, or are removed.
 *
 * 1. A member has a certificate that chains to the swarm key. It presents the certificate on every connection and
 *    proves that it holds the certified key.
 * 2. Revocations and key successions are only added, so two nodes that exchange them end with the same set.
 * 3. A node disconnects a revoked peer as soon as it knows the revocation, before it reads anything else from it.
 * 4. Only counting the uses of a join token needs a leader.
 */

/** Interval between checks for expired certificates. Milliseconds. */
const CHECK_EVERY_MS = 60_000
/** Time that the holder of a new swarm key gets to connect, before the key is reported as lost. Milliseconds. */
const HOLDER_MS = 3_000
/** Reply to a peer that is a member but showed no certificate. */
export const SAME_SWARM = 'it is a member of this swarm already'
/** Reply to an invalid request, such as one with a field of a later release. */
const UNREADABLE = 'the request cannot be read'
/** Reply to a request that names another swarm. */
export const OTHER_SWARM = 'this is another swarm'
/** Reply of a member that may not admit others, such as a worker. */
export const MAY_NOT_ADMIT = 'this node may not admit machines; another one of its swarm may'
const NOT_STORED = 'the member cannot write to its disk; `mcp-swarm status` there says why'
/** Number of member certificates to remember; more than can be connected at once. */
const KNOWN_MAX = 2_000

export interface AdmissionParts {
  readonly identity: Identity
  readonly clock: Clock
  readonly swarm: NodeId
  readonly group: string
  readonly founded: number
  readonly kept: StoredAdmission
  /** The swarm's own key, if this user has it. */
  readonly root: Signer | null
  /** `open` admits every node that asks. */
  readonly policy: 'approve' | 'open'
}

export class Admission {
  readonly authority: Authority
  readonly joinRequests: JoinRequests
  readonly appointing: KeyRecovery
  readonly #parts: AdmissionParts
  readonly #known = new Map<NodeId, Certificate>()
  readonly #up = new Set<NodeId>()
  readonly #renewal: Renewal
  #root: Signer | null
  #nextCheckAt = 0
  #warnedOn = ''
  #effects: AdmissionEffect[] = []
  #guestSince: (node: NodeId) => number | undefined = () => undefined

  constructor(parts: AdmissionParts) {
    const { clock, identity, kept, root, swarm } = parts
    this.#parts = parts
    this.#root = root
    this.authority = new Authority({
      swarm,
      clock,
      verify: (node, text, sig) => identity.verify(node, text, sig),
      trustLists: kept,
    })
    this.#renewal = new Renewal(this.authority, clock, kept)
    this.appointing = new KeyRecovery({
      authority: this.authority,
      clock,
      signer: identity,
      issuer: () => this.#issuer,
      electors: () => this.electors,
      send: (to, message) => this.#send(to, message),
    })
    this.joinRequests = new JoinRequests({ swarm, clock, blocked: kept.blocked })
    for (const certificate of kept.known) this.#known.set(certificate.node, certificate)
    // Earlier releases stored the node itself if it had dialled its own address.
    this.#known.delete(parts.identity.self)
  }

  /**
   * Sets the lookup for the time a node became a guest (milliseconds since 1970). Guests neither admit nor revoke.
   */
  heedGuests(guestSince: (node: NodeId) => number | undefined): void {
    this.#guestSince = guestSince
  }

  /** The credentials that this node presents in the handshake. */
  get shown(): string {
    const { appointments, successions } = this.authority.trustLists
    const { certificate } = this.#renewal
    const isAppointed = appointments?.some(({ to }) => to === (certificate.mandates[0]?.by ?? certificate.issuer))
    return showText({ v: 1, certificate, successions }, isAppointed ? appointments : undefined)
  }
  get certificate(): Certificate {
    return this.#renewal.certificate
  }
  /** Founding time of the swarm, milliseconds since 1970. */
  get founded(): number {
    return this.#parts.founded
  }
  /** True when all members ever met belong to one user on one machine. */
  get isAlone(): boolean {
    return this.known.every(({ owner }) => owner === this.#renewal.certificate.owner)
  }
  /** True when the swarm's current signing key is on this machine. */
  get hasKey(): boolean {
    return this.#root?.self === this.authority.root
  }
  /**
   * True when this machine has an outdated key, and nothing suggests that another one has the current key. A machine
   * without a key does not count: its user may keep it offline.
   */
  get hasLostKey(): boolean {
    const { issuer, node, owner } = this.certificate
    if (!this.#root || this.hasKey || issuer === this.authority.root || this.#isKeyElsewhere) return false
    // The first signature of an appointment is that of the node that made the key.
    const maker = this.authority.trustLists.appointments?.at(-1)?.votes[0]?.by
    return maker === undefined ? owner === this.#parts.swarm : maker === node
  }
  /** True when a connected member has the key, or a member that is not revoked has a copy of the founder's. */
  get #isKeyElsewhere(): boolean {
    const hasCopy = ({ node, owner }: Certificate): boolean => owner === this.#parts.swarm && !this.isRevoked(node)
    return this.appointing.holder !== undefined || this.known.some(hasCopy)
  }
  /** Members that may admit others, as far as this node has met them; includes this node and disconnected ones. */
  get electors(): readonly Certificate[] {
    return [this.certificate, ...this.known].filter(
      (one) => mayAdmit(one.roles) && this.#guestSince(one.node) === undefined && this.#isValid(one),
    )
  }
  /** Time at which this node's right to admit expires; null for the swarm's key and for a node without the right. */
  get admitsUntil(): number | null {
    return this.#issuer && !this.hasKey ? chainEnd(this.#issuer.mandates) : null
  }
  /** True when this node can admit others at the moment. */
  get mayAdmit(): boolean {
    return this.#issuer !== null
  }
  /** True when this node's owner founded the swarm and its policy is `open`. */
  get isOpenFounder(): boolean {
    return this.#parts.policy === 'open' && this.#renewal.certificate.owner === this.#parts.swarm
  }
  /** Members that this node has met, except itself; includes disconnected ones. */
  get known(): readonly Certificate[] {
    return [...this.#known.values()]
  }
  certificateOf(node: NodeId): Certificate | undefined {
    return node === this.#parts.identity.self ? this.#renewal.certificate : this.#known.get(node)
  }
  isRevoked(node: NodeId): boolean {
    return this.authority.isRevoked(node)
  }

  /** Checks the credentials of an authenticated peer. A failure's reason is meant for the log, not for the peer. */
  judge(peer: NodeId, text: string): Result<Certificate> {
    const shown = readShown(text)
    if (!shown.ok) return shown
    // A key that this node does not know yet may be the successor of one it knows. A revoked founder could
    // exclude all members with such a key.
    const { appointments, successions } = shown.value
    if (!this.isRevoked(peer)) this.#mergeTrustLists({ revocations: [], successions, appointments })
    const judged = this.authority.judge(peer, shown.value.certificate)
    if (judged.ok && peer !== this.#parts.identity.self) {
      if (!this.#known.has(peer)) this.#warnOfReturn(judged.value)
      this.#remember(judged.value)
      // Another member may have admitted it.
      this.joinRequests.entered(peer)
    }
    return judged
  }

  /** Returns why a member may not use this name and role, or null. */
  objection(peer: NodeId, name: string | undefined, role: Role): string | null {
    const certificate = this.#known.get(peer)
    if (!certificate) return null
    if (!certificate.roles.includes(role))
      return `it claims to be a ${role}, but its certificate allows ${certificate.roles.join(', ')}`
    if (name !== undefined && name !== certificate.name)
      return `it claims to be "${firstChars(name, 63)}", but its certificate names ${certificate.name}`
    return null
  }

  up(peer: NodeId): readonly AdmissionEffect[] {
    this.#up.add(peer)
    this.#renewal.hurry(true)
    this.#sendDigest(peer)
    return this.#drain()
  }

  down(peer: NodeId): readonly AdmissionEffect[] {
    this.#up.delete(peer)
    this.appointing.down(peer)
    return this.#drain()
  }

  /** Runs the timers. Callers need not keep a fixed rate. */
  tick(): readonly AdmissionEffect[] {
    const now = this.#parts.clock.now()
    this.appointing.tick()
    this.#renew()
    if (now >= this.#nextCheckAt || this.#nextCheckAt - now > CHECK_EVERY_MS) {
      this.#nextCheckAt = now + CHECK_EVERY_MS
      this.#disconnectInvalid()
      this.#warnOfKey(now)
      // A full queue may have dropped an earlier message: this bounds the delay of a revocation.
      for (const peer of this.#up) this.#sendDigest(peer)
    }
    return this.#drain()
  }

  receive(from: NodeId, message: AdmissionMessage): readonly AdmissionEffect[] {
    switch (message.kind) {
      case 'roll':
        this.appointing.heard(from, message.holds)
        if (message.certificate && this.authority.judge(from, message.certificate).ok)
          this.#remember(message.certificate)
        if (message.digest !== this.authority.digest) this.#sendTrustLists(from)
        break
      case 'rolls':
        this.#mergeTrustLists(message)
        break
      case 'renew': {
        const certificate = this.#known.get(from)
        const issuer = certificate && this.authority.judge(from, certificate).ok ? this.#issuer : null
        if (certificate && issuer) this.#renewFor(issuer, certificate)
        else this.#send(from, { kind: 'renewed', certificate: null, mandates: null })
        break
      }
      case 'appoint':
        this.appointing.asked(from, message.wish)
        break
      case 'appointed':
        this.appointing.answered(from, message.to, message.vote)
        break
      case 'renewed':
        if (message.certificate) this.#accept({ certificate: message.certificate, mandates: message.mandates })
        break
    }
    return this.#drain()
  }

  /** Handles the join request of an unknown peer; `reply` is called once, now or later. */
  handleJoinRequest(
    peer: NodeId,
    from: string,
    request: unknown,
    reply: (reply: JoinReply) => void,
  ): readonly AdmissionEffect[] {
    const refuse = (why: string): void => reply({ is: 'refused', why })
    const version = (request as { v?: unknown } | null)?.v
    const parsed = JoinRequest.safeParse(request)
    if (!parsed.success)
      refuse(
        version === JOIN_REQUEST_VERSION
          ? UNREADABLE
          : `this node uses version ${JOIN_REQUEST_VERSION} of join requests`,
      )
    else if (parsed.data.swarm !== null && parsed.data.swarm !== this.#parts.swarm) refuse(OTHER_SWARM)
    // A node that asks to be admitted again may know its own address as that of an earlier identity.
    else if (parsed.data.of === this.#parts.swarm || peer === this.#parts.identity.self) refuse(SAME_SWARM)
    else if (this.authority.isRevoked(peer)) refuse('this node was revoked')
    else if (this.joinRequests.isBlocked(peer)) refuse('this node is blocked here')
    else if (!this.#issuer) refuse(MAY_NOT_ADMIT)
    else if (this.#isMember(peer, parsed.data.role))
      reply(this.#admit(peer, parsed.data, this.#known.get(peer)?.roles ?? [], 'it is a member', from))
    else if (parsed.data.ticket) this.#joinByTicket(peer, from, parsed.data, parsed.data.ticket, reply)
    else if (this.#parts.policy === 'open') {
      const admit = (): JoinReply =>
        this.#admit(peer, parsed.data, rolesFor(parsed.data.role), 'open admission', from)
      this.#admitAfter({ about: peer, guest: true }, admit, reply)
    } else this.#joinByApproval(peer, from, parsed.data, reply)
    return this.#drain()
  }

  pending(): readonly Pending[] {
    return this.joinRequests.pending()
  }

  approve(name: string, role: Role | null, actor: string, guest = false): AdmissionResult<Pending> {
    if (!this.#issuer) return this.#decided(failed(mayNotAdmit()))
    const result = this.joinRequests.approve(name, role && rolesFor(role), guest)
    if (result.ok) {
      const { from, name: called, node } = result.value
      this.#audit('member-approved', actor, called, `${node} from ${from}${guest ? ', as a guest' : ''}`)
    }
    return this.#decided(result)
  }

  ignore(name: string, ignored = true): AdmissionResult<Pending> {
    return this.#decided(this.joinRequests.ignore(name, ignored))
  }

  block(name: string, actor: string): AdmissionResult<NodeId> {
    const result = this.joinRequests.block(name)
    if (result.ok) {
      this.#audit('member-refused', actor, result.value, 'as a machine that asks to join')
      this.#persist()
    }
    return this.#decided(result)
  }

  /** Makes a ticket for `key`; the caller gives the private half to the node that is to join. */
  ticket(key: NodeId, { actor, roles, ttlMs, uses }: TicketOptions): AdmissionResult<Ticket> {
    const issuer = this.#issuer
    if (!issuer) return this.#decided(failed(mayNotAdmit()))
    const issued = this.#parts.clock.now()
    const { swarm } = this.#parts
    const ticket = signTicket(
      { swarm, key, roles: [...roles], issued, expires: issued + ttlMs, uses, mandates: [...issuer.mandates] },
      issuer.signer,
    )
    const detail = `${roles.join(', ')}, ${uses === 0 ? 'any number of' : uses} uses, until ${dayText(ticket.expires)}`
    this.#audit('token-made', actor, ticketId(ticket), detail)
    return this.#decided(ok(ticket))
  }

  /** Revokes `node`. `spared` names the nodes that it admitted and that stay or, with `withAdmitted`, go with it. */
  revoke(
    node: NodeId,
    withAdmitted: boolean,
    actor: string,
  ): AdmissionResult<{ readonly spared: readonly string[] }> {
    const issuer = this.#issuer
    const { clock, identity, swarm } = this.#parts
    const { self } = identity
    if (!issuer) return this.#decided(failed(mayNotAdmit()))
    if (node === self) return this.#decided(failed(REVOKES_ITSELF))
    const ownChains = [this.certificate, issuer]
    if (withAdmitted && !this.isRevoked(node) && delegatesOf(node, ownChains).some((one) => one !== self))
      return this.#decided(failed(EXCLUDES_ITSELF))
    const exclude = (revoked: NodeId, staying: readonly NodeId[]): void => {
      // Always spares this node first, which the revoked node may have admitted.
      const spared = [...new Set([self, ...staying])].slice(0, SPARED_MAX)
      const draft = { swarm, node: revoked, mandates: [...issuer.mandates], at: clock.now(), spared }
      this.#mergeTrustLists({ revocations: [signRevocation(draft, issuer.signer)], successions: [] }, actor)
    }
    const children = this.#admittedBy(node)
    if (withAdmitted) {
      exclude(node, [])
      // The first revocation of a node is final, so the nodes that it spared need revocations of their own.
      for (const one of children) {
        const admitter = one.mandates.findLast((link) => link.node === node || link.node === self)?.node
        if (admitter !== self && this.#isValid(one)) exclude(one.node, delegatesOf(one.node, ownChains))
      }
    } else exclude(node, [...delegatesOf(node, [this.certificate, ...children]), ...children.map((one) => one.node)])
    const named = children.filter((one) => this.#isValid(one) !== withAdmitted)
    return this.#decided(ok({ spared: named.map(({ name }) => name) }))
  }

  /** Replaces the swarm's key by `next`; signatures of the old key stay valid for `graceMs`. */
  rekey(next: Signer, graceMs: number, actor: string): AdmissionResult<Succession> {
    const { clock, identity, swarm } = this.#parts
    const old = this.#root
    if (this.isRevoked(identity.self)) return this.#decided(failed(REVOKED))
    if (!old || !this.hasKey) return this.#decided(failed(KEY_ELSEWHERE))
    const at = clock.now()
    const succession = signSuccession({ swarm, to: next.self, at, until: at + graceMs }, old)
    this.#root = next
    this.#mergeTrustLists({ revocations: [], successions: [succession] }, actor)
    this.#renewal.hurry()
    return this.#decided(ok(succession))
  }

  /** Replaces a lost key with `next`, by a vote of the members. Calls `done` within seconds. */
  replaceKey(next: Signer, graceMs: number, actor: string, done: Done<Appointment>): readonly AdmissionEffect[] {
    this.appointing.start(next.self, graceMs, this.#connected, (result) => {
      if (result.ok) {
        this.#root = next
        this.#mergeTrustLists({ revocations: [], successions: [], appointments: [result.value] }, actor)
      }
      done(result)
    })
    return this.#drain()
  }

  /** Certificates of connected members. */
  get #connected(): readonly Certificate[] {
    return [...this.#up].flatMap((peer) => this.#known.get(peer) ?? [])
  }

  get #issuer(): Issuer | null {
    const { self } = this.#parts.identity
    if (this.isRevoked(self) || this.#guestSince(self) !== undefined) return null
    return issuerOf(this.authority, this.#root, { identity: this.#parts.identity, mandates: this.#renewal.mandates })
  }

  #isValid(certificate: Certificate): boolean {
    return this.authority.judge(certificate.node, certificate).ok
  }

  /** A member may ask again: the reply to its last join request, or its files, may be lost. */
  #isMember(peer: NodeId, role: Role): boolean {
    const certificate = this.#known.get(peer)
    return certificate !== undefined && certificate.roles.includes(role) && this.authority.judge(peer, certificate).ok
  }

  #joinByTicket(
    peer: NodeId,
    from: string,
    request: JoinRequest,
    { proof, ticket }: NonNullable<JoinRequest['ticket']>,
    reply: (reply: JoinReply) => void,
  ): void {
    const refuse = (why: string): void => reply({ is: 'refused', why })
    const problem = this.#ticketProblem(ticket, peer, proof)
    if (problem !== null) return refuse(problem)
    if (!ticket.roles.includes(request.role))
      return refuse(`the token admits ${ticket.roles.join(', ')}, not ${request.role}`)
    const token = { id: ticketId(ticket), by: ticket.by }
    const admit = (): JoinReply => this.#admit(peer, request, ticket.roles, `token ${token.id}`, from)
    const enter = (): void => this.#admitAfter({ about: peer, guest: false, token }, admit, reply)
    if (ticket.uses === 0) return enter()
    this.#effects.push({
      do: 'redeem',
      redeem: { ticket: ticketId(ticket), node: peer, uses: ticket.uses, until: ticket.expires },
      done: (result) => (result.ok ? enter() : refuse(result.error.why)),
    })
  }

  #ticketProblem(ticket: Ticket, peer: NodeId, proof: string): string | null {
    const { clock, identity, swarm } = this.#parts
    const verify: Identity['verify'] = (node, text, sig) => identity.verify(node, text, sig)
    if (ticket.swarm !== swarm) return 'the token belongs to another swarm'
    if (ticket.expires <= clock.now()) return 'the token has expired'
    const chain = this.authority.mandateOf(ticket.by, ticket.mandates)
    if (chain !== null || !isTicketSigned(ticket, verify))
      return 'the token was not signed by a member that may admit'
    return isProven(ticket, peer, proof, verify) ? null : 'the token was made for another node'
  }

  #joinByApproval(peer: NodeId, from: string, request: JoinRequest, reply: (reply: JoinReply) => void): void {
    const asked = this.joinRequests.ask(peer, from, request)
    if (!asked) return reply({ is: 'refused', why: 'too many machines wait already' })
    if (asked.approved) {
      const { guest, roles } = asked.approved
      const decision = { about: peer, guest }
      const admit = (): JoinReply =>
        this.#admit(peer, request, roles, guest ? 'approved as a guest' : 'approved', from)
      if (guest) return this.#admitAfter(decision, admit, reply)
      reply(admit())
      return void this.#effects.push({ do: 'decide', decision })
    }
    if (asked.isNew) {
      const { name, words } = asked.isNew
      this.#note(
        'warn',
        `${name} at ${from} asks to join; it shows the words "${words}". To admit it: mcp-swarm nodes approve ${name}`,
      )
      this.#audit('member-asked', `node ${peer}`, name, `from ${from}`)
    }
    reply({ is: 'pending', swarm: this.#parts.swarm, why: 'a user must approve it' })
  }

  /** Admits a node once the decision is on disk: without it a guest would be a full member. */
  #admitAfter(decision: GuestDecision, admit: () => JoinReply, reply: (reply: JoinReply) => void): void {
    const done = (result: Result<void>): readonly AdmissionEffect[] => {
      // A node that may admit but not decide has nothing to store.
      reply(result.ok || result.error.code === 'SWARM_FORBIDDEN' ? admit() : { is: 'refused', why: NOT_STORED })
      return this.#drain()
    }
    this.#effects.push({ do: 'decide', decision, done })
  }

  #admit(node: NodeId, { name, role }: JoinRequest, roles: readonly Role[], how: string, from: string): JoinReply {
    const issuer = this.#issuer
    if (!issuer) return { is: 'refused', why: 'this node may not admit machines any more' }
    // Roles as approved, possibly fewer than the node asked for.
    const allowed = roles.length > 0 ? roles : [role]
    const { clock, founded, group, swarm } = this.#parts
    const before = this.#known.get(node)
    const [owner, admitted] = [before?.owner ?? node, before?.admitted ?? clock.now()]
    const { certificate, mandates } = issue(swarm, issuer, { node, name, roles: allowed, owner, admitted }, clock)
    // A node asks again when the reply is late, so several of its requests may end here.
    const isNew = !this.#isMember(node, role)
    this.joinRequests.entered(node)
    this.#remember(certificate)
    if (isNew) {
      // The log redacts the word after "token" as a secret.
      this.#note('info', `${name} (${node}) was admitted: ${how.replace('token', 'by the token with id')}`)
      const detail = `${node} from ${from}: ${how}; ${allowed.join(', ')}`
      this.#audit('member-admitted', `node ${this.#parts.identity.self}`, name, detail)
    }
    const credentials = { v: 1, swarm, group, founded, certificate, mandates } as const
    // The other revocations are sent with the first connection.
    const membership: Membership = { ...credentials, ...fitTrustLists(this.authority.trustLists, credentials) }
    return { is: 'admitted', membership }
  }

  #renewFor(issuer: Issuer, member: Certificate): void {
    const renewed = issue(this.#parts.swarm, issuer, member, this.#parts.clock)
    this.#remember(renewed.certificate)
    this.#send(member.node, { kind: 'renewed', ...renewed })
  }

  #renew(): void {
    const next = this.#renewal.next(
      () => this.#issuer,
      () => this.#connected,
    )
    if (typeof next === 'string') this.#send(next, { kind: 'renew' })
    else if (next) this.#accept(next)
  }

  /**
   * Warns once a day if this machine has lost the swarm key, and in the last month of this node's delegation: after it,
   * a lost key cannot be replaced.
   */
  #warnOfKey(now: number): void {
    const until = this.admitsUntil ?? Infinity
    const isEnding = until - now < DELEGATION_GAIN_MS
    if (!(isEnding || this.hasLostKey) || dayText(now) === this.#warnedOn) return
    this.#warnedOn = dayText(now)
    this.#note(
      'warn',
      isEnding
        ? `memberships end on ${dayText(until)} unless the machine with the swarm's key connects; if it is lost, run before then: mcp-swarm nodes rekey`
        : `${LOST_KEY.why}: ${LOST_KEY.next}`,
    )
  }

  /** Reports a node that the founding key admitted after all its holders were revoked, which does not end that key. */
  #warnOfReturn({ admitted, issuer, name, node }: Certificate): void {
    const { swarm } = this.#parts
    if (issuer !== swarm || this.#root?.self === swarm || this.#isKeyElsewhere) return
    const founder = this.known.find(
      (one) => one.owner === swarm && (this.authority.revokedAt(one.node) ?? Infinity) < admitted,
    )
    if (!founder) return
    const how = `with the swarm.key of the revoked node ${founder.name}`
    this.#note(
      'warn',
      `${name} has joined ${how}. If no member approved it: mcp-swarm nodes remove ${node} --revoke, then mcp-swarm nodes rekey --grace 1m`,
    )
    this.#audit('member-admitted', `node ${swarm}`, name, `${node}: ${how}`)
  }

  #accept(issued: Issued): void {
    if (!this.#renewal.take(issued)) return
    const { certificate } = issued
    this.#note('info', `the certificate of this node was renewed, until ${dayText(certificate.expires)}`)
    for (const peer of this.#up) this.#sendDigest(peer, certificate)
    this.#persist()
  }

  /** Applies, stores and forwards the new entries of the lists. */
  #mergeTrustLists(trustLists: TrustLists, actor?: string): void {
    const revocations = trustLists.revocations.filter(({ at, by }) => at < (this.#guestSince(by) ?? Infinity))
    const fresh = this.authority.merge({ ...trustLists, revocations }, () => ({
      electors: this.electors.map(({ node }) => node),
      agreeing: this.appointing.agrees ? [this.#parts.identity.self] : [],
    }))
    const { appointments = [] } = fresh
    if (fresh.revocations.length + fresh.successions.length + appointments.length === 0) return
    const { self } = this.#parts.identity
    for (const { by, node, spared } of fresh.revocations) {
      const name = this.#known.get(node)?.name ?? node
      const isOwn = node === self
      this.#note(
        'warn',
        isOwn ? `this node was revoked by ${by} and is not a member any more` : `${name} was revoked by ${by}`,
      )
      // The first entry is the revoking node, which differs from `by` if it signed with the swarm's key.
      const detail = `${node}; nodes that it admitted and that stay: ${spared.slice(1).length}`
      this.#audit('member-revoked', actor ?? `node ${by}`, name, detail)
    }
    for (const { to, until } of [...fresh.successions, ...appointments]) {
      this.#note('warn', `the swarm has a new key; the old one is valid until ${dayText(until)}`)
      this.#audit('swarm-key-changed', actor ?? 'swarm', to, `old key valid until ${dayText(until)}`)
      this.#renewal.hurry()
      this.#nextCheckAt = Math.min(this.#nextCheckAt, this.#parts.clock.now() + HOLDER_MS)
    }
    // Sends before disconnecting, so that the revoked node learns why.
    for (const peer of this.#up) this.#send(peer, { kind: 'rolls', ...fresh })
    this.#disconnectInvalid()
    this.#persist()
  }

  /** Disconnects members whose certificate expired or was revoked while they were connected. */
  #disconnectInvalid(): void {
    for (const peer of this.#up) {
      const certificate = this.#known.get(peer)
      if (!certificate) continue
      const judged = this.authority.judge(peer, certificate)
      if (judged.ok) continue
      this.#up.delete(peer)
      // Both sides show the reason, so it names the node that it is about.
      this.#effects.push({ do: 'cut', peer, why: `${certificate.name} is excluded: ${judged.error.why}` })
    }
  }

  #sendDigest(to: NodeId, renewed?: Certificate): void {
    const { digest } = this.authority
    this.#send(to, { kind: 'roll', digest, holds: this.hasKey, ...(renewed ? { certificate: renewed } : {}) })
  }

  #sendTrustLists(to: NodeId): void {
    const { revocations, ...keys } = this.authority.trustLists
    const pages = Math.max(1, Math.ceil(revocations.length / TRUST_LIST_PAGE))
    for (let page = 0; page < pages; page++)
      this.#send(to, {
        kind: 'rolls',
        revocations: revocations.slice(page * TRUST_LIST_PAGE, (page + 1) * TRUST_LIST_PAGE),
        ...(page === 0 ? keys : { successions: [] }),
      })
  }

  /** Returns the members whose certificates depend on `node`, those most likely to be in use first. */
  #admittedBy(node: NodeId): readonly Certificate[] {
    return this.known
      .filter((one) => one.node !== node && (one.issuer === node || one.mandates.some(({ by }) => by === node)))
      .sort((a, b) => this.#priorityOf(b) - this.#priorityOf(a) || b.expires - a.expires)
  }

  /** Ranks a member for a full list: connected, then able to admit, then the rest, such as short-lived workers. */
  #priorityOf({ expires, node, roles }: Certificate): number {
    return this.#up.has(node) ? 2 : Number(mayAdmit(roles) && expires > this.#parts.clock.now())
  }

  #remember(certificate: Certificate): void {
    const known = this.#known.get(certificate.node)
    if (known && known.sig === certificate.sig) return
    this.#known.delete(certificate.node)
    if (this.#known.size >= KNOWN_MAX) {
      // Forgets the oldest of the lowest priority. Without its certificate, a peer can be neither renewed nor revoked.
      const least = this.known.reduce((a, b) => (this.#priorityOf(b) < this.#priorityOf(a) ? b : a))
      this.#known.delete(least.node)
    }
    this.#known.set(certificate.node, certificate)
    this.#persist()
  }

  #persist(): void {
    this.#effects = this.#effects.filter((effect) => effect.do !== 'keep')
    // First in the list: the state is on disk before any message or action that depends on it.
    this.#effects.unshift({
      do: 'keep',
      kept: {
        certificate: this.#renewal.certificate,
        mandates: this.#renewal.mandates,
        ...this.authority.trustLists,
        blocked: this.joinRequests.blocked,
        known: this.known,
      },
    })
  }

  #audit(action: AuditEvent['action'], actor: string, subject: string, detail: string): void {
    this.#effects.push({ do: 'audit', auditEvent: { action, actor, subject, detail } })
  }

  #note(level: 'info' | 'warn', text: string): void {
    this.#effects.push({ do: 'note', level, text })
  }

  #decided<T>(result: Result<T>): AdmissionResult<T> {
    return { result, effects: this.#drain() }
  }

  #send(to: NodeId, message: AdmissionMessage): void {
    this.#effects.push({ do: 'send', to, message })
  }

  /** Drains the effects, including those queued outside an input (by `judge`, or by a reply from the leader). */
  #drain(): readonly AdmissionEffect[] {
    return this.#effects.splice(0)
  }
}

interface TicketOptions {
  readonly roles: readonly Role[]
  readonly ttlMs: number
  readonly uses: number
  readonly actor: string
}

interface AdmissionResult<T> {
  readonly result: Result<T>
  readonly effects: readonly AdmissionEffect[]
}

/** Returns the nodes that got their delegation in these chains from `by`. A chain breaks unless they are spared. */
const delegatesOf = (by: NodeId, chains: readonly Pick<Issuer, 'mandates'>[]): NodeId[] =>
  chains.flatMap(({ mandates }) => mandates.filter((link) => link.by === by).map(({ node }) => node))

const REVOKED = new SwarmError('SWARM_FORBIDDEN', 'this node was revoked', 'Run it on a member.')
const REVOKES_ITSELF = new SwarmError(
  'SWARM_CONFLICT',
  'a node cannot revoke itself',
  'Use `mcp-swarm stop --leave` there.',
)
const EXCLUDES_ITSELF = new SwarmError(
  'SWARM_CONFLICT',
  'this node would be excluded too, because it was admitted through that one',
  'Revoke it without --with-admitted first, then with it.',
)
const KEY_ELSEWHERE = new SwarmError(
  'SWARM_FORBIDDEN',
  "the swarm's key is not on this machine",
  'Run it on the machine with the file swarm.key in its state directory.',
)
const mayNotAdmit = (): SwarmError =>
  new SwarmError(
    'SWARM_FORBIDDEN',
    'this node may not admit or revoke others',
    'Use a full member with the role auto, leader or backup and a valid certificate: see `mcp-swarm status` and `mcp-swarm nodes`.',
  )
