import { execFile } from 'node:child_process'
import { existsSync, statSync, writeFileSync } from 'node:fs'
import { flushCompileCache } from 'node:module'
import { isAbsolute, resolve } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { shellWord, shortId, SwarmError } from '../../common/index.ts'
import {
  accepts,
  draftPath,
  expandHome,
  nodeFlags,
  type NodePaths,
  nodePaths,
  readHolder,
  readText,
  refuseCommand,
  refuseOtherContainer,
  runsInOtherContainer,
  stateDirFlag,
  stateError,
  type StatePaths,
  takeLock,
  tryRemove,
  userId,
} from '../../common/files/index.ts'
import type { NodeOptions, RunningNode } from '../../node/index.ts'
import {
  COMMAND_LINE,
  FILE_SETTING,
  findUnreadFiles,
  loadConfig,
  misspelt,
  type Settings,
  type ShownSetting,
  shownSettings,
  userSettingsFile,
} from '../../node/config/index.ts'
import { readWarnings, spawnDetached, startService, waitUntilReady, withoutProjectModules } from '../background.ts'
import {
  call,
  type Common,
  findDefaultName,
  findRunningNode,
  listKnownNodes,
  type LocalNode,
  readMachineId,
  runsElsewhere,
  serviceOf,
  startCommand,
  stateOf,
} from '../client.ts'
import type { Flags } from '../commands.ts'
import { flagText } from '../flags.ts'
import { type CreateProgram, serveLaunchers } from '../forwarded.ts'
import { keepHeapSmall } from '../heap.ts'
import { ignoresHangup } from '../launcher.ts'
import { refuseForeignFolder } from '../own-files.ts'
import { counted, dim, out, paint, plain, printError, say, show, warn, warned, wrongUsage } from '../print.ts'
import {
  findUnit,
  installAgain,
  isMac,
  programOf,
  readInstalledText,
  serviceFlags,
  type Unit,
  unitCommand,
} from '../units.ts'
import { updates } from '../updates.ts'
import { VERSION } from '../version.ts'
import { configHere, readSavedSettings, runningSettings, type SavedSettings } from './config.ts'
import type { Status } from './status.ts'
import { forgetStart, stopOrKill } from './stop.ts'

/** Settings that decide which files and addresses a start uses. */
const DECIDING = ['with', 'api.listen', 'swarm.hosts', 'discovery.bootstrap']
/** Time to wait for the node's search for other swarms, which takes a second unless one does not answer. Milliseconds. */
const SEARCH_MS_MAX = 3_000

