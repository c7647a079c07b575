import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  changesBetween,
  forecastOf,
  namesSeveral,
  tagsOf,
  tagsToFind,
  Upgrades,
} from '../../../../src/capture/runs/index.ts'
import { localTable } from '../../../support/local.ts'

test('a new major version of a Go module is an upgrade, unless the old one stays', () => {
  const before = { 'a.org/b': '1.1.0', 'gopkg.in/c.v2': '2.4.0', 'a.org/d/v4': '4.5.0' }
  const after = { 'a.org/b/v2': '2.0.0', 'gopkg.in/c.v3': '3.0.1', 'a.org/d/v4': '4.5.0', 'a.org/d/v5': '5.0.0' }
  assert.deepEqual(changesBetween(before, after), {
    'a.org/b/v2': ['1.1.0', '2.0.0'],
    'gopkg.in/c.v3': ['2.4.0', '3.0.1'],
  })
})

test('an upgrade of a Python package is found under each spelling of its name', () => {
  const upgrades = new Upgrades({ now: () => 0 }, localTable('upgrades'))
  for (const language of ['python', 'javascript'])
    upgrades.add({ project: 'a', at: 0, hasPassed: false, language, packages: { Flask_Cors: ['4.0', '5.0'] } })
  assert.deepEqual(
    upgrades.of(new Set(['flask-cors'])).map(({ language, packages }) => [language, packages]),
    [['python', { 'flask-cors': ['4.0', '5.0'] }]],
  )
})

test('a forecast counts projects that made a similar upgrade', () => {
  const table = localTable<never>('upgrades')
  const upgrades = new Upgrades({ now: () => 0 }, table)
  const upgrade = (project: string, from: string, to: string, hasPassed: boolean, item?: string): void =>
    upgrades.add({
      project,
      at: 0,
      hasPassed,
      packages: { react: [from, to], ...(hasPassed && { vite: ['5.0.0', '5.1.0'] }) },
      item,
    })
  upgrade('a', '18.2.0', '19.0.0', false)
  upgrade('a', '18.2.0', '19.0.0', false)
  upgrade('a', '18.2.0', '19.0.0', true, 'k_fix')
  upgrade('b', '17.0.2', '19.0.1', false)
  upgrade('c', '18.3.1', '19.1.0', true)
  upgrade('d', '18.2.0', '18.3.0', true)
  upgrade('e', '16.0.0', '17.0.0', false)
  assert.equal(table.all().length, 6, 'each upgrade is kept once')

  const known = new Upgrades({ now: () => 0 }, table).of(new Set(['react']))
  const [forecast] = forecastOf({ react: ['18.3.1', '19.0.0'] }, known)
  assert.deepEqual(forecast, { name: 'react', from: '18.3.1', to: '19.0.0', broke: 2, of: 3, items: ['k_fix'] })
  assert.deepEqual(forecastOf({ react: ['19.1.0', '19.2.0'] }, known), [])
  assert.deepEqual(forecastOf({ react: ['18.3.1', '18.3.2'] }, known), [], 'a patch of the old major version')
  assert.ok(!JSON.stringify(known).includes('vite'), 'only the packages in question are returned')
})

test('a failure or a fix that an earlier release blamed on several packages counts for none', () => {
  const table = localTable<object>('upgrades')
  const step = ['1.0.0', '2.0.0'] as const
  const failure = { project: 'a', at: 0, hasPassed: false, command: 'c' }
  table.add('', { ...failure, packages: { a: step, b: step } })
  table.add('', { ...failure, packages: { c: step } })
  table.add('', { ...failure, packages: { c: step }, hasPassed: true, clears: true })
  const upgrades = new Upgrades({ now: () => 0 }, table as never)
  const broken = () => forecastOf({ a: step, b: step, c: step }, upgrades.of(new Set('abc'))).map(({ name }) => name)
  assert.deepEqual(broken(), [])
  upgrades.add({ ...failure, packages: { b: step } })
  assert.deepEqual(broken(), ['b'], 'a proven culprit counts')
  assert.equal(namesSeveral([...tagsOf('a', step), ...tagsOf('b', step)]), true)
  assert.equal(namesSeveral([...tagsOf('a', step), 'after a 3', 'after the release']), false)
})

test('a Go module at the root of its host has major versions too', () => {
  assert.deepEqual(changesBetween({ 'go-tool.example/v4': '4.1.0' }, { 'go-tool.example/v5': '5.0.0' }), {
    'go-tool.example/v5': ['4.1.0', '5.0.0'],
  })
})

test('a fix is found by the version that it answered, also after a larger step', () => {
  assert.deepEqual(tagsOf('zod', ['3.25.1', '4.1.0']), ['after zod 4', 'zod 3 → 4'])
  assert.deepEqual(tagsOf('httpx', ['0.27.2', '0.28.1']), ['after httpx 0.28', 'httpx 0.27 → 0.28'])
  assert.deepEqual(tagsToFind('zod', ['3.1.0', '5.0.0']), ['after zod 5', 'after zod 4'])
  assert.ok(tagsOf(`@scope/${'long-'.repeat(20)}name`, ['1.0.0', '2.0.0']).every(({ length }) => length <= 40))
})
