import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { test } from 'node:test'
import { postTo } from '../../../src/cli/ci-report.ts'
import { selfSigned } from '../../../src/gateway/tls/self-signed.ts'

test('a certificate that a node made leads to NODE_EXTRA_CA_CERTS', async (t) => {
  const server = createServer(selfSigned({ subject: 'alpha', hosts: ['127.0.0.1'] }, Date.now()))
  await once(server.listen(0, '127.0.0.1'), 'listening')
  t.after(() => server.close())
  const post = postTo({ node: `https://127.0.0.1:${(server.address() as AddressInfo).port}` })
  await assert.rejects(async () => post?.('/v1/resolve', {}), { next: /tls\.crt.*NODE_EXTRA_CA_CERTS/ })
})
