import { type Dirent, existsSync, readdirSync } from 'node:fs'
import { homedir } from 'node:os'
import { basename, dirname, join, relative, resolve, sep } from 'node:path'
import { setImmediate } from 'node:timers/promises'
import { orUndefined } from '../common/index.ts'
import { mainFolderOf, PROJECT_FILE } from '../repository/index.ts'
import type { Cause } from './cause.ts'
import type { Command } from './steps.ts'
import { git, isProject, namesOf, SKIPPED } from './workspace.ts'

/* A subfolder may have a stricter setting `capture` than its project. Finds the folders whose setting applies to a fix. */

/** Time limit of the search. Projects that need more are not captured. Milliseconds. */
const SEARCH_MS_MAX = 5_000
/** Folders that are read before other work gets its turn. Asynchronous reads take several times as long. */
const FOLDERS_AT_ONCE = 100
const NOT_SEARCHED: ReadonlySet<string> = new Set(['.git', ...SKIPPED])

/**
 * Returns the folders below `root` that have a project file. Git cannot list them: the file may be in an ignored folder
 * or a submodule. Throws if the search takes too long.
 */
export async function subfoldersOf(root: string): Promise<readonly string[]> {
  if (!isProject(root)) return []
  const deadline = performance.now() + SEARCH_MS_MAX
  const found = new Set<string>()
  let read = 0
  // A worktree lacks a project file that is not committed.
  for (const top of new Set([root, mainFolderOf(root)])) {
    const folders = [top]
    for (const folder of folders) {
      if (++read % FOLDERS_AT_ONCE === 0) await setImmediate()
      if (performance.now() > deadline) throw new Error(`${root} has too many folders to search for ${PROJECT_FILE}`)
      for (const entry of entriesOf(folder))
        if (entry.name === PROJECT_FILE && folder !== top) found.add(join(root, relative(top, folder)))
        else if (entry.isDirectory() && !NOT_SEARCHED.has(entry.name)) folders.push(join(folder, entry.name))
    }
  }
  return [...found]
}

/**
 * Returns those of `subfoldersOf` that a snapshot could copy. It runs after every command, and so cannot wait
 * for a search of ignored folders.
 */
export async function copiedSubfoldersOf(root: string): Promise<readonly string[]> {
  if (!existsSync(join(root, '.git'))) return subfoldersOf(root)
  // The file itself may be ignored.
  const rules = [...SKIPPED, `!${PROJECT_FILE}`].map((pattern) => `--exclude=${pattern}`)
  const args = ['-c', 'core.fsmonitor=false', 'ls-files', '-zco', '--exclude-standard', ...rules, `*/${PROJECT_FILE}`]
  const tops = [...new Set([root, mainFolderOf(root)])]
  try {
    const lists = await Promise.all(tops.map((top) => git(top, args)))
    return namesOf(lists.join(''))
      .filter((file) => !file.split('/').some((name) => NOT_SEARCHED.has(name)))
      .map((file) => join(root, dirname(file)))
  } catch {
    // Git refuses the repository of another user.
    return subfoldersOf(root)
  }
}

const entriesOf = (folder: string): readonly Dirent[] =>
  orUndefined(() => readdirSync(folder, { withFileTypes: true })) ?? []

/**
 * Returns the folders whose setting applies to a failure and its fix: the command's own, those of edited files and of
 * paths in its commands, and each subfolder that is named or below the command. Output can quote a file without naming it.
 */
export function foldersOf(
  { command, cwd, output }: Command & { readonly output: string },
  { root, subfolders }: { readonly root: string; readonly subfolders: readonly string[] },
  { files = [], steps = [] }: Partial<Cause> = {},
): readonly string[] {
  const text = [command, output, ...steps].join('\n')
  const isNamed = (folder: string): boolean =>
    // A colour code ends with "m".
    new RegExp(String.raw`(?<![^\Wm])${RegExp.escape(basename(folder))}(?!\w)`).test(text)
  // A line such as `cd ~/acme; make` runs in another project.
  const words = [command, ...steps].join('\n').matchAll(/["']([^"'\n]+)["']|[^\s"'();&|=]+/g)
  const paths = new Set(
    words.map(([word, quoted = word]) => resolve(cwd, quoted.replace(/^(?:~|\$HOME)(?=\/)/, homedir()))),
  )
  return [
    cwd,
    ...[...paths].filter((path) => existsSync(path)),
    ...files.map((file) => dirname(resolve(root, file))),
    ...subfolders.filter((folder) => folder.startsWith(join(cwd, sep)) || isNamed(folder)),
  ]
}
