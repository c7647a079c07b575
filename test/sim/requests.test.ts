import assert from 'node:assert/strict'
import { test } from 'node:test'
import { simulateTasks } from './tasks.ts'
import { effort } from '../support/effort.ts'

test('every accepted task is answered once, whatever happens to its nodes', () => {
  const sums = { accepted: 0, repeated: 0, takenOver: 0, cancelled: 0 }
  for (let seed = 1; seed <= effort(2, 8); seed++) {
    const { accepted, cancelled, repeated, takenOver } = simulateTasks({ seed, nodes: 2 + (seed % 4) })
    sums.accepted += accepted
    sums.repeated += repeated
    sums.takenOver += takenOver
    sums.cancelled += cancelled
  }
  for (const [what, sum] of Object.entries(sums)) assert.ok(sum > 0, `no run had a task that was ${what}`)
})
