import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { test } from 'node:test'
import { makeDirectory, nodePaths, statePaths } from '../../../src/common/files/index.ts'
import { Home } from '../../support/cli.ts'

test('logs finds warnings at the beginning of a long log, and in the previous one', async (t) => {
  const home = new Home(t)
  const { dir, log } = nodePaths(statePaths({}, home.dir), 'atlas')
  const line = (level: string, msg: string): string =>
    `${JSON.stringify({ level, time: '2026-11-22T16:00:00.000Z', node: 'atlas', msg })}\n`
  makeDirectory(dir)
  writeFileSync(`${log}.1`, line('warn', 'one') + line('warn', 'two'))
  writeFileSync(log, line('warn', 'three') + line('info', 'x'.repeat(1_000)).repeat(1_500))
  const { stderr, stdout } = await home.cli(['logs', '--name', 'atlas', '--level', 'warn', '-n', '2'])
  assert.equal(stdout, '16:00:00 warn  atlas  two\n16:00:00 warn  atlas  three\n')
  assert.equal(stderr, '2026-11-22 (UTC)\n')
})
