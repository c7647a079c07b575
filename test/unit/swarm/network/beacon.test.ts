import { randomBytes } from 'node:crypto'
import assert from 'node:assert/strict'
import { suite, test } from 'node:test'
import * as fc from 'fast-check'
import { nodeId, type NodeId, seededRandom } from '../../../../src/common/index.ts'
import {
  BEACON_BYTES_MAX,
  type BeaconOptions,
  type BeaconPayload,
  encodeBeacon,
  parseBeacon,
  startBeacon,
} from '../../../../src/swarm/network/beacon.ts'
import { broadcastOf } from '../../../../src/swarm/network/beacon-sockets.ts'
import type { BeaconSockets, BeaconSocketsOptions } from '../../../../src/swarm/network/beacon-sockets.ts'
import { groupKeyOf, generateNodeKey } from '../../../../src/swarm/network/index.ts'
import { deriveSecrets } from '../../../../src/swarm/network/secrets.ts'

const ours = deriveSecrets(generateNodeKey().self, groupKeyOf(randomBytes(32)))
const theirs = deriveSecrets(generateNodeKey().self, groupKeyOf(randomBytes(32)))
const words: BeaconPayload = {
  v: 1,
  id: nodeId('12D3KooWabc'),
  boot: 'first',
  tcp: 7801,
  ask: true,
  founded: 5,
  alone: true,
  addresses: ['/ip4/10.0.0.1/tcp/7801'],
}
const packet = (over: Partial<BeaconPayload> = {}, secrets = ours): Buffer =>
  encodeBeacon({ ...words, ...over }, secrets.tag, secrets.beaconKey)
const read = (bytes: Uint8Array): ReturnType<typeof parseBeacon> => parseBeacon(bytes, ours.tag, ours.beaconKey)

suite('payload', () => {
  test('a beacon can be read', () => {
    assert.deepEqual(read(packet()), { is: 'peer', words })
  })

  test('a beacon of another swarm is recognised, and its content ignored', () => {
    assert.deepEqual(read(packet({}, theirs)), { is: 'stranger', tag: theirs.tag, words })
  })

  test('a beacon with our tag and another key is a forgery', () => {
    assert.deepEqual(read(encodeBeacon(words, ours.tag, theirs.beaconKey)), { is: 'forged' })
    const changed = packet().toString().replace('7801', '7802')
    assert.deepEqual(read(Buffer.from(changed)), { is: 'forged' })
  })

  test('a newer version or impossible content is ignored', () => {
    for (const over of [{ v: 2 }, { tcp: 0 }, { tcp: 70_000 }, { tcp: '7801' }, { id: '../x' }, { ask: 'yes' }]) {
      assert.deepEqual(read(packet(over as unknown as Partial<BeaconPayload>)), { is: 'noise' }, JSON.stringify(over))
    }
  })

  test('any bytes can be read without an exception', async () => {
    await fc.assert(fc.property(fc.uint8Array({ maxLength: 1500 }), (bytes) => read(bytes).is === 'noise'))
    const good = packet()
    await fc.assert(
      fc.property(fc.nat(good.length - 1), fc.nat(255), (at, byte) => {
        const bytes = Buffer.from(good)
        bytes[at] = byte
        assert.ok(bytes.equals(good) || read(bytes).is !== 'peer')
      }),
    )
  })

  test("a packet always fits the network's limit", () => {
    const addresses = Array.from({ length: 100 }, (_, at) => `/ip6/2001:db8:0:0:0:0:0:${at}/tcp/7801`)
    assert.ok(packet({ addresses }).length <= BEACON_BYTES_MAX)
    assert.equal(read(packet({ addresses })).is, 'peer')
  })
})

test('broadcast addresses', () => {
  assert.equal(broadcastOf('10.1.2.3', '255.255.255.0'), '10.1.2.255')
  assert.equal(broadcastOf('172.16.5.4', '255.240.0.0'), '172.31.255.255')
  assert.equal(broadcastOf('10.1.2.3', '255.255.255.255'), undefined)
})

