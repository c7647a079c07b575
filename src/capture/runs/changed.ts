import { join } from 'node:path'
import { findRoot } from '../../repository/index.ts'
import { compareWithDefaultBranch, inspectPackages, readPackageNotes } from '../../repository/packages/index.ts'
import { type Clues, type Failed, readClues } from './clues.ts'
import { factsOfPackages } from './facts.ts'
import type { PackageUpgrade } from './runs.ts'
import {
  type Difference,
  differencesBetween,
  differenceText,
  ONLY_MAJOR,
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
  /** The asker's own edits explain the failure as well, or nothing links the upgrade to it. */
  readonly isDoubtful?: true
  readonly upgrade?: PackageUpgrade & {
    readonly notes: readonly string[]
    readonly needed: readonly { id: string; text: string }[]
  }
}

/** Returns the folder whose packages a failure has used. */
const findFailedFolder = (cwd: string, { member }: Clues): string => (member ? join(findRoot(cwd), member) : cwd)

export const findSuspects = (cwd: string, { differences, work }: Baseline, clues: Clues): readonly Suspect[] =>
  suspectsOf(differences, clues, work, inspectPackages(findFailedFolder(cwd, clues)))

/** Returns the upgrade among some suspects, if it is the first of them. */
export function upgradeIn([first]: readonly Suspect[]): PackageUpgrade | undefined {
  const { from, kind, name = '', to } = first ?? {}
  return kind === 'package' && from !== undefined && to !== undefined ? { name, from, to } : undefined
}

export async function describeChanges(baseline: Baseline, failed: Failed, clues: Clues): Promise<ChangedSince> {
  const folder = findFailedFolder(failed.cwd, clues)
  const packages = inspectPackages(folder)
  const suspects = suspectsOf(baseline.differences, clues, baseline.work, packages)
  if (suspects.length === 0) return {}
  const upgrade = upgradeIn(suspects)
  const notes = upgrade ? await readPackageNotes(folder, upgrade, { ...failed.problem, output: failed.output }) : []
  const isDoubtful = upgrade ? suspects[0]?.why === ONLY_MAJOR && notes.length === 0 : baseline.work.sources.size > 0
  return {
    since: baseline.since,
    ...(isDoubtful && { isDoubtful }),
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
