import { isDeepStrictEqual } from 'node:util'
import type { NewItem, Shared } from '../../answer/schemas/index.ts'
import {
  Coalescer,
  firstChars,
  type ItemId,
  joinLines,
  lastChars,
  narrowest,
  readJson,
  RecentMap,
  shortHash,
  type Visibility,
} from '../../common/index.ts'
import type { Item } from '../../knowledge/index.ts'
import type { OutcomeInput } from '../../knowledge/requests/index.ts'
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

/** The fields of a captured fix that can be added or changed later. */
export interface Amendment {
  readonly solution?: Partial<Pick<NonNullable<Item['solution']>, 'action' | 'cause'>>
  readonly text?: string
  readonly origin?: NonNullable<Item['origin']>
  readonly tags?: string[]
}

/** A private item, and the shared shape that lacks a part of it. */
interface Pair {
  readonly id: ItemId
  readonly shared: ItemId
}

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
const PAIR_CHARS = 8
/** Saved items whose failure is remembered for an amendment. */
const SAVED_MAX = 50
/** Failures whose values an agent may repeat: projects, failures in each, and characters from both ends of each. */
const FAILURES = { projectsMax: 20, max: 5, endChars: 32 * 1024 } as const

/** The parts of a fix whose values an amendment may repeat. */
type Source = Pick<NewItem, 'commands' | 'error' | 'patch' | 'verify'>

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
  /** Called when a private item has got the patch of a repository. */
  readonly patched?: (id: ItemId, root: string) => void
}

export class Boundary {
  readonly #parts: BoundaryParts
  #waiting: readonly Waiting[]
  #pairs: readonly Pair[]
  readonly #saved = new RecentMap<ItemId, Source>(SAVED_MAX)
  readonly #failures = new RecentMap<string, readonly string[]>(FAILURES.projectsMax)
  readonly #releases = new Coalescer(() => this.#release())

  constructor(parts: BoundaryParts) {
    this.#parts = parts
    const stored = readJson(parts.stored) as { waiting?: Waiting[]; pairs?: Pair[] } | undefined
    this.#waiting = stored?.waiting ?? []
    this.#pairs = stored?.pairs ?? []
  }

  /** Returns the project whose standing decides about a place; undefined if nothing of it may ever leave. */
  async projectOf({ folders, isKept, isTyped }: Place): Promise<string | undefined> {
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

  /** Saves a captured fix, or what an agent wrote. */
  async save(item: NewItem, place: Place): Promise<Saved> {
    const saved = await this.#save(addGround(item, place.folders[0]), place)
    const { commands, error, patch, verify } = item
    this.#saved.set(saved.id, { commands, error: error && endsOf(error), patch, verify })
    return saved
  }

  async #save(item: NewItem, place: Place): Promise<Saved> {
    const { ask, patched, projects } = this.#parts
    const project = await this.projectOf(place)
    const visibility = narrowest([
      item.visibility ?? this.#parts.visibility,
      readProjectSettings(place.folders).visibility,
    ])
    const made =
      project !== undefined && visibility !== 'private' && (await this.#shapeOf({ ...item, visibility }, place))
    const keep = async (): Promise<Shared> => {
      const origin = item.origin && { ...item.origin, ...(made && { pair: made.shape.origin?.pair }) }
      const kept = await ask('share', { ...item, origin, visibility: 'private' })
      if (origin?.files && !kept.kept) patched?.(kept.id, findMainFolder(findRoot(place.folders[0] ?? '')))
      return kept
    }
    if (!made) return keep()
    if (projects.isTeam(project)) {
      const whole = made.isPartial ? await keep() : undefined
      const shared = await ask('share', made.shape)
      if (whole) this.#pair(whole.id, shared.id)
      return made.isPartial ? { ...shared, note: shared.note ?? PARTIAL } : shared
    }
    const kept = await keep()
    if (kept.kept || kept.visibility !== 'private') return kept
    const { version } = await ask('get', kept.id)
    this.#wait([...this.#waiting.filter(({ id }) => id !== kept.id), { project, id: kept.id, version, ...made }])
    return { ...kept, waits: true }
  }

  /**
   * Changes a captured fix: its private item gets the whole change, and its shared or waiting shape gets it without the
   * values of the failure. Outcomes keep counting. Returns false if the item is gone, or may not be changed from there.
   */
  async amend(id: ItemId, change: Amendment, place: Place): Promise<boolean> {
    const { ask } = this.#parts
    const pair = this.#pairs.find((one) => one.id === id || one.shared === id)
    const ids = pair ? [pair.id, pair.shared] : [id]
    const items = (await Promise.all(ids.map((one) => ask('get', one).catch(unlessMissing)))).flatMap((item) =>
      item && !item.newer ? item : [],
    )
    const whole = items.find(({ scope }) => scope?.visibility === 'private')
    const shared = (await this.isTeam(place)) ? items.find((item) => item !== whole) : undefined
    const failure = this.#saved.get(id) ?? (whole && { ...whole.solution, error: whole.error?.sample })
    const shaped = await this.#shapeOfChange(change, failure, place)
    const edit = ({ id, provenance: { agent, source }, version }: (typeof items)[number], patch: Amendment) =>
      ask('edit', { id, patch: { ...patch }, expected: version, source, agent, isSameSolution: true })
    // The shape comes first, so a private item that has the change shows that nothing is left to do.
    if (shared) await edit(shared, shaped)
    if (whole) {
      const { version } = await edit(whole, change)
      const { origin, solution, ...fields } = shaped
      const amended = (one: Waiting): Waiting => ({
        ...one,
        version,
        shape: {
          ...one.shape,
          ...solution,
          ...fields,
          ...(origin && { origin: { ...one.shape.origin, ...origin } }),
        },
        isPartial: one.isPartial || !isDeepStrictEqual(change, shaped),
      })
      const isAffected = (one: Waiting): boolean => one.id === whole.id && one.version === whole.version
      this.#wait(this.#waiting.map((one) => (isAffected(one) ? amended(one) : one)))
    }
    return (whole ?? shared) !== undefined
  }

  /** If the failure is forgotten, as after a restart, whatever looks like a value in the change is removed. */
  async #shapeOfChange(change: Amendment, source: Source | undefined, place: Place): Promise<Amendment> {
    const { origin, ...texts } = change
    const { solution, text } = texts
    const { commands, error = joinLines(solution?.cause, solution?.action, text), patch, verify } = source ?? {}
    // The files of a pushed commit are those of the repository, but its words may repeat a value.
    const words = { branch: origin?.commit?.branch, subject: origin?.commit?.subject }
    const { fields } = await this.withoutValues({ texts, words, commands, error, patch, verify }, place)
    const commit = origin?.commit && { ...origin.commit, ...fields.words }
    return redactDeep({ ...fields.texts, ...(origin && { origin: { ...origin, ...(commit && { commit }) } }) }).value
  }

