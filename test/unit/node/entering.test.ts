import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setImmediate } from 'node:timers/promises'
import {
  type Admission,
  JOIN_REQUEST_VERSION,
  type JoinRequest,
  SAME_SWARM,
  words,
} from '../../../src/swarm/admission/index.ts'
import { Config } from '../../../src/node/config/index.ts'
import { makeDirectory, nodePaths, statePaths } from '../../../src/common/files/index.ts'
import type { SendJoinRequest } from '../../../src/node/join-client.ts'
import { SwarmEntry } from '../../../src/node/swarm-entry.ts'
import { currentSwarm, openMembership } from '../../../src/node/membership.ts'
import { createIdentity, generateNodeKey, type JoinToken, type NodeKey } from '../../../src/swarm/network/index.ts'
import { scratch } from '../../support/swarm.ts'
import { storeDecisions, TestSwarm } from '../../support/test-swarm.ts'

/*
 * Any program may answer a machine that wants to join. These tests check which answers it accepts, with real
 * certificates and files.
 */

const clock = { now: () => Date.now() }
const refusal = (why: string): string => JSON.stringify({ is: 'refused', why })

/** A swarm of another user, and the node of it that is asked. */
class Door {
  readonly home = new TestSwarm()
  readonly admission: Admission = this.home.admission(generateNodeKey())
  asked = 0

  answer(who: NodeKey, request: string): string {
    this.asked += 1
    let answer = ''
    const effects = this.admission.handleJoinRequest(
      who.self,
      '/ip4/10.0.0.2/tcp/1',
      JSON.parse(request),
      (reply) => (answer = JSON.stringify(reply)),
    )
    storeDecisions(effects)
    return answer
  }
  approve(): void {
    assert.ok(this.admission.approve('bert', null, 'owner').result.ok)
  }
}

function joining(
  doors: Readonly<Record<string, Door>>,
  join: readonly string[] = [],
  token: JoinToken | null = null,
  admission: Config['admission'] = 'approve',
) {
  const state = statePaths({}, scratch())
  const paths = nodePaths(state, 'bert')
  makeDirectory(paths.dir)
  const key = generateNodeKey()
  const config = Config.parse({ admission, discovery: { bootstrap: join } })
  const sendJoinRequest: SendJoinRequest = async (who, address, request) => {
    if (address === 'self') return { ok: true, peer: key.self, answer: refusal(SAME_SWARM) }
    const door = doors[address]
    if (!door) return { ok: false, why: 'no program listens there' }
    return { ok: true, peer: door.admission.certificate.node, answer: door.answer(who, request) }
  }
  const remarks: string[] = []
  const begin = (): SwarmEntry =>
    new SwarmEntry({
      state,
      paths,
      key,
      name: 'bert',
      version: '1',
      config,
      role: 'auto',
      clock,
      token,
      hostsAt: async (name) => (name === 'all' ? Object.keys(doors) : [name]),
      sendJoinRequest,
      remark: (_level, text) => remarks.push(text),
    })
  const entering = begin()
  const founded = openMembership({ state, paths, key, name: 'bert', role: 'auto', clock })
  return {
    begin,
    state,
    entering,
    key,
    remarks,
    founded: founded.swarm,
    swarm: () => currentSwarm(state),
    ways: () => openMembership({ state, paths, key, name: 'bert', role: 'auto', clock }).ways,
  }
}

/** Asks these addresses as if the swarms there had been discovered. Each round is one run of the timer. */
const ask = (entering: SwarmEntry, targets: readonly string[]): Promise<boolean> =>
  entering.client.ask(targets, null, false)

test('a node joins the swarm whose words it showed, after approval', async () => {
  const a = new Door()
  const { entering, key, swarm, founded } = joining({ a })
  assert.equal(await ask(entering, ['a']), false)
  assert.equal(entering.waiting?.words, words(a.home.root.self, key.self))
  assert.equal(swarm(), founded)
  a.approve()
  assert.equal(await ask(entering, ['a']), true)
  assert.equal(swarm(), a.home.root.self)
})

test('a node does not join a swarm that admits it without being asked', async () => {
  const eager = new Door()
  const open = eager.home.admission(generateNodeKey(), { policy: 'open' })
  Object.defineProperty(eager, 'admission', { value: open })
  const { entering, remarks, swarm, founded } = joining({ eager, other: eager })
  assert.equal(await ask(entering, ['eager', 'other']), false)
  assert.equal(swarm(), founded)
  assert.equal(remarks.length, 1, 'one warning for all addresses of the swarm')
  assert.match(remarks.join(), /admits every machine.*mcp-swarm restart --name bert --state-dir \S+ --join eager$/)
})

test('the suggested --join has an IPv6 address in brackets', async () => {
  const [address, eager] = ['/ip6/fd00::1/tcp/7801', new Door()]
  Object.defineProperty(eager, 'admission', { value: eager.home.admission(generateNodeKey(), { policy: 'open' }) })
  const { entering, remarks } = joining({ [address]: eager })
  await ask(entering, [address])
  assert.match(remarks.join(), /--join \[fd00::1\]:7801$/)
})

