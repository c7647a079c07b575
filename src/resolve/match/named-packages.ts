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

/** A frame of a JavaScript or Python stack, with its path. */
const FRAME = /^\s+(?:at (?:.*\()?(?!node:)([^\n()]+):\d+:\d+\)?(?: \{)?$|File "([^"<\n]+)", line \d)/gm
const PACKAGE_IN_PATH = /^.*\b(?:node_modules|(?:site|dist)-packages)\/(@[\w.-]+\/[\w.-]+|[\w.-]+?)(?:\/|\.py$)/
const MANIFEST = /(?:^|\/)(?:package\.json|pyproject\.toml|Pipfile|requirements[^/]*\.txt)$/

/**
 * Returns the version range of the package that failed when the project's code called it: a fix of that code is written
 * for this version. Undefined if the fix changes a list of packages, and thus maybe the version.
 */
export function packageCalled(
  output: string,
  files: readonly string[],
  installed: Readonly<Record<string, string>>,
): Item['applies'] {
  if (files.some((file) => MANIFEST.test(file))) return undefined
  const frames = [...output.matchAll(FRAME)]
  // Python prints the innermost frame last.
  const outwards = frames[0]?.[2] === undefined ? frames : frames.toReversed()
  const owners = outwards.map(([, js, py]) => PACKAGE_IN_PATH.exec((js ?? py ?? '').replaceAll('\\', '/'))?.[1])
  const called = plainName(owners[owners.indexOf(undefined) - 1] ?? '')
  const [name, version = ''] = Object.entries(installed).find(([one]) => plainName(one) === called) ?? []
  const range = rangeOf(version)
  return name && range ? { packages: { [name]: range } } : undefined
}
