import assert from 'node:assert/strict'
import { test } from 'node:test'
import { ITEM_LIMITS } from '../../../../src/common/index.ts'
import { understand } from '../../../../src/resolve/index.ts'
import { NO_REPOSITORY, type Repository, shapeOfItem } from '../../../../src/privacy/shape/index.ts'

/* All names and numbers are made up. */

const tracking = (...texts: readonly string[]): Repository => ({
  root: '/srv/shop',
  tracks: (text) => texts.includes(text),
})
const sampleOf = (error: string, repository = NO_REPOSITORY) => shapeOfItem({ error }, repository).error?.sample
const proseOf = (text: string, repository = NO_REPOSITORY) => shapeOfItem({ text, tags: [] }, repository).fields.text
const commandOf = (run: string, repository = NO_REPOSITORY) =>
  shapeOfItem({ commands: [{ run }] }, repository).fields.commands[0]?.run

test('an error loses its values, and the output around it', () => {
  const cases = {
    'ValueError: unknown issuer for card 4000123412341234 exp 04/29 code 737':
      'ValueError: unknown issuer for card <n> exp <n>/<n> code <n>',
    'psycopg2.errors.NotNullViolation: null value in column "plan" of relation "patients" violates not-null constraint\nDETAIL:  Failing row contains (4711, Jo Example, asthma, null).':
      'psycopg2.errors.NotNullViolation: null value in column "plan" of relation "<value>" violates not-null constraint',
    "src/main.c:12:9: error: 'RATES' undeclared (first use in this function)\n   12 |   price = RATES[tier] * 1.37; /* secret fee */":
      "src/main.c:12:9: error: '<value>' undeclared (first use in this function)",
    "AssertionError: expected { name: 'Jo', age: 7 } to equal null": 'AssertionError: expected <value> to equal null',
    'Error: row rejected: 17,Jo,asthma,true': 'Error: row rejected: <value>',
    'Error: no parcel for Jo Example at 12 Main Street':
      'Error: no parcel for <value> <value> at <n> <value> <value>',
    'Error: user jo_example not found': 'Error: user <value> not found',
    'error: unknown diagnosis: asthma': 'error: unknown diagnosis: <value>',
    'Error: connect ECONNREFUSED 192.0.2.7:5432': 'Error: connect ECONNREFUSED <host>:5432',
    'Error: invalid phone 555.123.4567': 'Error: invalid phone <version>',
    "FileNotFoundError: [Errno 2] No such file or directory: '/srv/clients/globex/divorce.pdf'":
      "FileNotFoundError: [Errno 2] No such file or directory: '<path>'",
  }
  for (const [error, shape] of Object.entries(cases)) assert.equal(sampleOf(error), shape)
})

test('tracked names, codes and versions stay', () => {
  for (const error of [
    "ModuleNotFoundError: No module named 'quokkalib'",
    "src/a.ts(12,5): error TS2304: Cannot find name 'fooBar'.",
    "TypeError: Cannot read properties of undefined (reading 'invoices')",
    'Error: connect ECONNREFUSED 127.0.0.1:5439',
    'Error: quokka-cli@4.1.0 needs version 22.3.0',
  ])
    assert.equal(sampleOf(error, tracking('quokkalib', 'invoices', 'quokka-cli')), error)
})

test('a name that only looks like code does not travel', () => {
  const cases = {
    "TypeError: Cannot read properties of undefined (reading 'jzorblat')":
      "TypeError: Cannot read properties of undefined (reading '<value>')",
    'error: relation "tenant_globex.invoices" does not exist': 'error: relation "<value>" does not exist',
    'Error: syncGlobex() has failed': 'Error: <q>() has failed',
    'Error: globex-cli@4.1.0 needs version 22.3.0-globex': 'Error: <package> needs version <version>',
    'Error: no route to api.billing.net': 'Error: no route to <q>',
  }
  for (const [error, shape] of Object.entries(cases)) assert.equal(sampleOf(error), shape)
  const error = 'GlobexError: the job has failed\nsee com.globex.billing.Job'
  assert.doesNotMatch(JSON.stringify(shapeOfItem({ error }, NO_REPOSITORY).error), /globex/i)
})

test('a package that a step installs, or that is installed, is a dependency', () => {
  const error = "ModuleNotFoundError: No module named 'quokka_lib'"
  for (const rest of [{ commands: [{ run: 'pip install Quokka-Lib' }] }, { installed: { 'quokka-lib': '1.0' } }])
    assert.equal(shapeOfItem({ error, ...rest }, NO_REPOSITORY).error?.sample, error)
})

test('a word or a path that the repository has stays, without the folder of the clone', () => {
  const error = "Error: tenant Globex lacks '/srv/shop/tenants/globex.yaml'"
  assert.equal(sampleOf(error), "Error: tenant <value> lacks '<path>'")
  assert.equal(
    sampleOf(error, tracking('Globex', 'tenants/globex.yaml')),
    "Error: tenant Globex lacks 'tenants/globex.yaml'",
  )
})

test('a shape has the template of its error, and may have only placeholders', () => {
  const error = "Error: order 4711 of 'jo' failed at 2027-01-02T10:00:00Z in '/srv/clients/globex/a.csv'"
  const templateOf = (text = '') => understand({ text }).primary?.template
  assert.equal(templateOf(sampleOf(error)), templateOf(error))
  assert.equal(sampleOf('错误: 找不到用户 张三'), 'error: <value> <value>')
  assert.equal(sampleOf(' '), '<value>')
})

