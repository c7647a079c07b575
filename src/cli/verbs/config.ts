import { existsSync, readFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { asSwarmError, decodeConsole, nearest, readJson, SwarmError } from '../../common/index.ts'
import { isProjectNode, nodeFlags, readReason, readText, stateDirFlag } from '../../common/files/index.ts'
import {
  checkSettings,
  COMMAND_LINE,
  type Config,
  FILE_SETTING,
  findUnreadFiles,
  leafKeys,
  loadConfig,
  type LoadedConfig,
  PROJECT_NODE_SOURCE,
  readSources,
  type Settings,
  SettingsFile,
  type ShownSetting,
  shownSettings,
  SYSTEM_SETTINGS,
  userSettingsFile,
} from '../../node/config/index.ts'
import { call, type Common, type LocalNode, pickNode, type Reply, serviceOf, stateOf } from '../client.ts'
import type { Flags } from '../commands.ts'
import { ageText, columns, plain, say, show, warn, withNext, wrongUsage } from '../print.ts'
import { editText, requireTerminal } from '../text-editor.ts'

/** Returns the settings that a node started in this folder would have. */
export async function configHere(given: Settings = {}, flags?: Common): Promise<LoadedConfig> {
  const sources = await readSources(given, process.env, process.cwd())
  return loadConfig(flags && isProjectNode(stateOf(flags).root) ? [...sources, PROJECT_NODE_SOURCE] : sources)
}

/** Like `pickNode`, but for a node that does not exist yet it uses the name in the settings, as `start` does. */
export async function findNodeToStart(flags: Common): Promise<LocalNode> {
  const node = pickNode(flags)
  if (node.holder || flags.name !== undefined || existsSync(node.paths.identity)) return node
  const name = (await configHere().catch(() => undefined))?.config.name
  return name === undefined ? node : pickNode({ ...flags, name })
}

const valueText = (value: unknown): string => plain(JSON.stringify(value))

export async function configList(flags: Flags<'config list'>): Promise<number> {
  if (!flags.swarm) {
    const settings = await ownSettings(flags)
    const rows = settings.map(({ from, key, value }) => [key, value === null ? '-' : valueText(value), plain(from)])
    const table = columns(['KEY', 'VALUE', 'FROM'], rows)
    return show(flags, { schema: 1, settings }, () => table, await pendingOf(settings, flags))
  }
  return show(flags, await call(flags, 'GET /v1/settings'), ({ settings }) =>
    settings.length === 0
      ? 'no setting of the swarm was changed from its default (see docs/leader.md)'
      : columns(
          ['KEY', 'VALUE', 'VERSION', 'SET'],
          settings.map(({ at, key, value, version }) => [plain(key), valueText(value), version, ageText(at)]),
        ),
  )
}

/** Returns the running node's settings, which may come from flags; if none runs, those of the next start. */
async function ownSettings(flags: Common): Promise<readonly ShownSetting[]> {
  const loaded = await configHere({ name: flags.name }, flags)
  const node = pickNode(flags)
  return node.holder ? runningSettings(node) : shownSettings(loaded)
}

/** Returns a note for each setting of a running node that the user's file has changed since the start. */
async function pendingOf(running: readonly ShownSetting[], flags: Common): Promise<readonly string[]> {
  const node = pickNode(flags)
  const file = node.holder && (await call(node, 'GET /v1/config/file').catch(() => undefined))
  return running.flatMap(({ from, key, value }) => {
    const next = file?.next.find((one) => one.key === key)
    const isOfFile = from === file?.path || (from === 'default' && next?.from === file?.path)
    // A restart keeps the name.
    return next && key !== 'name' && isOfFile && valueText(next.value) !== valueText(value)
      ? `${key} is ${valueText(next.value)} after the next restart`
      : []
  })
}

/** Returns the settings in use. */
export const runningSettings = async (node: LocalNode): Promise<readonly ShownSetting[]> =>
  (await call(node, 'GET /v1/config')).settings as readonly ShownSetting[]

/** Content of `started.json`. Secrets are hidden, as in `mcp-swarm config`. */
export interface SavedSettings {
  readonly pid: number
  readonly settings: readonly ShownSetting[]
  /** Value of MCP_SWARM_CONFIG. */
  readonly config?: string | undefined
  /** Result of `startOf`, so that a bridge need not load the settings. */
  readonly start?: { readonly args: readonly string[]; readonly env: Readonly<Record<string, string>> }
}

/** Returns the flags and variables of a running node without asking it. Undefined if it could not save them. */
export function readSavedSettings({ holder, paths }: LocalNode): SavedSettings | undefined {
  const saved = readJson(readText(paths.started)) as SavedSettings | undefined
  return saved?.pid === holder?.pid ? saved : undefined
}

export async function configGet(key: string, flags: Flags<'config get'>): Promise<number> {
  if (!flags.swarm) {
    const own = (await ownSettings(flags)).find((one) => one.key === key)
    if (!own) throw notANodeSetting(key)
    const text = `${valueText(own.value)}  (${plain(own.from)})`
    return show(flags, { schema: 1, ...own }, () => text, await pendingOf([own], flags))
  }
  const asked = { params: { key }, query: { local: flags.local } }
  const setting = await call(flags, 'GET /v1/settings/:key', asked).catch((error: unknown) => {
    const { code, next, why } = asSwarmError(error)
    if (code !== 'SWARM_NO_LEADER') throw error
    throw new SwarmError(code, why, `To read the value that this node last saw, add --local. ${next}`)
  })
  if (setting.version !== '0') return show(flags, setting, ({ value }) => valueText(value))
  const { SWARM_SETTINGS } = await import('../../swarm/leadership/index.ts')
  const known = Object.entries(SWARM_SETTINGS).find(([name]) => name === key)?.[1]
  show(flags, setting, () => `${key} is not set${known ? `; the default is ${valueText(known.fallback)}` : ''}`)
  return 4
}

const settingText = ({ key, value, version }: Reply<'PUT /v1/settings/:key'>): string =>
  version === '0'
    ? `${plain(key)} has its default again`
    : `${plain(key)} = ${valueText(value)}  (version ${version})`

/** Sets a setting. With `--swarm` the value is parsed as JSON, or else taken as a string. */
export async function configSet(key: string, text: string, flags: Flags<'config set'>): Promise<number> {
  if (!flags.swarm) return setOwn(key, text, flags)
  const json = readJson(text)
  const asked = { params: { key }, body: { value: json === undefined ? text : json }, expected: flags.ifVersion }
  return show(flags, await call(flags, 'PUT /v1/settings/:key', asked), settingText)
}

export async function configUnset(key: string, flags: Flags<'config unset'>): Promise<number> {
  if (!flags.swarm) return setOwn(key, undefined, flags)
  const asked = { params: { key }, expected: flags.ifVersion }
  return show(flags, await call(flags, 'DELETE /v1/settings/:key', asked), settingText)
}

/** Returns the user's settings file. Throws for a system service, which does not read it. */
function userFile(flags: Common): SettingsFile {
  if (flags.stateDir !== undefined && serviceOf(pickNode(flags))?.scope === 'system')
    throw wrongUsage(
      'a system service does not read your settings file',
      `Edit ${SYSTEM_SETTINGS}, which all users must be able to read, and restart the service.`,
    )
  return new SettingsFile(userSettingsFile(process.env))
}

/** Writes a setting of this node to the user's file. An undefined `text` removes the setting. */
async function setOwn(key: string, text: string | undefined, flags: Flags<'config set'>): Promise<number> {
  if (!leafKeys().includes(key)) throw notANodeSetting(key)
  if (flags.ifVersion !== undefined) warn('--if-version is ignored: only settings of the swarm have versions')
  const file = userFile(flags)
  // A node reads a relative path in the folder of its start, which for a service is another one.
  await file.set(key, text && FILE_SETTING.test(key) && existsSync(text) ? resolve(text) : text)
  const loaded = await configHere()
  const { from, value } = shownSettings(loaded).find((one) => one.key === key) as ShownSetting
  show(
    flags,
    { schema: 1, key, value, from, file: file.path },
    () => `${key} = ${valueText(value)}  (${plain(from)})`,
  )
  if (text !== undefined && from !== file.path && !flags.json)
    warn(`${from} sets it too, and takes precedence over ${file.path}`)
  const obstacle = await startObstacle(loaded.config, flags)
  if (!obstacle) return remindOfRestart(flags, [{ key, value }])
  warn(withNext(`A start would fail: ${obstacle.why}`, obstacle.next))
  return 0
}

type Changed = readonly Pick<ShownSetting, 'key' | 'value'>[]

/** Returns the settings to which the file gives another value than its text `before`, which may be invalid. */
async function changedIn({ path, text }: SettingsFile, before: string): Promise<Changed> {
  const shown = async (yaml: string) =>
    shownSettings(loadConfig([{ origin: 'user', name: path, settings: await checkSettings(path, yaml) }]))
  const old = await shown(before).catch(() => shown(''))
  return (await shown(text)).filter((one) => !old.some((other) => isDeepStrictEqual(one, other)))
}

/** Says how changes reach a running node, which reads its settings only at start. Returns the exit code. */
function remindOfRestart(flags: Common, changed: Changed): number {
  const node = pickNode(flags)
  const renamed = changed.find(({ key, value }) => key === 'name' && value !== null && value !== node.name)
  if (renamed && existsSync(node.paths.identity)) {
    const what = `this does not rename the node "${node.name}": the next start uses another node, without its private items`
    warn(
      withNext(
        what,
        `To rename it, see "A new name" in docs/machines.md. To keep this node: mcp-swarm config set name ${node.name}`,
      ),
    )
    return 0
  }
  const kept = (readSavedSettings(node)?.settings ?? []).filter(
    ({ from, key, value }) =>
      (from === COMMAND_LINE || from.startsWith('MCP_SWARM_')) &&
      changed.some((one) => one.key === key && valueText(one.value) !== valueText(value)),
  )
  for (const { from, key, value } of kept) {
    warn(`the node has ${key} = ${valueText(value)} from ${from}, and a restart keeps that`)
    const again = serviceOf(node) ? 'install the service again' : 'stop the node, and start it'
    say(`to apply the change, ${again} without that ${from === COMMAND_LINE ? 'flag' : 'variable'}`)
  }
  const which = flags.name === undefined ? stateDirFlag(node.paths) : ` ${nodeFlags(node)}`
  if (node.holder && kept.length === 0) say(`restart the node to apply it: mcp-swarm restart${which}`)
  return 0
}

export async function configValidate(file: string | undefined, flags: Common): Promise<number> {
  const sources =
    file === undefined
      ? await readSources({}, process.env, process.cwd())
      : [{ origin: 'user', name: file, settings: await checkSettings(file, readSettingsText(file)) } as const]
  const { config } = loadConfig(sources)
  if (config.token !== undefined) await checkToken(config)
  // A named file may be meant for another machine, which has the token file and the keys.
  const lacking = file === undefined ? await startObstacle(config, flags) : undefined
  const needsKey = file !== undefined && config.api.listen.length > 0
  return show(flags, { schema: 1, valid: true }, () => `${file ?? 'the configuration'} is valid`, [
    ...(file === undefined ? findUnreadFiles(process.env) : []),
    lacking && withNext(`A start would fail: ${lacking.why}`, lacking.next),
    needsKey && 'With api.listen a node starts only after an API key was created: mcp-swarm keys new --label NAME',
  ])
}

/**
 * Returns why this user could not start a node although the settings are valid: a bad token, file or address, or no API key for `api.listen`.
 * Callers only warn, because a service running as another user may have them.
 */
export async function startObstacle(config: Config, flags: Common): Promise<SwarmError | undefined> {
  const { adviser, api, embeddings, memory } = config
  // Loading the code of a node takes 0.3 s.
  const files = [config.tokenFile, memory.urlFile, embeddings.keyFile, adviser.keyFile]
  const toCheck = [config.token, ...files, ...api.listen, ...config.swarm.hosts, ...config.discovery.bootstrap]
  if (toCheck.every((one) => one === undefined)) return undefined
  const bad =
    (config.token ?? config.tokenFile) === undefined ? undefined : await checkToken(config).catch(asSwarmError)
  const { addressFaults, isTokenSpent, noLanKey, openKeyring, settingFileFaults } =
    await import('../../node/index.ts')
  if (bad && !isTokenSpent(config, stateOf(flags))) return bad
  const [fault] = [...settingFileFaults(config), ...(await addressFaults(config))]
  if (fault || config.api.listen.length === 0) return fault
  const { name, paths } = pickNode(config.name === undefined ? flags : { name: config.name, ...flags })
  return existsSync(paths.keys) && openKeyring(paths, { now: Date.now }).hasMade
    ? undefined
    : noLanKey(config, { name, paths })
}

async function checkToken(config: Config): Promise<void> {
  const { tokenOf } = await import('../../node/index.ts')
  try {
    tokenOf(config)
  } catch (error) {
    const { next, why } = asSwarmError(error)
    throw new SwarmError('SWARM_BAD_CONFIG', `${config.token === undefined ? 'tokenFile' : 'token'}: ${why}`, next)
  }
}

function readSettingsText(file: string): string {
  try {
    return decodeConsole(readFileSync(file))
  } catch (error) {
    throw new SwarmError(
      'SWARM_BAD_CONFIG',
      `${file} cannot be read: ${readReason(error)}`,
      'Check the path and its permissions.',
    )
  }
}

export async function configEdit(flags: Common): Promise<number> {
  requireTerminal('', 'Use `mcp-swarm config set KEY VALUE`.')
  const file = userFile(flags)
  const before = file.text
  const text = before || '# Settings of mcp-swarm: see docs/config.md\n'
  await editText({ name: 'config.yaml', text, send: (edited) => file.write(edited, before) })
  const changed = file.text !== before
  show(flags, { schema: 1, file: file.path, changed }, () => (changed ? `saved ${file.path}` : 'nothing was changed'))
  return changed ? remindOfRestart(flags, await changedIn(file, before)) : 0
}

/** Lists earlier versions. It shows no values, which may be secrets. */
export async function configHistory(flags: Common): Promise<number> {
  const file = userFile(flags)
  const versions = await file.history()
  return show(flags, { schema: 1, file: file.path, versions }, () =>
    versions.length === 0
      ? `${file.path} has no earlier version`
      : columns(
          ['NUMBER', 'REPLACED', 'AT', 'BY A CHANGE OF'],
          versions.map(({ at, changed }, index) => [
            String(index + 1),
            ageText(at),
            at,
            changed === null ? '(unreadable)' : plain(changed.join(', ')) || '(comments or layout)',
          ]),
        ),
  )
}

/** Restores an earlier version; 1 is the one before the current version. */
export async function configRollback(number: number | undefined, flags: Common): Promise<number> {
  const file = userFile(flags)
  const version = file.versions[(number ?? 1) - 1]
  if (!version)
    throw new SwarmError('SWARM_NOT_FOUND', 'there is no such earlier version', 'See `mcp-swarm config history`.')
  const before = file.text
  await file.write(readFileSync(version.file, 'utf8'))
  const restored = { schema: 1, file: file.path, restored: version.at }
  show(flags, restored, () => `restored ${file.path} as it was before ${version.at}`)
  return remindOfRestart(flags, await changedIn(file, before))
}

const notANodeSetting = (key: string): SwarmError => {
  const close = nearest(key, leafKeys())
  return wrongUsage(
    `${plain(key)} is not a setting of a node${close ? `; did you mean ${close}?` : ''}`,
    'Add --swarm for a setting of the whole swarm; see `mcp-swarm config list` and docs/config.md.',
  )
}