  /** Returns undefined if nothing would be left of the item's error, or if a captured edit is not of this repository. */
  async #shapeOf(item: NewItem, place: Place): Promise<Pick<Waiting, 'isPartial' | 'shape'> | undefined> {
    if (item.patch !== undefined && item.source !== 'agent' && !item.origin?.files) return undefined
    const { error, fields } = await this.withoutValues(item, place, item.source === 'agent')
    if (item.error !== undefined && !error) return undefined
    const { error: _output, origin: _origin, verify: _check, ...advice } = item
    const { origin, verify: _shapedCheck, ...shapedAdvice } = fields
    const action = item.patch === undefined ? fields.action : fields.action?.replace(' as in the patch', '')
    // A project has hundreds of packages, and a shape may wait on disk. Only those that its error names count.
    const named = packagesNamed(joinLines(error?.message, error?.sample), '', item.installed ?? {})?.packages ?? {}
    const installed = Object.entries(item.installed ?? {}).filter(([name]) => Object.hasOwn(named, name))
    const shape = redactDeep<NewItem>({
      ...fields,
      ...(item.installed && { installed: Object.fromEntries(installed) }),
      action,
      origin: origin && {
        ...origin,
        pair: shortHash(JSON.stringify([origin.files, error?.sample, action]), PAIR_CHARS),
      },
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
    const root = findRoot(place.folders[0] ?? '')
    const failures = isByAgent ? [texts.error ?? '', ...(this.#failures.get(root) ?? [])] : []
    return searchRepository(root, (repository) => shapeOfItem(texts, repository, failures))
  }

  /** Records an outcome that was observed, or that an agent reports. Outside a team project it counts only here. */
  async report(given: OutcomeInput, place: Place): Promise<RequestMap['outcome']['reply']> {
    const { ask, projects } = this.#parts
    const [folder] = place.folders
    const outcome = { project: folder && (await projects.nameOf(folder)), ...given }
    if (!(await this.isTeam(place))) return ask('outcome', { ...outcome, isPrivate: true })
    const { env, error, note } = outcome
    const { fields } = await this.withoutValues({ env, error, note }, place, (note ?? env) !== undefined)
    return ask('outcome', { ...outcome, ...fields, isAutomatic: true })
  }

  /** Returns the private item that has the whole of a shared shape. */
  wholeOf(shared: ItemId): ItemId | undefined {
    return this.#pairs.find((one) => one.shared === shared)?.id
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
        if (shared && one.isPartial) this.#pair(one.id, shared.id)
        this.#wait(this.#waiting.filter((other) => other !== one))
      }
  }

  #pair(id: ItemId, shared: ItemId): void {
    if (id === shared) return
    this.#pairs = [...this.#pairs.filter((one) => one.id !== id), { id, shared }].slice(-WAITING_MAX)
    this.#wait(this.#waiting)
  }

  #wait(waiting: readonly Waiting[]): void {
    this.#waiting = waiting.slice(-WAITING_MAX)
    this.#parts.write(JSON.stringify({ v: 1, waiting: this.#waiting, pairs: this.#pairs }))
  }
}

const PARTIAL = 'values and source code were left out; the full text stays on this machine'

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
