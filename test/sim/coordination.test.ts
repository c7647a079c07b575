import assert from 'node:assert/strict'
import { test } from 'node:test'
import { simulateSwarm } from '../../src/swarm/simulation/index.ts'
import { simulateRegister } from './register.ts'
import { violation } from '../support/linearizable.ts'
import { effort } from '../support/effort.ts'

/** Fails when no order of the operations explains the results of the clients. */
function register(seed: number): void {
  const { history } = simulateRegister({ seed, nodes: 1 + (seed % 5) })
  const wrong = violation(history)
  assert.equal(wrong, undefined, `seed ${seed}: ${JSON.stringify(wrong)}`)
}

/** Numbers of nodes: 1 to 7, and sometimes ten. */
const nodesOf = (seed: number): number => (seed % 16 === 0 ? 10 : 1 + (seed % 7))

/** Runs a whole swarm under faults, then one setting that many clients write. */
export function runSeed(seed: number): void {
  simulateSwarm({ seed, nodes: nodesOf(seed) })
  register(seed)
}

test('a swarm under all faults becomes one again and loses no acknowledged write', () => {
  for (let seed = 1; seed <= effort(2, 8); seed++) simulateSwarm({ seed, nodes: nodesOf(seed) })
})

test('a voter that handed over its only vote and restarts does not take its log for an old copy', () => register(116))

test('reads, writes and compare-and-sets of a setting are linearizable under all faults', () => {
  for (let seed = 1; seed <= effort(1, 15); seed++) register(seed)
})
