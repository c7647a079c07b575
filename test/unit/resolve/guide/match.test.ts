import assert from 'node:assert/strict'
import { test } from 'node:test'
import { itemId } from '../../../../src/common/index.ts'
import { match, readGoal } from '../../../../src/resolve/guide/index.ts'
import { guided, guideItem } from '../../../support/guides.ts'

const titled = (title: string, more: object = {}): ReturnType<typeof guideItem> =>
  guideItem({ title, kind: 'guide', guide: { steps: [{ do: 'do it' }] }, ...more })
/** Returns the band of the only guide, and the differences. */
const asked = (title: string, goal: string, stack: readonly string[] = [], more: object = {}): readonly string[] => {
  const found = guided({ one: titled(title, more), other: titled('Print labels on a zebra printer') })(goal, stack)
  return found?.slug === 'one' ? [found.band, ...found.differs] : []
}
const DARK = 'Add dark mode to a React app'

test('finds a guide by the same goal in other words', () => {
  const same: readonly [title: string, goal: string][] = [
    [DARK, 'add dark mode to a react app'],
    [DARK, 'Support a dark theme in our React frontend'],
    [DARK, 'dark mode'],
    ['Set up authentication', 'how do I add login?'],
    ['Deploy to production', 'ship it to prod'],
    ['Add a REST endpoint', 'add an api route'],
    ['Add a new CLI verb', 'how to add a verb to the command line'],
    ['Write a detector for a tool', 'add a new detector'],
    ['Wie man Übersetzungen hinzufügt', 'Übersetzungen hinzufügen'],
    ['ダークモードを追加する', 'ダークモードを追加する'],
    ['Run the tests with GitHub Actions', 'set up github actions for our tests'],
    ['Adding a module', 'add a module'],
    ['Use useState in a component', 'useState in components'],
  ]
  for (const [title, goal] of same) assert.deepEqual(asked(title, goal), ['known'], `${title} | ${goal}`)
})

test('the mark of a removed secret is not a word of the goal', () => {
  assert.equal(asked('Rotate secrets', 'rotate secrets')[0], 'known')
  for (const mark of ['<secret>', '<token>', '<private-key>', '<email>']) {
    const title = `Rotate the ${mark.slice(1, -1)}`
    assert.deepEqual(asked(title, `rotate ledger ${mark}`), asked(title, 'rotate ledger'), mark)
    assert.deepEqual(asked(DARK, `add dark mode ${mark}`), ['known'], mark)
  }
})

test('a guide for another technology is a possible match', () => {
  assert.deepEqual(asked(DARK, 'add dark mode to a vue app'), ['similar', 'it is for react, not vue'])
  assert.equal(asked(DARK, 'dark mode for charts in a react app')[0], 'known')
  assert.deepEqual(asked(DARK, 'dark mode for charts in a vue app'), [], 'what else is missing counts the more')
  assert.deepEqual(asked(DARK, 'add dark mode', ['vue', 'typescript']), [
    'similar',
    'it is for react, this project has vue',
  ])
  assert.deepEqual(asked(DARK, 'add dark mode', ['react', 'typescript']), ['known'])
  assert.deepEqual(asked(DARK, 'add dark mode', ['typescript']), ['known'], 'what says nothing of it is no rival')
  assert.deepEqual(asked(DARK, 'add dark mode', ['go']), ['similar', 'it is for react, this project has go'])
  assert.deepEqual(asked(DARK, 'add dark mode', ['node', 'express']), [
    'similar',
    'it is for react, which this project does not have',
  ])
  const python = { applies: { languages: ['python'] } }
  assert.match(asked('Add rate limiting', 'throttle requests', ['typescript'], python).join(), /it is for python/)
})

