import assert from 'node:assert/strict'
import { once } from 'node:events'
import { mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { type IncomingMessage, request } from 'node:http'
import { join } from 'node:path'
import { test } from 'node:test'
import { Client, StreamableHTTPClientTransport } from '@modelcontextprotocol/client'
import { StdioClientTransport } from '@modelcontextprotocol/client/stdio'
import { Home, LAUNCHER, type Status, until } from '../support/cli.ts'
import { ACTION, HERE, THERE, UNKNOWN } from '../support/errors.ts'
import { longTest } from '../support/effort.ts'

const JSON_TYPE = { 'content-type': 'application/json' }

async function nodeWithFix(home: Home): Promise<{ url: string; key: string; status: Status }> {
  await home.start('alpha')
  assert.equal((await home.cli(['share', '--action', ACTION], { input: HERE })).code, 0)
  const status = await home.status()
  return { url: status.api.url, key: readFileSync(join(home.dir, 'nodes/alpha/api.key'), 'utf8').trim(), status }
}

test('one node answers over REST, MCP and the bridge', async (t) => {
  const home = new Home(t)
  const { key, status, url } = await nodeWithFix(home)

  await t.test(
    'REST: the unix socket needs no key, 127.0.0.1 does, and every failure is a problem document',
    async () => {
      assert.equal(statSync(status.api.socket).mode & 0o777, 0o600)
      assert.equal(statSync(join(home.dir, 'nodes/alpha/api.key')).mode & 0o777, 0o600)
      const auth = { authorization: `Bearer ${key}` }
      const post = async (
        path: string,
        body: string,
        headers: Record<string, string>,
      ): Promise<{ status: number; type: string; body: Record<string, unknown> }> => {
        const response = await fetch(url + path, { method: 'POST', body, headers })
        return {
          status: response.status,
          type: response.headers.get('content-type') ?? '',
          body: (await response.json()) as Record<string, unknown>,
        }
      }
      const found = await post('/v1/resolve', JSON.stringify({ error: THERE }), { ...JSON_TYPE, ...auth })
      assert.equal(found.status, 200)
      assert.equal(found.body['match'], 'exact')
      assert.deepEqual(
        (await post('/v1/resolve', JSON.stringify({ error: UNKNOWN }), { ...JSON_TYPE, ...auth })).body['fixes'],
        [],
      )
      const structured = {
        report: { type: 'Error', code: 'MODULE_NOT_FOUND', message: "Cannot find module 'left-pad'", tool: 'node' },
      }
      assert.notEqual(
        (await post('/v1/resolve', JSON.stringify(structured), { ...JSON_TYPE, ...auth })).body['match'],
        'none',
      )

      const refused: readonly [number, string, string, string, Record<string, string>][] = [
        [401, 'SWARM_UNAUTHORIZED', '/v1/resolve', '{"error":"x"}', JSON_TYPE],
        [
          401,
          'SWARM_UNAUTHORIZED',
          '/v1/resolve',
          '{"error":"x"}',
          { ...JSON_TYPE, authorization: 'Bearer mcps_00000000_wrong' },
        ],
        [
          403,
          'SWARM_FORBIDDEN',
          '/v1/resolve',
          '{"error":"x"}',
          { ...JSON_TYPE, ...auth, origin: 'https://evil.example' },
        ],
        [400, 'SWARM_BAD_JSON', '/v1/resolve', '{"error":', { ...JSON_TYPE, ...auth }],
        [400, 'SWARM_BAD_INPUT', '/v1/resolve', '{"eror":"x"}', { ...JSON_TYPE, ...auth }],
        [400, 'SWARM_EMPTY_INPUT', '/v1/items', '{"title":"x"}', { ...JSON_TYPE, ...auth }],
        [404, 'SWARM_NOT_FOUND', '/v1/nothing', '{}', { ...JSON_TYPE, ...auth }],
        [405, 'SWARM_METHOD_NOT_ALLOWED', '/v1/status', '{}', { ...JSON_TYPE, ...auth }],
        [415, 'SWARM_MEDIA_TYPE', '/v1/resolve', 'error', { 'content-type': 'text/plain', ...auth }],
      ]
      for (const [code, name, path, body, headers] of refused) {
        const reply = await post(path, body, headers)
        assert.deepEqual(
          [reply.status, reply.type.split(';')[0], reply.body['code']],
          [code, 'application/problem+json', name],
          body.slice(0, 40),
        )
      }
      const wrong = await fetch(`${url}/v1/status`, {
        method: 'POST',
        headers: { ...JSON_TYPE, ...auth },
        body: '{}',
      })
      assert.equal(wrong.headers.get('allow'), 'GET')
      assert.equal((await fetch(`${url}/livez`)).status, 200)
      assert.equal(await statusOfLength(url, auth.authorization, 21 * 1024 * 1024), 413)
    },
  )

  await t.test(
    'an item shared over REST is listed and found by its id, and sharing it again makes no second one',
    async () => {
      const headers = { ...JSON_TYPE, authorization: `Bearer ${key}` }
      const body = JSON.stringify({
        error: 'bash: rg: command not found',
        action: 'apt install ripgrep',
        commands: [{ run: 'apt install ripgrep', risk: 'writes' }],
      })
      const first = await fetch(`${url}/v1/items`, { method: 'POST', headers, body })
      assert.equal(first.status, 201)
      const again = await fetch(`${url}/v1/items`, { method: 'POST', headers, body })
      assert.equal(again.status, 200)
      const { id } = (await again.json()) as { id: string }
      const item = (await (await fetch(`${url}/v1/items/${id}`, { headers })).json()) as {
        solution: { commands: { run: string }[] }
      }
      assert.equal(item.solution.commands[0]?.run, 'apt install ripgrep')
      const { items } = (await (await fetch(`${url}/v1/items?limit=10`, { headers })).json()) as { items: unknown[] }
      assert.equal(items.length, 2)
      assert.equal((await fetch(`${url}/v1/items/k_aaaaaaaaaaaaaaaa`, { headers })).status, 404)
    },
  )

  for (const mode of ['legacy', 'auto'] as const)
    await t.test(`MCP with the official client (${mode}), over standard input and HTTP`, async () => {
      const transports = [
        new StdioClientTransport({ command: LAUNCHER, args: ['mcp'], env: home.env as Record<string, string> }),
        new StreamableHTTPClientTransport(new URL(`${url}/mcp`), {
          requestInit: { headers: { authorization: `Bearer ${key}` } },
        }),
      ]
      for (const transport of transports) {
        const client = new Client(
          { name: 'test', version: '1' },
          mode === 'auto' ? { versionNegotiation: { mode: 'auto' } } : {},
        )
        await client.connect(transport)
        t.after(() => client.close())
        const { tools } = await client.listTools()
        assert.deepEqual(
          tools.map(({ name }) => name),
          ['resolve_error', 'guide_feature', 'report_outcome', 'share_knowledge', 'add_lesson'],
        )
        const found = await client.callTool({ name: 'resolve_error', arguments: { error: THERE } })
        assert.match(JSON.stringify(found.content), /npm install left-pad/)
        assert.equal((found.structuredContent as { match: string }).match, 'exact')
        const kept = await client.callTool({
          name: 'share_knowledge',
          arguments: { error: 'make: cc: No such file or directory', action: 'install a compiler' },
        })
        assert.match((kept.structuredContent as { id: string }).id, /^k_/)
        const refused = await client.callTool({ name: 'share_knowledge', arguments: { title: 'nothing said' } })
        assert.equal(refused.isError, true)
        await client.close()
      }
    })

  await t.test('the bridge answers every line, and ends with its input', async () => {
    const listen = { _meta: { 'io.modelcontextprotocol/protocolVersion': '2026-07-28' }, toolsListChanged: true }
    const lines = [
      'not json',
      // JSON allows the line separators of Unicode in strings.
      '{"jsonrpc":"2.0","id":"a\u2028b","method":"tools/list"}',
      JSON.stringify({ jsonrpc: '2.0', id: 2, method: 'subscriptions/listen', params: listen }),
      `{"jsonrpc":"2.0","id":3,"method":"tools/call","params":{"name":"${'x'.repeat(21 * 1024 * 1024)}"}}`,
    ]
    const { code, stdout } = await home.cli(['mcp'], { input: `${lines.join('\n')}\n` })
    assert.equal(code, 0)
    const answers = stdout
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line) as { id?: unknown; error?: { code: number }; result?: object })
    assert.equal(answers.find(({ id }) => id === null)?.error?.code, -32700)
    assert.ok(answers.find(({ id }) => id === 'a\u2028b')?.result)
    assert.ok(answers.find(({ id }) => id === 3)?.error)
  })
})

