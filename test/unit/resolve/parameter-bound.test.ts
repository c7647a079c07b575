import assert from 'node:assert/strict'
import { test } from 'node:test'
import { itemId } from '../../../src/common/index.ts'
import type { Item } from '../../../src/knowledge/index.ts'
import { type Match, rank, sampleOf, toDocument, understand, scoreEach } from '../../../src/resolve/index.ts'

const provenance = { node: 'a', source: 'cli', at: 1 } as const
const learnt = (sample: string, action: string): Item => ({
  v: 1,
  kind: 'fix',
  title: 'x',
  error: { sample },
  solution: { action },
  provenance,
})

/** Returns the match for `text` when this is the only item. `met`: an error that it solved for someone. */
function asked(item: Item, text: string, met?: string): Match | undefined {
  const sample = met === undefined ? undefined : sampleOf(understand({ text: met }))
  const document = toDocument(item, itemId('k_aaaaaaaaaaaaaaaa'), 1, undefined, sample ? [sample] : [])
  const problem = understand({ text })
  const fingerprints = document.fingerprints.filter((one) => problem.query.fingerprints.includes(one))
  return rank(problem, [{ item: document.item, row: 1, fingerprints, score: 1, meta: document.meta }])[0]
}

test('reads the name of a missing command from every shell', () => {
  const names = [
    'bash: rg: command not found',
    'x.sh: line 3: rg: command not found',
    'sh: 1: rg: not found',
    'x.sh: 3: rg: not found',
    'zsh: command not found: rg',
    'fish: Unknown command: rg',
  ]
  for (const text of names) {
    const { primary } = understand({ text })
    assert.equal(primary?.message, "command not found: 'rg'", text)
    assert.deepEqual(
      primary.params.map(({ value }) => value),
      ['rg'],
    )
  }
})

test('a fix for one missing command is not a known fix for another', () => {
  const fix = learnt('bash: ripgrep: command not found', 'apt install ripgrep')
  assert.equal(asked(fix, 'zsh: command not found: ripgrep')?.band, 'known')
  const other = asked(fix, 'bash: fd: command not found')
  assert.notEqual(other?.band, 'known')
  if (other) assert.match(other.differs.join(), /fd instead of ripgrep/)
})

test('a fix that installs something is not a known fix for another missing command', () => {
  const fix = learnt('bash: rg: command not found', 'apt install ripgrep')
  assert.equal(asked(fix, 'zsh: command not found: rg')?.band, 'known')
  assert.notEqual(asked(fix, 'bash: fd: command not found')?.band, 'known')
})

test('a fix for one missing module is a known fix for it and a possible match for others', () => {
  const here = "Error: Cannot find module 'left-pad'\n    at x (/a/b.js:1:1)"
  const there = "Error: Cannot find module 'right-pad'\n    at y (/c/d.js:9:9)"
  assert.notEqual(asked(learnt(here, 'npm install left-pad'), there)?.band, 'known')
  assert.equal(asked(learnt(here, 'npm install left-pad'), here)?.band, 'known')
  assert.equal(asked(learnt(here, 'run npm ci: the lock file was changed'), there)?.band, 'similar')
})

test('a fix that solved its own error is not a known fix for another path', () => {
  const here = "Error: Cannot find module './prices.json'"
  const fix = learnt(here, 'python3 build.py')
  assert.equal(asked(fix, here, here)?.band, 'known')
  assert.equal(asked(fix, "Error: Cannot find module './conf.json'", here)?.band, 'similar')
})

test('ignores the suggestions that Python adds', () => {
  const fix = learnt(
    "ImportError: cannot import name 'escape' from 'jinja2'. Did you mean: 'unescape'?",
    'as it says',
  )
  assert.equal(asked(fix, "ImportError: cannot import name 'escape' from 'jinja2'")?.band, 'known')
})

test('searches a text of quiet lines by its words', () => {
  const { primary, query } = understand({
    text: '1:S 06 Jan 2023 03:15:20.402 * Connecting to MASTER 198.51.100.23:8886',
  })
  assert.equal(primary, null)
  assert.ok(query.terms.includes('master'))
})

