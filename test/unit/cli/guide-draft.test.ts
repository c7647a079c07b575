import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { test, type TestContext } from 'node:test'
import { draftGuide } from '../../../src/cli/guide-draft.ts'
import { longTest } from '../../support/effort.ts'

type Commit = (message: string, files: Readonly<Record<string, string>>) => void

/** Creates a repository, and switches from `main` to the branch `feature`. */
function repository(t: TestContext): { readonly folder: string; readonly commit: Commit } {
  const folder = mkdtempSync(join(tmpdir(), 'draft-'))
  t.after(() => rmSync(folder, { recursive: true }))
  const git = (...args: readonly string[]): void =>
    void execFileSync('git', ['-c', 'user.name=Ann', '-c', 'user.email=ann@example.com', ...args], {
      cwd: folder,
      stdio: 'ignore',
    })
  const commit: Commit = (message, files) => {
    for (const [name, text] of Object.entries(files)) {
      mkdirSync(dirname(join(folder, name)), { recursive: true })
      writeFileSync(join(folder, name), text)
    }
    git('add', '-A')
    git('commit', '-m', message)
  }
  git('init', '-b', 'main')
  commit('start', { 'package.json': '{"dependencies":{"fastify":"5"}}' })
  git('switch', '-c', 'feature')
  return { folder, commit }
}

test('a branch becomes a draft with a step for each commit', async (t) => {
  const { commit, folder } = repository(t)
  commit('feat(api): limit requests\n\nScrapers took the shop down.\n\nMore words.', {
    'package.json': '{"dependencies":{"fastify":"5","@fastify/rate-limit":"10"}}',
    'package-lock.json': '{}',
    'src/limit.js': '1',
  })
  commit('fixup! limit requests', { 'src/limit.js': '2', 'src/app.js': '1' })
  commit('test the limit', { 'test/limit.test.js': '1' })

  assert.deepEqual(await draftGuide('main..feature', folder), {
    kind: 'guide',
    title: 'Limit requests',
    guide: {
      goal: 'Limit requests',
      steps: [
        {
          do: 'Limit requests (npm install @fastify/rate-limit)',
          why: 'Scrapers took the shop down.',
          files: ['package.json', 'src/limit.js', 'src/app.js'],
          verify: 'test -f src/limit.js',
        },
        { do: 'Test the limit', files: ['test/limit.test.js'], verify: 'npm test' },
      ],
    },
  })
  await assert.rejects(draftGuide('feature..main', folder), /no commits in feature\.\.main/)
  await assert.rejects(draftGuide('main..gone', folder), /git cannot read main\.\.gone/)
  await assert.rejects(draftGuide('--output=x', folder), /git cannot read|no commits/)
})

test('keeps file names with letters outside ASCII', async (t) => {
  const { commit, folder } = repository(t)
  commit('add the menu', { 'src/café.js': '1' })
  assert.deepEqual((await draftGuide('main..feature', folder)).guide.steps[0]?.files, ['src/café.js'])
})

test('merges a fixup into the commit that it names, not into the latest', async (t) => {
  const { commit, folder } = repository(t)
  commit('add the cart', { 'cart.js': '1' })
  commit('add the checkout', { 'checkout.js': '1' })
  commit('fixup! add the cart', { 'cart.css': '1' })
  const { steps } = (await draftGuide('main..feature', folder)).guide
  assert.deepEqual(
    steps.map(({ files }) => files),
    [['cart.js', 'cart.css'], ['checkout.js']],
  )
})

longTest('says so when there are more commits than a guide has steps', async (t) => {
  const { commit, folder } = repository(t)
  for (let at = 1; at <= 32; at++) commit(`step ${at}`, { 'a.js': String(at) })
  const write = t.mock.method(process.stderr, 'write', () => true)
  assert.equal((await draftGuide('main..feature', folder)).guide.steps.length, 30)
  assert.match(String(write.mock.calls[0]?.arguments[0]), /at most 30 steps: the last 2 commits/)
})

test('spaces at the start of a subject are dropped', async (t) => {
  const { commit, folder } = repository(t)
  commit(' feat:  limit requests', { 'src/limit.js': '1' })
  assert.equal((await draftGuide('main..feature', folder)).title, 'Limit requests')
})

test('the check of a step runs the test, not a support file beside it', async (t) => {
  const { commit, folder } = repository(t)
  commit('test the cart', { 'tests/__init__.py': '', 'tests/test_cart.py': '' })
  const [step] = (await draftGuide('main..feature', folder)).guide.steps
  assert.equal(step?.verify, 'python -m pytest -q tests/test_cart.py')
})
