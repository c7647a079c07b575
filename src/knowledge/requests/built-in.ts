import type { Changed, NewItem } from '../../answer/schemas/index.ts'
import {
  asShared,
  type ItemId,
  leavesOf,
  nodeId,
  originId,
  orUndefined,
  type Steps,
  SwarmError,
} from '../../common/index.ts'
import type { RequestContext } from '../../node/engine/context/index.ts'
import type { FoundItem } from '../../swarm/router/index.ts'
import type { Item, StoredRevision } from '../index.ts'
import {
  type BuiltInItem,
  builtInVerdict,
  type ItemView,
  trustOf,
  type TrustService,
  viewOf,
  type WeightedMatch,
} from '../items/index.ts'
import { deleteItem, type Edit, edited, editItem, type ItemChange } from './edit.ts'
import { type ItemPage, type ListInput, listItems } from './list.ts'
import { idOfShared, share } from './share.ts'
import { getItem } from './versions.ts'

/* Items that come with the program. They answer like those of the swarm, but are neither stored nor copied. */

export const asUntried = (match: FoundItem): WeightedMatch => ({
  match,
  weight: match.confidence,
  band: match.band,
  verdict: builtInVerdict(match.item, undefined),
})

export const asBuiltIn = (
  match: FoundItem,
  builtIn: BuiltInItem,
  trust: TrustService | undefined,
): WeightedMatch => ({
  ...asUntried(match),
  verdict: builtInVerdict(builtIn.id, trust),
  builtIn,
})

const ORIGIN = originId(nodeId('starter'), '00000000')

/** Returns an item in the form that the store of a node has. */
export const builtInHead = (id: ItemId, item: Item): StoredRevision => ({
  row: 1,
  revision: {
    v: 1,
    item: id,
    origin: ORIGIN,
    seq: 1,
    hlc: 0,
    priority: 0,
    deleted: false,
    sig: '',
    body: JSON.stringify(item),
  },
})

/** Returns the destructive commands of a built-in item, except those that only `avoid` names. A member could hide an order there. */
export function advised({ solution, title }: Item, destructive: readonly string[]): string[] {
  const advice = [...leavesOf({ ...solution, title, avoid: [] }).values()].join('\n')
  const isAvoided = (run: string): boolean => solution?.avoid?.some(({ tried }) => tried.includes(run)) === true
  return destructive.filter((run) => advice.includes(run) || !isAvoided(run))
}

/** Returns the built-in item with an id that the swarm does not have. */
export const builtInOf = ({ builtIn, trust }: RequestContext, id: ItemId): BuiltInItem | undefined =>
  trust.present(id) ? undefined : builtIn()?.items.get(id)

const NO_VERSION = '0'.repeat(16)

function viewOfBuiltIn(
  { id, item }: BuiltInItem,
  trust: TrustService,
): (ItemView & { readonly copies: number }) | undefined {
  const view = viewOf(builtInHead(id, item))
  return (
    view && {
      ...view,
      destructive: advised(item, view.destructive),
      version: NO_VERSION,
      trust: trustOf(builtInVerdict(id, trust)),
      copies: 0,
    }
  )
}

/** Returns the input that copies a built-in item. An edit names no project, so the copy stays here where items are shared by project. */
const copyOf = ({ scopes, trust }: RequestContext, builtIn: BuiltInItem): NewItem => ({
  ...asShared({ ...viewOfBuiltIn(builtIn, trust) }),
  source: 'api',
  visibility: scopes.visibility === 'project' ? 'private' : undefined,
})

export function* getAnyItem(
  node: RequestContext,
  id: ItemId,
): Steps<ItemView & { readonly copies: number; readonly edited_copy?: ItemId }> {
  const builtIn = builtInOf(node, id)
  const view = builtIn && viewOfBuiltIn(builtIn, node.trust)
  if (!view) return yield* getItem(node, id)
  const copy = orUndefined(() => idOfShared(node, copyOf(node, builtIn)))
  return copy && node.trust.present(copy)?.deleted === false ? { ...view, edited_copy: copy } : view
}

