import { z } from 'zod'
import { HOOK_CLIENTS } from '../agents/capture/index.ts'
import {
  AUDIT_FILTERS,
  DAY_MS,
  FIXES_MAX,
  INPUT_BYTES_MAX,
  ITEM_LIMITS as MAX,
  type ItemId,
  LOG_LEVELS,
  MEMORY_LIMITS,
  VISIBILITIES,
} from '../common/index.ts'
import { type ErrorReport, type ExportMetadata, ITEM_KINDS, ITEM_STATES, ROLES, TASK_KINDS } from '../engine/index.ts'
import { SCOPES } from './access/index.ts'
import { TOPICS } from './live/index.ts'
import { CHANGES_MAX } from './reports.ts'
import { MEMORY_MODES, questionId, redactedMax } from '../memory/index.ts'
import { LANGUAGE, PERSONALITY_NAME } from '../personality/index.ts'

/*
 * Input schemas: the source of REST validation and of the MCP tools' schemas. Field names are snake_case everywhere.
 * `contract/` declares the answers.
 */

const line = (max: number): z.ZodString => z.string().trim().min(1).max(max)

const project = line(500).optional().describe('URL of the git remote of the project.')

const int = (least: number, most: number): z.ZodInt => z.int().min(least).max(most)
/** A number in a query. */
const whole = (least: number, most: number) => z.coerce.number().int().min(least).max(most)

const itemRef = z.string().regex(/^k_[a-z2-7]{16}$/, 'is not the id of an item') as unknown as z.ZodType<ItemId>
const agent = line(100).optional().describe('Agent that asks; stored with what it was shown.')

/** `next` of the previous page. */
const cursor = z.string().max(600).describe('`next` of the previous page, with the same filters.')

/** Below 50 tokens an answer is useless, and none exceeds 100,000. */
const maxTokens = int(50, 100_000).describe(
  'Maximum size of the answer in tokens; the least important parts are left out and named.',
)

export const Report: z.ZodType<ErrorReport> = z
  .object({
    type: z.string().max(200).optional(),
    message: z.string().max(65_536).default(''),
    stack: z.string().max(262_144).optional(),
    code: z.string().max(200).optional(),
    tool: z.string().max(60).optional(),
    language: z.string().max(60).optional(),
    get cause() {
      return Report.optional()
    },
  })
  .refine((report) => [report.message, report.type, report.code, report.stack].some((text) => text?.trim()), {
    message: 'one of `message`, `type`, `code` and `stack` is needed',
  })
  .describe('The error as an object instead of printed text: message, type, code or stack.')

const versions = z
  .record(z.string().max(120), z.string().max(60))
  .refine((all) => Object.keys(all).length <= 300, 'at most 300 names')
const Env = z
  .strictObject({
    os: line(30).optional(),
    arch: line(30).optional(),
    runtime: versions.optional(),
    packages: versions.optional(),
  })
  .describe('Where it happened: os, arch, versions of runtimes and packages. Fixes for other versions come last.')

export { ShareBody } from '../engine/index.ts'

export const ResolveBody = z
  .strictObject({
    error: z.string().max(INPUT_BYTES_MAX).optional().describe('Terminal output with the error, unchanged.'),
    report: Report.optional(),
    command: line(4000).optional().describe('The command that failed, e.g. `npm test`.'),
    exit_code: z.int().optional(),
    env: Env.optional(),
    max_fixes: int(1, FIXES_MAX).default(3).describe('Maximum number of fixes.'),
    strict: z.boolean().optional().describe('Only known fixes, no possible matches.'),
    max_tokens: maxTokens.optional(),
    project,
    agent,
  })
  .refine((body) => body.error !== undefined || body.report !== undefined, {
    message: 'either `error` (text) or `report` is needed',
    path: ['error'],
  })

export const CompareBody = z.strictObject({
  command: line(4000).describe('The command, as it was run: `npm test`.'),
})

const packageVersion = z.string().regex(/^[\w.+-]{1,60}$/, 'is not a version')
export const ForecastBody = z.strictObject({
  packages: z
    .record(z.string().min(1).max(200), z.strictObject({ from: packageVersion, to: packageVersion }))
    .refine((all) => Object.keys(all).length <= CHANGES_MAX, `at most ${CHANGES_MAX} packages`)
    .describe('Versions before and after the upgrade, by package. Maven packages are named `group:artifact`.'),
  language: z
    .enum(['dart', 'elixir', 'go', 'java', 'javascript', 'php', 'python', 'ruby', 'rust'])
    .optional()
    .describe('Language of the packages. Default: packages of these names for any language.'),
})

