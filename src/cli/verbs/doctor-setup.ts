import { spawnSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { isAbsolute } from 'node:path'
import { CLIENTS, Connections, inspect, isInstalled, placeHere } from '../../agents/connect/index.ts'
import { cloneHere, PROJECT_SETTING } from '../../common/files/index.ts'
import { asSwarmError, projectName } from '../../common/index.ts'
import { type Check, ok, warning } from '../check.ts'
import { type Common, type LocalNode, knownNodes, stateOf } from '../client.ts'
import { which } from '../launcher.ts'

/* Checks of `doctor` about the user's agents and the project in this folder. The node works without them, so they only warn. */

const SSH_MS_MAX = 2_000

/** Returns a line for each connected agent or its faults, and one for those that are only installed. */
export function agentChecks(node: LocalNode, flags: Common): readonly Check[] {
  const state = stateOf(flags)
  const place = placeHere()
  const available = {
    sockets: [node, ...knownNodes(state).filter(({ holder }) => holder)].map(({ paths }) => paths.socket),
    isProgram: (command: string) => (isAbsolute(command) ? existsSync(command) : which(command) !== undefined),
  }
  let connections: Connections
  try {
    connections = new Connections(state.root)
  } catch (error) {
    const { message, next } = asSwarmError(error)
    return [warning('agents', message, next)]
  }
  const checks: Check[] = []
  const others: string[] = []
  for (const client of CLIENTS.filter(({ programs }) => programs.length > 0)) {
    const { id, title } = client
    const { faults, hasHooks, hasServer } = inspect(client, place, connections.filesOf(client), available)
    for (const { isUserScope, next, why } of faults) {
      const again = isUserScope
        ? `mcp-swarm connect ${id}`
        : `in that project: mcp-swarm connect ${id} --scope project`
      checks.push(warning(title, why, next ?? again))
    }
    if (faults.length > 0) continue
    if (hasServer) checks.push(ok(title, `connected, ${hasHooks ? 'with' : 'without'} hooks`))
    else if (isInstalled(client, place)) others.push(title)
  }
  if (others.length === 0) return checks
  const detail = `not connected: ${others.join(', ')}`
  return [
    ...checks,
    checks.length === 0 ? warning('agents', detail, 'mcp-swarm connect --all') : ok('agents', detail),
  ]
}

/**
 * Warns if colleagues' clones are likely to count as another project. The text omits the project's name, because
 * `bugreport` includes it.
 */
export async function projectChecks(folder?: string): Promise<readonly Check[]> {
  const clone = await cloneHere(folder)
  if (clone === undefined) return []
  const { chosen, project, remotes } = clone
  const choose = (value: string): string => `git config ${PROJECT_SETTING} ${value}`
  if (chosen !== '')
    return project === undefined
      ? [warning('project', `${PROJECT_SETTING} is neither a remote nor the URL of one`, choose('URL'))]
      : []
  if (project === undefined) return []
  const apart = 'so the clones of colleagues count as another project'
  const upstream = projectName(remotes.get('upstream') ?? '')
  if (upstream !== undefined && upstream !== project)
    return [
      warning('project', `this clone is a fork, ${apart}`, `${choose('upstream')} (or origin, to keep them apart)`),
    ]
  const [host = ''] = project.split('/')
  return isSshAlias(host)
    ? [warning('project', `the host of the remote is an SSH alias, ${apart}`, choose('URL-WITH-THE-REAL-HOST'))]
    : []
}

/** True for `work` and `github.com-work` if SSH connects to another host; false for a domain with another address. */
function isSshAlias(host: string): boolean {
  const { stdout } = spawnSync('ssh', ['-G', '--', host], { encoding: 'utf8', timeout: SSH_MS_MAX })
  const real = /^hostname (.+)$/m.exec(stdout ?? '')?.[1] ?? host
  return real !== host && (!host.includes('.') || host.includes(real))
}
