import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { test } from 'node:test'
import { type KeptSessions, type Principal, Sessions } from '../../../../src/api/access/index.ts'
import { HandClock } from '../../../support/gateway.ts'

const owner: Principal = { actor: 'owner', scopes: ['admin'], keyId: null }

test('a ticket works once, for a minute', () => {
  const clock = new HandClock()
  const sessions = new Sessions(clock, randomBytes, () => true)
  const { ticket } = sessions.issue(owner)
  clock.pass(59_999)
  const begun = sessions.begin(ticket)
  assert.ok(begun)
  assert.equal(begun.principal.actor, 'session of owner')
  assert.equal(sessions.begin(ticket), undefined)
  const late = sessions.issue(owner).ticket
  clock.pass(60_000)
  assert.equal(sessions.begin(late), undefined)
  assert.equal(sessions.begin('x'.repeat(43)), undefined)
})

test('cookie and token work only together', () => {
  const clock = new HandClock()
  const sessions = new Sessions(clock, randomBytes, () => true)
  const [one, two] = [sessions.begin(sessions.issue(owner).ticket), sessions.begin(sessions.issue(owner).ticket)]
  assert.ok(one && two)
  assert.equal(sessions.check(one.cookie, one.token)?.actor, 'session of owner')
  for (const [cookie, token] of [
    [one.cookie, two.token],
    [one.token, one.cookie],
    [one.cookie, ''],
    ['', one.token],
  ] as const)
    assert.equal(sessions.check(cookie, token), undefined)
  sessions.end(two.cookie)
  assert.equal(sessions.check(two.cookie, two.token), undefined)
  clock.pass(12 * 3_600_000)
  assert.equal(sessions.check(one.cookie, one.token), undefined)
})

test('sessions survive a restart, and stored data does not open one', () => {
  const clock = new HandClock()
  const disk: { text: string } = { text: '[]' }
  const open = (): Sessions =>
    new Sessions(clock, randomBytes, () => true, {
      kept: JSON.parse(disk.text),
      keep: (all) => (disk.text = JSON.stringify(all)),
    })
  const begun = open().begin(open().issue(owner).ticket) ?? undefined
  assert.equal(begun, undefined, 'a ticket is for the process that made it')
  const first = open()
  const { cookie = '', token = '' } = first.begin(first.issue(owner).ticket) ?? {}
  assert.equal(open().check(cookie, token)?.actor, 'session of owner')
  assert.ok(!disk.text.includes(cookie) && !disk.text.includes(token))
  open().end(cookie)
  assert.equal(open().check(cookie, token), undefined)
})

test('revoking a key ends its sessions', () => {
  let valid = true
  const sessions = new Sessions(new HandClock(), randomBytes, (id) => id === 'abcdef01' && valid)
  const principal = { ...owner, actor: 'key abcdef01', keyId: 'abcdef01' }
  const begun = sessions.begin(sessions.issue(principal).ticket)
  const { ticket } = sessions.issue(principal)
  assert.ok(begun)
  valid = false
  assert.equal(sessions.check(begun.cookie, begun.token), undefined)
  assert.equal(sessions.begin(ticket), undefined)
})

test('the number of sessions is limited: the oldest end', () => {
  const sessions = new Sessions(new HandClock(), randomBytes, () => true)
  const all = Array.from({ length: 40 }, () => sessions.begin(sessions.issue(owner).ticket))
  const open = all.map((begun) => begun !== undefined && sessions.check(begun.cookie, begun.token) !== undefined)
  assert.deepEqual(
    open,
    all.map((_, n) => n >= 8),
  )
  const tickets = Array.from({ length: 40 }, () => sessions.issue(owner).ticket)
  assert.equal(sessions.begin(tickets[0] ?? ''), undefined)
  assert.ok(sessions.begin(tickets[39] ?? ''))
})

test('malformed stored sessions are dropped, and the others are kept', () => {
  const clock = new HandClock()
  let stored: KeptSessions = []
  const first = new Sessions(clock, randomBytes, () => true, { keep: (all) => (stored = all) })
  const { cookie = '', token = '' } = first.begin(first.issue(owner).ticket) ?? {}
  const actorWith = (kept: unknown): string | undefined =>
    new Sessions(clock, randomBytes, () => true, { kept }).check(cookie, token)?.actor
  const [hash, session] = stored[0] ?? []
  const damaged = [
    { ends: 'never' },
    { tokenHash: 1 },
    { principal: null },
    { principal: { ...owner, scopes: ['x'] } },
  ]
  for (const kept of [
    {},
    7,
    'text',
    [1],
    [null],
    [[hash, null]],
    ...damaged.map((one) => [[hash, { ...session, ...one }]]),
  ])
    assert.equal(actorWith(kept), undefined, JSON.stringify(kept))
  assert.equal(actorWith([null, ...stored]), 'session of owner')
})

test('a session that began while the clock was far ahead ends with its correction', () => {
  const clock = new HandClock()
  const sessions = new Sessions(clock, randomBytes, () => true)
  const { cookie = '', token = '' } = sessions.begin(sessions.issue(owner).ticket) ?? {}
  clock.time -= 60_000
  assert.ok(sessions.check(cookie, token))
  clock.time -= 24 * 3_600_000
  assert.equal(sessions.check(cookie, token), undefined)
})
