import { test } from 'node:test'
import { simulate } from '../../src/swarm/simulation/index.ts'

test('a node can be removed as soon as it is listed as dead', () => {
  const world = simulate({ seed: 5, nodes: 3 }).run(60)
  const gone = world.status('a').coordination.leader?.id === 'c' ? 'b' : 'c'
  const isDead = (): boolean => world.status('a').members.some(({ health }) => health === 'dead')
  world.unplug(gone).runUntil(isDead, { ticksMax: 300 })
  world.wait('a', 'remove-node', { node: gone })
  world.runUntil((now) => now.status('a').coordination.members === 2, { ticksMax: 50 })
})
