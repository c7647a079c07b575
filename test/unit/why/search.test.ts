import assert from 'node:assert/strict'
import { test } from 'node:test'
import { whyNotRepeat } from '../../../src/capture/proofs/index.ts'
import { seededRandom } from '../../../src/common/index.ts'
import { bisect, minimise } from '../../../src/why/search.ts'

test('whatever the weights and the other failures, the culprit is in the range, which has only those', async () => {
  const random = seededRandom(1)
  for (let round = 0; round < 500; round++) {
    const count = 1 + random.below(60)
    const culprit = random.below(count)
    const weights = Array.from({ length: count }, () => random.next() ** 8 + 0.001)
    const hidden = new Set([...weights.keys()].filter(() => random.below(5) === 0))
    const { bad, good } = await bisect(
      { bad: 0, good: count },
      (at) => weights[at] ?? 0,
      async (at) => (hidden.has(at) ? 'other' : at <= culprit ? 'same' : 'pass'),
    )
    assert.ok(bad <= culprit && culprit < good)
    for (let at = bad + 1; at < good; at++) assert.ok(hidden.has(at))
  }
})

test('a heavy suspect takes two runs', async () => {
  const tried: number[] = []
  const judge = async (at: number) => (tried.push(at) && at <= 17 ? 'same' : 'pass')
  assert.deepEqual(await bisect({ bad: 0, good: 40 }, (at) => (at === 17 ? 100 : 1), judge), { bad: 17, good: 18 })
  assert.equal(tried.length, 2)
})

test('exactly the items that are needed together are found', async () => {
  const random = seededRandom(2)
  for (let round = 0; round < 300; round++) {
    const items = [...Array.from({ length: 1 + random.below(30) }).keys()]
    const needed = new Set(Array.from({ length: 1 + random.below(3) }, () => random.below(items.length)))
    const weights = items.map(() => random.next())
    const found = await minimise(
      items,
      (one) => weights[one] ?? 0,
      async (some) => needed.isSubsetOf(new Set(some)),
    )
    assert.deepEqual(new Set(found), needed)
  }
})

test('tests and builds may be repeated, and deployments may not', () => {
  const allowed = [
    'npm test',
    'npx jest',
    'cargo test --release',
    'dotnet build -c release',
    'node --test deploy.test.js',
  ]
  const refused = ['make deploy', './scripts/publish.sh', 'npm run release:beta', 'terraform apply', 'sudo make test']
  assert.deepEqual([...allowed, ...refused].filter(whyNotRepeat), refused)
})
