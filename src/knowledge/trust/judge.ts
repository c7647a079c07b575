import { HOUR_MS, type ItemId, type NodeId, nodeOf, RecentMap } from '../../common/index.ts'
import { CONFIRMED_MIN, SHOWN_MIN, type Standing, TRUST } from './policy.ts'
import { type Count, hasStoppedWorking, type InProject, type Tally, tally, type Weight } from './tally.ts'
import { type Claim, isNewer } from '../index.ts'
import type { Authors } from './authors.ts'
import { type AuthorClaim, claimId, firstWrote } from './claims.ts'
import { type DecisionRecord, HOUR_WRITES_MAX, type Ledger } from './ledger.ts'

export interface Bounds {
  readonly low: number
  readonly high: number
}

/** The Wilson score interval of a proportion, for `z` standard deviations. Counts may be weights; for none: 0 to 1. */
export function wilson(good: number, all: number, z: number): Bounds {
  if (all <= 0) return { low: 0, high: 1 }
  const share = Math.min(1, good / all)
  const centre = share + (z * z) / (2 * all)
  const spread = z * Math.sqrt((share * (1 - share)) / all + (z * z) / (4 * all * all))
  const scale = 1 + (z * z) / all
  return { low: Math.max(0, (centre - spread) / scale), high: Math.min(1, (centre + spread) / scale) }
}

/** 95 %, two-sided. */
const Z = 1.96
/** Belief in an item that failed for this node's owner: offered with a warning, whatever others report. */
const FAILED_HERE = 0.5
const THRESHOLDS = [SHOWN_MIN, CONFIRMED_MIN] as const
const EPSILON = 1e-9

/**
 * Returns how far an item is believed, 0 to 1: the trust in its author, until outcomes show with 95 % confidence that
 * the item is better or worse. Reports of guests change it between the thresholds and never move it across one.
 */
function believed(trust: number, { all, known, own }: Pick<Tally, 'all' | 'known' | 'own'>): number {
  const settled = clampToInterval(trust, known)
  const here = own === 'worked' ? Math.max(settled, TRUST.member) : settled
  const belief = clampToThresholds(own === 'worked' ? here : clampToInterval(trust, all), here)
  return own === 'failed' ? Math.min(belief, FAILED_HERE) : belief
}

function clampToInterval(trust: number, { all, good }: Weight): number {
  const { high, low } = wilson(good, all, Z)
  return Math.min(Math.max(trust, low), high)
}

function clampToThresholds(moved: number, from: number): number {
  const floor = Math.max(0, ...THRESHOLDS.filter((one) => one <= from))
  const ceiling = THRESHOLDS.find((one) => one > from)
  return Math.max(floor, ceiling === undefined ? moved : Math.min(moved, ceiling - EPSILON))
}

/** Reports of guests on one item in one hour that count as a burst; at most five per node are counted. */
const REPORTS_BURST = 12
/** A burst is also this many times the busiest hour of all members. */
const TIMES_BASELINE = 5

/** True when guests report on an item far faster than members ever did. */
function isReportBurst(ledger: Ledger, authors: Authors, item: ItemId, now: number): boolean {
  const fresh = new Map<number, number>()
  const usual = new Map<number, number>()
  for (const [node, reports] of ledger.outcomes.of(item))
    for (const { anonymous, at } of reports) {
      const hours = anonymous || authors.isGuest(node, now) ? fresh : usual
      const hour = Math.floor(at / HOUR_MS)
      hours.set(hour, (hours.get(hour) ?? 0) + 1)
    }
  const baseline = Math.max(0, ...usual.values())
  return Math.max(0, ...fresh.values()) >= Math.max(REPORTS_BURST, TIMES_BASELINE * baseline)
}

/** True when the author wrote more than one item a minute in the hour of this one. */
const isWriteBurst = (ledger: Ledger, { hlc, origin }: Claim): boolean =>
  ledger.writesInHourOf(nodeOf(origin), hlc) >= HOUR_WRITES_MAX

/**
 * offered: may be shown. failing: outcomes say that it does not help. review: held until a person looks at it.
 * rejected: a person refused it. blocked, withdrawn, quarantined: because of its author, or of an author it is
 * derived from. gone: deleted, or never here.
 */
export const ITEM_STATES = [
  'offered',
  'failing',
  'review',
  'rejected',
  'blocked',
  'withdrawn',
  'quarantined',
  'gone',
] as const
export type ItemState = (typeof ITEM_STATES)[number]

export interface Verdict {
  readonly state: ItemState
  /** Why the item is not offered, for users; null if it is. */
  readonly why: string | null
  /** Standing of its author, or of the least trusted author it is derived from. */
  readonly standing: Standing
  /** Trust in the item, 0 to 1. */
  readonly belief: number
  /** True when it is offered without a warning. */
  readonly confirmed: boolean
  readonly author: NodeId | null
  readonly tally: Tally
}

