import { assert, BoundedMap, type NodeId, type Random } from '../../common/index.ts'
import {
  type Entry,
  type GroupConfig,
  type GroupTarget,
  type MemberId,
  Raft,
  type RaftEffect,
  type RaftMessage,
  type RaftRole,
  type RaftState,
  sizeOf,
  type Snapshot,
  type Timing,
} from '../raft/index.ts'
import { type HistoryId, nodeOfMember } from './cluster-history.ts'
import { isReadable, LeaderCommand, shortKey } from './commands.ts'
import type { CoordinationEffect, CoordinationMessage } from './messages.ts'
import { apply, type CommandOutcome, type SwarmState } from './state.ts'

/** The log is compacted after this many applied entries. */
const COMPACT_ENTRIES = 1000
/** Number of applied entries kept for lagging observers; those further behind get the whole state. */
const RECENT_MAX = 256
/** Size of one reply, UTF-16 units; with escapes it stays far below a frame. */
const RECENT_UNITS_MAX = 128 * 1024
/**
 * Writes of settings whose outcome is kept for retries. The replicated state has fewer, and a connection that recovers
 * may deliver a retry many seconds late.
 */
const WRITES_MAX = 8_192
/** The id of a checkpoint's write, for which nothing waits. The Raft core numbers its own from 1. */
export const CHECKPOINT_ID = 0

/** An entry of the log, and the configuration at that entry. */
type Position = Omit<Snapshot, 'data'>
type Fetched = Extract<CoordinationMessage, { kind: 'fetched' }>

interface GroupMemberParts {
  /** Local counter that tells this member from those it replaced; unrelated to the replicated `gen`. */
  readonly generation: number
  readonly timing: Timing
  /** See `electionDelayOf`. */
  readonly patience: (voters: readonly MemberId[], roster: SwarmState['roster']) => number
  /** See `RaftInit`. */
  readonly roundTrip?: (member: MemberId) => number
  readonly random: Random
  readonly emit: (effect: CoordinationEffect) => void
  readonly applied: (key: string, command: LeaderCommand, outcome: CommandOutcome) => void
  /** Called when a vote of this member is being written to disk. */
  readonly voted: (term: number, vote: MemberId) => void
  readonly roleChanged: (role: RaftRole, term: number, leader: MemberId | null) => void
  readonly read: (id: number, isConfirmed: boolean) => void
  /** Called when an entry cannot be read: nothing after it is applied. */
  readonly stuck: (why: string) => void
}

/** One member of a Raft group: the Raft core and the state machine. An observer only follows the committed state. */
export class GroupMember {
  readonly member: MemberId
  readonly lineage: HistoryId
  readonly #parts: GroupMemberParts
  readonly #raft: Raft
  /** Members whose enrolment is in the log but not known to be committed; after a restart that may be all of them. */
  readonly #names = new Map<MemberId, string>()
  readonly #writes = new BoundedMap<string, CommandOutcome>(WRITES_MAX)
  #state: SwarmState
  #applied: Position
  /** The checkpoint from before the start, until `#state` has caught up with it. That needs a leader. */
  #checkpoint: (Position & { readonly state: SwarmState }) | null = null
  /** True when the state or the configuration has changed since the last checkpoint. */
  #isChanged = false
  #compacted: number
  #recent: Entry[] = []
  #written = 0
  #held: Extract<RaftEffect, { do: 'send' }>[] = []
  #reads: { readonly id: number; readonly index: number }[] = []
  /** True when peers reported that the group's configuration excludes this member. */
  #isExcluded = false
  #isStuck = false

