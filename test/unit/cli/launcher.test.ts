import assert from 'node:assert/strict'
import { mkdirSync, writeFileSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { test } from 'node:test'
import { which } from '../../../src/cli/launcher.ts'
import { scratch } from '../../support/swarm.ts'

test('a folder on the PATH is not taken for the program of that name', (t) => {
  const [first, second] = [scratch(), scratch()]
  mkdirSync(join(first, 'script'))
  writeFileSync(join(second, 'script'), '', { mode: 0o755 })
  const { PATH: before } = process.env
  t.after(() => (process.env['PATH'] = before))
  process.env['PATH'] = [first, second].join(delimiter)
  assert.equal(which('script'), join(second, 'script'))
})
