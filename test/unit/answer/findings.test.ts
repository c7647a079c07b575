import assert from 'node:assert/strict'
import { test } from 'node:test'
import { type Finding, gather, inPrecedence } from '../../../src/answer/findings.ts'

const TABLE = [
  { kinds: ['team'], hides: ['page'] },
  { kinds: ['page'], hides: ['built-in'] },
  { kinds: ['built-in'] },
]
const order = (all: readonly Finding[]): readonly Finding[] => inPrecedence(all, TABLE)
const source = (kind: string, ready: Promise<unknown> = Promise.resolve()) => ({
  name: kind,
  find: () => ready.then(() => [{ kind }]),
})

test('a finding hides only those about its error, and a hidden one hides nothing', () => {
  const all = [{ kind: 'built-in' }, { kind: 'page' }, { kind: 'page', error: 'second' }, { kind: 'team' }]
  assert.deepEqual(order(all), [{ kind: 'team' }, { kind: 'page', error: 'second' }, { kind: 'built-in' }])
})

test('a source that is slow or fails delays only itself, and what it finds later is passed on', async () => {
  const [slow, late] = [Promise.withResolvers<void>(), Promise.withResolvers<readonly Finding[]>()]
  const warnings: string[] = []
  const sources = [
    source('team', slow.promise),
    source('page', Promise.reject(new Error('/secret'))),
    source('built-in'),
  ]
  const deadline = { ms: 0, onLate: late.resolve }
  assert.deepEqual(await gather({}, { sources, order, deadline, warn: (text) => warnings.push(text) }), [
    { kind: 'built-in' },
  ])
  assert.deepEqual(warnings, ['page cannot be read for an answer'])
  slow.resolve()
  assert.deepEqual(await late.promise, [{ kind: 'team' }])
})
