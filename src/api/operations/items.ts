import type { FastifyRequest } from 'fastify'
import { z } from 'zod'
import { sharedForAgent, withheldText } from '../../answer/render/index.ts'
import {
  behind,
  count,
  Erased,
  itemId,
  line,
  list,
  type NewItem,
  project,
  ShareBody,
  type Shared,
  stalled,
  unindexed,
  version,
  type VersionHead,
} from '../../answer/schemas/index.ts'
import {
  authored,
  badInput,
  type Clock,
  fieldDiffs,
  type Fields,
  firstChars,
  iso,
  ITEM_DEPTH_MAX,
  type ItemId,
  ITEM_LIMITS as MAX,
  momentOf,
  narrowest,
  projectName,
  SwarmError,
} from '../../common/index.ts'
import type { ItemView } from '../../knowledge/items/index.ts'
import { type ListInput, SORTED_MAX, SORTS } from '../../knowledge/requests/index.ts'
import type { Ask } from '../../node/engine/index.ts'
import { locateOrigin } from '../../privacy/projects/index.ts'
import { readVersions } from '../../repository/packages/index.ts'
import { covers } from '../access/index.ts'
import {
  callerVisibility,
  defaultVisibility,
  expectedOf,
  folderOf,
  nextOf,
  openCursor,
  OWNER,
  readItemId,
  tagged,
  tagOf,
  versionInTag,
  versionsIn,
} from '../http/index.ts'
import {
  ChangedReply,
  cursor,
  filters,
  flag,
  givenVersion,
  ItemReply,
  ItemText,
  SharedReply,
  TEXT,
  VersionReply,
  whole,
} from '../schemas/index.ts'
import { placeIn } from './caller-project.ts'
import { type Call, type Contract, operation } from './operation.ts'
import type { Parts } from './parts.ts'
import { json, tool, WRITES } from './tool.ts'

const ITEM = { ...TEXT, depthMax: ITEM_DEPTH_MAX } as const

/** RFC 7396; the fields are validated where the item is known. */
const PatchBody = z.record(z.string().max(200), z.unknown())

/** The author of a write, and the version it replaces. */
const WritingQuery = z.strictObject({
  expected: givenVersion.optional().describe('Fail if the current version is another one; the same as `If-Match`.'),
  source: z.enum(['cli', 'api', 'import']).default('api'),
  agent: line(MAX.agentMax).optional(),
})
const VersionBody = z.strictObject({ version: givenVersion })

const change = {
  takes: ['If-Match'],
  answer: ChangedReply,
  errors: ['SWARM_CONFLICT'],
} as const satisfies Partial<Contract>

const next = z.string().nullable().describe('Use it as `cursor` for the next page; null at the end.')

const Values = z
  .record(z.string(), z.unknown())
  .optional()
  .describe("For the node's owner: the whole text of the fields that have placeholders, such as `solution.commands`.")

const ITEMS = '/v1/items'
const CONFLICTS = '/v1/conflicts'

const WAITS = 'this is not a team project; if the user runs `mcp-swarm project share` here, the team gets it.'

const shareTool = tool({
  name: 'share_knowledge',
  definition: {
    title: 'Keep a fix for others',
    description:
      'Call this when you fixed an error that resolve_error did not know. Also keeps guides (title, guide) and notes (title, text) for this project. Secrets are removed.',
    inputSchema: json.object({
      error: json.text('Whole output of the failed command'),
      cause: json.text(),
      action: json.text('What to do, in the imperative'),
      commands: json.list(json.object({ run: json.text() })),
      title: json.text(),
      text: json.text(),
      visibility: json.text('"swarm": guide or note for all projects'),
      guide: json.object({ steps: json.list(json.object({ do: json.text(), pitfalls: json.list(json.text()) })) }),
    }),
    annotations: WRITES,
  },
  input: ShareBody.omit({ source: true }),
  async run(input, { agent, project, request }, parts) {
    const given = { project, ...input, source: 'agent' as const }
    const shared = await shareItem(parts, request, given)
    // Agents name a project and expect it to limit who sees the item.
    const isWider = input.project !== undefined && input.visibility === undefined && shared.visibility === 'swarm'
    const text = `${sharedForAgent(shared)}${isWider ? ' The whole swarm sees it; visibility "project" limits an item to its project.' : ''}`
    return { structuredContent: shared, text: await parts.personalities.prefixed(text, { agent, ...given }, 'done') }
  },
})

