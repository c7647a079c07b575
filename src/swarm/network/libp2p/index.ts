/** The real transport. Importing it loads libp2p (a quarter of a second, 80 MB), so only `node/` does. */
export { hostsAt, sendJoinRequest } from './join-dialler.ts'
export type { Libp2pTransportOptions } from './options.ts'
export { pickPort } from './ports.ts'
export { createLibp2pTransport } from './transport.ts'
