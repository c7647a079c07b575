import { blocksOf, type Fields, firstChars, isRemedy } from '../../common/index.ts'
import { DETAIL_FIELDS } from '../../knowledge/index.ts'
import type { Answer, Fix, FoundGuide, GuideAnswer, TestVerdict } from '../schemas/index.ts'

/*
 * Trims an answer to the caller's token budget, least important part first, and lists what was omitted. The commands of
 * the best fix and of the remaining steps, their risks, warnings and the receipt are never trimmed, so an answer can
 * exceed a very small budget. The exception is the searches that check the steps of a built-in guide.
 */

/** Default token budget of an answer for an agent. */
export const ANSWER_TOKENS = 400
/** Default token budget of a guide for an agent. */
export const GUIDE_TOKENS = 700

/**
 * One way to trim an answer: its label in `omitted`, the path of the affected values (`*` matches every list entry),
 * and the change. A change removes a value by returning undefined, and declines by returning the same value.
 */
type Cut = readonly [label: string, path: string, change: (value: never) => unknown]

const remove = (): undefined => undefined
const none = (all: readonly unknown[]): readonly unknown[] => (all.length > 0 ? [] : all)
const firstOnly = (all: readonly unknown[]): readonly unknown[] => (all.length > 1 ? all.slice(0, 1) : all)
const withoutLast = (all: readonly unknown[]): readonly unknown[] => (all.length > 1 ? all.slice(0, -1) : all)
/** Truncates a text, at a word boundary if one is near. A code block is cut between commands, and keeps its fences. */
const shorter =
  (max: number) =>
  (text: string): string => {
    if (text.length <= max) return text
    const blank = text.slice(0, max).search(/\s\S*$/)
    const cut = firstChars(text, blank > max * 0.7 ? blank : max)
    const block = blocksOf(text).findLast(({ start }) => start < cut.length)
    if (!block?.code) return `${cut}…`
    if (block.start + block.text.length <= cut.length) return `${cut}\n…`
    // The opening fence and the whole commands: a line that ends with \, | or & is continued.
    const commands = /^.*\n[^]*(?<![\\|&])\n/.exec(text.slice(block.start, cut.length + 1))?.[0]
    return `${text.slice(0, block.start)}${commands ? `${commands}…\n${block.text.split('\n').at(-1)}` : '…'}`
  }
/** Truncates a note. The text before its remedy gives way first, down to a fifth of the length. */
const shorterNote =
  (max: number) =>
  (text: string): string => {
    if (text.length <= max) return text
    const blocks = blocksOf(text)
    const remedy = blocks.find(isRemedy)
    const { start: at = 0, heading: { level = Infinity } = {} } = remedy ?? {}
    const room = Math.max(max / 5, max - (text.length - at) - 2)
    const lost = blocks.filter(({ start }, n) => start < at && (blocks[n + 1]?.start ?? 0) > room)
    const [cut] = lost
    // Without the heading above it, the remedy of another problem would pass for that of the first.
    if (!cut || lost.some(({ heading }) => heading && heading.level < level)) return shorter(max)(text)
    const end = cut.code ? '…' : shorter(room - cut.start)(cut.text)
    return shorter(max)(`${text.slice(0, cut.start)}${end}\n${text.slice(at)}`)
  }
/** Keeps the names of the files, and the added and removed lines of a patch. */
const onlyChanges = (patch: string): string => patch.match(/^(?!--- a\/)[-+].*/gm)?.join('\n') ?? patch
const onlyJudged = (tests: readonly TestVerdict[]): readonly TestVerdict[] | undefined =>
  tests.every(({ why }) => why) ? tests : tests.some(({ why }) => why) ? tests.map(onlyVerdict) : undefined
