import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { test } from 'node:test'
import { noise } from '@chainsafe/libp2p-noise'
import { yamux } from '@chainsafe/libp2p-yamux'
import { generateKeyPair } from '@libp2p/crypto/keys'
import type { MessageStream, Stream } from '@libp2p/interface'
import { peerIdFromPrivateKey } from '@libp2p/peer-id'
import { byteStream, multiaddrConnectionPair } from '@libp2p/utils'
import { withFewWindowUpdates, withoutLengthErrors } from '../../../../src/swarm/network/libp2p/patches.ts'

async function read(stream: MessageStream, bytes: number): Promise<Buffer> {
  const reader = byteStream(stream)
  const data = await reader.read({ bytes })
  reader.unwrap()
  return Buffer.from(data.subarray())
}

test('small frames cause no window updates, and more than a window of data arrives', async (t) => {
  const [near, far] = multiaddrConnectionPair({ delay: 0 })
  const factory = withFewWindowUpdates(yamux({ enableKeepAlive: false })())
  const [dialler, listener] = [factory.createStreamMuxer(near), factory.createStreamMuxer(far)]
  t.after(() => near.abort(new Error('the test has ended')))
  const opened = new Promise<Stream>((resolve) =>
    listener.addEventListener('stream', ({ detail }) => resolve(detail)),
  )
  const [sender, receiver] = await Promise.all([dialler.createStream(), opened])
  const pass = async (bytes: number): Promise<void> => {
    const data = randomBytes(bytes)
    sender.send(data)
    assert.ok(data.equals(await read(receiver, bytes)))
  }
  await pass(100)

  const replies = t.mock.method(far, 'send').mock
  for (let frame = 0; frame < 10; frame++) await pass(100)
  assert.equal(replies.callCount(), 0)
  await pass(600_000)
})

test('Noise reads a message that arrives byte by byte, without an error for an incomplete length', async (t) => {
  const [near, far] = multiaddrConnectionPair({ delay: 0 })
  t.after(() => near.abort(new Error('the test has ended')))
  const encrypter = async () => {
    const privateKey = await generateKeyPair('Ed25519')
    const parts = { privateKey, peerId: peerIdFromPrivateKey(privateKey), logger: { forComponent: () => near.log } }
    return noise()(parts as unknown as Parameters<ReturnType<typeof noise>>[0])
  }
  const [dialler, listener] = [await encrypter(), await encrypter()]
  const options = { skipStreamMuxerNegotiation: true }
  const [sender, receiver] = await Promise.all([
    dialler.secureOutbound(near, options),
    listener.secureInbound(far, options),
  ])
  const send = near.send.bind(near)
  near.send = (data) => [...data.subarray()].map((byte) => send(Uint8Array.of(byte))).every(Boolean)

  const errors = t.mock.method(globalThis, 'RangeError').mock
  const data = randomBytes(300)
  const received = read(withoutLengthErrors(receiver.connection), data.length)
  sender.connection.send(data)
  assert.deepEqual(await received, data)
  assert.equal(errors.callCount(), 0)
})
