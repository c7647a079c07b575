import { z } from 'zod'
import {
  isItemId,
  isOriginId,
  isRecordId,
  ITEM_LIMITS,
  type ItemId,
  type OriginId,
  readJson,
  recordId,
  type RecordId,
  shortHash,
} from '../common/index.ts'

/*
 * Records: statements about items and their authors. They are revisions like any other (signed, numbered, replicated
 * and stored in the same way), with their own kind of id and a body of one of these shapes. A record is written once
 * and never changed; `src/knowledge/trust` evaluates them.
 */

/** Length of an error message with its names masked. */
const MET_TEMPLATE_MAX = 600
/** Fingerprints of one error: one per machine-independent level, for two versions of the algorithm. */
const MET_FINGERPRINTS_MAX = 8
/** Limit of a note on an outcome: a sentence or two, not a log. */
const OUTCOME_NOTE_MAX = 300
/** Errors of others that an item is found by, and as many that it is known to fail for. */
export const MET_MAX = 12
/** Limit of a card: a certificate has a few hundred bytes. */
const CARD_BYTES_MAX = 8_192
/** Length of an owner's name or key. */
const OWNER_MAX = 200

const RESULTS = ['worked', 'partly', 'failed', 'inapplicable'] as const
export type OutcomeResult = (typeof RESULTS)[number]

const item = z.string().refine((text): text is ItemId => isItemId(text))
const withdrawal = z.string().refine((text): text is RecordId => isRecordId(text) && text.startsWith('w_'))
const line = (max: number): z.ZodString => z.string().trim().min(1).max(max)

/** The error that an item was tried against, without names, paths and numbers. */
export const MetRecord = z.looseObject({
  tool: z.string().max(ITEM_LIMITS.toolMax),
  language: line(60).optional(),
  type: line(ITEM_LIMITS.typeMax).optional(),
  code: line(ITEM_LIMITS.codeMax).optional(),
  operation: line(60).optional(),
  template: line(MET_TEMPLATE_MAX),
  fingerprints: z.array(line(ITEM_LIMITS.fingerprintMax)).max(MET_FINGERPRINTS_MAX),
  /** A short checksum of the names in the message. */
  names: line(16).optional(),
})

/** The result of trying an item. */
const OutcomeRecord = z.looseObject({
  v: z.literal(1),
  kind: z.literal('outcome'),
  item,
  /** The version that was tried. */
  revision: z
    .looseObject({ origin: z.string().refine((text): text is OriginId => isOriginId(text)), seq: z.int().min(1) })
    .optional(),
  /** The id of the solution that was tried; none for the item's first one. */
  solution: line(100).optional(),
  result: z.enum(RESULTS),
  /** True when the writer saw the command succeed, or fail again. */
  verified: z.boolean(),
  /** The reporter: the owner of the writing node, or an anonymous caller. */
  principal: z.enum(['owner', 'anonymous']),
  agent: line(100).optional(),
  note: line(OUTCOME_NOTE_MAX).optional(),
  /** The environment: `os`, `arch`, versions. */
  env: z.record(z.string().max(60), z.string().max(100)).optional(),
  met: MetRecord.optional(),
  /** A short checksum of the question for which the item was a possible match. */
  question: line(16).optional(),
  /** A short checksum of the project in which it was tried. */
  project: line(16).optional(),
  /** Set if `met` is the error of an item that was folded into this one: the other errors that that item solved. */
  folded: z.array(MetRecord).max(MET_MAX).optional(),
  /** The version of that item which the fold deletes. */
  folded_version: line(16).optional(),
  /** The id of an outcome of the same node, which this one takes back. Neither of them counts. */
  undoes: line(40).optional(),
})

/** The writing node's certificate, so that its author can be judged while the node is away. */
const CardRecord = z.looseObject({
  v: z.literal(1),
  kind: z.literal('card'),
  certificate: line(CARD_BYTES_MAX),
})

/** Withdraws all items of an author (a node, or an owner with all nodes), and the items derived from them. */
const WithdrawalRecord = z.looseObject({
  v: z.literal(1),
  kind: z.literal('withdrawal'),
  author: line(OWNER_MAX),
  /** Cancels an earlier withdrawal. */
  undoes: withdrawal.optional(),
  reason: line(OUTCOME_NOTE_MAX).optional(),
})

