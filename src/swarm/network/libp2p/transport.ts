import { assert, GOSSIP_BYTES_MAX, isNodeId, nodeId, SwarmError } from '../../../common/index.ts'
import {
  discovery,
  type DiscoveryReport,
  type PeerReport,
  peersText,
  type Transport,
  type TransportEvents,
  type TransportReport,
} from '../transport.ts'
import { parseJoins } from './dialler.ts'
import type { Libp2pTransportOptions } from './options.ts'
import { relayIn } from './relay.ts'
import { run, type RunningTransport } from './running.ts'
import { mdnsReport } from './sources.ts'

/** Peers in a report. */
const REPORTED_MAX = 1_000

/**
 * The transport over TCP and WebSockets with Noise, and gossip. Throws SWARM_BAD_CONFIG for an invalid join address.
 * `start` may be called once; it throws SWARM_PORT_IN_USE, SWARM_BAD_CONFIG (no address to listen on),
 * SWARM_ALREADY_RUNNING (the peer store is in use) or SWARM_STATE_DIR.
 */
export function createLibp2pTransport(options: Libp2pTransportOptions): Transport {
  const { self } = options.key
  parseJoins(options.join ?? [])
  let running: RunningTransport | undefined
  let starting: Promise<RunningTransport> | undefined
  let stopping: Promise<void> | undefined
  /** Undefined before the start, and after `stop` was called. */
  const live = (): RunningTransport | undefined => (stopping === undefined ? running : undefined)

  /** Suppresses events after `stop` was called. */
  function untilStopped(events: TransportEvents): TransportEvents {
    const open = (): boolean => stopping === undefined
    return {
      up: (peer) => open() && events.up(peer),
      down: (peer, why) => open() && events.down(peer, why),
      frame: (peer, frame) => open() && events.frame(peer, frame),
      refused: (peer) => open() && events.refused?.(peer),
      unknownSwarm: (swarm) => open() && events.unknownSwarm?.(swarm),
      note: (level, text) => open() && events.note(level, text),
    }
  }

  return {
    self,
    async start(events) {
      assert(starting === undefined && stopping === undefined, 'a transport is started once')
      starting = runWithPortFallback(options, untilStopped(events))
      running = await starting
    },
    send: (peer, frame, streamClass) => live()?.links.send(peer, frame, streamClass) ?? false,
    publish(frame) {
      if (frame.length > 0 && frame.length <= GOSSIP_BYTES_MAX) live()?.publish(frame)
    },
    disconnect: (peer, why) => live()?.links.disconnect(peer, why),
    check: (peer) => live()?.links.check(peer),
    forget: (peer) => live()?.dialler.forget(peer),
    peers: () => live()?.links.peers() ?? [],
    report: () => report(options, live()),
    stop() {
      stopping ??= (async () => {
        // Waits for a start in progress, because half a start cannot be stopped.
        const started = await starting?.catch(() => undefined)
        await started?.stop()
      })()
      return stopping
    },
  }
}

/** If two nodes choose the same free port at once, one fails to listen and takes another port. */
async function runWithPortFallback(
  options: Libp2pTransportOptions,
  events: TransportEvents,
): Promise<RunningTransport> {
  try {
    return await run(options, events)
  } catch (thrown) {
    const busy = thrown instanceof SwarmError && thrown.code === 'SWARM_PORT_IN_USE'
    if (!busy || options.portFixed === true) throw thrown
    return run({ ...options, port: 0 }, events)
  }
}

async function report(
  options: Libp2pTransportOptions,
  running: RunningTransport | undefined,
): Promise<TransportReport> {
  if (running === undefined) return { listening: [], discovery: [], peers: [] }
  const { node, sources, registry, beacon, dialler } = running
  const off = (source: string, how: string): DiscoveryReport => discovery(source, 0, `disabled (${how})`)
  const counted = (source: string, how: string): DiscoveryReport =>
    discovery(source, sources.count(source), `${peersText(sources.count(source))} ${how}`)
  const reports = [
    registry?.report() ?? off('registry', 'no directory was given'),
    counted('peer store', 'remembered from earlier runs'),
    beacon?.report() ?? off('beacon', 'by the settings'),
    options.mdns === false ? off('mdns', 'by the settings') : await mdnsReport(sources.count('mdns')),
    dialler.joinReport(),
    counted('peers', 'named by other peers'),
    ...(options.dht === true ? [counted('dht', 'found with the hash table')] : []),
  ]
  return {
    listening: node.getMultiaddrs().map(String),
    discovery: reports,
    peers: peerReports(options, running),
    copies: running.copies.list,
  }
}

function peerReports(options: Libp2pTransportOptions, running: RunningTransport): PeerReport[] {
  const { links, book, dialler } = running
  const ids = new Set([...links.peers(), ...book.peers()])
  ids.delete(options.key.self)
  return [...ids]
    .filter(isNodeId)
    .slice(0, REPORTED_MAX)
    .map((id) => {
      const lastError = links.isUp(id) ? undefined : dialler.lastError(id)
      const through = relayIn(links.addressOf(id) ?? '')
      return {
        id,
        connected: links.isUp(id),
        addresses: book.of(id),
        ...(through === undefined ? {} : { through: nodeId(through) }),
        ...(lastError === undefined ? {} : { lastError }),
      }
    })
}
