import {
  type Clock,
  type Done,
  type NodeId,
  ok,
  type Random,
  type Result,
  shortHash,
  shortId,
  STAMPS_PER_MS,
} from '../../common/index.ts'
import type { MemberId, RaftFound, RaftRole, RaftState, Timing } from '../raft/index.ts'
import { Absences, COUNT_S } from './absences.ts'
import { handOverLeadership, electionDelayOf, rankAfter } from './autopilot.ts'
import { nodeOfMember, serialOf } from './cluster-history.ts'
import type { LeaderCommand, Legacy } from './commands.ts'
import { entriesFor } from './decisions.ts'
import { type ElectionNews, Elections, whyNoLeader, whyNotMember } from './elections.ts'
import { CHECKPOINT_ID, GroupMember, LogFollower } from './group-member.ts'
import { LeaderDuties } from './leader-duties.ts'
import { LeaderRequests } from './leader-requests.ts'
import type {
  AskBody,
  CoordinationEffect,
  CoordinationMessage,
  GroupPosition,
  LeaderAsk,
  LeaderDecision,
  LeaderReply,
  Presence,
} from './messages.ts'
import {
  FORK_AFTER,
  founderMove,
  foundingState,
  isNew,
  isOldCopy,
  JoinProcess,
  LeaveProcess,
  type LeaveResult,
  memberMove,
  ownLog,
  recoverer,
  recovery,
  type RecoveryPoint,
  type VoterMove,
} from './moves.ts'
import { isInConfig, leaderOf, Peers, presenceOf, PresenceSender, remoteLeaderView, type Self } from './peers.ts'
import { changeBy, ID_CHARS, legacyFrom, mayAsk, mayBring, type Rights, Server } from './server.ts'
import { type CommandOutcome, datedKey, type SwarmState } from './state.ts'

/*
 * The coordinator core: decides whether this node founds, joins or leads a Raft group.
 *
 * 1. A node belongs to at most one group; a new membership is on disk before the node sends anything as that member.
 * 2. Messages of other nodes change committed state only through the log of the history they belong to.
 * 3. Resolving, storing and synchronising knowledge do not depend on this core.
 */

/** Time that a node without a log listens before it founds a history. Like the following, in ticks of 10 ms. */
const LISTEN_TICKS = 40
const LISTEN_JITTER = 20
/** Wait after a peer connects for its presence message, and for other peers. */
const LISTEN_AFTER_CONNECT = 30
/** Longest wait, however many peers connect. */
const LISTEN_MAX = 300
/** Wait for a group of several voters that went out of sight; enough for a reboot. Its minority would join a new history. */
const LISTEN_AFTER_VOTER = 30_000
/** Time that a restarted sole voter listens, in case its swarm has continued without it. */
const SOLE_PROBE = 100
const REOPEN_AFTER = 500
const HAND_OVER_EVERY = 10
/** Minimum interval for waking the voters; shorter than the time after which they pause again. */
const WAKE_EVERY = 100
/** Time after a peer's news in which this node is not idle. */
const SETTLE_TICKS = 100
/** Time to wait for this node's former identity, which is still running if this node is a clone. */
const FORMER_WAIT = 500

/**
 * Minimum suspension that counts as sleep. Such a machine will probably sleep again, when others do. Milliseconds.
 */
const SLEEP_MS_MIN = 3_600_000
/** Time without sleep after which a machine counts as always on. Milliseconds. */
const AWAKE_MS = 7 * 86_400_000
/** One second in ticks. */
const SECOND = 100
/** A pause of this length is logged: it explains the lost connections that follow. Milliseconds. */
const PAUSE_MS_MIN = 10_000

/** Returns whether a machine that last woke at `sleptAt` is likely to sleep again. Tolerates a clock set back. */
export const sleepsAtTimes = (sleptAt: number | undefined, now: number): boolean =>
  sleptAt !== undefined && Math.abs(now - sleptAt) < AWAKE_MS

export interface CoordinatorParts extends Self {
  readonly timing: Timing
  readonly clock: Clock
  readonly random: Random
  /** `unusable`: a log exists but cannot be read; it is left untouched and read again later. */
  readonly found: RaftFound | { readonly kind: 'unusable'; readonly why: string }
  readonly healthy: (node: NodeId) => boolean
  /** Returns the round-trip time to a node in ticks. */
  readonly roundTrip?: (node: NodeId) => number
  readonly rights: Rights
  /** When this machine last woke up from a long sleep, milliseconds since 1970. */
  readonly sleptAt?: number | undefined
  /** True when another machine admitted this one. */
  readonly wasAdmitted?: boolean | undefined
  /** True when this start restores a backup, as after the loss of all machines. */
  readonly isRestored?: boolean | undefined
  /** Milliseconds since boot, including time asleep. Monotonic, unlike the wall clock. */
  readonly uptime: () => number
}

