import type { Evidence, Fix, ItemTrust } from '../../answer/schemas/index.ts'
import {
  type Clock,
  DAY_MS,
  isItemId,
  type ItemId,
  type NodeId,
  nodeOf,
  ok,
  PAGE_BYTES_MAX,
  readJson,
  RecentMap,
  type RecordId,
  roundedScore,
  shortHash,
  type Steps,
  waitFor,
} from '../../common/index.ts'
import { inbound } from '../../privacy/safety/index.ts'
import { type ConfirmedSample, FAILED_BEFORE, KNOWN_MIN } from '../../resolve/index.ts'
import { type Admission, type Certificate, mayAdmit } from '../../swarm/admission/index.ts'
import type { FoundItem, NodeResult } from '../../swarm/router/index.ts'
import {
  type Claim,
  isNewer,
  type Item,
  type KnowledgeStore,
  newRecordId,
  type Revision,
  type StoredRevision,
  type StoreState,
  type SwarmRecord,
} from '../index.ts'
import {
  type AuthorFacts,
  Authors,
  errorsTried,
  evidenceText,
  hasFailedFor,
  type InProject,
  isReportedToFail,
  Judge,
  Ledger,
  notesOn,
  type TriedErrors,
  newestOf,
  type PeopleHelped,
  type ItemState,
  peopleHelped,
  UNTRIED,
  type Verdict,
  type Written,
} from '../trust/index.ts'
import { type AnswerRecord, Receipts } from './receipts.ts'

/** Size of the cache of conflict counts. */
const ITEMS_MAX = 1_000
/** Lifetime of a cached count, milliseconds. Trust in an author may change without a new version. */
const KEPT_MS = 60_000

type WriterPosition = Pick<Claim, 'origin' | 'seq'>
interface AuthorCount {
  readonly count: number
  readonly standing: WriterPosition | undefined
  readonly at: number
}

/**
 * Caches each item's number of conflicting versions. Counting reads all versions, so an author who writes many could
 * slow this node down.
 */
export class CopyCounts {
  readonly #counts = new RecentMap<ItemId, AuthorCount>(ITEMS_MAX)

  known(item: ItemId, standing: WriterPosition | undefined, now: number): number | undefined {
    const counted = this.#counts.get(item)
    if (!counted || now - counted.at >= KEPT_MS || !isSame(counted.standing, standing)) return undefined
    return counted.count
  }

  note(item: ItemId, counted: AuthorCount): void {
    this.#counts.set(item, counted)
  }

  /** Forgets the counts of items that were stored, or whose authors count differently. */
  learn(revisions: readonly Pick<Revision, 'item'>[]): void {
    for (const { item } of revisions) if (isItemId(item)) this.#counts.delete(item)
  }
}

const isSame = (a: WriterPosition | undefined, b: WriterPosition | undefined): boolean =>
  a?.origin === b?.origin && a?.seq === b?.seq

/** External inputs, all optional. */
export interface TrustParts {
  /** Facts from admission. By default each node is its own owner, and has been a member since its oldest record. */
  readonly facts?: AuthorFacts
  /** This machine's system, as Node.js names it. Outcomes on other systems weigh less. */
  readonly os?: string
  /** Answers that earlier processes of this node gave. */
  readonly shown?: readonly AnswerRecord[]
  readonly keepShown?: (shown: AnswerRecord) => void
  /** This node's certificate. It is recorded with the node's first contribution. */
  readonly card?: () => string
}

/**
 * authorFacts returns what admission knows about authors, from the certificates of nodes that this one has met and from
 * those that others published (cards). An expired certificate still gives the owner and the admission date.
 */
export function authorFacts(admission: Admission): AuthorFacts {
  const cards = new Map<NodeId, { readonly card: string; readonly certificate: Certificate | undefined }>()
  const fromCard = (node: NodeId, card: string): Certificate | undefined => {
    const known = cards.get(node)
    if (known?.card === card) return known.certificate
    const certificate = admission.authority.remembered(node, readJson(card))
    cards.set(node, { card, certificate })
    return certificate
  }
  return (node, card) => {
    const own = admission.certificate
    const certificate =
      node === own.node
        ? own
        : (admission.certificateOf(node) ?? (card === undefined ? undefined : fromCard(node, card)))
    const revoked = admission.authority.revokedAt(node)
    if (!certificate)
      return revoked === undefined
        ? undefined
        : { owner: node, admitted: 0, standing: 'revoked', mayAdmit: false, revoked }
    const { admitted, issuer, mandates, name, owner, roles } = certificate
    // A renewed certificate is self-issued; its delegation names the node that admitted it.
    const host = issuer === node ? mandates.at(-1)?.by : issuer
    const common = { owner, admitted, name, host, mayAdmit: mayAdmit(roles) }
    if (node === own.node) return { ...common, standing: 'local' }
    if (revoked !== undefined) return { ...common, standing: 'revoked', revoked }
    return { ...common, standing: owner === own.owner ? 'same-owner' : 'member' }
  }
}

