import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { seededRandom } from '../../../../src/common/index.ts'
import { difference, joined, lastElement, pageFault } from '../../../../src/knowledge/reconcile/element.ts'
import {
  CELL_CHARACTERS,
  Cells,
  cellsOf,
  cellsText,
  KeyedHash,
  Mapping,
  put,
} from '../../../../src/knowledge/reconcile/sketch.ts'
import { Decoder } from '../../../../src/knowledge/reconcile/decoder.ts'
import { HeldSet, hashes, namesOf, SALT, twoSets } from '../../../support/reconcile.ts'
import { base85, fromBase85 } from '../../../../src/knowledge/reconcile/base85.ts'

test('bytes survive encoding as text, which JSON leaves unchanged', async () => {
  await fc.assert(
    fc.property(fc.uint8Array({ maxLength: 60 }), (bytes) => {
      const whole = bytes.subarray(0, bytes.length - (bytes.length % 4))
      const text = base85(whole)
      assert.equal(text.length, (whole.length / 4) * 5)
      assert.equal(JSON.stringify(text), `"${text}"`)
      const back = fromBase85(text)
      assert.deepEqual(back.ok && [...back.value], [...whole])
    }),
  )
})

test('text that does not encode bytes is refused', () => {
  for (const text of ['0000', '00000 ', '0000"', '0000é', '#####', '%nSc1'])
    assert.equal(fromBase85(text).ok, false, text)
  // The largest value of four bytes.
  const most = fromBase85('%nSc0')
  assert.deepEqual(most.ok && [...most.value], [255, 255, 255, 255])
})

test('cells survive the wire, with shortened checks and counts', () => {
  const sets = twoSets(1, { common: 0, mine: 700, theirs: 0 })
  const cells = sets.mine.sketch.at(700, 0, 40) ?? new Cells(0)
  const text = cellsText(cells)
  assert.equal(text.length, 40 * CELL_CHARACTERS)
  const back = cellsOf(text)
  assert.ok(back.ok)
  assert.deepEqual(back.value.sums, cells.sums)
  assert.deepEqual(
    back.value.checks,
    cells.checks.map((check) => check & 0xff_ffff),
  )
  assert.deepEqual(
    back.value.counts,
    cells.counts.map((count) => count & 255),
  )
})

/** Returns the first cells of both sides. */
function prefix(mine: HeldSet, theirs: HeldSet, to: number): [Cells, Cells] {
  const [a, b] = [theirs.sketch.at(theirs.sketch.version, 0, to), mine.sketch.at(mine.sketch.version, 0, to)]
  assert.ok(a && b)
  return [a, b]
}

test('cells decoded one at a time give the same result as all at once', () => {
  const sets = twoSets(2, { common: 50, mine: 40, theirs: 25 })
  const [theirs, mine] = prefix(sets.mine, sets.theirs, 400)
  const whole = new Decoder(SALT, 400)
  assert.equal(whole.extend(theirs, mine), 'done')
  const stepped = new Decoder(SALT, 400)
  let cell = 0
  while (stepped.extend(theirs.slice(cell, cell + 1), mine.slice(cell, cell + 1)) === 'open') cell += 1
  assert.ok(cell < 200, `${cell} cells for 65 elements`)
  for (const side of [1, -1] as const) assert.deepEqual(namesOf(stepped.found(side)), namesOf(whole.found(side)))
})

/** Returns the first 64 cells of a set of hashes. */
function firstCells(list: Uint8Array): Cells {
  const [cells, hash, mapping] = [new Cells(64), new KeyedHash(SALT), new Mapping()]
  const words = new Int32Array(list.buffer)
  for (let at = 0; at < words.length; at += 8) put(cells, hash, mapping, words.subarray(at), 1)
  return cells
}

test('the estimate is right within a factor, for differences on one or both sides, also when counts wrap', () => {
  for (const [mine, theirs] of [
    [100, 100],
    [0, 200],
    [1000, 1000],
    [0, 3000],
    [4000, 6000],
    [25_000, 25_000],
  ] as const) {
    const off: number[] = []
    for (let seed = 0; seed < 12; seed++) {
      const random = seededRandom(seed * 77 + mine)
      const [ours, others] = [firstCells(hashes(random, mine)), firstCells(hashes(random, theirs))]
      const decoder = new Decoder(SALT, 64)
      assert.equal(decoder.extend(others, ours), 'open')
      off.push(decoder.estimate(theirs - mine) / (mine + theirs))
    }
    const mean = off.reduce((sum, one) => sum + one, 0) / off.length
    // For 50,000 differences it is enough to see that there are many.
    const least = mine + theirs > 20_000 ? 0.4 : 0.8
    assert.ok(mean > least && mean < 1.25, `${mean} for ${mine} and ${theirs}`)
    assert.ok(Math.min(...off) > least - 0.4 && Math.max(...off) < 2.2, off.join(' '))
  }
})

