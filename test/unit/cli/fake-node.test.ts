import assert from 'node:assert/strict'
import { execFile, execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import {
  existsSync,
  globSync,
  readFileSync,
  rmSync,
  mkdirSync,
  realpathSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { createServer, type RequestListener } from 'node:http'
import type { AddressInfo } from 'node:net'
import { dirname, join } from 'node:path'
import { json } from 'node:stream/consumers'
import { test, type TestContext } from 'node:test'
import { promisify } from 'node:util'
import { makeDirectory, nodePaths, statePaths } from '../../../src/common/files/index.ts'
import { finished, Home, LAUNCHER, until } from '../../support/cli.ts'
import { longTest } from '../../support/effort.ts'
import { cloneOf } from '../../support/projects.ts'

/** Returns a home in which a function answers in place of a node. */
async function homeWith(t: TestContext, answer: RequestListener, lock: object = { pid: process.pid }): Promise<Home> {
  const home = new Home(t)
  const paths = nodePaths(statePaths({}, join(home.dir, 'state')), 'atlas')
  makeDirectory(paths.dir)
  writeFileSync(paths.lock, JSON.stringify(lock))
  const server = createServer(answer).listen(paths.socket)
  t.after(() => server.close().closeAllConnections())
  await once(server, 'listening')
  return home
}
const NODE = ['--state-dir', 'state', '--name', 'atlas']
const BEHIND = '{"swarm":{},"knowledge":{"missing":500}}'

test('compare says why it has no runs: capture is off, or other machines are not asked', async (t) => {
  const nothing = { fails: 0, passes: 0, recorded: true, differences: [], missing: [] }
  const home = await homeWith(t, ({ url }, reply) =>
    reply.end(JSON.stringify(url === '/v1/status' ? { questions: 'local' } : nothing)),
  )
  writeFileSync(join(home.dir, '.mcp-swarm.yaml'), 'capture: off\n')
  const { stderr, stdout } = await home.cli(['compare', ...NODE, '--', 'make'])
  assert.equal(stdout, 'make has no recorded run in this project on this machine\n')
  assert.match(stderr, /capture is turned off by .*\.mcp-swarm\.yaml\nother machines were not asked/)
})

longTest('a command that the running release lacks suggests a restart', async (t) => {
  const problem = { code: 'SWARM_NOT_FOUND', detail: 'there is no address /v1/report' }
  const home = await homeWith(t, (_request, reply) => reply.writeHead(404).end(JSON.stringify(problem)))
  const { code, stderr } = await home.cli(['report', ...NODE])
  assert.match(stderr, /runs another release.*\n.*mcp-swarm restart --name atlas/)
  assert.equal(code, 4)
})

test('bugreport asks for a name if several nodes run', async (t) => {
  const home = await homeWith(t, (_request, reply) => reply.end())
  const other = nodePaths(statePaths({}, join(home.dir, 'state')), 'borealis')
  makeDirectory(other.dir)
  writeFileSync(other.lock, JSON.stringify({ pid: process.pid }))
  const { stderr } = await home.cli(['bugreport', 'report.txt', '--state-dir', 'state'])
  assert.match(stderr, /several nodes run on this machine: atlas, borealis/)
  assert.ok(!existsSync(join(home.dir, 'report.txt')))
})

/** Runs `learn --yes` in a repository with one fix, beside a node that refuses to save it. */
async function learnt(t: TestContext, settings: string, folder = '.') {
  const home = await homeWith(t, ({ url }, reply) => {
    const fixes = [{ starter: true, solution: { action: 'Check the options.' } }]
    if (url === '/v1/resolve')
      return reply.end(JSON.stringify({ verdict: 'known', fixes, problem: { message: 'zork' } }))
    return reply.writeHead(400).end('{"code":"SWARM_BAD_INPUT","detail":"no project is given"}')
  })
  const git = (...args: string[]) =>
    execFileSync('git', ['-c', 'user.name=a', '-c', 'user.email=a@example.org', ...args], { cwd: home.dir })
  git('init', '-q')
  for (const setting of ['', '"zork": true\n']) {
    writeFileSync(join(home.dir, 'tsconfig.json'), `{\n${setting}}\n`)
    git('add', 'tsconfig.json')
    git('commit', '-qm', 'fix\n\nerror TS9999: The option zork must be set.')
  }
  mkdirSync(join(home.dir, folder), { recursive: true })
  writeFileSync(join(home.dir, folder, '.mcp-swarm.yaml'), settings)
  return home.cli(['learn', '--yes', ...NODE], { env: { HOME: join(home.dir, '../no-such-home') } })
}

longTest('forecast asks about every changed package, also across a change of the package manager', async (t) => {
  const sizes: number[] = []
  const home = await homeWith(t, (request, reply) => {
    if (request.url === '/v1/status') return void reply.end(BEHIND)
    void json(request).then((body) => {
      sizes.push(Object.keys((body as { packages: object }).packages).length)
      return reply.end('{"packages":[],"missing":[]}')
    })
  })
  const git = (...args: string[]) =>
    execFileSync('git', ['-c', 'user.name=a', '-c', 'user.email=a@example.org', ...args], { cwd: home.dir })
  const names = Array.from({ length: 310 }, (_, at) => `p${at}`)
  git('init', '-q')
  writeFileSync(join(home.dir, 'yarn.lock'), names.map((name) => `${name}@^1:\r\n  version "1.0.0"\r\n`).join(''))
  git('add', 'yarn.lock')
  git('commit', '-qm', 'start')
  rmSync(join(home.dir, 'yarn.lock'))
  writeFileSync(
    join(home.dir, 'bun.lock'),
    JSON.stringify({ packages: Object.fromEntries(names.map((name) => [name, [`${name}@2.0.0`]])) }, null, 2),
  )
  git('add', 'bun.lock')
  const { stderr, stdout } = await home.cli(['forecast', ...NODE])
  assert.match(stdout + stderr, /^310 packages changed.*\n.*still lacks 500 changes/)
  assert.deepEqual(sizes, [300, 10])
})

longTest("forecast takes the project's own version in yarn.lock from package.json", async (t) => {
  let asked: unknown
  const home = await homeWith(t, async (request, reply) => {
    if (request.url === '/v1/status') return void reply.end(BEHIND)
    asked = await json(request)
    reply.end('{"packages":[],"missing":[]}')
  })
  const write = (own: string): void => {
    const entries = [...new Set([own, '6', '7'])].map((major) => `a@^${major}:\n  version "${major}.0.0"\n`)
    writeFileSync(join(home.dir, 'yarn.lock'), entries.join('\n'))
    writeFileSync(join(home.dir, 'package.json'), `{"dependencies":{"a":"^${own}"}}`)
  }
  write('5')
  const commit =
    'git init -q && git add yarn.lock package.json && git -c user.name=a -c user.email=a@example.org commit -qm start'
  execFileSync('sh', ['-c', commit], { cwd: home.dir })
  write('7')
  await home.cli(['forecast', ...NODE])
  assert.deepEqual(asked, { language: 'javascript', packages: { a: { from: '5.0.0', to: '7.0.0' } } })
})

longTest('forecast asks about each language, and about nested copies', async (t) => {
  const asked: unknown[] = []
  const home = await homeWith(t, (request, reply) => {
    if (request.url === '/v1/status') return void reply.end(BEHIND)
    void json(request).then((body) => {
      asked.push(body)
      reply.end('{"packages":[],"missing":[]}')
    })
  })
  const git = (...args: string[]) =>
    execFileSync('git', ['-c', 'user.name=a', '-c', 'user.email=a@example.org', ...args], { cwd: home.dir })
  const write = (version: string): void => {
    const packages = {
      'node_modules/redis': { version: '3.0.0' },
      'node_modules/a/node_modules/redis': { version },
    }
    writeFileSync(join(home.dir, 'package-lock.json'), JSON.stringify({ packages }))
    writeFileSync(join(home.dir, 'requirements.txt'), `redis==${version}\n`)
  }
  git('init', '-q')
  write('4.0.0')
  git('add', 'package-lock.json', 'requirements.txt')
  git('commit', '-qm', 'start')
  write('5.0.0')
  assert.match((await home.cli(['forecast', ...NODE])).stdout, /^2 packages changed/)
  const packages = { redis: { from: '4.0.0', to: '5.0.0' } }
  assert.deepEqual(asked, [
    { packages, language: 'javascript' },
    { packages, language: 'python' },
  ])
})

longTest('forecast counts no downgrade when one of two copies of a package comes or goes', async (t) => {
  const home = new Home(t)
  const one = 'a@^1:\n  version "1.0.0"\n'
  writeFileSync(join(home.dir, 'old'), `${one}a@^2:\n  version "2.0.0"\nb@^2:\n  version "2.0.0"\n`)
  writeFileSync(join(home.dir, 'yarn.lock'), `${one}b@^1:\n  version "1.0.0"\nb@^2:\n  version "2.0.0"\n`)
  assert.equal((await home.cli(['forecast', 'old', 'yarn.lock'])).stdout, '0 packages changed\n')
})

longTest('forecast says that Git is missing', async (t) => {
  const { stderr } = await new Home(t).cli(['forecast'], { env: { PATH: dirname(process.execPath) } })
  assert.match(stderr, /Git is not installed/)
})

longTest('the deletion of a private item does not speak of other nodes', async (t) => {
  const deleted = { changed: true, counts: true, follows: ['da50'], note: null, visibility: 'private' }
  const home = await homeWith(t, (_request, reply) => reply.end(JSON.stringify(deleted)))
  const { stderr } = await home.cli(['knowledge', 'delete', 'k_aaaaaaaaaaaaaaaa', '--yes', ...NODE])
  assert.equal(stderr, '  undo: mcp-swarm knowledge restore k_aaaaaaaaaaaaaaaa da50\n')
})

longTest('personality names a personality of this node that does not exist', async (t) => {
  const voices = { agents: {}, projects: {}, swarm: null, node: 'mentr', counts: { name: 'neutral', by: 'default' } }
  const body = JSON.stringify({ ...voices, personalities: [], settings: [] })
  const home = await homeWith(t, (_request, reply) => reply.end(body))
  assert.match((await home.cli(['personality', ...NODE])).stderr, /this node .*: mentr \(does not exist\)/)
})

longTest('restore says that the purges of another swarm do not apply', async (t) => {
  const restored = { swarm: 'old', node: { name: 'beta' }, added: 1, known: 0, refused: 0, items: 1 }
  const home = await homeWith(t, ({ url }, reply) =>
    reply.end(JSON.stringify(url === '/v1/restore' ? restored : { swarm: { fingerprint: 'new' } })),
  )
  assert.match((await home.cli(['restore', 'a.backup', ...NODE])).stderr, /another swarm.* purges, .*do not apply/)
})

test('bench does not ask about the error of a private item', async (t) => {
  const items = [{ error: { sample: 'the vault is sealed' }, scope: { visibility: 'private' } }]
  const home = await homeWith(t, (_request, reply) => reply.end(JSON.stringify({ items, nodes: [] })))
  const { stdout } = await home.cli(['bench', '--seconds', '1', '--json', ...NODE])
  assert.match(stdout, /"known_errors": ?0/)
})

test('learn skips a folder in which capture is off', async (t) => {
  const { code, stderr, stdout } = await learnt(t, 'capture: off')
  assert.equal(code, 0)
  assert.match(stdout, /^0 fixes found/)
  assert.match(stderr, /^skipped .*: capture is off/)
})

longTest('learn names a folder whose fix cannot be saved, and goes on', async (t) => {
  const { code, stderr } = await learnt(t, '')
  assert.equal(code, 0)
  assert.match(stderr, /^skipped .*: no project is given/)
})

longTest('learn saves a fix for each project in which it was found, also beside another known fix', async (t) => {
  const known = ['make unseal']
  const saved: unknown[] = []
  const home = await homeWith(t, (request, reply) => {
    void json(request).then((body) => {
      const general = [{ kind: 'note' }, { starter: true, solution: { action: 'Check the path.' } }]
      const fixes = [...general, ...known.map((run) => ({ solution: { commands: [{ run }] } }))]
      if (request.url === '/v1/items') saved.push((body as { project: string }).project.split('/').at(-1))
      return reply.end(
        JSON.stringify({
          id: 'k_1',
          duplicate: saved.length > 1,
          verdict: 'known',
          fixes,
          problem: { message: 'sealed' },
        }),
      )
    })
  })
  makeDirectory(join(home.dir, '.claude/projects/a'))
  for (const name of ['shop', 'blog']) {
    const cwd = cloneOf(name, home)
    const lines = ['make', 'make ledger', 'make'].flatMap((command, id) =>
      [
        { type: 'tool_use', id, name: 'Bash', input: { command } },
        { type: 'tool_result', tool_use_id: id, content: id ? '' : 'Exit code 2\nError: sealed', is_error: !id },
      ].map((part) => JSON.stringify({ cwd, timestamp: `2026-12-22T05:0${id}:00Z`, message: { content: [part] } })),
    )
    writeFileSync(join(home.dir, `.claude/projects/a/${name}.jsonl`), `${lines.join('\n')}\n`)
  }
  const learn = async (): Promise<string> =>
    (await home.cli(['learn', '--yes', ...NODE], { env: { HOME: home.dir } })).stdout
  assert.match(await learn(), /^1 fix found[^]*kept 1 fix: k_1\n/)
  assert.equal(new Set(saved).size, 2)
  assert.match(await learn(), /nothing was saved/)
  known.push('make ledger')
  assert.match(await learn(), /^0 fixes found.*; 1 known already/)
})

test('the bridge uses a node of another container, and starts none', async (t) => {
  const answer = '{"jsonrpc":"2.0","id":1,"result":{}}'
  const home = await homeWith(t, (_, reply) => reply.end(answer), {
    pid: 1,
    started: 'elsewhere',
    namespace: 'pid:[1]',
  })
  const input = '{"jsonrpc":"2.0","id":1,"method":"tools/call","params":{"name":"resolve_error"}}\n'
  const { stderr, stdout } = await home.cli(['mcp', ...NODE], { input })
  assert.deepEqual([stdout, stderr], [`${answer}\n`, ''])
})

test('the bridge sends a call again while the node is overloaded, but not for ever', async (t) => {
  const tries = { 1: 0, 2: 0 }
  const home = await homeWith(t, async (request, reply) => {
    const { id } = (await json(request)) as { id: 1 | 2 }
    if (++tries[id] === 3 && id === 1) reply.end('{"id":1,"result":{}}')
    else reply.writeHead(503, { 'retry-after': '0' }).end('{"code":"SWARM_OVERLOADED","detail":"too many"}')
  })
  const input = '{"id":1,"method":"tools/call"}\n{"id":2,"method":"tools/call"}\n'
  const { stdout } = await home.cli(['mcp', ...NODE], { input })
  assert.match(stdout, /"id":1,"result"/)
  assert.match(stdout, /"id":2,"error".*too many/)
  assert.deepEqual(tries, { 1: 3, 2: 4 })
})

longTest('the bridge subscribes to changes of the tools again after the node was stopping', async (t) => {
  let subscriptions = 0
  const home = await homeWith(t, ({ headers }, reply) => {
    if (headers['mcp-method'] !== 'subscriptions/listen') reply.writeHead(202).end()
    else if (++subscriptions === 1) reply.writeHead(503).end('{"code":"SWARM_STOPPING"}')
    else reply.writeHead(200, { 'content-type': 'text/event-stream' }).write('\n')
  })
  const child = spawn(LAUNCHER, ['mcp', ...NODE], { cwd: home.dir, env: home.env })
  t.after(() => child.kill())
  child.stdin.write('{"jsonrpc":"2.0","method":"notifications/initialized"}\n')
  const [printed] = await once(child.stdout, 'data', { signal: AbortSignal.timeout(20_000) })
  assert.match(String(printed), /tools\/list_changed/)
})

test("an agent's goal gets the stack of its project, or only the versions of what it names", async (t) => {
  const stacks: unknown[] = []
  const home = await homeWith(t, (request, reply) => {
    void json(request).then((body) => {
      const { id, params } = body as { id: number; params: { arguments: { stack: unknown } } }
      stacks[id] = params.arguments.stack
      return reply
        .setHeader('content-type', 'application/json')
        .end(JSON.stringify({ jsonrpc: '2.0', id, result: {} }))
    })
  })
  writeFileSync(join(home.dir, 'requirements.txt'), 'django==5.2\n')
  const calls = [undefined, [], ['go'], ['Django']].map((stack, id) => {
    const params = { name: 'guide_feature', arguments: { goal: 'add a login', stack } }
    return `${JSON.stringify({ jsonrpc: '2.0', id, method: 'tools/call', params })}\n`
  })
  await home.cli(['mcp', ...NODE], { input: calls.join('') })
  assert.deepEqual(stacks, [['python', 'django@5'], ['python', 'django@5'], ['go'], ['Django', 'django@5']])
})

for (const verb of ['run', 'ci'])
  test(`${verb} ends at SIGTERM while it waits for the fix, with the exit code of its command`, async (t) => {
    const asked = Promise.withResolvers<void>()
    const home = await homeWith(t, ({ url }) => ['/v1/resolve', '/v1/runs'].includes(url ?? '') && asked.resolve())
    const child = home.spawn([verb, ...NODE, '--', 'sh', '-c', 'echo "Error: boom"; exit 3'])
    await asked.promise
    child.kill('SIGTERM')
    assert.deepEqual(await once(child, 'close'), [3, null])
    assert.equal(child.output(), 'Error: boom\n')
  })

longTest('resolve and mcp work in a folder that was deleted, and other commands name it', async (t) => {
  const home = await homeWith(t, (_request, reply) => reply.end('{"fixes":[{}]}'))
  const inDeleted = async (command: string): Promise<string> => {
    const line = `mkdir gone && cd gone && rmdir ../gone && ${command} --state-dir "$1/state" --name atlas`
    return (await promisify(execFile)('sh', ['-c', line, LAUNCHER, home.dir], { cwd: home.dir, env: home.env }))
      .stdout
  }
  assert.equal(await inDeleted('"$0" resolve --json zork'), '{"fixes":[{}]}\n')
  assert.equal(await inDeleted(`echo '{"id":1,"method":"tools/call"}' | "$0" mcp`), '{"fixes":[{}]}\n')
  await assert.rejects(inDeleted('"$0" guide zork'), /error: the current folder was deleted/)
  await assert.rejects(inDeleted(`"$0" ci -- sh -c 'echo zork; exit 3'`), /ci: the current folder was deleted/)
})

test('mcp skips a byte order mark, and refuses a line that is null instead of crashing', async (t) => {
  const { stdout } = await new Home(t).cli(['mcp'], { input: '\uFEFFnull\n' })
  assert.match(stdout, /"id":null,"error":\{"code":-32600/)
})

test('export leaves an existing FILE.part alone', async (t) => {
  const home = await homeWith(t, (_request, reply) => reply.end('{}\n'))
  writeFileSync(join(home.dir, 'all.jsonl.part'), 'mine')
  await home.cli(['export', 'all.jsonl', ...NODE])
  const texts = ['all.jsonl', 'all.jsonl.part'].map((name) => readFileSync(join(home.dir, name), 'utf8'))
  assert.deepEqual(texts, ['{}\n', 'mine'])
})

longTest('errors of the local node do not call it "undefined"', async (t) => {
  const home = await homeWith(t, (_request, reply) => reply.writeHead(401).end('{}'))
  const { stderr } = await home.cli(['ci', ...NODE, '--', 'sh', '-c', 'echo zork; exit 1'])
  assert.match(stderr, /the node of this machine does not accept/)
})

test('run reports a command that cannot be started with the exit code of a shell', async (t) => {
  const home = new Home(t)
  writeFileSync(join(home.dir, 'file'), '')
  assert.equal((await home.cli(['run', '--', ''])).code, 127)
  assert.equal((await home.cli(['run', '--', 'file/program'])).code, 126)
})

longTest('folders add quotes the name in its hint', async (t) => {
  const folder = { name: 'my notes', path: '/notes', files: 0, machines: [], secrets: [], problems: [] }
  const home = await homeWith(t, (_request, reply) => reply.end(JSON.stringify(folder)))
  assert.match((await home.cli(['folders', 'add', '.', '--as', 'my notes', ...NODE])).stderr, /--as 'my notes' --key/)
  writeFileSync(join(home.dir, 'key'), 'folders-1')
  const { stderr } = await home.cli(['folders', 'add', '.', '--as', 'my notes', '--key', 'key', ...NODE])
  assert.match(stderr, /No connected machine with this key shares "my notes"/)
})

longTest(
  'while the memory is down, an import says that its lines wait, and the status shows no old count',
  async (t) => {
    const facts = { version: 'PostgreSQL', place: 'db', memories: 0, bytes: null, spaces: [], migration: 1 }
    const memory = { state: 'down', queued: 1, lost: 0, latency_ms: { read: null, write: null }, facts }
    const counts = { lines: 1, added: 1, known: 0, kept: 0, failed: 0, errors: [] }
    const home = await homeWith(t, (request, reply) =>
      request.resume().on('end', () => reply.end(JSON.stringify({ ...counts, memory }))),
    )
    const input = '{"question":"q","response":"r"}'
    assert.match((await home.cli(['memory', 'import', ...NODE], { input })).stderr, /they wait on disk/)
    assert.match((await home.cli(['memory', 'status', ...NODE])).stdout, /PostgreSQL, db\n +tables/)
  },
)

longTest('folders remove takes the link that was added', async (t) => {
  const home: Home = await homeWith(t, (_request, reply) =>
    reply.end(JSON.stringify({ folders: [{ name: 'notes', path: realpathSync(join(home.dir, 'link')) }] })),
  )
  mkdirSync(join(home.dir, 'dotfiles'))
  symlinkSync('dotfiles', join(home.dir, 'link'))
  assert.match((await home.cli(['folders', 'remove', 'link', ...NODE])).stdout, /^notes is not shared any more/)
})

longTest('nodes approve says that names and --all exclude each other', async (t) => {
  const { stderr } = await new Home(t).cli(['nodes', 'approve', 'beta', '--all'])
  assert.match(stderr, /names and --all cannot be combined/)
})

test('an item of the swarm is not folded into a private one', async (t) => {
  const [shared, own] = ['k_aaaaaaaaaaaaaaaa', 'k_bbbbbbbbbbbbbbbb']
  const methods = new Set<string | undefined>()
  const home = await homeWith(t, ({ method, url }, reply) => {
    methods.add(method)
    const visibility = url?.includes(own) ? 'private' : 'swarm'
    reply.end(JSON.stringify({ title: 'Zork', error: { sample: 'zork' }, scope: { visibility } }))
  })
  const { code } = await home.cli(['knowledge', 'fold', shared, '--into', own, ...NODE])
  assert.deepEqual([code, [...methods]], [2, ['GET']])
})

longTest('knowledge alike --tool includes a fix whose message was typed without the tool', async (t) => {
  const fix = (id: string, sample: string, tool?: string) => ({ id, title: id, error: { sample, tool } })
  const message = 'Error: spool directory of the ledger exporter is absent'
  const captured = fix(
    'captured',
    `${message}\n    at Object.<anonymous> (/srv/a.js:1:45)\n\nNode.js v24.0.0`,
    'node',
  )
  const all = [captured, fix('typed', message), ...['a', 'b'].map((id) => fix(id, 'Error: payroll was refused'))]
  const home = await homeWith(t, ({ url }, reply) =>
    reply.end(JSON.stringify({ items: url?.includes('tool=node') ? [captured] : all })),
  )
  const { groups } = await home.json<{ groups: { items: { id: string }[] }[] }>([
    'knowledge',
    'alike',
    '--tool',
    'node',
    ...NODE,
  ])
  assert.deepEqual(
    groups.map(({ items }) => items.map(({ id }) => id).toSorted()),
    [['captured', 'typed']],
  )
})

longTest('a merge replaces no version that is newer than its text', async (t) => {
  const [current, other, past] = ['a', 'b', 'c'].map((digit) => digit.repeat(16))
  const item = { kind: 'note', v: 1, title: 'Zork', text: 'zork' }
  const versions = [
    { version: current, state: 'present' },
    { version: other, state: 'other' },
  ]
  const expected: unknown[] = []
  const home = await homeWith(t, ({ headers, method, url = '' }, reply) => {
    if (method === 'POST') expected.push(headers['if-match'])
    reply.end(JSON.stringify({ versions, item, version: url.slice(-16), note: null, others: [], redacted: [] }))
  })
  for (const version of [other, past]) {
    writeFileSync(join(home.dir, 'merged.json'), JSON.stringify({ ...item, version }))
    await home.cli(['knowledge', 'merge', 'k_aaaaaaaaaaaaaaaa', '--from', 'merged.json', ...NODE])
  }
  assert.deepEqual(expected, [`"${current}"`, `"${past}"`])
})

longTest('the history of a memory marks the versions that are forgotten', async (t) => {
  const memory = {
    question_id: 'disk',
    question: '',
    response: '',
    tags: [],
    visibility: 'swarm',
    destructive: [],
    suspicious: [],
    updated: '2026-01-01T00:00:00Z',
  }
  const history = [2, 1].map((rev) => ({ ...memory, rev, forgotten: rev === 1 }))
  const home = await homeWith(t, (_request, reply) => reply.end(JSON.stringify({ history })))
  const { stdout } = await home.cli(['memory', 'show', 'disk', '--history', ...NODE])
  assert.deepEqual(stdout.match(/version \d|forgotten/g), ['version 2', 'version 1', 'forgotten'])
})

longTest('audit names nodes without a request that waits for them', async (t) => {
  const entries = [{ at: '2026-01-01T00:00:00Z', action: 'member-admitted', actor: 'node abc', subject: 'ben' }]
  const home = await homeWith(t, ({ url }, reply) =>
    reply.end(
      JSON.stringify(url?.startsWith('/v1/audit') ? { entries, chain: { ok: true }, names: { abc: 'ana' } } : {}),
    ),
  )
  assert.match((await home.cli(['audit', ...NODE])).stdout, /node ana \(/)
})

longTest('an item is not folded into one that is not offered, and the fold of a guest is a proposal', async (t) => {
  const item = {
    title: 'Zork',
    error: { sample: 'zork' },
    suspicious: [],
    trust: { state: 'withdrawn', why: 'purged', evidence: {} },
  }
  const deletion = { counts: false, note: 'this node is a guest', follows: ['abcd'] }
  const nodes = [{ self: true, standing: 'guest' }]
  const home = await homeWith(t, ({ method }, reply) =>
    reply.end(JSON.stringify(method === 'GET' ? { ...item, nodes } : deletion)),
  )
  const fold = () => home.cli(['knowledge', 'fold', 'k_aaaaaaaaaaaaaaaa', '--into', 'k_bbbbbbbbbbbbbbbb', ...NODE])
  assert.match((await fold()).stderr, /k_b+ is not offered \(purged\)/)
  item.trust.state = 'offered'
  const { stderr, stdout } = await fold()
  assert.match(stdout + stderr, /^proposed to merge.*\n.*is a guest, .* ask a member .*\n.*restore k_a+ abcd\n/)
})

longTest('decisions on a node that is cut off say that the others do not apply them yet', async (t) => {
  const status = { knowledge: { lag: [] }, coordination: { members: 3 }, swarm: {} }
  const decided = { name: 'eve', admitted: [], purges: [], id: 'w_a', written: [], derived: [], shown: [], more: {} }
  const eve = { name: 'eve', author: 'id' }
  const home = await homeWith(t, (_request, reply) =>
    reply.end(JSON.stringify({ ...status, ...decided, author: eve, by: eve })),
  )
  for (const line of ['nodes remove eve --revoke', 'nodes guest eve', 'purge --author eve']) {
    const { code, stderr } = await home.cli([...line.split(' '), ...NODE])
    assert.deepEqual([code, /apply this only when this one reaches them/.test(stderr)], [0, true], line)
  }
})

longTest('a standby that continues alone warns that others do not hear it; a single node does not', async (t) => {
  const status = { knowledge: { lag: [] }, coordination: { members: 1 }, swarm: {}, name: 'eve', admitted: [] }
  for (const [nodes, unreached, warns] of [
    [[{}, {}], [], true],
    [[{}], [{}], true],
    [[{}], [], false],
  ] as const) {
    const home = await homeWith(t, (_request, reply) => reply.end(JSON.stringify({ ...status, nodes, unreached })))
    const { code, stderr } = await home.cli(['nodes', 'remove', 'eve', '--revoke', ...NODE])
    assert.deepEqual([code, /apply this only when this one reaches them/.test(stderr)], [0, warns])
  }
})

longTest('nodes trust names the purges of the guest that take effect', async (t) => {
  let counts = false
  const home = await homeWith(t, ({ method }, reply) => {
    counts ||= method === 'PUT'
    const purges = [
      { id: 'w_a', author: { name: 'ana' }, counts },
      { id: 'w_b', author: { name: 'ben' }, counts: true },
    ]
    reply.end(JSON.stringify({ name: 'eve', purges, swarm: {}, knowledge: { lag: [{}] } }))
  })
  const { stderr } = await home.cli(['nodes', 'trust', 'eve', ...NODE])
  assert.equal(stderr, 'its purge of ana takes effect: mcp-swarm purge --show w_a\n')
})

longTest('forecast with --node names the missing nodes without a node on this machine', async (t) => {
  const server = createServer((_request, reply) => reply.end('{"packages":[],"missing":["ben"]}')).listen(
    0,
    '127.0.0.1',
  )
  t.after(() => server.close().closeAllConnections())
  await once(server, 'listening')
  const home = new Home(t)
  writeFileSync(join(home.dir, 'old'), 'zod@^3:\n  version "3.0.0"\n')
  writeFileSync(join(home.dir, 'yarn.lock'), 'zod@^4:\n  version "4.0.0"\n')
  const address = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  const { code, stderr } = await home.cli(['forecast', 'old', 'yarn.lock', '--node', address])
  assert.deepEqual([code, stderr], [0, 'no answer from ben\n'])
})

longTest('keys new prints the key for a user without an entry in /etc/passwd, as in containers', async (t) => {
  const home = new Home(t)
  makeDirectory(join(home.dir, 'nodes/atlas'))
  const preload = join(home.dir, 'no-passwd.cjs')
  writeFileSync(preload, "require('os').userInfo = () => { throw new Error('ENOENT') }")
  const options = { env: { NODE_OPTIONS: `--require ${preload}` } }
  assert.match((await home.cli(['keys', 'new', '--label', 'ci', '--name', 'atlas'], options)).stdout, /^mcps_/)
})

longTest('a field that the node refuses is reported as its flag', async (t) => {
  const detail = 'ttl_ms: at most 31536000000 is allowed'
  const problem = { code: 'SWARM_BAD_INPUT', detail, next: 'See docs/api.md for the fields.' }
  const home = await homeWith(t, (_request, reply) => reply.writeHead(400).end(JSON.stringify(problem)))
  const { code, stderr } = await home.cli(['token', '--ttl', '999d', ...NODE])
  assert.equal(code, 2)
  assert.match(stderr, /--ttl: at most 365d is allowed\n {2}next: See `mcp-swarm token --help`/)
})

longTest('uninstall removes nothing while the other nodes lack changes of this one', async (t) => {
  const home = await homeWith(
    t,
    (_request, reply) => reply.end('{"knowledge":{"lag":[{"ahead":900},{"ahead":300}]}}'),
    {
      pid: keptAlive(t),
    },
  )
  const { code, stderr } = await home.cli(['uninstall', '--yes', '--state-dir', 'state'], {
    env: { HOME: home.dir, TMPDIR: home.dir, XDG_CONFIG_HOME: home.dir },
  })
  assert.match(stderr, /still lack 300 changes of atlas[^]*nothing was removed.* --force --state-dir \S+state\n/)
  assert.deepEqual([code, existsSync(join(home.dir, 'state/nodes/atlas'))], [1, true])
})

longTest('uninstall checks the files of a node that is cut off, unless it is the last one', async (t) => {
  const status = { swarm: { alone: false }, coordination: { members: 3 }, knowledge: { lag: [] } }
  const home = await homeWith(t, (_request, reply) => reply.end(JSON.stringify(status)), { pid: keptAlive(t) })
  const folder = join(home.dir, 'state/nodes/atlas')
  writeFileSync(join(folder, 'synced.json'), '{"node":"me","at":0}')
  writeFileSync(join(folder, 'knowledge.db'), 'damaged'.repeat(100))
  const uninstall = (...flags: string[]) =>
    home.cli(['uninstall', ...flags, '--state-dir', 'state'], {
      env: { HOME: home.dir, TMPDIR: home.dir, XDG_CONFIG_HOME: home.dir },
    })
  const { code, stderr } = await uninstall('--yes')
  assert.match(stderr, /the items of atlas cannot be read[^]*nothing was removed/)
  assert.deepEqual([code, existsSync(folder)], [1, true])
  status.coordination.members = 1
  assert.equal((await uninstall()).stderr, '', 'the last node of a swarm waits for nobody')
  status.coordination.members = 0
  status.swarm.alone = true
  assert.equal((await uninstall()).stderr, '', 'a lone machine has just started')
  assert.match((await uninstall()).stdout, /A backup lacks the keys.*copy .*state\n/)
})

longTest('an empty list says that the node has no items only if it is complete', async (t) => {
  const complete = { lag: [{}], caught_up: true, missing: 0, indexing: false }
  let status = {}
  const home = await homeWith(t, ({ url }, reply) =>
    reply.end(JSON.stringify(url === '/v1/status' ? status : { items: [], next: null })),
  )
  for (const [knowledge, waiting, text] of [
    [{}, null, /^no items yet; save/],
    [{ missing: 900, caught_up: false }, null, /^no items here so far\n.*lacks 900 changes/],
    [{ items: 5 }, null, /^no items here so far\nall items are hidden/],
    [{ caught_up: false }, null, /^no items here so far\n.*still comparing/],
    [{ indexing: true }, null, /^no items here so far\n.*still indexing/],
    [{ lag: [] }, null, /^no items here so far\n.*no other node is connected/],
    [{ lag: [] }, { words: 'four' }, /^no items here so far\n.*waits to join/],
    [{}, { waits: 'asks a host' }, /^no items here so far\nasks a host/],
  ] as const) {
    status = { knowledge: { ...complete, ...knowledge }, swarm: { waiting }, coordination: { members: 2 } }
    const { stderr, stdout } = await home.cli(['knowledge', ...NODE])
    assert.match(stdout + stderr, text)
  }
})

/** Returns the id of a process that a command may stop in place of a node. */
function keptAlive(t: TestContext): number | undefined {
  const child = spawn('sleep', ['60'])
  t.after(() => child.kill())
  return child.pid
}

longTest('mcp passes on the versions that the node offers instead of an unknown one', async (t) => {
  const error = { code: -32022, message: 'Unsupported protocol version', data: { supported: ['2026-07-28'] } }
  const home = await homeWith(t, (_request, reply) => reply.writeHead(400).end(JSON.stringify({ error })))
  const { stdout } = await home.cli(['mcp', ...NODE], { input: '{"id":1,"method":"server/discover"}\n' })
  assert.deepEqual(JSON.parse(stdout), { jsonrpc: '2.0', id: 1, error })
})

longTest('learn skips a fix from above a folder in which capture is off', async (t) => {
  const { stderr, stdout } = await learnt(t, 'capture: off', 'acme')
  assert.match(stdout, /^0 fixes found/)
  assert.match(stderr, /^skipped .*acme: capture is off/)
})

/** Runs `knowledge merge` on an item with three conflicting versions. Returns the output and the merge requests. */
async function merged(t: TestContext, ...flags: string[]) {
  const versions = CONFLICTING.map((version, at) => ({
    version,
    state: at === 0 ? 'present' : 'other',
    change: 'edited',
    at: '2026-01-01T00:00:00Z',
    by: { name: `node-${version[0]}`, standing: 'member' },
    item: { kind: 'note', title: 'Zork' },
  }))
  const sent: unknown[] = []
  const home = await homeWith(t, async (request, reply) => {
    if (request.method === 'POST') sent.push(await json(request))
    const one = versions.find(({ version }) => request.url?.endsWith(version))
    reply.end(
      JSON.stringify(
        one ?? {
          versions,
          changed: true,
          deleted: flags.includes('cccc'),
          follows: CONFLICTING,
          counts: true,
          note: null,
          others: [],
          redacted: [],
        },
      ),
    )
  })
  const input = '{"title":"Merged"}'
  return { ...(await home.cli(['knowledge', 'merge', 'k_aaaaaaaaaaaaaaaa', ...flags, ...NODE], { input })), sent }
}
const CONFLICTING = ['a', 'b', 'c'].map((digit) => digit.repeat(16))

longTest('merge --expected fails if the conflict has a version that it does not name', async (t) => {
  for (const how of ['--from=-', '--take=bbbb']) {
    const { code, sent, stderr } = await merged(t, how, '--expected', CONFLICTING.slice(0, 2).join())
    assert.deepEqual([code, sent], [6, []])
    assert.match(stderr, /c{16} \(edited by node-c/)
  }
  const { sent } = await merged(t, '--take=bbbb', '--expected', CONFLICTING.toReversed().join())
  assert.deepEqual(sent, [{ take: CONFLICTING[1], versions: CONFLICTING }])
  const alone = CONFLICTING.map(
    async (version) => (await merged(t, '--take=bbbb', '--expected', version)).sent.length,
  )
  assert.deepEqual(await Promise.all(alone), [1, 0, 0])
})

longTest('merge --take of a deletion says that the item is deleted', async (t) => {
  const { stderr, stdout } = await merged(t, '--take', 'cccc')
  assert.match(stdout, /^merged and deleted /)
  assert.match(stderr, /bring it back: mcp-swarm knowledge restore k_a+ a{16}\n/)
})

longTest('merge --take names the versions that it replaces', async (t) => {
  const { stderr } = await merged(t, '--take', 'bbbb')
  assert.deepEqual(stderr.match(/(?<=replaces the version edited by )\S+/g), ['node-a', 'node-c'])
})

longTest('purge --undo with --dry-run undoes nothing', async (t) => {
  const methods: unknown[] = []
  const home = await homeWith(t, ({ method }, reply) => {
    methods.push(method)
    reply.end('{"swarm":{},"coordination":{},"knowledge":{"lag":[]}}')
  })
  const { code } = await home.cli(['purge', '--undo', 'w_aaaaaaaaaaaaaaaa', '--dry-run', ...NODE])
  assert.deepEqual([code, methods], [2, []])
})

longTest('ci annotates a failure with the text of a known note', async (t) => {
  const lists = { why: [], differs: [], destructive: [], suspicious: [] }
  const note = {
    ...lists,
    band: 'known',
    title: 'Zork',
    text: 'Ask Ana.',
    confidence: 1,
    evidence: {},
    from: { at: 0 },
  }
  const home = await homeWith(t, (_request, reply) => reply.end(JSON.stringify({ fixes: [note], receipt: null })))
  const env = { GITHUB_ACTIONS: 'true' }
  const { stdout } = await home.cli(['ci', ...NODE, '--', 'sh', '-c', 'echo zork; exit 1'], { env })
  assert.match(stdout, /^::error .*::Ask Ana\.$/m)
})

test('config get --swarm shows the default of a setting that is not set', async (t) => {
  const home = await homeWith(t, (_request, reply) => reply.end('{"value":null,"version":"0"}'))
  const { code, stdout } = await home.cli(['config', 'get', '--swarm', 'voters.max', ...NODE])
  assert.deepEqual([code, stdout], [4, 'voters.max is not set; the default is 5\n'])
})

longTest('a flag that needs another one gets a warning without it', async (t) => {
  const home = await homeWith(t, (_request, reply) => reply.end('{}'))
  const commands = ['config set log.level warn --if-version 7', 'nodes remove beta --with-admitted']
  for (const line of commands)
    assert.match((await home.cli([...line.split(' '), ...NODE])).stderr, /--\S+ is ignored/)
})

longTest(
  'merge --expected takes an ETag, and with one version leaves the choice of the others to the node',
  async (t) => {
    for (const expected of ['a'.repeat(16), `${'a'.repeat(16)}.abcdefgh`])
      assert.deepEqual((await merged(t, '--take=bbbb', '--expected', expected)).sent, [{ take: CONFLICTING[1] }])
  },
)

longTest('--error - reads the error from standard input', async (t) => {
  const sent: unknown[] = []
  const home = await homeWith(t, async (request, reply) => {
    if (request.method !== 'GET') sent.push(((await json(request)) as { readonly error?: string }).error)
    reply.end('{}')
  })
  const input = 'Error: no price for tea'
  for (const command of [['share'], ['knowledge', 'edit', 'k_aaaaaaaaaaaaaaaa']])
    await home.cli([...command, '--error', '-', '--action', 'add a price', ...NODE], { input })
  assert.deepEqual(sent, [input, input])
})

test('share refuses a placeholder as the error or the action', async (t) => {
  const home = await homeWith(t, (_request, reply) => reply.end('{}'))
  for (const words of ['--error … --action retry', '--error zork --action ...']) {
    const { code, stderr } = await home.cli(['share', ...words.split(' '), ...NODE])
    assert.equal(code, 2, words)
    assert.match(stderr, /is only a placeholder/)
  }
})

test('with --json, a partial result and the error are one object', async (t) => {
  const problem = { code: 'SWARM_BAD_INPUT', errors: [{ line: 1, detail: 'zork' }] }
  const home = await homeWith(t, ({ url }, reply) =>
    url?.includes('/first') ? reply.end('{}') : reply.writeHead(400).end(JSON.stringify(problem)),
  )
  const printed = async (...args: string[]) =>
    JSON.parse((await home.cli([...args, '--json', ...NODE], { input: '{}\n' })).stdout)
  const forgot = await printed('memory', 'forget', 'first', 'second')
  assert.deepEqual([forgot.forgotten, forgot.error.code], [['first'], problem.code])
  const imported = await printed('memory', 'import')
  assert.deepEqual([imported.errors, imported.error.code], [problem.errors, problem.code])
})

test('compare suggests a shell for a line with several commands', async (t) => {
  const none = '{"recorded":true,"fails":0,"passes":0,"missing":[],"differences":[]}'
  const home = await homeWith(t, (_request, reply) => reply.end(none))
  const { stdout } = await home.cli(['compare', ...NODE, 'a && b'])
  assert.match(stdout, /run .*-- sh -c 'a && b'\n.*compare .*-- sh -c 'a && b'\n$/)
})

test("stop and restart leave a command alone that holds the node's lock", async (t) => {
  const command = spawn('cat')
  t.after(() => command.kill())
  const home = await homeWith(t, (_request, reply) => reply.end('{}'), { pid: command.pid, command: 'restore' })
  for (const verb of ['stop', 'restart'])
    assert.match((await home.cli([verb, ...NODE])).stderr, /`mcp-swarm restore` uses the files/)
  assert.equal((await home.cli(['stop', '--all', '--state-dir', 'state'])).stdout, 'no node is running\n')
  assert.equal(command.signalCode, null)
})

test('a time that audit prints means the same in --since, in any time zone', async (t) => {
  const entry = { at: '2026-11-22T17:02:42.000Z', action: 'node-started', actor: 'owner', subject: 'atlas' }
  let since: unknown
  const home = await homeWith(t, ({ url = '' }, reply) => {
    since = new URL(url, 'http://localhost').searchParams.get('since')
    reply.end(JSON.stringify({ entries: [entry], chain: { ok: true } }))
  })
  const [printed = ''] = /2026\S+ \S+/.exec((await home.cli(['audit', ...NODE])).stdout) ?? []
  await home.cli(['audit', '--since', printed, ...NODE], { env: { TZ: 'Asia/Tokyo' } })
  assert.equal(since, entry.at)
})

test('personality edit refuses another name, and names the command for a new one', async (t) => {
  const home = await homeWith(t, (_request, reply) => reply.end('{"personality":{}}'))
  const { code, stderr } = await home.cli(['personality', 'edit', 'calm', '--from', '-', ...NODE], {
    input: 'name: loud',
  })
  assert.match(stderr, /cannot be renamed.*\n.*mcp-swarm personality new/)
  assert.equal(code, 2)
})

test('personality edit takes the output of show --json, and keeps the translations', async (t) => {
  const personality = { name: 'calm', language: 'en', translations: { de: {} } }
  const saved: unknown[] = []
  const home = await homeWith(t, async (request, reply) => {
    if (request.method === 'PUT') saved.push(await json(request))
    reply.end(JSON.stringify({ personality }))
  })
  const shown = { schema: 1, name: 'calm', version: 1, boundaries: [], prompt: 'Speak.', chosen_by: 'name' }
  for (const language of ['en', 'de'])
    await home.cli(['personality', 'edit', 'calm', '--from', '-', ...NODE], {
      input: JSON.stringify({ ...shown, language }),
    })
  assert.deepEqual(saved, [personality])
})

test('Ctrl-C during an export leaves no partial file', async (t) => {
  const home = await homeWith(t, (_request, reply) => reply.write('{}\n'))
  const command = home.spawn(['export', 'items', ...NODE])
  const files = (): string[] => globSync('items*', { cwd: home.dir })
  await until('the export has begun', () => files().length > 0)
  command.kill('SIGINT')
  assert.deepEqual(await once(command, 'exit'), [null, 'SIGINT'])
  assert.deepEqual(files(), [])
})

longTest('folders add reads a key that PowerShell wrote, and refuses a folder as key file', async (t) => {
  let key: unknown
  const home = await homeWith(t, async (request, reply) => {
    key = ((await json(request)) as { key: string }).key
    reply.end('{}')
  })
  const add = (file: string) => home.cli(['folders', 'add', 'notes', '--key', file, '--json', ...NODE])
  writeFileSync(join(home.dir, 'key'), '\u{feff}folders-1\r\n', 'utf16le')
  await add('key')
  assert.equal(key, 'folders-1')
  assert.equal((await add('state')).code, 2)
})

longTest('forecast says that the earlier lockfile is the invalid one', async (t) => {
  const home = new Home(t)
  writeFileSync(join(home.dir, 'old'), '<<<<<<<')
  writeFileSync(join(home.dir, 'package-lock.json'), '{}')
  assert.match(
    (await home.cli(['forecast', 'old', 'package-lock.json'])).stderr,
    /the earlier version of package-lock/,
  )
})

longTest('disconnect --json prints an object when the only file cannot be read', async (t) => {
  const home = new Home(t)
  await home.cli(['connect', 'cursor', '--no-test'], { env: { HOME: home.dir } })
  writeFileSync(join(home.dir, '.cursor/mcp.json'), '{"mcp-swarm')
  const { code, stdout } = await home.cli(['disconnect', 'cursor', '--json'], { env: { HOME: home.dir } })
  assert.deepEqual([code, stdout], [78, '{"schema":1,"changes":[]}\n'])
})

longTest('commands that open an editor say in JSON whether the text was changed', async (t) => {
  const versions = [{ version: 'a' }, { version: 'b' }]
  const answer = JSON.stringify({ personality: {}, versions, item: {}, at: null, by: { name: 'atlas' } })
  const home = await homeWith(t, (_request, reply) => reply.end(answer))
  const isChanged = async (command: string, editor: string): Promise<boolean> => {
    const line = `"$LAUNCHER" ${command} --json ${NODE.join(' ')} 2>/dev/null`
    const env = { ...home.env, LAUNCHER, VISUAL: editor }
    const { stdout } = await finished(spawn('script', ['-qec', line, '/dev/null'], { cwd: home.dir, env }))
    return (JSON.parse(stdout) as { changed: boolean }).changed
  }
  assert.equal(await isChanged('config edit', 'echo capture: ask >'), true)
  const id = 'k_szywbfw2b2lus7bw'
  for (const command of ['config edit', 'personality edit calm', `knowledge edit ${id}`, `knowledge merge ${id}`])
    assert.equal(await isChanged(command, 'true'), false, command)
})

test('an edit with a narrower scope is not sent, and one with a wider scope gets a warning', async (t) => {
  const methods: unknown[] = []
  const home = await homeWith(t, ({ method }, reply) => {
    methods.push(method)
    reply.end(JSON.stringify({ scope: { visibility: 'project' }, note: null, others: [], redacted: [] }))
  })
  const edit = (visibility: string) =>
    home.cli(['knowledge', 'edit', 'k_aaaaaaaaaaaaaaaa', '--from', '-', ...NODE], {
      input: JSON.stringify({ text: 'internal', scope: { visibility } }),
    })
  assert.match((await edit('private')).stderr, /has the visibility project, which an edit cannot narrow/)
  assert.ok(!methods.includes('PATCH'))
  assert.match((await edit('swarm')).stderr, /the visibility stays project/)
  assert.ok(methods.includes('PATCH'))
})

test('import refuses --project with --visibility swarm', async (t) => {
  const { stderr } = await new Home(t).cli(['import', '--project', '--visibility', 'swarm'])
  assert.match(stderr, /--project and --visibility swarm cannot be combined/)
})

test('a name beside --all is not dropped without a word', async (t) => {
  const home = new Home(t)
  const env = { HOME: home.dir }
  assert.match((await home.cli(['connect', '--all', 'qwen', '--dry-run'], { env })).stdout, /\.qwen/)
  assert.match((await home.cli(['stop', '--all', '--name', 'atlas'])).stderr, /--name is ignored/)
})
