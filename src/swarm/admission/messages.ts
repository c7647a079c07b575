import { z } from 'zod'
import type { AuditEvent, Done, NodeId, Result } from '../../common/index.ts'
import { node } from '../membership/index.ts'
import type { TrustLists } from './authority.ts'
import {
  Appointment,
  Certificate,
  DELEGATIONS_MAX,
  IssuerDelegation,
  Revocation,
  Succession,
  Vote,
} from './certificate.ts'

/** Revocations in one message; with the longest chains it still fits a frame. */
export const TRUST_LIST_PAGE = 64

/** Digest of the sender's trust lists; sent on connect, periodically, and after a renewal. */
const TrustListDigest = z.object({
  kind: z.literal('roll'),
  digest: z.string().max(64),
  /** The sender's certificate, when it was renewed during this connection. */
  certificate: Certificate.optional(),
  /** True when the sender has the swarm's key. */
  holds: z.boolean(),
})
/** The sender's revocations and keys, or one page of them. */
const TrustListPage = z.object({
  kind: z.literal('rolls'),
  revocations: z.array(Revocation).max(TRUST_LIST_PAGE),
  successions: z.array(Succession).max(64),
  appointments: z.array(Appointment).max(64).optional(),
})
/** Asks a member that may admit to sign a new key for a swarm whose key is lost. */
const Appoint = z.object({ kind: z.literal('appoint'), wish: Appointment.omit({ votes: true }) })
const Appointed = z.object({ kind: z.literal('appointed'), to: node, vote: Vote.nullable() })
/** Asks for a new certificate: the current one is past half its lifetime, or signed by an older key. */
const Renew = z.object({ kind: z.literal('renew') })
const Renewed = z.object({
  kind: z.literal('renewed'),
  /** Null: the sender may not issue one. */
  certificate: Certificate.nullable(),
  mandates: z.array(IssuerDelegation).max(DELEGATIONS_MAX).nullable(),
})

export const admissionMessages = [TrustListDigest, TrustListPage, Renew, Renewed, Appoint, Appointed] as const
export type AdmissionMessage = z.infer<(typeof admissionMessages)[number]>

export interface StoredAdmission extends TrustLists {
  readonly certificate: Certificate
  readonly mandates: readonly IssuerDelegation[] | null
  /** Nodes whose join requests are always refused. */
  readonly blocked: readonly NodeId[]
  /** Every member that this node has met, with its latest certificate. */
  readonly known: readonly Certificate[]
}

/** A decision about guests, as stored in the swarm. */
export interface GuestDecision {
  /** A node, or the id of a join token that admits guests. */
  readonly about: string
  readonly guest: boolean
  /** Start time when it lies in the past. Milliseconds since 1970. */
  readonly since?: number
  /** The token with which the node joined, and the node that made it. */
  readonly token?: { readonly id: string; readonly by: NodeId }
}

export type AdmissionEffect =
  | { readonly do: 'send'; readonly to: NodeId; readonly message: AdmissionMessage }
  | { readonly do: 'cut'; readonly peer: NodeId; readonly why: string }
  /** Write this to disk before the next start; after a crash peers send it again. */
  | { readonly do: 'keep'; readonly kept: StoredAdmission }
  /** Ask the leader to count one use of a token; `done` gets the answer. */
  | { readonly do: 'redeem'; readonly redeem: Redeem; readonly done: Done<void> }
  /** Store a decision; `done` gets the result, and returns further effects. */
  | {
      readonly do: 'decide'
      readonly decision: GuestDecision
      readonly done?: (result: Result<void>) => readonly AdmissionEffect[]
    }
  | { readonly do: 'note'; readonly level: 'info' | 'warn'; readonly text: string }
  | { readonly do: 'audit'; readonly auditEvent: AuditEvent }

export interface Redeem {
  readonly ticket: string
  readonly node: NodeId
  readonly uses: number
  readonly until: number
}
