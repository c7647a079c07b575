import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { Result } from '../../../../src/common/index.ts'
import { LeaderRequests } from '../../../../src/swarm/leadership/leader-requests.ts'
import type { LeaderReply } from '../../../../src/swarm/leadership/messages.ts'

const DONE: LeaderReply = { outcome: { ok: true, index: 1 }, setting: null }
const read = { do: 'read', setting: 'x.a' } as const

/** One question, and how often it was sent. */
function asked(): { asks: LeaderRequests; put: () => number; results: Result<LeaderReply>[] } {
  const asks = new LeaderRequests()
  const results: Result<LeaderReply>[] = []
  asks.start('k', read, (result) => results.push(result))
  let puts = 0
  return {
    asks,
    results,
    put: () => {
      asks.due(() => (puts += 1) > 0)
      return puts
    },
  }
}

test('the same leader is not asked again before it had time to answer; another one is asked at once', () => {
  const { asks, put } = asked()
  asks.leads('a 1')
  assert.equal(put(), 1)
  asks.leads('a 1')
  assert.equal(put(), 1)
  asks.leads('b 2')
  assert.equal(put(), 2)
})

test('a leader that cannot answer yet is asked again with the next tick', () => {
  const { asks, put, results } = asked()
  put()
  asks.answered('k', null)
  assert.equal(put(), 1)
  asks.tick(() => '')
  assert.equal(put(), 2)
  asks.answered('k', DONE)
  assert.deepEqual(results, [{ ok: true, value: DONE }])
  assert.ok(asks.isEmpty)
})

test('an unanswered request is repeated after 300 ms, and fails after 5 s', () => {
  const { asks, put, results } = asked()
  put()
  for (let tick = 0; tick < 29; tick++) asks.tick(() => '')
  assert.equal(put(), 1)
  asks.tick(() => '')
  assert.equal(put(), 2)
  for (let tick = 30; tick < 500; tick++) asks.tick(() => 'no leader')
  assert.equal(results[0]?.ok, false)
  assert.ok(asks.isEmpty)
})

test('an unconfirmed change fails with what to do while there is no leader, else as late', () => {
  const code = (why: string | null): string => {
    const asks = new LeaderRequests()
    let error = ''
    const command = { do: 'mature' } as const
    asks.start('k', { do: 'command', command }, (result) => {
      if (!result.ok) error = `${result.error.code} ${result.error.why} ${result.error.next}`
    })
    asks.due(() => true)
    for (let tick = 0; tick < 500; tick++)
      asks.tick(
        () => why,
        () => 'ana',
      )
    return error
  }
  assert.match(
    code('no quorum'),
    /^SWARM_UNCONFIRMED no quorum; it may still take effect Wake or start .*recover` on ana/,
  )
  assert.match(code(null), /^SWARM_TIMEOUT /)
})
