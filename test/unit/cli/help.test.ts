import assert from 'node:assert/strict'
import { test } from 'node:test'
import { commandsOf } from '../../../scripts/cli-page.ts'
import { createProgram } from '../../../src/cli/program.ts'
import { Home } from '../../support/cli.ts'

const SCREEN = { lines: 24, columns: 80 }
const LINES_MAX = 20
const FLAG_LISTS = /^(?:Options|Flags of every command):\n(?: .*\n)+/gm

/** Returns the commands that a help text lists. */
const listed = (text: string): readonly string[] => text.match(/(?<=^ {2})[a-z][a-z-]*(?= {2})/gm) ?? []

test('--help shows the everyday commands on one screen, and says how to list the others', async (t) => {
  const { code, stdout } = await new Home(t).cli(['--help'])
  const lines = stdout.trimEnd().split('\n')
  assert.equal(code, 0)
  assert.equal(listed(stdout).length, 11)
  assert.ok(lines.length < SCREEN.lines && lines.every((line) => line.length <= SCREEN.columns), stdout)
  assert.match(stdout, /mcp-swarm help all/)
})

test('help all lists every command', async (t) => {
  const { code, stdout } = await new Home(t).cli(['help', 'all'])
  const names = createProgram().commands.map((command) => command.name())
  assert.equal(code, 0)
  assert.deepEqual(listed(stdout).toSorted(), names.toSorted())
})

test('besides its flags, the help of a command has at most 20 lines of text', () => {
  const long = commandsOf(createProgram()).filter(({ command }) => {
    const text = command.configureOutput({ getOutHelpWidth: () => SCREEN.columns }).helpInformation()
    return text.replaceAll(FLAG_LISTS, '').split('\n').filter(Boolean).length > LINES_MAX
  })
  assert.deepEqual(
    long.map(({ name }) => name),
    [],
  )
})

test('the help of a command shows an example, and points to the rest of its manual', async (t) => {
  const { stdout } = await new Home(t).cli(['import', '--help'])
  assert.match(stdout, /^Example:\n {2}\$ mcp-swarm import /m)
  assert.match(stdout, /^More: .*docs\/cli\.md#import$/m)
})
