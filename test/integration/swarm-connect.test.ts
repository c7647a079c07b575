import assert from 'node:assert/strict'
import { createServer } from 'node:net'
import { join } from 'node:path'
import { test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { DAY_MS, seededRandom } from '../../src/common/index.ts'
import { generateNodeKey, type NodeKey } from '../../src/swarm/network/index.ts'
import { createLibp2pTransport } from '../../src/swarm/network/libp2p/index.ts'
import { until } from '../support/cli.ts'
import { addressOf, connected, member, quiet, scratch, text, Witness } from '../support/swarm.ts'
import { TestSwarm } from '../support/test-swarm.ts'

test('a node with another key is refused with a reason', async (t) => {
  const registryDir = scratch()
  const inside = await member(t, quiet({ registryDir }))
  const looks = () => ({ founded: 1, alone: false })
  const outside = await member(t, quiet({ registryDir, looks, join: [await addressOf(inside)] }))
  const outcome = async (): Promise<string> => {
    const { discovery } = await outside.transport.report()
    return discovery.find(({ source }) => source === 'join')?.tried?.[0]?.outcome ?? ''
  }
  await outside.saw.until('a failed dial', () => outside.saw.notes.some((note) => note.startsWith('warn join')))
  assert.match(await outcome(), /its certificate is of another swarm|closed the connection|no answer in time/)
  assert.deepEqual([inside.saw.ups, outside.saw.ups], [[], []])
  assert.deepEqual(
    inside.saw.notes.filter((note) => /^warn .* was refused/.test(note)),
    [],
  )
  const { discovery } = await outside.transport.report()
  assert.match(discovery.find(({ source }) => source === 'registry')?.detail ?? '', /1 of another swarm/)
})

test('a node that restarts with its identity is connected again, by either side', async (t) => {
  const home = new TestSwarm()
  const steady = await member(t, quiet({ home }))
  const key = generateNodeKey()
  const address = await addressOf(steady)
  const first = await member(t, quiet({ home, key, join: [address] }))
  await connected(steady, first)
  const { transport } = first
  const port = Number((await addressOf(first)).split(':')[1])
  await transport.stop()
  await steady.saw.until('the loss', () => steady.saw.downs.length === 1)
  // It returns to its old address without knowing anyone, so the other side has to dial.
  const second = await member(t, quiet({ home, key, port }))
  await connected(steady, second)
  assert.deepEqual(steady.saw.ups, [first.self, first.self])
})

/** Two keys; the node with the lower id decides which connection counts. */
function twoKeys(): { readonly low: NodeKey; readonly high: NodeKey } {
  const [one, other] = [generateNodeKey(), generateNodeKey()]
  return one.self < other.self ? { low: one, high: other } : { low: other, high: one }
}

test('two processes with one key are noticed, and one of them stays connected', async (t) => {
  const home = new TestSwarm()
  const registryDir = scratch()
  const { high, low } = twoKeys()
  const one = await member(t, quiet({ home, key: low, registryDir }))
  const join = [await addressOf(one)]
  const copies = [0, 1].map(() => member(t, quiet({ home, key: high, registryDir, join })))
  await Promise.all(copies)
  await one.saw.until('a connection', () => one.transport.peers().includes(high.self))
  await until('both are noticed', async () => {
    const { copies: found = [] } = await one.transport.report()
    return found.some(({ node }) => node === high.self)
  })
})

test('a node that ended a connection dials the peer again soon, also when the peer does not dial', async (t) => {
  const home = new TestSwarm()
  // The one with the lower id dials at once; the other would after six minutes.
  const { high, low } = twoKeys()
  const random = { ...seededRandom(1), next: () => 1_000 }
  const registryDir = scratch()
  const patient = await member(t, quiet({ home, key: high, random, registryDir }))
  const one = await member(t, quiet({ home, key: low, registryDir }))
  await connected(one, patient)
  // A second dial comes at least a second after the first.
  await sleep(1_000)
  one.transport.disconnect(patient.self, 'a test')
  await one.saw.until('the next connection', () => one.saw.ups.length === 2)
  assert.doesNotMatch(one.saw.notes.join('\n'), /sent no greeting/, 'it waited on the connection that it had ended')
})

test('the peer store of an earlier run is enough to find the others', async (t) => {
  const directory = scratch()
  const home = new TestSwarm()
  const one = await member(t, quiet({ home }))
  const key = generateNodeKey()
  const options = { home, key, peerStoreDir: join(directory, 'peers') }
  const before = await member(t, quiet({ ...options, join: [await addressOf(one)] }))
  await connected(one, before)
  await before.transport.stop()
  // On another port, so that only its own list of peers can connect the two.
  const after = await member(t, quiet(options))
  await connected(one, after)
  const { discovery } = await after.transport.report()
  assert.equal(discovery.find(({ source }) => source === 'peer store')?.found, 1)
})

test('a node that was off for two months finds its peers, and then forgets those that stay away', async (t) => {
  const home = new TestSwarm()
  const [one, gone] = [await member(t, quiet({ home })), await member(t, quiet({ home }))]
  const options = { home, key: generateNodeKey(), peerStoreDir: join(scratch(), 'peers') }
  const before = await member(t, quiet({ ...options, join: [await addressOf(one), await addressOf(gone)] }))
  await connected(one, before)
  await connected(gone, before)
  await before.transport.stop()
  await gone.transport.stop()
  const { now } = Date
  t.mock.method(Date, 'now', () => now() + 60 * DAY_MS)
  for (const stored of [2, 1]) {
    const after = await member(t, quiet(options))
    const { discovery } = await after.transport.report()
    assert.equal(discovery.find(({ source }) => source === 'peer store')?.found, stored)
    await connected(one, after)
    await after.transport.stop()
  }
})

test('a node does not dial a lost peer at an address that is its own', async (t) => {
  const home = new TestSwarm()
  const gone = await member(t, quiet({ home }))
  const address = await addressOf(gone)
  const options = { home, key: generateNodeKey(), peerStoreDir: join(scratch(), 'peers') }
  const before = await member(t, quiet({ ...options, join: [address] }))
  await connected(gone, before)
  await before.transport.stop()
  await gone.transport.stop()
  // Machines have equal loopback addresses and ports; here the node takes the port of its peer.
  const after = await member(t, quiet({ ...options, port: Number(address.split(':')[1]) }))
  const lastError = async (): Promise<string | undefined> => (await after.transport.report()).peers[0]?.lastError
  await until('the dial has ended', async () => (await lastError()) !== undefined)
  assert.equal(await lastError(), 'its address is unknown')
})

test('a second process with the same peer store is refused', async (t) => {
  const peerStoreDir = join(scratch(), 'peers')
  await member(t, quiet({ peerStoreDir }))
  const second = createLibp2pTransport(quiet({ peerStoreDir }))
  await assert.rejects(second.start(new Witness()), { code: 'SWARM_ALREADY_RUNNING' })
})

test('two nodes that connect to each other at the same moment keep one connection', async (t) => {
  for (let round = 0; round < 3; round++) {
    const home = new TestSwarm()
    const ports = await Promise.all([freePort(), freePort()])
    const [a, b] = await Promise.all(
      ports.map((port, at) =>
        member(t, quiet({ home, port, portFixed: true, join: [`127.0.0.1:${ports[1 - at]}`] })),
      ),
    )
    assert.ok(a !== undefined && b !== undefined)
    await connected(a, b)
    a.transport.send(b.self, text('x'), 'control')
    b.transport.send(a.self, text('x'), 'control')
    for (const { saw } of [a, b]) {
      await saw.until('a word', () => saw.frames.length === 1)
      assert.deepEqual([saw.ups.length, saw.downs.length], [1, 0])
    }
    await Promise.all([a.transport.stop(), b.transport.stop()])
  }
})

test('nodes that know one other node learn about the rest', async (t) => {
  const home = new TestSwarm()
  const hub = await member(t, quiet({ home }))
  const join = [await addressOf(hub)]
  const all = [hub, ...(await Promise.all([1, 2, 3].map(() => member(t, quiet({ home, join })))))]
  for (const { saw, self } of all) await saw.until(`${self} has 3 peers`, () => saw.ups.length >= 3)
})

test('nodes that start at the same moment with the same port all listen', async (t) => {
  const registryDir = scratch()
  const [home, port] = [new TestSwarm(), await freePort()]
  const options = { home, registryDir, port, hosts: ['0.0.0.0', '::'] }
  const all = await Promise.all([1, 2, 3, 4].map(() => member(t, quiet(options))))
  assert.equal(new Set(await Promise.all(all.map(addressOf))).size, 4)
  for (const { saw, self } of all) await saw.until(`${self} has 3 peers`, () => saw.ups.length >= 3)
})

test('connects over WebSockets where TCP alone is blocked', async (t) => {
  const home = new TestSwarm()
  const websocketPort = await freePort()
  const one = await member(t, quiet({ home, websocketPort }))
  const other = await member(t, quiet({ home, join: [`/ip4/127.0.0.1/tcp/${websocketPort}/ws`] }))
  await connected(one, other)
  const big = Buffer.alloc(1024 * 1024, 1)
  assert.ok(other.transport.send(one.self, big, 'bulk'))
  await one.saw.until('a large frame', () => one.saw.frames.length === 1)
})

test('join addresses: names work, the own address is recognised, a dead one is explained', async (t) => {
  const home = new TestSwarm()
  const port = await freePort()
  const dead = await freePort()
  const one = await member(t, quiet({ home }))
  const [, onePort] = (await addressOf(one)).split(':')
  const again = `/ip4/127.0.0.1/tcp/${onePort}/p2p/${one.self}`
  const join = [`localhost:${onePort}`, `127.0.0.1:${port}`, `127.0.0.1:${dead}`, 'no.such.host.invalid:1', again]
  const other = await member(t, quiet({ home, port, portFixed: true, join }))
  await connected(one, other)
  await other.saw.until(
    'all outcomes',
    () => other.saw.notes.filter((note) => / join /.test(note)).length >= join.length,
  )
  assert.doesNotMatch(other.saw.notes.join('\n'), /closed connection/, 'the same node by two addresses is no fault')
  const { discovery } = await other.transport.report()
  const tried = discovery.find(({ source }) => source === 'join')?.tried ?? []
  assert.deepEqual(
    tried.map(({ outcome }) => outcome),
    [
      `connected to ${one.self}`,
      'this is the address of this node',
      'no program listens there (connection refused)',
      'the name cannot be resolved',
      `connected to ${one.self}`,
    ],
  )
})

test('a busy port: an error if it was configured, otherwise another one is used', async (t) => {
  const server = createServer().listen(0, '127.0.0.1')
  t.after(() => server.close())
  await new Promise((resolve) => server.once('listening', resolve))
  const { port } = server.address() as { port: number }
  const fixed = createLibp2pTransport(quiet({ port, portFixed: true }))
  await assert.rejects(fixed.start(new Witness()), { code: 'SWARM_PORT_IN_USE' })
  await fixed.stop()
  const websocket = createLibp2pTransport(quiet({ websocketPort: port }))
  await assert.rejects(websocket.start(new Witness()), { code: 'SWARM_PORT_IN_USE' })
  const free = await member(t, quiet({ port }))
  assert.notEqual(await addressOf(free), `127.0.0.1:${port}`)
  assert.ok(free.saw.notes.some((note) => note.includes(`port ${port} is in use`)))
})

async function freePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1')
  await new Promise((resolve) => server.once('listening', resolve))
  const { port } = server.address() as { port: number }
  await new Promise((resolve) => server.close(resolve))
  return port
}

