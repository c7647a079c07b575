import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { firstChars, lastChars } from '../../../src/common/index.ts'

const CHARACTERS = ['a', ' ', '日', '😀', '𠮷', '👍🏽', '🇵🇹', '👩‍👩‍👧', '❤️', 'e\u0301', '1️⃣']

test('keeps as many whole characters as fit', async () => {
  const property = fc.property(fc.array(fc.constantFrom(...CHARACTERS)), fc.nat(40), (characters, max) => {
    const longest = (parts: readonly (readonly string[])[]): string | undefined =>
      parts.map((part) => part.join('')).find((part) => part.length <= max)
    const counts = [...characters.keys(), characters.length]
    const text = characters.join('')
    assert.equal(firstChars(text, max), longest(counts.toReversed().map((count) => characters.slice(0, count))))
    assert.equal(lastChars(text, max), longest(counts.map((count) => characters.slice(count))))
  })
  await fc.assert(property, { seed: 1, numRuns: 500 })
})

test('cuts a pile of marks between code points', () => {
  const pile = `a${'\u{1d167}'.repeat(100)}`
  assert.deepEqual([firstChars(pile, 4), lastChars(pile, 3)], ['a\u{1d167}', '\u{1d167}'])
})
