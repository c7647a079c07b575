import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Failures } from '../../../src/capture/failures.ts'
import { isCheck, isEditing, stepsIn } from '../../../src/capture/steps.ts'

const isStepFor = (problem: string, command: string, failed = 'make'): boolean =>
  stepsIn(
    { problem, ran: { command: failed, cwd: '/shop' }, root: '/shop' },
    { command, cwd: '/shop' },
    { from: 0, to: 1 },
  ).some(({ isChance, isRepeatable }) => isRepeatable && !isChance)
const isStep = (command: string): boolean => isStepFor('', command)

test('read-only probes are not steps of a fix, but their writing relatives are', () => {
  const probes = [
    'pkg-config --modversion openssl',
    'ldconfig -p | grep ssl',
    'go mod graph',
    'go mod why x',
    'pg_isready -h db',
    'python -m pip list',
    'python3 -m pip show six',
  ]
  assert.deepEqual(probes.filter(isStep), [])
  const steps = ['sudo ldconfig', 'go mod tidy', 'python -m pip install six', 'docker compose up -d && pg_isready']
  assert.deepEqual(steps.filter(isStep), steps)
})

test('the failed command is no step if it only prints more, or is followed by another', () => {
  assert.deepEqual(['make --debug', 'make && make docs'].filter(isStep), [])
  assert.ok(isStep('make schema'))
})

test('checks, commits and publications are not steps that a colleague repeats', () => {
  const others = [
    'go build ./...',
    'npx textlint README.md',
    'dart analyze',
    'git -C /srv/shop add a.c',
    'git config --get core.hooksPath',
    'for f in *.md; do wc -l "$f"; done',
    'npm publish',
    'npm run deploy',
    'ssh root@192.0.2.1 "systemctl restart shop"',
  ]
  assert.deepEqual(others.filter(isStep), [])
  const steps = ['go build -o bin/shop ./cmd/shop', 'npm install -D eslint', 'npx prisma migrate deploy']
  assert.deepEqual(steps.filter(isStep), steps)
})

test('a commit is no check for a fix, and its message is no edit', () => {
  const commit = `git commit -m "$(cat <<'EOF'\nAdd the price of tea\nEOF\n)"`
  assert.deepEqual([commit, 'git push', "$env:SHOP_KEY='tea4two'; npm test", 'npm test'].filter(isCheck), [
    'npm test',
  ])
  assert.equal(isEditing(commit), false)
})

test('probes, parts of PowerShell scripts, comments on tickets and secrets in variables are not steps', () => {
  const others = [
    'Get-Content -LiteralPath .\\cart.txt | Select-Object -First 20',
    "$docs='D:\\notes'; rg -n cart $docs",
    'Get-Process node',
    "(Get-Content a.txt) -replace 'a','b' | Set-Content a.txt",
    "$env:SHOP_KEY='tea4two'; npm run seed",
    'set SHOP_KEY=tea4two && npm run seed',
    'SHOP_KEY=tea4two; npm run seed',
    'git ls-remote origin',
    'git -c user.name="Ann Acme" commit -m wip',
    'gh repo set-default acme/shop',
    'node --check cart.js',
    'tmux show-options -g',
    'tickets comment 12 "Found the cause of the empty cart"',
    "find . -name '*.md' | xargs sed -i s/a/b/",
  ]
  assert.deepEqual(others.filter(isStep), [])
  const steps = [
    'set NODE_ENV=production && npm run seed',
    'Install-Module Pester',
    'psql -c "CREATE ROLE shop WITH LOGIN"',
    'flutter pub get',
  ]
  assert.deepEqual(steps.filter(isStep), steps)
})

test('a failure that never passes does not collect steps for ever', () => {
  const failures = new Failures()
  const ran = { command: 'mkae', cwd: '/shop' }
  failures.failed(ran, { from: 0, to: 0 }, { root: '/shop', problem: 'command not found', output: '' })
  for (let at = 0; at <= 200; at++) failures.stepped({ command: 'git pull', cwd: '/shop' }, { from: at, to: at })
  assert.deepEqual(failures.all(), [])
})

test('an error that may pass by itself is fixed only by a service, a setting or a version', () => {
  const steps = ['docker compose up -d', 'npm config set fetch-retries 5', 'node api.js &', 'npm i got@11']
  for (const problem of ['read ECONNRESET', 'Test timed out in 5000ms.'])
    assert.deepEqual(
      ['npm install', 'make docs', ...steps].filter((one) => isStepFor(problem, one)),
      steps,
    )
  assert.ok(isStepFor("cannot import name 'TimeoutError' from 'redis'", 'pip install -U redis'))
})

test('an assertion may be flaky, and is fixed only by a command that prepares something', () => {
  const related = ['npm run build', 'python manage.py migrate', 'npm i zod', './api.sh &']
  const others = ['npm run docs', 'node docs.js', 'python report.py', 'go run ./cmd', 'make site', './stats']
  const stepsFor = (problem: string) => [...related, ...others].filter((one) => isStepFor(problem, one, 'npm test'))
  for (const problem of ['got 3 prices, want 4', 'expected 3 to be 4', 'AssertionError: 3 != 4'])
    assert.deepEqual(stepsFor(problem), related)
  assert.deepEqual(stepsFor("Cannot find module './out'"), [...related, ...others])
})

test('tsc is a step only if its output is missing', () => {
  const missing = "Cannot find module '/shop/dist/a.js'"
  assert.ok(isStepFor(missing, 'npx tsc -b'))
  assert.ok(!isStepFor(missing, 'npx tsc -b --noEmit'))
  assert.ok(!isStepFor("Cannot find module 'zod'", 'npx tsc -b'))
})

test('probes, test runs, releases and accounts of Java and Python are not steps', () => {
  const others = [
    'jar tf lib/gson.jar',
    'javap -cp out com.acme.Invoice',
    'keytool -list -cacerts',
    'mvn -o dependency:list',
    'mvn versions:display-dependency-updates',
    'java -cp out org.junit.runner.JUnitCore CartTest',
    'python3 -m unittest',
    'python3 -m py_compile app.py',
    'python3 -m site',
    'pip index versions six',
    'pyenv versions',
    'python manage.py migrate --plan',
    'python manage.py createsuperuser --username carla',
    './gradlew publish',
    'mvn release:perform',
  ]
  assert.deepEqual(others.filter(isStep), [])
  const steps = [
    'jar cf lib/shop.jar -C out .',
    'mvn dependency:build-classpath -Dmdep.outputFile=cp.txt',
    './gradlew publishToMavenLocal',
    'pyenv local 3.12',
    'pip install nox',
    'pip uninstall -y pytest-asyncio',
    'python3 -m pip -q install pytest-mock',
    'uv sync --group test',
    'pip-sync requirements/test.txt',
  ]
  assert.deepEqual(steps.filter(isStep), steps)
})
