import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { answerTo } from '../../../support/built-in.ts'

const root = join(import.meta.dirname, '../../../..')
const fixesFor = (text: string): readonly string[] =>
  answerTo(text).fixes.map(({ solution, title }) => `${title} ${solution?.action}`)

/** Questions as typed into a search engine, each with a pattern of its fix; without one it is about something else. */
const questions = readFileSync(join(root, 'test/fixtures/short-questions.txt'), 'utf8')
  .split('\n')
  .filter((line) => line !== '')
  .map((line) => line.split('\t') as [question: string, pattern: string])

test('seven of eight short questions find their built-in fix first', () => {
  const asked = questions.filter(([, pattern]) => pattern !== '')
  const missed = asked.filter(([question, pattern]) => !new RegExp(pattern, 'i').test(fixesFor(question)[0] ?? ''))
  assert.ok(
    missed.length <= asked.length / 8,
    `${missed.length} of ${asked.length}: ${missed.map(String).join('; ')}`,
  )
})

test('at most one of ten unrelated questions gets an answer', () => {
  const asked = questions.filter(([, pattern]) => pattern === '')
  const answered = asked.filter(([question]) => fixesFor(question).length > 0)
  assert.ok(answered.length <= 0.1 * asked.length, answered.map(String).join('; '))
})
