import { basename } from 'node:path/posix'
import { findRoot, readTimes } from '../../repository/index.ts'
import { byVersion, inspectPackages, readPackages } from '../../repository/packages/index.ts'
import { findFailedFolder } from './changed.ts'
import { type Clues, isOutside, names } from './clues.ts'
import { comparableFacts } from './facts.ts'
import type { Run, Upgraded } from './runs.ts'
import { differencesBetween, rankCloseLink } from './suspects.ts'
import { type UpgradeCandidate, type Changes, mostImportant, soleOf } from './upgrades.ts'
import { readWorkSince } from './work.ts'

/* Decides at a repair which of the upgrades before a failure has caused it. Without evidence for exactly one, none has. */

/** Edited files that are kept with a failure, and repaired files that are read. */
const FILES_MAX = 100

/** Returns what a later repair needs to know about the package changes before a failure. */
export async function readUpgraded(
  cwd: string,
  changes: Changes,
  passed: Run,
  failed: Run,
  clues: Clues,
): Promise<Upgraded> {
  const folder = findFailedFolder(cwd, clues)
  const [installed, links] = [readPackages(folder), inspectPackages(folder)]
  const candidates = mostImportant(changes, (name) => !links.isDirect(name)).map(([name, [from, to]]) => {
    const rank = rankCloseLink({ kind: 'package', name, from, to }, clues, links)
    return { name, from, to, rank, isDirect: links.isDirect(name), language: installed.get(name)?.language }
  })
  const { edited } = await readWorkSince(findRoot(cwd), passed, failed.commit)
  const { at, commit } = failed
  return { at, commit, candidates, edited: edited.slice(0, FILES_MAX), isOutside: isOutside(clues) }
}

/** Reads a repair. Returns a function that names its culprit; the patch of the fix may decide among several. */
export async function readRepair(
  cwd: string,
  upgraded: Upgraded,
  failed: Run,
  passed: Run,
): Promise<(patch?: string) => UpgradeCandidate | undefined> {
  const [root, links] = [findRoot(cwd), inspectPackages(findFailedFolder(cwd, failed.clues))]
  const { edited } = await readWorkSince(root, upgraded, passed.commit)
  // Git does not list an edit that was taken back.
  const timed = await readTimes(root, [...upgraded.edited, ...edited])
  const [before, after] = comparableFacts(failed.facts, passed.facts, failed.clues?.member)
  const moved = differencesBetween(before, after).filter(({ kind }) => kind !== 'file')
  // An indirect package moves with a direct one.
  const direct = moved.filter(({ kind, name }) => kind !== 'package' || links.isDirect(name))
  const only = timed.some(({ at }) => at > failed.at) ? undefined : soleOf(direct.length > 0 ? direct : moved)
  const candidates = upgraded.candidates.filter(({ name, to }) => before[`package ${name}`] === to)
  const putBack = candidates.find(
    ({ from, name, to }) => name === only?.name && only.to && byVersion(only.to, to) * byVersion(from, to) > 0,
  )
  if (putBack || upgraded.isOutside) return () => putBack

  const imported = candidates.flatMap((one) => {
    // A file that was edited before the failure may have had a mistake of its own.
    const files = edited.slice(0, FILES_MAX).filter((file) => one.rank === 0 || !upgraded.edited.includes(file))
    const words = links.findImporter(one.name, files)?.names
    return words || files.some((file) => configures(file, one.name)) ? [{ ...one, words }] : []
  })
  const closest = Math.min(...imported.map(({ rank = Infinity }) => rank))
  return (patch = '') => {
    const lines =
      patch
        .match(/^[+-](?![+-]{2} ).*/gm)
        ?.map((line) => line.slice(1))
        .join('\n') ?? ''
    const used = new Set(lines.match(/[\w$]+/g))
    return (
      soleOf(imported) ??
      soleOf(imported.filter(({ rank }) => rank === closest)) ??
      soleOf(imported.filter(({ name, words }) => names(lines, name, false) || words?.some((word) => used.has(word))))
    )
  }
}

/** Returns whether a file is named after a package, as `eslint.config.js`, `.eslintrc` and `pytest.ini` are. */
const configures = (file: string, name: string): boolean =>
  new RegExp(String.raw`^\.?${RegExp.escape(name)}(?:rc\b|\.config\.|\.(?:ini|json|toml|ya?ml)$)`).test(
    basename(file),
  )
