import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { test } from 'node:test'
import { nodeId } from '../../../../src/common/index.ts'
import { Traffic } from '../../../../src/node/reports/traffic.ts'
import { metricsText } from '../../../../src/api/gateway/metrics.ts'
import type { StatusFacts } from '../../../../src/api/schemas/views.ts'

const coordination = {
  leader: { id: nodeId('a'), name: 'alpha' },
  state: 'follower',
  seat: 'voter',
  term: 7,
  voted_for: { id: nodeId('a'), name: null },
  last_heartbeat_ms: 130,
  elections: { started: 2, won: 1, seen: 3 },
  voters: [],
  members: 5,
  commit: 12,
  applied: 11,
}
const facts = (changed: object = {}): StatusFacts =>
  ({
    coordination: { ...coordination, ...changed },
    lasting: { kept: 7, open: 2 },
    memory: null,
    routing: { here: 5, elsewhere: 2, failovers: 0, hedges: 0, widened: 0, shared: 0, nodes: [] },
    items: 1,
    missing: 0,
    sync: {
      conflicts: 2,
      parked: { count: 1 },
      contradictions: [],
      lag: [{ peer: nodeId('b'), behind: 3, ahead: 0 }],
    },
    memoryBytes: 5,
    logs: { knowledge: 4096, search: 0 },
    traffic: new Traffic({ now: () => 0 }).total,
    load: {
      working: 4,
      workingMax: 256,
      queued: 1,
      waiting: 2,
      lateMs: 20,
      refused: { overloaded: 7, stopping: 0 },
      faults: 1,
    },
    live: { clients: 2, frames: 9, gaps: 1 },
    backups: { every_ms: null, kept: 0, last: null, next: null, trouble: null },
    members: [{ health: 'healthy' }, { health: 'dead' }, { health: 'healthy' }],
    node: { since: 1_500 },
    stateDir: '.',
  }) as unknown as StatusFacts

test('the metrics show leader, term, state, votes, elections and members', () => {
  const text = metricsText(facts())
  for (const line of [
    'mcp_swarm_raft_state{state="follower"} 1',
    'mcp_swarm_raft_state{state="leader"} 0',
    'mcp_swarm_raft_term 7',
    'mcp_swarm_raft_vote{node="a"} 1',
    'mcp_swarm_raft_leader{node="alpha"} 1',
    'mcp_swarm_raft_last_heartbeat_seconds 0.13',
    'mcp_swarm_raft_elections_started_total 2',
    'mcp_swarm_raft_elections_won_total 1',
    'mcp_swarm_raft_leaders_seen_total 3',
    'mcp_swarm_peers{health="healthy"} 2',
    'mcp_swarm_item_conflicts 2',
    'mcp_swarm_revisions_behind{node="b",id="b"} 3',
    'mcp_swarm_http_requests_working 4',
    'mcp_swarm_http_requests_refused_total{reason="overloaded"} 7',
    'mcp_swarm_event_loop_delay_seconds 0.02',
    'mcp_swarm_live_clients 2',
  ])
    assert.ok(text.includes(`\n${line}\n`), line)
})

test('unknown values have no sample, and every family has its type', () => {
  const text = metricsText(facts({ leader: null, voted_for: null, last_heartbeat_ms: null }))
  assert.doesNotMatch(text, /raft_vote\{|raft_leader\{|last_heartbeat/)
  assert.match(text, /^mcp_swarm_raft_has_leader 0$/m)
  const families = [...text.matchAll(/^# TYPE (\S+) (gauge|counter|histogram)$/gm)].map(([, name]) => name)
  const sampled = [...text.matchAll(/^([a-z_]+?)(?:_bucket|_sum|_count)?[{ ]/gm)].map(([, name]) => name)
  assert.deepEqual(new Set(sampled), new Set(families))
  assert.ok(text.endsWith('\n'))
})

test('a degraded node, the free disk space and a backup that never succeeded can be alerted on', () => {
  assert.match(metricsText(facts()), /^mcp_swarm_degraded 0$/m)
  assert.doesNotMatch(metricsText({ ...facts(), stateDir: 'no-such-folder' }), /disk_free|backup_/)
  const backups = { every_ms: 60_000, kept: 0, last: null, next: null, trouble: 'the disk is full' }
  const text = metricsText({ ...facts(), backups, stage: 'degraded', reason: 'the disk is full' })
  const alerts = readFileSync(new URL('../../../../deploy/monitoring/alerts.yaml', import.meta.url), 'utf8')
  for (const [name, value] of Object.entries({
    degraded: '1',
    disk_free_bytes: '\\d+',
    backup_interval_seconds: '60',
  })) {
    assert.match(text, new RegExp(`^mcp_swarm_${name} ${value}$`, 'm'))
    assert.ok(alerts.includes(`mcp_swarm_${name}`), name)
  }
})

test('the included alerts and charts use existing metrics', () => {
  const backups = { every_ms: 1, kept: 1, last: 1_000, next: null, trouble: null }
  const text = metricsText({ ...facts(), backups })
  for (const file of ['alerts.yaml', 'grafana.json']) {
    const asked = readFileSync(new URL(`../../../../deploy/monitoring/${file}`, import.meta.url), 'utf8')
    const names = new Set(asked.match(/\bmcp_swarm_\w+/g))
    assert.ok(names.size > 5, file)
    for (const name of names) assert.match(text, new RegExp(`^${name}[{ ]`, 'm'), `${file}: ${name}`)
  }
})
