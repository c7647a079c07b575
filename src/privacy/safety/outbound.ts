import type { Visibility } from '../../common/index.ts'
import { redactDeep, type Redacted } from './redact.ts'

/**
 * The destinations of text that leaves the process, and the visibilities that each may receive. The database may hold
 * private data: the node's owner chooses it, and it returns a private memory only to the node that wrote it.
 */
interface Destinations {
  readonly peers: 'project' | 'swarm'
  readonly endpoint: 'project' | 'swarm'
  readonly database: Visibility
}
type Destination = keyof Destinations

declare class ForPeers {
  protected readonly to: 'peers'
}
declare class ForEndpoint {
  protected readonly to: 'endpoint'
}
declare class ForDatabase {
  protected readonly to: 'database'
}
interface Checked {
  readonly peers: ForPeers
  readonly endpoint: ForEndpoint
  readonly database: ForDatabase
}

/**
 * A value that may be sent to this destination. Only `outbound` creates one. Spreading it into another object loses
 * the brand, so nothing unchecked can be added afterwards.
 */
export type Outbound<To extends Destination, T> = T & Checked[To]

/** Rejects, at compile time, a value for peers that has a `project` field: peers get project keys, never the URL. */
type WithoutUrl<To, T> = To extends 'peers' ? ('project' extends keyof T ? never : unknown) : unknown

/** Redacts a value that leaves this process, and reports what was removed. */
export function outbound<To extends Destination, T>(
  _to: To,
  _visibility: Destinations[To],
  value: T & WithoutUrl<To, T>,
): { readonly value: Outbound<To, T>; readonly found: Redacted['found'] } {
  return redactDeep<T>(value) as { readonly value: Outbound<To, T>; readonly found: Redacted['found'] }
}

/** Serializes a checked value, for ports that take text. */
export const outboundJson = <To extends Destination, T>(value: Outbound<To, T>): Outbound<To, string> =>
  JSON.stringify(value) as Outbound<To, string>
