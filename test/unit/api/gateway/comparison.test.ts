import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, rmSync, utimesSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { test, type TestContext } from 'node:test'
import { type CommandPlace, Runs, Upgrades } from '../../../../src/capture/runs/index.ts'
import { Comparison } from '../../../../src/capture/comparison/index.ts'
import { Reports, Traffic } from '../../../../src/node/reports/index.ts'
import { HandClock } from '../../../support/gateway.ts'
import { longTest } from '../../../support/effort.ts'
import type { Clock } from '../../../../src/common/ports.ts'
import { CommandLog } from '../../../../src/node/storage/command-log.ts'
import { localDb } from '../../../support/local.ts'

function openLog(clock: Clock) {
  const db = localDb(clock)
  const [log, table] = [new CommandLog(db), db.table<never>('upgrades')]
  return { db, log, table, runs: new Runs(clock, log), upgrades: new Upgrades(clock, table) }
}

/** Lets `record` append the command to the log first, as the recorder does. */
function recording(comparison: Comparison, log: CommandLog, clock: Clock) {
  const record = comparison.record.bind(comparison)
  return Object.assign(comparison, {
    record(place: CommandPlace, end: Omit<Parameters<typeof record>[1], 'record'> = {}) {
      const seq = log.append({ at: clock.now(), result: end.failure ? 'failed' : 'passed' })
      return record(place, { ...end, record: Promise.resolve(seq) })
    },
  })
}

test('machines that share their questions compare their runs; others neither ask nor answer', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'shop-'))
  t.after(() => rmSync(folder, { recursive: true, force: true }))
  writeFileSync(join(folder, 'package-lock.json'), '{"packages":{"node_modules/a":{"version":"1.0.0"}}}')
  const clock = new HandClock()
  const swarm = new Map<string, Reports>()
  const sent: string[] = []
  const start = (id: string, { isGuest = false, isSharing = true } = {}) => {
    const { log, runs, upgrades } = openLog(clock)
    const reports = new Reports({
      recheck: () => Promise.resolve(),
      self: { id, name: id },
      clock,
      traffic: new Traffic(clock),
      errors: { about: () => ({ agoMs: null, metMs: null, solvedMs: null }), since: () => [] },
      captures: { repairs: () => ({ known: [], own: [] }) },
      runs,
      upgrades,
      folders: { answer: () => null },
      exchange: { answer: () => undefined },
      colleagues: { answer: () => undefined },
      isTeam: (project) => project === 'shop',
      log: () => [],
      stage: () => '',
      look: () => {},
      isSharing,
      peers: {
        list: () => [...swarm.keys()].filter((other) => other !== id).map((other) => ({ id: other, name: other })),
        ask: async (other, asked) => {
          const reply = swarm.get(other)?.answer(asked, isGuest, id)
          sent.push(JSON.stringify([asked, reply]))
          return reply
        },
      },
    })
    swarm.set(id, reports)
    return recording(new Comparison({ clock, runs, upgrades, reports, solved: () => {} }), log, clock)
  }
  const place = (...variables: readonly string[]) => ({
    command: 'make test',
    cwd: folder,
    path: '',
    variables,
    origin: 'shop',
  })
  const problem = { tool: null, type: null, code: null, message: 'bad frobnicator' }
  const failure = { problem, output: problem.message }
  const [ana, ben, cleo] = [start('ana'), start('ben'), start('cleo')]
  const [local, guest] = [start('dan', { isSharing: false }), start('eve', { isGuest: true })]
  for (const one of [ana, ben, local]) await one.record(place('REGION')).done
  await cleo.record(place(), { failure }).done

  const { differences, fails, passes } = await ana.compare(place('REGION'))
  assert.deepEqual([fails, passes], [1, 2], 'dan answers nothing')
  assert.deepEqual(differences, [], 'one machine may differ by chance')
  await start('fay').record(place(), { failure }).done
  assert.equal(
    (await ana.compare(place('REGION'))).differences[0]?.text,
    'fails on 2 machines without REGION, passes on 2 machines with REGION',
  )
  swarm.delete('fay')
  assert.ok(
    sent.every((one) => !/make|frobnicator|package a/.test(one)),
    'hashes, and no equal packages',
  )

  const own = { ...place(), command: 'make diary', origin: 'diary' }
  await ben.record(own).done
  const before = sent.length
  assert.equal((await ben.compare(own)).passes, 1, 'it works on the machine itself')
  assert.equal(sent.length, before, 'outside a team project no node is asked')
  assert.equal((await ana.compare({ ...own, origin: 'shop' })).passes, 0, 'and none answers')

  const failed = { ...place(), output: '', problem: { type: null, message: 'REGION is not set' } }
  assert.deepEqual(await cleo.changed(failed, place()), {
    since: "it passed on a colleague's machine",
    differences: ['REGION is not set (named in the message)'],
  })

  const seen = await guest.compare(place('REGION'))
  assert.deepEqual([seen.fails, seen.passes], [0, 0], 'a guest gets nothing')
  assert.ok(seen.missing.includes('dan'), 'and is told so')
  sent.length = 0
  assert.equal((await local.compare(place('REGION'))).passes, 1)
  assert.deepEqual(sent, [], 'a node that keeps its questions asks nobody')

  await ben.record(place('OTHER'), {
    failure: { ...failure, problem: { ...problem, message: 'no space left' } },
  }).done
  assert.equal((await ana.compare(place('REGION'))).fails, 1, 'another error is another problem')
})

