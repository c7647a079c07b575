import assert from 'node:assert/strict'
import { test } from 'node:test'
import { tokenBound } from '../../../../src/common/index.ts'
import { brief, clipped } from '../../../../src/answer/render/brief.ts'

const fix = (action: string, ...commands: readonly string[]): Parameters<typeof brief>[0] => ({
  title: "Cannot find module\n  'right-pad'",
  differs: ['name left-pad instead of right-pad', 'path a.js instead of b.js'],
  solution: { action, commands: commands.map((run) => ({ run })) },
  destructive: [],
})

test('a possible match is the problem with what differs here, and the fix with its commands', () => {
  assert.deepEqual(brief(fix('Install it.', 'npm install right-pad'), 60), {
    problem: "Cannot find module 'right-pad' (here: name left-pad instead of right-pad)",
    fix: 'Install it. `npm install right-pad`',
  })
  assert.equal(brief(fix('npm install right-pad', 'npm install right-pad'), 60).fix, 'npm install right-pad')
})

test('a command is shown whole or not at all', () => {
  const long = `rm -rf ${'build/cache/'.repeat(30)}`
  assert.equal(brief(fix('clean up', 'npm ci', long), 40).fix, 'clean up: `npm ci` (+1 command)')
  assert.equal(brief(fix('clean up', 'cat > a <<E\nx\nE'), 40).fix, 'clean up (+1 command)')
  assert.match(brief({ ...fix('clean up', 'rm -rf /srv'), destructive: ['rm -rf /srv'] }, 40).fix, /destructive/)
})

test('a doubt is marked', () => {
  assert.equal(brief({ ...fix('clean up'), doubt: 'guest' }, 40).fix, 'clean up [from a guest]')
  assert.equal(brief({ ...fix('clean up'), doubt: 'failed' }, 40).fix, 'clean up [reported to fail]')
})

test('a conflict is marked', () => {
  assert.equal(brief({ ...fix('clean up'), copies: 1 }, 40).fix, 'clean up [another version exists]')
  assert.equal(brief({ ...fix('clean up'), copies: 0 }, 40).fix, 'clean up')
})

test('an adapted fix names its differences, except the values that were replaced', () => {
  const adapted = { ...fix('Install it.'), adapted: { from: 'right-pad', to: 'left-pad', action: 'Install it.' } }
  assert.doesNotMatch(brief(adapted, 60).problem, /here/)
  const differs = [...adapted.differs, 'it did not help before']
  assert.match(brief({ ...adapted, differs }, 60).problem, /\(here: it did not help before\)/)
})

test('text of any script is cut behind a word, and costs no more than it may', () => {
  assert.equal(
    clipped('The quick brown fox jumps over the lazy dog, and over many others.', 10),
    'The quick brown fox jumps over…',
  )
  assert.equal(clipped('モジュールが見つかりませんでした。もう一度インストールしてください。', 16), 'モジュールが見…')
  for (const text of [
    'x'.repeat(5_000),
    '👩‍👩‍👧‍👦'.repeat(90),
    'é'.repeat(900),
    'ไม่พบโมดูลที่ระบุในไดเรกทอรี'.repeat(20),
    ' a'.repeat(900),
  ])
    for (const max of [5, 12, 60]) {
      const cut = clipped(text, max)
      assert.ok(tokenBound(cut) <= max + 2, `${tokenBound(cut)} of ${max}: ${cut}`)
      assert.ok(cut.isWellFormed())
    }
  assert.equal(clipped('short', 5), 'short')
})

test('the Markdown of a page keeps its lines, and its code is cut only between commands', () => {
  const code = '```sh\nmake  db\nnpm test -- --grep unit \\\n  --bail --reporter dot\n```'
  const page = { title: 'Handbook', differs: [], destructive: [], passage: `Tests\n-----\n\n- one\n- two\n\n${code}` }
  const head = '## Tests\n- one\n- two\n'
  assert.equal(brief(page, 70).fix, `${head}${code}`)
  assert.equal(brief(page, 30).fix, `${head}\`\`\`sh\nmake  db\n…\n\`\`\``)
  assert.equal(brief(page, 16).fix, `${head}…`)
  assert.equal(brief({ ...fix(code), doubt: 'guest' }, 70).fix, `${code}\n[from a guest]`)
})

test('a code block that a note leaves open is closed, and a cut one ends with its fence alone', () => {
  const note = (text: string): string => brief({ title: 'Build', differs: [], destructive: ['rm'], text }, 30).fix
  assert.equal(note('Run:\n~~~sh\nrm -rf build'), 'Run:\n~~~sh\nrm -rf build\n…\n~~~\n[destructive: ask first]')
  assert.match(note(`~~~\nmake\n${'| a | b |\n'.repeat(30)}~~~`), /^~~~\nmake\n…\n~~~\n/)
})

const noteLines = (text: string): string => brief({ title: 'Upload', text, differs: [], destructive: [] }, 60).fix

test('a note or an imported fix about one problem is shown from its remedy', () => {
  const note = '# Upload\n## Symptom\nIt stops.\n## Cause\nAn old token.\n## Fix\nRenew it.'
  assert.equal(noteLines(note), '## Fix\nRenew it.')
  assert.equal(brief(fix('**Error**: it stops\n**Fix**: renew it'), 60).fix, '**Fix**: renew it')
  for (const page of [`${note}\n## Symptom\nIt is slow.`, '# Upload\nHello.\n## Hosts\nTwo.\n## Disks\nFix: none'])
    assert.doesNotMatch(noteLines(page), /^\W*Fix/)
})

test('of several headings in a row, only the last is shown', () => {
  assert.equal(noteLines('# Upload\n\n## Hosts\n\n### Primary\nIt is db1.'), '### Primary\nIt is db1.')
})

test('a short form keeps a warning or a condition above the remedy', () => {
  for (const line of ['**Never do this on the primary.**', 'This applies only to staging.', 'If the queue is empty:'])
    assert.equal(noteLines(`Symptom: it stops\n${line}\nFix: reset it`), `${line}\nFix: reset it`)
  for (const note of ['### Windows\nFix: reset it', '## Only on staging\n### Reset\nDrop the tables.'])
    assert.equal(noteLines(note), note)
})
