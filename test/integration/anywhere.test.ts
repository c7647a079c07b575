import assert from 'node:assert/strict'
import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { createServer, request } from 'node:http'
import type { AddressInfo } from 'node:net'
import { dirname, join } from 'node:path'
import { test } from 'node:test'
import { finished, type Finished, Home, LAUNCHER } from '../support/cli.ts'

/* Agents that have only a checkout: its committed settings, its pages, and perhaps the address of the team's node. */

const LOCKED = 'Error: ledger is locked by the nightly job'
const SYSTEM = '/usr/bin:/bin'
const INSTALLED = `${dirname(LAUNCHER)}:${dirname(process.execPath)}:${SYSTEM}`

function checkout(home: Home, files: Readonly<Record<string, string>> = {}): string {
  const shop = join(home.dir, 'shop')
  for (const [name, text] of Object.entries({ Makefile: 'unlock:\nledger:\n', ...files })) {
    mkdirSync(dirname(join(shop, name)), { recursive: true })
    writeFileSync(join(shop, name), text)
  }
  const git = 'git init -q && git remote add origin https://example.org/acme/shop && git add -A'
  execFileSync('sh', ['-c', git], { cwd: shop })
  return shop
}

const failure = (cwd: string, session: string, error = LOCKED): string =>
  JSON.stringify({
    hook_event_name: 'PostToolUseFailure',
    session_id: session,
    cwd,
    tool_name: 'Bash',
    tool_input: { command: 'make test' },
    error,
  })

const rpc = (method: string, params: object = {}): string =>
  `${JSON.stringify({ jsonrpc: '2.0', id: 7, method, params })}\n`

test("a project's files have no path, do nothing without mcp-swarm, and show a page once without a node", async (t) => {
  const home = new Home(t)
  const page = `# The ledger is locked\n\n\`\`\`\n${LOCKED}\n\`\`\`\n\nRelease the lock:\n\n\`\`\`sh\nmake unlock\n\`\`\`\n`
  const shop = checkout(home, { 'docs/troubleshooting.md': page })
  const agents = 'claude codex cursor vscode copilot opencode gemini antigravity qwen cline'.split(' ')
  const options = { cwd: shop, env: { HOME: join(home.dir, 'user'), PATH: INSTALLED } }
  assert.equal((await home.cli(['connect', ...agents, '--scope', 'project', '--no-test'], options)).code, 0)
  const read = (file: string): string => readFileSync(join(shop, file), 'utf8')
  const files = (): readonly string[] =>
    execFileSync('git', ['ls-files', '--others'], { cwd: shop, encoding: 'utf8' }).split('\n').filter(Boolean)
  assert.ok(files().length > 10)
  for (const file of files())
    for (const path of [home.dir, dirname(dirname(LAUNCHER))]) assert.ok(!read(file).includes(path), file)

  const { hooks, permissions } = JSON.parse(read('.claude/settings.json'))
  assert.ok(permissions.allow.includes('mcp__mcp-swarm__resolve_error'))
  const hook = ['sh', '-c', hooks.PostToolUseFailure[0].hooks[0].command]
  const entry = JSON.parse(read('.mcp.json')).mcpServers['mcp-swarm']
  const server = [entry.command, ...entry.args]
  const sh = ([program = '', ...args]: readonly string[], PATH: string, input: string): Promise<Finished> => {
    const child = spawn(program, args, { cwd: shop, env: { ...home.env, ...options.env, PATH } })
    child.stdin.end(input)
    return finished(child)
  }
  assert.deepEqual(await sh(hook, SYSTEM, failure(shop, 'a')), { code: 0, stdout: '', stderr: '' })
  const empty = await sh(server, SYSTEM, rpc('tools/list'))
  assert.deepEqual([JSON.parse(empty.stdout).id, JSON.parse(empty.stdout).result.tools, empty.stderr], [7, [], ''])

  // The plugin and the project have the same hook.
  const both = await Promise.all([1, 2].map(() => sh(hook, INSTALLED, failure(shop, 'a'))))
  const [shown = '', ...more] = both.map(({ stdout }) => stdout).filter(Boolean)
  assert.match(shown, /docs\/troubleshooting\.md.*make unlock/)
  assert.deepEqual(more, [])
  assert.ok(!existsSync(join(home.dir, 'nodes')), 'no node was started')
  const ofPlugin = await home.cli(['mcp', '--unless-connected', 'claude'], { ...options, input: rpc('tools/list') })
  assert.deepEqual(JSON.parse(ofPlugin.stdout).result.tools, [])

  await home.cli(['disconnect'], options)
  assert.deepEqual(files(), [])
})