export async function start(flags: Flags<'start'>, _command: unknown, createProgram: CreateProgram): Promise<number> {
  const loaded = await configHere(settingsOf(flags), flags)
  const { config } = loaded
  for (const text of [...misspelt(process.env), ...findUnreadFiles(process.env)]) warn(text)
  const state = stateOf(flags)
  refuseForeignFolder(state.root)
  const name = config.name ?? findDefaultName(state)
  const local = { name, paths: nodePaths(state, name), holder: undefined }
  if (!readHolder(local.paths.lock)) refuseSudo(local)
  if (flags.detach) return detach(local, flags)
  // Checked before the state directory, whose error in a sandbox would advise a second node.
  await refuseOtherContainer(local.paths, name)
  if (config.name === undefined) warnOfOtherNames(state, name)
  else if (flags.name === undefined && !process.env['MCP_SWARM_NAME']) warnOfOtherNames(state, name, undefined, true)
  for (const { next, why } of listWaitingRestores(state, local)) warn(`${why}; ${next}`)
  const settings = shownSettings(loaded)
  leaveFolder(settings)
  keepHeapSmall()
  process.once('exit', abandonLookups)
  if (ignoresHangup()) process.on('SIGHUP', () => {})
  // Tools that rotate logs send this signal. Node.js would open its debugger to every user of the machine.
  process.on('SIGUSR1', () => {})
  // PID 1 in a container ignores signals that have no handler, so one is needed during the start too.
  const endAtOnce = (): never => process.exit(0)
  if (process.pid === 1) process.once('SIGTERM', endAtOnce)
  // A signal ends the slow part of a start at once. A node that may have accepted a request stops gracefully.
  let isStarting = false
  let signal: Promise<'signal'> | undefined
  const catchSignals = (): Promise<'signal'> => {
    signal ??= stopSignal(() => isStarting)
    process.off('SIGTERM', endAtOnce)
    return signal
  }
  const { startNode } = await import('../../node/index.ts')
  // The node starts again in this process when it joins another swarm. The warnings of a start are printed once.
  const printed = new Set<string>()
  const run = (): Promise<RunningNode> => {
    isStarting = true
    const onEvent: typeof printEvent = (event) => {
      if (isStarting && event.type === 'remark') {
        if (printed.has(event.text)) return
        printed.add(event.text)
      }
      printEvent(event)
    }
    const options = { config, settings, name, state, version: VERSION, onEvent, beforeListening: catchSignals }
    return startNode(options).finally(() => (isStarting = false))
  }
  const began = performance.now()
  const node = await run()
  const stopped = untilStopped(node, run, catchSignals(), flags).finally(serveLaunchers(local.paths, createProgram))
  // Node.js would keep the compiled code in memory until the exit, and lose it if the node is killed.
  flushCompileCache()
  saveSettings(local.paths, settings, name === findDefaultName(state))
  process.once('SIGINT', () => forgetStart(local))
  out(
    `${paint('green', '●')} ${paint('bold', name)} started in ${((performance.now() - began) / 1000).toFixed(1)} s  role ${node.role} · ${node.url} · ${shortId(node.id)}`,
  )
  out(
    dim(
      `  looking for other nodes on this network; Ctrl-C stops${config.admission === 'open' ? '' : '; machines that ask to join: mcp-swarm nodes pending'}`,
    ),
  )
  reportToSupervisor()
  return stopped
}

/** Refuses to run a user's own node as root, which would leave files that the user cannot write. */
function refuseSudo({ name, paths }: LocalNode): void {
  const user = Number(process.env['SUDO_UID'])
  if (userId() === 0 && user > 0 && existsSync(paths.identity) && statSync(paths.identity).uid === user)
    throw new SwarmError(
      'SWARM_STATE_DIR',
      `"${name}" is your own node, and under sudo its files would belong to root`,
      'Run the command without sudo.',
    )
}

/** Warns if a start without `--name` creates a node beside stopped ones, for example on another machine. */
export function warnOfOtherNames(state: StatePaths, name: string, service?: Unit, isSetting = false): void {
  const known = listKnownNodes(state).filter(({ paths }) => existsSync(paths.identity))
  const [first, ...more] = known.filter((one) => !one.holder && !runsElsewhere(one))
  if (!first || known.some((one) => one.name === name)) return
  const stop = `mcp-swarm stop ${nodeFlags({ name, paths: nodePaths(state, name) })}`
  const again = isSetting ? `mcp-swarm start ${nodeFlags(first)}` : startCommand(first)
  const instead = service ? serviceFor(service, first) : `${stop} && ${again}`
  const others = more.length > 0 ? ` (and ${more.length} more in ${state.nodes})` : ''
  warn(
    `"${name}" is a new node, named ${isSetting ? 'in your settings' : 'after this machine'}. The stopped node "${first.name}"${others} keeps its own private items and memories; to use it instead: ${instead}`,
  )
}

/** Describes the backups that wait for the start of other nodes than this one. */
export const listWaitingRestores = (state: StatePaths, node: LocalNode) =>
  listKnownNodes(state)
    .filter(({ holder, name, paths }) => name !== node.name && !holder && existsSync(paths.restore))
    .map(({ name, paths }) => ({
      why: `a backup waits for the start of "${name}", and is not restored into "${node.name}"`,
      next: `start that node, or restore it here instead: mcp-swarm restore ${shellWord(paths.restore)} ${nodeFlags(node)}${existsSync(paths.restorePrivate) ? ' --private' : ''}, then delete that file`,
    }))

