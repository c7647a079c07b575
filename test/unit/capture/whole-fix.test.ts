import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync } from 'node:fs'
import { homedir, tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { hasFailed, isEditOf } from '../../../src/capture/applied.ts'
import { causeOf, changesOf } from '../../../src/capture/cause.ts'
import { fixOf } from '../../../src/capture/fix.ts'
import { Failures } from '../../../src/capture/failures.ts'
import { bareCommand } from '../../../src/capture/shell-line.ts'
import { publicLines } from '../../../src/capture/public-lines.ts'
import { isCheck, resolveCommandLinks } from '../../../src/capture/steps.ts'
import { pastFixes } from '../../../src/capture/transcripts.ts'
import { itemId } from '../../../src/common/index.ts'
import { type FileChange, parseDiff } from '../../../src/repository/diffs.ts'

/* A captured fix is complete and works in another clone, or it is not shared. */

const ROOT = join(homedir(), 'my work', 'shop')
const DURING_STEPS = 1_500
const START = { from: 0, to: 0 }
const BROKEN = { root: ROOT, problem: 'broken', output: 'broken' }

/** Returns the action that others see after these lines and edits; `private` for a patch. */
function actionAfter(lines: readonly string[], changes: readonly FileChange[] = []): string | undefined {
  const failures = new Failures()
  const ran = { command: 'make', cwd: ROOT, session: 'a' }
  const { failure } = failures.failed(ran, START, BROKEN)
  for (const command of lines)
    failures.stepped(bareCommand({ command, cwd: ROOT }), { from: 1_000, to: 2_000, session: 'a' })
  const { edits, steps } = changesOf(failure, changes)
  const cause = causeOf(edits, steps, 'broken')
  const fix = typeof cause === 'object' ? fixOf(cause, { command: 'make', output: 'broken' }) : undefined
  return fix?.patch === undefined ? fix?.action : 'private'
}

const edit = (file: string, removed: readonly string[], added: readonly string[], at = 500): FileChange => ({
  file,
  added,
  removed,
  patch: '',
  at,
})

test('an error is the same again with another address, time or request, but not with another number', () => {
  const ran = { command: 'make', cwd: ROOT }
  for (const [problem, next, isSame] of [
    ['no price in <Cart at 0x7f2266e36d88>', 'no price in <Cart at 0x7fbd1d020828>', true],
    ['expired at 2026-05-01T10:00:01.5Z', 'expired at 2026-05-01T10:02:17.25Z', true],
    ['denied (Request ID: 4f2a9c1b-77)', 'denied (Request ID: 9be01c3d-12)', true],
    ['failed with 0xc000007b', 'failed with 0xc0000005', false],
    ['cannot reach port 5432', 'cannot reach port 6379', false],
  ] as const) {
    const failures = new Failures()
    failures.failed(ran, START, { ...BROKEN, problem })
    assert.equal('tried' in failures.failed(ran, START, { ...BROKEN, problem: next }), isSame, next)
  }
})

test('a shared setting names the path of its file, and comes before the command that reads it', () => {
  const library = edit('tools/Makefile', [], ['LDLIBS = -lm'])
  assert.equal(actionAfter([], [library]), 'Add `LDLIBS = -lm` in tools/Makefile.')
  assert.equal(actionAfter([], [{ ...library, file: '/srv/other/Makefile' }]), 'private')
  assert.equal(
    actionAfter(['bundle install'], [edit('Gemfile', [], ['gem "csv"'])]),
    'Add `gem "csv"` in Gemfile. Run `bundle install`.',
  )
})

test('a fix is not shared without the settings that it removed', () => {
  const [strict, library] = [['CFLAGS += -Werror', 'CFLAGS += -Wall'], ['LDLIBS = -lm']]
  assert.equal(actionAfter([], [edit('Makefile', strict, library)]), 'private')
  assert.equal(actionAfter([], [edit('Makefile', strict, []), edit('tools/Makefile', [], library)]), 'private')
  assert.equal(
    actionAfter([], [edit('requirements.txt', ['nose', 'six==1.0'], ['pytest', 'six==1.2'])]),
    'Add `pytest` in requirements.txt instead of `nose` and `six==1.2` in requirements.txt instead of `six==1.0`.',
  )
})

test('a command that prepares the data of tests is a step', () => {
  for (const line of ['unzip tests/data.zip', 'python manage.py loaddata fixtures/test-data.json', 'createdb test'])
    assert.equal(actionAfter([line]), `Run \`${line}\`.`)
})

test('nothing is kept after a change that the fix would lack', () => {
  for (const line of [
    'rm Gemfile.lock',
    'rm -rf vendor',
    'sed -i s/a/b/ web/node_modules/x/index.js',
    'sed -i s/a/b/ $PWD/node_modules/x/index.js',
    'rm -rf ~/.m2/repository/com/acme',
    'echo "region: eu" >> ~/.shop.yml',
    'echo "127.0.0.1 db" | sudo tee -a /etc/hosts',
    'sed -i s/src/lib/ composer.json && composer dump-autoload',
    'cp .env.example .env && sed -i s/changeme/hunter/ .env',
    'cd ../library && make',
  ])
    assert.equal(actionAfter([line, 'make schema']), undefined, line)
  assert.equal(
    actionAfter(['rm out/CMakeCache.txt', 'cmake -B out']),
    'Run `rm out/CMakeCache.txt`, then `cmake -B out`.',
  )
})

test('probes, scratch files and edits of the project are not steps', () => {
  for (const line of [
    "find . -exec sed -i s/a/b/ {} + -not -path './node_modules/*'",
    'composer diagnose',
    'bundle outdated',
    'micromamba env list',
    'conda search numpy',
    'rustup target list --installed',
    'cmake -LA build',
    "Rscript -e '.libPaths()'",
    'rm try.py',
    'for f in a b; do sed -i s/a/b/ $f; done',
    'sed -i s/a/b/ a.c && cat a.c',
    'cd ../library && git log',
  ])
    assert.equal(actionAfter([line, 'make schema']), 'Run `make schema`.', line)
  assert.match(actionAfter(["Rscript -e 'library(renv); install.packages(1)'"]) ?? '', /install\.packages/)
})

test('places in a home folder and logins of registries are not shared', () => {
  for (const line of [
    `cmake -B build -DTiny_DIR=${homedir()}/opt/tiny`,
    'cp $HOME/Downloads/site.mk .',
    'composer config http-basic.repo.example.org ana hunter',
    'bundle config set gems.example.org ana:hunter',
  ])
    assert.deepEqual([actionAfter([line]), isCheck(line)], [undefined, false], line)
  for (const line of ['~/.cargo/bin/cargo update', '~/go/bin/stringer', 'bundle config set build.pg --with-pg'])
    assert.equal(actionAfter([line]), `Run \`${line}\`.`)
  for (const folder of [String.raw`~/my\ work/shop`, '"$HOME/my work/shop"'])
    assert.equal(actionAfter([`cd ${folder} && make schema`]), 'Run `make schema`.', folder)
})

test('a step with a password that has no name, or with the text of a record, is not shared', () => {
  for (const line of [
    './manage create-user admin Zebra9x7Qp',
    "./seed -u admin -p 'Summer&Rain26'",
    `sqlite3 shop.db "INSERT INTO customers VALUES (1, 'Ann Acme')"`,
    `psql -c "update customers set phone = '555 0100'"`,
    `curl -X POST localhost:3000/customers -d '{"name": "Ann Acme"}'`,
  ])
    assert.deepEqual([actionAfter([line]), isCheck(line)], [undefined, false], line)
  for (const line of [
    'pip install PyQt5Qt5',
    'go get golang.org/x/sys@v0.0.0-20220715151400-c0bba94af5f8',
    'psql -c "UPDATE databasechangeloglock SET locked = false WHERE id = 1"',
    `curl -X PUT localhost:9200/_settings -d '{"number_of_replicas": 0}'`,
  ])
    assert.equal(actionAfter([line]), `Run \`${line}\`.`)
})

test('a command that reaches its project through a symbolic link counts for the real folder', (t) => {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'capture-')))
  t.after(() => rmSync(folder, { recursive: true, force: true }))
  const [real, link] = [join(folder, 'shop'), join(folder, 'current')]
  mkdirSync(real)
  symlinkSync(real, link)
  assert.deepEqual(resolveCommandLinks({ command: `sh ${link}/gen.sh`, cwd: link }), {
    command: 'sh ./gen.sh',
    cwd: real,
  })
})

