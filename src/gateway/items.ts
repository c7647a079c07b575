import type { FastifyRequest } from 'fastify'
import type { z } from 'zod'
import { installedIn } from '../agents/capture/index.ts'
import {
  authored,
  badInput,
  type Clock,
  fieldDiffs,
  type Fields,
  firstChars,
  iso,
  isAutomatic,
  isRecordId,
  type ItemId,
  momentOf,
  narrowest,
  type RecordId,
  SwarmError,
} from '../common/index.ts'
import type {
  Ask,
  ListInput,
  NewItem,
  OutcomeInput,
  PurgeView,
  Reported,
  Shared,
  VersionHead,
} from '../engine/index.ts'
import { withoutKeys } from '../safety/index.ts'
import { covers } from './access/index.ts'
import {
  type Caller,
  callerVisibility,
  defaultVisibility,
  expectedOf,
  folderOf,
  nextOf,
  openCursor,
  OWNER,
  readId,
  readItemId,
  tagged,
  tagOf,
  versionInTag,
  versionsIn,
} from './http.ts'
import type { GatewayParts } from './parts.ts'
import { placeIn } from './projects.ts'
import type { Call, Mount } from './routes.ts'
import type { OutcomeBody } from './schema.ts'
import type { Personalities } from './personality.ts'

const ITEMS = '/v1/items'
const CONFLICTS = '/v1/conflicts'

