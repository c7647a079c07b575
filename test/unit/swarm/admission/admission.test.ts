import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import {
  Admission,
  type AdmissionEffect,
  type JoinReply,
  type JoinRequest,
  proveTicket,
  type SearchSituation,
  SwarmSearch,
  words,
} from '../../../../src/swarm/admission/index.ts'
import { failed, type NodeId, ok, type Result, SwarmError } from '../../../../src/common/index.ts'
import { createIdentity, generateNodeKey, type NodeKey } from '../../../../src/swarm/network/index.ts'
import { BETA_REQUEST } from '../../../sim/admission.ts'
import { storeDecisions, TestSwarm } from '../../../support/test-swarm.ts'

const DAY = 86_400_000

/** A swarm with a settable clock, and a node that may admit others. */
class Office {
  /** The store's answer to a record of a node's standing. */
  stored: Result<void> = ok(undefined)
  now = 1_800_000_000_000
  readonly swarm = new TestSwarm('office', { now: () => this.now })
  readonly key = generateNodeKey()
  readonly admission: Admission

  constructor(over: ConstructorParameters<typeof Admission>[0] | object = {}) {
    this.admission = this.swarm.admission(this.key, over)
  }

  askToJoin(
    who: NodeKey,
    over: Partial<JoinRequest> = {},
    host = '10.0.0.7',
  ): { reply: JoinReply | undefined; effects: readonly AdmissionEffect[] } {
    let reply: JoinReply | undefined
    const request = { ...BETA_REQUEST, ...over }
    const effects = this.admission.handleJoinRequest(
      who.self,
      `/ip4/${host}/tcp/1`,
      request,
      (reported) => (reply = reported),
    )
    return { effects: storeDecisions(effects, this.stored), reply }
  }

  ticket(
    uses: number,
    ttlMs = DAY,
  ): { ticket: JoinRequest['ticket']; key: NodeKey; for: (who: NodeId) => JoinRequest['ticket'] } {
    const key = generateNodeKey()
    const { result } = this.admission.ticket(key.self, { roles: ['worker'], ttlMs, uses, actor: 'owner' })
    assert.ok(result.ok)
    const ticket = result.value
    const prove = (who: NodeId): JoinRequest['ticket'] => ({
      ticket,
      proof: proveTicket(ticket, who, createIdentity(key)),
    })
    return { key, ticket: null, for: prove }
  }
}

const said = (reply: JoinReply | undefined): string =>
  reply === undefined ? 'nothing' : reply.is === 'refused' ? reply.why : reply.is

test('a machine waits until it is approved by name, id or words, and then has a valid certificate', () => {
  for (const by of ['name', 'id', 'words'] as const) {
    const office = new Office()
    const beta = generateNodeKey()
    const first = office.askToJoin(beta)
    assert.equal(said(first.reply), 'pending')
    assert.ok(
      first.effects.some(
        (effect) => effect.do === 'note' && effect.text.includes(words(office.swarm.root.self, beta.self)),
      ),
    )
    assert.equal(office.askToJoin(beta).effects.length, 0, 'reported once')
    const [pending] = office.admission.pending()
    assert.equal(pending?.words, words(office.swarm.root.self, beta.self))
    const name = { name: 'beta', id: beta.self, words: pending?.words ?? '' }[by]
    assert.ok(office.admission.approve(name, null, 'owner').result.ok)
    const { reply } = office.askToJoin(beta)
    assert.ok(reply?.is === 'admitted')
    assert.equal(office.admission.pending().length, 0)
    const judged = office.admission.authority.judge(beta.self, reply.membership.certificate)
    assert.ok(judged.ok)
    assert.equal(reply.membership.mandates?.length, 2, 'it may admit in turn')
  }
})

test('a machine that another member admitted does not wait here', () => {
  const office = new Office()
  const beta = generateNodeKey()
  assert.equal(said(office.askToJoin(beta).reply), 'pending')
  assert.equal(office.admission.pending().length, 1)
  assert.ok(office.admission.judge(beta.self, office.swarm.admission(beta).shown).ok)
  assert.deepEqual(office.admission.pending(), [])
})

