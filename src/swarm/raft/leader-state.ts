import type { RaftLog } from './log.ts'
import type { RaftPeer, ReplyToLeader } from './messages.ts'
import type { Outbox } from './outbox.ts'
import { Progress } from './progress.ts'
import { enterJoint, isJoint, isVoter, leaveJoint, membersOf, reached, tally } from './quorum.ts'
import { Stalls } from './stalls.ts'
import {
  ANSWER_EVERY,
  type Entry,
  type GroupTarget,
  type MemberId,
  QUIESCENCE,
  type RaftLimits,
  type Timing,
} from './types.ts'

/** A learner this close to the end of the log may become a voter. Entries. */
const CAUGHT_UP = 16

export interface LeaderStateParts {
  readonly self: MemberId
  readonly term: number
  readonly log: RaftLog
  readonly out: Outbox
  readonly timing: Timing
  readonly limits: RaftLimits
  /** The longest recent silence of earlier leaders, ticks. */
  readonly stalled: number
  /** Called when the commit index advances. */
  readonly committed: () => void
}

/** State that only a leader has: created when an election is won, dropped with the leadership. */
export class LeaderState {
  readonly #parts: LeaderStateParts
  readonly #progress = new Map<MemberId, Progress>()
  readonly #reads: { readonly id: number; readonly index: number; readonly round: number }[] = []
  /** Delays of the quorum's answers. */
  readonly #stalls: Stalls
  #sinceHeartbeat = 0
  #sinceCheck = 0
  #sinceTransfer = 0
  #idleTicks = 0
  /** Ticks left of the pause after the last heartbeat; null unless the group is quiescent. */
  #pause: number | null = null
  #round = 0
  #transfer: MemberId | null = null
  /** Index of this term's first entry. Older entries count as committed only once it is (Raft §5.4.2). */
  readonly #firstIndex: number

