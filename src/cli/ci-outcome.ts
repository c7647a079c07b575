import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, dirname, join } from 'node:path'
import type { Fix } from '../answer/schemas/index.ts'
import { shortHash } from '../common/index.ts'
import { findTrackedLines, readBranch } from '../repository/index.ts'
import type { Post } from './ci-report.ts'
import { say } from './print.ts'

/*
 * Decides whether a build that passes again has applied the known fix. Most pushes repair a build in some other way, so
 * there must be a new line that the fix asks for. The lines before are saved as hashes: a shallow clone lacks the commit
 * that failed.
 */

/** The known fix shown for a failure, kept until the command succeeds on the same branch. */
interface ShownFix {
  readonly receipt: string
  readonly item: string
  readonly branch: string
  /** Searches for the lines that the fix asks for. Missing in a file of an earlier release. */
  readonly searches?: readonly Search[]
  /** Hashes of the lines that the searches found when the command failed. */
  readonly lines?: readonly string[]
}

/** Returns the file that keeps the fix shown for a command until a later build. */
export const noteOf = (command: string, folder: string = tmpdir()): string =>
  join(folder, `mcp-swarm-ci-${shortHash(`${process.cwd()}\n${command}`, 16)}.json`)

export const forgetShown = (note: string): void => rmSync(note, { force: true })

export async function keepShown(note: string, receipt: string, { id, solution }: Fix): Promise<void> {
  const searches = solution ? searchesFor(solution) : []
  const shown: ShownFix = {
    receipt,
    item: id,
    branch: await findBranch(),
    searches,
    lines: await findLines(searches),
  }
  mkdirSync(dirname(note), { recursive: true })
  writeFileSync(note, JSON.stringify(shown), { mode: 0o600 })
}

/** Reports that the fix worked, if its branch has a new line that it asks for. */
export async function reportSuccess(note: string, post: Post | undefined): Promise<void> {
  if (!post || !existsSync(note)) return
  const { branch, item, lines, receipt, searches = [] } = JSON.parse(readFileSync(note, 'utf8')) as ShownFix
  if (branch !== (await findBranch())) return
  rmSync(note)
  if (new Set(await findLines(searches)).isSubsetOf(new Set(lines))) return
  await post('/v1/outcomes', { receipt, item, result: 'worked', verified: true, agent: 'mcp-swarm ci' })
  say(`mcp-swarm ci: reported that ${item} worked`)
}

/** A search in the tracked files. The text '' finds every line. */
interface Search {
  readonly texts: readonly string[]
  /** File names; all files except documents if there are none. */
  readonly files: readonly string[]
}

/** Code in backticks, and technical words: `requirements.txt`, `3.12`, `NODE_OPTIONS`, `Dockerfile`. */
const CODE = /`[^`\n]+`|\b(?!e\.g|i\.e|[A-Z][a-z]+\.js\b)\w+(?:[._/=@]+\w+)+|\b[A-Z][a-z]+file\b/g
const INSTALLS = /\b(?:install|add|i|get|require) ([^&;|]+)/
const PACKAGE = /(?<!\S)@?\w[\w./-]*/g
const FILE_NAME = /^(?:[\w./-]*\.[a-z]\w*|[A-Z][a-z]+file)$/
const TEXTS_MAX = 40
const TEXT_CHARS = { min: 3, max: 200 }

/** Returns the searches for the lines that a fix adds: those of its patch, or else its commands, packages and code. */
function searchesFor({ action, commands = [], patch }: NonNullable<Fix['solution']>): readonly Search[] {
  if (patch !== undefined) {
    const files = patch.match(/(?<=^\+\+\+ )\S+/gm)?.map((file) => basename(file)) ?? []
    return [{ texts: usable(patch.match(/(?<=^\+(?!\+\+ )).*/gm) ?? []), files }]
  }
  const runs = commands.flatMap(({ run }) => run.split('\n'))
  const packages = runs.flatMap((run) => INSTALLS.exec(run)?.[1]?.match(PACKAGE) ?? [])
  const words = action.match(CODE)?.map((word) => word.replace(/^`(.*)`$/, '$1')) ?? []
  const files = words.filter((word) => FILE_NAME.test(word))
  const quoted = action.match(/(?<=")[\w.-]+(?=")/g) ?? []
  const code = [...words.filter((word) => !files.includes(word)), ...quoted]
  // An action that names only a file may mean any change of it.
  const inFiles = files.length > 0 && code.length === 0 ? [{ texts: [''], files }] : []
  return [{ texts: usable([...runs, ...packages, ...code]), files: [] }, ...inFiles]
}

const usable = (texts: readonly string[]): readonly string[] =>
  texts
    .map((text) => text.trim())
    .filter(({ length }) => length >= TEXT_CHARS.min && length <= TEXT_CHARS.max)
    .slice(0, TEXTS_MAX)

const DOCUMENTS = ['*.md', '*.rst', '*.adoc'].map((name) => `:(top,exclude)${name}`)

const COMMENT = /^\s*(?:\/[/*]|[#*;](?!\S)|-- |<!--)/

/** Returns a hash of each line that a search finds, with its file. A comment counts only if the fix asks for one. */
async function search({ files, texts }: Search): Promise<readonly string[]> {
  if (texts.length === 0) return []
  const paths = files.length > 0 ? files.map((name) => `:(top,glob)**/${name}`) : [':/', ...DOCUMENTS]
  const found = await findTrackedLines(process.cwd(), texts, paths)
  const wantsComment = texts.some((text) => COMMENT.test(text))
  return found
    .filter((line) => wantsComment || !COMMENT.test(line.slice(line.indexOf(':') + 1)))
    .map((line) => shortHash(line, 8))
}

const findLines = async (searches: readonly Search[]): Promise<readonly string[]> =>
  (await Promise.all(searches.map(search))).flat()

/** Build servers check out a commit, and name its branch in a variable. */
const BRANCH_VARIABLES = `GITHUB_REF CI_COMMIT_REF_NAME BRANCH_NAME GIT_BRANCH BUILD_SOURCEBRANCH CIRCLE_BRANCH
  BUILDKITE_BRANCH BITBUCKET_BRANCH`.split(/\s+/)

const findBranch = async (): Promise<string> =>
  BRANCH_VARIABLES.map((name) => process.env[name]).join() + (await readBranch(process.cwd()))
