import { existsSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { relativePath } from '../common/files/index.ts'
import { runGit, splitNames, tryGit } from './git.ts'
import { findRoot } from './location.ts'
import { readIndex } from './working-tree.ts'

/* Searches the files of a checkout. */

/** Time limit of a search in the index; what was not found by then counts as missing. Milliseconds. */
const SEARCH_MS_MAX = 5_000
/** Time limit of a listing that only improves an answer. Milliseconds. */
const LIST_MS_MAX = 2_000

/** Searches run one after the other, because each uses all cores. They never reject. */
let lastSearch: Promise<unknown> = Promise.resolve()

/**
 * Returns those of some texts that tracked files have as whole words, or that are parts of their paths. The index
 * counts, because the working tree may have a value that was pasted to try something.
 */
export async function findTrackedTexts(root: string, texts: readonly string[]): Promise<ReadonlySet<string>> {
  // Git reads the files once for each pattern, so one pattern is several times faster than many texts.
  const input = texts.map((text) => text.replaceAll(/[$()*+.?[\\^{|]/g, String.raw`\$&`)).join('|')
  const grep = ['grep', '--cached', '-IhowE', '-f', '-']
  const search = lastSearch.then(() =>
    runGit(root, grep, { input, msMax: SEARCH_MS_MAX }).catch(
      ({ stdout = '' }: { readonly stdout?: Buffer | string }) => String(stdout).replace(/[^\n]*$/, ''),
    ),
  )
  lastSearch = search.then(() => {})
  // Git prints only the longest text at a place.
  const found = new Set([...new Set((await search).split('\n'))].flatMap((text) => [text, ...text.split(/[^\w-]/)]))
  const paths = (await readIndex(root)).paths.replaceAll('\0', '/\0/')
  // A module is named without its extension.
  const isPath = (text: string): boolean => paths.includes(`/${text}/`) || paths.includes(`/${text}.`)
  return new Set(texts.filter((text) => found.has(text) || isPath(text)))
}

/**
 * Returns the lines of tracked files that have one of some texts as a word, each after its path and a colon. The text ''
 * finds every line. `patterns`: Git's patterns for the files.
 */
export async function findTrackedLines(
  folder: string,
  texts: readonly string[],
  patterns: readonly string[],
): Promise<readonly string[]> {
  const root = findRoot(folder)
  const words = texts.flatMap((text) => (text === '' ? ['-e', text] : ['--word-regexp', '-e', text]))
  const found = await tryGit(root, ['grep', '-IF', ...words, '--', ...patterns], { hasPatterns: true })
  // The paths lead from the folder, as in hashes that earlier builds have saved.
  return (found.match(/.+/g) ?? []).map((line) =>
    line.replace(/^[^:]+/, (file) => relativePath(folder, join(root, file))),
  )
}

/** Runs Git for the files below a folder, and returns their paths from there. */
async function listBelow(folder: string, args: readonly string[], msMax = Infinity): Promise<readonly string[]> {
  const root = findRoot(resolve(folder))
  const below = relativePath(root, resolve(folder))
  const listed = await tryGit(root, [...args, '--', below || '.'], msMax === Infinity ? {} : { msMax })
  return splitNames(listed).map((file) => (below === '' ? file : file.slice(below.length + 1)))
}

/** Returns the files below a folder that Git does not ignore; with a pattern, only those that contain it. */
export const listFiles = (folder: string, pattern?: string): Promise<readonly string[]> =>
  listBelow(
    folder,
    pattern === undefined
      ? ['ls-files', '-zco', '--exclude-standard']
      : ['grep', '--untracked', '-zlE', '-e', pattern],
    LIST_MS_MAX,
  )

/** Returns the files and folders below a folder that Git ignores. */
export const listIgnored = (folder: string): Promise<readonly string[]> =>
  listBelow(folder, ['ls-files', '-z', '--others', '--ignored', '--exclude-standard', '--directory'])

/** Returns the files and submodules below a folder that are in Git, but not checked out. */
export async function listNotCheckedOut(folder: string) {
  const root = findRoot(resolve(folder))
  const { marked, submodules } = await readIndex(root)
  const lacking = (paths: readonly string[], sign: string): readonly string[] =>
    paths
      .filter((path) => !existsSync(join(root, path, sign)))
      .map((path) => relativePath(resolve(folder), join(root, path)))
      .filter((path) => !path.startsWith('../'))
  const skipped = marked.flatMap(({ file, isSkipped }) => (isSkipped ? file : []))
  return { files: lacking(skipped, ''), submodules: lacking(submodules, '.git') }
}
