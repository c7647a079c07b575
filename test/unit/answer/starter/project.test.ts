import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { after, test } from 'node:test'
import type { Fix } from '../../../../src/answer/schemas/index.ts'
import { WARNINGS } from '../../../../src/common/index.ts'
import { brief } from '../../../../src/answer/render/index.ts'
import { CHECKOUT } from '../../../../src/answer/starter/index.ts'
import { forProject } from '../../../../src/repository/checkout/managers.ts'
import { answerTo as answerFor, starter } from '../../../support/built-in.ts'
import { firstForHook } from '../../../support/local.ts'

/* Built-in answers that depend on the files of the caller's project. */

const root = mkdtempSync(join(tmpdir(), 'projects-'))
after(() => rmSync(root, { recursive: true }))

function project(files: Readonly<Record<string, string>>): string {
  const folder = mkdtempSync(join(root, 'shop-'))
  for (const [name, text] of Object.entries({ '.git': '', ...files })) {
    mkdirSync(dirname(join(folder, name)), { recursive: true })
    writeFileSync(join(folder, name), text)
  }
  return folder
}

const fixFor = (text: string, folder?: string, command?: string): Fix =>
  answerFor(text, { command, folder }).fixes[0] ?? assert.fail(text)

function answerTo(text: string, folder?: string, command?: string): string {
  const { band, solution } = fixFor(text, folder, command)
  return `${band}: ${solution?.commands?.map(({ run }) => run).join('; ')}`
}

const NO_DAYJS = "Error: Cannot find module 'dayjs'"
const noModule = (name: string): string => `ModuleNotFoundError: No module named '${name}'`

test('a package is added with the manager of the lockfile, whichever ran the script', () => {
  assert.equal(answerTo(NO_DAYJS, project({ 'pnpm-lock.yaml': '' }), 'npm test'), 'similar: pnpm add dayjs')
  assert.equal(answerTo(NO_DAYJS, project({ 'package-lock.json': '' }), 'bun test'), 'similar: npm install dayjs')
  assert.equal(answerTo(noModule('yaml'), project({ 'uv.lock': '', 'requirements.txt': '' })), 'known: uv add PyYAML')
})

test('the nearest lockfile in the repository counts', () => {
  const folder = project({ 'yarn.lock': '', 'web/a': '', 'docs/bun.lock': '', 'other/.git': '' })
  const runs = ['web', 'docs', 'other'].map((part) => forProject('npm install', { folder: join(folder, part) }).run)
  assert.deepEqual(runs, ['yarn install', 'bun install', 'npm install'])
})

test('without a single lockfile, the failed command or its output shows the manager', () => {
  const both = project({ 'yarn.lock': '', 'package-lock.json': '' })
  assert.equal(answerTo(NO_DAYJS, both), 'similar: npm install dayjs')
  assert.equal(answerTo(NO_DAYJS, both, 'yarn test'), 'similar: yarn add dayjs')
  assert.equal(answerTo(`yarn run v1.22.22\n${NO_DAYJS}`), 'similar: yarn add dayjs')
})

test('a command is translated, kept, or marked if the manager has none like it', () => {
  const folder = project({ 'pnpm-lock.yaml': '', 'poetry.lock': '' })
  const cases = {
    'npm install --save-dev jsdom': 'pnpm add -D jsdom',
    'npm ls react': 'pnpm why react',
    'npm install -g corepack@latest': 'npm install -g corepack@latest',
    'npm install --legacy-peer-deps': 'npm install --legacy-peer-deps # for npm; this project uses pnpm',
    'pip install -U flask flask-login': 'poetry add flask@latest flask-login@latest',
    'pip install pytest-cov': 'poetry add --group dev pytest-cov',
    'python -m pip install "numpy<2"': 'poetry add "numpy<2"',
    'pip install --upgrade pip': 'pip install --upgrade pip # for pip; this project uses poetry',
    'python manage.py migrate': 'poetry run python manage.py migrate',
    'python3 -m venv .venv': 'python3 -m venv .venv',
  }
  for (const [run, expected] of Object.entries(cases))
    assert.equal(Object.values(forProject(run, { folder, command: 'poetry run app' })).join(' # '), expected)
  assert.deepEqual(forProject('pip install wheel', { folder, command: 'pip install x' }), {
    run: 'pip install wheel',
  })
})

