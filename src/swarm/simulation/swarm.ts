import type { SettingView } from '../../answer/schemas/index.ts'
import { assert, pick, seededRandom } from '../../common/index.ts'
import type { Role } from '../membership/index.ts'
import { CONTESTED } from './coordination-judge.ts'
import { FaultInjector, healthyCore, leaderOf, write } from './fault-injector.ts'
import { drawFaultRates, drawFrames, type FaultRates, SIMULATED_ROLES } from './faults.ts'
import { simulate, type World } from './world.ts'

/** Duration of the faults, virtual seconds. Afterwards everything is repaired and the swarm must converge. */
const TROUBLE_S = 60
/** Time allowed for convergence (elections, merges, voter replacement), ticks of 100 ms. */
const CONVERGE_TICKS_MAX = 1_800
/** Time allowed for an isolated quorum to accept a write, ticks. It may have to merge histories first. */
const CORE_TICKS_MAX = 900
/** Ticks for which the swarm must stay converged. */
const STEADY_TICKS = 50
/** More settings would be refused (`SETTINGS_MAX`). */
const WRITES_MAX = 90
/** Number of settings that are written repeatedly, on both sides of every partition. */
const CONTESTED_KEYS = 4
/**
 * Limits on the frames that one node sends in a second: net of those it received, and in total. The total is higher
 * because a node that wakes up answers its whole backlog. Both are twice the peak of thousands of runs.
 */
const UNASKED_MAX = 1_200
const SENT_MAX = 4_000

export interface SwarmVerdict {
  readonly transcript: readonly string[]
  readonly writes: number
  readonly refused: number
  /** Number of histories that existed during the run. */
  readonly lineages: number
  readonly ticksToOne: number
  readonly traffic: World['traffic']
}

/**
 * Simulates a minute of coordination under faults: staggered starts on several networks, crashes, partitions, sleep,
 * clock skew, full, stalled and failed disks, power cuts, churn, and changes of leader and voters. Invariants are
 * checked after every input. Next, an isolated quorum must accept a write. Finally everything is repaired, and the
 * swarm must converge on one history with one leader, the right voters and every acknowledged write, and accept a new
 * write.
 */
export function simulateSwarm({ nodes, seed }: { readonly seed: number; readonly nodes: number }): SwarmVerdict {
  const random = seededRandom(seed ^ 0x51fe)
  const roles = Array.from({ length: nodes }, () => pick<Role>(random, SIMULATED_ROLES) ?? 'auto')
  // Workers cannot found a swarm.
  if (!roles.some((role) => role !== 'worker')) roles[0] = 'auto'
  const lans = 1 + random.below(random.next() < 0.5 ? 1 : 4)
  const atOnce = random.next() < 0.2
  const world = simulate({
    seed,
    nodes,
    faults: drawFrames(random),
    roles,
    asleep: !atOnce,
    lans: roles.map(() => `lan ${random.below(lans)}`),
  })
  const mix = drawFaultRates(random)
  world.say(`seed ${seed}: ${roles.join(' ')}, ${lans} networks`)
  const writer = new Writer(world, mix)
  const trouble = new FaultInjector(world, mix, lans)
  for (let second = 0; second < TROUBLE_S; second++) {
    trouble.step()
    writer.step(second)
    world.run(10)
  }
  checkIsolatedQuorum(world)
  world.calmDown()
  const ticksToOne = converge(world)
  checkEnd(world)
  const { sent, unasked } = world.traffic
  assert(unasked <= UNASKED_MAX && sent <= SENT_MAX, `a node sent ${sent} frames in a second, ${unasked} unsolicited`)
  world.say(`one swarm after ${ticksToOne} ticks; ${world.judge.writes} writes, none lost`)
  const { lineages, writes } = world.judge
  return {
    transcript: world.transcript,
    writes,
    refused: writer.refused,
    lineages: lineages.size,
    ticksToOne,
    traffic: world.traffic,
  }
}

/** Writes settings: some once each, some again and again. */
class Writer {
  readonly #world: World
  readonly #mix: FaultRates
  #written = 0
  refused = 0

  constructor(world: World, mix: FaultRates) {
    this.#world = world
    this.#mix = mix
  }

