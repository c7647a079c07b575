import { isNodeId, isPrivateOrigin, type ItemId, type NodeId, nodeOf, type OriginId } from '../../common/index.ts'
import { millisOf, type Revision } from '../index.ts'
import type { Position, Written } from './claims.ts'
import { erases, type Erasure } from './erasures.ts'
import type { DecisionRecord, Ledger, Report, Withdrawal } from './ledger.ts'
import { ADMITTED_SLACK_MS, AHEAD_MS_MAX, type AuthorFact, type AuthorFacts, type Standing } from './policy.ts'

export interface AuthorsParts {
  readonly self: NodeId
  readonly ledger: Ledger
  readonly facts: AuthorFacts
}

/** The right to admit is passed on at most eight times. */
const HOSTS_MAX = 8
/** Results are recomputed after this time, because a revocation writes no record. Milliseconds. */
const CACHE_MS = 5_000

/** The kept work of each node; null for a node that a lost swarm had revoked. */
type KeptWork = ReadonlyMap<NodeId, Written | null>

interface Cache {
  readonly version: number
  readonly at: number
  readonly facts: Map<NodeId, AuthorFact>
  readonly standings: Map<NodeId, Standing>
  /** The newest decision on each node, and on each token. */
  admitted?: ReadonlyMap<string, DecisionRecord>
  kept?: KeptWork
  blocked?: ReadonlySet<string>
  withdrawals?: ReadonlyMap<string, readonly Withdrawal[]>
}

/**
 * Standing of each author.
 *
 * 1. Guest status follows from signed decisions of members and from certificates, so all nodes agree on it. Without a
 *    decision a node is a guest if a guest admitted it, or if its certificate is not known; otherwise it is trusted.
 * 2. Blocks apply to the nodes of their owner, and no other owner withdraws what this owner wrote.
 * 3. Withdrawals of other owners count when they come from members that are not guests, or from the author.
 * 4. The work of a revoked node, or of one from a lost swarm, counts as far as a member has decided to keep it.
 */
export class Authors {
  readonly #parts: AuthorsParts
  #cache: Cache | undefined

  constructor(parts: AuthorsParts) {
    this.#parts = parts
  }

  /** Drops what is cached, so that a revocation counts at once. */
  refresh(): void {
    this.#cache = undefined
  }

  /** Returns a value that stays the same as long as all standings do, so that callers can cache their conclusions. */
  generation(now: number): object {
    return this.#cached(now)
  }

