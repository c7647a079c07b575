import assert from 'node:assert/strict'
import { test } from 'node:test'
import { simulateAdmission, admissionYears } from './admission.ts'
import { effort, longTest } from '../support/effort.ts'

test('under cuts, crashes, losses, revocations and new keys no revoked node stays connected, and all members agree in the end', () => {
  let [revoked, members] = [0, 0]
  for (let seed = 1; seed <= effort(2, 8); seed++) {
    const verdict = simulateAdmission(seed)
    revoked += verdict.revoked
    members += verdict.members
  }
  assert.ok(revoked > 2 && members > 3, `${revoked} revoked, ${members} left: too few to prove anything`)
})

longTest('members that restart and are away for weeks stay members for five years, and may admit', () => {
  for (let seed = 1; seed <= effort(1, 3); seed++) admissionYears(seed, 5)
})
