import assert from 'node:assert/strict'
import { join } from 'node:path'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { parse } from '../../../src/resolve/parse.ts'
import { understand } from '../../../src/resolve/understand.ts'
import { effort, longTest } from '../../support/effort.ts'
import { hostileLines, patternsIn } from '../../support/hostile-lines.ts'

const MEGABYTE = 1024 * 1024
const LINE_CHARS = 8 * 1024
/** One of this many lines is tested here; all of them take minutes: `node bench/resolve-hostile.ts`. */
const EVERY = effort(48, 16)
/** A megabyte of text without errors, as a reference. */
const PLAIN = (): string =>
  `${'lorem ipsum dolor sit amet '.repeat(303).slice(0, LINE_CHARS - 1)}\n`.repeat(MEGABYTE / LINE_CHARS)
const PER_MEGABYTE_MS = 100
/** Allowed time as a multiple of the reference, so that slow machines pass too. */
const PLAIN_TIMES = 20

/** Processor time, which other programs on the machine do not affect. */
function cost(text: string): number {
  const start = process.cpuUsage()
  parse(text)
  const { user, system } = process.cpuUsage(start)
  return (user + system) / 1000
}

test('a megabyte of lines made to be slow for a pattern takes at most 100 ms', () => {
  const patterns = patternsIn(join(import.meta.dirname, '../../../src/resolve'))
  assert.ok(patterns.length > 500, `${patterns.length} patterns`)
  const lines = new Map(
    patterns.flatMap(({ where, source }) => hostileLines(source, LINE_CHARS).map((line) => [line, where] as const)),
  )
  assert.ok(lines.size > 3000, `${lines.size} lines`)
  cost(PLAIN())
  const allowedNow = (): number => Math.max(PER_MEGABYTE_MS, PLAIN_TIMES * cost(PLAIN()))
  const allowed = allowedNow()
  const slow: string[] = []
  const taken = [...lines].filter((_, at) => at % EVERY === 0)
  for (const [line, where] of taken) {
    const text = `${line}\n`
    // A short test first; only suspicious patterns are tested in full.
    if (cost(text) < (allowed * LINE_CHARS) / MEGABYTE) continue
    const whole = text.repeat(MEGABYTE / LINE_CHARS)
    if (cost(whole) <= allowed) continue
    // A virtual machine changes its speed: both are measured again, one right after the other.
    const [took, limit] = [cost(whole), Math.max(allowed, allowedNow())]
    if (took > limit) slow.push(`${where}: ${Math.round(took)} of ${Math.round(limit)} ms for ${line.slice(0, 60)}`)
  }
  assert.deepEqual(slow, [])
})

longTest('reads one line of a megabyte and a million short lines', () => {
  for (const part of [
    'x',
    ' ',
    "'",
    '{"a":',
    '\u001b[',
    'error: ',
    'at ',
    '\ud800',
    '\0',
    '\r',
    '\b',
    '| ',
    '> ',
    '2026-01-01T00:00:00Z ',
  ]) {
    const long = part.repeat(MEGABYTE / part.length)
    assert.ok(cost(long) < 2000, JSON.stringify(part))
    assert.ok(cost(`${part}\n`.repeat(MEGABYTE / 4 / (part.length + 1))) < 2000, JSON.stringify(part))
  }
})

test('never throws on binary data', async () => {
  const decoder = new TextDecoder()
  await fc.assert(
    fc.property(fc.uint8Array({ maxLength: 4000 }), (bytes) => {
      parse(decoder.decode(bytes))
      understand({ text: Buffer.from(bytes).toString('latin1') })
      understand({ text: Buffer.from(bytes).toString('utf16le') })
    }),
    { numRuns: 200 },
  )
})

test('handles names such as `constructor`', () => {
  for (const name of ['constructor', 'toString', '__proto__', 'hasOwnProperty', 'valueOf']) {
    const text = `${name}: error: no such file\n    at ${name} (${name}.js:1:1)\nError [${name}]: ${name}`
    assert.ok(understand({ text, command: `${name} --version` }), name)
    const report = { tool: name, type: name, code: name, language: name, message: `${name} is not a function` }
    assert.equal(understand({ report }).primary?.message, `${name} is not a function`, name)
  }
})

test("the advice in a line of Dart's analyzer is skipped in linear time", () => {
  const costOf = (word: string): number =>
    Math.min(...[1, 2, 3].map(() => cost(`warning - a.dart:1:1 - ${` ${word} a`.repeat(1300)}\n`.repeat(32))))
  const [advice, plain] = [costOf('Try'), costOf('Fry')]
  assert.ok(advice < 3 * plain + 20, `${advice} ms, and ${plain} ms without advice`)
})

test('a response body with a long run of one character costs no more than one with words', () => {
  const costOf = (part: string): number => cost(`${JSON.stringify({ error: `${part.repeat(8_000)}-` })}\n`.repeat(20))
  const allowed = Math.max(PER_MEGABYTE_MS, PLAIN_TIMES * Math.min(costOf('no '), costOf('no ')))
  for (const part of ['\\', 'a_', ' ', '{']) assert.ok(costOf(part) < allowed, part)
})

test('deeply indented lines are read in linear time', () => {
  const text = `${' '.repeat(LINE_CHARS - 2)}x\n`.repeat(MEGABYTE / LINE_CHARS)
  assert.ok(cost(`done\n${text}`) < Math.max(PER_MEGABYTE_MS, PLAIN_TIMES * cost(PLAIN())))
})
