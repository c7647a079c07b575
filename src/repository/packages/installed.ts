import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { setImmediate } from 'node:timers/promises'
import { lastChars, orUndefined, RecentMap } from '../../common/index.ts'
import { isWithin, listAncestors, listNames, relativePath } from '../../common/files/index.ts'
import { FileCache, isFile, type Manifest, readManifest, readProjectFile } from '../files.ts'
import { findRoot } from '../location.ts'
import {
  dependenciesOf,
  entriesFor,
  type LockEntry,
  LOCKFILES,
  type LockFormat,
  versionOf,
  versionsByName,
} from './lockfiles.ts'
import { findSitePackages, listDistributions, pythonName, sitePackagesNamed } from './python.ts'
import { listMembers, locatePaths, readMemberName } from './workspaces.ts'

/* Versions of the packages that a project has installed, as its lockfiles and package managers record them. */

export type Versions = Readonly<Record<string, string>>

/** A larger lockfile would hold up the node while it is parsed. */
export const LOCKFILE_BYTES_MAX = 8 * 1024 * 1024
/** Lockfiles kept in memory: more than any one project has, so that a request parses none twice. */
const FILES_MAX = 300
/** Folders whose merged packages are kept in memory. Those of members are small. */
const FOLDERS_MAX = 32
const MEMBERS_MAX = 500
/** Folders above the current one that are searched for lockfiles. */
const DEPTH_MAX = 12
/** Direct dependencies whose installed version is read one by one. */
const DIRECT_MAX = 200
/** `POST /v1/resolve` takes 300 names. */
const RELEVANT_MAX = 250
/** Characters at the end of the output, where failures are, that are searched for package names and paths. */
const TEXT_CHARS = 20_000

/** A package of a project. */
interface Installed {
  readonly version: string
  readonly language: string
  /** Only dependencies or other members of the workspace have it. */
  readonly isIndirect: boolean
  /** Members of the workspace have different versions, and this is one of them. */
  readonly isAmbiguous: boolean
}

const parsed = new FileCache<readonly LockEntry[]>(FILES_MAX)

/** Files of requirements for a project's tools. They may repeat a package of the program in an older version. */
const OF_TOOLS = /dev|test|doc|lint|local/

