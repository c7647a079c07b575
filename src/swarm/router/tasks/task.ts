import { z } from 'zod'
import { type Done, isNodeId, type NodeId } from '../../../common/index.ts'

/*
 * A task is a durable request: once accepted, it is answered whatever happens to its nodes.
 *
 * 1. One node owns it and runs it, and one other, the holder, has a copy. `epoch` grows with each change of owner.
 * 2. `step` grows with each change that the owner makes. It is on the owner's disk before the holder gets it, so a
 *    holder never knows more than its owner.
 * 3. A result on two disks (`sealed`) is kept, even if another node ran the task meanwhile. A result that a caller
 *    has seen wins over all others.
 */

export const TASK_KINDS = ['resolve', 'guide', 'explain'] as const
export type TaskKind = (typeof TASK_KINDS)[number]

/** `accepted`: the task waits for a free slot. */
export const TASK_STATES = ['accepted', 'working', 'done', 'failed', 'cancelled'] as const
export type TaskState = (typeof TASK_STATES)[number]

/** The question as JSON; with the answer it fits a frame. UTF-8 bytes, quoted as on the wire. */
export const INPUT_BYTES_MAX = 320 * 1024
/** The answer, or the reason why there is none. UTF-8 bytes, quoted as on the wire. */
export const ANSWER_BYTES_MAX = 512 * 1024
/** Earlier holders that a task names; peers accept no more. */
export const OTHERS_MAX = 16

const node = z.string().refine((text): text is NodeId => isNodeId(text))
const count = z.int().nonnegative()
const moment = z.int()

export const taskId = z.string().regex(/^q_[a-z2-7]{20}$/)

/** A task without its texts. */
export const Task = z.object({
  id: taskId,
  kind: z.enum(TASK_KINDS),
  /** The caller: an owner of nodes, and a key. */
  asker: z.string().min(1).max(200),
  /** True when the id is derived from an Idempotency-Key, so that another node may have accepted the same task. */
  named: z.boolean(),
  /** Hash of the request; detects reuse of an Idempotency-Key for a different one. */
  digest: z.string().max(64),
  /** Token budget of the answer; null for no limit. */
  tokens: count.nullable(),
  /** Time of acceptance by the swarm's clock, milliseconds since 1970. */
  at: moment,
  /** Deadline, milliseconds since 1970. */
  until: moment,
  epoch: count,
  owner: node,
  /** The node with the copy; null when there was no other node. */
  holder: node.nullable(),
  step: count,
  state: z.enum(TASK_STATES),
  /** Number of times the task was started. */
  attempts: count,
  /** Number of times its node died while running it. */
  deaths: count,
  /** The node that works on it, or answered. */
  node: node.nullable(),
  ended: moment.nullable(),
  sealed: z.boolean(),
  /** True once a caller has received the answer. */
  seen: z.boolean(),
  /** Earlier holders, which may have taken the task over. */
  others: z.array(node).max(OTHERS_MAX),
})
export type Task = Readonly<z.infer<typeof Task>>

/** The fields that decide which of two versions of a task wins. */
export const TaskHead = Task.pick({
  id: true,
  epoch: true,
  owner: true,
  holder: true,
  step: true,
  state: true,
  sealed: true,
  seen: true,
}).extend({
  /** True when the version is on two disks, or on one if there is no holder. */
  placed: z.boolean(),
  /** True when the owner has sealed this version. Nothing reads it, but peers of wire version 1 require it. */
  settled: z.boolean(),
})
export type TaskHead = Readonly<z.infer<typeof TaskHead>>

export const isOver = ({ state }: Pick<Task, 'state'>): boolean =>
  state === 'done' || state === 'failed' || state === 'cancelled'

type Version = Pick<Task, 'epoch' | 'owner' | 'step' | 'state' | 'sealed' | 'seen'>

const rank = (version: Version): number => (isOver(version) ? (version.seen ? 2 : version.sealed ? 1 : 0) : 0)

/** Returns whether both versions are the same step; they may differ in `sealed` and `seen`. */
export const isSame = (a: Version, b: Version): boolean =>
  a.epoch === b.epoch && a.owner === b.owner && a.step === b.step

/**
 * Returns whether version `a` wins over `b`; every node gets the same result. Between two results the earlier owner's
 * wins, since a caller may know it. Between two open versions the later owner's wins.
 */
export function beats(a: Version, b: Version): boolean {
  if (isSame(a, b)) return false
  if (rank(a) !== rank(b)) return rank(a) > rank(b)
  if (a.epoch === b.epoch && a.owner === b.owner) return a.step > b.step
  if (a.epoch !== b.epoch) return rank(a) > 0 ? a.epoch < b.epoch : a.epoch > b.epoch
  return a.owner < b.owner
}

/** A task on the disk. `meta`, `input` and `answer` are JSON texts that the store does not read. */
export interface TaskRow {
  readonly id: string
  readonly meta: string
  /** Undefined leaves the stored text unchanged. */
  readonly input?: string | null
  readonly answer?: string | null
}

export interface TaskTexts {
  readonly input: string | null
  readonly answer: string | null
}

export interface StoredTask {
  readonly meta: string
  readonly input: string | null
}

export interface StoredTasks {
  readonly tasks: readonly StoredTask[]
  /** A message for the operator when a damaged file was set aside. */
  readonly repaired?: string
}

/** Store of tasks. Calls are answered once each, in order. */
export interface TaskStore {
  /** Returns all tasks without answers. Called once, before anything else. */
  open(): Promise<StoredTasks>
  /** Answers when the rows are synced to the disk. */
  put(rows: readonly TaskRow[], done: Done<void>): void
  remove(ids: readonly string[], done: Done<void>): void
  /** Returns a task's texts; null when there is no such task. */
  texts(id: string, done: Done<TaskTexts | null>): void
  close(): Promise<void>
}
