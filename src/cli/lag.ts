import { call, type Common, type Reply } from './client.ts'
import { counted, say } from './print.ts'

type Status = Pick<Reply<'GET /v1/status'>, 'coordination' | 'knowledge' | 'swarm'>

/** Returns why a result may lack items; undefined if there is no reason. */
export function lagText({ coordination, knowledge, swarm }: Status): string | undefined {
  if (swarm.waiting) return 'this node waits to join a swarm, whose items are missing here: see `mcp-swarm status`'
  if (knowledge.missing > 0)
    return `this node still lacks ${counted(knowledge.missing, 'change')}, so items may be missing: try again when \`mcp-swarm status\` shows "serving"`
  // A node that has heard from no leader yet counts 0 members.
  if (knowledge.lag.length === 0 && coordination.members !== 1)
    return 'no other node is connected, so their newest changes may be missing here'
  return knowledge.caught_up
    ? undefined
    : 'this node is still comparing its items with other nodes: try again in a moment'
}

/** Warns if a result comes from a part of the knowledge: on standard error, also with `--json`. */
export async function sayLag(flags: Common): Promise<void> {
  const text = lagText(await call(flags, 'GET /v1/status'))
  if (text !== undefined) say(text)
}
