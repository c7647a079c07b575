import type { McpServer, ServerEventBus } from '@modelcontextprotocol/server'
import type { Limits } from '../http/index.ts'
import type { NodeParts } from '../operations/index.ts'
import type { IdempotencyCache } from './idempotency.ts'
import type { Live } from './live.ts'

/** Everything that the gateway needs from the node. */
export interface GatewayParts extends Omit<NodeParts, 'limits'> {
  readonly live: Live
  /** Replaces the MCP server, for the conformance suite. */
  readonly mcpServer?: (bus: ServerEventBus) => McpServer
}

/** The node's parts, with the state and settings that all listeners share. */
export interface ListenerParts extends GatewayParts {
  readonly limits: Limits
  readonly idempotency: IdempotencyCache
  /** Host names under which other machines reach this node, besides its IP addresses. */
  readonly hosts: readonly string[]
  /** Time for a body to arrive; a minute by default. Milliseconds. */
  readonly bodyMs?: number
}
