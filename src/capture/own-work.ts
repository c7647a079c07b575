import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { orUndefined } from '../common/index.ts'
import { readText, relativePath } from '../common/files/index.ts'
import { lockedPackages, lockfileNames } from '../repository/packages/index.ts'
import { isSource, type Move, namesOf, readGit, withTimes } from './workspace.ts'

/* Most agents send no event for an edit, so Git and the times of files tell what a session did before a failure. */

/** The time in which own edits count, milliseconds since 1970. */
interface Work {
  readonly from: number
  readonly to: number
  readonly moves: readonly Move[]
  /** False if only uncommitted edits count. */
  readonly hasCommits: boolean
}

/** Returns whether source code was edited here in that time, and no package got another version. */
export async function followsOwnEdits(root: string, cwd: string, work: Work): Promise<boolean> {
  const { from, hasCommits, to } = work
  const moves = work.moves.filter(({ at, before }) => at >= from && before !== undefined)
  const commits = moves.flatMap(({ commit, what }) => (/^commit(?: \(amend\))?:/.test(what) ? commit : []))
  const [status, committed] = await Promise.all([
    readGit(root, 'status', '--porcelain', '-z', '--no-renames', '--untracked-files=all', '--ignore-submodules'),
    hasCommits && commits.length > 0 ? readGit(root, 'show', '-z', '--name-only', '--format=', ...commits) : '',
  ])
  const isRecent = ({ at }: { readonly at: number }): boolean => at > from && at <= to
  const names = [...namesOf(status).map((line) => line.slice('XY '.length)), ...namesOf(committed)]
  if (!(await withTimes(root, names.filter(isSource))).some(isRecent)) return false

  const lockfiles = [...new Set([root, cwd])].flatMap((one) => lockfileNames().map((name) => join(one, name)))
  const present = lockfiles.filter(existsSync).map((path) => relativePath(root, path))
  for (const { file } of (await withTimes(root, present)).filter(isRecent)) {
    const before = versionsIn(file, await readGit(root, 'cat-file', 'blob', `${moves[0]?.before ?? 'HEAD'}:${file}`))
    const after = versionsIn(file, readText(join(root, file)))
    if (after.entries().some(([name, [version]]) => before.has(name) && before.get(name)?.[0] !== version))
      return false
  }
  return true
}

const versionsIn = (file: string, text: string): ReadonlyMap<string, readonly string[]> =>
  orUndefined(() => lockedPackages(file, text).versions) ?? new Map()
