import assert from 'node:assert/strict'
import { test } from 'node:test'
import { ranked } from '../../../../src/node/memory/similarity.ts'
import type { MemoryHit } from '../../../../src/node/memory/store.ts'

/** `ask` calls a question the same from this score. */
const SAME = 0.85
const hit = (question: string, text = 1): MemoryHit => ({ memory: { question, questionId: question }, text }) as never
const scoreOf = (stored: string, asked: string): number => ranked(asked, [hit(stored)])[0]?.score ?? 0

test('a question with another number, name, negation or direction is similar, but not the same', () => {
  const pairs: readonly [stored: string, asked: string][] = [
    ['Is Python 2 supported?', 'Is Python 3 supported?'],
    ['What does git branch -D do?', 'What does git branch -d do?'],
    ['Which team is <email> in?', 'Which team is <email> in?'],
    ['May I reboot <host>?', 'May I reboot <host>?'],
    ['Do we use C++ in the engine?', 'Do we use C# in the engine?'],
    ['Who approves a refund < 500 EUR?', 'Who approves a refund > 500 EUR?'],
    ['Why did we choose pnpm over yarn?', 'Why did we choose yarn over pnpm?'],
    ['How do I convert CSV to JSON?', 'How do I convert JSON to CSV?'],
    ['Which services are deployed automatically?', "Which services aren't deployed automatically?"],
    [
      'Where is the configuration of the payment service in dev?',
      'Where is the configuration of the payment service in prod?',
    ],
  ]
  for (const [stored, asked] of pairs) {
    const score = scoreOf(stored, asked)
    assert.ok(score > 0.6 && score < SAME, `${asked} ${score}`)
  }
})

test('a question in slightly other words is the same', () => {
  const stored = 'How do I convert CSV files to JSON?'
  for (const asked of ['how do i convert csv files to json', 'How do I convert my CSV file to JSON?'])
    assert.ok(scoreOf(stored, asked) >= SAME, asked)
})

test('the asked question itself comes first', () => {
  const [first] = ranked('Do we use C++?', [hit('Do we use C#?', 2), hit('do we use c++', 1)])
  assert.equal(first?.memory.question, 'do we use c++')
})
