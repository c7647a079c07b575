import { asSwarmError, type Done, failed, ok, SwarmError } from '../../common/index.ts'
import type { RaftBatch, RaftFound, RaftImage, RaftState, RaftStore } from './store.ts'
import { encodeBatch, encodeRecord, encodeState, follow, imageOf, recover, refusal } from './wal.ts'

export interface MemoryRaftStoreOptions {
  /**
   * Schedules `run`, which completes the oldest pending call. Called once per store call; must not invoke `run`
   * synchronously. After a simulated crash `run` is never invoked.
   */
  readonly defer: (run: () => void) => void
  /** The log of an earlier store. */
  readonly durable?: Uint8Array
  readonly swarm?: string
}

type FilePart = 'tail' | 'whole' | 'none'

interface Write {
  readonly place: FilePart
  readonly done: Done<void>
  encode(): Uint8Array
  /** Called when the data is on disk. */
  onSynced(): void
}

/** A call that waits for the disk. A whole file is written atomically; appended records may be torn. */
interface PendingWrite {
  readonly bytes: Uint8Array
  readonly place: FilePart
  answer(problem?: SwarmError): void
}

const PLACE = 'the log'
const NONE = new Uint8Array(0)

/** In-memory version of the store in `storage/`, for the simulation: the same bytes and answers, deterministically. */
export class MemoryRaftStore implements RaftStore {
  /** While set, every write fails with SWARM_DISK_FULL. */
  full = false
  readonly #swarm: string
  readonly #defer: (run: () => void) => void
  /** The log in pieces, joined when it is read. */
  #log: Uint8Array[]
  #image: RaftImage | undefined
  #waiting: PendingWrite[] = []
  /** Why writes are refused. */
  #broken: SwarmError | undefined = notOpen()
  #isOpen = false
  #isDead = false

  constructor({ defer, durable, swarm = 'sim' }: MemoryRaftStoreOptions) {
    this.#defer = defer
    this.#swarm = swarm
    this.#log = durable ? [durable.slice()] : []
  }

  /** Bytes that were written and not synced. */
  get unsynced(): number {
    return this.#waiting.reduce((sum, { bytes }) => sum + bytes.length, 0)
  }

  open(): Promise<RaftFound> {
    return new Promise((resolve, reject) => {
      this.#enqueue('none', NONE, () => {
        try {
          resolve(this.#open())
        } catch (thrown) {
          reject(asSwarmError(thrown))
        }
      })
    })
  }

  /** Synchronous `open`, because the simulation cannot await promises. Throws where `open` rejects. */
  openNow(): RaftFound {
    // Waiting calls refer to the log as it was before.
    this.#waiting = this.#waiting.map(({ answer }) => ({
      place: 'none',
      bytes: NONE,
      answer: () => answer(notOpen()),
    }))
    return this.#open()
  }

  create(state: RaftState, done: Done<void>): void {
    const image = imageOf(state)
    this.#write({
      place: 'whole',
      done,
      encode: () => whole(state, this.#swarm),
      onSynced: () => {
        this.#image = image
        this.#broken = undefined
      },
    })
  }

  write(batch: RaftBatch, done: Done<void>): void {
    this.#write({
      place: 'tail',
      done,
      encode: () => encodeRecord([encodeBatch(batch)]),
      onSynced: () => {
        if (this.#image) follow(this.#image, batch)
      },
    })
  }

  close(): Promise<void> {
    return new Promise((resolve) => {
      this.#enqueue('none', NONE, () => {
        this.#isOpen = false
        this.#broken = notOpen()
        resolve()
      })
    })
  }

  /**
   * Simulates a power failure: the first `keep` unsynced bytes are on disk. With `zeroes` the cut record is filled
   * with zeros, as file systems leave it. No open call is answered.
   */
  crash(keep: number, zeroes = false): void {
    let left = this.full || !this.#isOpen ? 0 : keep
    let broken = this.#broken !== undefined
    for (const { bytes, place } of this.#waiting) {
      if (place === 'tail' && broken) continue
      if (bytes.length > left) {
        const cut = [bytes.slice(0, left), new Uint8Array(zeroes ? bytes.length - left : 0)]
        if (place === 'tail' && left > 0) this.#log.push(...cut)
        break
      }
      left -= bytes.length
      this.#store(place, bytes)
      if (place === 'whole') broken = false
    }
    this.#waiting = []
    this.#isDead = true
  }

  /** Flips one bit of the log. */
  flip(at: number): void {
    const bytes = this.#bytes
    const byte = bytes[at]
    if (byte !== undefined) bytes[at] = byte ^ 0x10
  }

  /** The log that a store opened after the crash finds. */
  durable(): Uint8Array {
    return this.#bytes.slice()
  }

  get #bytes(): Uint8Array {
    const all = this.#log.length === 1 && this.#log[0] ? this.#log[0] : joined(this.#log)
    this.#log = [all]
    return all
  }

  #open(): RaftFound {
    this.#isOpen = false
    this.#broken = noLog()
    const found = recover(this.#bytes, this.#swarm)
    if (found.kind === 'newer' || found.kind === 'foreign') throw refusal(found, PLACE)
    if (found.kind === 'state') {
      if (this.full) throw diskFull()
      this.#image = imageOf(found.state)
      this.#log = [whole(found.state, this.#swarm)]
      this.#broken = undefined
    }
    this.#isOpen = true
    if (found.kind !== 'damaged') return found
    this.#log = []
    return { kind: 'damaged', why: `${PLACE} was damaged (${found.why})` }
  }

  #write({ done, encode, onSynced, place }: Write): void {
    let bytes: Uint8Array = NONE
    let tooLarge: SwarmError | undefined
    try {
      bytes = encode()
    } catch (thrown) {
      tooLarge = asSwarmError(thrown)
    }
    this.#enqueue(place, bytes, (late) => {
      const problem = late ?? this.#refused(place) ?? tooLarge
      if (problem) {
        if (!late) this.#broken ??= problem
        return done(failed(problem))
      }
      onSynced()
      this.#store(place, bytes)
      done(ok(undefined))
    })
  }

  #refused(place: FilePart): SwarmError | undefined {
    if (!this.#isOpen) return notOpen()
    if (place === 'tail' && this.#broken) return this.#broken
    return this.full ? diskFull() : undefined
  }

  #enqueue(place: FilePart, bytes: Uint8Array, answer: PendingWrite['answer']): void {
    this.#waiting.push({ place, bytes, answer })
    this.#defer(() => this.#run())
  }

  #run(): void {
    // Calls are answered in the order in which they were made, whatever order `defer` picks.
    if (!this.#isDead) this.#waiting.shift()?.answer()
  }

  #store(place: FilePart, bytes: Uint8Array): void {
    if (place === 'tail') this.#log.push(bytes)
    if (place === 'whole') this.#log = [bytes]
  }
}

const whole = (state: RaftState, swarm: string): Uint8Array => joined([...encodeState(state, swarm)])

const joined = (parts: readonly Uint8Array[]): Uint8Array => new Uint8Array(Buffer.concat(parts))

const notOpen = (): SwarmError => new SwarmError('SWARM_STOPPING', `${PLACE} is not open`)
const noLog = (): SwarmError => new SwarmError('SWARM_INTERNAL', 'there is no log yet: `create` comes first')
const diskFull = (): SwarmError => new SwarmError('SWARM_DISK_FULL', `the disk of ${PLACE} is full`)
