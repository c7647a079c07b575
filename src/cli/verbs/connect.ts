import { existsSync } from 'node:fs'
import { join } from 'node:path'
import {
  carryOut,
  type Client,
  type ClientPlace,
  CLIENTS,
  clientsNamed,
  Connections,
  hasHooks,
  hasOtherOwner,
  type HookCommand,
  hookOnWindows,
  isChanged,
  isConnected,
  isInstalled,
  placeHere,
  planConnect,
  PORTABLE,
  type SelfTestResult,
  type ServerEntry,
  type SettingsChange,
  tryServer,
} from '../../agents/connect/index.ts'
import { asSwarmError, HOOK_MEDIA_TYPE, shellWord, SwarmError } from '../../common/index.ts'
import { findStateHome, lockFile } from '../../common/files/index.ts'
import { type Common, listKnownNodes, nameArgs, pickNode, runsElsewhere, stateOf } from '../client.ts'
import type { Flags } from '../commands.ts'
import { offerFirstLook } from '../first-look.ts'
import { cacheWarning, findLauncher, findProgram, ownCommand, settingsVariable } from '../launcher.ts'
import { diffLines } from '../line-diff.ts'
import { whileWaiting } from '../progress.ts'
import { details, joinLines, out, outJson, paint, plain, printError, say, show, table, warn } from '../print.ts'

/**
 * Returns the hook command. It uses curl if possible: Node.js starts 70 ms slower, and the agent waits for the hook. But
 * only `mcp-swarm hook` can wait for a node that is starting, or find the node of a project while this one is stopped.
 */
function hookHere(launcher: string, flags: Common): HookCommand {
  const { name, paths } = pickNode(flags)
  // Ubuntu's snap of curl may not open hidden folders, such as the one with the socket.
  const hasCurl = findProgram('curl')?.endsWith('/snap/bin/curl') === false
  // The socket belongs to one machine, and the settings in a shared home directory to all.
  const usesCurl = hasCurl && !listKnownNodes(stateOf(flags)).some(runsElsewhere)
  // -q: without the user's .curlrc, which may add to the output.
  const socket = shellWord(paths.socket)
  // The node removes the secrets among the agent's variables from the event. As arguments, other users could read them.
  const curl = `{ env -0; cat; } | curl -q -sf -m 0.3 --unix-socket ${socket} -H 'content-type: ${HOOK_MEDIA_TYPE}' --data-binary @-`
  // Like the socket, these flags select the node whatever variables the agent has.
  const node = ['--state-dir', stateOf(flags).root, ...nameArgs(usesCurl ? { name } : flags)]
  const command: HookCommand = (form) => {
    const own = [launcher, 'hook', ...(form === undefined ? [] : ['--client', form]), ...node]
      .map(shellWord)
      .join(' ')
    const url = form === undefined ? 'http://localhost/v1/hooks' : `'http://localhost/v1/hooks?client=${form}'`
    // The agent may lack curl, as in a container that mounts the settings.
    return usesCurl
      ? `test -e ${shellWord(paths.starting)} || ! test -S ${socket} || ! command -v curl >/dev/null && ${own} || ${curl} ${url}`
      : own
  }
  // Agents show an error at each command if a hook fails, as it does when the program is gone.
  return (form) => `${command(form)} || true`
}

/** Returns the absolute command of the server. Clients may have another PATH, and do not pass on the user's variables. */
function serverHere(flags: Flags<'connect'>): ServerEntry {
  const launcher = findLauncher()
  const isDefaultStateDir = stateOf(flags).root === stateOf({}).root && !process.env['MCP_SWARM_STATE_DIR']
  const name = process.env['MCP_SWARM_NAME']
  const env = {
    ...(isDefaultStateDir ? {} : { MCP_SWARM_STATE_DIR: stateOf(flags).root }),
    ...(process.env['XDG_STATE_HOME'] && isDefaultStateDir ? { XDG_STATE_HOME: findStateHome(process.env) } : {}),
    ...settingsVariable(),
    ...(name ? { MCP_SWARM_NAME: name } : {}),
  }
  const args = ['mcp', ...nameArgs(flags)]
  if (launcher !== undefined)
    return { command: launcher, args, env, hook: flags.hooks ? hookHere(launcher, flags) : undefined }
  const [command, ...start] = ownCommand()
  const hasHook = flags.hooks && process.platform === 'win32'
  const hook = hookOnWindows([command, ...start], ['--state-dir', stateOf(flags).root, ...nameArgs(flags)])
  return { command, args: [...start, ...args], env, hook: hasHook ? hook : undefined }
}

