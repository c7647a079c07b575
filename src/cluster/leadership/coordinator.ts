import { type Clock, type Done, type NodeId, type Random, type Result, shortHash } from '../../common/index.ts'
import type { MemberId, RaftFound, RaftRole, RaftState, Timing } from '../../raft/index.ts'
import { Absences } from './absences.ts'
import { LeaderRequests } from './leader-requests.ts'
import type { Command, Legacy } from './commands.ts'
import { LeaderDuties } from './leader-duties.ts'
import type {
  Ask,
  AskBody,
  CoordinationEffect,
  CoordinationMessage,
  GroupPosition,
  Presence,
  Reply,
} from './messages.ts'
import {
  FORK_AFTER,
  founderMove,
  foundingState,
  isNew,
  Joining,
  Leaving,
  type Left,
  memberMove,
  type Move,
  ownLog,
  type Recovered,
  recoverer,
  recovery,
} from './moves.ts'
import { counts, leaderOf, Peers, presenceOf, PresenceSender, remoteLeaderView, type Self } from './peers.ts'
import { nodeOfMember, serialOf, shortOf } from './cluster-history.ts'
import { type ElectionNews, Elections, whyNoLeader, whyNotMember } from './elections.ts'
import { GroupMember, LogFollower } from './group-member.ts'
import { giveAway, patienceOf, rankAfter } from './autopilot.ts'
import { changeBy, ID_CHARS, legacyFrom, mayAsk, type Rights, Server } from './server.ts'
import type { Outcome, SwarmState } from './state.ts'

/*
 * The coordinator core: decides whether this node founds, joins or leads a Raft group. Rule numbers refer to
 * `DESIGN.md` in this folder.
 *
 * 1. A node belongs to at most one group; a new membership is on disk before the node sends anything as that member.
 * 2. Messages of other nodes change committed state only through the log of the history they belong to.
 * 3. Resolving, storing and synchronising knowledge do not depend on this core.
 */

/** In ticks of 10 ms. */
const BIRTH_WAIT = 40
const BIRTH_JITTER = 20
/** Wait after a peer connects for its presence message, and for other peers. */
const BIRTH_SIGHT = 30
/** Longest wait, however many peers connect. */
const BIRTH_LATEST = 300
/** A restarted sole voter first looks whether its swarm went on without it. */
const SOLE_PROBE = 100
const REOPEN_AFTER = 500
const GIVE_AWAY_EVERY = 10
/** Wait for this node's earlier identity, which still runs if this node is a copy of it. */
const FORMER_WAIT = 500

/** A machine that slept so long is likely to do it again, together with others. Milliseconds. */
const SLEEP_MS_MIN = 3_600_000
/** Time without sleep after which it counts as a machine that stays awake. Milliseconds. */
const AWAKE_MS = 7 * 86_400_000
/** Interval at which the time is noted, ticks. */
const NOTE_TIME_EVERY = 100
const SECOND = 100
/** A pause of this length is logged: it explains the lost connections that follow. Milliseconds. */
const PAUSE_MS_MIN = 10_000

/** Returns whether a machine that last woke up at `sleptAt` is likely to sleep again. A clock may have been set back since. */
export const sleepsAtTimes = (sleptAt: number | undefined, now: number): boolean =>
  sleptAt !== undefined && Math.abs(now - sleptAt) < AWAKE_MS

export interface CoordinatorParts extends Self {
  readonly timing: Timing
  readonly clock: Clock
  readonly random: Random
  /** `unusable`: a log exists but cannot be read; it is left untouched and read again later. */
  readonly found: RaftFound | { readonly kind: 'unusable'; readonly why: string }
  readonly healthy: (node: NodeId) => boolean
  readonly rights: Rights
  /** When this machine last woke up from a long sleep, milliseconds since 1970. */
  readonly sleptAt?: number | undefined
  /** Milliseconds since the machine started, time asleep included. Unlike a clock it is never set. */
  readonly uptime: () => number
}

