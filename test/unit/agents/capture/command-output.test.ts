import assert from 'node:assert/strict'
import { execSync } from 'node:child_process'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test, type TestContext } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { Capture, History, Workspace } from '../../../../src/agents/capture/index.ts'
import { scratch } from '../../../support/storage.ts'

/* Files that commands write are not taken for edits, and the reverse. */

const notebook = (source: string, result: string): string =>
  JSON.stringify({ cells: [{ cell_type: 'code', source, outputs: [result] }] }, null, 1)

/** Lets the clock pass the tolerance for time stamps: a test cannot set a file's change or creation time. */
const tick = (): Promise<void> => sleep(25)

/** Returns the action that is saved if `command` has the effect of a script. `before` precedes the failure, `byHand` follows it. */
async function actionAfter(
  t: TestContext,
  script: string,
  { before = ':', byHand = ':', command = 'make setup' } = {},
): Promise<string | undefined> {
  const folder = scratch(t)
  const cwd = join(folder, 'shop')
  mkdirSync(join(cwd, 'test-results'), { recursive: true })
  for (const file of ['a.sample', 'a.csv', 'a.c', 'test-results/error.txt']) writeFileSync(join(cwd, file), 'one\n')
  writeFileSync(join(cwd, 'a.ipynb'), notebook('print(a)', 'error'))
  execSync(`touch -t 202001010000 a.sample; ${before}`, { cwd })
  let action: string | undefined
  const capture = new Capture({
    ask: (async (_kind: string, input: { action?: string }) => {
      action ??= input.action
      return { id: 'k_aaaaaaaaaaaaaaaa', fixes: [] }
    }) as never,
    workspace: new Workspace(join(folder, 'git')),
    history: new History({ lines: [], append: () => {}, close: async () => {} }),
    clock: Date,
    modeOf: async () => 'on',
  })
  const ran = { cwd, command: 'make', agent: 'test', startedAt: Date.now() }
  await tick()
  await capture.failed(ran, 'Error: logo.png', { problem: { message: 'Error' }, fixes: [] } as never)
  execSync(byHand, { cwd })
  await tick()
  const startedAt = Date.now()
  execSync(script, { cwd })
  await tick()
  await capture.passed({ ...ran, command, startedAt })
  await capture.passed({ ...ran, startedAt: Date.now() })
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

test('changed code counts as an edit, also in a notebook or beside a large file', async (t) => {
  for (const script of [
    `echo '${notebook('print(b)', '42')}' > a.ipynb`,
    'rm a.c',
    'echo two > a.c; seq 200000 > a.csv',
  ])
    assert.match((await actionAfter(t, script)) ?? '', /^Change a\.(?:ipynb|c):\d+ as in the patch/, script)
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

for (const [byHand, script = ':', command = 'make setup'] of [
  ['chmod +x a.c'],
  ['touch __init__.py'],
  [String.raw`printf '\0' > logo.png`],
  [`echo 1 > 'a"b.c'`],
  ['cp -p a.sample .env'],
  ['rm build/a.d'],
  ['rm -r build', 'touch stamp'],
  ['echo 1 > b.c', 'echo " 1" > b.c'],
  ['mv ../b.sh .', 'chmod +x b.sh', 'chmod +x b.sh'],
] as const)
  test(`a command is not shared after \`${byHand}\` by hand`, async (t) => {
    const before = `${BUILT}; echo 1 > ../b.sh`
    assert.doesNotMatch((await actionAfter(t, script, { before, byHand, command })) ?? '', /^Run/)
  })
