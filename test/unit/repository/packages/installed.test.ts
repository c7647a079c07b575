import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { test } from 'node:test'
import {
  parseLockfile,
  readEnvironment,
  readPackages,
  readVersions,
} from '../../../../src/repository/packages/index.ts'
import { projectWith, writeFiles } from './project.ts'

/** Lockfiles of each package manager, with one package. */
const LOCKFILES: Readonly<Record<string, readonly [text: string, name: string, version: string]>> = {
  'package-lock.json': [
    '{"packages":{"":{},"node_modules/@a/b":{"version":"1.2.3"},"node_modules/x/node_modules/@a/b":{"version":"9.0.0"}}}',
    '@a/b',
    '1.2.3',
  ],
  'pnpm-lock.yaml': [
    "lockfileVersion: '9.0'\nimporters:\n  .:\n    dependencies:\n      react-dom:\n        specifier: ^18\n        version: 18.3.1(react@18.3.1)\npackages:\n  {",
    'react-dom',
    '18.3.1',
  ],
  'bun.lock': [
    '{\n  "packages": {\n    "x/@a/b": ["@a/b@9.0.0", "", {}],\n    "@a/b": ["@a/b@1.2.3", "", {}],\n  }\n}\n',
    '@a/b',
    '1.2.3',
  ],
  'Cargo.lock': ['version = 4\n\n[[package]]\nname = "tokio"\nversion = "1.40.0"\n', 'tokio', '1.40.0'],
  'uv.lock': ['version = 1\n[[package]]\nname = "pydantic"\nversion = "2.9.2"\n', 'pydantic', '2.9.2'],
  'Pipfile.lock': ['{"default":{"flask":{"version":"==3.0.3"}}}', 'flask', '3.0.3'],
  'composer.lock': ['{"packages":[{"name":"symfony/console","version":"v7.1.0"}]}', 'symfony/console', '7.1.0'],
  'go.mod': [
    'module a\n\ngo 1.23\n\nrequire (\n\tgithub.com/gin-gonic/gin v1.10.0 // indirect\n)\n',
    'github.com/gin-gonic/gin',
    '1.10.0',
  ],
  'Gemfile.lock': ['GEM\n  specs:\n    rails (7.1.3)\n      actioncable (= 7.1.3)\n', 'rails', '7.1.3'],
  'pubspec.lock': [
    'packages:\n  http:\n    dependency: "direct main"\n    description:\n      name: http\n    source: hosted\n    version: "1.2.2"\n',
    'http',
    '1.2.2',
  ],
  'mix.lock': ['%{\n  "jason": {:hex, :jason, "1.4.4", "b922", [:mix], [], "hexpm", "c5eb"},\n}\n', 'jason', '1.4.4'],
  'gradle.lockfile': [
    '# A comment\norg.slf4j:slf4j-api:2.0.3=compileClasspath\nempty=\n',
    'org.slf4j:slf4j-api',
    '2.0.3',
  ],
  'pom.xml': [
    '<project><properties><spring.version>6.0.7</spring.version></properties><dependencies><dependency><groupId>org.springframework</groupId><artifactId>spring-core</artifactId><version>${spring.version}</version></dependency></dependencies></project>',
    'org.springframework:spring-core',
    '6.0.7',
  ],
  'requirements.txt': ['uvicorn[standard]==0.30.1 ; python_version > "3.8"\n', 'uvicorn', '0.30.1'],
}

test('package versions are read from the lockfiles in a folder and above it', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'locks-'))
  t.after(() => rmSync(folder, { recursive: true, force: true }))
  const write = (file: string, text: string): void => {
    mkdirSync(dirname(join(folder, file)), { recursive: true })
    writeFileSync(join(folder, file), text)
  }
  for (const [file, [text, name, version]] of Object.entries(LOCKFILES)) {
    write(`${file}.d/${file}`, text)
    assert.equal(readVersions(join(folder, `${file}.d`))[name], version, file)
  }
  write(
    'shop/package-lock.json',
    '{"packages":{"node_modules/a":{"version":"1.0.0"},"node_modules/b":{"version":"1.0.0"}}}',
  )
  write('shop/web/package-lock.json', '{"lockfileVersion":1,"dependencies":{"a":{"version":"2.0.0"}}}')
  assert.deepEqual(readVersions(join(folder, 'shop/web')), { a: '2.0.0', b: '1.0.0' }, 'the nearest counts')

  write('yarn/package.json', '{"dependencies":{"c":"*"}}')
  write('yarn/node_modules/c/package.json', '{"version":"3.1.0"}')
  write('yarn/package-lock.json', '{ torn')
  assert.deepEqual(readVersions(join(folder, 'yarn')), { c: '3.1.0' }, 'without a lockfile that can be read')

  const many = Object.fromEntries(Array.from({ length: 900 }, (_, n) => [`node_modules/p${n}`, { version: '1.0.0' }]))
  write('many/package-lock.json', JSON.stringify({ packages: many }))
  const { packages = {} } = await readEnvironment(join(folder, 'many'), "Cannot find 'p899'")
  assert.equal(packages['p899'], '1.0.0', 'what the text names goes along')
  assert.ok(Object.keys(packages).length <= 300)
})

