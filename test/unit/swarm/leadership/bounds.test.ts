import assert from 'node:assert/strict'
import { test } from 'node:test'
import { FRAME_BYTES_MAX, nodeId, seededRandom } from '../../../../src/common/index.ts'
import { newHistory, newMember } from '../../../../src/swarm/leadership/cluster-history.ts'
import {
  DECISIONS_MAX,
  DOCUMENT_BYTES_MAX,
  DOCUMENTS_FRAME_BYTES_MAX,
  DOCUMENTS_GONE_MAX,
  DOCUMENTS_MAX,
  frameBytes,
  SETTINGS_FRAME_BYTES_MAX,
  SETTINGS_MAX,
} from '../../../../src/swarm/leadership/commands.ts'
import {
  apply,
  BANS_MAX,
  DROPPED_MAX,
  ENTERED_MAX,
  genesis,
  ROSTER_MAX,
  type SwarmState,
  TICKETS_MAX,
} from '../../../../src/swarm/leadership/state.ts'
import { decode, encode } from '../../../../src/swarm/requests/index.ts'
import { longTest } from '../../../support/effort.ts'

/** The largest allowed state, with ids of real length and text that JSON must escape. */
function fullest(): SwarmState {
  const random = seededRandom(1)
  const id = (index: number): ReturnType<typeof nodeId> => nodeId(`12D3KooW${String(index).padStart(44, 'x')}`)
  const state = genesis(newHistory(id(0), null, random), 1, null)
  let index = 1
  const run = (command: Parameters<typeof apply>[2]): void => {
    index += 1
    apply(state, `${command.do} ${index} ${'k'.repeat(30)} @1800000000000`, command, { index, term: 1 })
  }
  for (let member = 0; member < ROSTER_MAX; member++)
    run({
      do: 'enrol',
      member: newMember(id(member), random),
      node: id(member),
      name: `node-${member}-${'n'.repeat(50)}`,
      role: 'auto',
      topics: [],
      floor: 0,
    })
  // A quote inside three levels of text takes eight bytes.
  const quoted = (bytes: number): string => `"${'\\"'.repeat((bytes >> 3) - 3)}"`
  for (let setting = 0; setting < SETTINGS_MAX; setting++)
    run({
      do: 'set',
      key: `x.${'s'.repeat(60)}${setting}`,
      value: quoted(SETTINGS_FRAME_BYTES_MAX / SETTINGS_MAX),
      expect: null,
      at: 1_800_000_000_000,
      by: id(setting),
    })
  for (let document = 0; document < DOCUMENTS_MAX; document++)
    run({
      do: 'set',
      key: `personality.p${document}`,
      value: quoted(DOCUMENTS_FRAME_BYTES_MAX / DOCUMENTS_MAX),
      expect: null,
      at: 1_800_000_000_000,
      by: id(document),
    })
  for (let ban = 0; ban < BANS_MAX; ban++) run({ do: 'ban', node: id(100_000 + ban) })
  for (let left = 0; left <= DROPPED_MAX; left++) run({ do: 'drop', member: newMember(id(200_000 + left), random) })
  for (let entry = 0; entry < ENTERED_MAX; entry++) {
    const ticket = `t${'i'.repeat(14)}${entry % TICKETS_MAX}`
    run({ do: 'redeem', ticket, node: id(entry), uses: 256, until: 1_900_000_000_000, at: 1_800_000_000_000 })
  }
  return state
}

longTest('the largest state fits one frame, and is read unchanged', () => {
  const full = fullest()
  assert.equal(Object.keys(full.settings).length, SETTINGS_MAX + DOCUMENTS_MAX)
  assert.equal(full.dropped?.length, DROPPED_MAX)
  assert.equal(full.decided?.length, DECISIONS_MAX)
  const state = JSON.stringify(full)
  const config = { voters: [], outgoing: [], learners: [], learnersNext: [] }
  const member = newMember(nodeId('12D3KooWx'), seededRandom(2))
  const message = { kind: 'joined', member, index: 2_000, term: 3, config, state } as const
  const frame = encode(message)
  assert.ok(frame.length <= FRAME_BYTES_MAX, `${frame.length} bytes`)
  assert.deepEqual(decode(frame), { ok: true, value: message })
})

longTest('a full member list refuses the next member, and full settings the next setting', () => {
  const state = fullest()
  const random = seededRandom(3)
  const enrol = {
    do: 'enrol',
    member: newMember(nodeId('z'), random),
    node: nodeId('z'),
    name: 'z',
    role: 'auto',
  } as const
  assert.deepEqual(apply(state, 'one more', { ...enrol, topics: [], floor: 0 }, { index: 9_000, term: 1 }), {
    ok: false,
    why: 'full',
  })
  const set = { do: 'set', key: 'x.more', value: '1', expect: null, at: 1, by: nodeId('z') } as const
  assert.deepEqual(
    apply(state, 'one more document', { ...set, key: 'personality.more' }, { index: 9_002, term: 1 }),
    { ok: false, why: 'full' },
  )
  assert.deepEqual(apply(state, 'one more setting', set, { index: 9_001, term: 1 }), { ok: false, why: 'full' })
})

test('documents count by their size in a frame, and deleted ones do not count', () => {
  const state = genesis(newHistory(nodeId('z'), null, seededRandom(4)), 1, null)
  let index = 0
  const set = (key: string, value: string | null): ReturnType<typeof apply> =>
    apply(
      state,
      `set ${(index += 1)}`,
      { do: 'set', key, value, expect: null, at: index, by: nodeId('z') },
      { index, term: 1 },
    )
  const full = { ok: false, why: 'full' }
  const large = JSON.stringify('a'.repeat(DOCUMENT_BYTES_MAX - 2))
  const fit = Math.floor(DOCUMENTS_FRAME_BYTES_MAX / frameBytes(large))
  for (let one = 0; one < fit; one++) assert.equal(set(`personality.p${one}`, large).ok, true)
  assert.deepEqual(set('personality.more', large), full)
  assert.equal(set('personality.p0', JSON.stringify('b'.repeat(8_000))).ok, true)
  assert.equal(set('x.other', '1').ok, true)
  for (let one = 0; one < fit; one++) assert.equal(set(`personality.p${one}`, null).ok, true)
  for (let one = 0; one < 3 * DOCUMENTS_GONE_MAX; one++) {
    assert.equal(set(`personality.q${one}`, '1').ok, true)
    assert.equal(set(`personality.q${one}`, null).ok, true)
  }
  assert.ok(Object.keys(state.settings).length <= DOCUMENTS_GONE_MAX + 1)
})
