import { readFile, stat } from 'node:fs/promises'
import { basename, join } from 'node:path'
import { parse as parseToml } from 'smol-toml'
import { parse as parseYaml } from 'yaml'
import { upFrom } from '../../common/files/index.ts'
import { decodeConsole, fields, isObject, objects, readJson, RecentMap } from '../../common/index.ts'
import { byVersion } from './versions.ts'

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

/** A package in a lockfile. `isCopy`: it belongs to a dependency, and the project may use another version. */
type Entry = readonly [name: unknown, version: unknown, isCopy?: boolean]
/** `manifest` returns the text of the `package.json` beside the lockfile. */
type Reader = (text: string, manifest?: () => string) => readonly Entry[]

/** Returns the versions of each package: the project's own, then those of copies from the newest to the oldest. */
function versionsByName(entries: readonly Entry[]): ReadonlyMap<string, readonly string[]> {
  const found = new Map<string, readonly string[]>()
  const copies = entries.filter(([, , isCopy]) => isCopy).sort(([, a], [, b]) => byVersion(String(b), String(a)))
  for (const [name, value] of [...entries.filter(([, , isCopy]) => !isCopy), ...copies]) {
    const version = versionOf(value)
    if (typeof name === 'string' && version !== undefined) found.set(name, [...new Set(found.get(name)).add(version)])
  }
  return found
}

/** The version of each package: the project's `own`, or else the one that all its `copies` have. */
type Collected = Readonly<Record<'own' | 'copies', Versions>>
const NONE: Collected = { own: {}, copies: {} }

function collected(entries: readonly Entry[]): Collected {
  const names = new Set(entries.flatMap(([name, value, isCopy]) => (isCopy || !versionOf(value) ? [] : [name])))
  const [own, copies]: [Record<string, string>, Record<string, string>] = [{}, {}]
  for (const [name, [version = '', other]] of versionsByName(entries))
    if (names.has(name)) own[name] = version
    else if (other === undefined) copies[name] = version
  return { own, copies }
}

/** Reads a format with a pattern for the name and the version. `copy` matches the text of an indirect dependency. */
const linesWith =
  (pattern: RegExp, copy?: RegExp) =>
  (text: string): readonly Entry[] =>
    [...text.matchAll(pattern)].map(([all, name, version]) => [name, version, copy?.test(all) ?? false])

/** Returns the direct dependencies of a `package.json`, or of a project in a lockfile. */
const dependenciesOf = (project: unknown): readonly [name: string, value: unknown][] =>
  ['dependencies', 'devDependencies', 'optionalDependencies'].flatMap((group) =>
    Object.entries(fields(fields(project)[group])),
  )

/** `[[package]]` tables: uv, Poetry, PDM. */
const tomlPackages: Reader = (text) => objects(parseToml(text)['package']).map((one) => [one['name'], one['version']])

/** The project's crates have no `source`. They name a dependency with its version if the lockfile has several. */
const cargoPackages: Reader = (text) => {
  const all = objects(parseToml(text)['package'])
  const named = all.flatMap<unknown>(({ dependencies, source }) => (source ? [] : dependencies))
  const direct = new Set(named.map((one) => String(one).split(' (')[0]))
  return all.map(({ name, source, version }) => [
    name,
    version,
    source !== undefined && !direct.has(String(name)) && !direct.has([name, version].join(' ')),
  ])
}

const npmPackages: Reader = (text) => {
  // Lockfiles of npm 6 have only `dependencies`.
  const { dependencies, packages } = fields(JSON.parse(text))
  return Object.entries(fields(packages ?? dependencies)).map(([place, one]) => [
    packages ? /(?:^|\/)node_modules\/((?:@[^/]+\/)?[^/]+)$/.exec(place)?.[1] : place,
    fields(one)['version'],
    place.includes('/node_modules/'),
  ])
}

