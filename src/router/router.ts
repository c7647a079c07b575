import {
  asSwarmError,
  type Clock,
  type Done,
  errorTable,
  failed,
  type ItemId,
  type NodeId,
  ok,
  type Result,
  SharedWork,
  type Steps,
  SwarmError,
  waitFor,
} from '../common/index.ts'
import { type Outbound, plain, redact, suspicionsIn } from '../safety/index.ts'
import {
  type Finding,
  FINDINGS_MAX,
  type Load,
  type Question,
  readQuestion,
  REASON_CHARS_MAX,
  REASONS_MAX,
  type RouterMessage,
  type Worked,
} from './messages.ts'

/** Nodes asked for one question when the first ones are gone or refuse, and how long the next one is tried. */
const TRIES_MAX = 3
const TRIES_MS_MAX = 1_000
/**
 * Longest wait for an answer: from the node that was chosen, from one that is asked for more after a weak answer, and from a
 * module, which may be a database behind a network and at no other node. Milliseconds.
 */
const ANSWER_MS_MAX = { search: 2_500, more: 150, module: 5_000 } as const
/** A node that failed is not asked for this long. Milliseconds. */
const REST_MS = 5_000
/** Questions to one peer in a second. It accepts 2,000 frames, and cuts off who sends more. */
const PER_SECOND = 1_500
/** Nodes asked for more after a weak answer. */
const MORE_MAX = 2
/** Questions of other nodes that are searched for at once. Those beyond are refused: the asker goes elsewhere. */
const SERVED_MAX = 128
const WHY_CHARS_MAX = 500

/** A question as other nodes get it. */
export type SentQuestion = Outbound<'peers', object>

export interface Ask {
  /** `error`, `guide`, or a module. */
  readonly about: string
  /** Makes the question when it is first sent; null when it is for this node alone. */
  readonly input: (() => SentQuestion) | null
  /** The subject, as the table of specialists has it. */
  readonly topic?: string | undefined
  /** A module that the node must have. Without one, this node can answer by itself. */
  readonly needs?: string | undefined
  /** The node whose report this is. Reports do not count as questions. */
  readonly reporter?: NodeId | undefined
}

/** A question that this node can answer too. */
export interface LookUp extends Ask {
  /** Equal for questions that one search answers. */
  readonly key: string
}

/** Items that one node found, best first. */
export interface Part {
  readonly node: NodeId
  /** Milliseconds from question to answer. */
  readonly ms: number
  readonly found: readonly Finding[]
}

export interface LookedUp {
  readonly matches: readonly Finding[]
  /** The nodes that searched. */
  readonly by: readonly Part[]
}

/** The reply of a node: what it found, or the words of a module. */
export type Answered = Part & { readonly said?: unknown }

/** Another node asks a module of this one; `done` is called once, at any time. */
export interface ModuleCall {
  readonly from: NodeId
  readonly module: string
  readonly input: unknown
  readonly done: Done<unknown>
}

export interface RouterParts {
  readonly self: NodeId
  readonly role: NodeView['role']
  readonly clock: Clock
  readonly modules: readonly string[]
  /** With `local` no other node is asked for what this one does not know. */
  readonly questions: 'redacted' | 'local'
  /** Returns whether this node has private items, which no other node can find. */
  readonly hasPrivateItems: () => boolean
  readonly send: (to: NodeId, message: RouterMessage) => void
  readonly warn: (text: string) => void
  /** Searches this node for another one. */
  readonly search: (question: Question, done: Done<readonly Finding[]>) => void
  /** Answers another node for a module of this one. */
  readonly serve: ((call: ModuleCall) => void) | undefined
}

/** Another member, as the router sees it. */
export interface NodeView {
  readonly id: NodeId
  readonly name: string
  readonly role: 'auto' | 'leader' | 'backup' | 'worker' | 'gateway'
  /** Connected and not suspect. */
  readonly isFit: boolean
  /** An operator took work from it. */
  readonly isDrained: boolean
  readonly rttMs: number | null
  /** True when it holds the same knowledge as this node. */
  readonly isSame: boolean
}

