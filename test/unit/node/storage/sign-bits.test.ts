import assert from 'node:assert/strict'
import { test } from 'node:test'
import { SignBits } from '../../../../src/node/storage/sign-bits.ts'

const SIGNS = new Uint32Array(1)
const idsOf = (bits: SignBits): readonly number[] => bits.spread(bits.size).toSorted((a, b) => a - b)

test('a full set keeps the highest ids, in any order of additions and removals', () => {
  const bits = new SignBits(32, 4 * 8)
  let expected: number[] = []
  for (let step = 1; step < 2_000; step++) {
    const id = ((step * 7919) % 31) + (step >> 3)
    const others = expected.filter((one) => one !== id)
    if (step % 3 === 0) bits.drop(id)
    else bits.putSigns(id, SIGNS)
    expected = step % 3 === 0 ? others : [...others, id].sort((a, b) => a - b).slice(-8)
    assert.deepEqual(idsOf(bits), expected)
  }
})
