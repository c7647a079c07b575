import {
  HOUR_MS,
  interning,
  isItemId,
  isPrivateOrigin,
  type ItemId,
  type NodeId,
  nodeOf,
  type OriginId,
  type RecordId,
} from '../../common/index.ts'
import {
  type Claim,
  claimOf,
  type Decision,
  isNewer,
  MET_MAX,
  millisOf,
  type Outcome,
  type OutcomeResult,
  readRecord,
  type Revision,
} from '../index.ts'
import { type Addition, SwarmRecord } from '../records.ts'
import { type AuthorClaim, Claims, type Position, type WriterTest, type Written } from './claims.ts'
import { ErasureBook } from './erasures.ts'

/** One counted report. */
export interface Report extends Position {
  readonly id: RecordId
  readonly node: NodeId
  readonly hlc: number
  readonly at: number
  readonly result: OutcomeResult
  readonly verified: boolean
  readonly anonymous: boolean
  readonly met?: Outcome['met']
  readonly folded?: Outcome['folded']
  readonly foldedVersion?: string
  readonly question?: string
  /** A checksum of the project in which it was tried. */
  readonly project?: string
  /** The system on which it was tried. */
  readonly os?: string
  readonly note?: string
  /** The id of the solution that was tried; none for the item's first one. */
  readonly solution?: string
  /** The id of the report that it takes back. */
  readonly undoes?: string
}

/** Reports that count per owner, item and hour; more are mere repetition. */
export const REPORTS_PER_HOUR = 5
/** Reports that are kept per node, item and hour: the next one counts when an earlier one is taken back. */
const KEPT_PER_HOUR = 4 * REPORTS_PER_HOUR
/** Most recent hours with reports that are kept per node and item. */
const HOURS_MAX = 32

/** Folds are kept under this hour, which is never the oldest: they hold the errors of deleted items. */
const FOLDS = Infinity
/** Reports that take back another are kept under this hour, so that the limit of an hour never drops one. */
const UNDOS = Number.MAX_VALUE

type Hours = Map<number, readonly Report[]>

/** Reports by item and node, limited to those that can count. Adding is idempotent and order-independent. */
export class OutcomeBook {
  readonly #items = new Map<ItemId, Map<NodeId, Hours>>()

  add(item: ItemId, report: Report): void {
    const nodes = this.#items.getOrInsertComputed(item, () => new Map())
    const hours = nodes.getOrInsertComputed(report.node, () => new Map())
    const hour = report.folded ? FOLDS : report.undoes ? UNDOS : Math.floor(report.at / HOUR_MS)
    const held = hours.get(hour) ?? []
    const others = held.filter(({ id }) => id !== report.id)
    const same = held.find(({ id }) => id === report.id)
    const kept = same && compare(same, report) <= 0 ? same : report
    const all = [...others, kept].sort(compare)
    const newest = hour === FOLDS ? MET_MAX : HOURS_MAX * KEPT_PER_HOUR
    hours.set(hour, hour < UNDOS ? all.slice(0, KEPT_PER_HOUR) : all.slice(-newest))
    // Removes whole hours, the oldest first, so that the rest does not depend on the order of arrival.
    if (hours.size > HOURS_MAX) hours.delete(Math.min(...hours.keys()))
  }

  delete(item: ItemId): void {
    this.#items.delete(item)
  }

  /** Returns the number of nodes that reported on an item. */
  reporters(item: ItemId): number {
    return this.#items.get(item)?.size ?? 0
  }

  /** By node, ascending in time, without those that were taken back, and then the first `perHour` of each hour. */
  of(item: ItemId, perHour = REPORTS_PER_HOUR): ReadonlyMap<NodeId, readonly Report[]> {
    const nodes = this.#items.get(item)
    if (!nodes) return new Map()
    const standing = (hours: Hours): readonly Report[] => {
      const undone = hours.get(UNDOS)?.map(({ undoes }) => undoes) ?? []
      return [...hours].flatMap(([hour, reports]) =>
        reports
          .filter(({ id, undoes }) => !undoes && !undone.includes(id))
          .slice(0, hour < UNDOS ? perHour : Infinity),
      )
    }
    return new Map([...nodes].map(([node, hours]) => [node, standing(hours).toSorted(compare)]))
  }

