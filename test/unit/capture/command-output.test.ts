import assert from 'node:assert/strict'
import { execSync } from 'node:child_process'
import { mkdirSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test, type TestContext } from 'node:test'
import { setImmediate } from 'node:timers/promises'
import { SLACK_MS } from '../../../src/capture/failures.ts'
import { Capture } from '../../../src/capture/index.ts'
import { captureParts } from '../../support/boundary.ts'
import { scratch } from '../../support/storage.ts'
import { longTest } from '../../support/effort.ts'
import { Snapshots } from '../../../src/repository/snapshots/store.ts'

/* Files that commands write are not taken for edits, and the reverse. */

const notebook = (source: string, result: string): string =>
  JSON.stringify({ cells: [{ cell_type: 'code', source, outputs: [result] }] }, null, 1)

/** Waits until new files get a time beyond the tolerance: a test cannot set a file's change or creation time. */
async function tick(folder: string, slackMs: number): Promise<void> {
  const [probe, end] = [join(folder, 'probe'), Date.now() + 1 + slackMs]
  do {
    await setImmediate()
    writeFileSync(probe, '.')
  } while (statSync(probe).ctimeMs <= end)
}

/**
 * Returns the action or outcome that is saved if `command` has the effect of a script. `before` precedes the failure,
 * `early` its snapshot, `byHand` and the reported `lines` the command, and `after` the success. `byTool` is a
 * file that an edit tool writes during the command.
 */
async function actionAfter(
  t: TestContext,
  script: string,
  {
    before = ':',
    byHand = '',
    command = 'make setup',
    early = '',
    after = '',
    byTool = '',
    lines = [] as string[],
    isWatched = true,
    isKnown = false,
    message = 'Error',
  } = {},
): Promise<string | undefined> {
  const folder = scratch(t)
  const cwd = join(folder, 'shop')
  mkdirSync(join(cwd, 'test-results'), { recursive: true })
  for (const file of ['a.sample', 'a.csv', 'a.c', 'test-results/error.txt']) writeFileSync(join(cwd, file), 'one\n')
  writeFileSync(join(cwd, 'a.ipynb'), notebook('print(a)', 'error'))
  execSync(`touch -t 202001010000 a.sample; ${before}`, { cwd })
  let action: string | undefined
  const change = async (line: string): Promise<void> => {
    if (line === '') return
    await tick(folder, SLACK_MS.after)
    execSync(line, { cwd })
    await tick(folder, SLACK_MS.before)
  }
  const capture = new Capture({
    ...captureParts(async (_kind: string, input: { action?: string; result?: string }) => {
      action ??= input.action ?? input.result
      return { id: 'k_aaaaaaaaaaaaaaaa', fixes: [], trust: { confirmed: true } }
    }),
    snapshots: new Snapshots(join(folder, 'git')),
    clock: Date,
    modeOf: () => changedEarly.then(() => 'on'),
  })
  const ran = { cwd, command: 'make', agent: 'test' }
  const pass = async (line: string, effect = line): Promise<void> => {
    const startedAt = Date.now()
    if (isWatched) await capture.starting({ agent: 'test', cwd, command: line })
    await change(effect)
    await capture.passed({ ...ran, command: line, startedAt })
  }
  const fixes = isKnown ? [{ band: 'known', solution: { action: '', commands: [{ run: command }] } }] : []
  await tick(folder, SLACK_MS.after)
  const changedEarly = setImmediate(early).then(change)
  await capture.failed(ran, 'Error: logo.png', { problem: { message }, fixes } as never)
  await change(byHand)
  for (const line of lines) await pass(line)
  await pass(command, script)
  if (byTool) capture.editing(cwd, byTool)
  await change(after)
  await pass('make', '')
  return action
}

for (const [what, script] of [
  ['writes large files', 'seq 200000 | tee package-lock.json > table.c'],
  ['makes a link', 'ln -s a.sample a.conf'],
  ['keeps the time of a file', 'cp -p a.sample a.conf'],
  ['rewrites data', 'echo two > a.csv'],
  ['removes the report of a failed test', 'rm -r test-results'],
  ['runs a notebook', `echo '${notebook('print(a)', '42')}' > a.ipynb`],
] as const)
  test(`a command that ${what} is shared`, async (t) => {
    assert.equal(await actionAfter(t, script), 'Run `make setup`.')
  })

const BUILT = 'mkdir build vendor generated; echo 1 | tee build/a.d vendor/a.go vendor/b.go generated/a.ts'

for (const [command, script, before] of [
  ['make clean', 'rm -r build', BUILT],
  ['go mod vendor', 'rm vendor/a.go; echo 2 > vendor/b.go', BUILT],
  ['npm run codegen', 'echo 2 > generated/a.ts', BUILT],
  ['ln -sf a.c current', 'ln -sf a.c current', 'ln -s a.csv current'],
  ['chmod +x *.c', 'chmod +x *.c', ':'],
] as const)
  test(`\`${command}\` is shared`, async (t) => {
    assert.equal(await actionAfter(t, script, { before, command }), `Run \`${command}\`.`)
  })

