import {
  type Clock,
  dayText,
  failed,
  firstChars,
  isObject,
  type NodeId,
  ok,
  readJson,
  RecentMap,
  type Result,
  sha256,
  SwarmError,
} from '../../common/index.ts'
import {
  Appointment,
  Certificate,
  isSigned,
  type IssuerDelegation,
  type Revocation,
  Succession,
  type Verify,
} from './certificate.ts'
import { z } from 'zod'

/*
 * Decides who is a member from the swarm's key, its successors and the revocations. Both sets only grow, and merging
 * them gives the same result in any order, so two separated halves of a swarm agree as soon as they connect.
 */

/** Tolerated clock error: new machines are off by hours, rarely by more. Milliseconds. */
export const SKEW_MS = 86_400_000
/** More revocations than a swarm of a thousand nodes needs. Further ones are ignored. */
const REVOCATIONS_MAX = 4_096
const SUCCESSIONS_MAX = 64
/** Validity of a key after a rival appointment won: one certificate lifetime. Milliseconds. */
const RIVAL_KEY_MS = 90 * 86_400_000

export interface TrustLists {
  readonly revocations: Revocation[]
  readonly successions: Succession[]
  /** Left out when empty. */
  readonly appointments?: Appointment[] | undefined
}

/** The members that decide about a new key, as one node knows them. */
interface Electorate {
  /** Members that may admit, this node and disconnected ones included. */
  readonly electors: readonly NodeId[]
  /** This node, if it would also have signed. A node that was offline may know other members than the signers. */
  readonly agreeing: readonly NodeId[]
}

interface AuthorityParts {
  readonly swarm: NodeId
  readonly verify: Verify
  readonly clock: Clock
  readonly trustLists: TrustLists
}

export class Authority {
  readonly swarm: NodeId
  readonly #verify: Verify
  readonly #clock: Clock
  /** Keyed by the replaced key. */
  readonly #successions = new Map<NodeId, Succession>()
  /** Keys that members signed in place of lost ones. */
  #appointments: Appointment[] = []
  /** Keyed by the revoked node. */
  readonly #revocations = new Map<NodeId, Revocation>()
  #digest: string | undefined

  constructor({ clock, trustLists, swarm, verify }: AuthorityParts) {
    this.swarm = swarm
    this.#verify = rememberingValid(verify)
    this.#clock = clock
    this.merge(trustLists)
  }

