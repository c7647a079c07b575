import type { ItemId } from '../common/index.ts'
import type { Item } from '../knowledge/index.ts'
import { type Problem, rank } from '../resolve/index.ts'
import { plain, redact } from '../safety/index.ts'
import { problemOf } from './answer-cache.ts'
import type { Answer, Fix } from './answers/index.ts'
import { asUntried, builtInHead } from './built-in.ts'
import type { BuiltIn } from './built-in-ports.ts'
import { answerOf, isKnownFix } from './fixes.ts'
import type { ResolveInput } from './inputs.ts'

/* Fixes on the pages of the asker's checkout. They are ranked, adapted and screened like those of a peer. */

export interface PageFix {
  /** Made from its content; no item has it. */
  readonly id: ItemId
  readonly item: Item
  readonly file: string
}

interface Pages extends Pick<BuiltIn, 'find'> {
  readonly fixes: ReadonlyMap<ItemId, PageFix>
}

/** Fixes of pages for one error, at most. */
const SHOWN_MAX = 2

type OneAnswer = NonNullable<Answer['also']>[number]

const isOfTeam = ({ fixes }: OneAnswer): boolean => fixes.some(({ band, starter }) => band === 'known' && !starter)

/** Answers each error from the pages, unless the team knows it. A page replaces built-in fixes and possible matches. */
export function answerFromPages(answer: Answer, input: ResolveInput, pages: Pages): Answer {
  const problem = problemOf(input)
  const first = isOfTeam(answer) ? undefined : answerTo(problem, pages, input.limit)
  const { fixes, also = [] } = { ...answer, ...first }
  const further = problem.further.flatMap((other) => {
    const before = also.find((one) => one.problem?.message === other.primary?.message)
    const found = before && isOfTeam(before) ? undefined : answerTo(other, pages, 1)
    const isNew = found?.fixes.some((fix) => isKnownFix(fix) && !fixes.some(({ id }) => id === fix.id))
    return (isNew ? found : before) ?? []
  })
  return { ...answer, ...first, ...(further.some(({ fixes }) => fixes[0]?.file) && { also: further }) }
}

function answerTo(problem: Problem, pages: Pages, limit = SHOWN_MAX): OneAnswer | undefined {
  if (!problem.primary) return undefined
  const matches = rank(problem, pages.find(problem.query)).filter(({ band }) => band === 'known')
  const found = matches.flatMap(({ item }) => pages.fixes.get(item) ?? [])
  const answer = answerOf(problem, {
    matches: matches.map(asUntried),
    heads: found.map(({ id, item }) => builtInHead(id, item)),
    limit: Math.min(limit, SHOWN_MAX),
    strict: true,
  })
  const withFile = (fix: Fix): Fix => ({
    ...fix,
    file: redact(plain(pages.fixes.get(fix.id)?.file ?? '')).text,
    from: { node: fix.from.node, at: fix.from.at },
  })
  return answer.fixes.length === 0 ? undefined : { ...answer, fixes: answer.fixes.map(withFile), more: 0 }
}
