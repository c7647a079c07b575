import { chmodSync } from 'node:fs'
import type { Server } from 'node:https'
import { isIPv6 } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import type { FastifyServerFactory } from 'fastify'
import { asSwarmError, codeOf, type ErrorCode, messageOf, SwarmError } from '../../common/index.ts'
import { type LimitOptions, Limits } from '../http/index.ts'
import { type App, createApp, HTTP_SERVER } from './app.ts'
import { IdempotencyCache } from './idempotency.ts'
import type { GatewayParts, ListenerParts } from './parts.ts'

/** TLS server options, with timeouts against slow unauthenticated clients. Milliseconds. */
const LAN_SERVER = {
  ...HTTP_SERVER,
  minVersion: 'TLSv1.2',
  handshakeTimeout: 10_000,
  // A hook limits the body's time, because some routes may take longer.
  requestTimeout: 0,
} as const
/** Leaves room for a thousand live connections. */
const LAN_CONNECTIONS_MAX = 1_536
/** Grace period in which connected clients learn from their next response that the node is stopping. Milliseconds. */
const NOTICE_MS = 200
/** Time for open requests to finish; then connections are cut. Milliseconds. */
const CLOSE_MS_MAX = 2_000

export interface GatewayOptions extends LimitOptions {
  /** Path of the Unix socket. Only this user can open it, so it needs no key. */
  readonly socket: string
  /** Port on 127.0.0.1; 0 picks a free one. */
  readonly port: number
  /** Host names under which other machines reach this one, besides its IP addresses. */
  readonly hosts: readonly string[]
  readonly lan: LanOptions | null
}

/** Listeners for other machines, always with a certificate. */
export interface LanOptions {
  readonly addresses: readonly { readonly host: string; readonly port: number }[]
  readonly cert: string
  readonly key: string
}

export interface Gateway {
  readonly url: string
  /** URLs for other machines. */
  readonly lanUrls: readonly string[]
  /** Serves this certificate to new connections from other machines. Throws if TLS cannot use it. */
  setCertificate(pair: Pick<LanOptions, 'cert' | 'key'>): void
  /** Refuses new requests, and waits up to two seconds for open ones. */
  close(): Promise<void>
}

/** Opens the listeners for people and agents: a Unix socket for the owner, 127.0.0.1 for callers with a key. */
export async function openGateway(parts: GatewayParts, options: GatewayOptions): Promise<Gateway> {
  const all = {
    ...parts,
    limits: new Limits(options, parts.clock, parts.log),
    idempotency: new IdempotencyCache(parts.clock),
    hosts: options.hosts,
  }
  const owner = createApp('socket', all)
  const loopback = createApp('loopback', all)
  const lan = await lanApps(all, options.lan)
  const closeListeners = (): Promise<void> => closeAll([owner, loopback, ...lan.map(({ app }) => app)])
  const close = async (): Promise<void> => {
    const { live, load } = parts
    live.stop()
    load.end()
    if (load.isUsed) await sleep(NOTICE_MS)
    load.close()
    await closeListeners()
  }
  try {
    const lanUrls = await Promise.all(lan.map(({ app, host, port }) => listenLan(app, host, port)))
    const url = await loopback.app.listen({ host: '127.0.0.1', port: options.port }).catch((error: unknown) => {
      const next = 'Choose another with --port, or omit it to use a free one.'
      throw listenError(error, '127.0.0.1', options.port, 'SWARM_PORT_IN_USE', next)
    })
    // The socket opens last, so a node that answers on it is fully started. Only this user can enter its directory, so
    // others cannot connect before the chmod.
    await owner.app.listen({ path: options.socket }).catch((error: unknown) => {
      throw socketError(options.socket, error)
    })
    if (process.platform !== 'win32') chmodSync(options.socket, 0o600)
    const setCertificate: Gateway['setCertificate'] = ({ cert, key }) => {
      for (const { app } of lan) (app.app.server as Server).setSecureContext({ ...LAN_SERVER, cert, key })
    }
    return { url, lanUrls, setCertificate, close }
  } catch (error) {
    // Only the listeners are closed: the caller may try another port with the same parts.
    await closeListeners()
    throw error
  }
}

async function lanApps(parts: ListenerParts, lan: LanOptions | null) {
  if (lan === null) return []
  const { createServer } = await import('node:https')
  const { addresses, cert, key } = lan
  const serve: FastifyServerFactory = (handler) => {
    const server = createServer({ ...LAN_SERVER, cert, key }, handler)
    server.maxConnections = LAN_CONNECTIONS_MAX
    return server
  }
  return addresses.map(({ host, port }) => ({ app: createApp('lan', parts, serve), host, port }))
}

async function listenLan({ app }: App, host: string, port: number): Promise<string> {
  await app.listen({ host, port }).catch((error: unknown) => {
    // Not SWARM_PORT_IN_USE, after which another port is tried: the user asked for this one.
    throw listenError(error, host, port, 'SWARM_BAD_CONFIG', 'Correct the setting api.listen.')
  })
  const bound = app.addresses().find((address) => typeof address === 'object')
  return `https://${isIPv6(host) ? `[${host}]` : host}:${bound?.port ?? port}`
}

async function closeAll(apps: readonly App[]): Promise<void> {
  await Promise.all(
    apps.map(async ({ app, closeMcp }) => {
      await closeMcp()
      await Promise.race([app.close(), sleep(CLOSE_MS_MAX, undefined, { ref: false })])
    }),
  )
}

/** Explains why nothing can listen at an address. `inUse`: the code when another program uses it. */
function listenError(error: unknown, host: string, port: number, inUse: ErrorCode, next: string): SwarmError {
  switch (codeOf(error)) {
    case 'EADDRINUSE':
      return new SwarmError(inUse, `${host}:${port} is used by another program`, next)
    case 'EADDRNOTAVAIL':
      return new SwarmError('SWARM_BAD_CONFIG', `${host} is not an address of this machine`, next)
    case 'EACCES':
      return new SwarmError('SWARM_BAD_CONFIG', `this user may not listen on port ${port}`, next)
    default:
      return asSwarmError(error)
  }
}

function socketError(socket: string, error: unknown): SwarmError {
  const [why, next] =
    codeOf(error) === 'EADDRINUSE'
      ? ['another file is in the way', `Move ${socket} away.`]
      : [
          `no socket can be created there (${codeOf(error) || messageOf(error)})`,
          'Shared folders such as sshfs have no sockets, and sandboxes may forbid them: choose a local folder with --state-dir.',
        ]
  return new SwarmError('SWARM_STATE_DIR', `${socket}: ${why}`, next, { cause: error })
}
