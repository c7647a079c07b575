import { firstChars, shortHash } from '../../common/index.ts'
import { inbound } from '../../privacy/safety/index.ts'
import { listEdits, readCommitsAfter, readMoves, readTimes } from '../../repository/index.ts'
import { formatOf } from '../../repository/packages/index.ts'
import { isSource } from '../index.ts'
import { KEY_CHARS } from './facts.ts'
import type { Run } from './runs.ts'
import type { PulledCommit, Work } from './suspects.ts'

/* Says what has happened to a project's files since a success. */

const SUBJECT_CHARS = 72

/** Returns the work since a run. `at` is missing for a run on another machine, after which every uncommitted edit counts. */
export async function readWorkSince(
  root: string,
  { at = 0, commit }: Partial<Run>,
  head: string | undefined,
): Promise<Work & { readonly edited: readonly string[] }> {
  const [uncommitted, commits] = await Promise.all([
    listEdits(root),
    commit === undefined || commit === head ? [] : readCommitsSince(root, commit),
  ])
  // A file that was only committed since then has not changed.
  const timed = await readTimes(root, [...new Set([...uncommitted, ...commits.flatMap((one) => one.files)])])
  const files = timed.flatMap((one) => (one.at > at ? one.file : []))
  const edited = files.filter((file) => isSource(file) || !isOfUpgrade(file))
  return { pulled: commits.filter(({ isOwn }) => !isOwn), edited, ...editsIn(files) }
}

/** Files that change with an upgrade, and documents. */
const OF_UPGRADE =
  /lock|(?:^|\/)(?:package\.json|pyproject\.toml|Cargo\.toml|go\.(?:mod|sum)|requirements[^/]*)$|\.md$/
const isOfUpgrade = (file: string): boolean => OF_UPGRADE.test(file) || Boolean(formatOf(file))

export function editsIn(files: readonly string[]): Omit<Work, 'pulled'> {
  return {
    sources: new Set(files.filter((file) => isSource(file))),
    hasOtherEdits: files.some((file) => !isOfUpgrade(file)),
  }
}

/** Returns the commits after the one whose id has this hash; none unless that is an ancestor. */
async function readCommitsSince(
  root: string,
  hash: string,
): Promise<readonly (PulledCommit & { readonly isOwn: boolean })[]> {
  const [commits, moves] = await Promise.all([
    readCommitsAfter(root, (id) => shortHash(id, KEY_CHARS) === hash),
    readMoves(root),
  ])
  const own = new Set(moves.flatMap(({ commit, what }) => (what.startsWith('commit') ? commit : [])))
  return commits.map(({ files, id, subject }) => {
    // Anyone may have written a subject.
    const { suspicious, value } = inbound(subject)
    const shown = suspicious.length > 0 ? '' : firstChars(value, SUBJECT_CHARS)
    return { id, subject: shown, files: files.map(({ path }) => path), isOwn: own.has(id) }
  })
}
