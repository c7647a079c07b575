import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { rememberingWeakly } from '../../common/index.ts'
import { listAncestors, relativePath } from '../../common/files/index.ts'
import { listEntries } from '../files.ts'
import { type GitIndex, pathsLike, readIndex } from '../working-tree.ts'

/** Limits of one checkout: pages, and folders that are searched for pages which are not tracked yet. */
const PAGES_MAX = 500
const FOLDERS_MAX = 200

const PAGE = /[^\0/]+\.(?:[mM][dD]x?|markdown|rst)|README|CONTRIBUTING/
const IS_PAGE = new RegExp(`^(?:${PAGE.source})$`)
const DOCS = /^(?:docs?|adrs?|decisions|\.github)$/i
/** The text of others, data of tests, forms, notes of tools, and news that do not say how it is today. */
const SKIPPED =
  /(?:^|\/)(?:(?:\.(?!github\/)[^/]*|node_modules|vendor(?:ed)?|third.?party|_*(?:fixtures?|snapshots)_*|test_?data|_?build|dist|blog|_posts|versioned_docs|\w*_template|changelogs?|releases)\/|(?:change.?log|changes|history|news|release.?notes|licen[cs]e|copying|notice|code.of.conduct|\w*_template)\b[^/]*$)/i
/** Files that agents load by themselves. */
const INSTRUCTIONS = /(?:^|\/)(?:AGENTS|CLAUDE|GEMINI|QWEN|copilot-instructions)\.md$/
const WELL_KNOWN = /troubleshoot|faq|contribut|develop|hacking|^readme|^agents/i

export const isLoadedByAgents = (file: string): boolean => INSTRUCTIONS.test(file)

const trackedIn = rememberingWeakly((index: GitIndex) => pathsLike(index, PAGE))

/**
 * Returns the root of the checkout that has a folder, and its pages, the likeliest to answer first: all that Git tracks,
 * and new ones above the folder and in `docs/`.
 */
export async function findPages(
  folder: string,
): Promise<{ readonly root: string; readonly files: readonly string[] }> {
  const above = listAncestors(folder)
  const root = above.find((one) => existsSync(join(one, '.git')))
  if (root === undefined) return { root: folder, files: [] }
  const near = above.slice(0, above.indexOf(root) + 1)
  const [folders, files] = [[...near], new Set<string>()]
  for (const one of folders)
    for (const entry of listEntries(one)) {
      const path = relativePath(root, join(one, entry.name))
      const isSearched = entry.isDirectory() && (!near.includes(one) || DOCS.test(entry.name))
      if (isSearched && folders.length < FOLDERS_MAX && !SKIPPED.test(`${path}/`)) folders.push(join(one, entry.name))
      // Other pages beside the code may be private notes.
      if (entry.isFile() && IS_PAGE.test(entry.name) && (!near.includes(one) || WELL_KNOWN.test(entry.name)))
        files.add(path)
    }
  const all = [...files.union(new Set(trackedIn(await readIndex(root))))].filter((file) => !SKIPPED.test(file))
  const ordered = [...all.filter((file) => WELL_KNOWN.test(file)), ...all.filter((file) => !WELL_KNOWN.test(file))]
  return { root, files: ordered.slice(0, PAGES_MAX).map((file) => join(root, file)) }
}