/** Announces a body of this length, and returns the status, for which no body is needed. */
async function statusOfLength(url: string, authorization: string, length: number): Promise<number> {
  const call = request(`${url}/v1/resolve`, {
    method: 'POST',
    headers: { ...JSON_TYPE, authorization, 'content-length': String(length) },
  })
  call.on('error', () => {})
  call.flushHeaders()
  const [response] = (await once(call, 'response')) as [IncomingMessage]
  call.destroy()
  return response.statusCode ?? 0
}

test('`mcp-swarm mcp` starts the node when none runs, also below a package of CommonJS', async (t) => {
  const home = new Home(t)
  writeFileSync(join(home.dir, 'package.json'), '{"type": "commonjs"}')
  const client = new Client({ name: 'test', version: '1' })
  await client.connect(
    new StdioClientTransport({ command: LAUNCHER, args: ['mcp'], env: home.env as Record<string, string> }),
  )
  assert.equal((await client.listTools()).tools.length, 5)
  await until('it runs', async () => (await home.cli(['status'])).code === 0)
  await home.cli(['stop'])
  await assert.rejects(
    client.callTool({ name: 'resolve_error', arguments: { error: 'x' } }),
    /api\.sock\. Start it with/,
  )
  await client.close()
})

longTest("a bridge without the user's environment finds the running node", async (t) => {
  const home = new Home(t)
  const user = { HOME: home.dir }
  const started = await home.cli(['start', '--detach', '--name', 'beta', '--name', 'alpha'], { env: user })
  assert.equal(started.code, 0, started.stderr)
  assert.equal(started.stderr.match(/more than once/g)?.length, 1, 'the node repeats no warning of the command')
  const bare = { ...user, MCP_SWARM_STATE_DIR: '', XDG_STATE_HOME: '' }
  const { stderr, stdout } = await home.cli(['mcp'], {
    env: bare,
    input: '{"jsonrpc":"2.0","id":1,"method":"tools/list"}\n',
  })
  assert.match(stdout, /resolve_error/)
  assert.match(stderr, /uses node "alpha" in/)
  assert.notEqual((await home.cli(['status'], { env: bare })).code, 0)
})

longTest(
  'a node in the background keeps neither the folder it was started in nor the keys of other programs',
  async (t) => {
    const home = new Home(t)
    const cwd = join(home.dir, 'task')
    mkdirSync(cwd)
    const env = { ANTHROPIC_API_KEY: 'made-up', MCP_SWARM_ADVISER_KEY: 'made-up' }
    const { node } = await home.json<{ node: { pid: number } }>(['start', '--detach'], { cwd, env })
    rmSync(cwd, { recursive: true })
    const { code, stderr } = await home.cli(['backup', 'a.backup'])
    assert.equal(code, 0, stderr)
    if (process.platform === 'linux')
      assert.deepEqual(readFileSync(`/proc/${node.pid}/environ`, 'utf8').match(/\w+(?==made-up)/g), [
        'MCP_SWARM_ADVISER_KEY',
      ])
  },
)
