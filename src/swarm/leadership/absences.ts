import type { NodeId } from '../../common/index.ts'
import type { MemberId } from '../raft/index.ts'
import type { Enrolled } from './commands.ts'
import type { SwarmState } from './state.ts'

/** Absence after which a member is removed; long enough for a laptop's weekend. Seconds. */
const AWAY_S_MAX = 72 * 3_600
/** The same for workers, which scale with load, often under new identities. Drained ones are exempt. Seconds. */
const WORKER_AWAY_S_MAX = 3_600

/** Interval of the count, which goes through all members. Seconds. */
export const COUNT_S = 10

/** Tracks how long members have been absent. Every node counts, so that a new leader does not start from zero. */
export class Absences {
  #seconds = new Map<MemberId, number>()
  readonly #workers = new Set<NodeId>()

  enrolled({ node, role }: Pick<Enrolled, 'node' | 'role'>): void {
    if (role === 'worker') this.#workers.add(node)
    else this.#workers.delete(node)
  }

  /** Called every `COUNT_S` while there is a leader. Returns the members to remove. */
  overdue({ roster }: SwarmState, isHere: (member: MemberId) => boolean): readonly MemberId[] {
    const away = Object.values(roster).filter(({ member }) => !isHere(member))
    this.#seconds = new Map(away.map(({ member }) => [member, (this.#seconds.get(member) ?? 0) + COUNT_S]))
    return away.flatMap(({ draining, member, role }) => {
      const limit = role === 'worker' && !draining ? WORKER_AWAY_S_MAX : AWAY_S_MAX
      return (this.#seconds.get(member) ?? 0) >= limit ? [member] : []
    })
  }

  /** Returns each removed worker once. Compares rosters, because a snapshot can skip the `drop` entry. */
  removedWorkers({ roster }: SwarmState, isUp: (node: NodeId) => boolean): readonly NodeId[] {
    for (const entry of Object.values(roster)) this.enrolled(entry)
    if (this.#workers.size === 0) return []
    const members = new Set(Object.values(roster).map(({ node }) => node))
    const removed = [...this.#workers].filter((node) => !members.has(node) && !isUp(node))
    for (const node of removed) this.#workers.delete(node)
    return removed
  }
}
