import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { X509Certificate } from 'node:crypto'
import { chmodSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { createServer, request } from 'node:https'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test, type TestContext } from 'node:test'
import * as fc from 'fast-check'
import { loadCertificate, type TlsCertificate } from '../../../../../src/api/gateway/tls/index.ts'
import { selfSigned } from '../../../../../src/api/gateway/tls/self-signed.ts'
import { HandClock } from '../../../../support/gateway.ts'

const HOSTS = ['node.example', '192.0.2.7', '2001:db8::7']

function folder(t: TestContext): string {
  const dir = mkdtempSync(join(tmpdir(), 'mcp-swarm-tls-'))
  t.after(() => rmSync(dir, { recursive: true, force: true }))
  return dir
}

const load = (dir: string, clock: HandClock, more: object = {}): Promise<TlsCertificate> =>
  loadCertificate({
    subject: 'mcp-swarm alpha',
    hosts: HOSTS,
    alsoHosts: ['localhost', '127.0.0.1'],
    ownCert: join(dir, 'tls.crt'),
    ownKey: join(dir, 'tls.key'),
    clock,
    ...more,
  })

test('addresses in any form and dates after 2049 are written correctly', () => {
  const { cert } = selfSigned(
    { subject: 'a', hosts: ['::ffff:192.0.2.7', 'fe80::1%eth0'] },
    Date.UTC(2049, 0, 1, 0, 0, 0, 123),
  )
  const { subjectAltName, validTo } = new X509Certificate(cert)
  assert.equal(subjectAltName, 'IP Address:0:0:0:0:0:FFFF:C000:207, IP Address:FE80:0:0:0:0:0:0:1')
  assert.equal(validTo, 'Apr  6 00:00:00 2051 GMT')
})

test('two parsers read the certificate, and its own key signed it', async () => {
  const host = fc.oneof(fc.domain(), fc.ipV4(), fc.ipV6())
  await fc.assert(
    fc.property(fc.string(), fc.uniqueArray(host, { minLength: 1, maxLength: 20 }), (subject, hosts) => {
      const { cert, key } = selfSigned({ subject, hosts }, Date.UTC(2026, 10, 22))
      const x509 = new X509Certificate(cert)
      assert.ok(x509.verify(x509.publicKey))
      assert.equal(x509.ca, false)
      assert.equal(x509.validTo, 'Feb 24 00:00:00 2029 GMT')
      assert.ok(key.startsWith('-----BEGIN PRIVATE KEY-----'))
      for (const one of hosts) {
        const isAddress = /^[\d.]+$/.test(one) || one.includes(':')
        assert.ok(isAddress ? x509.checkIP(one) : x509.checkHost(one), one)
      }
    }),
    { numRuns: 100 },
  )
})

test('openssl accepts it', async (t) => {
  const dir = folder(t)
  const { cert } = await load(dir, new HandClock())
  writeFileSync(join(dir, 'cert.pem'), cert)
  const openssl = (...args: string[]): { readonly status: number | null; readonly stdout: string } =>
    spawnSync('openssl', args, { cwd: dir, encoding: 'utf8' })
  if (openssl('version').status !== 0) return t.skip('there is no openssl here')
  const now = String(Date.UTC(2026, 10, 22) / 1000)
  const verify = openssl(
    'verify',
    '-attime',
    now,
    '-x509_strict',
    '-purpose',
    'sslserver',
    '-CAfile',
    'cert.pem',
    'cert.pem',
  )
  assert.equal(verify.status, 0, JSON.stringify(verify))
  const text = openssl('x509', '-in', 'cert.pem', '-noout', '-text').stdout
  for (const part of [
    'Version: 3',
    'ecdsa-with-SHA256',
    'CN = mcp-swarm alpha',
    'CA:FALSE',
    'Digital Signature',
    'TLS Web Server Authentication',
    'DNS:node.example, IP Address:192.0.2.7',
  ])
    assert.ok(text.replaceAll('CN=', 'CN = ').includes(part), part)
})