test('a machine approved as a worker may not admit others', () => {
  const office = new Office()
  const beta = generateNodeKey()
  office.askToJoin(beta)
  office.admission.approve('beta', 'worker', 'owner')
  const { reply } = office.askToJoin(beta)
  assert.ok(reply?.is === 'admitted')
  assert.deepEqual([reply.membership.certificate.roles, reply.membership.mandates], [['worker'], null])
  assert.match(office.admission.objection(beta.self, 'beta', 'auto') ?? '', /its certificate allows worker/)
  assert.match(office.admission.objection(beta.self, 'gamma', 'worker') ?? '', /its certificate names beta/)
  assert.equal(office.admission.objection(beta.self, 'beta', 'worker'), null)
})

test('machines with the same name are distinguished, ignored ones hidden, blocked ones refused', () => {
  const office = new Office()
  const [one, other] = [generateNodeKey(), generateNodeKey()]
  office.askToJoin(one)
  office.askToJoin(other)
  const twice = office.admission.approve('beta', null, 'owner').result
  assert.ok(!twice.ok && /2 machines called "beta"/.test(twice.error.why))
  assert.ok(office.admission.ignore(one.self).result.ok)
  assert.deepEqual(
    office.admission.pending().map(({ node }) => node),
    [other.self],
  )
  assert.equal(said(office.askToJoin(one).reply), 'pending')
  assert.ok(office.admission.block(other.self, 'owner').result.ok)
  assert.match(said(office.askToJoin(other).reply), /blocked here/)
})

test('a few dozen machines can wait, and those that go away are forgotten', () => {
  const office = new Office()
  for (let count = 0; count < 40; count++) office.askToJoin(generateNodeKey())
  assert.equal(office.admission.pending().length, 8, 'of one address')
  for (let count = 0; count < 40; count++) office.askToJoin(generateNodeKey(), {}, `10.0.1.${count}`)
  assert.equal(office.admission.pending().length, 32)
  assert.match(said(office.askToJoin(generateNodeKey()).reply), /too many machines wait/)
  office.now += 61_000
  assert.equal(said(office.askToJoin(generateNodeKey()).reply), 'pending')
  assert.equal(office.admission.pending().length, 1)
})

test('a token admits its holder with its role, until it expires', () => {
  const office = new Office()
  const [beta, thief] = [generateNodeKey(), generateNodeKey()]
  const token = office.ticket(0)
  assert.match(said(office.askToJoin(beta, { ticket: token.for(beta.self) }).reply), /admits worker, not auto/)
  const { reply } = office.askToJoin(beta, { role: 'worker', ticket: token.for(beta.self) })
  assert.ok(reply?.is === 'admitted' && reply.membership.mandates === null)
  assert.match(
    said(office.askToJoin(thief, { role: 'worker', ticket: token.for(beta.self) }).reply),
    /made for another node/,
  )
  office.now += DAY
  assert.match(said(office.askToJoin(thief, { role: 'worker', ticket: token.for(thief.self) }).reply), /expired/)
})

test('the uses of a token are counted in the swarm', () => {
  const office = new Office()
  const [beta, gamma] = [generateNodeKey(), generateNodeKey()]
  const token = office.ticket(1)
  let heard: JoinReply | undefined
  const request = {
    v: 1,
    swarm: null,
    of: null,
    name: 'beta',
    role: 'worker',
    version: '1',
    ticket: token.for(beta.self),
  }
  const effects = office.admission.handleJoinRequest(beta.self, 'x', request, (reply) => (heard = reply))
  const redeem = effects.find((effect) => effect.do === 'redeem')
  assert.ok(redeem && heard === undefined, 'nothing before the leader has answered')
  assert.deepEqual([redeem.redeem.uses, redeem.redeem.node], [1, beta.self])
  redeem.done({ ok: true, value: undefined })
  storeDecisions(office.admission.tick())
  assert.equal(said(heard), 'admitted')
  assert.ok(office.askToJoin(gamma, { role: 'worker', ticket: token.for(gamma.self) }).reply === undefined)
})

