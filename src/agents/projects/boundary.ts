import { isDeepStrictEqual } from 'node:util'
import { projectSettingsOf, repositoryOf } from '../../common/files/index.ts'
import {
  Coalescer,
  firstChars,
  type ItemId,
  lastChars,
  narrowest,
  readJson,
  RecentMap,
  type Visibility,
} from '../../common/index.ts'
import type { Ask, NewItem, OutcomeInput, RequestMap, Shared } from '../../engine/index.ts'
import { redactDeep } from '../../safety/index.ts'
import { shapeOfItem } from '../../shape/index.ts'
import type { Projects } from './projects.ts'
import { withRepository } from './tracked.ts'

/* Decides what leaves this machine of what no person typed: only from a team project, and only its shape. */

/** Where something happened. */
export interface Place {
  /** The folder of the command, and then any others whose project file applies. */
  readonly folders: readonly string[]
  /** The caller's variables keep everything on this machine. */
  readonly isKept?: boolean | undefined
  /** A person has only asked something there, which need not mean that they work in it. */
  readonly isTyped?: boolean | undefined
}

/** A saved item. `waits`: it is private until its project is a team project. */
export type Saved = Shared & { readonly waits?: true }

/** A private item, and its shape that is shared later. */
interface Waiting {
  readonly project: string
  readonly id: ItemId
  readonly version: string
  readonly shape: NewItem
  /** The shape lacks a part of the advice, so the private item stays. */
  readonly isPartial: boolean
}

/** Beyond this number the oldest stay private. */
const WAITING_MAX = 1_000
/** Failures whose values an agent may repeat: projects, failures in each, and characters from both ends of each. */
const FAILURES = { projectsMax: 20, max: 5, endChars: 32 * 1024 } as const

interface BoundaryParts {
  readonly ask: Ask
  readonly projects: Pick<Projects, 'isTeam' | 'nameOf' | 'visit'>
  /** The text of the file with the items that wait. */
  readonly stored: string
  readonly write: (text: string) => void
  /** The setting `share.visibility`. */
  readonly visibility: Visibility
  /** Called when a shared item has replaced a private one. */
  readonly replaced: (id: ItemId, by: ItemId) => void
}

export class Boundary {
  readonly #parts: BoundaryParts
  #waiting: readonly Waiting[]
  readonly #failures = new RecentMap<string, readonly string[]>(FAILURES.projectsMax)
  readonly #releases = new Coalescer(() => this.#release())

  constructor(parts: BoundaryParts) {
    this.#parts = parts
    this.#waiting = (readJson(parts.stored) as { waiting?: Waiting[] } | undefined)?.waiting ?? []
  }

  /** Returns the project whose standing decides about a place; undefined if nothing of it may ever leave. */
  async projectOf({ folders, isKept, isTyped }: Place): Promise<string | undefined> {
    const [folder] = folders
    if (folder === undefined || isKept || projectSettingsOf(folders).keptBy !== undefined) return undefined
    return this.#parts.projects[isTyped ? 'nameOf' : 'visit'](folder)
  }

