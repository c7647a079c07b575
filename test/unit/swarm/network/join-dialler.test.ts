import assert from 'node:assert/strict'
import { createSocket } from 'node:dgram'
import { Resolver } from 'node:dns/promises'
import { once } from 'node:events'
import { test } from 'node:test'
import { dialJoin, joinLevel } from '../../../../src/swarm/network/libp2p/join-dialler.ts'
import { parseJoin } from '../../../../src/swarm/network/join.ts'
import { nodeId } from '../../../../src/common/index.ts'

const PEER = nodeId('12D3KooWSELF')

/** Answers each question with two SRV records: ports 7801 and 7802 of localhost. */
function answerTo(question: Buffer): Buffer {
  const header = Buffer.from(question.subarray(0, 12))
  header.writeUInt16BE(0x8180, 2)
  header.writeUInt16BE(2, 6)
  header.writeUInt32BE(0, 8)
  const end = question.indexOf(0, 12) + 5
  const record = (port: number): Buffer => {
    const data = Buffer.concat([Buffer.alloc(6), Buffer.from('\tlocalhost\0')])
    data.writeUInt16BE(port, 4)
    // A pointer to the name in the question, type SRV, class IN, a TTL of one minute.
    return Buffer.concat([Buffer.from([0xc0, 12, 0, 33, 0, 1, 0, 0, 0, 60, 0, data.length]), data])
  }
  return Buffer.concat([header, question.subarray(12, end), record(7801), record(7802)])
}

test('an SRV record names the hosts and ports of several nodes', async (t) => {
  const server = createSocket('udp4')
  t.after(() => server.close())
  server.on('message', (question, { address, port }) => server.send(answerTo(question), port, address))
  server.bind(0, '127.0.0.1')
  await once(server, 'listening')
  // A separate resolver, so that no question leaves this machine.
  const names = new Resolver({ timeout: 1_000, tries: 2 })
  names.setServers([`127.0.0.1:${server.address().port}`])
  const dialled: string[] = []
  const dial = (address: string): Promise<typeof PEER> => {
    dialled.push(address)
    return Promise.resolve(PEER)
  }
  const address = parseJoin('_mcp-swarm._tcp.swarm.test')
  const { sentence } = await dialJoin(address, nodeId('12D3KooWOTHER'), dial, names)
  assert.equal(sentence, `connected to ${PEER}`)
  assert.ok(dialled.includes('/ip4/127.0.0.1/tcp/7801'), dialled.join())
  assert.ok(dialled.includes('/ip4/127.0.0.1/tcp/7802'))
})

test('the name of a TLS address is kept, because its certificate is for it', async () => {
  const dialled: string[] = []
  await dialJoin(parseJoin('wss://swarm.example.org'), PEER, (address) => {
    dialled.push(address)
    return Promise.resolve(PEER)
  })
  assert.deepEqual(dialled, ['/dns/swarm.example.org/tcp/443/tls/ws'])
})

test('the end of one of two connections to the same node is no warning', async () => {
  const level = async (why: string): Promise<string> =>
    joinLevel(await dialJoin(parseJoin('10.0.0.1:7801'), PEER, () => Promise.reject(new Error(why))))
  assert.equal(await level('Remote closed connection during opening'), 'info')
  assert.equal(await level('connect ECONNREFUSED 10.0.0.1:7801'), 'warn')
})
