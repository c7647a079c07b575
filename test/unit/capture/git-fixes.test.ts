import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { pathToFileURL } from 'node:url'
import { errorFixedBy } from '../../../src/capture/commit-errors.ts'
import { causeInWords, readGitFixes } from '../../../src/capture/index.ts'

test('commits that quote an error and change a setting are fixes', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'history-'))
  t.after(() => rmSync(folder, { recursive: true, force: true }))
  assert.deepEqual(await readGitFixes(folder), [], 'no repository')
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
  commit('Fix error handling\n\nErrors were shown twice.', { 'a.json': '[]\n' })
  commit('Fix a crash\n\nTypeError: x is not a function', { 'a.js': '2\n' })
  commit('Upgrade\n\nTypeError: y is not a function', { 'a.json': '{}\n' })
  const found = (await readGitFixes(folder)).map(({ cause, failure }) => [failure.output, causeInWords(cause)])
  assert.deepEqual(found, [
    [
      "src/a.ts(1,5): error TS2583: Cannot find name 'Map'.",
      '`"target": "es2022"` in tsconfig.json instead of `"target": "es5"`',
    ],
  ])
  commit('Fix the tests', { 'a.json': '{\n  "strict": true\n}\n' })
  git('notes', 'add', '-m', 'error TS7006: Parameter implicitly has an any type')
  assert.match((await readGitFixes(folder))[0]?.failure.output ?? '', /TS7006/, 'from the notes of a build')
  git('config', 'diff.noprefix', 'true')
  // Git prints a line about any signature, also an invalid one.
  const signature = 'gpgsig -----BEGIN SSH SIGNATURE-----\n x\n -----END SSH SIGNATURE-----'
  writeFileSync(join(folder, '.git/signed'), git('cat-file', 'commit', 'HEAD').replace('\n\n', `\n${signature}\n\n`))
  const signed = git('hash-object', '-t', 'commit', '-w', '.git/signed').trim()
  git('notes', 'copy', 'HEAD', signed)
  git('reset', '-q', signed)
  git('config', 'log.showSignature', 'true')
  assert.equal((await readGitFixes(folder)).length, 2, "whatever the user's settings for diffs and logs")
  const pin = (version: string): void =>
    commit('Fix CI\n\nError: the cart is empty', { 'requirements.txt': `cart==${version}\n` })
  const newest = async (): Promise<readonly string[]> =>
    (await readGitFixes(folder)).slice(0, -2).map(({ cause }) => cause.patch.match(/\+cart==\d/)?.[0] ?? '')
  for (const version of ['1', '2']) pin(version)
  assert.deepEqual(await newest(), ['+cart==2'], 'not an earlier attempt')
  git('revert', '--no-edit', 'HEAD')
  assert.deepEqual(await newest(), ['+cart==1'], 'not a commit that was reverted')
})

const ERROR = 'CartError: the cart has no owner'

test("a linker's error begins with the missing name, not with its closing line", () => {
  const output = "main.c:(.text+0x9): undefined reference to `cbrt'\ncollect2: error: ld returned 1 exit status"
  assert.equal(errorFixedBy('Fix the build', output), output)
  assert.equal(errorFixedBy('Fix the build', 'There was an undefined reference to some function.'), undefined)
})

test('a commit names the error that it fixes in many ways', () => {
  const fixes = [
    ['Pin cart to 2.1', `    ${ERROR}`],
    ['Use cart 2.1', `Otherwise the app stops with:\n\`\`\`\n${ERROR}\n\`\`\`\nSee the tracker.`],
    ['Fix the start', `It said \`${ERROR}\` in CI.`],
    [`Fix "${ERROR}"`, ''],
    ['Fix the crash when trying to log in', `A restart did not help, see the release notes:\n\n${ERROR}`],
  ] as const
  for (const [subject, body] of fixes) assert.equal(errorFixedBy(subject, body), ERROR, subject)
  const others = [
    ['Bump cart', ERROR],
    ['Bump cart', `This does not fix it:\n\n${ERROR}`],
    ['Fix a CVE', `After this change old workers log:\n\n${ERROR}`],
    ['fix(deps): bump cart', `Release notes\n- ${ERROR}`],
    ['WIP: fix the start', ERROR],
    ['Add PIN login', `Fixes #12. A wrong one gives:\n\n${ERROR}`],
    ['Fix the checks', `Callers now get:\n\n${ERROR}`],
  ] as const
  for (const [subject, body] of others) assert.equal(errorFixedBy(subject, body), undefined, body)
})

test('a change that was undone soon is no fix', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'history-'))
  t.after(() => rmSync(folder, { recursive: true, force: true }))
  execFileSync('git', ['init', '-q'], { cwd: folder })
  const countAfter = async (day: number, version: number, message: string): Promise<number> => {
    writeFileSync(join(folder, 'requirements.txt'), `cart==${version}\n`)
    const date = new Date(Date.UTC(2026, 0, day)).toISOString()
    const env = { ...process.env, GIT_AUTHOR_DATE: date, GIT_COMMITTER_DATE: date }
    for (const args of [
      ['add', '.'],
      ['commit', '-qm', message],
    ])
      execFileSync('git', ['-c', 'user.name=a', '-c', 'user.email=a@example.org', ...args], { cwd: folder, env })
    return (await readGitFixes(folder)).length
  }
  await countAfter(1, 1, 'Begin')
  assert.equal(await countAfter(1, 2, `Fix the start\n\n${ERROR}`), 1)
  assert.equal(await countAfter(2, 1, 'That did not help'), 0)
  assert.equal(await countAfter(3, 2, 'It did help'), 1)
  assert.equal(await countAfter(4, 3, 'Upgrade'), 1)
  assert.equal(await countAfter(30, 1, 'Go back, a month later'), 1)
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
  assert.equal((await readGitFixes(folder)).length, 1)
  assert.deepEqual(await readGitFixes(join(folder, 'partial')), [])
})
