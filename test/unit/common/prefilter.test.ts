import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { prefilter } from '../../../src/common/index.ts'
import { TOOLS } from '../../../src/resolve/parse/all.ts'
import { readersOf } from '../../../src/resolve/parse/tool.ts'

const isCandidate = (pattern: RegExp, text: string): boolean => prefilter([pattern], (one) => one)(text).length > 0

const CASES: readonly (readonly [pattern: RegExp, matching: string, ruledOut?: string])[] = [
  [/^fatal: (?<message>.+)/, 'fatal: no branch', 'not fatal: no branch'],
  [/(?:cannot|unable to) find modules?/i, 'Unable To Find Module', 'failed to find modules'],
  [/error TS\d{4}:/, 'error TS2304:', 'error TSX:'],
  [/(?<=port )in use(?! by root)/, 'port in use', 'file in use'],
  [/(?:sudo ){0,2}rm +-rf/, 'rm  -rf', 'sudo rm -f'],
  [/[|)\]]\u00e9\x41\cJ(?<q>')\k<q>\1 end/, ")\u00e9A\n''' end", ")\u00e9A\n'''"],
  [/a{b}\/größe/, 'a{b}/größe', 'ab/größe'],
  [/^done/m, 'working\rdone'],
  [/(?m:^done)/, 'working\rdone'],
  [/kelvin/iu, '\u212aelvin'],
]

test('rules out a pattern only if the text lacks what every match has', () => {
  for (const [pattern, matching, ruledOut] of CASES) {
    assert.match(matching, pattern)
    assert.ok(isCandidate(pattern, matching), String(pattern))
    if (ruledOut) assert.ok(!isCandidate(pattern, ruledOut), String(pattern))
  }
})

const quantifier = fc.constantFrom('', '', '', '', '?', '*', '+', '+?', '{2}', '{0,2}', '{1,}')
const atom = fc.constantFrom(
  'a',
  'b',
  'ab',
  'Aba',
  '1',
  'é',
  '.',
  '[a(]',
  '[^b]',
  '\\d',
  '\\w',
  '\\(',
  '\\n',
  '\\x61',
)

/** Generates patterns with groups nested up to this depth. */
function source(depth: number): fc.Arbitrary<string> {
  const joined = (...parts: fc.Arbitrary<string>[]) => fc.tuple(...parts).map((all) => all.join(''))
  const group = (...starts: string[]) => joined(fc.constantFrom(...starts), source(depth - 1), fc.constant(')'))
  const element = fc.oneof(
    { weight: 4, arbitrary: joined(atom, quantifier) },
    fc.constantFrom('^', '$', '\\b', '|'),
    ...(depth > 0 ? [joined(group('(', '(?:', '(?i:'), quantifier), group('(?=', '(?!', '(?<=', '(?<!')] : []),
  )
  return fc.array(element, { minLength: 1, maxLength: 4 }).map((all) => all.join(''))
}

test('a pattern that matches a text or one of its lines is a candidate', async () => {
  const unit = fc.constantFrom('a', 'a', 'b', 'ab', 'A', '1', '2', 'é', 'É', '(', '\n')
  const texts = await fc.sample(fc.string({ unit, maxLength: 6 }), { numRuns: 300, seed: 1 })
  let ruledOut = 0
  await fc.assert(
    fc.property(source(2), fc.constantFrom('', 'i', 'm', 's'), (text, flags) => {
      const pattern = new RegExp(text, flags)
      const likely = prefilter([pattern], (one) => one)
      const others = texts.filter((one) => likely(one).length === 0)
      ruledOut += others.length
      for (const one of others) for (const part of [one, ...one.split('\n')]) assert.doesNotMatch(part, pattern)
    }),
    { numRuns: 500 },
  )
  assert.ok(ruledOut > 10_000)
})

test('a line of an error is tried with few rules of the tools', () => {
  const readers = TOOLS.flatMap(readersOf)
  const likely = prefilter(readers, ({ pattern }) => pattern)
  assert.ok(likely("Error: Cannot find module 'left-pad'").length < readers.length / 20)
})