test('a command keeps its programs, subcommands, names of options and packages', () => {
  for (const run of [
    "npm install -D left-pad@1.3.0 @types/node && pip install 'fastapi[all]>=0.100'",
    'sudo apt-get install -y libquokka-dev',
    'NODE_OPTIONS=--openssl-legacy-provider npm run build',
    'rm -rf node_modules && npm ci',
    'uv run alembic upgrade head',
    'git submodule update --init',
    'mvn -DskipTests install',
  ])
    assert.equal(commandOf(run), run)
})

test('any other argument travels only if the repository has it', () => {
  const cases = {
    "./seed.sh --contact 'Jo Example' -k abc123 -pHunter2": './seed.sh --contact <value> -k <value> -p<value>',
    'GLOBEX_MODE=1 ./globex.sh --globex-only $GLOBEX': '<value>=1 <value> --<value> <value>',
    'go get git.globex.example/billing': 'go get <value>',
    'TENANT=globex make seed': 'TENANT=<value> make seed',
    'npm install zod --registry npm.globex.example': 'npm install zod --registry <value>',
    "sh -c 'createdb payroll; echo env jo'": "sh -c 'createdb <value>; echo env <value>'",
    '~/clients/globex/run.sh admin': 'run.sh <value>',
    'psql <<EOF\nasthma\nEOF': 'psql <<<value> <value>',
  }
  for (const [run, shape] of Object.entries(cases)) assert.equal(commandOf(run), shape)
  const run = '(cd ../packages/core && ./seed.sh --tenant=globex)'
  assert.equal(commandOf(run, tracking('packages/core', 'globex')), run)
})

test('prose loses the values of its error, its commands and earlier failures, and a patch stays behind', () => {
  const item = {
    error: 'Error: no plan for jsmith',
    title: 'jsmith has no plan',
    action: 'Give Jo Example (Asthma, 078-05-1120) a plan in the table: `./seed.sh --org globex`. Globex needs it.',
    commands: [{ run: './seed.sh --org globex' }],
    patch: '+const fee = 1.37',
  }
  const failure = 'DETAIL:  Failing row contains (4711, Jo Example, 078-05-1120, asthma, null).'
  assert.deepEqual(shapeOfItem(item, NO_REPOSITORY, [failure]).fields, {
    title: '<value> has no plan',
    action: 'Give <value> (<value>, <n>) a plan in the table: `./seed.sh --org <value>`. <value> needs it.',
    commands: [{ run: './seed.sh --org <value>' }],
  })
})

test('prose loses names, long numbers and hosts that no failure has shown', () => {
  const cases = {
    'Customer Globex Dental has no rows.': 'Customer <value> has no rows.',
    'Ask Jo Example, or jzorblat.': 'Ask <value>, or <value>.',
    'The account is DE00123456780000000000.': 'The account is <id>.',
    'Card 4000 1234 1234 1234 costs $85,000, order 20931.': 'Card <n> costs <n>, order <n>.',
    'It runs on db.billing.net and 10.2.3.4, see https://wiki.example/a.': 'It runs on <host> and <host>, see <url>.',
    'Set `globexRate` in "/srv/clients/globex/a.csv".': 'Set `<value>` in "<path>".',
    'The word is dragon99.': 'The word is <value>.',
  }
  for (const [text, shape] of Object.entries(cases)) assert.equal(proseOf(text), shape)
})

test('prose keeps ordinary words, versions, amounts, codes, slots and tracked names', () => {
  for (const text of [
    "Regenerate the client, because it doesn't match the schema (TS2345).",
    'Node 22 needs react@18.2.0, python3.12, 4096 MB and a 64-bit build; wait 30s for port 5439.',
    'Run `npm install {module}`, set `retryCount` in .env.local, and open http://localhost:3000/api.',
    'Quokka calls `quokka.zorblat` in /etc/hosts.',
  ])
    assert.equal(proseOf(text, tracking('quokka', 'zorblat')), text)
})

test('every text of an item is filtered, and the withheld words are named once', () => {
  const commit = { id: 'a'.repeat(40), added: ['zq2x'] }
  const itemWith = (name: string, branch: string, slug: string) => ({
    agent: 'zorblat',
    tags: [name],
    slug,
    avoid: [{ tried: `asking ${name}` }],
    qa: { question: `Where is ${name}?`, response: 'Nowhere.' },
    guide: { goal: `Add ${name}`, steps: [{ id: slug, verify: { run: `ls ${name}` } }] },
    origin: { folder: '.', commit: { ...commit, subject: `fix: rates of ${name}`, branch } },
  })
  const { fields, withheld } = shapeOfItem(itemWith('globex', 'fix/globex', 'add-globex'), NO_REPOSITORY)
  assert.match(fields.slug, /^add-\w\w$/)
  assert.deepEqual(fields, itemWith('<value>', '<value>', fields.slug))
  assert.deepEqual(withheld, ['globex', 'fix/globex'])
})

test('a placeholder does not make a title too long', () => {
  const title = `${'word '.repeat(39)}zqxj`
  assert.equal(shapeOfItem({ title, tags: [] }, NO_REPOSITORY).fields.title.length, ITEM_LIMITS.titleMax)
})
