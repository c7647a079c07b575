import assert from 'node:assert/strict'
import { test } from 'node:test'
import { adapted, understand } from '../../../src/resolve/index.ts'
import { fix, knowing } from '../../support/resolve-world.ts'

/** Adapts a fix of `sample` to `text`: whether it is as good, its action, its commands. */
function asked(
  sample: string,
  [action = '', ...runs]: readonly string[],
  text: string,
): readonly unknown[] | undefined {
  const solution = { action, commands: runs.map((run) => ({ run })) }
  const other = adapted(fix(sample, action, { solution }), understand({ text }).detail.primary)
  return other && [other.isSame, other.solution.action, ...(other.solution.commands ?? []).map(({ run }) => run)]
}

const MODULE = (name: string): string => `Error: Cannot find module '${name}'\n    at x (/a/b.js:1:1)`
const PORT = (port: number): string => `Error: listen EADDRINUSE: address already in use :::${port}`
const EXTENSION = (name: string, by: string): string =>
  `${by} requires ext-${name} * -> it is missing from your system. Install or enable PHP's ${name} extension.`

test('adapts a fix that names a value of its error', () => {
  const cases: readonly (readonly [string, readonly string[], string, readonly unknown[]])[] = [
    ['ext-gd is missing', ['install and enable gd'], 'ext-gmp is missing', [true, 'install and enable gmp']],
    [
      EXTENSION('gd', 'a/b v1'),
      ['Install gd', 'apt install php-gd'],
      EXTENSION('gmp', 'c/d v2'),
      [false, 'Install gmp', 'apt install php-gmp'],
    ],
    [
      EXTENSION('gd', 'a/b v1'),
      ['Install and enable gd.'],
      "Root composer.json requires PHP extension ext-gmp * but it is missing from your system. Install or enable PHP's gmp extension.",
      [true, 'Install and enable gmp.'],
    ],
    [PORT(3000), ['Stopped the server on port 3000'], PORT(8080), [true, 'Stopped the server on port 8080']],
    [MODULE('left-pad'), ['Added left-pad to the app'], MODULE('zod'), [false, 'Added zod to the app']],
    [PORT(3000), ['Free port 3000', 'lsof -i :3000'], PORT(8080), [true, 'Free port 8080', 'lsof -i :8080']],
    [PORT(3000), ['See who has it', 'fuser 3000/tcp'], PORT(8080), [true, 'See who has it', 'fuser 8080/tcp']],
    [MODULE('left-pad'), ['npm install left-pad'], MODULE('@acme/ui/x'), [false, 'npm install @acme/ui']],
    [MODULE('left-pad'), ['Install it', 'npm i left-pad'], MODULE('zod'), [false, 'Install it', 'npm i zod']],
    [
      'npm error Missing script: "dev"',
      ['The usual names are start, dev and build.', 'npm run dev -w web'],
      'npm error Missing script: "serve"',
      [false, 'The usual names are start, dev and build.', 'npm run serve -w web'],
    ],
  ]
  for (const [sample, said, text, becomes] of cases) assert.deepEqual(asked(sample, said, text), becomes, text)
})

test('a fix for another name is known only when it installs the missing extension by its name', () => {
  const isSame = (...said: readonly string[]): unknown => asked('ext-gd is missing', said, 'ext-gmp is missing')?.[0]
  assert.equal(isSame('install gd'), true)
  assert.equal(isSame('install gd', 'npm test'), false)
  assert.equal(isSame('install gd, then delete dist'), false)
  const module = asked(MODULE('left-pad'), ['npm install left-pad'], MODULE('right-pad'))
  assert.deepEqual(module, [false, 'npm install right-pad'], 'anybody may have published that name')
  const python = (name: string): string => `ModuleNotFoundError: No module named '${name}'`
  assert.deepEqual(asked(python('requests'), ['pip install requests'], python('cv2')), [false, 'pip install cv2'])
})

