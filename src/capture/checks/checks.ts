import { type Clock, DAY_MS, RecentMap } from '../../common/index.ts'
import type { LocalDb, Table } from '../../node/storage/index.ts'
import type { Facts, RunKey } from '../runs/index.ts'
import type { RunHistory } from './judge.ts'
import { withNames } from './observe.ts'
import { CheckRun, type MachineRuns, SHARED_MAX, type Summary } from './run.ts'
import { runsToShare } from './summary.ts'

/* The runs of checks that a node knows: its own, those that builds have sent to it, and the summaries of other nodes. */

/** A run with what stays on this node. */
export interface OwnRun extends CheckRun {
  readonly project: string
  /** The project whose standing decides whether it is shared. */
  readonly origin?: string | undefined
  /** The names of its failed tests as they may leave. */
  readonly shapes?: readonly string[] | undefined
  readonly session?: string | undefined
  /** A build server has sent it. */
  readonly isOfBuild?: boolean | undefined
}

export interface Observation {
  readonly run: OwnRun
  readonly facts: Facts
}

interface ChecksParts {
  readonly db: Pick<LocalDb, 'erasures' | 'table'>
  readonly clock: Clock
  readonly self: { readonly id: string; readonly name: string }
  readonly isShared: (origin: string) => boolean
}

const AGE_MS_MAX = 30 * DAY_MS
const RUNS_MAX = 10_000
const CHECKOUTS_MAX = 200

export const keyOfSummary = ({ machine, project }: Pick<Summary, 'machine' | 'project'>): string =>
  `${project} ${machine}`

export class Checks {
  readonly #parts: ChecksParts
  readonly #tables: { runs: Table<OwnRun>; summaries: Table<Summary>; facts: Table<Facts> }
  /** The tables in memory, because an answer reads all runs of its project. */
  #loaded: { readonly erasures: number; runs: Map<string, OwnRun[]>; summaries: Map<string, Summary> } | undefined
  /** For each checkout: its last command, and when that first ran with no other step since. */
  readonly #streaks = new RecentMap<string, { readonly command: string; readonly since: number }>(CHECKOUTS_MAX)
  /** For each project: what its summaries were made from. */
  readonly #summed = new Map<string, string>()
  #added: Promise<unknown> = Promise.resolve()

  constructor(parts: ChecksParts) {
    const { db } = parts
    this.#parts = parts
    this.#tables = { runs: db.table('checks'), summaries: db.table('team_checks'), facts: db.table('environments') }
  }