test('a folder that a link leads out of the project still belongs to the project', (t) => {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'capture-')))
  t.after(() => rmSync(folder, { recursive: true, force: true }))
  for (const one of ['shop/.git', 'library']) mkdirSync(join(folder, one), { recursive: true })
  const line = { command: 'make', cwd: join(folder, 'shop', 'vendor') }
  symlinkSync(join(folder, 'library'), line.cwd)
  assert.deepEqual(resolveCommandLinks(line), line)
})

test('experiments and their removal do not cost the fix', () => {
  for (const line of [
    'rm -f test_output.json screenshot.png "/tmp/a.db" $TMPDIR/a',
    'rm -rfv tmp_test/ scratch',
    "cat > t.py <<'EOF'\nprint(1)\nEOF\npython3 t.py && rm t.py",
    'mkdir -p src/util && echo "export {}" > src/util/a.ts',
    `sed -i "s|from '../a'|from '~/a'|" b.ts`,
    'sed -i s/a/b/ a.py && python a.py',
    'cat ~/.npmrc > /tmp/npmrc.txt',
  ])
    assert.equal(actionAfter([line, 'make schema']), 'Run `make schema`.', line)
  for (const line of ['rm test.db', 'rm tmp/pids/server.pid', 'echo six > a.txt && pip install -r a.txt'])
    assert.equal(actionAfter([line, 'make schema']), undefined, line)
})