test('a fix for another folder is known, unless the path identifies the problem or the fix deletes there', () => {
  const owner = (path: string): string => `fatal: detected dubious ownership in repository at '${path}'`
  const isSame = (...said: readonly string[]): unknown => asked(owner('/srv/shop'), said, owner('/srv/billing'))?.[0]
  assert.equal(isSame('Trust it', 'git config --global --add safe.directory /srv/shop'), true)
  assert.equal(isSame('Clone it again', 'rm -rf /srv/shop'), undefined)
  assert.equal(isSame('Work as the user shop', 'ls /srv/shop'), false)
  assert.equal(isSame('git config --global --add safe.directory /srv/shop'), true, 'the action is the command')
  const refused = (port: number): string => `Error: connect ECONNREFUSED 127.0.0.1:${port}`
  assert.equal(asked(refused(5433), ['Start the database', 'pg_ctl -o -p 5433'], refused(6380))?.[0], false)
  const denied = (path: string): string => `bash: ${path}: Permission denied`
  assert.equal(asked(denied('./deploy.sh'), ['Allow it', 'chmod +x ./deploy.sh'], denied('./seed.sh'))?.[0], false)
  assert.equal(asked(MODULE('./dist/cart'), ['Build it', 'make ./dist/cart'], MODULE('./lib/tax'))?.[0], false)
})

test('keeps a fix when replacing the value is not safe', () => {
  const module = (said: readonly string[], name: string): unknown => asked(MODULE('react'), said, MODULE(name))
  assert.equal(module(['delete node_modules'], 'vue'), undefined, 'it does not name it')
  assert.equal(module(['npm install react react-dom'], 'vue'), undefined, 'another word has it in it')
  assert.equal(module(['npm install react@18'], 'vue'), undefined, 'a version of its own')
  for (const name of ['./util', '/srv/x', 'x; rm -rf ~', '$(id)', '--force', 'a b'])
    assert.equal(module(['npm install react'], name), undefined, name)
  const names = (a: string, b: string): string => `ImportError: cannot import name '${a}' from '${b}'`
  const both = asked(names('quote', 'urls'), ['take quote from urllib, not from urls'], names('Mapping', 'lists'))
  assert.equal(both, undefined, 'several differ')
  const python = (name: string): string => `ModuleNotFoundError: No module named '${name}'`
  const other = 'pip install "setuptools<81" (pkg_resources is gone from 82)'
  assert.equal(asked(python('pkg_resources'), [other], python('yaml')), undefined, 'it installs something else')
  const missing = (name: string): string => `bash: ${name}: command not found`
  assert.equal(asked(missing('jq'), ['run it', 'sudo jq /dev/sda'], missing('shred')), undefined, 'it would destroy')
  assert.equal(asked(MODULE('react'), ['npm install react'], PORT(3000)), undefined, 'another error')
})

test('keeps a fix that says something about its own value, and does not call it known', () => {
  const attribute = (name: string): string => `AttributeError: 'DataFrame' object has no attribute '${name}'`
  const key = (name: string): string => `KeyError: '${name}'`
  const script = (name: string): string => `npm error Missing script: "${name}"`
  const port = (number: string): string => PORT(Number(number))
  const refused = (number: string): string => `Error: connect ECONNREFUSED 127.0.0.1:${number}`
  const cases: readonly (readonly [(value: string) => string, string, string, ...string[]])[] = [
    [MODULE, 'node-sass', 'lodash', 'node-sass is deprecated, switch to sass'],
    [MODULE, 'node-sass', 'lodash', 'change node-sass to sass'],
    [MODULE, 'node-sass', 'lodash', 'Remove node-sass and install sass'],
    [MODULE, 'node-sass', 'lodash', 'Update node-sass to version 9'],
    [MODULE, 'chalk', 'lodash', 'Install chalk 4'],
    [MODULE, 'numpy', 'pandas', 'Install it', 'pip install numpy==1.26.4'],
    [attribute, 'iteritems', 'append', 'Replace `iteritems()` with `items()`'],
    [attribute, 'append', 'iteritems', 'append was removed in pandas 2: use pd.concat'],
    [key, 'DATABASE_URL', 'API_KEY', 'Export it', 'export DATABASE_URL=postgres://localhost/shop'],
    [key, 'NODE_ENV', 'API_KEY', 'Set NODE_ENV to production'],
    [key, 'name', 'total', 'Check the name in the form'],
    [script, 'start', 'test', 'To start the server use npm run dev'],
    [port, '5000', '8080', 'AirPlay listens on 5000: turn it off'],
    [port, '80', '8443', 'Apache was listening on 80; stop it'],
    [refused, '6379', '5432', 'Start Redis', 'docker run -d -p 6379:6379 redis'],
  ]
  for (const [errorOf, own, other, action = '', ...runs] of cases) {
    assert.equal(asked(errorOf(own), [action, ...runs], errorOf(other)), undefined, action)
    const item = fix(errorOf(own), action, { solution: { action, commands: runs.map((run) => ({ run })) } })
    assert.notEqual(knowing({ item })({ text: errorOf(other) })[0]?.band, 'known', action)
  }
})