export class Coordinator {
  readonly #parts: CoordinatorParts
  readonly #peers = new Peers()
  readonly #asks = new LeaderRequests()
  readonly #absences = new Absences()
  readonly #tieBreaker: string
  readonly #out: CoordinationEffect[] = []
  /** Actions that follow from an event inside the group member, run after it because it must not be re-entered. */
  readonly #after: (() => void)[] = []
  #tick = 0
  #member: GroupMember | null = null
  #server: Server | null = null
  #duties: LeaderDuties | null = null
  #generation = 0
  #creating = false
  #joining: Joining | null = null
  #birth: number
  #soleUntil = 0
  #following = new LogFollower()
  /** The last tick at which there was a leader. */
  #led = 0
  readonly #presenceSender = new PresenceSender()
  #leaving: Leaving | null = null
  #reopenAt = 0
  /** True while the content of the disk is unknown: until then the node neither founds nor joins a group. */
  #blind = false
  #stopping = false
  /** True when another node can take over leadership. */
  #hasTransferTarget = false
  #trouble: string | null = null
  readonly #elections = new Elections()
  #sleptAt: number | undefined
  /** The uptime of the machine when this node last ran. */
  #ranAt: number
  /** This node's member under its earlier identity, until it is removed or seen running. */
  #former: { readonly member: MemberId; waited: number } | null = null

  constructor(parts: CoordinatorParts) {
    const { random, self } = parts
    const found = ownLog(parts.found, self)
    this.#parts = parts
    this.#tieBreaker = shortHash(`${self} ${parts.name}`, 16)
    this.#sleptAt = parts.sleptAt
    this.#ranAt = parts.uptime()
    this.#birth = BIRTH_WAIT + random.below(BIRTH_JITTER)
    if (parts.found.kind === 'state' && found.kind !== 'state')
      this.#former = { member: parts.found.state.self, waited: 0 }
    if (found.kind === 'damaged') {
      this.#trouble = found.why
      this.#note('warn', `${found.why}; this node joins as a new member and does not vote with it`)
    }
    if (found.kind === 'unusable') {
      this.#trouble = found.why
      this.#lookAgain()
    }
    if (found.kind === 'state') this.#sit(found.state)
  }

