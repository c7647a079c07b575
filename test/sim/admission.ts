import {
  Admission,
  type AdmissionEffect,
  type Certificate,
  issue,
  JOIN_REQUEST_VERSION,
  type Signer,
  type StoredAdmission,
} from '../../src/swarm/admission/index.ts'
import {
  assert,
  type Identity,
  nodeId,
  type NodeId,
  ok,
  type Random,
  seededRandom,
  shortHash,
} from '../../src/common/index.ts'
import type { Transport } from '../../src/swarm/network/index.ts'
import { decode, encode, streamClassOf } from '../../src/swarm/requests/index.ts'
import { drawFaults } from '../../src/swarm/simulation/faults.ts'
import { SimNetwork } from '../../src/swarm/simulation/network.ts'
import { Timeline } from '../../src/swarm/simulation/timeline.ts'

/** The join request of a new machine without a token. */
export const BETA_REQUEST = {
  v: JOIN_REQUEST_VERSION,
  swarm: null,
  of: null,
  name: 'beta',
  role: 'auto',
  version: '1',
  ticket: null,
}

/*
 * Runs the core of admission on several nodes: members that may admit and others, joining nodes, revocations at any node, a
 * new key, cuts, losses, and crashes that lose what was not on the disk. Checked after every step:
 *
 * 1. no node stays connected to one that it knows to be revoked;
 * 2. a revocation is on the disk before the node does anything else, and is never taken back;
 * and at the end, when all can reach each other:
 * 3. all members know the same, 4. they are all connected, 5. no revoked node is connected to them, and
 * 6. after one more new key and its grace, the members are the same.
 */

const EPOCH_MS = 1_767_225_600_000
const TROUBLE_S = 240
/** Two rounds of exchanging what is known, and a renewal. */
const CALM_S = 200
const GRACE_MS = 60_000
const DAY_MS = 86_400_000

export interface AdmissionVerdict {
  readonly transcript: readonly string[]
  readonly members: number
  readonly revoked: number
}

export const simSigner = (self: NodeId): Identity => {
  const sign = (node: NodeId, text: string): string => shortHash(`signature of ${node}: ${text}`, 50).padEnd(86, '0')
  return { self, sign: (text) => sign(self, text), verify: (node, text, signature) => sign(node, text) === signature }
}

class SimAdmissionNode {
  readonly id: NodeId
  /** The running process; undefined while the node is down. */
  admission: Admission | undefined
  transport: Transport | undefined
  disk: StoredAdmission
  readonly up = new Set<NodeId>()
  /** Revocations that were on its disk once. */
  known: ReadonlySet<NodeId> = new Set()

  constructor(id: NodeId, disk: StoredAdmission) {
    this.id = id
    this.disk = disk
  }
}

class AdmissionWorld {
  readonly transcript: string[] = []
  readonly random: Random
  readonly timeline = new Timeline()
  readonly network: SimNetwork
  readonly nodes = new Map<NodeId, SimAdmissionNode>()
  readonly root: Signer = simSigner(nodeId('root'))
  /** The node with the key of the swarm. */
  holder: { readonly id: NodeId; readonly key: Signer } = { id: nodeId('n0'), key: this.root }
  isReplaced = false
  /** Whether operators revoke each other's nodes. */
  readonly revokes: number
  #apart: readonly NodeId[] = []
  #born = 0

  /** All but two may admit. */
  constructor(seed: number, nodesMin = 3) {
    this.random = seededRandom(seed)
    this.revokes = 2 + this.random.below(12)
    // Much more than a network loses: there are few messages, and each one counts.
    const faults = { ...drawFaults(this.random), frameLoss: this.random.next() * 0.6 }
    this.network = new SimNetwork(this.timeline, this.random, faults)
    for (let count = nodesMin + this.random.below(4); count > 0; count--) {
      const id = this.#name()
      this.#born += 1
      const { certificate, mandates } = this.#certify(id, count > 2)
      this.begin(
        new SimAdmissionNode(id, { certificate, mandates, revocations: [], successions: [], blocked: [], known: [] }),
      )
    }
  }

