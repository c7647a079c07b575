import { isItemId, SwarmError } from '../../common/index.ts'
import type { FoundGuide, GuideAnswer } from '../../engine/index.ts'
import { call, type Common, type LocalNode, runningNode } from '../client.ts'
import { renderChecks, renderGuide } from '../guide-answer.ts'
import { type Allowed, checkSteps, fitGuide, type FittedStep, keepFailures } from '../guide-check.ts'
import { out, say, sayMessage, show } from '../print.ts'
import { projectHere } from '../../common/files/index.ts'
import { projectFolder, stackHere } from '../stack.ts'
import { EXIT_NOTHING_KNOWN, searchText } from './resolve.ts'

interface GuideFlags extends Common {
  readonly stack?: readonly string[]
  readonly step?: number
  readonly maxTokens?: number
  readonly check?: boolean
  readonly allow?: Allowed
  readonly fromCommits?: string
}

/** Exit code when a step is not done yet, or its check failed. */
const EXIT_NOT_DONE = 1

export async function guide(words: readonly string[], flags: GuideFlags): Promise<number> {
  const goal = words.join(' ').trim()
  if (flags.fromCommits !== undefined) return draft(flags.fromCommits, goal)
  if (goal === '')
    throw new SwarmError(
      'SWARM_EMPTY_INPUT',
      'no goal is given',
      'Describe what you want to build: mcp-swarm guide "add dark mode to the settings page"',
    )
  const stack = flags.stack ?? (await stackHere())
  const node = runningNode(flags)
  const answer = await call(node, 'POST /v1/guide', {
    body: {
      ...(isItemId(goal) ? { guide: goal } : { goal }),
      stack: stack.length > 0 ? stack : undefined,
      step: flags.step,
      // Steps that were left out would not be checked.
      max_tokens: flags.check ? undefined : flags.maxTokens,
      project: await projectHere(),
      agent: 'mcp-swarm guide',
    },
  })
  if (flags.check && answer.guide) return checkGuide(answer.guide, node, flags)
  const here = answer.guide ? await fitGuide(answer.guide, node) : []
  sayMessage(flags, answer)
  show(flags, withFit(answer, here), () => renderGuide(answer, goal, here), searchText(answer))
  return answer.guide ? 0 : EXIT_NOTHING_KNOWN
}

const withFit = (answer: GuideAnswer, here: readonly FittedStep[]): object =>
  answer.guide
    ? {
        ...answer,
        guide: { ...answer.guide, steps: answer.guide.steps.map((step, at) => ({ ...step, here: here[at] })) },
      }
    : answer

async function checkGuide(guide: FoundGuide, node: LocalNode, { allow, json = false }: GuideFlags): Promise<number> {
  // Unconfirmed commands run only after a person has looked at them.
  if (guide.suspicious.length > 0 || (guide.band !== 'known' && allow === undefined))
    throw new SwarmError(
      'SWARM_FORBIDDEN',
      guide.suspicious.length > 0
        ? 'the guide is suspicious, so none of its commands runs'
        : 'this guide is unconfirmed, or has another goal',
      `Read its commands first: mcp-swarm guide ${guide.id}`,
    )
  const steps = await checkSteps(guide.steps, { allowed: allow ?? 'none', folder: await projectFolder() })
  keepFailures(node.paths.dir, guide.id, steps)
  const { id, of, title } = guide
  show({ json }, { schema: 1, guide: id, title, of, steps }, () => renderChecks(guide, steps))
  return steps.every(({ state }) => state === 'done') ? 0 : EXIT_NOT_DONE
}

/** Prints a draft that `share` accepts once a person has completed it. */
async function draft(range: string, goal: string): Promise<number> {
  const { draftGuide } = await import('../guide-draft.ts')
  const { guide, ...item } = await draftGuide(range)
  out(JSON.stringify(goal === '' ? { ...item, guide } : { ...item, title: goal, guide: { ...guide, goal } }, null, 2))
  say('edit it: describe the result, and remove what others do not need; then: mcp-swarm share guide.json')
  return 0
}
