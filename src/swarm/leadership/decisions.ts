import type { NodeId, Random } from '../../common/index.ts'
import { newMember } from './cluster-history.ts'
import { DECISIONS_MAX, type LeaderCommand } from './commands.ts'
import type { LeaderDecision } from './messages.ts'
import { datedKey, type SwarmState } from './state.ts'

/*
 * Carries drains and removals through a merge; for each node the later decision wins. The fields of a legacy
 * are fixed, so decisions are sent beside it, and the absorbing leader repeats them as ordinary commands.
 */

const entryOf = ({ roster }: SwarmState, node: NodeId) => Object.values(roster).find((one) => one.node === node)

/** Returns the decisions that a history hands to another. */
export const decisionsOf = (state: SwarmState): LeaderDecision[] =>
  (state.decided ?? []).map(([node, at]) => {
    const entry = entryOf(state, node)
    if (entry?.draining) return { node, at, drained: { name: entry.name, role: entry.role } }
    return { node, at, removed: !entry && state.dropped?.includes(node) === true }
  })

/** Returns the entries that repeat another history's later decisions. A running node is not removed. */
export function entriesFor(
  decisions: readonly LeaderDecision[],
  state: SwarmState,
  isRunning: (node: NodeId) => boolean,
  random: Random,
): readonly { readonly key: string; readonly command: LeaderCommand }[] {
  const decided = new Map(state.decided)
  // A full list may have lost the decision that replaced an older one.
  const oldest = decided.size < DECISIONS_MAX ? 0 : Math.min(...decided.values())
  return decisions.flatMap(({ at, drained, node, removed }) => {
    if (at <= (decided.get(node) ?? oldest) || state.bans.includes(node)) return []
    const entry = entryOf(state, node)
    const member = entry?.member ?? newMember(node, random)
    // A running node's removal becomes a drain that changes only the time, so that it is not repeated later.
    const on = removed ? entry?.draining === true : drained !== undefined
    const commands: LeaderCommand[] = [
      removed && !isRunning(node) ? { do: 'drop', member } : { do: 'drain', node, on },
    ]
    // Only a member can be drained. The node's own enrolment replaces this one, and keeps the drain.
    if (drained && !entry) commands.unshift({ do: 'enrol', member, node, ...drained, topics: [], floor: 0 })
    return commands.map((command) => ({ key: datedKey(`${command.do} merged ${node.slice(-16)}`, at), command }))
  })
}
