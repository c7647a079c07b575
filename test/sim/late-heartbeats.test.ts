import assert from 'node:assert/strict'
import { test } from 'node:test'
import { simulate } from '../../src/swarm/simulation/index.ts'

test('a voter that misses the heartbeats names the leader of the others', () => {
  const world = simulate({ seed: 1, nodes: 3 })
  const view = (name: string) => world.status(name).coordination
  world.runUntil(() => world.names.every((name) => view(name).voters.length === 3), { ticksMax: 600 }).run(5)
  const leader = view('a').leader?.id ?? ''
  const late = world.names.find((name) => name !== leader) ?? ''
  world.mute(leader, late).runUntil(() => view(late).leader === null, { ticksMax: 50 })
  assert.match(view(late).reason ?? '', new RegExp(`^${leader} leads the others`))
})
