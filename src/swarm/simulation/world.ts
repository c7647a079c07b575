import type { Answer, NewItem, Shared } from '../../answer/schemas/index.ts'
import { assert, type NodeId, nodeId, type Random, type Result, seededRandom } from '../../common/index.ts'
import type { Revision } from '../../knowledge/index.ts'
import type { TrustParts } from '../../knowledge/items/index.ts'
import type { NodeStatus, Request, RequestMap } from '../../node/engine/index.ts'
import type { Role } from '../membership/index.ts'
import type { NodeEvent } from '../requests/index.ts'
import { CoordinationJudge } from './coordination-judge.ts'
import { type Faults, NO_FAULTS } from './faults.ts'
import { SimNetwork } from './network.ts'
import { type Damage, SimNode, type SimNodeParts } from './sim-node.ts'
import { Timeline } from './timeline.ts'

/** Length of a tick, milliseconds. */
const TICK_MS = 100
/** Longest time for an answer, virtual milliseconds. */
const ANSWER_MS_MAX = 20_000

export interface WorldOptions {
  /** The same seed gives exactly the same run. */
  readonly seed: number
  /** At least one, with the names a, b, c …, z, n26, n27 … */
  readonly nodes: number
  readonly faults?: Faults
  /** Role of each node, in their order; `auto` by default. */
  readonly roles?: readonly Role[]
  /** True to create the nodes without starting them. */
  readonly asleep?: boolean
  /** Network of each node, in their order; one for all by default. */
  readonly lans?: readonly string[]
  /** Called with every frame that a node sends. */
  readonly tap?: (from: NodeId, frame: Uint8Array) => void
  /** Admission of the nodes; `gate` says whether two nodes admit each other. */
  readonly admission?: NonNullable<SimNodeParts['admission']>
  readonly gate?: (a: NodeId, b: NodeId) => boolean
  /** Facts about authors. */
  readonly trust?: (node: NodeId) => TrustParts
  /** Controls whether nodes ask peers when they have no answer. */
  readonly questions?: NonNullable<SimNodeParts['questions']>
  readonly builtIn?: NonNullable<SimNodeParts['builtIn']>
  /** Answers the questions about what only one node knows. */
  readonly reporter?: (node: NodeId) => SimNodeParts['reporter']
  /** Revisions on a node's disk before its first start. */
  readonly disk?: (node: NodeId) => readonly Revision[]
}

const nameOf = (index: number): NodeId => nodeId(index < 26 ? String.fromCodePoint(97 + index) : `n${index}`)

/** A swarm in one process on virtual time: real engines over a simulated network and simulated disks. */
export class World {
  readonly random: Random
  readonly timeline = new Timeline()
  /** Transcript, one line for each event. */
  readonly transcript: string[] = []
  readonly judge = new CoordinationJudge()
  /** Entries of the audit logs: node, action, actor, subject. */
  readonly audited: string[] = []
  readonly #network: SimNetwork
  readonly #nodes = new Map<NodeId, SimNode>()
  readonly #gone = new Set<NodeId>()
  readonly #ports: Pick<WorldOptions, 'admission' | 'builtIn' | 'disk' | 'questions' | 'reporter' | 'trust'>
  #faults: Faults

  constructor(options: WorldOptions) {
    const { asleep = false, faults = NO_FAULTS, gate, lans, nodes, roles, seed, tap } = options
    this.#ports = options
    this.random = seededRandom(seed)
    this.#faults = faults
    this.#network = new SimNetwork(this.timeline, this.random, faults)
    this.#network.tap = tap
    this.#network.gate = gate
    for (let index = 0; index < nodes; index++) {
      const id = nameOf(index)
      const lan = lans?.[index]
      if (lan !== undefined) this.#network.place(id, lan)
      this.#add(id, roles?.[index] ?? 'auto')
      if (!asleep) this.node(id).start()
    }
  }

