import { z } from 'zod'
import { isNodeId, ROLES } from '../../common/index.ts'

export { ROLES }
export type Role = (typeof ROLES)[number]

/** `left`: shut down gracefully. `dead`: failed. `suspect`: may have failed, but can still refute that. */
export const HEALTHS = ['healthy', 'suspect', 'dead', 'left'] as const
export type Health = (typeof HEALTHS)[number]

/** Gossip updates per message; the rest goes with the next one. */
export const NEWS_MAX = 16

const millis = z.int()
export const node = z.string().refine(isNodeId)
const count = z.int().nonnegative()

/** A gossip update about a peer. The update with the higher incarnation is the newer one. */
export const News = z.object({
  about: node,
  health: z.enum(HEALTHS),
  /** Incarnation of the peer; only the peer itself increases it, to refute a report. */
  incarnation: count,
  /** The node that noticed it. */
  by: node,
})
export type News = z.infer<typeof News>
const news = z.array(News).max(NEWS_MAX)

/** First message on a connection. */
export const Hello = z.object({
  kind: z.literal('hello'),
  name: z.string().min(1).max(63),
  role: z.enum(ROLES),
  version: z.string().max(40),
  /** Start of the process, milliseconds since 1970. */
  since: millis,
  incarnation: count,
  /** True when the sender lacks the receiver's hello. */
  reply: z.boolean(),
})

const digestFields = {
  seq: count,
  /** Digest of what the sender holds; equal digests mean that there is nothing to synchronise. */
  digest: z.string().max(64),
  items: count,
  news,
}

/** Ping of one peer. */
export const Probe = z.object({ kind: z.literal('probe'), ...digestFields })

/** Reply to a probe. `wall` and the round-trip time give the clock offset. */
export const Ack = z.object({ kind: z.literal('ack'), ...digestFields, wall: millis })

/** SWIM's ping-req: asks the receiver to ping a third node. */
export const Reach = z.object({ kind: z.literal('reach'), seq: count, target: node })

/** The result of a ping-req. */
export const PingReqResult = z.object({ kind: z.literal('reached'), seq: count, answered: z.boolean() })

/** Gossip that does not wait for the next probe. */
export const GossipUpdate = z.object({ kind: z.literal('rumour'), news })

/** Announces a graceful shutdown. */
export const Goodbye = z.object({ kind: z.literal('goodbye') })

export const membershipMessages = [Hello, Probe, Ack, Reach, PingReqResult, GossipUpdate, Goodbye] as const
export type MembershipMessage = z.infer<(typeof membershipMessages)[number]>
