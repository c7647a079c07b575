import assert from 'node:assert/strict'
import { test } from 'node:test'
import { runsToShare } from '../../../src/capture/checks/summary.ts'
import type { CheckRun } from '../../../src/capture/checks/run.ts'
import { evidenceFor, findingFor, flakesFor } from '../../../src/capture/checks/verdicts.ts'
import { seededRandom } from '../../../src/common/index.ts'

/* Random histories of three machines. `a` to `d` are deterministic and have one error each, so a repeated regression looks the same. */

const STEADY = ['a', 'b', 'c', 'd']
const ERROR = 'e'

interface Checkout {
  readonly machine: string
  base: number
  head: string
  edits: string
  /** The tests that its own work breaks, and that it mends. */
  breaks: string[]
  mends: string[]
  /** A step that is not seen in the code, such as a database that is started. */
  isPrepared: boolean
  streak: number
  readonly runs: CheckRun[]
}

async function play(seed: number, seen: Map<string, number>): Promise<void> {
  const random = seededRandom(seed)
  const pick = <One>(all: readonly One[]): One => all[random.below(all.length)] as One
  const main: string[][] = [[]]
  const fresh = () => ({ base: main.length - 1, head: `m${main.length - 1}`, edits: '', breaks: [], mends: [] })
  const all: Checkout[] = ['1', '2', '3'].map((machine) => ({
    machine,
    ...fresh(),
    isPrepared: true,
    streak: 0,
    runs: [],
  }))
  const brokenIn = ({ base, breaks, mends }: Checkout) => [
    ...(main[base] ?? []).filter((id) => !mends.includes(id)),
    ...breaks,
  ]

  async function run(one: Checkout, at: number): Promise<void> {
    const failing = [...brokenIn(one), ...(random.below(3) === 0 ? ['flake'] : []), ...(one.isPrepared ? [] : ['db'])]
    const isCut = failing.length > 0 && random.below(5) === 0
    const failed = failing.slice(isCut ? 1 : 0).map((id) => ({ id, error: ERROR, name: id }))
    const { edits, head, machine, streak } = one
    const end = isCut ? 'cut' : failing.length > 0 ? 'whole' : 'passed'
    const code = { head, edits, base: `m${one.base}`, work: [...one.breaks, ...one.mends] }
    const asked = {
      ...code,
      at,
      ms: 1,
      key: 'k',
      runner: 'r',
      ran: 6,
      end,
      failed,
      environment: '',
      streak,
      machine,
    } as const
    const machines = all.map(({ machine: id, runs }) => ({
      machine: id,
      by: id,
      environments: {},
      runs: id === machine ? runs : runsToShare(runs),
    }))
    const commits = main.map((_, number) => ({ id: `m${number}`, subject: '' })).reverse()
    const lineage = {
      back: commits.slice(-one.base - 1),
      ahead: commits.slice(0, -one.base - 1),
      own: new Set<string>(),
    }
    const [evidence, flakes] = [evidenceFor(asked, failed, machines), flakesFor(asked, machines)]
    for (const failure of failed) {
      const sightings = evidence.sightings(failure)
      const { is } = await findingFor(failure, { asked, flakes, sightings, ancestry: async () => lineage })
      const where = `seed ${seed}, step ${at}: ${failure.id} is ${is}`
      seen.set(is, (seen.get(is) ?? 0) + 1)
      if (one.breaks.includes(failure.id)) assert.ok(!['before', 'here'].includes(is), where)
      if (failure.id !== 'flake') assert.notEqual(is, 'flaky', where)
      if (STEADY.includes(failure.id) && !one.breaks.includes(failure.id)) assert.notEqual(is, 'new', where)
    }
    one.runs.push(asked)
  }

  for (let at = 1; at <= 120; at++) {
    const [one, id, action] = [pick(all), pick(STEADY), random.below(14)]
    const isBroken = main[one.base]?.includes(id)
    if (action > 5) {
      await run(one, at)
      continue
    }
    if (action <= 1) Object.assign(one, { edits: `e${at}` }, isBroken ? { mends: [id] } : { breaks: [id] })
    if (action === 2 && one.edits !== '') Object.assign(one, { head: `b${at}`, edits: '' })
    if (action === 3 && one.base === main.length - 1) main.push(brokenIn(one))
    if (action === 3 || action === 4) Object.assign(one, fresh())
    if (action === 5) one.isPrepared = !one.isPrepared
    if (action >= 2) one.streak = at
  }
}

test("no regression of the asker is ever 'before', and no deterministic failure is 'flaky'", async () => {
  const seen = new Map<string, number>()
  for (let seed = 1; seed <= 150; seed++) await play(seed, seen)
  for (const is of ['before', 'new', 'flaky', 'here', 'elsewhere'])
    assert.ok((seen.get(is) ?? 0) > 20, `few are ${is}`)
})
