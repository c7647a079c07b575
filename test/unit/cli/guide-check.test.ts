import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { test, type TestContext } from 'node:test'
import { type Allowed, checkSteps, fittedText } from '../../../src/cli/guide-check.ts'
import { mapGuideFiles } from '../../../src/cli/guide-files.ts'

function project(t: TestContext, files: Readonly<Record<string, string>>): string {
  const folder = mkdtempSync(join(tmpdir(), 'project-'))
  t.after(() => rmSync(folder, { recursive: true }))
  execFileSync('git', ['init', '-q', folder])
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true })
    writeFileSync(join(folder, name), text)
  }
  return folder
}

/** Each check with its state and evidence, with and without permission to run commands. */
const CASES: readonly (readonly [run: string | undefined, allowed: Allowed, state: string, evidence: RegExp])[] = [
  ['grep -n express app.js', 'none', 'done', /^1:import express/],
  ['test -f app.js', 'none', 'done', /^exit code 0$/],
  ['grep -n helmet app.js', 'none', 'open', /^nothing found$/],
  ['grep -n express gone.js', 'none', 'failed', /No such file[\s\S]*exit code 2/],
  ['env | grep NO_SUCH_VARIABLE', 'none', 'open', /^nothing found$/],
  ['echo $0', 'none', 'done', /^\/bin\/sh$/],
  ['grep helmet app.js &>/dev/null', 'none', 'open', /^nothing found$/],
  ["grep express app.js &> /dev/null && echo '&>/dev/null;'", 'none', 'done', /^&>\/dev\/null;$/],
  // Dash would run `touch` in these two.
  [String.raw`echo $'\'; touch made #'`, 'none', 'unchecked', /^not run: add --allow writes$/],
  ['echo &>/dev/null touch made', 'none', 'unchecked', /^not run: add --allow writes$/],
  ['find . -name app.js $(echo -delete)', 'none', 'unchecked', /^not run: add --allow writes$/],
  [`x=-delete; find . -name "it's" "$x" -o -name "it's"`, 'none', 'unchecked', /^not run: add --allow writes$/],
  ['find . -name app.js -{delete,print}', 'none', 'unchecked', /^not run: add --allow writes$/],
  [`test -n "$(git grep --untracked -E 's{1,2}|$x')$HOME"`, 'none', 'done', /^exit code 0$/],
  ['node --test', 'none', 'unchecked', /^not run: add --allow writes$/],
  ['GIT_EXTERNAL_DIFF=./x git diff', 'none', 'unchecked', /^not run: add --allow writes$/],
  ['env "PAGER"=./x git log', 'none', 'unchecked', /^not run: add --allow writes$/],
  ['touch made && rm -r made', 'network', 'unchecked', /^not run: it may delete data$/],
  ['node -e "console.log(1); throw new Error(\'broken\')"', 'writes', 'failed', /Error: broken/],
  ['echo "password=hunter2hunter2"', 'none', 'done', /^(?!.*hunter2)/],
  // The shell would read the marks as redirections, and empty app.js.
  ['grep -q <email> app.js', 'writes', 'unchecked', /^not run: <email> stands for a value that was removed$/],
  [`grep -q '<host>' app.js || grep -q "<token>" app.js`, 'none', 'open', /^nothing found$/],
  [undefined, 'none', 'unchecked', /^it has no check$/],
]

test('a check distinguishes done, open and failed, and runs only allowed commands', async (t) => {
  const folder = project(t, { 'app.js': 'import express from "express"\n' })
  for (const [run, allowed, state, evidence] of CASES) {
    const step = { n: 1, id: 'a', do: 'x', ...(run === undefined ? {} : { verify: { run } }) }
    const [checked] = await checkSteps([step], { allowed, folder })
    assert.equal(checked?.state, state, `${run}: ${checked?.evidence}`)
    assert.match(checked.evidence, evidence)
  }
})

test("the output of a check is shown without the project's own secrets", async (t) => {
  const folder = project(t, { '.env': 'LEDGER_PASSWORD=Tr0ub4dor-horse9\n', log: 'Tr0ub4dor-horse9 was refused\n' })
  const [step] = await checkSteps([{ n: 1, id: 'a', do: 'log in', verify: { run: 'cat log' } }], {
    allowed: 'none',
    folder,
  })
  assert.equal(step?.evidence, '<secret> was refused')
})

