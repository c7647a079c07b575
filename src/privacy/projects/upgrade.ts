import type { NewItem } from '../../answer/schemas/index.ts'
import { type ItemId, readJson } from '../../common/index.ts'
import type { ItemView } from '../../knowledge/items/index.ts'
import type { ItemPage, ListInput, OwnItem } from '../../knowledge/requests/index.ts'
import type { Ask } from '../../node/engine/index.ts'

/*
 * Gives an addition to each automatic item of this node that has none. Release 0.3.0 kept a private item beside each
 * shape, and the shapes that waited in `waiting.json`. A backup of it may bring such items at any time.
 */

interface Waiting {
  readonly project: string
  readonly id: ItemId
  readonly version: string
  readonly shape: NewItem
}

export interface UpgradeParts {
  readonly ask: Ask
  readonly self: string
  readonly ownItems: () => readonly OwnItem[]
  /** The text of `waiting.json`; empty if there is none. */
  readonly stored: string
  /** Returns the name of the project in which an item was made, if that is still known. */
  readonly findProject: (item: ItemView) => Promise<string | undefined>
  /** Called when a shape has taken the place of a private item. */
  readonly replaced: (id: ItemId, by: ItemId) => void
}

const PAGE = 100

async function listAll(ask: Ask, filters: Omit<ListInput, 'limit'>): Promise<readonly ItemView[]> {
  const all: ItemView[] = []
  for (let cursor: string | null | undefined; cursor !== null;) {
    const page: ItemPage = await ask('list', { ...filters, limit: PAGE, cursor, complete: cursor === undefined })
    all.push(...page.items.filter(isAutomatic))
    cursor = page.next
  }
  return all
}

function isAutomatic(item: ItemView): boolean {
  if (item.newer) return false
  const { agent, section_key: section, source } = item.provenance
  return source === 'capture' || source === 'agent' || (source === 'import' && !!agent && !section)
}

export async function adoptEarlierItems(parts: UpgradeParts): Promise<void> {
  const { ask, findProject, ownItems, replaced, self, stored } = parts
  const { pairs = [], waiting = [] } = (readJson(stored) ?? {}) as {
    readonly pairs?: readonly { readonly id: ItemId; readonly shared: ItemId }[]
    readonly waiting?: readonly Waiting[]
  }
  const recorded = new Set(ownItems().map(({ id }) => id))
  const get = (id: ItemId) => ask('get', id).catch(() => undefined)
  // An item that the user has edited, published or deleted is as they want it.
  for (const { id, project, shape, version } of waiting)
    if (!recorded.has(id) && (await get(id))?.version === version) await ask('adopt-item', { id, project, shape })

  const own = await listAll(ask, { node: self })
  // A colleague may have written the last version of a shape.
  const paired = await Promise.all(pairs.map(({ shared }) => get(shared)))
  const all = new Map([...own, ...paired].flatMap((item) => (item && !item.newer ? [[item.id, item]] : [])))
  const isPrivate = (item: ItemView): boolean => item.scope?.visibility === 'private'
  const wholes = new Map(own.filter(isPrivate).map((item) => [item.origin?.['pair'], item.id]))
  for (const item of all.values()) {
    if (recorded.has(item.id) || isPrivate(item)) continue
    const pair = item.origin?.['pair']
    const listed =
      pairs.find(({ shared }) => shared === item.id)?.id ?? (pair === undefined ? undefined : wholes.get(pair))
    const twin = listed && (await get(listed))
    const whole = twin && isPrivate(twin) ? twin.id : undefined
    const project = (await findProject(item)) ?? (twin && (await findProject(twin)))
    const { isAdopted } = await ask('adopt-item', { id: item.id, project, whole })
    if (isAdopted && whole !== undefined && whole !== item.id) replaced(whole, item.id)
  }
}
