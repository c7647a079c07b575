import { z } from 'zod'
import { list } from '../../answer/schemas/index.ts'
import { DAY_MS, iso } from '../../common/index.ts'
import { int, MemberStanding, replyShape, role, time, TokenBody, tokenShape } from '../schemas/index.ts'
import { operation } from './operation.ts'

const changes = list({ id: z.string(), deleted: z.boolean() })
const PendingNode = replyShape({ node: z.string(), name: z.string() })
const joinRequests = list({
  node: z.string(),
  name: z.string(),
  role: z.string(),
  version: z.string(),
  from: z.string(),
  words: z.string(),
  since: time,
  seen: time,
})

export const admissionOperations = [
  operation('GET /v1/newcomers', {
    summary: 'List machines that ask this node to join.',
    scope: 'admin',
    answer: {
      may_admit: z.boolean(),
      pending: joinRequests,
      ignored: joinRequests.describe('Machines that still ask, but were hidden.'),
    },
    errors: ['SWARM_NOT_FOUND'],
    handle: async (_call, { ask }) => {
      const { ignored, mayAdmit, pending } = await ask('newcomers', null)
      const view = (one: (typeof pending)[number]) => ({ ...one, since: iso(one.since), seen: iso(one.seen) })
      return { may_admit: mayAdmit, pending: pending.map(view), ignored: ignored.map(view) }
    },
  }),
  operation('POST /v1/newcomers/:name/approve', {
    summary: 'Admit a machine.',
    scope: 'admin',
    body: z.strictObject({
      role: role.optional().describe('Role of the machine. Default: the one it asked for.'),
      guest: z
        .boolean()
        .default(false)
        .describe("Admit it as a guest: its items are unconfirmed, and its edits of others' items are proposals."),
    }),
    optional: true,
    answer: PendingNode.extend({ from: z.string(), words: z.string() }),
    errors: ['SWARM_CONFLICT'],
    handle: async ({ body: { guest, role = null }, params, request }, { ask }) => {
      const { actor } = request.caller
      const { from, name, node, words } = await ask('approve', { name: params.name, role, guest, actor })
      return { node, name, from, words }
    },
  }),
  operation('POST /v1/newcomers/:name/ignore', {
    summary: 'Hide a machine that asks to join.',
    scope: 'admin',
    answer: PendingNode,
    errors: ['SWARM_CONFLICT'],
    handle: async ({ params }, { ask }) => {
      const { name, node } = await ask('ignore', { name: params.name, ignored: true })
      return { node, name }
    },
  }),
  operation('DELETE /v1/newcomers/:name/ignore', {
    summary: 'Show a hidden machine again.',
    scope: 'admin',
    answer: PendingNode,
    errors: ['SWARM_CONFLICT'],
    handle: async ({ params }, { ask }) => {
      const { name, node } = await ask('ignore', { name: params.name, ignored: false })
      return { node, name }
    },
  }),
  operation('POST /v1/newcomers/:name/block', {
    summary: 'Block a machine that asks to join.',
    scope: 'admin',
    answer: { node: z.string() },
    errors: ['SWARM_CONFLICT'],
    handle: async ({ params: { name }, request }, { ask }) => {
      const { node } = await ask('refuse-join', { name, actor: request.caller.actor })
      return { node }
    },
  }),
  operation('POST /v1/tokens', {
    summary: 'Create a token for joining the swarm.',
    scope: 'admin',
    body: TokenBody,
    optional: true,
    answer: tokenShape,
    handle: async ({ body: { ttl_ms: ttlMs, ...options }, request }, { swarmKeys }) => {
      const made = await swarmKeys.token({ ...options, ttlMs, actor: request.caller.actor })
      return { ...made, expires: iso(made.expires) }
    },
  }),
  operation('PUT /v1/nodes/:node/guest', {
    summary: 'Make a member a guest, or a guest a full member.',
    scope: 'admin',
    body: z.strictObject({ on: z.boolean().describe('true: a guest; false: a full member.') }),
    answer: {
      node: z.string(),
      name: z.string(),
      standing: MemberStanding,
      applied: changes
        .readonly()
        .optional()
        .describe('Items whose proposed change or deletion applies by this decision.'),
    },
    errors: ['SWARM_CONFLICT'],
    handle: ({ audited, body: { on: guest }, params: { node } }, { ask }) =>
      audited({ action: 'member-trusted', subject: node, detail: guest ? 'a guest' : 'trusted' }, () =>
        ask('set-guest', { node, guest }),
      ),
  }),
  operation('POST /v1/nodes/:node/revoke', {
    summary: 'Remove or revoke a node.',
    scope: 'admin',
    body: z.strictObject({
      with_admitted: z.boolean().default(false).describe('Also revoke the nodes that it admitted.'),
      keep_items: z.boolean().default(false).describe('What it has written so far still counts.'),
    }),
    optional: true,
    answer: {
      node: z.string(),
      name: z.string(),
      admitted: z.array(z.string()),
      siblings: z
        .array(z.object({ node: z.string(), name: z.string() }))
        .optional()
        .describe('Nodes and former identities of the same owner that are not revoked.'),
      undone: changes
        .optional()
        .describe('Items of others that the node had changed or deleted, and whose earlier version applies again.'),
      kept: z.boolean().optional().describe('true if its items still count.'),
    },
    errors: ['SWARM_CONFLICT'],
    handle: (
      { audited, body: { keep_items: keepItems, with_admitted: withAdmitted }, params: { node }, request },
      { ask },
    ) => {
      const revoke = () => ask('revoke', { node, withAdmitted, keepItems, actor: request.caller.actor })
      // The engine records the revocation itself.
      return keepItems
        ? audited({ action: 'member-trusted', subject: node, detail: 'its items are kept' }, revoke)
        : revoke()
    },
  }),
  operation('POST /v1/rekey', {
    summary: 'Replace the key of the swarm.',
    scope: 'admin',
    body: z.strictObject({
      grace_ms: int(0, 365 * DAY_MS)
        .default(7 * DAY_MS)
        .describe('How long the old key stays valid.'),
    }),
    optional: true,
    answer: { old_key_counts_until: time },
    errors: ['SWARM_NOT_FOUND', 'SWARM_CONFLICT'],
    handle: async ({ body: { grace_ms: graceMs }, request }, { swarmKeys }) => {
      const { until } = await swarmKeys.rekey({ graceMs, actor: request.caller.actor })
      return { old_key_counts_until: iso(until) }
    },
  }),
]
