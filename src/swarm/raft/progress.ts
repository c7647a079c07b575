/** Heartbeat replies without snapshot progress after which the current chunk is sent again. */
const STALLED_MAX = 10

/**
 * The leader's replication state for one member, as in etcd. `probe`: its log may not match, so one message is sent
 * at a time. `replicate`: it matches, so batches are pipelined. `snapshot`: it needs entries that were compacted.
 */
export class Progress {
  state: 'probe' | 'replicate' | 'snapshot' = 'probe'
  match: number
  next: number
  /** A message arrived since the last quorum check; true at first. */
  active = true
  /** True when the member answered in the current or the previous CheckQuorum interval. */
  recentlyActive = false
  #answered = false
  /** The last heartbeat round that the member answered. */
  round = 0
  /** True if the member has agreed to a pause since the last one began. */
  mayQuiesce = false
  /** The snapshot being sent, and how much of its data was acknowledged. */
  snapshotIndex = 0
  offset = 0
  #stalled = 0
  #waiting = false
  #inflight: number[] = []
  readonly #inflightMax: number

  constructor(match: number, next: number, inflightMax: number) {
    this.#inflightMax = inflightMax
    this.match = match
    this.next = next
  }

  get canSend(): boolean {
    return this.state === 'replicate' ? this.#inflight.length < this.#inflightMax : !this.#waiting
  }

  /** Records a message from the member. */
  heard(): void {
    this.active = true
    this.recentlyActive = true
    this.#answered = true
  }

  /** Starts a new CheckQuorum interval. */
  checked(): void {
    this.active = false
    this.recentlyActive = this.#answered
    this.#answered = false
  }

  sent(last: number): void {
    if (this.state !== 'replicate') {
      this.#waiting = true
      return
    }
    this.#inflight.push(last)
    this.next = last + 1
  }

  /** Records a successful append. Returns true if `match` advanced. */
  accepted(index: number): boolean {
    this.#waiting = false
    this.#inflight = this.#inflight.filter((last) => last > index)
    const moved = index > this.match
    this.match = Math.max(this.match, index)
    this.next = Math.max(this.next, this.match + 1)
    if (this.state === 'probe' || (this.state === 'snapshot' && this.match >= this.snapshotIndex))
      this.become('replicate')
    return moved
  }

  /** Records a rejected append at `index` and backs up to `back`. Returns false for a stale reply. */
  refused(index: number, back: number): boolean {
    if (this.state === 'replicate' ? index <= this.match : index !== this.next - 1) return false
    this.become('probe')
    this.next = Math.max(this.match + 1, Math.min(index, back + 1))
    return true
  }

  /** Unblocks sending after a heartbeat reply; anything still unacknowledged is assumed lost. */
  resume(): void {
    if (this.state === 'snapshot' && ++this.#stalled < STALLED_MAX) return
    this.#stalled = 0
    this.#waiting = false
    if (this.#inflight.length >= this.#inflightMax) this.#inflight.shift()
  }

  /** Records how much of the snapshot the member has. Returns false if that is unchanged. */
  received(offset: number): boolean {
    if (offset === this.offset) return false
    this.offset = offset
    this.#stalled = 0
    this.#waiting = false
    return true
  }

  become(state: 'probe' | 'replicate' | 'snapshot', next = this.match + 1): void {
    this.state = state
    this.#waiting = false
    this.#inflight = []
    if (state !== 'snapshot') this.next = next
  }
}
