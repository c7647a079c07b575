import type { Clock, NodeId } from '../../common/index.ts'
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
/** A member asks another for a longer right only when it gains at least this much. Milliseconds. */
export const RIGHT_GAIN_MS = CERTIFICATE_MS / 3

/** Returns when the first delegation expires; `Infinity` for an empty chain, which is the swarm's key. */
export const chainEnd = (mandates: readonly IssuerDelegation[]): number =>
  Math.min(...mandates.map(({ expires }) => expires))

/** Returns when a certificate or one of its delegations expires. */
const certificateEnd = ({ expires, mandates }: Certificate): number => Math.min(expires, chainEnd(mandates))

/** Returns how long the right to admit lasts that the holder of this certificate can pass on; 0 when it cannot. */
function rightEnd({ issued, mandates, roles }: Certificate): number {
  return mayAdmit(roles) ? Math.min(issued + DELEGATION_MS, chainEnd(mandates)) : 0
}

/** What a node signs with: the swarm's key, or its own key with a delegation. */
export interface Issuer {
  readonly signer: Signer
  /** Empty for the swarm's key. */
  readonly mandates: readonly IssuerDelegation[]
}

interface Admitted extends Readonly<Pick<Certificate, 'node' | 'name' | 'owner' | 'admitted'>> {
  readonly roles: readonly Role[]
}

/** Returns what this node can sign with, the shortest chain first; null when it may not admit. */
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
/** Time between two requests for a longer right to admit to a member that could not give one. Milliseconds. */
const RIGHT_EVERY_MS = 86_400_000

export interface Issued {
  readonly certificate: Certificate
  readonly mandates: readonly IssuerDelegation[] | null
}

/**
 * Renews this node's certificate at half of its lifetime, and its right to admit whenever a connected member has a
 * longer one. In this way a renewed right spreads from the swarm's key through all members.
 */
export class Renewal {
  readonly #authority: Authority
  readonly #clock: Clock
  readonly #asked = new Map<NodeId, number>()
  #certificate: Certificate
  #mandates: readonly IssuerDelegation[] | null
  #at = 0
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

  /** Renews soon: the key changed, or (`met`) a member connected. So a node that runs a minute a day renews too. */
  hurry(met = false): void {
    this.#at = met ? Math.min(this.#at, this.#clock.now() + SOON_MS) : 0
  }

  /** Returns the member to ask now, or the certificate that this node issued to itself. */
  next(issuer: Issuer | null, connected: () => readonly Certificate[]): NodeId | Issued | null {
    const now = this.#clock.now()
    if (now < this.#at && this.#at - now <= EVERY_MS) return null
    const { root, swarm } = this.#authority
    const own = this.#certificate
    const isOfRoot = (one: Certificate): boolean => (one.mandates[0]?.by ?? one.issuer) === root
    const isOld = !isOfRoot(own)
    const isDue = isOld || this.#isOfWrongClock(now) || now >= own.issued + (certificateEnd(own) - own.issued) / 2
    this.#at = now + (isOld ? SOON_MS : EVERY_MS)
    const signer = issuer && (issuer.mandates[0]?.by ?? issuer.signer.self) === root ? issuer : null
    if (signer?.mandates.length === 0) return isDue ? issue(swarm, signer, own, this.#clock) : null
    const able = connected()
      .filter(({ roles }) => mayAdmit(roles))
      .sort((a, b) => Number(isOfRoot(b)) - Number(isOfRoot(a)) || rightEnd(b) - rightEnd(a))
    const longer = mayAdmit(own.roles) && this.#longer(able, signer ? chainEnd(signer.mandates) : 0)
    if (longer) {
      this.#asked.set(longer, now)
      this.#at = now + SOON_MS
      return longer
    }
    if (!isDue) return null
    // A node does not extend its own right to admit: the key or another holder does.
    if (signer) return { ...issue(swarm, signer, own, this.#clock), mandates: null }
    return able[this.#turn++ % Math.max(1, able.length)]?.node ?? null
  }

  /** Returns false when the certificate is invalid or older than the present one. */
  take({ certificate, mandates }: Issued): boolean {
    const self = this.#certificate.node
    const isOlder = certificate.issued < this.#certificate.issued && !this.#isOfWrongClock(this.#clock.now())
    if (!this.#authority.judge(self, certificate).ok || isOlder) return false
    this.#certificate = certificate
    if (mandates && this.#authority.mandateOf(self, mandates) === null && this.#isBetter(mandates))
      this.#mandates = mandates
    return true
  }

  /** True for a certificate issued while a clock was ahead: other members refuse it until that day. */
  #isOfWrongClock(now: number): boolean {
    return this.#certificate.issued > now + SKEW_MS
  }

  #longer(able: readonly Certificate[], right: number): NodeId | undefined {
    const now = this.#clock.now()
    const isNew = ({ node }: Certificate): boolean => now - (this.#asked.get(node) ?? 0) > RIGHT_EVERY_MS
    return able.find((one) => rightEnd(one) - right > RIGHT_GAIN_MS && isNew(one))?.node
  }

  /** Accepts a longer chain only if it lasts longer: a chain has at most eight delegations. */
  #isBetter(mandates: readonly IssuerDelegation[]): boolean {
    const before = this.#mandates
    if (before === null || this.#authority.mandateOf(this.#certificate.node, before) !== null) return true
    const gain = chainEnd(mandates) - chainEnd(before)
    return gain > RIGHT_GAIN_MS || (gain >= 0 && mandates.length <= before.length)
  }
}