  get now(): number {
    return EPOCH_MS + this.timeline.now
  }
  get running(): readonly SimAdmissionNode[] {
    return [...this.nodes.values()].filter(({ admission }) => admission)
  }

  begin(node: SimAdmissionNode): void {
    this.nodes.set(node.id, node)
    node.admission = new Admission({
      identity: simSigner(node.id),
      clock: { now: () => this.now },
      swarm: this.root.self,
      group: 'g'.repeat(43),
      founded: EPOCH_MS,
      kept: node.disk,
      root: node.id === this.holder.id ? this.holder.key : null,
      policy: 'open',
    })
    node.transport = this.network.transport(node.id)
    void node.transport.start({
      up: (peer) => this.#meet(node, peer),
      down: (peer) => {
        node.up.delete(peer)
        this.#perform(node, node.admission?.down(peer) ?? [])
      },
      frame: (peer, frame) => {
        const decoded = decode(frame)
        assert(decoded.ok, 'a message from a node of the same version does not parse')
        const message = decoded.value
        if (!node.admission || !node.up.has(peer) || node.admission.isRevoked(peer)) return
        switch (message.kind) {
          case 'roll':
          case 'rolls':
          case 'renew':
          case 'renewed':
          case 'appoint':
          case 'appointed':
            return this.#perform(node, node.admission.receive(peer, message))
          default:
        }
      },
      note: () => {},
    })
  }

  crash(node: SimAdmissionNode): void {
    this.say(`${node.id} crashes`)
    node.admission = undefined
    node.up.clear()
    this.network.vanish(node.id, 'it crashed')
  }

  step(): void {
    const { random } = this
    const lot = random.below(100)
    const node = this.running[random.below(this.running.length)]
    if (!node?.admission) return
    if (lot < 4 && this.nodes.size < 12) this.#join(node)
    else if (lot < 4 + this.revokes) this.#revoke(node)
    else if (lot < 20 && node.id === 'n0') this.rekey(node)
    else if (lot < 22) this.crash(node)
    else if (lot < 30)
      for (const one of this.nodes.values()) if (!one.admission && random.next() < 0.5) this.begin(one)
    if (lot >= 30 && lot < 36) this.#cut()
    else if (lot >= 36 && lot < 44) this.#apart = []
    this.redial()
  }

  /** Connects nodes that can reach each other, as the real transport does all the time. */
  redial(): void {
    this.network.cut(this.#apart)
  }

  calm(): void {
    this.#apart = []
    this.network.faults = { ...this.network.faults, frameLoss: 0, gossipLoss: 0 }
    for (const node of this.nodes.values()) if (!node.admission) this.begin(node)
  }

  run(ms: number): void {
    const until = this.timeline.now + ms
    while (this.timeline.step(until)) this.#watch()
    for (const node of this.running) this.#perform(node, node.admission?.tick() ?? [])
    this.#watch()
  }

  say(text: string): void {
    this.transcript.push(`${String(this.timeline.now).padStart(7)} ${text}`)
  }

  /** Both sides show their certificates, and both judge. */
  #meet(node: SimAdmissionNode, peer: NodeId): void {
    const shown = this.nodes.get(peer)?.admission?.shown
    const why = shown === undefined ? 'it is gone' : judged(node.admission, peer, shown)
    if (why !== null) return node.transport?.disconnect(peer, why)
    node.up.add(peer)
    this.#perform(node, node.admission?.up(peer) ?? [])
  }

