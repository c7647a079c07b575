import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  Admission,
  type AdmissionEffect,
  issue,
  type JoinReply,
  type StoredAdmission,
} from '../../../../src/swarm/admission/index.ts'
import { DAY_MS, nodeId, type NodeId, unwrap } from '../../../../src/common/index.ts'
import { GATE_BYTES_MAX } from '../../../../src/swarm/network/transport.ts'
import { BETA_REQUEST, simSigner } from '../../../sim/admission.ts'
import { storeDecisions } from '../../../support/test-swarm.ts'

const idOf = ({ certificate }: Admission): NodeId => certificate.node

/** Asserts that a text fits a frame of the handshake, which carries it as a JSON string. */
function fitting(text: string): string {
  const bytes = JSON.stringify(text).length
  assert.ok(bytes <= GATE_BYTES_MAX, `${bytes} bytes do not fit the handshake`)
  return text
}

const accepts = (one: Admission, other: Admission): boolean => one.judge(idOf(other), fitting(other.shown)).ok

/** A swarm with ids and signatures of real length. Messages arrive at once. */
class Team {
  now = 1_800_000_000_000
  #ids = 0
  readonly #clock = { now: () => this.now }
  readonly #root = simSigner(this.newId())
  readonly #nodes = new Map<NodeId, Admission>()
  readonly founder: Admission

  constructor() {
    const node = this.newId()
    const member = { node, name: 'founder', roles: ['auto'] as const, owner: node, admitted: this.now }
    const issued = issue(this.#root.self, { signer: this.#root, mandates: [] }, member, this.#clock)
    this.founder = this.#start({ ...issued, revocations: [], successions: [] })
  }

  newId(): NodeId {
    return nodeId(`12D3KooW${String(this.#ids++).padStart(44, 'x')}`)
  }

  join(host: Admission, role = 'auto'): Admission {
    this.now += 1_000
    let reply = undefined as JoinReply | undefined
    storeDecisions(host.handleJoinRequest(this.newId(), 'lan', { ...BETA_REQUEST, role }, (one) => (reply = one)))
    assert.ok(reply?.is === 'admitted', fitting(JSON.stringify(reply)))
    return this.#start(reply.membership)
  }

  connect(one: Admission, ...others: readonly Admission[]): void {
    for (const other of others) {
      assert.ok(accepts(one, other) && accepts(other, one))
      this.perform(one, one.up(idOf(other)))
      this.perform(other, other.up(idOf(one)))
    }
  }

  tick(one: Admission, ms = 60_000): void {
    this.now += ms
    this.perform(one, one.tick())
  }

  perform(from: Admission, effects: readonly AdmissionEffect[]): void {
    for (const effect of effects) {
      if (effect.do !== 'send') continue
      const to = this.#nodes.get(effect.to)
      if (to) this.perform(to, to.receive(idOf(from), effect.message))
    }
  }

  #start(kept: Omit<StoredAdmission, 'blocked' | 'known'>): Admission {
    const admission = new Admission({
      identity: simSigner(kept.certificate.node),
      clock: this.#clock,
      swarm: this.#root.self,
      group: 'g'.repeat(43),
      founded: 1,
      kept: { ...kept, blocked: [], known: [] },
      root: this.#nodes.size === 0 ? this.#root : null,
      policy: 'open',
    })
    this.#nodes.set(idOf(admission), admission)
    return admission
  }
}

test('twenty members each admit the next, although a chain has at most eight delegations', () => {
  const team = new Team()
  const members = [team.founder]
  for (let last = team.founder; members.length < 20; members.unshift(last)) {
    last = team.join(last)
    team.connect(last, ...members)
    for (let tries = 0; tries < members.length; tries++) team.tick(last, 2_000)
    assert.ok(last.mayAdmit)
  }
})

test('a node joins after any number of revocations, and gets the newest at once', () => {
  const team = new Team()
  const host = team.join(team.join(team.founder))
  for (let count = 1; count <= 70; count++) {
    const revoked = team.newId()
    unwrap(host.revoke(revoked, false, 'owner').result)
    assert.ok(team.join(host).isRevoked(revoked))
  }
  const joined = team.join(host)
  team.connect(joined, host)
  assert.equal(joined.authority.digest, host.authority.digest)
})

/** Returns a swarm in which eighty members replaced the lost key while one was offline. */
function appointed() {
  const team = new Team()
  const [maker, offline] = [team.join(team.founder), team.join(team.founder)]
  const voters = Array.from({ length: 79 }, () => team.join(team.founder))
  for (const voter of voters) assert.ok(accepts(offline, voter))
  team.connect(maker, ...voters)
  team.perform(maker, maker.replaceKey(simSigner(team.newId()), DAY_MS, 'owner', unwrap))
  team.tick(maker)
  return { team, maker, offline }
}

test('a node joins after eighty members replaced the key', () => {
  const { maker, team } = appointed()
  team.connect(team.join(maker), maker)
})

