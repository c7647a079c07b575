import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { globSync, mkdirSync, mkdtempSync, rmSync, statSync, utimesSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { DAY_MS } from '../../../src/common/index.ts'
import { test, type TestContext } from 'node:test'
import { setImmediate } from 'node:timers/promises'
import { Capture, type CaptureMode, Captures } from '../../../src/capture/index.ts'
import type { Answer } from '../../../src/answer/schemas/index.ts'
import { captureParts } from '../../support/boundary.ts'
import { until } from '../../support/cli.ts'
import { HandClock } from '../../support/gateway.ts'
import { longTest } from '../../support/effort.ts'
import { Snapshots } from '../../../src/repository/snapshots/store.ts'
import { localTable } from '../../support/local.ts'

interface Call {
  readonly kind: string
  readonly input: Readonly<Record<string, unknown>>
}

const ITEM = 'k_aaaaaaaaaaaaaaaa'
const answer = (message = 'it is broken', fixes: readonly object[] = []): Answer =>
  ({
    problem: { tool: 'node', type: null, code: null, message },
    fixes,
    receipt: fixes.length > 0 ? 'r_a' : null,
  }) as never
const KNOWN = answer('it is broken', [
  { id: ITEM, band: 'known', solution: { action: 'Run it.', commands: [{ run: 'make schema' }] } },
])

const OFFERED = { trust: { state: 'offered', confirmed: true }, provenance: { at: 0 } }

/** `items`: those that the node has, by id. */
function bench(
  t: TestContext,
  mode: CaptureMode = 'on',
  items: Readonly<Record<string, object>> = { [ITEM]: OFFERED },
) {
  const folder = mkdtempSync(join(tmpdir(), 'capture-'))
  t.after(() => rmSync(folder, { recursive: true, force: true }))
  const cwd = join(folder, 'shop')
  mkdirSync(cwd)
  const clock = new HandClock()
  // Ahead of the change times of files, which a test cannot set.
  clock.time = Date.UTC(new Date().getUTCFullYear() + 2, 0)
  const calls: Call[] = []
  const captures = new Captures(localTable('captures'))
  const workspace = new Snapshots(join(folder, 'git'))
  const open = (): Capture =>
    new Capture({
      ...captureParts(async (kind: string, input: Call['input']) => {
        if (kind === 'get') return items[input as never] ?? assert.fail('no such item')
        calls.push({ kind, input })
        return { id: ITEM, duplicate: false, visibility: input['visibility'] ?? 'swarm' }
      }),
      explained: async (item, words) => void calls.push({ kind: 'explained', input: { item, words } }),
      captures,
      snapshots: workspace,
      clock,
      modeOf: async (one) => (one === join(cwd, 'off') ? 'off' : mode),
    })
  const ran = (command: string) => {
    clock.pass(60_000)
    return { cwd, command, startedAt: clock.now() - 1_000, agent: 'test' }
  }
  /** Edits a file between two commands, as a user does. `at`: the time of a command that writes it instead. */
  const write = (name: string, text: string, at?: number): void => {
    clock.pass(60_000)
    writeFileSync(join(cwd, name), text)
    utimesSync(join(cwd, name), (at ?? clock.now()) / 1000, (at ?? clock.now()) / 1000)
  }
  const shared = (): Call['input'] | undefined => calls.find(({ kind }) => kind === 'share')?.input
  return { calls, capture: open(), captures, clock, cwd, open, ran, shared, write }
}

test('commands between a failure and its success are kept as a verified fix', async (t) => {
  const { calls, capture, ran, shared } = bench(t)
  await capture.failed(ran('npm test'), 'Error: it is broken', answer())
  for (const one of ['ls', 'npm run lint', './gradlew -q :app:dependencies', 'npm run generate'])
    assert.equal(await capture.passed(ran(one)), undefined)
  const kept = await capture.passed(ran('npm test'))
  assert.equal(
    kept?.text,
    `mcp-swarm kept what fixed \`npm test\`: \`npm run generate\`. Shared with the team. Undo: mcp-swarm knowledge delete ${ITEM} --erase`,
  )
  assert.deepEqual(shared()?.['commands'], [{ run: 'npm run generate' }])
  assert.equal(shared()?.['visibility'], undefined)
  assert.deepEqual(calls.at(-1)?.input['verified'], true)
  assert.equal(await capture.passed(ran('npm test')), undefined, 'once')
})

/** Returns the files of the snapshots that are beside a project. */
const snapshotFiles = (cwd: string, pattern = '*'): readonly string[] => globSync(join(cwd, '../git', pattern))

test('snapshots end with their failure, whether it passes or is never run again', async (t) => {
  const { capture, clock, cwd, ran, write } = bench(t)
  write('a.js', 'start()\n')
  for (const [output, end] of [
    ['Error', () => capture.passed(ran('make all'))],
    ['Error', () => (clock.pass(5 * DAY_MS), capture.passed(ran('ls')))],
  ] as const) {
    await capture.failed(ran('make all'), output, answer())
    assert.equal(snapshotFiles(cwd).length, 1)
    await end()
    await until('the snapshots are removed', async () => snapshotFiles(cwd).length === 0)
  }
})

test('a snapshot ends with its worktree', async (t) => {
  const { capture, cwd, ran, write } = bench(t)
  write('a.js', 'start()\n')
  await capture.failed(ran('npm test'), 'Error', answer())
  capture.sweep()
  assert.equal(snapshotFiles(cwd, '*/[0-9a-f]*').length, 1)
  rmSync(cwd, { recursive: true })
  capture.sweep()
  await until('its copies are gone', async () => snapshotFiles(cwd, '*').length === 0)
})

test('an open failure keeps its own snapshot, and not those of the failures that ended since', async (t) => {
  const { calls, capture, cwd, ran, shared, write } = bench(t)
  const large = (): number =>
    snapshotFiles(cwd, '*/*').filter((file) => Number(statSync(file, { throwIfNoEntry: false })?.size) > 20_000)
      .length
  write('a.js', 'start()\n')
  await capture.failed(ran('npm test'), 'Error', answer())
  write('a.js', 'begin()\n')
  for (const error of ['first', 'second', 'third']) {
    await capture.failed(ran('make'), error, answer(error))
    write('data.txt', randomBytes(50_000).toString('hex'))
    await capture.passed(ran('make'))
  }
  await until('no version of the data is left', async () => large() === 0)
  rmSync(join(cwd, 'data.txt'))
  calls.length = 0
  // The end of the second command must not release what the first one compares.
  await Promise.all([capture.passed(ran('npm test')), capture.passed(ran('ls'))])
  assert.match(JSON.stringify(shared()), /-start\(\).*\+begin\(\)/)
})

longTest('a formatter that writes the edited file is not taken for the fix', async (t) => {
  for (const formatter of ['npx prettier --write .', 'uv run black src', 'gofmt -w .', 'pre-commit run -a']) {
    const { capture, clock, ran, shared, write } = bench(t)
    await capture.failed(ran('make'), 'Error', answer())
    write('a.js', 'start()\n')
    await capture.passed({ ...ran(formatter), startedAt: clock.now() - 61_000 })
    await capture.passed(ran('make'))
    assert.deepEqual([shared()?.['commands'], typeof shared()?.['patch']], [[], 'string'], formatter)
  }
})

test('documentation is a part of the fix only if the error names it', async (t) => {
  for (const [output, action] of [
    ['Error', 'Run `npm ci`.'],
    ['README.md:1 no title', 'Change README.md as in the patch, and run the commands.'],
  ] as const) {
    const { capture, ran, shared, write } = bench(t)
    await capture.failed(ran('make'), output, answer())
    write('README.md', '# Shop\n')
    for (const command of ['npm ci', 'make']) await capture.passed(ran(command))
    assert.equal(shared()?.['action'], action)
  }
})

test('a fix is not shared more widely than a known item for its error, unless that is a patch', async (t) => {
  for (const [visibility, patch, expected, words] of [
    ['private', undefined, 'private', /Kept on this machine/],
    ['project', undefined, 'project', /for this project only/],
    ['private', '-a\n+b', undefined, /Shared with the team\. Undo/],
  ] as const) {
    const { capture, ran, shared } = bench(t)
    const known = { id: ITEM, band: 'known', visibility, solution: { action: 'Provision it.', patch } }
    await capture.failed(ran('npm test'), 'Error: it is broken', answer('it is broken', [known]))
    await capture.passed(ran('make tunnel'))
    assert.match((await capture.passed(ran('npm test')))?.text ?? '', words)
    assert.equal(shared()?.['visibility'], expected)
  }
})

test('a fix in one line with the command is kept, and one in another folder names it', async (t) => {
  const { calls, capture, cwd, ran } = bench(t)
  await capture.failed(ran('npm test'), 'no client', answer('no client'))
  assert.match((await capture.passed(ran('make client && npm test')))?.text ?? '', /`npm test`: `make client`\./)

  await capture.failed(ran('npm test'), 'no schema', answer('no schema'))
  await capture.passed({ ...ran('make schema'), cwd: join(cwd, 'the db') })
  assert.match((await capture.passed(ran('npm test')))?.text ?? '', /`\(cd 'the db' && make schema\)`/)

  calls.length = 0
  await capture.failed(ran('npm test'), 'no seed', answer('no seed'))
  await capture.failed(ran('make seed && npm test'), 'no user', answer('no user'))
  await capture.passed(ran('make user'))
  await capture.passed(ran('npm test'))
  assert.deepEqual(calls, [], 'it is unknown whether `make seed` or the tests failed')
})

test('an edit in one line with the command is kept as a patch', async (t) => {
  for (const [line, isKept] of [
    ["sed -i 's/es5/es2022/' tsconfig.json && npm test", true],
    ['cat > tsconfig.json <<\'EOF\'\n{ "target": "es2022" }\nEOF\nnpm test', true],
    ["sed -i 's/es5/es2022/' tsconfig.json && npm run generate && npm test", false],
    ["sed -i 's/es5/es2022/' ~/.npmrc && npm test", false],
  ] as const) {
    const { capture, clock, ran, shared, write } = bench(t)
    write('tsconfig.json', '{ "target": "es5" }\n')
    await capture.failed(ran('npm test'), 'Error', answer())
    await capture.failed(ran("sed -i 's/es3/es5/' tsconfig.json && npm test"), 'Error', answer())
    const success = ran(line)
    const at = clock.now()
    write('tsconfig.json', '{ "target": "es2022" }\n', at)
    clock.pass(at - clock.now())
    await capture.passed(success)
    assert.deepEqual(shared()?.['verify'], isKept ? 'npm test' : undefined, line)
  }
})

longTest('a fix names the files of its project by relative paths', async (t) => {
  for (const [line, run] of [
    ['npm --prefix ROOT/lib run build', 'npm --prefix ../lib run build'],
    ['ROOT/web/.venv/bin/pip install -e "ROOT"', './.venv/bin/pip install -e ".."'],
    ['rm -rf ROOT/web/node_modules', 'rm -rf ./node_modules'],
    ['cp ROOT-old/a.db ROOT/web/', 'cp ROOT-old/a.db ./'],
    ['ln -s ROOT/a ROOT/b', 'ln -s ROOT/a ROOT/b'],
  ] as const) {
    const { capture, cwd, ran, shared } = bench(t)
    for (const folder of ['.git', 'web']) mkdirSync(join(cwd, folder))
    const inWeb = (command: string) => ({ ...ran(command.replaceAll('ROOT', cwd)), cwd: join(cwd, 'web') })
    await capture.failed(inWeb('make'), 'Error', answer())
    for (const command of [line, 'make']) await capture.passed(inWeb(command))
    assert.deepEqual(shared()?.['commands'], [{ run: run.replaceAll('ROOT', cwd) }])
  }
})

test('errors that follow each other each get what changed from then until the success', async (t) => {
  const sharedAfter = async (): Promise<readonly unknown[]> => {
    const { calls, capture, ran } = bench(t)
    await capture.failed(ran('npm start'), 'no client', answer('no client'))
    await capture.passed(ran('make client'))
    await capture.failed(ran('npm start'), 'no schema', answer('no schema'))
    await capture.passed(ran('make schema'))
    await capture.passed(ran('npm start'))
    return calls.flatMap(({ input, kind }) => (kind === 'share' ? [[input['error'], input['commands']]] : []))
  }
  const [client, schema] = [{ run: 'make client' }, { run: 'make schema' }]
  assert.deepEqual(await sharedAfter(), [
    ['no client', [client, schema]],
    ['no schema', [schema]],
  ])
})

test('attempts after which the command failed in the same way are no part of the fix', async (t) => {
  const cases: readonly (readonly [lines: string, kept: readonly string[]])[] = [
    ['make clean; FAIL; make a; FAIL; pkill vite; FAIL; make b; make schema', ['make b', 'make schema']],
    ['pip install yaml; FAIL; pip uninstall -y yaml; pip install pyyaml', ['pip install pyyaml']],
    ['make clean; FAIL; EDIT', []],
    ['docker compose up -d; FAIL', ['docker compose up -d']],
    ['EDIT; docker compose up -d; FAIL', ['docker compose up -d']],
    ['npm install prisma; WROTE; FAIL; npx prisma generate', ['npm install prisma', 'npx prisma generate']],
    ['make a; OTHER; make undo; FAIL; make schema', ['make schema']],
  ]
  for (const [lines, kept] of cases) {
    const { calls, capture, clock, ran, write } = bench(t)
    for (const line of ['FAIL', ...lines.split('; '), 'make'])
      if (line === 'FAIL' || line === 'OTHER') await capture.failed(ran('make'), line, answer(line))
      else if (line === 'EDIT') write('a.js', 'start()\n')
      else if (line === 'WROTE') write('package.json', '{}\n', clock.now())
      else await capture.passed(ran(line))
    const shared = calls.flatMap(({ input, kind }) => (kind === 'share' ? [input['commands']] : []))
    assert.deepEqual(shared, [kept.map((run) => ({ run }))], lines)
  }
})

longTest('Git may take an attempt back, but what it restores is no fix', async (t) => {
  for (const undo of ['git restore a.js', 'git checkout -- a.js', 'git stash'])
    for (const restored of ['broken()\n', 'start()\n']) {
      const { capture, clock, ran, shared, write } = bench(t)
      write('a.js', 'broken()\n')
      await capture.failed(ran('make'), 'Error', answer())
      await capture.passed(ran(undo))
      write('a.js', restored, clock.now())
      for (const command of ['npm ci', 'make']) await capture.passed(ran(command))
      assert.deepEqual(shared()?.['commands'], restored === 'broken()\n' ? [{ run: 'npm ci' }] : undefined, undo)
    }
})

longTest('a fix may remove generated folders or set a plain variable, and is kept whole or not at all', async (t) => {
  const cases: readonly (readonly [lines: readonly string[], kept?: readonly string[]])[] = [
    [
      ['rm -rf node_modules', 'npm ci', 'make'],
      ['rm -rf node_modules', 'npm ci'],
    ],
    [['rm -rf .next web/node_modules/.vite && make'], ['rm -rf .next web/node_modules/.vite']],
    [['rm tsconfig.tsbuildinfo', 'make'], ['rm tsconfig.tsbuildinfo']],
    [['rm /tmp/try.js', 'npm ci', 'make'], ['npm ci']],
    [['export CGO_ENABLED=0 && make'], ['export CGO_ENABLED=0']],
    [['sudo apt-get install -y libpq-dev', 'make'], ['sudo apt-get install -y libpq-dev']],
    [['RAILS_ENV=development make assets', 'make'], ['RAILS_ENV=development make assets']],
    [['npm ci > /tmp/ci.log 2>&1', 'make'], ['npm ci > /tmp/ci.log 2>&1']],
    [['nohup node api.js >> api.log &', 'git diff > a.log', 'make'], ['nohup node api.js >> api.log &']],
    [['git mv a.js b.js', 'make']],
    [['make schema 2>&1 | tail -3; make'], ['make schema']],
    [['DEBUG=1 make']],
    [['CGO_ENABLED=0 DEBUG_KEY=hunter2 make']],
    [['npm ci', 'LOGIN_PW=hunter2 make']],
    [['DB_PW=hunter2 make seed', 'make']],
    [['npm ci && npm run lint', 'make seed', 'make']],
    [['pkill vite > /dev/null', 'npm ci', 'make']],
    [['sudo rm -rf /opt/sdk', 'make']],
    [['rm -rf data && npm ci', 'make']],
    [['rm -rf dist/../src', 'make']],
    [['rm -rf node_modules package-lock.json', 'npm install', 'make']],
    [['pkill vite', 'npm ci', 'make']],
    [['kill 4711', 'make']],
    [['npm ci', 'DB_PW=hunter2 make']],
    [['pip install google-auth psycopg2-binary', 'make'], ['pip install google-auth psycopg2-binary']],
    [['npm config set legacy-peer-deps true', 'make'], ['npm config set legacy-peer-deps true']],
    [['acme login --as ana hunter22x', 'make']],
    [['sh login.sh ana Summer-Rain', 'make']],
    [
      ['acme login registry1.example.com --region eu-central-1', 'make'],
      ['acme login registry1.example.com --region eu-central-1'],
    ],
    [['NODE_TLS_REJECT_UNAUTHORIZED=0 make']],
    [["sh -c 'DB_PW=hunter2 make seed'", 'make']],
    [['npm ci\nDB_PW=hunter2 make seed', 'make']],
  ]
  const { calls, open, ran, shared } = bench(t)
  for (const [lines, kept] of cases) {
    const capture = open()
    calls.length = 0
    await capture.failed(ran('make'), 'Error', answer())
    for (const line of lines) await capture.passed(ran(line))
    assert.deepEqual(
      shared()?.['commands'],
      kept?.map((run) => ({ run })),
      lines.join('; '),
    )
  }
})

test('what an agent runs to find the cause or to record its work is no part of the fix', async (t) => {
  const { capture, cwd, ran, shared } = bench(t)
  await capture.failed(ran('make'), 'Error', answer())
  for (const line of [
    'python3 -c "import prices; print(prices.MARGIN)"',
    'node /tmp/probe.js',
    'npm view zod version',
    'npx prisma --help',
    'npm install --dry-run',
    'php -l index.php',
    'curl -s localhost:3000/health',
    'psql -c "SELECT * FROM customers"',
    'make schema',
    'git add -A && git commit -m "prices for Acme; draft"',
    'git push',
  ])
    await capture.passed(ran(line))
  await capture.passed({ ...ran('npm ci'), cwd: `${cwd}-admin` })
  await capture.passed(ran('make'))
  assert.deepEqual(shared()?.['commands'], [{ run: 'make schema' }])
})

longTest('a fix may name a test tool, a test file or a range of versions', async (t) => {
  for (const run of [
    'npm run db:test:prepare',
    'npm audit fix',
    'golangci-lint migrate',
    'npx cypress install',
    'sh scripts/fix-permissions.sh',
    'npx expo install --fix',
    'make test-fixtures',
    'pip install pytest',
    'npm install -D @types/jest',
    'rustup component add clippy',
    'chmod +x scripts/test.sh',
    'pip install "pydantic>=2"',
    'curl -LO https://example.org/a.jar',
  ]) {
    const { capture, ran, shared } = bench(t)
    await capture.failed(ran('make'), 'Error', answer())
    await capture.passed(ran(run))
    await capture.passed(ran('make'))
    assert.deepEqual(shared()?.['commands'], [{ run }])
  }
})

test('the notice of a captured fix shows its command without the secret', async (t) => {
  const { capture, ran } = bench(t)
  await capture.failed(ran('make'), 'Error', answer())
  await capture.passed(ran('npm config set _authToken plainsecret'))
  assert.match((await capture.passed(ran('make')))?.text ?? '', /`npm config set _authToken <secret>`/)
})

test('a failed command with a private variable is not shared as the check of its fix', async (t) => {
  const { capture, ran, shared } = bench(t)
  await capture.failed(ran('DB_PW=hunter2 make'), 'Error', answer())
  await capture.passed(ran('make schema'))
  await capture.passed(ran('DB_PW=hunter2 make'))
  assert.deepEqual([shared()?.['commands'], shared()?.['verify']], [[{ run: 'make schema' }], undefined])
})

test('settings and standard imports are shared, source code stays on this machine', async (t) => {
  const { calls, capture, ran, shared, write } = bench(t)
  const edited = async (name: string, before: string, after: string): Promise<Call['input'] | undefined> => {
    calls.length = 0
    write(name, before)
    await capture.failed(ran('make'), 'error', answer(name))
    write(name, after)
    await capture.passed(ran('make'))
    return shared()
  }
  const setting = await edited('tsconfig.json', '{\n  "a": 1\n}\n', '{\n  "strict": true,\n  "a": 1\n}\n')
  assert.equal(setting?.['action'], 'Add `"strict": true` in tsconfig.json.')
  assert.equal(setting?.['patch'], undefined)
  assert.equal(
    (await edited('a.c', 'int a;\n', '#include <math.h>\nint a;\n'))?.['action'],
    'Add `#include <math.h>`.',
  )
  const source = await edited('a.py', 'price = 1\n', 'price = 2\n')
  assert.equal((await edited('d.py', 'a\nb\nc\n', 'a\nb\nd\n'))?.['action'], 'Change d.py:3 as in the patch.')
  assert.match(String(source?.['patch']), /^-price = 1\n\+price = 2$/m)
  const secret = await edited('.npmrc', 'a=1\n', 'a=1\n//registry.example.org/:_authToken=abcdefgh12345678abcdefgh\n')
  assert.equal(secret, undefined)
  const dependency = (name: string): string =>
    `<dependency>\n  <groupId>org.a</groupId>\n  <artifactId>${name}</artifactId>\n  <version>1.2</version>\n</dependency>\n`
  assert.equal(
    (await edited('pom.xml', dependency('c'), dependency('b') + dependency('c')))?.['action'],
    `Add \`${dependency('b').replaceAll(/\s/g, '')}\` in pom.xml.`,
  )
})

test('nothing is saved if the cause is unclear, and the reason is recorded', async (t) => {
  const { capture, cwd, ran, shared, write } = bench(t)
  const cases: Readonly<Record<string, () => Promise<unknown>>> = {
    'the same files': async () => capture.passed(ran('git status')),
    'another branch': async () => capture.passed(ran('git checkout main')),
    'the name of a person': async () => capture.passed(ran('git config user.name Ana')),
    'a step, and an edit that no snapshot shows': async () => {
      await capture.passed(ran('mkdir logs'))
      write('.env', 'KEY=1\n')
    },
    'a step, and an edit of ignored settings': async () => {
      await capture.passed(ran('python3 other.py'))
      write('database.yml', 'host: db\n')
    },
    "No module named 'private_keys'": async () => {
      write('private_keys.py', 'KEY = 1\n')
      await capture.passed(ran('python3 other.py'))
    },
    'many lines': async () => write('a.js', 'x\n'.repeat(200)),
    'many commands': async () => {
      for (const one of ['make a', 'make b', 'make c', 'make d']) await capture.passed(ran(one))
    },
  }
  write('.gitignore', 'database.yml\nprivate_keys.py\n')
  for (const [name, act] of Object.entries(cases)) {
    write('a.js', `${name}\n`)
    await capture.failed(ran('node a.js'), 'Error', answer(name))
    await act()
    assert.equal(await capture.passed(ran('node a.js')), undefined, name)
  }
  assert.deepEqual(
    capture
      .recent(cwd)
      .map(({ result }) => result)
      .toReversed(),
    ['unchanged', 'switched', 'unsafe', 'unseen', 'unseen', 'unseen', 'large', 'large'],
  )
  assert.equal(shared(), undefined)
})

test('if a session of another agent ran a command in between, nothing is saved, and the lesson is asked for', async (t) => {
  const { capture, ran } = bench(t)
  const keptAfter = async (other: string | undefined): Promise<string | undefined> => {
    await capture.failed({ ...ran('make'), session: 'a' }, 'Error', answer())
    await capture.passed({ ...ran('make site'), session: other })
    await capture.passed({ ...ran('make keys'), session: 'a' })
    return (await capture.passed({ ...ran('make'), session: 'a' }))?.text
  }
  assert.match((await keptAfter('b')) ?? '', /cannot tell what fixed `make`.*add_lesson/)
  assert.match((await keptAfter(undefined)) ?? '', /kept what fixed/, 'a person may help')
})

test('a fix after an upgrade gets the tags that its patch decides, and its lesson is passed on', async (t) => {
  const { calls, capture, cwd, ran, shared, write } = bench(t)
  const saved: string[] = []
  const repair = (patch = '') => ({
    tags: patch.includes('+legacy') ? ['after tally 4'] : undefined,
    saved: (item: string) => void saved.push(item),
  })
  write('a.js', 'sum()\n')
  await capture.failed(ran('make'), 'Error', answer())
  write('a.js', 'legacy.sum()\n')
  await capture.passed({ ...ran('make'), repair: Promise.resolve(repair) })
  assert.deepEqual([shared()?.['tags'], saved], [['after tally 4'], [ITEM]])
  await capture.teach(capture.recent(cwd)[0]?.id ?? '', { cause: 'tally has no sum.', remedy: 'Use legacy.' })
  assert.deepEqual(calls.at(-1)?.input, { item: ITEM, words: 'tally has no sum.\nUse legacy.' })
})

test('a fix has not failed if the next test fails with the same assertion', async (t) => {
  const message = 'expect(received).toBe(expected)'
  const outputOf = (name: string): string =>
    `  ● ${name}\n\n    ${message}\n\n      at Object.toBe (cart.test.js:7:9)`
  const resultsAfter = async (next: string): Promise<readonly unknown[]> => {
    const { calls, capture, ran } = bench(t)
    await capture.failed(ran('npm test'), outputOf('adds'), answer(message, KNOWN.fixes))
    await capture.passed(ran('make schema'))
    await capture.failed(ran('npm test'), outputOf(next), answer(message))
    return calls.map(({ input }) => input['result'])
  }
  assert.deepEqual(await resultsAfter('adds'), ['failed'])
  assert.deepEqual(await resultsAfter('removes'), [])
})

test('a fix that was shown and applied gets its outcome', async (t) => {
  const { calls, capture, ran } = bench(t)
  const results = (): readonly unknown[] => calls.map(({ input, kind }) => [kind, input['result']])
  await capture.failed(ran('make'), 'Error', KNOWN)
  await capture.passed(ran('make schema'))
  await capture.failed(ran('make'), 'Error', KNOWN)
  assert.deepEqual(results(), [['outcome', 'failed']])
  await capture.failed(ran('make all'), 'Error', KNOWN)
  await capture.passed(ran('make schema'))
  await capture.passed(ran('make all'))
  assert.deepEqual(results().at(-1), ['outcome', 'worked'])
})

test('beside a known fix that was not applied, only another fix is kept', async (t) => {
  const isKept = async (step: string, isEdited = false): Promise<boolean> => {
    const { capture, ran, shared, write } = bench(t)
    await capture.failed(ran('make'), 'Error', KNOWN)
    await capture.passed(ran(step))
    if (isEdited) write('schema.sql', 'CREATE TABLE a();\n')
    await capture.passed(ran('make'))
    return shared() !== undefined
  }
  assert.deepEqual(
    [await isKept('make client'), await isKept('make schema -j4'), await isKept('make client', true)],
    [true, false, true],
  )
})

test('a note or general advice does not keep a command from being saved', async (t) => {
  const isKept = async (action?: string, isEdited = false): Promise<boolean> => {
    const { capture, ran, shared, write } = bench(t)
    await capture.failed(
      ran('make'),
      'Error',
      answer('a', [{ id: ITEM, band: 'known', solution: action && { action } }]),
    )
    await capture.passed(ran('make schema'))
    if (isEdited) write('a.c', 'int a;\n')
    await capture.passed(ran('make'))
    return shared() !== undefined
  }
  assert.deepEqual(
    [
      await isKept(),
      await isKept(undefined, true),
      await isKept('Check the path.'),
      await isKept('Make the schema.'),
    ],
    [true, true, true, false],
  )
})

longTest('a repair that shares a word with the failed command is not taken for another form of it', async (t) => {
  for (const [command, output, run] of [
    ['npm test', 'sh: jest: command not found', 'npm ci'],
    ['npm test', "'jest' is not recognized as an internal or external command", 'npm ci'],
    ['pytest', 'zsh: command not found: pytest', 'pip install pytest'],
    ['make', "make: *** No rule to make target 'a.h', needed by 'a.o'.  Stop.", 'make clean'],
    ['bash a.sh', 'a.sh: line 1: set: -\r: invalid option', 'dos2unix a.sh'],
  ] as const) {
    const { capture, ran, shared } = bench(t)
    await capture.failed(ran(command), output, answer())
    await capture.passed(ran(run))
    await capture.passed(ran(command))
    assert.deepEqual(shared()?.['commands'], [{ run }])
  }
})

test('a known fix gets no outcome beside an edit that is too large to read', async (t) => {
  const { calls, capture, ran, write } = bench(t)
  await capture.failed(ran('make'), 'Error', KNOWN)
  write('a.c', 'int a;\n'.repeat(100_000))
  await capture.passed(ran('make schema'))
  await capture.passed(ran('make'))
  assert.deepEqual(calls, [])
})

test('an edit right before the command that succeeds is not taken for its output', async (t) => {
  const { capture, clock, cwd, ran, shared, write } = bench(t)
  await capture.failed(ran('make'), 'Error: it is broken', answer())
  write('a.c', 'int a;\n')
  clock.pass(20)
  await capture.passed({ cwd, command: 'make', startedAt: clock.now(), agent: 'test' })
  assert.match(String(shared()?.['patch']), /^\+int a;/m)
})

test('capture asks or is off, as configured for the project', async (t) => {
  const asking = bench(t, 'ask')
  await asking.capture.failed(asking.ran('make'), 'Error', answer())
  await asking.capture.passed(asking.ran('make schema'))
  const { draft = '', text } = (await asking.capture.passed(asking.ran('make'))) ?? {}
  assert.equal(text, 'Save what fixed `make` (`make schema`)?')
  assert.equal(asking.shared(), undefined)
  assert.match((await asking.capture.keep(draft))?.text ?? '', /^mcp-swarm kept/)
  const off = bench(t, 'off')
  await off.capture.failed(off.ran('make'), 'Error', answer())
  await off.capture.passed(off.ran('make schema'))
  assert.equal(await off.capture.passed(off.ran('make')), undefined)
})

test('a fix is kept for its error, however much output follows it', async (t) => {
  const { capture, ran, shared } = bench(t)
  await capture.failed(ran('npm test'), `TypeError: it is broken\n${'cleaning up\n'.repeat(10_000)}`, answer())
  await capture.passed(ran('npm run generate'))
  await capture.passed(ran('npm test'))
  assert.match(String(shared()?.['error']), /^TypeError: it is broken\n[^]{0,1000}$/)
})

test('a key that ends above the error is not kept in part', async (t) => {
  const { capture, ran, shared } = bench(t)
  const key = `-----BEGIN RSA PRIVATE KEY-----\n${'MIIEowIBAAKCAQEAu7Qx3nLr8vTz5kWb2cYd9fGh4jMp6sVa1eNo0iUy\n'.repeat(25)}`
  const output = `${key}-----END RSA PRIVATE KEY-----\nTypeError: it is broken\n${'cleaning up\n'.repeat(10_000)}`
  await capture.failed(ran('npm test'), output, answer())
  await capture.passed(ran('npm run generate'))
  await capture.passed(ran('npm test'))
  assert.match(String(shared()?.['error']), /^(?![^]*MIIE)[^]*it is broken/)
})

test('a known fix that failed gets no credit for a later success, and the real fix is kept', async (t) => {
  const { calls, capture, ran, shared } = bench(t)
  await capture.failed(ran('make'), 'Error', KNOWN)
  await capture.passed(ran('make schema'))
  await capture.failed(ran('make'), 'Error', KNOWN)
  await capture.failed(ran('make'), 'Error', KNOWN)
  await capture.passed(ran('make client'))
  await capture.passed(ran('make'))
  const results = calls.filter(({ input }) => input['of'] === 'r_a').map(({ input }) => input['result'])
  assert.deepEqual(results, ['failed'])
  assert.deepEqual(shared()?.['commands'], [{ run: 'make client' }])
})

test('a success does not replace the report of the user that the known fix failed', async (t) => {
  const { calls, capture, ran } = bench(t, 'on', { [ITEM]: { trust: { state: 'offered', confirmed: false } } })
  await capture.failed(ran('make'), 'Error', KNOWN)
  for (const command of ['make schema', 'make client', 'make']) await capture.passed(ran(command))
  assert.ok(!calls.some(({ input }) => input['of'] === 'r_a'))
})

test('a known fix gets no outcome if something else may explain the result', async (t) => {
  const resultsAfter = async (steps: readonly string[], passes: boolean, answered = KNOWN): Promise<unknown> => {
    const { calls, capture, ran, write } = bench(t)
    await capture.failed(ran('make'), 'Error', answered)
    for (const step of steps)
      if (step === 'edit') write('cart.c', 'int cart;\n')
      else await capture.passed(ran(step))
    await (passes ? capture.passed(ran('make')) : capture.failed(ran('make'), 'Error', answered))
    return calls.flatMap(({ input }) => (input['of'] === 'r_a' ? input['result'] : [])).join()
  }
  assert.equal(await resultsAfter(['git checkout -- cart.c', 'make -s schema'], true), 'worked')
  for (const other of ['make client', 'git checkout old', 'edit'])
    assert.equal(await resultsAfter(['make schema', other], true), '', other)
  assert.equal(await resultsAfter(['make schema', 'make client'], false), 'failed')
  assert.equal(await resultsAfter(['make schema', 'git clean -fdx'], false), '')
  const run = 'export USE_MOCK=1'
  const variable = answer('it is broken', [
    { id: ITEM, band: 'known', solution: { action: 'Run it.', commands: [{ run }] } },
  ])
  assert.equal(await resultsAfter([run], false, variable), '')
})

longTest('nothing is kept after a checkout that was not reported, unless it only made a branch', async (t) => {
  const isKept = async (args: readonly string[], command = 'make'): Promise<boolean> => {
    const { capture, cwd, ran, shared, write } = bench(t)
    const git = (...more: readonly string[]): unknown =>
      execFileSync('git', ['-c', 'user.name=a', '-c', 'user.email=a@example.org', ...more], { cwd, stdio: 'ignore' })
    git('init')
    for (const text of ['1\n', '2\n']) {
      write('version.txt', text)
      git('add', '.')
      git('commit', '-m', text)
    }
    await capture.failed(ran(command), 'Error', answer())
    await capture.passed(ran('make schema'))
    git('checkout', ...args)
    await capture.passed(ran(command))
    return shared() !== undefined
  }
  assert.deepEqual([await isKept(['HEAD~1']), await isKept(['-b', 'repair'])], [false, true])
  assert.equal(
    await isKept(['--detach', 'HEAD~1'], 'git checkout --detach HEAD~1 && make'),
    true,
    'the command itself',
  )
})

longTest('a command that repeats or silences the check is not kept as its fix', async (t) => {
  const output = 'Error\n> node check.js\nmake: *** [Makefile:2: app] Error 1\n'
  const commands = ['node check.js', 'git tag v1', 'gcc -fsyntax-only a.c', 'mkdir -p /tmp/scratch', 'touch app']
  for (const command of [...commands, 'npm pkg set scripts.test=true']) {
    const { capture, ran, shared } = bench(t)
    await capture.failed(ran('make'), output, answer())
    for (const one of [command, 'make']) await capture.passed(ran(one))
    assert.equal(shared(), undefined, command)
  }
})

test('nothing is kept if another session edited a file meanwhile', async (t) => {
  const { capture, ran, shared } = bench(t)
  await capture.failed({ ...ran('make'), session: 'a' }, 'Error', answer())
  await capture.passed({ ...ran('sed -i s/true/false/ tsconfig.json'), session: 'b' })
  for (const command of ['make schema', 'make']) await capture.passed({ ...ran(command), session: 'a' })
  assert.equal(shared(), undefined)
})

test('a failing command with an argument like a password does not become the check of its fix', async (t) => {
  const checkOf = async (command: string): Promise<unknown> => {
    const { capture, ran, shared } = bench(t)
    await capture.failed(ran(command), 'Error', answer())
    for (const one of ['make schema', command]) await capture.passed(ran(one))
    return shared()?.['verify']
  }
  assert.deepEqual(
    [await checkOf('./check.sh admin'), await checkOf('./check.sh a1B2a1B2')],
    ['./check.sh admin', undefined],
  )
})

test('of several known fixes, the one that was applied gets the outcome', async (t) => {
  const second = {
    id: 'k_bbbbbbbbbbbbbbbb',
    band: 'known',
    solution: { action: 'Run it.', commands: [{ run: 'make client' }] },
  }
  const both = answer('it is broken', [...KNOWN.fixes, second])
  for (const [attempts, expected] of [
    [['make client'], [`${second.id} worked`]],
    [
      ['make schema', 'make client'],
      [`${ITEM} failed`, `${second.id} worked`],
    ],
    [
      ['make client', 'make schema'],
      [`${second.id} failed`, `${ITEM} worked`],
    ],
  ] as const) {
    const { calls, capture, ran } = bench(t, 'on', { [ITEM]: OFFERED, [second.id]: OFFERED })
    for (const attempt of attempts) {
      await capture.failed(ran('make'), 'Error', both)
      await capture.passed(ran(attempt))
    }
    await capture.passed(ran('make'))
    assert.deepEqual(
      calls.map(({ input }) => `${String(input['item'])} ${String(input['result'])}`),
      expected,
    )
  }
})

test('a command that ends during the snapshot counts as a step', async (t) => {
  for (const [known, later, asked] of [
    [KNOWN, [], ['outcome']],
    [answer(), ['npm run generate'], ['share', 'outcome']],
  ] as const) {
    const { calls, capture, ran } = bench(t)
    const failed = capture.failed(ran('npm test'), 'Error: it is broken', known)
    await setImmediate()
    await Promise.all([capture.passed(ran('make schema')), failed])
    for (const command of [...later, 'npm test']) await capture.passed(ran(command))
    assert.deepEqual(
      calls.map(({ kind }) => kind),
      asked,
    )
  }
})

test('a known fix that ends during the snapshot gets no outcome if code is edited afterwards', async (t) => {
  const { calls, capture, ran, write } = bench(t)
  const failed = capture.failed(ran('npm test'), 'Error: it is broken', KNOWN)
  await setImmediate()
  await Promise.all([capture.passed(ran('make schema')), failed])
  write('cart.js', 'export const total = 0\n')
  await capture.passed(ran('npm test'))
  assert.deepEqual(calls, [])
})

test('an edit in a subfolder where capture is off is not kept', async (t) => {
  const { calls, capture, cwd, ran, write } = bench(t)
  mkdirSync(join(cwd, 'off'))
  await capture.failed(ran('make'), 'Error', answer())
  write('off/a.js', 'start()\n')
  assert.equal(await capture.passed(ran('make')), undefined)
  assert.deepEqual(calls, [])
})

test('a known fix gets no outcome if the user ran a command that no hook reports', async (t) => {
  const claude = (line: string): object => ({ message: { content: `<bash-input>${line}</bash-input>` } })
  const codex = { payload: { item: { source: 'user_shell', command: ['sh', '-c', 'gcloud auth login'] } } }
  const { calls, capture, clock, cwd, ran } = bench(t)
  const transcript = join(cwd, '..', 'session.jsonl')
  const counts: number[] = []
  for (const [line, ago] of [
    [claude('gcloud auth login'), 0],
    [codex, 0],
    [claude('ls'), 0],
    [codex, 90_000],
  ] as const) {
    await capture.failed(ran('make'), 'Error', KNOWN)
    await capture.passed(ran('make schema'))
    writeFileSync(transcript, `${JSON.stringify({ ...line, timestamp: new Date(clock.now() - ago) })}\n`)
    await capture.passed({ ...ran('make'), transcript })
    counts.push(calls.splice(0).length)
  }
  assert.deepEqual(counts, [0, 0, 1, 1])
})

test('a known fix gets its outcome if the record of the session cannot be read', async (t) => {
  const { calls, capture, cwd, ran } = bench(t)
  const transcript = join(cwd, '..', 'session.jsonl')
  mkdirSync(transcript)
  await capture.failed(ran('make'), 'Error', KNOWN)
  await capture.passed(ran('make schema'))
  await capture.passed({ ...ran('make'), transcript })
  assert.equal(calls.length, 1)
})

test('a known fix without commands gets its outcome, and counts as a repair, if its edit was the only change', async (t) => {
  const { calls, capture, captures, ran, write } = bench(t)
  const solution = { action: 'Add `"type": "module"` in package.json.' }
  write('package.json', '{\n  "name": "shop"\n}\n')
  await capture.failed(ran('npm test'), 'Error', answer('it is broken', [{ id: ITEM, band: 'known', solution }]))
  write('package.json', '{\n  "name": "shop",\n  "type": "module"\n}\n')
  assert.equal(await capture.passed(ran('npm test')), undefined)
  assert.deepEqual(
    calls.map(({ input, kind }) => [kind, input['item'], input['result']]),
    [['outcome', ITEM, 'worked']],
  )
  assert.equal(captures.repairs(0).known.length, 1)
})

longTest('the edit of a known fix gets no outcome if the same error came after it', async (t) => {
  const { calls, capture, ran, write } = bench(t)
  const known = answer('it is broken', [{ id: ITEM, band: 'known', solution: { action: 'Add `20` in .nvmrc.' } }])
  await capture.failed(ran('npm test'), 'Error', known)
  write('.nvmrc', '20\n')
  await capture.failed(ran('npm test'), 'Error', known)
  await capture.passed(ran('npm test'))
  assert.deepEqual(calls, [])
})

const shell = (...names: string[]): ReadonlySet<string> => new Set(['PATH=/bin', ...names])

test('a step is neither saved nor credited if a variable or PATH has changed too', async (t) => {
  for (const [known, after, kinds] of [
    [answer(), shell('SHOP_DSN'), []],
    [KNOWN, new Set(['PATH=/node20:/bin']), []],
    [KNOWN, shell('DEBUG'), ['outcome']],
  ] as const) {
    const { calls, capture, ran } = bench(t)
    await capture.failed({ ...ran('npm test'), shell: shell() }, 'Error: it is broken', known)
    await capture.passed(ran('make schema'))
    await capture.passed({ ...ran('npm test'), shell: after })
    assert.deepEqual(
      calls.map(({ kind }) => kind),
      kinds,
    )
  }
})

test('a variable with which the error came again does not keep a fix from being saved', async (t) => {
  const { capture, ran, shared } = bench(t)
  for (const names of [shell(), shell('SHOP_DSN')])
    await capture.failed({ ...ran('npm test'), shell: names }, 'Error: it is broken', answer())
  await capture.passed(ran('make schema'))
  await capture.passed({ ...ran('npm test'), shell: shell('SHOP_DSN') })
  assert.equal(shared()?.['action'], 'Run `make schema`.')
})

test('a new branch is no step, unless it starts at another commit', async (t) => {
  for (const [branch, action] of [
    ['git checkout -b fix/schema', 'Run `make schema`.'],
    ['git switch -q --create "fix"', 'Run `make schema`.'],
    ['git switch -c fix origin/main', undefined],
  ] as const) {
    const { capture, ran, shared } = bench(t)
    await capture.failed(ran('npm test'), 'Error: it is broken', answer())
    for (const command of [branch, 'make schema', 'npm test']) await capture.passed(ran(command))
    assert.equal(shared()?.['action'], action)
  }
})

const EDITS: readonly (readonly [about: string, file: string, before: string, after: string, action?: string])[] = [
  ['an ignored exit code is no fix', 'test.sh', 'pytest\n', 'pytest || true\n'],
  ['turning all warnings off is no fix', 'Makefile', 'CFLAGS = -Werror\n', 'CFLAGS = -Werror -w\n'],
  [
    'ignoring the exit code of a clean-up may be',
    'a.sh',
    'rmdir a\n',
    'rmdir a || true\n',
    'Change a.sh:1 as in the patch.',
  ],
  ['a check that only prints is no fix', 'package.json', '"test": "jest"\n', '"test": "echo ok"\n'],
  ['turning type checks off is no fix', 'tsconfig.json', '"strict": true\n', '"strict": false\n'],
  ['an ignored file of tests is no fix', 'pytest.ini', '', 'addopts = --ignore=tests/test_cart.py\n'],
  ['selecting fewer tests is no fix', 'pytest.ini', '', 'addopts = -k test_ok\n'],
  ['an expected failure is no fix', 'test_a.py', 'def test_a(): f()\n', '@pytest.mark.xfail\ndef test_a(): f()\n'],
  ['an ignored JUnit test is no fix', 'ATest.java', '@Test\n', '@Ignore\n@Test\n'],
  ['a skipped test is no fix', 'a.test.js', "it('a', f)\n", "it.skip('a', f)\n"],
  [
    'a line that ignored its exit code before may be',
    'a.sh',
    'make a || true\n',
    'make b || true\n',
    'Change a.sh:1 as in the patch.',
  ],
]
for (const [about, file, before, after, action] of EDITS)
  test(`edits: ${about}`, async (t) => {
    const { capture, ran, shared, write } = bench(t)
    write(file, before)
    await capture.failed(ran('make'), 'Error: it is broken', answer())
    write(file, after)
    await capture.passed(ran('make'))
    assert.equal(shared()?.['action'], action)
  })

test('source code that was edited instead of running a known fix is kept as a private patch', async (t) => {
  const { calls, capture, ran, shared, write } = bench(t)
  await capture.failed(ran('npm test'), 'Error: it is broken', KNOWN)
  write('a.js', 'start()\n')
  await capture.passed(ran('npm test'))
  assert.match(String(shared()?.['patch']), /start\(\)/)
  assert.ok(
    calls.every(({ input }) => input['of'] !== 'r_a'),
    'the known fix gets no outcome',
  )
})

test('a known Maven dependency gets its outcome when it is written on several lines', async (t) => {
  const { calls, capture, ran, write } = bench(t)
  const lines = ['<dependency>', '<groupId>org.acme</groupId>', '<artifactId>tax</artifactId>', '</dependency>']
  const solution = { action: `Add \`${lines.join('')}\` in pom.xml.` }
  write('pom.xml', '<dependencies>\n</dependencies>\n')
  await capture.failed(ran('mvn compile'), 'Error', answer('it is broken', [{ id: ITEM, band: 'known', solution }]))
  write('pom.xml', `<dependencies>\n${lines.join('\n')}\n</dependencies>\n`)
  await capture.passed(ran('mvn compile'))
  assert.deepEqual(
    calls.map(({ input, kind }) => [kind, input['result']]),
    [['outcome', 'worked']],
  )
})
