import { basename } from 'node:path'
import { parse as parseJsonc } from 'jsonc-parser'
import { parse as parseToml } from 'smol-toml'
import { parse as parseYaml } from 'yaml'
import { fields, isObject, objects, readJson } from '../../common/index.ts'
import { byVersion } from './versions.ts'

/* The formats of lockfiles. */

/** Extracts the version from forms such as `==2.1`, `v1.4.0`, `18.3.1(react@18.3.1)`. */
export const versionOf = (value: unknown): string | undefined =>
  typeof value === 'string' ? /^[v=]*(\d[\w.+-]{0,59})/.exec(value)?.[1] : undefined

/** A package in a lockfile. `isCopy`: it belongs to a dependency, and the project may use another version. */
export type Entry = readonly [name: unknown, version: unknown, isCopy?: boolean]
/** `manifest` returns the text of the `package.json` beside the lockfile. */
export type Reader = (text: string, manifest?: () => string) => readonly Entry[]

/** Returns the versions of each package: the project's own, then those of copies from the newest to the oldest. */
export function versionsByName(entries: readonly Entry[]): ReadonlyMap<string, readonly string[]> {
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
  (text: string): readonly Entry[] =>
    [...text.matchAll(pattern)].map(([all, name, version]) => [name, version, copy?.test(all) ?? false])

/** Returns the direct dependencies of a `package.json`, or of a project in a lockfile. */
export const dependenciesOf = (project: unknown): readonly [name: string, value: unknown][] =>
  ['dependencies', 'devDependencies', 'optionalDependencies'].flatMap((group) =>
    Object.entries(fields(fields(project)[group])),
  )

/** uv, Poetry and PDM may lock a version for each Python or platform. Those are copies: the environment decides. */
const tomlPackages: Reader = (text) =>
  [...Map.groupBy(objects(parseToml(text)['package']), ({ name }) => name)].flatMap(([name, all]) =>
    all.map(({ version }): Entry => [name, version, all.length > 1]),
  )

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

/** A package is a list that begins with `name@version`. A nested copy has the path to it as its key. */
const bunPackages: Reader = (text) =>
  Object.entries(fields(fields(parseJsonc(text))['packages'])).map(([key, one]) => {
    const [, name, version] = /^(@?[^@]+)@(.*)/.exec(Array.isArray(one) ? String(one[0]) : '') ?? []
    return [name, version, key !== name]
  })

const dartPackages: Reader = (text) =>
  Object.entries(fields(fields(parseYaml(text))['packages'])).map(([name, one]) => [
    name,
    fields(one)['version'],
    fields(one)['dependency'] === 'transitive',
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
export const LOCKFILES: readonly (readonly [file: string, language: string, reader: Reader])[] = [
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
