import assert from 'node:assert/strict'
import { test } from 'node:test'
import { TOOLS } from '../../../src/resolve/parse/all.ts'
import { withReason } from '../../../src/resolve/parse/reason.ts'
import { type Reader, readersOf } from '../../../src/resolve/parse/tool.ts'
import { HEADINGS } from '../../../src/resolve/tools/headings.ts'
import { LABELLED_FORMS, TYPED_FORMS } from '../../../src/resolve/tools/unknown.ts'

const FORMS = [...TYPED_FORMS, ...LABELLED_FORMS]

/** Returns the examples in which no line is read by their own row before any other. */
const unread = (readers: readonly Reader[]): string[] =>
  readers
    .filter((reader) => {
      const lines = reader.example.split('\n')
      return !lines.some((_, at) => readers.find(({ read }) => read(lines, at)) === reader)
    })
    .map(({ example }) => example)

test('every row of a tool reads its example', () => {
  assert.deepEqual(unread(TOOLS.flatMap(readersOf)), [])
})

test('every form of unknown programs reads its example', () => {
  assert.deepEqual(unread(readersOf({ names: '', errors: FORMS })), [])
})

test('every heading finds the reason in its example', () => {
  for (const { example } of HEADINGS) {
    const lines = example.split('\n')
    const message = lines[0] ?? ''
    const draft = { by: 'tool', tool: '', message, weight: 0, start: 0, end: 1 } as const
    assert.notEqual(withReason(draft, lines).message, message)
  }
})

test('the tables have no functions', () => {
  JSON.stringify([TOOLS, FORMS, HEADINGS], (key, value: unknown) => {
    assert.notEqual(typeof value, 'function', key)
    return value
  })
})
