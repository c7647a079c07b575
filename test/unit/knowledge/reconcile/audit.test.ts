import assert from 'node:assert/strict'
import { createHash } from 'node:crypto'
import { test } from 'node:test'
import { KeyedSum, nodeId, seededRandom, unwrap } from '../../../../src/common/index.ts'
import {
  type AuditEffect,
  Audits,
  type AuditView,
  craftedBuckets,
} from '../../../../src/knowledge/reconcile/audit.ts'
import { BUCKETS } from '../../../../src/knowledge/reconcile/element.ts'
import { AuditSums } from '../../../../src/knowledge/reconcile/messages.ts'
import { hashAt, hashes, HeldSet } from '../../../support/reconcile.ts'
import { base85, fromBase85 } from '../../../../src/knowledge/reconcile/base85.ts'

const KEY = '00112233445566778899aabbccddeeff'
const [peer, other] = [nodeId('peer'), nodeId('other')]
const ask = { kind: 'audit-ask', id: 3, key: KEY } as const

/** A simple reference. */
const slowSum = (key: string, list: readonly Uint8Array[]): bigint =>
  list.reduce(
    (sum, hash) =>
      (sum + createHash('sha256').update(Buffer.from(key, 'hex')).update(hash).digest().readBigUInt64BE()) &
      0xffff_ffff_ffff_ffffn,
    0n,
  )

/** The answer of a node with this set, as the asking node reads it. */
function audited(held: HeldSet): AuditView {
  let [effect] = new Audits({ random: seededRandom(1), digest: () => held.digest }).receive(peer, ask)
  while (effect?.do === 'sum') {
    const sum = new KeyedSum(effect.key)
    for (const hash of held.bucket(effect.bucket)) sum.add(hash)
    effect = effect.take(sum.bytes)[0]
  }
  assert.ok(effect?.do === 'send')
  const { after, before, sums } = AuditSums.parse(JSON.parse(JSON.stringify(effect.message)))
  return { before, after, sums: unwrap(fromBase85(sums)) }
}

test('the keyed sum adds SHA-256 over key and hash, in any order', () => {
  const list = hashes(seededRandom(1), 300)
  const each = Array.from({ length: 300 }, (_, index) => hashAt(list, index))
  const [forth, back] = [new KeyedSum(KEY), new KeyedSum(KEY)]
  for (const hash of each) forth.add(hash)
  for (let index = 299; index >= 0; index--) back.add(list, 32 * index)
  assert.deepEqual(forth.bytes, back.bytes)
  assert.equal(Buffer.from(forth.bytes).readBigUInt64BE(), slowSum(KEY, each))
  const other = new KeyedSum(KEY.replace('0', '1'))
  for (const hash of each) other.add(hash)
  assert.notDeepEqual(other.bytes, forth.bytes)
})

test('equal sets have equal sums, and a difference is found in its bucket', () => {
  const list = hashes(seededRandom(2), 2000)
  const [mine, theirs] = [new HeldSet().add(list), new HeldSet().add(list)]
  assert.deepEqual(audited(mine), audited(theirs))
  theirs.remove(hashAt(list, 7))
  assert.deepEqual(craftedBuckets(audited(mine), audited(theirs)), [], 'the digests show this difference')
  const hidden = { ...audited(mine), sums: audited(theirs).sums }
  assert.deepEqual(craftedBuckets(audited(mine), hidden), [hashAt(list, 7)[0]])
})

test('different sets with one digest are detected as made on purpose', () => {
  // Two pairs with the same sum, as an attacker with many hashes would look for.
  const list = hashes(seededRandom(3), 500)
  const pair = (x: number, y: number): Uint8Array => {
    const both = new Uint8Array(64)
    both.fill(3)
    both[0] = x
    both[32] = y
    return both
  }
  const mine = new HeldSet().add(list).add(pair(10, 20))
  const theirs = new HeldSet().add(list).add(pair(14, 16))
  assert.equal(mine.digest, theirs.digest)
  assert.deepEqual(craftedBuckets(audited(mine), audited(theirs)), [10, 14, 16, 20])
  // A set that changed during the audit proves nothing.
  const moved = { ...audited(theirs), after: new HeldSet().digest }
  assert.deepEqual(craftedBuckets(audited(mine), moved), [])
  assert.deepEqual(craftedBuckets(moved, audited(mine)), [])
})

