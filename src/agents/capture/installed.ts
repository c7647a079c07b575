import { readFile, stat } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import { parse as parseToml } from 'smol-toml'
import { parse as parseYaml } from 'yaml'
import { isObject, readJson, RecentMap } from '../../common/index.ts'
import { fields, list } from './json.ts'

/* Versions of the packages that a project has installed, as its lockfiles and package managers record them. */

export type Versions = Readonly<Record<string, string>>

/** A larger lockfile would hold up the node while it is parsed. */
const FILE_BYTES_MAX = 8 * 1024 * 1024
/** Files kept in memory: more than any one project has, so that a request parses none twice. */
const FILES_MAX = 1_000
/** Folders above the current one that are searched for lockfiles. */
const DEPTH_MAX = 12
/** Direct dependencies whose installed version is read one by one. */
const DIRECT_MAX = 200
/** `POST /v1/resolve` takes 300 names. */
const RELEVANT_MAX = 250
/** Characters at the end of the output, where failures are, that are searched for package names. */
const TEXT_CHARS = 20_000

/** Extracts the version from forms such as `==2.1`, `v1.4.0`, `18.3.1(react@18.3.1)`. */
const versionOf = (value: unknown): string | undefined =>
  typeof value === 'string' ? /^[v=]*(\d[\w.+-]{0,59})/.exec(value)?.[1] : undefined

function collected(pairs: Iterable<readonly [name: unknown, version: unknown]>): Versions {
  const found: Record<string, string> = {}
  for (const [name, value] of pairs) {
    const version = versionOf(value)
    if (typeof name === 'string' && version !== undefined) found[name] ??= version
  }
  return found
}

/** `[[package]]` tables: Cargo, uv, Poetry, PDM. */
const tomlPackages = (text: string): Versions =>
  collected(list(parseToml(text)['package']).map((one) => [one['name'], one['version']]))

function npmPackages(text: string): Versions {
  // Lockfiles of npm 6 have only `dependencies`.
  const { dependencies, packages } = fields(JSON.parse(text))
  return collected(
    Object.entries(fields(packages ?? dependencies)).map(([place, one]) => [
      // Nested copies belong to a dependency, not to the project.
      packages ? /^node_modules\/((?:@[^/]+\/)?[^/]+)$/.exec(place)?.[1] : place,
      fields(one)['version'],
    ]),
  )
}

/** Parses only the `importers` at the top; the rest of the file takes a second to parse. */
function pnpmPackages(text: string): Versions {
  const { importers, ...root } = fields(parseYaml(text.split(/^(?:packages|snapshots):/m)[0] ?? ''))
  return collected(
    [root, ...Object.values(fields(importers))]
      .map(fields)
      .flatMap((one) =>
        ['dependencies', 'devDependencies'].flatMap((group) =>
          Object.entries(fields(one[group])).map(
            ([name, entry]) => [name, isObject(entry) ? entry['version'] : entry] as const,
          ),
        ),
      ),
  )
}

function composerPackages(text: string): Versions {
  const lock = fields(JSON.parse(text))
  return collected(
    [...list(lock['packages']), ...list(lock['packages-dev'])].map((one) => [one['name'], one['version']]),
  )
}

function pipenvPackages(text: string): Versions {
  const lock = fields(JSON.parse(text))
  return collected(
    [lock['default'], lock['develop']].flatMap((group) =>
      Object.entries(fields(group)).map(([name, one]) => [name, fields(one)['version']] as const),
    ),
  )
}

const goPackages = (text: string): Versions =>
  collected([...text.matchAll(/^(?:require)?\s+(\S+\/\S+) (v\S+)/gm)].map(([, name, version]) => [name, version]))

/** Direct dependencies; versions may be given in properties. */
function mavenPackages(text: string): Versions {
  const plain = text.replaceAll(/<!--[\s\S]*?-->/g, '')
  const field = (part: string, name: string): string =>
    new RegExp(`<${name}>\\s*([^<]*?)\\s*</${name}>`).exec(part)?.[1] ?? ''
  return collected(
    [...plain.matchAll(/<(dependency|parent)>([\s\S]*?)<\/\1>/g)].map(([, , part = '']) => {
      const version = field(part, 'version')
      const property = /^\$\{([\w.-]+)\}$/.exec(version)?.[1]
      const name = `${field(part, 'groupId')}:${field(part, 'artifactId')}`
      return [name, property === undefined ? version : field(plain, property)]
    }),
  )
}

/** Reads the packages of a format with one name and one version in each line. */
const linesWith =
  (pattern: RegExp) =>
  (text: string): Versions =>
    collected([...text.matchAll(pattern)].map(([, name, version]) => [name, version]))

