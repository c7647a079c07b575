import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { CommanderError } from 'commander'
import { createProgram, usageError } from '../../../src/cli/program.ts'
import { SwarmError } from '../../../src/common/index.ts'

/** Returns the text and the value of --name that a command would get, or its advice for wrong usage. */
function parsed(verb: string, ...args: string[]): unknown {
  const program = createProgram(verb)
  const command = program.commands[0]!.action(() => {})
  try {
    program.parse([verb, ...args], { from: 'user' })
  } catch (error) {
    return usageError(error as CommanderError, program, [verb, ...args]).next
  }
  return [command.args, command.opts()['name']]
}

test('a quoted error that begins with a hyphen is text', () => {
  const [bash, go] = ['-bash: jq: command not found', '--- FAIL: TestSum (0.00s)']
  assert.deepEqual(parsed('resolve', bash, '--name=my node'), [[bash], 'my node'])
  assert.deepEqual(parsed('ask', 'why', go, bash, '--', '--name'), [['why', go, bash, '--name'], undefined])
})

test('an unknown flag among the words of a question is refused, with the advice to quote', () => {
  assert.match(
    String(parsed('ask', 'what', 'does', '--force-with-lease', 'do')),
    /put the text in quotes, or after --/,
  )
  assert.match(String(parsed('resolve', '--nme=my node')), /--help/)
  assert.doesNotMatch(String(parsed('status', '--- FAIL: x')), /quotes/)
})

test('a word from another tool gets the command or flag with its meaning, and a typing error the closest one', () => {
  const meant = (typed: string): string | undefined => {
    const [program, args] = [createProgram(), typed.split(' ')]
    try {
      program.parse(args, { from: 'user' })
    } catch (error) {
      return /Did you mean (.+)\?/.exec(usageError(error as CommanderError, program, args).next ?? '')?.[1]
    }
    return assert.fail(`${typed} is a command`)
  }
  const expected = {
    setup: 'connect',
    'revoke dev2': 'nodes remove --revoke',
    'nodes revoke dev2': 'nodes remove --revoke',
    leave: 'stop --leave',
    'search status': 'knowledge search',
    'knowledge remove k_1': 'knowledge delete',
    'knowledge add --error x': 'share',
    'knowledge duplicates': 'knowledge alike',
    'knowledge undelete k_1': 'knowledge restore',
    'keys create --label ci': 'keys new',
    'share --solution x': '--action',
    'knowledge delete k_1 --force': '--yes',
    'logs --tail=5': '--lines',
    'status --force': undefined,
    'keys rotat': 'keys rotate',
    'token list': undefined,
  }
  assert.deepEqual(Object.fromEntries(Object.keys(expected).map((typed) => [typed, meant(typed)])), expected)
})

/** Returns the flags that a command would get, or the advice for its wrong usage. */
function flagsOf(typed: string): unknown {
  const [program, args] = [createProgram(), typed.split(' ')]
  let flags: unknown
  for (const command of program.commands.flatMap((one) => [one, ...one.commands]))
    if (command.name() !== 'knowledge') command.action(() => void (flags = command.opts()))
  try {
    program.parse(args, { from: 'user' })
  } catch (error) {
    return (error instanceof SwarmError ? error : usageError(error as CommanderError, program, args)).next
  }
  return flags
}

test('flags before a subcommand apply to it', () => {
  assert.deepEqual(flagsOf('token --role worker --guest new --uses 2'), { role: 'worker', guest: true, uses: 2 })
  assert.deepEqual(flagsOf('nodes --name beta --json drain gamma'), { name: 'beta', json: true })
  assert.deepEqual(flagsOf('config --swarm set voters.max 3'), { swarm: true })
  assert.deepEqual(flagsOf('config --swarm rollback 1'), {})
  assert.match(String(flagsOf('service --user install --system')), /--help/)
})

test('a flag that stands too early gets the advice to move it', () => {
  assert.equal(flagsOf('--json status'), 'Put flags after `mcp-swarm status`.')
  assert.equal(flagsOf('--name=beta nodes pending'), 'Put flags after `mcp-swarm nodes pending`.')
  assert.equal(flagsOf('knowledge --name beta get k_1'), 'Put flags after `mcp-swarm knowledge get`.')
  assert.match(String(flagsOf('keys --json list all')), /keys list --help/)
})

test('a flag of the command is not taken as the value of another', () => {
  assert.match(String(flagsOf('share --text a --tag --private')), /variable of the shell.* --tag=--private$/)
  assert.deepEqual(flagsOf('share --tag=--private --action --force'), { tag: ['--private'], action: '--force' })
  assert.deepEqual(flagsOf('run tool --name --json'), { pty: true })
  assert.deepEqual(flagsOf('ask -- --name --json'), {})
})

test('an empty path does not stand for the current folder, nor does - name a backup', async () => {
  const run = (...args: string[]) => createProgram().parseAsync([...args, '--name', 'none'], { from: 'user' })
  await assert.rejects(run('folders', 'add', ''), /the path is empty/)
  await assert.rejects(run('export', ''), /the path is empty/)
  await assert.rejects(run('backup', '-'), /cannot be written to standard output/)
})

test('a flag that takes one value gets a warning if it is given several', (t) => {
  const written = t.mock.method(process.stderr, 'write', () => true)
  const warningsOf = (typed: string): string => {
    written.mock.resetCalls()
    flagsOf(typed)
    return written.mock.calls.map(({ arguments: [text] }) => String(text)).join('')
  }
  assert.match(warningsOf('purge --author a --author b'), /--author is given more than once/)
  assert.match(warningsOf('token --role worker new --role auto'), /--role is given more than once/)
  assert.equal(warningsOf('export --tag a --tag b --name x --name x'), '')
  assert.equal(warningsOf('connect --scope project'), '')
})
