import {
  assert,
  type Clock,
  type Identity,
  isItemId,
  isPrivateOrigin,
  Limiter,
  type NodeId,
  nodeOf,
  ok,
  type OriginId,
  PAGE_BYTES_MAX,
  PAGE_REVISIONS_MAX,
  privateOriginOf,
  type Result,
  revisionHash,
  type SubjectId,
  utf8Length,
} from '../common/index.ts'
import { HybridClock, millisOf, STAMP_MAX } from './clock.ts'
import { type Contradiction, Contradictions, DeferredRevisions, lostIn, lostMark } from './side-table.ts'
import {
  fromWire,
  type KnowledgeMessage,
  partsOf,
  type ReplicaEffect,
  type SumFor,
  type VectorPart,
} from './messages.ts'
import { Holdings, type HoldingsParts } from './holdings.ts'
import { FLOOR, floorIn, GarbageCollection, type GcWatermark } from './garbage-collection.ts'
import { ORIGIN_REVISIONS_MAX, Pulls } from './pulls.ts'
import { countOf, holds, lastOf, missingFrom, numbersOf, united } from './ranges.ts'
import { type Draft, type Revision, revisionId, type UnsignedRevision } from './revision.ts'
import { signAll, Signatures } from './signatures.ts'
import type { Collected, CommitReport, Numbers, SeqRanges } from './store.ts'
import { Writes } from './writes.ts'

/*
 * The replica core: synchronises this node's revisions with those of its peers.
 *
 * 1. Nothing is sent or acknowledged before it is on disk: `publish` and `settle` follow a successful commit.
 * 2. Each own sequence number is used once: one own batch is in flight at a time, and a failed batch frees its
 *    numbers.
 * 3. A revision counts only with a valid signature of its origin's node; others are dropped and reported.
 * 4. Events change state; only `#evaluate` decides what to pull, and from whom.
 * 5. A lost frame costs time, never data: digests in probes show the difference, and version vectors are exchanged
 *    again.
 * 6. A version has a greater stamp than those it follows, and a record has a greater stamp than this node's earlier
 *    records of its kind.
 */

/** Pending commits at which gossip is dropped. The dropped revisions are pulled later. */
const COMMITS_MAX = 256
/** Pending commits at which pulling pauses: further pages would only queue for the disk. */
const PAGES_MAX = 32
/** Pause of pulls after the store refused a commit, as on a full disk. Ticks. */
const REFUSED_TICKS = 10
/** Shortest interval between two exchanges with one peer, ticks of 100 ms: digests differ briefly at every write. */
const EXCHANGE_TICKS = 10
/** A long version vector is sent less often: this many origins per tick are 75 kB a second. */
const ORIGINS_PER_TICK = 100
/** Shortest interval between two sums for one peer, ticks. */
const CUT_TICKS = 10
/** Interval at which deferred revisions are checked. */
const SWEEP_TICKS = 10
const TICK_MS = 100
/** Rate limit of gossip per origin; revisions beyond it are pulled later, at this node's pace. */
const GOSSIP_LIMIT = { quota: 20_000, windowMs: 10_000 }

export interface ReplicaParts extends HoldingsParts {
  readonly identity: Identity
  readonly origin: OriginId
  /** Part of every revision written here; breaks ties between equal stamps. */
  readonly priority: number
  readonly clock: Clock
  /** Returns whether a node is a full member: no guest, worker or gateway. */
  readonly mayGovern: (node: NodeId) => boolean
  /** Returns whether an erasure covers a revision. Default: none does. */
  readonly isErased?: (revision: Revision) => boolean
}

/** Difference between this node and a peer, in revisions. */
export interface Lag {
  readonly peer: NodeId
  /** Revisions that the peer holds and this node lacks. */
  readonly behind: number
  /** Revisions that this node knows and the peer lacks, by the peer's last report. */
  readonly ahead: number
}

interface Commit {
  readonly revisions: readonly Revision[]
  readonly hashes: ReadonlyMap<Revision, string>
  /** The sequence numbers of `revisions`, which need no pull while they are being written. */
  readonly coming: ReadonlyMap<OriginId, SeqRanges>
}

/** The first characters of an id name its kind. */
const kindOf = (item: SubjectId): string => item.slice(0, 2)
const DECISION = 'd_'
/** The id of a `given` message that answers no request. */
const UNASKED = Number.MAX_SAFE_INTEGER

