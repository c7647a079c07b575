import { guideForTerminal } from '../../answer/render/index.ts'
import type { FoundGuide, GuideAnswer } from '../../answer/schemas/index.ts'
import { pastedId, SwarmError } from '../../common/index.ts'
import { safeMarkdown } from '../../privacy/shown/index.ts'
import { findProject } from '../../repository/index.ts'
import { findProjectFolder, readStack } from '../../repository/stack/index.ts'
import { answeringNode, call, type LocalNode, sayIfAlone } from '../client.ts'
import type { Flags } from '../commands.ts'
import { type CheckedStep, checkSteps, fitGuide, fittedGuide, keepFailures } from '../guide-check.ts'
import { dim, joinLines, out, paint, plain, say, sayMessage, show, terminal, wrongUsage } from '../print.ts'
import { whileWaiting } from '../progress.ts'
import { EXIT_NOTHING_KNOWN, searchText } from './resolve.ts'

/** Exit code when a step is not done yet, or its check failed. */
const EXIT_NOT_DONE = 1

/** The first goal in a repository waits until its history is read. Milliseconds. */
export const HISTORY_MS_MAX = 300_000
export const READING_HISTORY = 'reading the history of this repository'

export async function guide(words: readonly string[], flags: Flags<'guide'>): Promise<number> {
  const goal = words.join(' ').trim()
  if (flags.save && (flags.check || flags.fromCommits !== undefined || flags.step !== undefined))
    throw wrongUsage('--save cannot be combined with --check, --step or --from-commits', 'Use one of them.')
  if (flags.fromCommits !== undefined) return draft(flags.fromCommits, goal)
  if (goal === '')
    throw new SwarmError(
      'SWARM_EMPTY_INPUT',
      'no goal is given',
      'Describe what you want to build: mcp-swarm guide "add dark mode to the settings page"',
    )
  const id = pastedId(goal)
  const stack = flags.stack ?? (await readStack())
  const node = await answeringNode(flags)
  const asking = call(node, 'POST /v1/guide', {
    timeoutMs: HISTORY_MS_MAX,
    body: {
      ...(id ? { guide: id } : { goal }),
      stack: stack.length > 0 ? stack : undefined,
      step: flags.step,
      // Steps that were left out would not be checked.
      max_tokens: flags.check || flags.save ? undefined : flags.maxTokens,
      project: await findProject(),
      agent: 'mcp-swarm guide',
    },
  })
  const answer = await whileWaiting(READING_HISTORY, asking)
  if (flags.save) return save(goal, answer.precedent, node, flags)
  sayIfAlone(node)
  if (flags.check && answer.guide) return checkGuide(answer.guide, node, flags)
  const here = answer.guide ? await fitGuide(answer.guide, node) : []
  sayMessage(flags, answer)
  const fitted = { ...answer, guide: answer.guide && fittedGuide(answer.guide, here) }
  const steps = answer.guide?.steps.map((step, at) => ({ ...step, here: here[at] }))
  const json = { ...answer, guide: answer.guide && { ...answer.guide, steps } }
  show(flags, json, () => guideForTerminal(fitted, terminal(), goal), searchText(answer))
  return answer.guide || answer.facts || answer.precedent?.strong || answer.page?.fits ? 0 : EXIT_NOTHING_KNOWN
}