/**
 * `block`, `unblock`, `accept` and `reject` apply to the nodes of their owner only. The others apply to every node, if
 * a member that may admit wrote them: `trust` and `guest`, `keep` for the work of a revoked node, and `adopt` for that
 * of a lost swarm's member. `erase` and `erased` are explained in `trust/erasures.ts`. Released versions ignore unknown
 * values.
 */
const DecisionRecord = z.looseObject({
  v: z.literal(1),
  kind: z.literal('decision'),
  decide: z.enum([
    'block',
    'unblock',
    'accept',
    'reject',
    'trust',
    'guest',
    'keep',
    'adopt',
    'erase',
    'erased',
    'read',
  ]),
  /** An author to block, an item to accept, reject or erase, the id of a guests' token, or else a node. */
  about: line(OWNER_MAX),
  /**
   * Id of the token with which the node joined; a token for guests makes it a guest. Not named `token`, because a
   * value of that name is redacted, and a record with a secret does not leave a node.
   */
  ticket: line(40).optional(),
  /** Time since which the node is a guest, if earlier than this decision. Milliseconds since 1970. */
  since: z.int().nonnegative().optional(),
  /** The version of an item that was reviewed: see `claimId`. For `read` a hash of its solution; none undoes that. */
  claim: line(40).optional(),
  /**
   * The work that is kept: the last number of each origin. A date would not do, because the author chooses it. `adopt`
   * has none for a node that the lost swarm had revoked. For `erase` these are the numbers of the item's versions, for
   * `erased` those of the erasures that were applied.
   */
  written: z.record(z.string(), z.int()).optional(),
  /** Stamp before which the revisions of an item are erased. */
  until: z.int().nonnegative().optional(),
  /** Ids of the erased versions. */
  versions: z.array(line(16)).optional(),
})

/** What only the author's node knows of an item. It is always private, and the newest one counts. */
const AdditionRecord = z.object({
  v: z.literal(1),
  kind: z.literal('addition'),
  item: z.string().refine(isItemId),
  /** The name of the project in which the item was made. */
  project: z.string().optional(),
  /** The visibility that the item gets when its project is a team project. */
  waits: z.enum(['project', 'swarm']).optional(),
  /** How the item has left this node. */
  left: z.enum(['automatically', 'by hand']).optional(),
  /** An early release has shared it with its whole output. */
  isUnfiltered: z.boolean().optional(),
  /** Release 0.3.0 stored an item that waits with its values. This body replaces that version before it leaves. */
  shape: z.object({ body: z.string(), of: z.string() }).optional(),
  /** The fields that lost something in the filter: their whole text, and a hash of what the item has instead. */
  values: z.record(z.string(), z.object({ value: z.unknown(), of: z.string() })).optional(),
})
export type Addition = z.infer<typeof AdditionRecord>

export const SwarmRecord = z.discriminatedUnion('kind', [
  OutcomeRecord,
  CardRecord,
  WithdrawalRecord,
  DecisionRecord,
  AdditionRecord,
])
export type SwarmRecord = z.infer<typeof SwarmRecord>
export type Outcome = z.infer<typeof OutcomeRecord>
export type Decision = z.infer<typeof DecisionRecord>

const PREFIX = { outcome: 'o', card: 'c', withdrawal: 'w', decision: 'd', addition: 'a' } as const

/** Returns the id of a new record. `once` must be unique, for example node, time and a counter. */
export const newRecordId = (kind: SwarmRecord['kind'], once: readonly (string | number)[]): RecordId =>
  recordId(`${PREFIX[kind]}_${shortHash(JSON.stringify([kind, ...once]), 16)}`)

/** Parses a record; undefined when its id and kind disagree, or when a newer version wrote it. */
export function readRecord(id: RecordId, body: string): SwarmRecord | undefined {
  const record = SwarmRecord.safeParse(readJson(body)).data
  return record && PREFIX[record.kind] === id[0] ? record : undefined
}
