import assert from 'node:assert/strict'
import { itemId, nodeId, type NodeId, ok, type Result, seededRandom } from '../../src/common/index.ts'
import {
  type NodeReply,
  type RoutedQuestion,
  type FoundItem,
  type NodeView,
  type NodeResult,
  Router,
} from '../../src/swarm/router/index.ts'
import { outbound } from '../../src/privacy/safety/index.ts'

export const QUESTION = outbound('peers', 'swarm', {}).value

/** A router on virtual time, with nodes that answer when the test says so. */
export class RouterWorld {
  now = 1_000_000
  readonly router: Router
  readonly random
  /** Open questions. */
  readonly sent: { to: NodeId; id: number; at: number }[] = []
  readonly done = new Map<number, { readonly result: Result<NodeReply>; readonly at: number }>()
  readonly warnings: string[] = []
  /** Number of messages about this node's own load. */
  loads = 0
  sends = 0
  #request = 0
  readonly #topics: Readonly<Record<string, readonly NodeId[]>>

  constructor(
    given: {
      readonly role?: NodeView['role']
      readonly seed?: number
      readonly modules?: readonly string[]
      readonly nodes?: readonly Partial<NodeView>[]
      readonly topics?: Readonly<Record<string, readonly NodeId[]>>
    } = {},
  ) {
    this.random = seededRandom(given.seed ?? 1)
    this.router = new Router({
      self: nodeId('self'),
      role: given.role ?? 'gateway',
      clock: { now: () => this.now },
      modules: given.modules ?? [],
      questions: 'redacted',
      findsTheSame: () => true,
      search: (_question, done) => done(ok([])),
      serve: undefined,
      warn: (text) => this.warnings.push(text),
      send: (to, message) => {
        if (message.kind === 'load') this.loads += 1
        if (message.kind !== 'work') return
        this.sends += 1
        this.sent.push({ to, id: message.id, at: this.now })
      },
    })
    const views = (given.nodes ?? []).map((one, at) => viewOf(at, one))
    this.#topics = given.topics ?? {}
    this.see(views)
    for (const { id } of views) this.router.up(id)
  }

  /** Tells the router what the members are. */
  see(views: readonly Partial<NodeView>[]): void {
    this.router.setMembers(() => views.map((one, at) => viewOf(at, one)), this.#topics)
  }

  ask(ask: Partial<RoutedQuestion> = {}): number {
    this.#request += 1
    const request = this.#request
    this.router.ask({ about: 'error', input: () => QUESTION, ...ask }, (result) => {
      assert.ok(!this.done.has(request), `request ${request} is answered twice`)
      this.done.set(request, { result, at: this.now })
    })
    return request
  }

  /** Asks further nodes, and returns a function that gives their results once they are there. */
  askMore(asked: readonly NodeId[] = []): () => readonly NodeResult[] | undefined {
    let parts: readonly NodeResult[] | undefined
    this.router.askMore({ about: 'error', input: () => QUESTION }, asked, (result) => {
      parts = result.ok ? result.value : undefined
    })
    return () => parts
  }

  /** Returns the node that answered a request. */
  answerer(request: number): NodeId | undefined {
    const result = this.done.get(request)?.result
    return result?.ok ? result.value.node : undefined
  }

  /** Lets a node answer its oldest question. */
  answer(node: NodeId, found: readonly FoundItem[] = [finding(1)]): void {
    const worked = { kind: 'worked', id: this.#oldest(node), found: onWire(found), open: 0, late: 0 } as const
    this.router.receive(node, worked)
  }

  refuse(node: NodeId, code: string): void {
    const refused = { code, why: 'as it says' }
    this.router.receive(node, { kind: 'worked', id: this.#oldest(node), failed: refused, open: 0, late: 0 })
  }

  reportLoad(node: NodeId, load: { readonly draining?: boolean; readonly modules?: string[] }): void {
    this.router.receive(node, { kind: 'load', open: 0, late: 0, draining: false, modules: [], ...load })
  }

  pass(ms: number, stepMs = 10): void {
    for (const end = this.now + ms; this.now < end;) {
      this.now += stepMs
      this.router.tick()
    }
  }

  /** Returns the nodes whose answers are awaited. */
  get open(): NodeId[] {
    return this.sent.map(({ to }) => to)
  }

  #oldest(node: NodeId): number {
    const id = this.sent.find(({ to }) => to === node)?.id
    assert.ok(id !== undefined, `${node} received no request`)
    this.#forget(id)
    return id
  }

  #forget(id: number): void {
    const at = this.sent.findIndex((one) => one.id === id)
    if (at >= 0) this.sent.splice(at, 1)
  }
}

export const node = (at: number): NodeId => nodeId(`node-${at}`)
const viewOf = (at: number, given: Partial<NodeView>): NodeView => ({
  id: node(at),
  name: `n${at}`,
  role: 'worker',
  isFit: true,
  isDrained: false,
  rttMs: 1,
  isSame: true,
  ...given,
})
export const finding = (n: number, confidence = 0.95): FoundItem => ({
  item: itemId(`k_${n}`),
  level: 'exact',
  confidence,
  band: confidence >= 0.85 ? 'known' : 'similar',
  why: [],
  differs: [],
})
export const onWire = (found: readonly FoundItem[]) =>
  found.map((one) => ({ ...one, why: [...one.why], differs: [...one.differs] }))
