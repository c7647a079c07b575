import assert from 'node:assert/strict'
import { join } from 'node:path'
import { test } from 'node:test'
import { readVersions } from '../../../../src/repository/packages/index.ts'
import { createRepository } from '../../../support/repository.ts'
import { locatePaths } from '../../../../src/repository/packages/workspaces.ts'
import { readFailedPackages, readWorkspace } from '../../../../src/repository/packages/installed.ts'
import { comparableFacts, readFacts, readRunKey } from '../../../../src/capture/runs/facts.ts'
import { differencesBetween, differenceText } from '../../../../src/capture/runs/suspects.ts'
import { describeBranchChanges } from '../../../../src/capture/runs/changed.ts'

const pnpmLock = (versions: Readonly<Record<string, string>>): string =>
  `lockfileVersion: '9.0'\n\nimporters:\n\n${Object.entries(versions)
    .map(([member, version]) => `  ${member}:\n    dependencies:\n      react:\n        version: ${version}\n`)
    .join('')}`

const MONOREPO = {
  'package.json': '{"private":true}',
  'apps/web/package.json': '{"name":"@shop/web","dependencies":{"react":"*"}}',
  'apps/web/src/main.ts': "import { render } from 'react'\n",
  'apps/admin/package.json': '{"name":"@shop/admin","dependencies":{"react":"*"}}',
  'apps/admin/src/main.ts': "import { render } from 'react'\n",
  'apps/admin/src/users.ts': '',
  'pnpm-lock.yaml': pnpmLock({ 'apps/admin': '19.1.0', 'apps/web': '18.3.1' }),
}

test('a path is resolved against the member that a task runner names, or the only one that has it', async (t) => {
  const { root } = createRepository(t, MONOREPO)
  for (const [output, file] of [
    ['@shop/admin:build: ok\n@shop/web:typecheck: src/main.ts(1,9): error TS2305', 'apps/web/src/main.ts'],
    ['apps/admin typecheck: src/main.ts(1,9): error TS2305', 'apps/admin/src/main.ts'],
    ['> @shop/web@1.0.0 build\n> tsc\n\nsrc/main.ts:1:9 - error TS2305', 'apps/web/src/main.ts'],
    ['src/users.ts(1,1): error TS1005', 'apps/admin/src/users.ts'],
    ['src/main.ts(1,1): error TS1005', undefined],
  ] as const)
    assert.equal((await locatePaths(root, output)).frames[0]?.file, file, output)
})

test('versions are those of the member that failed; without one, a package with several has none', async (t) => {
  const { root } = createRepository(t, MONOREPO)
  assert.deepEqual(await readFailedPackages(root, '@shop/web:build: src/main.ts(1,1): error'), { react: '18.3.1' })
  assert.deepEqual(await readFailedPackages(join(root, 'apps/web/src'), 'error'), { react: '18.3.1' })
  assert.deepEqual(await readFailedPackages(root, 'error'), {})
})

test('each crate of a workspace has its own version', (t) => {
  const crate = (name: string, version: string, rest: string): string =>
    `[[package]]\nname = "${name}"\nversion = "${version}"\n${rest}\n`
  const { root } = createRepository(t, {
    'new/Cargo.toml': '[package]\nname = "shop-new"\n',
    'Cargo.lock': [
      ...['0.8.5', '0.9.2'].map((version) => crate('rand', version, 'source = "registry"')),
      crate('shop-new', '0.1.0', 'dependencies = ["rand 0.9.2"]'),
      crate('shop-old', '0.1.0', 'dependencies = ["rand 0.8.5"]'),
    ].join(''),
  })
  assert.equal(readVersions(join(root, 'new'))['rand'], '0.9.2')
})