test('a step in the temporary folder is left out', () => {
  const failures = new Failures()
  const ran = { command: 'make', cwd: '/srv/shop', session: 'a' }
  const { failure } = failures.failed(ran, START, { ...BROKEN, root: ran.cwd })
  failures.stepped({ command: 'npm init -y', cwd: '/tmp/try' }, { from: 1, to: 2, session: 'a' })
  assert.deepEqual(failure.steps, [])
})

test('steps that resemble probes, logins or personal paths are kept', () => {
  for (const line of [
    "Rscript -e 'library(renv); renv::restore()'",
    'git worktree repair',
    'bundle config set --local path.system true',
    'npm install vim sd-notify && echo done',
  ])
    assert.equal(actionAfter([line]), `Run \`${line}\`.`)
  assert.equal(actionAfter(['sh "$HOME/my work/shop/gen.sh"']), 'Run `sh "./gen.sh"`.')
})

test('a text that a command writes into a file is shared neither as a step nor as the check', () => {
  for (const writing of [
    'sed -i s/changeme/hunter/ .env',
    "sed -E -e 's/changeme/hunter/' -i.bak .env",
    'sudo gsed --in-place s/changeme/hunter/ .env',
    'perl -p -i -e s/changeme/hunter/ .env',
    'sd changeme hunter .env',
    "vim -c '%s/changeme/hunter/' -c wq .env",
    'dotenv set DB hunter',
    `awk -i inplace '{sub(/changeme/,"hunter")}1' .env`,
    'echo DB=hunter >> .env',
    'echo DB=hunter | tee -a .env',
    `yq -i '.pw = "hunter"' config.yml`,
  ]) {
    const line = `cp .env.example .env && ${writing}`
    assert.deepEqual([actionAfter([line]), isCheck(`${line} && make`)], [undefined, false], line)
  }
})

test('the path of a file outside the project is not shared', () => {
  for (const file of ['../acme/Makefile', 'C:/Users/ana/acme/Makefile'])
    assert.equal(actionAfter([], [edit(file, [], ['LDLIBS = -lm'])]), 'private', file)
})

