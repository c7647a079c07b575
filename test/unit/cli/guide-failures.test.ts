import assert from 'node:assert/strict'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { failurePitfall, keepFailures, oftenFailed } from '../../../src/cli/guide-check.ts'

test('a step whose check fails again gets a pitfall with the last output', (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'mcp-swarm-guide-'))
  t.after(() => rmSync(folder, { recursive: true }))
  const steps = [{ n: 2, verify: { run: 'npm test' } }]
  const failing = (evidence: string, check = 'npm test'): void =>
    keepFailures(folder, 'k_a', [
      { n: 1, state: 'done', evidence: 'exit code 0' },
      { n: 2, state: 'failed', evidence, check },
    ])
  failing('port in use\nexit code 1')
  assert.equal(oftenFailed(folder, 'k_a', steps).size, 0)
  failing('no route\nexit code 1')
  const often = oftenFailed(folder, 'k_a', steps)
  assert.deepEqual([...often], [[2, { count: 2, evidence: 'no route', check: 'npm test' }]])
  assert.match(failurePitfall(often.get(2) ?? { count: 0, evidence: '' }), /failed 2 times on this machine: no route/)
  assert.equal(oftenFailed(folder, 'k_b', steps).size, 0)

  // After an edit of the guide, step 2 has no check, or another one.
  const edited = [{ n: 2, verify: { run: 'make test' } }]
  assert.equal(oftenFailed(folder, 'k_a', [{ n: 2 }]).size, 0)
  assert.equal(oftenFailed(folder, 'k_a', edited).size, 0)
  failing('no rule', 'make test')
  assert.equal(oftenFailed(folder, 'k_a', edited).size, 0)
})

test('a check does not fail because its failures cannot be saved', () => {
  assert.doesNotThrow(() => keepFailures(import.meta.filename, 'k_a', [{ n: 1, state: 'failed', evidence: '' }]))
})
