import { assert, type Random, unreachable } from '../../common/index.ts'
import { LeaderState } from './leader-state.ts'
import { RaftLog } from './log.ts'
import type { RaftEffect, RaftMessage, RaftRole, RaftStatus } from './messages.ts'
import { Outbox } from './outbox.ts'
import { isVoter, tally } from './quorum.ts'
import { Stalls } from './stalls.ts'
import {
  ANSWER_EVERY,
  type Entry,
  type GroupTarget,
  type HardState,
  type MemberId,
  QUIESCENCE,
  type RaftLimits,
  raftLimits,
  type Snapshot,
  type Timing,
} from './types.ts'

/*
 * The Raft core (Ongaro & Ousterhout 2014; Ongaro's thesis for PreVote, joint consensus, transfer, ReadIndex).
 *
 * 1. A vote and a term are on disk before any message that depends on them is sent.
 * 2. A pre-vote changes neither term nor vote.
 * 3. Leader stickiness: a node that heard from a leader within `calmMin` (`electionMin` after a stall) grants no
 *    vote, unless its connection to the leader closed, or the leader started a transfer or stepped down.
 * 4. Nothing is applied before it is committed and on disk here.
 */

/** Longest duration of an election that time-outs allow for; beyond it a quorum is probably missing. Ticks. */
const ELECTION_TICKS_MAX = 75

export interface RaftInit {
  readonly self: MemberId
  readonly timing: Timing
  readonly random: Random
  /** The state that was read from disk. */
  readonly hard: HardState
  readonly snapshot: Snapshot
  readonly entries: readonly Entry[]
  readonly limits?: Partial<RaftLimits>
  /** Extra ticks that this member waits for its leader, so that preferred members are elected first. */
  readonly patience?: number
  /** Returns the round-trip time to a member in ticks. */
  readonly roundTrip?: ((member: MemberId) => number) | undefined
}

export class Raft {
  readonly #self: MemberId
  readonly #timing: Timing
  readonly #limits: RaftLimits
  #patience: number
  readonly #roundTrip: RaftInit['roundTrip']
  readonly #random: Random
  readonly #log: RaftLog
  readonly #out = new Outbox()
  #term: number
  #vote: MemberId | null
  #role: RaftRole = 'follower'
  #leader: MemberId | null = null
  #leading: LeaderState | undefined
  #elapsed = 0
  #timeout: number
  /** Ticks since the last message of a leader. */
  #sinceLeader = 0
  /** True after a heartbeat that announced a pause, during which `#elapsed` stands still. */
  #isPaused = false
  /** Heartbeats received since the last reply, and the round of that reply. */
  #unanswered = 0
  #answered = -1
  /** Elections since this member last knew a leader. */
  #attempts = 0
  /** Duration of the running election. It shows how slow the members are, so its time-outs grow with it. */
  #electionTicks = 0
  /** Ticks until the pre-vote that follows the loss of the connection to the leader. */
  #earlyCampaignIn: number | null = null
  #leaderLost = false
  /** True when this member gave way to another member's pre-vote since it last knew a leader. */
  #hasYielded = false
  /** The last leader that stepped down. This member does not yield to it, because it may be unable to receive. */
  #steppedDown: MemberId | null = null
  /** Recent stalls of leaders that turned out to be alive. */
  readonly #stalls: Stalls
  /** Ticks since the term began. */
  #termTicks = 0
  readonly #votes = new Map<MemberId, boolean>()
  /** The write with this member's vote for itself; the vote counts when the write is done. */
  #ownVote = 0
  /** Entries on their way to disk. */
  #writing: { readonly id: number; readonly index: number; readonly term: number }[] = []
  #writingTicks = 0
  /** The term in the last `state` effect. */
  #reportedTerm: number
  #incoming: { readonly index: number; readonly data: string } | undefined

