import { noise } from '@chainsafe/libp2p-noise'
import type {
  ConnectionEncrypter,
  MessageStream,
  SecureConnectionOptions,
  SecuredConnection,
} from '@libp2p/interface'
import { type LengthPrefixedStream, lpStream } from '@libp2p/utils'
import { firstChars, isObject, type NodeId, nodeId, refusalText } from '../../../common/index.ts'
import { type Gate, GATE_BYTES_MAX } from '../transport.ts'
import { inOnePiece, withoutLengthErrors } from './patches.ts'

/*
 * The handshake: Noise, and inside it one frame in each direction before any other libp2p protocol: certificates of
 * both sides, or a join request and its answer. The dialler sends first, so a listener shows nothing to an unknown
 * peer.
 *
 *   member   {"member": <shown>}       both ways; the connection continues
 *   join     {"knock": <request>}      from the dialler; answered by {"answer": <reply>}, then the end
 *   refusal  {"no": <sentence>}        from the listener; the end
 */

/** A custom protocol name, so that plain Noise peers and other versions of this exchange do not match. */
export const HANDSHAKE_PROTOCOL = '/mcp-swarm/noise/1'
/** Time for the last message to arrive before the connection is reset. Milliseconds. */
const LINGER_MS = 2_000
const encoder = new TextEncoder()
const decoder = new TextDecoder('utf-8', { fatal: true })

type Components = Parameters<ReturnType<typeof noise>>[0]
type Frames = LengthPrefixedStream
type Options = SecureConnectionOptions | undefined

export interface HandshakeEvents {
  /** A connection was refused. `why` is for the log. */
  refused(peer: NodeId, from: string, why: string): void
  /** The handshake of an inbound connection ended. */
  inboundOver(from: string): void
}

/** Returns the remote address of a connection, if known. */
const addressOf = (connection: MessageStream): string => {
  const { remoteAddr } = connection as MessageStream & { readonly remoteAddr?: { toString(): string } }
  return remoteAddr?.toString() ?? ''
}

/** Connects only if both sides are members. */
export const memberHandshake =
  (gate: Gate, events: HandshakeEvents) =>
  (components: Components): ConnectionEncrypter =>
    encrypter(components, {
      async outbound(frames, peer, options) {
        await write(frames, { member: gate.shown() }, options)
        const message = await read(frames, options)
        if (typeof message['no'] === 'string')
          throw new HandshakeRefusal(refusalText('peer', firstChars(message['no'], 200)))
        const why =
          typeof message['member'] === 'string' ? gate.judge(peer, message['member']) : 'it showed no certificate'
        if (why !== null) throw new HandshakeRefusal(refusalText('self', why))
      },
      async inbound(frames, peer, from, options) {
        const message = await read(frames, options)
        if (typeof message['knock'] === 'string') {
          const answer = await gate.handleJoinRequest(peer, from, message['knock'])
          await writeFinal(frames, { answer }, options)
          throw new HandshakeRefusal('it asked to join')
        }
        const why =
          typeof message['member'] === 'string' ? gate.judge(peer, message['member']) : 'it showed no certificate'
        if (why === null) return write(frames, { member: gate.shown() }, options)
        events.refused(peer, from, why)
        await writeFinal(frames, { no: why }, options)
        throw new HandshakeRefusal(why)
      },
      ended: (from) => events.inboundOver(from),
    })

/** Sends a join request; the connection ends after the answer. */
export const joinHandshake =
  (request: string, answered: (peer: NodeId, answer: string) => void) =>
  (components: Components): ConnectionEncrypter =>
    encrypter(components, {
      async outbound(frames, peer, options) {
        await write(frames, { knock: request }, options)
        const message = await read(frames, options)
        if (typeof message['answer'] === 'string') answered(peer, message['answer'])
        throw new HandshakeRefusal('it answered')
      },
      inbound: async () => {
        throw new HandshakeRefusal('this node accepts no join requests')
      },
      ended: () => {},
    })

/** Aborts a handshake; the message gives the reason. */
class HandshakeRefusal extends Error {
  override name = 'Refused'
}

interface HandshakeSteps {
  outbound(frames: Frames, peer: NodeId, options: Options): Promise<void>
  inbound(frames: Frames, peer: NodeId, from: string, options: Options): Promise<void>
  ended(from: string): void
}

function encrypter(components: Components, steps: HandshakeSteps): ConnectionEncrypter {
  const inner = noise()(components)
  const framed = ({ connection }: SecuredConnection): Frames =>
    lpStream(withoutLengthErrors(connection), { maxDataLength: GATE_BYTES_MAX + 64 })
  return {
    protocol: HANDSHAKE_PROTOCOL,
    async secureOutbound(connection, options) {
      const secured = await inner.secureOutbound(inOnePiece(connection), options)
      const frames = framed(secured)
      await steps.outbound(frames, peerOf(secured), options)
      return { ...secured, connection: frames.unwrap() }
    },
    async secureInbound(connection, options) {
      try {
        const secured = await inner.secureInbound(inOnePiece(connection), options)
        const frames = framed(secured)
        await steps.inbound(frames, peerOf(secured), addressOf(connection), options)
        return { ...secured, connection: frames.unwrap() }
      } finally {
        steps.ended(addressOf(connection))
      }
    },
  }
}

const peerOf = ({ remotePeer }: SecuredConnection): NodeId => nodeId(remotePeer.toString())

const write = (frames: Frames, message: object, options: Options): Promise<void> =>
  frames.write(encoder.encode(JSON.stringify(message)), options)

async function read(frames: Frames, options: Options): Promise<Record<string, unknown>> {
  const frame = await frames.read(options)
  const message: unknown = JSON.parse(decoder.decode(frame.subarray()))
  if (!isObject(message)) throw new HandshakeRefusal('it sent an invalid message')
  return message
}

/** Writes a final message and waits for the peer to close, because an early reset would discard the message. */
async function writeFinal(frames: Frames, message: object, options: Options): Promise<void> {
  await write(frames, message, options)
  await frames.read({ signal: AbortSignal.timeout(LINGER_MS) }).catch(() => {})
}
