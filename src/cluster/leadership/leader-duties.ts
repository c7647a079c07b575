import type { NodeId, Random } from '../../common/index.ts'
import type { MemberId } from '../../raft/index.ts'
import { type Candidate, plan, preferred, PRIORITY } from './autopilot.ts'
import type { Command } from './commands.ts'
import type { CoordinationEffect, Presence } from './messages.ts'
import { compareRanks, nodeOfMember, rankOf, serialOf } from './cluster-history.ts'
import type { Peers } from './peers.ts'
import type { GroupMember } from './group-member.ts'
import { legacyOf, settingOf, type SwarmState } from './state.ts'

/** Members per topic; a router asks the first few. */
const SPECIALISTS_MAX = 8
const TOPICS_MAX = 64

export interface Specialist {
  readonly node: NodeId
  /** Assigned by its operator. */
  readonly topics: readonly string[]
}

/** Returns the members per topic, ordered by id, so that the same nodes give the same table. */
export function specialists(nodes: readonly Specialist[]): Record<string, NodeId[]> {
  const sorted = nodes.toSorted((a, b) => (a.node < b.node ? -1 : 1))
  const topics = [...new Set(sorted.flatMap((one) => one.topics))].sort().slice(0, TOPICS_MAX)
  return Object.fromEntries(
    topics.map((topic) => [
      topic,
      sorted
        .filter((one) => one.topics.includes(topic))
        .slice(0, SPECIALISTS_MAX)
        .map(({ node }) => node),
    ]),
  )
}

/** In ticks of 10 ms. */
const ROUND = 100
const SOON = 10
/** Another history must be visible this long: a starting node may be gone in a moment. */
const MEET = 30
const HAND_OVER_EVERY = 20
const MATURE_AFTER = 360_000
/** Minimum time between two transfers started by the autopilot. */
const TRANSFER_EVERY = 30_000

interface DutyParts {
  readonly seat: GroupMember
  readonly peers: Peers
  /** This node's presence message. */
  readonly own: () => Presence
  readonly random: Random
  readonly healthy: (node: NodeId) => boolean
  /** Guests never vote. */
  readonly isGuest: (node: NodeId) => boolean
  readonly emit: (effect: CoordinationEffect) => void
  /** Called when no live history took over this frozen one for `ticks`. */
  readonly stranded: (ticks: number) => void
}

/** The leader's work beside its log: created when a node begins to lead, dropped when it stops leading. */
export class LeaderDuties {
  readonly #parts: DutyParts
  /** Health per member, and since when. */
  readonly #seen = new Map<MemberId, { healthy: boolean; at: number }>()
  /** Commands on their way into the log, by purpose. */
  readonly #proposed = new Map<string, number>()
  #tick = 0
  #next = 0
  #met = 0
  #alone = 0
  #transferred = 0

  constructor(parts: DutyParts) {
    this.#parts = parts
  }

  /** Something changed: the next check comes soon. */
  wake(): void {
    this.#next = Math.min(this.#next, this.#tick + SOON)
  }

