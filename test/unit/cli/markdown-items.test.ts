import assert from 'node:assert/strict'
import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { listMarkdownFiles } from '../../../src/cli/line-files.ts'
import { itemsOfPage } from '../../../src/repository/markdown/index.ts'

const fenced = (text: string, language = ''): string => `\`\`\`${language}\n${text}\n\`\`\``

test('a section that quotes an error is a fix, and the rest of the page a note', () => {
  const restart = fenced('# as root\nsystemctl restart pool', 'bash')
  const page = [
    '# Troubleshooting\nAsk in the chat first.',
    `## 1. The pool is full\n### Error\n${fenced('no slot is left')}\n### Solution\n#### Restart it\n${restart}\n---`,
    '## "zork: command not found"\nRun `make tools`.',
    '## Old Node.js\n**Problem**: `Error: version 16 is not supported`\nUse 24.',
    '## The screen is black\nPlug it in.',
  ]
  assert.deepEqual(itemsOfPage('help', page.join('\n')), [
    { kind: 'note', title: 'Troubleshooting', text: `${page[0]}\n${page[4]}` },
    {
      kind: 'fix',
      title: 'The pool is full',
      error: 'no slot is left',
      action: `### Solution\n#### Restart it\n${restart}`,
    },
    {
      kind: 'fix',
      title: '"zork: command not found"',
      error: 'zork: command not found',
      action: 'Run `make tools`.',
    },
    {
      kind: 'fix',
      title: 'Old Node.js',
      error: 'Error: version 16 is not supported',
      action: '**Problem**: `Error: version 16 is not supported`\nUse 24.',
    },
  ])
})

test('numbered problems are separate fixes, and a status code stays in its title', () => {
  const titles = ['Problem 1', 'Problem 2', '404 after a deployment']
  const page = titles.map((title) => `## ${title}\n${fenced('Error: it failed once')}\n### Fix 1\nRestart it.`)
  assert.deepEqual(
    itemsOfPage('help', page.join('\n')).map(({ title }) => title),
    titles,
  )
})

test('general phrases, scripts, source code and advice are no errors', () => {
  const sections = [
    '"Cannot find module" errors\nInstall everything again.',
    `Logs\n${fenced('docker logs api | grep error', 'bash')}\nRead them.`,
    `Checks\n${fenced('test -f a || echo "the file is missing"', 'sh')}\nRun it.`,
    `Handlers\n${fenced('throw new Error(reason) // failed', 'js')}\nCatch it.`,
    `Slow start\n**Solution:**\n${fenced('Error: it failed once')}\nIgnore this line.`,
    `Too long for a fix\n${fenced('Error: it failed once')}\n${'Try again. '.repeat(400).trim()}`,
    'Probe\nTry `python -c "get(\'http://db: 1\', timeout=3)"` first.',
    'Error: the build fails\nClean it.',
    'Answer to "how do we make the shop faster for all"\nBuy a cache.',
    'Block without an end\n```\nError: it failed once',
  ]
  for (const section of sections) {
    const text = `## ${section}`
    assert.deepEqual(itemsOfPage('help', text), [{ kind: 'note', title: 'help', text }])
  }
})

test('an error is found in a heading, in a quote that is announced, and behind the prompt of root', () => {
  const session = '# zork push\nthe peer speaks another protocol'
  for (const [section, error] of [
    ...[
      'Error: listen EADDRINUSE: address already in use :::4100',
      "Error: Cannot find module 'zork'",
      'FATAL: role "billing" does not exist',
      'bash: zork: command not found',
    ].map((message) => [message, message] as const),
    ...['npm ERR! code ERESOLVE', 'Permission denied (publickey)'].map((code) => [`\`${code}\``, code] as const),
    ['Error: `the slots are not enough`', 'the slots are not enough'],
    ['Issue: KeyError: no such zone', 'KeyError: no such zone'],
    ['TLS problem: unable to read the chain', 'TLS problem: unable to read the chain'],
    ['"The pool cannot hand out another slot" (Linux)', 'The pool cannot hand out another slot'],
    ['Blocked\nThe page stops with the following error.\n\n> Blocked by policy 7', 'Blocked by policy 7'],
    ['Memory\n`Fatal error:  the heap is full`', 'Fatal error:  the heap is full'],
    [`Push\n### Symptom\n${fenced(session, 'console')}`, session],
  ])
    assert.deepEqual(
      itemsOfPage('help', `## ${section}\nRestart it.`).map((item) => item.kind === 'fix' && item.error),
      [error],
    )
})

