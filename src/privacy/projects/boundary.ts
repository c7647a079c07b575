import type { NewItem, Shared } from '../../answer/schemas/index.ts'
import {
  asSwarmError,
  Coalescer,
  firstChars,
  type ItemId,
  joinLines,
  lastChars,
  narrowest,
  proxiedPath,
  RecentMap,
  type Visibility,
} from '../../common/index.ts'
import type { Item } from '../../knowledge/index.ts'
import { withValues } from '../../knowledge/items/index.ts'
import type { OutcomeInput, OwnItem } from '../../knowledge/requests/index.ts'
import type { Ask, RequestMap } from '../../node/engine/index.ts'
import { findMainFolder, findRoot, readProjectSettings } from '../../repository/index.ts'
import { packagesNamed } from '../../resolve/index.ts'
import { redactDeep } from '../safety/index.ts'
import { shapeOfItem } from '../shape/index.ts'
import { addGround } from './origin.ts'
import type { Projects } from './projects.ts'
import { searchRepository } from './tracked.ts'

/* Decides what leaves this machine of what no person typed: only from a team project, and only its shape. */

/** Where something happened. */
export interface WorkPlace {
  /** The folder of the command, and then any others whose project file applies. */
  readonly folders: readonly string[]
  /** The caller's variables keep everything on this machine. */
  readonly isKept?: boolean | undefined
  /** A person has only asked something there, which need not mean that they work in it. */
  readonly isTyped?: boolean | undefined
}

export interface Saved extends Shared {
  /** It is private until its project is a team project. */
  readonly waits?: true
  /** The words that other nodes do not get. */
  readonly withheld?: readonly string[]
}

/** An item that has left this node by itself, and would not today. */
export interface Exposed {
  readonly id: ItemId
  readonly title: string
  readonly why: string
}

/** The fields of a captured fix that can be added or changed later. */
export interface Amendment {
  readonly solution?: Partial<Pick<NonNullable<Item['solution']>, 'action' | 'cause'>>
  readonly text?: string
  readonly origin?: NonNullable<Item['origin']>
  readonly tags?: string[]
}

/** Failures whose values an agent may repeat: projects, failures in each, and characters from both ends of each. */
const FAILURES = { projectsMax: 20, max: 5, endChars: 32 * 1024 } as const

interface BoundaryParts {
  readonly ask: Ask
  readonly projects: Pick<Projects, 'isTeam' | 'nameOf' | 'otherNamesOf' | 'visit'>
  readonly ownItems: () => readonly OwnItem[]
  /** The setting `share.visibility`. */
  readonly visibility: Visibility
  /** Called when an item has got the patch of a repository. */
  readonly patched?: (id: ItemId, root: string) => void
}

export class Boundary {
  readonly #parts: BoundaryParts
  readonly #failures = new RecentMap<string, readonly string[]>(FAILURES.projectsMax)
  readonly #releases = new Coalescer(() => this.#release())

  constructor(parts: BoundaryParts) {
    this.#parts = parts
  }

  /** Returns the project whose standing decides about a place; undefined if nothing of it may ever leave. */
  async projectOf({ folders, isKept, isTyped }: WorkPlace): Promise<string | undefined> {
    const [folder] = folders
    if (folder === undefined || isKept || readProjectSettings(folders).keptBy !== undefined) return undefined
    return this.#parts.projects[isTyped ? 'nameOf' : 'visit'](folder)
  }