/** Locks the record of written files. `disconnect` would leave a file whose record another command overwrote. */
const lockRecord = (flags: Common): Promise<Disposable | undefined> =>
  lockFile(join(stateOf(flags).root, 'connections'))

/** Lists a change, unless it repeats one that an agent has undone. */
function addOnce(done: SettingsChange[], change: SettingsChange): void {
  if (!done.some(({ client, file }) => client === change.client && file === change.file)) done.push(change)
}

export async function connect(names: readonly string[], flags: Flags<'connect'>): Promise<number> {
  const place = placeHere()
  const found = CLIENTS.filter((client) => isInstalled(client, place))
  if (names.length === 0 && !flags.all) return listFound(found, place, flags)
  const clients = [...new Set([...clientsNamed(names), ...(flags.all ? found : [])])]
  if (clients.length === 0)
    throw new SwarmError('SWARM_NOT_FOUND', 'no agent was found on this machine', 'Name one: mcp-swarm connect codex')
  const own = serverHere(flags)
  const server = flags.scope === 'user' ? own : { ...PORTABLE, hook: flags.hooks ? PORTABLE.hook : undefined }
  using lock = new DisposableStack()
  if (!flags.dryRun) lock.use(await lockRecord(flags))
  const connections = new Connections(stateOf(flags).root)
  const done: SettingsChange[] = []
  let exit = 0
  const write = (change: SettingsChange): void => {
    if (change.error) return void (exit = printError(change.error, flags.verbose))
    if (!flags.dryRun) connections.apply(change)
    addOnce(done, change)
  }
  for (const client of clients) {
    try {
      // A file that several clients read is changed once.
      const plan = (): readonly SettingsChange[] => planConnect(client, flags.scope, place, server)
      if (flags.dryRun) plan().forEach(write)
      else await carryOut(plan, write)
    } catch (error) {
      exit = printError(error, flags.verbose)
    }
  }
  lock.dispose()
  const tried =
    flags.dryRun || !flags.test || done.length === 0
      ? undefined
      : await whileWaiting('starting the server', tryServer(own, place.project)).catch(
          (error: unknown) => error as Error,
        )
  if (tried instanceof Error) exit = asSwarmError(tried).exit
  if (flags.json)
    outJson({
      schema: 1,
      changes: done.map(changeView),
      ...(tried instanceof Error ? { error: tried.message } : tried ? { test: tried } : {}),
    })
  else report(done, tried, connections, { ...flags, hooks: server.hook !== undefined })
  const cached = cacheWarning(server.command)
  if (cached) warn(cached)
  if (flags.scope === 'project' && findProgram('mcp-swarm') === undefined)
    warn('these files do nothing until `mcp-swarm` is on the PATH; for this machine alone, omit --scope project')
  const hooked = flags.hooks ? [] : clients.filter((client) => hasHooks(client, flags.scope, place))
  if (hooked.length > 0)
    say(
      `Hooks that were installed earlier stay. To remove them, first run: mcp-swarm disconnect ${hooked.map(({ id }) => id).join(' ')}`,
    )
  if (tried && exit === 0 && !flags.json && done.some(isChanged)) await offerFirstLook(flags)
  return exit
}

function listFound(found: readonly Client[], place: ClientPlace, flags: Flags<'connect'>): number {
  const connected = found.filter((client) => isConnected(client, place))
  const ids = (clients: readonly Client[]): readonly string[] => clients.map(({ id }) => id)
  const names = (clients: readonly Client[]): string => clients.map(({ id, title }) => `${title} (${id})`).join(', ')
  const all = `mcp-swarm connect --all${flags.scope === 'project' ? ' --scope project' : ''}${flags.hooks ? '' : ' --no-hooks'}`
  const isDone = connected.length === found.length
  return show(flags, { schema: 1, found: ids(found), connected: ids(connected) }, () =>
    found.length === 0
      ? joinLines(
          'no agent was found on this machine',
          `  these can be connected by name: ${ids(CLIENTS).join(', ')}`,
        )
      : joinLines(
          `found: ${names(found)}`,
          `connected: ${names(connected) || 'none'}`,
          details([
            [all, !isDone && 'connect them'],
            [`${all} --dry-run`, !isDone && 'show what would be written'],
            ['mcp-swarm doctor', connected.length > 0 && 'check the connected ones'],
          ]),
        ),
  )
}

const titleOf = (id: string): string => CLIENTS.find((client) => client.id === id)?.title ?? id

const changeView = (change: SettingsChange): object => ({
  client: change.client,
  file: change.file,
  changed: isChanged(change),
})

