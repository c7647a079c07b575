import { homedir } from 'node:os'
import { dirname, join, resolve } from 'node:path'
import { setImmediate } from 'node:timers/promises'
import { FileCache } from './files.ts'
import { findGitFolders } from './location.ts'

/*
 * The only place that starts Git. Whatever a repository's files and settings say:
 * 1. Git starts at the root, so it enters no bare repository that was committed below it.
 * 2. It runs no file monitor, hook, filter, text conversion, pager or credential helper, and enters no submodule.
 * 3. It writes nothing, except in the temporary copy of `why`, and a partial clone downloads nothing.
 * 4. The user's settings do not change the form of its output.
 */

export interface GitOptions {
  readonly input?: string
  readonly msMax?: number
  readonly bytesMax?: number
  /** Paths after `--` are patterns. Otherwise they are literal, since they may come from other nodes. */
  readonly hasPatterns?: true
  /** Variables that name a repository other than the root's `.git`. */
  readonly repository?: NodeJS.ProcessEnv | undefined
}

/** Default limits of a call. The output may be a list of 500,000 files. */
const GIT_MS_MAX = 20_000
const OUTPUT_BYTES_MAX = 64 * 1024 * 1024
/** Git reads its settings in milliseconds, and every question waits for them. */
const SETTINGS_MS_MAX = 3_000
/** Time after which settings are read again, because the system's and included files are not watched. Milliseconds. */
const SETTINGS_AGE_MS_MAX = 60_000

const SETTINGS = [
  'safe.bareRepository=explicit',
  'core.fsmonitor=',
  'core.hooksPath=/dev/null',
  'credential.helper=',
  'submodule.recurse=false',
  'log.showSignature=false',
  'diff.autoRefreshIndex=false',
  'diff.relative=false',
  'log.follow=false',
  'core.quotePath=false',
].flatMap((setting) => ['-c', setting])

const DIFF = '--no-ext-diff --no-textconv --no-color --ignore-submodules=all --src-prefix=a/ --dst-prefix=b/'.split(
  ' ',
)
/** Options that a command always gets. */
const OPTIONS: Readonly<Record<string, readonly string[]>> = {
  diff: DIFF,
  'diff-tree': DIFF,
  log: DIFF,
  show: DIFF,
  status: ['--ignore-submodules=all'],
  grep: ['--no-textconv', '--no-color', '--no-line-number', '--no-column'],
}
/** Commands that compare the working tree with the index, for which Git would run filters. */
const COMPARES = new Set(['checkout', 'diff', 'status'])

/** Variables that name another repository, as those of a hook do, or that change what Git prints or writes. */
const NOT_INHERITED =
  /^GIT_(?:DIR|WORK_TREE|\w*(?:COMMON_DIR|OBJECT_DIRECTOR\w+|FILE|PATHSPECS)|NAMESPACE|PREFIX|CONFIG|CONFIG_PARAMETERS|DIFF_OPTS|TRACE\w*)$/

export const withoutRepository = (env: NodeJS.ProcessEnv): NodeJS.ProcessEnv =>
  Object.fromEntries(Object.entries(env).filter(([name]) => !NOT_INHERITED.test(name)))

/** The turn of the event loop in which the last call starts Git. */
let turn = Promise.resolve()

/** Runs Git in the root of a repository, and returns its output. Rejects with an error that has `stdout` and `stderr`. */
export async function runGitForBytes(
  root: string,
  args: readonly string[],
  options: GitOptions = {},
): Promise<Buffer> {
  const { bytesMax = OUTPUT_BYTES_MAX, hasPatterns, input, msMax = GIT_MS_MAX, repository } = options
  const [command = '', ...rest] = args
  const env = {
    ...withoutRepository(process.env),
    GIT_CEILING_DIRECTORIES: dirname(root),
    GIT_LITERAL_PATHSPECS: hasPatterns ? '0' : '1',
    GIT_OPTIONAL_LOCKS: '0',
    GIT_TERMINAL_PROMPT: '0',
    GIT_NO_LAZY_FETCH: '1',
    // Before 2.44, Git still tries to fetch.
    GIT_ALLOW_PROTOCOL: '',
    EMPTY: '',
    ...repository,
  }
  const filters = COMPARES.has(command) ? await disableFilters(root, repository) : []
  const all = ['--no-pager', ...SETTINGS, ...filters, command, ...(OPTIONS[command] ?? []), ...rest]
  // Starting a program blocks a node for milliseconds, so answers and other requests go before each start.
  await (turn = turn.then(() => setImmediate()))
  // Loaded here, because most commands start no program.
  const { execFile } = process.getBuiltinModule('node:child_process')
  const { promisify } = process.getBuiltinModule('node:util')
  // On Windows, each program that a background node starts would open a window.
  const limits = { timeout: msMax, maxBuffer: bytesMax, windowsHide: true }
  const running = promisify(execFile)('git', all, { ...limits, cwd: root, env, encoding: 'buffer' })
  // If Git ends before it has read everything, its exit code says why.
  running.child.stdin?.on('error', () => {}).end(input)
  return (await running).stdout
}