test('adapts the instruction, and keeps a cause that is only true of the original value', () => {
  const solution = { action: 'Add `axios` to the api workspace', cause: 'axios is our HTTP client' }
  const other = adapted(fix(MODULE('axios'), '', { solution }), understand({ text: MODULE('dayjs') }).detail.primary)
  assert.deepEqual(other?.solution, { ...solution, action: 'Add `dayjs` to the api workspace' })
})

test('never replaces a name in a command by an option', () => {
  const branch = (name: string): string => `error: pathspec '${name}' did not match any file(s) known to git`
  const solution = ['Fetch it', 'git fetch origin team/cart']
  assert.equal(asked(branch('team/cart'), solution, branch('team/shop'))?.at(-1), 'git fetch origin team/shop')
  assert.equal(asked(branch('team/cart'), solution, branch('--prune')), undefined)
})

test('a command for a branch is adapted to a branch with a slash, as a possible match', () => {
  const error = (branch: string): string => `fatal: The current branch ${branch} has no upstream branch.`
  const item = fix(error('fix-login'), 'git push -u origin fix-login')
  const other = adapted(item, understand({ text: error('feat/cart') }).detail.primary)
  assert.deepEqual([other?.solution.action, other?.isSame], ['git push -u origin feat/cart', false])
})

test('a fix that overwrites another file, or stops another service, is not offered as known', () => {
  const header = (path: string): string => `error: cannot parse ${path}: bad header checksum`
  const regenerate = ['Generate it', './generate > fixtures/sample.db']
  assert.equal(asked(header('fixtures/sample.db'), regenerate, header('/srv/shop/orders.db')), undefined)
  assert.equal(asked(PORT(3000), ['Free the port', 'fuser -k 3000/tcp'], PORT(22)), undefined)
  assert.equal(asked(PORT(8080), ['Free port 8080', 'sudo systemctl stop jenkins'], PORT(3000))?.[0], false)
})

test('a fix is not turned against production, a shared branch or another file, nor is a time taken for a port', () => {
  const corrupt = (path: string): string => `RuntimeError: corrupt data directory: ${path}`
  const remove = ['It is only a cache', 'rm -rf /tmp/shop/cache']
  assert.equal(asked(corrupt('/tmp/shop/cache'), remove, corrupt('/var/lib/postgresql/data')), undefined)
  assert.equal(asked(corrupt('/tmp/shop/cache'), remove, corrupt('/tmp/cart/cache'))?.[2], 'rm -rf /tmp/cart/cache')
  const diverged = (name: string): string => `error: branch '${name}' has diverged from origin`
  assert.equal(asked(diverged('wip'), ['It is yours', 'git push --force origin wip'], diverged('main')), undefined)
  const drift = (stage: string): string => `ERROR: drift found in envs/${stage}/main.tf`
  assert.equal(asked(drift('staging'), ['Apply it', './apply envs/staging/main.tf'], drift('production')), undefined)
  assert.equal(asked(PORT(3000), ['Free port 3000 and wait 3000 ms'], PORT(8080)), undefined)
})