  #perform(node: SimAdmissionNode, effects: readonly AdmissionEffect[]): void {
    for (const effect of effects)
      switch (effect.do) {
        case 'send':
          node.transport?.send(effect.to, encode(effect.message), streamClassOf(effect.message))
          break
        case 'cut':
          node.up.delete(effect.peer)
          node.transport?.disconnect(effect.peer, effect.why)
          break
        case 'keep':
          node.disk = effect.kept
          node.known = new Set(effect.kept.revocations.map((one) => one.node))
          break
        case 'decide':
          this.#perform(node, effect.done?.(ok(undefined)) ?? [])
          break
        case 'redeem':
        case 'note':
        case 'audit':
          break
      }
    const { revocations } = node.admission?.authority.trustLists ?? node.disk
    const kept = revocations.length === node.disk.revocations.length
    assert(
      kept,
      `${node.id} knows of ${revocations.length} revocations but has persisted ${node.disk.revocations.length}`,
    )
  }

  #join(at: SimAdmissionNode): void {
    const id = this.#name()
    const role = this.random.next() < 0.5 ? 'auto' : 'worker'
    const request = { v: 1, swarm: null, of: null, name: id, role, version: '1', ticket: null }
    const effects = at.admission?.handleJoinRequest(id, 'somewhere', request, (reply) => {
      if (reply.is !== 'admitted') return
      this.#born += 1
      const { certificate, mandates, ...rolls } = reply.membership
      this.say(`${at.id} lets ${id} in as ${role}`)
      this.begin(new SimAdmissionNode(id, { certificate, mandates, ...rolls, blocked: [], known: [] }))
    })
    this.#perform(at, effects ?? [])
  }

  #revoke(at: SimAdmissionNode): void {
    const others = [...this.nodes.keys()].filter((id) => id !== at.id && id !== 'n0')
    const whom = others[this.random.below(Math.max(1, others.length))]
    if (whom === undefined || !at.admission) return
    const { effects, result } = at.admission.revoke(whom, this.random.next() < 0.3, 'operator')
    if (result.ok) this.say(`${at.id} revokes ${whom}`)
    this.#perform(at, effects)
  }

  rekey(at: SimAdmissionNode): void {
    const next = simSigner(nodeId(`root${this.timeline.now}`))
    const done = at.admission?.rekey(next, GRACE_MS, 'operator')
    if (done?.result.ok) {
      this.say(`${at.id} gives the swarm a new key`)
      this.holder = { id: at.id, key: next }
    }
    this.#perform(at, done?.effects ?? [])
  }

  /** Removes a node for good, with its disk. */
  lose(id: NodeId): void {
    const node = this.nodes.get(id)
    if (node) this.crash(node)
    this.nodes.delete(id)
    this.say(`${id} is lost`)
  }

  /** An operator asks any node that may admit. */
  replaceKey(): void {
    const [at] = this.running.filter(({ admission }) => admission?.mayAdmit)
    const next = simSigner(nodeId(`root${this.timeline.now}`))
    const effects = at?.admission?.replaceKey(next, 90 * DAY_MS, 'operator', ({ ok }) => {
      if (!ok) return
      this.isReplaced = true
      this.holder = { id: at.id, key: next }
    })
    if (at) this.#perform(at, effects ?? [])
  }

  #cut(): void {
    this.#apart = [...this.nodes.keys()].filter(() => this.random.next() < 0.4)
    this.say(`cut: ${this.#apart.join(' ')} from the rest`)
  }

  #certify(id: NodeId, mayAdmit: boolean): { certificate: Certificate; mandates: StoredAdmission['mandates'] } {
    const roles = mayAdmit ? (['auto', 'worker'] as const) : (['worker'] as const)
    return issue(
      this.root.self,
      { signer: this.root, mandates: [] },
      { node: id, name: id, roles, owner: id, admitted: EPOCH_MS },
      { now: () => EPOCH_MS },
    )
  }

  #name(): NodeId {
    return nodeId(`n${this.#born}`)
  }

  #watch(): void {
    for (const { admission, id, known, up } of this.nodes.values()) {
      if (!admission) continue
      for (const peer of up)
        assert(!admission.isRevoked(peer), `${id} is connected to ${peer}, which it knows is revoked`)
      for (const out of known) assert(admission.isRevoked(out), `${id} has forgotten that ${out} is revoked`)
    }
  }
}

const judged = (admission: Admission | undefined, peer: NodeId, shown: string): string | null => {
  const verdict = admission?.judge(peer, shown)
  return verdict === undefined ? 'it is gone' : verdict.ok ? null : verdict.error.why
}

