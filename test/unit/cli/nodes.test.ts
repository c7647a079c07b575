import assert from 'node:assert/strict'
import { test } from 'node:test'
import { unreachedLines } from '../../../src/cli/verbs/nodes.ts'

const lost = (id: string, name: string, host: string): Parameters<typeof unreachedLines>[0]['unreached'][number] => ({
  id,
  name,
  addresses: [`/ip4/${host}/tcp/7801`, '/ip4/127.0.0.1/tcp/7801', '/ip6/::1/tcp/7801'],
  last_error: 'there is no route to it',
})

test('nodes that do not answer have one line for each machine, by name', () => {
  const connected = [{ addresses: ['/ip4/10.0.0.2/tcp/7801'] }] as unknown as Parameters<
    typeof unreachedLines
  >[0]['nodes']
  const unreached = [
    lost('12D3a', '12D3a', '10.0.0.3'),
    lost('12D3b', 'ben', '10.0.0.3'),
    lost('12D3c', '12D3c', '10.0.0.3'),
    lost('12D3d', '12D3d', '10.0.0.2'),
  ]
  assert.deepEqual(unreachedLines({ nodes: connected, unreached }), [
    'not reached: ben at /ip4/10.0.0.3/tcp/7801 (there is no route to it)',
  ])
})