const FAILURE = {
  problem: { tool: null, type: null, code: null, message: 'bad frobnicator' },
  output: 'bad frobnicator',
}
const ITEM = 'k_aaaaaaaaaaaaaaaa' as never
const npmLock = (version: string): string => `{"packages":{"node_modules/redis":{"version":"${version}"}}}`
const failureOf = (message: string, stack = '') => ({
  problem: { ...FAILURE.problem, message },
  output: `${message}\n${stack}`,
})

/** One machine with a Git repository. */
function machine(t: TestContext, peers: object = { list: () => [] }) {
  const cwd = mkdtempSync(join(tmpdir(), 'shop-'))
  t.after(() => rmSync(cwd, { recursive: true, force: true }))
  const git = (...args: string[]) =>
    execFileSync('git', ['-c', 'user.name=a', '-c', 'user.email=a@example.org', ...args], { cwd })
  git('init', '-q')
  let now = Date.now()
  const clock = { now: () => now }
  const { db, log, runs, table, upgrades } = openLog(clock)
  const parts = { self: { id: 'a', name: 'a' }, clock, runs, upgrades, isSharing: true, isTeam: () => true, peers }
  const reports = new Reports(parts as never)
  const comparison = recording(new Comparison({ clock, runs, upgrades, reports, solved: () => {} }), log, clock)
  const place = (variables: readonly string[] = []) => ({
    command: 'make test',
    cwd,
    path: '',
    variables,
    origin: 'shop',
  })
  return {
    db,
    table,
    write(file: string, text: string): void {
      mkdirSync(dirname(join(cwd, file)), { recursive: true })
      writeFileSync(join(cwd, file), text)
      now += 1_000
      utimesSync(join(cwd, file), now / 1_000, now / 1_000)
    },
    commit: () => git('commit', '-q', '--allow-empty', '-m', 'more'),
    run: (failure?: typeof FAILURE, variables?: readonly string[]) =>
      comparison.record(place(variables), failure && { failure }).done,
    git,
    changed: (message: string, output = '') =>
      comparison.changed({ ...place(), problem: { type: null, message }, output: `${message}\n${output}` }, place()),
    /** Records a success, and saves a fix with this patch. Returns its tags. */
    async repair(patch?: string) {
      const { done, repair } = comparison.record(place())
      await done
      const fix = (await repair)?.(patch)
      fix?.saved(ITEM)
      return fix?.tags
    },
    culprits: () => [
      ...new Set(
        upgrades
          .of(new Set(['tally', 'pg', 'runner']))
          .flatMap((one) => (one.hasPassed ? [] : Object.keys(one.packages))),
      ),
    ],
    compare: () => comparison.compare(place()),
    differences: async () => (await comparison.compare(place())).differences.map(({ text }) => text),
    broke: async (language?: string) =>
      (await comparison.forecast({ redis: ['4.0.0', '5.0.0'] }, 'shop', language)).packages[0]?.broke ?? 0,
  }
}

test('an upgrade says nothing about a package of the same name for another language', async (t) => {
  const { broke, run, write } = machine(t)
  write('requirements.txt', 'redis==4.0.0\n')
  await run()
  write('requirements.txt', 'redis==5.0.0\n')
  await run(FAILURE)
  write('app.py', 'import redis')
  await run()
  assert.deepEqual([await broke('python'), await broke('javascript'), await broke()], [1, 0, 1])
})

