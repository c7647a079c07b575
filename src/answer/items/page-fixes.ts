import type { ItemId } from '../../common/index.ts'
import type { Item } from '../../knowledge/index.ts'
import { type FolderCheck, withOverwritten } from '../../knowledge/items/index.ts'
import { asUntried, builtInHead } from '../../knowledge/requests/index.ts'
import type { BuiltIn } from '../../node/engine/context/index.ts'
import { plain, redact } from '../../privacy/safety/index.ts'
import { fitOf, type Problem, rank } from '../../resolve/index.ts'
import type { Answer, Fix, ResolveInput } from '../schemas/index.ts'
import { answerOf, isKnownFix } from './fixes.ts'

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

/** The project of a fix on a page, which is always the asker's. */
export const CHECKOUT_PROJECT = `p_${'0'.repeat(32)}`

/** Answers each error of a problem from the pages. */
export function answerFromPages(problem: Problem, input: ResolveInput, pages: Pages): Answer {
  const also = problem.further
    .flatMap((other) => answerTo(other, pages, { ...input, limit: 1 }) ?? [])
    .filter(({ fixes }) => fixes.some(isKnownFix))
  return { ...(answerTo(problem, pages, input) ?? answerOf(problem)), also }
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