export const itemsOperations = [
  operation('POST /v1/items', {
    summary: 'Save an item, and send it to every node.',
    scope: 'contribute',
    body: ShareBody,
    ...ITEM,
    answer: SharedReply,
    statuses: [200, 201],
    gives: ['Location'],
    errors: ['SWARM_CONFLICT', 'SWARM_NOT_FOUND'],
    tool: shareTool,
    handle: async ({ body, reply, request }, parts) => {
      const shared = await shareItem(parts, request, body)
      void reply.code(shared.duplicate ? 200 : 201).header('location', `/v1/items/${shared.id}`)
      return parts.personalities.withMessage(shared, body, 'done')
    },
  }),
  operation('GET /v1/items', {
    summary: 'List items by filters, or search them.',
    scope: 'read',
    query: z.strictObject({
      q: line(1000).optional().describe('Words that an item must contain; best matches first.'),
      ...filters,
      failed: flag.describe('Only items that are reported to fail, also those that are still offered.'),
      sort: z
        .enum(SORTS)
        .optional()
        .describe(
          `Count the first ${SORTED_MAX} matches, and order them: as without it, reversed, or by their outcomes.`,
        ),
      starter: flag.describe('Built-in items instead; combine with q, kind, tool and tag.'),
      cursor: cursor.optional(),
      limit: whole(1, 100).default(20),
    }),
    answer: {
      items: z.array(ItemReply.extend({ values: Values.describe("For the node's owner: the whole `title`.") })),
      next,
      total: count.optional().describe('Matches on all pages; with `sort` or `starter`.'),
      behind,
      stalled,
      unindexed,
    },
    gives: ['Link'],
    errors: ['SWARM_CURSOR_GONE'],
    handle: async (call, { ask, clock }) => {
      checkStatus(call.query, call.request)
      const { cursor, ...query } = withMoments(call.query, clock)
      const page = await ask('list', { ...query, cursor: openCursor(ITEMS, cursor) })
      const items =
        call.request.caller === OWNER ? await Promise.all(page.items.map((one) => addTitle(ask, one))) : page.items
      return { ...page, items, next: nextOf(call, ITEMS, page.next) }
    },
  }),
  operation('GET /v1/items/:id', {
    summary: 'Get one item.',
    scope: 'read',
    answer: ItemReply.extend({
      schema: z.literal(1),
      copies: count,
      values: Values,
      edited_copy: itemId.optional().describe('Of a built-in item: the copy that the team has edited.'),
    }),
    takes: ['If-None-Match'],
    gives: ['ETag'],
    handle: async (call, { ask }) => {
      const item = await ask('get', readItemId(call.params.id))
      return tagged(
        call,
        tagOf(item.version, item),
        call.request.caller === OWNER ? await addValues(ask, item) : item,
      )
    },
  }),
  operation('PATCH /v1/items/:id', {
    summary: 'Change an item with a JSON merge patch.',
    // Adds a version; earlier ones stay.
    scope: 'contribute',
    query: WritingQuery,
    body: PatchBody,
    ...ITEM,
    ...change,
    handle: async (call, { ask }) => {
      const input = { ...(await writing(call, ask)), patch: call.body }
      return call.audited(changed(input.id, 'edited'), () => ask('edit', input), effectOf('edited'))
    },
  }),
  operation('DELETE /v1/items/:id', {
    summary: 'Delete an item on every node.',
    // Deletes for everyone: the owner decides, not an agent.
    scope: 'admin',
    query: WritingQuery,
    ...change,
    handle: async (call, { ask }) => {
      const input = await writing(call, ask)
      return call.audited({ action: 'item-deleted', subject: input.id }, () => ask('delete', input), effectOf())
    },
  }),
  operation('POST /v1/items/:id/erase', {
    summary: 'Delete an item, and remove its texts from every node.',
    scope: 'admin',
    query: WritingQuery,
    body: z.strictObject({
      keep_private: z.boolean().default(false).describe('This node keeps the last text as a private item.'),
      wait: z.boolean().default(true).describe('Answer when the connected nodes have erased it, or after 5 s.'),
    }),
    optional: true,
    answer: Erased.shape,
    takes: ['If-Match'],
    errors: ['SWARM_CONFLICT'],
    handle: async (call, { ask }) => {
      const { keep_private: keepPrivate, wait } = call.body
      const { expected, id } = await writing(call, ask)
      const detail = keepPrivate ? 'erased, with a private copy' : 'erased'
      return call.audited(
        { action: 'item-deleted', subject: id, detail },
        () => ask('erase', { id, expected, keepPrivate, wait }),
        (reply) => (reply.changed ? detail : 'nothing changed'),
      )
    },
  }),
  operation('POST /v1/items/:id/restore', {
    summary: 'Restore an earlier version.',
    scope: 'contribute',
    query: WritingQuery,
    body: VersionBody,
    ...change,
    handle: async (call, { ask }) => {
      const input = { ...(await writing(call, ask)), ...call.body }
      const detail = `version ${input.version} restored`
      return call.audited(changed(input.id, detail), () => ask('restore-version', input), effectOf(detail))
    },
  }),
  operation('POST /v1/items/:id/merge', {
    summary: 'Resolve a conflict between versions.',
    scope: 'contribute',
    query: WritingQuery,
    body: z
      .strictObject({
        take: givenVersion.optional().describe('Version whose text is used. Default: the current one.'),
        patch: PatchBody.optional().describe('Changes to that text, as a JSON merge patch.'),
        versions: z
          .array(givenVersion)
          .min(1)
          .max(16)
          .optional()
          .describe('Versions that this replaces. Default: all.'),
      })
      .refine(({ patch, take }) => patch !== undefined || take !== undefined, {
        message: 'either `take` (a version) or `patch` is needed',
        path: ['take'],
      }),
    ...ITEM,
    ...change,
    handle: async (call, { ask }) => {
      const input = { ...(await writing(call, ask)), ...call.body }
      return call.audited(changed(input.id, 'merged'), () => ask('merge', input), effectOf('merged'))
    },
  }),
  operation('POST /v1/items/:id/dismiss', {
    summary: 'Drop one conflicting version.',
    scope: 'contribute',
    query: WritingQuery,
    body: VersionBody,
    ...change,
    handle: async (call, { ask }) => {
      const input = { ...(await writing(call, ask)), ...call.body }
      return call.audited(changed(input.id, `version ${input.version} dismissed`), () => ask('dismiss', input))
    },
  }),
  operation('POST /v1/items/:id/publish', {
    summary: 'Make an item visible to more nodes, or give it to one project.',
    // Publishes a private or project item: the owner decides, not an agent.
    scope: 'admin',
    body: z.strictObject({
      visibility: z.enum(['project', 'swarm']).default('swarm').describe('Who can see it from now on.'),
      project,
    }),
    optional: true,
    answer: SharedReply,
    takes: ['If-Match'],
    errors: ['SWARM_CONFLICT'],
    handle: async ({ audited, body, params, request }, { ask }) => {
      const id = readItemId(params.id)
      await checkSeen(ask, request, id)
      return audited(
        { action: 'item-published', subject: id },
        () => ask('widen', { id, ...body }),
        ({ visibility }) => `for ${visibility === 'swarm' ? 'all members' : 'its project'}`,
      )
    },
  }),
  operation('GET /v1/items/:id/versions', {
    summary: 'List the versions of an item, newest first.',
    scope: 'read',
    answer: {
      id: itemId,
      present: version,
      why: z.string(),
      versions: z.array(VersionReply),
      last_text: version.optional().describe('Of a deleted item: the version that undoes the deletion.'),
    },
    handle: async ({ params }, { ask }) => {
      const { versions, ...history } = await ask('versions', readItemId(params.id))
      return { ...history, versions: versions.map(headView) }
    },
  }),
  operation('GET /v1/items/:id/versions/:version', {
    summary: 'Get one version with its text.',
    scope: 'read',
    answer: VersionReply.extend({
      schema: z.literal(1),
      id: itemId,
      item: ItemText.nullable().describe('Null for a deletion, or if it cannot be read.'),
    }),
    handle: async ({ params }, { ask }) =>
      headView(await ask('version', { id: readItemId(params.id), version: versionOf(params.version) })),
  }),
  operation('GET /v1/items/:id/diff', {
    summary: 'Compare two versions of an item.',
    scope: 'read',
    query: z.strictObject({
      from: givenVersion.optional().describe('Default: the version that `to` replaced.'),
      to: givenVersion.optional().describe('Default: the current version.'),
    }),
    answer: {
      id: itemId,
      from: version.nullable(),
      to: version,
      changes: list({ field: z.string(), from: z.string().nullable(), to: z.string().nullable() }),
    },
    handle: async ({ params, query: { from: wanted, to: until } }, { ask }) => {
      const id = readItemId(params.id)
      /** Returns {} for a tombstone. */
      const textOf = async (version: string): Promise<Fields> => {
        const { item } = await ask('version', { id, version })
        return item === null ? {} : authored({ ...item })
      }
      const { present, versions } = await ask('versions', id)
      const to = until ?? present
      const from = wanted ?? versions.find(({ version }) => version === to)?.follows[0]
      // The first version is compared with nothing.
      const changes = fieldDiffs(from === undefined ? {} : await textOf(from), await textOf(to))
      return { id, from: from ?? null, to, changes: changes.map(({ a, b, field }) => ({ field, from: a, to: b })) }
    },
  }),
  operation('GET /v1/conflicts', {
    summary: 'List items with conflicting versions.',
    scope: 'read',
    query: z.strictObject({
      cursor: cursor.optional(),
      limit: whole(1, 50).default(20),
    }),
    answer: {
      conflicts: list({
        id: itemId,
        title: z.string(),
        kind: z.string().nullable(),
        present: VersionReply,
        others: z.array(VersionReply),
      }),
      next,
    },
    gives: ['Link'],
    handle: async (call, { ask }) => {
      const { cursor, limit } = call.query
      const { conflicts, next } = await ask('conflicts', { after: openCursor(CONFLICTS, cursor), limit })
      const shown = conflicts.map(({ others, present, ...one }) => ({
        ...one,
        present: headView(present),
        others: others.map(headView),
      }))
      return { conflicts: shown, next: nextOf(call, CONFLICTS, next) }
    },
  }),
]

