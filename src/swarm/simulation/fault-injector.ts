import type { LeaderView } from '../../answer/schemas/index.ts'
import { type NodeId, pick } from '../../common/index.ts'
import { type FaultRates, SIMULATED_ROLES } from './faults.ts'
import type { World } from './world.ts'

type GroupMember = NonNullable<ReturnType<World['node']>['groupMember']>

/* Disks and quorums: which disks may fail without losing data, and which nodes can make progress alone. */

const isMajority = (few: number, all: number): boolean => all === 0 || few > all / 2

/** Returns the members of a history that `nodes` hold on their disks. */
const membersOn = (world: World, lineage: string, nodes: readonly string[]): ReadonlySet<string> =>
  new Set(
    nodes.flatMap((name) => {
      const { groupMember } = world.node(name)
      return groupMember?.lineage === lineage ? [groupMember.member] : []
    }),
  )

function hasMajorities({ config: { outgoing, voters } }: GroupMember, intact: ReadonlySet<string>): boolean {
  const of = (set: readonly string[]): number => set.filter((member) => intact.has(member)).length
  return isMajority(of(voters), voters.length) && isMajority(of(outgoing), outgoing.length)
}

/** Returns whether every voter set that any node knows keeps a quorum of intact disks if this one is lost. */
function mayLose(world: World, name: NodeId): boolean {
  const own = world.node(name).groupMember
  if (!own) return false
  const others = world.names.filter((other) => other !== name)
  return world.names.every((viewer) => {
    const { groupMember } = world.node(viewer)
    if (!groupMember) return true
    const { outgoing, voters } = groupMember.config
    if (!voters.includes(own.member) && !outgoing.includes(own.member)) return true
    return hasMajorities(groupMember, membersOn(world, groupMember.lineage, others))
  })
}

/** Returns a small group of awake nodes that forms a quorum in some history. */
export function healthyCore(world: World): readonly NodeId[] | null {
  for (let size = 1; size <= world.names.length; size++)
    for (let attempt = 0; attempt < 8; attempt++) {
      const core = world.names
        .filter((name) => world.node(name).isAwake)
        .map((name) => ({ name, order: world.random.next() }))
        .sort((a, b) => a.order - b.order)
        .slice(0, size)
        .map(({ name }) => name)
      if (canElect(world, core)) return core
    }
  return null
}

/** Returns whether one of these nodes can win an election with only their votes. */
function canElect(world: World, core: readonly NodeId[]): boolean {
  const groupMembers = core.flatMap((name) => world.node(name).groupMember ?? [])
  return groupMembers.some((candidate) => {
    if (candidate.kind !== 'voter') return false
    const peers = groupMembers.filter(({ lineage }) => lineage === candidate.lineage)
    const { last, lastTerm } = candidate.raft.log
    const electors = peers.filter(({ raft: { log } }) =>
      log.lastTerm !== lastTerm ? log.lastTerm < lastTerm : log.last <= last,
    )
    return hasMajorities(candidate, new Set(electors.map(({ member }) => member)))
  })
}

/** Maximum number of nodes that churn may create, including departed ones. */
const NODES_MAX = 14
/** Time between two stops of a rolling restart, virtual seconds. */
const ROLL_S = 3
/** Longer than the connection timeout, and than a standby's wait for the only voter. */
const NIGHT_MS = 45_000

const TUNINGS: readonly (readonly [key: string, value: unknown])[] = [
  ['voters.max', 1],
  ['voters.max', 3],
  ['voters.max', 5],
  ['voters.max', 7],
  ['voters.min', 1],
  ['voters.min', 3],
  ['recovery.fork', 'never'],
  ['recovery.fork', 'auto'],
]

const ignore = (): void => {}

export const leaderOf = (world: World, name: string): LeaderView => world.status(name).coordination

export function write(
  world: World,
  name: string,
  key: string,
  value: unknown,
  done: Parameters<World['ask']>[2] = ignore,
): void {
  world.ask(name, { kind: 'write-setting', input: { key, value, expect: null, idempotencyKey: null } }, done)
}

/** Injects faults, one virtual second at a time. */
export class FaultInjector {
  readonly #world: World
  readonly #mix: FaultRates
  readonly #lans: number
  /** Nodes that a rolling restart has still to stop and start. */
  #rolling: NodeId[] = []
  #second = 0

  constructor(world: World, mix: FaultRates, lans: number) {
    this.#world = world
    this.#mix = mix
    this.#lans = lans
  }

