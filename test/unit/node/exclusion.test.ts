import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { NodeStatus } from '../../../src/engine/index.ts'
import { notingExclusion, withExclusion } from '../../../src/node/gateway-ports.ts'
import type { SwarmEntry } from '../../../src/node/swarm-entry.ts'

const entry = { exclusion: 'it was revoked' } as SwarmEntry

test('an excluded node keeps the stages in which it is not ready', () => {
  const stages = ['serving', 'draining', 'stopped'].map(
    (stage) => withExclusion({ stage } as NodeStatus, entry).stage,
  )
  assert.deepEqual(stages, ['degraded', 'draining', 'stopped'])
})

test('an excluded node does not suggest that it would have sent a private item', async () => {
  const share = (visibility: string) =>
    notingExclusion(() => Promise.resolve({ visibility } as never), entry)('share', {} as never)
  assert.match((await share('swarm')).note ?? '', /^not sent/)
  assert.equal((await share('private')).note, undefined)
})
