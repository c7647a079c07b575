import type { FastifyRequest } from 'fastify'
import { z } from 'zod'
import { reportedForAgent } from '../../answer/render/index.ts'
import { count, itemId, ItemTrust, line, list, OwnOutcome, Reported } from '../../answer/schemas/index.ts'
import { isAutomatic, iso, isRecordId, type RecordId } from '../../common/index.ts'
import type { OutcomeInput, PurgeView } from '../../knowledge/requests/index.ts'
import { withoutKeys } from '../../privacy/safety/index.ts'
import { folderOf, type HttpCaller, OWNER, readId, readItemId } from '../http/index.ts'
import { Author, itemRef, ItemReply, replyShape, time } from '../schemas/index.ts'
import { placeIn } from './caller-project.ts'
import { checkSeen } from './items.ts'
import { operation } from './operation.ts'
import type { Parts } from './parts.ts'
import { json, LOADED, tool, WRITES } from './tool.ts'

/** Other parameters are ignored, as on routes without any. */
const OutcomeQuery = z.object({
  folded: itemRef
    .optional()
    .describe('The item that `error` is taken from. The errors that it solved are added too.'),
})

export const OutcomeBody = z
  .strictObject({
    receipt: z
      .string()
      .regex(/^r_[a-z2-7]{16}$/, 'is not a receipt')
      .optional()
      .describe('Receipt of the answer that showed it (r_…).'),
    item: itemRef
      .optional()
      .describe('The item that was tried (k_…); needed without a receipt, or if the answer had several.'),
    result: z
      .enum(['worked', 'partly', 'failed', 'inapplicable'])
      .describe('inapplicable: the fix was for another problem.'),
    verified: z.boolean().default(false).describe('True only if you ran the command again and saw its exit code.'),
    note: line(300).optional().describe('What was different, in one sentence.'),
    agent: line(100).optional().describe('Agent that reports.'),
    env: z
      .record(z.string().max(60), z.string().max(100))
      .refine((env) => Object.keys(env).length <= 16, 'at most 16 fields')
      .optional()
      .describe('Where it was tried: os, arch, versions.'),
    error: z
      .string()
      .min(1)
      .max(262_144)
      .optional()
      .describe(
        'Output with the error that it was tried on; not needed with a receipt. Names, paths and numbers are removed.',
      ),
  })
  .refine(({ item, receipt }) => item !== undefined || receipt !== undefined, {
    message: 'either `receipt` or `item` is needed',
    path: ['receipt'],
  })

/** Other parameters are ignored here too. */
const ShownQuery = z.object({
  receipt: OutcomeBody.shape.receipt.describe('For the version that this answer showed. Default: the current one.'),
})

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

const outcomeTool = tool({
  name: 'report_outcome',
  definition: {
    title: 'Report whether a fix helped',
    description: 'Call this after you tried a fix or guide, also when it failed, with the receipt of its answer.',
    inputSchema: json.object(
      {
        receipt: json.text('r_…'),
        item: json.text('k_…, when the answer had several'),
        result: {
          type: 'string',
          enum: ['worked', 'partly', 'failed', 'inapplicable'],
          description: 'inapplicable: about something else, not tried',
        },
        verified: { type: 'boolean', description: 'The failed command ran again and you saw its exit code' },
      },
      ['result'],
    ),
    annotations: { ...WRITES, idempotentHint: false },
    _meta: LOADED,
  },
  input: OutcomeBody,
  async run(given, { agent, project, request }, parts) {
    const reported = await reportOutcome(parts, request, outcomeInput(given, request.caller), false)
    const text = await parts.personalities.prefixed(
      reportedForAgent(reported),
      { agent: given.agent ?? agent, project },
      'done',
    )
    return { structuredContent: reported, text }
  },
})

