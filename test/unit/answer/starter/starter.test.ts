import assert from 'node:assert/strict'
import { test } from 'node:test'
import { readTrials } from '../../../../scripts/trials.ts'
import type { Fix } from '../../../../src/answer/schemas/index.ts'
import { resolveAlone } from '../../../../src/answer/items/index.ts'
import { answerForAgent } from '../../../../src/answer/render/index.ts'
import { inbound } from '../../../../src/privacy/safety/index.ts'
import { idOf, packOf, starterOf } from '../../../../src/answer/starter/index.ts'
import { answerTo, entries, folder } from '../../../support/built-in.ts'
import { assertRate, casesOf } from '../../../support/cases.ts'
import { effort } from '../../../support/effort.ts'
import { firstForHook } from '../../../support/local.ts'

const firstOf = (text: string): Fix | undefined => answerTo(text).fixes[0]

test('the built-in fixes have unique names', () => {
  assert.equal(new Set(entries.map(({ id }) => id)).size, entries.length)
})

interface Case {
  readonly text: string
  readonly command?: string
  readonly first: string | null
}

test('most errors get their built-in fix first, or none', (t) => {
  assertRate(t, casesOf<Case>('built-in'), 0.7, ({ command, first, text }) => {
    return answerTo(text, { command }).fixes[0]?.id === (first === null ? undefined : idOf(first))
  })
})

test('general advice is never known, not even for its own error, and no hook shows it', () => {
  const general = entries.filter((entry) => entry.general).filter((_, at) => at % effort(9, 1) === 0)
  for (const { errors, id } of general) {
    const own = answerTo(errors[0] ?? '').fixes.find((fix) => fix.id === idOf(id))
    assert.ok(own === undefined || (own.band === 'similar' && own.general), id)
  }
  const answer = answerTo('TypeError: chalk.green is not a function')
  assert.deepEqual([answer.verdict, answer.fixes[0]?.general, firstForHook(answer)], ['possible', true, ''])
  assert.match(answerForAgent(answer), /^No known fix\. General advice/)
})

test('a port in use gets the command for that port, whichever server reports it', () => {
  for (const text of [
    'listen tcp :8123: bind: address already in use',
    'Error: listen tcp 0.0.0.0:8123: bind: address already in use',
    'Error: Port 8123 is already in use',
    "ERROR:    [Errno 48] error while attempting to bind on address ('0.0.0.0', 8123): address already in use",
  ]) {
    const fix = firstOf(text)
    assert.deepEqual([fix?.band, fix?.solution?.commands?.map(({ run }) => run)], ['known', ['lsof -i :8123']], text)
  }
})

test('the advice of each fix is shown as it was written', () => {
  for (const { errors: _errors, ...advice } of entries) {
    const { suspicious, value } = inbound(advice)
    assert.deepEqual({ suspicious, value }, { suspicious: [], value: advice })
  }
})

test('each fix is found first for its own error, except for a few that share a message', () => {
  const asked = entries.filter((_, at) => at % effort(9, 3) === 0)
  const missed = asked.filter(({ errors: [text = ''], title }) => firstOf(text)?.title !== title)
  assert.ok(
    missed.length <= 0.04 * asked.length,
    `${missed.length} of ${asked.length}: ${missed.map(({ id }) => id).join(' ')}`,
  )
})

test('each fix marked as verified has a trial that passed', () => {
  const tried = readTrials(folder).map(({ id }) => id)
  assert.equal(new Set(tried).size, tried.length)
  assert.deepEqual(tried.toSorted(), entries.flatMap(({ id, verified }) => (verified ? [id] : [])).toSorted())
  assert.match(firstOf("NameError: name 'totl' is not defined")?.evidence.text ?? '', /tested in a small project/)
})

const EVERYDAY: readonly (readonly [string, RegExp])[] = [
  ["Error: Cannot find module 'axios'", /npm install/],
  ['bash: line 1: jq: command not found', /PATH/],
  ["TypeError: greet() got an unexpected keyword argument 'nme'", /signature/],
  [
    'npm error code ERESOLVE\nnpm error ERESOLVE could not resolve\nnpm error While resolving: vue-grid@3.1.0',
    /peer|version/,
  ],
  ['Error: listen EADDRINUSE: address already in use 0.0.0.0:8080\n    at Server.listen (node:net:2099:7)', /lsof/],
  [
    'Traceback (most recent call last):\n  File "/srv/x.py", line 9\nModuleNotFoundError: No module named \'pandas\'',
    /pip install/,
  ],
  ["lib/a.ts(9,2): error TS2307: Cannot find module 'date-fns' or its corresponding type declarations.", /install/i],
  ['error[E0382]: borrow of moved value: `list`\n --> src/lib.rs:44:9', /&|clone/],
  [
    '<--- JS stacktrace --->\nFATAL ERROR: Reached heap limit Allocation failed - JavaScript heap out of memory',
    /max-old-space-size/,
  ],
  ['git@gitlab.example.com: Permission denied (publickey).\nfatal: Could not read from remote repository.', /key/],
]
test('a new installation answers everyday errors', () => {
  for (const [text, says] of EVERYDAY) assert.match(JSON.stringify(firstOf(text)?.solution ?? null), says, text)
})

test('a missing file of the project is not taken for a missing package', () => {
  for (const path of ['./prices.json', '../lib/prices', '/srv/shop/index.js'])
    assert.doesNotMatch(JSON.stringify(firstOf(`Error: Cannot find module '${path}'`)), /npm install/, path)
})

test('a fix for the name in the error comes before a general one, which names nothing else', () => {
  assert.match(firstOf("ModuleNotFoundError: No module named 'pkg_resources'")?.title ?? '', /pkg_resources/)
  assert.match(firstOf("ModuleNotFoundError: No module named 'left_pad'")?.title ?? '', /a module is not installed/)
  const library = 'ImportError: libpq.so.5: cannot open shared object file: No such file or directory'
  assert.match(firstOf(library)?.title ?? '', /A shared library was not found/)
})

test('a command that names another value than the error is left out', () => {
  const commands = (text: string): string => JSON.stringify(firstOf(text)?.solution?.commands ?? [])
  assert.match(commands("Error: Cannot find module 'dayjs'"), /npm install dayjs/)
  assert.equal(commands("Error: Cannot find module './lib/util'"), '[]')
  assert.doesNotMatch(commands("fatal: detected dubious ownership in repository at 'C:/shop'"), /\/app/)
  assert.doesNotMatch(commands('zsh: permission denied: ./run.sh'), /deploy/)
})

test('a command for one of several errors is shown for that one alone', () => {
  const commands = (name: string): readonly string[] | undefined =>
    firstOf(`ModuleNotFoundError: No module named '${name}'`)?.solution?.commands?.map(({ run }) => run)
  assert.deepEqual(commands('yaml'), ['python -m pip install PyYAML'])
  assert.deepEqual(commands('dateutil'), ['python -m pip install python-dateutil'])
})

test('a command that a built-in fix only warns against does not mark the fix as destructive', () => {
  const entry = {
    id: 'pen',
    title: 'The pen is locked',
    errors: ['inkwell: fatal: the pen is locked by another process'],
  }
  for (const [fix, expected] of [
    ['Wait for the other process.', []],
    ['As a last resort, run `git reset --hard`.', ['git reset --hard']],
  ] as const) {
    const own = starterOf(packOf([{ ...entry, fix, avoid: '`git reset --hard` loses your changes' }]).file)
    const [found] = resolveAlone({ builtIn: () => own }, { text: entry.errors[0] }).fixes
    assert.deepEqual(found?.destructive, expected)
  }
})
