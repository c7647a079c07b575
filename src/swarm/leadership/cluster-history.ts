import { z } from 'zod'
import type { NodeId, Random } from '../../common/index.ts'
import { node } from '../membership/index.ts'
import type { MemberId } from '../raft/index.ts'

/** Identifies one Raft log from its first entry on: 32 random hex digits, never reused. */
export type HistoryId = string & { readonly __brand: 'LineageId' }

export const isMemberId = (text: string): text is MemberId => /^[A-Za-z0-9]{1,80}\.[0-9a-f]{16}$/.test(text)
export const isHistoryId = (text: string): text is HistoryId => /^[0-9a-f]{32}$/.test(text)
export const member = z.string().refine(isMemberId)
export const historyId = z.string().refine(isHistoryId)
export const count = z.int().nonnegative()

export const ClusterHistory = z.strictObject({
  id: historyId,
  /** The oldest ancestor of this history. */
  root: historyId,
  parent: historyId.nullable(),
  /** Number of forks between the root and this history. */
  depth: count,
  founder: node,
})
export type ClusterHistory = Readonly<z.infer<typeof ClusterHistory>>

/** Orders histories in a merge: the lower one is absorbed. Invariant: a rank never decreases. */
export const Rank = z.strictObject({ mature: z.boolean(), root: historyId, depth: count, id: historyId })
export type Rank = Readonly<z.infer<typeof Rank>>

/** Returns the rank of a state, or of a position that a peer reports. */
export function rankOf({ lineage, mature }: { readonly lineage: ClusterHistory; readonly mature: boolean }): Rank {
  return { mature, root: lineage.root, depth: lineage.depth, id: lineage.id }
}

/** A fencing token, which comes with each assigned job. */
export interface Token {
  readonly gen: number
  readonly lineage: HistoryId
  readonly term: number
  readonly index: number
}

const order = <T extends string | number>(a: T, b: T): number => (a < b ? -1 : a > b ? 1 : 0)

/** Compares maturity, root, depth, then id. Greater depth ranks lower, so a fork merges back into its parent. */
export const compareRanks = (a: Rank, b: Rank): number =>
  order(Number(a.mature), Number(b.mature)) || order(a.root, b.root) || order(b.depth, a.depth) || order(a.id, b.id)

const hex = (random: Random, words: number): string =>
  Array.from({ length: words }, () => random.below(0x1_0000_0000).toString(16).padStart(8, '0')).join('')

export function newHistory(founder: NodeId, parent: ClusterHistory | null, random: Random): ClusterHistory {
  const id = hex(random, 4) as HistoryId
  return { id, root: parent?.root ?? id, parent: parent?.id ?? null, depth: (parent?.depth ?? -1) + 1, founder }
}

/** Returns a fresh member id. A node that lost its state becomes a new member, so it cannot vote twice in a term. */
export const newMember = (node: NodeId, random: Random): MemberId => `${node}.${hex(random, 2)}` as MemberId

export const nodeOfMember = (member: MemberId): NodeId => member.slice(0, member.indexOf('.')) as NodeId

/** Returns the random part of a member id: 64 bits, enough for the key of an entry. */
export const serialOf = (member: MemberId): string => member.slice(-16)
