import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { listenAddress, loadConfig, shownSettings } from '../../../../src/node/config/index.ts'

test('accepts an address of the network with or without a port, and no names', () => {
  const good: readonly [text: string, host: string, port: number][] = [
    ['192.0.2.10', '192.0.2.10', 7743],
    ['192.0.2.10:443', '192.0.2.10', 443],
    ['0.0.0.0', '0.0.0.0', 7743],
    ['0.0.0.0:0', '0.0.0.0', 0],
    ['::', '::', 7743],
    ['2001:db8::1', '2001:db8::1', 7743],
    ['[2001:db8::1]', '2001:db8::1', 7743],
    ['[2001:db8::1]:443', '2001:db8::1', 443],
    ['[::]:443', '::', 443],
  ]
  for (const [text, host, port] of good) assert.deepEqual(listenAddress(text), { host, port }, text)
  for (const text of [
    '',
    'localhost',
    'node.example:443',
    '127.0.0.1',
    '127.1.2.3:443',
    '::1',
    '[::1]:443',
    '0:0:0:0:0:0:0:1',
    '::ffff:127.0.0.1',
    '192.0.2.10:65536',
    '192.0.2.10:',
    '192.0.2.10:x',
    '[192.0.2.10]:443',
    '192.0.2',
    '256.0.0.1',
    'http://192.0.2.10',
    '192.0.2.10/24',
    ' 192.0.2.10',
    ':7743',
    '[]:443',
  ])
    assert.equal(listenAddress(text), undefined, text)
})

test('never fails, whatever is written', async () => {
  await fc.assert(
    fc.property(fc.oneof(fc.string(), fc.ipV4(), fc.ipV6(), fc.webAuthority()), (text) => {
      const found = listenAddress(text)
      assert.ok(found === undefined || (found.port >= 0 && found.port <= 65_535))
    }),
  )
})

test('a percent sign in an address causes no exception', () => {
  assert.equal(listenAddress('fe80::1%eth0'), undefined)
  const settings = { memory: { url: 'postgres://ana:secret@db/100%' } }
  const shown = shownSettings(loadConfig([{ origin: 'user', name: 'config.yaml', settings }]))
  assert.equal(shown.find(({ key }) => key === 'memory.url')?.value, 'postgres://ana:(set)@db/100%')
})
