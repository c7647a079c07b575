import assert from 'node:assert/strict'
import { closeSync, mkdtempSync, openSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { openLog } from '../../../src/node/telemetry/index.ts'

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
