import assert from 'node:assert/strict'
import { copyFileSync, existsSync, readdirSync, renameSync, writeFileSync } from 'node:fs'
import { test } from 'node:test'
import { Admission, Membership } from '../../../src/swarm/admission/index.ts'
import { makeDirectory, nodePaths, type StatePaths, statePaths } from '../../../src/common/files/index.ts'
import {
  currentSwarm,
  enterSwarm,
  keepMembership,
  openMembership,
  type OpenMembership,
  prepareRoot,
  replaceRoot,
} from '../../../src/node/membership.ts'
import { createIdentity, generateNodeKey, type NodeKey } from '../../../src/swarm/network/index.ts'
import { swarmKeysPort } from '../../../src/node/gateway-ports.ts'
import { scratch } from '../../support/swarm.ts'
import { TestSwarm } from '../../support/test-swarm.ts'

/* Files of a membership, and starts after a process that ended while it changed them. */

const clock = { now: () => Date.now() }

class Machine {
  readonly state: StatePaths = statePaths({}, scratch())
  readonly paths = nodePaths(this.state, 'anna')
  readonly key = generateNodeKey()

  constructor() {
    makeDirectory(this.paths.dir)
  }
  open(): OpenMembership {
    return openMembership({ state: this.state, paths: this.paths, key: this.key, name: 'anna', role: 'auto', clock })
  }
  admission({ founded, kept, root, swarm }: OpenMembership): Admission {
    const identity = createIdentity(this.key)
    return new Admission({ identity, clock, swarm, group: 'g'.repeat(43), founded, kept, root, policy: 'approve' })
  }
  membershipOf(home: TestSwarm): Membership {
    const { certificate, mandates } = home.kept(this.key, { name: 'anna', roles: ['auto'] })
    const group = Buffer.from(home.group).toString('base64url')
    return Membership.parse({
      v: 1,
      swarm: home.root.self,
      group,
      founded: 1,
      certificate,
      mandates,
      revocations: [],
      successions: [],
    })
  }
}

test('after a restart the node is the same member, and a copied key leads to the same swarm', () => {
  const machine = new Machine()
  const [first, again] = [machine.open(), machine.open()]
  assert.deepEqual([again.swarm, again.kept.certificate], [first.swarm, first.kept.certificate])
  const other = new Machine()
  copyFileSync(machine.state.swarmKey, other.state.swarmKey)
  const there = other.open()
  assert.deepEqual([there.swarm, there.group], [first.swarm, first.group])
  assert.notEqual(new Machine().open().swarm, first.swarm)
})

test('a process that ends while it joins is in one of the two swarms', () => {
  const home = new TestSwarm()
  const machine = new Machine()
  const before = machine.open().swarm
  const membership = machine.membershipOf(home)
  // The process ended after it wrote its certificate, and before the file that names its swarm.
  keepMembership(machine.paths, {
    certificate: membership.certificate,
    mandates: membership.mandates,
    revocations: [],
    successions: [],
    blocked: [],
    known: [],
  })
  assert.equal(machine.open().swarm, before)
  enterSwarm(machine, membership, ['10.0.0.1:7801'])
  // The process ended before it moved the key of its old swarm aside.
  const aside = readdirSync(machine.state.root).find((file) => /^swarm\.key\.[0-9a-f]{12}$/.test(file))
  assert.ok(aside)
  renameSync(`${machine.state.root}/${aside}`, machine.state.swarmKey)
  const after = machine.open()
  assert.deepEqual([after.swarm, currentSwarm(machine.state)], [home.root.self, home.root.self])
  assert.deepEqual(after.kept.certificate, membership.certificate)
  assert.equal(machine.admission(after).rekey(createIdentity(generateNodeKey()), 1, 'owner').result.ok, false)
})

function change(machine: Machine): { readonly next: NodeKey; readonly named: () => void } {
  const next = generateNodeKey()
  const opened = machine.open()
  return {
    next,
    named() {
      const { effects, result } = machine.admission(opened).rekey(createIdentity(next), 60_000, 'owner')
      assert.ok(result.ok)
      for (const effect of effects) if (effect.do === 'keep') keepMembership(machine.paths, effect.kept)
    },
  }
}

test('a member is found again at its address, also after it was set up again', () => {
  const machine = new Machine()
  machine.open()
  const ways = [1, 2].map(() => `/ip4/10.0.0.1/tcp/7801/p2p/${generateNodeKey().self}`)
  enterSwarm(machine, machine.membershipOf(new TestSwarm()), ways)
  assert.deepEqual(machine.open().ways, ['/ip4/10.0.0.1/tcp/7801'])
})