test('a short answer says that the program needs its runner', () => {
  const { fix } = brief(fixFor(noModule('httpx'), project({ 'uv.lock': '' }), 'python app.py'), 100)
  assert.match(fix, /`uv add httpx` \(start the program with uv run\)/)
})

const MANIFEST = { 'package.json': '{"devDependencies":{"dayjs":"^1.0.0"}}', 'pnpm-lock.yaml': '' }

test('a package of package.json that is not installed has a known fix', () => {
  for (const text of [
    NO_DAYJS,
    "Module not found: Error: Can't resolve 'dayjs/plugin/utc' in '/app/src'",
    "a.ts(1,19): error TS2307: Cannot find module 'dayjs' or its corresponding type declarations.",
  ])
    assert.equal(answerTo(text, project(MANIFEST)), 'known: pnpm install', text)
})

test('a listed package is not the cause if it is installed, or if the program ran elsewhere', () => {
  assert.match(answerTo(NO_DAYJS, project({ ...MANIFEST, 'node_modules/dayjs/index.js': '' })), /^similar/)
  assert.match(answerTo(NO_DAYJS, project({ ...MANIFEST, '.pnp.cjs': '' })), /^similar/)
  assert.match(answerTo(NO_DAYJS, project(MANIFEST), 'docker compose up'), /^similar/)
  assert.match(answerTo(NO_DAYJS, project({ 'package.json': '{"dependencies":' })), /^similar/)
})

test('a locked package of Python is installed from its lockfile, but not the project itself', () => {
  const entry = (name: string, source: string): string =>
    `[[package]]\nname = "${name}"\nversion = "1.0"\nsource = { ${source} = "." }\n`
  const folder = project({ 'uv.lock': entry('pyyaml', 'registry') + entry('shop', 'virtual') })
  assert.equal(answerTo(noModule('yaml'), folder), 'known: uv sync --inexact')
  assert.doesNotMatch(answerTo(noModule('shop'), folder), /sync/)
})

test('requirements.txt counts for whole names without a condition', () => {
  const folder = project({
    'requirements.txt': 'Flask-Cors>=4\r\nhttpx\r\nuvloop==1; os_name == "posix"\r\n',
    'api/a': '',
  })
  for (const name of ['flask_cors', 'httpx'])
    assert.equal(answerTo(noModule(name), join(folder, 'api')), 'known: python -m pip install -r ../requirements.txt')
  for (const name of ['flask', 'uvloop', 'httpx.old']) assert.doesNotMatch(answerTo(noModule(name), folder), / -r /)
})

test("the checks of a guide run in the project's environment", () => {
  const guide = starter.guides.find(({ item }) => item.title.includes('FastAPI service')) ?? assert.fail()
  assert.match(
    JSON.stringify(starter.fitted(guide.item, '', { folder: project({ 'uv.lock': '' }) })),
    /uv run python -m pytest/,
  )
})

test('a hook does not show the command of a fix that a pitfall warns against', () => {
  const solution = { action: 'Run it.', commands: [{ run: 'make db' }] }
  const fix = { ...fixFor(noModule('yaml')), band: 'known', starter: undefined, solution }
  const textFor = (differs: readonly string[]): string =>
    firstForHook({ fixes: [{ ...fix, differs }], receipt: null } as never)
  assert.match(textFor([]), /make db/)
  assert.match(textFor([WARNINGS.pitfall]), /^[^`]*a pitfall names its command: call resolve_error[^`]*$/)
})

