import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdirSync, utimesSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test, type TestContext } from 'node:test'
import { WayResults, Ways } from '../../../src/capture/index.ts'
import { Boundary } from '../../../src/privacy/projects/index.ts'
import { understand } from '../../../src/resolve/index.ts'
import { NO_FAULTS, simulate } from '../../../src/swarm/simulation/index.ts'
import { asker } from '../../support/real-gateway.ts'
import { scratch } from '../../support/storage.ts'
import { localTable } from '../../support/local.ts'
import { briefingOf } from '../../../src/capture/ways/ways.ts'

const ERROR = 'django.core.exceptions.ImproperlyConfigured: settings are not configured'
const WAY = '`tests/runtests --settings=test_sqlite` worked here where `pytest` failed.'

/** Two machines of one swarm, each with clones of the team's projects. */
function team(t: TestContext) {
  const world = simulate({ seed: 7, nodes: 2, faults: NO_FAULTS })
  world.run(200)
  const dir = scratch(t)
  const machine = (name: string) => {
    const ask = asker(world, name)
    const results = new WayResults(localTable('ways'))
    const projects = {
      isTeam: () => true,
      nameOf: async () => 'lib',
      otherNamesOf: () => [],
      visit: async () => 'lib',
    }
    const boundary = new Boundary({
      ask,
      projects,
      ownItems: () => world.node(name).engine?.ownItems() ?? [],
      visibility: 'swarm',
    })
    const open = () =>
      new Ways({
        ask,
        boundary,
        clock: Date,
        ended() {},
        visibility: 'swarm',
        foldersOf: async ({ cwd }) => [cwd],
        results,
      })
    const ways = open()
    const clone = (repository: string) => {
      const [cwd, project] = [join(dir, name, repository), `https://git.example.com/acme/${repository}.git`]
      mkdirSync(join(cwd, 'tests'), { recursive: true })
      for (const file of ['runtests', 'test_sqlite.py']) writeFileSync(join(cwd, 'tests', file), '')
      execFileSync('sh', ['-c', 'git init -q && git remote add origin "$0" && git add -A', project], { cwd })
      for (const file of ['runtests', 'test_sqlite.py']) utimesSync(join(cwd, 'tests', file), 1, 1)
      const ran = (command: string, session = 's') => ({ command, cwd, session, project, agent: 'hook' })
      const fail = async (command: string, session?: string, text = ERROR) => {
        const problem = understand({ text, exitCode: 1 })
        const advice = await ways.after(ran(command, session), text, problem, [])
        await ways.failed(ran(command, session), text, problem)
        return advice?.text
      }
      const pass = (command: string, session?: string) => ways.passed(ran(command, session))
      const find = async (session: string) => {
        await fail(`pytest tests/${session}/test_${session}.py`, session)
        return pass(`tests/runtests --settings=test_sqlite ${session}`, session)
      }
      // Another instance has nothing cached, as after a restart.
      const briefing = async () => (world.run(100), briefingOf(await open().briefing(cwd)))
      const before = async (command: string) => (world.run(100), (await open().before(ran(command)))?.text)
      return { before, briefing, cwd, fail, find, pass }
    }
    return { ask, clone }
  }
  return { ana: machine('a'), ben: machine('b') }
}

test('one session teaches the same failure, and two teach the team before it fails', async (t) => {
  const { ana, ben } = team(t)
  const [hers, his] = [ana.clone('lib'), ben.clone('lib')]
  await hers.find('orders')
  assert.equal(await hers.briefing(), undefined)
  assert.equal(await hers.fail('pytest tests/tax', 'next', 'AssertionError: 3 is not 4'), undefined)
  assert.equal(await hers.fail('pytest tests/tax', 'next'), WAY)
  await hers.find('prices')
  assert.equal(await his.briefing(), `mcp-swarm, from earlier sessions:\n- ${WAY}`)
  assert.equal(await his.before('pytest tests/users'), WAY)
  assert.equal(await his.before('tests/runtests users'), undefined)
  assert.equal(await ben.clone('shop').briefing(), undefined)
})

test('sessions on two machines agree', async (t) => {
  const { ana, ben } = team(t)
  const [hers, his] = [ana.clone('lib'), ben.clone('lib')]
  await hers.find('orders')
  assert.equal(await his.briefing(), undefined)
  assert.deepEqual(await his.find('prices'), [])
  assert.match((await hers.briefing()) ?? '', /runtests/)
})

