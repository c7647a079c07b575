import assert from 'node:assert/strict'
import { rmSync } from 'node:fs'
import { dirname } from 'node:path'
import { test } from 'node:test'
import { editText } from '../../../src/cli/text-editor.ts'
import { JoinRequests } from '../../../src/swarm/admission/join-requests.ts'
import { nodeId } from '../../../src/common/index.ts'
import { findMember } from '../../../src/swarm/requests/swarm-requests.ts'
import { authorsCalled } from '../../../src/knowledge/trust/index.ts'

test('a node is found by its id as `nodes` prints it', () => {
  const ids = ['12D3KooWEqBMAovgJoc7R8ZQvd', '12D3KooWSgQmQHk4yZ7X5hVb6K'].map(nodeId)
  const members = ids.map((node) => ({ node, name: 'laptop' }))
  assert.equal(findMember('12D3Ko…5hVb6K', members).node, ids[1])
  const authors = { fact: () => ({}), nameOf: () => 'laptop' }
  assert.deepEqual(authorsCalled({ authors: ids } as never, authors as never, '12D3Ko…5hVb6K', 0), [ids[1]])
  const pending = new JoinRequests({ swarm: nodeId('swarm'), clock: { now: () => 0 }, blocked: [] })
  for (const id of ids)
    pending.ask(id, '', { v: 1, swarm: null, of: null, name: 'laptop', role: 'auto', version: '', ticket: null })
  assert.deepEqual(pending.block('12D3Ko…5hVb6K'), { ok: true, value: ids[1] })
})

test('the command that submits a refused text again quotes its file', async (t) => {
  const { env } = process
  t.after(() => (process.env = env))
  process.env = { ...env, VISUAL: 'true' }
  let word = ''
  const send = () => Promise.reject(new Error('refused'))
  await assert.rejects(editText({ name: 'my text.json', text: '', again: (file) => (word = file), send }))
  assert.match(word, /^'.*mcp-swarm-\w+.my text\.json'$/)
  rmSync(dirname(word.slice(1, -1)), { recursive: true })
})
