import {
  asSwarmError,
  assert,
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
} from '../common/index.ts'
import type { Revision } from '../knowledge/index.ts'
import { sleepsAtTimes } from '../cluster/leadership/index.ts'
import {
  Beats,
  Engine,
  type EngineParts,
  type Input,
  type NodeEvent,
  type Request,
  type Shown,
  type TrustParts,
} from '../engine/index.ts'
import { MemoryRaftStore, type RaftFound, type RaftStore, timings } from '../raft/index.ts'
import type { Role } from '../cluster/membership/index.ts'
import type { Faults } from './faults.ts'
import type { SimNetwork } from './network.ts'
import type { Timeline } from './timeline.ts'
import { MemoryDisk, openMemorySearch } from '../storage/index.ts'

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
  /** Revisions on its disk at the first start. */
  readonly disk?: readonly Revision[]
  /** Called when the process ended between two effects. */
  readonly onCut?: (node: NodeId) => void
  /** Called after each input of a running node. */
  readonly look?: (node: NodeId, engine: Engine) => void
}

/** Permanent disk failures: a bit of the log decays, or everything is gone. */
export type Damage = 'flip' | 'wipe'

/** Longest wait of a regular stop for a new leader, milliseconds. */
const STOP_MS_MAX = 300
/** The first bytes of a log are its header and state. Damage there is never a torn end. */
const FLIP_BYTES = 400