/** Saves the pattern of a precedent as a guide of this project. */
async function save(
  goal: string,
  precedent: GuideAnswer['precedent'],
  node: LocalNode,
  flags: Flags<'guide'>,
): Promise<number> {
  const item = (await import('../guide-draft.ts')).guideOfPrecedent(goal, precedent)
  if (!item)
    throw new SwarmError(
      'SWARM_NOT_FOUND',
      'no two commits of this repository have done this in the same way',
      'Draft a guide from one branch instead: mcp-swarm guide --from-commits main..feature',
    )
  const { configHere } = await import('./config.ts')
  const [project, { config }] = await Promise.all([findProject(), configHere()])
  // Its paths mean nothing in another project, and without a remote no colleague has this one.
  const visibility = project === undefined || config.share.visibility === 'private' ? 'private' : 'project'
  const saved = await call(node, 'POST /v1/items', { body: { ...item, source: 'cli', project, visibility } })
  const where = saved.visibility === 'private' ? 'on this machine' : 'for this project'
  return show(flags, saved, () =>
    joinLines(
      `${saved.duplicate ? 'known already:' : 'kept'} ${saved.id} ${where}: ${plain(item.title)}`,
      ...item.guide.steps.map((step, at) => `  ${at + 1}  ${plain(step.do)}`),
      dim(`to improve it: mcp-swarm knowledge edit ${saved.id}`),
    ),
  )
}

async function checkGuide(
  guide: FoundGuide,
  node: LocalNode,
  { allow, json = false }: Flags<'guide'>,
): Promise<number> {
  // Unconfirmed commands run only after a person has looked at them.
  if (guide.suspicious.length > 0 || (guide.band !== 'known' && allow === undefined))
    throw new SwarmError(
      'SWARM_FORBIDDEN',
      guide.suspicious.length > 0
        ? `the guide "${plain(guide.title)}" is suspicious, so none of its commands runs`
        : `the guide "${plain(guide.title)}" ${guide.band === 'similar' ? 'may have another goal' : 'is unconfirmed'}`,
      `${guide.suspicious.length > 0 ? 'Read its commands first' : 'To run its checks, add --allow none, but read them first'}: mcp-swarm guide ${guide.id}`,
    )
  const steps = await checkSteps(guide.steps, {
    allowed: allow ?? 'none',
    folder: await findProjectFolder(),
    isAsked: true,
  })
  keepFailures(node.paths.dir, guide.id, steps)
  const { id, of, title } = guide
  show({ json }, { schema: 1, guide: id, title, of, steps }, () => renderChecks(guide, steps))
  return steps.length > 0 && steps.every(({ state }) => state === 'done') ? 0 : EXIT_NOT_DONE
}

const STATES = {
  done: ['green', '✓'],
  open: ['yellow', '○'],
  failed: ['red', '✗'],
  unchecked: ['dim', '?'],
} as const

/** Renders the steps of a guide with the results of their checks. */
function renderChecks(guide: FoundGuide, steps: readonly CheckedStep[]): string {
  const done = steps.filter(({ state }) => state === 'done').length
  if (steps.length === 0) return `${paint('bold', plain(guide.title))}: it is free text, and has no steps to check`
  const next = steps.find(({ state }) => state === 'open' || state === 'failed')
  return joinLines(
    `${paint('bold', plain(guide.title))}: ${done} of ${steps.length} steps done`,
    ...steps.flatMap(({ check, evidence, n, state }) => {
      const [colour, mark] = STATES[state]
      const what = guide.steps.find((step) => step.n === n)?.do ?? ''
      return [
        `${paint(colour, `${mark} ${state.padEnd(9)}`)} ${n}  ${safeMarkdown(what)}`,
        ...((state === 'failed' || state === 'unchecked') && check ? [dim(`              $ ${plain(check)}`)] : []),
        ...evidence.split('\n').map((line) => dim(`              ${line}`)),
      ]
    }),
    next && `\nnext: mcp-swarm guide ${guide.id} --step ${next.n}`,
  )
}

/** Prints a draft that `share` accepts once a person has completed it. */
async function draft(range: string, goal: string): Promise<number> {
  const { draftGuide } = await import('../guide-draft.ts')
  const { guide, ...item } = await draftGuide(range)
  out(JSON.stringify(goal === '' ? { ...item, guide } : { ...item, title: goal, guide: { ...guide, goal } }, null, 2))
  say('edit it: describe the result, and remove what others do not need; then: mcp-swarm share guide.json')
  return 0
}
