import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Admission, issue, type JoinReply } from '../../../../src/swarm/admission/index.ts'
import { nodeId } from '../../../../src/common/index.ts'
import { simulate } from '../../../../src/swarm/simulation/index.ts'
import { BETA_REQUEST, simSigner } from '../../../sim/admission.ts'

const BETA = nodeId('beta')

/** Starts a lone node with open admission. `join` returns its reply to beta, and the members on its disk at that time. */
function openSwarm() {
  const root = simSigner(nodeId('root'))
  let stored: readonly string[] = []
  const world = simulate({
    seed: 1,
    nodes: 1,
    admission(node, clock) {
      const who = { node, name: node, roles: ['auto'] as const, owner: root.self, admitted: clock.now() }
      const issued = issue(root.self, { signer: root, mandates: [] }, who, clock)
      const kept = { ...issued, revocations: [], successions: [], blocked: [], known: [] }
      const swarm = { swarm: root.self, group: 'g'.repeat(43), founded: clock.now(), root }
      return {
        admission: new Admission({ ...swarm, identity: simSigner(node), clock, kept, policy: 'open' }),
        keepAdmission: ({ known }) => (stored = known.map(({ name }) => name)),
      }
    },
  }).run(20)
  function join(): unknown {
    let outcome: unknown
    world.ask(
      'a',
      { kind: 'join-request', input: { peer: BETA, from: '10.0.0.7', request: BETA_REQUEST } },
      (result) => {
        outcome = [result.ok ? (result.value as JoinReply).is : result.error.code, stored]
      },
    )
    world.runUntil(() => outcome !== undefined, { ticksMax: 20 })
    return outcome
  }
  return { join, world }
}

test('open admission admits a node only when its record as a guest is stored', () => {
  const { join, world } = openSwarm()
  world.failStores(1)
  assert.deepEqual(join(), ['refused', []])
  world.failStores(0)
  assert.deepEqual(join(), ['admitted', ['beta']])
  assert.notEqual(world.node('a').engine?.guestSince(BETA), undefined)
})
