import assert from 'node:assert/strict'
import { test } from 'node:test'
import { type Acknowledged, losses, type Seen } from '../support/knowledge-load.ts'

const told: Acknowledged = {
  items: new Set(['k_a', 'k_b', 'k_c']),
  deleted: new Set(['k_c']),
  reported: new Set(['k_a']),
  memories: new Map([['q', 'n0']]),
  requests: new Set(['t_1']),
}
const seen = (node: string, changed: Partial<Seen> = {}): Seen => ({
  node,
  digest: 'd',
  items: new Set(['k_a', 'k_b']),
  tried: new Set(['k_a']),
  memories: new Set(node === 'n0' ? ['q'] : []),
  requests: new Map([['t_1', 'done']]),
  ...changed,
})

test('the judge of fault runs finds each planted loss', () => {
  assert.deepEqual(losses(told, [seen('n0'), seen('n1')]), [])
  const planted: readonly [changed: Partial<Seen>, says: string][] = [
    [{ digest: 'e' }, 'n0 has diverged from n1'],
    [{ items: new Set(['k_a']) }, 'n0 lost the item k_b'],
    [{ items: new Set(['k_a', 'k_b', 'k_c']) }, 'n0 has the deleted item k_c'],
    [{ tried: new Set() }, 'n0 lost the report about k_a'],
    [{ memories: new Set() }, 'n0 lost the memory q'],
    [{ requests: new Map() }, 'n0 has no result for the request t_1'],
    [{ requests: new Map([['t_1', 'failed']]) }, 'the request t_1 was answered twice'],
  ]
  for (const [changed, says] of planted) assert.deepEqual(losses(told, [seen('n1'), seen('n0', changed)]), [says])
})
