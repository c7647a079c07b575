import { existsSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { orUndefined, projectName, RecentMap } from '../common/index.ts'
import { readText } from '../common/files/index.ts'
import { runGit } from './git.ts'

/** Git usually answers in milliseconds; the result is not worth a longer wait. */
const GIT_MS_MAX = 1_000
/** Git setting that names the project of a clone: a remote, or a URL. */
export const PROJECT_SETTING = 'mcp-swarm.project'

export interface Clone {
  /** URLs of the remotes by name. */
  readonly remotes: ReadonlyMap<string, string>
  /** Value of `PROJECT_SETTING`; empty if it is not set. */
  readonly chosen: string
  /** Name of the project by that setting, else by `origin`, else by the first remote. */
  readonly project: string | undefined
}

/** Returns the project of this folder. Undefined without a remote or Git. */
export async function projectHere(cwd?: string): Promise<string | undefined> {
  const read = async (): Promise<string | undefined> => (await cloneHere(cwd))?.project
  const folder = cwd && gitFolderOf(resolve(cwd))
  // The settings of a worktree are in another folder.
  const settings = folder && readText(join(folder, 'config'))
  if (!folder || !settings) return read()
  const last = PROJECTS.get(folder)
  if (last?.settings === settings && performance.now() - last.at < PROJECT_MS_MAX) return last.project
  const project = read()
  PROJECTS.set(folder, { settings, project, at: performance.now() })
  return project
}

/** A node asks several times for each command. Only the user's own Git settings can change the answer unseen. */
const PROJECTS = new RecentMap<string, { settings: string; project: Promise<string | undefined>; at: number }>(100)
const PROJECT_MS_MAX = 10_000

/** Returns undefined if the current folder was deleted. */
export const currentFolder = (): string | undefined => orUndefined(() => process.cwd())

/** Returns the clone around a folder, by default the current one; undefined outside a repository. */
export async function cloneHere(named?: string): Promise<Clone | undefined> {
  const cwd = named ?? currentFolder()
  if (cwd === undefined) return undefined
  // A node that was started in a Git hook inherits the variables of that repository, and is asked about others.
  const env = { ...process.env, ...(named !== undefined && { GIT_DIR: undefined, GIT_COMMON_DIR: undefined }) }
  // Starting Git takes a tenth of a short command's run time, so calls that cannot find anything are skipped.
  const folder = env['GIT_DIR'] ?? gitFolderOf(resolve(cwd))
  if (folder === undefined) return undefined
  const settings = readText(join(folder, 'config'))
  const mayBeChosen = settings === '' || /\[mcp-swarm\]/i.test(settings)
  const [listed, chosen] = await Promise.all([
    git(cwd, env, 'remote', '-v'),
    mayBeChosen ? git(cwd, env, 'config', '--local', PROJECT_SETTING) : '',
  ])
  const remotes = new Map(Array.from(listed.matchAll(REMOTE), ([, name = '', url = '']) => [name, url]))
  const usual = remotes.get('origin') ?? remotes.values().next().value ?? ''
  return { remotes, chosen, project: projectName(remotes.get(chosen) ?? (chosen || usual)) }
}
/** A line of `git remote -v`. */
const REMOTE = /^(.+)\t(.+) \(fetch\)/gm

/** Returns the output of Git; empty if it fails. */
const git = async (cwd: string, env: NodeJS.ProcessEnv, ...args: readonly string[]): Promise<string> =>
  (await runGit(cwd, args, { env, timeout: GIT_MS_MAX, maxBuffer: 65_536 }).catch(() => '')).trim()

/** Returns the nearest `.git`, which is a file in worktrees and submodules. */
export function gitFolderOf(folder: string): string | undefined {
  if (existsSync(join(folder, '.git'))) return join(folder, '.git')
  return dirname(folder) === folder ? undefined : gitFolderOf(dirname(folder))
}