/** Lockfiles with their readers. If several in a folder list the same package, the first wins. */
const LOCKFILES: readonly (readonly [file: string, reader: (text: string) => Versions])[] = [
  ['node_modules/.package-lock.json', npmPackages],
  ['package-lock.json', npmPackages],
  ['pnpm-lock.yaml', pnpmPackages],
  // A nested copy has the path to it as its key.
  ['bun.lock', linesWith(/^ {4}"([^"]+)": \["\1@([^"]+)"/gm)],
  ['Cargo.lock', tomlPackages],
  ['uv.lock', tomlPackages],
  ['poetry.lock', tomlPackages],
  ['pdm.lock', tomlPackages],
  ['Pipfile.lock', pipenvPackages],
  ['composer.lock', composerPackages],
  ['go.mod', goPackages],
  ['Gemfile.lock', linesWith(/^ {4}([\w.-]+) \((\d[^)]*)\)$/gm)],
  ['pubspec.lock', linesWith(/^ {2}(\w+):\r?\n(?: {4}.*\r?\n){0,12}? {4}version: "([^"]+)"/gm)],
  ['mix.lock', linesWith(/"(\w+)": \{:hex, :\w+, "([^"]+)"/g)],
  ['gradle.lockfile', linesWith(/^([\w.-]+:[\w.-]+):([^=\s]+)=/gm)],
  ['pom.xml', mavenPackages],
  ['requirements.txt', linesWith(/^([\w.-]+)(?:\[[\w,-]*\])?==([^\s;]+)/gm)],
]
/** Packages of yarn.lock, which does not say which of several versions is the project's own: the first one counts. */
const yarnPackages = linesWith(/^"?((?:@[\w.-]+\/)?[\w.-]+)@[^\n]*:\r?\n {2}version:? "?([^"\s]+)/gm)

const READERS = new Map([...LOCKFILES, ['yarn.lock', yarnPackages] as const])

export const lockfileNames = (): readonly string[] => [...READERS.keys()].filter((name) => !name.includes('/'))

/** Returns the packages in the text of a lockfile; none for another file. Throws if the text is malformed. */
export const lockedPackages = (file: string, text: string): Versions => READERS.get(basename(file))?.(text) ?? {}

interface Parsed {
  readonly changed: number
  readonly versions: Versions
}
const parsedFiles = new RecentMap<string, Parsed>(FILES_MAX)

/** Returns a file's versions, cached. Empty if the file is missing, too large or malformed: versions are a hint. */
async function read(file: string, reader: (text: string) => Versions): Promise<Versions> {
  try {
    const { mtimeMs: changed, size } = await stat(file)
    const known = parsedFiles.get(file)
    if (known?.changed === changed) return known.versions
    const versions = size > FILE_BYTES_MAX ? {} : reader(await readFile(file, 'utf8'))
    parsedFiles.set(file, { changed, versions })
    return versions
  } catch {
    return {}
  }
}

/** Returns versions by package name, from the lockfiles in `folder` and above it; the nearest wins. */
export async function installedIn(folder: string): Promise<Versions> {
  const folders = [folder]
  while (folders.length < DEPTH_MAX && dirname(folders.at(-1) ?? '') !== folders.at(-1))
    folders.push(dirname(folders.at(-1) ?? ''))
  const found = await Promise.all(
    folders.flatMap((one) => LOCKFILES.map(([file, reader]) => read(join(one, file), reader))),
  )
  const locked = Object.assign({}, ...found.toReversed()) as Versions
  const others = (await directIn(folder)).filter((name) => !(name in locked))
  return { ...(await inNodeModules(folder, others)), ...locked }
}

/** Reads versions from `node_modules`, for package managers whose lockfile is not read. */
async function inNodeModules(folder: string, names: readonly string[]): Promise<Versions> {
  const versions = await Promise.all(
    names
      .slice(0, DIRECT_MAX)
      .map((name) =>
        read(join(folder, 'node_modules', name, 'package.json'), (text) =>
          collected([[name, fields(JSON.parse(text))['version']]]),
        ),
      ),
  )
  return Object.assign({}, ...versions) as Versions
}

/** Names of the direct dependencies in `package.json`. */
async function directIn(folder: string): Promise<readonly string[]> {
  const text = await readFile(join(folder, 'package.json'), 'utf8').catch(() => '')
  const { dependencies, devDependencies } = fields(readJson(text))
  return Object.keys({ ...fields(dependencies), ...fields(devDependencies) })
}

/**
 * Returns this machine's system and the versions installed in `folder`, up to the limit of a
 * request. Packages that `text` names come first.
 */
export async function environmentOf(folder: string, text: string): Promise<Environment> {
  const installed = Object.entries(await installedIn(folder))
  const end = text.slice(-TEXT_CHARS)
  const named = new Set(
    installed.length > RELEVANT_MAX ? installed.map(([name]) => name).filter((name) => end.includes(name)) : [],
  )
  const relevant = installed
    .toSorted(([a], [b]) => Number(named.has(b)) - Number(named.has(a)))
    .slice(0, RELEVANT_MAX)
  return {
    os: process.platform,
    arch: process.arch,
    ...(relevant.length > 0 ? { packages: Object.fromEntries(relevant) } : {}),
  }
}

interface Environment {
  readonly os: string
  readonly arch: string
  readonly packages?: Versions
}
