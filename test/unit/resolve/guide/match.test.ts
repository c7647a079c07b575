import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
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
    'it is for react, this project has express',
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

test('a guide for another environment, verb or object is a possible match that names the difference', () => {
  const cases: readonly [title: string, goal: string, difference: string][] = [
    ['Rotate the API keys in staging', 'rotate the API keys in prod', 'it is for staging, not production'],
    ['Start the nightly billing run', 'Pause the nightly billing run', 'it says nothing about pause'],
    ['Restore the orders database from a backup', 'backup the orders database', 'only the guide says "restore"'],
    ['Merge duplicate driver records', 'merge duplicate vehicle records', 'it says nothing about vehicle'],
    ['Scale the workers to 10 replicas', 'scale the workers to 0 replicas', 'it says nothing about 0'],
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

test('a goal that says how a thing is to run, or asks for advice, is not about what the project has', () => {
  for (const goal of [
    'run cron jobs',
    'run tests in our CI',
    'run tests using GitHub Actions',
    'where to store secrets',
    'when a build fails send a mail',
    'how do I add login here',
  ])
    assert.ok(!readGoal({ goal, stack: [] }).isAboutExisting, goal)
  assert.ok(readGoal({ goal: 'run the tests in our project', stack: [] }).isAboutExisting)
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

test('tells technologies from verbs and from parts of package names', () => {
  const hasGo = (goal: string): boolean => readGoal({ goal, stack: [] }).words.some(({ key }) => key === 'go')
  for (const goal of ['add a Go backend', 'port the service to Go', 'upgrade to Go 1.22'])
    assert.ok(hasGo(goal), goal)
  for (const goal of ['make the app go offline', 'where logs need to go']) assert.ok(!hasGo(goal), goal)
  const { project } = readGoal({ goal: '', stack: ['postcss-nesting', 'pytest-django', '@vitejs/plugin-vue@6'] })
  assert.deepEqual(
    ['nest', 'django', 'vue', '6'].map((key) => project.has(key)),
    [false, true, true, false],
  )
})

test('a guide for another version than that of the project or the goal is a possible match', () => {
  const applies = { applies: { packages: { django: '>=4.2, <6' } } }
  const cached = (goal: string, ...stack: string[]) => asked('Cache Django views', goal, stack, applies)
  for (const stack of [['django'], ['Django@4'], ['django@5'], ['django@3', 'django@5'], ['django@04']])
    assert.deepEqual(cached('cache views', ...stack), ['known'], stack.join())
  for (const [name, version] of [
    ['django@3', '3'],
    ['django@^6.1', '6.1'],
    ['Django v4.1', '4.1'],
  ] as const)
    assert.deepEqual(cached('Cache Django views', name), ['similar', `it is for django >=4.2 <6, not ${version}`])
  assert.equal(cached('cache views in Django 3', 'django@5')[0], 'similar')

  const tailwind = ['tailwindcss@3']
  assert.deepEqual(asked('Theme Tailwind CSS 4', 'theme tailwind', tailwind).slice(0, 2), [
    'similar',
    'it is for tailwind 4, not 3',
  ])
  assert.equal(asked('Theme Tailwind CSS 4', 'theme tailwind 4', tailwind)[0], 'known')
  assert.equal(asked('Upgrade to Tailwind 4', 'upgrade tailwind', tailwind)[0], 'known')
})

test('words of a goal that are scattered over the names of a guide do not make it known', () => {
  const also = ['a ledger in production', 'a file with safe writes, audits and backups']
  const [found] = match(readGoal({ goal: 'back up the ledger', stack: [] }), [
    { id: itemId('k_0'), item: titled('Keep a ledger'), also },
  ])
  assert.equal(found?.band, 'similar')
})

/** A title, a goal, and whether the guide reaches the goal; model-written and model-labelled. */
interface Pair {
  readonly title: string
  readonly goal: string
  readonly isKnown: boolean
  readonly step?: string
  readonly isBuiltIn?: boolean
}

test('most paraphrases of a title are known, and few near misses', (t) => {
  const pairs = readFileSync(join(import.meta.dirname, '../../../fixtures/guides/pairs.jsonl'), 'utf8')
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as Pair)
  const isKnown = ({ goal, isBuiltIn, step = 'Write the file.', title }: Pair): boolean => {
    const guide = { id: itemId('k_0'), item: titled(title, { guide: { steps: [{ do: step }] } }) }
    return match(readGoal({ goal, stack: [] }), [isBuiltIn ? { ...guide, also: [] } : guide])[0]?.band === 'known'
  }
  const [paraphrases = 0, nearMisses = 1] = [true, false].map((label) => {
    const own = pairs.filter((pair) => pair.isKnown === label)
    t.diagnostic(`${label ? 'paraphrases' : 'near misses'}: ${own.filter(isKnown).length} of ${own.length} known`)
    return own.filter(isKnown).length / own.length
  })
  assert.ok(paraphrases >= 0.75)
  assert.ok(nearMisses <= 0.1)
})