  fact(node: NodeId, now: number): AuthorFact {
    const { facts } = this.#cached(now)
    const known = facts.get(node)
    if (known) return known
    const fact = this.#parts.facts(node, this.#parts.ledger.card(node)) ?? {
      owner: node,
      admitted: now,
      standing: 'stranger',
      mayAdmit: false,
    }
    facts.set(node, fact)
    return fact
  }

  /**
   * Returns the author of a version. Private versions never replicate, so they belong to this node even under a
   * former id.
   */
  of({ origin }: { readonly origin: OriginId }): NodeId {
    return isPrivateOrigin(origin) ? this.#parts.self : nodeOf(origin)
  }

  /** Returns the name in a node's certificate, else the one in its revisions. */
  nameOf(node: NodeId, now: number): string | undefined {
    return this.fact(node, now).name ?? this.#parts.ledger.nameOf(node)
  }

  /** This node's owner. */
  owner(now: number): string {
    return this.fact(this.#parts.self, now).owner
  }

  isOwn(node: NodeId, now: number): boolean {
    const { standing } = this.fact(node, now)
    return standing === 'local' || standing === 'same-owner'
  }

  standing(node: NodeId, now: number): Standing {
    const { standings } = this.#cached(now)
    const known = standings.get(node)
    if (known) return known
    const standing = this.#judge(node, now)
    standings.set(node, standing)
    return standing
  }

  /** True when a node is a guest, or unknown. The same result on every node, also about itself. */
  isGuest(node: NodeId, now: number): boolean {
    const isUnknown = this.fact(node, now).standing === 'stranger' && !this.kept(node, now)
    return isUnknown || this.guestSince(node, now) !== undefined
  }

  /** Returns since when a node is a guest by decisions, or undefined if it is not. Milliseconds since 1970. */
  guestSince(node: NodeId, now: number): number | undefined {
    return this.#guestSince(this.#admitted(now), node, now)
  }

  /** True when a decision made this node a guest or a member. */
  isDecided(node: NodeId, now: number): boolean {
    return this.#admitted(now).has(node)
  }

  /** True when a node may make swarm-wide decisions: its certificate lets it admit, and it is not a guest. */
  mayGovern(node: NodeId, now: number): boolean {
    const { mayAdmit, standing } = this.fact(node, now)
    return mayAdmit && standing !== 'revoked' && !this.isGuest(node, now)
  }

  /** True when an erasure covers the revisions of other nodes. It outlasts a later revocation of its author. */
  isByMember({ by, hlc }: Pick<Erasure, 'by' | 'hlc'>, now: number): boolean {
    const { mayAdmit, revoked = Infinity } = this.fact(by, now)
    return mayAdmit && millisOf(hlc) < revoked && !this.isGuest(by, now)
  }

  /** True when an erasure covers a revision. Blocks have no effect on that, because all nodes must remove the same. */
  isErased(revision: Revision, now: number): boolean {
    const { ledger, self } = this.#parts
    return ledger.erasures
      .about(revision)
      .some((one) => erases(one, revision, { isSelf: this.of(one) === self, isMember: this.isByMember(one, now) }))
  }

  /** True when a node is blocked, withdrawn, or revoked and not kept, so that its items and reports are ignored. */
  isExcluded(node: NodeId, now: number): boolean {
    return this.isQuarantined(node, now) || this.#isBlocked(node, now) || this.withdrawal(node, now) !== undefined
  }

  /** True when a node is revoked and its work was not kept, here or in the swarm of an adopted backup. */
  isQuarantined(node: NodeId, now: number): boolean {
    const kept = this.#keeps(now).get(node)
    return kept === null || (kept === undefined && this.fact(node, now).standing === 'revoked')
  }

  /** Returns the standing of a revision: that of its author, or a guest's if it is beyond the work that was kept. */
  standingOf(revision: Position, now: number): Standing {
    const standing = this.standing(this.of(revision), now)
    return standing === 'member' && this.#isBeyondKept(revision, now) ? 'new' : standing
  }

  /** True when a revision counts as a guest's. The same result on every node. */
  isByGuest(revision: Position, now: number): boolean {
    return this.isGuest(this.of(revision), now) || this.#isBeyondKept(revision, now)
  }

  /** Returns the work of a revoked or unknown node that counts as a member's; undefined if none was kept. */
  kept(node: NodeId, now: number): Written | undefined {
    return this.#keeps(now).get(node) ?? undefined
  }

  /** Returns the reports on an item that count: dated after their author's admission, and not in the future. */
  reportsOn(item: ItemId, now: number): readonly Report[] {
    return [...this.#parts.ledger.outcomes.of(item)].flatMap(([node, reports]) => {
      if (this.isExcluded(node, now)) return []
      // The date of an adopted node's admission is not known.
      const isAdopted = this.fact(node, now).standing === 'stranger' && this.kept(node, now) !== undefined
      const since = isAdopted ? 0 : this.fact(node, now).admitted - ADMITTED_SLACK_MS
      return reports.filter((one) => one.at >= since && one.at <= now + AHEAD_MS_MAX && !this.#isBeyondKept(one, now))
    })
  }

  /** Authors (nodes and owners) that this node's owner blocked. */
  blocked(now: number): ReadonlySet<string> {
    return (this.#cached(now).blocked ??= this.#blocks(now))
  }

  /** The withdrawal that removes an author's items here; the oldest of several. */
  withdrawal(node: NodeId, now: number): Withdrawal | undefined {
    return this.withdrawalsOf(node, now).find(({ by }) => !this.isOwn(node, now) || this.isOwn(by, now))
  }

  /** Withdrawals of a node or its owner, oldest first. Those that others made of an own node apply only elsewhere. */
  withdrawalsOf(node: NodeId, now: number): readonly Withdrawal[] {
    const all = this.withdrawals(now)
    if (all.size === 0) return []
    return [...(all.get(node) ?? []), ...(all.get(this.fact(node, now).owner) ?? [])].sort((a, b) => a.hlc - b.hlc)
  }

  /** Withdrawals that count here, by author. */
  withdrawals(now: number): ReadonlyMap<string, readonly Withdrawal[]> {
    return (this.#cached(now).withdrawals ??= this.#validWithdrawals(now))
  }

  #judge(node: NodeId, now: number): Standing {
    const { standing } = this.fact(node, now)
    if (this.#isBlocked(node, now)) return 'blocked'
    if (this.withdrawal(node, now)) return 'withdrawn'
    if (this.isQuarantined(node, now)) return 'quarantined'
    if (standing === 'local' || standing === 'same-owner') return standing
    return this.isGuest(node, now) ? 'new' : 'member'
  }

  #isBeyondKept(revision: Position, now: number): boolean {
    const kept = this.kept(this.of(revision), now)
    return kept !== undefined && !covers(kept, revision)
  }

  /** Reads the newest decisions first: those of a revoked member count only if a later one has kept them. */
  #keeps(now: number): KeptWork {
    const cache = this.#cached(now)
    if (cache.kept) return cache.kept
    const kept = new Map<NodeId, Written | null>()
    for (const one of this.#parts.ledger.keeps) {
      const { about, by, decide, written } = one
      const { mayAdmit, standing } = this.fact(by, now)
      if (!mayAdmit || this.guestSince(by, now) !== undefined || !isNodeId(about)) continue
      if (standing === 'revoked' && !covers(kept.get(by) ?? {}, one)) continue
      // An adoption ends when its node joins another swarm. A keep must outlast a second approval of its node.
      if (decide === 'adopt' && !this.#mayHaveDecided(one, now)) continue
      if (this.fact(about, now).standing !== (decide === 'keep' ? 'revoked' : 'stranger')) continue
      kept.set(about, written ? union(written, kept.get(about) ?? {}) : null)
    }
    return (cache.kept = kept)
  }

  /** Replays the decisions in order; each counts if its author was not a guest at that time. */
  #admitted(now: number): ReadonlyMap<string, DecisionRecord> {
    const cache = this.#cached(now)
    if (cache.admitted) return cache.admitted
    const admitted = new Map<string, DecisionRecord>()
    for (const decision of this.#parts.ledger.admissions)
      if (this.#mayHaveDecided(decision, now) && this.#guestSince(admitted, decision.by, now) === undefined)
        admitted.set(decision.about, decision)
    cache.admitted = admitted
    return admitted
  }

  #guestSince(
    admitted: ReadonlyMap<string, DecisionRecord>,
    node: NodeId,
    now: number,
    hosts = 0,
  ): number | undefined {
    const decided = admitted.get(node)
    // A token for guests makes a guest even when its decision arrives later than the node that used it.
    const byToken = decided?.ticket !== undefined && admitted.get(decided.ticket)?.decide === 'guest'
    if (decided) return decided.decide === 'guest' || byToken ? decided.since : undefined
    const { admitted: entered, host } = this.fact(node, now)
    const since =
      host === undefined || hosts === HOSTS_MAX ? undefined : this.#guestSince(admitted, host, now, hosts + 1)
    // A certificate also names the node that renewed it: renewal by a guest must not turn an older member into a guest.
    return since !== undefined && entered >= since - ADMITTED_SLACK_MS ? entered : undefined
  }

  #mayHaveDecided({ by, hlc }: DecisionRecord, now: number): boolean {
    const { admitted, mayAdmit, revoked = Infinity, standing } = this.fact(by, now)
    const at = millisOf(hlc)
    return mayAdmit && standing !== 'stranger' && at >= admitted && at < revoked
  }

  #isBlocked(node: NodeId, now: number): boolean {
    const blocked = this.blocked(now)
    return (
      blocked.size > 0 && !this.isOwn(node, now) && (blocked.has(node) || blocked.has(this.fact(node, now).owner))
    )
  }

  #blocks(now: number): ReadonlySet<string> {
    const newest = new Map<string, { readonly hlc: number; readonly block: boolean }>()
    for (const { about, by, decide, hlc } of this.#parts.ledger.blocks) {
      if (!this.isOwn(by, now)) continue
      if ((newest.get(about)?.hlc ?? -1) < hlc) newest.set(about, { hlc, block: decide === 'block' })
    }
    return new Set([...newest].filter(([, { block }]) => block).map(([about]) => about))
  }

  #validWithdrawals(now: number): ReadonlyMap<string, readonly Withdrawal[]> {
    const all = [...this.#parts.ledger.withdrawals]
    const candidates = all.filter(({ by, undoes }) => undoes === undefined && !this.#isBlocked(by, now))
    const stands = (one: Withdrawal): boolean => !this.#isUndone(one, all, now)
    const own = candidates.filter(({ by }) => this.isOwn(by, now)).filter(stands)
    const withdrawnHere = new Set(own.map(({ author }) => author))
    const others = candidates.filter((one) => {
      const { author, by } = one
      if (this.isOwn(by, now) || this.isQuarantined(by, now) || this.#isBeyondKept(one, now)) return false
      const { owner } = this.fact(by, now)
      // An author that this node's owner withdrew cannot withdraw others in return.
      if (withdrawnHere.has(by) || withdrawnHere.has(owner)) return false
      return author === by || author === owner || !this.isGuest(by, now)
    })
    return Map.groupBy([...own, ...others.filter(stands)], ({ author }) => author)
  }

  /** True when a withdrawal was undone by the owner who made it, or by this node's owner. */
  #isUndone({ by, id }: Withdrawal, all: readonly Withdrawal[], now: number): boolean {
    return all.some(
      (one) =>
        one.undoes === id && (this.isOwn(one.by, now) || this.fact(one.by, now).owner === this.fact(by, now).owner),
    )
  }

  #cached(now: number): Cache {
    const version = this.#parts.ledger.authorsVersion
    if (this.#cache?.version !== version || Math.abs(now - this.#cache.at) > CACHE_MS)
      this.#cache = { version, at: now, facts: new Map(), standings: new Map() }
    return this.#cache
  }
}

const covers = (written: Written, { origin, seq }: Position): boolean => seq <= (written[origin] ?? 0)

const union = (a: Written, b: Written): Written => ({
  ...b,
  ...Object.fromEntries(Object.entries(a).filter(([origin, seq]) => seq > (b[origin] ?? 0))),
})