test('in a troubleshooting section, a heading in code needs no word such as "failed"', () => {
  const errorsBelow = (title: string, heading: string) =>
    itemsOfPage('help', `# ${title}\n## ${heading}\nRead on.`).flatMap((one) => (one.kind === 'fix' ? one.error : []))
  const messages = ['no space left on device', '! [rejected] main -> main', 'x509: certificate has expired']
  for (const message of messages) {
    assert.deepEqual(errorsBelow('Troubleshooting', `\`${message}\``), [message])
    assert.deepEqual(errorsBelow('Settings', `\`${message}\``), [])
  }
  for (const code of ['docker compose logs web', 'runs-on: ubuntu-latest', 'fix: handle empty cart totals'])
    assert.deepEqual(errorsBelow('Troubleshooting', `\`${code}\``), [])
})

test('a block that is the condition of the advice stays in it, and does not replace the error in the heading', () => {
  const advice = 'Look at the log. If it says\n\n```\nError: the tray cannot be read\n```\n\nopen tray 2.'
  const fixBelow = (heading: string) => itemsOfPage('help', `## ${heading}\n\n${advice}`)[0]
  const error = 'ShipError: printer rejected the job'
  assert.partialDeepStrictEqual(fixBelow(`\`${error}\``), { error, action: advice })
  assert.partialDeepStrictEqual(fixBelow('Printing fails'), {
    error: 'Error: the tray cannot be read',
    action: advice,
  })
})

test('a heading in code is no error if it is a command, a signature or too general', () => {
  const headings = [
    'kubectl get pods -A',
    'throw new Error(message, options)',
    '--strict fail on error',
    'Cannot find module',
  ]
  for (const code of headings) assert.equal(itemsOfPage('help', `## \`${code}\`\nRead on.`)[0]?.kind, 'note', code)
})

test('headings may be underlined or in HTML, and titles have no markup', () => {
  const error = `${fenced('Error: it failed once')}\nRestart it.\n---\nOr wait.\n`
  const headings = [
    'Pool\n----',
    '<h3 id="a">\nDisk\n</h3>',
    '## [Queue](q.md) <a name="q"></a> {#q} ##',
    '## `a[0](b)`',
  ]
  const titles = (page: string): readonly string[] => itemsOfPage('help', page).map(({ title }) => title)
  assert.deepEqual(titles(headings.map((one) => `${one}\n${error}`).join('\n')), [
    'Pool',
    'Disk',
    'Queue',
    '`a[0](b)`',
  ])
  for (const top of [
    '# Shop [![CI](ci.svg)](https://ci.example) ![Size][size]',
    'Shop\n====',
    '---\ntitle: "Shop"\n---',
  ])
    assert.deepEqual(titles(`${top}\nWelcome.`), ['Shop'])
})

test('a page that is too long for one note is split between paragraphs', () => {
  const paragraphs = Array.from({ length: 70 }, (_, at) => `${at} ${'x'.repeat(1_000)}`)
  const texts = itemsOfPage('long', paragraphs.join('\n\n')).map((item) => (item.kind === 'note' ? item.text : ''))
  assert.deepEqual([texts.length, texts.join('\n\n')], [3, paragraphs.join('\n\n')])
})

test('a section with numbered steps for a task is a guide, with the text before and after them', () => {
  const build = `Build it:\n${fenced('1. not a step', 'text')}`
  const section = `## Adding a service\nOne folder each.\n\n1. Copy \`base/\`.\n   1. Rename it.\n2. ${build}\n\nAsk if unsure.\n\n---`
  const [note, guide, ...others] = itemsOfPage('help', `# Handbook\nWelcome.\n${section}`)
  assert.deepEqual([note, others], [{ kind: 'note', title: 'Handbook', text: '# Handbook\nWelcome.' }, []])
  assert.deepEqual(
    { ...guide, slug: '' },
    {
      kind: 'guide',
      title: 'Adding a service',
      slug: '',
      guide: { goal: 'One folder each.', steps: [{ do: 'Copy `base/`.\n   1. Rename it.' }, { do: build }] },
      text: 'Ask if unsure.',
    },
  )
})

