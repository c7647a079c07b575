import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { NodeStatus } from '../../../src/node/engine/index.ts'
import { withExclusion } from '../../../src/node/gateway-ports.ts'
import { markedAsUnsent } from '../../../src/node/requests.ts'
import type { SwarmEntry } from '../../../src/node/swarm-entry.ts'

const entry = { exclusion: 'it was revoked' } as SwarmEntry

test('an excluded node keeps the stages in which it is not ready', () => {
  const stages = ['serving', 'draining', 'stopped'].map(
    (stage) => withExclusion({ stage } as NodeStatus, entry).stage,
  )
  assert.deepEqual(stages, ['degraded', 'draining', 'stopped'])
})

test('an excluded node does not suggest that it would have sent a private item', () => {
  assert.match(markedAsUnsent({ visibility: 'swarm' }, 'it is revoked').note ?? '', /^not sent/)
  assert.equal(markedAsUnsent({ visibility: 'private' }, 'it is revoked').note, undefined)
})
