import type { SettingView } from '../../answer/schemas/index.ts'
import { assert, type NodeId, shortHash } from '../../common/index.ts'
import type { Engine } from '../../node/engine/index.ts'

type GroupMember = NonNullable<Engine['groupMember']>

/** Prefix of the keys that are written repeatedly; all others are written once. */
export const CONTESTED = 'x.c-'

/** The monotonic values of a history, as one member saw them at an index. */
interface Monotonic {
  readonly index: number
  readonly gen: number
  readonly mature: boolean
  readonly bans: readonly string[]
}

/** An acknowledged write, with the timestamp that decides between conflicting writes in a merge. */
interface Acknowledged {
  readonly value: string
  readonly at: number
}

/**
 * Checks the invariants of coordination after each input of a node, across all histories of a swarm. Returns early
 * when the node's Raft state has not changed.
 */
export class CoordinationJudge {
  readonly #leaders = new Map<string, string>()
  /** The state at each index of each history: all members must have the same. */
  readonly #states = new Map<string, string>()
  readonly #frozen = new Map<string, string>()
  /** The history that each frozen one is merging into. */
  readonly #mergeTargets = new Map<string, string>()
  readonly #monotonic = new Map<string, Monotonic>()
  /** Members of each history, with the last index at which they were seen and the index of their removal. */
  readonly #members = new Map<string, Map<string, { seen: number; removed: number | null }>>()
  /** Assignments by fencing token. */
  readonly #tokens = new Map<string, string>()
  readonly #floors = new Map<NodeId, { readonly lineage: string; readonly gen: number }>()
  readonly #seen = new Map<NodeId, string>()
  /** Acknowledged writes by key. */
  readonly #acknowledged = new Map<string, Acknowledged[]>()
  readonly lineages = new Set<string>()

  look(node: NodeId, groupMember: GroupMember): void {
    const { role, term } = groupMember.raft.status
    const { index } = groupMember.applied
    const now = `${groupMember.member} ${role} ${term} ${index} ${groupMember.raft.log.last}`
    if (this.#seen.get(node) === now) return
    this.#seen.set(node, now)
    this.lineages.add(groupMember.lineage)
    if (role === 'leader') this.#checkLeader(groupMember, `${groupMember.lineage} ${term}`)
    this.#checkConfig(groupMember)
    this.#checkState(groupMember, index)
    // A node that changes history must move to a higher generation.
    const before = this.#floors.get(node)
    const { gen } = groupMember.state
    assert(
      before === undefined || before.lineage === groupMember.lineage || gen > before.gen,
      `${node} went from generation ${before?.gen} to ${gen}`,
    )
    this.#floors.set(node, { lineage: groupMember.lineage, gen })
  }

  /** Forgets a node's generation after its disk was lost. */
  forget(node: NodeId): void {
    this.#floors.delete(node)
  }

  #checkLeader({ member, raft: { log } }: GroupMember, epoch: string): void {
    const known = this.#leaders.get(epoch)
    assert(known === undefined || known === member, `two leaders of one epoch: ${known} and ${member}`)
    if (known !== undefined) return
    this.#leaders.set(epoch, member)
    // While a configuration change is uncommitted, a voter of the previous configuration may be elected.
    const sets = [log.config, log.configAt(log.configIndex - 1)]
    assert(
      sets.some(({ outgoing, voters }) => voters.includes(member) || outgoing.includes(member)),
      `${member} was elected but is not a voter`,
    )
  }