test('a node that may be a guest is not admitted while its standing cannot be stored', () => {
  const office = new Office()
  const [beta, gamma] = [generateNodeKey(), generateNodeKey()]
  const ticket = office.ticket(0).for(gamma.self)
  office.askToJoin(beta)
  assert.ok(office.admission.approve(beta.self, null, 'owner', true).result.ok)
  const replies = (): unknown[] =>
    [office.askToJoin(beta), office.askToJoin(gamma, { role: 'worker', ticket })].map(({ reply }) => reply?.is)
  office.stored = failed(new SwarmError('SWARM_DISK_FULL', 'the disk is full'))
  assert.deepEqual([replies(), replies()].flat(), ['refused', 'refused', 'refused', 'refused'])
  office.stored = ok(undefined)
  assert.deepEqual(replies(), ['admitted', 'admitted'])
})

test('a forged token, or one of a revoked member, admits no node', () => {
  const office = new Office()
  const other = new TestSwarm('elsewhere', office.swarm.clock)
  const beta = generateNodeKey()
  const key = generateNodeKey()
  const foreign = other
    .admission(generateNodeKey())
    .ticket(key.self, { roles: ['auto'], ttlMs: DAY, uses: 0, actor: 'x' })
  assert.ok(foreign.result.ok)
  const proof = proveTicket(foreign.result.value, beta.self, createIdentity(key))
  assert.match(
    said(office.askToJoin(beta, { ticket: { ticket: foreign.result.value, proof } }).reply),
    /another swarm/,
  )
  const relabelled = { ...foreign.result.value, swarm: office.swarm.root.self }
  const again = proveTicket(relabelled, beta.self, createIdentity(key))
  assert.match(
    said(office.askToJoin(beta, { ticket: { ticket: relabelled, proof: again } }).reply),
    /not signed by a member/,
  )
})

test('an invalid join request, or one for another version or swarm, is refused with the reason', async () => {
  const office = new Office()
  const who = generateNodeKey()
  const ask = (request: unknown): string => {
    let reply: JoinReply | undefined
    office.admission.handleJoinRequest(who.self, 'x', request, (reported) => (reply = reported))
    return said(reply)
  }
  assert.match(ask(undefined), /uses version 1 of join requests/)
  assert.match(ask({ v: 0 }), /uses version 1 of join requests/)
  assert.match(ask({ v: 1, role: 'king' }), /cannot be read/)
  assert.match(said(office.askToJoin(who, { swarm: who.self }).reply), /another swarm/)
  await fc.assert(
    fc.property(fc.jsonValue(), (request) => {
      assert.notEqual(ask(request), 'nothing')
    }),
    { numRuns: 500 },
  )
})

test('open admission accepts every request, and writes it to the audit log', () => {
  const office = new Office({ policy: 'open' })
  const { effects, reply } = office.askToJoin(generateNodeKey())
  assert.equal(said(reply), 'admitted')
  assert.ok(
    effects.some(
      (effect) =>
        effect.do === 'audit' &&
        effect.auditEvent.action === 'member-admitted' &&
        /open admission/.test(effect.auditEvent.detail ?? ''),
    ),
  )
})

test('a node that asks again before the reply is admitted once in the audit log', () => {
  const { admission } = new Office({ policy: 'open' })
  const { self } = generateNodeKey()
  const waiting = [1, 2].flatMap(() => admission.handleJoinRequest(self, 'x', BETA_REQUEST, () => {}))
  assert.equal(storeDecisions(waiting).filter((effect) => effect.do === 'audit').length, 1)
})

