import assert from 'node:assert/strict'
import { test } from 'node:test'
import { brief } from '../../../src/render/index.ts'
import { adapted, fitOf, understand } from '../../../src/resolve/index.ts'
import { starter } from '../../support/built-in.ts'
import { fix } from '../../support/resolve-world.ts'
import { bandOf, matchOf } from '../../support/shared-fix.ts'

/* The errors of one team have the same paths, log format and runner. */

const logged = (message: string): string =>
  `2027-01-03 10:00:01 INFO  [shop] starting\n2027-01-03 10:00:02 ERROR [shop] ${message}\nmake: *** [Makefile:12: check] Error 1`

test('an unrelated error in the same log format is no possible match', () => {
  const shared = { error: logged('pending migration add_coupons'), action: 'Migrate' }
  assert.equal(matchOf(shared, logged('thumbnail generation failed')), undefined)
})

test('a possible match names the word in which the messages differ', () => {
  for (const [saved, asked, difference] of [
    [
      'deploy to staging failed: timed out',
      'deploy to production failed: timed out',
      'production instead of staging',
    ],
    ['replica db-dev-1 is out of sync', 'replica db-prod-1 is out of sync', 'db-prod-… instead of db-dev-…'],
    ['payments responded with status 401', 'payments responded with status 503', '503 instead of 401'],
  ] as const)
    assert.deepEqual(matchOf({ error: logged(saved), action: 'Retry' }, logged(asked))?.differs, [
      `word ${difference}`,
    ])
})

test('a success with another variable does not make a fix known that names its own', () => {
  const missing = (name: string): string => `Error: Missing required environment variable ${name}`
  const bandAfterSuccess = (action: string): string | undefined =>
    bandOf({ error: missing('JWT_SECRET'), action }, missing('SENTRY_DSN'), [missing('SENTRY_DSN')])
  assert.equal(bandAfterSuccess('Any random value works for JWT_SECRET'), 'similar')
  assert.equal(bandAfterSuccess('Copy .env.example to .env'), 'known')
})

test('a missing variable of the environment is the same problem in any file, unlike another key', () => {
  const lookup = (file: string, key: string): string =>
    `Traceback (most recent call last):\n  File "/srv/shop/${file}", line 3, in <module>\n    values['${key}']\nKeyError: '${key}'`
  const bandFor = (key: string): string | undefined =>
    bandOf({ error: lookup('serve.py', key), action: 'Set it' }, lookup('worker.py', key))
  assert.deepEqual([bandFor('DATABASE_URL'), bandFor('price')], ['known', 'similar'])
})

test('the fix for a package that is required is shown when it is imported', () => {
  const error =
    "Error: Cannot find module 'dayjs'\n    at load (node:internal/loader:1:1) {\n  code: 'MODULE_NOT_FOUND'\n}"
  const imported = "Error [ERR_MODULE_NOT_FOUND]: Cannot find package 'dayjs' imported from /srv/shop/a.mjs"
  assert.ok((matchOf({ error, action: 'npm install dayjs@1.11.10' }, imported)?.confidence ?? 0) > 0.3)
})

test('the name of a role is not put into the fix for a database', () => {
  const item = fix('psql: error: FATAL:  database "shop_test" does not exist', 'Create shop_test')
  const adaptedTo = (thing: string): string | undefined =>
    adapted(item, understand({ text: `psql: error: FATAL:  ${thing} "alice" does not exist` }).detail.primary)?.to
  assert.deepEqual([adaptedTo('database'), adaptedTo('role')], ['alice', undefined])
})

test("the fix for Flyway is not known for the checksum of a project's own script", () => {
  const problem = understand({ text: logged('checksum mismatch for migration 0057_drop_users.sql') })
  assert.deepEqual(starter.answer(problem, 3, true).fixes, [])
})

test('a brief shows two differences, and says that it leaves out a condition', () => {
  const solution = { action: 'Recreate the volume', avoid: [{ tried: 'Never on live' }] }
  const differs = ['name live instead of dev', 'number 2 instead of 1']
  const shown = brief({ title: 'Read-only', destructive: [], differs, solution }, 60)
  assert.match(shown.problem, /here: name live instead of dev, number 2 instead of 1/)
  assert.match(shown.fix, /has a condition/)
})