test('direct dependencies come before indirect ones, also those of another language', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'locks-'))
  t.after(() => rmSync(folder, { recursive: true, force: true }))
  const names = [...Array.from({ length: 1_500 }, (_, n) => `p${n}`), 'redis', 'zod']
  writeFileSync(join(folder, 'yarn.lock'), names.map((name) => `${name}@*:\n  version "1.0.0"\n`).join(''))
  writeFileSync(join(folder, 'package.json'), '{"dependencies":{"zod":"*"}}')
  writeFileSync(join(folder, 'requirements.txt'), 'redis==5.0.0\n')
  const { packages = {} } = await readEnvironment(folder, '')
  assert.deepEqual([packages['zod'], packages['redis']], ['1.0.0', '5.0.0'])
})

test("of several versions in a lockfile, the project's own comes first, else the newest", () => {
  const crate = (version: string): string => `[[package]]\nname = "a"\nversion = "${version}"\nsource = "registry"\n`
  const crates = ['1.0.0', '2.0.0', '3.0.0'].map(crate).join('')
  const berry = '"a-cjs@npm:a@^4, a@npm:^4":\n  version: 4.1.1\n\n"a@npm:^9":\n  version: 9.0.0\n'
  const pnpm = '---\nimporters: {}\npackages:\n  a@9.0.0:\n\n---\nimporters:\n  .:\n    dependencies:\n      a:\n'
  for (const [file, text, versions] of [
    ['pnpm-lock.yaml', `${pnpm}        version: 2.0.0\npackages:\n  a@2.0.0:\n  a@3.0.0:\n`, '2.0.0,3.0.0'],
    ['Cargo.lock', `${crates}[[package]]\nname = "app"\ndependencies = ["a 2.0.0"]\n`, '2.0.0,3.0.0,1.0.0'],
    ['yarn.lock', 'a@^4:\n  version "4.1.1"\na@^9:\n  version "9.0.0"\n', '9.0.0,4.1.1'],
    [
      'yarn.lock',
      `${berry}\n"app@workspace:.":\n  version: 0.0.0-use.local\n  dependencies:\n    a: "npm:^4"\n`,
      '4.1.1,9.0.0',
    ],
    [
      'pnpm-lock.yaml',
      'optionalDependencies:\n  a: 2.0.0_b@1.0.0\npackages:\n  /a/2.0.0_b@1.0.0:\n  /a/3.0.0:\n',
      '2.0.0,3.0.0',
    ],
    ['pnpm-lock.yaml', `${pnpm}        version: '@b/c@2.0.0(d@1.0.0)'\n`, '2.0.0'],
    ['pnpm-lock.yaml', 'dependencies:\n  a: /b/2.0.0_d@1.0.0\n', '2.0.0'],
    ['mix.lock', '  "a": {:git, "https://example.org/a.git", "f62b", [tag: "v2.0.0"]},\n', '2.0.0'],
    // A merge has left a dependency twice.
    ['yarn.lock', `${berry}\n"b@workspace:.":\n  version: 1\n  dependencies:\n    a: ^9\n    a: ^4\n`, '4.1.1,9.0.0'],
    ['go.mod', 'require ()\nrequire a v1.0.0\nexclude (\n\ta v0.9.0\n)\n', '1.0.0'],
    ['go.mod', 'exclude (\n\ta v0.9.0\n)\nrequire a v1.0.0\n', '1.0.0'],
    ['go.mod', 'require (\n\ta v1.0.0\n)\nreplace a => a v0.8.0\n', '0.8.0'],
    ['go.mod', 'require a v1.2.3\nreplace (\n\ta v1.2.3 => a v1.4.0\n\ta => a v0.8.0\n)\n', '1.4.0'],
    ['go.mod', 'require a v1.3.0\nreplace a v1.2.3 => a v1.4.0\n', '1.3.0'],
    ['Pipfile.lock', '{"_meta":{},"docs":{"a":{"version":"==2.0"}},"default":{"a":{"version":"==1.0"}}}', '1.0,2.0'],
    ['requirements.txt', 'a[b, c] == 1.2 # pinned\na==2.*\n', '1.2'],
    ['Gemfile.lock', '    a (1.16.0-arm64-darwin)\n    a (1.16.0-x86_64-linux)\n', '1.16.0'],
  ] as const)
    for (const end of ['\n', '\r\n'])
      assert.equal(parseLockfile(file, text.replaceAll('\n', end)).versions.get('a')?.join(), versions, file)
})