  get names(): readonly NodeId[] {
    return [...this.#nodes.keys()].filter((name) => !this.#gone.has(name))
  }
  /** Nodes that left for good. */
  get gone(): readonly NodeId[] {
    return [...this.#gone]
  }
  /** Peak frames sent by one node in a second; `unasked` subtracts the frames that it received. */
  get traffic(): { readonly sent: number; readonly unasked: number } {
    return { sent: this.#network.framesMax, unasked: this.#network.unaskedMax }
  }
  /** Running nodes. */
  get alive(): readonly NodeId[] {
    return this.names.filter((name) => this.node(name).engine)
  }

  node(name: string): SimNode {
    const node = this.#nodes.get(nodeId(name))
    assert(node !== undefined, `there is no node ${name} in this simulation`)
    return node
  }

  status(name: string): NodeStatus {
    const status = this.node(name).engine?.status()
    assert(status !== undefined, `node ${name} is down`)
    return status
  }

  say(text: string): void {
    this.transcript.push(`${(this.timeline.now / 1000).toFixed(3).padStart(9)} s  ${text}`)
  }

  /** Lets time pass. One tick is 100 ms. */
  run(ticks: number): this {
    const until = this.timeline.now + ticks * TICK_MS
    while (this.timeline.step(until));
    return this
  }

  /** Lets time pass until a condition holds. Throws with the end of the transcript when it never does. */
  runUntil(holds: (world: World) => boolean, { ticksMax }: { readonly ticksMax: number }): this {
    for (let tick = 0; tick < ticksMax; tick++) {
      if (holds(this)) return this
      this.run(1)
    }
    const end = this.transcript.slice(-12).join('\n')
    assert(holds(this), `condition not met within ${ticksMax} ticks:\n${end}`)
    return this
  }

  cut(names: readonly string[]): this {
    this.say(`cut: ${names.join(' ')} | ${this.names.filter((name) => !names.includes(name)).join(' ')}`)
    this.#network.cut(names.map(nodeId))
    return this
  }

  /** Lets nodes that refused each other try again. */
  redial(): this {
    this.#network.redial()
    return this
  }

  heal(): this {
    this.say('the network heals')
    this.#network.heal()
    return this
  }

  /** Drops frames from `from` to `to`; their connection stays open. */
  mute(from: string, to: string): this {
    this.say(`${to} does not hear ${from}`)
    this.#network.mute(nodeId(from), nodeId(to))
    return this
  }

  /** Delays all frames to and from a node. Virtual milliseconds. */
  delay(name: string, ms: number): this {
    this.say(`frames to and from ${name} take ${ms} ms longer`)
    this.#network.latencies.set(nodeId(name), ms)
    return this
  }

  bridge(): this {
    this.say('all networks become one')
    this.#network.bridge()
    return this
  }

  /** Pauses the process, or with `asleep` the whole machine. Virtual milliseconds. */
  pause(name: string, ms: number, asleep = false): this {
    this.say(`${name} ${asleep ? 'sleeps' : 'stands still'} for ${(ms / 1000).toFixed(1)} s`)
    this.node(name).pause(ms, asleep)
    this.#network.still(nodeId(name), ms)
    return this
  }

  /** Unplugs a machine; its connections stay open. */
  unplug(name: string): this {
    this.say(`${name} is unplugged`)
    this.#network.unplug(nodeId(name))
    return this
  }

  plug(name: string): this {
    this.say(`${name} is plugged in`)
    this.#network.plug(nodeId(name))
    return this
  }

  /** Sets the probability that a call to a database fails, on all nodes. */
  failStores(storeFailure: number): this {
    for (const node of this.#nodes.values()) node.storeFailure = storeFailure
    return this
  }

  /** Ends all faults and repairs what they left. */
  calmDown(): this {
    this.#faults = { ...NO_FAULTS, skewMsMax: this.#faults.skewMsMax }
    this.#network.faults = this.#faults
    this.#network.bridge()
    for (const node of this.#nodes.values()) {
      node.diskFull = false
      node.diskStalled = false
      node.crashIn(0)
    }
    for (const name of this.names) this.#network.plug(name)
    for (const name of this.names) if (!this.node(name).engine) this.restart(name)
    return this.failStores(0).heal()
  }

  crash(name: string): this {
    this.say(`${name} crashes`)
    this.node(name).crash()
    return this
  }

  /** Crashes a process after this many effects. */
  crashIn(name: string, effects: number): this {
    this.node(name).crashIn(effects)
    return this
  }

  /** Stops a node as SIGTERM does: it transfers leadership first. */
  stop(name: string): this {
    this.say(`${name} is stopped`)
    this.node(name).stop()
    return this
  }

  /** Crashes a node, and damages its disk. */
  damage(name: string, how: Damage): this {
    if (this.node(name).engine) this.crash(name)
    this.say(how === 'wipe' ? `${name} has a new disk` : `a bit of the log of ${name} decays`)
    this.node(name).damage(how)
    this.judge.forget(nodeId(name))
    return this
  }

  /** Stalls the disk of a node. Virtual milliseconds. */
  stall(name: string, ms: number): this {
    const node = this.node(name)
    this.say(`the disk of ${name} hangs for ${(ms / 1000).toFixed(1)} s`)
    node.diskStalled = true
    this.timeline.after(ms, () => (node.diskStalled = false))
    return this
  }

  /** Removes a node for good. */
  retire(name: string): this {
    if (this.node(name).engine) this.crash(name)
    this.say(`${name} is gone for good`)
    this.#gone.add(nodeId(name))
    return this
  }

  /** Adds a machine and starts it. */
  grow(role: Role, lan?: string): NodeId {
    const id = nameOf(this.#nodes.size)
    if (lan !== undefined) this.#network.place(id, lan)
    this.#add(id, role)
    this.restart(id)
    return id
  }

  /** Starts a node. With `full` its disk is full. */
  restart(name: string, { full = false } = {}): this {
    this.say(`${name} starts${full ? ' with a full disk' : ''}`)
    this.node(name).start(full)
    return this
  }

  /** Sends a request without letting time pass; the answer comes while the simulation runs. */
  ask(name: string, request: Request, done: (result: Result<unknown>) => void): void {
    const node = this.node(name)
    assert(node.engine !== undefined, `node ${name} is down`)
    node.ask(request, done)
  }

  /** Shares an item and waits for the answer. */
  share(name: string, item: Omit<NewItem, 'source'>): Shared {
    return this.wait(name, 'share', { source: 'cli', ...item })
  }

  resolve(name: string, text: string, project?: string): Answer {
    return this.wait(name, 'resolve', { text, project })
  }

  /** Sends a request and waits for the answer. Throws when it is refused. */
  wait<Kind extends keyof RequestMap>(
    name: string,
    kind: Kind,
    input: RequestMap[Kind]['input'],
  ): RequestMap[Kind]['reply'] {
    let result: Result<unknown> | undefined
    this.ask(name, { kind, input } as Request, (answer) => (result = answer))
    const until = this.timeline.now + ANSWER_MS_MAX
    while (this.timeline.step(until)) if (result) break
    assert(result !== undefined, `${name} never answered`)
    assert(result.ok, `${name} refused: ${result.ok ? '' : result.error.message}`)
    return result.value as RequestMap[Kind]['reply']
  }

  /** Returns whether all running nodes hold the same revisions. */
  replicasEqual(): boolean {
    const digests = new Set(this.alive.map((name) => this.status(name).digest))
    return digests.size === 1
  }

  #add(id: NodeId, role: Role): void {
    const node = new SimNode({
      id,
      timeline: this.timeline,
      network: this.#network,
      random: this.random,
      faults: () => this.#faults,
      role,
      ...(this.#ports.admission ? { admission: this.#ports.admission } : {}),
      ...(this.#ports.trust ? { trust: this.#ports.trust(id) } : {}),
      builtIn: this.#ports.builtIn,
      reporter: this.#ports.reporter?.(id),
      ...(this.#ports.questions ? { questions: this.#ports.questions } : {}),
      ...(this.#ports.disk ? { disk: this.#ports.disk(id) } : {}),
      onEvent: (event) => this.#record(id, event),
      onCut: (cut) => this.say(`${cut} crashes in the midst of its effects`),
      look: (watched, engine) => engine.groupMember && this.judge.look(watched, engine.groupMember),
    })
    this.#nodes.set(id, node)
  }

  #record(node: NodeId, event: NodeEvent): void {
    switch (event.type) {
      case 'joined':
        return this.say(`${node} sees ${event.member.name}`)
      case 'left':
        return this.say(`${node} lost ${event.member.name}: ${event.why}`)
      case 'learned':
        return this.say(`${node} learned ${event.items} from ${event.from.join(', ')}`)
      case 'note':
        return event.level === 'debug' ? undefined : this.say(`${node} logs: ${event.text}`)
      case 'job':
        return this.say(
          `${node} logs: ${event.state === 'done' ? `${event.job}: ${event.text ?? ''}` : event.state === 'begun' ? `does the job ${event.job} for the swarm` : `gives the job ${event.job} up`}`,
        )
      case 'audit':
        return void this.audited.push(`${node} ${event.action} ${event.actor} ${event.subject}`)
      // The transcript has notes for these.
      case 'conflicts':
      case 'fixed':
      case 'request':
      case 'leader':
      case 'stage':
    }
  }
}

export const simulate = (options: WorldOptions): World => new World(options)
