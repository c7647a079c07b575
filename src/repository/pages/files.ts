import { type Dirent, existsSync } from 'node:fs'
import { join } from 'node:path'
import { listAncestors } from '../../common/files/index.ts'
import { listEntries } from '../files.ts'

/** Limits of one checkout: pages, and folders that are searched for them. */
const PAGES_MAX = 500
const FOLDERS_MAX = 200

const PAGE = /^(?:readme|contributing|agents|troubleshooting)(?:\.mdx?|\.markdown)?$/i
const MARKDOWN = /\.(?:mdx?|markdown)$/i
const DOCS = /^(?:docs?|adrs?|decisions)$/i
/** Folders below `docs/` with the text of others, or with news that do not say how it is today. */
const SKIPPED = /^(?:\..*|node_modules|vendor|_?build|dist|blog|_posts)$/i

const pathOf = ({ name, parentPath }: Dirent): string => join(parentPath, name)

/**
 * Returns the root of the checkout that has a folder, and its pages: those of the folder and above it, and those in
 * their `docs/`, the likeliest to answer first. Links are left out, because they may lead to any file of the machine.
 */
export function findPages(folder: string): { readonly root: string; readonly files: readonly string[] } {
  const above = listAncestors(folder)
  const root = above.find((one) => existsSync(join(one, '.git')))
  if (root === undefined) return { root: folder, files: [] }
  const near = above.slice(0, above.indexOf(root) + 1).flatMap(listEntries)
  const github = near.filter((one) => one.isDirectory() && one.name === '.github').map(pathOf)
  const files = [...near, ...github.flatMap(listEntries)].filter((one) => one.isFile() && PAGE.test(one.name))
  const folders = near.filter((one) => one.isDirectory() && DOCS.test(one.name))
  for (const [at, docs] of folders.entries()) {
    if (at >= FOLDERS_MAX || files.length >= PAGES_MAX) break
    for (const entry of listEntries(pathOf(docs))) {
      if (entry.isDirectory() && !SKIPPED.test(entry.name)) folders.push(entry)
      if (entry.isFile() && MARKDOWN.test(entry.name)) files.push(entry)
    }
  }
  const rankOf = ({ name }: Dirent): number => Number(PAGE.test(name)) + Number(/^troubleshooting/i.test(name))
  const wellKnownFirst = files.toSorted((a, b) => rankOf(b) - rankOf(a))
  return { root, files: [...new Set(wellKnownFirst.map(pathOf))].slice(0, PAGES_MAX) }
}