/** Adds the values that only this node has of an item, in a field of their own, so that no edit takes them along. */
export async function addValues<View extends ItemView>(
  ask: Ask,
  item: View,
): Promise<View & { readonly values?: Fields }> {
  const values = await ask('values', item.id)
  return Object.keys(values).length > 0 ? { ...item, values } : item
}

async function addTitle(ask: Ask, item: ItemView): Promise<ItemView & { readonly values?: Fields }> {
  const { title } = await ask('values', item.id)
  return title === undefined ? item : { ...item, values: { title } }
}

/** Throws SWARM_CONFLICT if `If-Match` names other versions than the current one. */
export async function checkSeen(ask: Ask, { headers }: FastifyRequest, id: ItemId): Promise<void> {
  const seen = versionsIn(headers).map(versionInTag)
  if (seen.length > 0 && !seen.includes((await ask('get', id)).version))
    throw new SwarmError(
      'SWARM_CONFLICT',
      'the item was changed meanwhile',
      'Read its current text, and decide again.',
    )
}

/** Refuses to list deleted items without the scope admin: an item may have been deleted because it has a secret. */
export function checkStatus({ status }: Pick<ListInput, 'status'>, { caller }: FastifyRequest): void {
  if (status?.join() === 'gone' && !covers(caller.scopes, 'admin'))
    throw new SwarmError('SWARM_FORBIDDEN', 'deleted items need the scope admin', 'Use another key.')
}