  constructor(parts: GroupMemberParts, { checkpoint, entries, group, hard, self, snapshot }: RaftState) {
    this.#parts = parts
    this.member = self
    this.lineage = group as HistoryId
    this.#raft = new Raft({
      self,
      timing: parts.timing,
      roundTrip: parts.roundTrip,
      random: parts.random,
      hard,
      snapshot,
      entries: entries.map(withShortKey),
    })
    this.#state = JSON.parse(snapshot.data) as SwarmState
    this.#applied = { index: snapshot.index, term: snapshot.term, config: snapshot.config }
    this.#compacted = snapshot.index
    if (checkpoint && checkpoint.index > snapshot.index) {
      const { data, ...position } = checkpoint
      this.#checkpoint = { ...position, state: JSON.parse(data) as SwarmState }
    }
    for (const { body } of entries) {
      // An entry of a newer version is reported when it is applied.
      const command = body.kind === 'data' ? LeaderCommand.safeParse(JSON.parse(body.data)).data : null
      if (command?.do === 'enrol') this.#names.set(command.member, command.name)
    }
    this.#updatePatience()
  }

  nameOf(member: MemberId): string | null {
    return this.lastKnown.roster[member]?.name ?? this.#names.get(member) ?? null
  }

  /** Returns the outcome of an applied command, if its key is still remembered. */
  outcomeOf(key: string): CommandOutcome | undefined {
    return this.#writes.get(key) ?? this.#state.answered.find(([answered]) => answered === key)?.[1]
  }

  get state(): SwarmState {
    return this.#state
  }
  /** The newest committed state that this member has seen, also before a restart. */
  get lastKnown(): SwarmState {
    return this.#checkpoint?.state ?? this.#state
  }
  /** The position of `lastKnown`. */
  get committed(): Position {
    return this.#checkpoint ?? this.#applied
  }
  get applied(): Position {
    return this.#applied
  }
  get raft(): Pick<Raft, 'isQuiescent' | 'leader' | 'log' | 'role' | 'stalled' | 'status' | 'term'> {
    return this.#raft
  }
  get kind(): 'voter' | 'standby' | 'observer' {
    // A leader that was removed from the newest set leads until that change is committed.
    if (this.#raft.role === 'leader') return 'voter'
    if (this.#isExcluded) return 'observer'
    const { learners, outgoing, voters } = this.config
    if (voters.includes(this.member) || outgoing.includes(this.member)) return 'voter'
    // An entry that may be uncommitted removed this member, which may be the only one that can commit it.
    if (this.#raft.mayCampaign && this.#raft.log.last >= this.committed.index) return 'voter'
    return learners.includes(this.member) ? 'standby' : 'observer'
  }
  /** The newest known configuration: from this member's log while it is in the group. */
  get config(): GroupConfig {
    const { config, last } = this.#raft.log
    return last >= this.committed.index && !this.#isExcluded ? config : this.committed.config
  }
  /** True when this member is the leader and has applied every committed entry, including one of its own term. */
  get isLeading(): boolean {
    if (this.#raft.role !== 'leader') return false
    const { log, term } = this.#raft
    return log.termAt(log.commit) === term && this.#applied.index === log.commit
  }

  /** Ticks until exact time counts: see `Raft`. */
  get due(): number {
    return this.#raft.due
  }

  /** True for the only voter, which elects itself. */
  get isSole(): boolean {
    const { outgoing, voters } = this.config
    return voters.length === 1 && voters[0] === this.member && outgoing.length === 0
  }

  /** Returns the absent voters, or none if the others are a quorum. During a change both sets need a majority. */
  missingForQuorum(isHere: (member: MemberId) => boolean): readonly MemberId[] {
    const sets = [this.config.voters, this.config.outgoing]
    const isAway = (member: MemberId): boolean => member !== this.member && !isHere(member)
    const isLost = sets.some((set) => set.length > 0 && set.filter(isAway).length >= set.length / 2)
    return isLost ? [...new Set(sets.flat())].filter(isAway) : []
  }

  tick(): void {
    if (!this.#isExcluded && this.kind !== 'observer') this.#perform(this.#raft.tick())
  }

  resumed(): void {
    this.#perform(this.#raft.resumed())
  }

  wake(): void {
    this.#perform(this.#raft.wake())
  }

  /** Handles a Raft message. Receiving one shows that the sender's configuration includes this member. */
  receive(from: MemberId, message: RaftMessage): void {
    this.#isExcluded = false
    this.#perform(this.#raft.receive(from, message))
    this.#compactIfDue()
  }

  peerLost(member: MemberId, rank: number): void {
    if (!this.#isExcluded) this.#perform(this.#raft.peerLost(member, rank))
  }

  /** Starts an election at once; for a sole voter that knows it is alone. */
  campaign(): void {
    this.#perform(this.#raft.receive(this.member, { kind: 'timeout-now', term: this.#raft.term }))
  }

  /** Writes the state to disk if it has changed, so that a start without a leader has it. */
  saveCheckpoint(): void {
    if (!this.#isChanged || this.#checkpoint) return
    this.#isChanged = false
    const batch = { checkpoint: { ...this.#applied, data: JSON.stringify(this.#state) } }
    this.#parts.emit({ do: 'write', generation: this.#parts.generation, id: CHECKPOINT_ID, batch })
  }

  written(id: number): void {
    this.#written = id
    const ready = this.#held.filter(({ after }) => after <= id)
    this.#held = this.#held.filter(({ after }) => after > id)
    for (const { message, to } of ready) this.#send(to, message)
    this.#perform(this.#raft.persisted(id))
    this.#compactIfDue()
  }

  /** Returns false when this member does not lead, or when the other members could not read the entry. */
  propose(key: string, command: LeaderCommand): boolean {
    if (!isReadable(key, command)) {
      this.#parts.emit({ do: 'note', level: 'warn', text: `"${command.do}" was not written to the log: not valid` })
      return false
    }
    const { effects, index } = this.#raft.propose(key, JSON.stringify(command))
    this.#perform(effects)
    return index !== null
  }

  change(target: GroupTarget): boolean {
    const { effects, index } = this.#raft.change(target)
    this.#perform(effects)
    return index !== null
  }

  transfer(to: MemberId): boolean {
    const { effects, ok } = this.#raft.transfer(to)
    this.#perform(effects)
    return ok
  }

  /** Answered by `read` when the state contains everything committed before this call, or as unconfirmed. */
  read(id: number): boolean {
    const { effects, ok } = this.#raft.read(id)
    this.#perform(effects)
    return ok
  }

  /**
   * The state after applying the whole log, committed or not. After a restart without a leader the commit index is
   * unknown, and a node that leaves this history must not lose any committed entry.
   */
  get whole(): { readonly state: SwarmState; readonly index: number } {
    const { last, snapshot } = this.#raft.log
    const state = structuredClone(this.lastKnown)
    const known = this.committed.index
    const from = Math.max(known, snapshot.index) + 1
    for (const { body, index, term } of from > last ? [] : this.#raft.log.slice(from, last, last)) {
      const command = body.kind === 'data' ? LeaderCommand.safeParse(JSON.parse(body.data)) : undefined
      if (body.kind === 'data' && command?.success) apply(state, body.key, command.data, { index, term })
    }
    return { state, index: Math.max(known, last) }
  }

  /** Records that the group's current configuration excludes this member. */
  leftOut(): void {
    this.#isExcluded = true
  }

  /** Returns the committed entries after `from`; null if some were discarded or they do not fit one reply. */
  since(from: number): readonly Entry[] | null {
    const first = this.#recent[0]?.index ?? this.#applied.index + 1
    if (from + 1 < first) return null
    const entries = this.#recent.filter(({ index }) => index > from)
    return entries.reduce((sum, entry) => sum + sizeOf(entry), 0) > RECENT_UNITS_MAX ? null : entries
  }

  /** Applies what a group member reports as committed. */
  follow({ entries, whole }: Fetched): void {
    if (whole && whole.index > this.#applied.index) this.#restore(whole, whole.state)
    for (const entry of entries) if (entry.index === this.#applied.index + 1) this.#apply(entry)
  }

  #perform(effects: readonly RaftEffect[]): void {
    const { emit, generation, read, roleChanged } = this.#parts
    for (const effect of effects) {
      switch (effect.do) {
        case 'persist': {
          const { entries, hard, id, snapshot } = effect
          if (hard?.vote) this.#parts.voted(hard.term, hard.vote)
          emit({ do: 'write', generation, id, batch: { hard, entries, snapshot } })
          break
        }
        case 'send':
          if (effect.after > this.#written) this.#held.push(effect)
          else this.#send(effect.to, effect.message)
          break
        case 'apply':
          for (const entry of effect.entries) if (entry.index > this.#applied.index) this.#apply(entry)
          break
        case 'restore':
          if (effect.snapshot.index > this.#applied.index) this.#restore(effect.snapshot, effect.snapshot.data)
          break
        case 'state':
          roleChanged(effect.role, effect.term, effect.leader)
          break
        case 'read':
          this.#reads.push(effect)
          break
        case 'read-lost':
          read(effect.id, false)
      }
    }
    this.#answerReads()
  }

  #send(to: MemberId, message: RaftMessage): void {
    const { lineage, member: from } = this
    this.#parts.emit({
      do: 'send',
      to: nodeOfMember(to),
      message: { kind: 'raft', lineage, from, to, message: message as never },
    })
  }

  #apply(entry: Entry): void {
    const { body, index, term } = entry
    if (this.#isStuck) return
    assert(index === this.#applied.index + 1, 'entries are applied in order')
    const command = body.kind === 'data' ? LeaderCommand.safeParse(JSON.parse(body.data)) : undefined
    if (command?.success === false) {
      this.#isStuck = true
      this.#parts.stuck(
        `entry ${index} of the Raft log was written by a newer version of mcp-swarm: update this node`,
      )
      return
    }
    this.#recent = [...this.#recent.slice(1 - RECENT_MAX), entry]
    this.#advance({ index, term, config: body.kind === 'config' ? body.config : this.#applied.config })
    this.#isChanged ||= body.kind !== 'noop'
    if (body.kind !== 'data' || !command) return this.#updatePatience()
    const outcome = apply(this.#state, body.key, command.data, { index, term })
    if (command.data.do === 'set') this.#writes.set(body.key, outcome)
    if (command.data.do === 'enrol') this.#updatePatience()
    this.#parts.applied(body.key, command.data, outcome)
  }

  #advance(to: Position): void {
    this.#applied = to
    if (this.#checkpoint && to.index >= this.#checkpoint.index) this.#checkpoint = null
  }

  #updatePatience(): void {
    this.#raft.patience = this.#parts.patience(this.#applied.config.voters, this.#state.roster)
  }

  #restore({ config, index, term }: Position, state: string): void {
    this.#state = JSON.parse(state) as SwarmState
    this.#advance({ index, term, config })
    this.#isChanged = true
    this.#recent = []
    this.#compacted = index
    this.#updatePatience()
  }

  #answerReads(): void {
    if (this.#reads.length === 0) return
    const ready = this.#reads.filter(({ index }) => index <= this.#applied.index)
    this.#reads = this.#reads.filter(({ index }) => index > this.#applied.index)
    for (const { id } of ready) this.#parts.read(id, true)
  }

  #compactIfDue(): void {
    const { index } = this.#applied
    if (index - this.#compacted < COMPACT_ENTRIES || this.#raft.log.applied !== index) return
    this.#compacted = index
    this.#perform(this.#raft.compact(JSON.stringify(this.#state)))
  }
}

/** Shortens keys, so that this node can send entries which an older release left in its log. */
const withShortKey = (entry: Entry): Entry =>
  entry.body.kind === 'data' ? { ...entry, body: { ...entry.body, key: shortKey(entry.body.key) } } : entry

/** Timeout after which a fetch is retried. Ticks of 10 ms. */
const FETCH_TIMEOUT = 50

export interface Next {
  readonly to: NodeId
  readonly message: CoordinationMessage
}

/** Fetches committed entries for an observer: one request at a time, from a node that is ahead. */
export class LogFollower {
  #askedAt: number | null = null

  /** Returns a fetch for `ahead`, a node that has applied more entries; null while a fetch is in flight. */
  ask(ahead: NodeId, local: GroupMember, tick: number): Next | null {
    if (this.#askedAt !== null && tick - this.#askedAt < FETCH_TIMEOUT) return null
    this.#askedAt = tick
    return { to: ahead, message: { kind: 'fetch', lineage: local.lineage, from: local.applied.index } }
  }

  take(message: Fetched, local: GroupMember): void {
    this.#askedAt = null
    local.follow(message)
  }

  /** Answers a fetch with the entries after `from`, or with the whole state if they are unavailable. */
  static answer(
    { from, lineage }: Extract<CoordinationMessage, { kind: 'fetch' }>,
    local: GroupMember,
  ): CoordinationMessage {
    const entries = local.since(from)
    const whole = entries ? null : { ...local.applied, state: JSON.stringify(local.state) }
    return { kind: 'fetched', lineage, from, entries: [...(entries ?? [])], whole } as CoordinationMessage
  }
}
