import { join } from 'node:path'
import { counted } from '../../common/index.ts'
import { findRoot } from '../../repository/index.ts'
import {
  compareWithDefaultBranch,
  inspectPackages,
  type PackageLinks,
  readPackageNotes,
} from '../../repository/packages/index.ts'
import { type Clues, type Failed, readClues } from './clues.ts'
import { factsOfPackages } from './facts.ts'
import type { PackageUpgrade } from './runs.ts'
import {
  type Difference,
  differencesBetween,
  differenceText,
  type Suspect,
  suspectsOf,
  type Work,
} from './suspects.ts'
import { editsIn } from './work.ts'

/* Says what has changed before a failure, in the fields of an answer. */

/** What differs from a state in which a command presumably passed. */
export interface Baseline {
  /** That state in words, to follow "since". */
  readonly since: string
  readonly differences: readonly Difference[]
  readonly work: Work
}

export interface ChangedSince {
  /** Missing if no change has a link to the error. */
  readonly since?: string
  readonly differences?: readonly string[]
  readonly upgrade?: PackageUpgrade & {
    readonly notes: readonly string[]
    readonly needed: readonly { id: string; text: string }[]
  }
}

/** Changes without a link that are named. */
const UNLINKED_MAX = 3

/** Returns the folder whose packages a failure has used. */
const findFailedFolder = (cwd: string, { member }: Clues): string => (member ? join(findRoot(cwd), member) : cwd)

export const findSuspects = (cwd: string, { differences, work }: Baseline, clues: Clues): readonly Suspect[] =>
  suspectsOf(differences, clues, work, inspectPackages(findFailedFolder(cwd, clues)))

/** Returns the upgrade among some suspects, if it is the first of them. */
export function upgradeIn([first]: readonly Suspect[]): PackageUpgrade | undefined {
  const { from, kind, name = '', to } = first ?? {}
  return kind === 'package' && from !== undefined && to !== undefined ? { name, from, to } : undefined
}

/** `mayGuess`: changes without a link are named too. */
export async function describeChanges(
  baseline: Baseline,
  failed: Failed,
  clues: Clues,
  mayGuess = false,
): Promise<ChangedSince> {
  const folder = findFailedFolder(failed.cwd, clues)
  const packages = inspectPackages(folder)
  const suspects = suspectsOf(baseline.differences, clues, baseline.work, packages)
  if (suspects.length === 0) return mayGuess ? unlinked(baseline, packages) : {}
  const upgrade = upgradeIn(suspects)
  const notes = upgrade ? await readPackageNotes(folder, upgrade, { ...failed.problem, output: failed.output }) : []
  return {
    since: baseline.since,
    differences: suspects.map((one) => `${differenceText(one)} (${one.why})`),
    ...(upgrade && { upgrade: { ...upgrade, notes, needed: [] } }),
  }
}

/** Compares a project's lockfiles with those of its default branch. It needs no node. */
export async function describeBranchChanges(failed: Failed): Promise<ChangedSince> {
  const clues = await readClues(failed)
  const found = await compareWithDefaultBranch(findFailedFolder(failed.cwd, clues))
  if (!found) return {}
  const differences = differencesBetween(factsOfPackages(found.before), factsOfPackages(found.after))
  const work = { pulled: [], ...editsIn(found.changed) }
  return describeChanges({ since: found.branch, differences, work }, failed, clues)
}

/** Any two shells differ in some variable, so variables are left out. */
function unlinked({ differences, work: { pulled } }: Baseline, { isDirect }: PackageLinks): ChangedSince {
  const all = differences.filter(({ kind, to }) => kind !== 'variable' && (kind !== 'package' || to !== undefined))
  const direct = all.filter(({ kind, name }) => kind !== 'package' || isDirect(name))
  const named = (direct.length > 0 ? direct : all).slice(0, UNLINKED_MAX).map(differenceText)
  const parts = [
    ...named,
    ...(all.length > named.length ? [`${all.length - named.length} more`] : []),
    ...(pulled.length > 0 ? [counted(pulled.length, 'pulled commit')] : []),
  ]
  return parts.length === 0 ? {} : { differences: [`Changed too, with no link to the error: ${parts.join(', ')}`] }
}
