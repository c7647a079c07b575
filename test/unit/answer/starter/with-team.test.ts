import assert from 'node:assert/strict'
import { test } from 'node:test'
import { itemId } from '../../../../src/common/index.ts'
import type { Answer } from '../../../../src/answer/schemas/index.ts'
import { answerForAgent } from '../../../../src/answer/render/index.ts'
import { answerTo, nodeWithBuiltIns } from '../../../support/built-in.ts'

/* Built-in items beside those of the team, on a real engine. */

const PORT = 'Error: listen EADDRINUSE: address already in use :::3000'
const BUILT_IN = answerTo(PORT).fixes[0] ?? assert.fail()
const source = 'cli'
const ids = ({ fixes }: Answer): readonly string[] => fixes.map(({ id }) => id)

test('a known fix of the team is shown alone, and a note before the known built-in fix', async () => {
  const ask = nodeWithBuiltIns()
  assert.partialDeepStrictEqual(await ask('resolve', { text: PORT }), { verdict: 'known', receipt: null })
  const note = await ask('share', { kind: 'note', error: PORT, text: 'Seen on staging too', source })
  assert.deepEqual(ids(await ask('resolve', { text: PORT })), [note.id, BUILT_IN.id])
  assert.deepEqual(ids(await ask('resolve', { text: PORT, limit: 1 })), [BUILT_IN.id])
  const fix = await ask('share', { error: PORT, action: 'Stop the proxy', source })
  assert.deepEqual(ids(await ask('resolve', { text: PORT })).toSorted(), [note.id, fix.id].toSorted())
  const { candidates } = await ask('explain', { text: PORT })
  assert.partialDeepStrictEqual(
    candidates.find(({ starter }) => starter),
    { item: BUILT_IN.id, band: 'known', held: 'a shared fix is known' },
  )
})

test('general advice stands below a fix of the team with a rare name of the error', async () => {
  const ask = nodeWithBuiltIns()
  const { id } = await ask('share', {
    error: 'TypeError: chalk.red is not a function',
    action: 'Stay on version 4',
    source,
  })
  const { fixes, verdict } = await ask('resolve', { text: 'TypeError: chalk.green is not a function' })
  assert.deepEqual([verdict, fixes[0]?.id, fixes[1]?.general], ['possible', id, true])
})

test('each of three unrelated errors gets its known fix and its own receipt', async () => {
  const ask = nodeWithBuiltIns()
  const errors = [
    'Error: tariff table is older than its schema',
    'RangeError: route pattern lacks a wildcard name',
    PORT,
  ]
  for (const error of errors.slice(0, 2)) await ask('share', { error, action: `Mend ${error.split(' ')[1]}`, source })
  const text = errors
    .map((error, at) => `✖ test ${at} (3ms)\n  ${error}\n      at run (/srv/src/f${at}.js:8:11)\n`)
    .join('\n')
  const answer = await ask('resolve', { text })
  const all = [answer, ...(answer.also ?? [])]
  assert.deepEqual(
    all.map(({ verdict }) => verdict),
    ['known', 'known', 'known'],
  )
  assert.equal(new Set(all.map(({ receipt }) => receipt)).size, 3)
  assert.equal(answer.receipt, null, 'the built-in fix has none')
  for (const part of [/Mend tariff/, /Mend route/, /lsof/]) assert.match(answerForAgent(answer), part)
})

test('one report counts for that message with those names, and a later one takes it back', async () => {
  const ask = nodeWithBuiltIns()
  const missing = (name: string): string => `Error: Cannot find module '${name}'\nRequire stack:\n- /srv/app/index.js`
  const { id } = await ask('share', { title: 'Vault lease cannot be renewed', text: 'See the runbook.', source })
  const bandFor = async (name: string): Promise<string | undefined> =>
    (await ask('resolve', { text: missing(name) })).fixes.find((fix) => fix.id === id)?.band
  assert.equal(await bandFor('express'), undefined)
  await ask('outcome', { of: id, result: 'worked', verified: false, error: missing('express') })
  await ask('share', { title: 'Another note', text: 'Indexed after the outcome.', source })
  assert.deepEqual([await bandFor('express'), await bandFor('lodash')], ['known', undefined])
  await ask('outcome', { of: id, result: 'inapplicable', verified: false, error: missing('express') })
  await ask('share', { title: 'A third note', text: 'Indexed after the outcome.', source })
  assert.notEqual(await bandFor('express'), 'known')
})

test("a colleague's fix installs another name of the error only if that is well known", async () => {
  const ask = nodeWithBuiltIns()
  const missing = (name: string): string => `Error: Cannot find module '${name}'`
  await ask('share', { error: missing('left-pad'), action: 'npm install left-pad', source })
  await ask('share', { error: missing('tariffs'), action: 'npm install {module}', source })
  const textFor = async (name: string): Promise<string> =>
    answerForAgent(await ask('resolve', { text: missing(name) }))
  assert.match(await textFor('left-pad'), /^Known fix[^]*npm install left-pad/)
  assert.match(await textFor('tariffs'), /^Known fix[^]*npm install tariffs/)
  assert.match(await textFor('dayjs'), /npm install dayjs/)
  assert.doesNotMatch(await textFor('proxy-server'), /install proxy-server/)
})

test("a question in prose finds the team's fix", async () => {
  const ask = nodeWithBuiltIns()
  const action = 'The watcher of Vite 8 hangs on our symlinks: set server.watch.followSymlinks to false.'
  const { id } = await ask('share', { error: 'Error: dev server did not answer within 60 s', action, source })
  const { fixes } = await ask('resolve', { text: 'the dev server hangs since the upgrade of vite' })
  assert.equal(fixes[0]?.id, id)
})

