import type { MessageStream, StreamMuxerFactory } from '@libp2p/interface'
import type { Uint8ArrayList } from 'uint8arraylist'

/*
 * Patches to Noise and Yamux that save packets or processor time, and change no format. Two of them use private
 * fields; `patches.test.ts` runs them against the installed libraries.
 */

/** Writes each Noise message in one call. With Nagle's algorithm off, the length prefix would be a separate packet. */
export function inOnePiece(connection: MessageStream): MessageStream {
  const send = connection.send.bind(connection)
  connection.send = (data) => send(data instanceof Uint8Array ? data : data.subarray())
  return connection
}

interface NoiseStream extends MessageStream {
  readonly decoder: { lengthDecoder(buffer: Uint8ArrayList): number }
}

/**
 * Keeps Noise from throwing and catching an error at the end of each packet, which takes longer than the decryption.
 * With a length of 0 its decoder waits for the rest of the prefix.
 */
export function withoutLengthErrors(encrypted: MessageStream): MessageStream {
  const { decoder } = encrypted as NoiseStream
  decoder.lengthDecoder = (buffer) => (buffer.length < 2 ? 0 : buffer.getUint16(0))
  return encrypted
}

interface YamuxStream {
  readonly state: number
  readonly recvWindow: number
  readonly recvWindowCapacity: number
  sendWindowUpdate(): void
}

/** Yamux's stream state after the opening handshake; until then window updates also carry SYN and ACK. */
const ESTABLISHED = 3

/**
 * Makes Yamux send a window update only when half of the window is used, as other implementations do. By default it
 * sends one after every frame, which doubles the packets on a quiet connection.
 */
export function withFewWindowUpdates(factory: StreamMuxerFactory): StreamMuxerFactory {
  const create = factory.createStreamMuxer.bind(factory)
  factory.createStreamMuxer = (connection) => {
    const muxer = create(connection)
    const internal = muxer as unknown as Record<'_newStream', (...args: unknown[]) => YamuxStream>
    const newStream = internal['_newStream'].bind(muxer)
    internal['_newStream'] = (...args) => {
      const stream = newStream(...args)
      const send = stream.sendWindowUpdate.bind(stream)
      stream.sendWindowUpdate = () => {
        if (stream.state !== ESTABLISHED || stream.recvWindowCapacity * 2 < stream.recvWindow) send()
      }
      return stream
    }
    return muxer
  }
  return factory
}
