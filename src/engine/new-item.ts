import { z } from 'zod'
import { INPUT_BYTES_MAX, ITEM_LIMITS as MAX, VISIBILITIES } from '../common/index.ts'
import { ITEM_KINDS } from '../knowledge/index.ts'
import { RISKS } from '../safety/index.ts'

/*
 * The input schema for new items. It uses the item's own limits; the complete item is validated again before it is
 * written.
 */

const line = (max: number): z.ZodString => z.string().trim().min(1).max(max)
const lines = (max: number, entriesMax: number): z.ZodOptional<z.ZodArray<z.ZodString>> =>
  z.array(line(max)).max(entriesMax).optional()

const Check = z.union([
  line(MAX.commandMax),
  z.strictObject({ run: line(MAX.commandMax), expect: line(MAX.expectMax).optional() }),
])

const Guide = z.strictObject({
  goal: line(MAX.goalMax).optional().describe('The result. Default: the title.'),
  done_when: lines(MAX.conditionMax, MAX.conditionEntriesMax).describe('How to see that it is done.'),
  steps: z
    .array(
      z.strictObject({
        id: line(MAX.stepIdMax).optional().describe('Default: step-1, step-2, …'),
        do: line(MAX.stepMax).describe('What to do, in the imperative.'),
        why: line(MAX.stepWhyMax).optional(),
        files: lines(MAX.fileMax, MAX.fileEntriesMax),
        verify: Check.optional().describe('A command that succeeds once the step is done.'),
        pitfalls: lines(MAX.stepPitfallMax, MAX.stepPitfallEntriesMax),
      }),
    )
    .min(1)
    .max(MAX.stepEntriesMax),
  alternatives: z
    .array(z.strictObject({ name: line(MAX.alternativeMax), when: line(MAX.alternativeWhenMax) }))
    .max(MAX.alternativeEntriesMax)
    .optional(),
})

export const ShareBody = z.strictObject({
  kind: z
    .enum(ITEM_KINDS)
    .optional()
    .describe('Default: guide or qa with the field of that name, fix when there is an action, else note.'),
  title: line(MAX.titleMax).optional().describe('One line. Default: the error message.'),
  tags: lines(MAX.tagMax, MAX.tagEntriesMax),
  error: z.string().max(INPUT_BYTES_MAX).optional().describe('Terminal output with the error that this fixes.'),
  cause: line(MAX.causeMax).optional().describe('Why it happens, in one sentence.'),
  action: line(MAX.actionMax).optional().describe('What to do, in the imperative.'),
  commands: z
    .array(
      z.strictObject({
        run: line(MAX.commandMax),
        why: line(MAX.commandWhyMax).optional(),
        risk: z.enum(RISKS).optional(),
      }),
    )
    .max(MAX.commandEntriesMax)
    .optional(),
  verify: Check.optional().describe('A command that succeeds once the error is fixed.'),
  avoid: z
    .array(z.strictObject({ tried: line(MAX.avoidMax), why: line(MAX.avoidMax).optional() }))
    .max(MAX.avoidEntriesMax)
    .optional()
    .describe('What was tried and did not help.'),
  patch: z.string().max(MAX.patchMax).optional().describe('Unified diff with relative paths.'),
  text: z.string().trim().min(1).max(MAX.textMax).optional().describe('Free text of a note.'),
  slug: line(MAX.slugMax).optional().describe('Short name of a guide; the same name is the same guide.'),
  guide: Guide.optional().describe('How to get something done, in steps that can be checked.'),
  qa: z
    .strictObject({
      question: line(MAX.questionMax),
      response: line(MAX.responseMax),
      model: line(MAX.modelMax).optional(),
    })
    .optional()
    .describe('A question and its answer.'),
  applies: z
    .looseObject({
      languages: lines(MAX.languageMax, MAX.languageEntriesMax),
      packages: z.record(z.string().max(MAX.packageNameMax), line(MAX.versionMax)).optional(),
      runtime: z.record(z.string().max(MAX.runtimeNameMax), line(MAX.versionMax)).optional(),
      os: lines(MAX.systemMax, MAX.systemEntriesMax),
      arch: lines(MAX.systemMax, MAX.systemEntriesMax),
    })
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
  source: z.enum(['cli', 'api', 'import']).default('api').describe('Program that sent it.'),
  agent: line(MAX.agentMax).optional().describe('Agent that sent it.'),
  derived_from: z
    .array(z.string().regex(/^k_[a-z2-7]{16}$/, 'is not the id of an item'))
    .max(MAX.derivedEntriesMax)
    .optional()
    .describe('Items that this one is based on; it is trusted no more than they are.'),
})