test('a project has the versions that it runs with, and knows which packages are indirect', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'locks-'))
  t.after(() => rmSync(folder, { recursive: true, force: true }))
  const files = {
    'gradle.lockfile':
      'g:b:1.0=checkstyle\ng:b:2.0=compileClasspath,runtimeClasspath\ng:b:3.0=testRuntimeClasspath\n',
    'go.mod': 'require (\n\tc.io v1.0.0 // indirect\n)\n',
    'pubspec.lock': 'packages:\n  d:\n    dependency: transitive\n    version: "1.0.0"\n',
    // As `pip freeze >` writes it in Windows PowerShell.
    'requirements.txt': Buffer.from('\uFEFFe==1.0\r\n', 'utf16le'),
  }
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text)
  assert.deepEqual(
    [...readPackages(folder)].map(([name, one]) => `${name} ${one.version}${one.isIndirect ? ' indirect' : ''}`),
    ['g:b 2.0', 'e 1.0', 'c.io 1.0.0 indirect', 'd 1.0.0 indirect'],
  )
})

test('a lockfile is parsed once, even for concurrent requests or if it is malformed', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'locks-'))
  t.after(() => rmSync(folder, { recursive: true, force: true }))
  const { mock } = t.mock.method(JSON, 'parse')
  for (const text of ['{"packages":', '{"packages":{}}']) {
    writeFileSync(join(folder, 'package-lock.json'), text)
    readVersions(folder)
    readVersions(folder)
    assert.equal(mock.calls.filter((call) => call.arguments[0] === text).length, 1, text)
  }
})

test('the importers of pnpm are read in any style of YAML, but not with a merge conflict', () => {
  const versionIn = (entry: string) =>
    parseLockfile('pnpm-lock.yaml', `importers:\n  x: {}\n\n  .:\n    dependencies:\n      ${entry}\n`).versions.get(
      '@a/b',
    )
  for (const entry of [`'@a/b':\n        version: 1.0.0`, `"@a/b": "1.0.0"`, `'@a/b': {version: 1.0.0}`])
    assert.deepEqual(versionIn(entry), ['1.0.0'], entry)
  assert.throws(() => versionIn(`'@a/b': 1.0.0\n=======\n      '@a/b': 2.0.0`))
})

test('a virtual environment has the last word on Python packages, also on those that no file lists', async (t) => {
  const locked = (version: string): string => `[[package]]\nname = "numpy"\nversion = "${version}"\n`
  const lock = locked('2.0.2') + locked('2.3.4')
  const folder = projectWith(t, { 'uv.lock': lock, 'requirements.txt': 'Flask_Login==0.5\nrich>=13\n' })
  assert.deepEqual(readVersions(folder), { Flask_Login: '0.5' }, 'the lockfile does not say which numpy')
  assert.deepEqual(parseLockfile('uv.lock', lock).versions.get('numpy'), ['2.3.4', '2.0.2'])

  const site = '.venv/lib/python3.14/site-packages'
  writeFiles(folder, {
    '.venv/pyvenv.cfg': '',
    [`${site}/flask_login-0.6.dist-info/REQUESTED`]: '',
    [`${site}/numpy-2.0.2.dist-info/REQUESTED`]: '',
    [`${site}/mdurl-0.1.dist-info/METADATA`]: '',
  })
  assert.deepEqual(readVersions(folder), { Flask_Login: '0.6', numpy: '2.0.2', mdurl: '0.1' })
  assert.equal(readPackages(folder).get('mdurl')?.isIndirect, true)
})

test('what is in node_modules wins over a lockfile, and the result is kept until a file changes', async (t) => {
  const pnpm = (version: string): string => `packages:\n  a@${version}:\n  b@${version}:\n`
  const root = projectWith(t, {
    'pnpm-lock.yaml': pnpm('3.0.0'),
    'node_modules/.pnpm/lock.yaml': pnpm('2.0.0'),
    'web/package.json': '{"dependencies":{"a":"*"}}',
    'web/node_modules/a/package.json': '{"version":"1.0.0"}',
  })
  const web = join(root, 'web')
  assert.deepEqual(readVersions(web), { a: '1.0.0', b: '2.0.0' })
  assert.equal(readVersions(web), readVersions(web))
  writeFiles(web, { 'node_modules/a/package.json': '{"version":"1.10.0"}' })
  rmSync(join(root, 'node_modules'), { recursive: true })
  assert.deepEqual(readVersions(web), { a: '1.10.0', b: '3.0.0' })
})
