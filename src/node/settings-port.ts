import { readFileSync, statSync } from 'node:fs'
import { isAbsolute } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import type { Keyring } from '../api/access/index.ts'
import type { SettingsFilePort } from '../api/operations/index.ts'
import { SwarmError } from '../common/index.ts'
import {
  checkSettings,
  FILE_SETTING,
  loadConfig,
  type LoadedConfig,
  readSources,
  settingFields,
  SettingsFile,
  shownSettings,
  userSettingsFile,
} from './config/index.ts'
import type { StartContext } from './context.ts'
import { noLanKey } from './lan.ts'
import { addressFaults, faultsOf, settingFileFaults } from './start-checks.ts'
import { tokenOf } from './token.ts'

type Node = Pick<StartContext, 'name' | 'paths'>

/** The user's settings file, as a running node reads and writes it. It refuses changes that would break its next start. */
export function createSettingsPort(node: Node, keys: Keyring): SettingsFilePort {
  const path = userSettingsFile(process.env)
  const load = async (text: string): Promise<LoadedConfig> =>
    loadConfig([{ origin: 'user', name: path, settings: await checkSettings(path, text) }])
  const file: SettingsFile = new SettingsFile(path, async (text) => {
    // Faults that the file has already do not count, so that they can be corrected one by one.
    const old = await startFaults(await load(file.text).catch(() => load('')), node, keys)
    const all = await startFaults(await load(text), node, keys)
    const fault = all.find(({ why }) => !old.some((one) => one.why === why))
    if (fault) throw new SwarmError('SWARM_BAD_CONFIG', fault.why, fault.next)
  })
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
      if ('text' in change) return file.write(change.text)
      if ('key' in change) return file.set(change.key, change.value ?? undefined)
      const version = file.versions[change.restore - 1]
      if (!version) throw new SwarmError('SWARM_NOT_FOUND', 'there is no such earlier version')
      return file.write(readFileSync(version.file, 'utf8'))
    },
  }
}

/** Returns why this node would not start again with these settings. */
async function startFaults(loaded: LoadedConfig, node: Node, keys: Keyring): Promise<readonly SwarmError[]> {
  const { config } = loaded
  const refusal = (why: string, next: string | undefined): SwarmError => new SwarmError('SWARM_BAD_CONFIG', why, next)
  const isFile = (path: string): boolean =>
    isAbsolute(path) && statSync(path, { throwIfNoEntry: false })?.isFile() === true
  return [
    (config.name ?? node.name) !== node.name &&
      refusal(
        `the name ${config.name} would start a new, empty node instead of ${node.name}`,
        'To rename this node, see "A new name" in docs/machines.md.',
      ),
    ...shownSettings(loaded).map(
      ({ key, value }) =>
        FILE_SETTING.test(key) &&
        typeof value === 'string' &&
        !isFile(value) &&
        refusal(`${key}: there is no file ${value}`, `Give the full path of a file on the machine of ${node.name}.`),
    ),
    ...faultsOf(() => tokenOf(config)).map(({ next, why }) => refusal(`the token is not valid: ${why}`, next)),
    ...settingFileFaults(config),
    ...(await addressFaults(config)),
    config.api.listen.length > 0 && !keys.hasMade && noLanKey(config, node),
  ].filter((one) => one !== false)
}
