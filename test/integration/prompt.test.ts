import assert from 'node:assert/strict'
import { once } from 'node:events'
import { readdirSync, readFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { test } from 'node:test'
import { Home, until } from '../support/cli.ts'
import { commitEndpoints } from '../support/shop-history.ts'
import { scratch } from '../support/storage.ts'

/** A word that only the prompts have. */
const PRIVATE = 'zanzibar'
const ENDPOINT = `Good morning! Could you add an endpoint for ${PRIVATE}? It is urgent.`

const promptIn =
  (home: Home, cwd: string) =>
  async (prompt: string, session = 's') => {
    const body = { hook_event_name: 'UserPromptSubmit', session_id: session, cwd, prompt }
    return JSON.stringify(await home.ask('/v1/hooks', { body }))
  }

test("a task gets the team's precedent or guide once, and the node keeps nothing of the prompt", async (t) => {
  const [home, cwd] = [new Home(t), scratch(t)]
  commitEndpoints(cwd)
  await home.start('a')
  const prompt = promptIn(home, cwd)
  const guide = { steps: [{ do: 'Create the key in the vault' }] }
  const title = 'Replace the signing key of webhooks'
  await home.ask('/v1/items', { body: { kind: 'guide', title, guide } })

  await until('the precedent is shown', async () => (await prompt(ENDPOINT)).includes(`routes/${PRIVATE}.js`))
  assert.doesNotMatch(await prompt(ENDPOINT), /additionalContext/)
  assert.doesNotMatch(await prompt(`What is ${PRIVATE}?`, 'other'), /additionalContext/)
  assert.doesNotMatch(await prompt(`Translate the ${PRIVATE} manual`, 'other'), /additionalContext/)
  const task = `Please replace the signing key of webhooks, for ${PRIVATE}.`
  await until('the guide is shown', async () => (await prompt(task)).includes(title))

  await home.cli(['stop'])
  const files = readdirSync(home.dir, { recursive: true, withFileTypes: true }).filter(
    // Other tests share the copy of the program.
    (one) => one.isFile() && !one.parentPath.startsWith(join(home.dir, 'program')),
  )
  const having = (word: string): readonly string[] =>
    files.map(({ name, parentPath }) => join(parentPath, name)).filter((file) => readFileSync(file).includes(word))
  assert.notDeepEqual(having('webhooks'), [])
  assert.deepEqual(having(PRIVATE), [])
})

test('a prompt gets the guides of the team, and reaches neither the adviser nor the embeddings', async (t) => {
  const [home, cwd] = [new Home(t), scratch(t)]
  let received = ''
  await using server = createServer(async (request, response) => {
    const body = await text(request)
    received += body
    response.writeHead(400).end()
  }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/v1`
  const env = ['ADVISER', 'EMBEDDINGS'].flatMap((name) => [
    [`MCP_SWARM_${name}_URL`, url],
    [`MCP_SWARM_${name}_MODEL`, 'words'],
  ])
  commitEndpoints(cwd)
  await home.startWith(Object.fromEntries(env), 'a')

  await until('the precedent is shown', async () => (await promptIn(home, cwd)(ENDPOINT)).includes('openapi.yaml'))
  const title = 'Replace the signing key of webhooks'
  await home.ask('/v1/items', { body: { kind: 'guide', title, guide: { steps: [{ do: 'Create the key' }] } } })
  const task = `Please replace the signing key of webhooks, for ${PRIVATE}.`
  await until('the guide is shown', async () => (await promptIn(home, cwd)(task)).includes(title))
  await promptIn(home, cwd)(`Translate the ${PRIVATE} manual`)
  await home.ask('/v1/guide', { body: { goal: 'paint the fence' } })
  assert.match(received, /fence/)
  assert.ok(!received.includes(PRIVATE))

  await home.ask('/v1/guide', { body: { goal: 'paint the door' } })
  const { stdout } = await home.cli(['doctor'])
  assert.match(stdout, /! adviser +2 requests in a row failed.*answered 400\n +→ Check adviser\.model/)
})
