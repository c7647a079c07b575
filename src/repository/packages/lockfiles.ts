import { posix } from 'node:path'
import { parse as parseJsonc } from 'jsonc-parser'
import { parse as parseToml } from 'smol-toml'
import { parse as parseYaml } from 'yaml'
import { fields, isObject, objects, readJson } from '../../common/index.ts'
import { markerHolds } from './markers.ts'
import { byVersion } from './versions.ts'

/* The formats of lockfiles, and of the other files in which projects write versions. */

/** Extracts the version from forms such as `==2.1`, `v1.4.0`, `18.3.1(react@18.3.1)`, and `1!2.0` with Python's epoch. */
export const versionOf = (value: unknown): string | undefined =>
  typeof value === 'string' ? /^[v=]*(?:\d+!)?(\d[\w.+-]{0,59})/.exec(value)?.[1] : undefined

/** Limits an entry to a member of a workspace, by its folder or name, or to the environments of a Python marker. */
interface Condition {
  readonly member?: string | undefined
  readonly marker?: string | undefined
}

/** A package in a lockfile. `isCopy`: it belongs to a dependency, and the project may use another version. */
export type LockEntry = readonly [name: unknown, version: unknown, isCopy?: boolean, condition?: Condition]
/** `manifest` returns the text of the `package.json` beside the lockfile. */
export type LockReader = (text: string, manifest?: () => string) => readonly LockEntry[]

/** Who uses the packages of a lockfile. */
export interface PackageUser {
  /** The folder of a workspace's member from the lockfile, and its name. */
  readonly member?: readonly string[]
  readonly python?: string | undefined
}

/** Returns the entries that apply to a user: those of its member first, and those of other members last. */
export function entriesFor(
  entries: readonly LockEntry[],
  { member = [], python }: PackageUser,
): readonly LockEntry[] {
  const holds = ([, , , { marker } = {}]: LockEntry): boolean | undefined => !marker || markerHolds(marker, python)
  const undecided = Map.groupBy(
    entries.filter((one) => holds(one) === undefined),
    ([name]) => name,
  )
  const ranked = entries.flatMap((entry) => {
    const [name, version, isCopy = false, condition = {}] = entry
    const rank = condition.member === undefined ? 1 : member.includes(condition.member) ? 0 : 2
    // Of several versions for unknown environments, none is the project's own.
    const isOpen = holds(entry) === undefined && new Set(undecided.get(name)?.map(([, one]) => one)).size > 1
    return holds(entry) === false
      ? []
      : { rank, entry: [name, version, (isCopy && rank > 0) || isOpen, condition] as const }
  })
  return ranked.sort((a, b) => a.rank - b.rank).map(({ entry }) => entry)
}

/** Returns the versions of each package: the project's own, then those of copies from the newest to the oldest. */
export function versionsByName(entries: readonly LockEntry[]): ReadonlyMap<string, readonly string[]> {
  const found = new Map<string, readonly string[]>()
  const copies = entries.filter(([, , isCopy]) => isCopy).sort(([, a], [, b]) => byVersion(String(b), String(a)))
  for (const [name, value] of [...entries.filter(([, , isCopy]) => !isCopy), ...copies]) {
    const version = versionOf(value)
    if (typeof name === 'string' && version !== undefined) found.set(name, [...new Set(found.get(name)).add(version)])
  }
  return found
}

/** Reads a format with a pattern for the name and the version. `copy` matches the text of an indirect dependency. */
const linesWith =
  (pattern: RegExp, copy?: RegExp) =>
  (text: string): readonly LockEntry[] =>
    [...text.matchAll(pattern)].map(([all, name, version]) => [name, version, copy?.test(all) ?? false])

/** Returns the direct dependencies of a `package.json`, or of a project in a lockfile. */
export const dependenciesOf = (project: unknown): readonly [name: string, value: unknown][] =>
  ['dependencies', 'devDependencies', 'optionalDependencies'].flatMap((group) =>
    Object.entries(fields(fields(project)[group])),
  )

