import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { foreignItems as linesOf } from '../../../src/cli/line-files.ts'

const foreignItems = (file: string): unknown =>
  linesOf(file)?.flatMap((line) => (line === '' ? [] : JSON.parse(line)))

test('notes, the memory of an MCP server and units of cq become items', (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'foreign-'))
  t.after(() => rmSync(folder, { recursive: true, force: true }))
  const file = (name: string, text: string): string => {
    writeFileSync(join(folder, name), text)
    return join(folder, name)
  }
  mkdirSync(join(folder, 'notes/deep'), { recursive: true })
  file('notes/deep/deploy.md', '---\ntags: a\n---\n# Deploy\nNot on Fridays.\n')
  file('notes/plain.md', 'Tabs.')
  file('notes/spaces.markdown', 'Two.')
  file('notes/empty.md', '\n')
  mkdirSync(join(folder, 'notes/deep/node_modules/left-pad'), { recursive: true })
  file('notes/deep/node_modules/left-pad/README.md', '# left-pad')
  assert.deepEqual(foreignItems(join(folder, 'notes')), [
    { kind: 'note', title: 'Deploy', text: '# Deploy\nNot on Fridays.' },
    { kind: 'note', title: 'plain', text: 'Tabs.' },
    { kind: 'note', title: 'spaces', text: 'Two.' },
  ])
  const entity = { type: 'entity', name: 'Kim', entityType: 'person', observations: ['likes tabs'] }
  const relation = { type: 'relation', from: 'Kim', to: 'Ann', relationType: 'knows' }
  assert.deepEqual(foreignItems(file('memory.jsonl', `${JSON.stringify(entity)}\n${JSON.stringify(relation)}\n`)), [
    { kind: 'note', title: 'Kim', text: 'person\nlikes tabs' },
  ])
  const unit = {
    id: 'ku_1',
    domains: ['stripe'],
    insight: { summary: 'Declined cards', detail: '200', action: 'Read it' },
  }
  assert.deepEqual(foreignItems(file('cq.json', JSON.stringify([unit]))), [
    { kind: 'note', title: 'Declined cards', text: '200\n\nRead it', tags: ['stripe'] },
  ])
  assert.equal(foreignItems(file('own.ndjson', '{"kind":"note","title":"a","text":"b"}\n')), undefined)
})

test('files are read as Windows saves them, and a broken line stays in its place', (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'foreign-'))
  t.after(() => rmSync(folder, { recursive: true, force: true }))
  const file = (name: string, text: string, encoding: BufferEncoding): string => {
    writeFileSync(join(folder, name), `\ufeff${text}`, encoding)
    return join(folder, name)
  }
  const text = '---\r\ntags: a\r\n---\r\n# Überschrift\r\nText\r\n'
  for (const encoding of ['utf8', 'utf16le'] as const)
    assert.deepEqual(foreignItems(file('note.md', text, encoding)), [
      { kind: 'note', title: 'Überschrift', text: '# Überschrift\nText' },
    ])
  const entity = JSON.stringify({ type: 'entity', name: 'Kim', entityType: 'person', observations: ['likes tabs'] })
  for (const encoding of ['utf8', 'utf16le'] as const) {
    const [first, second, third] =
      linesOf(file('memory.jsonl', `{"type":"relation"}\r\n{"type":\r\n${entity}`, encoding)) ?? []
    assert.deepEqual([first, second?.trim()], ['', '{"type":'])
    assert.match(third ?? '', /likes tabs/)
  }
})
