import assert from 'node:assert/strict'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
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