const onlyVerdict = (test: TestVerdict): TestVerdict => {
  const { excused, job, message, name, verdict, why } = test
  return message === '' ? test : { name, verdict, message: '', why, excused, job }
}
const withoutCounts = <Shown extends Fix | FoundGuide>(shown: Shown): Shown => {
  const { evidence, from } = shown
  if (evidence.tried === undefined && from.id === undefined) return shown
  return {
    ...shown,
    evidence: { text: evidence.text },
    from: { node: from.node, at: from.at, ...(from.editor && { editor: from.editor }) },
  }
}
/** Shortens a text to the passage that matched, rather than to its beginning. */
function onlyPassage(fix: Fix): Fix {
  const { passage, ...others } = fix
  return passage === undefined ? fix : { ...others, text: passage }
}
const withoutLastFix = (answer: Answer): Answer =>
  answer.fixes.length > 1 ? { ...answer, fixes: answer.fixes.slice(0, -1), more: answer.more + 1 } : answer
const withoutAvoided = (answer: Answer): unknown =>
  updateAt(updateAt(answer, ['avoid'], remove), ['fixes', '0', 'solution', 'avoid'], remove)
/**
 * Shortens the action of solutions with or without commands. Without commands the action is the whole fix, so it keeps
 * more text.
 */
const shorterAction =
  (max: number, hasCommands: boolean) =>
  (solution: NonNullable<Fix['solution']>): unknown =>
    (solution.commands ?? []).length > 0 === hasCommands ? updateAt(solution, ['action'], shorter(max)) : solution
/** Removes the searches of a built-in guide that are longer than `max`. A request for one step has room for its search. */
const withoutSearches =
  (max: number) =>
  (guide: FoundGuide): unknown =>
    guide.starter
      ? updateAt(guide, ['steps', '*', 'verify'], (verify: { readonly run: string }) =>
          verify.run.startsWith('git grep') && verify.run.length > max ? undefined : verify,
        )
      : guide

const withoutWeakPrecedent = (answer: GuideAnswer): GuideAnswer =>
  answer.guide && answer.precedent?.strong === false ? { ...answer, precedent: undefined } : answer

/** Cuts that apply to answers of any kind. */
const COMMON_CUTS: readonly Cut[] = [
  ['nodes that searched', 'nodes', remove],
  ['past questions', 'recalled', remove],
]

/** Details of a fix go early, except its check, which stays, and `avoid`, which has a cut of its own. */
const EXPLANATIONS = DETAIL_FIELDS.filter((field) => field !== 'verify' && field !== 'avoid')

const CUTS: readonly Cut[] = [
  ...COMMON_CUTS,
  ['details of tests', 'tests', onlyJudged],
  ['counts', 'fixes.*', withoutCounts],
  ...Array.from({ length: 9 }, (): Cut => ['further fixes', '', withoutLastFix]),
  ['counts', 'also.*.fixes.*', withoutCounts],
  ['words of the package', 'upgrade.notes', firstOnly],
  ['what others needed', 'upgrade.needed', firstOnly],
  ['details of tests', 'tests.*', onlyVerdict],
  ['fixes of other errors', 'also', withoutLast],
  ['fixes of other errors', 'also', remove],
  ['text', 'fixes.0', onlyPassage],
  ...[1_200, 500, 200].map((max): Cut => ['text', 'fixes.0.text', shorterNote(max)]),
  ['why it failed', 'fixes.0.failure_note', shorter(120)],
  ...EXPLANATIONS.map((field): Cut => [field, `fixes.0.solution.${field}`, remove]),
  ['why it matched', 'fixes.0.why', firstOnly],
  ['project', 'fixes.0.origin.name', remove],
  ['action', 'fixes.0.solution', shorterAction(400, true)],
  ['reasons', 'fixes.0.solution.commands.*.why', remove],
  ['what does not help', '', withoutAvoided],
  ['why it failed', 'fixes.0.failure_note', remove],
  ['evidence', 'fixes.0.evidence.text', () => null],
  ...[120, 60].map((max): Cut => ['message', 'problem.message', shorter(max)]),
  ['title', 'fixes.0.title', shorter(60)],
  ['lines around the changes', 'fixes.0.solution.patch', onlyChanges],
  ['patch', 'fixes.0.solution.patch', remove],
  ['lines of the commit', 'fixes.0.origin.changes', remove],
  ...[160, 80].map((max): Cut => ['action', 'fixes.0.solution', shorterAction(max, true)]),
  ['differences', 'fixes.0.differs', firstOnly],
  ['changes', 'differences', firstOnly],
  ['upgrade', 'upgrade', remove],
  ['tests', 'tests', remove],
  ...[1_200, 600, 300].map((max): Cut => ['action', 'fixes.0.solution', shorterAction(max, false)]),
]

