import type { FastifyRequest } from 'fastify'
import { z } from 'zod'
import { count, line, list, type SettingView } from '../../answer/schemas/index.ts'
import { badInput, iso } from '../../common/index.ts'
import type { Ask } from '../../node/engine/index.ts'
import { isDocumentKey, swarmSettingFields } from '../../swarm/leadership/index.ts'
import { expectedOf, idempotencyKeyIn, tagged, versionsIn } from '../http/index.ts'
import {
  Certificate,
  Coordination,
  coordinationView,
  flag,
  jobsView,
  MemberStanding,
  Named,
  nodesView,
  replyShape,
  Setting,
  SettingField,
  time,
} from '../schemas/index.ts'
import { type Contract, operation } from './operation.ts'

/** Any JSON; validated by the setting's own schema. */
const SettingBody = z.strictObject({ value: z.unknown() })

const Leader = Coordination.extend({ schema: z.literal(1) })
const OneSetting = Setting.extend({ schema: z.literal(1) })
const LEADER_ERRORS = ['SWARM_NO_LEADER', 'SWARM_UNCONFIRMED', 'SWARM_TIMEOUT', 'SWARM_CONFLICT'] as const

/** A change that the leader makes, whichever node is asked. */
const decided = { errors: LEADER_ERRORS } as const satisfies Partial<Contract>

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

