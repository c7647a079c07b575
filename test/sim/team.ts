import { Admission, issue, type StoredAdmission } from '../../src/swarm/admission/index.ts'
import {
  assert,
  type Clock,
  HISTORY_KEPT,
  type ItemId,
  type NodeId,
  pick,
  type Random,
  seededRandom,
} from '../../src/common/index.ts'
import { type Revision, revisionId } from '../../src/knowledge/index.ts'
import type { Role } from '../../src/swarm/membership/index.ts'
import { simSigner } from './admission.ts'
import { NO_FAULTS } from '../../src/swarm/simulation/faults.ts'
import { isOne } from '../../src/swarm/simulation/swarm.ts'
import { EPOCH_MS } from '../../src/swarm/simulation/sim-node.ts'
import { simulate, type World } from '../../src/swarm/simulation/world.ts'
import { byItem, isQuiet, rowsOf, Writers } from './writers.ts'

const HOUR_MS = 3_600_000
const DAY_MS = 24 * HOUR_MS
const TICK_MS = 100
/** Stages of the run, over some months. */
const SESSIONS = 12
/** Length of each, virtual seconds. What happens in a day happens in its first seconds. */
const SESSION_S = 7
/** Longest time until certificates, leader and copies are as they should be after the repair, virtual seconds. */
const AGREE_S_MAX = 300
/** Writes at the most. */
const ITEMS_MAX = 1_000
const ROLES: readonly Role[] = ['auto', 'auto', 'leader', 'backup', 'worker', 'gateway']
/** Errors of clocks: a wrong time zone, some days, and a wrong month. */
const SKEWS_MS = [3 * HOUR_MS, 3 * DAY_MS, 60 * DAY_MS] as const

export interface TeamVerdict {
  readonly transcript: readonly string[]
  readonly days: number
  /** Acknowledged writes, by kind. */
  readonly writes: Readonly<Record<string, number>>
  /** Absences of more than a week. */
  readonly absences: number
}

/**
 * Runs some months of a team: machines are stopped, crash or sleep at night, start with other roles and wrong clocks, and are
 * away for weeks. All share, edit, delete, import and vote. While all machines are off nothing runs, so such a time costs
 * nothing. At the end all run with the right time. Throws unless
 * 1. all are members to each other and follow one leader;
 * 2. all hold the same revisions, to the byte, and show the same version of every item;
 * 3. no acknowledged version of an item is missing, unless the item was deleted.
 */
export function simulateTeam(seed: number): TeamVerdict {
  const team = new Team(seed)
  for (let session = 0; session < SESSIONS; session++) {
    team.work()
    team.rest()
  }
  return team.judge()
}

class Team {
  readonly #random: Random
  readonly #world: World
  readonly #writers: Writers
  readonly #root = simSigner('root' as NodeId)
  readonly #kept = new Map<NodeId, StoredAdmission>()
  readonly #admissions = new Map<NodeId, Admission>()
  /** Ends of absences, virtual milliseconds. */
  readonly #away = new Map<NodeId, number>()
  #absences = 0