/** Returns the commands that replace a service without `--name` by one for this node. */
const serviceFor = ({ scope }: Unit, { name }: LocalNode): string =>
  `mcp-swarm service uninstall --${scope} && mcp-swarm service install --${scope} --name ${name}, with its other flags`

/** Makes the path in a setting absolute, because the next start may be in another folder. */
const withAbsoluteFile = (setting: ShownSetting): ShownSetting =>
  FILE_SETTING.test(setting.key) ? { ...setting, value: resolve(expandHome(String(setting.value))) } : setting

/** Returns the flags and variables with which an agent starts a node again, in any folder. */
export function startOf(
  settings: readonly ShownSetting[],
  config: string | undefined,
): NonNullable<SavedSettings['start']> {
  // An agent must not open the node to a network that the machine has moved to since.
  const lasting = settings.filter(
    ({ key, value }) => key !== 'name' && key !== 'token' && !(key === 'admission' && value === 'open'),
  )
  const env: Record<string, string> = config ? { MCP_SWARM_CONFIG: config } : {}
  for (const { from, value } of lasting.map(withAbsoluteFile)) if (from !== COMMAND_LINE) env[from] = textOf(value)
  return { args: startArgs(lasting.filter(({ from }) => from === COMMAND_LINE)), env }
}

function saveSettings(paths: NodePaths, all: readonly ShownSetting[], isDefault: boolean): void {
  const settings = all
    .filter(({ from }) => from === COMMAND_LINE || from.startsWith('MCP_SWARM_'))
    .map(withAbsoluteFile)
  const config = process.env['MCP_SWARM_CONFIG'] && resolve(userSettingsFile(process.env))
  const saved: SavedSettings = { pid: process.pid, settings, config, start: startOf(settings, config) }
  try {
    writeFileSync(paths.started, JSON.stringify(saved), { mode: 0o600, flush: true })
    const id = isDefault ? readMachineId() : ''
    if (id !== '' && readText(paths.machine) !== id) writeFileSync(paths.machine, id, { mode: 0o600, flush: true })
  } catch {
    // A node also runs on a full disk.
  }
}

/**
 * Moves the process to `/`, unless its settings need the current folder. That folder may be deleted, as agents do with
 * their worktrees; Node.js then cannot start threads, such as the one for a backup.
 */
function leaveFolder(settings: readonly ShownSetting[]): void {
  const needsFolder = ({ from, key, value }: ShownSetting): boolean =>
    FILE_SETTING.test(key)
      ? typeof value === 'string' && !isAbsolute(value)
      : // The capture mode is read for each project.
        from === resolve('.mcp-swarm.yaml') && key !== 'capture'
  // The address of a database may name certificates by relative paths.
  const hasServer = settings.some(({ key, value }) => key.startsWith('memory.url') && Boolean(value))
  // Each new thread loads the modules in NODE_OPTIONS again.
  const { NODE_OPTIONS: options = '' } = process.env
  if (hasServer || settings.some(needsFolder) || options !== withoutProjectModules(options)) return
  const file = process.env['MCP_SWARM_CONFIG']
  if (file) process.env['MCP_SWARM_CONFIG'] = resolve(file)
  process.chdir('/')
}

/**
 * On exit Node.js waits for pending DNS lookups, which it cannot cancel. They take 10 s if the server does not answer, as for
 * the names of containers that have just stopped. Replacing the process ends them, and keeps the exit code.
 */
function abandonLookups(code: number): void {
  if (process.getActiveResourcesInfo().includes('GetAddrInfoReqWrap') && existsSync('/bin/sh'))
    process.execve?.('/bin/sh', ['sh', '-c', `exit ${process.exitCode ?? code}`], {})
}

/** The setting that each of these flags sets. */
const SETTINGS = {
  role: 'role',
  tokenFile: 'tokenFile',
  specialize: 'specialize',
  with: 'with',
  timing: 'coordination.timing',
  port: 'api.port',
  listen: 'api.listen',
  swarmPort: 'swarm.port',
  join: 'discovery.bootstrap',
  mdns: 'discovery.mdns',
  beacon: 'discovery.beacon',
  logLevel: 'log.level',
} as const satisfies Partial<Record<keyof Flags<'start'>, string>>
const FLAGS = Object.entries(SETTINGS) as readonly (readonly [flag: keyof typeof SETTINGS, key: string])[]

