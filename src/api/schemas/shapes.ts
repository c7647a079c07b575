import { z } from 'zod'
import { count, type DeepReadonly, itemId, list, millis, version } from '../../answer/schemas/index.ts'
import { VISIBILITIES } from '../../common/index.ts'
import * as answers from '../../answer/schemas/index.ts'
import { ITEM_KINDS } from '../../knowledge/index.ts'

/** ISO 8601, UTC. */
export const time = z.iso.datetime()

/** An answer's shape with the schema version; probe answers have none. */
export const replyShape = <Shape extends z.core.$ZodLooseShape>(
  shape: Shape,
): z.ZodObject<{ schema: z.ZodLiteral<1> } & Shape> => z.object({ schema: z.literal(1), ...shape })

/** The values of a schema, or of an object with this shape. */
export type ValueOf<Schema> = Schema extends z.ZodType
  ? DeepReadonly<z.output<Schema>>
  : Schema extends z.core.$ZodLooseShape
    ? DeepReadonly<z.output<z.ZodObject<Schema>>>
    : never

/* Shapes that several answers share. */

/** Standing of a node, on which all members agree. An author's standing, in contrast, is judged by each node. */
export const MemberStanding = z.enum(['member', 'guest'])
export const text = z.string()
const texts = z.array(z.string())

/** The content of a version: a fix, guide, pitfall, note or answer, or of a kind that a newer mcp-swarm wrote. */
const itemFields = {
  id: itemId,
  v: z.number(),
  kind: z.string().describe(`One of ${ITEM_KINDS.join(', ')}, or of a newer version.`),
  title: z.string(),
  tags: texts.optional(),
  error: z.object({ sample: z.string().optional(), message: z.string().optional() }).optional(),
  solution: answers.Solution.optional(),
  text: z.string().optional(),
  guide: z.looseObject({ goal: z.string(), steps: list({ id: z.string(), do: z.string() }) }).optional(),
  qa: z.object({ question: z.string(), response: z.string() }).optional(),
  scope: z.object({ visibility: z.enum(VISIBILITIES) }).optional(),
  provenance: z.object({ node: z.string(), at: millis, source: z.string().optional() }),
  writtenBy: z.string().describe('The node that signed it.'),
  destructive: texts.describe('Destructive commands in it, as this node judges.'),
  suspicious: texts.describe('Signs of prompt injection; usually empty.'),
  newer: z.literal(true).optional().describe('Written by a newer version of mcp-swarm.'),
}
export const ItemText = z.object(itemFields)
export const ItemReply = z.object({ ...itemFields, version, trust: answers.ItemTrust })

/** Present if the node has the personality module. */
const message = z.string().optional().describe('A sentence for people, in the active personality.')
export const AnswerReply = replyShape({ ...answers.Answer.shape, message })
export const GuideReply = replyShape({ ...answers.GuideAnswer.shape, message })
export const SharedReply = replyShape({ ...answers.Shared.shape, message })

export const ExplanationReply = replyShape(answers.Explanation.shape)

export const ChangedReply = replyShape(answers.Changed.shape)
export const VersionReply = answers.VersionHead.extend({ at: time })
export const Author = answers.Author
export const Coordination = answers.LeaderView
export const Named = answers.Named
export const Setting = answers.SettingView.extend({ at: time.nullable() })

/** A setting as a field of a form. */
export const SettingField = z.object({
  key: text,
  label: text,
  section: text.optional(),
  meaning: text.describe('Markdown.'),
  type: z.enum(['string', 'integer', 'boolean', 'array']),
  choices: z.array(z.union([text, z.number()])).optional(),
  unit: text.optional(),
  min: z.number().optional(),
  max: z.number().optional(),
  default: z.unknown(),
  flag: text.optional().describe('The flag of `mcp-swarm start` that sets it.'),
  fixed: z.boolean().optional().describe('A running node does not change it.'),
})

export const Key = z.object({
  id: z.string(),
  name: z.string(),
  scopes: texts,
  state: z.enum(['valid', 'expired', 'revoked']),
  created: time,
  expires: time.nullable(),
  last_used: time.nullable(),
  old_until: time.nullable(),
  local: z.boolean(),
})

/** RFC 9457. */
export const Problem = z.object({
  type: z.string().describe('`urn:mcp-swarm:error:` and the code.'),
  title: z.string(),
  status: z.int().min(400).max(599),
  code: z.string().describe('Error code for programs, see docs/errors.md. Its meaning never changes.'),
  detail: z.string().describe('The reason, in one sentence. May change.'),
  next: z.string().optional().describe('What to do next. May change.'),
  instance: z.string().describe('`urn:mcp-swarm:request:` and the `x-request-id`.'),
  errors: list({
    pointer: z.string().optional(),
    parameter: z.string().optional(),
    line: count.optional(),
    code: z.string().optional(),
    detail: z.string(),
  })
    .optional()
    .describe('Each invalid field: a JSON pointer into the body, the name of a parameter, or a line.'),
})

export type ProblemDocument = ValueOf<typeof Problem>

/** The schemas that the OpenAPI document has under these names. */
export const NAMED = {
  Answer: AnswerReply,
  Author,
  Changed: ChangedReply,
  Coordination,
  Explanation: ExplanationReply,
  GuideAnswer: GuideReply,
  Item: ItemReply,
  ItemText,
  Key,
  MemberStanding,
  Named,
  Problem,
  Setting,
  SettingField,
  Shared: SharedReply,
  VersionHead: VersionReply,
}

export const tokenShape = {
  token: z.string(),
  id: z.string(),
  roles: z.array(z.string()),
  uses: count,
  expires: time,
}

export const SettingsText = replyShape({
  path: text,
  text: text.nullable().describe('Null for callers with a key: it may hold passwords.'),
  versions: list({
    at: text,
    differences: list({ key: text, now: z.unknown(), earlier: z.unknown() })
      .nullable()
      .describe('What restoring it would change, apart from secrets; null if it is not valid.'),
  }).describe('Earlier versions, newest first.'),
  saved: list({ key: text, value: z.unknown() }).describe('The settings in the file, without secrets.'),
  fields: z.array(SettingField),
  next: list({ key: text, value: z.unknown(), from: text }),
})

export const Helped = z
  .object({ people: count, item: text.describe('The item that helped most of them.') })
  .nullable()
  .describe(
    "Other people who reported in the last seven days that fixes of this node's owner helped; null without any.",
  )

export const backupShape = { file: text, bytes: count, at: time, revisions: count, items: count, digest: text }

export const restoredShape = {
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
}

export const settingsShape = {
  settings: list({ key: text, value: z.unknown(), from: text, meaning: text.optional() }),
}
