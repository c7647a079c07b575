import assert from 'node:assert/strict'
import { once } from 'node:events'
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { itemsOf, refusal, strangersBackup } from '../support/backups.ts'
import { Home, until } from '../support/cli.ts'

const ITEMS = 1_000
const ALONE = ['--no-mdns', '--no-beacon']

test('a first restore that was killed can be repeated, with or without a running node', async (t) => {
  const home = new Home(t)
  const file = await strangersBackup(t, home.dir, ITEMS)
  const node = home.spawn(['start', '--name', 'alpha', ...ALONE])
  await until('alpha answers', async () => (await itemsOf(home, 'alpha').catch(() => undefined)) === 0)
  const killed = home.ask('/v1/restore', { body: { file } }).catch(() => {})
  await until('a part is restored', async () => (await itemsOf(home, 'alpha')) > 0)
  node.kill('SIGKILL')
  await Promise.all([killed, once(node, 'close')])

  const staged = await home.cli(['restore', file, '--name', 'alpha'])
  assert.equal(staged.code, 0, staged.stderr)
  await home.start('alpha', ...ALONE)
  await until(
    'the restore is repeated',
    async () => (await home.cli(['restore', file, '--name', 'alpha'])).code === 0,
    20_000,
  )
  assert.equal(await itemsOf(home, 'alpha'), ITEMS)

  mkdirSync(join(home.dir, 'other'))
  const other = await strangersBackup(t, join(home.dir, 'other'), 1)
  assert.match(await refusal(home, ['restore', other, '--name', 'alpha']), /is of another swarm/)
})