/** Answers all requests for sums with nothing, and returns the effects after the last one. */
function sumAll(effects: readonly AuditEffect[]): readonly AuditEffect[] {
  let last = effects
  for (let effect = last.at(-1); effect?.do === 'sum'; effect = last.at(-1)) last = effect.take(new Uint8Array(8))
  return last
}
function dueAudits(): Audits {
  const audits = new Audits({ random: { next: () => 0, below: () => 0 }, digest: () => 'd' })
  audits.tick()
  assert.ok(audits.isDue)
  return audits
}
const sums = {
  kind: 'audit-sums',
  id: 9,
  before: 'd',
  after: 'd',
  sums: base85(new Uint8Array(8 * BUCKETS)),
} as const

test('a peer that repeats its question waits for the answer, and another peer is asked to come later', () => {
  const audits = dueAudits()
  const begun = audits.receive(peer, ask)
  assert.deepEqual(audits.receive(peer, ask), [])
  assert.deepEqual(audits.receive(other, ask), [
    { do: 'send', to: other, message: { kind: 'not-now', id: 3, why: 'busy' } },
  ])
  const [answer] = sumAll(begun)
  assert.ok(answer?.do === 'send' && answer.to === peer && answer.message.kind === 'audit-sums')
  assert.equal(answer.message.id, 3)
  // A second request within the hour is refused; later ones are accepted.
  const [refused] = audits.receive(peer, { ...ask, id: 4 })
  assert.ok(refused?.do === 'send' && refused.message.kind === 'not-now')
  for (let tick = 0; tick < 36_000; tick++) audits.tick()
  assert.equal(audits.receive(peer, { ...ask, id: 5 })[0]?.do, 'sum')
})

test('an audit needs the sums of both sides, in any order, and only from the asked peer', () => {
  for (const theirsFirst of [true, false]) {
    const audits = dueAudits()
    const begun = audits.begin(peer, 9, KEY)
    assert.equal(audits.isDue, false)
    assert.deepEqual(audits.receive(peer, { ...sums, sums: '#'.repeat(sums.sums.length) }), [])
    assert.deepEqual(audits.receive(other, sums), [])
    assert.deepEqual(audits.receive(peer, { ...sums, id: 8 }), [])
    const heard = theirsFirst ? audits.receive(peer, sums) : []
    const summed = sumAll(begun)
    assert.deepEqual(theirsFirst ? [...heard, ...summed] : [...summed, ...audits.receive(peer, sums)], [
      { do: 'verdict', peer, crafted: [] },
    ])
    // Reported once; the next audit is due in a day.
    assert.deepEqual(audits.receive(peer, sums), [])
    for (let tick = 0; tick < 863_999; tick++) audits.tick()
    assert.equal(audits.isDue, false)
    audits.tick()
    assert.equal(audits.isDue, true)
  }
})

test('an audit that is refused, takes ten minutes, or loses its peer or store is repeated after an hour', () => {
  for (const fail of [
    (audits: Audits): void => audits.refused(peer, 9),
    (audits: Audits): void => audits.down(peer),
    (_audits: Audits, begun: readonly AuditEffect[]): void => {
      const sum = begun.at(-1)
      assert.ok(sum?.do === 'sum')
      sum.take(undefined)
    },
    (audits: Audits): void => {
      for (let tick = 0; tick < 6001; tick++) audits.tick()
    },
  ]) {
    const audits = dueAudits()
    const begun = audits.begin(peer, 9, KEY)
    audits.refused(other, 9)
    audits.refused(peer, 8)
    audits.down(other)
    fail(audits, begun)
    // An open sum for it is dropped.
    const sum = begun.at(-1)
    assert.ok(sum?.do === 'sum')
    assert.deepEqual(sum.take(new Uint8Array(8)), [])
    for (let tick = 0; tick < 35_999; tick++) audits.tick()
    assert.equal(audits.isDue, false)
    audits.tick()
    assert.equal(audits.isDue, true)
  }
})

test('a peer that left gets no answer, and the next one does', () => {
  const audits = dueAudits()
  const begun = audits.receive(peer, ask)
  audits.down(peer)
  assert.deepEqual(sumAll(begun), [])
  assert.equal(audits.receive(other, ask)[0]?.do, 'sum')
})
