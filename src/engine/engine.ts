import { LeaderReporter, leaderView, LearnedReporter, reportConflicts, Stage, syncStatus } from './node-status.ts'
import { trustParts, TrustService } from './trust-service.ts'
import {
  BoundedQueue,
  type Done,
  failed,
  ITEM_BYTES_MAX,
  type ItemId,
  type NodeId,
  ok,
  PAGE_BYTES_MAX,
  readJson,
  type Result,
  type Steps,
  SwarmError,
  toPromise,
  unreachable,
  waitFor,
} from '../common/index.ts'
import { plainDeep } from '../safety/index.ts'
import {
  type Collected,
  type CommitReport,
  type GivenPage,
  Replica,
  type StoredRevision,
  type StoreState,
} from '../knowledge/index.ts'
import type { PeopleHelped } from '../knowledge/trust/index.ts'
import type { StoredAdmission } from '../cluster/admission/index.ts'
import { Coordinator, type GroupMember, nodeOfMember, patternsIn } from '../cluster/leadership/index.ts'
import { isGone, type Member, Members, type Role } from '../cluster/membership/index.ts'
import { type NodeView, Router } from '../router/index.ts'
import { decode, type Decoded, encode, isFor, isRoutine, streamClassOf } from './wire.ts'
import { guestDecision } from './admitting.ts'
import { AnswerCache } from './answer-cache.ts'
import { type Effect, ItemQueue, type RequestContext, type Restored, type RestoreInput } from './request-context.ts'
import { PeerRateLimiter } from './peer-rate-limiter.ts'
import { Backlog } from './catch-up.ts'
import { Collisions } from './collisions.ts'
import { Eraser } from './eraser.ts'
import { repairFolds } from './folds.ts'
import { guideForPeer } from './guide.ts'
import { decideGuest, writeCard } from './outcomes.ts'
import { answer, type RequestMap, isAboutTasks, type Request } from './requests.ts'
import { resolveForPeer } from './resolve.ts'
import { ban, redeem, sendCommand } from './swarm-requests.ts'
import { Indexer, withoutGaps } from './indexer.ts'
import { createTasks } from './task-requests.ts'
import type { TaskService } from '../router/tasks/index.ts'
import { mayReplicate, rewrite, writeAgain } from './rewrites.ts'
import { countExcludedConflicts } from './versions.ts'
import { type Beat, BEAT_MS } from './ticker.ts'
import type { EngineParts } from './parts.ts'
import { type ElementPage, Reconciler, saltFrom, type StoreAnswer } from '../knowledge/reconcile/index.ts'
import { SwarmJobs } from './swarm-jobs.ts'
import { RequestRunner } from './request-runner.ts'
import { EmbeddingIndexer } from './embedding-indexer.ts'
import { Scopes, SWARM_WIDE } from './scopes.ts'
import { purgedNote, reportPurges } from './purges.ts'

/*
 * The event loop. It takes one input from the inbox, hands it to the cores, and performs the effects that they return,
 * in their order. Production and simulation run this code with different ports.
 */

/** Inbox size. Beyond it, packets are dropped (the cores retry) and requests are refused. */
const INBOX_MAX = 20_000

/** Indexing pauses while more revisions than this are missing, so that they arrive sooner. */
const INDEX_PAUSE_MISSING = 1_000
/** Minimum interval between on-demand probes of all nodes, however many users watch. Ticks. */
const PROBE_TICKS = 15
/** Interval at which the leader checks the roster for revoked members. Ticks. */
const BAN_TICKS = 10
/** Interval for recounting `revived`, which is part of the item count in probes, and the distrusted authors. Ticks. */
const COUNT_TICKS = 10
/** Delay before a test write after a failed write. Without the test, an idle node would stay `degraded`. Ticks. */
const TEST_WRITE_TICKS = 50
/** Interval for saving the state of admission again after a failure. Ticks. */
const SAVE_TICKS = 10
/** Time without work after which a node is idle. Ticks. */
const IDLE_TICKS = 20
const PRIORITY: Readonly<Record<Role, number>> = { leader: 100, backup: 80, auto: 50, gateway: 10, worker: 1 }

export type Input =
  /** `lateMs`: how long a blocked event loop delayed the tick. */
  | { readonly kind: 'tick'; readonly lateMs?: number }
  /** Ticks of 10 ms for coordination; see `Ticker`. */
  | ({ readonly kind: 'beat' } & Beat)
  /** A user wants an up-to-date view of the members. */
  | { readonly kind: 'look' }
  /** A user wants an up-to-date view of the leader. */
  | { readonly kind: 'wake' }
  | { readonly kind: 'up'; readonly peer: NodeId }
  | { readonly kind: 'down'; readonly peer: NodeId; readonly why: string }
  /** The peer's host refuses connections, so its process has ended. */
  | { readonly kind: 'refused'; readonly peer: NodeId }
  | { readonly kind: 'frame'; readonly peer: NodeId; readonly frame: Uint8Array }
  | { readonly kind: 'request'; readonly request: Request; readonly settle: Done<unknown> }
  /** The reply of a port; `take` hands it to the caller. */
  | { readonly kind: 'reply'; readonly take: () => void }

const isTime = ({ kind }: Input): boolean => kind === 'tick' || kind === 'beat'

export type NodeStatus = Readonly<ReturnType<Engine['status']>>

