import { assert, HISTORY_KEPT, type ItemId, nodeOf, pick, seededRandom } from '../../src/common/index.ts'
import type { RequestMap } from '../../src/node/engine/index.ts'
import type { TrustParts } from '../../src/knowledge/items/index.ts'
import { type Revision, revisionId, versionsOf } from '../../src/knowledge/index.ts'
import { type Faults, NO_FAULTS } from '../../src/swarm/simulation/faults.ts'
import { isOne } from '../../src/swarm/simulation/swarm.ts'
import { simulate, type World } from '../../src/swarm/simulation/world.ts'
import { byItem, isQuiet, rowsOf, type Written, Writers } from './writers.ts'

export interface RunOptions {
  readonly seed: number
  readonly nodes: number
  /** Probability that a call to a database fails. */
  readonly storeFailure?: number
}

/** Duration of the faults, virtual seconds. */
const TROUBLE_S = 60
/** Largest errors of clocks, milliseconds: of machines that keep time, of one that was off for long, and of wrong dates. */
const SKEWS_MS = [2_000, 40_000, 4 * 3_600_000, 3 * 86_400_000] as const
/** How long deletions are kept, seconds. It is short, so that a run forgets several times. */
const KEEP_S = 15
/** Longest time until all nodes agree, ticks. */
const AGREE_TICKS_MAX = 3_000

export interface KnowledgeVerdict {
  readonly transcript: readonly string[]
  /** Acknowledged writes, by kind. */
  readonly writes: Readonly<Record<string, number>>
  /** Items whose deletion was forgotten everywhere. */
  readonly forgotten: number
  readonly conflicts: number
}

/** All nodes have one owner: these runs test replication, not trust. */
const ONE_OWNER: TrustParts = { facts: () => ({ owner: 'all', admitted: 0, standing: 'same-owner', mayAdmit: true }) }

/**
 * Runs a minute of writes, edits, deletions, merges and votes at all nodes, under partitions, loss, duplication, reordering,
 * wrong clocks that jump, crashes between any two effects, and with one member that is away until deletions are forgotten.
 * Then everything is repaired. Throws unless
 * 1. all nodes hold the same revisions, to the byte;
 * 2. no acknowledged revision or vote is missing, except those that were forgotten with a deleted item;
 * 3. no deleted item is back, unless a node wrote it without knowing of the deletion;
 * 4. the present version of each item is the greatest, and others that no version replaces are shown as conflicts;
 * 5. every node lists all items that are not deleted.
 */
export function simulateKnowledge({ nodes, seed, storeFailure = 0 }: RunOptions): KnowledgeVerdict {
  const simulation = new KnowledgeSimulation(seed, nodes)
  simulation.trouble(storeFailure)
  return simulation.judge()
}

class KnowledgeSimulation {
  readonly #world: World
  readonly #faults: Faults
  readonly #writers: Writers
  /** A member that is away until deletions are forgotten. */
  readonly #absent: string | undefined
  /** Virtual milliseconds. */
  #absentSince = Number.POSITIVE_INFINITY
  /** Its revisions that others had when it left. */
  #delivered: ReadonlySet<string> = new Set()