export const FolderBody = z.strictObject({
  name: line(300).describe('The same on all machines: `.claude/memory`.'),
  path: line(4096).describe('Absolute path of a folder or a file.'),
  key: line(100).optional().describe('Key of another machine that shares it.'),
})

export const HookQuery = z.strictObject({
  client: z.enum(HOOK_CLIENTS).optional().describe('Agent for which the answer is formatted. Default: Claude Code.'),
})

/** Input of coding agents' hooks; unknown fields of other clients are ignored. */
export const HookBody = z.looseObject({
  hook_event_name: z.string().max(100).describe('Name of the event in the client: `PostToolUse`, `AfterTool` …'),
  session_id: z.string().max(200).optional(),
  cwd: z.string().max(4096).optional().describe('Folder of the command; needed to save fixes of a project.'),
  exit_code: z.int().optional(),
  started: z.number().optional().describe('Start of the command, milliseconds since 1970.'),
  duration: z.number().optional().describe('Duration of the command in milliseconds, if `started` is unknown.'),
  project,
  draft: z.string().max(40).optional().describe('With the event `Keep`: the fix to save, as an answer named it.'),
  tool_name: z.string().max(200).optional(),
  tool_input: z.looseObject({ command: z.string().optional() }).optional(),
  tool_response: z.unknown().optional().describe('Output of the command, as text or in fields.'),
  error: z.string().optional().describe('The same, from clients that report failures separately.'),
  is_interrupt: z.boolean().optional(),
})

export const GuideBody = z
  .strictObject({
    goal: line(2000).optional().describe('What to build, in plain words: "add dark mode to the settings page".'),
    guide: itemRef.optional().describe('Id of a guide (k_…) instead of a goal, to get its next step.'),
    stack: z
      .array(line(60))
      .max(32)
      .optional()
      .describe(
        'Languages, frameworks and tools of the project, perhaps with major versions: ["typescript", "react@19"].',
      ),
    env: Env.pick({ os: true })
      .optional()
      .describe('The system of the project. Guides for another one are only similar.'),
    step: int(1, 1000).optional().describe('Only this step, counted from 1.'),
    max_tokens: maxTokens.optional(),
    project,
    agent,
  })
  .refine((body) => body.goal !== undefined || body.guide !== undefined, {
    message: 'either `goal` (words) or `guide` (an id) is needed',
    path: ['goal'],
  })

export const EraseBody = z.strictObject({
  keep_private: z.boolean().default(false).describe('This node keeps the last text as a private item.'),
  wait: z.boolean().default(true).describe('Answer when the connected nodes have erased it, or after 5 s.'),
})

export const ProjectQuery = z.strictObject({ project })

export const ProjectBody = z.strictObject({
  decision: z
    .enum(['share', 'keep'])
    .describe('`share` makes it a team project, `keep` keeps everything of it on this machine.'),
  project,
})

export const WidenBody = z.strictObject({
  visibility: z.enum(['project', 'swarm']).default('swarm').describe('Who can see it from now on.'),
  project,
})

/** Other parameters are ignored, as on routes without any. */
export const OutcomeQuery = z.object({
  folded: itemRef
    .optional()
    .describe('The item that `error` is taken from. The errors that it solved are added too.'),
})

export const OutcomeBody = z
  .strictObject({
    receipt: z
      .string()
      .regex(/^r_[a-z2-7]{16}$/, 'is not a receipt')
      .optional()
      .describe('Receipt of the answer that showed it (r_…).'),
    item: itemRef
      .optional()
      .describe('The item that was tried (k_…); needed without a receipt, or if the answer had several.'),
    result: z
      .enum(['worked', 'partly', 'failed', 'inapplicable'])
      .describe('inapplicable: the fix was for another problem.'),
    verified: z.boolean().default(false).describe('True only if you ran the command again and saw its exit code.'),
    note: line(300).optional().describe('What was different, in one sentence.'),
    agent: line(100).optional().describe('Agent that reports.'),
    env: z
      .record(z.string().max(60), z.string().max(100))
      .refine((env) => Object.keys(env).length <= 16, 'at most 16 fields')
      .optional()
      .describe('Where it was tried: os, arch, versions.'),
    error: z
      .string()
      .min(1)
      .max(262_144)
      .optional()
      .describe(
        'Output with the error that it was tried on; not needed with a receipt. Names, paths and numbers are removed.',
      ),
  })
  .refine(({ item, receipt }) => item !== undefined || receipt !== undefined, {
    message: 'either `receipt` or `item` is needed',
    path: ['receipt'],
  })
