import {
  asSwarmError,
  type Clock,
  type Done,
  errorTable,
  failed,
  firstChars,
  type ItemId,
  type NodeId,
  ok,
  remembering,
  type Result,
  SharedWork,
  type Steps,
  SwarmError,
  waitFor,
} from '../../common/index.ts'
import { type Outbound, plain, redact, suspicionsIn } from '../../privacy/safety/index.ts'
import {
  type FoundItem,
  FINDINGS_MAX,
  type PeerLoad,
  type PeerQuestion,
  readQuestion,
  REASON_CHARS_MAX,
  REASONS_MAX,
  type RouterMessage,
  type WorkReply,
} from './messages.ts'

/** Failover limits: nodes tried per question, and the time after which no further node is tried. */
const TRIES_MAX = 3
const TRIES_MS_MAX = 1_000
/**
 * Reply time-outs in milliseconds. `search`: the chosen node. `more`: an additional node, after no known fix was
 * found. `module`: longer, because it may query a remote database and often has no substitute.
 */
const ANSWER_MS_MAX = { search: 2_500, more: 150, module: 5_000 } as const
/** A node that failed is not asked for this long. Milliseconds. */
const PAUSE_MS = 5_000
/** Questions to one peer in a second. A peer disconnects a node that sends more than 2,000 frames a second. */
const PER_SECOND = 1_500
/** Additional nodes asked when no known fix was found. */
const MORE_MAX = 2
/** Concurrent questions from other nodes. Further ones are refused, so that the asker fails over. */
const SERVED_MAX = 128
const WHY_CHARS_MAX = 500

/** Announced beside the module `memory` by a node whose memory is its own file, for which no other node can answer. */
export const MEMORY_FILE = 'memory-file'

/** A question, redacted for sending to peers. */
export type SentQuestion = Outbound<'peers', object>

export interface RoutedQuestion {
  /** `error`, `guide`, or a module. */
  readonly about: string
  /** Builds the question to send; null when it must stay on this node. */
  readonly input: (() => SentQuestion) | null
  /** Key into the table of specialists. */
  readonly topic?: string | undefined
  /** A module that the node must have. Without one, this node can answer the question itself. */
  readonly needs?: string | undefined
  /** Set to ask exactly this node, as for a report. Such calls are not counted as questions. */
  readonly reporter?: NodeId | undefined
  /** True when `reporter` has its memory on a server: the other nodes without a file answer for it. */
  readonly isOnServer?: boolean
  /** True for a change, which stays with a suspect node: that may wake up and run it again, undoing later changes. */
  readonly isWrite?: boolean | undefined
}

/** A call to a module of another node. */
export interface ModuleQuestion extends Pick<RoutedQuestion, 'isWrite' | 'reporter'> {
  readonly module: string
  readonly input: SentQuestion
}

/** A question that this node can answer too. */
export interface LookUp extends RoutedQuestion {
  /** Concurrent questions with the same key share one search. */
  readonly key: string
}

/** Items that one node found, best first. */
export interface NodeResult {
  readonly node: NodeId
  /** Milliseconds from question to answer. */
  readonly ms: number
  readonly found: readonly FoundItem[]
}

export interface LookedUp {
  readonly matches: readonly FoundItem[]
  /** The nodes that searched. */
  readonly by: readonly NodeResult[]
}

/** A node's reply: the items it found, or a module's result in `said`. */
export type NodeReply = NodeResult & { readonly said?: unknown }

/** A peer's call to a module of this node. `done` is called once, synchronously or later. */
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
  /** With `local`, errors and goals are never sent to other nodes. */
  readonly questions: 'redacted' | 'local'
  /** Returns whether this node would have found the same as the peer, and so needs no search of its own. */
  readonly findsTheSame: (result: NodeResult) => boolean
  readonly send: (to: NodeId, message: RouterMessage) => void
  readonly warn: (text: string) => void
  /** Searches this node's copy on behalf of a peer. */
  readonly search: (question: PeerQuestion, done: Done<readonly FoundItem[]>) => void
  /** Passes a peer's call to a module of this node. */
  readonly serve: ((call: ModuleCall) => void) | undefined
}

