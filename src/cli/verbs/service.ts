import { spawnSync } from 'node:child_process'
import { existsSync, mkdirSync, realpathSync, rmSync, statSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { SwarmError } from '../../common/index.ts'
import {
  checkFileToWrite,
  expandHome,
  fileReason,
  listNames,
  makeDirectory,
  nodeFlags,
  nodePaths,
  readText,
  stateDirFlag,
} from '../../common/files/index.ts'
import {
  loadConfig,
  NO_TOKEN,
  readSources,
  type SettingsSource,
  SYSTEM_SETTINGS,
  userSettingsFile,
} from '../../node/config/index.ts'
import { startService, waitForAgent } from '../background.ts'
import { type Common, findDefaultName, nameArgs, pickNode, stateOf, validName } from '../client.ts'
import type { Flags } from '../commands.ts'
import { FINAL_EXITS, LAUNCHD_VARIABLE } from '../exit.ts'
import { cacheWarning, findLauncher, settingsVariable } from '../launcher.ts'
import { writeAtomically } from '../line-files.ts'
import { refuseForeignFolder } from '../own-files.ts'
import { details, paint, type PrintedDetail, show, warn, wrongUsage } from '../print.ts'
import {
  findServiceFolder,
  findUnit,
  inScope,
  isMac,
  loadedAgent,
  plistFile,
  readInstalledText,
  type ServiceScope,
  systemFolder,
  type Unit,
  unitAt,
  unitCommand,
  type UnitFile,
  unitWord,
  userDomain,
  WRITTEN,
} from '../units.ts'
import { givenSettings, startArgs, warnOfOtherNames } from './start.ts'

/* Text of a systemd unit. */

export interface InstalledService extends Unit {
  /** Absolute path of the program. */
  readonly program: string
  readonly args: readonly string[]
  /** Folder with the `node` that runs this command: services have a short PATH. */
  readonly nodeFolder: string
  /** Variables besides PATH. */
  readonly env: Readonly<Record<string, string>>
  /** Absolute path of a file with a token for joining a swarm. */
  readonly tokenFile: string | undefined
}

/** A node whose event loop is blocked for this long is restarted. Seconds. */
const WATCHDOG_S = 60

/**
 * Limits for the system service. MemoryDenyWriteExecute= is missing because V8 compiles at run time, and AF_NETLINK
 * is allowed because it lists the network interfaces.
 */
const hardening = (name: string): readonly string[] => [
  'DynamicUser=yes',
  `StateDirectory=${name}`,
  'StateDirectoryMode=0700',
  'ProtectSystem=strict',
  'PrivateDevices=yes',
  'PrivateUsers=yes',
  'ProtectClock=yes',
  'ProtectControlGroups=yes',
  'ProtectHostname=yes',
  'ProtectKernelLogs=yes',
  'ProtectKernelModules=yes',
  'ProtectKernelTunables=yes',
  'ProtectProc=invisible',
  'RestrictAddressFamilies=AF_INET AF_INET6 AF_UNIX AF_NETLINK',
  'RestrictNamespaces=yes',
  'RestrictRealtime=yes',
  'RestrictSUIDSGID=yes',
  'LockPersonality=yes',
  'CapabilityBoundingSet=',
  'SystemCallArchitectures=native',
  'SystemCallFilter=@system-service',
  'SystemCallFilter=~@privileged @resources',
  'SystemCallErrorNumber=EPERM',
]

const variablesOf = ({ env, nodeFolder }: InstalledService): readonly (readonly [name: string, value: string])[] =>
  Object.entries({ PATH: `${nodeFolder}:${isMac() ? '/opt/homebrew/bin:' : ''}/usr/local/bin:/usr/bin:/bin`, ...env })

export function unitText(service: InstalledService): string {
  const { args, name, nodeFolder, program, scope, tokenFile } = service
  const isSystem = scope === 'system'
  const command = [unitWord(program), ...args.map((arg) => unitWord(arg).replaceAll('$', '$$$$'))].join(' ')
  return `${[
    WRITTEN,
    `# To change it, use a drop-in: ${unitCommand(service, 'systemctl', 'edit')}`,
    '[Unit]',
    'Description=mcp-swarm node',
    ...(isSystem ? ['Wants=network-online.target', 'After=network-online.target'] : []),
    'StartLimitIntervalSec=60',
    'StartLimitBurst=5',
    '',
    '[Service]',
    'Type=notify',
    // The notifications come from `systemd-notify`, a child process.
    'NotifyAccess=all',
    `WatchdogSec=${WATCHDOG_S}`,
    // Commands such as `sudo mcp-swarm restore` leave files of root there.
    ...(isSystem ? [`ExecStartPre=+chown --recursive --reference=%S/${name}/ %S/${name}/`] : []),
    `ExecStart=${command}`,
    ...variablesOf(service).map((variable) => `Environment=${unitWord(variable.join('='))}`),
    'Restart=on-failure',
    'RestartSec=2',
    `RestartPreventExitStatus=${FINAL_EXITS.join(' ')}`,
    'KillMode=mixed',
    // The first start of a new version may migrate a large store.
    'TimeoutStartSec=30min',
    'TimeoutStopSec=30',
    'UMask=0077',
    'NoNewPrivileges=yes',
    ...(tokenFile === undefined
      ? []
      : [
          `LoadCredential=mcp-swarm.token:${tokenFile.replaceAll('%', '%%')}`,
          `SetCredential=mcp-swarm.token:${NO_TOKEN}`,
        ]),
    ...(isSystem
      ? [`ProtectHome=${isInHome(program) || isInHome(nodeFolder) ? 'read-only' : 'yes'}`, ...hardening(name)]
      : []),
    '',
    '[Install]',
    `WantedBy=${isSystem ? 'multi-user.target' : 'default.target'}`,
  ].join('\n')}\n`
}

/** ProtectHome=yes would hide programs in these folders. */
const isInHome = (path: string): boolean => /^\/(?:home|root|run\/user)\//.test(path)

/* macOS launch agents, which belong to a user. */

const xmlEscaped = (text: string): string =>
  text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;')

export function plistText(service: InstalledService, log: string): string {
  const { args, name, program, tokenFile } = service
  // launchd has no credentials as systemd does, so the node reads the file itself.
  const token = tokenFile === undefined ? [] : ['--token-file', tokenFile]
  const text = (value: string): string => `<string>${xmlEscaped(value)}</string>`
  const variables = variablesOf(service).map(([key, value]) => `<key>${key}</key>${text(value)}`)
  // Without a ProcessType, launchd throttles the node, and hooks do not wait for it.
  return `<?xml version="1.0" encoding="UTF-8"?>
