import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, rmSync, utimesSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test, type TestContext } from 'node:test'
import { Capture, type CaptureMode, History, Workspace } from '../../../../src/agents/capture/index.ts'
import type { Answer } from '../../../../src/engine/index.ts'
import { HandClock } from '../../../support/gateway.ts'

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
const KNOWN = answer('it is broken', [{ id: ITEM, band: 'known', solution: { commands: [{ run: 'make schema' }] } }])

/** `items`: those that the node has, by id. */
function bench(t: TestContext, mode: CaptureMode = 'on', items: Readonly<Record<string, object>> = {}) {
  const folder = mkdtempSync(join(tmpdir(), 'capture-'))
  t.after(() => rmSync(folder, { recursive: true, force: true }))
  const cwd = join(folder, 'shop')
  mkdirSync(cwd)
  const clock = new HandClock()
  const calls: Call[] = []
  const lines: string[] = []
  const journal = { lines, append: (line: string) => void lines.push(line), close: async () => {} }
  const open = (): Capture =>
    new Capture({
      ask: (async (kind: string, input: Call['input']) => {
        if (kind === 'get') return items[input as never] ?? assert.fail('no such item')
        calls.push({ kind, input })
        return { id: ITEM, duplicate: false }
      }) as never,
      workspace: new Workspace(join(folder, 'git')),
      history: new History(journal),
      clock,
      modeOf: async () => mode,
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
  return { calls, capture: open(), clock, cwd, lines, open, ran, shared, write }
}

test('commands between a failure and its success are kept as a verified fix', async (t) => {
  const { calls, capture, cwd, open, ran, shared } = bench(t)
  await capture.failed(ran('npm test'), 'Error: it is broken', answer())
  for (const one of ['ls', 'npm run lint', './gradlew -q :app:dependencies', 'npm run generate'])
    assert.equal(await capture.passed(ran(one)), undefined)
  const kept = await capture.passed(ran('npm test'))
  assert.equal(
    kept?.text,
    `mcp-swarm kept what fixed \`npm test\`: \`npm run generate\`. Undo: mcp-swarm knowledge delete ${ITEM} --yes`,
  )
  assert.deepEqual(shared()?.['commands'], [{ run: 'npm run generate' }])
  assert.equal(shared()?.['visibility'], undefined)
  assert.deepEqual(calls.at(-1)?.input['verified'], true)
  assert.equal(await capture.passed(ran('npm test')), undefined, 'once')
  assert.match(open().briefing(cwd) ?? '', /`npm test` failed \(it is broken\); fixed by: `npm run generate`/)
})

test('a formatter that writes the edited file is not taken for the fix', async (t) => {
  for (const formatter of ['npx prettier --write .', 'uv run black src', 'gofmt -w .', 'pre-commit run -a']) {
    const { capture, clock, ran, shared, write } = bench(t)
    await capture.failed(ran('make'), 'Error', answer())
    write('a.js', 'start()\n')
    await capture.passed({ ...ran(formatter), startedAt: clock.now() - 61_000 })
    await capture.passed(ran('make'))
    assert.deepEqual([shared()?.['commands'], shared()?.['visibility']], [[], 'private'], formatter)
  }
})

test('a later patch does not displace a command from the briefing', async (t) => {
  const { capture, cwd, ran, write } = bench(t)
  await capture.failed(ran('npm test'), 'Error', answer('no client'))
  await capture.passed(ran('npm run generate && npm test'))
  await capture.failed(ran('npm test'), 'Error', answer('wrong sum'))
  write('a.js', 'sum()\n')
  assert.ok(await capture.passed(ran('npm test')))
  assert.match(capture.briefing(cwd) ?? '', /:\n- `npm test` failed \(no client\); fixed by: `npm run generate`$/)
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

test('errors that follow each other get the commands from each until the success, but no edits', async (t) => {
  const sharedAfter = async (isEdited: boolean): Promise<readonly unknown[]> => {
    const { calls, capture, ran, write } = bench(t)
    await capture.failed(ran('npm start'), 'no client', answer('no client'))
    await capture.passed(ran('make client'))
    await capture.failed(ran('npm start'), 'no schema', answer('no schema'))
    await capture.passed(ran('make schema'))
    if (isEdited) write('a.js', 'start()\n')
    await capture.passed(ran('npm start'))
    return calls.flatMap(({ input, kind }) => (kind === 'share' ? [[input['error'], input['commands']]] : []))
  }
  const [client, schema] = [{ run: 'make client' }, { run: 'make schema' }]
  assert.deepEqual(await sharedAfter(false), [
    ['no schema', [schema]],
    ['no client', [client, schema]],
  ])
  assert.deepEqual(await sharedAfter(true), [['no schema', [schema]]])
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

test('a fix may remove generated folders or set a plain variable, and is kept whole or not at all', async (t) => {
  const cases: readonly (readonly [lines: readonly string[], kept?: readonly string[]])[] = [
    [
      ['rm -rf node_modules', 'npm ci', 'make'],
      ['rm -rf node_modules', 'npm ci'],
    ],
    [['rm -rf .next web/node_modules/.vite && make'], ['rm -rf .next web/node_modules/.vite']],
    [['rm tsconfig.tsbuildinfo', 'make'], ['rm tsconfig.tsbuildinfo']],
    [['rm /tmp/try.js', 'npm ci', 'make'], ['npm ci']],
    [['NODE_OPTIONS=--max-old-space-size=4096 make'], ['export NODE_OPTIONS=--max-old-space-size=4096']],
    [['export CGO_ENABLED=0 && make'], ['export CGO_ENABLED=0']],
    [['npm ci', 'CI=true DEBUG=1 make'], ['npm ci']],
    [['sudo apt-get install -y libpq-dev', 'make'], ['sudo apt-get install -y libpq-dev']],
    [['RAILS_ENV=development make assets', 'make'], ['RAILS_ENV=development make assets']],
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
    [
      ['acme login registry1.example.com --region eu-central-1', 'make'],
      ['acme login registry1.example.com --region eu-central-1'],
    ],
    [['NODE_TLS_REJECT_UNAUTHORIZED=0 make']],
    [["sh -c 'DB_PW=hunter2 make seed'", 'make']],
    [['npm ci\nDB_PW=hunter2 make seed', 'make']],
  ]
  for (const [lines, kept] of cases) {
    const { capture, ran, shared } = bench(t)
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

test('a runner, or options that configure a command, are its fix; options that may hide the error are not', async (t) => {
  for (const [failed, passed, isKept] of [
    ['go test ./...', 'go test -tags integration ./...', true],
    ['npm test', 'npm test -- --runInBand', true],
    ['cargo run --features a', 'cargo run --features a,b', true],
    ['php a.php', 'php -d memory_limit=-1 a.php', true],
    ['pytest -q', 'uv run python -m pytest -q', true],
    ['python3 app.py', '.venv/bin/python app.py', true],
    ['pytest -q', 'uv run pytest -q tests/cart', false],
    ['uv run pytest', 'pytest', false],
    ['cargo run --features a', 'cargo run', false],
    ['go test ./...', 'go test -tags integration ./cart', false],
    ['npm test', 'npm test -- --runInBand -t cart', false],
    ['npm install', 'npm install --force', false],
    ['docker run shop', 'docker run --env PW=hunter2 shop', false],
    ['PW=hunter2 go test', 'PW=hunter2 go test -tags a', false],
  ] as const) {
    const { capture, ran, shared } = bench(t)
    await capture.failed(ran(failed), 'Error', answer())
    await capture.passed(ran(passed))
    assert.deepEqual(
      [shared()?.['commands'], shared()?.['verify']],
      [isKept ? [{ run: passed }] : undefined, undefined],
    )
  }
})

test('after an edit, options are not taken for the fix', async (t) => {
  const { capture, ran, shared, write } = bench(t)
  await capture.failed(ran('npm test'), 'Error', answer())
  write('a.js', 'start()\n')
  assert.equal(await capture.passed(ran('npm test -- --runInBand')), undefined)
  await capture.passed(ran('npm test'))
  assert.equal(shared()?.['action'], 'Change a.js as in the patch.')
})

test('a known fix with a runner gets its outcome, and is not saved again with other arguments', async (t) => {
  const { calls, capture, ran } = bench(t)
  const run = 'uv run pytest'
  const known = answer('no django', [{ id: ITEM, band: 'known', solution: { commands: [{ run }] } }])
  for (const command of ['pytest -x', 'pytest']) {
    await capture.failed(ran(command), 'Error', known)
    await capture.passed(ran(`uv run ${command}`))
  }
  assert.equal(capture.warning(ran('pytest')), '`pytest` failed here before (no django); `uv run pytest` worked.')
  assert.deepEqual(
    calls.map(({ input, kind }) => [kind, input['result']]),
    [['outcome', 'worked']],
  )
})

test('a fix may name a test tool, a test file or a range of versions', async (t) => {
  for (const run of [
    'npm run db:test:prepare',
    'npm audit fix',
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
  assert.equal(source?.['visibility'], 'private')
  assert.equal((await edited('d.py', 'a\nb\nc\n', 'a\nb\nd\n'))?.['action'], 'Change d.py:3 as in the patch.')
  assert.match(String(source?.['patch']), /^-price = 1\n\+price = 2$/m)
  const secret = await edited('.npmrc', 'a=1\n', 'a=1\n//registry.example.org/:_authToken=abcdefgh12345678abcdefgh\n')
  assert.equal(secret?.['visibility'], 'private')
  for (const [name, before, after, visibility] of [
    ['Makefile', 'DB = a\n', 'DB = hunter2\n', 'private'],
    ['Makefile', 'LDLIBS =\n', 'LDLIBS = -lm\n', undefined],
    ['tox.ini', '', 'db_pw = hunter2\n', 'private'],
    ['package.json', '', '"jsonwebtoken": "^9.0.2",\n', undefined],
    ['requirements.txt', '', 'passlib>=1.7\n', undefined],
    ['b.py', 'raise KeyError\n', 'import sys\n', 'private'],
    ['c.py', 'run()\n', 'import sys\n  run()\n', 'private'],
    ['build.gradle', '', "password 'hunter2'\n", 'private'],
    ['build.gradle', 'signAll()\n', 'mavenCentral()\n', 'private'],
    ['gradle.properties', '', 'android.storePassword=hunter2\n', 'private'],
    ['Gemfile', '', "gem 'shop', git: 'https://git.example.org/shop'\n", 'private'],
    ['pom.xml', '<version>1</version>\n', '<version>2</version>\n', 'private'],
    ['Cargo.toml', '', 'a = { git = "https://git.example.org/a" }\n', 'private'],
    ['a.csproj', '', '<Password>hunter2</Password>\n', 'private'],
    ['pom.xml', '', '<db.password>1234</db.password>\n', 'private'],
  ] as const) {
    const { kind, visibility: found } = (await edited(name, before, after)) ?? {}
    assert.deepEqual([kind, found], ['fix', visibility], after)
  }
  const dependency = (name: string): string =>
    `<dependency>\n  <groupId>org.a</groupId>\n  <artifactId>${name}</artifactId>\n  <version>1.2</version>\n</dependency>\n`
  for (const [name, before, after, action] of [
    ['package.json', '"a": "1"\n', '"a": "1",\n"b": "2"\n', 'Add `"b": "2"` in package.json.'],
    [
      'build.gradle',
      "  compile 'a:b:1'\n",
      "  api 'a:b:1'\n",
      "Add `api 'a:b:1'` in build.gradle instead of `compile 'a:b:1'`.",
    ],
    ['CMakeLists.txt', '', 'target_link_libraries(a m)\n', 'Add `target_link_libraries(a m)` in CMakeLists.txt.'],
    [
      'Cargo.toml',
      '',
      'a = { version = "1", features = ["b"] }\n',
      'Add `a = { version = "1", features = ["b"] }` in Cargo.toml.',
    ],
    ['a.csproj', '', '<LangVersion>12</LangVersion>\n', 'Add `<LangVersion>12</LangVersion>` in a.csproj.'],
    ['go.mod', 'go 1.21\n', 'go 1.22\n', 'Add `go 1.22` in go.mod instead of `go 1.21`.'],
    ['tsconfig.json', '', '"lib": ["es2022", "dom"],\n', 'Add `"lib": ["es2022", "dom"]` in tsconfig.json.'],
    [
      'pytest.ini',
      '',
      '[pytest]\npythonpath = src\n',
      'Add `[pytest]` in pytest.ini and `pythonpath = src` in pytest.ini.',
    ],
    ['Gemfile', '', "gem 'csv', '~> 3.3'\n", "Add `gem 'csv', '~> 3.3'` in Gemfile."],
    [
      'pom.xml',
      dependency('c'),
      dependency('b') + dependency('c'),
      `Add \`${dependency('b').replaceAll(/\s/g, '')}\` in pom.xml.`,
    ],
  ] as const)
    assert.equal((await edited(name, before, after))?.['action'], action)
})

test('nothing is saved if the cause is unclear', async (t) => {
  const { capture, ran, shared, write } = bench(t)
  const cases: Readonly<Record<string, () => Promise<unknown>>> = {
    'the same files': async () => capture.passed(ran('git status')),
    'another branch': async () => capture.passed(ran('git checkout main')),
    'the name of a person': async () => capture.passed(ran('git config user.name Ana')),
    'a step, and an edit that no snapshot shows': async () => {
      await capture.passed(ran('mkdir logs'))
      write('.env', 'KEY=1\n')
    },
    'many lines': async () => write('a.js', 'x\n'.repeat(100)),
    'many commands': async () => {
      for (const one of ['make a', 'make b', 'make c', 'make d']) await capture.passed(ran(one))
    },
  }
  for (const [name, act] of Object.entries(cases)) {
    write('a.js', `${name}\n`)
    await capture.failed(ran('node a.js'), 'Error', answer(name))
    await act()
    assert.equal(await capture.passed(ran('node a.js')), undefined, name)
  }
  assert.equal(shared(), undefined)
})

test('nothing is saved if a session of another agent ran a command in between', async (t) => {
  const { capture, ran } = bench(t)
  const keptAfter = async (other: string | undefined): Promise<string | undefined> => {
    await capture.failed({ ...ran('make'), session: 'a' }, 'Error', answer())
    await capture.passed({ ...ran('make site'), session: other })
    await capture.passed({ ...ran('make keys'), session: 'a' })
    return (await capture.passed({ ...ran('make'), session: 'a' }))?.text
  }
  assert.equal(await keptAfter('b'), undefined)
  assert.match((await keptAfter(undefined)) ?? '', /`make site`, `make keys`/, 'a person may help')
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
    [true, false, false],
  )
})

test('before a command that failed here, the form that worked is shown', async (t) => {
  const { capture, cwd, ran } = bench(t)
  await capture.failed(ran('python -m pytest'), 'sh: python: command not found', answer('python: command not found'))
  await capture.passed(ran('echo hi'))
  await capture.passed(ran('python3 -m pytest'))
  assert.match(
    capture.warning({ cwd, command: 'python -m pytest' }) ?? '',
    /failed here before .*`python3 -m pytest` worked/,
  )
  assert.equal(capture.warning({ cwd, command: 'python3 -m pytest' }), undefined)
  assert.equal(capture.warning({ cwd: tmpdir(), command: 'python -m pytest' }), undefined, 'another project')
})

test('an edit right before the command that succeeds is not taken for its output', async (t) => {
  const { capture, clock, cwd, ran, shared, write } = bench(t)
  await capture.failed(ran('make'), 'Error: it is broken', answer())
  write('a.c', 'int a;\n')
  clock.pass(20)
  await capture.passed({ cwd, command: 'make', startedAt: clock.now(), agent: 'test' })
  assert.match(String(shared()?.['patch']), /^\+int a;/m)
})

test('the worktrees of a repository share what was learned in it', async (t) => {
  const { capture, cwd, ran } = bench(t)
  const [one, other] = ['one', 'other'].map((name) => {
    mkdirSync(`${cwd}-${name}`)
    writeFileSync(join(`${cwd}-${name}`, '.git'), `gitdir: ${cwd}/.git/worktrees/${name}\n`)
    return `${cwd}-${name}`
  }) as [string, string]
  await capture.failed({ ...ran('npm test'), cwd: one }, 'Error: it is broken', answer())
  for (const command of ['npm run generate', 'npm test']) await capture.passed({ ...ran(command), cwd: one })
  for (const folder of [other, cwd]) assert.match(capture.briefing(folder) ?? '', /fixed by: `npm run generate`/)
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

test('over the limit, old fixes are deleted unless they helped a colleague; patches displace only patches', async (t) => {
  const idOf = (name: string, at: number): string =>
    `k_${name}${String.fromCodePoint(97 + (at % 26), 97 + Math.floor(at / 26))}`.padEnd(18, 'a')
  const once = { trust: { evidence: { worked: 1 } } }
  const items: Readonly<Record<string, object>> = {
    [idOf('shared', 0)]: { trust: { evidence: { worked: 2 } } },
    [idOf('shared', 1)]: once,
    [idOf('patch', 0)]: once,
    [idOf('patch', 1)]: { ...once, scope: { visibility: 'private' } },
  }
  const { calls, cwd, lines, open, ran, write } = bench(t, 'on', items)
  for (const name of ['shared', 'patch'])
    for (let at = 0; at < 52; at++) {
      const past = { root: cwd, command: 'make', problem: '', at, item: idOf(name, at), isCaptured: true }
      lines.push(JSON.stringify({ ...past, isPatch: name === 'patch' }))
    }
  const capture = open()
  const deletedAfter = async (repair: () => unknown): Promise<readonly unknown[]> => {
    calls.length = 0
    await capture.failed(ran('make'), 'Error', answer())
    await repair()
    assert.ok(await capture.passed(ran('make')))
    return calls.flatMap(({ input, kind }) => (kind === 'delete' ? [input['id']] : []))
  }
  assert.deepEqual(await deletedAfter(() => write('a.js', 'start()\n')), [idOf('patch', 1)])
  assert.deepEqual(await deletedAfter(() => capture.passed(ran('make schema'))), [idOf('shared', 1)])
})