test('if two swarms answer as one, it joins neither', async () => {
  const [right, wrong] = [new Door(), new Door()]
  const { entering, key, remarks, swarm, founded } = joining({ right, wrong })
  await ask(entering, ['right', 'wrong'])
  assert.equal(entering.waiting?.words, words(right.home.root.self, key.self), 'the first words stay')
  right.approve()
  wrong.approve()
  assert.equal(await ask(entering, ['wrong', 'right']), false)
  assert.equal(swarm(), founded)
  assert.ok(remarks.some((text) => /two swarms answer here/.test(text)))
})

test('a swarm with other words cannot admit it', async () => {
  const [right, thief] = [new Door(), new Door()]
  const { entering, key, swarm, founded } = joining({ right, thief })
  await ask(entering, ['right'])
  // It answers with the words of the right swarm, and then presents its own certificate.
  const request: JoinRequest = {
    v: JOIN_REQUEST_VERSION,
    swarm: null,
    of: null,
    name: 'bert',
    role: 'auto',
    version: '1',
    ticket: null,
  }
  thief.answer(key, JSON.stringify(request))
  thief.approve()
  assert.equal(await ask(entering, ['thief']), false)
  assert.equal(swarm(), founded)
})

test('a named address is asked before the node starts, and can admit it at once', async () => {
  const a = new Door()
  Object.defineProperty(a, 'admission', { value: a.home.admission(generateNodeKey(), { policy: 'open' }) })
  const { entering, swarm } = joining({ '10.0.0.1:7801': a }, ['10.0.0.1:7801'])
  await entering.first()
  assert.equal(swarm(), a.home.root.self)
})

for (const list of [['a', 'self', 'b'], ['all']])
  test(`only the first swarm at ${list.join()} lists the request, until its node joins another`, async () => {
    const [a, b] = [new Door(), new Door()]
    const { entering, key, remarks, swarm } = joining({ a, b }, list)
    await entering.first()
    assert.match(remarks.join('\n'), /On a: mcp-swarm nodes approve/)
    assert.deepEqual([a.admission.pending().length, b.admission.pending().length], [1, 0])
    assert.match(entering.waiting?.answer ?? '', /asks only swarm \w+ at a,/)
    a.answer = (who, request) => b.answer(who, request)
    await entering.client.ask(list, null, true)
    assert.equal(entering.waiting?.words, words(b.home.root.self, key.self))
    b.approve()
    await entering.client.ask(list, null, true)
    assert.equal(swarm(), b.home.root.self)
  })

test('another node at the same address does not change the words', async () => {
  const doors = { a: new Door() }
  const { entering } = joining(doors, ['a'])
  await entering.first()
  const shown = entering.waiting?.words
  doors.a = new Door()
  await entering.client.ask(['a'], null, true)
  assert.equal(entering.waiting?.words, shown)
  assert.match(entering.waiting?.answer ?? '', /mcp-swarm token new/)
})

test('an open node prefers a swarm of several machines to an earlier address', async () => {
  const [lone, team] = [new Door(), new Door()]
  for (const door of [lone, team])
    Object.defineProperty(door, 'admission', { value: door.home.admission(generateNodeKey(), { policy: 'open' }) })
  const answer = lone.answer.bind(lone)
  lone.answer = (who, request) => (request.includes('unlessAlone') ? refusal('any reason') : answer(who, request))
  for (const [other, joined] of [
    ['team', team],
    ['dead', lone],
  ] as const) {
    const { entering, swarm } = joining({ lone, team }, ['lone', other], null, 'open')
    await entering.first()
    assert.equal(swarm(), joined.home.root.self)
  }
})

test('a node approved while it was stopped joins at its next start', async () => {
  const [a, other] = [new Door(), new Door()]
  const { begin, entering, swarm } = joining({ a, other })
  await ask(entering, ['a'])
  a.approve()
  const again = begin()
  assert.equal(await ask(again, ['other']), false)
  const third = begin()
  assert.equal(await ask(third, ['a']), true)
  assert.equal(swarm(), a.home.root.self)
})

test('if the named node may not admit, the others of its swarm are asked', async () => {
  const a = new Door()
  const worker = new Door()
  Object.defineProperty(worker, 'admission', {
    value: a.home.admission(generateNodeKey(), { kept: a.home.kept(generateNodeKey(), { roles: ['worker'] }) }),
  })
  const { entering, key, remarks, swarm } = joining({ worker, a })
  const round = (): Promise<boolean> => entering.client.ask(['worker'], null, true, ['a'])
  assert.equal(await round(), false)
  assert.equal(entering.waiting?.words, words(a.home.root.self, key.self))
  assert.ok(!remarks.some((text) => text.includes('does not admit')), 'the user has to do nothing about the worker')
  a.approve()
  assert.equal(await round(), true)
  assert.equal(swarm(), a.home.root.self)

  const alone = joining({ worker })
  assert.equal(await alone.entering.client.ask(['worker'], null, true), false)
  assert.match(alone.remarks.join(), /start a full member/)
})