/** A line of YAML as pnpm writes it: a key, alone or with a text or `{}`. */
const YAML_ENTRY = /^( *)(?:'([^']*)'|([\w.][^\s:]*)):(?: '([^']*)'| ([\w^~<=/.](?:[^ ]| (?!#))*)| \{\})?$/

/** Parses YAML. Nested maps of texts are read line by line, since the library takes 0.3 s for those of a monorepo. */
function yamlMaps(text: string): unknown {
  const root: Record<string, unknown> = Object.create(null)
  let open = [{ indent: -1, map: root }]
  for (const line of text.match(/.+/g) ?? []) {
    const entry = YAML_ENTRY.exec(line)
    if (!entry) return parseYaml(text)
    const [, { length: indent } = '', quotedKey = '', key = quotedKey, quoted, value = quoted] = entry
    const map: typeof root = Object.create(null)
    open = open.filter((one) => one.indent < indent)
    const parent = open.at(-1)?.map ?? root
    parent[key] = value ?? map
    open.push({ indent, map })
  }
  return root
}

/** Parses only the `importers` at the top as YAML; the rest of the file would take a second. */
const pnpmPackages: Reader = (file) => {
  // Since pnpm 11, a document with the packages of pnpm itself may come first.
  const text = file.split(/^---$/m).at(-1) ?? ''
  const [head = ''] = text.split(/^(?:packages|snapshots):/m, 1)
  // The settings above the importers may have lists.
  const { importers, ...root } = fields(yamlMaps(head.slice(Math.max(0, head.search(/^importers:/m)))))
  const direct = [root, ...Object.values(fields(importers))].flatMap(dependenciesOf).map(([name, entry]): Entry => {
    // The version of an alias begins with the name of its package.
    const version = String(isObject(entry) ? entry['version'] : entry).replace(
      /^(?!\d+\.\d)\/?(?:@[\w.-]+\/)?[\w.-]+[@/]/,
      '',
    )
    return [name, version.split('_')[0]]
  })
  // Format 5 has `/name/1.0.0_peers`, format 6 `/name@1.0.0(peers)`, format 9 no slash.
  const all = linesWith(/^ {2}'?\/?((?:@[\w.-]+\/)?[\w.-]+)[@/](\d+\.\d[\da-z.+-]*)/gim)(text)
  return [...direct, ...all.map(([name, version]): Entry => [name, version, true])]
}

/** A nested copy has the path to it as its key. */
const bunPackages: Reader = (text) =>
  [...text.matchAll(/^ {4}"([^"]+)": \["(@?[^"@]+)@([^"]+)"/gm)].map(([, key, name, version]) => [
    name,
    version,
    key !== name,
  ])

/**
 * An entry lists the ranges that it satisfies. The project's are in `package.json`, and since Yarn 2 in its workspaces.
 * Without `manifest` all entries are copies, so that `node_modules` decides: the lockfile may not be installed yet.
 */
const yarnPackages: Reader = (text, manifest) => {
  const entries = text.matchAll(/^(\S.*):\r?\n {2}version:? "?([^"\s]+)"?((?:\r?\n .*)*)/gm)
  const { packages = [], workspaces = [] } = Object.groupBy(entries, ([, key]) =>
    key?.includes('@workspace:') ? 'workspaces' : 'packages',
  )
  const projects = manifest
    ? [readJson(manifest()), ...workspaces.map(([, , , body = '']) => parseYaml(body, { uniqueKeys: false }))]
    : []
  const plain = (range: string): string => range.replace('@npm:', '@')
  const own = new Set(projects.flatMap(dependenciesOf).map((one) => plain(one.join('@'))))
  return packages.flatMap(([, key = '', version]) => {
    const ranges = key.replaceAll('"', '').split(', ')
    return ranges.map((range): Entry => [/^(@?[^@]+)@/.exec(range)?.[1], version, !own.has(plain(range))])
  })
}

/** A module's replacement by another version is what gets built. */
const goPackages: Reader = (text) => {
  const replacements = linesWith(/^(?:replace)?[ \t]+(\S+) => \1 (v\S+)/gm)(text)
  const replaced = new Map(replacements.map(([name, version]) => [name, version]))
  const required = text.split(/^(?=[a-z]+[ \t(])/m).filter((directive) => directive.startsWith('require'))
  const modules = linesWith(/^(?:require)?[ \t]*(\w\S*)[ \t]+(v\S+).*/gm, /\/\/ indirect/)(required.join(''))
  return modules.map(([name, version, isCopy = false]) => [name, replaced.get(name) ?? version, isCopy])
}

/** Each configuration has its own versions. The program's come first, then those of its compiler, tests and tools. */
const gradlePackages: Reader = (text) =>
  [/[=,](?:release)?runtimeClasspath/i, /[=,]compileClasspath/, /Classpath/, /=/].flatMap((configuration) =>
    linesWith(/^([\w.-]+:[\w.-]+):([^=\s]+)=/gm)(
      text
        .split('\n')
        .filter((line) => configuration.test(line))
        .join('\n'),
    ),
  )

const composerPackages: Reader = (text) => {
  const lock = fields(JSON.parse(text))
  return [...objects(lock['packages']), ...objects(lock['packages-dev'])].map((one) => [one['name'], one['version']])
}

/** Besides `default` and `develop`, a project may have categories of its own. */
const pipenvPackages: Reader = (text) => {
  const { _meta, default: main, ...others } = fields(JSON.parse(text))
  return [main, ...Object.values(others)].flatMap((group) =>
    Object.entries(fields(group)).map(([name, one]): Entry => [name, fields(one)['version']]),
  )
}

/** Direct dependencies; versions may be given in properties. */
const mavenPackages: Reader = (text) => {
  const plain = text.replaceAll(/<!--[\s\S]*?-->/g, '')
  const field = (part: string, name: string): string =>
    new RegExp(`<${name}>\\s*([^<]*?)\\s*</${name}>`).exec(part)?.[1] ?? ''
  return [...plain.matchAll(/<(dependency|parent)>([\s\S]*?)<\/\1>/g)].map(([, , part = '']) => {
    const version = field(part, 'version')
    const property = /^\$\{([\w.-]+)\}$/.exec(version)?.[1]
    const name = `${field(part, 'groupId')}:${field(part, 'artifactId')}`
    return [name, property === undefined ? version : field(plain, property)]
  })
}

/** Lockfiles with the language of their packages and their readers. If several in a folder list the same package, the first wins. */
const LOCKFILES: readonly (readonly [file: string, language: string, reader: Reader])[] = [
  ['node_modules/.package-lock.json', 'javascript', npmPackages],
  ['package-lock.json', 'javascript', npmPackages],
  ['pnpm-lock.yaml', 'javascript', pnpmPackages],
  ['bun.lock', 'javascript', bunPackages],
  ['yarn.lock', 'javascript', yarnPackages],
  ['Cargo.lock', 'rust', cargoPackages],
  ['uv.lock', 'python', tomlPackages],
  ['poetry.lock', 'python', tomlPackages],
  ['pdm.lock', 'python', tomlPackages],
  ['Pipfile.lock', 'python', pipenvPackages],
  ['composer.lock', 'php', composerPackages],
  ['go.mod', 'go', goPackages],
  ['Gemfile.lock', 'ruby', linesWith(/^ {4}([\w.-]+) \((\d[\w.]*)[^)]*\)$/gm)],
  [
    'pubspec.lock',
    'dart',
    linesWith(/^ {2}(\w+):\r?\n(?: {4}.*\r?\n){0,12}? {4}version: "([^"]+)"/gm, /dependency: transitive/),
  ],
  ['mix.lock', 'elixir', linesWith(/"(\w+)": \{(?::hex, :\w+,|:git, .*\btag:) "([^"]+)"/g)],
  ['gradle.lockfile', 'java', gradlePackages],
  ['pom.xml', 'java', mavenPackages],
  ['requirements.txt', 'python', linesWith(/^ *([\w.-]+) *(?:\[[\w, -]*\] *)?== *([^\s;*]+)(?![^\s;])/gm)],
]

export const lockfileNames = (): readonly string[] => LOCKFILES.flatMap(([name]) => (name.includes('/') ? [] : name))

/** The packages of a lockfile. Names are unique only within one language: npm and PyPI both have `redis`. */
export interface Locked {
  readonly language: string
  /** All versions of each package, the project's own first. */
  readonly versions: ReadonlyMap<string, readonly string[]>
}

/** Returns the packages in the text of a lockfile; none for another file. Throws if the text is malformed. */
export function lockedPackages(file: string, text: string, manifest = (): string => ''): Locked {
  const [, language = '', reader] = LOCKFILES.find(([name]) => name === basename(file)) ?? []
  return { language, versions: versionsByName(reader && text !== '' ? reader(text, manifest) : []) }
}

const parsedFiles = new RecentMap<string, { readonly changed: string; readonly versions: Promise<Collected> }>(
  FILES_MAX,
)

/** Returns a file's versions, cached. Empty if the file is missing, too large or malformed: versions are a hint. */
async function read(file: string, reader: Reader): Promise<Collected> {
  try {
    const { mtimeMs, size } = await stat(file)
    // A file that was read while it was being written may still have the same time.
    const changed = `${mtimeMs} ${size}`
    const known = parsedFiles.get(file)
    if (known?.changed === changed) return await known.versions
    if (size > FILE_BYTES_MAX) return NONE
    const versions = readFile(file).then(
      (bytes) => collected(reader(decodeConsole(bytes))),
      () => {
        // Unlike a malformed file, it may become readable without a change.
        parsedFiles.delete(file)
        return NONE
      },
    )
    parsedFiles.set(file, { changed, versions })
    return await versions
  } catch {
    return NONE
  }
}

/** Returns the packages of each lockfile in `folder` and above it, the nearest first. */
function lockfilesAround(folder: string) {
  return Promise.all(
    upFrom(folder)
      .slice(0, DEPTH_MAX)
      .flatMap((one) =>
        LOCKFILES.map(async ([file, language, reader]) => ({
          language,
          ...(await read(join(one, file), reader)),
        })),
      ),
  )
}

/** A package of a project. `isIndirect`: only its dependencies have it. */
interface Installed {
  readonly version: string
  readonly language: string
  readonly isIndirect: boolean
}

/**
 * Returns the packages of the lockfiles in `folder` and above it; the nearest wins. Those of `package.json` come first and
 * indirect ones last, so that a limit drops the least important.
 */
export async function packagesAround(folder: string): Promise<ReadonlyMap<string, Installed>> {
  const [lockfiles, direct] = await Promise.all([lockfilesAround(folder), directIn(folder)])
  const found = new Map<string, Installed>()
  const add = (versions: Versions, language: string, isIndirect = false): void => {
    for (const [name, version] of Object.entries(versions))
      if (!found.has(name)) found.set(name, { version, language, isIndirect: isIndirect && !direct.has(name) })
  }
  for (const { language, own } of lockfiles) add(own, language)
  add(await inNodeModules(folder, [...direct.difference(found)]), 'javascript')
  for (const { copies, language } of lockfiles) add(copies, language, true)
  return new Map([...found].toSorted(([a], [b]) => Number(direct.has(b)) - Number(direct.has(a))))
}

/** Returns the versions of `packagesAround` by name, in the same order. */
export const installedIn = async (folder: string): Promise<Versions> =>
  Object.fromEntries([...(await packagesAround(folder))].map(([name, { version }]) => [name, version]))

/** Reads versions from `node_modules`, for packages whose version no lockfile gives. */
async function inNodeModules(folder: string, names: readonly string[]): Promise<Versions> {
  const versions = await Promise.all(
    names
      .slice(0, DIRECT_MAX)
      .map((name) =>
        read(join(folder, 'node_modules', name, 'package.json'), (text) => [
          [name, fields(JSON.parse(text))['version']],
        ]),
      ),
  )
  return Object.assign({}, ...versions.map(({ own }) => own)) as Versions
}

/** Names of the direct dependencies in `package.json`. */
async function directIn(folder: string): Promise<ReadonlySet<string>> {
  const text = await readFile(join(folder, 'package.json'), 'utf8').catch(() => '')
  return new Set(dependenciesOf(readJson(text)).map(([name]) => name))
}

/**
 * Returns this machine's system and the versions installed in `folder`, up to the limit of a
 * request. Packages that `text` names come first.
 */
export async function environmentOf(folder: string, text: string) {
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
