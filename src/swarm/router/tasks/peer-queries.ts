import type { NodeId } from '../../../common/index.ts'
import type { TaskAsk, TaskMessage } from './messages.ts'

/** Default time-out of a query. Ticks of 100 ms. */
const ANSWER_TICKS = 10

export type TaskAnswer = Extract<TaskMessage, { kind: 'errand-told' }>
type Answers = ReadonlyMap<NodeId, TaskAnswer>

interface PendingQuery {
  readonly waiting: Set<NodeId>
  readonly answers: Map<NodeId, TaskAnswer>
  readonly done: (answers: Answers) => void
  readonly until: number
}

/** Sends one query to several nodes. `done` is called once: when all have answered, or on time-out. */
export class PeerQueries {
  readonly #open = new Map<number, PendingQuery>()
  readonly #send: (to: NodeId, message: TaskMessage) => void
  #token = 0
  #tick = 0

  constructor(send: (to: NodeId, message: TaskMessage) => void) {
    this.#send = send
  }

  ask(nodes: readonly NodeId[], what: TaskAsk['what'], done: (answers: Answers) => void, ticks = ANSWER_TICKS): void {
    if (nodes.length === 0) return done(new Map())
    this.#token += 1
    const token = this.#token
    this.#open.set(token, { waiting: new Set(nodes), answers: new Map(), done, until: this.#tick + ticks })
    for (const to of nodes) this.#send(to, { kind: 'errand-ask', token, what })
  }

  answered(from: NodeId, answer: TaskAnswer): void {
    const query = this.#open.get(answer.token)
    if (!query?.waiting.delete(from)) return
    query.answers.set(from, answer)
    this.#check(answer.token, query)
  }

  down(peer: NodeId): void {
    for (const [token, query] of this.#open) if (query.waiting.delete(peer)) this.#check(token, query)
  }

  tick(): void {
    this.#tick += 1
    for (const [token, query] of this.#open) {
      if (query.until > this.#tick) continue
      query.waiting.clear()
      this.#check(token, query)
    }
  }

  #check(token: number, { answers, done, waiting }: PendingQuery): void {
    if (waiting.size > 0) return
    this.#open.delete(token)
    done(answers)
  }
}