/** Limit of transitive sources that are checked per item; the rest count as a guest's. */
const LINEAGE_MAX = 256

/** The result for an item and all its sources. */
interface Lineage {
  readonly standing: Standing
  readonly held: { readonly state: ItemState; readonly why: string } | undefined
  /** True when this node's owner accepted the item, so that its sources are ignored. */
  readonly vouched?: true
}

/** Reporting nodes from which an item's tally is cached: each CI job is one, and a question needs several verdicts. */
const CACHED_REPORTERS_MIN = 100
const TALLIES_MAX = 256

/** This node's verdict on each item: the same ledger and time give the same verdict. */
export class Judge {
  readonly ledger: Ledger
  readonly authors: Authors
  readonly #collisions: ReadonlyMap<ItemId, ItemId>
  readonly #os: string | undefined
  readonly #tallies = new RecentMap<string, { generation: object; version: number; counted: Tally }>(TALLIES_MAX)

  /**
   * `os`: of this node. `collisions`: maps a guest's item to a confirmed item with a different fix for the same
   * problem.
   */
  constructor(ledger: Ledger, authors: Authors, collisions: ReadonlyMap<ItemId, ItemId>, os?: string) {
    this.ledger = ledger
    this.authors = authors
    this.#collisions = collisions
    this.#os = os
  }

  verdict(item: ItemId, now: number, project?: InProject): Verdict {
    const claim = this.standingClaim(item, now)
    const author = claim && this.authors.of(claim)
    const counted = this.#tally(item, claim, now, project)
    const none = { belief: 0, confirmed: false, author: author ?? null, tally: counted }
    if (!claim || claim.deleted)
      return {
        ...none,
        state: 'gone',
        why: 'it was deleted, or is not on this node',
        standing: author ? this.authors.standing(author, now) : 'new',
      }
    const { held, standing } = this.#lineage(claim, now)
    if (held) return { ...none, ...held, standing }
    const belief = believed(TRUST[standing], counted)
    if (belief < SHOWN_MIN)
      return { ...none, state: 'failing', why: 'it does not help, according to those who tried it', standing, belief }
    return { ...none, state: 'offered', why: null, standing, belief, confirmed: belief >= CONFIRMED_MIN }
  }

  /**
   * Returns the current version of an item: the newest, as in the store, without those whose author is blocked,
   * withdrawn or revoked, or is a guest who changed another node's item.
   */
  standingClaim(item: ItemId, now: number): AuthorClaim | undefined {
    const all = this.ledger.claims(item)
    if (all.length < 2) return all[0]
    const allowed = all.filter((one) => !this.authors.isExcluded(this.authors.of(one), now))
    const members = allowed.filter((one) => !this.authors.isByGuest(one, now))
    if (members.length > 0) return newestOf(members)
    const [first] = allowed.toSorted((a, b) => a.first - b.first || (a.origin < b.origin ? -1 : 1))
    return newestOf(first ? allowed.filter((one) => this.authors.of(one) === this.authors.of(first)) : all)
  }

  #tally(item: ItemId, claim: AuthorClaim | undefined, now: number, project?: InProject): Tally {
    const [generation, { outcomes, version }] = [this.authors.generation(now), this.ledger]
    const key = `${item} ${project?.checksum} ${project?.isHome}`
    const cached = this.#tallies.get(key)
    if (cached?.generation === generation && cached.version === version) return cached.counted
    const writer = claim && this.writerOf(claim, now)
    const counted = tally(this.authors, item, writer, now, { os: this.#os, project, solution: claim?.solution })
    if (outcomes.reporters(item) >= CACHED_REPORTERS_MIN) this.#tallies.set(key, { generation, version, counted })
    return counted
  }

  /** Returns the member who first wrote a version's solution, or else its author. An edit thus keeps the evidence. */
  writerOf(claim: AuthorClaim, now: number): NodeId {
    const { authors } = this
    const isMember = (node: NodeId): boolean => !authors.isGuest(node, now) && !authors.isExcluded(node, now)
    const since = (one: AuthorClaim): number => firstWrote(one, claim.solution) ?? Infinity
    const [first = claim] = this.ledger
      .claims(claim.item)
      .filter((one) => since(one) < since(claim) && isMember(authors.of(one)))
      .sort((a, b) => since(a) - since(b) || (a.origin < b.origin ? -1 : 1))
    return authors.of(first)
  }

  /** Each source is checked once, so the work is bounded even when sources overlap. */
  #lineage(claim: AuthorClaim, now: number): Lineage {
    const seen = new Set<ItemId>([claim.item])
    const queue = [claim]
    let least: Standing = 'local'
    const lower = (standing: Standing): void => {
      if (TRUST[standing] < TRUST[least]) least = standing
    }
    // The list grows during the loop.
    for (const one of queue) {
      const { held, standing, vouched } = this.#held(one, now)
      if (held)
        return one === claim
          ? { standing, held }
          : { standing, held: { state: held.state, why: `it is based on ${one.item}: ${held.why}` } }
      lower(standing)
      for (const source of vouched ? [] : one.derived) {
        if (seen.has(source)) continue
        const parent = seen.size < LINEAGE_MAX ? this.standingClaim(source, now) : undefined
        seen.add(source)
        if (parent && !parent.deleted) queue.push(parent)
        else lower('new')
      }
    }
    return { standing: least, held: undefined }
  }

