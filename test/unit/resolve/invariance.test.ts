import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { fingerprints } from '../../../src/resolve/fingerprint.ts'
import { parse } from '../../../src/resolve/parse.ts'
import { redact } from '../../../src/privacy/safety/index.ts'
import { understand } from '../../../src/resolve/understand.ts'
import { fixtures, sharedSet, skipWithout } from '../../support/resolve-fixtures.ts'
import { SCREEN, WRAPPINGS } from '../../support/wrappings.ts'
import { effort, longTest } from '../../support/effort.ts'

const templateOf = (text: string): string | undefined => {
  const primary = parse(text).occurrences[0]
  return primary && fingerprints(primary).get('template')
}

const all = fixtures().map(({ name, text }) => ({ name, text, template: templateOf(text) }))
const wrappings = Object.entries({ ...WRAPPINGS, 'narrow screen': SCREEN })
/** Of this many texts each wrapping gets one, and the next wrapping the next. */
const EVERY = effort(40, 1)
for (const [nth, [name, wrap]] of wrappings.entries()) {
  test(`${name}: the template fingerprint of 98 % stays as it is`, () => {
    const tried = all.filter((_, at) => at % EVERY === nth % EVERY)
    const changed = tried.filter(({ template, text }) => templateOf(wrap(text)) !== template).map((one) => one.name)
    assert.ok(changed.length <= Math.max(1, tried.length * 0.02), changed.join(' '))
  })
}

test('redaction does not change the template fingerprint', () => {
  const homes = ['/home/ana/work', '/Users/mike/dev', '/root/x']
  for (const [at, { name, text }] of all.entries()) {
    for (const home of homes.filter((_, nth) => effort(nth === at % (4 * homes.length), true))) {
      const moved = text.replaceAll('/srv/shop', home)
      assert.equal(templateOf(redact(moved).text), templateOf(moved), name)
    }
  }
})

const real = sharedSet('d4_errors.dev.jsonl')
test('99.5 % of real errors keep their template fingerprint in all wrappings', skipWithout(real), () => {
  const texts = (real ?? []).flatMap(({ id = '', raw = '', variant = '' }) => [
    { id, text: raw },
    { id: `${id}, variant`, text: variant },
  ])
  let checks = 0
  const changed = texts.flatMap(({ id, text }, at) => {
    const template = templateOf(text)
    const every = effort(36, 6)
    const tried = wrappings.filter((_, nth) => nth % every === at % every)
    checks += tried.length
    return tried.filter(([, wrap]) => templateOf(wrap(text)) !== template).map(([name]) => `${id} in ${name}`)
  })
  assert.ok(changed.length <= checks * 0.005, changed.join('\n'))
})

test('never throws, on any characters', async () => {
  const piece = fc.oneof(
    fc.string({ unit: 'binary', maxLength: 60 }),
    fc.constantFrom(
      '\u001b[',
      '\u001b]',
      '\r',
      '\b',
      '\0',
      '\ud800',
      '{"msg":',
      'Error: ',
      '\n    at ',
      'Traceback (most recent call last):\n',
      '  File "',
      'npm error code ',
      'error[E0',
      "'",
      '```\n',
    ),
  )
  await fc.assert(
    fc.property(fc.array(piece, { maxLength: 60 }), (pieces) => {
      const problem = understand({ text: pieces.join('') })
      assert.ok(problem.query.terms.length <= 64 && problem.query.fingerprints.length <= 64)
      for (const term of problem.query.terms) assert.match(term, /^[\p{L}\p{N}]+$/u)
      redact(pieces.join(''))
    }),
    { numRuns: 300 },
  )
})

longTest('the same text gives the same result', () => {
  // With an exit code, the second result does not come from the cache.
  for (const { text } of all) assert.deepEqual(understand({ text, exitCode: 1 }), understand({ text, exitCode: 1 }))
})