<!DOCTYPE plist PUBLIC "-//Apple//DTD PLIST 1.0//EN" "http://www.apple.com/DTDs/PropertyList-1.0.dtd">
<!-- Written by \`mcp-swarm service install\`. -->
<plist version="1.0">
<dict>
  <key>Label</key>${text(name)}
  <key>ProgramArguments</key>
  <array>
${[program, ...args, ...token].map((arg) => `    ${text(arg)}`).join('\n')}
  </array>
  <key>EnvironmentVariables</key>
  <dict>${variables.join('')}<key>${LAUNCHD_VARIABLE}</key>${text('1')}</dict>
  <key>RunAtLoad</key><true/>
  <key>KeepAlive</key>
  <dict><key>SuccessfulExit</key><false/></dict>
  <key>ProcessType</key>${text('Interactive')}
  <key>Umask</key><integer>63</integer>
  <key>StandardOutPath</key>${text(log)}
  <key>StandardErrorPath</key>${text(log)}
</dict>
</plist>
`
}

/** Runs systemctl or launchctl and returns its output. Throws when it fails. */
function control(program: string, ...args: readonly string[]): string {
  const { error, status, stderr, stdout } = spawnSync(program, args, { encoding: 'utf8' })
  if (status === 0) return stdout
  throw new SwarmError('SWARM_INTERNAL', `${[program, ...args].join(' ')} failed: ${error?.message ?? stderr.trim()}`)
}

