import type { Answer } from '../../answer/schemas/index.ts'
import { counted, isNodeId, type Steps, SwarmError } from '../../common/index.ts'
import type { RequestContext } from '../../node/engine/context/index.ts'
import type { WeightedMatch } from '../items/index.ts'

/* A node that has just joined, started or woken up, or that restores a backup, holds only a part of the knowledge. */

/** Longest wait for missing revisions or for the index; a request has 100. Ticks. */
export const LAG_TICKS_MAX = 80
/** A smaller lag is normal while others write, and stops no request. Revisions. */
const LAG_MIN = 100

/**
 * catchUp waits until this node has what its peers have, and returns how long it waited. Throws SWARM_BEHIND if much is
 * still missing after 8 s.
 */
export function* catchUp({ behind, isCaughtUp, pause }: RequestContext): Steps<{ readonly ticks: number }> {
  let ticks = 0
  for (; ticks < LAG_TICKS_MAX && !isCaughtUp(); ticks++) yield* pause(1)
  if (behind() < LAG_MIN) return { ticks }
  throw new SwarmError(
    'SWARM_BEHIND',
    `${counted(behind(), 'change')} must arrive first, from other nodes or from a backup`,
    'Try again when `mcp-swarm status` shows "serving", or use another node.',
  )
}

/** The fields of an answer that say how far this node is behind. */
export type AnswerLag = Pick<Answer, 'behind' | 'stalled' | 'unindexed'>

/** withLag adds the numbers of revisions that are not fetched or not indexed yet: they may include a better answer. */
export function withLag<Shown extends object>(answer: Shown, node: RequestContext, missing = 0): Shown & AnswerLag {
  const behind = Math.max(node.behind(), missing)
  const lag = node.rows().isUnwritable ? { behind, stalled: true } : { behind }
  return { ...answer, ...(behind > 0 ? lag : {}), ...indexLagOf(node) }
}

/** indexLagOf returns the `unindexed` field of an answer, as after an upgrade, or on a full disk. */
export function indexLagOf({ rows }: Pick<RequestContext, 'rows'>): Pick<AnswerLag, 'unindexed'> {
  const { indexed, isStuck, stored } = rows()
  return stored - indexed >= (isStuck ? 1 : LAG_MIN) ? { unindexed: stored - indexed } : {}
}

/** Adds to SWARM_NOT_FOUND that the item or author may still arrive. Other errors are returned unchanged. */
export function withLagHint(error: unknown, node: RequestContext): unknown {
  const behind = node.behind()
  if (behind === 0 || !(error instanceof SwarmError) || error.code !== 'SWARM_NOT_FOUND') return error
  const hint = node.rows().isUnwritable
    ? `This node lacks ${counted(behind, 'change')} and cannot write to its disk, which may be full: see \`mcp-swarm status\`.`
    : `This node still lacks ${counted(behind, 'change')}: try again in a moment.`
  return new SwarmError(error.code, error.why, error.next === undefined ? hint : `${hint} ${error.next}`)
}

/**
 * Marks matches as unconfirmed while this node is far behind and lacks the record of their author's admission: without
 * it a guest looks like a member. The founder has no such record.
 */
export function withDoubts(node: RequestContext, matches: readonly WeightedMatch[]): readonly WeightedMatch[] {
  if (node.behind() < LAG_MIN) return matches
  const { authors, now } = node.trust
  return matches.map((one) => {
    const { author, standing } = one.verdict
    if (standing !== 'member' || author === null) return one
    const { owner } = authors.fact(author, now)
    const isDecided = authors.isDecided(author, now) || (isNodeId(owner) && authors.isDecided(owner, now))
    if (isDecided || owner === node.admission?.certificate.swarm) return one
    return {
      ...one,
      band: one.band === 'known' ? 'unconfirmed' : one.band,
      verdict: { ...one.verdict, confirmed: false },
    }
  })
}

/** Time for which a large backlog counts after the last peer that had it fell silent. Ticks. */
const BACKLOG_TICKS = 300
/** Time after a start or a sleep in which other members usually connect, and say what they hold. Ticks. */
const CONNECT_TICKS = 30

/**
 * Counts the revisions that this node lacks. On a slow link, time-outs make the replica forget what its peers hold
 * every few seconds; the node must not look complete in between.
 */
export class Backlog {
  /** Revisions left in a backup that is being restored. */
  unrestored = 0
  /** Revisions that other nodes hold and this one lacks, as of the last update. */
  #missing = 0
  /** The row at which the store will be complete. */
  #row = 0
  #until = 0
  #resumedTick = 0

  /** Revisions that must still arrive, from other nodes or from a backup. */
  get size(): number {
    return this.#missing + this.unrestored
  }

  /** Returns the size for the status. A small backlog is the replica's present number, not that of the last update. */
  reported(missing: number): number {
    return Math.max(missing, this.#missing >= LAG_MIN ? this.#missing : 0) + this.unrestored
  }

  /** True if nothing is missing, and other members, if there are any, have had time to connect. */
  isEmpty(tick: number, isOnlyMember: boolean): boolean {
    return this.size === 0 && (isOnlyMember || tick - this.#resumedTick >= CONNECT_TICKS)
  }

  /** Counts again, given the number that the replica knows of and the store's last row. */
  update(missing: number, row: number, tick: number): void {
    const left = tick < this.#until ? this.#row - row : 0
    this.#missing = left >= LAG_MIN ? Math.max(left, missing) : missing
    if (this.#missing > missing) return
    this.#row = row + missing
    this.#until = tick + BACKLOG_TICKS
  }

  /** Notes that the machine woke up. */
  resumed(tick: number): void {
    this.#resumedTick = tick
  }

  /** Forgets the backlog, because a peer holds exactly what this node does. */
  clear(): void {
    this.#until = 0
  }
}
