import { basename } from 'node:path/posix'
import { DAY_MS } from '../common/index.ts'
import {
  type FileChange,
  findDescendant,
  findRoot,
  readChanges,
  readFileAt,
  readMessages,
} from '../repository/index.ts'
import { causeOf, LOCK } from './cause.ts'
import { errorFixedBy } from './commit-errors.ts'
import type { PastFix } from './transcripts.ts'

/* Fixes in the history of a project: commits that say which error they fix. */

const COMMITS_MAX = 5_000
/** Most commits whose diff is read. */
const FIXES_MAX = 200
/** A change that is undone sooner than this has probably not helped. */
const PROVEN_MS = 14 * DAY_MS

/** Files in which a wrong setting or version is fixed. */
const SETTINGS =
  /(?:^|\/)(?:[\w.-]*lock[\w.-]*|[\w.-]+\.(?:json|ya?ml|toml|ini|cfg|mod|sum|properties|gradle|xml)|\.\w+rc|Makefile|Dockerfile|Gemfile|requirements[\w.-]*\.txt)$/

const PROSE = /\.(?:md|rst|adoc)$/i

/** Returns the fixes in the repository that contains a folder; none outside a repository. */
export async function readGitFixes(cwd: string): Promise<readonly PastFix[]> {
  const root = findRoot(cwd)
  const messages = await readMessages(root, COMMITS_MAX)
  const reverted = new Set(messages.flatMap(({ body }) => body.match(/(?<=This reverts commit )\w+/g) ?? []))
  const named = messages.flatMap(({ at, body, id: hash, subject }) => {
    const output = errorFixedBy(subject, body)
    return output === undefined ? [] : [{ hash, at, output }]
  })
  const fixed = new Set<string>()
  const found: PastFix[] = []
  for (const { at, hash, output } of named.slice(0, FIXES_MAX)) {
    // The newest commit comes first. An earlier one for the same error did not fix it for good.
    const [line = ''] = output.split('\n', 1)
    if (fixed.has(line)) continue
    // Skips a commit that is too large, or whose files a partial clone lacks.
    const changes = await readChanges(root, hash)
    const settings = changes.filter(({ file }) => SETTINGS.test(file) && !LOCK.test(basename(file)))
    const isThere = settings.length > 0 && (await checkChanges(root, 'HEAD', settings)) === 'there'
    if (!isThere && reverted.has(hash)) continue
    if (
      !isThere &&
      (await checkChanges(root, await findDescendant(root, hash, at + PROVEN_MS), settings)) === 'undone'
    )
      continue
    fixed.add(line)
    const edits = changes.filter(({ file }) => !LOCK.test(basename(file)) && !PROSE.test(file))
    const cause = changes.some(({ file }) => SETTINGS.test(file)) && causeOf(edits, [], output)
    if (typeof cause === 'object') found.push({ failure: { cwd, command: '', output }, cause })
  }
  return found
}

/** Returns what has become of changes in a commit. `changed`: a version is another one, or a file has moved. */
async function checkChanges(
  root: string,
  commit: string,
  changes: readonly FileChange[],
): Promise<'changed' | 'there' | 'undone'> {
  const bare = (line: string): string => line.trim().replace(/,$/, '')
  let isChanged = false
  for (const { added, file, removed } of changes) {
    const text = await readFileAt(root, commit, file)
    const lines = new Set(text?.split('\n').map(bare))
    const has = (line: string): boolean => lines.has(bare(line))
    if (text !== undefined && (added.length > 0 ? added.every(has) : !removed.every(has))) continue
    const hasName = (line: string): boolean => text?.includes(bare(line).replace(/\d.*/, '')) ?? true
    if (removed.length > 0 ? removed.every(has) : !added.every(hasName)) return 'undone'
    isChanged = true
  }
  return isChanged ? 'changed' : 'there'
}