/** Time for a service to stop, as in the systemd unit. Milliseconds. */
const UNLOAD_MS_MAX = 30_000
const POLL_MS = 100

/** Waits for the end of a service: `bootout` may return earlier, and `bootstrap` fails until then. */
async function untilUnloaded(name: string): Promise<void> {
  const until = performance.now() + UNLOAD_MS_MAX
  while (loadedAgent(name) !== undefined && performance.now() < until) await sleep(POLL_MS)
}

/** Stops a service, if it is loaded. */
const unload = (name: string): void => void spawnSync('launchctl', ['bootout', `${userDomain()}/${name}`])

/** Writes a unit or a property list. If that fails, the installed one stays. */
async function writeService(file: string, text: string): Promise<void> {
  try {
    mkdirSync(dirname(file), { recursive: true })
    await writeAtomically(checkFileToWrite(file), [text], statSync(file, { throwIfNoEntry: false })?.mode ?? 0o644)
  } catch (error) {
    throw new SwarmError(
      'SWARM_OUTPUT_FILE',
      `${file}: ${fileReason(error)}`,
      'Correct that, then run the command again.',
    )
  }
}

/** Writes the property list, replaces a running service, and returns the file. */
export async function installAgent(service: InstalledService, log: string): Promise<string> {
  const file = plistFile(service.name)
  const isInstalled = existsSync(file)
  await writeService(file, plistText(service, log))
  if (isInstalled) {
    unload(service.name)
    await untilUnloaded(service.name)
  }
  control('launchctl', 'bootstrap', userDomain(), file)
  return file
}

/** Stops the service and removes its file, which it returns. Throws SWARM_NOT_FOUND. */
export function removeAgent(name: string): string {
  const file = requireAgent(name)
  unload(name)
  rmSync(file)
  return file
}

export function agentState(name: string): {
  readonly file: string
  readonly active: string
  readonly pid: number | null
} {
  const file = requireAgent(name)
  const shown = loadedAgent(name) ?? ''
  const value = (key: string): string | undefined => new RegExp(`^\\s*${key} = (.*)$`, 'm').exec(shown)?.[1]
  const isRunning = value('state') === 'running'
  return { file, active: isRunning ? 'active' : 'inactive', pid: Number(value('pid')) || null }
}

function requireAgent(name: string): string {
  const file = plistFile(name)
  if (existsSync(file)) return file
  throw explainNotInstalled(file)
}

function explainNotInstalled(...files: readonly string[]): SwarmError {
  const names = files
    .flatMap((file) => listNames(dirname(file)))
    .flatMap((file) => /^mcp-swarm-(.+)\.(?:service|plist)$/.exec(file)?.[1] ?? [])
  return new SwarmError(
    'SWARM_NOT_FOUND',
    `no service is installed at ${files.join(' or ')}`,
    names.length > 0
      ? `Choose an installed one: --name ${names.join(', or --name ')}`
      : 'Install it: mcp-swarm service install',
  )
}

const unitNamed = (scope: ServiceScope, { name }: Common): UnitFile =>
  unitAt(scope, name === undefined ? undefined : validName(name))

/** Returns the service that `status` and `uninstall` refer to. Throws SWARM_NOT_FOUND. */
function findInstalledService(flags: Flags<'service'>): UnitFile {
  const scopes = (['user', 'system'] as const).filter((scope) => flags[scope] || (!flags.user && !flags.system))
  const unit = scopes.map((scope) => unitNamed(scope, flags)).find(({ file }) => existsSync(file))
  if (unit) return unit
  throw explainNotInstalled(...scopes.map((scope) => unitNamed(scope, flags).file))
}

const systemctl = (unit: Unit, ...args: readonly string[]): string => control('systemctl', ...inScope(unit, ...args))

/** Output of `systemctl is-system-running` when there is no systemd, or no session for this user. */
const ABSENT = new Set(['', 'offline', 'unknown'])