test('only a client that trusts it connects', async (t) => {
  const clock = new HandClock()
  // The peer of a handshake uses the real clock.
  clock.time = Date.now()
  const { cert, fingerprint, key } = await load(folder(t), clock)
  const server = createServer({ cert, key }, (_request, response) => response.end('hello'))
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  t.after(() => server.close())
  const { port } = server.address() as { port: number }
  const ask = (options: object): Promise<string> =>
    new Promise((resolve, reject) => {
      const call = request({ port, host: '127.0.0.1', agent: false, ...options }, (response) => {
        const { socket } = response as unknown as { socket: import('node:tls').TLSSocket }
        resolve(socket.getPeerX509Certificate()?.fingerprint256 ?? '')
        response.resume()
      })
      call.on('error', reject)
      call.end()
    })
  assert.equal(await ask({ ca: cert }), fingerprint)
  assert.equal(await ask({ ca: cert, servername: 'node.example' }), fingerprint)
  await assert.rejects(ask({ ca: cert, servername: 'other.example' }), { code: 'ERR_TLS_CERT_ALTNAME_INVALID' })
  await assert.rejects(ask({}), { code: 'DEPTH_ZERO_SELF_SIGNED_CERT' })
})

test('the self-signed certificate is kept, and replaced when necessary', async (t) => {
  const dir = folder(t)
  const clock = new HandClock()
  const first = await load(dir, clock)
  assert.match(first.remark ?? '', /created a certificate/)
  for (const file of ['tls.crt', 'tls.key']) assert.equal(statSync(join(dir, file)).mode & 0o777, 0o600)
  clock.pass(810 * 86_400_000)
  const second = await load(dir, clock)
  assert.deepEqual([second.fingerprint, second.remark], [first.fingerprint, null])
  clock.pass(2 * 86_400_000)
  const third = await load(dir, clock)
  assert.notEqual(third.fingerprint, first.fingerprint)
  assert.match(third.remark ?? '', /expires soon/)
  const fourth = await load(dir, clock, { hosts: [...HOSTS, 'other.example'] })
  assert.match(fourth.remark ?? '', /did not cover other\.example/)
  // Other names of the machine may change. People compare the fingerprint.
  const moved = await load(dir, clock, { alsoHosts: ['192.0.2.99'] })
  assert.equal(moved.fingerprint, fourth.fingerprint)
  assert.match(moved.remark ?? '', /does not cover 192\.0\.2\.99.*api\.hosts/)
  rmSync(join(dir, 'tls.key'))
  assert.notEqual((await load(dir, clock)).fingerprint, fourth.fingerprint)
  writeFileSync(join(dir, 'tls.crt'), 'garbage')
  assert.match((await load(dir, clock)).fingerprint, /^([0-9A-F]{2}:){31}[0-9A-F]{2}$/)
  chmodSync(join(dir, 'tls.key'), 0o644)
  await assert.rejects(load(dir, clock), { code: 'SWARM_STATE_DIR' })
})

test("the user's files are used, and errors in them are named", async (t) => {
  const dir = folder(t)
  const clock = new HandClock()
  const write = (name: string, text: string, mode = 0o600): string => {
    writeFileSync(join(dir, name), text, { mode })
    return join(dir, name)
  }
  const mine = selfSigned({ subject: 'mine', hosts: ['mine.example'] }, clock.now())
  const other = selfSigned({ subject: 'other', hosts: ['mine.example'] }, clock.now())
  const certFile = write('mine.crt', mine.cert, 0o644)
  const keyFile = write('mine.key', mine.key)
  const loaded = await load(dir, clock, { certFile, keyFile })
  assert.deepEqual([loaded.cert, loaded.key, loaded.remark], [mine.cert, mine.key, null])
  const wrong: readonly [files: object, code: string, says: RegExp][] = [
    [{ certFile }, 'SWARM_BAD_CONFIG', /only one of/],
    [{ keyFile }, 'SWARM_BAD_CONFIG', /only one of/],
    [{ certFile: join(dir, 'no'), keyFile }, 'SWARM_BAD_CONFIG', /tlsCert names .*no such file/],
    [{ certFile, keyFile: join(dir, 'no') }, 'SWARM_BAD_CONFIG', /tlsKey names .*no such file/],
    [{ certFile: write('bad.crt', 'x'), keyFile }, 'SWARM_BAD_CONFIG', /tlsCert names .*PEM/],
    [{ certFile, keyFile: write('bad.key', 'x') }, 'SWARM_BAD_CONFIG', /tlsKey names .*PEM/],
    [{ certFile, keyFile: write('other.key', other.key) }, 'SWARM_BAD_CONFIG', /not the key of/],
    [{ certFile, keyFile: write('open.key', mine.key, 0o644) }, 'SWARM_STATE_DIR', /read by others/],
  ]
  for (const [files, code, says] of wrong)
    await assert.rejects(load(dir, clock, files), { code, message: says }, JSON.stringify(files))
  clock.pass(900 * 86_400_000)
  assert.equal((await load(dir, clock, { certFile, keyFile })).cert, mine.cert)
  assert.throws(() => readFileSync(join(dir, 'tls.crt')), { code: 'ENOENT' })
})
