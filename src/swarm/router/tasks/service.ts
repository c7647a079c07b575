import { type NodeId, ok, shortHash, type Steps, SwarmError, waitFor } from '../../../common/index.ts'
import type { Outbound } from '../../../privacy/safety/index.ts'
import { LIST_MAX, type TaskAsk, type TaskMessage, type TaskView } from './messages.ts'
import type { TaskAnswer } from './peer-queries.ts'
import { beats, INPUT_BYTES_MAX, isOver, isSame, type TaskHead, type TaskKind } from './task.ts'
import { headOf, isPlaced, mergeViews, type TaskEntry } from './task-index.ts'
import { NO_SECOND, quotedBytes, Tasks } from './tasks.ts'

/** Polling intervals in ticks: for a task on another node, and for a local one, whose changes also end the wait. */
const POLL_TICKS = 3
const RECHECK_TICKS = 50
/** Limit of callers waiting on this node. */
const WAITING_MAX = 10_000
/** Longest wait for a second copy of a task that was posted before, milliseconds. */
const ACCEPT_MS = 10_000
/** Time-out of a cancellation; longer than other queries, because the owner stores it first. Ticks. */
const CANCEL_TICKS = 50
/** The key of callers at the node's own socket. */
const WITHOUT_KEY = 'owner'

/** The caller of a request about tasks; `all`: it sees those of all keys of its owner. */
export interface TaskOwner {
  /** The owner of the node that was asked. */
  readonly owner: string
  readonly key: string
  readonly all: boolean
}

export interface NewTask {
  readonly kind: TaskKind
  /** JSON text. */
  readonly input: Outbound<'peers', string>
  /** Equal for equal requests. Only its hash is sent. */
  readonly sameAs: string
  readonly tokens: number | null
  readonly asker: TaskOwner
  /** Deadline, in milliseconds from now. */
  readonly withinMs: number
  /** The Idempotency-Key. The same key from the same caller names the same task on every node. */
  readonly name: string | null
}

export interface TaskQuery {
  readonly id: string
  readonly asker: TaskOwner
  /** Longest wait for the result, milliseconds. */
  readonly waitMs: number
  /** The wait also ends when the task's version differs from this one. */
  readonly past: { readonly epoch: number; readonly step: number } | null
  /** True to wait until the task is accepted, instead of until it has finished. */
  readonly isAccepted?: boolean
}

export interface TaskListQuery {
  readonly asker: TaskOwner
  readonly before: readonly [at: number, id: string] | null
  readonly limit: number
}

interface Found {
  readonly view: TaskView
  readonly isPlaced: boolean
  /** Absent for a task of another node. */
  readonly entry?: TaskEntry
}

/** Accepts, shows, lists and cancels tasks, wherever they are. */
export class TaskService extends Tasks {
  readonly #waiting = new Map<string, Set<{ readonly until: number; readonly resume: () => void }>>()
  #callers = 0
  #posted = 0
  #tick = 0;

  *post(task: NewTask): Steps<TaskView> {
    const { parts } = this
    const { asker, kind, name, tokens } = task
    if (quotedBytes(task.input) > INPUT_BYTES_MAX) throw TOO_LARGE
    this.#posted += 1
    const now = parts.now()
    const seed = name ?? [now, this.#posted, parts.random.next(), parts.random.next(), parts.self]
    const idAt = (owner: string): string =>
      `q_${shortHash(JSON.stringify([parts.salt, ownerText({ ...asker, owner }), name !== null, seed]), 20)}`
    // An API key is the same caller on all machines. Earlier releases derived ids per owner; such tasks may remain.
    const own = idAt(asker.owner)
    const id = asker.key === WITHOUT_KEY || this.index.get(own) ? own : idAt(parts.founder)
    const digest = shortHash(JSON.stringify([kind, task.sameAs, tokens]), 32)

    const peers = name === null ? [] : parts.peers.here()
    const answers = yield* this.#ask(peers, { do: 'head', id })
    if (this.index.get(id) || headsIn(answers).length > 0) return yield* this.#postAgain(id, digest, asker)
    if (!this.index.hasRoom(task.input.length, this.open)) throw FULL
    return yield* waitFor((done) =>
      this.add(
        {
          id,
          kind,
          asker: ownerText(asker),
          named: name !== null,
          digest,
          tokens,
          at: now,
          until: now + task.withinMs,
          epoch: 1,
          owner: parts.self,
          step: 0,
          deaths: 0,
          ended: null,
          sealed: false,
          seen: false,
          others: [],
        },
        task.input,
        done,
      ),
    )
  }

  /** Handles a repeated request: waits until the original is accepted. */
  *#postAgain(id: string, digest: string, asker: TaskOwner): Steps<TaskView> {
    const view = yield* this.get({ id, asker, waitMs: ACCEPT_MS, past: null, isAccepted: true })
    if (view.digest === digest) return view
    throw REUSED
  }

