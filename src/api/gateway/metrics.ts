import { statfsSync } from 'node:fs'
import { BOUNDS_MS, KINDS } from '../../node/reports/index.ts'
import { degradedBy, type StatusFacts } from '../schemas/index.ts'

/** A value with its labels, such as `{kind="guide"}`; the labels are empty in a family with a single value. */
type Sample = readonly [labels: string, value: number]

interface Family {
  readonly name: string
  readonly type: 'gauge' | 'counter' | 'histogram'
  readonly help: string
  readonly samples: readonly Sample[]
}

/** Returns all metrics in the Prometheus text format 0.0.4. */
export const metricsText = (facts: StatusFacts): string =>
  familiesOf(facts)
    .flatMap(({ help, name, samples, type }) => [
      `# HELP ${name} ${help}`,
      `# TYPE ${name} ${type}`,
      ...samples.map(([labels, value]) => `${name}${labels} ${value}`),
    ])
    .join('\n')
    .concat('\n')

/** Returns all metrics by name and labels. */
export const metricRows = (facts: StatusFacts): Readonly<Record<string, number>> =>
  Object.fromEntries(
    familiesOf(facts).flatMap(({ name, samples }) => samples.map(([labels, value]) => [`${name}${labels}`, value])),
  )

/** Names end in their unit; counters in `_total`. */
const family = (name: string, help: string, samples: number | readonly Sample[]): Family => ({
  name: `mcp_swarm_${name}`,
  type: name.endsWith('_total') ? 'counter' : 'gauge',
  help,
  samples: typeof samples === 'number' ? [['', samples]] : samples,
})

/** One sample for each name, which becomes the value of the label. */
const by = (label: string, values: Readonly<Record<string, number>>): readonly Sample[] =>
  Object.entries(values).map(([name, value]) => [`{${label}="${name}"}`, value])

/** 1 for the current state, 0 for the others. */
const states = (all: readonly string[], now: string): readonly Sample[] =>
  by('state', Object.fromEntries(all.map((name) => [name, Number(name === now)])))

/** Two machines may have one name; their series differ by the id. */
const nodeLabels = (id: string, name = id): string => `{node="${name}",id="${id}"}`

/** Returns request counters and a histogram of processing times, by kind. */
function requestFamilies(traffic: StatusFacts['traffic']): readonly Family[] {
  const answered = KINDS.flatMap((kind): readonly Sample[] => {
    const { asked, failed, known } = traffic[kind]
    const results = { known, failed, other: asked - known - failed }
    return Object.entries(results).map(([result, count]) => [`{kind="${kind}",result="${result}"}`, count])
  })
  const samples = KINDS.flatMap((kind): readonly Sample[] => {
    const { asked, sumMs, times } = traffic[kind]
    let below = 0
    const buckets = BOUNDS_MS.map((ms, at): Sample => {
      below += times[at] ?? 0
      return [`_bucket{kind="${kind}",le="${ms / 1000}"}`, below]
    })
    return [
      ...buckets,
      [`_bucket{kind="${kind}",le="+Inf"}`, asked],
      [`_sum{kind="${kind}"}`, sumMs / 1000],
      [`_count{kind="${kind}"}`, asked],
    ]
  })
  return [
    family('requests_total', 'Requests by kind and result, over all interfaces.', answered),
    {
      ...family('request_duration_seconds', 'Processing time of requests by kind.', samples),
      type: 'histogram',
    },
  ]
}

const raftFamilies = ({ coordination }: StatusFacts): readonly Family[] => {
  const { elections, last_heartbeat_ms: heartbeatMs, leader, voted_for: vote } = coordination
  const named = (node: typeof leader): readonly Sample[] => (node ? by('node', { [node.name ?? node.id]: 1 }) : [])
  return [
    family('raft_term', 'Current term.', coordination.term),
    family(
      'raft_state',
      'Raft state of the node: 1 for the current one.',
      states(['follower', 'pre-candidate', 'candidate', 'leader', 'none'], coordination.state),
    ),
    family(
      'raft_seat',
      'Membership of the node in the Raft group.',
      states(['voter', 'standby', 'observer', 'none'], coordination.seat),
    ),
    family('raft_has_leader', '1 while a leader is known.', Number(leader !== null)),
    family('raft_leader', 'The leader, as a label.', named(leader)),
    family('raft_vote', 'The candidate this node voted for in this term, as a label.', named(vote)),
    family('raft_members', 'Members of the swarm, running or not.', coordination.members),
    family('raft_voters', 'Voters of the newest configuration.', coordination.voters.length),
    family('raft_commit_index', 'Newest committed entry.', coordination.commit),
    family('raft_applied_index', 'Newest applied entry.', coordination.applied),
    family('raft_elections_started_total', 'Candidatures.', elections.started),
    family('raft_elections_won_total', 'Elections won.', elections.won),
    family('raft_leaders_seen_total', 'Leaders followed.', elections.seen),
    family(
      'raft_last_heartbeat_seconds',
      'Time since the last message from the leader.',
      heartbeatMs === null ? [] : heartbeatMs / 1000,
    ),
  ]
}