  /** Returns the items with a report that passes a test. */
  itemsWith(isWanted: (report: Report) => boolean): readonly ItemId[] {
    const hasOne = (nodes: ReadonlyMap<NodeId, Hours>): boolean => {
      for (const hours of nodes.values())
        for (const reports of hours.values()) if (reports.some(isWanted)) return true
      return false
    }
    const items: ItemId[] = []
    for (const [item, nodes] of this.#items) if (hasOne(nodes)) items.push(item)
    return items
  }
}

/** Orders records by time, then by id, so that all nodes agree. */
export const compare = (a: Pick<Report, 'hlc' | 'id'>, b: Pick<Report, 'hlc' | 'id'>): number =>
  a.hlc - b.hlc || (a.id < b.id ? -1 : Number(a.id > b.id))

/** A request by node `by` to remove everything by `author`. */
export interface Withdrawal extends Position {
  readonly id: RecordId
  readonly by: NodeId
  readonly author: string
  readonly hlc: number
  readonly undoes?: RecordId | undefined
  readonly reason?: string | undefined
}

export interface DecisionRecord extends Position {
  readonly by: NodeId
  readonly hlc: number
  readonly id: RecordId
  readonly decide: Decision['decide']
  readonly about: string
  readonly ticket?: string | undefined
  readonly claim?: string | undefined
  readonly written?: Written | undefined
  /** Time from which the decision applies. Milliseconds since 1970. */
  readonly since: number
}

/** Withdrawals, blocks, joins, and decisions on guests and former members that are kept per node, of each kind; the newest stay. */
const STATEMENTS_MAX = 4_096
/** Items of one node in one hour that are counted: enough to see a burst. */
export const HOUR_WRITES_MAX = 61
/** Hours per node that are remembered, the latest ones. */
const WRITE_HOURS_MAX = 240

/**
 * The authorship of all items and all records on this node, not yet judged. Adding is idempotent and
 * order-independent.
 */
export class Ledger {
  readonly outcomes = new OutcomeBook()
  readonly erasures = new ErasureBook()
  /** The newest addition of each of this node's items. */
  readonly additions = new Map<ItemId, { readonly hlc: number; readonly record: Addition }>()
  /** The newest decision of each node that a fix was read and is kept. */
  readonly #readings = new Statements<DecisionRecord>()
  readonly #claims = new Claims()
  /** Items that several nodes wrote, by the origins of their versions. */
  readonly #contested = new Map<OriginId, Set<ItemId>>()
  readonly #cards = new Map<NodeId, { readonly hlc: number; readonly certificate: string }>()
  readonly #withdrawals = new Statements<Withdrawal>()
  readonly #blocks = new Statements<DecisionRecord>()
  /** Reviews have no limit: one command may accept all items of a guest. */
  readonly #reviews = new Statements<DecisionRecord>(Infinity)
  readonly #admissions = new Statements<DecisionRecord>()
  /** Joins with a token for members are kept apart, because containers cause thousands. */
  readonly #joins = new Statements<DecisionRecord>()
  readonly #keeps = new Statements<DecisionRecord>()
  /** The highest sequence number of each origin. */
  readonly #last = new Map<OriginId, number>()
  readonly #oldest = new Map<NodeId, number>()
  readonly #names = new Map<NodeId, { readonly hlc: number; readonly name: string }>()
  readonly #writes = new Map<NodeId, Map<number, Set<ItemId>>>()
  readonly #intern = interning()
  #version = 0
  #authorsVersion = 0

  /** Grows with every addition, so that cached conclusions can be checked. */
  get version(): number {
    return this.#version
  }

  /** Grows when the standing of an author may change. Items and outcomes of known authors leave it as it is. */
  get authorsVersion(): number {
    return this.#authorsVersion
  }

  add(revision: Revision): void {
    const claim = claimOf(revision)
    if (claim) this.addClaim(claim)
    else this.#record(revision)
  }

  addClaim(claim: Claim): void {
    const node = this.#seen(claim)
    const held = this.claims(claim.item)
    const own = held.find(({ origin }) => nodeOf(origin) === node)
    this.#noteWrite(node, claim)
    const first = Math.min(claim.hlc, own?.first ?? Infinity)
    const newest = own && !isNewer(claim, own) ? own : claim
    let solutions = own?.solutions
    if (claim.solution !== undefined) {
      solutions ??= new Map()
      solutions.set(claim.solution, Math.min(claim.hlc, solutions.get(claim.solution) ?? Infinity))
    }
    if (own === newest && own.first === first && own.solutions === solutions) return
    const claims = [...held.filter((one) => one !== own), { ...newest, first, ...(solutions && { solutions }) }]
    this.#claims.set(claim.item, claims)
    if (claims.length > 1)
      for (const { origin } of claims)
        this.#contested.set(origin, (this.#contested.get(origin) ?? new Set<ItemId>()).add(claim.item))
    const known = this.#names.get(node)
    if (claim.name !== '' && (!known || claim.hlc > known.hlc))
      this.#names.set(node, { hlc: claim.hlc, name: claim.name })
  }

