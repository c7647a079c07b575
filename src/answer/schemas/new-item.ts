import { z } from 'zod'
import { INPUT_BYTES_MAX, ITEM_LIMITS as MAX, VISIBILITIES } from '../../common/index.ts'
import {
  Applies,
  Check,
  COMMON_FIELDS,
  GuideBody,
  inputFields,
  ITEM_KINDS,
  Origin,
  QaBody,
  Solution,
  Step,
} from '../../knowledge/index.ts'

/*
 * The input schema for new items. It has the item's own fields, with those of the solution at the top. Only fields that a
 * caller gives differently are named here. The complete item is validated again before it is written.
 */

const line = (max: number): z.ZodString => z.string().trim().min(1).max(max)

const GivenCheck = z
  .union([Check.shape.run, z.strictObject(inputFields(Check.omit({ risk: true }).shape))])
  .optional()

const GivenStep = z.strictObject({
  ...inputFields(Step.shape),
  id: line(MAX.stepIdMax).optional().describe('Default: step-1, step-2, …'),
  verify: GivenCheck.describe('A command that succeeds once the step is done.'),
})

const Guide = z.strictObject({
  ...inputFields(GuideBody.shape),
  goal: GuideBody.shape.goal.optional().describe('The result. Default: the title.'),
  steps: z.array(GivenStep).min(1).max(MAX.stepEntriesMax),
})

const { patch, ...solution } = inputFields(Solution.shape)

export const ShareBody = z.strictObject({
  kind: z
    .enum(ITEM_KINDS)
    .optional()
    .describe('Default: guide or qa with the field of that name, fix when there is an action, else note.'),
  title: COMMON_FIELDS.title.optional().describe('One line. Default: the error message.'),
  tags: COMMON_FIELDS.tags,
  error: z.string().max(INPUT_BYTES_MAX).optional().describe('Terminal output with the error that this fixes.'),
  ...solution,
  action: solution.action.optional().describe('What to do, in the imperative.'),
  verify: GivenCheck.describe('A command that succeeds once the error is fixed.'),
  patch,
  text: z.string().trim().min(1).max(MAX.textMax).optional().describe('Free text of a note.'),
  slug: line(MAX.slugMax).optional().describe('Short name of a guide; the same name is the same guide.'),
  guide: Guide.optional().describe('How to get something done, in steps that can be checked.'),
  qa: z.strictObject(inputFields(QaBody.shape)).optional().describe('A question and its answer.'),
  applies: Applies
    // Other unknown fields are kept, but ignoring these would publish the item.
    .refine(
      (applies) => !applies['private'] && (applies['visibility'] ?? 'swarm') === 'swarm',
      'it does not limit who can see the item; put `visibility` beside it',
    )
    .optional()
    .describe('Where it applies: package versions as semver ranges, runtimes, systems.'),
  visibility: z
    .enum(VISIBILITIES)
    .optional()
    .describe(
      'Who can see it: only this node, questions from the same project, or everyone. Default: a setting of the node.',
    ),
  project: line(500).optional().describe('URL of the git remote of the project.'),
  origin: z
    .strictObject(inputFields(Origin.shape))
    .optional()
    .describe('Where a fix was made; the node fills it in.'),
  source: z.enum(['cli', 'api', 'import']).default('api').describe('Program that sent it.'),
  agent: line(MAX.agentMax).optional().describe('Agent that sent it.'),
  derived_from: z
    .array(z.string().regex(/^k_[a-z2-7]{16}$/, 'is not the id of an item'))
    .max(MAX.derivedEntriesMax)
    .optional()
    .describe('Items that this one is based on; it is trusted no more than they are.'),
})
