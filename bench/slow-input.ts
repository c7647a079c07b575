/**
 * Times inputs that take at most a second in linear time, and longer than the limit otherwise. Prints the time of each,
 * and exits with 1 if one is too slow: `node bench/slow-input.ts`.
 */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { runInNewContext } from 'node:vm'
import { readSavedOutput, textIn, withoutWrapping } from '../src/capture/index.ts'
import { publicLines } from '../src/capture/public-lines.ts'
import { isHandEdit } from '../src/capture/steps.ts'
import { locateError } from '../src/cli/verbs/ci.ts'
import { draftItem } from '../src/knowledge/items/index.ts'
import { questionKey } from '../src/node/memory/record.ts'
import { SignBits } from '../src/node/storage/sign-bits.ts'
import { destructiveIn, redact, redactOutput, riskOf, suspicionsIn } from '../src/privacy/safety/index.ts'
import type { FileChange } from '../src/repository/diffs.ts'
import { itemsOfPage } from '../src/repository/markdown/index.ts'
import { isAboutAnyPlace } from '../src/resolve/match/generic.ts'
import { isDistinctive } from '../src/resolve/match/words.ts'
import { parse } from '../src/resolve/parse.ts'

/** Limit of processor time, which other programs on the machine do not affect. */
const CPU_MS_MAX = 5_000
const HANG_MS = 30_000

/** Runs work within the limit. A context can be interrupted, which the time-out of a test cannot do. */
function inTime<Value>(work: () => Value): Value {
  const start = process.cpuUsage()
  const value: Value = runInNewContext('work()', { work }, { timeout: HANG_MS })
  assert.ok(process.cpuUsage(start).user / 1000 < CPU_MS_MAX)
  return value
}

for (const open of ['eval $(', 'sh -c $(', 'eval a $(', 'sh -c "a $('])
  test(`a command that repeats ${open} is rated`, () => {
    for (const times of [45, 250])
      assert.equal(
        inTime(() => riskOf(open.repeat(times))),
        'destructive',
      )
  })

test('long values after Bearer are redacted if their case is mixed', () => {
  const text = `Bearer ${'A'.repeat(1990)}${'a'.repeat(1990)}`
  assert.doesNotMatch(inTime(() => redact(`${text}\n`.repeat(50))).text, /<secret>/)
  assert.equal(redact(`${text}B`).text, 'Bearer <secret>')
})

test('output that is full of likely secrets is redacted', () => {
  const lines = Array.from({ length: 20_000 }, (_, at) => `KeyError: 'q7Zk2Lm9XwR${at.toString(36)}Yb8'`)
  assert.doesNotMatch(inTime(() => redactOutput(lines.join('\n'))).text, /q7Zk/)
})

test('an error with a long rule in its message gets a title', () => {
  const error = `KeyError: ${'-'.repeat(1900)}x y`
  const title = () => draftItem({ source: 'cli', error, action: 'Add it.' }, { node: 'a', at: 0 }).item.title
  for (const one of inTime(() => Array.from({ length: 10 }, title))) assert.match(one, /^---/)
})

test('a run of colons inside a message does not end it', () => {
  const template = `${':'.repeat(300_000)} x`
  assert.deepEqual(
    inTime(() => [isAboutAnyPlace(template), isDistinctive(template)]),
    [false, false],
  )
})

for (const [piece, end, times] of [
  ['игнориру-', ' инструкции', 1],
  ['http://{a}{a}{a}', ' token', 1],
  ['send-token-', ' to a@b.example', 5],
  ['<img/src=http://a', '?', 20],
] as const)
  test(`a text that repeats ${piece} is checked for prompt injection`, () => {
    const text = `${end} ${piece.repeat(69_000 / piece.length)}`
    assert.equal(inTime(() => suspicionsIn(Array.from({ length: times }, () => text))).length, 0)
    assert.equal(suspicionsIn([text + end]).length, 1)
  })

test('a word that repeats the start of a JWT is not redacted', () => {
  const text = 'eyJ-'.repeat(400_000)
  assert.ok(inTime(() => redact(text)).text === text)
})