/** Returns the settings that the flags set. A `--no-…` flag is true when it is not given, so true means unset. */
const settingsOf = (flags: Flags<'start'>): Settings => ({
  name: flags.name,
  admission: flags.open ? 'open' : undefined,
  ...Object.fromEntries(FLAGS.map(([flag, key]) => [key, flags[flag] === true ? undefined : flags[flag]])),
})

const printEvent: NodeOptions['onEvent'] = (event) => {
  switch (event.type) {
    case 'joined':
      return out(
        `${paint('green', '●')} found ${plain(event.member.name)}  role ${event.member.role}, version ${plain(event.member.version)}`,
      )
    case 'left':
      return out(`${paint('yellow', '○')} ${plain(event.member.name)} left: ${plain(event.why)}`)
    case 'leader':
      if (event.leader === null)
        return out(`${paint('yellow', '○')} no leader${event.reason ? `: ${plain(event.reason)}` : ''}`)
      return out(`${paint('green', '●')} ${event.own ? 'this node' : plain(event.leader)} leads  term ${event.term}`)
    case 'learned':
      return out(`${paint('cyan', '+')} learned ${counted(event.items, 'item')} from ${plain(event.from.join(', '))}`)
    case 'fixed':
      // No erasure reaches a file or a journal that has this output.
      return out(
        `${paint('green', '✓')} a fix by ${plain(event.from)} arrived${process.stdout.isTTY ? ` for: ${plain(event.error)}` : `: ${event.item}`}`,
      )
    case 'note':
    case 'remark':
      return event.level === 'warn' || event.level === 'error' ? warn(plain(event.text)) : undefined
    // Printed by `mcp-swarm audit`; conflicts are reported by a note.
    case 'audit':
    case 'conflicts':
    case 'request':
    case 'job':
      return undefined
    case 'stage':
      return event.stage === 'degraded'
        ? say(`${paint('red', '!', process.stderr)} degraded: see mcp-swarm status`)
        : undefined
  }
}

/**
 * Starts the node in the background, and returns when it answers. Does nothing when it runs already with these
 * settings; throws SWARM_ALREADY_RUNNING when it runs with others.
 */
async function detach(node: LocalNode, flags: Flags<'start'>): Promise<number> {
  const args = process.argv.slice(2).filter((arg) => arg !== '--detach' && arg !== '-d' && arg !== '--json')
  const isHidden = await runsInOtherContainer(node.paths)
  if (!isHidden && !readHolder(node.paths.lock)) return startBackground(node, args, flags)
  const status = await (isHidden ? call(node, 'GET /v1/status') : waitUntilReady(node, () => true))
  await refuseOtherSettings(node, flags, args)
  await warnOfUnusedVariables(node, flags)
  return showRunning(node, status, true, flags)
}

/** Warns of variables in this shell whose value the running node does not have. */
async function warnOfUnusedVariables(node: LocalNode, flags: Flags<'start'>): Promise<void> {
  // A token is needed only once.
  const wanted = shownSettings(await configHere(settingsOf(flags))).filter(
    ({ from, key }) => from.startsWith('MCP_SWARM_') && !key.startsWith('token'),
  )
  for (const { from } of await differing(node, wanted))
    warn(`"${node.name}" runs without this value of ${from}; to apply it, stop the node, and start it in this shell`)
}

const commandLine = (args: readonly string[]): string => ['mcp-swarm', ...args].map(shellWord).join(' ')

const PATH_FLAGS: ReadonlySet<string | undefined> = new Set(['--state-dir', '--token-file'])

/** Makes the paths in flags absolute, so that a printed command works in any folder. */
const withAbsolutePaths = (args: readonly string[]): readonly string[] =>
  args
    .flatMap((arg) => (PATH_FLAGS.has(arg.split('=')[0]) ? arg.split(/=(.*)/s, 2) : [arg]))
    .map((arg, at, all) => (PATH_FLAGS.has(all[at - 1]) ? resolve(arg) : arg))