  get #known() {
    const { erasures } = this.#parts.db
    if (this.#loaded?.erasures === erasures) return this.#loaded
    const { runs, summaries } = this.#tables
    return (this.#loaded = {
      erasures,
      runs: Map.groupBy(runs.all(), ({ project }) => project),
      summaries: new Map(summaries.all().map((one) => [keyOfSummary(one), one])),
    })
  }

  /** Notes a command that may have changed something, and returns its streak. */
  stepped(root: string, command: string): number {
    const since = this.streakOf(root, command) ?? this.#parts.clock.now()
    this.#streaks.set(root, { command, since })
    return since
  }

  streakOf(root: string, command: string): number | undefined {
    const last = this.#streaks.get(root)
    return last?.command === command ? last.since : undefined
  }

  /** Adds a run after those that were begun before it. */
  add(reading: Promise<Observation | undefined>): Promise<void> {
    const done = Promise.all([reading, this.#added]).then(([observed]) => {
      if (!observed) return
      const { facts, run } = observed
      const all = this.#known.runs.getOrInsert(run.project, [])
      if (all.push(run) > RUNS_MAX) all.shift()
      this.#tables.runs.add(run.project, run)
      this.#tables.facts.remove(run.environment)
      this.#tables.facts.add(run.environment, facts)
    })
    this.#added = done.catch(() => {})
    return done
  }

  /** Returns a project's runs up to this call: the asker's own may be added while it waits for its answer. */
  async history(project: Promise<string>): Promise<RunHistory> {
    const counts = await this.#added.then(
      () => new Map(this.#known.runs.entries().map(([key, all]) => [key, all.at(-1)])),
    )
    const key = await project
    const all = this.#known.runs.get(key) ?? []
    const own = this.#ownMachines(all.slice(0, all.lastIndexOf(counts.get(key) as OwnRun) + 1))
    const others = this.summaries(key).filter(({ machine }) => !this.isOwn(machine))
    return { self: this.#parts.self.id, machines: [...own, ...others] }
  }

  /** Returns whether `why` has proven something about a command, here or for a colleague. */
  hasProof({ command, project }: RunKey): boolean {
    const all = [this.#known.runs.get(project) ?? [], ...this.summaries(project).map(({ runs }) => runs)]
    return all.some((runs) => runs.some(({ key, proof }) => proof && key === command))
  }

  isOwn(machine: string): boolean {
    return machine.startsWith(this.#parts.self.id)
  }

  #ownMachines(all: readonly OwnRun[]): readonly (MachineRuns & { readonly runs: readonly OwnRun[] })[] {
    const { id, name } = this.#parts.self
    const { build = [], own = [] } = Object.groupBy(this.#recent(all), (run) => (run.isOfBuild ? 'build' : 'own'))
    const environmentsOf = (runs: readonly OwnRun[]): Summary['environments'] => {
      const hashes = [
        ...new Set(
          runs
            .slice(-SHARED_MAX.runs)
            .map(({ environment }) => environment)
            .reverse(),
        ),
      ]
      const found = hashes
        .slice(0, SHARED_MAX.environments)
        .map((hash) => [hash, this.#tables.facts.of(hash)[0] ?? {}])
      return Object.fromEntries(found)
    }
    return [
      { machine: id, by: name, runs: own, environments: environmentsOf(own) },
      { machine: `${id} build`, by: 'CI', runs: build, environments: environmentsOf(build) },
    ]
  }

  #recent<Run extends CheckRun>(runs: readonly Run[]): readonly Run[] {
    const oldest = this.#parts.clock.now() - AGE_MS_MAX
    return runs.filter(({ at }) => at > oldest)
  }

  /** Returns the summaries of one project or of all, this node's too. */
  summaries(project?: string): readonly Summary[] {
    const oldest = this.#parts.clock.now() - AGE_MS_MAX
    return [...this.#known.summaries.values()]
      .filter((one) => one.at > oldest && one.project === (project ?? one.project))
      .map((one) => (project === undefined ? one : { ...one, runs: this.#recent(one.runs) }))
  }

  /** Returns whether a summary with this key and time would be taken. */
  wants(key: string, at: number): boolean {
    const isPlausible = Math.abs(this.#parts.clock.now() - at) < AGE_MS_MAX
    return isPlausible && !key.includes(this.#parts.self.id) && at > (this.#known.summaries.get(key)?.at ?? 0)
  }

  take(summary: Summary): void {
    if (this.wants(keyOfSummary(summary), summary.at)) this.#put(summary)
  }

  #put(summary: Summary): void {
    this.#known.summaries.set(keyOfSummary(summary), summary)
    this.#tables.summaries.put(keyOfSummary(summary), summary)
  }

  /** Renews this node's summaries. That of a project which is no longer shared becomes empty, also on other nodes. */
  summarise(): void {
    const { clock, isShared } = this.#parts
    const standings = new Map<string, boolean>()
    const mayLeave = ({ origin }: OwnRun): boolean =>
      origin !== undefined && standings.getOrInsertComputed(origin, isShared)
    for (const [project, all] of this.#known.runs) {
      const shared = all.filter(mayLeave)
      const source = `${shared.length} ${shared.at(-1)?.at}`
      if (this.#summed.get(project) === source) continue
      this.#summed.set(project, source)
      for (const { runs: own, ...machine } of this.#ownMachines(shared)) {
        const runs = runsToShare<OwnRun>(own).map((run) => CheckRun.parse(withNames(run, run.shapes ?? [])))
        const last = this.#known.summaries.get(keyOfSummary({ ...machine, project }))
        if (JSON.stringify(runs) !== JSON.stringify(last?.runs ?? []))
          this.#put({ ...machine, project, runs, at: Math.max(clock.now(), (last?.at ?? 0) + 1) })
      }
    }
  }
}
