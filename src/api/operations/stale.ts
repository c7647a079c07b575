import { join } from 'node:path'
import { z } from 'zod'
import { count, itemId, list, project } from '../../answer/schemas/index.ts'
import { asSwarmError, badInput, type ItemId, SwarmError } from '../../common/index.ts'
import type { ItemView } from '../../knowledge/items/index.ts'
import type { ItemPage, ListInput } from '../../knowledge/requests/index.ts'
import { findDotGit, findRoot } from '../../repository/index.ts'
import { describeDistanceFromDefault, findStaleness, type Staleness } from '../../repository/origin/index.ts'
import { readVersions } from '../../repository/packages/index.ts'
import { fitOf, isAfterRange } from '../../resolve/index.ts'
import { folderOf } from '../http/index.ts'
import type { CallerRequest } from './caller-project.ts'
import { type Call, operation } from './operation.ts'
import type { Parts } from './parts.ts'
import { nameOf } from './projects.ts'

/* Items whose scripts, files or versions a project has left behind, and their retirement. */

export type Own = Exclude<ItemView, { readonly newer: true }>

/** Ids in one request. */
const IDS_MAX = 10_000
const ids = z.array(itemId).min(1).max(IDS_MAX).optional()

const changed = {
  items: z.array(itemId),
  failed: list({ id: itemId, why: z.string() }),
}

export const staleOperations = [
  operation('GET /v1/stale', {
    summary: "List a project's items whose scripts, files or versions are gone in the owner's clone.",
    // It reads the owner's files.
    scope: 'admin',
    waits: true,
    query: z.strictObject({ project }),
    answer: {
      project: z.string(),
      folder: z.string().describe("The clone that was checked: the caller's, or else the one that was used last."),
      differs: z.string().nullable().describe('How the clone differs from the default branch as last fetched.'),
      items: list({
        id: itemId,
        title: z.string(),
        folder: z.string().describe('The folder of the project in which it was made.'),
        remedy: z.string(),
        worked: count,
        tried: count,
        why: z.array(z.string()),
        kept: z.string().nullable().describe('Why it cannot be retired.'),
      }),
      retired: count.describe('Items of the project that are retired already.'),
    },
    handle: async ({ query, request }, parts) => {
      const { name, root } = await cloneOf(parts, request, query.project)
      const all = await itemsOf(parts, name)
      const [differs = null, items] = await Promise.all([describeDistanceFromDefault(root), staleAmong(all, root)])
      return { project: name, folder: root, differs, items, retired: all.filter(isRetired).length }
    },
  }),
  operation('POST /v1/stale/retire', {
    summary: 'Stop offering stale items in their project, on every node.',
    scope: 'admin',
    waits: true,
    body: z.strictObject({
      project,
      items: ids.describe('Default: all stale items that are not `kept`.'),
      any_branch: z.boolean().default(false).describe('Also if the clone differs from the default branch.'),
    }),
    optional: true,
    answer: changed,
    errors: ['SWARM_CONFLICT'],
    handle: async (call, parts) => {
      const { any_branch: isAnyBranch, items: named, project: url } = call.body
      const { name, root } = await cloneOf(parts, call.request, url)
      const differs = isAnyBranch ? undefined : await describeDistanceFromDefault(root)
      if (differs)
        throw new SwarmError(
          'SWARM_CONFLICT',
          `the clone ${differs}, so colleagues may still need these items`,
          'Switch to the default branch and pull, or send `any_branch`.',
        )
      const all = await itemsOf(parts, name)
      const stale = await staleAmong(
        all.filter(({ id }) => named?.includes(id) ?? true),
        root,
      )
      const chosen = stale.flatMap(({ id, kept }) => (kept === null ? id : []))
      return mark(call, parts, { all, chosen, named, otherwise: 'it is not stale, or is kept' }, parts.clock.now())
    },
  }),
  operation('POST /v1/stale/undo', {
    summary: 'Offer retired items in their project again.',
    scope: 'admin',
    waits: true,
    body: z.strictObject({ project, items: ids.describe('Default: those that were retired last.') }),
    optional: true,
    answer: changed,
    handle: async (call, parts) => {
      const { items: named, project: url } = call.body
      const all = (await itemsOf(parts, await nameOf(parts, call.request, url))).filter(isRetired)
      const last = Math.max(...all.map(({ origin }) => origin?.retired ?? 0))
      const chosen = all.flatMap(({ id, origin }) => ((named?.includes(id) ?? origin?.retired === last) ? id : []))
      return mark(call, parts, { all, chosen, named, otherwise: 'it is no retired item of this project' }, null)
    },
  }),
]

