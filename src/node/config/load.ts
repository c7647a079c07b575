import { existsSync, readFileSync, realpathSync, statSync } from 'node:fs'
import { devNull, homedir } from 'node:os'
import { basename, dirname, join } from 'node:path'
import { decodeText, isObject, issueText, nearest, SwarmError, withUrlHost } from '../../common/index.ts'
import { expandHome, listNames } from '../../common/files/index.ts'
import { projectFileError, readSettingsIn } from '../../repository/index.ts'
import { Config } from './schema.ts'

/** Sources of a value; the first one that sets it wins. */
export type SettingOrigin = 'flag' | 'environment' | 'project' | 'user' | 'system' | 'default'

/** Settings as nested plain objects, not validated yet. */
export type Settings = { readonly [key: string]: unknown }

export interface SettingsSource {
  readonly origin: SettingOrigin
  /** Name for error messages: the file, `the command line`, the variable. */
  readonly name: string
  readonly settings: Settings
  /** The fault of a project's file. It is thrown only if the source is used. */
  readonly fault?: string | undefined
}

export interface LoadedConfig {
  readonly config: Readonly<Config>
  /** The origin of each setting that is not a default: `discovery.mdns` → `user`. */
  readonly origins: ReadonlyMap<string, string>
}

/** One setting as shown to a person. */
export interface ShownSetting {
  readonly key: string
  /** `(set)` for a secret, null without a value. */
  readonly value: unknown
  /** The command line, a variable, a file, or `default`. */
  readonly from: string
  readonly meaning: string
}

/** Keys of the settings that name a file. */
export const FILE_SETTING = /(?:File|tlsCert|tlsKey)$/
/** Replaces a secret that was given as a file setting, because messages and logs print those. */
export const HIDDEN_PATH = '(hidden: it looks like a secret, not a path)'
/** An address, a password, a token, a PEM block or a long word with a digit, in a text that does not begin like a path. */
const SECRET_LIKE = /^(?![.~]*[/\\]|[a-z]:[/\\]).*(?::\/\/|password=|mcpst?_|-----BEGIN|(?=[\w+-]*\d)[\w+-]{20})/i
const findPath = (text: string): string =>
  SECRET_LIKE.test(text) && !existsSync(text) ? HIDDEN_PATH : expandHome(text)
const SECRETS: ReadonlySet<string> = new Set(['token', 'embeddings.key', 'adviser.key'])

/** Returns every setting with its value and origin, without secrets. */
export function shownSettings({ config, origins }: LoadedConfig): readonly ShownSetting[] {
  return [...LEAVES].map(([key, { description: meaning = '' }]) => {
    const [group = '', leaf] = key.split('.')
    const at = (config as Settings)[group]
    const value = leaf === undefined ? at : (at as Settings)[leaf]
    const isHidden = SECRETS.has(key) && value !== undefined
    const shown = key === 'memory.url' ? withoutPassword(String(value)) : (value ?? null)
    return { key, value: isHidden ? '(set)' : shown, from: origins.get(key) ?? 'default', meaning }
  })
}

