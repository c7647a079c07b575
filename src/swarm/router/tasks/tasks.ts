import { type Done, errorTable, type NodeId, ok, type Random, SwarmError, utf8Length } from '../../../common/index.ts'
import type { Outbound } from '../../../privacy/safety/index.ts'
import type { Copy, TaskMessage, TaskView } from './messages.ts'
import { TaskOutbox } from './outbox.ts'
import { PeerQueries } from './peer-queries.ts'
import {
  ANSWER_BYTES_MAX,
  beats,
  isOver,
  isSame,
  OTHERS_MAX,
  type StoredTask,
  type Task,
  type TaskHead,
  type TaskKind,
  type TaskState,
  type TaskStore,
  type TaskTexts,
} from './task.ts'
import { headOf, isCopied, TaskEntry, TaskIndex, viewOf } from './task-index.ts'

/** Tasks that one node works on at a time: more would only wait for each other. */
const RUNS_MAX = 16
/** A task fails after its node has died this many times while running it. */
const CRASHES_MAX = 3
/** Ticks of 100 ms after which an unacknowledged copy is sent again, and after which it goes to another node. */
const RESEND_TICKS = 10
const REPLACE_HOLDER_TICKS = 20
/** Wait for peers after start-up: they may have taken over this node's tasks. */
const STARTUP_TICKS = 50
/** Longest wait of a caller for a second copy. */
const ACCEPT_TICKS = 98
/** Delay before retrying a run that failed with a transient error. */
const RETRY_TICKS = 5
/** Interval at which a holder asks whether the owner still has the task. It may have lost its disk. */
const COMPARE_TICKS = 50
const EXPIRE_TICKS = 100

/** The other nodes. */
export interface TaskPeers {
  /** Nodes that may get a copy: connected, healthy, not about to leave. */
  readonly fit: () => readonly NodeId[]
  /** Connected nodes. */
  readonly here: () => readonly NodeId[]
  /** Returns whether a node is unreachable; undefined if it has not been seen since start-up. */
  readonly isGone: (node: NodeId) => boolean | undefined
  /** Returns whether any node is unreachable that has not left the swarm for good. */
  readonly isAnyGone: () => boolean
}

/** A change of a task, for the node's event streams. */
export interface TaskChange extends Pick<Task, 'asker' | 'id' | 'node' | 'state'> {
  /** JSON text, when the task is done. */
  readonly answer: string | null
}

/** Dependencies of `Tasks`. The store and `run` must reply asynchronously, because `Tasks` is not re-entrant. */
export interface TaskParts {
  readonly self: NodeId
  /** Returns the swarm's time, milliseconds since 1970. */
  readonly now: () => number
  readonly random: Random
  /** A secret of the members, so that others cannot guess ids derived from Idempotency-Keys. */
  readonly salt: string
  /** The owner that founded the swarm: the same on every node. */
  readonly founder: string
  readonly peers: TaskPeers
  readonly store: Pick<TaskStore, 'put' | 'remove' | 'texts'>
  readonly send: (to: NodeId, message: TaskMessage) => void
  /** Answers a question, given as JSON text, on this node. */
  readonly run: (kind: TaskKind, input: string, done: Done<Outbound<'peers', string>>) => void
  readonly onChange: (change: TaskChange) => void
}

/**
 * Replicates each task to two nodes and runs it. The logic is level-triggered: `#advance` inspects a task after every
 * change and on every tick, and takes the next missing step. So a lost message, a restart and a takeover all use the
 * same code. `task.ts` lists the invariants.
 */
export abstract class Tasks {
  readonly index = new TaskIndex()
  readonly parts: TaskParts
  readonly queries: PeerQueries
  readonly #outbox = new TaskOutbox()
  /** Ids of tasks that need further steps: open ones, and finished ones that are not sealed. */
  readonly #live = new Set<string>()
  readonly #running = new Set<string>()
  #tick = 0
  /** Tick at which a peer last connected or disconnected. */
  #peersChangedAt = 0
  #run = 0

  constructor(parts: TaskParts, found: readonly StoredTask[]) {
    this.parts = parts
    this.queries = new PeerQueries(parts.send)
    for (const entry of this.index.load(found)) {
      const { id, sealed } = entry.task
      if (sealed) continue
      this.#live.add(id)
      entry.isResumed = true
      if (isOver(entry.task))
        parts.store.texts(id, (texts) => {
          entry.answer ??= texts.ok ? (texts.value?.answer ?? null) : null
        })
    }
  }

