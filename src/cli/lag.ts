import { call, type Common, type Reply } from './client.ts'
import { counted, plain, say } from './print.ts'

type Status = Pick<Reply<'GET /v1/status'>, 'coordination' | 'knowledge' | 'swarm'>

/** Returns why the node's own swarm does not accept it; undefined for a member. */
export const exclusionText = ({ swarm: { excluded } }: Status): string | undefined =>
  excluded && `${plain(excluded)}; see \`mcp-swarm status\``

/** A node that has heard from no leader yet counts 0 members. */
const isCutOff = ({ coordination, knowledge }: Status): boolean =>
  knowledge.lag.length === 0 && coordination.members !== 1

/** Returns why a result may lack items; undefined if there is no reason. */
export function lagText(status: Status): string | undefined {
  const { knowledge, swarm } = status
  if (swarm.excluded) return exclusionText(status)
  if (swarm.waiting?.words)
    return 'this node waits to join a swarm, whose items are missing here: see `mcp-swarm status`'
  if (knowledge.missing > 0)
    return `this node still lacks ${counted(knowledge.missing, 'change')}, so items may be missing: try again when \`mcp-swarm status\` shows "serving"`
  if (isCutOff(status)) return 'no other node is connected, so their newest changes may be missing here'
  return knowledge.caught_up
    ? undefined
    : 'this node is still comparing its items with other nodes: try again in a moment'
}

/** Warns if a result comes from a part of the knowledge: on standard error, also with `--json`. */
export async function sayLag(flags: Common): Promise<void> {
  const text = lagText(await call(flags, 'GET /v1/status'))
  if (text !== undefined) say(text)
}

/** Returns true if the node knows of others. One that continues alone does not count them as members. */
async function knowsOthers(flags: Common): Promise<boolean> {
  const { nodes, unreached } = await call(flags, 'GET /v1/nodes')
  return nodes.length > 1 || unreached.length > 0
}

/** Warns, before a decision for the whole swarm, if no other node will hear of it. */
export async function sayUnheard(flags: Common): Promise<void> {
  const status = await call(flags, 'GET /v1/status')
  if (status.swarm.excluded)
    say('the other nodes do not apply this, because they exclude this one; run it on a member')
  else if (isCutOff(status) || (status.knowledge.lag.length === 0 && (await knowsOthers(flags))))
    say('the other nodes apply this only when this one reaches them; if it is urgent, run it on one of them too')
}
