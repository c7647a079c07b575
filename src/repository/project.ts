import { resolve } from 'node:path'
import { isWellKnownHost, projectName } from '../common/index.ts'
import { callersRepository, type GitSetting, readGitSettings, runGit, valueOfSetting } from './git.ts'
import { currentFolder, findDotGit, findRoot } from './location.ts'
import { findSshHostName } from './ssh-hosts.ts'

/* Names the project of a clone, however its remote is reached. */

/** Git setting that names the project of a clone: a remote, or a URL. */
export const PROJECT_SETTING = 'mcp-swarm.project'

export interface Clone {
  /** Name of the project by `PROJECT_SETTING`, else by `origin`, else by the first remote. */
  readonly project: string | undefined
  /** Other names that the same remote has here: that of its SSH alias or its mirror. */
  readonly spellings: readonly string[]
  /** Name of the project of the remote `upstream`, which a fork has. */
  readonly upstream: string | undefined
  /** True if `PROJECT_SETTING` is set. */
  readonly isChosen: boolean
  /** The user's Git address in lower case; empty if there is none. */
  readonly address: string
}

/** Returns the project of a folder, by default the current one. Undefined without a remote or Git. */
export const findProject = async (cwd?: string): Promise<string | undefined> => (await readClone(cwd))?.project

/** Returns the clone around a folder, by default the current one; undefined outside a repository. */
export async function readClone(named?: string): Promise<Clone | undefined> {
  const cwd = named ?? currentFolder()
  // A node that was started in a Git hook inherits the variables of that repository, and is asked about others.
  const repository = named === undefined ? callersRepository() : undefined
  if (cwd === undefined || !(repository ?? findDotGit(resolve(cwd)))) return undefined
  const settings = await readGitSettings(findRoot(resolve(cwd)), repository).catch(() => [])
  const local = settings.filter(({ isLocal }) => isLocal)
  const remotes = local.filter(({ key }) => /^remote\..+\.url$/.test(key))
  // A remote with several URLs fetches from the first.
  const urlOf = (remote: string): string | undefined =>
    remotes.find(({ key }) => key === `remote.${remote}.url`)?.value
  const chosen = valueOfSetting(local, PROJECT_SETTING) ?? ''
  const first = remotes.toSorted((a, b) => (a.key < b.key ? -1 : Number(a.key > b.key)))[0]
  const url = chosen === '' ? (urlOf('origin') ?? first?.value) : (urlOf(chosen) ?? chosen)
  const [project, ...spellings] = nameRemote(url, settings)
  return {
    project,
    spellings,
    upstream: nameRemote(urlOf('upstream'), settings)[0],
    isChosen: chosen !== '',
    address: valueOfSetting(settings, 'user.email')?.trim().toLowerCase() ?? '',
  }
}

/** Returns whether Git refuses the clone around a folder because it belongs to another user. */
export const isOfOtherUser = (folder: string): Promise<boolean> =>
  runGit(findRoot(folder), ['rev-parse']).then(
    () => false,
    (error: unknown) => String((error as { readonly stderr?: unknown }).stderr).includes('safe.directory'),
  )

/**
 * Returns the names of a remote, the one that colleagues have too first. That is the URL as it is written, since
 * `insteadOf` usually leads to a mirror; but a host without a dot is an abbreviation that only this user has.
 */
function nameRemote(url: string | undefined, settings: readonly GitSetting[]): readonly string[] {
  if (url === undefined) return []
  const forms = [url, rewritten(url, settings)]
  const [written, used] = forms.map(resolveAlias)
  const best = /^[^/]*[.:]/.test(written ?? '') || used === undefined || forms[0] === forms[1] ? written : used
  return [...new Set([best, written, used, ...forms.map(projectName)])].filter((name) => name !== undefined)
}

/** Applies the longest `url.BASE.insteadOf` that fits, as Git does. */
function rewritten(url: string, settings: readonly GitSetting[]): string {
  const [rule] = settings
    .filter(({ key, value }) => /^url\..+\.insteadof$/.test(key) && url.startsWith(value))
    .toSorted((a, b) => b.value.length - a.value.length)
  return rule ? rule.key.slice('url.'.length, -'.insteadof'.length) + url.slice(rule.value.length) : url
}

/** Returns the name of a URL's project, with the real host of an SSH alias. A domain with another address is no alias. */
function resolveAlias(url: string): string | undefined {
  const [, start, host, rest] =
    /^((?:(?:git\+)?ssh:\/\/)?(?:[^/@:]*@)?)([\w.-]+)((?::(?!\/\/)|(?<=\/\/.*)\/).*)$/.exec(url) ?? []
  const real = host && findSshHostName(host)
  const isAlias = real && (!host.includes('.') || host.includes(real) || isWellKnownHost(real))
  return (isAlias ? projectName(`${start}${real}${rest}`) : undefined) ?? projectName(url)
}
