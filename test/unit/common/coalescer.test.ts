import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setImmediate } from 'node:timers/promises'
import { Coalescer } from '../../../src/common/index.ts'

test('calls during a run share the next run, which starts even if the first one fails', async () => {
  const runs: PromiseWithResolvers<void>[] = []
  const job = new Coalescer(() => {
    const run = Promise.withResolvers<void>()
    runs.push(run)
    return run.promise
  })
  const first = job.run()
  await setImmediate()
  let ended = 0
  for (const later of [job.run(), job.run(), job.settled]) void later.then(() => ended++)
  await setImmediate()
  assert.equal(runs.length, 1)

  runs[0]?.reject(new Error('disk full'))
  await assert.rejects(first, /disk full/)
  await setImmediate()
  assert.deepEqual([runs.length, ended], [2, 0])

  runs[1]?.resolve()
  await setImmediate()
  assert.deepEqual([runs.length, ended], [2, 3])
})