  tick(): void {
    this.#tick += 1
    const { seat } = this.#parts
    if (!seat.isLeading) return
    this.#meet()
    if (this.#tick < this.#next) return
    this.#next = this.#tick + ROUND
    if (seat.state.frozen) return
    this.#voters()
    if (!seat.state.mature && this.#tick >= MATURE_AFTER) this.propose('mature', { do: 'mature' })
    this.#changed()
    this.#topics()
    this.#horizon()
  }

  /** One command at a time per purpose; another is proposed only if the first got no result for a while. */
  propose(purpose: string, command: Command): void {
    const at = this.#proposed.get(purpose)
    if (at !== undefined && this.#tick - at < ROUND) return
    const { random, seat } = this.#parts
    const key = `${purpose} ${random.below(0x1_0000_0000).toString(16)}`
    if (seat.propose(key, command)) this.#proposed.set(purpose, this.#tick)
  }

  get candidates(): readonly Candidate[] {
    const { healthy, isGuest, own, peers, seat } = this.#parts
    return Object.values(seat.state.roster).map(({ draining, member, node, role }) => {
      const now = member === seat.member || (peers.hasMember(member) && healthy(node))
      let seen = this.#seen.get(member)
      if (seen?.healthy !== now) this.#seen.set(member, (seen = { healthy: now, at: this.#tick }))
      return {
        member,
        priority: isGuest(node) ? 0 : PRIORITY[role],
        healthy: now,
        since: this.#tick - seen.at,
        leaving: draining,
        sleeps: member === seat.member ? own().sleeps === true : peers.sleeps(node),
        caughtUp: seat.raft.status.peers.some((peer) => peer.member === member && peer.caughtUp),
      }
    })
  }

  #voters(): void {
    const { emit, seat } = this.#parts
    const { config } = seat
    const { candidates } = this
    const target = plan({
      config,
      candidates,
      votersMax: Number(settingOf(seat.state, 'voters.max')),
      votersMin: Number(settingOf(seat.state, 'voters.min')),
      young: config.voters.length === 1,
    })
    if (target && seat.change(target)) {
      const names = target.voters.map((member) => seat.state.roster[member]?.name ?? nodeOfMember(member))
      emit({
        do: 'note',
        level: 'info',
        text: `voters: ${names.join(', ')}; ${target.learners.length === 0 ? 'no standby' : target.learners.length === 1 ? '1 standby' : `${target.learners.length} standbys`}`,
      })
      return this.wake()
    }
    const better = preferred(config, candidates, seat.member)
    if (better && !target && this.#tick - this.#transferred >= TRANSFER_EVERY && seat.transfer(better))
      this.#transferred = this.#tick
  }

  /** Connected members with their roster entries and presence messages. */
  get #here(): readonly (readonly [SwarmState['roster'][MemberId], Presence])[] {
    const { own, peers, seat } = this.#parts
    const said = [
      [seat.member, own()] as const,
      ...peers.presences.map(([, presence]) => [presence.place?.member, presence] as const),
    ]
    return said.flatMap(([member, presence]) => {
      const entry = member && seat.state.roster[member]
      return entry ? [[entry, presence] as const] : []
    })
  }

  /** Updates the roster for members that were started with another role, name or topics. */
  #changed(): void {
    for (const [{ member, name, node, role, topics }, now] of this.#here) {
      if (now.name === name && now.role === role && now.topics.join() === topics.join()) continue
      const enrol = { member, node, name: now.name, role: now.role, topics: now.topics, floor: 0 }
      this.propose(`enrol ${serialOf(member)}`, { do: 'enrol', ...enrol })
    }
  }

  #topics(): void {
    const here = this.#here.filter(([{ draining }]) => !draining)
    const table = specialists(here.map(([{ node }, { topics }]) => ({ node, topics })))
    if (JSON.stringify(table) !== JSON.stringify(this.#parts.seat.state.topics))
      this.propose('specialise', { do: 'specialise', table })
  }

  /** Assigns the job `horizon` to a healthy member, preferably not the leader. It stays while that member is healthy. */
  #horizon(): void {
    const { seat } = this.#parts
    const { jobs, roster } = seat.state
    const fit = this.candidates
      .filter(({ healthy, leaving }) => healthy && !leaving)
      .sort(
        (a, b) =>
          Number(a.member === seat.member) - Number(b.member === seat.member) ||
          b.since - a.since ||
          (a.member < b.member ? -1 : 1),
      )
      .flatMap(({ member }) => roster[member]?.node ?? [])
    const [next] = fit
    if (next !== undefined && !fit.some((node) => node === jobs['horizon']?.node))
      this.propose('assign horizon', { do: 'assign', job: 'horizon', node: next })
  }

  /** Two histories of one swarm met: the lower one freezes and hands over to a live one. */
  #meet(): void {
    const { emit, peers, seat, stranded } = this.#parts
    const { state } = seat
    const other = peers.bestLive(seat.lineage)
    if (!other) {
      this.#met = 0
      if (state.frozen) stranded(++this.#alone)
      return
    }
    this.#alone = 0
    this.#met += 1
    const lower = compareRanks(rankOf(state), rankOf(other.place)) < 0
    if (!state.frozen && lower && this.#met >= MEET) this.propose('freeze', { do: 'freeze', to: rankOf(other.place) })
    if (!state.frozen || this.#met % HAND_OVER_EVERY !== 0) return
    const leader = other.place.leader && nodeOfMember(other.place.leader)
    emit({
      do: 'send',
      to: leader && peers.isUp(leader) ? leader : other.node,
      message: { kind: 'hand-over', to: other.place.lineage.id, legacy: legacyOf(state, seat.applied.index) },
    })
  }
}
