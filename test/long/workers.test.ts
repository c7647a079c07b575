import assert from 'node:assert/strict'
import { join } from 'node:path'
import { test } from 'node:test'
import { generateNodeKey } from '../../src/swarm/network/index.ts'
import { simulate } from '../../src/swarm/simulation/index.ts'
import { leaderOf } from '../../src/swarm/simulation/fault-injector.ts'
import { until } from '../support/cli.ts'
import { addressOf, connected, member, quiet, scratch } from '../support/swarm.ts'
import { TestSwarm } from '../support/test-swarm.ts'

const MINUTE_TICKS = 600

test('workers that are gone for an hour are removed and forgotten, also when the leader changes', () => {
  const world = simulate({ seed: 5, nodes: 3 }).run(200)
  const members = (): number => leaderOf(world, 'a').members
  const pass = (role: 'auto' | 'worker', end: (name: string) => unknown): string => {
    const before = members()
    const name = world.grow(role)
    world.runUntil(() => members() > before, { ticksMax: 100 }).run(5)
    end(name)
    world.run(10).retire(name)
    return name
  }
  const laptop = pass('auto', (name) => world.stop(name))
  const drained = pass('worker', (node) => world.wait('a', 'drain-node', { node, on: true }))
  const workers = Array.from({ length: 20 }, (_, index) =>
    pass('worker', (name) => (index % 2 === 0 ? world.stop(name) : world.crash(name))),
  )

  world.run(30 * MINUTE_TICKS)
  assert.equal(members(), 5 + workers.length)
  world.wait('a', 'step-down', { to: null })
  world.runUntil(() => members() === 5, { ticksMax: 31 * MINUTE_TICKS }).run(20)
  for (const name of world.alive) {
    const status = world.status(name)
    assert.deepEqual(status.roster.map(({ id }) => id).sort(), ['a', 'b', 'c', laptop, drained])
    assert.ok(status.members.every(({ id }) => !workers.includes(id)))
  }
})

test('a forgotten peer is unknown also after a restart, and connects when it returns', async (t) => {
  const home = new TestSwarm()
  const options = { home, key: generateNodeKey(), peerStoreDir: join(scratch(), 'peers') }
  const key = generateNodeKey()
  const before = await member(t, quiet(options))
  const worker = await member(t, quiet({ home, key, join: [await addressOf(before)] }))
  await connected(before, worker)
  const known = async (): Promise<boolean> => (await before.transport.report()).peers[0]?.addresses[0] !== undefined
  await until('its address is known', known)
  await worker.transport.stop()
  await before.saw.until('a dial has failed', () => before.saw.refusals.length > 0)
  before.transport.forget?.(worker.self)
  assert.deepEqual((await before.transport.report()).peers, [])
  await before.transport.stop()

  const after = await member(t, quiet(options))
  assert.deepEqual((await after.transport.report()).peers, [])
  await connected(after, await member(t, quiet({ home, key, join: [await addressOf(after)] })))
})