function report(
  changes: readonly SettingsChange[],
  tried: SelfTestResult | Error | undefined,
  connections: Connections,
  { dryRun, hooks, scope }: Flags<'connect'>,
): void {
  if (dryRun) {
    // Several agents may read one file.
    for (const change of new Map(changes.filter(isChanged).map((one) => [one.file, one])).values())
      out(diffText(change))
    if (!changes.some(isChanged)) out('nothing would change')
    return
  }
  if (changes.length === 0) return
  out(table(changes.map((one) => [titleOf(one.client), isChanged(one) ? 'written' : 'unchanged', one.file])))
  if (tried instanceof Error) {
    say(`${paint('red', 'error', process.stderr)}: the server does not answer: ${plain(tried.message)}`)
    say('  next: mcp-swarm doctor')
  } else if (tried) {
    out(
      `tested: the server answers after ${tried.startMs} ms, with ${tried.tools.length} tools. Its answer to an error:`,
    )
    for (const line of plain(tried.answer).split('\n').slice(0, 4)) out(`  ${line}`)
    if (tried.hook !== '') out(`after a failed command the agent sees:\n  ${plain(tried.hook).split('\n')[0]}`)
  }
  for (const next of new Set(changes.map((one) => one.next))) if (next) out(next)
  for (const { afterHooks, id } of hooks ? CLIENTS : [])
    if (afterHooks && changes.some((one) => one.client === id && isChanged(one))) out(afterHooks)
  if (scope === 'project' && changes.some(isChanged))
    out('Commit these files: they work for everyone who has mcp-swarm, and do nothing for others.')
  if (changes.some(isChanged)) out(`Restart agents that are running. ${undoText(changes, connections)}`)
}

/** Returns how to disconnect the agents that were changed. `disconnect` cleans all files of an agent, in any project. */
function undoText(changes: readonly SettingsChange[], connections: Connections): string {
  const clients = clientsNamed([...new Set(changes.filter(isChanged).map(({ client }) => client))])
  const isEarlier = (file: string): boolean => !changes.some((one) => one.file === file)
  const more = clients.some((client) => connections.filesOf(client).some(isEarlier))
  const ids = clients.map(({ id }) => id).join(' ')
  return `To undo${more ? ' this and earlier connections' : ''}: mcp-swarm disconnect ${ids}`
}

const diffText = ({ after = '', before = '', file }: SettingsChange): string =>
  joinLines(
    paint('bold', file),
    ...diffLines(before, after).map(({ is, text }) =>
      is === 'new' ? paint('green', `+ ${plain(text)}`) : is === 'gone' && paint('red', `- ${plain(text)}`),
    ),
  )

export async function disconnect(names: readonly string[], flags: Flags<'disconnect'>): Promise<number> {
  using _lock = existsSync(stateOf(flags).root) ? await lockRecord(flags) : undefined
  const place = placeHere()
  const connections = new Connections(stateOf(flags).root)
  const clients = clientsNamed(names.length > 0 ? names : connections.clients)
  const done: SettingsChange[] = []
  let exit = 0
  const write = (change: SettingsChange): void => {
    connections.release(change, flags.dryRun === true)
    addOnce(done, change)
  }
  for (const client of clients) {
    try {
      const recorded = connections.snapshot()
      const plan = (): readonly SettingsChange[] => recorded.disconnecting(client, place)
      if (flags.dryRun) plan().forEach(write)
      else await carryOut(plan, write)
    } catch (error) {
      exit = printError(error, flags.verbose)
    }
  }
  if (exit !== 0 && done.length === 0 && !flags.json) return exit
  if (done.length > 0 && !flags.dryRun) connections.save()
  show(flags, { schema: 1, changes: done.map(changeView) }, () => {
    if (done.length === 0) return names.length > 0 ? 'no agent is connected' : unrecordedText(place)
    if (flags.dryRun) return joinLines(...done.filter(isChanged).map(diffText))
    return table(
      done.map((one) => [
        titleOf(one.client),
        !isChanged(one) ? 'unchanged' : one.after === undefined ? 'deleted' : 'cleaned',
        one.file,
      ]),
    )
  })
  return exit
}

/** Names the agents that have an entry of which no state directory has a record. */
function unrecordedText(place: ClientPlace): string {
  const ids = CLIENTS.filter(
    (client) =>
      client.programs.length > 0 &&
      isConnected(client, { ...place, project: place.home }) &&
      !hasOtherOwner(client, place),
  ).map(({ id }) => id)
  return ids.length === 0
    ? 'no agent is connected'
    : `no agent was connected with this state directory; to remove other entries: mcp-swarm disconnect ${ids.join(' ')}`
}
