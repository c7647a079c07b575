import assert from 'node:assert/strict'
import { chmodSync, chownSync, readFileSync } from 'node:fs'
import { test } from 'node:test'
import { nodePaths, statePaths } from '../../src/common/files/index.ts'
import { Home, type Status, until } from '../support/cli.ts'
import { strangersBackup } from '../support/backups.ts'
import { whyNoOtherUser } from '../support/other-user.ts'

/** Permissions do not apply to root, so the node runs as `nobody`. */
const UID = 65534
const AS_NOBODY = ['setpriv', `--reuid=${UID}`, `--regid=${UID}`, '--clear-groups']
const FIX = { error: "ModuleNotFoundError: No module named 'distutils'" }
const TOOLS = { jsonrpc: '2.0', id: 1, method: 'tools/list' }

test('a node outlasts an unreadable state directory, and says so', { skip: whyNoOtherUser() }, async (t) => {
  const home = new Home(t, AS_NOBODY)
  chownSync(home.dir, UID, UID)
  const paths = nodePaths(statePaths(home.env), 'alpha')
  const node = home.spawn(['start', '--name', 'alpha', '--no-beacon', '--no-mdns'], { MCP_SWARM_STARTER: 'true' })
  await until('it leads', () => node.output().includes('this node leads'))
  const { url } = (await home.status()).api
  const headers = {
    authorization: `Bearer ${readFileSync(paths.apiKey, 'utf8').trim()}`,
    accept: 'application/json, text/event-stream',
    'content-type': 'application/json',
  }
  const post = async (path: string, body: object): Promise<string> =>
    (await fetch(url + path, { method: 'POST', headers, body: JSON.stringify(body) })).text()
  const share = (title: string): Promise<string> => post('/v1/items', { title, text: `a note from ${title}` })
  const status = async (): Promise<Status> => (await fetch(`${url}/v1/status`, { headers })).json() as Promise<Status>
  await share('before')

  chmodSync(home.dir, 0)
  await until('it is degraded', async () => (await status()).stage === 'degraded')
  assert.match((await status()).reason ?? '', /alpha cannot be read: you have no read access/)
  assert.match(await share('meanwhile'), /SWARM_STATE_DIR/)
  // Both load a part of the program from the state directory.
  const [mcp] = await Promise.all([post('/mcp', TOOLS), post('/v1/resolve', FIX)])
  const get = async (path: string): Promise<string> => (await fetch(url + path, { headers })).text()
  const durable = await post('/v1/requests', { kind: 'resolve', input: FIX })
  for (const answer of [mcp, durable, ...(await Promise.all(['/v1/logs', '/v1/audit'].map(get)))])
    assert.match(answer, /SWARM_STATE_DIR.*alpha cannot be read: you have no read access/)
  const page = await (await fetch(url)).text()
  assert.match(page, /SWARM_STATE_DIR/)
  assert.ok(!page.includes(home.dir), page)
  // The threads of the stores look at their files 5 s after the last write.
  const until7s = performance.now() + 7_000
  await until('the stores were idle', () => performance.now() > until7s)

  chmodSync(home.dir, 0o700)
  await until('it serves', async () => (await status()).stage === 'serving')
  assert.match(await share('afterwards'), /"id":"k_/)
  assert.equal((await status()).knowledge.items, 2)
  assert.match(await post('/mcp', TOOLS), /resolve_error/)
  assert.match(await post('/v1/resolve', FIX), /setuptools/)
  assert.match(readFileSync(paths.log, 'utf8'), /alpha cannot be read[^]*alpha can be read again/)

  chmodSync(paths.dir, 0)
  assert.match((await home.cli(['status'])).stderr, /you have no access to \S+alpha/)
  assert.match((await home.cli(['audit', '--name', 'alpha'])).stderr, /you have no access to \S+alpha/)
  assert.match((await home.cli(['status'], { env: { MCP_SWARM_NAME: 'beta' } })).stderr, /"beta" is not running/)
  chmodSync(home.dir, 0)
  node.kill('SIGTERM')
  await until('it has ended', () => node.exitCode !== null)
  assert.equal(node.exitCode, 0, node.output())
})

test("restore says that root's backup cannot be read", { skip: whyNoOtherUser() }, async (t) => {
  const home = new Home(t, AS_NOBODY)
  chownSync(home.dir, UID, UID)
  const file = await strangersBackup(t, home.dir, 1)
  assert.match((await home.cli(['restore', file])).stderr, /cannot be read: you have no read access/)
})