/** Another member, as the router sees it. */
export interface NodeView {
  readonly id: NodeId
  readonly name: string
  readonly role: 'auto' | 'leader' | 'backup' | 'worker' | 'gateway'
  /** Connected and not suspect. */
  readonly isFit: boolean
  /** True when an operator drained it. */
  readonly isDrained: boolean
  readonly rttMs: number | null
  /** True when it holds the same knowledge as this node. */
  readonly isSame: boolean
}

/** Preference of roles; lower is asked first. */
const RANK: Readonly<Record<NodeView['role'], number>> = { worker: 0, auto: 0, leader: 0, backup: 1, gateway: 2 }
/** Usual time of a search, milliseconds. */
const SEARCH_MS = 5
/** A specialist with more open questions is no better than another node. */
const SPECIALIST_OPEN_MAX = 32

/** A peer's load report, and statistics of this node's questions to it. */
class Peer {
  isDraining = false
  modules: readonly string[] = []
  /** Questions without an answer yet. */
  open = 0
  asked = 0
  failed = 0
  /** Questions that it did not answer in time. */
  hedged = 0
  /** Latency of its last answer, milliseconds. */
  ms: number | null = null
  pausedUntil = 0
  #second = 0
  #sent = 0

  isFree(now: number): boolean {
    return now >= this.pausedUntil && (this.#second !== Math.floor(now / 1000) || this.#sent < PER_SECOND)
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
  readonly question: RoutedQuestion
  readonly done: Done<NodeReply>
}

/** Searches locally, or asks the least busy eligible peer, with failover to the next. */
export class Router {
  readonly #parts: RouterParts
  readonly #peers = new Map<NodeId, Peer>()
  readonly #attempts = new Map<number, Attempt>()
  readonly #lookUps = new SharedWork<LookedUp>()
  /** Counters since the node started. */
  readonly #counts = {
    /** Questions looked up on this node, and on others. */
    here: 0,
    elsewhere: 0,
    /** Questions that failed over, that timed out, and that were put to additional nodes. */
    failovers: 0,
    hedges: 0,
    widened: 0,
    /** Questions that shared the search of another one. */
    shared: 0,
  }
  #readViews: () => readonly NodeView[] = () => []
  #cachedViews: ReadonlyMap<NodeId, NodeView> | undefined
  #topics: Readonly<Record<string, readonly NodeId[]>> = {}
  #load: PeerLoad
  /** Questions of other nodes that are being answered. */
  #served = 0
  #attempt = 0
  /** The clock's last reading, and the sum of its steps backwards. Milliseconds. */
  #wallMs = 0
  #setBackMs = 0

  constructor(parts: RouterParts) {
    this.#parts = parts
    this.#load = { kind: 'load', open: 0, late: 0, draining: false, modules: [...parts.modules] }
  }

  get view() {
    const nodes = [...this.#views.values()].map(({ id, name }) => {
      const { asked, failed, hedged, modules, ms, open, pausedUntil } = this.#peerOf(id)
      const breaker = this.#now < pausedUntil ? 'open' : 'closed'
      return { id, name, open, asked, failed, hedged, ms, breaker, modules }
    })
    return { ...this.#counts, nodes }
  }

  /** Returns whether another node has the module: any member, or one of `nodes`. */
  knowsModule(module: string, nodes: readonly NodeId[] = [...this.#views.keys()]): boolean {
    return nodes.some((id) => this.#peerOf(id).modules.includes(module))
  }

  /**
   * Updates the members and the table of specialists. Without a leader, the table is the last known one. `views` is
   * called only when a question needs them, so an idle node does no work for each member.
   */
  setMembers(views: () => readonly NodeView[], topics: Readonly<Record<string, readonly NodeId[]>>): void {
    this.#readViews = views
    this.#cachedViews = undefined
    this.#topics = topics
    if (this.#attempts.size === 0) return
    // A frozen process keeps its connections, so its questions fail over here. A module call that no other node can
    // answer keeps waiting: the node may only be slow.
    const mayFailOver = ({ for: goal, node, question }: Attempt): boolean =>
      goal !== 'module' || (!question.isWrite && this.#eligible(question, new Set([node])).length > 0)
    for (const { id, isFit } of this.#views.values()) if (!isFit) this.#failOver(id, mayFailOver)
  }

  get #views(): ReadonlyMap<NodeId, NodeView> {
    return (this.#cachedViews ??= new Map(this.#readViews().map((view) => [view.id, view])))
  }

  up(peer: NodeId): void {
    const { draining, modules } = this.#load
    // Without a report a peer assumes that this node is not draining and has no modules.
    if (draining || modules.length > 0) this.#parts.send(peer, this.#load)
  }

  down(peer: NodeId): void {
    // Forgets the peers that left earlier. One with a load report is connected, and would not repeat the report.
    const members = new Set(this.#readViews().map(({ id }) => id))
    for (const [id, { isDraining, modules, open }] of this.#peers)
      if (!members.has(id) && open === 0 && !isDraining && modules.length === 0) this.#peers.delete(id)
    Object.assign(this.#peerOf(peer), { isDraining: false, modules: [] })
    this.#failOver(peer)
  }

  /** Retries the peer's in-flight questions on other nodes. */
  #failOver(peer: NodeId, isAffected: (attempt: Attempt) => boolean = () => true): void {
    for (const [id, attempt] of this.#attempts)
      if (attempt.node === peer && isAffected(attempt)) {
        this.#peerOf(peer).failed += 1
        this.#end(id, attempt, failed(GONE))
      }
  }

  /** Sets this node's load. A change of `draining` is sent at once; the other figures go with each reply. */
  report({ draining, late, open }: Pick<PeerLoad, 'draining' | 'late' | 'open'>): void {
    const isNew = draining !== this.#load.draining
    this.#load = { ...this.#load, draining, late, open }
    if (isNew) for (const { id, isFit } of this.#views.values()) if (isFit) this.#parts.send(id, this.#load)
  }

  /* Questions of this node. */

  /** Looks up a question; identical concurrent ones share the work. `search` searches this node's copy. */
  lookUp(question: LookUp, search: () => Steps<readonly FoundItem[]>): Steps<LookedUp> {
    if (this.#lookUps.isUnderWay(question.key)) this.#counts.shared += 1
    return this.#lookUps.once(question.key, () => this.#lookUpNow(question, search))
  }

  *#lookUpNow(question: LookUp, search: () => Steps<readonly FoundItem[]>): Steps<LookedUp> {
    const by = yield* this.#searchAll(question, search)
    return { by, matches: fuse(by.map((part) => (part.node === this.#parts.self ? part : sanitised(part)))) }
  }

  /** Searches locally; a gateway asks a peer first. If no known fix is found, asks additional nodes. */
  *#searchAll(question: LookUp, search: () => Steps<readonly FoundItem[]>): Steps<readonly NodeResult[]> {
    const mayAsk = question.input !== null && this.#parts.questions === 'redacted'
    const isAskedFirst = mayAsk && this.#parts.role === 'gateway'
    const parts: NodeResult[] = isAskedFirst ? yield* this.#askOne(question) : []
    if (parts.some(isSure) && parts.every(this.#parts.findsTheSame)) return parts
    try {
      this.#counts.here += 1
      const since = this.#now
      const found = yield* search()
      parts.push({ node: this.#parts.self, ms: Math.max(0, this.#now - since), found })
    } catch (error) {
      // The local index failed: falls back to a peer.
      if (parts.length === 0 && mayAsk && !isAskedFirst && errorTable[asSwarmError(error).code].retry)
        parts.push(...(yield* this.#askOne(question)))
      if (parts.length === 0) throw error
      return parts
    }
    if (!mayAsk || parts.some(isSure)) return parts
    const asked = parts.map(({ node }) => node)
    return [...parts, ...(yield* waitFor<readonly NodeResult[]>((done) => this.askMore(question, asked, done)))]
  }

  /** Returns the answer of the best peer, or an empty list when none answers. */
  *#askOne(question: LookUp): Steps<NodeResult[]> {
    const answer = yield* waitFor<NodeReply | null>((done) =>
      this.ask(question, (result) => done(result.ok ? result : ok(null))),
    )
    return answer ? [answer] : []
  }

  /** Asks a node that has the module. The caller validates the reply. */
  *askModule({ input, isWrite, module, reporter }: ModuleQuestion): Steps<object> {
    const isOnServer =
      module === 'memory' &&
      reporter !== undefined &&
      this.knowsModule(module, [reporter]) &&
      !this.knowsModule(MEMORY_FILE, [reporter])
    const question = { about: module, needs: module, reporter, isOnServer, isWrite, input: () => input }
    const { said } = yield* waitFor<NodeReply>((done) => this.ask(question, done))
    if (typeof said === 'object' && said !== null) return said
    throw new SwarmError('SWARM_WIRE', `a node sent an invalid reply for the module ${module}`)
  }

  /** Asks the least busy eligible node, and fails over when it disconnects, refuses or fails. */
  ask(question: RoutedQuestion, done: Done<NodeReply>): void {
    const { isWrite, needs } = question
    const tried = new Set<NodeId>()
    const since = this.#now
    const next = (error?: SwarmError): void => {
      const eligible = this.#eligible(question, tried)
      // Nodes with a module may hold different data, so everyone asks them in the same order.
      const node =
        needs === undefined
          ? this.#leastBusy(eligible, this.#specialists(question))
          : eligible.toSorted((a, b) => (a.id < b.id ? -1 : 1))[0]
      // The caller can search its own copy, unless it needs a module. A node that disconnects late may only be frozen.
      const isLate = (needs === undefined || isWrite) && this.#now - since > TRIES_MS_MAX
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

  /** Asks additional nodes that may know more: they hold other items, specialise in the topic, or have embeddings. */
  askMore(question: RoutedQuestion, asked: readonly NodeId[], done: Done<readonly NodeReply[]>): void {
    const specialists = this.#specialists(question)
    const hasEmbeddings = this.#parts.modules.includes('embeddings')
    const more = this.#eligible(question, new Set(asked))
      .filter(
        ({ id, isSame }) =>
          !isSame || specialists.includes(id) || (!hasEmbeddings && this.#peerOf(id).modules.includes('embeddings')),
      )
      .sort((a, b) => this.#peerOf(a.id).open - this.#peerOf(b.id).open)
      .slice(0, MORE_MAX)
    const answers: NodeReply[] = []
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

  /** Times out attempts that got no reply. */
  tick(): void {
    const now = this.#now
    for (const [id, attempt] of this.#attempts) {
      if (now - attempt.since < ANSWER_MS_MAX[attempt.for]) continue
      this.#counts.hedges += 1
      this.#peerOf(attempt.node).hedged += 1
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
        return void Object.assign(this.#peerOf(from), { isDraining, modules })
      }
    }
  }

  #answered(from: NodeId, { failed: failure, found, id, said }: WorkReply): void {
    const attempt = this.#attempts.get(id)
    if (attempt?.node !== from) return
    if (failure?.code === 'SWARM_FORBIDDEN' && attempt.for === 'module')
      return this.#end(id, attempt, failed(new SwarmError(failure.code, failure.why, ASK_MEMBER)))
    if (failure?.code === 'SWARM_BAD_INPUT' && attempt.for === 'module')
      return this.#end(id, attempt, failed(new SwarmError(failure.code, failure.why, CORRECT_INPUT)))
    if (failure) {
      if (!HEALTHY_REFUSALS.has(failure.code)) this.#fail(attempt, failure.why)
      const isDown = failure.code === 'SWARM_MEMORY_DOWN'
      const next = isDown ? `See \`mcp-swarm memory status\` on ${this.#views.get(from)?.name ?? from}.` : AGAIN
      return this.#end(
        id,
        attempt,
        failed(new SwarmError(isDown ? 'SWARM_MEMORY_DOWN' : 'SWARM_NO_NODE', failure.why, next)),
      )
    }
    const ms = Math.max(0, this.#now - attempt.since)
    this.#peerOf(from).ms = ms
    this.#end(id, attempt, ok({ node: from, ms, found: found ?? [], ...(found ? {} : { said }) }))
  }

  /** Returns the nodes that may be asked: healthy, not drained, draining or paused, and with the required module. */
  #eligible({ isOnServer, needs, reporter }: RoutedQuestion, not: ReadonlySet<NodeId>): NodeView[] {
    return [...this.#views.values()].filter(({ id, isDrained, isFit }) => {
      const state = this.#peerOf(id)
      if (isOnServer ? state.modules.includes(MEMORY_FILE) : id !== (reporter ?? id)) return false
      // A drained node still reports about itself.
      const isOut = isDrained && (reporter === undefined || needs === 'memory')
      if (not.has(id) || !isFit || isOut || state.isDraining || !state.isFree(this.#now)) return false
      return needs === undefined || state.modules.includes(needs)
    })
  }

  /** The topic comes from a user's question and can be `constructor`. */
  #specialists({ topic = '' }: RoutedQuestion): readonly NodeId[] {
    return (Object.hasOwn(this.#topics, topic) && this.#topics[topic]) || []
  }

  /** Returns the node of the best role with the shortest expected wait. Prefers specialists, unless they are busy. */
  #leastBusy(eligible: readonly NodeView[], specialists: readonly NodeId[]): NodeView | undefined {
    const openAt = ({ id }: NodeView): number => this.#peerOf(id).open
    const best = Math.min(...eligible.map(({ role }) => RANK[role]))
    const ranked = eligible.filter(({ role }) => RANK[role] === best)
    const known = ranked.filter((one) => specialists.includes(one.id) && openAt(one) < SPECIALIST_OPEN_MAX)
    const waitOf = (one: NodeView): number => (openAt(one) + 1) * ((one.rttMs ?? 0) + SEARCH_MS)
    return (known.length > 0 ? known : ranked).toSorted((a, b) => waitOf(a) - waitOf(b))[0]
  }

  #send({ id: node }: NodeView, question: RoutedQuestion, goal: Attempt['for'], done: Done<NodeReply>): void {
    const { about, reporter } = question
    const since = this.#now
    this.#attempt += 1
    this.#attempts.set(this.#attempt, { node, for: goal, since, question, done })
    const isQuestion = reporter === undefined
    this.#peerOf(node).ask(since, isQuestion)
    this.#counts.elsewhere += Number(isQuestion)
    const input = Object.fromEntries<unknown>(Object.entries(question.input?.() ?? {}))
    const left = ANSWER_MS_MAX[goal]
    this.#parts.send(node, { kind: 'work', id: this.#attempt, about, input, left })
  }

  #end(id: number, { done, node }: Attempt, result: Result<NodeReply>): void {
    this.#attempts.delete(id)
    this.#peerOf(node).open -= 1
    done(result)
  }

  /** Counts a failure, and after a failed search pauses the node. A node whose module fails can still search. */
  #fail({ for: goal, node }: Attempt, why: string): void {
    const state = this.#peerOf(node)
    state.failed += 1
    if (goal !== 'search' || this.#now < state.pausedUntil) return
    state.pausedUntil = this.#now + PAUSE_MS
    this.#parts.warn(`${this.#views.get(node)?.name ?? node} gets no questions for a while: ${why}`)
  }

  /** Time that never decreases: a clock that is set back must not prolong time-outs and pauses. */
  get #now(): number {
    const now = this.#parts.clock.now()
    this.#setBackMs += Math.max(0, this.#wallMs - now)
    this.#wallMs = now
    return now + this.#setBackMs
  }

  #peerOf(id: NodeId): Peer {
    return this.#peers.getOrInsertComputed(id, () => new Peer())
  }

  /* Questions of other nodes. */

  /** Answers a peer's question by a search, or passes it to a module. */
  #answer(from: NodeId, { about, id, input, left }: Extract<RouterMessage, { kind: 'work' }>): void {
    const { modules, search, send, serve } = this.#parts
    const until = this.#now + left
    const reply = (worked: Pick<WorkReply, 'failed' | 'found' | 'said'>): void => {
      const { late, open } = this.#load
      send(from, { kind: 'worked', id, ...worked, open: open + this.#served, late })
    }
    const refuse = ({ code, why }: SwarmError): void =>
      reply({ failed: { code, why: firstChars(why, WHY_CHARS_MAX) } })
    if (this.#served >= SERVED_MAX)
      return refuse(new SwarmError('SWARM_OVERLOADED', 'the node has too many searches running'))

    this.#served += 1
    const end =
      <Value>(workedOf: (value: Value) => Pick<WorkReply, 'found' | 'said'>): Done<Value> =>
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
    const done = end<readonly FoundItem[]>((found) => ({ found: found.slice(0, FINDINGS_MAX).map(onWire) }))
    const question = readQuestion(about, input)
    if (question.ok) search(question.value, done)
    else done(question)
  }
}

/** Error codes that do not indicate a faulty node. */
const HEALTHY_REFUSALS: ReadonlySet<string> = new Set(['SWARM_OVERLOADED', 'SWARM_STOPPING', 'SWARM_BAD_INPUT'])

const isSure = ({ found }: NodeResult): boolean => found.some(({ band }) => band === 'known')

/** The paper's constant k. It keeps one node's top item from outranking an item that several nodes found. */
const RANK_CONSTANT = 60

/**
 * Merges the results of several nodes by reciprocal rank fusion (Cormack, Clarke & Büttcher 2009). Each item appears
 * once, as the most confident node reported it; known fixes come first.
 */
export function fuse(parts: readonly NodeResult[]): readonly FoundItem[] {
  const all = new Map<ItemId, { readonly surest: FoundItem; readonly score: number }>()
  for (const { found } of parts.toSorted((a, b) => (a.node < b.node ? -1 : 1)))
    for (const [rank, finding] of found.entries()) {
      const { score = 0, surest = finding } = all.get(finding.item) ?? {}
      const lead = finding.confidence - surest.confidence || Number(finding.band === 'known')
      all.set(finding.item, {
        surest: lead > 0 ? finding : surest,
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

/** Returns a peer's results without control characters, secrets and instructions to agents. */
const sanitised = (part: NodeResult): NodeResult => ({
  ...part,
  found: part.found.map((one) => ({ ...one, why: sanitise(one.why), differs: sanitise(one.differs) })),
})
const sanitise = (texts: readonly string[]): readonly string[] => texts.flatMap((text) => safeReason(text))

/** Returns a reason as it may be shown, or nothing. Cached, because nearly all findings give the same few. */
const safeReason = remembering(
  (text) => [redact(plain(text)).text].filter((safe) => suspicionsIn([safe]).length === 0),
  { charsMax: REASON_CHARS_MAX, totalMax: 20_000 },
)

const onWire = ({ band, confidence, differs, item, level, why }: FoundItem) => ({
  item,
  level,
  confidence,
  band,
  why: short(why),
  differs: short(differs),
})
const short = (all: readonly string[]): string[] =>
  all.slice(0, REASONS_MAX).map((text) => firstChars(text, REASON_CHARS_MAX))

const AGAIN = 'Try again; `mcp-swarm nodes` lists the nodes.'
const CORRECT_INPUT = 'Correct the input. Lengths count after secrets are replaced with placeholders.'
const ASK_MEMBER = 'Ask a full member to do it, or to run: mcp-swarm nodes trust NAME'
const GONE = new SwarmError('SWARM_NO_NODE', 'the node that was answering became unreachable', AGAIN)
const SILENT = new SwarmError('SWARM_TIMEOUT', 'no node answered in time', AGAIN)
const noNode = (needs: string | undefined): SwarmError =>
  needs === undefined
    ? new SwarmError('SWARM_NO_NODE', 'no node is free at the moment', AGAIN)
    : new SwarmError(
        'SWARM_NO_NODE',
        `no node with the module ${needs} can be reached`,
        `See \`mcp-swarm nodes\` for one that is offline, or start one: mcp-swarm start --with ${needs}`,
      )
