import { z } from 'zod'
import { behind, Erased, ItemTrust, Reported, stalled, unindexed } from '../../engine/answers/index.ts'
import { NDJSON } from '../http.ts'
import {
  type Contract,
  type Contracts,
  count,
  imported,
  itemId,
  list,
  replyShape,
  returns,
  time,
  version,
} from './contract.ts'
import { Answer, Author, Changed, Explanation, GuideAnswer, Item, ItemText, Shared, VersionHead } from './shapes.ts'

const change = {
  takes: ['If-Match'],
  answer: Changed,
  errors: ['SWARM_CONFLICT'],
} as const satisfies Partial<Contract>

const next = z.string().nullable().describe('Use it as `cursor` for the next page; null at the end.')

/** Machines on one side of a difference. */
const Side = z.object({ values: z.array(z.string().nullable()), count, of: count })

const withdrawal = {
  id: z.string().nullable(),
  author: Author,
  by: Author,
  at: time.nullable(),
  reason: z.string().nullable(),
  counts: z.boolean(),
}
const purged = list({ id: itemId, title: z.string().nullable() })
const Purge = replyShape({
  ...withdrawal,
  written: purged,
  derived: purged,
  edited: purged
    .optional()
    .describe("Items that stay because others changed them later. Check them for the author's advice."),
  shown: list({
    receipt: z.string(),
    at: time,
    via: z.string(),
    agent: z.string().optional(),
    items: z.array(itemId),
  }),
  more: z.object({ items: count, shown: count }),
  note: z.string().optional().describe('Where the purge, or its undoing, has no effect.'),
})