test('a fix that changes one package of a repository does not fit another', () => {
  const failed = (name: string): string =>
    `npm error location /srv/shop/packages/${name}\nnpm error Missing script: "dev"`
  const misfits = (action: string, text: string): readonly string[] =>
    fitOf(fix(failed('api'), action), {}, text).misfits
  const own = 'npm run start -w packages/api'
  assert.deepEqual(misfits(own, failed('web')), ['packages/web here, known fix is for packages/api'])
  assert.deepEqual(misfits(own, failed('api')), [])
  assert.deepEqual(misfits(own, 'npm error Missing script: "dev"'), [])
  assert.deepEqual(misfits('Build packages/shared first', failed('web')), [])
})

test('a fix is not adapted to a file of another kind, nor if it still builds the old package', () => {
  const adaptedTo = (errorWith: (value: string) => string, from: string, action: string, run: string, to: string) =>
    adapted(
      fix(errorWith(from), action, { solution: { action, commands: [{ run }] } }),
      understand({ text: errorWith(to) }).detail.primary,
    )?.to
  const file = (path: string): string => `Error: ENOENT: no such file or directory, open '${path}'`
  const created = (to: string) => adaptedTo(file, 'certs/dev.pem', 'Create it', 'mkcert -cert-file certs/dev.pem', to)
  assert.deepEqual([created('certs/test.pem'), created('mail/welcome.html')], ['certs/test.pem', undefined])

  const module = (name: string): string => `Error: Cannot find module '${name}'`
  const built = (run: string) => adaptedTo(module, '@shop/shared', 'Build @shop/shared', run, '@shop/ui')
  assert.deepEqual(
    [built('npm run build -w @shop/shared'), built('npm run build -w packages/shared')],
    ['@shop/ui', undefined],
  )
})

const traceback = (routine: string, line: number, code: string, error: string): string =>
  [
    'Traceback (most recent call last):',
    '  File "/srv/ledger/ledger/report.py", line 28, in <module>',
    '    print(monthly_report(open_ledger()))',
    `  File "/srv/ledger/ledger/report.py", line ${line}, in ${routine}`,
    `    ${code}`,
    error,
  ].join('\n')

test('an error that shares only its frames with a fix does not get it', () => {
  const thrown = (message: string): string => traceback('load', 9, 'raise RuntimeError(reason)', message)
  const fix = { error: thrown('RuntimeError: locale archive is absent'), action: 'Run `make locales`.' }
  assert.equal(bandOf(fix, thrown('RuntimeError: tile cache is cold')), undefined)
  assert.equal(bandOf(fix, thrown('RuntimeError: locale archive is damaged')), 'similar')
})

test('another message about the same name in the same file is not known', () => {
  const fix = {
    title: 'Migration 0007 (paid_at) is not applied',
    error: traceback('unpaid', 17, 'return db.execute(UNPAID)', 'sqlite3.OperationalError: no such column: paid_at'),
    action: 'Apply the pending migrations.',
  }
  const asked = 'sqlite3.OperationalError: duplicate column name: paid_at'
  const script = 'connection.executescript(Path("schema.sql").read_text(encoding="latin1", errors="replace"))'
  assert.equal(bandOf(fix, traceback('connect', 7, script, asked)), 'similar')
})

test('a missing column is the same one with or without its table', () => {
  const band = (ours: string, theirs: string) =>
    bandOf(
      { error: `ERROR:  column ${ours} does not exist`, action: 'Migrate' },
      `ERROR:  column ${theirs} does not exist`,
    )
  assert.equal(band('"paid_at"', 'orders.paid_at'), 'known')
  assert.equal(band('u.paid_at', 'p.paid_at'), 'similar')
  assert.equal(band('orders.paid_at', 'users.paid_at'), 'similar')
  assert.equal(band('"paid_at"', 'o.sent_at'), 'similar')
})