export const runGit = async (root: string, args: readonly string[], options?: GitOptions): Promise<string> =>
  (await runGitForBytes(root, args, options)).toString()

/** Like `runGit`, but returns an empty text if Git fails or is missing. */
export const tryGit = (root: string, args: readonly string[], options?: GitOptions): Promise<string> =>
  runGit(root, args, options).catch(() => '')

/** Splits what Git prints with `-z`. */
export const splitNames = (listed: string): readonly string[] => listed.match(/[^\0]+/g) ?? []

/** Returns the first line of Git's complaint. */
export const complaintOf = (error: unknown): string =>
  String((error as { readonly stderr?: unknown }).stderr || error)
    .trim()
    .replace(/\n.*/s, '')

/** Returns the variables by which the user's shell names a repository, as in a hook or for a folder without `.git`. */
export function callersRepository(): NodeJS.ProcessEnv | undefined {
  if (!process.env['GIT_DIR']) return undefined
  const names = ['GIT_DIR', 'GIT_WORK_TREE', 'GIT_COMMON_DIR', 'GIT_INDEX_FILE']
  return Object.fromEntries(names.map((name) => [name, process.env[name] && resolve(process.env[name])]))
}

/** One of Git's settings. The section and the last part of its key are in lower case. */
export interface GitSetting {
  readonly key: string
  readonly value: string
  /** It belongs to this clone, and not to the user or the system. */
  readonly isLocal: boolean
}

const settingsByClone = new FileCache<Promise<readonly GitSetting[]>>(100, SETTINGS_AGE_MS_MAX)

/** Returns the folder of the user's own Git settings. */
export const userGitFolder = (): string => join(process.env['XDG_CONFIG_HOME'] || join(homedir(), '.config'), 'git')

/** Returns the settings that apply in a repository; of two with one key, the later wins. */
export function readGitSettings(root: string, repository?: NodeJS.ProcessEnv): Promise<readonly GitSetting[]> {
  if (repository) return listSettings(root, repository)
  const { common, own } = findGitFolders(root)
  const user = [process.env['GIT_CONFIG_GLOBAL'] ?? join(homedir(), '.gitconfig'), join(userGitFolder(), 'config')]
  return settingsByClone.get([join(own, 'config.worktree'), join(common, 'config'), ...user], () =>
    listSettings(root),
  )
}

async function listSettings(root: string, repository?: NodeJS.ProcessEnv): Promise<readonly GitSetting[]> {
  const listed = await runGit(root, ['config', '--list', '--show-scope', '-z'], {
    msMax: SETTINGS_MS_MAX,
    repository,
  })
  return Array.from(
    listed.matchAll(/(\w+)\0([^\n\0]+)(?:\n([^\0]*))?\0/g),
    ([, scope, key = '', value = 'true']) => ({
      key,
      value,
      isLocal: scope === 'local' || scope === 'worktree',
    }),
  )
}

export const valueOfSetting = (settings: readonly GitSetting[], key: string): string | undefined =>
  settings.findLast((one) => one.key === key)?.value

/** Returns the options that turn off each filter. Git has none for all of them. */
async function disableFilters(root: string, repository?: NodeJS.ProcessEnv): Promise<readonly string[]> {
  const cached = await readGitSettings(root, repository)
  // An included file may have changed unseen, or apply only to the branch that is checked out.
  const hasIncludes = cached.some(({ isLocal, key }) => isLocal && key.startsWith('include'))
  const settings = hasIncludes ? await listSettings(root, repository) : cached
  // `-c` would split the name of a filter at an equals sign.
  return settings.flatMap(({ key }) => (key.startsWith('filter.') ? `--config-env=${key}=EMPTY` : []))
}
