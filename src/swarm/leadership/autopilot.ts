import type { NodeId } from '../../common/index.ts'
import type { Role } from '../membership/index.ts'
import type { GroupConfig, GroupTarget, MemberId } from '../raft/index.ts'
import { nodeOfMember } from './cluster-history.ts'
import type { GroupMember } from './group-member.ts'
import type { Peers } from './peers.ts'
import type { SwarmState } from './state.ts'

/*
 * Chooses the voters of a Raft group: a pure function of what the leader sees.
 *
 * 1. The number of voters is odd; two nodes are one voter and one standby, never two voters.
 * 2. One change at a time; dead voters are removed before new ones are added.
 * 3. A change is made only when majorities of the old and of the new set are healthy.
 * 4. Machines that tend to sleep vote only if too few others can, because several may go to sleep at once.
 */

/** Priority of each role as leader and as voter; 0 never votes. */
export const PRIORITY: Readonly<Record<Role, number>> = { leader: 100, backup: 80, auto: 50, gateway: 10, worker: 0 }

/** Maximum number of standbys (learners): enough to grow from 1 to 3 voters and to replace one. */
const STANDBYS_MAX = 3

/** In ticks of the coordinator (10 ms). */
const REPLACE_AFTER = 400
const SHRINK_AFTER = 3_000
const STABLE = 1_000
const DROP_STANDBY_AFTER = 3_000
const PREFER_AFTER = 6_000

export interface VoterCandidate {
  readonly member: MemberId
  /** 0: never votes. */
  readonly priority: number
  /** Connected and not suspected. */
  readonly healthy: boolean
  /** Ticks since `healthy` last changed. */
  readonly since: number
  /** True when the node is about to leave, or hands its work over. */
  readonly leaving: boolean
  /** True when its machine recently slept for an hour or more. */
  readonly sleeps: boolean
  /** For a learner: it has nearly all of the log. */
  readonly caughtUp: boolean
}

export interface VoterSituation {
  readonly config: GroupConfig
  readonly candidates: readonly VoterCandidate[]
  readonly votersMax: number
  readonly votersMin: number
  /** True while the swarm is forming: members are promoted without a stabilization period. */
  readonly young: boolean
}

const odd = (count: number): number => (count % 2 === 1 ? count : count - 1)

/** Returns whether a member can become a voter or a standby. */
export const isFit = ({ healthy, leaving, priority }: VoterCandidate): boolean => healthy && !leaving && priority > 0

/** Returns the set of voters and standbys to change to, or null when no change is needed or possible. */
export function plan({ candidates, config, votersMax, votersMin, young }: VoterSituation): GroupTarget | null {
  if (config.outgoing.length > 0) return null
  const known = new Map(candidates.map((candidate) => [candidate.member, candidate]))
  const order = (a: VoterCandidate, b: VoterCandidate): number =>
    Number(a.sleeps) - Number(b.sleeps) ||
    b.priority - a.priority ||
    b.since - a.since ||
    (a.member < b.member ? -1 : 1)
  const fit = candidates.filter(isFit).sort(order)
  const awake = fit.filter(({ sleeps }) => !sleeps).length
  // Two always-on nodes need a third voter, so that either may fail. While it sleeps, they are still a majority.
  const eligible = awake >= Math.max(1, votersMin) ? fit.slice(0, awake === 2 ? 3 : awake) : fit
  const isEligible = (member: MemberId): boolean => eligible.some((candidate) => candidate.member === member)
  const cap = Math.min(votersMax, Math.max(1, odd(eligible.length)))
  const { learners, voters } = config

  const target = (next: readonly MemberId[]): GroupTarget | null => {
    const spare = fit.map(({ member }) => member).filter((member) => !next.includes(member))
    // A standby that is only briefly absent stays a standby.
    const kept = learners.filter((member) => {
      const candidate = known.get(member)
      return (
        candidate &&
        !next.includes(member) &&
        !candidate.leaving &&
        !candidate.healthy &&
        candidate.since < DROP_STANDBY_AFTER
      )
    })
    const standbys = [...kept, ...spare].slice(0, STANDBYS_MAX)
    const same = (a: readonly MemberId[], b: readonly MemberId[]): boolean =>
      a.length === b.length && a.every((member) => b.includes(member))
    if (same(next, voters) && same(standbys, learners)) return null
    const majority = (set: readonly MemberId[]): boolean => {
      const reachable = set.filter((member) => known.get(member)?.healthy === true)
      return reachable.length > set.length / 2
    }
    return majority(voters) && majority(next) ? { voters: next, learners: standbys } : null
  }

  const ready = eligible
    .filter(({ caughtUp, member, since }) => learners.includes(member) && caughtUp && (young || since >= STABLE))
    .map(({ member }) => member)
  /** Returns whether a connected voter should give up its vote. */
  const isUnfit = ({ healthy, leaving, member, priority }: VoterCandidate): boolean =>
    leaving || priority === 0 || (healthy && !isEligible(member))
  const lost = voters.filter((member) => {
    const candidate = known.get(member)
    return !candidate || isUnfit(candidate) || (!candidate.healthy && candidate.since >= REPLACE_AFTER)
  })
  const left = eligible.map(({ member }) => member).filter((member) => voters.includes(member))
  // A drained voter still votes, so a dead one is replaced first.
  const first = lost.find((member) => !known.get(member)?.healthy) ?? lost[0]
  if (first !== undefined) {
    const replacement = eligible.find(({ caughtUp, member }) => learners.includes(member) && caughtUp)
    if (replacement) return target([...voters.filter((member) => member !== first), replacement.member])
    const overdue = lost.some((member) => {
      const candidate = known.get(member)
      return !candidate || isUnfit(candidate) || candidate.since >= SHRINK_AFTER
    })
    const size = odd(left.length)
    if (overdue && size >= 1 && size >= Math.min(votersMin, voters.length) && size < voters.length)
      return target(left.slice(0, size))
  } else if (voters.length > votersMax) {
    return target(left.slice(0, odd(Math.min(votersMax, left.length))))
  } else if (voters.length < cap && ready.length >= 2 && voters.every(isEligible)) {
    // Adds two at a time, so that the number stays odd.
    return target([...voters, ...ready.slice(0, odd(Math.min(cap - voters.length, ready.length) + 1) - 1)])
  } else if (voters.every(isEligible)) {
    // A node started with the role `leader` becomes a voter, so that it can lead.
    const worst = eligible.findLast(({ member }) => voters.includes(member))
    const better = eligible.find(
      ({ caughtUp, member, since }) => learners.includes(member) && caughtUp && since >= PREFER_AFTER,
    )
    if (worst && better && better.priority > worst.priority)
      return target([...voters.filter((member) => member !== worst.member), better.member])
  }
  return target(voters)
}