export class Coordinator {
  readonly #parts: CoordinatorParts
  readonly #peers = new Peers()
  readonly #requests = new LeaderRequests()
  readonly #absences = new Absences()
  readonly #tieBreaker: string
  readonly #out: CoordinationEffect[] = []
  /** Callbacks deferred until the current `GroupMember` call returns, because that class is not re-entrant. */
  readonly #deferred: (() => void)[] = []
  #tick = 0
  #member: GroupMember | null = null
  /** The state when this node last left a group, without its jobs. The settings stay in force, as on a full disk. */
  #lastState: SwarmState | null = null
  #server: Server | null = null
  #duties: LeaderDuties | null = null
  #generation = 0
  #creating = false
  #joining: JoinProcess | null = null
  #listenUntil: number
  /** Name of the last voter or standby that extended `#listenUntil`. */
  #awaited: string | null = null
  #soleUntil = 0
  #logFollower = new LogFollower()
  /** The last tick at which there was a leader. */
  #lastLeaderTick = 0
  /** The last report of the leader that this node saw as an observer. */
  #observed: GroupPosition | null = null
  #wokeAt = -Infinity
  #newsAt = 0
  readonly #presenceSender = new PresenceSender()
  #leaving: LeaveProcess | null = null
  #reopenAt = 0
  /** True while the state of the log on disk is unknown; the node then neither founds nor joins a group. */
  #isLogUnknown = false
  /** True after a fork because of `isOldCopy`. It happens once for each start, because any peer can cause it. */
  #wasOldCopy = false
  /** The last index of the log at the start, until a peer is heard. No peer can have a later entry from this node. */
  #lastAtStart: number | undefined
  #stopping = false
  /** True when another node can take over leadership. */
  #hasTransferTarget = false
  #logProblem: string | null = null
  readonly #elections = new Elections()
  #sleptAt: number | undefined
  /** The uptime of the machine when this node last ran. */
  #ranAt: number
  /** The member id of this node's former identity, until it is removed or seen running. */
  #former: { readonly member: MemberId; waited: number } | null = null

  constructor(parts: CoordinatorParts) {
    const { random, self } = parts
    const found = ownLog(parts.found, self)
    this.#parts = parts
    this.#tieBreaker = shortHash(`${self} ${parts.name}`, 16)
    this.#sleptAt = parts.sleptAt
    this.#ranAt = parts.uptime()
    this.#listenUntil = LISTEN_TICKS + random.below(LISTEN_JITTER)
    if (parts.found.kind === 'state' && found.kind !== 'state')
      this.#former = { member: parts.found.state.self, waited: 0 }
    if (found.kind === 'damaged') {
      this.#logProblem = found.why
      this.#note('warn', `${found.why}; this node joins as a new member and does not vote with it`)
    }
    if (found.kind === 'unusable') {
      this.#logProblem = found.why
      this.#reopenLater()
    }
    if (found.kind === 'state') this.#enterGroup(found.state)
    this.#lastAtStart = this.#member?.raft.log.last
  }

