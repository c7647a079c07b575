import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { test, type TestContext } from 'node:test'
import { draftGuide } from '../../../src/cli/guide-draft.ts'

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

test('a branch becomes a draft with a step for each file, and none for a review', async (t) => {
  const { commit, folder } = repository(t)
  commit('feat(api): limit requests\n\nScrapers took the shop down.\n\nMore words.', {
    'package.json': '{"dependencies":{"fastify":"5","@fastify/rate-limit":"10"}}',
    'package-lock.json': '{}',
    'src/limit.js': '1',
  })
  commit('Fix review comments', { 'src/limit.js': '2', 'src/app.js': '1' })
  commit('test the limit', { 'test/limit.test.js': '1' })

  assert.deepEqual(await draftGuide('main..feature', folder), {
    kind: 'guide',
    title: 'Limit requests',
    guide: {
      goal: 'Limit requests',
      steps: [
        {
          do: 'Change package.json (npm install @fastify/rate-limit)',
          why: 'Limit requests',
          files: ['package.json'],
        },
        { do: 'Add src/limit.js', why: 'Limit requests', files: ['src/limit.js'], verify: 'test -f src/limit.js' },
        { do: 'Add src/app.js', files: ['src/app.js'], verify: 'test -f src/app.js' },
        { do: 'Add test/limit.test.js', why: 'Test the limit', files: ['test/limit.test.js'], verify: 'npm test' },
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
  assert.deepEqual(
    (await draftGuide('main..feature', folder)).guide.steps.map((step) => step.do),
    ['Add src/café.js'],
  )
})

test('with more files than a guide has steps, those of a folder share one', async (t) => {
  const { commit, folder } = repository(t)
  commit('add the icons', {
    'app.js': '',
    ...Object.fromEntries(Array.from({ length: 32 }, (_, at) => [`icons/${at}.svg`, ''])),
  })
  const { steps } = (await draftGuide('main..feature', folder)).guide
  assert.deepEqual(
    steps.map((step) => step.do),
    ['Add app.js', 'Add or change the files in icons'],
  )
})

test('spaces at the start of a subject are dropped', async (t) => {
  const { commit, folder } = repository(t)
  commit(' feat:  limit requests', { 'src/limit.js': '1' })
  assert.equal((await draftGuide('main..feature', folder)).title, 'Limit requests')
})

test('the check of a step runs the test, not a support file beside it', async (t) => {
  const { commit, folder } = repository(t)
  commit('test the cart', { 'tests/__init__.py': '', 'tests/test_cart.py': '' })
  const [, step] = (await draftGuide('main..feature', folder)).guide.steps
  assert.equal(step?.verify, 'python -m pytest -q tests/test_cart.py')
})
