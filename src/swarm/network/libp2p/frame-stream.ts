import type { Stream } from '@libp2p/interface'
import { type Frame, FRAME_OVERHEAD_BYTES, type FrameKind, FrameReader, writeFrame } from '../frames.ts'

/** Small frames are written together up to this size: one encryption and one system call for all. Bytes. */
const BATCH_BYTES = 64 * 1024

export interface FrameStreamLimits {
  /** Greatest number of queued bytes. A frame that does not fit is refused, unless the queue is empty. */
  readonly queueBytesMax: number
  readonly queueFramesMax: number
}

interface FrameStreamEvents {
  frame(frame: Frame): void
  /** Called once, as the last event. */
  broken(why: string): void
}

/**
 * Sends and receives frames over one libp2p stream. Unsent frames wait here in a bounded queue: the stream gets one
 * batch at a time and only while it accepts more, because its own buffer has no useful limit.
 */
export class FrameStream {
  readonly #stream: Stream
  readonly #limits: FrameStreamLimits
  readonly #events: FrameStreamEvents
  readonly #reader = new FrameReader()
  /** A plain array, so that removed frames, which may have a megabyte, are freed. */
  readonly #queue: Frame[] = []
  #queueBytes = 0
  #flushing = false
  #closed = false
  /** True when something arrived since the last call of `takeReceived`. */
  #received = false

  constructor(stream: Stream, limits: FrameStreamLimits, events: FrameStreamEvents) {
    this.#stream = stream
    this.#limits = limits
    this.#events = events
    // libp2p does not repeat these events: the stream may have ended before this listener was added.
    if (stream.status !== 'open') queueMicrotask(() => this.#break('the stream was closed at once'))
    stream.addEventListener('close', (event) => this.#break(event.error?.message ?? 'the peer closed the stream'))
    stream.addEventListener('remoteCloseWrite', () => this.#break('the peer closed the stream'))
    stream.addEventListener('drain', () => this.#flushSoon())
    stream.addEventListener('message', ({ data }) => {
      this.#received = true
      if (data instanceof Uint8Array) this.#read(data)
      else for (const chunk of data) this.#read(chunk)
    })
  }

  /** Returns false when nothing was queued: it is closed, or the queue is full. The body must not change afterwards. */
  send(kind: FrameKind, body: Uint8Array): boolean {
    const bytes = body.length + FRAME_OVERHEAD_BYTES
    if (this.#closed) return false
    if (this.#queueBytes > 0 && this.#queueBytes + bytes > this.#limits.queueBytesMax) return false
    if (this.#queue.length >= this.#limits.queueFramesMax) return false
    this.#queue.push({ kind, body })
    this.#queueBytes += bytes
    this.#flushSoon()
    return true
  }

  takeReceived(): boolean {
    const received = this.#received
    this.#received = false
    return received
  }

  /** Writes queued frames as far as the stream accepts them now; for a last message before closing. */
  flush(): void {
    while (!this.#closed && !this.#stream.writableNeedsDrain) {
      const batch = this.#takeBatch()
      if (batch === undefined) return
      try {
        // False means that the stream took this batch and wants no more before its next 'drain'.
        if (!this.#stream.send(batch)) return
      } catch (thrown) {
        this.#break(thrown instanceof Error ? thrown.message : 'the stream is closed')
      }
    }
  }

  /** No event follows. The stream ends with its connection. */
  close(): void {
    this.#closed = true
    this.#queue.length = 0
  }

  #flushSoon(): void {
    if (this.#flushing || this.#closed) return
    this.#flushing = true
    queueMicrotask(() => {
      this.#flushing = false
      this.flush()
    })
  }

  #takeBatch(): Buffer | undefined {
    let bytes = 0
    let count = 0
    for (const { body } of this.#queue) {
      if (bytes >= BATCH_BYTES) break
      bytes += body.length + FRAME_OVERHEAD_BYTES
      count++
    }
    // Removes them at once: one by one from a long queue would be slow.
    const frames = this.#queue.splice(0, count)
    if (frames.length === 0) return undefined
    this.#queueBytes -= bytes
    const batch = Buffer.allocUnsafeSlow(bytes)
    let at = 0
    for (const frame of frames) at = writeFrame(batch, at, frame)
    return batch
  }

  #read(chunk: Uint8Array): void {
    for (const frame of this.#reader.read(chunk)) {
      // The receiver of a frame may close the stream.
      if (this.#closed) return
      this.#events.frame(frame)
    }
    if (this.#reader.broken !== undefined) this.#break(this.#reader.broken)
  }

  #break(why: string): void {
    if (this.#closed) return
    this.#closed = true
    this.#events.broken(why)
  }
}
