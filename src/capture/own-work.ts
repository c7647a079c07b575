import { type Move, readCommitsById, readTimes } from '../repository/index.ts'
import { hasUpgraded } from '../repository/packages/index.ts'
import { isSource } from './file-kinds.ts'

/* Most agents send no event for an edit, so Git and the times of files tell what a session did before a failure. */

/** The time in which own edits count, milliseconds since 1970. */
interface OwnWork {
  readonly from: number
  readonly to: number
  readonly moves: readonly Move[]
  /** The uncommitted files. */
  readonly edits: readonly string[]
  /** False if only uncommitted edits count. */
  readonly hasCommits: boolean
}

/** Returns whether source code was edited here in that time, and no package got another version. */
export async function followsOwnEdits(root: string, cwd: string, work: OwnWork): Promise<boolean> {
  const { edits, from, hasCommits, to } = work
  const moves = work.moves.filter(({ at, before }) => at >= from && before !== undefined)
  const own = moves.flatMap(({ commit, what }) => (hasCommits && /^commit(?: \(amend\))?:/.test(what) ? commit : []))
  const committed = (await readCommitsById(root, own)).flatMap(({ files }) => files.map(({ path }) => path))
  const isRecent = (at: number): boolean => at > from && at <= to
  const sources = await readTimes(root, [...edits, ...committed].filter(isSource))
  return sources.some(({ at }) => isRecent(at)) && !(await hasUpgraded(cwd, moves[0]?.before ?? 'HEAD', isRecent))
}
