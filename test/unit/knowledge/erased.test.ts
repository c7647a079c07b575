import assert from 'node:assert/strict'
import { test } from 'node:test'
import { nodeId, originId } from '../../../src/common/index.ts'
import { Replica } from '../../../src/knowledge/index.ts'
import { draft, emptyState, fakeIdentity, newReplica, of } from '../../support/replica.ts'

test('an erased revision is not taken back from a node that cannot erase', () => {
  const revisions = of(newReplica('b').record(1, draft('erased')), 'commit').flatMap((one) => one.revisions)
  const sure = new Map(revisions.map(({ origin, seq }) => [origin, [[seq, seq]] as const]))
  const commits = (isErased: boolean): number => {
    const replica = new Replica({
      identity: fakeIdentity('a'),
      origin: originId(nodeId('a'), '00000001'),
      priority: 50,
      clock: { now: () => 1_000_000 },
      mayGovern: () => true,
      isErased: () => isErased,
      state: { ...emptyState, gone: { sure, reported: new Map() } },
    })
    return of(replica.take(nodeId('b'), revisions), 'commit').length
  }
  assert.deepEqual([commits(true), commits(false)], [0, 1])
})
