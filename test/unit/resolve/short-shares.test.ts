import assert from 'node:assert/strict'
import { test } from 'node:test'
import { adapted, understand } from '../../../src/resolve/index.ts'
import { fix } from '../../support/resolve-world.ts'
import { bandOf, matchOf } from '../../support/shared-fix.ts'

/* People share a fix with one line of the output, or with a few words of it, and give it a short title. */

const required = (path: string): string =>
  `Error: Cannot find module '${path}'\nRequire stack:\n- /srv/shop/a.js\n    at load (node:internal/loader:1:1) {\n  code: 'MODULE_NOT_FOUND'\n}`

test('a line without its stack is known for the whole output, also from another folder', () => {
  const shared = {
    error: "Error: Cannot find module './generated/client'",
    title: 'Run the generator',
    action: 'Run it',
  }
  const bands = ['./generated/client', '../generated/client', './redis/client'].map((path) =>
    bandOf(shared, required(path)),
  )
  assert.deepEqual(
    bands.map((band) => band === 'known'),
    [true, true, false],
  )
})

test('some words of a message with its name are known for that name only', () => {
  const shared = { error: 'duplicate key users_email_key', title: 'Seed ran twice', action: 'Empty the table' }
  const violates = (name: string): string => `ERROR:  duplicate key value violates unique constraint "${name}"`
  assert.equal(bandOf(shared, violates('users_email_key')), 'known')
  assert.notEqual(bandOf(shared, violates('orders_pkey')), 'known')
})

test('a part of a message is known if it has its name, and says what is wrong with it', () => {
  const lookup = (key: string): string =>
    `Traceback (most recent call last):\n  File "/srv/shop/auth.py", line 3, in check\n    claims['${key}']\nKeyError: '${key}'`
  const isKnown = (error: string, asked: string): boolean =>
    bandOf({ error, action: 'Run the setup' }, asked) === 'known'
  for (const [error, asked] of [
    ['no such table coupon_codes', 'sqlite3.OperationalError: no such table: coupon_codes'],
    [
      'php undefined function bcadd',
      'PHP Fatal error:  Uncaught Error: Call to undefined function bcadd() in /srv/a.php:3',
    ],
    ['cannot load acme_ledger', "a.rb:1:in `require': cannot load such file -- acme_ledger (LoadError)"],
    [
      "NOGROUP No such key 'billing:events' or consumer gr",
      "(error) NOGROUP No such key 'billing:events' or consumer group 'mail'",
    ],
  ] as const)
    assert.ok(isKnown(error, asked), error)
  for (const [error, asked] of [
    ['no such table coupon_codes', 'sqlite3.OperationalError: no such table: coupon_codes_old'],
    ['relation "order_items" does not ex', 'ERROR:  column "sku" of relation "order_items" does not exist'],
    ["KeyError: 'access_token'", lookup('access_token')],
    [
      "AttributeError: 'OrderItem' object has no attribute 'price'",
      "AttributeError: 'OrderItem' object has no attribute 'price_cents'",
    ],
  ] as const)
    assert.ok(!isKnown(error, asked), error)
})

test('a fix is not known for another container, file or package than the one in its command', () => {
  const conflict = (name: string): string =>
    `docker: Error response from daemon: Conflict. The container name "/${name}" is already in use by container "0a1b2c3d4e5f".`
  const changed = (file: string): string =>
    `error: Your local changes to the following files would be overwritten by merge:\n\tsrc/${file}.ts\nAborting`
  const absent = (name: string): string =>
    `npm error code E404\nnpm error 404 Not Found - GET https://packages.example.com/${name} - Not found`
  for (const [errorOf, run] of [
    [conflict, 'docker rm shop'],
    [changed, 'git stash push src/shop.ts'],
    [absent, 'npm install shop --registry https://npm.example.com'],
  ] as const) {
    const shared = { error: errorOf('shop'), action: 'Run this', commands: [{ run }] }
    assert.deepEqual([bandOf(shared, errorOf('shop')), bandOf(shared, errorOf('worker'))], ['known', 'similar'], run)
  }
})

