import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { Stream } from '@libp2p/interface'
import { coalesceWindowUpdates } from '../../../src/network/libp2p/frame-stream.ts'

function stream(state: number) {
  let reported = 0
  const fake = {
    state,
    recvWindow: 100,
    recvWindowCapacity: 100,
    sendWindowUpdate() {
      reported += 1
      fake.recvWindowCapacity = fake.recvWindow
    },
  }
  coalesceWindowUpdates(fake as unknown as Stream)
  const read = (bytes: number): number => {
    fake.recvWindowCapacity -= bytes
    fake.sendWindowUpdate()
    return reported
  }
  return read
}

test('the sender learns about free window when half of it is used', () => {
  const read = stream(3)
  assert.deepEqual([read(30), read(20), read(1), read(50), read(1)], [0, 0, 1, 1, 2])
})

test('frames before a stream is open are passed on', () => {
  assert.equal(stream(2)(1), 1)
})

test('another muxer is not changed', () => {
  const other = { id: 'x' } as unknown as Stream
  coalesceWindowUpdates(other)
  assert.deepEqual(other, { id: 'x' })
})