export class Replica {
  readonly #signatures: Signatures
  readonly #clock: HybridClock
  readonly #holdings: Holdings
  readonly #mayGovern: (node: NodeId) => boolean
  readonly #isErased: (revision: Revision) => boolean
  readonly #pulls = new Pulls((origin) => this.#here(origin))
  /** A flood from one origin must not slow down the others. */
  readonly #gossipLimiter = new Limiter(GOSSIP_LIMIT, { now: () => this.#tick * TICK_MS })
  readonly #deferred: DeferredRevisions
  readonly #contradictions: Contradictions
  readonly #gc: GarbageCollection
  readonly #writes: Writes
  /** Writes under the private origin. */
  readonly #privateWrites: Writes
  /** Pending commits and reads, by token. */
  readonly #commits = new Map<number, Commit>()
  readonly #reads = new Map<number, { readonly to: NodeId; readonly id: number }>()
  readonly #exchanged = new Map<NodeId, number>()
  /** The parts so far of the version vector that each peer is sending. */
  readonly #vectorParts = new Map<NodeId, readonly VectorPart[]>()
  /** The last digest of each peer. */
  readonly #digests = new Map<NodeId, string>()
  /** Tick at which each peer last asked for a sum. Rate-limited, because a sum reads the whole store. */
  readonly #cutAt = new Map<NodeId, number>()
  /** Stamp up to which each peer has collected. */
  readonly #collected = new Map<NodeId, number>()
  /** Ids of own revisions that lost their number. Peers send one several times, and it is written again only once. */
  readonly #lost: Set<string>
  readonly #flooding = new Set<OriginId>()
  /** Greatest stamp of this node's records and of all nodes' decisions, by kind. A new record must be later to win. */
  readonly #recordStamps = new Map<string, number>()
  #origin: OriginId
  readonly #effects: ReplicaEffect[] = []
  #tick = 0
  #nextPullTick = 0
  #token = 0
  #items: number
  #conflicts: number

  /** Closures must not capture `state`: it is large and would stay in memory. */
  constructor(parts: ReplicaParts) {
    const { clock, identity, origin, priority, state } = parts
    const { sideTable } = state
    this.#signatures = new Signatures(identity)
    this.#lost = new Set(lostIn(sideTable))
    this.#origin = origin
    this.#mayGovern = parts.mayGovern
    this.#isErased = parts.isErased ?? (() => false)
    this.#clock = new HybridClock(clock, state.hlcMax, floorIn(sideTable))
    this.#items = state.items
    this.#conflicts = state.conflicts
    const writing = {
      sign: (unsigned: readonly UnsignedRevision[]) => signAll(unsigned, identity),
      stamp: (draft: Draft) => this.#stamp(draft),
      priority,
    }
    this.#writes = new Writes(writing)
    this.#privateWrites = new Writes(writing)
    this.#holdings = new Holdings(identity.self, parts)
    this.#deferred = new DeferredRevisions(sideTable)
    this.#contradictions = new Contradictions(sideTable)
    this.#gc = new GarbageCollection(sideTable)
    for (const record of state.records) this.#noteRecord(record)
  }

  /** Items whose newest version is not a tombstone. */
  get items(): number {
    return this.#items
  }
  /** The item count reported to peers: without private items. */
  get itemsVisible(): number {
    return this.#items - this.#holdings.privateItems
  }
  /** Items with concurrent versions. */
  get conflicts(): number {
    return this.#conflicts
  }
  get origin(): OriginId {
    return this.#origin
  }
  /** Verified revisions with a stamp too far ahead. */
  get deferred(): readonly Revision[] {
    return this.#deferred.all
  }
  get contradictions(): readonly Contradiction[] {
    return this.#contradictions.all
  }
  /** Stamp up to which deleted items were collected here, 0 at first. */
  get collectedUpTo(): number {
    return this.#gc.agreed
  }

  /** Digest of the public revisions, equal exactly for equal sets. 54 characters. */
  get digest(): string {
    return this.#holdings.digest
  }

  /** Number of revisions that connected peers have and this node lacks. */
  get missing(): number {
    return this.#pulls.countMissing()
  }

