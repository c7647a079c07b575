import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Ticker } from '../../../../src/node/engine/context/index.ts'
import { timings } from '../../../../src/swarm/raft/index.ts'
import { Timeline } from '../../../../src/swarm/simulation/timeline.ts'

/** Drives a node that needs only every tenth tick on time, until it starts to work at tick `worksAt`. */
function idleNode(worksAt = Infinity) {
  const timeline = new Timeline()
  const seen = { ticks: 0, beats: 0, wakeUps: 0, resumed: 0, lateMs: 0 }
  const state = { worksAt, sleptMs: 0 }
  const ticker = new Ticker({
    timing: timings.lan,
    dueMs: () => Infinity,
    idleTicks: () => (seen.ticks >= state.worksAt ? 0 : 9 - (seen.ticks % 10)),
    take: ({ resumed, ticks }) => {
      seen.beats += ticks
      seen.resumed += Number(resumed)
    },
    tick: (lateMs) => {
      seen.ticks += 1
      seen.lateMs += lateMs
    },
    mono: () => timeline.now,
    wall: () => timeline.now + state.sleptMs,
    after: (ms, run) =>
      timeline.after(ms, () => {
        seen.wakeUps += 1
        run()
      }),
  })
  const runTo = (ms: number): typeof seen => {
    while (timeline.step(ms));
    return seen
  }
  return { ticker, runTo, seen, state }
}

test('an idle node gets all its time, with few wake-ups', () => {
  assert.deepEqual(idleNode().runTo(10_000), { ticks: 100, beats: 1_000, wakeUps: 10, resumed: 0, lateMs: 0 })
})

test('deferred ticks come before an input, and later ones are on time', () => {
  const { ticker, runTo, seen, state } = idleNode()
  runTo(550)
  ticker.catchUp()
  assert.deepEqual([seen.ticks, seen.beats], [5, 55])
  state.worksAt = 0
  ticker.reschedule()
  assert.deepEqual([runTo(600).ticks, runTo(700).ticks, seen.beats], [6, 7, 70])
})

test('work that a deferred tick starts does not lose its time to the rest of the batch', () => {
  const { beats, ticks } = idleNode(2).runTo(1_000)
  assert.deepEqual([ticks, beats], [3, 30])
})

test('a sleep of the machine is reported before any deferred tick', () => {
  const { ticker, runTo, seen, state } = idleNode()
  runTo(550)
  state.sleptMs = 60_000
  ticker.catchUp()
  assert.deepEqual([seen.resumed, seen.ticks], [1, 0])
  assert.equal(runTo(5_000).resumed, 1)
})

test('nothing is delivered after a stop', () => {
  const { ticker, runTo, seen } = idleNode()
  ticker.stop()
  runTo(5_000)
  ticker.catchUp()
  ticker.reschedule()
  assert.deepEqual([runTo(10_000).wakeUps, seen.beats], [0, 0])
})
