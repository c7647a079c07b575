import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { test, type TestContext } from 'node:test'
import { Precedents } from '../../../../src/repository/precedents/index.ts'
import { guideOfPrecedent } from '../../../../src/cli/guide-draft.ts'
import { precedentRows } from '../../../../src/answer/render/precedent.ts'
import { scratch } from '../../../support/storage.ts'

const ENV = {
  ...process.env,
  GIT_CONFIG_GLOBAL: '/dev/null',
  GIT_AUTHOR_NAME: 'dev',
  GIT_COMMITTER_NAME: 'dev',
  EMAIL: 'dev@example.com',
}
const FUNCTIONS = `commit() { git add -A; git commit -qm "$1"; }
endpoint() { echo "// $1" > src/routes/$1.js; echo "app.use(route('$1'))" >> src/app.js; echo "  /$1:" >> openapi.yaml; commit "Add endpoint for $1"; }`
const GOAL = 'add an endpoint for invoices'

/** A repository with three endpoints among other work. */
function shop(t: TestContext) {
  const dir = scratch(t)
  const root = join(dir, 'shop')
  const sh = (script: string, cwd = root): string =>
    execFileSync('sh', ['-ec', `${FUNCTIONS}\n${script}`], { cwd, env: ENV, encoding: 'utf8' }).trim()
  sh(
    `git init -qb main shop; cd shop; mkdir -p src/routes; echo '// app' > src/app.js; echo paths: > openapi.yaml; commit Start
    for n in 1 2 3 4; do echo $n > src/helper$n.js; commit "Tidy helper $n"; done
    endpoint orders; endpoint customers; endpoint refunds`,
    dir,
  )
  const passed: { command: string; head: string }[] = []
  const precedents = new Precedents({
    folder: join(dir, 'index'),
    passedIn: () => passed,
    clones: () => [{ name: 'acme/shop', folder: root }],
  })
  return { dir, passed, precedents, root, sh }
}

test('a repeated pattern gives its files, a new file by analogy, and the check that passed', async (t) => {
  const { passed, precedents, root, sh } = shop(t)
  for (const command of ['npm test -- routes', 'npm run deploy'])
    passed.push({ command, head: sh('git rev-parse HEAD^') })
  const found = (await precedents.here(root, GOAL)) ?? assert.fail()
  assert.deepEqual([found.strong, found.times, found.commits[0]?.subject], [true, 3, 'Add endpoint for refunds'])
  assert.deepEqual(precedentRows(found, false).split('\n').toSorted(), [
    'change openapi.yaml:4 (3 of 3 times)',
    'change src/app.js:4 (3 of 3 times)',
    'check npm test -- routes (passed before that commit)',
    'new src/routes/invoices.js (like src/routes/refunds.js)',
    `see git show ${sh('git rev-parse --short=7 HEAD')}`,
  ])
  const { guide, title } = guideOfPrecedent(GOAL, found) ?? assert.fail()
  assert.equal(title, 'Add an endpoint')
  assert.deepEqual(guide.steps.map((step) => step.do).toSorted(), [
    'Add a file like src/routes/refunds.js',
    'Change openapi.yaml',
    'Change src/app.js',
    'Run npm test -- routes',
  ])
  assert.notEqual((await precedents.here(root, 'add dark mode to the settings page'))?.strong, true)
})

test('renames are followed, and only living ancestors count', async (t) => {
  const { precedents, root, sh } = shop(t)
  await precedents.prepare(root)
  sh(`git switch -qc side; endpoint coupons; git switch -q main
    endpoint taxes; git revert --no-edit HEAD
    git mv src/app.js src/server.js; git rm -q openapi.yaml; commit 'Tidy up'`)
  const found = (await precedents.here(root, GOAL)) ?? assert.fail()
  assert.equal(found.times, 3)
  assert.deepEqual(
    found.files.filter(({ likely }) => likely).map(({ path }) => path),
    ['src/routes/invoices.js', 'src/server.js'],
  )
})

test('a partial clone fetches nothing, and a shallow one answers with what it has', async (t) => {
  const { dir, precedents, sh } = shop(t)
  sh('git config uploadpack.allowFilter true')
  sh(
    'git clone -q --filter=blob:none "file://$PWD/shop" partial; git clone -q --depth 3 "file://$PWD/shop" shallow',
    dir,
  )
  const packs = (): readonly string[] => readdirSync(join(dir, 'partial/.git/objects/pack'))
  const before = packs()
  assert.equal((await precedents.here(join(dir, 'partial'), GOAL))?.times, 3)
  assert.deepEqual(packs(), before)
  assert.equal((await precedents.here(join(dir, 'shallow'), GOAL))?.times, 2)
})

test('another clone of the team answers for a project without a precedent, and an empty one has none', async (t) => {
  const { dir, precedents, sh } = shop(t)
  sh('git init -q billing', dir)
  assert.equal(await precedents.here(join(dir, 'billing'), GOAL), undefined)
  assert.equal((await precedents.elsewhere(join(dir, 'billing'), GOAL))?.project, 'acme/shop')
})

test('questions get commands, people and commits, and no address', async (t) => {
  const { passed, precedents, root, sh } = shop(t)
  sh(`printf 'lint:\\n\\teslint src\\n' > Makefile; commit 'Add the linter'; git checkout -qb retries
    echo 'exports.maxRetries = 3' > src/payments.js; git add -A
    git commit -qm 'Limit payments' -m 'The bank blocks a fourth attempt.' --author 'dev2@example.com <dev2@example.com>'
    git checkout -q main; git merge -q --no-ff retries -m 'Merge pull request #12 from acme/retries'`)
  const rowsOf = async (question: string) => (await precedents.facts(root, question))?.rows
  passed.push(...['npm test', 'npm test -- cart.test.js 2>&1 | tail'].map((command) => ({ command, head: '' })))
  assert.deepEqual(await rowsOf('how do I run a single test?'), [
    { what: 'npm test -- cart.test.js', note: '1 time' },
  ])
  assert.deepEqual(await rowsOf('how do I run the linter'), [{ what: 'make lint', note: 'eslint src' }])
  assert.deepEqual(
    (await rowsOf('who knows the payments?'))?.map(({ what }) => what),
    ['dev2'],
  )
  const [{ body, note } = assert.fail()] = (await rowsOf('why is maxRetries so low?')) ?? []
  assert.equal(body, 'The bank blocks a fourth attempt.')
  assert.match(note, /^dev2, .*pull request #12, introduced maxRetries$/)
  assert.deepEqual([await rowsOf('who knows the dark theme'), await rowsOf(GOAL)], [undefined, undefined])
})

test('commits that share only a word are no habit, and a bug gets the last commit of each file', async (t) => {
  const { precedents, root, sh } = shop(t)
  sh(`for n in 1 2 3; do echo "// search $n" >> src/helper1.js; commit "Add search step $n"; done`)
  assert.equal((await precedents.here(root, 'add search for invoices'))?.times, 1)
  const [first] = (await precedents.here(root, 'the search does not work'))?.files ?? []
  assert.deepEqual([first?.path, first?.last?.subject], ['src/helper1.js', 'Add search step 3'])
})
