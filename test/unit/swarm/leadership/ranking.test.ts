import assert from 'node:assert/strict'
import { test } from 'node:test'
import { electionDelayOf } from '../../../../src/swarm/leadership/autopilot.ts'
import type { SwarmState } from '../../../../src/swarm/leadership/state.ts'
import type { Role } from '../../../../src/swarm/membership/index.ts'
import type { MemberId } from '../../../../src/swarm/raft/index.ts'

const group = (roles: Readonly<Record<string, Role>>): [MemberId[], SwarmState['roster']] => [
  Object.keys(roles) as MemberId[],
  Object.fromEntries(
    Object.entries(roles).map(([member, role]) => [member, { member, role }]),
  ) as unknown as SwarmState['roster'],
]
const patience = (self: string, roles: Readonly<Record<string, Role>>): number =>
  electionDelayOf(self as MemberId, 'auto', ...group(roles))

test('equal voters do not wait for each other', () => {
  assert.equal(patience('a', { a: 'auto', b: 'auto', c: 'auto' }), 0)
})

test('a less preferred voter waits longer, up to 0.3 s', () => {
  const roles = { a: 'leader', b: 'backup', c: 'auto', d: 'gateway' } as const
  assert.deepEqual(
    Object.keys(roles).map((self) => patience(self, roles)),
    [0, 6, 15, 27],
  )
})

test('a preferred member without a vote delays no election', () => {
  const [, roster] = group({ a: 'auto', b: 'auto', c: 'auto', d: 'leader' })
  assert.equal(electionDelayOf('a' as MemberId, 'auto', ['a', 'b', 'c'] as MemberId[], roster), 0)
})

test('a member that is not enrolled here yet uses its own role', () => {
  const [voters, roster] = group({ a: 'leader' })
  assert.equal(electionDelayOf('b' as MemberId, 'backup', voters, roster), 6)
})
