import assert from 'node:assert/strict'
import { execSync } from 'node:child_process'
import { mkdirSync, readFileSync, writeFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { test, type TestContext } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { Capture, type CaptureEntry, Captures, pastFixes } from '../../../src/capture/index.ts'
import { findMainFolder } from '../../../src/repository/index.ts'
import { captureParts } from '../../support/boundary.ts'
import { scratch } from '../../support/storage.ts'
import { Snapshots } from '../../../src/repository/snapshots/store.ts'
import { localTable } from '../../support/local.ts'
import { understand } from '../../../src/resolve/understand.ts'

/* Whose change a fix is, whose fault a failure is, and when the agent is asked: in a real repository, by the real clock. */

interface Call {
  readonly kind: string
  readonly input: { readonly [field: string]: unknown }
}

/** Longer than the tolerance for the times of files, which a test cannot set. */
const APART_MS = 20
const GIT = 'git -c user.name=a -c user.email=a@example.org'
const lockOf = (versions: Record<string, string>): string =>
  JSON.stringify({
    lockfileVersion: 3,
    packages: Object.fromEntries(
      Object.entries(versions).map(([name, version]) => [`node_modules/${name}`, { version }]),
    ),
  })

/** `session`: undefined for a person under `run`. */
async function bench(t: TestContext, session?: string) {
  const folder = scratch(t)
  const cwd = join(folder, 'shop')
  mkdirSync(cwd)
  for (const name of ['a.js', 'b.js', 'tox.ini']) writeFileSync(join(cwd, name), 'one\n')
  writeFileSync(join(cwd, 'package-lock.json'), lockOf({ tally: '3.0.0' }))
  const shell = (line: string): unknown => execSync(line, { cwd, stdio: 'ignore' })
  shell(`git init -q && git add . && ${GIT} commit -qm start`)
  const [calls, table] = [[] as Call[], localTable<CaptureEntry>('captures')]
  const capture = new Capture({
    ...captureParts(async (kind: string, input: Call['input']) => {
      calls.push({ kind, input })
      return { id: 'k_aaaaaaaaaaaaaaaa', visibility: 'swarm' }
    }),
    snapshots: new Snapshots(join(folder, 'git')),
    captures: new Captures(table),
    clock: Date,
    modeOf: async () => 'on',
  })
  await sleep(APART_MS)
  const sessionSince = session === undefined ? undefined : Date.now()
  const ran = (command: string) => ({ command, cwd, session, sessionSince, agent: 'test' })
  const inputsOf = (wanted: string) => calls.flatMap(({ input, kind }) => (kind === wanted ? [input] : []))
  return {
    capture,
    cwd,
    inputsOf,
    table,
    shell,
    results: () =>
      capture
        .recent(cwd)
        .map(({ result }) => result)
        .toReversed(),
    fail: (command: string, message = `${command} is broken`) =>
      capture.failed(ran(command), `Error: ${message}`, { problem: { message }, fixes: [] } as never),
    pass: (command: string) => sleep(APART_MS).then(() => capture.passed(ran(command))),
    async edit(name: string, text = 'two\n') {
      await sleep(APART_MS)
      writeFileSync(join(cwd, name), text)
      await sleep(APART_MS)
    },
  }
}

test('a step or an edit belongs to the failure that it ended, unless nothing else explains the other', async (t) => {
  const { edit, fail, inputsOf, pass } = await bench(t)
  for (const name of ['a', 'b', 'c', 'd']) await fail(`node ${name}.js`)
  for (const command of ['make gen-a', 'node a.js', 'node d.js']) await pass(command)
  await edit('b.js')
  for (const command of ['node b.js', 'make gen-c', 'node c.js']) await pass(command)
  assert.deepEqual(
    inputsOf('share').map(({ action }) => action),
    ['Run `make gen-a`.', 'Run `make gen-a`.', 'Change b.js:1 as in the patch.', 'Run `make gen-c`.'],
  )
})

test('an edit after which the same error came is no part of a later edit', async (t) => {
  const { edit, fail, inputsOf, pass } = await bench(t)
  await fail('make')
  await edit('a.js')
  await fail('make')
  await edit('b.js')
  await pass('make')
  assert.doesNotMatch(String(inputsOf('share')[0]?.['patch']), /a\.js/)
  assert.match(String(inputsOf('share')[0]?.['patch']), /b\.js/)
})

for (const session of ['s', undefined])
  test(`the error of an attempt is own work, and the first error gets the whole edit (session ${session})`, async (t) => {
    const { edit, fail, inputsOf, pass, results } = await bench(t, session)
    await fail('make', 'no total')
    await edit('a.js', 'attempt\n')
    await fail('make', 'no attempt')
    await edit('a.js', 'right\n')
    await pass('make')
    assert.deepEqual(results(), ['saved', 'own-work'])
    assert.match(String(inputsOf('share')[0]?.['patch']), /^-one\n\+right$/m)
  })

test('after own edits, a command or a setting is still a fix, and no lesson is asked', async (t) => {
  const { edit, fail, pass, results } = await bench(t, 's')
  await edit('a.js')
  await fail('make')
  await pass('docker compose up -d')
  await pass('make')
  await fail('tox')
  await edit('tox.ini')
  assert.doesNotMatch((await pass('tox'))?.text ?? 'add_lesson', /add_lesson/)
  assert.deepEqual(results(), ['saved', 'saved'])
})

test('own edits count until the command passes, also when they are committed, and the index is not written', async (t) => {
  const { cwd, edit, fail, pass, results, shell } = await bench(t, 's')
  await edit('a.js')
  // Git records whole seconds.
  shell(`GIT_COMMITTER_DATE=@${Math.ceil(Date.now() / 1_000)} ${GIT} commit -qam work`)
  const index = readFileSync(join(cwd, '.git/index'))
  for (const text of ['three\n', 'four\n']) {
    await fail('make')
    await edit('b.js', text)
    await pass('make')
  }
  assert.deepEqual(results(), ['own-work', 'saved'])
  assert.deepEqual(readFileSync(join(cwd, '.git/index')), index)
})

test('edits after an upgrade are a fix; a new package is no upgrade', async (t) => {
  for (const [versions, result] of [
    [{ tally: '4.0.0' }, 'saved'],
    [{ tally: '3.0.0', zod: '4.0.0' }, 'own-work'],
  ] as const) {
    const { edit, fail, pass, results } = await bench(t, 's')
    await edit('a.js')
    await edit('package-lock.json', lockOf(versions))
    await fail('make')
    await edit('b.js')
    await pass('make')
    assert.deepEqual(results(), [result])
  }
})

test('past sessions have own work too', () => {
  const ran = (command: string, output = '') => ({ cwd: '/shop', command, output, hasFailed: output !== '', at: 0 })
  const edit = { file: 'a.js', added: ['a'], removed: [], patch: '', at: 0 }
  const repair = [ran('make', 'Error: no total'), edit, ran('make')]
  const befores = [[], [edit], [edit, ran('make')], [edit, ran('npm i tally@4')]]
  assert.deepEqual(
    befores.map((before) => pastFixes([...before, ...repair]).length),
    [1, 0, 1, 1],
  )
})

test('after an edit the agent is asked once, in one line, and its lesson joins the fix', async (t) => {
  const { capture, edit, fail, inputsOf, pass } = await bench(t, 's')
  await fail('tox')
  await pass('make schema')
  assert.doesNotMatch((await pass('tox'))?.text ?? 'add_lesson', /add_lesson/, 'one command explains itself')
  await fail('make')
  await edit('a.js')
  const [, id = ''] = /^.{0,100}add_lesson: capture (\w+).{0,60}$/.exec((await pass('make'))?.text ?? '') ?? []
  const lesson = { cause: 'Arrays have no total.', remedy: 'Use reduce.' }
  assert.equal((await capture.teach(id, lesson))?.item, 'k_aaaaaaaaaaaaaaaa')
  assert.equal(await capture.teach(id, lesson), undefined)
  assert.deepEqual(
    inputsOf('edit').map(({ patch }) => patch),
    [{ solution: { cause: 'Arrays have no total. Remedy: Use reduce.' } }],
  )
})

test('if the events do not show the fix, the lesson is the fix, unless a step had a password', async (t) => {
  const { capture, fail, inputsOf, pass, results } = await bench(t, 's')
  const noticeAfter = async (step: string): Promise<string | undefined> => {
    await fail('make')
    await pass(step)
    return (await pass('make'))?.text
  }
  assert.equal(await noticeAfter('acme login --as ana hunter22x'), undefined)
  const [, id = ''] = /capture (\w+)/.exec((await noticeAfter('pkill vite')) ?? '') ?? []
  assert.deepEqual(inputsOf('share'), [])
  await capture.teach(id, { cause: 'An old server holds the port.', remedy: 'Stop it.' })
  assert.deepEqual(
    inputsOf('share').map(({ action, error }) => [error, action]),
    [['Error: make is broken', 'Stop it. A step is withheld, because it is not safe to repeat.']],
  )
  assert.deepEqual(
    inputsOf('outcome').map(({ verified }) => verified),
    [true],
  )
  assert.deepEqual(results(), ['unsafe', 'saved'])
})

test('the list survives a restart without secrets, and what was open is forgotten', async (t) => {
  const { cwd, fail, table, pass } = await bench(t)
  await fail('PGPASSWORD=hunter2x make', 'no login at postgres://ana:hunter2x@db/shop')
  await fail('tox')
  await pass('tox')
  assert.doesNotMatch(JSON.stringify(table.all()), /hunter/)
  assert.deepEqual(
    new Captures(table).of(cwd).map(({ result }) => result),
    ['unchanged', 'forgotten'],
  )
})

test('the worktrees of a bare clone are one project', async (t) => {
  const { cwd, shell } = await bench(t)
  shell('git clone -q --bare . ../shop.git && cd ../shop.git && git worktree add ../one && git worktree add ../two')
  const [one, two] = ['one', 'two'].map((name) => findMainFolder(join(cwd, '..', name)))
  assert.equal(one, two)
})

test('an edit is the fix although it was made while the error was looked up', async (t) => {
  const { capture, cwd, edit, pass, results } = await bench(t)
  const ran = { command: 'make', cwd, agent: 'test', endedAt: Date.now() }
  // The times of files come from a clock that ticks every few milliseconds.
  do await edit('tox.ini')
  while (statSync(join(cwd, 'tox.ini')).mtimeMs <= ran.endedAt + 1)
  await capture.failed(ran, 'Error: broken', { problem: { message: 'broken' }, fixes: [] } as never)
  await pass('make')
  assert.deepEqual(results(), ['saved'])
})

test('an edit of equal length is seen although Git had added the file in the same second', async (t) => {
  const { cwd, edit, fail, pass, results, shell } = await bench(t)
  // Git compares whole seconds.
  const inOneSecond = async (): Promise<boolean> => {
    await edit('tox.ini', 'one\n')
    const added = statSync(join(cwd, 'tox.ini')).ctimeMs
    shell('git add tox.ini')
    await edit('tox.ini')
    return Math.floor(added / 1000) === Math.floor(statSync(join(cwd, 'tox.ini')).ctimeMs / 1000)
  }
  while (!(await inOneSecond()));
  await sleep(1_000 - (Date.now() % 1_000) + APART_MS)
  await fail('make')
  await edit('tox.ini', 'one\n')
  await pass('make')
  assert.deepEqual(results(), ['saved'])
})

for (const first of ['a', 'b'] as const)
  test(`two errors of one output become two fixes if they are repaired separately, ${first}.js first`, async (t) => {
    const { capture, cwd, edit, inputsOf, pass, results } = await bench(t)
    const errors = {
      a: "a.js(1,1): error TS2304: Cannot find name 'ledger'.",
      b: "b.js(1,1): error TS2322: Type 'string' is not assignable to type 'number'.",
    }
    const fail = (text: string) => {
      const problem = understand({ text, exitCode: 1 })
      const answer = { problem: problem.primary, fixes: [] } as never
      return capture.failed({ command: 'tsc', cwd, agent: 'test' }, text, answer, problem)
    }
    const second = first === 'a' ? 'b' : 'a'
    await fail(`${errors.a}\n${errors.b}\n`)
    await edit(`${first}.js`)
    await fail(errors[second])
    await edit(`${second}.js`)
    await pass('tsc')
    const saved = inputsOf('share').map(({ action, error }) => [String(error).split('\n')[0], action])
    const expected = ([first, second] as const).map((one) => [errors[one], `Change ${one}.js:1 as in the patch.`])
    assert.deepEqual([saved, results()], [expected, ['saved', 'saved']])
  })
