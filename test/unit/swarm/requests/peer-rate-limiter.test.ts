import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { nodeId } from '../../../../src/common/index.ts'
import { PeerRateLimiter, PEER_RATE_LIMITS } from '../../../../src/swarm/requests/peer-rate-limiter.ts'

const A = nodeId('a')
const B = nodeId('b')
const LIMITS = {
  framesPerSecond: 100,
  framesMax: 200,
  bytesPerSecond: 10_000,
  bytesMax: 20_000,
  badMax: 5,
  badBytesMax: 1_000,
  badTicks: 100,
  floodTicks: 50,
  floodFramesMax: 2_500,
  floodBytesMax: 10_000_000,
  outTicks: 300,
  outTicksMax: 1_000,
}
const newLimiter = (): PeerRateLimiter => new PeerRateLimiter(LIMITS)
const ticks = (limiter: PeerRateLimiter, count: number): void => {
  for (let tick = 0; tick < count; tick++) limiter.tick()
}
const sends = (limiter: PeerRateLimiter, count: number, bytes = 10, who = A): Record<string, number> => {
  const got: Record<string, number> = { in: 0, refused: 0, out: 0 }
  for (let at = 0; at < count; at++) got[limiter.take(who, bytes).is]! += 1
  return got
}

test('a burst is accepted, and frames above it are refused until the next tick', () => {
  const limiter = newLimiter()
  assert.deepEqual(sends(limiter, 250), { in: 200, refused: 50, out: 0 })
  ticks(limiter, 1)
  assert.deepEqual(sends(limiter, 20), { in: 10, refused: 10, out: 0 })
})

test('bytes are limited as well as frames', () => {
  const limiter = newLimiter()
  assert.deepEqual(sends(limiter, 3, 9_000), { in: 2, refused: 1, out: 0 })
  ticks(limiter, 10)
  assert.deepEqual(sends(limiter, 2, 9_000), { in: 1, refused: 1, out: 0 })
})

test('a short flood counts as a flood', () => {
  assert.deepEqual(sends(newLimiter(), 3_000), { in: 200, refused: 2_799, out: 1 })
  const limiter = newLimiter()
  assert.equal(sends(limiter, 2_000, 9_000)['out'], 1)
  assert.match(limiter.shut(A) ?? '', /30 s/)
})

test('large unreadable frames shut a peer out sooner than small ones', () => {
  const limiter = newLimiter()
  assert.equal(limiter.unread(A, 600).verdict.is, 'in')
  assert.equal(limiter.unread(A, 600).verdict.is, 'out')
})

test('a flooding peer takes nothing from another', () => {
  const limiter = newLimiter()
  sends(limiter, 100_000)
  assert.deepEqual(sends(limiter, 200, 10, B), { in: 200, refused: 0, out: 0 })
})

test('a peer above its limit is throttled, and shut out after five seconds', () => {
  const limiter = newLimiter()
  let taken = 0
  let cut: number | undefined
  for (let tick = 0; tick < 100; tick++) {
    for (let at = 0; at < 60; at++) {
      const verdict = limiter.take(A, 10)
      if (verdict.is === 'in') taken += 1
      if (verdict.is === 'out') {
        assert.equal(cut, undefined, 'once')
        assert.match(
          verdict.why,
          /more than 100 frames and 0 MiB a second: \d+ further frames were dropped; blocked for 30 s/,
        )
        cut = tick
      }
    }
    limiter.tick()
  }
  assert.ok(cut !== undefined && cut >= 50 && cut <= 56, `${cut}`)
  assert.ok(taken >= 200 + cut * 10 - 20, `${taken}`)
})

test('repeated bursts are no flood', () => {
  const limiter = newLimiter()
  for (let minute = 0; minute < 20; minute++) {
    assert.equal(sends(limiter, 260)['out'], 0)
    ticks(limiter, 600)
  }
})

test('unreadable frames are logged three times, counted, and then their sender is shut out', () => {
  const limiter = newLimiter()
  const got = Array.from({ length: 5 }, () => limiter.unread(A, 1))
  assert.deepEqual(
    got.map(({ isLogged, verdict }) => [isLogged, verdict.is]),
    [
      [true, 'in'],
      [true, 'in'],
      [true, 'in'],
      [false, 'in'],
      [false, 'out'],
    ],
  )
  assert.match(limiter.shut(A) ?? '', /blocked for 30 s more/)
  assert.equal(limiter.take(A, 1).is, 'refused')
  assert.equal(limiter.shut(B), null)
})

test('occasional unreadable frames, as of a newer version, shut no peer out', () => {
  const limiter = newLimiter()
  for (let at = 0; at < 200; at++) {
    assert.equal(limiter.unread(A, 1).verdict.is, 'in')
    ticks(limiter, 30)
  }
})

test('each time out is longer, up to a maximum', () => {
  const limiter = newLimiter()
  const times: number[] = []
  for (let round = 0; round < 4; round++) {
    while (limiter.unread(A, 1).verdict.is !== 'out');
    let count = 0
    for (; limiter.shut(A) !== null; count++) limiter.tick()
    times.push(count)
    assert.equal(limiter.take(A, 10).is, 'in')
  }
  assert.deepEqual(times, [300, 600, 1_000, 1_000])
})

test('the cores hear neither of connections nor of disconnections of a peer that is shut out', () => {
  const limiter = newLimiter()
  assert.equal(limiter.up(A), true)
  while (limiter.unread(A, 1).verdict.is !== 'out');
  assert.equal(limiter.down(A), true)
  assert.equal(limiter.up(A), false)
  assert.equal(limiter.down(A), false)
  ticks(limiter, 300)
  assert.equal(limiter.up(A), true)
})

test('requested pages have room of their own, which more requests do not raise without end', () => {
  const limiter = newLimiter()
  sends(limiter, 2, 9_000)
  limiter.expect(A)
  assert.equal(limiter.take(A, 1024 * 1024).is, 'in')
  for (let at = 0; at < 1_000; at++) limiter.expect(A)
  ticks(limiter, 1_000)
  let bytes = 0
  while (limiter.take(A, 100_000).is === 'in') bytes += 100_000
  assert.ok(bytes <= 5 * 1024 * 1024, `${bytes}`)
})

test('of too many peers the oldest are forgotten, unless they are connected', () => {
  const limiter = newLimiter()
  limiter.up(B)
  for (const peer of [A, B]) limiter.take(peer, LIMITS.bytesMax)
  for (let at = 0; at < 20_000; at++) limiter.take(nodeId(`n${at}`), 10)
  assert.equal(limiter.take(A, 10).is, 'in')
  assert.equal(limiter.take(B, 10).is, 'refused')
})

test('no order of events lets a peer exceed its limit', async () => {
  const steps = fc.array(fc.oneof(fc.constant('tick'), fc.integer({ min: 1, max: 3_000 })), { maxLength: 300 })
  await fc.assert(
    fc.property(steps, (all) => {
      const limiter = newLimiter()
      let [frames, bytes, passed] = [0, 0, 0]
      for (const step of all)
        if (typeof step === 'string') {
          limiter.tick()
          passed += 1
        } else if (limiter.take(A, step).is === 'in') {
          frames += 1
          bytes += step
        }
      assert.ok(frames <= LIMITS.framesMax + passed * 10)
      assert.ok(bytes <= LIMITS.bytesMax + passed * 1_000)
    }),
  )
})

test('the limits are above what any simulated node needed', () => {
  assert.ok(PEER_RATE_LIMITS.framesMax >= 4_000 && PEER_RATE_LIMITS.framesPerSecond >= 1_200)
})
