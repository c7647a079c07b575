import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { Admission, AdmissionEffect, TrustLists } from '../../../../src/swarm/admission/index.ts'
import type { Identity, Result } from '../../../../src/common/index.ts'
import { createIdentity, generateNodeKey, type NodeKey } from '../../../../src/swarm/network/index.ts'
import { TestSwarm } from '../../../support/test-swarm.ts'

/** Members of one swarm, each with the right to admit. Those that run receive each other's messages at once. */
class Members {
  now = 1_800_000_000_000
  readonly swarm = new TestSwarm('lost key', { now: () => this.now })
  readonly keys: readonly NodeKey[]
  readonly all: readonly Admission[]
  readonly up = new Set<Admission>()

  constructor(count: number) {
    this.keys = Array.from({ length: count }, () => generateNodeKey())
    this.all = this.keys.map((key, at) =>
      this.swarm.admission(key, at === 0 ? { root: createIdentity(this.swarm.root) } : {}),
    )
    for (const one of this.all) for (const other of this.all) if (one !== other) this.judge(one, other)
  }

  judge(one: Admission, other: Admission): boolean {
    return one.judge(other.certificate.node, other.shown).ok
  }

  connect(...at: readonly number[]): void {
    for (const index of at) {
      const fresh = this.all[index]
      assert.ok(fresh)
      for (const other of this.up) {
        this.perform(fresh, fresh.up(other.certificate.node))
        this.perform(other, other.up(fresh.certificate.node))
      }
      this.up.add(fresh)
    }
    // Messages from before the other one started.
    for (const one of this.up) this.perform(one, one.tick())
  }

  perform(from: Admission, effects: readonly AdmissionEffect[]): void {
    for (const effect of effects) {
      const to = effect.do === 'send' && [...this.up].find(({ certificate }) => certificate.node === effect.to)
      if (to && effect.do === 'send') this.perform(to, to.receive(from.certificate.node, effect.message))
    }
  }

  replace(at: number): Result<unknown> | undefined {
    const one = this.all[at]
    assert.ok(one)
    let said: Result<unknown> | undefined
    const next = createIdentity(generateNodeKey())
    this.perform(
      one,
      one.replaceKey(next, 86_400_000, 'owner', (result) => (said = result)),
    )
    this.now += 5_000
    this.perform(one, one.tick())
    return said
  }

  roots(...at: readonly number[]): number {
    return new Set(at.map((index) => this.all[index]?.authority.root)).size
  }
}

const why = (result: Result<unknown> | undefined): string => (result && !result.ok ? result.error.why : '')

test('more than half of the members that may admit replace a lost key, and offline ones follow', () => {
  const members = new Members(5)
  members.connect(1, 2, 3)
  assert.ok(members.replace(1)?.ok)
  assert.equal(members.roots(1, 2, 3), 1)
  assert.notEqual(members.all[1]?.authority.root, members.swarm.root.self)
  assert.ok(members.all[1]?.hasKey)
  const [, one, , , away] = members.all
  assert.ok(one && away && members.judge(away, one) && members.judge(one, away))
  assert.equal(members.roots(1, 4), 1)
})

test('half of them cannot, and their signatures are not published', () => {
  const members = new Members(4)
  members.connect(1, 2)
  assert.match(why(members.replace(1)), /^2 of 4 members that may admit have signed/)
  for (const one of members.all) assert.equal(one.authority.root, members.swarm.root.self)
})

