import assert from 'node:assert/strict'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { saveSleepTime, loadSleepTime } from '../../../src/node/state-dir.ts'

test('a node remembers when its machine last slept, and ignores a damaged note', (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'slept-'))
  t.after(() => rmSync(folder, { recursive: true }))
  const file = join(folder, 'slept')
  assert.equal(loadSleepTime(file), undefined)
  saveSleepTime(file, 1_767_225_600_000)
  assert.equal(loadSleepTime(file), 1_767_225_600_000)
  writeFileSync(file, '\0\0')
  assert.equal(loadSleepTime(file), undefined)
})
