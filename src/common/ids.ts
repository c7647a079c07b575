/** A node: the text form of its libp2p peer id, which contains its Ed25519 public key. */
export type NodeId = string & { readonly __brand: 'NodeId' }
/** A knowledge item: `k_` and 16 characters of base32. */
export type ItemId = string & { readonly __brand: 'ItemId' }
/** A statement about items or authors: `o_` an outcome, `c_` a card, `w_` a withdrawal, `d_` a decision. */
export type RecordId = string & { readonly __brand: 'RecordId' }
/** The id of anything that has revisions. */
export type SubjectId = ItemId | RecordId
/**
 * A writer of revisions: `<node id>.<epoch>`. The epoch (8 hex digits) is created with the data directory, so that a
 * node whose directory was wiped is a new origin and never reuses a sequence number.
 */
export type OriginId = string & { readonly __brand: 'OriginId' }

const ITEM_ID = /^k_[a-z2-7]{16}$/
const RECORD_ID = /^[ocwda]_[a-z2-7]{16}$/
const ORIGIN_ID = /^([A-Za-z0-9]{1,80})\.([0-9a-f]{8})$/
const NODE_ID = /^[A-Za-z0-9]{1,80}$/

export const isNodeId = (text: string): text is NodeId => NODE_ID.test(text)
export const isItemId = (text: string): text is ItemId => ITEM_ID.test(text)

/** Returns the id of an item that a text consists of. One that was copied from a sentence may have quotes or a full stop. */
export function pastedId(text = ''): ItemId | undefined {
  const [, id = ''] = /^\W*(\w+)\W*$/.exec(text.toLowerCase()) ?? []
  return isItemId(id) ? id : undefined
}
export const isRecordId = (text: string): text is RecordId => RECORD_ID.test(text)
export const isOriginId = (text: string): text is OriginId => ORIGIN_ID.test(text)

/** Brands text that is known to be a node id (from libp2p, or checked with `isNodeId`). */
export const nodeId = (text: string): NodeId => text as NodeId
/** Brands text that is known to be an item id. */
export const itemId = (text: string): ItemId => text as ItemId
/** Brands text that is known to be a record id. */
export const recordId = (text: string): RecordId => text as RecordId
export const originId = (node: NodeId, epoch: string): OriginId => `${node}.${epoch}` as OriginId
/** Marks an origin whose revisions stay on their node; a frame that contains one is invalid. */
const PRIVATE = '.private-'
/** Returns the origin under which the same writer stores private revisions. */
export const privateOriginOf = (origin: OriginId): OriginId =>
  `${nodeOf(origin)}${PRIVATE}${origin.slice(origin.lastIndexOf('.') + 1)}` as OriginId
export const isPrivateOrigin = (origin: OriginId): boolean => origin.includes(PRIVATE)
export const nodeOf = (origin: OriginId): NodeId => origin.slice(0, origin.lastIndexOf('.')) as NodeId

/** Shortens a node id for display. All ids begin alike, so the end is kept too. */
export const shortId = (id: string): string => `${id.slice(0, 6)}…${id.slice(-6)}`
/** Returns whether a text is the start of a node id, or the id as it is displayed. */
export const abbreviates = (text: string, id: string): boolean =>
  (text.length >= 6 && id.startsWith(text)) || text === shortId(id)

/** A node's name is also the name of its folder. */
export const NODE_NAME = /^[a-z0-9][a-z0-9._-]{0,62}$/
export const NODE_NAME_RULE = 'use 1 to 63 characters of a-z 0-9 . _ -, starting with a letter or digit'

/** The `agent` of questions from `mcp-swarm ask`, which may be goals rather than errors. */
export const ASK_AGENT = 'mcp-swarm ask'
/** The `agent` of the past errors that `learn` looks up, and of the sample questions of `connect` and `bench`. */
export const LEARN_AGENT = 'mcp-swarm learn'
export const TEST_AGENT = 'mcp-swarm test'
/** The tag of a fix that names another form of a command; see `src/capture/ways`. */
export const WAY_TAG = 'way'

/** Returns false for questions that no user is waiting on. Reports and the memory leave them out. */
export const isUserQuestion = (agent: string | undefined): boolean => agent !== LEARN_AGENT && agent !== TEST_AGENT

/** Returns true for the commands that send the output of a program without a person having chosen it. */
export const isAutomatic = (agent = ''): boolean => /^mcp-swarm (?:run|ci|learn)$/.test(agent)