export const PurgeBody = z.strictObject({
  author: line(200).describe('Name or id of a node, or the owner of several.'),
  dry_run: z.boolean().default(false),
  reason: line(300).optional(),
})
export const BlockBody = z.strictObject({ author: line(200), blocked: z.boolean() })
export const ReviewBody = z.strictObject({ accept: z.boolean() })

/** May be repeated in a query. */
const several = (max: number): z.ZodType<readonly string[]> =>
  z.preprocess((value) => (typeof value === 'string' ? [value] : value), z.array(line(max)).max(8))

const moment = z
  .union(
    [z.iso.date(), z.iso.datetime({ offset: true }), z.string().regex(/^\d{1,5}[mhd]$/)],
    'use a time such as 2026-11-22, 2026-11-22T16:00:00Z or 7d',
  )
  .optional()

/** A boolean in a query. */
const flag = z
  .enum(['0', '1', 'true', 'false'])
  .default('0')
  .transform((text) => text === '1' || text === 'true')

/** Filters for items. */
const filters = {
  kind: z.enum(ITEM_KINDS).optional(),
  language: line(60).optional(),
  tool: line(60).optional(),
  tag: several(40).optional(),
  code: line(120).optional().describe('Error code.'),
  author: line(200).optional().describe('Name or id of a node, or the owner of several.'),
  node: line(200).optional().describe('Name or id of a node.'),
  since: moment,
  until: moment,
  status: z
    .preprocess(
      (value) => (typeof value === 'string' ? value.split(',') : value),
      z.array(z.enum(ITEM_STATES)).max(8),
    )
    .optional(),
  package: several(300).optional().describe('`typescript`, or `typescript@5.7`.'),
  runtime: several(100).optional().describe('`node`, or `node@24`.'),
  os: line(40).optional(),
  visibility: z.enum(VISIBILITIES).optional(),
  project,
}
export const ItemsQuery = z.strictObject({
  q: line(1000).optional().describe('Words that an item must contain; best matches first.'),
  ...filters,
  failed: flag.describe('Only items that are reported to fail, also those that are still offered.'),
  starter: flag.describe('Built-in items instead; combine with q, kind, tool and tag.'),
  cursor: cursor.optional(),
  limit: whole(1, 100).default(20),
})
export const ExportQuery = z.strictObject({
  ...filters,
  private: flag.describe('Include private items of this node; needs the scope admin.'),
})

export const ActivityQuery = z.strictObject({
  minutes: whole(1, 1440).default(60).describe('How far back.'),
  nodes: z.enum(['this', 'all']).default('this').describe('`all`: of every connected node, with the sum.'),
})

const SETTINGS_CHARS_MAX = 64 * 1024
/** One change of the settings file of a node. */
export const SettingsFileBody = z.union([
  z.strictObject({ text: z.string().max(SETTINGS_CHARS_MAX).describe('The whole file, YAML.') }),
  z.strictObject({
    key: line(100),
    value: z.string().max(2_000).nullable().describe('As on the command line; null removes it.'),
  }),
  z.strictObject({ restore: int(1, 100).describe('An earlier version; 1 is the newest.') }),
])

export const ReportQuery = z.strictObject({
  days: whole(1, 7).default(7).describe('How far back; compared with a period of the same length before.'),
})
export const LogQuery = z.strictObject({
  lines: whole(1, 2_000).default(50).describe('Maximum number of lines, of all nodes together.'),
  level: z.enum(LOG_LEVELS).default('info').describe('Lowest level.'),
})

export const EventsQuery = z.strictObject({
  cursor: cursor.optional(),
  limit: whole(1, 1000).default(100),
})

