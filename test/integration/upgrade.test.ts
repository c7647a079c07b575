import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { itemsOf, share } from '../support/backups.ts'
import { Home, until } from '../support/cli.ts'

/** The state directory of two nodes of the last release, written by `scripts/release-state.ts`. */
const STATE = join(import.meta.dirname, '../fixtures/release-state.tar.gz')
const QUIET = ['--no-beacon', '--no-mdns']
const NAMES = ['alpha', 'beta']
const GASKETS = 'Error: the frobnicator is out of gaskets'

interface Facts {
  readonly ids: readonly string[]
  readonly key: string
  readonly edited: string
  readonly memory: string
}

test('a swarm of the last release continues with this one', async (t) => {
  const home = new Home(t)
  execFileSync('tar', ['-xzf', STATE, '--no-same-owner', '-C', home.dir])
  const facts = JSON.parse(readFileSync(join(home.dir, 'facts.json'), 'utf8')) as Facts
  const output = async (name: string, ...args: readonly string[]): Promise<string> =>
    (await home.cli([...args, '--name', name])).stdout
  const [alpha, beta] = await Promise.all(NAMES.map((name) => home.start(name, ...QUIET, '--with', 'memory')))
  assert.ok(alpha && beta)

  await t.test('the nodes keep their identities, and their swarm its settings', async () => {
    assert.deepEqual([alpha.node.id, beta.node.id], facts.ids)
    await until('they are connected', async () => (await home.status('alpha')).swarm.nodes === 2)
    await until('the setting is read', async () =>
      /blue/.test(await output('beta', 'config', 'get', 'x.team', '--swarm')),
    )
  })

  await t.test(
    'items keep their texts and versions, private ones stay private, and deleted ones deleted',
    async () => {
      assert.deepEqual([await itemsOf(home, 'alpha'), await itemsOf(home, 'beta')], [4, 3])
      await until('the fix is found', async () => /order two gaskets/.test(await output('beta', 'resolve', GASKETS)))
      const history = ['knowledge', 'history', facts.edited, '--name', 'beta']
      assert.equal((await home.json<{ versions: readonly object[] }>(history)).versions.length, 2)
      assert.match(await output('alpha', 'export'), /Größe: 大/)
    },
  )

  await t.test('a memory and an API key still work', async () => {
    assert.match(await output('alpha', 'memory', 'show', facts.memory), /Old images/)
    const reply = await fetch(`${alpha.api.url}/v1/items`, { headers: { authorization: `Bearer ${facts.key}` } })
    assert.match(await reply.text(), new RegExp(facts.edited))
  })

  await t.test('a new item reaches the other node', async () => {
    await share(home, 'beta', 'after the upgrade')
    await until('alpha has it', async () => (await itemsOf(home, 'alpha')) === 5)
  })

  await t.test('its backup restores on a new machine', async (t) => {
    const fresh = new Home(t)
    await fresh.start('carl', ...QUIET)
    await fresh.json(['restore', join(home.dir, 'alpha.backup'), '--from-another-swarm', '--private'])
    assert.equal(await itemsOf(fresh, 'carl'), 4)
  })
})
