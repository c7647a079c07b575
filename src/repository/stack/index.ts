import { basename, dirname, extname, join, resolve } from 'node:path'
import { orUndefined } from '../../common/index.ts'
import { caller, listNames } from '../../common/files/index.ts'
import { isTechnology } from '../../resolve/concepts/index.ts'
import { readProjectFile } from '../files.ts'

/** Parent folders that are searched for a manifest. */
const UP_MAX = 4
/** Folders below a project's own that are a part of it, and those that hold several, as in a monorepo. */
const PART = /^(?:frontend|backend|client|server|web|ui|api|app)$/
const PARTS = /^(?:apps|crates|packages|services)$/
const PART_MANIFESTS_MAX = 40
/** Limit of names in a question. */
const STACK_MAX = 32

/** Reads a project's language and dependencies from a manifest. */
type Reader = (text: string) => readonly string[]

/** Returns the first group of each match. */
const captured = (text: string, pattern: RegExp): readonly string[] =>
  [...text.matchAll(pattern)].flatMap(([, name]) => name ?? [])

/** A range that allows only one major version: `^3.4`, `~> 7.1`, `==4.2`, `5`. Before 1.0, the minor version counts as major. */
const PINNED = /^\s*(?:\^|~[>=]?|==?)?\s*v?(0\.\d+|[1-9]\d*)\b(?!.*(?:\|\|| - ))/

/** Adds the major version to the name of a technology, `react@19`, since a guide may need another one. */
function withVersion(name: string, range = ''): string {
  const major = isTechnology(name) ? PINNED.exec(range)?.[1] : undefined
  return major === undefined ? name : `${name}@${major}`
}

const bare = (name: string): string => name.replace(/@[\d.]+$/, '')

/** Returns the dependencies that a pattern finds; its groups are the name and the range. */
const declared = (text: string, pattern: RegExp): readonly string[] =>
  [...text.matchAll(pattern)].map(([, name = '', range]) => withVersion(name, range))

/** Reads one requirement of Python: `uvicorn[standard]==0.30`. */
const requirement: Reader = (text) => declared(text, /^([A-Za-z][\w.-]*)(?:\[[^\]]*\])?(.*)/g)

const springIn: Reader = (text) => (text.includes('org.springframework') ? ['spring'] : [])

const READERS: Readonly<Record<string, Reader>> = {
  'package.json': (text) => {
    const { dependencies, devDependencies, engines, packageManager } = JSON.parse(text) as Manifest
    return [
      'node',
      ...(typeof packageManager === 'string' ? [packageManager.split('@')[0] ?? ''] : []),
      ...Object.entries({ ...engines, ...dependencies, ...devDependencies })
        .filter(([name]) => !name.startsWith('@types/'))
        .map(([name, range]) => withVersion(name, String(range))),
    ]
  },
  'tsconfig.json': () => ['typescript'],
  'pyproject.toml': (text) => ['python', ...pythonDependenciesIn(text)],
  'requirements.txt': (text) => ['python', ...text.split('\n').flatMap(requirement)],
  'setup.py': () => ['python'],
  Pipfile: (text) => ['python', ...tableKeys(text, /^\[(?:dev-)?packages\]$/)],
  'Cargo.toml': (text) => ['rust', ...tableKeys(text, /^\[(?:dev-|workspace\.)?dependencies\]$/)],
  'go.mod': (text) => [
    'go',
    ...captured(text, /^\s*(?:require )?([\w.-]+\/\S+?)(?:\/v\d+)? v\d\S*\s*$/gm).map((path) => basename(path)),
  ],
  Gemfile: (text) => ['ruby', ...declared(text, /^\s*gem ['"]([\w-]+)['"](?:, *['"](.*))?/gm)],
  'composer.json': (text) => {
    const { require = {} } = JSON.parse(text) as { readonly require?: object }
    return ['php', ...Object.keys(require).map((name) => basename(name.replace(/\/framework$/, '')))]
  },
  'pom.xml': (text) => ['java', 'maven', ...springIn(text), ...captured(text, /<artifactId>([\w.-]+)</g)],
  'build.gradle': (text) => ['java', 'gradle', ...springIn(text)],
  'build.gradle.kts': (text) => ['kotlin', 'gradle', ...springIn(text)],
  'build.sbt': () => ['scala'],
  'mix.exs': () => ['elixir'],
  'pubspec.yaml': (text) => ['dart', ...(text.includes('sdk: flutter') ? ['flutter'] : [])],
  'Package.swift': () => ['swift'],
  'CMakeLists.txt': () => ['cplusplus'],
  'deno.json': () => ['deno'],
  '*.csproj': () => ['dotnet'],
  '*.sln': () => ['dotnet'],
  '*.slnx': () => ['dotnet'],
  'pnpm-workspace.yaml': () => ['pnpm'],
  'yarn.lock': () => ['yarn'],
  Dockerfile: () => ['docker'],
  'docker-compose.yml': () => ['docker'],
  'compose.yaml': () => ['docker'],
}