test('tells words from names of technologies', () => {
  const typescript = { applies: { languages: ['typescript'] } }
  const back = asked('Let users go back to the previous page', 'users can go back to the page before', [], typescript)
  assert.ok(back.length > 0)
  assert.doesNotMatch(back.join(), /it is for/)
  assert.doesNotMatch(asked('Open a modal window', 'a modal window on linux', [], typescript).join(), /it is for/)
  assert.match(
    asked('Add metrics to a Go service', 'metrics for a python service').join(),
    /it is for go, not python/,
  )
})

test('names what a guide does not cover', () => {
  const [band, differs] = asked('Add login with passwords', 'add login with passwords and fingerprints')
  assert.ok(band)
  assert.match(differs ?? '', /it says nothing about fingerprints/)
})

test('a contrary goal, a technology alone and common words have no known guide', () => {
  const none = [
    'remove dark mode from our react app',
    'add a contact form to a react app',
    'add payment to an app',
    'app',
    'how do I do this?',
    '???',
  ]
  for (const goal of none) assert.deepEqual(asked(DARK, goal), [], goal)
  assert.notEqual(asked(DARK, 'react')[0], 'known')
})

test('a guide is only a possible match for a complaint about its subject', () => {
  assert.deepEqual(asked(DARK, "dark mode doesn't work in our react app"), ['similar'])
  assert.deepEqual(asked(DARK, 'react dark mode not applied')[0], 'similar')
  assert.deepEqual(asked(DARK, "add dark mode to the user's react app"), ['known'])
})

test('reads any goal in linear time', () => {
  const strange = [
    '',
    ' ',
    '\ud800',
    '\u0000',
    'a'.repeat(1_000_000),
    'ab '.repeat(300_000),
    'aB'.repeat(100_000),
    '日本'.repeat(50_000),
  ]
  for (const goal of strange) assert.ok(readGoal({ goal, stack: [goal] }).words.length <= 2_000)
})

test('a guide for the opposite direction is not known', () => {
  const opposite: readonly [title: string, goal: string][] = [
    ['Copy the database from staging to production', 'copy the database from production to staging'],
    ['Copy the staging database to production', 'copy the production database to staging'],
    ['Migrate from MySQL to Postgres', 'how to migrate from PostgreSQL to MySQL'],
    ['Migrate to Redis', 'migrate from Redis'],
    ['Replace Jest with Vitest', 'replace vitest with jest'],
  ]
  for (const [title, goal] of opposite) assert.notEqual(asked(title, goal)[0], 'known', goal)
  const same: readonly [title: string, goal: string][] = [
    ['Copy the database from staging to production', 'copy the database to production from staging'],
    ['Migrate from MySQL to Postgres', 'I want to migrate our MySQL to PostgreSQL'],
    [DARK, 'in a react app, how to add dark mode'],
    ['Connect the shop to Postgres', 'connect Postgres to the shop'],
    ['Upgrade to Node 20', 'upgrade Node from 18 to 20'],
    ['Add a new API endpoint', 'adding a new API endpoint'],
    ['Deploy the API to production', 'deploy the API to production without breaking the API'],
  ]
  for (const [title, goal] of same) assert.equal(asked(title, goal)[0], 'known', goal)
})

test('a guide for another environment, verb or number is a possible match that names the difference', () => {
  const cases: readonly [title: string, goal: string, difference: string][] = [
    ['Rotate the API keys in staging', 'rotate the API keys in prod', 'it is for staging, not production'],
    ['Start the nightly billing run', 'Pause the nightly billing run', 'it does not say how to pause'],
    ['Restore the orders database from a backup', 'backup the orders database', 'it says how to restore'],
    ['Delete a tenant and its data', 'delete a tenant but keep its data', 'it includes what the goal leaves out'],
    ['Merge duplicate driver records', 'merge duplicate vehicle records', 'it says nothing about vehicle'],
    ['Scale the workers to 10 replicas', 'scale the workers to 0 replicas', 'it is for 10, not 0'],
  ]
  for (const [title, goal, difference] of cases)
    assert.deepEqual(asked(title, goal).slice(0, 2), ['similar', difference])
})

