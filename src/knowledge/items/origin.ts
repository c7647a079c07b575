import type { Fix } from '../../answer/schemas/index.ts'
import { shortHash } from '../../common/index.ts'
import type { Item, Solution } from '../index.ts'
import type { InProject } from '../trust/index.ts'

/* Relates a fix to the project of its asker. */

/** The asker's folder, and how it relates to a fix. */
export interface AskerPlace {
  readonly folder: string
  /** Whether the fix comes from the asker's project; undefined if the fix names none. */
  readonly isHome: boolean | undefined
}

/** Checks fixes against the files of a folder on this machine; `src/repository/origin` implements it. */
export interface FolderCheck {
  /** Returns a fix's solution as written for the folder, and what the fix relies on and the folder lacks. */
  fit(item: Item, place: AskerPlace): { readonly solution: Solution | undefined; readonly lacks: readonly string[] }
  /** Returns the existing files that commands would overwrite. */
  overwritten(commands: readonly { readonly run: string }[], folder: string): readonly string[]
}

/** The asker of a question. */
export interface Asker {
  readonly folder: string | undefined
  /** Keys of the asker's project. */
  readonly projects: readonly string[]
  /** Keys of the projects of which the asker has a clone. */
  readonly clones?: readonly string[] | undefined
  readonly check: FolderCheck | undefined
}

/** Returns whether an item comes from one of these projects; undefined if it names none. */
export function isHomeOf(
  item: Pick<Item, 'origin' | 'scope'> | undefined,
  projects: readonly string[],
): boolean | undefined {
  const project = item?.scope?.project ?? item?.origin?.project
  return project === undefined ? undefined : projects.includes(project)
}

/** Returns whether a code fix says what to do in the words of its author. */
const hasLesson = ({ provenance, solution }: Item): boolean =>
  solution?.cause !== undefined || provenance.source === 'agent'

/** Returns whether a code fix only names its files, so that its change must be read from a clone. */
export const needsClone = (item: Item): boolean =>
  item.origin?.files !== undefined && item.solution?.patch === undefined && !hasLesson(item)

/** Returns an item as written for an asker, and why it is not known there. */
export function placed(item: Item, asker: Asker): { item: Item; misfits: readonly string[] } {
  const { check, clones = [], folder, projects } = asker
  const { commit, folder: start, project } = item.origin ?? {}
  const isHome = isHomeOf(item, projects)
  // Any repository may be a clone of a project without a name.
  const isReadable = commit !== undefined && (project === undefined || clones.includes(project))
  // An asker who names no place may be in the project of the fix.
  if (needsClone(item) && !isHome && !isReadable && (folder !== undefined || projects.length > 0))
    return { item, misfits: [isHome === false ? 'another project' : 'maybe another project'] }
  if (!check || folder === undefined || !item.solution || item.kind !== 'fix') return { item, misfits: [] }
  // A lesson or a commit serves as an example in another project, whose files have other names.
  const isExample = isHome === false && (hasLesson(item) || isReadable)
  const { lacks, solution } = check.fit(isExample ? { ...item, origin: { folder: start } } : item, { folder, isHome })
  return { item: solution === item.solution ? item : { ...item, solution }, misfits: lacks }
}

/** Adds the existing files that a fix would overwrite. */
export function withOverwritten(fix: Fix, { check, folder }: Asker): Fix {
  const overwrites =
    (!fix.pitfall && folder !== undefined && check?.overwritten(fix.solution?.commands ?? [], folder)) || []
  return overwrites.length > 0 ? { ...fix, overwrites } : fix
}

/** Returns 10 bits that tell the projects apart in which one item was tried, and are too few to reveal a project. */
export const projectChecksum = (project: string, item: string): string => shortHash(`${project} ${item}`, 2)

/** Returns the project for which an item's outcomes are counted; undefined for an asker without one. */
export const inProject = (id: string, item: Item | undefined, projects: readonly string[]): InProject | undefined =>
  projects[0] === undefined
    ? undefined
    : { checksum: projectChecksum(projects[0], id), isHome: isHomeOf(item, projects) === true }
