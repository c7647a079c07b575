import assert from 'node:assert/strict'
import { test } from 'node:test'
import { nodeId, seededRandom } from '../../../../src/common/index.ts'
import { Coordinator } from '../../../../src/swarm/leadership/coordinator.ts'
import { founderMove, foundingState, JoinProcess } from '../../../../src/swarm/leadership/moves.ts'
import type { CoordinationMessage, GroupPosition } from '../../../../src/swarm/leadership/messages.ts'
import { Peers } from '../../../../src/swarm/leadership/peers.ts'
import { GroupMember } from '../../../../src/swarm/leadership/group-member.ts'
import type { SwarmState } from '../../../../src/swarm/leadership/state.ts'
import { timings } from '../../../../src/swarm/raft/index.ts'

const random = seededRandom(1)
const self = { self: nodeId('a'), name: 'a', role: 'auto', topics: [] } as const

function seatAt(gen: number): GroupMember {
  const state = foundingState(self, null, random)
  const data = { ...(JSON.parse(state.snapshot.data) as SwarmState), gen }
  const nothing = (): void => {}
  return new GroupMember(
    {
      generation: 1,
      timing: timings.lan,
      patience: () => 0,
      random,
      emit: nothing,
      applied: nothing,
      roleChanged: nothing,
      voted: nothing,
      read: nothing,
      stuck: nothing,
    },
    { ...state, snapshot: { ...state.snapshot, data: JSON.stringify(data) } },
  )
}

/** `a` asks to join at `b`, which leads another lineage. */
function asked(dormant: boolean, seat: GroupMember) {
  const there = foundingState({ ...self, self: nodeId('b'), name: 'b' }, null, random)
  const state = JSON.parse(there.snapshot.data) as SwarmState
  const place = { member: there.self, leader: there.self, lineage: state.lineage } as unknown as GroupPosition
  const peers = new Peers()
  peers.up(nodeId('b'))
  peers.heard(nodeId('b'), { role: 'auto', place } as never)
  const joining = new JoinProcess(self, place, dormant, random)
  const message = joining.tick(peers, seat)?.message
  assert.ok(message?.kind === 'join')
  const { config, index, term } = there.snapshot
  const answer = (gen: number): Extract<CoordinationMessage, { kind: 'joined' }> =>
    ({
      kind: 'joined',
      member: message.enrol.member,
      index,
      term,
      config,
      state: JSON.stringify({ ...state, gen }),
    }) as never
  return { joining, message, answer }
}

test('a node moves only above the generation that it obeys when the answer arrives', () => {
  const { answer, joining, message } = asked(false, seatAt(1))
  assert.equal(message.floor, 1)
  // Meanwhile its own lineage absorbed another one.
  assert.equal(joining.accept(answer(2), seatAt(2)), null)
  assert.ok(joining.accept(answer(3), seatAt(2)))
})

test('a node that is no member accepts the offered place', () => {
  const { answer, joining } = asked(false, seatAt(1))
  assert.ok(joining.accept(answer(1), null))
})

test('decisions of its own history after the request are not lost', () => {
  const seat = seatAt(1)
  const { answer, joining, message } = asked(true, seat)
  assert.equal(message.legacy?.index, seat.raft.log.last)
  seat.campaign()
  seat.written(1)
  assert.ok(seat.raft.log.last > (message.legacy?.index ?? 0), 'it leads, and began its term')
  assert.equal(joining.accept(answer(5), seat), null)
})

test('a node that was admitted waits for its slow swarm before it founds a history', () => {
  const peers = new Peers()
  const moveAt = (age: number, wasAdmitted: boolean): string | undefined =>
    founderMove({ ...self, wasAdmitted }, 'lot', peers, age, 50)?.kind
  assert.equal(moveAt(500, false), 'found')
  assert.equal(moveAt(500, true), undefined)
  // The peer is connected, but its presence message has not arrived.
  peers.up(nodeId('b'))
  assert.equal(moveAt(500, true), undefined)
  assert.equal(moveAt(1_500, true), 'found')
})

test('an admitted node that is cut off founds a history only by a recovery or with a backup', () => {
  const parts = {
    ...self,
    timing: timings.lan,
    clock: { now: () => 0 },
    random,
    uptime: () => 0,
    healthy: () => true,
  }
  const started = (isRestored: boolean): Coordinator =>
    new Coordinator({ ...parts, found: { kind: 'nothing' }, rights: {} as never, wasAdmitted: true, isRestored })
  const founds = (effects: readonly { do: string }[]): boolean => effects.some((one) => one.do === 'create')
  const node = started(false)
  assert.ok(!founds(node.tick(2_000)))
  assert.ok(!founds(node.recover(true).effects))
  assert.ok(founds(node.recover().effects))
  assert.ok(founds(started(true).tick(2_000)))
})
