import {
  assert,
  asSwarmError,
  BrokenInvariant,
  type Clock,
  type Done,
  failed,
  type Identity,
  type NodeId,
  ok,
  type OriginId,
  originId,
  type Random,
  type Result,
  shortHash,
  SwarmError,
} from '../../common/index.ts'
import type { Revision } from '../../knowledge/index.ts'
import type { AnswerRecord, TrustParts } from '../../knowledge/items/index.ts'
import { Engine, type EngineParts, type Input, type Request } from '../../node/engine/index.ts'
import { Ticker } from '../../node/engine/context/index.ts'
import { type Defer, MemoryDisk, openMemorySearch } from '../../node/storage/index.ts'
import { sleepsAtTimes } from '../leadership/index.ts'
import type { Role } from '../membership/index.ts'
import { MemoryRaftStore, type RaftFound, type RaftStore, timings } from '../raft/index.ts'
import type { NodeEvent } from '../requests/index.ts'
import type { Faults } from './faults.ts'
import type { SimNetwork } from './network.ts'
import type { Timeline } from './timeline.ts'

export interface SimNodeParts {
  readonly id: NodeId
  readonly timeline: Timeline
  readonly network: SimNetwork
  readonly random: Random
  readonly faults: () => Faults
  readonly onEvent: (event: NodeEvent) => void
  readonly role?: Role
  /** Admission of a node, for each start. Without it every connected peer is a member. */
  readonly admission?: (node: NodeId, clock: Clock) => Pick<EngineParts, 'admission' | 'keepAdmission'>
  /** Facts about authors; by default as without admission. */
  readonly trust?: TrustParts
  readonly questions?: EngineParts['questions']
  readonly builtIn?: EngineParts['builtIn']
  readonly reporter?: EngineParts['reporter']
  /** Revisions on its disk at the first start. */
  readonly disk?: readonly Revision[]
  /** Called when the process ended between two effects. */
  readonly onCut?: (node: NodeId) => void
  /** Called after each input of a running node. */
  readonly look?: (node: NodeId, engine: Engine) => void
}

/** Permanent disk failures: a flipped bit in the Raft log, or a wiped disk. */
export type Damage = 'flip' | 'wipe'

/** Time that a graceful stop allows for a new leader, milliseconds. */
const STOP_MS_MAX = 300
/** Bits are flipped only in the log's header and initial state, where damage cannot pass for a torn write. */
const FLIP_BYTES = 400

/** Thrown to crash a process between two effects. Like a broken invariant, it is not caught by a request. */
class PlannedCrash extends BrokenInvariant {}

const DISK_ERROR = new SwarmError('SWARM_STORE_IO', 'the disk failed')

/** 2026-01-01: the start of every simulation. */
export const EPOCH_MS = 1_767_225_600_000

/** Signatures of a simulation: not secret, but as hard to forge by accident as real ones. */
export const simIdentity = (self: NodeId): Identity => {
  const sign = (node: NodeId, text: string): string => shortHash(`signature of ${node}: ${text}`, 40)
  return { self, sign: (text) => sign(self, text), verify: (node, text, signature) => sign(node, text) === signature }
}

/** One machine of a simulation. Its disk outlives its process. */
export class SimNode {
  readonly id: NodeId
  readonly #parts: SimNodeParts
  /** Takes effect at the next start. */
  role: Role
  /** Probability that a read or a write of the knowledge, the index or the tasks fails. */
  storeFailure = 0
  #skewMs: number
  #pausedUntil = 0
  /** Inputs that came during a pause. */
  readonly #backlog: Input[] = []
  #sleptMs = 0
  #sleptAt: number | undefined
  #nightMs = 0
  #engine: Engine | undefined
  #incarnation = 0
  #epoch = 0
  #disk = new MemoryDisk()
  #raft: MemoryRaftStore | undefined
  /** Continuations of the calls that wait for a stalled disk; undefined while it is not stalled. */
  #stalled: (() => void)[] | undefined
  #groupMember: Engine['groupMember'] = null
  readonly #shown: AnswerRecord[] = []
  /** Number of effects until a planned crash; 0 for none. */
  #effectsUntilCrash = 0
  /** True from a planned crash until the process has ended: it answers no caller. */
  #isCrashing = false

