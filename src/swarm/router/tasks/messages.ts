import { z } from 'zod'
import { ANSWER_BYTES_MAX, Task, TaskHead, taskId, INPUT_BYTES_MAX } from './task.ts'

/* Messages between nodes use the name `errand` for a task, because released nodes expect it. */

/** Limits per message: copies, and heads, which are much smaller. */
export const BATCH_MAX = 64
export const HEADS_MAX = 500
/** Tasks in one page of a list. */
export const LIST_MAX = 100

const count = z.int().nonnegative()
const token = z.int().nonnegative()

/** A task with its texts as JSON: `input` while it is open, `answer` when it has finished. */
const Copy = z.object({
  errand: Task,
  input: z.string().max(INPUT_BYTES_MAX).optional(),
  answer: z.string().max(ANSWER_BYTES_MAX).optional(),
})
export type Copy = z.infer<typeof Copy>

/** Copies, from an owner to the holder. */
const Keep = z.object({ kind: z.literal('errand-keep'), copies: z.array(Copy).max(BATCH_MAX) })

const Mark = z.tuple([taskId, count, count])
/** Acknowledges copies by id, epoch and step. `marks`: stored on disk; `refused`: the holder has no room. */
const CopyStored = z.object({
  kind: z.literal('errand-kept'),
  marks: z.array(Mark).max(HEADS_MAX),
  refused: z.array(Mark).max(HEADS_MAX),
})
export type Mark = z.infer<typeof Mark>

/** Versions that the sender has. */
const Heads = z.object({ kind: z.literal('errand-heads'), heads: z.array(TaskHead).max(HEADS_MAX) })

/** The sender lacks these tasks, or their texts. */
const Lack = z.object({ kind: z.literal('errand-lack'), ids: z.array(taskId).max(HEADS_MAX) })

/** A query on behalf of one of the sender's callers. */
const TaskAsk = z.object({
  kind: z.literal('errand-ask'),
  token,
  what: z.discriminatedUnion('do', [
    z.object({ do: z.literal('head'), id: taskId }),
    z.object({ do: z.literal('view'), id: taskId }),
    z.object({ do: z.literal('cancel'), id: taskId }),
    z.object({
      do: z.literal('list'),
      asker: z.string().max(200),
      /** True when `asker` is an owner, to list the tasks of all its keys. */
      all: z.boolean(),
      before: z.tuple([z.int(), taskId]).nullable(),
      limit: z.int().min(1).max(LIST_MAX),
    }),
  ]),
})
export type TaskAsk = z.infer<typeof TaskAsk>

/** A task as a caller sees it. */
export const TaskView = Task.omit({ others: true }).extend({
  copies: z.int().min(1).max(2),
  answer: z.string().max(ANSWER_BYTES_MAX).nullable(),
})
export type TaskView = Readonly<z.infer<typeof TaskView>>

/** The answer to an `errand-ask`. */
const TaskAnswer = z.object({
  kind: z.literal('errand-told'),
  token,
  heads: z.array(TaskHead).max(1),
  views: z.array(TaskView).max(LIST_MAX),
})

export const taskMessages = [Keep, CopyStored, Heads, Lack, TaskAsk, TaskAnswer] as const
export type TaskMessage = z.infer<(typeof taskMessages)[number]>
