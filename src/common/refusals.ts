/*
 * Nodes tell each other in a sentence why they refuse a connection or a request to join, and released ones send no code.
 * This table is the only reader of those sentences; all other code decides by the code.
 */

const CODES = {
  'other-swarm': /is of another swarm$/,
  'other-node': /is of another node/,
  'issuer-revoked': /the node that admitted it was revoked/,
  revoked: /it was revoked/,
  'same-key': /same node key/,
  'unknown-key': /a key that this swarm does not accept/,
  // A certificate or delegation is expired or not yet valid by one of the two clocks.
  date: /certificate (?:expired on|.* in the future)|to admit others expired/,
  blocked: /shut out|blocked for/,
  token: /^the token /,
} as const

const SIDES = { peer: 'it refused this node: ', self: 'this node refused it: ' } as const

export interface PeerRefusal {
  /** Undefined for a sentence of no known kind, which may be no refusal at all. */
  readonly code: keyof typeof CODES | undefined
  /** Who has refused the connection, if the sentence says so. */
  readonly by: keyof typeof SIDES | undefined
}

/** Returns the sentence for a refused connection. */
export const refusalText = (by: keyof typeof SIDES, why: string): string => `${SIDES[by]}${why}`

export const readRefusal = (sentence: string): PeerRefusal => ({
  code: (Object.keys(CODES) as (keyof typeof CODES)[]).find((code) => CODES[code].test(sentence)),
  by: (['peer', 'self'] as const).find((by) => sentence.startsWith(SIDES[by])),
})
