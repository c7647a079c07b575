import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { test } from 'node:test'
import { itemId } from '../../../src/common/index.ts'
import { LOG_EVENTS, writeEvent } from '../../../src/node/event-log.ts'

test('the docs list every log event with its meaning', () => {
  const manual = readFileSync('docs/running.md', 'utf8')
  const [, table = ''] = manual.split('| `event` | Meaning |\n|---|---|\n')
  const rows = table.split('\n\n')[0]?.trim().split('\n')
  assert.deepEqual(
    rows,
    Object.entries(LOG_EVENTS).map(([name, meaning]) => `| \`${name}\` | ${meaning} |`),
  )
})

test('a log line has the name of its event, a remark has none', () => {
  const lines: unknown[] = []
  const log = { write: (...line: unknown[]) => void lines.push(line), close: () => {} }
  writeEvent(log, { type: 'stage', stage: 'serving' })
  writeEvent(log, { type: 'remark', level: 'warn', text: 'hot' })
  assert.deepEqual(lines, [
    ['debug', 'stage serving', { event: 'stage', stage: 'serving' }],
    ['warn', 'hot'],
  ])
})

test('the log has no text of a question: other members read it', () => {
  const lines: unknown[] = []
  const log = { write: (...line: unknown[]) => void lines.push(line), close: () => {} }
  const item = itemId('k_aaaaaaaaaaaaaaaa')
  writeEvent(log, { type: 'fixed', item, from: 'beta', error: 'the vault is sealed' })
  assert.deepEqual(lines, [['info', `a fix by beta arrived: ${item}`, { event: 'fixed', item }]])
})