/** Lists the items of the swarm, or with `starter` the built-in ones in the order of their files. */
export function* listAnyItems(node: RequestContext, input: ListInput): Steps<ItemPage> {
  const { cursor, kind, limit, q = '', starter, tag = [], tool, ...others } = input
  if (!starter) return yield* listItems(node, input)
  const strange = Object.entries(others).find(([, value]) => value !== undefined && value !== false)
  if (strange)
    throw new SwarmError(
      'SWARM_BAD_INPUT',
      `built-in items cannot be filtered by \`${strange[0]}\``,
      'Use q, kind, tool and tag.',
    )
  const words = q.toLowerCase().split(/\s+/)
  const fitting = [...(node.builtIn()?.items.values() ?? [])].filter(
    ({ item }) =>
      (kind === undefined || item.kind === kind) &&
      (tool === undefined || item.error?.tool === tool) &&
      tag.every((one) => item.tags?.includes(one)) &&
      (q === '' || hasWords(item, words)),
  )
  const [from, next] = [Number(cursor ?? 0), Number(cursor ?? 0) + limit]
  return {
    items: fitting.slice(from, next).flatMap((one) => viewOfBuiltIn(one, node.trust) ?? []),
    next: next < fitting.length ? String(next) : null,
    total: fitting.length,
  }
}

/** Returns whether the texts of an item have all words. Field names and the provenance are the same in every item. */
function hasWords({ provenance: _provenance, ...content }: Item, words: readonly string[]): boolean {
  // The names of a guide's packages are keys.
  const names = Object.keys({ ...content.applies?.runtime, ...content.applies?.packages })
  const text = [...leavesOf(content).values(), ...names].join(' ').toLowerCase()
  return words.every((word) => text.includes(word))
}

export function* deleteAnyItem(node: RequestContext, input: ItemChange): Steps<Changed> {
  if (!builtInOf(node, input.id)) return yield* deleteItem(node, input)
  throw new SwarmError(
    'SWARM_BAD_INPUT',
    `${input.id} is built into mcp-swarm, and cannot be deleted`,
    'An edited copy replaces it: `mcp-swarm knowledge edit`. `starter: false` disables all.',
  )
}

/** Edits an item of the swarm, or a copy of a built-in one. */
export function* editAnyItem(node: RequestContext, input: Edit): Steps<Changed> {
  const builtIn = builtInOf(node, input.id)
  if (!builtIn) return yield* editItem(node, input)
  const { agent, expected, patch, source } = input
  // An edit that would be refused must not leave a copy behind.
  edited(builtIn.item, patch, { ...builtIn.item.provenance, source, agent })
  if (expected !== undefined && expected !== NO_VERSION)
    throw new SwarmError(
      'SWARM_CONFLICT',
      `${input.id} is built in, so its version is ${NO_VERSION}, not ${expected}`,
      'To change an edited copy, use the id of the copy.',
    )
  const copy = { ...copyOf(node, builtIn), source, agent }
  // An import without a date replaces nothing: `kept` says that a copy was edited or deleted.
  const { id, kept } = yield* share(node, { ...copy, imported: { restore: false } })
  const hasCopy = kept && node.trust.present(id)?.deleted === false
  if (kept && !hasCopy) yield* share(node, copy)
  // The caller has seen only the built-in text, and would adopt that of a guest unread.
  if (hasCopy && (expected !== undefined || !node.trust.verdict(id).confirmed))
    throw new SwarmError(
      'SWARM_CONFLICT',
      `${input.id} has an edited copy, ${id}`,
      `Read that one, and change it: mcp-swarm knowledge edit ${id}`,
    )
  return yield* editItem(node, { ...input, id, expected: undefined })
}