test('a shared fix for another package manager says so, also in a hook', () => {
  const folder = project({ 'pnpm-lock.yaml': '', 'requirements.txt': '' })
  const noteFor = (run: string): string | undefined => {
    const solution = { action: 'Install it.', commands: [{ run }] }
    const fix = CHECKOUT.fitted(
      { ...fixFor(noModule('yaml')), band: 'known', starter: undefined, solution },
      { folder },
    )
    return /^Package manager: (.*)\.$/m.exec(firstForHook({ fixes: [fix], receipt: null } as never))?.[1]
  }
  assert.equal(noteFor('npm i dayjs'), 'pnpm here, known fix uses npm')
  assert.equal(noteFor('uv add httpx'), 'pip here, known fix uses uv')
  for (const run of [
    'pnpm add dayjs',
    'npm install tsx -g',
    'npm run build',
    'pip3 install httpx',
    'uv pip install x',
  ])
    assert.equal(noteFor(run), undefined, run)
})

const traced = (name: string, ...files: readonly string[]): string =>
  `Traceback (most recent call last):\n${files.map((file) => `  File "${file}", line 1, in <module>\n`).join('')}${noModule(name)}`

test('the project is not changed for a global tool, or by a fix for a tool', () => {
  const folder = project({ ...MANIFEST, 'uv.lock': '' })
  for (const [text = '', command] of [
    [traced('yaml', '/usr/bin/ansible')],
    [traced('distutils', '/usr/lib/node_modules/npm/node_modules/node-gyp/gyp/gyp_main.py')],
    [noModule('pkg_resources'), 'uvx httpie'],
    [noModule('yaml'), 'conda run python app.py'],
    [`${NO_DAYJS}\nRequire stack:\n- /usr/lib/node_modules/tool/cli.js`],
    [NO_DAYJS, 'npm --prefix docs test'],
    ['error: externally-managed-environment'],
    ['bash: python: command not found'],
    [
      'CMake Error at CMakeLists.txt:1 (cmake_minimum_required):\n  CMake 3.28 or higher is required.  You are running version 3.22.1',
    ],
  ])
    assert.equal(answerTo(text, folder, command), answerTo(text, undefined, command))
  assert.equal(answerTo(traced('yaml', '/usr/bin/flask', join(folder, 'app.py')), folder), 'known: uv add PyYAML')
})

test('a listed package is not the cause in the log of another machine, in a build, or if pip cannot install it', () => {
  const folder = project({ 'requirements.txt': 'torch\npip\ntkinter\n' })
  assert.match(answerTo(traced('torch', join(folder, 'app.py')), folder), / -r /)
  for (const text of [
    traced('torch', '/var/task/app.py'),
    `× Failed to build \`flash-attn==2.7\`\n${traced('torch', '<string>')}`,
    '/usr/bin/python3: No module named pip',
    noModule('tkinter'),
  ])
    assert.equal(answerTo(text, folder), answerTo(text))
})

test('the check of a fix runs in the environment that got the package', () => {
  const { solution } = fixFor(noModule('httpx'), project({ 'uv.lock': '' }))
  assert.equal(solution?.verify?.run, 'uv run python -c "import httpx"')
})

test("neither the project's own module nor a part of a package is installed", () => {
  const folder = project({ 'src/shop/__init__.py': '', 'billing.py': '', 'redis/redis.conf': '' })
  assert.match(fixFor(noModule('shop'), folder).solution?.action ?? '', /PYTHONPATH to "src"/)
  assert.match(fixFor(noModule('billing'), join(folder, 'src')).solution?.action ?? '', /PYTHONPATH to "\.\."/)
  assert.equal(answerTo(noModule('redis'), folder), 'similar: python -m pip install redis')
  assert.equal(answerTo(noModule('shop.models')), 'similar: ')
})

const actionFor = (text: string, folder?: string): string => fixFor(text, folder).solution?.action ?? ''