/** Converts the times of a query, such as `7d`, to milliseconds since 1970. */
export const withMoments = <Query extends Partial<Record<'since' | 'until', string | undefined>>>(
  { since, until, ...query }: Query,
  clock: Clock,
) => ({ ...query, since: momentOf(since, clock.now()), until: momentOf(until, clock.now()) })

/** Saves an item, for REST and MCP. The packages in the caller's folder say which versions it applies to. */
export async function shareItem(
  { ask, boundary, memory, projects }: Parts,
  request: FastifyRequest,
  item: NewItem,
): Promise<Shared> {
  const folder = folderOf(request)
  const {
    visibility = narrowest([defaultVisibility(request, memory.visibility), isOfProject(item) ? 'project' : 'swarm']),
  } = item
  const whole = { ...item, visibility, installed: folder === undefined ? undefined : readVersions(folder) }
  const isTyped = item.source !== 'agent' && request.headers['mcp-swarm-automatic'] === undefined
  if (request.caller !== OWNER) return ask('share', whole)
  if (isTyped) {
    // Even the hash of another repository stays here. A typed patch is shared as it is, and needs no commit.
    const isNamed = item.source !== 'import' && (await boundary.isTeam({ ...placeIn(request), isTyped }))
    const origin = isNamed && { origin: locateOrigin({ ...item, patch: undefined }, folder) }
    const project = folder === undefined || item.source === 'import' ? undefined : await projects.nameOf(folder)
    return ask('share', { ...whole, ...origin, addition: project === undefined ? undefined : { project } })
  }
  const narrowed = { ...whole, visibility: narrowest([visibility, callerVisibility(request)]) }
  const { waits, withheld, ...saved } = await boundary.save(narrowed, placeIn(request))
  const note = [waits ? WAITS : saved.note, withheldText(withheld)].filter(Boolean).join(' ')
  return note === '' ? saved : { ...saved, note }
}

