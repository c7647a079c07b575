import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { decode } from '../../../../src/swarm/requests/index.ts'
import { hostileKinds } from '../../../support/hostile.ts'
import { fuzzAdmission, fuzzDecode, fuzzNode } from '../../../support/wire-fuzz.ts'
import { effort, longTest } from '../../../support/effort.ts'

// `npm run fuzz:wire` runs more cases.
const CASES = effort(200, 1_200)

test('valid messages of every kind are accepted', async () => {
  const encoder = new TextEncoder()
  for (const [kind, messages] of hostileKinds) {
    const samples = await fc.sample(messages, { numRuns: 300, seed: 1 })
    const taken = samples.filter((m) => decode(encoder.encode(JSON.stringify({ v: 1, m }))).ok)
    assert.ok(taken.length > 0, kind)
  }
})

test('every frame is a valid message or refused with a code', async () => {
  assert.ok((await fuzzDecode(CASES)) > CASES / 4)
})

longTest('a node that gets random messages still writes and answers', () => fuzzNode(CASES))

test('random certificates, revocations and join requests admit and exclude no node', () => fuzzAdmission(CASES))
