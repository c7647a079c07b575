import assert from 'node:assert/strict'
import { test } from 'node:test'
import { type ItemId, nodeId, originId } from '../../../../src/common/index.ts'
import { Collisions } from '../../../../src/knowledge/requests/collisions.ts'
import { TrustService } from '../../../../src/knowledge/items/trust-service.ts'
import { nodeContext, steps } from '../../../support/node-context.ts'
import type { AuthorFacts } from '../../../../src/knowledge/trust/index.ts'
import { emptyState } from '../../../support/replica.ts'
import { Receipts, SHOWN_MAX } from '../../../../src/knowledge/items/receipts.ts'

const ITEM = 'k_aaaaaaaaaaaaaaaa' as ItemId

test('a limited number of the newest answers is remembered', () => {
  const receipts = new Receipts([], () => {})
  for (let at = 0; at < SHOWN_MAX + 10; at++) receipts.add({ receipt: `r_${at}`, at, via: 'api', items: [ITEM] })
  const shown = receipts.of(new Set([ITEM]))
  assert.deepEqual([shown.length, shown[0]?.at, shown.at(-1)?.at], [SHOWN_MAX, SHOWN_MAX + 9, 10])
  assert.equal(receipts.find('r_9'), undefined)
})

test('the items of guests on the disk are checked at a start, and no others', () => {
  const claim = (node: string, item: string) => ({
    item: item as ItemId,
    origin: originId(nodeId(node), '00000001'),
    seq: 1,
    hlc: 1024,
    priority: 50,
    deleted: false,
    name: node,
    derived: [],
  })
  const claims = [claim('me', 'k_bbbbbbbbbbbbbbbb'), claim('guest', ITEM)]
  const state = { ...emptyState, items: 2, row: 2, claims }
  const facts: AuthorFacts = (owner) =>
    owner === 'me' ? { owner, admitted: 0, standing: 'local', mayAdmit: true } : undefined
  const trust = new TrustService({ self: nodeId('me'), clock: { now: () => 1000 }, state, trust: { facts } })
  const collisions = new Collisions(trust)
  const read: ItemId[] = []
  const context = nodeContext({ trust, heads: (items) => (read.push(...items), steps([])) })
  for (const _call of collisions.check(context)) assert.fail('nothing is waited for')
  assert.deepEqual([read, collisions.isDue], [[ITEM], false])
})