test('a revocation disconnects the node at once, and reaches offline nodes with the first message', () => {
  const office = new Office()
  const [beta, gamma] = [generateNodeKey(), generateNodeKey()]
  const others = new Map([beta, gamma].map((key) => [key.self, office.swarm.admission(key)]))
  for (const key of [beta, gamma]) {
    assert.ok(office.admission.judge(key.self, others.get(key.self)?.shown ?? '').ok)
    office.admission.up(key.self)
  }
  const { effects, result } = office.admission.revoke(beta.self, false, 'owner')
  assert.ok(result.ok)
  assert.deepEqual(
    effects.filter((effect) => effect.do === 'cut').map((effect) => effect.peer),
    [beta.self],
  )
  assert.ok(!office.admission.judge(beta.self, others.get(beta.self)?.shown ?? '').ok)
  // Gamma learns of it by a message and does the same.
  const there = others.get(gamma.self)
  assert.ok(there)
  there.judge(beta.self, others.get(beta.self)?.shown ?? '')
  there.up(beta.self)
  const reported = effects.flatMap((effect) =>
    effect.do === 'send' && effect.to === gamma.self ? [effect.message] : [],
  )
  const heard = reported.flatMap((message) => there.receive(office.key.self, message))
  assert.deepEqual(
    heard.filter((effect) => effect.do === 'cut').map((effect) => effect.peer),
    [beta.self],
  )
  assert.equal(there.authority.digest, office.admission.authority.digest)
  assert.match(said(office.askToJoin(beta).reply), /was revoked/)
})

test('nodes admitted by a revoked one stay, unless they are revoked too', () => {
  for (const withAdmitted of [false, true]) {
    const office = new Office()
    const [beta, child] = [generateNodeKey(), generateNodeKey()]
    office.askToJoin(beta)
    office.admission.approve('beta', null, 'owner')
    const { reply } = office.askToJoin(beta)
    assert.ok(reply?.is === 'admitted')
    const { certificate, mandates } = reply.membership
    const there = office.swarm.admission(beta, {
      kept: { certificate, mandates, revocations: [], successions: [], blocked: [], known: [] },
    })
    const inside: JoinReply[] = []
    const request = { v: 1, swarm: null, of: null, name: 'child', role: 'auto', version: '1', ticket: null }
    there.handleJoinRequest(child.self, 'x', request, () => {})
    there.approve('child', null, 'owner')
    there.handleJoinRequest(child.self, 'x', request, (reported) => inside.push(reported))
    const [entry] = inside
    assert.ok(entry?.is === 'admitted')
    const entered = entry.membership.certificate
    const shown = JSON.stringify({ v: 1, certificate: entered, successions: [] })
    assert.ok(office.admission.judge(child.self, shown).ok)
    const { effects, result } = office.admission.revoke(beta.self, withAdmitted, 'owner')
    assert.match(JSON.stringify(effects), withAdmitted ? /that stay: 0/ : /that stay: 1/)
    assert.ok(result.ok && result.value.spared.join() === 'child')
    assert.equal(office.admission.judge(child.self, shown).ok, !withAdmitted)
  }
})

test('a certificate is renewed after half its time, by a node that may admit', () => {
  const office = new Office()
  const beta = generateNodeKey()
  const there = office.swarm.admission(beta, { kept: office.swarm.kept(beta, { roles: ['worker'] }) })
  for (const [one, other] of [
    [office.admission, there],
    [there, office.admission],
  ] as const) {
    assert.ok(one.judge(other.certificate.node, other.shown).ok)
    one.up(other.certificate.node)
  }
  const renewed = (): readonly AdmissionEffect[] =>
    there.tick().filter((effect) => effect.do === 'send' && effect.message.kind === 'renew')
  assert.deepEqual(renewed(), [])
  office.now += 46 * DAY
  assert.equal(renewed().length, 1)
  const before = there.certificate
  const answer = office.admission.receive(beta.self, { kind: 'renew' }).find((effect) => effect.do === 'send')
  assert.ok(answer?.do === 'send' && answer.message.kind === 'renewed')
  there.receive(office.key.self, answer.message)
  assert.ok(there.certificate.expires > before.expires)
  assert.deepEqual(there.certificate.roles, ['worker'])
  assert.equal(there.certificate.admitted, before.admitted)
  const [none] = there.receive(office.key.self, { kind: 'renew' })
  assert.ok(none?.do === 'send' && none.message.kind === 'renewed' && none.message.certificate === null)
})