test('an upgrade counts for its own member only, also in a lockfile below the command', async (t) => {
  const poetry = (version: string): string => `[[package]]\nname = "tally"\nversion = "${version}"\n`
  const { commit, root } = createRepository(t, { ...MONOREPO, 'backend/poetry.lock': poetry('3.2.0') })
  const place = { command: './check.sh', cwd: root, path: '', variables: [] }
  const passed = await readFacts(place).facts
  commit({
    'pnpm-lock.yaml': pnpmLock({ 'apps/admin': '19.1.0', 'apps/web': '19.1.0' }),
    'backend/poetry.lock': poetry('4.0.0'),
  })
  const failed = await readFacts(place).facts
  const changesIn = (member?: string) =>
    differencesBetween(...comparableFacts(passed, failed, member)).map(differenceText)
  assert.deepEqual(changesIn('apps/web'), ['react 18.3.1 → 19.1.0'])
  assert.deepEqual(changesIn('apps/admin'), [])
  assert.deepEqual(changesIn().toSorted(), ['react 18.3.1 → 19.1.0', 'tally 3.2.0 → 4.0.0'])
})

test('what the runtime loads wins: node_modules above a worktree, and the active environment of Python', async (t) => {
  const { git, root, top, write } = createRepository(t, {
    'package.json': '{"dependencies":{"react":"*"}}',
    'package-lock.json': '{"packages":{"node_modules/react":{"version":"19.1.0"}}}',
    'requirements.txt': 'tally==4.0.0\n',
  })
  git('worktree', 'add', 'trees/task')
  write({
    'node_modules/react/package.json': '{"version":"18.3.1"}',
    '../env/pyvenv.cfg': '',
    '../env/bin/python3': '',
    '../env/lib/python3.13/site-packages/tally-3.2.0.dist-info/METADATA': '',
  })
  assert.equal(readVersions(join(root, 'trees/task'))['react'], '18.3.1')
  const versionFor = async (command: string) =>
    (await readFacts({ command, cwd: root, path: join(top, 'env/bin'), variables: [] }).facts)['package tally']
  assert.deepEqual([await versionFor('pytest'), await versionFor('uv run pytest')], ['3.2.0', '4.0.0'])
})

test('requirements with markers, catalogs of Gradle, Maven and the files of version managers are read', async (t) => {
  const pin = (name: string, version: string): string =>
    `<dependency><groupId>org.a</groupId><artifactId>${name}</artifactId><version>${version}</version></dependency>`
  const { root } = createRepository(t, {
    'requirements/main.txt': `numpy==2.0.2 ; python_version < "3.10" \\\r\n    --hash=sha256:00\r
numpy==2.3.4 ; python_full_version >= '3.10' and (os_name == "posix" or os_name == 'nt')  # via pandas\r
appnope==0.1.4 ; sys_platform == "plan9"\r\nepoch==1!2.0\r\n`,
    'requirements/dev.txt': 'epoch==1.0\n',
    'gradle/libs.versions.toml': `[versions]\nktor = "3.1.0"\n[libraries]\nshort = "org.b:short:1.0"
ktor = { group = "io.ktor", name = "ktor-core", version.ref = "ktor" }\nrich = { module = "org.b:rich", version = { strictly = "2.0" } }\n`,
    'pom.xml': `<dependencyManagement>${pin('b', '1.0')}</dependencyManagement><dependencies>${pin('b', '2.0')}</dependencies>`,
    'mise.toml': '[tools]\nprotoc = "33.0"\n"npm:prettier" = ["3.6.0"]\nnode = "latest"\n',
    '.tool-versions': '# tools\njava temurin-21.0.2\n',
  })
  const others = {
    'org.b:short': '1.0',
    'io.ktor:ktor-core': '3.1.0',
    'org.b:rich': '2.0',
    'org.a:b': '2.0',
    epoch: '2.0',
  }
  assert.deepEqual(readVersions(root), { ...others, protoc: '33.0', prettier: '3.6.0', java: '21.0.2' })
  const withPython = await readWorkspace(root, undefined)
  const numpy = ['3.9.18', '3.13.1'].map((version) => withPython(version).packages.get('numpy')?.version)
  assert.deepEqual(numpy, ['2.0.2', '2.3.4'])
})

