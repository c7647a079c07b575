import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { TestContext } from 'node:test'

/*
 * Model-labelled cases of reading and matching. No single one must pass, so that a rule can leave; the share that
 * passes must not fall. `CASES=topic` lists the misses of a topic.
 */

export const casesOf = <Case>(name: string): (Case & { readonly topic: string })[] =>
  readFileSync(join(import.meta.dirname, `../fixtures/cases/${name}.jsonl`), 'utf8')
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line))

export function assertRate<Case extends { readonly topic: string }>(
  t: TestContext,
  cases: readonly Case[],
  least: number,
  passes: (one: Case) => boolean,
): void {
  const misses = cases.filter((one) => !passes(one))
  const rate = 1 - misses.length / cases.length
  const byTopic = [...Map.groupBy(misses, ({ topic }) => topic)].map(([topic, all]) => `${topic} ${all.length}`)
  t.diagnostic(`${(100 * rate).toFixed(1)} % of ${cases.length} pass; misses: ${byTopic.join(', ')}`)
  for (const one of misses.filter(({ topic }) => topic === process.env['CASES'])) t.diagnostic(JSON.stringify(one))
  assert.ok(rate >= least, `only ${(100 * rate).toFixed(1)} % of the cases pass`)
}