test('a goal with a subject that the steps do not deal with gets a possible match', () => {
  const steps = [{ do: 'Write the rows.', pitfalls: ['Excel needs a byte order mark.'] }]
  const about = (title: string, goal: string): readonly string[] =>
    asked(title, goal, ['node'], { guide: { steps }, tags: ['node'] })
  assert.deepEqual(about('Send mail', 'send mail to Slack'), ['similar', 'it says nothing about slack'])
  assert.deepEqual(about('Export data', 'export data as Excel'), ['similar', 'it only mentions excel'])
  assert.equal(about('Add a cron job', 'add a cron job for our kubernetes')[0], 'similar')
  // A detail of the project, a language, and an object beside two words of the title leave the subject as it is.
  for (const goal of ['send mail from the importer', 'send a welcome mail', 'send mail in TypeScript'])
    assert.equal(about('Send mail', goal)[0], 'known', goal)
  assert.equal(about('Export to CSV', 'export invoices to CSV')[0], 'known')
})

test('an adverb, or a word of another language, does not change the subject', () => {
  const band = (title: string, step: object, goal: string) => asked(title, goal, [], { guide: { steps: [step] } })[0]
  assert.equal(band('Add a migration', { do: 'Write the file.' }, 'add migration quickly'), 'known')
  assert.equal(band('Dark mode', { do: 'Set the colours.' }, 'dark mode hinzufügen'), 'known')
  const german = { do: 'Konto anlegen.', why: 'Ohne Konto kann niemand starten.' }
  assert.equal(band('Onboarding', german, 'Onboarding starten'), 'known')
  assert.equal(band('Deployment', { do: 'Crear un tag.', why: 'Hay que hacer uno.' }, 'hacer deployment'), 'known')
})

test('a reason right after a detail of the project is no subject', () => {
  const { essential } = readGoal({ goal: 'add rate limiting to the API so that bots wait a minute', stack: [] })
  assert.ok(!essential.some(({ written }) => written === 'minute'))
})

/** Returns the bands of built-in guides with these titles, best first. */
const builtIn = (goal: string, ...titles: readonly string[]): readonly string[] =>
  match(
    readGoal({ goal, stack: [] }),
    titles.map((title, at) => ({ id: itemId(`k_${at}`), item: titled(title), also: [] })),
  ).map(({ band, item }) => `${item} ${band}`)

test('a built-in guide is only a hint for running a thing, or for a fact about the project', () => {
  const title = 'Run load tests in CI'
  for (const goal of ['how do I run the load tests', 'where are the load tests', 'how do I load test here']) {
    assert.deepEqual(builtIn(goal, title), ['k_0 similar'], goal)
    assert.equal(asked(title, goal)[0], 'known', `a guide of the team: ${goal}`)
  }
  for (const goal of ['add load tests', 'run the load tests in CI', 'what do I need for load tests'])
    assert.deepEqual(builtIn(goal, title), ['k_0 known'], goal)
})

test('hints with the same confidence are ordered by how well they fit', () => {
  assert.equal(builtIn('where are the load tests', 'Chart load tests', 'Add load tests')[0], 'k_1 similar')
})

test('a guide for a server is only a hint for a client', () => {
  assert.deepEqual(asked('Add a GraphQL server', 'GraphQL client'), ['similar', 'it is not about a client'])
  assert.equal(asked('Rate limit an API', 'rate limit the API per client')[0], 'known')
  assert.equal(asked('Call a GraphQL server', 'GraphQL client')[0], 'known')
  assert.equal(asked('Add login to Fastify', 'add login to a fastify server')[0], 'known')
})