test('a task may be named by a verb of two words', () => {
  assert.equal(itemsOfPage('help', '## Rolling back the worker\n1. Find it.\n2. Deploy it.')[0]?.kind, 'guide')
})

/** Returns the steps of each guide of a page by its title, each with its pitfalls. */
const guidesIn = (page: string): Readonly<Record<string, readonly string[]>> =>
  Object.fromEntries(
    itemsOfPage('help', page).flatMap((item) =>
      item.kind === 'guide'
        ? [[item.title, item.guide.steps.map(({ do: what, pitfalls = [] }) => [what, ...pitfalls].join(' ! '))]]
        : [],
    ),
  )
const LIST = '1. One.\n2. Two.\n'

test('a how-to page is a guide in its usual forms', () => {
  for (const title of ['How to release', 'Releasing', 'Release process', 'Upgrade Postgres', 'Configuring .env'])
    assert.deepEqual(guidesIn(`# ${title}\n\n${LIST}`), { [title]: ['One.', 'Two.'] })
  const pages = [
    `---\ntitle: Add a job\n---\n${LIST}`,
    `# Add a job\n## Steps\n${LIST}## Verify\nIt runs.`,
    '# Add a job\n## Step 1: One.\n## Step 2 - Two.',
    `# Add a job\n${LIST}## Verify\n1. Look.\n2. Look again.`,
  ]
  for (const page of pages) assert.deepEqual(guidesIn(page), { 'Add a job': ['One.', 'Two.'] }, page)
})

test('a guide takes along the warnings and prerequisites above it, and its own remarks', () => {
  const page = [
    '# Runbook\nAsk in the chat.\n\n> [!CAUTION]\n> For staging.\n',
    '## Before you start\n- Take a snapshot\n- Stop the jobs',
    `## Restore a backup\n${LIST}### Important\nDelete the dump.`,
    `# How to release\nDo not release on Fridays.\n${LIST}## Roll back a release\n${LIST}`,
  ].join('\n')
  assert.deepEqual(guidesIn(page), {
    'Restore a backup': ['One. ! For staging. ! Before you start: Take a snapshot; Stop the jobs', 'Two.'],
    'How to release': ['One.', 'Two.'],
    'Roll back a release': ['One.', 'Two.'],
  })
  assert.partialDeepStrictEqual(itemsOfPage('help', page)[1], { text: '### Important\nDelete the dump.' })
  const long = `# Runbook\nNever ${'ever '.repeat(80)}\n## Restore a backup\n${LIST}`
  assert.equal(
    guidesIn(long)['Restore a backup']?.[0],
    'One. ! Read the warnings and remarks on the page "Runbook" first.',
  )
})

test('a step keeps its subsections, and an error in a remark is a fix too', () => {
  const page = '# Add a job\n## Step 1: One.\n### On Windows\nUse WSL.\n## Step 2: Two.\n### On Linux\nWait.'
  assert.deepEqual(guidesIn(page), { 'Add a job': ['One.\n### On Windows\nUse WSL.', 'Two.\n### On Linux\nWait.'] })
  const remark = `## Add a job\n${LIST}### Notes\n${fenced('Error: the job is not registered')}\nRegister it.`
  assert.deepEqual(
    itemsOfPage('help', remark).map(({ kind }) => kind),
    ['guide', 'fix'],
  )
})

const STALL = `## \`StallError: the worker is stalled\`\nRun \`kick\`.\n`

test('a fix has the warnings above it, and one of a table the remarks of its row', () => {
  const warning = '**Everything on this page is for staging only.**'
  const table = '| Error | Fix | Notes |\n|---|---|---|\n| `E4101 manifest is closed` | `reopen` | Before 17:00 |'
  const [, ...fixes] = itemsOfPage('help', `# Runbook\n${warning}\n${STALL}## Codes\n${table}\n\nNever in a pickup.`)
  assert.partialDeepStrictEqual(fixes, [
    { action: 'Run `kick`.', text: warning },
    { action: '`reopen`\n\nNotes: Before 17:00', text: `${warning}\nNever in a pickup.` },
  ])
})

