import { answerFailure, answerGoal } from '../answer/index.ts'
import { answerForAgent, guideForAgent } from '../answer/render/index.ts'
import type { Answer, GuideAnswer } from '../answer/schemas/index.ts'
import { fields } from '../common/index.ts'
import { currentFolder, findProject } from '../repository/index.ts'
import { openSources } from './alone.ts'
import type { Common } from './client.ts'

/* A node on another machine cannot see the agent's checkout, so the bridge asks the other sources itself. */

/** The kinds of findings that the node's own answer has. */
const STORED = new Set(['team', 'match', 'built-in', 'similar-built-in'])

const textIn = (value: unknown): string | undefined => (typeof value === 'string' ? value : undefined)

/** Returns the node's message for a call of `resolve_error` or `guide_feature`, with what the checkout adds. */
export async function withCheckout(line: string, given: unknown, flags: Common): Promise<string> {
  const message = fields(JSON.parse(line))
  const [result, asked, folder] = [fields(message['result']), fields(given), currentFolder()]
  const stored = fields(result['structuredContent'])
  if (folder === undefined || !('fixes' in stored || 'guide' in stored)) return line
  await using sources = await openSources(flags)
  const own = sources.partsFor(folder)
  const team = {
    ...own.team,
    resolve: async () => stored as unknown as Answer,
    guide: async () => stored as GuideAnswer,
  }
  const [parts, about] = [
    { ...own, team },
    { folder, project: await findProject(folder) },
  ]
  const { answer, findings } = await ('fixes' in stored
    ? answerFailure({ ...about, text: textIn(asked['error']), command: textIn(asked['command']) }, parts)
    : answerGoal({ ...about, goal: asked['guide'] || asked['step'] ? undefined : textIn(asked['goal']) }, parts))
  if (findings.every(({ kind }) => STORED.has(kind))) return line
  const text = 'fixes' in answer ? answerForAgent(answer) : guideForAgent(answer)
  return JSON.stringify({
    ...message,
    result: { ...result, content: [{ type: 'text', text }], structuredContent: answer },
  })
}