test('a word in the name of a package is not taken for a technology', () => {
  const has = (name: string, key: string): boolean => readGoal({ goal: '', stack: [name] }).stack.has(key)
  for (const [name, key] of Object.entries({
    'postcss-nesting': 'nest',
    solid_cache: 'solid',
    '@testing-library/jest-dom': 'jest',
  }))
    assert.ok(!has(name, key), name)
  for (const [name, key] of Object.entries({
    '@nestjs/core': 'nest',
    'solid-js': 'solid',
    'spring-boot-starter': 'spring',
  }))
    assert.ok(has(name, key), name)
})

test('a package that joins two technologies names both', () => {
  for (const [name, key] of Object.entries({
    'pytest-django': 'django',
    'python/django': 'django',
    '@vitejs/plugin-vue': 'vue',
    'lit-element': 'lit',
  }))
    assert.ok(readGoal({ goal: '', stack: [name] }).stack.has(key), name)
})

test('a goal that says how a thing is to run, or asks for advice, is not about what the project has', () => {
  for (const goal of [
    'run cron jobs',
    'run tests in our CI',
    'run tests using GitHub Actions',
    'where to store secrets',
    'when a build fails send a mail',
    'how do I add login here',
  ])
    assert.ok(!readGoal({ goal, stack: [] }).task.isAboutExisting, goal)
  assert.ok(readGoal({ goal: 'run the tests in our project', stack: [] }).task.isAboutExisting)
})

test('reads the language, the version and the subject of a goal', () => {
  const read = (goal: string) => readGoal({ goal, stack: [] })
  const has = (goal: string, word: string): boolean => read(goal).words.some(({ key }) => key === word)
  for (const goal of ['add a Go backend', 'pin the Go toolchain', 'port the service to Go', 'build with Go and make'])
    assert.ok(has(goal, 'go'), goal)
  assert.ok(!has('make the app go offline', 'go'))
  assert.ok(has('use C++17', 'cplusplus'))
  assert.deepEqual(read('upgrade from Node 18 to 20').task.numbers, ['20'])
  assert.equal(read('build an executable').essential.at(-1)?.written, 'executable')
})

test('tells Go from the verb, and the version of an image from the start of an upgrade', () => {
  const hasGo = (goal: string): boolean => readGoal({ goal, stack: [] }).words.some(({ key }) => key === 'go')
  for (const goal of ['add logging to Go service', 'upgrade to Go 1.22']) assert.ok(hasGo(goal), goal)
  for (const goal of ['where logs need to go', 'after log in go to the cart', 'make builds go onto S3'])
    assert.ok(!hasGo(goal), goal)
  assert.deepEqual(readGoal({ goal: 'build an image from node 20', stack: [] }).task.numbers, ['20'])
})

test('a typo leads to a possible match that names it', () => {
  assert.deepEqual(asked('Add pagination', 'add Paginaton'), ['similar', 'paginaton was read as pagination'])
  assert.deepEqual(asked(DARK, 'dark mdoe'), ['similar', 'mdoe was read as mode'])
  assert.deepEqual(asked('Add a contract', 'add a contact'), ['similar', 'contact was read as contract'])
  assert.deepEqual(asked('Add a reactor', 'add a refactor'), [], 'another word is no typo')
  const invoices = 'Export monthly invoices of customers to CSV and merge them'
  assert.equal(asked(invoices, `${invoices} for the merger`)[0], 'known')
})

test('a guide that restores or rolls back is not known for making the thing', () => {
  assert.deepEqual(asked('Restore a backup', 'make a backup'), ['similar', 'only the guide says "restore"'])
  assert.equal(asked('Rolling back a release', 'how do we release')[0], 'similar')
  for (const goal of ['rollback the release', 'release rollback'])
    assert.deepEqual(asked('Rolling back a release', goal), ['known'])
  assert.deepEqual(asked('Rotate the Stripe key', 'stripe key rotation'), ['known'])
})

test('a guide is not known for another object that its text mentions', () => {
  const found = asked('Rolling back a release', 'roll back a migration', [], { text: 'Never across a migration.' })
  assert.deepEqual(found, ['similar', 'it only mentions migration'])
})