/** trustParts adds the certificates of admission. */
export const trustParts = (admission: Admission | undefined, trust: TrustParts = {}): TrustParts =>
  admission ? { facts: authorFacts(admission), card: () => JSON.stringify(admission.certificate), ...trust } : trust

interface TrustServiceParts {
  readonly self: NodeId
  readonly clock: Clock
  readonly state: StoreState
  readonly trust: TrustParts
}

/** States of an item whose author does not count here. */
export const EXCLUDED: ReadonlySet<ItemState> = new Set(['withdrawn', 'blocked', 'quarantined'])

/** Period of `helped`. Milliseconds. */
const HELPED_MS = 7 * DAY_MS
/**
 * Cache lifetime of `helped`, milliseconds. Counting takes 100 ms with 100,000 items, and a dashboard asks every 3 s.
 */
const HELPED_KEPT_MS = 10_000

/** Most that outcomes add to or take from the weight of a match, as a share of it. */
const OUTCOMES_SHARE = 0.15

/** An item that comes with the program. */
export interface BuiltInItem {
  readonly id: ItemId
  readonly item: Item
  /** Its message has many unrelated causes, so it is never known. */
  readonly general?: true | undefined
  /** It was tried on a small project. */
  readonly verified?: true | undefined
  /** Other names of a guide's goal. */
  readonly also?: readonly string[]
}

/** A match with the judgement of its item. */
export interface WeightedMatch {
  readonly match: FoundItem
  readonly verdict: Verdict
  /** Confidence times belief, adjusted by the outcomes; the order of an answer. */
  readonly weight: number
  /** `unconfirmed`: the same problem, but no credible node has confirmed the item. */
  readonly band: FoundItem['band'] | 'unconfirmed'
  /** Present for an item that comes with the program. */
  readonly builtIn?: BuiltInItem
}

/** This node's judgement of authors and items, and the answers it gave. */
export class TrustService {
  readonly ledger = new Ledger()
  readonly authors: Authors
  readonly judge: Judge
  /** Maps each held guest item to the confirmed item that it contradicts. */
  readonly collisions = new Map<ItemId, ItemId>()
  readonly receipts: Receipts
  readonly copies = new CopyCounts()
  readonly #clock: Clock
  readonly #self: NodeId
  readonly #card: (() => string) | undefined
  #helped: { readonly at: number; readonly found: PeopleHelped | undefined } | undefined
  /** The last count of `hidden`, and its inputs. Counting takes up to 50 ms with 100,000 items. */
  #hidden = { of: '', count: 0 }
  #answers = 0
  #records = 0
  /** The `#standingKey` of each author at the last call of `shifted`. */
  readonly #standings = new Map<NodeId, string>()
  #shiftedIn: object | undefined