/** Returns a project and the root of its clone: the caller's, or for the dashboard the one that was used last. */
async function cloneOf(parts: Parts, request: CallerRequest, url: string | undefined) {
  const name = await nameOf(parts, request, url)
  const own = folderOf(request)
  const isOwn = own !== undefined && (await parts.projects.nameOf(own)) === name
  const folder = isOwn ? own : parts.projects.view(name).folder
  if (!folder || findDotGit(folder) === undefined)
    throw badInput('this machine has no clone of the project', 'Run `mcp-swarm knowledge list --stale` in a clone.')
  return { name, root: findRoot(folder) }
}

const itemsOf = (parts: Parts, name: string): Promise<readonly Own[]> => allItems(parts, { home: name })

/** Returns the items of all pages of a list, or of as many as it takes to get `max`. */
export async function allItems(
  { ask }: Parts,
  filters: Omit<ListInput, 'limit'>,
  max = Infinity,
): Promise<readonly Own[]> {
  const items: Own[] = []
  for (let cursor: string | null | undefined; cursor !== null && items.length < max;) {
    const page: ItemPage = await ask('list', { ...filters, limit: 100, cursor })
    items.push(...page.items.flatMap((item) => (item.newer ? [] : item)))
    cursor = page.next
  }
  return items
}

const isRetired = ({ origin }: Own): boolean => origin?.retired !== undefined

async function staleAmong(items: readonly Own[], root: string) {
  const stale = []
  for (const item of items.filter((one) => !isRetired(one))) {
    const { id, kind, origin: { folder = '.' } = {}, solution, title, trust } = item
    const reasons = [
      ...(kind === 'fix' ? await findStaleness(root, item) : []),
      ...(await otherVersions(item, join(root, folder))),
    ]
    if (reasons.length === 0) continue
    const { tried, worked } = trust.evidence
    const why = reasons.map(({ text }) => text)
    stale.push({
      id,
      title,
      folder,
      remedy: solution?.action ?? title,
      worked,
      tried,
      why,
      kept: whyKept(item, reasons),
    })
  }
  return stale
}

async function otherVersions({ applies }: Own, folder: string): Promise<readonly Staleness[]> {
  if (!applies?.packages) return []
  const packages = readVersions(folder)
  return Object.entries(applies.packages).flatMap(([name, range]) =>
    fitOf({ applies: { packages: { [name]: range } } }, { packages }).misfits.map((text) => ({
      text,
      isPast: isAfterRange(packages[name] ?? '', range),
    })),
  )
}

function whyKept({ trust }: Own, reasons: readonly Staleness[]): string | null {
  // The mark is a new version by this node, which others would trust more than the guest's.
  if (trust.author === 'new') return 'a guest wrote it'
  return reasons.some(({ isPast }) => isPast) ? null : 'your checkout may be older than the item, or not set up'
}

interface Choice {
  readonly all: readonly Own[]
  readonly chosen: readonly ItemId[]
  /** The ids that the caller gave, and the reason for those that were not chosen. */
  readonly named: readonly ItemId[] | undefined
  readonly otherwise: string
}

/** Sets or removes the time of retirement of items. Their outcomes keep counting. */
export async function mark(
  { audited }: Pick<Call, 'audited'>,
  { ask }: Parts,
  choice: Choice,
  retired: number | null,
) {
  const { all, chosen, named = [], otherwise } = choice
  const failed = named.flatMap((id) => (chosen.includes(id) ? [] : { id, why: otherwise }))
  const detail = retired === null ? 'offered again' : 'retired'
  for (const {
    id,
    provenance: { agent, source },
    version,
  } of all) {
    if (!chosen.includes(id)) continue
    const edit = { id, patch: { origin: { retired } }, expected: version, source, agent, isSameSolution: true }
    const why = await audited({ action: 'item-changed', subject: id, detail }, () => ask('edit', edit)).then(
      ({ counts }) => !counts && 'only proposed: this node is a guest',
      (error: unknown) => asSwarmError(error).why,
    )
    if (why) failed.push({ id, why })
  }
  return { items: chosen.filter((id) => failed.every((one) => one.id !== id)), failed }
}