/** Removes the password from the address of a database. */
function withoutPassword(text: string): string {
  const url = URL.parse(withUrlHost(text))
  if (!url) return text
  // An unencoded # / or ? in a password ends the host, so the parser does not find the password.
  if (/^[^=]*@|@.*\//.test(url.pathname + url.search + url.hash)) return '(set)'
  if (url.password !== '') url.password = '(set)'
  for (const name of url.searchParams.keys()) if (/password/i.test(name)) url.searchParams.set(name, '(set)')
  return url.password === '' && url.search === '' ? text : url.href.replaceAll('%28set%29', '(set)')
}

/** The origin of flags in `ShownSetting`. */
export const COMMAND_LINE = 'the command line'
/** The origin of a value that a user has just typed, in `config set` or the dashboard. Errors do not name it. */
export const TYPED = 'the new value'

/** Variable that marks a node of `mcp-swarm dev`, with any value. A restart keeps it, like all that set something. */
export const DEV_VARIABLE = 'MCP_SWARM_DEV_NODE'
/** Settings of such nodes. They find each other through the state directory, and send no join requests. */
const DEV_SOURCE: SettingsSource = {
  origin: 'environment',
  name: DEV_VARIABLE,
  settings: { discovery: { beacon: false, mdns: false }, swarm: { hosts: ['127.0.0.1'] } },
}

/** Returns whether such nodes ignore a setting: they cannot share a port, nor use the user's swarm or database. */
function isIgnoredInDev(key: string, source: SettingsSource): boolean {
  if (source.origin === 'flag' || source === DEV_SOURCE) return false
  if (key.startsWith('memory.url')) return source.origin !== 'environment'
  return /^(?:token|admission|api\.(?:port|listen)|swarm\.|discovery\.)/.test(key)
}

/** Marks the sources of a node that a project file names. */
export const PROJECT_NODE_SOURCE: SettingsSource = { origin: 'default', name: 'default', settings: {} }

/** Returns whether a setting in a file is meant for the user's own node: its ports, its swarm, or that swarm's database. */
const isOfOwnSwarm = (key: string, { origin }: SettingsSource): boolean =>
  (origin === 'user' || origin === 'system') &&
  /^(?:token|admission|api\.(?:port|listen)|swarm\.(?:port|wsPort)|discovery\.bootstrap|memory\.url)/.test(key)

/**
 * Merges the sources, strongest first, validates the result, and freezes it. Throws SWARM_BAD_CONFIG, or SWARM_USAGE
 * for a flag.
 */
export function loadConfig(sources: readonly SettingsSource[]): LoadedConfig {
  const merged: Record<string, unknown> = {}
  const origins = new Map<string, string>()
  const fault = sources.find((source) => source.fault)?.fault
  if (fault) throw projectFileError(fault)
  for (const source of sources)
    for (const [key, given] of leavesIn(source)) {
      if (sources.includes(PROJECT_NODE_SOURCE) && isOfOwnSwarm(key, source)) continue
      if (origins.has(key) || (sources.includes(DEV_SOURCE) && isIgnoredInDev(key, source))) continue
      const value = FILE_SETTING.test(key) && typeof given === 'string' ? findPath(given) : given
      origins.set(key, source.name)
      putSetting(merged, key, value)
    }
  const parsed = Config.safeParse(merged)
  if (!parsed.success) {
    const issue = parsed.error.issues[0]
    const key = issue?.path.join('.') ?? ''
    // The path of a list entry is longer than the key that set the list.
    const setBy = [...origins].find(([set]) => `${key}.`.startsWith(`${set}.`))?.[1]
    throw new SwarmError(
      setBy === COMMAND_LINE || setBy === TYPED ? 'SWARM_USAGE' : 'SWARM_BAD_CONFIG',
      setBy === undefined || setBy === TYPED ? issueText(issue) : `${issueText(issue)} (set by ${setBy})`,
      'See docs/config.md for all settings and their limits.',
    )
  }
  return { config: deepFreeze(parsed.data), origins }
}

/** The settings file of the machine. */
export const SYSTEM_SETTINGS = '/etc/mcp-swarm/config.yaml'
/** The credential that systemd passes instead of a token whose file was deleted. */
export const NO_TOKEN = 'none'

/** Returns the path of the user's settings file, which may not exist. */
export const userSettingsFile = (env: NodeJS.ProcessEnv): string =>
  expandHome(env['MCP_SWARM_CONFIG'] ?? '') ||
  join(env['XDG_CONFIG_HOME'] || join(homedir(), '.config'), 'mcp-swarm', 'config.yaml')

/** Returns the settings files, strongest first, with the environment's variables above them. */
export async function readSources(
  flags: Settings,
  env: NodeJS.ProcessEnv,
  cwd: string,
): Promise<readonly SettingsSource[]> {
  const named = env['MCP_SWARM_CONFIG']
  const folder = env['CONFIGURATION_DIRECTORY']
  const files: [SettingOrigin, string][] = [
    ['user', userSettingsFile(env)],
    ['system', folder ? join(folder, 'config.yaml') : SYSTEM_SETTINGS],
  ]
  if (named && !existsSync(userSettingsFile(env)))
    throw new SwarmError(
      'SWARM_BAD_CONFIG',
      `MCP_SWARM_CONFIG names ${named}, which does not exist`,
      'Create the file, or unset the variable.',
    )
  const sources: SettingsSource[] = [{ origin: 'flag', name: COMMAND_LINE, settings: flags }, ...fromEnvironment(env)]
  if (env[DEV_VARIABLE]) sources.push(DEV_SOURCE)
  sources.push(...readProjectSource(cwd))
  for (const [origin, file] of files)
    if (existsSync(file)) sources.push({ origin, name: file, settings: await parseYaml(file, readSettings(file)) })
  return sources
}

/** Settings that only narrow what leaves a project, and are no settings of a node that starts there. */
const NARROWING_KEYS: ReadonlySet<string> = new Set(['questions', 'share.visibility'])

/** Returns the project file of a folder as a source; none without a file. */
function readProjectSource(folder: string): readonly SettingsSource[] {
  const file = readSettingsIn(folder)
  if (!file) return []
  const settings: Record<string, unknown> = {}
  for (const [key, { value }] of file.entries) if (!NARROWING_KEYS.has(key)) putSetting(settings, key, value)
  return [{ origin: 'project', name: file.path, settings, fault: file.fault }]
}

function putSetting(settings: Record<string, unknown>, key: string, value: unknown): void {
  const [group = '', leaf] = key.split('.')
  settings[group] = leaf === undefined ? value : { ...(settings[group] as Settings), [leaf]: value }
}

/** Returns the text of a settings file, in any encoding that editors save. Throws SWARM_BAD_CONFIG. */
export function readSettings(file: string): string {
  let bytes: Buffer
  try {
    // A device may never end. A pipe is the user's choice: `<(…)`.
    if (statSync(file).isCharacterDevice() && realpathSync(file) !== devNull)
      throw Object.assign(new Error(), { code: 'a device' })
    bytes = readFileSync(file)
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException
    const why = code === 'EISDIR' ? 'is a folder' : `cannot be read (${code})`
    throw new SwarmError('SWARM_BAD_CONFIG', `${file} ${why}`, 'Use a file that you can read.')
  }
  const decoded = decodeText(bytes)
  if (!decoded.ok)
    throw new SwarmError('SWARM_BAD_CONFIG', `${file} is not UTF-8 (line ${decoded.line})`, 'Save it as UTF-8.')
  return decoded.text
}

/** Parses the text of a settings file. Throws SWARM_BAD_CONFIG. */
export async function parseYaml(file: string, text: string): Promise<Settings> {
  // In the bundle a CommonJS module has only a default export.
  const { default: yaml } = await import('yaml')
  let settings: unknown
  try {
    settings = yaml.parse(text, { logLevel: 'error' })
  } catch (error) {
    const [why = ''] = (error as Error).message.replace('; please use YAML.parseAllDocuments()', '').split('\n')
    throw new SwarmError(
      'SWARM_BAD_CONFIG',
      `${file}: ${why.replace(/:$/, '')}`,
      'Correct the YAML, or move the file away.',
    )
  }
  if (settings === null || settings === undefined) return {}
  if (isObject(settings)) return settings
  throw new SwarmError('SWARM_BAD_CONFIG', `${file} does not contain settings`, 'See config/example.yaml.')
}

/** `MCP_SWARM_DISCOVERY_MDNS=false` sets discovery.mdns. */
const fromEnvironment = (env: NodeJS.ProcessEnv): readonly SettingsSource[] =>
  leafKeys().flatMap((key) => {
    const name = variableOf(key)
    const text = env[name]
    return text ? [{ origin: 'environment' as const, name, settings: settingOf(key, readValue(key, text)) }] : []
  })

const PREFIX = 'MCP_SWARM_'
/** Variables that are not settings. */
const OTHER_VARIABLES = ['MCP_SWARM_CONFIG', 'MCP_SWARM_STATE_DIR', DEV_VARIABLE]

const variableOf = (key: string): string =>
  `${PREFIX}${key
    .replaceAll(/([A-Z])/g, '_$1')
    .replaceAll('.', '_')
    .toUpperCase()}`

/**
 * Returns warnings for variables that are probably misspelt settings. They are not errors, because others may use this
 * prefix: Kubernetes does for a service named mcp-swarm.
 */
export function misspelt(env: NodeJS.ProcessEnv): readonly string[] {
  const known = [...leafKeys().map(variableOf), ...OTHER_VARIABLES]
  const ends = known.map((name) => name.slice(PREFIX.length))
  return Object.keys(env).flatMap((name) => {
    if (!name.startsWith(PREFIX) || known.includes(name)) return []
    const close = nearest(name.slice(PREFIX.length), ends)
    return close === undefined ? [] : [`there is no setting ${name}; did you mean ${PREFIX}${close}?`]
  })
}

/** Returns warnings for a settings file that is meant to be read, but is not. The node would share by its defaults. */
export const findUnreadFiles = (env: NodeJS.ProcessEnv): readonly string[] =>
  [userSettingsFile(env), SYSTEM_SETTINGS].flatMap((file) => {
    if (existsSync(file)) return []
    const near = file.replace(/\.yaml$/, '.yml')
    if (existsSync(near)) return `${near} is not read; rename it to ${basename(file)}`
    const isLink = listNames(dirname(file)).includes(basename(file))
    return isLink ? `${file} is not read: it is a link to a missing file` : []
  })

/** Returns a settings object with one setting. */
export function settingOf(key: string, value: unknown): Settings {
  const [group = '', leaf] = key.split('.')
  return { [group]: leaf === undefined ? value : { [leaf]: value } }
}

/** The parts of a zod schema that describe a setting. */
interface Described {
  readonly description?: string
  readonly def: { readonly type: string; readonly innerType?: Described }
  readonly shape?: Readonly<Record<string, Described>>
}

/** Unwraps optional and default schemas. */
const valueIn = (schema: Described): Described => (schema.def.innerType ? valueIn(schema.def.innerType) : schema)

/** Every setting by its dotted name. */
const LEAVES: ReadonlyMap<string, Described> = new Map(
  Object.entries<Described>(Config.shape).flatMap(([key, schema]) => {
    const { shape } = valueIn(schema)
    return shape
      ? Object.entries(shape).map(([leaf, one]) => [`${key}.${leaf}`, one] as const)
      : [[key, schema] as const]
  }),
)
const GROUPS: ReadonlySet<string> = new Set(Object.keys(Config.shape).filter((key) => !LEAVES.has(key)))

export const leafKeys = (): readonly string[] => [...LEAVES.keys()]

/**
 * Converts the text of a variable or argument to a setting's type. Other text is returned unchanged, so that validation
 * reports it.
 */
export function readValue(key: string, text: string): unknown {
  const schema = LEAVES.get(key)
  const type = schema && valueIn(schema).def.type
  if (type === 'array') return text.split(',').map((part) => part.trim())
  if (type === 'boolean' && /^(?:true|false)$/.test(text)) return text === 'true'
  return type === 'number' && /^\d+$/.test(text) ? Number(text) : text
}

/** Returns a source's settings by their dotted names. Throws SWARM_BAD_CONFIG for an unknown key. */
function leavesIn({ name, origin, settings }: SettingsSource): readonly (readonly [key: string, value: unknown])[] {
  const wrong = (why: string, next: string): SwarmError => new SwarmError('SWARM_BAD_CONFIG', `${name}: ${why}`, next)
  const leaves = Object.entries(settings).flatMap(([key, value]) =>
    GROUPS.has(key) && isObject(value)
      ? Object.entries(value).map(([leaf, one]) => [`${key}.${leaf}`, one] as const)
      : [[key, value] as const],
  )
  for (const [key, value] of leaves) {
    const [group, leaf] = key.split('.')
    if (LEAVES.has(key) && leaf !== undefined && key in settings && origin !== 'flag')
      throw wrong(
        `\`${key}\` must be written in two levels`,
        `Write \`${group}:\` and below it, indented, \`${leaf}: ${JSON.stringify(value)}\`.`,
      )
    if (LEAVES.has(key) || (GROUPS.has(key) && (value ?? null) === null)) continue
    if (GROUPS.has(key))
      throw wrong(
        `\`${key}\` is a group of settings`,
        `Set ${leafKeys()
          .filter((one) => one.startsWith(`${key}.`))
          .join(', ')}.`,
      )
    const close = nearest(key, [...LEAVES.keys(), ...GROUPS])
    throw wrong(
      `there is no setting \`${key}\`${close ? `; did you mean \`${close}\`?` : ''}`,
      'See docs/config.md for every setting.',
    )
  }
  // YAML's `log:` without a value sets nothing.
  return leaves.filter(([, value]) => (value ?? null) !== null)
}

function deepFreeze<T>(value: T): Readonly<T> {
  if (value !== null && typeof value === 'object') for (const inner of Object.values(value)) deepFreeze(inner)
  return Object.freeze(value)
}
