import assert from 'node:assert/strict'
import { EventEmitter } from 'node:events'
import { test, type TestContext } from 'node:test'
import { seededRandom } from '../../../../src/common/index.ts'
import { MDNS_MS, mdnsService, type MdnsSocket, queryInTurns } from '../../../../src/swarm/network/libp2p/mdns.ts'
import { systemTimers } from '../../../../src/swarm/network/transport.ts'

const NAME = '_mcps-test._udp.local'
const STEP_MS = 100

/** Nodes on one network, where every query reaches all of them. */
function network(t: TestContext, nodes: number, peerCount = () => 0) {
  t.mock.timers.enable({ apis: ['setTimeout'] })
  const wire = new EventEmitter().setMaxListeners(nodes)
  const socket: MdnsSocket = {
    on: (event, heard) => wire.on(event, heard),
    query: (name) => void wire.emit('query', { questions: [{ name }] }),
  }
  const sent = t.mock.method(socket, 'query')
  const parts = { peerCount, random: seededRandom(1), timers: systemTimers }
  const stops = Array.from({ length: nodes }, () => queryInTurns(socket, NAME, MDNS_MS, parts))
  /** Returns the number of queries in ten intervals. */
  const queries = (each = (): void => {}): number => {
    sent.mock.resetCalls()
    for (let ms = 0; ms < 10 * MDNS_MS; ms += STEP_MS) {
      t.mock.timers.tick(STEP_MS)
      each()
    }
    return sent.mock.callCount()
  }
  return { queries, stops, wire }
}

for (const nodes of [1, 30])
  test(`a network of ${nodes} has a query every 15 to 20 s`, (t) => {
    const count = network(t, nodes).queries()
    assert.ok(count >= 10 && count <= 13, String(count))
  })

test('twenty connected nodes query a fifth as often, until they lose each other', (t) => {
  let peers = 19
  const { queries } = network(t, 20, () => peers)
  assert.equal(queries(), 2)
  peers = 0
  assert.ok(queries() >= 10)
})

test('the last node goes on asking, also while other services are asked for, until it stops', (t) => {
  const { queries, stops, wire } = network(t, 5)
  for (const stop of stops.slice(1)) stop()
  assert.ok(queries(() => wire.emit('query', { questions: [{ name: '_printer._tcp.local' }] })) >= 10)
  stops[0]?.()
  wire.emit('query', { questions: [{ name: NAME }] })
  assert.equal(queries(), 0)
})

test("other programs' queries do not make the node list its addresses", (t) => {
  const getAddresses = t.mock.fn(() => [])
  const log = Object.assign(() => {}, { trace: () => {} })
  const create = mdnsService('0123456789ab', { peerCount: () => 0, random: seededRandom(1), timers: systemTimers })
  const service = create?.({ addressManager: { getAddresses }, logger: { forComponent: () => log } } as never)
  // The library passes the queries of its open socket to this method.
  const opened = Object.assign(service as unknown as { _onMdnsQuery(packet: object): void }, { mdns: {} })
  opened._onMdnsQuery({ questions: [{ name: '_printer._tcp.local' }] })
  assert.equal(getAddresses.mock.callCount(), 0)
  opened._onMdnsQuery({ questions: [{ name: '_mcps-0123456789._udp.local' }] })
  assert.equal(getAddresses.mock.callCount(), 1)
})
