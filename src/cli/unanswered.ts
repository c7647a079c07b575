import { call, type Common } from './client.ts'
import { missingText, plain } from './print.ts'

/** Names the nodes that did not answer a request that is refused to guests. Says so if this node is a guest. */
export async function unansweredText(flags: Common, missing: readonly string[]): Promise<readonly string[]> {
  if (missing.length === 0) return []
  const own = (await call(flags, 'GET /v1/nodes')).nodes.find(({ self }) => self)
  return own?.standing === 'guest'
    ? [`other machines do not answer a guest; ask a member to run: mcp-swarm nodes trust ${plain(own.name)}`]
    : missingText(missing)
}
