import { type NetworkInterfaceInfo, networkInterfaces } from 'node:os'

/** Names of the bridges and ports of containers and virtual machines, which other machines cannot reach. */
const VIRTUAL = /^(?:docker|br-[\da-f]{12}|veth|podman|cni|flannel|cali|lx[cd]|virbr|vmnet|vboxnet)/

type OwnAddress = NetworkInterfaceInfo & { readonly name: string }

/**
 * Returns the addresses of this machine, the most useful first, because tokens, beacons and peers keep only a few.
 * The system lists interfaces by age, which puts a VPN or a docking station behind Docker's bridges.
 */
export const ownAddresses = (): OwnAddress[] =>
  Object.entries(networkInterfaces())
    .flatMap(([name, infos = []]) => infos.map((info) => ({ ...info, name })))
    .sort((a, b) => rankOf(a) - rankOf(b))

function rankOf({ address, family, internal, name }: OwnAddress): number {
  // Other machines seldom reach a further address of the loopback interface, such as WSL's 10.255.255.254.
  if (internal) return address === '127.0.0.1' ? 0 : 3
  if (VIRTUAL.test(name)) return 4
  return family === 'IPv4' ? 1 : 2
}

/** Returns advice to append to these errors. macOS reports a missing permission for the local network as no route. */
export const permissionAdvice = (errors: readonly string[]): string =>
  process.platform === 'darwin' && errors.some((error) => error.includes('EHOSTUNREACH'))
    ? '; macOS may block it: allow `node` in System Settings > Privacy & Security > Local Network, or if it is not listed, run `mcp-swarm service install`'
    : ''
