import {
  type Done,
  failed,
  type ItemId,
  type NodeId,
  readJson,
  SwarmError,
  toPromise,
  unreachable,
} from '../../common/index.ts'
import type { StoreState } from '../../knowledge/index.ts'
import { listOwnItems, type OwnItem, purgedNote } from '../../knowledge/requests/index.ts'
import type { PeopleHelped } from '../../knowledge/trust/index.ts'
import { type GroupMember, patternsIn } from '../../swarm/leadership/index.ts'
import { leaderView, syncStatus } from '../../swarm/requests/index.ts'
import { BEAT_MS } from './context/index.ts'
import { type Cores, isRemoved, knownMembers, rosterOf } from './cores.ts'
import { createCores, startCores } from './create-cores.ts'
import { performEffect } from './effects.ts'
import { isIdle, noticeGroup, troubleOf } from './health.ts'
import { INBOX_MAX, type Input, isTime, Loop, stopping } from './loop.ts'
import type { EngineParts } from './parts.ts'
import { peerDown, peerUp, readFrame } from './peer-inputs.ts'
import { answer, isAboutTasks, type Request, type RequestMap, writesKnowledge } from './requests.ts'
import { Upkeep } from './upkeep.ts'

/*
 * The engine as the node and the simulation see it; they run this code with different ports. `loop.ts` takes one input
 * at a time, `#step` hands it to the cores, and `effects.ts` performs the effects that they return, in their order.
 */

/** Minimum interval between on-demand probes of all nodes, however many users watch. Ticks. */
const PROBE_TICKS = 15

export type NodeStatus = Readonly<ReturnType<Engine['status']>>

export class Engine {
  readonly #loop: Loop
  readonly #cores: Cores
  readonly #upkeep: Upkeep
  #nextProbeTick = 0

  /** `state`: the store's content at opening. */
  constructor(parts: EngineParts, state: StoreState) {
    this.#loop = new Loop(parts, {
      step: (input) => this.#step(input),
      perform: (effect) => performEffect(this.#cores, effect),
      needsCatchUp: (input) => this.#needsCatchUp(input),
    })
    this.#cores = createCores(parts, state, this.#loop, (request, done) => this.request(request, done))
    this.#upkeep = new Upkeep(this.#cores)
    startCores(this.#cores)
  }

  status() {
    const cores = this.#cores
    const { backlog, contents, coordinator, embeddings, indexer, jobs, members, parts, reconciler, replica } = cores
    const { router, stage, tasks, trust } = cores
    return {
      stage: stage.now,
      reason: troubleOf(cores),
      items: replica.items + trust.revived,
      missing: backlog.reported(replica.missing),
      digest: replica.digest,
      sync: {
        ...syncStatus(replica, reconciler.with ?? null, contents.equalAt, jobs.forgettingHeldUp),
        /** Items with conflicting versions that a user can resolve. */
        conflicts: Math.max(0, replica.conflicts - contents.excludedConflicts.count),
      },
      indexLag: indexer.isBusy,
      vectors: embeddings.status(replica.items),
      members: knownMembers(cores),
      /** Members according to the Raft log, including those that this node has not met since it started. */
      roster: rosterOf(cores).map(({ name, node: id }) => ({ id, name })),
      /** Guests among the members, this node included. */
      guests: [parts.identity.self, ...members.list().map(({ id }) => id)].filter((node) =>
        trust.authors.isGuest(node, trust.now),
      ),
      clockOffsetMs: members.clockOffsetMs,
      /** Local health multiplier (Lifeguard): 1 when this node's own probes are reliable, up to 8. */
      healthScore: members.score,
      coordination: leaderView(coordinator, parts.identity.self),
      routing: router.view,
      /** `redacted`: questions that this node cannot answer go to other nodes. `local`: they do not. */
      questions: parts.questions ?? 'redacted',
      /** Number of durable tasks on this node's disk, and how many of them are open. */
      lasting: { kept: tasks.index.size, open: tasks.index.open },
    }
  }

  /** The digest of the shared knowledge; cheaper than `status`. */
  get digest(): string {
    return this.#cores.replica.digest
  }

  /** Sends a request to this node. */
  ask<Kind extends keyof RequestMap>(
    kind: Kind,
    input: RequestMap[Kind]['input'],
  ): Promise<RequestMap[Kind]['reply']> {
    return toPromise((done) => this.request({ kind, input } as Request, done as Done<unknown>))
  }

  request(request: Request, done: Done<unknown>): void {
    const settle = this.#loop.runner.add(done)
    const refusal = this.#loop.isStopped
      ? stopping()
      : writesKnowledge(request.kind) && this.#cores.parts.overloaded?.()
    if (refusal) settle(failed(refusal))
    else if (!this.accept({ kind: 'request', request, settle }))
      settle(failed(new SwarmError('SWARM_OVERLOADED', `${INBOX_MAX} tasks are waiting`, 'Try again in a moment.')))
  }

  /** Processes or queues one input. Returns false if the inbox is full or the engine has stopped. */
  accept(input: Input): boolean {
    return this.#loop.accept(input)
  }

  /**
   * Returns true if elapsed time must be counted first, so that it does not shorten a time-out that the input starts.
   * Otherwise a long run of requests must count as one stall, because the leader's heartbeats wait behind it.
   */
  #needsCatchUp(input: Input): boolean {
    if ('peer' in input) return true
    return !isTime(input) && (this.groupMember?.raft.isQuiescent === true || this.#cores.coordinator.isIdle)
  }

  /** Sets how many revisions of a backup are left to restore; they count as missing. */
  expectRestored(revisions: number): void {
    this.#cores.backlog.unrestored = revisions
  }