  /** Checks that voter sets are odd and that at most one configuration change is in progress. */
  #checkConfig({ config, isLeading, member, raft: { log } }: GroupMember): void {
    const { outgoing, voters } = config
    assert(voters.length % 2 === 1 || voters.length === 0, `${member} has an even number of voters`)
    assert(outgoing.length % 2 === 1 || outgoing.length === 0, `${member} has an even number of outgoing voters`)
    // Only a leader of this term knows what is committed.
    if (!isLeading || log.configIndex <= log.commit) return
    const before = log.configAt(log.configIndex - 1)
    assert(
      JSON.stringify(before) === JSON.stringify(log.committedConfig) || log.configAt(log.commit) === before,
      `${member} has two configuration changes in progress`,
    )
  }

  #checkState(groupMember: GroupMember, index: number): void {
    const { frozen, jobs, settings } = groupMember.state
    const at = `${groupMember.lineage} ${index}`
    const state = shortHash(JSON.stringify(groupMember.state), 20)
    const known = this.#states.get(at)
    assert(known === undefined || known === state, `${groupMember.member} has a diverging state at entry ${index}`)
    this.#checkMonotonic(groupMember, index)
    if (known !== undefined) return
    this.#states.set(at, state)
    this.#checkRoster(groupMember, index)
    for (const [job, { node, token }] of Object.entries(jobs)) this.#checkToken(groupMember, `${job} ${node}`, token)
    if (!frozen) return
    const legacy = shortHash(JSON.stringify(settings), 20)
    const final = this.#frozen.get(groupMember.lineage)
    assert(final === undefined || final === legacy, `a frozen history changed (${groupMember.lineage})`)
    this.#frozen.set(groupMember.lineage, legacy)
    this.#checkMerge(groupMember.lineage, frozen.id)
  }

  /** Checks that generation and maturity never decrease, and that bans are never lifted. */
  #checkMonotonic({ member, state: { bans, gen, mature } }: GroupMember, index: number): void {
    const before = this.#monotonic.get(member)
    this.#monotonic.set(member, { index, gen, mature, bans })
    if (before === undefined || before.index > index) return
    assert(gen >= before.gen, `${member}: the generation fell from ${before.gen} to ${gen}`)
    assert(mature || !before.mature, `${member}: a mature history became immature`)
    assert(
      before.bans.every((ban) => bans.includes(ban as NodeId)),
      `${member}: a ban was lost`,
    )
  }

  /** Checks that a removed member never returns under the same id once it has lost its vote. */
  #checkRoster({ applied, lineage, state: { roster } }: GroupMember, index: number): void {
    const members = this.#members.getOrInsertComputed(lineage, () => new Map())
    for (const member of Object.keys(roster)) {
      const known = members.get(member)
      assert(
        known?.removed == null || index < known.removed,
        `${member} is a member of ${lineage} again after it was removed`,
      )
      if (!known) members.set(member, { seen: index, removed: null })
      else known.seen = Math.max(known.seen, index)
    }
    for (const [member, known] of members)
      if (!(member in roster) && index > known.seen && !applied.config.voters.some((one) => one === member))
        known.removed ??= index
  }

  /** Checks that each fencing token belongs to one assignment. */
  #checkToken(
    { lineage }: GroupMember,
    what: string,
    token: { gen: number; lineage: string; term: number; index: number },
  ): void {
    if (token.lineage !== lineage) return
    const name = `${token.gen} ${token.lineage} ${token.term} ${token.index}`
    const known = this.#tokens.get(name)
    assert(known === undefined || known === what, `the token ${name} was issued for both ${known} and ${what}`)
    this.#tokens.set(name, what)
  }

  /** Checks that a frozen history never changes its merge target, and that merges form no cycle. */
  #checkMerge(from: string, to: string): void {
    const known = this.#mergeTargets.get(from)
    assert(known === undefined || known === to, `${from} froze to merge into ${known}, and then into ${to}`)
    this.#mergeTargets.set(from, to)
    for (let next = this.#mergeTargets.get(to); next !== undefined; next = this.#mergeTargets.get(next))
      assert(next !== to && next !== from, `histories merge into each other in a cycle: ${from}, ${to}`)
  }

  acknowledged(key: string, value: string, at: number): void {
    this.#acknowledged.set(key, [...(this.#acknowledged.get(key) ?? []), { value, at }])
  }
  get writes(): number {
    return [...this.#acknowledged.values()].reduce((sum, { length }) => sum + length, 0)
  }

  /** Checks that every acknowledged write is still present or, for a contested key, replaced by a later one. */
  holds(settings: readonly SettingView[], name: string): void {
    const held = new Map(settings.map((setting) => [setting.key, setting]))
    for (const [key, writes] of this.#acknowledged)
      for (const { at, value } of writes) {
        const now = held.get(key)
        const text = JSON.stringify(now?.value)
        const isLater = key.startsWith(CONTESTED) && now?.at != null && now.at >= at
        assert(text === value || isLater, `${name} has ${text} for ${key}, but ${value} was acknowledged`)
      }
  }
}
