import { VISIBILITIES } from '../../common/index.ts'
import { z } from 'zod'
import { ITEM_KINDS } from '../../engine/index.ts'
import * as answers from '../../engine/answers/index.ts'
import { count, itemId, list, millis, replyShape, time, version } from './contract.ts'

/* Shapes shared by several answers. Each appears in the document under its exported name. */

/** Standing of a node, on which all members agree. An author's standing, in contrast, is judged by each node. */
export const MemberStanding = z.enum(['member', 'guest'])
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
export const Item = z.object({ ...itemFields, version, trust: answers.ItemTrust })

/** Present if the node has the personality module. */
const message = z.string().optional().describe('A sentence for people, in the active personality.')
export const Answer = replyShape({ ...answers.Answer.shape, message })
export const GuideAnswer = replyShape({ ...answers.GuideAnswer.shape, message })
export const Shared = replyShape({ ...answers.Shared.shape, message })

export const Explanation = replyShape(answers.Explanation.shape)

export const Changed = replyShape(answers.Changed.shape)
export const VersionHead = answers.VersionHead.extend({ at: time })
export const { Author, LeaderView: Coordination, Named } = answers
export const Setting = answers.SettingView.extend({ at: time.nullable() })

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