test('a certificate renewed with a clock months ahead is valid once the clock is right', () => {
  for (const root of [null, true]) {
    const office = new Office()
    const { admission, key, swarm } = office
    const one = root ? swarm.admission(key, { root: createIdentity(swarm.root) }) : admission
    const beta = swarm.admission(generateNodeKey())
    office.now += 60 * DAY
    one.tick()
    office.now -= 60 * DAY
    assert.ok(!beta.judge(key.self, one.shown).ok, 'it is dated in the future')
    one.tick()
    assert.ok(beta.judge(key.self, one.shown).ok)
  }
})

test('an expired certificate ends the connection', () => {
  const office = new Office()
  const beta = generateNodeKey()
  const there = office.swarm.admission(beta, { kept: office.swarm.kept(beta, { lifeMs: DAY }) })
  assert.ok(office.admission.judge(beta.self, there.shown).ok)
  office.admission.up(beta.self)
  office.admission.tick()
  office.now += DAY
  const cut = office.admission.tick().find((effect) => effect.do === 'cut')
  assert.ok(cut?.do === 'cut' && /expired/.test(cut.why))
})

test('after a new swarm key, members get new certificates automatically', () => {
  const office = new Office()
  const holder = generateNodeKey()
  const first = office.swarm.admission(holder, { root: createIdentity(office.swarm.root) })
  const beta = generateNodeKey()
  const there = office.swarm.admission(beta, {})
  for (const [one, other] of [
    [first, there],
    [there, first],
  ] as const) {
    assert.ok(one.judge(other.certificate.node, other.shown).ok)
    one.up(other.certificate.node)
  }
  first.tick()
  there.tick()
  assert.ok(!there.rekey(createIdentity(generateNodeKey()), DAY, 'owner').result.ok, 'only where the key is')
  const next = generateNodeKey()
  const { effects, result } = first.rekey(createIdentity(next), DAY, 'owner')
  assert.ok(result.ok)
  for (const effect of effects) if (effect.do === 'send') there.receive(holder.self, effect.message)
  assert.equal(there.authority.root, next.self)
  // The holder of the key renews its own certificate; the other node asks for one.
  first.tick()
  assert.equal(first.certificate.issuer, next.self)
  office.now += 1
  const ask = there.tick().find((effect) => effect.do === 'send' && effect.message.kind === 'renew')
  assert.ok(ask)
  for (const effect of first.receive(beta.self, { kind: 'renew' }))
    if (effect.do === 'send') there.receive(holder.self, effect.message)
  assert.equal(there.certificate.issuer, next.self)
  office.now += 2 * DAY
  assert.ok(first.authority.judge(beta.self, there.certificate).ok)
})

const situation: SearchSituation = {
  tag: 'bbbb',
  founded: 50,
  alone: true,
  fresh: true,
  open: false,
  join: [],
  asked: null,
  token: null,
  restart: 'mcp-swarm restart',
}
const heard = (tag: string, over: object = {}): Parameters<SwarmSearch['heard']>[0] => ({
  tag,
  id: generateNodeKey().self,
  addresses: [`/ip4/10.0.0.1/tcp/${tag.length}`],
  founded: 10,
  alone: false,
  ...over,
})

test('a node without knowledge asks the only swarm near it; others do not', () => {
  const seeking = new SwarmSearch()
  assert.deepEqual(seeking.plan(situation, 0), { targets: [], waits: null })
  seeking.heard(heard('aaaa'), 0)
  assert.equal(seeking.plan(situation, 0).targets.length, 1)
  const knowing = seeking.plan({ ...situation, fresh: false }, 0)
  assert.deepEqual(knowing.targets, [])
  assert.match(knowing.waits ?? '', /swarm aaaa is also on this network.*mcp-swarm restart --join 10\.0\.0\.1:4$/)
  assert.equal(seeking.plan({ ...situation, fresh: false, open: true }, 0).targets.length, 1)
  assert.deepEqual(seeking.plan({ ...situation, alone: false, open: true, join: ['x'] }, 0).targets, [])
  assert.deepEqual(seeking.plan({ ...situation, fresh: false, join: ['10.0.0.9:7801'] }, 0).targets, [
    '10.0.0.9:7801',
  ])
  assert.deepEqual(seeking.plan(situation, 31_000), { targets: [], waits: null }, 'it has gone')
})

