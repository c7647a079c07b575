import { fields, isItemId, type ItemId, readJson } from '../../common/index.ts'
import type { Journal } from '../../common/files/index.ts'
import { keyOf, type Way } from './difference.ts'

/** Lines of the journal, for all projects of this user. */
export const WAY_LINES_MAX = 5_000
/** Results of a failing form that count. */
const RESULTS_MAX = 20

/** One line of the journal. `root` is the project's folder; it is empty for a way of this machine. */
type Entry = { readonly root: string; readonly key: string } & (
  | { readonly way: Way; readonly item: ItemId; readonly session: string; readonly error: string }
  | { readonly hasPassed: boolean }
  | { readonly isGone: true }
)

/** What this machine has seen of a way, which may be a colleague's. */
export interface Seen {
  way?: Way
  item?: ItemId
  /** Hashes of the sessions that found it, and of the errors that it ended. */
  readonly sessions: Set<string>
  readonly errors: Set<string>
  /** The last results of its failing form; true for a success. */
  results: readonly boolean[]
  isGone: boolean
}

/** The ways that were found on this machine, and how their forms have fared here. */
export class Sightings {
  readonly #journal: Journal
  readonly #byRoot = new Map<string, Map<string, Seen>>()

  constructor(journal: Journal) {
    this.#journal = journal
    for (const line of journal.lines) {
      const entry = fields(readJson(line))
      if (typeof entry['root'] === 'string' && typeof entry['key'] === 'string') this.#take(entry as Entry)
    }
  }

  /** Returns those of a project and of this machine. */
  all(root: string): readonly Seen[] {
    return [root, ''].flatMap((one) => [...(this.#byRoot.get(one)?.values() ?? [])])
  }

  of(root: string, way: Way): Seen {
    return this.#seen(way.isOfMachine ? '' : root, keyOf(way))
  }

  add(root: string, way: Way, what: { item: ItemId; session: string; error: string }): void {
    this.#append(root, way, { way, ...what })
  }

  ended(root: string, way: Way, hasPassed: boolean): void {
    this.#append(root, way, { hasPassed })
  }

  drop(root: string, way: Way): void {
    this.#append(root, way, { isGone: true })
  }

  #append(root: string, way: Way, what: object): void {
    const entry = { root: way.isOfMachine ? '' : root, key: keyOf(way), ...what } as Entry
    this.#take(entry)
    this.#journal.append(JSON.stringify(entry))
  }

  #seen(root: string, key: string): Seen {
    return this.#byRoot
      .getOrInsertComputed(root, () => new Map())
      .getOrInsertComputed(key, () => ({ sessions: new Set(), errors: new Set(), results: [], isGone: false }))
  }

  #take(entry: Entry): void {
    const seen = this.#seen(entry.root, entry.key)
    if ('hasPassed' in entry) seen.results = [...seen.results, entry.hasPassed].slice(-RESULTS_MAX)
    else if ('isGone' in entry) seen.isGone = true
    else if (isItemId(entry.item)) {
      Object.assign(seen, { way: seen.way ?? entry.way, item: entry.item, isGone: false })
      seen.sessions.add(entry.session)
      seen.errors.add(entry.error)
    }
  }
}