const runningText = ({ name, paths }: LocalNode, { api, node }: Status, how: string): string =>
  `${paint('green', '●')} ${paint('bold', name)} ${how}  ${api.url} · process ${node.pid} · stop it with: mcp-swarm stop ${nodeFlags({ name, paths })}`

async function showRunning(node: LocalNode, status: Status, ranAlready: boolean, flags: Common): Promise<number> {
  const how = ranAlready ? 'is running already' : 'runs in the background'
  show(flags, { ...status, already_running: ranAlready }, () => runningText(node, status, how))
  if (status.stage === 'degraded' && !flags.json) warn(`degraded: ${plain(status.reason ?? '')}`)
  if (!flags.json) for (const text of await updates(node, status.node)) warn(text)
  return 0
}

/**
 * Runs `args` (`start` and its flags) in the background. Returns when the node answers and has searched once for
 * other swarms.
 */
async function startBackground(node: LocalNode, args: readonly string[], flags: Flags<'start'>): Promise<number> {
  const ended = spawnDetached(node, args)
  let status = await waitUntilReady(node, ended)
  const until = performance.now() + SEARCH_MS_MAX
  while (status.swarm.searching && performance.now() < until) {
    await sleep(50)
    status = await waitUntilReady(node, ended)
  }
  // A concurrent start, such as an agent's, may have won the lock with other flags.
  await refuseOtherSettings(node, flags, args)
  // Warnings that a start in the foreground would print.
  for (const line of readWarnings(node)) if (!warned.get(line.slice('! '.length))) say(plain(line))
  await showRunning(node, status, false, flags)
  if (flags.json) return 0
  const service = serviceOf(node)
  // Only their names, because values may be secrets.
  const variables = Object.keys(
    readSavedSettings({ ...node, holder: readHolder(node.paths.lock) })?.start?.env ?? {},
  ).join(', ')
  const again = `start it again${variables && ` with the same ${variables}`}`
  if (service) warn(`it runs outside the service ${service.name}${node.holder ? '' : ', and without its flags'}`)
  else out(dim(`  after a reboot, ${again}: ${commandLine(withAbsolutePaths(args))} --detach`))
  return 0
}

/** Returns the validated settings that these flags set. */
export function givenSettings(flags: Flags<'start'>): readonly ShownSetting[] {
  const settings = { ...settingsOf(flags), name: undefined }
  return shownSettings(loadConfig([{ origin: 'flag', name: COMMAND_LINE, settings }])).filter(
    ({ from }) => from !== 'default',
  )
}

/** Returns the settings for which the running node has another value. */
async function differing(node: LocalNode, wanted: readonly ShownSetting[]): Promise<readonly ShownSetting[]> {
  const running = wanted.length > 0 ? await runningSettings(node) : []
  return wanted.map(withAbsoluteFile).filter(({ key, value }) => {
    const now = running.find((one) => one.key === key)
    return now !== undefined && JSON.stringify(withAbsoluteFile(now).value) !== JSON.stringify(value)
  })
}

/** Throws if the flags differ from the running node's settings, which would otherwise be ignored silently. */
async function refuseOtherSettings(node: LocalNode, flags: Flags<'start'>, args: readonly string[]): Promise<void> {
  const others = await differing(node, givenSettings(flags))
  if (others.length === 0) return
  throw new SwarmError(
    'SWARM_ALREADY_RUNNING',
    `"${node.name}" runs with other settings: ${others.map(({ key }) => key).join(', ')}`,
    `Restart it with these: ${commandLine(args.with(args.indexOf('start'), 'restart'))}`,
  )
}

/** Returns the flags of `start` for these settings. */
export const startArgs = (settings: readonly ShownSetting[]): readonly string[] =>
  settings.flatMap(({ key, value }) => {
    const flag = FLAGS.find(([, setting]) => setting === key)?.[0]
    if (key === 'admission') return value === 'open' ? ['--open'] : []
    if (flag === undefined) return []
    if (typeof value === 'boolean') return value ? [] : [`--no-${flag}`]
    // A member needs no token: the file may be gone.
    if (flag === 'tokenFile') {
      const file = resolve(expandHome(String(value)))
      return existsSync(file) ? [flagText(flag), file] : []
    }
    const isRepeated = flag === 'join' || flag === 'listen'
    return (isRepeated ? (value as readonly string[]) : [textOf(value)]).flatMap((one) => [flagText(flag), one])
  })

