import assert from 'node:assert/strict'
import { test } from 'node:test'
import { nodeId, seededRandom } from '../../../../../src/common/index.ts'
import { outbound } from '../../../../../src/privacy/safety/index.ts'
import { type TaskOwner, TaskService } from '../../../../../src/swarm/router/tasks/index.ts'
import { finish } from '../../../../support/node-context.ts'

/** The tasks of a single node, whose disk answers at once. */
function alone(founder = 'anna'): TaskService {
  const parts = {
    self: nodeId('a'),
    now: () => 1_000_000,
    random: seededRandom(1),
    salt: 's',
    founder,
    peers: { fit: () => [], here: () => [], isGone: () => false, isAnyGone: () => false },
    store: {
      put: (_rows: unknown, done: (result: { ok: true; value: undefined }) => void) =>
        done({ ok: true, value: undefined }),
      remove: () => {},
      texts: (_id: string, done: (result: { ok: true; value: null }) => void) => done({ ok: true, value: null }),
    },
    send: () => {},
    run: () => {},
    onChange: () => {},
  }
  return new TaskService(parts, [])
}

test('a key is the same caller at nodes of several owners, and a caller without a key is not', () => {
  const node = alone()
  const by = (owner: string, key: string, all = false): TaskOwner => ({ owner, key, all })
  const post = (asker: TaskOwner): string => {
    const input = outbound('peers', 'swarm', '{}').value
    const task = { kind: 'resolve', input, sameAs: '{}', tokens: null, asker, withinMs: 60_000, name: null } as const
    return finish(node.post(task)).id
  }
  const sees = (asker: TaskOwner, id: string): boolean => {
    try {
      return finish(node.get({ id, asker, waitMs: 0, past: null })).id === id
    } catch {
      return false
    }
  }
  const keyed = post(by('anna', '0a1b2c3d'))
  assert.deepEqual(
    [by('anna', '0a1b2c3d'), by('bert', '0a1b2c3d'), by('bert', '0a1b2c3d', true)].map((one) => sees(one, keyed)),
    [true, true, true],
  )
  assert.deepEqual(
    [by('anna', 'ffffffff'), by('bert', 'owner', true)].map((one) => sees(one, keyed)),
    [false, false],
  )
  const own = post(by('anna', 'owner', true))
  assert.deepEqual([sees(by('anna', 'owner', true), own), sees(by('bert', 'owner', true), own)], [true, false])
})

test('an Idempotency-Key of an API key names one task on all machines', () => {
  const post = (node: TaskService, owner: string, key: string): string => {
    const input = outbound('peers', 'swarm', '{}').value
    const asker = { owner, key, all: false }
    return finish(node.post({ kind: 'resolve', input, sameAs: '{}', tokens: null, asker, withinMs: 1, name: 'x' })).id
  }
  assert.equal(post(alone(), 'bert', '0a1b2c3d'), post(alone(), 'anna', '0a1b2c3d'))
  assert.notEqual(post(alone(), 'bert', 'ffffffff'), post(alone(), 'bert', '0a1b2c3d'))
  assert.notEqual(post(alone(), 'bert', 'owner'), post(alone(), 'anna', 'owner'))

  // Earlier versions made the id of the node's own owner.
  const [before, updated] = [alone('bert'), alone()]
  const id = post(before, 'bert', '0a1b2c3d')
  updated.index.put(before.index.get(id)!)
  assert.equal(post(updated, 'bert', '0a1b2c3d'), id)
})
