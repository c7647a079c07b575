import assert from 'node:assert/strict'
import { execSync } from 'node:child_process'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test, type TestContext } from 'node:test'
import { Capture, History, Workspace } from '../../../../src/agents/capture/index.ts'
import { scratch } from '../../../support/storage.ts'

/* Files that commands write are not taken for edits. */

const notebook = (source: string, result: string): string =>
  JSON.stringify({ cells: [{ cell_type: 'code', source, outputs: [result] }] }, null, 1)

/** Returns the action that is saved if `make setup` has the effect of a script. */
async function actionAfter(t: TestContext, script: string): Promise<string | undefined> {
  const folder = scratch(t)
  const cwd = join(folder, 'shop')
  mkdirSync(join(cwd, 'test-results'), { recursive: true })
  for (const file of ['a.sample', 'a.csv', 'a.c', 'test-results/error.txt']) writeFileSync(join(cwd, file), 'one\n')
  writeFileSync(join(cwd, 'a.ipynb'), notebook('print(a)', 'error'))
  execSync('touch -t 202001010000 a.sample', { cwd })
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
  await capture.failed(ran, 'Error', { problem: { message: 'Error' }, fixes: [] } as never)
  execSync(script, { cwd })
  await capture.passed({ ...ran, command: 'make setup' })
  await capture.passed(ran)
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
