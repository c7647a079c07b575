import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { Home, until } from '../support/cli.ts'
import { createRepository } from '../support/repository.ts'

const LOOPBACK = { MCP_SWARM_DISCOVERY_MDNS: 'false', MCP_SWARM_DISCOVERY_BEACON: 'false' }

const testOf = (name: string, check: string): string =>
  `require('node:test')(${name}, () => { if (${check}) throw new Error('it has gone wrong') })\n`

test("a colleague's runs tell old, flaky and new failures apart, also while that node is off", async (t) => {
  const [ana, ben] = [new Home(t), new Home(t)]
  await ana.startWith(LOOPBACK, 'ana')
  const { token } = await ana.json<{ token: string }>(['token', 'new'])
  const port = /\/tcp\/(\d+)/.exec((await ana.ask<{ listening: string[] }>('/v1/status')).listening.join())?.[1]
  await ben.startWith({ ...LOOPBACK, MCP_SWARM_TOKEN: token }, 'ben', '--join', `127.0.0.1:${port}`)

  const luck = join(ana.dir, 'unlucky')
  const { commit, git, root, top } = createRepository(t, {
    'cart.js': 'exports.total = 3',
    'mail.js': "exports.greeting = 'Hello'",
    'cart.test.js': testOf("'adds up'", "require('./cart').total !== 3"),
    'mail.test.js': testOf("'greets ' + 'Glo' + 'bex'", "require('./mail').greeting !== 'Hello'"),
    'send.test.js': testOf("'sends in time'", `require('fs').existsSync('${luck}')`),
  })
  git('remote', 'add', 'origin', 'https://git.example.com/acme/shop.git')
  const run = async (home: Home, cwd: string, verb = 'run', env = {}) =>
    (await home.cli([verb, '--', 'node', '--test'], { cwd, env })).stderr
  const listed = async (home: Home, cwd: string) =>
    (await home.json<{ tests: { name: string; state: string }[] }>(['tests'], { cwd })).tests
      .map(({ name, state }) => `${state} ${name}`)
      .toSorted()

  await run(ana, root)
  commit({ 'mail.js': "exports.greeting = 'Hi'" })
  const shown: string[] = []
  for (const isUnlucky of [true, false, true]) {
    if (isUnlucky) writeFileSync(luck, '')
    else rmSync(luck)
    shown.push(await run(ana, root))
  }
  assert.match(shown[1] ?? '', /new +mail\.test\.js > greets Globex .*your own work/, 'she has made that commit')
  assert.doesNotMatch(shown[0] ?? '', /flaky/)
  assert.match(shown[2] ?? '', /flaky +send\.test\.js > sends in time +failed 2 of 3 times/)

  const cwd = join(top, 'clone')
  git('clone', root, cwd)
  execFileSync('git', ['remote', 'set-url', 'origin', 'https://git.example.com/acme/shop.git'], { cwd })
  assert.deepEqual(await listed(ben, cwd), [], 'it is no team project')
  await ana.cli(['project', 'share'], { cwd: root })
  await until('ben has her runs', async () => (await listed(ben, cwd)).length > 0)
  assert.deepEqual(await listed(ben, cwd), [
    'failing mail.test.js > greets <value>',
    'flaky send.test.js > sends in time',
  ])

  await ana.cli(['project', 'keep'], { cwd: root })
  await until('her runs are taken back', async () => (await listed(ben, cwd)).length === 0)
  await ana.cli(['project', 'share'], { cwd: root })
  await until('ben has her runs again', async () => (await listed(ben, cwd)).length > 0)
  await ana.cli(['stop'])

  writeFileSync(join(cwd, 'cart.js'), 'exports.total = 4')
  const summary = join(ben.dir, 'summary.md')
  for (const text of [
    await run(ben, cwd),
    await run(ben, cwd, 'ci', { GITHUB_STEP_SUMMARY: summary }),
    readFileSync(summary, 'utf8'),
  ]) {
    assert.match(text, /new +cart\.test\.js > adds up +passed at \w{7}, before your edits/)
    assert.match(
      text,
      /before +mail\.test\.js > greets Globex +fails before your change too \(ana, .*since \w{7} "Change/,
    )
    assert.match(text, /flaky +send\.test\.js/)
  }
})

test('a test that was repaired gets its fix while another still fails', async (t) => {
  const home = new Home(t)
  await home.start('alpha')
  const { root: cwd } = createRepository(t, {
    '.gitignore': 'build\n',
    'setup.sh': 'mkdir build\n',
    'a.test.js': "require('node:test')('reads', () => { require('fs').readdirSync('build') })\n",
    'b.test.js': "require('node:test')('greets', () => { throw new RangeError('the ledger is sealed') })\n",
  })
  const run = async (...command: string[]) => (await home.cli(['run', '--', ...command], { cwd })).stderr
  await run('node', '--test')
  await run('sh', 'setup.sh')
  assert.match(await run('node', '--test'), /kept what fixed `node --test`: .*setup\.sh/)
})