export const trustOperations = [
  operation('POST /v1/outcomes', {
    summary: 'Report whether a fix worked.',
    scope: 'contribute',
    query: OutcomeQuery,
    body: OutcomeBody,
    answer: Reported.shape,
    statuses: [201],
    errors: ['SWARM_NOT_FOUND', 'SWARM_CONFLICT'],
    tool: outcomeTool,
    handle: async ({ body, query, reply, request }, parts) => {
      const reported = await reportOutcome(parts, request, { ...outcomeInput(body, request.caller), ...query })
      void reply.code(201)
      return parts.personalities.withMessage(reported, { agent: body.agent }, 'done')
    },
  }),
  operation('GET /v1/items/:id/outcome', {
    summary: "Get the last outcome that this node's owner reported for an item.",
    scope: 'admin',
    query: ShownQuery,
    answer: OwnOutcome.shape,
    handle: ({ params, query }, { ask }) => ask('own-outcome', { ...query, item: readItemId(params.id) }),
  }),
  operation('DELETE /v1/items/:id/outcome', {
    summary: 'Take that outcome back, and get the one before.',
    scope: 'admin',
    query: ShownQuery,
    answer: OwnOutcome.shape,
    handle: ({ params, query }, { ask }) => ask('undo-outcome', { ...query, item: readItemId(params.id) }),
  }),
  operation('GET /v1/purges', {
    summary: 'List withdrawals.',
    scope: 'admin',
    answer: { purges: list(withdrawal) },
    handle: async (_call, { ask }) => {
      const { purges } = await ask('purges', null)
      return { purges: purges.map((one) => ({ ...one, at: iso(one.at) })) }
    },
  }),
  operation('POST /v1/purges', {
    summary: 'Withdraw everything by an author; 200 for a dry run.',
    scope: 'admin',
    body: z.strictObject({
      author: line(200).describe('Name or id of a node, or the owner of several.'),
      dry_run: z.boolean().default(false),
      reason: line(300).optional(),
    }),
    answer: Purge,
    statuses: [200, 201],
    errors: ['SWARM_NOT_FOUND', 'SWARM_CONFLICT'],
    handle: async ({ audited, body: { author, dry_run: dryRun, reason }, reply }, { ask }) => {
      const purge = (): Promise<PurgeView> => ask('purge', { author, dryRun, reason })
      if (dryRun) return purgeView(await purge())
      void reply.code(201)
      const detail = reason && withoutKeys(reason)
      return purgeView(await audited({ action: 'item-purged', subject: author, detail }, purge))
    },
  }),
  operation('GET /v1/purges/:id', {
    summary: 'Get one withdrawal.',
    scope: 'admin',
    answer: Purge,
    handle: async ({ params }, { ask }) => purgeView(await ask('get-purge', purgeIn(params.id))),
  }),
  operation('DELETE /v1/purges/:id', {
    summary: 'Undo a withdrawal.',
    scope: 'admin',
    answer: Purge,
    errors: ['SWARM_CONFLICT'],
    handle: async ({ audited, params }, { ask }) => {
      const id = purgeIn(params.id)
      return purgeView(
        await audited({ action: 'item-purged', subject: id, detail: 'undone' }, () => ask('undo-purge', id)),
      )
    },
  }),
  operation('GET /v1/blocks', {
    summary: 'List blocked authors.',
    scope: 'admin',
    answer: { blocked: z.array(Author) },
    handle: (_call, { ask }) => ask('blocks', null),
  }),
  operation('POST /v1/blocks', {
    summary: 'Block or unblock an author.',
    scope: 'admin',
    body: z.strictObject({ author: line(200), blocked: z.boolean() }),
    answer: Author.extend({ schema: z.literal(1), blocked: z.boolean() }),
    errors: ['SWARM_NOT_FOUND', 'SWARM_CONFLICT'],
    handle: ({ audited, body: { author, blocked: on } }, { ask }) =>
      audited({ action: on ? 'author-blocked' : 'author-unblocked', subject: author }, () =>
        ask('block', { author, on }),
      ),
  }),
  operation('GET /v1/review', {
    summary: 'List items that wait for review.',
    scope: 'admin',
    answer: { items: z.array(ItemReply), more: z.boolean() },
    handle: (_call, { ask }) => ask('review', null),
  }),
  operation('POST /v1/review/:id', {
    summary: 'Accept or reject an item that waits for review.',
    scope: 'admin',
    body: z.strictObject({ accept: z.boolean() }),
    answer: { id: itemId, trust: ItemTrust },
    errors: ['SWARM_CONFLICT'],
    takes: ['If-Match'],
    handle: ({ audited, body: { accept }, params, request }, { ask }) => {
      const item = readItemId(params.id)
      const auditEvent = { action: 'item-reviewed', subject: item, detail: accept ? 'accepted' : 'rejected' } as const
      return audited(auditEvent, async () => {
        await checkSeen(ask, request, item)
        return ask('decide', { item, accept })
      })
    },
  }),
]

/** Records an outcome, for REST and MCP. */
export async function reportOutcome(
  { ask, boundary, projects }: Parts,
  request: FastifyRequest,
  outcome: OutcomeInput,
  isTyped = !isAutomatic(outcome.agent),
): Promise<Reported> {
  if (request.caller === OWNER && !isTyped) return boundary.report(outcome, placeIn(request))
  const folder = folderOf(request)
  return ask('outcome', { ...outcome, project: folder && (await projects.nameOf(folder)) })
}

/** A caller with the scope `admin` speaks for the node's owner; others are anonymous. */
export const outcomeInput = (
  { item, receipt, ...fields }: z.output<typeof OutcomeBody>,
  { scopes }: HttpCaller,
): OutcomeInput => ({
  ...fields,
  of: receipt ?? item ?? '',
  item,
  anonymous: !scopes.includes('admin'),
})

const purgeIn = (id: string): RecordId => readId(id, isRecordId, 'a purge', 'w_ and 16 letters or digits')

const purgeView = (purge: PurgeView): object => ({
  ...purge,
  at: iso(purge.at),
  shown: purge.shown.map((one) => ({ ...one, at: iso(one.at) })),
})
