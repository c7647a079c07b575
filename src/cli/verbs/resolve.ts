import { answerForTerminal } from '../../answer/render/index.ts'
import type { Answer } from '../../answer/schemas/index.ts'
import { findProject } from '../../repository/index.ts'
import { answeringNode, call, environmentHeader, sayIfAlone } from '../client.ts'
import type { Flags } from '../commands.ts'
import { readError } from '../input.ts'
import { counted, sayMessage, show, terminal } from '../print.ts'

/** Exit code when nothing is known, so that scripts can tell this from both success and failure. */
export const EXIT_NOTHING_KNOWN = 4

export async function resolve(words: readonly string[], flags: Flags<'resolve'>): Promise<number> {
  const [{ text }, project] = await Promise.all([readError(words, flags.file), findProject()])
  const node = await answeringNode(flags)
  const answer = await call(node, 'POST /v1/resolve', {
    headers: environmentHeader(),
    body: {
      error: text,
      agent: 'mcp-swarm resolve',
      command: flags.command || undefined,
      max_fixes: flags.limit,
      strict: flags.strict,
      project,
      max_tokens: flags.maxTokens,
    },
  })
  sayIfAlone(node)
  sayMessage(flags, answer)
  // Several lines are the output of a program, and no question.
  const typed = words.some((word) => word.trim().includes('\n')) ? '' : words.join(' ')
  show(flags, answer, () => answerForTerminal(answer, terminal(), typed), searchText(answer))
  return answer.fixes.length > 0 || answer.also || answer.tests?.some(({ why }) => why) ? 0 : EXIT_NOTHING_KNOWN
}

/** Returns notes on which nodes answered, and how many changes have not been replicated or indexed yet. */
export function searchText(answer: Pick<Answer, 'behind' | 'nodes' | 'stalled' | 'unindexed'>): readonly string[] {
  const { behind, nodes, stalled, unindexed } = answer
  const notes: string[] = []
  if (nodes) notes.push(`answered with ${nodes.map(({ ms, name }) => `${name} (${ms} ms)`).join(', ')}`)
  if (behind !== undefined)
    notes.push(
      stalled
        ? `this node lacks ${counted(behind, 'change')} and cannot write to its disk, which may be full: see \`mcp-swarm status\``
        : `${counted(behind, 'change is still on its', 'changes are still on their')} way to this node: try again in a moment`,
    )
  if (unindexed)
    notes.push(
      `${counted(unindexed, 'change is', 'changes are')} not indexed yet, so items may be missing: see \`mcp-swarm status\``,
    )
  return notes
}