test('members sign no new key while a node with the old one is connected', () => {
  const members = new Members(3)
  members.connect(0, 1, 2)
  assert.match(why(members.replace(1)), /the swarm's key is not on this machine, but on/)
})

test('a revoked member does not count', () => {
  const members = new Members(4)
  members.connect(1, 2)
  const [, one] = members.all
  assert.ok(one)
  members.perform(one, one.revoke(members.keys[3]?.self ?? one.certificate.node, false, 'owner').effects)
  assert.ok(members.replace(1)?.ok)
})

test('two parts of a swarm that both replaced the key end with the same one', () => {
  const parts = [new Members(3), new Members(3)]
  for (const part of parts) {
    part.connect(1, 2)
    assert.ok(part.replace(1)?.ok)
    part.perform(part.all[1] as Admission, part.all[1]?.tick() ?? [])
  }
  const [one, other] = parts.map(({ all }) => all[1] as Admission) as [Admission, Admission]
  const [first, second] = [one, other].map(({ authority }) => authority.trustLists) as [TrustLists, TrustLists]
  one.authority.merge(second)
  other.authority.merge(first)
  assert.equal(one.authority.root, other.authority.root)
  assert.equal([one, other].filter(({ hasKey }) => hasKey).length, 1)
  for (const { certificate } of [one, other]) assert.ok(one.authority.judge(certificate.node, certificate).ok)
})

test('a key that the members replaced cannot outlast its grace period by naming a successor', () => {
  const members = new Members(3)
  members.connect(1, 2)
  assert.ok(members.replace(1)?.ok)
  const [founder, one] = members.all
  assert.ok(founder && one)
  founder.rekey(createIdentity(generateNodeKey()), 0, 'owner')
  founder.tick()
  assert.equal(members.judge(one, founder), true)
  members.now += 86_400_000
  assert.equal(members.judge(one, founder), false)
})

test('a restart keeps the successor and the revocations that an appointed key signed', () => {
  const members = new Members(3)
  members.connect(1, 2)
  assert.ok(members.replace(1)?.ok)
  const [[founder, key], [, one]] = [members.keys, members.all]
  assert.ok(founder && key && one)
  one.revoke(founder.self, false, 'owner')
  one.rekey(createIdentity(generateNodeKey()), 0, 'owner')
  const kept = { ...members.swarm.kept(key), ...one.authority.trustLists }
  const { authority } = members.swarm.admission(key, { kept })
  assert.deepEqual([authority.root, authority.isRevoked(founder.self)], [one.authority.root, true])
})

test('no key is replaced while a connected member has not answered', () => {
  const members = new Members(4)
  members.connect(1, 2)
  const [, one, , silent] = members.all
  assert.ok(one && silent)
  one.up(silent.certificate.node)
  assert.match(why(members.replace(1)), /has not answered yet/)
})

test('only the node that made an appointed key has lost it, and not if it has no key file', () => {
  const members = new Members(3)
  members.connect(1, 2)
  assert.ok(members.replace(1)?.ok)
  const { trustLists } = (members.all[1] as Admission).authority
  const { keys, swarm } = members
  const restored = (root: Identity | null): readonly boolean[] =>
    keys.map((key) => swarm.admission(key, { kept: { ...swarm.kept(key), ...trustLists }, root }).hasLostKey)
  assert.deepEqual(restored(createIdentity(swarm.root)), [false, true, false])
  assert.deepEqual(restored(null), [false, false, false])
})

/** Two nodes that were started with the founder's key, and a member without it. */
function sharedKey() {
  let now = 1_800_000_000_000
  const swarm = new TestSwarm('shared key', { now: () => now++ })
  const root = createIdentity(swarm.root)
  const holder = (key = generateNodeKey(), more = {}): Admission =>
    swarm.admission(key, { root, kept: { ...swarm.kept(key, { owner: root.self }), ...more } })
  return { swarm, holder, first: holder(), second: holder(), member: swarm.admission(generateNodeKey()) }
}

test('a node with a copy of the key has not lost it when another holder replaces it', () => {
  const { first, holder } = sharedKey()
  first.rekey(createIdentity(generateNodeKey()), 86_400_000, 'owner')
  const { trustLists } = first.authority
  assert.equal(holder(undefined, trustLists).hasLostKey, true)
  assert.equal(holder(undefined, { ...trustLists, known: [first.certificate] }).hasLostKey, false)
})

test('a new member is reported as a returning founder only when all holders of the key are revoked', () => {
  const { first, member, second, swarm } = sharedKey()
  const warnsOf = ({ certificate, shown }: Admission): boolean => {
    assert.ok(member.judge(certificate.node, shown).ok)
    return member.tick().some((effect) => effect.do === 'note' && effect.text.includes('of the revoked node'))
  }
  assert.deepEqual([first, second].map(warnsOf), [false, false])
  member.revoke(second.certificate.node, false, 'owner')
  assert.equal(warnsOf(swarm.admission(generateNodeKey())), false)
  member.revoke(first.certificate.node, false, 'owner')
  const back = swarm.admission(generateNodeKey())
  assert.deepEqual([back, back].map(warnsOf), [true, false])
})

test('a member can try again at once after too few have signed, but another one must wait', () => {
  const members = new Members(5)
  members.connect(1, 2)
  assert.match(why(members.replace(1)), /^2 of 5/)
  members.connect(3)
  assert.ok(members.replace(1)?.ok)
  assert.equal(members.roots(1, 2, 3), 1)

  const rivals = new Members(5)
  rivals.connect(1, 2)
  rivals.replace(1)
  rivals.connect(3)
  assert.match(why(rivals.replace(2)), /^2 of 5/)
})

test('a revoked founder neither replaces the key nor admits', () => {
  const members = new Members(2)
  members.connect(0, 1)
  const [founder, one] = members.all as [Admission, Admission]
  members.perform(one, one.revoke(founder.certificate.node, false, 'owner').effects)
  assert.equal(why(founder.rekey(createIdentity(generateNodeKey()), 0, 'owner').result), 'this node was revoked')
  assert.equal(founder.mayAdmit, false)
})

test('members take no key from a founder that was offline during its revocation', () => {
  const members = new Members(2)
  const [founder, one] = members.all as [Admission, Admission]
  one.revoke(founder.certificate.node, false, 'owner')
  assert.ok(founder.rekey(createIdentity(generateNodeKey()), 0, 'owner').result.ok)
  assert.equal(members.judge(one, founder), false)
  assert.equal(one.authority.root, members.swarm.root.self)
})
