import { type Done, errorTable, type NodeId, ok, type Random, SwarmError, utf8Length } from '../../common/index.ts'
import type { Outbound } from '../../safety/index.ts'
import { Entry, headOf, isCopied, TaskIndex, viewOf } from './task-index.ts'
import type { Copy, TaskMessage, TaskView } from './messages.ts'
import { Outbox, PeerQueries } from './outbox.ts'
import {
  ANSWER_BYTES_MAX,
  beats,
  isOver,
  isSame,
  type StoredTask,
  type Task,
  type TaskHead,
  type TaskKind,
  type TaskState,
  type TaskStore,
  type TaskTexts,
} from './task.ts'

/** Tasks that one node works on at a time: more would only wait for each other. */
const RUNS_MAX = 16
/** A task that ended its node so often is not begun again. */
const CRASHES_MAX = 3
/** Ticks of 100 ms. A copy without a confirmation is sent again, and then to another node. */
const AGAIN_TICKS = 10
const ELSEWHERE_TICKS = 20
/** After a start other nodes are waited for: they may own tasks of this node by now. */
const QUIET_TICKS = 50
/** Longest wait of a caller for a second copy. */
const ACCEPT_TICKS = 98
/** Pause after a run that failed for a reason that passes. */
const REST_TICKS = 5
/** How often a holder asks whether the owner still has the task. It may have lost its disk. */
const COMPARE_TICKS = 50
const EXPIRE_TICKS = 100

/** The other nodes. */
export interface TaskPeers {
  /** Nodes that may get a copy: connected, healthy, not about to leave. */
  readonly fit: () => readonly NodeId[]
  /** Connected nodes. */
  readonly here: () => readonly NodeId[]
  /** Undefined for a node that was not met since the start. */
  readonly isGone: (node: NodeId) => boolean | undefined
  /** Whether a node is gone that did not leave for good. */
  readonly isAnyGone: () => boolean
}

/** Something changed that watchers of the node may want to see. */
export interface TaskChange extends Pick<Task, 'asker' | 'id' | 'node' | 'state'> {
  /** JSON text, when the task is done. */
  readonly answer: string | null
}

/** Replies of the store and of `run` must come between two calls of `Tasks`, never during one. */
export interface TaskParts {
  readonly self: NodeId
  /** Milliseconds since 1970, as the members agree on it. */
  readonly now: () => number
  readonly random: Random
  /** A secret of the members, so that others cannot guess ids that are made of names. */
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
 * Keeps tasks on two nodes and has them answered. A task needs no sequence of messages: `#advance` looks at it after
 * every change and with every tick, and does what is missing next. So a lost message, a restart and a change of owner
 * take the same way. The rules stand in `task.ts`.
 */
export class Tasks {
  readonly index = new TaskIndex()
  readonly parts: TaskParts
  readonly queries: PeerQueries
  readonly #outbox = new Outbox()
  /** Tasks that something is still to be done about: open ones, and ends that are on one disk. */
  readonly #live = new Set<string>()
  readonly #running = new Set<string>()
  /** Called with the id of each task that changes. */
  onChange: (id: string) => void = () => {}
  #tick = 0
  /** Tick at which a connection came or went last. */
  #met = 0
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

  /** A message waits for its turn. */
  get isWaiting(): boolean {
    return !this.#outbox.isEmpty
  }

  /** Tasks of this node that are not over. */
  get open(): number {
    return [...this.#entries()].filter(({ task }) => task.owner === this.parts.self && !isOver(task)).length
  }

  /**
   * Whether other nodes need not be asked for a better version. They may have accepted a task of the same name, or have
   * ended this one while nodes did not reach each other.
   */
  isOnlyVersion({ since, task }: Entry): boolean {
    return !task.named && (!isOver(task) || since > this.#met)
  }

  /** Accepts a task; `done` is called when it is on two disks, as far as there are two. */
  add(task: Omit<Task, 'attempts' | 'holder' | 'node' | 'state'>, input: string, done: Done<TaskView>): void {
    const holder = this.#pick(null)
    const entry = new Entry({ ...task, holder, state: 'accepted', attempts: 0, node: null }, input, this.#tick)
    entry.callers = [done]
    // A free place is taken at once, which saves a step.
    const begun = this.#running.size < RUNS_MAX ? this.#begun(entry) : {}
    this.#change(entry, begun, { input })
  }

  cancelEntry(entry: Entry, done: Done<TaskView>): void {
    if (isOver(entry.task) && entry.task.sealed) return done(ok(this.view(entry)))
    entry.callers = [...entry.callers, done]
    if (!isOver(entry.task)) this.#end(entry, 'cancelled', null, null)
  }

  view(entry: Entry, answer: string | null = null): TaskView {
    return viewOf(entry, this.parts.self, answer, this.#isGone(entry.task.owner))
  }

  /** Shows a task with its answer. That it was seen is written before, since a seen answer stays. */
  show(entry: Entry, done: Done<TaskView>): void {
    const { task } = entry
    if (!isOver(task) || !task.sealed) return done(ok(this.view(entry)))
    this.#texts(entry, (texts) => {
      if (!texts.ok) return done(texts)
      const answer = texts.value?.answer ?? null
      if (entry.task.seen) return done(ok(this.view(entry, answer)))
      entry.task = { ...entry.task, seen: true }
      this.#write(entry, {}, (written) => {
        if (!written.ok) return done(written)
        const { holder, owner } = entry.task
        const second = owner === this.parts.self ? holder : owner
        if (second !== null) this.#outbox.to(second).heads.add(task.id)
        done(ok(this.view(entry, answer)))
      })
    })
  }

