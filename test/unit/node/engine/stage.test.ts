import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Stage } from '../../../../src/swarm/requests/node-status.ts'

const HEALTHY = { trouble: null, isAlone: false, isInGroup: true, hasLeader: true }

test('the stage shows every lag, but only a lasting one is an event', () => {
  const events: string[] = []
  const stage = new Stage((event) => event.type === 'stage' && events.push(event.stage))
  let ticks = 0
  const stageAfter = (duration: number, isBehind: boolean): string => {
    for (let n = 0; n < duration; n++) stage.update({ ...HEALTHY, isBehind, ticks: ticks++ })
    return stage.now
  }
  for (let write = 0; write < 10; write++) {
    assert.equal(stageAfter(1, false), 'serving')
    assert.equal(stageAfter(5, true), 'synchronizing')
  }
  assert.deepEqual(events, ['serving'])
  stageAfter(20, true)
  stageAfter(1, false)
  assert.deepEqual(events, ['serving', 'synchronizing', 'serving'])
})
