import type { Role } from '../membership/index.ts'
import type { MemberId, RaftRole } from '../raft/index.ts'
import { PRIORITY } from './autopilot.ts'
import type { GroupMember } from './group-member.ts'
import { FORK_AFTER } from './moves.ts'
import type { Peers } from './peers.ts'
import { ROSTER_MAX, settingOf } from './state.ts'

interface RoleChange {
  readonly role: RaftRole
  readonly term: number
  /** Name of the leader; null when there is none. */
  readonly leader: string | null
  /** True when this node is that leader. */
  readonly own: boolean
}

/** A line for the log. */
export interface ElectionNews {
  readonly level: 'debug' | 'info'
  readonly text: string
}

/** Counts elections since the start of this process, for status, log and metrics. */
export class Elections {
  #started = 0
  #won = 0
  #seen = 0
  #leads = false
  #asking = false
  #followed = ''

  get counts(): { readonly started: number; readonly won: number; readonly seen: number } {
    return { started: this.#started, won: this.#won, seen: this.#seen }
  }

  /** Called when the node left its group. */
  leftGroup(): void {
    this.#leads = false
  }

  /** Reports a vote for another node; `roleChanged` reports this node's own candidacy. */
  voted(term: number, own: boolean, name: string): ElectionNews | null {
    return own ? null : { level: 'info', text: `election: votes for ${name} in term ${term}` }
  }

  /** Called for an observer, which learns the leader from group members. */
  observed(leader: string, term: number): ElectionNews | null {
    return this.roleChanged({ role: 'follower', term, leader, own: false })
  }

  /** Returns the log line for a change of role or leader, if there is one. */
  roleChanged({ leader, own, role, term }: RoleChange): ElectionNews | null {
    const led = this.#leads
    this.#leads = role === 'leader'
    const asking = this.#asking
    this.#asking = role === 'pre-candidate' || role === 'candidate' || (asking && leader === null)
    if (role === 'pre-candidate')
      // Pre-votes repeat without a quorum, so only the first is logged at info level.
      return {
        level: asking ? 'debug' : 'info',
        text: `election: no leader, asks for votes in term ${term + 1}`,
      }
    if (role === 'candidate') {
      this.#started += 1
      return { level: 'info', text: `election: candidate of term ${term}` }
    }
    if (role === 'leader') {
      if (led) return null
      this.#won += 1
      return { level: 'info', text: `election: leads term ${term}` }
    }
    if (leader !== null && !own) {
      const now = `${leader} in term ${term}`
      if (now === this.#followed) return null
      this.#followed = now
      this.#seen += 1
      return { level: 'info', text: `election: follows ${now}` }
    }
    if (led) return { level: 'info', text: `no longer leads (term ${term})` }
    return role === 'follower' ? { level: 'debug', text: `no leader in term ${term}` } : null
  }
}

/** Returns why a node belongs to no group. `awaited`: the last voter or standby that it saw. */
export const whyNotMember = (role: Role, isJoining: boolean, peers: Peers, awaited: string | null): string => {
  if (peers.presences.some(([, { full }]) => full))
    return `the swarm has ${ROSTER_MAX} members, the maximum: on one of them, remove a stopped node with \`mcp-swarm nodes remove NAME\``
  if (isJoining) return 'joining the swarm'
  if (peers.places.length > 0) return 'this part of the swarm has no leader yet'
  if (PRIORITY[role] === 0) return 'a worker does not found a swarm: it waits for a node with another role'
  if (awaited === null) return 'looking for the swarm'
  return `waits up to 5 minutes for ${awaited} or any voter to return, then continues without them`
}

/** Returns why there is no leader. */
export function whyNoLeader(
  role: Role,
  local: GroupMember,
  peers: Peers,
  answers: (member: MemberId) => boolean,
  nameOf: (member: MemberId) => string,
): string {
  const away = local.missingForQuorum(answers)
  if (away.length === 0) {
    const { leader = null, member = local.member, term = 0 } = peers.newestOf(local.lineage) ?? {}
    const isLed = leader !== null && leader !== local.member && term >= local.raft.term && answers(member)
    return isLed
      ? `${nameOf(leader)} leads the others, but its heartbeats do not reach this node in time`
      : 'an election is running'
  }
  const sets = [local.config.voters, local.config.outgoing]
  const [all, names] = [new Set(sets.flat()).size, away.map(nameOf).join(', ')]
  const why =
    all === 1
      ? `${names}, the only voter, cannot be reached`
      : `no quorum: ${all - away.length} of ${all} voters can be reached, ${names} cannot`
  const willFork =
    PRIORITY[role] > 0 &&
    sets.some((set) => set.length === 1 && set.every((member) => away.includes(member))) &&
    settingOf(local.whole.state, 'recovery.fork') !== 'never'
  return willFork ? `${why}; the swarm continues without it within ${FORK_AFTER / 100} s` : why
}