/** Mounts the routes for items: share, search, change, and their versions. */
export function mountItems(mount: Mount, parts: GatewayParts, personalities: Personalities): void {
  const { ask, clock } = parts
  mount('POST /v1/items', async ({ body, reply, request }) => {
    const shared = await shareItem(parts, request, body)
    void reply.code(shared.duplicate ? 200 : 201).header('location', `/v1/items/${shared.id}`)
    return personalities.withMessage(shared, body, 'done')
  })
  mount('GET /v1/items', async (call) => {
    checkStatus(call.query, call.request)
    const { cursor, ...query } = withMoments(call.query, clock)
    const page = await ask('list', { ...query, cursor: openCursor(ITEMS, cursor) })
    return { ...page, next: nextOf(call, ITEMS, page.next) }
  })
  mount('GET /v1/items/:id', async (call) => {
    const item = await ask('get', readItemId(call.params.id))
    return tagged(call, tagOf(item.version, item), item)
  })
  mount('POST /v1/items/:id/publish', async ({ audited, body, params, request }) => {
    const id = readItemId(params.id)
    await checkSeen(ask, request, id)
    return audited(
      { action: 'item-published', subject: id },
      () => ask('widen', { id, ...body }),
      ({ visibility }) => `for ${visibility === 'swarm' ? 'all members' : 'its project'}`,
    )
  })

  /**
   * Returns the item, the author, and the expected version from `If-Match`, or from `expected` for clients that cannot
   * set headers.
   */
  const writing = async ({
    params,
    query: { agent, expected, source },
    request,
  }: Pick<Call<'DELETE /v1/items/:id'>, 'params' | 'query' | 'request'>) => {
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
  mount('PATCH /v1/items/:id', async (call) => {
    const input = { ...(await writing(call)), patch: call.body }
    return call.audited(changed(input.id, 'edited'), () => ask('edit', input), effectOf('edited'))
  })
  mount('DELETE /v1/items/:id', async (call) => {
    const input = await writing(call)
    return call.audited({ action: 'item-deleted', subject: input.id }, () => ask('delete', input), effectOf())
  })
  mount('POST /v1/items/:id/erase', async (call) => {
    const { keep_private: keepPrivate, wait } = call.body
    const { expected, id } = await writing(call)
    const detail = keepPrivate ? 'erased, with a private copy' : 'erased'
    return call.audited(
      { action: 'item-deleted', subject: id, detail },
      () => ask('erase', { id, expected, keepPrivate, wait }),
      (reply) => (reply.changed ? detail : 'nothing changed'),
    )
  })
  mount('POST /v1/items/:id/restore', async (call) => {
    const input = { ...(await writing(call)), ...call.body }
    const detail = `version ${input.version} restored`
    return call.audited(changed(input.id, detail), () => ask('restore-version', input), effectOf(detail))
  })
  mount('POST /v1/items/:id/merge', async (call) => {
    const input = { ...(await writing(call)), ...call.body }
    return call.audited(changed(input.id, 'merged'), () => ask('merge', input), effectOf('merged'))
  })
  mount('POST /v1/items/:id/dismiss', async (call) => {
    const input = { ...(await writing(call)), ...call.body }
    return call.audited(changed(input.id, `version ${input.version} dismissed`), () => ask('dismiss', input))
  })

  mount('GET /v1/items/:id/versions', async ({ params }) => {
    const { versions, ...history } = await ask('versions', readItemId(params.id))
    return { ...history, versions: versions.map(headView) }
  })
  mount('GET /v1/items/:id/versions/:version', async ({ params }) =>
    headView(await ask('version', { id: readItemId(params.id), version: versionOf(params.version) })),
  )
  mount('GET /v1/items/:id/diff', async ({ params, query: { from: wanted, to: until } }) => {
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
  })
  mount('GET /v1/conflicts', async (call) => {
    const { cursor, limit } = call.query
    const { conflicts, next } = await ask('conflicts', { after: openCursor(CONFLICTS, cursor), limit })
    const shown = conflicts.map(({ others, present, ...one }) => ({
      ...one,
      present: headView(present),
      others: others.map(headView),
    }))
    return { conflicts: shown, next: nextOf(call, CONFLICTS, next) }
  })
}

/** Throws SWARM_CONFLICT if `If-Match` names other versions than the current one. */
async function checkSeen(ask: Ask, { headers }: FastifyRequest, id: ItemId): Promise<void> {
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
  { ask, boundary, memory }: GatewayParts,
  request: FastifyRequest,
  item: NewItem,
): Promise<Shared> {
  const folder = folderOf(request)
  const { visibility = defaultVisibility(request, memory.visibility) } = item
  const whole = { ...item, visibility, installed: folder === undefined ? undefined : await installedIn(folder) }
  const isTyped = item.source !== 'agent' && request.headers['mcp-swarm-automatic'] === undefined
  if (request.caller !== OWNER || isTyped) return ask('share', whole)
  const narrowed = { ...whole, visibility: narrowest([visibility, callerVisibility(request)]) }
  const { waits, ...saved } = await boundary.save(narrowed, placeIn(request))
  return waits ? { ...saved, note: WAITS } : saved
}

const WAITS = 'this is not a team project; if the user runs `mcp-swarm project share` here, the team gets it.'

/** Records an outcome, for REST and MCP. */
export const reportOutcome = (
  { ask, boundary }: GatewayParts,
  request: FastifyRequest,
  outcome: OutcomeInput,
  isTyped = !isAutomatic(outcome.agent),
): Promise<Reported> =>
  request.caller !== OWNER || isTyped ? ask('outcome', outcome) : boundary.report(outcome, placeIn(request))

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

/** Mounts the routes for outcomes, and for untrusted authors and items. */
export function mountEvidence(mount: Mount, parts: GatewayParts, personalities: Personalities): void {
  const { ask } = parts
  mount('POST /v1/outcomes', async ({ body, query, reply, request }) => {
    const reported = await reportOutcome(parts, request, { ...outcomeInput(body, request.caller), ...query })
    void reply.code(201)
    return personalities.withMessage(reported, { agent: body.agent }, 'done')
  })

  mount('GET /v1/purges', async () => {
    const { purges } = await ask('purges', null)
    return { purges: purges.map((one) => ({ ...one, at: iso(one.at) })) }
  })
  mount('POST /v1/purges', async ({ audited, body: { author, dry_run: dryRun, reason }, reply }) => {
    const purge = (): Promise<PurgeView> => ask('purge', { author, dryRun, reason })
    if (dryRun) return purgeView(await purge())
    void reply.code(201)
    const detail = reason && withoutKeys(reason)
    return purgeView(await audited({ action: 'item-purged', subject: author, detail }, purge))
  })
  mount('GET /v1/purges/:id', async ({ params }) => purgeView(await ask('get-purge', purgeIn(params.id))))
  mount('DELETE /v1/purges/:id', async ({ audited, params }) => {
    const id = purgeIn(params.id)
    return purgeView(
      await audited({ action: 'item-purged', subject: id, detail: 'undone' }, () => ask('undo-purge', id)),
    )
  })

  mount('GET /v1/blocks', () => ask('blocks', null))
  mount('POST /v1/blocks', ({ audited, body: { author, blocked: on } }) =>
    audited({ action: on ? 'author-blocked' : 'author-unblocked', subject: author }, () =>
      ask('block', { author, on }),
    ),
  )

  mount('GET /v1/review', () => ask('review', null))
  mount('POST /v1/review/:id', ({ audited, body: { accept }, params, request }) => {
    const item = readItemId(params.id)
    const auditEvent = { action: 'item-reviewed', subject: item, detail: accept ? 'accepted' : 'rejected' } as const
    return audited(auditEvent, async () => {
      await checkSeen(ask, request, item)
      return ask('decide', { item, accept })
    })
  })
}

/** A caller with the scope `admin` speaks for the node's owner; others are anonymous. */
export const outcomeInput = (
  { item, receipt, ...fields }: z.output<typeof OutcomeBody>,
  { scopes }: Caller,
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
