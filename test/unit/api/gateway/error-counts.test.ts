import assert from 'node:assert/strict'
import { test } from 'node:test'
import { itemId } from '../../../../src/common/index.ts'
import type { Answer } from '../../../../src/answer/schemas/index.ts'
import { dayOf, ErrorCounts, formOf, isFailure } from '../../../../src/node/reports/error-counts.ts'
import { Reports } from '../../../../src/node/reports/reports.ts'
import { Traffic } from '../../../../src/node/reports/traffic.ts'
import { errorsOf, nodesOf, repairsOf } from '../../../../src/api/operations/activity.ts'
import { HandClock } from '../../../support/gateway.ts'
import { localTable } from '../../../support/local.ts'
import { createRecheck, type ErrorEvent } from '../../../../src/node/reports/index.ts'

const DAY = 86_400_000
const FIX = { id: itemId('k_aaaaaaaaaaaaaaaa'), band: 'known', solution: { action: 'restart it' } } as const
const answer = (message: string, verdict: 'known' | 'nothing' = 'nothing') => ({
  problem: { tool: 'node', type: null, code: null, message },
  verdict,
  fixes: verdict === 'known' ? [FIX] : [],
})

test('errors that differ only in numbers and folders are counted together, also after a restart', () => {
  const clock = new HandClock()
  const table = localTable<ErrorEvent>('errors')
  const errors = new ErrorCounts(clock, table, () => true)
  errors.count(answer("Cannot find module '/srv/a/b.js', line 3"))
  errors.count(answer("Cannot find module '/srv/a/b.js', line 3"))
  clock.pass(60_000)
  errors.count(answer("Cannot find module '/home/c/b.js', line 44", 'known'))
  errors.count({ problem: null, verdict: 'nothing' })
  clock.pass(3_600_000)
  const { problem } = answer("Cannot find module '/x/b.js', line 1")
  errors.solved(formOf(problem))
  errors.solved('unknown')
  const since = dayOf(clock.now())
  for (const one of [errors, new ErrorCounts(clock, table, () => true)])
    assert.deepEqual(one.since(since, 10), [
      {
        tool: 'node',
        message: "Cannot find module '…/b.js', line #",
        sample: "Cannot find module '/srv/a/b.js', line 3",
        days: { [since]: 2 },
        known: 1,
        lost: { [since]: 16 * 60_000 },
      },
    ])
  clock.pass(15 * DAY)
  assert.deepEqual(errors.since(dayOf(clock.now()) - 7, 10), [])
})

/** Nodes that ask each other for reports directly. */
function reportingNodes() {
  const clock = new HandClock()
  const swarm = new Map<string, Reports>()
  const sent: string[] = []
  const join = (id: string, isSharing = true): ErrorCounts => {
    const errors = new ErrorCounts(clock, localTable('errors'), () => true)
    const peers = {
      list: () => [...swarm.keys()].filter((other) => other !== id).map((other) => ({ id: other, name: other })),
      ask: async (other: string, asked: object) => {
        sent.push(JSON.stringify(asked))
        return swarm.get(other)?.answer(asked, false, id)
      },
    }
    const unused = {
      recheck: () => Promise.resolve(),
      traffic: new Traffic(clock),
      runs: { of: () => [] },
      upgrades: { of: () => [] },
      folders: { answer: () => null },
      exchange: { answer: () => undefined },
      colleagues: { answer: () => undefined },
      isTeam: (project: string) => project === 'shop',
      captures: { repairs: () => ({ known: [], own: [] }) },
    }
    const self = { id, name: id }
    swarm.set(
      id,
      new Reports({
        ...unused,
        self,
        clock,
        errors,
        log: () => [JSON.stringify({ level: 'error', time: 'now', node: id, msg: 'at "x"\n'.repeat(500) })],
        stage: () => '',
        look: () => {},
        isSharing,
        peers,
      }),
    )
    return Object.assign(errors, {
      count: (one: Answer, origin = 'shop') => ErrorCounts.prototype.count.call(errors, one, origin),
    })
  }
  return { clock, join, sent, swarm }
}

const unknown = (message: string): Answer => ({
  ...answer(message),
  match: 'none',
  fixes: [],
  more: 0,
  receipt: null,
})