test('a member that was offline follows a key that eighty members signed', () => {
  const { maker, offline } = appointed()
  assert.ok(accepts(offline, maker))
})

test('a revocation spares the members behind a node that has since renewed its certificate elsewhere', () => {
  const team = new Team()
  const { founder } = team
  const leaver = team.join(founder)
  const host = team.join(leaver)
  const laptop = team.join(host)
  team.connect(founder, host, laptop)
  team.perform(founder, founder.receive(idOf(host), { kind: 'renew' }))
  unwrap(founder.revoke(idOf(leaver), false, 'owner').result)
  assert.ok(accepts(founder, laptop))
})

test('a revocation spares the present members before a thousand former workers', () => {
  const team = new Team()
  const { founder } = team
  const host = team.join(founder)
  const early = team.join(host, 'worker')
  team.connect(founder, early)
  for (let count = 0; count < 1_000; count++) accepts(founder, team.join(host, 'worker'))
  const late = [team.join(host), team.join(host, 'worker')]
  for (const one of late) accepts(founder, one)
  const { spared } = unwrap(founder.revoke(idOf(host), false, 'owner').result)
  for (const one of [early, ...late]) assert.ok(accepts(founder, one))
  assert.equal(spared.length, 999)
})

test('two thousand former workers displace neither a connected member nor one that may admit', () => {
  const team = new Team()
  const { founder } = team
  const [server, laptop] = [team.join(founder, 'worker'), team.join(founder)]
  team.connect(founder, server)
  for (let count = 0; count < 2_000; count++) team.join(founder, 'worker')
  const { effects } = founder.revoke(idOf(server), false, 'owner')
  assert.ok(effects.some((effect) => effect.do === 'cut' && effect.peer === idOf(server)))
  assert.ok(founder.certificateOf(idOf(laptop)))
  assert.equal(founder.known.length, 2_000)
})

test('a guest asks for a certificate when its own is due, not every member every day', () => {
  const team = new Team()
  const guest = team.join(team.founder)
  guest.heedGuests((node) => (node === idOf(guest) ? 1 : undefined))
  team.connect(guest, ...Array.from({ length: 20 }, () => team.join(team.founder)))
  const certificates = new Set([guest.certificate.sig])
  for (let minute = 0; minute < 30; minute++) {
    team.tick(guest)
    certificates.add(guest.certificate.sig)
  }
  assert.equal(certificates.size, 1)
  team.tick(guest, 46 * DAY_MS)
  assert.equal(guest.certificate.issued, team.now)
})

test('the nodes that a revocation spared can be revoked by repeating it with them', () => {
  const team = new Team()
  const { founder } = team
  const [lost, witness] = [team.join(founder), team.join(founder)]
  const child = team.join(lost)
  team.connect(founder, lost, witness, child)
  const revoke = (withAdmitted: boolean) => {
    team.now += 1_000
    const { effects, result } = founder.revoke(idOf(lost), withAdmitted, 'owner')
    team.perform(founder, effects)
    return { named: unwrap(result).spared.length, accepted: [founder, witness].map((one) => accepts(one, child)) }
  }
  assert.deepEqual(revoke(false), { named: 1, accepted: [true, true] })
  assert.deepEqual(revoke(true), { named: 1, accepted: [false, false] })
  assert.deepEqual(revoke(false), { named: 0, accepted: [false, false] })
})

test('a node that the revoking node admitted stays, and is not reported as revoked', () => {
  const team = new Team()
  const lost = team.join(team.founder)
  const revoking = team.join(lost)
  const own = team.join(revoking)
  assert.deepEqual(unwrap(revoking.revoke(idOf(lost), true, 'owner').result).spared, [])
  assert.ok(accepts(revoking, own))
})

test('a repeated revocation keeps a revoking node far down the chain, and the nodes that it admitted', () => {
  const team = new Team()
  const { founder } = team
  const lost = team.join(founder)
  const child = team.join(lost)
  const grandchild = team.join(child)
  const revoking = team.join(grandchild)
  const own = team.join(revoking)
  team.connect(revoking, founder, child, grandchild)
  for (const withAdmitted of [false, true]) {
    team.now += 1_000
    team.perform(revoking, revoking.revoke(idOf(lost), withAdmitted, 'owner').effects)
  }
  assert.deepEqual(
    [child, grandchild, revoking, own].map((one) => accepts(founder, one)),
    [false, false, true, true],
  )
})

test('a revocation that would exclude the revoking node is refused', () => {
  const team = new Team()
  const { founder } = team
  const lost = team.join(founder)
  const child = team.join(lost)
  const revoking = team.join(child)
  team.connect(revoking, founder, child)
  team.now += 1_000
  const { effects, result } = revoking.revoke(idOf(lost), true, 'owner')
  team.perform(revoking, effects)
  assert.ok(accepts(founder, revoking))
  assert.throws(() => unwrap(result), { code: 'SWARM_CONFLICT' })
})
