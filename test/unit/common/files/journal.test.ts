import { shownIn } from '../../../../src/knowledge/items/index.ts'
import assert from 'node:assert/strict'
import { mkdirSync, readFileSync, rmdirSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { type Journal, openJournal } from '../../../../src/common/files/index.ts'
import { scratch } from '../../../support/storage.ts'

const open = (file: string, linesMax = 3, onTrouble: (why: string) => void = () => {}): Promise<Journal> =>
  openJournal({ file, linesMax, onTrouble })

test('lines are there at the next opening, in order, for this user only', async (t) => {
  const file = join(scratch(t), 'j')
  const first = await open(file, 100)
  assert.deepEqual(first.lines, [])
  for (const line of ['a', 'b', 'c']) first.append(line)
  await first.close()
  assert.deepEqual((await open(file)).lines, ['a', 'b', 'c'])
  assert.equal(statSync(file).mode & 0o777, 0o600)
})

test('a journal keeps the newest lines, and never more than twice their number', async (t) => {
  const file = join(scratch(t), 'j')
  const journal = await open(file)
  for (let line = 0; line < 50; line++) journal.append(String(line))
  await journal.close()
  const { lines } = await open(file)
  assert.deepEqual(lines.slice(-3), ['47', '48', '49'])
  assert.ok(lines.length <= 6, `${lines.length} lines`)
})

test('a full disk is reported once, and later lines are kept', async (t) => {
  const dir = scratch(t)
  const file = join(dir, 'j')
  mkdirSync(file)
  const troubles: string[] = []
  const journal = await open(file, 100, (why) => troubles.push(why))
  journal.append('lost')
  await journal.close()
  journal.append('lost too')
  await journal.close()
  rmdirSync(file)
  journal.append('kept')
  await journal.close()
  assert.equal(troubles.length, 1)
  assert.equal(readFileSync(file, 'utf8'), 'kept\n')
})

test('the list of shown items is read without damaged lines', () => {
  const items = ['k_aaaaaaaaaaaaaaaa']
  const one = {
    receipt: 'r_aaaaaaaaaaaaaaaa',
    at: 7,
    via: 'mcp',
    agent: 'x',
    items,
    possible: items,
    question: 'abc',
  }
  assert.deepEqual(shownIn(JSON.stringify(one)), one)
  assert.deepEqual(shownIn(JSON.stringify({ ...one, met: 7 })), { ...one, met: undefined })
  for (const strange of [
    '{"receipt":"r_a',
    'null',
    '[]',
    JSON.stringify({ ...one, items: ['x'] }),
    JSON.stringify({ ...one, at: '7' }),
  ])
    assert.equal(shownIn(strange), undefined, strange)
})

test('a line after a torn one is kept', async (t) => {
  const file = join(scratch(t), 'j')
  writeFileSync(file, 'a\ntor')
  const journal = await open(file)
  journal.append('b')
  await journal.close()
  assert.deepEqual((await open(file)).lines, ['a', 'tor', 'b'])
})

test('a full journal that was deleted begins again', async (t) => {
  const file = join(scratch(t), 'j')
  writeFileSync(file, 'a\nb\nc\n')
  const journal = await open(file)
  rmSync(file)
  journal.append('d')
  await journal.close()
  assert.deepEqual((await open(file)).lines, ['d'])
})
