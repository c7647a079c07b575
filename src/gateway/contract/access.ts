import { z } from 'zod'
import { FolderView } from '../../agents/folders/index.ts'
import { ProjectView } from '../../agents/projects/index.ts'
import { type Contracts, count, list, replyShape, returns, time } from './contract.ts'
import { Key, MemberStanding } from './shapes.ts'

const OneKey = Key.extend({ schema: z.literal(1) })
const NewApiKey = OneKey.extend({
  key: z.string().nullable().describe('Shown only in this answer; null for a key of another node.'),
})
const Project = ProjectView.extend({
  waiting: count.describe('Private fixes that are shared when it becomes a team project.'),
})
const exposed = list({ id: z.string(), title: z.string(), why: z.string() })
const changes = list({ id: z.string(), deleted: z.boolean() })
const PendingNode = replyShape({ node: z.string(), name: z.string() })

/** Routes for keys, sessions, admission, and the owner's machines. */
export const accessContracts = {
  'GET /v1/projects': returns('List the repositories in which the owner has worked.', { projects: z.array(Project) }),
  'GET /v1/project': returns('Show whether a project is a team project, and why.', Project.shape),
  'PUT /v1/project': returns('Share a project with the team, or keep it on this machine.', {
    ...Project.shape,
    released: count.describe('Fixes that had waited, and are shared now.'),
  }),
  'GET /v1/projects/exposed': returns(
    "List this node's captured fixes that other nodes have, and would not get today.",
    { items: exposed },
  ),
  'POST /v1/projects/withdraw': returns('Erase those fixes from the other nodes, and keep private copies.', {
    items: exposed,
    failed: list({ id: z.string(), why: z.string() }),
    pending: z.array(z.string()).describe('Names of the nodes that have not erased them yet.'),
  }),
  'GET /v1/folders': returns("List folders that are synchronised across the owner's machines.", {
    folders: z.array(FolderView),
    key: z.string().nullable().describe('For other machines; only on the unix socket.'),
  }),
  'POST /v1/folders': returns(
    "Share a folder or file with the owner's other machines. A folder whose deletions wait gets those files back.",
    FolderView,
    {
      statuses: [201],
      errors: ['SWARM_CONFLICT'],
    },
  ),
  'POST /v1/folders/:name/confirm': returns(
    'Delete the files on the other machines whose deletion waits for a confirmation.',
    FolderView.extend({ deleted: count }),
    { params: { name: 'Name of the folder.' }, errors: ['SWARM_NOT_FOUND', 'SWARM_CONFLICT'] },
  ),
  'DELETE /v1/folders/:name': returns(
    'Stop sharing a folder; its files stay.',
    { folders: z.array(FolderView) },
    { params: { name: 'Name of the folder.' }, errors: ['SWARM_NOT_FOUND'] },
  ),
  'GET /v1/keys': returns('List the API keys, without secrets.', { keys: z.array(Key) }),
  'POST /v1/keys': returns('Create a key.', NewApiKey, { statuses: [201], errors: ['SWARM_CONFLICT'] }),
  'POST /v1/keys/:id/rotate': returns('Replace the secret of a key.', NewApiKey, { errors: ['SWARM_CONFLICT'] }),
  'DELETE /v1/keys/:id': returns('Revoke a key.', OneKey, { errors: ['SWARM_CONFLICT'] }),
  'POST /v1/session/tickets': returns(
    'Create a ticket with which a browser starts a session.',
    { ticket: z.string(), expires: time },
    { statuses: [201] },
  ),
  'POST /v1/session': returns(
    'Exchange a ticket for a session.',
    { token: z.string(), expires: time },
    { statuses: [201], errors: ['SWARM_UNAUTHORIZED', 'SWARM_RATE_LIMITED'] },
  ),
  'GET /v1/session': returns('Show the caller and its scopes.', { actor: z.string(), scopes: z.array(z.string()) }),
  'DELETE /v1/session': returns('End the session.', { ended: z.boolean() }),
  'GET /v1/newcomers': returns(
    'List machines that ask this node to join.',
    {
      may_admit: z.boolean(),
      pending: list({
        node: z.string(),
        name: z.string(),
        role: z.string(),
        version: z.string(),
        from: z.string(),
        words: z.string(),
        since: time,
        seen: time,
      }),
    },
    { errors: ['SWARM_NOT_FOUND'] },
  ),
  'POST /v1/newcomers/:name/approve': returns(
    'Admit a machine.',
    PendingNode.extend({ from: z.string(), words: z.string() }),
    { errors: ['SWARM_CONFLICT'] },
  ),
  'POST /v1/newcomers/:name/ignore': returns('Hide a machine that asks to join.', PendingNode, {
    errors: ['SWARM_CONFLICT'],
  }),
  'POST /v1/newcomers/:name/block': returns(
    'Block a machine that asks to join.',
    { node: z.string() },
    { errors: ['SWARM_CONFLICT'] },
  ),
  'POST /v1/tokens': returns('Create a token for joining the swarm.', {
    token: z.string(),
    id: z.string(),
    roles: z.array(z.string()),
    uses: count,
    expires: time,
  }),
  'PUT /v1/nodes/:node/guest': returns(
    'Make a member a guest, or a guest a full member.',
    {
      node: z.string(),
      name: z.string(),
      standing: MemberStanding,
      applied: changes
        .readonly()
        .optional()
        .describe('Items whose proposed change or deletion applies by this decision.'),
    },
    { errors: ['SWARM_CONFLICT'] },
  ),
  'POST /v1/nodes/:node/revoke': returns(
    'Remove or revoke a node.',
    {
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
    { errors: ['SWARM_CONFLICT'] },
  ),
  'POST /v1/rekey': returns(
    'Replace the key of the swarm.',
    { old_key_counts_until: time },
    { errors: ['SWARM_NOT_FOUND', 'SWARM_CONFLICT'] },
  ),
} as const satisfies Contracts
