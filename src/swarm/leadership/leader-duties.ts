import type { NodeId, Random } from '../../common/index.ts'
import type { MemberId } from '../raft/index.ts'
import { isFit, plan, preferred, PRIORITY, type VoterCandidate } from './autopilot.ts'
import { compareRanks, nodeOfMember, rankOf, serialOf } from './cluster-history.ts'
import type { LeaderCommand } from './commands.ts'
import { decisionsOf } from './decisions.ts'
import type { GroupMember } from './group-member.ts'
import type { CoordinationEffect, Presence } from './messages.ts'
import { absorberWait } from './moves.ts'
import type { Peers } from './peers.ts'
import { legacyOf, settingOf, versionOf } from './state.ts'

/** Members per topic; a router asks the first few. */
const SPECIALISTS_MAX = 8
const TOPICS_MAX = 64

export interface Specialist {
  readonly node: NodeId
  /** Topics that the node's operator assigned to it. */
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
/** Time that another history must be visible before a merge starts, in case its node exits right away. */
const MERGE_AFTER = 30
const HAND_OVER_EVERY = 20
const MATURE_AFTER = 360_000
/** Time that a leader stays before the autopilot transfers its leadership, and between two attempts. */
const TRANSFER_EVERY = 30_000
/** The same for a drained leader; longer than its predecessor needs to stop. */
const DRAINED_TRANSFER_EVERY = 500

/** Voters of a group whose changes take so many messages that they delay writes on busy machines. */
const LARGE_GROUP = 5

interface DutyParts {
  readonly local: GroupMember
  readonly peers: Peers
  /** This node's presence message. */
  readonly own: () => Presence
  readonly random: Random
  readonly healthy: (node: NodeId) => boolean
  /** Guests never vote. */
  readonly isGuest: (node: NodeId) => boolean
  readonly emit: (effect: CoordinationEffect) => void
  /** Called when this history is frozen, and no other has come to absorb it. */
  readonly stranded: () => void
}

/** The leader's periodic tasks. Created when a node becomes leader and discarded when it steps down. */
export class LeaderDuties {
  readonly #parts: DutyParts
  /** Health per member, and since when. */
  readonly #seen = new Map<MemberId, { healthy: boolean; at: number }>()
  /** The tick at which a command was last proposed, by purpose. */
  readonly #proposed = new Map<string, number>()
  #tick = 0
  #next = 0
  #otherVisibleTicks = 0
  #strandedTicks = 0
  #transferred = 0

  constructor(parts: DutyParts) {
    this.#parts = parts
  }

  /** Brings the next round forward after a change. */
  wake(): void {
    this.#next = Math.min(this.#next, this.#tick + SOON)
  }

