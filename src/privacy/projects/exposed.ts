import type { ItemId } from '../../common/index.ts'
import type { ItemView } from '../../knowledge/items/index.ts'
import type { ItemPage } from '../../knowledge/requests/index.ts'
import type { Ask } from '../../node/engine/index.ts'
import { shapeOfItem } from '../shape/index.ts'
import type { Projects } from './projects.ts'
import { searchRepository } from './tracked.ts'

/* Finds the captured fixes of this node that other nodes have, and would not get by the present rules. */

export interface ExposedParts {
  readonly ask: Ask
  readonly self: string
  readonly projects: Pick<Projects, 'isTeam' | 'nameOf'>
  /** Returns the folder in which an item was captured, if that is still known. */
  readonly folderOf: (id: ItemId) => string | undefined
}

export interface Exposed {
  readonly id: ItemId
  readonly title: string
  readonly why: string
}

export async function exposedFixes(parts: ExposedParts): Promise<readonly Exposed[]> {
  const { ask, self } = parts
  const found: Exposed[] = []
  let cursor: string | null | undefined
  while (cursor !== null) {
    const page: ItemPage = await ask('list', { kind: 'fix', node: self, isCaptured: true, limit: 100, cursor })
    for (const item of page.items) {
      if (item.newer || item.scope?.visibility === 'private') continue
      const why = await whyExposed(parts, await ask('get', item.id))
      if (why !== undefined && !(await wasPublished(ask, item.id)))
        found.push({ id: item.id, title: item.title, why })
    }
    cursor = page.next
  }
  return found
}

async function whyExposed({ folderOf, projects }: ExposedParts, item: ItemView): Promise<string | undefined> {
  if (item.newer) return undefined
  const [folder, isShape] = [folderOf(item.id), item.error?.checksum !== undefined]
  if (folder === undefined) return isShape ? undefined : 'its project is unknown'
  const project = await projects.nameOf(folder)
  if (project === undefined || !projects.isTeam(project)) return 'it is not from a team project'
  if (isShape) return undefined
  const { error: { sample = '' } = {}, solution: { commands, verify } = {} } = item
  const texts = { error: sample, commands, verify }
  const { error, fields } = await searchRepository(folder, (repository) => shapeOfItem(texts, repository))
  const isSame = error?.sample === sample.trim() && JSON.stringify(fields) === JSON.stringify({ commands, verify })
  return isSame ? undefined : 'it has output or values of the command'
}

/** Returns whether the user has published a private fix, and so wants the others to have it. */
async function wasPublished(ask: Ask, id: ItemId): Promise<boolean> {
  const { versions } = await ask('versions', id)
  const all = await Promise.all(versions.slice(1).map(({ version }) => ask('version', { id, version })))
  return all.some(({ item }) => item && !item.newer && item.scope?.visibility === 'private')
}