test('a past session with a step in another project has no fix', () => {
  const ran = (command: string, output = '') => ({ command, cwd: ROOT, output, hasFailed: output !== '', at: 0 })
  const fixesAfter = (step: string): number =>
    pastFixes([ran('make', 'Error: broken'), ran(step), ran('make schema'), ran('make')]).length
  assert.deepEqual(['cd ../library && git log', 'cd ../library && make install'].map(fixesAfter), [1, 0])
})

test('a known fix that still runs in the background has not failed', () => {
  const shown = { receipt: 'r', item: 'k_a' as never, commands: ['npm ci'], hasEdit: false }
  const step = { command: 'npm ci', isRepeatable: true, from: 1, to: 2 }
  assert.equal(hasFailed(shown, [step]), true)
  assert.equal(hasFailed(shown, [{ ...step, isUnfinished: true }]), false)
})

test('a login to a registry of Yarn, Poetry or Cargo is not shared, and its address is', () => {
  for (const line of [
    'yarn config set npmAuthIdent ana:hunter',
    'poetry config pypi-token.shop hunter',
    'cargo login --registry shop hunter',
  ])
    assert.equal(actionAfter([line]), undefined, line)
  for (const line of ['npm config set @shop:registry https://npm.example.org', 'cargo login --registry shop'])
    assert.equal(actionAfter([line]), `Run \`${line}\`.`)
})

test('an edit is that of a known fix only if it has the same lines in the same file, and nothing else', () => {
  const diff = (file: string, lines: string): string => `diff --git a/${file} b/${file}\n@@ -1 +1 @@\n${lines}\n`
  const fix = { receipt: 'r_a', item: itemId('k_aaaaaaaaaaaaaaaa'), commands: [], hasEdit: true }
  const setting = { ...fix, action: 'Add `six==1.2` in requirements.txt instead of `six==1.0`.' }
  const patch = { ...fix, action: 'Change a.py as in the patch.', patch: diff('a.py', '-sum(a)\n+sum(a, b)') }
  for (const [known, file, lines, isSame] of [
    [setting, 'requirements.txt', '-six==1.1\n+six==1.2', true],
    [setting, 'requirements.txt', '-six==1.1\n+six==1.0', false],
    [setting, 'requirements.txt', '+six==1.2\n+pytest', false],
    [setting, 'requirements.txt', '-six==1.1\n-nose\n+six==1.2', false],
    [setting, 'setup.cfg', '+six==1.2', false],
    [{ ...setting, commands: ['pip install -r requirements.txt'] }, 'requirements.txt', '+six==1.2', false],
    [{ ...fix, action: 'Do not use `a=0` in tox.ini.' }, 'tox.ini', '+a=0', false],
    [{ ...fix, action: 'Add `import os`.' }, 'a.py', '+import os', true],
    [{ ...fix, action: 'Add `import os`.' }, 'a.py', '-assert broken()\n+import os', false],
    [patch, 'a.py', '-  sum(a)\r\n+  sum(a,b)\r', true],
    [patch, 'b.py', '-sum(a)\n+sum(a, b)', false],
    [patch, 'a.py', '-sum(a)\n+sum(b)', false],
    [patch, 'a.py', '+sum(a)\n-sum(a, b)', false],
  ] as const) {
    const edits = parseDiff(diff(file, lines))
    const cause = { files: [file], places: [], patch: diff(file, lines), lines: publicLines(edits), steps: [] }
    assert.equal(isEditOf(known, cause), isSame, lines)
    assert.equal(isEditOf(known, { ...cause, steps: ['make clean'] }), false)
  }
})

const script = (name: string, before: string, after: string, at?: number): FileChange =>
  edit('package.json', [`"${name}": "${before}",`], [`"${name}": "${after}",`], at)

