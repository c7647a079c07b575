import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Item } from '../../../../src/knowledge/index.ts'
import { asker, realGateway } from '../../../support/real-gateway.ts'

const [SHOP, BILLING, WIKI] = ['shop', 'billing', 'wiki'].map((name) => `git.example.com/acme/${name}`)
const FIX = {
  source: 'capture',
  error: 'Error: connect ECONNREFUSED 127.0.0.1:5439',
  action: 'Run `make setup`, then `make db`.',
  commands: [{ run: 'make setup' }, { run: 'make db' }],
  project: SHOP,
  origin: { folder: '.' },
} as const

async function shared() {
  const { world } = realGateway()
  const ask = asker(world, 'a')
  const { id } = await ask('share', FIX)
  const answerIn = (project: string | undefined) => {
    world.run(500)
    return ask('resolve', { text: FIX.error, project })
  }
  return { answerIn, ask, id }
}

test('a failure counts in its project, and where nothing else is known, but not at home', async () => {
  const { answerIn, ask } = await shared()
  await ask('outcome', { of: (await answerIn(BILLING)).receipt ?? '', result: 'failed', verified: true })
  const stateIn = async (project: string | undefined) =>
    (await answerIn(project)).fixes.map(({ band, differs, doubt }) => [band, doubt, ...differs].join(' ').trim())
  assert.deepEqual(
    [await stateIn(SHOP), await stateIn(BILLING), await stateIn(WIKI)],
    [['known'], ['unconfirmed failed'], ['unconfirmed failed']],
  )
})

test('an item can be narrowed to a project, and a capture elsewhere does not widen it again', async () => {
  const { answerIn, ask, id } = await shared()
  await ask('widen', { id, visibility: 'project', project: SHOP })
  assert.deepEqual([(await answerIn(SHOP)).fixes[0]?.id, (await answerIn(BILLING)).fixes], [id, []])
  assert.notEqual((await ask('share', { ...FIX, project: BILLING })).id, id)
  assert.equal((await ask('get', id)).scope?.visibility, 'project')
})

test('an edit of commands changes the advice that quotes them, or says that it did not', async () => {
  const { ask, id } = await shared()
  const edit = async (runs: readonly string[], action?: string) => {
    const solution = { commands: runs.map((run) => ({ run })), ...(action && { action }) }
    const { note } = await ask('edit', { id, source: 'cli', patch: { solution } })
    return [(await ask('get', id)).solution?.action, note]
  }
  assert.deepEqual(await edit(['make all']), ['Run `make all`.', null])
  await edit(['make a', 'make b'], 'Run make a first; `make b` needs it.')
  assert.deepEqual(await edit(['make c', 'make d']), ['Run make c first; `make d` needs it.', null])
  assert.match(String((await edit(['make c']))[1]), /still names `make d`/)
})

test('an origin cannot name an option of Git, or a path outside the repository', () => {
  const item = { v: 1, kind: 'fix', title: 'a', provenance: { node: 'a', source: 'api', at: 0 } }
  const isValid = (origin: object): boolean => Item.safeParse({ ...item, origin }).success
  assert.ok(isValid({ folder: '.', files: ['a/b..c.js'], commit: { id: 'a'.repeat(40) } }))
  for (const origin of [
    { commit: { id: '--output=a' } },
    { files: ['a/../../b'] },
    { files: ['/b'] },
    { folder: '..' },
  ])
    assert.ok(!isValid(origin), JSON.stringify(origin))
})
