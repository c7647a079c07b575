import { distinctTerms } from '../common/index.ts'
import type { Item } from '../knowledge/index.ts'

type Solution = NonNullable<Item['solution']>

/** An action that keeps less than this share of its words is another one. */
const KEPT_SHARE_MIN = 0.5

/** Returns what is run or applied. */
const instructionsOf = ({ commands = [], patch }: Solution): string =>
  [...commands.map(({ run }) => run.trim()), patch ?? ''].join('\n').trim()

/** Returns whether those who tried one solution have not tried the other. A reworded solution is the same one. */
function isReplaced(old: Solution, next: Solution): boolean {
  if (instructionsOf(old) !== '') return instructionsOf(old) !== instructionsOf(next)
  const [before, after] = [distinctTerms(old.action), new Set(distinctTerms(next.action))]
  return before.filter((word) => after.has(word)).length < KEPT_SHARE_MIN * before.length
}

/** Returns the next version of an item with `provenance.solution_at`: the time from which outcomes count for it. */
export function withSolutionTime(old: Item, next: Item): Item {
  const isNew = old.solution !== undefined && next.solution !== undefined && isReplaced(old.solution, next.solution)
  const at = isNew ? next.provenance.at : old.provenance.solution_at
  return at === undefined ? next : { ...next, provenance: { ...next.provenance, solution_at: at } }
}

/** Returns the fields of a solution that another one with the same action lacks, or has with other values. */
export function addedFields(known: Item, { solution: given }: Item): readonly string[] {
  if (!given || !known.solution) return []
  const { avoid = [], cause, commands = [], patch, verify } = known.solution
  const runsOf = (all: readonly { readonly run: string }[]): string => all.map(({ run }) => run.trim()).join('\n')
  const isAdded = {
    commands: given.commands?.length && runsOf(given.commands) !== runsOf(commands),
    patch: given.patch && given.patch !== patch,
    cause: given.cause && given.cause !== cause,
    verify: given.verify && given.verify.run !== verify?.run,
    avoid: given.avoid?.some(({ tried }) => !avoid.some((one) => one.tried === tried)),
  }
  return Object.entries(isAdded).flatMap(([field, added]) => (added ? [field] : []))
}
