import assert from 'node:assert/strict'
import { test } from 'node:test'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { nodePaths, statePaths } from '../../../src/common/files/index.ts'
import { DAY_MS } from '../../../src/common/index.ts'
import { openGateway } from '../../../src/api/gateway/server.ts'
import { selfSigned } from '../../../src/api/gateway/tls/self-signed.ts'
import { expiryCheck, prepareLan } from '../../../src/node/lan.ts'
import { gatewayBench, HandClock, memoryRing } from '../../support/gateway.ts'
import { ask } from '../../support/lan.ts'
import { scratch } from '../../support/storage.ts'

function nodeIn(dir: string, api: object, keyDays: number) {
  const clock = new HandClock()
  clock.time = Date.now()
  const keys = memoryRing(clock)
  const { key } = keys.make({ name: 'ci', scopes: ['read'], ttlMs: keyDays * DAY_MS })
  const lines: string[] = []
  const remark = (_level: string, text: string): number => lines.push(text)
  const context = { clock, config: { api }, name: 'a', paths: nodePaths(statePaths({}, dir), 'a'), remark } as never
  return { clock, context, key, keys, logged: () => lines.splice(0).join('\n') }
}

test('a running node serves a renewed certificate once both files fit, and logs when it is not valid', async (t) => {
  const dir = scratch(t)
  const api = { hosts: [], listen: ['0.0.0.0:0'], tlsCert: join(dir, 'crt'), tlsKey: join(dir, 'key') }
  const { clock, context, keys, logged } = nodeIn(dir, api, 2_000)
  const old = selfSigned({ subject: 'old', hosts: ['a'] }, clock.now())
  const renewed = selfSigned({ subject: 'new', hosts: ['a'] }, clock.now())
  writeFileSync(api.tlsCert, old.cert)
  writeFileSync(api.tlsKey, old.key, { mode: 0o600 })
  const lan = await prepareLan(context, keys)
  const options = { readsPerMinute: 100, writesPerMinute: 100, socket: join(dir, 'sock'), hosts: [], port: 0 }
  const gateway = await openGateway(gatewayBench().parts, {
    ...options,
    lan: lan && { ...lan, addresses: [{ host: '127.0.0.1', port: 0 }] },
  })
  t.after(() => gateway.close())
  const live = { port: Number(new URL(gateway.lanUrls[0] ?? '').port), path: '/livez' }
  const check = expiryCheck(context, keys, lan, gateway)

  for (const { cert, key } of [
    { ...renewed, cert: `${renewed.cert}${old.cert.slice(0, 200)}` },
    ...[5, -900].map((days) => selfSigned({ subject: 'other', hosts: ['a'] }, clock.now() + days * DAY_MS)),
  ]) {
    writeFileSync(api.tlsCert, cert)
    writeFileSync(api.tlsKey, key)
    check()
    await ask({ ...live, ca: old.cert })
    assert.match(logged(), /keeps its present certificate/)
  }
  writeFileSync(api.tlsCert, renewed.cert)
  check()
  assert.match(logged(), /keeps its present certificate.*not the key of/)
  await ask({ ...live, ca: old.cert })
  writeFileSync(api.tlsKey, renewed.key)
  check()
  assert.ok(logged().endsWith(`fingerprint ${lan?.facts.fingerprint}`))
  await ask({ ...live, ca: renewed.cert })

  for (const [days, says] of [
    [-5, /not valid before/],
    [820, /expires on/],
    [20, /expired on/],
  ] as const) {
    clock.time += days * DAY_MS
    check()
    assert.match(logged(), says)
  }
})

test('the log warns once a day of a key that is used on this machine and expires', (t) => {
  const { clock, context, key, keys, logged } = nodeIn(scratch(t), {}, 15)
  const check = expiryCheck(context, keys, null, { setCertificate: () => assert.fail() })
  keys.check(key)
  const warned = [0, 2, 0, 1].map((days) => {
    clock.pass(days * DAY_MS)
    check()
    return /"ci" is in use and expires.*keys rotate/.test(logged())
  })
  assert.deepEqual(warned, [false, true, false, true])
})