const readerOf = (name: string): Reader | undefined =>
  Object.hasOwn(READERS, name) ? READERS[name] : READERS[`*${extname(name)}`]

interface Manifest {
  readonly dependencies?: object
  readonly devDependencies?: object
  readonly engines?: object
  readonly packageManager?: unknown
}

/**
 * Returns the languages and dependencies of the project in this folder, from the manifests here or in the nearest
 * parent folder with one, and from those of its parts. Empty when there is none; unreadable files are skipped.
 */
export async function readStack(cwd = caller().cwd()): Promise<readonly string[]> {
  const { folder, manifests } = findManifests(cwd)
  const below = (path: string): readonly string[] =>
    listNames(join(folder, path)).flatMap((name) => (name.startsWith('.') ? [] : join(path, name)))
  const parts = below('')
    .flatMap((name) => (PARTS.test(name) ? below(name) : PART.test(name) ? name : []))
    .flatMap(below)
    .filter((path) => readerOf(basename(path)))
  return readManifests(folder, [...manifests, ...parts.toSorted().slice(0, PART_MANIFESTS_MAX)])
}

/**
 * Adds the stack of this folder to a call of the tool `guide_feature` that names none. One that names a stack gets the
 * versions of the packages that it mentions.
 */
export async function addStack(call: string): Promise<string> {
  const message = JSON.parse(call) as {
    readonly params: { readonly arguments: { goal?: unknown; stack?: string | readonly string[] } }
  }
  const { arguments: given } = message.params
  const here = await readStack()
  if (!given.stack?.length) given.stack = here
  else if (typeof given.stack !== 'string') {
    const words =
      JSON.stringify([given.goal, given.stack])
        .toLowerCase()
        .match(/[a-z]{3,}/g) ?? []
    const versions = here.filter(
      (name) => name !== bare(name) && words.some((word) => name.toLowerCase().startsWith(word)),
    )
    given.stack = [...given.stack, ...versions.slice(0, Math.max(0, STACK_MAX - given.stack.length))]
  }
  return JSON.stringify(message)
}

/** Returns the folder of the project: the one with its manifests, else its repository, else `cwd`. */
export const findProjectFolder = async (cwd = caller().cwd()): Promise<string> => findManifests(cwd).folder

function findManifests(cwd: string): { readonly folder: string; readonly manifests: readonly string[] } {
  let folder = resolve(cwd)
  for (let up = 0; up <= UP_MAX; up++) {
    const names: readonly string[] = listNames(folder)
    const manifests = names.filter((name) => readerOf(name)).sort()
    // CMake has a file in every folder of a project.
    if (manifests.some((name) => name !== 'CMakeLists.txt') || names.includes('.git')) return { folder, manifests }
    const above = dirname(folder)
    if (above === folder) break
    folder = above
  }
  return { folder: resolve(cwd), manifests: [] }
}

function readManifests(folder: string, names: readonly string[]): readonly string[] {
  const lists = names.map(
    (name) => orUndefined(() => readerOf(basename(name))?.(readProjectFile(join(folder, name)))) ?? [],
  )
  // Languages, tools and frameworks first, since there may be hundreds of dependencies.
  const first = lists.flatMap((list) => list.slice(0, 1))
  const others = lists.flatMap((list) => list.slice(1))
  const all = [...first, ...others.filter((name) => isTechnology(bare(name))), ...others].map((name) =>
    name.slice(0, 60),
  )
  return [...new Set(all.filter((name) => /^[!-~]+$/.test(name)))].slice(0, STACK_MAX)
}

/** `dependencies = ["fastapi>=0.110"]` and the tables of Poetry. */
const pythonDependenciesIn = (text: string): readonly string[] => [
  ...(text.match(/^[ \t]*(?:dependencies *= *\[ *)?["'][^#\n]*/gm) ?? [])
    .flatMap((line) => line.match(/"[^"]*"|'[^']*'/g) ?? [])
    .filter((quoted) => /^.[A-Za-z][\w.-]*\s*(?:\[[^\]]*\])?\s*[<>=~!;,"']/.test(quoted))
    .flatMap((quoted) => requirement(quoted.slice(1))),
  ...tableKeys(text, /^\[tool\.poetry\.(?:group\.\w+\.)?dependencies\]$/).filter((name) => bare(name) !== 'python'),
]

/** Returns the dependencies in a TOML table. */
function tableKeys(text: string, head: RegExp): readonly string[] {
  let isInside = false
  return text.split('\n').flatMap((line) => {
    const entry = line.trim()
    if (entry.startsWith('[')) isInside = head.test(entry)
    return isInside ? declared(entry, /^([A-Za-z][\w-]*)\s*[.=](?:\s*["'](.*))?/g) : []
  })
}