  tick(): void {
    this.#tick += 1
    const { local } = this.#parts
    if (!local.isLeading) return
    this.#merge()
    if (this.#tick < this.#next) return
    // Writes that waited for the election go first, unless a voter is about to leave.
    const { voters } = local.config
    const isStaying = (member: MemberId): boolean => local.state.roster[member]?.draining === false
    if (this.#tick < ROUND && voters.length >= LARGE_GROUP && voters.every(isStaying)) return
    this.#next = this.#tick + ROUND
    for (const member of this.#seen.keys()) if (!local.state.roster[member]) this.#seen.delete(member)
    for (const [purpose, at] of this.#proposed) if (this.#tick - at >= ROUND) this.#proposed.delete(purpose)
    if (local.state.frozen) return
    if (!this.#alignVoterLimits()) this.#adjustVoters()
    if (!local.state.mature && this.#tick >= MATURE_AFTER) this.propose('mature', { do: 'mature' })
    this.#updateRoster()
    this.#updateTopics()
    this.#assignHorizon()
  }

  /** Proposes a command, at most once per round for each purpose. */
  propose(purpose: string, command: LeaderCommand): void {
    const at = this.#proposed.get(purpose)
    if (at !== undefined && this.#tick - at < ROUND) return
    const { random, local } = this.#parts
    const key = `${purpose} ${random.below(0x1_0000_0000).toString(16)}`
    if (local.propose(key, command)) this.#proposed.set(purpose, this.#tick)
  }

  get candidates(): readonly VoterCandidate[] {
    const { healthy, isGuest, own, peers, local } = this.#parts
    const { roster } = local.state
    // A voter that has left the roster is still needed for the change that replaces it.
    const dropped = local.config.voters
      .filter((member) => !roster[member])
      .map((member) => ({ member, role: 'worker', draining: true }) as const)
    return [...Object.values(roster), ...dropped].map(({ draining, member, role }) => {
      const node = nodeOfMember(member)
      const now = member === local.member || (peers.hasMember(member) && healthy(node))
      let seen = this.#seen.get(member)
      if (seen?.healthy !== now) this.#seen.set(member, (seen = { healthy: now, at: this.#tick }))
      return {
        member,
        priority: isGuest(node) ? 0 : PRIORITY[role],
        healthy: now,
        since: this.#tick - seen.at,
        leaving: draining,
        sleeps: member === local.member ? own().sleeps === true : peers.sleeps(node),
        caughtUp: local.raft.status.peers.some((peer) => peer.member === member && peer.caughtUp),
      }
    })
  }

  /** Gives both limits the later value if a merge left `voters.min` above `voters.max`. Returns true if it did. */
  #alignVoterLimits(): boolean {
    const { emit, local } = this.#parts
    const { 'voters.min': min, 'voters.max': max } = local.state.settings
    if (!min?.value || !max?.value || Number(min.value) <= Number(max.value)) return false
    const [key, { value }] = min.at < max.at ? ['voters.min', max] : ['voters.max', min]
    const [expect, by] = [versionOf(local.state, key), nodeOfMember(local.member)]
    emit({ do: 'note', level: 'warn', text: `a merge left voters.min above voters.max: sets ${key} to ${value}` })
    // The write keeps the old time, so that a user's later one wins the next merge.
    this.propose(key, { do: 'set', key, value, expect, at: 0, by })
    return true
  }

  #adjustVoters(): void {
    const { emit, local } = this.#parts
    const { config } = local
    const { candidates } = this
    const { roster } = local.state
    // The quorum ends when these voters stop. Keeping it matters more than `voters.min` or a drain.
    const haveMostLeft = config.voters.filter((member) => !roster[member]).length > config.voters.length / 2
    const needsDrained = haveMostLeft && !candidates.some(isFit)
    // A voter whose node has a new member id can never vote again, so even a drained member should replace it.
    const hasStaleVoter = config.voters.some(
      (member) => !roster[member] && Object.values(roster).some(({ node }) => node === nodeOfMember(member)),
    )
    const ignoresDrain = ({ member }: VoterCandidate): boolean =>
      needsDrained || (hasStaleVoter && !config.voters.includes(member))
    const target = plan({
      config,
      candidates: candidates.map((one) => (ignoresDrain(one) ? { ...one, leaving: !roster[one.member] } : one)),
      votersMax: Number(settingOf(local.state, 'voters.max')),
      votersMin: haveMostLeft ? 1 : Number(settingOf(local.state, 'voters.min')),
      young: config.voters.length === 1,
    })
    if (target && local.change(target)) {
      const names = target.voters.map((member) => local.state.roster[member]?.name ?? nodeOfMember(member))
      emit({
        do: 'note',
        level: 'info',
        text: `voters: ${names.join(', ')}; ${target.learners.length === 0 ? 'no standby' : target.learners.length === 1 ? '1 standby' : `${target.learners.length} standbys`}`,
      })
      return this.wake()
    }
    const better = preferred(config, candidates, local.member)
    const pause = roster[local.member]?.draining ? DRAINED_TRANSFER_EVERY : TRANSFER_EVERY
    if (better && !target && this.#tick - this.#transferred >= pause && local.transfer(better))
      this.#transferred = this.#tick
  }

  /** The presence messages of this node and its peers, with their member ids. */
  get #connected(): readonly (Presence & { readonly node: NodeId; readonly member: MemberId })[] {
    const { own, peers, local } = this.#parts
    const others = peers.presences.flatMap(([node, now]) =>
      now.place && nodeOfMember(now.place.member) === node ? [{ ...now, node, member: now.place.member }] : [],
    )
    return [{ ...own(), node: nodeOfMember(local.member), member: local.member }, ...others]
  }

  /** Enrols members that have another role, name or topics, and removed voters that return before they are replaced. */
  #updateRoster(): void {
    const { config, state } = this.#parts.local
    for (const { member, name, node, returned, role, topics } of this.#connected) {
      const entry = state.roster[member]
      const isDue = entry
        ? name !== entry.name || role !== entry.role || topics.join() !== entry.topics.join()
        : returned && config.voters.includes(member) && !state.bans.includes(node)
      if (isDue)
        this.propose(`enrol ${serialOf(member)}`, { do: 'enrol', member, node, name, role, topics, floor: 0 })
    }
  }

  #updateTopics(): void {
    const { roster } = this.#parts.local.state
    const table = specialists(this.#connected.filter(({ member }) => roster[member]?.draining === false))
    if (JSON.stringify(table) !== JSON.stringify(this.#parts.local.state.topics))
      this.propose('specialise', { do: 'specialise', table })
  }

  /** Assigns the `horizon` job to a healthy member, preferably not the leader, unless a healthy member holds it. */
  #assignHorizon(): void {
    const { local } = this.#parts
    const { jobs, roster } = local.state
    const fit = this.candidates
      .filter(({ healthy, leaving }) => healthy && !leaving)
      .sort(
        (a, b) =>
          Number(a.member === local.member) - Number(b.member === local.member) ||
          b.since - a.since ||
          (a.member < b.member ? -1 : 1),
      )
      .flatMap(({ member }) => roster[member]?.node ?? [])
    const [next] = fit
    if (next !== undefined && !fit.some((node) => node === jobs['horizon']?.node))
      this.propose('assign horizon', { do: 'assign', job: 'horizon', node: next })
  }

  /** Merges two histories of one swarm: the lower one freezes and hands its data to one that has a leader. */
  #merge(): void {
    const { emit, peers, local, stranded } = this.#parts
    const { state } = local
    const other = peers.bestLive(local.lineage)
    if (!other) {
      this.#otherVisibleTicks = 0
      if (state.frozen && ++this.#strandedTicks >= absorberWait(state.frozen, peers)) stranded()
      return
    }
    this.#strandedTicks = 0
    this.#otherVisibleTicks += 1
    const lower = compareRanks(rankOf(state), rankOf(other.place)) < 0
    if (!state.frozen && lower && this.#otherVisibleTicks >= MERGE_AFTER)
      this.propose('freeze', { do: 'freeze', to: rankOf(other.place) })
    if (!state.frozen || this.#otherVisibleTicks % HAND_OVER_EVERY !== 0) return
    const leader = other.place.leader && nodeOfMember(other.place.leader)
    emit({
      do: 'send',
      to: leader && peers.isUp(leader) ? leader : other.node,
      message: {
        kind: 'hand-over',
        to: other.place.lineage.id,
        legacy: legacyOf(state, local.applied.index),
        decisions: decisionsOf(state),
      },
    })
  }
}
