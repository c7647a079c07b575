import { assert, type Random, unreachable } from '../common/index.ts'
import { isVoter, tally } from './quorum.ts'
import type { RaftEffect, RaftMessage, RaftRole, RaftStatus } from './messages.ts'
import { Leading } from './leading.ts'
import { RaftLog } from './log.ts'
import { Outbox } from './outbox.ts'
import { Stalls } from './stalls.ts'
import {
  ANSWER_EVERY,
  type Entry,
  type GroupTarget,
  type HardState,
  type MemberId,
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
 * 3. A node that heard from a leader within `calmMin`, or `electionMin` after a stall, does not help to replace it,
 *    unless its own connection to that leader is closed, or the leader itself asked for the election or for votes.
 * 4. Nothing is applied before it is committed and on disk here.
 */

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
}

export class Raft {
  readonly #self: MemberId
  readonly #timing: Timing
  readonly #limits: RaftLimits
  #patience: number
  readonly #random: Random
  readonly #log: RaftLog
  readonly #out = new Outbox()
  #term: number
  #vote: MemberId | null
  #role: RaftRole = 'follower'
  #leader: MemberId | null = null
  #leading: Leading | undefined
  #elapsed = 0
  #timeout: number
  /** Heartbeats since the last one that was answered, and the round of that one. */
  #unanswered = 0
  #answered = -1
  /** Elections since this member last knew a leader. */
  #attempts = 0
  /** Ticks until the pre-vote that follows the loss of the connection to the leader. */
  #hint: number | null = null
  #leaderLost = false
  /** True when this member gave way to another member's pre-vote since it last knew a leader. */
  #hasYielded = false
  /** The leader that stepped down last. This member does not give way to it, because it may hear nothing. */
  #steppedDown: MemberId | null = null
  /** Silences of leaders that came back. */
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

