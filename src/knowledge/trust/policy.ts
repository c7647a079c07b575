import { HOUR_MS, type NodeId } from '../../common/index.ts'

/** Facts about a node from its certificate. */
export interface AuthorFact {
  /** Owner of the node. Votes are counted per owner, however many nodes it has. */
  readonly owner: string
  /** Time of its admission by its certificate, milliseconds since 1970. */
  readonly admitted: number
  readonly standing: 'local' | 'same-owner' | 'member' | 'stranger' | 'revoked'
  /** True when the node's role may admit others, so that its decisions about guests count. */
  readonly mayAdmit: boolean
  /** The node that admitted it, as far as its certificate says; a renewal by another node may hide it. */
  readonly host?: NodeId | undefined
  /** Time of its revocation: its decisions about guests count up to then. Milliseconds since 1970. */
  readonly revoked?: number | undefined
  /** Name in its certificate; the name in its revisions counts only when this is unknown. */
  readonly name?: string | undefined
}

/** Port to admission. `card`: the newest certificate that the node shared. Returns undefined for an unknown node. */
export type AuthorFacts = (node: NodeId, card: string | undefined) => AuthorFact | undefined

/** Standing of an author on this node. `new` is a guest: the word is part of the released API. */
export type Standing = 'local' | 'same-owner' | 'member' | 'new' | 'quarantined' | 'blocked' | 'withdrawn'

/** Belief in an item without outcomes. `new` lies between the two thresholds: offered, and marked as unconfirmed. */
export const TRUST: Readonly<Record<Standing, number>> = {
  local: 1,
  'same-owner': 0.95,
  member: 0.8,
  new: 0.5,
  quarantined: 0,
  blocked: 0,
  withdrawn: 0,
}

/** Below this an item is not offered. Five of five verified failures, or ten reported ones, bring any item here. */
export const SHOWN_MIN = 0.45
/** From here on an item is offered without a warning. Five of five verified successes bring a guest's item here. */
export const CONFIRMED_MIN = 0.55

/** Tolerated difference between the clocks of the admitting and the admitted node. */
export const ADMITTED_SLACK_MS = HOUR_MS
/** A stamp further ahead does not count yet. */
export const AHEAD_MS_MAX = 60_000
