import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { HandshakeLimiter } from '../../../../src/swarm/network/handshake-limiter.ts'

test('an unknown address has a few handshakes at a time, and more later', () => {
  let now = 0
  const door = new HandshakeLimiter({ now: () => now })
  const entered = (ip: string, tries: number): number =>
    Array.from({ length: tries }, () => door.enter(ip)).filter(Boolean).length
  assert.equal(entered('10.0.0.1', 50), 8)
  for (let count = 0; count < 8; count++) door.left('10.0.0.1')
  assert.equal(entered('10.0.0.1', 50), 8)
  for (let count = 0; count < 8; count++) door.left('10.0.0.1')
  assert.equal(entered('10.0.0.1', 50), 8)
  for (let count = 0; count < 8; count++) door.left('10.0.0.1')
  assert.equal(entered('10.0.0.1', 50), 0, 'its burst is used up')
  now = 1_000
  assert.equal(entered('10.0.0.1', 50), 4)
})

test('all unknown addresses together leave space for members', () => {
  const door = new HandshakeLimiter({ now: () => 0 })
  door.member('10.9.9.9')
  let strangers = 0
  for (let ip = 0; ip < 100; ip++)
    for (let tries = 0; tries < 8; tries++) if (door.enter(`10.0.1.${ip}`)) strangers += 1
  assert.equal(strangers, 64)
  for (let count = 0; count < 100; count++) assert.ok(door.enter('10.9.9.9'), `handshake ${count} of a member's host`)
  for (let count = 0; count < 100; count++) door.left('10.9.9.9')
  assert.equal(door.enter('10.2.2.2'), false, 'what a member leaves is no room for strangers')
})

test('open handshakes are counted correctly', async () => {
  const ip = fc.integer({ min: 0, max: 5 }).map((at) => `10.0.0.${at}`)
  const step = fc.oneof(
    fc.record({ do: fc.constant('enter' as const), ip }),
    fc.record({ do: fc.constant('left' as const), ip }),
    fc.record({ do: fc.constant('member' as const), ip }),
  )
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 300 }), (steps) => {
      const door = new HandshakeLimiter({ now: () => now })
      const open = new Map<string, number>()
      let now = 0
      for (const { do: what, ip: from } of steps) {
        now += 50
        if (what === 'member') door.member(from)
        else if (what === 'enter' && door.enter(from)) open.set(from, (open.get(from) ?? 0) + 1)
        else if (what === 'left' && (open.get(from) ?? 0) > 0) {
          door.left(from)
          open.set(from, (open.get(from) ?? 0) - 1)
        }
        for (const count of open.values()) assert.ok(count <= 128)
      }
      // When all have left, a waiting stranger is admitted.
      for (const [from, count] of open) for (let left = 0; left < count; left++) door.left(from)
      assert.ok(door.enter('10.1.1.1'))
    }),
  )
})