/**
 * Shortens the explanation first, then drops steps from the end: a caller can ask for single steps. An agent does not
 * ask for the rest of a shortened step, so words and pitfalls are cut only when one step is left.
 */
const GUIDE_CUTS: readonly Cut[] = [
  ...COMMON_CUTS,
  [
    'unlikely files',
    'precedent.files',
    (files: readonly { readonly likely: boolean }[]) => files.filter(({ likely }) => likely),
  ],
  ['other commits', 'precedent.commits', firstOnly],
  ['weak precedent', '', withoutWeakPrecedent],
  ['counts', 'guide', withoutCounts],
  ['other guides', 'others', firstOnly],
  ...[250, 200, 150, 0].map((max): Cut => ['checks of steps', 'guide', withoutSearches(max)]),
  ...[2_000, 800, 300].map((max): Cut => ['text', 'guide.text', shorter(max)]),
  ['action', 'guide.solution.action', shorter(400)],
  ['alternatives', 'guide.alternatives', remove],
  ['reasons', 'guide.steps.*.why', remove],
  ['files', 'guide.steps.*.files', remove],
  ['other guides', 'others', none],
  ['action', 'guide.solution', remove],
  ['conditions', 'guide.done_when', none],
  // A guide has at most 30 steps.
  ...Array.from({ length: 30 }, (): Cut => ['later steps', 'guide.steps', withoutLast]),
  ['page of the team', 'page', remove],
  ['precedent', 'precedent', remove],
  ['facts', 'facts', remove],
  ['evidence', 'guide.evidence.text', () => null],
  ...[300, 160].map((max): Cut => ['words of steps', 'guide.steps.*.do', shorter(max)]),
  ['pitfalls', 'guide.steps.*.pitfalls', remove],
  ['words of steps', 'guide.steps.*.do', shorter(100)],
]

/** Cuts an answer to `tokensMax`. `cost` counts the tokens of the form in which the answer is read. */
export const withinBudget = (answer: Answer, tokensMax: number, cost: (answer: Answer) => number): Answer =>
  cutDown(answer, CUTS, tokensMax, cost)
export const guideWithinBudget = (
  answer: GuideAnswer,
  tokensMax: number,
  cost: (answer: GuideAnswer) => number,
): GuideAnswer => cutDown(answer, GUIDE_CUTS, tokensMax, cost)

/** Applies cuts in order until the answer fits, and lists them in `omitted`. */
function cutDown<Shown extends object>(
  answer: Shown,
  cuts: readonly Cut[],
  tokensMax: number,
  cost: (answer: Shown) => number,
): Shown {
  let shown = answer
  const omitted = new Set<string>()
  for (const [label, path, change] of cuts) {
    if (cost(shown) <= tokensMax) break
    const next = updateAt(shown, path.split('.').filter(Boolean), change)
    if (next !== shown) shown = { ...(next as Shown), omitted: [...omitted.add(label)] }
  }
  return shown
}

/** updateAt returns a copy with the values at a path changed, or the same value if nothing changed. */
function updateAt(value: unknown, [name, ...rest]: readonly string[], change: Cut[2]): unknown {
  if (value === undefined || value === null) return value
  if (name === undefined) return change(value as never)
  if (Array.isArray(value)) {
    const next = value.map((one: unknown, at) =>
      name === '*' || name === `${at}` ? updateAt(one, rest, change) : one,
    )
    return next.every((one, at) => one === value[at]) ? value : next
  }
  const { [name]: current, ...others } = value as Fields
  const next = updateAt(current, rest, change)
  if (next === current) return value
  return next === undefined ? others : { ...(value as Fields), [name]: next }
}
