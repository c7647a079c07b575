import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { Home, until } from '../support/cli.ts'
import { effort } from '../support/effort.ts'
import { THERE } from '../support/errors.ts'

test('ask answers an error, a goal or a question from fixes, guides and memories', async (t) => {
  const home = new Home(t)
  await home.start('alpha', '--with', 'memory')
  assert.equal((await home.cli(['import'], { input: readFileSync('test/fixtures/fixes.ndjson', 'utf8') })).code, 0)
  const question = 'How do I reset the local database?'
  const kept = [
    ['memory', 'store', '--question', question, '--response', 'Run make db-reset.'],
    ['memory', 'store', '--question', 'How do I enable maintenance mode?', '--response', 'Run make closed.'],
    ['share', '--error', 'Error: terraform state of shop is locked', '--action', 'Run make unlock.'],
    ['share', '--kind', 'guide', '--title', 'Release a new version of the shop', '--step', 'Update CHANGELOG.md'],
  ]
  for (const args of kept) assert.equal((await home.cli(args)).code, 0)

  const cases: readonly (readonly [asked: string, says: RegExp, not: RegExp])[] = [
    ['how do I reset the database', /^✓ remembered answer\n[^]*make db-reset/, /known|possible/],
    ['How do I disable maintenance mode?', /~ remembered answer to a similar question/, /✓/],
    ['maintenance', /make closed/, /✓/],
    ['how do we release', /^✓ known guide {2}Release[^]*Update CHANGELOG\.md/, /possible|remembered/],
    ['CORS error', /possible matches[^]*CORSMiddleware/, /remembered|\bguide/],
    [THERE, /^✓ known fix[^]*npm install left-pad/, /possible|\bguide/],
  ]
  for (const [asked, says, not] of cases) {
    const { code, stderr, stdout } = await (asked === THERE
      ? home.cli(['ask'], { input: asked })
      : home.cli(['ask', asked]))
    assert.deepEqual([code, stderr], [0, ''], asked)
    assert.match(stdout, says)
    assert.doesNotMatch(stdout, not)
  }
  await home.cli(['share', '--error', 'Error: terraform state of blog is lost', '--action', 'Run make restore.'])
  assert.match((await home.cli(['ask', 'terraform state', '--limit', '1'])).stdout, /^1 more: --limit 2/m)
  assert.match((await home.cli(['ask', 'k_rnhpqzeyvlcrnb7x'])).stderr, /knowledge get k_rnhpqzeyvlcrnb7x/)
  const missing = 'Error: pg_config executable not found.'
  await home.cli(['share', '--error', missing, '--action', 'brew install libpq'])
  assert.match((await home.cli(['ask', `in /Users/kim/shop\n${missing}`])).stdout, /^ {2}brew install libpq/m)
  assert.match(
    (await home.cli(['ask', `PS C:\\shop> pip install psycopg2\n${missing}`])).stdout,
    /possible matches.*\(Windows here, known fix is for macOS\)/s,
  )
  const indented =
    '  File "/srv/shop/nightly.py", line 6, in rates\n    load()\nValueError: the rate table is empty\n'
  await home.cli(['share', '--action', 'Seed the rates'], { input: indented.replace('nightly', 'weekly') })
  const confidence = async (verb: string): Promise<string | undefined> =>
    /"confidence": ?([\d.]+)/.exec((await home.cli([verb, '--json'], { input: indented })).stdout)?.[1]
  assert.equal(await confidence('ask'), await confidence('resolve'))
  // The rest restarts the node with its built-in knowledge, so it belongs to the long run.
  if (effort(true, false)) return
  const restart = await home.cli(['restart', '--with', 'memory,personality'], { env: { MCP_SWARM_STARTER: 'true' } })
  assert.equal(restart.code, 0, restart.stderr)
  assert.match((await home.cli(['ask', 'terraform'])).stdout, /with Terraform\n[^]*make unlock/)
  await home.cli(['share', '--error', 'Error: rotate secrets before the audit', '--action', 'Run make rotation.'])
  assert.match(
    (await home.cli(['ask', 'rotate the secrets'])).stdout,
    /make rotation[^]*✓ known guide/,
    "a known built-in guide does not hide the team's fix with all words of the question",
  )
  // The built-in guide is for React.
  writeFileSync(join(home.dir, 'package.json'), '{"dependencies": {"preact": "10"}}')
  assert.match((await home.cli(['ask', 'add dark mode'])).stdout, /^nothing known/)
  rmSync(join(home.dir, 'package.json'))
  assert.match(
    (await home.cli(['ask', 'npm install hangs'])).stdout,
    /^~ no known fix, possible matches(?![^]*1\/\d)/,
    'a complaint gets fixes, and no steps of a guide',
  )
  const page = '# Sandbox\nAsk the platform team for a dump.\n## Adding a carrier\n1. Copy dhl.ts.\n2. Register it.\n'
  writeFileSync(join(home.dir, 'handbook.md'), page)
  await home.cli(['import', 'handbook.md'])
  await until('the page is indexed', async () => (await home.cli(['guide', 'add a carrier'])).code === 0)
  assert.match((await home.cli(['ask', 'add a carrier'])).stdout, /^✓ known guide[^]*2\/2 {2}Register it/)
  assert.match(
    (await home.cli(['ask', 'how do I get a dump of the sandbox'])).stdout,
    /^~ no known fix[^]*platform team[^]*similar goal/,
    "the team's note stands above a built-in guide to another goal",
  )
  const backups = `# Operations\n${'The shop runs on two machines.\n'.repeat(30)}## Database backup\nRun make snapshot.\n`
  writeFileSync(join(home.dir, 'operations.md'), backups)
  await home.cli(['import', 'operations.md'])
  await until('the page is indexed', async () => /Operations/.test((await home.cli(['resolve', 'snapshot'])).stdout))
  assert.match(
    (await home.cli(['ask', 'how to back up the postgres database'])).stdout,
    /^~ [^]*Database backup\n +Run make snapshot[^]*✓ known guide/,
    "a known built-in guide does not hide the team's page",
  )
  assert.match(
    (await home.cli(['ask', 'use sqlite as the database of a small service'])).stdout,
    /^✓ known guide/,
    'a page with few words of the goal does not stand above the guide',
  )
  const known = (await home.cli(['ask', 'upload files from the browser directly to S3'])).stdout
  assert.match(known, /^✓ known guide[^]*5\/5/)
  assert.doesNotMatch(known, /…\n|left out/)
  assert.match(
    (await home.cli(['ask', question])).stderr,
    /^This is known[^\n]*\n$/,
    'one sentence, for the whole answer',
  )
  const nothing = await home.cli(['ask', 'how to bake bread'])
  assert.equal(nothing.code, 4)
  assert.match(nothing.stdout, /^nothing known about: how to bake bread/)
  assert.match((await home.cli(['ask', 'who waters the plants?'])).stdout, /share --question/)
  const { stdout: report } = await home.cli(['report'])
  assert.match(report, /npm install hangs/)
  assert.doesNotMatch(report, /bake bread|dark mode/, 'a goal is not a recurring error')
  const reported = await home.json<{ verdict: string; memories: { question: string }[] }>([
    'ask',
    'reset the database',
  ])
  assert.deepEqual([reported.verdict, reported.memories[0]?.question], ['possible', question])
})

