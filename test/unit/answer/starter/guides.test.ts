import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { test, type TestContext } from 'node:test'
import { type Fields, itemId, tokenBound } from '../../../../src/common/index.ts'
import { guideForAgent, guideForTerminal } from '../../../../src/answer/render/index.ts'
import { isTechnology } from '../../../../src/resolve/concepts/index.ts'
import { riskOf } from '../../../../src/privacy/safety/index.ts'
import { GUIDE_TOKENS, guideWithinBudget } from '../../../../src/answer/items/index.ts'
import type { GuideAnswer, GuideInput } from '../../../../src/answer/schemas/index.ts'
import { guide as answerGoal } from '../../../../src/answer/items/guide.ts'
import { commandOf } from '../../../../src/answer/starter/guides.ts'
import { readGuides } from '../../../../src/answer/starter/index.ts'
import { nodeWithBuiltIns, starter } from '../../../support/built-in.ts'
import { finish, nodeContext, steps as atOnce } from '../../../support/node-context.ts'

const entries = readGuides(join(import.meta.dirname, '../../../../knowledge'))
const { guides } = starter
const alone = nodeWithBuiltIns()
/** Answers as a node without shared guides does. */
const guideFor = (input: GuideInput): GuideAnswer =>
  finish(
    answerGoal(
      nodeContext({
        builtIn: () => starter,
        lookUp: () => atOnce({ by: [], matches: [] }),
        heads: () => atOnce([]),
        conflicts: () => atOnce([]),
      }),
      input,
    ),
  )

test('guides have unique names, and each one is found first by its alternative name', () => {
  assert.equal(new Set(entries.map(({ id }) => id)).size, entries.length)
  const missed = entries.flatMap(({ also, for: needs, title }) => {
    const goal = also.at(-1) ?? title
    return guideFor({ goal, stack: Object.keys(needs) }).guide?.title === title ? [] : [`${goal} (${title})`]
  })
  assert.deepEqual(missed, [])
})

test('no check is destructive, and in an empty project each read-only check is open', (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'guides-'))
  t.after(() => rmSync(folder, { recursive: true }))
  const checks = guides.flatMap(({ item }) =>
    item.kind === 'guide' ? (item.guide?.steps ?? []).flatMap(({ verify }) => verify?.run ?? []) : [],
  )
  assert.deepEqual(
    checks.filter((run) => riskOf(run) === 'destructive'),
    [],
  )
  // Searches with git are alike; the others were written one by one.
  const reading = [...new Set(checks)].filter((run) => riskOf(run) === 'none' && !run.startsWith('git grep'))
  assert.ok(reading.length > 50)
  const script = reading.map((run, at) => `if (${run}) >out 2>&1 || test -s out; then echo ${at}; fi`)
  const said = execFileSync('sh', ['-c', ['git init -q', ...script].join('\n')], { cwd: folder, encoding: 'utf8' })
  assert.deepEqual(
    said.split('\n').flatMap((at) => (at === '' ? [] : (reading[Number(at)] ?? []))),
    [],
  )
})

test('a search skips lockfiles, minified and binary files', (t) => {
  const cwd = mkdtempSync(join(tmpdir(), 'guides-'))
  t.after(() => rmSync(cwd, { recursive: true }))
  for (const file of ['yarn.lock', 'package-lock.json', 'chart.min.js', 'clock.js'])
    writeFileSync(join(cwd, file), 'cron\n')
  writeFileSync(join(cwd, 'search.db'), '\0cron')
  for (const check of [{ js: 'cron' }, { any: 'cron' }]) {
    const { stdout } = spawnSync('sh', ['-c', `git init -q; ${commandOf(check)}`], { cwd, encoding: 'utf8' })
    assert.equal(stdout, 'clock.js:1:cron\n')
  }
})

test('guides that share only a technology are not named beside a known one', () => {
  assert.deepEqual(guideFor({ goal: GOAL }).others, [])
})

const GOAL = 'Add dark mode to a React app'
const OURS = 'Our dark theme'
const steps = [{ do: 'Edit theme.css' }]

