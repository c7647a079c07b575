import { badInput, projectName, reach, sha256, type Visibility } from '../../common/index.ts'
import type { Item } from '../index.ts'

export interface SharingSettings {
  /** Default visibility of new items. */
  readonly visibility: Visibility
  /** A secret shared by the members, so that outsiders cannot derive a project's key from its name. */
  readonly projectSalt: string
  /** Salts of this node's earlier swarms, so that project items written there still match their project. */
  readonly formerSalts?: readonly string[]
  /** Returns the other names whose items are offered in a project. The node sets it once it has read its projects. */
  otherNames?: (project: string) => readonly string[]
}

export const SWARM_WIDE: SharingSettings = { visibility: 'swarm', projectSalt: '' }

interface RequestedScope {
  readonly visibility?: Visibility | undefined
  /** The URL of the project's git remote. */
  readonly project?: string | undefined
  /** Keys of the project, in questions from other nodes. */
  readonly projects?: readonly string[] | undefined
}

/** Decides who may see an item. */
export class Scopes {
  readonly #sharing: SharingSettings

  constructor(sharing: SharingSettings) {
    this.#sharing = sharing
  }

  /** The visibility of a new item that names none. */
  get visibility(): SharingSettings['visibility'] {
    return this.#sharing.visibility
  }

  /**
   * Returns the scope of a new item; undefined for a swarm-wide one. Throws SWARM_BAD_INPUT for a project item without
   * a project.
   */
  of({ project, visibility = this.#sharing.visibility }: RequestedScope): Item['scope'] {
    if (visibility === 'swarm') return undefined
    if (visibility === 'private') return { visibility }
    const [key] = this.keys(project)
    if (key !== undefined) return { visibility, project: key }
    throw badInput(
      project === undefined ? 'no project is given' : 'the project has no address that other clones share',
      'Run it in a clone with a git remote (API: send its URL as `project`), or choose another visibility.',
    )
  }

  /** Returns the audience of a question. */
  audience({
    forOthers = false,
    project,
    projects = this.keys(project),
  }: Pick<RequestedScope, 'project' | 'projects'> & { readonly forOthers?: boolean | undefined }): Audience {
    return { projects, others: forOthers }
  }

  /**
   * Returns a project's keys, the current one first; empty without a project. All clones on all members get the same
   * key.
   */
  keys(project: string | undefined): readonly string[] {
    const name = project === undefined ? undefined : projectName(project)
    const names = name === undefined ? [] : [name, ...(this.#sharing.otherNames?.(name) ?? [])]
    return names.flatMap((one) => this.#salted('mcp-swarm project 1', one)).map((hash) => `p_${hash}`)
  }

  /** Returns the stored keys of an imported section, the current one first. The salt hides its repository and path. */
  sectionKeys(key: string): readonly string[] {
    return this.#salted('mcp-swarm section 1', key).map((hash) => hash.slice(0, 16))
  }

  #salted(purpose: string, text: string): readonly string[] {
    const { formerSalts = [], projectSalt } = this.#sharing
    return [projectSalt, ...formerSalts].map((salt) => sha256(JSON.stringify([purpose, salt, text])).slice(0, 32))
  }
}

/** The readers of an answer. */
export interface Audience {
  /** Keys of their project. */
  readonly projects: readonly string[]
  /** True if the answer may be stored on other nodes. */
  readonly others: boolean
}

/** isOffered says whether an audience may see an item. A retired one is left to those who name another project. */
export function isOffered(
  { origin, scope }: Pick<Item, 'origin' | 'scope'>,
  { others, projects }: Audience,
): boolean {
  if (
    origin?.retired !== undefined &&
    (projects.length === 0 || projects.includes(scope?.project ?? origin.project ?? ''))
  )
    return false
  return scope?.visibility === 'private'
    ? !others
    : scope?.visibility !== 'project' || (scope.project !== undefined && projects.includes(scope.project))
}

/** visibilityOf returns `swarm` for an item without a scope, and for one that is missing or unreadable. */
export const visibilityOf = (item: Pick<Item, 'scope'> | undefined): Visibility => item?.scope?.visibility ?? 'swarm'

/** visibilityShown returns the `visibility` field of an answer, which is omitted for swarm-wide items. */
export function visibilityShown(item: Pick<Item, 'scope'>): { readonly visibility?: Exclude<Visibility, 'swarm'> } {
  const visibility = visibilityOf(item)
  return visibility === 'swarm' ? {} : { visibility }
}

/** isWider says whether more people see `next` than `now`. */
export const isWider = (next: Pick<Item, 'scope'>, now: Pick<Item, 'scope'>): boolean =>
  reach(visibilityOf(next)) > reach(visibilityOf(now))

/** hasSameScope says whether the same people see both. */
export const hasSameScope = (a: Pick<Item, 'scope'>, b: Pick<Item, 'scope'>): boolean =>
  visibilityOf(a) === visibilityOf(b) && a.scope?.project === b.scope?.project
