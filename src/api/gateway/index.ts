export { Live, tablesOf } from './live.ts'
export type { GatewayParts } from './parts.ts'
export { type Gateway, type LanOptions, openGateway } from './server.ts'
