import type { Connection, Stream } from '@libp2p/interface'
import { firstChars, type NodeId, nodeId, unreachable } from '../../../common/index.ts'
import type { Frame } from '../frames.ts'
import {
  encodeHello,
  encodePeers,
  type Hello,
  parseHello,
  parsePeers,
  type PeerAddresses,
  WIRE_VERSION,
} from '../hello.ts'
import type { StreamClass } from '../transport.ts'
import { FrameStream, type FrameStreamLimits } from './frame-stream.ts'

/** Heartbeats and requests: two full frames. Anything that waits longer is useless to its receiver. */
const CONTROL: FrameStreamLimits = { queueBytesMax: 2 * 1024 * 1024 + 64, queueFramesMax: 4096 }
/** Pages: enough to keep a connection busy with a slow receiver. */
const BULK: FrameStreamLimits = { queueBytesMax: 4 * 1024 * 1024, queueFramesMax: 1024 }
/** Ticks after the first unanswered keep-alive ping at which the link is closed. */
const UNANSWERED_TICKS_MAX = 2
/** Body of an `alive` frame that requests a reply. */
const PING = Uint8Array.of(1)
const NOTHING = new Uint8Array(0)

export interface LinkEvents {
  /** Called when the peer's hello has arrived and both streams are open. */
  greeted(link: Link, hello: Hello): void
  /** Called when the peer confirms that it receives this node's gossip. */
  ready(link: Link): void
  peersReceived(link: Link, peers: readonly PeerAddresses[]): void
  frame(link: Link, frame: Uint8Array): void
  /** Called once, unless `close` was called. No event follows. */
  broken(link: Link, why: string): void
}

/** One connection with its two streams. The dialler opens both and sends a hello; the listener replies to accept. */
export class Link {
  readonly connection: Connection
  readonly peer: NodeId
  readonly dialled: boolean
  readonly #events: LinkEvents
  readonly #streams = new Map<StreamClass, FrameStream>()
  #hello: Hello | undefined
  #closed = false
  #announced = false
  #silentTicks = 0
  /** False from a `ping` until anything arrives. */
  #hasAnswered = true

  constructor(connection: Connection, events: LinkEvents) {
    this.connection = connection
    this.peer = nodeId(connection.remotePeer.toString())
    this.dialled = connection.direction === 'outbound'
    this.#events = events
    connection.addEventListener('close', (event) =>
      this.#break(
        event.error === undefined ? 'the connection closed' : `the connection failed (${event.error.message})`,
      ),
    )
    if (connection.status !== 'open') queueMicrotask(() => this.#break('the connection was closed at once'))
  }

  get closed(): boolean {
    return this.#closed
  }
  /** The peer's hello, once it arrived. */
  get hello(): Hello | undefined {
    return this.#hello
  }

  /** True when this end closed it, or the other one announced that it would. */
  get announced(): boolean {
    return this.#announced
  }

  attach(name: StreamClass, stream: Stream): void {
    if (this.#closed || this.#streams.has(name)) {
      stream.abort(new Error('this stream is already open'))
      return
    }
    const frames = new FrameStream(stream, name === 'control' ? CONTROL : BULK, {
      frame: (frame) => this.#receive(name, frame),
      broken: (why) => this.#break(why),
    })
    this.#streams.set(name, frames)
    if (name === 'bulk' && this.dialled) {
      // A stream exists for the other side only after its first bytes.
      frames.send('alive', NOTHING)
    }
    if (!this.dialled) this.#greetIfComplete()
  }

  greet(hello: Hello): void {
    this.#streams.get('control')?.send('hello', encodeHello(hello))
  }

  sayReady(): void {
    this.#streams.get('control')?.send('ready', NOTHING)
  }

  sendPeers(peers: readonly PeerAddresses[]): void {
    if (peers.length > 0) this.#streams.get('control')?.send('peers', encodePeers(peers))
  }

  send(frame: Uint8Array, name: StreamClass): boolean {
    return this.#streams.get(name)?.send('data', frame) ?? false
  }

