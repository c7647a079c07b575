import { existsSync, realpathSync } from 'node:fs'
import { isAbsolute, join } from 'node:path'
import { CLIENTS, Connections, inspect, isInstalled, placeHere } from '../../../agents/connect/index.ts'
import { asSwarmError } from '../../../common/index.ts'
import { isProjectNode } from '../../../common/files/index.ts'
import { isOfOtherUser, PROJECT_SETTING, readClone } from '../../../repository/index.ts'
import { call, type Common, listKnownNodes, type LocalNode, serviceOf, stateOf } from '../../client.ts'
import { findLauncher, findProgram } from '../../launcher.ts'
import { installAgain, isMac, programOf } from '../../units.ts'
import { type Check, ok, warning } from './check.ts'

/* Checks about the user's agents and the project in this folder. The node works without them, so they only warn. */

/** Returns why a saved command does not start this installation, as after a change of the Node.js version with nvm. */
function checkProgram(command: string): string | undefined {
  if (!isAbsolute(command)) return findProgram(command) === undefined ? 'does not exist' : undefined
  if (!existsSync(command)) return 'does not exist'
  const own = findLauncher()
  // Any other command is the user's own choice, such as a wrapper.
  const isLauncher = existsSync(join(command, '../../dist/main.js'))
  return own && isLauncher && realpathSync(command) !== realpathSync(own) ? 'is another installation' : undefined
}

/** Warns if the node's service does not start this installation. */
export function serviceChecks(node: LocalNode): readonly Check[] {
  const unit = serviceOf(node)
  const program = unit && programOf(unit)
  const wrong = program && checkProgram(program)
  if (!wrong) return []
  return [warning('service', `${unit.name} starts ${program}, which ${wrong}`, installAgain(unit))]
}

/** Returns a line for each connected agent or its faults, and one for those that are only installed. */
export function agentChecks(node: LocalNode, flags: Common): readonly Check[] {
  const state = stateOf(flags)
  const place = placeHere()
  const available = {
    // The hooks reach the node of a project through the user's own.
    sockets: [
      node,
      ...listKnownNodes(state).filter(({ holder }) => holder),
      ...(isProjectNode(state.root) ? listKnownNodes(stateOf({})) : []),
    ].map(({ paths }) => paths.socket),
    faultOf: checkProgram,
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
    if (hasHooks && client.skipsHooks?.(place, connections.filesOf(client)))
      checks.push(
        warning(title, 'connected, but its hooks are not trusted', `start \`${id}\`, and confirm when it asks`),
      )
    else if (hasServer) checks.push(ok(title, `connected, ${hasHooks ? 'with' : 'without'} hooks`))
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
  const clone = await readClone(folder)
  if (clone === undefined) return []
  const { isChosen, project, upstream } = clone
  const choose = (value: string): string => `git config ${PROJECT_SETTING} ${value}`
  if (isChosen)
    return project === undefined
      ? [warning('project', `${PROJECT_SETTING} is neither a remote nor the URL of one`, choose('URL'))]
      : []
  if (project === undefined) {
    const why =
      'Git refuses this clone because it belongs to another user, so the items of its project are not offered'
    const next = 'if you trust it, run in its top folder: git config --global --add safe.directory "$PWD"'
    return (await isOfOtherUser(folder ?? process.cwd())) ? [warning('project', why, next)] : []
  }
  const why = 'this clone is a fork, so the clones of colleagues count as another project'
  return upstream !== undefined && upstream !== project
    ? [warning('project', why, `${choose('upstream')} (or origin, to keep them apart)`)]
    : []
}

/** Warns if the node cannot read this folder. A service has other permissions than the terminal. */
export async function accessChecks(node: LocalNode): Promise<readonly Check[]> {
  const { error, program } = (await call(node, 'GET /v1/project/access').catch(() => undefined)) ?? {}
  if (!error) return []
  const next = isMac()
    ? `add ${program} in System Settings > Privacy & Security > Full Disk Access, then run mcp-swarm restart; or move the project out of Desktop, Documents and Downloads`
    : 'run the node as the user who owns this folder'
  return [warning('project', `the node cannot read this folder (${error}), so it learns nothing here`, next)]
}

/** Says why capture is off in this folder. Only a file that is not valid is a warning. */
export async function captureChecks(): Promise<readonly Check[]> {
  const { explainCaptureOff } = await import('../../../node/index.ts')
  const off = await explainCaptureOff(process.cwd())
  const next =
    'correct or remove that file, even if it is a test fixture in a subfolder; until then no fix is saved here, and nothing of its folder is shared automatically'
  if (!off) return findProgram('git') ? [] : [ok('capture', 'off, because Git is not installed')]
  return [off.fault ? warning('capture', off.why, off.fault === 'project' && next) : ok('capture', off.why)]
}
