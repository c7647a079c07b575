import { z } from 'zod'
import { HookBody, HookQuery } from '../../agents/hooks/index.ts'
import { TEXT } from '../schemas/index.ts'
import { handlerOf } from './hook-delivery.ts'
import { operation } from './operation.ts'

export const hooksOperations = [
  operation('POST /v1/hooks', {
    summary: 'Receive a hook event of a coding agent, and return what the agent should see.',
    scope: 'read',
    query: HookQuery,
    body: HookBody,
    reads: true,
    ...TEXT,
    answer: z.object({
      hookSpecificOutput: z
        .object({ hookEventName: z.string(), additionalContext: z.string() })
        .optional()
        .describe('Missing if there is nothing to show.'),
    }),
    handle: (call, parts) => handlerOf(parts)(call),
  }),
]
