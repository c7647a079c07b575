import assert from 'node:assert/strict'
import { closeSync, mkdtempSync, openSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { readNewestLines } from '../../../src/common/files/index.ts'
import { openLog } from '../../../src/node/telemetry/index.ts'
import { scratch } from '../../support/storage.ts'

test('a line after the close does not reach the file that reuses the descriptor', (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'log-'))
  t.after(() => rmSync(folder, { recursive: true }))
  const log = openLog({ file: join(folder, 'node.log'), level: 'info', bytesMax: 65_536, node: 'a' })
  log.close()
  const other = openSync(join(folder, 'other'), 'w')
  log.write('warn', 'late')
  closeSync(other)
  assert.equal(readFileSync(join(folder, 'other'), 'utf8'), '')
})

test('a full log is rotated, and its newest lines are read from both files', (t) => {
  const file = join(scratch(t), 'node.log')
  const log = openLog({ file, level: 'info', bytesMax: 2_500, node: 'a' })
  for (const n of [1, 2, 3, 4, 5]) log.write('info', 'word '.repeat(200), { n })
  log.close()
  const numbers = readNewestLines(file, 9, () => true).map((line) => (JSON.parse(line) as { n: number }).n)
  assert.deepEqual(numbers, [3, 4, 5])
})
