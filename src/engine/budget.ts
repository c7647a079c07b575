import type { Fields } from '../common/index.ts'
import type { Answer, Fix, FoundGuide, GuideAnswer } from './exchange.ts'

/*
 * Cuts an answer to the number of tokens that the reader asked for, the least important part first, and names what was cut.
 * The commands of the best fix and of the steps that are left, their risks, warnings and the receipt stay: so an answer can
 * be larger than a very small budget.
 */

/** Tokens of an answer for an agent that asks for no other number. */
export const ANSWER_TOKENS = 400
/** The same for a guide. */
export const GUIDE_TOKENS = 700

/**
 * One possible cut: its name in a word or two, the path of the values that it changes, where `*` stands for each entry of a
 * list, and their change. A change that returns undefined removes the value; one that returns the same value cuts nothing.
 */
type Cut = readonly [says: string, path: string, change: (value: never) => unknown]

const gone = (): undefined => undefined
const none = (all: readonly unknown[]): readonly unknown[] => (all.length > 0 ? [] : all)
const firstOnly = (all: readonly unknown[]): readonly unknown[] => (all.length > 1 ? all.slice(0, 1) : all)
const withoutLast = (all: readonly unknown[]): readonly unknown[] => (all.length > 1 ? all.slice(0, -1) : all)
/** Cuts a text, at the end of a word where one is near. */
const shorter =
  (max: number) =>
  (text: string): string => {
    if (text.length <= max) return text
    const cut = text.slice(0, max)
    const end = cut.search(/\s\S*$/)
    return `${end > max * 0.7 ? cut.slice(0, end) : cut}…`
  }
/** Keeps the names of the files, and the added and removed lines of a patch. */
const onlyChanges = (patch: string): string => patch.match(/^(?!--- a\/)[-+].*/gm)?.join('\n') ?? patch
const withoutCounts = <Shown extends Fix | FoundGuide>(shown: Shown): Shown => {
  const { evidence, from } = shown
  if (evidence.tried === undefined && from.id === undefined) return shown
  return { ...shown, evidence: { text: evidence.text }, from: { node: from.node, at: from.at } }
}
const withoutLastFix = (answer: Answer): Answer =>
  answer.fixes.length > 1 ? { ...answer, fixes: answer.fixes.slice(0, -1), more: answer.more + 1 } : answer
const withoutAvoided = (answer: Answer): unknown =>
  changed(changed(answer, ['avoid'], gone), ['fixes', '0', 'solution', 'avoid'], gone)
/** An action without commands is all there is to do, and keeps more of its text. */
const shorterAction =
  (max: number, hasCommands: boolean) =>
  (solution: NonNullable<Fix['solution']>): unknown =>
    (solution.commands ?? []).length > 0 === hasCommands ? changed(solution, ['action'], shorter(max)) : solution

/** Cuts that apply to answers of any kind. */
const ASIDE: readonly Cut[] = [
  ['nodes that searched', 'nodes', gone],
  ['past questions', 'recalled', gone],
]

const CUTS: readonly Cut[] = [
  ...ASIDE,
  ['counts', 'fixes.*', withoutCounts],
  ...Array.from({ length: 9 }, (): Cut => ['further fixes', '', withoutLastFix]),
  ['reasons', 'fixes.0.solution.commands.*.why', gone],
  ...[1_200, 500, 200].map((max): Cut => ['text', 'fixes.0.text', shorter(max)]),
  ['cause', 'fixes.0.solution.cause', gone],
  ['why it matched', 'fixes.0.why', firstOnly],
  ['what does not help', '', withoutAvoided],
  ['evidence', 'fixes.0.evidence.text', () => null],
  ...[120, 60].map((max): Cut => ['message', 'problem.message', shorter(max)]),
  ['title', 'fixes.0.title', shorter(60)],
  ['lines around the changes', 'fixes.0.solution.patch', onlyChanges],
  ['patch', 'fixes.0.solution.patch', gone],
  ...[400, 160, 80].map((max): Cut => ['action', 'fixes.0.solution', shorterAction(max, true)]),
  ['differences', 'fixes.0.differs', firstOnly],
  ...[1_200, 600, 300].map((max): Cut => ['action', 'fixes.0.solution', shorterAction(max, false)]),
]

/** Shortens the explanation first, then drops steps from the end: a caller can ask for single steps. */
const GUIDE_CUTS: readonly Cut[] = [
  ...ASIDE,
  ['counts', 'guide', withoutCounts],
  ['other guides', 'others', firstOnly],
  ...[2_000, 800, 300].map((max): Cut => ['text', 'guide.text', shorter(max)]),
  ['alternatives', 'guide.alternatives', gone],
  ['reasons', 'guide.steps.*.why', gone],
  ['files', 'guide.steps.*.files', gone],
  ['other guides', 'others', none],
  ...[300, 160].map((max): Cut => ['words of steps', 'guide.steps.*.do', shorter(max)]),
  ['pitfalls', 'guide.steps.*.pitfalls', gone],
  ['words of steps', 'guide.steps.*.do', shorter(100)],
  ['evidence', 'guide.evidence.text', () => null],
  ['conditions', 'guide.done_when', none],
  // A guide has at most 30 steps.
  ...Array.from({ length: 30 }, (): Cut => ['later steps', 'guide.steps', withoutLast]),
]

/** Cuts an answer to `tokensMax`. `cost` counts the tokens of the form in which the answer is read. */
export const withinBudget = (answer: Answer, tokensMax: number, cost: (answer: Answer) => number): Answer =>
  cutDown(answer, CUTS, tokensMax, cost)
export const guideWithinBudget = (
  answer: GuideAnswer,
  tokensMax: number,
  cost: (answer: GuideAnswer) => number,
): GuideAnswer => cutDown(answer, GUIDE_CUTS, tokensMax, cost)

/** Makes one cut after the other until the answer fits, and names them in `omitted`. */
function cutDown<Shown extends object>(
  answer: Shown,
  cuts: readonly Cut[],
  tokensMax: number,
  cost: (answer: Shown) => number,
): Shown {
  let shown = answer
  const omitted = new Set<string>()
  for (const [says, path, change] of cuts) {
    if (cost(shown) <= tokensMax) break
    const next = changed(shown, path.split('.').filter(Boolean), change)
    if (next !== shown) shown = { ...(next as Shown), omitted: [...omitted.add(says)] }
  }
  return shown
}

/** changed returns a copy with the values at a path changed; the value itself when there is nothing to change. */
function changed(value: unknown, [name, ...rest]: readonly string[], change: Cut[2]): unknown {
  if (value === undefined || value === null) return value
  if (name === undefined) return change(value as never)
  if (Array.isArray(value)) {
    const next = value.map((one: unknown, at) =>
      name === '*' || name === `${at}` ? changed(one, rest, change) : one,
    )
    return next.every((one, at) => one === value[at]) ? value : next
  }
  const { [name]: held, ...others } = value as Fields
  const next = changed(held, rest, change)
  if (next === held) return value
  return next === undefined ? others : { ...(value as Fields), [name]: next }
}
