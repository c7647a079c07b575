import type { Item } from '../../knowledge/index.ts'

/** A name in quotes, up to the path or member after it: `'react-dom/client'`, `` `tokio::time` ``. */
const QUOTED = /['"`](@[\w.-]+\/[\w.-]+|[\w.-]+)(?=['"`/@:])/g
/** Returns a package name as registries compare it: `jinja2` for `Jinja2`, `foo-bar` for `foo_bar`. */
const plainName = (name: string): string => name.toLowerCase().replaceAll('_', '-')

/** Returns the range that a fix for one version covers: its major version, before 1.0 the minor one. */
function rangeOf(version: string): string | undefined {
  const [, major, minor] = /^(\d+)(?:\.(\d+))?/.exec(version) ?? []
  if (major === undefined) return undefined
  return major === '0' && minor !== undefined ? `0.${minor}.x` : `${major}.x`
}

/**
 * Returns the version ranges of the installed packages that an error message names in quotes; undefined if there are
 * none. Packages that the text of the `fix` names are skipped: the fix changes them, so the installed version is not
 * the one that failed.
 */
export function packagesNamed(
  message: string,
  fix: string,
  installed: Readonly<Record<string, string>>,
): Item['applies'] {
  const versions = new Map(Object.entries(installed).map(([name, version]) => [plainName(name), [name, version]]))
  const packages: Record<string, string> = {}
  for (const [, quoted = ''] of message.matchAll(QUOTED)) {
    // `pydantic.v1` is a module of pydantic, `socket.io` a package.
    const [name, version] =
      versions.get(plainName(quoted)) ?? versions.get(plainName(quoted.split('.')[0] ?? '')) ?? []
    const range = version === undefined ? undefined : rangeOf(version)
    if (name !== undefined && range !== undefined && !plainName(fix).includes(plainName(name))) packages[name] = range
  }
  return Object.keys(packages).length > 0 ? { packages } : undefined
}
