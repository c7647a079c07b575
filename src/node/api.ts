import type { Keyring } from '../api/access/index.ts'
import { type Gateway, type GatewayParts, openGateway } from '../api/gateway/index.ts'
import { SwarmError } from '../common/index.ts'
import { type NodePaths, tryRemove } from '../common/files/index.ts'
import { systemTimers } from '../swarm/network/index.ts'
import type { Config } from './config/index.ts'
import { type StartContext, trying } from './context.ts'
import { swarmKeysPort } from './gateway-ports.ts'
import { expiryCheck, type Lan } from './lan.ts'
import { Personalities } from './personality/index.ts'
import { createSettingsPort } from './settings-port.ts'
import type { Core } from './start-engine.ts'

const API_PORT = 7700
/** Ports tried after the usual one. */
const API_PORTS = 100
const EXPIRY_CHECK_MS = 60_000
/** Interval for saving the keys' last-use times. Milliseconds. */
const USE_WRITE_MS = 5 * 60_000

/** The parts of the gateway that `openApi` does not create itself. */
type ApiParts = Omit<
  GatewayParts,
  'checkLeader' | 'clock' | 'load' | 'log' | 'personality' | 'settingsFile' | 'swarmKeys' | 'version'
> & { readonly keys: Keyring }

/** Starts the gateway, and the timers for its keys and certificate. The caller closes the gateway. */
export async function openApi(
  context: StartContext,
  { engine, load, transport }: Core,
  lan: Lan | null,
  parts: ApiParts,
): Promise<Gateway> {
  const { clock, config, onStop, paths, remark, state, version } = context
  const { keys } = parts
  const addresses = async () => (await transport.report()).listening
  const gatewayParts = {
    ...parts,
    checkLeader: () => engine.accept({ kind: 'wake' }),
    clock,
    load,
    log: remark,
    personality: { speaks: config.with.includes('personality'), voice: config.personality.voice },
    settingsFile: createSettingsPort(context, {
      keys,
      hasPersonality: async (name) => Boolean((await new Personalities(parts).stored(name)).record),
      ports: async () => ({ ...portsIn(await addresses()), api: Number(new URL(gateway.url).port) }),
    }),
    swarmKeys: swarmKeysPort({ engine, state, paths, addresses }),
    version,
  }
  const gateway: Gateway = await openOnFreePort(
    config,
    (port) => openGateway(gatewayParts, { ...config.api, socket: paths.socket, port, lan }),
    paths,
  ).catch(async (error: unknown) => {
    throw swarmPortError(error, config.api.port, await addresses()) ?? error
  })
  if (lan)
    remark(
      'warn',
      `the API is open to other machines at ${gateway.lanUrls.join(', ')}; its certificate has the SHA-256 fingerprint ${lan.facts.fingerprint}`,
    )
  const checkExpiry = expiryCheck(context, keys, lan, gateway)
  checkExpiry()
  onStop(systemTimers.every(EXPIRY_CHECK_MS, checkExpiry))
  // The keys' last-use times are also saved when the node stops.
  const writeUse = (): void => trying(context, () => keys.flush(), 'the last use of keys cannot be saved: ')
  onStop(writeUse)
  onStop(systemTimers.every(USE_WRITE_MS, writeUse))
  return gateway
}

async function openOnFreePort(
  config: Config,
  open: (port: number) => Promise<Gateway>,
  paths: NodePaths,
): Promise<Gateway> {
  // This process holds the lock, so an existing socket belongs to a dead one.
  const attempt = (port: number): Promise<Gateway> => {
    tryRemove(paths.socket)
    return open(port)
  }
  if (config.api.port !== undefined) return attempt(config.api.port)
  for (let port = API_PORT; port < API_PORT + API_PORTS; port++) {
    try {
      return await attempt(port)
    } catch (error) {
      if (!(error instanceof SwarmError) || error.code !== 'SWARM_PORT_IN_USE') throw error
    }
  }
  return attempt(0)
}

/** Returns the ports on which this node listens for other nodes. */
function portsIn(listening: readonly string[]) {
  const portOf = (form: RegExp): number => Number(form.exec(listening.join('\n'))?.[1])
  return { tcp: portOf(/\/tcp\/(\d+)(?:\/p2p|$)/m), ws: portOf(/\/tcp\/(\d+)\/ws/) }
}

/** Returns a clearer error if the API's port is in use because this node listens on it for other nodes. */
function swarmPortError(
  error: unknown,
  port: number | undefined,
  listening: readonly string[],
): SwarmError | undefined {
  if (!(error instanceof SwarmError) || error.code !== 'SWARM_PORT_IN_USE') return undefined
  if (!listening.some((address) => Number(/\/tcp\/(\d+)/.exec(address)?.[1]) === port)) return undefined
  return new SwarmError(
    error.code,
    `this node listens on port ${port} for other nodes, so its API cannot use it`,
    'Omit --port, or choose another: it is for the API and the dashboard. The port for other nodes is --swarm-port.',
  )
}