/** The process ends between two of its effects. */
class Cut extends Error {}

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
  #skewMs: number
  #pausedUntil = 0
  /** Inputs that came during a pause. */
  readonly #late: Input[] = []
  #sleptMs = 0
  #sleptAt: number | undefined
  #nightMs = 0
  #engine: Engine | undefined
  #life = 0
  #epoch = 0
  #disk = new MemoryDisk()
  #raft: MemoryRaftStore | undefined
  /** While the disk stalls: what continues the calls that wait. */
  #stalled: (() => void)[] | undefined
  #seat: Engine['seat'] = null
  readonly #shown: Shown[] = []
  /** Effects until the process ends between two of them; 0: it does not. */
  #fuse = 0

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
    assert(!this.#engine, 'the disk of a running node does not change by itself')
    this.#disk = disk
  }
  get isAwake(): boolean {
    return this.#pausedUntil <= this.#parts.timeline.now
  }
  /** Whether it slept for hours within a week, by its own clock. */
  get sleeps(): boolean {
    return sleepsAtTimes(this.#sleptAt, this.#clock().now())
  }
  /** Its place in the Raft group; the last known one while it has none or does not run. */
  get seat(): Engine['seat'] {
    return this.#engine?.seat ?? this.#seat
  }

  /** Starts the process. With `full` its log cannot be opened. */
  start(full = false): void {
    const { id, network, onEvent, random } = this.#parts
    this.#life += 1
    const life = this.#life
    const defer = this.#defer(life)
    const { state, store } = this.#disk.openKnowledge(defer)
    // Every start builds the index again, as after the loss of its file.
    const search = openMemorySearch({ defer: this.#defer(life, this.#parts.faults().indexMsMax) })
    const stallable = (run: () => void): void =>
      defer(() => (this.#stalled ? void this.#stalled.push(() => stallable(run)) : run()))
    const tasks = this.#disk.openTasks(stallable)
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
      send: (peer, frame, lane) => {
        this.#burn()
        return wire.send(peer, frame, lane)
      },
    }
    const log: RaftStore = {
      open: () => raft.open(),
      create: (begin, done) => (this.#burn(), raft.create(begin, done)),
      write: (batch, done) => (this.#burn(), raft.write(batch, done)),
      close: () => raft.close(),
    }
    let beats: Beats | undefined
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
          store: { ...tasks.store, put: (rows, done) => (this.#burn(), tasks.store.put(rows, done)) },
        },
        raft: log,
        found: found.ok ? found.value : { kind: 'unusable', why: found.error.message },
        reopen: (done) => defer(() => done(open())),
        timing: timings.lan,
        topics: [],
        ...(this.#parts.questions ? { questions: this.#parts.questions } : {}),
        indexedRow: 0,
        origin: this.#origin(),
        renewOrigin: () => this.#renew(),
        sleptAt: this.#sleptAt,
        uptime: () => this.#parts.timeline.now + this.#nightMs,
        keepSlept: (at) => (this.#sleptAt = at),
        reconcile: { shared: 'sim', secret: (bytes) => Uint8Array.from({ length: bytes }, () => random.below(256)) },
        trust: { ...this.#parts.trust, shown: this.#shown, keepShown: (shown) => this.#shown.push(shown) },
        hurry: () => beats?.hurry(),
        onEvent,
      },
      state,
    )
    this.#engine = engine
    void transport.start({
      up: (peer) => this.#give({ kind: 'up', peer }, life),
      down: (peer, why) => {
        if (this.isAwake) beats?.catchUp()
        this.#give({ kind: 'down', peer, why }, life)
      },
      refused: (peer) => this.#give({ kind: 'refused', peer }, life),
      frame: (peer, frame) => {
        if (this.isAwake) beats?.catchUp()
        this.#give({ kind: 'frame', peer, frame }, life)
      },
      note: () => {},
    })
    // An observer follows in memory. From here on its disk counts.
    this.#parts.look?.(id, engine)
    beats = this.#startBeats(engine, life)
  }

  /** Pauses the process; its inputs wait. With `asleep` the machine sleeps, and its monotonic clock stands still too. */
  pause(ms: number, asleep: boolean): void {
    const { timeline } = this.#parts
    this.#pausedUntil = Math.max(this.#pausedUntil, timeline.now + ms)
    if (asleep) this.#sleptMs += ms
  }

  /** Makes a sleep longer for the node than it is for the simulation, in which a night would take long. */
  oversleep(ms: number): void {
    this.#nightMs += ms
  }

  /** Sets the wall clock: its error in milliseconds. */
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

  /** Ends the process after so many effects: between a write and the message after it. */
  crashIn(effects: number): void {
    this.#fuse = effects
  }

  /** Sends a request without letting time pass. */
  ask(request: Request, done: Done<unknown>): void {
    const engine = this.#engine
    if (engine) this.#survives(() => engine.request(request, done))
  }

  /** Stops the process regularly: it transfers leadership first. */
  stop(): void {
    const { network, timeline } = this.#parts
    const engine = this.#engine
    const life = this.#life
    if (!engine || !this.#survives(() => engine.handOver())) return
    timeline.after(STOP_MS_MAX, () => {
      if (this.#life !== life || !this.#survives(() => engine.stop())) return
      this.#end()
      network.vanish(this.id, 'it stopped')
    })
  }

  /** Gives an input to the process, in the order of arrival, when it runs again. */
  #give(input: Input, life: number): void {
    if (this.#life !== life || !this.#engine) return
    if (this.isAwake && this.#late.length === 0) return this.#take(input)
    this.#late.push(input)
    if (this.#late.length === 1) this.#wake(life)
  }

  #wake(life: number): void {
    const { timeline } = this.#parts
    timeline.after(this.#pausedUntil - timeline.now, () => {
      if (this.#life !== life) return
      if (!this.isAwake) return this.#wake(life)
      for (let [next] = this.#late; next && this.#life === life; [next] = this.#late) {
        this.#take(next)
        this.#late.shift()
      }
    })
  }

  #take(input: Input): void {
    const { look, network } = this.#parts
    const engine = this.#engine
    if (!engine) return
    if (input.kind === 'frame') network.took(this.id)
    if (!this.#survives(() => engine.accept(input))) return
    this.#seat = engine.seat ?? this.#seat
    look?.(this.id, engine)
  }

  #burn(): void {
    if (this.#fuse === 0) return
    this.#fuse -= 1
    if (this.#fuse === 0) throw new Cut()
  }

  /** False when the process ended during the step. */
  #survives(step: () => unknown): boolean {
    try {
      step()
    } catch (error) {
      if (!(error instanceof Cut)) throw error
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
    this.#life += 1
    this.#fuse = 0
    this.#late.length = 0
    this.#pausedUntil = 0
    this.#engine = undefined
  }

  /** Damages the disk while the node is down. Without its promises the node must return as a new member. */
  damage(how: Damage): void {
    assert(!this.#engine, 'the disk of a running node does not fail')
    this.#seat = null
    if (how === 'wipe') {
      this.#raft = undefined
      this.#disk = new MemoryDisk()
      this.#epoch += 1
    } else this.#raft?.flip(this.#parts.random.below(FLIP_BYTES))
  }

  #startBeats(engine: Engine, life: number): Beats {
    const { timeline } = this.#parts
    return new Beats({
      timing: timings.lan,
      dueMs: () => engine.beatMs,
      take: (beat) => this.#give({ kind: 'beat', ...beat }, life),
      tick: () => this.#give({ kind: 'tick' }, life),
      mono: () => timeline.now - this.#sleptMs,
      wall: () => this.#clock().now(),
      // A timer that is due during a pause fires once afterwards.
      after: (ms, run) =>
        timeline.after(Math.max(ms, this.#pausedUntil - timeline.now), () => {
          if (this.#life === life) run()
        }),
    })
  }

  /** Delays answers of the disk. They never reach a process that ended meanwhile. */
  #defer(life: number, msMax = 0): (run: () => void) => void {
    return (run) => {
      const ms = 1 + this.#parts.random.below(msMax || this.#parts.faults().diskMsMax)
      this.#parts.timeline.after(ms, () => {
        if (this.#life === life) this.#survives(run)
      })
    }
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