  constructor({ entries, hard, limits, patience = 0, random, roundTrip, self, snapshot, timing }: RaftInit) {
    this.#self = self
    assert(patience >= 0, 'the patience of a member is not negative')
    this.#timing = timing
    this.#stalls = new Stalls(timing)
    this.#limits = { ...raftLimits, ...limits }
    this.#patience = patience
    this.#roundTrip = roundTrip
    this.#random = random
    this.#term = hard.term
    this.#reportedTerm = hard.term
    this.#vote = hard.vote
    this.#log = new RaftLog(snapshot, entries)
    assert(this.#log.lastTerm <= hard.term, 'the log is of a later term than the hard state')
    this.#timeout = this.#drawElection()
  }

  get status(): RaftStatus {
    const { commit, last } = this.#log
    return {
      role: this.#role,
      term: this.#term,
      vote: this.#vote,
      leader: this.#leader,
      commit,
      last,
      sinceLeader: this.#leading ? 0 : this.#sinceLeader,
      config: this.#log.config,
      peers: this.#leading?.peers ?? [],
    }
  }
  get log(): RaftLog {
    return this.#log
  }

  get role(): RaftRole {
    return this.#role
  }
  get term(): number {
    return this.#term
  }
  get leader(): MemberId | null {
    return this.#leader
  }

  /**
   * Ticks until the core needs a punctual tick: the leader's next heartbeat, or the next tick if an election may be
   * near. Infinity when the caller may deliver ticks late, in a batch.
   */
  get due(): number {
    if (this.#leading) return this.#leading.due
    if (this.#isPaused) return QUIESCENCE.followerPause - this.#sinceLeader
    return this.#leader === null || this.#leaderLost || this.#elapsed > 1.2 * this.#timing.heartbeat ? 1 : Infinity
  }

  /** True while heartbeats and election timers pause: see `QUIESCENCE`. */
  get isQuiescent(): boolean {
    return this.#leading?.isQuiescent ?? this.#isPaused
  }

  /** Changes the extra waiting time of a follower; see `RaftInit`. */
  set patience(ticks: number) {
    assert(ticks >= 0, 'the patience of a member is not negative')
    if (this.#role === 'follower') this.#timeout += ticks - this.#patience
    this.#patience = ticks
  }

  tick(): readonly RaftEffect[] {
    this.#writingTicks = this.#out.isWaiting ? this.#writingTicks + 1 : 0
    this.#stalls.tick()
    this.#termTicks += 1
    const isElecting = this.#leaderLost || this.#hasYielded || this.#attempts > 0
    this.#electionTicks = isElecting ? Math.min(ELECTION_TICKS_MAX, this.#electionTicks + 1) : 0
    this.#sinceLeader += 1
    if (this.#leading) {
      // A leader whose disk hangs steps down, so that its followers can elect a working one.
      const fit = this.#leading.tick() && this.#writingTicks <= this.#leading.timeout
      if (!fit) this.#stepDown()
    } else if (this.#isPaused) {
      if (this.#sinceLeader >= QUIESCENCE.followerPause) this.#wake()
    } else {
      this.#elapsed += 1
      if (this.#earlyCampaignIn !== null) this.#earlyCampaignIn -= 1
      if (this.#elapsed >= this.#timeout || (this.#earlyCampaignIn !== null && this.#earlyCampaignIn <= 0))
        this.#campaign()
    }
    return this.#takeEffects()
  }

  /**
   * Called when the connection to a member closed. If it was the leader, voters campaign early, staggered by `rank`:
   * 20 ms apart, plus up to 10 ms until the next tick. There is no jitter, which could make two ranks collide.
   */
  peerLost(member: MemberId, rank: number): readonly RaftEffect[] {
    if (member === this.#leader && !this.#leading) {
      this.#isPaused = false
      this.#leaderLost = true
      this.#earlyCampaignIn = 1 + 2 * rank
    }
    return this.#takeEffects()
  }

  /** The process or the machine was suspended: everything this node knows may be outdated. */
  resumed(): readonly RaftEffect[] {
    if (this.#leading) this.#becomeFollower(this.#term, null)
    this.#elapsed = 0
    return this.wake()
  }

  /** Called when the process was too busy for this many ticks, which do not count against time-outs. */
  stalled(ticks: number): void {
    this.#leading?.stalled(ticks)
  }

  /** Ends quiescence, so that a silent leader is replaced within an election time-out from this call. */
  wake(): readonly RaftEffect[] {
    this.#wake()
    return this.#takeEffects()
  }

  #wake(): void {
    this.#leading?.wake()
    if (!this.#isPaused || this.#leader === null) return
    this.#isPaused = false
    // The next heartbeat is a round trip away, and the time-out allows only for a heartbeat interval.
    const { electionMin, heartbeat } = this.#timing
    this.#timeout += Math.min(electionMin, Math.max(0, (this.#roundTrip?.(this.#leader) ?? 0) - heartbeat))
    // The last reply once more, without the agreement to a pause, makes the leader send heartbeats again.
    this.#out.send(this.#leader, { kind: 'heartbeat-reply', term: this.#term, round: this.#answered }, this.#out.hard)
  }

  /** Leader only. Returns the index, or null when refused: not the leader, a transfer, or too much uncommitted. */
  propose(key: string, data: string): { readonly index: number | null; readonly effects: readonly RaftEffect[] } {
    const index = this.#leading?.propose(key, data) ?? null
    return { index, effects: this.#takeEffects() }
  }

  /** Leader only. Returns null when a change must not begin now. */
  change(target: GroupTarget): { readonly index: number | null; readonly effects: readonly RaftEffect[] } {
    const index = this.#leading?.change(target) ?? null
    return { index, effects: this.#takeEffects() }
  }

  transfer(target: MemberId): { readonly ok: boolean; readonly effects: readonly RaftEffect[] } {
    const ok = this.#leading?.transferTo(target) ?? false
    return { ok, effects: this.#takeEffects() }
  }

  /** Leader only. Answered by the effect `read`, or `read-lost` when leadership is lost. */
  read(id: number): { readonly ok: boolean; readonly effects: readonly RaftEffect[] } {
    const ok = this.#leading?.read(id) ?? false
    return { ok, effects: this.#takeEffects() }
  }

  /** Replaces the log up to `applied` with a snapshot; `data` is the serialized state machine. */
  compact(data: string): readonly RaftEffect[] {
    const index = this.#log.applied
    const term = this.#log.termAt(index)
    assert(term !== undefined, 'what is applied is in the log')
    const snapshot: Snapshot = { index, term, config: this.#log.configAt(index), data }
    this.#log.restore(snapshot)
    this.#out.persist({ snapshot })
    return this.#takeEffects()
  }

  persisted(id: number): readonly RaftEffect[] {
    this.#out.persisted(id)
    this.#writingTicks = 0
    for (const written of this.#writing.filter((writing) => writing.id <= id)) {
      // An entry that was replaced while it was being written is not the one on disk.
      if (this.#log.termAt(written.index) === written.term)
        this.#log.stable = Math.max(this.#log.stable, written.index)
    }
    this.#writing = this.#writing.filter((writing) => writing.id > id)
    if (this.#role === 'candidate' && this.#ownVote !== 0 && id >= this.#ownVote) {
      this.#ownVote = 0
      this.#countVote(this.#self, true)
    }
    this.#leading?.stable()
    this.#afterStep()
    return this.#takeEffects()
  }

  receive(from: MemberId, message: RaftMessage): readonly RaftEffect[] {
    if (this.#checkTerm(from, message)) this.#dispatch(from, message)
    this.#afterStep()
    return this.#takeEffects()
  }

  /** Returns false when the message is to be ignored. */
  #checkTerm(from: MemberId, message: RaftMessage): boolean {
    const { kind, term } = message
    if (kind === 'pre-vote') return true
    if (kind === 'pre-vote-reply' && message.granted) return true
    if (term > this.#term) {
      if (kind === 'vote' && !message.transfer && this.#isSticky()) return false
      const isFromLeader = kind === 'append' || kind === 'heartbeat' || kind === 'snapshot'
      // A last heartbeat tells all members that the replaced leader was only busy.
      if (isFromLeader) this.#leading?.heartbeat()
      this.#becomeFollower(term, isFromLeader ? from : null)
      return true
    }
    if (term === this.#term) return true
    // A leader or candidate of an older term learns the new one from the answer.
    if (kind === 'append' || kind === 'heartbeat' || kind === 'snapshot') {
      this.#noteDeposedLeader()
      this.#reply(from, false, 0)
    } else if (kind === 'vote') this.#out.send(from, { kind: 'vote-reply', term: this.#term, granted: false })
    return false
  }

  /** Records a stall if a deposed leader is heard soon after its term ended, but too late for a message in flight. */
  #noteDeposedLeader(): void {
    const { electionMin, heartbeat } = this.#timing
    const [waited] = this.#timeoutRange
    const soon = Math.max(electionMin, 2 * waited)
    if (this.#termTicks > heartbeat && this.#termTicks < soon) this.#stalls.note(waited + this.#termTicks)
  }

  #dispatch(from: MemberId, message: RaftMessage): void {
    switch (message.kind) {
      case 'pre-vote':
        return this.#preVote(from, message)
      case 'vote':
        return this.#voteFor(from, message)
      case 'pre-vote-reply':
        if (this.#role === 'pre-candidate' && message.proposed === this.#term + 1)
          this.#countVote(from, message.granted)
        return
      case 'vote-reply':
        if (this.#role === 'candidate') this.#countVote(from, message.granted)
        return
      case 'append':
        this.#heardFromLeader(from)
        return this.#append(from, message)
      case 'heartbeat':
        return this.#heartbeat(from, message)
      case 'snapshot':
        this.#heardFromLeader(from)
        return this.#snapshot(from, message)
      case 'timeout-now':
        if (this.mayCampaign) this.#becomeCandidate(true)
        return
      case 'append-reply':
      case 'heartbeat-reply':
      case 'snapshot-reply':
        return this.#leading?.receive(from, message)
      default:
        unreachable(message)
    }
  }

  #heartbeat(from: MemberId, { commit, quiescent, round }: Extract<RaftMessage, { kind: 'heartbeat' }>): void {
    // The leader counts entries that this member lacks, so its disk is an old copy. Only the leader of a new term
    // sends them again.
    if (commit > this.#log.last) {
      this.#becomeFollower(this.#term + 1, null)
      return this.#reply(from, false, 0)
    }
    this.#unanswered += 1
    this.#heardFromLeader(from)
    this.#log.commit = Math.max(this.#log.commit, commit)
    if (quiescent) this.#isPaused = true
    else if (this.#unanswered < ANSWER_EVERY && round === this.#answered) return
    this.#unanswered = 0
    this.#answered = round
    // Waits only for the hard state's write: followers with slow disks must not cost a leader its quorum.
    this.#out.send(from, { kind: 'heartbeat-reply', term: this.#term, round, mayQuiesce: true }, this.#out.hard)
  }

  // --- elections

  /** True when it heard from a leader recently, or is one: no election is needed. */
  #isSticky(): boolean {
    if (this.#leading) return true
    return this.#leader !== null && this.#elapsed < this.#timeoutRange[0] && !this.#leaderLost
  }

  /** The range of the election timeout in ticks, upper bound exclusive. */
  get #timeoutRange(): readonly [number, number] {
    const { calmMax, calmMin, electionMax, electionMin } = this.#timing
    const { factor, longest } = this.#stalls
    return longest > 0 ? [factor * electionMin, factor * electionMax] : [calmMin, calmMax]
  }

  /**
   * True when this member is a voter in the newest configuration or, while that is uncommitted, in the previous one:
   * a removed voter may be the only holder of the entry that the new set needs (thesis §4.2.2). A new voter does not
   * wait for its promotion to commit. Joint consensus makes that safe, and waiting would deadlock a group whose
   * members all restarted, since none of them knows the commit index.
   */
  get mayCampaign(): boolean {
    const { commit, config, configIndex } = this.#log
    if (isVoter(config, this.#self)) return true
    return configIndex > commit && isVoter(this.#log.configAt(configIndex - 1), this.#self)
  }

  /** Steps down and campaigns soon: the pre-vote tells the followers, which would otherwise wait a full time-out. */
  #stepDown(): void {
    this.#becomeFollower(this.#term, null)
    this.#timeout = this.#timing.retryMin
  }

  #campaign(): void {
    this.#earlyCampaignIn = null
    this.#elapsed = 0
    this.#timeout = this.#drawElection()
    // A learner also forgets its leader, so that stickiness does not make it block an election.
    if (!this.mayCampaign) return this.#become('follower', null)
    this.#timeout = this.#drawRetry()
    this.#attempts += 1
    this.#become('pre-candidate', null)
    this.#votes.clear()
    const { last: lastIndex, lastTerm } = this.#log
    for (const member of this.#otherVoters())
      this.#out.send(member, { kind: 'pre-vote', term: this.#term + 1, lastIndex, lastTerm })
    this.#countVote(this.#self, true)
  }

  /** Starts a real election: a new term, with a vote for itself. */
  #becomeCandidate(transfer: boolean): void {
    this.#earlyCampaignIn = null
    // Allows for a round trip as slow as the pre-vote's, plus two disk writes.
    this.#timeout = this.#drawRetry() + (transfer ? 0 : 2 * Math.max(this.#elapsed, this.#electionTicks))
    this.#elapsed = 0
    this.#term += 1
    this.#termTicks = 0
    this.#vote = this.#self
    this.#become('candidate', null)
    this.#votes.clear()
    this.#ownVote = this.#persistHard()
    const { last: lastIndex, lastTerm } = this.#log
    for (const member of this.#otherVoters())
      this.#out.send(member, { kind: 'vote', term: this.#term, lastIndex, lastTerm, transfer })
  }

  #otherVoters(): readonly MemberId[] {
    const { outgoing, voters } = this.#log.config
    return [...new Set([...voters, ...outgoing])].filter((member) => member !== this.#self)
  }

  #preVote(from: MemberId, { lastIndex, lastTerm, term }: Extract<RaftMessage, { kind: 'pre-vote' }>): void {
    this.#wake()
    // A leader asks for votes only after it stepped down.
    if (from === this.#leader && term > this.#term) {
      this.#becomeFollower(this.#term, null)
      this.#timeout = this.#drawRetry() + this.#patience
      this.#steppedDown = from
    }
    // Of two pre-candidates with equal terms and logs, only the lower id goes on. After a refusal or a failed attempt
    // it may be the one that cannot win.
    const isEqual = term === this.#term + 1 && lastIndex === this.#log.last && lastTerm === this.#log.lastTerm
    const mayWin = this.#attempts === 1 && this.#votes.values().every(Boolean)
    const isPreferred = this.#role === 'pre-candidate' && isEqual && this.#self < from && mayWin
    const granted =
      term > this.#term && !isPreferred && !this.#isSticky() && this.#log.isUpToDate(lastIndex, lastTerm)
    this.#out.send(from, { kind: 'pre-vote-reply', term: this.#term, proposed: term, granted })
    if (granted && from !== this.#steppedDown) this.#yieldTo(from)
  }

  /**
   * Postpones this member's campaign to avoid a split vote; of two pre-candidates the lower id continues. Yields only
   * once, because a member that can send but not receive would repeat its pre-vote forever.
   */
  #yieldTo(other: MemberId): void {
    if (this.#hasYielded || this.#role === 'candidate' || (this.#role === 'pre-candidate' && this.#self < other))
      return
    this.#hasYielded = true
    this.#earlyCampaignIn = null
    const wait = this.#timing.retryMax + this.#electionTicks + 2 * this.#stalls.longest
    this.#timeout = Math.max(this.#timeout, this.#elapsed + wait)
    if (this.#role === 'pre-candidate') this.#become('follower', null)
  }

  /** Learners answer too: one may have been promoted without knowing it yet. */
  #voteFor(from: MemberId, { lastIndex, lastTerm }: Extract<RaftMessage, { kind: 'vote' }>): void {
    const free = this.#vote === null || this.#vote === from
    const granted = free && this.#leader === null && this.#log.isUpToDate(lastIndex, lastTerm)
    if (granted && this.#vote === null) {
      this.#vote = from
      this.#persistHard()
    }
    if (granted) {
      this.#elapsed = 0
      this.#timeout = this.#drawElection() + this.#electionTicks
    }
    this.#out.send(from, { kind: 'vote-reply', term: this.#term, granted })
  }

  #countVote(from: MemberId, granted: boolean): void {
    if (!this.#votes.has(from)) this.#votes.set(from, granted)
    const verdict = tally(this.#log.config, this.#votes)
    if (verdict === 'lost') this.#giveUp()
    else if (verdict === 'won' && this.#role === 'pre-candidate') this.#becomeCandidate(false)
    else if (verdict === 'won' && this.#role === 'candidate') this.#becomeLeader()
  }

  /** Ends a lost election. A candidate retries soon (split vote); a pre-candidate waits a full election time-out. */
  #giveUp(): void {
    const split = this.#role === 'candidate'
    this.#becomeFollower(this.#term, null)
    if (split) this.#timeout = this.#drawRetry()
  }

  #becomeLeader(): void {
    this.#become('leader', this.#self)
    this.#leading = new LeaderState({
      self: this.#self,
      term: this.#term,
      log: this.#log,
      out: this.#out,
      timing: this.#timing,
      limits: this.#limits,
      stalled: this.#stalls.longest,
      committed: () => this.#apply(),
    })
  }

  #becomeFollower(term: number, leader: MemberId | null): void {
    for (const id of this.#leading?.openReads() ?? []) this.#out.emit({ do: 'read-lost', id })
    this.#leading = undefined
    this.#elapsed = 0
    this.#timeout = this.#drawElection()
    if (term > this.#term) {
      this.#term = term
      this.#termTicks = 0
      this.#earlyCampaignIn = null
      this.#vote = null
      this.#persistHard()
    }
    this.#become('follower', leader)
  }

  #become(role: RaftRole, leader: MemberId | null): void {
    const before = `${this.#role} ${this.#leader} ${this.#reportedTerm}`
    this.#role = role
    this.#leader = leader
    this.#isPaused = false
    this.#ownVote = role === 'candidate' ? this.#ownVote : 0
    if (leader !== null) {
      this.#leaderLost = false
      this.#attempts = 0
      this.#steppedDown = null
      this.#hasYielded = false
    }
    if (before === `${role} ${leader} ${this.#term}`) return
    this.#reportedTerm = this.#term
    this.#out.emit({ do: 'state', role, term: this.#term, leader })
  }

  /** Called for each message of the leader of this term. */
  #heardFromLeader(from: MemberId): void {
    assert(this.#role !== 'leader', 'two leaders of one term')
    if (this.#leader === from) this.#stalls.note(this.#elapsed)
    // Redraws the time-out, because a candidate's short one would expire between two heartbeats.
    this.#timeout = this.#drawElection()
    if (this.#role !== 'follower' || this.#leader !== from) {
      this.#become('follower', from)
      this.#answered = -1
    }
    this.#elapsed = 0
    this.#sinceLeader = 0
    this.#isPaused = false
    this.#earlyCampaignIn = null
    this.#leaderLost = false
    this.#hasYielded = false
  }

  // --- the log of a follower

  #append(from: MemberId, message: Extract<RaftMessage, { kind: 'append' }>): void {
    const { commit, entries, prevIndex, prevTerm } = message
    const log = this.#log
    // An old append: what is committed matches already.
    if (prevIndex < log.commit) return this.#reply(from, true, log.commit)
    if (log.termAt(prevIndex) !== prevTerm)
      return this.#reply(from, false, prevIndex, log.findConflictByTerm(prevIndex, prevTerm))
    const fresh = entries.findIndex(({ index, term }) => log.termAt(index) !== term)
    if (fresh !== -1) this.#write(entries.slice(fresh))
    const last = prevIndex + entries.length
    log.commit = Math.max(log.commit, Math.min(commit, last))
    this.#reply(from, true, last)
  }

  /** Answers an append; see `append-reply`. */
  #reply(to: MemberId, ok: boolean, index: number, hintIndex = 0): void {
    const hintTerm = this.#log.termAt(hintIndex) ?? 0
    this.#out.send(to, { kind: 'append-reply', term: this.#term, ok, index, hintIndex, hintTerm })
  }

  #write(entries: readonly Entry[]): void {
    const first = entries[0]
    if (!first) return
    if (first.index <= this.#log.last) this.#log.truncate(first.index)
    // A pending write of a replaced entry must not mark the new entry at that index as stable.
    this.#writing = this.#writing.filter(({ index }) => index < first.index)
    this.#log.append(entries)
    this.#out.persist({ entries })
  }

  #snapshot(from: MemberId, message: Extract<RaftMessage, { kind: 'snapshot' }>): void {
    const { chunk, config, done, index, offset, snapshotTerm } = message
    if (index <= this.#log.commit) return this.#reply(from, true, this.#log.commit)
    const before = offset > 0 && this.#incoming?.index === index ? this.#incoming.data : ''
    const isNext = before.length === offset
    const data = isNext ? before + chunk : before
    if (isNext) this.#incoming = { index, data }
    if (!isNext || !done)
      return this.#out.send(from, { kind: 'snapshot-reply', term: this.#term, index, offset: data.length })
    this.#incoming = undefined
    const snapshot: Snapshot = { index, term: snapshotTerm, config, data }
    this.#log.restore(snapshot)
    this.#out.persist({ snapshot })
    this.#out.emit({ do: 'restore', snapshot })
    this.#reply(from, true, index)
  }

  // --- after each step

  #afterStep(): void {
    this.#apply()
    if (this.#leading?.isObsolete && !this.#leading.leave()) this.#becomeFollower(this.#term, null)
  }

  #apply(): void {
    const to = Math.min(this.#log.commit, this.#log.stable)
    if (to <= this.#log.applied) return
    const entries = this.#log.slice(this.#log.applied + 1, to, Number.POSITIVE_INFINITY)
    this.#log.applied = to
    this.#out.emit({ do: 'apply', entries })
  }

  #persistHard(): number {
    return this.#out.persist({ hard: { term: this.#term, vote: this.#vote } })
  }

  #draw(from: number, below: number): number {
    return from + this.#random.below(below - from)
  }

  #drawElection(): number {
    return this.#draw(...this.#timeoutRange) + this.#patience
  }

  /** Draws the election backoff. It doubles with each attempt, because on busy machines votes arrive late. */
  #drawRetry(): number {
    const { electionMax, electionMin, retryMax, retryMin } = this.#timing
    const times = 2 ** Math.max(0, this.#attempts - 1)
    const drawn = this.#draw(Math.min(retryMin * times, electionMin), Math.min(retryMax * times, 2 * electionMax))
    return drawn + this.#stalls.longest
  }

  /** Returns the effects, and notes their entries as being written to disk. */
  #takeEffects(): readonly RaftEffect[] {
    const effects = this.#out.take()
    for (const effect of effects) {
      const last = effect.do === 'persist' ? effect.entries?.at(-1) : undefined
      if (effect.do === 'persist' && last) this.#writing.push({ id: effect.id, index: last.index, term: last.term })
    }
    return effects
  }
}
