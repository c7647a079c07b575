import { spawnSync } from 'node:child_process'
import { existsSync, realpathSync, rmdirSync } from 'node:fs'
import { rm } from 'node:fs/promises'
import { homedir } from 'node:os'
import { dirname, join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { messageOf, shellWord, SwarmError } from '../../common/index.ts'
import {
  fileReason,
  findStateHome,
  listNames,
  PROJECT_NODES,
  refuseOtherMachine,
  type StatePaths,
  temporaryFolder,
} from '../../common/files/index.ts'
import { call, flagsFor, hiddenNodes, listKnownNodes, type LocalNode, startCommand, stateOf } from '../client.ts'
import type { Flags } from '../commands.ts'
import { findLauncher, ownCommand } from '../launcher.ts'
import { type Content, filesIn, refuseForeignFolder } from '../own-files.ts'
import { counted, joinLines, paint, type Part, say, show, warn, wrongUsage } from '../print.ts'
import { findServiceFolder, serviceFlags, type Unit, unitsNamed } from '../units.ts'
import { forgetStart } from './stop.ts'

const resolvePath = (path: string): string => (existsSync(path) ? realpathSync(path) : path)

const isOther = (root: string, folder: string): boolean => resolvePath(folder) !== resolvePath(root)

/** Returns another state directory of this user that has nodes, such as the one above that of `mcp-swarm dev`. */
function findOtherState(root: string, units: readonly Unit[]): string | undefined {
  const ofServices = units.flatMap((unit) => (unit.scope === 'user' && findServiceFolder(unit)) || [])
  const ofProjects = listNames(join(root, PROJECT_NODES)).map((name) => join(root, PROJECT_NODES, name))
  const folders = [
    stateOf({}).root,
    join(findStateHome(process.env), 'mcp-swarm'),
    dirname(root),
    ...ofServices,
    ...ofProjects,
  ]
  return folders.find((folder) => existsSync(join(folder, 'swarm.json')) && isOther(root, folder))
}

/** `other`: another state directory, whose nodes still need the settings. */
function listOwnFiles(root: string, other: string | undefined): Content {
  const settings = other ? undefined : join(process.env['XDG_CONFIG_HOME'] || join(homedir(), '.config'), 'mcp-swarm')
  const temporary = temporaryFolder()
  // Nodes with other state directories may have their sockets there.
  const isShared = listNames(temporary).some((name) => name.endsWith('.sock'))
  return filesIn({ state: root, settings, temporary: isShared ? undefined : temporary })
}

const foreignText = (foreign: readonly string[]): Part =>
  foreign.length > 0 &&
  joinLines('These stay, because mcp-swarm did not make them:', ...foreign.map((file) => `  ${file}`))

/** Longest wait until another node has this one's changes; nodes report what they hold about once a second. */
const HANDOVER = { tries: 10, pauseMs: 500 }

/** Says which changes of a node would be lost to its swarm; undefined if none. `local`: all nodes that go. */
async function unsent(node: LocalNode, local: readonly string[]): Promise<string | undefined> {
  for (let tried = 1; ; tried++) {
    const status = node.holder && (await call(node, 'GET /v1/status').catch(() => undefined))
    if (!status) return unsentOnDisk(node)
    const { coordination, knowledge, swarm } = status
    const lag = knowledge.lag.filter((peer) => !local.includes(peer.node))
    if (lag.length === 0) {
      // A node that has heard from no leader yet counts 0 members.
      const isLast = swarm.alone || (coordination.members > 0 && coordination.members <= local.length)
      return isLast ? undefined : unsentOnDisk(node)
    }
    const least = Math.min(...lag.map(({ ahead }) => ahead))
    if (least === 0) return undefined
    if (tried === HANDOVER.tries)
      return `other nodes still lack ${counted(least, 'change')} of ${node.name}: wait until \`mcp-swarm nodes${flagsFor(node)}\` shows no lag`
    await sleep(HANDOVER.pauseMs)
  }
}

/** Counts the items that a node without a connection has changed since another machine last had all its changes. */
async function unsentOnDisk(node: LocalNode): Promise<string | undefined> {
  const { countUnsentItems } = await import('../../node/index.ts')
  const [state, step] = node.holder
    ? ['reaches no other machine', `keep its items with \`mcp-swarm export FILE${flagsFor(node)}\`, or connect it`]
    : ['is stopped', `run \`${startCommand(node)}\``]
  const next = `${step} until \`mcp-swarm status${flagsFor(node)}\` says "in sync"`
  try {
    const items = countUnsentItems(node.paths)
    return items === 0
      ? undefined
      : `${node.name} ${state}, and its swarm may lack changes to ${counted(items, 'item')}: ${next}`
  } catch (error) {
    return `the items of ${node.name} cannot be read (${messageOf(error)}): ${next}`
  }
}

/** Removes all that mcp-swarm made, except the program. Without `--yes` it only lists what would be removed, and returns 1. */
export async function uninstall(flags: Flags<'uninstall'>): Promise<number> {
  const state = stateOf(flags)
  // The variable may have been set for this command only. Without the flag, the next one would remove the default nodes.
  const place = (flags.stateDir ?? process.env['MCP_SWARM_STATE_DIR']) ? ` --state-dir ${shellWord(state.root)}` : ''
  if (flags.name !== undefined)
    throw wrongUsage(
      'uninstall removes all nodes of this machine, so it takes no --name',
      `To take one out of the swarm: mcp-swarm stop --leave --name ${flags.name}${place}`,
    )
  refuseForeignFolder(state.root)
  const { foreign: unknown } = filesIn({ state: state.root })
  const known = listKnownNodes(state).filter(({ paths }) => !unknown.includes(paths.dir))
  for (const { name, paths } of known) refuseOtherMachine(paths.lock, name)
  const nodes = known.map(({ name }) => name)
  for (const node of flags.force ? [] : known) {
    const lost = await unsent(node, nodes)
    if (lost === undefined) continue
    say(lost)
    if (!flags.yes) continue
    say(`nothing was removed; to give up these changes: mcp-swarm uninstall --yes --force${place}`)
    return 1
  }
  const units = unitsNamed([undefined, ...nodes])
  const other = findOtherState(state.root, units)
  const kept = other !== undefined && `The nodes in ${other} stay, with their service and your settings`
  // Only a running node can leave, and only one that has met another machine has a sync time.
  const stopped = known.filter(({ holder, paths }) => !holder && existsSync(paths.synced))
  const stillMembers = stopped.map(
    ({ name }) =>
      `Unless ${name} was stopped with --leave, it stays a member; on another machine run: mcp-swarm nodes remove ${name}`,
  )
  if (!flags.yes) {
    const { foreign, own: files } = listOwnFiles(state.root, other)
    show(flags, { schema: 1, done: false, nodes, files, foreign }, () =>
      joinLines(
        `This would disconnect your agents, remove your service, stop and remove ${nodes.join(', ') || 'no node'}, and delete for good:`,
        ...files.map((file) => `  ${file}`),
        foreignText(foreign),
        kept,
        `Knowledge that no other node has is lost; to keep it: mcp-swarm backup FILE${place}`,
        `A backup lacks the keys that project items need; to keep all, stop the nodes and copy ${state.root}`,
        known.some(({ paths }) => existsSync(paths.memory)) &&
          `No other node and no backup has the memories; to keep them: mcp-swarm memory export FILE${place}`,
        existsSync(state.swarmKey) &&
          'If other machines stay in the swarm, they need a new key; afterwards run on one: mcp-swarm nodes rekey',
        ...stillMembers,
        `Confirm with: mcp-swarm uninstall --yes${place}`,
      ),
    )
    return 1
  }
  const obstacle = await shutDown(state, units)
  if (obstacle) {
    say(obstacle)
    return 1
  }
  const { foreign, own: files } = listOwnFiles(state.root, other)
  for (const file of files)
    await rm(file, { recursive: true, force: true }).catch((error: NodeJS.ErrnoException) => {
      const why = `${error.path ?? file} cannot be removed: ${fileReason(error)}`
      throw new SwarmError('SWARM_STATE_DIR', why, 'Remove it, with sudo if needed, and run the command again.')
    })
  try {
    rmdirSync(state.root)
  } catch {
    // The folder has files of the user, or is a link or a mount point.
  }
  const left = units.filter((unit) => ![undefined, other].includes(findServiceFolder(unit)))
  for (const unit of left) {
    const command = `${unit.scope === 'system' ? 'sudo ' : ''}mcp-swarm service uninstall ${serviceFlags(unit).join(' ')}`
    warn(`a service is left, and may start a new node: ${command}`)
  }
  const all = `all files of mcp-swarm${left.length > 0 ? '' : ', its service,'} and the settings of your agents`
  return show(flags, { schema: 1, done: true, nodes, files, foreign }, () =>
    joinLines(
      `${paint('green', '✓')} removed ${kept ? `the nodes in ${state.root}` : all}`,
      kept || `  the program is left: npm uninstall -g mcp-swarm, or remove ${findLauncher() ?? 'its folder'}`,
      foreignText(foreign),
      ...stillMembers,
    ),
  )
}

/** Disconnects the agents, stops the nodes and removes the services. Returns why the files must stay, if they must. */
async function shutDown(state: StatePaths, units: readonly Unit[]): Promise<string | false> {
  const [program, ...before] = ownCommand()
  const run = (...args: string[]) =>
    spawnSync(program, [...before, ...args, '--state-dir', state.root], { stdio: ['ignore', 'ignore', 'inherit'] })
  // The state directory has the only record of which files to clean.
  if (run('disconnect').status !== 0) return 'an agent is still connected, so no node was removed'
  // Otherwise `stop` would say how a killed node starts next time.
  listKnownNodes(state).forEach(forgetStart)
  // Before its service stops, because only a running node can leave. A warning names one that stays a member.
  run('stop', '--all', '--leave')
  for (const unit of units) {
    const folder = unit.scope === 'user' && findServiceFolder(unit)
    if (folder && !isOther(state.root, folder))
      spawnSync(program, [...before, 'service', 'uninstall', ...serviceFlags(unit)])
  }
  const running = [...listKnownNodes(state).filter(({ holder }) => holder), ...(await hiddenNodes(state))]
  return running.length > 0 && `${running.map(({ name }) => name).join(', ')} did not stop, so nothing was removed`
}
