import { itemId, unwrap } from '../../src/common/index.ts'
import { draftItem } from '../../src/knowledge/items/index.ts'
import type { NewItem } from '../../src/answer/schemas/index.ts'
import { Item } from '../../src/knowledge/index.ts'
import { type Match, rank, sampleOf, toDocument, understand } from '../../src/resolve/index.ts'
import { openMemorySearch } from '../../src/node/storage/index.ts'

/** Shares a fix as `mcp-swarm share` does, and returns its match for another error. `helped`, `failed`: errors of outcomes. */
export function matchOf(
  shared: Omit<NewItem, 'source'> & Partial<Pick<NewItem, 'source'>>,
  asked: string,
  helped: readonly string[] = [],
  failed: readonly string[] = [],
): Match | undefined {
  const item = Item.parse(draftItem({ source: 'cli', ...shared }, { node: 'a', at: 0 }).item)
  const index = openMemorySearch({ defer: (run) => run() })
  const problem = understand({ text: asked })
  let matches: readonly Match[] = []
  const samples = (texts: readonly string[]) => texts.flatMap((text) => sampleOf(understand({ text })) ?? [])
  index.index(
    [toDocument(item, itemId('k_aaaaaaaaaaaaaaaa'), 1, { helped: samples(helped), failed: samples(failed) })],
    [],
    1,
    unwrap,
  )
  index.find(problem.query, (found) => (matches = rank(problem, unwrap(found))))
  void index.close()
  return matches[0]
}
export const bandOf = (...given: Parameters<typeof matchOf>): Match['band'] | undefined => matchOf(...given)?.band