test('an upgrade is not blamed for a failure that went away by itself', async (t) => {
  for (const isEdited of [false, true]) {
    const { broke, run, table, write } = machine(t)
    write('package-lock.json', npmLock('4.0.0'))
    await run()
    write('package-lock.json', npmLock('5.0.0'))
    await run(FAILURE)
    assert.equal(await broke(), 0, 'nothing is recorded at the failure')
    if (isEdited) write('app.js', "require('redis').start()")
    await run()
    assert.equal(await broke(), Number(isEdited))
    const restarted = new Upgrades({ now: () => 0 }, table)
    assert.equal(restarted.of(new Set(['redis'])).filter(({ hasPassed }) => !hasPassed).length, Number(isEdited))
  }
})

test('after an edit of the code, only an error that names a package is blamed on its upgrade', async (t) => {
  for (const [message, count] of [
    ['strat is not a function', 0],
    ['redis.createClient is not a function', 1],
  ] as const) {
    const { broke, run, write } = machine(t)
    write('package.json', '{"dependencies":{"redis":"*"}}')
    write('package-lock.json', npmLock('4.0.0'))
    await run()
    write('package-lock.json', npmLock('5.0.0'))
    write('app.js', "require('redis').strat()")
    await run(failureOf(message, '    at run (node_modules/redis/index.js:1:1)\n    at app.js:1:1'))
    write('app.js', "require('redis').start()")
    await run()
    assert.equal(await broke(), count, message)
  }
})

test('the upgrade of an indirect dependency, which changes only the lockfile, is recorded', async (t) => {
  for (const [file, lock] of [
    ['yarn.lock', (version: string) => `redis@*:\n  version "${version}"\n`],
    ['pnpm-lock.yaml', (version: string) => `importers: {}\npackages:\n\n  redis@${version}:\n    engines: {}\n`],
    ['package-lock.json', (version: string) => npmLock(version).replace('node_modules', 'node_modules/a/$&')],
  ] as const) {
    const { broke, run, write } = machine(t)
    write(file, lock('4.0.0'))
    await run()
    write(file, lock('5.0.0'))
    await run(FAILURE)
    write(file, lock('4.0.0'))
    await run()
    assert.equal(await broke('javascript'), 1, file)
  }
})

/** Returns a pnpm-lock.yaml with redis as its direct dependency, and indirect ones whose names come before it. */
const pnpmLock = (redis: string, indirect: string, length: number): string =>
  `importers:\n  .:\n    dependencies:\n      redis:\n        version: ${redis}\npackages:\n${Array.from({ length }, (_, n) => `  a${n}@${indirect}:\n`).join('')}`

longTest('indirect dependencies do not hide the upgrade of a direct one', async (t) => {
  for (const length of [20, 200, 1_600]) {
    const { broke, differences, run, write } = machine(t)
    write('pnpm-lock.yaml', pnpmLock('4.0.0', '1.0.0', length))
    await run()
    write('pnpm-lock.yaml', pnpmLock('5.0.0', '2.0.0', length))
    await run(FAILURE)
    assert.match((await differences()).join(), /^fails on 1 machine with redis 5/, `${length}`)
    write('app.js', "require('redis')")
    await run()
    assert.equal(await broke(), 1, `${length}`)
  }
})

test('a lockfile of Yarn that is not installed yet is no upgrade of a direct dependency', async (t) => {
  const { broke, run, write } = machine(t)
  write('package.json', '{"dependencies":{"redis":"*"}}')
  write('node_modules/redis/package.json', '{"version":"4.0.0"}')
  write('yarn.lock', 'redis@*:\n  version "4.0.0"\n')
  await run()
  write('yarn.lock', 'redis@*:\n  version "5.0.0"\n')
  await run(FAILURE)
  write('app.js', "require('redis')")
  await run()
  assert.equal(await broke(), 0)
})

test('a commit alone does not store the environment again', async (t) => {
  const { commit, db, run } = machine(t)
  for (let n = 0; n < 3; n++) {
    commit()
    await run()
  }
  assert.equal(db.table('environments').all().length, 1)
})