  /** Called with the id of each task that changes. */
  protected abstract onChange(id: string): void

  /** True while the outbox may hold messages. */
  get isWaiting(): boolean {
    return !this.#outbox.isEmpty
  }

  /** Number of unfinished tasks that this node owns. */
  get open(): number {
    return [...this.#entries()].filter(({ task }) => task.owner === this.parts.self && !isOver(task)).length
  }

  /**
   * Returns whether a peer may have a version of a task with another result. It may if it accepted the same
   * Idempotency-Key, or if owner and holder lost each other and both went on. A short outage closes no connection, but
   * changes the owner or the holder.
   */
  mayHaveDiverged({ since, task }: TaskEntry): boolean {
    return task.named || (isOver(task) && (hasMoved(task) || since <= this.#peersChangedAt))
  }

  /** Accepts a task; `done` is called when it is on two disks, or on one if there is no other node. */
  add(task: Omit<Task, 'attempts' | 'holder' | 'node' | 'state'>, input: string, done: Done<TaskView>): void {
    const holder = this.#pick(null)
    const entry = new TaskEntry({ ...task, holder, state: 'accepted', attempts: 0, node: null }, input, this.#tick)
    entry.callers = [done]
    // Taking a free slot at once saves one write.
    const begun = this.#running.size < RUNS_MAX ? this.#claimSlot(entry) : {}
    this.#change(entry, begun, { input })
  }

  cancelEntry(entry: TaskEntry, done: Done<TaskView>): void {
    if (isOver(entry.task) && entry.task.sealed) return done(ok(this.view(entry)))
    entry.callers = [...entry.callers, done]
    if (!isOver(entry.task)) this.#end(entry, 'cancelled', null, null)
  }

  view(entry: TaskEntry, answer: string | null = null): TaskView {
    return viewOf(entry, this.parts.self, answer, this.#isGone(entry.task.owner))
  }

  /**
   * Returns a task with its answer; undefined if this version was replaced or could not be stored meanwhile. Stores
   * `seen` first, because an answer that a caller has seen must win.
   */
  show(entry: TaskEntry, done: Done<TaskView | undefined>): void {
    const { task } = entry
    if (!isOver(task) || !task.sealed) return done(ok(this.view(entry)))
    this.#texts(entry, (texts) => {
      if (this.index.get(task.id) !== entry) return done(ok(undefined))
      if (!texts.ok) return done(texts)
      const answer = texts.value?.answer ?? null
      if (entry.task.seen) return done(ok(this.view(entry, answer)))
      entry.task = { ...entry.task, seen: true }
      this.#write(entry, {}, (written) => {
        const { holder, owner } = entry.task
        // A full disk withholds the answer only if no second node stores the flag, and an earlier one may run the task.
        if (!written.ok && holder === null && hasMoved(task)) {
          entry.task = { ...entry.task, seen: false }
          return done(written)
        }
        const second = owner === this.parts.self ? holder : owner
        if (second !== null) this.#outbox.to(second).heads.add(task.id)
        done(ok(this.view(entry, answer)))
      })
    })
  }

  /** Deletes this node's version, because another one wins. */
  forget(entry: TaskEntry): void {
    const { callers, task } = entry
    entry.run = 0
    entry.callers = []
    this.#running.delete(task.id)
    this.#live.delete(task.id)
    this.index.remove(task.id)
    this.parts.store.remove([task.id], () => {})
    this.onChange(task.id)
    for (const done of callers) done({ ok: false, error: MOVED })
  }

  up(): void {
    this.#peersChangedAt = this.#tick
  }

  down(peer: NodeId): void {
    this.#peersChangedAt = this.#tick
    this.#outbox.down(peer)
    this.queries.down(peer)
  }

  tick(): void {
    this.#tick += 1
    this.queries.tick()
    for (const entry of this.#entries())
      if (entry.task.owner === this.parts.self) this.#watchOwn(entry)
      else this.#watchCopy(entry)
    if (this.#tick % EXPIRE_TICKS === 0) {
      const ids = this.index.expire(this.parts.now())
      // If this fails, the tasks expire again after the next start.
      if (ids.length > 0) this.parts.store.remove(ids, () => {})
    }
    this.flush()
  }

  /** Sends the pending messages that the rate limit allows. */
  flush(): void {
    if (this.#outbox.isEmpty) return
    const headOfId = (id: string): TaskHead | undefined => {
      const entry = this.index.get(id)
      return entry && headOf(entry, this.parts.self)
    }
    this.#outbox.flush(this.parts.now(), {
      copyOf: (id) => this.#copyOf(id),
      headOf: headOfId,
      send: this.parts.send,
    })
  }

  receive(from: NodeId, message: TaskMessage): void {
    switch (message.kind) {
      case 'errand-keep':
        for (const copy of message.copies) this.#storeCopy(from, copy)
        break
      case 'errand-kept':
        for (const [id, epoch, step] of message.marks) this.#confirmed(from, { id, epoch, step })
        for (const [id] of message.refused) this.#refused(from, id)
        break
      case 'errand-heads':
        for (const head of message.heads) this.#receiveHead(from, head)
        break
      case 'errand-lack':
        for (const id of message.ids) this.#lacks(from, id)
        break
      case 'errand-told':
        this.queries.answered(from, message)
        break
      case 'errand-ask':
      // `TaskService` answers it.
    }
    this.flush()
  }

  /* Tasks that this node owns. */

  /** Takes the next step of a task that this node owns. */
  #advance(entry: TaskEntry): void {
    const { task } = entry
    const { now, peers } = this.parts
    if (entry.isResumed) return
    if (!isOver(task) && now() >= task.until) return this.#fail(entry, LATE)
    if (entry.disk !== task.step || !isCopied(entry)) return
    if (isOver(task)) return this.#seal(entry)
    this.#answerCallers(entry)
    if (task.holder === null ? peers.fit().length > 0 : this.#isGone(task.holder)) return this.#moveCopy(entry)
    if (entry.run !== 0) return
    if (task.state === 'working') return entry.attempt === task.attempts ? this.#start(entry) : this.#recover(entry)
    if (this.#running.size < RUNS_MAX && this.#tick >= entry.rest) this.#change(entry, this.#claimSlot(entry))
  }

  /** Writes the next step of a task; the holder gets it when it is on this disk. */
  #change(entry: TaskEntry, fields: Partial<Task>, texts = unwrittenTexts(entry)): void {
    const task = { ...entry.task, ...fields, step: entry.task.step + 1 }
    entry.task = task
    entry.changed = this.#tick
    this.#live.add(task.id)
    this.#write(entry, texts, (result) => {
      if (!isSame(entry.task, task)) return
      entry.disk = result.ok ? task.step : -1
      if (!result.ok) return this.#refuseCallers(entry, result.error)
      if (task.holder !== null) this.#outbox.to(task.holder).copies.add(task.id)
      this.#advance(entry)
    })
    this.#changed(entry)
  }

  /** Takes a run slot, and returns the fields that mark the task as started. */
  #claimSlot(entry: TaskEntry): Partial<Task> {
    this.#running.add(entry.task.id)
    entry.attempt = entry.task.attempts + 1
    return { state: 'working', attempts: entry.attempt, node: this.parts.self }
  }

  #start(entry: TaskEntry): void {
    this.#run += 1
    const token = this.#run
    entry.run = token
    this.parts.run(entry.task.kind, entry.input ?? 'null', (result) => {
      if (entry.run !== token) return
      entry.run = 0
      this.#running.delete(entry.task.id)
      if (result.ok && quotedBytes(result.value) <= ANSWER_BYTES_MAX)
        this.#end(entry, 'done', result.value, this.parts.self)
      else if (result.ok) this.#fail(entry, ANSWER_TOO_LARGE)
      else if (errorTable[result.error.code].retry && this.parts.now() < entry.task.until) {
        entry.rest = this.#tick + RETRY_TICKS
        this.#change(entry, { state: 'accepted', node: null })
      } else this.#fail(entry, result.error)
      this.#fillSlots()
      this.flush()
    })
  }

  /** Starts waiting tasks while there are free slots. */
  #fillSlots(): void {
    for (const entry of this.#entries()) {
      if (this.#running.size >= RUNS_MAX) return
      if (entry.task.owner === this.parts.self && entry.task.state === 'accepted') this.#advance(entry)
    }
  }

  /** Queues a task again after its node died, or fails it when that has happened too often. */
  #recover(entry: TaskEntry, fields: Partial<Task> = {}): void {
    const deaths = entry.task.deaths + (entry.task.state === 'working' ? 1 : 0)
    if (deaths < CRASHES_MAX) return this.#change(entry, { ...fields, deaths, state: 'accepted', node: null })
    entry.task = { ...entry.task, ...fields, deaths }
    this.#fail(
      entry,
      new SwarmError(
        'SWARM_GAVE_UP',
        `the node that worked on it failed ${deaths} times`,
        'Check the question and the logs of the nodes.',
      ),
    )
  }

  #fail(entry: TaskEntry, { code, next, why }: SwarmError): void {
    const reason = JSON.stringify({ code, why, ...(next === undefined ? {} : { next }) })
    this.#end(entry, 'failed', reason, entry.task.node)
  }

  #end(entry: TaskEntry, state: TaskState, answer: string | null, node: NodeId | null): void {
    entry.run = 0
    entry.input = null
    entry.answer = answer
    this.#running.delete(entry.task.id)
    this.#change(entry, { state, node, ended: this.parts.now(), sealed: false }, { input: null, answer })
  }

  /** Marks a result as final, once it is on two disks. */
  #seal(entry: TaskEntry): void {
    entry.task = { ...entry.task, sealed: true }
    this.#write(entry, {}, () => {})
    this.#changed(entry)
    this.#answerCallers(entry)
    entry.answer = null
    this.#live.delete(entry.task.id)
  }

  #watchOwn(entry: TaskEntry): void {
    const { holder, id, step } = entry.task
    if (entry.isResumed) return this.#resume(entry)
    if (entry.disk < 0 && this.#tick % RESEND_TICKS === 0) {
      entry.disk = 0
      return this.#change(entry, {})
    }
    if (!isOver(entry.task) && entry.callers.length > 0 && this.#tick - entry.since >= ACCEPT_TICKS)
      return this.#refuseCallers(entry, NO_SECOND)
    if (holder !== null && entry.disk === step && !isCopied(entry)) {
      const waited = this.#tick - entry.changed
      if (waited >= REPLACE_HOLDER_TICKS || this.#isGone(holder)) return this.#moveCopy(entry)
      if (waited % RESEND_TICKS === 0) this.#outbox.to(holder).copies.add(id)
    }
    this.#advance(entry)
  }

  /** Resumes a task loaded from disk, unless a peer has taken it over. */
  #resume(entry: TaskEntry): void {
    const { holder } = entry.task
    const isHolderBack = holder !== null && this.parts.peers.here().includes(holder)
    if (!isHolderBack && this.#tick < STARTUP_TICKS) return
    this.#compare(entry, () => {
      entry.isResumed = false
      entry.changed = this.#tick
      if (holder !== null) this.#outbox.to(holder).copies.add(entry.task.id)
    })
  }

  /** Chooses another holder, or none when there is no other node. */
  #moveCopy(entry: TaskEntry): void {
    const { holder, others } = entry.task
    const next = this.#pick(holder)
    if (holder !== null)
      this.#change(entry, { holder: next, others: [...new Set([...others, holder])].slice(-OTHERS_MAX) })
    else if (next !== null) this.#change(entry, { holder: next })
  }

  /** Handles the holder's acknowledgement of a step. */
  #confirmed(from: NodeId, { epoch, id, step }: Pick<Task, 'epoch' | 'id' | 'step'>): void {
    const entry = this.#own(id)
    if (entry?.task.epoch !== epoch || entry.task.step !== step || entry.task.holder !== from) return
    entry.copied = step
    if (this.#live.has(id)) this.#advance(entry)
  }

  #refused(from: NodeId, id: string): void {
    const entry = this.#own(id)
    if (entry?.task.holder === from && !isCopied(entry)) this.#moveCopy(entry)
  }

  #answerCallers(entry: TaskEntry): void {
    const { callers } = entry
    entry.callers = []
    for (const done of callers) done(ok(this.view(entry, entry.answer)))
  }

  /**
   * Fails the waiting callers. A task with an Idempotency-Key continues, because a retry on any node may have been
   * accepted. A task without one is cancelled, because no client knows its id.
   */
  #refuseCallers(entry: TaskEntry, error: SwarmError): void {
    const { callers } = entry
    entry.callers = []
    for (const done of callers) done({ ok: false, error })
    if (callers.length > 0 && !entry.task.named && !isOver(entry.task)) this.#end(entry, 'cancelled', null, null)
  }

  /* Copies of other nodes' tasks, and conflicts between versions. */

  /** Watches the owner of a copy: takes over if it is gone, and otherwise checks that it still has the task. */
  #watchCopy(entry: TaskEntry): void {
    const { owner, step } = entry.task
    if (entry.disk !== step) return
    if (this.#isGone(owner)) this.#compare(entry, () => this.#takeOver(entry))
    else if (this.#tick % COMPARE_TICKS === 0) this.#outbox.to(owner).heads.add(entry.task.id)
  }

  /**
   * Asks all peers for their versions. Deletes the local one if a better one is on two disks; calls `go` if none is
   * better.
   */
  #compare(entry: TaskEntry, go: () => void): void {
    if (entry.isAsking) return
    entry.isAsking = true
    const { task } = entry
    this.queries.ask(this.parts.peers.here(), { do: 'head', id: task.id }, (answers) => {
      entry.isAsking = false
      if (this.index.get(task.id) !== entry || !isSame(entry.task, task)) return
      const better = [...answers.values()].flatMap(({ heads }) => heads).filter((head) => beats(head, task))
      if (better.some(({ placed }) => placed)) this.forget(entry)
      else if (better.length === 0) go()
      this.flush()
    })
  }

  #takeOver(entry: TaskEntry): void {
    const { epoch, owner } = entry.task
    entry.rest = 0
    entry.isResumed = false
    const holder = this.#pick(owner)
    this.#recover(entry, { epoch: epoch + 1, owner: this.parts.self, holder })
  }

  /** Stores a copy sent by the task's owner. */
  #storeCopy(from: NodeId, { answer, errand: task, input }: Copy): void {
    const { id } = task
    if (task.owner !== from || task.holder !== this.parts.self) return
    const mine = this.index.get(id)
    if (mine && (isSame(mine.task, task) || beats(mine.task, task)))
      return this.#receiveHead(from, { ...task, placed: false })
    const over = isOver(task)
    const text = over ? null : (input ?? mine?.input ?? null)
    // A cancelled task has no answer.
    const isWhole = over ? answer !== undefined || task.state === 'cancelled' : text !== null
    if (!isWhole) return void this.#outbox.to(from).lacks.add(id)
    if (!mine && !over && !this.index.hasRoom(text?.length ?? 0, null))
      return void this.#outbox.to(from).refused.push([id, task.epoch, task.step])
    if (mine?.task.owner === this.parts.self) this.forget(mine)
    // The owner wrote it first, so this write makes it two disks.
    const kept = over ? { ...task, sealed: true } : task
    const entry = new TaskEntry(kept, text, this.#tick)
    entry.since = mine?.since ?? this.#tick
    if (over) this.#live.delete(id)
    else this.#live.add(id)
    this.#write(entry, { ...(over ? { answer: answer ?? null } : {}), input: text }, (result) => {
      if (!result.ok) return this.index.get(id) === entry ? this.#revertCopy(entry, mine) : undefined
      entry.disk = kept.step
      this.#outbox.to(from).marks.push([id, kept.epoch, kept.step])
    })
    this.#changed({ task: kept, answer: answer ?? null })
  }

  /**
   * Gives up a copy that could not be stored; the owner sends it again, or finds another holder. An earlier copy of
   * the open task stays, since it may be the only one besides the owner's.
   */
  #revertCopy(entry: TaskEntry, earlier: TaskEntry | undefined): void {
    if (
      !earlier ||
      earlier.task.owner === this.parts.self ||
      isOver(earlier.task) ||
      earlier.disk !== earlier.task.step
    )
      return this.forget(entry)
    this.index.put(earlier)
    this.#live.add(earlier.task.id)
  }

  /** Compares a peer's version with the local one. The peer is the owner or the holder. */
  #receiveHead(from: NodeId, head: Omit<TaskHead, 'settled'>): void {
    const { self } = this.parts
    const mine = this.index.get(head.id)
    const { copies, heads, lacks, marks } = this.#outbox.to(from)
    if (!mine) return void lacks.add(head.id)
    const { holder, id, owner, step } = mine.task
    if (isSame(mine.task, head)) {
      this.#mergeFlags(mine, head)
      if (owner !== self) return void (mine.disk === step && marks.push([id, head.epoch, step]))
      this.#confirmed(from, head)
    } else if (!beats(mine.task, head)) {
      // Asks the owner for a full copy of its version.
      if (head.holder === self && head.owner === from) return void lacks.add(id)
      // Until the better version is on two disks, this one is its second copy.
      if (!head.placed || (head.owner === self && !isOver(head))) return
      this.forget(mine)
      lacks.add(id)
    } else if (owner === self && holder === from) copies.add(id)
    else heads.add(id)
  }

  /** Handles a peer's report that it lacks a task or its texts. */
  #lacks(from: NodeId, id: string): void {
    const entry = this.index.get(id)
    if (!entry) return
    const { holder, owner, state } = entry.task
    if (owner === from && !isOver(entry.task)) return this.#compare(entry, () => this.#takeOver(entry))
    if (owner !== this.parts.self || holder !== from) return
    if (!isOver(entry.task) || entry.answer !== null || state === 'cancelled')
      return void this.#outbox.to(from).copies.add(id)
    // The answer of a sealed task is only on disk.
    this.#texts(entry, (texts) => {
      entry.answer = texts.ok ? (texts.value?.answer ?? null) : null
      if (entry.answer !== null) this.#outbox.to(from).copies.add(id)
      this.flush()
    })
  }

  /** Adopts a peer's `seen` and `sealed` flags. */
  #mergeFlags(entry: TaskEntry, { sealed, seen }: Pick<TaskHead, 'sealed' | 'seen'>): void {
    const { task } = entry
    if (!isOver(task) || ((!seen || task.seen) && (!sealed || task.sealed))) return
    entry.task = { ...task, seen: seen || task.seen, sealed: sealed || task.sealed }
    this.#write(entry, {}, () => {})
  }

  /* Helpers for both roles. */

  #own(id: string): TaskEntry | undefined {
    const entry = this.index.get(id)
    return entry?.task.owner === this.parts.self ? entry : undefined
  }

  *#entries(): Generator<TaskEntry, void> {
    for (const id of this.#live) {
      const entry = this.index.get(id)
      if (entry) yield entry
    }
  }

  #isGone(node: NodeId): boolean {
    return this.parts.peers.isGone(node) ?? this.#tick >= STARTUP_TICKS
  }

  /** Picks a random holder, different from `before` if possible; null when there is none. */
  #pick(before: NodeId | null): NodeId | null {
    const fit = this.parts.peers.fit()
    const others = fit.filter((node) => node !== before)
    const nodes = others.length > 0 ? others : fit
    return nodes.length === 0 ? null : (nodes[this.parts.random.below(nodes.length)] ?? null)
  }

  #write(entry: TaskEntry, texts: Partial<TaskTexts>, done: Done<void>): void {
    this.index.put(entry)
    const row = { id: entry.task.id, meta: JSON.stringify(entry.task), ...texts }
    this.parts.store.put([row], (result) => {
      done(result)
      this.flush()
    })
  }

  #texts({ answer, task: { id } }: TaskEntry, done: Done<TaskTexts | null>): void {
    if (answer === null) this.parts.store.texts(id, done)
    else done(ok({ input: null, answer }))
  }

  #changed({ answer, task }: Pick<TaskEntry, 'answer' | 'task'>): void {
    const { asker, id, node, sealed, state } = task
    this.onChange(id)
    if (!isOver(task) || sealed)
      this.parts.onChange({ id, asker, state, node, answer: state === 'done' ? answer : null })
  }

  #copyOf(id: string): Copy | undefined {
    const entry = this.#own(id)
    if (!entry || entry.disk !== entry.task.step) return undefined
    const { answer, input, task } = entry
    const over = isOver(task)
    if (task.sealed) entry.answer = null
    return {
      errand: task,
      ...(!over && input !== null ? { input } : {}),
      ...(over && answer !== null ? { answer } : {}),
    }
  }
}