  step(second: number): void {
    const world = this.#world
    const { random } = world
    const name = pick(random, world.alive)
    if (name === undefined || random.next() >= this.#mix.write || this.#written >= WRITES_MAX) return
    const number = this.#written++
    const key = random.next() < 0.3 ? `${CONTESTED}${random.below(CONTESTED_KEYS)}` : `x.w${number}`
    const value = `${number} by ${name} in second ${second}`
    write(world, name, key, value, (result) => {
      if (!result.ok) return void (this.refused += 1)
      world.judge.acknowledged(key, JSON.stringify(value), (result.value as SettingView).at ?? 0)
      world.say(`${name} wrote ${key}`)
    })
  }
}

/** Checks that a quorum is enough, whatever the other nodes do. */
function checkIsolatedQuorum(world: World): void {
  // Quorums are computed from the disks, so stopped nodes are started first.
  world.calmDown()
  const core = healthyCore(world)
  if (!core || core.length === world.names.length) return
  const rest = world.names.filter((name) => !core.includes(name))
  const isDead = world.random.next() < 0.5
  world.cut(core)
  if (isDead) for (const name of rest) world.crash(name)
  world.say(`${core.join(' ')} can decide alone`)
  const taken: string[] = []
  for (let tick = 0; tick < CORE_TICKS_MAX && taken.length === 0; tick++) {
    const name = core[Math.floor(tick / 20) % core.length] ?? ''
    if (tick % 20 === 0) write(world, name, 'x.core', tick, (result) => result.ok && taken.push(name))
    world.run(1)
  }
  if (taken.length > 0) return
  for (const name of core) world.say(describe(world, name))
  assert(false, `a quorum committed nothing in ${CORE_TICKS_MAX} ticks:\n${world.transcript.slice(-40).join('\n')}`)
}

/** Waits until the swarm has converged. Meanwhile undrains nodes and removes the members that are gone for good. */
function converge(world: World): number {
  const before = world.timeline.now
  world.run(60)
  let steady = 0
  for (let tick = 0; tick < CONVERGE_TICKS_MAX && steady < STEADY_TICKS; tick++) {
    if (tick % 60 === 0) tidy(world)
    world.run(1)
    steady = isOne(world) ? steady + 1 : 0
  }
  if (steady === 0) for (const name of world.names) world.say(describe(world, name))
  assert(
    steady > 0,
    `the swarm did not converge within ${CONVERGE_TICKS_MAX} ticks:\n${world.transcript.slice(-60).join('\n')}`,
  )
  return Math.round((world.timeline.now - before) / 100) - steady
}

function tidy(world: World): void {
  const ignore = (): void => {}
  for (const name of world.names) {
    for (const { id } of leaderOf(world, name).draining)
      world.ask(name, { kind: 'drain-node', input: { node: id, on: false } }, ignore)
    for (const node of world.gone) world.ask(name, { kind: 'remove-node', input: { node } }, ignore)
  }
}

const setting = (world: World, name: string, key: string): unknown => {
  const state = world.node(name).groupMember?.state
  const text = state?.settings[key]?.value
  return text === null || text === undefined ? undefined : JSON.parse(text)
}

/** Returns whether all nodes agree on one history and leader, are enrolled, and have the right number of voters. */
export function isOne(world: World): boolean {
  const views = world.names.map((name) => leaderOf(world, name))
  const [first] = views
  if (!first?.leader || first.frozen) return false
  const most = Number(setting(world, world.names[0] ?? '', 'voters.max') ?? 5)
  const least = Number(setting(world, world.names[0] ?? '', 'voters.min') ?? 1)
  const able = world.names.filter((name) => world.node(name).role !== 'worker')
  const awake = able.filter((name) => !world.node(name).sleeps).length
  const electing = awake < Math.max(1, least) ? able.length : awake === 2 ? Math.min(3, able.length) : awake
  // With fewer nodes the voters stay as they are.
  const wanted = Math.min(most, electing % 2 === 1 ? electing : electing - 1)
  return views.every(
    ({ applied, leader, lineage, members, voters }) =>
      lineage === first.lineage &&
      leader?.id === first.leader?.id &&
      applied === first.applied &&
      // A removed voter that `voters.min` keeps is counted.
      members === Math.max(world.names.length, voters.length) &&
      (voters.length === wanted || (wanted < least && voters.length <= least)),
  )
}

function describe(world: World, name: string): string {
  const { applied, draining, frozen, leader, lineage, members, reason, seat, standbys, state, term, voters } =
    leaderOf(world, name)
  const ids = (of: readonly { readonly id: string }[]): string => of.map(({ id }) => id).join(' ')
  return [
    `${name} (${world.node(name).role}): ${lineage?.slice(0, 8)}${frozen ? ' frozen' : ''} term ${term} ${seat} ${state}`,
    `leader ${leader?.id}, applied ${applied}, ${members} members, voters ${ids(voters)}, standbys ${ids(standbys)}`,
    `draining ${ids(draining)}${reason ? `: ${reason}` : ''}`,
  ].join('; ')
}

function checkEnd(world: World): void {
  let done = false
  write(world, world.names[0] ?? '', 'x.last', 'written', (result) => {
    done = result.ok
  })
  world.runUntil(() => done && isOne(world), { ticksMax: 300 })
  for (const name of world.names) {
    let settings: readonly SettingView[] = []
    world.ask(name, { kind: 'settings', input: null }, (result) => {
      if (result.ok) ({ settings } = result.value as { settings: readonly SettingView[] })
    })
    assert(
      settings.some(({ key }) => key === 'x.last'),
      `${name} lacks the last setting`,
    )
    world.judge.holds(settings, name)
  }
}