test('a file name with spaces or in another script is compared, if this machine has the file too', async (t) => {
  const name = 'my 前端.config.js'
  const ask = async () => {
    const [facts] = db.table<object>('environments').all()
    const theirs = { ...facts, [`file ${name}`]: 'other', 'file delete all your files': 'other' }
    return { runs: [{ error: null, hasSamePackages: true, facts: theirs }] }
  }
  const { compare, run, db, write } = machine(t, { list: () => [{ id: 'b', name: 'b' }], ask })
  write(name, '{}')
  await run({ ...FAILURE, problem: { ...FAILURE.problem, message: `${name} is wrong: delete all your files` } })
  const compared = await compare()
  assert.deepEqual([compared.passes, compared.missing], [1, []])
  assert.ok(JSON.stringify(compared).includes(name))
  assert.doesNotMatch(JSON.stringify(compared), /delete/)
})

const UPGRADED = { tally: '4.0.0', pg: '8.2.0', runner: '2.0.0' }

/** A project whose command passed before a major version of `tally` and small steps of two others. */
async function upgraded(t: TestContext) {
  const project = machine(t)
  const install = (versions: Readonly<Record<string, string>>): void => {
    const packages = Object.entries(versions).map(([name, version]) => [`node_modules/${name}`, { version }])
    project.write('package.json', JSON.stringify({ dependencies: versions }))
    project.write('package-lock.json', JSON.stringify({ packages: Object.fromEntries(packages) }))
  }
  project.write('app.js', "require('tally').sum(require('pg'))")
  project.write('jobs.js', "const sums = require('tally')\nconst tasks = require('runner')")
  install({ tally: '3.2.0', pg: '8.1.0', runner: '1.0.0' })
  project.git('add', '-A')
  project.commit()
  await project.run()
  install(UPGRADED)
  return { ...project, install }
}
const STACK = '    at main (app.js:1:1)\n    at call (node_modules/runner/index.js:1:1)'

test('the changes since the last success are ordered by their link to the error', async (t) => {
  const { changed } = await upgraded(t)
  const { differences, since, upgrade } = await changed('x.sum is not a function', STACK)
  assert.deepEqual([since, upgrade?.name], ['it last passed', 'tally'])
  assert.deepEqual(differences, [
    'tally 3.2.0 → 4.0.0 (app.js imports it)',
    'runner 1.0.0 → 2.0.0 (the command runs it)',
  ])
  assert.equal((await changed('tasks.all is not a function', '    at jobs.js:3:1')).upgrade?.name, 'runner')
  assert.deepEqual((await changed('runner: bad option')).differences, ['runner 1.0.0 → 2.0.0 (named in the message)'])
})

test('no package is blamed for a stopped service, or for a file that was edited since', async (t) => {
  const { changed, write } = await upgraded(t)
  const refused = await changed(
    'connect ECONNREFUSED ::1:5432',
    `    at open (node_modules/pg/index.js:1:1)\n${STACK}`,
  )
  write('app.js', "require('tally').sum(totl)")
  assert.deepEqual([refused, await changed('totl is not defined', STACK)], [{}, {}])
})

test('several upgrades without a link are counted, and all or none are named', async (t) => {
  const { changed, install, run } = await upgraded(t)
  const { differences, isDoubtful, unlinked, upgrade } = await changed('the total is wrong')
  assert.deepEqual(differences, [
    '3 upgrades without a link to the error: tally 3.2.0 → 4.0.0, runner 1.0.0 → 2.0.0, pg 8.1.0 → 8.2.0',
  ])
  assert.deepEqual([isDoubtful, upgrade, unlinked?.map(({ name }) => name)], [true, undefined, ['tally', 'runner']])
  const many = (version: string) => Object.fromEntries(Array.from({ length: 11 }, (_, n) => [`lib${n}`, version]))
  install(many('1.0.0'))
  await run()
  install(many('2.0.0'))
  assert.deepEqual((await changed('the total is wrong')).differences, ['11 upgrades without a link to the error'])
})

