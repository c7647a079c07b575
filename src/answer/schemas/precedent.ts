import { z } from 'zod'

const Commit = z.object({ id: z.string(), subject: z.string(), at: z.number() })

export const Precedent = z
  .object({
    strong: z.boolean().describe('The first files are likely to be right.'),
    project: z.string().optional().describe('Another project on this machine, if the asker has no precedent.'),
    times: z.int().describe('Earlier commits that did the same kind of work.'),
    pattern: z.string().optional().describe('The goal without the name that differs each time.'),
    commits: z.array(Commit).describe('Up to three of them, the closest first.'),
    files: z
      .array(
        z.object({
          path: z.string(),
          like: z.string().optional().describe('The file is new, and is made like this one.'),
          line: z.int().optional().describe('Where the closest commit has added its lines.'),
          times: z.int().describe('Those of the commits that changed it, or added such a file.'),
          siblings: z.int().optional().describe('Further files of its kind and folder that change with it.'),
          last: Commit.optional().describe('For a bug: the last commit that changed it.'),
          likely: z.boolean().describe('Likely enough to be shown.'),
        }),
      )
      .describe('Up to ten files, the likeliest first.'),
    checks: z.array(z.object({ run: z.string(), why: z.string() })).describe('Commands that have passed here.'),
  })
  .describe("How such work was done in the asker's repository. Only for callers on the node's socket.")

export const RepositoryFacts = z
  .object({
    kind: z.enum(['commands', 'scripts', 'people', 'commits']),
    title: z.string(),
    rows: z.array(z.object({ what: z.string(), note: z.string(), body: z.string().optional() })),
  })
  .describe("What the asker's repository and its log say to a question. Only for callers on the node's socket.")