  /**
   * Called every 5 s. Pings a peer that has been silent for `quietTicks` calls, and closes the link if it stays so.
   */
  tick(quietTicks: number): void {
    // Counts ticks, not milliseconds, so that a process that was suspended does not blame the peer.
    this.#silentTicks = this.#takeReceived() ? 0 : this.#silentTicks + 1
    if (this.#silentTicks >= quietTicks + UNANSWERED_TICKS_MAX)
      this.#break(`the peer was silent for ${this.#silentTicks * 5} seconds`)
    else if (this.#silentTicks >= quietTicks) this.#streams.get('control')?.send('alive', PING)
  }

  /** Pings the peer; a later `giveUpIfSilent` closes the link unless something has arrived. */
  ping(): void {
    this.#takeReceived()
    // The timeout runs from the first unanswered ping.
    if (!this.#hasAnswered) return
    this.#hasAnswered = false
    this.#streams.get('control')?.send('alive', PING)
  }

  giveUpIfSilent(why: string): void {
    this.#takeReceived()
    if (!this.#hasAnswered) this.#break(why)
  }

  /** Closes the connection and tells the peer why, if possible. No event follows. */
  close(why: string): void {
    this.#announced = true
    if (!this.#closed) {
      const control = this.#streams.get('control')
      control?.send('bye', Buffer.from(firstChars(why, 200)))
      control?.flush()
    }
    this.#end()
    // Closing sends what is buffered; bounded, because the peer may not read.
    const { connection } = this
    connection.close({ signal: AbortSignal.timeout(500) }).catch(() => this.#abort(why))
  }

  /** Returns whether anything arrived since the last call. */
  #takeReceived(): boolean {
    let received = false
    for (const frames of this.#streams.values()) received = frames.takeReceived() || received
    this.#hasAnswered ||= received
    return received
  }

  #end(): void {
    this.#closed = true
    for (const frames of this.#streams.values()) frames.close()
  }

  #break(why: string): void {
    if (this.#closed) return
    this.#end()
    this.#abort(why)
    this.#events.broken(this, why)
  }

  /** Aborts the connection. The muxer throws if it is already closed, which is harmless. */
  #abort(why: string): void {
    try {
      this.connection.abort(new Error(why))
    } catch {}
  }

  #receive(name: StreamClass, { kind, body }: Frame): void {
    if (name === 'bulk' && kind !== 'data' && kind !== 'alive')
      return this.#break(`it sent "${kind}" on the bulk stream`)
    if (kind !== 'hello' && kind !== 'alive' && kind !== 'bye' && this.#hello === undefined) {
      return this.#break(`it sent "${kind}" before its hello`)
    }
    switch (kind) {
      case 'alive':
        if (body.length > 0) this.#streams.get('control')?.send('alive', NOTHING)
        return
      case 'hello':
        return this.#receiveHello(body)
      case 'ready':
        return this.#events.ready(this)
      case 'data':
        if (body.length === 0) return this.#break('it sent an empty frame')
        return this.#events.frame(this, body)
      case 'bye':
        this.#announced = true
        return this.#break(printableReason(body))
      case 'peers': {
        const peers = parsePeers(body)
        return peers === undefined
          ? this.#break('it sent an invalid list of peers')
          : this.#events.peersReceived(this, peers)
      }
      default:
        return unreachable(kind)
    }
  }

  #receiveHello(body: Uint8Array): void {
    const hello = parseHello(body)
    if (hello === undefined || this.#hello !== undefined) return this.#break('it sent an invalid greeting')
    if (hello.v !== WIRE_VERSION) {
      return this.#break(`it uses version ${hello.v} of the protocol, this node version ${WIRE_VERSION}`)
    }
    this.#hello = hello
    if (this.dialled) this.#events.greeted(this, hello)
    else this.#greetIfComplete()
  }

  #greetIfComplete(): void {
    if (this.#hello !== undefined && this.#streams.size === 2) this.#events.greeted(this, this.#hello)
  }
}

/** Makes a peer's reason printable and short, because it goes to the log. */
const printableReason = (body: Uint8Array): string =>
  Buffer.from(body.subarray(0, 200))
    .toString('utf8')
    .replaceAll(/[^\x20-\x7e]/g, '?') || 'the peer said goodbye'