test('an answer without a fix says on how many other nodes the error was asked about, and who works on it or solved it', async () => {
  const { clock, join, sent, swarm } = reportingNodes()
  const [, ben, cleo, dan] = [join('ana'), join('ben'), join('cleo'), join('dan', false)]
  const MESSAGE = "no '/home/ana/x/b.js', line 7"
  const elsewhere = async (node: string, message = MESSAGE): Promise<Answer['elsewhere']> =>
    (await swarm.get(node)?.elsewhere(unknown(message), 'shop'))?.elsewhere
  const holder = async (node: string, verdict: Answer['verdict'] = 'possible'): Promise<string | undefined> =>
    (await swarm.get(node)?.elsewhere({ ...unknown(MESSAGE), verdict }, 'shop'))?.lease?.text

  assert.equal(await elsewhere('ana'), undefined)
  cleo?.count(answer("no '/srv/b.js', line 12"))
  clock.pass(600_000)
  for (const one of [ben, dan]) one?.count(answer("no '/srv/b.js', line 3"))
  clock.pass(1_200_000)
  assert.deepEqual(await elsewhere('ana'), { nodes: 2, ago_s: 1_200 })
  assert.deepEqual(await elsewhere('ben'), { nodes: 1, ago_s: 1_800 }, 'its own question does not count')
  assert.equal(await elsewhere('ana', 'another error'), undefined)
  assert.equal(await holder('ana'), 'ben met this error 20 min ago and works on it', 'cleo has not met it for long')
  assert.equal(await holder('ben'), undefined, 'the holder is not told about itself')
  assert.equal(await holder('ana', 'known'), undefined)
  ben?.solved(formOf(answer(MESSAGE).problem))
  assert.equal(await holder('cleo'), 'ben solved this error 0 s ago, but has not shared a fix: ask there')
  assert.ok(sent.length > 0 && sent.every((asked) => !asked.includes('b.js')), 'only a hash is sent')
  sent.length = 0
  assert.equal(await elsewhere('dan'), undefined)
  assert.equal(sent.length, 0, 'a node that keeps its questions asks nobody')
  clock.pass(DAY)
  assert.deepEqual([await elsewhere('ana'), await holder('ana')], [undefined, undefined])
})

test('no node is named as the one that solved a generic error', async () => {
  const { join, swarm } = reportingNodes()
  const [, ben] = [join('ana'), join('ben')]
  for (const message of [
    'Killed',
    'exit status 1',
    "Cannot read properties of undefined (reading 'id')",
    'Expected values to be strictly equal:',
  ]) {
    ben.count(answer(message))
    ben.solved(formOf(answer(message).problem))
    const { elsewhere, lease } = (await swarm.get('ana')?.elsewhere(unknown(message), 'shop')) ?? {}
    assert.deepEqual([elsewhere?.nodes, lease], [1, undefined], message)
  }
})

test('a node with many unknown errors asks the others at a steady rate, and repeats recent replies in between', async () => {
  for (const others of [2, 30, 100]) {
    const { clock, join, sent, swarm } = reportingNodes()
    join('ana')
    for (let at = 0; at < others; at++) join(`n${at}`).count(answer('disk full'))
    const nodesWith = async (message: string): Promise<number | undefined> =>
      (await swarm.get('ana')?.elsewhere(unknown(message), 'shop'))?.elsewhere?.nodes
    assert.equal(await nodesWith('disk full'), others)
    for (let at = 0; at < 200; at++) await nodesWith('disk empty')
    assert.equal(sent.length, Math.max(60, others))

    join('late').count(answer('disk full'))
    assert.equal(await nodesWith('disk full'), others)
    clock.pass(6_000)
    assert.equal(await nodesWith('disk full'), others + 1)
  }
})

const report = (name: string, days: object, repairs: object = { known: [], own: [] }, tool = '') =>
  ({
    node: name,
    name,
    reply: {
      errors: [{ tool, message: 'it broke', days, known: 0, lost: { 93: 60_000, 100: 30_000 } }],
      repairs,
    },
  }) as never

test('errors of all nodes are added up, and rising ones marked', () => {
  const all = [report('a', { 100: 2, 93: 1 }), report('b', { 101: 3 }), { node: 'c', name: 'c', reply: undefined }]
  assert.deepEqual(errorsOf(all, 100), [
    {
      tool: null,
      message: 'it broke',
      count: 5,
      before: 1,
      rising: true,
      known: false,
      lost_s: 60,
      nodes: ['a', 'b'],
    },
  ])
  assert.deepEqual(errorsOf([report('a', { 93: 1 })], 100), [], 'only the week before')
})

test('a message without a tool is counted with the only tool that printed it', () => {
  const rows = (...tools: string[]) => {
    const all = tools.map((tool) => report('a', { 100: 1 }, undefined, tool))
    return (errorsOf(all, 100) as { tool: string | null; count: number }[]).map(
      ({ count, tool }) => `${tool} ${count}`,
    )
  }
  assert.deepEqual(rows('', 'node'), ['node 2'])
  assert.deepEqual(rows('', 'node', 'ruby'), ['null 1', 'node 1', 'ruby 1'])
})