function requireSystemd(unit: Unit): void {
  const { scope } = unit
  const { stdout } = spawnSync('systemctl', inScope(unit, 'is-system-running'), { encoding: 'utf8' })
  if (!ABSENT.has((stdout ?? '').trim())) return
  const isRoot = process.getuid?.() === 0
  throw new SwarmError(
    'SWARM_NOT_FOUND',
    scope === 'user' ? 'systemd does not run for this user' : 'systemd does not run on this machine',
    `Use \`mcp-swarm start --detach\`${scope === 'user' && isRoot ? ', or --system for a system service' : ''}. To see the unit: mcp-swarm service install --print`,
  )
}

function requireRoot({ scope }: Unit, verb: string): void {
  if (scope === 'user' || process.getuid?.() === 0) return
  throw new SwarmError(
    'SWARM_FORBIDDEN',
    'only root can change system services',
    `Run: sudo ${findLauncher() ?? 'mcp-swarm'} service ${verb} --system`,
  )
}

export async function serviceInstall(flags: Flags<'service install'>): Promise<number> {
  const unit = unitNamed(flags.system ? 'system' : 'user', flags)
  if (process.platform === 'win32')
    throw new SwarmError('SWARM_NOT_FOUND', 'there is no service for Windows', 'Use `mcp-swarm start --detach`.')
  if (unit.scope === 'user' && !flags.print) refuseForeignFolder(stateOf(flags).root)
  const sources = await serviceSources(unit)
  if (cacheWarning(findLauncher() ?? ''))
    throw wrongUsage(
      'this program is in a cache that may be emptied, so a service cannot rely on it',
      'Install mcp-swarm as docs/install.md shows, and run the command again.',
    )
  if (isMac()) return installOnMac(unit, flags, sources)
  const text = unitText(planService(unit, flags))
  if (flags.print) return showUnit(text, flags)
  requireSystemd(unit)
  requireRoot(unit, 'install')
  refuseForeign(unit)
  const named = nodeName(flags, sources)
  if (unit.scope === 'user') refuseRunning(unit, flags, named)
  else for (const program of [findLauncher(), process.execPath]) refuseUnreadable(program ?? '/')
  // The service prints this warning too, but only to the journal.
  if (unit.scope === 'user' && named === undefined)
    warnOfOtherNames(stateOf(flags), findDefaultName(stateOf(flags)), unit)
  const earlier = readInstalledText(unit)
  await writeService(unit.file, text)
  systemctl(unit, 'daemon-reload')
  // The manager may lack this shell's XDG_CONFIG_HOME, or reach the same file through a link.
  const loaded = systemctl(unit, 'show', unit.name, '--property=FragmentPath', '--value').trim()
  systemctl(
    unit,
    'enable',
    existsSync(loaded) && realpathSync(loaded) === realpathSync(unit.file) ? loaded : unit.file,
  )
  // Also starts a stopped service, and applies a changed unit to a running one.
  await startService(unit, 'restart').catch(async (error: unknown) => {
    if (earlier !== '' && earlier !== text) await putBack(unit, earlier)
    throw error
  })
  const isUser = unit.scope === 'user'
  const name = flags.name === undefined ? '' : ` --name ${flags.name}`
  // sudo's PATH rarely includes mcp-swarm.
  const program = isUser ? 'mcp-swarm' : `sudo ${findLauncher()}`
  return show(flags, { schema: 1, unit: unit.name, scope: unit.scope, file: unit.file }, ({ file }) =>
    [
      `${paint('green', '✓')} wrote ${file}`,
      `${paint('green', '✓')} enabled and started ${unit.name}: it starts ${isUser ? 'when you log in' : 'at boot'}`,
      details([
        ['start at boot', isUser && 'loginctl enable-linger'],
        [
          'state',
          `${program} status${name}${isUser ? stateDirFlag(nodePaths(stateOf(flags), unit.name)) : ` --state-dir ${systemFolder(unit)}`}`,
        ],
        ['output', unitCommand(unit, 'journalctl', '-u')],
        ['undo', `${program} service uninstall${isUser ? '' : ' --system'}${name}`],
      ]),
    ].join('\n'),
  )
}

