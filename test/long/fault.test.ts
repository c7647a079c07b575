import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { Home, until } from '../support/cli.ts'

/** Loaded into the node: a signal makes it throw outside of any request. */
const PLANT = `process.on('SIGUSR2', () => setImmediate(() => { throw new Error('planted fault') }))`

test('after an internal error a background node restarts itself, and a foreground node exits', async (t) => {
  const home = new Home(t)
  const plant = join(home.dir, 'plant.mjs')
  writeFileSync(plant, PLANT)
  const env = { NODE_OPTIONS: `--import ${plant}` }
  const started = await home.cli(['start', '--detach', '--name', 'alpha'], { env })
  assert.equal(started.code, 0, started.stderr)
  assert.equal((await home.cli(['share', '--error', 'Error: part one broke', '--action', 'mend it'])).code, 0)
  const before = await home.status()
  process.kill(before.node.pid, 'SIGUSR2')
  const faults = async (): Promise<number> => (await home.cli(['logs'])).stdout.split('planted fault').length - 1
  await until('the log names the fault', async () => (await faults()) > 0)
  await until('it answers again', async () => (await home.cli(['status'])).code === 0)
  const after = await home.status()
  assert.deepEqual([after.node.pid, after.knowledge.items], [before.node.pid, 1])
  // Stopped while it waits to restart.
  const first = await faults()
  process.kill(before.node.pid, 'SIGUSR2')
  await until('it failed again', async () => (await faults()) > first)
  assert.equal((await home.cli(['stop'])).code, 0)

  const foreground = home.spawn(['start', '--name', 'beta'], env)
  await until('beta answers', async () => (await home.cli(['status', '--name', 'beta'])).code === 0)
  const { node } = await home.status('beta')
  process.kill(node.pid, 'SIGUSR2')
  await until('beta ended', () => foreground.exitCode !== null)
  assert.equal(foreground.exitCode, 1)
  assert.match(foreground.output(), /planted fault/)
})