test('a known guide of the team is shown alone, and one for another stack beside the built-in one', async () => {
  const ask = nodeWithBuiltIns()
  assert.partialDeepStrictEqual(await ask('guide', { goal: GOAL }), { guide: { starter: true }, receipt: null })
  assert.equal((await ask('guide', { goal: 'tame a dragon' })).guide, null)
  await ask('share', { title: 'Add dark mode to a Vue app', guide: { steps }, source: 'cli' })
  const both = await ask('guide', { goal: GOAL })
  assert.deepEqual([both.guide?.title, both.others[0]?.title], [GOAL, 'Add dark mode to a Vue app'])
  await ask('share', { title: OURS, guide: { goal: GOAL, steps }, source: 'cli' })
  const { guide, others } = await ask('guide', { goal: GOAL })
  assert.deepEqual([guide?.title, others.some(({ title }) => title === GOAL)], [OURS, false])
})

test("the team's guide comes first for a goal in other words", async () => {
  const { ask } = editable()
  const title = 'Add rate limiting to a route'
  await ask('share', { title, guide: { steps: [{ do: 'Edit limits.yaml' }] }, source: 'cli' })
  assert.equal((await ask('guide', { goal: 'throttle requests', stack: ['express'] })).guide?.title, title)
})

/** Returns a real node with the built-in guides, and the id of one. */
function editable() {
  const ask = nodeWithBuiltIns()
  const id = guideFor({ goal: GOAL }).guide?.id
  assert.ok(id)
  const edit = (patch: Fields, expected?: string) => ask('edit', { id, patch, expected, source: 'cli' })
  return { ask, edit, id }
}

test('a second edit of a built-in item keeps the first, unless the copy was deleted', async () => {
  const { ask, edit } = editable()
  const { id } = await edit({ title: 'Ours' })
  await edit({ tags: ['second'] })
  assert.partialDeepStrictEqual(await ask('get', id), { title: 'Ours', tags: ['second'] })
  await ask('delete', { id, source: 'cli' })
  await edit({ tags: ['third'] })
  assert.partialDeepStrictEqual(await ask('get', id), { title: GOAL, tags: ['third'] })
})

test('an edit of a built-in item is refused if the caller has not seen the current text', async () => {
  const { ask, edit, id } = editable()
  await assert.rejects(edit({ title: 'Ours' }, '1'.repeat(16)), { code: 'SWARM_CONFLICT' })
  assert.deepEqual((await ask('list', { limit: 1 })).items, [])
  const { version } = await ask('get', id)
  const copy = await edit({ title: 'Ours' }, version)
  await assert.rejects(edit({ title: 'Theirs' }, version), new RegExp(`edited copy, ${copy.id}`))
})

test('other guides are listed only if their titles name a subject of the goal', async () => {
  const titles = async (goal: string): Promise<readonly string[]> =>
    (await alone('guide', { goal })).others.map(({ title }) => title)
  assert.deepEqual(await titles('set up eslint and prettier'), [
    'Lint, format and type-check Python with ruff and mypy',
  ])
  assert.notDeepEqual(await titles('react'), [], 'a technology alone')
})

test('a built-in guide can be read by its id, one step at a time', async () => {
  const own = guideFor({ goal: GOAL }).guide
  assert.ok(own)
  const { guide } = await alone('guide', { id: own.id, step: 2 })
  assert.deepEqual([guide?.steps.map(({ n }) => n), guide?.of], [[2], own.steps.length])
  await assert.rejects(alone('guide', { id: own.id, step: 99 }), /no step 99/)
  await assert.rejects(alone('guide', { id: itemId('k_bbbbbbbbbbbbbbbb') }), /no guide/)
})

test('one word that several guides are about finds no certain guide', () => {
  const bandFor = (goal: string): string | undefined => guideFor({ goal, stack: ['node'] }).guide?.band
  for (const goal of ['docker', 'tests', 'login', 'port in use']) assert.equal(bandFor(goal), 'similar', goal)
  assert.equal(guideFor({ goal: 'dark mode', stack: ['react'] }).guide?.band, 'known')
})

test('a guide for a technology is known only if the goal or the stack has it', () => {
  const goal = 'How do I back up the production database?'
  const bands = [[], ['sqlite'], ['pg']].map((stack) => guideFor({ goal, stack }).guide?.band)
  assert.deepEqual(bands, ['similar', 'similar', 'known'])
})

