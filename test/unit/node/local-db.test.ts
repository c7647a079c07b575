import assert from 'node:assert/strict'
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { Captures, WayResults } from '../../../src/capture/index.ts'
import { Runs, Upgrades } from '../../../src/capture/runs/index.ts'
import { DAY_MS, itemId } from '../../../src/common/index.ts'
import { nodePaths, statePaths } from '../../../src/common/files/index.ts'
import { testForTexts } from '../../../src/node/erased-texts.ts'
import { importFormerFiles } from '../../../src/node/former-files.ts'
import { openOutbox } from '../../../src/node/outbox.ts'
import { ErrorCounts } from '../../../src/node/reports/index.ts'
import { CommandLog, LocalDb } from '../../../src/node/storage/index.ts'
import { HandClock } from '../../support/gateway.ts'
import { localDb } from '../../support/local.ts'
import { scratch } from '../../support/storage.ts'

const ITEM = itemId('k_aaaaaaaaaaaaaaaa')
const bytesIn = (dir: string): string =>
  readdirSync(dir)
    .map((name) => readFileSync(join(dir, name), 'latin1'))
    .join()

test('the files of release 0.3.0 become tables, without the passwords that an earlier one kept', async (t) => {
  const [paths, clock] = [nodePaths(statePaths({}, scratch(t)), 'a'), new HandClock()]
  const at = clock.now() - 60_000
  const failure = { root: '/shop', command: 'make', problem: 'no ledger' }
  const way = { fails: 'python', works: 'python3', isOfMachine: true }
  const files = {
    'captures.jsonl.old': [{ id: 'c1', ...failure, at, result: 'open' }],
    'captures.jsonl': [{ id: 'c1', ...failure, at, result: 'saved', item: ITEM }],
    'history.jsonl': [
      { ...failure, at: at + 500, item: ITEM, took: 500, isCaptured: true },
      { ...failure, command: 'mysql --password=hunter2hunter2', at, item: ITEM, took: 70 },
    ],
    'ways.jsonl': [
      { root: '', key: 'k', way, item: ITEM, session: 's', error: 'e' },
      { root: '', key: 'k', hasPassed: false },
    ],
    'checks.jsonl': [{ root: '/shop', run: '(cd web && npm test)', commit: 'abc' }],
    'runs.jsonl': [{ key: 'r', at, error: null, facts: { 'runtime node': '24' }, commit: 'h' }],
    'upgrades.jsonl': [{ project: 'p', at, hasPassed: false, packages: { zod: ['3.0.0', '4.0.0'] } }],
    'errors.jsonl': [{ at, tool: 'make', message: 'no ledger', known: false }],
    'memory-waits.jsonl': [{ question: 'q' }],
    'projects.json': [{ v: 1, projects: [{ name: 'shop', decision: 'keep' }] }],
  }
  mkdirSync(paths.dir, { recursive: true })
  for (const [name, lines] of Object.entries(files)) {
    const torn = name.endsWith('.jsonl') ? '\n{"torn' : ''
    writeFileSync(join(paths.dir, name), lines.map((line) => JSON.stringify(line)).join('\n') + torn)
  }
  const first = new LocalDb(paths.local, { clock })
  await importFormerFiles(first, { clock, paths } as never)
  first.close()
  assert.deepEqual(readdirSync(paths.dir), ['local.db'])
  assert.doesNotMatch(bytesIn(paths.dir), /hunter2/)

  const db = new LocalDb(paths.local, { clock })
  t.after(() => db.close())
  const [log, captures] = [new CommandLog(db), new Captures(db.table('captures'))]
  assert.deepEqual([captures.repairs(0), captures.rootOf(ITEM)], [{ known: [70], own: [500] }, '/shop'])
  assert.partialDeepStrictEqual(new WayResults(db.table('ways')).all('/shop'), [
    { way, sessions: ['s'], results: [false] },
  ])
  assert.partialDeepStrictEqual(log.inClone('/shop', 'passed'), [{ folder: 'web', command: 'npm test', head: 'abc' }])
  assert.deepEqual(new Runs(clock, log).of('r'), [{ at, error: null, facts: { 'runtime node': '24' }, commit: 'h' }])
  assert.equal(new Upgrades(clock, db.table('upgrades')).of(new Set(['zod'])).length, 1)
  assert.equal(new ErrorCounts(clock, db.table('errors'), () => true).since(0, 9)[0]?.message, 'no ledger')
  assert.deepEqual(db.table('memory_waits').all(), files['memory-waits.jsonl'])
  assert.match(String(db.table('state').of('projects')), /"keep"/)
})

test('an erasure overwrites the errors and commands that an item has, also with other values, and no others', (t) => {
  const dir = scratch(t)
  const db = new LocalDb(join(dir, 'local.db'), { clock: Date })
  t.after(() => db.close())
  const log = new CommandLog(db)
  const ran = (command: string, message?: string): number =>
    log.append({
      at: Date.now(),
      result: 'failed',
      clone: '/shop',
      command,
      errors: message ? [{ tool: '', message }] : undefined,
    })
  ran('make', 'the merger ledger of Kowalczyk is frozen')
  ran('make unfreeze DEAL=atlas')
  ran('make all', 'the disk is full')
  db.table('errors').add('', { message: 'the merger ledger of Kowalczyk is frozen' })
  const item = {
    error: { sample: 'the merger ledger of <name> is frozen' },
    commands: [{ run: 'make unfreeze DEAL=atlas' }],
  }
  db.erase(testForTexts([JSON.stringify(item)]))
  assert.doesNotMatch(bytesIn(dir), /merger|atlas/)
  assert.deepEqual(
    log.inClone('/shop').map(({ command }) => command),
    ['make all', undefined, undefined],
  )
})

test('commands are deleted after 90 days, and a damaged file is not replaced', (t) => {
  const [file, clock] = [join(scratch(t), 'local.db'), new HandClock()]
  const countAfter = (days: number): number => {
    clock.pass(days * DAY_MS)
    const db = new LocalDb(file, { clock })
    const log = new CommandLog(db)
    log.append({ at: clock.now(), result: 'passed', clone: '/shop' })
    const { length } = log.inClone('/shop')
    db.close()
    return length
  }
  assert.deepEqual([0, 89, 2].map(countAfter), [1, 2, 2])
  writeFileSync(file, 'x'.repeat(5_000))
  assert.throws(() => countAfter(0), { code: 'SWARM_STATE_DIR', next: /project keep/ })
})

test('a queue keeps its order over a restart, and refuses more than its limit', async () => {
  const db = localDb()
  const open = () => openOutbox(db, { table: 'memory_waits', entriesMax: 3, read: (one) => one })
  const outbox = open()
  for (const one of ['a', 'b', 'c']) await outbox.add(one)
  await assert.rejects(outbox.add('d'), { code: 'SWARM_OVERLOADED' })
  await outbox.drop(1)
  assert.deepEqual(open().oldest(9), ['b', 'c'])
})
