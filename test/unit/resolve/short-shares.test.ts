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