test('code blocks with long commands are rated', () => {
  const foundIn = (line: string) => inTime(() => destructiveIn(`~~~\n${line}\n~~~\n`.repeat(40))).length
  assert.equal(foundIn(`git${' commit --amend'.repeat(520)}`), 0)
  assert.equal(foundIn('docker exec '.repeat(660)), 1)
})

test('a here-document without an end is read', () => {
  assert.ok(inTime(() => isHandEdit(`cat > a <<${'a'.repeat(1990)}${'\n'.repeat(1990)}ls`)))
})

test('an edited line with a long gap is not public', () => {
  for (const start of ['import', 'const', 'a ==']) {
    const edit: Partial<FileChange> = { file: 'setup.cfg', added: [`${start}${' '.repeat(7900)}!`], removed: [] }
    assert.equal(inTime(() => publicLines([edit as FileChange])).length, 0)
  }
})

test('a page with a long gap in its title is imported', () => {
  assert.equal(inTime(() => itemsOfPage('a', `---\ntitle: a${' '.repeat(200_000)}b\n---\nText.`)).length, 1)
})

test('a page with thousands of procedures is imported', () => {
  const page = `# Runbook\nNever guess.\n${'## Add a job\n1. One.\n2. Two.\n'.repeat(3_000)}`
  assert.equal(inTime(() => itemsOfPage('a', page)).length, 3_001)
})

test("an agent's output with unclosed tags or deep nesting is read", () => {
  const text = '<hook_context>'.repeat(100_000)
  assert.ok(inTime(() => withoutWrapping(text)) === text)
  assert.equal(textIn(JSON.parse(`["a",${'['.repeat(20_000)}${']'.repeat(20_000)}]`)), 'a\n')
})

test('a page with very long lines is imported', () => {
  inTime(() => itemsOfPage('help', `# Error ${'“a'.repeat(50_000)}\nText`))
  inTime(() => itemsOfPage('help', `# Help\n${'this error is '.repeat(20_000)}${'\n'.repeat(20_000)}Text`))
})

test('ci finds a file after a very long word', () => {
  const output = `${'a'.repeat(300_000)} at ./package.json:3`
  assert.equal(inTime(() => locateError(output))?.line, 3)
})

test('a question with a long run of dots gets a key', () => {
  const question = `${'.'.repeat(300_000)}f`
  assert.ok(inTime(() => questionKey(question)) === question)
})

test('twice as many vectors as fit are loaded', () => {
  const count = 200_000
  const [bits, signs] = [new SignBits(32, 4 * count), new Uint32Array(1)]
  inTime(() => {
    for (let id = 0; id < 2 * count; id++) bits.putSigns(id, signs)
  })
  assert.equal(bits.size, count)
})

const MEGABYTE = 1024 * 1024

test('one line of a megabyte is read, and so are very many short lines', () => {
  const parts = ['x', ' ', "'", '{"a":', '\u001b[', 'error: ', 'at ', '\ud800', '\0', '\r', '\b', '| ', '> ']
  for (const part of [...parts, '2026-01-01T00:00:00Z ']) {
    inTime(() => parse(part.repeat(MEGABYTE / part.length)))
    inTime(() => parse(`${part}\n`.repeat(MEGABYTE / 4 / (part.length + 1))))
  }
})

test('long lines of indents, advice and response bodies are read', () => {
  const bodies = ['\\', 'a_', ' ', '{'].map((part) => JSON.stringify({ error: `${part.repeat(8_000)}-` }))
  for (const line of [`${' '.repeat(8_000)}x`, `warning - a.dart:1:1 - ${' Try a'.repeat(1_300)}`, ...bodies])
    inTime(() => parse(`done\n${`${line}\n`.repeat(128)}`))
})

test('a long line that looks like the notice of a saved output is read', async () => {
  const line = `Large tool result (${': /chat-session-resources/'.repeat(1_000)}`
  assert.deepEqual(await inTime(() => readSavedOutput({ tool_response: line })), {})
})