test('an outdated page is a note whose title says so', () => {
  const rest = `\n${STALL}## Restart the worker\n${LIST}`
  const titlesOf = (top: string, folder?: string): readonly string[] =>
    itemsOfPage('help', `${top}${rest}`, folder).map(({ title }) => title)
  assert.deepEqual(titlesOf('# Worker\n> **DEPRECATED: do not follow this page.**'), ['(deprecated) Worker'])
  assert.deepEqual(titlesOf('---\nstatus: rejected\n---\n# Worker'), ['(rejected) Worker'])
  assert.deepEqual(titlesOf('# Worker\n## Status\nSuperseded by ADR 11'), ['(superseded) Worker'])
  assert.deepEqual(titlesOf('# Worker\nThis page is outdated.'), ['(outdated) Worker'])
  assert.deepEqual(titlesOf('# [DEPRECATED] Worker'), ['[DEPRECATED] Worker'])
  assert.deepEqual(titlesOf('# Worker', 'archive'), ['(archived) Worker'])
  const current = [
    '# Outdated lockfile',
    '# Push fails with ! [rejected]',
    '# Worker\nDeprecated: Creation of dynamic property A::$b is deprecated',
    '# Worker\nStatus: rejected means that the bank declined the card.',
    '# Worker\n## Status\nAccepted\n\nSuperseded ADR 2.',
    '# Old VPN\nThis section is deprecated.\n# Worker',
    `# Worker\n${fenced('starting\n\nDeprecated: use run() instead')}`,
  ]
  for (const top of current) assert.equal(titlesOf(top).length, 3, top)
})

test('a warning in the output of a program is none of the page', () => {
  const [, fix] = itemsOfPage('help', `# Runbook\n${fenced('starting\n\nWARNING: pip is old\n\ndone')}\n${STALL}`)
  assert.deepEqual(Object.keys(fix ?? {}), ['kind', 'title', 'error', 'action'])
})

test('what a postmortem tells is a fix only under that name', () => {
  const kinds = (more: string): readonly string[] =>
    itemsOfPage('help', `# Postmortem: outage\n${STALL}${more}`).map(({ kind }) => kind)
  assert.deepEqual([kinds(''), kinds('### Resolution\nRestart it.')], [['note'], ['note', 'fix']])
})

test('a fix ends at a higher heading', () => {
  const [, fix] = itemsOfPage('help', `## Runtime\n#${STALL}## Workarounds\nRun \`wipe\`.`)
  assert.partialDeepStrictEqual(fix, { action: 'Run `kick`.' })
})

test('a deprecated procedure is no guide', () => {
  const page = `# Deprecated\n## Deploy to production\n${LIST}# How to mark the API as deprecated\n${LIST}`
  assert.deepEqual(Object.keys(guidesIn(page)), ['How to mark the API as deprecated'])
})

test('other numbered lists stay in the note', () => {
  const sections = [
    '## Best practices\n1. Test.\n2. Review.',
    '## Installation\n1. Clone.\n2. Build.',
    '## Upgrade risks\n1. Downtime.\n2. Data loss.',
    '## Deploy to production\nPick one.\n### 1. Vercel\n### 2. Docker',
    '## Deploy the app\n### Step 1: One.\n### Step 2: Two.\n### On Windows\n### Step 3: Three.',
    '## Adding a service\n1. Only one step.',
    '## Adding a service\nOn Linux:\n1. One.\n2. Two.\n\nOn Windows:\n1. One.\n2. Two.',
    `## Adding a service\n1. ${'long '.repeat(200)}\n2. Two.`,
  ]
  for (const text of sections) assert.deepEqual(itemsOfPage('help', text), [{ kind: 'note', title: 'help', text }])
})

test('guides with one heading and other steps have different names, so that neither replaces the other', () => {
  const slugOf = (step: string): string | undefined =>
    itemsOfPage('help', `# Adding a test\n1. ${step}\n2. Run it.`).find((item) => item.kind === 'guide')?.slug
  assert.notEqual(slugOf('Use pytest.'), slugOf('Use Vitest.'))
  assert.equal(slugOf('Use pytest.'), slugOf('Use pytest.'))
})

