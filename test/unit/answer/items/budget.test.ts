import assert from 'node:assert/strict'
import { test } from 'node:test'
import { type ItemId, itemId, nodeId, seededRandom, tokenBound } from '../../../../src/common/index.ts'
import type { Answer, Fix } from '../../../../src/answer/schemas/index.ts'
import { ANSWER_TOKENS, withinBudget } from '../../../../src/answer/items/index.ts'
import { budgetedView } from '../../../../src/api/operations/questions.ts'
import { answerForAgent } from '../../../../src/answer/render/index.ts'
import { possibleTokens } from '../../../../src/answer/render/brief.ts'
import { effort } from '../../../support/effort.ts'

const WORDS =
  'Install the missing module with the package manager and run all of the tests again because it was moved'
const words = (count: number): string => WORDS.split(' ').concat(WORDS.split(' ')).slice(0, count).join(' ')
const id = (at: number): ItemId => itemId(`k_${'abcdefghij'[at]}ucgvelbjva52n4o`)

const fix = (at: number, more: Partial<Fix> = {}): Fix => ({
  id: id(at),
  title: `Cannot find module 'left-pad', as it is said by node of version 24 and all before it (${at})`,
  match: 'exact',
  confidence: 0.97,
  belief: 0.95,
  band: 'known',
  why: ['same message, other names', 'same error code MODULE_NOT_FOUND', 'same tool node'],
  differs: ['name right-pad instead of left-pad'],
  solution: {
    action: words(20),
    cause: words(30),
    commands: [{ run: 'npm install left-pad && rm -rf dist', why: words(20), risk: 'destructive' }],
    verify: { run: 'npm test', risk: 'writes' },
    avoid: [{ tried: 'npm cache clean --force', why: 'it is not the cache' }],
  },
  destructive: ['npm install left-pad && rm -rf dist'],
  suspicious: [],
  from: { node: 'alpha', id: nodeId('12D3KooWJYeUDk9xSYviJsgT3tU6CFFRkN3vYzELibgivNdUxEp7'), at: 1_795_349_104_643 },
  trust: 'member',
  copies: 0,
  evidence: {
    text: 'worked 7 of 8 times for 4 people',
    tried: 8,
    worked: 7,
    partly: 0,
    people: 4,
    inapplicable: 0,
    newcomers: { tried: 0, worked: 0, partly: 0, people: 0 },
    verified: 1_795_349_104_643,
  },
  ...more,
})
const answer = (...fixes: readonly Fix[]): Answer => ({
  verdict: 'known',
  match: 'exact',
  problem: { tool: 'node', type: 'Error', code: 'MODULE_NOT_FOUND', message: `Cannot find module ${words(36)}` },
  fixes,
  more: 2,
  receipt: 'r_dat7ueehj2tokfgd',
})
const long = answer(fix(0), fix(1), fix(2))
const forms = {
  JSON: (max: number, one = long): string => JSON.stringify(budgetedView(one, max)),
  text: (max: number, one = long): string =>
    answerForAgent(withinBudget(one, max, (cut) => tokenBound(answerForAgent(cut)))),
}

for (const [form, written] of Object.entries(forms))
  test(`as ${form} an answer fits the default budget and keeps its essential parts`, () => {
    for (const max of form === 'text' ? [ANSWER_TOKENS, 320] : [ANSWER_TOKENS]) {
      const out = written(max)
      assert.ok(tokenBound(out) <= max, `${tokenBound(out)} of ${max}: ${out}`)
      for (const must of ['rm -rf dist', 'estructive', 'r_dat7ueehj2tokfgd', 'npm test'])
        assert.ok(out.includes(must), must)
      assert.match(out, /further fixes/, 'what was left out is said')
    }
    // With enough room nothing is cut.
    assert.doesNotMatch(written(100_000), /omitted|Left out/)
    for (const at of [0, 1, 2]) assert.ok(written(100_000).includes(id(at)))
  })