test('a file that imports the package of its own name, or lies outside the project, is not the missing module', () => {
  const folder = project({ 'src/stripe.py': '', 'api/pyproject.toml': '', 'redis.py': '' })
  assert.doesNotMatch(actionFor(traced('stripe', join(folder, 'src/stripe.py')), folder), /PYTHONPATH/)
  assert.doesNotMatch(actionFor(noModule('redis'), join(folder, 'api')), /PYTHONPATH/)
})

const NO_V7 = "SyntaxError: The requested module 'uuid' does not provide an export named 'v7'"
const withUuid = (version: string, more = {}): Record<string, string> => ({
  'package.json': JSON.stringify({ dependencies: { uuid: '^11' }, ...more }),
  'node_modules/uuid/package.json': JSON.stringify({ name: 'uuid', version }),
})

test('an outdated package is a hint before the usual fix, and only if the error names it', () => {
  const folder = project(withUuid('9.0.1'))
  assert.match(actionFor(NO_V7, folder), /^uuid 9\.0\.1 is installed.*remains: Import a name/)
  for (const text of [
    NO_V7.replace('uuid', './a.js'),
    "error TS2339: Property 'uuid' does not exist on type 'User'.",
  ])
    assert.equal(actionFor(text, folder), actionFor(text))
})

test('a package is not outdated if it is in its range, overridden or from another source', () => {
  for (const files of [
    { ...withUuid('11.0.0'), 'yarn.lock': 'uuid@^11:\n  version "11.1.0"\n' },
    withUuid('9.0.1', { resolutions: { uuid: '^9' } }),
    withUuid('9.0.1', { dependencies: { uuid: 'github:uuidjs/uuid' } }),
  ])
    assert.equal(actionFor(NO_V7, project(files)), actionFor(NO_V7))
})

test('a build is not the fix for a subpath, or for a package that is linked from outside the workspace', () => {
  const manifest = '{"main":"out.js","scripts":{"build":"tsc"}}'
  for (const [range, name, outside] of [
    ['*', 'ui/indx'],
    ['file:ui', 'ui'],
    ['*', 'ui', project({ 'package.json': manifest })],
  ]) {
    const folder = project({
      'package.json': JSON.stringify({ workspaces: [], dependencies: { ui: range } }),
      'ui/package.json': manifest,
      'node_modules/a': '',
    })
    symlinkSync(outside ?? join(folder, 'ui'), join(folder, 'node_modules/ui'), 'junction')
    assert.doesNotMatch(answerTo(`Error: Cannot find module '${name}'`, folder), /build/)
  }
})

test('the own package is found from a folder with requirements, and from a script of its name', () => {
  const folder = project({ 'shop/__init__.py': '', 'tests/requirements.txt': '' })
  assert.match(actionFor(noModule('shop'), join(folder, 'tests')), /PYTHONPATH/)
  assert.match(actionFor(traced('shop', join(folder, 'bin/shop.py')), folder), /PYTHONPATH/)
})

test('a linked package of the workspace that failed is built', () => {
  const folder = project({
    'pnpm-lock.yaml': '',
    'pnpm-workspace.yaml': '',
    'ui/package.json': '{"main":"out.js","scripts":{"build":"tsc"}}',
    'web/package.json': '{"dependencies":{"ui":"workspace:*"}}',
    'web/node_modules/a': '',
  })
  symlinkSync(join(folder, 'ui'), join(folder, 'web/node_modules/ui'), 'junction')
  const text = `Error: Cannot find module 'ui'\n${join(folder, 'web')}:\n ERR_PNPM_RECURSIVE_RUN_FIRST_FAIL  web@1.0.0 start: \`node a.js\``
  assert.equal(answerTo(text, folder), 'known: pnpm -F ui... build')
  writeFileSync(join(folder, 'ui/out.js'), '')
  assert.doesNotMatch(answerTo(text, folder), /build/)
})

