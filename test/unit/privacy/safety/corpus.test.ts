import assert from 'node:assert/strict'
import { test } from 'node:test'
import { seededRandom } from '../../../../src/common/index.ts'
import { redact } from '../../../../src/privacy/safety/index.ts'
import { isShown, KINDS, plant } from '../../../support/planted.ts'
import { fixtures, sharedSet, skipWithout } from '../../../support/resolve-fixtures.ts'
import { effort } from '../../../support/effort.ts'

// Another seed than 7, with which the rules were written.
const SEED = 20_261_122
const EACH = 3

test('99 of 100 secrets planted in some 20 kinds of text are removed, and most of every kind', () => {
  const planted = plant(seededRandom(SEED), EACH)
  const shown = planted.filter((one) => isShown(one, redact(one.text).text))
  const tell = shown.slice(0, 20).map(({ context, kind }) => `${kind} / ${context}`)
  assert.ok(
    Object.keys(KINDS).length >= 40 && planted.length >= 4000,
    `${planted.length} of ${Object.keys(KINDS).length}`,
  )
  assert.ok(
    shown.length <= planted.length * 0.01,
    `${shown.length} of ${planted.length} still stand: ${tell.join(', ')}`,
  )
  for (const kind of Object.keys(KINDS)) {
    const of = planted.filter((one) => one.kind === kind)
    const caught = of.filter((one) => !shown.includes(one)).length
    assert.ok(caught >= of.length * 0.9, `${kind}: ${caught} of ${of.length}`)
  }
})

test('planted secrets are visible before redaction, and the text around them stays', () => {
  for (const one of plant(seededRandom(SEED), 1)) {
    assert.ok(isShown(one, one.text) || one.context === 'query' || one.context === 'url user', one.context)
    const rest = redact(`first line stays\n${one.text}\nlast line stays`).text
    assert.ok(rest.startsWith('first line stays\n') && rest.endsWith('\nlast line stays'), one.text)
  }
})

const SETS: Readonly<Record<string, readonly string[]>> = {
  'd1_rustc_queries.dev.jsonl': ['raw'],
  'd1b_clippy_queries.dev.jsonl': ['raw'],
  'd2_ts_queries.dev.jsonl': ['raw'],
  'd4_errors.dev.jsonl': ['raw', 'variant'],
  'd4_logs.dev.jsonl': ['log'],
  'd4_negatives.dev.jsonl': ['raw'],
  'd6_thefuck.dev.jsonl': ['output', 'command'],
}
// oxlint-disable-next-line no-control-regex -- colours are always removed and do not count
const COLOUR = /\u001b\[[\d;:]*m/g

/** Counts lines that changed for another reason than a home directory, and those without one. */
function changedOf(texts: readonly string[]): { readonly lines: number; readonly changed: readonly string[] } {
  const lines = texts
    .flatMap((text) => text.replaceAll(COLOUR, '').split('\n'))
    .filter((line) => line.trim() !== '' && !redact(line).found.some(({ kind }) => kind === 'home'))
  return { lines: lines.length, changed: lines.filter((line) => redact(line).text !== line) }
}

const sets = Object.entries(SETS).map(([file, fields]) => [sharedSet(file), fields] as const)

test('at most 1 of 100 lines of real errors is changed', skipWithout(sets[0]?.[0]), () => {
  const texts = sets.flatMap(([records, fields]) =>
    (records ?? []).flatMap((record) => fields.map((field) => record[field] ?? '')),
  )
  const { changed, lines } = changedOf(texts.filter((_, at) => at % effort(3, 1) === 0))
  assert.ok(lines > effort(10_000, 40_000), `${lines} lines`)
  assert.ok(changed.length <= lines * 0.01, `${changed.length} of ${lines}: ${changed.slice(0, 5).join('\n')}`)
})

test('no line of the errors of this repository is changed', () => {
  const { changed, lines } = changedOf(fixtures().map(({ text }) => text))
  assert.ok(lines > 100, `${lines} lines`)
  assert.deepEqual(changed, [])
})