  get trustLists(): TrustLists {
    const appointments = this.#appointments
    return {
      revocations: [...this.#revocations.values()],
      successions: [...this.#successions.values()],
      ...(appointments.length > 0 ? { appointments } : {}),
    }
  }

  /** Equal on two nodes exactly when their sets are equal. 16 hex digits. */
  get digest(): string {
    this.#digest ??= sha256(
      JSON.stringify([
        [...this.#revocations.values()].map(({ sig }) => sig).sort(),
        [...this.#successions.values()].map(({ sig }) => sig).sort(),
        ...(this.#appointments.length > 0 ? [this.#appointments.map(({ at, to }) => `${to} ${at}`)] : []),
      ]),
    ).slice(0, 16)
    return this.#digest
  }

  /** The current swarm key. */
  get root(): NodeId {
    let root = this.swarm
    for (let step = 0; step < SUCCESSIONS_MAX; step++) {
      const next = this.#successorOf(root)
      if (!next) break
      root = next.to
    }
    return root
  }

  /** Returns the successor of a key. An appointment wins over a succession, because the old key may be stolen. */
  #successorOf(from: NodeId): { readonly to: NodeId; readonly until: number } | undefined {
    return this.#appointments.find((one) => one.from === from) ?? this.#successions.get(from)
  }

  isRevoked(node: NodeId): boolean {
    return this.#revocations.has(node)
  }

  /** Time of revocation, milliseconds since 1970; undefined when the node was not revoked. */
  revokedAt(node: NodeId): number | undefined {
    return this.#revocations.get(node)?.at
  }

  /**
   * Adds the entries that are valid and new, and returns them. Omit `electorate` for appointments that were already
   * accepted, by this node or by the node that admitted it.
   */
  merge({ appointments = [], revocations, successions }: TrustLists, electorate?: () => Electorate): TrustLists {
    const newSuccessions = successions.filter((one) => this.#addSuccession(one))
    const newRevocations = revocations.filter((one) => this.#addRevocation(one))
    const newAppointments = appointments.filter((one) => this.#addAppointment(one, electorate))
    if (newSuccessions.length + newRevocations.length + newAppointments.length > 0) this.#digest = undefined
    if (newAppointments.length === 0) return { revocations: newRevocations, successions: newSuccessions }
    // Entries that an appointed key signed are valid only once that key is known.
    const later = this.merge({ appointments, revocations, successions }, electorate)
    return {
      revocations: [...newRevocations, ...later.revocations],
      successions: [...newSuccessions, ...later.successions],
      appointments: [...newAppointments, ...(later.appointments ?? [])],
    }
  }

  /** Adds a valid appointment. Sorting by time, then key, makes all nodes pick the same winner among rivals. */
  #addAppointment(appointment: Appointment, electorate?: () => Electorate): boolean {
    const { at, from, swarm, to } = appointment
    const keys = this.#roots(0)
    if (swarm !== this.swarm || !keys.has(from) || keys.has(to) || this.#appointments.length >= SUCCESSIONS_MAX)
      return false
    const voters = this.votersOf(appointment)
    const { agreeing, electors } = electorate?.() ?? { agreeing: [], electors: [] }
    const agreed = new Set([...voters, ...agreeing]).size
    if (voters.length === 0 || agreed <= new Set([...electors, ...voters]).size / 2) return false
    this.#appointments = [...this.#appointments, appointment].sort((a, b) => a.at - b.at || (a.to < b.to ? -1 : 1))
    return at > 0
  }

  /** Returns the signers that had the right to sign. A later revocation does not change that. */
  votersOf(appointment: Appointment): readonly NodeId[] {
    const { at, votes } = appointment
    const valid = votes.filter((vote) => {
      const revoked = this.#revocations.get(vote.by)
      if (revoked && revoked.at <= at) return false
      return (
        this.#brokenChain(vote.by, vote.mandates, at, at) === null && isSigned.vote(this.#verify, appointment, vote)
      )
    })
    return [...new Set(valid.map(({ by }) => by))]
  }

  #addSuccession(succession: Succession): boolean {
    const { from, swarm, to } = succession
    if (swarm !== this.swarm || to === from || to === this.swarm) return false
    if (this.#successions.has(from) || this.#successions.size >= SUCCESSIONS_MAX) return false
    if ([...this.#successions.values()].some((known) => known.to === to)) return false
    // Only a key of this swarm can have a successor.
    if (!this.#roots(0).has(from) || !isSigned.succession(this.#verify, succession)) return false
    this.#successions.set(from, succession)
    return true
  }

  /** Adds a valid revocation. If a node is revoked twice, the earlier one wins, then the smaller signature. */
  #addRevocation(revocation: Revocation): boolean {
    const known = this.#revocations.get(revocation.node)
    const earlier = known && (known.at < revocation.at || (known.at === revocation.at && known.sig <= revocation.sig))
    if (earlier || (!known && this.#revocations.size >= REVOCATIONS_MAX)) return false
    if (revocation.swarm !== this.swarm) return false
    // The chain was valid when it was signed: a later key change or expiry does not matter.
    if (this.#brokenChain(revocation.by, revocation.mandates, 0) !== null) return false
    if (!isSigned.revocation(this.#verify, revocation)) return false
    this.#revocations.set(revocation.node, revocation)
    return true
  }

  /** Checks that `shown` proves that `peer` is a member. Fails with SWARM_FORBIDDEN and a reason for the log. */
  judge(peer: NodeId, shown: unknown): Result<Certificate> {
    const parsed = Certificate.safeParse(shown)
    if (!parsed.success) return refuse('it showed an invalid certificate')
    const certificate = parsed.data
    const now = this.#clock.now()
    if (certificate.swarm !== this.swarm) return refuse('its certificate is of another swarm')
    if (certificate.node !== peer) return refuse('its certificate is of another node')
    const revoked = this.#revocations.get(peer)
    if (revoked) return refuse(`it was revoked on ${dayText(revoked.at)}`)
    if (certificate.expires <= now) return refuse(`its certificate expired on ${dayText(certificate.expires)}`)
    if (certificate.issued > now + SKEW_MS)
      return refuse(`its certificate was issued on ${dayText(certificate.issued)}, in the future: check the clocks`)
    const broken = this.#brokenChain(certificate.issuer, certificate.mandates, now)
    if (broken !== null) return refuse(broken)
    if (this.#isVoid(certificate.issuer, peer)) return refuse('the node that admitted it was revoked')
    if (!isSigned.certificate(this.#verify, certificate)) return refuse('its certificate has an invalid signature')
    return ok(certificate)
  }

  /** Verifies a certificate but ignores expiry, for a node that has been offline; undefined if it was never valid. */
  remembered(peer: NodeId, shown: unknown): Certificate | undefined {
    const certificate = Certificate.safeParse(shown).data
    if (certificate?.swarm !== this.swarm || certificate.node !== peer) return undefined
    const { issuer, mandates } = certificate
    if (this.#brokenChain(issuer, mandates, 0) !== null || this.#isVoid(issuer, peer)) return undefined
    return isSigned.certificate(this.#verify, certificate) ? certificate : undefined
  }

  /** Returns why these delegations do not give `holder` the right to admit now, or null when they do. */
  mandateOf(holder: NodeId, mandates: readonly IssuerDelegation[]): string | null {
    if (holder !== this.root && mandates.length === 0) return 'it may not admit others'
    if (this.isRevoked(holder)) return 'it was revoked'
    return this.#brokenChain(holder, mandates, this.#clock.now())
  }

  /**
   * Verifies the chain from a swarm key to `holder`. Returns null if it is valid, otherwise the reason. Ignores
   * expiry if `now` is 0, and revocations later than `revokedBy`.
   */
  #brokenChain(
    holder: NodeId,
    mandates: readonly IssuerDelegation[],
    now: number,
    revokedBy = Infinity,
  ): string | null {
    let from = mandates[0]?.by ?? holder
    if (!this.#roots(now).has(from)) return 'it was admitted with a key that this swarm does not accept (any more)'
    for (const mandate of mandates) {
      if (mandate.by !== from) return 'the chain of its certificates is incomplete'
      if (now > 0 && mandate.expires <= now) return `the right of ${mandate.node} to admit others expired`
      // A revoked issuer does not always break the chain: its signatures for spared nodes stay valid.
      if (now > 0 && this.#isVoid(mandate.by, mandate.node, revokedBy)) return 'the node that admitted it was revoked'
      if (!isSigned.mandate(this.#verify, this.swarm, mandate))
        return 'the chain of its certificates has an invalid signature'
      from = mandate.node
    }
    return from === holder ? null : 'the chain of its certificates is incomplete'
  }

  /** True when a revoked node signed for a node that was not spared. */
  #isVoid(by: NodeId, subject: NodeId, revokedBy = Infinity): boolean {
    const revocation = this.#revocations.get(by)
    return revocation !== undefined && revocation.at <= revokedBy && !revocation.spared.includes(subject)
  }

  /** Returns the keys that are valid at `now`; with 0, all that the swarm ever had. */
  #roots(now: number): Set<NodeId> {
    const roots = new Set<NodeId>()
    let root = this.swarm
    for (let step = 0; step <= SUCCESSIONS_MAX; step++) {
      const next = this.#successorOf(root)
      roots.add(root)
      if (!next) break
      // The holder of a key may have all earlier ones and can name a successor, so these end with it.
      if (now === 0 || next.until > now) roots.add(this.#successions.get(root)?.to ?? root)
      else roots.clear()
      // A rival appointment, from another side of a partition, stays valid until its members have renewed.
      for (const other of this.#appointments)
        if (other.from === root && other.to !== next.to && (now === 0 || now < other.at + RIVAL_KEY_MS))
          roots.add(other.to)
      root = next.to
    }
    return roots
  }
}

const refuse = (why: string): Result<never> => failed(new SwarmError('SWARM_FORBIDDEN', why))

/** The credentials that a member sends in the handshake, as JSON. */
const Shown = z.strictObject({
  v: z.literal(1),
  certificate: Certificate,
  /** Lets a peer that was offline follow the rotations to the current key. */
  successions: z.array(Succession).max(64),
  /** Sent only if the certificate chains to an appointed key. */
  appointments: z.array(Appointment).max(64).optional(),
})
type Shown = z.infer<typeof Shown>

/** Fits one frame of the handshake with its envelope. Bytes. */
const HANDSHAKE_BYTES_MAX = 32_000

/** Returns the size of a value in the handshake, which encodes its JSON once more. All fields are ASCII. */
const handshakeBytes = (value: object): number => JSON.stringify(JSON.stringify(value)).length

/**
 * Returns the part of the lists that fits into one frame of the handshake beside `rest`: all keys, then the newest
 * revocations, then as many votes as possible. An appointment always keeps its first vote, which names the key's maker.
 */
export function fitTrustLists({ appointments, revocations, successions }: TrustLists, rest: object): TrustLists {
  const shortest = appointments?.map((one) => ({ ...one, votes: one.votes.slice(0, 1) }))
  let room = HANDSHAKE_BYTES_MAX - handshakeBytes({ ...rest, successions, appointments: shortest })
  const take = (entry: object): boolean => {
    const bytes = handshakeBytes(entry)
    if (bytes > room) return false
    room -= bytes
    return true
  }
  const lists = { revocations: revocations.toSorted((a, b) => b.at - a.at).filter(take), successions }
  if (!appointments) return lists
  // The newest appointment comes first, because a member that was offline most likely lacks that one.
  const fitted = appointments.toReversed().map(({ votes, ...appointment }) => {
    const others = votes.slice(1).sort((a, b) => a.mandates.length - b.mandates.length)
    return { ...appointment, votes: [...votes.slice(0, 1), ...others.filter(take)] }
  })
  return { ...lists, appointments: fitted.toReversed() }
}

/** Serializes the credentials, with as many votes of the appointments as fit. */
export function showText({ successions, ...rest }: Shown, appointments: TrustLists['appointments']): string {
  const fitted = appointments && fitTrustLists({ revocations: [], successions, appointments }, rest).appointments
  return JSON.stringify({ ...rest, successions, appointments: fitted })
}

export function readShown(text: string): Result<Shown> {
  const value = readJson(text)
  if (value === undefined) return refuse('it showed a certificate that is not JSON')
  const version = isObject(value) ? value['v'] : undefined
  if (version !== 1)
    return refuse(
      `it uses version ${firstChars(String(version), 20)} of certificates, but this node only knows version 1`,
    )
  const parsed = Shown.safeParse(value)
  return parsed.success ? ok(parsed.data) : refuse('it showed an invalid certificate')
}

/** Valid signatures that are remembered: enough for the certificate and a delegation of each node. */
const SIGNATURES_MAX = 2_048

/** Verifies a valid signature only once: the certificates of all peers are checked again and again. */
function rememberingValid(verify: Verify): Verify {
  const valid = new RecentMap<string, true>(SIGNATURES_MAX)
  return (node, text, sig) => {
    const key = JSON.stringify([node, text, sig])
    if (valid.get(key)) return true
    if (!verify(node, text, sig)) return false
    valid.set(key, true)
    return true
  }
}
