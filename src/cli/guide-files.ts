import { existsSync } from 'node:fs'
import { basename, dirname, extname, join } from 'node:path'
import { listFiles } from '../repository/index.ts'

/** The location of a guide's file in this project. */
export interface PlacedFile {
  /** Path in the guide: `src/app.js`. */
  readonly named: string
  /** The corresponding file or folder of this project, or the place for a new one. */
  readonly here: string
  readonly isNew: boolean
}

/** Where programs usually create their server or page. */
const ENTRY =
  'fastify\\(|Fastify\\(|express\\(\\)|new Hono\\(|new Koa\\(|createServer\\(|FastAPI\\(|Flask\\(|createRoot\\(|createApp\\(|Router::new\\(|http\\.NewServeMux\\('
const ENTRY_NAMES = new Set(['app', 'server', 'main', 'index', '__init__'])
/** Folders with several common names. */
const SAME: readonly (readonly string[])[] = [
  ['test', 'tests', '__tests__', 'spec'],
  ['src', 'app', 'server'],
  ['routes', 'routers', 'controllers', 'handlers', 'api', 'views'],
  ['migrations', 'migrate', 'alembic/versions', 'prisma/migrations', 'db/migrate'],
  ['deploy', 'infra', 'ops'],
  ['k8s', 'kubernetes', 'manifests', 'chart', 'deploy'],
]
/** Paths outside the project's own source, whatever the names of their files are. */
const ASIDE = /(?:^|\/)(?:docs?|static|public|vendor|dist|examples?|fixtures|testing|_*mocks?_*)[/-]/

/** Returns a function that finds the files of a guide, also under the names that they have here. */
export async function mapGuideFiles(folder: string, all: readonly string[]): Promise<(named: string) => PlacedFile> {
  const list = async (pattern?: string): Promise<readonly string[]> =>
    (await listFiles(folder, pattern)).filter((file) => !ASIDE.test(file))
  const missing = all.filter((named) => !existsSync(join(folder, named)))
  const needsEntry = missing.some((named) => ENTRY_NAMES.has(stemOf(named)))
  const [files, makers] = await Promise.all([missing.length > 0 ? list() : [], needsEntry ? list(ENTRY) : []])
  const entries = byDepth(makers.filter((file) => !isTest(file)))
  const folders = new Set([...new Set(files.map(dirname))].flatMap((one) => above(`${one}/file`)))
  return (named) => {
    const found = !missing.includes(named)
      ? named
      : extname(named) === ''
        ? folderLike(named, folders)
        : fileLike(named, files, entries)
    return { named, here: found ?? newPlace(named, folders), isNew: found === undefined }
  }
}

function fileLike(named: string, files: readonly string[], entries: readonly string[]): string | undefined {
  const stem = stemOf(named)
  const same = files.filter(
    (file) => file.toLowerCase().includes(stem) && stemOf(file) === stem && isAlike(file, named),
  )
  const isEntry = ENTRY_NAMES.has(stem)
  return byDepth(same)[0] ?? (isEntry ? entries.find((file) => isAlike(file, named)) : undefined)
}

/** Places a new file beside similar ones: `test/a.test.js` goes to `tests` if the folder has that name. */
function newPlace(named: string, folders: ReadonlySet<string>): string {
  const folder = dirname(named)
  const place = folder === '.' || folders.has(folder) ? folder : folderLike(folder, folders)
  return place === undefined ? named : join(place, basename(named))
}

/** Finds a folder with another common name: `src/routes` may be `app/routers`. */
function folderLike(named: string, folders: ReadonlySet<string>): string | undefined {
  const highest = (names: readonly string[]): string | undefined =>
    byDepth([...folders].filter((folder) => names.some((name) => `/${folder}`.endsWith(`/${name}`))))[0]
  const name = basename(named)
  return highest([name]) ?? highest(SAME.find((group) => group.includes(name)) ?? [])
}

/** Compares purpose and language. JavaScript and TypeScript are one; the component `App.tsx` may be `App.js`, but not `app.js`. */
function isAlike(file: string, named: string): boolean {
  if (isTest(file) !== isTest(named) || toolFolder(file) !== toolFolder(named)) return false
  const kindOf = (one: string): string => extname(one).replace(/^\.[cm]?[jt]s/, 'script')
  return kindOf(file) === kindOf(named) || (/^[A-Z]\w*\.js$/.test(basename(file)) && kindOf(named) === 'scriptx')
}
/** Returns the folder of a tool, such as `.storybook`, that contains the file. */
const toolFolder = (file: string): string | undefined => /(?:^|\/)(\.[^/]+)\//.exec(file)?.[1]
const stemOf = (file: string): string =>
  basename(file, extname(file))
    .replace(/\.spec$/, '.test')
    .toLowerCase()
const isTest = (file: string): boolean => /(?:^|[/._])(?:tests?|spec|__tests__|e2e)(?:[/._]|$)/i.test(file)
const depth = (file: string): number => file.split('/').length
const byDepth = (files: readonly string[]): readonly string[] =>
  files.toSorted((a, b) => depth(a) - depth(b) || a.length - b.length || (a < b ? -1 : 1))

function above(file: string): readonly string[] {
  const folder = dirname(file)
  return folder === '.' ? [] : [folder, ...above(folder)]
}