  /** One entry per connected peer that sent its version vector. */
  get lag(): readonly Lag[] {
    // A peer may have received gossip after it sent its vector.
    return this.#pulls.peers
      .filter((peer) => this.#pulls.hasSentVector(peer))
      .map((peer) => (this.isSame(peer) ? { peer, behind: 0, ahead: 0 } : this.#lagOf(peer)))
  }

  /** True when every connected peer sent its version vector, and this node has all of it. */
  get isCaughtUp(): boolean {
    return this.#pulls.peers.every((peer) => this.#pulls.hasSentVector(peer)) && this.missing === 0
  }

  /** Returns whether a peer's last digest equals this node's. */
  isSame(peer: NodeId): boolean {
    return this.#digests.get(peer) === this.digest
  }

  /** Returns whether the version vectors agree, by the peer's last report. */
  agreesWith(peer: NodeId): boolean {
    if (!this.#pulls.hasSentVector(peer)) return false
    const { ahead, behind } = this.#lagOf(peer)
    return ahead === 0 && behind === 0
  }

  #lagOf(peer: NodeId): Lag {
    const theirs = this.#pulls.of(peer)
    let behind = 0
    for (const origin of this.#pulls.incomplete)
      behind += countOf(missingFrom(this.#here(origin), this.#pulls.live(peer, origin)))
    const ahead = this.#holdings.advertised.have.reduce(
      (sum, [origin, mine]) => sum + countOf(missingFrom(theirs.get(origin) ?? [], mine)),
      0,
    )
    return { peer, behind, ahead }
  }

  /** Returns the elements that may be shown to others. */
  visibleElements(elements: Uint8Array): Uint8Array {
    return this.#holdings.visibleElements(elements)
  }
  get hasWithheld(): boolean {
    return this.#holdings.hasWithheld
  }

  /** Returns the revisions that may be sent to a peer which asked for them by content address. */
  give(revisions: readonly Revision[]): { readonly go: Revision[]; readonly effects: readonly ReplicaEffect[] } {
    const go = this.#sift(revisions)
    return { go, effects: this.#evaluate() }
  }

  /**
   * Accepts revisions that reconciliation found, even under known sequence numbers: the store detects an origin that
   * signed two revisions with one number. Revisions that were collected or erased here stay deleted.
   */
  take(from: NodeId, revisions: readonly Revision[]): readonly ReplicaEffect[] {
    const fresh: (readonly [Revision, string])[] = []
    const watermark = this.#latestWatermark
    for (const revision of revisions) {
      const { hlc, origin, seq } = revision
      if (isPrivateOrigin(origin) || this.#isFlooding(origin)) continue
      if (this.#holdings.isGone('sure', origin, seq) && (hlc <= this.#gc.agreed || this.#isErased(revision))) continue
      // Only the author can tell that a report was wrong; any other peer may have missed the deletion.
      const isFinal = this.#isStale(from) || nodeOf(origin) !== from
      if (hlc <= watermark && isFinal && this.#holdings.isGone('reported', origin, seq)) continue
      // Peers send a lost revision at every connection; committing it would repeat the warning.
      if (this.#lost.size > 0 && this.#lost.has(revisionId(revision))) continue
      const hash = this.#check(from, revision)
      if (hash === undefined) continue
      if (hlc <= STAMP_MAX) fresh.push([revision, hash])
      else if (!holds(this.#deferred.numbers(origin), seq)) this.#defer(revision)
    }
    if (fresh.length > 0) this.#commit(fresh)
    return this.#evaluate()
  }

  /** Fetches again what peers reported as collected. Called when a peer has far more, although the vectors agree. */
  forgetReportedGone(peer: NodeId): readonly ReplicaEffect[] {
    if (this.#isStale(peer)) return []
    this.#holdings.forgetReportedGone()
    this.#pulls.recount(this.#pulls.union().keys())
    this.#effects.push({ do: 'unmark-gone' })
    this.#sendHeads(peer, true)
    return this.#evaluate()
  }

  /** Returns true if a peer has missed the watermark, so that it may hold revisions of deleted items. */
  #isStale(peer: NodeId): boolean {
    return (this.#collected.get(peer) ?? 0) < this.#gc.agreed
  }

  /** The latest watermark that was applied here or by a connected full member, possibly in another swarm. */
  get #latestWatermark(): number {
    return Math.max(this.#gc.agreed, ...[...this.#collected].map(([peer, up]) => (this.#mayGovern(peer) ? up : 0)))
  }

  /** Sets how far this machine's clock is behind the majority, milliseconds. */
  correctClock(ms: number): void {
    this.#clock.correct(ms)
  }

  /** Writes a new revision. A `settle` effect reports that it is on disk, or why not. */
  record(request: number, draft: Draft): readonly ReplicaEffect[] {
    const isPrivate = draft.isPrivate ?? this.#holdings.namesPrivate(draft.item, draft.body)
    const writes = isPrivate ? this.#privateWrites : this.#writes
    writes.add(request, draft)
    return this.#evaluate()
  }

  up(peer: NodeId): readonly ReplicaEffect[] {
    this.#pulls.up(peer)
    this.#sendHeads(peer, false)
    return this.#evaluate()
  }

  down(peer: NodeId): readonly ReplicaEffect[] {
    this.#pulls.down(peer)
    this.#exchanged.delete(peer)
    this.#vectorParts.delete(peer)
    this.#digests.delete(peer)
    this.#collected.delete(peer)
    this.#cutAt.delete(peer)
    for (const [token, read] of this.#reads) if (read.to === peer) this.#reads.delete(token)
    return this.#evaluate()
  }

  tick(): readonly ReplicaEffect[] {
    this.#tick += 1
    for (const peer of this.#pulls.expire(this.#tick))
      this.#effects.push({ do: 'note', level: 'info', text: `${peer} did not send requested revisions in time` })
    if (this.#tick % SWEEP_TICKS === 0) this.#commitDeferred()
    this.#effects.push(
      ...this.#gc.tick({
        collected: (stamp) =>
          [...this.#collected]
            .filter(([peer, up]) => up >= stamp && this.#pulls.hasSentVector(peer) && this.#mayGovern(peer))
            .map(([peer]) => peer),
        goneOf: (peer) => new Map(this.#heldAgainst(peer)),
        leftovers: () => {
          const numbers = this.#pulls.peers.flatMap((peer) => (this.isSame(peer) ? [] : this.#leftovers(peer)))
          const keeper = nodeOf(this.#origin)
          return numbers.length > 0 ? { do: 'drop', numbers, until: this.#latestWatermark, keeper } : null
        },
      }),
    )
    return this.#evaluate()
  }

  /** Returns what a peer reports as collected. Only a full member is believed about the revisions of other nodes. */
  #reportOf(peer: NodeId): Numbers {
    const isMember = this.#mayGovern(peer)
    return [...this.#pulls.goneOf(peer)].filter(
      ([origin]) => !isPrivateOrigin(origin) && (isMember || nodeOf(origin) === peer),
    )
  }

  /** Returns the revisions that this node holds although a peer reports them as collected. */
  #heldAgainst(peer: NodeId): Numbers {
    return this.#reportOf(peer).flatMap(([origin, gone]) => {
      const held = this.#holdings.heldAmong(origin, gone)
      return held.length > 0 ? [[origin, held] as const] : []
    })
  }

  /** Returns the revisions to drop on one peer's report. If their author is connected, only its report counts. */
  #leftovers(peer: NodeId): Numbers {
    return this.#heldAgainst(peer).filter(([origin]) => nodeOf(origin) === peer || !this.#pulls.knows(nodeOf(origin)))
  }

  /** Sets the latest garbage-collection watermark committed through Raft. */
  setWatermark(mark: GcWatermark | null): readonly ReplicaEffect[] {
    return this.#gc.set(mark)
  }

  /** Handles the digest from a peer's probe or probe reply. */
  peerDigest(peer: NodeId, digest: string): readonly ReplicaEffect[] {
    this.#digests.set(peer, digest)
    // With equal digests the peer holds all that this node does, even if its last version vector says less.
    if (digest === this.digest) this.#pulls.addAll(peer, this.#holdings.advertised.have)
    const interval = Math.max(EXCHANGE_TICKS, this.#holdings.advertised.have.length / ORIGINS_PER_TICK)
    const quiet = this.#tick - (this.#exchanged.get(peer) ?? 0) >= interval
    // Without the peer's vector, which may have been lost, this node never counts as caught up.
    const isDue = digest !== this.digest || !this.#pulls.hasSentVector(peer)
    if (isDue && quiet && this.#pulls.knows(peer) && !this.#pulls.isBusy(peer)) this.#sendHeads(peer, true)
    return this.#evaluate()
  }

  receive(from: NodeId, message: Exclude<KnowledgeMessage, { kind: 'cut-sum' | 'given' }>): readonly ReplicaEffect[] {
    switch (message.kind) {
      case 'heads':
        this.#heads(from, message)
        break
      case 'announce':
        this.#pulls.addHave(nodeOf(message.origin), message.origin, 1, message.last)
        if (this.#commits.size < COMMITS_MAX && this.#gossipLimiter.take(message.origin, message.revisions.length).ok)
          this.#accept(from, message.revisions)
        break
      case 'page':
        this.#page(from, message.id, message.revisions)
        break
      case 'pull': {
        if (isPrivateOrigin(message.origin)) break
        const token = ++this.#token
        this.#reads.set(token, { to: from, id: message.id })
        this.#effects.push({ do: 'read', token, origin: message.origin, from: message.from, to: message.to })
        break
      }
      case 'cut':
        this.#cut(from, message.id, message.until)
        break
    }
    return this.#evaluate()
  }

  /** Takes revisions from a backup of this swarm as if a peer had sent them, this node's private ones included. */
  restore(
    revisions: readonly Revision[],
    isOwn: boolean,
  ): { readonly good: number; readonly effects: readonly ReplicaEffect[] } {
    const self = nodeOf(this.#origin)
    const allowed = revisions.filter(({ origin }) => isOwn || !isPrivateOrigin(origin) || nodeOf(origin) === self)
    const good = this.#accept(self, allowed, { withPrivate: true })
    return { good, effects: this.#evaluate() }
  }

  /** Handles the store's answer to a `commit`. */
  committed(token: number, result: Result<CommitReport>): readonly ReplicaEffect[] {
    const commit = this.#commits.get(token)
    assert(commit !== undefined, `an answer to commit ${token}, which was not asked`)
    this.#commits.delete(token)
    if (result.ok) {
      this.#hold(commit, result.value)
      if (result.value.stored.length > 0) this.#effects.push({ do: 'index' })
      this.#reportContradictions(result.value)
    } else this.#nextPullTick = this.#tick + REFUSED_TICKS
    this.#pulls.lookAgain()
    const visible = (revisions: readonly Revision[]): readonly Revision[] => this.#sift(revisions)
    this.#effects.push(...this.#writes.committed(token, result, visible))
    this.#effects.push(...this.#privateWrites.committed(token, result, visible))
    return this.#evaluate()
  }

  /** Handles the store's answer to a `read`. */
  loaded(token: number, result: Result<readonly Revision[]>): readonly ReplicaEffect[] {
    const read = this.#reads.get(token)
    this.#reads.delete(token)
    // A peer that left needs no answer; after a failed read the peer asks again after its time-out.
    if (read && result.ok) this.#send(read.to, { kind: 'page', id: read.id, revisions: this.#sift(result.value) })
    return this.#evaluate()
  }

  /** Handles the store's answer to a `sum`. */
  summed(until: number, to: SumFor, result: Result<string>): readonly ReplicaEffect[] {
    const sum = result.ok ? ok(this.#holdings.visibleSum(result.value, until)) : result
    if (to === null) return this.#gc.summed(sum)
    const answer = sum.ok ? { sum: sum.value, keepsContested: true } : { sum: null, why: 'the disk does not answer' }
    this.#send(to.peer, { kind: 'cut-sum', id: to.id, until, ...answer })
    return this.#evaluate()
  }

  /** Handles the store's answer to a `collect` or a `drop`. */
  collected(result: Result<Collected>): readonly ReplicaEffect[] {
    const { effects, how } = this.#gc.collected(result)
    if (result.ok) {
      this.removed(result.value, how)
      const remove = this.#contradictions.settled(this.#gc.agreed)
      if (remove.length > 0) this.#effects.push({ do: 'side-table', put: [], remove })
    }
    this.#effects.push(...effects)
    return this.#evaluate()
  }

  /** Notes revisions that the store has collected or erased. Their numbers stay known, so they are not fetched again. */
  removed({ conflicts, items, removed }: Collected, how: 'sure' | 'reported'): void {
    this.#holdings.forget(removed, how)
    this.#items = items
    this.#conflicts = conflicts
  }

  /** Called after `renew-origin`: later writes belong to this origin. */
  useOrigin(origin: OriginId): readonly ReplicaEffect[] {
    this.#origin = origin
    return this.#evaluate()
  }

  #evaluate(): readonly ReplicaEffect[] {
    this.#write(this.#writes, this.#origin)
    this.#write(this.#privateWrites, privateOriginOf(this.#origin))
    const room = this.#tick < this.#nextPullTick ? 0 : PAGES_MAX - this.#commits.size
    for (const { peer, pull } of this.#pulls.next(this.#tick, room, (origin) => this.#hereOrComing(origin)))
      this.#send(peer, { kind: 'pull', ...pull })
    return this.#effects.splice(0)
  }

  #write(writes: Writes, origin: OriginId): void {
    if (writes.isBusy) return
    const next = lastOf(this.#holdings.known(origin)) + 1
    const revisions = writes.batch(origin, next, this.#token + 1)
    if (revisions.length > 0) this.#commit(revisions.map((revision) => [revision, revisionHash(revision)]))
  }

  #heads(from: NodeId, message: Extract<KnowledgeMessage, { kind: 'heads' }>): void {
    const [position, count] = message.part ?? [1, 1]
    const parts = [...(position === 1 ? [] : (this.#vectorParts.get(from) ?? [])), message]
    // After a lost part, the vector comes again with the next exchange.
    if (parts.length !== position) return
    if (position < count) return void this.#vectorParts.set(from, parts)
    this.#vectorParts.delete(from)
    const have = fromWire(parts.flatMap((part) => part.have))
    this.#pulls.setHave(from, have, fromWire(parts.flatMap(({ gone = [] }) => gone)))
    const collected = message.collected ?? message.partCollected ?? 0
    if (!this.#collected.has(from)) {
      // Below a watermark, the author may have written a revision again, and deleted and collected its item since.
      const watermark = Math.max(this.#gc.agreed, collected)
      const losers = this.contradictions.flatMap(({ other }) => (other.hlc > watermark ? other : []))
      this.#returnLost(from, losers)
    }
    this.#collected.set(from, collected)
    this.#releaseWithheld(new Map(have))
    this.#exchanged.set(from, this.#tick)
    if (message.reply) this.#sendHeads(from, false)
    this.#checkOwnOrigin()
    this.#learnGone(from)
  }

  /** Revisions that a peer no longer holds, and that no other connected peer holds, need not be fetched. */
  #learnGone(from: NodeId): void {
    const live = this.#pulls.union()
    const numbers: Numbers = this.#reportOf(from)
      .map(([origin, ranges]) => {
        const unknown = missingFrom(this.#hereOrComing(origin), ranges)
        return [origin, missingFrom(live.get(origin) ?? [], unknown)] as const
      })
      .filter(([, ranges]) => ranges.length > 0)
    if (numbers.length === 0) return
    this.#holdings.markGone(numbers)
    this.#pulls.recount(numbers.map(([origin]) => origin))
    this.#effects.push({ do: 'mark-gone', numbers })
  }

  /** Returns the revisions that may go to others; withheld ones are reported and written again. */
  #sift(revisions: readonly Revision[]): Revision[] {
    const { go, held } = this.#holdings.sift(revisions)
    for (const revision of held) {
      this.#warn(
        `${revision.item} contains what newer rules recognise as a secret: this version is not sent to other nodes`,
      )
      this.#effects.push({ do: 'rewrite', revision })
    }
    return go
  }

  #releaseWithheld(theirs: ReadonlyMap<OriginId, SeqRanges>): void {
    const known = this.#holdings.release(theirs)
    if (known > 0) this.#warn(`${known} own revisions with newly recognised secrets are on other nodes already`)
  }

  /** Returns the sequence numbers that are held, collected or deferred. */
  #here(origin: OriginId): SeqRanges {
    return united(this.#holdings.known(origin), this.#deferred.numbers(origin))
  }

  /** Returns the sequence numbers that need no pull: those of `#here`, and those being written to disk. */
  #hereOrComing(origin: OriginId): SeqRanges {
    if (this.#flooding.has(origin)) return [[1, Number.MAX_SAFE_INTEGER]]
    return united(this.#here(origin), this.#coming(origin))
  }

  #coming(origin: OriginId): SeqRanges {
    return [...this.#commits.values()].flatMap(({ coming }) => coming.get(origin) ?? [])
  }

  #page(from: NodeId, id: number, revisions: readonly Revision[]): void {
    const pull = this.#pulls.answered(from, id, this.#tick)
    if (!pull) return
    const wanted = revisions.filter(({ origin, seq }) => origin === pull.origin && pull.from <= seq && seq <= pull.to)
    const good = this.#accept(from, wanted)
    // A peer that did not send what it claimed is not asked again until its next version vector. The first number tells:
    // later ones may be collected, or held here already.
    if (good < revisions.length || !wanted.some(({ seq }) => seq === pull.from)) this.#pulls.forget(from, pull.origin)
  }

  /** Commits revisions that are new and correctly signed. Returns how many were valid, known ones included. */
  #accept(from: NodeId, revisions: readonly Revision[], { withPrivate } = { withPrivate: false }): number {
    const known = new Map<OriginId, SeqRanges>()
    const taken = new Set<string>()
    const fresh: (readonly [Revision, string])[] = []
    let good = 0
    for (const revision of revisions) {
      const { origin, seq } = revision
      if ((isPrivateOrigin(origin) && !withPrivate) || this.#isFlooding(origin)) continue
      const held = known.getOrInsertComputed(origin, () => this.#hereOrComing(origin))
      if (holds(held, seq) || taken.has(`${origin} ${seq}`)) {
        good += 1
        continue
      }
      const hash = this.#check(from, revision)
      if (hash === undefined) continue
      good += 1
      taken.add(`${origin} ${seq}`)
      if (revision.hlc <= STAMP_MAX) fresh.push([revision, hash])
      else this.#defer(revision)
    }
    if (fresh.length > 0) this.#commit(fresh)
    return good
  }

  /** Returns the content address of a revision with a valid signature; reports any other. */
  #check(from: NodeId, revision: Revision): string | undefined {
    const hash = this.#signatures.check(revision)
    if (hash === undefined) this.#warn(`${from} sent a revision of ${revision.item} with a wrong signature; dropped`)
    return hash
  }

  /** Returns true, and warns once, when an origin has reached its limit of revisions. */
  #isFlooding(origin: OriginId): boolean {
    if (this.#flooding.has(origin)) return true
    const held = this.#holdings.held(origin)
    // Counting goes through all ranges, and this runs for every revision.
    if (lastOf(held) < ORIGIN_REVISIONS_MAX || countOf(held) < ORIGIN_REVISIONS_MAX) return false
    this.#flooding.add(origin)
    this.#warn(`${nodeOf(origin)} wrote ${ORIGIN_REVISIONS_MAX} revisions, the maximum: no more are accepted`)
    return true
  }

  #defer(revision: Revision): void {
    const entry = this.#deferred.defer(revision)
    this.#pulls.recount([revision.origin])
    const writer = nodeOf(revision.origin)
    this.#warn(`${writer} wrote ${revision.item} with a time beyond the year 2200; it does not count`)
    if (entry) this.#effects.push({ do: 'side-table', put: [entry], remove: [] })
  }

  /** Commits deferred revisions with a valid stamp. Release 0.1.0 deferred all that were more than a minute ahead. */
  #commitDeferred(): void {
    const waiting = this.#deferred.all.filter(
      ({ hlc, origin, seq }) =>
        hlc <= STAMP_MAX && !this.#coming(origin).some(([from, to]) => from <= seq && seq <= to),
    )
    if (waiting.length > 0) this.#commit(waiting.map((revision) => [revision, revisionHash(revision)]))
  }

  /** Answers a request for the sum up to a stamp, and promises never to write at or below that stamp. */
  #cut(from: NodeId, id: number, until: number): void {
    const refuse = (why: string): void => this.#send(from, { kind: 'cut-sum', id, until, sum: null, why })
    if (this.#tick - (this.#cutAt.get(from) ?? -CUT_TICKS) < CUT_TICKS) return refuse('it was asked a moment ago')
    this.#cutAt.set(from, this.#tick)
    if (millisOf(until) > this.#clock.now) return refuse('that date is in the future')
    if (this.#deferred.all.some(({ hlc }) => hlc <= until)) return refuse('it has deferred revisions of that time')
    if (!this.isCaughtUp) return refuse('it is not in sync yet')
    const floor = this.#clock.neverBelow(until)
    const promise = { kind: 'mark', key: FLOOR, body: String(floor) } as const
    this.#effects.push({ do: 'sum', until, to: { peer: from, id }, promise })
  }

  #stamp({ above, hlc: earlier, item }: Draft): number {
    if (earlier !== undefined) return earlier
    if (isItemId(item)) return this.#clock.stamp(above)
    const hlc = this.#clock.stamp(this.#recordStamps.get(kindOf(item)))
    this.#noteRecord({ hlc, item, origin: this.#origin })
    return hlc
  }

  #noteRecord({ hlc, item, origin }: Pick<Revision, 'hlc' | 'item' | 'origin'>): void {
    const kind = kindOf(item)
    if (isItemId(item) || (kind !== DECISION && nodeOf(origin) !== nodeOf(this.#origin))) return
    this.#recordStamps.set(kind, Math.max(hlc, this.#recordStamps.get(kind) ?? 0))
  }

  #commit(entries: readonly (readonly [Revision, string])[]): void {
    for (const [revision] of entries) {
      this.#clock.observe(revision.hlc)
      this.#noteRecord(revision)
    }
    this.#token += 1
    const revisions = entries.map(([revision]) => revision)
    this.#commits.set(this.#token, { revisions, hashes: new Map(entries), coming: new Map(numbersOf(revisions)) })
    this.#effects.push({ do: 'commit', token: this.#token, revisions })
  }

  #hold({ coming, hashes, revisions }: Commit, { conflicts, displaced, items, stored }: CommitReport): void {
    this.#holdings.hold(stored.map(({ revision }) => [revision, hashes.get(revision) ?? revisionHash(revision)]))
    for (const revision of displaced) this.#holdings.displaced(revision)
    const taken = this.#deferred.taken(revisions)
    this.#pulls.recount(coming.keys())
    if (taken.length > 0) this.#effects.push({ do: 'side-table', put: [], remove: taken })
    this.#items = items
    this.#conflicts = conflicts
  }

  /**
   * Handles origins that signed two revisions with one sequence number, as a machine does that was reset to a snapshot.
   * Only one can keep the number, so the author writes the other again under a new origin.
   */
  #reportContradictions({ displaced, refused, stored }: CommitReport): void {
    if (refused.length + displaced.length === 0) return
    const isOwn = ({ origin }: Revision): boolean =>
      origin === this.#origin || origin === privateOriginOf(this.#origin)
    const pairs = refused.map(({ held, revision }) => [held, revision] as const)
    for (const other of displaced) {
      const now = stored.find(({ revision }) => revision.origin === other.origin && revision.seq === other.seq)
      if (now) pairs.push([now.revision, other])
    }
    for (const [kept, other] of pairs) {
      this.#warn(
        `${nodeOf(kept.origin)} used its number ${kept.seq} for two different revisions; one of them keeps it`,
      )
      // The author may be the only node that sees both. Private revisions and refused writes never left it.
      const isLocal = isPrivateOrigin(other.origin) || this.#writes.isWriting(other)
      const proof = isLocal ? undefined : this.#contradictions.found(kept, other)
      if (proof) this.#effects.push({ do: 'side-table', put: [proof], remove: [] })
    }
    if (pairs.some(([kept]) => isOwn(kept))) this.#effects.push({ do: 'renew-origin' })
    const losers = pairs.map(([, other]) => other)
    this.#writeAgain(losers)
    for (const peer of this.#pulls.peers) this.#returnLost(peer, losers)
  }

  /** Writes this node's revisions again that lost their number, except those that one of the others replaces. */
  #writeAgain(losers: readonly Revision[]): void {
    // The caller of a refused write gets an error instead.
    const own = losers.filter(
      (one) =>
        nodeOf(one.origin) === nodeOf(this.#origin) && !isPrivateOrigin(one.origin) && !this.#writes.isWriting(one),
    )
    const replaced = new Set(own.flatMap(({ follows = [] }) => follows))
    for (const revision of own) {
      const id = revisionId(revision)
      if (this.#lost.has(id)) continue
      this.#lost.add(id)
      const put = [lostMark(id)]
      this.#effects.push(
        replaced.has(id) ? { do: 'side-table', put, remove: [] } : { do: 'write-again', revision, put },
      )
    }
  }

  /** Sends a peer its revisions that lost their number. No store holds them, so it cannot fetch them. */
  #returnLost(peer: NodeId, losers: readonly Revision[]): void {
    const left = losers.filter(({ origin }) => nodeOf(origin) === peer && !isPrivateOrigin(origin))
    while (left.length > 0) {
      let bytes = 0
      const end = left.findIndex((one) => (bytes += utf8Length(JSON.stringify(one))) > PAGE_BYTES_MAX)
      const lost = left.splice(0, Math.min(end < 0 ? Infinity : Math.max(1, end), PAGE_REVISIONS_MAX))
      this.#send(peer, { kind: 'given', id: UNASKED, covered: 0, revisions: [], lost })
    }
  }

  #warn(text: string): void {
    this.#effects.push({ do: 'note', level: 'warn', text })
  }

  #sendHeads(peer: NodeId, reply: boolean): void {
    this.#exchanged.set(peer, this.#tick)
    const { advertised } = this.#holdings
    const parts = partsOf(advertised.have, advertised.gone, this.#pulls.of(peer))
    const collected = this.#gc.agreed
    const watermark = parts.length > 1 ? { partCollected: collected } : { collected }
    for (const [at, part] of parts.entries())
      this.#send(peer, {
        kind: 'heads',
        ...part,
        ...(collected > 0 ? watermark : {}),
        reply: reply && at === parts.length - 1,
        ...(parts.length > 1 ? { part: [at + 1, parts.length] } : {}),
      })
  }

  #send(to: NodeId, message: KnowledgeMessage): void {
    this.#effects.push({ do: 'send', to, message })
  }

  /**
   * Detects that this node's files are an old copy: peers know revisions of its origin that it lacks. To avoid
   * reusing sequence numbers it switches to a new origin, and pulls the missing revisions like any others.
   */
  #checkOwnOrigin(): void {
    const theirs = this.#pulls.known(this.#origin)
    if (missingFrom(this.#hereOrComing(this.#origin), theirs).length === 0) return
    this.#warn('peers have items of this node that its own files lack: it continues with a new number series')
    this.#effects.push({ do: 'renew-origin' })
  }
}