test('the time saved is the difference between usual repairs and those with a known fix', () => {
  const minutes = (...all: number[]): number[] => all.map((one) => one * 60_000)
  const few = repairsOf([report('a', {}, { known: minutes(1, 1, 1), own: minutes(10, 10) })]) as { saved_s: unknown }
  assert.equal(few.saved_s, null)
  const enough = [
    report('a', {}, { known: minutes(1, 2), own: minutes(10, 11) }),
    report('b', {}, { known: minutes(3), own: minutes(300) }),
  ]
  assert.deepEqual(repairsOf(enough), {
    repairs: { with_known_fix: { count: 3, median_s: 120 }, without: { count: 3, median_s: 660 } },
    saved_s: (11 * 3 - 6) * 60,
  })
})

test('an error that only private items answered is not in the reports for other nodes', async () => {
  const { clock, join, swarm } = reportingNodes()
  const [ana] = [join('ana'), join('ben')]
  const privately = (message: string) => ({
    ...answer(message, 'known'),
    fixes: [{ ...FIX, visibility: 'private' as const }],
  })
  ana.count(answer('asked of others before'))
  clock.pass(60_000)
  ana.count(privately('asked of others before'))
  ana.count(privately('the vault is sealed'))
  const seenBy = async (node: string): Promise<readonly string[] | undefined> =>
    (await swarm.get(node)?.all('week', { days: 7 }))
      ?.flatMap(({ reply }) => reply?.errors ?? [])
      .map(({ message }) => message)
  assert.deepEqual(await seenBy('ana'), ['asked of others before', 'the vault is sealed'])
  assert.deepEqual(await seenBy('ben'), ['asked of others before'])
})

test('past errors that `learn` asks about are not counted', () => {
  assert.equal(
    isFailure({ text: 'no schema', via: 'api', agent: 'mcp-swarm learn' }, answer('no schema') as never),
    false,
  )
  assert.equal(isFailure({ text: 'no schema', via: 'api' }, answer('no schema') as never), true)
})

test('the former identity of a machine that answered is not named as missing', () => {
  const answered = [{ node: 'new', name: 'ben', reply: { lines: [] } }]
  const roster = [
    { id: 'new', name: 'ben' },
    { id: 'old', name: 'ben' },
    { id: 'away', name: 'cleo' },
  ]
  const beside = (health: string): object =>
    nodesOf(answered, { roster, members: [{ ...roster[1], health }] } as never)
  for (const health of ['left', 'dead']) assert.deepEqual(beside(health), { nodes: ['ben'], missing: ['cleo'] })
  assert.deepEqual(beside('healthy'), { nodes: ['ben'], missing: ['ben', 'cleo'] })
})

test('an error has a known fix only while that fix is offered, also after a restart', () => {
  const clock = new HandClock()
  const table = localTable<ErrorEvent>('errors')
  let isOffered = true
  const errors = new ErrorCounts(clock, table, () => isOffered)
  errors.count({ ...answer('shared', 'known'), fixes: [FIX] })
  errors.count({ ...answer('built in', 'known'), fixes: [{ ...FIX, starter: true }] })
  const known = (of: ErrorCounts): readonly number[] => of.since(0, 10).map((one) => one.known)
  assert.deepEqual(known(errors), [1, 1])
  isOffered = false
  assert.deepEqual(known(errors), [0, 1])
  assert.deepEqual(known(new ErrorCounts(clock, table, () => isOffered)), [0, 1])
})

test('a clock that is set back between a failure and its success gives no negative time', () => {
  const clock = new HandClock()
  const errors = new ErrorCounts(clock, localTable('errors'), () => true)
  clock.pass(3_600_000)
  errors.count(answer('it broke'))
  clock.pass(-60_000)
  errors.solved(formOf(answer('it broke').problem))
  assert.deepEqual(Object.values(errors.since(0, 1)[0]?.lost ?? {}), [0])
})

test("the many errors of the week before do not displace this week's from the report", () => {
  const { clock, join, swarm } = reportingNodes()
  const errors = join('a')
  for (let at = 0; at < 400; at++) {
    errors.count(answer(`no ${String.fromCodePoint(97 + (at % 20), 97 + Math.floor((at % 200) / 20))}`))
    clock.pass(1_000)
  }
  clock.pass(8 * DAY)
  errors.count(answer('the disk is full'))
  assert.equal(swarm.get('a')?.own('week', { days: 7 }).errors[0]?.message, 'the disk is full')
})

test('a note is not counted as a known fix', () => {
  const errors = new ErrorCounts(new HandClock(), localTable('errors'), () => true)
  errors.count({ ...answer('it broke', 'known'), fixes: [{ id: FIX.id, band: 'known' }] })
  assert.equal(errors.since(0, 1)[0]?.known, 0)
})

