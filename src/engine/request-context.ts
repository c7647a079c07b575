import {
  asSwarmError,
  type AuditEvent,
  type Clock,
  type Done,
  failed,
  type ItemId,
  type NodeId,
  ok,
  type Random,
  type Result,
  type Steps,
  SwarmError,
} from '../common/index.ts'
import type { BrowsePage, BrowseQuery, Candidate, SearchQuery } from '../resolve/index.ts'
import type { AnswerCache } from './answer-cache.ts'
import type { TaskService } from '../router/tasks/index.ts'
import type { Draft, Revision, StoredRevision } from '../knowledge/index.ts'
import type { Admission } from '../cluster/admission/index.ts'
import type { Member } from '../cluster/membership/index.ts'
import type { Coordinator } from '../cluster/leadership/index.ts'
import type { Finding, LookedUp, LookUp, SentQuestion } from '../router/index.ts'
import type { Effect, Restored, RestoreInput } from './effects.ts'
import type { Scopes } from './item-view.ts'
import type { TrustService } from './trust-service.ts'

/**
 * Changes of one item, one after the other: a change reads the present versions before it writes, and two that read at
 * the same time would each replace the same version.
 */
export class ItemQueue {
  readonly #lines = new Map<ItemId, { start: () => void }[]>();

  /** Runs `change` when the changes of this item that came before have ended. */
  *inTurn<Reply>(item: ItemId, change: () => Steps<Reply>): Steps<Reply> {
    const line = this.#lines.get(item) ?? []
    this.#lines.set(item, line)
    const turn = { start: () => {} }
    line.push(turn)
    try {
      if (line[0] !== turn)
        yield (resume) => {
          turn.start = resume
        }
      return yield* change()
    } finally {
      const wasFirst = line[0] === turn
      line.splice(line.indexOf(turn), 1)
      if (line.length === 0) this.#lines.delete(item)
      else if (wasFirst) line[0]?.start()
    }
  }
}

/** The reply of a change, with the row of what it wrote. */
export interface Written<Reply> {
  readonly reply: Reply
  readonly row?: number
}

/** Runs a change of an item in its turn. Returns when the caller can find what it wrote. */
export function* changing<Reply>(
  node: RequestContext,
  item: ItemId,
  change: () => Steps<Written<Reply>>,
): Steps<Reply> {
  const { reply, row } = yield* node.changes.inTurn(item, change)
  if (row !== undefined) yield* node.findable(row)
  return reply
}

/** Longest wait of a request for one reply, in ticks of 100 ms: a caller at a prompt has given up by then. */
const REPLY_TICKS_MAX = 100

interface RunningRequest {
  readonly steps: Steps<unknown>
  /** The number of the call that the request waits for, and when it began. */
  call: number
  since: number
}

/** Runs requests and answers each caller once. */
export class RequestRunner {
  readonly #callers = new Map<number, Done<unknown>>()
  readonly #running = new Map<number, RunningRequest>()
  readonly #enqueue: (take: () => void) => void
  #pauses: { readonly until: number; readonly resume: () => void }[] = []
  #request = 0
  #tick = 0

  /** `enqueue` puts a reply into the inbox of the engine, which takes it in its turn. */
  constructor(enqueue: (take: () => void) => void) {
    this.#enqueue = enqueue
  }

  /** Requests under way. */
  get open(): number {
    return this.#running.size
  }

  /** Registers a caller and returns the id of its request. */
  add(done: Done<unknown>): number {
    this.#request += 1
    this.#callers.set(this.#request, done)
    return this.#request
  }

  /** Answers the caller of a request; a second answer does nothing. */
  settle(request: number, result: Result<unknown>): void {
    const done = this.#callers.get(request)
    this.#callers.delete(request)
    done?.(result)
  }

  start(request: number, steps: Steps<unknown>): void {
    const running = { steps, call: 0, since: 0 }
    this.#running.set(request, running)
    this.#go(request, running, () => steps.next())
  }

  /** Waits for so many ticks: fewer than a reply may take. */
  *pause(ticks: number): Steps<void> {
    yield (resume) => this.#pauses.push({ until: this.#tick + ticks, resume })
  }

