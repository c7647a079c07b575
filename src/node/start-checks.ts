import { existsSync } from 'node:fs'
import { readFolders } from '../agents/folders/index.ts'
import { userCertificate } from '../api/gateway/tls/index.ts'
import { asSwarmError, type SwarmError } from '../common/index.ts'
import type { NodePaths, StatePaths } from '../common/files/index.ts'
import { loadOrCreateIdentity, parseJoin } from '../swarm/network/index.ts'
import type { Config } from './config/index.ts'
import { openKeyring } from './keys.ts'
import { keptOf, readRoot, swarmFile } from './membership.ts'
import { memoryUrl } from './memory-module.ts'
import { endpointOf } from './memory/embeddings/index.ts'

/* Reads files as a start does, and creates none. */

export function faultsOf(read: () => unknown): readonly SwarmError[] {
  try {
    read()
    return []
  } catch (error) {
    return [asSwarmError(error)]
  }
}

/** Returns why a start would refuse the files that the settings name. */
export const settingFileFaults = (config: Readonly<Config>): readonly SwarmError[] =>
  [
    () => config.api.listen.length > 0 && userCertificate(config.api.tlsCert, config.api.tlsKey),
    () => config.with.includes('memory') && memoryUrl(config),
    () => endpointOf(config.embeddings),
    () => endpointOf(config.adviser, 'adviser'),
  ].flatMap(faultsOf)

/** Returns why a start would refuse the addresses for other nodes. */
export async function addressFaults({ discovery, swarm }: Readonly<Config>): Promise<readonly SwarmError[]> {
  const others = discovery.bootstrap.flatMap((address) => faultsOf(() => parseJoin(address)))
  if (swarm.hosts.length === 0) return others
  const { pickPort } = await import('../swarm/network/libp2p/index.ts')
  return pickPort(swarm.hosts, 0, false).then(
    () => others,
    (error: unknown) => [asSwarmError(error), ...others],
  )
}

/** Returns why a start would refuse the key files that exist. */
export function checkKeyFiles(state: StatePaths, paths: NodePaths): readonly SwarmError[] {
  const readers = {
    [state.swarm]: () => swarmFile(state),
    [state.swarmKey]: () => readRoot(state),
    [paths.identity]: () => loadOrCreateIdentity(paths.identity),
    [paths.membership]: () => keptOf(paths),
    [paths.apiKey]: () => openKeyring(paths, Date),
    [paths.folders]: () => readFolders(paths.folders),
  }
  return Object.entries(readers).flatMap(([file, read]) => (existsSync(file) ? faultsOf(read) : []))
}
