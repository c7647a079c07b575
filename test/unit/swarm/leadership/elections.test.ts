import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Elections } from '../../../../src/swarm/leadership/elections.ts'

const follower = (term: number, leader: string | null) => ({ role: 'follower', term, leader, own: false }) as const
const turn = (role: 'pre-candidate' | 'candidate' | 'leader', term: number) =>
  ({ role, term, leader: role === 'leader' ? 'me' : null, own: role === 'leader' }) as const

test('an election is logged step by step, and counted', () => {
  const seen = new Elections()
  const reported = [
    seen.roleChanged(follower(1, 'ana')),
    seen.roleChanged(follower(1, null)),
    seen.roleChanged(turn('pre-candidate', 1)),
    seen.roleChanged(turn('candidate', 2)),
    seen.roleChanged(turn('leader', 2)),
    seen.roleChanged(follower(3, null)),
    seen.voted(3, false, 'bob'),
    seen.roleChanged(follower(3, 'bob')),
  ]
  assert.deepEqual(
    reported.map((one) => one && `${one.level}: ${one.text}`),
    [
      'info: election: follows ana in term 1',
      'debug: no leader in term 1',
      'info: election: no leader, asks for votes in term 2',
      'info: election: candidate of term 2',
      'info: election: leads term 2',
      'info: no longer leads (term 3)',
      'info: election: votes for bob in term 3',
      'info: election: follows bob in term 3',
    ],
  )
  assert.deepEqual(seen.counts, { started: 1, won: 1, seen: 2 })
})

test('repeated failed elections do not fill the log', () => {
  const seen = new Elections()
  const levels = [1, 2, 3].map(() => {
    const reported = seen.roleChanged(turn('pre-candidate', 4))
    seen.roleChanged(follower(4, null))
    return reported?.level
  })
  assert.deepEqual(levels, ['info', 'debug', 'debug'])
  seen.roleChanged(follower(5, 'ana'))
  assert.equal(
    seen.roleChanged(turn('pre-candidate', 5))?.level,
    'info',
    'it is reported again once there has been a leader',
  )
})

test('the same leader of the same term is logged once', () => {
  const seen = new Elections()
  assert.ok(seen.observed('ana', 1))
  assert.equal(seen.observed('ana', 1), null)
  assert.equal(seen.roleChanged(follower(1, 'ana')), null)
  assert.ok(seen.observed('ana', 2))
  assert.equal(seen.counts.seen, 2)
})

test('a candidature includes the vote for itself', () => {
  assert.equal(new Elections().voted(1, true, 'me'), null)
})
