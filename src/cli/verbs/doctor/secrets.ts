import { existsSync } from 'node:fs'
import { messageOf } from '../../../common/index.ts'
import { call, type LocalNode } from '../../client.ts'
import { counted } from '../../print.ts'
import { configHere } from '../config.ts'
import { type Check, ok, warning } from './check.ts'

/** Limits without `--secrets`: time for about 10,000 versions, and items that are named. */
const SECRETS = { msMax: 2_000, namedMax: 10 }

const STORES = {
  knowledge: {
    name: 'secrets',
    one: 'item',
    many: 'items',
    next: 'replace each secret (mcp-swarm knowledge get ID shows its place), then on the node that wrote the item: mcp-swarm knowledge delete ID',
  },
  memory: {
    name: 'memory secrets',
    one: 'memory',
    many: 'memories',
    next: 'replace each secret (mcp-swarm memory show ID --history shows its place), then, in its project if it has one: mcp-swarm memory forget ID',
  },
} as const

/** Searches the node's items, and its memory: on its server if it uses one. */
export async function checkSecrets(node: LocalNode, isThorough = false): Promise<readonly Check[]> {
  const status = await call(node, 'GET /v1/status', { timeoutMs: 5_000 }).catch(() => undefined)
  const serverUser = status?.memory?.backend === 'postgresql' ? status.node.id : undefined
  const hasMemory = serverUser !== undefined || existsSync(node.paths.memory)
  return [
    await storedSecrets(node, 'knowledge', isThorough),
    ...(hasMemory ? [await storedSecrets(node, 'memory', isThorough, serverUser)] : []),
  ]
}

/** Names the items or memories in which an earlier release stored what this one would have redacted. `serverUser`: the node's id, if they are on a server. */
async function storedSecrets(
  node: LocalNode,
  store: keyof typeof STORES,
  isThorough: boolean,
  serverUser?: string,
): Promise<Check> {
  const { many, name, next, one } = STORES[store]
  try {
    const { findItemsWithSecrets, memoryUrl } = await import('../../../node/index.ts')
    const server =
      serverUser === undefined ? undefined : { node: serverUser, url: memoryUrl((await configHere()).config) }
    if (server?.url === '')
      return ok(name, 'not searched; to search the server, set MCP_SWARM_MEMORY_URL as for the node')
    const { isComplete, items, likely, versions } = await findItemsWithSecrets(
      node.paths,
      store,
      isThorough ? Infinity : SECRETS.msMax,
      server,
    )
    const named = items.slice(0, isThorough ? Infinity : SECRETS.namedMax)
    const rest = isComplete && named.length === items.length ? '' : '; for the rest: mcp-swarm doctor --secrets'
    const findings = [
      items.length > 0 && `hidden when shown, but stored in ${counted(items.length, one, many)}: ${named.join(', ')}`,
      likely.length > 0 &&
        `likely, and not hidden, in the error of ${counted(likely.length, one, many)}: ${likely.join(', ')}`,
    ].filter(Boolean)
    if (findings.length === 0) return ok(name, `none found in ${counted(versions, 'version')} of ${many}${rest}`)
    return warning(name, `${findings.join('; ')}${rest}`, next)
  } catch (error) {
    return warning(name, `the ${many} cannot be read: ${messageOf(error)}`)
  }
}

/** Captured fixes that `doctor` names one by one. */
const EXPOSED_SHOWN_MAX = 5

/** Warns of captured fixes that other nodes have, although they would stay on this machine today. */
export async function exposedChecks(node: LocalNode): Promise<readonly Check[]> {
  // Another check reports a node that does not answer.
  const { items = [] } = (await call(node, 'GET /v1/projects/exposed').catch(() => undefined)) ?? {}
  if (items.length === 0) return []
  const named = items.slice(0, EXPOSED_SHOWN_MAX).map(({ id, why }) => `${id} (${why})`)
  const more = items.length > named.length ? ` and ${items.length - named.length} more` : ''
  const detail = `the swarm has ${counted(items.length, 'automatic item')} of yours that would not be shared today: ${named.join(', ')}${more}`
  return [
    warning(
      'captured fixes',
      detail,
      'erase them from the other nodes, and keep private copies: mcp-swarm project withdraw',
    ),
  ]
}
