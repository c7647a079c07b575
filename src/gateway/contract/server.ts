import { z } from 'zod'
import { type Contracts, count, list, replyShape, returns, time } from './contract.ts'
import { Coordination } from './shapes.ts'

const text = z.string()

const SettingsText = replyShape({
  path: text,
  text: text.nullable().describe('Null for callers with a key: it may hold passwords.'),
  versions: list({ at: text }).describe('Earlier versions, newest first.'),
  next: list({ key: text, value: z.unknown(), from: text }),
})

const RequestTally = z.object({
  asked: count,
  known: count,
  failed: count,
  p50_ms: z.number().nullable(),
  p95_ms: z.number().nullable(),
})
const RepairTimes = z.object({ count, median_s: z.number().nullable() })
/** Fields of an answer that combines the reports of several nodes. */
const answering = { nodes: z.array(text), missing: z.array(text).describe('Nodes that did not answer.') }

const Helped = z
  .object({ people: count, item: text.describe('The item that helped most of them.') })
  .nullable()
  .describe(
    "Other people who reported in the last seven days that fixes of this node's owner helped; null without any.",
  )

/** Fields that release 0.1.0 does not send are optional, because the command line may talk to such a node. */
const Status = replyShape({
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
      .object({ held_by_peer: z.boolean(), too_old: z.array(text), lost: z.boolean().optional() })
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
  refusals: list({ id: text, name: text, why: text })
    .optional()
    .describe('Nodes that refuse a connection with this one, or are refused.'),
  copies: list({ id: text, name: text, hosts: z.array(text) })
    .optional()
    .describe('Nodes whose key is used on several machines, because a state directory was copied.'),
})

const Ready = z.object({
  ready: z.boolean(),
  stage: text,
  reasons: z.array(text).describe('Why it is not ready, or degraded.'),
})