const joinNotes = ({ notes }: Witness): readonly string[] => notes.filter((note) => /^\w+ join /.test(note))

test('a new machine that names a swarm is not warned about its certificate', async (t) => {
  const inside = await member(t, quiet({}))
  const looks = () => ({ founded: 1, alone: true })
  const { saw } = await member(t, quiet({ looks, join: [await addressOf(inside)] }))
  await saw.until('a dial has ended', () => joinNotes(saw).length > 0)
  assert.match(joinNotes(saw).join('\n'), /^info join \S+ its swarm has not admitted this node$/)
})

test('an outdated address at which a node was admitted is no warning', async (t) => {
  const gone = await member(t, quiet({}))
  const address = await addressOf(gone)
  await gone.transport.stop()
  const { saw, transport } = await member(t, quiet({ remembered: [address] }))
  await saw.until('a dial has ended', () => joinNotes(saw).length > 0)
  assert.match(joinNotes(saw).join('\n'), /^info join \S+ no program listens there/)
  assert.equal((await transport.report()).discovery.find(({ source }) => source === 'join')?.ok, true)
})

test("a peer's reason for a refusal stays when it resets later connections", async (t) => {
  const home = new TestSwarm()
  const key = generateNodeKey()
  const { gate } = home.of(key)
  let why: string | null = null
  let resets = false
  const judge = (): string | null => (resets ? assert.fail('ends the handshake without a reason') : why)
  const peer = await member(t, quiet({ home, key, gate: { ...gate, judge } }))
  const own = await member(t, quiet({ home, join: [await addressOf(peer)] }))
  const { saw, transport } = own
  await connected(own, peer)
  await until('the peer can dial', async () => (await peer.transport.report()).peers[0]?.addresses[0] !== undefined)
  why = 'its certificate expired'
  peer.transport.disconnect(transport.self, why)
  const reasons = async (): Promise<string> => {
    const { discovery, peers } = await transport.report()
    return [peers[0]?.lastError, discovery.find(({ source }) => source === 'join')?.tried?.[0]?.outcome].join()
  }
  const refused = `it refused this node: ${why},it refused this node: ${why}`
  await until('it is refused', async () => (await reasons()) === refused)
  const failed = async (how: string): Promise<void> => {
    const from = saw.notes.length
    await saw.until(how, () => saw.notes.slice(from).some((note) => note.includes(`could not be reached: ${how}`)))
  }
  // The peer dials too, and resets its connection when it sees the certificate.
  await failed('the connection')
  assert.equal(await reasons(), refused)
  resets = true
  await failed('it closed the connection')
  assert.equal(await reasons(), refused)
})
