import assert from 'node:assert/strict'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { seededRandom } from '../../src/common/index.ts'
import { until } from './cli.ts'
import { agreement, hostSwarm, votersOf } from './host-swarm.ts'
import { KnowledgeLoad, losses } from './knowledge-load.ts'
import { violation } from './linearizable.ts'
import { RegisterLoad } from './register-load.ts'
import type { Scope } from './scope.ts'
import { diskIfAllowed } from './small-disk.ts'
import { type Fault, type FaultWorld, settableClock } from './swarm-faults.ts'
import { judge, LeaderWatch } from './swarm-judge.ts'

const HOSTS = 5
/** Space for the program (16 MB), the logs of four databases (16 MB each), and ten minutes of data. */
const DISK_SIZE = '400m'
/** Autopilot waits ten seconds before it raises three voters to five. */
const FORMED_MS_MAX = 40_000
/** Longest time from the end of a fault to the next accepted write; a full disk is checked every five seconds. */
const PROGRESS_MS_MAX = 10_000
/** Time after the last fault until there is one lineage and one leader, and all nodes have applied the same log. */
const CONVERGED_MS_MAX = 10_000

/** Five voters, each on its own host, with clients on all of them and one observer. */
export class Trial {
  readonly world: FaultWorld
  readonly load: RegisterLoad
  readonly knowledge: KnowledgeLoad
  readonly watch: LeaderWatch

  private constructor(world: FaultWorld, seed: number) {
    this.world = world
    this.watch = new LeaderWatch(world.nodes)
    const registers = ['x.a', 'x.b', 'x.c']
    this.load = new RegisterLoad({ nodes: world.nodes, registers, random: seededRandom(seed) })
    this.knowledge = new KnowledgeLoad(world.nodes, seededRandom(seed))
  }

  static async open(outer: Scope, seed: number): Promise<Trial> {
    // Closed in reverse order: nodes before their hosts and disks.
    const stack = new AsyncDisposableStack()
    outer.after(() => stack.disposeAsync())
    const scope: Scope = { after: (close) => stack.defer(async () => void (await close())) }
    const folder = mkdtempSync(join(tmpdir(), 'mcp-swarm-clocks-'))
    scope.after(() => rmSync(folder, { recursive: true }))
    const clocks = Array.from({ length: HOSTS }, (_, at) => join(folder, String(at)))
    for (const clock of clocks) writeFileSync(clock, '+0\n')
    const disks = [diskIfAllowed(scope, DISK_SIZE)]
    const swarm = hostSwarm(scope, HOSTS, (at) => ({
      flags: ['--with', 'memory'],
      env: settableClock(clocks[at] ?? ''),
      ...(disks[at] === undefined ? {} : { parent: disks[at] }),
    }))
    await Promise.all(swarm.nodes.map((node) => node.start()))
    const world: FaultWorld = { ...swarm, clocks, disks }
    await until(
      'five voters',
      async () => {
        const replies = await agreement(swarm.nodes)
        return replies !== undefined && votersOf(replies) === HOSTS
      },
      FORMED_MS_MAX,
    )
    const trial = new Trial(world, seed)
    scope.after(() => trial.#close())
    return trial
  }

  /**
   * Applies a fault and returns how long no node could write, milliseconds. Throws when no node can write afterwards.
   */
  async suffer({ run }: Fault, ms: number): Promise<number> {
    const since = performance.now()
    await run(this.world, ms)
    await this.load.progress(PROGRESS_MS_MAX)
    return this.load.silence(since)
  }

  /**
   * The same for a fault that a node must notice. It is repeated for longer until one has: a short fault may end before any
   * time-out, and SQLite writes for a while into space that it has already.
   */
  async notice(fault: Fault, ms: number): Promise<number> {
    const { felt } = fault
    const said = (): number =>
      this.world.nodes.flatMap(({ log }) => log.filter((line) => felt?.test(line) === true)).length
    const before = said()
    let silenceMs = await this.suffer(fault, ms)
    for (const times of [2, 8]) if (felt && said() === before) silenceMs = await this.suffer(fault, times * ms)
    if (felt) await until(`a node logs ${felt}`, () => said() > before)
    return silenceMs
  }

  /**
   * Checks that the history is linearizable, nothing is lost, deletions hold, copies are equal, and each term had one
   * leader.
   */
  async verdict(): Promise<void> {
    await Promise.all([this.load.stop(), this.knowledge.stop()])
    assert.ok(this.load.counts.acknowledged > this.load.counts.unknown, JSON.stringify(this.load.counts))
    await judge(this.world, this.load, this.watch, CONVERGED_MS_MAX)
    const end = performance.now() + CONVERGED_MS_MAX
    let wrong: readonly string[]
    let isLast: boolean
    // After a long run one check takes longer than that, and starts before the nodes have settled.
    do {
      isLast = performance.now() > end
      wrong = losses(this.knowledge.acknowledged, await this.knowledge.look())
    } while (wrong.length > 0 && !isLast)
    assert.equal(wrong.length, 0, `${wrong.length} losses: ${wrong.slice(0, 20).join('; ')}`)
    // Last, because it can block this process for minutes, in which the nodes close its idle connections.
    assert.equal(violation(this.load.history), undefined)
  }

  async #close(): Promise<void> {
    await Promise.all([this.load.stop(), this.knowledge.stop()])
    await this.watch.stop()
  }
}