  /** Returns why a peer may not connect now, or null. */
  shut(peer: NodeId): string | null {
    return this.#cores.limiter.shut(peer)
  }

  /** This node's membership in the Raft group. */
  get groupMember(): GroupMember | null {
    return this.#cores.coordinator.groupMember
  }

  /** Returns the swarm setting `projects`, as this node last saw it. */
  teamPatterns(): readonly string[] {
    return patternsIn(readJson(this.#cores.coordinator.state?.settings['projects']?.value ?? '[]')) ?? []
  }

  /** Returns the time at which a node became a guest, in milliseconds since 1970; undefined if it is not one. */
  guestSince(node: NodeId): number | undefined {
    return this.#cores.trust.authors.guestSince(node, this.#cores.trust.now)
  }

  /** Returns the other people whom this owner's items helped in the last seven days; undefined without any. */
  peopleHelped(): PeopleHelped | undefined {
    return this.#cores.trust.helped
  }

  /** Counts the items that are hidden because of their authors. Not part of `status`, which the node calls often. */
  hiddenItems(): number {
    return this.#cores.trust.hidden
  }

  /** Says who withdrew this node's items, and how to undo that; undefined if no one did. */
  purgedNote(): string | undefined {
    return purgedNote(this.#cores.context, 'what this node shares')
  }

  /** True for a node that was revoked, or removed from the swarm while it was gone and has not joined again. */
  isRemoved(node: NodeId): boolean {
    return isRemoved(this.#cores, node)
  }

  isGuest(node: NodeId): boolean {
    return this.#cores.trust.authors.isGuest(node, this.#cores.trust.now)
  }

  /** Returns true if a node's items are hidden because it was revoked, withdrawn or blocked. */
  isExcluded(node: NodeId): boolean {
    return this.#cores.trust.authors.isExcluded(node, this.#cores.trust.now)
  }

  /** Returns the items of which this node has noted values, or that they wait or have left. */
  ownItems(): readonly OwnItem[] {
    return listOwnItems(this.#cores)
  }

  /** Returns true if this node's user reads an item with values that others do not get. */
  hasValues(item: ItemId): boolean {
    return this.#cores.trust.ledger.additions.get(item)?.record.values !== undefined
  }

  /** Returns true if an item is stored here and offered without a warning. */
  isConfirmed(item: ItemId): boolean {
    return this.#cores.trust.verdict(item).confirmed
  }

  /** Returns true if a connected node has the module. */
  readonly knowsModule = (module: string, nodes?: readonly NodeId[]): boolean =>
    this.#cores.router.knowsModule(module, nodes)

  /** Milliseconds until the next beat is needed: short while a task waits for a reply or a Raft timeout is near. */
  get beatMs(): number {
    return this.#cores.tasks.isWaiting ? BEAT_MS : this.#cores.coordinator.due * BEAT_MS
  }

  /** The number of coming ticks that may be deferred; 0 unless this node is idle. */
  get idleTicks(): number {
    return isIdle(this.#cores) ? this.#cores.members.idleTicks : 0
  }

  /** Transfers leadership before a stop. True when that is done or not needed. */
  handOver(): boolean {
    if (this.#loop.isStopped) return true
    // This goes through the inbox, so that an idle node gets its ticks on time again.
    this.#loop.enqueue(() => this.#loop.perform(this.#cores.coordinator.handOver()))
    this.#cores.router.report({ open: this.#loop.runner.open, late: 0, draining: true })
    return this.#cores.coordinator.hasHandedOver
  }
  get hasHandedOver(): boolean {
    return this.#loop.isStopped || this.#cores.coordinator.hasHandedOver
  }

  /** Says goodbye to the peers and fails open requests. The caller closes the ports. */
  stop(): void {
    if (this.#loop.isStopped) return
    this.#cores.stage.set('draining')
    this.#cores.disk.saveAgain()
    this.#loop.perform(this.#cores.members.goodbye())
    this.#loop.stop()
    this.#cores.stage.set('stopped')
  }

  #step(input: Input): void {
    const cores = this.#cores
    const { backlog, coordinator, loop, members, tasks } = cores
    if (!isTime(input) && input.kind !== 'frame') loop.noteWork()
    switch (input.kind) {
      case 'tick':
        return this.#upkeep.tick(input.lateMs)
      case 'beat':
        if (input.resumed) {
          backlog.resumed(loop.ticks)
          loop.perform(coordinator.resumed())
        }
        if (input.missed) coordinator.groupMember?.raft.stalled(input.missed)
        loop.perform(coordinator.tick(input.ticks))
        tasks.flush()
        return noticeGroup(cores)
      case 'wake':
        return loop.perform(coordinator.wake())
      case 'look':
        if (loop.ticks < this.#nextProbeTick) return
        this.#nextProbeTick = loop.ticks + PROBE_TICKS
        loop.perform(coordinator.wake())
        return loop.perform(members.look())
      case 'up':
        return peerUp(cores, input.peer)
      case 'down':
        return peerDown(cores, input.peer, input.why)
      case 'refused':
        loop.perform(coordinator.refused(input.peer))
        return loop.perform(members.refused(input.peer))
      case 'frame':
        return readFrame(cores, input.peer, input.frame)
      case 'request':
        return this.#start(input.request, input.settle)
      case 'reply':
        return input.take()
      default:
        unreachable(input)
    }
  }

  #start({ input, kind }: Request, settle: Done<unknown>): void {
    const runner = isAboutTasks(kind) ? this.#loop.taskRunner : this.#loop.runner
    runner.start(settle, answer(this.#cores.context, kind, input))
  }
}
