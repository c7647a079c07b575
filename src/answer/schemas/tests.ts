import { z } from 'zod'
import type { DeepReadonly } from './answers.ts'

export const TestVerdict = z.object({
  name: z.string(),
  verdict: z
    .enum(['new', 'before', 'flaky', 'here', 'unknown'])
    .describe('What earlier runs say: see docs/tests.md.'),
  message: z.string().describe('The first line of its error.'),
  why: z.string().optional().describe('The evidence, in words.'),
  excused: z.literal(true).optional().describe("It has also failed without the asker's change, or passes elsewhere."),
  seen: z
    .object({ by: z.string(), at: z.string(), commit: z.string() })
    .optional()
    .describe('The run that shows it.'),
  commits: z
    .array(z.string())
    .optional()
    .describe('The commits between its last pass and its first failure, the newest first.'),
  mended: z.string().optional().describe('A later commit of the default branch at which it passes.'),
  differences: z
    .array(z.string())
    .optional()
    .describe('For `here`: what differs from the machine on which it passes.'),
  job: z.string().optional().describe("Its job, in a build's log."),
})
export type TestVerdict = DeepReadonly<z.output<typeof TestVerdict>>