/** Returns the voter that should lead instead: any for a drained leader, otherwise a stable one of higher priority. */
export function preferred(
  config: GroupConfig,
  candidates: readonly VoterCandidate[],
  leader: MemberId,
): MemberId | null {
  const own = candidates.find(({ member }) => member === leader)
  const isDrained = own?.leaving && config.voters.includes(leader)
  const [better] = candidates
    .filter((one) => config.voters.includes(one.member) && isFit(one))
    .filter(({ priority, since }) => isDrained || (since >= PREFER_AFTER && priority > (own?.priority ?? 0)))
    .sort((a, b) => b.priority - a.priority || (a.member < b.member ? -1 : 1))
  return better?.member ?? null
}

const priorityOf = (roster: SwarmState['roster'], member: MemberId): number =>
  PRIORITY[roster[member]?.role ?? 'worker']

/** Orders members by priority, then by `among`, then by id: the same order on every node. */
const byPriority =
  ({ state: { roster } }: GroupMember, among: (a: MemberId, b: MemberId) => number = () => 0) =>
  (a: MemberId, b: MemberId): number =>
    priorityOf(roster, b) - priorityOf(roster, a) || among(a, b) || (a < b ? -1 : 1)

/** Returns this member's rank among the leader's possible successors; rank 0 starts the election first. */
export function rankAfter(local: GroupMember, leader: MemberId): number {
  const others = local.config.voters.filter((member) => member !== leader).sort(byPriority(local))
  return Math.max(0, others.indexOf(local.member))
}

/** Returns the extra election timeout in ticks, so that higher-priority voters campaign first. */
export function electionDelayOf(
  self: MemberId,
  role: Role,
  voters: readonly MemberId[],
  roster: SwarmState['roster'],
): number {
  const own = PRIORITY[roster[self]?.role ?? role]
  return Math.round(0.3 * Math.max(0, ...voters.map((member) => priorityOf(roster, member) - own)))
}

/** Transfers leadership to the connected voter on `to`, or to the best one. Returns false when there is none. */
export function transferTo(local: GroupMember, peers: Peers, to: NodeId | null): boolean {
  const held = new Map(local.raft.status.peers.map(({ match, member }) => [member, match]))
  const [target] = local.config.voters
    .filter((member) => member !== local.member && peers.hasMember(member))
    .filter((member) => to === null || nodeOfMember(member) === to)
    // At equal priority prefers the longer log, which needs less catching up.
    .sort(byPriority(local, (a, b) => (held.get(b) ?? 0) - (held.get(a) ?? 0)))
  return target !== undefined && local.transfer(target)
}

/**
 * Hands leadership over before a stop: to another voter, or by promoting a standby in place of the sole voter. Works
 * even if this node has not persisted its latest commit. Returns false if it is not the leader or has no successor.
 */
export function handOverLeadership(local: GroupMember | null, peers: Peers): boolean {
  if (local?.raft.role !== 'leader') return false
  if (transferTo(local, peers, null)) return true
  const { learners, voters } = local.config
  const [standby] = learners
    .filter((member) => member in local.state.roster && peers.hasMember(member))
    .sort(byPriority(local))
  if (!standby || voters.length > 1) return false
  return local.change({ voters: [standby], learners: learners.filter((member) => member !== standby) })
}
