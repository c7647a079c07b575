import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { projectChecks } from '../../../src/cli/verbs/doctor/agents.ts'
import { memoryChecks, separateMemories } from '../../../src/cli/verbs/doctor/memory.ts'
import { connections, fullMembers, peersCheck } from '../../../src/cli/verbs/doctor/swarm.ts'
import { clockRemedy } from '../../../src/cli/verbs/status.ts'
import { generateNodeKey } from '../../../src/swarm/network/index.ts'
import { readRefusal } from '../../../src/common/index.ts'
import { realMemory } from '../../support/real-memory.ts'
import { TestSwarm } from '../../support/test-swarm.ts'

test('doctor advises to compare the clocks when one of them makes a certificate invalid', () => {
  const DAY = 86_400_000
  let now = 1_800_000_000_000
  const swarm = new TestSwarm('office', { now: () => now })
  const [here, there] = [generateNodeKey(), generateNodeKey()]
  const [one, other] = [swarm.admission(here), swarm.admission(there)]
  for (const days of [-2, 100]) {
    now += days * DAY
    const judged = one.judge(there.self, other.shown)
    assert.ok(!judged.ok)
    const why = `this node refused it: ${judged.error.why}`
    const node = { id: here.self, name: 'anna' }
    const [check] = connections({
      copies: [],
      node,
      refusals: [{ id: there.self, name: 'bert', why, ...readRefusal(why) }],
    })
    assert.match(JSON.stringify(check), /compare the clocks of both machines/, why)
  }
})

test('doctor does not advise to check a server when the file of the memory is damaged', async (t) => {
  const memory = await (await realMemory(t, 'not a database '.repeat(100))).status()
  assert.ok(memory)
  assert.match(JSON.stringify(memoryChecks({ ...memory, reason: 'in other words' })), /move the file away/)
})

test('doctor warns of a pgvector that can corrupt its index', async (t) => {
  const memory = await (await realMemory(t)).status()
  const facts = memory?.facts
  assert.ok(facts)
  const resultFor = (pgvector: string): string | undefined =>
    memoryChecks({ ...memory, facts: { ...facts, vectors: 'pgvector', pgvector } }).find(
      ({ name }) => name === 'pgvector',
    )?.result
  assert.deepEqual(['0.8.1', '0.8.4', '0.8.10', '1.0.0'].map(resultFor), ['warning', 'ok', 'ok', 'ok'])
})

test('doctor warns of a fork until the project is chosen, and names no project', async (t) => {
  const dir = mkdtempSync(join(tmpdir(), 'mcp-swarm-doctor-'))
  t.after(() => rmSync(dir, { recursive: true }))
  const after = async (...args: string[]): Promise<string> => {
    execFileSync('git', ['-C', dir, ...args])
    const text = (await projectChecks(dir)).map(({ detail, next }) => `${detail}: ${next}`).join()
    assert.doesNotMatch(text, /shop/)
    return text
  }
  assert.equal(await after('init', '-q'), '')
  assert.equal(await after('remote', 'add', 'origin', 'git@github.com:ana/shop.git'), '')
  assert.match(await after('remote', 'add', 'upstream', 'https://github.com/acme/shop'), /fork.*project upstream/)
  assert.match(await after('config', 'mcp-swarm.project', 'upstraem'), /neither a remote nor/)
  assert.equal(await after('config', 'mcp-swarm.project', 'upstream'), '')
  const foreign = { GIT_TEST_ASSUME_DIFFERENT_OWNER: '1', GIT_CONFIG_GLOBAL: '/dev/null', GIT_CONFIG_NOSYSTEM: '1' }
  Object.assign(process.env, foreign)
  t.after(() => Object.keys(foreign).forEach((name) => delete process.env[name]))
  assert.match(await after('version'), /belongs to another user.*safe\.directory/)
})

test('doctor names the other nodes that have a memory of their own', () => {
  const beside = (...nodes: object[]): string => JSON.stringify(separateMemories({ routing: { nodes } } as never))
  assert.equal(beside({ name: 'bob', modules: [] }, { name: 'old' }), '[]')
  assert.match(beside({ name: 'anna', modules: ['memory'] }), /separate from those of anna;/)
})

test('doctor advises to approve a node whose certificate is of a key that the swarm does not accept', () => {
  const clock = { now: () => 1_800_000_000_000 }
  const [here, there] = [generateNodeKey(), generateNodeKey()]
  const swarm = new TestSwarm('office', clock)
  const [one, other] = [swarm.admission(here), swarm.admission(there)]
  const signer = generateNodeKey().self
  const judged = one.judge(there.self, other.shown.replace(/"issuer":"\w+"/, `"issuer":"${signer}"`))
  assert.ok(!judged.ok)
  const refusals = [{ id: there.self, name: 'bert', why: judged.error.why, ...readRefusal(judged.error.why) }]
  const [check] = connections({ copies: [], node: { id: here.self, name: 'anna' }, refusals })
  assert.match(check?.next ?? '', /nodes approve/, judged.error.why)
})

test('doctor counts only the peers that answer, and points to no join address if there is none', () => {
  const status = { discovery: [{ source: 'peer store', tried: [{}] }], swarm: {} }
  const check = (...healths: string[]) => peersCheck(status as never, healths.map((health) => ({ health })) as never)
  assert.match(check('healthy', 'dead').detail, /^1 connected, 1 away/)
  assert.match(check('suspect').next ?? '', /^check that another node runs/)
})

test('doctor advises no update to a node whose new identity waits for approval', () => {
  const node = { id: generateNodeKey().self, name: 'anna' }
  const why = 'it refused this node: its certificate is of another node'
  assert.doesNotMatch(
    JSON.stringify(connections({ copies: [], node, refusals: [{ ...node, why, ...readRefusal(why) }] })),
    /update/,
  )
})

test('the advice for a wrong clock names timedatectl only on Linux', () => {
  assert.match(clockRemedy('linux'), /timedatectl/)
  for (const platform of ['darwin', 'win32'] as const) assert.match(clockRemedy(platform), /Settings > /)
})

test('doctor warns when an open swarm depends on one full member, and when only guests are connected', () => {
  const member = { standing: 'member', health: 'healthy', self: false } as const
  const guest = { ...member, standing: 'guest' } as const
  const [asMember, asGuest] = [
    { ...member, self: true },
    { ...guest, self: true },
  ]
  assert.match(JSON.stringify(fullMembers([asMember, guest], true)), /nodes trust/)
  assert.match(JSON.stringify(fullMembers([asGuest, { ...member, health: 'dead' }], false)), /start a full member/)
  assert.deepEqual(fullMembers([asMember, guest], false), [], 'the user chose that guest')
  for (const nodes of [[asMember], [asMember, member, guest], [asGuest, member]])
    assert.deepEqual(fullMembers(nodes, true), [])
})