  up(node: NodeId): readonly CoordinationEffect[] {
    return this.#run(() => {
      this.#peers.up(node)
      this.#listenUntil = Math.max(this.#listenUntil, Math.min(this.#tick + LISTEN_AFTER_CONNECT, LISTEN_MAX))
      this.#send(node, this.#presence())
      this.#duties?.wake()
      this.#member?.wake()
    })
  }

  down(node: NodeId): readonly CoordinationEffect[] {
    return this.#run(() => {
      this.#peers.down(node)
      this.#duties?.wake()
      const leader = this.#member?.raft.leader
      if (this.#member && leader && nodeOfMember(leader) === node)
        this.#member.peerLost(leader, rankAfter(this.#member, leader))
      this.#member?.wake()
    })
  }

  /** Called when the host of `node` refused a connection, which means that its process is dead. */
  refused(node: NodeId): readonly CoordinationEffect[] {
    return this.#run(() => this.#peers.refused(node))
  }

  /** Advances time by `ticks` of 10 ms. */
  tick(ticks: number): readonly CoordinationEffect[] {
    return this.#run(() => {
      for (let tick = 0; tick < ticks; tick++) {
        this.#countTick()
        this.#runDeferred()
      }
    })
  }

  #countTick(): void {
    this.#tick += 1
    if (this.#tick % SECOND === 0) this.#ranAt = this.#parts.uptime()
    this.#stepMember()
    this.#duties?.tick()
    if (this.#tick % 10 === 0) this.#observeLeader(this.leader)
    this.#leaving?.tick(this.#member, this.leader)
    this.#dropFormer()
    if (this.#tick % SECOND === 0) {
      this.#dropAbsent()
      this.#member?.saveCheckpoint()
    }
    this.#requests.tick(
      () => this.reason,
      () => this.recoverer && this.#nameOf(this.recoverer),
    )
    if (!this.#creating && !this.#stopping && !this.#isLogUnknown) this.#stepHistory()
    if (this.#hasTransferTarget && this.#tick % HAND_OVER_EVERY === 0) handOverLeadership(this.#member, this.#peers)
    if (this.#reopenAt !== 0 && this.#tick >= this.#reopenAt) {
      this.#reopenAt = 0
      this.#out.push({ do: 'reopen' })
    }
    for (const to of this.#presenceSender.now(this.#tick, this.#member, this.#peers, this.#parts.random))
      this.#send(to, this.#presence())
  }

  #dropAbsent(): void {
    const local = this.#member
    if (!local || local.state.frozen || this.leader === null) return
    const isHere = (member: MemberId): boolean => member === local.member || this.#isReachable(member)
    if (this.#tick % (COUNT_S * SECOND) === 0)
      for (const member of this.#absences.overdue(local.state, isHere))
        this.#duties?.propose(`drop ${serialOf(member)}`, { do: 'drop', member })
    for (const node of this.#absences.removedWorkers(local.state, (one) => this.#peers.isUp(one)))
      this.#out.push({ do: 'forget', node, addresses: true })
  }

  /** Removes the earlier identity from the roster, where it would keep this node's name and delay deletions for days. */
  #dropFormer(): void {
    const former = this.#former
    if (!former) return
    const { member } = former
    if (this.#peers.isUp(nodeOfMember(member))) this.#former = null
    else if (this.#member && this.leader !== null && ++former.waited === FORMER_WAIT) {
      const key = `drop ${this.#parts.self.slice(-ID_CHARS)} ${serialOf(member)}`
      this.#requests.start(key, { do: 'command', command: { do: 'drop', member } }, () => (this.#former = null))
    }
  }

  /** Called after the process or the machine was suspended. */
  resumed(): readonly CoordinationEffect[] {
    return this.#run(() => {
      const [now, uptime] = [this.#parts.clock.now(), this.#parts.uptime()]
      const pausedMs = uptime - this.#ranAt
      if (pausedMs >= PAUSE_MS_MIN) this.#note('info', `this node was suspended for ${Math.round(pausedMs / 1000)} s`)
      if (pausedMs >= SLEEP_MS_MIN) {
        this.#sleptAt = now
        this.#out.push({ do: 'slept', at: now })
        this.#presenceSender.mark()
      }
      this.#ranAt = uptime
      this.#member?.resumed()
    })
  }

  written(generation: number, id: number, result: Result<void>): readonly CoordinationEffect[] {
    return this.#run(() => {
      // A checkpoint is optional: an observer with a full disk keeps following, and a voter fails at its next write.
      if (generation !== this.#generation || id === CHECKPOINT_ID) return
      if (result.ok) return this.#member?.written(id)
      // The state of the log is unknown, so this member sends nothing until the log has been reopened.
      this.#logProblem = `the Raft log cannot be written: ${result.error.why}`
      this.#note('warn', this.#logProblem)
      this.#leaveGroup()
      this.#reopenLater()
    })
  }

  created(generation: number, state: RaftState, result: Result<void>): readonly CoordinationEffect[] {
    return this.#run(() => {
      if (generation !== this.#generation) return
      this.#creating = false
      if (!result.ok) {
        this.#logProblem = `the Raft log cannot be created: ${result.error.why}`
        this.#note('warn', this.#logProblem)
        return this.#reopenLater()
      }
      this.#enterGroup(state)
      this.#logProblem = null
    })
  }

  opened(state: RaftFound): readonly CoordinationEffect[] {
    return this.#run(() => {
      const found = ownLog(state, this.#parts.self)
      if (this.#member || this.#creating) return
      this.#isLogUnknown = false
      this.#logProblem = found.kind === 'damaged' ? found.why : null
      if (found.kind === 'state') this.#enterGroup(found.state)
    })
  }

  /** Called when the log could not be read; retries later. */
  notOpened(why: string): readonly CoordinationEffect[] {
    return this.#run(() => {
      this.#logProblem = why
      this.#reopenLater()
    })
  }

  receive(from: NodeId, message: CoordinationMessage): readonly CoordinationEffect[] {
    return this.#run(() => {
      this.#receive(from, message)
      this.#lastAtStart = undefined
    })
  }

  /** Sends a request to the leader, wherever it is. The key makes a repeated write take effect once. */
  ask(key: string, body: AskBody, done: (result: Result<LeaderReply>) => void): readonly CoordinationEffect[] {
    return this.#run(() => this.#request(key, body, done))
  }

  readonly #request: LeaderRequests['start'] = (key, body, done) => {
    const isDecision = body.do === 'command' && (body.command.do === 'drain' || body.command.do === 'drop')
    this.#requests.start(isDecision ? datedKey(key, this.#parts.clock.now()) : key, body, done)
  }

  /** Makes the voters check on their leader, which they rarely do while the group is quiescent. */
  wake(): readonly CoordinationEffect[] {
    return this.#run(() => this.#wakeVoters())
  }

  #wakeVoters(): void {
    const local = this.#member
    local?.wake()
    if (local?.isLeading || this.#tick - this.#wokeAt < WAKE_EVERY) return
    this.#wokeAt = this.#tick
    const voters = ((this.leaderPosition ?? local?.config)?.voters ?? []).map(nodeOfMember)
    for (const node of voters) if (this.#peers.isUp(node)) this.#send(node, { ...this.#presence(), wake: true })
  }

  /** True if no short time-out is running, so that ticks may come late. */
  get isIdle(): boolean {
    const local = this.#member
    if (!this.#requests.isEmpty || this.#joining || this.#stopping) return false
    if (this.#tick - this.#newsAt < SETTLE_TICKS) return false
    if (this.leader !== null) return local?.raft.isQuiescent === true || local?.kind === 'observer'
    // A node that is offline can neither find a leader nor elect one.
    return this.#peers.count === 0 && this.#tick - this.#lastLeaderTick > FORK_AFTER + SECOND
  }

  /** Ticks until the next one that must be punctual. */
  get due(): number {
    const local = this.#member
    if (this.#presenceSender.isWaiting || !this.#requests.isEmpty) return 1
    return local?.kind === 'voter' && (this.leader !== null || !this.isIdle) ? local.due : Infinity
  }

  /** Hands this node's work to others before it stops. `hasHandedOver` is true when nothing is left to wait for. */
  handOver(): readonly CoordinationEffect[] {
    return this.#run(() => {
      this.#stopping = true
      this.#member?.saveCheckpoint()
      this.#hasTransferTarget = handOverLeadership(this.#member, this.#peers)
    })
  }

  /** Leaves the swarm permanently; calls `done` within three seconds, whatever the result. */
  leave(done: Done<LeaveResult>): readonly CoordinationEffect[] {
    this.#stopping = true
    this.#leaving = new LeaveProcess({
      asks: { start: this.#request },
      random: this.#parts.random,
      done,
      handOver: () => handOverLeadership(this.#member, this.#peers),
      reason: () => this.reason,
      blocked: () => this.blocked,
    })
    return this.#run(() => this.#note('info', 'leaves the swarm for good'))
  }

  /** True when leadership has moved (if it can) and this node's requests are answered (if there is a leader). */
  get hasHandedOver(): boolean {
    const { leader } = this
    // Without peers, no successor is left to wait for: all nodes are stopping.
    const hasSuccessor = this.#hasTransferTarget && this.#peers.count > 0
    if (hasSuccessor && (leader === null || leader === this.#member?.member)) return false
    return leader === null || this.#requests.isEmpty
  }

  /** Forks the history without the lost members; with `dryRun`, only checks whether that is allowed. */
  recover(dryRun = false): {
    readonly result: Result<RecoveryPoint>
    readonly effects: readonly CoordinationEffect[]
  } {
    if (this.#isCutOff) {
      const effects = this.#run(() => !dryRun && this.#move({ kind: 'found' }))
      return { result: ok({ applied: 0, gone: [], settings: 0 }), effects }
    }
    const { role } = this.#parts
    const result = recovery(role, this.#member, this.#peers, (member) => this.#nameOf(member), this.leader)
    return { result, effects: this.#run(() => !dryRun && result.ok && this.#fork('an operator recovers the swarm')) }
  }

  /** The member on which an operator should run the recovery; null while none is needed. */
  get recoverer(): MemberId | null {
    return recoverer(this.#parts.role, this.#member, this.#peers, this.leader, this.#isReachable)
  }

  get groupMember(): GroupMember | null {
    return this.#member
  }
  get peers(): Pick<Peers, 'hasMember' | 'nameOf'> {
    return this.#peers
  }
  get elections(): Elections['counts'] {
    return this.#elections.counts
  }
  get state(): SwarmState | null {
    return this.#member?.lastKnown ?? this.#lastState
  }

  get leader(): MemberId | null {
    return leaderOf(this.#member, this.#peers)
  }
  /** The group as its members report it, for a node that is an observer or has no group. */
  get leaderPosition(): GroupPosition | null {
    return remoteLeaderView(this.#member, this.#peers)
  }
  /** The reason why the log is unusable, or null. The node does not vote meanwhile. */
  get blocked(): string | null {
    return this.#isLogUnknown ? this.#logProblem : null
  }

  /** The reason why coordination is unavailable; null when it is available. */
  get reason(): string | null {
    if (this.#logProblem !== null && !this.#member) return this.#logProblem
    if (this.leader !== null) return this.#member?.state.frozen ? 'merges with another part of this swarm' : null
    if (this.#member)
      return whyNoLeader(this.#parts.role, this.#member, this.#peers, this.#isReachable, (member) =>
        this.#nameOf(member),
      )
    if (this.#isCutOff)
      return 'looking for the swarm that admitted this node; if it is lost for good: mcp-swarm recover'
    return whyNotMember(this.#parts.role, this.#joining !== null || this.#creating, this.#peers, this.#awaited)
  }

  /** Returns true for a member that is connected and healthy. */
  readonly #isReachable = (member: MemberId): boolean =>
    this.#peers.hasMember(member) && this.#parts.healthy(nodeOfMember(member))

  #run(step: () => unknown): readonly CoordinationEffect[] {
    step()
    this.#runDeferred()
    const news = this.#presenceSender.takeBroadcast(this.#tick, () => this.#presence())
    if (news) this.#out.push({ do: 'tell', message: news })
    this.#sendRequests()
    this.#runDeferred()
    return this.#out.splice(0)
  }

  #runDeferred(): void {
    for (let next = this.#deferred.shift(); next; next = this.#deferred.shift()) next()
  }

  #send(to: NodeId, message: CoordinationMessage): void {
    this.#out.push({ do: 'send', to, message })
  }

  #sendRequests(): void {
    if (this.#requests.isEmpty) return
    this.#wakeVoters()
    const to = this.#requestTarget
    this.#requests.leads(to ? `${to.leader} ${to.term} ${this.#peers.isUp(nodeOfMember(to.leader))}` : '')
    this.#requests.due((key, body) => this.#sendRequest(key, body))
  }

  #note(level: 'debug' | 'info' | 'warn', text: string): void {
    this.#out.push({ do: 'note', level, text })
  }

  #nameOf(member: MemberId): string {
    const [name, node] = [this.nameOf(member), nodeOfMember(member)]
    const isShared = Object.values(this.state?.roster ?? {}).some((one) => one.name === name && one.node !== node)
    return name === null ? shortId(node) : isShared ? `${name} (${shortId(node)})` : name
  }
  nameOf(member: MemberId): string | null {
    const node = nodeOfMember(member)
    return this.#member?.nameOf(member) ?? (node === this.#parts.self ? this.#parts.name : this.#peers.nameOf(node))
  }

  #enterGroup(state: RaftState): void {
    this.#generation += 1
    this.#joining = null
    const generation = this.#generation
    const later = (run: () => void): void =>
      void this.#deferred.push(() => void (generation === this.#generation && run()))
    const local = new GroupMember(
      {
        generation,
        timing: this.#parts.timing,
        patience: (voters, roster) => electionDelayOf(state.self, this.#parts.role, voters, roster),
        roundTrip: (member) => this.#parts.roundTrip?.(nodeOfMember(member)) ?? 0,
        random: this.#parts.random,
        // Effects of a previous group member must not reach the current one's log.
        emit: (effect) =>
          void (generation === this.#generation && !this.#isHeldBack(effect) && this.#out.push(effect)),
        applied: (key, command, outcome) => later(() => this.#applied(key, command, outcome)),
        roleChanged: (newRole, term, leader) => later(() => this.#roleChanged(newRole, term, leader)),
        voted: (term, vote) => this.#report(this.#elections.voted(term, vote === state.self, this.#nameOf(vote))),
        read: (id, isConfirmed) => later(() => this.#server?.read(id, isConfirmed)),
        stuck: (why) => later(() => this.#stuck(why)),
      },
      state,
    )
    this.#member = local
    for (const entry of Object.values(local.state.roster)) this.#absences.enrolled(entry)
    this.#server = new Server(local, () => this.#parts.clock.now())
    this.#duties = null
    this.#lastLeaderTick = this.#tick
    this.#presenceSender.mark()
    this.#logFollower = new LogFollower()
    this.#soleUntil = local.isSole ? this.#tick + (isNew(state) ? 1 : SOLE_PROBE) : 0
  }

  /** Leaves the group, to join another one or none. */
  #leaveGroup(): void {
    this.#server?.close()
    if (this.#member) this.#lastState = { ...this.#member.lastKnown, jobs: {} }
    this.#member = null
    this.#server = null
    this.#duties = null
    this.#elections.leftGroup()
    this.#generation += 1
    this.#presenceSender.mark()
  }

  #stepMember(): void {
    const local = this.#member
    if (!local) return
    if (this.#soleUntil === 0) return local.tick()
    if (this.#tick < this.#soleUntil || this.#joining || this.#creating) return
    this.#soleUntil = 0
    local.campaign()
  }

  #roleChanged(role: RaftRole, term: number, leader: MemberId | null): void {
    this.#presenceSender.roleChanged(this.#tick, role, leader !== null, this.#peers)
    const local = this.#member
    const own = leader === local?.member
    this.#report(this.#elections.roleChanged({ role, term, own, leader: leader && this.#nameOf(leader) }))
    if (role === 'leader' && local && this.#duties === null) this.#duties = this.#lead(local)
    else if (role !== 'leader') {
      this.#duties = null
      this.#server?.close()
    }
    if (leader !== null) this.#lastLeaderTick = this.#tick
  }

  #report(news: ElectionNews | null): void {
    if (news) this.#note(news.level, news.text)
  }

  /** Records that a leader exists. Observers must poll, because they get no Raft events. */
  #observeLeader(leader: MemberId | null): void {
    if (leader === null) return
    this.#lastLeaderTick = this.#tick
    const position = this.#member && this.leaderPosition
    if (position && position !== this.#observed)
      this.#report(this.#elections.observed(this.#nameOf(leader), position.term))
    this.#observed = position
  }

  #lead(local: GroupMember): LeaderDuties {
    return new LeaderDuties({
      local,
      peers: this.#peers,
      own: () => this.#presence(),
      random: this.#parts.random,
      healthy: this.#parts.healthy,
      isGuest: this.#parts.rights.isGuest,
      emit: (effect) => this.#out.push(effect),
      stranded: () => this.#fork('the other part of the swarm that this one merged with is gone'),
    })
  }

  #applied(key: string, command: LeaderCommand, outcome: CommandOutcome): void {
    this.#presenceSender.mark()
    this.#server?.applied(key, outcome)
    this.#audit(key, command, outcome)
    this.#duties?.wake()
    if (command.do === 'enrol') this.#absences.enrolled(command)
    // Also applies to a node that was not in the roster, for example after a fork without it.
    if (command.do === 'drop') this.#out.push({ do: 'forget', node: nodeOfMember(command.member) })
    if (command.do === 'freeze' && outcome.ok) this.#note('info', 'this part of the swarm merges into another one')
    if (command.do === 'absorb' && outcome.ok)
      this.#note('info', `merged the settings of part ${command.legacy.lineage.slice(0, 8)}`)
  }

  #legacyFrom(from: NodeId, { horizon, ...rest }: Legacy): Legacy {
    // A watermark in the future comes from a wrong clock, and would stop garbage collection until that date.
    const isPast = horizon && horizon.stamp <= this.#parts.clock.now() * STAMPS_PER_MS
    const legacy = isPast ? { ...rest, horizon } : rest
    return legacyFrom(from, this.#roleOf(from), legacy, this.#parts.rights, this.#member?.state.settings)
  }

  #roleOf(peer: NodeId): Presence['role'] | undefined {
    return this.#peers.presences.find(([node]) => node === peer)?.[1].role
  }

  /** Proposes another history's decisions, ahead of its legacy. Returns false if the log takes no entry at present. */
  #adopt(local: GroupMember, from: NodeId, decisions: readonly LeaderDecision[] = []): boolean {
    const { random, rights, self } = this.#parts
    if (decisions.length === 0 || !mayBring(from, this.#roleOf(from), rights)) return true
    // Includes uncommitted entries, because the sender repeats its message.
    const { state } = local.whole
    const entries = entriesFor(decisions, state, (node) => node === self || this.#peers.isUp(node), random)
    return !state.frozen && entries.every(({ command, key }) => local.propose(key, command))
  }

  /** Audits changes requested by other nodes; the API audits local requests. */
  #audit(key: string, command: LeaderCommand, outcome: CommandOutcome): void {
    const state = this.#member?.state
    const change = state && outcome.ok ? changeBy(key, command, state, outcome.index) : null
    if (change && change.by !== this.#parts.self) this.#out.push({ do: 'audit', auditEvent: change.auditEvent })
  }

  /** A newer version wrote an entry that this one cannot read: the node cannot apply anything after it. */
  #stuck(why: string): void {
    this.#logProblem = why
    this.#note('warn', why)
    this.#leaveGroup()
    this.#isLogUnknown = true
  }

  #reopenLater(): void {
    this.#isLogUnknown = true
    this.#joining = null
    this.#reopenAt = this.#tick + REOPEN_AFTER
  }

  /**
   * True for an admitted node that has no log yet, and has lost sight of those that have one. It does not know
   * `voters.min`, so only an operator may let it found a history.
   */
  get #isCutOff(): boolean {
    const { found, isRestored, role, wasAdmitted } = this.#parts
    if (!wasAdmitted || isRestored || role === 'worker' || found.kind !== 'nothing') return false
    if (this.#member || this.#joining || this.#creating || this.#isLogUnknown) return false
    if (this.#awaited === null) return this.#peers.presences.length === 0
    return !this.#peers.bestLive(null) && this.#peers.places.every(({ place }) => place.seat === 'observer')
  }

  #stepHistory(): void {
    if (this.#joining) return this.#stepJoin(this.#joining)
    if (!this.#member) {
      const seen = this.#peers.places.find(({ place }) => place.seat !== 'observer' && place.voters.length > 1)
      if (seen) {
        this.#listenUntil = this.#tick + LISTEN_AFTER_VOTER
        this.#awaited = this.#peers.nameOf(seen.node)
      }
      if (this.#isCutOff) return
      return this.#move(founderMove(this.#parts, this.#tieBreaker, this.#peers, this.#tick, this.#listenUntil))
    }
    if (this.#tick % 10 !== 0) return
    const leaderless = this.leader === null ? this.#tick - this.#lastLeaderTick : 0
    this.#move(memberMove(this.#parts, this.#member, this.#peers, leaderless))
  }

  #move(move: VoterMove | null): void {
    if (move?.kind === 'fork') return this.#fork(`${this.#nameOf(move.gone)}, the only voter, is gone`)
    if (move?.kind === 'join') {
      this.#note('info', `joins part ${move.place.lineage.id.slice(0, 8)} of the swarm`)
      this.#joining = new JoinProcess(this.#parts, move.place, move.dormant, this.#parts.random)
    } else if (move) {
      this.#note('info', 'founds the swarm')
      this.#create(foundingState(this.#parts, null, this.#parts.random))
    }
  }

  #create(state: RaftState): void {
    this.#leaveGroup()
    this.#creating = true
    this.#joining = null
    this.#out.push({ do: 'create', generation: this.#generation, state })
  }

  #fork(why: string): void {
    const local = this.#member
    if (!local || this.#creating) return
    this.#note('info', `${why}: continues alone`)
    this.#create(foundingState(this.#parts, local.whole, this.#parts.random))
  }

  #stepJoin(joining: JoinProcess): void {
    const next = joining.tick(this.#peers, this.#member)
    if (next) this.#out.push({ do: 'send', ...next })
    if (joining.isOver) this.#joining = null
  }

  /** The only voter commits alone. It sends nothing until it has heard a peer, which `#lastAtStart` relies on. */
  #isHeldBack(effect: CoordinationEffect): boolean {
    return effect.do === 'send' && this.#lastAtStart !== undefined && this.#member?.isSole === true
  }

  #receive(from: NodeId, message: CoordinationMessage): void {
    const local = this.#member
    switch (message.kind) {
      case 'presence':
        return this.#receivePresence(from, message)
      case 'raft': {
        if (local?.lineage !== message.lineage || local.member !== message.to) return
        if (nodeOfMember(message.from) !== from) return
        const { kind } = local
        local.receive(message.from, message.message)
        // Most heartbeats do not change this node's presence.
        if (local.kind !== kind || !message.message.kind.startsWith('heartbeat')) this.#presenceSender.mark()
        // The sender was removed from the group and does not know it yet.
        if (message.message.kind === 'pre-vote' && !isInConfig(local.config, message.from))
          this.#send(from, this.#presence())
        return
      }
      case 'join':
        return this.#enrol(from, message)
      case 'joined': {
        const state = this.#joining?.accept(message, local)
        if (state) this.#create(state)
        return
      }
      case 'fetch':
        if (local?.lineage !== message.lineage || message.from >= local.applied.index) return
        return this.#send(from, LogFollower.answer(message, local))
      case 'fetched':
        if (local?.lineage !== message.lineage) return
        this.#logFollower.take(message, local)
        this.#presenceSender.mark()
        return
      case 'ask':
        return this.#serve(from, message, (reply) => this.#send(from, { kind: 'answered', key: message.key, reply }))
      case 'answered':
        return this.#requests.answered(message.key, message.reply)
      case 'hand-over':
        if (local?.lineage !== message.to || !local.isLeading || local.state.frozen) return
        if (local.state.absorbed.includes(message.legacy.lineage)) this.#send(from, this.#presence())
        else if (this.#adopt(local, from, message.decisions))
          this.#duties?.propose(`absorb ${message.legacy.lineage}`, {
            do: 'absorb',
            legacy: this.#legacyFrom(from, message.legacy),
            final: true,
          })
    }
  }

  #receivePresence(from: NodeId, { wake, ...presence }: Presence): void {
    if (this.#peers.heard(from, presence)) {
      this.#newsAt = this.#tick
      this.#duties?.wake()
    }
    const local = this.#member
    if (wake) local?.wake()
    const { place } = presence
    if (!local || place?.lineage.id !== local.lineage) return
    if (!this.#wasOldCopy && isOldCopy(local, place, this.#lastAtStart)) {
      this.#wasOldCopy = true
      return this.#fork('the Raft log of this node, the only voter, is an old copy')
    }
    const counted = place.voters.includes(local.member) || place.standbys.includes(local.member)
    if (place.seat === 'observer') return
    if (!counted && place.leader !== null && place.applied >= local.committed.index && this.#isOutOfTouch(local)) {
      local.leftOut()
      this.#presenceSender.mark()
    }
    const next =
      local.kind === 'observer' &&
      place.applied > local.applied.index &&
      this.#logFollower.ask(from, local, this.#tick)
    if (next) this.#out.push({ do: 'send', ...next })
  }

  /** True when this member neither leads nor hears from a leader, so peers' reports may be newer than its log. */
  #isOutOfTouch(local: GroupMember): boolean {
    if (local.raft.isQuiescent) return false
    const { leader, role, sinceLeader } = local.raft.status
    return role !== 'leader' && (leader === null || sinceLeader >= this.#parts.timing.electionMin)
  }

  #enrol(from: NodeId, join: Extract<CoordinationMessage, { kind: 'join' }>): void {
    const local = this.#member
    const { enrol, lineage } = join
    if (local?.lineage !== lineage || enrol.node !== from) return
    const server = this.#server
    if (!local.isLeading || !server) return this.#send(from, this.#presence())
    if (local.state.bans.includes(from)) return this.#note('warn', `${enrol.name} is revoked and was not admitted`)
    if (!this.#adopt(local, from, join.decisions)) return
    // Deferred: the reply contains the state after this entry, and the group member must not be re-entered.
    server.enrol(
      { ...join, legacy: join.legacy && this.#legacyFrom(from, join.legacy) },
      (again) => this.#deferred.push(again),
      (message) => this.#send(from, message),
    )
  }

  get #requestTarget() {
    const { leaderPosition } = this
    const leader = leaderPosition?.leader ?? this.leader
    const lineage = this.#member?.lineage ?? leaderPosition?.lineage.id
    if (lineage === undefined || leader === null) return null
    return { lineage, leader, term: leaderPosition?.term ?? this.#member?.raft.term ?? 0 }
  }

  #sendRequest(key: string, body: AskBody): boolean {
    const local = this.#member
    const asked = this.#requestTarget
    if (!asked) return false
    const { leader, lineage, term } = asked
    const ask = { kind: 'ask', key, lineage, term, body } as const
    if (local && leader === local.member) {
      this.#serve(this.#parts.self, ask, (reply) => this.#deferred.push(() => this.#requests.answered(key, reply)))
      return true
    }
    const to = nodeOfMember(leader)
    if (!this.#peers.isUp(to)) return false
    this.#send(to, ask)
    return true
  }

  /** Serves a request. One for another history or term gets a null reply, which makes the sender retry. */
  #serve(from: NodeId, { body, key, lineage, term }: LeaderAsk, answer: (reply: LeaderReply | null) => void): void {
    const local = this.#member
    const server = this.#server
    const isCurrent = local?.lineage === lineage && local.raft.term === term
    if (!server || !isCurrent) return answer(null)
    if (!mayAsk(from, key, body, local.state, this.#parts.rights)) {
      const what = body.do === 'command' ? body.command.do : body.do
      // A node may lose the `horizon` job while its request is in flight.
      const level = what === 'horizon' ? 'info' : 'warn'
      this.#note(level, `${this.#peers.nameOf(from) ?? from} may not change this and was refused: ${what}`)
      return answer({ outcome: { ok: false, why: 'unfit' }, setting: null })
    }
    server.serve(key, body, this.#peers, answer)
  }

  #presence(): Presence {
    const sleeps = sleepsAtTimes(this.#sleptAt, this.#parts.clock.now())
    const local = this.#member
    const returned = !this.#stopping && local?.kind === 'voter' && !(local.member in local.state.roster)
    return { ...presenceOf(this.#parts, this.#tieBreaker, local, sleeps), ...(returned ? { returned } : {}) }
  }
}
