import type { ItemId } from '../../common/index.ts'
import type { Item } from '../../knowledge/index.ts'
import { type FolderCheck, withOverwritten } from '../../knowledge/items/index.ts'
import { asUntried, builtInHead } from '../../knowledge/requests/index.ts'
import { type BuiltIn, problemOf } from '../../node/engine/context/index.ts'
import { plain, redact } from '../../privacy/safety/index.ts'
import { fitOf, type Problem, rank } from '../../resolve/index.ts'
import type { Answer, Fix, ResolveInput } from '../schemas/index.ts'
import { answerOf, isKnownFix, verdictOf } from './fixes.ts'

/* Fixes on the pages of the asker's checkout. They are ranked, adapted and screened like those of a peer. */

export interface PageFix {
  /** Made from its content; no item has it. */
  readonly id: ItemId
  readonly item: Item
  readonly file: string
  /** The item that the page was exported from. */
  readonly of?: ItemId | undefined
}

interface Pages extends Pick<BuiltIn, 'find'> {
  readonly fixes: ReadonlyMap<ItemId, PageFix>
  /** The items in the answer that have a page, and whether it says the same. */
  readonly isSame: ReadonlyMap<ItemId | undefined, boolean>
  readonly check: FolderCheck
}

/** Fixes of pages for one error, at most. */
const SHOWN_MAX = 2

type OneAnswer = NonNullable<Answer['also']>[number]

const isOfTeam = (fixes: readonly Fix[]): boolean => fixes.some(({ band, starter }) => band === 'known' && !starter)

/** The project of a fix on a page, which is always the asker's. */
export const CHECKOUT_PROJECT = `p_${'0'.repeat(32)}`

/**
 * Answers each error from the pages, unless the team knows it. A page replaces built-in fixes, possible matches, and its
 * own item if they differ.
 */
export function answerFromPages(answer: Answer, input: ResolveInput, pages: Pages): Answer {
  const problem = problemOf(input)
  const first = withPages(answer, () => answerTo(problem, pages, input), pages)
  const further = problem.further.flatMap((other) => {
    const before = answer.also?.find((one) => one.problem?.message === other.primary?.message)
    const isNew = (fix: Fix): boolean => isKnownFix(fix) && !first.fixes.some(({ id }) => id === fix.id)
    const fromPage = (): OneAnswer | undefined =>
      [answerTo(other, pages, { ...input, limit: 1 })].find((one) => one?.fixes.some(isNew))
    const after = before ? withPages(before, fromPage, pages) : fromPage()
    return after?.fixes.length ? after : []
  })
  const avoid = answer.avoid?.filter(({ item }) => pages.isSame.get(item) !== false)
  return {
    ...answer,
    ...first,
    avoid: avoid?.length ? avoid : undefined,
    also: further.length > 0 ? further : undefined,
  }
}

function withPages(before: OneAnswer, fromPages: () => OneAnswer | undefined, pages: Pages): OneAnswer {
  const isReplaced = (id: ItemId | undefined): boolean => pages.isSame.get(id) === false
  const kept = before.fixes.filter(({ id }) => !isReplaced(id))
  if (kept.length === before.fixes.length) return (isOfTeam(kept) ? undefined : fromPages()) ?? before
  const found = fromPages()
  const edited = found?.fixes.filter(({ id }) => isReplaced(pages.fixes.get(id)?.of)) ?? []
  const fixes = isOfTeam(kept) ? [...edited, ...kept] : (found?.fixes ?? kept)
  // An outcome would count for the text of the item.
  return { ...before, verdict: verdictOf(fixes), match: fixes[0]?.match ?? 'none', fixes, receipt: null }
}

function answerTo(
  problem: Problem,
  pages: Pages,
  { env, folder, limit = SHOWN_MAX }: ResolveInput,
): OneAnswer | undefined {
  if (!problem.primary) return undefined
  const matches = rank(problem, pages.find(problem.query)).filter(
    ({ band, item }) => band === 'known' && !pages.isSame.get(pages.fixes.get(item)?.of),
  )
  const found = matches.flatMap(({ item }) => pages.fixes.get(item) ?? [])
  const asker = { check: pages.check, folder, projects: [CHECKOUT_PROJECT] }
  const answer = answerOf(problem, {
    matches: matches.map(asUntried),
    heads: found.map(({ id, item }) => builtInHead(id, item)),
    fits: new Map(found.map(({ id, item }) => [id, fitOf(item, env ?? {})])),
    limit: Math.min(limit, SHOWN_MAX),
    strict: true,
    asker,
  })
  const withFile = (fix: Fix): Fix => ({
    ...withOverwritten(fix, asker),
    file: redact(plain(pages.fixes.get(fix.id)?.file ?? '')).text,
    from: { node: fix.from.node, at: fix.from.at },
  })
  return answer.fixes.length === 0 ? undefined : { ...answer, fixes: answer.fixes.map(withFile), more: 0 }
}
