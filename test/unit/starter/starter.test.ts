import assert from 'node:assert/strict'
import { test } from 'node:test'
import { itemId, SwarmError } from '../../../src/common/index.ts'
import type { Answer, Engine, Fix } from '../../../src/engine/index.ts'
import { understand } from '../../../src/resolve/index.ts'
import { inbound } from '../../../src/safety/index.ts'
import { readTrials } from '../../../scripts/trials.ts'
import { orBuiltIn, packOf, Starter, withStarter } from '../../../src/starter/index.ts'
import { Matcher, POSSIBLE_MAX } from '../../../src/starter/matcher.ts'
import { itemsOf } from '../../../src/starter/pack.ts'
import { entries, folder, pack, starter } from '../../support/built-in.ts'
import { effort, longTest } from '../../support/effort.ts'

const firstOf = (text: string): Fix | undefined => starter.answer(understand({ text }), 3).fixes[0]

test('the built-in fixes have unique names, and the file stays small', () => {
  assert.equal(new Set(entries.map(({ id }) => id)).size, entries.length)
  assert.equal(starter.size, entries.length)
  assert.ok(JSON.stringify(pack).length < 7_500_000)
})

test('a port in use gets the command for that port, whichever server reports it', () => {
  for (const text of [
    'listen tcp :8123: bind: address already in use',
    'Error: listen tcp 0.0.0.0:8123: bind: address already in use',
    'Error: Port 8123 is already in use',
    "ERROR:    [Errno 48] error while attempting to bind on address ('0.0.0.0', 8123): address already in use",
    'Address already in use - bind(2) for "0.0.0.0" port 8123 (Errno::EADDRINUSE)',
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

test('a fix for another language is not known, and is hidden if it only shares words', () => {
  const panic = 'index out of bounds: index 3, len 1'
  assert.equal(firstOf(`thread 'main' panicked at src/main.rs:2:5:\n${panic}`)?.band, 'known')
  assert.equal(firstOf(`thread 7 panic: ${panic}\n/srv/cart.zig:2:41: 0x113e895 in main (cart.zig)`)?.band, 'similar')
  const member = "error: this struct 'Cart' has no member named 'total'"
  assert.match(firstOf(`cart.c:2:7: ${member}`)?.title ?? '', /no such member/)
  assert.equal(firstOf(`Cart.hs:2:7: ${member}`), undefined)
})

test('a fix of a package manager is known for an error of the compiler that it runs', () => {
  const fix = firstOf(
    'src/pyaudio/device_api.c:9:10: fatal error: portaudio.h: No such file or directory\ncompilation terminated.',
  )
  assert.deepEqual([fix?.band, /PyAudio/.test(fix?.title ?? '')], ['known', true])
})

test('a reason of the system from a Unix program gets no fix for another program or reason', () => {
  for (const text of [
    'grep: priv/y: Permission denied',
    'wc: f: Permission denied',
    "touch: cannot touch 'ro/x': Permission denied",
    "rm: cannot remove 'old': No such file or directory",
    "head: cannot open 'app.log' for reading: No such file or directory",
    'Error: open ca.pem: no such file or directory',
    'bash: deploy.sh: No such file or directory',
  ])
    for (const { title } of starter.answer(understand({ text }), 3).fixes)
      assert.match(title, /^(?:Linux|Shell): /, text)
})

test('the last line of a Node.js crash does not make fixes for Node.js match', () => {
  assert.equal(firstOf('Error: Queue is full\n    at run (/srv/a.js:1:7)\n\nNode.js v24.1.0'), undefined)
})

test('a known fix is titled after the cause of its error', () => {
  assert.match(firstOf('Your Ruby version is 3.4.1, but your Gemfile specified 2.7.8')?.title ?? '', /Ruby version/)
  const cursor = 'From 6.5.0, xcb-cursor0 or libxcb-cursor0 is needed to load the Qt xcb platform plugin.'
  assert.match(firstOf(`qt.qpa.plugin: ${cursor}`)?.title ?? '', /libxcb-cursor0/)
})

/** Errors as people meet them, in other surroundings than the samples. */
const EVERYDAY: readonly (readonly [string, RegExp])[] = [
  ["Error: Cannot find module 'left-pad'", /npm install/],
  ['bash: line 1: jq: command not found', /PATH/],
  ["main.py:3:1: error: TypeError: greet() got an unexpected keyword argument 'nme'", /signature/],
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
  assert.match(commands("Error: Cannot find module 'left-pad'"), /npm install left-pad/)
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

longTest('a fix with names is first for each of them, and is not offered for another name', () => {
  for (const { errors, names = [], title } of entries) {
    if (names.length === 0 || names.includes('*')) continue
    const parts = names.map((name) => name.replace('*', ''))
    const [own, sample] = errors.flatMap((text) => {
      const value = understand({ text }).detail.primary?.params[0]?.value ?? ''
      return parts.some((part) => value.startsWith(part) || value.endsWith(part)) ? [value, text] : []
    })
    assert.ok(own && sample, `${title}: no error has one of its names`)
    const titles = (name: string): readonly string[] =>
      starter.answer(understand({ text: sample.replaceAll(own, name) }), 3).fixes.map((fix) => fix.title)
    for (const name of names) assert.equal(titles(name.replace('*', 'x'))[0], title, name)
    assert.ok(!titles(/^[.~]?\//.test(own) ? './zorgle' : 'zorgle').includes(title), title)
  }
})

test('a fix for one cause of a common message is known only near its words', () => {
  const torch = "ModuleNotFoundError: No module named 'torch'"
  assert.match(firstOf(torch)?.title ?? '', /a module is not installed/)
  assert.match(firstOf(`Collecting flash-attn\n${torch}`)?.title ?? '', /flash-attn/)
  const early = "ReferenceError: Cannot access 'fake' before initialization"
  assert.doesNotMatch(firstOf(early)?.title ?? '', /vi\.mock/)
  assert.match(
    firstOf(`Error: [vitest] Check the "vi.mock" factory\nCaused by: ${early}\n ❯ a.test.js:4:3`)?.title ?? '',
    /vi\.mock factory/,
  )
  assert.doesNotMatch(firstOf('httpx.ConnectError: [Errno 111] Connection refused')?.title ?? '', /Ollama/)
  for (const { near } of entries) assert.equal(near, near?.toLowerCase())
})

test('a fix is known by its phrase if the names are not quoted, unless a special cause is closer', () => {
  const known = (text: string): string => (firstOf(text)?.band === 'known' ? (firstOf(text)?.title ?? '') : '')
  assert.match(known('[Vue warn]: Failed to resolve component: SensorList'), /^Vue: the component/)
  assert.match(known('uninitialized constant Sensor (NameError)'), /^Ruby: uninitialized constant/)
  const features = `Traceback (most recent call last):
  File "/srv/shop/a.py", line 2, in <module>
    SVC().fit([[1], [2]], [0, 1]).predict([[1, 2]])
    ~~~~~~~~~~~~~~~~~~~~~~~~~~~~~~~~~~~~~^^^^^^^^^^
  File "/srv/shop/.venv/lib/python3.13/site-packages/sklearn/svm/_base.py", line 857, in predict
    y = super().predict(X)
  File "/srv/shop/.venv/lib/python3.13/site-packages/sklearn/svm/_base.py", line 471, in predict
    X = self._validate_for_predict(X)
  File "/srv/shop/.venv/lib/python3.13/site-packages/sklearn/svm/_base.py", line 649, in _validate_for_predict
    X = validate_data(
        self,
    ...<5 lines>...
        reset=False,
    )
  File "/srv/shop/.venv/lib/python3.13/site-packages/sklearn/utils/validation.py", line 3062, in validate_data
    _check_n_features(_estimator, X, reset=reset)
    ~~~~~~~~~~~~~~~~~^^^^^^^^^^^^^^^^^^^^^^^^^^^^
  File "/srv/shop/.venv/lib/python3.13/site-packages/sklearn/utils/validation.py", line 2926, in _check_n_features
    raise ValueError(
    ...<2 lines>...
    )
ValueError: X has 2 features, but SVC is expecting 1 features as input.`
  assert.match(known(features), /number of features differs/)
  assert.match(known('uninitialized constant ActiveSupport::LoggerThreadSafeLevel::Logger (NameError)'), /^Rails/)
  for (const { errors, id, phrase } of entries)
    if (phrase)
      assert.ok(
        errors
          .map((text) => understand({ text }).primary)
          .some((one) => `${one?.type}: ${one?.message}`.includes(phrase)),
        id,
      )
})

test('a phrase finds its fix below a stack that has the words of many other fixes', () => {
  const frames = [
    'return new_state._initialize_instance(self, **kwargs)',
    'with util.safe_reraise():',
    'raise exc_value.with_traceback(exc_tb)',
    'manager.original_init(*mixed[1:], **kwargs)',
    'raise TypeError(',
  ].map(
    (source) => `  File "/srv/shop/.venv/lib/python3.13/site-packages/orm/state.py", line 5, in f\n    ${source}\n`,
  )
  const message = "TypeError: 'total' is an invalid keyword argument for Order"
  const fix = firstOf(`Traceback (most recent call last):\n${frames.join('')}${message}`)
  assert.equal(fix?.band, 'known')
  assert.match(fix.title, /^SQLAlchemy/)
})

test('names, phrases and words near a message select its cause, not that of a look-alike', () => {
  const crypto = "Module not found: Error: Can't resolve 'crypto' in '/app/node_modules/ethers/lib'"
  const socket = 'Cannot connect to the Docker daemon at unix:///var/run/docker.sock. Is the docker daemon running?'
  const any = "a.cpp:1:1: error: 'any' in namespace 'std' does not name a type"
  for (const [text, id] of [
    [crypto, 'webpack5-polyfill'],
    [`$ docker pull registry.gitlab.com/a/b\n${socket}`, 'docker-daemon'],
    [`${any}\na.cpp:1:1: note: 'std::any' is only available from C++17 onwards`, 'cpp-standard-flag'],
    ["AttributeError: module 'collections' has no attribute 'Sized'", 'py-collections-abc'],
    ["FileNotFoundError: [Errno 2] No such file or directory: 'arm-none-eabi-gcc'", 'py-subprocess-args'],
    ['❯ node a.js\nReferenceError: it is not defined\n    at Object.<anonymous> (/app/a.js:1:1)', 'node-not-defined'],
    ["a.rb:3:in '<main>': private method 'total' called for an instance of Cart (NoMethodError)", undefined],
    ['Error: invalid signature', undefined],
  ] as const) {
    const fix = firstOf(text)
    assert.equal(entries.find(({ title }) => fix?.band === 'known' && title === fix.title)?.id, id, text)
  }
})

test('beside a good match, fixes that only share a word are left out', () => {
  const { fixes } = starter.answer(understand({ text: "Error: Cannot find module 'dotenv'" }), 3)
  assert.deepEqual(
    fixes.map(({ title }) => title),
    ['Node.js: a module is not installed'],
  )
})

test('a fix for any name fits what the message says with other names', () => {
  for (const [text, title] of [
    ['Traceback (most recent call last):\n  File "a.py", line 2, in <module>\nKeyError: \'name\'', /no such key/],
    ["TypeError: unsupported operand type(s) for +: 'coroutine' and 'int'", /does not support these operand types/],
    ["App.java:1: error: ';' expected\nclass App { int a }\n                 ^\n1 error", /^Java/],
    ["Command 'hexyl' not found, but can be installed with:\nsudo apt install hexyl", /finds no such command/],
    ['sudo: hexyl: command not found', /finds no such command/],
    ["timeout: failed to run command 'hexyl': No such file or directory", /finds no such command/],
    ['sh: 1: hexyl: not found', /finds no such command/],
    ['Illegal instruction (core dumped)', /The CPU does not support/],
  ] as const)
    assert.match(firstOf(text)?.title ?? '', title, text)
})

test('a name, a code or a short message alone is answered', () => {
  for (const [text, title] of [
    ['segfault', /accessed invalid memory/],
    ['SIGSEGV', /accessed invalid memory/],
    ['42P01', /the table does not exist/],
    ['23505', /must be unique/],
    ['EADDRINUSE', /port is taken/],
    ['LNK2019', /unresolved external symbol/],
    ['error 0x80070005', /access is denied/],
    ['torch.cuda.OutOfMemoryError: CUDA out of memory.', /GPU is out of memory/],
  ] as const)
    assert.match(firstOf(text)?.title ?? '', title, text)
})

test('an error without a fix gets no answer', () => {
  for (const text of [
    'Error: the flux capacitor of lane 7 is empty',
    'ZORG-1177: quota matrix underflow in sector B',
  ])
    assert.deepEqual(starter.answer(understand({ text }), 3).fixes, [])
})

test('a message that any program may print has no known fix of another program', () => {
  for (const text of [
    "ls: cannot access 'notes': No such file or directory",
    'key.pem: No such file or directory',
    'cat: /etc/shadow: Permission denied',
  ])
    assert.notEqual(firstOf(text)?.band, 'known', text)
  assert.equal(firstOf('bash: ./build.sh: Permission denied')?.band, 'known')
})

const NOTHING: Answer = { verdict: 'nothing', match: 'none', problem: null, fixes: [], more: 0, receipt: null }
const TEXT = 'Error: listen EADDRINUSE: address already in use :::3000'
const asks = (answer: Answer): Engine['ask'] =>
  withStarter(
    (kind: string) =>
      kind === 'resolve' ? Promise.resolve(answer) : Promise.reject(new SwarmError('SWARM_NOT_FOUND', 'none')),
    () => starter,
  )

test('a known fix of a user is shown alone, and an unconfirmed one after the known built-in fix', async () => {
  const [own] = starter.answer(understand({ text: TEXT }), 1).fixes as readonly [Fix]
  const shared = (band: Fix['band'], doubt?: Fix['doubt']): Answer => {
    const fixes = [{ ...own, id: itemId('k_aaaaaaaaaaaaaaaa'), title: 'ours', band, doubt }]
    return { ...NOTHING, fixes, match: 'near', verdict: band === 'known' ? 'known' : 'possible', receipt: 'r_1' }
  }
  const titles = async (answer: Answer): Promise<readonly string[]> =>
    (await asks(answer)('resolve', { text: TEXT })).fixes.map(({ title }) => title)
  assert.deepEqual(await titles(shared('known')), ['ours'])
  assert.deepEqual(await titles(shared('known', 'failed')), ['ours'])
  assert.deepEqual(await titles(shared('unconfirmed', 'guest')), [own.title, 'ours'])
  assert.deepEqual(await titles(shared('unconfirmed', 'failed')), [own.title, 'ours'])
  assert.ok((await titles(shared('similar'))).includes('ours'))
  assert.equal((await titles(NOTHING))[0], own.title)
  assert.equal((await asks(NOTHING)('get', own.id)).title, own.title)
  await assert.rejects(asks(NOTHING)('get', itemId('k_bbbbbbbbbbbbbbbb')), /none/)
})

test('explain lists the built-in fix of an answer, and says when a shared one replaces it', async () => {
  const explained = async (candidates: readonly object[]) => {
    const ask = withStarter(
      async () => ({ candidates }),
      () => starter,
    )
    return (await ask('explain', { text: TEXT })).candidates.find((one) => one.starter)
  }
  const [fix] = (await asks(NOTHING)('resolve', { text: TEXT })).fixes
  const own = await explained([])
  assert.deepEqual([own?.item, own?.band, own?.confidence, own?.held], [fix?.id, 'known', fix?.confidence, null])
  assert.ok(own?.weights.length)
  const known = { kind: 'fix', band: 'known', held: null, confidence: 1 }
  assert.equal((await explained([known]))?.held, 'a shared fix is known')
  for (const fields of [{ doubt: 'failed' }, { doubt: 'guest' }, { kind: 'note' }])
    assert.equal((await explained([{ ...known, ...fields }]))?.held, null)
})

test('a durable explain lists the same built-in fixes as a direct one', async () => {
  const shared = { candidates: [] }
  const direct = await withStarter(
    async () => shared,
    () => starter,
  )('explain', { text: TEXT })
  assert.ok(direct.candidates.length > 0)
  assert.deepEqual(
    orBuiltIn(() => starter, 'explain', { text: TEXT }, shared),
    direct,
  )
})

const READ_ONLY = 'ValueError: buffer source array is read-only'
/** Returns an answer with one shared item, which has the fields of the built-in fix for a text and these. */
function sharedFor(text: string, fields: Partial<Fix>): Answer {
  const { starter: _starter, ...own } = firstOf(text) as Fix
  const fix = { ...own, id: itemId('k_aaaaaaaaaaaaaaaa'), title: 'ours', ...fields }
  return { ...NOTHING, fixes: [fix], verdict: fix.band === 'known' ? 'known' : 'possible', receipt: 'r_2' }
}

test('a known note is followed by the known built-in fix, and by no possible one', async () => {
  const titles = async (text: string): Promise<readonly string[]> => {
    const note = sharedFor(text, { band: 'known', solution: undefined, text: 'Seen on staging too' })
    return (await asks(note)('resolve', { text })).fixes.map(({ title }) => title)
  }
  assert.deepEqual(await titles(TEXT), ['ours', firstOf(TEXT)?.title])
  assert.deepEqual(await titles(READ_ONLY), ['ours'])
})

test('a fix that is known only by its words is followed by the known built-in fix', async () => {
  const { fixes } = await asks(sharedFor(TEXT, { match: 'lexical' }))('resolve', { text: TEXT })
  assert.deepEqual(
    fixes.map(({ title }) => title),
    ['ours', firstOf(TEXT)?.title],
  )
})

test('a weak match, or one about another name, is left out beside a known built-in fix', async () => {
  const text = 'release.sh: line 2: API_TOKEN: unbound variable'
  const isShown = async (confidence: number, action: string): Promise<boolean> => {
    const differs = ['name API_TOKEN instead of DEPLOY_ENV']
    const shared = sharedFor(text, { band: 'similar', confidence, differs, solution: { action } })
    return (await asks(shared)('resolve', { text })).fixes.some(({ title }) => title === 'ours')
  }
  assert.equal(await isShown(0.4, 'Run direnv allow'), true)
  assert.equal(await isShown(0.06, 'Run direnv allow'), false)
  assert.equal(await isShown(0.4, 'export DEPLOY_ENV=staging'), false)
})

test('a note does not take the only place from a built-in fix', async () => {
  const note = sharedFor(TEXT, { band: 'known', solution: undefined, text: 'Seen on staging too' })
  const { fixes, more, receipt } = await asks({ ...note, receipt: 'r_5' })('resolve', { text: TEXT, limit: 1 })
  assert.deepEqual([fixes.map(({ title }) => title), more, receipt], [[firstOf(TEXT)?.title], 1, null])
})

test('a durable answer is the same as a direct one', async () => {
  const avoid = [{ item: itemId('k_bbbbbbbbbbbbbbbb'), tried: 'reboot', evidence: null }]
  for (const [text, shared] of [
    [TEXT, { ...NOTHING, avoid, held: 1, behind: 2 }],
    [READ_ONLY, sharedFor(READ_ONLY, { confidence: 0.5 })],
  ] as const)
    assert.deepEqual(
      orBuiltIn(() => starter, 'resolve', { text }, shared),
      await asks(shared)('resolve', { text }),
    )
})

test('the receipt of a durable answer that began with a built-in fix needs an item too', async () => {
  orBuiltIn(() => starter, 'resolve', { text: TEXT }, { ...sharedFor(TEXT, { band: 'similar' }), receipt: 'r_3' })
  await assert.rejects(asks(NOTHING)('outcome', { of: 'r_3', result: 'worked', verified: false }), /built in/)
})

test('a report without an item does not count for a note that stood before a built-in fix', async () => {
  const ask = asks({ ...sharedFor(TEXT, { band: 'known', solution: undefined, text: 'Seen too' }), receipt: 'r_4' })
  await ask('resolve', { text: TEXT })
  await assert.rejects(ask('outcome', { of: 'r_4', result: 'failed', verified: false }), /built in/)
})

test("a guest's fix with the title of a built-in one does not replace it", async () => {
  const guest = sharedFor(TEXT, { band: 'unconfirmed', doubt: 'guest', title: firstOf(TEXT)?.title ?? '' })
  assert.equal((await asks(guest)('resolve', { text: TEXT })).verdict, 'known')
})

test('a likely built-in match comes before an unlikely one of a colleague, which is still shown', async () => {
  const text = 'ValueError: buffer source array is read-only'
  const [own] = starter.answer(understand({ text }), 1).fixes as readonly [Fix]
  const titles = async (confidence: number, limit: number): Promise<readonly string[]> => {
    const { starter: _starter, ...fix } = { ...own, id: itemId('k_aaaaaaaaaaaaaaaa'), title: 'ours', confidence }
    const { fixes } = await asks({ ...NOTHING, fixes: [fix], verdict: 'possible' })('resolve', { text, limit })
    return fixes.map(({ title }) => title)
  }
  assert.equal(own.band, 'similar')
  assert.deepEqual(await titles(0.05, 2), [own.title, 'ours'])
  assert.deepEqual(await titles(0.5, 2), ['ours', own.title])
})

test('a limit of one gives the first fix of the usual answer, and counts the others', async () => {
  for (const [text, confidence] of [
    [READ_ONLY, 0.05],
    [READ_ONLY, 0.5],
    ['CORS error', 0.5],
  ] as const) {
    const ask = asks(sharedFor(READ_ONLY, { band: 'similar', confidence }))
    const [usual, one] = [await ask('resolve', { text }), await ask('resolve', { text, limit: 1 })]
    assert.equal(one.fixes[0]?.title, usual.fixes[0]?.title)
    assert.equal(1 + one.more, usual.fixes.length + usual.more)
  }
})

test('an outcome without an item does not count for a shared fix that was listed below a built-in one', async () => {
  const text = 'ValueError: buffer source array is read-only'
  const [own] = starter.answer(understand({ text }), 1).fixes as readonly [Fix]
  const { starter: _starter, ...fix } = { ...own, id: itemId('k_aaaaaaaaaaaaaaaa'), title: 'ours', confidence: 0.05 }
  const ask = asks({ ...NOTHING, fixes: [fix], verdict: 'possible', receipt: 'r_1' })
  await ask('resolve', { text })
  const outcome = { of: 'r_1', result: 'worked', verified: false } as const
  await assert.rejects(ask('outcome', outcome), /first fix of that answer, k_\w+, is built in/)
  await assert.rejects(ask('outcome', { ...outcome, item: fix.id }), /none/, 'it reaches the engine')
  await assert.rejects(ask('outcome', { ...outcome, item: own.id }), /is built into mcp-swarm/)
})

test('built-in fixes are listed separately, and become items when edited', async () => {
  const asked: [string, unknown][] = []
  const ask = withStarter(
    (kind: string, input: unknown) => {
      asked.push([kind, input])
      const isOwn = kind === 'share' || (input as { readonly id?: string }).id === 'k_aaaaaaaaaaaaaaaa'
      if (!isOwn) return Promise.reject(new SwarmError('SWARM_NOT_FOUND', 'none'))
      return Promise.resolve({ id: itemId('k_aaaaaaaaaaaaaaaa') } as never)
    },
    () => starter,
  )
  const page = await ask('list', { starter: true, tool: 'tsc', q: 'ts2307', limit: 1 })
  const [item] = page.items
  assert.match(item?.title ?? '', /TS2307/)
  const next = await ask('list', { starter: true, tool: 'tsc', limit: 5, cursor: '5' })
  assert.deepEqual([next.items.length, next.next], [5, '10'])
  await assert.rejects(ask('list', { starter: true, language: 'c', limit: 1 }), /cannot be filtered by `language`/)

  assert.ok(item)
  await assert.rejects(ask('edit', { id: item.id, patch: { titel: 'ours' }, source: 'cli' }), /no field `titel`/)
  await assert.rejects(ask('edit', { id: item.id, patch: { title: 7 }, source: 'cli' }), /title/)
  assert.deepEqual(
    asked.splice(0).map(([kind]) => kind),
    ['edit', 'edit'],
    'a refused edit shares no copy',
  )
  const patch = { title: 'ours' }
  assert.equal((await ask('edit', { id: item.id, patch, source: 'cli' })).id, 'k_aaaaaaaaaaaaaaaa')
  assert.deepEqual(
    asked.map(([kind]) => kind),
    ['edit', 'share', 'edit'],
  )
  const [, [, copy] = [], [, last] = []] = asked
  assert.partialDeepStrictEqual(copy, { title: item.title })
  assert.partialDeepStrictEqual(last, { patch })
  await assert.rejects(ask('edit', { id: itemId('k_bbbbbbbbbbbbbbbb'), patch, source: 'cli' }), /none/)
})

test('a built-in fix takes no reports and cannot be deleted, and says so', async () => {
  const [own] = starter.answer(understand({ text: TEXT }), 1).fixes as readonly [Fix]
  const report = (of: string) => asks(NOTHING)('outcome', { of, result: 'worked', verified: true })
  await assert.rejects(report(own.id), /is built into mcp-swarm/)
  await assert.rejects(asks(NOTHING)('delete', { id: own.id, source: 'cli' } as never), /cannot be deleted/)
  await assert.rejects(report('k_bbbbbbbbbbbbbbbb'), /none/)
})

test('a built-in item has no history and no visibility, and says so', async () => {
  const [{ id }] = starter.answer(understand({ text: TEXT }), 1).fixes as readonly [Fix]
  const refusal = { code: 'SWARM_NOT_FOUND', why: /is built into mcp-swarm/ }
  await assert.rejects(asks(NOTHING)('versions', id), refusal)
  await assert.rejects(asks(NOTHING)('widen', { id, visibility: 'swarm' }), refusal)
  await assert.rejects(asks(NOTHING)('versions', itemId('k_bbbbbbbbbbbbbbbb')), /none/)
})

test('a tested fix is known with the name of the error in it, unless it installs that name', () => {
  const moved = firstOf('error[E0382]: borrow of moved value: `cart`')
  assert.deepEqual([moved?.band, moved?.adapted?.to], ['known', 'cart'])
  assert.equal(firstOf("a.ts(2,13): error TS18048: 'cart' is possibly 'undefined'.")?.band, 'known')
  for (const text of [
    "Error: Cannot find module 'lodahs'",
    'cannot load such file -- sinatra_x (LoadError)',
    'Error in library(dplry) : there is no package called ‘dplry’',
  ])
    assert.deepEqual([firstOf(text)?.band, firstOf(text)?.adapted !== undefined], ['similar', true], text)
})

test('the general fix for a message comes before those for its special cases', () => {
  const text = `TypeError: Cannot read properties of undefined (reading 'total')
    at Object.<anonymous> (/srv/shop/a.js:1:16)
    at Module._compile (node:internal/modules/cjs/loader:1903:14)`
  const titles = titlesOf(text)
  assert.match(titles[0] ?? '', /reading a property of undefined/)
  assert.doesNotMatch(titles.join(), /SlowBuffer/)
})

const titlesOf = (text: string): readonly string[] =>
  starter.answer(understand({ text }), 3).fixes.map(({ title }) => title)

test('a fix for one library is not offered for the same message about another name', () => {
  for (const text of [
    "TypeError: Cannot read properties of undefined (reading 'total')",
    "TypeError: null is not an object (evaluating 'van.seats')",
  ])
    assert.deepEqual(titlesOf(text), ['JavaScript: reading a property of undefined or null'], text)
  assert.deepEqual(titlesOf('No configuration provided for /srv/shop/a.css'), [])
})

test('an undeclared name has one known fix in C and C++', () => {
  for (const text of [
    'a.c:1:19: error: ‘tariff’ undeclared (first use in this function)',
    'a.cpp:1:19: error: ‘levy’ was not declared in this scope',
  ])
    assert.equal(firstOf(text)?.band, 'known', text)
})

test('the message of a database has its known fix, whichever client prints it', () => {
  const fix = firstOf(`Traceback (most recent call last):
  File "/srv/shop/a.py", line 9, in <module>
sqlalchemy.exc.IntegrityError: (psycopg.errors.UniqueViolation) duplicate key value violates unique constraint "vans_key"`)
  assert.deepEqual([fix?.title, fix?.band], ['PostgreSQL: a value must be unique', 'known'])
})

test('a fix that shares only the text around an error is not offered', () => {
  const text = `/srv/shop/node_modules/fastify/lib/route.js:382
            throw new FST_ERR_ROUTE_BODY_LIMIT_OPTION_NOT_INT(bodyLimit)
                  ^
FastifyError: 'bodyLimit' option must be an integer > 0. Got '0'
    at Object.addNewRoute (/srv/shop/node_modules/fastify/lib/route.js:382:19)
    at Object.route (/srv/shop/node_modules/fastify/lib/route.js:282:19)
    at Object.prepareRoute (/srv/shop/node_modules/fastify/lib/route.js:179:18)
    at Object._get [as get] (/srv/shop/node_modules/fastify/fastify.js:202:34)
    at /srv/shop/a.cjs:1:118
    at Object.<anonymous> (/srv/shop/a.cjs:1:135)
    at Module._compile (node:internal/modules/cjs/loader:1929:14)
    at Object..js (node:internal/modules/cjs/loader:2060:10)
    at Module.load (node:internal/modules/cjs/loader:1651:32)
    at Module._load (node:internal/modules/cjs/loader:1443:12) {
  code: 'FST_ERR_ROUTE_BODY_LIMIT_OPTION_NOT_INT',
  statusCode: 500
}

Node.js v24.21.0`
  assert.deepEqual(titlesOf(text), [])
})

test('unlikely fixes do not follow a known one', () => {
  const text = `Traceback (most recent call last):
  File "/srv/shop/a.py", line 1, in <module>
ZeroDivisionError: division by zero`
  assert.equal(titlesOf(text).length, 1)
})

test('a fix is known for the end of a name', () => {
  assert.match(firstOf('TypeError: van.load.mockReturnValue is not a function')?.title ?? '', /is not a mock/)
})

test('Vitest without jsdom is told to install it', () => {
  const text = `Error: Cannot find package 'jsdom' imported from /srv/van/node_modules/vitest/dist/chunks/a.js
 ❯ packageResolve node:internal/modules/esm/resolve:784:25

 Test Files  no tests
      Tests  no tests`
  assert.deepEqual(firstOf(text)?.solution?.commands?.[0]?.run, 'npm install -D jsdom')
})

test('a fix is known when the error repeats its message inside other text, and that of no other likely fix', () => {
  const fix = (id: string, title: string, error: string) => ({
    id,
    title,
    errors: [error],
    fix: 'Do something about it.',
  })
  const locked = fix('locked', 'Accounts: closed for a check', 'error: ledger sealed by nightly auditor')
  const bandWith = (text: string, ...more: readonly ReturnType<typeof fix>[]): string | undefined =>
    new Starter(packOf([locked, ...more, ...entries.slice(0, 40)])).answer(understand({ text }), 1).fixes[0]?.band
  const wrapped = 'error: posting invoices stopped early: ledger sealed by nightly auditor, retry tomorrow morning'
  assert.equal(bandWith(wrapped), 'known')
  assert.equal(bandWith('error: posting invoices stopped early: auditor sealed nightly ledger'), 'similar')
  assert.equal(
    bandWith(wrapped, fix('sealed', 'Accounts: closed today', 'error: ledger sealed by nightly auditor, retry')),
    'similar',
  )
})

test('a common reason alone gets its general fix, not that of one program', () => {
  for (const [text, title] of [
    ['address already in use', /^The port is taken/],
    ['connection refused', /^Connection refused/],
    ['command not found', /^A command was not found/],
  ] as const)
    assert.match(starter.answer(understand({ text }), 3).fixes[0]?.title ?? '', title)
})

test('a linter finding or an option has the fix of its own tool', () => {
  for (const [text, title] of [
    ['van.go:4:9: Error return value of `file.Close` is not checked (errcheck)', /is not checked/],
    [
      'van.go:4:9: directive `//nolint:errcheck,gosec` is unused for linter "errcheck" (nolintlint)',
      /directive is unused/,
    ],
    ['(eval):1: no matches found: build/*.map', /^zsh/],
  ] as const) {
    assert.match(firstOf(text)?.title ?? '', title, text)
    assert.equal(firstOf(text)?.band, 'known', text)
  }
  for (const text of ['train.py: error: unrecognized arguments: --timeout=30', 'Error: unknown flag: --stat'])
    assert.notEqual(firstOf(text)?.band, 'known', text)
})

test('a fix for any name is known with a path in its place, and the reverse', () => {
  for (const [text, title] of [
    ['npm error Missing script: "index.js"', /script/],
    ["fatal: pathspec 'src' did not match any files", /pathspec/],
    [`a.ts(1,10): error TS2305: Module '"msw"' has no exported member 'setupWorker'.`, /TS2305/],
  ] as const) {
    assert.match(firstOf(text)?.title ?? '', title, text)
    assert.equal(firstOf(text)?.band, 'known', text)
  }
})

test('a fix for another cause of a message leaves the general one known', () => {
  const fix = firstOf("RuntimeError: There is no current event loop in thread 'worker'.")
  assert.deepEqual([fix?.title, fix?.band], ['asyncio: this thread has no event loop', 'known'])
})

test('words of a title that meet by chance in a long message make no known fix', () => {
  const text = `FAIL ./a.test.ts
  ● Test suite failed to run

    The TypeScript compiler "typescript" (version 7.1.2) does not expose the JavaScript compiler API required by ts-jest. To use TypeScript 7 for project type-checking, install it as "@typescript/native" and alias "@typescript/typescript6" as "typescript" for ts-jest.

      at Importer.typescript (node_modules/ts-jest/dist/utils/importer.js:35:19)

Test Suites: 1 failed, 1 total`
  const jest = packOf(entries.filter(({ id }) => id.startsWith('jest-')))
  assert.equal(new Matcher(jest, itemsOf(jest)).matches(understand({ text }))[0]?.confidence, POSSIBLE_MAX)
})

test('a tested fix whose title names a code of a compiler is known for other messages with that code', () => {
  const fix = firstOf('error[E0382]: use of partially moved value: `pair`')
  assert.deepEqual([fix?.title, fix?.band], ['Rust: a value is used after it was moved (E0382)', 'known'])
})

test('the fix for a later error of a compiler is not known for the first one', () => {
  const later = "a.ts(2,1): error TS1005: ',' expected."
  assert.equal(firstOf(later)?.band, 'known')
  assert.notEqual(firstOf(`a.ts(1,19): error TS1002: Unterminated string literal.\n${later}`)?.band, 'known')
})

test('a general fix is a possible match for nearly its wording, but not for a short message of another program', () => {
  const denied =
    'An error occurred (AccessDeniedException) when calling the GetSecretValue operation: User: arn:aws:iam::123456789012:user/ci is not authorized to perform: secretsmanager:GetSecretValue on resource: prod/db because no identity-based policy allows the secretsmanager:GetSecretValue action'
  assert.match(firstOf(denied)?.title ?? '', /^AWS/)
  assert.equal(firstOf(denied)?.band, 'similar')
  assert.match(firstOf("Parameter 'cart' implicitly has an 'any' type.")?.title ?? '', /TS7006/)
  assert.doesNotMatch(firstOf('TypeError: navigator.mediaDevices is undefined')?.title ?? '', /Ansible/)
})

test('a short message of a database is known from any client', () => {
  const fix = firstOf('Npgsql.PostgresException (0x80004005): 3D000: database "orders" does not exist')
  assert.deepEqual([fix?.title, fix?.band], ['PostgreSQL: the database or the role does not exist', 'known'])
})

test('advice about one name is not rewritten for another', () => {
  const action = (text: string): string => firstOf(text)?.solution?.action ?? ''
  assert.match(action("ERROR 1045 (28000): Access denied for user 'shop'@'db' (using password: YES)"), /root logs in/)
  assert.match(
    action("PHP Fatal error:  Uncaught Error: Failed opening required '/srv/pdf.php'"),
    /For vendor\/autoload/,
  )
})

test('a fix for another error of a log is only a possible match', () => {
  const traceback = (last: string): string => `Traceback (most recent call last):\n  File "a.py", line 3\n${last}\n`
  const first = traceback("AttributeError: 'Cart' object has no attribute 'total'")
  assert.equal(firstOf(first)?.band, 'known')
  const fix = firstOf(`${first}${'loading\n'.repeat(20)}${traceback('TariffError: zone 7 lacks weights')}`)
  assert.deepEqual([fix?.band, fix?.why], ['similar', ['another error of this text is known']])
})

test('a fix is known if the error continues its message, also one with many paths', () => {
  const fix = firstOf(
    'CMake Error: The current CMakeCache.txt directory /srv/shop/build/CMakeCache.txt is different than the directory /tmp/shop/build where CMakeCache.txt was created. This may result in binaries being created in the wrong place.',
  )
  assert.match(fix?.title ?? '', /different source directory/)
  assert.equal(fix?.band, 'known')
})

test('of several fixes whose messages begin alike, the one with the same reason is known', () => {
  const fix = firstOf(
    'Error: Failed to query available provider packages\n\nCould not retrieve the list of available versions for provider hashicorp/random: locked provider registry.terraform.io/hashicorp/random 3.1.0 does not match configured version constraint 3.6.0; must use terraform init -upgrade to allow selection of new versions',
  )
  assert.match(fix?.title ?? '', /locked provider/)
  assert.equal(fix?.band, 'known')
})

test('a shared possible match that did not help or is suspicious comes after a built-in one', async () => {
  const text = 'ValueError: buffer source array is read-only'
  const [own] = starter.answer(understand({ text }), 1).fixes as readonly [Fix]
  for (const doubt of [{ differs: ['it did not help before'] }, { suspicious: ['it addresses an agent'] }]) {
    const ours = { ...own, id: itemId('k_aaaaaaaaaaaaaaaa'), title: 'ours', ...doubt }
    const { fixes } = await asks({ ...NOTHING, fixes: [ours], verdict: 'possible' })('resolve', { text })
    assert.deepEqual(
      fixes.map(({ title }) => title),
      [own.title, 'ours'],
    )
  }
})

test('a fix for one missing token is not known for another', () => {
  for (const [errorWith, own, other] of [
    [
      (token: string) => `  File "/srv/b.py", line 4\n    def f\n         ^\nSyntaxError: expected '${token}'`,
      ':',
      '(',
    ],
    [(token: string) => `b.c:4:9: error: expected '${token}' before '{' token`, ';', ')'],
  ] as const) {
    const isKnown = (token: string): boolean => firstOf(errorWith(token))?.band === 'known'
    assert.deepEqual([isKnown(own), isKnown(other)], [true, false], own)
  }
})

test('a package manager without a network gets the fix for that, and not for its last line', () => {
  const npm = `npm error code EAI_AGAIN
npm error request to https://registry.example.org/tea failed, reason: getaddrinfo EAI_AGAIN registry.example.org
npm error A complete log of this run can be found in: /root/.npm/_logs/debug-0.log`
  const pip = (left: number): string =>
    `WARNING: Retrying (Retry(total=${left}, connect=None, read=None)) after connection broken by 'NewConnectionError('<pip._vendor.urllib3.connection.HTTPSConnection object at 0x7fb2c178a6d0>: Failed to establish a new connection: [Errno -3] Temporary failure in name resolution')': /simple/tea/
ERROR: Could not find a version that satisfies the requirement tea (from versions: none)
ERROR: No matching distribution found for tea`
  const apt = (reason: string): string => `E: Failed to fetch http://mirror.example.org/pool/tea.deb  ${reason}
E: Unable to fetch some archives, maybe run apt-get update or try with --fix-missing?`
  for (const [text, title] of [
    [npm, /^npm: the registry cannot be reached/],
    [pip(0), /^pip: the package index cannot be reached/],
    [pip(4), /^pip: no version matches/],
    [apt("Temporary failure resolving 'mirror.example.org'"), /apt: hostnames cannot be resolved/],
    [apt('404  Not Found [IP: 203.0.113.9 80]'), /404 Not Found/],
  ] as const)
    assert.match(firstOf(text)?.title ?? '', title)
})

test('failed connections of Python and Java get the fix for their reason', () => {
  const chained = (cause: string, error: string): string =>
    [cause, error]
      .map((line) => `Traceback (most recent call last):\n  File "shop.py", line 3, in main\n    load()\n${line}\n`)
      .join('\nThe above exception was the direct cause of the following exception:\n\n')
  const refused = (error: string): string => chained('ConnectionRefusedError: [Errno 111] Connection refused', error)
  const reset = '[Errno 104] Connection reset by peer'
  for (const [text, title] of [
    [
      refused(
        "urllib3.exceptions.NewConnectionError: HTTPConnection(host='127.0.0.1', port=8080): Failed to establish a new connection: [Errno 111] Connection refused",
      ),
      /nothing is listening/,
    ],
    [refused('redis.exceptions.ConnectionError: Error 111 connecting to cache:6379. Connection refused.'), /^Redis/],
    [chained(`ConnectionResetError: ${reset}`, `httpx.ReadError: ${reset}`), /closed the connection/],
    [chained('TimeoutError: timed out', 'httpx.ReadTimeout: timed out'), /does not answer in time/],
    ['java.net.SocketTimeoutException: Read timed out', /does not answer in time/],
  ] as const) {
    const first = firstOf(text)
    assert.match(first?.title ?? '', title)
    assert.equal(first?.band, 'known', text)
  }
})

test("built-in fixes with the words of a how-to question are left out beside the team's likely answer", async () => {
  const builtIn = async (text: string, confidence: number): Promise<boolean> => {
    const shared = sharedFor(READ_ONLY, { band: 'similar', confidence, solution: undefined, text: 'Set PORT.' })
    return (await asks(shared)('resolve', { text })).fixes.some((fix) => fix.starter)
  }
  assert.equal(await builtIn('how do I change the port', 0.4), false)
  assert.equal(await builtIn('how do I change the port', 0.02), true)
  assert.equal(await builtIn('change the port', 0.4), true)
})

test('a suspicious note does not hide the built-in fixes for a how-to question', async () => {
  const note = { band: 'similar', confidence: 0.6, solution: undefined, suspicious: ['gives orders'] } as const
  const { fixes } = await asks(sharedFor(READ_ONLY, note))('resolve', { text: 'how do I change the port' })
  assert.ok(fixes.some((fix) => fix.starter))
})

test('a search of built-in items reads their texts, not their JSON', () => {
  for (const q of ['node', 'import', 'action', '"module"']) {
    const { length } = starter.list({ q, limit: starter.size }).items
    assert.ok(length > 0 && length < starter.size / 2, `${q}: ${length} of ${starter.size}`)
  }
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
    const own = new Starter(packOf([{ ...entry, fix, avoid: '`git reset --hard` loses your changes' }]))
    const [found] = own.answer(understand({ text: entry.errors[0] }), 1).fixes
    assert.deepEqual([found?.destructive, found && own.item(found.id)?.destructive], [expected, expected])
  }
})

test('a fix with few words of an exception is not offered for its stack or its type', () => {
  assert.deepEqual(
    titlesOf('SyntaxError: Duplicate attribute in v-bind shorthand, because modifiers are not merged.'),
    [],
  )
  assert.match(
    titlesOf('QueryException: could not find driver (SQL: select * from information_schema.tables)')[0] ?? '',
    /could not find driver/,
  )
})

test('a verified fix is known if the error has a name where its own has a path', () => {
  const fix = firstOf('Error: Failed to lookup view "index" in views directory "views"')
  assert.deepEqual([fix?.title, fix?.band], ['Express: failed to lookup a view', 'known'])
})

test('a type error in a build of Next.js gets the fix of TypeScript, although it has no code', () => {
  const text = `./src/oven.ts:3:9
Type error: Parameter 'tray' implicitly has an 'any' type.
Next.js build worker exited with code: 1 and signal: null`
  assert.deepEqual(
    [firstOf(text)?.band, firstOf(text)?.title],
    ['known', 'TypeScript: a parameter has no type (TS7006)'],
  )
})

test('a fix for the lines around an error comes after the fix for its message', () => {
  const text = `e: file:///srv/Oven.kt:3:9 Type mismatch: inferred type is Double but Float was expected
* What went wrong:
Execution failed for task ':app:compileDebugKotlin'.
> Compilation error. See log for more details`
  const { fixes } = starter.answer(understand({ text }), 3)
  assert.match(fixes[0]?.title ?? '', /type mismatch/)
  const unknown = text.replace(/Type mismatch.*/, 'Inline function cannot be recursive')
  assert.ok((firstOf(unknown)?.confidence ?? 0) < 0.5)
})

test('a long text without an error gets a fix only if it repeats its message', () => {
  const files = Array.from({ length: 12 }, (_, at) => `dist/assets/page${at}.js   1.94 kB`)
  const text = [
    'vite v5.4.21 building for production...',
    'transforming...',
    '✓ 406 modules transformed.',
    'dist/index.html   0.46 kB',
    ...files,
    '✓ built in 17.39s',
  ]
  assert.equal(firstOf(text.join('\n')), undefined)
  const embedded = `warning: adding embedded git repository: oven
hint: You've added another git repository inside your current repository.
hint: Clones of the outer repository will not contain the contents of
hint: the embedded repository and will not know how to obtain it.
hint: If you meant to add a submodule, use:
${'hint: git submodule add <url> oven\n'.repeat(10)}`
  assert.match(firstOf(embedded)?.title ?? '', /^git/)
})

test('a fix is not known for a few of its words in the message of another program', () => {
  for (const [text, other] of [
    ["TypeError: bake() missing 2 required positional arguments: 'tray' and 'heat'", /Dart/],
    ['Error: A user with that name already exists', /Prisma/],
    ["fatal: Invalid object name 'HEAD~3'.", /SQL Server/],
    ['Error: Unresolved reference to schema of ovens', /Kotlin/],
    ['fatal: the repository could not be cloned', /DataCloneError/],
    ["Error: file 'oven.yml' could not be parsed", /DateTimeParse/],
    ["error: too many arguments for 'bake'. Expected 0 arguments but got 1.", /bash/],
  ] as const) {
    const { band, title = '' } = firstOf(text) ?? {}
    assert.ok(band !== 'known' || !other.test(title), text)
  }
})