  constructor(parts: LeaderStateParts) {
    this.#parts = parts
    this.#stalls = new Stalls(parts.timing)
    this.#stalls.note(parts.stalled)
    this.#firstIndex = parts.log.last + 1
    // Optimistically assumes that all logs match, so that proposals need not wait for a probe. A member whose log
    // differs rejects the append.
    for (const [, progress] of this.#others()) progress.become('replicate', progress.next)
    this.#append({ kind: 'noop' })
    this.broadcast()
  }

  /** True once an entry of this term is committed. Only then may the leader serve reads and change the group. */
  get isSettled(): boolean {
    return this.#parts.log.commit >= this.#firstIndex
  }

  get peers(): readonly RaftPeer[] {
    return this.#others().map(([member, { match }]) => ({ member, match, caughtUp: this.#isCaughtUp(member) }))
  }

  /** Ticks until the next heartbeat; infinite without another member. */
  get due(): number {
    if (this.#progress.size <= 1) return Infinity
    return this.#pauseLeft + this.#parts.timing.heartbeat - this.#sinceHeartbeat
  }

  /** Ticks left of the pause, which ends early while a member has not answered the last heartbeat. */
  get #pauseLeft(): number {
    if (!this.#pause) return 0
    for (const [member, { mayQuiesce }] of this.#progress)
      if (!mayQuiesce && member !== this.#parts.self)
        return Math.max(0, this.#pause - QUIESCENCE.leaderPause + QUIESCENCE.unansweredPause)
    return this.#pause
  }

  get isQuiescent(): boolean {
    return this.#pause !== null
  }

  /** Ticks that the leader waits for its quorum, and for its disk. */
  get timeout(): number {
    return this.#stalls.factor * this.#parts.timing.electionMin
  }

  /** Advances one tick. Returns false to step down: CheckQuorum failed, or a removed leader's transfer timed out. */
  tick(): boolean {
    const { timing } = this.#parts
    this.#stalls.tick()
    if (this.#pause && this.#pauseLeft > 0) {
      this.#pause -= 1
      return true
    }
    this.#idleTicks += 1
    this.#sinceCheck += 1
    if (this.#transfer !== null && ++this.#sinceTransfer >= timing.electionMin) {
      this.#transfer = null
      if (this.isObsolete) return false
    }
    if (this.#sinceCheck % timing.electionMin === 0) {
      if (this.#hasQuorum(({ active }) => active)) {
        this.#sinceCheck = 0
        for (const progress of this.#progress.values()) progress.checked()
      } else if (this.#sinceCheck >= this.timeout) return false
    }
    if (++this.#sinceHeartbeat >= timing.heartbeat) this.heartbeat()
    return true
  }

  /** Counts ticks that this process has missed as part of the pause, since its followers have counted them. */
  stalled(ticks: number): void {
    this.#pause &&= Math.max(0, this.#pause - ticks)
  }

  /** Ends or postpones quiescence. */
  wake(): void {
    this.#idleTicks = 0
    if (this.isQuiescent) this.heartbeat()
  }

  /** Returns the index of the entry, or null during a transfer or when too much is uncommitted. */
  propose(key: string, data: string): number | null {
    const { limits, log } = this.#parts
    if (this.#transfer !== null || log.last - log.commit >= limits.uncommittedEntriesMax) return null
    this.#append({ kind: 'data', key, data })
    this.broadcast()
    return log.last
  }

  /** Begins a joint change to the target; returns null when it must not begin now. */
  change(target: GroupTarget): number | null {
    const { log } = this.#parts
    const { config } = log
    if (this.#transfer !== null || !this.isSettled || isJoint(config) || log.configIndex > log.commit) return null
    const added = target.voters.filter((member) => !config.voters.includes(member))
    if (!added.every((member) => this.#isCaughtUp(member))) return null
    this.#append({ kind: 'config', config: enterJoint(config, target) })
    this.broadcast()
    return log.last
  }

  /** Transfers leadership: takes no more proposals, and asks the target to start an election once it has the log. */
  transferTo(target: MemberId): boolean {
    const { log, self } = this.#parts
    if (target === self || !log.config.voters.includes(target)) return false
    this.wake()
    this.#transfer = target
    this.#sinceTransfer = 0
    this.#continueTransfer(target)
    return true
  }

  /** Transfers leadership to the most up-to-date voter after this leader was removed. Returns false without one. */
  leave(): boolean {
    if (this.#transfer !== null) return true
    const match = (member: MemberId): number => this.#progress.get(member)?.match ?? 0
    const [successor] = this.#parts.log.config.voters.toSorted((a, b) => match(b) - match(a))
    return successor !== undefined && this.transferTo(successor)
  }

  /** ReadIndex. Returns false when this leader cannot answer yet. */
  read(id: number): boolean {
    if (!this.isSettled) return false
    this.#idleTicks = 0
    this.#round += 1
    this.#reads.push({ id, index: this.#parts.log.commit, round: this.#round })
    this.heartbeat()
    this.#answerReads()
    return true
  }

  /** Returns the ids of the unanswered reads. */
  openReads(): readonly number[] {
    return this.#reads.map(({ id }) => id)
  }

  receive(from: MemberId, message: ReplyToLeader): void {
    const progress = this.#progress.get(from)
    if (!progress) return
    const isAwaited = !progress.active && !this.#hasQuorum(({ active }) => active)
    if (isAwaited) this.#stalls.note(this.#sinceCheck - ANSWER_EVERY * this.#parts.timing.heartbeat)
    progress.heard()
    switch (message.kind) {
      case 'append-reply':
        if (message.ok) this.#accepted(from, progress, message.index)
        else if (
          progress.refused(message.index, this.#parts.log.findConflictByTerm(message.hintIndex, message.hintTerm))
        )
          this.#send(from, progress)
        return
      case 'heartbeat-reply':
        progress.round = Math.max(progress.round, message.round)
        progress.mayQuiesce = message.mayQuiesce === true
        if (!progress.mayQuiesce) this.wake()
        progress.resume()
        // An empty append finds out what was lost (etcd: heartbeat_resp_recovers_from_probing).
        if (progress.match < this.#parts.log.last && (progress.state !== 'snapshot' || progress.canSend))
          this.#send(from, progress)
        // The request to start an election may be lost as well.
        else if (this.#transfer === from) this.#continueTransfer(from)
        this.#answerReads()
        return
      case 'snapshot-reply':
        return this.#snapshotReply(from, progress, message.index, message.offset)
    }
  }

  /** Called when the leader's own entries are on disk up to `log.stable`, so that they count towards the quorum. */
  stable(): void {
    const own = this.#progress.get(this.#parts.self)
    if (own) own.match = Math.max(own.match, this.#parts.log.stable)
    this.#commit()
  }

  broadcast(): void {
    for (const [member, progress] of this.#others()) if (progress.canSend) this.#send(member, progress)
  }

  heartbeat(): void {
    this.#sinceHeartbeat = 0
    const { log, out, term } = this.#parts
    const others = this.#others()
    // Followers answer a new round immediately, and their replies trigger retransmission.
    const needsReplies = this.#transfer !== null || others.some(([, { match }]) => match < log.last)
    if (needsReplies) this.#round += 1
    const isIdle = this.#idleTicks >= QUIESCENCE.after && !needsReplies && this.#reads.length === 0
    const quiescent = isIdle && log.commit === log.last && others.every(([, { mayQuiesce }]) => mayQuiesce)
    this.#pause = quiescent ? QUIESCENCE.leaderPause : null
    for (const [member, progress] of others) {
      const commit = Math.min(progress.match, log.commit)
      out.send(member, { kind: 'heartbeat', term, commit, round: this.#round, ...(quiescent && { quiescent }) }, 0)
      progress.mayQuiesce &&= !quiescent
    }
  }

  #others(): [MemberId, Progress][] {
    const { limits, log, self } = this.#parts
    const members = membersOf(log.config)
    for (const member of members)
      if (!this.#progress.has(member))
        this.#progress.set(member, new Progress(0, log.last + 1, limits.inflightBatchesMax))
    for (const member of this.#progress.keys()) if (!members.includes(member)) this.#progress.delete(member)
    return [...this.#progress].filter(([member]) => member !== self)
  }

  #append(body: Entry['body']): void {
    const { log, out, term } = this.#parts
    this.wake()
    const entry: Entry = { index: log.last + 1, term, body }
    log.append([entry])
    out.persist({ entries: [entry] })
  }

  #send(to: MemberId, progress: Progress): void {
    const { limits, log, out, term } = this.#parts
    const previous = progress.next - 1
    const prevTerm = log.termAt(previous)
    if (progress.state === 'snapshot' || prevTerm === undefined) return this.#sendSnapshot(to, progress)
    const entries = log.batch(progress.next, limits.batchEntriesMax, limits.batchUnitsMax)
    out.send(to, { kind: 'append', term, prevIndex: previous, prevTerm, entries, commit: log.commit }, 0)
    progress.sent(previous + entries.length)
  }

  #sendSnapshot(to: MemberId, progress: Progress): void {
    const { snapshot } = this.#parts.log
    if (progress.state !== 'snapshot' || progress.snapshotIndex !== snapshot.index) {
      progress.become('snapshot')
      progress.snapshotIndex = snapshot.index
      progress.offset = 0
    }
    const { config, data, index, term } = snapshot
    const chunk = data.slice(progress.offset, progress.offset + this.#parts.limits.chunkUnitsMax)
    const done = progress.offset + chunk.length >= data.length
    const where = { index, snapshotTerm: term, config, offset: progress.offset, chunk, done }
    this.#parts.out.send(to, { kind: 'snapshot', term: this.#parts.term, ...where }, 0)
    progress.sent(index)
  }

  #snapshotReply(from: MemberId, progress: Progress, index: number, offset: number): void {
    if (progress.state !== 'snapshot' || progress.snapshotIndex !== index || !progress.received(offset)) return
    this.#sendSnapshot(from, progress)
  }

  #accepted(from: MemberId, progress: Progress, index: number): void {
    const moved = progress.accepted(index)
    if (moved) this.#commit()
    while (progress.next <= this.#parts.log.last && progress.canSend) this.#send(from, progress)
    if (this.#transfer === from) this.#continueTransfer(from)
  }

  #continueTransfer(target: MemberId): void {
    const { log, out, term } = this.#parts
    const progress = this.#progress.get(target)
    if (progress?.match === log.last) out.send(target, { kind: 'timeout-now', term }, 0)
    else if (progress?.canSend) this.#send(target, progress)
  }

  /**
   * Commits the highest entry of the current term that a majority has, and with it all earlier ones (Raft figure 8).
   */
  #commit(): void {
    const { committed, log, term } = this.#parts
    const index = reached(log.config, (member) => this.#progress.get(member)?.match ?? 0)
    if (index <= log.commit || log.termAt(index) !== term) return
    log.commit = index
    committed()
    if (isJoint(log.config) && log.configIndex <= log.commit)
      this.#append({ kind: 'config', config: leaveJoint(log.config) })
    this.broadcast()
    this.#answerReads()
  }

  /** True when a quorum passes this test; this member always does. */
  #hasQuorum(test: (progress: Progress) => boolean): boolean {
    const { log, self } = this.#parts
    const votes = [...this.#progress].map(
      ([member, progress]) => [member, member === self || test(progress)] as const,
    )
    return tally(log.config, new Map(votes)) === 'won'
  }

  #answerReads(): void {
    for (let read = this.#reads[0]; read; read = this.#reads[0]) {
      const { id, index, round } = read
      if (!this.#hasQuorum((progress) => progress.round >= round)) return
      this.#reads.shift()
      this.#parts.out.emit({ do: 'read', id, index })
    }
  }

  #isCaughtUp(member: MemberId): boolean {
    const progress = this.#progress.get(member)
    return progress !== undefined && progress.recentlyActive && progress.match + CAUGHT_UP >= this.#parts.log.last
  }

  /** True when a committed configuration has removed this leader from the voters. */
  get isObsolete(): boolean {
    const { log, self } = this.#parts
    return log.configIndex <= log.commit && !isVoter(log.config, self)
  }
}