test('only a Node.js that is older than the project asks for is named', () => {
  const text = 'TypeError: Object.groupBy is not a function\n\nNode.js v18.20.5'
  assert.match(actionFor(text, project({ '.nvmrc': 'v22.1\n' })), /^Node\.js 18 ran this/)
  assert.equal(actionFor(text, project({ '.nvmrc': '22'.padEnd(600_000) })), actionFor(text))
  for (const node of ['^22 || ^18', '<22', '*'])
    assert.equal(actionFor(text, project({ 'package.json': JSON.stringify({ engines: { node } }) })), actionFor(text))
})

test('an empty submodule is the cause only of errors with its path', () => {
  const folder = project({ '.gitmodules': '[submodule "lib"]\n\tpath = lib\n' })
  mkdirSync(join(folder, 'lib'))
  assert.match(answerTo("Error: Cannot find module './lib/a'", folder), /^known: git submodule update .* -- lib$/)
  assert.doesNotMatch(answerTo(`> node a.js --ignore lib\n${NO_DAYJS}`, folder), /submodule/)
  assert.doesNotMatch(answerTo("Error: Cannot find module './src/lib/a'", folder), /submodule/)
})

test('the environment of Python decides between activating, uv and conda', () => {
  const folder = project({
    '.venv/pyvenv.cfg': 'uv = 0.9\n',
    '.venv/lib/python3.12/site-packages/httpx/__init__.py': '',
    'requirements.txt': 'httpx\nredis\n',
    'environment.yml': 'dependencies:\n  - numpy=2\n',
  })
  assert.match(actionFor(noModule('httpx'), folder), /^\.venv has httpx.*Otherwise: requirements\.txt lists/)
  assert.equal(answerTo(noModule('redis'), folder), 'known: uv pip install -r requirements.txt')
  assert.doesNotMatch(answerTo(noModule('numpy'), folder), /conda/)
  const conda = project({ 'environment.yml': 'dependencies:\n  - numpy=2\n' })
  assert.equal(answerTo(noModule('numpy'), conda), 'known: conda env update -f environment.yml')
})

test('a package is replaced with one manager', () => {
  const text = "AttributeError: module 'jwt' has no attribute 'encode'"
  assert.equal(answerTo(text, project({ 'uv.lock': '' })), 'known: uv remove jwt; uv add PyJWT')
})

test('a hint does not turn a possible match into a known fix', () => {
  const folder = project({ '.venv/pyvenv.cfg': '', '.venv/lib/python3.12/site-packages/zebra.py': '' })
  assert.match(actionFor(noModule('zebra'), folder), /^\.venv has zebra/)
  assert.equal(answerTo(noModule('zebra'), folder), answerTo(noModule('zebra')))
})

test('a name of the error is installed only if it is well known or declared, and the project imports it', () => {
  const installs = (text: string, folder?: string): readonly string[] =>
    answerFor(text, { folder }).fixes.flatMap(
      ({ solution }) => solution?.commands?.flatMap(({ run }) => (/ install \w/.test(run) ? run : [])) ?? [],
    )
  assert.deepEqual(installs(NO_DAYJS), ['npm install dayjs'])
  assert.deepEqual(installs(noModule('sklearn')), ['python -m pip install scikit-learn'])
  assert.deepEqual(installs("Error: Cannot find module 'expresss'"), [])
  assert.deepEqual(installs(noModule('proxy_server')), [])
  assert.deepEqual(installs(traced('numpy', '/srv/app.py')), ['python -m pip install numpy'])
  assert.deepEqual(
    installs(traced('numpy', '/srv/app.py', '/srv/venv/lib/python3.13/site-packages/litellm/cli.py')),
    [],
  )
  assert.deepEqual(installs(`${NO_DAYJS}\nRequire stack:\n- /srv/node_modules/chart/index.js`), [])
  const types =
    "a.ts(1,1): error TS7016: Could not find a declaration file for module 'tariffs'. '/srv/node_modules/tariffs/index.js' implicitly has an 'any' type."
  assert.doesNotMatch(answerTo(types), /@types/)
  assert.match(answerTo(types, project({ 'package.json': '{"dependencies":{"tariffs":"1"}}' })), /@types\/tariffs/)
})