  up(node: NodeId): readonly CoordinationEffect[] {
    return this.#run(() => {
      this.#peers.up(node)
      this.#birth = Math.max(this.#birth, Math.min(this.#tick + BIRTH_SIGHT, BIRTH_LATEST))
      this.#send(node, this.#presence())
      this.#duties?.wake()
    })
  }

  down(node: NodeId): readonly CoordinationEffect[] {
    return this.#run(() => {
      this.#peers.down(node)
      this.#duties?.wake()
      const leader = this.#member?.raft.leader
      if (this.#member && leader && nodeOfMember(leader) === node)
        this.#member.peerLost(leader, rankAfter(this.#member, leader))
    })
  }

  /** The host of `node` refused a connection: its process is dead (D1). */
  refused(node: NodeId): readonly CoordinationEffect[] {
    return this.#run(() => this.#peers.refused(node))
  }

  /** Counts time in ticks of 10 ms. */
  tick(ticks: number): readonly CoordinationEffect[] {
    return this.#run(() => {
      for (let tick = 0; tick < ticks; tick++) {
        this.#countTick()
        this.#runAfter()
      }
    })
  }

  #countTick(): void {
    this.#tick += 1
    if (this.#tick % NOTE_TIME_EVERY === 0) this.#ranAt = this.#parts.uptime()
    this.#stepMember()
    this.#duties?.tick()
    // A node outside the group asks all others who leads.
    if (this.#member?.kind !== 'observer' || this.#tick % 10 === 0) this.#watch(this.leader)
    this.#leaving?.tick(this.#member, this.leader)
    this.#dropFormer()
    if (this.#tick % SECOND === 0) this.#dropAbsent()
    this.#asks.tick(
      () => this.reason,
      () => this.recoverer && this.#nameOf(this.recoverer),
    )
    if (!this.#creating && !this.#stopping && !this.#blind) this.#stepPlace()
    if (this.#hasTransferTarget && this.#tick % GIVE_AWAY_EVERY === 0) giveAway(this.#member, this.#peers)
    if (this.#reopenAt !== 0 && this.#tick >= this.#reopenAt) {
      this.#reopenAt = 0
      this.#out.push({ do: 'reopen' })
    }
    for (const to of this.#presenceSender.now(this.#tick, this.#member, this.#peers, this.#parts.random))
      this.#send(to, this.#presence())
  }

  #dropAbsent(): void {
    const seat = this.#member
    if (!seat || seat.state.frozen || this.leader === null) return
    for (const member of this.#absences.overdue(seat.state, (one) => one === seat.member || this.#answers(one)))
      this.#duties?.propose(`drop ${serialOf(member)}`, { do: 'drop', member })
    for (const node of this.#absences.removedWorkers(seat.state, (one) => this.#peers.isUp(one)))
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
      this.#asks.start(key, { do: 'command', command: { do: 'drop', member } }, () => (this.#former = null))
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

  written(life: number, id: number, result: Result<void>): readonly CoordinationEffect[] {
    return this.#run(() => {
      if (life !== this.#generation) return
      if (result.ok) return this.#member?.written(id)
      // The content of the disk is unknown: this member sends nothing more until the log was read again.
      this.#trouble = `the Raft log cannot be written: ${result.error.why}`
      this.#note('warn', this.#trouble)
      this.#leaveGroup()
      this.#lookAgain()
    })
  }

  created(life: number, state: RaftState, result: Result<void>): readonly CoordinationEffect[] {
    return this.#run(() => {
      if (life !== this.#generation) return
      this.#creating = false
      if (!result.ok) {
        this.#trouble = `the Raft log cannot be created: ${result.error.why}`
        this.#note('warn', this.#trouble)
        return this.#lookAgain()
      }
      this.#sit(state)
      this.#trouble = null
    })
  }

  opened(state: RaftFound): readonly CoordinationEffect[] {
    return this.#run(() => {
      const found = ownLog(state, this.#parts.self)
      if (this.#member || this.#creating) return
      this.#blind = false
      this.#trouble = found.kind === 'damaged' ? found.why : null
      if (found.kind === 'state') this.#sit(found.state)
    })
  }

  /** The log could not be read: tries again later. */
  notOpened(why: string): readonly CoordinationEffect[] {
    return this.#run(() => {
      this.#trouble = why
      this.#lookAgain()
    })
  }

  receive(from: NodeId, message: CoordinationMessage): readonly CoordinationEffect[] {
    return this.#run(() => this.#receive(from, message))
  }

  /** Sends a request to the leader, wherever it is. The key makes a repeated write take effect once. */
  ask(key: string, body: AskBody, done: (result: Result<Reply>) => void): readonly CoordinationEffect[] {
    return this.#run(() => this.#asks.start(key, body, done))
  }

  /** Hands this node's work to others before it stops. `hasHandedOver` is true when nothing is left to wait for. */
  handOver(): readonly CoordinationEffect[] {
    return this.#run(() => {
      this.#stopping = true
      this.#hasTransferTarget = giveAway(this.#member, this.#peers)
    })
  }

  /** Leaves the swarm for good; calls `done` within three seconds, whatever the result. */
  leave(done: Done<Left>): readonly CoordinationEffect[] {
    this.#stopping = true
    this.#leaving = new Leaving({
      asks: this.#asks,
      random: this.#parts.random,
      done,
      handOver: () => giveAway(this.#member, this.#peers),
      reason: () => this.reason,
      blocked: () => this.blocked,
    })
    return this.#run(() => this.#note('info', 'leaves the swarm for good'))
  }

  /** True when another node leads if one can, and all requests made here are answered if a leader exists. */
  get hasHandedOver(): boolean {
    const { leader } = this
    if (this.#hasTransferTarget && (leader === null || leader === this.#member?.member)) return false
    return leader === null || this.#asks.isEmpty
  }

  /** Continues without the lost members, as a new history. Fails with the reason when that is not allowed. */
  recover(look = false): { readonly result: Result<Recovered>; readonly effects: readonly CoordinationEffect[] } {
    const { role } = this.#parts
    const result = recovery(role, this.#member, this.#peers, (member) => this.#nameOf(member), this.leader)
    return { result, effects: this.#run(() => !look && result.ok && this.#fork('an operator recovers the swarm')) }
  }

  /** The member on which an operator should run the recovery; null while none is needed. */
  get recoverer(): MemberId | null {
    return recoverer(this.#parts.role, this.#member, this.#peers, this.leader, this.#answers)
  }

  get seat(): GroupMember | null {
    return this.#member
  }
  get peers(): Pick<Peers, 'hasMember' | 'nameOf'> {
    return this.#peers
  }
  get elections(): Elections['counts'] {
    return this.#elections.counts
  }
  get state(): SwarmState | null {
    return this.#member?.state ?? null
  }

  get leader(): MemberId | null {
    return leaderOf(this.#member, this.#peers)
  }
  /** What group members report about the group, for a node that is an observer or has no group. */
  get witness(): GroupPosition | null {
    return remoteLeaderView(this.#member, this.#peers)
  }
  /** Why the log is not used, while it is not: the node then runs without a vote. */
  get blocked(): string | null {
    return this.#blind ? this.#trouble : null
  }

  /** Why there is no coordination at present; null when there is. */
  get reason(): string | null {
    if (this.#trouble !== null && !this.#member) return this.#trouble
    if (this.leader !== null) return this.#member?.state.frozen ? 'merges with another part of this swarm' : null
    if (!this.#member) return whyNotMember(this.#parts.role, this.#joining !== null || this.#creating, this.#peers)
    return whyNoLeader(this.#member, this.#answers, (member) => this.#nameOf(member))
  }

  /** True for a connected member that is not silent. */
  readonly #answers = (member: MemberId): boolean =>
    this.#peers.hasMember(member) && this.#parts.healthy(nodeOfMember(member))

  #run(step: () => unknown): readonly CoordinationEffect[] {
    step()
    this.#runAfter()
    const news = this.#presenceSender.isNews(this.#tick, () => this.#presence())
    if (news) this.#out.push({ do: 'tell', message: news })
    this.#putAsks()
    this.#runAfter()
    return this.#out.splice(0)
  }

  #runAfter(): void {
    for (let next = this.#after.shift(); next; next = this.#after.shift()) next()
  }

  #send(to: NodeId, message: CoordinationMessage): void {
    this.#out.push({ do: 'send', to, message })
  }

  #putAsks(): void {
    if (this.#asks.isEmpty) return
    const to = this.#toAsk
    this.#asks.leads(to ? `${to.leader} ${to.term} ${this.#peers.isUp(nodeOfMember(to.leader))}` : '')
    this.#asks.due((key, body) => this.#put(key, body))
  }

  #note(level: 'debug' | 'info' | 'warn', text: string): void {
    this.#out.push({ do: 'note', level, text })
  }

  #nameOf(member: MemberId): string {
    const [name, node] = [this.nameOf(member), nodeOfMember(member)]
    const isShared = Object.values(this.state?.roster ?? {}).some((one) => one.name === name && one.node !== node)
    return name === null ? shortOf(node) : isShared ? `${name} (${shortOf(node)})` : name
  }
  nameOf(member: MemberId): string | null {
    const node = nodeOfMember(member)
    return this.#member?.nameOf(member) ?? (node === this.#parts.self ? this.#parts.name : this.#peers.nameOf(node))
  }

  #sit(state: RaftState): void {
    this.#generation += 1
    this.#joining = null
    const life = this.#generation
    const later = (run: () => void): void => void this.#after.push(() => void (life === this.#generation && run()))
    const seat = new GroupMember(
      {
        life,
        timing: this.#parts.timing,
        patience: (voters, roster) => patienceOf(state.self, this.#parts.role, voters, roster),
        random: this.#parts.random,
        // Effects of an earlier group member must not reach the log of the present one.
        emit: (effect) => void (life === this.#generation && this.#out.push(effect)),
        applied: (key, command, outcome) => later(() => this.#applied(key, command, outcome)),
        turned: (turned, term, leader) => later(() => this.#turned(turned, term, leader)),
        voted: (term, vote) => this.#report(this.#elections.voted(term, vote === state.self, this.#nameOf(vote))),
        read: (id) => later(() => this.#server?.read(id)),
        stuck: (why) => later(() => this.#stuck(why)),
        readLost: (id) => later(() => this.#server?.readLost(id)),
      },
      state,
    )
    this.#member = seat
    for (const entry of Object.values(seat.state.roster)) this.#absences.enrolled(entry)
    this.#server = new Server(seat, () => this.#parts.clock.now())
    this.#duties = null
    this.#led = this.#tick
    this.#presenceSender.mark()
    this.#following = new LogFollower()
    this.#soleUntil = seat.isSole ? this.#tick + (isNew(state) ? 1 : SOLE_PROBE) : 0
  }

  /** Leaves the group, to join another one or none. */
  #leaveGroup(): void {
    this.#server?.close()
    this.#member = null
    this.#server = null
    this.#duties = null
    this.#elections.rose()
    this.#generation += 1
    this.#presenceSender.mark()
  }

  #stepMember(): void {
    const seat = this.#member
    if (!seat) return
    if (this.#soleUntil === 0) return seat.tick()
    if (this.#tick < this.#soleUntil || this.#joining || this.#creating) return
    this.#soleUntil = 0
    seat.campaign()
  }

  #turned(role: RaftRole, term: number, leader: MemberId | null): void {
    this.#presenceSender.mark()
    const seat = this.#member
    const own = leader === seat?.member
    this.#report(this.#elections.turned({ role, term, own, leader: leader && this.#nameOf(leader) }))
    if (role === 'leader' && seat && this.#duties === null) this.#duties = this.#lead(seat)
    else if (role !== 'leader') {
      this.#duties = null
      this.#server?.close()
    }
    if (leader !== null) this.#led = this.#tick
  }

  #report(news: ElectionNews | null): void {
    if (news) this.#note(news.level, news.text)
  }

  /** Checks for changes that come without an input of their own. */
  #watch(leader: MemberId | null): void {
    if (leader === null) return
    this.#led = this.#tick
    if (this.#member?.kind === 'observer')
      this.#report(this.#elections.observed(this.#nameOf(leader), this.witness?.term ?? 0))
  }

  #lead(seat: GroupMember): LeaderDuties {
    return new LeaderDuties({
      seat,
      peers: this.#peers,
      own: () => this.#presence(),
      random: this.#parts.random,
      healthy: this.#parts.healthy,
      isGuest: this.#parts.rights.isGuest,
      emit: (effect) => this.#out.push(effect),
      stranded: (ticks) =>
        ticks >= FORK_AFTER && this.#fork('the other part of the swarm that this one merged with is gone'),
    })
  }

  #applied(key: string, command: Command, outcome: Outcome): void {
    this.#presenceSender.mark()
    this.#server?.applied(key, outcome)
    this.#audit(key, command, outcome)
    this.#duties?.wake()
    if (command.do === 'enrol') this.#absences.enrolled(command)
    // Also for a node that was no member any more, as after the swarm continued without it.
    if (command.do === 'drop') this.#out.push({ do: 'forget', node: nodeOfMember(command.member) })
    if (command.do === 'freeze' && outcome.ok) this.#note('info', 'this part of the swarm merges into another one')
    if (command.do === 'absorb' && outcome.ok)
      this.#note('info', `merged the settings of part ${command.legacy.lineage.slice(0, 8)}`)
  }

  #legacyFrom(from: NodeId, legacy: Legacy): Legacy {
    const role = this.#peers.presences.find(([node]) => node === from)?.[1].role
    return legacyFrom(from, role, legacy, this.#parts.rights)
  }

  /** Records changes that another node asked for; the API records those that were asked for here. */
  #audit(key: string, command: Command, outcome: Outcome): void {
    const { state } = this
    const change = state && outcome.ok ? changeBy(key, command, state, outcome.index) : null
    if (change && change.by !== this.#parts.self) this.#out.push({ do: 'audit', auditEvent: change.auditEvent })
  }

  /** A newer version wrote an entry that this one cannot read: the node cannot apply anything after it. */
  #stuck(why: string): void {
    this.#trouble = why
    this.#note('warn', why)
    this.#leaveGroup()
    this.#blind = true
  }

  #lookAgain(): void {
    this.#blind = true
    this.#joining = null
    this.#reopenAt = this.#tick + REOPEN_AFTER
  }

  #stepPlace(): void {
    if (this.#joining) return this.#stepJoin(this.#joining)
    if (!this.#member)
      return this.#move(founderMove(this.#parts, this.#tieBreaker, this.#peers, this.#tick, this.#birth))
    if (this.#tick % 10 !== 0) return
    const leaderless = this.leader === null ? this.#tick - this.#led : 0
    this.#move(memberMove(this.#parts, this.#member, this.#peers, leaderless))
  }

  #move(move: Move | null): void {
    if (move?.kind === 'fork') return this.#fork(`${this.#nameOf(move.gone)}, the only voter, is gone`)
    if (move?.kind === 'join') {
      this.#note('info', `joins part ${move.place.lineage.id.slice(0, 8)} of the swarm`)
      this.#joining = new Joining(this.#parts, move.place, move.dormant, this.#parts.random)
    } else if (move) {
      this.#note('info', 'founds the swarm')
      this.#create(foundingState(this.#parts, null, this.#parts.random))
    }
  }

  #create(state: RaftState): void {
    this.#leaveGroup()
    this.#creating = true
    this.#joining = null
    this.#out.push({ do: 'create', life: this.#generation, state })
  }

  #fork(why: string): void {
    const seat = this.#member
    if (!seat || this.#creating) return
    this.#note('info', `${why}: continues alone`)
    this.#create(foundingState(this.#parts, seat.whole, this.#parts.random))
  }

  #stepJoin(joining: Joining): void {
    const next = joining.tick(this.#peers, this.#member)
    if (next) this.#out.push({ do: 'send', ...next })
    if (joining.isOver) this.#joining = null
  }

  #receive(from: NodeId, message: CoordinationMessage): void {
    const seat = this.#member
    switch (message.kind) {
      case 'presence':
        return this.#heard(from, message)
      case 'raft': {
        if (seat?.lineage !== message.lineage || seat.member !== message.to) return
        if (nodeOfMember(message.from) !== from) return
        const { kind } = seat
        seat.receive(message.from, message.message)
        // Most heartbeats change nothing that others hear of.
        if (seat.kind !== kind || !message.message.kind.startsWith('heartbeat')) this.#presenceSender.mark()
        // The sender was removed from the group and does not know it yet.
        if (message.message.kind === 'pre-vote' && !counts(seat.config, message.from))
          this.#send(from, this.#presence())
        return
      }
      case 'join':
        return this.#enrol(from, message)
      case 'joined': {
        const state = this.#joining?.accept(message, seat)
        if (state) this.#create(state)
        return
      }
      case 'fetch':
        if (seat?.lineage !== message.lineage || message.from >= seat.applied.index) return
        return this.#send(from, LogFollower.answer(message, seat))
      case 'fetched':
        if (seat?.lineage !== message.lineage) return
        this.#following.take(message, seat)
        this.#presenceSender.mark()
        return
      case 'ask':
        return this.#serve(from, message, (reply) => this.#send(from, { kind: 'answered', key: message.key, reply }))
      case 'answered':
        return this.#asks.answered(message.key, message.reply)
      case 'hand-over':
        if (seat?.lineage !== message.to || !seat.isLeading || seat.state.frozen) return
        if (seat.state.absorbed.includes(message.legacy.lineage)) this.#send(from, this.#presence())
        else
          this.#duties?.propose(`absorb ${message.legacy.lineage}`, {
            do: 'absorb',
            legacy: this.#legacyFrom(from, message.legacy),
            final: true,
          })
    }
  }

  #heard(from: NodeId, presence: Presence): void {
    if (this.#peers.heard(from, presence)) this.#duties?.wake()
    const seat = this.#member
    const { place } = presence
    if (!seat || place?.lineage.id !== seat.lineage) return
    const counted = place.voters.includes(seat.member) || place.standbys.includes(seat.member)
    if (place.seat === 'observer') return
    if (!counted && place.leader !== null && place.applied >= seat.applied.index && this.#isOutOfTouch(seat)) {
      seat.leftOut()
      this.#presenceSender.mark()
    }
    const next =
      seat.kind === 'observer' && place.applied > seat.applied.index && this.#following.ask(from, seat, this.#tick)
    if (next) this.#out.push({ do: 'send', ...next })
  }

  /** True when the member neither leads nor hears a leader: reports of other nodes are newer than its own log. */
  #isOutOfTouch(seat: GroupMember): boolean {
    const { leader, role, sinceLeader } = seat.raft.status
    return role !== 'leader' && (leader === null || sinceLeader >= this.#parts.timing.electionMin)
  }

  #enrol(from: NodeId, join: Extract<CoordinationMessage, { kind: 'join' }>): void {
    const seat = this.#member
    const { enrol, lineage } = join
    if (seat?.lineage !== lineage || enrol.node !== from) return
    const server = this.#server
    if (!seat.isLeading || !server) return this.#send(from, this.#presence())
    if (seat.state.bans.includes(from)) return this.#note('warn', `${enrol.name} is revoked and was not admitted`)
    // Deferred: the reply contains the state after this entry, and the group member must not be re-entered.
    server.enrol(
      { ...join, legacy: join.legacy && this.#legacyFrom(from, join.legacy) },
      (again) => this.#after.push(again),
      (message) => this.#send(from, message),
    )
  }

  get #toAsk() {
    const { witness } = this
    const leader = witness?.leader ?? this.leader
    const lineage = this.#member?.lineage ?? witness?.lineage.id
    if (lineage === undefined || leader === null) return null
    return { lineage, leader, term: witness?.term ?? this.#member?.raft.term ?? 0 }
  }

  #put(key: string, body: AskBody): boolean {
    const seat = this.#member
    const asked = this.#toAsk
    if (!asked) return false
    const { leader, lineage, term } = asked
    const ask = { kind: 'ask', key, lineage, term, body } as const
    if (seat && leader === seat.member) {
      this.#serve(this.#parts.self, ask, (reply) => this.#after.push(() => this.#asks.answered(key, reply)))
      return true
    }
    const to = nodeOfMember(leader)
    if (!this.#peers.isUp(to)) return false
    this.#send(to, ask)
    return true
  }

  /** Answers a request. One for another history or term is not for this leader: the sender asks again. */
  #serve(from: NodeId, { body, key, lineage, term }: Ask, answer: (reply: Reply | null) => void): void {
    const seat = this.#member
    const server = this.#server
    const isFor = seat?.lineage === lineage && seat.raft.term === term
    if (!server || !isFor) return answer(null)
    if (!mayAsk(from, key, body, seat.state, this.#parts.rights)) {
      const what = body.do === 'command' ? body.command.do : body.do
      // A node may lose that job while its request is on the way.
      const level = what === 'horizon' ? 'info' : 'warn'
      this.#note(level, `${this.#peers.nameOf(from) ?? from} may not change this and was refused: ${what}`)
      return answer({ outcome: { ok: false, why: 'unfit' }, setting: null })
    }
    server.serve(key, body, this.#peers, answer)
  }

  #presence(): Presence {
    const sleeps = sleepsAtTimes(this.#sleptAt, this.#parts.clock.now())
    return presenceOf(this.#parts, this.#tieBreaker, this.#member, sleeps)
  }
}
