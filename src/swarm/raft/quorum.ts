import { assert } from '../../common/index.ts'
import type { GroupConfig, GroupTarget, MemberId } from './types.ts'

export type QuorumVerdict = 'won' | 'lost' | 'open'

/** The result of a vote in one set. An empty set always agrees. */
function verdictOf(members: readonly MemberId[], votes: ReadonlyMap<MemberId, boolean>): QuorumVerdict {
  const need = Math.floor(members.length / 2) + 1
  if (members.length === 0) return 'won'
  const yes = members.filter((member) => votes.get(member) === true).length
  const no = members.filter((member) => votes.get(member) === false).length
  if (yes >= need) return 'won'
  return members.length - no < need ? 'lost' : 'open'
}

/** Counts votes; in a joint configuration both sets must agree. Votes of non-members are ignored. */
export function tally({ outgoing, voters }: GroupConfig, votes: ReadonlyMap<MemberId, boolean>): QuorumVerdict {
  const both = [verdictOf(voters, votes), verdictOf(outgoing, votes)]
  if (both.includes('lost')) return 'lost'
  return both.includes('open') ? 'open' : 'won'
}

/** Returns the highest value that a majority of each voter set has reached. */
export function reached({ outgoing, voters }: GroupConfig, of: (member: MemberId) => number): number {
  return Math.min(majorityReached(voters, of), majorityReached(outgoing, of))
}

function majorityReached(members: readonly MemberId[], of: (member: MemberId) => number): number {
  if (members.length === 0) return Number.POSITIVE_INFINITY
  const values = members.map(of).sort((a, b) => b - a)
  return values[Math.floor(members.length / 2)] ?? 0
}

export const isJoint = (config: GroupConfig): boolean => config.outgoing.length > 0

export const isVoter = (config: GroupConfig, member: MemberId): boolean =>
  config.voters.includes(member) || config.outgoing.includes(member)

/** All members that get the log, in a fixed order. */
export const membersOf = ({ learners, learnersNext, outgoing, voters }: GroupConfig): readonly MemberId[] =>
  [...new Set([...voters, ...outgoing, ...learners, ...learnersNext])].sort()

/** Returns the joint configuration on the way to `target` (always from set to set, never through an even size). */
export function enterJoint(current: GroupConfig, target: GroupTarget): GroupConfig {
  assert(!isJoint(current), 'one change at a time')
  assert(new Set(target.voters).size === target.voters.length, 'a voter is named once')
  assert(target.voters.length % 2 === 1, 'a group has an odd number of voters')
  assert(!target.learners.some((member) => target.voters.includes(member)), 'a member is a voter or a learner')
  return {
    voters: [...target.voters].sort(),
    outgoing: current.voters,
    learners: target.learners.filter((member) => !current.voters.includes(member)).sort(),
    learnersNext: target.learners.filter((member) => current.voters.includes(member)).sort(),
  }
}

export const leaveJoint = ({ learners, learnersNext, voters }: GroupConfig): GroupConfig => ({
  voters,
  outgoing: [],
  learners: [...learners, ...learnersNext].sort(),
  learnersNext: [],
})
