import { basename } from 'node:path/posix'
import { DAY_MS } from '../common/index.ts'
import { runGit } from '../repository/index.ts'
import { causeOf, LOCK } from './cause.ts'
import { errorFixedBy } from './commit-errors.ts'
import type { PastFix } from './transcripts.ts'
import { changesIn, type FileChange } from './workspace.ts'

/* Fixes in the history of a project: commits that say which error they fix. */

const COMMITS_MAX = 5_000
/** Most commits whose diff is read. */
const FIXES_MAX = 200
/** A change that is undone sooner than this has probably not helped. */
const PROVEN_MS = 14 * DAY_MS
const GIT_MS_MAX = 30_000
const OUTPUT_BYTES_MAX = 64 * 1024 * 1024
const [END, FIELD] = ['\u0001', '\u0002']

/** Files in which a wrong setting or version is fixed. */
const SETTINGS =
  /(?:^|\/)(?:[\w.-]*lock[\w.-]*|[\w.-]+\.(?:json|ya?ml|toml|ini|cfg|mod|sum|properties|gradle|xml)|\.\w+rc|Makefile|Dockerfile|Gemfile|requirements[\w.-]*\.txt)$/

const PROSE = /\.(?:md|rst|adoc)$/i

/** Overrides the user's settings that change the output. */
const PLAIN_OUTPUT = ['-c', 'core.quotePath=false', '-c', 'log.showSignature=false', '-c', 'diff.relative=false']
const PLAIN_DIFF = [
  '--no-color',
  '--no-ext-diff',
  '--no-textconv',
  '--no-renames',
  '--src-prefix=a/',
  '--dst-prefix=b/',
  '-U2',
]

const git = (cwd: string, ...args: readonly string[]): Promise<string> =>
  runGit(cwd, [...PLAIN_OUTPUT, ...args], {
    timeout: GIT_MS_MAX,
    maxBuffer: OUTPUT_BYTES_MAX,
    // A partial clone would download the files of each commit, and may ask for a password.
    env: { ...process.env, GIT_ALLOW_PROTOCOL: '' },
  })

/** Returns the fixes in the repository that contains a folder; none outside a repository. */
export async function gitFixes(cwd: string): Promise<readonly PastFix[]> {
  let log: string
  try {
    const format = `--format=%H${FIELD}%at${FIELD}%s${FIELD}%b%n%N${END}`
    log = await git(cwd, 'log', '--no-merges', '--notes', `--max-count=${COMMITS_MAX}`, format)
  } catch {
    return []
  }
  const reverted = new Set(log.match(/(?<=This reverts commit )\w+/g))
  const named = log.split(END).flatMap((one) => {
    const [hash = '', at = '', subject = '', text = ''] = one.trimStart().split(FIELD)
    const output = errorFixedBy(subject, text)
    return output === undefined ? [] : [{ hash, at: Number(at) * 1_000, output }]
  })
  const fixed = new Set<string>()
  const found: PastFix[] = []
  for (const { at, hash, output } of named.slice(0, FIXES_MAX)) {
    // The newest commit comes first. An earlier one for the same error did not fix it for good.
    const [line = ''] = output.split('\n', 1)
    if (fixed.has(line)) continue
    // Skips a commit that is too large, or whose files a partial clone lacks.
    const changes = changesIn(await git(cwd, 'show', '--format=', ...PLAIN_DIFF, hash).catch(() => ''))
    const settings = changes.filter(({ file }) => SETTINGS.test(file) && !LOCK.test(basename(file)))
    const isThere = settings.length > 0 && (await stateIn(cwd, 'HEAD', settings)) === 'there'
    if (!isThere && reverted.has(hash)) continue
    if (!isThere && (await stateIn(cwd, await commitAfter(cwd, hash, at + PROVEN_MS), settings)) === 'undone')
      continue
    fixed.add(line)
    const edits = changes.filter(({ file }) => !LOCK.test(basename(file)) && !PROSE.test(file))
    const cause = changes.some(({ file }) => SETTINGS.test(file)) && causeOf(edits, [], output)
    if (typeof cause === 'object') found.push({ failure: { cwd, command: '', output }, cause })
  }
  return found
}

/** Returns the last commit before a time that descends from a commit, or that commit itself. */
async function commitAfter(cwd: string, hash: string, before: number): Promise<string> {
  const until = `--before=${new Date(before).toISOString()}`
  return (await git(cwd, 'rev-list', '-1', '--ancestry-path', until, `${hash}..HEAD`).catch(() => '')).trim() || hash
}

/** Returns what has become of changes in a commit. `changed`: a version is another one, or a file has moved. */
async function stateIn(
  cwd: string,
  commit: string,
  changes: readonly FileChange[],
): Promise<'changed' | 'there' | 'undone'> {
  const bare = (line: string): string => line.trim().replace(/,$/, '')
  let isChanged = false
  for (const { added, file, removed } of changes) {
    const text = await git(cwd, 'show', `${commit}:${file}`).catch(() => undefined)
    const lines = new Set(text?.split('\n').map(bare))
    const has = (line: string): boolean => lines.has(bare(line))
    if (text !== undefined && (added.length > 0 ? added.every(has) : !removed.every(has))) continue
    const hasName = (line: string): boolean => text?.includes(bare(line).replace(/\d.*/, '')) ?? true
    if (removed.length > 0 ? removed.every(has) : !added.every(hasName)) return 'undone'
    isChanged = true
  }
  return isChanged ? 'changed' : 'there'
}
