import { closeSync, existsSync, openSync, readSync, realpathSync, statSync } from 'node:fs'
import { join, sep } from 'node:path'
import { fields, orUndefined, readJson } from '../../../common/index.ts'
import { namesIn, upFrom } from '../../../common/files/index.ts'
import { distributionsIn, pythonName, sitePackagesIn } from '../python.ts'

/* Finds an installed package, and reads its files within limits. */

/** The start of a larger file is read; changelogs have their newest versions there. */
const FILE_BYTES_MAX = 256 * 1024
/** Folders of a monorepo in which a package is looked for. */
const WORKSPACES_MAX = 300

const NAME = /^(?:@\w[\w.-]*\/)?\w[\w.-]*$/

/** Returns the text of a file. Empty if it is missing or, after links are resolved, outside the real path `root`. */
export function textIn(root: string, file: string): string {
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

const foldersIn = (folder: string): readonly string[] =>
  namesIn(folder)
    .filter((name) => /^(?!node_modules$)[^.]+$/.test(name))
    .slice(0, WORKSPACES_MAX)
    .map((name) => join(folder, name))

/** Yields the folders whose `node_modules` may hold a package: as Node.js looks, in pnpm's store, in workspaces. */
function* owners(folder: string, name: string, version: string): Generator<string> {
  const above = upFrom(folder)
  yield* above
  const stored = `${name.replace('/', '+')}@${version}`
  for (const store of above.map((one) => join(one, 'node_modules', '.pnpm')))
    for (const entry of namesIn(store)) if (entry.startsWith(stored)) yield join(store, entry)
  const children = foldersIn(folder)
  yield* children
  yield* children.values().flatMap(foldersIn).take(WORKSPACES_MAX)
}

function nodePackage(folder: string, name: string, version: string): Package | undefined {
  for (const owner of owners(folder, name, version)) {
    const place = join(owner, 'node_modules', name)
    if (!existsSync(place)) continue
    const root = realpathSync.native(place)
    const manifest = fields(readJson(textIn(root, 'package.json')))
    if (manifest['version'] === version) return { language: 'javascript', root, manifest }
  }
  return undefined
}

/** Poetry and conda keep environments outside the project; a traceback shows where. Network shares are left out. */
const TRACEBACK_SITE = /File "((?:\/(?![/\\])|[A-Z]:\\)[^"\n]*?site-packages)[/\\]/

function pythonPackage(folder: string, name: string, version: string, output: string): Package | undefined {
  for (const site of [...upFrom(folder).map(sitePackagesIn), TRACEBACK_SITE.exec(output)?.[1]]) {
    if (site === undefined) continue
    const found = distributionsIn(site).find((one) => one.name === pythonName(name) && one.version === version)
    if (found) return { language: 'python', root: realpathSync.native(site), info: found.folder }
  }
  return undefined
}

/** Returns the package if exactly this version is installed for `folder`. */
export const findPackage = (folder: string, name: string, version: string, output: string): Package | undefined =>
  NAME.test(name) ? (pythonPackage(folder, name, version, output) ?? nodePackage(folder, name, version)) : undefined