/** Routes for questions and items. */
export const knowledgeContracts = {
  'POST /v1/resolve': returns('Find the known fix for an error.', Answer),
  'POST /v1/explain': returns('Explain how an error was parsed and matched.', Explanation),
  'POST /v1/compare': returns('List what differs between machines where a command fails and passes.', {
    command: z.string(),
    fails: count.describe('Machines on which it failed last, in the same way.'),
    passes: count,
    recorded: z.boolean().describe('False for commands such as ls and git, whose runs are not recorded.'),
    differences: list({ kind: z.string(), name: z.string(), text: z.string(), fails: Side, passes: Side }).describe(
      'Most probable cause first; empty if chance explains the outcomes as well.',
    ),
    candidates: z
      .array(z.string())
      .optional()
      .describe('If `differences` is empty: those that fit every run, but may do so by chance.'),
    missing: z.array(z.string()).describe('Nodes that did not answer.'),
    local: z.literal(true).optional().describe('No other node was asked, because this is not a team project.'),
  }),
  'POST /v1/forecast': returns('Show how package upgrades affected projects on all machines.', {
    packages: list({
      name: z.string(),
      from: z.string(),
      to: z.string(),
      broke: count.describe('Projects in which a command failed after such an upgrade.'),
      projects: count.describe('Projects that made such an upgrade.'),
      fixes: list({ id: itemId, title: z.string() }).describe(
        "A project's fixes are included only if the header `mcp-swarm-project` has the URL of its git remote.",
      ),
    }).describe('Only packages that broke something, or have fixes for the version after the upgrade.'),
    missing: z.array(z.string()).describe('Nodes that did not answer.'),
    local: z.literal(true).optional().describe('No other node was asked, because this is not a team project.'),
  }),
  'POST /v1/hooks': returns(
    'Receive a hook event of a coding agent, and return what the agent should see.',
    z.object({
      hookSpecificOutput: z
        .object({ hookEventName: z.string(), additionalContext: z.string() })
        .optional()
        .describe('Missing if there is nothing to show.'),
      draft: z.string().optional().describe('A fix to save if the user agrees.'),
    }),
  ),
  'POST /v1/guide': returns('Find a guide for a goal.', GuideAnswer, { errors: ['SWARM_NOT_FOUND'] }),
  'POST /v1/items': returns('Save an item, and send it to every node.', Shared, {
    statuses: [200, 201],
    gives: ['Location'],
    errors: ['SWARM_CONFLICT', 'SWARM_NOT_FOUND'],
  }),
  'GET /v1/items': returns(
    'List items by filters, or search them.',
    { items: z.array(Item), next, behind, stalled, unindexed },
    { gives: ['Link'], errors: ['SWARM_CURSOR_GONE'] },
  ),
  'GET /v1/items/:id': returns('Get one item.', Item.extend({ schema: z.literal(1), copies: count }), {
    takes: ['If-None-Match'],
    gives: ['ETag'],
  }),
  'PATCH /v1/items/:id': { ...change, summary: 'Change an item with a JSON merge patch.' },
  'DELETE /v1/items/:id': { ...change, summary: 'Delete an item on every node.' },
  'POST /v1/items/:id/erase': returns('Delete an item, and remove its texts from every node.', Erased.shape, {
    takes: ['If-Match'],
    errors: ['SWARM_CONFLICT'],
  }),
  'POST /v1/items/:id/restore': { ...change, summary: 'Restore an earlier version.' },
  'POST /v1/items/:id/merge': { ...change, summary: 'Resolve a conflict between versions.' },
  'POST /v1/items/:id/dismiss': { ...change, summary: 'Drop one conflicting version.' },
  'POST /v1/items/:id/publish': returns('Make an item visible to more nodes.', Shared, {
    takes: ['If-Match'],
    errors: ['SWARM_CONFLICT'],
  }),
  'GET /v1/items/:id/versions': returns('List the versions of an item, newest first.', {
    id: itemId,
    present: version,
    why: z.string(),
    versions: z.array(VersionHead),
    last_text: version.optional().describe('Of a deleted item: the version that undoes the deletion.'),
  }),
  'GET /v1/items/:id/versions/:version': returns(
    'Get one version with its text.',
    VersionHead.extend({
      schema: z.literal(1),
      id: itemId,
      item: ItemText.nullable().describe('Null for a deletion, or if it cannot be read.'),
    }),
  ),
  'GET /v1/items/:id/diff': returns('Compare two versions of an item.', {
    id: itemId,
    from: version.nullable(),
    to: version,
    changes: list({ field: z.string(), from: z.string().nullable(), to: z.string().nullable() }),
  }),
  'GET /v1/knowledge': {
    summary: 'Export all items as JSON lines.',
    content: { type: NDJSON, what: 'One `Item` per line.' },
    errors: ['SWARM_BEHIND', 'SWARM_INDEXING'],
  },
  'POST /v1/knowledge': returns(
    'Import items from JSON lines.',
    {
      ...imported,
      published: count.optional().describe('How many of the added ones are private in the file, and were shared.'),
      of_projects: count
        .optional()
        .describe(
          'How many of the added ones kept a project key, which matches only in the swarm that exported them.',
        ),
      sections: z
        .record(z.string(), itemId)
        .optional()
        .describe(
          'The item of each line with a `provenance.section`, by that key. A later line with this `id` and a `provenance.at` updates it.',
        ),
    },
    {
      body: {
        type: NDJSON,
        what: 'Each line has the format of `POST /v1/items`, or is an item from `GET /v1/knowledge`.',
      },
      errors: ['SWARM_DISK_FULL'],
    },
  ),
  'GET /v1/conflicts': returns(
    'List items with conflicting versions.',
    {
      conflicts: list({
        id: itemId,
        title: z.string(),
        kind: z.string().nullable(),
        present: VersionHead,
        others: z.array(VersionHead),
      }),
      next,
    },
    { gives: ['Link'] },
  ),
  'POST /v1/outcomes': returns('Report whether a fix worked.', Reported.shape, {
    statuses: [201],
    errors: ['SWARM_NOT_FOUND', 'SWARM_CONFLICT'],
  }),
  'GET /v1/purges': returns('List withdrawals.', { purges: list(withdrawal) }),
  'POST /v1/purges': returns('Withdraw everything by an author; 200 for a dry run.', Purge, {
    statuses: [200, 201],
    errors: ['SWARM_NOT_FOUND', 'SWARM_CONFLICT'],
  }),
  'GET /v1/purges/:id': returns('Get one withdrawal.', Purge),
  'DELETE /v1/purges/:id': returns('Undo a withdrawal.', Purge, { errors: ['SWARM_CONFLICT'] }),
  'GET /v1/blocks': returns('List blocked authors.', { blocked: z.array(Author) }),
  'POST /v1/blocks': returns(
    'Block or unblock an author.',
    Author.extend({ schema: z.literal(1), blocked: z.boolean() }),
    { errors: ['SWARM_NOT_FOUND', 'SWARM_CONFLICT'] },
  ),
  'GET /v1/review': returns('List items that wait for review.', { items: z.array(Item), more: z.boolean() }),
  'POST /v1/review/:id': returns(
    'Accept or reject an item that waits for review.',
    { id: itemId, trust: ItemTrust },
    { errors: ['SWARM_CONFLICT'], takes: ['If-Match'] },
  ),
} as const satisfies Contracts
