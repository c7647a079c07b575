import assert from 'node:assert/strict'
import { test } from 'node:test'
import { nodeId, seededRandom } from '../../../../src/common/index.ts'
import { GroupMember } from '../../../../src/swarm/leadership/group-member.ts'
import type { LeaderReply } from '../../../../src/swarm/leadership/messages.ts'
import { foundingState } from '../../../../src/swarm/leadership/moves.ts'
import { Server } from '../../../../src/swarm/leadership/server.ts'
import { timings } from '../../../../src/swarm/raft/index.ts'

/** Returns a function that writes a setting through an only voter, whose disk confirms at once. */
function loneLeader(): (key: string, value: string) => LeaderReply | null {
  const [by, random] = [nodeId('a'), seededRandom(1)]
  const nothing = (): void => {}
  const unsaved: number[] = []
  const member = new GroupMember(
    {
      generation: 1,
      timing: timings.lan,
      patience: () => 0,
      random,
      emit: (effect) => effect.do === 'write' && unsaved.push(effect.id),
      applied: (key, _, outcome) => server.applied(key, outcome),
      roleChanged: nothing,
      voted: nothing,
      read: nothing,
      stuck: nothing,
    },
    foundingState({ self: by, name: 'a', role: 'auto', topics: [] }, null, random),
  )
  const server = new Server(member, () => 1_000)
  const save = (): void => {
    for (let id = unsaved.shift(); id !== undefined; id = unsaved.shift()) member.written(id)
  }
  member.campaign()
  save()
  return (key, value) => {
    let reply: LeaderReply | null = null
    server.command(key, { do: 'set', key: 'x.mode', value, expect: null, at: 0, by }, (given) => (reply = given))
    save()
    return reply
  }
}

test('a retry that arrives after 2,000 later writes does not bring its value back', () => {
  const write = loneLeader()
  const first = write('first', '"old"')
  for (let at = 0; at < 2_000; at++) write(`later ${at}`, '"new"')
  const retried = write('first', '"old"')
  assert.equal(retried?.setting?.value, '"new"')
  assert.deepEqual(retried?.outcome, first?.outcome)
})
