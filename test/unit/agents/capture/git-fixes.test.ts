import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { pathToFileURL } from 'node:url'
import { causeInWords, gitFixes } from '../../../../src/agents/capture/index.ts'

test('commits that quote an error and change a setting are fixes', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'history-'))
  t.after(() => rmSync(folder, { recursive: true, force: true }))
  assert.deepEqual(await gitFixes(folder), [], 'no repository')
  const git = (...args: string[]): string =>
    execFileSync('git', ['-c', 'user.name=a', '-c', 'user.email=a@example.org', ...args], {
      cwd: folder,
      encoding: 'utf8',
    })
  const commit = (message: string, files: Readonly<Record<string, string>>): void => {
    for (const [file, text] of Object.entries(files)) writeFileSync(join(folder, file), text)
    git('add', '.')
    git('commit', '-qm', message)
  }
  git('init', '-q')
  commit('Begin', { 'tsconfig.json': '{\n  "target": "es5"\n}\n', 'a.js': '1\n' })
  commit("Fix the build\n\nIt said:\n\n    src/a.ts(1,5): error TS2583: Cannot find name 'Map'.\n\nSo it goes.", {
    'tsconfig.json': '{\n  "target": "es2022"\n}\n',
  })
  commit('Fix error handling\n\nErrors were shown twice.', { 'tsconfig.json': '{\n  "target": "es2023"\n}\n' })
  commit('Fix a crash\n\nTypeError: x is not a function', { 'a.js': '2\n' })
  commit('Upgrade\n\nTypeError: y is not a function', { 'tsconfig.json': '{}\n' })
  const found = (await gitFixes(folder)).map(({ cause, failure }) => [failure.output, causeInWords(cause)])
  assert.deepEqual(found, [
    [
      "src/a.ts(1,5): error TS2583: Cannot find name 'Map'.",
      '`"target": "es2022"` in tsconfig.json instead of `"target": "es5"`',
    ],
  ])
  commit('Fix the tests', { 'tsconfig.json': '{\n  "strict": true\n}\n' })
  git('notes', 'add', '-m', 'error TS7006: Parameter implicitly has an any type')
  assert.match((await gitFixes(folder))[0]?.failure.output ?? '', /TS7006/, 'from the notes of a build')
  git('config', 'diff.noprefix', 'true')
  // Git prints a line about any signature, also an invalid one.
  const signature = 'gpgsig -----BEGIN SSH SIGNATURE-----\n x\n -----END SSH SIGNATURE-----'
  writeFileSync(join(folder, '.git/signed'), git('cat-file', 'commit', 'HEAD').replace('\n\n', `\n${signature}\n\n`))
  const signed = git('hash-object', '-t', 'commit', '-w', '.git/signed').trim()
  git('notes', 'copy', 'HEAD', signed)
  git('reset', '-q', signed)
  git('config', 'log.showSignature', 'true')
  assert.equal((await gitFixes(folder)).length, 2, "whatever the user's settings for diffs and logs")
  const pin = (version: string): void =>
    commit('Fix CI\n\nError: the cart is empty', { 'requirements.txt': `cart==${version}\n` })
  const newest = async (): Promise<readonly string[]> =>
    (await gitFixes(folder)).slice(0, -2).map(({ cause }) => cause.patch.match(/\+cart==\d/)?.[0] ?? '')
  for (const version of ['1', '2']) pin(version)
  assert.deepEqual(await newest(), ['+cart==2'], 'not an earlier attempt')
  git('revert', '--no-edit', 'HEAD')
  assert.deepEqual(await newest(), ['+cart==1'], 'not a commit that was reverted')
})

test('a partial clone downloads nothing, and commits whose files it lacks are skipped', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'history-'))
  t.after(() => rmSync(folder, { recursive: true, force: true }))
  const git = (...args: string[]): unknown =>
    execFileSync('git', ['-c', 'user.name=a', '-c', 'user.email=a@example.org', ...args], { cwd: folder })
  git('init', '-q')
  git('config', 'uploadpack.allowFilter', 'true')
  writeFileSync(join(folder, 'requirements.txt'), 'cart==2\n')
  git('add', '.')
  git('commit', '-qm', 'Fix CI\n\nError: the cart is empty')
  git('clone', '-q', '--no-checkout', '--filter=blob:none', pathToFileURL(folder).href, 'partial')
  assert.equal((await gitFixes(folder)).length, 1)
  assert.deepEqual(await gitFixes(join(folder, 'partial')), [])
})