  /** Ends pauses, and throws a time-out into requests whose reply takes too long. */
  tick(): void {
    this.#tick += 1
    const due = this.#pauses.filter(({ until }) => until <= this.#tick)
    this.#pauses = this.#pauses.filter(({ until }) => until > this.#tick)
    for (const { resume } of due) resume()
    for (const [request, running] of this.#running)
      if (this.#tick - running.since > REPLY_TICKS_MAX)
        this.#go(request, running, () => running.steps.throw(timeout()))
  }

  /** Refuses all that are open. */
  stop(error: SwarmError): void {
    this.#running.clear()
    for (const request of this.#callers.keys()) this.settle(request, failed(error))
  }

  #go(request: number, running: RunningRequest, step: () => ReturnType<Steps<unknown>['next']>): void {
    running.call += 1
    running.since = this.#tick
    const { call } = running
    let next
    try {
      next = step()
    } catch (error) {
      // A fault in a request fails that request alone: no core has been touched.
      this.#running.delete(request)
      return this.settle(request, failed(asSwarmError(error)))
    }
    if (!next.done)
      return next.value(() =>
        this.#enqueue(() => {
          // A reply that comes after its time-out is dropped.
          if (running.call === call && this.#running.has(request))
            this.#go(request, running, () => running.steps.next())
        }),
      )
    this.#running.delete(request)
    this.settle(request, ok(next.value))
  }
}

/** Runs steps outside the inbox: each goes on as soon as its reply is there. */
export function runSteps<Reply>(steps: Steps<Reply>, done: Done<Reply>): void {
  let next
  try {
    next = steps.next()
  } catch (error) {
    return done(failed(asSwarmError(error)))
  }
  if (next.done) done(ok(next.value))
  else next.value(() => runSteps(steps, done))
}

const timeout = (): SwarmError =>
  new SwarmError(
    'SWARM_TIMEOUT',
    'the store or the index did not answer in 10 s',
    'Check `mcp-swarm logs` and `mcp-swarm doctor`; after a change also `mcp-swarm knowledge history`.',
  )

/** The background jobs as this node sees them. */
export interface JobsReport {
  readonly audit: string
  /** The node that has `horizon`; null: none yet. */
  readonly holder: { readonly id: NodeId; readonly name: string } | null
  /** Items read so far for `fold` and `digest`; null between two runs. */
  readonly done: number | null
  readonly fold?: { readonly text: string; readonly groups: readonly { tool: string; items: readonly object[] }[] }
  readonly digest?: { readonly text: string; readonly digest: { readonly day: string; readonly isPart: boolean } }
}

/** What requests work with: the ports of this node, and what it knows of items and authors. */
export interface RequestContext {
  readonly self: NodeId
  /** The name of this node. */
  readonly name: string
  readonly clock: Clock
  readonly trust: TrustService
  readonly scopes: Scopes
  readonly answers: AnswerCache
  readonly changes: ItemQueue
  readonly random: Random
  readonly coordinator: Coordinator
  /** Absent in simulations where every peer is a member. */
  readonly admission: Admission | undefined
  readonly tasks: TaskService
  /** Revisions that connected nodes hold and this one lacks. */
  readonly behind: () => number
  readonly nameOf: (node: NodeId) => string
  /** The other nodes, as users see them. */
  readonly members: () => readonly Member[]

  /** The present versions of items. */
  readonly heads: (items: readonly ItemId[]) => Steps<readonly StoredRevision[]>
  /** All versions of an item. */
  readonly versions: (item: ItemId) => Steps<readonly Revision[]>
  /** Items with versions that nothing replaces, by id. */
  readonly conflicts: (after: string, limit: number) => Steps<readonly ItemId[]>
  /** Searches this node's index; `text` is searched for by its meaning too, where an embedder is set up. */
  readonly find: (query: SearchQuery, text?: string) => Steps<readonly Candidate[]>
  readonly browse: (query: BrowseQuery) => Steps<BrowsePage>
  /** Answers a question here or on the node that suits best; `search` is how this node searches. */
  readonly lookUp: (question: LookUp, search: () => Steps<readonly Finding[]>) => Steps<LookedUp>
  /** Writes a version; returns when it is on the disk. */
  readonly record: (draft: Draft) => Steps<StoredRevision>
  /** Returns when the version of this row can be found, or the index has failed. */
  readonly findable: (row: number) => Steps<void>
  /** Asks a node that has the module. */
  readonly askModule: (module: string, input: SentQuestion, reporter?: NodeId) => Steps<object>
  /** Stores a part of a backup. */
  readonly restore: (input: RestoreInput) => Steps<Restored>
  readonly jobs: () => Steps<JobsReport>
  readonly perform: (effects: readonly Effect[]) => void
  readonly pause: (ticks: number) => Steps<void>
  readonly note: (level: 'info' | 'warn', text: string) => void
  readonly audit: (event: AuditEvent) => void
}