test('outside a repository a git search explains what it needs', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'plain-'))
  t.after(() => rmSync(folder, { recursive: true }))
  const steps = [{ n: 1, id: 'a', do: 'x', verify: { run: 'git grep -n x' } }]
  const [checked] = await checkSteps(steps, { allowed: 'none', folder })
  assert.deepEqual([checked?.state, checked?.evidence.includes('git init')], ['unchecked', true])
})

test('outside a repository the searches of a guide run only if the user asks for them', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'plain-'))
  t.after(() => rmSync(folder, { recursive: true }))
  writeFileSync(join(folder, 'Dockerfile'), 'USER node\n')
  const steps = ['USER', 'CMD'].map((word, n) => ({
    n,
    id: word,
    do: word,
    verify: { run: `git grep --untracked -n ${word}` },
  }))
  const states = async (isAsked: boolean): Promise<string> =>
    (await checkSteps(steps, { allowed: 'none', folder, isAsked })).map(({ state }) => state).join()
  assert.deepEqual([await states(true), await states(false)], ['done,open', 'unchecked,unchecked'])
})

test('Ctrl-C ends a running check', (t) => {
  const folder = project(t, { 'check.sh': 'exec >pipe; kill -INT "$CALLER"; sleep 2; touch late' })
  const script = `
    import { checkSteps } from '${import.meta.resolve('../../../src/cli/guide-check.ts')}'
    process.env.CALLER = process.pid
    await checkSteps([{ n: 1, verify: { run: 'sh check.sh' } }], { allowed: 'writes', folder: '.' })`
  // `cat` ends only after the check.
  const line = 'mkfifo pipe; cat pipe & "$0" --input-type=module -e "$1"; echo $?; wait'
  const { stdout } = spawnSync('sh', ['-c', line, process.execPath, script], {
    cwd: folder,
    encoding: 'utf8',
    timeout: 30_000,
  })
  assert.deepEqual([stdout, existsSync(join(folder, 'late'))], ['130\n', false])
})

test('steps left when the time is over are unchecked', async (t) => {
  const steps = [1, 2].map((n) => ({ n, id: `s${n}`, do: 'x', verify: { run: 'sleep 60' } }))
  const checked = await checkSteps(steps, { allowed: 'none', folder: project(t, {}), msMax: 100 })
  assert.deepEqual(
    checked.map(({ evidence }) => evidence),
    ['no time left', 'no time left'],
  )
})

test('an agent is told to look at the steps that may be done, up to the first open one', () => {
  const steps = [
    { n: 1, state: 'done', evidence: 'src/mail.js:21:createTransport(url)' },
    { n: 2, state: 'unchecked' },
    { n: 3, state: 'done', evidence: 'exit code 0' },
    { n: 4, state: 'open' },
    { n: 5, state: 'done', evidence: 'src/token.js:3:subject' },
  ] as const
  assert.equal(
    fittedText(steps),
    'May be done in this project; look before you skip it: step 1 (src/mail.js:21), step 3.',
  )
  assert.equal(fittedText(steps.slice(3)), '')
})

test('files of a guide are found under their names in this project', async (t) => {
  const folder = project(t, {
    'package.json': '{}',
    'server/main.ts': 'export const app = Fastify()\n',
    'server/main.test.ts': 'Fastify()\n',
    'server/routers/users.ts': '',
    'tests/users.test.ts': '',
    'server/mail.ts': '',
    'docs/routes/mail.js': '',
    'static/log.js': '',
    'tests/auth.test.ts': '',
    'web/App.js': '',
    '.pre-commit-config.yaml': '',
  })
  execFileSync('git', ['config', 'color.ui', 'always'], { cwd: folder })
  const places = {
    'package.json': 'package.json',
    'src/server.js': 'server/main.ts',
    'src/App.tsx': 'web/App.js',
    'src/mail.js': 'server/mail.ts',
    'src/routes': 'server/routers',
    'test/users.test.js': 'tests/users.test.ts',
    'test/limit.test.js': 'new tests/limit.test.js',
    Dockerfile: 'new Dockerfile',
    'src/log.js': 'new server/log.js',
    // Another language, or only a similar name.
    'index.html': 'new index.html',
    'src/main.tsx': 'new server/main.tsx',
    'main.go': 'new main.go',
    'e2e/auth.setup.ts': 'new e2e/auth.setup.ts',
    '.storybook/main.ts': 'new .storybook/main.ts',
    '.sops.yaml': 'new .sops.yaml',
  }
  const place = await mapGuideFiles(folder, Object.keys(places))
  for (const [named, wanted] of Object.entries(places)) {
    const { here, isNew } = place(named)
    assert.equal(isNew ? `new ${here}` : here, wanted)
  }
})