/** Routes about this node, for people, collectors and probes. */
export const serverContracts = {
  'GET /v1/config': returns('Settings that this node was started with.', {
    settings: list({ key: text, value: z.unknown(), from: text, meaning: text.optional() }),
  }),
  'GET /v1/config/file': returns("Show the user's settings file, and the settings of the next start.", SettingsText),
  'PUT /v1/config/file': returns(
    'Change the settings file after a check, and keep the earlier version.',
    SettingsText,
    { errors: ['SWARM_BAD_CONFIG', 'SWARM_USAGE', 'SWARM_NOT_FOUND'] },
  ),
  'GET /v1/status': returns('Show this node.', Status),
  'GET /v1/audit': returns('Show the audit log of this node.', {
    entries: list({ at: time, action: text, actor: text, subject: text, detail: text.optional() }),
    names: z.record(text, text).describe('Names of the nodes by id, for actors of the form `node ID`.'),
    chain: z.object({
      ok: z.boolean(),
      why: text.optional().describe('If the log was changed: where its hash chain breaks.'),
      entries: count.optional().describe('If it is intact: the number of entries that were checked.'),
      head: text.nullable().optional().describe('If it is intact: the hash of the last entry.'),
    }),
  }),
  'GET /v1/events': returns(
    'List recent events.',
    {
      epoch: text,
      events: list({ seq: count, at: time, data: z.object({ type: text }) }),
      next: text,
    },
    { gives: ['Link'], errors: ['SWARM_CURSOR_GONE'] },
  ),
  'GET /v1/activity': returns('Count requests of this node or of all nodes, with their duration.', {
    step_s: count,
    steps: list({ at: time, kinds: z.record(z.string(), RequestTally) }),
    nodes: list({
      id: z.string(),
      name: z.string(),
      total: RequestTally.nullable().describe('Null for a node that did not answer.'),
      kinds: z.record(z.string(), RequestTally),
    })
      .optional()
      .describe('With `nodes=all`.'),
    recent: list({
      at: time,
      kind: text,
      ms: count,
      result: z.enum(['known', 'possible', 'nothing', 'done', 'failed']),
      tool: text.nullable(),
      code: text.nullable().describe('Code of the error in the question, or of the failure.'),
      nodes: list({ id: text, name: text, ms: count }).describe(
        "Nodes that searched; empty when this node's copy was enough.",
      ),
    })
      .optional()
      .describe('The last 100 requests to this node, newest first; not with `nodes=all`.'),
  }),
  'GET /v1/report': returns('List errors that recur in the swarm, and the time that known fixes saved.', {
    days: count,
    ...answering,
    errors: list({
      tool: z.string().nullable(),
      message: z.string(),
      count,
      before: count.describe('In the period of the same length before.'),
      rising: z.boolean(),
      known: z.boolean().describe('A known fix was found at least once.'),
      lost_s: count.describe(
        'Time between failures that are at most 15 minutes apart, and up to 15 minutes from the last one to the success.',
      ),
      nodes: z.array(z.string()),
    }),
    repairs: z.object({ with_known_fix: RepairTimes, without: RepairTimes }),
    saved_s: count.nullable().describe('Null until there are three repairs of each kind.'),
    helped: Helped,
  }),
  'GET /v1/logs': returns('Show the newest log lines of all nodes.', {
    ...answering,
    entries: list({ time: z.string(), level: z.string(), node: z.string(), msg: z.string() }),
  }),
  'GET /v1/live': {
    summary: 'Stream events; also as a WebSocket, see docs/api.md.',
    takes: ['Last-Event-ID'],
    content: { type: 'text/event-stream', what: 'JSON messages, as long as the client reads them.' },
  },
  'POST /v1/live/tickets': returns(
    'Create a ticket with which a browser opens the WebSocket.',
    { ticket: text, protocols: z.array(text), expires: time },
    { statuses: [201] },
  ),
  'POST /v1/backups': returns(
    'Back up the knowledge.',
    { file: text, bytes: count, at: time, revisions: count, items: count, digest: text },
    { statuses: [201], errors: ['SWARM_CONFLICT', 'SWARM_DISK_FULL'] },
  ),
  'POST /v1/restore': returns(
    'Restore a backup.',
    {
      file: text,
      at: time,
      node: z.object({ id: text, name: text }),
      swarm: text,
      adopted: z.boolean().describe('true if the members of that other swarm count as members here.'),
      added: count,
      known: count,
      refused: count,
      refused_private: count.describe('Refused revisions that `private` would restore.'),
      items: count,
    },
    { errors: ['SWARM_CONFLICT', 'SWARM_NOT_FOUND', 'SWARM_STORE_CORRUPT'] },
  ),
  'GET /metrics': {
    summary: 'Metrics for Prometheus.',
    content: { type: 'text/plain', what: 'Text format 0.0.4.' },
  },
  'GET /livez': returns('Liveness: the process answers.', z.object({ ok: z.literal(true) })),
  'GET /readyz': returns('Readiness: 503 while the node cannot answer questions.', Ready, { statuses: [200, 503] }),
  'GET /openapi.json': returns('This document.', z.object({ openapi: text, paths: z.object({}) }), {
    takes: ['If-None-Match'],
    gives: ['ETag'],
  }),
  'GET /': {
    summary: 'The dashboard.',
    errors: ['SWARM_NOT_FOUND'],
    content: { type: 'text/html', what: 'It shows data once a session was started.' },
  },
  'GET /dashboard/:file': {
    summary: 'A file of the dashboard.',
    params: { file: 'Name of the file.' },
    errors: ['SWARM_NOT_FOUND'],
    content: { type: '*/*', what: 'Scripts and styles.' },
  },
  'GET /docs': {
    summary: 'This document as a web page.',
    content: { type: 'text/html', what: 'It asks for a key first.' },
  },
  'GET /docs/:file': {
    summary: 'A file of this page.',
    params: { file: 'Name of the file.' },
    errors: ['SWARM_NOT_FOUND'],
    content: { type: '*/*', what: 'Scripts, styles, pictures.' },
  },
  '* /mcp': {
    summary: 'MCP over Streamable HTTP; see docs/mcp.md.',
    body: { type: 'application/json', what: 'JSON-RPC 2.0, as defined by the Model Context Protocol.' },
    content: { type: 'application/json', what: 'JSON-RPC 2.0; or a stream of events.' },
    statuses: [200, 202],
  },
} as const satisfies Contracts