test('a title that repeats the code of a fault does not make its fix hold in other functions', () => {
  const fault = (line: number, routine: string, code: string): string =>
    `mail.rb:${line}:in \`${routine}': undefined method \`[]' for nil:NilClass (NoMethodError)\n\n    ${code}\n\tfrom mail.rb:13:in \`<main>'`
  const fix = {
    title: 'mail.yml has no smtp section',
    error: fault(7, 'sender', "settings['smtp']['from']"),
    action: 'Rename the section.',
  }
  assert.equal(bandOf(fix, fault(10, 'subject', 'order[:customer][:name]')), 'similar')
  assert.equal(bandOf(fix, fault(9, 'sender', "settings['smtp']['from']")), 'known')
})

test("a fault is known in the output of Node's test runner after its lines have moved", () => {
  const message = "Cannot read properties of null (reading 'email')"
  const fix = {
    error: `TypeError: ${message}\n    at receipt (/a/src/checkout.js:9:23)`,
    action: 'Compare ids as text.',
  }
  const tap = (routine: string): string =>
    `TAP version 13\nnot ok 1 - mails\n  ---\n  failureType: 'testCodeFailure'\n  error: "${message}"\n  name: 'TypeError'\n  stack: |-\n    Object.${routine} (/b/src/checkout.js:31:23)\n  ...`
  assert.equal(bandOf(fix, tap('receipt')), 'known')
  assert.equal(bandOf(fix, tap('reminder')), 'similar')
  assert.equal(understand({ text: 'TypeError [Error]: Invalid URL' }).primary?.type, 'TypeError')
})

const nextBuild = (place: string, message: string): string =>
  `> storefront@0.1.0 build\n> next build\n\n▲ Next.js 16.1.6 (Turbopack)\n  Running TypeScript ...\nFailed to compile.\n\n./src/storefront/${place}\nType error: ${message}`
const dotnetBuild = (code: string, message: string): string =>
  `  Kiln.Contracts -> /srv/kiln/bin/Kiln.Contracts.dll\n/srv/kiln/Oven.cs(7,9): error ${code}: ${message} [/srv/kiln/Kiln.csproj]`
const bandAfter = (error: string, asked: string) => bandOf({ error, action: 'Run the generator again.' }, asked)

test('a fix is not known for the same message with another name, although that has a hint or type arguments', () => {
  const hinted = nextBuild('plans.ts:14:9', "Cannot find name 'plans'. Did you mean 'plan'?")
  assert.equal(bandAfter(nextBuild('route.ts:57:15', "Cannot find name 'db'."), hinted), 'similar')
  assert.equal(bandAfter(nextBuild('route.ts:57:15', "Cannot find name 'plans'."), hinted), 'known')
  const missing = (name: string): string =>
    dotnetBuild(
      'CS0246',
      `The type or namespace name '${name}' could not be found (are you missing a using directive?)`,
    )
  assert.equal(bandAfter(missing('OrderLine'), missing('IClassFixture<>')), 'similar')
})

test('a fix for one missing file of Dart on Windows is not known for another', () => {
  const missing = (file: string): string =>
    `lib/main.dart:5:8: Error: Error when reading 'lib/${file}': The system cannot find the file specified`
  assert.equal(bandAfter(missing('about.dart'), missing('button.dart')), 'similar')
})

test("a fix for one of Angular's warnings is not known for an error below it", () => {
  const warning =
    '▲ [WARNING] NG8113: HistoryPanel is not used within the template of Wallet [plugin angular-compiler]'
  const error =
    'X [ERROR] NG5002: Unexpected closing tag "div". It may happen when the tag has already been closed by another tag. [plugin angular-compiler]'
  assert.notEqual(bandAfter(warning, `${warning}\n\n${error}`), 'known')
})

test('a fix is not shown for another error that only has the same output of the build around it', () => {
  const cast = dotnetBuild('CS0266', "Cannot implicitly convert type 'long' to 'int'. Are you missing a cast?")
  assert.equal(
    bandAfter(dotnetBuild('CS0103', "The name 'glaze' is missing in the current context"), cast),
    undefined,
  )
  const build = (error: string): string =>
    `> kiln-app@1.0.0 build\n> vite build\nvite v6.0.1 building kiln-app for production...\nerror during build:\n${error}`
  const unresolved = build('Error: [vite]: Rollup failed to resolve import "xlsx" from "/srv/kiln/src/report.js".')
  assert.equal(bandAfter(build('Error: [postcss] Unclosed block'), unresolved), undefined)
})
