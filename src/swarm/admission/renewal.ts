import { BoundedMap, type Clock, type NodeId } from '../../common/index.ts'
import type { Role } from '../membership/index.ts'
import { type Authority, SKEW_MS } from './authority.ts'
import {
  type Certificate,
  DELEGATIONS_MAX,
  type IssuerDelegation,
  mayAdmit,
  signCertificate,
  signDelegation,
  type Signer,
} from './certificate.ts'

/** Lifetime of a certificate. Members renew at half of it, so a member may be away for six weeks. Milliseconds. */
export const CERTIFICATE_MS = 90 * 86_400_000
/** Lifetime of a delegation: longer than a certificate, so that chains stay valid; renewed with it. Milliseconds. */
const DELEGATION_MS = 365 * 86_400_000
/** Minimum gain in validity for which a member asks a peer for a new delegation. Milliseconds. */
export const DELEGATION_GAIN_MS = CERTIFICATE_MS / 3

/** Returns when the first delegation expires; `Infinity` for an empty chain, which is the swarm's key. */
export const chainEnd = (mandates: readonly IssuerDelegation[]): number =>
  Math.min(...mandates.map(({ expires }) => expires))

/** Returns when a certificate or one of its delegations expires. */
export const certificateEnd = ({ expires, mandates }: Certificate): number => Math.min(expires, chainEnd(mandates))

/** Returns when the delegations that this certificate's holder can issue would expire; 0 if it can issue none. */
function delegationEnd({ issued, mandates, roles }: Certificate): number {
  return mayAdmit(roles) ? Math.min(issued + DELEGATION_MS, chainEnd(mandates)) : 0
}

/** The credentials that a node issues certificates with: the swarm key, or its own key plus a delegation. */
export interface Issuer {
  readonly signer: Signer
  /** Empty for the swarm's key. */
  readonly mandates: readonly IssuerDelegation[]
}

interface Admitted extends Readonly<Pick<Certificate, 'node' | 'name' | 'owner' | 'admitted'>> {
  readonly roles: readonly Role[]
}

/** Returns this node's issuer credentials, preferring the swarm key; null if it may not admit. */
export function issuerOf(
  authority: Authority,
  root: Signer | null,
  own: { readonly identity: Signer; readonly mandates: readonly IssuerDelegation[] | null },
): Issuer | null {
  if (root && root.self === authority.root) return { signer: root, mandates: [] }
  if (own.mandates === null || own.mandates.length === 0) return null
  if (authority.mandateOf(own.identity.self, own.mandates) !== null) return null
  return { signer: own.identity, mandates: own.mandates }
}

/** Issues a certificate, with the right to admit for roles that may lead unless the chain is at its maximum length. */
export function issue(
  swarm: NodeId,
  { mandates, signer }: Issuer,
  { admitted, name, node, owner, roles }: Admitted,
  clock: Clock,
  lifeMs = CERTIFICATE_MS,
): { readonly certificate: Certificate; readonly mandates: IssuerDelegation[] | null } {
  const issued = clock.now()
  const certificate = signCertificate(
    {
      swarm,
      node,
      name,
      roles: [...roles],
      owner,
      admitted: Math.min(admitted, issued),
      issued,
      expires: issued + lifeMs,
      mandates: [...mandates],
    },
    signer,
  )
  if (!mayAdmit(roles) || mandates.length >= DELEGATIONS_MAX) return { certificate, mandates: null }
  const own = signDelegation(swarm, { node, issued, expires: issued + DELEGATION_MS }, signer)
  return { certificate, mandates: [...mandates, own] }
}

/** Time between two requests for a new certificate. Milliseconds. */
const EVERY_MS = 60_000
const SOON_MS = 2_000
/** Wait before asking the same member for a longer delegation again. Milliseconds. */
const DELEGATION_RETRY_MS = 86_400_000
/** Number of asked members remembered; as many as a swarm can have. */
const ASKED_MAX = 1_000

export interface Issued {
  readonly certificate: Certificate
  readonly mandates: readonly IssuerDelegation[] | null
}

/**
 * Renews this node's certificate at half its lifetime, and its delegation whenever a connected member has a
 * longer-lived one. A renewed delegation therefore spreads from the swarm key to all members.
 */
export class Renewal {
  readonly #authority: Authority
  readonly #clock: Clock
  readonly #asked = new BoundedMap<NodeId, number>(ASKED_MAX)
  #certificate: Certificate
  #mandates: readonly IssuerDelegation[] | null
  #nextCheckAt = 0
  #turn = 0

