import assert from 'node:assert/strict'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { type IncomingMessage, request } from 'node:http'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { test } from 'node:test'
import type { Captured, Ran } from '../../../src/agents/capture/index.ts'
import { gatewayBench } from '../../support/gateway.ts'

const ERROR = "Error: Cannot find module 'left-pad'"
const ANSWER = {
  fixes: [
    {
      id: 'k_1',
      band: 'known',
      title: 'left-pad is missing',
      solution: { commands: [{ run: 'npm install left-pad' }] },
      suspicious: [],
      destructive: [],
    },
  ],
  problem: { tool: null, message: ERROR },
  receipt: null,
}

test('what came too late for the agent is said after the next failure, and then no more', async (t) => {
  let patience = new AbortController()
  const ask = (): Promise<unknown> => {
    // The node notices later that the agent is gone.
    patience.abort()
    return Promise.resolve(ANSWER)
  }
  const {
    app: { app },
    local,
  } = gatewayBench({ behind: { ask: ask as never } })
  t.after(() => app.close())
  const folder = mkdtempSync(join(tmpdir(), 'mcp-swarm-hooks-'))
  t.after(() => rmSync(folder, { recursive: true }))
  const socketPath = join(folder, 'api.sock')
  await app.listen({ path: socketPath })
  const send = async (signal?: AbortSignal): Promise<string> => {
    const headers = { authorization: `Bearer ${local}`, 'content-type': 'application/json' }
    const sent = request({ socketPath, path: '/v1/hooks', method: 'POST', headers, signal })
    sent.end(JSON.stringify({ hook_event_name: 'PostToolUse', session_id: 's', tool_response: ERROR }))
    const [response] = (await once(sent, 'response')) as [IncomingMessage]
    return text(response)
  }
  const sendInVain = async (): Promise<void> => {
    patience = new AbortController()
    await assert.rejects(send(patience.signal))
  }
  await sendInVain()
  assert.match(await send(), /npm install left-pad/)
  await sendInVain()
  const fourth = await send()
  assert.match(fourth, /the same failure for the 4th time/)
  assert.doesNotMatch(fourth, /npm install left-pad/, 'it stands in the context of the session')
  assert.equal(await send(), '{}')
})

test('a fix that deletes something is announced, without its commands', async (t) => {
  const fixes = ANSWER.fixes.map((fix) => ({ ...fix, destructive: ['rm -rf node_modules'] }))
  const {
    app: { app },
    local,
  } = gatewayBench({ behind: { ask: async () => ({ ...ANSWER, fixes }) } })
  t.after(() => app.close())
  const { body } = await app.inject({
    method: 'POST',
    url: '/v1/hooks',
    headers: { authorization: `Bearer ${local}` },
    payload: { hook_event_name: 'PostToolUse', tool_response: ERROR },
  })
  assert.match(body, /call resolve_error/)
  assert.doesNotMatch(body, /left-pad|rm -rf/)
})

test('the built-in fixes are loaded when a session starts, before its first failure', async (t) => {
  const asked = Promise.withResolvers<unknown>()
  const ask = (...what: unknown[]): Promise<unknown> => {
    asked.resolve(what)
    return Promise.resolve({ items: [], next: null })
  }
  const {
    app: { app },
    local,
  } = gatewayBench({ behind: { ask: ask as never } })
  t.after(() => app.close())
  const { statusCode } = await app.inject({
    method: 'POST',
    url: '/v1/hooks',
    headers: { authorization: `Bearer ${local}` },
    payload: { hook_event_name: 'SessionStart', session_id: 's' },
  })
  assert.equal(statusCode, 200)
  assert.deepEqual(await asked.promise, ['list', { starter: true, limit: 1 }])
})

test('a fix that was saved too late for the hook is named once, after the next command of that session', async (t) => {
  const saved = Promise.withResolvers<Captured>()
  const capture = {
    ...gatewayBench().parts.capture,
    passed: async ({ command }: Ran) => (command === 'make' ? saved.promise : undefined),
  }
  const { app } = gatewayBench({ kind: 'socket', behind: { capture } }).app
  t.after(() => app.close())
  const after = async (session: string, command: string): Promise<string> => {
    const payload = { hook_event_name: 'PostToolUse', session_id: session, cwd: '/shop', tool_input: { command } }
    return (await app.inject({ method: 'POST', url: '/v1/hooks', payload })).body
  }
  assert.equal(await after('a', 'make'), '{}')
  saved.resolve({ item: 'k_1' as never, text: 'kept what fixed make' })
  assert.equal(await after('b', 'ls'), '{}')
  assert.match(await after('a', 'ls'), /kept what fixed make/)
  assert.equal(await after('a', 'ls'), '{}')
})
