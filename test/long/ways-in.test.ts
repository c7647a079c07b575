import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Home, until } from '../support/cli.ts'

test('with `questions: local`, `ask` does not send its text to the memory of another node', async (t) => {
  const home = new Home(t)
  const env = { MCP_SWARM_QUESTIONS: 'local' }
  await home.startWith(env, 'alpha', '--with', 'memory')
  await home.startWith(env, 'beta')
  const question = 'how do we deploy the shop'
  await home.json(['memory', 'store', '--name', 'alpha', '--question', question, '--response', 'by wheelbarrow'])
  const finds = async (name: string, ...verb: readonly string[]): Promise<boolean> =>
    (await home.cli([...verb, '--name', name, question])).stdout.includes('wheelbarrow')
  await until('beta reaches the memory', () => finds('beta', 'memory', 'search'))
  assert.deepEqual([await finds('alpha', 'ask'), await finds('beta', 'ask')], [true, false])
})
