import assert from 'node:assert/strict'
import { test } from 'node:test'
import { connections, memoryChecks } from '../../../src/cli/verbs/doctor.ts'
import { generateNodeKey } from '../../../src/network/index.ts'
import { realMemory } from '../../support/real-memory.ts'
import { TestSwarm } from '../../support/test-swarm.ts'

test('doctor advises to compare the clocks when one of them makes a certificate invalid', () => {
  const DAY = 86_400_000
  let now = 1_800_000_000_000
  const swarm = new TestSwarm('office', { now: () => now })
  const [here, there] = [generateNodeKey(), generateNodeKey()]
  const [one, other] = [swarm.admission(here), swarm.admission(there)]
  for (const days of [-2, 100]) {
    now += days * DAY
    const judged = one.judge(there.self, other.shown)
    assert.ok(!judged.ok)
    const why = `this node refused it: ${judged.error.why}`
    const node = { id: here.self, name: 'anna' }
    const [check] = connections({ copies: [], node, refusals: [{ id: there.self, name: 'bert', why }] })
    assert.match(JSON.stringify(check), /compare the clocks of both machines/, why)
  }
})

test('doctor does not advise to check a server when the file of the memory is damaged', async (t) => {
  const memory = await (await realMemory(t, 'not a database '.repeat(100))).status()
  assert.ok(memory)
  assert.match(JSON.stringify(memoryChecks({ ...memory, reason: 'in other words' })), /move the file away/)
})
