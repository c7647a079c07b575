import assert from 'node:assert/strict'
import { test } from 'node:test'
import { scenarios } from './mutants/directed.ts'
import { type Mutant, mutants } from './mutants/index.ts'
import { scenarios as deletions } from './sim/horizon.ts'
import { stories } from './support/swarm-stories.ts'

/*
 * `npm run mutants` lets the simulation find deliberate faults. These tests check that the scenarios written for
 * the faults pass without them.
 */

/** Returns the scenarios from which a mutant may name one. */
const scenariosFor = ({ module }: Mutant): object =>
  module === undefined ? scenarios : module === 'knowledge' ? deletions : stories

test('mutants have names of their own, and something that is to catch them', () => {
  assert.equal(new Set(mutants.map(({ name }) => name)).size, mutants.length)
  for (const mutant of mutants) {
    const { directed, name, seedsMax } = mutant
    assert.ok(directed !== undefined || seedsMax > 0, `${name}: seeds, or a scenario`)
    assert.ok(directed === undefined || directed in scenariosFor(mutant), `${name}: no scenario '${directed}'`)
  }
})

test('every scenario is there for a mutant', () => {
  const used = new Set(mutants.map(({ directed }) => directed))
  assert.deepEqual(
    Object.keys(scenarios).filter((name) => !used.has(name)),
    [],
  )
})

for (const [name, scenario] of Object.entries(scenarios)) test(name, () => scenario())