test('a smaller form never costs more, and removed fixes are counted', () => {
  const random = seededRandom(7)
  for (let run = 0; run < effort(40, 200); run++) {
    const max = 50 + Math.floor(random.next() * 2_000)
    const cost = (one: Answer): number => tokenBound(JSON.stringify(one))
    const cut = withinBudget(long, max, cost)
    assert.equal(cut.more + cut.fixes.length, 5)
    assert.equal(cut.omitted === undefined, cost(long) <= max)
    assert.deepEqual(cut.fixes[0]?.solution?.commands?.[0]?.run, 'npm install left-pad && rm -rf dist')
    assert.equal(cut.receipt, long.receipt)
    const less = withinBudget(long, max - 20, cost)
    assert.ok(cost(less) <= cost(cut) || cut.omitted === undefined)
  }
})

test('an action without commands is cut last, and a suspicious item stays marked', () => {
  const only = answer(fix(0, { solution: { action: `${words(40)} at last` }, suspicious: ['gives orders'] }))
  const cut = withinBudget(only, 50, (one) => tokenBound(answerForAgent(one)))
  assert.equal(cut.fixes[0]?.solution?.action, `${words(40)} at last`)
  assert.deepEqual(cut.fixes[0]?.suspicious, ['gives orders'])
  const long = answer(fix(0, { solution: { action: words(40).repeat(20) } }))
  for (const written of Object.values(forms)) assert.ok(tokenBound(written(ANSWER_TOKENS, long)) <= ANSWER_TOKENS)
})

test('three possible matches stay within their limit and keep their ids', () => {
  const texts = [
    WORDS,
    `${words(40)} `.repeat(30),
    'モジュールが見つかりませんでした。'.repeat(40),
    `/srv/${'a1B/'.repeat(900)}`,
  ]
  for (const text of texts) {
    const solution = { action: text, commands: [{ run: `echo ${text}` }, { run: 'npm ci' }] }
    const possible = [0, 1, 2].map((at) => fix(at, { band: 'similar', title: text, differs: [text], solution }))
    const written = answerForAgent({ ...answer(...possible), verdict: 'possible' })
    assert.ok(tokenBound(written) <= possibleTokens(3), `${tokenBound(written)}: ${written}`)
    for (const must of [...possible.map((one) => one.id), 'r_dat7ueehj2tokfgd', 'estructive'])
      assert.ok(written.includes(must), must)
    const less = answerForAgent(
      withinBudget(answer(...possible), 170, (one) => tokenBound(answerForAgent(one, 170))),
      170,
    )
    assert.ok(tokenBound(less) <= 170, less)
  }
})

const TITLES = ['Flask: Markup has moved', 'Jinja2 3.1 removed escape', 'Werkzeug 3 removed url_quote']
const usual = (more: (at: number) => Partial<Fix> = () => ({})): Answer => ({
  ...answer(
    ...TITLES.map((title, at) =>
      fix(at, {
        band: 'similar',
        title,
        why: ['similar message'],
        differs: ['name Markup instead of escape'],
        solution: { action: words(10), commands: [{ run: 'pip install -U flask' }] },
        destructive: [],
        ...more(at),
      }),
    ),
  ),
  problem: { tool: 'python', type: 'ImportError', code: null, message: "cannot import name 'Markup' from 'flask'" },
  verdict: 'possible',
})

test('each of three usual possible matches shows its title, its difference and its command', () => {
  const written = answerForAgent(usual(), ANSWER_TOKENS)
  for (const title of TITLES) assert.ok(written.includes(`${title} (here: name Markup instead of escape)`), written)
  assert.equal(written.match(/`pip install -U flask`/g)?.length, 3)
})

test('as JSON further possible matches stay in short form, unless they are suspicious or there is no room', () => {
  const view = (one: Answer, max: number): Answer => budgetedView(one, max) as Answer
  const { fixes, more, others } = view(usual(), 500)
  assert.deepEqual([fixes.length, more, others?.map((one) => one.id)], [1, 4, [id(1), id(2)]])
  assert.match(others?.[0]?.problem ?? '', /^Jinja2 3.1 removed escape/)
  const warned = usual((at) => ({ suspicious: at === 1 ? ['gives orders'] : [] }))
  assert.deepEqual(
    view(warned, 500).others?.map((one) => one.id),
    [id(2)],
  )
  assert.equal(view(usual(), 300).others, undefined)
  assert.equal(view(usual(), 5_000).fixes.length, 3)
})