/** uv, Poetry and PDM may lock a version for each Python or platform. Without markers, the environment decides. */
const tomlPackages: LockReader = (text) =>
  [...Map.groupBy(objects(parseToml(text)['package']), ({ name }) => name)].flatMap(([name, all]) =>
    all.map(({ markers, 'resolution-markers': ofUv = markers, version }): LockEntry => {
      const marker = [ofUv].flat().filter((one) => typeof one === 'string')
      const isMarked = all.length > 1 && marker.length > 0
      return isMarked
        ? [name, version, false, { marker: `(${marker.join(') or (')})` }]
        : [name, version, all.length > 1]
    }),
  )

/** Only pinned versions count. A line may go on with hashes or a comment. */
const requirements: LockReader = (text) =>
  Array.from(
    text
      .replaceAll(/\\\r?\n/g, ' ')
      .matchAll(/^ *([\w.-]+) *(?:\[[\w, -]*\] *)?===? *([^\s;*]+)(?![^\s;])(?: *;((?:(?! --| #).)*))?/gm),
    ([, name, version, marker]) => [name, version, false, { marker }],
  )

/** The project's crates have no `source`. They name a dependency with its version if the lockfile has several. */
const cargoPackages: LockReader = (text) => {
  const all = objects(parseToml(text)['package'])
  const uses = all.flatMap(({ dependencies = [], name: member, source }) =>
    source ? [] : [dependencies].flat().map((one) => ({ member: String(member), uses: String(one).split(' (')[0] })),
  )
  const users = Map.groupBy(uses, (one) => one.uses)
  return all.flatMap(({ name, source, version }): readonly LockEntry[] => {
    const members = users.get([name, version].join(' '))
    if (members) return members.map(({ member }) => [name, version, false, { member }])
    return [[name, version, source !== undefined && !users.has(String(name))]]
  })
}

const npmPackages: LockReader = (text) => {
  // Lockfiles of npm 6 have only `dependencies`.
  const { dependencies, packages } = fields(JSON.parse(text))
  return Object.entries(fields(packages ?? dependencies)).map(([place, one]) => [
    packages ? /(?:^|\/)node_modules\/((?:@[^/]+\/)?[^/]+)$/.exec(place)?.[1] : place,
    fields(one)['version'],
    place.includes('/node_modules/'),
    { member: /^((?:(?!node_modules\/).)+)\/node_modules\/(?:@[^/]+\/)?[^/]+$/.exec(place)?.[1] },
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
const pnpmPackages: LockReader = (file) => {
  // Since pnpm 11, a document with the packages of pnpm itself may come first.
  const text = file.split(/^---$/m).at(-1) ?? ''
  const [head = ''] = text.split(/^(?:packages|snapshots):/m, 1)
  // The settings above the importers may have lists.
  const { importers, ...root } = fields(yamlMaps(head.slice(Math.max(0, head.search(/^importers:/m)))))
  const direct = Object.entries({ '.': root, ...fields(importers) }).flatMap(([folder, importer]) =>
    dependenciesOf(importer).map(([name, entry]): LockEntry => {
      // The version of an alias begins with the name of its package.
      const version = String(isObject(entry) ? entry['version'] : entry).replace(
        /^(?!\d+\.\d)\/?(?:@[\w.-]+\/)?[\w.-]+[@/]/,
        '',
      )
      return [name, version.split('_')[0], false, { member: folder === '.' ? undefined : folder }]
    }),
  )
  // Format 5 has `/name/1.0.0_peers`, format 6 `/name@1.0.0(peers)`, format 9 no slash.
  const all = linesWith(/^ {2}'?\/?((?:@[\w.-]+\/)?[\w.-]+)[@/](\d+\.\d[\da-z.+-]*)/gim)(text)
  return [...direct, ...all.map(([name, version]): LockEntry => [name, version, true])]
}

/** A package is a list that begins with `name@version`. A nested copy has the path to it as its key. */
const bunPackages: LockReader = (text) =>
  Object.entries(fields(fields(parseJsonc(text))['packages'])).map(([key, one]) => {
    const [, name, version] = /^(@?[^@]+)@(.*)/.exec(Array.isArray(one) ? String(one[0]) : '') ?? []
    return [name, version, key !== name, { member: key.slice(0, -`/${name}`.length) || undefined }]
  })

const dartPackages: LockReader = (text) =>
  Object.entries(fields(fields(parseYaml(text))['packages'])).map(([name, one]) => [
    name,
    fields(one)['version'],
    fields(one)['dependency'] === 'transitive',
  ])

/**
 * An entry lists the ranges that it satisfies. The project's are in `package.json`, and since Yarn 2 in its workspaces.
 * Without `manifest` all entries are copies, so that `node_modules` decides: the lockfile may not be installed yet.
 */
const yarnPackages: LockReader = (text, manifest) => {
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
    return ranges.map((range): LockEntry => [/^(@?[^@]+)@/.exec(range)?.[1], version, !own.has(plain(range))])
  })
}

/** A module's replacement by another version is what gets built. */
const goPackages: LockReader = (text) => {
  // The left side is a module, with or without the version to replace.
  const replacements = text.matchAll(/^(?:replace)?[ \t]+((\S+)(?: v\S+)?) => \2 (v\S+)/gm)
  const replaced = new Map(replacements.map(([, left, , version]) => [left, version]))
  const required = text.split(/^(?=[a-z]+[ \t(])/m).filter((directive) => directive.startsWith('require'))
  const modules = linesWith(/^(?:require)?[ \t]*(\w\S*)[ \t]+(v\S+).*/gm, /\/\/ indirect/)(required.join(''))
  return modules.map(([name, version, isCopy = false]) => [
    name,
    replaced.get([name, version].join(' ')) ?? replaced.get(String(name)) ?? version,
    isCopy,
  ])
}

/** Each configuration has its own versions. The program's come first, then those of its compiler, tests and tools. */
const gradlePackages: LockReader = (text) =>
  [/[=,](?:release)?runtimeClasspath/i, /[=,]compileClasspath/, /Classpath/, /=/].flatMap((configuration) =>
    linesWith(/^([\w.-]+:[\w.-]+):([^=\s]+)=/gm)(
      text
        .split('\n')
        .filter((line) => configuration.test(line))
        .join('\n'),
    ),
  )

const composerPackages: LockReader = (text) => {
  const lock = fields(JSON.parse(text))
  return [...objects(lock['packages']), ...objects(lock['packages-dev'])].map((one) => [one['name'], one['version']])
}

/** Besides `default` and `develop`, a project may have categories of its own. */
const pipenvPackages: LockReader = (text) => {
  const { _meta, default: main, ...others } = fields(JSON.parse(text))
  return [main, ...Object.values(others)].flatMap((group) =>
    Object.entries(fields(group)).map(([name, one]): LockEntry => [name, fields(one)['version']]),
  )
}

/** Direct dependencies, and then the managed ones, which they override. Versions may be given in properties. */
const mavenPackages: LockReader = (text) => {
  const plain = text.replaceAll(/<!--[\s\S]*?-->/g, '')
  const field = (part: string, name: string): string =>
    new RegExp(`<${name}>\\s*([^<]*?)\\s*</${name}>`).exec(part)?.[1] ?? ''
  const managed = /<dependencyManagement>[\s\S]*?<\/dependencyManagement>/g
  const ordered = plain.replaceAll(managed, '') + (plain.match(managed)?.join('') ?? '')
  return [...ordered.matchAll(/<(dependency|parent)>([\s\S]*?)<\/\1>/g)].map(([, , part = '']) => {
    const version = field(part, 'version')
    const property = /^\$\{([\w.-]+)\}$/.exec(version)?.[1]
    const name = `${field(part, 'groupId')}:${field(part, 'artifactId')}`
    return [name, property === undefined ? version : field(plain, property)]
  })
}

/** A library is `"group:name:version"` or a table, whose version may refer to the table `versions`. */
const gradleCatalog: LockReader = (text) => {
  const { libraries, plugins, versions } = parseToml(text)
  const plain = (version: unknown): unknown => {
    const { prefer, ref, require, strictly } = fields(version)
    return typeof ref === 'string' ? plain(fields(versions)[ref]) : (prefer ?? strictly ?? require ?? version)
  }
  return [...Object.values(fields(libraries)), ...Object.values(fields(plugins))].map((one): LockEntry => {
    if (typeof one === 'string') return [one.replace(/:[^:]*$/, ''), one.split(':').at(-1)]
    const { group, id, module, name, version } = fields(one)
    return [id ?? module ?? [group, name].join(':'), plain(version)]
  })
}

/** A tool has a version, a table or a list of these. Its name may have a source: `npm:prettier`, `aqua:cli/cli`. */
const miseTools: LockReader = (text) =>
  Object.entries(fields(parseToml(text)['tools'])).map(([name, value]) => {
    const [first] = [value].flat()
    return [name.replace(/.*[:/]/, ''), String(fields(first)['version'] ?? first).replace(/^[a-z-]+-(?=\d)/, '')]
  })

/**
 * The files with versions, the language of their packages, and their readers. A `*` stands for any part of a name. If
 * several files of a folder list the same package, the first wins.
 */
const ROWS: readonly (readonly [pattern: string, language: string, reader: LockReader])[] = [
  ['node_modules/.package-lock.json', 'javascript', npmPackages],
  ['node_modules/.pnpm/lock.yaml', 'javascript', pnpmPackages],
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
  ['pubspec.lock', 'dart', dartPackages],
  ['mix.lock', 'elixir', linesWith(/"(\w+)": \{(?::hex, :\w+,|:git, .*\btag:) "([^"]+)"/g)],
  ['gradle.lockfile', 'java', gradlePackages],
  ['gradle/*.versions.toml', 'java', gradleCatalog],
  ['pom.xml', 'java', mavenPackages],
  ['requirements.txt', 'python', requirements],
  ['requirements/*.txt', 'python', requirements],
  ['*requirements*.txt', 'python', requirements],
  ['mise.toml', 'tool', miseTools],
  ['.mise.toml', 'tool', miseTools],
  ['.tool-versions', 'tool', linesWith(/^([\w.-]+)[ \t]+(?:[a-z-]+-)?(\S+)/gm)],
]

export const LOCKFILES = ROWS.map(([pattern, language, reader]) => {
  const source = pattern
    .split('*')
    .map((part) => RegExp.escape(part))
    .join(String.raw`[^/\0]*`)
  const folder = posix.dirname(pattern)
  return { pattern, language, reader, folder, source, ending: new RegExp(`(?:^|/)${source}$`) }
})
export type LockFormat = (typeof LOCKFILES)[number]

/** The formats that projects commit. */
export const COMMITTED_LOCKFILES = LOCKFILES.filter(({ folder }) => !folder.startsWith('node_modules'))

/** Returns the format of a committed lockfile; undefined for another file. */
export const formatOf = (path: string): LockFormat | undefined =>
  COMMITTED_LOCKFILES.find(({ ending }) => ending.test(path.replaceAll('\\', '/')))

/** The packages of a lockfile. Names are unique only within one language: npm and PyPI both have `redis`. */
export interface Locked {
  readonly language: string
  /** All versions of each package, the project's own first. */
  readonly versions: ReadonlyMap<string, readonly string[]>
}

/**
 * Returns the packages in the text of a lockfile; none for another file. Without a user, they are those of all members
 * and environments. Throws if the text is malformed.
 */
export function parseLockfile(file: string, text: string, manifest = (): string => '', user?: PackageUser): Locked {
  const { language = '', reader } = formatOf(file) ?? {}
  const entries = reader && text !== '' ? reader(text, manifest) : []
  return { language, versions: versionsByName(user ? entriesFor(entries, user) : entries) }
}
