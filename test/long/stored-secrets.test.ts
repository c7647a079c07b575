import assert from 'node:assert/strict'
import { join } from 'node:path'
import { test } from 'node:test'
import { makeDirectory } from '../../src/common/files/index.ts'
import { openKnowledgeStore } from '../../src/node/storage/index.ts'
import { Home, until } from '../support/cli.ts'
import { draft, openRawStore } from '../support/memories.ts'
import { Postgres, whyNoPostgres } from '../support/postgres.ts'
import { commit, revision, someItem } from '../support/storage.ts'

const TOKEN = `npm_${'a1B2'.repeat(9)}`
const note = (text: string): string =>
  JSON.stringify({ v: 1, kind: 'note', title: 'Registry', text, provenance: { node: 'old', source: 'cli', at: 0 } })

test('doctor names the items in which a secret is stored, until they are deleted', async (t) => {
  const home = new Home(t)
  makeDirectory(join(home.dir, 'nodes/alpha'))
  const store = openKnowledgeStore({ file: join(home.dir, 'nodes/alpha/knowledge.db'), clock: Date })
  await store.open()
  const [current, edited] = [someItem(1), someItem(2)]
  await commit(store, [
    revision({ seq: 1, item: current, body: note(`use ${TOKEN}`) }),
    revision({ seq: 2, item: edited, body: note(`or ${TOKEN}`) }),
    revision({ seq: 3, item: edited, body: note('clean') }),
    revision({ seq: 4, body: note('ask ana@shop.example') }),
  ])
  await store.close()
  await home.start('alpha')
  assert.equal((await home.cli(['share', '--text', `redacted on write: ${TOKEN}`])).code, 0)
  const doctor = async (): Promise<string> => (await home.cli(['doctor'])).stdout
  const before = await doctor()
  assert.match(before, new RegExp(`! secrets .*2 items: ${current}, ${edited}\\n.*knowledge delete ID`))
  assert.ok(!before.includes(TOKEN))
  for (const id of [current, edited]) await home.cli(['knowledge', 'delete', id, '--yes'])
  assert.match(await doctor(), /✓ secrets +none found in 2 versions of items\n/)
})

test('doctor --secrets names the items whose error has a likely secret', async (t) => {
  const home = new Home(t)
  makeDirectory(join(home.dir, 'nodes/alpha'))
  const store = openKnowledgeStore({ file: join(home.dir, 'nodes/alpha/knowledge.db'), clock: Date })
  await store.open()
  const error = { sample: "KeyError: 'q7Zk2Lm9XwR4tYb8'" }
  await commit(store, [
    revision({ seq: 1, item: someItem(1), body: JSON.stringify({ ...JSON.parse(note('old')), error }) }),
  ])
  await store.close()
  await home.start('alpha')
  assert.equal((await home.cli(['share', '--error', error.sample, '--action', 'Use the name.'])).code, 0)
  const { stdout } = await home.cli(['doctor', '--secrets'])
  assert.match(stdout, new RegExp(`! secrets +likely, and not hidden, in the error of 1 item: ${someItem(1)}\\n`))
})

/** Runs the node once before it opens its memory: a folder with only that file counts as the user's, and is refused. */
async function memoryOfStoppedNode(home: Home): ReturnType<typeof openRawStore> {
  await home.start('alpha')
  await home.cli(['stop'])
  return openRawStore({ url: '', file: join(home.dir, 'nodes/alpha/memory.db') })
}

test('doctor names the memories in which a secret is stored, and no export has it', async (t) => {
  const home = new Home(t)
  const store = await memoryOfStoppedNode(home)
  await store.put(draft({ questionId: 'login', question: `does ${TOKEN} work` }))
  await store.put(draft({ questionId: 'clean', question: 'which port' }))
  await store.close()
  await home.start('alpha', '--with', 'memory')
  const doctor = async (): Promise<string> => (await home.cli(['doctor'])).stdout
  assert.match(await doctor(), /! memory secrets .*1 memory: login\n.*memory forget ID/)
  const { stdout } = await home.cli(['memory', 'export'])
  assert.ok(stdout.includes('login') && !stdout.includes(TOKEN))
  await home.cli(['memory', 'forget', 'login'])
  assert.match(await doctor(), /✓ memory secrets +none found in 1 version of memories\n/)
})

test('doctor names a memory whose id is a token', async (t) => {
  const home = new Home(t)
  const store = await memoryOfStoppedNode(home)
  await store.put(draft({ questionId: TOKEN, question: 'which port' }))
  await store.close()
  await home.start('alpha', '--with', 'memory')
  assert.match((await home.cli(['doctor'])).stdout, new RegExp(`! memory secrets .*1 memory: ${TOKEN}`))
})

test('doctor searches a memory on PostgreSQL', { skip: whyNoPostgres() }, async (t) => {
  const home = new Home(t)
  const server = await Postgres.start(t)
  const env = { MCP_SWARM_MEMORY_URL: server.url(await server.database()) }
  const store = await openRawStore({ url: env.MCP_SWARM_MEMORY_URL, file: '' })
  await store.put(draft({ questionId: 'login', question: `does ${TOKEN} work` }))
  await store.put(draft({ questionId: 'theirs', question: `and ${TOKEN}`, visibility: 'private' }))
  await store.close()
  await home.startWith(env, 'alpha', '--with', 'memory')
  await until('it is reached', async () => (await home.cli(['memory', 'status'])).code === 0)
  assert.match((await home.cli(['doctor'], { env })).stdout, /! memory secrets .*1 memory: login\n.*memory forget ID/)
  assert.match((await home.cli(['doctor'])).stdout, /memory secrets +not searched.*MCP_SWARM_MEMORY_URL/)
})
