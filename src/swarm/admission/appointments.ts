import { type Clock, type Done, failed, type NodeId, ok, SwarmError } from '../../common/index.ts'
import type { Authority } from './authority.ts'
import { type Appointment, type Certificate, signAppointment, type Signer, type Vote } from './certificate.ts'
import type { AdmissionMessage } from './messages.ts'
import type { Issuer } from './renewal.ts'

/*
 * Replaces a lost swarm key by a vote of the members.
 *
 * 1. A key is valid when more than half of the members that may admit signed it; disconnected ones count in the
 *    total.
 * 2. The new key is announced only once it is valid.
 * 3. A member does not sign while the holder of the old key is connected, and signs only one key at a time.
 */

/** Time to wait for votes; members vote automatically. Milliseconds. */
const VOTE_TIMEOUT_MS = 3_000
/** Minimum time between votes for the keys of two different members; longer than any round. Milliseconds. */
const REVOTE_MS = 60_000

type DraftAppointment = Omit<Appointment, 'votes'>

interface Round {
  readonly wish: DraftAppointment
  readonly votes: Vote[]
  readonly waiting: Set<NodeId>
  readonly ends: number
  readonly done: Done<Appointment>
}

export interface KeyRecoveryParts {
  readonly authority: Authority
  readonly clock: Clock
  readonly signer: Signer
  readonly issuer: () => Issuer | null
  /** Members that may admit and are not revoked, this node and disconnected ones included. */
  readonly electors: () => readonly Certificate[]
  readonly send: (to: NodeId, message: AdmissionMessage) => void
}

export class KeyRecovery {
  readonly #parts: KeyRecoveryParts
  /** Connected nodes: those that have sent a digest, and whether each holds the swarm's key. */
  readonly #peers = new Map<NodeId, boolean>()
  #round: Round | null = null
  #signed: { readonly maker: NodeId; readonly at: number } | null = null

  constructor(parts: KeyRecoveryParts) {
    this.#parts = parts
  }

  heard(peer: NodeId, holds: boolean): void {
    this.#peers.set(peer, holds)
  }
  down(peer: NodeId): void {
    this.#peers.delete(peer)
  }
  /** True when the holder of the old key is neither this node nor connected. */
  get agrees(): boolean {
    return this.#parts.issuer()?.mandates.length !== 0 && !this.holder
  }
  /** A connected node that has the swarm's key. */
  get holder(): NodeId | undefined {
    return [...this.#peers].find(([, holds]) => holds)?.[0]
  }

  /** Asks the members to sign the key `to`. `connected` lists all connected members. */
  start(to: NodeId, graceMs: number, connected: readonly Certificate[], done: Done<Appointment>): void {
    const { authority, clock, electors, issuer, signer } = this.#parts
    const refuse = (why: string, next: string): void => done(failed(new SwarmError('SWARM_CONFLICT', why, next)))
    const nameOf = (node: NodeId): string => connected.find((one) => one.node === node)?.name ?? node
    const mine = issuer()
    if (this.#round) return refuse('another key is being signed at the moment', 'Try again in a moment.')
    if (!mine)
      return refuse(
        'this node may not admit others',
        'Run it on a node whose `mcp-swarm status` says "may admit others". If there is none, see `mcp-swarm doctor`.',
      )
    if (this.holder) {
      const why = `the swarm's key is not on this machine, but on ${nameOf(this.holder)}`
      return done(failed(new SwarmError('SWARM_FORBIDDEN', why, 'Run it there.')))
    }
    // A silent peer may have the swarm's key.
    const silent = connected.filter(({ node }) => !this.#peers.has(node)).map(({ name }) => name)
    if (silent.length > 0)
      return refuse(
        `${silent.join(', ')} is connected, but has not answered yet`,
        'Try again in a minute, or stop that node.',
      )
    const at = clock.now()
    const wish: DraftAppointment = { swarm: authority.swarm, from: authority.root, to, at, until: at + graceMs }
    const asked = electors().flatMap(({ node }) => (this.#peers.has(node) ? [node] : []))
    const votes = [signAppointment(wish, mine.mandates, signer)]
    this.#signed = { maker: signer.self, at }
    this.#round = { wish, votes, waiting: new Set(asked), ends: at + VOTE_TIMEOUT_MS, done }
    for (const node of asked) this.#parts.send(node, { kind: 'appoint', wish })
    this.tick()
  }

  /** Handles a member's request to sign a new key, and replies with a vote or a refusal. */
  asked(from: NodeId, wish: DraftAppointment): void {
    const { authority, clock, electors, issuer, signer } = this.#parts
    const now = clock.now()
    const mine = issuer()
    // A member runs one round at a time, so its new request means that its earlier round is over.
    const isFree = this.#signed === null || this.#signed.maker === from || now - this.#signed.at > REVOTE_MS
    const isValid =
      wish.swarm === authority.swarm && wish.from === authority.root && Math.abs(wish.at - now) < REVOTE_MS
    const mayAsk = electors().some(({ node }) => node === from)
    const agrees = mine !== null && this.agrees && isFree && isValid && mayAsk
    if (agrees) this.#signed = { maker: from, at: now }
    const vote = agrees ? signAppointment(wish, mine.mandates, signer) : null
    this.#parts.send(from, { kind: 'appointed', to: wish.to, vote })
  }

  answered(from: NodeId, to: NodeId, vote: Vote | null): void {
    const round = this.#round
    if (round?.wish.to !== to || !round.waiting.delete(from)) return
    if (vote?.by === from) round.votes.push(vote)
    this.tick()
  }

  tick(): void {
    const round = this.#round
    if (!round || (round.waiting.size > 0 && this.#parts.clock.now() < round.ends)) return
    this.#round = null
    const electors = this.#parts.electors()
    const appointment: Appointment = { ...round.wish, votes: round.votes }
    const signers = this.#parts.authority.votersOf(appointment)
    if (signers.length > electors.length / 2) return round.done(ok(appointment))
    const missing = electors.filter(({ node }) => !signers.includes(node)).map(({ name }) => name)
    round.done(
      failed(
        new SwarmError(
          'SWARM_CONFLICT',
          `${signers.length} of ${electors.length} members that may admit have signed the new key, but more than half must; missing: ${missing.join(', ')}`,
          'Start them. To exclude one that is lost for good: `mcp-swarm nodes remove NAME --revoke`.',
        ),
      ),
    )
  }
}