test("a frame in any language's folder of dependencies names its package", async (t) => {
  const { root } = createRepository(t, {})
  for (const [frame, name] of [
    ['at parse (/app/node_modules/.pnpm/a@1.0.0/node_modules/@scope/b/index.js:1:1)', '@scope/b'],
    ['File "/env/lib/python3.13/site-packages/flask/app.py", line 1', 'flask'],
    ['/root/go/pkg/mod/github.com/!burnt!sushi/toml@v1.4.0/decode.go:12 +0x1d', 'github.com/BurntSushi/toml'],
    ['/app/vendor/github.com/lib/pq/conn.go:12', 'github.com/lib/pq'],
    ['panicked at /root/.cargo/registry/src/index.crates.io-6f17/serde_json-1.0.1/src/de.rs:1:1', 'serde_json'],
    ["/usr/lib/ruby/gems/3.3.0/gems/rack-test-2.1.0/lib/rack/test.rb:1:in 'call'", 'rack-test'],
    ['#0 /app/vendor/laravel/framework/src/Router.php(12)', 'laravel/framework'],
    ['deps/plug/lib/plug/conn.ex:12', 'plug'],
    ['#1 Client.send (package:http/src/client.dart:12:3)', 'http'],
    ['at com.a.Mapper.read(Mapper.java:12) ~[jackson-databind-2.15.2.jar:2.15.2]', 'jackson-databind'],
  ] as const)
    assert.deepEqual((await locatePaths(root, frame)).frames, [{ name }], frame)
})

test('a module whose path has changed with its major version is one upgrade', async (t) => {
  const goMod = (major: number): string =>
    `module shop\n\nrequire github.com/golang-jwt/jwt/v${major} v${major}.0.0\n`
  const { root, write } = createRepository(t, {
    'go.mod': goMod(4),
    'main.go': 'import (\n\t"github.com/golang-jwt/jwt/v4"\n)\n',
  })
  write({ 'go.mod': goMod(5) })
  const message = 'no required module provides package github.com/golang-jwt/jwt/v4'
  const failed = {
    command: 'go build',
    cwd: root,
    output: `main.go:2:2: ${message}`,
    problem: { type: null, message },
  }
  assert.deepEqual((await describeBranchChanges(failed)).differences, [
    'github.com/golang-jwt/jwt/v5 4.0.0 → 5.0.0 (named in the message)',
  ])
})

test('facts are those of the moment in which the files were read, however late a runtime answers', async (t) => {
  const { root, write } = createRepository(t, { 'requirements.txt': 'tally==3.2.0\n' })
  const { facts, files } = readFacts({
    command: 'node test.js',
    cwd: root,
    path: process.env['PATH'] ?? '',
    variables: [],
  })
  await files
  write({ 'requirements.txt': 'tally==4.0.0\n' })
  assert.equal((await facts)['package tally'], '3.2.0')
})

test('a line that switches the runtime is not recorded under the one on its PATH', async (t) => {
  const { root } = createRepository(t, { 'package.json': '{}', '.tool-versions': 'nodejs 18.0.0\n' })
  const factsFor = (command: string) =>
    readFacts({ command, cwd: root, path: process.env['PATH'] ?? '', variables: [] }).facts
  const plain = await factsFor('node test.js')
  assert.deepEqual([plain['runtime node'], plain['package nodejs']], [process.versions.node, undefined])
  for (const line of [
    'nvm use 18 && node test.js',
    'mise exec node@18 -- node test.js',
    'PATH=/opt/18/bin:$PATH node test.js',
  ])
    assert.equal((await factsFor(line))['runtime node'], undefined, line)
})

test('two repositories without a remote are two projects, although their folders have one name', async (t) => {
  const [one, other] = await Promise.all(
    [createRepository(t, {}), createRepository(t, {})].map(({ root }) => readRunKey({ command: 'make', cwd: root })),
  )
  assert.notEqual(one?.project, other?.project)
  assert.notEqual(one?.command, other?.command)
})