test('explains how a fix was judged', () => {
  const item = learnt("Error: Cannot find module 'left-pad'\n    at x (/a/b.js:1:1)", 'npm install left-pad')
  const document = toDocument(item, itemId('k_aaaaaaaaaaaaaaaa'), 1)
  const reported = (text: string): ReturnType<typeof scoreEach>[number] | undefined => {
    const problem = understand({ text })
    const fingerprints = document.fingerprints.filter((one) => problem.query.fingerprints.includes(one))
    const score = text.includes('module') ? 1 : 0
    return scoreEach(problem, [{ item: document.item, row: 1, fingerprints, score, meta: document.meta }])[0]
  }
  const same = reported("Error: Cannot find module 'left-pad'\n    at y (/c/d.js:9:9)")
  assert.deepEqual([same?.capped, same?.band], [false, 'known'])
  const other = reported("Error: Cannot find module 'right-pad'\n    at y (/c/d.js:9:9)")
  assert.equal(other?.band, 'similar')
  const stranger = reported('error[E0382]: borrow of moved value: `x`')
  assert.equal(stranger?.band, null, 'below the limit, and reported all the same')
})

/** A shared error, and the same problem elsewhere. */
const SAME: readonly (readonly [string, string])[] = [
  ["Error: Cannot find module 'moment' from '/home/kim/web/src/app.js'", "from '/home/lee/shop/main.js'"],
  ["libc.so.6: version `GLIBC_2.38' not found (required by /home/kim/tool)", '(required by /home/lee/bin/other)'],
]
test('ignores paths in messages', () => {
  for (const [sample, end] of SAME) {
    const text = sample.replace(/(?:from|\(required by) .*$/, end)
    assert.equal(asked(learnt(sample, 'do as it says'), text)?.band, 'known', text)
  }
})

/** A shared error, and another problem with a similar text. */
const OTHER: readonly (readonly [string, string])[] = [
  ['TypeError: array.at is not a function', 'TypeError: array.flat is not a function'],
  ["cannot import name 'escape' from 'jinja2'", "cannot import name 'Markup' from 'jinja2'"],
  [
    'ERROR:  deadlock detected\nDETAIL:  Process 41 waits for ShareLock on transaction 7; blocked by process 42.',
    'ERROR:  deadlock detected\nDETAIL:  The replica cancelled its snapshot during recovery of tablespaces.',
  ],
  // The log of a server starts each line with time and process.
  [
    '2025-03-01 09:00:00.000 UTC [7] FATAL:  lock file exists\n2025-03-01 09:00:00.000 UTC [7] DETAIL:  Another postmaster runs in the data directory.',
    '2025-03-02 08:00:00.000 CET [9] FATAL:  lock file exists\n2025-03-02 08:00:00.000 CET [9] DETAIL:  The disk was mounted read-only, its journal needs a check.',
  ],
  ["Can't load plugin: airflow.hooks:mysql", "Can't load plugin: airflow.hooks:mysqll"],
]
test('the same message with another name or other details is another problem', () => {
  for (const [sample, text] of OTHER) {
    assert.equal(asked(learnt(sample, 'do as it says'), sample)?.band, 'known', sample)
    assert.equal(asked(learnt(sample, 'do as it says'), text)?.band, 'similar', text)
  }
})

test('a value that the fix names may be anywhere in the text', () => {
  const fix = learnt('error: could not find `protoc` for this build', 'apt install protobuf-compiler, or set PROTOC')
  const text = 'error: could not find the compiler for this build\n  install protoc, or set PROTOC'
  const reported = (said: string): boolean | undefined => {
    const document = toDocument(fix, itemId('k_aaaaaaaaaaaaaaaa'), 1)
    const candidate = { item: document.item, row: 1, fingerprints: [], score: 1, meta: document.meta }
    return scoreEach(understand({ text: said }), [candidate])[0]?.capped
  }
  assert.equal(reported(text), false)
  assert.equal(reported(text.replaceAll(/protoc/gi, 'flatc')), true)
})

test('the missing PHP extension decides, not the package that needs it', () => {
  const needs = (who: string, extension: string): string =>
    `  Problem 1\n    - ${who} requires ext-${extension} * -> it is missing from your system. Install or enable PHP's ${extension} extension.`
  const fix = learnt(needs('acme/captcha v1.1.9', 'gd'), 'apt install php-gd')
  assert.equal(asked(fix, needs('other/sheets 1.29.0', 'gd'))?.band, 'known')
  assert.notEqual(asked(fix, needs('acme/captcha v1.1.9', 'gmp'))?.band, 'known')
})

test('ignores generated names', () => {
  const revision = (id: string): string =>
    `sqlalchemy.exc.CommandError: Can't locate the revision identified by '${id}' in the versions folder`
  const fix = learnt(revision('7c3f90ab41de'), 'Delete the row of alembic_version, and stamp the head.')
  assert.equal(isCapped(fix, revision('a02d7e516bc4')), false)
  assert.equal(isCapped(fix, revision('main')), true)
})

test('the same message with other paths and versions is a known fix', () => {
  const watch = (path: string): string =>
    `Error: ENOSPC: System limit for number of file watchers reached, watch '${path}'\n    at FSWatcher.start (a.js:1:1)`
  const fix = learnt(watch('/home/ann/shop/src/cart'), 'sysctl fs.inotify.max_user_watches=524288')
  assert.equal(asked(fix, watch('/srv/ci/4711/web/pages'))?.band, 'known')
  const old = (program: string, version: string): string =>
    `${program}: /lib/libc.so.6: version \`GLIBC_${version}' not found (required by ${program})`
  const build = learnt(old('./shop', '2.34'), 'Use the static build.')
  assert.equal(asked(build, old('./desk', '2.32'))?.band, 'known')
})

/** Returns whether the only item is shown as merely similar. */
function isCapped(item: Item, text: string): boolean | undefined {
  const document = toDocument(item, itemId('k_aaaaaaaaaaaaaaaa'), 1)
  return scoreEach(understand({ text }), [{ ...document, fingerprints: [], score: 1 }])[0]?.capped
}

test('a message that begins alike and gives another reason is a possible match at most', () => {
  const refused = (reason: string): string => `ERROR: the script cannot be loaded because ${reason}`
  const fix = learnt(refused('running scripts is disabled here'), 'Set-ExecutionPolicy RemoteSigned')
  assert.equal(isCapped(fix, refused('running scripts is disabled here')), false)
  assert.equal(isCapped(fix, refused('its publisher signature has expired')), true)
})

test('advice to install again is not specific to a name', () => {
  const missing = (name: string): string => `Error: ${name} was not found. npm has a bug, see its page`
  const again = learnt(missing("'@acme/linux'"), 'Delete node_modules and run npm install again.')
  assert.equal(isCapped(again, "Error: the optional package was not found. npm has a bug, see '@acme/mac'"), false)
})

test('a fix that throws a generated file away is not known for a file that someone wrote', () => {
  const overwritten =
    'error: Your local changes to the following files would be overwritten by checkout:\n\t%\nAborting'
  const conflict = 'CONFLICT (content): Merge conflict in %'
  const damaged = 'error: error reading %; zip END header not found'
  const rows = [
    [overwritten, 'Discard the change.', 'poetry.lock', 'api/poetry.lock', 'src/cart.py'],
    [conflict, 'Regenerate it with npm install.', 'package-lock.json', 'web/package-lock.json', 'tsconfig.json'],
    [damaged, 'Delete it; Maven fetches it again.', '/ci/.m2/junit.jar', '/srv/.m2/guava.jar', 'lib/billing.jar'],
  ] as const
  for (const [text, action, own, generated, written] of rows) {
    const band = (fix: string, file: string): string | undefined =>
      asked({ ...learnt(text.replace('%', own), fix), title: text.slice(0, 20) }, text.replace('%', file))?.band
    assert.equal(band(action, generated), 'known', generated)
    assert.equal(band(action, written), 'similar', written)
    assert.equal(band('Remove the stray lines.', written), 'known', written)
  }
})

test('the reason why a Go type does not implement an interface decides, in old and new wording', () => {
  const line = './a.go:6:12: cannot use pg{} (value of type pg) as'
  const reason = 'pg does not implement Store'
  const template = (text: string): string | undefined => understand({ text }).primary?.template
  const pointer = template(`${line} Store value in argument to f: ${reason} (method Save has pointer receiver)`)
  const old = `${line} type Store in argument to f:\n\t${reason}`
  assert.equal(template(`${old} (Save method has pointer receiver)`), pointer)
  assert.notEqual(template(`${old} (missing Save method)`), pointer)
})

test('a fix for one undefined function of jq is not known for another', () => {
  const error = (name: string): string =>
    `jq: error: ${name}/0 is not defined at <top-level>, line 1:\njq: 1 compile error`
  const fix = learnt(error('toarray'), 'Upgrade jq.')
  assert.equal(asked(fix, error('toarray'))?.band, 'known')
  assert.deepEqual(asked(fix, error('b'))?.differs, ['name b/0 instead of toarray/0'])
  assert.equal(asked(fix, error('b'))?.band, 'similar')
})

test('a fix that deletes something is known whatever hidden folders lie on the way', () => {
  const damaged = 'error: error reading %; zip END header not found'
  const overwritten = 'error: Your local changes to the following files would be overwritten by checkout:\n\t%'
  const rows = [
    [damaged, 'Delete the installed packages.', '/a/node_modules/.pnpm/x/a.jar', '/b/node_modules/x/a.jar'],
    [damaged, 'Delete the environment.', '/a/.venv/lib/site-packages/a.jar', '/b/env/lib/site-packages/a.jar'],
    [damaged, 'Delete the environment.', '/a/.local/lib/dist-packages/a.jar', '/b/env/lib/dist-packages/a.jar'],
    [damaged, 'Delete the output and build again.', '/a/.jenkins/workspace/target/a.jar', '/b/target/a.jar'],
    [overwritten, 'Commit, stash or discard the changes.', 'yarn.lock', 'src/cart.py'],
  ] as const
  for (const [text, action, own, other] of rows) {
    const fix = { ...learnt(text.replace('%', own), action), title: text.slice(0, 20) }
    assert.equal(asked(fix, text.replace('%', other))?.band, 'known', own)
  }
})

test('a Go package named "missing" is not read as a missing method', () => {
  const text =
    './a.go:6:12: cannot use p (variable of type *missing.I) as I value in assignment: ' +
    '*missing.I does not implement I (type *missing.I is pointer to interface, not interface)'
  assert.equal(understand({ text }).primary?.template, 'cannot use <q> as <q> value')
})

test('a fix that discards a lockfile instead of stashing it is not known for a source file', () => {
  const text = 'error: Your local changes to the following files would be overwritten by checkout:\n\t'
  const fix = { ...learnt(`${text}yarn.lock`, 'Do not stash it. Discard the changes.'), title: text.slice(0, 20) }
  assert.equal(asked(fix, `${text}src/cart.py`)?.band, 'similar')
})

test('a fix that names a shared library without its version is known only for that library', () => {
  const error = (file: string): string =>
    `ImportError: ${file}: cannot enable executable stack as shared object requires`
  const item = learnt(error('/opt/lib/libscan.so.2.1'), 'Rebuild libscan.')
  assert.equal(asked(item, error('/opt/lib/libscan.so.3'))?.band, 'known')
  assert.equal(asked(item, error('/opt/lib/libplot.so.2.1'))?.band, 'similar')
})

test('a fix that has the words of a quoted phrase is known only for that phrase', () => {
  const error = (name: string): string =>
    `java.lang.reflect.InaccessibleObjectException: Unable to make field private int ${name}.Entry.size accessible: module java.base does not "opens ${name}" to unnamed module @1a2b3c4d`
  const item = learnt(error('java.util'), 'Pass --add-opens java.base/java.util=ALL-UNNAMED.')
  assert.equal(asked(item, error('java.util'))?.band, 'known')
  assert.equal(asked(item, error('java.text'))?.band, 'similar')
})

test('the cause below a message of ChromeDriver tells two problems apart', () => {
  const error = (cause: string): string =>
    `org.openqa.selenium.SessionNotCreatedException: session not created\nfrom ${cause}`
  const item = learnt(error('timeout: the renderer sent nothing'), 'Give the browser more memory.')
  assert.equal(asked(item, error('timeout: the renderer sent nothing'))?.band, 'known')
  assert.notEqual(asked(item, error('unknown error: the profile is damaged'))?.band, 'known')
})

test('a full timestamp of Logrus is no part of the message', () => {
  const { primary } = understand({ text: 'ERRO[2026-01-02T03:04:05+01:00] the ledger is locked' })
  assert.equal(primary?.message, 'the ledger is locked')
})

test('a sentence that starts with "from" is no cause', () => {
  const text = "ModuleNotFoundError: No module named 'yaml'\nfrom my terminal: python runs inside conda"
  assert.equal(understand({ text }).primary?.message, "No module named 'yaml'")
})

test('a crash of Chrome is the same problem with and without the step that noticed it', () => {
  const crash =
    'selenium.common.exceptions.WebDriverException: Message: unknown error: session deleted because of page crash'
  const item = learnt(
    `${crash}\nfrom unknown error: cannot determine loading status\nfrom tab crashed`,
    'Enlarge /dev/shm.',
  )
  assert.equal(asked(item, `${crash}\nfrom tab crashed`)?.band, 'known')
})
