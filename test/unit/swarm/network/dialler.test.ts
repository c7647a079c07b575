import assert from 'node:assert/strict'
import dns from 'node:dns/promises'
import { syncBuiltinESMExports } from 'node:module'
import { test, type TestContext } from 'node:test'
import { setImmediate } from 'node:timers/promises'
import type { Multiaddr } from '@multiformats/multiaddr'
import { type NodeId, nodeId } from '../../../../src/common/index.ts'
import { AddressBook } from '../../../../src/swarm/network/addresses.ts'
import { parseJoin } from '../../../../src/swarm/network/join.ts'
import { createDialler, type DiallerParts } from '../../../../src/swarm/network/libp2p/dialler.ts'
import { hostOf } from '../../../../src/swarm/network/libp2p/join-dialler.ts'
import { Sources } from '../../../../src/swarm/network/libp2p/sources.ts'
import { BACKOFF_MS_MAX } from '../../../../src/swarm/network/redial.ts'

const [SELF, NEAR, FAR] = [nodeId('12D3KooWSELF'), nodeId('12D3KooWNEAR'), nodeId('12D3KooWFAR')]
const PODS = new Map([
  ['10.0.0.1', SELF],
  ['10.0.0.2', NEAR],
  ['10.0.0.3', FAR],
])
const NEAR_IPV6 = 'fd77::2'

/** A node that joins by a name with the addresses of all pods, its own too. Only those in `reachable` answer. */
function pod(t: TestContext, reachable: Set<NodeId>, join = ['pods.test:7801']) {
  const lookup = t.mock.method(dns, 'lookup', async () => [...PODS.keys()].map((address) => ({ address, family: 4 })))
  syncBuiltinESMExports()
  t.after(() => {
    lookup.mock.restore()
    syncBuiltinESMExports()
  })
  const up = new Set<NodeId>()
  const dials: NodeId[] = []
  const dial = async (address: Multiaddr): Promise<unknown> => {
    const host = hostOf(address.toString()) ?? ''
    const peer = host === NEAR_IPV6 ? NEAR : (PODS.get(host) ?? assert.fail(host))
    dials.push(peer)
    if (peer === SELF) throw new Error('Can not dial self')
    if (!reachable.has(peer)) throw new Error('ETIMEDOUT')
    if (up.has(peer)) throw new Error('The remote closed connection during opening')
    up.add(peer)
    dialler.connected(peer, address.toString())
    return { remotePeer: peer }
  }
  let now = 0
  let wake = (): void => {}
  const dialler = createDialler({
    self: SELF,
    node: { dial, getConnections: () => [] },
    book: new AddressBook(),
    sources: new Sources(),
    random: { next: () => 0.5 },
    timers: {
      monotonic: () => now,
      after(_ms: number, run: () => void) {
        wake = run
        return () => (wake = () => {})
      },
    },
    join: join.map(parseJoin),
    remembered: [],
    isAlone: () => true,
    isUp: (peer: NodeId) => up.has(peer),
    note: () => {},
  } as unknown as DiallerParts)
  dialler.start()
  /** Lets the longest back-off pass. */
  const wait = async (): Promise<void> => {
    await setImmediate()
    now += BACKOFF_MS_MAX
    wake()
    await setImmediate()
  }
  return { dialler, dials, up, wait }
}

test('a name at which only this node answered is dialled again', async (t) => {
  const reachable = new Set<NodeId>()
  const { dialler, up, wait } = pod(t, reachable)
  await wait()
  assert.match(dialler.joinReport().tried?.[0]?.outcome ?? '', /no answer in time/)
  reachable.add(NEAR).add(FAR)
  await wait()
  assert.deepEqual([...up], [NEAR, FAR])
})

test('the silent addresses of a name are dialled until they answer, and the others once', async (t) => {
  const reachable = new Set([NEAR])
  const { dials, up, wait } = pod(t, reachable)
  await wait()
  reachable.add(FAR)
  await wait()
  assert.deepEqual([...up], [NEAR, FAR])
  await wait()
  assert.deepEqual(dials, [SELF, NEAR, FAR, FAR, FAR])
})

test('a second address of a connected peer is not dialled again and again', async (t) => {
  const second = `/ip6/${NEAR_IPV6}/tcp/7801`
  const { dialler, dials, wait } = pod(t, new Set([NEAR]), ['10.0.0.2:7801', second])
  await wait()
  dialler.seen('peers', NEAR, [`${second}/p2p/${NEAR}`])
  await wait()
  const before = dials.length
  await wait()
  assert.equal(dials.length, before)
})
