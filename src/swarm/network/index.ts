/** The transport port and its helpers. The transport is in `libp2p/index.ts`, so that importing this is cheap. */
export {
  createIdentity,
  decodeNodeKey,
  encodeNodeKey,
  generateNodeKey,
  keyOfSeed,
  loadOrCreateIdentity,
  type NodeKey,
} from './node-key.ts'
export { parseJoin } from './join.ts'
export {
  type StreamClass,
  systemTimers,
  type Timers,
  type Transport,
  type TransportEvents,
  type TransportReport,
} from './transport.ts'
export type { UnknownSwarm } from '../admission/index.ts'
export { decodeGroupKey, encodeGroupKey, type GroupKey, groupKeyOf, swarmTag } from './secrets.ts'
export { encodeToken, type JoinToken, parseToken } from './token.ts'
