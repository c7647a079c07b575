import { type AddressInfo, createServer } from 'node:net'
import { SwarmError } from '../../../common/index.ts'

/** Attempts to find a port that is free on every host. */
const TRIES_MAX = 20

export interface ListenAddresses {
  /** The hosts that this machine has. */
  readonly hosts: readonly string[]
  readonly port: number
}

/**
 * Chooses the port to listen on, because libp2p starts without a listener and without an error when a port is busy.
 * Throws SWARM_PORT_IN_USE when `fixed` and busy, SWARM_BAD_CONFIG when this machine has none of the hosts.
 */
export async function pickPort(
  hosts: readonly string[],
  preferred: number,
  fixed: boolean,
): Promise<ListenAddresses> {
  for (let port = preferred, tries = 0; tries < TRIES_MAX; port = 0, tries++) {
    const picked = await tryPort(hosts, port)
    if (picked !== 'busy') return picked
    if (fixed && preferred !== 0) throw portInUse(preferred)
  }
  throw portInUse(preferred)
}

export const portInUse = (port: number): SwarmError =>
  new SwarmError(
    'SWARM_PORT_IN_USE',
    `another process listens on TCP port ${port}`,
    'Choose another with --swarm-port, or omit it to use a free one.',
  )

async function tryPort(hosts: readonly string[], wanted: number): Promise<ListenAddresses | 'busy'> {
  let port = wanted
  const there: string[] = []
  for (const host of hosts) {
    const got = await probe(host, port)
    if (got === 'busy') return 'busy'
    if (got === 'absent') continue
    port = got
    there.push(host)
  }
  if (there.length > 0) return { hosts: there, port }
  throw new SwarmError(
    'SWARM_BAD_CONFIG',
    `this machine does not have the addresses ${hosts.join(', ')}`,
    'Set swarm.hosts to addresses of this machine, or to 0.0.0.0 for all.',
  )
}

/** Listens briefly. Returns the port, or why it failed. */
function probe(host: string, port: number): Promise<number | 'busy' | 'absent'> {
  return new Promise((resolve) => {
    const server = createServer()
    server.once('error', (error: NodeJS.ErrnoException) => {
      resolve(error.code === 'EADDRINUSE' || error.code === 'EACCES' ? 'busy' : 'absent')
    })
    server.listen({ host, port, ipv6Only: host.includes(':') }, () => {
      const got = (server.address() as AddressInfo).port
      server.close(() => resolve(got))
    })
  })
}