test('the pages of a folder include MDX', (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'pages-'))
  t.after(() => rmSync(folder, { recursive: true }))
  for (const name of ['a.md', 'b.mdx', 'c.txt']) writeFileSync(join(folder, name), 'Welcome.')
  assert.deepEqual(listMarkdownFiles(folder), [join(folder, 'a.md'), join(folder, 'b.mdx')])
  symlinkSync('missing.md', join(folder, 'd.md'))
  assert.equal(listMarkdownFiles(folder)?.length, 2)
  assert.throws(() => listMarkdownFiles(folder, true), /d\.md cannot be read/)
})

test('invisible spaces do not hide front matter or a heading', () => {
  const page =
    '--- \ntitle: Übersicht \n--- \nIntro\n\n##\u00a0Port\n```\nError: the port is already in use\n```\nStop it.'
  assert.deepEqual(
    itemsOfPage('file', page).map(({ kind, title }) => `${kind} ${title}`),
    ['note Übersicht', 'fix Port'],
  )
})

test('a comment is not imported, unless it is code', () => {
  const hidden = '<!--\n## Old\n```\nError: the port is not found\n```\nObsolete.\n-->'
  const code = '```html\n<!-- kept -->\n```\n\n    <!-- kept -->\n\n`<!-- kept -->`'
  assert.deepEqual(itemsOfPage('file', `${hidden}\n<!-- lint -->Text <!-- a --> <!-- b -->\n${code}`), [
    { kind: 'note', title: 'file', text: `Text\n${code}` },
  ])
})

test('a collapsed section is a fix of its own if its summary names a failure', () => {
  const collapsed = (summary: string, name: string): string =>
    `<details>\n<summary>${summary}</summary>\n\n\`\`\`shell-session\nError: ${name} is not found\n\`\`\`\nInstall it.\n</details>\n`
  const page = `## FAQ\n${collapsed('The build fails', 'a')}${collapsed('<b>Cannot start it</b>', 'b')}## Tests\n${collapsed('Show the full error', 'c')}`
  const fixes = itemsOfPage('file', page).filter((one) => one.kind === 'fix')
  assert.deepEqual(
    fixes.map(({ title }) => title),
    ['The build fails', 'Cannot start it', 'Tests'],
  )
  assert.equal(fixes[0]?.action, 'Install it.')
})

test('a collapsed part of a fix or a guide stays in it', () => {
  const part = '<details>\n<summary>How to fix this error</summary>\n\nStop it.\n</details>'
  const error = 'Error: the port is already in use'
  assert.deepEqual(itemsOfPage('file', `## Port\n\`\`\`\n${error}\n\`\`\`\n${part}`), [
    { kind: 'fix', title: 'Port', error, action: part },
  ])
  const [guide, ...others] = itemsOfPage('file', `## Adding a job\n1. Copy it.\n2. Build it.\n${part}\n3. Run it.`)
  assert.deepEqual([guide?.kind === 'guide' && guide.guide.steps.length, others], [3, []])
})

test('each row with an error message and advice is a fix, and the table stays in the note', () => {
  const page = [
    '## Errors',
    '| Error | Since | Cause | Fix |',
    '|---|---|---|---|',
    '| `Error: the port is already in use` | 2.0 | It runs. | `ps \\| grep api` |',
    '| It is slow | 2.0 | | Wait. |',
    '| KeyError: missing setting | | | Set it. |',
    '| `OPS-2001 cart expired` | | | Flush it. |',
    '',
    '| Error | Status |',
    '|---|---|',
    '| `Error: the item is not found` | 404 |',
  ].join('\n')
  const fix = (error: string, action: string): object => ({ kind: 'fix', title: error, error, action })
  assert.deepEqual(itemsOfPage('file', page), [
    { kind: 'note', title: 'file', text: page },
    fix('Error: the port is already in use', 'It runs.\n\n`ps | grep api`'),
    fix('KeyError: missing setting', 'Set it.'),
    fix('OPS-2001 cart expired', 'Flush it.'),
  ])
})

test('an indented line is the error if the sentence before it announces a failure', () => {
  const kindAfter = (sentence: string): unknown =>
    itemsOfPage('file', `## Port\n${sentence}\n\n    Error: the port is already in use\n\nStop it.`)[0]?.kind
  assert.deepEqual(
    ['The start fails with this error:', 'The start fails with:', 'It prints:', '- On an error:'].map(kindAfter),
    ['fix', 'fix', 'note', 'note'],
  )
})