test("hook and mcp use the node in the environment, and send it none of the machine's values", async (t) => {
  const [team, cloud] = [new Home(t), new Home(t)]
  const { api } = await team.start('alpha')
  const { key } = await team.json<{ key: string }>(['keys', 'new', '--label', 'agent', '--scope', 'contribute'])
  const ofTenant = (name: string): string => `Error: tenant ${name} has no ledger for period 2026-11`
  const noTarget = 'Error: the archive of the ledger is out of date'
  for (const [error, run] of [
    [LOCKED, 'make unlock'],
    [ofTenant('Kowalczyk'), 'make ledger'],
    [noTarget, 'make archive'],
  ] as const)
    await team.ask('/v1/items', { body: { error, action: 'Run it', commands: [{ run }] } })
  let sent = ''
  const proxy = createServer((from, to) => {
    sent += JSON.stringify(from.headers)
    from.on('data', (part: Buffer) => (sent += part.toString()))
    const headers = { ...from.headers, host: new URL(api.url).host }
    const onward = request(
      new URL((from.url ?? '').replace('http://node.invalid', ''), api.url),
      { method: from.method, headers },
      (reply) => reply.pipe(to.writeHead(reply.statusCode ?? 500, reply.headers)),
    )
    from.pipe(onward)
  }).listen(0, '127.0.0.1')
  t.after(() => proxy.close().closeAllConnections())
  await once(proxy, 'listening')
  const SWARM_URL = `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`
  const cwd = checkout(cloud)
  const env = { SWARM_URL, SWARM_API_KEY: key, SHOP_PASSWORD: 'vK3p-Zq81-mmT0' }
  const hook = (session: string, more: object = {}, home = cloud): Promise<Finished> =>
    home.cli(['hook'], {
      cwd,
      env: { ...env, ...more },
      input: failure(cwd, session, `paying Zbigniew Kowalczyk with vK3p-Zq81-mmT0\n${LOCKED}`),
    })

  assert.match((await hook('a')).stdout, /KNOWN FIX.*`make unlock`/)
  const shownFor = async (error: string): Promise<string> =>
    (await cloud.cli(['hook'], { cwd, env, input: failure(cwd, error, error) })).stdout
  const [other, lacking] = await Promise.all([ofTenant('Nowakowski'), noTarget].map(shownFor))
  assert.doesNotMatch(sent, /Zbigniew|Nowakowski/)
  assert.deepEqual([other, lacking], ['', ''])
  assert.match(await shownFor(ofTenant('Kowalczyk')), /`make ledger`/, 'the values are compared on this machine')
  const input = rpc('tools/call', { name: 'resolve_error', arguments: { error: `using vK3p-Zq81-mmT0\n${LOCKED}` } })
  assert.match((await cloud.cli(['mcp'], { cwd, env, input })).stdout, /make unlock/)
  assert.doesNotMatch(sent, /vK3p|SHOP_PASSWORD|mcp-swarm-(?:folder|environment)/)
  assert.ok(!sent.includes(cloud.dir))
  assert.ok(!existsSync(join(cloud.dir, 'nodes')), 'no node was started')
  const behindProxy = { SWARM_URL: 'http://node.invalid', HTTP_PROXY: SWARM_URL, http_proxy: SWARM_URL }
  assert.match((await hook('proxied', behindProxy)).stdout, /`make unlock`/)
  const refused = await hook('b', { SWARM_API_KEY: 'mcps_wrong' })
  assert.deepEqual([refused.code, refused.stdout], [0, ''])
  assert.match(refused.stderr, /does not accept the key in SWARM_API_KEY/)

  sent = ''
  await hook('c', { MCP_SWARM_QUESTIONS: 'local' })
  assert.match((await hook('d', { MCP_SWARM_NAME: 'other' }, team)).stderr, /this machine has the node "alpha"/)
  mkdirSync(join(cwd, '.claude'))
  writeFileSync(join(cwd, '.claude/settings.json'), JSON.stringify({ env: { SWARM_URL } }))
  assert.match((await hook('e')).stderr, /SWARM_URL is ignored, because the project's file .*settings\.json/)
  assert.equal(sent, '')
})