  constructor(seed: number) {
    this.#random = seededRandom(seed ^ 0x7e_a3)
    this.#world = simulate({
      seed,
      nodes: 3 + this.#random.below(2),
      faults: { ...NO_FAULTS, gossipLoss: this.#random.next() * 0.3, delayMsMax: 20, diskMsMax: 20 },
      admission: (node, clock) => this.#admission(node, clock),
      gate: (a, b) => this.#letsIn(a, b) && this.#letsIn(b, a),
    })
    this.#writers = new Writers(this.#world)
  }

  work(): void {
    const world = this.#world
    for (let second = 0; second < SESSION_S; second++) {
      world.redial()
      if (this.#random.next() < 0.8) this.#writers.write()
      const name = pick(this.#random, world.alive)
      if (name !== undefined && this.#random.next() < 0.05) this.#writers.import(name, 5)
      world.run(10)
    }
  }

  /** Stops all machines for hours or days, and starts those that are not away. */
  rest(): void {
    const world = this.#world
    const random = this.#random
    const ms = random.next() < 0.7 ? 16 * HOUR_MS : (2 + random.below(20)) * DAY_MS
    const until = world.timeline.now + ms
    for (const name of world.alive) {
      const lot = random.next()
      if (lot < 0.3) world.pause(name, ms, true)
      else if (lot < 0.6) world.crash(name)
      else world.stop(name)
    }
    world.run(ms / TICK_MS)
    for (const name of world.names) {
      if (world.node(name).engine) continue
      const back = this.#away.get(name) ?? 0
      if (back > until) continue
      if (back === 0 && this.#away.size === 0 && random.next() < 0.15) {
        this.#away.set(name, until + (7 + random.below(30)) * DAY_MS)
        this.#absences += 1
        world.say(`${name} is away`)
        continue
      }
      this.#away.delete(name)
      this.#start(name, random.next() < 0.2 ? (pick(random, SKEWS_MS) ?? 0) * (random.next() < 0.5 ? 1 : -1) : 0)
    }
  }

  judge(): TeamVerdict {
    const world = this.#world
    for (const name of world.names) {
      if (world.node(name).engine) world.crash(name)
      this.#start(name, 0)
    }
    world.calmDown()
    for (let second = 0; second < AGREE_S_MAX && !this.#agrees(); second++) world.redial().run(10)
    const [first = 'a', ...others] = world.names
    for (const one of world.names)
      for (const other of world.names)
        assert(one === other || this.#letsIn(one, other), `${one} refuses ${other}: ${this.#refusal(one, other)}`)
    assert(isOne(world), 'the nodes do not agree on a leader')
    const rows = rowsOf(world, first)
    for (const name of others) assert(rowsOf(world, name) === rows, `${name} and ${first} store different data`)
    const held = byItem(world, first)
    this.#judgeShown()
    for (const item of this.#writers.written.keys()) this.#judgeWritten(item, held.get(item) ?? [])
    return {
      transcript: world.transcript,
      days: Math.round(world.timeline.now / DAY_MS),
      writes: this.#writers.counts,
      absences: this.#absences,
    }
  }

  #agrees(): boolean {
    const world = this.#world
    return isOne(world) && world.replicasEqual() && world.names.every((name) => isQuiet(world, name))
  }

  /** Reads by lists, since a deleted item may be forgotten between two requests. */
  #judgeShown(): void {
    const shown = this.#world.names.map((name) => {
      const { items } = this.#world.wait(name, 'list', { limit: ITEMS_MAX })
      assert(items.length < ITEMS_MAX, 'the item list may be truncated')
      return items
        .map(({ id, version }) => `${id} ${version}`)
        .sort()
        .join('\n')
    })
    assert(new Set(shown).size === 1, `nodes show different versions:\n${shown.join('\n\n')}`)
  }

  #judgeWritten(item: ItemId, held: readonly Revision[]): void {
    if (this.#writers.doomed.has(item)) return
    const ids = new Set(held.map(revisionId))
    const replaced = new Set(held.flatMap(({ follows = [] }) => follows))
    const lost = (this.#writers.written.get(item) ?? []).filter(({ revision }) => !ids.has(revisionId(revision)))
    // Of a long history the newest versions are kept.
    const isLong = held.length > HISTORY_KEPT && lost.every(({ revision }) => replaced.has(revisionId(revision)))
    assert(lost.length === 0 || isLong, `a version of ${item} was acknowledged and is lost`)
  }

  #start(name: NodeId, skewMs: number): void {
    const node = this.#world.node(name)
    node.role = name === 'a' ? 'auto' : (pick(this.#random, ROLES) ?? 'auto')
    node.setClock(skewMs)
    this.#world.say(`${name} is a ${node.role}, its clock is off by ${skewMs / HOUR_MS} h`)
    this.#world.restart(name)
  }

  #letsIn(node: NodeId, peer: NodeId): boolean {
    return this.#refusal(node, peer) === null
  }

  #refusal(node: NodeId, peer: NodeId): string | null {
    const shown = this.#admissions.get(peer)?.shown
    const judged = this.#admissions.get(node)?.judge(peer, shown ?? '')
    return judged?.ok === true ? null : (judged?.error.why ?? 'the node was never started')
  }

  #admission(node: NodeId, clock: Clock): { admission: Admission; keepAdmission: (kept: StoredAdmission) => void } {
    const admission = new Admission({
      identity: simSigner(node),
      clock,
      swarm: this.#root.self,
      group: 'g'.repeat(43),
      founded: EPOCH_MS,
      kept: this.#kept.get(node) ?? this.#admitted(node),
      root: node === 'a' ? this.#root : null,
      policy: 'approve',
    })
    this.#admissions.set(node, admission)
    return { admission, keepAdmission: (kept) => void this.#kept.set(node, kept) }
  }

  /** All nodes were admitted on the first day, by the machine where the swarm began. */
  #admitted(node: NodeId): StoredAdmission {
    const roles = ['auto', 'leader', 'backup', 'worker', 'gateway'] as const
    const who = { node, name: node, roles, owner: node, admitted: EPOCH_MS }
    const made = issue(this.#root.self, { signer: this.#root, mandates: [] }, who, { now: () => EPOCH_MS })
    return { ...made, revocations: [], successions: [], blocked: [], known: [] }
  }
}
