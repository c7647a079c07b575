import assert from 'node:assert/strict'
import { test } from 'node:test'
import { explainDial, hostOf, isRefusal } from '../../../../src/swarm/network/libp2p/join-dialler.ts'

const LAN = '10.0.0.7'
const failed = (code: string, at: string): Error =>
  Object.assign(new Error(`connection error ${at}: connect ${code} ${at}`), { code })
const stranger = Object.assign(new Error('Payload identity key A does not match expected remote identity key B'), {
  name: 'EncryptionFailedError',
})
const dialled = ['/ip4/10.0.0.7/tcp/7801/p2p/12D3', '/ip4/127.0.0.1/tcp/7801', '/ip6/::1/tcp/7801']
const all = (...errors: readonly Error[]): boolean => isRefusal(new AggregateError(errors), LAN, dialled)

test('a peer counts as refused if the host of its last connection refuses', () => {
  const refused = failed('ECONNREFUSED', '10.0.0.7:7801')
  assert.ok(all(refused, stranger, failed('ECONNREFUSED', '::1:7801')), 'its loopback addresses are this machine')
  assert.ok(all(refused, failed('ETIMEDOUT', '172.17.0.1:7801')))
  assert.ok(isRefusal(refused, LAN, dialled))
  assert.ok(isRefusal(new Error('dial failed', { cause: refused }), LAN, dialled))
  assert.ok(isRefusal(failed('ECONNREFUSED', 'fd77::1:7801'), 'fd77::1', ['/ip6/fd77::1/tcp/7801']))
})

test('refusals of other addresses, and silence, do not count', () => {
  assert.ok(!all(stranger, failed('ECONNREFUSED', '127.0.0.1:7801'), failed('ECONNREFUSED', '::1:7801')))
  for (const code of ['ETIMEDOUT', 'ENETUNREACH', 'EHOSTUNREACH', 'ECONNRESET'])
    assert.ok(!all(failed(code, '10.0.0.7:7801'), failed('ECONNREFUSED', '127.0.0.1:7801')), code)
  assert.ok(!all())
  assert.ok(!isRefusal('ECONNREFUSED 10.0.0.7:7801', LAN, dialled))
})

test('with two ports on that host both must refuse', () => {
  const ports = ['/ip4/10.0.0.7/tcp/7801', '/ip4/10.0.0.7/tcp/7802/ws']
  const [one, two] = [failed('ECONNREFUSED', '10.0.0.7:7801'), failed('ECONNREFUSED', '10.0.0.7:7802')]
  assert.ok(!isRefusal(one, LAN, ports))
  assert.ok(isRefusal(new AggregateError([one, two]), LAN, ports))
})

test('a peer without an address on that host cannot be judged', () => {
  assert.ok(!isRefusal(failed('ECONNREFUSED', '10.0.0.7:7801'), '192.0.2.1', dialled))
  assert.equal(hostOf('/dns4/example.org/tcp/1'), undefined)
  assert.equal(hostOf('/ip4/10.0.0.7/tcp/40123'), LAN)
})

test('another node at the address is named', () => {
  assert.equal(explainDial(stranger), 'another node answered there')
  const off = new AggregateError([
    stranger,
    failed('EHOSTUNREACH', '10.0.0.7:7801'),
    failed('ECONNREFUSED', '::1:7801'),
  ])
  assert.equal(explainDial(off), 'there is no route to it', 'not what answers on this machine')
})

test('a refusal in the handshake is reported in its own words', () => {
  const why = 'it refused this node: its certificate expired on 2027-03-19'
  const refused = Object.assign(new Error(why), { name: 'EncryptionFailedError' })
  assert.equal(explainDial(new AggregateError([stranger, refused])), why)
})

test('a handshake that fails does not blame another swarm', () => {
  const inHandshake = (why: string): string =>
    explainDial(Object.assign(new Error(why), { name: 'EncryptionFailedError' }))
  assert.equal(inHandshake('The operation was aborted due to timeout'), 'no answer in time')
  assert.match(inHandshake('message length too long'), /does not answer like a node/)
})

test('a WebSocket that fails says what to check', () => {
  assert.match(explainDial(new Event('error')), /web server and its certificate/)
})

test('a WebSocket that does not open names the variables for certificates and proxies', () => {
  assert.match(explainDial(new Event('error')), /NODE_EXTRA_CA_CERTS.*NODE_USE_ENV_PROXY/)
})

test('on macOS an unreachable host may be a missing permission', (t) => {
  t.mock.property(process, 'platform', 'darwin')
  assert.match(explainDial(failed('EHOSTUNREACH', '10.0.0.7:7801')), /no route.*Local Network/)
  assert.equal(explainDial(failed('ENETUNREACH', '10.0.0.7:7801')), 'there is no route to it')
})
