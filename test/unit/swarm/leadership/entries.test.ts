import assert from 'node:assert/strict'
import { test } from 'node:test'
import { z } from 'zod'
import { isNodeId, nodeId, seededRandom } from '../../../../src/common/index.ts'
import type { LeaderCommand } from '../../../../src/swarm/leadership/commands.ts'
import { LeaderDuties } from '../../../../src/swarm/leadership/leader-duties.ts'
import type { CoordinationEffect } from '../../../../src/swarm/leadership/messages.ts'
import { foundingState } from '../../../../src/swarm/leadership/moves.ts'
import { isHistoryId, isMemberId, newHistory, newMember } from '../../../../src/swarm/leadership/cluster-history.ts'
import { Peers } from '../../../../src/swarm/leadership/peers.ts'
import { GroupMember } from '../../../../src/swarm/leadership/group-member.ts'
import { type Entry, timings } from '../../../../src/swarm/raft/index.ts'
import { decode, encode } from '../../../../src/swarm/requests/index.ts'

/*
 * The entries of wire version 1, with their limits. They are copied, so that changes of the product's schema do not
 * change them: a released node disconnects a peer that sends any other entry.
 */
const KEY_MAX = 80
const member = z.string().refine(isMemberId)
const lineage = z.string().refine(isHistoryId)
const node = z.string().refine(isNodeId)
const count = z.int().nonnegative()
const topic = z.string().regex(/^[a-z0-9][a-z0-9.+#-]{0,39}$/)
const key = z.string().max(80)
const value = z.string().max(8 * 1024)
const setting = z.strictObject({ value: value.nullable(), at: count, lineage, version: count, by: node })
const horizon = { stamp: count, sum: z.string().max(80) }
const Released = z.discriminatedUnion('do', [
  z.strictObject({
    do: z.literal('enrol'),
    member,
    node,
    name: z.string().max(63),
    role: z.enum(['auto', 'leader', 'backup', 'worker', 'gateway']),
    topics: z.array(topic).max(16),
    floor: count,
  }),
  z.strictObject({ do: z.literal('drop'), member }),
  z.strictObject({
    do: z.literal('set'),
    key,
    value: value.nullable(),
    expect: z.string().max(40).nullable(),
    at: count,
    by: node,
  }),
  z.strictObject({ do: z.literal('drain'), node, on: z.boolean() }),
  z.strictObject({ do: z.literal('ban'), node }),
  z.strictObject({
    do: z.literal('redeem'),
    ticket: z.string().max(32),
    node,
    uses: count,
    until: count,
    at: count,
  }),
  z.strictObject({ do: z.literal('horizon'), ...horizon }),
  z.strictObject({ do: z.literal('specialise'), table: z.record(topic, z.array(node).max(64)) }),
  z.strictObject({ do: z.literal('assign'), job: topic, node: node.nullable() }),
  z.strictObject({ do: z.literal('mature') }),
  z.strictObject({
    do: z.literal('freeze'),
    to: z.strictObject({ mature: z.boolean(), root: lineage, depth: count, id: lineage }),
  }),
  z.strictObject({
    do: z.literal('absorb'),
    legacy: z.strictObject({
      lineage,
      index: count,
      gen: count,
      settings: z.record(key, setting),
      bans: z.array(node).max(10_000),
      tickets: z
        .record(z.string().max(32), z.strictObject({ nodes: z.array(node).max(1_000), until: count }))
        .optional(),
      horizon: z.strictObject(horizon).optional(),
    }),
    final: z.boolean(),
  }),
])

const random = seededRandom(1)
/** As long as the id of a real key. */
const a = nodeId(`12D3KooW${'a'.repeat(44)}`)
const b = nodeId(`12D3KooW${'b'.repeat(44)}`)
const home = newHistory(a, null, random)
const self = { self: a, name: 'a', role: 'auto', topics: [] } as const

/** One command of each kind, with every field it may have. */
const commands: { readonly [Kind in LeaderCommand['do']]: Extract<LeaderCommand, { do: Kind }> } = {
  enrol: {
    do: 'enrol',
    member: newMember(b, random),
    node: b,
    name: 'b',
    role: 'backup',
    topics: ['rust'],
    floor: 1,
  },
  drop: { do: 'drop', member: newMember(b, random) },
  set: { do: 'set', key: 'x.a', value: '1', expect: '0', at: 1, by: a },
  drain: { do: 'drain', node: b, on: true },
  ban: { do: 'ban', node: b },
  redeem: { do: 'redeem', ticket: 't'.repeat(16), node: b, uses: 1, until: 2, at: 1 },
  horizon: { do: 'horizon', stamp: 1, sum: 's' },
  specialise: { do: 'specialise', table: { rust: [b] } },
  assign: { do: 'assign', job: 'audit', node: b },
  mature: { do: 'mature' },
  freeze: { do: 'freeze', to: { mature: false, root: home.id, depth: 0, id: home.id } },
  absorb: {
    do: 'absorb',
    legacy: {
      lineage: home.id,
      index: 1,
      gen: 1,
      settings: { 'x.a': { value: '1', at: 1, lineage: home.id, version: 1, by: a } },
      bans: [b],
      tickets: { t: { nodes: [b], until: 2 } },
      horizon: { stamp: 1, sum: 's' },
    },
    final: true,
  },
}

/** The only voter of its swarm, with its writes. */
function started(keep: readonly Entry[] = []) {
  const written: Entry[] = []
  const stuck: string[] = []
  const nothing = (): void => {}
  const state = foundingState(self, null, random)
  const seat = new GroupMember(
    {
      generation: 1,
      timing: timings.lan,
      patience: () => 0,
      random,
      emit: (effect: CoordinationEffect) => {
        if (effect.do === 'write') written.push(...(effect.batch.entries ?? []))
      },
      applied: nothing,
      roleChanged: nothing,
      voted: nothing,
      read: nothing,
      stuck: (why) => stuck.push(why),
    },
    { ...state, entries: keep },
  )
  const settle = (): void => {
    for (let id = 1; id <= 8; id++) seat.written(id)
  }
  seat.campaign()
  settle()
  return { seat, written, settle, stuck }
}

function leading(keep: readonly Entry[] = []) {
  const group = started(keep)
  assert.ok(group.seat.isLeading)
  return group
}

test('a released node can read every kind of proposed entry', () => {
  const { seat, written } = leading()
  for (const [kind, command] of Object.entries(commands)) assert.ok(seat.propose(`${kind} 1`, command), kind)
  const proposed = written.flatMap(({ body }) => (body.kind === 'data' ? [JSON.parse(body.data) as unknown] : []))
  assert.equal(proposed.length, Object.keys(commands).length)
  for (const command of proposed) assert.deepEqual(Released.parse(command), command)
})

test('an entry that a released node cannot read is not proposed', () => {
  const { seat, written } = leading()
  const before = written.length
  assert.equal(seat.propose('k'.repeat(KEY_MAX + 1), commands.mature), false)
  assert.equal(seat.propose('k', { ...commands.mature, since: 1 } as LeaderCommand), false)
  assert.equal(written.length, before)
})

test('a node with a changed role is enrolled by an entry that a released node can read', () => {
  const { seat, settle, written } = leading()
  const duties = new LeaderDuties({
    local: seat,
    peers: new Peers(),
    own: () => ({ name: 'a', role: 'backup', topics: [], talents: [], place: null }) as never,
    random,
    healthy: () => true,
    isGuest: () => false,
    emit: () => {},
    stranded: () => {},
  })
  duties.tick()
  settle()
  assert.equal(seat.state.roster[seat.member]?.role, 'backup')
  for (const { body } of written) assert.ok(body.kind !== 'data' || body.key.length <= KEY_MAX, JSON.stringify(body))
})

test('a longer key that 0.1.0 stored is read and passed on in a readable form', () => {
  const long = `enrol ${newMember(b, random)} 12345678`
  const entry: Entry = {
    index: 2,
    term: 1,
    body: { kind: 'data', key: long, data: JSON.stringify(commands.mature) },
  }
  const { seat } = leading([entry])
  const [kept] = seat.raft.log.slice(2, 2, 2)
  assert.ok(kept?.body.kind === 'data' && long.startsWith(kept.body.key) && kept.body.key.length === KEY_MAX)
  assert.ok(seat.state.mature)
  const fetched = { kind: 'fetched', lineage: home.id, from: 1, entries: [kept], whole: null } as const
  const received = decode(encode(fetched as never))
  assert.ok(received.ok && received.value.kind === 'fetched')
  assert.deepEqual(received.value.entries, [kept])
})

test('a node that restarts with an entry of a newer version in its log asks to be updated', () => {
  const entry: Entry = { index: 2, term: 1, body: { kind: 'data', key: 'k', data: '{"do":"something-new"}' } }
  assert.match(started([entry]).stuck.join(), /entry 2 .* newer version of mcp-swarm: update this node/)
})
