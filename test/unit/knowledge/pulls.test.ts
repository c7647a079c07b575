import assert from 'node:assert/strict'
import { test } from 'node:test'
import { nodeId, originId, seededRandom } from '../../../src/common/index.ts'
import { Pulls } from '../../../src/knowledge/pulls.ts'
import { joined } from '../../../src/knowledge/ranges.ts'

const nodesOf = (count: number) => Array.from({ length: count }, (_, at) => nodeId(`n${at}`))
const originOf = (node: ReturnType<typeof nodeId>) => originId(node, '00000000')

test('the union is what the connected peers hold, after any changes', () => {
  const nodes = nodesOf(4)
  const origins = nodes.map(originOf)
  const random = seededRandom(1)
  const pick = <One>(all: readonly One[]): One => all[random.below(all.length)] as One
  const range = (from = 1 + random.below(20)): [number, number] => [from, from + random.below(5)]
  const numbers = () => origins.flatMap((origin) => (random.below(2) === 0 ? [] : [[origin, [range()]] as const]))
  const pulls = new Pulls()
  for (let step = 0; step < 2_000; step++) {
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
    for (const origin of origins) {
      const held = joined(nodes.flatMap((one) => pulls.live(one, origin)))
      assert.deepEqual(pulls.union().get(origin) ?? [], held, `step ${step}`)
    }
  }
})

test('a write makes a node look at each origin once, however many peers hold it', () => {
  const nodes = nodesOf(50)
  const pulls = new Pulls()
  for (const peer of nodes) {
    pulls.up(peer)
    pulls.setHave(
      peer,
      nodes.map((node) => [originOf(node), [[1, 5]]] as const),
      [],
    )
  }
  let looks = 0
  const started = pulls.next(0, 32, () => {
    looks += 1
    return [[1, 5]]
  })
  assert.deepEqual([started, looks], [[], nodes.length])
})
