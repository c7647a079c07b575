import { existsSync } from 'node:fs'
import { findProjectFileWith, placeHere } from '../agents/connect/index.ts'
import { currentFolder } from '../repository/index.ts'
import { type Common, listKnownNodes, stateOf } from './client.ts'
import { plain, say, wrongUsage } from './print.ts'

/* The node on another machine that hooks and `mcp` use instead of a local one. */

const LOOPBACK = /^(?:localhost|127\.[\d.]+|\[::1\])$/

export interface RemoteNode {
  /** Without a user, a password and a path. */
  readonly url: URL
  readonly key: string
}

/**
 * Returns the node that SWARM_URL and SWARM_API_KEY name. Agents take variables from a project's files, which someone else
 * may have written, so the address counts neither if it stands there, nor on a machine with a node of its own.
 */
export function findRemoteNode(flags: Common, folder?: string): RemoteNode | undefined {
  const { CLAUDE_PROJECT_DIR: project, SWARM_API_KEY: given = '', SWARM_URL: address } = process.env
  if (!address) return undefined
  const folders = [folder, project, currentFolder()].filter((one) => one !== undefined)
  const file = findProjectFileWith(address, folders, placeHere())
  const own = listKnownNodes(stateOf(flags)).find(({ paths }) => existsSync(paths.identity))
  const why = own ? `this machine has the node "${own.name}"` : file && `the project's file ${file} has that address`
  if (why) return void say(`mcp-swarm: SWARM_URL is ignored, because ${plain(why)}`)
  if (!/^https?:\/\//i.test(address) || !URL.canParse(address))
    throw wrongUsage('SWARM_URL is not a valid address', 'Use one such as https://192.0.2.10:7743.')
  const key = given.trim()
  if (!/^[!-~]+$/.test(key))
    throw wrongUsage(
      'SWARM_URL is set, but SWARM_API_KEY has no key',
      'Make one on that node with `mcp-swarm keys new --label agent --scope contribute`.',
    )
  const url = new URL(new URL(address).origin)
  // In the clouds of agents, the proxy in HTTPS_PROXY is the only way out.
  if (!LOOPBACK.test(url.hostname)) process.getBuiltinModule('node:http').setGlobalProxyFromEnv()
  return { url, key }
}
