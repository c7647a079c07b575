import { existsSync } from 'node:fs'
import { join, posix } from 'node:path'
import { fields, isObject } from '../../../common/index.ts'
import { type Package, readPackageFile } from './on-disk.ts'

/* The source files that a user of a package reaches, the nearest to its entry first. */

export interface SourceFile {
  readonly file: string
  readonly text: string
}

/** Limits of one search through a package. */
const FILES_MAX = 80
const CHARS_MAX = 1_500_000

/** Returns the `exports` of a manifest by subpath; nothing if it has none. */
export function subpathsOf({ exports }: Readonly<Record<string, unknown>>): Readonly<Record<string, unknown>> {
  if (exports === undefined) return {}
  return Object.keys(fields(exports)).some((key) => key.startsWith('.')) ? fields(exports) : { '.': exports }
}

/** Returns the files of an entry of `exports`, under the conditions that Node.js and TypeScript know. */
export function targetsOf(entry: unknown): readonly string[] {
  if (typeof entry === 'string') return [entry]
  return isObject(entry)
    ? ['types', 'node', 'require', 'import', 'default'].flatMap((key) => targetsOf(entry[key]))
    : []
}

/** Returns the file that an import means. Its declarations are preferred, since they keep the comments. */
function resolve(root: string, path: string): string | undefined {
  const declared = path.replace(/\.([cm]?)js$/, '.d.$1ts')
  const files = /\.[cm]?[jt]s$/.test(path)
    ? [declared, path]
    : ['.d.ts', '.js', '/index.d.ts', '/index.js'].map((end) => path + end)
  return files
    .map((file) => posix.normalize(file))
    .find((file) => !file.startsWith('..') && existsSync(join(root, file)))
}

/** Reads `files`, which may grow meanwhile, up to the limits. */
function* within(root: string, files: Iterable<string | undefined>): Generator<SourceFile> {
  let [count, chars] = [0, 0]
  for (const file of files) {
    if (file === undefined) continue
    if (++count > FILES_MAX || chars > CHARS_MAX) return
    const text = readPackageFile(root, file)
    chars += text.length
    yield { file, text }
  }
}

const IMPORT = /(?:from |require\()['"](\.[^'"\n]*)['"]/g

/** Yields an entry and the files that it imports. Old versions that a package ships beside its own are not reached. */
export function* reachedFrom(root: string, entry: string, imports = IMPORT): Generator<SourceFile> {
  const files = new Set([resolve(root, entry)])
  for (const source of within(root, files)) {
    yield source
    const paths = new Set(source.text.matchAll(imports).map(([, path = '']) => path))
    for (const path of paths.values().take(FILES_MAX))
      files.add(resolve(root, posix.join(posix.dirname(source.file), path)))
  }
}

export function mainEntryOf(manifest: Readonly<Record<string, unknown>>): string {
  const entries = [subpathsOf(manifest)['.'], manifest['types'], manifest['typings'], manifest['main']]
  return entries.flatMap(targetsOf)[0] ?? 'index'
}

export function sourcesOf(installed: Package): Iterable<SourceFile> {
  if (installed.language === 'javascript') return reachedFrom(installed.root, mainEntryOf(installed.manifest))
  const files = readPackageFile(installed.root, `${installed.info}/RECORD`).match(/^\w[^,\n]*\.py(?=,)/gm) ?? []
  const depth = (file: string): number => file.split('/').length + Number(/\/_[^_]/.test(file))
  // A folder such as `v1` holds an old version.
  return within(
    installed.root,
    files.filter((file) => !/\/v\d+\//.test(file)).toSorted((a, b) => depth(a) - depth(b)),
  )
}