test('beside a node that the user names, others of its swarm are known', () => {
  const seeking = new SwarmSearch()
  const [named, other] = ['/ip4/10.0.0.9/tcp/7801', '/ip4/10.0.0.1/tcp/7801']
  seeking.heard(heard('aaaa', { addresses: [named] }), 0)
  seeking.heard(heard('aaaa', { addresses: [other] }), 0)
  seeking.heard(heard('cccc', { addresses: ['/ip4/10.0.0.2/tcp/7801'] }), 0)
  const { others, targets } = seeking.plan({ ...situation, join: ['10.0.0.9:7801'] }, 0)
  assert.deepEqual([targets, others], [['10.0.0.9:7801'], [other]])
})

test('all members of a large swarm are asked in turns, also beside many machines that wait', () => {
  const seeking = new SwarmSearch()
  for (let at = 0; at < 30; at++) seeking.heard(heard(`new${at}`, { alone: true }), 0)
  for (let at = 0; at < 30; at++)
    seeking.heard(heard('aaaa', { addresses: [`/ip4/10.0.0.${at}/tcp/7801`, `/ip6/fd00::${at}/tcp/7801`] }), 0)
  for (const over of [{}, { token: { tag: 'aaaa', addresses: [] } }, { join: ['10.0.0.0:7801'] }]) {
    const plans = [0, 1, 2, 3].map((round) => seeking.plan({ ...situation, ...over }, 0, round))
    assert.ok(plans.every(({ targets }) => targets.length <= 8))
    assert.equal(new Set(plans.flatMap(({ others = [], targets }) => [...targets, ...others])).size, 30)
  }
})

test('the addresses of a token and of the user are asked however many nodes are heard', () => {
  const seeking = new SwarmSearch()
  for (let at = 0; at < 8; at++) seeking.heard(heard('aaaa', { addresses: [`/ip4/10.0.0.${at}/tcp/7801`] }), 0)
  const token = { tag: 'aaaa', addresses: ['/ip4/10.1.0.1/tcp/7801'] }
  const { targets } = seeking.plan({ ...situation, join: ['server:7801'], token }, 0)
  assert.deepEqual(targets.slice(8), ['server:7801', ...token.addresses])
})

test('the younger of two single nodes asks the older one', async () => {
  const of = (own: SearchSituation, other: SearchSituation): number => {
    const seeking = new SwarmSearch()
    seeking.heard(heard(other.tag, { alone: true, founded: other.founded }), 0)
    return seeking.plan(own, 0).targets.length
  }
  await fc.assert(
    fc.property(fc.nat(3), fc.nat(3), (a, b) => {
      const [one, other] = [
        { ...situation, tag: 'aaaa', founded: a },
        { ...situation, tag: 'bbbb', founded: b },
      ]
      assert.equal(of(one, other) + of(other, one), 1)
    }),
  )
})

test('among several swarms the user chooses', () => {
  const seeking = new SwarmSearch()
  seeking.heard(heard('aaaa'), 0)
  seeking.heard(heard('cccc'), 0)
  const { targets, waits } = seeking.plan(situation, 0)
  assert.deepEqual(targets, [])
  assert.match(waits ?? '', /several swarms.*--join/)
})

test('machines that start together ask the one that began first', () => {
  const tags = ['aaaa', 'bbbb', 'cccc', 'dddd']
  const machine = (tag: string): Parameters<SwarmSearch['heard']>[0] =>
    heard(tag, { alone: true, founded: tags.indexOf(tag), addresses: [tag] })
  for (const tag of tags) {
    const seeking = new SwarmSearch()
    for (const other of tags.toReversed()) if (other !== tag) seeking.heard(machine(other), 0)
    const { targets } = seeking.plan({ ...situation, tag, founded: tags.indexOf(tag) }, 0)
    assert.deepEqual(targets, tag === 'aaaa' ? [] : ['aaaa'])
  }
})

