import { z } from 'zod'
import { type AuditEvent, NODE_NAME, type NodeId } from '../../common/index.ts'
import { node, ROLES } from '../membership/index.ts'
import type { RaftBatch, RaftMessage, RaftState } from '../raft/index.ts'
import { ClusterHistory, count, historyId, member } from './cluster-history.ts'
import { DECISIONS_MAX, Enrolled, ENTRY_KEY_MAX, LeaderCommand, Legacy, topic, TOPICS_MAX } from './commands.ts'

const id = z.string().min(1).max(80)
/** Sum of the limits of settings and roster, plus headroom. UTF-16 units. */
const STATE_UNITS_MAX = 800 * 1024
/** A command or a whole state as JSON text, parsed where it is used. */
const text = z.string().max(STATE_UNITS_MAX)
/** A flag that is false when it is missing. */
const flag = z.boolean().optional()
const MEMBERS_MAX = 32
const members = z.array(member).max(MEMBERS_MAX)

const Config = z.object({ voters: members, outgoing: members, learners: members, learnersNext: members })

const entryKey = z.string().min(1).max(ENTRY_KEY_MAX)

const Body = z.discriminatedUnion('kind', [
  z.object({ kind: z.literal('noop') }),
  z.object({ kind: z.literal('data'), key: entryKey, data: text }),
  z.object({ kind: z.literal('config'), config: Config }),
])
const LogEntry = z.object({ index: count, term: count, body: Body })

const last = { lastIndex: count, lastTerm: count }
const RaftBody = z.discriminatedUnion('kind', [
  z.object({ kind: z.literal('pre-vote'), term: count, ...last }),
  z.object({ kind: z.literal('pre-vote-reply'), term: count, proposed: count, granted: z.boolean() }),
  z.object({ kind: z.literal('vote'), term: count, ...last, transfer: z.boolean() }),
  z.object({ kind: z.literal('vote-reply'), term: count, granted: z.boolean() }),
  z.object({
    kind: z.literal('append'),
    term: count,
    prevIndex: count,
    prevTerm: count,
    entries: z.array(LogEntry).max(1024),
    commit: count,
  }),
  z.object({
    kind: z.literal('append-reply'),
    term: count,
    ok: z.boolean(),
    index: count,
    hintIndex: count,
    hintTerm: count,
  }),
  z.object({ kind: z.literal('heartbeat'), term: count, commit: count, round: count, quiescent: flag }),
  z.object({ kind: z.literal('heartbeat-reply'), term: count, round: count, mayQuiesce: flag }),
  z.object({
    kind: z.literal('snapshot'),
    term: count,
    index: count,
    snapshotTerm: count,
    config: Config,
    offset: count,
    chunk: text,
    done: z.boolean(),
  }),
  z.object({ kind: z.literal('snapshot-reply'), term: count, index: count, offset: count }),
  z.object({ kind: z.literal('timeout-now'), term: count }),
]) satisfies z.ZodType<RaftMessage>

/** A Raft message between two members of one history; members of other histories drop it. */
const RaftFrame = z.object({
  kind: z.literal('raft'),
  lineage: historyId,
  from: member,
  to: member,
  message: RaftBody,
})

/**
 * A node's position in the swarm. Sent on connect and after changes; group members also repeat it periodically to a
 * random peer. It tells others which history to join, who leads, and whether there are newer entries to fetch.
 */
const Presence = z.object({
  kind: z.literal('presence'),
  role: z.enum(ROLES),
  name: z.string().regex(NODE_NAME),
  /** Tie-breaker between nodes that would found a history at the same time. */
  lot: z.string().max(64),
  /** Topics that its operator assigned to it. */
  topics: z.array(topic).max(TOPICS_MAX),
  /** Always empty; peers of wire version 1 require the field. */
  talents: z.array(z.tuple([topic, count, count])).max(TOPICS_MAX),
  /** True when the machine recently slept for an hour or more. */
  sleeps: flag,
  /** True when the sender needs the leader, so that a quiescent group must wake up. */
  wake: flag,
  /** True when the sender is a voter that was removed from the roster, and is not leaving. */
  returned: flag,
  /** True when the sender leads, and its roster has no room for another node. */
  full: flag,
  /** Null: not in a history yet. */
  place: z
    .strictObject({
      member,
      seat: z.enum(['voter', 'standby', 'observer']),
      lineage: ClusterHistory,
      gen: count,
      mature: z.boolean(),
      frozen: z.boolean(),
      absorbed: z.array(historyId).max(16),
      term: count,
      /** The leader that the sender heard from within an election timeout; may be the sender itself. */
      leader: member.nullable(),
      applied: count,
      /** Term and index of the sender's last entry; decides which node may fork. */
      last: z.tuple([count, count]),
      voters: members,
      standbys: members,
    })
    .nullable(),
})
export type Presence = z.infer<typeof Presence>
export type GroupPosition = NonNullable<Presence['place']>