/** Formats a list for a flag or a variable. */
const textOf = (value: unknown): string => (Array.isArray(value) ? value.join(',') : String(value))

/**
 * Stops the node and starts it in the background with the flags it was started with; `flags` replace them. If it does not
 * start with those, it is started with the earlier flags, and the error is thrown.
 */
export async function restart(flags: Flags<'restart'>): Promise<number> {
  // Validated before the stop, so that a wrong flag changes nothing.
  const given = givenSettings(flags)
  const node = await findRunningNode(flags)
  refuseCommand(node.holder, node.name, 'SWARM_NO_NODE')
  refuseMainProcess(node, node.holder.pid)
  refuseUnwritable(node)
  const unit = findUnit(node.holder.pid)
  // With new flags, the node of a launch agent continues in the background, and a warning says so.
  if (unit?.isOwn && readInstalledText(unit) !== '' && !(isMac() && given.length > 0))
    return restartService(node, unit, flags)
  // Any other unit may run more than the node, as a CI runner does.
  if (unit && !isMac())
    throw runBySystemd(node, unit, `Restart the service as its owner: ${unitCommand(unit, 'systemctl', 'restart')}`)
  refuseSudo(node)
  // Without a start time, as on macOS, the process id in a stale lock may belong to another program.
  const isNode = node.holder.started !== '' || (await accepts(node.paths.socket))
  const saved = isNode ? readSavedSettings(node) : undefined
  const running = saved?.settings ?? (await runningSettings(node))
  const earlier = running.filter(({ from }) => from === COMMAND_LINE)
  const kept = earlier.filter(({ key }) => !given.some((one) => one.key === key))
  keepVariables(running)
  if (saved?.config) process.env['MCP_SWARM_CONFIG'] ||= saved.config
  const deciding = kept.flatMap(({ key, value }) => (DECIDING.includes(key) ? [[key, value]] : []))
  // A typo in a settings file or a token, or a damaged key, must not leave the machine without a node either.
  const { config } = await configHere({ ...settingsOf(flags), ...Object.fromEntries(deciding) })
  const { addressFaults, isTokenSpent, checkKeyFiles, settingFileFaults, tokenOf } =
    await import('../../node/index.ts')
  const [fault] = [
    ...settingFileFaults(config),
    ...checkKeyFiles(stateOf(flags), node.paths),
    ...(await addressFaults(config)),
  ]
  if (fault) throw fault
  if (flags.tokenFile !== undefined || !isTokenSpent(config, stateOf(flags))) tokenOf(config)
  finishDespiteSignals()
  await stopOrKill(node)
  const place = flags.stateDir === undefined ? [] : ['--state-dir', stateOf(flags).root]
  const base = ['start', '--name', node.name, ...place]
  const line = [...base, ...startArgs([...kept, ...given])]
  try {
    return await startBackground(node, line, flags)
  } catch (error) {
    if (!(error instanceof SwarmError) || readHolder(node.paths.lock)) throw error
    const isBack = given.length > 0 && (await tryStart(node, [...base, ...startArgs(earlier)]))
    // Only the stopped node knew its flags.
    const state = isBack
      ? 'The node runs again with its earlier flags.'
      : `The node is stopped; start it with: ${commandLine(line)} --detach`
    throw new SwarmError(error.code, error.why, error.next === undefined ? state : `${error.next}\n        ${state}`)
  }
}

/** Space that a start needs for its lock, logs and the shared memory of its databases. Bytes. */
const START_BYTES = 256 * 1024

/** Throws if the node could not start again, as on a full or read-only disk, where a running one still answers. */
function refuseUnwritable({ name, paths }: LocalNode): void {
  const probe = draftPath(paths.lock)
  try {
    writeFileSync(probe, Buffer.alloc(START_BYTES))
  } catch (error) {
    const { code, why } = stateError(paths.dir, error)
    throw new SwarmError(code, why, `Correct that, then run the command again; "${name}" keeps running.`)
  } finally {
    tryRemove(probe)
  }
}

