import { z } from 'zod'

export const Upgrade = z
  .object({
    name: z.string(),
    from: z.string(),
    to: z.string(),
    notes: z.array(z.string()).describe('Lines of the installed package about the error or a breaking change.'),
    needed: z
      .array(z.object({ id: z.string(), text: z.string() }))
      .describe('Fixes that others needed after the same upgrade, for another error.'),
  })
  .describe('The changed package that is the likeliest cause, or else one after which others needed a fix.')