const fixesOf = (name: string, ...lines: readonly string[]): readonly (readonly [error: string, action: string])[] =>
  itemsOfPage(name, lines.join('\n')).flatMap((item) => (item.kind === 'fix' ? [[item.error, item.action]] : []))

test('commands and examples with words such as "error" stay in the note', () => {
  const page = [
    `## Types\n${fenced('mypy src --show-error-codes', 'bash')}\nRun it before each commit.`,
    `## States\n${fenced('waiting -> running -> failed')}\nA job has one of them.`,
    '## Replies\nThe server sends `{ ok: true, failed: [] }` for each batch.',
  ].join('\n')
  assert.deepEqual(itemsOfPage('design', page), [{ kind: 'note', title: 'design', text: page }])
})

test('a plain message is an error where the page, a heading, a sentence or a label announces a problem', () => {
  const block = fenced('license file not found')
  const found = (name: string, ...lines: readonly string[]): readonly string[] =>
    fixesOf(name, ...lines).map(([error]) => error)
  const expected = ['license file not found']
  assert.deepEqual(found('setup', '## Lizenz', block, 'Kopiere sie.'), [])
  assert.deepEqual(found('TROUBLESHOOTING', '## Lizenz', block, 'Kopiere sie.'), expected)
  assert.deepEqual(found('setup', '## Known issues', '### License', block, 'Copy it.'), expected)
  assert.deepEqual(found('setup', '## Known issues', '## License', block, 'Copy it.'), [])
  assert.deepEqual(found('setup', '## License', 'The first start fails with', block, 'Copy it.'), expected)
  assert.deepEqual(found('setup', '## License', block, '**Solution:** copy it.'), expected)
})

test('advice in subsections belongs to the fix, and other problems do not', () => {
  const problem = `## No key\n${fenced('Error: the key is required')}`
  const options = '### Set the variable\nexport KEY=1\n### Restart\nnpm run dev'
  assert.deepEqual(fixesOf('help', problem, '**Solutions**:', options, '## Other\nText.'), [
    ['Error: the key is required', `**Solutions**:\n${options}`],
  ])
  assert.deepEqual(fixesOf('help', problem, options), [['Error: the key is required', options]])
  assert.deepEqual(fixesOf('help', problem, 'Set it.', '### Old key', fenced('Error: the key is old'), 'Renew it.'), [
    ['Error: the key is required', 'Set it.'],
    ['Error: the key is old', 'Renew it.'],
  ])
})

test('a code block that was not closed does not turn the rest of the page inside out', () => {
  const lines = ['## Usage\n```sh\nzork', fenced('zork --all', 'sh'), '## Old\n`Error: zork is too old`\nUpdate it.']
  assert.deepEqual(fixesOf('help', ...lines), [['Error: zork is too old', '`Error: zork is too old`\nUpdate it.']])
})

test('each row of a table of error codes is a fix, unless the code is only a number', () => {
  const rows = [
    '| Code | Description | Solution |',
    '|-|-|-|',
    '| `ZK_100` | No layout | Install one |',
    '| 404 | No page | Go back |',
  ]
  assert.deepEqual(fixesOf('codes', ...rows), [['ZK_100: No layout', 'Install one']])
})

test('a message of the system is a fix under any heading', () => {
  for (const error of [
    'git@example.com: Permission denied (publickey).',
    'bash: pnpm: command not found',
    "src/a.ts(1,2): error TS2307: Cannot find module 'x'",
    'Exception in thread "main" java.lang.OutOfMemoryError',
  ]) {
    const items = itemsOfPage('setup', `## Tools\nYou may see:\n\`\`\`\n${error}\n\`\`\`\nRun the setup again.`)
    assert.deepEqual(
      items.map((item) => item.kind === 'fix' && item.error),
      [error],
    )
  }
})

test('a section that mentions an error leaves its other subsections in the note', () => {
  const page = '# Operations\nOn `Error: cannot find python`, install it.\n## Hosts\nThe primary is db1.'
  assert.deepEqual(itemsOfPage('ops', page)[0], {
    kind: 'note',
    title: 'Operations',
    text: '## Hosts\nThe primary is db1.',
  })
})

