import assert from 'node:assert/strict'
import { test } from 'node:test'
import { simulateWire } from './wire.ts'
import { effort } from '../support/effort.ts'

const SEEDS = effort(1, 6)

test('no frame contains a secret, a private item or the name of a project, whatever is asked and whatever fails', () => {
  const sums = { asked: 0, routed: 0, copied: 0 }
  for (let seed = 1; seed <= SEEDS; seed++) {
    const { asked, copied, routed } = simulateWire({ seed, nodes: 2 + (seed % 4) })
    sums.asked += asked
    sums.routed += routed
    sums.copied += copied
  }
  for (const [what, sum] of Object.entries(sums))
    assert.ok(sum > SEEDS, `${what}: ${sum} are too few to prove anything`)
})