/** An agent's guide or note describes the project in which the agent works. */
const isOfProject = ({ action, guide, kind, project = '', qa, source }: NewItem): boolean =>
  source === 'agent' &&
  projectName(project) !== undefined &&
  (kind === undefined ? guide !== undefined || (action ?? qa) === undefined : kind === 'guide' || kind === 'note')

const headView = <Head extends VersionHead>(head: Head): Omit<Head, 'at'> & { readonly at: string } => ({
  ...head,
  at: iso(head.at),
})

function versionOf(text: string): string {
  if (/^[0-9a-f]{16}$/.test(text)) return text
  throw badInput(
    `"${firstChars(text, 80)}" is not a version`,
    'Versions have 16 characters of 0-9 and a-f; see `mcp-swarm knowledge history ID` or GET /v1/items/:id/versions.',
  )
}

/**
 * Returns the item, the author, and the expected version from `If-Match`, or from `expected` for clients that cannot
 * set headers.
 */
const writing = async (
  { params, query: { agent, expected, source }, request }: Call<'id', z.output<typeof WritingQuery>>,
  ask: Ask,
) => {
  const id = readItemId(params.id)
  const allowed = versionsIn(request.headers).map(versionInTag)
  const wanted = (await expectedOf(allowed, async () => (await ask('get', id)).version)) ?? expected
  return { id, source, agent, ...(wanted === undefined ? {} : { expected: versionOf(wanted) }) }
}
const changed = (id: string, detail: string) => ({ action: 'item-changed', subject: id, detail }) as const
/** The audit log must not name someone as the author of a change that had no effect. */
const effectOf =
  (detail?: string) =>
  (reply: { readonly changed: boolean; readonly counts: boolean }): string | undefined =>
    reply.changed ? (reply.counts ? detail : 'only proposed: this node is a guest') : 'nothing changed'
