import assert from 'node:assert/strict'
import { test } from 'node:test'
import { commandOf } from '../../../../src/answer/starter/commands.ts'
import { answerTo, entries } from '../../../support/built-in.ts'
import { firstForHook } from '../../../support/local.ts'

function commandsFor(os: string | undefined, text: string, command?: string): readonly string[] {
  const { fixes } = answerTo(text, { command, env: { os } })
  return (fixes[0]?.solution?.commands ?? []).map(({ run, why }) => (why ? `${run} # ${why}` : run))
}

const NO_HOST = 'Error: getaddrinfo ENOTFOUND api.example.com'
const [LINUX, MAC, WINDOWS] = ['getent hosts HOST', 'dscacheutil -q host -a name HOST', 'nslookup HOST']

test('a caller gets the commands for its system', () => {
  assert.deepEqual(commandsFor('linux', NO_HOST), [LINUX])
  assert.deepEqual(commandsFor('darwin', NO_HOST), [MAC])
  assert.deepEqual(commandsFor('win32', NO_HOST), [WINDOWS])
  assert.deepEqual(commandsFor('Windows', NO_HOST), [WINDOWS])
})

test("the system that the text shows replaces the caller's", () => {
  assert.deepEqual(commandsFor('linux', `PS C:\\shop> npm start\n${NO_HOST}`), [WINDOWS])
  assert.deepEqual(commandsFor('darwin', `ann@pc:~/shop$ npm start\n${NO_HOST}`), [LINUX])
  assert.deepEqual(commandsFor('win32', `ann@pc:/mnt/c/shop$ npm start\n${NO_HOST}`), [LINUX])
})

test('commands name their system if it may be one of several', () => {
  assert.deepEqual(commandsFor(undefined, NO_HOST), [`${LINUX} # Linux`, `${MAC} # macOS`])
  assert.deepEqual(commandsFor('win32', NO_HOST, 'docker run shop'), [`${LINUX} # Linux`, `${WINDOWS} # Windows`])
})

test('Git Bash gets the syntax of sh and the programs of Windows', () => {
  const text = 'ann@pc MINGW64 ~/shop\nError: listen EADDRINUSE: address already in use :::4000'
  assert.deepEqual(commandsFor('win32', text), ['netstat -ano | findstr :4000', 'PORT=3001 COMMAND'])
})

test('a question about the server does not show Linux', () => {
  const text = `${entries.find(({ id }) => id === 'pg-refused')?.errors[0]}\nIs the server running?`
  assert.deepEqual(commandsFor('darwin', text), ['pg_isready', 'brew services start postgresql@VERSION'])
})

test('a misspelt label is refused', () => {
  assert.throws(() => commandOf('brew install git # Mac'), /must be one of Linux, macOS/)
})

test('a caller on Windows gets the commands of both shells, unless the text shows one', () => {
  const text = 'Error: listen EADDRINUSE: address already in use :::4000'
  assert.ok(commandsFor('win32', text).includes('PORT=3001 COMMAND # sh'))
  assert.ok(!commandsFor('win32', `PS C:\\shop> npm start\n${text}`).join().includes('PORT=3001'))
})

test('a line from Linux keeps its commands on another system', () => {
  assert.deepEqual(commandsFor('win32', 'error: linker `cc` not found'), ['sudo apt install build-essential # Linux'])
  assert.match(
    commandsFor('darwin', "error: command 'x86_64-linux-gnu-gcc' failed: No such file or directory").join(),
    /apt/,
  )
})

test('a hook names the system of alternative commands', () => {
  const answer = answerTo('Error: listen EADDRINUSE: address already in use :::3000', { env: { os: 'win32' } })
  assert.match(firstForHook(answer), /` \(PowerShell\)/)
})

test('the path of the Android SDK is written without a variable of an earlier command', () => {
  const text = entries.find(({ id }) => id === 'react-native-sdk')?.errors[0] ?? ''
  assert.match(commandsFor('linux', text).join(), /sdk\.dir=\$HOME/)
})

test('a rejected push gets no pull if the cause may be an amended commit, which the pull would drop', () => {
  const rejected = (reason: string): string =>
    commandsFor('linux', ` ! [rejected] main -> main (${reason})\nerror: failed to push some refs to '../hub'`).join()
  assert.match(rejected('fetch first'), /^git pull/)
  assert.match(rejected('non-fast-forward'), /^git log [^,]+$/)
})

test('no command opens an editor, guesses the script that failed or replaces the flags of a Makefile', () => {
  const unfit = /^git (?:commit$|rebase -i|stash pop)|^\w+=\S+ npm (?:start|test|run build)|^make .*FLAGS=/
  const commands = entries.flatMap(({ run = [] }) => run.map((one) => commandOf(one).run))
  assert.deepEqual(
    commands.filter((run) => unfit.test(run)),
    [],
  )
})

test('the fix for a taken port does not suggest that port', () => {
  const commands = commandsFor('linux', 'Error: listen EADDRINUSE: address already in use :::3001')
  assert.deepEqual(commands, ['lsof -i :3001', 'PORT=3002 COMMAND'])
})

test('the types of a scoped package have their own name, and a file of the project has none', () => {
  const runsFor = (name: string, file: string): readonly string[] | undefined => {
    const text = `a.ts(1,1): error TS7016: Could not find a declaration file for module '${name}'. '${file}' implicitly has an 'any' type.`
    return answerTo(text).fixes[0]?.solution?.commands?.map(({ run }) => run)
  }
  assert.deepEqual(runsFor('@babel/core', '/srv/node_modules/@babel/core/lib/index.js'), [
    'npm install --save-dev @types/babel__core',
  ])
  assert.deepEqual(runsFor('./legacy/chart', '/srv/legacy/chart.js'), [])
})
