import assert from 'node:assert/strict'
import { test } from 'node:test'
import { nodeId } from '../../../../src/common/index.ts'
import type { Legacy } from '../../../../src/swarm/leadership/commands.ts'
import { apply, genesis } from '../../../../src/swarm/leadership/state.ts'
import { legacyFrom } from '../../../../src/swarm/leadership/server.ts'

test('data of another history is accepted from nodes that may lead, not from workers or guests', () => {
  const legacy = { lineage: 'l', index: 7, gen: 3, settings: { 'voters.max': {} }, bans: ['b'] } as unknown as Legacy
  const rights = { mayGovern: (node: string) => node === 'auto', isGuest: (node: string) => node === 'guest' }
  const isTaken = (from: string, role: 'auto' | 'gateway' | 'worker'): boolean =>
    Object.keys(legacyFrom(nodeId(from), role, legacy, rights).settings).length > 0
  assert.deepEqual(
    [isTaken('auto', 'auto'), isTaken('door', 'gateway'), isTaken('work', 'worker'), isTaken('guest', 'gateway')],
    [true, true, false, false],
  )
  const { bans, gen, index, lineage } = legacyFrom(nodeId('work'), 'worker', legacy, rights)
  assert.deepEqual([lineage, index, gen, bans], ['l', 7, 3, []])
})

test('a setting that a node wrote after its revocation loses a merge, whichever history absorbs the other', () => {
  const [member, revoked] = [nodeId('member'), nodeId('revoked')]
  const rights = {
    mayGovern: () => true,
    isGuest: () => false,
    revokedAt: (node: string) => (node === revoked ? 100 : undefined),
  }
  const lineage = 'l' as Legacy['lineage']
  const write = (value: string, at: number, by = revoked) => ({ value, at, by, lineage, version: 1 })
  const legacyWith = (settings: Legacy['settings']): Legacy => ({
    lineage,
    index: 7,
    gen: 1,
    settings,
    bans: [],
  })
  const informed = legacyWith({ 'x.both': write('1', 110, member) })
  const unaware = legacyWith({ 'x.both': write('2', 120), 'x.late': write('3', 120), 'x.early': write('4', 90) })
  for (const [ours, theirs] of [
    [informed, unaware],
    [unaware, informed],
  ] as const) {
    const state = genesis({ id: 'own' } as never, 1, ours)
    const legacy = legacyFrom(member, 'auto', theirs, rights, state.settings)
    apply(state, 'absorb', { do: 'absorb', legacy, final: true }, { term: 1, index: 9 })
    const values = ['x.both', 'x.late', 'x.early'].map((key) => state.settings[key]?.value ?? null)
    assert.deepEqual(values, ['1', null, '4'])
  }
})
