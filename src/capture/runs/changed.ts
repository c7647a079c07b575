import { join } from 'node:path'
import { findRoot } from '../../repository/index.ts'
import { compareWithDefaultBranch, inspectPackages, readPackageNotes } from '../../repository/packages/index.ts'
import { type Clues, type Failed, readClues } from './clues.ts'
import { factsOfPackages } from './facts.ts'
import {
  type Difference,
  differencesBetween,
  differenceText,
  ONLY_MAJOR,
  type Suspect,
  suspectsOf,
  type Work,
} from './suspects.ts'
import type { PackageUpgrade } from './upgrades.ts'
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
  /** The major versions among several upgrades without a link. None of them is the likeliest cause. */
  readonly unlinked?: readonly PackageUpgrade[]
  readonly upgrade?: PackageUpgrade & {
    readonly notes: readonly string[]
    readonly needed: readonly { id: string; text: string }[]
  }
}

/** Upgrades without a link that are named. Of more, none is. */
const UNLINKED_MAX = 10

/** Returns the folder whose packages a failure has used. */
export const findFailedFolder = (cwd: string, clues: Clues | undefined): string =>
  clues?.member ? join(findRoot(cwd), clues.member) : cwd

const isLinked = ({ why }: Suspect): boolean => why !== ONLY_MAJOR

export function findSuspects(cwd: string, { differences, work }: Baseline, clues: Clues): readonly Suspect[] {
  const all = suspectsOf(differences, clues, work, inspectPackages(findFailedFolder(cwd, clues)))
  return all.length > UNLINKED_MAX ? all.filter(isLinked) : all
}

const asUpgrade = ({ from, kind, name, to }: Difference): readonly PackageUpgrade[] =>
  kind === 'package' && from !== undefined && to !== undefined ? [{ name, from, to }] : []

export async function describeChanges(baseline: Baseline, failed: Failed, clues: Clues): Promise<ChangedSince> {
  const folder = findFailedFolder(failed.cwd, clues)
  const packages = inspectPackages(folder)
  const suspects = suspectsOf(baseline.differences, clues, baseline.work, packages)
  if (suspects.length === 0) return {}
  const majors = suspects.filter((one) => !isLinked(one)).flatMap(asUpgrade)
  const all = baseline.differences.flatMap(asUpgrade)
  const direct = all.filter(({ name }) => packages.isDirect(name))
  const unlinked = (direct.length > 0 ? direct : all).filter(
    ({ name }) => !suspects.some((one) => isLinked(one) && one.name === name),
  )
  const readNotes = async (one: PackageUpgrade | undefined) =>
    one ? readPackageNotes(folder, one, { ...failed.problem, output: failed.output }) : []
  // The notes of the only major version may link it to the error.
  const isSeveral =
    majors.length > 1 || (majors.length === 1 && unlinked.length > 1 && (await readNotes(majors[0])).length === 0)
  const shown = suspects.filter((one) => !isSeveral || isLinked(one) || one.kind !== 'package')
  const [first] = shown
  const [upgrade] = first ? asUpgrade(first) : []
  const notes = await readNotes(upgrade)
  const isDoubtful = !first || (upgrade ? !isLinked(first) && notes.length === 0 : baseline.work.sources.size > 0)
  const list =
    unlinked.length > UNLINKED_MAX
      ? ''
      : `: ${unlinked.map((one) => differenceText({ ...one, kind: 'package' })).join(', ')}`
  return {
    since: baseline.since,
    ...(isDoubtful && { isDoubtful }),
    differences: [
      ...shown.map((one) => `${differenceText(one)} (${one.why})`),
      ...(isSeveral ? [`${unlinked.length} upgrades without a link to the error${list}`] : []),
    ],
    ...(upgrade
      ? { upgrade: { ...upgrade, notes, needed: [] } }
      : isSeveral && { unlinked: majors.slice(0, UNLINKED_MAX) }),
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