test('bold lines that name problems divide a section, so that no error gets the advice for another', () => {
  const page = [
    '## Troubleshooting',
    '**Error: `zork: command not found`**\nInstall it.',
    '**Issue: slow start**\nWait.',
    `**Permission denied:**\n${fenced('Error: the key is not readable')}\nRun chmod.`,
  ]
  assert.deepEqual(fixesOf('help', ...page), [
    ['zork: command not found', 'Install it.'],
    ['Error: the key is not readable', 'Run chmod.'],
  ])
  const labelled = ['a', 'b'].map((name) => `**Error**: \`${name}: command not found\`\n**Fix**: get ${name}`)
  assert.deepEqual(fixesOf('help', '## Tools', ...labelled), [
    ['a: command not found', '**Fix**: get a'],
    ['b: command not found', '**Fix**: get b'],
  ])
  const advice = '**Problem: the key is old**\n**If the renewal failed:**\nAsk us.'
  assert.deepEqual(fixesOf('help', '## Key', fenced('Error: the key is invalid'), advice), [
    ['Error: the key is invalid', advice],
  ])
})

test('the checks and the mitigation of a runbook belong to its fix', () => {
  const advice = '## Impact\nNo uploads.\n## Possible checks\nRun df.\n## Mitigation\nFree some space.'
  const error = 'Error: the disk is full'
  assert.deepEqual(fixesOf('disk', '# Full disk', fenced(error), advice), [[error, advice]])
  const rest = '## Source\nA ticket.\n## Fix option 1: clean up\nFree some space.'
  assert.deepEqual(fixesOf('disk', '# Full disk\n## Error', fenced(error), rest), [[error, rest]])
})

test('an error in an introduction, a procedure, a reference or a changelog is no fix', () => {
  const error = 'Error: the key is invalid'
  for (const [name, text] of [
    ['key', `## Overview\n${fenced(error)}\nIt happens often.\n## Detailed steps\nRenew it.`],
    ['setup', `## Replicas\n${'Copy the data. '.repeat(30)}\n${fenced(error)}\nThen start it.`],
    ['api', `## \`login\`\nReturns a token, or:\n- \`${error}\``],
    ['CHANGELOG', `## 1.2.0\nNo more \`${error}\`.`],
    ['troubleshooting', `## Logs\n${fenced('tail -f failed.log', 'sh')}\nRead them.`],
  ] as const)
    assert.deepEqual(fixesOf(name, text), [], text)
})

const KEY = 'Error: the key is invalid'
const MIRROR = 'fatal: could not read from the mirror'
const errorsOf = (...page: string[]): unknown => fixesOf('help', ...page).map(([error]) => error)

test('a description or summary with advice is a fix', () => {
  const key = `## Key\n### Description\n${fenced(KEY)}\nRenew it.`
  const mirror = `## Mirror\n### Summary\n${fenced(MIRROR)}\n### Fix\nJoin the VPN.\n### Links\nNone.`
  assert.deepEqual(errorsOf(key, mirror), [KEY, MIRROR])
})

test('on a troubleshooting page, an error in a list or after a long text is a fix', () => {
  const list = `## Deploy\n- If you see \`${KEY}\`, renew it.`
  const long = `## Clone\n${'Copy the data. '.repeat(30)}\n${fenced(MIRROR)}\nJoin the VPN.`
  assert.deepEqual(errorsOf('# Troubleshooting', list, long), [KEY, MIRROR])
})

test('a word in capitals after a dash is part of a message, not an option', () => {
  const error = '-DENIED Redis is running in protected mode'
  assert.deepEqual(errorsOf('# Troubleshooting', `## Cache\n${fenced(error)}\nSet a password.`), [error])
})

test('a message that is labelled as an error needs no word for a failure', () => {
  const error = 'vault: token cache is locked'
  assert.deepEqual(errorsOf(`## Error: \`${error}\`\nWait.`, '## Error: `make clean`\nWait.'), [error])
})

test('a bold warning or condition stays in the advice', () => {
  for (const line of ['Do not run this if the backup failed', 'If the check failed:', 'Note: you cannot undo it']) {
    const advice = `Check it.\n**${line}**\nReset it.`
    assert.deepEqual(fixesOf('help', '## Errors', `**\`${KEY}\`**`, advice, `**Error: \`${MIRROR}\`**\nWait.`), [
      [KEY, advice],
      [MIRROR, 'Wait.'],
    ])
  }
})

