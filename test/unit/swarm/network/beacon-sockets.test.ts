import assert from 'node:assert/strict'
import dgram from 'node:dgram'
import { test } from 'node:test'
import { openBeaconSockets } from '../../../../src/swarm/network/beacon-sockets.ts'

test('answering a beacon from source port 0 does not throw', (t) => {
  // The sockets are never bound, so nothing reaches a network.
  const bind = t.mock.method(dgram.Socket.prototype, 'bind', () => {})
  const sockets = openBeaconSockets({ port: 0, loopbackOnly: true, heard: ({ answer, packet }) => answer(packet) })
  t.after(() => sockets.close())
  sockets.refresh()
  const socket = bind.mock.calls[0]?.this as dgram.Socket
  assert.doesNotThrow(() => socket.emit('message', Buffer.from('beacon'), { address: '127.0.0.1', port: 0 }))
})