  constructor(seed: number, nodes: number) {
    const random = seededRandom(seed ^ 0x4b_1d)
    const upTo = (most: number): number => (random.next() < 0.3 ? 0 : random.next() * most)
    this.#faults = {
      ...NO_FAULTS,
      frameLoss: upTo(0.1),
      frameTwice: upTo(0.1),
      gossipLoss: upTo(0.6),
      gossipTwice: upTo(0.3),
      delayMsMax: 1 + random.below(150),
      diskMsMax: 1 + random.below(60),
      skewMsMax: pick(random, SKEWS_MS) ?? 0,
      crash: upTo(0.05),
      cut: upTo(0.1),
    }
    this.#world = simulate({ seed, nodes, faults: this.#faults, trust: () => ONE_OWNER })
    this.#writers = new Writers(this.#world)
    this.#world.runUntil(isOne, { ticksMax: 1_200 })
    this.#world.wait('a', 'write-setting', {
      key: 'deletes.keep',
      value: KEEP_S,
      expect: null,
      idempotencyKey: null,
    })
    this.#absent = nodes > 2 && random.next() < 0.6 ? this.#world.names.at(-1) : undefined
  }

  trouble(storeFailure: number): void {
    const world = this.#world.failStores(storeFailure)
    for (let second = 0; second < TROUBLE_S; second++) {
      if (second === 15 && this.#absent !== undefined) this.#leave(this.#absent)
      this.#suffer()
      for (let turn = 0; turn < 3; turn++) if (world.random.next() < 0.6) this.#writers.write()
      world.run(10)
    }
  }

  judge(): KnowledgeVerdict {
    const world = this.#world
    world.calmDown()
    world.run(30).runUntil((now) => now.replicasEqual() && now.names.every((name) => isQuiet(now, name)), {
      ticksMax: AGREE_TICKS_MAX,
    })
    const [first = 'a', ...others] = world.names
    const rows = rowsOf(world, first)
    for (const name of others) assert(rowsOf(world, name) === rows, `${name} and ${first} store different data`)
    const held = byItem(world, first)
    const records = new Set(world.node(first).disk.rows.map(({ revision }) => revision.item as string))
    for (const vote of this.#writers.votes) assert(records.has(vote), `the vote ${vote} was acknowledged and is lost`)
    let forgotten = 0
    for (const [item, writes] of this.#writers.written)
      forgotten += Number(this.#judgeItem(item, writes, held.get(item) ?? []))
    const conflicts = [...held.values()].filter((versions) => versionsOf(versions).copies.length > 0).length
    for (const name of world.names) this.#judgeConflicts(name, conflicts)
    for (const name of world.names) this.#judgeIndex(name, held)
    return { transcript: world.transcript, writes: this.#writers.counts, forgotten, conflicts }
  }

  /** True when the item was deleted and forgotten. */
  #judgeItem(item: ItemId, writes: readonly Written[], held: readonly Revision[]): boolean {
    const ids = new Set(held.map(revisionId))
    const all = [
      ...new Map([...writes.map(({ revision }) => revision), ...held].map((one) => [revisionId(one), one])).values(),
    ]
    const should = versionsOf(all).winner
    const is = versionsOf(held).winner
    const replaced = new Set(held.flatMap(({ follows = [] }) => follows))
    assert(!is || !replaced.has(revisionId(is)), `${item}: a correction lost to the version that it replaces`)
    const isForgotten = !writes.every(({ revision }) => ids.has(revisionId(revision)))
    const last = writes.filter(({ revision }) => revision.deleted)
    // A node may have deleted it and crashed before the answer.
    if (isForgotten && last.length === 0 && this.#writers.doomed.has(item)) return true
    const lost = writes.filter(({ revision }) => !ids.has(revisionId(revision)))
    const superseded = held.filter((one) => replaced.has(revisionId(one)))
    // Of a long history the newest versions are kept.
    const isLong =
      superseded.length >= HISTORY_KEPT && lost.every(({ revision }) => replaced.has(revisionId(revision)))
    assert(
      !isForgotten || isLong || last.length > 0,
      `a version of ${item} was acknowledged and is lost, and was never deleted`,
    )
    if (!isForgotten || isLong) {
      assert((should && revisionId(should)) === (is && revisionId(is)), `${item}: the wrong version is current`)
      return false
    }
    // The present version was written by a node that did not know of the deletion, and delivered after it was forgotten.
    if (is?.deleted === false && should?.deleted) {
      const written = writes.find(({ revision }) => revisionId(revision) === revisionId(is))
      const may = written !== undefined && this.#couldNotKnow(written)
      assert(may, `${item} was deleted, and is back with a version of ${nodeOf(is.origin)}`)
    }
    if (should && !should.deleted)
      assert(ids.has(revisionId(should)), `${item} was written after its deletion, and is lost`)
    return true
  }

  /** Written while the node was away, or before, and delivered to no other. */
  #couldNotKnow({ at, by, revision }: Written): boolean {
    return by === this.#absent && (at >= this.#absentSince || !this.#delivered.has(revisionId(revision)))
  }

  #judgeConflicts(name: string, conflicts: number): void {
    const { sync } = this.#world.status(name)
    assert(sync.conflicts === conflicts, `${name} counts ${sync.conflicts} conflicts, expected ${conflicts}`)
    const shown = new Set<string>()
    for (let after: string | undefined; ;) {
      const page: RequestMap['conflicts']['reply'] = this.#world.wait(name, 'conflicts', {
        limit: 10,
        ...(after === undefined ? {} : { after }),
      })
      for (const { id } of page.conflicts) shown.add(id)
      if (page.next === null) break
      after = page.next
    }
    assert(shown.size === conflicts, `${name} shows ${shown.size} conflicts, expected ${conflicts}`)
  }

  #judgeIndex(name: string, held: ReadonlyMap<ItemId, readonly Revision[]>): void {
    const live = [...held].flatMap(([item, versions]) => (versionsOf(versions).winner?.deleted ? [] : [item]))
    const listed = (): string =>
      this.#world
        .wait(name, 'list', { limit: 200 })
        .items.map(({ id }) => id)
        .sort()
        .join()
    this.#world.runUntil(() => listed() === live.sort().join(), { ticksMax: 100 })
  }

  /** Keeps the member away until the end, so that the others forget deletions without it. */
  #leave(name: string): void {
    const world = this.#world
    if (!world.node(name).engine) world.restart(name)
    world.unplug(name)
    this.#absentSince = world.timeline.now
    const others = world.names.filter((one) => one !== name)
    this.#delivered = new Set(
      others.flatMap((one) => world.node(one).disk.rows.map(({ revision }) => revisionId(revision))),
    )
    const [other] = world.alive.filter((one) => one !== name)
    if (other !== undefined) world.ask(other, { kind: 'remove-node', input: { node: name } }, () => {})
  }

  #suffer(): void {
    const world = this.#world
    for (const name of world.names) {
      if (!world.node(name).engine) {
        if (world.random.next() < 0.4) world.restart(name)
      } else if (world.random.next() < this.#faults.crash) {
        if (world.random.next() < 0.5) world.crash(name)
        else world.crashIn(name, 1 + world.random.below(40))
      } else if (world.random.next() < 0.02) this.#setClock(name)
    }
    if (world.random.next() < this.#faults.cut) world.cut(world.names.filter(() => world.random.next() < 0.5))
    else if (world.random.next() < 0.15) world.heal()
  }

  /** Sets a clock right, or wrong. */
  #setClock(name: string): void {
    const { random } = this.#world
    const { skewMsMax } = this.#faults
    this.#world.node(name).setClock(random.next() < 0.5 ? 0 : random.below(2 * skewMsMax) - skewMsMax)
  }
}
