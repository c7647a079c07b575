/**
 * Prints measured figures beside an anchor of the same run. docs/performance.md has the current ones.
 *
 * `npm run bench` runs those below, in about half an hour; `npm run bench -- failover [OPTION...]` runs one file of
 * this folder. Some need npm's registry, root for network namespaces, or etcd as an anchor.
 */
import { spawnSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { join } from 'node:path'

const USUAL = [
  'up',
  'cli',
  'memory',
  'spread',
  'resolve-http',
  'built-in',
  'gateway',
  'gateway-workers',
  'live',
  'failover',
  'coordination',
  'quiet',
  'many',
  'write',
  'search',
  'reconcile',
  'replicate',
  'bootstrap',
]
const [name, ...options] = process.argv.slice(2)
const runs = name === undefined ? USUAL.map((one) => [one]) : [[name, ...options]]
for (const [one = '', ...args] of runs) {
  const file = join(import.meta.dirname, `${one}.ts`)
  if (!existsSync(file)) throw new Error(`there is no bench/${one}.ts`)
  const { status } = spawnSync(process.execPath, [file, ...args], { stdio: 'inherit' })
  if (status !== 0) process.exitCode = 1
}