test('nothing is kept after an edit that makes a check do less', () => {
  for (const change of [
    edit('pytest.ini', ['testpaths = tests'], ['testpaths = tests/unit']),
    script('test', 'vitest run', 'vitest run a.test.js'),
    script('lint', 'eslint . --max-warnings 0', 'eslint . --max-warnings 100'),
    script('build', 'tsc && vite build', 'vite build'),
    edit('vitest.config.js', [], ["exclude: ['src/cart.test.js'],"]),
    edit('tsconfig.json', [], ['"noCheck": true,']),
    edit('tsconfig.json', ['"noUnusedLocals": true,'], ['"noUnusedLocals": false,']),
    edit('next.config.js', [], ['ignoreBuildErrors: true,']),
    edit('a.ts', [], ['// @ts-nocheck']),
    edit('a.js', [], ['/* eslint-disable */']),
    edit('eslint.config.js', [], ["'no-unused-vars': 'off',"]),
    edit('.eslintrc.json', ['"eqeqeq": "error",'], ['"eqeqeq": ["warn", "smart"],']),
    edit('a.py', ['import os'], ['import os  # noqa: F401']),
    edit('a.rs', [], ['#[allow(dead_code)]']),
    edit('__snapshots__/a.test.js.snap', ['1'], ['2']),
    { ...edit('a.test.js', ["test('a', run)"], []), patch: 'diff\ndeleted file mode 100644\n' },
    edit('site.yml', [], ['ignore_errors: true']),
    edit('site.yml', [], ['failed_when: false']),
    edit('main.tf', ['prevent_destroy = true'], ['prevent_destroy = false']),
  ])
    assert.equal(actionAfter([], [change]), undefined, change.added[0])
  const narrowed = script('test', 'jest', 'jest a', DURING_STEPS)
  assert.equal(actionAfter(['npm pkg set scripts.test="jest a"'], [narrowed]), undefined)
})

test('an edit that configures a check, or lets it find its tests, is kept', () => {
  for (const change of [
    script('test', 'vitest run', 'vitest run --environment jsdom'),
    script('test', 'node --test test', 'node --test'),
    script('build', 'vite build', 'vite build --base ./'),
    script('lint', 'eslint .', 'eslint .'),
    edit('vite.config.js', [], ["logLevel: 'warn',"]),
    edit('tsconfig.json', [], ['"exclude": ["**/*.test.ts"],']),
  ])
    assert.notEqual(actionAfter([], [change, edit('a.js', ['a'], ['b'])]), undefined, change.added[0])
  const paths = edit('pytest.ini', ['testpaths = test'], ['testpaths = tests'])
  assert.equal(typeof causeOf([paths], [], 'no tests ran in 0.01s'), 'object')
})

test('a step that provisions, chooses a target or turns a protection off is not shared', () => {
  for (const line of [
    'ansible-playbook -i prod site.yml',
    'tofu apply plan.out',
    'tofu workspace new prod',
    'kubectl config use-context prod',
    'terraform init -migrate-state -force-copy',
    'npm config set strict-ssl false',
    'git config http.sslVerify false',
    'pnpm config set dangerouslyAllowAllBuilds true',
  ])
    assert.equal(actionAfter([line, 'make schema']), undefined, line)
  for (const line of ['tofu init -upgrade', 'helm dependency build chart', 'kubectl apply -f crds.yaml'])
    assert.equal(actionAfter([line]), `Run \`${line}\`.`)
})

test('a command that changes infrastructure is not offered as the check of a fix', () => {
  const changing = ['tofu apply', 'ansible-playbook site.yml', 'helm upgrade a chart', 'kubectl -n a apply -f a.yaml']
  const reading = [
    'tofu plan',
    'ansible-playbook site.yml --syntax-check',
    'kubectl apply -f a.yaml --dry-run=client',
  ]
  assert.deepEqual([...changing, ...reading].filter(isCheck), reading)
})

test('a step whose secret was removed is not taken for an edit, and so left out of the fix', () => {
  assert.equal(actionAfter(['npm config set _authToken <secret> --location project', 'npm ci']), undefined)
})
