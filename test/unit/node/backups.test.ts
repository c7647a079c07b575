import assert from 'node:assert/strict'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { SwarmError } from '../../../src/common/index.ts'
import { createBackups } from '../../../src/node/backups.ts'

test('a backup that a wrong clock dated in the future does not make the next one due', (t) => {
  const backups = mkdtempSync(join(tmpdir(), 'backups-'))
  t.after(() => rmSync(backups, { recursive: true }))
  for (const day of ['20261122', '20301122']) writeFileSync(join(backups, `scheduled-${day}T000000Z.backup`), '')
  const scheduled = createBackups({
    clock: { now: () => Date.UTC(2026, 10, 22, 1) },
    config: { backup: { everyHours: 24, keep: 7 } },
    paths: { backups },
  } as never)
  assert.equal(scheduled.facts.next, Date.UTC(2026, 10, 23))
})

test('a node that is far behind replaces no backup', async (t) => {
  const backups = mkdtempSync(join(tmpdir(), 'backups-'))
  t.after(() => rmSync(backups, { recursive: true }))
  const file = join(backups, 'nightly.backup')
  writeFileSync(file, 'everything')
  const { make } = createBackups({
    config: { backup: {} },
    paths: { backups },
    engine: { ask: () => Promise.reject(new SwarmError('SWARM_BEHIND', 'much is missing')) },
  } as never)
  await assert.rejects(make({ file, force: true }), { code: 'SWARM_BEHIND' })
  assert.equal(readFileSync(file, 'utf8'), 'everything')
})
