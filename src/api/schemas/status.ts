import { z } from 'zod'
import { count, list } from '../../answer/schemas/index.ts'
import { Coordination, Helped, replyShape, text, time } from './shapes.ts'

export const Status = replyShape({
  node: z.object({ id: text, name: text, role: text, version: text, since: time, pid: z.int() }),
  stage: text,
  reason: text.nullable(),
  swarm: z.object({
    open: z.boolean(),
    id: text,
    fingerprint: text,
    founded: time,
    alone: z.boolean().describe('The swarm belongs to one user on one machine.'),
    has_key: z.boolean().describe("This user has the swarm's own key."),
    key: z
      .object({
        held_by_peer: z.boolean(),
        too_old: z.array(text).describe('Always empty.'),
        lost: z.boolean().optional(),
      })
      .describe(
        'Whether a connected node has the key of the swarm, which nodes are too old to accept a replacement, and whether this machine made the key and has lost it.',
      ),
    certificate: z.object({
      roles: z.array(text),
      owner: text,
      issuer: text,
      expires: time,
      may_admit: z.boolean(),
      admits_until: time.nullable(),
    }),
    waiting: z
      .object({ waits: text, words: text.nullable(), answer: text.nullable() })
      .nullable()
      .describe('What this node waits for before it can join a swarm; null when it does not.'),
    searching: z.boolean().describe('True until the node has asked the swarms on this network once since its start.'),
    excluded: z.string().optional().describe('Why the swarm does not accept this node; absent for a member.'),
    nodes: count,
  }),
  coordination: Coordination,
  knowledge: z.object({
    items: count,
    hidden: count.optional().describe('Those of `items` whose author is revoked, blocked or withdrawn.'),
    purged: z.string().optional().describe("Who withdrew this node's items, and how to undo it; absent otherwise."),
    missing: count,
    indexing: z.boolean().optional().describe('True while the newest items cannot be found yet.'),
    digest: text,
    caught_up: z.boolean(),
    equal_at: time.nullable(),
    comparing_with: text.nullable(),
    lag: list({ node: text, behind: count, ahead: count }),
    conflicts: count,
    parked: z.object({
      count,
      next: list({ item: text.nullable(), by: text, due: time }),
    }),
    contradictions: list({ by: text, seq: count, items: z.array(text) }),
    forgotten_up_to: time.nullable(),
    forgetting_held_up: text.nullable(),
  }),
  helped: Helped.optional(),
  requests: z.object({ kept: count, open: count }).describe("Durable requests on this node's disk."),
  questions: z
    .enum(['redacted', 'local'])
    .optional()
    .describe(
      '`redacted`: questions that this node cannot answer are sent to other nodes without secrets; `local`: they are not sent.',
    ),
  routing: z
    .object({
      here: count,
      elsewhere: count,
      failovers: count,
      hedges: count,
      widened: count,
      shared: count,
      nodes: list({
        id: text,
        name: text,
        open: count,
        asked: count,
        failed: count,
        breaker: text,
        modules: z.array(text).readonly().optional(),
      }),
    })
    .describe('Where questions were looked up since the start, and how the other nodes performed.'),
  memory: z
    .object({
      state: z.enum(['up', 'down', 'opening']),
      reason: text.nullable(),
      queued: count,
      lost: count,
      embeddings: z.enum(['letters', 'model']),
      backend: text.nullable(),
      version: text.nullable(),
      vectors: text.nullable(),
      memories: count.nullable(),
    })
    .nullable()
    .describe('State of the memory; null if the module is off.'),
  degraded: z.array(text).describe('Problems; empty if all is well.'),
  vectors: z.object({ space: text, items: count, waiting: count, trouble: text.nullable() }),
  failing_endpoints: list({ name: text, failures: count, at: time, why: text, next: text })
    .optional()
    .describe('The adviser or the embedding endpoint, if its last requests failed.'),
  clock_offset_ms: z.number().nullable(),
  memory_bytes: count,
  backups: z.object({
    every_ms: z.number().nullable(),
    kept: count,
    last: time.nullable(),
    next: time.nullable(),
    trouble: text.nullable(),
  }),
  api: z.object({
    socket: text,
    url: text,
    lan: z
      .object({ urls: z.array(text), fingerprint: text, valid_from: time.optional(), expires: time.optional() })
      .nullable(),
  }),
  state_dir: text,
  listening: z.array(text),
  discovery: list({
    source: text,
    found: count,
    detail: text,
    ok: z.boolean(),
    tried: list({ address: text, outcome: text })
      .optional()
      .describe('For the source `join`: each address with its last result.'),
  }),
  refusals: list({ id: text, name: text, why: text, code: text.optional() })
    .optional()
    .describe('Nodes that refuse a connection with this one, or are refused.'),
  copies: list({ id: text, name: text, hosts: z.array(text) })
    .optional()
    .describe('Nodes whose key is used on several machines, because a state directory was copied.'),
})

export const Certificate = z.object({
  owner: z.string(),
  issuer: z.string(),
  roles: z.array(z.string()),
  admitted: time,
  expires: time,
})
