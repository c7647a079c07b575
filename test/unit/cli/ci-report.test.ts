import assert from 'node:assert/strict'
import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { createServer as createPlainServer } from 'node:http'
import { createServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { postTo, reportIssues } from '../../../src/cli/ci-report.ts'
import { locateError } from '../../../src/cli/verbs/ci.ts'
import { selfSigned } from '../../../src/api/gateway/tls/self-signed.ts'

test('a certificate that a node made leads to NODE_EXTRA_CA_CERTS', async (t) => {
  const server = createServer(selfSigned({ subject: 'alpha', hosts: ['127.0.0.1'] }, Date.now()))
  await once(server.listen(0, '127.0.0.1'), 'listening')
  t.after(() => server.close())
  const post = postTo({ node: `https://127.0.0.1:${(server.address() as AddressInfo).port}` })
  await assert.rejects(async () => post?.('/v1/resolve', {}), { next: /tls\.crt.*NODE_EXTRA_CA_CERTS/ })
})

test('a node is reached at an IPv6 address', async (t) => {
  const server = createPlainServer(({ headers }, reply) => reply.end(JSON.stringify(headers.host)))
  t.after(() => server.close())
  const isListening = await once(server.listen(0, '::1'), 'listening').catch(() => false)
  if (!isListening) return t.skip('needs IPv6')
  const host = `[::1]:${(server.address() as AddressInfo).port}`
  assert.equal(await postTo({ node: `http://${host}` })?.('/v1/resolve', {}), host)
})

test('the body limit of a reverse proxy leads to its setting', async (t) => {
  const server = createPlainServer((_request, reply) => reply.writeHead(413).end('<html>Too Large</html>'))
  await once(server.listen(0, '127.0.0.1'), 'listening')
  t.after(() => server.close())
  const post = postTo({ node: `http://127.0.0.1:${(server.address() as AddressInfo).port}` })
  await assert.rejects(async () => post?.('/v1/resolve', {}), { next: /client_max_body_size/ })
})

test('an issue is at the file of the error, also in colour, and not at that of a warning near it', () => {
  const output = 'README.md:10:3 warning: unused link\nError: sealed\n    at run (\x1b[96mpackage.json\x1b[0m:3:1)'
  assert.deepEqual(locateError(output, 'sealed'), { file: 'package.json', line: 3 })
  const pytest = "package.json:2: in <module>\nE   ModuleNotFoundError: No module named 'a'\n\nREADME.md:40: old api"
  assert.equal(locateError(pytest, 'No module named')?.file, 'package.json')
})

test('a long description in a report has a command whole, or not at all', (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'ci-report-'))
  t.after(() => rmSync(folder, { recursive: true }))
  const codeQuality = join(folder, 'report.json')
  const [action, run] = ['Clear it. '.repeat(48), 'rm -rf /var/lib/builder/artifacts/cache']
  for (const text of [`${action}\n${run}`, `${action}\`${run}\``]) {
    reportIssues({ codeQuality }, 'test', [{ text, key: 'a', file: 'a', line: 1 }])
    const [{ description }] = JSON.parse(readFileSync(codeQuality, 'utf8')) as [{ description: string }]
    assert.equal(description, `${action}\n… (the rest is in the log)`)
  }
})

test('a key is sent without its line break; the suggested key may report outcomes', async (t) => {
  const server = createPlainServer((_request, reply) => reply.writeHead(401).end('{}'))
  await once(server.listen(0, '127.0.0.1'), 'listening')
  t.after(() => server.close())
  process.env['SWARM_API_KEY'] = 'mcps_1\n'
  const post = postTo({ node: `http://127.0.0.1:${(server.address() as AddressInfo).port}` })
  delete process.env['SWARM_API_KEY']
  await assert.rejects(async () => post?.('/v1/resolve', {}), { why: /the key in/, next: /--scope contribute/ })
})

test('a key with a line break inside is refused, and not printed', (t) => {
  t.after(() => delete process.env['SWARM_API_KEY'])
  for (const key of ['mcps_1\r\nId 1, read', 'mcps_1…']) {
    process.env['SWARM_API_KEY'] = key
    assert.throws(() => postTo({ node: 'http://127.0.0.1:1' }), { why: /^SWARM_API_KEY has a line break[a-z ]+$/ })
  }
})
