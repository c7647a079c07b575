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

test('a report names neither an item nor a project', () => {
  const text = [
    '✓ configuration    starter from /home/anna/.config/mcp-swarm/config.yaml, capture from /home/anna/My clients/acme/.mcp-swarm.yaml',
    '  thanks     your fixes helped 1 person this week, most of all "The Acme ledger is sealed"',
    'memory.projects  ["git.example/acme/shop"]  default',
  ]
  assert.deepEqual(anonymous(text.join('\n'), '/home/anna', 'anna').split('\n'), [
    '✓ configuration    starter from ~/.config/mcp-swarm/config.yaml, capture from …/.mcp-swarm.yaml',
    'memory.projects  […]  default',
  ])
})

test('a report numbers host names, and keeps the names of files and settings', () => {
  const kept = 'voters.max in node.key, at main.js:12:3 (file:///opt/main.js:4), http://127.0.0.1:7700'
  const text = [
    'join swarm.acme.example:7801: swarm.acme.example cannot be resolved; /dns4/relay.acme.example/tcp/1',
    'api.hosts   ["anna.acme.example"]  default',
    'memory.url  "postgres://swarm:(set)@db.acme.example/x"',
    kept,
  ]
  assert.deepEqual(anonymous(text.join('\n'), '/home/anna', 'anna').split('\n'), [
    'join address-1:7801: address-1 cannot be resolved; /dns4/address-2/tcp/1',
    'api.hosts   ["address-3"]  default',
    'memory.url  "postgres://<credentials>@address-4/x"',
    kept,
  ])
})
