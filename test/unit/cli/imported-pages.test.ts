import assert from 'node:assert/strict'
import { globSync, mkdtempSync, readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { linesOf, PageImport } from '../../../src/cli/imported-pages.ts'

test('a page that an earlier release read differently replaces its item only if the file has changed since', (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'mcp-swarm-pages-'))
  t.after(() => rmSync(folder, { recursive: true }))
  const page = join(folder, 'deploy.md')
  writeFileSync(page, '')
  const read = (text: string): PageImport =>
    new PageImport(folder, page, [{ kind: 'note', title: 'Deploy', text }], [], new Map())
  const first = read('Take care. <!-- a comment -->')
  first.save(Object.fromEntries(first.sections.map(({ now }) => [now.text, 'k_1'])))
  const [state = ''] = globSync(join(folder, '*.json'))
  writeFileSync(state, readFileSync(state, 'utf8').replace(/"reader":\d+,/, ''))

  const replaces = (importedAt: number): boolean => {
    utimesSync(state, new Date(importedAt), new Date(importedAt))
    const [line = ''] = linesOf([read('Take care.')])
    assert.match(line, /"id":"k_1"/)
    return line.includes('"at":')
  }
  assert.equal(replaces(Date.now() + 60_000), false)
  assert.equal(replaces(Date.now() - 60_000), true)
})

test('the key that other nodes get does not depend on a secret in the section', () => {
  const keyOf = (password: string, address?: string): string | undefined => {
    const text = `Connect to postgres://app:${password}@db.example/app`
    const item = { kind: 'fix', title: text, error: 'Error: no database', action: text } as const
    return new PageImport(tmpdir(), import.meta.filename, [item], [], new Map(), { address }).sections[0]?.sharedKey
  }
  assert.equal(keyOf('hunter2'), keyOf('letmein'))
  assert.equal(keyOf('hunter2', 'app help.md'), keyOf('letmein', 'app help.md'))
})
