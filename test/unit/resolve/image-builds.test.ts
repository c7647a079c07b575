import assert from 'node:assert/strict'
import { test } from 'node:test'
import { understand } from '../../../src/resolve/index.ts'
import { starter } from '../../support/built-in.ts'

const read = (...rows: readonly string[]) => understand({ text: rows.join('\n') })
const templateOf = (...rows: readonly string[]): string | undefined => read(...rows).primary?.template

/** Returns the end of BuildKit's output for a failed step. */
const buildKit = (command: string, ...output: readonly string[]): readonly string[] => [
  '------',
  ` > [2/3] RUN ${command}:`,
  ...output.map((line) => `8.446 ${line}`.trimEnd()),
  '------',
  `ERROR: failed to solve: process "/bin/sh -c ${command}" did not complete successfully: exit code: 1`,
]

test('the error of a step is read, however long its command is', () => {
  const command = `apk add ${'package '.repeat(200)}`
  const error = ['ERROR: unable to select packages:', '  tea (no such package):']
  assert.equal(templateOf(...buildKit(command, ...error)), templateOf(...error))
})

test("BuildKit's seconds are removed from every line of its summary", () => {
  const reason = 'tea requires Ruby version >= 3.0.0.'
  assert.equal(
    read(...buildKit('gem install tea', 'ERROR:  Error installing tea:', `\t${reason}`)).primary?.message,
    reason,
  )
})

test('an error of a step that passed ranks below the last line of the step that failed', () => {
  const passed = ["rm: cannot remove '/tmp/cache': No such file or directory"]
  const failed = 'the price list is too old'
  for (const [first, second, end] of [
    ['Step 1/2 : RUN a', 'Step 2/2 : RUN b', "The command '/bin/sh -c b' returned a non-zero code: 1"],
    ['STEP 1/2: RUN a', 'STEP 2/2: RUN b', 'Error: building at STEP "RUN b": while running runtime: exit status 1'],
  ] as const)
    assert.equal(read(first, ...passed, second, failed, end).primary?.message, failed)
})

test('the output of a step of BuildKit that passed is not read, also between the lines of another', () => {
  const harmless = "#4 0.512 rm: cannot remove '/tmp/cache': No such file or directory"
  const end = ['#5 ERROR: process "/bin/sh -c b" did not complete successfully: exit code: 1', ...buildKit('b')]
  const failed = 'error: the price list is too old'
  assert.equal(templateOf(`#5 0.100 ${failed}`, harmless, '#4 DONE 0.6s', ...end), templateOf(failed))
  assert.match(templateOf(harmless, '#4 DONE 0.6s', ...end) ?? '', /did not complete/)
  // An earlier build has used the same number.
  assert.equal(templateOf('#5 DONE 0.6s', `#5 0.100 ${failed}`, ...end), templateOf(failed))
  assert.match(templateOf(harmless, '#4 DONE 0.6s') ?? '', /cannot remove/)
})

test('the lines of the Dockerfile are not the error of a step that printed nothing', () => {
  const [rule = '', heading = '', ...rest] = buildKit('tox')
  const excerpt = ['Dockerfile:2', '   1 |     FROM python', '   2 | >>> RUN tox', '   3 |']
  assert.match(templateOf(rule, heading, rule, ...excerpt, ...rest) ?? '', /did not complete/)
})

/** An error, and the same as another version prints it or with the lines that follow it. */
const SAME: readonly (readonly [usual: string, other: string])[] = [
  [
    'E: Could not get lock /var/lib/apt/lists/lock. It is held by process 7',
    'E: Could not get lock /var/lib/apt/lists/lock. It is held by process 7\nE: Unable to lock directory /var/lib/apt/lists/',
  ],
  ['sh: 1: sudo: not found', '/tmp/nix/install: 149: sudo: not found'],
  [
    'E: Failed to fetch http://a.example/dists/old/Packages  404  Not Found',
    'W: Failed to fetch http://a.example/dists/old/Packages  404  Not Found\n\nE: Some index files failed to download.',
  ],
  [
    'E: Unable to locate package tea',
    "E: Unable to locate package tea1.2\nE: Couldn't find any package by regex 'tea1.2'",
  ],
  [
    'ERROR: unable to select packages:\n  tea (no such package):',
    'ERROR: unsatisfiable constraints:\n  tea (missing):',
  ],
  [
    'Error response from daemon: manifest for tea:latest not found: manifest unknown: manifest unknown',
    'ERROR: failed to solve: tea:1.2: failed to resolve source metadata for docker.io/library/tea:1.2: docker.io/library/tea:1.2: not found',
  ],
  [
    "Error response from daemon: pull access denied for tea, repository does not exist or may require 'docker login'",
    'ERROR: failed to solve: acme/tea:1: pull access denied, repository does not exist or may require authorization',
  ],
  [
    'standard_init_linux.go:228: exec user process caused: exec format error',
    'standard_init_linux.go:190: exec user process caused "exec format error"',
  ],
  [
    'HTTP request sent, awaiting response... 404 Not Found',
    'https://a.example/tea.tgz:\n2027-01-05 10:00:00 ERROR 404: Not Found.',
  ],
  ['HTTP request sent, awaiting response... 404 Not Found', 'wget: server returned error: HTTP/1.1 404 Not Found'],
  [
    'npm error code EBADPLATFORM\nnpm error Unsupported platform',
    'npm ERR! Linux 5.14.0\nnpm ERR! argv "node" "npm"\nnpm ERR! npm  v2.14.7\nnpm ERR! code EBADPLATFORM\nnpm ERR! Unsupported platform',
  ],
  [
    'Traceback (most recent call last):\n  File "setup.py", line 1, in <module>\nAttributeError: cython_sources',
    'Building\n    Traceback (most recent call last):\n      File "setup.py", line 1, in <module>\n    AttributeError: cython_sources\n    ----------',
  ],
  [
    'configure: error: Please reinstall libtea',
    "configure: error: Please reinstall libtea\nERROR: `/tmp/tea/configure --with-tea' failed",
  ],
  [
    'tea requires Ruby version >= 3.0.0.',
    "debconf: (Can't locate Term/ReadLine.pm in @INC (you may need to install it) at a.pm line 7.)\ntea requires Ruby version >= 3.0.0.",
  ],
]
for (const [usual, other] of SAME)
  test(`reads ${JSON.stringify(other.slice(0, 60))} like its usual form`, () => {
    assert.ok(templateOf(usual))
    assert.equal(templateOf(other), templateOf(usual))
  })

test('common failures of a build have a known built-in fix', () => {
  for (const [title, ...output] of [
    [/package was not found/, 'E: Unable to locate package tea'],
    [/no Release file/, "E: The repository 'http://a.example/debian old Release' does not have a Release file."],
    [/list of packages/, 'E: Failed to fetch http://a.example/dists/old/main/binary-arm64/Packages  404  Not Found'],
    [/fetch a package/, 'E: Failed to fetch http://a.example/pool/main/t/tea_1.0_all.deb  404  Not Found'],
    [/nobody answers/, 'Do you want to continue? [Y/n] Abort.'],
    [/pinned version/, 'ERROR: unable to select packages:', '  tea-1.1-r0:', '    breaks: world[tea=1.0-r0]'],
    [/even if the file exists/, '/bin/sh: 1: ./scripts/setup.sh: not found'],
    [/lack access/, 'pull access denied for tea, repository does not exist'],
  ] as const) {
    const [fix] = starter.answer(read(...buildKit('./install', ...output)), 1).fixes
    assert.match(fix?.title ?? '', title)
    assert.equal(fix?.band, 'known', fix?.title)
  }
})