test('invalid cells end in a request for more or an error, never in an endless loop or a false success', async () => {
  const cellsArbitrary = fc.uint8Array({ minLength: 20 * 64, maxLength: 20 * 64 }).map((bytes) => {
    const read = cellsOf(base85(bytes))
    assert.ok(read.ok)
    return read.value
  })
  await fc.assert(
    fc.property(cellsArbitrary, (theirs) => {
      const decoder = new Decoder(SALT, 64)
      const zero = theirs.checks.every((check) => check === 0) && theirs.sums.every((word) => word === 0)
      assert.ok(zero || decoder.extend(theirs, new Cells(64)) !== 'done')
      assert.ok(decoder.solved <= 64)
    }),
    { numRuns: 200 },
  )
})

test('an element that appears repeatedly ends decoding', () => {
  // One element in the first cell and in no other: removed from the others it appears there, and removed from those
  // it is back.
  const words = new Int32Array(hashes(seededRandom(3), 1).slice(0, 16).buffer)
  const hash = new KeyedHash(SALT)
  hash.of(words, 0)
  const theirs = new Cells(64)
  theirs.change(0, words, 0, hash.lo, 1)
  const decoder = new Decoder(SALT, 64)
  assert.equal(decoder.extend(theirs, new Cells(64)), 'broken')
  assert.equal(decoder.solved, 64)
})

test('an element in a cell where it does not belong is only a sum, and not accepted', () => {
  const words = new Int32Array(hashes(seededRandom(4), 1).slice(0, 16).buffer)
  const [hash, mapping] = [new KeyedHash(SALT), new Mapping()]
  hash.of(words, 0)
  const hit = new Set<number>()
  for (mapping.start(hash.lo, hash.hi); mapping.index < 64; mapping.next()) hit.add(mapping.index)
  const other = [...Array(64).keys()].find((cell) => !hit.has(cell)) ?? 0
  const theirs = new Cells(64)
  theirs.change(other, words, 0, hash.lo, 1)
  const decoder = new Decoder(SALT, 64)
  assert.equal(decoder.extend(theirs, new Cells(64)), 'open')
  assert.equal(decoder.solved, 0)
})

test('elements that cancel out in the first cell are not overlooked', () => {
  // An attacker who chooses some 153 elements can make the XOR of a cell zero.
  const held = new HeldSet().add(hashes(seededRandom(9), 60))
  const [theirs, mine] = prefix(new HeldSet(), held, 8)
  theirs.sums.set(mine.sums.subarray(0, 4), 0)
  theirs.checks[0] = mine.checks[0] ?? 0
  theirs.counts[0] = mine.counts[0] ?? 0
  assert.equal(new Decoder(SALT, 8).extend(theirs, mine), 'open')
})

test('the difference of two ascending lists equals that of the sets', async () => {
  const lists = fc.uniqueArray(fc.nat(40)).map((numbers) =>
    joined(
      numbers
        .sort((a, b) => a - b)
        .map((number) => {
          const element = new Uint8Array(16)
          element[15] = number
          return element
        }),
    ),
  )
  const numbers = (list: Uint8Array): number[] => [...list].filter((_, at) => at % 16 === 15)
  await fc.assert(
    fc.property(lists, lists, (a, b) => {
      const { onlyA, onlyB } = difference(a, b)
      assert.deepEqual(
        numbers(onlyA),
        numbers(a).filter((one) => !numbers(b).includes(one)),
      )
      assert.deepEqual(
        numbers(onlyB),
        numbers(b).filter((one) => !numbers(a).includes(one)),
      )
      assert.equal(pageFault(a, 0, undefined), undefined)
    }),
  )
})

test('a page is refused if it does not ascend, repeats elements, starts too early, or is of another bucket', () => {
  const element = (...bytes: number[]): Uint8Array => Uint8Array.of(...bytes, ...new Uint8Array(16 - bytes.length))
  const page = (...elements: Uint8Array[]): Uint8Array => joined(elements)
  assert.equal(pageFault(page(element(5, 1), element(5, 2)), 5, element(5, 0)), undefined)
  for (const [faulty, after] of [
    [page(element(5, 2), element(5, 1)), undefined],
    [page(element(5, 1), element(5, 1)), undefined],
    [page(element(5, 1)), element(5, 1)],
    [page(element(5, 1), element(6, 1)), undefined],
    [page(element(5, 1)).subarray(0, 15), undefined],
  ] as const)
    assert.ok(pageFault(faulty, 5, after))
  assert.deepEqual(lastElement(page(element(5, 1), element(5, 2))), element(5, 2))
  assert.equal(lastElement(new Uint8Array()), undefined)
})