test("a checkout's pages replace built-in advice, and the node keeps nothing of them", async (t) => {
  const home = new Home(t)
  await home.startWith({ MCP_SWARM_STARTER: 'true' }, 'alpha', '--with', 'memory')
  const cwd = mkdtempSync(join(tmpdir(), 'shop-'))
  t.after(() => rmSync(cwd, { recursive: true }))
  execFileSync('git', ['init', '--quiet'], { cwd })
  writeFileSync(join(cwd, 'package.json'), '{"dependencies":{"react":"^19.0.0"}}')
  const [error, goal] = ['Error: listen EADDRINUSE: address already in use :::3000', 'add dark mode to the React app']
  const said = async (...args: string[]): Promise<string> => (await home.cli(args, { cwd })).stdout
  assert.match(await said('guide', goal), /built into/)
  writeFileSync(join(cwd, 'README.md'), `## Dark mode\n\nUse zebra.css.\n\n## \`${error}\`\n\nRun \`make zebra\`.\n`)

  for (const args of [
    ['guide', goal],
    ['ask', goal],
    ['resolve', error],
    ['ask', error],
  ]) {
    const text = await said(...args)
    assert.match(text, /README\.md[^]*zebra|zebra[^]*README\.md/)
    assert.doesNotMatch(text, /built into|outcome|remembered|asked before/)
  }
  const { fixes } = JSON.parse(await said('resolve', '--json', error))
  assert.notEqual((await home.cli(['knowledge', 'get', fixes[0].id])).code, 0)
  const memories = await home.cli(['memory', 'export'])
  assert.equal(memories.code, 0)
  assert.doesNotMatch(memories.stdout, /zebra/)
})