test('a fact about a machine holds in all its projects, and stays there', async (t) => {
  const { ana, ben } = team(t)
  const hers = ana.clone('lib')
  for (const session of ['one', 'two']) {
    await hers.fail('python seed.py', session, 'SyntaxError: invalid syntax')
    // The other program gets further at once, and passes after an installation.
    await hers.fail('python3 seed.py', session, "ModuleNotFoundError: No module named 'yaml'")
    await hers.pass('pip install pyyaml', session)
    await hers.pass('python3 seed.py', session)
  }
  assert.match((await ana.clone('shop').briefing()) ?? '', /`python3` worked here where `python` failed/)
  assert.equal(await ben.clone('lib').briefing(), undefined)
  assert.deepEqual((await ben.ask('list', { limit: 9 })).items, [])
})

test('nothing is learned if a step or an edit may have made the difference', async (t) => {
  const hers = team(t).ana.clone('lib')
  await hers.fail('npm test', 'step')
  await hers.pass('docker compose up -d', 'step')
  assert.deepEqual(await hers.pass('pnpm test', 'step'), [])
  await hers.fail('npm test', 'edit')
  writeFileSync(join(hers.cwd, 'package.json'), '{}')
  utimesSync(join(hers.cwd, 'package.json'), new Date(), new Date(Date.now() + 50))
  assert.deepEqual(await hers.pass('pnpm test', 'edit'), [])
})

test('a way ends when its failing form passes, its working form is gone, or its item is deleted', async (t) => {
  for (const end of ['passes', 'is gone', 'is deleted']) {
    const { ana } = team(t)
    const hers = ana.clone('lib')
    const [saved] = await hers.find('orders')
    await hers.find('prices')
    assert.match((await hers.briefing()) ?? '', /runtests/)
    if (end === 'passes') await hers.pass('pytest')
    if (end === 'is gone')
      await hers.fail('tests/runtests --settings=test_sqlite', 's', 'sh: 1: tests/runtests: not found')
    if (end === 'is deleted') await ana.ask('delete', { id: saved?.item ?? assert.fail(), source: 'api' })
    assert.equal(await hers.briefing(), undefined, end)
  }
})

test('a name that the repository lacks does not travel in a form', async (t) => {
  const { ana, ben } = team(t)
  const hers = ana.clone('lib')
  await hers.fail('python globex_report.py')
  assert.equal((await hers.pass('PYTHONUTF8=1 python globex_report.py')).length, 1)
  await hers.briefing()
  const shared = JSON.stringify(await ben.ask('list', { limit: 9 }))
  assert.match(shared, /PYTHONUTF8=1 python/)
  assert.doesNotMatch(shared, /globex/)
})

test('a tool that was downloaded is no way, unless the project names it', async (t) => {
  const { cwd, fail, pass } = team(t).ana.clone('lib')
  const waysFor = async (tool: string): Promise<number> => {
    await fail(`pnpm exec ${tool} src`, tool, `Error: Command "${tool}" not found`)
    return (await pass(`npx ${tool} src`, tool)).length
  }
  writeFileSync(join(cwd, 'package.json'), '{"devDependencies":{"eslint":"9"}}')
  utimesSync(join(cwd, 'package.json'), 1, 1)
  assert.deepEqual([await waysFor('biome'), await waysFor('eslint')], [0, 1])
})

test('an argument that three sessions had to quote becomes a way, for any program', async (t) => {
  const { before, briefing, fail, pass } = team(t).ana.clone('lib')
  for (const [session, program] of [
    ['one', 'git add'],
    ['two', 'git diff'],
    ['three', 'eslint'],
  ]) {
    assert.equal(await briefing(), undefined)
    await fail(
      `${program} app/[${session}]/page.tsx`,
      session,
      `(eval):1: no matches found: app/[${session}]/page.tsx`,
    )
    await pass(`${program} 'app/[${session}]/page.tsx'`, session)
  }
  assert.match((await briefing()) ?? '', /Quote arguments that have `\[`/)
  assert.match((await before('eslint app/[id]/page.tsx')) ?? '', /Quote/)
  for (const line of ['eslint "app/[id]/page.tsx"', 'eslint app', 'git commit -m "fix [id]"'])
    assert.equal(await before(line), undefined, line)
})
