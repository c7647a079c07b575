import assert from 'node:assert/strict'
import { test } from 'node:test'
import { collectingWhenIdle } from '../../../src/cli/heap.ts'

const MIB = 1024 * 1024

test('garbage is collected when the process is idle after work that took memory, and not after other work', () => {
  let heap = 70 * MIB
  let collections = 0
  const look = collectingWhenIdle(
    () => heap,
    () => {
      heap = 38 * MIB
      collections += 1
    },
  )
  const workAndRest = (takes: number, seconds = 60): number => {
    heap += takes
    look(200_000)
    for (let second = 0; second < seconds; second++) look(20_000)
    return collections
  }
  assert.equal(workAndRest(0), 1, 'after the start')
  assert.equal(workAndRest(MIB), 1, 'after a collection that V8 began')
  assert.equal(workAndRest(80 * MIB, 3), 1, 'in a pause of an import')
  assert.equal(workAndRest(0), 2, 'after the import')
})