  /** The result for one claim, without its sources. */
  #held(claim: AuthorClaim, now: number): Lineage {
    const node = this.authors.of(claim)
    const standing = this.authors.standingOf(claim, now)
    const lineage = (state: ItemState, why: string): Lineage => ({ standing, held: { state, why } })
    if (standing === 'blocked') return lineage(standing, 'its author is blocked here')
    if (standing === 'withdrawn')
      return lineage(standing, `everything by its author was withdrawn (${this.authors.withdrawal(node, now)?.id})`)
    if (standing === 'quarantined') return lineage(standing, 'its author was removed from the swarm')
    const decided = this.#decided(claim.item, now)
    if (decided?.decide === 'reject') return lineage('rejected', 'it was reviewed and rejected')
    // A person who accepts an item vouches for it, but not for a guest's later edits.
    if (decided?.decide === 'accept' && (standing !== 'new' || isAbout(decided, claim)))
      return { standing: TRUST[standing] < TRUST.member ? 'member' : standing, held: undefined, vouched: true }
    if (standing !== 'new') return { standing, held: undefined }
    const confirmed = this.#collidesWith(claim.item, now)
    if (confirmed) return lineage('review', `a guest gives another answer than the confirmed item ${confirmed}`)
    if (isWriteBurst(this.ledger, claim)) return lineage('review', 'a guest wrote more than 60 items in one hour')
    // A burst of reports does not hide an item that is confirmed without them.
    const { known, own } = this.#tally(claim.item, claim, now)
    if (believed(TRUST.new, { known, all: known, own }) >= CONFIRMED_MIN) return { standing, held: undefined }
    if (isReportBurst(this.ledger, this.authors, claim.item, now))
      return lineage('review', 'guests report on it much more often than members')
    return { standing, held: undefined }
  }

  /** Returns the confirmed item it collides with, while that one is offered. */
  #collidesWith(item: ItemId, now: number): ItemId | undefined {
    const other = this.#collisions.get(item)
    const claim = other && this.standingClaim(other, now)
    if (!claim || claim.deleted || this.authors.isExcluded(this.authors.of(claim), now)) return undefined
    return this.#decided(other, now)?.decide === 'reject' ? undefined : other
  }

  /** The newest decision of this node's owner. */
  #decided(item: ItemId, now: number): DecisionRecord | undefined {
    const own = this.ledger.decisionsOn(item).filter(({ by }) => this.authors.isOwn(by, now))
    return own.sort((a, b) => b.hlc - a.hlc)[0]
  }
}

/** Returns whether a review was of this version. Those of releases up to 0.2.0 name none, so their date decides. */
const isAbout = (review: DecisionRecord, claim: Claim): boolean =>
  review.claim === undefined ? claim.hlc <= review.hlc : review.claim === claimId(claim)

export const newestOf = (claims: readonly AuthorClaim[]): AuthorClaim | undefined =>
  claims.reduce<AuthorClaim | undefined>((best, claim) => (best && isNewer(best, claim) ? best : claim), undefined)

const people = (count: number): string => (count === 1 ? 'one person' : `${count} people`)
const times = (count: number): string => (count === 1 ? 'once' : `${count} times`)

/** Describes the evidence for an item in a few words; null for an own item without outcomes. */
export function evidenceText({ confirmed, standing, tally }: Verdict): string | null {
  const parts = [
    ...(standing === 'new' && !confirmed ? ['from a guest, not confirmed yet'] : []),
    ...(tally.count.tried > 0 ? [countText(tally.count)] : []),
    ...(hasStoppedWorking(tally) ? [`failed the last ${times(tally.lately.tried)}`] : []),
    ...(tally.own === 'failed' ? ['failed here'] : []),
    ...(tally.guests.tried > 0 ? [`from guests or unknown users: ${countText(tally.guests)}`] : []),
  ]
  return parts.length === 0 ? null : parts.join('; ')
}

function countText({ partly, people: count, tried, worked }: Count): string {
  const half = partly > 0 ? `, partly ${times(partly)}` : ''
  if (tried === 1) {
    const how = worked === 1 ? 'worked once' : partly === 1 ? 'worked partly' : 'was tried once and failed'
    return `${how} for ${people(count)}`
  }
  if (worked + partly === 0) return `failed ${times(tried)} for ${people(count)}`
  return `worked ${worked} of ${tried} times${half} for ${people(count)}`
}
