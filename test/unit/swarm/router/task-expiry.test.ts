import assert from 'node:assert/strict'
import { test } from 'node:test'
import { DAY_MS } from '../../../../src/common/index.ts'
import { TaskIndex } from '../../../../src/swarm/router/tasks/task-index.ts'

test('a task that is dated in the future does not keep others from expiring', () => {
  const index = new TaskIndex()
  for (const [id, day] of Object.entries({ future: 400, old: 1, fresh: 3 }))
    index.put({ task: { id, state: 'done', ended: day * DAY_MS } } as never)
  assert.deepEqual(index.expire(3 * DAY_MS), ['old'])
})