/** Installs an earlier unit again, which is the only record of its flags. */
async function putBack(unit: UnitFile, text: string): Promise<void> {
  await writeService(unit.file, text)
  systemctl(unit, 'daemon-reload')
  const result = await startService(unit, 'restart').then(
    () => 'runs again',
    () => 'does not start either',
  )
  warn(`the service keeps its earlier flags, and ${result}`)
}

/** Returns the name that the flags or settings give to the node of a service. Throws for invalid settings. */
const nodeName = ({ name }: Common, sources: readonly SettingsSource[]): string | undefined => {
  const { config } = loadConfig(sources)
  return name ?? config.name
}

/** Returns the settings that the service reads. Warns of others that a node started here would have. */
async function serviceSources({ scope }: Unit): Promise<readonly SettingsSource[]> {
  const sources = await readSources({}, process.env, process.cwd())
  const [seen, file] =
    scope === 'user' ? [['user', 'system'], userSettingsFile(process.env)] : [['system'], SYSTEM_SETTINGS]
  for (const { name, origin, settings } of sources)
    if (!seen.includes(origin) && Object.keys(settings).length > 0)
      warn(`the service does not read ${name}; its settings are in ${file}`)
  return sources.filter(({ origin }) => seen.includes(origin))
}

async function installOnMac(
  unit: UnitFile,
  flags: Flags<'service install'>,
  sources: readonly SettingsSource[],
): Promise<number> {
  requireUserOnMac(unit)
  const service = planService(unit, flags)
  const log = join(stateOf(flags).root, `${unit.name}.log`)
  if (flags.print) return showUnit(plistText(service, log), flags)
  refuseRunning(unit, flags, nodeName(flags, sources))
  makeDirectory(dirname(log))
  const logged = readText(log).length
  const file = await installAgent(service, log)
  await waitForAgent(unit, logged)
  const undo = `mcp-swarm service uninstall${flags.name === undefined ? '' : ` --name ${flags.name}`}`
  return show(
    flags,
    { schema: 1, unit: unit.name, scope: unit.scope, file },
    () =>
      `${paint('green', '✓')} wrote ${file}, and started ${unit.name}: it starts when you log in\n  undo  ${undo}`,
  )
}

function requireUserOnMac({ scope }: Unit): void {
  if (scope === 'user') return
  throw wrongUsage('on macOS a service belongs to a user', 'Leave out --system.')
}

function planService(unit: Unit, flags: Flags<'start'>): InstalledService {
  const { name, scope } = unit
  const program = findLauncher()
  if (program === undefined)
    throw new SwarmError('SWARM_NOT_FOUND', 'this installation has no bin/mcp-swarm', 'Install mcp-swarm again.')
  if (scope === 'system' && flags.stateDir !== undefined)
    throw wrongUsage(
      `a system service keeps its files in ${systemFolder(unit)}`,
      'Leave out --state-dir, or install a user service.',
    )
  // systemd passes the token as a credential, so the service needs no permission to read the file.
  const { tokenFile: file, ...settings } = flags
  const tokenFile = file === undefined ? undefined : resolve(expandHome(file))
  if (tokenFile !== undefined && !existsSync(tokenFile))
    throw new SwarmError('SWARM_BAD_TOKEN', `${tokenFile} does not exist`, 'Check the path given by --token-file.')
  const args = [
    'start',
    ...nameArgs(flags),
    // The user's other commands look there, whatever variables the service has.
    ...(scope === 'user' ? ['--state-dir', stateOf(flags).root] : []),
    ...startArgs(givenSettings(settings)),
  ]
  // Without libnss-systemd, a dynamic user has no home.
  const env = scope === 'user' ? settingsVariable() : { HOME: '/' }
  return { name, scope, program, args, env, nodeFolder: dirname(process.execPath), tokenFile }
}

function refuseForeign(unit: UnitFile): void {
  const { file } = unit
  if (!existsSync(file) || readInstalledText(unit) !== '') return
  throw new SwarmError(
    'SWARM_CONFLICT',
    `${file} exists, and this command did not write it`,
    `Change it with \`${unitCommand(unit, 'systemctl', 'edit')}\`, or move it away.`,
  )
}