  constructor(parts: SimNodeParts) {
    this.id = parts.id
    this.#parts = parts
    this.role = parts.role ?? 'auto'
    const { skewMsMax } = parts.faults()
    this.#skewMs = skewMsMax === 0 ? 0 : parts.random.below(skewMsMax * 2 + 1) - skewMsMax
    if (parts.disk) this.#disk.openKnowledge((run) => run()).store.commit(parts.disk, () => {})
  }

  get engine(): Engine | undefined {
    return this.#engine
  }
  /** Databases on its disk. */
  get disk(): MemoryDisk {
    return this.#disk
  }
  set disk(disk: MemoryDisk) {
    assert(!this.#engine, 'cannot replace the disk of a running node')
    this.#disk = disk
  }
  get isAwake(): boolean {
    return this.#pausedUntil <= this.#parts.timeline.now
  }
  /** True when the machine slept for hours in the past week, by its own clock. */
  get sleeps(): boolean {
    return sleepsAtTimes(this.#sleptAt, this.#clock().now())
  }
  /** The node's Raft group member; the last known one while it has none or is down. */
  get groupMember(): Engine['groupMember'] {
    return this.#engine?.groupMember ?? this.#groupMember
  }

  /** Starts the process. With `full` its log cannot be opened. */
  start(full = false): void {
    const { id, network, onEvent, random } = this.#parts
    this.#incarnation += 1
    const incarnation = this.#incarnation
    const defer = this.#defer(incarnation)
    const { state, store } = this.#disk.openKnowledge(this.#failing(defer))
    // Every start builds the index again, as after the loss of its file.
    const search = openMemorySearch({
      defer: this.#failing(this.#defer(incarnation, this.#parts.faults().indexMsMax)),
    })
    const stallable = (run: () => void): void =>
      defer(() => (this.#stalled ? void this.#stalled.push(() => stallable(run)) : run()))
    const tasks = this.#disk.openTasks(this.#failing(stallable))
    const raft = new MemoryRaftStore({
      defer: stallable,
      ...(this.#raft ? { durable: this.#raft.durable() } : {}),
    })
    raft.full = full
    this.#raft = raft
    const open = (): Result<RaftFound> => {
      try {
        return ok(raft.openNow())
      } catch (error) {
        return failed(asSwarmError(error))
      }
    }
    const found = open()
    const wire = network.transport(id)
    const transport: typeof wire = {
      ...wire,
      send: (peer, frame, streamClass) => {
        this.#countEffect()
        return wire.send(peer, frame, streamClass)
      },
    }
    const log: RaftStore = {
      open: () => raft.open(),
      create: (begin, done) => (this.#countEffect(), raft.create(begin, done)),
      write: (batch, done) => (this.#countEffect(), raft.write(batch, done)),
      close: () => raft.close(),
    }
    let ticker: Ticker | undefined
    const engine = new Engine(
      {
        identity: simIdentity(id),
        ...this.#parts.admission?.(id, this.#clock()),
        name: id,
        role: this.role,
        version: 'sim',
        clock: this.#clock(),
        random,
        transport,
        store,
        search,
        tasks: {
          ...tasks,
          store: { ...tasks.store, put: (rows, done) => (this.#countEffect(), tasks.store.put(rows, done)) },
        },
        raft: log,
        found: found.ok ? found.value : { kind: 'unusable', why: found.error.message },
        reopen: (done) => defer(() => done(open())),
        timing: timings.lan,
        topics: [],
        ...(this.#parts.questions ? { questions: this.#parts.questions } : {}),
        reporter: this.#parts.reporter,
        ...(this.#parts.builtIn && { builtIn: this.#parts.builtIn }),
        indexedRow: 0,
        origin: this.#origin(),
        renewOrigin: () => this.#renew(),
        sleptAt: this.#sleptAt,
        uptime: () => this.#parts.timeline.now + this.#nightMs,
        keepSlept: (at) => (this.#sleptAt = at),
        reconcile: { shared: 'sim', secret: (bytes) => Uint8Array.from({ length: bytes }, () => random.below(256)) },
        trust: { ...this.#parts.trust, shown: this.#shown, keepShown: (shown) => this.#shown.push(shown) },
        catchUp: () => this.isAwake && ticker?.catchUp(),
        reschedule: () => ticker?.reschedule(),
        onEvent,
      },
      state,
    )
    this.#engine = engine
    void transport.start({
      up: (peer) => this.#deliver({ kind: 'up', peer }, incarnation),
      down: (peer, why) => this.#deliver({ kind: 'down', peer, why }, incarnation),
      refused: (peer) => this.#deliver({ kind: 'refused', peer }, incarnation),
      frame: (peer, frame) => this.#deliver({ kind: 'frame', peer, frame }, incarnation),
      note: () => {},
    })
    // An observer's progress is only in memory, so the checks must restart from what is on disk.
    this.#parts.look?.(id, engine)
    ticker = this.#startTicker(engine, incarnation)
  }

  /**
   * Pauses the process; its inputs queue up. With `asleep` the machine sleeps, which also stops its monotonic clock.
   */
  pause(ms: number, asleep: boolean): void {
    const { timeline } = this.#parts
    this.#pausedUntil = Math.max(this.#pausedUntil, timeline.now + ms)
    if (asleep) this.#sleptMs += ms
  }

  /** Adds sleep that only this node perceives, because simulating a whole night would be slow. */
  oversleep(ms: number): void {
    this.#nightMs += ms
  }

  /** Sets the wall clock's skew, milliseconds. */
  setClock(skewMs: number): void {
    this.#skewMs = skewMs
  }

  /** While set, the log cannot be written. */
  set diskFull(full: boolean) {
    if (this.#raft) this.#raft.full = full
  }

  /** While set, the stores of the Raft log and of durable tasks do not answer. */
  set diskStalled(stalled: boolean) {
    const waiting = this.#stalled ?? []
    this.#stalled = stalled ? waiting : undefined
    if (!stalled) for (const go of waiting) go()
  }

  /** Crashes the process after this many effects, for example between a write and the message that follows it. */
  crashIn(effects: number): void {
    this.#effectsUntilCrash = effects
  }

  /** Sends a request without letting time pass. */
  ask(request: Request, done: Done<unknown>): void {
    const engine = this.#engine
    if (engine) this.#survives(() => engine.request(request, (result) => this.#isCrashing || done(result)))
  }

  /** Stops the process gracefully, transferring leadership first. */
  stop(): void {
    const { network, timeline } = this.#parts
    const engine = this.#engine
    const incarnation = this.#incarnation
    if (!engine || !this.#survives(() => engine.handOver())) return
    timeline.after(STOP_MS_MAX, () => {
      if (this.#incarnation !== incarnation || !this.#survives(() => engine.stop())) return
      this.#end()
      network.vanish(this.id, 'it stopped')
    })
  }

  /** Delivers an input now or, if the process is paused, in arrival order when it resumes. */
  #deliver(input: Input, incarnation: number): void {
    if (this.#incarnation !== incarnation || !this.#engine) return
    if (this.isAwake && this.#backlog.length === 0) return this.#take(input)
    this.#backlog.push(input)
    if (this.#backlog.length === 1) this.#wake(incarnation)
  }

  #wake(incarnation: number): void {
    const { timeline } = this.#parts
    timeline.after(this.#pausedUntil - timeline.now, () => {
      if (this.#incarnation !== incarnation) return
      if (!this.isAwake) return this.#wake(incarnation)
      for (let [next] = this.#backlog; next && this.#incarnation === incarnation; [next] = this.#backlog) {
        this.#take(next)
        this.#backlog.shift()
      }
    })
  }

  #take(input: Input): void {
    const { look, network } = this.#parts
    const engine = this.#engine
    if (!engine) return
    if (input.kind === 'frame') network.took(this.id)
    if (!this.#survives(() => engine.accept(input)) || this.#engine !== engine) return
    this.#groupMember = engine.groupMember ?? this.#groupMember
    look?.(this.id, engine)
  }

  #countEffect(): void {
    if (this.#effectsUntilCrash === 0) return
    this.#effectsUntilCrash -= 1
    this.#isCrashing = this.#effectsUntilCrash === 0
    if (this.#isCrashing) throw new PlannedCrash()
  }

  /** Runs a step; returns false if the process crashed during it. */
  #survives(step: () => unknown): boolean {
    try {
      step()
    } catch (error) {
      if (!(error instanceof PlannedCrash)) throw error
      this.#parts.onCut?.(this.id)
      this.crash()
      return false
    }
    return true
  }

  /** Ends the process as kill -9 does: unconfirmed writes are lost, or torn. */
  crash(): void {
    const { network, random } = this.#parts
    this.#end()
    const unsynced = this.#raft?.unsynced ?? 0
    this.#raft?.crash(random.below(unsynced + 1), unsynced > 0 && random.next() < 0.5)
    network.vanish(this.id, 'it crashed')
  }

  #end(): void {
    this.#incarnation += 1
    this.#effectsUntilCrash = 0
    this.#isCrashing = false
    this.#backlog.length = 0
    this.#pausedUntil = 0
    this.#engine = undefined
  }

  /** Damages the disk of a stopped node. Having lost its votes, the node must return as a new member. */
  damage(how: Damage): void {
    assert(!this.#engine, 'cannot damage the disk of a running node')
    this.#groupMember = null
    if (how === 'wipe') {
      this.#raft = undefined
      this.#disk = new MemoryDisk()
      this.#epoch += 1
    } else this.#raft?.flip(this.#parts.random.below(FLIP_BYTES))
  }

  /** Copies the Raft log, and returns a function that restores the copy while the node is stopped. */
  backUpLog(): () => void {
    const copy = this.#raft && new MemoryRaftStore({ defer: () => {}, durable: this.#raft.durable() })
    return () => void (this.#raft = copy)
  }

  #startTicker(engine: Engine, incarnation: number): Ticker {
    const { timeline } = this.#parts
    return new Ticker({
      timing: timings.lan,
      dueMs: () => engine.beatMs,
      idleTicks: () => engine.idleTicks,
      take: (beat) => this.#take({ kind: 'beat', ...beat }),
      tick: () => this.#take({ kind: 'tick' }),
      mono: () => timeline.now - this.#sleptMs,
      wall: () => this.#clock().now(),
      after: (ms, run) => {
        const fire = (): void => {
          if (this.#incarnation !== incarnation) return
          // A timer that is due during a pause fires once afterwards.
          if (this.isAwake) run()
          else cancel = timeline.after(this.#pausedUntil - timeline.now, fire)
        }
        let cancel = timeline.after(ms, fire)
        return () => cancel()
      },
    })
  }

  /** Delays answers of the disk. They never reach a process that ended meanwhile. */
  #defer(incarnation: number, msMax = 0): (run: () => void) => void {
    return (run) => {
      const ms = 1 + this.#parts.random.below(msMax || this.#parts.faults().diskMsMax)
      this.#parts.timeline.after(ms, () => {
        if (this.#incarnation === incarnation) this.#survives(run)
      })
    }
  }

  /** Fails some calls of a database. Draws no random number while none can fail, so that other runs stay the same. */
  #failing(defer: Defer): Defer {
    const isFailing = (): boolean => this.storeFailure > 0 && this.#parts.random.next() < this.storeFailure
    return (run) => defer(() => run(isFailing() ? DISK_ERROR : undefined))
  }

  #clock(): Clock {
    return { now: () => EPOCH_MS + this.#parts.timeline.now + this.#skewMs }
  }

  #origin(): OriginId {
    return originId(this.id, this.#epoch.toString(16).padStart(8, '0'))
  }

  #renew(): OriginId {
    this.#epoch += 1
    return this.#origin()
  }
}
