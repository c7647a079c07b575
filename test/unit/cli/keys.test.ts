import assert from 'node:assert/strict'
import { join } from 'node:path'
import { test } from 'node:test'
import { takeLock } from '../../../src/common/files/index.ts'
import { Home } from '../../support/cli.ts'
import { longTest } from '../../support/effort.ts'

longTest('keys have the same limits while no node runs', async (t) => {
  const home = new Home(t)
  const { id } = await home.json<{ id: string }>(['keys', 'new', '--label', ` ${'a'.repeat(80)}`])
  const long = await home.cli(['keys', 'new', '--label', 'a'.repeat(81)])
  assert.match(long.stderr, /--label: .*80/)
  assert.match((await home.cli(['keys', 'rotate', id, '--grace', '31d'])).stderr, /--grace: .*30d/)
  assert.equal((await home.json<{ keys: object[] }>(['keys'])).keys.length, 2)
})

longTest('the JSON of a key has its schema while no node runs', async (t) => {
  const home = new Home(t)
  const keys = (...args: string[]) => home.json<{ id: string; schema: number }>(['keys', ...args])
  const { id, schema } = await keys('new', '--label', 'ci')
  assert.deepEqual([schema, (await keys('rotate', id)).schema, (await keys('revoke', id)).schema], [1, 1, 1])
})

longTest('simultaneous commands each make their key while no node runs', async (t) => {
  const home = new Home(t)
  await Promise.all(Array.from({ length: 8 }, (_, at) => home.cli(['keys', 'new', '--label', `ci${at}`])))
  assert.equal((await home.json<{ keys: object[] }>(['keys'])).keys.length, 9)
})

test('a command that holds the lock of a stopped node is not taken for the node', async (t) => {
  const home = new Home(t)
  t.after(takeLock(join(home.dir, 'nodes/atlas/lock'), 'atlas', 'memory migrate'))
  for (const [command, exit] of Object.entries({ keys: 3, status: 3, 'nodes new-identity': 6 })) {
    const { code, stderr } = await home.cli(command.split(' '))
    assert.match(stderr, /`mcp-swarm memory migrate` uses/)
    assert.equal(code, exit, command)
  }
})
