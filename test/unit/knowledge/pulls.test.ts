import assert from 'node:assert/strict'
import { test } from 'node:test'
import { nodeId, originId, seededRandom } from '../../../src/common/index.ts'
import { Pulls } from '../../../src/knowledge/pulls.ts'
import { countOf, joined } from '../../../src/knowledge/ranges.ts'

const nodesOf = (count: number) => Array.from({ length: count }, (_, at) => nodeId(`n${at}`))
const originOf = (node: ReturnType<typeof nodeId>) => originId(node, '00000000')

test('the union is what the connected peers hold, after any changes', () => {
  const nodes = nodesOf(4)
  const origins = nodes.map(originOf)
  const random = seededRandom(1)
  const pick = <One>(all: readonly One[]): One => all[random.below(all.length)] as One
  const range = (from = 1 + random.below(20)): [number, number] => [from, from + random.below(5)]
  const numbers = () => origins.flatMap((origin) => (random.below(2) === 0 ? [] : [[origin, [range()]] as const]))
  const pulls = new Pulls(() => [])
  for (let step = 0; step < 6_000; step++) {
    const peer = pick(nodes)
    pick([
      () => pulls.up(peer),
      () => pulls.down(peer),
      () => pulls.setHave(peer, numbers(), numbers()),
      () => pulls.addHave(peer, pick(origins), ...range()),
      () => pulls.forget(peer, pick(origins)),
      () => pulls.next(0, 2, () => []),
      () => pulls.expire(1_000),
    ])()
    // The union is brought up to date only when it is read.
    if (random.below(3) > 0) continue
    for (const origin of origins) {
      const held = joined(nodes.flatMap((one) => pulls.live(one, origin)))
      assert.deepEqual(pulls.union().get(origin) ?? [], held, `step ${step}`)
    }
    assert.equal(pulls.countMissing(), countOf([...pulls.union().values()].flat()))
  }
})

test('a node looks at each origin once, however many peers hold it, and after a write only at its origin', (t) => {
  const here = t.mock.fn(() => [[1, 5] as const])
  const nodes = nodesOf(50)
  const pulls = new Pulls(here)
  for (const peer of nodes) {
    pulls.up(peer)
    pulls.setHave(
      peer,
      nodes.map((node) => [originOf(node), [[1, 5]]] as const),
      [],
    )
  }
  assert.deepEqual([pulls.next(0, 32, here), here.mock.callCount()], [[], nodes.length])
  pulls.addHave(nodeId('n7'), originOf(nodeId('n7')), 1, 6)
  assert.deepEqual([pulls.next(0, 32, here).length, here.mock.callCount()], [1, nodes.length + 2])
  pulls.down(nodeId('n8'))
  assert.deepEqual([pulls.countMissing(), here.mock.callCount()], [1, nodes.length + 2], 'after a peer has left')
  const [one, other] = ['n1', 'n2'].map((peer) => pulls.of(nodeId(peer)).get(originOf(nodeId('n3'))))
  assert.ok(one && one === other, 'equal ranges share their memory')
})