test('the addresses of --join are kept for later starts, also when another one led to the admission', async () => {
  const door = new Door()
  const { entering, ways } = joining({ '10.0.0.1:7801': door }, ['wss://swarm.example.org'])
  await ask(entering, ['10.0.0.1:7801'])
  door.approve()
  assert.ok(await ask(entering, ['10.0.0.1:7801']))
  assert.deepEqual(ways(), ['10.0.0.1:7801', 'wss://swarm.example.org'])
})

test('a node stops asking an address that leads to its own swarm', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] })
  const pod = new Door()
  const { entering, founded } = joining({ pods: pod }, ['self', 'pods'])
  pod.answer = () => {
    pod.asked += 1
    return JSON.stringify({ is: 'refused', why: SAME_SWARM })
  }
  // Pods with the same swarm key have one owner, so each one counts as alone.
  const authority = { swarm: founded, judge: () => ({ ok: true }) }
  const own = { authority, certificate: { roles: ['auto'] }, founded: 0, isAlone: true } as unknown as Admission
  const node = { isFresh: () => true, addresses: async () => [], unreached: async () => undefined }
  t.after(entering.start(own, node, () => assert.fail('it joined another swarm')))
  for (let round = 0; round < 4; round++) {
    t.mock.timers.tick(3_000)
    await setImmediate()
  }
  assert.equal(entering.waiting, null)
  assert.equal(pod.asked, 1)
})

test('a node that gets knowledge while it waits stops showing the words for an approval', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] })
  const door = new Door()
  const { entering, founded } = joining({ door })
  const authority = { swarm: founded, judge: () => ({ ok: true }) }
  const own = { authority, certificate: { roles: ['auto'] }, founded: 0, isAlone: true } as unknown as Admission
  entering.heard({ tag: 'team', id: door.admission.certificate.node, addresses: ['door'], founded: 0, alone: false })
  let isFresh = true
  const node = { isFresh: () => isFresh, addresses: async () => [], unreached: async () => undefined }
  t.after(entering.start(own, node, () => assert.fail('it joined')))
  for (const isAsking of [true, false]) {
    isFresh = isAsking
    t.mock.timers.tick(3_000)
    await setImmediate()
    assert.deepEqual([Boolean(entering.waiting?.words), Boolean(entering.waiting?.answer)], [isAsking, isAsking])
  }
  assert.match(
    entering.waiting?.waits ?? '',
    /does not join automatically.*mcp-swarm restart --name bert --state-dir/,
  )
})

for (const hasToken of [false, true])
  test(`an expired node asks for approval at its join address${hasToken ? ', despite an expired token' : ''}`, async (t) => {
    t.mock.timers.enable({ apis: ['setTimeout'] })
    const door = new Door()
    const tokenKey = generateNodeKey()
    const maker = door.home.admission(generateNodeKey(), { root: createIdentity(door.home.root) })
    const { result } = maker.ticket(tokenKey.self, { actor: 'owner', roles: ['auto'], ttlMs: 0, uses: 0 })
    assert.ok(result.ok)
    const token = hasToken ? { ticket: result.value, key: tokenKey, addresses: [] } : null
    const { entering, key, state } = joining({ door }, ['door'], token)
    door.home.provision(state.root)
    const own = door.home.admission(key, { kept: door.home.kept(key, { lifeMs: 0 }) })
    const node = { isFresh: () => false, addresses: async () => [], unreached: async () => [] }
    t.after(entering.start(own, node, () => assert.fail('it joined without approval')))
    for (let round = 0; round < 2; round++) {
      t.mock.timers.tick(3_000)
      await setImmediate()
    }
    assert.equal(door.admission.pending().length, 1)
  })

test('an expired node offers its token to a member although another address has refused it', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] })
  const [door, outdated, tokenKey] = [new Door(), new Door(), generateNodeKey()]
  outdated.answer = () =>
    JSON.stringify({ is: 'refused', why: 'the token was not signed by a member that may admit' })
  const maker = door.home.admission(generateNodeKey(), { root: createIdentity(door.home.root) })
  const { result } = maker.ticket(tokenKey.self, { actor: 'owner', roles: ['auto'], ttlMs: 600_000, uses: 0 })
  assert.ok(result.ok)
  const doors: Record<string, Door> = { outdated }
  const { entering, key, state } = joining(doors, [], { ticket: result.value, key: tokenKey, addresses: [] })
  door.home.provision(state.root)
  const own = door.home.admission(key, { kept: door.home.kept(key, { lifeMs: 0 }) })
  const node = { isFresh: () => false, addresses: async () => [['outdated'], ['door']], unreached: async () => [] }
  const entered = t.mock.fn()
  t.after(entering.start(own, node, entered))
  for (let round = 0; round < 2; round++) {
    t.mock.timers.tick(3_000)
    await setImmediate()
    doors['door'] = door
  }
  assert.equal(entered.mock.callCount(), 1)
})