test('a fix for only the closing line of a tool is a weak match for an error that says more', () => {
  for (const [cause, closing] of [
    [
      'error[E0308]: mismatched types\n --> src/main.rs:2:18',
      'error: could not compile `indexer` (bin "indexer") due to 1 previous error',
    ],
    ['error: src refspec main does not match any', "error: failed to push some refs to 'origin'"],
    ['./codegen.sh: Permission denied', 'make: *** [Makefile:2: generate] Error 126'],
  ] as const) {
    const shared = { error: closing, title: 'Wrong settings', action: 'Copy the settings' }
    const { confidence = 0 } = matchOf(shared, `${cause}\n${closing}`) ?? {}
    assert.ok(confidence > 0 && confidence < 0.1, `${closing}: ${confidence}`)
    assert.ok((matchOf(shared, closing)?.confidence ?? 0) > 0.5, closing)
  }
})

test('a closing line is known if it names a package, and likely if its fix has words of the error above it', () => {
  const wheel = 'ERROR: Failed building wheel for psycopg2'
  const header = 'psycopg/psycopg.h:36:10: fatal error: libpq-fe.h: No such file or directory'
  assert.equal(bandOf({ error: wheel, action: 'apt install libpq-dev' }, `${header}\n${wheel}`), 'known')
  const shared = { error: 'make: *** [Makefile:12: protos] Error 127', title: 'buf missing', action: 'Install buf' }
  const { band, confidence = 0 } = matchOf(shared, `make: buf: No such file or directory\n${shared.error}`) ?? {}
  assert.ok(band === 'similar' && confidence > 0.5)
})

test('a closing line with an unrecognised reason above it is found by that reason', () => {
  const error = 'build/Shop.app: errSecInternalComponent\nCommand CodeSign failed with a nonzero exit code'
  const asked = 'build/Keys.app: errSecInternalComponent\nmake: *** [Makefile:297: bundle] Error 1'
  assert.ok((matchOf({ error, title: 'Keychain is locked', action: 'Unlock it' }, asked)?.confidence ?? 0) > 0.1)
})

test('the fix for one failed script, or one missing file, is not known for another', () => {
  const failed = (script: string): string =>
    `subprocess.CalledProcessError: Command '['sh', '${script}']' returned non-zero exit status 1.`
  const missing = (path: string): string => `Error: ENOENT: no such file or directory, open '${path}'`
  const panic = (routine: string): string =>
    `panic: runtime error: invalid memory address or nil pointer dereference\n\ngoroutine 1 [running]:\nmain.${routine}(...)\n\t/srv/shop/main.go:3\nmain.main()\n\t/srv/shop/main.go:5 +0x2`
  for (const [title, error, other] of [
    ['Plugin of protoc', failed('gen.sh'), failed('lint.sh')],
    ['Dev certs', missing('certs/dev-key.pem'), missing('node_modules/webpush/dev-key.pem')],
    ['Ledger not opened', panic('post'), panic('greet')],
  ] as const) {
    const bands = [error, other].map((asked) => bandOf({ error, title, action: 'Run the setup' }, asked))
    assert.deepEqual(bands, ['known', 'similar'], title)
  }
})

test('another failure about the same name is a possible match, even if the title has that name', () => {
  const error = "error: pathspec 'release/peak-season' did not match any file(s) known to git"
  const shared = { error, title: 'Peak branch', action: 'Fetch it from the ops remote' }
  assert.equal(bandOf(shared, "fatal: a branch named 'release/peak-season' already exists"), 'similar')
})

test('adapting invents no folder, task or value, and discards no source file', () => {
  const conflict = (file: string): string => `CONFLICT (content): Merge conflict in ${file}`
  const script = (name: string): string => `npm error Missing script: "${name}"`
  const unset = (name: string): string => `release.sh: line 2: ${name}: unbound variable`
  const theirs = 'git checkout --theirs package-lock.json && npm install'
  for (const [error, action, asked] of [
    [conflict('package-lock.json'), theirs, conflict('web/package-lock.json')],
    [conflict('package-lock.json'), theirs, conflict('cart.js')],
    [script('migrate'), 'Use npm run db:migrate', script('lint')],
    [unset('INDEX_DIR'), 'export INDEX_DIR=$PWD/data', unset('API_TOKEN')],
    [unset('GH_TOKEN'), 'export GH_TOKEN=$(gh auth token)', unset('NPM_TOKEN')],
  ] as const)
    assert.equal(adapted(fix(error, action), understand({ text: asked }).detail.primary), undefined, asked)
})