  constructor(authority: Authority, clock: Clock, { certificate, mandates }: Issued) {
    this.#authority = authority
    this.#clock = clock
    this.#certificate = certificate
    this.#mandates = mandates
  }

  get certificate(): Certificate {
    return this.#certificate
  }
  get mandates(): readonly IssuerDelegation[] | null {
    return this.#mandates
  }

  /** Brings the next check forward after a key change or (`met`) a new connection, so short-lived nodes renew too. */
  hurry(met = false): void {
    this.#nextCheckAt = met ? Math.min(this.#nextCheckAt, this.#clock.now() + SOON_MS) : 0
  }

  /** Returns the member to ask now, or the certificate that this node issued to itself. */
  next(ownIssuer: () => Issuer | null, connected: () => readonly Certificate[]): NodeId | Issued | null {
    const now = this.#clock.now()
    if (now < this.#nextCheckAt && this.#nextCheckAt - now <= EVERY_MS) return null
    const { root, swarm } = this.#authority
    const own = this.#certificate
    const hasCurrentRoot = (one: Certificate): boolean => (one.mandates[0]?.by ?? one.issuer) === root
    const isOld = !hasCurrentRoot(own)
    const isDue = isOld || this.#isFromFuture(now) || now >= own.issued + (certificateEnd(own) - own.issued) / 2
    this.#nextCheckAt = now + (isOld ? SOON_MS : EVERY_MS)
    const issuer = ownIssuer()
    const signer = issuer && (issuer.mandates[0]?.by ?? issuer.signer.self) === root ? issuer : null
    if (signer?.mandates.length === 0) return isDue ? issue(swarm, signer, own, this.#clock) : null
    const issuers = connected()
      .filter(({ roles }) => mayAdmit(roles))
      .sort((a, b) => Number(hasCurrentRoot(b)) - Number(hasCurrentRoot(a)) || delegationEnd(b) - delegationEnd(a))
    // A guest has no `signer`, but another delegation would not give it one.
    const held = this.#mandates ?? []
    const isHeld = held[0]?.by === root && this.#authority.mandateOf(own.node, held) === null
    const longer = mayAdmit(own.roles) && this.#peerWithLongerDelegation(issuers, isHeld ? chainEnd(held) : 0)
    if (longer) {
      this.#asked.set(longer, now)
      this.#nextCheckAt = now + SOON_MS
      return longer
    }
    if (!isDue) return null
    // A node never extends its own delegation; only the swarm key or another holder can.
    if (signer) return { ...issue(swarm, signer, own, this.#clock), mandates: null }
    return issuers[this.#turn++ % Math.max(1, issuers.length)]?.node ?? null
  }

  /** Adopts a renewed certificate. Returns false if it is invalid or older than the current one. */
  take({ certificate, mandates }: Issued): boolean {
    const self = this.#certificate.node
    const isOlder = certificate.issued < this.#certificate.issued && !this.#isFromFuture(this.#clock.now())
    if (!this.#authority.judge(self, certificate).ok || isOlder) return false
    this.#certificate = certificate
    if (mandates && this.#authority.mandateOf(self, mandates) === null && this.#isBetter(mandates))
      this.#mandates = mandates
    return true
  }

  /** True for a certificate issued while a clock was ahead: other members refuse it until that day. */
  #isFromFuture(now: number): boolean {
    return this.#certificate.issued > now + SKEW_MS
  }

  #peerWithLongerDelegation(issuers: readonly Certificate[], ownEnd: number): NodeId | undefined {
    const now = this.#clock.now()
    const isNew = ({ node }: Certificate): boolean => now - (this.#asked.get(node) ?? 0) > DELEGATION_RETRY_MS
    return issuers.find((one) => delegationEnd(one) - ownEnd > DELEGATION_GAIN_MS && isNew(one))?.node
  }

  /** Accepts a chain with more links only if it lasts much longer, because a chain is limited to eight links. */
  #isBetter(mandates: readonly IssuerDelegation[]): boolean {
    const before = this.#mandates
    if (before === null || this.#authority.mandateOf(this.#certificate.node, before) !== null) return true
    const gain = chainEnd(mandates) - chainEnd(before)
    return gain > DELEGATION_GAIN_MS || (gain >= 0 && mandates.length <= before.length)
  }
}
