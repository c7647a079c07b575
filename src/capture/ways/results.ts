import { type ItemId, shortHash } from '../../common/index.ts'
import type { Table } from '../../node/storage/index.ts'
import { holdsEverywhere, keyOf, type Way } from './difference.ts'

/** Results of a failing form that count, and the sessions and errors that are kept for one way. */
const KEPT_MAX = 20

/** What this machine has seen of a way, which may be a colleague's. */
export interface WayResult {
  /** The main folder of its project; empty for a way of this machine. */
  readonly root: string
  /** Set if it was found here. */
  readonly way?: Way
  readonly item?: ItemId
  /** Hashes of the sessions that found it, and of the errors that it ended. */
  readonly sessions: readonly string[]
  readonly errors: readonly string[]
  /** The last results of its failing form; true for a success. */
  readonly results: readonly boolean[]
  readonly isGone: boolean
}

/** A way was found, its failing form has run, or its working form no longer exists. */
export type WayEvent =
  | { readonly way: Way; readonly item: ItemId; readonly session: string; readonly error: string }
  | { readonly hasPassed: boolean }
  | { readonly isGone: true }

/** The part of the log of commands that says how each way has fared on this machine. */
export class WayResults {
  readonly #table: Table<WayResult>

  constructor(table: Table<WayResult>) {
    this.#table = table
  }

  /** Returns those of a project and of this machine. */
  all(root: string): readonly WayResult[] {
    return this.#table.all().filter((one) => one.root === (one.way && holdsEverywhere(one.way) ? '' : root))
  }

  of(root: string, way: Way): WayResult {
    return this.#read(holdsEverywhere(way) ? '' : root, keyOf(way))
  }

  add(root: string, way: Way, event: WayEvent): void {
    this.addByKey(holdsEverywhere(way) ? '' : root, keyOf(way), event)
  }

  addByKey(root: string, key: string, event: WayEvent): void {
    this.#table.put(rowKey(root, key), afterEvent(this.#read(root, key), event))
  }

  #read(root: string, key: string): WayResult {
    return this.#table.of(rowKey(root, key))[0] ?? { root, sessions: [], errors: [], results: [], isGone: false }
  }
}

/** Hashed, because an erasure reads only the values of a table. */
const rowKey = (root: string, key: string): string => shortHash(`${root}\n${key}`, 20)

const withOne = (all: readonly string[], one: string): readonly string[] =>
  [...new Set([...all, one])].slice(-KEPT_MAX)

function afterEvent(before: WayResult, event: WayEvent): WayResult {
  if ('hasPassed' in event) return { ...before, results: [...before.results, event.hasPassed].slice(-KEPT_MAX) }
  if ('isGone' in event) return { ...before, isGone: true }
  const [sessions, errors] = [withOne(before.sessions, event.session), withOne(before.errors, event.error)]
  return { ...before, way: before.way ?? event.way, item: event.item, isGone: false, sessions, errors }
}
