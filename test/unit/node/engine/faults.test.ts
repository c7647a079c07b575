import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { Request } from '../../../../src/node/engine/index.ts'
import { MemoryRaftStore } from '../../../../src/swarm/raft/index.ts'
import { simulate } from '../../../../src/swarm/simulation/index.ts'

const SET: Request = {
  kind: 'write-setting',
  input: { key: 'voters.max', value: 5, expect: null, idempotencyKey: null },
}
const RECOVER: Request = { kind: 'recover', input: { look: false } }

for (const [request, method] of [
  [SET, 'write'],
  [RECOVER, 'create'],
] as const)
  test(`an exception between the Raft effects of ${request.kind} ends the engine, although requests catch it`, (t) => {
    const senders = new Set<string>()
    const world = simulate({ seed: 1, nodes: 3, tap: (from) => senders.add(from) }).run(300)
    const name = world.status('a').coordination.leader?.name ?? ''
    if (request === RECOVER) world.cut([name]).run(100)
    const codes: string[] = []
    const ask = (): void => world.ask(name, request, (result) => codes.push(result.ok ? 'ok' : result.error.code))
    const broken = t.mock.method(MemoryRaftStore.prototype, method, () => {
      throw new TypeError('the port is broken')
    })
    assert.throws(ask, /the port is broken/)
    broken.mock.restore()
    senders.clear()
    ask()
    assert.equal(world.node(name).engine?.handOver(), true)
    world.heal().run(20)
    assert.deepEqual([codes, senders.has(name)], [['SWARM_STOPPING', 'SWARM_STOPPING'], false])
  })
