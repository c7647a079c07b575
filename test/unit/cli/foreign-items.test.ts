import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { text as readText } from 'node:stream/consumers'
import { test } from 'node:test'
import { itemsIn, listMarkdownFiles, readPageItems } from '../../../src/cli/line-files.ts'

const linesOf = async (file: string): Promise<readonly string[]> => (await readText(itemsIn(file))).split('\n')
const foreignItems = async (file: string): Promise<unknown> =>
  listMarkdownFiles(file)?.flatMap((page) => readPageItems(page)) ??
  (await linesOf(file)).flatMap((line) => (line === '' ? [] : JSON.parse(line)))

test('notes, the memory of an MCP server and units of cq become items', async (t) => {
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
  assert.deepEqual(await foreignItems(join(folder, 'notes')), [
    { kind: 'note', title: 'Deploy', text: '# Deploy\nNot on Fridays.' },
    { kind: 'note', title: 'plain', text: 'Tabs.' },
    { kind: 'note', title: 'spaces', text: 'Two.' },
  ])
  const entity = { type: 'entity', name: 'Kim', entityType: 'person', observations: ['likes tabs'] }
  const relation = { type: 'relation', from: 'Kim', to: 'Ann', relationType: 'works_with' }
  assert.deepEqual(
    await foreignItems(file('memory.jsonl', `${JSON.stringify(entity)}\n${JSON.stringify(relation)}\n`)),
    [
      { kind: 'note', title: 'Kim', text: 'person\nlikes tabs' },
      { kind: 'note', title: 'Kim works with Ann', text: 'Kim works with Ann' },
    ],
  )
  const unit = {
    id: 'ku_1',
    domains: ['stripe'],
    insight: { summary: 'Declined cards', detail: '200', action: 'Read it' },
  }
  assert.deepEqual(await foreignItems(file('cq.json', JSON.stringify([unit]))), [
    { kind: 'note', title: 'Declined cards', text: '200\n\nRead it', tags: ['stripe'] },
  ])
  const own = { kind: 'note', title: 'a', text: 'b', extra: { insight: 'c' } }
  assert.deepEqual(await foreignItems(file('own.ndjson', `${JSON.stringify(own)}\n`)), [own])

  const pipe = join(folder, 'pipe')
  execFileSync('mkfifo', [pipe])
  const [piped] = await Promise.all([foreignItems(pipe), writeFile(pipe, JSON.stringify(entity))])
  assert.deepEqual(piped, [{ kind: 'note', title: 'Kim', text: 'person\nlikes tabs' }])
})

test('files are read as Windows saves them, and a broken line stays in its place', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'foreign-'))
  t.after(() => rmSync(folder, { recursive: true, force: true }))
  const file = (name: string, text: string, encoding: BufferEncoding): string => {
    writeFileSync(join(folder, name), `\ufeff${text}`, encoding)
    return join(folder, name)
  }
  const text = '---\r\ntags: a\r\n---\r\n# Überschrift\r\nText\r\n'
  for (const encoding of ['utf8', 'utf16le'] as const)
    assert.deepEqual(await foreignItems(file('note.md', text, encoding)), [
      { kind: 'note', title: 'Überschrift', text: '# Überschrift\nText' },
    ])
  const entity = JSON.stringify({ type: 'entity', name: 'Kim', entityType: 'person', observations: ['likes tabs'] })
  for (const encoding of ['utf8', 'utf16le'] as const) {
    const [first, second, third] = await linesOf(file('memory.jsonl', `\r\n{"type":\r\n${entity}`, encoding))
    assert.deepEqual([first?.trim(), second?.trim()], ['', '{"type":'])
    assert.match(third ?? '', /likes tabs/)
  }
})

test('a binary file that is named like a note is refused by its name', (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'foreign-'))
  t.after(() => rmSync(folder, { recursive: true, force: true }))
  writeFileSync(join(folder, 'scan.md'), Buffer.from(Array.from({ length: 512 }, (_, at) => at % 256)))
  assert.throws(() => readPageItems(join(folder, 'scan.md')), /scan\.md is binary data/)
})

test('a folder whose name ends in .md is searched, not read', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'foreign-'))
  t.after(() => rmSync(folder, { recursive: true, force: true }))
  mkdirSync(join(folder, 'site.md'))
  writeFileSync(join(folder, 'site.md/tabs.md'), 'Tabs.')
  symlinkSync('gone', join(folder, 'dangling.md'))
  assert.deepEqual(await foreignItems(folder), [{ kind: 'note', title: 'tabs', text: 'Tabs.' }])
})

test('a comment in a code block is not the title of a note', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'foreign-'))
  t.after(() => rmSync(folder, { recursive: true, force: true }))
  const text = 'To deploy:\n```sh\n# as root\nmake install\n```'
  writeFileSync(join(folder, 'deploy.md'), text)
  assert.deepEqual(await foreignItems(folder), [{ kind: 'note', title: 'deploy', text }])
})