/** Keeps the command running when its terminal closes, and after the first Ctrl-C: either would leave the node stopped. */
function finishDespiteSignals(): void {
  process.on('SIGHUP', () => {})
  process.once('SIGINT', () =>
    say('Finishing the restart. Press Ctrl-C again to abort; the node may then stay stopped.'),
  )
}

/** Runs `args` in the background without output. Returns whether the node runs. */
async function tryStart(node: LocalNode, args: readonly string[]): Promise<boolean> {
  try {
    await waitUntilReady(node, spawnDetached(node, args))
    return true
  } catch {
    // A slow node is still starting.
    return readHolder(node.paths.lock) !== undefined
  }
}

/** Sets the variables that the running node was started with, unless this shell has them. */
function keepVariables(running: readonly ShownSetting[]): void {
  for (const { from, key, value } of running) {
    if (!from.startsWith('MCP_SWARM_') || process.env[from] || key === 'token') continue
    // The password in the address of a database is hidden in the same way.
    if (textOf(value).includes('(set)'))
      throw wrongUsage(
        `the node was started with the secret ${from}, which is not stored`,
        `Set ${from} in this terminal too, and run the command again.`,
      )
    process.env[from] = textOf(value)
  }
}

/** Throws for the main process of a container, which would end with it. */
export function refuseMainProcess({ name }: Pick<LocalNode, 'name'>, pid: number): void {
  if (pid === 1)
    throw new SwarmError(
      'SWARM_CONFLICT',
      `"${name}" is the main process of its container, which would end with it`,
      'Restart the container. For other flags, create it again with them, or with their MCP_SWARM_ variables.',
    )
}

const runBySystemd = (node: LocalNode, unit: Unit, next: string): SwarmError =>
  new SwarmError('SWARM_CONFLICT', `systemd runs "${node.name}" as ${unit.name}.service`, next)

/** Lets systemd or launchd restart its node. The flags are in the unit, so none can be given here. */
async function restartService(node: LocalNode, unit: Unit, flags: Flags<'start'>): Promise<number> {
  if (givenSettings(flags).length > 0) {
    const install = commandLine(['service', 'install', ...serviceFlags(unit)])
    const place = unit.scope === 'user' ? stateDirFlag(node.paths) : ''
    throw runBySystemd(node, unit, `To change its flags, give all of them to: ${install}${place}`)
  }
  // A moved clone, or a typo in a settings file, must not leave the machine without a node.
  const program = programOf(unit)
  if (program !== undefined && !existsSync(program))
    throw new SwarmError('SWARM_NOT_FOUND', `the service starts ${program}, which does not exist`, installAgain(unit))
  await configHere()
  await startService(unit, 'restart')
  if (!readHolder(node.paths.lock))
    throw new SwarmError(
      'SWARM_NO_NODE',
      `the service has started another node than "${node.name}", probably because this machine was renamed`,
      `To use "${node.name}" again: ${serviceFor(unit, node)}.`,
    )
  const status = await call(node, 'GET /v1/status')
  return show(flags, { ...status, already_running: false }, () => runningText(node, status, 'runs as a service'))
}

/** Pause before a node restarts after a fault; doubled with each further one. Milliseconds. */
const RESTART_MS = 1_000
const RESTART_MS_MAX = 60_000
/** A node that ran for this long has recovered: its next pause is short again. Milliseconds. */
const STEADY_MS = 10 * 60_000

/** Exit code after which systemd does not restart the node: it would found a new swarm in the empty folder. */
const EXIT_DELETED = 78

/** Time that a start has to complete after a signal. Milliseconds. */
const SIGNALLED_START_MS = 5_000

