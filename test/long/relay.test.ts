import assert from 'node:assert/strict'
import { test, type TestContext } from 'node:test'
import { noise } from '@chainsafe/libp2p-noise'
import { yamux } from '@chainsafe/libp2p-yamux'
import { identify } from '@libp2p/identify'
import { tcp } from '@libp2p/tcp'
import { createLibp2p } from 'libp2p'
import { nodeId } from '../../src/common/index.ts'
import { Relays, relayService } from '../../src/swarm/network/libp2p/relay.ts'
import { until } from '../support/cli.ts'

const FAR = nodeId('12D3KooWD3eckifWpRn9wQpMG9R9hX3sD158z7EqHWmweQAJU5SA')

/** A node that holds a reservation with a relay on loopback. */
async function reserved(t: TestContext) {
  const relays = new Relays()
  const common = { connectionEncrypters: [noise()], streamMuxers: [yamux()] }
  const relay = await createLibp2p({
    ...common,
    addresses: { listen: ['/ip4/127.0.0.1/tcp/0'] },
    transports: [tcp()],
    connectionManager: { inboundConnectionThreshold: 100 },
    services: { identify: identify(), relay: relayService() },
  })
  const node = await createLibp2p({
    ...common,
    transports: [tcp(), relays.transport],
    connectionManager: { reconnectRetries: 0 },
    services: {
      identify: identify(),
      listeners: (components: { transportManager: { getListeners(): unknown[] } }) => ({
        count: () => components.transportManager.getListeners().length,
      }),
    },
  })
  t.after(() => Promise.all([node.stop(), relay.stop()]))
  const [member, address] = [nodeId(String(relay.peerId)), String(relay.getMultiaddrs()[0])]
  const { reservations } = relay.services.relay
  await node.dial(relay.getMultiaddrs())
  relays.named(member, FAR)
  const reserve = (): Promise<void> => relays.reserveFor(FAR, () => address)
  await reserve()
  return {
    reserve,
    connected: () => relays.connected(member, address),
    isReserved: () => reservations.has(node.peerId),
    listeners: node.services.listeners.count,
    /** Ends the reservation, and leaves the node connected. */
    async lose(): Promise<void> {
      await node.hangUp(relay.peerId)
      await until('the relay sees the end', () => relay.getConnections().length === 0)
      reservations.delete(node.peerId)
      await node.dial(relay.getMultiaddrs())
    },
  }
}

test('a lost reservation is made again when a peer cannot be reached', async (t) => {
  const { isReserved, lose, reserve } = await reserved(t)
  await lose()
  await reserve()
  assert.ok(isReserved())
})

test('reconnecting to a relay renews the reservation, and leaves no listener behind', async (t) => {
  const { connected, isReserved, listeners, lose } = await reserved(t)
  const before = listeners()
  await lose()
  await connected()
  assert.ok(isReserved())
  assert.equal(listeners(), before)
})
