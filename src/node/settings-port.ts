import { readFileSync, statSync } from 'node:fs'
import { isIP } from 'node:net'
import { isAbsolute } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import type { Keyring } from '../api/access/index.ts'
import type { SettingsFilePort } from '../api/operations/index.ts'
import { asSwarmError, SwarmError } from '../common/index.ts'
import {
  checkSettings,
  type Config,
  FILE_SETTING,
  listenAddress,
  loadConfig,
  type LoadedConfig,
  readSources,
  settingFields,
  SettingsFile,
  shownSettings,
  userSettingsFile,
} from './config/index.ts'
import type { StartContext } from './context.ts'
import { addressFaults, faultsOf, settingFileFaults } from './start-checks.ts'
import { tokenOf } from './token.ts'

type Node = Pick<StartContext, 'config' | 'name'>

interface Running {
  readonly keys: Pick<Keyring, 'hasMade'>
  readonly hasPersonality: (name: string) => Promise<boolean>
  /** The ports of this node, which are free at its next start. */
  readonly ports: () => Promise<Readonly<Record<'api' | 'tcp' | 'ws', number>>>
}

/** The user's settings file, as a running node reads and writes it. It refuses changes that would break its next start. */
export function createSettingsPort(node: Node, running: Running): SettingsFilePort {
  const path = userSettingsFile(process.env)
  const load = async (text: string): Promise<LoadedConfig> =>
    loadConfig([{ origin: 'user', name: path, settings: await checkSettings(path, text) }])
  const file: SettingsFile = new SettingsFile(path, async (text) => {
    // Faults that the file has already do not count, so that they can be corrected one by one.
    const old = await startFaults(await load(file.text).catch(() => load('')), node, running)
    const all = await startFaults(await load(text), node, running)
    const fault = all.find(({ why }) => !old.some((one) => one.why === why))
    if (fault) throw asRefusal(fault)
  })
  const refuse = (error: unknown): never => {
    throw asRefusal(asSwarmError(error))
  }
  const replace = async (text: string): Promise<void> => {
    await checkSettings(path, text).catch(refuse)
    return file.write(text)
  }
  return {
    async read() {
      const next = shownSettings(loadConfig(await readSources({}, process.env, process.cwd())))
      const saved = shownSettings(await load(file.text))
      const differences = async (earlier: string) =>
        shownSettings(await load(readFileSync(earlier, 'utf8'))).flatMap(({ key, value }, at) =>
          isDeepStrictEqual(value, saved[at]?.value) ? [] : { key, now: saved[at]?.value, earlier: value },
        )
      return {
        path,
        text: file.text,
        versions: await Promise.all(
          file.versions.map(async (one) => ({
            at: one.at,
            differences: await differences(one.file).catch(() => null),
          })),
        ),
        saved: saved.flatMap(({ from, key, value }) => (from === path ? { key, value } : [])),
        next: next.map(({ from, key, value }) => ({ key, value, from })),
        fields: settingFields(),
      }
    },
    async write(change) {
      if ('text' in change) return replace(change.text)
      if ('key' in change)
        return file.set(change.key, change.value ?? undefined).catch((error: unknown) => {
          const fault = asSwarmError(error)
          throw fault.code === 'SWARM_USAGE' ? asRefusal(fault, fault.code) : error
        })
      const version = file.versions[change.restore - 1]
      if (!version) throw new SwarmError('SWARM_NOT_FOUND', 'there is no such earlier version')
      return replace(readFileSync(version.file, 'utf8'))
    },
  }
}

/** Words a fault for a form: settings go by their labels, and advice that names a flag or a file is left out. */
function asRefusal({ next = '', why }: SwarmError, code: SwarmError['code'] = 'SWARM_BAD_INPUT'): SwarmError {
  const labels = new Map(settingFields().map(({ key, label }) => [key, `"${label}"`]))
  // A key such as `token` is also an ordinary word, except before the reason.
  const labelled = (text: string): string =>
    text.replaceAll(/(?<![\w/.])[a-z]+(?:\.[a-z]|[A-Z])\w*|^[a-z]+(?=:| must)/g, (key) => labels.get(key) ?? key)
  return new SwarmError(
    code,
    labelled(why),
    next === '' || /\s--\w|\.(?:md|yaml)\b/.test(next) ? undefined : labelled(next),
  )
}

/** Returns why this node could not listen where the settings say. */
async function listenFaults(
  { api, swarm }: Readonly<Config>,
  node: Node,
  running: Running,
): Promise<readonly string[]> {
  const { pickPort } = await import('../swarm/network/libp2p/index.ts')
  const own = await running.ports()
  const hosts = swarm.hosts.length > 0 ? swarm.hosts : ['0.0.0.0']
  const ownLan = node.config.api.listen.map((text) => listenAddress(text)?.port)
  const wanted = [
    { key: 'api.port', hosts: ['127.0.0.1'], port: api.port, held: [own.api] },
    { key: 'swarm.port', hosts, port: swarm.port, held: [own.tcp] },
    { key: 'swarm.wsPort', hosts, port: swarm.wsPort, held: [own.ws] },
    ...api.listen
      .flatMap((text) => listenAddress(text) ?? [])
      .map(({ host, port }) => ({ key: 'api.listen', hosts: [host], port, held: [own.api, ...ownLan] })),
  ]
  const faults: string[] = []
  for (const { held, hosts: on, key, port } of wanted) {
    if (!port) continue
    const twin = wanted.find((one) => one.port === port && one.key.startsWith('swarm.') && one.key !== key)
    if (twin) faults.push(`${key} and ${twin.key} need different ports`)
    else if (!held.includes(port))
      await pickPort(on, port, true).catch((error: unknown) => faults.push(`${key}: ${asSwarmError(error).why}`))
  }
  return faults
}

/** Returns why this node would not start again with these settings. */
async function startFaults(loaded: LoadedConfig, node: Node, running: Running): Promise<readonly SwarmError[]> {
  const { config } = loaded
  const { voice } = config.personality
  const noIp = config.swarm.hosts.find((host) => isIP(host) === 0)
  const refusal = (why: string, next?: string): SwarmError => new SwarmError('SWARM_BAD_CONFIG', why, next)
  const isFile = (path: string): boolean =>
    isAbsolute(path) && statSync(path, { throwIfNoEntry: false })?.isFile() === true
  return [
    (config.name ?? node.name) !== node.name &&
      refusal(`the name ${config.name} would start a new, empty node instead of ${node.name}`),
    ...shownSettings(loaded).map(
      ({ key, value }) =>
        FILE_SETTING.test(key) &&
        typeof value === 'string' &&
        !isFile(value) &&
        refusal(`${key}: there is no file ${value}`, `Give the full path of a file on the machine of ${node.name}.`),
    ),
    ...faultsOf(() => tokenOf(config)).map(({ next, why }) => refusal(`the token is not valid: ${why}`, next)),
    ...settingFileFaults(config),
    config.api.listen.length > 0 &&
      !running.keys.hasMade &&
      refusal('api.listen: there is no valid API key for other machines', 'Create a key first.'),
    ...(noIp === undefined
      ? [...(await addressFaults(config)), ...(await listenFaults(config, node, running)).map((why) => refusal(why))]
      : [refusal(`swarm.hosts: "${noIp}" is not an IP address`)]),
    voice !== '' && !(await running.hasPersonality(voice)) && refusal(`there is no personality "${voice}"`),
  ].filter((one) => one !== false)
}