  /** Remembers a failed command with its output, in memory only. */
  failed(folder: string, output: string): void {
    const { endChars, max } = FAILURES
    const root = repositoryOf(folder)
    const ends =
      output.length > 2 * endChars ? `${firstChars(output, endChars)}\n${lastChars(output, endChars)}` : output
    // Copied, because a slice of a string keeps the whole log in memory.
    const all = new Set([...(this.#failures.get(root) ?? []), structuredClone({ ends }).ends])
    this.#failures.set(root, [...all].slice(-max))
  }

  /** Saves a captured fix, or what an agent wrote. */
  async save(item: NewItem, place: Place): Promise<Saved> {
    const { ask, projects } = this.#parts
    const project = await this.projectOf(place)
    const visibility = narrowest([
      item.visibility ?? this.#parts.visibility,
      projectSettingsOf(place.folders).visibility,
    ])
    const keep = (): Promise<Shared> => ask('share', { ...item, visibility: 'private' })
    const made =
      project !== undefined && visibility !== 'private' && (await this.#shapeOf({ ...item, visibility }, place))
    if (!made) return keep()
    if (projects.isTeam(project)) {
      if (made.isPartial) await keep()
      const shared = await ask('share', made.shape)
      return made.isPartial ? { ...shared, note: shared.note ?? PARTIAL } : shared
    }
    const kept = await keep()
    if (kept.kept || kept.visibility !== 'private') return kept
    const { version } = await ask('get', kept.id)
    this.#wait([...this.#waiting.filter(({ id }) => id !== kept.id), { project, id: kept.id, version, ...made }])
    return { ...kept, waits: true }
  }

  /** Returns undefined if nothing would be left of the item's error. */
  async #shapeOf(item: NewItem, place: Place): Promise<Pick<Waiting, 'isPartial' | 'shape'> | undefined> {
    const { error, fields } = await this.withoutValues(item, place, item.source === 'agent')
    if (item.error !== undefined && !error) return undefined
    const { error: _output, verify: _check, ...advice } = item
    const { verify: _shapedCheck, ...shapedAdvice } = fields
    const shape = redactDeep<NewItem>({
      ...fields,
      ...(error && { error: error.sample, content: { error: { ...error } } }),
    }).value
    return { shape, isPartial: !isDeepStrictEqual(advice, shapedAdvice) }
  }

  /** Returns the shape of some texts. `isByAgent`: their author may repeat the values of this project's last failures. */
  withoutValues<Texts extends object>(
    texts: Texts & { readonly error?: string | undefined },
    place: Place,
    isByAgent = true,
  ) {
    const root = repositoryOf(place.folders[0] ?? '')
    const failures = isByAgent ? [texts.error ?? '', ...(this.#failures.get(root) ?? [])] : []
    return withRepository(root, (repository) => shapeOfItem(texts, repository, failures))
  }

  /** Records an outcome that was observed, or that an agent reports. Outside a team project it counts only here. */
  async report(outcome: OutcomeInput, place: Place): Promise<RequestMap['outcome']['reply']> {
    const { ask } = this.#parts
    if (!(await this.isTeam(place))) return ask('outcome', { ...outcome, isPrivate: true })
    const { env, error, note } = outcome
    const { fields } = await this.withoutValues({ env, error, note }, place, (note ?? env) !== undefined)
    return ask('outcome', { ...outcome, ...fields, isAutomatic: true })
  }

  async isTeam(place: Place): Promise<boolean> {
    const project = await this.projectOf(place)
    return project !== undefined && this.#parts.projects.isTeam(project)
  }

  /** Returns how many items of a project wait. */
  waitingIn(project: string): number {
    return this.#waiting.filter((one) => one.project === project).length
  }

  /** Shares the items that waited in what is a team project by now. */
  release(): Promise<void> {
    return this.#releases.run()
  }

  async #release(): Promise<void> {
    const { ask, projects, replaced } = this.#parts
    for (const [project, all] of Map.groupBy(this.#waiting, (one) => one.project))
      for (const one of all) {
        if (!projects.isTeam(project)) break
        // An item that the user has edited, published or deleted is as they want it.
        const item = await ask('get', one.id).catch(unlessMissing)
        const shared = item?.version === one.version ? await ask('share', one.shape) : undefined
        if (shared && !shared.kept && shared.id !== one.id && !one.isPartial) {
          await ask('delete', { id: one.id, source: 'api' })
          replaced(one.id, shared.id)
        }
        this.#wait(this.#waiting.filter((other) => other !== one))
      }
  }

  #wait(waiting: readonly Waiting[]): void {
    this.#waiting = waiting.slice(-WAITING_MAX)
    this.#parts.write(JSON.stringify({ v: 1, waiting: this.#waiting }))
  }
}

const PARTIAL = 'values and source code were left out; the full text stays on this machine'

function unlessMissing(error: unknown): undefined {
  if ((error as { readonly code?: string }).code !== 'SWARM_NOT_FOUND') throw error
}