  /** Remembers a failed command with its output, in memory only. */
  failed(folder: string, output: string): void {
    const root = findRoot(folder)
    const all = new Set([...(this.#failures.get(root) ?? []), endsOf(output)])
    this.#failures.set(root, [...all].slice(-FAILURES.max))
  }

  /** Saves a captured fix, or what an agent wrote: as its shape if it may ever leave, else whole and private. */
  async save(given: NewItem, place: WorkPlace): Promise<Saved> {
    const { ask, patched, projects } = this.#parts
    const project = await this.projectOf(place)
    const visibility = narrowest([
      given.visibility ?? this.#parts.visibility,
      readProjectSettings(place.folders).visibility,
    ])
    const whole = { ...addGround(given, place.folders[0]), visibility }
    const made = project !== undefined && visibility !== 'private' && (await this.#shapeOf(whole, place))
    const waits = made && !projects.isTeam(project)
    const saved = await ask(
      'share',
      made ? { ...made.shape, addition: { project, waits, whole } } : { ...whole, visibility: 'private' },
    )
    if (whole.origin?.files && !saved.kept) patched?.(saved.id, findMainFolder(findRoot(place.folders[0] ?? '')))
    return {
      ...saved,
      ...(waits && saved.visibility === 'private' && !saved.kept && { waits }),
      ...(made && made.withheld.length > 0 && { withheld: made.withheld }),
    }
  }

  /**
   * Changes a captured fix: the item gets the shape of the change, and its addition the rest. Outcomes keep counting.
   * Returns the words that other nodes do not get; undefined if the item is gone.
   */
  async amend(id: ItemId, change: Amendment, place: WorkPlace): Promise<Pick<Saved, 'withheld'> | undefined> {
    const { ask, ownItems } = this.#parts
    await ask('reshape', id)
    const item = await ask('get', id).catch(unlessMissing)
    if (!item || item.newer) return undefined
    const { agent, source } = item.provenance
    const edit = { id, expected: item.version, source, agent, isSameSolution: true }
    const isPrivate = item.scope?.visibility === 'private'
    if (isPrivate && !ownItems().some((one) => one.id === id))
      return ask('edit', { ...edit, patch: { ...change } }).then(() => ({}))
    const { shape, withheld } = await this.#shapeOfChange(change, withValues(item, await ask('values', id)), place)
    // A project that is kept by now sends nothing more, also about an item that other nodes still have.
    const mayChange = isPrivate || (await this.isTeam(place))
    await ask('edit', { ...edit, patch: mayChange ? { ...shape } : {}, whole: { ...change } })
    return { withheld }
  }

  async #shapeOfChange(change: Amendment, { error, solution }: Pick<Item, 'error' | 'solution'>, place: WorkPlace) {
    const { origin, ...texts } = change
    const { commands, patch, verify } = solution ?? {}
    // The files of a pushed commit are those of the repository, but its words may repeat a value.
    const words = { branch: origin?.commit?.branch, subject: origin?.commit?.subject }
    const { fields, withheld } = await this.withoutValues(
      { texts, words, commands, error: error?.sample, patch, verify },
      place,
    )
    const commit = origin?.commit && { ...origin.commit, ...fields.words }
    const shape = redactDeep({
      ...fields.texts,
      ...(origin && { origin: { ...origin, ...(commit && { commit }) } }),
    }).value
    // The steps of the fix have values too, but the author of this change can reword only its own.
    const said = JSON.stringify(texts)
    return { shape, withheld: withheld.filter((word) => said.includes(word)) }
  }

  /** Returns undefined if a captured edit is not of this repository. */
  async #shapeOf(item: NewItem, place: WorkPlace) {
    if (item.patch !== undefined && item.source !== 'agent' && !item.origin?.files) return undefined
    const { error, fields, withheld } = await this.withoutValues(item, place, item.source === 'agent')
    const action = item.patch === undefined ? fields.action : fields.action?.replace(' as in the patch', '')
    // A project has hundreds of packages. Only those that the error names count.
    const named = packagesNamed(joinLines(error?.message, error?.sample), '', item.installed ?? {})?.packages ?? {}
    const installed = Object.entries(item.installed ?? {}).filter(([name]) => Object.hasOwn(named, name))
    const shape = redactDeep<NewItem>({
      ...fields,
      ...(item.installed && { installed: Object.fromEntries(installed) }),
      action,
      ...(error && { error: error.sample, content: { error: { ...error } } }),
    }).value
    return { shape, withheld }
  }

  /** Returns the shape of some texts. `isByAgent`: their author may repeat the values of this project's last failures. */
  withoutValues<Texts extends object>(
    texts: Texts & { readonly error?: string | undefined },
    place: WorkPlace,
    isByAgent = true,
  ) {
    const root = findRoot(place.folders[0] ?? '')
    const failures = isByAgent ? [texts.error ?? '', ...(this.#failures.get(root) ?? [])] : []
    return searchRepository(root, (repository) => shapeOfItem(texts, repository, failures))
  }

  /** Records an outcome that was observed, or that an agent reports. Outside a team project it counts only here. */
  async report(given: OutcomeInput, place: WorkPlace): Promise<RequestMap['outcome']['reply']> {
    const { ask, projects } = this.#parts
    const [folder] = place.folders
    const outcome = { project: folder && (await projects.nameOf(folder)), ...given }
    if (!(await this.isTeam(place))) return ask('outcome', { ...outcome, isPrivate: true })
    const { env, error, note } = outcome
    const { fields } = await this.withoutValues({ env, error, note }, place, (note ?? env) !== undefined)
    return ask('outcome', { ...outcome, ...fields, isAutomatic: true })
  }

  async isTeam(place: WorkPlace): Promise<boolean> {
    const project = await this.projectOf(place)
    return project !== undefined && this.#parts.projects.isTeam(project)
  }

  /** Returns this node's items of a project that wait or have left. */
  itemsOf(project: string): readonly OwnItem[] {
    const { ownItems, projects } = this.#parts
    const names = [project, ...(proxiedPath(project) ? [] : projects.otherNamesOf(project))]
    return ownItems().filter(
      (one) => one.project !== undefined && names.includes(one.project) && (one.waits ?? one.left),
    )
  }

  /** Returns the items that have left by themselves, and would stay here today. */
  async listExposed(): Promise<readonly Exposed[]> {
    const { ask, ownItems, projects } = this.#parts
    const exposed: Exposed[] = []
    for (const { id, isUnfiltered, left, project } of ownItems()) {
      const why =
        project !== undefined && !projects.isTeam(project)
          ? 'it is not from a team project'
          : isUnfiltered && 'it has output or values of the command'
      const item = left === 'automatically' && why && (await ask('get', id).catch(unlessMissing))
      if (item) exposed.push({ id, title: item.newer ? id : item.title, why })
    }
    return exposed
  }

  /** Erases an item from the other nodes. It stays here, and is shared again when its project is. */
  withdraw(id: ItemId, wait = false): Promise<RequestMap['erase']['reply']> {
    return this.#parts.ask('erase', { id, keepPrivate: true, waits: true, wait })
  }

  /** Shares the items that waited in what is a team project by now. */
  release(): Promise<void> {
    return this.#releases.run()
  }

  async #release(): Promise<void> {
    const { ask, ownItems, projects } = this.#parts
    const waiting = ownItems().filter(({ waits }) => waits)
    for (const [project, all] of Map.groupBy(waiting, (one) => one.project))
      for (const { id, waits: visibility = 'swarm' } of all) {
        if (project === undefined || !projects.isTeam(project)) break
        await ask('reshape', id)
        // One item that cannot be shared, such as one for a project without a remote, must not hold up the others.
        await ask('widen', { id, visibility, project, isAutomatic: true }).catch((error: unknown) => {
          if (!['SWARM_BAD_INPUT', 'SWARM_NOT_FOUND'].includes(asSwarmError(error).code)) throw error
        })
      }
  }
}

/** Returns both ends of an output. They are copied, because a slice of a string keeps the whole log in memory. */
function endsOf(output: string): string {
  const { endChars } = FAILURES
  const isLong = output.length > 2 * endChars
  return structuredClone({
    ends: isLong ? `${firstChars(output, endChars)}\n${lastChars(output, endChars)}` : output,
  }).ends
}

function unlessMissing(error: unknown): undefined {
  if ((error as { readonly code?: string }).code !== 'SWARM_NOT_FOUND') throw error
}
