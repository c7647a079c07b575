import { runGit } from '../../common/files/index.ts'
import { causeOf } from './cause.ts'
import type { PastFix } from './transcripts.ts'
import { changesIn } from './workspace.ts'

/* Fixes in the history of a project: commits that say which error they fix. */

const COMMITS_MAX = 5_000
/** Most commits whose diff is read. */
const FIXES_MAX = 200
const GIT_MS_MAX = 30_000
const OUTPUT_BYTES_MAX = 64 * 1024 * 1024
const [END, FIELD] = ['\u0001', '\u0002']

/** Matches the subject of a commit that fixes something. */
const FIXES = /\b(?:fix(?:e[sd])?|repair(?:s|ed)?|resolve[sd]?|solve[sd]?|unbreak)\b/i
/** A line as a program prints it, not a sentence about errors. */
const ERROR_LINE =
  /^[\s>`'"*-]*(?:(?:\w+\.)*(?:[A-Z]\w*)?(?:Error|Exception)\b(?: \[\w+\])?: |(?:fatal |internal )?error(?:\[\w+\]| [A-Z]+\d+)?: |npm (?:ERR!|error) |fatal: |panic: |E[A-Z]{4,}: |.{1,200}: (?:error|fatal error)(?: [A-Z]+\d+)?: )/m
/** Files in which a wrong setting or version is fixed. */
const SETTINGS =
  /(?:^|\/)(?:[\w.-]*lock[\w.-]*|[\w.-]+\.(?:json|ya?ml|toml|ini|cfg|mod|sum|properties|gradle|xml)|\.\w+rc|Makefile|Dockerfile|Gemfile|requirements[\w.-]*\.txt)$/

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
  const errors = new Set<string>()
  const named = log.split(END).flatMap((one) => {
    const [hash = '', at = '', subject = '', text = ''] = one.trimStart().split(FIELD)
    const output = errorIn(text)
    if (output === undefined || !FIXES.test(subject) || reverted.has(hash)) return []
    // The newest commit comes first. An earlier one for the same error did not fix it for good.
    const [line = ''] = output.split('\n', 1)
    if (errors.has(line)) return []
    errors.add(line)
    return [{ hash, at: Number(at) * 1_000, output }]
  })
  const found: PastFix[] = []
  for (const { at, hash, output } of named.slice(0, FIXES_MAX)) {
    // Skips a commit that is too large, or whose files a partial clone lacks.
    const changes = changesIn(await git(cwd, 'show', '--format=', ...PLAIN_DIFF, hash).catch(() => ''))
    if (!changes.some(({ file }) => SETTINGS.test(file))) continue
    const cause = causeOf(changes, [], { from: at, to: at }, output)
    if (cause) found.push({ failure: { cwd, command: '', output, hasFailed: true, at }, cause })
  }
  return found
}

/** Returns the error that a message quotes, up to the end of its paragraph. */
function errorIn(text: string): string | undefined {
  const paragraph = text.split(/\n\s*\n/).find((one) => ERROR_LINE.test(one))
  return paragraph?.slice(paragraph.search(ERROR_LINE)).trim()
}