  step(): void {
    const world = this.#world
    const mix = this.#mix
    this.#second += 1
    for (const name of world.names) if (!world.node(name).engine && this.#chance(mix.restart)) world.restart(name)
    this.#roll()
    const victim = this.#victim()
    if (victim === undefined) return
    this.#network(victim)
    this.#time(victim)
    this.#machines(victim)
    const asked = this.#victim()
    if (asked !== undefined) this.#operators(asked)
  }

  #chance(probability: number): boolean {
    return probability > 0 && this.#world.random.next() < probability
  }

  /** Picks a running node: the leader, as often as the mix says. */
  #victim(): NodeId | undefined {
    const world = this.#world
    const leader = world.alive.find((name) => leaderOf(world, name).state === 'leader')
    return leader !== undefined && this.#chance(this.#mix.aimed) ? leader : pick(world.random, world.alive)
  }

  #roll(): void {
    const world = this.#world
    if (this.#rolling.length === 0 && this.#chance(this.#mix.rolling)) this.#rolling = [...world.alive]
    if (this.#second % ROLL_S !== 0) return
    const next = this.#rolling.shift()
    if (next === undefined || !world.names.includes(next) || !world.node(next).engine) return
    world.stop(next)
    world.timeline.after(1_000, () => {
      if (world.names.includes(next) && !world.node(next).engine) world.restart(next)
    })
  }

  #network(victim: NodeId): void {
    const world = this.#world
    const mix = this.#mix
    if (this.#chance(mix.cut))
      world.cut([victim, ...world.names.filter((name) => name !== victim && this.#chance(0.4))])
    else if (this.#chance(mix.heal)) world.heal()
    for (const other of world.names) if (other !== victim && this.#chance(mix.mute)) world.mute(victim, other)
    if (this.#chance(mix.unplug)) world.unplug(victim)
    else if (this.#chance(mix.heal)) for (const name of world.names) world.plug(name)
    if (this.#chance(mix.bridge)) world.bridge()
  }

  #time(victim: NodeId): void {
    const world = this.#world
    const mix = this.#mix
    if (this.#chance(mix.pause)) world.pause(victim, world.random.below(3_000))
    if (this.#chance(mix.sleep)) world.pause(victim, world.random.below(20_000), true)
    if (this.#chance(mix.overnight)) world.pause(victim, NIGHT_MS + world.random.below(NIGHT_MS), true)
    if (this.#chance(mix.clock)) world.node(victim).setClock(world.random.below(120_000) - 60_000)
  }

  #machines(victim: NodeId): void {
    const world = this.#world
    const mix = this.#mix
    if (this.#chance(mix.full)) world.node(victim).diskFull = this.#chance(0.5)
    if (this.#chance(mix.stall)) world.stall(victim, world.random.below(3_000))
    if (this.#chance(mix.damage) && mayLose(world, victim)) world.damage(victim, this.#chance(0.5) ? 'wipe' : 'flip')
    else if (this.#chance(mix.crash)) world.crash(victim)
    else if (this.#chance(mix.cutShort)) world.crashIn(victim, 1 + world.random.below(30))
    else if (this.#chance(mix.stop)) world.stop(victim)
    if (this.#chance(mix.power)) for (const name of world.alive) world.crash(name)
    if (!this.#chance(mix.churn)) return
    if (this.#chance(0.5) && mayLose(world, victim)) world.retire(victim)
    else if (world.names.length + world.gone.length < NODES_MAX)
      world.grow(pick(world.random, SIMULATED_ROLES) ?? 'auto', `lan ${world.random.below(this.#lans)}`)
  }

  #operators(asked: NodeId): void {
    const world = this.#world
    const mix = this.#mix
    if (this.#chance(mix.stepDown)) world.ask(asked, { kind: 'step-down', input: { to: null } }, ignore)
    const drained = pick(world.random, world.names)
    if (drained !== undefined && this.#chance(mix.drain) && world.node(asked).engine)
      world.ask(asked, { kind: 'drain-node', input: { node: drained, on: this.#chance(0.5) } }, ignore)
    const tuning = pick(world.random, TUNINGS)
    if (tuning && this.#chance(mix.tune) && world.node(asked).engine) write(world, asked, ...tuning)
    if (this.#chance(mix.recover) && world.node(asked).engine)
      world.ask(asked, { kind: 'recover', input: { look: false } }, (result) => {
        if (result.ok) world.say(`${asked} recovers the swarm on request`)
      })
    const { engine } = world.node(asked)
    if (this.#chance(mix.assign) && engine?.groupMember?.isLeading)
      engine.groupMember.propose(`assign ${this.#second} ${asked}`, {
        do: 'assign',
        job: `job-${world.random.below(3)}`,
        node: drained ?? null,
      })
  }
}