test('a command that destroys something is not turned to another name', () => {
  const exists =
    (kind: string) =>
    (name: string): string =>
      `ERROR:  ${kind} "${name}" already exists`
  const folder = (name: string): string => `mkdir: cannot create directory '${name}': File exists`
  for (const [errorOf, own, other, ...said] of [
    [exists('database'), 'shop_test', 'billing', 'dropdb shop_test && make test'],
    [exists('relation'), 'tmp_import', 'orders', 'Drop the leftover', 'psql -c "DROP TABLE tmp_import"'],
    [folder, 'build', 'src', 'Remove it first', 'rm -rf build'],
  ] as const)
    assert.equal(asked(errorOf(own), said, errorOf(other)), undefined, own)
})

test('a missing command is not known to be a package, and a remote does not get the address of another', () => {
  const missing = (name: string): string => `bash: ${name}: command not found`
  assert.deepEqual(asked(missing('pnpm'), ['npm install -g pnpm'], missing('docker')), [
    false,
    'npm install -g docker',
  ])
  const remote = (name: string): string => `fatal: '${name}' does not appear to be a git repository`
  assert.equal(
    asked(remote('upstream'), ['git remote add upstream https://example.com/shop.git'], remote('heroku')),
    undefined,
  )
})

test('does not load the content of one database or secret into another', () => {
  const missing = (name: string): string => `FATAL:  database "${name}" does not exist`
  const [known, other] = [missing('shop_dev'), missing('keycloak')]
  assert.equal(asked(known, ['createdb shop_dev'], other)?.[1], 'createdb keycloak')
  assert.equal(asked(known, ['createdb shop_dev', 'pg_restore -d shop_dev shop.dump'], other), undefined)
})

test('does not adapt a fix for another type of error or another service', () => {
  const refused = (port: number): string => `Error: connect ECONNREFUSED 127.0.0.1:${port}`
  assert.equal(asked(refused(5432), ['Open port 5432', 'ufw allow 5432'], refused(6379)), undefined)
  assert.equal(asked("TypeError: no plugin 'alpha'", ['Enable alpha'], "RangeError: no plugin 'beta'"), undefined)
})

test('does not adapt a fix whose patch has the value', () => {
  const solution = { action: 'Free port 3000', patch: '--- a/.env\n+++ b/.env\n-PORT=3000\n+PORT=3001' }
  assert.equal(adapted(fix(PORT(3000), '', { solution }), understand({ text: PORT(8080) }).detail.primary), undefined)
})

test('replaces a script with and without its folder', () => {
  const denied = (name: string): string => `bash: line 1: ./${name}: Permission denied`
  const script = ['Make deploy.sh executable', 'chmod +x ./deploy.sh', 'git update-index --chmod=+x deploy.sh']
  assert.deepEqual(
    asked(denied('deploy.sh'), script, denied('build.sh'))?.slice(1),
    script.map((text) => text.replace('deploy', 'build')),
  )
})

test('leaves a fix unchanged if a command would keep something of the old value', () => {
  const missing = (name: string): string => `Error: ENOENT: no such file or directory, open 'config/${name}.json'`
  const copy = (source: string): readonly string[] => ['Create it', `cp config/${source}.json config/app.json`]
  assert.equal(asked(missing('app'), copy('app.example'), missing('db')), undefined)
  assert.notEqual(asked(missing('app'), copy('empty'), missing('db')), undefined)

  const gem = (name: string): string => `a.rb:1:in 'require': cannot load such file -- ${name} (LoadError)`
  const install = ['Install the gem mysql2', 'gem install mysql2']
  assert.equal(asked(gem('mysql2'), [...install, 'apt install libmariadb-dev'], gem('nokogiri')), undefined)
  assert.notEqual(asked(gem('mysql2'), install, gem('nokogiri')), undefined)
})
