import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { CommanderError } from 'commander'
import { createProgram, usageError } from '../../../src/cli/program.ts'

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
  assert.match(String(parsed('ask', 'what', 'does', '--force-with-lease', 'do')), /put the text in quotes/)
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
