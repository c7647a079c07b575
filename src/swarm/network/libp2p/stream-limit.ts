import { BoundedMap, type NodeId, nodeId } from '../../../common/index.ts'
import type { Connection, StreamMuxer } from '@libp2p/interface'
import type { Timers } from '../transport.ts'

/** A member opens about a dozen streams when it connects, and hardly any later. */
const STREAMS_MAX = 256
/** Time window of this limit. Milliseconds. */
const WINDOW_MS = 10_000
/** Duration of the block of a peer that exceeded the limit. Milliseconds. */
const BLOCK_MS = 30_000
/** Maximum number of blocked peers; beyond it the oldest block is lifted. */
const BLOCKED_MAX = 1_000

/** Disconnects a peer that keeps opening streams: libp2p limits only open ones, and each costs a negotiation. */
export class StreamLimit {
  readonly #timers: Timers
  readonly #report: (peer: NodeId, why: string) => void
  readonly #blockedUntil = new BoundedMap<NodeId, number>(BLOCKED_MAX)

  constructor(timers: Timers, report: (peer: NodeId, why: string) => void) {
    this.#timers = timers
    this.#report = report
  }

  /** Returns why a peer may not connect now, or null. */
  shut(peer: NodeId): string | null {
    const until = this.#blockedUntil.get(peer)
    if (until === undefined) return null
    const left = until - this.#timers.monotonic()
    if (left > 0) return `it opened too many streams, and is blocked for ${Math.ceil(left / 1000)} s more`
    this.#blockedUntil.delete(peer)
    return null
  }

  /** Observes the connection without changing its events. */
  watch(connection: Connection): void {
    // `muxer` is not in the public interface, but only there is a stream visible before protocol negotiation.
    const { muxer } = connection as { muxer?: StreamMuxer }
    let since = this.#timers.monotonic()
    let opened = 0
    muxer?.addEventListener('stream', () => {
      const now = this.#timers.monotonic()
      if (now - since > WINDOW_MS) {
        since = now
        opened = 0
      }
      opened += 1
      if (opened === STREAMS_MAX) this.#block(connection)
    })
  }

  #block(connection: Connection): void {
    const peer = nodeId(connection.remotePeer.toString())
    this.#blockedUntil.set(peer, this.#timers.monotonic() + BLOCK_MS)
    this.#report(peer, `it opened ${STREAMS_MAX} streams in ${WINDOW_MS / 1000} s; blocked for ${BLOCK_MS / 1000} s`)
    // Deferred, because the muxer is reading: it would write answers to a closed stream.
    this.#timers.after(0, () => {
      try {
        connection.abort(new Error(`it opened ${STREAMS_MAX} streams`))
      } catch {}
    })
  }
}
