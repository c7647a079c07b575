import { existsSync, statSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { decodeConsole, fields, orUndefined, readJson, RecentMap } from '../../common/index.ts'
import { upFrom } from '../../common/files/index.ts'
import { repositoryOf } from '../index.ts'
import { dependenciesOf, type Entry, LOCKFILES, type Reader, versionOf, versionsByName } from './lockfiles.ts'
import { distributionsIn, pythonName, sitePackagesIn } from './python.ts'

/* Versions of the packages that a project has installed, as its lockfiles and package managers record them. */

export type Versions = Readonly<Record<string, string>>

/** A larger lockfile would hold up the node while it is parsed. */
const FILE_BYTES_MAX = 8 * 1024 * 1024
/** Files kept in memory: more than any one project has, so that a request parses none twice. */
const FILES_MAX = 1_000
/** Folders whose merged packages are kept in memory. */
const FOLDERS_MAX = 32
/** Folders above the current one that are searched for lockfiles. */
const DEPTH_MAX = 12
/** Direct dependencies whose installed version is read one by one. */
const DIRECT_MAX = 200
/** `POST /v1/resolve` takes 300 names. */
const RELEVANT_MAX = 250
/** Characters at the end of the output, where failures are, that are searched for package names. */
const TEXT_CHARS = 20_000

/** The version of each package: the project's `own`, or else the one that all its `copies` have. */
type Collected = Readonly<Record<'own' | 'copies', Versions>>

function collected(entries: readonly Entry[]): Collected {
  const names = new Set(entries.flatMap(([name, value, isCopy]) => (isCopy || !versionOf(value) ? [] : [name])))
  const [own, copies]: [Record<string, string>, Record<string, string>] = [{}, {}]
  for (const [name, [version = '', other]] of versionsByName(entries))
    if (names.has(name)) own[name] = version
    else if (other === undefined) copies[name] = version
  return { own, copies }
}

const parsedFiles = new RecentMap<string, { readonly changed: string; readonly parsed: Promise<unknown> }>(FILES_MAX)

/**
 * Returns what `parse` makes of a file or folder, cached until it changes. Nothing if it is missing, too large or
 * malformed: versions are a hint. One path has one `parse`.
 */
function cached<T>(path: string, parse: () => Promise<T>): Promise<T | undefined> | undefined {
  // Most of these paths are missing, and the asynchronous call would make an exception for each.
  const found = orUndefined(() => statSync(path, { throwIfNoEntry: false }))
  if (!found || found.size > FILE_BYTES_MAX) return undefined
  // A file that was read while it was being written may still have the same time.
  const changed = `${found.ino} ${found.mtimeMs} ${found.size}`
  const known = parsedFiles.get(path)
  if (known?.changed === changed) return known.parsed as Promise<T | undefined>
  const parsed = parse().catch((error: unknown) => {
    // Unlike a malformed file, an unreadable one may be mended without a change.
    if (fields(error)['syscall']) parsedFiles.delete(path)
    return undefined
  })
  parsedFiles.set(path, { changed, parsed })
  return parsed
}

/** The packages that one file or folder lists. */
interface Listing extends Collected {
  readonly language: string
}

const lockfile = (file: string, language: string, reader: Reader) =>
  cached(file, async (): Promise<Listing> => ({
    language,
    ...collected(reader(decodeConsole(await readFile(file)))),
  }))

const manifestIn = (folder: string) => {
  const file = join(folder, 'package.json')
  return cached(file, async () => {
    const manifest = readJson(await readFile(file, 'utf8'))
    const direct = new Set(dependenciesOf(manifest).map(([name]) => name))
    return {
      version: versionOf(fields(manifest)['version']),
      direct,
      hasWorkspaces: 'workspaces' in fields(manifest),
    }
  })
}

/** Returns the packages of the repository's nearest virtual environment. pip marks those that were asked for. */
function virtualEnvironment(folder: string) {
  const site = upFrom(folder, '.git').values().map(sitePackagesIn).find(Boolean)
  if (site === undefined) return undefined
  const entries = (): readonly Entry[] =>
    distributionsIn(site).map((one) => [one.name, one.version, !existsSync(join(site, one.folder, 'REQUESTED'))])
  return cached(site, () => Promise.try(() => collected(entries())))
}

/** Returns all that is read for a folder. Each part is the same object for as long as its file is unchanged. */
async function sourcesAround(folder: string) {
  const manifest = await manifestIn(folder)
  const direct = [...(manifest?.direct ?? [])].slice(0, DIRECT_MAX)
  const around = upFrom(folder).slice(0, DEPTH_MAX)
  const [environment, modules, lockfiles] = await Promise.all([
    virtualEnvironment(folder),
    Promise.all(direct.map(async (name) => manifestIn(join(folder, 'node_modules', name)))),
    Promise.all(
      around.flatMap((one) =>
        LOCKFILES.flatMap(([file, language, reader]) => lockfile(join(one, file), language, reader) ?? []),
      ),
    ),
  ])
  return { manifest, top: await manifestIn(repositoryOf(folder)), environment, modules, lockfiles }
}

/** A package of a project. `isIndirect`: only its dependencies have it. */
interface Installed {
  readonly version: string
  readonly language: string
  readonly isIndirect: boolean
}

function merged({ environment, lockfiles, manifest, modules, top }: Awaited<ReturnType<typeof sourcesAround>>) {
  const direct = manifest?.direct ?? new Set<string>()
  // npm lists indirect packages beside direct ones. At the top of a workspace they may be those of a member.
  const isUndeclared = (name: string): boolean =>
    direct.size > 0 && !manifest?.hasWorkspaces && !top?.direct.has(name)
  const inPython = new Map(Object.entries({ ...environment?.copies, ...environment?.own }))
  const found = new Map<string, Installed>()
  const pythonNames = new Set<string>()
  const add = (versions: Versions, language: string, isIndirect = false): void => {
    for (const [name, locked] of Object.entries(versions)) {
      // A Python package keeps the spelling of its lockfile.
      const python = language === 'python' ? pythonName(name) : ''
      if (found.has(name) || pythonNames.has(python)) continue
      if (python) pythonNames.add(python)
      found.set(name, {
        version: inPython.get(python) ?? locked,
        language,
        isIndirect: (isIndirect || (language === 'javascript' && isUndeclared(name))) && !direct.has(name),
      })
    }
  }
  for (const [at, name] of [...direct].entries()) {
    const version = modules[at]?.version
    if (version) add({ [name]: version }, 'javascript')
  }
  const listings = [...lockfiles, environment && { ...environment, language: 'python' }].filter(
    (one) => one !== undefined,
  )
  for (const { language, own } of listings) add(own, language)
  for (const { copies, language } of listings) add(copies, language, true)
  const packages = [...found].toSorted(([a], [b]) => Number(direct.has(b)) - Number(direct.has(a)))
  return {
    packages: new Map(packages),
    versions: Object.fromEntries(packages.map(([name, { version }]) => [name, version])),
  }
}

const mergedFolders = new RecentMap<string, { readonly parts: readonly unknown[] } & ReturnType<typeof merged>>(
  FOLDERS_MAX,
)

async function mergedAround(folder: string) {
  const sources = await sourcesAround(folder)
  const parts = Object.values(sources).flat()
  const known = mergedFolders.get(folder)
  if (known?.parts.length === parts.length && known.parts.every((part, at) => part === parts[at])) return known
  const made = { parts, ...merged(sources) }
  mergedFolders.set(folder, made)
  return made
}

/**
 * Returns the packages of `folder`. What is installed wins over a lockfile, and the nearest lockfile over those above
 * it. Those of `package.json` come first and indirect ones last, so that a limit drops the least important.
 */
export const packagesAround = async (folder: string): Promise<ReadonlyMap<string, Installed>> =>
  (await mergedAround(folder)).packages

/** Returns the versions of `packagesAround` by name, in the same order. */
export const installedIn = async (folder: string): Promise<Versions> => (await mergedAround(folder)).versions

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
