import { z } from 'zod'
import { type Identity, NODE_NAME, type NodeId, shortHash } from '../../common/index.ts'
import { node, type Role, ROLES } from '../membership/index.ts'

/*
 * Certificates of membership. Keys are Ed25519 (RFC 8032) and written as node ids. A signature covers the JSON of the
 * fields in the order given here, prefixed with the record type, so that it cannot be replayed as another type.
 */

/** Milliseconds since 1970 (UTC). */
export const time = z.int().nonnegative()
export const signature = z.string().regex(/^[\w-]{86}$/)

/** Longest chain of delegations from the swarm's key to a node. */
export const DELEGATIONS_MAX = 8

/** The right to admit nodes, given by the swarm's key or by a node that has the right. */
export const IssuerDelegation = z.strictObject({ node, by: node, issued: time, expires: time, sig: signature })
export type IssuerDelegation = z.infer<typeof IssuerDelegation>

export const Certificate = z.strictObject({
  v: z.literal(1),
  /** The first key of the swarm. It identifies the swarm even after the key was replaced. */
  swarm: node,
  /** The admitted node. The handshake proves that the peer holds this key. */
  node,
  name: z.string().regex(NODE_NAME),
  /** Roles the node may be started with. */
  roles: z.array(z.enum(ROLES)).min(1).max(ROLES.length),
  /** Shared by all nodes of one user on one machine. Votes are counted per owner. */
  owner: node,
  /** Time of the first admission; a renewal keeps it. */
  admitted: time,
  issued: time,
  expires: time,
  issuer: node,
  /** Delegations from the swarm's key to the issuer; empty when the key itself signed. */
  mandates: z.array(IssuerDelegation).max(DELEGATIONS_MAX),
  sig: signature,
})
export type Certificate = z.infer<typeof Certificate>

/** A new key of the swarm. Signatures of the old key stay valid until `until`. */
export const Succession = z.strictObject({ swarm: node, from: node, to: node, at: time, until: time, sig: signature })
export type Succession = z.infer<typeof Succession>

/** Signature of a member that may admit, with its delegations from the swarm's key. */
export const Vote = z.strictObject({
  by: node,
  mandates: z.array(IssuerDelegation).min(1).max(DELEGATIONS_MAX),
  sig: signature,
})
export type Vote = z.infer<typeof Vote>

/** A replacement for a lost swarm key, signed by members. */
export const Appointment = z.strictObject({
  swarm: node,
  from: node,
  to: node,
  at: time,
  until: time,
  votes: z.array(Vote).min(1).max(1_000),
})
export type Appointment = z.infer<typeof Appointment>

/** Most nodes that one revocation can spare. */
export const SPARED_MAX = 1_000

/** Removes one node from the swarm for good. */
export const Revocation = z.strictObject({
  swarm: node,
  node,
  by: node,
  /** Delegations from the swarm's key to `by`. */
  mandates: z.array(IssuerDelegation).max(DELEGATIONS_MAX),
  at: time,
  /** Nodes that the revoked node admitted and that stay members. Its other signatures become invalid. */
  spared: z.array(node).max(SPARED_MAX),
  sig: signature,
})
export type Revocation = z.infer<typeof Revocation>

/** Signs with one key. */
export type Signer = Pick<Identity, 'self' | 'sign'>
export type Verify = Identity['verify']

const texts = {
  mandate: (swarm: NodeId, { by, expires, issued, node: to }: Omit<IssuerDelegation, 'sig'>) =>
    `mcp-swarm mandate ${JSON.stringify([swarm, to, by, issued, expires])}`,
  certificate: ({ admitted, expires, issued, issuer, name, node: to, owner, roles, swarm }: Unsigned<Certificate>) =>
    `mcp-swarm certificate ${JSON.stringify([swarm, to, name, roles, owner, admitted, issued, expires, issuer])}`,
  succession: ({ at, from, swarm, to, until }: Unsigned<Succession>) =>
    `mcp-swarm succession ${JSON.stringify([swarm, from, to, at, until])}`,
  appointment: ({ at, from, swarm, to, until }: Omit<Appointment, 'votes'>) =>
    `mcp-swarm appointment ${JSON.stringify([swarm, from, to, at, until])}`,
  revocation: ({ at, by, node: of, spared, swarm }: Unsigned<Revocation>) =>
    `mcp-swarm revocation ${JSON.stringify([swarm, of, by, at, spared])}`,
}
type Unsigned<T> = Omit<T, 'sig' | 'mandates' | 'v'>

