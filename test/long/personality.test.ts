import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { Home, until } from '../support/cli.ts'
import { UNKNOWN } from '../support/errors.ts'
import { gardener } from '../support/voices.ts'

type Json = Record<string, unknown>

test('a personality created on one node is used on all, also after a restart', async (t) => {
  const home = new Home(t)
  await home.start('alpha')
  await home.startWith({ MCP_SWARM_PERSONALITY_VOICE: 'gardener' }, 'beta', '--with', 'personality')
  const status = async (): Promise<string> => (await home.cli(['status', '--name', 'beta'])).stdout
  assert.match(await status(), /personality +gardener \(personality.voice\) does not exist, so neutral is used/)
  const at = (node: string, ...args: string[]): string[] => ['personality', ...args, '--name', node]
  const file = join(home.dir, 'gardener.yaml')
  const { name: _name, ...fields } = gardener
  writeFileSync(file, JSON.stringify({ ...fields, phrases: { ...fields.phrases, hit: 'Look at `this`.' } }))
  const refused = await home.cli(at('alpha', 'new', 'gardener', '--from', file))
  assert.equal(refused.code, 2)
  assert.match(refused.stderr, /phrases\.hit: it contains a digit, code/)
  writeFileSync(file, `# YAML\n${JSON.stringify(fields)}\n`)
  await until(
    'they are one swarm',
    async () => (await home.cli(at('alpha', 'new', 'gardener', '-f', file))).code === 0,
  )
  assert.equal((await home.cli(at('alpha', 'new', 'gardener', '-f', file))).code, 6)
  assert.equal((await home.cli(at('alpha', 'use', 'gardener'))).code, 0)

  const counts = async (node: string): Promise<unknown> => {
    const { chosen_by: by, name, version } = await home.json<Json>(at(node, 'show', '--json'))
    return [name, version, by].join()
  }
  await until('beta has it', async () => (await counts('beta')) === 'gardener,1,swarm')
  assert.doesNotMatch(await status(), /does not exist/)
  assert.match((await home.cli(at('beta'))).stdout, /^NAME .* DESCRIPTION\n/)
  const said = async (node: string): Promise<unknown> =>
    (await home.json<Json>(['resolve', '--name', node], { input: UNKNOWN }))['message']
  assert.deepEqual([await said('alpha'), await said('beta')], [undefined, gardener.phrases.miss])

  const input = JSON.stringify({ ...fields, phrases: { ...fields.phrases, miss: 'Nothing grows here.' } })
  const late = await home.cli(at('beta', 'edit', 'gardener', '-f', '-', '--if-version', '0'), { input })
  assert.equal(late.code, 6, late.stderr)
  const edited = await home.cli(at('beta', 'edit', 'gardener', '-f', '-'), { input })
  assert.match(edited.stdout, /saved gardener, version 2/, edited.stderr)
  await home.cli(['stop', '--name', 'beta'])
  await home.start('beta', '--with', 'personality')
  await until('it is as it was', async () => (await counts('beta')) === 'gardener,2,swarm')
  assert.equal(await said('beta'), 'Nothing grows here.')
  const list = await home.json<{ voices: Json; personalities: Json[] }>(at('alpha', 'list'))
  assert.deepEqual([list.personalities.length, list.voices['swarm'], list.voices['speaks']], [6, 'gardener', false])
})

test('an agent gets its personality by the name that it gives as an MCP client', async (t) => {
  const home = new Home(t)
  await home.start('alpha', '--no-mdns', '--no-beacon', '--with', 'personality')
  await until(
    'it is chosen',
    async () => (await home.cli(['personality', 'use', 'terse', '--agent', 'claude-code'])).code === 0,
  )
  const clientInfo = { name: 'claude-code', version: '1' }
  const input = [
    { method: 'initialize', params: { protocolVersion: '2025-06-18', capabilities: {}, clientInfo } },
    { method: 'tools/call', params: { name: 'resolve_error', arguments: { error: UNKNOWN } } },
    { method: 'prompts/get', params: { name: 'speak_as' } },
  ]
    .map((message, id) => `${JSON.stringify({ jsonrpc: '2.0', id, ...message })}\n`)
    .join('')
  const { stdout } = await home.cli(['mcp'], { input })
  assert.match(stdout, /"text":"Unknown\.\\n/)
  assert.match(stdout, /Speak as terse/)
})

test('what `show` prints is accepted by `edit`, with the version that it names', async (t) => {
  const home = new Home(t)
  await home.start('alpha', '--no-mdns', '--no-beacon')
  await until('it leads', async () => (await home.cli(['personality', 'use', 'neutral'])).code === 0)
  const { stdout: input } = await home.cli(['personality', 'show', 'neutral'])
  const edit = () => home.cli(['personality', 'edit', 'neutral', '--from', '-', '--if-version', '1'], { input })
  assert.match((await edit()).stdout, /saved neutral, version 2/)
  assert.equal((await edit()).code, 6)
  assert.match((await home.cli(['personality', 'show', '--lang', 'de', '--prompt'])).stdout, /Write in de/)

  await home.cli(['personality', 'new', 'gardener', '--from', '-'], { input: JSON.stringify(gardener) })
  await home.cli(['personality', 'use', 'gardener'])
  await home.cli(['personality', 'delete', 'gardener'])
  assert.match((await home.cli(['personality'])).stderr, /the swarm: gardener \(deleted\)/)
})