/** The last drain or removal of a node. With neither `drained` nor `removed`, it was returned to service. */
const LeaderDecision = z.object({
  node,
  at: count,
  drained: z.object({ name: Enrolled.shape.name, role: Enrolled.shape.role }).optional(),
  removed: flag,
})
export type LeaderDecision = z.infer<typeof LeaderDecision>
/** Sent with a legacy. */
const decisions = z.array(LeaderDecision).max(DECISIONS_MAX).optional()

/** Asks to be enrolled. `legacy`: the sender's data from a history that has no leader. */
const Join = z.object({
  kind: z.literal('join'),
  lineage: historyId,
  enrol: Enrolled,
  floor: count,
  legacy: Legacy.nullable(),
  decisions,
})
/** The committed state that a new member starts with. */
const Joined = z.object({
  kind: z.literal('joined'),
  member,
  index: count,
  term: count,
  config: Config,
  state: text,
})

/** An observer asks for the committed entries after index `from`. */
const Fetch = z.object({ kind: z.literal('fetch'), lineage: historyId, from: count })
/** Committed entries after `from`, or the whole state instead. */
const Fetched = z.object({
  kind: z.literal('fetched'),
  lineage: historyId,
  from: count,
  entries: z.array(LogEntry).max(1024),
  whole: z.object({ index: count, term: count, config: Config, state: text }).nullable(),
})

/** A request to the leader of the given history and term; any other node replies with null. */
const LeaderAsk = z.object({
  kind: z.literal('ask'),
  /** Makes a repeated request take effect once. */
  key: id,
  lineage: historyId,
  term: count,
  body: z.discriminatedUnion('do', [
    z.object({ do: z.literal('command'), command: LeaderCommand }),
    z.object({ do: z.literal('read'), setting: id }),
    z.object({ do: z.literal('step-down'), to: node.nullable() }),
  ]),
})
const Answered = z.object({
  kind: z.literal('answered'),
  key: id,
  /** Null: the receiver does not lead; ask again. */
  reply: z
    .strictObject({
      outcome: z.discriminatedUnion('ok', [
        z.object({ ok: z.literal(true), index: count }),
        z.object({
          ok: z.literal(false),
          why: z.enum(['lost', 'frozen', 'unknown', 'full', 'outranked', 'unfit']),
        }),
      ]),
      /** The setting after a read or an applied write. */
      setting: z.object({ value: text.nullable(), version: id, at: count, by: node }).nullable(),
    })
    .nullable(),
})
export type LeaderReply = NonNullable<z.infer<typeof Answered>['reply']>

/** Carries a frozen history's data. Its leader repeats this until the receiver's presence lists it as absorbed. */
const HandOver = z.object({ kind: z.literal('hand-over'), to: historyId, legacy: Legacy, decisions })

export const coordinationMessages = [
  RaftFrame,
  Presence,
  Join,
  Joined,
  Fetch,
  Fetched,
  LeaderAsk,
  Answered,
  HandOver,
] as const
export type CoordinationMessage = z.infer<(typeof coordinationMessages)[number]>
export type LeaderAsk = z.infer<typeof LeaderAsk>
/** A request to the leader. */
export type AskBody = LeaderAsk['body']

/** Effects that the coordinator returns; the engine performs them in this order. */
export type CoordinationEffect =
  | { readonly do: 'send'; readonly to: NodeId; readonly message: CoordinationMessage }
  /** Send to every connected peer. */
  | { readonly do: 'tell'; readonly message: CoordinationMessage }
  /** Write to the log on disk; answered by `written` with the same numbers. */
  | { readonly do: 'write'; readonly generation: number; readonly id: number; readonly batch: RaftBatch }
  /** Create a new log and set the old one aside; answered by `created`. */
  | { readonly do: 'create'; readonly generation: number; readonly state: RaftState }
  /** Read the disk again after a failed write; answered by `opened`. */
  | { readonly do: 'reopen' }
  /** This machine just woke from a long sleep; persist the time for the next start. */
  | { readonly do: 'slept'; readonly at: number }
  /** A change to the swarm that another node asked for. */
  | { readonly do: 'audit'; readonly auditEvent: AuditEvent }
  /** A node was removed. With `addresses`, stop dialling it; set only for workers, which dial in when they return. */
  | { readonly do: 'forget'; readonly node: NodeId; readonly addresses?: true }
  | { readonly do: 'note'; readonly level: 'debug' | 'info' | 'warn'; readonly text: string }
