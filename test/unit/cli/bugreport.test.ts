import assert from 'node:assert/strict'
import { test } from 'node:test'
import { anonymous } from '../../../src/cli/verbs/bugreport.ts'

test('a report has no secrets, home folders, user names or addresses', () => {
  const text = `token ghp_${'a1B2'.repeat(9)} in /home/anna/x by anna, at 192.168.7.9:7801, 10.0.0.2, again 192.168.7.9, fd00:1::7 and 127.0.0.1`
  const shown = anonymous(text, '/home/anna', 'anna')
  assert.doesNotMatch(shown, /ghp_|anna|192\.168|10\.0\.0\.2|fd00/)
  assert.match(shown, /in ~\/x by user, at address-1:7801, address-2, again address-1, address-3 and 127\.0\.0\.1$/)
})

test('a report keeps the times of the log, and numbers short IPv6 addresses too', () => {
  const text = '13:46:09 info  at 2026-12-26T13:46:09Z /ip6/fd00::7/tcp/1, [2001:db8::1]:7801, fe80::1: and /ip6/::1/'
  assert.equal(
    anonymous(text, '/home/anna', 'anna'),
    '13:46:09 info  at 2026-12-26T13:46:09Z /ip6/address-1/tcp/1, [address-2]:7801, address-3: and /ip6/::1/',
  )
})

test('a report keeps its paths if the home folder is /, as in many containers', () => {
  assert.equal(anonymous('/var/lib/mcp-swarm', '/', 'anna'), '/var/lib/mcp-swarm')
})