export class Engine {
  readonly #parts: EngineParts
  readonly #members: Members
  readonly #replica: Replica
  readonly #reconciler: Reconciler
  /** Last time a connected peer had the same digest, milliseconds since 1970. */
  #equalAt: number | null = null
  readonly #trust: TrustService
  readonly #runner = new RequestRunner((take) => this.#enqueue(take))
  /** Runs task requests separately, so that callers waiting for a task do not count as load. */
  readonly #taskRunner = new RequestRunner((take) => this.#enqueue(take))
  /** Context of the functions that answer requests. */
  readonly #context: RequestContext
  /** Callers waiting for a version to reach the disk, by the request number given to the replica. */
  readonly #writes = new Map<number, Done<StoredRevision>>()
  /** Callers that wait for a commit, by its token. */
  readonly #commits = new Map<number, Done<CommitReport>>()
  readonly #collisions: Collisions
  readonly #indexer: Indexer
  readonly #eraser: Eraser
  readonly #embeddings: EmbeddingIndexer
  readonly #coordinator: Coordinator
  readonly #jobs: SwarmJobs
  readonly #learned: LearnedReporter
  readonly #router: Router
  readonly #tasks: TaskService
  readonly #inbox = new BoundedQueue<Input>(INBOX_MAX)
  readonly #limiter = new PeerRateLimiter()
  readonly #backlog = new Backlog()
  #running = false
  #stopped = false
  /** The exception that ended the engine. */
  #fault: { readonly error: unknown } | undefined
  #ticks = 0
  #nextProbeTick = 0
  /** The last tick with an input or an effect that an idle node does not have. */
  #workedTick = 0
  #lastWrite = 0
  /** Increases when an item is stored or indexed. */
  #version = 0
  #storedRow: number
  /** `#storedRow` at the last tick. Trust changes with stored records, and otherwise rarely. */
  #checkedRow = -1
  #revived = 0
  #excludedConflicts = { count: 0, isOutdated: true }
  /** True if a deletion was stored since the last search for folds to repair. */
  #hasNewDeletion = true
  readonly #leaderReporter = new LeaderReporter()
  readonly #stage: Stage
  #storeFailure: string | null = null
  #testWriteTick = Infinity
  /** The state of admission, while the disk refuses it. */
  #unsaved: { readonly kept: StoredAdmission; readonly error: SwarmError } | undefined

