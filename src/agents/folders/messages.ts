import { z } from 'zod'
import { FILES_MAX } from './disk.ts'
import { Version } from './versions.ts'

/* Requests and replies between one user's machines. They are sent encrypted. */

const id = z.string().max(60)
const path = z.string().max(300)
const name = z.string().min(1).max(300)
/** Deleted files are listed too. */
export const ENTRIES_MAX = 4 * FILES_MAX

export const FolderQuestion = z.object({
  id,
  name,
  ask: z.enum(['changed', 'get', 'list']),
  digest: id.optional(),
  files: z.array(path).max(ENTRIES_MAX).default([]),
})
export type FolderQuestion = z.input<typeof FolderQuestion>

export const FolderAnswer = z.object({
  /** Id of the question. */
  re: id,
  /** The machine does not share this folder. */
  isUnknown: z.boolean().optional(),
  /** Omitted if the digests are equal. */
  files: z
    .array(z.tuple([path, Version]))
    .max(ENTRIES_MAX)
    .optional(),
  /** Number of files whose deletion waits for a confirmation on that machine. */
  waiting: z.int().min(0).optional(),
  contents: z.array(z.tuple([path, z.string()])).optional(),
})
export type FolderAnswer = z.output<typeof FolderAnswer>
