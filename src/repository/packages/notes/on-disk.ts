import { closeSync, existsSync, openSync, readSync, realpathSync, statSync } from 'node:fs'
import { join, sep } from 'node:path'
import { fields, orUndefined, readJson } from '../../../common/index.ts'
import { listAncestors, listNames } from '../../../common/files/index.ts'
import { findSitePackages, listDistributions, pythonName, sitePackagesNamed } from '../python.ts'

/* Finds an installed package, and reads its files within limits. */

/** The start of a larger file is read; changelogs have their newest versions there. */
const FILE_BYTES_MAX = 256 * 1024
/** Folders of a monorepo in which a package is looked for. */
const WORKSPACES_MAX = 300

const NAME = /^(?:@\w[\w.-]*\/)?\w[\w.-]*$/

/** Returns the text of a file. Empty if it is missing or, after links are resolved, outside the real path `root`. */
export function readPackageFile(root: string, file: string): string {
  const read = (): string => {
    const path = realpathSync.native(join(root, file))
    const found = statSync(path)
    if (!path.startsWith(root + sep) || !found.isFile()) return ''
    const bytes = Buffer.allocUnsafe(Math.min(found.size, FILE_BYTES_MAX))
    const handle = openSync(path, 'r')
    try {
      return bytes.toString('utf8', 0, readSync(handle, bytes))
    } finally {
      closeSync(handle)
    }
  }
  return orUndefined(read) ?? ''
}

export type Package =
  | { readonly language: 'javascript'; readonly root: string; readonly manifest: Readonly<Record<string, unknown>> }
  /** `root` is `site-packages`, and `info` the package's `.dist-info` in it. */
  | { readonly language: 'python'; readonly root: string; readonly info: string }

const listFolders = (folder: string): readonly string[] =>
  listNames(folder)
    .filter((name) => /^(?!node_modules$)[^.]+$/.test(name))
    .slice(0, WORKSPACES_MAX)
    .map((name) => join(folder, name))

/** Yields the folders whose `node_modules` may hold a package: as Node.js looks, in pnpm's store, in workspaces. */
function* listOwners(folder: string, name: string, version: string): Generator<string> {
  const above = listAncestors(folder)
  yield* above
  const stored = `${name.replace('/', '+')}@${version}`
  for (const store of above.map((one) => join(one, 'node_modules', '.pnpm')))
    for (const entry of listNames(store)) if (entry.startsWith(stored)) yield join(store, entry)
  const children = listFolders(folder)
  yield* children
  yield* children.values().flatMap(listFolders).take(WORKSPACES_MAX)
}

function findNodePackage(folder: string, name: string, version: string): Package | undefined {
  for (const owner of listOwners(folder, name, version)) {
    const place = join(owner, 'node_modules', name)
    if (!existsSync(place)) continue
    const root = realpathSync.native(place)
    const manifest = fields(readJson(readPackageFile(root, 'package.json')))
    if (manifest['version'] === version) return { language: 'javascript', root, manifest }
  }
  return undefined
}

function findPythonPackage(folder: string, name: string, version: string, output: string): Package | undefined {
  for (const site of [...listAncestors(folder).map(findSitePackages), sitePackagesNamed(output)]) {
    if (site === undefined) continue
    const found = listDistributions(site).find((one) => one.name === pythonName(name) && one.version === version)
    if (found) return { language: 'python', root: realpathSync.native(site), info: found.folder }
  }
  return undefined
}

/** Returns the package if exactly this version is installed for `folder`. */
export const findPackage = (folder: string, name: string, version: string, output: string): Package | undefined =>
  NAME.test(name)
    ? (findPythonPackage(folder, name, version, output) ?? findNodePackage(folder, name, version))
    : undefined