function knowledgeFamilies({ backups, items, logs, members, missing, sync }: StatusFacts): readonly Family[] {
  const health = Map.groupBy(members, (member) => member.health)
  const nameOf = (peer: string): string | undefined => members.find(({ id }) => id === peer)?.name
  return [
    family('items', 'Items.', items),
    family('items_missing', 'Revisions known but not fetched yet.', missing),
    family('item_conflicts', 'Items with conflicting versions.', sync.conflicts),
    family('revisions_parked', 'Revisions with an impossible date, which do not count.', sync.parked.count),
    family(
      'contradictions',
      'Sequence numbers under which one node signed two revisions.',
      sync.contradictions.length,
    ),
    family(
      'revisions_behind',
      'Revisions that a connected peer has and this node lacks.',
      sync.lag.map(({ behind, peer }) => [nodeLabels(peer, nameOf(peer)), behind]),
    ),
    family(
      'peers',
      'Other nodes by health.',
      by('health', Object.fromEntries([...health].map(([name, all]) => [name, all.length]))),
    ),
    family(
      'last_backup_timestamp_seconds',
      'Time of the newest automatic backup, Unix time.',
      backups.last === null ? [] : backups.last / 1000,
    ),
    family(
      'backup_interval_seconds',
      'Time between automatic backups; missing when they are off.',
      backups.every_ms === null ? [] : backups.every_ms / 1000,
    ),
    family(
      'wal_bytes',
      'Size of the write-ahead log of each database.',
      by('file', { knowledge: logs.knowledge, search: logs.search }),
    ),
  ]
}

const lookupFamilies = ({ lasting, routing }: StatusFacts): readonly Family[] => [
  family(
    'lasting_requests',
    "Durable requests on this node's disk.",
    by('state', { open: lasting.open, over: lasting.kept - lasting.open }),
  ),
  family(
    'lookups_total',
    'Questions by where they were looked up.',
    by('at', { here: routing.here, elsewhere: routing.elsewhere }),
  ),
  family(
    'lookups_again_total',
    'Questions sent to another node, by reason.',
    by('why', { failover: routing.failovers, hedge: routing.hedges, weak: routing.widened }),
  ),
  family('lookups_shared_total', 'Questions that shared the search of another one.', routing.shared),
  family(
    'node_lookups_total',
    'Questions sent to other nodes.',
    routing.nodes.map(({ asked, id, name }) => [nodeLabels(id, name), asked]),
  ),
]

function freeBytes(folder: string): number | readonly Sample[] {
  try {
    const { bavail, bsize } = statfsSync(folder)
    return bavail * bsize
  } catch {
    return []
  }
}

/** Returns the families that have samples. `peers` is always included, because having no peers is information too. */
function familiesOf(facts: StatusFacts): readonly Family[] {
  const { live, load, memory, memoryBytes, node, traffic } = facts
  const all = [
    ...raftFamilies(facts),
    ...knowledgeFamilies(facts),
    ...lookupFamilies(facts),
    ...requestFamilies(traffic),
    family('http_requests_working', 'Running requests that need the processor.', load.working),
    family('http_requests_working_max', 'Current limit of such requests.', load.workingMax),
    family('http_requests_queued', 'Requests waiting to start.', load.queued),
    family('http_requests_waiting', 'Open streams and long polls.', load.waiting),
    family('http_requests_refused_total', 'Requests refused before they were read.', by('reason', load.refused)),
    family(
      'http_request_faults_total',
      'Requests that failed because of a bug; details are in the log.',
      load.faults,
    ),
    family('event_loop_delay_seconds', 'Delay of the event loop.', load.lateMs / 1000),
    family('live_clients', 'Live connections.', live.clients),
    family('live_frames_total', 'Messages sent to live connections.', live.frames),
    family('live_gaps_total', 'Gaps reported to slow live connections.', live.gaps),
    ...(memory === null
      ? []
      : [
          family('memory_up', '1 while the memory store can be reached.', Number(memory.state === 'up')),
          family('memory_queued', 'Memories waiting to be stored.', memory.queued),
          family('memory_lost_total', 'Memories lost because the queue was full.', memory.lost),
        ]),
    family(
      'degraded',
      '1 while the node cannot save or index items, or reach its memory.',
      Number(degradedBy(facts).length > 0),
    ),
    family('disk_free_bytes', 'Free space on the disk of the state directory.', freeBytes(facts.stateDir)),
    family('resident_memory_bytes', 'Resident memory.', memoryBytes),
    family('start_time_seconds', 'Start of the process, Unix time.', node.since / 1000),
  ]
  return all.filter(({ name, samples }) => samples.length > 0 || name === 'mcp_swarm_peers')
}
