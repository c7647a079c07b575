import assert from 'node:assert/strict'
import { test } from 'node:test'
import { resultWithoutNode } from '../../../../../src/api/gateway/mcp/index.ts'
import { tools } from '../../../../../src/api/operations/index.ts'
import { gatewayBench, NO_MEMORY } from '../../../../support/gateway.ts'

const STATELESS = {
  _meta: {
    'io.modelcontextprotocol/protocolVersion': '2026-07-28',
    'io.modelcontextprotocol/clientInfo': { name: 'test', version: '1' },
    'io.modelcontextprotocol/clientCapabilities': {},
  },
}

const definitionOf = (name: string) => tools.find((one) => one.name === name)?.definition

test('all tool definitions take 1,200 tokens at most, and start with when to call them', () => {
  const all = tools.map(({ definition, name }) => ({ name, ...definition }))
  const tokens = JSON.stringify(all).length / 4
  assert.ok(tokens <= 1_200, `${tokens} tokens`)
  // Some clients show the model only this much.
  assert.match(
    definitionOf('resolve_error')?.description.slice(0, 150) ?? '',
    /^Call this first when a command, build or test fails/,
  )
})

test('the bridge and the node give the same handshake answers', async (t) => {
  const bench = gatewayBench({ behind: { memory: { ...NO_MEMORY, isThere: () => false } } })
  t.after(() => bench.app.closeMcp())
  const handshake = (protocolVersion: string): object => ({
    protocolVersion,
    capabilities: {},
    clientInfo: { name: 'test', version: '1' },
  })
  const requests = [
    ['initialize', handshake('2025-06-18')],
    ['initialize', handshake('2024-11-05')],
    ['initialize', handshake('2099-01-01')],
    ['tools/list', {}],
    ['prompts/list', {}],
    ['resources/list', {}],
    ['resources/templates/list', {}],
    ['ping', {}],
    ['server/discover', STATELESS],
    ['tools/list', STATELESS],
    ['prompts/list', STATELESS],
    ['resources/list', STATELESS],
    ['resources/templates/list', STATELESS],
  ] as const
  for (const [method, params] of requests) {
    const answer = await bench.app.app.inject({
      method: 'POST',
      url: '/mcp',
      headers: {
        host: 'localhost',
        'x-api-key': bench.local,
        'content-type': 'application/json',
        accept: 'application/json, text/event-stream',
        ...('_meta' in params ? { 'mcp-protocol-version': '2026-07-28', 'mcp-method': method } : {}),
      },
      payload: JSON.stringify({ jsonrpc: '2.0', id: 1, method, params }),
    })
    const { result } = JSON.parse(/^data: (\{.*)$/m.exec(answer.body)?.[1] ?? answer.body) as { result?: object }
    assert.deepEqual(JSON.parse(JSON.stringify(resultWithoutNode({ method, params }, '0'))), result, method)
  }
  assert.equal(resultWithoutNode({ method: 'tools/call' }, '0'), undefined)
})

test('share_knowledge declares the pitfalls of a step, which guide_feature promises', () => {
  assert.match(
    JSON.stringify(definitionOf('share_knowledge')?.inputSchema),
    /"do":\{[^}]*\},"pitfalls":\{"type":"array"/,
  )
})