/** Throws if a node of the same name runs outside the service, which could then not start. */
function refuseRunning(unit: Unit, flags: Common, named: string | undefined): void {
  const { holder, name, paths } = pickNode({ ...flags, name: named ?? findDefaultName(stateOf(flags)) })
  if (!holder || findUnit(holder.pid)?.name === unit.name) return
  throw new SwarmError(
    'SWARM_ALREADY_RUNNING',
    `"${name}" runs outside the service, as process ${holder.pid}`,
    `Stop it, then install the service: mcp-swarm stop ${nodeFlags({ name, paths })}`,
  )
}

/** Throws if the service's dynamic user could not run the program. */
function refuseUnreadable(program: string): void {
  for (let path = program; path !== '/'; path = dirname(path)) {
    if ((statSync(path).mode & 0o001) !== 0) continue
    throw new SwarmError(
      'SWARM_FORBIDDEN',
      `other users cannot read ${path}, so a system service cannot run ${program}`,
      'Install mcp-swarm and Node.js where all users can read them, as in /opt, or use a user service.',
    )
  }
}

export function serviceUninstall(flags: Flags<'service uninstall'>): number {
  if (isMac()) {
    const { name } = unitNamed('user', flags)
    const stay = `the node's files stay in ${findServiceFolder({ name, scope: 'user' })}`
    return show(
      flags,
      { schema: 1, unit: name, scope: 'user', removed: removeAgent(name) },
      ({ removed }) => `${paint('green', '✓')} stopped it and removed ${removed}; ${stay}`,
    )
  }
  const unit = findInstalledService(flags)
  requireSystemd(unit)
  requireRoot(unit, 'uninstall')
  refuseForeign(unit)
  const place = findServiceFolder(unit)
  // Not `disable --now`: systemd cannot stop a linked unit once it is disabled.
  systemctl(unit, 'stop', unit.name)
  systemctl(unit, 'disable', unit.name)
  rmSync(unit.file)
  systemctl(unit, 'daemon-reload')
  const { file: removed, name, scope } = unit
  return show(
    flags,
    { schema: 1, unit: name, scope, removed },
    () => `${paint('green', '✓')} stopped ${name} and removed ${removed}\n  the node's files stay in ${place}`,
  )
}

/** Exit code of `status` when the service is stopped, as for a node. */
const STOPPED = 3

export function serviceStatus(flags: Flags<'service status'>): number {
  if (isMac()) {
    const { name } = unitNamed('user', flags)
    const state = { schema: 1, unit: name, scope: 'user', ...agentState(name), enabled: true }
    show(flags, state, ({ active, file, pid }) => `${active}, process ${pid ?? 'none'}, ${file}`)
    return state.active === 'active' ? 0 : STOPPED
  }
  const unit = findInstalledService(flags)
  requireSystemd(unit)
  const shown = systemctl(unit, 'show', unit.name, '--property=ActiveState,SubState,UnitFileState,MainPID')
  const value = (key: string): string => new RegExp(`^${key}=(.*)$`, 'm').exec(shown)?.[1] ?? ''
  const isActive = value('ActiveState') === 'active'
  const state = {
    schema: 1,
    unit: unit.name,
    scope: unit.scope,
    file: unit.file,
    active: value('ActiveState'),
    enabled: value('UnitFileState') === 'enabled',
    pid: Number(value('MainPID')) || null,
  }
  const head = `${paint(isActive ? 'green' : 'red', '●')} ${paint('bold', unit.name)}`
  const rows: readonly PrintedDetail[] = [
    ['unit', unit.file],
    ['enabled', state.enabled ? `yes, starts ${unit.scope === 'user' ? 'at login' : 'at boot'}` : 'no'],
    ['process', state.pid === null ? 'none' : String(state.pid)],
    ['output', unitCommand(unit, 'journalctl', '-u')],
  ]
  show(flags, state, ({ active }) => `${head}  ${active} (${value('SubState')})\n${details(rows)}`)
  return isActive ? 0 : STOPPED
}

const showUnit = (text: string, flags: Flags<'service install'>): number =>
  show(flags, { schema: 1, text }, () => text.trimEnd())
