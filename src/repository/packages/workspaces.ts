import { dirname, isAbsolute, join, resolve } from 'node:path'
import { rememberingWeakly } from '../../common/index.ts'
import { isWithin, listAncestors, relativePath } from '../../common/files/index.ts'
import { isFile, readManifest, readProjectFile } from '../files.ts'
import { findRoot } from '../location.ts'
import { type GitIndex, pathsLike, readIndex } from '../working-tree.ts'
import { COMMITTED_LOCKFILES, formatOf } from './lockfiles.ts'

/* Finds the members of a workspace: the folders with a manifest or lockfile of their own. */

/** Members below one folder whose versions are read, the nearest first. */
const MEMBERS_MAX = 100
/** Paths of one output that are looked for in every member. */
const SEARCHED_MAX = 10

const MANIFEST = /package\.json|Cargo\.toml|pyproject\.toml|build\.gradle(?:\.kts)?/
/** Folders whose projects are only shown or tested, and not built with the rest. */
const ASIDE = /(?:^|\/)(?:node_modules|vendor|third_party|_*fixtures?_*|testdata|examples?|samples?|templates?)\//

const membersOf = rememberingWeakly((index: GitIndex): readonly string[] => {
  const names = new RegExp([MANIFEST, ...COMMITTED_LOCKFILES].map(({ source }) => source).join('|'))
  const folders = pathsLike(index, names).flatMap((file) => {
    const isNested = formatOf(file)?.pattern.includes('/')
    return ASIDE.test(file) ? [] : dirname(isNested ? dirname(file) : file)
  })
  return [...new Set(folders)].sort((a, b) => a.split('/').length - b.split('/').length)
})

/** Returns the members below a folder. */
export async function listMembers(folder: string): Promise<readonly string[]> {
  const root = findRoot(folder)
  const all = membersOf(await readIndex(root)).map((one) => resolve(root, one))
  return all.filter((one) => one !== folder && isWithin(folder, one)).slice(0, MEMBERS_MAX)
}

/** Returns the name by which lockfiles and task runners call a member. */
export function readMemberName(folder: string): string | undefined {
  const { name } = readManifest(folder)
  if (typeof name === 'string') return name
  return /^\[package\][^[]*?^name *= *"([^"]+)"/ms.exec(readProjectFile(join(folder, 'Cargo.toml')))?.[1]
}

/** A path in the output of a command. */
const PATH = /(?<![\w@.+!/\\-])(?:package:)?(?:[\w@.+!-]*[/\\])*[\w@.+-]+\.[a-z]{1,6}\b/g
const PATHS_MAX = 100

/** Where each language keeps its dependencies. The group is the name of the package, in the path with slashes. */
const DEPENDENCY_FOLDERS: readonly RegExp[] = [
  // node_modules/.pnpm/zod@3.0.0/node_modules/zod/lib/index.js, site-packages/flask/app.py
  /.*(?:node_modules|site-packages|dist-packages)\/((?:@[\w.-]+\/)?\w[\w.-]*?)(?:\/|\.py$)/,
  // go/pkg/mod/github.com/gin-gonic/gin@v1.9.1/context.go, and the same after -trimpath
  /(?:^|pkg\/mod\/)([\w-]+\.[\w.!/-]+)@v\d/,
  // vendor/github.com/lib/pq/conn.go
  /\bvendor\/([\w-]+\.[\w.-]+\/[\w.-]+\/[\w.-]+)\/.*\.go$/,
  // .cargo/registry/src/index.crates.io-6f17/serde_json-1.0.1/src/de.rs, gems/rack-3.0.8/lib/rack.rb
  /.*(?:\/registry\/src\/[^/]+|\bgems|\/hosted\/[^/]+)\/([\w.-]+?)-\d+\.\d/,
  // vendor/laravel/framework/src/Router.php
  /\bvendor\/([\w.-]+\/[\w.-]+)\/.*\.php$/,
  // deps/plug/lib/plug/conn.ex, package:http/src/client.dart
  /(?:\bdeps\/(?=.*\.(?:ex|erl)$)|^package:)(\w+)\//,
  // ~[jackson-databind-2.15.2.jar:2.15.2]
  /(?:^|\/)([\w.-]+?)-\d[\w.-]*\.jar$/,
]

/** Returns the package that has a path; undefined for a path outside the folders of dependencies. */
export function packageOfPath(path: string): string | undefined {
  // Go writes a capital letter as `!` and the small one.
  const plain = path.replaceAll('\\', '/').replaceAll(/!([a-z])/g, (_, letter: string) => letter.toUpperCase())
  return DEPENDENCY_FOLDERS.values()
    .map((pattern) => pattern.exec(plain)?.[1])
    .find(Boolean)
}

/** What the paths of an output lead to. */
export interface Located {
  /** In the order of the text: a file of the project by its path from the root, or a package. */
  readonly frames: readonly { readonly file?: string; readonly name?: string }[]
  /** The folder of the member below the command's folder in which it failed. */
  readonly member: string | undefined
}

/** Resolves the paths in the output of a command. Task runners print them from the folder of a member, after its name. */
export async function locatePaths(cwd: string, text: string): Promise<Located> {
  const root = findRoot(cwd)
  const members = await listMembers(cwd)
  const mentions = members
    .flatMap((member) => {
      const names = [readMemberName(member), relativePath(cwd, member)].flatMap((one) =>
        one ? RegExp.escape(one) : [],
      )
      const found = text.matchAll(new RegExp(String.raw`(?<![\w@-])(?:${names.join('|')})(?![\w/.-])`, 'g'))
      return Array.from(found, ({ index }) => ({ member, index }))
    })
    .sort((a, b) => a.index - b.index)
  let searchesLeft = SEARCHED_MAX

  const findFile = (path: string, at: number): string | undefined => {
    const isThere = (folder: string): boolean =>
      isWithin(root, resolve(folder, path)) && isFile(resolve(folder, path))
    const last = mentions.findLast(({ index }) => index < at)
    const isInLine = last !== undefined && !text.slice(last.index, at).includes('\n')
    const likely = [isInLine ? last.member : cwd, cwd, last?.member ?? cwd, ...listAncestors(cwd, '.git')].find(
      isThere,
    )
    const others = likely || isAbsolute(path) || --searchesLeft < 0 ? [] : members.filter(isThere)
    const folder = likely ?? (others.length === 1 ? others[0] : undefined)
    return folder && resolve(folder, path)
  }

  const first = Map.groupBy(text.matchAll(PATH), ([path]) => path)
  const frames = [...first].slice(0, PATHS_MAX).flatMap(([path, [match]]) => {
    const name = packageOfPath(path)
    const file = name === undefined && findFile(path, match?.index ?? 0)
    return name ? { name } : file ? { file: relativePath(root, file) } : []
  })
  const memberOf = (file: string): string | undefined => members.findLast((one) => isWithin(one, join(root, file)))
  const ofFiles = frames.flatMap(({ file }: Located['frames'][number]) => (file && memberOf(file)) || [])
  const named = new Set(mentions.map(({ member }) => member))
  return { frames, member: ofFiles[0] ?? (named.size === 1 ? mentions[0]?.member : undefined) }
}