export const signDelegation = (
  swarm: NodeId,
  mandate: Omit<IssuerDelegation, 'sig' | 'by'>,
  signer: Signer,
): IssuerDelegation => {
  const unsigned = { ...mandate, by: signer.self }
  return { ...unsigned, sig: signer.sign(texts.mandate(swarm, unsigned)) }
}
export const signCertificate = (
  certificate: Omit<Certificate, 'sig' | 'v' | 'issuer'>,
  signer: Signer,
): Certificate => {
  const unsigned = { ...certificate, issuer: signer.self }
  return { v: 1, ...unsigned, sig: signer.sign(texts.certificate(unsigned)) }
}
export const signSuccession = (succession: Omit<Succession, 'sig' | 'from'>, signer: Signer): Succession => {
  const unsigned = { ...succession, from: signer.self }
  return { ...unsigned, sig: signer.sign(texts.succession(unsigned)) }
}
export const signAppointment = (
  appointment: Omit<Appointment, 'votes'>,
  mandates: readonly IssuerDelegation[],
  signer: Signer,
): Vote => ({ by: signer.self, mandates: [...mandates], sig: signer.sign(texts.appointment(appointment)) })
export const signRevocation = (revocation: Omit<Revocation, 'sig' | 'by'>, signer: Signer): Revocation => {
  const unsigned = { ...revocation, by: signer.self }
  return { ...unsigned, sig: signer.sign(texts.revocation(unsigned)) }
}

export const isSigned = {
  mandate: (verify: Verify, swarm: NodeId, mandate: IssuerDelegation): boolean =>
    verify(mandate.by, texts.mandate(swarm, mandate), mandate.sig),
  certificate: (verify: Verify, certificate: Certificate): boolean =>
    verify(certificate.issuer, texts.certificate(certificate), certificate.sig),
  succession: (verify: Verify, succession: Succession): boolean =>
    verify(succession.from, texts.succession(succession), succession.sig),
  vote: (verify: Verify, appointment: Appointment, vote: Vote): boolean =>
    verify(vote.by, texts.appointment(appointment), vote.sig),
  revocation: (verify: Verify, revocation: Revocation): boolean =>
    verify(revocation.by, texts.revocation(revocation), revocation.sig),
}

/** True for roles that may lead. Workers and gateways, which untrusted clients can reach, may not admit. */
export const mayAdmit = (roles: readonly Role[]): boolean =>
  roles.some((role) => role === 'auto' || role === 'leader' || role === 'backup')

/** Maximum use limit of a token, because every Raft snapshot records the uses. For more, use an unlimited token. */
const USES_MAX = 256

/** The public part of a join token. A node that proves it holds the token's key joins without approval. */
export const Ticket = z.strictObject({
  v: z.literal(1),
  swarm: node,
  key: node,
  roles: z.array(z.enum(ROLES)).min(1).max(ROLES.length),
  issued: time,
  expires: time,
  /** Number of nodes that may join with it; 0: any number. The swarm counts uses, which needs a leader. */
  uses: z.int().min(0).max(USES_MAX),
  by: node,
  mandates: z.array(IssuerDelegation).max(DELEGATIONS_MAX),
  sig: signature,
})
export type Ticket = z.infer<typeof Ticket>

const textOf = ({ by, expires, issued, key, roles, swarm, uses }: Omit<Ticket, 'v' | 'sig' | 'mandates'>): string =>
  `mcp-swarm ticket ${JSON.stringify([swarm, key, roles, issued, expires, uses, by])}`
const proofText = (ticket: Ticket, node: NodeId): string =>
  `mcp-swarm enters ${JSON.stringify([ticket.swarm, ticket.key, node])}`

export const signTicket = (ticket: Omit<Ticket, 'v' | 'sig' | 'by'>, signer: Signer): Ticket => {
  const unsigned = { ...ticket, by: signer.self }
  return { v: 1, ...unsigned, sig: signer.sign(textOf(unsigned)) }
}
export const isTicketSigned = (ticket: Ticket, verify: Verify): boolean =>
  verify(ticket.by, textOf(ticket), ticket.sig)

/** Signs a proof with the ticket's key. The proof is valid only for `node`. */
export const proveTicket = (ticket: Ticket, node: NodeId, key: Signer): string => key.sign(proofText(ticket, node))
export const isProven = (ticket: Ticket, node: NodeId, proof: string, verify: Verify): boolean =>
  verify(ticket.key, proofText(ticket, node), proof)

/** The id under which the swarm counts the ticket's uses. */
export const ticketId = (ticket: Ticket): string => shortHash(ticket.key, 16)
