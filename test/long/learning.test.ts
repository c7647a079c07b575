import assert from 'node:assert/strict'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import type { Answer, Explanation, Shared } from '../../src/answer/schemas/index.ts'
import { Home, until } from '../support/cli.ts'

const failed = (what: string, where: string): string =>
  `Error: ${what}, write\n    at writeSync (/srv/${where}/app.js:12:3)\n`
const [SPACE, QUOTA] = ['ENOSPC: no space left on device', 'EDQUOT: disk quota exceeded']

test('similar fixes can be merged, and an error can be added to an item and removed', async (t) => {
  const home = new Home(t)
  await home.start('alpha', '--no-mdns')
  const share = (error: string, action: string): Promise<Shared> =>
    home.json<Shared>(['share', '--action', action], { input: error })
  const best = async (error: string): Promise<string | undefined> =>
    (await home.json<Answer>(['resolve'], { input: error })).fixes[0]?.solution?.action

  const first = await share(failed(SPACE, 'a'), 'rotate the logs')
  const second = await share(failed(SPACE, 'b'), 'delete old builds')
  assert.deepEqual(
    second.near?.map(({ id }) => id),
    [first.id],
  )
  const third = await share(failed(QUOTA, 'c'), 'ask for more')
  assert.equal(third.near, undefined)
  const alike = await home.json<{ groups: { items: { id: string }[] }[] }>(['knowledge', 'alike', '--tool', 'node'])
  assert.deepEqual(alike.groups[0]?.items.map(({ id }) => id).sort(), [first.id, second.id].sort())

  await home.json(['knowledge', 'fold', third.id, '--into', first.id])
  assert.equal(await best(failed(QUOTA, 'd')), 'rotate the logs')
  const file = join(home.dir, 'quota.txt')
  writeFileSync(file, failed(QUOTA, 'e'))
  await home.json(['knowledge', 'split', first.id, '--error-file', file, '--action', 'quota -u'])
  assert.equal(await best(failed(QUOTA, 'f')), 'quota -u')

  const itself = await home.cli(['knowledge', 'fold', first.id, '--into', first.id])
  assert.equal(itself.code, 2)
  const vague = await share('deploy failed', 'deploy again')
  assert.match((await home.cli(['knowledge', 'fold', vague.id, '--into', first.id])).stderr, /too vague.*Keep both/s)
  writeFileSync(file, 'all is well\n')
  const nothing = await home.cli(['outcome', first.id, 'worked', '--error-file', file])
  assert.match(nothing.stderr, /no error found in this text/)
})

test('outcomes decide whether a fix is known for an error with other names, also an adapted one', async (t) => {
  const home = new Home(t)
  await home.start('alpha', '--no-mdns')
  const report = async (input: string, before: string, result: string, after: string): Promise<void> => {
    const ask = (): Promise<Answer> => home.json<Answer>(['resolve'], { input })
    const { fixes, receipt, verdict } = await ask()
    assert.equal(verdict, before)
    await home.json(['outcome', receipt ?? '', result, '--item', fixes[0]?.id ?? ''])
    await until(`the fix is ${after}`, async () => (await ask()).verdict === after)
  }
  const closed = (name: string): string => `shop.ledger.LedgerError: journal "${name}" has no open period`
  await home.json(['share', '--action', 'make open-period'], { input: closed('orders') })
  await report(closed('refunds'), 'possible', 'worked', 'known')

  const missing = (name: string): string =>
    `  Problem 1\n    - acme/shop 1.0.0 requires ext-${name} * -> it is missing from your system. Install or enable PHP's ${name} extension.`
  await home.json(['share', '--action', 'docker-php-ext-install gd'], { input: missing('gd') })
  await report(missing('redis'), 'known', 'inapplicable', 'possible')
})

test('a fix for other versions is marked, and no hook shows it', async (t) => {
  const home = new Home(t)
  await home.start('alpha', '--no-mdns')
  const ERROR = "Error: Cannot find module 'webpack/lib/Old'\nRequire stack:\n- /srv/app.js\n"
  const projectWith = (version: string): string => {
    const folder = join(home.dir, `webpack-${version}`)
    mkdirSync(folder)
    const lock = { packages: { 'node_modules/webpack': { version } } }
    writeFileSync(join(folder, 'package-lock.json'), JSON.stringify(lock))
    return folder
  }
  const [four, five] = [projectWith('4.47.0'), projectWith('5.90.1')]
  await home.cli(['share', '--action', 'use the new path', '--run', 'npm run paths'], { input: ERROR, cwd: five })
  const best = async (cwd: string): Promise<Answer['fixes'][0] | undefined> =>
    (JSON.parse((await home.cli(['resolve', '--json'], { input: ERROR, cwd })).stdout) as Answer).fixes[0]
  assert.deepEqual([(await best(five))?.band, (await best(five))?.differs], ['known', []])
  const other = await best(four)
  assert.equal(other?.band, 'similar')
  assert.deepEqual(other?.differs, ['for webpack 5; you have 4'])
  const [explained] = (await home.json<Explanation>(['explain'], { input: ERROR, cwd: four })).candidates
  assert.deepEqual([explained?.band, explained?.differs], [other.band, other.differs])
  const event = { hook_event_name: 'PostToolUse', tool_input: { command: 'node .' }, tool_response: ERROR }
  const shown = async (cwd: string): Promise<string> =>
    (await home.cli(['hook'], { input: JSON.stringify({ ...event, cwd }), cwd })).stdout
  // On a busy machine an agent does not wait for the answer.
  await until('the hook shows it', async () => (await shown(five)).includes('npm run paths'))
  assert.equal(await shown(four), '')
})