test('errors in a row share the advice below them', () => {
  for (const errors of [`**Error**: \`${KEY}\`\n**Error**: \`${MIRROR}\``, `**\`${KEY}\`**\nor\n**\`${MIRROR}\`**`])
    assert.deepEqual(fixesOf('help', `## Key errors\n${errors}\nRenew it.`), [[KEY, `${errors}\nRenew it.`]])
})

test('the heading of another problem is no part of the one before', () => {
  for (const heading of ['Mirror', 'Fix the mirror', 'Checks fail', 'Error (mirror)']) {
    const page = `# Errors\n## Symptom\n${fenced(KEY)}\n## Cause\nIt is old.\n## ${heading}\n${fenced(MIRROR)}\n## Fix\nWait.`
    assert.deepEqual(errorsOf(page), [KEY, MIRROR], heading)
  }
})

test('an empty code block does not hide the error in the heading', () => {
  assert.deepEqual(errorsOf(`## \`${KEY}\`\nError:\n${fenced('')}\nSolution: Renew it.`), [KEY])
})

test('each error that is listed with another gets the advice', () => {
  const [a, b] = ['SeedError: fixture tenant missing', 'QueueError: channel closed by broker']
  const pages = [
    `## Seed errors\n${fenced(a)}\n\nor\n\n${fenced(b)}\nRenew it.`,
    `## Seed errors\n${fenced(`${a}\nor\n${b}`)}\nRenew it.`,
    `## Seed errors\nYou see one of these:\n${fenced(`${a}\n${b}`)}\nRenew it.`,
    `## Seed errors\nYou see one of these:\n${fenced(`${a}\n\n${b}`)}\nRenew it.`,
    `## Seed errors\n- \`${a}\`\n- \`${b}\`\n\nRenew it.`,
    `## Seed errors\n> ${a}\n\n> ${b}\n\nRenew it.`,
    `## Seed errors\nIf you get \`${a}\` or \`${b}\`, renew it.`,
    `## \`${a}\` or \`${b}\`\nRenew it.`,
    `| Error | Fix |\n|---|---|\n| \`${a}\`<br>\`${b}\` | Renew it. |`,
  ]
  for (const page of pages) {
    const fixes = itemsOfPage('help', page).filter((item) => item.kind === 'fix')
    assert.deepEqual(
      fixes.map(({ action, error }) => [error, /renew it\.$/i.test(action)]),
      [
        [a, true],
        [b, true],
      ],
      page,
    )
    assert.notEqual(fixes[0]?.title, fixes[1]?.title)
  }
})

test('a command below an error, or an error with advice of its own, is not a further error', () => {
  const command = fenced('pool reset --failed jobs now', 'sh')
  assert.deepEqual(fixesOf('help', `## Key errors\n${fenced(KEY)}\n${command}`), [[KEY, command]])
  for (const next of [
    '# Error: means that the lock is stale\npool reset',
    'Error: Process completed with exit code 1.',
  ])
    assert.deepEqual(errorsOf(`## Key errors\n${fenced(KEY)}\n${fenced(next)}\nRenew it.`), [KEY])
  assert.deepEqual(errorsOf(`## Key errors\n- \`${KEY}\`: renew it\n- \`${MIRROR}\`: wait`), [KEY])
})

test('an error of several lines stays whole', () => {
  const errors = (lead: string, ...blocks: string[]) =>
    errorsOf(`## Build errors\n${lead}\n${blocks.map((one) => fenced(one)).join('\n')}\nRenew it.`)
  const pip = 'ERROR: Could not find a version of zork\nERROR: No matching distribution found for zork'
  const npm = 'npm ERR! code E404\nnpm ERR! 404 Not Found'
  const trace = 'SeedError: tenant missing\n    at seed (seed.js:1:1)\nTypeError: tenant is null'
  const make = 'a.c:1: error: zork is undeclared\nmake: *** [a.o] Error 1'
  assert.deepEqual(errors('You see:', pip), [pip])
  for (const whole of [npm, trace, make]) assert.deepEqual(errors('One of these steps fails:', whole), [whole])
  assert.deepEqual(errors('You see one of these:', pip, npm), [pip, npm])
  assert.deepEqual(errors('You see one of these:', `${pip}\n\n${npm}`), [pip, npm])
})
