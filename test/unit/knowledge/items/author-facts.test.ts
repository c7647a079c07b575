import { authorFacts } from '../../../../src/knowledge/items/trust-service.ts'
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { generateNodeKey } from '../../../../src/swarm/network/index.ts'
import { TestSwarm } from '../../../support/test-swarm.ts'

const DAY = 86_400_000

test('an unmet author is judged by its recorded certificate, also when that has expired', () => {
  let now = 1_795_348_800_000
  const swarm = new TestSwarm('a seed', { now: () => now })
  const [me, ana] = [generateNodeKey(), generateNodeKey()]
  const facts = authorFacts(swarm.admission(me))
  const card = JSON.stringify(swarm.kept(ana, { name: 'ana', admitted: now - DAY }).certificate)
  assert.equal(facts(ana.self, undefined), undefined)
  const expected = {
    owner: ana.self,
    admitted: now - DAY,
    standing: 'member',
    name: 'ana',
    mayAdmit: true,
    host: swarm.root.self,
  }
  assert.deepEqual(facts(ana.self, card), expected)
  now += 400 * DAY
  assert.deepEqual(facts(ana.self, card), expected)
})

test('a certificate of another node or swarm, or a changed one, does not count', () => {
  const swarm = new TestSwarm('a seed')
  const [me, ana, eve] = [generateNodeKey(), generateNodeKey(), generateNodeKey()]
  const facts = authorFacts(swarm.admission(me))
  const { certificate } = swarm.kept(ana)
  assert.equal(facts(eve.self, JSON.stringify(certificate)), undefined)
  assert.equal(facts(eve.self, JSON.stringify({ ...certificate, node: eve.self })), undefined)
  assert.equal(facts(ana.self, JSON.stringify({ ...certificate, admitted: 1 })), undefined)
  assert.equal(facts(ana.self, JSON.stringify(new TestSwarm('another').kept(ana).certificate)), undefined)
  assert.equal(facts(ana.self, 'not json {'), undefined)
})

test('nodes with one owner have the standing `same-owner`, and this node `local`', () => {
  const swarm = new TestSwarm('a seed')
  const [me, sister] = [generateNodeKey(), generateNodeKey()]
  const facts = authorFacts(swarm.admission(me))
  assert.equal(facts(me.self, undefined)?.standing, 'local')
  assert.equal(
    facts(sister.self, JSON.stringify(swarm.kept(sister, { owner: me.self }).certificate))?.standing,
    'same-owner',
  )
})

test('a revocation overrides every certificate', () => {
  const swarm = new TestSwarm('a seed')
  const [me, ana, bo] = [generateNodeKey(), generateNodeKey(), generateNodeKey()]
  const admission = swarm.admission(me, { kept: swarm.kept(me, { roles: ['auto', 'leader'] }) })
  const facts = authorFacts(admission)
  const card = JSON.stringify(swarm.kept(ana).certificate)
  assert.equal(facts(ana.self, card)?.standing, 'member')
  assert.ok(admission.revoke(ana.self, false, 'owner').result.ok)
  assert.equal(facts(ana.self, card)?.standing, 'revoked')
  assert.equal(facts(bo.self, undefined), undefined)
})
