import assert from 'node:assert/strict'
import { test } from 'node:test'
import { FRAME_BYTES_MAX, nodeId, ok, originId } from '../../../src/common/index.ts'
import { encode } from '../../../src/swarm/requests/wire.ts'
import { Heads } from '../../../src/knowledge/index.ts'
import { longTest } from '../../support/effort.ts'
import { draft, newReplica, of } from '../../support/replica.ts'

/* Version vectors of an origin whose revisions were collected in many places. */

const ORIGIN = originId(nodeId('a'), '00000001')

/** Returns a node that holds the odd numbers from `first` on, and has collected the even ones. */
function replicaWith(gaps: number, first = 1) {
  const each = (from: number) => Array.from({ length: gaps }, (_, at) => [from + 2 * at, from + 2 * at] as const)
  return newReplica('a', undefined, {
    have: new Map([[ORIGIN, each(first)]]),
    gone: { sure: new Map([[ORIGIN, each(first + 1)]]), reported: new Map() },
  })
}
const headsWith = (gaps: number, first = 1) =>
  Heads.parse(of(replicaWith(gaps, first).up(nodeId('b')), 'send')[0]?.message)

test('a new node learns of all gaps, and pulls whole pages across them', () => {
  const replica = newReplica('b')
  replica.up(nodeId('a'))
  const effects = replica.receive(nodeId('a'), headsWith(2_500))
  assert.equal(replica.missing, 2_500)
  assert.equal(of(effects, 'mark-gone')[0]?.numbers[0]?.[1].length, 2_500)
  assert.deepEqual(
    of(effects, 'send').flatMap(({ message }) => (message.kind === 'pull' ? [[message.from, message.to]] : [])),
    [0, 1, 2, 3].map((page) => [page * 256 + 1, page * 256 + 255]),
  )
})

test('pulls span gaps that the version vector had no room for, until a page lacks its first number', () => {
  const [peer, odd] = [nodeId('a'), Array.from({ length: 100 }, (_, at) => 2 * at + 1)]
  const replica = newReplica('b', undefined, { have: new Map([[ORIGIN, odd.map((seq) => [seq, seq] as const)]]) })
  replica.up(peer)
  const [pull] = of(replica.receive(peer, { kind: 'heads', have: [[ORIGIN, [[1, 200]]]], reply: false }), 'send')
  assert.deepEqual(pull?.message, { kind: 'pull', id: 1, origin: ORIGIN, from: 2, to: 200 })
  const held = odd
    .slice(1)
    .map((seq) => ({ v: 1 as const, ...draft('x'), origin: ORIGIN, seq, hlc: 1, priority: 1, sig: '' }))
  assert.deepEqual(of(replica.receive(peer, { kind: 'page', id: 1, revisions: held }), 'send'), [])
})

longTest('a version vector with too many gaps is cut to fit into a frame', () => {
  assert.ok(encode(headsWith(100_000, 1_000_001)).length < FRAME_BYTES_MAX)
})

test('a version vector that is cut starts with the gaps that the peer does not know yet', () => {
  const replica = replicaWith(50_000)
  const peer = nodeId('b')
  replica.up(peer)
  const [answer] = of(replica.receive(peer, { kind: 'heads', have: [[ORIGIN, [[1, 78_000]]]], reply: true }), 'send')
  const gone = new Set(Heads.parse(answer?.message).gone?.flatMap(([, ranges]) => ranges.map(([from]) => from)))
  assert.ok([2, 78_002, 100_000].every((seq) => gone.has(seq)))
})

longTest('a version vector of 20,000 origins is sent in parts, and counts when all have arrived', () => {
  const origins = Array.from({ length: 20_000 }, (_, at) => originId(nodeId(`${at}`.padEnd(52, 'x')), '00000001'))
  const each = (seq: number) => new Map(origins.map((origin) => [origin, [[seq, seq] as const]]))
  const sender = newReplica('a', undefined, { have: each(1), gone: { sure: each(2), reported: new Map() } })
  const parts = of(sender.up(nodeId('b')), 'send').map(({ message }) => Heads.parse(message))
  assert.ok(parts.every((part) => encode(part).length <= FRAME_BYTES_MAX))
  const replica = newReplica('b')
  replica.up(nodeId('a'))
  for (const part of parts.toSpliced(1, 1)) replica.receive(nodeId('a'), part)
  assert.deepEqual([replica.missing, replica.isCaughtUp], [0, false])
  for (const part of parts) replica.receive(nodeId('a'), part)
  assert.equal(replica.missing, origins.length)
})

longTest('a node drops what all parts of a version vector report as collected', () => {
  const origins = Array.from({ length: 10_001 }, (_, at) => originId(nodeId(`n${at}`), '00000001'))
  const sender = newReplica('a', undefined, {
    gone: { sure: new Map(origins.map((origin) => [origin, [[1, 1] as const]])), reported: new Map() },
    sideTable: [{ kind: 'mark', key: 'collected-up-to', body: '100 agreed' }],
  })
  const parts = of(sender.up(nodeId('b')), 'send').map(({ message }) => message)
  const replica = newReplica('b', undefined, {
    have: new Map(origins.map((origin) => [origin, [[1, 1] as const]])),
  })
  replica.up(nodeId('a'))
  for (const part of parts) replica.receive(nodeId('a'), Heads.parse(part))
  replica.setWatermark({ stamp: 100, sum: 'agreed' })
  replica.summed(100, null, ok('0'.repeat(64)))
  const drop = of(Array.from({ length: 50 }, () => replica.tick()).flat(), 'drop').find(({ until }) => until > 0)
  assert.equal(drop?.numbers.length, origins.length)
})
