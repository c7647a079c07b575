import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { test } from 'node:test'
import { terminal } from '../../../../src/cli/print.ts'
import type { Answer, GuideAnswer } from '../../../../src/answer/schemas/index.ts'
import { answerForAgent, answerForTerminal } from '../../../../src/answer/render/index.ts'
import { suggestedItems } from '../../../../src/api/operations/changes.ts'
import { realGateway } from '../../../support/real-gateway.ts'

/**
 * Questions as typed into a search engine, each with a word of its fix; an empty word means that nothing is known.
 */
const QUESTIONS: Readonly<Record<string, string>> = {
  EADDRINUSE: 'port 3000',
  'port 3000 already in use': 'port 3000',
  TS2307: 'alias',
  'CORS error': 'CORSMiddleware',
  cors: 'CORSMiddleware',
  'what do I do about CORS?': 'CORSMiddleware',
  'why does docker say permission denied': 'group docker',
  'out of memory': 'more memory',
  'docker permission denied': 'group docker',
  'psycopg2 wheel': 'binary',
  'java version': 'Java 21',
  ERESOLVE: 'React 19',
  'postgres password': 'password',
  'git push rejected': 'rebase',
  error: '',
  'it does not work': '',
  'how do I bake bread': '',
  'rails migration pending': '',
  TS9999: '',
}

test('a few words find fixes that contain them, as possible matches', async () => {
  const bench = realGateway()
  const lines = readFileSync('test/fixtures/fixes.ndjson', 'utf8').trim().split('\n')
  for (const line of lines) assert.equal((await bench.send('POST', '/v1/items', JSON.parse(line))).statusCode, 201)
  for (const [error, word] of Object.entries(QUESTIONS)) {
    const answer = (await bench.send('POST', '/v1/resolve', { error })).json<Answer>()
    assert.equal(answer.verdict, word === '' ? 'nothing' : 'possible', error)
    assert.ok((answer.fixes[0]?.solution?.action ?? '').includes(word), `${error}: ${answer.fixes[0]?.title}`)
  }
  const strict = (await bench.send('POST', '/v1/resolve', { error: 'CORS error', strict: true })).json<Answer>()
  assert.deepEqual([strict.verdict, strict.more], ['nothing', 0])
  const port = { error: 'Error: listen EADDRINUSE: address already in use :::8080' }
  const moved = (await bench.send('POST', '/v1/resolve', port)).json<Answer>()
  const [fix] = moved.fixes
  assert.deepEqual(
    [fix?.band, fix?.adapted?.from, fix?.adapted?.to, fix?.solution?.commands?.[0]?.run],
    ['known', '3000', '8080', 'lsof -ti :8080 | xargs kill'],
  )
  for (const text of [answerForAgent(moved), answerForTerminal(moved, terminal())]) {
    assert.match(text, /adapted: 8080 in place of 3000/i)
    assert.doesNotMatch(text, /8080 instead of/, 'the port is named once')
  }
  const module = { error: "Error: Cannot find module 'lodash'" }
  const other = (await bench.send('POST', '/v1/resolve', module)).json<Answer>()
  assert.deepEqual([other.verdict, other.fixes[0]?.solution?.action], ['possible', 'npm install lodash'])
})

test('the fix for a port comes before one that is adapted to it', async () => {
  const { send } = realGateway()
  const error = (port: number): string => `Error: listen EADDRINUSE: address already in use :::${port}`
  await send('POST', '/v1/items', { error: error(5000), action: 'Turn off AirPlay Receiver' })
  await send('POST', '/v1/items', { error: error(3000), action: 'Run `npx kill-port 3000`' })
  const { fixes } = (await send('POST', '/v1/resolve', { error: error(5000) })).json<Answer>()
  assert.deepEqual(
    fixes.map(({ solution }) => solution?.action),
    ['Turn off AirPlay Receiver', 'Run `npx kill-port 5000`'],
  )
})

test('the terminal suggests no limit that the command refuses', async () => {
  const { send } = realGateway()
  const error = 'Error: the ledger is closed for posting'
  for (let period = 1; period <= 12; period++)
    await send('POST', '/v1/items', { error, action: `Open period ${period}` })
  const shown = async (limit: number): Promise<string> =>
    answerForTerminal((await send('POST', '/v1/resolve', { error, max_fixes: limit })).json<Answer>(), terminal())
  assert.match(await shown(3), /^9 more: --limit 10$/m)
  assert.match(await shown(10), /^2 more$/m)
})

const EMPTY_TABLE = 'FATAL: invoice sync failed: tax service returned an empty rate table'
for (const [what, item] of [
  ['a second fix for an error', { error: EMPTY_TABLE, action: 'Restart the tax service' }],
  ['a note that quotes an error', { kind: 'note', title: 'Billing', text: `We saw "${EMPTY_TABLE}" again in May.` }],
] as const)
  test(`${what} leaves its fix known for another wording`, async () => {
    const { send } = realGateway()
    for (const error of ['disk quota exceeded', 'cannot parse the manifest', 'socket closed by the gateway'])
      await send('POST', '/v1/items', { error: `Error: ${error}`, action: 'Try again' })
    await send('POST', '/v1/items', {
      error: EMPTY_TABLE,
      title: 'Empty rate table from the tax service',
      action: 'Seed the tax rates',
    })
    await send('POST', '/v1/items', item)
    const asked = { error: 'FATAL: invoice sync failed: the tax service returned an empty rate table again' }
    const { fixes } = (await send('POST', '/v1/resolve', asked)).json<Answer>()
    assert.equal(fixes.find(({ solution }) => solution?.action === 'Seed the tax rates')?.band, 'known')
  })

