import { orUndefined } from './errors.ts'

/** Alternative names of the same hosts, mostly for networks that block port 22. */
const SAME_HOST: Readonly<Record<string, string>> = {
  'ssh.github.com': 'github.com',
  'altssh.gitlab.com': 'gitlab.com',
  'altssh.bitbucket.org': 'bitbucket.org',
  'ssh.dev.azure.com': 'dev.azure.com',
}

/**
 * Returns the name that all clones of a project share, such as `github.com/owner/repo`, from any form of Git remote
 * URL. Drops credentials and port, and lower-cases it. Undefined for a local path, a bundle or an empty string.
 */
export function projectName(remote: string): string | undefined {
  const text = remote.trim()
  const url =
    /^(?:git\+)?(?:https?|ssh|git):\/\/(?:[^/@\s]*@)?(?<host>[\w.-]+|\[[\da-fA-F:]+\])(?::\d{1,5})?\/(?<path>\S+)$/i.exec(
      text,
    )
  // Matches git@host:owner/repo, but not a drive letter.
  const scp = /^(?:[^/@\s:]*@)?(?=[^:]{2})(?<host>[\w-]+(?:\.[\w-]+)*):(?!\/\/)(?<path>\S+)$/.exec(text)
  const bare = /^(?<host>[\w-]+(?:\.[\w-]+)*)\/(?<path>\S+)$/.exec(text)
  const { host = '', path = '' } = (url ?? scp ?? bare)?.groups ?? {}
  const low = host.toLowerCase().replace(/^www\./, '')
  const name = (Object.hasOwn(SAME_HOST, low) ? SAME_HOST[low] : undefined) ?? low
  const decoded = orUndefined(() => decodeURIComponent(path)) ?? path
  const place = decoded
    .toLowerCase()
    .replace(/[?#].*$/, '')
    .replaceAll(/\/{2,}/g, '/')
    .replace(/^\/|\/$/g, '')
    .replace(/\.git$/, '')
    .replace(/^(?:scm|v3)\/(?=[^/]+\/)/, '')
    .replace('/_git/', '/')
    // Names in Azure DevOps may have spaces, but no plus signs. Stored project keys derive from this form.
    .replaceAll(' ', '+')
  return name === '' || place === '' || /[\s\\]/.test(place) ? undefined : `${name}/${place}`
}

/** Returns whether a host is one of the public hosts of repositories. */
export const isWellKnownHost = (host: string): boolean =>
  Object.entries(SAME_HOST).flat().includes(host.toLowerCase())

/** Returns `owner/repo` of a project that is reached through a proxy on this machine, as a cloud agent's is. */
export const proxiedPath = (name: string): string | undefined =>
  /^(?:localhost|127\.[\d.]+|\[::1\])\/(?:git\/(?=.+\/))?(.+\/.+)$/.exec(name)?.[1]
