import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { plainCommand, readFacts, readRunKey, type Run, Runs } from '../../../../src/capture/runs/index.ts'
import { CommandLog } from '../../../../src/node/storage/command-log.ts'
import { localDb } from '../../../support/local.ts'

test('keeps the newest failure and success of each command', () => {
  const log = new CommandLog(localDb())
  const runs = new Runs({ now: () => 100 }, log)
  const add = (key: string, run: Run): void =>
    runs.describe(log.append({ at: run.at, result: run.error === null ? 'passed' : 'failed' }), key, run)
  const [old, fresh] = [{ 'runtime node': '22' }, { 'runtime node': '24' }]
  add('test', { at: 1, error: null, facts: old })
  add('test', { at: 2, error: 'a', facts: fresh })
  add('test', { at: 3, error: 'b', facts: fresh })
  add('test', { at: 4, error: 'b', facts: fresh })
  const kept = [
    { at: 4, error: 'b', facts: fresh },
    { at: 1, error: null, facts: old },
  ]
  assert.deepEqual(runs.of('test'), kept)
  add('test', { at: 5, error: null, facts: fresh })
  assert.deepEqual(runs.of('test'), [{ at: 5, error: null, facts: fresh }, kept[0]])
  assert.deepEqual(new Runs({ now: () => 31 * 86_400_000 + 5 }, log).of('test'), [])
})

test('an environment has versions, hashes and names, but no values of variables', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'facts-'))
  t.after(() => rmSync(folder, { recursive: true, force: true }))
  mkdirSync(join(folder, '.git'))
  const files = {
    'package.json': '{}',
    'package-lock.json': '{"packages":{"node_modules/a":{"version":"1.0.0"}}}',
    'tsconfig.json': '{}',
    '.env': 'DATABASE_URL=postgres://user:hunter2@db\n# PASSWORD=x\n',
  }
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text)
  const place = {
    command: 'npm test',
    cwd: folder,
    path: process.env['PATH'] ?? '',
    variables: ['CI', 'SHLVL', 'a b'],
  }
  const facts = await readFacts(place).facts
  assert.equal(facts['runtime node'], process.versions.node)
  assert.equal(facts['package a'], '1.0.0')
  assert.match(facts['file tsconfig.json'] ?? '', /^[a-z2-7]{8}$/)
  assert.deepEqual(
    Object.keys(facts).filter((name) => name.startsWith('variable')),
    ['variable CI', 'variable DATABASE_URL'],
  )
  assert.doesNotMatch(JSON.stringify(facts), /hunter2|postgres/)
  assert.notDeepEqual(await readRunKey(place), await readRunKey({ ...place, command: 'npm run build' }))
})

test('agents and people run the same command in different words', () => {
  const place = { cwd: '/srv/shop', path: '', variables: [] }
  const plain = (command: string): string | undefined => {
    const found = plainCommand({ ...place, command })
    return found && `${found.cwd} ${found.command}`
  }
  for (const command of [
    'npm test',
    ' npm  test 2>&1',
    'cd /srv/shop && npm test 2>&1 | tail -50',
    'npm test | grep -v ok',
  ])
    assert.equal(plain(command), '/srv/shop npm test', command)
  assert.equal(plain('cd web && CI=1 npm test'), '/srv/shop/web CI=1 npm test')
  assert.equal(plain('git pull && make'), '/srv/shop git pull && make')
  for (const command of ['ls -la', 'cat a.txt | sort', 'cd web && git status', 'grep -r x . | wc -l'])
    assert.equal(plain(command), undefined, command)
})

test('a .env that is a named pipe, as password managers create, is not opened', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'facts-'))
  t.after(() => rmSync(folder, { recursive: true }))
  execFileSync('mkfifo', [join(folder, '.env')])
  const facts = await readFacts({ command: 'zork', cwd: folder, path: '', variables: ['CI'] }).facts
  assert.equal(facts['variable CI'], 'set')
})

test('a line of a key in .env is not taken for the name of a variable', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'facts-'))
  t.after(() => rmSync(folder, { recursive: true }))
  const lines = ['QUOTED="first', 'SECRET=x', 'last"', 'BARE=first', 'c2VjcmV0bGluZQ==', 'EMPTY=', 'export LAST=1']
  writeFileSync(join(folder, '.env'), lines.join('\n'))
  const facts = await readFacts({ command: 'zork', cwd: folder, path: '', variables: [] }).facts
  const names = Object.keys(facts).flatMap((fact) => /^variable (.*)/.exec(fact)?.[1] ?? [])
  assert.deepEqual(names.toSorted(), ['BARE', 'EMPTY', 'LAST', 'QUOTED'])
})