test("as JSON the fix after a note, and a guest's after a built-in one, stay in short form", () => {
  const othersOf = (first: Partial<Fix>, second: Partial<Fix>): unknown => {
    const { fixes, ...rest } = usual((at) => ({ band: 'known', ...[first, second][at] }))
    const view = budgetedView({ ...rest, verdict: 'known', fixes: fixes.slice(0, 2) }, ANSWER_TOKENS) as Answer
    return view.others?.map((one) => one.id)
  }
  assert.deepEqual(othersOf({ solution: undefined, text: 'Seen on staging too' }, { starter: true }), [id(1)])
  assert.deepEqual(othersOf({ starter: true }, { band: 'unconfirmed', doubt: 'guest' }), [id(1)])
  assert.equal(othersOf({}, {}), undefined)
})

test('an empty answer costs an agent 25 tokens at the most', () => {
  const { problem } = long
  const nothing: Answer = {
    verdict: 'nothing',
    match: 'none',
    problem,
    fixes: [],
    more: 0,
    receipt: null,
    behind: 1_204,
  }
  for (const one of [nothing, { ...nothing, problem: null }])
    assert.ok(tokenBound(answerForAgent(one)) <= 25, answerForAgent(one))
})

test('a long patch loses its unchanged lines first, and an agent is told where to read one that is left out', () => {
  const patch = (lines: number): string => `+++ b/a.c\n${` ${words(20)}\n`.repeat(20)}${'+long a;\n'.repeat(lines)}`
  const written = (lines: number): string =>
    forms.text(ANSWER_TOKENS, answer(fix(0, { solution: { action: 'Change a.c', patch: patch(lines) } })))
  assert.match(written(1), /^\+\+\+ b\/a\.c\n\+long a;$/m)
  assert.match(written(500), new RegExp(`For the patch call resolve_error with ${id(0)}`))
})

test('a long note keeps the passage that matched, as text and as JSON', () => {
  const passage = 'Dashboards are in Grafana.'
  const note = answer(
    fix(0, { band: 'similar', solution: undefined, text: `${'Intro. '.repeat(500)}${passage}`, passage }),
  )
  for (const shown of [answerForAgent(note), JSON.stringify(budgetedView(note, ANSWER_TOKENS))]) {
    assert.ok(shown.includes(passage))
    assert.doesNotMatch(shown, /Intro/)
  }
})

test('a long note about one problem loses its explanation before its fix', () => {
  for (const label of ['## Fix\n', '**Solution:** ']) {
    const text = `The upload stops.\n${'The clock drifts. '.repeat(200)}\n${label}Run chronyc makestep.`
    const note = answer(fix(0, { solution: undefined, text }))
    const shown = withinBudget(note, ANSWER_TOKENS, (one) => tokenBound(answerForAgent(one)))
    assert.match(shown.fixes[0]?.text ?? '', /^The upload stops\..*…\n.*Run chronyc makestep\.$/s)
    assert.ok(tokenBound(answerForAgent(shown)) <= ANSWER_TOKENS)
  }
})

test('a long note is not cut to a comment in its code, or to the fix of another problem', () => {
  const shown = (text: string): string =>
    withinBudget(answer(fix(0, { solution: undefined, text })), ANSWER_TOKENS, (one) =>
      tokenBound(answerForAgent(one)),
    ).fixes[0]?.text ?? ''
  const log = 'The clock drifts.\n'.repeat(200)
  assert.equal(
    shown(`It stops.\n~~~\n${log}# fix: later\n~~~\n## Fix\nRun chronyc.`),
    'It stops.\n…\n## Fix\nRun chronyc.',
  )
  assert.doesNotMatch(shown(`## Upload stops\n${log}## Disk is full\n**Fix:** Delete the cache.`), /Delete/)
})

test('a code block is cut between commands, and keeps its fences', () => {
  const command = 'rsync --archive \\\n  /srv/data /mnt/backup\n'
  for (let padding = 0; padding < command.length; padding++) {
    const text = `Copy it.${'.'.repeat(padding)}\n\`\`\`sh\n${command.repeat(40)}\`\`\`\nDone.`
    const cut = withinBudget(answer(fix(0, { text })), 600, ({ fixes }) => fixes[0]?.text?.length ?? 0)
    assert.match(cut.fixes[0]?.text?.replaceAll(command, '+') ?? '', /^Copy it\.+\n```sh\n\++…\n```$/)
  }
})