/** Returns whether a task has changed its owner or its holder. */
const hasMoved = ({ epoch, others }: Task): boolean => epoch > 1 || others.length > 0

/**
 * Returns the texts that the disk may lack, because the write of the current step failed or is pending. An answer that
 * is not in memory is left as it is on the disk.
 */
const unwrittenTexts = ({ answer, disk, input, task }: TaskEntry): Partial<TaskTexts> =>
  disk === task.step ? {} : { input, ...(answer === null ? {} : { answer }) }

/** Returns the size of a text as a JSON string, UTF-8 bytes. */
export const quotedBytes = (text: string): number => utf8Length(JSON.stringify(text))

export const NO_SECOND = new SwarmError(
  'SWARM_OVERLOADED',
  'no other node confirmed a copy of the request',
  'Try again in a moment with the same Idempotency-Key.',
)
const MOVED = new SwarmError(
  'SWARM_NO_NODE',
  'another node has taken over the request',
  'Try again: any node can show the result.',
)
const LATE = new SwarmError('SWARM_TIMEOUT', 'the request was not answered in time')
const ANSWER_TOO_LARGE = new SwarmError(
  'SWARM_TOO_LARGE',
  'the answer is too large to be stored',
  'Ask for fewer fixes, or with `max_tokens`.',
)
