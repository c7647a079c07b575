import type { Answer } from '../../answer/schemas/index.ts'
import type { ItemView } from '../../knowledge/items/index.ts'
import { problemOf } from '../../node/engine/context/index.ts'
import { searchRepository } from '../../privacy/projects/index.ts'
import { redactDeep } from '../../privacy/safety/index.ts'
import { shapeOfItem } from '../../privacy/shape/index.ts'
import { findRoot } from '../../repository/index.ts'
import { FOLDER_CHECK } from '../../repository/origin/index.ts'
import { readEnvironment } from '../../repository/packages/index.ts'
import { type Problem, rank, toDocument } from '../../resolve/index.ts'

/*
 * Finds a team's fix on another machine without sending it the output. That node finds candidates for the shape of the
 * error, and this process judges them against the whole of it.
 */

export interface RemoteCalls {
  resolve(body: object): Promise<Answer>
  item(id: string): Promise<ItemView>
}

const CANDIDATES_MAX = 5

/** Returns an answer whose first fix is the team's known one. `question`: the other fields of `POST /v1/resolve`. */
export async function fixByShape(
  node: RemoteCalls,
  question: object,
  failure: { readonly text: string; readonly command: string; readonly exitCode: number | undefined },
  folder: string,
): Promise<Answer | undefined> {
  const texts = { error: failure.text }
  const shape = await searchRepository(findRoot(folder), (repository) => shapeOfItem(texts, repository))
  if (!shape.error) return undefined
  const asked = { ...question, env: await readEnvironment(folder, failure.text) }
  const error = redactDeep(shape.error.sample).value
  const found = await node.resolve({ ...asked, error, strict: false, max_fixes: CANDIDATES_MAX })
  const items = await Promise.all(found.fixes.filter(({ starter }) => !starter).map(({ id }) => node.item(id)))
  const own = new Set(found.fixes.flatMap(({ id, origin }) => (origin?.here ? id : [])))
  const projects = items.flatMap((one) => (!one.newer && own.has(one.id) && one.origin?.project) || [])
  const problem = problemOf(failure)
  const item = knownOf({ ...problem, query: { ...problem.query, projects } }, items)
  if (item?.error?.sample === undefined) return undefined
  // Only the node knows whether it trusts the item, and it has the item's error anyway.
  const answer = await node.resolve({ ...asked, error: item.error.sample, max_fixes: CANDIDATES_MAX })
  const fix = answer.fixes.find(({ id }) => id === item.id)
  // The node cannot see what the checkout lacks, or what a command would overwrite.
  if (!fix || FOLDER_CHECK.fit(item, { folder, isHome: fix.origin?.here }).lacks.length > 0) return undefined
  const overwrites = FOLDER_CHECK.overwritten(fix.solution?.commands ?? [], folder)
  return { ...answer, fixes: [overwrites.length > 0 ? { ...fix, overwrites } : fix], also: undefined }
}

/** Returns the item that is known for a problem. */
function knownOf(problem: Problem, views: readonly ItemView[]) {
  const items = views.flatMap((one) => (one.newer ? [] : one))
  const candidates = items.map((item, row) => {
    const { fingerprints, meta } = toDocument(item, item.id, row)
    const shared = fingerprints.filter((one) => problem.query.fingerprints.includes(one))
    return { item: item.id, row, meta, fingerprints: shared, score: 1 }
  })
  const id = rank(problem, candidates).find(({ band }) => band === 'known')?.item
  return items.find((one) => one.id === id)
}