  constructor({ entries, hard, limits, patience = 0, random, self, snapshot, timing }: RaftInit) {
    this.#self = self
    assert(patience >= 0, 'the patience of a member is not negative')
    this.#timing = timing
    this.#stalls = new Stalls(timing)
    this.#limits = { ...raftLimits, ...limits }
    this.#patience = patience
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
      sinceLeader: this.#leading ? 0 : this.#elapsed,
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
   * Ticks until exact time counts: for the next heartbeat of a leader, and for an election without a leader or when its
   * heartbeats are missing. Infinite when ticks may be counted later.
   */
  get due(): number {
    if (this.#leading) return this.#leading.due
    return this.#leader === null || this.#leaderLost || this.#elapsed > 1.2 * this.#timing.heartbeat ? 1 : Infinity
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
    if (this.#leading) {
      // A leader whose disk hangs steps down, so that its followers can elect a working one.
      const fit = this.#leading.tick() && this.#writingTicks <= this.#leading.timeout
      if (!fit) this.#stepDown()
    } else {
      this.#elapsed += 1
      if (this.#hint !== null) this.#hint -= 1
      if (this.#elapsed >= this.#timeout || (this.#hint !== null && this.#hint <= 0)) this.#campaign()
    }
    return this.#takeEffects()
  }

  /**
   * The connection to a member closed. If it was the leader, voters start an election early, by `rank`: 20 ms
   * apart, plus up to 10 ms until the next tick. Randomness on top could make two ranks collide.
   */
  peerLost(member: MemberId, rank: number): readonly RaftEffect[] {
    if (member === this.#leader && !this.#leading) {
      this.#leaderLost = true
      this.#hint = 1 + 2 * rank
    }
    return this.#takeEffects()
  }

  /** The process or the machine was suspended: everything this node knows may be outdated. */
  resumed(): readonly RaftEffect[] {
    if (this.#leading) this.#follow(this.#term, null)
    this.#elapsed = 0
    return this.#takeEffects()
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

  /** Replaces the log up to `applied` by this state of the state machine. */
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
      this.#count(this.#self, true)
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
      const led = kind === 'append' || kind === 'heartbeat' || kind === 'snapshot'
      // A last heartbeat tells all members that the replaced leader was only busy.
      if (led) this.#leading?.heartbeat()
      this.#follow(term, led ? from : null)
      return true
    }
    if (term === this.#term) return true
    // A leader or candidate of an older term learns the new one from the answer.
    if (kind === 'append' || kind === 'heartbeat' || kind === 'snapshot') {
      this.#noteReturn()
      this.#reply(from, false, 0)
    } else if (kind === 'vote') this.#out.send(from, { kind: 'vote-reply', term: this.#term, granted: false })
    return false
  }

  /** A leader that comes back soon after it was replaced, and later than a message on its way, was busy, not hung. */
  #noteReturn(): void {
    const { electionMin, heartbeat } = this.#timing
    const [waited] = this.#silence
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
        if (this.#role === 'pre-candidate' && message.proposed === this.#term + 1) this.#count(from, message.granted)
        return
      case 'vote-reply':
        if (this.#role === 'candidate') this.#count(from, message.granted)
        return
      case 'append':
        this.#hear(from)
        return this.#append(from, message)
      case 'heartbeat':
        this.#unanswered += 1
        this.#hear(from)
        this.#log.commit = Math.max(this.#log.commit, Math.min(message.commit, this.#log.last))
        if (this.#unanswered < ANSWER_EVERY && message.round === this.#answered) return
        this.#unanswered = 0
        this.#answered = message.round
        // Waits for the term's write only: followers with slow disks must not cost a leader its quorum.
        return this.#out.send(
          from,
          { kind: 'heartbeat-reply', term: this.#term, round: message.round },
          this.#out.hard,
        )
      case 'snapshot':
        this.#hear(from)
        return this.#snapshot(from, message)
      case 'timeout-now':
        if (this.mayCampaign) this.#stand(true)
        return
      case 'append-reply':
      case 'heartbeat-reply':
      case 'snapshot-reply':
        return this.#leading?.receive(from, message)
      default:
        unreachable(message)
    }
  }

  // --- elections

  /** True when it heard from a leader recently, or is one: no election is needed. */
  #isSticky(): boolean {
    if (this.#leading) return true
    return this.#leader !== null && this.#elapsed < this.#silence[0] && !this.#leaderLost
  }

  /** Time that a leader may be silent: the least and, exclusive, the greatest number of ticks. */
  get #silence(): readonly [number, number] {
    const { calmMax, calmMin, electionMax, electionMin } = this.#timing
    const { factor, longest } = this.#stalls
    return longest > 0 ? [factor * electionMin, factor * electionMax] : [calmMin, calmMax]
  }

  /**
   * True when this member is a voter of the newest configuration, committed or not, or, while that is not known to be
   * committed, of the one before it: only a member of the old set may hold the entry that lets the new one elect
   * (thesis §4.2.2). Waiting until its own admission is committed is not needed for safety with joint
   * configurations, and would stop a group whose members all restarted, since none knows what is committed.
   */
  get mayCampaign(): boolean {
    const { commit, config, configIndex } = this.#log
    if (isVoter(config, this.#self)) return true
    return configIndex > commit && isVoter(this.#log.configAt(configIndex - 1), this.#self)
  }

  /** The pre-vote that follows soon tells the followers, which would otherwise wait a whole time-out. */
  #stepDown(): void {
    this.#follow(this.#term, null)
    this.#timeout = this.#timing.retryMin
  }

  #campaign(): void {
    this.#hint = null
    this.#elapsed = 0
    this.#timeout = this.#drawElection()
    // A member that may not campaign lost its leader all the same, and must not keep others from electing one.
    if (!this.mayCampaign) return this.#become('follower', null)
    this.#timeout = this.#drawRetry()
    this.#attempts += 1
    this.#become('pre-candidate', null)
    this.#votes.clear()
    const { last: lastIndex, lastTerm } = this.#log
    for (const member of this.#electors())
      this.#out.send(member, { kind: 'pre-vote', term: this.#term + 1, lastIndex, lastTerm })
    this.#count(this.#self, true)
  }

  /** Starts a real election: a new term, with a vote for itself. */
  #stand(transfer: boolean): void {
    this.#hint = null
    // Votes take as long as the pre-votes did, and two writes to disk.
    this.#timeout = this.#drawRetry() + (transfer ? 0 : 2 * this.#elapsed)
    this.#elapsed = 0
    this.#term += 1
    this.#termTicks = 0
    this.#vote = this.#self
    this.#become('candidate', null)
    this.#votes.clear()
    this.#ownVote = this.#persistHard()
    const { last: lastIndex, lastTerm } = this.#log
    for (const member of this.#electors())
      this.#out.send(member, { kind: 'vote', term: this.#term, lastIndex, lastTerm, transfer })
  }

  #electors(): readonly MemberId[] {
    const { outgoing, voters } = this.#log.config
    return [...new Set([...voters, ...outgoing])].filter((member) => member !== this.#self)
  }

  #preVote(from: MemberId, { lastIndex, lastTerm, term }: Extract<RaftMessage, { kind: 'pre-vote' }>): void {
    // A leader asks for votes only after it stepped down.
    if (from === this.#leader && term > this.#term) {
      this.#follow(this.#term, null)
      this.#timeout = this.#drawRetry() + this.#patience
      this.#steppedDown = from
    }
    const granted = term > this.#term && !this.#isSticky() && this.#log.isUpToDate(lastIndex, lastTerm)
    this.#out.send(from, { kind: 'pre-vote-reply', term: this.#term, proposed: term, granted })
    if (granted && from !== this.#steppedDown) this.#yieldTo(from)
  }

  /**
   * Lets another member go first, so that votes are not split; of two that ask at once the lesser id goes on. Once
   * only: a member that hears nothing asks again and again.
   */
  #yieldTo(other: MemberId): void {
    if (this.#hasYielded || this.#role === 'candidate' || (this.#role === 'pre-candidate' && this.#self < other))
      return
    this.#hasYielded = true
    this.#hint = null
    this.#timeout = Math.max(this.#timeout, this.#elapsed + this.#timing.retryMax + 2 * this.#stalls.longest)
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
      this.#timeout = this.#drawElection()
    }
    this.#out.send(from, { kind: 'vote-reply', term: this.#term, granted })
  }

  #count(from: MemberId, granted: boolean): void {
    if (!this.#votes.has(from)) this.#votes.set(from, granted)
    const verdict = tally(this.#log.config, this.#votes)
    if (verdict === 'lost') this.#giveUp()
    else if (verdict === 'won' && this.#role === 'pre-candidate') this.#stand(false)
    else if (verdict === 'won' && this.#role === 'candidate') this.#lead()
  }

  /** A split vote is tried again soon; a member that was refused waits like any other. */
  #giveUp(): void {
    const split = this.#role === 'candidate'
    this.#follow(this.#term, null)
    if (split) this.#timeout = this.#drawRetry()
  }

  #lead(): void {
    this.#become('leader', this.#self)
    this.#leading = new Leading({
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

  #follow(term: number, leader: MemberId | null): void {
    for (const id of this.#leading?.openReads() ?? []) this.#out.emit({ do: 'read-lost', id })
    this.#leading = undefined
    this.#elapsed = 0
    this.#timeout = this.#drawElection()
    if (term > this.#term) {
      this.#term = term
      this.#termTicks = 0
      this.#hint = null
      this.#vote = null
      this.#persistHard()
    }
    this.#become('follower', leader)
  }

  #become(role: RaftRole, leader: MemberId | null): void {
    const before = `${this.#role} ${this.#leader} ${this.#reportedTerm}`
    this.#role = role
    this.#leader = leader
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
  #hear(from: MemberId): void {
    assert(this.#role !== 'leader', 'two leaders of one term')
    if (this.#leader === from) this.#stalls.note(this.#elapsed)
    // Also because a candidate's short time-out would expire between two heartbeats of the leader.
    this.#timeout = this.#drawElection()
    if (this.#role !== 'follower' || this.#leader !== from) {
      this.#become('follower', from)
      this.#answered = -1
    }
    this.#elapsed = 0
    this.#hint = null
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
      return this.#reply(from, false, prevIndex, log.meeting(prevIndex, prevTerm))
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
    // Writes of replaced entries say nothing about their successors, even at the same index.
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

  // --- what follows from a step

  #afterStep(): void {
    this.#apply()
    if (this.#leading?.isObsolete && !this.#leading.leave()) this.#follow(this.#term, null)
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
    return this.#draw(...this.#silence) + this.#patience
  }

  /** Doubles with each attempt: on busy machines votes take longer than the first pause, and would always come too late. */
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