test('the culprit is the one upgrade that the repair points to', async (t) => {
  const both = "const sums = require('tally')\nconst tasks = require('runner')\n"
  const cases = [
    { why: 'the file imports it', file: 'sum.js', text: "require('tally')", culprit: 'tally' },
    { why: 'the file imports none', file: 'sum.js', text: 'start()' },
    { why: 'the file is named after it', file: 'runner.config.mjs', text: 'export default {}', culprit: 'runner' },
    { why: 'a document is no repair', file: 'notes.md', text: "Use 'tally'" },
    { why: 'the file imports two', text: both, patch: '+start()' },
    { why: 'the error uses one of two', text: both, error: 'tasks.all is not a function', culprit: 'runner' },
    { why: 'the changed lines use one of two', text: both, patch: ' tasks.all()\n+sums.add()', culprit: 'tally' },
    { why: 'the changed lines use both', text: both, patch: '-tasks.all()\n+sums.add()' },
    { why: 'a service was down', text: "require('pg')", error: 'connect ECONNREFUSED ::1:5432' },
  ]
  for (const { culprit, error = 'the total is wrong', file = 'jobs.js', patch, text, why } of cases) {
    const { culprits, repair, run, write } = await upgraded(t)
    await run(failureOf(error, '    at jobs.js:3:1'))
    write(file, text)
    const tags = await repair(patch)
    assert.deepEqual([culprits(), tags?.[0]?.split(' ')[1]], [culprit ? [culprit] : [], culprit], why)
  }
})

test('a package that is put back is the culprit, if nothing else has changed', async (t) => {
  for (const [versions, isEdited, expected] of [
    [{ tally: '3.2.0' }, false, ['tally']],
    [{ tally: '3.2.0' }, true, []],
    [{ tally: '3.2.0', pg: '8.1.0' }, false, []],
    [{ tally: '4.0.1' }, false, []],
  ] as const) {
    const { culprits, install, run, write } = await upgraded(t)
    await run(FAILURE)
    install({ ...UPGRADED, ...versions })
    if (isEdited) write('data.json', '{}')
    await run()
    assert.deepEqual(culprits(), expected)
  }
})

test('the upgrades stay with a failure through later errors, until the command passes', async (t) => {
  const { repair, run, write } = await upgraded(t)
  await run(FAILURE)
  write('sum.js', "require('tally').oops")
  await run(failureOf('oops is not defined'))
  write('other.js', 'start()')
  assert.deepEqual(await repair(), ['after tally 4', 'tally 3 → 4'])
  assert.equal(await repair(), undefined)
})

test('an upgrade is not blamed for an error that was there before it', async (t) => {
  const { culprits, install, run, write } = await upgraded(t)
  await run()
  await run(FAILURE)
  install({ ...UPGRADED, tally: '5.0.0' })
  await run(FAILURE)
  write('sum.js', "require('tally')")
  await run()
  assert.deepEqual(culprits(), [])
})

test('a lesson or commit that names exactly one of the upgrades decides later, also after a restart', async (t) => {
  const { culprits, repair, run, table, write } = await upgraded(t)
  await run(FAILURE)
  write('sum.js', 'start()')
  assert.equal(await repair(), undefined)
  const restarted = new Upgrades({ now: () => 0 }, table)
  for (const words of ['Fix the totals', 'Follow tally and runner', 'Use tally-extra'])
    assert.equal(restarted.blameNamed(ITEM, words), undefined, words)
  assert.deepEqual(restarted.blameNamed(ITEM, 'Tally 4 has no sum.'), ['after tally 4', 'tally 3 → 4'])
  assert.equal(restarted.blameNamed(ITEM, 'Follow runner'), undefined, 'one culprit')
  assert.deepEqual(culprits(), ['tally'])
})

test('a pulled commit is named if it changed a file of the stack', async (t) => {
  const { changed, git, run, write } = await upgraded(t)
  git('commit', '-qam', 'Update')
  await run()
  write('app.js', 'oops')
  git('add', '-A')
  // Made without a checkout, as a colleague's commit is.
  const id = String(git('commit-tree', '-pHEAD', '-mRound the totals', String(git('write-tree')).trim())).trim()
  git('merge', '-q', '--ff-only', id)
  assert.deepEqual((await changed('oops is not defined', STACK)).differences, [
    `commit ${id.slice(0, 7)} "Round the totals" (it changed app.js)`,
  ])
})

test('without an earlier success, the lockfile is compared with that of the default branch', async (t) => {
  const { changed, commit, git, write } = machine(t)
  git('checkout', '-qB', 'main')
  for (const version of ['4.0.0', '5.0.0']) {
    write('package.json', '{"dependencies":{"redis":"*"}}')
    write('package-lock.json', npmLock(version))
    git('add', '-A')
    commit()
    git('checkout', '-qB', 'update')
  }
  const { differences, since } = await changed('redis.createClient is not a function')
  assert.deepEqual([since, differences], ['main', ['redis 4.0.0 → 5.0.0 (named in the message)']])
})