  /** `state`: the store's content at opening. It is not retained, because it grows with the store. */
  constructor(parts: EngineParts, state: StoreState) {
    const { clock, identity, name, origin, random, role, version } = parts
    this.#parts = parts
    this.#storedRow = state.row
    this.#stage = new Stage(parts.onEvent)
    const self = { id: identity.self, name, role, version, since: clock.now() }
    this.#members = new Members({ clock, random, self })
    this.#reconciler = new Reconciler({
      self: identity.self,
      salt: saltFrom(parts.reconcile.shared),
      random,
      secret: parts.reconcile.secret,
      digest: () => this.#replica.digest,
    })
    this.#replica = new Replica({
      identity,
      origin,
      priority: PRIORITY[role],
      clock,
      state,
      mayReplicate,
      versions: (item) => this.#trust.ledger.claims(item),
      watch: this.#reconciler,
      mayGovern: (node) => this.#trust.authors.mayGovern(node, this.#trust.now),
      isErased: (revision) => this.#trust.isErased(revision),
    })
    this.#trust = new TrustService({
      self: identity.self,
      clock,
      state,
      trust: trustParts(parts.admission, parts.trust),
    })
    const heads = (items: readonly ItemId[]): Steps<readonly StoredRevision[]> =>
      this.#trust.heads(parts.store, items)
    this.#collisions = new Collisions(this.#trust)
    this.#indexer = new Indexer({
      store: parts.store,
      heads,
      search: parts.search,
      row: parts.indexedRow,
      pause: parts.pause,
      isHeld: () => this.#replica.missing > INDEX_PAUSE_MISSING,
      onError: (text) => this.#note('warn', `the search index is incomplete: ${text}`),
      tried: (item) => this.#trust.tried(item),
      onIndexed: (items) => {
        this.#version += 1
        this.#embeddings.kick()
        this.#collisions.add(items)
        this.#checkCollisions()
      },
    })
    this.#embeddings = new EmbeddingIndexer({
      embedder: parts.embedder,
      search: parts.search,
      heads,
      isHeld: () => this.#stopped || this.#indexer.isBusy,
      // Calls in flight fail when the node stops; that needs no warning.
      onError: (text) => this.#stopped || this.#note('warn', text),
    })
    this.#indexer.kick()
    const { found, timing, topics } = parts
    this.#coordinator = new Coordinator({
      self: identity.self,
      name,
      role,
      topics,
      timing,
      clock,
      random,
      found,
      sleptAt: parts.sleptAt,
      wasAdmitted: parts.wasAdmitted,
      isRestored: parts.isRestored,
      uptime: parts.uptime,
      // A connected peer with no health yet counts as healthy. A sleeping machine is declared dead long before its
      // connection ends.
      healthy: (node) => (this.#members.healthOf(node) ?? 'healthy') === 'healthy',
      // Pings give no time on a link that is slower than their time-out.
      roundTrip: (node) => Math.floor((this.#members.rttMsOf(node) ?? Infinity) / BEAT_MS),
      rights: {
        mayGovern: (node) => this.#trust.authors.mayGovern(node, this.#trust.now),
        isGuest: (node) => this.guestSince(node) !== undefined,
        revokedAt: (node) => parts.admission?.authority.revokedAt(node),
      },
    })
    parts.admission?.heedGuests((node) => this.guestSince(node))
    this.#learned = new LearnedReporter(identity.self, (peer) => this.#nameOf(peer))
    this.#router = new Router({
      self: identity.self,
      role,
      clock,
      modules: parts.modules ?? [],
      questions: parts.questions ?? 'redacted',
      // The digest leaves out private items.
      findsTheSame: (result) =>
        this.#replica.items === this.#replica.itemsVisible &&
        this.#replica.isSame(result.node) &&
        this.#trust.judgesAlike(result),
      // A question that cannot be encoded fails only its request.
      send: (to, message) => this.#do({ do: 'send', to, message }),
      warn: (text) => this.#note('warn', text),
      search: ({ about, input }, done) => {
        if (input.trace !== undefined) this.#note('debug', `request ${input.trace}: searches for another node`)
        this.#run(about === 'error' ? resolveForPeer(this.#context, input) : guideForPeer(this.#context, input), done)
      },
      serve: parts.serve,
    })
    this.#tasks = createTasks(parts, {
      members: this.#members,
      coordinator: this.#coordinator,
      queued: (take) => this.#queued(take),
      send: (to, message) => this.#perform([{ do: 'send', to, message }]),
      request: (request, done) => this.request(request as Request, done),
    })
    this.#context = this.#createContext()
    this.#eraser = new Eraser(this.#context, {
      ports: parts,
      indexer: this.#indexer,
      removed: this.#queued((result) => {
        if (result.ok) this.#replica.removed(result.value, 'sure')
        this.#version += 1
        this.#excludedConflicts.isOutdated = true
      }),
    })
    this.#jobs = new SwarmJobs(this.#context, {
      replica: this.#replica,
      peers: () => parts.transport.peers(),
      now: () => clock.now() + this.#members.clockCorrectionMs,
      version: () => this.#version,
      run: (steps, done) => this.#run(steps, done),
      onEvent: parts.onEvent,
    })
    this.#perform(this.#reconciler.start())
    this.#checkCollisions()
    this.#stage.set('discovering')
  }

  status() {
    return {
      stage: this.#stage.now,
      reason: this.#reason,
      items: this.#replica.items + this.#trust.revived,
      missing: this.#backlog.reported(this.#replica.missing),
      digest: this.#replica.digest,
      sync: {
        ...syncStatus(this.#replica, this.#reconciler.with ?? null, this.#equalAt, this.#jobs.forgettingHeldUp),
        /** Items with conflicting versions that a user can resolve. */
        conflicts: Math.max(0, this.#replica.conflicts - this.#excludedConflicts.count),
      },
      indexLag: this.#indexer.isBusy,
      vectors: this.#embeddings.status(this.#replica.items),
      members: this.#knownMembers,
      /** Members according to the Raft log, including those that this node has not met since it started. */
      roster: this.#roster.map(({ name, node: id }) => ({ id, name })),
      /** Guests among the members, this node included. */
      guests: this.#guests,
      clockOffsetMs: this.#members.clockOffsetMs,
      /** Local health multiplier (Lifeguard): 1 when this node's own probes are reliable, up to 8. */
      healthScore: this.#members.score,
      coordination: leaderView(this.#coordinator, this.#parts.identity.self),
      routing: this.#router.view,
      /** `redacted`: questions that this node cannot answer go to other nodes. `local`: they do not. */
      questions: this.#parts.questions ?? 'redacted',
      /** Number of durable tasks on this node's disk, and how many of them are open. */
      lasting: { kept: this.#tasks.index.size, open: this.#tasks.index.open },
    }
  }

  /** The digest of the shared knowledge; cheaper than `status`. */
  get digest(): string {
    return this.#replica.digest
  }

  /** Sends a request to this node. */
  ask<Kind extends keyof RequestMap>(
    kind: Kind,
    input: RequestMap[Kind]['input'],
  ): Promise<RequestMap[Kind]['reply']> {
    return toPromise((done) => this.request({ kind, input } as Request, done as Done<unknown>))
  }

  request(request: Request, done: Done<unknown>): void {
    const settle = this.#runner.add(done)
    const refusal = this.#stopped ? stopping() : WRITING.has(request.kind) && this.#parts.overloaded?.()
    if (refusal) settle(failed(refusal))
    else if (!this.accept({ kind: 'request', request, settle }))
      settle(failed(new SwarmError('SWARM_OVERLOADED', `${INBOX_MAX} tasks are waiting`, 'Try again in a moment.')))
  }

  /**
   * Processes or queues one input. Returns false if it was dropped because the inbox is full or the engine has stopped.
   */
  accept(input: Input): boolean {
    if (!this.#running && this.#needsCatchUp(input)) this.#parts.catchUp?.()
    if (this.#stopped || !this.#inbox.push(input)) return false
    if (this.#running) return true
    this.#running = true
    try {
      this.#orEnd(() => {
        for (let next = this.#inbox.shift(); next && !this.#fault; next = this.#inbox.shift()) this.#step(next)
        this.#parts.reschedule?.()
      })
    } finally {
      this.#running = false
    }
    if (this.#fault) throw this.#fault.error
    return true
  }

  /**
   * Returns true if elapsed time must be counted first, so that it does not shorten a time-out that the input starts.
   * Otherwise a long run of requests must count as one stall, because the leader's heartbeats wait behind it.
   */
  #needsCatchUp(input: Input): boolean {
    if ('peer' in input) return true
    return !isTime(input) && (this.groupMember?.raft.isQuiescent === true || this.#coordinator.isIdle)
  }

  /** Sets how many revisions of a backup are left to restore; they count as missing. */
  expectRestored(revisions: number): void {
    this.#backlog.unrestored = revisions
  }

  /** Returns why a peer may not connect now, or null. */
  shut(peer: NodeId): string | null {
    return this.#limiter.shut(peer)
  }

  /** This node's membership in the Raft group. */
  get groupMember(): GroupMember | null {
    return this.#coordinator.groupMember
  }

  /** Returns the swarm setting `projects`, as this node last saw it. */
  teamPatterns(): readonly string[] {
    return patternsIn(readJson(this.#coordinator.state?.settings['projects']?.value ?? '[]')) ?? []
  }

  /** Returns the time at which a node became a guest, in milliseconds since 1970; undefined if it is not one. */
  guestSince(node: NodeId): number | undefined {
    return this.#trust.authors.guestSince(node, this.#trust.now)
  }

  /** Returns the other people whom this owner's items helped in the last seven days; undefined without any. */
  peopleHelped(): PeopleHelped | undefined {
    return this.#trust.helped
  }

  /** Counts the items that are hidden because of their authors. Not part of `status`, which the node calls often. */
  hiddenItems(): number {
    return this.#trust.hidden
  }

  /** Says who withdrew this node's items, and how to undo that; undefined if no one did. */
  purgedNote(): string | undefined {
    return purgedNote(this.#context, 'what this node shares')
  }

  /** True for a node that was revoked, or removed from the swarm while it was gone and has not joined again. */
  isRemoved(node: NodeId): boolean {
    if (this.#parts.admission?.isRevoked(node)) return true
    // The log entry that removed the node may have been compacted, so the Raft state decides for nodes not met since
    // the start.
    const isDropped = this.#members.healthOf(node) === undefined && this.#coordinator.state?.dropped?.includes(node)
    return (isDropped || this.#members.isRemoved(node)) && !this.#roster.some((one) => one.node === node)
  }

  /** Returns true if a node's items are hidden because it was revoked, withdrawn or blocked. */
  isExcluded(node: NodeId): boolean {
    return this.#trust.authors.isExcluded(node, this.#trust.now)
  }

  /** Returns true if an item is stored here and offered without a warning. */
  isConfirmed(item: ItemId): boolean {
    return this.#trust.verdict(item).confirmed
  }

  /** Returns true if a connected node has the module. */
  readonly knowsModule = (module: string, nodes?: readonly NodeId[]): boolean =>
    this.#router.knowsModule(module, nodes)

  /** Milliseconds until the next beat is needed: short while a task waits for a reply or a Raft timeout is near. */
  get beatMs(): number {
    return this.#tasks.isWaiting ? BEAT_MS : this.#coordinator.due * BEAT_MS
  }

  /** The number of coming ticks that may be deferred; 0 unless this node is idle. */
  get idleTicks(): number {
    return this.#isIdle ? this.#members.idleTicks : 0
  }

  get #isIdle(): boolean {
    if (this.#ticks - this.#workedTick < IDLE_TICKS) return false
    const open = this.#runner.open + this.#taskRunner.open + this.#tasks.index.open
    return open === 0 && this.#stage.now === 'serving' && !this.#embeddings.hasWork && this.#coordinator.isIdle
  }

  /** Transfers leadership before a stop. True when that is done or not needed. */
  handOver(): boolean {
    if (this.#stopped) return true
    // This goes through the inbox, so that an idle node gets its ticks on time again.
    this.#enqueue(() => this.#perform(this.#coordinator.handOver()))
    this.#router.report({ open: this.#runner.open, late: 0, draining: true })
    return this.#coordinator.hasHandedOver
  }
  get hasHandedOver(): boolean {
    return this.#stopped || this.#coordinator.hasHandedOver
  }

  /** Says goodbye to the peers and fails open requests. The caller closes the ports. */
  stop(): void {
    if (this.#stopped) return
    this.#stage.set('draining')
    if (this.#unsaved) this.#keep(this.#unsaved.kept)
    this.#perform(this.#members.goodbye())
    this.#stopped = true
    this.#runner.stop(stopping())
    this.#stage.set('stopped')
  }

  #step(input: Input): void {
    if (!isTime(input) && input.kind !== 'frame') this.#workedTick = this.#ticks
    switch (input.kind) {
      case 'tick':
        return this.#tick(input.lateMs)
      case 'beat':
        if (input.resumed) {
          this.#backlog.resumed(this.#ticks)
          this.#perform(this.#coordinator.resumed())
        }
        if (input.missed) this.groupMember?.raft.stalled(input.missed)
        this.#perform(this.#coordinator.tick(input.ticks))
        this.#tasks.flush()
        return this.#noticeGroup()
      case 'wake':
        return this.#perform(this.#coordinator.wake())
      case 'look':
        if (this.#ticks < this.#nextProbeTick) return
        this.#nextProbeTick = this.#ticks + PROBE_TICKS
        this.#perform(this.#coordinator.wake())
        return this.#perform(this.#members.look())
      case 'up':
        if (!this.#limiter.up(input.peer))
          return this.#parts.transport.disconnect(input.peer, this.shut(input.peer) ?? '')
        this.#perform(this.#parts.admission?.up(input.peer) ?? [])
        this.#recordGuest(input.peer)
        this.#perform(this.#coordinator.up(input.peer))
        this.#perform(this.#members.up(input.peer))
        this.#perform(this.#replica.up(input.peer))
        this.#router.up(input.peer)
        this.#reconciler.up(input.peer)
        this.#tasks.up()
        return
      case 'down':
        if (!this.#limiter.down(input.peer)) return
        this.#jobs.gone(input.peer)
        this.#perform(this.#parts.admission?.down(input.peer) ?? [])
        this.#perform(this.#coordinator.down(input.peer))
        this.#perform(this.#members.down(input.peer, input.why))
        this.#perform(this.#replica.down(input.peer))
        this.#router.down(input.peer)
        this.#perform(this.#reconciler.down(input.peer))
        this.#tasks.down(input.peer)
        return
      case 'refused':
        this.#perform(this.#coordinator.refused(input.peer))
        return this.#perform(this.#members.refused(input.peer))
      case 'frame':
        return this.#frame(input.peer, input.frame)
      case 'request':
        return this.#start(input.request, input.settle)
      case 'reply':
        return input.take()
      default:
        unreachable(input)
    }
  }

  #tick(lateMs = 0): void {
    const { admission } = this.#parts
    this.#ticks += 1
    this.#limiter.tick()
    const { digest, itemsVisible } = this.#replica
    const isRecount = this.#ticks % COUNT_TICKS === 0
    if (isRecount) this.#revived = this.#trust.revived
    const items = itemsVisible + this.#revived
    this.#perform(this.#members.tick({ digest, items }, lateMs, this.#isIdle))
    this.#replica.correctClock(this.#members.clockBehindMs)
    this.#perform(this.#replica.tick())
    this.#runner.tick()
    this.#perform(this.#reconciler.tick())
    this.#tasks.tick()
    this.#taskRunner.tick()
    const isStored = this.#checkedRow !== this.#storedRow
    if (isRecount || isStored) {
      const shifted = this.#trust.shifted()
      this.#indexer.renew(shifted)
      this.#excludedConflicts.isOutdated ||= isStored || shifted.length > 0
    }
    this.#checkedRow = this.#storedRow
    if (isRecount && this.#excludedConflicts.isOutdated) {
      this.#excludedConflicts.isOutdated = false
      this.#run(countExcludedConflicts(this.#context), (counted) => {
        if (counted.ok) this.#excludedConflicts.count = counted.value
      })
    }
    if (this.#collisions.tick(this.#storedRow, this.#indexer.isComplete))
      this.#run(this.#collisions.recheck(this.#context))
    if (isRecount && this.#hasNewDeletion && this.#context.isCaughtUp()) {
      this.#hasNewDeletion = false
      this.#run(repairFolds(this.#context))
    }
    const erasing = this.#eraser.tick()
    if (erasing) this.#run(erasing)
    if (this.#ticks >= this.#testWriteTick) this.#testWrite()
    this.#indexer.tick()
    this.#embeddings.tick()
    this.#jobs.tick()
    this.#learned.tick(this.#parts.onEvent)
    this.#perform(this.#replica.setWatermark(this.#coordinator.state?.horizon ?? null))
    this.#route(lateMs)
    if (admission) {
      this.#perform(admission.tick())
      if (this.#unsaved && this.#ticks % SAVE_TICKS === 0) this.#keep(this.#unsaved.kept)
      if (this.#ticks % BAN_TICKS === 0) ban(this.#context, (node) => admission.isRevoked(node))
    }
    this.#leaderReporter.check(this.#coordinator, this.#parts.identity.self, this.#parts.onEvent)
    if (this.#leaderReporter.isLeaderOverdue)
      this.#perform(this.#members.look(this.#coordinator.groupMember?.config.voters.map(nodeOfMember) ?? []))
    this.#updateStage()
  }

  /** Reads a frame of a peer. */
  #frame(peer: NodeId, frame: Uint8Array): void {
    const share = this.#limiter.take(peer, frame.length)
    if (share.is === 'out') this.#disconnect(peer, share.why)
    if (share.is !== 'in') return
    const decoded = decode(frame)
    if (decoded.ok) return this.#receive(peer, decoded.value)
    this.#reportBadFrame(peer, `sent ${decoded.error.why}`, frame.length)
  }

  /** Hands a message to its core. */
  #receive(peer: NodeId, message: Decoded): void {
    const { admission } = this.#parts
    // Frames of a revoked member may still be on their way, or come through others.
    if (admission?.isRevoked(peer)) return
    if (!isRoutine(message)) this.#workedTick = this.#ticks
    if (message.kind === 'hello' || message.kind === 'presence') {
      const wrong = admission?.objection(peer, message.name, message.role) ?? null
      if (wrong !== null) return this.#reportBadFrame(peer, wrong)
    }
    if (message.kind === 'unknown') {
      if (!this.#members.isNewer(peer))
        this.#reportBadFrame(peer, `sent a message with a wrong kind: ${message.name}`)
    } else if (isFor('members', message)) this.#perform(this.#members.receive(peer, message))
    else if (isFor('replica', message)) this.#perform(this.#replica.receive(peer, message))
    else if (isFor('reconciler', message)) this.#perform(this.#reconciler.receive(peer, message))
    else if (isFor('given', message)) {
      this.#perform(this.#replica.take(peer, message.lost ?? message.revisions))
      this.#perform(this.#reconciler.fetched(peer, message.id, message.covered))
    } else if (isFor('jobs', message)) this.#jobs.summed(peer, message)
    else if (isFor('coordinator', message)) this.#perform(this.#coordinator.receive(peer, message))
    else if (isFor('tasks', message)) this.#tasks.receive(peer, message)
    else if (isFor('admission', message)) this.#perform(admission?.receive(peer, message) ?? [])
    else if (isFor('router', message)) this.#router.receive(peer, message)
    else unreachable(message)
  }

  #reportBadFrame(peer: NodeId, what: string, bytes = 0): void {
    const { isLogged, verdict } = this.#limiter.unread(peer, bytes)
    if (isLogged) this.#note('warn', `${peer}: ${what}; ignored`)
    if (verdict.is === 'out') this.#disconnect(peer, verdict.why)
  }

  #disconnect(peer: NodeId, why: string): void {
    this.#note('warn', `disconnected ${peer}: ${why}`)
    this.#parts.transport.disconnect(peer, why)
  }

  #start({ input, kind }: Request, settle: Done<unknown>): void {
    const runner = isAboutTasks(kind) ? this.#taskRunner : this.#runner
    runner.start(settle, answer(this.#context, kind, input))
  }

  /** Runs a request that this node started itself. */
  #run<Reply>(steps: Steps<Reply>, done: Done<Reply> = () => {}): void {
    this.#runner.start(this.#runner.add(done as Done<unknown>), steps)
  }

  /** Stores a batch of a backup, like revisions from a peer. */
  *#restore({ first, isOwn, revisions }: RestoreInput): Steps<Restored> {
    // The backup may contain sequence numbers that this node would otherwise reuse. An error fails only this request.
    if (first) this.#perform(this.#replica.useOrigin(this.#parts.renewOrigin()))
    const { effects, good } = this.#replica.restore(revisions, isOwn)
    const refused = revisions.length - good
    const commit = effects
      .filter((effect) => effect.do === 'commit')
      .find((one) => one.revisions.some((revision) => revisions.includes(revision)))
    if (!commit) {
      this.#perform(effects)
      return { added: 0, known: good, refused }
    }
    const report = yield* waitFor<CommitReport>((stored) => {
      this.#commits.set(commit.token, stored)
      this.#perform(effects)
    })
    const contradicting = report.refused.length
    return { added: report.stored.length, known: good - commit.revisions.length, refused: refused + contradicting }
  }

  #checkCollisions(): void {
    if (this.#collisions.isDue) this.#run(this.#collisions.check(this.#context))
  }

  #createContext(): RequestContext {
    const { admission, clock, identity, name, random, search, sharing = SWARM_WIDE, store } = this.#parts
    const trust = this.#trust
    return {
      self: identity.self,
      name,
      clock,
      trust,
      scopes: new Scopes(sharing),
      answers: new AnswerCache(clock, () => this.#version),
      builtIn: this.#parts.builtIn ?? (() => undefined),
      checkout: this.#parts.checkout,
      changes: new ItemQueue(),
      random,
      coordinator: this.#coordinator,
      coordinate: (step) => this.#orEnd(() => this.#perform(step(this.#coordinator))),
      admission,
      admissionFailure: () => this.#unsaved?.error,
      tasks: this.#tasks,
      behind: () => this.#backlog.size,
      isCaughtUp: () => this.#replica.isCaughtUp && this.#backlog.isEmpty(this.#ticks, this.#roster.length === 1),
      rows: () => ({
        ...withoutGaps(this.#storedRow, this.#indexer.isComplete ? this.#storedRow : this.#indexer.row),
        isStuck: this.#indexer.trouble !== null,
        isUnwritable: this.#storeFailure !== null,
      }),
      nameOf: (node) => this.#nameOf(node),
      members: () => this.#knownMembers,
      heads: (items) => this.#trust.heads(store, items),
      versions: function* (item) {
        const stored = yield* waitFor<readonly StoredRevision[]>((done) => store.versions([item], done))
        // An erasure counts at once, although the store removes its versions a moment later.
        return stored.map(({ revision }) => revision).filter((one) => !trust.isErased(one))
      },
      conflicts: (after, limit) => waitFor((done) => store.conflicts(after, limit, done)),
      tombstones: (hlc, row, limit) => waitFor((done) => store.tombstones(hlc, row, limit, done)),
      find: (query, text) =>
        waitFor((done) => this.#embeddings.withVector(query, text, (extended) => search.find(extended, done))),
      browse: (query) => waitFor((done) => search.browse(query, done)),
      lookUp: (question, searchHere) => this.#router.lookUp(question, searchHere),
      record: (draft) =>
        waitFor((done) => {
          this.#lastWrite += 1
          this.#writes.set(this.#lastWrite, done)
          this.#perform(this.#replica.record(this.#lastWrite, draft))
        }),
      findable: (row) => waitFor((done) => this.#indexer.whenFindable(row, () => done(ok(undefined)))),
      askModule: (question) => this.#router.askModule(question),
      restore: (input) => this.#restore(input),
      jobs: () => this.#jobs.report(),
      perform: (effects) => this.#perform(effects),
      pause: (ticks) => this.#runner.pause(ticks),
      note: (level, text) => this.#note(level, text),
      audit: (auditEvent) => this.#do({ do: 'audit', auditEvent }),
    }
  }

  /** Records the result of a write. A failure schedules a test write, unless the database is damaged: that could pass. */
  #wrote(result: Result<unknown>): void {
    const mayRecover = !result.ok && result.error.code !== 'SWARM_STORE_CORRUPT'
    this.#testWriteTick = mayRecover ? this.#ticks + TEST_WRITE_TICKS : Infinity
    const trouble = result.ok ? null : result.error.message
    if (trouble === this.#storeFailure) return
    this.#storeFailure = trouble
    if (trouble === null) this.#note('info', 'the store takes writes again')
    else this.#note('warn', `the store refuses writes: ${trouble}`)
    this.#updateStage()
  }

  /** Writes and removes an entry of the largest item's size, because a small one may still fit on a full disk. */
  #testWrite(): void {
    const { store } = this.#parts
    const entries = [{ kind: 'mark', key: 'test-write', body: ' '.repeat(ITEM_BYTES_MAX) }] as const
    const wrote = this.#queued<void>((result) => this.#wrote(result))
    this.#testWriteTick = Infinity
    store.writeSideTable(entries, entries, (result) =>
      result.ok ? store.writeSideTable([], entries, wrote) : wrote(result),
    )
  }

  /** Saves the state of admission. A failure is retried, or a restart would undo revocations. */
  #keep(kept: StoredAdmission): void {
    const before = this.#unsaved
    try {
      this.#parts.keepAdmission?.(kept)
      this.#unsaved = undefined
    } catch (error) {
      if (!(error instanceof SwarmError)) throw error
      this.#unsaved = { kept, error }
      if (!before) this.#note('warn', error.message)
    }
  }

  #committed(token: number, result: Result<CommitReport>): void {
    this.#wrote(result)
    const stored = result.ok ? result.value.stored.map(({ revision }) => revision) : []
    // Done before callers are answered, so that their answers reflect this commit.
    this.#version += 1
    if (result.ok) for (const { row } of result.value.stored) this.#storedRow = Math.max(this.#storedRow, row)
    this.#trust.learn(stored)
    this.#eraser.stored(stored)
    this.#hasNewDeletion ||= stored.some(({ deleted }) => deleted)
    const before = this.#replica.conflicts
    this.#perform(this.#replica.committed(token, result))
    this.#commits.get(token)?.(result)
    this.#commits.delete(token)
    if (!result.ok) return
    this.#run(writeCard(this.#context, stored))
    reportPurges(this.#context, stored)
    this.#run(reportConflicts(this.#context, stored, { before, now: this.#replica.conflicts }, this.#parts.onEvent))
    this.#learned.add(result.value.stored, this.#parts.onEvent)
  }

  #perform(effects: readonly Effect[]): void {
    if (effects.length === 0) return
    this.#orEnd(() => {
      for (const effect of effects) this.#do(effect)
    })
  }

  /**
   * Runs work that must not stop halfway, because the state in memory would be newer than the disk. If it throws, the
   * engine stops permanently, even if a caller catches the error.
   */
  #orEnd(work: () => void): void {
    try {
      work()
    } catch (error) {
      this.#fault ??= { error }
      this.#stopped = true
      this.#parts.fault?.(error)
      this.#runner.stop(stopping())
      throw error
    }
  }

  #do(effect: Effect): void {
    if (this.#fault) return
    if (effect.do === 'send' ? !isRoutine(effect.message) : effect.do !== 'digest') this.#workedTick = this.#ticks
    const { onEvent, raft, reopen, store, transport } = this.#parts
    switch (effect.do) {
      case 'commit':
        return store.commit(
          effect.revisions,
          this.#queued((result) => this.#committed(effect.token, result)),
        )
      case 'read':
        return store.range(
          effect.origin,
          effect.from,
          effect.to,
          PAGE_BYTES_MAX,
          this.#queued((result) => this.#perform(this.#replica.loaded(effect.token, result))),
        )
      case 'sum': {
        const { promise, to, until } = effect
        let promised: Result<void> = ok(undefined)
        // The store answers in the order of the calls.
        if (promise) store.writeSideTable([promise], [], (result) => (promised = result))
        return store.sum(
          until,
          this.#queued((sum) => this.#perform(this.#replica.summed(until, to, promised.ok ? sum : promised))),
        )
      }
      case 'collect':
        return store.collect(effect.until, effect.keepsContested ?? false, this.#collected)
      case 'drop':
        return store.drop(effect.numbers, effect.until, effect.keeper ?? null, this.#collected)
      case 'unmark-gone':
        return store.unmarkGone(this.#warnOnFailure)
      case 'mark-gone':
        return store.markGone(effect.numbers, this.#warnOnFailure)
      case 'side-table':
        return store.writeSideTable(effect.put, effect.remove, this.#warnOnFailure)
      case 'write-again':
        return this.#run(writeAgain(this.#context, effect.revision), ({ ok }) => {
          if (ok) store.writeSideTable(effect.put, [], this.#warnOnFailure)
        })
      case 'rewrite':
        return this.#run(rewrite(this.#context, store, effect.revision))
      case 'send':
        if (effect.to === this.#parts.identity.self) return this.#receive(effect.to, effect.message)
        if (effect.message.kind === 'pull') this.#limiter.expect(effect.to)
        // A frame that cannot be sent is lost, as on the network: the cores ask again.
        return void transport.send(effect.to, encode(effect.message), streamClassOf(effect.message))
      case 'publish':
        return transport.publish(encode(effect.message))
      case 'tell': {
        const frame = encode(effect.message)
        for (const peer of transport.peers()) transport.send(peer, frame, streamClassOf(effect.message))
        return
      }
      case 'write':
        return raft.write(
          effect.batch,
          this.#queued((result) => this.#perform(this.#coordinator.written(effect.generation, effect.id, result))),
        )
      case 'create':
        return raft.create(
          effect.state,
          this.#queued((result) => {
            this.#perform(this.#coordinator.created(effect.generation, effect.state, result))
            this.#noticeGroup()
          }),
        )
      case 'slept':
        return this.#parts.keepSlept?.(effect.at)
      case 'reopen':
        return void reopen(
          this.#queued((result) =>
            this.#perform(
              result.ok ? this.#coordinator.opened(result.value) : this.#coordinator.notOpened(result.error.message),
            ),
          ),
        )
      case 'settle':
        this.#writes.get(effect.request)?.(effect.result)
        return void this.#writes.delete(effect.request)
      case 'index':
        return this.#indexer.kick()
      case 'renew-origin':
        return this.#perform(this.#replica.useOrigin(this.#parts.renewOrigin()))
      case 'note':
        return this.#note(effect.level, effect.text)
      case 'cut':
        return transport.disconnect(effect.peer, effect.why)
      case 'keep':
        return this.#keep(effect.kept)
      case 'redeem':
        return redeem(this.#context, effect.redeem, effect.done)
      case 'decide':
        return this.#run(decideGuest(this.#context, effect.decision), (result) =>
          this.#perform(effect.done?.(result) ?? []),
        )
      case 'audit':
        return onEvent({ type: 'audit', ...plainDeep(effect.auditEvent) })
      case 'forget':
        if (effect.addresses) transport.forget?.(effect.node)
        return this.#members.forget(effect.node)
      case 'joined':
        return onEvent({ type: 'joined', member: effect.member })
      case 'left':
        return onEvent({ type: 'left', member: effect.member, why: effect.why })
      case 'agree':
        return sendCommand(this.#context, `horizon ${effect.mark.stamp}`, { do: 'horizon', ...effect.mark })
      case 'check':
        return transport.check?.(effect.peer)
      case 'digest':
        this.#jobs.heard(effect.peer, effect.digest)
        this.#compareDigest(effect.peer, effect.digest)
        return this.#perform(this.#replica.peerDigest(effect.peer, effect.digest))
      case 'elements':
        return store.elements(effect.bucket, effect.after, this.#forReconciler(effect.token))
      case 'audit-sum':
        return store.keyedSum(effect.key, effect.bucket, this.#forReconciler(effect.token))
      case 'give':
        // The peer asks again when the read fails.
        return store.given(
          effect.elements,
          PAGE_BYTES_MAX,
          this.#queued((result) => (result.ok ? this.#give(effect.to, effect.id, result.value) : undefined)),
        )
      case 'offered':
        return store.lacking(
          effect.elements,
          this.#queued((result) => this.#perform(result.ok ? this.#reconciler.want(effect.from, result.value) : [])),
        )
      case 'snapshot':
        return this.#perform(this.#replica.forgetReportedGone(effect.from))
      default:
        unreachable(effect)
    }
  }

  /** Compares the digest in a peer's heartbeat with this node's. */
  #compareDigest(peer: NodeId, digest: string): void {
    const isEqual = digest === this.#replica.digest
    if (isEqual) {
      this.#equalAt = this.#parts.clock.now()
      this.#backlog.clear()
    }
    this.#perform(this.#reconciler.heard(peer, isEqual, isEqual || this.#replica.agreesWith(peer)))
  }

  /** Sends a peer the revisions that it asked for. */
  #give(to: NodeId, id: number, { covered, revisions }: GivenPage): void {
    const { effects, go } = this.#replica.give(revisions)
    this.#perform([...effects, { do: 'send', to, message: { kind: 'given', id, covered, revisions: go } }])
  }

  /** Returns a store callback that filters out withheld revisions. While any are withheld, sums are refused. */
  #forReconciler(token: number): Done<ElementPage | Uint8Array> {
    const shown = (result: Result<ElementPage | Uint8Array>): StoreAnswer => {
      if (!result.ok) return result
      if (!(result.value instanceof Uint8Array))
        return ok({ ...result.value, elements: this.#replica.visibleElements(result.value.elements) })
      return this.#replica.hasWithheld
        ? failed(new SwarmError('SWARM_FORBIDDEN', 'some items are held back'))
        : result
    }
    return this.#queued((result) => this.#perform(this.#reconciler.loaded(token, shown(result))))
  }

  /** Wraps a port's callback so that its reply goes through the inbox. */
  #queued<Value>(take: Done<Value>): Done<Value> {
    return (result) => this.#enqueue(() => take(result))
  }

  readonly #collected = this.#queued<Collected>((result) => {
    this.#perform(this.#replica.collected(result))
    this.#excludedConflicts.isOutdated = true
    if (result.ok) this.#indexer.renew(this.#trust.ledger.collected(result.value.removed))
  })
  readonly #warnOnFailure = this.#queued<void>((result) => {
    if (!result.ok) this.#note('warn', `the store refuses internal notes: ${result.error.message}`)
  })

  /** Queues a port's reply. It is never dropped, or the core would wait forever. */
  #enqueue(take: () => void): void {
    if (!this.accept({ kind: 'reply', take }) && !this.#stopped) take()
  }

  get #reason(): string | null {
    const { trouble } = this.#indexer
    const failure = this.#parts.unreadable?.() ?? this.#storeFailure
    if (failure !== null) return failure
    if (this.#unsaved) return this.#unsaved.error.message
    if (trouble !== null) return `the search index is incomplete: ${trouble}`
    const { blocked } = this.#coordinator
    return blocked === null ? null : `no vote: ${blocked}`
  }

  /** Nodes that this one has met, without removed ones. */
  get #knownMembers(): readonly Member[] {
    return this.#members.list().filter(({ id }) => !this.isRemoved(id))
  }

  get #roster() {
    return Object.values(this.#coordinator.state?.roster ?? {})
  }

  #nameOf(peer: NodeId): string {
    const met = this.#members.list().find(({ id }) => id === peer)
    return (met ?? this.#roster.find(({ node }) => node === peer))?.name ?? peer
  }

  get #guests(): readonly NodeId[] {
    const { authors, now } = this.#trust
    return [this.#parts.identity.self, ...this.#members.list().map(({ id }) => id)].filter((node) =>
      authors.isGuest(node, now),
    )
  }

  #recordGuest(peer: NodeId): void {
    const { admission } = this.#parts
    const { authors, now } = this.#trust
    const decision = admission && guestDecision(admission, authors, peer, now)
    if (decision) this.#run(decideGuest(this.#context, decision))
  }

  /** Gives the router the current members, and reports this node's load to them. */
  #route(lateMs: number): void {
    this.#router.setMembers(this.#routerViews, this.#coordinator.state?.topics ?? {})
    const draining = this.#stage.now === 'draining'
    this.#router.report({ open: this.#runner.open, late: Math.round(lateMs), draining })
    this.#router.tick()
  }

  readonly #routerViews = (): readonly NodeView[] => {
    const peers = new Set(this.#parts.transport.peers())
    const drained = new Set(this.#roster.flatMap((one) => (one.draining ? [one.node] : [])))
    return this.#members
      .list()
      .filter((one) => !isGone(one))
      .map(({ health, id, name, role, rttMs }) => ({
        id,
        name,
        role,
        rttMs,
        isFit: health === 'healthy' && peers.has(id),
        isDrained: drained.has(id),
        isSame: this.#replica.isSame(id),
      }))
  }

  /** Ends `discovering` without waiting for the next tick, because a lone node elects itself sooner. */
  #noticeGroup(): void {
    if (this.#stage.now === 'discovering' && this.#coordinator.groupMember) this.#updateStage()
  }

  #updateStage(): void {
    this.#backlog.update(this.#replica.missing, this.#storedRow, this.#ticks)
    this.#stage.update({
      trouble: this.#reason,
      isAlone: this.#members.isAlone,
      isInGroup: this.#coordinator.groupMember !== null,
      hasLeader: this.#coordinator.leader !== null,
      ticks: this.#ticks,
      isBehind: this.#backlog.size > 0 || this.#indexer.isBusy,
    })
  }

  #note(level: 'debug' | 'info' | 'warn', text: string): void {
    this.#parts.onEvent({ type: 'note', level, text })
  }
}

/** Requests that write a revision on this node; they are refused while it is overloaded. */
const WRITING: ReadonlySet<string> = new Set<Request['kind']>([
  'share',
  'widen',
  'edit',
  'delete',
  'erase',
  'restore-version',
  'merge',
  'dismiss',
  'outcome',
  'purge',
  'undo-purge',
  'block',
  'decide',
])

const stopping = (): SwarmError =>
  new SwarmError('SWARM_STOPPING', 'the node is shutting down', 'Try again when it has restarted.')
