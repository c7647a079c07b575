import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { createServer, request } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { test } from 'node:test'
import { gatewayBench } from '../support/gateway.ts'
import { conformanceServer } from '../support/mcp-fixture.ts'

const SUITE = join(import.meta.dirname, '../../node_modules/@modelcontextprotocol/conformance/dist/index.js')

/*
 * The official suite tests its own kind of server, behind the gateway's connection handling, hooks and body parsing.
 * It has no API keys, so a proxy adds one.
 */
test('the MCP conformance suite passes through the gateway', async (t) => {
  const bench = gatewayBench({ readsPerMinute: 100_000, behind: { mcpServer: conformanceServer } })
  const { app } = bench.app
  await app.listen({ host: '127.0.0.1', port: 0 })
  const { port } = app.server.address() as AddressInfo
  const proxy = createServer((asked, reply) => {
    const headers = { ...asked.headers, 'x-api-key': bench.local }
    const passed = request({ host: '127.0.0.1', port, method: asked.method, path: asked.url, headers }, (answer) => {
      reply.writeHead(answer.statusCode ?? 500, answer.headers)
      answer.pipe(reply)
    })
    reply.once('close', () => passed.destroy())
    passed.once('error', () => reply.destroy())
    asked.pipe(passed)
  })
  t.after(async () => {
    proxy.close()
    proxy.closeAllConnections()
    await bench.app.closeMcp()
    await app.close()
  })
  await new Promise<void>((resolve) => void proxy.listen(0, '127.0.0.1', resolve))
  const url = `http://127.0.0.1:${(proxy.address() as AddressInfo).port}/mcp`
  const failuresOf = async (requirements: string): Promise<readonly string[]> => {
    const args = [SUITE, 'server', '--url', url, '--requirements', requirements]
    const output = await new Promise<string>((resolve) => {
      execFile(process.execPath, args, { maxBuffer: 64 * 1024 * 1024 }, (_error, stdout, stderr) =>
        resolve(stdout + stderr),
      )
    })
    const [, scored = '', unscored = ''] = output.split(/^=== SUMMARY ===$|^Not scored for /m)
    assert.match(scored, /^Total: /m, output.slice(-5_000))
    return [...scored.matchAll(/^✗ ([\w-]+):/gm)].flatMap(([, name = '']) => (unscored.includes(name) ? [] : [name]))
  }
  assert.deepEqual(await failuresOf('2026-07-28'), [])
  // In these scenarios the server asks the client while a tool runs. That needs a session, and none of our tools does
  // it.
  assert.deepEqual(await failuresOf('2025-11-25'), [
    'tools-call-sampling',
    'tools-call-elicitation',
    'elicitation-sep1034-defaults',
    'elicitation-sep1330-enums',
  ])
})