for (const [byHand] of [
  ['chmod +x a.c'],
  ['touch __init__.py'],
  [String.raw`printf '\0' > logo.png`],
  [`echo 1 > 'a"b.c'`],
  ['cp -p a.sample .env'],
] as const)
  test(`a command is not shared after \`${byHand}\` by hand`, async (t) => {
    const before = BUILT
    assert.doesNotMatch((await actionAfter(t, ':', { before, byHand, isWatched: false })) ?? '', /^Run/)
  })

const IGNORED = `${BUILT}; echo '*.db' > .gitignore; mkdir node_modules; echo 1 | tee a.db a.json yarn.lock`

for (const [script, options] of [
  ['echo 3 >> a.csv', { byHand: 'echo 2 > a.csv' }],
  ['echo 3 >> a.json', { lines: ['echo 2 > a.json'] }],
  ['mkdir vendor; echo 2 > vendor/a.go', { byHand: 'rm -r vendor' }],
  ['echo 3 >> a.json', { lines: ['echo 2 > a.json', 'git --version'] }],
  ['mkdir node_modules', { byHand: 'rmdir node_modules' }],
  ['touch a.db', { byHand: 'rm a.db' }],
  ['echo 2 > a.json', { byTool: 'a.json' }],
  [':', { byTool: 'node_modules/x/index.js' }],
  [':', { lines: ['rm vendor/a.go'], command: 'make clean' }],
  [':', { early: 'echo 2 > a.c' }],
  [':', { after: 'echo 2 > a.json', isWatched: false }],
  [':', { byHand: 'rm a.c', isKnown: true }],
  [':', { byHand: 'rm a.c', isKnown: true, isWatched: false }],
] satisfies [string, Parameters<typeof actionAfter>[2]][])
  test(`a command gets no credit beside ${JSON.stringify(options)}`, async (t) => {
    assert.doesNotMatch((await actionAfter(t, script, { before: IGNORED, ...options })) ?? '', /^Run|^worked/)
  })

test('a known fix that deletes files has worked', async (t) => {
  assert.equal(await actionAfter(t, 'rm -r a.c node_modules', { before: IGNORED, isKnown: true }), 'worked')
})

test('a lockfile that an editor updates with its manifest does not hide the fix', async (t) => {
  assert.match(
    (await actionAfter(t, '', { before: 'touch Gemfile.lock', byHand: 'echo 1 | tee Gemfile Gemfile.lock' })) ?? '',
    /Gemfile/,
  )
})

longTest('a step after a time-out is saved only beside a likely fix', async (t) => {
  const timedOut = { message: 'database timed out', command: 'make schema' }
  assert.equal(await actionAfter(t, '', timedOut), undefined)
  assert.match((await actionAfter(t, '', { ...timedOut, lines: ['touch db-up'] })) ?? '', /db-up`, then `make schema/)
  assert.match((await actionAfter(t, '', { ...timedOut, byHand: 'echo 2 > a.c' })) ?? '', /^Change a\.c/)
})

for (const [script, options] of [
  ['echo 2 > a.csv', { isWatched: false }],
  [':', { early: 'echo 1 | tee dev.db-wal dev.pid' }],
  [':', { byHand: 'echo 1 > server.lock' }],
] satisfies [string, Parameters<typeof actionAfter>[2]][])
  test(`a command is shared beside ${JSON.stringify(options)}`, async (t) => {
    assert.equal(await actionAfter(t, script, { before: IGNORED, ...options }), 'Run `make setup`.')
  })

const TSCONFIG = `printf '{\\n"strict": true\\n}\\n' > tsconfig.json; git init -q; git add .`
const JSX = `sed -i '1a"jsx": "preserve",' tsconfig.json`

test('an edit is the fix although it was made before the snapshot of the failure was ready', async (t) => {
  assert.equal(
    await actionAfter(t, '', { before: TSCONFIG, early: JSX, command: 'make -j2' }),
    'Add `"jsx": "preserve"` in tsconfig.json.',
  )
})

test('what a check or the failed command writes does not hide an edit, however much it is', async (t) => {
  const before = `mkdir lib; touch lib/a.js; echo junit.xml > .gitignore; ${TSCONFIG}`
  const options = { before, byHand: JSX, command: 'npx tsc' }
  assert.equal(
    await actionAfter(t, 'seq 200000 | tee lib/a.js junit.xml tsconfig.tsbuildinfo > lib/b.js', options),
    'Add `"jsx": "preserve"` in tsconfig.json.',
  )
})