  /**
   * Forgets the deletions among collected revisions, as a restart does: they would hide a guest's new item with the same
   * id. Returns the items that have versions of other nodes.
   */
  collected(removed: readonly Pick<Revision, 'item' | 'origin' | 'seq'>[]): readonly ItemId[] {
    return removed.flatMap(({ item, origin, seq }) => {
      if (!isItemId(item)) return []
      const held = this.claims(item)
      const left = held.filter((one) => !(one.deleted && one.origin === origin && one.seq === seq))
      if (left.length === held.length) return []
      this.#claims.set(item, left)
      this.#version += 1
      return left.length > 0 ? [item] : []
    })
  }

  /** Replaces the versions and outcomes of these items by those that an erasure has left. */
  replace(items: readonly ItemId[], left: readonly Revision[]): void {
    for (const item of items) {
      this.#claims.set(item, [])
      this.outcomes.delete(item)
      this.additions.delete(item)
    }
    this.#version += 1
    for (const revision of left) this.add(revision)
  }

  /** The newest version by each node that wrote one. */
  claims(item: ItemId): readonly AuthorClaim[] {
    return this.#claims.get(item)
  }
  /** Returns the items that one of these writers wrote, and all that have a source: it may be theirs. */
  writtenOrDerived(isBy: WriterTest): Iterable<ItemId> {
    return this.#claims.writtenOrDerived(isBy)
  }
  /** Returns the items that one of these writers and another node wrote. */
  contestedBy(isBy: WriterTest): readonly ItemId[] {
    return [...new Set([...this.#contested].flatMap(([origin, items]) => (isBy({ origin }) ? [...items] : [])))]
  }
  get authors(): Iterable<NodeId> {
    return this.#oldest.keys()
  }
  nameOf(node: NodeId): string | undefined {
    return this.#names.get(node)?.name
  }
  card(node: NodeId): string | undefined {
    return this.#cards.get(node)?.certificate
  }
  /** Time of a node's oldest revision by its own clock, milliseconds since 1970. */
  oldest(node: NodeId): number | undefined {
    return this.#oldest.get(node)
  }

  /** Returns the position of an origin's last revision. If any revision is beyond the kept work, this one is. */
  lastOf(origin: OriginId): Position {
    return { origin, seq: this.#last.get(origin) ?? 0 }
  }
  /** Returns the work of a node, without private revisions. */
  written(node: NodeId): Written {
    return Object.fromEntries(
      [...this.#last].filter(([origin]) => nodeOf(origin) === node && !isPrivateOrigin(origin)),
    )
  }

  get withdrawals(): Iterable<Withdrawal> {
    return this.#withdrawals.all
  }
  /** Decisions to block or unblock: the newest of each node on each author. */
  get blocks(): Iterable<DecisionRecord> {
    return this.#blocks.all
  }
  /** All decisions on guests, in the order in which they take effect. */
  get admissions(): readonly DecisionRecord[] {
    const all = [...this.#admissions.all, ...this.#joins.all]
    return all.sort((a, b) => a.since - b.since || a.hlc - b.hlc || (a.id < b.id ? -1 : 1))
  }

  /** Decisions to keep or adopt the work of a node, the newest first. */
  get keeps(): readonly DecisionRecord[] {
    return this.#keeps.all.toSorted((a, b) => compare(b, a))
  }

  /** Decisions about one item: the newest of each node. */
  decisionsOn(item: ItemId): readonly DecisionRecord[] {
    return this.#reviews.withKey(item)
  }

  /** Returns the decisions that a fix was read, or is unread again; the newest first. */
  readingsOf(item: ItemId): readonly DecisionRecord[] {
    return this.#readings.withKey(item).toSorted((a, b) => compare(b, a))
  }

  /** Returns the number of items that a node wrote in the hour of this stamp, counted up to HOUR_WRITES_MAX. */
  writesInHourOf(node: NodeId, hlc: number): number {
    return this.#writes.get(node)?.get(hourOf(hlc))?.size ?? 0
  }

  #record(revision: Revision): void {
    const { body, deleted, hlc, item: id, seq } = revision
    if (isItemId(id) || deleted) return
    const node = this.#seen(revision)
    const stamp = { id, hlc, origin: this.#intern(revision.origin), seq }
    const record = readRecord(id, body)
    if (record?.kind !== 'outcome' && record?.kind !== 'addition') this.#authorsVersion += 1
    switch (record?.kind) {
      case 'outcome':
        return this.#outcome(stamp, node, record)
      case 'addition': {
        const isNewest = hlc > (this.additions.get(record.item)?.hlc ?? 0)
        // A peer cannot send a private revision, so only this node's own count.
        if (isNewest && isPrivateOrigin(revision.origin)) this.additions.set(record.item, { hlc, record })
        return
      }
      case 'card': {
        const known = this.#cards.get(node)
        if (!known || hlc > known.hlc) this.#cards.set(node, { hlc, certificate: record.certificate })
        return
      }
      case 'withdrawal': {
        const { author, reason, undoes } = record
        return this.#withdrawals.add(id, { ...stamp, by: node, author, undoes, reason })
      }
      case 'decision':
        return this.#decision(stamp, node, record)
      case undefined:
    }
  }

  #decision(
    stamp: Pick<Report, 'hlc' | 'id' | 'origin' | 'seq'>,
    node: NodeId,
    record: Extract<SwarmRecord, { kind: 'decision' }>,
  ): void {
    const { hlc, id } = stamp
    const { about, claim, decide, since = millisOf(hlc), ticket, written } = record
    if (decide === 'erased') return this.erasures.addApplied(node, written ?? {})
    if (decide === 'erase') {
      const { until = 0, versions = [] } = record
      if (!isItemId(about)) return
      return this.erasures.add({ ...stamp, by: node, item: about, until, versions, written: written ?? {} })
    }
    const decided = { ...stamp, by: node, decide, about, ticket, since, claim, written }
    if (decide === 'read') return this.#readings.add(about, decided)
    if (decide === 'trust' && ticket !== undefined) return this.#joins.add(id, decided)
    if (decide === 'trust' || decide === 'guest') return this.#admissions.add(id, decided)
    if (decide === 'block' || decide === 'unblock') return this.#blocks.add(about, decided)
    if (decide === 'keep' || decide === 'adopt') return this.#keeps.add(`${decide} ${about}`, decided)
    return this.#reviews.add(about, decided)
  }

  #outcome(
    { hlc, id, origin, seq }: Pick<Report, 'hlc' | 'id' | 'origin' | 'seq'>,
    node: NodeId,
    outcome: Outcome,
  ): void {
    const { folded, folded_version: foldedVersion, item, met, note, question, result, solution, verified } = outcome
    const anonymous = outcome.principal === 'anonymous'
    const os = outcome.env?.['os']
    this.outcomes.add(item, {
      id,
      origin,
      seq,
      node,
      hlc,
      at: millisOf(hlc),
      result,
      verified,
      anonymous,
      ...(met ? { met } : {}),
      ...(folded ? { folded } : {}),
      ...(foldedVersion ? { foldedVersion } : {}),
      ...(question ? { question } : {}),
      ...(outcome.project ? { project: outcome.project } : {}),
      ...(os ? { os } : {}),
      ...(note ? { note } : {}),
      ...(solution ? { solution } : {}),
      ...(outcome.undoes ? { undoes: outcome.undoes } : {}),
    })
  }

  #seen({ hlc, origin, seq }: Pick<Revision, 'hlc' | 'origin' | 'seq'>): NodeId {
    this.#version += 1
    if (seq > (this.#last.get(origin) ?? 0)) this.#last.set(origin, seq)
    const node = this.#intern(nodeOf(origin))
    if (millisOf(hlc) < (this.#oldest.get(node) ?? Infinity)) {
      this.#oldest.set(node, millisOf(hlc))
      this.#authorsVersion += 1
    }
    return node
  }

  #noteWrite(node: NodeId, { hlc, item }: Claim): void {
    const hours = this.#writes.getOrInsertComputed(node, () => new Map())
    const hour = hourOf(hlc)
    const items = hours.getOrInsertComputed(hour, () => new Set())
    if (items.size < HOUR_WRITES_MAX) items.add(item)
    if (hours.size > WRITE_HOURS_MAX) hours.delete(Math.min(...hours.keys()))
  }
}

const hourOf = (hlc: number): number => Math.floor(millisOf(hlc) / HOUR_MS)

/** Keeps each node's newest statement for each key, and of these its newest `max`. */
class Statements<One extends Withdrawal | DecisionRecord> {
  readonly #byNode = new Map<NodeId, Map<string, One>>()
  readonly #max: number

  constructor(max = STATEMENTS_MAX) {
    this.#max = max
  }

  add(key: string, one: One): void {
    const held = this.#byNode.getOrInsertComputed(one.by, () => new Map())
    const known = held.get(key)
    if (!known || compare(known, one) < 0) held.set(key, one)
    // Trimming sorts, so it waits for many statements or for a reader.
    if (held.size > 2 * this.#max) this.#trimmed(held)
  }

  get all(): readonly One[] {
    return [...this.#byNode.values()].flatMap((held) => [...this.#trimmed(held).values()])
  }

  withKey(key: string): readonly One[] {
    return [...this.#byNode.values()].flatMap((held) => this.#trimmed(held).get(key) ?? [])
  }

  #trimmed(held: Map<string, One>): ReadonlyMap<string, One> {
    if (held.size > this.#max)
      for (const [key] of [...held].sort(([, a], [, b]) => a.hlc - b.hlc).slice(0, -this.#max)) held.delete(key)
    return held
  }
}