export const RequestBody = z.strictObject({
  kind: z.enum(TASK_KINDS).describe('The route that would answer the request directly.'),
  input: z.unknown().describe('The body for that route, up to 320 KiB.'),
  deadline_s: int(1, 86_400).default(3_600).describe('Seconds after which the answer is no longer needed.'),
})
export const RequestsQuery = z.strictObject({
  cursor: line(120).optional(),
  limit: whole(1, 100).default(20),
})

export const AuditQuery = z.strictObject({
  limit: whole(1, 1000).default(50),
  action: z.enum(AUDIT_FILTERS).optional(),
  since: moment,
})

const path = line(4096)
export const BackupBody = z.strictObject({
  file: path.optional().describe("Absolute path on the node's machine. Default: in the folder of the node."),
  force: z.boolean().default(false).describe('Replace an existing file.'),
})
export const RestoreBody = z.strictObject({
  file: path.describe("Absolute path on the node's machine."),
  from_another_swarm: z.boolean().default(false).describe('Accept a backup of another swarm.'),
  private: z.boolean().default(false).describe('Restore the private items of a backup that another node made.'),
})

export const NewKeyBody = z.strictObject({
  name: line(80).describe('Who or what uses the key.'),
  scopes: z.array(z.enum(SCOPES)).min(1).max(SCOPES.length).describe('Scopes: read, contribute, admin; metrics.'),
  ttl_ms: int(60_000, 3650 * DAY_MS)
    .default(90 * DAY_MS)
    .describe('How long it is valid.'),
  same_as: z
    .strictObject({
      id: z.string().regex(/^[0-9a-f]{8}$/, 'a key id has 8 hex digits'),
      sha256: z.string().regex(/^[0-9a-f]{64}$/, 'a SHA-256 has 64 hex digits'),
    })
    .optional()
    .describe('Accept a key of another node: its id, and the hash of the whole key.'),
})
export const RotateBody = z.strictObject({
  grace_ms: int(0, 30 * DAY_MS)
    .default(DAY_MS)
    .describe('How long the old secret stays valid.'),
})
export const SessionBody = z.strictObject({ ticket: z.string().regex(/^[\w-]{43}$/, 'is not a ticket') })

/** Any JSON; validated by the setting's own schema. */
export const SettingBody = z.strictObject({ value: z.unknown() })
export const SettingQuery = z.strictObject({
  local: flag.describe("Read this node's copy instead of asking the leader."),
})
export const StepDownBody = z.strictObject({
  to: line(80).optional().describe('Name or id of the next leader.'),
})
export const DrainBody = z.strictObject({ on: z.boolean() })

const role = z.enum(ROLES)

export const ApproveBody = z.strictObject({
  role: role.optional().describe('Role of the machine. Default: the one it asked for.'),
  guest: z
    .boolean()
    .default(false)
    .describe("Admit it as a guest: its items are unconfirmed, and its edits of others' items are proposals."),
})
export const TokenBody = z.strictObject({
  role: role.default('auto').describe('Role of the nodes that join.'),
  ttl_ms: int(1_000, 365 * DAY_MS).default(DAY_MS),
  uses: int(0, 256).default(1).describe('How many nodes can join with it; 0: any number.'),
  guest: z.boolean().default(false).describe('Nodes that join with it are guests.'),
})
export const GuestBody = z.strictObject({ on: z.boolean().describe('true: a guest; false: a full member.') })
export const RevokeBody = z.strictObject({
  with_admitted: z.boolean().default(false).describe('Also revoke the nodes that it admitted.'),
  keep_items: z.boolean().default(false).describe('What it has written so far still counts.'),
})
export const RekeyBody = z.strictObject({
  grace_ms: int(0, 365 * DAY_MS)
    .default(7 * DAY_MS)
    .describe('How long the old key stays valid.'),
})

const version = z.string().regex(/^[0-9a-f]{16}$/, 'is not a version: use 16 characters of 0-9 and a-f')

/** Options that apply to every imported line. */
export const ImportQuery = z.strictObject({
  visibility: z.enum(VISIBILITIES).optional().describe('Overrides what the lines say.'),
  project,
  restore: flag.describe('Replace newer and deleted items too.'),
})

const ExportedLine = z.object({
  id: itemRef.optional().catch(undefined),
  version: version.optional().catch(undefined),
  provenance: z.object({ at: z.int().nonnegative() }),
  scope: z
    .object({ visibility: z.enum(VISIBILITIES), project: z.string().optional() })
    .optional()
    .catch(undefined),
})