/** Resolves when a signal asks this process to stop. A start that hangs is ended by a second signal, or a timeout. */
function stopSignal(isStarting: () => boolean): Promise<'signal'> {
  const { promise, resolve } = Promise.withResolvers<'signal'>()
  let isAsked = false
  const force = (name: NodeJS.Signals): void => {
    if (!isStarting()) return
    // Unlike an exit, the signal does not wait for a thread that hangs on the disk. PID 1 ignores it.
    process.removeAllListeners(name).kill(process.pid, name)
    process.exit(1)
  }
  const stop = (name: NodeJS.Signals): void => {
    if (isAsked) force(name)
    isAsked = true
    setTimeout(force, SIGNALLED_START_MS, name).unref()
    resolve('signal')
  }
  process
    .on('SIGINT', stop)
    .on('SIGTERM', stop)
    .on('SIGHUP', (name) => ignoresHangup() || stop(name))
  return promise
}

/** Runs the node until a signal arrives. Returns the exit code. */
async function untilStopped(
  first: RunningNode,
  run: () => Promise<RunningNode>,
  signal: Promise<'signal'>,
  { restartAfterFault, verbose }: Flags<'start'>,
): Promise<number> {
  let node = first
  for (const event of ['uncaughtException', 'unhandledRejection'] as const)
    process.removeAllListeners(event).on(event, (error: unknown) => node.uncaught(error))
  // A node continues when its terminal closes: `start | head -1` is not a stop.
  process.stdout.removeAllListeners('error').on('error', () => {})
  let pauseMs = RESTART_MS
  for (;;) {
    const began = performance.now()
    const failed = node.failed.then((error) => ({ error }))
    const end = await Promise.race([signal, node.entered, node.lost, failed])
    // The folder was removed and another node started in it: a graceful stop would remove that one's socket.
    if (readHolder(node.paths.lock)) {
      say(`process ${readHolder(node.paths.lock)?.pid} uses ${node.paths.dir} now; this node ends`)
      process.exit(1)
    }
    // A graceful stop would write into the folder, which may be a restored copy by now.
    if (end === 'deleted') {
      say(`${node.paths.dir} was deleted or replaced, so this node ends. Restore it if needed, and start the node`)
      process.exit(EXIT_DELETED)
    }
    // This process cannot start the node again: its copy of the SQLite module is mapped from the old mount.
    if (end === 'remounted') {
      say(`${node.paths.dir} was mounted again, so this node ends. Confirmed writes are on disk; start the node`)
      process.exit(1)
    }
    // At the exit it would be written after the lock is released, when a user may be deleting the folder.
    flushCompileCache()
    await node.stop()
    if (end === 'signal') return 0
    if (end) {
      const code = printError(end.error, verbose) || 1
      // The process ends, so that a supervisor notices.
      if (!restartAfterFault) return code
      if (performance.now() - began > STEADY_MS) pauseMs = RESTART_MS
      say(`restarts in ${pauseMs / 1000} s`)
      // The lock is kept, so that `mcp-swarm stop` finds this process.
      const release = takeLock(node.paths.lock, 'node')
      const ended = await Promise.race([signal, sleep(pauseMs)])
      release()
      if (ended) return 0
      pauseMs = Math.min(pauseMs * 2, RESTART_MS_MAX)
    }
    node = await run()
    // The node was admitted to another swarm: the same process continues as its member.
    out(`${paint('green', '●')} ${end ? 'runs again' : 'joined the other swarm'}  ${node.url}`)
  }
}

/**
 * Reports to systemd that the node is ready, and then regularly that its event loop runs; otherwise systemd restarts
 * it. Does nothing without systemd. It runs `systemd-notify`, because Node.js has no Unix datagram sockets. Returns the timer.
 */
export function reportToSupervisor(env: NodeJS.ProcessEnv = process.env): NodeJS.Timeout | undefined {
  if (!env['NOTIFY_SOCKET']) return undefined
  const notify = (...args: readonly string[]): void => void execFile('systemd-notify', args, { env }, () => {})
  notify('--ready')
  const watchdogMs = Number(env['WATCHDOG_USEC']) / 1000
  // Twice per period, as sd_watchdog_enabled(3) recommends.
  return watchdogMs > 0 ? setInterval(() => notify('WATCHDOG=1'), watchdogMs / 2).unref() : undefined
}
