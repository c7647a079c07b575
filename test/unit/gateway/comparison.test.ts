import assert from 'node:assert/strict'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { Runs, Upgrades } from '../../../src/agents/runs/index.ts'
import { Comparison, Reports, Traffic } from '../../../src/gateway/index.ts'
import { HandClock } from '../../support/gateway.ts'

test('machines that share their questions compare their runs; others neither ask nor answer', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'shop-'))
  t.after(() => rmSync(folder, { recursive: true, force: true }))
  writeFileSync(join(folder, 'package-lock.json'), '{"packages":{"node_modules/a":{"version":"1.0.0"}}}')
  const clock = new HandClock()
  const swarm = new Map<string, Reports>()
  const sent: string[] = []
  const start = (id: string, { isGuest = false, isSharing = true } = {}): Comparison => {
    const journal = { lines: [], append: () => {}, close: async () => {} }
    const [runs, upgrades] = [new Runs(clock, journal), new Upgrades(clock, journal)]
    const reports = new Reports({
      self: { id, name: id },
      clock,
      traffic: new Traffic(clock),
      errors: { about: () => ({ agoMs: null, metMs: null, solvedMs: null }), since: () => [] },
      capture: { repairs: () => ({ known: [], own: [] }) },
      runs,
      upgrades,
      folders: { answer: () => null },
      log: () => [],
      stage: () => '',
      look: () => {},
      isSharing,
      peers: {
        list: () => [...swarm.keys()].filter((other) => other !== id).map((other) => ({ id: other, name: other })),
        ask: async (other, asked) => {
          const reply = swarm.get(other)?.answer(asked, isGuest, id)
          sent.push(JSON.stringify([asked, reply]))
          return reply
        },
      },
    })
    swarm.set(id, reports)
    return new Comparison({ clock, runs, upgrades, reports, solved: () => {}, isRecorded: async () => true })
  }
  const place = (...variables: readonly string[]) => ({ command: 'make test', cwd: folder, path: '', variables })
  const problem = { tool: null, type: null, code: null, message: 'bad frobnicator' }
  const failure = { problem, output: problem.message }
  const [ana, ben, cleo] = [start('ana'), start('ben'), start('cleo')]
  const [local, guest] = [start('dan', { isSharing: false }), start('eve', { isGuest: true })]
  for (const one of [ana, ben, local]) await one.record(place('REGION')).done
  await cleo.record(place(), { failure }).done

  const { differences, fails, passes } = await ana.compare(place('REGION'))
  assert.deepEqual([fails, passes], [1, 2], 'dan answers nothing')
  assert.equal(differences[0]?.text, 'fails on 1 machine without REGION, passes on 2 machines with REGION')
  assert.ok(
    sent.every((one) => !/make|frobnicator|package a/.test(one)),
    'hashes, and no equal packages',
  )

  const seen = await guest.compare(place('REGION'))
  assert.deepEqual([seen.fails, seen.passes], [0, 0], 'a guest gets nothing')
  assert.ok(seen.missing.includes('dan'), 'and is told so')
  sent.length = 0
  assert.equal((await local.compare(place('REGION'))).passes, 1)
  assert.deepEqual(sent, [], 'a node that keeps its questions asks nobody')

  await ben.record(place('OTHER'), {
    failure: { ...failure, problem: { ...problem, message: 'no space left' } },
  }).done
  assert.equal((await ana.compare(place('REGION'))).fails, 1, 'another error is another problem')
})