test('a search can be limited to files with a word in their path', (t) => {
  const cwd = mkdtempSync(join(tmpdir(), 'guides-'))
  t.after(() => rmSync(cwd, { recursive: true }))
  for (const file of ['SearchBox.tsx', 'search.min.js', 'clock.js']) writeFileSync(join(cwd, file), 'abort\n')
  const command = commandOf({ js: 'abort', named: ['search'] })
  const { stdout } = spawnSync('sh', ['-c', `git init -q; ${command}`], { cwd, encoding: 'utf8' })
  assert.equal(stdout, 'SearchBox.tsx:1:abort\n')
})

/** Creates a repository, and returns a function that lists the places that a check finds in it. */
function repository(t: TestContext, files: Record<string, string>) {
  const cwd = mkdtempSync(join(tmpdir(), 'guides-'))
  t.after(() => rmSync(cwd, { recursive: true }))
  execFileSync('git', ['init', '-q'], { cwd })
  for (const [file, text] of Object.entries(files)) {
    mkdirSync(dirname(join(cwd, file)), { recursive: true })
    writeFileSync(join(cwd, file), `${text}\n`)
  }
  return (check: Parameters<typeof commandOf>[0]): readonly string[] =>
    spawnSync('sh', ['-c', commandOf(check)], { cwd, encoding: 'utf8' }).stdout.match(/^[^:]+:\d+/gm) ?? []
}

test('a search skips comments, Markdown and installed packages', (t) => {
  const found = repository(t, {
    'PLAN.md': 'retry',
    'node_modules/a/index.js': 'retry',
    'web/job.js': '\t// retry\n/** retry */\nretry() // once',
  })
  assert.deepEqual(found({ js: 'retry' }), ['web/job.js:3'])
  assert.deepEqual(found({ any: 'retry$' }), [])
  assert.deepEqual(found({ notes: 'retry$' }), ['PLAN.md:1', 'web/job.js:1'])
})

test('a step that runs tests searches only tests, and other steps skip them', (t) => {
  const found = repository(t, { 'a.spec.ts': '401', 'latest.js': '401', 'src/a.test.tsx': '401', 'test/a.js': '401' })
  assert.deepEqual(found({ js: '401' }), ['latest.js:1'])
  const inTests = repository(t, { 'app.js': '401', 'src/a.test.tsx': '401', 'test/a.js': '401' })
  assert.deepEqual(inTests({ js: '401', run: 'true test' }), ['src/a.test.tsx:1', 'test/a.js:1'])
})

test('a search can require a second pattern in the file, and shows only lines of the first', (t) => {
  const found = repository(t, { 'hook.js': 'hmac()\nequal()', 'password.js': 'equal()', 'sign.js': 'hmac()' })
  assert.deepEqual(found({ js: 'equal', with: 'hmac' }), ['hook.js:2'])
})

test('a dependency is found in any package of the repository, and a keyword is none', (t) => {
  const found = repository(t, { 'package.json': '"keywords": ["zod"]', 'apps/web/package.json': '"zod": "4"' })
  assert.deepEqual(found({ dep: 'zod' }), ['apps/web/package.json:1'])
})

test('long checks of a built-in guide give way to its steps and pitfalls', () => {
  const cost = (answer: GuideAnswer): number => tokenBound(guideForAgent(answer))
  const whole = guideFor({ goal: 'password reset by email' })
  const { guide, omitted } = guideWithinBudget(whole, GUIDE_TOKENS, cost)
  assert.ok(omitted?.includes('checks of steps'))
  assert.deepEqual(
    guide?.steps.map(({ pitfalls }) => pitfalls),
    whole.guide?.steps.map(({ pitfalls }) => pitfalls),
  )
})

test('the terminal names only the pattern of a search, unless it shows one step', () => {
  const shown = (input: GuideInput): string =>
    guideForTerminal(guideFor(input), { paint: (_, text) => text, now: 0 }, '')
  const whole = shown({ goal: 'Limit how often clients may call a Fastify API' })
  assert.match(whole, /check: a search for '429', then npm test/)
  const all = entries.map(({ title }) => shown({ goal: title })).join('')
  assert.doesNotMatch(all, /--and|':!|--all-match|! a search|a search for '\*/)
  const id = guideFor({ goal: GOAL }).guide?.id
  assert.match(shown({ id, step: 1 }), /check: git grep/)
})