  /** Returns a task with its answer, when it is over or the wait ends. */
  *get({ asker, id, isAccepted = false, past, waitMs }: TaskQuery): Steps<TaskView> {
    const { peers, now } = this.parts
    if (this.#callers >= WAITING_MAX)
      throw new SwarmError('SWARM_OVERLOADED', `${WAITING_MAX} callers wait`, 'Try again in a moment.')
    const until = now() + waitMs
    this.#callers += 1
    try {
      for (;;) {
        const found = yield* this.#find(id)
        const isLate = now() >= until
        if (found) {
          const { entry, view } = found
          if (!maySee(asker, view)) throw UNKNOWN
          const isChanged = past !== null && (past.epoch !== view.epoch || past.step !== view.step)
          if (view.ended !== null || (isAccepted ? found.isPlaced : isLate || isChanged)) {
            const shown = entry ? yield* waitFor<TaskView | undefined>((done) => this.show(entry, done)) : view
            if (shown) return shown
            continue
          }
        }
        // A node that has the task may be away for a moment.
        if (isLate) throw isAccepted ? NO_SECOND : found === null || peers.isAnyGone() ? AWAY : UNKNOWN
        yield* this.#waitForChange(id, found?.entry && !isAccepted ? RECHECK_TICKS : POLL_TICKS, until)
      }
    } finally {
      this.#callers -= 1
    }
  }

  *list({ asker, before, limit }: TaskListQuery): Steps<readonly TaskView[]> {
    const name = asker.all ? asker.owner : ownerText(asker)
    const what = {
      do: 'list',
      asker: name,
      all: asker.all,
      before: before && [...before],
      limit,
    } satisfies TaskAsk['what']
    const own = this.#page(what)
    const answers = yield* this.#ask(this.parts.peers.here(), what)
    return mergeViews([...own, ...[...answers.values()].flatMap(({ views }) => views)], limit)
  }

  *cancel(id: string, asker: TaskOwner): Steps<TaskView> {
    const view = yield* this.get({ id, asker, waitMs: 0, past: null })
    if (view.ended !== null) return view
    const entry = this.index.get(id)
    if (entry?.task.owner === this.parts.self) return yield* waitFor((done) => this.cancelEntry(entry, done))
    const answers = yield* this.#ask([view.owner], { do: 'cancel', id }, CANCEL_TICKS)
    const cancelled = answers.get(view.owner)?.views[0]
    if (!cancelled) throw NOT_REACHED
    return cancelled
  }

  override receive(from: NodeId, message: TaskMessage): void {
    if (message.kind === 'errand-ask') this.#answer(from, message)
    else super.receive(from, message)
  }

  /** Answers a query that a peer sends on behalf of its caller. */
  #answer(from: NodeId, { token, what }: TaskAsk): void {
    const { index, parts } = this
    const reply = (heads: readonly TaskHead[], views: readonly TaskView[]): void =>
      parts.send(from, { kind: 'errand-told', token, heads: [...heads], views: [...views] })
    if (what.do === 'list') return reply([], this.#page(what))
    const entry = index.get(what.id)
    if (!entry) return reply([], [])
    if (what.do === 'head') return reply([headOf(entry, parts.self)], [])
    if (what.do === 'view')
      return this.show(entry, (result) => reply([], result.ok && result.value ? [result.value] : []))
    if (entry.task.owner !== parts.self) return reply([], [])
    this.cancelEntry(entry, (result) => reply([], result.ok ? [result.value] : []))
  }

  override tick(): void {
    super.tick()
    this.#tick += 1
    for (const [id, waiting] of this.#waiting)
      for (const one of waiting)
        if (one.until <= this.#tick) {
          waiting.delete(one)
          if (waiting.size === 0) this.#waiting.delete(id)
          one.resume()
        }
  }

  /**
   * Finds the winning version of a task, here or on another node. Returns undefined when no node has it, and null
   * when a node that may have it did not answer.
   */
  *#find(id: string): Steps<Found | null | undefined> {
    const { index, parts } = this
    let entry = index.get(id)
    if (!entry || this.mayHaveDiverged(entry)) {
      const asked = parts.peers.here()
      const answers = yield* this.#ask(asked, { do: 'head', id })
      const heads = headsIn(answers)
      entry = index.get(id)
      if (entry) heads.push({ node: parts.self, head: headOf(entry, parts.self) })
      const best = heads.reduce<(typeof heads)[number] | undefined>(
        (a, b) => (a && !beats(b.head, a.head) && !(isSame(a.head, b.head) && b.head.seen) ? a : b),
        undefined,
      )
      if (best && !(entry && isSame(best.head, entry.task))) {
        if (entry && isOver(entry.task) && best.head.placed) this.forget(entry)
        const view = (yield* this.#ask([best.node], { do: 'view', id })).get(best.node)?.views[0]
        return view ? { view, isPlaced: best.head.placed && (view.holder === null || view.copies > 1) } : null
      }
      if (!entry && answers.size < asked.length) return null
    }
    return entry && { entry, view: this.view(entry), isPlaced: isPlaced(entry, parts.self) }
  }

  #ask(nodes: readonly NodeId[], what: TaskAsk['what'], ticks?: number): Steps<ReadonlyMap<NodeId, TaskAnswer>> {
    return waitFor((done) => this.queries.ask(nodes, what, (answers) => done(ok(answers)), ticks))
  }

  /** Waits until a task changes on this node, for at most `ticks`, and not beyond `untilMs`. */
  *#waitForChange(id: string, ticks: number, untilMs: number): Steps<void> {
    const left = Math.ceil((untilMs - this.parts.now()) / 100)
    yield (resume) => {
      const waiting = this.#waiting.getOrInsertComputed(id, () => new Set())
      waiting.add({ until: this.#tick + Math.max(1, Math.min(ticks, left)), resume })
    }
  }

  protected onChange(id: string): void {
    const waiting = this.#waiting.get(id) ?? []
    this.#waiting.delete(id)
    for (const { resume } of waiting) resume()
  }

  #page(what: Extract<TaskAsk['what'], { do: 'list' }>): readonly TaskView[] {
    const isShown = ({ task: { asker } }: TaskEntry): boolean =>
      what.all ? asker.startsWith(`${what.asker}:`) : isSameCaller(what.asker, asker)
    const page = this.index.list(isShown, what.before, Math.min(what.limit, LIST_MAX))
    return page.map((entry) => this.view(entry))
  }
}

const headsIn = (answers: ReadonlyMap<NodeId, TaskAnswer>): { readonly node: NodeId; readonly head: TaskHead }[] =>
  [...answers].flatMap(([node, { heads }]) => heads.map((head) => ({ node, head })))

const ownerText = ({ key, owner }: TaskOwner): string => `${owner}:${key}`

const maySee = (by: TaskOwner, { asker }: TaskView): boolean =>
  isSameCaller(ownerText(by), asker) || (by.all && asker.startsWith(`${by.owner}:`))

/** An API key is the same caller on every node. Callers without a key are the same only on one owner's nodes. */
function isSameCaller(asker: string, other: string): boolean {
  const keyOf = (text: string): string => text.slice(text.lastIndexOf(':') + 1)
  return asker === other || (keyOf(asker) === keyOf(other) && keyOf(asker) !== WITHOUT_KEY)
}

const TOO_LARGE = new SwarmError(
  'SWARM_TOO_LARGE',
  `the question is larger than ${INPUT_BYTES_MAX / 1024} KiB, the maximum for a durable request`,
  'Send only the part of the log around the error, or use POST /v1/resolve.',
)
const REUSED = new SwarmError(
  'SWARM_KEY_REUSED',
  'this Idempotency-Key was used for another request',
  'Use a new key for a new request.',
)
const FULL = new SwarmError(
  'SWARM_OVERLOADED',
  'too many requests are waiting on this node',
  'Try again in a moment, or use another node.',
)
const UNKNOWN = new SwarmError(
  'SWARM_NOT_FOUND',
  'there is no request with this id',
  'Answers are kept for 24 hours. GET /v1/requests lists them.',
)
const AWAY = new SwarmError(
  'SWARM_NO_NODE',
  'no node that answered has it, but others are away or busy',
  'Try again in a moment: accepted requests are answered when a node with a copy returns.',
)
const NOT_REACHED = new SwarmError(
  'SWARM_NO_NODE',
  'the node with the request did not answer',
  'Try again in a moment: another node takes over.',
)
