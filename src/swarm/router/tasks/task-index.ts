import { DAY_MS, type Done, type NodeId, readJson } from '../../../common/index.ts'
import type { TaskView } from './messages.ts'
import { beats, isOver, type StoredTask, Task, type TaskHead } from './task.ts'

/** A task on this node: one that it owns, or the copy of another node's. Ticks are 100 ms. */
export class TaskEntry {
  task: Task
  /** The question as JSON text; null once the task has finished. */
  input: string | null
  /** The answer as JSON text. Kept in memory only from the task's end until it is sealed. */
  answer: string | null = null
  /** The step that is on this node's disk; -1 after a failed write. */
  disk = 0
  /** Ticks at which the entry was created, and at which its current step began. */
  since: number
  changed: number
  /** The step that the holder has on its disk. */
  copied = -1
  /** The attempt that this process started, and the token of its run; 0 for none. */
  attempt = 0
  run = 0
  /** Tick before which the task is not started again. */
  rest = 0
  /** True for a task loaded at start-up, until peers confirm that none of them has taken it over. */
  isResumed = false
  /** True while peers are being asked for their versions. */
  isAsking = false
  /** Callers that wait until the task is accepted or cancelled. */
  callers: readonly Done<TaskView>[] = []

  constructor(task: Task, input: string | null, tick: number) {
    this.task = task
    this.input = input
    this.since = this.changed = tick
  }
}

/** Returns whether the holder has acknowledged the current step, or there is no holder. */
export const isCopied = ({ copied, task }: TaskEntry): boolean => task.holder === null || copied === task.step

/** Returns whether the current step is on as many disks as it should be. */
export const isPlaced = (entry: TaskEntry, self: NodeId): boolean =>
  entry.disk === entry.task.step && (entry.task.owner !== self || isCopied(entry) || entry.task.sealed)

export function headOf(entry: TaskEntry, self: NodeId): TaskHead {
  const { epoch, holder, id, owner, sealed, seen, state, step } = entry.task
  const placed = isPlaced(entry, self)
  const settled = owner === self && placed && sealed
  return { id, epoch, owner, holder, step, state, sealed, seen, placed, settled }
}

/** Returns the task as a caller sees it: `working` until its result is sealed. */
export function viewOf(entry: TaskEntry, self: NodeId, answer: string | null, isOwnerGone: boolean): TaskView {
  const { others: _others, ...task } = entry.task
  const isHidden = isOver(task) && !task.sealed
  const hasSecond =
    task.owner === self ? task.holder !== null && isCopied(entry) : entry.disk === task.step && !isOwnerGone
  return {
    ...task,
    ...(isHidden ? { state: 'working', ended: null, step: task.step - 1 } : {}),
    copies: hasSecond ? 2 : 1,
    answer: isHidden ? null : answer,
  }
}

/** Limit of open tasks, copies included: their questions are in memory. */
const OPEN_MAX = 4_000
/** Limit of open tasks that this node owns: further callers would wait too long. */
const OWN_OPEN_MAX = 2_000
/** Limit of the total length of open questions, UTF-16 units. */
const OPEN_UNITS_MAX = 32 * 1024 * 1024
/** Limit of finished tasks; the oldest are removed first. */
const OVER_MAX = 20_000
/** Retention time of an ended task. */
const KEPT_MS = DAY_MS

/** All tasks and copies of this node, by id. */
export class TaskIndex {
  readonly #entries = new Map<string, TaskEntry>()
  /** Ids of finished tasks, in the order in which they finished. */
  readonly #over = new Set<string>()
  readonly #open = new Map<string, number>()
  #units = 0

  /** Reads tasks from the disk. Unreadable ones are left out. */
  load(found: readonly StoredTask[]): readonly TaskEntry[] {
    const read = found.flatMap(({ input, meta }) => {
      const { data: task } = Task.safeParse(readJson(meta))
      if (!task) return []
      return [Object.assign(new TaskEntry(task, input, 0), { disk: task.step, copied: task.sealed ? task.step : -1 })]
    })
    for (const entry of read.sort((a, b) => (a.task.ended ?? 0) - (b.task.ended ?? 0))) this.put(entry)
    return read
  }

  get(id: string): TaskEntry | undefined {
    return this.#entries.get(id)
  }
  get size(): number {
    return this.#entries.size
  }
  get open(): number {
    return this.#open.size
  }

  /** Returns whether there is room for another question. `own`: open tasks of this node; null for a copy. */
  hasRoom(units: number, own: number | null): boolean {
    return this.#units + units <= OPEN_UNITS_MAX && (own === null ? this.#open.size < OPEN_MAX : own < OWN_OPEN_MAX)
  }

  /** Adds a task, or updates the counts after it changed. */
  put(entry: TaskEntry): void {
    const { id } = entry.task
    this.#entries.set(id, entry)
    this.#units -= this.#open.get(id) ?? 0
    if (isOver(entry.task)) {
      this.#open.delete(id)
      this.#over.add(id)
    } else {
      this.#over.delete(id)
      this.#open.set(id, entry.input?.length ?? 0)
      this.#units += entry.input?.length ?? 0
    }
  }

  remove(id: string): void {
    this.#entries.delete(id)
    this.#over.delete(id)
    this.#units -= this.#open.get(id) ?? 0
    this.#open.delete(id)
  }

  /** Removes finished tasks that are too old or too many, and returns their ids. */
  expire(now: number): readonly string[] {
    const ids: string[] = []
    for (const id of this.#over) {
      const ended = this.#entries.get(id)?.task.ended ?? 0
      if (this.#over.size - ids.length > OVER_MAX || now - ended >= KEPT_MS) ids.push(id)
      // A task that a wrong clock dated in the future must not keep those after it.
      else if (ended <= now) break
    }
    for (const id of ids) this.remove(id)
    return ids
  }

  /** Lists tasks for which `isShown` holds, newest first, from `before` on. */
  list(
    isShown: (entry: TaskEntry) => boolean,
    before: readonly [number, string] | null,
    limit: number,
  ): readonly TaskEntry[] {
    return [...this.#entries.values()]
      .filter((entry) => isShown(entry) && (before === null || isLater(before, [entry.task.at, entry.task.id])))
      .sort((a, b) => (isLater([a.task.at, a.task.id], [b.task.at, b.task.id]) ? -1 : 1))
      .slice(0, limit)
  }
}

const isLater = ([at, id]: readonly [number, string], [otherAt, otherId]: readonly [number, string]): boolean =>
  at === otherAt ? id > otherId : at > otherAt

/** Returns the winning version of each task, newest first. */
export function mergeViews(views: readonly TaskView[], limit: number): readonly TaskView[] {
  const byId = new Map<string, TaskView>()
  for (const view of views) {
    const known = byId.get(view.id)
    if (!known || beats(view, known)) byId.set(view.id, view)
  }
  return [...byId.values()].sort((a, b) => (isLater([a.at, a.id], [b.at, b.id]) ? -1 : 1)).slice(0, limit)
}