/** Returns the lockfiles of a folder, in the order of the table. */
export function listLockfiles(folder: string): readonly { readonly file: string; readonly format: LockFormat }[] {
  const names = new Map<string, readonly string[]>()
  const found = LOCKFILES.flatMap((format) => {
    const inner = join(folder, format.folder)
    const files = format.pattern.includes('*')
      ? names.getOrInsertComputed(inner, listNames).filter((name) => format.ending.test(`${format.folder}/${name}`))
      : [format.pattern.replace(/.*\//, '')]
    const ordered = files.toSorted((a, b) => Number(OF_TOOLS.test(a)) - Number(OF_TOOLS.test(b)))
    return ordered.flatMap((name) => (isFile(join(inner, name)) ? { file: join(inner, name), format } : []))
  })
  return found.filter(({ file }, at) => found.findIndex((one) => one.file === file) === at)
}

/** Reads what several members of a workspace share only once. Each part is the same object while its file is unchanged. */
class SourceReader {
  readonly #lockfiles = new Map<string, readonly Lockfile[]>()
  readonly #manifests = new Map<string, Manifest>()

  /** A malformed file has no entries: versions are a hint. */
  #readLockfiles(folder: string): readonly Lockfile[] {
    return this.#lockfiles.getOrInsertComputed(folder, () =>
      listLockfiles(folder).map(({ file, format: { language, reader } }) => ({
        folder,
        language,
        entries: parsed.get([file], () => orUndefined(() => reader(readProjectFile(file, LOCKFILE_BYTES_MAX))) ?? []),
      })),
    )
  }

  /** `active`: the `site-packages` that a command uses, if that is not the project's own. */
  read(cwd: string, active?: string) {
    const [around, inRepository] = [listAncestors(cwd).slice(0, DEPTH_MAX), listAncestors(cwd, '.git')]
    const home =
      inRepository.find((one) => ['package.json', 'Cargo.toml'].some((name) => isFile(join(one, name)))) ?? cwd
    const manifest = readManifest(home)
    // Node.js looks in every `node_modules` above a file, also outside the repository.
    const stores = around.map((one) => join(one, 'node_modules')).filter((one) => existsSync(one))
    const modules = dependenciesOf(manifest)
      .slice(0, DIRECT_MAX)
      .map(([name]) =>
        stores
          .values()
          .map((store) => this.#manifests.getOrInsertComputed(join(store, name), readManifest))
          .find((one) => 'version' in one),
      )
    const lockfiles = around.flatMap((one) => this.#readLockfiles(one))
    const isPython = lockfiles.some(({ language }) => language === 'python') || isFile(join(cwd, 'pyproject.toml'))
    const site = (isPython && active) || inRepository.values().map(findSitePackages).find(Boolean)
    const environment = site && parsed.get([site], () => readSitePackages(site))
    const python = /python(\d\.\d+)/.exec(site ?? '')?.[1] ?? readPinnedPython(inRepository, lockfiles)
    const top = readManifest(findRoot(cwd))
    return { home, name: readMemberName(home), manifest, top, modules, lockfiles, environment, python }
  }
}
type Sources = ReturnType<SourceReader['read']>

interface Lockfile {
  readonly folder: string
  readonly language: string
  readonly entries: readonly LockEntry[]
}

/** pip marks the packages that were asked for. */
const readSitePackages = (site: string): readonly LockEntry[] =>
  listDistributions(site).map((one) => [one.name, one.version, !existsSync(join(site, one.folder, 'REQUESTED'))])

function readPinnedPython(folders: readonly string[], lockfiles: readonly Lockfile[]): string | undefined {
  const tools = lockfiles.flatMap(({ entries, language }) => (language === 'tool' ? entries : []))
  const files = folders.map((one) => readProjectFile(join(one, '.python-version')))
  return versionOf(tools.find(([name]) => name === 'python')?.[1] ?? files.find(Boolean))
}

/** Returns the version of each package of some entries: the project's own, or else the one that all its copies have. */
function collect(entries: readonly LockEntry[], member: readonly string[]) {
  const direct = Map.groupBy(
    entries.filter(([, version, isCopy]) => !isCopy && versionOf(version)),
    ([name]) => name,
  )
  const isOfOthers = ([, , , { member: owner } = {}]: LockEntry): boolean => !!owner && !member.includes(owner)
  return [...versionsByName(entries)].flatMap(([name, [version = '', other]]) => {
    const own = direct.get(name)
    const isAmbiguous = own?.every(isOfOthers) === true && own.some(([, one]) => versionOf(one) !== version)
    return own || other === undefined ? { name, version, isCopy: !own, isAmbiguous } : []
  })
}

/** `isOwnOnly`: of the lockfiles above the member, only the entries that name it count. */
function merge(sources: Sources, isOwnOnly: boolean): ReadonlyMap<string, Installed> {
  const { environment, home, lockfiles, manifest, modules, name: memberName, python, top } = sources
  const [declared, atTop] = [manifest, top].map((one) => new Set(dependenciesOf(one).map(([name]) => name)))
  // npm lists indirect packages beside direct ones. At the top of a workspace they may be those of a member.
  const isUndeclared = (name: string): boolean => !!declared?.size && !('workspaces' in manifest) && !atTop?.has(name)
  const listings = [
    ...lockfiles,
    ...(environment ? [{ folder: home, language: 'python', entries: environment }] : []),
  ]
  const all = listings.flatMap(({ entries, folder, language }) => {
    const member = [relativePath(folder, home), memberName ?? '']
    const isAbove = isOwnOnly && !isWithin(home, folder)
    const some = isAbove
      ? entries.filter(([, , , { member: owner } = {}]) => owner && member.includes(owner))
      : entries
    return collect(entriesFor(some, { member, python }), member).map((one) => ({ ...one, language }))
  })
  const loaded = dependenciesOf(manifest).flatMap(([name], at) => {
    const version = versionOf(modules[at]?.['version'])
    return version ? { name, version, language: 'javascript', isCopy: false, isAmbiguous: false } : []
  })
  const inPython = new Map(environment ? environment.map(([name, version]) => [name, String(version)]) : [])
  const [found, pythonNames] = [new Map<string, Installed>(), new Set<string>()]
  for (const { isAmbiguous, isCopy, language, name, version } of [...loaded, ...all].sort(
    (a, b) => +a.isCopy - +b.isCopy,
  )) {
    // A Python package keeps the spelling of its lockfile.
    const normal = language === 'python' ? pythonName(name) : ''
    if (found.has(name) || pythonNames.has(normal)) continue
    if (normal) pythonNames.add(normal)
    const isIndirect = (isCopy || (language === 'javascript' && isUndeclared(name))) && !declared?.has(name)
    found.set(name, { version: inPython.get(normal) ?? version, language, isIndirect, isAmbiguous })
  }
  return new Map([...found].sort(([a], [b]) => Number(declared?.has(b)) - Number(declared?.has(a))))
}

interface Merged {
  readonly parts: readonly unknown[]
  readonly packages: ReadonlyMap<string, Installed>
  readonly versions: Versions
}
const [ofFolders, ofMembers] = [
  new RecentMap<string, Merged>(FOLDERS_MAX),
  new RecentMap<string, Merged>(MEMBERS_MAX),
]

/** Merges the sources of a folder again only if one has changed. */
function mergeOnce(folder: string, sources: Sources, isMember = false): Merged {
  const { lockfiles, modules, ...rest } = sources
  const parts = [...Object.values(rest), ...modules, ...lockfiles.map(({ entries }) => entries)]
  const [cache, key] = [isMember ? ofMembers : ofFolders, `${folder}\n${sources.python}`]
  const known = cache.get(key)
  if (known?.parts.length === parts.length && known.parts.every((part, at) => part === parts[at])) return known
  const packages = merge(sources, isMember)
  const versions = Object.fromEntries(packages.entries().map(([name, { version }]) => [name, version]))
  cache.set(key, { parts, packages, versions })
  return { parts, packages, versions }
}

/**
 * Returns the packages that code in `folder` uses. What is installed wins over a lockfile, and the nearest lockfile over
 * those above it. Those of `package.json` come first and indirect ones last, so that a limit drops the least important.
 */
export const readPackages = (folder: string, site?: string): ReadonlyMap<string, Installed> =>
  mergeOnce(folder, new SourceReader().read(folder, site)).packages

/** Returns the versions of `readPackages` by name, in the same order. */
export const readVersions = (folder: string): Versions => mergeOnce(folder, new SourceReader().read(folder)).versions

/** Returns the version of Python that a folder's virtual environment has, or that its files ask for. */
export const readPython = (folder: string): string | undefined => new SourceReader().read(folder).python

/**
 * Reads a folder and the members below it. The result gives the folder's packages, and the versions in which each member
 * differs, by its path from the root. It reads no more files, and takes the version of Python that is on the PATH.
 */
export async function readWorkspace(folder: string, site: string | undefined) {
  const [root, reader] = [findRoot(folder), new SourceReader()]
  const [own, members] = [reader.read(folder, site), [] as Sources[]]
  for (const member of await listMembers(folder)) {
    await setImmediate()
    members.push({ ...reader.read(member, site), home: member })
  }
  return (onPath: string | undefined) => {
    const withPython = (sources: Sources): Sources => ({ ...sources, python: sources.python ?? onPath })
    const { packages, versions } = mergeOnce(folder, withPython(own))
    const differing = members.flatMap((sources) =>
      Object.entries(mergeOnce(sources.home, withPython(sources), true).versions).flatMap(([name, version]) =>
        versions[name] === version ? [] : { member: relativePath(root, sources.home), name, version },
      ),
    )
    return { packages, differing }
  }
}

/** Returns the packages of the member of a workspace in which a command has failed, or else those of its folder. */
export async function readFailedPackages(folder: string, output: string): Promise<Versions> {
  const end = lastChars(output, TEXT_CHARS)
  const { member = folder } = await locatePaths(folder, end)
  const packages = readPackages(member, sitePackagesNamed(end))
  return Object.fromEntries(
    packages.entries().flatMap(([name, one]) => (one.isAmbiguous ? [] : [[name, one.version]])),
  )
}

/** Returns this machine's system and the versions for an output, up to the limit of a request. Those that it names come first. */
export async function readEnvironment(folder: string, text: string) {
  const installed = Object.entries(await readFailedPackages(folder, text))
  const end = lastChars(text, TEXT_CHARS)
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