test('a process that ends during a change of the key has the valid one', () => {
  const machine = new Machine()
  const { named, next } = change(machine)
  const old = machine.open().root?.self
  prepareRoot(machine.state, next)
  assert.equal(machine.open().root?.self, old, 'it was not named yet')
  named()
  assert.equal(machine.open().root?.self, next.self, 'named, and not yet in its place')
  assert.equal(machine.open().root?.self, next.self)
  const again = new Machine()
  const other = change(again)
  prepareRoot(again.state, other.next)
  other.named()
  renameSync(again.state.swarmKey, `${again.state.swarmKey}.before-x`)
  assert.equal(again.open().root?.self, other.next.self, 'the old one aside, the new one not yet in its place')
  assert.ok(!existsSync(`${again.state.swarmKey}.next`))
})

test('a refused change keeps the key, and the next one can be prepared', () => {
  const machine = new Machine()
  const { root } = machine.open()
  prepareRoot(machine.state, generateNodeKey())
  const { named, next } = change(machine)
  prepareRoot(machine.state, next)
  assert.equal(machine.open().root?.self, root?.self)
  named()
  replaceRoot(machine.state)
  assert.equal(machine.open().root?.self, next.self)
})

test('a damaged file is named, and no new swarm is founded', () => {
  const machine = new Machine()
  machine.open()
  for (const file of [machine.paths.membership, machine.state.swarm, machine.state.swarmKey]) {
    writeFileSync(file, '{"torn', { mode: 0o600 })
    assert.throws(() => machine.open(), { code: 'SWARM_STATE_DIR' }, file)
  }
})

test('a machine keeps the secret of its project items when its swarm file was renamed', () => {
  for (const isJoining of [false, true]) {
    const machine = new Machine()
    const before = Buffer.from(machine.open().group).toString('base64url')
    for (const file of [machine.state.swarm, machine.state.swarmKey]) renameSync(file, `${file}.old`)
    if (isJoining) enterSwarm(machine, machine.membershipOf(new TestSwarm()), [])
    assert.deepEqual(machine.open().formerGroups, [before])
  }
})

test('a member returns to its swarm when a lost swarm file is put back after a start without it', () => {
  const machine = new Machine()
  const membership = machine.membershipOf(new TestSwarm())
  enterSwarm(machine, membership, [])
  const copy = `${machine.state.root}/copy`
  renameSync(machine.state.swarm, copy)
  assert.notEqual(machine.open().swarm, membership.swarm)
  renameSync(copy, machine.state.swarm)
  assert.deepEqual(machine.open().kept.certificate, membership.certificate)
})

test('the advice for a damaged swarm key names the command that replaces it', () => {
  const machine = new Machine()
  machine.open()
  writeFileSync(machine.state.swarmKey, 'damaged')
  assert.throws(() => machine.open(), { next: /mcp-swarm nodes rekey/ })
})

test('a second rekey does not delete the key that the members are signing', async () => {
  const machine = new Machine()
  machine.open()
  const vote = Promise.withResolvers<object>()
  const asked: string[] = []
  const ask = (_kind: string, { next }: { next: { self: string } }) =>
    asked.push(next.self) === 1 ? vote.promise : Promise.reject(new Error('another key is being signed'))
  const keys = swarmKeysPort({
    engine: { ask } as never,
    state: machine.state,
    paths: machine.paths,
    addresses: async () => [],
  })
  const first = keys.rekey({ actor: 'anna', graceMs: 0 })
  await assert.rejects(keys.rekey({ actor: 'anna', graceMs: 0 }), /another key is being signed/)
  vote.resolve({ until: 0 })
  await first
  assert.equal(machine.open().root?.self, asked[0])
})

test('two nodes of one state directory replace the key one after the other', async () => {
  const machine = new Machine()
  const first = machine.open().root?.self
  const asked: { next: { self: string }; stored: string }[] = []
  const ask = async (_kind: string, input: (typeof asked)[number]) => ({ until: asked.push(input) })
  const rekey = () =>
    swarmKeysPort({
      engine: { ask } as never,
      state: machine.state,
      paths: machine.paths,
      addresses: async () => [],
    }).rekey({
      actor: 'anna',
      graceMs: 0,
    })
  await Promise.all([rekey(), rekey()])
  assert.deepEqual(
    [...asked.map(({ stored }) => stored), machine.open().root?.self],
    [first, ...asked.map(({ next }) => next.self)],
  )
})

test('a node that is admitted again keeps its list of blocked nodes', () => {
  const machine = new Machine()
  const membership = machine.membershipOf(new TestSwarm())
  const blocked = [generateNodeKey().self]
  enterSwarm(machine, membership, [])
  keepMembership(machine.paths, { ...machine.open().kept, blocked })
  enterSwarm(machine, membership, [])
  assert.deepEqual(machine.open().kept.blocked, blocked)
})
