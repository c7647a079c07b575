import assert from 'node:assert/strict'
import { globSync, readFileSync } from 'node:fs'
import { join, relative } from 'node:path'
import { test } from 'node:test'
import type { RequestMap } from '../../src/node/engine/index.ts'
import { refusal } from '../support/backups.ts'
import { Home, until } from '../support/cli.ts'
import { inSync } from '../support/edits.ts'
import { HERE } from '../support/errors.ts'

type Erased = RequestMap['erase']['reply']

const FLAGS = ['--no-mdns', '--no-beacon']
const BETA = [...FLAGS, '--with', 'memory']

test('erasing items on two nodes', async (t) => {
  const home = new Home(t)
  /** Returns the databases, with their write-ahead logs, that have a text. */
  const filesWith = (text: RegExp): string[] => {
    const files = globSync(join(home.dir, 'nodes/*/*.db{,-wal}')).filter((one) =>
      text.test(readFileSync(one, 'latin1')),
    )
    return [...new Set(files.map((one) => relative(join(home.dir, 'nodes'), one).replace('-wal', '')))].sort()
  }
  const post = <Reply>(name: string, path: string, body: object) => home.ask<Reply>(path, { name, body })
  await home.start('alpha', ...FLAGS)
  await home.start('beta', ...BETA)

  await t.test('a node that was stopped erases when it returns, and nothing brings the texts back', async () => {
    const { id } = await post<{ id: string }>('alpha', '/v1/items', { error: HERE, action: 'Ask zebrafirst for it' })
    await home.json(['knowledge', 'edit', id, '--action', 'Ask zebrasecond for it', '--name', 'alpha'])
    await inSync(home)
    await post('beta', '/v1/outcomes', { item: id, result: 'worked', note: 'zebranote helped' })
    await post('beta', '/v1/resolve', { error: HERE })
    await post('beta', '/v1/requests', { kind: 'resolve', input: { error: HERE } })
    await until('each database has a text', () => filesWith(/zebra/).length === 7)
    await inSync(home)
    const backup = join(home.dir, 'earlier.backup')
    await post('alpha', '/v1/backups', { file: backup })
    await home.cli(['stop', '--name', 'beta'])

    const erase = ['knowledge', 'delete', id, '--erase', '--name', 'alpha']
    assert.match(await refusal(home, erase), /this would erase ".+" for good on every node[\s\S]*--yes/)
    assert.match((await home.cli([...erase, '--yes'])).stdout, /^erased k_\w+\n {2}not yet on beta: offline/)
    assert.deepEqual(filesWith(/zebra/), [
      'beta/knowledge.db',
      'beta/memory.db',
      'beta/requests.db',
      'beta/search.db',
    ])

    await home.start('beta', ...BETA)
    await until('beta has erased it', async () => {
      return (await post<Erased>('alpha', `/v1/items/${id}/erase`, {})).pending.length === 0
    })
    assert.deepEqual(filesWith(/zebra/), [])
    assert.match((await home.cli([...erase, '--yes'])).stdout, /was erased already\n {2}every node has erased it/)
    assert.match(await refusal(home, ['knowledge', 'restore', id, '--name', 'beta']), /was erased/)
    await post('beta', '/v1/restore', { file: backup })
    await inSync(home)
    assert.deepEqual(filesWith(/zebra/), [])
  })

  await t.test('many items in a row leave the other node, and stay as private ones', async () => {
    const ids: string[] = []
    for (let at = 0; at < 40; at++) {
      const note = { title: `okapi${at}`, text: `okapi${at} `.repeat(1 + ((at * 37) % 150)) }
      ids.push((await post<{ id: string }>('alpha', '/v1/items', note)).id)
    }
    await inSync(home)
    const erase = (id = '', wait = true) =>
      post<Erased>('alpha', `/v1/items/${id}/erase`, { keep_private: true, wait })
    for (const id of ids) assert.equal((await erase(id, false)).kept, true)
    await until('beta has erased them', async () => (await erase(ids.at(-1))).pending.length === 0)
    assert.deepEqual(filesWith(/okapi/), ['alpha/knowledge.db', 'alpha/search.db'])
    assert.deepEqual(
      [(await home.status('alpha')).knowledge.items, (await home.status('beta')).knowledge.items],
      [40, 0],
    )
  })
})