test('an outcome needs its item if the answer also had a built-in fix', async () => {
  const ask = nodeWithBuiltIns()
  const note = await ask('share', { kind: 'note', error: PORT, text: 'Seen too', source })
  const { receipt } = await ask('resolve', { text: PORT })
  const outcome = { of: receipt ?? '', result: 'worked', verified: false } as const
  await assert.rejects(ask('outcome', outcome), /several items/)
  assert.equal((await ask('outcome', { ...outcome, item: note.id })).item, note.id)
})

test('outcomes of a built-in fix are its evidence, and agents are told only of a failure', async () => {
  const ask = nodeWithBuiltIns()
  const before = answerForAgent(await ask('resolve', { text: PORT }))
  await ask('outcome', { of: BUILT_IN.id, result: 'worked', verified: false })
  const worked = await ask('resolve', { text: PORT })
  assert.equal(worked.fixes[0]?.evidence.text, 'worked once for one person')
  assert.ok(answerForAgent(worked).length <= before.length)
  await ask('outcome', { of: BUILT_IN.id, result: 'failed', verified: false })
  assert.match(answerForAgent(await ask('resolve', { text: PORT })), /^Known fix, reported to fail/)
  assert.equal((await ask('get', BUILT_IN.id)).trust.failed, true)
})

test('each outcome can be taken back, also past the limit of an hour', async () => {
  const ask = nodeWithBuiltIns()
  const { id: item } = await ask('share', { error: PORT, action: 'Stop the proxy', source })
  const report = (result: 'failed' | 'worked') => ask('outcome', { of: item, result, verified: false })
  for (const result of ['worked', 'failed', 'worked', 'failed', 'worked'] as const)
    assert.equal((await report(result)).note, undefined)
  assert.match((await report('failed')).note ?? '', /only 5 reports/)
  assert.equal((await ask('undo-outcome', { item })).outcome?.result, 'worked')
  for (let left = 5; left > 0; left--) await ask('undo-outcome', { item })
  assert.partialDeepStrictEqual((await ask('get', item)).trust.evidence, { text: null, tried: 0, inapplicable: 0 })
  await assert.rejects(ask('undo-outcome', { item }), /has reported no outcome/)
  assert.partialDeepStrictEqual(await report('worked'), { trust: { evidence: { tried: 1 } } })
})

test('a repeated report is one report, and counts for the version that its answer showed', async () => {
  const ask = nodeWithBuiltIns()
  const { id: item } = await ask('share', { error: PORT, action: 'Stop the proxy', source })
  const receipt = (await ask('resolve', { text: PORT })).receipt ?? assert.fail()
  await ask('edit', { id: item, patch: { solution: { action: 'Choose another port' } }, source })
  const report = () => ask('outcome', { of: receipt, item, result: 'worked', verified: false })
  const first = await report()
  assert.match(first.note ?? '', /for the version that was shown/)
  assert.equal((await report()).id, first.id)
  assert.equal((await ask('own-outcome', { item })).outcome, null)
  assert.equal((await ask('own-outcome', { item, receipt })).outcome?.result, 'worked')
  assert.equal((await ask('undo-outcome', { item, receipt })).outcome, null)
})

test('a built-in fix names its edited copy, until that is deleted', async () => {
  const ask = nodeWithBuiltIns()
  const copyId = async () => (await ask('get', BUILT_IN.id)).edited_copy
  assert.equal(await copyId(), undefined)
  const { id } = await ask('edit', { id: BUILT_IN.id, patch: { title: 'Ours' }, source })
  assert.equal(await copyId(), id)
  await ask('delete', { id, source })
  assert.equal(await copyId(), undefined)
})

test('built-in fixes are listed apart, by their texts', async () => {
  const ask = nodeWithBuiltIns()
  assert.deepEqual((await ask('list', { limit: 5 })).items, [])
  assert.match(
    (await ask('list', { starter: true, tool: 'tsc', q: 'ts2307', limit: 1 })).items[0]?.title ?? '',
    /TS2307/,
  )
  const next = await ask('list', { starter: true, tool: 'tsc', limit: 5, cursor: '5' })
  assert.deepEqual([next.items.length, next.next], [5, '10'])
  assert.deepEqual((await ask('list', { starter: true, q: '"provenance"', limit: 1 })).items, [])
  await assert.rejects(ask('list', { starter: true, language: 'c', limit: 1 }), /cannot be filtered by `language`/)
})

test('a built-in fix can be read and copied by an edit, but has no history and cannot be deleted', async () => {
  const ask = nodeWithBuiltIns()
  const { id, title } = BUILT_IN
  assert.equal((await ask('get', id)).title, title)
  await assert.rejects(ask('get', itemId('k_bbbbbbbbbbbbbbbb')), /no such item/)
  await assert.rejects(ask('delete', { id, source }), /cannot be deleted/)
  await assert.rejects(ask('versions', id), /is built into mcp-swarm/)
  await assert.rejects(ask('widen', { id, visibility: 'swarm' }), /is built into mcp-swarm/)
  await assert.rejects(ask('edit', { id, patch: { titel: 'ours' }, source }), /no field `titel`/)
  assert.deepEqual((await ask('list', { limit: 1 })).items, [], 'a refused edit shares no copy')
  const copy = await ask('edit', { id, patch: { tags: ['ours'] }, source })
  assert.deepEqual(ids(await ask('resolve', { text: PORT })), [copy.id])
})