test('an agent is told how to get a check that was left out', () => {
  const whole = guideFor({ goal: 'password reset by email' })
  const cut = guideWithinBudget(whole, GUIDE_TOKENS, (answer) => tokenBound(guideForAgent(answer)))
  assert.match(guideForAgent(cut), /For a check call guide_feature with guide k_\w+ and its step/)
})

test('a search in tests skips files whose names only contain "test" or "spec"', (t) => {
  const tests = ['a-test.js', 'spec/aSpec.js', 'src/__tests__/a.jsx', 'tests/a.mjs', 'tests/a.py', 'x/conftest.py']
  const others = ['contest/a.js', 'contest/a.py', 'inspect.ts', 'latest.js', 'latest.py', 'vitest.config.ts']
  const found = repository(t, Object.fromEntries([...tests, ...others].map((file) => [file, '401'])))
  assert.deepEqual(
    found({ js: '401', py: '401', tests: true }),
    tests.map((file) => `${file}:1`),
  )
})

test('"back up" is the verb of a backup, and has nothing to do with backing services', () => {
  const { guide } = guideFor({ goal: 'how to back up the database', stack: ['docker'] })
  assert.match(guide?.title ?? '', /^Back up /)
})

test('writing an MCP server and connecting one each have a known guide', () => {
  for (const [goal, verb] of [
    ['write an MCP server', 'Write'],
    ['build an MCP server', 'Write'],
    ['add MCP server to Cursor', 'Connect'],
  ] as const) {
    const { guide } = guideFor({ goal })
    assert.deepEqual([guide?.title.split(' ')[0], guide?.band], [verb, 'known'], goal)
  }
})

test('OpenID is one word, not "open" and "id"', () => {
  assert.match(guideFor({ goal: 'write an OpenID Connect server' }).guide?.title ?? '', /OpenID/)
})

test('a check passes after the work of its step, also if other files that it searches are missing', (t) => {
  for (const [id, step, file, text] of [
    ['mcp-connect', 1, '.mcp.json', '"command": "node"'],
    ['kubernetes-secrets', 1, '.sops.yaml', 'creation_rules:'],
    ['uptime-alerts', 1, 'blackbox.yml', 'prober: http'],
    ['dependency-updates', 4, '.github/workflows/merge.yml', 'run: gh pr merge --squash --auto'],
    ['load-test', 4, 'docs/performance.md', 'p95: 300 ms'],
  ] as const) {
    const check = entries.find((entry) => entry.id === id)?.steps[step - 1]?.check
    assert.ok(check)
    const found = repository(t, { [file]: text })
    assert.deepEqual(found({ run: `${commandOf(check)} && echo exit:0` }), [`${file}:1`, 'exit:0'], id)
  }
})

test('a question about backups gets the guide for backups, not one that mentions them', () => {
  const goal = 'How do I back up the production database?'
  for (const stack of [[], ['node'], ['node', 'pg'], ['python', 'mysql']]) {
    const { guide, others } = guideFor({ goal, stack })
    assert.match(guide?.title ?? '', /^Back up /)
    assert.ok(others.every(({ band }) => band !== 'known'))
  }
})

test('a built-in guide is not known in a project with an older major version', () => {
  for (const [goal, older, current] of [
    ['set up Tailwind', 'tailwindcss@3', 'tailwindcss@4'],
    ['add routing with React Router', 'react-router-dom@5', 'react-router@7'],
    ['add rate limiting', 'fastify@4', 'fastify@5'],
    ['set up eslint and prettier', 'eslint@8', 'eslint@10'],
  ] as const) {
    const bands = [older, current].map((name) => guideFor({ goal, stack: ['node', name] }).guide?.band)
    assert.deepEqual(bands, ['similar', 'known'], goal)
  }
})

test('the stack of a project has the version of each package that a built-in guide needs', () => {
  const programs = ['cmake', 'docker', 'git', 'k6', 'nginx', 'terraform']
  const needed = entries.flatMap((entry) => Object.keys(entry.for))
  assert.deepEqual(
    needed.filter((name) => !isTechnology(name) && !programs.includes(name)),
    [],
  )
})