test('a known fix stays known if only its check names another port', async () => {
  const bench = realGateway()
  const error = (port: number): string =>
    `Error: listen EADDRINUSE: address already in use :::${port}\n    at Server.setupListenHandle (node:net:1907:16)`
  await bench.send('POST', '/v1/items', {
    error: error(3000),
    action: 'Stop the server that already listens, it uses the same address.',
    verify: 'nc -z localhost 3000',
  })
  const { fixes, verdict } = (await bench.send('POST', '/v1/resolve', { error: error(8080) })).json<Answer>()
  assert.deepEqual([verdict, fixes[0]?.solution?.verify?.run], ['known', 'nc -z localhost 8080'])
})

test('a forecast names no fix that is not offered', async () => {
  const { send } = realGateway()
  const fix = { error: 'Error: the mixer is gone', action: 'wipe it', applies: { packages: { mixer: '^5' } } }
  const { id } = (await send('POST', '/v1/items', fix)).json<{ readonly id: string }>()
  const forecast = async (): Promise<string> =>
    (await send('POST', '/v1/forecast', { packages: { mixer: { from: '2.1.0', to: '5.0.0' } } })).body
  assert.match(await forecast(), new RegExp(id))
  await send('POST', `/v1/review/${id}`, { accept: false })
  assert.doesNotMatch(await forecast(), new RegExp(id))
})

test('a forecast names no fix for a package of the same name for another language', async () => {
  const { send } = realGateway()
  const error =
    'Traceback (most recent call last):\n  File "app.py", line 1, in <module>\nValueError: the mixer is gone'
  await send('POST', '/v1/items', { error, action: 'wipe it', applies: { packages: { mixer: '^5' } } })
  const packages = { mixer: { from: '2.1.0', to: '5.0.0' } }
  const forecast = async (language: string): Promise<string> =>
    (await send('POST', '/v1/forecast', { packages, language })).body
  assert.match(await forecast('python'), /mixer is gone/)
  assert.match(await forecast('javascript'), /"packages":\[\]/)
})

test('a forecast names the fix that worked, behind newer ones of other projects, for all versions, or untried', async () => {
  const { send } = realGateway()
  const share = async (action: string, mixer: string, more: object = {}): Promise<string> => {
    const fix = { error: `Error: the mixer needs ${action}`, action, applies: { packages: { mixer } }, ...more }
    return (await send('POST', '/v1/items', fix)).json<{ readonly id: string }>().id
  }
  const item = await share('oil', '^5')
  await send('POST', '/v1/outcomes', { item, result: 'worked' })
  for (const letter of 'abcdef') {
    await share(`screw ${letter}`, '^5')
    await share(`belt ${letter}`, '>=1')
    await share(`fuse ${letter}`, '^5', { visibility: 'project', project: 'https://git.example/acme/other' })
  }
  const { body } = await send('POST', '/v1/forecast', { packages: { mixer: { from: '2.1.0', to: '5.0.0' } } })
  assert.match(body, new RegExp(`"fixes":\\[{"id":"${item}"`))
})

test('suggestions continue behind a page of items of other projects', async () => {
  const item = { id: 'k_1', trust: { state: 'offered' } }
  const foreign = { ...item, id: 'k_2', scope: { visibility: 'project', project: 'p_other' } }
  const ask = async (_kind: string, { cursor }: { cursor?: string }) =>
    cursor ? { items: [item], next: null } : { items: [foreign], next: 'more' }
  assert.deepEqual(await Array.fromAsync(suggestedItems(ask as never, {}, ['p_1'])), [item])
})

test("a guide is compared with the system in `env`, or with this machine's for a local caller", async () => {
  const bench = realGateway({ kind: 'socket' })
  const goal = 'Rotate the signing keys of the shop'
  await bench.send('POST', '/v1/items', {
    title: goal,
    guide: { steps: [{ do: 'Run it' }] },
    applies: { os: ['aix'] },
  })
  const band = async (body: object, headers = {}): Promise<unknown> =>
    (await bench.send('POST', '/v1/guide', { goal, ...body }, headers)).json<GuideAnswer>().guide?.band
  const local = { 'mcp-swarm-folder': '.' }
  assert.deepEqual(
    [
      await band({}),
      await band({ env: { os: 'linux' } }),
      await band({}, local),
      await band({ env: { os: 'aix' } }, local),
    ],
    ['known', 'similar', 'similar', 'known'],
  )
})

test('a note about an error is called a note, for people and for agents', async () => {
  const bench = realGateway()
  const error = 'LedgerError: journal checksum mismatch in segment header'
  await bench.send('POST', '/v1/items', { error, text: 'Seen on staging too' })
  const answer = (await bench.send('POST', '/v1/resolve', { error })).json<Answer>()
  for (const text of [answerForTerminal(answer, terminal()), answerForAgent(answer)])
    assert.match(text, /known note/i)
})

test('a question may have an exit code of Windows', async () => {
  const { send } = realGateway()
  for (const exit_code of [9009, -4058, 3_221_225_477])
    assert.equal((await send('POST', '/v1/resolve', { error: 'Error: no ledger', exit_code })).statusCode, 200)
})
