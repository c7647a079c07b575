import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { test } from 'node:test'
import { fileURLToPath } from 'node:url'

const skip = spawnSync('promtool', ['--version']).error && 'needs promtool on PATH (Debian: prometheus)'

test('the alerts fire for a lasting outage and a split network, and not for a sleeping laptop', { skip }, () => {
  const cases = fileURLToPath(new URL('alerts.cases.yaml', import.meta.url))
  const { status, stderr, stdout } = spawnSync('promtool', ['test', 'rules', cases], { encoding: 'utf8' })
  assert.equal(status, 0, stdout + stderr)
})
