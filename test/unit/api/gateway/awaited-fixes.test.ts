import assert from 'node:assert/strict'
import { test } from 'node:test'
import { LEARN_AGENT } from '../../../../src/common/index.ts'
import type { Ask } from '../../../../src/node/engine/index.ts'
import type { NodeEvent } from '../../../../src/swarm/requests/index.ts'
import { problemOf } from '../../../../src/node/engine/context/index.ts'
import { shortenedQuestion } from '../../../../src/answer/items/index.ts'
import { AwaitedFixes } from '../../../../src/node/reports/awaited-fixes.ts'

test('a fix that arrives for an open error is reported, but no note', async () => {
  const told: NodeEvent[] = []
  const found: string[] = []
  const note = { id: 'k_note', band: 'known', from: { node: 'beta' } }
  const solution = { action: 'restart it' }
  let now = 1_000
  let fixes: readonly object[] = [note]
  const ask = (() =>
    Promise.resolve({
      // An answer names an unrecognised error only if something matches it.
      problem: fixes.length > 0 ? { message: 'it broke', tool: null } : null,
      verdict: 'known',
      fixes,
    })) as unknown as Ask
  const awaited = new AwaitedFixes({
    ask,
    clock: { now: () => now },
    isIndexing: () => false,
    fixed: (_form, known) => found.push(known.map(({ id }) => id).join()),
    tell: (event) => told.push(event),
  })
  awaited.note({ text: 'it broke' }, await ask('resolve', {}))
  await awaited.learned()
  fixes = []
  await awaited.learned()
  assert.deepEqual(told, [])
  const own = { id: 'k_own', band: 'known', solution, from: { node: 'alpha' } }
  fixes = [
    { ...own, trust: 'local' },
    { ...own, trust: 'member', visibility: 'private' },
  ]
  await awaited.learned()
  assert.deepEqual(told, [], 'own and private fixes are no news')
  assert.deepEqual(found, ['k_own,k_own'], 'but they are counted')
  fixes = [note, { id: 'k_shared', band: 'known', solution, from: { node: 'beta' } }]
  await awaited.learned()
  assert.deepEqual(told, [{ type: 'fixed', item: 'k_shared', from: 'beta', error: 'it broke' }])

  const known = fixes
  fixes = [note]
  awaited.note({ text: 'it broke', agent: LEARN_AGENT }, await ask('resolve', {}))
  fixes = known
  await awaited.learned()
  assert.equal(told.length, 1, 'the past errors that `learn` looks up are not open')

  fixes = [note]
  awaited.note({ text: 'it broke' }, await ask('resolve', {}))
  now += 8 * 3_600_000
  fixes = known
  await awaited.learned()
  assert.equal(told.length, 1, 'an error is forgotten after eight hours')
})

test('a long log is remembered as the lines around its error, with its runtimes', () => {
  const progress = 'Compiling the next module\n'.repeat(200)
  const text = `Node.js v22.1.0\n${progress}TypeError: total is not a function\n${progress}`
  const short = shortenedQuestion({ text, env: { os: 'linux' } }, 2_000)
  assert.ok((short.text?.length ?? Infinity) <= 2_000)
  assert.equal(problemOf(short).primary?.message, 'total is not a function')
  assert.deepEqual(short.env, { os: 'linux', runtime: { node: '22.1.0' } })
})
