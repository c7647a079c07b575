import { z } from 'zod'
import { type AuditEvent, NODE_NAME, type NodeId } from '../../common/index.ts'
import { node, ROLES } from '../membership/index.ts'
import type { RaftBatch, RaftMessage, RaftState } from '../../raft/index.ts'
import { ClusterHistory, count, historyId, member } from './cluster-history.ts'
import { Command, Enrolled, Legacy, shortKey, topic, TOPICS_MAX } from './commands.ts'

const id = z.string().min(1).max(80)
/** Sum of the limits of settings and roster, with space to spare. UTF-16 units. */
const STATE_UNITS_MAX = 800 * 1024
/** A command or a whole state as JSON text, parsed where it is used. */
const text = z.string().max(STATE_UNITS_MAX)
const MEMBERS_MAX = 32
const members = z.array(member).max(MEMBERS_MAX)

const Config = z.object({ voters: members, outgoing: members, learners: members, learnersNext: members })

/** Nodes of version 0.1.0 send longer keys than they accept. */
const entryKey = z.string().min(1).max(200).overwrite(shortKey)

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
  z.object({ kind: z.literal('heartbeat'), term: count, commit: count, round: count }),
  z.object({ kind: z.literal('heartbeat-reply'), term: count, round: count }),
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

/** Between two members of one history; dropped by members of another. */
const RaftFrame = z.object({
  kind: z.literal('raft'),
  lineage: historyId,
  from: member,
  to: member,
  message: RaftBody,
})

/**
 * A node's position in the swarm, sent with a new connection, after changes, and by group members now and then to a
 * random peer. It tells others whom to join, who leads, and whether there is something newer to fetch.
 */
const Presence = z.object({
  kind: z.literal('presence'),
  role: z.enum(ROLES),
  name: z.string().regex(NODE_NAME),
  /** A random text that decides between nodes that found at the same time. */
  lot: z.string().max(64),
  /** Topics that its operator assigned to it. */
  topics: z.array(topic).max(TOPICS_MAX),
  /** Empty; version 0.1.0 measured and reads it. */
  talents: z.array(z.tuple([topic, count, count])).max(TOPICS_MAX),
  /** Its machine slept for hours lately. Missing from nodes of older versions. */
  sleeps: z.boolean().optional(),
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
      /** The leader it heard within an election time-out, or itself. */
      leader: member.nullable(),
      applied: count,
      /** End of the sender's log: decides which node may continue alone. */
      last: z.tuple([count, count]),
      voters: members,
      standbys: members,
    })
    .nullable(),
})
export type Presence = z.infer<typeof Presence>
export type GroupPosition = NonNullable<Presence['place']>

/** A new node asks to be enrolled. `legacy`: what it knows of a history without a leader. */
const Join = z.object({
  kind: z.literal('join'),
  lineage: historyId,
  enrol: Enrolled,
  floor: count,
  legacy: Legacy.nullable(),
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

/** An observer has everything up to `from`. */
const Fetch = z.object({ kind: z.literal('fetch'), lineage: historyId, from: count })
/** Committed entries after `from`, or the whole state instead. */
const Fetched = z.object({
  kind: z.literal('fetched'),
  lineage: historyId,
  from: count,
  entries: z.array(LogEntry).max(1024),
  whole: z.object({ index: count, term: count, config: Config, state: text }).nullable(),
})

/** A request to the leader of that history and term; other nodes drop it. */
const Ask = z.object({
  kind: z.literal('ask'),
  /** Makes a repeated request take effect once. */
  key: id,
  lineage: historyId,
  term: count,
  body: z.discriminatedUnion('do', [
    z.object({ do: z.literal('command'), command: Command }),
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
export type Reply = NonNullable<z.infer<typeof Answered>['reply']>

/** The leader of a frozen history hands everything over, repeatedly, until the receiver's position confirms it. */
const HandOver = z.object({ kind: z.literal('hand-over'), to: historyId, legacy: Legacy })

export const coordinationMessages = [
  RaftFrame,
  Presence,
  Join,
  Joined,
  Fetch,
  Fetched,
  Ask,
  Answered,
  HandOver,
] as const
export type CoordinationMessage = z.infer<(typeof coordinationMessages)[number]>
export type Ask = z.infer<typeof Ask>
/** A request to the leader. */
export type AskBody = Ask['body']

/** Effects that the coordinator returns; the engine performs them in this order. */
export type CoordinationEffect =
  | { readonly do: 'send'; readonly to: NodeId; readonly message: CoordinationMessage }
  /** Send to every connected peer. */
  | { readonly do: 'tell'; readonly message: CoordinationMessage }
  /** Write to the log on disk; answered by `written` with the same numbers. */
  | { readonly do: 'write'; readonly life: number; readonly id: number; readonly batch: RaftBatch }
  /** Create a new log and set the old one aside; answered by `created`. */
  | { readonly do: 'create'; readonly life: number; readonly state: RaftState }
  /** Read the disk again after a failed write; answered by `opened`. */
  | { readonly do: 'reopen' }
  /** This machine slept for hours, until now. Remembered for the next start. */
  | { readonly do: 'slept'; readonly at: number }
  /** A change to the swarm that another node asked for. */
  | { readonly do: 'audit'; readonly auditEvent: AuditEvent }
  /** A node was removed. `addresses`: it is not dialled again. Only for workers, which dial the others when they return. */
  | { readonly do: 'forget'; readonly node: NodeId; readonly addresses?: true }
  | { readonly do: 'note'; readonly level: 'debug' | 'info' | 'warn'; readonly text: string }
