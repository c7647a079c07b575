/**
 * Runs benches. Each prints its figures beside an anchor: a baseline that is measured in the same run.
 * docs/performance.md has the current figures.
 *
 * `npm run bench` runs those below, in about an hour; `npm run bench -- failover [OPTION...]` runs one file of
 * this folder. Some need npm's registry, root for network namespaces, or etcd as an anchor.
 */
import { spawnSync } from 'node:child_process'
import { globSync } from 'node:fs'
import { basename, join } from 'node:path'
import { oneOf } from '../scripts/options.ts'

const DEFAULT_BENCHES = ['interfaces', 'failover', 'spread', 'bootstrap', 'quiet', 'many', 'search', 'reconcile']
/** Files that benches import or start. */
const HELPERS = ['added', 'nodes', 'run', 'support', 'texts']
const benches = globSync('*.ts', { cwd: import.meta.dirname })
  .map((file) => basename(file, '.ts'))
  .filter((one) => !HELPERS.includes(one))
const [name, ...options] = process.argv.slice(2)
if (name !== undefined) oneOf('bench', [name], benches.toSorted())
const runs = name === undefined ? DEFAULT_BENCHES.map((one) => [one]) : [[name, ...options]]
for (const [one = '', ...args] of runs) {
  const file = join(import.meta.dirname, `${one}.ts`)
  const { status } = spawnSync(process.execPath, [file, ...args], { stdio: 'inherit' })
  if (status !== 0) process.exitCode = 1
}