const sectionKey = z.string().regex(/^[a-z\d]{1,32}$/)
/** A section of a page, with the id of the item that it became at an earlier import. */
const SectionLine = ExportedLine.pick({ id: true }).extend({
  provenance: z.object({
    section: sectionKey,
    section_key: sectionKey.optional(),
    find: z.boolean().optional(),
    at: z.int().nonnegative().optional(),
  }),
})

/** Returns the metadata of an exported line; {} if it has none or it is invalid. */
export function exportedOf(line: unknown): ExportMetadata {
  const { data: section } = SectionLine.safeParse(line)
  if (section) return { id: section.id, ...section.provenance }
  const { data } = ExportedLine.safeParse(line)
  if (!data) return {}
  const { provenance, ...exported } = data
  return { ...exported, at: provenance.at }
}

/** RFC 7396; the fields are validated where the item is known. */
export const PatchBody = z.record(z.string().max(200), z.unknown())

/** The author of a write, and the version it replaces. */
export const WritingQuery = z.strictObject({
  expected: version.optional().describe('Fail if the current version is another one; the same as `If-Match`.'),
  source: z.enum(['cli', 'api', 'import']).default('api'),
  agent: line(MAX.agentMax).optional(),
})
export const DiffQuery = z.strictObject({
  from: version.optional().describe('Default: the version that `to` replaced.'),
  to: version.optional().describe('Default: the current version.'),
})
export const VersionBody = z.strictObject({ version })
export const MergeBody = z
  .strictObject({
    take: version.optional().describe('Version whose text is used. Default: the current one.'),
    patch: PatchBody.optional().describe('Changes to that text, as a JSON merge patch.'),
    versions: z.array(version).min(1).max(16).optional().describe('Versions that this replaces. Default: all.'),
  })
  .refine(({ patch, take }) => patch !== undefined || take !== undefined, {
    message: 'either `take` (a version) or `patch` is needed',
    path: ['take'],
  })
export const ConflictsQuery = z.strictObject({
  cursor: cursor.optional(),
  limit: whole(1, 50).default(20),
})

const tag = line(MEMORY_LIMITS.tag)
const tags = z.array(tag).max(MEMORY_LIMITS.tags)
const answer = line(MEMORY_LIMITS.response)
const seenBy = z
  .enum(VISIBILITIES)
  .describe('Who can see it: only this node, questions from the same project, or everyone.')

/** Body of `POST /store_response` and `POST /v1/memories`. */
export const StoreBody = z.strictObject({
  question_id: questionId.optional().describe("Your own id. Default: made from the question's words."),
  question: line(MEMORY_LIMITS.question),
  response: answer,
  context: z.string().max(MEMORY_LIMITS.context).optional(),
  tags: tags.optional(),
  project,
  visibility: seenBy.optional(),
  model: z.string().max(MEMORY_LIMITS.model).optional().describe('Model that gave the answer.'),
  tokens: int(0, 100_000_000).optional(),
  agent: z.string().trim().max(100).optional(),
})

export const GetKnowledgeQuery = z.strictObject({
  rev: whole(1, 1_000_000).optional(),
  history: flag.describe('Include all versions.'),
  project,
})

export const MemoriesQuery = z.strictObject({
  q: line(MEMORY_LIMITS.question).optional().describe('Search text; without it, a list.'),
  mode: z.enum(MEMORY_MODES).default('hybrid'),
  project,
  here: flag.describe('Only of this project.'),
  tag: tag.optional(),
  limit: whole(1, 100).default(20),
  cursor: cursor.optional(),
})

export const MemoryQuery = z.strictObject({ project })

export const MemoryExportQuery = z.strictObject({
  project,
  all: flag.describe('Those of all projects, each with the name of its project.'),
})

export const MemoryImportQuery = z.strictObject({
  project,
  restore: flag.describe('Replace newer and deleted memories too.'),
})