/** Order in which roles are asked, the first ones first. */
const RANK: Readonly<Record<NodeView['role'], number>> = { worker: 0, auto: 0, leader: 0, backup: 1, gateway: 2 }
/** Usual time of a search, milliseconds. */
const SEARCH_MS = 5
/** A specialist with more open questions is no better than another node. */
const SPECIALIST_OPEN_MAX = 32

/** Another node: its own report, and how questions of this one went there. */
class Worker {
  isDraining = false
  modules: readonly string[] = []
  /** Questions without an answer yet. */
  open = 0
  asked = 0
  failed = 0
  /** Questions that it did not answer in time. */
  hedged = 0
  /** Time of its last answer, milliseconds. */
  ms: number | null = null
  restsUntil = 0
  #second = 0
  #sent = 0

  isFree(now: number): boolean {
    return now >= this.restsUntil && (this.#second !== Math.floor(now / 1000) || this.#sent < PER_SECOND)
  }

  ask(now: number, isQuestion: boolean): void {
    const second = Math.floor(now / 1000)
    this.#sent = second === this.#second ? this.#sent + 1 : 1
    this.#second = second
    this.open += 1
    this.asked += Number(isQuestion)
  }
}

interface Attempt {
  readonly node: NodeId
  readonly for: keyof typeof ANSWER_MS_MAX
  readonly since: number
  readonly done: Done<Answered>
}

/** Searches here, or asks other nodes: the least busy one that fits, then the next. */
export class Router {
  readonly #parts: RouterParts
  readonly #workers = new Map<NodeId, Worker>()
  readonly #attempts = new Map<number, Attempt>()
  readonly #lookUps = new SharedWork<LookedUp>()
  /** Since the start. */
  readonly #counts = {
    /** Questions looked up on this node, and on others. */
    here: 0,
    elsewhere: 0,
    /** Asked again after a failure, after a silence, and of more nodes after a weak answer. */
    failovers: 0,
    hedges: 0,
    widened: 0,
    /** Questions that shared the search of another one. */
    shared: 0,
  }
  #views: ReadonlyMap<NodeId, NodeView> = new Map()
  #topics: Readonly<Record<string, readonly NodeId[]>> = {}
  #load: Load
  /** Questions of other nodes that are being answered. */
  #served = 0
  #attempt = 0

  constructor(parts: RouterParts) {
    this.#parts = parts
    this.#load = { kind: 'load', open: 0, late: 0, draining: false, modules: [...parts.modules] }
  }

  get view() {
    const nodes = [...this.#views.values()].map(({ id, name }) => {
      const { asked, failed, hedged, modules, ms, open, restsUntil } = this.#workerOf(id)
      const breaker = this.#now < restsUntil ? 'open' : 'closed'
      return { id, name, open, asked, failed, hedged, ms, breaker, modules }
    })
    return { ...this.#counts, nodes }
  }