/** Throws when a promise of `src/swarm/admission` is broken. */
export function simulateAdmission(seed: number): AdmissionVerdict {
  const world = new AdmissionWorld(seed)
  for (let second = 0; second < TROUBLE_S; second++) {
    if (world.random.next() < 0.5) world.step()
    world.run(1_000)
  }
  world.calm()
  rest(world)
  const before = settled(world)
  // The first machine is never revoked here.
  const [first] = before.members
  assert(first?.id === 'n0', 'n0 is not a member')
  world.rekey(first)
  rest(world)
  const { members, out } = settled(world)
  const names = (nodes: readonly SimAdmissionNode[]): string => nodes.map(({ id }) => id).join(' ')
  assert(names(members) === names(before.members), `members were ${names(before.members)}, now ${names(members)}`)
  return { transcript: world.transcript, members: members.length, revoked: out.length }
}

function rest(world: AdmissionWorld): void {
  for (let second = 0; second < CALM_S; second++) {
    world.redial()
    world.run(1_000)
  }
}

/** Returns the members when all is quiet. Throws when nodes disagree. */
function settled(world: AdmissionWorld): {
  readonly members: readonly SimAdmissionNode[]
  readonly out: readonly NodeId[]
} {
  const first = world.nodes.get(nodeId('n0'))?.admission
  assert(first !== undefined, 'n0 is not running')
  // Members ignore revocations by a revoked node.
  const out = [...world.nodes.keys()].filter((id) => first.isRevoked(id))
  // Nodes that a revoked member admitted may be out as well.
  const members = world.running.filter(
    ({ admission, id }) => admission && judged(first, id, admission.shown) === null,
  )
  for (const one of members) {
    assert(
      one.admission?.authority.digest === first.authority.digest,
      `${one.id} and n0 have different trust digests`,
    )
    for (const other of members)
      assert(one === other || one.up.has(other.id), `${one.id} is not connected to ${other.id}`)
    for (const peer of one.up) assert(!out.includes(peer), `${one.id} is connected to ${peer}, which is not a member`)
  }
  return { members, out }
}

/**
 * Runs years of an office: machines are restarted, are away for weeks, and stay members. The one with the key of the swarm is
 * lost one day, and the others replace the key some weeks later. Throws when a member is left out.
 */
export function admissionYears(seed: number, years: number): AdmissionVerdict {
  const world = new AdmissionWorld(seed, 5)
  // A step is six hours, so a lost frame is not repeated within a minute as in production.
  world.calm()
  const away = new Map<SimAdmissionNode, number>()
  const lost = 1 + world.random.below(years * 300)
  for (let day = 1; day <= years * 365; day++) {
    if (day === lost) world.lose(nodeId('n0'))
    if (day > lost + 30 && day % 7 === 0 && !world.isReplaced) world.replaceKey()
    for (const node of world.nodes.values()) {
      const back = away.get(node)
      if (back === undefined && away.size === 0 && world.random.next() < 0.1) {
        world.crash(node)
        // A certificate lasts 90 days and is renewed after 45. A node that is away longer asks to join again.
        away.set(node, day + world.random.below(40))
      }
      if ((away.get(node) ?? Infinity) > day) continue
      away.delete(node)
      world.begin(node)
    }
    for (let hour = 0; hour < 24; hour += 6) {
      world.redial()
      world.run(DAY_MS / 4)
    }
    if (day % 30 === 0) together(world)
  }
  assert(world.isReplaced, 'the members did not replace the lost key')
  return { transcript: world.transcript, members: world.nodes.size, revoked: 0 }
}

/** Whether all running nodes are members to each other. */
function together(world: AdmissionWorld): void {
  for (const one of world.running)
    for (const other of world.running) {
      const why = one === other ? null : judged(one.admission, other.id, other.admission?.shown ?? '')
      assert(
        why === null,
        `${one.id} refuses ${other.id} after ${Math.floor(world.timeline.now / DAY_MS)} days: ${why}`,
      )
    }
}