  /** Deletes this node's version, because another one counts. */
  forget(entry: Entry): void {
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
    this.#met = this.#tick
  }

  down(peer: NodeId): void {
    this.#met = this.#tick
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
      // What is not removed now is removed after the next start.
      if (ids.length > 0) this.parts.store.remove(ids, () => {})
    }
    this.flush()
  }

  /** Sends what may be sent now. */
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
        for (const copy of message.copies) this.#keep(from, copy)
        break
      case 'errand-kept':
        for (const [id, epoch, step] of message.marks) this.#confirmed(from, { id, epoch, step })
        for (const [id] of message.refused) this.#refused(from, id)
        break
      case 'errand-heads':
        for (const head of message.heads) this.#meet(from, head)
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

  /** Does what an own task needs next. */
  #advance(entry: Entry): void {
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
    if (this.#running.size < RUNS_MAX && this.#tick >= entry.rest) this.#change(entry, this.#begun(entry))
  }

  /** Writes the next step of a task; the holder gets it when it is on this disk. */
  #change(entry: Entry, fields: Partial<Task>, texts: Partial<TaskTexts> = {}): void {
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

  /** The fields of a task that is begun; it takes one of the places. */
  #begun(entry: Entry): Partial<Task> {
    this.#running.add(entry.task.id)
    entry.attempt = entry.task.attempts + 1
    return { state: 'working', attempts: entry.attempt, node: this.parts.self }
  }

  #start(entry: Entry): void {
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
        entry.rest = this.#tick + REST_TICKS
        this.#change(entry, { state: 'accepted', node: null })
      } else this.#fail(entry, result.error)
      this.#fill()
      this.flush()
    })
  }

  /** Begins waiting tasks while there are free places. */
  #fill(): void {
    for (const entry of this.#entries()) {
      if (this.#running.size >= RUNS_MAX) return
      if (entry.task.owner === this.parts.self && entry.task.state === 'accepted') this.#advance(entry)
    }
  }

  /** Begins a task again whose node ended while it worked on it. */
  #recover(entry: Entry, fields: Partial<Task> = {}): void {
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

  #fail(entry: Entry, { code, next, why }: SwarmError): void {
    const reason = JSON.stringify({ code, why, ...(next === undefined ? {} : { next }) })
    this.#end(entry, 'failed', reason, entry.task.node)
  }

  #end(entry: Entry, state: TaskState, answer: string | null, node: NodeId | null): void {
    entry.run = 0
    entry.input = null
    entry.answer = answer
    this.#running.delete(entry.task.id)
    this.#change(entry, { state, node, ended: this.parts.now(), sealed: false }, { input: null, answer })
  }

  /** The end of a task is on two disks: from here on it stays. */
  #seal(entry: Entry): void {
    entry.task = { ...entry.task, sealed: true }
    this.#write(entry, {}, () => {})
    this.#changed(entry)
    this.#answerCallers(entry)
    entry.answer = null
    this.#live.delete(entry.task.id)
  }

  #watchOwn(entry: Entry): void {
    const { holder, id, step } = entry.task
    if (entry.isResumed) return this.#resume(entry)
    if (entry.disk < 0 && this.#tick % AGAIN_TICKS === 0) {
      entry.disk = 0
      return this.#change(entry, {}, { input: entry.input, answer: entry.answer })
    }
    if (!isOver(entry.task) && entry.callers.length > 0 && this.#tick - entry.since >= ACCEPT_TICKS)
      return this.#refuseCallers(entry, NO_SECOND)
    if (holder !== null && entry.disk === step && !isCopied(entry)) {
      const waited = this.#tick - entry.changed
      if (waited >= ELSEWHERE_TICKS || this.#isGone(holder)) return this.#moveCopy(entry)
      if (waited % AGAIN_TICKS === 0) this.#outbox.to(holder).copies.add(id)
    }
    this.#advance(entry)
  }

  /** Goes on with a task from the disk, unless another node has taken it over: the holder, or one that got it from there. */
  #resume(entry: Entry): void {
    const { holder } = entry.task
    const isHolderBack = holder !== null && this.parts.peers.here().includes(holder)
    if (!isHolderBack && this.#tick < QUIET_TICKS) return
    this.#compare(entry, () => {
      entry.isResumed = false
      entry.changed = this.#tick
      if (holder !== null) this.#outbox.to(holder).copies.add(entry.task.id)
    })
  }

  /** Gives the copy to another node; to none when there is no other. */
  #moveCopy(entry: Entry): void {
    const { holder } = entry.task
    const next = this.#pick(holder)
    if (next !== null || holder !== null) this.#change(entry, { holder: next })
  }

  /** A node has this step on its disk. */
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

  #answerCallers(entry: Entry): void {
    const { callers } = entry
    entry.callers = []
    for (const done of callers) done(ok(this.view(entry, entry.answer)))
  }

  /**
   * Refuses the callers. A task with an Idempotency-Key goes on: the client may have sent it again, to any node, and
   * that one may have been accepted. No client can come back to a task without a key.
   */
  #refuseCallers(entry: Entry, error: SwarmError): void {
    const { callers } = entry
    entry.callers = []
    for (const done of callers) done({ ok: false, error })
    if (callers.length > 0 && !entry.task.named && !isOver(entry.task)) this.#end(entry, 'cancelled', null, null)
  }

  /* Copies of other nodes' tasks, and versions that meet. */

  /** Takes a task over whose owner is gone, or has lost it. */
  #watchCopy(entry: Entry): void {
    const { owner, step } = entry.task
    if (entry.disk !== step) return
    if (this.#isGone(owner)) this.#compare(entry, () => this.#takeOver(entry))
    else if (this.#tick % COMPARE_TICKS === 0) this.#outbox.to(owner).heads.add(entry.task.id)
  }

  /** Asks all nodes for their versions. This one is deleted when a better one is on two disks; `go` runs without any. */
  #compare(entry: Entry, go: () => void): void {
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

  #takeOver(entry: Entry): void {
    const { epoch, owner } = entry.task
    entry.rest = 0
    entry.isResumed = false
    const holder = this.#pick(owner)
    this.#recover(entry, { epoch: epoch + 1, owner: this.parts.self, holder })
  }

  /** Takes a copy from the owner of a task. */
  #keep(from: NodeId, { answer, errand: task, input }: Copy): void {
    const { id } = task
    if (task.owner !== from || task.holder !== this.parts.self) return
    const mine = this.index.get(id)
    if (mine && (isSame(mine.task, task) || beats(mine.task, task)))
      return this.#meet(from, { ...task, placed: false })
    const over = isOver(task)
    const text = over ? null : (input ?? mine?.input ?? null)
    // A cancelled task has no answer.
    const isWhole = over ? answer !== undefined || task.state === 'cancelled' : text !== null
    if (!isWhole) return void this.#outbox.to(from).lacks.add(id)
    if (!mine && !over && !this.index.hasRoom(text?.length ?? 0, null))
      return void this.#outbox.to(from).refused.push([id, task.epoch, task.step])
    if (mine?.task.owner === this.parts.self) this.forget(mine)
    // On this disk it is on two.
    const kept = over ? { ...task, sealed: true } : task
    const entry = new Entry(kept, text, this.#tick)
    entry.since = mine?.since ?? this.#tick
    if (over) this.#live.delete(id)
    else this.#live.add(id)
    this.#write(entry, { ...(over ? { answer: answer ?? null } : {}), input: text }, (result) => {
      // A copy that is not on the disk is none: the owner finds another holder, and readers ask the others.
      if (!result.ok) return this.index.get(id) === entry ? this.forget(entry) : undefined
      entry.disk = kept.step
      this.#outbox.to(from).marks.push([id, kept.epoch, kept.step])
    })
    this.#changed({ task: kept, answer: answer ?? null })
  }

  /** Another node says which version it has: the owner of a copy, its holder, or a node of release 0.1.0. */
  #meet(from: NodeId, head: Omit<TaskHead, 'settled'>): void {
    const { self } = this.parts
    const mine = this.index.get(head.id)
    const { copies, heads, lacks, marks } = this.#outbox.to(from)
    if (!mine) return void lacks.add(head.id)
    const { holder, id, owner, step } = mine.task
    if (isSame(mine.task, head)) {
      this.#mark(mine, head)
      if (owner !== self) return void (mine.disk === step && marks.push([id, head.epoch, step]))
      this.#confirmed(from, head)
      // Release 0.1.0 compares an ended task until it hears that all is settled.
      if (isOver(head) && holder === from && !head.placed) heads.add(id)
    } else if (!beats(mine.task, head)) {
      // The owner sends its version whole.
      if (head.holder === self && head.owner === from) return void lacks.add(id)
      // Until the better version is on two disks, this one is its second copy.
      if (!head.placed || (head.owner === self && !isOver(head))) return
      this.forget(mine)
      lacks.add(id)
    } else if (owner === self && holder === from) copies.add(id)
    else heads.add(id)
  }

  /** A peer has nothing of a task, or not all of it. */
  #lacks(from: NodeId, id: string): void {
    const entry = this.index.get(id)
    if (!entry) return
    const { holder, owner, state } = entry.task
    if (owner === from && !isOver(entry.task)) return this.#compare(entry, () => this.#takeOver(entry))
    if (owner !== this.parts.self || holder !== from) return
    if (!isOver(entry.task) || entry.answer !== null || state === 'cancelled')
      return void this.#outbox.to(from).copies.add(id)
    // The answer of a sealed task is on the disk alone.
    this.#texts(entry, (texts) => {
      entry.answer = texts.ok ? (texts.value?.answer ?? null) : null
      if (entry.answer !== null) this.#outbox.to(from).copies.add(id)
      this.flush()
    })
  }

  /** Notes that an answer was seen, or is on two disks. */
  #mark(entry: Entry, { sealed, seen }: Pick<TaskHead, 'sealed' | 'seen'>): void {
    const { task } = entry
    if (!isOver(task) || ((!seen || task.seen) && (!sealed || task.sealed))) return
    entry.task = { ...task, seen: seen || task.seen, sealed: sealed || task.sealed }
    this.#write(entry, {}, () => {})
  }

  /* What both need. */

  #own(id: string): Entry | undefined {
    const entry = this.index.get(id)
    return entry?.task.owner === this.parts.self ? entry : undefined
  }

  *#entries(): Generator<Entry, void> {
    for (const id of this.#live) {
      const entry = this.index.get(id)
      if (entry) yield entry
    }
  }

  #isGone(node: NodeId): boolean {
    return this.parts.peers.isGone(node) ?? this.#tick >= QUIET_TICKS
  }

  /** A node for a copy, another one than before if possible; null when there is none. */
  #pick(before: NodeId | null): NodeId | null {
    const fit = this.parts.peers.fit()
    const others = fit.filter((node) => node !== before)
    const nodes = others.length > 0 ? others : fit
    return nodes.length === 0 ? null : (nodes[this.parts.random.below(nodes.length)] ?? null)
  }

  #write(entry: Entry, texts: Partial<TaskTexts>, done: Done<void>): void {
    this.index.put(entry)
    const row = { id: entry.task.id, meta: JSON.stringify(entry.task), ...texts }
    this.parts.store.put([row], (result) => {
      done(result)
      this.flush()
    })
  }

  #texts({ answer, task: { id } }: Entry, done: Done<TaskTexts | null>): void {
    if (answer === null) this.parts.store.texts(id, done)
    else done(ok({ input: null, answer }))
  }

  #changed({ answer, task }: Pick<Entry, 'answer' | 'task'>): void {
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

/** Bytes of a text on the wire, where it stands in quotes. */
export const quotedBytes = (text: string): number => utf8Length(JSON.stringify(text))

export const NO_SECOND = new SwarmError(
  'SWARM_OVERLOADED',
  'no other node confirmed a copy of the request',
  'Try again in a moment with the same Idempotency-Key.',
)
const MOVED = new SwarmError(
  'SWARM_NO_NODE',
  'another node has taken it over',
  'Try again: any node can show the result.',
)
const LATE = new SwarmError('SWARM_TIMEOUT', 'it was not answered in time')
const ANSWER_TOO_LARGE = new SwarmError(
  'SWARM_TOO_LARGE',
  'the answer is too large to be stored',
  'Ask for fewer fixes, or with `max_tokens`.',
)