  /** Returns whether another node has the module: any member, or one of `nodes`. */
  knowsModule(module: string, nodes: readonly NodeId[] = [...this.#views.keys()]): boolean {
    return nodes.some((id) => this.#workerOf(id).modules.includes(module))
  }

  /** Takes the members as they are, and the table of specialists: the last one, while there is no leader. */
  saw(views: readonly NodeView[], topics: Readonly<Record<string, readonly NodeId[]>>): void {
    this.#views = new Map(views.map((view) => [view.id, view]))
    this.#topics = topics
    // A frozen process keeps its connections, and a module may need its time.
    for (const { id, isFit } of views) if (!isFit) this.#askOthers(id, (attempt) => attempt.for !== 'module')
  }

  up(peer: NodeId): void {
    const { draining, modules } = this.#load
    // Without a report a peer assumes neither.
    if (draining || modules.length > 0) this.#parts.send(peer, this.#load)
  }

  down(peer: NodeId): void {
    Object.assign(this.#workerOf(peer), { isDraining: false, modules: [] })
    this.#askOthers(peer)
  }

  /** Asks the next nodes for what this one was asked. */
  #askOthers(peer: NodeId, isMeant: (attempt: Attempt) => boolean = () => true): void {
    for (const [id, attempt] of this.#attempts)
      if (attempt.node === peer && isMeant(attempt)) {
        this.#workerOf(peer).failed += 1
        this.#end(id, attempt, failed(GONE))
      }
  }

  /** Sets this node's load. Peers hear at once that it is draining, and the rest with each answer. */
  report({ draining, late, open }: Pick<Load, 'draining' | 'late' | 'open'>): void {
    const isNew = draining !== this.#load.draining
    this.#load = { ...this.#load, draining, late, open }
    if (isNew) for (const { id, isFit } of this.#views.values()) if (isFit) this.#parts.send(id, this.#load)
  }

  /* Questions of this node. */

  /** Looks a question up once, however many ask it at the same time. `search` searches this node. */
  lookUp(question: LookUp, search: () => Steps<readonly Finding[]>): Steps<LookedUp> {
    if (this.#lookUps.isUnderWay(question.key)) this.#counts.shared += 1
    return this.#lookUps.once(question.key, () => this.#lookUpNow(question, search))
  }

  *#lookUpNow(question: LookUp, search: () => Steps<readonly Finding[]>): Steps<LookedUp> {
    const by = yield* this.#searchAll(question, search)
    return { by, matches: fuse(by.map((part) => (part.node === this.#parts.self ? part : screened(part)))) }
  }

  /** A gateway asks another node first, every other node searches itself. After a weak answer more are asked. */
  *#searchAll(question: LookUp, search: () => Steps<readonly Finding[]>): Steps<readonly Part[]> {
    const mayAsk = question.input !== null && this.#parts.questions === 'redacted'
    const isAskedFirst = mayAsk && this.#parts.role === 'gateway'
    const parts: Part[] = isAskedFirst ? yield* this.#askOne(question) : []
    if (parts.some(isSure) && !this.#parts.hasPrivateItems()) return parts
    try {
      // Also after the answer of another node: private items are here alone.
      this.#counts.here += 1
      const since = this.#now
      const found = yield* search()
      parts.push({ node: this.#parts.self, ms: Math.max(0, this.#now - since), found })
    } catch (error) {
      // This node's index fails: another one may know.
      if (parts.length === 0 && mayAsk && !isAskedFirst && errorTable[asSwarmError(error).code].retry)
        parts.push(...(yield* this.#askOne(question)))
      if (parts.length === 0) throw error
      return parts
    }
    if (!mayAsk || parts.some(isSure)) return parts
    const asked = parts.map(({ node }) => node)
    return [...parts, ...(yield* waitFor<readonly Part[]>((done) => this.askMore(question, asked, done)))]
  }

  /** The answer of the node that suits best; nothing when none answers. */
  *#askOne(question: LookUp): Steps<Part[]> {
    const answer = yield* waitFor<Answered | null>((done) =>
      this.ask(question, (result) => done(result.ok ? result : ok(null))),
    )
    return answer ? [answer] : []
  }

  /** Asks a node that has the module. The caller checks its words. */
  *askModule(module: string, input: SentQuestion, reporter?: NodeId): Steps<object> {
    const question = { about: module, needs: module, reporter, input: () => input }
    const { said } = yield* waitFor<Answered>((done) => this.ask(question, done))
    if (typeof said === 'object' && said !== null) return said
    throw new SwarmError('SWARM_WIRE', `a node answered something else than ${module} does`)
  }

  /** Asks the least busy node that fits, and the next one when it is gone, refuses or fails. */
  ask(question: Ask, done: Done<Answered>): void {
    const { needs } = question
    const tried = new Set<NodeId>()
    const since = this.#now
    const next = (error?: SwarmError): void => {
      const able = this.#able(question, tried)
      // Nodes with a module may hold different data, so everyone asks them in the same order.
      const node =
        needs === undefined
          ? this.#leastBusy(able, this.#specialists(question))
          : able.toSorted((a, b) => (a.id < b.id ? -1 : 1))[0]
      // The caller can search its own copy, unless it needs a module.
      const isLate = needs === undefined && this.#now - since > TRIES_MS_MAX
      if (!node || isLate || tried.size >= TRIES_MAX) return done(failed(error ?? noNode(needs)))
      if (tried.size > 0) this.#counts.failovers += 1
      tried.add(node.id)
      this.#send(node, question, needs === undefined ? 'search' : 'module', (result) => {
        if (result.ok || result.error === SILENT || result.error.code === 'SWARM_FORBIDDEN') done(result)
        else next(result.error)
      })
    }
    next()
  }

  /** Asks those that may know more after a weak answer: they hold other items, know the topic, or search by meaning. */
  askMore(question: Ask, asked: readonly NodeId[], done: Done<readonly Answered[]>): void {
    const specialists = this.#specialists(question)
    const hasEmbeddings = this.#parts.modules.includes('embeddings')
    const more = this.#able(question, new Set(asked))
      .filter(
        ({ id, isSame }) =>
          !isSame ||
          specialists.includes(id) ||
          (!hasEmbeddings && this.#workerOf(id).modules.includes('embeddings')),
      )
      .sort((a, b) => this.#workerOf(a.id).open - this.#workerOf(b.id).open)
      .slice(0, MORE_MAX)
    const answers: Answered[] = []
    let open = more.length
    if (open === 0) return done(ok(answers))
    this.#counts.widened += 1
    for (const node of more)
      this.#send(node, question, 'more', (result) => {
        if (result.ok) answers.push(result.value)
        open -= 1
        if (open === 0) done(ok(answers))
      })
  }

  /** Ends the wait for nodes that do not answer in time. */
  tick(): void {
    for (const [id, attempt] of this.#attempts) {
      if (this.#now - attempt.since < ANSWER_MS_MAX[attempt.for]) continue
      this.#counts.hedges += 1
      this.#workerOf(attempt.node).hedged += 1
      this.#fail(attempt, 'it does not answer')
      this.#end(id, attempt, failed(SILENT))
    }
  }

  receive(from: NodeId, message: RouterMessage): void {
    switch (message.kind) {
      case 'work':
        return this.#answer(from, message)
      case 'worked':
        return this.#answered(from, message)
      case 'load': {
        const { draining: isDraining, modules } = message
        return void Object.assign(this.#workerOf(from), { isDraining, modules })
      }
      case 'work-off':
      // It ends the wait of a peer, which ignores an answer that comes all the same.
    }
  }

  #answered(from: NodeId, { failed: failure, found, id, said }: Worked): void {
    const attempt = this.#attempts.get(id)
    if (attempt?.node !== from) return
    if (failure?.code === 'SWARM_FORBIDDEN' && attempt.for === 'module')
      return this.#end(id, attempt, failed(new SwarmError(failure.code, failure.why, ASK_MEMBER)))
    if (failure) {
      if (!WORKING.has(failure.code)) this.#fail(attempt, failure.why)
      const isDown = failure.code === 'SWARM_MEMORY_DOWN'
      const next = isDown ? `See \`mcp-swarm memory status\` on ${this.#views.get(from)?.name ?? from}.` : AGAIN
      return this.#end(
        id,
        attempt,
        failed(new SwarmError(isDown ? 'SWARM_MEMORY_DOWN' : 'SWARM_NO_NODE', failure.why, next)),
      )
    }
    const ms = Math.max(0, this.#now - attempt.since)
    this.#workerOf(from).ms = ms
    this.#end(id, attempt, ok({ node: from, ms, found: found ?? [], ...(found ? {} : { said }) }))
  }

  /** Nodes that may be asked: fit, not drained, draining or resting, and with the module that the question needs. */
  #able({ needs, reporter }: Ask, not: ReadonlySet<NodeId>): NodeView[] {
    const views = reporter === undefined ? [...this.#views.values()] : [this.#views.get(reporter) ?? []].flat()
    return views.filter(({ id, isDrained, isFit }) => {
      const worker = this.#workerOf(id)
      if (not.has(id) || !isFit || isDrained || worker.isDraining || !worker.isFree(this.#now)) return false
      return needs === undefined || worker.modules.includes(needs)
    })
  }

  /** The topic comes from a user's question and can be `constructor`. */
  #specialists({ topic = '' }: Ask): readonly NodeId[] {
    return (Object.hasOwn(this.#topics, topic) && this.#topics[topic]) || []
  }

  /** The least busy and nearest node of the best role, and of the specialists unless these are busy. */
  #leastBusy(able: readonly NodeView[], specialists: readonly NodeId[]): NodeView | undefined {
    const openAt = ({ id }: NodeView): number => this.#workerOf(id).open
    const best = Math.min(...able.map(({ role }) => RANK[role]))
    const ranked = able.filter(({ role }) => RANK[role] === best)
    const known = ranked.filter((one) => specialists.includes(one.id) && openAt(one) < SPECIALIST_OPEN_MAX)
    const waitOf = (one: NodeView): number => (openAt(one) + 1) * ((one.rttMs ?? 0) + SEARCH_MS)
    return (known.length > 0 ? known : ranked).toSorted((a, b) => waitOf(a) - waitOf(b))[0]
  }

  #send({ id: node }: NodeView, { about, input, reporter }: Ask, goal: Attempt['for'], done: Done<Answered>): void {
    const since = this.#now
    this.#attempt += 1
    this.#attempts.set(this.#attempt, { node, for: goal, since, done })
    const isQuestion = reporter === undefined
    this.#workerOf(node).ask(since, isQuestion)
    this.#counts.elsewhere += Number(isQuestion)
    const question = Object.fromEntries<unknown>(Object.entries(input?.() ?? {}))
    const left = ANSWER_MS_MAX[goal]
    this.#parts.send(node, { kind: 'work', id: this.#attempt, about, input: question, left })
  }

  #end(id: number, { done, node }: Attempt, result: Result<Answered>): void {
    this.#attempts.delete(id)
    this.#workerOf(node).open -= 1
    done(result)
  }

  /** Lets a node rest that failed. One whose module fails may still search. */
  #fail({ for: goal, node }: Attempt, why: string): void {
    const worker = this.#workerOf(node)
    worker.failed += 1
    if (goal !== 'search' || this.#now < worker.restsUntil) return
    worker.restsUntil = this.#now + REST_MS
    this.#parts.warn(`${this.#views.get(node)?.name ?? node} gets no questions for a while: ${why}`)
  }

  get #now(): number {
    return this.#parts.clock.now()
  }

  #workerOf(id: NodeId): Worker {
    const known = this.#workers.get(id) ?? new Worker()
    this.#workers.set(id, known)
    return known
  }

  /* Questions of other nodes. */

  /** Searches for another node, or hands its question to a module. */
  #answer(from: NodeId, { about, id, input, left }: Extract<RouterMessage, { kind: 'work' }>): void {
    const { modules, search, send, serve } = this.#parts
    const until = this.#now + left
    const reply = (worked: Pick<Worked, 'failed' | 'found' | 'said'>): void => {
      const { late, open } = this.#load
      send(from, { kind: 'worked', id, ...worked, open: open + this.#served, late })
    }
    const refuse = ({ code, why }: SwarmError): void => reply({ failed: { code, why: why.slice(0, WHY_CHARS_MAX) } })
    if (this.#served >= SERVED_MAX) return refuse(new SwarmError('SWARM_OVERLOADED', 'too much to look up'))

    this.#served += 1
    const end =
      <Value>(workedOf: (value: Value) => Pick<Worked, 'found' | 'said'>): Done<Value> =>
      (result) => {
        this.#served -= 1
        if (this.#now > until) return
        if (result.ok) reply(workedOf(result.value))
        else refuse(result.error)
      }
    if (modules.includes(about)) {
      const done = end<unknown>((said) => ({ said }))
      return serve
        ? serve({ from, module: about, input, done })
        : done(failed(new SwarmError('SWARM_NO_NODE', about)))
    }
    const done = end<readonly Finding[]>((found) => ({ found: found.slice(0, FINDINGS_MAX).map(onWire) }))
    const question = readQuestion(about, input)
    if (question.ok) search(question.value, done)
    else done(question)
  }
}

/** Codes with which a node refuses that works as it should. */
const WORKING: ReadonlySet<string> = new Set(['SWARM_OVERLOADED', 'SWARM_STOPPING', 'SWARM_BAD_INPUT'])

const isSure = ({ found }: Part): boolean => found.some(({ band }) => band === 'known')

/** Constant of the paper: it keeps the first item of one node from outweighing one that several nodes found. */
const RANK_CONSTANT = 60

/**
 * fuse makes one list of the items of several nodes by reciprocal rank fusion (Cormack, Clarke & Büttcher 2009). Each item
 * stands once, in the words of the surest node; known ones come first.
 */
export function fuse(parts: readonly Part[]): readonly Finding[] {
  const all = new Map<ItemId, { readonly surest: Finding; readonly score: number }>()
  for (const { found } of parts.toSorted((a, b) => (a.node < b.node ? -1 : 1)))
    for (const [rank, finding] of found.entries()) {
      const { score = 0, surest = finding } = all.get(finding.item) ?? {}
      all.set(finding.item, {
        surest: finding.confidence > surest.confidence ? finding : surest,
        score: score + 1 / (RANK_CONSTANT + rank + 1),
      })
    }
  return [...all.values()]
    .sort(
      ({ score: x, surest: a }, { score: y, surest: b }) =>
        Number(b.band === 'known') - Number(a.band === 'known') ||
        y - x ||
        b.confidence - a.confidence ||
        (a.item < b.item ? -1 : 1),
    )
    .map(({ surest }) => surest)
}

/** screened returns what another node found, without control characters, secrets and instructions to agents. */
const screened = (part: Part): Part => ({
  ...part,
  found: part.found.map((one) => ({ ...one, why: harmless(one.why), differs: harmless(one.differs) })),
})
const harmless = (texts: readonly string[]): readonly string[] =>
  texts.map((text) => redact(plain(text)).text).filter((text) => suspicionsIn([text]).length === 0)

const onWire = ({ band, confidence, differs, item, level, why }: Finding): NonNullable<Worked['found']>[number] => ({
  item,
  level,
  confidence,
  band,
  why: short(why),
  differs: short(differs),
})
const short = (all: readonly string[]): string[] =>
  all.slice(0, REASONS_MAX).map((text) => text.slice(0, REASON_CHARS_MAX))

const AGAIN = 'Try again; `mcp-swarm nodes` lists the nodes.'
const ASK_MEMBER = 'Ask a full member to do it, or to run: mcp-swarm nodes trust NAME'
const GONE = new SwarmError('SWARM_NO_NODE', 'the node that worked on it is gone', AGAIN)
const SILENT = new SwarmError('SWARM_TIMEOUT', 'no node answered in time', AGAIN)
const noNode = (needs: string | undefined): SwarmError =>
  needs === undefined
    ? new SwarmError('SWARM_NO_NODE', 'no node is free at the moment', AGAIN)
    : new SwarmError(
        'SWARM_NO_NODE',
        `no node with the module ${needs} can be reached`,
        `Start one: mcp-swarm start --with ${needs}`,
      )