test('the node keeps asking the swarm whose words it shows, unless that one waits itself', () => {
  const seeking = new SwarmSearch()
  seeking.heard(heard('cccc', { alone: true, founded: 20, addresses: ['c'] }), 0)
  const asked = { ...situation, asked: 'cccc' }
  assert.deepEqual(seeking.plan(situation, 0).targets, ['c'])
  seeking.heard(heard('aaaa', { alone: true, founded: 10, addresses: ['a'] }), 0)
  seeking.heard(heard('eeee', { addresses: ['e'] }), 0)
  assert.deepEqual(seeking.plan(asked, 0).targets, ['c'])
  seeking.isPending('cccc', 0)
  assert.deepEqual(seeking.plan(asked, 0).targets, ['e'], 'a swarm that people share comes before machines')
})

test('a token leads to its swarm, but not out of a swarm with other members', () => {
  const seeking = new SwarmSearch()
  const token = { tag: 'tttt', addresses: ['/ip4/10.0.0.3/tcp/7801'] }
  assert.deepEqual(seeking.plan({ ...situation, token }, 0).targets, token.addresses)
  assert.deepEqual(seeking.plan({ ...situation, token, tag: 'tttt' }, 0).waits, null)
  const stays = seeking.plan({ ...situation, token, alone: false }, 0)
  assert.deepEqual(stays.targets, [])
  assert.match(stays.waits ?? '', /a machine can be in one swarm only\. To move this machine, see/)
})

test('the four words depend on the machine and the swarm', () => {
  const [swarm, one, other] = [generateNodeKey().self, generateNodeKey().self, generateNodeKey().self]
  assert.match(words(swarm, one), /^[a-z]+( [a-z]+){3}$/)
  assert.equal(words(swarm, one), words(swarm, one))
  assert.notEqual(words(swarm, one), words(swarm, other))
  assert.notEqual(words(swarm, one), words(other, one))
})

test('a node that revokes its admitter stays, with all nodes that it admitted', () => {
  for (const withAdmitted of [false, true]) {
    const office = new Office()
    const [beta, gamma] = [generateNodeKey(), generateNodeKey()]
    office.askToJoin(beta)
    office.admission.approve('beta', null, 'owner')
    const { reply } = office.askToJoin(beta)
    assert.ok(reply?.is === 'admitted')
    const { certificate, mandates } = reply.membership
    const kept = { certificate, mandates, revocations: [], successions: [], blocked: [], known: [] }
    const there = office.swarm.admission(beta, { kept, policy: 'open' })
    const inside: JoinReply[] = []
    const request = { v: 1, swarm: null, of: null, name: 'gamma', role: 'auto', version: '1', ticket: null }
    storeDecisions(there.handleJoinRequest(gamma.self, 'x', request, (reported) => inside.push(reported)))
    const [entry] = inside
    assert.ok(entry?.is === 'admitted')
    assert.ok(there.revoke(office.key.self, withAdmitted, 'owner').result.ok)
    assert.ok(there.authority.judge(beta.self, certificate).ok)
    assert.ok(there.authority.judge(gamma.self, entry.membership.certificate).ok)
    assert.ok(there.mayAdmit)
  }
})

test('a guest cannot admit or revoke, and its earlier revocations count', () => {
  const office = new Office()
  const beta = generateNodeKey()
  const made = office.admission.revoke(beta.self, false, 'owner')
  assert.ok(made.result.ok)
  const revocations = office.admission.authority.trustLists.revocations.slice()
  const seenAs = (guestSince: number | undefined): boolean => {
    const other = office.swarm.admission(generateNodeKey())
    other.heedGuests((node) => (node === office.key.self ? guestSince : undefined))
    other.receive(office.key.self, { kind: 'rolls', revocations, successions: [] })
    return other.isRevoked(beta.self)
  }
  assert.deepEqual([seenAs(undefined), seenAs(office.now - DAY), seenAs(office.now + DAY)], [true, false, true])

  office.admission.heedGuests(() => office.now)
  assert.match(said(office.askToJoin(generateNodeKey()).reply), /may not admit machines/)
  assert.ok(!office.admission.mayAdmit)
  assert.ok(!office.admission.revoke(generateNodeKey().self, false, 'owner').result.ok)
})

test('a node that reaches itself with a join request does not wait for its own approval', () => {
  const office = new Office()
  assert.match(said(office.askToJoin(office.key).reply), /member of this swarm already/)
})
