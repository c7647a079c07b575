import { z } from 'zod'
import { type Contract, type Contracts, count, list, replyShape, returns, time } from './contract.ts'
import { Coordination, MemberStanding, Named, Setting } from './shapes.ts'

const Leader = Coordination.extend({ schema: z.literal(1) })
const OneSetting = Setting.extend({ schema: z.literal(1) })
const LEADER_ERRORS = ['SWARM_NO_LEADER', 'SWARM_UNCONFIRMED', 'SWARM_TIMEOUT', 'SWARM_CONFLICT'] as const

/** A change that the leader makes, whichever node is asked. */
const decided = { errors: LEADER_ERRORS } as const satisfies Partial<Contract>

const Certificate = z.object({
  owner: z.string(),
  issuer: z.string(),
  roles: z.array(z.string()),
  admitted: time,
  expires: time,
})

const Node = z.object({
  id: z.string(),
  name: z.string(),
  role: z.string(),
  standing: MemberStanding,
  stage: z.string().nullable().describe('Stage of the node; null if it has not reported one.'),
  version: z.string(),
  health: z.enum(['healthy', 'suspect', 'dead', 'left']),
  health_since: time,
  self: z.boolean(),
  rtt_ms: z.number().nullable(),
  clock_offset_ms: z.number().nullable(),
  items: count,
  behind: count.nullable(),
  ahead: count.nullable(),
  since: time,
  heard: time.nullable(),
  addresses: z.array(z.string()),
  through: z.string().nullable().describe('Name of the node that relays the connection; null for a direct one.'),
  certificate: Certificate.nullable(),
})

const Job = z.object({
  job: z.string(),
  of: z.enum(['swarm', 'node']).describe('swarm: one node does it for all.'),
  node: z
    .object({ id: z.string(), name: z.string() })
    .nullable()
    .describe('The node that does it; null if there is none yet.'),
  here: z.boolean().describe('The node that was asked does it; it knows only its own progress.'),
  state: z.enum(['working', 'waiting', 'elsewhere', 'unassigned']),
  done: count.nullable().describe('Number of items processed or made.'),
  left: count.nullable(),
  text: z.string().nullable().describe('Last result, or the reason for a delay.'),
  groups: list({
    tool: z.string(),
    template: z.string(),
    items: list({ id: z.string(), title: z.string() }),
  })
    .optional()
    .describe('Only of `fold`: items that may be duplicates.'),
  digest: z
    .object({
      day: z.string(),
      items: z.record(z.string(), count),
      tools: z.array(z.string()),
      authors: count,
      outcomes: z.object({ tried: count, worked: count }),
      conflicts: count,
    })
    .optional()
    .describe('Only of `digest`: summary of a day.'),
})

const Recovered = replyShape({ applied: count, gone: z.array(z.string()), settings: count })

/** Routes for the swarm itself. */
export const swarmContracts = {
  'GET /v1/nodes': returns('List all nodes, as this one sees them.', {
    view: z.object({ id: z.string(), name: z.string(), health_score: z.number() }),
    nodes: z.array(Node),
    unreached: list({
      id: z.string(),
      name: z.string(),
      addresses: z.array(z.string()),
      last_error: z.string().nullable(),
    }),
  }),
  'GET /v1/jobs': returns('List background jobs of the swarm and of this node.', { jobs: z.array(Job) }),
  'DELETE /v1/nodes/:node': returns('Remove a member that will not return.', Leader, decided),
  'PUT /v1/nodes/:node/drain': returns('Take a member out of service, or return it.', Leader, decided),
  'GET /v1/leader': returns('Show the leader and the voters.', Leader),
  'GET /v1/specialisations': returns(
    'List which nodes are asked first about each topic; without a leader, the last known list.',
    { leader: Named.nullable(), topics: z.record(z.string(), z.array(Named)) },
  ),
  'POST /v1/leader/step-down': returns('Transfer leadership.', Leader, {
    errors: [...LEADER_ERRORS, 'SWARM_NOT_FOUND'],
  }),
  'GET /v1/settings': returns('List the settings of the swarm that were changed.', { settings: z.array(Setting) }),
  'GET /v1/settings/:key': returns('Get one setting from the leader.', OneSetting, {
    takes: ['If-None-Match'],
    gives: ['ETag'],
    errors: ['SWARM_NO_LEADER', 'SWARM_TIMEOUT'],
  }),
  'PUT /v1/settings/:key': returns('Change a setting of the swarm.', OneSetting, {
    ...decided,
    takes: ['If-Match'],
    gives: ['ETag'],
  }),
  'DELETE /v1/settings/:key': returns('Return a setting to its default.', OneSetting, {
    ...decided,
    takes: ['If-Match'],
  }),
  'GET /v1/recover': returns('Show what recovery without a quorum would lose.', Recovered, {
    errors: ['SWARM_CONFLICT'],
  }),
  'POST /v1/recover': returns('Continue without the missing voters.', Recovered, { errors: ['SWARM_CONFLICT'] }),
  'POST /v1/leave': returns(
    'Leave the swarm for good.',
    { left: z.boolean(), reason: z.string().nullable() },
    { errors: LEADER_ERRORS },
  ),
} as const satisfies Contracts
