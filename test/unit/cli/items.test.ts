import assert from 'node:assert/strict'
import { test } from 'node:test'
import { versionIn } from '../../../src/cli/items.ts'
import { groupText } from '../../../src/cli/verbs/knowledge.ts'
import { asShared, authored, fieldDiffs, isWhole } from '../../../src/common/index.ts'
import { ShareBody } from '../../../src/answer/schemas/index.ts'

/** Output of `knowledge get --json`. */
const item = {
  schema: 1,
  id: 'k_aaaaaaaaaaaaaaaa',
  kind: 'fix',
  v: 1,
  title: 't',
  error: { sample: 'Error: x', tool: 'node', message: 'x' },
  solution: {
    action: 'do it',
    commands: [{ run: 'npm ci', risk: 'network' }],
    verify: { run: 'npm test', expect: '0', risk: 'writes' },
  },
  scope: { visibility: 'private' },
  provenance: { node: 'a', source: 'cli', at: 0 },
  writtenBy: 'n',
  destructive: [],
  suspicious: [],
  version: '0123456789abcdef',
  trust: {},
  copies: 0,
}

test('a printed item can be shared again, with the same visibility', () => {
  const body = asShared(item)
  assert.deepEqual(body, {
    kind: 'fix',
    title: 't',
    visibility: 'private',
    error: 'Error: x',
    action: 'do it',
    commands: [{ run: 'npm ci', risk: 'network' }],
    verify: { run: 'npm test', expect: '0' },
  })
  assert.ok(ShareBody.safeParse(body).success)
  const guide = {
    kind: 'guide',
    title: 'g',
    provenance: {},
    guide: { goal: 'g', steps: [{ id: 'a', do: 'x', verify: { run: 'y', risk: 'none' } }] },
  }
  const shared = ShareBody.safeParse(asShared(guide))
  assert.deepEqual(shared.data?.guide?.steps[0]?.verify, { run: 'y' })
  const flat = { error: 'Error: x', action: 'do it' }
  assert.equal(asShared(flat), flat, 'what has the fields of share is left alone')
})

test('a visibility inside applies is refused, because the item would be published', () => {
  const refusal = (applies: object) => ShareBody.safeParse({ text: 'x', applies }).error?.issues[0]?.message
  assert.match(refusal({ visibility: 'private' }) ?? '', /put `visibility` beside it/)
  assert.ok(refusal({ private: true }))
  assert.equal(refusal({ os: ['linux'], region: 'eu' }), undefined)
})

test('a whole item is distinguished from fields to change', () => {
  assert.ok(isWhole(item))
  assert.ok(!isWhole({ title: 'x' }))
  assert.deepEqual(Object.keys(authored(item)).sort(), ['error', 'kind', 'solution', 'title'])
})

test('versions are compared by field, steps by their ids', () => {
  const guide = (...steps: readonly object[]): Readonly<Record<string, unknown>> => ({ title: 't', guide: { steps } })
  const [one, two] = [
    { id: 'a', do: 'first' },
    { id: 'b', do: 'second', files: ['x', 'y'] },
  ]
  assert.deepEqual(fieldDiffs(guide(one, two), guide({ ...two, files: ['x', 'z'] }, one)), [
    { field: 'guide.steps[b].files', a: 'x\ny', b: 'x\nz' },
  ])
  assert.deepEqual(fieldDiffs({ a: [{ run: 'x' }, { run: 'y' }] }, { a: [{ run: 'x' }], n: 5 }), [
    { field: 'a[2].run', a: 'y', b: null },
    { field: 'n', a: null, b: '5' },
  ])
  assert.deepEqual(
    fieldDiffs(guide(one), {}).map(({ b }) => b),
    [null, null],
  )
})

test('similar items are marked with their visibility, and only those of the swarm are suggested for a merge', () => {
  const text = (...visibilities: readonly string[]): string => {
    const items = visibilities.map((visibility, at) => ({
      ...item,
      id: `k_${at}`,
      scope: { visibility },
      trust: { state: 'offered', belief: 0.7, evidence: { text: null, tried: 0, worked: 0 } },
    }))
    return groupText(
      { tool: 'node', template: 'x', items } as never,
      new Map(items.map((one) => [one.id, one])) as never,
    )
  }
  assert.match(text('private', 'swarm', 'swarm'), /\(private\)[^]*fold k_2 --into k_1/)
  assert.doesNotMatch(text('project', 'swarm'), /fold/)
  assert.match(text('swarm'), /not tried yet/)
})

test('similar items show their actions and outcomes, and the suggested merge keeps the one that works', () => {
  const items = [
    { action: 'renew the lease', belief: 1, evidence: { text: 'failed once', tried: 1, worked: 0 } },
    { action: 'log in again', belief: 0.8, evidence: { text: 'worked once', tried: 1, worked: 1 } },
  ].map(({ action, belief, evidence }, at) => ({
    ...item,
    id: `k_${at}`,
    solution: { action, commands: [] },
    scope: undefined,
    trust: { state: 'offered', confirmed: true, belief, evidence },
  }))
  const text = groupText({ template: 'x', items } as never, new Map(items.map((one) => [one.id, one])) as never)
  assert.match(text, /fold k_0 --into k_1/)
  assert.match(text, /renew the lease .*failed once[^]*log in again .*worked once/)
})

test('the suggested merge is of two items with the same action', () => {
  const items = ['make proto', 'activate the venv', 'activate the venv'].map((action, at) => ({
    ...item,
    id: `k_${at}`,
    solution: { action, commands: [] },
    scope: undefined,
    trust: { state: 'offered', belief: 1, evidence: { text: '', tried: 0, worked: 0 } },
  }))
  const text = groupText({ template: 'x', items } as never, new Map(items.map((one) => [one.id, one])) as never)
  assert.match(text, /fold k_2 --into k_1/)
})

test('a malformed --expected is a usage error', () => {
  assert.equal(versionIn('0123456789abcdef.abcdefgh'), '0123456789abcdef')
  for (const given of ['zork', '0123', '']) assert.throws(() => versionIn(given), { exit: 2 })
})

test('the narrower visibility applies if the JSON of an item has one in `scope` and one beside it', () => {
  const visibilityOf = (scope: unknown, visibility?: string) => asShared({ ...item, scope, visibility })['visibility']
  assert.equal(visibilityOf({ visibility: 'project', project: 'p_1' }, 'private'), 'private')
  assert.equal(visibilityOf({ visibility: 'private' }, 'swarm'), 'private')
  assert.equal(visibilityOf('private'), 'private')
  assert.equal(visibilityOf('global'), undefined)
})
