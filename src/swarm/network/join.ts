import { isIP } from 'node:net'
import { firstChars, isNodeId, type NodeId, SwarmError } from '../../common/index.ts'

/** Default port of a node. */
export const DEFAULT_PORT = 7801

export interface JoinAddress {
  /** The address as the user wrote it. */
  readonly text: string
  /** An IP address or a name to resolve. */
  readonly host: string
  readonly port: number
  readonly websocket: boolean
  /** True for a WebSocket over TLS, whose certificate names the host. */
  readonly secure: boolean
  readonly peer?: NodeId
}

const MULTIADDR = /^\/(?:ip4|ip6|dns|dns4|dns6)\/([^/]+)\/tcp\/(\d+)(\/tls\/ws|\/wss|\/ws)?(?:\/p2p\/([^/]+))?\/?$/
const BRACKETED = /^\[([0-9a-fA-F:.%\w]+)\](?::(\d+))?$/
const HOST_PORT = /^([\p{L}\p{N}_.-]+)(?::(\d+))?$/u

/**
 * Parses `10.0.0.13:7801`, `host.name`, `[fe00::1]:7801`, `wss://host.name[:443]`, `/ip4/10.0.0.13/tcp/7801[/ws][/p2p/<id>]`
 * and the name of an SRV record, `_mcp-swarm._tcp.host.name`. Throws SWARM_BAD_CONFIG with the accepted forms.
 */
export function parseJoin(written: string): JoinAddress {
  const text = written.trim()
  const [, host, port, ws, peer] =
    MULTIADDR.exec(text) ?? webSocketUrl(text) ?? BRACKETED.exec(text) ?? HOST_PORT.exec(text) ?? bareIp6(text)
  const number = port === undefined ? DEFAULT_PORT : Number(port)
  if (host === undefined || number < 1 || number > 65_535 || (peer !== undefined && !isNodeId(peer))) {
    throw new SwarmError(
      'SWARM_BAD_CONFIG',
      `"${firstChars(text, 80)}" is not an address to join`,
      'Use host:port, for example 10.0.0.13:7801, wss://host, or a multiaddr such as /ip4/10.0.0.13/tcp/7801.',
    )
  }
  const address = { text, host, port: number, websocket: ws !== undefined, secure: ws !== undefined && ws !== '/ws' }
  return peer === undefined ? address : { ...address, peer }
}

/** Returns the groups of MULTIADDR for a URL. */
function webSocketUrl(text: string): (string | undefined)[] | undefined {
  const [, scheme, host, port] = /^(wss?):\/\/([^/\s:[\]]+)(?::(\d+))?\/?$/.exec(text) ?? []
  if (scheme === undefined) return undefined
  const isSecure = scheme === 'wss'
  return [text, host, port ?? (isSecure ? '443' : '80'), isSecure ? '/wss' : '/ws']
}

/** Returns the multiaddr of an IP address and a port, with the peer id if known. */
export function multiaddrText(ip: string, port: number, websocket: boolean, peer?: NodeId): string {
  const family = ip.includes(':') ? 'ip6' : 'ip4'
  return `/${family}/${ip}/tcp/${port}${websocket ? '/ws' : ''}${peer === undefined ? '' : `/p2p/${peer}`}`
}

/** Returns the multiaddr of a WebSocket over TLS. Keeps the host name, which the TLS certificate must match. */
export const secureText = ({ host, peer, port }: JoinAddress): string =>
  `/${isIP(host) === 0 ? 'dns' : `ip${isIP(host)}`}/${host}/tcp/${port}/tls/ws${peer === undefined ? '' : `/p2p/${peer}`}`

const bareIp6 = (text: string): string[] =>
  /^[0-9a-fA-F]*:[0-9a-fA-F:.]*:[0-9a-fA-F:.]*$/.test(text) ? [text, text] : []
