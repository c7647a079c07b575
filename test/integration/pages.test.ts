import assert from 'node:assert/strict'
import { cpSync, readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { Home, until } from '../support/cli.ts'
import { cloneOf } from '../support/projects.ts'
import { commitEndpoints } from '../support/shop-history.ts'
import { scratch } from '../support/storage.ts'

const LOCKED = 'Error: ledger is locked by the nightly job'
const MISSING = /^mcp-swarm.*live knowledge is missing.*\n$/

test('exported pages are one with their items, keep edits, and answer without a node', async (t) => {
  const home = new Home(t)
  const cwd = cloneOf('shop', home)
  await home.start('a')
  const cli = (...args: string[]) => home.cli(args, { cwd })
  const json = async (...args: string[]) => JSON.parse((await cli(...args, '--json')).stdout)
  const share = (body: object) =>
    home.ask('/v1/items', { body: { visibility: 'project', project: 'https://git.example/team/shop.git', ...body } })
  await share({ error: LOCKED, action: 'Release the lock', commands: [{ run: 'unlock-ledger' }] })
  await share({
    title: 'Add a payment provider',
    guide: { steps: [{ do: 'Write its adapter' }, { do: 'Register it' }] },
  })
  await share({ error: 'Error: the vault is sealed today', action: 'Unseal it', visibility: 'private' })
  await share({
    error: 'Error: the blog has no theme',
    action: 'Pick one',
    project: 'https://git.example/team/blog.git',
  })
  await until('the fix is found', async () => (await json('resolve', LOCKED)).verdict === 'known')
  await cli('outcome', (await json('resolve', LOCKED)).receipt, 'worked')

  const exported = () => json('export', '--markdown', 'docs/fixes', '--skills', 'skills')
  await exported()
  const folder = join(cwd, 'docs/fixes')
  assert.deepEqual(readdirSync(folder), ['add-a-payment-provider.md', 'ledger-is-locked-by-the-nightly-job.md'])
  assert.match(
    readFileSync(join(cwd, 'skills/add-a-payment-provider/SKILL.md'), 'utf8'),
    /^---\nname: add-a-payment-provider\n/,
  )
  const [page, guide] = [join(folder, 'ledger.md'), join(folder, 'add-a-payment-provider.md')]
  renameSync(join(folder, 'ledger-is-locked-by-the-nightly-job.md'), page)
  const again = await exported()
  assert.deepEqual([again.pages.written, again.skills.written], [[], []])
  const one = await json('resolve', LOCKED)
  assert.deepEqual([one.fixes.length, one.fixes[0].evidence.worked, one.fixes[0].file], [1, 1, undefined])
  assert.match((await cli('import', '--project', 'docs')).stderr, /left out 2 pages/)

  writeFileSync(page, readFileSync(page, 'utf8').replace('Release the lock', 'Ask first'))
  writeFileSync(guide, readFileSync(guide, 'utf8').replace('Register it', 'List it'))
  assert.equal((await exported()).pages.edited.length, 2)
  const { fixes, receipt } = await json('resolve', LOCKED)
  assert.deepEqual(
    [fixes.length, fixes[0].solution.action, fixes[0].evidence.text, receipt],
    [1, 'Ask first', null, null],
  )
  const steps = await json('guide', 'add a payment provider')
  assert.deepEqual([steps.guide, steps.page.passage.includes('List it')], [null, true])

  assert.match((await cli('import', '--project', 'docs')).stderr, /updated k_.*updated k_/s)
  const taken = await json('resolve', LOCKED)
  assert.deepEqual(
    [taken.fixes.length, taken.fixes[0].solution.action, taken.fixes[0].file],
    [1, 'Ask first', undefined],
  )
  assert.equal((await json('guide', 'add a payment provider')).guide.steps.at(-1).do, 'List it')

  const [stranger, clone] = [new Home(t), scratch(t)]
  commitEndpoints(clone)
  cpSync(join(cwd, 'docs'), join(clone, 'docs'), { recursive: true })
  const failing = ['--', 'sh', '-c', `echo '${LOCKED}'; exit 3`]
  const [resolved, guided, asked, ran, built] = await Promise.all(
    [
      ['resolve', LOCKED],
      ['guide', 'add an endpoint for invoices'],
      ['ask', 'add a payment provider'],
      ['run', ...failing],
      ['ci', ...failing],
    ].map((args) => stranger.cli(args, { cwd: clone })),
  )
  assert.match(resolved?.stdout ?? '', /Ask first[^]*unlock-ledger[^]*docs\/fixes\/ledger.md/)
  assert.match(guided?.stdout ?? '', /routes\/invoices.js/)
  assert.match(asked?.stdout ?? '', /List it/)
  for (const answer of [resolved, guided, asked])
    assert.deepEqual([answer?.code, MISSING.test(answer?.stderr ?? '')], [0, true])
  for (const answer of [ran, built])
    assert.deepEqual([answer?.code, /live knowledge is missing[^]*Ask first/.test(answer?.stderr ?? '')], [3, true])
})

test('export names each page whose command has a placeholder, until it is filled in', async (t) => {
  const home = new Home(t)
  const cwd = cloneOf('shop', home)
  await home.start('a')
  for (const body of [
    { error: LOCKED, action: 'Release the lock', commands: [{ run: 'unlock-ledger --tenant <value>' }] },
    { error: 'Error: no theme for <name>', action: 'Pick <name>', commands: [{ run: 'pick <themes >theme' }] },
    { title: 'Add a mirror', guide: { steps: [{ do: 'List it', verify: { run: 'ping <host>' } }] } },
  ])
    await home.ask('/v1/items', {
      body: { visibility: 'project', project: 'https://git.example/team/shop.git', ...body },
    })
  const warned = async () =>
    (await home.cli(['export', '--markdown', 'docs'], { cwd })).stderr
      .match(/\S+ has a command with the placeholder <\w+>/g)
      ?.toSorted()
  const [mirror, ledger] = ['docs/add-a-mirror.md', 'docs/ledger-is-locked-by-the-nightly-job.md']
  const ofMirror = `${mirror} has a command with the placeholder <host>`
  assert.deepEqual(await warned(), [ofMirror, `${ledger} has a command with the placeholder <value>`])
  writeFileSync(join(cwd, ledger), readFileSync(join(cwd, ledger), 'utf8').replace('<value>', '"$TENANT"'))
  assert.deepEqual(await warned(), [ofMirror])
})