suite('behaviour', () => {
  /** A beacon with sockets and a clock that the test controls. */
  function staged(over: Partial<BeaconOptions> = {}, failing: readonly [string, string] = ['wlan0', 'ENETUNREACH']) {
    const sent: { packet: Buffer; at: number }[] = []
    const seen: [NodeId, readonly string[]][] = []
    const notes: string[] = []
    const answers: Buffer[] = []
    let now = 0
    let due: { at: number; run: () => void } | undefined
    let wired: BeaconSocketsOptions | undefined
    const sockets = (options: BeaconSocketsOptions): BeaconSockets => {
      wired = options
      return {
        refresh: () => {},
        send: (bytes) => sent.push({ packet: bytes, at: now }),
        states: () => new Map<string, string | undefined>([['eth0', undefined], failing]),
        deaf: () => undefined,
        close: () => {},
      }
    }
    const strangers: string[] = []
    const copied: string[] = []
    const beacon = startBeacon({
      self: nodeId('Self'),
      secrets: ours,
      loopbackOnly: false,
      random: seededRandom(3),
      timers: {
        after(ms, run) {
          due = { at: now + ms, run }
          return () => (due = undefined)
        },
        every: () => () => {},
        monotonic: () => now,
      },
      listening: () => ({ tcp: 7801, addresses: [] }),
      looks: () => ({ founded: 5, alone: true }),
      unknownSwarm: ({ tag }) => strangers.push(tag),
      connected: () => false,
      seen: (peer, addresses) => seen.push([peer, addresses]),
      copied: (host) => copied.push(host),
      note: (_level, text) => notes.push(text),
      sockets,
      ...over,
    })
    return {
      beacon,
      strangers,
      copied,
      sent,
      seen,
      notes,
      answers,
      hear: (bytes: Buffer, address = '10.0.0.9') =>
        wired?.heard({ packet: bytes, address, answer: (reply) => answers.push(reply) }),
      run: (ms: number) => {
        for (const end = now + ms; ;) {
          if (due === undefined || due.at > end) {
            now = end
            return
          }
          const { at, run } = due
          now = at
          due = undefined
          run()
        }
      },
    }
  }

  test('beacons continue after one could not be made', () => {
    let isFailing = false
    const looks = () => (isFailing ? assert.fail('too many open files') : { founded: 5, alone: true })
    const { run, sent } = staged({ looks })
    isFailing = true
    assert.throws(() => run(1_000))
    isFailing = false
    run(1_000)
    assert.ok(sent.length > 1)
  })

  test('a beacon is sent at once, some more soon after, and then every 5 s', () => {
    const { sent, run } = staged()
    run(60_000)
    const times = sent.map(({ at }) => at)
    assert.deepEqual(times.slice(0, 4), [0, 150, 650, 2_150])
    const gaps = times.slice(4).map((time, at) => time - (times[at + 3] ?? 0))
    assert.ok(
      gaps.every((gap) => gap >= 4_000 && gap <= 6_000),
      String(gaps),
    )
  })

  test('a node sends few beacons while a connected peer sends them', () => {
    let isConnected = true
    const { hear, run, sent } = staged({ connected: () => isConnected })
    const secondsBetween = (isPeerSending: boolean): number => {
      const before = sent.length
      for (let round = 0; round < 1_000; round++) {
        if (isPeerSending) hear(packet())
        run(3_000)
      }
      return Math.round(3_000 / (sent.length - before))
    }
    assert.deepEqual([secondsBetween(false), secondsBetween(true)], [5, 30])
    isConnected = false
    assert.equal(secondsBetween(true), 5)
    isConnected = true
    hear(encodeBeacon({ ...words, id: nodeId('Other') }, theirs.tag, theirs.beaconKey))
    assert.equal(secondsBetween(true), 5, 'a swarm of one owner may join the other one')
  })

  test('a peer is reported with its source address, and answered at once', () => {
    const { hear, seen, answers } = staged()
    hear(packet())
    assert.deepEqual(seen, [[words.id, ['/ip4/10.0.0.9/tcp/7801', '/ip4/10.0.0.1/tcp/7801']]])
    assert.equal(answers.length, 1)
    const answer = read(answers[0] as Buffer)
    assert.ok(answer.is === 'peer' && !answer.words.ask && answer.words.id === 'Self')
  })

  test("a process elsewhere with this node's key is reported; own packets are not", () => {
    const { copied, hear, seen, sent } = staged()
    for (const own of sent) hear(own.packet)
    assert.deepEqual(copied, [])
    hear(packet({ id: nodeId('Self'), boot: 'another' }))
    assert.deepEqual([copied, seen], [['10.0.0.9'], []])
  })

  test('answers, connected peers and repeated packets are not answered', () => {
    const asked = staged()
    asked.hear(packet({ ask: false }))
    assert.deepEqual(asked.answers, [])
    const linked = staged({ connected: () => true })
    linked.hear(packet())
    assert.deepEqual([linked.answers, linked.seen], [[], []])
    const many = staged()
    for (let at = 0; at < 10; at++) many.hear(packet())
    assert.equal(many.answers.length, 1)
    many.run(1_000)
    many.hear(packet())
    assert.equal(many.answers.length, 2)
  })

  test('many peers get a limited number of answers', () => {
    const { hear, answers } = staged()
    for (let at = 0; at < 500; at++) hear(packet({ id: nodeId(`P${at}`) }))
    assert.equal(answers.length, 64)
  })

  test('on macOS the report names the permission for the local network', (t) => {
    t.mock.property(process, 'platform', 'darwin')
    const reportFor = (name: string) => staged({}, [name, 'EHOSTUNREACH']).beacon.report()
    assert.match(reportFor('en0').detail, /Local Network/)
    assert.deepEqual([reportFor('en0').ok, reportFor('utun0').ok], [false, true])
  })

  test('the former swarm of a node that has joined is not reported', () => {
    const { hear, beacon } = staged()
    hear(packet({}, theirs))
    hear(packet())
    assert.match(beacon.report().detail, /heard 1 peer$/)
  })

  test('another swarm is logged once, own packets are ignored, and the report names all of it', () => {
    const { hear, notes, seen, beacon } = staged()
    hear(packet({}, theirs))
    hear(packet({}, theirs))
    hear(packet({ id: nodeId('Self') }))
    hear(encodeBeacon(words, ours.tag, theirs.beaconKey))
    hear(Buffer.from('noise'))
    assert.deepEqual(seen, [])
    assert.equal(notes.filter((text) => text.includes('another swarm is on this network')).length, 1)
    const { detail, ok } = beacon.report()
    assert.ok(ok)
    assert.match(detail, /^beacon: sent on eth0; not on wlan0 \(ENETUNREACH\); heard 0 peers; and another swarm/)
    assert.match(detail, /1 packets with an invalid signature/)
  })
})