/** Fields read from an exported line; the others are computed again. */
export const MemoryLine = z.object({
  ...StoreBody.omit({ project: true }).shape,
  question: z.string().trim().min(1).check(redactedMax(MEMORY_LIMITS.question)),
  response: z.string().trim().min(1).check(redactedMax(MEMORY_LIMITS.response)),
  context: z.string().check(redactedMax(MEMORY_LIMITS.context)).optional(),
  tags: z
    .array(z.string().trim().check(redactedMax(MEMORY_LIMITS.tag)))
    .max(MEMORY_LIMITS.tags)
    .optional(),
  model: z.string().check(redactedMax(MEMORY_LIMITS.model)).optional(),
  agent: z.string().trim().check(redactedMax(100)).optional(),
  project_name: project,
  /** For a project whose name is unknown. The key is valid in this `swarm` only. */
  project_key: line(MEMORY_LIMITS.project).optional(),
  swarm: z.unknown().optional(),
  source: z.unknown().optional(),
  pinned: z.boolean().optional(),
  updated: z.iso.datetime({ offset: true }).optional(),
})

export const MemoryPatch = z
  .strictObject({
    response: answer.optional(),
    context: z.string().max(MEMORY_LIMITS.context).optional(),
    tags: tags.optional(),
    visibility: seenBy.optional(),
    model: z.string().max(MEMORY_LIMITS.model).optional(),
    project,
  })
  .refine((body) => Object.keys(body).some((key) => key !== 'project'), 'there is nothing to change')

export const PinBody = z.strictObject({ pinned: z.boolean() })

/** Input of the tools. */
export const RecallInput = z.strictObject({
  query: line(MEMORY_LIMITS.question).optional().describe('What to search for, in plain words.'),
  question_id: questionId.optional().describe('Return this memory in full instead of searching.'),
  tag: tag.optional(),
  limit: int(1, 20).optional().describe('Maximum number of results. Default: 3.'),
  project,
})
export const ForgetInput = z.strictObject({ question_id: questionId, project })

export const isQuestionId = (text: string): boolean => questionId.safeParse(text).success

const personalityName = z
  .string()
  .regex(PERSONALITY_NAME, 'is not a valid name: up to 32 characters of a-z, 0-9 and -, starting with a letter')
const asker = line(60).optional().describe('Agent that asks; it can have a personality of its own.')

export const PersonalityQuery = z.strictObject({
  name: personalityName.optional().describe('Name of the personality. Default: the one used for the caller.'),
  format: z.enum(['json', 'prompt']).default('json').describe('`prompt`: return only the prompt, as text.'),
  lang: z
    .string()
    .regex(LANGUAGE, 'is not a language: en, de, pt-BR')
    .optional()
    .describe('Language, if the personality has it; `language` in the answer names the one used.'),
  project,
  agent: asker,
})

export const PersonalitiesQuery = z.strictObject({ project, agent: asker })

export const PersonalityBody = z
  .strictObject({
    name: personalityName.nullable().describe('Name of the personality; null removes the choice.'),
    project,
    agent: line(60).optional().describe('For the agent with this name.'),
  })
  .refine((body) => body.project === undefined || body.agent === undefined, {
    message: 'give `project` or `agent`, or neither for the whole swarm',
    path: ['agent'],
  })

/** Arguments of the prompt `speak_as`. */
export const SpeakAs = z.object({
  name: personalityName.optional().describe('Name of the personality. Default: the one used for you.'),
  agent: asker,
})

const topics = z.array(z.enum(TOPICS)).min(1).max(TOPICS.length)
const ids = z
  .array(z.string().regex(/^[\w-]{1,80}$/, 'an id is letters, digits, _ and -'))
  .min(1)
  .max(100)
/** Format of an epoch; this node's own are shorter than the limit. */
const EPOCH = /^[\w-]{1,40}$/
const since = z.strictObject({ epoch: z.string().regex(EPOCH), seq: z.int().min(0) })

/** A message that a WebSocket client may send. */
export const LiveMessage = z
  .strictObject({
    subscribe: topics.optional(),
    unsubscribe: topics.optional(),
    since: since.optional(),
    requests: ids.optional(),
  })
  .refine(({ subscribe, unsubscribe }) => subscribe !== undefined || unsubscribe !== undefined, {
    message: 'one of subscribe and unsubscribe is needed',
  })

/** A comma-separated list in a query. */
const listed = z
  .string()
  .max(10_000)
  .transform((text) => text.split(','))

/** Query of an event stream. */
export const LiveQuery = z.strictObject({
  topics: listed.pipe(topics).describe('Topics to receive: `events,nodes`.'),
  requests: listed.pipe(ids).optional().describe('Only these requests: ids, comma separated.'),
})