  constructor({ clock, self, state, trust }: TrustServiceParts) {
    for (const claim of state.claims) this.ledger.addClaim(claim)
    for (const record of state.records) this.ledger.add(record)
    const { facts = this.#defaultFacts, keepShown = () => {}, shown = [] } = trust
    this.authors = new Authors({ self, ledger: this.ledger, facts })
    this.judge = new Judge(this.ledger, this.authors, this.collisions, trust.os)
    this.receipts = new Receipts(shown, keepShown)
    this.#clock = clock
    this.#self = self
    this.#card = trust.card
    // The items of excluded authors are indexed again after each start: the exclusion may have arrived just before it.
    for (const node of this.ledger.authors)
      if (!this.authors.isExcluded(node, this.now)) this.#standings.set(node, this.#standingKey(node))
  }

  get now(): number {
    return this.#clock.now()
  }

  learn(revisions: readonly Revision[]): void {
    for (const revision of revisions) this.ledger.add(revision)
    this.copies.learn(revisions)
  }

  /** The certificate to publish; undefined if the swarm already has it. */
  get newCard(): string | undefined {
    const card = this.#card?.()
    return card === this.ledger.card(this.#self) ? undefined : card
  }

  verdict(item: ItemId, project?: InProject): Verdict {
    return this.judge.verdict(item, this.now, project)
  }

  /** Other people whom this owner's items helped in the last seven days. */
  get helped(): PeopleHelped | undefined {
    const { now } = this
    const age = now - (this.#helped?.at ?? -Infinity)
    if (age < 0 || age >= HELPED_KEPT_MS)
      this.#helped = { at: now, found: peopleHelped(this.judge, now - HELPED_MS, now) }
    return this.#helped?.found
  }

  /** Number of items that stay visible because the author of their deletion does not count here. */
  get revived(): number {
    const isDeleted = (claim?: { readonly deleted: boolean }): number => Number(claim?.deleted ?? false)
    const gain = (item: ItemId): number =>
      isDeleted(newestOf(this.ledger.claims(item))) - isDeleted(this.present(item))
    const { authors, ledger, now } = this
    const contested = ledger.contestedBy(
      (one) => this.isByExcluded(one) || authors.isByGuest(ledger.lastOf(one.origin), now),
    )
    return contested.reduce((sum, item) => sum + gain(item), 0)
  }

  /** Number of items that are hidden because an author is revoked, blocked or withdrawn. */
  get hidden(): number {
    const { authors, judge, ledger, now } = this
    const excluded = new Set([...ledger.authors].filter((node) => authors.isExcluded(node, now)))
    if (excluded.size === 0) return 0
    const isBy = (claim: Pick<Claim, 'origin'>): boolean => excluded.has(authors.of(claim))
    const isHidden = (item: ItemId): boolean => {
      const claim = judge.standingClaim(item, now)
      if (!claim || claim.deleted) return false
      return isBy(claim) || (claim.derived.length > 0 && EXCLUDED.has(judge.verdict(item, now).state))
    }
    const of = [ledger.version, ...excluded].join()
    if (this.#hidden.of !== of)
      this.#hidden = { of, count: [...ledger.writtenOrDerived(isBy)].filter(isHidden).length }
    return this.#hidden.count
  }

  /** Returns the present version of an item, as the ledger knows it; undefined for an unknown item. */
  present(item: ItemId): ReturnType<Judge['standingClaim']> {
    return this.judge.standingClaim(item, this.now)
  }

  /** Position of the present version, when several nodes wrote the item. */
  standing(item: ItemId): Claim | undefined {
    return this.isContested(item) ? this.present(item) : undefined
  }

  /**
   * Reads the current version of each item. That is not the newest one if its author does not count here. Items whose
   * version cannot be read are left out.
   */
  *heads(store: Pick<KnowledgeStore, 'heads' | 'range'>, items: readonly ItemId[]): Steps<readonly StoredRevision[]> {
    const heads: StoredRevision[] = []
    if (items.length === 0) return heads
    for (const head of yield* waitFor<readonly StoredRevision[]>((done) => store.heads(items, done))) {
      const { item, origin } = head.revision
      const place = isItemId(item) ? this.standing(item) : undefined
      // Compares nodes, because the ledger may name a revision that lost its number to one of another item.
      const isStanding = !place || nodeOf(place.origin) === nodeOf(origin)
      const revision = isStanding
        ? head.revision
        : yield* waitFor<Revision | undefined>((done) =>
            store.range(place.origin, place.seq, place.seq, PAGE_BYTES_MAX, (found) =>
              done(ok(found.ok ? found.value[0] : undefined)),
            ),
          )
      if (revision?.item === item) heads.push({ row: head.row, revision })
    }
    return heads
  }

  /** Returns true for a version whose author is revoked, withdrawn or blocked. */
  isByExcluded(version: Pick<Claim, 'origin'>): boolean {
    return this.authors.isExcluded(this.authors.of(version), this.now)
  }

  /** Returns true for a version or an outcome that an erasure covers. */
  isErased(revision: Revision): boolean {
    return this.authors.isErased(revision, this.now)
  }

  /** Returns true if several nodes wrote versions of an item. */
  isContested(item: ItemId): boolean {
    return this.ledger.claims(item).length > 1
  }

  /** Returns the work of each author that counts as a member's; null for a revoked author. Guests are left out. */
  trustedWork(): Readonly<Record<string, Written | null>> {
    const { authors, ledger, now } = this
    const workOf = (node: NodeId): Written | null =>
      authors.isQuarantined(node, now) ? null : (authors.kept(node, now) ?? ledger.written(node))
    const known = [...ledger.authors].filter(
      (node) => authors.isQuarantined(node, now) || !authors.isGuest(node, now),
    )
    return Object.fromEntries(known.map((node) => [node, workOf(node)]))
  }

  /** Items whose newest version is a guest's proposal, by id. */
  proposals(): readonly ItemId[] {
    const { authors, ledger, now } = this
    const isProposal = (item: ItemId): boolean => {
      const present = this.present(item)
      return ledger.claims(item).some((claim) => isNewer(claim, present ?? claim) && authors.isByGuest(claim, now))
    }
    return ledger
      .contestedBy(({ origin }) => authors.isByGuest(ledger.lastOf(origin), now))
      .filter(isProposal)
      .sort()
  }

  /** Judges the items of matches, each once. `projectOf` returns the asker's project as it relates to an item. */
  judged(matches: readonly FoundItem[], projectOf?: (item: ItemId) => InProject | undefined) {
    const all = matches.map((match) => this.#weighed(match, projectOf?.(match.item)))
    const same = all.filter(({ match }) => match.confidence >= KNOWN_MIN)
    return {
      /** Matches that may be offered: the known ones first, then by weight. */
      offered: inState(all.toSorted(byBandThenWeight), 'offered'),
      /** Matches for the same problem that failed too often (`failing`) or await review (`held`). */
      failing: inState(same, 'failing'),
      held: inState(same, 'review'),
    }
  }

  /** Returns the matches that may be offered, the most credible first. */
  weigh(matches: readonly FoundItem[]): readonly WeightedMatch[] {
    return this.judged(matches).offered
  }

  #weighed(match: FoundItem, project: InProject | undefined): WeightedMatch {
    const verdict = this.verdict(match.item, project)
    const isSame = match.confidence >= KNOWN_MIN
    // Belief moves only with many outcomes, but one is enough to choose between two fixes for the same problem.
    const { all, good } = verdict.tally.known
    const factor = isSame ? 1 + (OUTCOMES_SHARE * (2 * good - all)) / (all + 1) : 1
    const weight = roundedScore(match.confidence * verdict.belief * factor)
    return { match, verdict, weight, band: match.band === 'known' && !verdict.confirmed ? 'unconfirmed' : match.band }
  }

  /**
   * Returns whether a peer's search went by the same trust as this node's. A peer leaves out the authors that it has
   * blocked, and an item that only the peer trusts, such as a guest's own, lowers the confidence of the others.
   */
  judgesAlike({ found, node }: NodeResult): boolean {
    const { authors, ledger, now } = this
    const { owner } = authors.fact(node, now)
    const decisions = [...ledger.blocks].filter(({ by }) => authors.fact(by, now).owner === owner)
    const newest = new Map(decisions.sort((a, b) => a.hlc - b.hlc).map(({ about, decide }) => [about, decide]))
    const hasBlocks = !authors.isOwn(node, now) && [...newest.values()].includes('block')
    return !hasBlocks && found.every(({ item }) => this.verdict(item).confirmed)
  }

  /** Returns the errors that an item was tried against. */
  tried(item: ItemId): TriedErrors {
    return errorsTried(this.authors, item, this.now, this.solutionOf(item))
  }

  /** Returns true if another item was folded into this one. */
  hasFolds(item: ItemId): boolean {
    return this.authors.reportsOn(item, this.now).some(({ folded }) => folded)
  }

  /** Marks the possible matches that did not help against the question with this checksum. */
  withFailures(matches: readonly FoundItem[], question: string): readonly FoundItem[] {
    return matches.map((match) => {
      const { band, differs, item } = match
      if (band === 'known' || differs.includes(FAILED_BEFORE)) return match
      const hasFailed = hasFailedFor(question, this.authors, item, this.now, this.solutionOf(item))
      return hasFailed ? { ...match, differs: [FAILED_BEFORE, ...differs] } : match
    })
  }

  /** Returns the notes of those who tried an item, redacted. A note that seems to instruct agents is left out. */
  notes(item: ItemId): NonNullable<ItemTrust['notes']> {
    return notesOn(this.authors, item, this.now, this.solutionOf(item)).flatMap(({ at, node, note, result }) => {
      const { suspicious, value } = inbound({ by: this.authors.nameOf(node, this.now) ?? null, note })
      return suspicious.length > 0 ? [] : [{ ...value, result, at }]
    })
  }

  /** Returns the id of an item's present solution; undefined for its first one. */
  solutionOf(item: ItemId): string | undefined {
    return this.present(item)?.solution
  }

  /** Returns the items to reindex because an author started or stopped counting since the last call. */
  shifted(): readonly ItemId[] {
    const changed = this.#changedAuthors()
    if (changed.size === 0) return []
    const contested = this.ledger.contestedBy(({ origin }) => changed.has(nodeOf(origin)))
    this.copies.learn(contested.map((item) => ({ item })))
    return [
      ...this.ledger.outcomes.itemsWith(({ met, node }) => met !== undefined && changed.has(node)),
      ...contested,
    ]
  }

  /** A new author counts as changed: its revisions may have been indexed before its certificate arrived. */
  #changedAuthors(): ReadonlySet<NodeId> {
    const { authors, now } = this
    const changed = new Set<NodeId>()
    const generation = authors.generation(now)
    if (generation === this.#shiftedIn) return changed
    this.#shiftedIn = generation
    for (const node of this.ledger.authors) {
      const key = this.#standingKey(node)
      if (this.#standings.get(node) === key) continue
      this.#standings.set(node, key)
      changed.add(node)
    }
    return changed
  }

  /** Returns a text that changes when the revisions of an author count differently. */
  #standingKey(node: NodeId): string {
    const { authors, now } = this
    return JSON.stringify([authors.isExcluded(node, now), authors.isGuest(node, now), authors.kept(node, now)])
  }

  /** Records an answer and returns its receipt. */
  show(
    shown: readonly Pick<Fix, 'band' | 'id'>[],
    { agent, project, via }: Pick<AnswerRecord, 'agent' | 'project' | 'via'>,
    { met, question }: { readonly met?: ConfirmedSample | undefined; readonly question?: string | undefined } = {},
  ): string {
    this.#answers += 1
    const at = this.now
    const items = shown.map(({ id }) => id)
    const possible = shown.filter(({ band }) => band === 'similar').map(({ id }) => id)
    const receipt = `r_${shortHash(JSON.stringify([this.#self, at, this.#answers, items]), 16)}`
    const solutions = items.map((item) => this.solutionOf(item) ?? '')
    const more = {
      ...(solutions.some(Boolean) ? { solutions } : {}),
      ...(possible.length > 0 ? { possible, ...(question ? { question } : {}) } : {}),
      ...(met ? { met } : {}),
      ...(project ? { project } : {}),
    }
    this.receipts.add({ receipt, at, via, ...(agent === undefined ? {} : { agent }), items, ...more })
    return receipt
  }

  newRecordId(kind: SwarmRecord['kind']): RecordId {
    this.#records += 1
    return newRecordId(kind, [this.#self, this.now, this.#records])
  }

  readonly #defaultFacts: AuthorFacts = (node) =>
    node === this.#self
      ? { owner: node, admitted: 0, standing: 'local', mayAdmit: true }
      : { owner: node, admitted: this.ledger.oldest(node) ?? this.now, standing: 'member', mayAdmit: true }
}

const inState = (all: readonly WeightedMatch[], state: Verdict['state']): readonly WeightedMatch[] =>
  all.filter(({ verdict }) => verdict.state === state)

const byBandThenWeight = (a: WeightedMatch, b: WeightedMatch): number =>
  Number(b.band === 'known') - Number(a.band === 'known') || b.weight - a.weight

/** A built-in item is reviewed with the program, so outcomes are only its evidence. A process without a node has none. */
export const builtInVerdict = (id: ItemId, trust: TrustService | undefined): Verdict => ({
  state: 'offered',
  why: null,
  standing: 'local',
  belief: 1,
  confirmed: true,
  author: null,
  tally: trust?.verdict(id).tally ?? UNTRIED,
})

export const roundedBelief = ({ belief }: Verdict): number => roundedScore(belief)

export function evidenceOf(verdict: Verdict): Evidence {
  const { count, guests, inapplicable, verifiedAt } = verdict.tally
  return { text: evidenceText(verdict), ...count, inapplicable, newcomers: guests, verified: verifiedAt ?? null }
}

export const trustOf = (verdict: Verdict): ItemTrust => ({
  state: verdict.state,
  why: verdict.why,
  author: verdict.standing,
  belief: roundedBelief(verdict),
  confirmed: verdict.confirmed,
  ...(isReportedToFail(verdict.tally) && { failed: true }),
  evidence: evidenceOf(verdict),
})
