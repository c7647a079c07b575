/**
 * Times everything that users call, with default settings and real errors:
 * `node bench/interfaces.ts [--only hooks,commands] [--loads usual,large,busy] [--rounds 20] [--data FOLDER]`.
 * Needs Linux, root for a network namespace, GNU time, curl and Chromium.
 */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { openNetwork } from '../test/support/netns.ts'
import { Home } from '../test/support/cli.ts'
import type { Scope } from '../test/support/scope.ts'
import { readInputs, repositoryWith } from './interfaces/inputs.ts'
import { fill, GROUPS, type Setting } from './interfaces/rows.ts'
import { type Sample, User } from './interfaces/user.ts'
import { ensureBuilt, PROJECT } from './nodes.ts'
import { bench, digits, flag, median, option, printSection, progress, quantile, selected } from './support.ts'

const rounds = option('rounds', 20)
const groups = selected(Object.keys(GROUPS))
const loads = selected(['usual', 'large', 'busy'], 'loads')
const data = flag('data') ?? join(PROJECT, '../shared/data/errors')
const COMMITS = 10_000
const ANCHOR = 'anchor: an empty Node.js script'
const INSIDE = 'MCP_SWARM_BENCH_NAMESPACE'

/** The samples of each row, by load. */
const results = new Map<string, Record<string, Sample[]>>()
const samplesOf = (row: string, load: string): Sample[] => (results.getOrInsert(row, {})[load] ??= [])

/** Keeps all cores busy with type checks of this project. */
function buildAgainAndAgain(scope: Scope): void {
  const loop = 'while :; do node_modules/.bin/tsc --noEmit --incremental false; done'
  const { pid = Number.NaN } = spawn('sh', ['-c', loop], { cwd: PROJECT, detached: true, stdio: 'ignore' })
  scope.after(() => process.kill(-pid))
}

async function measureLoad(scope: Scope, load: string): Promise<void> {
  const size = load === 'large' ? 10 : 1
  const folder = repositoryWith(size * COMMITS)
  const newUser = (): User => new User(scope, new Home(scope), folder)
  const user = newUser()
  const measure: Setting['measure'] = async (row, call, times = 1) => {
    const samples = samplesOf(row, load)
    // The other loads only need a median.
    const wanted = load === 'usual' ? times * rounds : Math.min(times * rounds, rounds / 2)
    while (samples.length < Math.max(1, wanted)) {
      samples.push(await call())
      await user.untilAtRest()
    }
    progress(`${load}: ${row}: ${digits(median(samples.map(({ ms }) => ms)))} ms`)
    // The anchor is spread over the whole run, because the speed of a machine varies.
    samplesOf(ANCHOR, load).push(await user.program([process.execPath, '-e', '0']))
  }
  const setting = { inputs: readInputs(data), measure, newUser, scope, size, user }
  if (load === 'busy') buildAgainAndAgain(scope)
  await user.start()
  await fill(setting)
  for (const [name, group] of Object.entries(GROUPS)) if (groups.includes(name)) await group(setting)
}

function print(): void {
  const times = (row: string, load: string): number[] => samplesOf(row, load).map(({ ms }) => ms)
  const middle = (row: string, load: string): number => median(times(row, load))
  const shown = (value: number): string => (Number.isNaN(value) ? '' : digits(value))
  const cellsOf = (row: string): readonly number[] => [
    middle(row, 'usual'),
    times(row, 'usual').length < rounds ? Number.NaN : quantile(times(row, 'usual'), 0.99),
    middle(row, 'usual') / middle(ANCHOR, 'usual'),
    median(samplesOf(row, 'usual').map(({ mib }) => mib)),
    middle(row, 'large'),
    middle(row, 'large') / middle(row, 'usual'),
    middle(row, 'busy'),
  ]
  printSection({
    title: 'Interfaces',
    about: 'Medians in milliseconds. docs/performance.md describes the sizes.',
    header: ['', 'usual', 'slowest', '× anchor', 'MiB', 'ten times', 'growth', 'busy'],
    rows: [...results.keys()].map((row) => [row, ...cellsOf(row).map(shown)]),
  })
}

if (process.env[INSIDE] === undefined) {
  // Default settings search the network for other nodes, and the browser must reach the node's port.
  await bench(async (scope) => {
    ensureBuilt()
    const [file = '', ...args] = [...openNetwork(scope, { hosts: 1, multicastRoute: true }).on(0), ...process.argv]
    const [code] = await once(spawn(file, args, { env: { ...process.env, [INSIDE]: '1' }, stdio: 'inherit' }), 'exit')
    process.exitCode = Number(code)
  })
} else {
  results.set(ANCHOR, {})
  for (const load of loads) await bench((scope) => measureLoad(scope, load))
  print()
}