test('an error that comes back once a day has cost no time in between', () => {
  const clock = new HandClock()
  const errors = new ErrorCounts(clock, localTable('errors'), () => true)
  for (const pause of [0, DAY, DAY, 60_000]) {
    clock.pass(pause)
    errors.count(answer('it broke'))
  }
  assert.deepEqual(Object.values(errors.since(0, 1)[0]?.lost ?? {}), [60_000])
})

test('a node that met an error only in the period before is not listed for it', () => {
  const [error] = errorsOf([report('a', { 100: 1 }), report('b', { 93: 1 })], 100) as { nodes: unknown }[]
  assert.deepEqual(error?.nodes, ['a'])
})

test('one repair that waited for hours does not cancel the time that the others saved', () => {
  const repairs = { known: [60_000, 60_000, 3 * 3_600_000], own: [600_000, 600_000, 600_000] }
  assert.equal((repairsOf([report('a', {}, repairs)]) as { saved_s: unknown }).saved_s, 3 * 540)
})

test('a long log line is still JSON when it is shortened for a report', async () => {
  const { join, swarm } = reportingNodes()
  for (const id of ['a', 'b']) join(id)
  const report = await swarm.get('a')?.one('b', 'log', { lines: 1, level: 'info' }, 1_000)
  assert.match((JSON.parse(report?.lines[0] ?? '') as { msg: string }).msg, /^at "x".*…$/s)
})

test('a long log is cut to the newest lines that fit into a frame', () => {
  const log = Array.from({ length: 2_000 }, (_, at) => JSON.stringify({ at, msg: '编 "x"\n'.repeat(45) }))
  const reports = new Reports({ self: { id: 'ana' }, clock: new HandClock(), log: () => log } as never)
  const { lines } = reports.own('log', { lines: 2_000, level: 'info' }, 'ben')
  assert.ok(lines.length > 1_000 && Buffer.byteLength(JSON.stringify(lines)) < 1024 * 1024)
  assert.deepEqual(lines, log.slice(-lines.length))
})

test('a report has the known fixes of today, which are looked up only after the items have changed', async () => {
  const clock = new HandClock()
  const errors = new ErrorCounts(clock, localTable('errors'), () => true)
  errors.count(answer('port 5432 is closed'), 'shop')
  const asked: unknown[] = []
  let state: 'missing' | 'offered' | 'retired' = 'missing'
  const ask = async (kind: string, { project, text }: Record<string, string>) => {
    if (kind === 'get') return { trust: { confirmed: true }, origin: state === 'retired' ? { retired: 1 } : {} }
    asked.push([text, project])
    return { fixes: state === 'offered' ? [FIX] : [] }
  }
  const recheck = createRecheck({ ask: ask as never, clock, errors, version: () => state })
  const known = []
  for (state of ['missing', 'missing', 'offered', 'retired', 'offered'] as const) {
    await recheck()
    known.push(errors.since(0, 1)[0]?.known)
  }
  assert.deepEqual(known, [0, 0, 1, 0, 1])
  assert.deepEqual(
    asked,
    Array.from({ length: 4 }, () => ['port 5432 is closed', 'shop']),
  )
})

test('the values of an error are shown only to an admin of its node', async () => {
  const { clock, join, swarm } = reportingNodes()
  join('ana').count(answer('port 5432 is closed'))
  join('ben')
  const report = async (node: string, isAdmin: boolean): Promise<string> =>
    JSON.stringify(errorsOf((await swarm.get(node)?.all('week', { days: 7 })) ?? [], dayOf(clock.now()), isAdmin))
  assert.match(await report('ana', true), /"sample":"port 5432 is closed"/)
  assert.doesNotMatch(await report('ana', false), /5432/)
  assert.doesNotMatch(JSON.stringify(await swarm.get('ben')?.all('week', { days: 7 })), /5432/)
})

test('a node that has shared a fix is not named as the solver, also when the fix is gone', async () => {
  const { join, swarm } = reportingNodes()
  const [, ben] = [join('ana'), join('ben')]
  const unsolved = unknown("no '/srv/b.js', line 3")
  const form = formOf(answer("no '/srv/b.js', line 3").problem)
  const lease = async () => (await swarm.get('ana')?.elsewhere(unsolved, 'shop'))?.lease
  ben.count(unsolved)
  ben.fixed(form, [{ id: FIX.id, visibility: 'private' }])
  ben.solved(form)
  assert.equal((await lease())?.solved, true)
  ben.fixed(form, [{ id: FIX.id }])
  ben.fixed(form, [])
  assert.equal(await lease(), undefined)
})