export const swarmOperations = [
  operation('GET /v1/nodes', {
    summary: 'List all nodes, as this one sees them.',
    scope: 'read',
    answer: {
      view: z.object({ id: z.string(), name: z.string(), health_score: z.number() }),
      nodes: z.array(Node),
      unreached: list({
        id: z.string(),
        name: z.string(),
        addresses: z.array(z.string()),
        last_error: z.string().nullable(),
      }),
      absent: list({
        id: z.string(),
        name: z.string(),
        standing: MemberStanding,
        removed: z.boolean().describe('It was removed from the members, and joins again when it returns.'),
        certificate: Certificate.nullable(),
      }).describe('Admitted nodes that `nodes` lacks: they were removed, or not met since this node started.'),
      revoked: list({ id: z.string(), name: z.string(), at: time }).describe('Revoked nodes, the latest first.'),
    },
    handle: async (_call, { facts, reports }) => {
      const stages = await reports.stages()
      return nodesView(await facts(), stages)
    },
  }),
  operation('GET /v1/jobs', {
    summary: 'List background jobs of the swarm and of this node.',
    scope: 'read',
    answer: { jobs: z.array(Job) },
    handle: async (_call, parts) => {
      const report = await parts.ask('jobs', null)
      return jobsView(await parts.facts(), report)
    },
  }),
  operation('DELETE /v1/nodes/:node', {
    summary: 'Remove a member that will not return.',
    scope: 'admin',
    answer: Leader,
    ...decided,
    handle: ({ audited, params: { node } }, { ask }) =>
      audited({ action: 'member-removed', subject: node }, () => ask('remove-node', { node })),
  }),
  operation('PUT /v1/nodes/:node/drain', {
    summary: 'Take a member out of service, or return it.',
    scope: 'admin',
    body: z.strictObject({ on: z.boolean() }),
    answer: Leader,
    ...decided,
    handle: ({ audited, body: { on }, params: { node } }, { ask }) =>
      audited({ action: 'member-drained', subject: node, detail: on ? 'out of service' : 'back in service' }, () =>
        ask('drain-node', { node, on }),
      ),
  }),
  operation('GET /v1/leader', {
    summary: 'Show the leader and the voters.',
    scope: 'read',
    answer: Leader,
    handle: async (_call, { ask, checkLeader, facts }) => {
      checkLeader?.()
      const view = await ask('leader', null)
      return view.leader ? view : coordinationView(await facts())
    },
  }),
  operation('GET /v1/specialisations', {
    summary: 'List which nodes are asked first about each topic; without a leader, the last known list.',
    scope: 'read',
    answer: { leader: Named.nullable(), topics: z.record(z.string(), z.array(Named)) },
    handle: async (_call, { ask }) => {
      const { leader, topics } = await ask('leader', null)
      return { leader, topics }
    },
  }),
  operation('POST /v1/leader/step-down', {
    summary: 'Transfer leadership.',
    scope: 'admin',
    body: z.strictObject({
      to: line(80).optional().describe('Name or id of the next leader.'),
    }),
    optional: true,
    answer: Leader,
    errors: [...LEADER_ERRORS, 'SWARM_NOT_FOUND'],
    handle: ({ audited, body: { to } }, { ask }) =>
      audited({ action: 'leader-stepped-down', subject: to ?? 'any voter' }, () =>
        ask('step-down', { to: to ?? null }),
      ),
  }),
  operation('GET /v1/settings', {
    summary: 'List the settings of the swarm that were changed.',
    scope: 'read',
    answer: {
      settings: z.array(Setting),
      fields: z.array(SettingField).describe('All settings that mcp-swarm defines.'),
    },
    handle: async (_call, { ask }) => ({
      settings: (await ask('settings', null)).settings.map(settingView),
      fields: swarmSettingFields(),
    }),
  }),
  operation('GET /v1/settings/:key', {
    summary: 'Get one setting from the leader.',
    scope: 'read',
    query: z.strictObject({
      local: flag.describe("Read this node's copy instead of asking the leader."),
    }),
    answer: OneSetting,
    takes: ['If-None-Match'],
    gives: ['ETag'],
    errors: ['SWARM_NO_LEADER', 'SWARM_TIMEOUT'],
    handle: async (call, { ask }) => {
      const setting = await ask('setting', { key: call.params.key, local: call.query.local })
      return tagged(call, `"${setting.version}"`, settingView(setting))
    },
  }),
  operation('PUT /v1/settings/:key', {
    summary: 'Change a setting of the swarm.',
    scope: 'admin',
    body: SettingBody,
    answer: OneSetting,
    ...decided,
    takes: ['If-Match'],
    gives: ['ETag'],
    handle: async ({ audited, body: { value }, params: { key }, reply, request }, { ask }) => {
      refuseDocument(key)
      const write = { key, value, ...(await conditions(ask, request, key)) }
      const auditEvent = {
        action: 'setting-changed',
        subject: key,
        detail: `set to ${JSON.stringify(value)}`,
      } as const
      const setting = await audited(auditEvent, () => ask('write-setting', write))
      void reply.header('etag', `"${setting.version}"`)
      return settingView(setting)
    },
  }),
  operation('DELETE /v1/settings/:key', {
    summary: 'Return a setting to its default.',
    scope: 'admin',
    answer: OneSetting,
    ...decided,
    takes: ['If-Match'],
    handle: async ({ audited, params: { key }, request }, { ask }) => {
      refuseDocument(key)
      const write = { key, value: undefined, ...(await conditions(ask, request, key)) }
      const auditEvent = { action: 'setting-changed', subject: key, detail: 'returned to its default' } as const
      return settingView(await audited(auditEvent, () => ask('write-setting', write)))
    },
  }),
  operation('GET /v1/recover', {
    summary: 'Show what recovery without a quorum would lose.',
    scope: 'admin',
    answer: Recovered,
    errors: ['SWARM_CONFLICT'],
    handle: (_call, { ask }) => ask('recover', { look: true }),
  }),
  operation('POST /v1/recover', {
    summary: 'Continue without the missing voters.',
    scope: 'admin',
    answer: Recovered,
    errors: ['SWARM_CONFLICT'],
    handle: ({ audited }, { ask }) =>
      audited({ action: 'swarm-recovered', subject: 'the swarm' }, () => ask('recover', { look: false })),
  }),
  operation('POST /v1/leave', {
    summary: 'Leave the swarm for good.',
    scope: 'admin',
    answer: { left: z.boolean(), reason: z.string().nullable() },
    errors: LEADER_ERRORS,
    handle: async ({ audited }, { ask }) => {
      const { why } = await audited(
        { action: 'member-left', subject: 'this node' },
        () => ask('leave', null),
        (reply) => (reply.why === null ? undefined : `still in the list of members: ${reply.why}`),
      )
      return { left: why === null, reason: why }
    },
  }),
]

/** Documents have routes of their own, which validate their content. */
function refuseDocument(key: string): void {
  if (isDocumentKey(key))
    throw badInput(`${key} cannot be changed as a setting`, 'Use /v1/personalities and /v1/voices.')
}

const settingView = (setting: SettingView): object => ({ ...setting, at: iso(setting.at) })

/** `If-Match` is a compare-and-set; `Idempotency-Key` makes a repeated write take effect once. */
const conditions = async (
  ask: Ask,
  { headers }: FastifyRequest,
  setting: string,
): Promise<{ expect: string | null; idempotencyKey: string | null }> => {
  const key = idempotencyKeyIn(headers)
  const present = async (): Promise<string> => (await ask('setting', { key: setting, local: false })).version
  return {
    expect: (await expectedOf(versionsIn(headers), present)) ?? null,
    idempotencyKey: key === undefined ? null : `client ${key}`,
  }
}
