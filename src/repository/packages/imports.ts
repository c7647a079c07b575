import { join } from 'node:path'
import { fields } from '../../common/index.ts'
import { findInstalled, readManifest, readProjectFile } from '../files.ts'
import { findRoot } from '../location.ts'
import { readPackages } from './installed.ts'
import { withoutMajor } from './versions.ts'

/** What the installed packages say about each other, and the project's files about them. */
export interface PackageLinks {
  readonly isDirect: (name: string) => boolean
  /** Return the packages that one needs, and the programs that it brings. */
  readonly readNeeds: (name: string) => readonly string[]
  readonly readPrograms: (name: string) => readonly string[]
  /** Returns the first of some files that names a variable. */
  readonly findReader: (name: string, files: readonly string[]) => string | undefined
  /** Returns the first of some files that imports a package, and the names that it takes from it. */
  readonly findImporter: (
    name: string,
    files: readonly string[],
  ) => { readonly file: string; readonly names: readonly string[] } | undefined
}

/** The words of an import that are no names of it. */
const KEYWORDS = /\b(?:import|from|as|type|use|const|let|var|require|await|default)\b/g

/** Returns the links for code in a folder. Files are named by their paths from the root. */
export function inspectPackages(cwd: string): PackageLinks {
  const [root, installed] = [findRoot(cwd), readPackages(cwd)]
  const [texts, needs] = [new Map<string, string>(), new Map<string, readonly string[]>()]
  const read = (file: string): string => texts.getOrInsertComputed(join(root, file), (path) => readProjectFile(path))
  const readOwnManifest = (name: string) => {
    const folder = installed.has(name) && findInstalled(cwd, name)
    return folder ? readManifest(folder) : {}
  }
  return {
    isDirect: (name) => installed.get(name)?.isIndirect === false,
    readNeeds: (name) =>
      needs.getOrInsertComputed(name, () => {
        const { dependencies, peerDependencies } = readOwnManifest(name)
        return Object.keys({ ...fields(dependencies), ...fields(peerDependencies) })
      }),
    readPrograms: (name) => Object.keys(fields(readOwnManifest(name)['bin'])),
    findReader: (name, files) => files.find((file) => new RegExp(`\\b${RegExp.escape(name)}\\b`).test(read(file))),
    findImporter(name, files) {
      // A Go file may still import the path of the module's earlier major version.
      const path = RegExp.escape(withoutMajor(name))
      const module = RegExp.escape(name.replaceAll('-', '_'))
      const imports = new RegExp(
        String.raw`^.{0,200}['"]${path}(?:['"/]|\.v\d)|^\s*(?:from|import|use) ${module}\b.*`,
        'im',
      )
      for (const file of files.filter((one) => !one.endsWith('.json'))) {
        const line = imports.exec(read(file))?.[0].replace(/['"].*/, '')
        if (line !== undefined) return { file, names: line.replaceAll(KEYWORDS, '').match(/[\w$]{2,}/g) ?? [] }
      }
      return undefined
    },
  }
}
